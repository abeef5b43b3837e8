//! Reads the agent logs among the files that the user dropped.

use brooks::problem::Problems;
use brooks::table::{Head, ImportContext, SourceFile};
use brooks::trace::import::{IMPORTERS, Importer, connected};
use brooks::trace::{Trace, check, native};

/// Bytes at both ends of a file from which its format is inferred. The second size gets past a long first prompt.
const HEADS: [usize; 2] = [64 << 10, 4 << 20];

/// The dropped files, split into logs and the rest.
#[derive(Default)]
pub(crate) struct Logs {
    pub(crate) traces: Vec<Trace>,
    /// The dropped files and folders that hold logs.
    pub(crate) roots: Vec<String>,
    pub(crate) notes: Vec<String>,
    pub(crate) other_files: Vec<SourceFile>,
}

impl Logs {
    pub(crate) fn read(files: Vec<SourceFile>) -> Result<Logs, Problems> {
        let (mut logs, mut context) = (Logs::default(), ImportContext::default());
        let mut by_importer = vec![Vec::new(); IMPORTERS.len()];
        for file in files {
            let root = file.path.split('/').next().unwrap_or_default().to_owned();
            if file.path.contains(".steps.jsonl") {
                for trace in native::read(&file.path, &file.bytes[..]) {
                    logs.traces.push(trace?);
                }
            } else if let Some(index) = detect(&file) {
                by_importer[index].push(file);
            } else {
                logs.other_files.push(file);
                continue;
            }
            if !logs.roots.contains(&root) {
                logs.roots.push(root);
            }
        }
        for (importer, files) in IMPORTERS.iter().zip(by_importer) {
            for group in groups(importer, files) {
                for trace in (importer.read)(&group, &mut context) {
                    check::check(&trace, |fault| {
                        let problem = fault.problem;
                        context.bad(&group[0].path, 0, &problem.path, problem.message, &problem.expected);
                    });
                    logs.traces.push(trace);
                }
            }
        }
        logs.notes = context.notes;
        if context.problems.is_empty() { Ok(logs) } else { Err(context.problems) }
    }
}

/// Returns the index of the importer that recognizes the file.
fn detect(file: &SourceFile) -> Option<usize> {
    HEADS
        .into_iter()
        .find_map(|size| IMPORTERS.iter().position(|importer| (importer.sniff)(&head(file, size)).is_some()))
}

fn head(SourceFile { path, bytes }: &SourceFile, size: usize) -> Head<'_> {
    let size = size.min(bytes.len());
    Head { path, start: &bytes[..size], end: &bytes[bytes.len() - size..] }
}

/// Groups the files that must be read together, such as a session with its subagents and forks.
fn groups(importer: &Importer, mut files: Vec<SourceFile>) -> Vec<Vec<SourceFile>> {
    files.sort_by(|a, b| a.path.cmp(&b.path));
    let paths: Vec<String> = files.iter().map(|file| file.path.clone()).collect();
    let find = |path: &String| paths.binary_search(path).ok().map(|index| files[index].clone());
    let units: Vec<Vec<SourceFile>> =
        (importer.units)(&paths).iter().map(|unit| unit.paths.iter().filter_map(find).collect()).collect();
    let marks = units.iter().map(|unit| unit.iter().flat_map(|file| (importer.marks)(&head(file, HEADS[0]))).collect());
    let mut groups = vec![Vec::new(); units.len()];
    for (group, unit) in connected(&marks.collect::<Vec<_>>()).into_iter().zip(units) {
        groups[group].extend(unit);
    }
    groups.retain(|group| !group.is_empty());
    groups
}

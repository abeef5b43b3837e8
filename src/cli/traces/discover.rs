//! Trace files in the given paths: their formats, and the files that belong together.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use crate::cli::args::TraceArgs;
use crate::cli::atomic_file::UNFINISHED;
use crate::cli::console::{CommandResult, Failure};
use crate::cli::traces::file_ends::FileEnds;
use crate::cli::traces::read::io;
use crate::problem::plural;
use crate::trace::import::{self, IMPORTERS, ImportUnit, Importer};

/// Most skipped files that a note names.
const MAX_NAMED: usize = 3;
/// Maximum bytes of files that are read together because they have runs in common.
const MAX_JOINED: u64 = 512 << 20;
/// Maximum files of a folder.
const MAX_FILES: usize = 100_000;

/// Trace file of brooks, or files that an importer reads together.
pub(super) enum TraceInput {
    Native(String),
    Foreign(&'static Importer, ImportUnit),
}

impl TraceInput {
    pub(super) fn paths(&self) -> &[String] {
        match self {
            TraceInput::Native(path) => std::slice::from_ref(path),
            TraceInput::Foreign(_, unit) => &unit.paths,
        }
    }
}

/// Trace files in order of their names.
#[derive(Default)]
pub(super) struct TraceInputs {
    pub(super) files: Vec<TraceInput>,
    /// Inferred formats with their evidence.
    pub(super) formats: Vec<String>,
    /// Notes on the files that are not read.
    pub(super) notes: Vec<String>,
}

/// Finds the trace files of the given paths.
///
/// # Errors
///
/// A given file of unknown format, a folder without recorded runs, an unknown `--from`, or an unreadable path.
pub(super) fn discover(args: &TraceArgs, is_verbose: bool) -> Result<TraceInputs, Failure> {
    let importer = match args.from.as_deref() {
        None | Some("auto") => None,
        Some(name) => Some(import::find(name).ok_or_else(|| {
            let known: Vec<&str> = IMPORTERS.iter().map(|importer| importer.name).collect();
            Failure::Usage(format!("{name}: unknown importer; expected auto or one of {}", known.join(", ")))
        })?),
    };
    let output = args.output.as_deref().map(OutputPath::new);
    let mut search = Search { importer, output, ..Search::default() };
    for path in &args.traces {
        search.add(path)?;
    }
    Ok(search.finish(is_verbose))
}

type Skipped = BTreeMap<&'static str, BTreeSet<PathBuf>>;

/// Search for trace files.
#[derive(Default)]
struct Search {
    /// Importer of `--from`.
    importer: Option<&'static Importer>,
    output: Option<OutputPath>,
    native: Vec<String>,
    /// Files by the index of their importer.
    foreign: BTreeMap<usize, Vec<String>>,
    /// Entries of folders that are not read, by reason.
    skipped: Skipped,
    notes: Vec<String>,
    /// Marks of the files of formats in which files continue each other.
    marks: BTreeMap<String, Vec<u64>>,
    formats: Vec<String>,
}

impl Search {
    fn add(&mut self, path: &Path) -> CommandResult {
        if path.as_os_str() == "-" {
            let message = "-: recorded runs are not read from stdin, because their format is inferred from both ends \
                           of a file; pass a file";
            return Err(Failure::Usage(message.to_owned()));
        }
        if crate::cli::examples::find(path).is_some_and(|example| example.starts_with(b"{")) {
            self.native.push(path.to_string_lossy().into_owned());
            return Ok(());
        }
        let is_folder = std::fs::metadata(path).map_err(|error| io(path, error))?.is_dir();
        let mut files = Vec::new();
        if is_folder {
            walk(path, &mut files, &mut self.skipped)?;
            let all = files.len();
            files.retain(|file| self.output.as_ref().is_none_or(|output| !output.contains(file)));
            if files.len() < all {
                let written = plural(all - files.len(), "file");
                self.formats.push(format!("{}: {written} of the output not read", path.display()));
            }
        } else {
            files.push(path.to_owned());
        }
        let mut recognized = 0;
        for file in &files {
            let (name, ends) = (file.to_string_lossy(), FileEnds::read(file)?);
            match ends.export_hint(&name) {
                Some(hint) if is_folder => self.notes.push(hint),
                Some(hint) => return Err(Failure::Usage(hint)),
                None if self.add_file(&name, &ends, !is_folder)? => recognized += 1,
                None if is_folder => _ = self.skipped.entry("unknown format").or_default().insert(file.clone()),
                None => return Err(unknown(&name, &ends)),
            }
        }
        if recognized == 0 {
            let mut message =
                format!("{}: no recorded runs in this folder (files checked: {})", path.display(), files.len());
            message.extend(self.notes.iter().map(|note| format!("\n  {note}")));
            return Err(Failure::Usage(message));
        }
        Ok(())
    }

    /// Adds a file. Returns false if its format is unknown.
    fn add_file(&mut self, name: &str, ends: &FileEnds, is_explicit: bool) -> Result<bool, Failure> {
        if name.contains(".steps.jsonl") || ends.is_native() {
            self.native.push(name.to_owned());
            return Ok(true);
        }
        let index = match self.importer {
            Some(wanted) => IMPORTERS.iter().position(|importer| importer.name == wanted.name),
            None => ends.detect(name, &mut self.formats),
        };
        let Some(index) = index else { return Ok(false) };
        self.add_foreign(index, name, ends);
        if is_explicit {
            let mut files = Vec::new();
            for companion in import::companions(IMPORTERS[index], &ends.head(name)).into_iter().map(PathBuf::from) {
                if companion.is_dir() {
                    walk(&companion, &mut files, &mut self.skipped)?;
                } else if companion.exists() {
                    files.push(companion);
                }
            }
            for file in files {
                self.add_foreign(index, &file.to_string_lossy(), &FileEnds::read(&file)?);
            }
        }
        Ok(true)
    }

    fn add_foreign(&mut self, importer: usize, name: &str, ends: &FileEnds) {
        self.marks.insert(name.to_owned(), (IMPORTERS[importer].marks)(&ends.head(name)));
        self.foreign.entry(importer).or_default().push(name.to_owned());
    }

    /// Groups the files into units.
    fn finish(mut self, is_verbose: bool) -> TraceInputs {
        self.native.sort();
        self.native.dedup();
        let mut files: Vec<TraceInput> = self.native.into_iter().map(TraceInput::Native).collect();
        for (index, mut paths) in self.foreign {
            let importer = IMPORTERS[index];
            paths.sort();
            paths.dedup();
            let units = joined((importer.units)(&paths), &self.marks, &mut self.notes);
            let used: BTreeSet<&String> = units.iter().flat_map(|unit| &unit.paths).collect();
            for path in paths.iter().filter(|path| !used.contains(path)) {
                self.skipped.entry("not part of a run").or_default().insert(path.into());
            }
            files.extend(units.into_iter().map(|unit| TraceInput::Foreign(importer, unit)));
        }
        for (reason, paths) in &self.skipped {
            let named = if is_verbose { paths.len() } else { MAX_NAMED };
            let names: Vec<_> = paths.iter().take(named).map(|path| path.to_string_lossy()).collect();
            let more = if paths.len() > named { ", .. (-v lists all)" } else { "" };
            self.notes.push(format!("skipped {} ({reason}): {}{more}", plural(paths.len(), "file"), names.join(", ")));
        }
        TraceInputs { files, formats: self.formats, notes: self.notes }
    }
}

/// Output of a command, in a folder that it may also read.
struct OutputPath {
    path: PathBuf,
    is_folder: bool,
}

impl OutputPath {
    fn new(path: &Path) -> OutputPath {
        let is_folder = path.is_dir();
        let absolute = match (path.parent(), path.file_name()) {
            (Some(folder), Some(name)) if !is_folder => {
                let folder = if folder.as_os_str().is_empty() { Path::new(".") } else { folder };
                folder.canonicalize().map(|folder| folder.join(name))
            }
            _ => path.canonicalize(),
        };
        OutputPath { path: absolute.unwrap_or_else(|_| path.to_owned()), is_folder }
    }

    /// Returns true for the output, and for every trace in an output folder.
    fn contains(&self, file: &Path) -> bool {
        let Ok(file) = file.canonicalize() else { return false };
        let is_trace = file.file_name().is_some_and(|name| name.to_string_lossy().contains(".steps.jsonl"));
        if self.is_folder { is_trace && file.parent() == Some(&self.path) } else { file == self.path }
    }
}

/// Returns true for a file that a process is writing.
fn is_unfinished(file: &Path) -> bool {
    file.file_name().is_some_and(|name| name.to_string_lossy().contains(UNFINISHED))
}

/// Joins the units whose files have a common mark, up to [`MAX_JOINED`] bytes.
fn joined(units: Vec<ImportUnit>, marks: &BTreeMap<String, Vec<u64>>, notes: &mut Vec<String>) -> Vec<ImportUnit> {
    let of_unit = |unit: &ImportUnit| unit.paths.iter().filter_map(|path| marks.get(path)).flatten().copied().collect();
    let all: Vec<Vec<u64>> = units.iter().map(of_unit).collect();
    let mut joined: Vec<(ImportUnit, u64)> = Vec::new();
    let mut latest: BTreeMap<usize, usize> = BTreeMap::new();
    for (unit, group) in units.into_iter().zip(import::connected(&all)) {
        let size = unit.paths.iter().map(|path| size(path)).sum::<u64>();
        let known = latest.get(&group).and_then(|&index| joined.get_mut(index));
        if let Some((known, whole)) = known {
            if *whole + size <= MAX_JOINED {
                known.paths.extend(unit.paths);
                *whole += size;
                continue;
            }
            let path = unit.paths.first().map_or("", String::as_str);
            notes.push(format!(
                "{path} is read separately from other files of the same runs, because together they are too large"
            ));
        }
        latest.insert(group, joined.len());
        joined.push((unit, size));
    }
    joined.into_iter().map(|(unit, _)| unit).collect()
}

/// Returns the estimated size of the decompressed file.
pub(super) fn size(path: &str) -> u64 {
    let is_packed = Path::new(path).extension().is_some_and(|end| end == "gz" || end == "zst");
    std::fs::metadata(path).map_or(0, |about| about.len()) * if is_packed { 16 } else { 1 }
}

fn unknown(name: &str, ends: &FileEnds) -> Failure {
    if size(name) == 0 && Path::new(name).is_file() {
        return Failure::Usage(format!("{name}: unknown format, because the file is empty"));
    }
    let mut text = format!("{name}: unknown format; {}supported formats:", ends.nearest().unwrap_or_default());
    for importer in IMPORTERS {
        let _ = write!(text, "\n  {:14} {}", importer.name, importer.about);
    }
    text.push_str("\n  and brooks's own .steps.jsonl; for any other table: brooks import table FILE --columns ..");
    Failure::Usage(text)
}

/// Collects the files below a folder, except hidden ones and pipes.
fn walk(folder: &Path, files: &mut Vec<PathBuf>, skipped: &mut Skipped) -> CommandResult {
    let entries = std::fs::read_dir(folder).map_err(|error| io(folder, error))?;
    let mut paths: Vec<PathBuf> = entries.filter_map(|entry| Some(entry.ok()?.path())).collect();
    paths.sort();
    for path in paths {
        let is_hidden = path.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.'));
        // Links to folders are not followed: they may form a circle.
        let is_folder = std::fs::symlink_metadata(&path).is_ok_and(|about| about.is_dir());
        if is_unfinished(&path) {
            continue;
        }
        if is_hidden {
            skipped.entry("hidden").or_default().insert(path);
        } else if is_folder {
            walk(&path, files, skipped)?;
        } else if path.is_file() {
            files.push(path);
        } else {
            skipped.entry("not a regular file").or_default().insert(path);
        }
        if files.len() > MAX_FILES {
            let message = format!("{}: more than {MAX_FILES} files; pass the folder of the runs", folder.display());
            return Err(Failure::Usage(message));
        }
    }
    Ok(())
}

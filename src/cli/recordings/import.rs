//! `brooks import`: converts recorded runs to the trace format of brooks, and reports the quality of each field.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;
use std::path::{Path, PathBuf};

use crate::cli::args::ImportArgs;
use crate::cli::atomic_file::{self, AtomicFile};
use crate::cli::claim::imports::{Sources, first_trace_name};
use crate::cli::claim::{self, claim};
use crate::cli::input::traces;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::problem::plural;
use crate::report;
use crate::trace::{Trace, check, native};

/// File names keep at most this many characters from the end of a trace's name.
const MAX_NAME_CHARS: usize = 120;
const ENDING: &str = ".steps.jsonl";

pub(in crate::cli) fn import(console: &Console, args: &ImportArgs) -> CommandResult {
    let mut out = args.output.as_deref().map(|path| Output::new(path, args)).transpose()?;
    let mut report = report::recordings::import::ImportReport::default();
    let outcome = traces::each(console, &args.trace_args(), |trace| {
        for (agent, calls) in check::overlapping_calls(&trace) {
            report.overlap(&trace, agent, calls);
        }
        report.add(&trace);
        match &mut out {
            Some(out) => out.write(&trace),
            None => Ok(()),
        }
    })?;
    if let Some(Output::File { path, sources, .. }) = &out {
        claim(path, claim::Output::Import(sources))?;
    }
    report.skipped = outcome.bad;
    report.problems = outcome.skipped;
    print_formats(console, &outcome.formats);

    console.emit_with_footer(&report, None, None)?;
    match out {
        Some(out) => out.finish(console),
        None => Ok(()),
    }
}

/// Prints the lines that name the format of each file: all of them under `--verbose`, and otherwise only the first.
fn print_formats(console: &Console, formats: &[String]) {
    if console.verbose {
        for line in formats {
            console.verbose(line);
        }
        return;
    }

    let Some((first, others)) = formats.split_first() else { return };
    let more = match others.len() {
        0 => String::new(),
        1 => " (and one more file: see -v)".to_owned(),
        more => format!(" (and {more} more files: see -v)"),
    };
    console.status(&format!("{first}{more}"));
}

/// Output of traces: one file for all, or a folder with one file per trace.
enum Output {
    File {
        path: PathBuf,
        writer: Writer,
        sources: Sources,
    },
    Folder {
        path: PathBuf,
        names: Names,
        /// The files of an earlier import of the same logs that have not been replaced yet.
        outdated: BTreeSet<PathBuf>,
    },
}

/// The writer of a single output file, with or without compression.
enum Writer {
    Plain(AtomicFile),
    Compressed(Box<zstd::stream::write::Encoder<'static, AtomicFile>>),
}

impl Output {
    fn new(path: &Path, args: &ImportArgs) -> Result<Output, Failure> {
        let name = path.to_string_lossy();
        if is_trace_file(path) {
            let file = AtomicFile::create(path.to_owned())?;
            let writer = if name.ends_with(".zst") {
                let encoder = zstd::stream::write::Encoder::new(file, 0).map_err(|error| io_failure(path, error))?;
                Writer::Compressed(Box::new(encoder))
            } else {
                Writer::Plain(file)
            };
            return Ok(Output::File { path: path.to_owned(), writer, sources: Sources::default() });
        }

        if path.extension().is_some() {
            let expected = "a file ending in .steps.jsonl or .steps.jsonl.zst, or a folder for one file per run";
            return Err(Failure::Usage(format!("-o {name}: expected {expected}")));
        }
        std::fs::create_dir_all(path).map_err(|error| io_failure(path, error))?;
        let outdated = claim_folder(path, args)?;
        Ok(Output::Folder { path: path.to_owned(), names: Names::default(), outdated })
    }

    fn write(&mut self, trace: &Trace) -> CommandResult {
        match self {
            Output::File { path, writer, sources } => {
                sources.add(trace);
                let sink: &mut dyn Write = match writer {
                    Writer::Plain(writer) => writer,
                    Writer::Compressed(writer) => writer,
                };
                for line in native::lines(trace) {
                    sink.write_all(line.as_bytes())
                        .and_then(|()| sink.write_all(b"\n"))
                        .map_err(|error| io_failure(path, error))?;
                }
            }
            Output::Folder { path, names, outdated } => {
                let file = path.join(format!("{}{ENDING}", names.unique(&trace.header.trace)));
                outdated.remove(&file);
                atomic_file::write(file, native::write(trace).as_bytes())?;
            }
        }
        Ok(())
    }

    fn finish(self, console: &Console) -> CommandResult {
        match self {
            Output::File { path, writer, .. } => {
                let file = match writer {
                    Writer::Plain(file) => file,
                    Writer::Compressed(encoder) => encoder.finish().map_err(|error| io_failure(&path, error))?,
                };
                console.status(&format!("wrote {}", file.keep()?.display()));
            }
            Output::Folder { path, names, outdated } => {
                for file in outdated {
                    std::fs::remove_file(&file).map_err(|error| io_failure(&file, error))?;
                }
                let traces = plural(names.written, "trace");
                console.status(&format!("wrote {traces} to {}", path.display()));
            }
        }
        Ok(())
    }
}

fn is_trace_file(path: &Path) -> bool {
    let name = path.to_string_lossy();
    name.strip_suffix(".zst").unwrap_or(&name).ends_with(ENDING)
}

/// Fails if the folder holds traces of other logs, which would be replaced or mixed with the new ones. Returns the files
/// that an earlier import of the same logs has written there.
fn claim_folder(folder: &Path, args: &ImportArgs) -> Result<BTreeSet<PathBuf>, Failure> {
    let entries = std::fs::read_dir(folder).map_err(|error| io_failure(folder, error))?;
    let mut files: BTreeSet<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
    files.retain(|file| file.is_file() && is_trace_file(file));
    if files.is_empty() {
        return Ok(files);
    }

    // Traces are written as they are read, so the logs are read once more to decide before the first write.
    let mut sources = Sources::default();
    traces::each(&Console::silent(), &args.trace_args(), |trace| {
        sources.add(&trace);
        Ok(())
    })?;
    for file in &files {
        claim(file, claim::Output::Import(&sources))?;
    }

    // A file that the user has named stays.
    files.retain(|file| is_named_after_its_trace(file));
    Ok(files)
}

fn is_named_after_its_trace(file: &Path) -> bool {
    let Some(trace) = first_trace_name(file) else { return false };
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    let stem = name.strip_suffix(ENDING).unwrap_or(&name);
    let Some(rest) = stem.strip_prefix(&safe_name(&trace)) else { return false };
    rest.is_empty() || rest.strip_prefix('-').is_some_and(|number| number.parse::<usize>().is_ok())
}

fn io_failure(path: &Path, error: std::io::Error) -> Failure {
    Failure::Io { path: path.to_owned(), error }
}

/// File names in use.
#[derive(Default)]
struct Names {
    /// Number of files.
    written: usize,
    /// Maps each name in use to the number to try if it comes up again. Names are in lower case, because some file
    /// systems ignore case.
    taken: BTreeMap<String, usize>,
}

impl Names {
    /// Returns a safe file name for a trace name; numbered if it is in use.
    fn unique(&mut self, trace: &str) -> String {
        let name = &safe_name(trace);
        let mut number = self.taken.get(&name.to_lowercase()).copied().unwrap_or(1);
        while self.taken.contains_key(&numbered(name, number).to_lowercase()) {
            number += 1;
        }

        let unique = numbered(name, number);
        // A numbered name may itself come up later, and then continues at 2.
        self.taken.insert(unique.to_lowercase(), 2);
        self.taken.insert(name.to_lowercase(), number + 1);
        self.written += 1;
        unique
    }
}

/// Returns `name`, `name-2`, `name-3` and so on.
fn numbered(name: &str, number: usize) -> String {
    if number == 1 { name.to_owned() } else { format!("{name}-{number}") }
}

/// Returns the end of a trace's name, with only characters that every file system accepts.
fn safe_name(trace: &str) -> String {
    let excess = trace.chars().count().saturating_sub(MAX_NAME_CHARS);
    let tail = trace.chars().skip(excess);
    let name: String = tail.map(|c| if c.is_ascii_alphanumeric() || "-_.".contains(c) { c } else { '_' }).collect();
    match name.trim_matches(['.', '_']) {
        "" => "trace".to_owned(),
        name => name.to_owned(),
    }
}

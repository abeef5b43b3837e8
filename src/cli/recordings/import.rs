//! `brooks import`: converts recorded runs to the trace format of brooks, and reports the quality of each field.

use std::collections::BTreeMap;
use std::io::Write;
use std::path::{Path, PathBuf};

use crate::cli::args::ImportArgs;
use crate::cli::atomic_file::{self, AtomicFile};
use crate::cli::claim::traces::NewTraces;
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
    if let Some(Output::File { path, written: Some(written), .. }) = &out {
        claim(path, claim::Output::Import(written))?;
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
        /// `None` if there is no earlier file to compare with.
        written: Option<NewTraces>,
    },
    Folder {
        path: PathBuf,
        names: Names,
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
            let written = path.is_file().then(NewTraces::default);
            return Ok(Output::File { path: path.to_owned(), writer, written });
        }

        if path.extension().is_some() {
            let expected = "a file ending in .steps.jsonl or .steps.jsonl.zst, or a folder for one file per run";
            return Err(Failure::Usage(format!("-o {name}: expected {expected}")));
        }
        std::fs::create_dir_all(path).map_err(|error| io_failure(path, error))?;
        claim_folder(path, args)?;
        Ok(Output::Folder { path: path.to_owned(), names: Names::default() })
    }

    fn write(&mut self, trace: &Trace) -> CommandResult {
        match self {
            Output::File { path, writer, written } => {
                if let Some(written) = written {
                    written.add(trace);
                }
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
            Output::Folder { path, names } => {
                let file = path.join(format!("{}{ENDING}", names.unique(&trace.header.trace)));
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
            Output::Folder { path, names } => {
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

/// Fails if the folder holds other traces, which would be replaced or mixed with the new ones.
fn claim_folder(folder: &Path, args: &ImportArgs) -> CommandResult {
    let entries = std::fs::read_dir(folder).map_err(|error| io_failure(folder, error))?;
    let mut files: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
    files.retain(|file| file.is_file() && is_trace_file(file));
    if files.is_empty() {
        return Ok(());
    }

    // Traces are written as they are read, so the logs are read once more to decide before the first write.
    let mut new = NewTraces::default();
    traces::each(&Console::silent(), &args.trace_args(), |trace| {
        new.add(&trace);
        Ok(())
    })?;
    files.sort();
    files.iter().try_for_each(|file| claim(file, claim::Output::Import(&new)))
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

//! Reads recorded runs (*traces*) from the disk. It wraps `trace::read` with threads, a progress bar and printed notes.

mod disk;
mod notes;
pub(in crate::cli) mod pilot;
mod selection;

use std::io::Read as _;
use std::path::Path;

use rayon::prelude::*;

use crate::cli::args::{Format, TraceArgs};
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::cli::terminal::progress::Progress;
use crate::experiment::sweep::fingerprint::sha256;
use crate::problem::Note;
use crate::report::recordings::read_summary::ImportBlock;
use crate::trace::Trace;
use crate::trace::import::{self, IMPORTERS, Importer};
use crate::trace::ledger::ReadSummary;
use crate::trace::read::{
    self, Collector, DAMAGED_ROWS, ImportOptions, ImportOutcome, ReadError, Source as _, TraceInput,
};

pub(in crate::cli) use disk::Disk;
pub(in crate::cli) use notes::{print as print_notes, print_import, print_import_of_scenario};
use selection::RunSelection;
pub(in crate::cli) use selection::split;

/// Bytes of logs that are imported in parallel before their traces are passed on. This bounds the memory in use.
const BATCH_BYTES: u64 = 128 << 20;
/// The codes of the notes on a log that has no column of requests, or none of agents.
const NOTES_ON_MISSING_IDS: [&str; 2] = ["one-request-assumed", "unknown-agents"];

/// What a command needs of the traces, beyond the user's options.
#[derive(Clone, Copy)]
struct Needs {
    /// True if the traces must list their source files with checksums.
    checksums: bool,
    /// False if the caller prints the notes of the import itself.
    prints_notes: bool,
}

/// Reads all traces of the files and folders, or the one that `FILE#..` selects, and passes them to `take` one by one.
///
/// # Errors
///
/// Reports the problems of all files together after the last file, unless `--skip-bad` skips them. An error of `take`
/// ends the reading at once.
pub(in crate::cli) fn each(
    console: &Console,
    args: &TraceArgs,
    mut take: impl FnMut(Trace) -> CommandResult,
) -> Result<ImportOutcome, Failure> {
    read_selected(console, args, Needs { checksums: args.output.is_some(), prints_notes: true }, &mut take)
}

/// Like [`each`], but the caller decides whether the traces list their source files with checksums.
pub(in crate::cli) fn read_all(
    console: &Console,
    args: &TraceArgs,
    with_checksums: bool,
    take: &mut dyn FnMut(Trace) -> CommandResult,
) -> Result<ImportOutcome, Failure> {
    read_selected(console, args, Needs { checksums: with_checksums, prints_notes: true }, take)
}

/// Like [`read_all`], but the caller passes the result to [`print_outcome_of_replay`].
pub(in crate::cli) fn read_for_replay(
    console: &Console,
    args: &TraceArgs,
    with_checksums: bool,
    take: &mut dyn FnMut(Trace) -> CommandResult,
) -> Result<ImportOutcome, Failure> {
    let needs = Needs { checksums: with_checksums, prints_notes: false };
    read_selected(console, args, needs, take)
}

/// Prints how a replayed log was read. The screen itself counts the spans, and says if nothing ties the calls into
/// requests, so the notes on that are only recorded.
pub(in crate::cli) fn print_outcome_of_replay(console: &Console, outcome: &mut ImportOutcome) {
    withhold_notes_on_missing_ids(console, &outcome.summary, &mut outcome.notes);
    if console.format == Format::Table && !console.verbose {
        console.record(outcome.notes.extract_if(.., |note| note.code() == "span-counts"));
    }
    print_outcome_briefly(console, outcome);
}

/// Like [`print_outcome`], but takes the draft out of `outcome` and passes it to [`print_draft`].
pub(in crate::cli) fn print_outcome_briefly(console: &Console, outcome: &mut ImportOutcome) {
    let draft = outcome.draft.take();
    print_outcome(console, outcome, None);
    if let Some(draft) = draft {
        print_draft(console, &draft, &outcome.summary);
    }
}

/// Prints the draft of a mapping. A log with times can be used as it is, so a screen only points to its draft, which
/// would bury the answer.
pub(in crate::cli) fn print_draft(console: &Console, draft: &str, summary: &ReadSummary) {
    const HINT: &str =
        "  The calls lack tokens or a model. If the log has them, -v helps you name them with --columns.";
    let is_screen = console.format == Format::Table && !console.verbose;
    console.status(if is_screen && summary.typical_call.is_some() { HINT } else { draft });
}

/// Records and removes the notes on missing ids, for a command whose screen says itself that a log has no requests.
pub(in crate::cli) fn withhold_notes_on_missing_ids(console: &Console, summary: &ReadSummary, notes: &mut Vec<Note>) {
    if console.format == Format::Table && !console.verbose && summary.ledger.lacks_requests() {
        console.record(notes.extract_if(.., |note| NOTES_ON_MISSING_IDS.contains(&note.code())));
    }
}

/// Like [`each`], but the caller passes the result to [`print_outcome`] once it knows which notes matter.
pub(in crate::cli) fn each_without_notes(
    console: &Console,
    args: &TraceArgs,
    take: &mut dyn FnMut(Trace) -> CommandResult,
) -> Result<ImportOutcome, Failure> {
    read_selected(console, args, Needs { checksums: false, prints_notes: false }, take)
}

fn read_selected(
    console: &Console,
    args: &TraceArgs,
    needs: Needs,
    take: &mut dyn FnMut(Trace) -> CommandResult,
) -> Result<ImportOutcome, Failure> {
    // A run can be selected only if there is a single input.
    let [argument] = &args.traces[..] else { return read_files(console, args, needs, take) };
    let (path, selector) = split(argument);
    let Some(wanted) = selector else { return read_files(console, args, needs, take) };

    let name = path.display().to_string();
    let mut selection = RunSelection::new(wanted);
    let whole = TraceArgs { traces: vec![path], ..args.clone() };
    let outcome = read_files(console, &whole, needs, &mut |trace| {
        selection.add(trace);
        Ok(())
    })?;
    take(selection.finish(&name)?)?;
    Ok(outcome)
}

/// Reads every trace of the inputs, passes each to `take`, and prints the notes of the import.
fn read_files(
    console: &Console,
    args: &TraceArgs,
    needs: Needs,
    take: &mut dyn FnMut(Trace) -> CommandResult,
) -> Result<ImportOutcome, Failure> {
    if args.traces.iter().any(|path| path == Path::new("-")) {
        let message = "-: recorded runs are not read from stdin, because their format is inferred from both ends of a \
                       file; pass a file";
        return Err(Failure::Usage(message.to_owned()));
    }

    let disk = args.output.as_deref().map_or_default(Disk::with_output);
    let options = import_options(console, args, &disk, needs)?;
    let inputs = read::discover(&disk, &args.traces, &options)?;

    let progress = Progress::by_files(console, inputs.files.iter().map(|input| input.paths().len() as u64).sum());
    let mut collector = Collector::new(&inputs, args.skip_bad);
    // Foreign formats are imported in parallel. Native files are skipped here, and read one by one below.
    let import = |input: &TraceInput| {
        let TraceInput::Foreign(importer, unit) = input else { return None };
        let imported = read::import(&disk, importer, unit, &options);
        progress.add(unit.paths.len() as u64);
        Some(imported)
    };
    for batch in batches(&disk, &inputs.files) {
        let imported: Vec<_> = batch.par_iter().with_max_len(1).map(import).collect();
        for (input, imported) in batch.iter().zip(imported) {
            if let Some(imported) = imported {
                for trace in collector.admit_imported(imported?) {
                    take(trace)?;
                }
            } else if let TraceInput::Native(path) = input {
                for trace in read::native_runs(&disk, path)?.filter_map(|trace| collector.admit(trace)) {
                    take(trace)?;
                }
                progress.add(1);
            }
        }
    }
    progress.finish();

    let can_skip = collector.has_skippable_rows();
    let outcome = collector.finish().map_err(|error| if can_skip { offer_skipping(error) } else { error })?;
    if needs.prints_notes {
        print_outcome(console, &outcome, None);
    }
    Ok(outcome)
}

/// Returns a hash of the files that an import reads, whatever their names. Returns `None` if one cannot be read.
pub(in crate::cli) fn hash_of_files(args: &TraceArgs) -> Option<String> {
    let disk = Disk::default();
    let options =
        import_options(&Console::silent(), args, &disk, Needs { checksums: false, prints_notes: false }).ok()?;
    let paths: Vec<_> = args.traces.iter().map(|argument| split(argument).0).collect();
    let inputs = read::discover(&disk, &paths, &options).ok()?;

    let mut hashes = String::new();
    for path in inputs.files.iter().flat_map(TraceInput::paths) {
        let mut bytes = Vec::new();
        disk.peek(Path::new(path), 0).ok()?.read_to_end(&mut bytes).ok()?;
        hashes += &sha256(&bytes);
    }
    // A selector such as `#2` chooses a part of the file.
    hashes.extend(args.traces.iter().filter_map(|argument| split(argument).1));
    Some(sha256(hashes.as_bytes()))
}

fn offer_skipping(error: ReadError) -> ReadError {
    let ReadError::Invalid(problems) = error else { return error };
    let details = format!("To read the rest of the log, add --skip-bad.\n{}", problems.details());
    ReadError::Invalid(problems.with_details(details.trim_end().to_owned()))
}

fn import_options(console: &Console, args: &TraceArgs, disk: &Disk, needs: Needs) -> Result<ImportOptions, Failure> {
    let columns = args.columns.as_deref().map(|value| read::columns(disk, value)).transpose()?;
    let importer = match args.from.as_deref() {
        None | Some("auto") => None,
        Some(name) => Some(importer(name)?),
    };
    Ok(ImportOptions {
        columns: columns.unwrap_or_default(),
        importer,
        decimal: args.decimal.map(Into::into),
        checksum: needs.checksums.then_some(sha256 as fn(&[u8]) -> String),
        is_verbose: console.verbose,
    })
}

/// Prints the skipped files, the reading and the notes of an import. A command that reads several recordings gives the
/// `name` of this one.
pub(in crate::cli) fn print_outcome(console: &Console, outcome: &ImportOutcome, name: Option<&str>) {
    // The warning about skipped rows is replaced by a longer list of their problems.
    let (damage, notes): (Vec<Note>, Vec<Note>) =
        outcome.notes.iter().cloned().partition(|note| note.code() == DAMAGED_ROWS);
    console.record(damage);
    if !outcome.skipped.is_empty() {
        let lists_all = console.verbose || console.format == Format::Json;
        let problems = if lists_all { outcome.skipped.clone() } else { outcome.skipped.grouped() };
        console.status(&format!("skipped as invalid:\n{problems}"));
    }
    print_import(console, &ImportBlock { summary: &outcome.summary, notes: &notes, name, mapping_hint: None });
    if let Some(draft) = &outcome.draft {
        console.status(draft);
    }
}

/// Splits the inputs into batches of at most [`BATCH_BYTES`], or of one larger input.
fn batches<'a>(disk: &'a Disk, mut inputs: &'a [TraceInput]) -> impl Iterator<Item = &'a [TraceInput]> {
    std::iter::from_fn(move || {
        let mut bytes = 0;
        let mut fitting = 0;
        for input in inputs {
            bytes += read::unpacked_size(disk, input.paths());
            if bytes > BATCH_BYTES {
                break;
            }
            fitting += 1;
        }

        // A batch has at least one input, so the split fails only when no input is left.
        let (batch, rest) = inputs.split_at_checked(fitting.max(1))?;
        inputs = rest;
        Some(batch)
    })
}

/// Returns the importer that `--from` names.
fn importer(name: &str) -> Result<&'static Importer, Failure> {
    import::find(name).ok_or_else(|| {
        let known: Vec<&str> = IMPORTERS.iter().map(|importer| importer.name).collect();
        Failure::Usage(format!("{name}: unknown importer; expected auto or one of {}", known.join(", ")))
    })
}

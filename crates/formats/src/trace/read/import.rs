//! Reads files into checked traces. The native format is streamed, whereas an importer gets its files whole.
//!
//! If a log cannot be read, or is read incompletely, the result includes a *draft*: a suggested mapping that the user
//! can complete and pass with `--columns`.

use std::io::{BufRead, BufReader, Read};
use std::path::Path;

use crate::problem::{Problem, Problems};
use crate::table::commas::DecimalMark;
use crate::table::encoding::{ByteOrder, UTF8_MARK, Utf16Source, unmarked_file};
use crate::table::{ColumnMap, ImportContext, SourceFile, TableFormat, json};
use crate::trace::import::{
    Draft, ImportUnit, Importer, Mapping, READ_AS_SPANS, SPAN_FORMATS, TABLE_FORMAT, decompress, read_spans_as_pool,
};
use crate::trace::ledger::{Removal, RemovedRows, TableColumns};
use crate::trace::model::Trace;
use crate::trace::read::error::ReadError;
use crate::trace::read::source::Source;
use crate::trace::read::{banner, completeness};
use crate::trace::{check, native};

/// Maximum bytes of a unit of files: importers read them whole.
const MAX_BYTES: usize = 1 << 30;
const BUFFER_BYTES: usize = 1 << 16;
/// The first bytes of a gzip file.
const GZIP_MAGIC: &[u8] = &[0x1f, 0x8b];
/// If a file has more than this many steps for each invalid line, the lines count as damage and not as a wrong mapping.
const STEPS_PER_DAMAGED_LINE: usize = 10;
/// Bytes of an unknown file that are read for the draft of its mapping.
const MAX_DRAFTED_BYTES: u64 = 64 << 20;

/// The user's options for reading the files.
#[derive(Default)]
pub struct ImportOptions {
    /// The format of all files; `None` to detect it.
    pub importer: Option<&'static Importer>,
    pub columns: ColumnMap,
    pub decimal: Option<DecimalMark>,
    /// The function that computes the checksum of a source file. Checksums take longer than the import itself, so this
    /// is set only if the traces will be written.
    pub checksum: Option<fn(&[u8]) -> String>,
    /// True to name every file that is skipped.
    pub is_verbose: bool,
}

/// The checked traces of a unit of files, with its problems and notes.
pub struct Imported {
    pub(super) traces: Vec<Result<Trace, Problems>>,
    pub(super) context: ImportContext,
    /// The rows that are in none of the valid traces.
    pub(super) removed: RemovedRows,
    pub(super) tables: Vec<TableColumns>,
    /// The draft of a mapping, if the files are refused or their calls are incomplete.
    pub(super) draft: Option<String>,
}

/// Returns the text of a file as a stream: it decompresses zstd and gzip, and converts marked UTF-16.
pub(super) fn text<'a>(file: Box<dyn Read + 'a>) -> std::io::Result<Box<dyn BufRead + 'a>> {
    let mut file = BufReader::with_capacity(BUFFER_BYTES, file);
    let magic = file.fill_buf()?;
    let mut text: Box<dyn BufRead + 'a> = if decompress::is_zstd(magic) {
        Box::new(BufReader::with_capacity(BUFFER_BYTES, zstd_decoder(file)?))
    } else if magic.starts_with(GZIP_MAGIC) {
        Box::new(BufReader::with_capacity(BUFFER_BYTES, flate2::bufread::MultiGzDecoder::new(file)))
    } else {
        Box::new(file)
    };

    // An error is ignored here, because whoever reads the stream reports damaged data.
    let start = text.fill_buf().unwrap_or_default();
    if let Some(order) = ByteOrder::marked(start) {
        return Ok(Box::new(BufReader::with_capacity(BUFFER_BYTES, Utf16Source::new(text, order))));
    }
    let mark_length = if start.starts_with(UTF8_MARK) { UTF8_MARK.len() } else { 0 };
    text.consume(mark_length);
    Ok(text)
}

#[cfg(feature = "recordings")]
fn zstd_decoder(file: impl BufRead) -> std::io::Result<impl Read> {
    zstd::stream::read::Decoder::with_buffer(file)
}

#[cfg(not(feature = "recordings"))]
fn zstd_decoder(_: impl BufRead) -> std::io::Result<std::io::Empty> {
    Err(std::io::Error::other(decompress::NO_ZSTD))
}

/// Reads the runs of a file in the native format one by one.
pub fn native_runs<'a>(source: &'a dyn Source, path: &str) -> Result<native::Reader<Box<dyn BufRead + 'a>>, ReadError> {
    let file = source.open(Path::new(path)).and_then(text).map_err(|error| ReadError::io(path, error))?;
    Ok(native::read(path, file))
}

/// Imports the traces of files that belong together.
pub fn import(
    source: &dyn Source,
    importer: &Importer,
    unit: &ImportUnit,
    options: &ImportOptions,
) -> Result<Imported, ReadError> {
    let mut context =
        ImportContext { columns: options.columns.clone(), decimal: options.decimal, ..ImportContext::default() };
    let mut files = Vec::new();
    let mut checksums = Vec::new();
    let mut bytes_left = MAX_BYTES;

    for path in &unit.paths {
        let mut bytes = Vec::with_capacity(source.size(Path::new(path)).min(bytes_left as u64) as usize + 1);
        // One byte more than allowed is read, to detect a file that is too large.
        let bytes_read = source
            .open(Path::new(path))
            .and_then(|file| file.take(bytes_left as u64 + 1).read_to_end(&mut bytes))
            .map_err(|error| ReadError::io(path, error))?;
        if bytes_read > bytes_left {
            context.bad(path, 0, "", "too large", "at most 1 GiB for all files of a run");
            let mut removed = RemovedRows::default();
            removed.add_problems(&context, 0);
            return Ok(Imported { traces: Vec::new(), context, removed, tables: Vec::new(), draft: None });
        }

        if let Some(checksum) = options.checksum {
            checksums.push((stored_path(path, unit), checksum(&bytes)));
        }
        match decompress::decompress(path, bytes, bytes_left) {
            Ok(bytes) => {
                bytes_left -= bytes.len().min(bytes_left);
                let mut bytes = unmarked_file(bytes);
                banner::skip(path, &mut bytes, &mut context);
                files.push(SourceFile { path: path.clone(), bytes });
            }
            Err(message) => context.bad(path, 0, "", message, "an undamaged file"),
        }
    }

    let (mut traces, draft) = read_files(importer, &files, options, &mut context);
    let mut removed = removed_rows(importer, &files, &mut traces, &context);
    let tables = traces.iter_mut().filter_map(TableColumns::take_from).collect();
    drop(files);

    let mut checked = Vec::with_capacity(traces.len());
    for mut trace in traces {
        trace.header.source.files = source_files(&trace, unit, &checksums);
        let step_count = trace.steps.len();
        let outcome = check_trace(trace, unit);
        if outcome.is_err() {
            removed.add(Removal::Damaged, step_count, unit.paths.first().map_or("", String::as_str), 0);
        }
        checked.push(outcome);
    }
    Ok(Imported { traces: checked, context, removed, tables, draft })
}

/// Returns the rows of some files that did not become steps, and takes their list out of the traces.
fn removed_rows(
    importer: &Importer,
    files: &[SourceFile],
    traces: &mut [Trace],
    context: &ImportContext,
) -> RemovedRows {
    let mut removed = RemovedRows::default();
    for trace in traces.iter_mut() {
        removed.take_from(trace);
    }

    if traces.is_empty() && !context.problems.is_empty() {
        for file in files {
            removed.add(Removal::Damaged, count_rows(file), &file.path, 0);
        }
    }
    // The importers of tables and spans count their damaged rows themselves.
    let has_lost_all = traces.is_empty() && removed.total() == 0;
    if has_lost_all || (!traces.is_empty() && !completeness::is_general(importer.name)) {
        removed.add_problems(context, 0);
    }
    removed
}

/// Counts the lines of data in a file that could not be read. Any other file counts as one row.
fn count_rows(file: &SourceFile) -> usize {
    let lines = file.bytes.split(|&byte| byte == b'\n').filter(|line| !line.trim_ascii().is_empty());
    match TableFormat::infer(&file.bytes) {
        TableFormat::Json if json::first_whole_line(&file.bytes).is_some() => lines.count(),
        TableFormat::Csv if !file.bytes.contains(&0) => lines.skip(1).count().max(1),
        _ => 1,
    }
}

/// Returns the paths and checksums of the files that a trace comes from. These are all files of the unit, unless the
/// importer has named one of them in the trace. `checksums` is in the order of the unit's paths, or else empty.
fn source_files(trace: &Trace, unit: &ImportUnit, checksums: &[(String, String)]) -> Vec<(String, String)> {
    if let Some((named_path, _)) = trace.header.source.files.first()
        && let Some(index) = unit.paths.iter().position(|path| path == named_path)
        && let Some(file) = checksums.get(index)
    {
        return vec![file.clone()];
    }
    checksums.to_vec()
}

/// Returns the traces of some files, and the draft of a mapping if one could improve the reading.
fn read_files(
    importer: &Importer,
    files: &[SourceFile],
    options: &ImportOptions,
    context: &mut ImportContext,
) -> (Vec<Trace>, Option<String>) {
    let mut format = importer.name;
    let mut traces = (importer.read)(files, context);
    let Some(main) = files.first() else { return (traces, None) };

    if options.importer.is_none()
        && let Some((as_table, table_context)) = completeness::read_lookalike(importer, files, &traces)
    {
        format = TABLE_FORMAT;
        traces = as_table;
        *context = table_context;
    }
    // The options that answer a question take the place of a draft, which would pick one reading.
    if !context.problems.details().is_empty() {
        return (traces, Some(context.problems.details().to_owned()));
    }
    let mapping = Mapping::parse(&options.columns).unwrap_or_default();
    if mapping.is_pool() && SPAN_FORMATS.contains(&format) && !traces.is_empty() {
        read_spans_as_pool(&main.path, &mut traces, context);
    }
    if let Some(model) = mapping.constant_model() {
        for trace in &mut traces {
            set_model(trace, model);
        }
    }
    completeness::warn(&main.path, format, &traces, context);

    let is_read_as_spans = context.problems.attached_notes().iter().any(|note| note.code() == READ_AS_SPANS);
    let user_wants_draft = options.is_verbose && format == TABLE_FORMAT && !is_read_as_spans;
    if !user_wants_draft && !could_use_mapping(format, &traces, context) {
        return (traces, None);
    }

    let is_spans = SPAN_FORMATS.contains(&format) && !traces.is_empty();
    let draft = Draft::new(main, &options.columns, &traces, is_spans).map(|draft| draft.text());
    (traces, draft)
}

/// Returns true if a mapping could help, because many lines were refused or because the calls lack some fields.
fn could_use_mapping(format: &str, traces: &[Trace], context: &ImportContext) -> bool {
    // A few invalid lines among good lines are damage, which no mapping repairs.
    let problem_count = context.problem_count();
    let step_count: usize = traces.iter().map(|trace| trace.steps.len()).sum();
    let is_refused = completeness::is_general(format) && STEPS_PER_DAMAGED_LINE * problem_count >= step_count;

    let lacks_fields = !traces.is_empty() && completeness::needs_mapping(format, traces);
    is_refused || lacks_fields
}

fn set_model(trace: &mut Trace, model: &str) {
    let name = trace.names.add(model);
    for call in trace.steps.iter_mut().filter(|step| step.is_call()) {
        call.model = Some(name);
    }
}

/// Drafts the mapping of a file that no importer recognizes.
pub(super) fn draft(source: &dyn Source, path: &str) -> Option<Draft> {
    let mut bytes = Vec::new();
    let stream = source.peek(Path::new(path), 0).and_then(text).ok()?;
    stream.take(MAX_DRAFTED_BYTES).read_to_end(&mut bytes).ok()?;
    banner::remove(&mut bytes);
    let is_spans = false;
    Draft::new(&SourceFile { path: path.to_owned(), bytes }, &ColumnMap::new(), &[], is_spans)
}

/// Drafts a mapping for a file that could not be read as a plan of tasks, if its rows have enough numbers to be calls.
pub fn draft_for_measured_rows(source: &dyn Source, path: &str) -> Option<String> {
    /// A call needs two counts of tokens, and a time or a duration.
    const MIN_NUMERIC_AND_TIME_KEYS: usize = 3;
    draft(source, path)
        .filter(|draft| draft.numeric_keys + draft.time_keys >= MIN_NUMERIC_AND_TIME_KEYS)
        .map(|draft| draft.text())
}

/// Returns the trace if it is valid. Otherwise returns its problems, each attributed to the unit's main file.
fn check_trace(trace: Trace, unit: &ImportUnit) -> Result<Trace, Problems> {
    let file = unit.paths.first().map_or("", String::as_str);
    let mut problems = Problems::default();
    check::check(&trace, |fault| {
        let path = match fault.step.and_then(|index| trace.steps.get(index)) {
            Some(step) => format!("{}: step {:?}: {}", trace.header.trace, step.id, fault.problem.path),
            None => format!("{}: {}", trace.header.trace, fault.problem.path),
        };
        problems.push(Problem { file: file.to_owned(), path, ..fault.problem });
    });
    problems.or(trace)
}

/// Returns the path of a source file as a written trace records it. Such a trace may be committed to a repository, so
/// an absolute path is made relative to the folder of the unit's main file.
fn stored_path(path: &str, unit: &ImportUnit) -> String {
    let full_path = Path::new(path);
    if full_path.is_relative() {
        return path.to_owned();
    }
    let folder = unit.paths.first().and_then(|main| Path::new(main).parent());
    let relative_path = folder.and_then(|folder| full_path.strip_prefix(folder).ok()).map(Path::as_os_str);
    relative_path.or(full_path.file_name()).unwrap_or_default().to_string_lossy().into_owned()
}

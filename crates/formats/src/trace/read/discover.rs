//! Finds the trace files in the given paths, detects their formats, and groups the files that belong together.
//!
//! A *native* file is in the format of brooks. Any other file is *foreign* and needs an importer, which reads a *unit*
//! of related files at a time. A *mapping* is the user's value of `--columns`, which says under which names a log has
//! the times and tokens of its calls.
//!
//! A file that the user names must be readable, or the search fails. An unknown file in a folder is only noted.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use crate::problem::{Note, Problems, plural};
use crate::table::{RowSubject, empty_file, inner_extension};
use crate::trace::hints;
use crate::trace::import::{
    self, IMPORTERS, ImportUnit, Importer, Mapping, SPAN_FORMATS, TABLE_FORMAT, WITHOUT_DURATIONS,
};
use crate::trace::pool::RECORDER_FORMAT;
use crate::trace::read::error::{MappingAdvice, ReadError, Refusal};
use crate::trace::read::evidence::is_hidden;
use crate::trace::read::file_ends::FileEnds;
use crate::trace::read::hint::COLUMNS;
use crate::trace::read::import::{ImportOptions, draft};
use crate::trace::read::mapping_trial;
use crate::trace::read::source::{Entry, Source};

/// Maximum number of skipped files that a note lists by name.
const MAX_NAMED: usize = 3;
/// Maximum bytes of files that are read together because they have runs in common.
const MAX_JOINED_BYTES: u64 = 512 << 20;
/// Maximum number of files below a folder.
const MAX_FILES: usize = 100_000;
/// Assumed ratio of the size of a file after decompression to its compressed size.
const COMPRESSION_RATIO: u64 = 16;
/// The only format of spans whose importer applies a mapping.
const MAPPED_SPAN_FORMAT: &str = SPAN_FORMATS[0];

/// Trace file of brooks, or files that an importer reads together.
pub enum TraceInput {
    Native(String),
    Foreign(&'static Importer, ImportUnit),
}

impl TraceInput {
    pub fn paths(&self) -> &[String] {
        match self {
            TraceInput::Native(path) => std::slice::from_ref(path),
            TraceInput::Foreign(_, unit) => &unit.paths,
        }
    }
}

/// The files that the search has found: first the native files by name, then the units of each importer.
pub struct TraceInputs {
    pub files: Vec<TraceInput>,
    /// The paths that the user gave, joined by commas. Messages use this text as the name of the recording.
    pub(super) name: String,
    /// Inferred formats with their evidence.
    pub(super) formats: Vec<String>,
    /// Notes on the files that are not read.
    pub(super) notes: Vec<Note>,
}

/// Finds the trace files of the given paths.
///
/// # Errors
///
/// A given file of unknown format, a folder without recorded runs, or an unreadable path.
pub fn discover(source: &dyn Source, paths: &[PathBuf], options: &ImportOptions) -> Result<TraceInputs, ReadError> {
    let mapping = Mapping::parse(&options.columns).map_err(|problem| ReadError::Invalid(Problems::one(problem)))?;
    let mut search = Search { source, options, mapping, found: FoundFiles::default() };
    for path in paths {
        search.add(path)?;
    }
    let names: Vec<_> = paths.iter().map(|path| path.to_string_lossy()).collect();
    Ok(search.finish(names.join(", ")))
}

/// Search for trace files.
struct Search<'a> {
    source: &'a dyn Source,
    options: &'a ImportOptions,
    mapping: Mapping,
    found: FoundFiles,
}

/// Why an entry of a folder is not read, in the order of the notes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum SkipReason {
    Hidden,
    Untimed,
    Summary,
    Irregular,
    Unrelated,
    UnknownFormat,
}

impl SkipReason {
    /// Returns the code of the note, and the reason in words.
    fn code_and_words(self) -> (&'static str, &'static str) {
        match self {
            SkipReason::Hidden => ("skipped-hidden", "hidden"),
            SkipReason::Untimed => ("skipped-untimed", "no durations, unlike the other recordings"),
            SkipReason::Summary => ("skipped-summary", "a summary of whole runs, which brooks fit reads"),
            SkipReason::Irregular => ("skipped-irregular", "not a regular file"),
            SkipReason::Unrelated => ("skipped-unrelated", "not part of a run"),
            SkipReason::UnknownFormat => ("skipped-unknown-format", "unknown format"),
        }
    }
}

/// How the search came across a file.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    NamedByUser,
    FoundInFolder,
}

/// The files that the search has classified so far.
#[derive(Default)]
struct FoundFiles {
    native: Vec<String>,
    /// Foreign files, by the index of their importer in `IMPORTERS`.
    foreign: BTreeMap<usize, Vec<String>>,
    /// Entries of folders that are not read, by reason.
    skipped: BTreeMap<SkipReason, BTreeSet<PathBuf>>,
    notes: Vec<Note>,
    /// The marks of each foreign file: numbers by which its importer recognizes related files. Files that share a mark
    /// continue each other, and are read together.
    marks: BTreeMap<String, Vec<u64>>,
    formats: Vec<FormatLine>,
    /// Files in folders that are read only if there is no other recording, with the reason.
    secondary: BTreeMap<String, SkipReason>,
    /// Files that the mapping was tried on without success. Each has a note that says why.
    misfits: BTreeSet<String>,
}

/// A line of the report that explains how a path is read.
struct FormatLine {
    path: String,
    text: String,
}

impl FoundFiles {
    /// Skips logs without durations and summaries of whole runs if there are other recordings, which such files usually
    /// repeat.
    fn skip_secondary_files(&mut self) {
        let secondary = std::mem::take(&mut self.secondary);
        let has_other_foreign_file = self.foreign.values().flatten().any(|path| !secondary.contains_key(path));
        if self.native.is_empty() && !has_other_foreign_file {
            return;
        }

        for paths in self.foreign.values_mut() {
            paths.retain(|path| !secondary.contains_key(path));
        }
        self.formats.retain(|line| !secondary.contains_key(&line.path));
        for (path, reason) in secondary {
            self.skip(reason, path.into());
        }
    }

    fn skip(&mut self, reason: SkipReason, path: PathBuf) {
        self.skipped.entry(reason).or_default().insert(path);
    }
}

impl Search<'_> {
    /// Adds a file or a folder that the user named.
    fn add(&mut self, path: &Path) -> Result<(), ReadError> {
        let entry = self.source.entry(path).map_err(|error| ReadError::io(path, error))?;
        if entry == Entry::Folder { self.add_folder(path) } else { self.add_named_file(path) }
    }

    /// Adds a single file. It is an error if the file is not recognized.
    fn add_named_file(&mut self, path: &Path) -> Result<(), ReadError> {
        let name = path.to_string_lossy();
        let ends = self.read_ends(path)?;
        if let Some(hint) = ends.export_hint(&name) {
            return Err(ReadError::Refused(Refusal::new(name, hint)));
        }

        let is_recognized = self.add_file(&name, &ends, Origin::NamedByUser)?;
        if is_recognized { Ok(()) } else { Err(ReadError::Refused(self.refusal(&name, &ends))) }
    }

    /// Adds all files below a folder. It is an error if none of them is recognized.
    fn add_folder(&mut self, folder: &Path) -> Result<(), ReadError> {
        let files = self.input_files(folder)?;
        let mut has_recording = false;
        for file in &files {
            let name = file.to_string_lossy();
            let ends = self.read_ends(file)?;
            if let Some(hint) = ends.export_hint(&name) {
                self.found.notes.push(Note::new("export-needed", format!("{name}: {hint}")));
            } else if self.add_file(&name, &ends, Origin::FoundInFolder)? {
                has_recording = true;
            } else {
                self.found.skip(SkipReason::UnknownFormat, file.clone());
            }
        }

        if !has_recording {
            let reason = format!("no recorded runs in this folder (files checked: {})", files.len());
            return Err(ReadError::Refused(Refusal::new(folder.display(), reason).with_notes(&self.found.notes)));
        }
        Ok(())
    }

    /// Returns the files below a folder, without the files that the caller writes itself.
    fn input_files(&mut self, folder: &Path) -> Result<Vec<PathBuf>, ReadError> {
        let mut files = Vec::new();
        self.walk(folder, &mut files)?;

        let total_files = files.len();
        files.retain(|file| !self.source.is_output(file));
        if files.len() < total_files {
            let written = plural(total_files - files.len(), "file");
            let line = format!("{}: {written} of the output not read", folder.display());
            self.found.formats.push(FormatLine { path: folder.display().to_string(), text: line });
        }
        Ok(files)
    }

    fn read_ends(&self, file: &Path) -> Result<FileEnds, ReadError> {
        FileEnds::read(self.source, file).map_err(|error| ReadError::io(file, error))
    }

    /// Adds a file. Returns false if its format is unknown.
    fn add_file(&mut self, name: &str, ends: &FileEnds, origin: Origin) -> Result<bool, ReadError> {
        if ends.is_native(name) {
            if origin == Origin::NamedByUser {
                self.note_unused_columns(name, "a brooks trace");
            }
            self.found.native.push(name.to_owned());
            return Ok(true);
        }

        let Some(importer_index) = self.choose_importer(name, ends, origin) else { return Ok(false) };
        self.add_foreign(importer_index, name, ends);
        if origin == Origin::NamedByUser {
            self.add_companions(importer_index, name, ends)?;
        }
        Ok(true)
    }

    /// Adds the files that an importer reads together with a named file, as far as they exist.
    fn add_companions(&mut self, importer_index: usize, name: &str, ends: &FileEnds) -> Result<(), ReadError> {
        let mut files = Vec::new();
        for companion in import::companions(IMPORTERS[importer_index], &ends.head(name)).into_iter().map(PathBuf::from)
        {
            match self.source.entry(&companion) {
                Ok(Entry::Folder) => self.walk(&companion, &mut files)?,
                Ok(_) => files.push(companion),
                Err(_) => {}
            }
        }
        for file in files {
            self.add_foreign(importer_index, &file.to_string_lossy(), &self.read_ends(&file)?);
        }
        Ok(())
    }

    /// Returns the index of the importer for a file, and records the reason for the choice.
    fn choose_importer(&mut self, name: &str, ends: &FileEnds, origin: Origin) -> Option<usize> {
        if let Some(wanted) = self.options.importer {
            if self.ignores_mapping(wanted.name) {
                self.note_unused_columns(name, wanted.name);
            }
            return importer_index(wanted.name);
        }

        let (index, evidence) = self.infer_importer(name, ends, origin)?;
        let format = IMPORTERS[index].name;

        // A mapping shows that the user wants the file to be read as calls.
        if self.options.columns.is_empty() {
            if format == TABLE_FORMAT && lists_whole_runs(name, ends, origin) {
                return None;
            }
            // The importer of tables gives this fixed text as its evidence for a log that has no durations.
            let lacks_durations = evidence == WITHOUT_DURATIONS;
            let is_in_folder = origin == Origin::FoundInFolder;
            if is_in_folder && lacks_durations {
                self.found.secondary.insert(name.to_owned(), SkipReason::Untimed);
            } else if is_in_folder && format == TABLE_FORMAT && ends.team_runs_hint(name).is_some() {
                self.found.secondary.insert(name.to_owned(), SkipReason::Summary);
            }
        }
        if self.ignores_mapping(format) {
            self.note_unused_columns(name, format);
        }
        let text = format!("{name} is read as {format}: {evidence}");
        self.found.formats.push(FormatLine { path: name.to_owned(), text });
        Some(index)
    }

    /// Returns the index of the importer that the mapping requires, or else of the importer that recognizes the file.
    /// The second value is the evidence in words.
    fn infer_importer(&mut self, name: &str, ends: &FileEnds, origin: Origin) -> Option<(usize, &'static str)> {
        let detected = ends.detect(name);
        let detected_importer = detected.map(|(index, _)| IMPORTERS[index]);
        let has_mapping = !self.options.columns.is_empty();
        let is_surely_meant = origin == Origin::NamedByUser || has_table_extension(name);
        if !has_mapping || !(is_surely_meant || self.is_described(name, ends, detected.is_some())) {
            return detected;
        }

        let mapped_format = self.mapped_format(detected_importer.map(|importer| importer.name));
        let Some(index) = mapped_format.and_then(importer_index) else { return detected };
        // The mapping may be meant for other files, unless nothing else can read a file that is surely a recording.
        let has_alternative = detected.is_some() || !is_surely_meant;
        if has_alternative
            && let Some(note) =
                mapping_trial::misfit(self.source, name, IMPORTERS[index], detected_importer, self.options)
        {
            self.found.notes.push(note);
            self.found.misfits.insert(name.to_owned());
            return detected;
        }
        Some((index, "--columns is given"))
    }

    /// Returns true if the importer of a format does not apply the mapping. Every format accepts a constant model.
    fn ignores_mapping(&self, format: &str) -> bool {
        let applies_mappings = [TABLE_FORMAT, MAPPED_SPAN_FORMAT].contains(&format);
        let applies_reading = format == RECORDER_FORMAT && !self.mapping.describes_log() && !self.mapping.is_team();
        let applies_pool = SPAN_FORMATS.contains(&format) && self.mapping.is_pool() && !self.mapping.describes_log();
        !applies_mappings && !applies_pool && !applies_reading && !self.mapping.sets_only_model()
    }

    /// Returns true if the mapping may be meant for a log in a folder. A log of an unknown format must contain a key
    /// that the mapping names, and a log of a known format all of them.
    fn is_described(&self, name: &str, ends: &FileEnds, has_known_format: bool) -> bool {
        let paths = self.mapping.paths();
        let is_log = matches!(inner_extension(name).as_str(), "json" | "jsonl" | "ndjson" | "log");
        is_log && ends.mentions_any(&paths) && (!has_known_format || ends.mentions_all(&paths))
    }

    /// Returns the format that applies the mapping, or `None` to keep the `detected` format.
    fn mapped_format(&self, detected: Option<&str>) -> Option<&'static str> {
        let Some(detected) = detected else { return Some(TABLE_FORMAT) };
        if detected == RECORDER_FORMAT && self.mapping.is_team() {
            return Some(TABLE_FORMAT);
        }
        // A mapping that names no rows or fields, or only sets the model, suits every format.
        if !self.mapping.describes_log() || self.mapping.sets_only_model() {
            return None;
        }

        let is_spans = SPAN_FORMATS.contains(&detected) && self.mapping.fits_spans();
        let format = if is_spans { MAPPED_SPAN_FORMAT } else { TABLE_FORMAT };
        (format != detected).then_some(format)
    }

    fn note_unused_columns(&mut self, name: &str, format: &str) {
        let asks_for_table =
            self.mapping.describes_log() || (self.mapping.stated_kind.is_some() && !self.mapping.is_team());
        if asks_for_table && !self.found.misfits.contains(name) {
            let note = format!("{name}: --columns applies to the format {TABLE_FORMAT}, and this is read as {format}");
            self.found.notes.push(Note::new("mapping-unused", note).with_key(COLUMNS));
        }
    }

    fn add_foreign(&mut self, importer_index: usize, name: &str, ends: &FileEnds) {
        self.found.marks.insert(name.to_owned(), (IMPORTERS[importer_index].marks)(&ends.head(name)));
        self.found.foreign.entry(importer_index).or_default().push(name.to_owned());
    }

    /// Collects the regular files below a folder. Hidden and irregular entries are recorded as skipped.
    fn walk(&mut self, folder: &Path, files: &mut Vec<PathBuf>) -> Result<(), ReadError> {
        let mut entries = self.source.list(folder).map_err(|error| ReadError::io(folder, error))?;
        entries.sort_unstable_by(|(left, _), (right, _)| left.cmp(right));
        for (path, entry) in entries {
            if is_hidden(&path) {
                self.found.skip(SkipReason::Hidden, path);
            } else {
                match entry {
                    Entry::Folder => self.walk(&path, files)?,
                    Entry::File(_) => files.push(path),
                    Entry::Other => self.found.skip(SkipReason::Irregular, path),
                }
            }
            if files.len() > MAX_FILES {
                let reason = format!("more than {MAX_FILES} files; pass the folder of the runs");
                return Err(ReadError::Refused(Refusal::new(folder.display(), reason)));
            }
        }
        Ok(())
    }

    /// Refuses a file that no importer reads, with the draft of a mapping if its rows may be calls.
    fn refusal(&self, name: &str, ends: &FileEnds) -> Refusal {
        let subject = ends.row_subject(name);
        if (subject.is_some() || has_table_extension(name))
            && let Some(fault) = ends.unfit_header(name)
        {
            return Refusal::new(name, fault);
        }

        let refusal = self.explain_unknown_format(name, ends);
        let lists_traces = subject.as_ref().is_some_and(RowSubject::is_trace_list);
        // Rows that are whole traces or whole runs of a team are not calls, so they get no draft.
        if lists_traces || ends.team_runs_hint(name).is_some() {
            return refusal;
        }

        // A draft ends with the same hint.
        let Some(draft) = draft(self.source, name) else { return refusal.with_line(hints::RECORDER) };
        // A mapping cannot turn traces without any numbers into calls.
        if matches!(subject, Some(RowSubject::Traces(_))) && draft.numeric_keys == 0 {
            return refusal;
        }

        if draft.is_of_text_log() && !ends.lacks_header() {
            let advice =
                "a log in text needs a mapping: check the draft below, complete it, and pass it with --columns";
            let refusal = Refusal::new(name, format!("unknown format; {advice}"));
            return refusal.with_advice(MappingAdvice::FirstLine).with_draft(draft.text());
        }
        refusal.with_draft(draft.text())
    }

    /// Explains why no importer reads a file.
    fn explain_unknown_format(&self, name: &str, ends: &FileEnds) -> Refusal {
        if self.source.entry(Path::new(name)).is_ok_and(|entry| entry == Entry::File(0)) {
            let advice = empty_file::advice(&inner_extension(name));
            return Refusal::new(name, format!("unknown format, because the file is empty{advice}"));
        }
        if let Some(hint) = ends.team_runs_hint(name) {
            return Refusal::new(name, hint).with_advice(MappingAdvice::LaterLine);
        }

        let formats: Vec<&str> = IMPORTERS.iter().map(|importer| importer.name).collect();
        let formats = format!("supported formats (see `brooks list importers`): {}", formats.join(", "));
        let closest_format = ends.describe_closest_format();
        if let Some(rows) = ends.row_subject(name) {
            let reason = explain_rows(&rows, ends.is_json(), closest_format, &formats);
            return Refusal::new(name, reason).with_advice(MappingAdvice::LaterLine);
        }

        if let Some(nearest) = closest_format {
            let is_table_with_header = ends.is_delimited() && !ends.lacks_header();
            let advice = if is_table_with_header { MappingAdvice::FirstLine } else { MappingAdvice::Nowhere };
            return Refusal::new(name, format!("unknown format; {nearest}\n  {formats}")).with_advice(advice);
        }

        let reason = format!("unknown format; {formats}\n  for any other table, use --columns start=NAME,end=NAME");
        Refusal::new(name, reason).with_advice(MappingAdvice::LaterLine)
    }

    /// Groups the files into units.
    fn finish(mut self, name: String) -> TraceInputs {
        self.found.skip_secondary_files();
        let FoundFiles { mut native, foreign, mut skipped, mut notes, marks, formats, .. } = self.found;

        native.sort();
        native.dedup();
        let mut files: Vec<TraceInput> = native.into_iter().map(TraceInput::Native).collect();
        for (index, mut paths) in foreign {
            let importer = IMPORTERS[index];
            paths.sort();
            paths.dedup();
            let units = join_units(self.source, (importer.units)(&paths), &marks, &mut notes);
            let used: BTreeSet<&String> = units.iter().flat_map(|unit| &unit.paths).collect();
            for path in paths.iter().filter(|path| !used.contains(path)) {
                skipped.entry(SkipReason::Unrelated).or_default().insert(path.into());
            }
            files.extend(units.into_iter().map(|unit| TraceInput::Foreign(importer, unit)));
        }

        for (reason, paths) in &skipped {
            notes.push(skip_note(*reason, paths, self.options.is_verbose));
        }

        let formats = formats.into_iter().map(|line| line.text).collect();
        TraceInputs { files, name, formats, notes }
    }
}

fn has_table_extension(name: &str) -> bool {
    matches!(inner_extension(name).as_str(), "csv" | "tsv" | "xlsx" | "parquet")
}

/// Returns true if each row of a table is a whole trace or a whole run of a team, and not a call. Runs of teams are
/// only looked for in a file that the user named.
fn lists_whole_runs(name: &str, ends: &FileEnds, origin: Origin) -> bool {
    let lists_traces = ends.row_subject(name).is_some_and(|rows| rows.is_trace_list());
    lists_traces || (origin == Origin::NamedByUser && ends.team_runs_hint(name).is_some())
}

/// Explains why a file is refused although the subject of its rows is known. `closest_format` describes the most
/// similar format, and `formats` lists all supported formats.
fn explain_rows(rows: &RowSubject, is_json: bool, closest_format: Option<String>, formats: &str) -> String {
    let refusal = rows.refusal();
    if !matches!(rows, RowSubject::Traces(_)) {
        if is_json {
            return format!("unknown format; {refusal}\n  {formats}");
        }
        return format!("unknown format; {refusal}");
    }

    // JSON that is not a plain list of traces may be a variant of a supported format.
    let may_be_variant = is_json && !rows.is_trace_list();
    match closest_format {
        Some(nearest) if may_be_variant => format!("{refusal}\n  {nearest}"),
        _ => refusal,
    }
}

/// Returns a note such as `skipped 2 files (hidden): logs/.a, logs/.b`.
fn skip_note(reason: SkipReason, paths: &BTreeSet<PathBuf>, is_verbose: bool) -> Note {
    let max_names = if is_verbose { paths.len() } else { MAX_NAMED };
    let names: Vec<_> = paths.iter().take(max_names).map(|path| path.to_string_lossy()).collect();
    let more = if paths.len() > max_names { ", .. (-v lists all)" } else { "" };
    let (code, reason) = reason.code_and_words();
    Note::new(code, format!("skipped {} ({reason}): {}{more}", plural(paths.len(), "file"), names.join(", ")))
}

fn importer_index(format: &str) -> Option<usize> {
    IMPORTERS.iter().position(|importer| importer.name == format)
}

/// One or more units that are read together.
struct JoinedUnit {
    unit: ImportUnit,
    /// Estimated size of all files after decompression.
    bytes: u64,
}

/// Joins the units whose files have a common mark, up to [`MAX_JOINED_BYTES`] bytes.
fn join_units(
    source: &dyn Source,
    units: Vec<ImportUnit>,
    marks: &BTreeMap<String, Vec<u64>>,
    notes: &mut Vec<Note>,
) -> Vec<ImportUnit> {
    let unit_marks: Vec<Vec<u64>> = units
        .iter()
        .map(|unit| unit.paths.iter().filter_map(|path| marks.get(path)).flatten().copied().collect())
        .collect();

    // Units that are connected by common marks form a group. Each group fills one joined unit at a time.
    let mut joined: Vec<JoinedUnit> = Vec::new();
    let mut open_index_by_group: BTreeMap<usize, usize> = BTreeMap::new();
    for (unit, group) in units.into_iter().zip(import::connected(&unit_marks)) {
        let size = unpacked_size(source, &unit.paths);
        if let Some(&open_index) = open_index_by_group.get(&group) {
            let open = &mut joined[open_index];
            if open.bytes + size <= MAX_JOINED_BYTES {
                open.unit.paths.extend(unit.paths);
                open.bytes += size;
                continue;
            }
            let path = unit.paths.first().map_or("", String::as_str);
            let text = format!(
                "{path} is read separately from other files of the same runs, because together they are too large"
            );
            notes.push(Note::new("read-separately", text));
        }
        open_index_by_group.insert(group, joined.len());
        joined.push(JoinedUnit { unit, bytes: size });
    }
    joined.into_iter().map(|entry| entry.unit).collect()
}

/// Returns the estimated size of some files after decompression.
pub fn unpacked_size(source: &dyn Source, paths: &[String]) -> u64 {
    paths.iter().map(|path| unpacked_file_size(source, Path::new(path))).sum()
}

fn unpacked_file_size(source: &dyn Source, path: &Path) -> u64 {
    let is_packed = path.extension().is_some_and(|end| end == "gz" || end == "zst");
    source.size(path) * if is_packed { COMPRESSION_RATIO } else { 1 }
}

//! Input files of importers and table readers, and the context of an import: options, problems and notes.

use std::collections::BTreeMap;

use crate::problem::{Note, Problem, Problems};
use crate::table::commas::DecimalMark;

/// Start and end of a file, decompressed; the format is inferred from it.
#[derive(Clone, Copy, Debug)]
pub struct Head<'a> {
    /// Path of the file.
    pub path: &'a str,
    /// First 64 KiB at most.
    pub start: &'a [u8],
    /// Last 64 KiB at most, which contain the names of the columns of a Parquet file.
    pub end: &'a [u8],
}

/// Decompressed input file.
#[derive(Clone, Debug)]
pub struct SourceFile {
    /// Path of the file.
    pub path: String,
    /// Content.
    pub bytes: Vec<u8>,
}

/// The user's choice of columns. Each pair is the name of a field in brooks and the column or key that holds it.
pub type ColumnMap = Vec<(String, String)>;

/// The options of an import, and the problems and notes that the import collects.
///
/// A problem (`bad`) is invalid input. A note is a message for the user that does not stop the import. `note` adds
/// plain text, while `remark` and `warn` also record a level and a code for programs that read the output.
#[derive(Debug, Default)]
pub struct ImportContext {
    /// Names of columns in tables of unknown origin.
    pub columns: ColumnMap,
    /// Decimal separator in tables; `None` if it is inferred.
    pub decimal: Option<DecimalMark>,
    /// Problems of the files. Importers skip invalid records, so that all problems are reported at once. The caller
    /// decides if the remaining records are used (`--skip-bad`).
    pub problems: Problems,
    /// Notes for the user on the interpretation of the file.
    pub notes: Vec<String>,
}

impl ImportContext {
    /// Reports a problem in a file. `line` counts from 1 and is 0 if no line applies. `path` is the key or column at
    /// fault, and `expected` describes valid input.
    pub fn bad(&mut self, file: &str, line: usize, path: &str, message: impl Into<String>, expected: &str) {
        self.problems.push(Problem::new("trace", file, line as u32, path, message, expected));
    }

    /// Returns the number of problems, including those that are only counted.
    pub(crate) fn problem_count(&self) -> usize {
        self.problems.list().len() + self.problems.more()
    }

    /// Notes that a file of the right format contains no model call.
    pub fn nothing_in(&mut self, file: &str) {
        self.remark("no-calls", format!("{file}: no model calls"));
    }

    /// Adds a note as plain text, unless the same note was added before.
    pub fn note(&mut self, note: impl Into<String>) {
        let note = note.into();
        if !self.notes.contains(&note) {
            self.notes.push(note);
        }
    }

    /// Adds a note with its level, code and key. A new field would break this struct's public API, so the text goes to
    /// `notes` and the structured note is attached to `problems`.
    pub(crate) fn tell(&mut self, note: Note) {
        let line = note.line();
        if !self.notes.contains(&line) {
            self.notes.push(line);
            self.problems.attach_note(note);
        }
    }

    /// Adds a note on how the input was read.
    pub(crate) fn remark(&mut self, code: &'static str, text: impl Into<String>) {
        self.tell(Note::new(code, text));
    }

    /// Adds a warning that the figures may be wrong.
    pub(crate) fn warn(&mut self, code: &'static str, text: impl Into<String>) {
        self.tell(Note::warning(code, text));
    }

    /// Adds a warning that some of the user's rows are left out.
    pub(crate) fn leave_out(&mut self, text: String) {
        self.warn("rows-left-out", text);
    }

    /// Takes over the notes of `trial`, a separate context in which a file was read tentatively.
    pub(crate) fn take_notes(&mut self, trial: &mut ImportContext) {
        self.notes.append(&mut trial.notes);
        self.problems.take_attachments(&mut trial.problems);
    }

    /// Returns all notes as structured `Note`s. The notes that were added as plain text get the given code.
    pub fn note_values(&self, code: &'static str) -> Vec<Note> {
        let attached = self.problems.attached_notes().iter();
        let attached_by_line: BTreeMap<String, &Note> = attached.map(|note| (note.line(), note)).collect();

        let to_note = |line: &String| match attached_by_line.get(line) {
            Some(&note) => note.clone(),
            None => Note::new(code, line),
        };
        self.notes.iter().map(to_note).collect()
    }
}

/// Returns the extension that says what a file holds, also if it is compressed: `csv` for `a.csv.gz`.
pub fn inner_extension(path: &str) -> String {
    extension([".gz", ".zst"].iter().find_map(|ending| path.strip_suffix(ending)).unwrap_or(path))
}

/// Returns the extension of a file's name in lower case; empty if it has none.
pub(crate) fn extension(path: &str) -> String {
    let name = path.rsplit(['/', '\\']).next().unwrap_or(path);
    name.rsplit_once('.').map_or_default(|(_, extension)| extension.to_ascii_lowercase())
}

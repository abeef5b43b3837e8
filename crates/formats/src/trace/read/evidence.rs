//! Judges from the first and last bytes of files how likely it is that a path holds recorded runs.

use std::path::{Path, PathBuf};

use crate::table::answers::is_answer_table;
use crate::table::{RowSubject, names_of};
use crate::trace::import::{ANY_TABLE, WITHOUT_DURATIONS};
use crate::trace::read::file_ends::FileEnds;
use crate::trace::read::source::{Entry, Source};

/// Files of a folder that are examined to see whether it holds recordings.
const MAX_EXAMINED: usize = 20;
/// Levels of folders that are searched for those files. Codex keeps its logs by year, month and day.
const MAX_DEPTH: usize = 4;

/// How sure it is that a path holds recorded runs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Evidence {
    None,
    /// The path may hold recordings or another kind of input. For example, a table with times may be a plan of tasks.
    Ambiguous,
    Certain,
}

impl Evidence {
    /// Examines the first and last bytes of a file, or of the first files of a folder.
    pub fn of(source: &dyn Source, path: &Path) -> Evidence {
        match source.entry(path) {
            Ok(Entry::File(_)) => Evidence::of_file(source, path),
            Ok(Entry::Folder) if holds_recording(source, path) => Evidence::Ambiguous,
            _ => Evidence::None,
        }
    }

    fn of_file(source: &dyn Source, path: &Path) -> Evidence {
        let Ok(ends) = FileEnds::read(source, path) else { return Evidence::None };
        let name = path.to_string_lossy();
        if ends.is_native(&name) || ends.is_node_console() {
            return Evidence::Certain;
        }

        let Some((_, detection_reason)) = ends.detect(&name) else {
            let lists_team_runs = ends.team_runs_hint(&name).is_some();
            let is_text_log = || name.ends_with(".log") && is_text_log_of_calls(source, &name);
            return if lists_team_runs || is_text_log() { Evidence::Ambiguous } else { Evidence::None };
        };

        // Some importers accept almost any table, so the rows need a closer look.
        let head = ends.head(&name);
        let rows_are_calls = || matches!(ends.row_subject(&name), Some(RowSubject::Calls(_)));
        let lacks_durations = detection_reason == WITHOUT_DURATIONS;
        // A table of answers is another kind of input, and never a recording.
        if lacks_durations && (is_answer_table(&head) || !rows_are_calls()) {
            return Evidence::None;
        }
        let has_specific_format = !ANY_TABLE.contains(&detection_reason);
        if has_specific_format {
            return Evidence::Certain;
        }
        if is_answer_table(&head) {
            return Evidence::None;
        }

        let has_tokens = names_of(&head).iter().any(|column| column.to_lowercase().contains("token"));
        if has_tokens || rows_are_calls() { Evidence::Certain } else { Evidence::Ambiguous }
    }
}

/// Returns true for lines of text that count tokens. They need a mapping, which the reader of recordings drafts.
fn is_text_log_of_calls(source: &dyn Source, name: &str) -> bool {
    super::import::draft(source, name).is_some_and(|draft| draft.is_of_text_log() && draft.maps_tokens())
}

fn holds_recording(source: &dyn Source, folder: &Path) -> bool {
    first_files(source, folder).iter().any(|file| Evidence::of_file(source, file) == Evidence::Certain)
}

/// Returns the first files of a folder or, if it holds only folders and documentation, of the nearest level that has
/// files.
fn first_files(source: &dyn Source, folder: &Path) -> Vec<PathBuf> {
    let mut folders = vec![folder.to_owned()];
    for _ in 0..MAX_DEPTH {
        let entries = folders.iter().take(MAX_EXAMINED).filter_map(|folder| source.list(folder).ok()).flatten();
        let mut entries: Vec<_> = entries.filter(|(path, _)| !is_hidden(path)).collect();
        entries.sort_unstable_by(|(left, _), (right, _)| left.cmp(right));

        let files = entries.iter().filter(|(path, entry)| matches!(entry, Entry::File(_)) && !is_documentation(path));
        let files: Vec<PathBuf> = files.take(MAX_EXAMINED).map(|(path, _)| path.clone()).collect();
        if !files.is_empty() {
            return files;
        }
        // Any documentation files among these entries cannot be listed, and so drop out in the next pass.
        folders = entries.into_iter().map(|(path, _)| path).collect();
    }
    Vec::new()
}

/// Returns true for a file of documentation, such as `README.md`.
fn is_documentation(path: &Path) -> bool {
    let stem = path.file_stem().unwrap_or_default();
    ["readme", "license", "notice", "source", "notes"].iter().any(|name| stem.eq_ignore_ascii_case(name))
}

pub(super) fn is_hidden(path: &Path) -> bool {
    path.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.'))
}

//! Prints the notes of an import. Similar notes are grouped, so that the notes on a thousand logs fit on a screen.

use std::collections::{BTreeMap, BTreeSet};

use crate::cli::args::Format;
use crate::cli::terminal::console::Console;
use crate::problem::{Note, one_line, plural};
use crate::report::recordings::read_summary::ImportBlock;
use crate::scenario::ScenarioFile;
use crate::trace::read::{ImportCaller, STORED_WARNING};

/// The maximum number of lines with notes, unless `--verbose` is given. One more line counts the hidden notes.
const MAX_LINES: usize = 8;
/// Codes that notes of different kinds share.
const BROAD_CODES: [&str; 3] = ["import", "pilot", "prices"];

/// One printed line: a note, and the number of further notes of the same kind.
struct Line<'a> {
    note: &'a Note,
    similar: usize,
}

/// Prints how a recording was read, and then the notes that add to that. Beside JSON, whose errors go to stderr too,
/// only the notes are printed.
pub(in crate::cli) fn print_import(console: &Console, block: &ImportBlock<'_>) {
    if console.format == Format::Json {
        return print(console, block.notes);
    }
    console.record(block.notes.iter().cloned());
    console.show_import(&block.text(console.verbose));

    let other_notes: Vec<Note> = block.notes.iter().filter(|note| !block.replaces(note)).cloned().collect();
    print(console, &other_notes);
}

/// Prints the reading of the recording that a scenario names, if it names one.
pub(in crate::cli) fn print_import_of_scenario(console: &Console, file: &ScenarioFile, name: Option<&str>) {
    let notes = file.recording_notes();
    let Some(summary) = file.recording().and_then(|runs| runs.summary.as_ref()) else { return print(console, &notes) };
    let mapping_hint = Some(ImportCaller::Scenario.hint("--columns"));
    print_import(console, &ImportBlock { summary, notes: &notes, name, mapping_hint });
}

/// Prints warnings first. If there are many notes, those of the same kind share a line.
pub(in crate::cli) fn print(console: &Console, notes: &[Note]) {
    let mut seen = BTreeSet::new();
    let mut notes: Vec<Note> = notes.iter().filter(|note| seen.insert(note.line())).cloned().collect();
    console.record(notes.iter().cloned());
    notes.sort_by_key(|note| !note.is_warning());

    let shows_all = console.verbose || notes.len() <= MAX_LINES;
    let lines = if shows_all { group_by(&notes, Note::line) } else { group_by(&notes, kind) };
    let shown_count = if shows_all { lines.len() } else { lines.len().min(MAX_LINES) };
    let (shown, hidden) = lines.split_at(shown_count);

    for &Line { note, similar } in shown {
        let more = if similar > 0 { format!(" (and {similar} similar; -v lists all)") } else { String::new() };
        console.status(&format!("{}{more}", one_line(&note.to_string())));
    }
    let hidden_notes: usize = hidden.iter().map(|line| line.similar + 1).sum();
    if hidden_notes > 0 {
        console.status(&format!("note: and {}; -v lists all", plural(hidden_notes, "more note")));
    }
}

/// Merges the notes with the same level and the same `key` into one line each, in order of first appearance.
fn group_by(notes: &[Note], key: fn(&Note) -> String) -> Vec<Line<'_>> {
    let mut lines: Vec<Line<'_>> = Vec::new();
    let mut line_indices = BTreeMap::new();
    for note in notes {
        let index = *line_indices.entry((note.level(), key(note))).or_insert(lines.len());
        match lines.get_mut(index) {
            Some(line) => line.similar += 1,
            None => lines.push(Line { note, similar: 0 }),
        }
    }
    lines
}

/// Returns what similar notes have in common.
fn kind(note: &Note) -> String {
    match note.code() {
        STORED_WARNING => stored_warning_kind(note.text()),
        code if BROAD_CODES.contains(&code) => note.text().to_owned(),
        code => code.to_owned(),
    }
}

/// Returns a warning of a trace without its subject, its numbers and its plural endings. The trace format
/// stores these warnings only as text, so there is no code to compare.
fn stored_warning_kind(warning: &str) -> String {
    let message = warning.split_once(": ").map_or(warning, |(_, message)| message);
    message.split(|c: char| !c.is_alphabetic()).map(|word| word.trim_end_matches('s')).collect()
}

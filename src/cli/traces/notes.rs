//! Prints the notes of an import, so that a folder of a thousand logs fits a screen and hides no warning.

use crate::cli::console::Console;
use crate::engine::{OrderBy, SortedMap, SortedSet};
use crate::problem::{Note, one_line, plural};

/// Most lines without `--verbose`.
const MAX_LINES: usize = 8;

/// Prints warnings first. Of many notes, those that differ only in their file and their numbers share a line.
pub(in crate::cli) fn print(console: &Console, notes: &[String]) {
    let mut seen = SortedSet::new();
    let distinct = notes.iter().filter(|line| seen.insert(line.as_str()));
    let mut notes: Vec<Note> = distinct.map(|line| Note::from_line("recording", line)).collect();
    console.record(notes.iter().cloned());
    notes.order_by_key(|note| !note.is_warning());
    let shows_all = console.verbose || notes.len() <= MAX_LINES;
    let mut lines: Vec<(&Note, usize)> = Vec::new();
    let mut line_of = SortedMap::new();
    for note in &notes {
        let key = if shows_all { note.line() } else { pattern(note.text()) };
        let index = *line_of.entry(key).or_insert(lines.len());
        match lines.get_mut(index) {
            Some((_, similar)) => *similar += 1,
            None => lines.push((note, 0)),
        }
    }
    let shown = if shows_all { lines.len() } else { lines.len().min(MAX_LINES) };
    for &(note, similar) in &lines[..shown] {
        let more = if similar > 0 { format!(" (and {similar} similar; -v lists all)") } else { String::new() };
        console.status(&format!("{}{more}", one_line(&note.to_string())));
    }
    let hidden: usize = lines[shown..].iter().map(|(_, similar)| similar + 1).sum();
    if hidden > 0 {
        console.status(&format!("note: and {}; -v lists all", plural(hidden, "more note")));
    }
}

/// Returns a note without its subject, its numbers and its plural endings.
fn pattern(note: &str) -> String {
    let message = note.split_once(": ").map_or(note, |(_, message)| message);
    message.split(|c: char| !c.is_alphabetic()).map(|word| word.trim_end_matches('s')).collect()
}

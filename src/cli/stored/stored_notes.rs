//! `notes.json` in the folder of a sweep: the notes of the command that ran it, and the assumptions of its answer.

use std::io::Read as _;
use std::path::Path;

use serde_json::{Value, json};

use crate::cli::atomic_file;
use crate::cli::input::regular_file;
use crate::cli::terminal::console::{CommandResult, Console};
use crate::problem::Note;

const FILE: &str = "notes.json";
/// A larger file was not written by a sweep.
const MOST_BYTES: u64 = 1 << 24;

pub(in crate::cli) fn write(console: &Console, assumed: Value, folder: &Path) -> CommandResult {
    let notes: Value = console.notes().iter().map(Note::to_json).collect();
    let mut document = json!({ "notes": notes });
    document["assumed"] = assumed;
    Ok(atomic_file::write(folder.join(FILE), format!("{document:#}\n").as_bytes())?)
}

/// Returns the stored notes, or `None` if the file is missing (as for an unfinished sweep), unreadable or damaged.
pub(in crate::cli) fn read(folder: &Path) -> Option<Vec<Note>> {
    let file = regular_file::peek(&folder.join(FILE)).ok()?;
    let document: Value = serde_json::from_reader(std::io::BufReader::new(file.take(MOST_BYTES))).ok()?;
    document["notes"].as_array()?.iter().map(Note::from_json).collect()
}

//! The notes of one command, kept so that every format of its answer can show them.

use std::collections::BTreeSet;
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::problem::Note;

#[derive(Default)]
pub(in crate::cli) struct NoteLog(Mutex<Entries>);

#[derive(Default)]
struct Entries {
    /// All notes, in the order in which they were first added.
    all: Vec<Note>,
    /// The notes seen so far. They are compared as lines of text, because two layers may give the same note different
    /// codes.
    seen: BTreeSet<String>,
    /// The notes that are still to be printed to stderr.
    waiting: Vec<Note>,
    /// How many of `all` a Markdown document has shown.
    in_markdown: usize,
}

impl NoteLog {
    /// Adds the notes that are new.
    pub(in crate::cli) fn add(&self, notes: impl IntoIterator<Item = Note>, is_waiting: bool) {
        let mut entries = self.entries();
        for note in notes {
            if !entries.seen.insert(note.line()) {
                continue;
            }
            if is_waiting {
                entries.waiting.push(note.clone());
            }
            entries.all.push(note);
        }
    }

    pub(in crate::cli) fn all(&self) -> Vec<Note> {
        self.entries().all.clone()
    }

    pub(in crate::cli) fn withhold(&self, is_withheld: fn(&Note) -> bool) {
        self.entries().waiting.retain(|note| !is_withheld(note));
    }

    pub(in crate::cli) fn take_waiting(&self) -> Vec<Note> {
        std::mem::take(&mut self.entries().waiting)
    }

    /// Returns the notes that no earlier document of the command has shown.
    pub(in crate::cli) fn take_for_markdown(&self) -> Vec<Note> {
        let mut entries = self.entries();
        let new = entries.all[entries.in_markdown..].to_vec();
        entries.in_markdown = entries.all.len();
        new
    }

    fn entries(&self) -> MutexGuard<'_, Entries> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

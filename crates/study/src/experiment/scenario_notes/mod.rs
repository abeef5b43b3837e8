//! The notes on a scenario at the points that a command asks about. Every front end gets them from here.

mod codes;
mod full_bucket;
mod idle_keys;
mod logged_profiles;
mod missing_tokens;
mod model_limits;
mod question;
mod replaced_parameters;
mod rounded_fraction;
mod token_counts;
mod winners;

pub use codes::NO_EFFECT;
pub use idle_keys::changes_runs;
pub use model_limits::{is_last_attempt_note, unmodelled_effect};
pub use question::AskedPoints;

use crate::problem::Note;

impl AskedPoints {
    /// Returns all notes. The keys of the scenario are tried by leaving them out, which takes a few runs each.
    pub fn notes(&self) -> Vec<Note> {
        self.notes_besides(&[], &[])
    }

    /// Like [`AskedPoints::notes`], but does not try the keys that the `known` notes are about, or the `untried`
    /// paths.
    pub fn notes_besides(&self, known: &[Note], untried: &[String]) -> Vec<Note> {
        let reasoned = self.reasoned_notes();
        let idle = idle_keys::notes(self, &[known, &reasoned].concat(), untried);
        [reasoned, idle].concat()
    }

    /// Returns the notes that follow from the settings, without trying each key.
    pub fn reasoned_notes(&self) -> Vec<Note> {
        model_limits::notes(self)
    }

    /// Returns a note if the question has the same runs as `without`, which lacks the setting `--set SETTING`. `flag` is
    /// the option as the user typed it, if that was not `--set`. `replication` is the only run that the command shows,
    /// if there is just one.
    pub fn idle_setting(
        &self,
        without: &AskedPoints,
        setting: &str,
        flag: Option<&str>,
        replication: Option<u64>,
    ) -> Option<Note> {
        idle_keys::of_setting(self, without, setting, flag, replication)
    }
}

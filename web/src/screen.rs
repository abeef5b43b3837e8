//! What `brooks sweep` prints, with its charts. A typed job and dropped files share it.

use brooks::internal::report::render::shell::shell_word;
use brooks::internal::report::sweeps::sweep_answer::SweepAnswer;
use brooks::{Answer, Changes, Note};
use serde_json::Value;

/// The chart for a phone also suits the room beside a table.
const FITS_BESIDE_TABLE: bool = true;

/// Returns the screen of an answer. `more_notes` come before its own.
pub(crate) fn screen(answer: &Answer<'_>, more_notes: Vec<Note>, is_narrow: bool) -> Value {
    let mut screen = answer.screen_json();

    let mut pictures = answer.outline(is_narrow).pictures;

    // The figure of the laws is the main chart, unless the job asks about something other than speed.
    let curves = answer.curves().filter(SweepAnswer::is_about_speed);
    if let Some(curves) = &curves
        && let [Some(speedups), _] = curves.chart_in_parts(FITS_BESIDE_TABLE)
    {
        screen["small_chart"] = speedups.into();
        let [_, other_panels] = curves.chart_in_parts(is_narrow);
        pictures = other_panels.map(|panels| (String::new(), panels)).into_iter().collect();
    } else if !pictures.is_empty() {
        let main = answer.main_picture();
        let index = pictures.iter().position(|(_, picture)| Some(picture) == main.as_ref()).unwrap_or(0);
        screen["chart"] = pictures.remove(index).1.into();
    }
    screen["pictures"] = pictures.into_iter().map(|(heading, picture)| vec![heading, picture]).collect();

    let notes = [more_notes, answer.notes_beside_screen()].concat();
    screen["warnings"] = notes.iter().filter(|note| note.is_warning()).map(Note::text).collect();
    screen["notes"] = notes.iter().filter(|note| !note.is_warning()).map(Note::text).collect();
    screen
}

/// Adds the values of `--set` and `--axis`.
pub(crate) fn with_options(mut changes: Changes, settings: &[(String, String)], axes: &[(String, String)]) -> Changes {
    for (path, value) in settings {
        changes = changes.set(path, value);
    }
    for (path, values) in axes {
        changes = changes.axis(path, values);
    }
    changes
}

/// Returns the same values as the end of a command.
pub(crate) fn option_words(settings: &[(String, String)], axes: &[(String, String)]) -> Vec<String> {
    let mut words = Vec::new();
    for (option, pairs) in [("--set", settings), ("--axis", axes)] {
        for (path, value) in pairs {
            words.push(format!("{option} {}", shell_word(&format!("{path}={value}"))));
        }
    }
    words
}

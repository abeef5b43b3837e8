//! The notes on a checked scenario.

use crate::cli::console::Console;
use crate::experiment::scenario_notes::Question;
use crate::report::checks::result::CheckResult;
use crate::scenario::ScenarioFile;

/// Adds the notes of a sweep of the scenario to its result, which every report of a check shows, and to the JSON.
pub(super) fn add(console: &Console, file: &ScenarioFile, result: &mut CheckResult) {
    let notes = [file.axis_notes(), Question::of_file(file).notes()].concat();

    let lines: Vec<String> = notes.iter().map(|note| format!("{}: {note}", result.scenario)).collect();
    result.notes.extend(lines);
    console.record(notes);
}

//! The notes on a checked scenario.

use crate::cli::console::Console;
use crate::experiment::scenario_notes::Question;
use crate::report::checks::result::CheckResult;
use crate::scenario::ScenarioFile;

/// Adds the notes that `brooks sweep` would give for this scenario to the result, so that every report shows them.
/// Also records the notes in the console, for the JSON output.
pub(super) fn add(console: &Console, file: &ScenarioFile, result: &mut CheckResult) {
    let mut notes = [file.axis_notes(), Question::of_file(file).notes()].concat();
    notes.extend(file.unused_measurements("brooks check"));

    let lines: Vec<String> = notes.iter().map(|note| format!("{}: {note}", result.scenario)).collect();
    result.notes.extend(lines);
    console.record(notes);
}

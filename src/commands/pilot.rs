//! The answer to a pilot.

use serde_json::Value;

use crate::experiment::pilot::PilotSweep;
use crate::problem::Problems;
use crate::report::document::Report;
use crate::report::pilot::PilotReport;
use crate::scenario::ScenarioFile;

/// Returns the JSON of `brooks sweep` for a scenario that was opened from a table of graded answers: the advice, the
/// fitted values, and a row for each team and number of votes. `command` is stored as the way to repeat it.
///
/// Returns `None` for any other scenario, and if a setting or an axis needs an ordinary, simulated sweep.
///
/// ```
/// use brooks::{ScenarioFile, commands::sweep_pilot, no_files};
///
/// let file = ScenarioFile::parse("answers.csv", b"task,right\n1,1\n1,1\n2,1\n2,0\n", &no_files())?;
/// let answer = sweep_pilot(&file, "")?.expect("a pilot");
/// assert_eq!(answer["fits"][0]["error_rate"], 0.25);
/// # Ok::<(), brooks::Problems>(())
/// ```
///
/// # Errors
///
/// An axis names a model that the pilot does not have.
pub fn sweep_pilot(file: &ScenarioFile, command: &str) -> Result<Option<Value>, Problems> {
    let Some(pilot) = file.pilot() else { return Ok(None) };
    let Ok(question) = file.question_to(pilot)? else { return Ok(None) };
    let sweep = PilotSweep::of(file, pilot, question)?;
    Ok(Some(PilotReport { sweep: &sweep, name: file.name(), seed: file.seed(), command }.json()))
}

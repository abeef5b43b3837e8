//! Calibration on a log of calls, for the recordings from which no other kind of profile can be learned.

use crate::cli::args::{CalibrateArgs, TraceArgs};
use crate::cli::input::traces;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::prediction::calibration::{CallLog, UnusableCalls};
use crate::problem::one_line;
use crate::report::calibrate::calls::CallReport;
use crate::trace::read::{Intake, missing_durations};

/// The codes of the importers' notes on when calls were made, and on how they form requests and agents. None of that
/// matters for this profile.
const NOTES_ON_STRUCTURE: [&str; 11] = [
    "long-pause",
    "one-request-assumed",
    "order-assumed",
    "request-split",
    "reused-run-id",
    "split-requests",
    "start-fits-as-end",
    "time-zone-assumed",
    "times-read-as-ends",
    "unclear-stamps",
    "unknown-agents",
];
/// The code of the importers' note on calls without a duration. The profile has a note of its own on them.
const UNTIMED_CALLS: &str = "untimed-calls";
/// The code of the note on an unused column of durations, whose key is that column.
const LONE_DURATION: &str = "lone-duration";

/// Returns arguments that also read a column of durations, if the importer left it out for want of time stamps. It
/// cannot tell when such calls were made, but this profile does not depend on that. The user's own mapping is kept.
pub(super) fn with_lone_duration(files: &TraceArgs, intake: &Intake) -> Option<TraceArgs> {
    if files.columns.is_some() {
        return None;
    }
    let column = intake.notes.iter().find(|note| note.code() == LONE_DURATION)?.key()?;
    Some(TraceArgs { columns: Some(format!("duration={column}")), ..files.clone() })
}

/// Prints the notes of the import that bear on the times and tokens of single calls.
pub(super) fn print_intake(console: &Console, mut intake: Intake) {
    intake.notes.retain(|note| !NOTES_ON_STRUCTURE.contains(&note.code()) && note.code() != UNTIMED_CALLS);
    traces::print_intake(console, &intake, None);
}

/// Learns a profile, writes it and reports on it.
pub(super) fn write(console: &Console, args: &CalibrateArgs, log: &CallLog, name: &str, origin: &str) -> CommandResult {
    let profile = log.learn(args.model.as_deref()).map_err(|why| refusal(args, &why))?;
    for note in &profile.notes {
        console.tell(note.clone());
    }

    console.write(&args.output, profile.to_yaml(name, origin).as_bytes())?;
    let file = args.output.display().to_string();
    console.emit_with_footer(&CallReport { profile: &profile, file: &file }, None, None)
}

fn refusal(args: &CalibrateArgs, why: &UnusableCalls) -> Failure {
    let log = args.traces.traces.first().map(|path| path.display().to_string()).unwrap_or_default();
    match why {
        UnusableCalls::NoDurations => missing_durations(&log).into(),
        UnusableCalls::AllFailed => Failure::Usage(format!(
            "{}: {why}; if the wrong column was taken for the errors, name the right one with --columns error=NAME",
            one_line(&log)
        )),
        UnusableCalls::UnknownModel(_) => {
            Failure::Usage(format!("--model {}: {why}", one_line(args.model.as_deref().unwrap_or_default())))
        }
    }
}

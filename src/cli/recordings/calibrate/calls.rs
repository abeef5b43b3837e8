//! Calibration on a log of calls, for the recordings from which no other kind of profile can be learned.

use crate::cli::args::CalibrateArgs;
use crate::cli::input::traces;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::prediction::calibration::{CallLog, CallOptions, CallProfile, UnusableCalls};
use crate::problem::one_line;
use crate::report::recordings::calibrate::calls::CallReport;
use crate::trace::read::{ImportOutcome, missing_durations};

/// The codes of the importers' notes on how calls form requests. They matter only if a task is a request.
const NOTES_ON_REQUESTS: [&str; 6] =
    ["long-pause", "one-request-assumed", "order-assumed", "request-split", "reused-run-id", "split-requests"];
/// The codes of the notes on doubtful time stamps. They matter if the times of the profile rest on the stamps.
const NOTES_ON_STAMPS: [&str; 2] = ["start-fits-as-end", "times-read-as-ends"];
/// The codes of the notes that never matter for this profile.
const NEEDLESS_NOTES: [&str; 2] = ["time-zone-assumed", "unknown-agents"];
/// The code of the importers' note on calls without a duration. The profile has a note of its own on them.
const UNTIMED_CALLS: &str = "untimed-calls";

/// Learns a profile, and prints how the log was read.
pub(super) fn learn(
    console: &Console,
    args: &CalibrateArgs,
    log: &CallLog,
    mut outcome: ImportOutcome,
    wants_single_calls: bool,
) -> Result<CallProfile, Failure> {
    let identifies_requests = !outcome.summary.tables.iter().any(|table| table.lacks_request_ids);
    let profile = log.learn(CallOptions { model: args.model.as_deref(), identifies_requests, wants_single_calls });

    let load = profile.as_ref().map_or_default(|profile| profile.log);
    let is_per_request = load.calls_per_task.is_some();
    let mut hidden = [&NEEDLESS_NOTES[..], &[UNTIMED_CALLS]].concat();
    if !is_per_request {
        hidden.extend(NOTES_ON_REQUESTS);
        // The reading need not ask for a column of requests.
        for table in &mut outcome.summary.tables {
            table.lacks_request_ids = false;
        }
    }
    if !is_per_request && load.server.is_none() {
        hidden.extend(NOTES_ON_STAMPS);
    }
    // A draft cannot help if every column is in use.
    let tables = &outcome.summary.tables;
    if profile.is_ok() && !tables.is_empty() && tables.iter().all(|table| table.unused.is_empty()) {
        outcome.draft = None;
    }
    outcome.notes.retain(|note| !hidden.contains(&note.code()));
    traces::print_outcome(console, &outcome, None);

    profile.map_err(|why| refusal(args, &why))
}

/// Writes a profile and reports on it.
pub(super) fn write(
    console: &Console,
    args: &CalibrateArgs,
    profile: &CallProfile,
    name: &str,
    origin: &str,
) -> CommandResult {
    for note in &profile.notes {
        console.tell(note.clone());
    }

    console.write(&args.output, profile.to_yaml(name, origin).as_bytes())?;
    let file = args.output.display().to_string();
    console.emit_with_footer(&CallReport { profile, name, file: &file }, None, None)
}

fn refusal(args: &CalibrateArgs, why: &UnusableCalls) -> Failure {
    let log = args.traces.traces.first().map_or_default(|path| path.display().to_string());
    match why {
        UnusableCalls::NoDurations => missing_durations(&log).into(),
        UnusableCalls::AllFailed(_) => Failure::Usage(format!(
            "{}: {why}; if the wrong column was taken for the errors, name the right one with --columns error=NAME",
            one_line(&log)
        )),
        UnusableCalls::UnknownModel(_) => {
            Failure::Usage(format!("--model {}: {why}", one_line(args.model.as_deref().unwrap_or_default())))
        }
    }
}

//! Calibration on recordings of attempts, which also show the conflict probability.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use crate::cli::args::CalibrateArgs;
use crate::cli::input::traces;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::prediction::calibration::CallProfile;
use crate::prediction::what_if::RecordingKind;
use crate::problem::{Note, listed, plural};
use crate::report::recordings::calibrate::calls::CallReport;
use crate::report::recordings::calibrate::rates::RatesReport;
use crate::trace::attempts::AttemptLog;
use crate::trace::read::ImportOutcome;

/// Returns the runs of the stated team `sizes`, or all of them, and prints how they were read.
pub(super) fn select<'a>(
    console: &Console,
    kinds: &'a [RecordingKind],
    mut outcome: ImportOutcome,
    sizes: Option<&RangeInclusive<u32>>,
) -> Result<Vec<&'a AttemptLog>, Failure> {
    for kind in kinds {
        kind.revise_summary(&mut outcome.summary);
        kind.revise_notes(&mut outcome.notes);
    }
    // A draft of a mapping cannot help if every column is in use.
    if outcome.summary.tables.iter().all(|table| table.unused.is_empty()) {
        outcome.draft = None;
    }
    traces::print_outcome(console, &outcome, None);

    let logs = kinds.iter().filter_map(RecordingKind::attempts);
    let (selected, others): (Vec<_>, Vec<_>) =
        logs.partition(|log| sizes.is_none_or(|sizes| sizes.contains(&(log.agents as u32))));
    if selected.is_empty() {
        let recorded: BTreeSet<usize> = others.iter().map(|log| log.agents).collect();
        let recorded: Vec<String> = recorded.iter().map(usize::to_string).collect();
        return Err(Failure::Usage(format!(
            "--agents: no run has such a team; the recorded sizes are {}",
            listed(&recorded)
        )));
    }
    if !others.is_empty() {
        let text = format!("--agents leaves out {} of other sizes", plural(others.len(), "run"));
        console.tell(Note::new("runs-left-out", text).with_key("--agents"));
    }
    Ok(selected)
}

/// Learns a profile, writes it and reports on it.
pub(super) fn write(
    console: &Console,
    args: &CalibrateArgs,
    logs: &[&AttemptLog],
    name: &str,
    origin: &str,
) -> CommandResult {
    if args.no_correction {
        console.note("--no-correction does not apply to a recording of attempts");
    }
    let (profile, job) = CallProfile::from_attempts(logs)?;
    for note in &profile.notes {
        console.tell(note.clone());
    }
    console.write(&args.output, profile.to_yaml(name, origin).as_bytes())?;

    let file = args.output.display().to_string();
    let agents = profile.rates.as_ref().expect("the profile was learned from attempts");
    let calls = CallReport { profile: &profile, name, file: &file };
    console.emit_with_footer(&RatesReport { calls, agents, job: &job, logs }, None, None)
}

//! `brooks baseline review` and `accept`: compare baselines with the results of failed checks, and replace them.

use serde_json::json;

use super::files::{parse, read};
use super::paths::pending_path;
use super::pending::{Pending, read_pending_results};
use crate::cli::args::Format;
use crate::cli::atomic_file;
use crate::cli::claim::{Output, claim};
use crate::cli::input::regular_file;
use crate::cli::regressions::baseline::args::PendingArgs;
use crate::cli::terminal::console::{CommandResult, Console, Failure, command, shell_word};
use crate::experiment::baseline::judging::{CheckedInput, Verdict, compare_recordings, tolerances_of};
use crate::experiment::baseline::timings::TimingTolerances;
use crate::experiment::baseline::traffic::for_other_arrivals;
use crate::experiment::baseline::{self, Alignment, BaselineKind, Grid, RecordedBaseline, TimeChange};
use crate::report::checks::check::{self, first_few};
use crate::report::checks::point_names::PointNames;
use crate::report::checks::result::CheckResult;
use crate::report::checks::terms;
use crate::report::document::Document;

pub(super) fn review(console: &Console, args: &PendingArgs) -> CommandResult {
    let pending = read_pending_results(args)?;
    if pending.is_empty() {
        console.status(&format!("nothing to review in {}", args.baselines.display()));
    }

    let mut entries = Vec::new();
    for result @ Pending { path, .. } in &pending {
        match compare_with_baseline(result)? {
            Some(mut entry) => {
                let accept = format!("brooks baseline accept {}", shell_word(&path.display().to_string()));
                entry.advice.push(result.staleness().unwrap_or_else(|| format!("if that is meant: {accept}")));
                entries.push(entry);
            }
            None => console.status(&format!("{}: is new", path.display())),
        }
    }

    if entries.is_empty() && console.is_prose() {
        return Ok(());
    }
    console.emit_with_footer(&check::Review(&entries), None, None)
}

pub(super) fn accept(console: &Console, args: &PendingArgs) -> CommandResult {
    let results = read_pending_results(args)?;
    if results.is_empty() {
        console.status(&format!("nothing to accept in {}", args.baselines.display()));
    }

    let stale: Vec<String> = results.iter().filter_map(Pending::staleness).collect();
    if !stale.is_empty() {
        return Err(Failure::Usage(stale.join("\n")));
    }

    for result in &results {
        regular_file::allow_update(&result.path);
        claim(&result.path, Output::Baseline)?;
    }

    let mut accepted = Vec::new();
    for result @ Pending { path, scenario, .. } in &results {
        if scenario.is_none() {
            console.note(&format!("{} cannot be read, so it may have changed since the check", result.scenario_name()));
        }
        let summary = match compare_with_baseline(result) {
            Ok(Some(entry)) => entry.summary(),
            Ok(None) => "is new".to_owned(),
            Err(_) => "replaces a baseline that could not be read, so nothing was compared".to_owned(),
        };
        let from = pending_path(path);
        atomic_file::rename(&from, path).map_err(|error| Failure::Io { path: from, error })?;
        accepted.push((path.display().to_string(), summary));
    }

    if console.format == Format::Json {
        let mut document = crate::report::document(None, &command());
        document["accepted"] =
            accepted.iter().map(|(path, summary)| json!({ "baseline": path, "changed": summary })).collect();
        console.print_json(&document);
    } else if !accepted.is_empty() {
        let lines = accepted.iter().map(|(path, summary)| format!("accepted {path}: {summary}"));
        console.show(Document::default().lines(lines));
    }
    Ok(())
}

/// Compares a baseline with its pending replacement. Returns `None` if the baseline does not exist yet.
fn compare_with_baseline(result: &Pending) -> Result<Option<CheckResult>, Failure> {
    let Pending { path, new: pending, scenario } = result;
    let Some(bytes) = read(path)? else { return Ok(None) };
    let mut stored = parse(path, &bytes)?;
    stored.complete_requests(&pending.details.requests);

    let old = &stored;
    let new = pending;
    let tolerances = tolerances_of(scenario.as_ref(), &[]);
    let (steps, run) = compare_recordings(scenario.as_ref(), [&stored.details, &pending.details], &tolerances);

    let both_have_requests = [stored.details.kind(), pending.details.kind()] == [BaselineKind::Requests; 2];
    let mut notes = describe_edits(&stored, pending, both_have_requests || run.is_some());
    // If the arrivals have changed, only a part of the old baseline can still be compared.
    let mut comparable = None;
    if let Some((comparable_part, note)) = for_other_arrivals(&stored, &pending.details) {
        comparable = Some(comparable_part);
        notes.push(note);
    }
    let relabelled = scenario.as_ref().and_then(|scenario| relabel_points(scenario, &stored, new));
    let recorded = comparable.as_ref().unwrap_or(old);
    let by_stored_runs = baseline::review(recorded, relabelled.as_ref().unwrap_or(new));
    let is_undecided = run.is_none() && by_stored_runs.count(baseline::CheckVerdict::Inconclusive) > 0;
    let checked = scenario
        .as_ref()
        .and_then(|scenario| review_both_versions(scenario, &stored, recorded, new, is_undecided))
        .unwrap_or(by_stored_runs);

    let grid = scenario.as_ref().and_then(|scenario| Grid::new(&scenario.file).ok());
    let requests = grid.map_or_default(|grid| grid.requests_per_run());
    let sizes = old.points.iter().map(|point| point.agents);
    let names = scenario.as_ref().map_or_default(|scenario| PointNames::new(&scenario.file, sizes));
    let back_to_back = scenario.as_ref().and_then(|scenario| scenario.back_to_back);
    let mut verdict = Verdict::default();
    verdict.set_curve(checked, steps);
    if let Some(run) = run {
        verdict.set_run(run);
    }
    verdict.time = TimeChange::find(&stored, &pending.details);
    if let Some(loss) =
        back_to_back.and_then(|now| now.loss_since(&stored.details, &TimingTolerances::new(&tolerances.0)))
    {
        verdict.set_lost_concurrency(loss);
    }

    let mut review = CheckResult::new(verdict, &new.scenario, &new.source.scenario, Some(path), old.replications);
    review.seed = old.seed;
    review.notes.splice(..0, notes);
    review.names = names;
    review.change.requests = requests;
    Ok(Some(review))
}

/// Judges an edit as the check did, if the stored runs may never reach it or if it `is_undecided` by them. `recorded`
/// is the comparable part of `old`. Returns `None` for any other change, or if `new` is out of date.
fn review_both_versions(
    scenario: &CheckedInput,
    old: &RecordedBaseline,
    recorded: &RecordedBaseline,
    new: &RecordedBaseline,
    is_undecided: bool,
) -> Option<baseline::Checked> {
    let file = &scenario.file;
    let grid = Grid::new(file).ok().filter(|grid| grid.identity() == new.identity)?;
    let edits = baseline::Edits::find(old, file, &grid);
    // Only the check pairs renamed tasks with the recorded ones.
    let needs_runs = is_undecided && edits.tasks.is_some() && file.with_recorded_names(&old.details.tasks).is_none();
    if edits.workflow.is_none() && edits.arrivals.is_none() && !needs_runs {
        return None;
    }

    let counterparts = Alignment::is_needed(recorded, &grid).then(|| Alignment::new(file, &grid, old).counterparts().0);
    let points = counterparts.as_ref().unwrap_or(&grid);
    let (checked, _) = baseline::check_edit(file, recorded, points, &baseline::Settings::default(), &edits, &|_| ());
    Some(checked)
}

/// Returns notes on the differences between two baselines other than their results.
fn describe_edits(stored: &RecordedBaseline, pending: &RecordedBaseline, are_recordings: bool) -> Vec<String> {
    let name = &pending.scenario;
    let mut notes = Vec::new();

    // A new recording changes the fingerprint by itself. That is expected, and does not count as an edit.
    let is_only_new_recording = are_recordings && stored.details.settings == pending.details.settings;
    if let Some(model) = stored.older_model() {
        notes.push(format!("{name}: the old baseline is from model {model}; the model has changed since"));
    } else if stored.identity != pending.identity && !is_only_new_recording {
        let changes = stored.details.changed_settings(&pending.details);
        let changes = if changes.is_empty() { String::new() } else { format!(": {}", first_few(&changes)) };
        notes.push(format!("{name}: the scenario itself changed too{changes}"));
    }

    let term_changes: Vec<String> = stored.details.term_changes(&pending.details).iter().map(terms::change).collect();
    if !term_changes.is_empty() {
        notes.push(format!("{name}: the contract changed too: {}", term_changes.join("; ")));
    }

    let before = stored.points.len();
    let after = pending.points.len();
    if before != after {
        notes.push(format!("{name}: {before} points before, {after} now"));
    }
    notes
}

/// Returns `new` with its points labelled as in the old baseline, so that an edited sweep is matched as in the check.
/// Returns `None` if the labels already match, or if `new` is out of date.
fn relabel_points(scenario: &CheckedInput, old: &RecordedBaseline, new: &RecordedBaseline) -> Option<RecordedBaseline> {
    let grid = Grid::new(&scenario.file).ok()?;
    let is_needed = grid.identity() == new.identity && Alignment::is_needed(old, &grid);
    is_needed.then(|| Alignment::new(&scenario.file, &grid, old).relabelled(new))
}

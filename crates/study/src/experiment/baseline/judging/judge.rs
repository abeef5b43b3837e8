//! Simulates a case, and decides its verdict.
//!
//! The baseline of an older model is compared like any other. What the differences count for depends on its inputs:
//!
//! | change of the inputs | differences of the results |
//! |---|---|
//! | not found | They are shown, and the check passes. |
//! | unknown | Improvements pass. Anything else is judged, because it may be a regression. |
//! | found | They are judged. |

use super::case::Case;
use super::claims::Claims;
use super::evasions::{self, Evasion};
use super::gaps;
use super::input::tolerances_of;
use super::verdict::{Allowed, NOT_STRICT, Reservation, Verdict};
use super::widenings::Widenings;
use crate::experiment::baseline::run::RunRecord;
use crate::experiment::baseline::timings::TimingTolerances;
use crate::experiment::baseline::traffic::for_other_arrivals;
use crate::experiment::baseline::{
    EditDoubt, Edits, InputChange, Overall, RecordedBaseline, Settings, TermChange, TimeChange, check_edit,
    needed_replications,
};
use crate::scenario::TEAM_SIZE;

/// By default, an assertion may take this many times the initial runs of a point before it counts as undecided.
const MAX_RUNS_FACTOR: u64 = 10;

/// A verdict, and what it depends on.
#[derive(Default)]
pub struct Judgement {
    pub verdict: Verdict,
    pub seed: u64,
    /// A note for the user if the arrivals of requests have changed. The makespan is then not compared.
    pub arrivals_note: Option<String>,
    pub widenings: Widenings,
    pub evasions: Vec<Evasion>,
}

impl Case {
    /// `on_progress` is called with the number of runs that have just finished.
    pub fn judge(
        &self,
        settings: &Settings,
        allowed: Allowed,
        strict: bool,
        on_progress: &(dyn Fn(u64) + Sync),
    ) -> Judgement {
        let file = &self.now.file;
        let runs = self.runs_per_point();
        let requested_max_runs = settings.max_replications.or(file.max_replications());
        let max_runs = requested_max_runs.unwrap_or(MAX_RUNS_FACTOR * needed_replications(file, runs)).max(runs);
        let seed = settings.seed.unwrap_or_else(|| file.seed());
        let judge_claims = |claims: &Claims| claims.judge(seed, runs, max_runs, on_progress);

        let mut verdict = Verdict { claims: judge_claims(&self.claims), allowed, ..Verdict::default() };
        let mut judgement = Judgement { seed, ..Judgement::default() };
        let Some(stored) = &self.stored else { return Judgement { verdict, ..judgement } };

        verdict.is_only_model_new = self.is_only_model_new();
        // A step-by-step comparison of two recordings does not show the effect of an edit of the scenario.
        verdict.has_unjudged_settings = !self.does_curve_decide() && self.has_edited_settings();
        judgement.arrivals_note = self.compare_curve(stored, settings, on_progress, &mut verdict);
        if !self.is_only_reading_new(stored) {
            self.compare_recorded_times(stored, settings, &mut verdict);
        }
        if self.does_curve_decide() {
            let gaps = gaps::find(self, stored, &verdict);
            verdict.reservations.extend(gaps);
        }

        // A check that fails anyway has gained nothing from looser terms.
        if verdict.overall(NOT_STRICT) != Overall::Fail {
            if let Some(change) = self.term_changes.iter().find(|change| matches!(change, TermChange::Mapping { .. })) {
                verdict.doubt(Reservation::OtherMapping(change.clone()));
            }
            judgement.widenings = Widenings::find(self, stored, settings, &verdict);
            let is_undecided = verdict.overall(NOT_STRICT) == Overall::Inconclusive;
            judgement.evasions = evasions::find(self, stored, &judge_claims, is_undecided);
        }
        if !strict && self.inputs_since_older_model == Some(InputChange::Unknown) {
            allow_unexplained_gains(&mut verdict);
        }
        Judgement { verdict, ..judgement }
    }

    /// Simulates the points of the baseline again, and compares the results with the recorded ones. Returns a note if
    /// the arrivals have changed.
    fn compare_curve(
        &self,
        stored: &RecordedBaseline,
        settings: &Settings,
        on_progress: &(dyn Fn(u64) + Sync),
        verdict: &mut Verdict,
    ) -> Option<String> {
        let mut settings = settings.clone();
        let is_only_shown = !self.does_curve_decide() && self.run.as_ref().is_none_or(|run| !run.has_exact_times());
        if is_only_shown || self.is_only_model_new() {
            // An uncertain point needs no further runs.
            settings.max_replications = Some(0);
        }

        let file = &self.now.file;
        let edits = if self.is_only_model_new() { Edits::default() } else { Edits::find(stored, file, &self.grid) };
        // If the arrivals have changed, only a part of the baseline can still be compared.
        let (comparable_part, arrivals_note) = for_other_arrivals(stored, &self.now.details).unzip();
        let recorded = comparable_part.as_ref().unwrap_or(stored);
        let (curve, doubts) = check_edit(file, recorded, self.simulated_grid(), &settings, &edits, on_progress);

        verdict.set_curve(curve, self.steps.clone());
        if let Some(run) = &self.run {
            verdict.set_run(run.clone());
        }
        for doubt in &doubts {
            match doubt {
                EditDoubt::RareInBothVersions(step) => verdict.doubt(Reservation::RareStep(step.clone())),
                EditDoubt::RareInBaseline(step) => verdict.doubt(Reservation::RareRecordedStep(step.clone())),
                EditDoubt::NeverDrawn => verdict.doubt(Reservation::EditNeverReached),
                EditDoubt::OnlyRecordedRuns | EditDoubt::TooClose(_) | EditDoubt::NotRebuilt => {}
            }
        }
        verdict.doubts = doubts;
        arrivals_note
    }

    /// Adds the recorded times, and the reasons why a comparison of runs cannot decide.
    fn compare_recorded_times(&self, stored: &RecordedBaseline, settings: &Settings, verdict: &mut Verdict) {
        let now = &self.now;
        if stored.details.run.is_some() && now.details.run.is_none() && now.details.recorded_s.is_some() {
            verdict.doubt(Reservation::NotOneRun);
        }
        if verdict.has_unjudged_settings && self.steps.is_none() {
            verdict.doubt(Reservation::ScenarioChangedToo);
        }

        let tolerances = TimingTolerances::new(&tolerances_of(Some(now), &settings.tolerances).0);
        if let Some(loss) = now.back_to_back.and_then(|requests| requests.loss_since(&stored.details, &tolerances)) {
            verdict.set_lost_concurrency(loss);
            return;
        }

        let Some(time) = TimeChange::find(stored, &now.details) else { return };
        if time.is_simulated && stored.identity.work == self.grid.identity().work {
            // A scenario may simulate another team than the recorded one.
            let workers = now.details.run.as_ref().and_then(|run| run.workers);
            let size = stored.details.value(TEAM_SIZE).and_then(|size| size.parse().ok());
            // The fingerprint of a workflow covers all its times, so an equal one rules out a longer recording. That
            // of a team omits retries and pauses.
            if now.file.has_recorded_steps() || (!now.is_recording() && workers != size) {
                return;
            }
        }

        verdict.time = Some(time);
        let [before, after] = time.seconds;
        let is_tolerated = tolerances.time.is_some_and(|tolerance| after <= (1.0 + tolerance) * before);
        if time.is_much_longer() && !is_tolerated && is_older_pool(self, stored) {
            verdict.reservations.push((Overall::Fail, Reservation::LongerRun(time)));
        }
    }
}

/// Returns true for the baseline of a pool that holds no tasks, but whose time is that of the recorded run.
fn is_older_pool(case: &Case, stored: &RecordedBaseline) -> bool {
    let old = &stored.details;
    if old.recorded_s.is_some() {
        return false;
    }
    match old.requests.len() {
        0 => case.now.is_recording() && old.values.contains_key("workload.workflow") && case.source.set.is_empty(),
        1 => case.now.details.run.as_ref().is_some_and(RunRecord::has_ids),
        _ => false,
    }
}

/// Lets a result pass that only has improved, for a baseline that cannot tell an edit from a change of brooks.
fn allow_unexplained_gains(verdict: &mut Verdict) {
    if verdict.of_baseline(NOT_STRICT) == Overall::Pass {
        return;
    }
    let was_allowed = std::mem::replace(&mut verdict.allowed.better, true);
    if verdict.of_baseline(NOT_STRICT) == Overall::Pass {
        verdict.reservations.push((Overall::Pass, Reservation::UnexplainedGain));
    } else {
        verdict.allowed.better = was_allowed;
    }
}

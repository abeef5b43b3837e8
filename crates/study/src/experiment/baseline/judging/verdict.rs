//! The parts of a check, and the rules that combine them into one verdict.
//!
//! A check has up to seven parts:
//!
//! - Each *point* (one team size and setting of the sweep) is compared with a recorded baseline.
//! - A *rule* compares a property of a whole curve, such as its scaling law.
//! - A *claim* is an assertion that the scenario makes.
//! - For a recorded application, the *steps* (its model-calling roles and its tools) of the old and the new recording
//!   are compared. The new recording is a *repeat* if the same requests completed with the same replies. Unless it is
//!   a repeat, the steps are judged instead of the simulated points.
//! - For a recorded pool or team, the tasks of the old and the new *run* are compared, if they differ. They too are
//!   judged instead of the points.
//! - A table of measured *timings* is compared with the recorded table. Such a check has none of the other parts.
//! - The runs of a *series* are compared size by size. Such a check has none of the other parts either.
//!
//! Points and rules have a `CheckVerdict`. In ascending order, the verdicts are identical, equivalent, inconclusive,
//! better and worse. Each part contributes an `Overall` (pass, inconclusive or fail) to the check, and the gravest
//! contribution decides. With `strict`, only identical results pass.
//!
//! If only the model of brooks has changed since the baseline, the points and rules keep their verdicts, but pass.

use crate::experiment::baseline::requests::{Certainty, RequestComparison};
use crate::experiment::baseline::run::{RunComparison, SeriesComparison};
use crate::experiment::baseline::timings::TimingComparison;
use crate::experiment::baseline::{
    AssertOutcome, CheckVerdict, Checked, ClaimStatus, EditDoubt, LostConcurrency, Overall, PointOutcome, RuleOutcome,
    TermChange, TimeChange, TimedPart,
};
use crate::scenario::RareStep;

/// The value of `strict` for a check without `--strict`.
pub(super) const NOT_STRICT: bool = false;

/// The results that the user accepts besides a pass.
#[derive(Clone, Copy, Default)]
pub struct Allowed {
    /// Improvements pass.
    pub better: bool,
    /// The verdict stays inconclusive, but it does not count as an error.
    pub inconclusive: bool,
}

/// A fact that limits the verdict, whatever the compared figures show.
pub enum Reservation {
    /// The steps pass, but a metric rises from the first value to the second under the simulated load.
    Overload { metric: &'static str, values: [f64; 2] },
    /// The runs of both versions take an edited step too rarely.
    RareStep(RareStep),
    /// The recorded runs take an edited step too rarely.
    RareRecordedStep(RareStep),
    /// The recorded runs never reach the edit.
    EditNeverReached,
    /// The baseline has the tasks of a run, but the new recording is not one timed run.
    NotOneRun,
    /// The scenario was edited along with the log of its run.
    ScenarioChangedToo,
    /// The recording takes much longer.
    LongerRun(TimeChange),
    /// A new axis of the sweep lacks the recorded value.
    UnrelatedAxis(String),
    /// This many recorded points have no clear successor in the edited sweep.
    UnmatchedPoints(usize),
    /// All compared team sizes have left the sweep.
    NoComparedSize,
    /// At the points with these labels, too few runs complete to compare time and cost.
    TooFewCompleted(Vec<String>),
    /// The baseline has a cost, but the scenario has no prices.
    PricesGone,
    /// Another mapping can hide failed calls or drop rows, so equal figures prove nothing.
    OtherMapping(TermChange),
    /// Nothing got worse, and the baseline cannot tell an edit from a change of brooks.
    UnexplainedGain,
}

/// Everything that decides the check of one input.
#[derive(Default)]
pub struct Verdict {
    /// The outcomes of the points and the curves.
    pub checked: Option<Checked>,
    pub claims: Vec<AssertOutcome>,
    /// The comparison of two recordings. It replaces the verdicts of the points, unless the new recording
    /// repeats the old one.
    pub steps: Option<RequestComparison>,
    /// The comparison of two runs by their tasks.
    pub run: Option<RunComparison>,
    /// True if the run replaces the verdicts of the points.
    pub(super) run_replaces_points: bool,
    /// The time of the recording, before and now.
    pub time: Option<TimeChange>,
    /// Set if the recording fails because fewer of its requests ran at a time.
    pub lost_concurrency: Option<LostConcurrency>,
    /// What the runs may have missed about an edit, or why they cannot decide it.
    pub doubts: Vec<EditDoubt>,
    /// The comparison of two tables of measured timings.
    pub timings: Option<TimingComparison>,
    /// The comparison of a program's runs at several sizes.
    pub series: Option<SeriesComparison>,
    /// True if an older model recorded the baseline, and no change of its inputs was found.
    pub is_only_model_new: bool,
    /// True if the scenario was edited along with its recording. The steps do not show the effect of that edit, so the
    /// check is at best inconclusive.
    pub has_unjudged_settings: bool,
    /// Each reservation with the best verdict that the check can still reach.
    pub reservations: Vec<(Overall, Reservation)>,
    pub allowed: Allowed,
}

impl Verdict {
    pub fn from_series(series: SeriesComparison, allowed: Allowed) -> Verdict {
        Verdict { series: Some(series), allowed, ..Verdict::default() }
    }

    pub fn from_timings(timings: TimingComparison, allowed: Allowed) -> Verdict {
        Verdict { timings: Some(timings), allowed, ..Verdict::default() }
    }

    /// Adds the comparison of the simulated curve, and that of the `steps` if the recording has changed.
    pub fn set_curve(&mut self, mut curve: Checked, steps: Option<RequestComparison>) {
        if let Some(steps) = &steps {
            // This needs the simulated verdicts, so it comes before `defer_to_steps` overwrites them.
            if let Some(overload) = find_overload(&curve, steps) {
                self.doubt(overload);
            }
            if !steps.is_repeat {
                defer_to_steps(&mut curve, steps);
            }
        }
        self.checked = Some(curve);
        self.steps = steps;
    }

    /// Adds a reservation that keeps the check from passing.
    pub(super) fn doubt(&mut self, reservation: Reservation) {
        self.reservations.push((Overall::Inconclusive, reservation));
    }

    pub fn points(&self) -> &[PointOutcome] {
        self.checked.as_ref().map_or(&[], |checked| &checked.points)
    }

    /// Returns the rules of the curves.
    pub fn rules(&self) -> &[RuleOutcome] {
        self.checked.as_ref().map_or(&[], |checked| &checked.rules)
    }

    /// Returns the names of the axes of the compared points.
    pub fn axes(&self) -> &[String] {
        self.checked.as_ref().map_or(&[], |checked| &checked.axes)
    }

    /// Returns the label of a point in files: `preassigned, 4 agents`.
    pub fn place(&self, point: &PointOutcome) -> String {
        self.checked.as_ref().map_or_default(|checked| checked.place(point))
    }

    /// Adds the comparison of two runs.
    pub fn set_run(&mut self, run: RunComparison) {
        let allows_better = false;
        let verdict = run.verdict(allows_better);
        // The times of a mock are exact, so its simulation can show a loss that only other team sizes would suffer.
        let has_worse_point = self.points().iter().any(|point| point.verdict == CheckVerdict::Worse);
        let keeps_points = self.steps.is_some() || (run.has_exact_times() && has_worse_point);
        self.run_replaces_points = verdict == CheckVerdict::Worse || !keeps_points;

        if self.run_replaces_points
            && let Some(curve) = &mut self.checked
        {
            defer_to(curve, verdict.is_change().then_some(verdict));
        }
        self.run = Some(run);
    }

    /// Fails the check of a recording of requests by its whole time.
    pub fn set_lost_concurrency(&mut self, loss: LostConcurrency) {
        let time = TimeChange { seconds: loss.seconds, part: TimedPart::WholeRun, is_simulated: false };
        self.reservations.push((Overall::Fail, Reservation::LongerRun(time)));
        self.time = Some(time);
        self.lost_concurrency = Some(loss);
    }

    /// Returns true if the check compares measurements, and simulates nothing.
    pub fn is_measured(&self) -> bool {
        self.timings.is_some() || self.series.is_some()
    }

    /// Returns what a verdict on the run, or on one of its figures, contributes to the verdict of the check.
    pub fn overall_of_figure(&self, verdict: CheckVerdict, strict: bool) -> Overall {
        match verdict {
            _ if strict => Overall::Fail,
            CheckVerdict::Better if self.allowed.better => Overall::Pass,
            // The requests can decide without the run.
            CheckVerdict::Inconclusive if self.steps.is_some() => Overall::Pass,
            _ => Overall::new(verdict, strict),
        }
    }

    /// Returns true if the simulated points count towards the verdict. They do not if two different recordings are
    /// compared.
    pub fn has_judged_points(&self) -> bool {
        !self.run_replaces_points && self.steps.as_ref().is_none_or(|steps| steps.is_repeat)
    }

    /// Returns the points that count towards the verdict.
    pub fn judged_points(&self) -> &[PointOutcome] {
        if self.has_judged_points() { self.points() } else { &[] }
    }

    /// Returns what a point contributes to the verdict of the check.
    pub fn overall_of_point(&self, point: &PointOutcome, strict: bool) -> Overall {
        if self.is_only_model_new && !strict {
            return Overall::Pass;
        }
        Overall::new(self.effective_verdict(point), strict)
    }

    /// Returns the verdict of a point. If improvements are allowed, only the metrics that may be worse count, and a
    /// point without such a metric is equivalent.
    fn effective_verdict(&self, point: &PointOutcome) -> CheckVerdict {
        if !self.allowed.better {
            return point.verdict;
        }
        let possibly_worse = point.metrics.iter().filter(|metric| !metric.is_no_worse());
        possibly_worse.map(|metric| metric.verdict).max().unwrap_or(CheckVerdict::Equivalent)
    }

    /// Returns what a rule contributes to the verdict of the check. A new shape of the curve is neither better nor
    /// worse, so if improvements are allowed, the rule passes and the points decide.
    pub fn overall_of_rule(&self, rule: &RuleOutcome, strict: bool) -> Overall {
        let is_allowed = self.allowed.better || (self.is_only_model_new && !strict);
        if is_allowed { Overall::Pass } else { Overall::new(rule.verdict, strict) }
    }

    /// Returns the verdict that the comparison of two recordings contributes to the check.
    pub fn overall_of_steps(&self, strict: bool) -> Overall {
        let Some(steps) = &self.steps else { return Overall::Pass };
        let overall = if self.allowed.better { steps.overall_if_better_passes() } else { steps.overall() };
        // `--strict` lets only identical results pass, and two different recordings are not identical.
        let fails_strict_check = strict && !steps.is_repeat;
        if overall == Overall::Fail || fails_strict_check {
            Overall::Fail
        } else if self.has_unjudged_settings {
            Overall::Inconclusive
        } else {
            overall
        }
    }

    /// Returns the overall verdict of the comparison with the baseline. It is like `overall`, but ignores the claims.
    pub fn of_baseline(&self, strict: bool) -> Overall {
        let points = self.judged_points().iter().map(|point| self.overall_of_point(point, strict));
        let rules = self.rules().iter().map(|rule| self.overall_of_rule(rule, strict));
        let reservations = self.reservations.iter().map(|(overall, _)| *overall);
        let timings = self.timings.iter().map(|comparison| comparison.overall(self.allowed.better, strict));
        let run = self.run.iter().map(|run| self.overall_of_figure(run.verdict(self.allowed.better), strict));
        let series = self.series.iter().map(|comparison| comparison.overall(self.allowed.better, strict));
        let parts = points.chain(rules).chain(reservations).chain(timings).chain(series).chain(run);
        parts.fold(self.overall_of_steps(strict), Overall::max)
    }

    /// Returns the verdict that sets the exit code.
    pub fn overall(&self, strict: bool) -> Overall {
        self.claims.iter().map(|claim| overall_of(claim.status)).fold(self.of_baseline(strict), Overall::max)
    }
}

/// Converts the status of a claim to an overall verdict.
pub fn overall_of(status: ClaimStatus) -> Overall {
    match status {
        ClaimStatus::Satisfied => Overall::Pass,
        ClaimStatus::Inconclusive => Overall::Inconclusive,
        ClaimStatus::Violated => Overall::Fail,
    }
}

/// Makes the verdicts of a simulated curve agree with the comparison of the recorded steps. The steps decide, so the
/// simulated totals must not contradict them.
fn defer_to_steps(curve: &mut Checked, steps: &RequestComparison) {
    let clear_verdict = steps
        .findings
        .iter()
        .filter(|finding| finding.certainty == Certainty::Clear)
        .map(|finding| if finding.is_worse() { CheckVerdict::Worse } else { CheckVerdict::Better })
        .max();
    defer_to(curve, clear_verdict);
}

/// Gives the changed points the `clear_verdict` on the recordings, or else makes them inconclusive.
fn defer_to(curve: &mut Checked, clear_verdict: Option<CheckVerdict>) {
    for point in &mut curve.points {
        if point.verdict == CheckVerdict::Identical {
            continue;
        }
        // A metric keeps its verdict only if the recordings clearly show the same.
        for metric in &mut point.metrics {
            if Some(metric.verdict) != clear_verdict {
                metric.verdict = CheckVerdict::Inconclusive;
            }
        }
        point.verdict = clear_verdict.unwrap_or(CheckVerdict::Inconclusive);
    }

    // The curve is not judged. Drop its rules, and `enough`, the number of replications that would decide its verdict.
    curve.rules = Vec::new();
    curve.enough = None;
}

/// Finds a worsening that only the simulated load shows, as when one more cheap call exceeds a rate limit.
fn find_overload(curve: &Checked, steps: &RequestComparison) -> Option<Reservation> {
    let [p95_before, p95_now] = steps.p95_seconds?;
    // The points of a repeat are judged themselves, and steps that do not pass already report a problem.
    if steps.is_repeat || steps.overall_if_better_passes() != Overall::Pass {
        return None;
    }

    let p95_growth = p95_now / p95_before;
    let mut metrics = curve.points.iter().flat_map(|point| &point.metrics);
    let worsened =
        metrics.find(|metric| metric.verdict == CheckVerdict::Worse && metric.exceeds_load_margin(p95_growth))?;
    Some(Reservation::Overload { metric: worsened.held.metric, values: [worsened.recorded?, worsened.now?] })
}

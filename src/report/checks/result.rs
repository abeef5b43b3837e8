//! The result of the check of one scenario, and the rules that combine its parts into one verdict.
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

use std::path::Path;

use crate::experiment::baseline::requests::{Certainty, RequestComparison, StepMetric};
use crate::experiment::baseline::run::{RunComparison, SeriesComparison};
use crate::experiment::baseline::timings::TimingComparison;
use crate::experiment::baseline::{
    AssertOutcome, CheckVerdict, Checked, EditDoubt, LostConcurrency, MetricOutcome, Overall, PointOutcome,
    RuleOutcome, TimeChange, TimedPart,
};
use crate::problem::Note;
use crate::report::checks::curve_change::{self, CurveChange};
use crate::report::checks::metrics::{metric_name, metric_names, shown};
use crate::report::checks::point_names::{PointNames, ValueNames};
use crate::report::checks::run::RunWords;
use crate::report::checks::scenario::{overall_of, summary_of_curve, verdict_of_claims};
use crate::report::checks::series::SeriesWords;
use crate::report::checks::{findings, recorded_time, steps, timings};
use crate::scenario::library::{self, SCENARIOS};
use crate::trace::ledger::Ledger;

/// The value of `strict` for a check without `--strict`.
const NOT_STRICT: bool = false;

/// A point, figure or claim that was not checked.
#[derive(Clone)]
pub(crate) struct Skipped {
    pub(super) name: String,
    pub(super) reason: String,
}

impl Skipped {
    pub(crate) fn new(name: &str, reason: &str) -> Skipped {
        Skipped { name: name.to_owned(), reason: reason.to_owned() }
    }
}

/// One result of the comparison of steps, which CI reports as a test case.
pub(super) struct StepCase {
    pub(super) name: String,
    pub(super) overall: Overall,
    pub(super) text: String,
}

/// The results that the user accepts besides a pass.
#[derive(Clone, Copy, Default)]
pub(crate) struct Allowed {
    /// Improvements pass.
    pub(crate) better: bool,
    /// The verdict stays inconclusive, but it does not count as an error.
    pub(crate) inconclusive: bool,
}

/// Everything that the check of one scenario has found.
#[derive(Default)]
pub(crate) struct CheckResult {
    /// The name of the scenario.
    pub(crate) scenario: String,
    /// The path of the scenario file, or the name of a built-in scenario.
    pub(crate) source: String,
    /// The path of the baseline, if there is one.
    pub(crate) baseline: Option<String>,
    /// The runs per point in the baseline.
    pub(crate) replications: u64,
    pub(crate) seed: u64,
    /// The outcomes of the points and the curves.
    pub(crate) checked: Option<Checked>,
    pub(crate) claims: Vec<AssertOutcome>,
    /// Facts about the comparison, for example that another version recorded the baseline.
    pub(crate) notes: Vec<String>,
    /// The next steps for the user.
    pub(crate) advice: Vec<String>,
    /// The comparison of two recordings. It replaces the verdicts of the points, unless the new recording
    /// repeats the old one.
    pub(crate) steps: Option<RequestComparison>,
    /// The comparison of two runs by their tasks.
    pub(super) run: Option<RunComparison>,
    /// True if the run replaces the verdicts of the points.
    run_replaces_points: bool,
    /// The time of the recording, before and now.
    pub(crate) time: Option<TimeChange>,
    /// Set if the recording fails because fewer of its requests ran at a time.
    lost_concurrency: Option<LostConcurrency>,
    /// What the runs may have missed about an edit, or why they cannot decide it.
    pub(crate) doubts: Vec<EditDoubt>,
    /// The comparison of two tables of measured timings.
    pub(crate) timings: Option<TimingComparison>,
    /// The comparison of a program's runs at several sizes.
    pub(crate) series: Option<SeriesComparison>,
    /// True if an older model recorded the baseline, and no change of its inputs was found.
    pub(crate) is_only_model_new: bool,
    /// True if the scenario was edited along with its recording. The steps do not show the effect of that edit, so the
    /// check is at best inconclusive.
    pub(crate) has_unjudged_settings: bool,
    /// The metrics that could not be compared because the baseline is too old to contain them, although the choice of
    /// the best team depends on them.
    pub(crate) unwatched: Vec<&'static str>,
    /// Reservations about the comparison, such as a metric that was left out or an overload in the simulation.
    ///
    /// Each pair holds a contribution to the verdict, and a clause for the verdict line. A reservation that contributes
    /// `Overall::Pass` is only mentioned.
    pub(crate) omissions: Vec<(Overall, String)>,
    /// The items that reports list as "not checked". They do not affect the verdict.
    pub(crate) skipped: Vec<Skipped>,
    pub(crate) allowed: Allowed,
    pub(crate) names: PointNames,
    /// How the best teams and the limits differ from the baseline's.
    pub(crate) change: CurveChange,
    /// The path of [`CheckResult::annotated_file`] from the root of the repository, if that is known.
    pub(crate) repository_path: Option<String>,
    /// What has been edited since the baseline: settings, tolerances and assertions.
    pub(crate) edits: Vec<String>,
    /// The profile file that has been edited, if the scenario's own file has not.
    pub(crate) edited_file: Option<String>,
    /// The first line of the annotated file that has been edited, if that is known.
    pub(crate) edited_line: Option<u32>,
    /// The names of the recorded points that have left the sweep.
    pub(crate) dropped_points: Vec<String>,
    /// The ledger of the recording, if the scenario has one.
    pub(crate) ledger: Option<Ledger>,
    /// The notes and the advice that `--github` also reports as warnings.
    pub(super) warnings: Vec<String>,
    /// The warnings that the console has printed while the input was read.
    pub(super) input_warnings: Vec<String>,
}

impl CheckResult {
    /// Returns a result in which nothing has been compared yet.
    pub(crate) fn new(scenario: &str, source: &str, baseline: Option<&Path>, replications: u64) -> CheckResult {
        CheckResult {
            scenario: scenario.to_owned(),
            source: source.to_owned(),
            baseline: baseline.map(|path| path.display().to_string()),
            replications,
            ..CheckResult::default()
        }
    }

    /// Adds the comparison of the simulated curve, and that of the `steps` if the recording has changed.
    pub(crate) fn set_curve(&mut self, mut curve: Checked, steps: Option<RequestComparison>) {
        if let Some(steps) = &steps {
            // This needs the simulated verdicts, so it comes before `defer_to_steps` overwrites them.
            if let Some(text) = describe_overload(&curve, steps) {
                self.omissions.push((Overall::Inconclusive, text));
            }
            if !steps.is_repeat {
                defer_to_steps(&mut curve, steps);
            }

            for note in findings::notes(steps) {
                self.notes.push(format!("{}: {note}", self.scenario));
            }
            for (part, reason) in findings::not_compared(steps) {
                self.skip(&part, reason);
            }
        }

        self.change.values = ValueNames::new(&curve.points);
        self.checked = Some(curve);
        self.steps = steps;
    }

    pub(crate) fn points(&self) -> &[PointOutcome] {
        self.checked.as_ref().map_or(&[], |checked| &checked.points)
    }

    /// Returns the rules of the curves.
    pub(crate) fn rules(&self) -> &[RuleOutcome] {
        self.checked.as_ref().map_or(&[], |checked| &checked.rules)
    }

    /// Returns the names of the axes of the compared points.
    pub(crate) fn axes(&self) -> &[String] {
        self.checked.as_ref().map_or(&[], |checked| &checked.axes)
    }

    /// Returns the label of a point in files: `preassigned, 4 agents`.
    pub(crate) fn place(&self, point: &PointOutcome) -> String {
        self.checked.as_ref().map(|checked| checked.place(point)).unwrap_or_default()
    }

    /// Returns the reason for the verdict of a rule, as reports for people show it.
    pub(super) fn shown_reason<'a>(&self, rule: &'a RuleOutcome) -> &'a str {
        self.checked.as_ref().map_or(rule.reason.as_str(), |checked| curve_change::shown_reason(checked, rule))
    }

    /// Returns the file to which a finding belongs: the scenario's, or the baseline of a built-in scenario.
    pub(crate) fn file(&self) -> &str {
        match &self.baseline {
            Some(baseline) if library::find(SCENARIOS, &self.source).is_some() => baseline,
            _ => &self.source,
        }
    }

    /// Adds the comparison of two runs.
    pub(crate) fn set_run(&mut self, run: RunComparison) {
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
    pub(crate) fn set_lost_concurrency(&mut self, loss: LostConcurrency) {
        let time = TimeChange { seconds: loss.seconds, part: TimedPart::WholeRun, is_simulated: false };
        self.omissions.push((Overall::Fail, recorded_time::describe(time)));
        self.time = Some(time);
        self.lost_concurrency = Some(loss);
    }

    /// Returns true if the first line is about the lost concurrency, because no step is clearly worse.
    fn lost_concurrency_leads(&self) -> bool {
        self.lost_concurrency.is_some()
            && self.steps.as_ref().is_none_or(|steps| steps.overall_if_better_passes() != Overall::Fail)
    }

    pub(crate) fn run_words(&self) -> Option<RunWords<'_>> {
        Some(RunWords { run: self.run.as_ref()?, time: self.time, allows_better: self.allowed.better })
    }

    pub(super) fn series_words(&self) -> Option<SeriesWords<'_>> {
        Some(SeriesWords { series: self.series.as_ref()?, allows_better: self.allowed.better })
    }

    /// Returns true if the check compares measurements, and simulates nothing.
    pub(super) fn is_measured(&self) -> bool {
        self.timings.is_some() || self.series.is_some()
    }

    /// Returns true if the first line is about the run, because neither the steps nor the points have a graver result.
    pub(super) fn run_leads(&self) -> bool {
        let Some(run) = &self.run else { return false };
        let is_rest_clean = self.overall_of_steps(NOT_STRICT) == Overall::Pass
            && self.judged_points().iter().all(|point| self.overall_of_point(point, NOT_STRICT) == Overall::Pass);
        self.run_replaces_points || (is_rest_clean && run.overall(self.allowed.better) != Overall::Inconclusive)
    }

    /// Returns what a verdict on the run, or on one of its figures, contributes to the verdict of the check.
    pub(super) fn overall_of_figure(&self, verdict: CheckVerdict, strict: bool) -> Overall {
        match verdict {
            _ if strict => Overall::Fail,
            CheckVerdict::Better if self.allowed.better => Overall::Pass,
            // The requests can decide without the run.
            CheckVerdict::Inconclusive if self.steps.is_some() => Overall::Pass,
            _ => Overall::new(verdict, strict),
        }
    }

    /// Returns the times of a recording that took much longer than its baseline.
    pub(crate) fn longer_time(&self) -> Option<TimeChange> {
        self.time.filter(TimeChange::is_much_longer)
    }

    /// Returns true if reports for people leave out the simulated points, because the run decides, or because the points
    /// contradict a much longer recording.
    pub(super) fn hides_simulation(&self) -> bool {
        let verdicts = self.points().iter().flat_map(|point| &point.metrics).map(|metric| metric.verdict);
        let is_only_worse = verdicts.filter(|verdict| verdict.is_change()).min() == Some(CheckVerdict::Worse);
        self.run_leads() || (self.longer_time().is_some() && !is_only_worse)
    }

    /// Returns the points that the tables for people may list.
    pub(super) fn shown_points(&self) -> &[PointOutcome] {
        if self.hides_simulation() { &[] } else { self.judged_points() }
    }

    /// Adds a piece of advice (a next step for the user), which `--github` also reports as a warning.
    pub(crate) fn warn(&mut self, advice: String) {
        self.warnings.push(advice.clone());
        self.advice.push(advice);
    }

    /// Adds a note (a fact about the comparison), which `--github` also reports as a warning.
    pub(crate) fn annotate(&mut self, note: String) {
        self.warnings.push(note.clone());
        self.notes.push(note);
    }

    /// Keeps the warnings among the notes on the input, for the reports that are read without the console.
    pub(crate) fn add_input_warnings(&mut self, notes: &[Note]) {
        for note in notes.iter().filter(|note| note.is_warning()) {
            self.input_warnings.push(format!("{}: {}", self.scenario, note.line()));
        }
    }

    /// Returns the warnings on the input, the notes and the advice.
    pub(super) fn remarks(&self) -> impl Iterator<Item = &str> {
        self.input_warnings.iter().chain(&self.notes).chain(&self.advice).map(String::as_str)
    }

    /// Lists something as not checked, with the reason.
    pub(crate) fn skip(&mut self, name: &str, reason: &str) {
        self.skipped.push(Skipped::new(name, reason));
    }

    /// Returns true if a report may show the simulated curves.
    ///
    /// The curves of a recording are hidden if they could contradict the verdict of its steps. A contradiction is
    /// possible because the simulation includes the provider's speed. The simulation also runs independent calls in
    /// parallel, even if the application no longer does.
    pub(super) fn shows_curves(&self) -> bool {
        if self.hides_simulation() {
            return false;
        }
        let Some(steps) = &self.steps else { return true };
        if steps.overall() == Overall::Pass {
            // Only the points of a repeat are judged. Any other curve may have moved although the steps pass.
            return steps.is_repeat;
        }

        let has_changed_parallelism = steps.findings.iter().any(|finding| finding.metric == StepMetric::Overlap);
        self.points_agree_with(steps) && !has_changed_parallelism
    }

    /// Returns true if the simulated points moved in the same direction as `steps`, which did not pass.
    fn points_agree_with(&self, steps: &RequestComparison) -> bool {
        let direction = if steps.is_better() { CheckVerdict::Better } else { CheckVerdict::Worse };
        if steps.is_repeat {
            // The points have verdicts of their own, and the gravest one must agree.
            self.points().iter().map(|point| point.verdict).max() == Some(direction)
        } else {
            // `defer_to_steps` has overwritten the verdicts of the points, so look at their times instead.
            self.points().iter().filter_map(PointOutcome::time).all(|time| time.verdict == direction)
        }
    }

    /// Returns true if the simulated points count towards the verdict. They do not if two different recordings are
    /// compared.
    pub(super) fn has_judged_points(&self) -> bool {
        !self.run_replaces_points && self.steps.as_ref().is_none_or(|steps| steps.is_repeat)
    }

    /// Names the verdict of a point or a metric in tables, JSON and CSV. If the steps are judged instead of the points
    /// and pass, an inconclusive verdict is named "not judged".
    pub(super) fn reported_verdict_name(&self, verdict: CheckVerdict) -> &'static str {
        let has_passed_by_steps = !self.has_judged_points() && self.overall_of_steps(NOT_STRICT) == Overall::Pass;
        if has_passed_by_steps && verdict == CheckVerdict::Inconclusive { "not judged" } else { verdict.name() }
    }

    /// Returns the points that count towards the verdict.
    pub(crate) fn judged_points(&self) -> &[PointOutcome] {
        if self.has_judged_points() { self.points() } else { &[] }
    }

    /// Returns true if a table of the steps explains the verdict.
    pub(super) fn shows_steps(&self) -> bool {
        let has_steps = self.steps.as_ref().is_some_and(|steps| !steps.rows.is_empty());
        let is_only_run = self.run_leads() && self.overall_of_steps(NOT_STRICT) == Overall::Pass;
        has_steps && self.of_baseline(NOT_STRICT) != Overall::Pass && !is_only_run && !self.lost_concurrency_leads()
    }

    /// Returns what a point contributes to the verdict of the check.
    pub(super) fn overall_of_point(&self, point: &PointOutcome, strict: bool) -> Overall {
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
    pub(super) fn overall_of_rule(&self, rule: &RuleOutcome, strict: bool) -> Overall {
        let is_allowed = self.allowed.better || (self.is_only_model_new && !strict);
        if is_allowed { Overall::Pass } else { Overall::new(rule.verdict, strict) }
    }

    /// Returns the file at which an annotation points.
    pub(crate) fn annotated_file(&self) -> &str {
        self.edited_file.as_deref().unwrap_or(self.file())
    }

    /// Returns the seed of the runs, unless they were measured.
    pub(crate) fn simulated_seed(&self) -> Option<u64> {
        (!self.is_measured()).then_some(self.seed)
    }

    /// Returns the verdict that the comparison of two recordings contributes to the check.
    fn overall_of_steps(&self, strict: bool) -> Overall {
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
    pub(crate) fn of_baseline(&self, strict: bool) -> Overall {
        let points = self.judged_points().iter().map(|point| self.overall_of_point(point, strict));
        let rules = self.rules().iter().map(|rule| self.overall_of_rule(rule, strict));
        let omissions = self.omissions.iter().map(|(overall, _)| *overall);
        let timings = self.timings.iter().map(|comparison| comparison.overall(self.allowed.better, strict));
        let run = self.run.iter().map(|run| self.overall_of_figure(run.verdict(self.allowed.better), strict));
        let series = self.series.iter().map(|comparison| comparison.overall(self.allowed.better, strict));
        let parts = points.chain(rules).chain(omissions).chain(timings).chain(series).chain(run);
        parts.fold(self.overall_of_steps(strict), Overall::max)
    }

    /// Returns the verdict that sets the exit code.
    pub(crate) fn overall(&self, strict: bool) -> Overall {
        self.claims.iter().map(|claim| overall_of(claim.status)).fold(self.of_baseline(strict), Overall::max)
    }

    /// Describes the outcome, without the word for the verdict.
    pub(crate) fn summary(&self) -> String {
        if let Some(comparison) = &self.timings {
            return timings::summary(comparison, self.allowed.better);
        }
        if let Some(words) = self.series_words() {
            return words.summary();
        }
        if let Some(words) = self.run_words()
            && self.run_leads()
        {
            return self.with_claims(words.summary());
        }
        if let Some(time) = self.time
            && self.lost_concurrency_leads()
        {
            return self.with_claims(format!("it scales worse: {}", recorded_time::describe(time)));
        }
        let Some(steps) = &self.steps else { return self.summary_of_points() };
        if steps.is_repeat && steps.overall() == Overall::Pass {
            // The steps have nothing to report, so the points and claims describe the outcome.
            return self.summary_of_points() + &findings::cost_caveat(steps);
        }

        let mut parts = vec![findings::headline(steps)];
        if steps.is_better() {
            parts.push("this is better, so the baseline is out of date".to_owned());
        }
        if self.has_unjudged_settings {
            parts.push("the scenario changed too".to_owned());
        }
        let has_unsettled_point = self.points().iter().any(|point| point.verdict > CheckVerdict::Equivalent);
        if steps.is_repeat && has_unsettled_point {
            // The points of a repeat are judged, so the usual summary of a check applies too.
            parts.push(self.summary_of_points());
            return parts.join("; ");
        }
        if let Some(time) = self.longer_time() {
            let contrast = if steps.overall_if_better_passes() == Overall::Pass { "but " } else { "" };
            parts.push(format!("{contrast}{}", recorded_time::describe(time)));
        }
        self.with_claims(parts.join("; "))
    }

    /// Describes the outcome of the points and the claims.
    fn summary_of_points(&self) -> String {
        let Some(checked) = &self.checked else {
            return if self.claims.is_empty() { String::new() } else { verdict_of_claims(&self.claims) };
        };
        self.with_claims(match self.longer_time() {
            Some(time) if self.hides_simulation() => recorded_time::with_points(time, self.points()),
            Some(time) => format!("{}; {}", recorded_time::describe(time), summary_of_curve(checked, self.names)),
            None => summary_of_curve(checked, self.names),
        })
    }

    fn with_claims(&self, summary: String) -> String {
        if self.claims.is_empty() { summary } else { format!("{summary}; {}", verdict_of_claims(&self.claims)) }
    }

    /// Returns the outcome in one line, such as `pass: hello: all 9 points identical`.
    pub(super) fn verdict_line(&self, strict: bool) -> String {
        format!("{}: {}: {}", self.overall(strict).name(), self.scenario, self.outcome(strict))
    }

    /// Returns the summary, with the reservations that limit the verdict.
    pub(super) fn outcome(&self, strict: bool) -> String {
        let overall = self.overall(strict);
        let fails_only_if_strict = overall == Overall::Fail && self.overall(NOT_STRICT) != Overall::Fail;
        let strict_hint = if fails_only_if_strict { " (--strict: only identical passes)" } else { "" };

        let has_changed = self.judged_points().iter().any(|point| point.verdict != CheckVerdict::Identical);
        let missing_metrics = if has_changed && !self.unwatched.is_empty() {
            format!("; not compared, because the baseline is too old: {}", metric_names(&self.unwatched))
        } else {
            String::new()
        };

        // A failure stands whatever was left out, so the omissions are not mentioned.
        let mut omissions = String::new();
        if overall != Overall::Fail {
            for (_, text) in &self.omissions {
                omissions.push_str("; ");
                omissions.push_str(text);
            }
        }
        let has_moved = self.judged_points().iter().any(|point| point.verdict > CheckVerdict::Equivalent);
        let cause = if self.is_only_model_new && has_moved && self.of_baseline(strict) == Overall::Pass {
            "brooks's model has changed, and no change of the inputs was found; "
        } else {
            ""
        };
        format!("{cause}{}{omissions}{missing_metrics}{strict_hint}", self.summary())
    }

    /// Returns true if the simulated points fail the check, and would pass if improvements were allowed.
    fn fails_only_by_improving(&self) -> bool {
        let has_improved = self.points().iter().any(|point| point.verdict == CheckVerdict::Better);
        let is_no_worse = self.points().iter().flat_map(|point| &point.metrics).all(MetricOutcome::is_no_worse);
        let is_rest_clean = self.claims.iter().all(|claim| overall_of(claim.status) == Overall::Pass)
            && self.omissions.iter().all(|(overall, _)| *overall == Overall::Pass);
        self.steps.is_none()
            && !self.allowed.better
            && !self.is_only_model_new
            && has_improved
            && is_no_worse
            && is_rest_clean
    }

    /// Returns the lines below the verdict: how the curve has changed.
    pub(super) fn explanation(&self) -> Vec<String> {
        if let Some(comparison) = &self.timings {
            return timings::explanation(comparison, self.allowed.better);
        }
        if let Some(words) = self.series_words() {
            return words.explanation();
        }

        let mut lines = Vec::from_iter(self.lost_concurrency.map(recorded_time::describe_loss));
        if let Some(words) = self.run_words() {
            if self.run_leads() {
                lines.extend(words.explanation());
            } else if words.run.overall(self.allowed.better) == Overall::Fail {
                lines.push(words.summary());
            }
        }
        if let Some(comparison) = &self.steps
            && self.shows_steps()
        {
            lines.extend(steps::request_time_line(comparison));
        }
        if let Some(checked) = &self.checked
            && self.has_judged_points()
            && !self.hides_simulation()
        {
            lines.extend(curve_change::lines(&self.change, checked, self.names));
        }
        if self.fails_only_by_improving() && !self.hides_simulation() {
            lines.push("nothing got worse, but the baseline is out of date; --allow-better lets this pass".to_owned());
        }
        lines
    }

    /// Returns the verdict and its explanation.
    pub(super) fn headline(&self, strict: bool) -> Vec<String> {
        let explanation = self.explanation().into_iter().map(|line| format!("  {line}"));
        std::iter::once(self.verdict_line(strict)).chain(explanation).collect()
    }

    /// Returns a case for each clear finding that fails the check. Without such a finding, returns one case for the
    /// steps as a whole.
    pub(super) fn step_cases(&self, strict: bool) -> Vec<StepCase> {
        let Some(steps) = &self.steps else { return Vec::new() };
        let mut cases = Vec::new();
        for finding in &steps.findings {
            let is_allowed = self.allowed.better && !finding.is_worse();
            if finding.certainty != Certainty::Clear || is_allowed {
                continue;
            }
            let prefix = if finding.is_worse() { "" } else { "better: " };
            cases.push(StepCase {
                name: findings::case_name(finding),
                overall: Overall::Fail,
                text: format!("{prefix}{}", findings::describe_finding(steps, finding)),
            });
        }
        if cases.is_empty() {
            cases.push(StepCase {
                name: "all steps".to_owned(),
                overall: self.overall_of_steps(strict),
                text: findings::headline(steps),
            });
        }
        cases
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

/// Describes a worsening that only the simulated load shows, as when one more cheap call exceeds a rate limit.
fn describe_overload(curve: &Checked, steps: &RequestComparison) -> Option<String> {
    let [p95_before, p95_now] = steps.p95_seconds?;
    // The points of a repeat are judged themselves, and steps that do not pass already report a problem.
    if steps.is_repeat || steps.overall_if_better_passes() != Overall::Pass {
        return None;
    }

    let p95_growth = p95_now / p95_before;
    let mut metrics = curve.points.iter().flat_map(|point| &point.metrics);
    let worsened =
        metrics.find(|metric| metric.verdict == CheckVerdict::Worse && metric.exceeds_load_margin(p95_growth))?;
    let name = worsened.held.metric;
    let [before, now] = [worsened.recorded?, worsened.now?].map(|value| shown(name, value));
    Some(format!("but under the simulated load, {} rises from {before} to {now}", metric_name(name)))
}

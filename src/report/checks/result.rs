//! Words the result of the check of one input.

use std::ops::Deref;
use std::path::Path;

use crate::experiment::baseline::judging::Verdict;
use crate::experiment::baseline::requests::{Certainty, StepFinding};
use crate::experiment::baseline::{CheckVerdict, Overall, RuleOutcome};
use crate::problem::Note;
use crate::report::checks::curve_change::{self, CurveChange};
use crate::report::checks::metrics::metric_names;
use crate::report::checks::point_names::{PointNames, ValueNames};
use crate::report::checks::program_steps;
use crate::report::checks::run::RunWords;
use crate::report::checks::scenario::{summary_of_curve, verdict_of_claims};
use crate::report::checks::series::SeriesWords;
use crate::report::checks::{findings, recorded_time, reservations, steps, timings};
use crate::scenario::library::{self, SCENARIOS};
use crate::trace::ledger::Ledger;

/// The value of `strict` for a check without `--strict`.
const NOT_STRICT: bool = false;

/// A point, figure or claim that was not checked.
pub(crate) struct Skipped {
    pub(super) name: String,
    pub(super) reason: String,
}

/// One result of the comparison of steps, which CI reports as a test case.
pub(super) struct StepCase {
    pub(super) name: String,
    pub(super) overall: Overall,
    pub(super) text: String,
}

/// A verdict, with everything that reports say about it.
#[derive(Default)]
pub(crate) struct CheckResult {
    verdict: Verdict,
    /// The name of the scenario.
    pub(crate) scenario: String,
    /// The path of the scenario file, or the name of a built-in scenario.
    pub(crate) source: String,
    /// The path of the baseline, if there is one.
    pub(crate) baseline: Option<String>,
    /// The runs per point in the baseline.
    pub(crate) replications: u64,
    pub(crate) seed: u64,
    /// The edit that a check has compared with its baseline, in words.
    pub(crate) cause: Option<String>,
    /// Facts about the comparison, for example that another version recorded the baseline.
    pub(crate) notes: Vec<String>,
    /// The next steps for the user.
    pub(crate) advice: Vec<String>,
    /// The metrics that could not be compared because the baseline is too old to contain them, although the choice of
    /// the best team depends on them.
    pub(crate) unwatched: Vec<&'static str>,
    /// Clauses for the verdict line that do not affect the verdict, such as points that were left out.
    pub(crate) mentions: Vec<String>,
    /// The items that reports list as "not checked". They do not affect the verdict.
    pub(crate) skipped: Vec<Skipped>,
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

impl Deref for CheckResult {
    type Target = Verdict;

    fn deref(&self) -> &Verdict {
        &self.verdict
    }
}

impl CheckResult {
    pub(crate) fn new(
        verdict: Verdict,
        scenario: &str,
        source: &str,
        baseline: Option<&Path>,
        replications: u64,
    ) -> CheckResult {
        let mut result = CheckResult {
            scenario: scenario.to_owned(),
            source: source.to_owned(),
            baseline: baseline.map(|path| path.display().to_string()),
            replications,
            ..CheckResult::default()
        };
        result.change.values = ValueNames::new(verdict.points());
        if let Some(steps) = &verdict.steps {
            result.notes.extend(findings::notes(steps).into_iter().map(|note| format!("{scenario}: {note}")));
            for (part, reason) in findings::not_compared(steps) {
                result.skip(&part, reason);
            }
        }
        CheckResult { verdict, ..result }
    }

    /// Lists something as not checked, with the reason.
    pub(crate) fn skip(&mut self, name: &str, reason: &str) {
        self.skipped.push(Skipped { name: name.to_owned(), reason: reason.to_owned() });
    }

    /// Returns the reservations and the mentions in words, each with the best verdict that it leaves.
    pub(super) fn omissions(&self) -> Vec<(Overall, String)> {
        let reservations = self.reservations.iter().map(|(overall, kind)| (*overall, reservations::describe(kind)));
        reservations.chain(self.mentions.iter().map(|text| (Overall::Pass, text.clone()))).collect()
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

    pub(crate) fn run_words(&self) -> Option<RunWords<'_>> {
        Some(RunWords { run: self.run.as_ref()?, time: self.time, allows_better: self.allowed.better })
    }

    pub(super) fn series_words(&self) -> Option<SeriesWords<'_>> {
        Some(SeriesWords { series: self.series.as_ref()?, allows_better: self.allowed.better })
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

    /// Names the verdict of a point or a metric in tables, JSON and CSV. If the steps are judged instead of the points
    /// and pass, an inconclusive verdict is named "not judged".
    pub(super) fn reported_verdict_name(&self, verdict: CheckVerdict) -> &'static str {
        let has_passed_by_steps = !self.has_judged_points() && self.overall_of_steps(NOT_STRICT) == Overall::Pass;
        if has_passed_by_steps && verdict == CheckVerdict::Inconclusive { "not judged" } else { verdict.name() }
    }

    /// Returns the file at which an annotation points.
    pub(crate) fn annotated_file(&self) -> &str {
        self.edited_file.as_deref().unwrap_or(self.file())
    }

    /// Returns the seed of the runs, unless they were measured.
    pub(crate) fn simulated_seed(&self) -> Option<u64> {
        (!self.is_measured()).then_some(self.seed)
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
        if steps.findings.iter().any(StepFinding::may_be_lost_work) {
            parts.push("only a new baseline accepts fewer calls".to_owned());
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
            for (_, text) in &self.omissions() {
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
                lines.extend(program_steps::causes(words.run, self.allowed.better, ""));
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

    /// Returns the cause if it belongs on the second line, because the check does not pass.
    pub(super) fn leading_cause(&self, strict: bool) -> Option<&String> {
        if self.of_baseline(strict) == Overall::Pass { None } else { self.cause.as_ref() }
    }

    /// Returns the verdict and its explanation.
    pub(super) fn headline(&self, strict: bool) -> Vec<String> {
        let explanation = self.leading_cause(strict).cloned().into_iter().chain(self.explanation());
        let explanation = explanation.map(|line| format!("  {line}"));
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

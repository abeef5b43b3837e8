//! Compares two recordings of an application's requests, one from before a change and one from now.
//!
//! Each difference becomes a finding, which is clear or only suspected according to its p-value. The findings and the
//! bounds on the totals together decide whether the check passes, fails or is inconclusive.
//!
//! A step is one kind of call within a request, and a total is a figure of the whole request, such as its time or cost.
//! A "doubt" is a sign that the recordings do not hold comparable requests. Arrays of two values are `[before, now]`.
//!
//! Two recordings have the "same replies" if their models answered alike, as a mock model does. A change within the
//! tolerance (`Tolerances::of`) does not count. A rise beyond the limit (`Tolerances::limit`) must be ruled out before
//! the check can pass.

use super::billing::{MOST_UNCOUNTED, PriceOf};
use super::doubts;
use super::failures::{compare_spending, failures, flag};
use super::finding::{Certainty, StepFinding, StepMetric, StepName};
use super::permutation::PermutationTest;
use super::runaways::runaways;
use super::sample::{COST, RequestSample, TIME};
use super::shift::{BEFORE, NOW};
use super::speeds::Speeds;
use super::steps::step_findings;
use super::totals::{RiseBound, SAME_REPLIES_P, Tolerances, Totals};
use crate::experiment::baseline::outcome::{COMPLETED, Overall};
use crate::problem::Note;
use crate::scaling::stats::quantile;
use crate::trace::workflow::RequestRecord;

/// A finding is clear if its p-value is below this level.
const CLEAR_P: f64 = 0.01;
/// A finding is suspected if its p-value is below this level.
const SUSPECTED_P: f64 = 0.05;
/// The stricter level for a clear improvement. Improvements fail a check too, but missing one does no harm, so they get
/// a smaller share of the false alarms.
const CLEARLY_BETTER_P: f64 = 0.002;
/// Replaces `SUSPECTED_P` for a p-value that comes from a test of a single figure, rather than from the permutation
/// test of all figures together.
const SUSPECTED_SINGLE_TEST_P: f64 = 0.1;
/// A smaller relative rise in the recorded time is not attributed to the model's provider.
const MIN_EXCUSED_RISE: f64 = 0.02;
/// A recording whose only request has more calls than this may be a log without request ids.
const MANY_CALLS: f64 = 30.0;
/// The advice never suggests recording fewer requests than this.
const MIN_ADVISED_REQUESTS: usize = 30;
/// The advice suggests recording at least and at most these multiples of the present number of requests.
const MIN_GROWTH: f64 = 2.0;
const MAX_GROWTH: f64 = 25.0;
/// The advice aims at an interval that is narrower than the limit by this factor. The spare third of the limit allows
/// for the next estimate to come out higher.
const SAFETY_FACTOR: f64 = 1.5;
/// The advice treats a smaller limit as this one, which avoids a division by zero.
const MIN_LIMIT: f64 = 0.01;
/// The advised number of requests is rounded up to a multiple of this.
const REQUESTS_STEP: usize = 10;
/// A shorter call counts as this many seconds in a division.
const MIN_CALL_SECONDS: f64 = 1e-6;

/// The mean figures of one step per request, before and now.
#[derive(Clone, Debug, Default)]
pub struct StepRow {
    /// `None` for the time between steps, and for sums.
    pub step: Option<StepName>,
    pub calls: [f64; 2],
    pub seconds: [f64; 2],
    /// In tokens if no call has a price.
    pub cost: [f64; 2],
    /// Like `seconds`, but as if each model had been equally fast in both recordings.
    pub standard_seconds: [f64; 2],
}

impl StepRow {
    pub fn sum(rows: &[StepRow]) -> StepRow {
        StepRow {
            step: None,
            calls: sum_pairs(rows, |row| row.calls),
            seconds: sum_pairs(rows, |row| row.seconds),
            cost: sum_pairs(rows, |row| row.cost),
            standard_seconds: sum_pairs(rows, |row| row.standard_seconds),
        }
    }

    /// Returns the relative change in time or in cost, whichever is larger. Both changes are measured against the
    /// earlier time and cost of `whole`, the sum of all rows.
    fn relative_change(&self, whole: &StepRow) -> f64 {
        change_as_share(self.seconds, whole.seconds[BEFORE]).max(change_as_share(self.cost, whole.cost[BEFORE]))
    }
}

fn sum_pairs(rows: &[StepRow], read: fn(&StepRow) -> [f64; 2]) -> [f64; 2] {
    [BEFORE, NOW].map(|side| rows.iter().map(|row| read(row)[side]).sum())
}

fn change_as_share([before, now]: [f64; 2], whole: f64) -> f64 {
    if whole > 0.0 { (now - before).abs() / whole } else { 0.0 }
}

/// The comparison of two recordings. Each pair of values is `[before, now]`.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "facts about the recordings, which reports read one by one")]
pub struct RequestComparison {
    /// The findings with some evidence, ordered by certainty, then findings on steps before totals, then by size.
    pub findings: Vec<StepFinding>,
    pub bounds: Vec<RiseBound>,
    /// A reason why the compared requests do not settle the verdict.
    pub doubt: Option<Note>,
    /// The rows add up to one request. Steps with findings come first, and the time between steps last.
    pub rows: Vec<StepRow>,
    pub requests: [usize; 2],
    pub failed: [usize; 2],
    /// Indices of the requests whose steps were compared.
    pub compared: [Vec<usize>; 2],
    /// The number of requests with a partner; 0 if tests are unpaired.
    pub pairs: usize,
    /// True if both recordings know the inputs of some requests.
    pub has_inputs: bool,
    /// True if the paired requests got the same replies, as from a mock model.
    pub has_same_replies: bool,
    /// True if the present recording repeats the earlier one: the replies are the same, the same requests completed in
    /// the same order, and there is no doubt and no change in which roles have token counts.
    pub is_repeat: bool,
    /// False if costs are in tokens.
    pub has_prices: bool,
    /// The models without a price, whose calls are compared by their tokens. An unknown model has an empty name.
    pub unpriced: Vec<String>,
    /// Former and present names of steps.
    pub renamed: Vec<[StepName; 2]>,
    /// The roles whose cost is unknown, with the shares of their replies that lack token counts.
    pub uncounted: Vec<(String, [f64; 2])>,
    pub p95_seconds: Option<[f64; 2]>,
    /// How much longer each model took for the same tokens, as a share. This is attributed to the provider.
    pub model_slowdowns: Vec<(String, f64)>,
    /// The roles whose additional cache hits were not counted, with the cached shares of their input.
    pub warmer_caches: Vec<(String, [f64; 2])>,
}

impl RequestComparison {
    pub fn new(recordings: [&[RequestRecord]; 2], price_of: PriceOf<'_>, tolerances: &Tolerances) -> RequestComparison {
        let mut sample = RequestSample::new(recordings, price_of);
        let has_requests = sample.compared.iter().all(|side| !side.is_empty());
        let CompletedFindings { mut findings, mut bounds, model_slowdowns } =
            if has_requests { CompletedFindings::new(&sample, tolerances) } else { CompletedFindings::default() };

        let has_inputs = recordings.iter().all(|side| side.iter().any(|request| request.input.is_some()));
        let doubt = find_doubt(&mut sample, tolerances, has_inputs, &mut findings);

        add_failure_findings(&sample, tolerances, &mut findings, &mut bounds);
        sort_findings(&mut findings);
        findings.retain(|finding| finding.certainty > Certainty::None);

        let failed = recordings.map(|side| side.iter().filter(|request| request.failed).count());
        let has_same_replies = sample.is_exact();
        let has_same_completions =
            [BEFORE, NOW].into_iter().all(|side| compares_all_completed_in_order(&sample, side, failed[side]));
        let has_changed_counts = find_changed_counts(&sample.billing.uncounted).is_some();
        let is_repeat = has_same_replies && has_same_completions && doubt.is_none() && !has_changed_counts;

        let mut comparison = RequestComparison {
            rows: if has_requests { rows(&sample, &findings) } else { Vec::new() },
            findings,
            bounds,
            requests: recordings.map(<[RequestRecord]>::len),
            failed,
            compared: sample.compared.clone(),
            pairs: sample.pairs.len(),
            has_inputs,
            doubt,
            has_same_replies,
            is_repeat,
            has_prices: sample.billing.has_prices,
            unpriced: sample.billing.unpriced.iter().map(|model| (*model).to_owned()).collect(),
            p95_seconds: has_requests.then(|| [BEFORE, NOW].map(|side| p95_seconds(&sample, side))),
            model_slowdowns,
            warmer_caches: Vec::new(),
            renamed: sample.renamed.clone(),
            uncounted: sample.billing.uncounted.clone(),
        };
        comparison.drop_unfounded_findings();
        comparison
    }

    /// Drops the findings that may only reflect lost durations or token counts.
    fn drop_unfounded_findings(&mut self) {
        if self.doubt.as_ref().is_some_and(|doubt| doubt.code() == doubts::UNTIMED) {
            // If calls have lost their durations, that time shows up as gaps and as less overlap.
            self.findings.retain(|finding| {
                finding.is_worse() && !matches!(finding.metric, StepMetric::Gaps | StepMetric::Overlap)
            });
            self.model_slowdowns.clear();
        }
        if self.changed_counts().is_some() {
            self.findings.retain(|finding| finding.is_worse() || finding.metric != StepMetric::Total(COST));
        }
    }

    /// Returns a role that has token counts in one recording but lacks them in the other. Its cost may have changed in
    /// any way.
    pub fn changed_counts(&self) -> Option<&(String, [f64; 2])> {
        find_changed_counts(&self.uncounted)
    }

    /// Returns the number of recorded requests that were not sent again, as after a crash. Unpaired samples vary in
    /// size anyway, so for them requests count as missing only if at least half are.
    pub fn missing_requests(&self) -> usize {
        let [old, new] = self.requests;
        if self.pairs > 0 || 2 * new <= old { old.saturating_sub(new) } else { 0 }
    }

    /// Returns true if each recording is a single request without an input, and the baseline's has very many calls.
    pub fn seems_to_lack_request_ids(&self) -> bool {
        if self.requests != [1, 1] || self.has_inputs {
            return false;
        }
        let [calls_before, _] = StepRow::sum(&self.rows).calls;
        calls_before > MANY_CALLS
    }

    /// Returns true if there is a clear improvement, and no sign of a worsening.
    pub fn is_better(&self) -> bool {
        self.overall() == Overall::Fail && !self.findings.iter().any(StepFinding::is_worse)
    }

    /// Returns the result of the check. Any clear change fails it, even an improvement.
    pub fn overall(&self) -> Overall {
        let has_changed = self.findings.iter().any(|finding| finding.certainty == Certainty::Clear);
        if has_changed { Overall::Fail } else { self.overall_if_better_passes() }
    }

    /// Returns the result of the check if only a clear worsening fails it.
    pub fn overall_if_better_passes(&self) -> Overall {
        if self.findings.iter().any(is_clear_worsening) {
            return Overall::Fail;
        }
        if self.suspicions().next().is_some() {
            return Overall::Inconclusive;
        }
        if self.is_repeat {
            return Overall::Pass;
        }

        let is_undecided = self.doubt.is_some()
            || self.rows.is_empty()
            || self.changed_counts().is_some()
            || self.bounds.iter().any(RiseBound::is_open);
        if is_undecided { Overall::Inconclusive } else { Overall::Pass }
    }

    /// Returns the findings that keep the check from passing, without failing it.
    pub fn suspicions(&self) -> impl Iterator<Item = &StepFinding> {
        self.findings.iter().filter(|finding| finding.certainty == Certainty::Suspected && finding.is_worse())
    }

    /// Returns the recorded mean time of a request before and now, if that time has risen by more than the bound on
    /// time shows. The check attributes the excess to a slower model provider, and does not count it as a regression.
    pub fn excused_seconds(&self) -> Option<[f64; 2]> {
        let bound = self.bounds.iter().find(|bound| bound.metric == TIME)?;
        let [before, now] = StepRow::sum(&self.rows).seconds;
        let exceeds_bound = now > before * (1.0 + bound.high.max(MIN_EXCUSED_RISE));
        if exceeds_bound && !self.has_same_replies { Some([before, now]) } else { None }
    }

    /// Estimates the requests that each recording needs for a decision.
    pub fn enough_requests(&self) -> usize {
        let growth_factors = self.bounds.iter().filter(|bound| bound.is_open()).map(|bound| {
            let width_ratio = SAFETY_FACTOR * (bound.high - bound.estimate) / bound.limit.max(MIN_LIMIT);
            // An interval narrows with the square root of the number of requests.
            width_ratio * width_ratio
        });
        let growth = growth_factors.fold(MIN_GROWTH, f64::max).min(MAX_GROWTH);

        let [before, now] = self.requests;
        let enough = (before.min(now) as f64 * growth) as usize;
        enough.max(before.max(now)).max(MIN_ADVISED_REQUESTS).next_multiple_of(REQUESTS_STEP)
    }
}

/// Returns true if every completed request of a recording is compared, and in the recorded order. `failed` is the
/// number of failed requests in that recording.
fn compares_all_completed_in_order(sample: &RequestSample<'_>, side: usize, failed: usize) -> bool {
    let compared = &sample.compared[side];
    compared.is_sorted() && compared.len() + failed == sample.all[side].len()
}

/// Returns the first role whose share of replies without token counts differs much between the recordings.
fn find_changed_counts(uncounted: &[(String, [f64; 2])]) -> Option<&(String, [f64; 2])> {
    uncounted.iter().find(|(_, [before, now])| (now - before).abs() > MOST_UNCOUNTED)
}

/// Returns the most important doubt. If the mix of routes has changed, `findings` may be replaced; see `discount_mix`.
fn find_doubt(
    sample: &mut RequestSample<'_>,
    tolerances: &Tolerances,
    has_inputs: bool,
    findings: &mut Vec<StepFinding>,
) -> Option<Note> {
    // If the inputs are known and yet the requests could not be paired, the recordings have different inputs.
    let has_other_inputs = has_inputs && sample.pairs.is_empty();
    let doubt_about_inputs = if has_other_inputs {
        discount_mix(sample, tolerances, findings)
    } else {
        doubts::of_unpaired(sample, tolerances)
    };

    doubts::of_lost_times(sample).or(doubt_about_inputs).or_else(|| doubts::of_prices(sample))
}

/// Adds the findings and bounds on failed requests: what they spend, and how many there are.
fn add_failure_findings(
    sample: &RequestSample<'_>,
    tolerances: &Tolerances,
    findings: &mut Vec<StepFinding>,
    bounds: &mut Vec<RiseBound>,
) {
    // If the completed requests already show a worsening, small changes in the failed requests are not reported.
    let is_explained = findings.iter().any(is_clear_worsening);
    for finding in compare_spending(sample, tolerances, bounds) {
        if !is_explained || finding.share > tolerances.limit(COST) {
            findings.push(finding);
        }
    }

    if let Some((finding, shift)) = failures(sample) {
        bounds.push(RiseBound::new(COMPLETED, &shift, tolerances));
        findings.push(StepFinding { certainty: failure_certainty(&finding, tolerances), ..finding });
    }
}

fn is_clear_worsening(finding: &StepFinding) -> bool {
    finding.certainty == Certainty::Clear && finding.is_worse()
}

/// Judges a change in the share of failed requests.
fn failure_certainty(finding: &StepFinding, tolerances: &Tolerances) -> Certainty {
    if finding.share.abs() <= tolerances.of(COMPLETED) {
        return Certainty::None;
    }
    let by_p_value = certainty(finding.p(), clear_level(finding.share), SUSPECTED_SINGLE_TEST_P);
    if finding.share > tolerances.limit(COMPLETED) {
        // A rise beyond the limit must keep the check from passing, even if the test cannot confirm the rise.
        return by_p_value.max(Certainty::Suspected);
    }
    by_p_value
}

/// Orders findings that are equally certain. A later variant is reported earlier.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Precedence {
    Other,
    /// A change in the time between steps, while errors have risen too.
    GapsBesideErrors,
    /// A finding on a step, or a change in the time between steps while errors have not risen.
    StepOrGaps,
}

impl Precedence {
    fn of(finding: &StepFinding, have_errors_risen: bool) -> Precedence {
        if finding.step.is_some() {
            Precedence::StepOrGaps
        } else if finding.metric != StepMetric::Gaps {
            Precedence::Other
        } else if have_errors_risen {
            Precedence::GapsBesideErrors
        } else {
            Precedence::StepOrGaps
        }
    }
}

/// Puts the findings in the order of [`RequestComparison::findings`].
fn sort_findings(findings: &mut [StepFinding]) {
    // Retries wait between their attempts, so if errors have risen, they are the likelier cause of longer gaps.
    let has_errors = findings.iter().any(|finding| finding.metric == StepMetric::Errors && is_clear_worsening(finding));
    let priority = |finding: &StepFinding| (finding.certainty, Precedence::of(finding, has_errors));
    findings.sort_by(|a, b| priority(b).cmp(&priority(a)).then(b.share.abs().total_cmp(&a.share.abs())));
}

fn p95_seconds(sample: &RequestSample<'_>, side: usize) -> f64 {
    let mut seconds: Vec<f64> = sample.side(side).map(|compared| compared.request.seconds()).collect();
    seconds.sort_by(f64::total_cmp);
    quantile(&seconds, 0.95)
}

/// Different inputs can take different routes through the application. If the mix of routes has changed, this keeps
/// only the findings that also appear when both recordings are reduced to the same mix.
/// Returns `None`, and leaves the findings as they are, if the mix raises no doubt or cannot be made equal.
fn discount_mix(
    sample: &mut RequestSample<'_>,
    tolerances: &Tolerances,
    findings: &mut Vec<StepFinding>,
) -> Option<Note> {
    let doubt = doubts::of_mix(sample, findings)?;
    let equal_mix_requests = doubts::equal_mix(sample)?;
    let all_compared = std::mem::replace(&mut sample.compared, equal_mix_requests);
    *findings = CompletedFindings::new(sample, tolerances).findings;
    sample.compared = all_compared;
    Some(doubt)
}

/// Returns the p-value below which a finding is clear. A negative `share` means an improvement.
fn clear_level(share: f64) -> f64 {
    if share < 0.0 { CLEARLY_BETTER_P } else { CLEAR_P }
}

/// Grades a p-value by the levels below which a finding is `clear` or `suspected`.
fn certainty(p: f64, clear: f64, suspected: f64) -> Certainty {
    if p < clear {
        Certainty::Clear
    } else if p < suspected {
        Certainty::Suspected
    } else {
        Certainty::None
    }
}

/// The results of the tests on the completed requests.
#[derive(Default)]
struct CompletedFindings {
    findings: Vec<StepFinding>,
    bounds: Vec<RiseBound>,
    model_slowdowns: Vec<(String, f64)>,
}

impl CompletedFindings {
    fn new(sample: &RequestSample<'_>, tolerances: &Tolerances) -> CompletedFindings {
        let mut test = PermutationTest::new(sample.pairing, sample.compared.each_ref().map(Vec::len));
        let mut findings = step_findings(sample, &mut test);
        let speeds = Speeds::new(sample, &mut test);
        let totals = Totals::new(sample, tolerances, &mut test, speeds.unexplained_seconds);
        findings.extend(speeds.findings.into_iter().chain(totals.gaps(&mut test)));

        let totals_certainty = totals.findings.iter().map(|total| total.certainty).max().unwrap_or_default();
        findings.extend(totals.findings);

        for finding in &mut findings {
            assign_share(finding, sample, tolerances, totals.whole);
        }
        assign_certainties(&mut findings, sample, test, totals_certainty);

        join_overlaps(&mut findings);
        findings.extend(runaways(sample, &findings));
        // Merged overlaps have new effects and runaways have no share yet, so the shares are computed again.
        for finding in &mut findings {
            assign_share(finding, sample, tolerances, totals.whole);
        }
        findings.retain(|finding| is_beyond_tolerance(finding, sample, tolerances, totals.whole));
        CompletedFindings { findings, bounds: totals.bounds, model_slowdowns: speeds.model_slowdowns }
    }
}

/// Decides how certain each finding is. `totals_certainty` is the certainty of the most certain finding on a total.
fn assign_certainties(
    findings: &mut [StepFinding],
    sample: &RequestSample<'_>,
    test: PermutationTest,
    totals_certainty: Certainty,
) {
    // If the replies are the same, the totals decide, and the findings on steps only explain them.
    if sample.is_exact() {
        for finding in findings {
            finding.certainty = certainty_with_same_replies(finding, sample, totals_certainty);
        }
        return;
    }

    // The replies differ, so the permutation test of all figures decides.
    let p_value = test.finish();
    for finding in findings {
        finding.evidence.p = p_value(finding.evidence.statistic);
        finding.certainty = certainty_by_p(finding);
    }
}

/// Returns the certainty that a finding's p-value gives, unless the finding is more certain already.
fn certainty_by_p(finding: &StepFinding) -> Certainty {
    certainty(finding.p(), clear_level(finding.share), SUSPECTED_P).max(finding.certainty)
}

/// Returns the certainty of a finding if both recordings have the same replies. `totals_certainty` is that of the most
/// certain finding on a total.
fn certainty_with_same_replies(
    finding: &StepFinding,
    sample: &RequestSample<'_>,
    totals_certainty: Certainty,
) -> Certainty {
    // No total shows errors from which a request recovered, or the cost of a model without a price.
    let is_missing_from_totals =
        matches!(finding.metric, StepMetric::Errors | StepMetric::CutOff) || has_unknown_cost(finding, sample);
    if is_missing_from_totals {
        return certainty_by_p(finding);
    }
    if matches!(finding.metric, StepMetric::Total(_)) {
        return finding.certainty;
    }

    // A finding on a step only explains the totals, so it is at most as certain as they are.
    let own_certainty = certainty(finding.p(), SAME_REPLIES_P, SUSPECTED_SINGLE_TEST_P).max(finding.certainty);
    own_certainty.min(totals_certainty)
}

/// Merges the findings on overlap into one per direction, since steps that ran side by side change together. The merged
/// finding names a role if it can. A change that only follows from a different number of parallel calls is dropped.
fn join_overlaps(findings: &mut Vec<StepFinding>) {
    let mut overlaps: Vec<StepFinding> =
        findings.extract_if(.., |finding| finding.metric == StepMetric::Overlap).collect();

    let call_changes = changes_in_parallel_calls(findings, &overlaps);
    overlaps.retain(|overlap| {
        // More parallel calls bring more overlap, which saves time. So if a change in calls is the cause, that change
        // and the change in seconds have opposite signs, and their product is negative.
        let is_independent_of_calls = call_changes.iter().all(|calls| calls * overlap.seconds >= 0.0);
        overlap.certainty > Certainty::None && is_independent_of_calls
    });

    // The first finding of each direction will stand for all of them.
    let priority = |overlap: &StepFinding| {
        let names_role = overlap.step.as_ref().is_some_and(|step| !step.is_tool);
        (overlap.certainty, names_role)
    };
    overlaps.sort_by(|a, b| priority(b).cmp(&priority(a)).then(b.seconds.abs().total_cmp(&a.seconds.abs())));

    let slower: Vec<&StepFinding> = overlaps.iter().filter(|overlap| overlap.seconds > 0.0).collect();
    let faster: Vec<&StepFinding> = overlaps.iter().filter(|overlap| overlap.seconds < 0.0).collect();
    for same_direction in [slower, faster] {
        if let Some(&first) = same_direction.first() {
            let seconds = same_direction.iter().map(|finding| finding.seconds).sum();
            findings.push(StepFinding { seconds, ..first.clone() });
        }
    }
}

/// Returns the change in each step that has appeared or vanished, and in the calls of each step among `overlaps`.
fn changes_in_parallel_calls(findings: &[StepFinding], overlaps: &[StepFinding]) -> Vec<f64> {
    let mut changes = Vec::new();
    for finding in findings.iter().filter(|finding| finding.certainty > Certainty::None) {
        let is_parallel = overlaps.iter().any(|overlap| overlap.step == finding.step);
        if finding.metric == StepMetric::Presence || (finding.metric == StepMetric::Calls && is_parallel) {
            changes.push(finding.values[NOW] - finding.values[BEFORE]);
        }
    }
    changes
}

/// The effect of a finding on the time, the cost or the tokens of a request.
#[derive(Clone, Copy)]
struct Effect {
    /// The change as a share of the whole request. A positive share is a worsening.
    share: f64,
    exceeds_tolerance: bool,
}

impl Effect {
    fn new(change: f64, whole: f64, tolerance: f64) -> Effect {
        // Any rise from zero counts as 100 %.
        let share = if whole > 0.0 { change / whole } else { flag(change > 0.0) };
        Effect { share, exceeds_tolerance: share.abs() > tolerance }
    }

    /// Returns the more important of two effects. A worsening beyond its tolerance is never hidden by a gain in another
    /// figure.
    fn more_important(self, other: Effect) -> Effect {
        let priority = |effect: Effect| {
            let is_large_worsening = effect.exceeds_tolerance && effect.share > 0.0;
            (effect.exceeds_tolerance, is_large_worsening, effect.share.abs())
        };
        if priority(self) >= priority(other) { self } else { other }
    }
}

/// Returns the most important of a finding's effects on the time, the cost and the tokens of a request. `whole` holds
/// the mean time, cost and tokens of a request in the earlier recording.
fn main_effect(finding: &StepFinding, tolerances: &Tolerances, whole: [f64; 3]) -> Effect {
    let [whole_seconds, whole_cost, whole_tokens] = whole;
    Effect::new(finding.seconds, whole_seconds, tolerances.of(TIME))
        .more_important(Effect::new(finding.cost, whole_cost, tolerances.of(COST)))
        .more_important(Effect::new(finding.tokens, whole_tokens, tolerances.of(COST)))
}

/// Sets the `share` of a finding to its main effect. Findings on errors, cut-off replies and totals are left as they
/// are, because they get their share when they are created.
fn assign_share(finding: &mut StepFinding, sample: &RequestSample<'_>, tolerances: &Tolerances, whole: [f64; 3]) {
    if matches!(finding.metric, StepMetric::Errors | StepMetric::CutOff | StepMetric::Total(_)) {
        return;
    }

    finding.share = main_effect(finding, tolerances, whole).share;
    if has_unknown_cost(finding, sample) {
        // A change of unknown cost must not be called an improvement.
        finding.share = finding.share.max(0.0);
    }
}

/// Returns true if a finding exceeds its tolerance, or may do so because its cost is unknown.
fn is_beyond_tolerance(
    finding: &StepFinding,
    sample: &RequestSample<'_>,
    tolerances: &Tolerances,
    whole: [f64; 3],
) -> bool {
    match finding.metric {
        StepMetric::Errors | StepMetric::CutOff => finding.share.abs() > tolerances.of(COMPLETED),
        StepMetric::Total(metric) => finding.share.abs() > tolerances.of(metric),
        _ => main_effect(finding, tolerances, whole).exceeds_tolerance || has_unknown_cost(finding, sample),
    }
}

/// Returns true for a change that may cost anything, because a price or the token counts are missing.
fn has_unknown_cost(finding: &StepFinding, sample: &RequestSample<'_>) -> bool {
    let is_uncounted =
        finding.step.as_ref().is_some_and(|step| sample.billing.uncounted.iter().any(|(role, _)| *role == step.name));
    match &finding.metric {
        StepMetric::Model(models) => {
            is_uncounted || models.iter().any(|model| sample.billing.unpriced.contains(model.as_str()))
        }
        StepMetric::Calls | StepMetric::Presence => is_uncounted && finding.values[NOW] > finding.values[BEFORE],
        _ => false,
    }
}

/// Returns a row for each step, in the order of `findings` and then by the size of its change.
fn rows(sample: &RequestSample<'_>, findings: &[StepFinding]) -> Vec<StepRow> {
    let mut rows: Vec<StepRow> =
        sample.names.iter().map(|name| StepRow { step: Some(name.clone()), ..StepRow::default() }).collect();
    for side in [BEFORE, NOW] {
        let count = sample.compared[side].len() as f64;
        for call in sample.side(side).flat_map(|request| &request.calls) {
            let row = &mut rows[call.step];
            row.calls[side] += 1.0 / count;
            row.seconds[side] += call.share_s / count;
            // The call's part of the request is scaled by the ratio of its standard time to its recorded time.
            let recorded_seconds = call.recorded.seconds().max(MIN_CALL_SECONDS);
            row.standard_seconds[side] += call.share_s * call.standard / recorded_seconds / count;
            let spending = if sample.billing.has_prices { call.cost() } else { call.unpriced_tokens() };
            row.cost[side] += spending / count;
        }
    }

    let finding_rank =
        |row: &StepRow| findings.iter().position(|finding| finding.step == row.step).unwrap_or(usize::MAX);
    rows.retain(|row| row.calls[BEFORE] + row.calls[NOW] > 0.0 || finding_rank(row) < usize::MAX);
    let whole = StepRow::sum(&rows);
    rows.sort_by(|a, b| {
        finding_rank(a).cmp(&finding_rank(b)).then(b.relative_change(&whole).total_cmp(&a.relative_change(&whole)))
    });

    // The last row holds the time between steps.
    let seconds = [BEFORE, NOW].map(|side| sample.mean(side, &|request| request.idle_seconds()));
    rows.push(StepRow { seconds, standard_seconds: seconds, ..StepRow::default() });
    rows
}

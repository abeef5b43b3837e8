//! Describes the differences between two recordings, for both `check` and `diff`.
//!
//! A recording holds the requests that an application served. A *step* is a tool, or a *role*: a part of the
//! application that calls a model, such as `writer`. Requests with the same input are paired, and are each other's
//! *partners*. The new recording is a *repeat* if the same requests completed with the same replies. Every array of two
//! values holds the baseline's value and then the new one.
//!
//! A *finding* is a difference in one figure. It is either *clear* or a *suspicion*, which may be chance. A *doubt* is
//! a gap in the data, and a *bound* is the largest rise of a total that the data cannot rule out.

use serde_json::{Value, json};

use crate::experiment::baseline::requests::{
    Certainty, RequestComparison, RiseBound, StepFinding, StepMetric, StepRow, advice_on_doubt,
};
use crate::experiment::baseline::{COMPLETED, Overall};
use crate::problem::{one_line, plural};
use crate::record::MAKESPAN_KEY;
use crate::report::checks::metrics::metric_name;
use crate::report::listed;
use crate::report::render::number;
use crate::report::render::table::Cell;

/// A sentence leaves out an effect that is below this share of a request's time or cost.
const MIN_EFFECT: f64 = 0.005;
/// A sentence leaves out an effect of at most this many tokens.
const MIN_TOKEN_EFFECT: f64 = 1.0;
/// Bounds are raised to this share before they are rounded up to whole percent, so that none is printed as 0 %.
const MIN_BOUND: f64 = 0.001;
/// The maximum number of models or steps that a remark names.
const MAX_NAMES: usize = 2;
/// A model gets a note if its time for the same tokens has risen or fallen by at least this share.
const MIN_SPEED_CHANGE: f64 = 0.1;
/// A model that gets more than this share of a step's calls is described as getting all of them.
const NEARLY_ALL_CALLS_SHARE: f64 = 0.999;
/// If less than this share of a step's input is cached, the step is described as missing the cache.
const NO_CACHE_HITS: f64 = 0.005;

/// Returns the main finding, or else what has and has not been ruled out, followed by the limits of the comparison.
///
/// ```text
/// no regression found in 40 requests: at most 7 % more time; the new recording lacks 2 of 42 requests
/// ```
pub(super) fn headline(comparison: &RequestComparison) -> String {
    headline_with(comparison, "no regression found")
}

/// Like [`headline`], as a whole sentence that names the `old` recording.
pub(super) fn opening_sentence(comparison: &RequestComparison, old: &str) -> String {
    format!("Compared with {}, {}.", one_line(old), headline_with(comparison, "no regression was found"))
}

/// `pass` is the phrase for a comparison that passes.
fn headline_with(comparison: &RequestComparison, pass: &str) -> String {
    let missing = missing_requests(comparison).map_or_default(|missing| format!("; {missing}"));
    main_finding(comparison, pass) + &missing + &pairing_caveat(comparison) + &cost_caveat(comparison)
}

/// Returns a clause if unpaired requests weaken the verdict, or else an empty string.
fn pairing_caveat(comparison: &RequestComparison) -> String {
    let has_pairs = comparison.pairs > 0;
    let unpaired = new_request_count(comparison) - comparison.pairs;
    match comparison.overall() {
        Overall::Pass if has_pairs && unpaired > 0 => {
            format!("; not compared by step: {} without a partner", plural(unpaired, "request"))
        }
        Overall::Fail if !has_pairs && comparison.has_inputs => "; the inputs differ too".to_owned(),
        _ => String::new(),
    }
}

/// Returns the number of requests in the new recording.
fn new_request_count(comparison: &RequestComparison) -> usize {
    let [_, requests] = comparison.requests;
    requests
}

/// Returns a remark if the new recording lacks some of the baseline's requests.
pub(crate) fn missing_requests(comparison: &RequestComparison) -> Option<String> {
    let missing = comparison.missing_requests();
    let [baseline_requests, _] = comparison.requests;
    (missing > 0).then(|| format!("the new recording lacks {missing} of {}", plural(baseline_requests, "request")))
}

/// Returns the parts that the comparison leaves out, each with the reason.
pub(super) fn not_compared(comparison: &RequestComparison) -> Vec<(String, &'static str)> {
    let mut parts = Vec::new();
    for (requests, noun) in comparison.requests.into_iter().zip(["recorded request", "new request"]) {
        if comparison.pairs > 0 && requests > comparison.pairs {
            let part = format!("steps of {}", plural(requests - comparison.pairs, noun));
            parts.push((part, "no partner with the same input"));
        }
    }

    for (role, _) in &comparison.uncounted {
        parts.push((format!("cost of {}", one_line(role)), "no token counts"));
    }
    for model in &comparison.unpriced {
        parts.push((format!("cost of {}", model_name(model)), "no price, so its tokens are compared"));
    }
    parts
}

fn model_name(model: &str) -> String {
    if model.is_empty() { "an unnamed model".to_owned() } else { one_line(model).into_owned() }
}

/// Returns the clause that ends a verdict if the cost of some calls could not be compared, or else an empty string.
pub(super) fn cost_caveat(comparison: &RequestComparison) -> String {
    let unpriced_models: Vec<String> = comparison.unpriced.iter().map(|model| model_name(model)).collect();
    let roles_without_counts: Vec<String> =
        comparison.uncounted.iter().map(|(role, _)| one_line(role).into_owned()).collect();
    let roles_clause = if roles_without_counts.is_empty() {
        String::new()
    } else {
        format!("; cost not compared, for lack of token counts: {}", short_list(roles_without_counts))
    };

    if !unpriced_models.is_empty() {
        return format!("; compared by tokens, for lack of a price: {}{roles_clause}", short_list(unpriced_models));
    }
    if comparison.rows.is_empty() {
        // No requests were compared at all, so the cost needs no caveat of its own.
        return String::new();
    }
    if !comparison.has_prices {
        return "; cost is not compared, because no call has token counts".to_owned();
    }
    roles_clause
}

/// Lists the first [`MAX_NAMES`] names, followed by "others" if there are more.
fn short_list(mut names: Vec<String>) -> String {
    if names.len() > MAX_NAMES {
        names.truncate(MAX_NAMES);
        names.push("others".to_owned());
    }
    listed(&names)
}

/// Returns the most important statement about the comparison. In order of priority, that is the leading finding (see
/// `leading_finding`), a gap in the data, any other suspicion, or the bounds on a possible regression.
fn main_finding(comparison: &RequestComparison, pass: &str) -> String {
    if let Some(text) = describe_leading_finding(comparison) {
        return text;
    }
    // A role that has token counts in only one recording may hide any change of its cost.
    if let Some((role, shares)) = comparison.changed_counts() {
        let [before, now] = shares.map(number::percent);
        return format!("{} lacks token counts in {now} of its calls, against {before} before", one_line(role));
    }
    if let Some(doubt) = &comparison.doubt {
        return doubt.text().to_owned();
    }
    describe_suspicion_or_bounds(comparison, pass)
}

/// Describes a comparison that has neither a leading finding nor a gap in its data.
fn describe_suspicion_or_bounds(comparison: &RequestComparison, pass: &str) -> String {
    // A slowdown that is attributed to the provider is no regression, but the user should still hear of it.
    let provider_slowdown = comparison.excused_seconds().map(describe_slowdown);
    let provider_clause = match &provider_slowdown {
        Some(slowdown) => format!("; {slowdown}, in part put down to the provider"),
        None => String::new(),
    };
    if let Some(finding) = comparison.suspicions().next() {
        return describe_finding(comparison, finding)
            + &main_step_of_finding(comparison, finding).unwrap_or_default()
            + &provider_clause;
    }

    if comparison.rows.is_empty() {
        let [failed_before, failed_now] = comparison.failed;
        let [requests_before, requests_now] = comparison.requests;
        return format!(
            "no completed requests to compare: {failed_before} of {requests_before} failed before, \
             and {failed_now} of {requests_now} now"
        );
    }
    if comparison.overall() == Overall::Pass {
        describe_pass(comparison, pass, provider_slowdown)
    } else {
        describe_open_bounds(comparison) + &provider_clause
    }
}

/// Formats a rise in the mean time of a request: `a request took 12 s instead of 10 s (20 % longer)`.
fn describe_slowdown([before, now]: [f64; 2]) -> String {
    let growth = number::percent(now / before - 1.0);
    format!("a request took {} instead of {} ({growth} longer)", number::seconds(now), number::seconds(before))
}

/// Counts the compared requests of the recording that has fewer of them: `40 requests`.
fn compared_requests(comparison: &RequestComparison) -> String {
    let [before, now] = &comparison.compared;
    plural(before.len().min(now.len()), "request")
}

/// Lists the bounds that are still *open*, that is, too wide for a pass: `8 requests cannot rule out 30 % more time`.
fn describe_open_bounds(comparison: &RequestComparison) -> String {
    let requests = compared_requests(comparison);
    let open_bounds = comparison.bounds.iter().filter(|bound| bound.is_open());
    let rises: Vec<String> = open_bounds.map(|bound| format_bound(comparison, bound)).collect();
    let part = main_step_of_bound(comparison).unwrap_or_default();
    format!("{requests} cannot rule out {}{part}", listed(&rises))
}

/// Says how large a regression can be at most: `no regression found in 40 requests: at most 7 % more time`.
fn describe_pass(comparison: &RequestComparison, pass: &str, provider_slowdown: Option<String>) -> String {
    let requests = compared_requests(comparison);
    // In a repeat the same requests completed, so the bound on failures is left out.
    let is_worth_stating = |bound: &&RiseBound| !(comparison.is_repeat && bounds_failures(bound));
    let bounds = comparison.bounds.iter().filter(is_worth_stating);
    let rises: Vec<String> = bounds.map(|bound| format_bound(comparison, bound)).collect();
    if let Some(slowdown) = provider_slowdown {
        return format!(
            "{slowdown}, which is assumed to be the provider's speed; \
             at equal speed, {pass} in {requests}: at most {}",
            listed(&rises)
        );
    }

    // The curve of a repeated recording can still change at another concurrency.
    let scope = if comparison.is_repeat { " at the recorded concurrency" } else { "" };
    format!("{pass} in {requests}{scope}: at most {}", listed(&rises))
}

fn clear_findings(comparison: &RequestComparison) -> impl Iterator<Item = &StepFinding> {
    comparison.findings.iter().filter(|finding| finding.certainty == Certainty::Clear)
}

/// Returns the first clear worsening, or else fewer calls, or else a suspected cut-off or runaway loop, or else the first
/// clear improvement.
fn leading_finding(comparison: &RequestComparison) -> Option<&StepFinding> {
    let worsenings = clear_findings(comparison).filter(|finding| finding.is_worse());
    let first_worsening = worsenings.min_by_key(|finding| finding.may_be_lost_work());
    // Replies that are cut off are shorter, which must not be reported as a saving.
    let suspected_fault =
        comparison.suspicions().find(|finding| matches!(finding.metric, StepMetric::CutOff | StepMetric::Runaway(_)));
    first_worsening.or(suspected_fault).or_else(|| clear_findings(comparison).next())
}

/// Returns the clear findings that the headline does not state.
pub(super) fn further_findings(comparison: &RequestComparison) -> impl Iterator<Item = &StepFinding> {
    let leading = leading_finding(comparison);
    clear_findings(comparison).filter(move |finding| leading.is_none_or(|leading| !std::ptr::eq(*finding, leading)))
}

fn describe_leading_finding(comparison: &RequestComparison) -> Option<String> {
    let leading = leading_finding(comparison)?;

    // A change in a total is not counted as a change of its own.
    let further_changes =
        further_findings(comparison).filter(|finding| !matches!(finding.metric, StepMetric::Total(_))).count();
    let more =
        if further_changes > 0 { format!(" (and {})", plural(further_changes, "more change")) } else { String::new() };
    Some(describe_finding(comparison, leading) + &more + &main_step_of_finding(comparison, leading).unwrap_or_default())
}

/// Returns a clause such as `; the largest part is writer`, which names the step that contributes most to a change of
/// the total time or cost. Returns `None` if the finding is not about such a total.
fn main_step_of_finding(comparison: &RequestComparison, finding: &StepFinding) -> Option<String> {
    let StepMetric::Total(metric) = finding.metric else { return None };
    main_step_clause(comparison, metric, finding.share)
}

/// Like [`main_step_of_finding`], for the first bound whose estimate is already over its limit.
fn main_step_of_bound(comparison: &RequestComparison) -> Option<String> {
    let bound = comparison.bounds.iter().find(|bound| bound.estimate > bound.limit)?;
    main_step_clause(comparison, bound.metric, bound.estimate)
}

/// Names the step whose time or cost moved furthest in the direction of `change`. Returns `None` for other metrics.
fn main_step_clause(comparison: &RequestComparison, metric: &str, change: f64) -> Option<String> {
    if !matches!(metric, "cost" | "makespan_s") {
        return None;
    }

    let contribution = |row: &StepRow| {
        // Unless the replies are the same, times are compared at a standard model speed, to leave out the provider's
        // speed.
        let seconds = if comparison.has_same_replies { row.seconds } else { row.standard_seconds };
        let [before, now] = if metric == "cost" { row.cost } else { seconds };
        (now - before) * change.signum()
    };
    let largest_row = comparison.rows.iter().max_by(|a, b| contribution(a).total_cmp(&contribution(b)))?;
    let step = largest_row.step.as_ref()?;
    Some(format!("; the largest part is {}", one_line(&step.name)))
}

/// Returns true if a bound limits the rise in the share of failed requests. That bound is stored under `COMPLETED`.
fn bounds_failures(bound: &RiseBound) -> bool {
    bound.metric == COMPLETED
}

/// Formats a bound: `7 % more time`.
fn format_bound(comparison: &RequestComparison, bound: &RiseBound) -> String {
    if bounds_failures(bound) {
        let percentage_points = (100.0 * bound.high.clamp(0.0, 1.0)).ceil() as u64;
        return format!("{} more failures", plural(percentage_points, "point"));
    }

    // Round up, because this is an upper bound.
    let percent = number::count((100.0 * bound.high.max(MIN_BOUND)).ceil() as u64);
    format!("{percent} % more {}", compared_name(comparison, bound.metric))
}

fn compared_name(comparison: &RequestComparison, metric: &str) -> String {
    match metric {
        "cost" if !comparison.has_prices => "tokens".to_owned(),
        other => metric_name(other).to_owned(),
    }
}

/// Returns a finding with its effect: `fact_check is new: 5.6 s and $0.0023 more per request`.
pub(super) fn describe_finding(comparison: &RequestComparison, finding: &StepFinding) -> String {
    let subject = match (&finding.step, &finding.metric) {
        (Some(step), _) => format!("{} ", one_line(&step.name)),
        (None, StepMetric::Gaps) => "the time between steps ".to_owned(),
        (None, StepMetric::Total(_)) => "a request ".to_owned(),
        (None, _) => String::new(),
    };
    let effect = effect_per_request(comparison, finding);
    let caveat = match finding.certainty {
        _ if finding.may_be_lost_work() => ", which may mean that work was lost",
        Certainty::Clear => "",
        _ => ", which may be chance",
    };
    format!("{subject}{}{effect}{caveat}", describe_change(comparison, finding))
}

/// The effect of a finding on the time, the cost or the tokens of a request.
struct Effect {
    /// The signed change.
    change: f64,
    /// The size that the change must exceed to be mentioned.
    threshold: f64,
    /// The size of the change with its unit, such as `5.6 s`.
    text: String,
}

/// Formats the effect of a finding, as in `: 5.6 s and $0.0023 more per request`. It is empty if the effect is
/// negligible.
fn effect_per_request(comparison: &RequestComparison, finding: &StepFinding) -> String {
    let StepRow { seconds: [seconds_before, _], cost: [cost_before, _], .. } = StepRow::sum(&comparison.rows);
    // Without prices, `cost_before` is a number of tokens, so it gives no threshold for money.
    let least_cost = if comparison.has_prices { MIN_EFFECT * cost_before } else { 0.0 };
    let uncached = if finding.metric == StepMetric::Cache { "uncached " } else { "" };
    let effects = [
        Effect {
            change: finding.seconds,
            threshold: MIN_EFFECT * seconds_before,
            text: number::seconds(finding.seconds.abs()),
        },
        Effect { change: finding.cost, threshold: least_cost, text: number::money(finding.cost.abs()) },
        Effect {
            change: finding.tokens,
            threshold: MIN_TOKEN_EFFECT,
            text: format!("{} {uncached}tokens", number::tokens(finding.tokens.abs())),
        },
    ];

    let mut clauses = Vec::new();
    for (sign, way) in [(1.0, "more"), (-1.0, "less")] {
        let notable = effects.iter().filter(|effect| sign * effect.change > effect.threshold);
        let sizes: Vec<&String> = notable.map(|effect| &effect.text).collect();
        if !sizes.is_empty() {
            clauses.push(format!("{} {way}", listed(&sizes)));
        }
    }
    if clauses.is_empty() { String::new() } else { format!(": {} per request", listed(&clauses)) }
}

/// Returns what has changed, without the step: `is new`.
pub(super) fn describe_change(comparison: &RequestComparison, finding: &StepFinding) -> String {
    let [before, now] = finding.values;
    // For example, ("reads", number::tokens, " tokens per call") gives `reads 900 tokens per call instead of 500`.
    let instead_of_before = |verb: &str, show: fn(f64) -> String, unit: &str| {
        format!("{verb} {}{unit} instead of {}", show(now), show(before))
    };

    match &finding.metric {
        StepMetric::Failures => change_in_failures(comparison, finding),
        StepMetric::OfFailed(metric) => {
            let figures = if *metric == MAKESPAN_KEY {
                instead_of_before("take", number::seconds, " each")
            } else if comparison.has_prices {
                instead_of_before("cost", number::money, " each")
            } else {
                instead_of_before("use", number::tokens, " tokens each")
            };
            let subject = if finding.step.is_some() { "makes failed requests" } else { "failed requests" };
            format!("{subject} {figures}")
        }
        StepMetric::Errors => instead_of_before("has errors in", number::percent, " of completed requests"),
        StepMetric::CutOff => instead_of_before("is cut off at the token limit in", number::percent, " of requests"),
        StepMetric::Runaway(requests) => {
            let [_, compared_now] = &comparison.compared;
            let all = plural(compared_now.len(), "request");
            format!("loops up to {now} times in {requests} of {all}, against at most {before} before")
        }
        StepMetric::Presence if now > 0.0 => "is new".to_owned(),
        StepMetric::Presence => "is gone".to_owned(),
        StepMetric::Calls => instead_of_before("is called", |calls| format!("{calls:.2}"), " times per request"),
        // The values are the new model's share of the step's calls.
        StepMetric::Model([old, new]) if before == 0.0 && now > NEARLY_ALL_CALLS_SHARE => {
            format!("uses {} instead of {}", one_line(new), one_line(old))
        }
        StepMetric::Model([_, new]) => {
            instead_of_before(&format!("uses {} for", one_line(new)), number::percent, " of its calls")
        }
        StepMetric::Cache if now < NO_CACHE_HITS => {
            format!("no longer hits the prompt cache, which held {} of its input", number::percent(before))
        }
        StepMetric::Cache => instead_of_before("reads", number::percent, " of its input from the prompt cache"),
        StepMetric::Price(cause) => {
            let cause = cause.map_or_default(|cause| format!(", because of {cause}"));
            instead_of_before("costs", number::money, " per million tokens") + &cause
        }
        StepMetric::InputTokens if finding.step.as_ref().is_some_and(|step| step.is_tool) => {
            instead_of_before("embeds", number::tokens, " tokens per call")
        }
        StepMetric::InputTokens => instead_of_before("reads", number::tokens, " tokens per call"),
        StepMetric::OutputTokens => instead_of_before("writes", number::tokens, " tokens per call"),
        // If both times print alike, "takes 2 s instead of 2 s" would be confusing.
        StepMetric::CallTime if number::seconds(now) == number::seconds(before) => {
            let way = if finding.seconds < 0.0 { "faster" } else { "slower" };
            format!("is {way} for its tokens, and still takes {} per call", number::seconds(now))
        }
        StepMetric::CallTime => instead_of_before("takes", number::seconds, " per call"),
        StepMetric::Gaps => instead_of_before("is", number::seconds, ""),
        StepMetric::Overlap if now == 0.0 => "no longer runs in parallel".to_owned(),
        StepMetric::Overlap => format!("runs {} in parallel", if now < before { "less" } else { "more" }),
        StepMetric::Total(metric) => change_in_total(comparison, finding, metric),
    }
}

/// Describes a change in the number of failed requests: `fails more often: 6 of 40 requests failed, against 1 before`.
fn change_in_failures(comparison: &RequestComparison, finding: &StepFinding) -> String {
    let [failed_before, failed_now] = finding.values;
    let [requests_before, requests_now] = comparison.requests;
    let baseline = if requests_before == requests_now {
        failed_before.to_string()
    } else {
        format!("{failed_before} of {requests_before}")
    };
    let counts = format!("{failed_now} of {} failed, against {baseline} before", plural(requests_now, "request"));
    if finding.step.is_none() {
        return counts;
    }

    let way = if finding.is_worse() { "more" } else { "less" };
    format!("fails {way} often: {counts}")
}

/// Describes a change in a total of a whole request: `costs 12 % more`.
fn change_in_total(comparison: &RequestComparison, finding: &StepFinding, metric: &str) -> String {
    let size = number::percent(finding.share.abs());
    let way = if finding.is_worse() { "more" } else { "less" };
    match metric {
        "makespan_s" if comparison.has_same_replies => format!("takes {size} {way} time"),
        "makespan_s" => format!("takes {size} {way} time at equal model speed"),
        "cost" if comparison.has_prices => format!("costs {size} {way}"),
        _ => {
            let way = if finding.is_worse() { "more" } else { "fewer" };
            format!("uses {size} {way} {}", compared_name(comparison, metric))
        }
    }
}

/// Returns the name of a figure in JSON and CSV.
fn metric_key(figure: &StepMetric) -> &'static str {
    match figure {
        StepMetric::Failures => "failed_requests",
        StepMetric::OfFailed("makespan_s") => "failed_request_s",
        StepMetric::OfFailed(_) => "failed_request_cost",
        StepMetric::Errors => "errors",
        StepMetric::CutOff => "cut_off_share",
        StepMetric::Runaway(_) => "most_calls",
        StepMetric::Calls | StepMetric::Presence => "calls",
        StepMetric::Model(_) => "model",
        StepMetric::InputTokens => "input_tokens",
        StepMetric::OutputTokens => "output_tokens",
        StepMetric::Cache => "cached_share",
        StepMetric::Price(_) => "price",
        StepMetric::CallTime => "call_s",
        StepMetric::Overlap => "overlap_s",
        StepMetric::Gaps => "between_steps_s",
        StepMetric::Total(metric) => metric,
    }
}

/// Names a finding: `writer: output_tokens`.
pub(super) fn case_name(finding: &StepFinding) -> String {
    format!("{}: {}", finding.step.as_ref().map_or("request", |step| &step.name), metric_key(&finding.metric))
}

pub(super) fn verdict(finding: &StepFinding) -> &'static str {
    match finding.certainty {
        Certainty::Clear if finding.is_worse() => "worse",
        Certainty::Clear => "better",
        _ => "inconclusive",
    }
}

/// Returns notes on how the requests were compared, and on the changes that were attributed to the provider.
pub(super) fn notes(comparison: &RequestComparison) -> Vec<String> {
    let mut notes = vec![pairing_note(comparison)];

    if !comparison.renamed.is_empty() {
        let names =
            comparison.renamed.iter().map(|[old, new]| format!("{} to {}", one_line(&old.name), one_line(&new.name)));
        notes.push(format!("compared as renamed: {}", short_list(names.collect())));
    }
    if !comparison.warmer_caches.is_empty() {
        let roles = comparison.warmer_caches.iter().map(|(role, shares)| {
            let [before, now] = shares.map(number::percent);
            format!("{} ({before} -> {now})", one_line(role))
        });
        notes.push(format!("more input came from the prompt cache for {}", short_list(roles.collect())));
        notes.push("resent inputs warm the cache, so costs are compared at the baseline's hit rates".to_owned());
    }

    let speed_changes = model_speed_changes(comparison);
    if !speed_changes.is_empty() {
        notes.push(format!(
            "for the same tokens, {}; this is put down to the provider and not counted",
            listed(&speed_changes)
        ));
    }

    if !comparison.unpriced.is_empty() {
        notes.push("to compare the cost of all calls, list their models in --prices FILE".to_owned());
    }
    notes
}

/// Counts the requests and says how they were paired:
/// `40 requests before (0 failed) and 40 now (1 failed), 40 paired by their input`.
fn pairing_note(comparison: &RequestComparison) -> String {
    let [requests_before, requests_now] = comparison.requests;
    let [failed_before, failed_now] = comparison.failed;
    let pairing = match comparison.pairs {
        0 if comparison.has_inputs => "unpaired, because under half of their inputs match".to_owned(),
        0 => "unpaired, because a recording lacks the inputs of its requests".to_owned(),
        pairs if comparison.has_same_replies => {
            format!("{} with the same replies, so the model is taken for a mock", plural(pairs, "pair"))
        }
        pairs => format!("{pairs} paired by their input"),
    };
    format!(
        "{} before ({failed_before} failed) and {requests_now} now ({failed_now} failed), {pairing}",
        plural(requests_before, "request")
    )
}

/// Describes each model whose speed has changed notably: `the model took 20 % more time`.
fn model_speed_changes(comparison: &RequestComparison) -> Vec<String> {
    let mut changes = Vec::new();
    for (model, share) in &comparison.model_slowdowns {
        if share.abs() >= MIN_SPEED_CHANGE {
            let model = if model.is_empty() { "the model".into() } else { one_line(model) };
            let way = if *share > 0.0 { "more" } else { "less" };
            changes.push(format!("{model} took {} {way} time", number::percent(share.abs())));
        }
    }
    changes
}

/// Advises on what to record so that the comparison can reach a verdict.
pub(crate) fn advice(comparison: &RequestComparison) -> String {
    if let Some((role, _)) = comparison.changed_counts() {
        return format!("to decide, record the token usage of {} before and after the change", one_line(role));
    }
    for finding in comparison.suspicions() {
        let step = finding.step.as_ref().map_or_default(|step| one_line(&step.name));
        match finding.metric {
            StepMetric::Runaway(_) => {
                return format!("check what ends the loop of {step}; to decide, record more requests");
            }
            StepMetric::CutOff => return format!("check the token limit of {step}; to decide, record more requests"),
            _ => {}
        }
    }

    if let Some(doubt) = &comparison.doubt {
        return advice_on_doubt(doubt);
    }
    if comparison.seems_to_lack_request_ids() {
        return "all calls were read as one request; to decide, record many requests and give each its own id"
            .to_owned();
    }
    advice_on_sample_size(comparison)
}

/// Says how many requests to record, and whether the baseline has to be recorded again too.
fn advice_on_sample_size(comparison: &RequestComparison) -> String {
    let needed_requests = comparison.enough_requests();
    let [requests_before, _] = comparison.requests;
    if comparison.pairs == 0 {
        let fix = if comparison.has_inputs { "send the same inputs" } else { "set input.value on the root span" };
        return format!(
            "to decide, {fix} so that requests pair up, or record about {needed_requests} before and after the change"
        );
    }

    let is_baseline_large_enough = requests_before >= needed_requests;
    let which_requests = if is_baseline_large_enough {
        "of the baseline's inputs"
    } else {
        "before and after the change, with the same inputs"
    };
    format!("to decide, record about {needed_requests} requests {which_requests}")
}

pub(super) fn to_json(comparison: &RequestComparison, finding: &StepFinding) -> Value {
    let [before, now] = finding.values;
    json!({
        "step": finding.step.as_ref().map(|step| &step.name), "figure": metric_key(&finding.metric),
        "verdict": verdict(finding), "before": before, "now": now, "p": finding.p(),
        "time_s": finding.seconds, "cost": comparison.has_prices.then_some(finding.cost), "share": finding.share,
        "text": describe_finding(comparison, finding),
    })
}

/// Returns a row for each finding, in the columns of the points of a check.
pub(super) fn csv_rows(scenario: &str, comparison: &RequestComparison) -> Vec<Vec<Cell>> {
    let mut rows: Vec<Vec<Cell>> =
        comparison.findings.iter().map(|finding| finding_row(scenario, comparison, finding)).collect();
    // A pass is justified by the bounds, so they are listed too.
    if !comparison.is_repeat && comparison.overall() == Overall::Pass {
        rows.extend(comparison.bounds.iter().map(|bound| bound_row(scenario, comparison, bound)));
    }
    rows
}

/// Returns the CSV row of a finding. A finding has no confidence interval and no tolerance.
fn finding_row(scenario: &str, comparison: &RequestComparison, finding: &StepFinding) -> Vec<Cell> {
    let place = finding.step.as_ref().map_or("request".to_owned(), |step| format!("step {}", step.name));
    let [before, now] = finding.values;
    let (low, high, tolerance) = (Cell::none(), Cell::none(), Cell::none());

    let mut row = [scenario, &place, metric_key(&finding.metric)].map(Cell::text).to_vec();
    row.extend([before, now, finding.share].map(number_cell));
    row.extend([low, high, tolerance, Cell::count(new_request_count(comparison) as u64)]);
    row.extend([pairing_method(comparison), verdict(finding)].map(Cell::text));
    row
}

/// Returns the CSV row of a bound. A bound has no values before and now, and only the upper end of an interval.
fn bound_row(scenario: &str, comparison: &RequestComparison, bound: &RiseBound) -> Vec<Cell> {
    let figure = if bounds_failures(bound) { "failed_requests" } else { bound.metric };
    let (before, now, low) = (Cell::none(), Cell::none(), Cell::none());

    let mut row = [scenario, "request", figure].map(Cell::text).to_vec();
    row.extend([before, now, number_cell(bound.estimate), low, number_cell(bound.high)]);
    row.extend([number_cell(bound.limit), Cell::count(new_request_count(comparison) as u64)]);
    row.extend([pairing_method(comparison), "pass"].map(Cell::text));
    row
}

/// Returns the value of the CSV column `method`.
fn pairing_method(comparison: &RequestComparison) -> &'static str {
    if comparison.pairs > 0 { "paired" } else { "unpaired" }
}

pub(super) fn number_cell(value: f64) -> Cell {
    Cell::number(value, number::significant(value))
}

//! The answer to a sweep over the timeouts, hedges or fallbacks of a workflow, and the calls that they divert.

use crate::experiment::requests::RequestMetric;
use crate::prediction::what_if::{MAX_ADVISED_FAILURES, RecoveryChoice, WorkflowSweep};
use crate::report::recordings::workflow::load;
use crate::report::render::number;
use crate::report::wording::conditions::tied_points;

/// Explains a rate limit that is used beyond its capacity without being overloaded.
pub(super) fn describe_diversion(answer: &WorkflowSweep) -> Option<String> {
    let mut demands = answer.rows.iter().filter(|row| !row.is_overloaded()).flat_map(|row| &row.demands);
    let exceeded = demands.find(|demand| demand.is_diverted && demand.utilisation.is_some_and(|used| used > 1.0))?;
    Some(format!(
        "The calls beyond the {} are refused, and a fallback or another racer answers. The limit's burst hides some \
         refusals at the start of a run, so use many requests.",
        load::bottleneck_name(&exceeded.bottleneck)
    ))
}

pub(super) fn describe_choice(answer: &WorkflowSweep) -> Option<String> {
    let choice = RecoveryChoice::new(&answer.result, &answer.rows)?;
    let bound = number::whole_percent(MAX_ADVISED_FAILURES);
    let settings = load::describe_settings(answer, choice.best);
    let figures = describe_figures(answer, choice.best)?;

    let mut text = if choice.reliable_rows == 0 {
        format!("No case has at most {bound} of failed requests. The fewest fail with {settings}: {figures}.")
    } else if choice.reliable_rows + choice.overloaded_rows < answer.rows.len() {
        format!("Of the cases in which at most {bound} of the requests fail, {settings} is fastest: {figures}.")
    } else {
        format!("Requests are fastest with {settings}: {figures}.")
    };
    if let Some(row) = choice.cheaper {
        let settings = load::describe_settings(answer, row);
        text = format!("{text} They are cheapest with {settings}: {}.", describe_figures(answer, row)?);
    }
    if !choice.tied.is_empty() {
        let others: Vec<String> = choice.tied.iter().map(|&row| load::describe_settings(answer, row)).collect();
        text = format!("{text} The p95 is about as low with {}.", tied_points(&others));
    }
    if choice.overloaded_rows > 0 {
        let overloaded = (0..answer.rows.len()).filter(|&row| answer.rows[row].is_overloaded());
        let settings: Vec<String> = overloaded.map(|row| load::describe_settings(answer, row)).collect();
        text = format!("{text} The load is too high with {}.", tied_points(&settings));
    }
    Some(text)
}

/// Returns a text such as "a p95 of 20.1 s and a mean of 8.2 s, for $0.006 a request".
fn describe_figures(answer: &WorkflowSweep, row: usize) -> Option<String> {
    let stats = &answer.rows[row].stats;
    // Under load, `stats.mean()` is the time of the whole run.
    let mean = answer.result.rows[row].request_metric(RequestMetric::Mean)?.value;
    let [p95, mean] = [stats.p95()?, mean].map(number::seconds);
    let cost = stats.cost.map_or(String::new(), |cost| format!(", for {} a request", number::money(cost)));
    Some(format!("a p95 of {p95} and a mean of {mean}{cost}"))
}

//! A team's time, cost and quality as phrases and table cells, the same for every command.
//!
//! A team is judged by one kind of time: the time of the whole job, the response time of arriving tasks, or the 95th
//! percentile of the time of requests. `TeamOutcome::judged` returns that kind and the statistics of that time.

use crate::experiment::advice::{TeamOutcome, TimeMetric};
use crate::report::listed;
use crate::report::render::number;
use crate::report::render::table::Table;
use crate::report::wording::terms::time_name;

/// With fewer runs than this, the range from the 10th to the 90th percentile is too rough to be called "8 in 10 runs".
pub(in crate::report) const RUNS_FOR_RANGE: usize = 10;
/// A headline names at most this many teams that tie with the advised one.
const MOST_TIES: usize = 3;

/// Returns `5m 42s and $0.63`, with the quality if it is below 100 %.
pub(in crate::report) fn figures(team: &TeamOutcome) -> String {
    let (judged_by, _) = team.judged();
    let cost = match team.cost {
        Some(cost) => number::money(team.request_spend.unwrap_or(cost.mean)),
        None => format!("{} tokens", number::tokens(team.request_spend.unwrap_or(team.tokens))),
    };
    // Rows of earlier models, and tasks that do not arrive over time, have only the cost of a whole run.
    let scope = match (judged_by, team.request_spend) {
        (TimeMetric::Makespan, _) => "",
        (TimeMetric::Response, Some(_)) => " a task",
        (TimeMetric::Response, None) => " for all tasks",
        (TimeMetric::RequestP95, Some(_)) => " a request",
        (TimeMetric::RequestP95, None) => " for all requests",
    };
    time_and_quality(team, &format!(" and {cost}{scope}"))
}

/// Returns the time, the words on the `spending`, and the quality if it is below 100 %.
pub(in crate::report) fn time_and_quality(team: &TeamOutcome, spending: &str) -> String {
    let (_, time) = team.judged();
    let time_label = match team.latency {
        Some((metric, _)) => format!(" {}", time_name(metric)),
        None => String::new(),
    };
    let quality =
        if shows_quality(team) { format!(", quality {}", number::quality(team.quality.mean)) } else { String::new() };
    format!("{}{time_label}{spending}{quality}", number::seconds(time.mean))
}

/// Returns "; it ties with A and B" for the `tied` teams, or an empty string if there are none.
pub(in crate::report) fn ties_clause(tied: &[usize], name: impl Fn(usize) -> String) -> String {
    let mut names: Vec<String> = tied.iter().copied().take(MOST_TIES).map(name).collect();
    if tied.len() > MOST_TIES {
        names.push(format!("{} more", tied.len() - MOST_TIES));
    }
    if names.is_empty() { String::new() } else { format!("; it ties with {}", listed(&names)) }
}

/// Returns true if [`figures`] includes the quality, which it does unless that rounds to 100 %.
pub(in crate::report) fn shows_quality(team: &TeamOutcome) -> bool {
    number::percent(team.quality.mean) != number::percent(1.0)
}

/// Returns a sentence on how much single runs vary: `8 in 10 runs take 4m 10s to 6m 30s and cost $0.50 to $0.80.`
pub(in crate::report) fn range(team: &TeamOutcome) -> String {
    let (_, time) = team.judged();
    let latency_name = team.latency.map(|(metric, _)| time_name(metric));

    if time.n == 1 {
        return "These figures are from a single run; --reps 100 shows how much runs vary.".to_owned();
    }
    if time.n < RUNS_FOR_RANGE {
        let took = latency_name.map_or("took".to_owned(), |name| format!("had a {name} of"));
        // The range uses quantiles, because results that were read from CSV have no extremes.
        return format!("The {} runs {took} roughly {}.", time.n, between(time.p10, time.p90, number::seconds));
    }

    let cost =
        team.cost.map_or(String::new(), |cost| format!(" and cost {}", between(cost.p10, cost.p90, number::money)));
    if time.sd == 0.0 && team.cost.is_none_or(|cost| cost.sd == 0.0) {
        return format!("All {} runs take the same time.", number::count(time.n as u64));
    }
    let take = latency_name.map_or("take".to_owned(), |name| format!("have a {name} of"));
    format!("8 in 10 runs {take} {}{cost}.", between(time.p10, time.p90, number::seconds))
}

/// Formats a range, or one value if both ends read the same.
pub(in crate::report) fn between(low: f64, high: f64, show: fn(f64) -> String) -> String {
    let low = show(low);
    let high = show(high);
    if low == high { low } else { format!("{low} to {high}") }
}

/// The warning for a sweep with a sampled design. It does not suggest more runs, because those do not help if the teams
/// never ran under the same conditions.
pub(in crate::report) const UNSETTLED_BY_SAMPLING: &str =
    "Sampled teams ran under different conditions, so no choice is settled (?); use --design grid.";

/// Warns that the runs do not settle some `choices`, and names the option that would.
pub(in crate::report) fn unsettled(choices: &str, is_adaptive: bool) -> String {
    let option = if is_adaptive { "--adaptive with a higher --max-reps" } else { "sweep --adaptive" };
    format!("Too few runs to settle {choices}; try {option}.")
}

/// Returns a note if the time of any team was corrected by recordings of real teams.
pub(in crate::report) fn correction_note<'a>(mut teams: impl Iterator<Item = &'a TeamOutcome>) -> Option<String> {
    let note = "The advice uses times corrected by the profile's recorded teams; detailed tables show simulated times.";
    teams.any(|team| team.correction.is_some()).then(|| note.to_owned())
}

/// Returns the mean time as it was simulated, or `None` if no recordings of real teams have corrected it.
pub(in crate::report) fn time_before_correction(team: &TeamOutcome) -> Option<f64> {
    team.correction.map(|factor| team.time.mean / factor)
}

/// Returns the mean cost of the run, task or request whose time is shown.
pub(in crate::report) fn mean_cost(team: &TeamOutcome) -> Option<f64> {
    team.cost.map(|cost| team.request_spend.unwrap_or(cost.mean))
}

/// Returns the number of tokens, which stands in for the cost of a team without prices.
pub(in crate::report) fn tokens_if_unpriced(team: &TeamOutcome) -> Option<f64> {
    team.cost.is_none().then_some(team.request_spend.unwrap_or(team.tokens))
}

/// Drops empty columns, and shares that are 100 % in every row.
pub(in crate::report) fn drop_uninformative(table: &mut Table) {
    table.retain(|column, cells| {
        let is_share = matches!(column.key.as_str(), "quality" | "completed");
        let is_uninformative = cells.iter().all(|cell| cell.raw.is_empty() || (is_share && cell.raw == "1"));
        !is_uninformative
    });
}

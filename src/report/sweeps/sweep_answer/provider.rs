//! What the answer says about the provider: the rate limit that the advised team needs, and the calls that it gives up.

use crate::experiment::advice::Subject;
use crate::experiment::summary::demand::Demand;
use crate::problem::plural;
use crate::report::render::number;
use crate::report::sweeps::sweep_answer::size_reasons::is_plain_advice;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::wording::trade_off::amounts;
use crate::report::wording::{conditions, job, retries};

/// Returns the demand of the team in a row.
pub(super) fn demand(view: &SweepView<'_>, row: usize) -> Option<Demand> {
    if view.findings.focus.subject == Subject::Teams {
        view.findings.summary.demand(row, &view.sweep.rows[row])
    } else {
        None
    }
}

/// Says which rate limit the advised team needs. For several advised teams, it gives the highest. If a limit on requests
/// sets the time of the only advised team, it gives the pace of that limit instead.
pub(super) fn demand_line(view: &SweepView<'_>) -> Option<String> {
    if !is_plain_advice(view) {
        return None;
    }

    if let Some(row) = view.findings.decision.only
        && let Some(pace) = view.findings.summary.request_pace(row, &view.sweep.rows[row])
    {
        return Some(job::pace_line(pace));
    }

    let advised = view.starred_rows();
    let demands: Vec<Demand> = advised.iter().filter_map(|&row| demand(view, row)).collect();
    let requests = demands.iter().filter(|demand| demand.is_notable).map(|demand| demand.requests_per_minute).max()?;
    // An axis of rate limits would replace the suggested one.
    if demands.len() < advised.len() {
        return Some(format!("The teams without a rate limit need up to {} a minute.", amounts(requests, None)));
    }

    let tokens = demands.iter().filter_map(|demand| demand.tokens_per_minute).max();
    let sustained_requests = demands.iter().map(|demand| demand.sustained_requests).max()?;
    let sustained_tokens = demands.iter().filter_map(|demand| demand.sustained_tokens).max();
    let peak = amounts(requests, tokens);
    let rate = if sustained_requests < requests {
        format!("{peak} at the start, and a sustained {}", amounts(sustained_requests, sustained_tokens))
    } else {
        peak
    };

    // The line before may have ended on another team, so a single advised team is named.
    let needs = match advised[..] {
        [row] if view.sweep.rows[row].agents == 1 => "One agent needs about".to_owned(),
        [row] => format!("{} need about", plural(view.sweep.rows[row].agents, "agent")),
        _ => "They need up to".to_owned(),
    };
    let limit = if tokens.is_some() { "requests=N,tokens=N" } else { "N" };
    Some(format!("{needs} {rate} a minute. If your provider allows fewer, add --rate-limit {limit}."))
}

/// Returns true if `retries_line` warns, or if it need not because the user chooses only a size and the advised teams
/// give up no calls.
pub(super) fn covers_retries(view: &SweepView<'_>) -> bool {
    let advises_size = is_plain_advice(view) && view.is_along_agents() && !view.advised_rows().is_empty();
    advises_size || retries_line(view).is_some()
}

/// Warns if an advised team uses up the retries of its calls, at which point a real client would lose the task. Of
/// several such teams, it describes the worst.
pub(super) fn retries_line(view: &SweepView<'_>) -> Option<String> {
    if !is_plain_advice(view) {
        return None;
    }

    let advised = view.advised_rows().into_iter().chain(view.findings.decision.only);
    let abandoned = advised.filter_map(|row| Some((row, view.sweep.rows[row].abandoned_calls()?)));
    let (row, calls) = abandoned.max_by(|(_, one), (_, other)| one.total_cmp(other))?;

    let team = plural(view.sweep.rows[row].agents, "agent");
    let conditions = view.findings.summary.conditions(row);
    let scope = if conditions.is_empty() { team } else { format!("{team} and {}", conditions::phrase(&conditions)) };

    let mut sentences = vec![retries::warning(&scope, calls)];
    if view.is_along_agents() {
        sentences.push(size_within_retries(view, row));
    }
    let affected = view.advised_rows().into_iter().filter(|&other| view.sweep.rows[other].abandoned_calls().is_some());
    let others = affected.count().saturating_sub(1);
    if others > 0 {
        sentences.push(format!("Retries also run out under {}.", plural(others, "other condition")));
    }
    if let Some(arguments) = view.findings.summary.waiting_client(row, &view.sweep.rows[row]) {
        sentences.push(retries::offer_to_wait(&arguments));
    }
    Some(sentences.join(" "))
}

/// Names the fastest size on the curve of the `advised` row that gives up no calls.
fn size_within_retries(view: &SweepView<'_>, advised: usize) -> String {
    let rows = &view.sweep.rows;
    let curve = view.curves.iter().filter(|curve| curve.contains(&advised)).flatten();
    let safe_rows = curve.copied().filter(|&row| rows[row].abandoned_calls().is_none());
    let times = safe_rows.filter_map(|row| {
        let (_, time) = view.advice.outcomes[row].filter(|team| team.is_eligible)?.judged();
        Some((rows[row].agents, time.mean))
    });

    // The teams of a growing job do different amounts of work, so their times cannot be compared.
    let is_scaled = view.findings.summary.is_scaled(advised);
    let best = if is_scaled {
        times.max_by_key(|&(agents, _)| agents)
    } else {
        times.min_by(|(_, one), (_, other)| one.total_cmp(other))
    };
    match best {
        None => "No size that was tried avoids this.".to_owned(),
        Some((agents, _)) if is_scaled => format!("To avoid this, use {}.", plural(agents, "agent")),
        Some((agents, time)) => format!("To avoid this, use {} ({}).", plural(agents, "agent"), number::seconds(time)),
    }
}

//! What the answer says about the provider: the rate limit that the advised team needs, what a limit means for
//! that team, and the calls that it gives up.

use crate::experiment::PointResult;
use crate::experiment::advice::{Policy, Subject};
use crate::experiment::causes::QuotaEnd;
use crate::experiment::summary::demand::{Demand, Refusals, RequestPace};
use crate::prediction::answer::{LimitEffect, LimitEffectKind, PacedAdvice};
use crate::problem::plural;
use crate::report::render::number;
use crate::report::render::shell::shell_words;
use crate::report::sweeps::sweep_answer::size_reasons::is_plain_advice;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::wording::findings::under;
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
/// sets the time of the only advised team, it gives the pace of that limit instead. Frequent refusals come before both.
pub(super) fn demand_line(view: &SweepView<'_>) -> Option<String> {
    if let Some(line) = refusals_line(view) {
        return Some(line);
    }
    if !is_plain_advice(view) {
        return None;
    }

    if let Some(row) = view.findings.decision.only
        && let Some(pace) = view.findings.summary.request_pace(row, &view.sweep.rows[row])
    {
        // `limit_line` already says if the time relies on the burst.
        let burst = if limit_effect(view).is_some() { None } else { pace.burst };
        return (!waits_for_quota(view)).then(|| job::pace_line(RequestPace { burst, ..pace }));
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

/// Returns the most refused of the advised teams, if it is refused often.
fn most_refused(view: &SweepView<'_>) -> Option<(usize, Refusals)> {
    let compares_teams = view.is_comparison && view.findings.focus.subject == Subject::Teams;
    if !(is_plain_advice(view) || compares_teams) || waits_for_quota(view) {
        return None;
    }
    let summary = &view.findings.summary;
    let rows = &view.sweep.rows;
    let advised = view.starred_rows().into_iter().chain(view.findings.decision.only);
    let refused = advised.filter_map(|row| Some((row, summary.refusals(row, rows)?)));
    refused.max_by(|(_, one), (_, other)| one.refused.total_cmp(&other.refused))
}

/// Returns true if `demand_line` counts the refusals of the team that `limit_line` is about.
pub(super) fn reports_refusals(view: &SweepView<'_>) -> bool {
    most_refused(view).zip(limit_effect(view)).is_some_and(|((row, _), effect)| row == effect.row)
}

/// Returns the conditions of a row, except for its prices, which change nothing about a limit.
fn limit_conditions(view: &SweepView<'_>, row: usize) -> Vec<String> {
    let varies_only_prices = view.advice.conditions.iter().all(|&axis| view.sweep.axes[axis] == "prices.model");
    if varies_only_prices { Vec::new() } else { view.findings.summary.conditions(row) }
}

/// Says how often the most refused of the advised teams is refused, and how to avoid that.
fn refusals_line(view: &SweepView<'_>) -> Option<String> {
    let (row, refusals) = most_refused(view)?;
    let rows = &view.sweep.rows;
    let team = plural(rows[row].agents, "agent");
    let count =
        format!("about {} in {}", retries::counted(refusals.refused, "time"), retries::counted(refusals.calls, "call"));
    let mut line = under(&limit_conditions(view, row), &format!("the limit refuses {team} {count}"));
    if let Some(calls) = rows[row].abandoned_calls().filter(|_| reports_refusals(view)) {
        line = format!("{line}, so that calls use up their retries about {} a run", retries::counted(calls, "time"));
    }

    let pace = refusals.seconds_per_call.map(|seconds| format!("call every {}", job::plain_time(seconds)));
    let size = refusals.unrefused_row.map(|smaller| {
        let time = view.advice.outcomes[smaller].map(|team| format!(" ({})", number::seconds(team.time.mean)));
        format!("use {}{}", plural(rows[smaller].agents, "agent"), time.unwrap_or_default())
    });
    let remedies: Vec<String> = pace.into_iter().chain(size).collect();
    if !remedies.is_empty() {
        line = format!("{line}. To avoid that, {}", remedies.join(" or "));
    }
    Some(line + ".")
}

fn limit_effect<'a>(view: &'a SweepView<'_>) -> Option<&'a LimitEffect> {
    view.findings.limit_effect.get()?.as_ref()
}

/// Returns true if an advised team waits for a quota, against which more agents do not help.
pub(super) fn waits_for_quota(view: &SweepView<'_>) -> bool {
    limit_effect(view).is_some_and(|effect| matches!(effect.kind, LimitEffectKind::Quota(_)))
}

/// Says when a quota runs out, or what a client needs that keeps to the pace of a rate limit.
pub(super) fn limit_line(view: &SweepView<'_>) -> Option<String> {
    let LimitEffect { row, kind } = limit_effect(view)?;
    if let LimitEffectKind::OutrunsPace(paced) = kind
        && repeats_remedy(view, paced)
    {
        return None;
    }

    let mut scope = Vec::new();
    if view.findings.decision.only != Some(*row) && waits_for_quota(view) {
        scope.push(plural(view.sweep.rows[*row].agents, "agent"));
    }
    let conditions = limit_conditions(view, *row);
    if !conditions.is_empty() {
        scope.push(conditions::phrase(&conditions));
    }

    let clause = match kind {
        LimitEffectKind::Quota(end) => quota_clause(&view.sweep.rows[*row], end),
        LimitEffectKind::OutrunsPace(paced) => pace_clause(view, *row, paced),
    };
    let scope = if scope.is_empty() { String::new() } else { format!("with {}, ", scope.join(" and ")) };
    Some(conditions::sentence(&format!("{scope}{clause}")))
}

/// Returns true if the line on refusals already offers the size that a paced client needs.
fn repeats_remedy(view: &SweepView<'_>, paced: &PacedAdvice) -> bool {
    let offered = most_refused(view).and_then(|(_, refusals)| refusals.unrefused_row);
    let is_same_size = offered.zip(paced.team).is_some_and(|(row, (agents, _))| view.sweep.rows[row].agents == agents);
    is_same_size && reports_refusals(view)
}

fn quota_clause(team: &PointResult, end: &QuotaEnd) -> String {
    // The figures are those of one run.
    let about = if team.makespan().is_some_and(|time| time.min < time.max) { "about " } else { "" };
    format!(
        "the quota runs out after {about}{} of {} tasks, at {}, and is renewed at {}",
        number::count(end.done as u64),
        number::count(end.tasks as u64),
        number::seconds(end.seconds),
        number::seconds(end.renewal_seconds)
    )
}

fn pace_clause(view: &SweepView<'_>, row: usize, paced: &PacedAdvice) -> String {
    let problem = match view.sweep.rows[row].abandoned_calls() {
        Some(_) if reports_refusals(view) => String::new(),
        Some(calls) => {
            format!(". The advised team loses about {} a run, which it sends again", retries::counted(calls, "call"))
        }
        None => ". The advised team relies on an opening burst of calls".to_owned(),
    };
    let outcome = match paced.team {
        Some((agents, seconds)) => format!("needs {} and {}", plural(agents, "agent"), number::seconds(seconds)),
        None if view.findings.focus.limits.deadline.is_some() => "was not shown to meet the deadline".to_owned(),
        None => "was not shown to meet the budget".to_owned(),
    };
    let option =
        if paced.arguments.is_empty() { String::new() } else { format!(" ({})", shell_words(&paced.arguments)) };
    format!("a client that keeps to the limit's pace {outcome}{option}{problem}")
}

/// Offers a client that waits, if lost calls have ruled out a team. The reason for a single choice names that team.
pub(super) fn avoided_losses_line(view: &SweepView<'_>) -> Option<String> {
    let row = view.advice.teams_losing_calls().next()?;
    if view.findings.decision.policy != Policy::Teams || view.findings.decision.is_overruled() {
        return None;
    }

    let mut sentences = Vec::new();
    if view.advice.groups.len() > 1 {
        sentences.push("Teams whose calls use up their retries at the rate limit are not advised.".to_owned());
    }
    // `limit_line` has its own offer.
    if limit_effect(view).is_none() {
        let arguments = view.findings.summary.waiting_client(row, &view.sweep.rows[row]);
        sentences.extend(arguments.as_deref().map(retries::offer_to_wait));
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

/// Returns true if `retries_line` warns, or if it need not because the user chooses only a size and the advised teams
/// give up no calls.
pub(super) fn covers_retries(view: &SweepView<'_>) -> bool {
    let advises_size = is_plain_advice(view) && view.is_along_agents() && !view.advised_rows().is_empty();
    advises_size || retries_line(view).is_some()
}

/// Warns if an advised team uses up the retries of its calls, at which point a real client would lose the task. Of
/// several such teams, it describes the worst. There is no warning if `limit_line` covers it.
pub(super) fn retries_line(view: &SweepView<'_>) -> Option<String> {
    let is_covered = limit_effect(view).is_some_and(|effect| matches!(effect.kind, LimitEffectKind::OutrunsPace(_)));
    if !is_plain_advice(view) || is_covered {
        return None;
    }

    let advised = view.advised_rows().into_iter().chain(view.findings.decision.only);
    let abandoned = advised.filter_map(|row| Some((row, view.sweep.rows[row].abandoned_calls()?)));
    let (row, calls) = abandoned.max_by(|(_, one), (_, other)| one.total_cmp(other))?;

    let team = plural(view.sweep.rows[row].agents, "agent");
    let conditions = view.findings.summary.conditions(row);
    let scope = if conditions.is_empty() { team } else { format!("{team} and {}", conditions::phrase(&conditions)) };

    let mut sentences = vec![retries::warning(&scope, calls)];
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

//! The report of `brooks optimal` for a workflow. Here a candidate's number of agents is its *concurrency*: the number
//! of steps that may run at once.

use crate::engine::SECONDS_PER_HOUR;
use crate::experiment::optimal::{CandidateTeam, Objective, OptimalResult, TeamStanding};
use crate::report::listed;
use crate::report::render::number;
use crate::report::selection::optimal::closest_to_being_on_time;
use crate::report::selection::optimal_answer::{
    deadline_reason, describe_cheapest, describe_skipped_sizes, why_no_advice, with_budget_risk,
};
use crate::report::selection::optimal_table::cost;
use crate::report::wording::outcome;
use crate::report::wording::terms::Terms;

/// Returns the settings of a candidate, if they differ between candidates.
fn variant(answer: &OptimalResult, team: &CandidateTeam) -> String {
    if answer.question.variants.len() > 1 { team.organisation() } else { String::new() }
}

/// Returns the advice and its reason, or else why there is none. The advice may hold only on a `condition`.
pub(crate) fn verdict(
    answer: &OptimalResult,
    advised: Option<&CandidateTeam>,
    condition: Option<String>,
    terms: Terms,
) -> Vec<String> {
    if let Some(team) = advised
        && let Some(figures) = answer.outcome(team)
    {
        let name = terms.in_words(team.agents, &variant(answer, team));
        let opening = condition.map_or("Use".to_owned(), |condition| format!("{condition}, the best is"));
        return vec![format!("{opening} {name}: {}.", outcome::figures(&figures)), reason(answer, terms)];
    }

    let mut lines = vec![why_no_advice(answer, terms.candidate())];
    match answer.closest_team().and_then(|index| answer.team(index)) {
        Some(team) if team.standing == TeamStanding::Dear => {
            lines.extend(describe_cheapest(answer, team, &terms.in_words(team.agents, &variant(answer, team))));
        }
        Some(_) => lines.extend(closest_to_deadline(answer, terms)),
        None => lines.push(incomplete_runs_hint(answer)),
    }
    lines
}

/// Says how many runs complete at best, and how to get advice nevertheless.
fn incomplete_runs_hint(answer: &OptimalResult) -> String {
    let best_completed_share = answer.teams.iter().map(|team| team.runs.completing()).fold(0.0, f64::max);
    format!(
        "At best {} of them complete. Set retry.attempts to the tries that your client makes; brooks sweep advises from \
         the runs that complete.",
        number::percent(best_completed_share)
    )
}

/// Names the concurrency that comes closest to the deadline; `None` without a deadline.
fn closest_to_deadline(answer: &OptimalResult, terms: Terms) -> Option<String> {
    let has_deadline = answer.question.deadline.is_some();
    if !has_deadline {
        return None;
    }
    let team = closest_to_being_on_time(answer)?;
    let name = terms.in_words(team.agents, &variant(answer, team));
    let on_time = answer.question.on_time;
    let time = team.runs.quantile(Objective::Time, on_time);
    Some(format!(
        "The closest is {name}: {} of its runs finish within {}.",
        number::percent_of(on_time),
        number::seconds(time)
    ))
}

/// Suggests a higher concurrency if every concurrency tried is late and the workflow could use more. `widest` is the
/// largest number of steps that can run at once.
pub(crate) fn higher_concurrency_hint(answer: &OptimalResult, widest: usize, terms: Terms) -> Option<String> {
    let highest = answer.teams.iter().map(|team| team.agents).max()?;
    let time = closest_to_being_on_time(answer)?.runs.quantile(Objective::Time, answer.question.on_time);
    let deadline = answer.question.deadline?;
    let are_all_late = answer.best.is_none() && time > deadline;
    if !are_all_late || widest <= highest as usize {
        return None;
    }
    let size = terms.candidate();
    let steps = terms.words().parts;
    Some(format!(
        "No {size} above {highest} was tried, but up to {widest} {steps} can run at once; try -n {highest},{widest}."
    ))
}

/// Explains by which goal and limits the concurrency was chosen.
pub(crate) fn reason(answer: &OptimalResult, terms: Terms) -> String {
    let question = &answer.question;
    if let Some(deadline) = question.deadline
        && question.objective == Objective::Time
        && question.budget.is_none()
        && question.variants.len() == 1
        && answer.advises_smallest()
    {
        let which = format!("lowest {}", terms.candidate());
        // The runs of a pool repeat one recording, so they show no share of real runs.
        let mut sentences = vec![if terms.is_pool {
            format!("It is the {which} that finishes the recorded calls within {}.", number::seconds(deadline))
        } else {
            deadline_reason(answer, deadline, &which)
        }];
        sentences.extend(describe_skipped_sizes(answer));
        return sentences.join(" ");
    }

    let goal = match question.objective {
        Objective::Time if question.deadline.is_none() => "the shortest time".to_owned(),
        Objective::Time | Objective::Cost => "the lowest cost".to_owned(),
        Objective::Quality => "the highest quality".to_owned(),
        Objective::CostWithTime => {
            let value_of_hour = SECONDS_PER_HOUR * question.pays.second();
            format!("the lowest cost with time valued at {} an hour", cost(value_of_hour, true))
        }
    };

    let mut limits = Vec::new();
    if let Some(deadline) = question.deadline {
        let on_time = number::percent_of(question.on_time);
        limits.push(format!("a deadline of {} in {on_time} of runs", number::seconds(deadline)));
    }
    if let Some(budget) = question.budget {
        limits.push(format!("a budget of {} per run", cost(budget, answer.has_prices)));
    }
    let within = if limits.is_empty() { String::new() } else { format!(" within {}", listed(&limits)) };

    let tie_breaker = if question.objective == Objective::Cost {
        "fastest".to_owned()
    } else {
        format!("lowest {}", terms.candidate())
    };
    let rule = format!("It was chosen for {goal}{within}. If several are about as good, the {tie_breaker} wins.");
    with_budget_risk(rule, answer)
}

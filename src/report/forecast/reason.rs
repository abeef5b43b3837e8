//! The sentence that explains why a forecast advises a team, with the figures that decided.
//!
//! Teams are chosen by their mean time and cost, so this sentence quotes means. Only a deadline is compared with the
//! 90th percentile instead. The advice above the sentence quotes medians.
//!
//! A "goal" is what the user asked for, such as a deadline, a budget or a value of time. A "plain chain" is a plan
//! whose tasks must run one after another, so that no team is notably faster than one agent.

use crate::experiment::advice::AdviceGoal;
use crate::prediction::forecast::Forecast;
use crate::report::forecast::words::{advice, label, rough_money, rough_time};
use crate::report::wording::advice::{ReasonWords, reason_clause, reason_with_rival};

/// Returns a sentence each for the advice, the likely range of time and cost, and the reason for the advice. The reason
/// is left out for a plain chain without a goal.
pub fn headline(forecast: &Forecast) -> Vec<String> {
    advice(forecast).into_iter().chain(reason(forecast)).collect()
}

/// Returns the reason for the advice, or `None` for a plain chain without a goal, where there is nothing to choose.
fn reason(forecast: &Forecast) -> Option<String> {
    let team = forecast.advice();
    let goal = &forecast.goal;
    let choice = &forecast.choice;
    let has_goal = *goal != AdviceGoal::default();
    if forecast.is_plain_chain() && !has_goal {
        return None;
    }

    let mean = rough_time(team.judged().mean);
    let opening = format!("With a mean of {mean}, it is");
    // These words form a sentence such as "With a mean of 25 min, it is the fastest team other than peers, ...".
    // `eligible` is used if teams with the architecture `peers` were simulated, but may not be advised.
    let words = ReasonWords {
        has_prices: team.cost.is_some(),
        eligible: "team other than peers",
        opening: &opening,
        ..ReasonWords::USUAL
    };

    // If another team lost only because of its lower quality, the sentence names that team instead of the goal.
    if choice.lower_quality.is_some() {
        return Some(reason_with_rival(goal, choice, &|index| describe_rejected_team(forecast, index), words));
    }
    if has_goal {
        return Some(format!("{} ({}).", reason_clause(goal, choice, words), deciding_figures(forecast)));
    }
    Some(reason_with_rival(goal, choice, &|index| compare_mean_times(forecast, index), words))
}

/// Describes the team at `index`, which was ruled out for its quality: `4 agents, subagents (mean 20 min)`.
fn describe_rejected_team(forecast: &Forecast, index: usize) -> String {
    let rival = &forecast.teams()[index];
    let name = label(rival);
    let time = rough_time(rival.judged().mean);
    format!("{name} (mean {time})")
}

/// Compares the advised team with the team at `index`: `mean 25 min; 5 agents, subagents: 24 min`.
fn compare_mean_times(forecast: &Forecast, index: usize) -> String {
    let mean = rough_time(forecast.advice().judged().mean);
    let rival = &forecast.teams()[index];
    let name = label(rival);
    let time = rough_time(rival.judged().mean);
    format!("mean {mean}; {name}: {time}")
}

/// Lists the figures of the advised team that a deadline, a budget or a value of time was compared with.
fn deciding_figures(forecast: &Forecast) -> String {
    let team = forecast.advice();
    let goal = &forecast.goal;
    // The mean time is quoted if it has a price, or if the team was chosen for its speed within the budget.
    let has_price_of_time = goal.value_of_hour.is_some();
    let is_chosen_for_speed = goal.deadline.is_none() && !forecast.choice.misses_budget;

    let mut figures = Vec::new();
    if goal.deadline.is_some() {
        figures.push(format!("p90 {}", rough_time(team.judged().p90)));
    }
    if has_price_of_time || is_chosen_for_speed {
        figures.push(format!("mean time {}", rough_time(team.judged().mean)));
    }
    if let Some(cost) = team.cost {
        figures.push(format!("mean cost {}", money_near_budget(cost.mean, goal.budget)));
    }
    figures.join(", ")
}

/// Formats a cost. From one dollar up, a cost near the budget gets cents, which show on which side of the budget it is.
fn money_near_budget(dollars: f64, budget: Option<f64>) -> String {
    const ONE_DOLLAR: f64 = 1.0;
    let is_near_budget = budget.is_some_and(|budget| (dollars - budget).abs() < ONE_DOLLAR);
    if is_near_budget && dollars >= ONE_DOLLAR { format!("${dollars:.2}") } else { rough_money(dollars) }
}

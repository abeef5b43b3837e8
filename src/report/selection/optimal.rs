//! The details of `brooks optimal`: the value of the next agent, the teams within the limits, and the method.
//!
//! A team is *within the limits* if it meets the user's deadline and budget. A *twin* is a team that gives exactly the
//! same runs as another team, which is called its *original*. The *pilot runs* are the first runs, which every team
//! gets. A *step* is the change from one team size to the next larger size. The rule `Pays` decides whether a step is
//! worthwhile: it asks either for a minimum share of saved time, or for a gain at a given price of time.

use crate::engine::ROUNDING_ERROR;
use crate::experiment::optimal::{CandidateTeam, Objective, OptimalResult, Pays, SizeStep, TeamStanding, stops};
use crate::problem::plural;
use crate::report::render::number;
pub(crate) use crate::report::selection::optimal_answer::runs_to_be_sure;
use crate::report::selection::optimal_answer::{OptimalWords, response_goal};
use crate::report::selection::optimal_table::{cost, score};
use crate::report::wording::conditions::sentence;
use crate::report::{listed, selection::refused};
use crate::scaling::kim_nelson::End;
use crate::scaling::{Interval, Variances};

/// Describes the teams within the limits, and the value of one more agent.
pub(super) fn details(words: OptimalWords<'_>) -> Vec<String> {
    let lines = [deadline_line(words.result), budget_line(words.result), marginal_agent(words)];
    lines.iter().flatten().map(|line| sentence(line)).collect()
}

/// Names the teams that complete too rarely or that the scenario refuses.
fn left_out(answer: &OptimalResult) -> Vec<String> {
    let incomplete = teams_with(answer, |standing| standing == TeamStanding::Incomplete);
    let mut lines = Vec::new();
    if !incomplete.is_empty() {
        lines.push(format!(
            "Left out, because they complete less than 99 % of their runs: {}",
            completion_rates(&incomplete)
        ));
    }
    lines.extend(refused::lines(&answer.refused));
    lines
}

/// Returns the lines below the table: the procedure, and the teams left out.
pub(crate) fn method(answer: &OptimalResult) -> Vec<String> {
    let mut lines = vec![sentence(&procedure_line(answer))];
    lines.extend(common_noise(&answer.noise));
    lines.push("Brackets are 95 % confidence intervals of the mean.".to_owned());

    lines.extend(left_out(answer));
    let twins = teams_with(answer, |standing| matches!(standing, TeamStanding::Twin(_))).len();
    if twins > 0 {
        let are = if twins == 1 { "is" } else { "are" };
        lines.push(format!("{} {are} left out for giving the same runs as another team.", plural(twins, "team")));
    }
    lines
}

/// Says how the best team was chosen, with what guarantee, and from how many runs.
fn procedure_line(answer: &OptimalResult) -> String {
    let question = &answer.question;
    // `choice` is the number of teams that were eligible.
    let team_count = answer.choice;
    let Some(selection) = answer.selection.as_ref().filter(|_| team_count > 1) else {
        return run_count_line(answer);
    };

    let guarantee = if selection.end == End::RanOut {
        "the limit on runs was reached before the choice was certain (raise --max-reps)".to_owned()
    } else {
        let indifference_zone = number::percent_of(question.indifference_zone);
        let confidence = number::percent_of(question.confidence);
        format!("the best or one within {indifference_zone} of it with a probability of {confidence}")
    };
    let runs = number::count(answer.runs() as u64);
    let most_per_team = answer.teams.iter().map(|team| team.runs.len()).max().unwrap_or(0);
    format!(
        "chosen among {team_count} teams by Kim and Nelson's procedure: {guarantee}; {runs} runs, up to {} per team",
        number::count(most_per_team as u64)
    )
}

/// States the number of runs, for a search that did not have to select among several teams.
fn run_count_line(answer: &OptimalResult) -> String {
    let pilot_runs = answer.question.pilot;
    // `share.of` is the sample size behind the share.
    let has_more = answer.teams.iter().filter_map(|team| team.on_time).any(|share| share.of > pilot_runs);
    let more = if has_more { ", and more for those still in question" } else { "" };
    let runs = number::count(answer.runs() as u64);
    let has_fewer = |team: &CandidateTeam| team.runs.has_stopped_early() || (team.runs.len() as u64) < pilot_runs;
    let up_to = if answer.teams.iter().any(has_fewer) { "up to " } else { "" };
    format!("{runs} runs, {up_to}{} per team{more}", number::count(pilot_runs))
}

/// Returns a line on the variance reduction by common random numbers; `None` if the runs do not vary.
pub(crate) fn common_noise(noise: &Variances) -> Option<String> {
    let reduction = noise.reduction()?;
    // Independent runs would need this many times more replications for the same precision.
    let equivalent_run_factor = noise.worth()?;
    let by = number::percent(reduction.abs());
    Some(if reduction < 0.0 {
        format!(
            "Common random numbers raise the variance of the differences by {by}; independent runs would do better."
        )
    } else if equivalent_run_factor.is_finite() {
        let times = number::significant(equivalent_run_factor);
        format!(
            "Common random numbers cut the variance of the differences by {by}, as {times} times as many runs would."
        )
    } else {
        "With common random numbers, the differences are the same in every run.".to_owned()
    })
}

pub(super) fn closest_to_being_on_time(answer: &OptimalResult) -> Option<&CandidateTeam> {
    eligible_teams(answer).into_iter().min_by(|a, b| answer.lateness(a).total_cmp(&answer.lateness(b)))
}

/// Returns a sentence on the team size after which the next agent is not worth its cost.
///
/// ```text
/// under self_claim, an added agent is no longer worthwhile after 4: it saves no time and costs $0.21 more per run
/// ```
fn marginal_agent(words: OptimalWords<'_>) -> Option<String> {
    let answer = words.result;
    let architecture = &answer.team(answer.best?)?.architecture;
    let last_step = answer.steps.last()?;
    Some(match stops(&answer.steps) {
        Some(stop) => describe_stop(words, architecture, stop),
        None => describe_steady_gain(architecture, last_step, words),
    })
}

/// Says that every step in team size was worthwhile, and what the last step achieved.
fn describe_steady_gain(architecture: &str, last_step: &SizeStep, words: OptimalWords<'_>) -> String {
    let added_agents = last_step.to - last_step.from;
    let no_remark = "";
    let effect = step_effect(last_step, no_remark, added_agents == 1, words);
    let count = if added_agents == 1 { String::new() } else { format!("{added_agents} ") };
    format!(
        "under {architecture} each added agent is worthwhile up to {}, the largest team tried: \
         the last {count}{effect}",
        last_step.to
    )
}

/// Describes `stop`, a step in team size that is not worth its cost, and a later step that is, if there is one.
fn describe_stop(words: OptimalWords<'_>, architecture: &str, stop: &SizeStep) -> String {
    let answer = words.result;
    let adds_one = stop.to - stop.from == 1;
    let remark = why_not_worthwhile(stop, answer.question.pays);
    let effect = step_effect(stop, &remark, adds_one, words);

    let Some(later) = &answer.later else {
        let subject = if adds_one { "it".to_owned() } else { format!("{} agents", stop.to) };
        return format!(
            "under {architecture}, an added agent is no longer worthwhile after {}: {subject} {effect}",
            stop.from
        );
    };

    // One step that is not worth its cost is not a reason to stop, if a later step is.
    let subject = if adds_one { format!("one agent more than {}", stop.from) } else { format!("{} agents", stop.to) };
    let no_remark = "";
    let is_singular = false;
    let later_effect = step_effect(later, no_remark, is_singular, words);
    format!("under {architecture}, {subject} {effect}; {} agents {later_effect} over {}", later.to, later.from)
}

/// Says why the time that `step` saves is too little under `rule`, for example `, less than 5 % of the time,`. The text
/// is inserted into a sentence. It is empty if `rule` asks for a share of the time and the step clearly saves no time.
fn why_not_worthwhile(step: &SizeStep, rule: Pays) -> String {
    let saved_time = step.buys;
    match rule {
        Pays::Share(_) if saved_time.high() <= 0.0 => String::new(),
        Pays::Share(_) if saved_time.low() <= 0.0 => ", which may be nothing,".to_owned(),
        Pays::Share(share) => format!(", less than {} of the time,", number::percent_of(share)),
        Pays::Worth(_) => ", which is not shown to be worth it,".to_owned(),
    }
}

/// Describes a step in team size: `saves 3 s [1, 5] and costs $0.21 more per run`, with `remark` after the saved time.
/// `is_singular` selects the form of the verbs: "one agent saves", but "three agents save".
fn step_effect(step: &SizeStep, remark: &str, is_singular: bool, words: OptimalWords<'_>) -> String {
    let (saves, loses, costs) = if is_singular { ("saves", "loses", "costs") } else { ("save", "lose", "cost") };

    let saved_time = step.buys;
    let Interval { estimate, half_width } = saved_time;
    let time_effect = if saved_time.high() < 0.0 {
        format!("{loses} {}", number::difference_seconds(-estimate, half_width))
    } else if estimate.abs() < ROUNDING_ERROR && half_width < ROUNDING_ERROR {
        format!("{saves} no time")
    } else {
        format!("{saves} {}{remark}", number::difference_seconds(estimate, half_width))
    };

    let added_cost = step.costs.estimate;
    let amount = cost(added_cost.abs(), words.result.has_prices);
    if !words.quotes_spending {
        // Nothing follows the remark.
        time_effect.trim_end_matches(',').to_owned()
    } else if added_cost.abs() < ROUNDING_ERROR {
        format!("{time_effect} and {costs} nothing more")
    } else if added_cost < 0.0 {
        format!("{time_effect} and {saves} {amount} per run")
    } else {
        format!("{time_effect} and {costs} {amount} more per run")
    }
}

/// Returns a line on the teams that meet the deadline; `None` if there are none.
///
/// ```text
/// within 5m 00s in at least 90 % of runs: 1 of 8 teams, preassigned with 6 agents (97 % of runs)
/// ```
fn deadline_line(answer: &OptimalResult) -> Option<String> {
    let deadline = number::seconds(answer.question.deadline?);

    // A team is within the deadline only if the lower end of its interval reaches the required share.
    let is_on_time = |team: &CandidateTeam| team.on_time.is_some_and(|share| share.low >= answer.question.on_time);
    let teams = summarize_teams_within(answer, is_on_time, |team| describe_on_time(answer, team))?;

    if let Some(goal) = response_goal(answer) {
        return Some(format!("at least {goal}: {teams}"));
    }
    let share = number::percent_of(answer.question.on_time);
    Some(format!("within {deadline} in at least {share} of runs: {teams}"))
}

/// Names a team with the share of its runs or tasks that are on time.
fn describe_on_time(answer: &OptimalResult, team: &CandidateTeam) -> String {
    let unit = if answer.response_limit().is_some() { "tasks" } else { "runs" };
    let on_time = team.on_time.map_or(0.0, |share| share.estimate());
    format!("{} ({} of {unit})", name(team), number::percent_of(on_time))
}

/// Returns a line on the teams that meet the budget; `None` if there are none.
fn budget_line(answer: &OptimalResult) -> Option<String> {
    let budget = cost(answer.question.budget?, answer.has_prices);
    let teams = summarize_teams_within(
        answer,
        |team| team.in_budget == Some(true),
        |team| format!("{} ({} per run)", name(team), cost(score(team, Objective::Cost), answer.has_prices)),
    )?;
    Some(format!("within {budget} per run on average: {teams}"))
}

/// Returns the number of teams within a limit, with the smallest and the largest; `None` if there is no such team.
fn summarize_teams_within(
    answer: &OptimalResult,
    meets_limit: impl Fn(&CandidateTeam) -> bool,
    describe: impl Fn(&CandidateTeam) -> String,
) -> Option<String> {
    // A twin has the same runs as its original, so it is within the same limits.
    let inside: Vec<&CandidateTeam> = answer
        .teams
        .iter()
        .filter(|team| {
            let original_team = answer.original(team);
            original_team.standing != TeamStanding::Incomplete && meets_limit(original_team)
        })
        .collect();

    let objective = answer.question.objective;
    let sizes = inside.iter().map(|team| team.agents);
    let smallest = best_of_size(&inside, sizes.clone().min()?, objective)?;
    let largest = best_of_size(&inside, sizes.max()?, objective)?;

    let count = format!("{} of {} teams", inside.len(), answer.teams.len());
    Some(if smallest.agents == largest.agents {
        format!("{count}, {}", describe(largest))
    } else {
        format!("{count}, the largest {}, the smallest {}", describe(largest), describe(smallest))
    })
}

/// Returns the best team for the objective among those with this number of agents.
fn best_of_size<'a>(teams: &[&'a CandidateTeam], agents: u32, objective: Objective) -> Option<&'a CandidateTeam> {
    let same_size = teams.iter().copied().filter(|team| team.agents == agents);
    same_size.min_by(|a, b| score(a, objective).total_cmp(&score(b, objective)))
}

/// Returns the teams that complete, without twins.
fn eligible_teams(answer: &OptimalResult) -> Vec<&CandidateTeam> {
    teams_with(answer, |standing| !matches!(standing, TeamStanding::Twin(_) | TeamStanding::Incomplete))
}

fn teams_with(answer: &OptimalResult, has_standing: impl Fn(TeamStanding) -> bool) -> Vec<&CandidateTeam> {
    answer.teams.iter().filter(|team| has_standing(team.standing)).collect()
}

/// Names a team: `preassigned with 6 agents`.
pub(crate) fn name(team: &CandidateTeam) -> String {
    format!("{} with {}", team.organisation(), plural(team.agents, "agent"))
}

/// Lists completion by architecture: `self_claim with 1, 2 and 3 agents (43 % to 90 % of runs)`.
fn completion_rates(teams: &[&CandidateTeam]) -> String {
    let parts: Vec<String> =
        architectures(teams).into_iter().map(|architecture| completion(teams, architecture)).collect();
    parts.join(", ")
}

/// Returns the part of [`completion_rates`] for one architecture.
fn completion(teams: &[&CandidateTeam], architecture: &str) -> String {
    let teams = teams.iter().filter(|team| team.architecture == architecture);
    let sizes: Vec<String> = teams.clone().map(|team| team.agents.to_string()).collect();
    let agents = if sizes == ["1"] { "agent" } else { "agents" };

    let completing = teams.map(|team| team.runs.completing());
    let low = number::percent_of(completing.clone().fold(1.0, f64::min));
    let high = number::percent_of(completing.fold(0.0, f64::max));
    let share = if low == high { low } else { format!("{low} to {high}") };

    format!("{architecture} with {} {agents} ({share} of runs)", listed(&sizes))
}

/// Returns the architectures of the teams in order of first appearance.
fn architectures<'a>(teams: &[&'a CandidateTeam]) -> Vec<&'a str> {
    let mut architectures: Vec<&str> = Vec::new();
    for team in teams {
        if !architectures.contains(&team.architecture.as_str()) {
            architectures.push(&team.architecture);
        }
    }
    architectures
}

//! Report of `brooks optimal`: the best team, the marginal value of the next agent, teams within the limits, and the
//! Pareto front.
//!
//! A team is *within the limits* if it meets the user's deadline and budget. A *twin* is a team that gives exactly the
//! same runs as another team, which is called its *original*. The *pilot runs* are the first runs, which every team
//! gets. A *step* is the change from one team size to the next larger size. The rule `Pays` decides whether a step is
//! worthwhile: it asks either for a minimum share of saved time, or for a gain at a given price of time.

use crate::engine::{ROUNDING_ERROR, SECONDS_PER_HOUR};
use crate::experiment::advice::AdviceGoal;
use crate::experiment::optimal::{CandidateTeam, FIRST, Objective, OptimalResult, Pays, SizeStep, TeamStanding, stops};
use crate::problem::plural;
use crate::report::render::number;
use crate::report::selection::optimal_table::{cost, measured, score, short_organisation};
use crate::report::wording::advice;
use crate::report::{listed, selection::refused, wording::outcome, wording::team_names};
use crate::scaling::kim_nelson::End;
use crate::scaling::{Interval, Variances};

/// A suggested number of replications is rounded up to a multiple of this.
const REPLICATION_STEP: u64 = 1000;

/// Returns the lines above the table, the verdict first.
pub fn verdict(answer: &OptimalResult) -> Vec<String> {
    let mut lines = short_verdict(answer);
    lines.extend(marginal_agent(answer));
    lines
}

/// Returns the advice and the teams within the limits.
pub(crate) fn short_verdict(answer: &OptimalResult) -> Vec<String> {
    let mut lines = headline(answer).unwrap_or_else(|| vec![why_no_advice(answer, "team")]);
    lines.extend([larger_teams_hint(answer), deadline_line(answer), budget_line(answer)].into_iter().flatten());
    lines
}

/// Names the teams that complete too rarely or that the scenario refuses.
pub(crate) fn left_out(answer: &OptimalResult) -> Vec<String> {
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
pub fn method(answer: &OptimalResult) -> Vec<String> {
    let mut lines = vec![procedure_line(answer)];
    lines.extend(common_noise(&answer.noise));
    lines.push("brackets are 95 % confidence intervals of the mean".to_owned());

    lines.extend(left_out(answer));
    let twins = teams_with(answer, |standing| matches!(standing, TeamStanding::Twin(_))).len();
    if twins > 0 {
        let are = if twins == 1 { "is" } else { "are" };
        lines.push(format!("{} {are} left out for giving the same runs as another team", plural(twins, "team")));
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
    let more = if has_more { ", and more for those close to a limit" } else { "" };
    let runs = number::count(answer.runs() as u64);
    format!("{runs} runs, {} per team{more}", number::count(pilot_runs))
}

/// Returns a line on the variance reduction by common random numbers; `None` if the runs do not vary.
pub fn common_noise(noise: &Variances) -> Option<String> {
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

/// Returns the advice, the range of its times and the reason for it; `None` if no team is advised.
fn headline(answer: &OptimalResult) -> Option<Vec<String>> {
    let (advice, team) = answer.advised()?;
    let figures = answer.outcome(team)?;
    let name = advised_team_name(answer, team, advice.team);

    // Ties and the certainty of the decision apply only to a search for the shortest time.
    let is_only_about_time = answer.question.objective == Objective::Time && answer.question.deadline.is_none();
    let decision = if is_only_about_time { answer.decision() } else { None };
    let ties = match &decision {
        Some(decision) if team.agents > 1 => {
            outcome::ties_clause(&decision.ties, |index| short_organisation(answer, &answer.teams[index]))
        }
        _ => String::new(),
    };

    let mut lines = vec![format!("Use {name}: {}{ties}.", outcome::figures(&figures))];
    // The range is about whole runs, so it does not go with the figures of one task.
    if figures.request_spend.is_none() {
        lines.push(outcome::range(&figures));
    }
    lines.push(reason(answer));
    lines.extend(correction_note(answer));

    let is_advice_unsettled = decision.is_some_and(|decision| !decision.is_settled);
    if is_advice_unsettled || has_selection_run_out(answer) {
        lines.push("The limit on runs was reached before the best team was certain (raise --max-reps).".to_owned());
    }
    Some(lines)
}

/// Names the advised `team`, whose index is `index`. A plain single agent is named without its architecture.
fn advised_team_name(answer: &OptimalResult, team: &CandidateTeam, index: usize) -> String {
    let needs_organisation = team.agents > 1 || team.mix.is_some() || single_agent_needs_name(answer, index);
    let organisation = if needs_organisation { short_organisation(answer, team) } else { String::new() };
    team_names::in_words(team.agents, &organisation)
}

/// Returns a note if the figures of some team have been corrected.
fn correction_note(answer: &OptimalResult) -> Option<String> {
    let outcomes: Vec<_> = answer.teams.iter().filter_map(|team| answer.outcome(team)).collect();
    outcome::correction_note(outcomes.iter())
}

/// Returns true if the selection used up its runs before the best team was certain.
fn has_selection_run_out(answer: &OptimalResult) -> bool {
    answer.selection.as_ref().is_some_and(|selection| selection.end == End::RanOut)
}

/// Returns a sentence that explains why the advised team was chosen.
fn reason(answer: &OptimalResult) -> String {
    let question = &answer.question;
    let Some(choice) = answer.rule_choice() else {
        // The objective is cost or quality alone, so the usual rule of advice does not apply.
        let zone = number::percent_of(question.indifference_zone);
        let which = if question.objective == Objective::Cost { "fastest" } else { "smallest" };
        return format!("It is the {which} team within {zone} of the best {}.", question.objective.name());
    };

    let puts_price_on_time = question.objective == Objective::CostWithTime;
    if let Some(goal) = response_goal(answer) {
        return format!("It is the cheapest team that answers {goal} of their arrival.");
    }
    if question.deadline.is_some() && !puts_price_on_time {
        return "It is the cheapest team that meets the deadline.".to_owned();
    }

    let mut goal = AdviceGoal::default();
    let price_per_second = question.pays.second();
    goal.value_of_hour = puts_price_on_time.then_some(SECONDS_PER_HOUR * price_per_second);
    let reason = advice::reason_with_rival(&goal, &choice, &|index| team_with_figures(answer, index));
    let has_limits = question.budget.is_some() || question.deadline.is_some();
    if has_limits { reason + " Only teams within the limits count." } else { reason }
}

fn team_with_figures(answer: &OptimalResult, index: usize) -> String {
    let team = &answer.teams[index];
    let figures = answer.outcome(team).as_ref().map(outcome::figures).unwrap_or_default();
    format!("{}: {figures}", team_names::in_short(team.agents, &short_organisation(answer, team)))
}

/// Returns `95 % of tasks within 1m 00s`, if the question limits the response time.
fn response_goal(answer: &OptimalResult) -> Option<String> {
    let limit = number::seconds(answer.response_limit()?);
    Some(format!("{} of tasks within {limit}", number::percent_of(answer.question.on_time)))
}

/// Returns true if the advised single agent differs from a plain one, for example because it reviews its own work.
fn single_agent_needs_name(answer: &OptimalResult, advised: usize) -> bool {
    let single_agents = answer.teams.iter().enumerate().filter(|(_, team)| team.agents == 1);
    let runs_like_advised_team = |index: usize| original(answer, index) == original(answer, advised);
    advice::needs_name(single_agents.map(|(index, team)| (team.architecture.as_str(), runs_like_advised_team(index))))
}

/// Returns the index of the team that the team at `index` is a twin of, or `index` itself if it is not a twin.
fn original(answer: &OptimalResult, index: usize) -> usize {
    match answer.teams[index].standing {
        TeamStanding::Twin(original_index) => original_index,
        _ => index,
    }
}

/// Returns true if a team misses the deadline (`Late`) or exceeds the budget (`Dear`).
fn misses_a_limit(standing: TeamStanding) -> bool {
    matches!(standing, TeamStanding::Late | TeamStanding::Dear)
}

/// Explains why nothing is advised. `what` is the noun for a candidate, such as `team`.
pub(super) fn why_no_advice(answer: &OptimalResult, what: &str) -> String {
    if teams_with(answer, misses_a_limit).is_empty() {
        return format!("no {what} completes 99 % of its runs");
    }

    let deadline = response_goal(answer).map_or("the deadline".to_owned(), |goal| format!("the goal of {goal}"));
    let limits = match (answer.question.deadline, answer.question.budget) {
        (Some(_), Some(_)) => format!("{deadline} and the budget"),
        (Some(_), None) => deadline,
        _ => "the budget".to_owned(),
    };

    let Some(runs) = runs_to_be_sure(answer) else { return format!("no {what} meets {limits}") };

    // Choosing among the teams takes a first stage of `FIRST` further replications, which must also fit under
    // `--max-reps`. The suggested maximum is twice the runs, which leaves room for that stage.
    let max_reps = answer.question.most;
    let exceeds_max_reps = runs + FIRST > max_reps;
    let max_reps_option = if exceeds_max_reps { format!(" --max-reps {}", 2 * runs) } else { String::new() };
    format!("too few runs to be sure that a {what} meets {limits}; try --reps {runs}{max_reps_option}")
}

/// Estimates how many replications would show that a team is within the limits, rounded up to a thousand.
///
/// Returns `None` if a team is already shown to be within the limits, or if the estimates of every team miss them.
pub fn runs_to_be_sure(answer: &OptimalResult) -> Option<u64> {
    if answer.best.is_some() {
        return None;
    }
    let candidates = teams_with(answer, misses_a_limit);
    let fewest_runs = candidates.into_iter().filter_map(|team| team.runs_needed(&answer.question)).reduce(f64::min)?;
    Some((fewest_runs / REPLICATION_STEP as f64).ceil() as u64 * REPLICATION_STEP)
}

/// Suggests larger teams if the best team is the largest tried, and the work could keep more agents busy.
fn larger_teams_hint(answer: &OptimalResult) -> Option<String> {
    let best = answer.best.and_then(|best| answer.team(best));
    // If no team is within the limits, the team that comes closest to the deadline stands in for the best.
    let team = best.or_else(|| closest_to_being_on_time(answer))?;
    let gain = gain_of_larger_teams(answer, best.is_some())?;

    let smallest = answer.teams.iter().map(|team| team.agents).min()?;
    let largest = answer.teams.iter().map(|team| team.agents).max()?;
    let is_largest_tried = team.agents == largest && smallest < largest;
    let is_at_graph_width = answer.width.is_some_and(|width| u64::from(team.agents) >= width);
    if !is_largest_tried || is_at_graph_width || has_levelled_off(answer, team) {
        return None;
    }

    let doubled = u64::from(largest) * 2;
    let suggested_agents = answer.width.map_or(doubled, |width| doubled.min(width));
    Some(format!("Larger teams may be {gain}; try --max-agents {suggested_agents}."))
}

/// Returns true if a team of at most half the size is about as fast, so that still larger teams promise nothing.
fn has_levelled_off(answer: &OptimalResult, team: &CandidateTeam) -> bool {
    let seconds = |team: &CandidateTeam| team.runs.figure(Objective::Time).map(|summary| summary.mean);
    let Some(own) = seconds(team) else { return false };
    let mut smaller = answer.teams.iter().filter(|other| 2 * other.agents <= team.agents).filter_map(seconds);
    smaller.any(|other| other <= (1.0 + AdviceGoal::default().time_tolerance) * own)
}

/// Completes the sentence "Larger teams may be ...". Returns `None` if the question gives no reason to try them.
fn gain_of_larger_teams(answer: &OptimalResult, has_best_team: bool) -> Option<&'static str> {
    if !has_best_team {
        return answer.question.deadline.is_some().then_some("fast enough");
    }
    let objective = answer.question.objective;
    if objective == Objective::Cost || answer.response_limit().is_some() {
        return None;
    }
    Some(if objective == Objective::CostWithTime { "better" } else { "faster" })
}

/// Returns the team that comes closest to being on time.
///
/// With a limit on the response time, this team has the smallest share of late tasks. With a deadline for the whole
/// job, it has the shortest time within which the required share of its runs finish.
pub(super) fn closest_to_being_on_time(answer: &OptimalResult) -> Option<&CandidateTeam> {
    if answer.response_limit().is_some() {
        let late_share = |team: &CandidateTeam| 1.0 - team.on_time.map_or(0.0, |share| share.estimate());
        return eligible_teams(answer).into_iter().min_by(|a, b| late_share(a).total_cmp(&late_share(b)));
    }
    let time_quantile = |team: &CandidateTeam| team.runs.quantile(Objective::Time, answer.question.on_time);
    eligible_teams(answer).into_iter().min_by(|a, b| time_quantile(a).total_cmp(&time_quantile(b)))
}

/// Returns a sentence on the team size after which the next agent is not worth its cost.
///
/// ```text
/// under self_claim, an added agent is no longer worthwhile after 4: it saves no time and costs $0.21 more per run
/// ```
fn marginal_agent(answer: &OptimalResult) -> Option<String> {
    let architecture = &answer.team(answer.best?)?.architecture;
    let last_step = answer.steps.last()?;
    Some(match stops(&answer.steps) {
        Some(stop) => describe_stop(answer, architecture, stop),
        None => describe_steady_gain(architecture, last_step, answer.has_prices),
    })
}

/// Says that every step in team size was worthwhile, and what the last step achieved.
fn describe_steady_gain(architecture: &str, last_step: &SizeStep, has_prices: bool) -> String {
    let added_agents = last_step.to - last_step.from;
    let no_remark = "";
    let effect = step_effect(last_step, no_remark, added_agents == 1, has_prices);
    let count = if added_agents == 1 { String::new() } else { format!("{added_agents} ") };
    format!(
        "under {architecture} each added agent is worthwhile up to {}, the largest team tried: \
         the last {count}{effect}",
        last_step.to
    )
}

/// Describes `stop`, a step in team size that is not worth its cost, and a later step that is, if there is one.
fn describe_stop(answer: &OptimalResult, architecture: &str, stop: &SizeStep) -> String {
    let adds_one = stop.to - stop.from == 1;
    let remark = why_not_worthwhile(stop, answer.question.pays);
    let effect = step_effect(stop, &remark, adds_one, answer.has_prices);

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
    let later_effect = step_effect(later, no_remark, is_singular, answer.has_prices);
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
fn step_effect(step: &SizeStep, remark: &str, is_singular: bool, has_prices: bool) -> String {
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
    let amount = cost(added_cost.abs(), has_prices);
    if added_cost.abs() < ROUNDING_ERROR {
        format!("{time_effect} and {costs} nothing more")
    } else if added_cost < 0.0 {
        format!("{time_effect} and {saves} {amount} per run")
    } else {
        format!("{time_effect} and {costs} {amount} more per run")
    }
}

/// Returns a line on the teams that meet the deadline; `None` without a deadline.
///
/// ```text
/// within 5m 00s in at least 90 % of runs: 1 of 8 teams, preassigned with 6 agents (97 % of runs)
/// ```
fn deadline_line(answer: &OptimalResult) -> Option<String> {
    let deadline = number::seconds(answer.question.deadline?);
    let needs_more_runs = runs_to_be_sure(answer).is_some();

    // A team is within the deadline only if the lower end of its interval reaches the required share.
    let is_on_time = |team: &CandidateTeam| team.on_time.is_some_and(|share| share.low >= answer.question.on_time);
    let teams = summarize_teams_within(answer, is_on_time, |team| describe_on_time(answer, team, needs_more_runs))
        .unwrap_or_else(|| describe_missed_deadline(answer, needs_more_runs));

    if let Some(goal) = response_goal(answer) {
        return Some(format!("at least {goal}: {teams}"));
    }
    let share = number::percent_of(answer.question.on_time);
    Some(format!("within {deadline} in at least {share} of runs: {teams}"))
}

/// Names a team with the share of its runs or tasks that are on time. If the search needs more runs to be sure that a
/// team is within the limits, the share's interval follows.
fn describe_on_time(answer: &OptimalResult, team: &CandidateTeam, needs_more_runs: bool) -> String {
    let unit = if answer.response_limit().is_some() { "tasks" } else { "runs" };
    let on_time = team.on_time.map_or(0.0, |share| share.estimate());
    let interval = match team.on_time {
        Some(share) if needs_more_runs => {
            format!(", 95 % interval {} to {}", number::percent_of(share.low), number::percent_of(share.high))
        }
        _ => String::new(),
    };
    format!("{} ({} of {unit}{interval})", name(team), number::percent_of(on_time))
}

/// Says that no team meets the deadline, and which team comes closest.
fn describe_missed_deadline(answer: &OptimalResult, needs_more_runs: bool) -> String {
    let opening = no_team(needs_more_runs);
    let Some(team) = closest_to_being_on_time(answer) else { return opening.to_owned() };

    let description = describe_on_time(answer, team, needs_more_runs);
    if answer.response_limit().is_some() {
        return format!("{opening}; closest is {description}");
    }
    let share = number::percent_of(answer.question.on_time);
    let time = number::seconds(team.runs.quantile(Objective::Time, answer.question.on_time));
    format!("{opening}; closest is {description}, {share} of whose runs take up to {time}")
}

fn mean_cost(team: &CandidateTeam) -> f64 {
    team.runs.figure(Objective::Cost).map_or(f64::INFINITY, |cost| cost.mean)
}

/// Returns a line on the teams that meet the budget; `None` without a budget.
fn budget_line(answer: &OptimalResult) -> Option<String> {
    let budget = cost(answer.question.budget?, answer.has_prices);
    let needs_more_runs = runs_to_be_sure(answer).is_some();

    let describe = |team: &CandidateTeam| {
        let cost_per_run = if needs_more_runs {
            measured(team, Objective::Cost, answer.has_prices)
        } else {
            cost(mean_cost(team), answer.has_prices)
        };
        format!("{} ({cost_per_run} per run)", name(team))
    };

    let sentence = summarize_teams_within(answer, |team| team.in_budget == Some(true), describe).unwrap_or_else(|| {
        let cheapest = eligible_teams(answer).into_iter().min_by(|a, b| mean_cost(a).total_cmp(&mean_cost(b)));
        match cheapest {
            Some(team) => format!("{}; closest is {}", no_team(needs_more_runs), describe(team)),
            None => no_team(needs_more_runs).to_owned(),
        }
    });
    Some(format!("within {budget} per run on average: {sentence}"))
}

fn no_team(needs_more_runs: bool) -> &'static str {
    if needs_more_runs { "no team for sure" } else { "no team" }
}

/// Returns the number of teams within a limit, with the smallest and the largest; `None` if there is no such team.
fn summarize_teams_within(
    answer: &OptimalResult,
    meets_limit: impl Fn(&CandidateTeam) -> bool,
    describe: impl Fn(&CandidateTeam) -> String,
) -> Option<String> {
    // A twin has the same runs as its original, so it is within the same limits.
    let inside: Vec<&CandidateTeam> = (0..answer.teams.len())
        .filter(|&index| {
            let original_team = &answer.teams[original(answer, index)];
            original_team.standing != TeamStanding::Incomplete && meets_limit(original_team)
        })
        .map(|index| &answer.teams[index])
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
pub fn name(team: &CandidateTeam) -> String {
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

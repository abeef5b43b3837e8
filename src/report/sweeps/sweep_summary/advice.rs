//! The headline of a large sweep: which team is best where, what it costs, and what the runs leave open.
//!
//! A kind of team is an architecture with its settings, at any size. A condition is one combination of values of the
//! axes that the user cannot choose. A team *wins* a condition if it is advised there, and the *standings* list the
//! teams by their wins. Fixed work and scaled work, which grows with the team, are separate parts of the summary.
//!
//! A sweep is *sampled* if its points cover only a part of their grid, as in a Latin hypercube.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::architecture::ArchitectureLabel;
use crate::experiment::advice::INDIFFERENCE;
use crate::experiment::result::axis_number;
use crate::experiment::summary::best_teams::{BestTeams, ConditionEffect, TeamRecord};
use crate::experiment::summary::costs::CheaperTeam;
use crate::experiment::summary::ranking::{TeamKind, is_close_second};
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::problem::alternatives;
use crate::problem::{one_line, plural};
use crate::report::listed;
use crate::report::render::number;
use crate::report::sweeps::sweep_summary::sentences::{cost_format, count, kind_name, metric_name, yardstick};
use crate::report::wording::outcome::{self, between};
use crate::report::wording::{conditions, streams, team_names};

/// The headline names at most this many runners-up, and at most this many axes besides the strongest axis.
const MOST_NAMED: usize = 3;
/// A list of kinds of team names at most this many: a leader and the runners-up.
const MOST_NAMED_KINDS: usize = MOST_NAMED + 1;
/// From this ratio of times on, a delay is worded as "2.5 times as long" instead of "150 % longer".
const MIN_RATIO_AS_FACTOR: f64 = 2.0;

/// Returns the advice, its cost, how often each team wins, the axis that matters most, and the best team for scaled
/// work. Last come a warning if more runs could change the advice, and the parameters of the advised architectures.
pub(crate) fn headline(summary: &SweepSummary) -> Vec<String> {
    let Some(main) = summary.parts.first() else { return vec!["The sweep has no finished point.".to_owned()] };
    let mut lines = Vec::new();

    let general_advice = advice_for_varying_winners(main);
    let has_varying_winners = general_advice.is_some();
    lines.extend(general_advice.or_else(|| leader_advice(summary, main)));
    if (main.best.has_prices || summary.states_tokens())
        && let Some(cost) = cost(main)
    {
        lines.push(match cheaper_team_sentence(main) {
            Some(cheaper) => format!("{cost} {cheaper}"),
            None => cost,
        });
    }
    if has_varying_winners {
        let first_rank = 0;
        lines.push(format!("By team: {}.", describe_wins(main, first_rank)));
    }

    lines.extend(effects(main, summary.is_sampled));
    if let Some(scaled_part) = summary.parts.get(1) {
        lines.extend(leader_advice(summary, scaled_part));
    }
    let has_marks = false;
    lines.extend(unsettled(summary, has_marks));
    lines.extend(describe_hidden_parameters(summary));
    lines.iter().map(|line| one_line(line).into_owned()).collect()
}

/// Returns the advice for a sweep in which the best kind of team depends on the conditions. For example: "Use 4 to 8
/// agents. Depending on the conditions, `self_claim` or `preassigned` is best."
///
/// The advice does not count the wins, because the counts vary with the seed.
fn advice_for_varying_winners(part: &WorkSummary) -> Option<String> {
    let best = &part.best;
    let leader = best.standings.first()?;
    let wins_everywhere = leader.wins >= best.advised.len();
    if !best.has_choice || wins_everywhere {
        return None;
    }

    let size_ranges = best.winners.iter().map(|winner| winner.agents);
    let fewest_agents = size_ranges.clone().map(|(fewest, _)| fewest).min()?;
    let most_agents = size_ranges.map(|(_, most)| most).max()?;
    let sizes = range_start(fewest_agents, most_agents) + &plural(most_agents, "agent");
    let mut sentences = vec![match size_trend(best) {
        Some(trend) => format!("{} {sizes}: {trend}.", opening_words(part)),
        None => format!("{} {sizes}.", opening_words(part)),
    }];

    // If some kind of team is good nearly everywhere, the best choice hardly depends on the conditions.
    let winners_sentence = winning_kinds_sentence(best)?;
    let has_kind_that_is_always_fast = !level_kinds(best).is_empty();
    if !has_kind_that_is_always_fast {
        sentences.push(winners_sentence);
    }

    let unadvised = best.conditions - best.advised.len();
    if unadvised > 0 {
        let requirement = streams::requirement(part.has_overloads);
        sentences.push(format!("No team {requirement} in {}.", plural(count(unadvised), "condition")));
    }
    Some(sentences.join(" "))
}

/// Returns the "4 to " of "4 to 8 agents", or an empty string if the range has a single size.
fn range_start(fewest_agents: u32, most_agents: u32) -> String {
    if fewest_agents < most_agents { format!("{fewest_agents} to ") } else { String::new() }
}

/// Returns a sentence that names the kinds of team that win most often, and the kinds that win sometimes.
fn winning_kinds_sentence(best: &BestTeams) -> Option<String> {
    let ranking = ranked_kinds(best);
    let (&(_, top_wins), rivals) = ranking.split_first()?;
    // A close rival could lead under another seed, so it counts as leading too.
    let close_rival_count = rivals.partition_point(|&(_, wins)| is_close_second(wins as f64, top_wins as f64));

    let kinds: Vec<TeamKind> = ranking.iter().map(|&(kind, _)| kind.clone()).collect();
    let (leading, behind) = kinds.split_at(1 + close_rival_count);

    let winner = if let [only] = leading {
        let wins_majority = 2 * top_wins > best.conditions;
        let verdict = if wins_majority { "is usually best" } else { "is best most often" };
        format!("{} {verdict}", team_names::kind_in_words(&kind_name(only)))
    } else {
        format!("Depending on the conditions, {} is best", any_of(leading))
    };
    if behind.is_empty() {
        return Some(format!("{winner}."));
    }
    Some(format!("{winner}; sometimes {} is.", any_of(behind)))
}

/// Returns the kinds of team that are *level*: about as fast as the fastest kind under nearly all conditions. The list
/// is empty unless these kinds together win most of the conditions that have advice.
pub(super) fn level_kinds(best: &BestTeams) -> Vec<&TeamKind> {
    // `paces` compares the speed of each kind with the speed of the fastest kind.
    let kinds: Vec<&TeamKind> = best.paces.iter().filter(|pace| pace.is_level).map(|pace| &pace.kind).collect();

    // A kind that is fast everywhere may still be passed over for its cost.
    let records = best.standings.iter().filter(|team| team.kinds.iter().any(|kind| kinds.contains(&kind)));
    let wins: usize = records.map(|team| team.wins).sum();
    let wins_majority = 2 * wins > best.advised.len();
    if wins_majority { kinds } else { Vec::new() }
}

/// Returns the kinds of team by the number of conditions under which they win or tie, the most first.
pub(super) fn ranked_kinds(best: &BestTeams) -> Vec<(&TeamKind, usize)> {
    let mut wins: BTreeMap<&TeamKind, usize> = BTreeMap::new();
    for team in &best.standings {
        for kind in &team.kinds {
            *wins.entry(kind).or_default() += team.wins;
        }
    }
    let mut ranked: Vec<_> = wins.into_iter().collect();
    ranked.sort_by_key(|(_, wins)| Reverse(*wins));
    ranked
}

/// Returns "fewer with ...", followed by the direction in which each numeric axis of the grid calls for fewer agents.
fn size_trend(best: &BestTeams) -> Option<String> {
    let mut directions = Vec::new();
    for axis in best.grid.columns.iter().chain(&best.grid.rows) {
        let is_numeric = axis.values.iter().all(|value| axis_number(value).is_some());
        if is_numeric && let Some(size_grows) = axis.size_grows {
            // If the advised size grows along the axis, the lower values call for fewer agents.
            let is_smaller_at_higher_values = !size_grows;
            directions.push(conditions::direction(&axis.name, is_smaller_at_higher_values));
        }
    }
    (!directions.is_empty()).then(|| format!("fewer with {}", directions.join(" or ")))
}

/// Returns the words that precede the advised team.
fn opening_words(part: &WorkSummary) -> &'static str {
    if part.is_scaled { "For the highest scaled speedup, where the work grows with the team, use" } else { "Use" }
}

/// Names the team with the most wins, or says that no team is advised. Returns `None` if the sweep offers no choice.
///
/// For example: "Use 4 to 8 agents: `self_claim` and `preassigned` tie in all 6 conditions."
fn leader_advice(summary: &SweepSummary, part: &WorkSummary) -> Option<String> {
    let best = &part.best;
    let Some(leader) = best.standings.first() else {
        let work = if part.is_scaled { " of scaled work" } else { "" };
        let requirement = streams::requirement(part.has_overloads);
        return Some(format!("No team {requirement}{work}, so none is advised."));
    };
    if !best.has_choice {
        return None;
    }

    let opening = opening_words(part);
    let team = describe_team(leader, summary.architectures.len() > 1);
    let has_one_kind = leader.kinds.len() == 1;
    if best.conditions == 1 && has_one_kind {
        return Some(format!("{opening} {team}."));
    }

    // If only the size is a choice, there is no kind of team that could be called best.
    let is_only_size = has_one_kind && summary.architectures.len() <= 1 && leader.kinds[0].settings.is_empty();
    if is_only_size && leader.wins == best.conditions {
        let trend = size_trend(best).map_or_default(|trend| format!(": {trend}"));
        return Some(format!("{opening} {team}{trend}."));
    }

    let verdict = if has_one_kind { "it is best".to_owned() } else { format!("{} tie", kind_names(&leader.kinds)) };
    let extent = match best.conditions {
        1 => String::new(),
        2 if leader.wins == 2 => " in both conditions".to_owned(),
        all if all == leader.wins => format!(" in all {} conditions", count(all)),
        all => {
            let rank_after_leader = 1;
            format!(
                " in {} of {} conditions; {}",
                count(leader.wins),
                count(all),
                describe_wins(part, rank_after_leader)
            )
        }
    };
    let advice = format!("{opening} {team}: {verdict}{extent}.");
    match size_trend(best) {
        Some(trend) => Some(format!("{advice} Use {trend}.")),
        None => Some(advice),
    }
}

/// Gives the range of sizes of a team. Unless several kinds tie, the architecture and the settings follow.
fn describe_team(team: &TeamRecord, names_architecture: bool) -> String {
    let (fewest_agents, most_agents) = team.agents;
    let start = range_start(fewest_agents, most_agents);
    let [kind] = &team.kinds[..] else { return start + &plural(most_agents, "agent") };

    let architecture = if names_architecture { kind.architecture.as_str() } else { "" };
    let mut parts = vec![start + &team_names::in_words(most_agents, architecture)];
    parts.extend(conditions::choices(&kind.settings));
    parts.join(", ")
}

/// Names the first few kinds, and counts the rest in a last entry.
fn first_names(kinds: &[TeamKind]) -> Vec<String> {
    let mut names: Vec<String> = kinds.iter().take(MOST_NAMED_KINDS).map(kind_name).collect();
    if kinds.len() > names.len() {
        names.push(format!("{} more", kinds.len() - names.len()));
    }
    names
}

/// Names kinds of team: `self_claim and preassigned`.
pub(super) fn kind_names(kinds: &[TeamKind]) -> String {
    let names = first_names(kinds);
    // The settings of a kind are separated by commas themselves.
    if kinds.iter().all(|kind| kind.settings.is_empty()) { listed(&names) } else { names.join(" and ") }
}

/// Names kinds of team as alternatives: `self_claim or preassigned`.
pub(super) fn any_of(kinds: &[TeamKind]) -> String {
    alternatives(&first_names(kinds))
}

/// Lists how often a few teams win, and accounts for the remaining conditions.
///
/// The list starts at the index `first_rank` of the standings. The caller has already reported the teams before it.
fn describe_wins(part: &WorkSummary, first_rank: usize) -> String {
    let best = &part.best;
    let end_rank = best.standings.len().min(first_rank + MOST_NAMED);
    let named = &best.standings[first_rank..end_rank];
    let reported_wins: usize = best.standings[..end_rank].iter().map(|team| team.wins).sum();
    let in_conditions = |wins: usize| format!("in {} of {}", count(wins), plural(count(best.conditions), "condition"));

    let mut parts = Vec::new();
    for team in named {
        let place = match &team.mostly_at {
            Some(setting) => format!(", mostly at {}", conditions::settings(std::slice::from_ref(setting))),
            None => String::new(),
        };
        let verb = if team.kinds.len() > 1 { "tie" } else { "is best" };
        parts.push(format!("{} {verb} {}{place}", kind_names(&team.kinds), in_conditions(team.wins)));
    }

    let other_wins = best.advised.len() - reported_wins;
    if other_wins > 0 {
        parts.push(format!("other teams are best {}", in_conditions(other_wins)));
    }
    let unadvised = best.conditions - best.advised.len();
    if unadvised > 0 {
        parts.push(format!("no team {} {}", streams::requirement(part.has_overloads), in_conditions(unadvised)));
    }
    parts.join("; ")
}

/// States the cost of the advised team: "The advised team costs $4.00 per run, 2.0 times as much as one agent."
fn cost(part: &WorkSummary) -> Option<String> {
    let best = &part.best;
    let comparison = match best.cost.as_ref()?.times_one_agent {
        Some((low, high)) if !part.is_scaled => compare_with_one_agent(low, high),
        _ => String::new(),
    };
    let subject = if best.is_overruled {
        "In the simulation, the advised team"
    } else if best.has_choice {
        "The advised team"
    } else {
        "The team"
    };
    Some(format!("{subject} {} per run{comparison}.", spending(part)?))
}

/// States the cost of the advised team in few words, for the line after the advice.
pub(super) fn cost_range(part: &WorkSummary, has_scaled_work_too: bool) -> Option<String> {
    let subject = if part.best.is_overruled { "A simulated run" } else { "A run" };
    let job = if has_scaled_work_too { " of the fixed job" } else { "" };
    Some(format!("{subject}{job} {}.", spending(part)?))
}

/// Returns `costs $0.70 to $1.59`, or `uses 19 k tokens`.
fn spending(part: &WorkSummary) -> Option<String> {
    let (verb, unit) = if part.best.has_prices { ("costs", "") } else { ("uses", " tokens") };
    let (lowest, highest) = part.best.cost.as_ref()?.range;
    Some(format!("{verb} {}{unit}", between(lowest, highest, cost_format(part))))
}

/// Returns a clause on a cost that is `low` to `high` times the cost of one agent.
fn compare_with_one_agent(low: f64, high: f64) -> String {
    match between(low, high, number::factor).as_str() {
        "1.0" => ", about the same as one agent".to_owned(),
        times => format!(", {times} times as much as one agent"),
    }
}

/// Returns a sentence on whether a much cheaper team than the advised one exists; `None` for scaled work.
fn cheaper_team_sentence(part: &WorkSummary) -> Option<String> {
    let best = &part.best;
    let cost = best.cost.as_ref()?;
    if part.is_scaled {
        return None;
    }
    let Some((condition_count, CheaperTeam { advised, team })) = &cost.cheaper else {
        // The sweep can rule out a cheaper team only if it compared several teams, including a single agent.
        let has_tried_alternatives = best.has_choice && cost.times_one_agent.is_some();
        return has_tried_alternatives.then(|| "No team is much cheaper.".to_owned());
    };

    let name = if team.agents > 1 {
        format!("{} with {}", plural(team.agents, "agent"), kind_name(&team.kind))
    } else {
        kind_name(&team.kind)
    };
    let time_ratio = team.time / advised.time;
    let loss = if time_ratio >= MIN_RATIO_AS_FACTOR {
        format!("{} times as long", number::factor(time_ratio))
    } else {
        format!("{:.0} % longer", 100.0 * (time_ratio - 1.0).max(0.0))
    };

    let scope = if *condition_count == best.conditions {
        String::new()
    } else {
        format!(" in {} of {} conditions", count(*condition_count), count(best.conditions))
    };
    let saving = 100.0 * (1.0 - team.cost / advised.cost);
    Some(format!("There is a much cheaper team{scope}; typically, {name} would save {saving:.0} % and take {loss}."))
}

/// States how much each axis of the conditions changes the main figure, the strongest axis first. For example: "The
/// latency matters most: going from 1s to 9s takes the time from 2m 10s to 8m 30s on average. Also: ..."
pub(super) fn effects(part: &WorkSummary, is_sampled: bool) -> Option<String> {
    let (strongest, others) = part.best.effects.split_first()?;
    // The main figure is the figure by which conditions are compared, such as the time.
    let (short_name, show) = yardstick(part);
    let name = metric_name(part, short_name);
    let is_of_best_team = part.best.has_choice && !is_sampled;
    let figure = if is_of_best_team { format!("the best team's {name}") } else { format!("the {name}") };
    if strongest.size() < INDIFFERENCE {
        return Some(describe_negligible_effects(&part.best.effects, &figure));
    }

    let axis = conditions::name(&strongest.name);
    // An axis can matter "most" only if there is another axis to compare it with.
    let is_clearly_strongest = others.first().is_some_and(|next| !is_close_second(next.size(), strongest.size()));
    let verb = if is_clearly_strongest { "matters most" } else { "matters" };
    let change = describe_change(strongest, &figure, show);
    let is_averaged = !others.is_empty() || is_sampled;
    let qualifier = if is_averaged { " on average" } else { "" };
    Some(format!("The {axis} {verb}: {change}{qualifier}.{}", lesser_effects_sentence(others, show)))
}

/// Returns a sentence such as "The latency and model each change the time by less than 2 %."
fn describe_negligible_effects(effects: &[ConditionEffect], figure: &str) -> String {
    let names: Vec<String> = effects.iter().map(|effect| conditions::name(&effect.name)).collect();
    let verb = if effects.len() == 1 { "changes" } else { "each change" };
    format!("The {} {verb} {figure} by less than {}.", listed(&names), number::percent(INDIFFERENCE))
}

/// Returns a clause such as "going from 1s to 9s takes the time from 2m 10s to 8m 30s".
fn describe_change(effect: &ConditionEffect, figure: &str, show: fn(f64) -> String) -> String {
    let ends = [&effect.from, &effect.to];
    let [axis_from, axis_to] = ends.map(|(value, _)| conditions::value(&effect.name, value));
    let [figure_from, figure_to] = ends.map(|(_, mean)| show(*mean));
    format!("going from {axis_from} to {axis_to} takes {figure} from {figure_from} to {figure_to}")
}

/// Returns " Also: ..." with the first few `effects`, or an empty string if there are none.
fn lesser_effects_sentence(effects: &[ConditionEffect], show: fn(f64) -> String) -> String {
    if effects.is_empty() {
        return String::new();
    }

    let mut entries: Vec<String> = effects.iter().take(MOST_NAMED).map(|effect| lesser_effect(effect, show)).collect();
    if effects.len() > MOST_NAMED {
        entries.push(format!("{} more", effects.len() - MOST_NAMED));
    }
    format!(" Also: {}.", listed(&entries))
}

/// Names an axis with the figure at each end of its range, in brackets.
fn lesser_effect(effect: &ConditionEffect, show: fn(f64) -> String) -> String {
    let name = conditions::name(&effect.name);
    let [from, to] = [&effect.from, &effect.to].map(|(_, mean)| show(*mean));
    if from == to { format!("{name} (no change)") } else { format!("{name} ({from} to {to})") }
}

/// Warns that more runs could change some of the advice, and names the option that adds runs. `has_marks` is true if a
/// table next to the sentence marks some of the affected choices.
pub(super) fn unsettled(summary: &SweepSummary, has_marks: bool) -> Option<String> {
    let parts = summary.parts.iter().map(|part| &part.best);
    let unsettled_count = parts.clone().flat_map(|best| &best.advised).filter(|advice| !advice.is_settled).count();
    if unsettled_count == 0 {
        return None;
    }
    if summary.is_sampled {
        return Some(outcome::UNSETTLED_BY_SAMPLING.to_owned());
    }

    let all: usize = parts.map(|best| best.conditions).sum();
    let choices = if all == 1 {
        "this choice".to_owned()
    } else {
        format!("{} of {} choices{}", count(unsettled_count), count(all), if has_marks { " (marked ?)" } else { "" })
    };
    Some(outcome::unsettled(&choices, summary.is_adaptive))
}

/// Gives the parameters that the short names of the advised architectures leave out.
fn describe_hidden_parameters(summary: &SweepSummary) -> Option<String> {
    let advised_kinds = summary.parts.first()?.best.standings.iter().flat_map(|team| &team.kinds);

    let mut sentences = Vec::new();
    for label in &summary.architectures {
        let ArchitectureLabel { name, parameters } = ArchitectureLabel::parse(label);
        let Some(parameters) = parameters else { continue };
        if !advised_kinds.clone().any(|kind| kind.architecture == name) {
            continue;
        }

        let claims_at_commit = name == "self_claim" && parameters.contains("claims: at_commit");
        let meaning = if claims_at_commit {
            "; a claim counts only when the reply arrives, so agents can duplicate work"
        } else {
            ""
        };
        sentences.push(format!("Here {name} runs with {parameters}{meaning}."));
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

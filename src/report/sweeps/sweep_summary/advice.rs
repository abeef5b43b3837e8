//! The headline of a large sweep: which team is best where, what it costs, and what the runs leave open.

use crate::experiment::summary::best_teams::{BestTeams, ConditionEffect, TeamRecord};
use crate::experiment::summary::costs::CheaperTeam;
use crate::experiment::summary::ranking::TeamKind;
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::problem::{one_line, plural};
use crate::report::listed;
use crate::report::render::number;
use crate::report::sweeps::sweep_summary::sentences::{cost_format, count, kind_name, yardstick};
use crate::report::wording::outcome::{self, between};
use crate::report::wording::team_names;

/// Smallest relative effect of a condition that is reported as one.
const NOTABLE_EFFECT: f64 = 0.02;
/// Most runners-up, and most lesser conditions, that the headline names.
const NAMED: usize = 3;

/// Returns the advice, its cost, the condition that matters most, and the best team for scaled work.
pub(crate) fn headline(summary: &SweepSummary) -> Vec<String> {
    let Some(main) = summary.parts.first() else { return vec!["The sweep has no finished point.".to_owned()] };
    let scaled = summary.parts.get(1).and_then(advice);
    let lines = [advice(main), cost(main), effects(main, summary.is_sampled), scaled, unsettled(summary)];
    lines.into_iter().flatten().chain(parameters(summary)).map(|line| one_line(&line).into_owned()).collect()
}

fn advice(part: &WorkSummary) -> Option<String> {
    let best = &part.best;
    let Some((first, others)) = best.standings.split_first() else {
        let work = if part.is_scaled { " of scaled work" } else { "" };
        return Some(format!("No team completes 99 % of its runs{work}, so none is advised."));
    };
    if !best.has_choice {
        return None;
    }
    let (least, most) = first.agents;
    let from = if least < most { format!("{least} to ") } else { String::new() };
    let (team, verdict) = match &first.kinds[..] {
        [kind] => {
            let settings = kind.settings.iter().fold(String::new(), |text, setting| text + ", " + setting);
            (team_names::in_words(most, &kind.architecture) + &settings, "best".to_owned())
        }
        kinds => (plural(most, "agent"), format!("{} tie", kind_names(kinds))),
    };
    let lead =
        if part.is_scaled { "For the highest scaled speedup, where the work grows with the team, use" } else { "Use" };
    let scope = match best.conditions {
        1 if first.kinds.len() == 1 => return Some(format!("{lead} {from}{team}.")),
        1 => String::new(),
        all if all == first.wins => format!(" under all {} conditions", count(all)),
        all => format!(" under {} of {} conditions{}", count(first.wins), count(all), rest(best, others)),
    };
    Some(format!("{lead} {from}{team}: {verdict}{scope}."))
}

/// Names kinds of team: `self_claim and preassigned`.
pub(super) fn kind_names(kinds: &[TeamKind]) -> String {
    let names: Vec<String> = kinds.iter().take(NAMED + 1).map(kind_name).collect();
    let more = (kinds.len() > names.len()).then(|| format!("{} more", kinds.len() - names.len()));
    let names: Vec<String> = names.into_iter().chain(more).collect();
    // The settings of a kind are separated by commas themselves.
    if kinds.iter().all(|kind| kind.settings.is_empty()) { listed(&names) } else { names.join(" and ") }
}

/// Accounts for the conditions under which the first team is not the best.
fn rest(best: &BestTeams, others: &[TeamRecord]) -> String {
    let named = &others[..others.len().min(NAMED)];
    let clause = |team: &TeamRecord| {
        let place = team.mostly_at.as_ref().map_or(String::new(), |setting| format!(", mostly at {setting}"));
        let verb = if team.kinds.len() > 1 { "tie" } else { "is best" };
        format!("{} {verb} under {}{place}", kind_names(&team.kinds), count(team.wins))
    };
    let unnamed = best.advised.len() - best.standings[..=named.len()].iter().map(|team| team.wins).sum::<usize>();
    let unreliable = best.conditions - best.advised.len();
    let parts = (named.iter().map(clause))
        .chain((unnamed > 0).then(|| format!("other teams are best under {}", count(unnamed))))
        .chain((unreliable > 0).then(|| format!("no team completes 99 % of its runs under {}", count(unreliable))));
    parts.fold(String::new(), |text, part| text + "; " + &part)
}

fn cost(part: &WorkSummary) -> Option<String> {
    let (best, show) = (&part.best, cost_format(part));
    let cost = best.cost.as_ref()?;
    let times = |value: f64| if value < 9.95 { format!("{value:.1}") } else { format!("{value:.0}") };
    let against = cost.times_one_agent.filter(|_| !part.is_scaled);
    let against = against.map_or(String::new(), |(low, high)| match between(low, high, times).as_str() {
        "1.0" => ", about the same as one agent".to_owned(),
        times => format!(", {times} times as much as one agent"),
    });
    let subject = if best.has_choice { "The advised team" } else { "The team" };
    let (verb, unit) = if best.has_prices { ("costs", "") } else { ("uses", " tokens") };
    let own = format!("{subject} {verb} {}{unit} per run{against}.", between(cost.range.0, cost.range.1, show));
    let Some((cases, CheaperTeam { advised, team })) = cost.cheaper.as_ref().filter(|_| !part.is_scaled) else {
        let is_known = best.has_choice && !part.is_scaled && cost.times_one_agent.is_some();
        return Some(if is_known { own + " No team is much cheaper." } else { own });
    };
    let name = if team.agents > 1 {
        format!("{} with {}", plural(team.agents, "agent"), kind_name(&team.kind))
    } else {
        kind_name(&team.kind)
    };
    let loss = match team.time / advised.time {
        ratio if ratio >= 2.0 => format!("{} times as long", times(ratio)),
        ratio => format!("{:.0} % longer", 100.0 * (ratio - 1.0).max(0.0)),
    };
    let scope = if *cases == best.conditions {
        String::new()
    } else {
        format!(" under {}", plural(count(*cases), "condition"))
    };
    let saving = 100.0 * (1.0 - team.cost / advised.cost);
    Some(format!(
        "{own} There is a much cheaper team{scope}; typically, {name} would save {saving:.0} % and take {loss}."
    ))
}

fn effects(part: &WorkSummary, is_sampled: bool) -> Option<String> {
    let (first, others) = part.best.effects.split_first()?;
    let (name, show) = yardstick(part);
    let figure =
        if part.best.has_choice && !is_sampled { format!("the best team's {name}") } else { format!("the {name}") };
    if first.size() < NOTABLE_EFFECT {
        let names: Vec<&str> = part.best.effects.iter().map(|effect| effect.name.as_str()).collect();
        let verb = if others.is_empty() { "changes" } else { "each change" };
        return Some(format!("{} {verb} {figure} by less than {}.", listed(&names), number::percent(NOTABLE_EFFECT)));
    }
    let ConditionEffect { from, to, .. } = first;
    let average = if others.is_empty() && !is_sampled { "" } else { " on average" };
    let matters = if others.is_empty() { "matters" } else { "matters most" };
    let change = format!("going from {} to {} takes {figure} from {} to {}", from.0, to.0, show(from.1), show(to.1));
    let lesser = |effect: &ConditionEffect| match (show(effect.from.1), show(effect.to.1)) {
        (from, to) if from == to => format!("{} (no change)", effect.name),
        (from, to) => format!("{} ({from} to {to})", effect.name),
    };
    let mut lesser: Vec<String> = others.iter().take(NAMED).map(lesser).collect();
    lesser.extend((others.len() > NAMED).then(|| format!("{} more", others.len() - NAMED)));
    let next = if lesser.is_empty() { String::new() } else { format!(" Also: {}.", listed(&lesser)) };
    Some(format!("{} {matters}: {change}{average}.{next}", first.name))
}

/// Counts the choices that the runs do not settle, and names the option that does.
fn unsettled(summary: &SweepSummary) -> Option<String> {
    let parts = || summary.parts.iter().map(|part| &part.best);
    let open = parts().flat_map(|best| &best.advised).filter(|advice| !advice.is_settled).count();
    let all: usize = parts().map(|best| best.conditions).sum();
    (open > 0).then(|| {
        if summary.is_sampled {
            return "Sampled teams ran under different conditions, so no choice is settled (?); use --design grid."
                .to_owned();
        }
        let share = if all == 1 {
            "this choice".to_owned()
        } else {
            format!("{} of {} choices (marked ?)", count(open), count(all))
        };
        outcome::unsettled(&share, summary.is_adaptive)
    })
}

/// Gives the parameters that the short names of the advised architectures leave out.
fn parameters(summary: &SweepSummary) -> Option<String> {
    let standings = || summary.parts.iter().take(1).flat_map(|part| &part.best.standings);
    let is_named = |name: &str| standings().flat_map(|team| &team.kinds).any(|kind| kind.architecture == name);
    let describe = |label: &String| {
        let (name, parameters) = label.strip_suffix(')')?.split_once(" (").filter(|(name, _)| is_named(name))?;
        let is_late = name == "self_claim" && parameters.contains("claims: at_commit");
        let meaning =
            if is_late { "; a claim counts only when the reply arrives, so agents can duplicate work" } else { "" };
        Some(format!("Here {name} runs with {parameters}{meaning}."))
    };
    Some(summary.architectures.iter().filter_map(describe).collect::<Vec<_>>().join(" "))
        .filter(|line| !line.is_empty())
}

//! The second line of a headline: what a change has done to the best team, or to the shape of a curve.

use crate::experiment::baseline::{BestTeam, RuleOutcome};
use crate::experiment::causes::StackSize;
use crate::problem::plural;
use crate::report::checks::scenario::LONGEST_PLACE;
use crate::report::listed;
use crate::report::sweeps::sweep_summary::stacks::gain_clause;
use crate::report::wording::advice::law_name;
use crate::report::wording::causes;

/// A team that reaches this share of Amdahl's speedup is limited by the serial work.
const NEAR_THE_LAW: f64 = 0.85;

/// The best teams of the conditions that have changed.
#[derive(Default)]
pub(crate) struct CurveChange {
    /// The one that has moved furthest comes first.
    pub(crate) teams: Vec<BestTeam>,
    /// Where the larger team of the first condition now loses its speedup, if the best team has moved.
    pub(crate) stack: Option<StackSize>,
}

impl CurveChange {
    pub(super) fn moved(&self) -> impl Iterator<Item = &BestTeam> {
        self.teams.iter().filter(|team| team.has_moved())
    }

    pub(super) fn headline(&self, rules: &[RuleOutcome]) -> Option<String> {
        if let Some(team) = self.moved().next() {
            let scope = match team.condition.len() {
                0 => String::new(),
                1..=LONGEST_PLACE => format!(" ({})", team.condition),
                _ => " of one condition".to_owned(),
            };
            let cause = self.stack.as_ref().and_then(main_limit).map(|limit| format!(": {limit}")).unwrap_or_default();
            return Some(format!("the best team{scope} went {}{cause}", movement(team)));
        }
        let best = match self.teams.as_slice() {
            [] => None,
            [team] if team.condition.is_empty() => {
                Some(format!("the best team still has {}", plural(team.now.agents, "agent")))
            }
            _ => Some("the best teams are the same".to_owned()),
        };
        let sentences: Vec<String> = best.into_iter().chain(shape(rules)).collect();
        (!sentences.is_empty()).then(|| sentences.join("; "))
    }

    /// Spells out the stack.
    pub(crate) fn losses(&self) -> Option<String> {
        let stack = self.stack.as_ref().filter(|stack| !stack.main_losses().is_empty())?;
        let parts: Vec<String> =
            stack.main_losses().iter().map(|(cause, part)| format!("{part:.1} to {}", causes::name(cause))).collect();
        let (team, speedup, law) = (plural(stack.agents, "agent"), stack.speedup, stack.law);
        let (relation, losses) = (if speedup > law { ", above" } else { " of" }, listed(&parts));
        let gain = gain_clause(stack).unwrap_or_default();
        Some(format!("with {team} the speedup is now {speedup:.1}{relation} Amdahl's {law:.1}, losing {losses}{gain}"))
    }

    /// Lists the conditions whose best team has moved, unless the headline says it all.
    pub(crate) fn details(&self) -> Vec<String> {
        if self.moved().count() == 1 && self.moved().all(|team| team.condition.len() <= LONGEST_PLACE) {
            return Vec::new();
        }
        self.moved().map(|team| format!("{} ({})", movement(team), team.condition)).collect()
    }
}

fn main_limit(stack: &StackSize) -> Option<String> {
    let StackSize { agents, law, speedup, .. } = *stack;
    if speedup >= NEAR_THE_LAW * law {
        return Some(format!("at {agents}, the speedup is now {speedup:.1}, and Amdahl's law allows {law:.1}"));
    }
    let (cause, _) = stack.lost.first().filter(|(cause, _)| !cause.is_other())?;
    Some(format!("at {agents}, the largest loss is now {}", causes::name(cause)))
}

/// Formats `from 12 agents to 8`.
fn movement(BestTeam { before, now, .. }: &BestTeam) -> String {
    let former = plural(before.agents, "agent");
    if before.architecture == now.architecture {
        format!("from {former} to {}", now.agents)
    } else {
        format!("from {former} ({}) to {} ({})", before.architecture, now.agents, now.architecture)
    }
}

fn shape(rules: &[RuleOutcome]) -> Option<String> {
    let changed: Vec<&RuleOutcome> = rules.iter().filter(|rule| rule.verdict.is_change()).collect();
    let curve = if changed.first()?.curve.is_empty() { "the curve" } else { "a curve" };
    Some(match changed.iter().find(|rule| rule.rule == "law") {
        Some(law) => format!("{curve} changed from {} to {}", law_name(&law.recorded), law_name(&law.now)),
        None => format!("{curve} changed its shape"),
    })
}

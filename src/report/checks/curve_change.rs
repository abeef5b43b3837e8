//! The second line of a headline: what a change has done to the best team, or to the shape of a curve.

use crate::experiment::baseline::{BestTeam, RuleOutcome};
use crate::problem::plural;
use crate::report::checks::scenario::LONGEST_PLACE;
use crate::report::wording::advice::law_name;

/// The best teams of the conditions that have changed.
#[derive(Default)]
pub(crate) struct CurveChange {
    /// The one that has moved furthest comes first.
    pub(crate) teams: Vec<BestTeam>,
    /// What now takes the most speedup from the first condition's former best team.
    pub(crate) cause: Option<String>,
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
            let cause = self.cause.as_ref().map(|cause| format!(": {cause}")).unwrap_or_default();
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

    /// Lists the conditions whose best team has moved, unless the headline says it all.
    pub(crate) fn details(&self) -> Vec<String> {
        if self.moved().count() == 1 && self.moved().all(|team| team.condition.len() <= LONGEST_PLACE) {
            return Vec::new();
        }
        self.moved().map(|team| format!("{} ({})", movement(team), team.condition)).collect()
    }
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

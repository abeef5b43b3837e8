//! Words the lines below a check's verdict: what a change has done to the best team, or to the shape of a curve.
//!
//! A *condition* is one combination of the sweep's other settings, under which teams compete.

use crate::experiment::baseline::RuleOutcome;
use crate::experiment::requests::Bottleneck;
use crate::prediction::answer::BestTeam;
use crate::problem::plural;
use crate::report::checks::scenario::LONGEST_CURVE_NAME;
use crate::report::recordings::workflow::name_slots;
use crate::report::wording::ranking;
use crate::report::wording::terms::Terms;

/// The best teams, in the baseline and now, under the conditions in which some point has changed.
#[derive(Default)]
pub(crate) struct CurveChange {
    /// One entry per changed condition. A best team has *moved* if it differs from the baseline's. The largest move
    /// comes first.
    pub(crate) teams: Vec<BestTeam>,
    /// True if the size of a team is the concurrency of a workflow.
    pub(crate) is_workflow: bool,
}

impl CurveChange {
    /// Returns the best teams that differ from the baseline's.
    pub(super) fn moved(&self) -> impl Iterator<Item = &BestTeam> {
        self.teams.iter().filter(|team| team.has_moved())
    }

    /// Returns a sentence such as `the best team went from 12 agents to 8`, or else says that the best team is
    /// unchanged and how the curve's shape has changed.
    pub(super) fn headline(&self, rules: &[RuleOutcome]) -> Option<String> {
        if let Some(team) = self.moved().next() {
            return Some(self.describe_move(team));
        }

        let mut sentences = Vec::new();
        match self.teams.as_slice() {
            [] => {}
            [BestTeam { condition, slots: Some((owner, [_, count])), .. }] if condition.is_empty() => {
                sentences.push(format!("the advice is still {}", name_limit(owner, *count)));
            }
            _ if self.advises_slots() => sentences.push("the advice is the same".to_owned()),
            [team] if team.condition.is_empty() && self.is_workflow => {
                sentences.push(format!("the best concurrency is still {}", team.now.agents));
            }
            [team] if team.condition.is_empty() => {
                sentences.push(format!("the best team still has {}", plural(team.now.agents, "agent")));
            }
            _ if self.is_workflow => sentences.push("the best concurrencies are the same".to_owned()),
            _ => sentences.push("the best teams are the same".to_owned()),
        }
        if let Some(shape_change) = describe_shape_change(rules) {
            sentences.push(shape_change);
        }
        if sentences.is_empty() { None } else { Some(sentences.join("; ")) }
    }

    /// Says how one best team has moved.
    fn describe_move(&self, team: &BestTeam) -> String {
        // Name the condition, unless its name is too long for a headline.
        let scope = match team.condition.len() {
            0 => String::new(),
            1..=LONGEST_CURVE_NAME => format!(" ({})", team.condition),
            _ => " of one condition".to_owned(),
        };
        format!("{}{scope} went {}", self.subject(), self.format_old_and_new(team))
    }

    /// Quotes the first cause that now holds back the curve of the team in the headline, if that team has moved.
    pub(super) fn bottleneck(&self) -> Option<String> {
        let mut ranking = self.moved().next()?.ranking.clone()?;
        // Two causes that hide each other are named together.
        ranking.causes.truncate(if ranking.together.is_some() { 2 } else { 1 });
        let clause = ranking::clause(&ranking, Terms { is_workflow: self.is_workflow, ..Terms::default() })?;
        Some(format!("on its new curve, {clause}"))
    }

    /// Lists the conditions whose best team has moved, unless the headline already names the only one.
    #[cfg(feature = "cli")]
    pub(crate) fn details(&self) -> Option<String> {
        let moved: Vec<&BestTeam> = self.moved().collect();
        if moved.is_empty() || matches!(moved[..], [only] if only.condition.len() <= LONGEST_CURVE_NAME) {
            return None;
        }
        let moves: Vec<String> =
            moved.iter().map(|team| format!("{} ({})", self.format_old_and_new(team), team.condition)).collect();
        Some(format!("{} went {}", self.subject(), crate::report::check::first_few(&moves)))
    }

    fn advises_slots(&self) -> bool {
        self.teams.iter().any(|team| team.slots.is_some())
    }

    fn subject(&self) -> &'static str {
        if self.advises_slots() {
            "the advice"
        } else if self.is_workflow {
            "the best concurrency"
        } else {
            "the best team"
        }
    }

    /// Formats `from 12 agents to 8`, or `from 5 workers to 8`.
    fn format_old_and_new(&self, BestTeam { before, now, choices, slots, .. }: &BestTeam) -> String {
        let [former, present] = match slots {
            Some((owner, [old, new])) if before.agents != now.agents => [(*old, before), (*new, now)]
                .map(|(count, point)| format!("{} at a concurrency of {}", name_limit(owner, count), point.agents)),
            Some((owner, [Some(old), Some(new)])) => [name_slots(owner, *old), new.to_string()],
            Some((owner, counts)) => counts.map(|count| name_limit(owner, count)),
            None if self.is_workflow => [before.agents.to_string(), now.agents.to_string()],
            None => [plural(before.agents, "agent"), now.agents.to_string()],
        };
        match choices {
            [old, new] if old != new => format!("from {former} ({old}) to {present} ({new})"),
            _ => format!("from {former} to {present}"),
        }
    }
}

fn name_limit(owner: &Bottleneck, slots: Option<u32>) -> String {
    slots.map_or_else(|| "no limit".to_owned(), |count| name_slots(owner, count))
}

/// Describes how the shape of a curve has changed, if it has.
fn describe_shape_change(rules: &[RuleOutcome]) -> Option<String> {
    let changed: Vec<&RuleOutcome> = rules.iter().filter(|rule| rule.verdict.is_change()).collect();
    let curve = if changed.first()?.curve.is_empty() { "the curve" } else { "a curve" };
    Some(match changed.iter().find(|rule| rule.rule == "law") {
        Some(law) => format!("{curve} changed: {}", law.reason),
        None => format!("{curve} changed its shape"),
    })
}

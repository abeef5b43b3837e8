//! Assumptions: the defaults on which an answer depends.
//!
//! The teams of the answer are simulated again with one default changed at a time. A default is reported as an
//! assumption if the change moves a figure such as the time or the cost.

mod comparison;
mod other_team;
mod spread;
mod study;
mod teams;

use std::cmp::Ordering;

use serde_json::{Value, json};

use crate::scenario::Node;

pub use other_team::ComparedTeams;
pub use spread::{DeadlineWithSpread, SpreadEffect, SpreadQuestion};
pub use teams::{StudiedTeams, fastest_of_largest, works_alone};

/// A change of at least this much is large. A change counts as small once its confidence interval rules that out.
const LARGE_CHANGE: f64 = 0.15;

/// A default that the scenario leaves unset, and that moves its answer.
#[derive(Clone, Debug)]
pub struct Assumption {
    key: String,
    text: String,
    other_value: String,
    /// The paths and values of the settings that were tried.
    settings: Vec<(String, Node)>,
    effects: Vec<AssumptionEffect>,
    other_team: Option<OtherTeam>,
    /// The same settings in their short form, as the words of a command. There are none if the command refuses them.
    arguments: Vec<String>,
    /// True if the default decides how architectures rank.
    decides_order: bool,
    /// True if the scenario says anything about tokens or prices.
    are_tokens_stated: bool,
}

/// The team to use if a default does not hold.
#[derive(Clone, Debug)]
pub struct OtherTeam {
    /// The index of its row.
    pub row: usize,
    pub agents: u32,
    pub size: OtherSize,
    /// Its settings that the advised team does not have, each as `name value`.
    pub settings: Vec<String>,
    /// Its mean time under the other value of the default.
    pub seconds: f64,
    /// The share of its tasks that then end up wrong, if that is notable and differs from the advised team's.
    pub wrong_share: Option<f64>,
}

/// What the size of an [`OtherTeam`] means. It is rough, because only the sizes of the table were tried.
#[derive(Clone, Copy, Debug)]
pub enum OtherSize {
    /// The sweep has only one size.
    Stated,
    About,
    /// It is the largest size in the table.
    AtLeast,
}

/// What another value of a default does to one figure of one team.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct AssumptionEffect {
    /// The size of the team.
    pub agents: u32,
    /// Its architecture.
    pub architecture: String,
    /// The name of its scenario, if several are compared.
    pub scenario: Option<String>,
    /// True if the size is the concurrency of a workflow.
    #[doc(hidden)]
    pub is_workflow: bool,
    /// The place of the team among the studied ones. The answer is mainly about team 0.
    #[doc(hidden)]
    pub team: usize,
    /// What sets the team apart from others of its size, each as `name value`.
    #[doc(hidden)]
    pub settings: Vec<String>,
    /// The figure that moves.
    pub figure: MovedFigure,
    /// Its mean under the default.
    pub before: f64,
    /// Its mean under the other value, on the same random numbers.
    pub after: f64,
    /// The number of runs behind each mean.
    pub runs: usize,
}

/// A figure that an assumption can move.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum MovedFigure {
    /// Seconds of the job; the response time of a stream, or the p95 of requests under load.
    Time,
    /// The cost of a run.
    Cost,
    /// Input and output tokens, if they have no price.
    Tokens,
    /// The share of runs, or of requests, that finish.
    Finished,
    /// The share of tasks that are right.
    Quality,
    /// The calls of a run that use up their retries.
    AbandonedCalls,
}

impl MovedFigure {
    /// Returns its name in JSON.
    pub fn name(self) -> &'static str {
        match self {
            MovedFigure::Time => "time_s",
            MovedFigure::Cost => "cost",
            MovedFigure::Tokens => "tokens",
            MovedFigure::Finished => "finished",
            MovedFigure::Quality => "quality",
            MovedFigure::AbandonedCalls => "retries_exhausted",
        }
    }

    /// Returns true if the figure is a share, whose change is measured in percentage points.
    #[doc(hidden)]
    pub fn is_share(self) -> bool {
        matches!(self, MovedFigure::Finished | MovedFigure::Quality)
    }
}

impl AssumptionEffect {
    /// Returns the change on a scale from 0 to 1, on which halving and doubling are equally large.
    fn size(&self) -> f64 {
        let scale = if self.figure.is_share() { 1.0 } else { self.before.max(self.after) };
        (self.after - self.before).abs() / scale
    }

    /// Returns the relative change of an amount, or the change of a share, without its sign.
    #[doc(hidden)]
    pub fn change(&self) -> f64 {
        let scale = if self.figure.is_share() { 1.0 } else { self.before };
        (self.after - self.before).abs() / scale
    }

    fn is_large(&self) -> bool {
        self.change() >= LARGE_CHANGE
    }

    /// Returns true if both effects are on the same team of the same scenario.
    #[doc(hidden)]
    pub fn has_team_of(&self, other: &AssumptionEffect) -> bool {
        self.team == other.team && self.scenario == other.scenario
    }

    /// Orders effects by their size, the largest first. Tokens without a price come last, as no advice rests on them.
    fn rank(&self, other: &AssumptionEffect) -> Ordering {
        let by_kind = (self.figure == MovedFigure::Tokens).cmp(&(other.figure == MovedFigure::Tokens));
        by_kind.then(other.size().total_cmp(&self.size()))
    }

    fn to_json(&self) -> Value {
        json!({
            "agents": self.agents,
            "architecture": self.architecture,
            "figure": self.figure.name(),
            "before": self.before,
            "after": self.after,
            "runs": self.runs,
            "scenario": self.scenario,
        })
    }
}

impl Assumption {
    /// Returns the key that replaces the default, as `--set` takes it.
    pub fn key(&self) -> &str {
        &self.key
    }

    /// Returns what is assumed, such as `a lead's assignment takes as long as a task`.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns the value that was tried instead.
    pub fn other_value(&self) -> &str {
        &self.other_value
    }

    /// Returns the figures that this value moves, the largest change first and unpriced tokens last. There is at least
    /// one.
    pub fn effects(&self) -> &[AssumptionEffect] {
        &self.effects
    }

    /// Returns true if the other value makes a large change to a figure on which advice can rest.
    #[doc(hidden)]
    pub fn has_large_effect(&self) -> bool {
        self.effects.iter().any(|effect| effect.figure != MovedFigure::Tokens && effect.is_large())
    }

    /// Returns the words that try the other value if they are added to the command; none if it would refuse them.
    #[doc(hidden)]
    pub fn arguments(&self) -> &[String] {
        &self.arguments
    }

    /// Returns the team of the table that would be advised under the other value, if that is clearly another one.
    #[doc(hidden)]
    pub fn other_team(&self) -> Option<&OtherTeam> {
        self.other_team.as_ref()
    }

    /// Returns true if the default decides how architectures rank.
    #[doc(hidden)]
    pub fn decides_order(&self) -> bool {
        self.decides_order
    }

    /// Returns true if the other value moves only tokens, and nobody stated any.
    #[doc(hidden)]
    pub fn moves_only_unstated_tokens(&self) -> bool {
        !self.are_tokens_stated && self.effects.iter().all(|effect| effect.figure == MovedFigure::Tokens)
    }

    /// Returns the effects that a report quotes: those on the first team that the value moves, which is usually the
    /// advised one. Unpriced tokens count only if nothing else moves. There is at least one.
    #[doc(hidden)]
    pub fn quoted_effects(&self) -> Vec<&AssumptionEffect> {
        let mut effects: Vec<&AssumptionEffect> = self.effects.iter().collect();
        if effects.iter().any(|effect| effect.figure != MovedFigure::Tokens) {
            effects.retain(|effect| effect.figure != MovedFigure::Tokens);
        }
        if let Some(first) = effects.iter().copied().min_by_key(|effect| effect.team) {
            effects.retain(|effect| effect.has_team_of(first));
        }
        effects
    }

    /// Returns an object with the keys `key`, `text`, `other_value`, `effects`, `set` and `other_team`.
    pub fn to_json(&self) -> Value {
        let effects: Value = self.effects.iter().map(AssumptionEffect::to_json).collect();
        // The command may refuse the settings, or take them only as an axis.
        let is_settable = !self.arguments.is_empty() && self.arguments.iter().step_by(2).all(|word| word == "--set");
        let settings = if is_settable { &self.settings[..] } else { &[] };
        let set: Value = settings.iter().map(|(path, value)| format!("{path}={value}")).collect();
        let other_team = self
            .other_team
            .as_ref()
            .map(|team| json!({ "row": team.row, "agents": team.agents, "time_s": team.seconds }));
        json!({
            "key": self.key, "text": self.text, "other_value": self.other_value, "effects": effects, "set": set,
            "other_team": other_team,
        })
    }
}

/// Joins the assumptions that have the same key, and puts the largest effects first. A default that decides how
/// architectures rank comes before all others.
fn ranked(all: Vec<Assumption>) -> Vec<Assumption> {
    let mut joined: Vec<Assumption> = Vec::new();
    for assumption in all {
        match joined.iter_mut().find(|known| known.key == assumption.key) {
            Some(known) => known.effects.extend(assumption.effects),
            None => joined.push(assumption),
        }
    }

    for assumption in &mut joined {
        assumption.effects.sort_by(AssumptionEffect::rank);
    }
    joined.sort_by(|one, other| {
        let by_kind = other.decides_order.cmp(&one.decides_order);
        by_kind.then(one.effects[0].rank(&other.effects[0]))
    });
    joined
}

//! One assumption in words: the setting to try instead, its rough effect, and the team on which that was measured.

use crate::experiment::assumptions::{Assumption, AssumptionEffect, MovedFigure};
use crate::problem::{listed, one_line, plural};
use crate::report::render::number;
use crate::report::render::shell::shell_words;
use crate::report::wording::conditions;

/// Effects rest on fewer runs than the table of a report, so they are rounded to this many percentage points.
const STEP: u32 = 5;
/// The share in percent from which an increase is given as a factor.
const WHOLE: u32 = 100;
/// A brief sentence lists the settings of its team only if there are at most this many.
const MOST_SETTINGS: usize = 2;

pub(super) struct AssumedRow<'a> {
    pub(super) assumption: &'a Assumption,
    /// Text to add to the command; `None` if the command would refuse it.
    pub(super) setting: Option<String>,
    /// Such as "20 % less time, 40 % lower cost".
    pub(super) effect: String,
    /// The effects that the row quotes.
    effects: Vec<&'a AssumptionEffect>,
    /// One of the effects, which identifies the team.
    pub(super) team: &'a AssumptionEffect,
    /// The largest change. It is 0 for tokens without a price.
    pub(super) weight: f64,
    is_brief: bool,
}

impl<'a> AssumedRow<'a> {
    /// If the other value spoils much of the work, a brief row (`is_brief`) leaves out the time and cost that this saves.
    pub(super) fn new(assumption: &'a Assumption, is_brief: bool) -> AssumedRow<'a> {
        let mut effects = assumption.quoted_effects();
        let spoils_work = effects
            .iter()
            .any(|effect| effect.figure.is_share() && effect.after < effect.before && exceeds_a_step(effect));
        if is_brief && spoils_work {
            effects.retain(|effect| effect.figure.is_share() || effect.after > effect.before);
        }
        effects.sort_by_key(|effect| (!effect.figure.is_share(), effect.figure != MovedFigure::Time));

        let words = assumption.arguments();
        let weighed = effects.iter().filter(|effect| effect.figure != MovedFigure::Tokens);
        AssumedRow {
            assumption,
            setting: (!words.is_empty()).then(|| shell_words(words)),
            effect: effects.iter().map(|effect| describe(effect)).collect::<Vec<_>>().join(", "),
            team: effects[0],
            weight: weighed.map(|effect| effect.change()).fold(0.0, f64::max),
            effects,
            is_brief,
        }
    }

    /// Returns "Task times never vary. Otherwise, 8 agents take about 20 % more time."
    pub(super) fn sentence(&self) -> String {
        // Without the conditions of the team, the sentence says only what can happen.
        let omits_conditions = self.is_brief && !self.team.is_workflow && self.team.settings.len() > MOST_SETTINGS;
        let (subject, ending) = if omits_conditions {
            (format!("{} with {} can", self.team_size(), one_line(&self.team.architecture)), "")
        } else if self.team.is_workflow || self.team.agents == 1 {
            (self.team_name(), "s")
        } else {
            (self.team_name(), "")
        };

        let mut predicates = Vec::new();
        for effect in &self.effects {
            let (verb, amount) = verb_and_amount(effect);
            let is_rough = predicates.is_empty() && !omits_conditions && !loses_no_calls(effect);
            let about = if is_rough { "about " } else { "" };
            predicates.push(format!("{verb}{ending} {about}{amount}"));
        }

        let assumed = conditions::capitalised(self.assumption.text());
        format!("{assumed}. Otherwise, {subject} {}.", listed(&predicates))
    }

    /// Returns the footnotes on the settings of some rows.
    pub(super) fn explain_settings(rows: &[AssumedRow<'_>]) -> Vec<String> {
        let mut notes: Vec<String> = rows.iter().filter_map(AssumedRow::explain_setting).map(str::to_owned).collect();
        notes.sort_unstable();
        notes.dedup();
        notes
    }

    /// Explains a setting whose name does not show how it relates to the assumption.
    fn explain_setting(&self) -> Option<&'static str> {
        match self.assumption.key().rsplit('.').next()? {
            "idle" => Some("latency.idle is the time of a call that works on no task."),
            "run_by" => Some("run_by=harness lets ordinary code assign the tasks, without model calls."),
            "claims" => Some("claims=at_commit means that agents learn who got a task only after working on it."),
            _ => None,
        }
    }

    pub(super) fn has_team_of(&self, other: &AssumedRow<'_>) -> bool {
        self.team.has_team_of(other.team)
    }

    pub(super) fn team_size(&self) -> String {
        let size = self.team.agents;
        if self.team.is_workflow { format!("concurrency {size}") } else { plural(size, "agent") }
    }

    /// Returns what else identifies the team: "with `self_claim` and 5 % errors", or "in" and the name of its scenario.
    pub(super) fn team_details(&self) -> Option<String> {
        if let Some(scenario) = &self.team.scenario {
            return Some(format!("in {}", one_line(scenario)));
        }
        let settings = &self.team.settings;
        (!settings.is_empty()).then(|| format!("with {}", one_line(&conditions::phrase(settings))))
    }

    pub(super) fn team_name(&self) -> String {
        match self.team_details() {
            Some(details) => format!("{} {details}", self.team_size()),
            None => self.team_size(),
        }
    }
}

fn describe(effect: &AssumptionEffect) -> String {
    match effect.figure {
        MovedFigure::Time => describe_amount(effect, ["less time", "more time", "as long"]),
        MovedFigure::Cost => describe_amount(effect, ["lower cost", "higher cost", "the cost"]),
        MovedFigure::Tokens => describe_amount(effect, ["fewer tokens", "more tokens", "the tokens"]),
        MovedFigure::Finished if effect.is_workflow => describe_share(effect, "of the requests fail"),
        MovedFigure::Finished => describe_share(effect, "of the runs fail"),
        MovedFigure::AbandonedCalls if loses_no_calls(effect) => "no lost calls".to_owned(),
        MovedFigure::AbandonedCalls => {
            describe_amount(effect, ["fewer lost calls", "more lost calls", "the lost calls"])
        }
        _ => describe_share(effect, "of the tasks end up wrong"),
    }
}

/// Words an effect as something that a team does, such as "take" and "20 % less time".
fn verb_and_amount(effect: &AssumptionEffect) -> (&'static str, String) {
    match effect.figure {
        MovedFigure::Time => ("take", describe(effect)),
        MovedFigure::Cost => ("cost", describe_amount(effect, ["less", "more", "as much"])),
        MovedFigure::Tokens => ("use", describe(effect)),
        MovedFigure::Finished if effect.is_workflow => ("fail", describe_share(effect, "of the requests")),
        MovedFigure::Finished => ("fail", describe_share(effect, "of the runs")),
        MovedFigure::AbandonedCalls if loses_no_calls(effect) => ("lose", "no calls".to_owned()),
        MovedFigure::AbandonedCalls => {
            ("lose", describe_amount(effect, ["fewer calls", "more calls", "as many calls"]))
        }
        _ => ("get", describe_share(effect, "of the tasks wrong")),
    }
}

fn loses_no_calls(effect: &AssumptionEffect) -> bool {
    effect.figure == MovedFigure::AbandonedCalls && effect.after <= 0.0
}

/// Words a relative change, given the words that follow a decrease, an increase and a factor.
fn describe_amount(effect: &AssumptionEffect, [less, more, times]: [&str; 3]) -> String {
    let percent = rounded_percent(effect.change());
    if effect.after < effect.before {
        format!("{} % {less}", percent.min(WHOLE - STEP))
    } else if percent < WHOLE {
        format!("{percent} % {more}")
    } else {
        format!("{} times {times}", number::factor(effect.after / effect.before))
    }
}

/// Words the change in a share of successes by the share of `failures`.
fn describe_share(effect: &AssumptionEffect, failures: &str) -> String {
    let [before, after] = [effect.before, effect.after].map(|successes| {
        // Rounding to whole steps would hide a small change.
        if exceeds_a_step(effect) {
            format!("{} %", rounded_percent(1.0 - successes))
        } else {
            number::percent(1.0 - successes)
        }
    });
    if effect.before < 1.0 { format!("{after} {failures} instead of {before}") } else { format!("{after} {failures}") }
}

fn exceeds_a_step(effect: &AssumptionEffect) -> bool {
    rounded_percent(effect.change()) > STEP
}

fn rounded_percent(share: f64) -> u32 {
    let steps = (share * f64::from(WHOLE / STEP)).round() as u32;
    steps.saturating_mul(STEP)
}

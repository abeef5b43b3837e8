//! Describes the default values that have a notable effect on an answer.
//!
//! An *assumption* is a key that the scenario leaves at its default. Its *effects* say how the figures of a team change
//! when the key is set to another value.

use serde_json::Value;

use crate::experiment::assumptions::{Assumption, AssumptionEffect, MovedFigure};
use crate::problem::listed;
use crate::problem::{Note, one_line, plural};
use crate::report::document::{Detail, Document, Report};
use crate::report::render::number;
use crate::report::wording::conditions::capitalised;

/// A screen describes at most this many assumptions.
const MOST_NAMED: usize = 3;
/// At most this many further assumptions are mentioned by their keys alone.
const MOST_BARE_KEYS: usize = 3;
pub(crate) const LABEL: &str = "Assumed:";
/// The heading of a page's section on assumptions.
pub(crate) const HEADING: &str = "What was assumed";

/// Adds the assumptions to a report that is not an `Answer`.
pub(crate) struct WithAssumptions<'a> {
    pub(crate) report: &'a dyn Report,
    /// `None` if the defaults were not studied.
    pub(crate) assumptions: Option<&'a [Assumption]>,
}

impl Report for WithAssumptions<'_> {
    fn document(&self, detail: Detail) -> Document {
        let mut document = self.report.document(detail);
        add(&mut document, self.assumptions.unwrap_or_default(), detail);
        document
    }

    fn json(&self) -> Value {
        let mut document = self.report.json();
        document["assumed"] = to_json(self.assumptions);
        document
    }

    fn csv(&self) -> String {
        self.report.csv()
    }
}

/// Returns the value of the key `assumed`, which is null if the defaults were not studied.
pub(crate) fn to_json(assumptions: Option<&[Assumption]>) -> Value {
    assumptions.map_or(Value::Null, |all| all.iter().map(Assumption::to_json).collect())
}

/// Names the largest assumptions with their keys.
pub(crate) fn assumed_line(assumptions: &[Assumption]) -> Option<String> {
    if assumptions.is_empty() {
        return None;
    }

    let named = largest_with_keys(assumptions);
    Some(format!("{LABEL} {}.{}", named.join("; "), hint_with_keys(assumptions)))
}

/// Points to the assumptions that a screen does not describe, and gives the keys of those that have a large effect.
fn hint_with_keys(assumptions: &[Assumption]) -> String {
    let others = assumptions.get(MOST_NAMED..).unwrap_or_default();
    let large = others.iter().filter(|assumption| assumption.has_large_effect());
    let keys: Vec<String> =
        large.take(MOST_BARE_KEYS).map(|assumption| one_line(assumption.key()).to_string()).collect();

    if keys.is_empty() {
        hint_on_others(assumptions)
    } else if keys.len() == others.len() {
        format!(" -v also lists {}.", listed(&keys))
    } else {
        format!(" -v lists {} more, including {}.", others.len(), listed(&keys))
    }
}

/// Returns " -v lists 2 more.", or an empty string if a screen names all assumptions.
fn hint_on_others(assumptions: &[Assumption]) -> String {
    match assumptions.len().saturating_sub(MOST_NAMED) {
        0 => String::new(),
        count => format!(" -v lists {count} more."),
    }
}

/// Lists the largest assumptions. Each one that decides the order of architectures gets the time under its other value.
fn add_with_times(document: &mut Document, assumptions: &[Assumption]) {
    document.end_section().line(LABEL);
    for (index, assumption) in assumptions.iter().take(MOST_NAMED).enumerate() {
        let more = if index + 1 == MOST_NAMED { hint_on_others(assumptions) } else { String::new() };
        document.bullet(&format!("{}.{more}", capitalised(&with_key(assumption))));

        if let Some((supposition, effect)) = assumption.effect_on_order() {
            let architecture = one_line(&effect.architecture);
            let time = number::seconds(effect.after);
            let team = plural(effect.agents, "agent");
            document.line(format!("  If {supposition}, {architecture} would take about {time} with {team}."));
        }
    }
}

/// Names all assumptions with their effects, one line each, for a format that has no place for them.
pub(crate) fn assumed_notes(assumptions: &[Assumption]) -> Vec<Note> {
    let lines = with_effects(assumptions).into_iter();
    lines.map(|line| Note::new("assumed", format!("{LABEL} {line}"))).collect()
}

/// Ends a document with the largest assumptions, or appends them to the list of assumptions that the document already
/// has. With more room than a screen, all assumptions are listed with their effects.
pub(crate) fn add(document: &mut Document, assumptions: &[Assumption], detail: Detail) {
    if assumptions.is_empty() {
        return;
    }

    let items = if detail.is_screen() { largest_with_keys(assumptions) } else { with_effects(assumptions) };
    if let Some(list) = document.list_mut(LABEL) {
        let hidden = assumptions.len() - items.len();
        list.extend(items);
        if hidden > 0 {
            list.push(format!("and {}", plural(hidden, "more default")));
        }
    } else if detail.is_screen() && assumptions[0].effect_on_order().is_some() {
        add_with_times(document, assumptions);
    } else if detail.is_screen() {
        document.end_section().paragraphs(assumed_line(assumptions));
    } else {
        document.end_section().list(LABEL, &items);
    }
}

/// Adds the assumptions to the list that a page already has, or else as a section.
pub(crate) fn add_to_page(page: &mut Document, assumptions: &[Assumption]) {
    if let Some(list) = page.list_mut(LABEL) {
        list.extend(with_effects(assumptions));
    } else if !assumptions.is_empty() {
        page.heading(HEADING).list("", &with_effects(assumptions));
    }
}

fn largest_with_keys(assumptions: &[Assumption]) -> Vec<String> {
    assumptions.iter().take(MOST_NAMED).map(with_key).collect()
}

/// Describes an assumption, followed in brackets by its key and the scenarios that it affects.
fn with_key(assumption: &Assumption) -> String {
    let mut scenarios: Vec<&str> = Vec::new();
    for name in assumption.effects().iter().filter_map(|effect| effect.scenario.as_deref()) {
        if !scenarios.contains(&name) {
            scenarios.push(name);
        }
    }

    let place = if scenarios.is_empty() { String::new() } else { format!(" in {}", scenarios.join(" and ")) };
    format!("{} ({}{})", assumption.text(), one_line(assumption.key()), one_line(&place))
}

pub(crate) fn with_effects(assumptions: &[Assumption]) -> Vec<String> {
    assumptions.iter().filter_map(with_effect).collect()
}

/// Describes an assumption and its largest effect: "... Set to 0, it lowers the time by about 20 % (1 agent)."
///
/// Every other figure of the same team that changes is listed too, because a reader would take an omitted figure to be
/// unchanged. A value that saves time by skipping work would then look like a remedy.
fn with_effect(assumption: &Assumption) -> Option<String> {
    let (largest, others) = assumption.effects().split_first()?;
    let mut shown = vec![largest];
    for effect in others.iter().filter(|effect| is_same_team(effect, largest)) {
        if shown.iter().all(|known| known.figure != effect.figure) {
            shown.push(effect);
        }
    }

    let changes: Vec<String> = shown.into_iter().map(describe_change).collect();
    if changes.is_empty() {
        return None;
    }

    let all_changes = listed(&changes);
    let value = assumption.other_value();
    Some(format!("{}. Set to {value}, it {all_changes} ({}).", with_key(assumption), team_name(largest)))
}

fn is_same_team(one: &AssumptionEffect, other: &AssumptionEffect) -> bool {
    one.agents == other.agents && one.architecture == other.architecture && one.scenario == other.scenario
}

/// Describes an effect as a relative change. The absolute figures come from fewer runs than the table of the report,
/// and would not match that table.
fn describe_change(effect: &AssumptionEffect) -> String {
    let (figure, change) = match effect.figure {
        MovedFigure::Time => ("time", relative_change(effect)),
        MovedFigure::Cost => ("cost", relative_change(effect)),
        MovedFigure::Tokens => ("tokens", relative_change(effect)),
        MovedFigure::Finished => ("share that finishes", change_in_points(effect)),
        _ => ("quality", change_in_points(effect)),
    };
    let verb = if effect.after > effect.before { "raises" } else { "lowers" };
    format!("{verb} the {figure} {change}")
}

fn team_name(effect: &AssumptionEffect) -> String {
    let size = effect.agents;
    if effect.is_workflow {
        format!("concurrency {size}")
    } else if size == 1 {
        plural(1, "agent")
    } else {
        format!("{}, {}", plural(size, "agent"), one_line(&effect.architecture))
    }
}

/// Returns "by about 20 %", or "about 2.5 times" for a large increase. From a rounded 10 up, there is no decimal.
fn relative_change(effect: &AssumptionEffect) -> String {
    let factor = effect.after / effect.before;
    if factor >= 2.0 {
        format!("about {} times", number::factor(factor))
    } else {
        format!("by about {}", number::whole_percent((factor - 1.0).abs()))
    }
}

fn change_in_points(effect: &AssumptionEffect) -> String {
    format!("by about {:.0} points", 100.0 * (effect.after - effect.before).abs())
}

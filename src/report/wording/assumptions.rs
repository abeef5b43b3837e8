//! The defaults that moved an answer, in words.

use crate::experiment::assumptions::{Assumption, AssumptionEffect, MovedFigure};
use crate::problem::{one_line, plural};
use crate::report::document::notes::list_section;
use crate::report::document::{Detail, Document};
use crate::report::render::html::append_section;
use crate::report::render::number;

/// The most assumptions on a screen.
const MOST_NAMED: usize = 3;

/// Names the largest assumptions with their keys.
pub(crate) fn assumed_line(assumptions: &[Assumption]) -> Option<String> {
    if assumptions.is_empty() {
        return None;
    }

    let named: Vec<String> = assumptions.iter().take(MOST_NAMED).map(with_key).collect();
    let more = match assumptions.len() - named.len() {
        0 => String::new(),
        count => format!(" -v lists {count} more."),
    };
    Some(format!("Assumed: {}.{more}", named.join("; ")))
}

/// Ends a document with the largest assumptions. With more room than a screen, it lists all with their effects.
pub(crate) fn add(document: &mut Document, assumptions: &[Assumption], detail: Detail) {
    if assumptions.is_empty() {
        return;
    }

    document.end_section();
    if detail.is_screen() {
        document.paragraphs(assumed_line(assumptions));
    } else {
        document.list("Assumed:", &with_effects(assumptions));
    }
}

pub(crate) fn add_to_page(page: &mut String, assumptions: &[Assumption]) {
    if !assumptions.is_empty() {
        append_section(page, &list_section("Assumed", &with_effects(assumptions)));
    }
}

fn with_key(assumption: &Assumption) -> String {
    format!("{} ({})", assumption.text(), one_line(assumption.key()))
}

fn with_effects(assumptions: &[Assumption]) -> Vec<String> {
    let line = |assumption: &Assumption| {
        let largest = assumption.effects().first().map(effect).unwrap_or_default();
        format!("{}. Set to {}, it {largest}.", with_key(assumption), assumption.other_value())
    };
    assumptions.iter().map(line).collect()
}

/// Words an effect as a ratio, because its means come from fewer runs than the table's and would not match them.
fn effect(effect: &AssumptionEffect) -> String {
    let (figure, change) = match effect.figure {
        MovedFigure::Time => ("time", ratio(effect)),
        MovedFigure::Cost => ("cost", ratio(effect)),
        MovedFigure::Tokens => ("tokens", ratio(effect)),
        MovedFigure::Finished => ("share that finishes", points(effect)),
        _ => ("quality", points(effect)),
    };
    let verb = if effect.after > effect.before { "raises" } else { "lowers" };
    let team = match effect.agents {
        1 => plural(1, "agent"),
        agents => format!("{}, {}", plural(agents, "agent"), one_line(&effect.architecture)),
    };
    format!("{verb} the {figure} {change} ({team})")
}

fn ratio(effect: &AssumptionEffect) -> String {
    let factor = effect.after / effect.before;
    if factor >= 9.95 {
        format!("about {factor:.0} times")
    } else if factor >= 2.0 {
        format!("about {factor:.1} times")
    } else {
        format!("by about {}", number::whole_percent((factor - 1.0).abs()))
    }
}

fn points(effect: &AssumptionEffect) -> String {
    format!("by about {:.0} points", 100.0 * (effect.after - effect.before).abs())
}

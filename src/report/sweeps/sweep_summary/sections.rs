//! The sections on the summary of a sweep, which follow its screen under `-v`, in Markdown and on a page.

use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::report::document::{Detail, Document, Section, TableFit};
use crate::report::listed;
use crate::report::sweeps::sweep_summary::conclusion::why_laws_are_untested;
use crate::report::sweeps::sweep_summary::condition_panels::by_condition;
use crate::report::sweeps::sweep_summary::pictures::advice_maps;
use crate::report::sweeps::sweep_summary::sentences::count;
use crate::report::sweeps::sweep_summary::tables::{held, tie_key};
use crate::report::sweeps::sweep_summary::{advice_table, curve_table};

/// Returns the sections. For a large sweep, a page unfolds only the advice.
pub(crate) fn sections(summary: &SweepSummary, detail: Detail) -> Vec<Section> {
    let is_folded = summary.needs_overview;
    let mut sections = Vec::new();
    if detail.is_page() {
        if summary.needs_overview {
            sections.push(Section::open("Which team?", advice(summary)));
        }
        let panels = by_condition(summary).map(|figure| figure.to_html()).unwrap_or_default();
        sections.push(Section {
            heading: "Where does the speedup peak?",
            body: Document::from_markup(panels),
            is_folded,
        });
    }
    sections.push(Section { heading: "Do the laws predict it?", body: laws(summary, detail), is_folded });
    sections
}

/// Returns the maps and the table of the advised teams, for each kind of work.
fn advice(summary: &SweepSummary) -> Document {
    let mut body = Document::default();
    for part in &summary.parts {
        if summary.parts.len() > 1 {
            body.subheading(if part.is_scaled { "Scaled work" } else { "Fixed work" });
        }

        let maps = advice_maps(part);
        if !maps.is_empty() {
            body.markup(maps).line(format!("The maps show the advice{}{}.", held(summary, part), tie_key(part)));
        }
        body.folded(&advice_by_condition(part));
    }
    body
}

fn advice_by_condition(part: &WorkSummary) -> Document {
    let best = &part.best;
    let shown = best.listed.len();
    let omission =
        if shown < best.advised.len() { format!(" (the first {} combinations)", count(shown)) } else { String::new() };

    let mut body = Document::titled(format!("The advice by {}{omission}", listed(&best.listed_by)));
    if let Some(table) = advice_table::table(part) {
        body.table(table, TableFit::Whole);
    }
    body
}

/// Returns the reason why the laws were not tested, if there is one. A page also lists the verdict on every curve.
fn laws(summary: &SweepSummary, detail: Detail) -> Document {
    let mut body = Document::default();
    body.paragraphs(why_laws_are_untested(summary));
    if detail.is_page() {
        body.folded(&curve_table::for_page(summary));
    }
    body
}

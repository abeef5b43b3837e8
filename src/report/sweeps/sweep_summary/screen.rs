//! The summary of a large sweep as a document. Its default screen has the advice, its cost, the job, one grid, and a
//! paragraph for each law.

use crate::experiment::summary::SweepSummary;
use crate::report::document::{Detail, Document, TableFit};
use crate::report::sweeps::sweep_summary::advice::{cost, effects, organisation, unsettled};
use crate::report::sweeps::sweep_summary::conclusion::law_lines;
use crate::report::sweeps::sweep_summary::law_story::{has_story, job_line, law_paragraphs, untested_laws};
use crate::report::sweeps::sweep_summary::stacks::missing_stack;
use crate::report::sweeps::sweep_summary::tables::{CaptionedTable, grid_table, law_tables, sized_grid};
use crate::report::wording::grounds;

/// Most lines of a screen that tells the laws, and most words before its footer.
pub(in crate::report) const LAW_SCREEN: (usize, usize) = (24, 264);
/// The most rows and columns of the grid, and the most sentences on the limits of the advice, from the fullest screen to
/// the shortest.
const LAYOUTS: [(usize, usize); 7] = [(8, 2), (8, 1), (8, 0), (5, 1), (4, 0), (3, 0), (2, 0)];

/// Returns the fullest screen that fits. It starts with the first line of `headline`, and ends with `notes` and `footer`.
/// With more room than a screen, the result is the whole summary.
pub(crate) fn screen(
    summary: &SweepSummary,
    headline: &[String],
    notes: &[String],
    footer: &str,
    detail: Detail,
) -> Document {
    let width = detail.width;
    if !detail.is_screen() || width == usize::MAX {
        let mut document = whole(summary, headline, detail);
        document.paragraphs(notes).footer(footer);
        return document;
    }
    let held = summary.parts.first().map_or(&[][..], |part| &part.best.grid.held);
    let laws = law_paragraphs(summary, held);
    let mut document = Document::default();
    for (most, caveats) in LAYOUTS {
        document = Document::default();
        document.wrapped_headline(opening(summary, headline)).gap();
        let mut has_marks = false;
        if let Some(grid) = sized_grid(summary, width, Some(most)) {
            has_marks = grid.table.rows().iter().flatten().any(|cell| cell.shown.contains('?'));
            document.captioned_table(&grid.caption, grid.table, TableFit::Wrap);
        }
        document.paragraphs(limits(summary, caveats)).paragraphs(unsettled(summary, has_marks));
        document.paragraphs(grounds::brief_rests_on(summary, held)).paragraphs(grounds::overload_line(summary)).gap();
        document.list("", &laws).paragraphs(notes).footer(footer);
        if document.fits(width, LAW_SCREEN.0, LAW_SCREEN.1) {
            break;
        }
    }
    document
}

/// Returns the lines above the grid: the first of `headline`, the cost, the organisation and the job.
pub(in crate::report) fn opening(summary: &SweepSummary, headline: &[String]) -> Vec<String> {
    let mut lines = Vec::from_iter(headline.first().cloned());
    if let Some(part) = summary.parts.first() {
        // Without a choice, the headline is the cost, and the effects are the answer.
        lines.extend(if part.best.has_choice { cost(part) } else { effects(part, summary.is_sampled) });
        lines.extend(organisation(part));
    }
    lines.extend(job_line(summary));
    lines.dedup();
    lines
}

/// Returns the laws that were not tested, and `more`, which says where the rest is.
pub(in crate::report) fn closing_line(summary: &SweepSummary, more: &str) -> String {
    untested_laws(summary).map_or_else(|| more.to_owned(), |untested| format!("{untested} {more}"))
}

/// Returns the whole summary.
pub(in crate::report) fn whole(summary: &SweepSummary, headline: &[String], detail: Detail) -> Document {
    let mut document = Document::default();
    document.wrapped_headline(headline).paragraphs(limits(summary, 2)).paragraphs(grounds::lines(summary)).gap();
    if let Some(grid) = grid_table(summary, detail.width) {
        let has_marks = grid.table.rows().iter().flatten().any(|cell| cell.shown.contains('?'));
        document.captioned_table(&grid.caption, grid.table, TableFit::Wrap);
        document.lines(has_marks.then_some("?: more runs could change this choice.")).gap();
    }
    add_laws(&mut document, summary);
    document
}

fn add_table(document: &mut Document, CaptionedTable { caption, table }: CaptionedTable) {
    document.captioned_table(&caption, table, TableFit::Wrap).gap();
}

/// Adds the tables and the sentences on the laws.
pub(in crate::report) fn add_laws(document: &mut Document, summary: &SweepSummary) {
    if has_story(summary) {
        document.paragraphs(job_line(summary)).list("", &law_paragraphs(summary, &[]));
        document.paragraphs(missing_stack(summary)).gap();
    }
    for table in law_tables(summary) {
        add_table(document, table);
    }
    let lines = law_lines(summary, true);
    if !lines.is_empty() {
        document.paragraphs(lines).gap();
    }
}

/// Says if advised teams are the largest that were tried, and if the seed matters.
fn limits(summary: &SweepSummary, sentences: usize) -> Option<String> {
    let part = summary.parts.first().filter(|part| part.best.has_choice)?;
    let sizes = || part.best.winners.iter().map(|team| team.agents);
    let largest = summary.largest_team.filter(|largest| sizes().any(|(_, most)| most == *largest)).map(|largest| {
        if sizes().all(|(least, _)| least == largest) {
            format!("{largest} is the largest team tried, so a larger one may be better.")
        } else {
            format!("The largest team tried was {largest}.")
        }
    });
    let varies = part.noise > 0.0 && (part.best.winners.len() > 1 || sizes().any(|(least, most)| least < most));
    let seed =
        (varies && unsettled(summary, false).is_none()).then(|| "Another seed may change close choices.".to_owned());
    largest.into_iter().chain(seed).take(sentences).reduce(|first, second| first + " " + &second)
}

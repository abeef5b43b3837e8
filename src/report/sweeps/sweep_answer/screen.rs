//! The default screen of a small sweep. The advice, its grounds, a short table, the warnings and the laws are always there, and the
//! other parts as far as they fit.

use crate::experiment::summary::SweepSummary;
use crate::report::document::{Document, TableFit};
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::sweeps::sweep_answer::{bottleneck, chart, notes, table};
use crate::report::sweeps::sweep_summary::{LAW_SCREEN, closing_line, has_story, job_line, law_paragraphs};
use crate::report::sweeps::sweep_table::incomplete_runs;
use crate::report::wording::grounds;

/// Most lines to which optional parts fill the screen of one condition, if it tells the laws.
const ONE_CONDITION_LINES: usize = 18;

/// A part of the screen that `-v` has too.
#[derive(Clone, Copy, PartialEq)]
enum Extra {
    /// A line of the diagnosis.
    Cause(usize),
    /// The verdict on a curve.
    Verdict(usize),
    Rows(usize),
    /// That the advice stands up to changed assumptions.
    Robustness,
    Ranges,
    Chart,
}

/// Returns the fullest screen that fits. It ends with `more`, which says where the rest is, and `footer`.
pub(super) fn screen(
    view: &SweepView<'_>,
    summary: &SweepSummary,
    headline: &[String],
    [more, footer]: [&str; 2],
    width: usize,
) -> Document {
    let (causes, tells_laws) = (bottleneck::lines(view), has_story(summary));
    let verdicts = if tells_laws { Vec::new() } else { notes::verdicts(view) };
    let is_brief = tells_laws && summary.parts.iter().all(|part| part.best.conditions == 1);
    let (plot, laws) = (chart::MainChart::new(view).and_then(|chart| chart.to_text()), law_paragraphs(summary, &[]));
    let warnings: Vec<String> = notes::warnings(view).into_iter().chain(incomplete_runs(view.sweep)).collect();
    let build = |extras: &[Extra]| {
        let chosen = |lines: &[String], kind: fn(usize) -> Extra| -> Vec<String> {
            lines.iter().enumerate().filter(|(at, _)| extras.contains(&kind(*at))).map(|(_, it)| it.clone()).collect()
        };
        let rows = extras.iter().filter_map(|extra| if let Extra::Rows(rows) = extra { Some(*rows) } else { None });
        let mut table = table::table(view, rows.max().unwrap_or(3));
        table.retain(|column, _| column.key != "range" || extras.contains(&Extra::Ranges));
        let mut document = Document::default();
        document.headline(headline).paragraphs(job_line(summary));
        if !is_brief {
            document.gap();
        }
        if let Some(plot) = plot.as_ref().filter(|_| extras.contains(&Extra::Chart)) {
            document.verbatim(plot);
        }
        document.table(table, TableFit::DropQuietly(table::IMPORTANT.to_vec()));
        if !tells_laws {
            document.gap();
        }
        document.paragraphs(grounds::rests_on_line(summary).filter(|_| extras.contains(&Extra::Robustness)));
        document.paragraphs(grounds::overload_line(summary));
        document.lines(chosen(&causes, Extra::Cause)).lines(&warnings).lines(chosen(&verdicts, Extra::Verdict));
        if tells_laws {
            document.gap().list("", &laws);
        } else {
            document.paragraphs(&laws);
        }
        document.line(closing_line(summary, more)).footer(footer);
        document
    };
    let remedy = causes.iter().position(|line| line.starts_with("Try ")).map(Extra::Cause);
    let bottleneck = causes.iter().position(|line| line.starts_with("Bottleneck")).unwrap_or(0);
    let first: Vec<Extra> = [Extra::Cause(bottleneck)].into_iter().chain(remedy).collect();
    let wanted = first.iter().copied().chain((4..=6).map(Extra::Rows));
    let wanted = wanted.chain([Extra::Robustness, Extra::Chart, Extra::Verdict(0)]);
    let wanted = wanted.chain([Extra::Rows(8), Extra::Rows(table::MOST_ROWS)]);
    let wanted = wanted.chain((1..causes.len()).map(Extra::Cause)).chain((1..verdicts.len()).map(Extra::Verdict));
    // A warning on a stream precedes the bottleneck, and is never cut.
    let mut extras: Vec<Extra> = (0..bottleneck).map(Extra::Cause).collect();
    extras.extend((!tells_laws || grounds::has_weak_point(summary)).then_some(Extra::Robustness));
    for extra in wanted.chain([Extra::Ranges]) {
        extras.push(extra);
        let document = build(&extras);
        let fits = if tells_laws && first.contains(&extra) {
            document.fits(width, LAW_SCREEN.0, LAW_SCREEN.1)
        } else {
            document.fits_screen(width) && (!is_brief || document.fits(width, ONE_CONDITION_LINES, usize::MAX))
        };
        if !fits {
            extras.pop();
        }
    }
    build(&extras)
}

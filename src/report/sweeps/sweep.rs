//! The detailed report of `brooks sweep`: the advice, followed by a verdict and a table for each curve.
//!
//! A curve is a set of points that differ only in the team size.

use std::fmt::Write as _;

use crate::experiment::advice::{AdviceGoal, Candidate, choose};
use crate::experiment::result::evenly;
use crate::experiment::sweep::law_fits::CurveVerdict;
use crate::experiment::{Curve, SweepResult};
use crate::problem::{one_line, plural};
use crate::report::document::{Detail, Document, TableFit};
use crate::report::render::number;
use crate::report::render::table::Table;
use crate::report::sweeps::curve_list;
use crate::report::sweeps::sweep_answer::SweepAnswer;
pub use crate::report::sweeps::sweep_table::table;
use crate::report::sweeps::sweep_table::{incomplete_runs, largest_overhead, speedup_title, wide_table};
use crate::report::wording::advice::above_amdahl;
use crate::report::{footer, runs::token_parts, sweeps::fits, sweeps::sweep_summary};

/// Unless it is `--wide`, a report in a terminal has fewer lines than this. The limit leaves room for the plot and for
/// notes, which are added later.
const MAX_LINES: usize = 170;
/// The row limit of the list of curves, which replaces their tables if those are too long.
const MAX_LISTED: usize = 24;
/// Limits on the number of team sizes in the table of a curve. They are tried in turn until the report fits.
const SIZE_LIMITS: [usize; 3] = [usize::MAX, 24, 12];

/// Columns by importance, for tables that have to be narrow.
const IMPORTANT: [&str; 12] = [
    "agents",
    "makespan_s",
    "speedup",
    "quality",
    "limit",
    "work_span_bound",
    "cost",
    "completed",
    "tokens",
    "amdahl_bound",
    "lost_claims",
    "llm_calls",
];

/// Returns text for a terminal: the advice, then verdict and table of every curve, and the command. Colours are
/// optional; tables are at most `width` wide. [`SweepAnswer`] has the short form.
pub fn to_text(sweep: &SweepResult, command: &str, color: bool, width: usize) -> String {
    detailed(&SweepAnswer::without_diagnosis(sweep), command, Detail::terminal(width).verbose(true))
        .to_text(color, width)
}

/// Returns Markdown.
pub fn to_markdown(sweep: &SweepResult, command: &str) -> String {
    detailed(&SweepAnswer::without_diagnosis(sweep), command, Detail::MARKDOWN.verbose(true)).to_markdown()
}

/// Returns the report of a sweep: one screen, or else its curves one by one.
pub(crate) fn document(answer: &SweepAnswer<'_>, command: &str, detail: Detail) -> Document {
    if detail.is_screen() && !is_wide(detail) {
        return answer.document(command, detail);
    }
    detailed(answer, command, detail)
}

/// Returns true if the width of the report has no limit, as with `--wide`.
fn is_wide(detail: Detail) -> bool {
    detail.width == usize::MAX
}

/// Builds the detailed report. In Markdown, a large sweep starts with its summary, and its curves follow only under
/// `--verbose`.
fn detailed(answer: &SweepAnswer<'_>, command: &str, detail: Detail) -> Document {
    let sweep = answer.sweep();
    let mut document = answer.parts(detail).document(detail);
    document.paragraphs(answer.remarks());
    sweep_summary::add_laws(&mut document, answer.summary());

    if answer.is_summarised() && !detail.is_terminal() && !detail.is_verbose {
        document.line("-v lists every curve.");
    } else {
        add_curves(&mut document, sweep, detail);
    }
    document.paragraphs(answer.tested_assumptions()).lines(closing_lines(sweep)).footer(&footer(sweep.seed, command));
    document
}

/// Adds a table for each curve. Where that takes too many lines, it shows fewer team sizes, or else one row for each
/// curve.
fn add_curves(document: &mut Document, sweep: &SweepResult, detail: Detail) {
    let curves = sweep.curves();
    if !detail.is_terminal() || is_wide(detail) {
        add_curve_tables(document, sweep, &curves, detail, usize::MAX);
        return;
    }

    let room = MAX_LINES.saturating_sub(line_count(document, detail));
    for max_sizes in SIZE_LIMITS {
        // The rows alone rule out most large sweeps, before any curve is fitted.
        let rows: usize = curves.iter().map(|curve| curve.rows.len().min(max_sizes)).sum();
        if rows >= room {
            continue;
        }

        let mut trial = Document::default();
        add_curve_tables(&mut trial, sweep, &curves, detail, max_sizes);
        if line_count(&trial, detail) < room {
            add_curve_tables(document, sweep, &curves, detail, max_sizes);
            return;
        }
    }
    curve_list::add(document, sweep, &curves, room.clamp(2, MAX_LISTED));
}

fn line_count(document: &Document, detail: Detail) -> usize {
    document.to_text(false, detail.width).lines().count()
}

/// Adds the verdict and the table of each curve, with at most `max_sizes` team sizes. The advised size is always shown.
fn add_curve_tables(
    document: &mut Document,
    sweep: &SweepResult,
    curves: &[Curve<'_>],
    detail: Detail,
    max_sizes: usize,
) {
    for curve in curves {
        let mut table = curve_table(sweep, curve, detail.is_terminal() && is_wide(detail));
        let size_count = curve.rows.len();
        let mut preferred_rows = Vec::from_iter(advised_row(curve));
        preferred_rows.extend(evenly(size_count, max_sizes - 1));
        table.thin_out(max_sizes, &preferred_rows);

        document.headline(curve_headline(sweep, curve)).gap().table(table, TableFit::Drop(IMPORTANT.to_vec()));
        let omission =
            (size_count > max_sizes).then(|| format!("{max_sizes} of {size_count} team sizes; --wide prints all"));
        document.lines(omission).gap();
    }
}

/// Returns the index of the advised team among the rows of the curve.
fn advised_row(curve: &Curve<'_>) -> Option<usize> {
    let candidates = Candidate::from_points(curve.rows.iter().copied());
    choose(&candidates, &AdviceGoal::default()).map(|choice| choice.team)
}

fn curve_table(sweep: &SweepResult, curve: &Curve<'_>, has_all_columns: bool) -> Table {
    let is_scaled = sweep.is_scaled(curve.rows[0]);
    let mut table = if has_all_columns { wide_table(curve, is_scaled) } else { table(curve, is_scaled) };
    table.set_title("speedup", speedup_title(&sweep.baseline));
    table
}

/// Returns the name and verdict of a curve, followed by remarks on the time and tokens of the advised team.
fn curve_headline(sweep: &SweepResult, curve: &Curve<'_>) -> Vec<String> {
    let mut lines = vec![one_line(curve.name()).into_owned()];
    let is_scaled = sweep.is_scaled(curve.rows[0]);
    if curve.rows.len() > 2 {
        let _ = write!(lines[0], ": {}", fits::verdict_text(&CurveVerdict::new(curve, is_scaled), true));
    }
    if is_scaled {
        return lines;
    }

    if let Some(index) = advised_row(curve) {
        let row = curve.rows[index];
        let remarks = [largest_overhead(row), token_parts::of_point(row)].into_iter().flatten();
        lines.extend(remarks.map(|remark| format!("(n = {}) {remark}", row.agents)));
    }

    // The first team that beats Amdahl's bound gets a remark. The bound applies only to a speedup over one agent.
    let mut comparable_rows = curve.rows.iter().filter(|row| row.over_one_agent);
    if let Some(remark) = comparable_rows.find_map(|row| above_amdahl(row.speedup?.estimate, &row.laws)) {
        lines.push(remark.to_owned());
    }
    lines
}

/// Returns the closing lines: incomplete runs, the number of runs, the baseline and the meaning of the brackets.
fn closing_lines(sweep: &SweepResult) -> Vec<String> {
    let mut lines = Vec::from_iter(incomplete_runs(sweep));
    let runs = number::count(sweep.rows.iter().map(|row| row.runs as u64).sum());
    let intervals = if sweep.rows.iter().all(|row| row.runs == 1) {
        "single runs have no intervals: --reps 100"
    } else {
        "brackets are 95 % confidence intervals of the mean"
    };
    lines.push(format!("{}; speedup over {}; {intervals}", plural(runs, "run"), sweep.baseline));
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::tests::sweep;

    #[test]
    fn text_report_shows_the_advice_the_table_and_how_many_runs_completed() {
        let text = to_text(&sweep(), "brooks sweep try", false, 110);
        assert!(text.starts_with("Use 2 agents with tasks assigned up front (preassigned): 1m 07s and $1.00.\n"));
        for part in [
            "  2  1m 07s [1m 05s, 1m 08s]   1.80x [1.76, 1.84]   1.82x          2.00x",
            "(n = 2) Where the time went: waiting at the barrier takes 20 %.",
            "too few team sizes for a law: 2; expected at least 3",
            "250 of 300 runs completed",
            "repeat: brooks sweep try\n",
        ] {
            assert!(text.contains(part), "{part}: {text}");
        }
    }

    #[test]
    fn markdown_has_one_table_per_curve() {
        let markdown = to_markdown(&sweep(), "brooks sweep try");
        assert_eq!(markdown.matches("|   n |").count(), 2);
        assert!(to_text(&sweep(), "", true, 110).contains("\x1b[32m"));
    }
}

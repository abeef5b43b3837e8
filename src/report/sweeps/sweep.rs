//! The report of `brooks sweep` as text: its screen and, in detail, its remarks and a table per curve.
//!
//! A curve is a set of points that differ only in the team size.

use crate::experiment::Curve;
use crate::experiment::result::{curve_of, evenly};
use crate::experiment::summary::verdict::LawVerdict;
use crate::problem::one_line;
use crate::report::document::{Detail, Document, TableFit};
use crate::report::render::number;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::sweep_table::{narrow_table, speedup_title, wide_table};
use crate::report::sweeps::{sweep_page, sweep_summary};
use crate::report::wording::advice::{above_amdahl, baseline_in_words};
use crate::report::wording::conditions;
use crate::report::{footer, runs::token_parts};

/// Unless it is `--wide`, the tables of the curves end before this line of a terminal. The limit leaves room for the
/// plot and for notes, which are added later.
const MAX_LINES: usize = 170;
/// The most lines that a curve needs besides the rows of its table.
const LINES_AROUND_ROWS: usize = 8;
/// Rather than show fewer team sizes of each curve than this, the report leaves out curves.
const MIN_SIZES: usize = 12;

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

/// Returns the report of a sweep: one screen, or else its details too.
pub(crate) fn document(answer: &SweepAnswer<'_>, command: &str, detail: Detail) -> Document {
    let mut document = answer.parts(detail).document(detail);
    if !detail.is_screen() || is_wide(detail) {
        add_details(&mut document, answer, detail);
    }
    document.footer(&footer(answer.sweep().seed, command));
    document
}

/// Returns true if the width of the report has no limit, as with `--wide`.
fn is_wide(detail: Detail) -> bool {
    detail.width == usize::MAX
}

/// Adds everything after the screen. In Markdown, the curves of a large sweep follow only under `--verbose`.
fn add_details(document: &mut Document, answer: &SweepAnswer<'_>, detail: Detail) {
    let sweep = answer.sweep();
    document.paragraphs(answer.remarks());
    document.end_section().paragraphs(sweep_summary::why_laws_are_untested(answer.summary())).end_section();

    if answer.is_summarised() && !detail.is_terminal() && !detail.is_verbose {
        document.line("-v lists every curve.");
    } else {
        add_curves(document, answer, detail);
    }

    let intervals = if sweep.rows.iter().all(|row| row.runs == 1) {
        "single runs have no intervals: --reps 100"
    } else {
        "brackets are 95 % confidence intervals of the mean"
    };
    document.paragraphs(answer.tested_assumptions()).paragraphs([sweep_page::endings(sweep) + "."]);
    document.line(format!("Speedups are relative to {}; {intervals}.", baseline_in_words(&sweep.baseline)));
}

/// Adds the table of each curve. If a terminal has no room for all, it gets evenly spaced team sizes,
/// and then evenly spaced curves.
fn add_curves(document: &mut Document, answer: &SweepAnswer<'_>, detail: Detail) {
    let sweep = answer.sweep();
    let curves = sweep.curves();
    let room = if is_wide(detail) {
        usize::MAX
    } else {
        MAX_LINES.saturating_sub(document.to_text(false, detail.width).lines().count())
    };

    let longest = curves.iter().map(|curve| curve.rows.len()).max().unwrap_or(0);
    let sizes_that_fit = (room / curves.len().max(1)).saturating_sub(LINES_AROUND_ROWS);
    let max_sizes = sizes_that_fit.max(MIN_SIZES).min(longest);
    let shown = evenly(curves.len(), (room / (max_sizes + LINES_AROUND_ROWS)).max(1));
    for &index in &shown {
        add_curve(document, answer, &curves[index], max_sizes, detail);
    }

    if shown.len() < curves.len() {
        let all = number::count(curves.len() as u64);
        document.line(format!("{} of {all} curves; --wide prints all, and -o DIR saves them.", shown.len())).gap();
    }
}

/// Adds the name of a curve, and a table of up to `max_sizes` of its team sizes. An advised team is always shown.
fn add_curve(document: &mut Document, answer: &SweepAnswer<'_>, curve: &Curve<'_>, max_sizes: usize, detail: Detail) {
    let sweep = answer.sweep();
    let is_scaled = sweep.is_scaled(curve.rows[0]);
    let has_quantiles = detail.is_terminal() && is_wide(detail);
    let focus = &answer.findings().focus;
    let mut table =
        if has_quantiles { wide_table(curve, is_scaled, focus) } else { narrow_table(curve, is_scaled, focus) };
    table.set_title("speedup", speedup_title(&sweep.baseline));

    let sizes = curve.rows.len();
    let mut omission = None;
    if sizes > max_sizes {
        let advised = answer.findings().decision.advised.iter().map(|advice| &sweep.rows[advice.row]);
        let mut kept: Vec<usize> =
            advised.filter_map(|team| curve.rows.iter().position(|&row| std::ptr::eq(row, team))).collect();
        kept.extend(evenly(sizes, max_sizes - 1));
        table.thin_out(max_sizes, &kept);
        omission = Some(format!("{max_sizes} of {sizes} team sizes; --wide prints all"));
    }

    document.headline(curve_headline(answer, curve, is_scaled)).gap();
    document.table(table, TableFit::Drop(IMPORTANT.to_vec())).lines(omission).gap();
}

/// Returns the name of a curve, followed by remarks on the tokens of its largest team and on the law.
fn curve_headline(answer: &SweepAnswer<'_>, curve: &Curve<'_>, is_scaled: bool) -> Vec<String> {
    let sweep = answer.sweep();
    let row = sweep.rows.iter().position(|row| std::ptr::eq(row, curve.rows[0])).unwrap_or(0);
    let values: Vec<String> = (0..sweep.axes.len()).map(|axis| conditions::value_name(sweep, row, axis)).collect();
    let named = Curve { label: curve_of(&sweep.axes, &values), rows: curve.rows.clone() };
    let mut lines = vec![one_line(named.name()).into_owned()];

    if !is_scaled && let Some(largest) = curve.rows.iter().max_by_key(|row| row.agents) {
        lines.extend(token_parts::of_point(largest).map(|tokens| format!("(n = {}) {tokens}", largest.agents)));
    }

    // Without a verdict, nothing else explains a speedup above the table's column for Amdahl's law.
    let has_verdict = answer.summary().verdicts.of_row(row).is_some_and(LawVerdict::is_telling);
    if !is_scaled && !has_verdict {
        let mut comparable_rows = curve.rows.iter().filter(|row| row.over_one_agent);
        lines.extend(comparable_rows.find_map(|row| above_amdahl(row.speedup?.estimate, &row.laws)).map(str::to_owned));
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::render::chart::tests::assert_in_frame;
    use crate::report::tests::sweep;

    fn verbose_document(detail: Detail) -> Document {
        document(&SweepAnswer::without_diagnosis(&sweep()), "brooks sweep try", detail.verbose(true))
    }

    #[test]
    fn text_report_shows_the_advice_the_table_and_how_many_runs_completed() {
        let text = verbose_document(Detail::terminal(110)).to_text(false, 110);
        assert!(text.starts_with("Use 2 agents with tasks assigned up front (preassigned): 1m 07s and $1.00.\n"));
        for part in [
            "  2  1m 07s [1m 05s, 1m 08s]   1.80x [1.76, 1.84]   1.82x          2.00x",
            "6 points, 300 runs: 250 completed",
            "repeat: brooks sweep try\n",
        ] {
            assert!(text.contains(part), "{part}: {text}");
        }
    }

    #[test]
    fn chart_shows_each_architecture_beside_the_law() {
        let svg = SweepAnswer::without_diagnosis(&sweep()).speedup_chart().expect("there are points");
        assert_in_frame(&svg);
        for text in ["Speedup by agents", "preassigned", "self_claim", "Amdahl's law 3.1x"] {
            assert!(svg.contains(text), "{text}");
        }
    }

    #[test]
    fn markdown_has_one_table_per_curve() {
        let markdown = verbose_document(Detail::MARKDOWN).to_markdown();
        assert_eq!(markdown.matches("|   n |").count(), 2);
        assert!(verbose_document(Detail::terminal(110)).to_text(true, 110).contains("\x1b[32m"));
    }
}

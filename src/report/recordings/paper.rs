//! Report of `brooks analyze --as paper`: tables and statistics of arXiv 2603.12229 for the given runs.
//!
//! The paper compares two architectures: in `preassigned` the tasks are assigned beforehand, and in `self_claim` agents
//! claim them. As in the paper, `n` is the team size and `p` the parallel fraction; in a test, `p` is the p-value. A
//! `PaperCell` holds the figures of one architecture, model, parallel fraction and team size.
//!
//! The *straggler gap* of a round is the latency of the slowest agent minus the mean latency. The *token multiplier* is
//! the tokens of a team divided by the tokens of a single agent.

use serde_json::{Map, Value, json};

use crate::corpus::paper::{Contrast, PaperCell, PaperFigures};
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::scaling::Correlation;

/// Explains why the published counts of conflicts differ from the counts in the recorded events. Some published counts
/// include a file that the same agent wrote twice, and later counts are all zero. The events themselves are complete.
const CONFLICTS_NOTE: &str = "The published columns concurrent_writes and claims_blocked are 0 for every run recorded from 2026-03-09 on, \
and follow two definitions before: some runs count rounds and files that two agents wrote, others those written twice \
by whomever. The events are whole; figures here are recomputed from them.";

/// Returns text for a terminal.
pub fn to_text(figures: &PaperFigures, color: bool) -> String {
    figures.document(Detail::terminal(usize::MAX)).to_text(color, usize::MAX)
}

impl Report for PaperFigures {
    fn document(&self, _: Detail) -> Document {
        let mut document = Document::default();
        let [runs, successful, rounds, calls] =
            [self.runs as u64, self.successful_runs as u64, self.rounds, self.llm_calls].map(number::count);
        document
            .headline([format!("{runs} runs, {successful} successful, {rounds} rounds, {calls} model calls")])
            .gap();

        let caption = "preassigned against self_claim, successful runs (Mann-Whitney)";
        document.captioned_table(caption, contrasts(self), TableFit::Whole).gap();
        let gaps: Vec<String> = self.straggler_gap_by_p.iter().map(|(p, gap)| format!("  {p} {gap:.3} s")).collect();
        document.line(format!("median straggler gap of preassigned rounds by p:{}", gaps.concat())).gap();

        document.table(statistics_table(self), TableFit::Whole).gap();
        let caption = "speedup and tokens over one agent of the same architecture, mean over suites";
        document.captioned_table(caption, cells(self), TableFit::Whole).gap();

        let caption = "conflicts, as published and as the events give them";
        document.captioned_table(caption, conflicts_table(self), TableFit::Whole).line(CONFLICTS_NOTE);
        document
    }

    fn json(&self) -> Value {
        to_json(self).into()
    }

    fn csv(&self) -> String {
        cells(self).to_csv()
    }
}

/// Builds the table that compares the two architectures, with a Mann-Whitney test for each figure.
pub fn contrasts(figures: &PaperFigures) -> Table {
    let mut table = Table::new(vec![
        Column::text("figure", "figure"),
        Column::number("median_preassigned", "median preassigned"),
        Column::number("median_self_claim", "median self_claim"),
        Column::number("u_preassigned", "U preassigned"),
        Column::number("u_self_claim", "U self_claim"),
        Column::number("n_preassigned", "n preassigned"),
        Column::number("n_self_claim", "n self_claim"),
        Column::number("p", "p"),
    ]);

    let rows = [
        ("failed tests a run", figures.failed_tests),
        ("model calls a run", figures.calls),
        ("idle rounds a run", figures.idle_rounds),
        ("straggler gap a round, s", figures.straggler_gap),
        ("speedup a run, n >= 2", figures.run_speedup),
    ];
    for (name, contrast) in rows {
        let Some(contrast) = contrast else { continue };
        table.push(vec![
            Cell::text(name),
            significant_cell(contrast.median_preassigned),
            significant_cell(contrast.median_self_claim),
            Cell::number(contrast.test.u_a, format!("{}", contrast.test.u_a)),
            Cell::number(contrast.test.u_b, format!("{}", contrast.test.u_b)),
            Cell::count(contrast.n_preassigned as u64),
            Cell::count(contrast.n_self_claim as u64),
            Cell::number(contrast.test.p, number::p_value(contrast.test.p)),
        ]);
    }
    table
}

fn significant_cell(value: f64) -> Cell {
    Cell::number(value, number::significant(value))
}

/// Appends the row of a statistical test, unless the test has no value.
fn push_test(table: &mut Table, subject: &str, test: &str, value: Option<f64>, p: Option<f64>) {
    let Some(value) = value else { return };
    let p = Cell::shown(p, number::p_value);
    table.push(vec![Cell::text(subject), Cell::text(test), Cell::number(value, format!("{value:.4}")), p]);
}

fn statistics_table(figures: &PaperFigures) -> Table {
    let mut table = Table::new(vec![
        Column::text("what", "what"),
        Column::text("test", "test"),
        Column::number("value", "value"),
        Column::number("p", "p"),
    ]);

    let correlations = [
        ("calls with n, self_claim", figures.calls_with_n),
        ("tokens over those of one agent with n, self_claim, n >= 2", figures.tokens_with_n),
        ("speedup with n, self_claim, n >= 2", figures.speedup_with_n),
    ];
    for (subject, correlation) in correlations {
        push_test(&mut table, subject, "Spearman rho", correlation.map(|c| c.rho), correlation.map(|c| c.p));
    }

    let kruskal_wallis = figures.speedup_over_p;
    push_test(
        &mut table,
        "speedup over p, preassigned",
        "Kruskal-Wallis H",
        kruskal_wallis.map(|test| test.h),
        kruskal_wallis.map(|test| test.p),
    );

    let wilcoxon = figures.below_amdahl;
    push_test(
        &mut table,
        "speedup below the bound of Amdahl's law, preassigned",
        "Wilcoxon W, one-sided",
        wilcoxon.map(|test| test.statistic),
        wilcoxon.map(|test| test.p),
    );

    // The excess of a team is its token multiplier minus its speedup.
    push_test(&mut table, "excess (tokens x less speedup), self_claim, n >= 2", "median", figures.excess_median, None);
    table
}

/// Returns the experimental condition of a cell: the architecture, the model and the parallel fraction.
fn condition_of(cell: &PaperCell) -> (&str, &str, &str) {
    (cell.architecture.as_str(), cell.model.as_str(), cell.p.as_str())
}

fn find_cell<'a>(figures: &'a PaperFigures, condition: (&str, &str, &str), n: u32) -> Option<&'a PaperCell> {
    figures.cells.iter().find(|cell| condition_of(cell) == condition && cell.n == n)
}

/// Builds the table of speedups and token multipliers, with one row per condition and one column per team size.
pub fn cells(figures: &PaperFigures) -> Table {
    let mut sizes: Vec<u32> = figures.cells.iter().map(|cell| cell.n).collect();
    sizes.sort_unstable();
    sizes.dedup();

    let mut columns =
        vec![Column::text("architecture", "architecture"), Column::text("model", "model"), Column::text("p", "p")];
    columns.extend(sizes.iter().map(|n| Column::number(&format!("speedup.{n}"), &format!("S({n})"))));
    columns.extend(sizes.iter().map(|n| Column::number(&format!("token_multiplier.{n}"), &format!("tokens x ({n})"))));
    let mut table = Table::new(columns);

    let mut conditions: Vec<(&str, &str, &str)> = figures.cells.iter().map(condition_of).collect();
    conditions.dedup();
    for (architecture, model, p) in conditions {
        let mut row = vec![Cell::text(architecture), Cell::text(model), Cell::text(p)];
        let cells: Vec<_> = sizes.iter().map(|&n| find_cell(figures, (architecture, model, p), n)).collect();
        row.extend(cells.iter().map(|cell| Cell::speedup(cell.map(|cell| cell.speedup))));
        row.extend(cells.iter().map(|cell| Cell::ratio(cell.map(|cell| cell.token_multiplier))));
        table.push(row);
    }
    table
}

/// Builds a table that compares the published counts of conflicts with those recomputed from the events.
fn conflicts_table(figures: &PaperFigures) -> Table {
    let mut table = Table::new(vec![
        Column::text("architecture", "architecture"),
        Column::number("runs", "runs"),
        Column::number("recorded_concurrent_writes", "concurrent writes, published"),
        Column::number("concurrent_writes", "by two agents"),
        Column::number("repeated_writes", "twice by whomever"),
        Column::number("recorded_claims_blocked", "blocked claims, published"),
        Column::number("claims_blocked", "in the events"),
        Column::number("equal_runs", "runs that agree"),
        Column::number("zeroed_runs", "runs set to 0"),
    ]);

    for (architecture, sums) in &figures.conflicts {
        let mut row = vec![Cell::text(architecture.clone())];
        row.extend(
            [
                sums.runs as u64,
                sums.recorded_concurrent_writes,
                sums.concurrent_writes,
                sums.repeated_writes,
                sums.recorded_claims_blocked,
                sums.claims_blocked,
                sums.equal_runs as u64,
                sums.zeroed_runs as u64,
            ]
            .map(Cell::count),
        );
        table.push(row);
    }
    table
}

/// Returns JSON for programs with stable keys.
pub fn to_json(figures: &PaperFigures) -> Map<String, Value> {
    let gaps: Map<String, Value> =
        figures.straggler_gap_by_p.iter().map(|(p, gap)| (p.clone(), (*gap).into())).collect();
    let speedup_with_n = figures.speedup_with_n.map_or(Value::Null, |c| json!([c.rho, c.p]));
    let wilcoxon =
        figures.below_amdahl.map_or(Value::Null, |test| json!({"w": test.statistic, "n": test.used, "p": test.p}));

    let document = json!({
        "runs": figures.runs,
        "successful_runs": figures.successful_runs,
        "events": figures.events,
        "rounds": figures.rounds,
        "llm_calls": figures.llm_calls,
        "failed_tests_mann_whitney_successful": contrast_json(figures.failed_tests),
        "llm_calls_mann_whitney_successful": contrast_json(figures.calls),
        "idle_rounds_mann_whitney_successful": contrast_json(figures.idle_rounds),
        "llm_calls_spearman_with_n_self_claim_successful": rho_json(figures.calls_with_n),
        "straggler_gap_s_mann_whitney_successful": contrast_json(figures.straggler_gap),
        "straggler_gap_s_median_preassigned_successful": gaps,
        "run_speedup_n2plus": contrast_json(figures.run_speedup),
        "run_speedup_preassigned_kruskal_over_p": figures.speedup_over_p.map(|test| test.h),
        "run_speedup_preassigned_below_amdahl_wilcoxon": wilcoxon,
        "self_claim_excess_median": figures.excess_median,
        "self_claim_spearman_tokens_n": rho_json(figures.tokens_with_n),
        "self_claim_spearman_speedup_n": speedup_with_n,
        "cells": cells_json(figures),
        "conflicts": conflicts_json(figures),
        "conflicts_fault": CONFLICTS_NOTE,
    });
    // `json!` returns a `Value`, which is always an object here.
    if let Value::Object(document) = document { document } else { Map::new() }
}

fn contrast_json(contrast: Option<Contrast>) -> Value {
    let Some(contrast) = contrast else { return Value::Null };
    json!({
        "u_preassigned": contrast.test.u_a, "n_preassigned": contrast.n_preassigned,
        "n_self_claim": contrast.n_self_claim, "median_preassigned": contrast.median_preassigned,
        "median_self_claim": contrast.median_self_claim, "u_self_claim": contrast.test.u_b, "p": contrast.test.p,
    })
}

fn rho_json(correlation: Option<Correlation>) -> Value {
    correlation.map(|correlation| correlation.rho).into()
}

fn cells_json(figures: &PaperFigures) -> Value {
    let cells = figures.cells.iter().map(|cell| {
        json!({
            "architecture": cell.architecture, "model": cell.model, "p": cell.p, "n": cell.n,
            "speedup": cell.speedup, "token_multiplier": cell.token_multiplier, "suites": cell.suites,
        })
    });
    cells.collect()
}

fn conflicts_json(figures: &PaperFigures) -> Value {
    let conflicts = figures.conflicts.iter().map(|(architecture, sums)| {
        let sums = json!({
            "runs": sums.runs, "recorded_concurrent_writes": sums.recorded_concurrent_writes,
            "concurrent_writes": sums.concurrent_writes, "repeated_writes": sums.repeated_writes,
            "recorded_claims_blocked": sums.recorded_claims_blocked, "claims_blocked": sums.claims_blocked,
            "equal_runs": sums.equal_runs, "zeroed_runs": sums.zeroed_runs,
        });
        (architecture.clone(), sums)
    });
    conflicts.collect::<Map<_, _>>().into()
}

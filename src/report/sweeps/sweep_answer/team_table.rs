//! The table that sets a few teams side by side, one in each row. `compare` and a sweep of architectures share it.

use crate::problem::one_line;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::point_grid::{ColumnRole, GridColumn, GridData, PointMark};
use crate::report::sweeps::sweep_answer::columns::describe_calls;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::wording::causes;

/// Some rows of a sweep, the fastest first.
pub(crate) struct TeamTable<'a> {
    pub(super) view: &'a SweepView<'a>,
    pub(super) points: &'a GridData<'a>,
    pub(super) rows: Vec<usize>,
}

impl TeamTable<'_> {
    /// Builds the table of the names and the figures. `corner` is the title above the names.
    pub(crate) fn figures(&self, corner: &str) -> Table {
        let mut table = Table::new(vec![Column::text("architecture", corner)]);
        for &row in &self.rows {
            table.push(vec![Cell::text(one_line(self.view.findings.summary.architecture(row)))]);
        }

        for figure in &self.points.columns {
            if figure.key == "speedup" || figure.role == ColumnRole::Law || !figure.is_informative() {
                continue;
            }
            let room_for_mark = if figure.role == ColumnRole::Main { "  " } else { "" };
            let column = Column::number(figure.key, &format!("{}{room_for_mark}", figure.title));
            table.push_column(column, self.rows.iter().map(|&row| self.marked_cell(figure, row)));
        }
        table
    }

    fn marked_cell(&self, figure: &GridColumn, row: usize) -> Cell {
        let mut cell = figure.cells[row].clone();
        if figure.role == ColumnRole::Main {
            self.points.marks[row].add_to(&mut cell);
        }
        cell
    }

    /// Adds the column of the causes that delay a team but not the fastest one, if there are any.
    pub(crate) fn add_extra_delays(&self, table: &mut Table) {
        let delays: Vec<Option<String>> = self.rows.iter().map(|&row| self.extra_delay(row)).collect();
        if delays.iter().any(Option::is_some) {
            let cells = delays.into_iter().map(|delay| Cell::text(delay.unwrap_or_default()));
            table.push_column(Column::text("extra_delay", "extra delay"), cells);
        }
    }

    /// Returns `None` for a team that is as fast as the advised one.
    fn extra_delay(&self, row: usize) -> Option<String> {
        let findings = &self.view.findings;
        if findings.decision.advised.iter().any(|advised| advised.ties.contains(&row)) {
            return None;
        }
        let verdicts = &findings.summary.verdicts;
        findings.summary.extra_delay(verdicts.of_row(row)?, verdicts.of_row(self.rows[0])?).as_ref().map(causes::name)
    }

    /// Returns the sentences that explain the mark and the calls of the `table`.
    pub(crate) fn legend(&self, table: &Table) -> Vec<String> {
        let marks: Vec<PointMark> = self.rows.iter().map(|&row| self.points.marks[row]).collect();
        let mut legend = PointMark::legend(&marks, "advised");
        if table.columns().iter().any(|column| column.key == "calls") {
            legend.extend(describe_calls(self.view.sweep));
        }
        legend
    }
}

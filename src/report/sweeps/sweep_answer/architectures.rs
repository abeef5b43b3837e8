//! The screen that compares three or more architectures: a row for each at the advised size, and a row of speedups for
//! each over all sizes. The laws and losses are those of the advised architecture.

use crate::experiment::advice::Subject;
use crate::experiment::result::evenly;
use crate::experiment::summary::verdict::LawVerdict;
use crate::prediction::answer::VerdictBasis;
use crate::problem::one_line;
use crate::record::MAKESPAN_KEY;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::point_grid::{ColumnRole, GridColumn, GridData};
use crate::report::sweeps::sweep_answer::team_table::TeamTable;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::wording::findings::laws::bounding_law;

/// Up to this many architectures fit side by side in the table of points.
const MOST_SIDE_BY_SIDE: usize = 2;
/// The table of speedups has a column for at most this many sizes, and one for the advised size.
const MOST_SIZES: usize = 12;

/// The architectures of a sweep, compared at one size.
pub(super) struct ArchitectureComparison<'a> {
    view: &'a SweepView<'a>,
    advised: usize,
    /// The advised size, or the largest one if a single agent is advised.
    agents: u32,
    /// Each curve with its row at that size, the fastest first.
    curves: Vec<(&'a LawVerdict, usize)>,
}

impl<'a> ArchitectureComparison<'a> {
    /// Returns `None` unless size and architecture are the only axes, and the speedups say all that differs between
    /// sizes. They do not if runs fail, if the question is not about time, or if measurements stand beside them.
    pub(super) fn new(view: &'a SweepView<'a>) -> Option<ArchitectureComparison<'a>> {
        let findings = &view.findings;
        let summary = &findings.summary;
        let has_only_architectures =
            matches!(view.axes_without_size()[..], [axis] if view.sweep.axes[axis] == "architecture");
        let is_simulated = findings.verdict_basis() == Some(VerdictBasis::Simulated) && findings.measured.is_none();
        let is_about_time = view.metric == MAKESPAN_KEY && summary.completed == summary.runs;
        let is_team_sweep = findings.focus.subject == Subject::Teams && !view.is_comparison;
        if !(has_only_architectures && is_simulated && is_about_time && is_team_sweep) {
            return None;
        }

        let advised = findings.decision.only?;
        let agents = if summary.agents(advised) > 1 { summary.agents(advised) } else { summary.largest_team? };
        let mut curves = Vec::new();
        for curve in &summary.verdicts.curves {
            curves.push((curve, curve.team(agents)?.point));
        }
        let time = |row: usize| view.value(row).map_or(f64::INFINITY, |time| time.estimate);
        curves.sort_by(|(_, one), (_, other)| time(*one).total_cmp(&time(*other)));

        (curves.len() > MOST_SIDE_BY_SIDE).then_some(ArchitectureComparison { view, advised, agents, curves })
    }

    /// Returns the advised architecture's curve, or the fastest one if a single agent is advised.
    pub(super) fn main_curve(&self) -> &'a LawVerdict {
        let &(curve, _) = self.curves.iter().find(|(_, row)| *row == self.advised).unwrap_or(&self.curves[0]);
        curve
    }

    pub(super) fn name(&self, curve: &LawVerdict) -> String {
        one_line(self.view.findings.summary.architecture(curve.last_point())).into_owned()
    }

    /// Builds the table of the architectures at the compared size, and its legend.
    pub(super) fn at_one_size(&self, points: &GridData<'_>) -> (Table, Vec<String>) {
        let teams = TeamTable { view: self.view, points, rows: self.curves.iter().map(|&(_, row)| row).collect() };
        let mut table = teams.figures(&format!("with {}", self.view.terms().in_short(self.agents, "")));
        teams.add_extra_delays(&mut table);
        let legend = teams.legend(&table);
        (table, legend)
    }

    /// Builds the table of speedups, and a note on the sizes that it leaves out. One agent has a column only if its
    /// time depends on the architecture.
    pub(super) fn speedups(&self, points: &GridData<'_>) -> (Table, Option<String>) {
        let main_curve = self.main_curve();
        let all_sizes: Vec<u32> =
            main_curve.teams.iter().map(|team| team.agents).filter(|&size| self.is_shown(size)).collect();
        let kept = evenly(all_sizes.len(), MOST_SIZES);
        let sizes: Vec<u32> = (0..all_sizes.len())
            .filter(|index| kept.contains(index) || all_sizes[*index] == self.agents)
            .map(|index| all_sizes[index])
            .collect();

        let mut columns = vec![Column::text("architecture", "speedup by agents")];
        columns.extend(sizes.iter().map(|&size| Column::number(&size.to_string(), &number::count(size.into()))));
        let mut table = Table::new(columns);

        for column in points.columns.iter().filter(|column| column.role == ColumnRole::Law) {
            let name = if column.key == "amdahl" { bounding_law(main_curve.is_scaled) } else { &column.title };
            table.push(speedup_row(name, column, main_curve, &sizes));
        }
        for column in points.columns.iter().filter(|column| column.key == "speedup") {
            for (curve, _) in &self.curves {
                table.push(speedup_row(&self.name(curve), column, curve, &sizes));
            }
        }

        let omission = format!("{} of {} team sizes; -v adds more.", sizes.len(), all_sizes.len());
        (table, (sizes.len() < all_sizes.len()).then_some(omission))
    }

    fn is_shown(&self, agents: u32) -> bool {
        agents > 1 || self.view.architecture_affects_one_agent
    }
}

/// Returns a `name`, followed by the cells that a column of speedups has for some `sizes` of a curve.
fn speedup_row(name: &str, column: &GridColumn, curve: &LawVerdict, sizes: &[u32]) -> Vec<Cell> {
    let mut cells = vec![Cell::text(name)];
    for &size in sizes {
        let cell = Cell::optional(curve.team(size), |team| column.cells[team.point].clone());
        cells.push(Cell { shown: cell.shown.trim_end_matches('x').to_owned(), ..cell });
    }
    cells
}

//! The table of the best team by conditions.
//!
//! It is called the grid. Its rows and columns are the values of up to two conditions, and
//! each cell names the team to use there. A *kind* of team is an architecture with its settings, at any size. A brief
//! grid names the *usual* kinds once in its caption, and a cell with such a kind gives only the team size.

use unicode_width::UnicodeWidthStr;

use crate::experiment::result::evenly;
use crate::experiment::summary::best_teams::{GridCell, GridSide};
use crate::experiment::summary::ranking::{PricedTeam, TeamKind};
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::problem::{one_line, plural};
use crate::report::listed;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::sweep_summary::advice::{any_of, kind_names, level_kinds, ranked_kinds};
use crate::report::sweeps::sweep_summary::sentences::{cost_format, count, kind_name, metric_name, yardstick};
use crate::report::wording::conditions;

/// If the width is limited, a grid of two conditions has at most this many rows.
const GRID_ROWS: usize = 5;
/// A grid of two conditions keeps this many columns even if they do not fit.
const MIN_COLUMNS: usize = 2;
/// The width of output that has no limit on its width.
const UNLIMITED_WIDTH: usize = usize::MAX;
/// The number of spaces between two columns.
const COLUMN_GAP: usize = 2;

/// The metrics that follow the team in a cell of the grid.
#[derive(Clone, Copy)]
enum CellDetail {
    None,
    /// The metric by which teams are ranked, such as the speedup.
    Ranking,
    RankingAndCost,
}

/// A table under a caption, which has no closing punctuation.
pub(in crate::report) struct CaptionedTable {
    pub(in crate::report) caption: String,
    pub(in crate::report) table: Table,
}

fn text(text: &str) -> Cell {
    Cell::text(one_line(text))
}

/// Returns the cells of the grid that have an advised team.
pub(super) fn filled_cells(part: &WorkSummary) -> impl Iterator<Item = &GridCell> {
    part.best.grid.cells.iter().flatten().flatten()
}

/// Returns the distinct sets of kinds that tie somewhere in the grid, sorted.
fn tie_sets(part: &WorkSummary) -> Vec<Vec<TeamKind>> {
    let mut sets: Vec<Vec<TeamKind>> = filled_cells(part).filter_map(tied_kinds).collect();
    sets.sort();
    sets.dedup();
    sets
}

/// Returns the advised kind of a cell and the kinds that tie with it, sorted. Returns `None` if there is no tie.
fn tied_kinds(cell: &GridCell) -> Option<Vec<TeamKind>> {
    let mut kinds: Vec<TeamKind> = cell.ties.iter().chain([&cell.team.kind]).cloned().collect();
    kinds.sort();
    (kinds.len() > 1).then_some(kinds)
}

fn tie_label(index: usize, tie_count: usize) -> String {
    if tie_count == 1 { "tie".to_owned() } else { format!("tie {}", index + 1) }
}

/// Returns the label of a cell with a tie: `tie`, or `tie 2` if the grid has several.
fn tie_name(part: &WorkSummary, cell: &GridCell) -> Option<String> {
    let kinds = tied_kinds(cell)?;
    let sets = tie_sets(part);
    Some(tie_label(sets.iter().position(|set| *set == kinds)?, sets.len()))
}

/// Explains the labels of the ties: `; tie: preassigned and self_claim`.
fn tie_key(part: &WorkSummary) -> String {
    let sets = tie_sets(part);
    let entries = sets.iter().enumerate();
    let parts: Vec<String> =
        entries.map(|(index, set)| format!("; {}: {}", tie_label(index, sets.len()), kind_names(set))).collect();
    parts.concat()
}

/// Returns the kinds that the cells of a brief grid do not name. These are the kinds that are a good choice under
/// nearly all conditions. If there are none and the sizes in the grid differ, the kind that wins most often is used.
fn usual_kinds(summary: &SweepSummary, part: &WorkSummary) -> Vec<TeamKind> {
    // If all teams have the same size, a cell with only the size would say nothing.
    let has_one_team_size = summary.largest_team.is_none();
    if has_one_team_size {
        return Vec::new();
    }

    let mut kinds = level_kinds(&part.best);
    if kinds.is_empty() && has_different_sizes(part) {
        // A single agent has an empty architecture.
        let mut by_wins = ranked_kinds(&part.best).into_iter().map(|(kind, _)| kind);
        kinds.extend(by_wins.find(|kind| !kind.architecture.is_empty()));
    }
    kinds.into_iter().cloned().collect()
}

fn has_different_sizes(part: &WorkSummary) -> bool {
    let mut sizes = filled_cells(part).map(|cell| cell.team.agents);
    let Some(first) = sizes.next() else { return false };
    sizes.any(|size| size != first)
}

/// Returns true if the cell's team is of a usual kind or ties with one. A single agent only needs the same settings.
fn is_usual(cell: &GridCell, usual_kinds: &[TeamKind]) -> bool {
    let PricedTeam { agents, kind, .. } = &cell.team;
    usual_kinds
        .iter()
        .any(|usual| usual == kind || cell.ties.contains(usual) || (*agents == 1 && usual.settings == kind.settings))
}

/// Names the team of a cell: `8 self_claim`, `8 agents, tie`, or `8 agents` if all cells have the same kind. A team of
/// a `usual` kind is just `8`, even if it ties. A `?` follows if more runs could change the choice.
fn team_name(part: &WorkSummary, cell: &GridCell, usual: &[TeamKind]) -> String {
    let PricedTeam { agents, kind, .. } = &cell.team;
    let has_one_kind = part.best.winners.len() == 1 && part.best.advised.iter().all(|advice| advice.ties.is_empty());
    if cell.is_open {
        return format!("{agents}+");
    }
    let name = if is_usual(cell, usual) {
        agents.to_string()
    } else if let Some(tie) = tie_name(part, cell) {
        format!("{}, {tie}", plural(*agents, "agent"))
    } else if *agents > 1 && !has_one_kind {
        format!("{agents} {}", kind_name(kind))
    } else {
        conditions::choices(&kind.settings).iter().fold(plural(*agents, "agent"), |text, setting| text + ", " + setting)
    };
    if cell.is_settled { name } else { name + "?" }
}

/// Returns a clause that names the values at which the conditions outside the grid are held.
fn held(summary: &SweepSummary, part: &WorkSummary) -> String {
    let held = &part.best.grid.held;
    if summary.is_sampled {
        ", from pooled samples".to_owned()
    } else if held.is_empty() {
        String::new()
    } else {
        format!(", with {}", conditions::phrase(held))
    }
}

/// Formats a cell of the grid, such as `8 self_claim (5.2x)`. If there is no team to choose, it has only the figure.
fn grid_cell(part: &WorkSummary, cell: Option<&GridCell>, detail: CellDetail, usual: &[TeamKind]) -> Cell {
    let Some(cell) = cell else { return Cell::none() };
    let (_, show) = yardstick(part);
    let value = show(cell.value);
    if !part.best.has_choice {
        return text(&value);
    }

    let name = team_name(part, cell, usual);
    if cell.is_measured_choice {
        return text(&format!("{name} (by measurement)"));
    }
    text(&match detail {
        CellDetail::None => name,
        CellDetail::Ranking => format!("{name} ({value})"),
        CellDetail::RankingAndCost => format!("{name} ({value}, {})", cost_format(part)(cell.team.cost)),
    })
}

/// Builds the table of the best teams, with as many columns as fit into `width`. Returns `None` if the sweep has no
/// conditions or no advice.
pub(in crate::report) fn grid_table(summary: &SweepSummary, width: usize) -> Option<CaptionedTable> {
    sized_grid(summary, width, None)
}

/// Builds the [`grid_table`]. With a `brief_limit`, the grid is brief: it has at most that many rows and columns, and
/// no costs.
pub(super) fn sized_grid(summary: &SweepSummary, width: usize, brief_limit: Option<usize>) -> Option<CaptionedTable> {
    let part = summary.parts.first().filter(|part| !part.best.advised.is_empty())?;
    let grid = &part.best.grid;
    let column_side = grid.columns.as_ref()?;
    let column_name = conditions::name(&column_side.name);
    let is_brief = brief_limit.is_some();

    let mut builder = GridBuilder {
        part,
        usual: if is_brief { usual_kinds(summary, part) } else { Vec::new() },
        most_detail: if is_brief { CellDetail::Ranking } else { CellDetail::RankingAndCost },
        most_values: brief_limit.unwrap_or(usize::MAX),
        left_out: Vec::new(),
    };
    let (table, detail, axes_phrase) = if let Some(row_side) = &grid.rows {
        let (table, detail) = builder.two_way_table(column_side, row_side, width);
        // A brief caption omits the rows, because the corner of the table names them.
        let row_name = conditions::name(&row_side.name);
        (table, detail, if is_brief { column_name } else { format!("{row_name} (rows) and {column_name} (columns)") })
    } else {
        (builder.one_way_table(column_side), builder.most_detail, column_name)
    };

    let caption = builder.caption(summary, detail, &axes_phrase);
    Some(CaptionedTable { caption, table })
}

/// Names the figure by which teams are ranked, such as "speedup".
fn ranking_figure_name(part: &WorkSummary) -> String {
    let (name, _) = yardstick(part);
    metric_name(part, name)
}

/// Returns the start of the grid's caption, which says what the cells hold: "Team to use (speedup, cost)".
fn caption_subject(part: &WorkSummary, detail: CellDetail, usual: &[TeamKind]) -> String {
    let figure = ranking_figure_name(part);
    if !part.best.has_choice {
        return format!("Mean {figure}");
    }

    match detail {
        CellDetail::RankingAndCost => {
            format!("Team to use ({figure}, {})", if part.best.has_prices { "cost" } else { "tokens" })
        }
        CellDetail::Ranking if !usual.is_empty() => format!("Agents to use (and {figure})"),
        CellDetail::Ranking => format!("Team to use (and its {figure})"),
        CellDetail::None => "Team to use".to_owned(),
    }
}

/// Returns the end of the grid's caption, which names the usual kinds of team and the ties.
fn grid_key(summary: &SweepSummary, part: &WorkSummary, usual: &[TeamKind]) -> String {
    let has_other_kinds = summary.architectures.len() > 1 || part.best.winners.len() > 1;
    let exception = if filled_cells(part).all(|cell| is_usual(cell, usual)) { "" } else { " unless named" };
    let mut key =
        if has_other_kinds && !usual.is_empty() { format!("; {}{exception}", any_of(usual)) } else { String::new() };

    let shows_ties = filled_cells(part).any(|cell| !is_usual(cell, usual) && tied_kinds(cell).is_some());
    if shows_ties {
        key += &tie_key(part);
    }
    key
}

fn label(side: &GridSide, index: usize) -> String {
    conditions::value(&side.name, &side.values[index])
}

/// Lays out the grid of advice, and records the values of conditions that it leaves out.
struct GridBuilder<'a> {
    part: &'a WorkSummary,
    /// The kinds of team that cells do not name.
    usual: Vec<TeamKind>,
    /// The figures that a cell shows if there is room for them.
    most_detail: CellDetail,
    /// The limit on rows and on columns.
    most_values: usize,
    /// A phrase for each condition that is not shown in full: `5 of 9 values of latency`.
    left_out: Vec<String>,
}

impl GridBuilder<'_> {
    /// Returns the caption of the finished table, such as "Team to use (speedup, cost) by task time, with no errors".
    fn caption(&self, summary: &SweepSummary, detail: CellDetail, axes_phrase: &str) -> String {
        let subject = caption_subject(self.part, detail, &self.usual);
        let held_conditions = held(summary, self.part);
        let omissions = if self.left_out.is_empty() {
            String::new()
        } else {
            format!("; {} (--format csv has all)", listed(&self.left_out))
        };
        let key = grid_key(summary, self.part, &self.usual);
        one_line(&format!("{subject} by {axes_phrase}{held_conditions}{omissions}{key}")).into_owned()
    }

    fn cell(&self, row: usize, column: usize, detail: CellDetail) -> Cell {
        grid_cell(self.part, self.part.best.grid.cells[row][column].as_ref(), detail, &self.usual)
    }

    /// Returns the indices of up to `most` evenly spaced values of a condition.
    fn pick(&mut self, side: &GridSide, most: usize) -> Vec<usize> {
        let picked = evenly(side.values.len(), most.min(self.most_values));
        let values_run = side.all;
        if picked.len() < values_run {
            let name = conditions::name(&side.name);
            self.left_out.push(format!("{} of {} values of {name}", picked.len(), count(values_run)));
        }
        picked
    }

    /// Builds the table for a single condition, with one row per value.
    fn one_way_table(&mut self, side: &GridSide) -> Table {
        let title = if self.part.best.has_choice { "team".to_owned() } else { ranking_figure_name(self.part) };
        let mut table =
            Table::new(vec![Column::text("condition", &conditions::name(&side.name)), Column::text("team", &title)]);
        for column in self.pick(side, usize::MAX) {
            table.push(vec![text(&label(side, column)), self.cell(0, column, self.most_detail)]);
        }
        table
    }

    /// Builds the table for two conditions. Also returns the figures that the cells have room for within `width`.
    fn two_way_table(&mut self, across: &GridSide, down: &GridSide, width: usize) -> (Table, CellDetail) {
        let rows = self.pick(down, if width == UNLIMITED_WIDTH { usize::MAX } else { GRID_ROWS });
        let corner = conditions::name(&down.name);
        let label_width =
            down.values.iter().chain([&corner]).map(|label| label.width() + COLUMN_GAP).max().unwrap_or(0);

        // Figures are dropped before columns are.
        let fits =
            |column_count, detail| label_width + self.columns_width(across, &rows, column_count, detail) <= width;
        let mut detail = self.most_detail;
        if matches!(detail, CellDetail::RankingAndCost) && !fits(self.most_values, detail) {
            detail = CellDetail::Ranking;
        }
        if matches!(detail, CellDetail::Ranking) && !fits(self.most_values, detail) {
            detail = CellDetail::None;
        }
        let mut column_counts = (MIN_COLUMNS..=across.values.len()).rev();
        let most_columns = column_counts.find(|&column_count| fits(column_count, detail)).unwrap_or(MIN_COLUMNS);
        let columns = self.pick(across, most_columns);

        let mut header = vec![Column::text(&down.name, &corner)];
        header.extend(columns.iter().map(|&column| Column::text(&across.values[column], &label(across, column))));
        let mut table = Table::new(header);
        for &row in &rows {
            let mut cells = vec![text(&label(down, row))];
            cells.extend(columns.iter().map(|&column| self.cell(row, column, detail)));
            table.push(cells);
        }
        (table, detail)
    }

    /// Returns the width of up to `most` evenly spaced columns, with the gaps between them.
    fn columns_width(&self, across: &GridSide, rows: &[usize], most: usize, detail: CellDetail) -> usize {
        let mut total = 0;
        for column in evenly(across.values.len(), most) {
            let cells = rows.iter().map(|&row| self.cell(row, column, detail).shown.width());
            total += cells.fold(label(across, column).width(), usize::max) + COLUMN_GAP;
        }
        total
    }
}

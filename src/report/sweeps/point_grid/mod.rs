//! The table of a sweep: every point that was asked for, with the metrics that vary.
//!
//! The axes of the sweep run down the table, except that one axis may run across it as groups of columns. To fit a
//! terminal, the layout first drops optional ("spare") columns, and then, as a last resort, leaves out lines. A law
//! never appears without the simulated speedup, even if the table then has to be split.
//!
//! A *row* is a point of the sweep, given by its index, and a *line* is a line of the printed table. A table is
//! *thinned* if some lines are left out. A *condition* is an axis that the user cannot decide, unlike the architecture
//! or the team size. An *arrangement* decides which axes label the lines, and which axis, if any, forms the groups.

mod arrangement;
mod bars;
mod columns;

use unicode_width::UnicodeWidthStr;

use crate::experiment::SweepResult;
use crate::experiment::advice::group_rows;
use crate::experiment::optimal::Shortfall;
use crate::experiment::result::{axis_name, is_agents};
use crate::experiment::size_search::LimitStanding;
use crate::experiment::sweep::table_reader::EXTRAPOLATED_COLUMN;
use crate::problem::one_line;
use crate::report::document::{Detail, Document, TableFit};
use crate::report::render::number;
use crate::report::render::split;
use crate::report::render::table::{Cell, Column, TERMINAL_WIDTH, Table, Tint};
use crate::report::wording::logged_load::BEYOND_THE_LOG;
use crate::report::wording::terms::Terms;
use crate::report::wording::{conditions, team_names};
use arrangement::{Arrangement, VaryingAxes, first_row};
pub(crate) use bars::{CurveBars, SpeedupBar, with_bars};
pub(crate) use columns::{
    ColumnRole, GridColumn, SpareColumn, gunther_column, law_columns, on_time_column, speedup_format,
};

/// The line limit of a table that fits a screen.
const MOST_LINES: usize = 30;
/// The line limit of a thinned table, which may be longer than a screen.
const MOST_LINES_WHEN_THINNED: usize = 64;
/// A line of a terminal is assumed to have room for at most this many points.
const MOST_POINTS_PER_LINE: usize = 12;
/// A table with more points than this never fits a screen, so no layout is tried.
const MOST_POINTS_TO_LAY_OUT: usize = MOST_POINTS_PER_LINE * MOST_LINES;
/// The number of spaces before each column.
const COLUMN_GAP: usize = 2;
/// A group of columns needs at least this many characters.
const MIN_GROUP_WIDTH: usize = 4;
/// The title of a group is followed by a rule only if at least this many characters are left.
const MIN_RULE_WIDTH: usize = 3;

/// Selects the spare columns of a layout. `Some(column)` keeps `column` and the later variants of `SpareColumn`, and
/// `None` keeps no spare column.
type SpareCutoff = Option<SpareColumn>;

/// `Tokens` is the first variant, so this cutoff drops nothing.
const KEEP_ALL_SPARES: SpareCutoff = Some(SpareColumn::Tokens);
const DROP_ALL_SPARES: SpareCutoff = None;
/// The cutoffs that are tried, from the widest table to the narrowest.
const SPARE_CUTOFFS: [SpareCutoff; 5] = [
    KEEP_ALL_SPARES,
    Some(SpareColumn::SecondTime),
    Some(SpareColumn::Speedup),
    Some(SpareColumn::Cost),
    DROP_ALL_SPARES,
];

/// The sign that follows the main metric of a point.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum PointMark {
    None,
    Advised,
    /// The last point of a curve on which more agents keep helping.
    Open,
    Overloaded,
    Late,
    OverBudget,
    /// The runs cannot tell whether the team meets the deadline and the budget.
    Undecided,
}

impl PointMark {
    /// Returns the mark of a team that misses a limit, or comes close to that.
    pub(crate) fn for_standing(standing: &LimitStanding) -> PointMark {
        match standing.shortfall {
            Some(Shortfall::Late) => PointMark::Late,
            Some(Shortfall::OverBudget) => PointMark::OverBudget,
            Some(Shortfall::CloseToDeadline | Shortfall::CloseToBudget) => PointMark::Undecided,
            Some(Shortfall::Incomplete) | None => PointMark::None,
        }
    }

    /// Explains those `marks` that occur. `advised` is the meaning of the star.
    pub(crate) fn legend(marks: &[PointMark], advised: &str) -> Vec<String> {
        let advised = format!("* {advised}.");
        let meanings = [
            (PointMark::Advised, advised.as_str()),
            (PointMark::Open, "+ more agents keep helping."),
            (PointMark::Overloaded, "! overloaded."),
            (PointMark::Late, "! late."),
            (PointMark::OverBudget, "$ over budget."),
            (PointMark::Undecided, "? too close to call."),
        ];
        let used = meanings.into_iter().filter(|(mark, _)| marks.contains(mark));
        used.map(|(_, meaning)| meaning.to_owned()).collect()
    }

    /// Appends the sign to a cell. An unmarked cell is padded to the same width, so that the figures line up.
    pub(crate) fn add_to(self, cell: &mut Cell) {
        let (sign, tint) = match self {
            PointMark::None => ("  ", cell.tint),
            PointMark::Advised => (" *", Tint::Good),
            PointMark::Open => (" +", cell.tint),
            PointMark::Overloaded | PointMark::Late => (" !", Tint::Bad),
            PointMark::OverBudget => (" $", Tint::Bad),
            PointMark::Undecided => (" ?", cell.tint),
        };
        cell.shown.push_str(sign);
        cell.tint = tint;
    }
}

/// The points of a sweep with their metrics, before they are laid out.
pub(crate) struct GridData<'a> {
    pub(crate) sweep: &'a SweepResult,
    pub(crate) terms: Terms,
    pub(crate) columns: Vec<GridColumn>,
    /// One for each row of the sweep.
    pub(crate) marks: Vec<PointMark>,
}

/// A column as it is laid out, with a cell for each line.
struct PlacedColumn {
    column: Column,
    /// The index of the group that the column belongs to; `None` for labels and shared columns.
    group: Option<usize>,
    cells: Vec<Cell>,
}

impl PlacedColumn {
    fn width(&self) -> usize {
        self.cells.iter().map(|cell| cell.shown.width()).fold(self.column.title.width(), usize::max)
    }

    fn is_blank(&self) -> bool {
        self.cells.iter().all(|cell| cell.shown.trim().is_empty())
    }

    /// Returns the column, with its title padded to `width` if it belongs to a group.
    fn padded_column(&self, width: usize) -> Column {
        let padding = if self.group.is_some() { width - self.column.title.width() } else { 0 };
        Column { title: " ".repeat(padding) + &self.column.title, ..self.column.clone() }
    }
}

/// A table of points that has been laid out.
pub(crate) struct PointGrid {
    columns: Vec<PlacedColumn>,
    /// The title of each group of columns. There is one group per value of the `across` axis.
    groups: Vec<String>,
    /// The number of columns that name the lines.
    label_count: usize,
    /// How many points are shown, if the table is thinned. `None` if all points are shown.
    point_counts: Option<PointCounts>,
    /// For each line, its first row of the sweep.
    rows: Vec<usize>,
    /// The bars that a terminal draws beside a single curve.
    pub(crate) bars: Option<CurveBars>,
}

/// How many points of a sweep a table shows.
#[derive(Clone, Copy)]
struct PointCounts {
    shown: usize,
    all: usize,
}

impl GridData<'_> {
    /// Lays out all points if they fit the lines of a screen, and otherwise returns a thinned table.
    ///
    /// Returns `None` instead of a thinned table if a condition and another axis vary. The caller can then summarise
    /// the sweep for each value of the condition.
    pub(crate) fn fitting(&self) -> Option<PointGrid> {
        let axes = VaryingAxes::of(self.sweep);
        let can_be_summarised = axes.has_conditions && axes.count() > 1;
        if self.sweep.rows.len() <= MOST_POINTS_TO_LAY_OUT
            && let Some(grid) = self.complete_grid_within(&axes, MOST_LINES)
        {
            return Some(grid);
        }
        if can_be_summarised { None } else { Some(self.thinned()) }
    }

    /// Lays out the points with the wanted sizes, if they fit a screen.
    pub(crate) fn fitting_sizes(&self, is_wanted: &dyn Fn(u32) -> bool) -> Option<PointGrid> {
        let axes = VaryingAxes::of(self.sweep);
        let mut arrangements = self.arrangements(&axes);
        for arrangement in &mut arrangements {
            arrangement.lines.retain(|line| is_wanted(self.sweep.rows[first_row(line)].agents));
        }
        arrangements.retain(|arrangement| arrangement.lines.len() <= MOST_LINES);
        self.widest_fitting_grid(&axes, &arrangements)
    }

    /// Returns the first layout that fits the terminal, with as many spare columns as possible.
    fn widest_fitting_grid(&self, axes: &VaryingAxes, arrangements: &[Arrangement]) -> Option<PointGrid> {
        for cutoff in SPARE_CUTOFFS {
            for arrangement in arrangements {
                let grid = self.lay_out(axes, arrangement, cutoff);
                if grid.width() <= TERMINAL_WIDTH {
                    return Some(grid);
                }
            }
        }
        None
    }

    /// Returns a table that is thinned to about `MOST_LINES_WHEN_THINNED` lines, if it would otherwise be longer.
    pub(crate) fn thinned(&self) -> PointGrid {
        self.grid_thinned_to(MOST_LINES_WHEN_THINNED)
    }

    /// Returns a table of the whole sweep. It fits a screen if possible, but no point is left out.
    pub(crate) fn whole(&self) -> PointGrid {
        self.complete_grid_within(&VaryingAxes::of(self.sweep), MOST_LINES)
            .unwrap_or_else(|| self.grid_thinned_to(usize::MAX))
    }

    /// Lays out a table of about `max_lines` lines at most, leaving out points if necessary.
    fn grid_thinned_to(&self, max_lines: usize) -> PointGrid {
        let axes = VaryingAxes::of(self.sweep);
        if let Some(grid) = self.complete_grid_within(&axes, max_lines) {
            return grid;
        }

        let mut arrangements = self.arrangements(&axes);
        arrangements.sort_by_key(|arrangement| arrangement.lines.len());

        let mut widest_grid = None;
        for mut arrangement in arrangements {
            let point_counts = self.thin_arrangement(&mut arrangement, max_lines);
            for cutoff in SPARE_CUTOFFS {
                let grid = PointGrid { point_counts, ..self.lay_out(&axes, &arrangement, cutoff) };
                if grid.width() <= TERMINAL_WIDTH {
                    return grid;
                }
                if cutoff == KEEP_ALL_SPARES {
                    widest_grid = Some(grid);
                }
            }
        }
        // No layout is narrow enough, so the last arrangement is used with all of its columns.
        widest_grid.expect("there is always an arrangement without groups")
    }

    /// Thins an arrangement to about `max_lines` lines, keeping the advised points. Returns the counts of points if any
    /// point was left out.
    fn thin_arrangement(&self, arrangement: &mut Arrangement, max_lines: usize) -> Option<PointCounts> {
        let all = arrangement.points();
        if arrangement.lines.len() > max_lines {
            arrangement
                .thin(self.sweep, max_lines, &|row| matches!(self.marks[row], PointMark::Advised | PointMark::Open));
        }
        let shown = arrangement.points();
        if shown < all { Some(PointCounts { shown, all }) } else { None }
    }

    /// Returns the arrangements in the order in which they are tried. One of them always has no groups.
    fn arrangements(&self, axes: &VaryingAxes) -> Vec<Arrangement> {
        let mut arrangements = Vec::new();
        if axes.count() > 1 {
            // Any varying axis except the team size can form the groups.
            for &axis in &axes.others {
                let has_few_values = MIN_GROUP_WIDTH * group_rows(self.sweep, &[axis]).len() < TERMINAL_WIDTH;
                if has_few_values {
                    arrangements.push(Arrangement::new(self.sweep, axes, Some(axis)));
                }
            }
        }

        // If the team size does not vary, the plain arrangement with one line per point is tried first.
        let position = if axes.size.is_some() { arrangements.len() } else { 0 };
        arrangements.insert(position, Arrangement::new(self.sweep, axes, None));
        arrangements
    }

    /// Lays out all points in at most `max_lines` lines, keeping as many spare columns as the terminal has room for.
    /// If every layout is too wide, the result is a table without groups, provided that it has few enough lines.
    fn complete_grid_within(&self, axes: &VaryingAxes, max_lines: usize) -> Option<PointGrid> {
        let mut arrangements = self.arrangements(axes);
        arrangements.retain(|arrangement| arrangement.lines.len() <= max_lines);

        if let Some(grid) = self.widest_fitting_grid(axes, &arrangements) {
            return Some(grid);
        }

        // If there is room for the speedups and the laws, the caller can omit the times, or else the table is split.
        if let Some(speedups) = self.without_times()
            && let Some(arrangement) = arrangements.iter().find(|arrangement| {
                arrangement.across.is_some()
                    && speedups.lay_out(axes, arrangement, DROP_ALL_SPARES).width() <= TERMINAL_WIDTH
            })
        {
            return Some(self.lay_out(axes, arrangement, DROP_ALL_SPARES));
        }

        // Long values of an axis can make every table too wide. The cells of a table without groups can be wrapped.
        let plain = arrangements.iter().find(|arrangement| arrangement.across.is_none())?;
        // Of the spare columns, only the cost is kept.
        Some(self.lay_out(axes, plain, Some(SpareColumn::Cost)))
    }

    /// Returns true for the simulated speedup, if the table has the speedup of a law.
    fn is_beside_law(&self, column: &GridColumn) -> bool {
        column.key == "speedup" && self.columns.iter().any(|other| other.role == ColumnRole::Law)
    }

    /// Returns the metrics with the speedup in place of the time, if that speedup is compared with a law.
    pub(crate) fn without_times(&self) -> Option<Self> {
        let mut columns = self.columns.clone();
        columns.retain(|column| column.role != ColumnRole::Main);
        columns.iter_mut().find(|column| self.is_beside_law(column))?.role = ColumnRole::Main;
        Some(GridData { columns, marks: self.marks.clone(), ..*self })
    }

    /// Builds the table of an arrangement, with the spare columns that `cutoff` keeps.
    fn lay_out(&self, axes: &VaryingAxes, arrangement: &Arrangement, cutoff: SpareCutoff) -> PointGrid {
        let has_groups = arrangement.across.is_some();
        let shown_columns =
            self.columns.iter().filter(|column| self.is_beside_law(column) || is_shown(column, axes, cutoff));
        // A law that has the same values in every group is shown only once.
        let (shared, per_group): (Vec<&GridColumn>, Vec<&GridColumn>) = shown_columns
            .partition(|column| has_groups && column.role == ColumnRole::Law && is_same_across(column, arrangement));

        let mut columns = self.label_columns(arrangement);
        let label_count = columns.len();
        let first_rows: Vec<Option<usize>> = arrangement.lines.iter().map(|line| Some(first_row(line))).collect();
        columns.extend(shared.iter().map(|column| self.place(column, &first_rows, None)));

        for group in 0..arrangement.groups.len() {
            let rows: Vec<Option<usize>> = arrangement.lines.iter().map(|line| line[group]).collect();
            for figure in &per_group {
                let placed = self.place(figure, &rows, has_groups.then_some(group));
                if !placed.is_blank() {
                    columns.push(placed);
                }
            }
        }

        if !has_groups {
            columns.extend(self.beyond_log_column(&first_rows));
        }

        let groups = match arrangement.across {
            Some(axis) => arrangement.groups.iter().map(|&row| self.group_title(row, axis)).collect(),
            None => Vec::new(),
        };
        let rows = first_rows.into_iter().flatten().collect();
        PointGrid { columns, groups, label_count, point_counts: None, rows, bars: None }
    }

    /// Returns the cells of a metric for these rows of the sweep, one per line. The main metric also gets the marks.
    fn place(&self, figure: &GridColumn, rows: &[Option<usize>], group: Option<usize>) -> PlacedColumn {
        let mut column = Column::number(figure.key, &figure.title);
        let mut cells: Vec<Cell> =
            rows.iter().map(|row| row.map_or_else(Cell::default, |row| figure.cells[row].clone())).collect();

        let marks: Vec<PointMark> = rows.iter().map(|row| row.map_or(PointMark::None, |row| self.marks[row])).collect();
        if figure.role == ColumnRole::Main && marks.iter().any(|mark| *mark != PointMark::None) {
            column.title.push_str("  ");
            for (cell, mark) in cells.iter_mut().zip(marks) {
                mark.add_to(cell);
            }
        }
        PlacedColumn { column, group, cells }
    }

    /// Returns the column that marks the teams beyond the load of their profile's log, if there are any.
    fn beyond_log_column(&self, rows: &[Option<usize>]) -> Option<PlacedColumn> {
        let is_beyond = |row: &Option<usize>| row.is_some_and(|row| self.sweep.rows[row].is_extrapolated == Some(true));
        if !rows.iter().any(is_beyond) {
            return None;
        }
        let cells = rows.iter().map(|row| if is_beyond(row) { Cell::text(BEYOND_THE_LOG) } else { Cell::default() });
        Some(PlacedColumn { column: Column::text(EXTRAPOLATED_COLUMN, ""), group: None, cells: cells.collect() })
    }

    /// Returns the columns that name the lines.
    fn label_columns(&self, arrangement: &Arrangement) -> Vec<PlacedColumn> {
        let rows: Vec<usize> = arrangement.lines.iter().map(|line| first_row(line)).collect();
        if arrangement.down.is_empty() {
            return vec![self.size_column(&rows)];
        }
        arrangement.down.iter().map(|&axis| self.label_column(&rows, axis)).collect()
    }

    fn size_column(&self, rows: &[usize]) -> PlacedColumn {
        let cells = rows.iter().map(|&row| Cell::count(self.sweep.rows[row].agents.into())).collect();
        PlacedColumn { column: Column::number("agents", self.terms.sizes()), group: None, cells }
    }

    fn label_column(&self, rows: &[usize], axis: usize) -> PlacedColumn {
        if is_agents(&self.sweep.axes[axis]) {
            return self.size_column(rows);
        }
        let column = Column::text(&self.sweep.axes[axis], &conditions::title(axis_name(&self.sweep.axes, axis)));
        let cells = rows.iter().map(|&row| Cell::text(self.axis_value_text(row, axis))).collect();
        PlacedColumn { column, group: None, cells }
    }

    /// Returns the printed value of an axis at a row of the sweep.
    fn axis_value_text(&self, row: usize, axis: usize) -> String {
        let value = self.sweep.rows[row].axes.get(axis).map_or("", String::as_str);
        if self.sweep.axes[axis] != "architecture" {
            return conditions::value(
                axis_name(&self.sweep.axes, axis),
                &conditions::value_name(self.sweep, row, axis),
            );
        }

        let architectures: Vec<&str> = self.sweep.rows.iter().map(|row| self.sweep.architecture(row)).collect();
        one_line(team_names::short_name(value, &architectures)).into_owned()
    }

    fn group_title(&self, row: usize, axis: usize) -> String {
        match self.sweep.axes[axis].as_str() {
            "architecture" => self.axis_value_text(row, axis),
            "scaling" => format!("{} work", self.axis_value_text(row, axis)),
            _ => {
                format!("{} {}", conditions::title(axis_name(&self.sweep.axes, axis)), self.axis_value_text(row, axis))
            }
        }
    }

    /// Explains the marks that occur. `advised` is the meaning of the star.
    pub(crate) fn legend(&self, advised: &str) -> Vec<String> {
        PointMark::legend(&self.marks, advised)
    }
}

/// Returns true if a layout with this `cutoff` includes the column.
fn is_shown(column: &GridColumn, axes: &VaryingAxes, cutoff: SpareCutoff) -> bool {
    if !column.is_informative() {
        return false;
    }
    match column.role {
        ColumnRole::Spare(spare) => cutoff.is_some_and(|first| spare >= first),
        // Such a column is the first to be dropped, together with the first spare column.
        ColumnRole::SingleAxis => axes.count() <= 1 && cutoff == KEEP_ALL_SPARES,
        _ => true,
    }
}

fn is_same_across(column: &GridColumn, arrangement: &Arrangement) -> bool {
    arrangement.lines.iter().all(|line| {
        let first = &column.cells[first_row(line)];
        line.iter().flatten().all(|&row| column.cells[row].shown == first.shown)
    })
}

impl PointGrid {
    /// Returns the width of each column, with room for the title of its group.
    fn widths(&self) -> Vec<usize> {
        let mut widths: Vec<usize> = self.columns.iter().map(PlacedColumn::width).collect();
        for (group, title) in self.groups.iter().enumerate() {
            let members: Vec<usize> =
                (0..widths.len()).filter(|&index| self.columns[index].group == Some(group)).collect();
            let room: usize = members.iter().map(|&index| widths[index] + COLUMN_GAP).sum();
            // The first column of the group grows by whatever room the title lacks.
            if let Some(&first) = members.first() {
                widths[first] += (title.width() + COLUMN_GAP).saturating_sub(room);
            }
        }
        widths
    }

    fn width(&self) -> usize {
        self.widths().iter().map(|width| width + COLUMN_GAP).sum()
    }

    /// Returns true if some groups continue in a further table, even on a terminal of the usual width.
    pub(crate) fn is_split(&self) -> bool {
        !self.groups.is_empty() && self.width() > TERMINAL_WIDTH
    }

    pub(crate) fn has_column(&self, key: &str) -> bool {
        self.columns.iter().any(|placed| placed.column.key == key)
    }

    pub(crate) fn marks_teams_beyond_log(&self) -> bool {
        self.has_column(EXTRAPOLATED_COLUMN)
    }

    /// Returns a note on the points that are left out, if there are any.
    pub(crate) fn omission(&self) -> Option<String> {
        let counts = self.point_counts?;
        let shown = number::count(counts.shown as u64);
        let all = number::count(counts.all as u64);
        Some(format!("{shown} of {all} points; --format csv has all."))
    }

    /// Returns the table with one line of titles, each of which names its group.
    pub(crate) fn to_table(&self) -> Table {
        let mut table = Table::new(self.columns.iter().map(|placed| self.column_with_group(placed)).collect());
        for line in 0..self.line_count() {
            let cells = self.columns.iter().map(|placed| &placed.cells[line]);
            table.push(cells.map(|cell| Cell { shown: cell.shown.trim_end().to_owned(), ..cell.clone() }).collect());
        }
        table
    }

    /// Prefixes the key and the title of a column with the title of its group.
    fn column_with_group(&self, placed: &PlacedColumn) -> Column {
        let title = placed.column.title.trim_end();
        let Some(group) = placed.group.map(|group| &self.groups[group]) else {
            return Column { title: title.to_owned(), ..placed.column.clone() };
        };
        Column::number(&format!("{group}.{}", placed.column.key), &format!("{group}: {title}"))
    }

    fn line_count(&self) -> usize {
        self.columns.first().map_or(0, |column| column.cells.len())
    }

    /// Adds the table to a document. On a terminal, the titles of the groups get a line of their own.
    pub(crate) fn add_to(&self, document: &mut Document, detail: Detail) {
        if !detail.is_terminal() {
            document.table(self.to_table(), TableFit::Whole);
            return;
        }

        let widths = self.widths();
        let columns = self.columns.iter().zip(&widths).map(|(placed, &width)| placed.padded_column(width));
        let bars = self.drawn_bars(detail);
        let mut table = Table::new(columns.chain(bars.as_ref().map(|_| Column::text("bar", ""))).collect());
        for line in 0..self.line_count() {
            let mut cells: Vec<Cell> = self.columns.iter().map(|placed| placed.cells[line].clone()).collect();
            cells.extend(bars.as_ref().map(|bars| Cell::text(&bars[line])));
            cells[..self.repeated_labels(line)].fill(Cell::default());
            table.push(cells);
        }

        if self.groups.is_empty() {
            document.table(table, TableFit::Wrap);
            return;
        }

        // The groups that do not fit continue in further tables.
        let room = detail.columns.min(TERMINAL_WIDTH).saturating_sub(self.group_width(None, &widths));
        let group_widths: Vec<usize> =
            (0..self.groups.len()).map(|group| self.group_width(Some(group), &widths)).collect();
        let mut start = 0;
        while start < self.groups.len() {
            let groups = start..start + split::fitting_count(&group_widths[start..], room);
            let is_in_part = |index: &usize| self.columns[*index].group.is_none_or(|group| groups.contains(&group));
            let part = table.with_columns(&(0..self.columns.len()).filter(is_in_part).collect::<Vec<_>>());
            if start > 0 {
                document.gap();
            }
            start = groups.end;
            document.verbatim(self.group_line(groups, &widths)).table(part, TableFit::Whole);
        }
    }

    /// Returns a bar for each line, if the table has bars and the terminal has room for them.
    fn drawn_bars(&self, detail: Detail) -> Option<Vec<String>> {
        if !detail.is_terminal() || !self.groups.is_empty() {
            return None;
        }
        let room = detail.width.min(detail.columns).saturating_sub(self.width() + COLUMN_GAP);
        self.bars.as_ref()?.draw(&self.rows, room)
    }

    /// Explains the light part of the bars, if one is drawn.
    pub(crate) fn bar_legend(&self, detail: Detail) -> Option<String> {
        let has_gap = self.drawn_bars(detail)?.iter().any(|bar| bar.contains('░'));
        let law = self.bars.as_ref()?.law;
        has_gap.then(|| format!("░ is the gap to {law}."))
    }

    /// Returns the width of a group's columns, or of the columns that belong to no group.
    fn group_width(&self, group: Option<usize>, widths: &[usize]) -> usize {
        let members = self.columns.iter().zip(widths).filter(|(placed, _)| placed.group == group);
        members.map(|(_, width)| width + COLUMN_GAP).sum()
    }

    /// Returns how many leading labels of a line repeat the line above, and can be left blank. The last label is always
    /// shown.
    fn repeated_labels(&self, line: usize) -> usize {
        if line == 0 {
            return 0;
        }
        let leading_labels = &self.columns[..self.label_count - 1];
        leading_labels.iter().take_while(|placed| placed.cells[line] == placed.cells[line - 1]).count()
    }

    /// Returns the titles of some groups, each with a rule over its columns.
    fn group_line(&self, groups: std::ops::Range<usize>, widths: &[usize]) -> String {
        let mut line = " ".repeat(self.group_width(None, widths));
        for group in groups {
            let title = &self.groups[group];
            let rule_width = self.group_width(Some(group), widths).saturating_sub(title.width() + COLUMN_GAP);
            let rule = if rule_width < MIN_RULE_WIDTH {
                " ".repeat(rule_width)
            } else {
                format!(" {}", "─".repeat(rule_width - 1))
            };
            line.push_str(&" ".repeat(COLUMN_GAP));
            line.push_str(title);
            line.push_str(&rule);
        }
        line.trim_end().to_owned()
    }
}

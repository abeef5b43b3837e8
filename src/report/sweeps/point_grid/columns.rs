//! The metric columns of a table of points, and the columns for the scaling laws that all kinds of sweep share.

use crate::experiment::SweepResult;
use crate::experiment::size_search::LimitStanding;
use crate::experiment::summary::SweepSummary;
use crate::report::render::number;
use crate::report::render::table::Cell;

/// A predicted speedup gets a column only if it is lower than a simpler prediction by more than this share.
const PREDICTION_TOLERANCE: f64 = 0.02;

/// One metric of every point.
#[derive(Clone)]
pub(crate) struct GridColumn {
    pub(crate) key: &'static str,
    pub(crate) title: String,
    pub(crate) role: ColumnRole,
    /// A cell for each row of the sweep: [`Cell::none`] if no run finished, and [`Cell::default`] for a blank.
    pub(crate) cells: Vec<Cell>,
}

/// Decides when a column is shown.
///
/// A column with the role `Kept`, `Spare` or `SingleAxis` appears only if its values differ between points, or if there
/// is a single point. For `Kept` and `Spare`, a blank cell also counts as a difference.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ColumnRole {
    /// The time by which points are judged. The marks of the points follow this column.
    Main,
    /// An essential metric. The column is never dropped to save room.
    Kept,
    /// A metric from real measurements. The column is never dropped to save room, and is shown even if it is constant.
    Measured,
    /// A prediction. The column is shown only once if it is the same in all groups.
    Law,
    /// An optional metric. The column is dropped if the table is too wide.
    Spare(SpareColumn),
    /// The column is shown only for a sweep along a single axis.
    SingleAxis,
}

/// The columns that can be dropped, in the order in which they are dropped.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum SpareColumn {
    Tokens,
    /// A time metric besides the main one, such as the p95.
    SecondTime,
    Speedup,
    Cost,
}

/// Returns the share of each team's runs that meet the deadline, unless the marks say it all: every team is on time
/// either always or never.
pub(crate) fn on_time_column(standings: &[LimitStanding]) -> Option<GridColumn> {
    let shares = standings.iter().map(|standing| standing.on_time);
    let is_telling = shares.clone().flatten().any(|share| share > 0.0 && share < 1.0);
    let cells = shares.map(|share| share.map_or_default(|share| Cell::shown(Some(share), number::percent_of)));
    is_telling.then(|| GridColumn::new("on_time", "on time", ColumnRole::Kept, cells.collect()))
}

impl GridColumn {
    pub(crate) fn new(key: &'static str, title: &str, role: ColumnRole, cells: Vec<Cell>) -> GridColumn {
        GridColumn { key, title: title.to_owned(), role, cells }
    }

    /// Builds a column from one value per point, formatted by `show`. A value is `None` if no run finished.
    pub(crate) fn of(
        (key, title): (&'static str, &str),
        role: ColumnRole,
        values: impl Iterator<Item = Option<f64>>,
        show: fn(f64) -> String,
    ) -> GridColumn {
        GridColumn::new(key, title, role, values.map(|value| Cell::shown(value, show)).collect())
    }

    fn filled_cells(&self) -> impl Iterator<Item = &Cell> {
        self.cells.iter().filter(|cell| !cell.raw.is_empty())
    }

    /// Returns the first filled cell if all filled cells show the same text.
    pub(crate) fn constant(&self) -> Option<&Cell> {
        self.filled_cells().next().filter(|first| self.filled_cells().all(|cell| cell.shown == first.shown))
    }

    /// Returns true if the column has enough to show; see `ColumnRole`.
    pub(crate) fn is_informative(&self) -> bool {
        let has_values = self.filled_cells().next().is_some();
        let has_blanks = self.cells.contains(&Cell::default());
        let is_single_point = self.cells.len() == 1;
        match self.role {
            ColumnRole::Main => true,
            ColumnRole::Law | ColumnRole::Measured => has_values,
            // A metric that only some points have tells those points apart from the others.
            ColumnRole::Kept | ColumnRole::Spare(_) if has_blanks => has_values,
            _ => has_values && (is_single_point || self.constant().is_none()),
        }
    }
}

/// Returns a function that formats speedups: with two decimals if all `speedups` are below 2, and otherwise with one.
pub(crate) fn speedup_format(speedups: impl Iterator<Item = f64>) -> fn(f64) -> String {
    if speedups.reduce(f64::max).is_some_and(|highest| highest < 2.0) {
        |value| number::speedup(value, 2)
    } else {
        |value| number::speedup(value, 1)
    }
}

fn is_clearly_less(value: f64, other: f64) -> bool {
    value < (1.0 - PREDICTION_TOLERANCE) * other
}

/// Returns the columns that predict the speedup:
///
/// - Amdahl's and Gustafson's law, unless they just predict the team size;
/// - the bound of the critical path, if it is below the law.
///
/// Both are left out if some curve beats the law, which is then no bound.
pub(crate) fn law_columns(sweep: &SweepResult, summary: &SweepSummary, show: fn(f64) -> String) -> Vec<GridColumn> {
    if !summary.follows_laws() || summary.largest_team.is_none() {
        return Vec::new();
    }

    // One column serves teams with and without a lead. It leaves the lead out only if all teams have one.
    let all_have_leads = summary.law_rows().next().is_some() && summary.law_rows().all(|row| row.has_lead);
    let [is_amdahl_beaten, is_gustafson_beaten] = [false, true].map(|is_scaled| {
        summary.verdicts.judged().any(|curve| curve.is_scaled == is_scaled && curve.above_law.is_some())
    });
    let mut law_speedups = Vec::new();
    for row in 0..sweep.rows.len() {
        let is_beaten = if summary.is_scaled(row) { is_gustafson_beaten } else { is_amdahl_beaten };
        let speedup = summary
            .law_at(row)
            .filter(|_| !is_beaten)
            .map(|(for_workers, for_all_agents)| if all_have_leads { for_workers } else { for_all_agents });
        law_speedups.push(speedup);
    }

    let columns = [
        amdahl_or_gustafson_column(sweep, &law_speedups, WorkLaw::Amdahl, show),
        amdahl_or_gustafson_column(sweep, &law_speedups, WorkLaw::Gustafson, show),
        critical_path_column(sweep, &law_speedups, show),
    ];
    columns.into_iter().flatten().collect()
}

/// The law that applies to a row, depending on its amount of work.
#[derive(Clone, Copy)]
enum WorkLaw {
    /// The work is the same for every team size.
    Amdahl,
    /// The work grows with the team.
    Gustafson,
}

/// Returns the column of `law`, or `None` if the law never predicts clearly less than the team size. `law_speedups` has
/// the prediction for each row, by whichever of the two laws applies to that row.
fn amdahl_or_gustafson_column(
    sweep: &SweepResult,
    law_speedups: &[Option<f64>],
    law: WorkLaw,
    show: fn(f64) -> String,
) -> Option<GridColumn> {
    let (key, title, is_scaled) = match law {
        WorkLaw::Amdahl => ("amdahl", "Amdahl", false),
        WorkLaw::Gustafson => ("gustafson", "Gustafson", true),
    };

    let mut predictions = Vec::new();
    let mut is_below_team_size = false;
    for (row, &law_speedup) in sweep.rows.iter().zip(law_speedups) {
        let prediction = if sweep.is_scaled(row) == is_scaled { law_speedup } else { None };
        if prediction.is_some_and(|speedup| is_clearly_less(speedup, row.agents.into())) {
            is_below_team_size = true;
        }
        predictions.push(prediction);
    }
    if is_below_team_size { Some(law_column(key, title, predictions.into_iter(), show)) } else { None }
}

/// Returns the column of the work-span bound, or `None` if the bound is never clearly below `law_speedups`.
fn critical_path_column(
    sweep: &SweepResult,
    law_speedups: &[Option<f64>],
    show: fn(f64) -> String,
) -> Option<GridColumn> {
    let mut bounds = Vec::new();
    let mut is_below_law = false;
    for (row, &law_speedup) in sweep.rows.iter().zip(law_speedups) {
        let Some(law_speedup) = law_speedup else {
            // The bound is shown only next to a law.
            bounds.push(None);
            continue;
        };
        if is_clearly_less(row.laws.work_span, law_speedup) {
            is_below_law = true;
        }
        bounds.push(Some(row.laws.work_span));
    }
    if is_below_law { Some(law_column("critical_path", "critical path", bounds.into_iter(), show)) } else { None }
}

/// Returns what Gunther's law, fitted to the smaller teams, predicts for the larger ones. Only a single curve has room.
pub(crate) fn gunther_column(
    sweep: &SweepResult,
    summary: &SweepSummary,
    show: fn(f64) -> String,
) -> Option<GridColumn> {
    let [curve] = &summary.verdicts.curves[..] else { return None };
    let speedups = (0..sweep.rows.len()).map(|row| summary.verdicts.row(row)?.gunther_predicted);
    (curve.is_telling() && curve.quoted_prediction().is_some())
        .then(|| law_column("gunther", "Gunther", speedups, show))
}

/// Builds a column from one predicted speedup per row. A row without a prediction stays blank.
fn law_column(
    key: &'static str,
    title: &str,
    speedups: impl Iterator<Item = Option<f64>>,
    show: fn(f64) -> String,
) -> GridColumn {
    let cells = speedups.map(|speedup| speedup.map_or_else(Cell::default, |value| Cell::number(value, show(value))));
    GridColumn::new(key, title, ColumnRole::Law, cells.collect())
}

//! The data that the page embeds for its script. `data.d.ts` declares the same types for the script.
//!
//! Every text is finished, and every position is in thousandths of a plot, so the script formats and computes nothing.

use serde::Serialize;

/// A position in thousandths of a plot, from its left or lower edge.
pub(super) type Position = u16;
/// The position of the right or upper edge.
const EDGE: Position = 1000;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct ExplorerData {
    pub(super) axes: Vec<ConditionAxis>,
    pub(super) x: ChartSteps,
    pub(super) teams: Vec<Team>,
    pub(super) metrics: Vec<Metric>,
    pub(super) start: Start,
    /// `None` if there is only one condition.
    pub(super) overview: Option<Overview>,
    pub(super) conditions: Vec<Condition>,
    /// The deadline and the budget, as far as there are any.
    pub(super) limits: Vec<Limit>,
    pub(super) laws_note: String,
    pub(super) points_note: String,
    pub(super) rerun: Option<Rerun>,
}

#[derive(Serialize)]
pub(super) struct ConditionAxis {
    /// The key in the address.
    pub(super) id: String,
    pub(super) label: String,
    pub(super) values: Vec<AxisValue>,
}

#[derive(Serialize)]
pub(super) struct AxisValue {
    /// The value in the address.
    pub(super) id: String,
    pub(super) label: String,
    /// The label with the name of its axis.
    pub(super) heading: String,
    /// The label beside the tiles; empty where there is no room.
    pub(super) tick: String,
}

/// The horizontal axis of the chart.
#[derive(Serialize)]
pub(super) struct ChartSteps {
    pub(super) label: String,
    pub(super) caption: String,
    pub(super) values: Vec<Step>,
}

#[derive(Serialize)]
pub(super) struct Step {
    pub(super) at: Position,
    pub(super) label: String,
    pub(super) title: String,
}

/// A kind of team, which has a curve in every condition.
#[derive(Serialize)]
pub(super) struct Team {
    pub(super) id: String,
    pub(super) label: String,
    /// The number of a colour class of the charts.
    pub(super) colour: usize,
    /// The path data of its symbol.
    pub(super) symbol: &'static str,
}

/// A figure that the chart can show.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Metric {
    pub(super) id: &'static str,
    pub(super) label: String,
    /// The index of its column in the table of points.
    pub(super) column: usize,
    pub(super) has_laws: bool,
    pub(super) note: String,
}

#[derive(Serialize)]
pub(super) struct Limit {
    pub(super) kind: LimitKind,
    /// The remark on a row that misses it.
    pub(super) remark: &'static str,
    /// The entry of the legend for such rows.
    pub(super) legend: String,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum LimitKind {
    Late,
    OverBudget,
}

/// The selection if the address has none.
#[derive(Serialize)]
pub(super) struct Start {
    pub(super) at: Vec<usize>,
    pub(super) metric: usize,
}

/// The arrangement of the tiles.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Overview {
    pub(super) title: String,
    pub(super) caption: String,
    /// Indices of the axes across the top, the outer one first.
    pub(super) columns: Vec<usize>,
    /// Indices of the axes down the side, the outer one first.
    pub(super) rows: Vec<usize>,
    /// True if the tiles are too many for a text and a curve in each.
    pub(super) is_dense: bool,
    /// True if the tiles of the only axis run over several lines.
    pub(super) is_wrapped: bool,
    pub(super) layers: Vec<Layer>,
}

/// A figure that the tiles can show.
#[derive(Serialize)]
pub(super) struct Layer {
    pub(super) id: &'static str,
    pub(super) label: String,
    /// The meaning of each shade; empty for a shade that is not used.
    pub(super) shades: Vec<String>,
    pub(super) note: String,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Condition {
    /// The index of its value on each axis.
    pub(super) at: Vec<usize>,
    pub(super) title: String,
    pub(super) advice: String,
    pub(super) caveat: String,
    /// The team whose curve is chosen at first.
    pub(super) team: usize,
    /// The advised points, as (team, step).
    pub(super) advised: Vec<(usize, usize)>,
    /// The text beside the only advised point.
    pub(super) flag: String,
    /// One for each metric.
    pub(super) scales: Vec<Scale>,
    /// The options that select this condition, which follow the command of `Rerun`.
    pub(super) options: String,
    /// The titles of the columns of the points.
    pub(super) heads: Vec<String>,
    /// The titles of the columns of the verdicts; empty if there is no such table.
    pub(super) verdict_heads: Vec<String>,
    /// One for each team.
    pub(super) curves: Vec<Curve>,
    /// The text and the shade for each layer.
    pub(super) tile: Vec<(String, usize)>,
    pub(super) spark: Spark,
}

/// The small curve of a tile, as SVG coordinates from 0 to 100.
#[derive(Default, Serialize)]
pub(super) struct Spark {
    pub(super) line: String,
    pub(super) dot: Option<String>,
}

#[derive(Serialize)]
pub(super) struct Scale {
    pub(super) title: String,
    pub(super) ticks: Vec<(Position, String)>,
    /// The height and the label of the limit on this metric.
    pub(super) limit: Option<(Position, String)>,
}

#[derive(Serialize)]
pub(super) struct Curve {
    pub(super) team: usize,
    /// For each metric and step, the mean and then the ends of its interval. It is empty without a mean.
    pub(super) plots: Vec<Vec<Vec<Position>>>,
    /// The cells for each step. They are empty if the sweep lacks the point.
    pub(super) rows: Vec<Vec<String>>,
    /// The steps at which some runs did not finish.
    pub(super) unfinished: Vec<usize>,
    /// The steps whose team is larger than the load in the log of its profile.
    pub(super) beyond: Vec<usize>,
    /// The steps that miss a limit.
    pub(super) misses: Vec<(usize, LimitKind)>,
    pub(super) guides: Vec<Guide>,
    pub(super) verdicts: Vec<String>,
    /// The sentences on the laws and the bottleneck, each after its label.
    pub(super) lines: Vec<(&'static str, String)>,
}

/// A law on the chart of speedups.
#[derive(Serialize)]
pub(super) struct Guide {
    pub(super) kind: GuideKind,
    pub(super) label: String,
    /// The index of its column in the table of points, if it has one.
    pub(super) column: Option<usize>,
    pub(super) points: Vec<(Position, Position)>,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum GuideKind {
    /// Amdahl's or Gustafson's law.
    Law,
    /// A capacity or the critical path, which allows less than the law.
    Limit,
    /// Gunther's law, fitted to all sizes.
    Fit,
    /// Gunther's law, fitted to the smaller teams, at the larger ones.
    Prediction,
}

#[derive(Serialize)]
pub(super) struct Rerun {
    pub(super) title: &'static str,
    pub(super) command: String,
    pub(super) note: &'static str,
}

/// Converts a share of a plot to a position within it.
pub(super) fn position(share: f64) -> Position {
    (share.clamp(0.0, 1.0) * f64::from(EDGE)).round() as Position
}

//! What each layout of the verdicts fills in.

use crate::experiment::summary::verdict::LawVerdict;
use crate::report::render::table::Table;
use crate::report::wording::findings::ToldFinding;

/// The width for which the tables are laid out.
pub(crate) const WIDTH: usize = 100;
pub(super) const BOTTLENECK: &str = "Bottleneck";
/// The label of the line that replaces the verdicts if one capacity explains a curve.
pub(super) const LIMIT: &str = "Limit";
/// The label of the losses if the line of the law has named the largest one.
pub(super) const OTHER_LOSSES: &str = "Other losses";

/// A table with the sentences below it.
#[derive(Default)]
pub(super) struct NotedTable {
    /// The table, in several parts if it is too wide.
    pub(super) parts: Vec<Table>,
    /// All parts as one table, for the head of a page; `None` if it is never split.
    pub(super) whole: Option<Table>,
    pub(super) notes: Vec<String>,
}

/// What a report says about the laws and the bottleneck.
#[derive(Default)]
pub(crate) struct VerdictTable {
    /// A proviso above the table, or the curve that the lines are about; usually empty.
    pub(super) caption: String,
    pub(super) table: NotedTable,
    /// The table that takes its place under `-v` and on a page, if there is one.
    pub(super) detailed_table: Option<NotedTable>,
    /// Labelled lines, which follow the table.
    pub(super) lines: Vec<(&'static str, String)>,
    /// The bottleneck of one curve among many, which is listed with the findings.
    pub(super) loss: Option<ToldFinding>,
    /// True if a line says why a law is no bound.
    pub(super) explains_excess: bool,
    /// True if a line says that the largest team is slower than a smaller one.
    pub(super) states_fall: bool,
}

pub(super) fn job_name(is_scaled: bool) -> &'static str {
    if is_scaled { "growing job" } else { "fixed job" }
}

/// Names the teams that a table is about if its `curves` end at different sizes.
pub(super) fn at_largest_sizes<'a>(mut curves: impl Iterator<Item = &'a LawVerdict>) -> String {
    let all_finish = curves.all(|curve| curve.largest().is_some_and(|team| team.point == curve.last_point()));
    format!("at the largest size {}", if all_finish { "tried" } else { "that finishes" })
}

//! The deadline and the budget in the explorer: their lines in the chart, and the points that miss them.

use crate::report::render::chart::axis::AxisRange;
use crate::report::sweeps::point_grid::PointMark;
use crate::report::sweeps::sweep_answer::explorer::columns::{Measure, PointColumns, TIME};
use crate::report::sweeps::sweep_answer::explorer::data::{Limit, LimitKind, Position, position};
use crate::report::sweeps::sweep_answer::view::SweepView;

/// A limit on one of the measures.
pub(super) struct MeasureLimit {
    kind: LimitKind,
    /// The key of the measure.
    pub(super) key: &'static str,
    pub(super) value: f64,
    shown_value: String,
}

impl MeasureLimit {
    /// Returns the deadline and then the budget, as far as the sweep has them.
    pub(super) fn all(view: &SweepView<'_>, values: &PointColumns) -> Vec<MeasureLimit> {
        let limits = &view.findings.focus.limits;
        // A budget counts tokens only if there are no prices.
        let spending = values.measure("cost").or(values.measure("tokens"));
        let deadline = MeasureLimit::new(LimitKind::Late, values.measure(TIME), limits.deadline);
        let budget = MeasureLimit::new(LimitKind::OverBudget, spending, limits.budget);
        deadline.into_iter().chain(budget).collect()
    }

    fn new(kind: LimitKind, measure: Option<&Measure>, value: Option<f64>) -> Option<MeasureLimit> {
        let measure = measure?;
        let value = value?;
        let unit = if measure.key == "tokens" { " tokens" } else { "" };
        Some(MeasureLimit { kind, key: measure.key, value, shown_value: (measure.axis.shown)(value) + unit })
    }

    fn name(&self) -> &'static str {
        if self.kind == LimitKind::Late { "deadline" } else { "budget" }
    }

    /// Returns the height and the label of its line. A limit above the range stands at the top, with an arrow.
    pub(super) fn line(&self, range: AxisRange) -> (Position, String) {
        let arrow = if self.value > range.high { "↑ " } else { "" };
        (position(range.share(self.value)), format!("{arrow}{} {}", self.name(), self.shown_value))
    }

    pub(super) fn to_data(&self) -> Limit {
        let remark = if self.kind == LimitKind::Late { "late" } else { "over budget" };
        Limit { kind: self.kind, remark, legend: format!("misses the {} of {}", self.name(), self.shown_value) }
    }
}

/// Returns the limit that a point with this mark misses.
pub(super) fn missed_limit(mark: PointMark) -> Option<LimitKind> {
    match mark {
        PointMark::Late => Some(LimitKind::Late),
        PointMark::OverBudget => Some(LimitKind::OverBudget),
        _ => None,
    }
}

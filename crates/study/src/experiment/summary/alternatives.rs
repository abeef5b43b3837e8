//! The teams that a user might prefer to the advised one: a much cheaper team, or one that does more work.

use crate::experiment::advice::INDIFFERENCE;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::ranking::ConditionAdvice;

/// A much cheaper team is worth offering if it takes at most this many times as long as the advised one.
const MAX_SLOWDOWN: f64 = 2.0;

/// The team that does the most work per hour in a growing job, compared with the advised team.
pub struct BusiestTeam {
    pub row: usize,
    /// The share by which it does more work per hour.
    pub extra_work: f64,
    /// The share by which a unit of its work costs more; `None` if the costs count as equal.
    pub extra_cost: Option<f64>,
}

impl SweepSummary {
    /// Returns the row of the much cheaper alternative to an `advised` row of a fixed job, unless it is too slow.
    pub fn cheaper_choice(&self, advised: usize) -> Option<usize> {
        let cheaper = self.advice_for(advised)?.cheaper?;
        let is_fast_enough = self.judged_time(cheaper)? <= MAX_SLOWDOWN * self.judged_time(advised)?;
        (is_fast_enough && !self.is_scaled(advised)).then_some(cheaper)
    }

    /// Returns `None` if the `advised` row of a growing job itself does the most work per hour.
    pub fn busiest_team(&self, advised: usize) -> Option<BusiestTeam> {
        let row = self.advice_for(advised)?.fastest;
        if row == advised {
            return None;
        }

        let points = &self.store.points;
        let extra_work = points[row].speedup?.estimate / points[advised].speedup?.estimate - 1.0;
        let extra_cost = self.cost_per_work(row)? / self.cost_per_work(advised)? - 1.0;
        Some(BusiestTeam { row, extra_work, extra_cost: (extra_cost > INDIFFERENCE).then_some(extra_cost) })
    }

    fn advice_for(&self, advised: usize) -> Option<&ConditionAdvice> {
        self.advised().into_iter().find(|advice| advice.point == advised)
    }

    fn judged_time(&self, row: usize) -> Option<f64> {
        Some(self.criterion.candidate(self.store.points[row].rule_inputs.as_ref()?)?.time)
    }

    fn cost_per_work(&self, row: usize) -> Option<f64> {
        let point = &self.store.points[row];
        let contender = self.criterion.contender(point.rule_inputs.as_ref()?)?;
        Some(contender.by_rate(point.speedup?.estimate).team.cost)
    }
}

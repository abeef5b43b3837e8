//! What limits the larger teams of a curve: the number of tasks that can run at once, and shared capacities.

use crate::experiment::PointResult;
use crate::experiment::causes::NOTABLE;
use crate::experiment::size_search::trade_off::StatedCapacity;
use crate::experiment::summary::verdict::{BoundKind, LawVerdict};
use crate::scenario::{LARGEST_SEARCHED, Leads, least_width};
use crate::simulation::Scenario;

pub(crate) struct CurveLimits {
    /// The number of tasks that can run at once.
    pub(super) width: u64,
    leads: Leads,
    verdict: LawVerdict,
    rows: Vec<PointResult>,
}

impl CurveLimits {
    /// `rows` are the tried teams of the curve with their speedups, and `largest` is the scenario of the largest.
    /// Returns `None` if the width of the job is unknown.
    pub(crate) fn new(rows: Vec<PointResult>, largest: &Scenario) -> Option<CurveLimits> {
        let width = least_width(largest)?;
        let is_scaled = false;
        let verdict = LawVerdict::of_rows(rows.clone(), is_scaled, largest);
        Some(CurveLimits { width, leads: Leads::of_team(largest), verdict, rows })
    }

    pub(super) fn row(&self, agents: u32) -> Option<&PointResult> {
        self.rows.iter().find(|row| row.agents == agents)
    }

    /// Returns about twice this size, as far as the width and the largest size of a search allow.
    pub(super) fn doubled(&self, agents: u32) -> u32 {
        self.leads.doubled(agents, self.width)
    }

    pub(super) fn has_worker_for_each_task(&self, agents: u32) -> bool {
        u64::from(self.leads.workers(agents)) >= self.width
    }

    /// Returns the tightest rate limit, server or resource, if there is any.
    pub(super) fn capacity(&self) -> Option<StatedCapacity> {
        let bound = self.verdict.tightest_capacity.as_ref()?;
        let BoundKind::Capacity(cause) = &bound.kind else { return None };
        // A speedup of n keeps n agents busy.
        let agents = (bound.speedup < self.width as f64).then_some(bound.speedup);
        Some(StatedCapacity { cause: cause.clone(), agents })
    }

    /// Returns true if a capacity binds at a size that a search may try.
    pub(super) fn has_capacity_in_reach(&self) -> bool {
        self.capacity().and_then(|capacity| capacity.agents).is_some_and(|agents| agents <= f64::from(LARGEST_SEARCHED))
    }

    /// Returns true if the largest tried team nearly uses up a capacity.
    pub(super) fn is_at_capacity(&self) -> bool {
        let bound_and_team = self.verdict.tightest_capacity.as_ref().zip(self.verdict.largest());
        bound_and_team.is_some_and(|(bound, team)| bound.speedup <= (1.0 + NOTABLE) * team.speedup.estimate)
    }

    /// Returns the seconds of the work that no other task can overlap, if there is any.
    pub(super) fn serial_seconds(&self) -> Option<f64> {
        if self.verdict.has_tasks_beside_serial {
            return None;
        }
        let row = self.row(self.verdict.largest()?.agents)?;
        let seconds_alone = row.speedup?.estimate * row.makespan()?.mean;
        Some(self.verdict.serial_share? * seconds_alone).filter(|seconds| *seconds > 0.0)
    }
}

//! Decides whether the advised size follows from the job, or from where the tried sizes end.

use crate::experiment::advice::INDIFFERENCE;
use crate::experiment::batches::AdviceMetric;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::findings::Gap;
use crate::scaling::Interval;
use crate::scenario::{TEAM_SIZE, suggested_sizes};

/// What the advised size of a fixed job rests on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SizeReason {
    /// The advised team is the fastest, and has a worker for each task that can run at once.
    OnePerTask { has_serial_tasks: bool, has_leads: bool },
    /// The advised team is the largest that was tried, and the job has room for more agents.
    IsLargest { width: u64 },
    /// A smaller team is advised, but the largest is about as fast as any, and the job has room for more agents.
    NearLargest { width: u64 },
}

impl SweepSummary {
    /// Returns the reason for the size of the `advised` row, whose `fastest` rival is given. Returns `None` if neither
    /// the width of the job nor the end of the sizes decides.
    pub fn size_reason(&self, advised: usize, fastest: usize) -> Option<SizeReason> {
        let point = &self.store.points[advised];
        if !self.follows_laws() || point.is_scaled {
            return None;
        }
        let room = self.store.inspect(advised, |team| team.job_room())?;

        let workers = point.leads.workers(point.agents);
        if advised == fastest && workers > 1 && u64::from(workers) == room.width && room.needs_one_agent_per_task {
            let has_leads = workers < point.agents;
            return Some(SizeReason::OnePerTask { has_serial_tasks: room.has_serial_tasks, has_leads });
        }

        if self.is_still_gaining(advised, room.width) {
            Some(SizeReason::IsLargest { width: room.width })
        } else if self.largest_as_fast_as(fastest).is_some_and(|row| self.is_still_gaining(row, room.width)) {
            Some(SizeReason::NearLargest { width: room.width })
        } else {
            None
        }
    }

    /// Returns the largest team on the curve of a row, if it is about as fast. Tasks come in whole rounds, so sizes
    /// often tie.
    fn largest_as_fast_as(&self, row: usize) -> Option<usize> {
        let curve = self.verdicts.of_row(row)?;
        let largest = curve.largest()?;
        let speedup = curve.team(self.agents(row))?.speedup.estimate;
        (speedup <= (1.0 + INDIFFERENCE) * largest.speedup.estimate).then_some(largest.point)
    }

    /// Returns true if a row is the largest team and clearly faster than one of half its size, and if neither the
    /// `width` of the job nor a shared capacity keeps a larger team from being faster still.
    fn is_still_gaining(&self, row: usize, width: u64) -> bool {
        let point = &self.store.points[row];
        let Some(curve) = self.verdicts.of_row(row) else { return false };
        let is_largest = curve.largest().is_some_and(|team| team.point == row);
        if !is_largest || self.largest_team != Some(point.agents) {
            return false;
        }

        let Some((half, ratio)) = curve.last_gain(width) else { return false };
        let noise = if self.is_deterministic { 0.0 } else { self.store.noise([half.point, row], AdviceMetric::Time) };
        curve.has_known_noise && Gap::of(Interval { estimate: ratio - 1.0, half_width: ratio * noise }) == Gap::Higher
    }

    /// Returns the sizes up to the `width` of a row's job. Returns `None` if none is larger than those that were tried.
    pub fn larger_sizes(&self, row: usize, width: u64) -> Option<Vec<u32>> {
        let point = &self.store.points[row];
        let sizes = suggested_sizes(width, point.leads);
        (*sizes.last()? > self.largest_team.unwrap_or(point.agents)).then_some(sizes)
    }

    /// Returns the sizes that are worth trying if the scenario states no size, so that only one agent has run.
    pub fn sizes_for_lone_agent(&self) -> Option<Vec<u32>> {
        let file = self.store.source.scenario()?;
        let is_swept = file.axes().iter().any(|axis| axis.path == TEAM_SIZE);
        let is_stated = file.root().get(TEAM_SIZE).is_some();
        if is_swept || is_stated || !self.follows_laws() || self.completed == 0 {
            return None;
        }

        let row = self.points - 1;
        if self.agents(row) > 1 || self.is_scaled(row) {
            return None;
        }
        let width = self.store.inspect(row, |team| team.job_room())?.width;
        if width > 1 { self.larger_sizes(row, width) } else { None }
    }
}

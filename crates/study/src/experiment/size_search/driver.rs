//! Doubles the largest team, and narrows the gaps between sizes, until no further team could change the advice.

use crate::engine::SortedSet;
use crate::experiment::PointResult;
use crate::experiment::causes::NOTABLE;
use crate::experiment::size_search::steps::SizeContest;
use crate::experiment::size_search::trade_off::{OPEN_SAVING, SMALLER_SHOWN, ShownSize, StatedCapacity, TradeOff};
use crate::experiment::summary::verdict::{BoundKind, LawVerdict};
use crate::scenario::{LARGEST_SEARCHED, Leads, least_width};
use crate::simulation::Scenario;

/// Simulates the teams that compete under one condition, and keeps their results.
pub(crate) trait Trials {
    /// Returns the teams that have been tried.
    fn contest(&self) -> SizeContest;

    /// Returns `None` if the width of the curve's job is unknown.
    fn room(&self, curve: usize) -> Option<CurveRoom>;

    fn run(&mut self, curve: usize, size: u32);

    /// Gives every curve a team of this size. Returns true if any lacked one.
    fn run_all_curves(&mut self, size: u32) -> bool;

    /// If no team is on time, returns the next size that may be.
    fn size_for_deadline(&self) -> Option<u32> {
        None
    }
}

/// What the job and its shared capacities leave for larger teams on one curve.
pub(crate) struct CurveRoom {
    width: u64,
    leads: Leads,
    verdict: LawVerdict,
    rows: Vec<PointResult>,
}

impl CurveRoom {
    /// `rows` are the tried teams of the curve with their speedups, and `largest` is the scenario of the largest.
    pub(crate) fn new(rows: Vec<PointResult>, largest: &Scenario) -> Option<CurveRoom> {
        let width = least_width(largest)?;
        let is_scaled = false;
        let verdict = LawVerdict::of_rows(rows.clone(), is_scaled, largest);
        Some(CurveRoom { width, leads: Leads::of_team(largest), verdict, rows })
    }

    fn row(&self, agents: u32) -> Option<&PointResult> {
        self.rows.iter().find(|row| row.agents == agents)
    }

    fn capacity(&self) -> Option<StatedCapacity> {
        let bound = self.verdict.tightest_capacity.as_ref()?;
        let BoundKind::Capacity(cause) = &bound.kind else { return None };
        // A speedup of n keeps n agents busy.
        let agents = (bound.speedup < self.width as f64).then_some(bound.speedup);
        Some(StatedCapacity { cause: cause.clone(), agents })
    }

    fn has_capacity_in_reach(&self) -> bool {
        self.capacity().and_then(|capacity| capacity.agents).is_some_and(|agents| agents <= f64::from(LARGEST_SEARCHED))
    }

    fn is_at_capacity(&self) -> bool {
        let bound_and_team = self.verdict.tightest_capacity.as_ref().zip(self.verdict.largest());
        bound_and_team.is_some_and(|(bound, team)| bound.speedup <= (1.0 + NOTABLE) * team.speedup.estimate)
    }

    /// Returns the seconds of the work that no other task can overlap, if there is any.
    fn serial_seconds(&self) -> Option<f64> {
        if self.verdict.has_tasks_beside_serial {
            return None;
        }
        let row = self.row(self.verdict.largest()?.agents)?;
        let seconds_alone = row.speedup?.estimate * row.makespan()?.mean;
        Some(self.verdict.serial_share? * seconds_alone).filter(|seconds| *seconds > 0.0)
    }
}

/// What teams beyond the tried sizes promise under one condition.
pub(crate) enum Growth {
    /// The curve has levelled off, no more tasks can run at once, or the goal needs no larger team.
    Ended,
    /// This size is worth trying.
    Next(u32),
    /// The curve still rises at the largest size that a search may try.
    CutOff,
    Open(Box<TradeOff>),
}

impl Growth {
    pub(crate) fn into_trade_off(self) -> Option<TradeOff> {
        match self {
            Growth::Open(trade_off) => Some(*trade_off),
            _ => None,
        }
    }
}

/// The sizes that all curves of a search share.
pub(crate) struct SizeSearch {
    /// The largest size of the grid.
    pub(crate) grid_end: u32,
    /// The grid and its further doublings.
    pub(super) doubled: SortedSet<u32>,
}

impl SizeSearch {
    pub(crate) fn new(grid: impl Iterator<Item = u32>) -> SizeSearch {
        let doubled: SortedSet<u32> = grid.collect();
        SizeSearch { grid_end: doubled.iter().copied().max().unwrap_or(1), doubled }
    }

    /// Doubles the largest team while that is worthwhile. Returns the final growth.
    pub(crate) fn double(&mut self, trials: &mut dyn Trials) -> Growth {
        loop {
            let growth = self.growth(trials);
            let Growth::Next(size) = growth else { return growth };
            self.doubled.insert(size);
            if !trials.run_all_curves(size) {
                return growth;
            }
        }
    }

    /// Forgets the doublings, for a caller that has dropped their teams.
    pub(crate) fn return_to_grid(&mut self) {
        self.doubled = self.doubled.iter().copied().filter(|&size| size <= self.grid_end).collect();
    }

    /// Narrows gaps until none could change the advice. Returns the sizes that a table needs to support the advice.
    pub(crate) fn refine(&self, trials: &mut dyn Trials) -> SortedSet<u32> {
        loop {
            let contest = trials.contest();
            if let Some((curve, size)) = contest.next_team() {
                trials.run(curve, size);
                continue;
            }

            let mut sizes = self.doubled.clone();
            contest.add_deciding_sizes(&mut sizes);
            // A team that only completes the table may still turn out to be better.
            if !sizes.iter().any(|&size| trials.run_all_curves(size)) {
                return sizes;
            }
        }
    }

    /// Judges the teams that have been tried.
    pub(crate) fn growth(&self, trials: &dyn Trials) -> Growth {
        self.growth_of(&trials.contest(), trials).unwrap_or(Growth::Ended)
    }

    fn growth_of(&self, contest: &SizeContest, trials: &dyn Trials) -> Option<Growth> {
        let has_deadline = contest.goal.has_deadline();
        if has_deadline && contest.advised().is_none() {
            return trials.size_for_deadline().map(Growth::Next);
        }
        // A deadline or a value of time settles the size. Only the second rewards a team for being faster still.
        if contest.goal.value_of_hour.is_none() {
            if has_deadline {
                return None;
            }
            if let Some(trade_off) = self.trade_off(contest, trials) {
                return Some(Growth::Open(Box::new(trade_off)));
            }
        }

        let leader = contest.leading_largest()?;
        if !contest.has_gained_by_doubling(leader) {
            return None;
        }
        let room = trials.room(leader.curve)?;
        if room.is_at_capacity() || u64::from(room.leads.workers(leader.team.agents)) >= room.width {
            return None;
        }
        let next_size = room.leads.doubled(leader.team.agents, room.width);
        Some(if next_size > leader.team.agents { Growth::Next(next_size) } else { Growth::CutOff })
    }

    /// Returns `None` unless the first doubling beyond the grid has been tried, and shows that the curve is open.
    fn trade_off(&self, contest: &SizeContest, trials: &dyn Trials) -> Option<TradeOff> {
        if contest.largest_size()? <= self.grid_end {
            return None;
        }
        let on_grid = contest.up_to(self.grid_end);
        let leader = on_grid.leading_largest()?;
        let room = trials.room(leader.curve)?;
        // A job that needs the doubling only to make up for its leads has a best size.
        if room.width <= u64::from(self.grid_end) {
            return None;
        }

        let doubled_size = room.leads.doubled(self.grid_end, room.width);
        let doubled = contest.up_to(doubled_size);
        if doubled.fastest()?.team.time > (1.0 - OPEN_SAVING) * leader.team.time {
            return None;
        }
        let curve = doubled.advised()?.curve;
        let room = if curve == leader.curve { room } else { trials.room(curve)? };
        if room.has_capacity_in_reach() {
            return None;
        }

        let reaches_width = u64::from(room.leads.workers(doubled_size)) >= room.width;
        let mut sizes: Vec<u32> = SMALLER_SHOWN.into_iter().filter(|&size| size < self.grid_end).collect();
        sizes.push(if reaches_width { doubled_size } else { self.grid_end });
        let shown = sizes.into_iter().filter_map(|size| {
            let team = contest.team(curve, size).filter(|team| team.is_eligible)?;
            Some(ShownSize::new(room.row(size)?, team.time))
        });
        Some(TradeOff {
            teams: shown.collect(),
            doubled_size,
            serial_seconds: room.serial_seconds(),
            capacity: room.capacity(),
            demand: None,
            is_within_budget: false,
            curve,
        })
        .filter(|trade_off| !trade_off.teams.is_empty())
    }
}

//! The two phases of a search: `double` adds larger teams while that helps, and `refine` tries the sizes in between.
//!
//! A search covers the curves that compete under one condition, such as two architectures under one rate limit.

use std::collections::BTreeSet;

use crate::experiment::size_search::curve_limits::CurveLimits;
use crate::experiment::size_search::steps::TriedTeams;
use crate::experiment::size_search::trade_off::{OPEN_SAVING, SMALLER_SHOWN, ShownSize, TradeOff};

/// Simulates the teams that a search asks for, and keeps their results.
pub(crate) trait Trials {
    fn tried_teams(&self) -> TriedTeams;

    /// Returns `None` if the width of the curve's job is unknown.
    fn limits(&self, curve: usize) -> Option<CurveLimits>;

    fn run(&mut self, curve: usize, size: u32);

    /// Gives every curve a team of this size. Returns true if any lacked one.
    fn run_all_curves(&mut self, size: u32) -> bool;

    /// If no team is on time, returns the next size that may be.
    fn size_for_deadline(&self) -> Option<u32> {
        None
    }
}

/// Whether a team larger than the tried ones is worth trying.
pub(crate) enum Growth {
    /// No: the curve has levelled off, no more tasks can run at once, or the goal needs no larger team.
    Ended,
    /// Yes, a team of this size.
    Next(u32),
    /// It would be, but the search has reached the largest size that it may try.
    CutOff,
    /// No: nothing in the job sets a size, so the answer is a trade-off.
    Open(Box<TradeOff>),
}

pub(crate) struct SizeSearch {
    /// The largest size of the grid from which the search started.
    pub(crate) grid_end: u32,
    /// The sizes of the grid, and the doublings beyond it. A table always shows them.
    pub(crate) coarse_sizes: BTreeSet<u32>,
}

impl SizeSearch {
    pub(crate) fn new(grid: impl Iterator<Item = u32>) -> SizeSearch {
        let coarse_sizes: BTreeSet<u32> = grid.collect();
        SizeSearch { grid_end: coarse_sizes.iter().copied().max().unwrap_or(1), coarse_sizes }
    }

    /// Doubles the largest team while that is worthwhile. Returns the last decision, which is `Next` only if that team
    /// has been tried already.
    pub(crate) fn double(&mut self, trials: &mut dyn Trials) -> Growth {
        loop {
            let growth = self.growth(trials);
            let Growth::Next(size) = growth else { return growth };
            self.coarse_sizes.insert(size);
            if !trials.run_all_curves(size) {
                return growth;
            }
        }
    }

    /// Narrows gaps until none could change the advice. Returns the sizes that a table needs to support the advice.
    pub(crate) fn refine(&self, trials: &mut dyn Trials) -> BTreeSet<u32> {
        loop {
            let tried = trials.tried_teams();
            if let Some((curve, size)) = tried.next_team() {
                trials.run(curve, size);
                continue;
            }

            let mut sizes = self.coarse_sizes.clone();
            tried.add_deciding_sizes(&mut sizes);
            // Simulate the first size that some curve lacks. Its team may turn out to be better, so then look again.
            let has_new_team = sizes.iter().any(|&size| trials.run_all_curves(size));
            if !has_new_team {
                return sizes;
            }
        }
    }

    /// Decides from the teams so far whether to go on doubling.
    pub(crate) fn growth(&self, trials: &dyn Trials) -> Growth {
        let tried = trials.tried_teams();
        if tried.goal.has_deadline() && tried.advised().is_none() {
            return trials.size_for_deadline().map_or(Growth::Ended, Growth::Next);
        }
        // If time has a price, a faster team may always be worth its cost. Otherwise meeting the deadline is enough.
        if tried.goal.value_of_hour.is_none() {
            if tried.goal.has_deadline() {
                return Growth::Ended;
            }
            if let Some(trade_off) = self.trade_off_if_open(&tried, trials) {
                return Growth::Open(Box::new(trade_off));
            }
        }

        let gaining = tried.largest_if_fast().filter(|largest| tried.has_gained_by_doubling(largest));
        let Some(largest) = gaining else { return Growth::Ended };
        let Some(limits) = trials.limits(largest.curve) else { return Growth::Ended };
        let size = largest.team.agents;
        if limits.is_at_capacity() || limits.has_worker_for_each_task(size) {
            return Growth::Ended;
        }
        let next_size = limits.doubled(size);
        if next_size > size { Growth::Next(next_size) } else { Growth::CutOff }
    }

    /// Returns a few sizes to choose from if the job has no best size: the first doubling beyond the grid still saves
    /// much time, and no rate limit or other shared resource will end that gain.
    fn trade_off_if_open(&self, tried: &TriedTeams, trials: &dyn Trials) -> Option<TradeOff> {
        if tried.teams.last()?.team.agents <= self.grid_end {
            return None;
        }
        let end_of_grid = *tried.up_to(self.grid_end).largest_if_fast()?;
        let limits = trials.limits(end_of_grid.curve)?;
        // The width is the number of tasks that can run at once. If the grid reaches it, more agents help only because
        // some members of the team are leads, and the gain ends soon.
        if limits.width <= u64::from(self.grid_end) {
            return None;
        }

        let doubled_size = limits.doubled(self.grid_end);
        let with_doubling = tried.up_to(doubled_size);
        if with_doubling.fastest()?.team.time > (1.0 - OPEN_SAVING) * end_of_grid.team.time {
            return None;
        }

        // The trade-off is about the best curve, which may have changed with the doubling.
        let curve = with_doubling.advised()?.curve;
        let limits = if curve == end_of_grid.curve { limits } else { trials.limits(curve)? };
        if limits.has_capacity_in_reach() {
            return None;
        }

        let mut sizes: Vec<u32> = SMALLER_SHOWN.into_iter().filter(|&size| size < self.grid_end).collect();
        // The largest size shown is the end of the grid, or its doubling if no team can be faster than that.
        sizes.push(if limits.has_worker_for_each_task(doubled_size) { doubled_size } else { self.grid_end });
        let shown = sizes.into_iter().filter_map(|size| {
            let team = tried.team(curve, size).filter(|team| team.is_eligible)?;
            Some(ShownSize::new(limits.row(size)?, team.time))
        });
        let teams: Vec<ShownSize> = shown.collect();
        (!teams.is_empty()).then(|| TradeOff {
            teams,
            doubled_size,
            serial_seconds: limits.serial_seconds(),
            capacity: limits.capacity(),
            demand: None,
            is_within_budget: false,
            curve,
        })
    }
}

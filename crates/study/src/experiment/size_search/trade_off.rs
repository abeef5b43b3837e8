//! What an answer gives instead of a size if nothing in the job sets one.

use crate::engine::SECONDS_PER_MINUTE;
use crate::experiment::PointResult;
use crate::experiment::causes::{Cause, NOTABLE};
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::demand::Demand;

/// A curve is open if the first doubling beyond the grid saves at least this share of the time. In a sample of ordinary
/// jobs, that found all those whose advised size was only the end of the grid.
pub(crate) const OPEN_SAVING: f64 = 0.15;
/// The sizes that a trade-off shows before its largest.
pub(crate) const SMALLER_SHOWN: [u32; 2] = [4, 16];

/// A few sizes of an open curve, and what could settle the choice among them.
#[derive(Clone)]
pub struct TradeOff {
    /// The teams in ascending order. Never empty.
    pub teams: Vec<ShownSize>,
    /// The size beyond the grid that has shown the curve to be open.
    pub doubled_size: u32,
    /// The time of the serial work, which no team can beat.
    pub serial_seconds: Option<f64>,
    pub capacity: Option<StatedCapacity>,
    pub demand: Option<AgentDemand>,
    /// True if there is a budget. Even the doubled size then meets it.
    pub is_within_budget: bool,
    /// The index of the curve in its search.
    pub curve: usize,
}

#[derive(Clone)]
pub struct ShownSize {
    pub row: PointResult,
    /// The mean time, with any correction by recorded teams.
    pub seconds: f64,
}

/// The tightest rate limit, server or resource of an open curve.
#[derive(Clone)]
pub struct StatedCapacity {
    pub cause: Cause,
    /// The number of agents that it keeps busy; `None` if it has room for every task at once.
    pub agents: Option<f64>,
}

/// What one agent asks of its provider in a minute.
#[derive(Clone, Copy)]
pub struct AgentDemand {
    pub requests: f64,
    pub tokens: Option<f64>,
    /// Set if a call takes over a minute. The figures above are then those of one call.
    pub long_calls: Option<LongCalls>,
}

#[derive(Clone, Copy)]
pub struct LongCalls {
    pub seconds: f64,
    /// The demand of the largest team of the trade-off.
    pub of_largest: Demand,
}

impl ShownSize {
    pub(crate) fn new(row: &PointResult, seconds: f64) -> ShownSize {
        ShownSize { row: row.clone(), seconds }
    }

    /// Returns `None` without prices.
    pub fn cost(&self) -> Option<f64> {
        self.row.cost().map(|cost| cost.mean).filter(|cost| *cost > 0.0)
    }
}

impl TradeOff {
    pub fn largest(&self) -> &ShownSize {
        &self.teams[self.teams.len() - 1]
    }

    /// Returns true if speed costs money.
    pub fn has_different_costs(&self) -> bool {
        let costs = self.teams.iter().filter_map(ShownSize::cost);
        let lowest = costs.clone().fold(f64::INFINITY, f64::min);
        costs.fold(0.0, f64::max) > (1.0 + NOTABLE) * lowest
    }

    /// Returns the share of the largest team's attempts that conflict with other work, if it is notable.
    pub fn conflict_share(&self) -> Option<f64> {
        let row = &self.largest().row;
        Some(row.metric("conflicts")?.mean / row.metric("attempts")?.mean).filter(|share| *share > NOTABLE)
    }

    /// Finds the demand of one agent. `row` is the index of any team of the curve in the `summary`.
    pub fn add_demand(&mut self, summary: &SweepSummary, row: usize) {
        self.demand = self.demand_of_agent(summary, row);
    }

    fn demand_of_agent(&self, summary: &SweepSummary, row: usize) -> Option<AgentDemand> {
        // The smallest team has the most work for each agent, so the end of the job distorts its demand least.
        let team = &self.teams[0].row;
        let of_team = summary.demand(row, team)?;
        let seconds = team.working_seconds() / team.llm_calls()?.mean;
        let requests = (SECONDS_PER_MINUTE / seconds).max(1.0);
        let tokens =
            of_team.tokens_per_minute.map(|tokens| requests * tokens as f64 / of_team.requests_per_minute as f64);

        let of_largest = summary.demand(row, &self.largest().row)?;
        let has_long_calls = of_largest.sustained_requests < of_largest.requests_per_minute;
        Some(AgentDemand { requests, tokens, long_calls: has_long_calls.then_some(LongCalls { seconds, of_largest }) })
    }
}

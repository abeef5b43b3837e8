//! Decides whether the advised size of a worker pool is only the end of its default sizes.

use crate::engine::SECONDS_PER_MINUTE;
use crate::experiment::size_search::{AgentDemand, OPEN_SAVING, SMALLER_SHOWN, ShownSize, TradeOff};
use crate::prediction::what_if::recording::sizes_of_pool;
use crate::prediction::what_if::workflow::WorkflowSweep;

impl WorkflowSweep {
    /// Returns true if each curve has the sizes that a pool gets unless the user states any, apart from searched ones.
    pub fn has_default_pool_sizes(&self) -> bool {
        let Some(pool) = self.pool() else { return false };
        let default_sizes = sizes_of_pool(pool, self.widest);
        self.curves.iter().all(|(curve, _)| {
            let sizes = curve.iter().map(|&row| self.result.rows[row].agents);
            sizes.filter(|size| !self.searched_sizes.contains(size)).eq(default_sizes.iter().copied())
        })
    }

    /// Returns a trade-off if the largest default size of a pool is advised, has fewer workers than tasks, and is still
    /// much faster than half its size.
    pub fn trade_off(&self) -> Option<TradeOff> {
        let pool = self.pool()?;
        let [(curve, Some(advised))] = &self.curves[..] else { return None };
        let points = &self.result.rows;
        let largest = points[*advised].agents;

        let is_cut_off = curve.last() == Some(advised) && (largest as usize) < self.widest;
        if !self.has_default_pool_sizes() || !is_cut_off || self.reason.is_some() || self.hidden_limit.is_some() {
            return None;
        }
        let half = *curve.iter().rfind(|&&row| 2 * points[row].agents <= largest)?;
        let outside = self.workflow.seconds_outside_calls();
        if self.rows[*advised].seconds? - outside > (1.0 - OPEN_SAVING) * (self.rows[half].seconds? - outside) {
            return None;
        }

        let shown = curve.iter().filter(|&row| row == advised || SMALLER_SHOWN.contains(&points[*row].agents));
        let teams: Vec<ShownSize> =
            shown.filter_map(|&row| Some(ShownSize::new(&points[row], self.rows[row].seconds?))).collect();
        let has_limit = pool.limit.is_some() || !pool.stated_limits().is_empty() || self.states_limits;
        let demand = if has_limit { None } else { demand_of_worker(&teams[0], outside) };
        Some(TradeOff {
            teams,
            doubled_size: largest,
            serial_seconds: None,
            capacity: None,
            demand,
            is_within_budget: false,
            curve: 0,
        })
    }
}

/// Returns the mean demand of one worker in a pool that is small enough to keep all its workers busy.
fn demand_of_worker(pool: &ShownSize, seconds_outside_calls: f64) -> Option<AgentDemand> {
    let worker_minutes = f64::from(pool.row.agents) * (pool.seconds - seconds_outside_calls) / SECONDS_PER_MINUTE;
    let calls = Some(pool.row.llm_calls()?.mean).filter(|calls| *calls > 0.0)?;
    let tokens = pool.row.input_tokens()?.mean + pool.row.output_tokens()?.mean;
    Some(AgentDemand {
        requests: calls / worker_minutes,
        tokens: (tokens > 0.0).then_some(tokens / worker_minutes),
        long_calls: None,
    })
}

//! The second answer for a log that cannot show whether its tasks are independent.

use std::sync::Arc;

use crate::experiment::PointResult;
use crate::experiment::advice::AdviceGoal;
use crate::prediction::what_if::recording::pool_sizes;
use crate::prediction::what_if::recording_kind::fits_one_run;
use crate::prediction::what_if::workflow::question::RequestStats;
use crate::scenario::library::no_files;
use crate::scenario::{Node, RecordedRuns, ScenarioFile, TEAM_SIZE};
use crate::trace::pool::{PoolDoubt, PoolLog};

/// The answer for the unchanged log under the reading that was not chosen.
#[derive(Clone, Copy)]
pub struct AlternativeAnswer {
    /// Why the log is not read as a pool. `None` if it is, and the other reading keeps the recorded order.
    pub doubt: Option<PoolDoubt>,
    pub workers: u32,
    pub seconds: f64,
}

impl AlternativeAnswer {
    pub(super) fn find(runs: &RecordedRuns, rows: &[PointResult]) -> Option<AlternativeAnswer> {
        // A scenario that names a recording has settled its reading.
        if runs.summary.is_some() {
            return None;
        }
        if let Some(pool) = &runs.pool {
            let seconds = (pool.duration + pool.outside_calls()).as_secs();
            let as_recorded = AlternativeAnswer { doubt: None, workers: pool.workers as u32, seconds };
            return pool.is_assumed.then_some(as_recorded);
        }

        if !fits_one_run(&runs.traces) {
            return None;
        }
        let (log, doubt) = PoolLog::doubted(&runs.traces)?;
        let asked_size = match rows {
            [only] if only.agents > runs.width() => Some(only.agents),
            _ => None,
        };
        let (workers, seconds) = smallest_fast_pool(&log, asked_size)?;
        Some(AlternativeAnswer { doubt: Some(doubt), workers, seconds })
    }

    /// Returns the value of `--columns` that selects this reading.
    pub fn mapping(&self) -> &'static str {
        if self.doubt.is_some() { "as=pool" } else { "as=requests" }
    }
}

/// Returns the asked size, or else the smallest default size that is nearly as fast as the largest, with its time.
fn smallest_fast_pool(log: &PoolLog, asked_size: Option<u32>) -> Option<(u32, f64)> {
    let runs = Arc::new(RecordedRuns::new("pool", log.as_runs())?);
    let file = ScenarioFile::of_workflow("pool", &runs, &no_files()).ok()?;
    let mut sizes = pool_sizes(log.pool.workers as u32, file.workflow()?.widest);
    sizes.retain(|&size| runs.hidden_limit().is_none() || size <= runs.width());
    if let Some(size) = asked_size {
        sizes = vec![size];
    }

    let mut times = sizes.into_iter().rev().filter_map(|size| {
        let scenario = file.at(&[(TEAM_SIZE, &Node::from(size))]).ok()?;
        Some((size, RequestStats::simulate(&scenario, 1).mean()?))
    });
    let (largest, fastest) = times.next()?;
    let time_limit = fastest * (1.0 + AdviceGoal::default().time_tolerance);
    Some(times.take_while(|&(_, seconds)| seconds <= time_limit).last().unwrap_or((largest, fastest)))
}

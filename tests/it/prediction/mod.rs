//! Tests of `crates/study/src/prediction`.

mod applications;
mod calibrate;
mod calibrate_calls;
mod calibrate_sessions;
mod corrections;
mod forecast_history;
mod logged_load;
mod pool_forms;
mod rates;
mod reach;
mod real_runs;
mod shared_servers;
mod shipped_profiles;
mod subagents;
mod what_if;
mod worker_pools;
mod workflow_sweeps;

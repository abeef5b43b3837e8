//! Tests of `crates/study/src/experiment`.

mod assumptions;
mod baselines;
mod causes;
mod check_power;
mod decisions;
mod grounds;
mod measured;
mod measured_advice;
mod named_teams;
mod optimal;
mod optimal_coverage;
mod optimal_figures;
mod paper;
mod pilots;
mod recorded_sizes;
mod remedies;
mod requests;
mod response_time;
mod retries;
mod sensitivity_and_crossover;
mod serial_share;
mod stacks;
mod streams;
mod sweeps;
mod team_gap;
mod verdicts;

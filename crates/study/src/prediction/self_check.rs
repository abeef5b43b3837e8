//! Checks that a learned policy can repeat the runs that it was learned from.

use crate::engine::math;
use crate::experiment::replication::runner;
use crate::prediction::calibration::Options;
use crate::prediction::validation::Case;
use crate::problem::Note;
use crate::scaling::stats::mean;
use crate::scenario::SelfCheck;
use crate::scenario::learned_profile::{Condition, LearnedProfile};

/// At most this many recorded runs are simulated, each this many times.
const MOST_CASES: usize = 12;
const RUNS: u64 = 10;
/// A simulated run is given up after this many times the recorded calls.
const CALL_LIMIT_FACTOR: u64 = 20;
/// A simulated time misses a recorded one if it is longer or shorter by this factor.
const MISS_FACTOR: f64 = 4.0 / 3.0;

/// Returns a warning if the profile cannot finish most of its own finished runs, or clearly misses their times.
pub fn warning(cases: &[Case], options: &Options, profile: &LearnedProfile) -> Option<Note> {
    let own: Vec<&Case> = cases.iter().filter(|case| is_learned_from(case, options)).collect();
    let sample = own.iter().step_by(own.len().div_ceil(MOST_CASES).max(1));
    let mut checked: Vec<CheckedRun> = sample.filter_map(|case| CheckedRun::new(case, profile)).collect();

    // Single real runs scatter widely, so three quarters of them must be missed in the same direction.
    checked.sort_by(|a, b| a.log_ratio().total_cmp(&b.log_ratio()));
    let median = checked.get(checked.len() / 2)?;
    let quarter = checked.len() / 4;
    let is_too_slow = checked[quarter].log_ratio() > math::ln(MISS_FACTOR);
    let is_too_fast = checked[checked.len() - 1 - quarter].log_ratio() < -math::ln(MISS_FACTOR);
    let check = match median.simulated {
        None => SelfCheck::Unfinished,
        Some(seconds) if is_too_slow || is_too_fast => SelfCheck::Missed(seconds),
        Some(seconds) => SelfCheck::Close(seconds),
    };
    check.warning("the profile", median.agents, median.recorded)
}

fn is_learned_from(case: &Case, options: &Options) -> bool {
    let Ok(demonstration) = &case.demonstration else { return false };
    let has_size = options.agents.as_ref().is_none_or(|sizes| sizes.contains(&case.run.agents));
    let has_model = options.model.is_none() || demonstration.model == options.model;
    demonstration.completed && has_size && has_model && case.run.wall_clock_s > 0.0
}

struct CheckedRun {
    agents: u32,
    recorded: f64,
    /// The mean time, or `None` if most runs do not finish.
    simulated: Option<f64>,
}

impl CheckedRun {
    fn new(case: &Case, profile: &LearnedProfile) -> Option<CheckedRun> {
        let run = &case.run;
        let (_, architecture) = run.labels.iter().find(|(name, _)| name == "architecture")?;
        let condition = Condition {
            model: case.demonstration.as_ref().ok()?.model.clone(),
            architecture: architecture.clone(),
            agents: run.agents,
            tasks: case.tasks.clone()?,
            max_rounds: case.max_rounds,
        };
        let mut scenario = profile.scenario(&condition, 1).ok()?;
        let calls = u64::from(run.metrics.llm_calls).max(condition.tasks.len() as u64);
        scenario.limits.calls = CALL_LIMIT_FACTOR * calls;

        let times = runner::run(&[&scenario], RUNS, &|_| ())[0].completed_makespans();
        let simulated = if 2 * times.len() as u64 >= RUNS { mean(times) } else { None };
        Some(CheckedRun { agents: run.agents, recorded: run.wall_clock_s, simulated })
    }

    fn log_ratio(&self) -> f64 {
        self.simulated.map_or(f64::INFINITY, |seconds| math::ln(seconds / self.recorded))
    }
}

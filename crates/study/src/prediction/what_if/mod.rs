//! Simulation of what-if questions: the work of a recorded run under another team.
//!
//! The agents are simulated with what the recording shows of them:
//! - If it records the outcome of its tasks, a policy is learned that repeats the recorded calls according to what an
//!   agent observes.
//! - If not, its steps are cut into segments of work that take their recorded time. The segments of a coding agent
//!   are tool loops, and teams incur the overheads of `teamwork`.
//!
//! A workflow is simulated call by call instead (`workflow.rs`). `recording_kind.rs` chooses between these, and
//! `uncertainty.rs` adds prediction intervals. `real_run.rs` limits what a real team in rounds predicts. See
//! docs/model/replay.md.

mod as_workload;
mod coding_session;
mod learned_policy;
mod limited_range;
mod real_run;
mod recorded_scenario;
mod recording;
mod recording_kind;
mod uncertainty;
mod work_segments;
mod workflow;

pub use as_workload::{Reproduction, SavedScenario};
pub use real_run::{is_real_run, measure_task_list};
pub use recorded_scenario::scenario;
pub use recording::{ImportedRuns, RecordedSession, Recording, RunPicker};
pub use recording_kind::{LearnedRates, Purpose, RecordingKind};
pub use uncertainty::{BETWEEN_RUNS, PREDICTION_LOG_SD, PredictionInterval, RESAMPLES, WhatIfAnswer};
pub use uncertainty::{REAL_RUN_LOG_SD, TEAMWORK_LOG_SD, range_of_real_run};
pub(crate) use workflow::advise_rows;
pub use workflow::{
    AlternativeAnswer, BothAnswers, Capacity, Doubt, FEWEST_FOR_INTERVAL, LoadTrial, MAX_ADVISED_FAILURES, NARROW,
    Overload, RANGED, RecordedWorkflow, RecoveryChoice, RequestStats, SlotAdvice, SlotFindings, SlowRequests, SlowStep,
    Suggestion, Suggestions, TOLERATED_FAILURES, TimeRanges, WorkflowChange, WorkflowRow, WorkflowSweep, is_same,
};

use crate::experiment::advice::{Mismatch, Subject};
use crate::prediction::calibration::Demonstration;
use crate::problem::Problems;
use crate::scenario::ScenarioFile;
use crate::trace::{Bill, RecordedWork, Trace, TraceSummary, work_of};

/// A recorded run, ready for other teams.
pub struct WhatIf {
    /// The scenario; axes can be added to it.
    pub file: ScenarioFile,
    /// What the behaviour of the simulated agents is derived from.
    pub basis: Basis,
    /// Amount of data in the recording.
    pub data: SampleSizes,
    /// The recorded work.
    pub work: RecordedWork,
}

/// What the behaviour of the simulated agents is derived from.
pub enum Basis {
    /// A policy learned from the recorded agents.
    LearnedPolicy(Box<Demonstration>),
    /// Segments of work that take their recorded time. The string is the reason why no policy was learned.
    WorkSegments(work_segments::WorkSegments, String),
}

/// Amount of data in one recorded run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SampleSizes {
    /// Agents in the run.
    pub agents: usize,
    /// Model calls.
    pub calls: usize,
    /// All steps, tools included.
    pub steps: usize,
    /// Tasks, or segments of work.
    pub tasks: usize,
    /// Number of observations from which the variation of times is estimated; 0 if the variation is assumed. For a
    /// learned policy these are sequences of calls that finish a task, and otherwise single steps.
    pub portions: usize,
}

impl WhatIf {
    /// Learns from a recorded run and builds the scenario of its team.
    ///
    /// # Errors
    ///
    /// If the recording contains no work.
    pub fn from_trace(trace: &Trace, seed: Option<u64>) -> Result<WhatIf, Problems> {
        WhatIf::new(trace, seed, learned_policy::learn(trace, seed))
    }

    /// Uses a learned policy with its scenario, or the recorded times if `learned` holds the reason why there is none.
    fn new(
        trace: &Trace,
        seed: Option<u64>,
        learned: Result<(Demonstration, ScenarioFile), String>,
    ) -> Result<WhatIf, Problems> {
        let work = work_of(trace);
        let (basis, file) = match learned {
            Ok((demonstration, file)) => (Basis::LearnedPolicy(Box::new(demonstration)), file),
            Err(why) => {
                let segments = work_segments::WorkSegments::new(trace, &work);
                let spread = segments.log_sd;
                let file = match coding_session::CodingSession::of(trace) {
                    Some(session) => session.scenario(&work, spread, seed)?,
                    None => recorded_scenario::of_segments(trace, spread, seed)?,
                };
                (Basis::WorkSegments(segments, why), file)
            }
        };

        let (portions, tasks) = match &basis {
            Basis::LearnedPolicy(demonstration) => {
                (learned_policy::portions(demonstration), demonstration.metadata.tasks as usize)
            }
            Basis::WorkSegments(segments, _) => (segments.observed, work.tasks.len()),
        };
        let calls = TraceSummary::of(trace).llm_calls;
        let data = SampleSizes { agents: trace.header.agents.len(), calls, steps: trace.steps.len(), tasks, portions };
        Ok(WhatIf { file, basis, data, work })
    }

    /// Returns true if the agents are simulated as tool loops, with the overheads of a team.
    pub fn has_tool_loops(&self) -> bool {
        self.file.root().get("team.profile.tool_loop").is_some()
    }

    /// Describes this recording for the advice: its kind, and any `mismatch` between it and its simulation.
    pub fn subject(&self, mismatch: Option<Mismatch>) -> Subject {
        // If the dependencies are only inferred, the recording proves no more parallel work than its own agents did.
        let proven_agents = self.work.has_inferred_order().then_some(self.data.agents.max(1) as u32);
        let is_coding = self.has_tool_loops();
        Subject::Session { is_coding, mismatch, proven_agents, is_learned: self.has_policy(), real_run: None }
    }

    fn has_policy(&self) -> bool {
        matches!(self.basis, Basis::LearnedPolicy(_))
    }

    /// Bills the simulated teams at the mean prices of the recording, if its `bill` is complete.
    ///
    /// # Errors
    ///
    /// If a price is out of the range that scenarios accept.
    pub fn set_prices(&mut self, trace: &Trace, bill: &Bill) -> Result<(), Problems> {
        let Some(total) = bill.total() else { return Ok(()) };
        let used = coding_session::total_tokens(trace);
        let per_million = |cost: f64, tokens: u64| 1e6 * cost / tokens.max(1) as f64;
        let [fresh_cost, write_cost, read_cost, output_cost] = bill.parts;

        // Only tool loops reproduce the recorded use of the cache. Otherwise all input gets one mean price.
        let mut prices = if self.has_tool_loops() {
            vec![
                ("input", per_million(fresh_cost, used.fresh_input)),
                ("cache_write", per_million(write_cost, used.cache_write + used.cache_write_1h)),
                ("cached_input", per_million(read_cost, used.cache_read)),
            ]
        } else {
            vec![("input", per_million(total - output_cost, used.input()))]
        };
        prices.push(("output", per_million(output_cost, used.output)));

        let settings: Vec<_> =
            prices.iter().map(|(key, price)| (format!("prices.{key}"), format!("{price:.6}"))).collect();
        self.file = self.file.with(&settings)?;
        Ok(())
    }
}

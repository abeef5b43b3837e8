//! What was learned from a recording of attempts. The scenario of such a recording carries it through all changes.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::engine::number;
use crate::problem::{Note, plural};
use crate::scenario::work::workload::DEFAULT_TASK_SIZE;
use crate::trace::Trace;
use crate::trace::ledger::Ledger;

/// One of the three numbers of the core model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rate {
    Latency,
    Errors,
    Conflicts,
}

impl Rate {
    pub const ALL: [Rate; 3] = [Rate::Latency, Rate::Errors, Rate::Conflicts];

    pub fn path(self) -> &'static str {
        match self {
            Rate::Latency => "team.profile.latency.task",
            Rate::Errors => "team.profile.error_rate",
            Rate::Conflicts => "team.profile.conflict_probability",
        }
    }
}

/// An estimate with its nominal 95 % interval.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct RateEstimate {
    pub value: f64,
    pub low: f64,
    pub high: f64,
}

/// The mean tokens of an attempt.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct AttemptTokens {
    /// The input without the outputs of other tasks.
    pub input: Option<u64>,
    pub output: Option<u64>,
    pub cached_share: f64,
    pub reads_dependencies: bool,
}

impl AttemptTokens {
    /// Returns true if the sizes of the tasks are enough to describe these tokens.
    pub(crate) fn is_only_output(self) -> bool {
        self.input.unwrap_or(0) == 0 && self.output.is_some_and(|tokens| tokens > 0) && !self.reads_dependencies
    }

    /// Returns false if the recording has no tokens, or only those of a simulated job that states none.
    pub fn are_stated(self) -> bool {
        let is_default = self.is_only_output() && self.output == Some(DEFAULT_TASK_SIZE as u64);
        !is_default && (self.input.is_some() || self.output.is_some())
    }
}

/// The agents of one or more recordings.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AgentRates {
    pub tasks: usize,
    pub attempts: usize,
    pub errors: usize,
    /// The errors that were logged as conflicts, although no task was accepted while they ran.
    pub outside_conflicts: usize,
    pub conflicts: usize,
    pub overlaps: usize,
    pub refusals: usize,
    /// The mean time of a task, in seconds.
    pub latency: RateEstimate,
    pub error_rate: RateEstimate,
    /// `None` if no tasks overlapped.
    pub conflict_probability: Option<RateEstimate>,
    /// The distribution of the times of tasks, as a scenario writes it.
    pub task_time: String,
    /// The same for the calls of a lead.
    pub lead_time: Option<String>,
    pub repair_seconds: Option<f64>,
    /// The calls that the provider admits in a minute, and at once.
    pub rate_limit: Option<(u64, u64)>,
    /// The most calls that the provider serves at once.
    pub cap: Option<u32>,
    pub tokens: AttemptTokens,
}

impl AgentRates {
    pub fn estimate(&self, rate: Rate) -> Option<RateEstimate> {
        match rate {
            Rate::Latency => Some(self.latency),
            Rate::Errors => Some(self.error_rate),
            Rate::Conflicts => self.conflict_probability,
        }
    }
}

/// The job and the team of one recording, beside their simulation.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RecordedJob {
    pub trace: String,
    pub format: AttemptFormat,
    pub architecture: String,
    pub agents: u32,
    pub tasks: usize,
    /// The tasks on the longest chain, without its last.
    pub serial_tasks: usize,
    pub failed_tasks: usize,
    pub calls: usize,
    pub pause_seconds: f64,
    pub seconds: f64,
    pub cost: Option<f64>,
    pub check: SelfCheck,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AttemptFormat {
    Trace,
    /// A table that its importer read as the log of a team.
    TeamTable,
    /// A table that its importer read as requests.
    RequestTable,
}

impl RecordedJob {
    pub fn parallel_fraction(&self) -> f64 {
        1.0 - self.serial_tasks as f64 / self.tasks as f64
    }

    pub fn is_table(&self) -> bool {
        self.format != AttemptFormat::Trace
    }
}

/// How a simulation of the recorded team compares with the recorded time. The values are the simulated seconds.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SelfCheck {
    Close(f64),
    Rough(f64),
    Missed(f64),
    /// Most simulated runs do not finish.
    Unfinished,
}

impl SelfCheck {
    pub fn is_unreliable(self) -> bool {
        matches!(self, SelfCheck::Missed(_) | SelfCheck::Unfinished)
    }

    /// Returns a warning unless the simulation is close. `subject` names what was checked, such as "the profile".
    pub(crate) fn warning(self, subject: &str, agents: u32, recorded_seconds: f64) -> Option<Note> {
        let outcome = match self {
            SelfCheck::Close(_) => return None,
            SelfCheck::Rough(seconds) | SelfCheck::Missed(seconds) => format!("gives {} for", number::seconds(seconds)),
            SelfCheck::Unfinished => "cannot finish".to_owned(),
        };
        let text = format!(
            "{subject} {outcome} a job that took {} with {}, so {}",
            number::seconds(recorded_seconds),
            plural(agents, "agent"),
            if self.is_unreliable() { "its results are unreliable" } else { "treat its results as rough" }
        );
        Some(Note::warning("reproduction", text))
    }

    pub fn simulated_seconds(self) -> Option<f64> {
        match self {
            SelfCheck::Close(seconds) | SelfCheck::Rough(seconds) | SelfCheck::Missed(seconds) => Some(seconds),
            SelfCheck::Unfinished => None,
        }
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RecordedRates {
    pub agents: AgentRates,
    pub job: RecordedJob,
    /// The rows of the recording. The folder of a sweep does not store them.
    #[serde(skip)]
    pub ledger: Option<Ledger>,
    /// The recorded calls, which the folder does not store either.
    #[serde(skip)]
    pub trace: Option<Arc<Trace>>,
}

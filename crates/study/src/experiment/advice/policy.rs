//! Selects the rule that gives the advice. The rule depends on the subject of the user's question: a team of agents, a
//! workflow, a recorded session or a vote.

use serde::{Deserialize, Serialize};

use crate::experiment::advice::rule::AdviceGoal;
use crate::record::MAKESPAN_KEY;
use crate::scenario::{ScenarioFile, SelfCheck};

/// What a question is about. It determines the rule and the wording, and is stored beside the rows of a sweep.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Subject {
    /// Agents and their tasks.
    #[default]
    Teams,
    /// The concurrency of a program's requests. `has_load` is true if the scenario sets or sweeps `workload.requests`.
    Workflow {
        has_load: bool,
        /// True for the log of a worker pool, whose one request is the whole job.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        is_pool: bool,
    },
    /// The work of a recorded session under other teams.
    Session {
        /// True if the session's agents are coding agents.
        is_coding: bool,
        /// Set if the simulation of the recorded team misses the recorded time.
        mismatch: Option<Mismatch>,
        /// The team size that the recording itself shows to be possible. Set only if the dependencies of the recorded
        /// agents' tasks are inferred rather than recorded.
        proven_agents: Option<u32>,
        /// True if the agents follow a policy that was learned from the session.
        #[serde(default)]
        is_learned: bool,
        /// Set if the session is a real run of a team in rounds.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        real_run: Option<RealRun>,
    },
    /// Votes among agents, simulated from a pilot: a small recorded trial of their answers.
    Votes,
}

/// A recorded team whose simulation misses its recorded time.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Mismatch {
    pub agents: u32,
    pub recorded_s: f64,
    pub simulated_s: f64,
}

/// A real run of a team in rounds.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct RealRun {
    pub agents: u32,
    pub evidence: RunEvidence,
    /// True if nothing is predicted, so that the rows of all team sizes repeat the recording.
    pub is_repeated: bool,
    /// True if the question changes more than the team size.
    #[serde(default)]
    pub is_changed: bool,
    /// True if agents whose decisions were learned from the run are simulated under another architecture.
    #[serde(default)]
    pub is_outside_policy: bool,
}

impl RealRun {
    /// Returns the size to advise without a prediction. In the runs of arXiv 2603.12229, larger teams that claimed
    /// their tasks used more tokens and saved no time.
    pub fn default_size(self) -> Option<u32> {
        if !self.supports_advice() {
            return None;
        }
        Some(if self.evidence == RunEvidence::Claimed { 1 } else { self.agents })
    }

    /// Returns false if neither the recording nor a simulation of it shows what a working team does.
    fn supports_advice(self) -> bool {
        self.evidence != RunEvidence::Unfinished && !self.is_outside_policy
    }
}

/// What a real run says about other team sizes. Only `Assigned` supports a prediction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RunEvidence {
    /// The tasks are listed, and were assigned to the agents.
    Assigned,
    /// The agents claimed their tasks.
    Claimed,
    /// The list of tasks is missing.
    Unlisted,
    /// The tasks are listed, but too few of them can be matched to the recorded calls.
    Unmatched,
    /// The tasks are listed, but the architecture is unknown or does not assign them.
    Unassigned,
    /// The run ended before its work was done.
    Unfinished,
}

impl Subject {
    /// Returns the subject of a scenario. It is `Session` only for a recording of attempts that is not reproduced.
    pub fn of(file: &ScenarioFile) -> Subject {
        const LOAD: &str = "workload.requests";

        if file.pilot().is_some() {
            Subject::Votes
        } else if let Some(workflow) = file.workflow() {
            let is_swept = file.axes().iter().any(|axis| axis.path.starts_with(LOAD));
            Subject::Workflow {
                has_load: is_swept || file.root().get(LOAD).is_some(),
                is_pool: workflow.pool().is_some(),
            }
        } else if let Some(rates) = file.rates()
            && let SelfCheck::Missed(simulated_s) = rates.job.check
        {
            let mismatch = Some(Mismatch { agents: rates.job.agents, recorded_s: rates.job.seconds, simulated_s });
            Subject::Session { is_coding: false, mismatch, proven_agents: None, is_learned: false, real_run: None }
        } else {
            Subject::Teams
        }
    }

    pub fn is_workflow(self) -> bool {
        matches!(self, Subject::Workflow { .. })
    }

    pub fn is_pool(self) -> bool {
        matches!(self, Subject::Workflow { is_pool: true, .. })
    }

    /// Returns the real run in rounds that the question is about, if any.
    pub fn real_run(self) -> Option<RealRun> {
        if let Subject::Session { real_run, .. } = self { real_run } else { None }
    }

    /// Returns the subject of rows that are scaled to `run`, and therefore no longer miss the recorded time.
    #[must_use]
    pub fn scaled_to(self, run: RealRun) -> Subject {
        let Subject::Session { is_coding, proven_agents, is_learned, .. } = self else { return self };
        let proven_agents = if run.is_repeated { None } else { proven_agents };
        Subject::Session { is_coding, mismatch: None, proven_agents, is_learned, real_run: Some(run) }
    }

    /// Returns the subject of a question that changes more than the size of a recorded team.
    #[must_use]
    pub fn with_changed_team(mut self) -> Subject {
        if let Subject::Session { real_run: Some(run), .. } = &mut self {
            run.is_changed = true;
        }
        self
    }

    /// Returns true if the agents follow a policy that was learned from one session.
    pub(crate) fn is_learned(self) -> bool {
        matches!(self, Subject::Session { is_learned: true, .. })
    }

    pub(crate) fn is_teams(&self) -> bool {
        *self == Subject::Teams
    }
}

/// The time by which teams are judged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TimeMetric {
    /// The time of the whole job.
    #[default]
    Makespan,
    /// The mean time from the arrival of a task to its completion. This is used for a stream of tasks that arrive over
    /// time, whose makespan says little: with any team, the job lasts at least until the last arrival.
    Response,
    /// The 95th percentile of the times of a workflow's requests under load.
    RequestP95,
}

impl TimeMetric {
    pub fn name(self) -> &'static str {
        match self {
            TimeMetric::Makespan => MAKESPAN_KEY,
            TimeMetric::Response => "response_s",
            TimeMetric::RequestP95 => "request_p95_s",
        }
    }

    /// Returns the metric to use if the question has a deadline or a value of time (`has_limits`). Such limits apply to
    /// a stream as a whole, but to each single request of a workflow.
    pub(crate) fn with_limits(self, has_limits: bool) -> TimeMetric {
        if has_limits && self == TimeMetric::Response { TimeMetric::Makespan } else { self }
    }
}

/// One choice within a sweep, as `(indices of the competing rows, index of the advised row)`.
pub type Contest = (Vec<usize>, Option<usize>);

/// The rule that decides a question.
#[derive(Clone, Debug, PartialEq)]
pub enum Policy {
    /// The cheapest team that is nearly as fast as the fastest; for a stream of tasks, in response time.
    Teams,
    /// One agent is advised, because no team of coding agents saves enough time. That each member of a team works with
    /// a smaller context than a single agent does not justify the team.
    OneAgent,
    /// The simulation does not reproduce the session, so nothing is advised.
    Unreproduced(Mismatch),
    /// One real run cannot show whether another size is faster, so its [`RealRun::default_size`] is advised, if any.
    Unpredicted(RealRun),
    /// The choices that the rule for workflows made, and the metric that it used. There is one choice for each curve,
    /// which is a set of rows that differ only in their size.
    Concurrency { metric: &'static str, curves: Vec<Contest> },
}

impl Policy {
    /// Returns the policy for teams of agents. `speedups` holds the speedup of each team with two or more agents.
    pub fn for_teams(subject: Subject, speedups: impl Iterator<Item = f64>) -> Policy {
        let Subject::Session { is_coding, mismatch, real_run, .. } = subject else { return Policy::Teams };
        if let Some(run) = real_run.filter(|run| run.is_repeated || !run.supports_advice()) {
            return Policy::Unpredicted(run);
        }
        if let Some(mismatch) = mismatch {
            return Policy::Unreproduced(mismatch);
        }
        if !is_coding {
            return Policy::Teams;
        }

        let best_speedup = speedups.reduce(f64::max);
        if best_speedup.is_some_and(saves_little) { Policy::OneAgent } else { Policy::Teams }
    }
}

/// Returns true if one agent is within the default time tolerance of a team with this speedup.
fn saves_little(speedup: f64) -> bool {
    speedup * (1.0 - AdviceGoal::default().time_tolerance) <= 1.0
}

//! Results of a replay.

use crate::engine::Time;
use crate::record::Metrics;
use crate::team::AgentId;
use crate::trace::model::Trace;
use crate::trace::replay::counts::Counted;
use crate::trace::run_times::WAITS;

/// Result of a replay.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Replay {
    /// Recorded duration of the run; `None` if unknown.
    pub recorded: Option<Time>,
    /// Replayed duration, from the start to the last commit. For a request of an application, it also includes the
    /// parts of the outermost span that lie before the first step and after the last step.
    pub replayed: Time,
    /// Metrics of the replayed run.
    pub metrics: Metrics,
    /// Counts that the recording also has.
    pub counted: Vec<Counted>,
    /// How each agent spent its time, indexed by `AgentId`.
    pub agents: Vec<AgentTime>,
    /// Rounds; empty without a barrier.
    pub rounds: Vec<RoundTime>,
    /// Number of recorded dependencies that contradict the times and are ignored.
    pub contradictions: usize,
}

/// How an agent spent its time. The four durations sum to the time for which the agent was present.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AgentTime {
    /// Time from which the agent was present: its first step, or the start of the run if that is simulated or has
    /// rounds.
    pub from: Time,
    /// Time until which the agent was present: the end of its last step, or of the run.
    pub to: Time,
    /// Time in its own calls, tools and tests.
    pub busy: Time,
    /// Time blocked by tests of other agents.
    pub blocked_on_tests: Time,
    /// Time waiting for a person.
    pub for_person: Time,
    /// All other waiting time, such as for the straggler of the round or for another agent.
    pub waiting: Time,
}

/// A round of a replay.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct RoundTime {
    /// Number of the round, from 1.
    pub number: u32,
    /// Start.
    pub start: Time,
    /// End.
    pub end: Time,
    /// Agent that ended last.
    pub straggler: AgentId,
    /// Maximum latency minus mean latency; `None` with fewer than two replies.
    pub gap: Option<Time>,
}

impl Replay {
    /// Counts as waiting all the time in which an agent was present, but was not busy, blocked or waiting for a person.
    pub(super) fn fill_waiting_times(&mut self, trace: &Trace) {
        let end = self.replayed;
        // A role or a request is present only from its first wait to its last step.
        let has_workflow_lanes = trace.has_workflow_lanes();
        let is_fixed_team = !has_workflow_lanes && (trace.header.barrier || trace.header.source.format == "simulation");
        if has_workflow_lanes {
            self.include_first_waits(trace);
        }

        let mut present = Time::ZERO;
        for agent in &mut self.agents {
            if is_fixed_team {
                agent.from = Time::ZERO;
                agent.to = end;
            }
            // An agent without any step still has `from` at its initial maximum.
            agent.from = agent.from.min(agent.to);
            let presence = agent.to - agent.from;
            let idle = presence - agent.busy - agent.blocked_on_tests;
            agent.for_person = agent.for_person.min(idle);
            agent.waiting = idle - agent.for_person;
            present += presence;
        }

        // The budget divides the time of all agents into categories. Its waiting time is all presence that is not
        // activity.
        let budget = &mut self.metrics.budget;
        let active = budget.total() - budget.waiting;
        budget.set_waiting(present - active);
    }

    /// Moves the arrival of each agent back to the start of its first recorded wait.
    fn include_first_waits(&mut self, trace: &Trace) {
        for step in &trace.steps {
            let first_wait = step.more().extra.get(WAITS).and_then(|waits| waits[0]["start_us"].as_u64());
            if let Some(start) = first_wait
                && let Some(agent) = self.agents.get_mut(step.agent.index())
            {
                agent.from = agent.from.min(Time::from_us(start));
            }
        }
    }

    /// Returns the error of the replayed duration, in percent of the recorded one.
    pub fn error_percent(&self) -> Option<f64> {
        let recorded = self.recorded.filter(|recorded| *recorded > Time::ZERO)?.as_secs();
        Some((self.replayed.as_secs() - recorded).abs() / recorded * 100.0)
    }

    /// Returns true if all counts of recording and replay are equal.
    pub fn counts_equal(&self) -> bool {
        self.counted.iter().all(|counted| counted.recorded == counted.replayed)
    }
}

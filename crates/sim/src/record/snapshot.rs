//! The state of a run between two of its entries: the board, the agents, and the figures so far. It is derived from the
//! entries alone, so it is available for recorded runs too.

use crate::engine::Time;
use crate::record::entry::{
    Ending, Entry, InputParts, Message, Round, Service, Start, Step, StepKind, TaskEvent, TaskEventKind, TestRun, Wait,
    Write,
};
use crate::record::incident::Incident;
use crate::record::log::Log;
use crate::record::metrics::Metrics;
use crate::record::observer::Observer;
use crate::record::stats::Stats;
use crate::record::workflow_totals::WorkflowTotals;
use crate::team::{AgentId, TeamPrices};
use crate::workload::TaskId;

/// State of a run after its first entries. As an [`Observer`], it advances with each further entry.
#[derive(Clone, Debug, Default)]
pub struct Snapshot {
    /// Time of the latest entry.
    pub at: Time,
    /// Tasks, in order of their ids.
    pub tasks: Vec<TaskSnapshot>,
    /// Agents, in order of their ids.
    pub agents: Vec<AgentSnapshot>,
    /// Figures so far.
    stats: Stats,
    has_ended: bool,
    /// Tasks that nobody knows at the start.
    late: Vec<TaskId>,
}

/// State of a task.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct TaskSnapshot {
    /// Stage on its way to completion.
    pub stage: TaskStage,
    /// The agent of the last event that set `stage`; `None` while the task is unknown or open.
    pub owner: Option<AgentId>,
}

/// Stage of a task, after its last event.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum TaskStage {
    /// Not yet known to the team.
    Unknown,
    /// Neither assigned nor claimed.
    #[default]
    Open,
    /// Assigned, and not yet begun.
    Assigned,
    /// Claimed or begun.
    Claimed,
    /// Attempted without success, and to be done again.
    Rejected,
    /// Claimed and forgotten.
    Forgotten,
    /// Completed.
    Done,
}

/// State of an agent.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct AgentSnapshot {
    /// Step under way.
    pub step: Option<Start>,
    /// Time at which it last saw the board: the start of its last step.
    pub seen: Option<Time>,
    /// Number of messages sent to the agent since `seen`.
    pub unread: u32,
}

impl Snapshot {
    /// Returns the state after the first `count` entries of a run, with the cost at these prices.
    pub fn after(log: &Log, count: usize, prices: TeamPrices) -> Snapshot {
        let released = log.entries.iter().filter_map(|entry| match entry {
            Entry::Task(TaskEvent { task, kind: TaskEventKind::Released { .. }, .. }) => Some(*task),
            _ => None,
        });
        let mut state = Snapshot { late: released.collect(), stats: Stats::new(prices), ..Snapshot::default() };
        log.replay_first(count, &mut state);
        state
    }

    /// Returns the figures so far. The time of unfinished steps and waits appears in the time budget as waiting with an
    /// unknown cause.
    pub fn metrics(&self) -> Metrics {
        let mut stats = self.stats.clone();
        if !self.has_ended {
            stats.end(Ending::OutOfTime, self.at);
        }
        stats.metrics()
    }

    /// Returns the agents whose step under way is an attempt on a task.
    pub fn workers(&self, task: TaskId) -> impl Iterator<Item = AgentId> {
        AgentId::all(self.agents.len()).zip(&self.agents).filter_map(move |(id, agent)| {
            let step = agent.step?;
            (step.kind == StepKind::Work && step.task == Some(task)).then_some(id)
        })
    }

    fn advance_to(&mut self, time: Time) {
        self.at = self.at.max(time);
    }
}

impl Observer for Snapshot {
    fn begin(&mut self, agents: usize, tasks: usize, artifacts: usize) {
        self.stats.begin(agents, tasks, artifacts);
        self.at = Time::ZERO;
        self.has_ended = false;
        self.agents = vec![AgentSnapshot::default(); agents];
        self.tasks = vec![TaskSnapshot::default(); tasks];
        for late in &self.late {
            self.tasks[late.index()].stage = TaskStage::Unknown;
        }
    }

    fn start(&mut self, start: &Start) {
        self.stats.start(start);
        self.advance_to(start.at);

        self.agents[start.agent.index()] = AgentSnapshot { step: Some(*start), seen: Some(start.at), unread: 0 };
        if start.kind == StepKind::Work
            && let Some(task) = start.task
        {
            let task = &mut self.tasks[task.index()];
            if task.stage != TaskStage::Done {
                *task = TaskSnapshot { stage: TaskStage::Claimed, owner: Some(start.agent) };
            }
        }
    }

    fn task(&mut self, event: &TaskEvent) {
        self.stats.task(event);
        self.advance_to(event.at);

        let stage = match event.kind {
            TaskEventKind::Released { .. } | TaskEventKind::Reclaimed | TaskEventKind::Reopened { .. } => {
                self.tasks[event.task.index()] = TaskSnapshot::default();
                return;
            }
            TaskEventKind::Assigned => TaskStage::Assigned,
            TaskEventKind::Claimed => TaskStage::Claimed,
            TaskEventKind::Completed { .. } => TaskStage::Done,
            TaskEventKind::Rejected | TaskEventKind::Conflicted => TaskStage::Rejected,
            TaskEventKind::Orphaned => TaskStage::Forgotten,
            TaskEventKind::LostClaim
            | TaskEventKind::BlockedClaim
            | TaskEventKind::Overwritten { .. }
            | TaskEventKind::Restored { .. }
            | TaskEventKind::ConflictMissed => return,
        };
        self.tasks[event.task.index()] = TaskSnapshot { stage, owner: Some(event.agent) };
    }

    fn write(&mut self, write: &Write) {
        self.stats.write(write);
        self.advance_to(write.at);
    }

    fn test(&mut self, test: &TestRun) {
        self.stats.test(test);
    }

    fn message(&mut self, message: &Message) {
        self.stats.message(message);
        self.advance_to(message.at);

        for (id, agent) in AgentId::all(self.agents.len()).zip(&mut self.agents) {
            let is_recipient = message.to.map_or(id != message.from, |to| to == id);
            if is_recipient {
                agent.unread += 1;
            }
        }
    }

    fn incident(&mut self, incident: &Incident) {
        self.stats.incident(incident);
        self.advance_to(incident.at);
    }

    fn wait(&mut self, wait: &Wait) {
        self.stats.wait(wait);
        self.advance_to(wait.end);
    }

    fn service(&mut self, service: &Service) {
        self.stats.service(service);
        self.advance_to(service.end);
    }

    fn input(&mut self, agent: AgentId, parts: &InputParts) {
        self.stats.input(agent, parts);
    }

    fn calls(&mut self, count: u32) {
        self.stats.calls(count);
    }

    fn surcharge(&mut self, cost: f64) {
        self.stats.surcharge(cost);
    }

    fn step(&mut self, step: &Step) {
        self.stats.step(step);
        self.advance_to(step.end);
        // An agent that is not held up by a service may have begun its next step, so clear only the step that ended.
        let agent = &mut self.agents[step.agent.index()];
        agent.step = agent.step.filter(|start| start.at != step.start);
    }

    fn round(&mut self, round: &Round) {
        self.stats.round(round);
        self.advance_to(round.end);
    }

    fn workflow(&mut self, totals: &WorkflowTotals) {
        self.stats.workflow(totals);
    }

    fn end(&mut self, ending: Ending, at: Time) {
        self.stats.end(ending, at);
        self.advance_to(at);
        self.has_ended = true;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::fixture;

    fn after(count: usize) -> Snapshot {
        Snapshot::after(&fixture::log(), count, TeamPrices::default())
    }

    #[test]
    fn incremental_and_fresh_snapshots_agree() {
        let log = fixture::log();
        let mut state = after(0);
        let mut forwards = vec![format!("{state:?}")];
        for entry in &log.entries {
            entry.replay(&mut state);
            forwards.push(format!("{state:?}"));
        }
        for count in (0..=log.entries.len()).rev() {
            assert_eq!(format!("{:?}", after(count)), forwards[count], "after {count} entries");
        }
    }

    #[test]
    fn the_final_snapshot_has_the_same_metrics_as_the_whole_run() {
        let log = fixture::log();
        let mut stats = Stats::default();
        log.replay(&mut stats);
        let last = after(log.entries.len());
        assert_eq!(last.metrics(), stats.metrics());
        let stages: Vec<TaskStage> = last.tasks.iter().map(|task| task.stage).collect();
        assert_eq!(stages, [TaskStage::Done, TaskStage::Done, TaskStage::Forgotten]);
        assert!(last.agents.iter().all(|agent| agent.step.is_none()));
    }

    #[test]
    fn time_in_an_unfinished_step_counts_as_waiting_for_an_unknown_cause() {
        let ann = AgentId::new(0);
        let bo = AgentId::new(1);
        let log = fixture::log();
        let landed = log.entries.iter().position(|entry| matches!(entry, Entry::Step(_))).expect("a step");
        let state = after(landed + 1);
        // The first agent has worked for 9 s, and the second one is still at it.
        let budget = state.metrics().budget;
        assert_eq!((state.at.as_us(), budget.work.as_us()), (9_000_000, 9_000_000));
        assert_eq!(budget.waiting_by_cause.unknown.as_us(), 9_000_000);
        assert_eq!(state.workers(TaskId::new(0)).collect::<Vec<_>>(), [bo]);
        assert_eq!((state.agents[ann.index()].step, state.agents[ann.index()].seen), (None, Some(Time::ZERO)));
    }

    #[test]
    fn messages_are_unread_until_the_next_step_of_their_recipient() {
        let mut state = after(2);
        let ann = AgentId::new(0);
        let at = Time::from_secs(1.0);
        state.message(&Message { from: AgentId::new(1), to: None, deliveries: 1, at });
        state.message(&Message { from: AgentId::new(1), to: Some(ann), deliveries: 1, at });
        assert_eq!(state.agents.iter().map(|agent| agent.unread).collect::<Vec<_>>(), [2, 0]);
        state.start(&Start { agent: ann, kind: StepKind::Discuss, task: None, about: None, at });
        assert_eq!(state.agents[0].unread, 0);
    }
}

//! Divides the log of a simulated run into steps, each with the entries that it caused.
//!
//! The log is a flat list of entries, in which the steps of different agents are interleaved. A step is *open* from its
//! start entry until its end entry, and it *commits* its effects at its end. A *member* of the team is an agent or the
//! *harness*, which is the program that runs the agents.
//!
//! The result of a step may have to pass a reviewer or a person before it is committed. The agent can go on with
//! another step meanwhile.

use std::collections::BTreeSet;

use crate::engine::Time;
use crate::record::{Entry, Facts, Log, Message, Round, Start, Step, TaskEvent, TaskEventKind, TestRun, Write};
use crate::team::AgentId;
use crate::trace::run_events::RunEvents;
use crate::trace::run_times::RunTimes;

/// A step with its entries.
pub(super) struct RunStep {
    pub(super) id: String,
    /// Ids of the steps that completed the dependencies of its tasks.
    pub(super) after: Vec<String>,
    pub(super) step: Step,
    pub(super) events: Vec<TaskEvent>,
    /// Messages that were sent at the end of the step.
    pub(super) sent: Vec<Message>,
    /// All other entries of the agent since its previous step.
    pub(super) own: MemberEntries,
}

/// Entries of a member of the team since its last step.
#[derive(Clone, Default)]
pub(super) struct MemberEntries {
    pub(super) writes: Vec<Write>,
    pub(super) tests: Vec<TestRun>,
    pub(super) times: RunTimes,
    /// Messages and incidents.
    pub(super) happened: RunEvents,
}

/// Assigns every entry to the step that caused it. Returns the steps, and the entries after each member's last step.
///
/// The effects of a step precede its end in the log, and other steps can end between the two. Task events without a
/// step, such as the expiry of a claim, belong to the step that committed last. Other entries belong to the next step
/// of their agent. Entries of the harness belong to the next step of any agent.
pub(super) fn gather(facts: &Facts, log: &Log) -> (Vec<RunStep>, Vec<MemberEntries>) {
    let mut gatherer = Gatherer {
        facts,
        steps: Vec::new(),
        unassigned_events: Vec::new(),
        granted_claims: vec![Vec::new(); log.agents() + 1],
        // The harness is the last member.
        members: vec![MemberEntries::default(); log.agents() + 1],
        counts: vec![StepCount::default(); log.agents() + 1],
        completed_by: vec![None; facts.tasks.len()],
        ended_rounds: Vec::new(),
    };
    for entry in &log.entries {
        gatherer.add(entry);
    }
    (gatherer.steps, gatherer.members)
}

/// The claims that were granted at the start of one step.
type StepClaims = Vec<TaskEvent>;
/// Reads the log entry by entry. `members`, `counts` and `granted_claims` are indexed by member.
struct Gatherer<'a> {
    facts: &'a Facts,
    steps: Vec<RunStep>,
    /// Task events that are not yet assigned to a step.
    unassigned_events: Vec<TaskEvent>,
    /// By agent, the claims that were granted at the start of each open step. An agent has several open steps if it
    /// moves on while a reviewer or a person has its task.
    granted_claims: Vec<Vec<StepClaims>>,
    members: Vec<MemberEntries>,
    counts: Vec<StepCount>,
    /// For each task, the id and the end of the step that completed it.
    completed_by: Vec<Option<(String, Time)>>,
    ended_rounds: Vec<Round>,
}

/// Steps of an agent so far.
#[derive(Clone, Copy, Default)]
struct StepCount {
    begun: u32,
    ended: u32,
    last_round: u32,
}

impl Gatherer<'_> {
    fn add(&mut self, entry: &Entry) {
        match entry {
            // The header contains the arrivals.
            Entry::Task(TaskEvent { kind: TaskEventKind::Released { .. }, .. }) => {}
            Entry::Task(event) => self.unassigned_events.push(*event),
            Entry::Write(write) => self.entries_of(write.agent).writes.push(*write),
            Entry::Test(test) => self.entries_of(test.agent).tests.push(*test),
            Entry::Message(message) => self.entries_of(message.from).happened.messages.push(*message),
            Entry::Incident(incident) => self.entries_of(incident.agent).happened.incidents.push(*incident),
            Entry::Wait(wait) => self.entries_of(wait.agent).times.waits.push(*wait),
            Entry::Service(service) => self.entries_of(service.agent).times.services.push(*service),
            Entry::Input(agent, parts) => self.entries_of(*agent).times.parts = *parts,
            Entry::Start(start) => self.start(start),
            Entry::Step(step) => self.end(step),
            Entry::Round(_) | Entry::End(..) => {
                if let Entry::Round(round) = entry {
                    self.ended_rounds.push(*round);
                }
                let events = std::mem::take(&mut self.unassigned_events);
                self.attach_to_last(events);
            }
        }
    }

    /// Returns the entries of a member since its last step.
    fn entries_of(&mut self, member: AgentId) -> &mut MemberEntries {
        let harness = self.members.len() - 1;
        &mut self.members[member.index().min(harness)]
    }

    /// Opens a step. The claims that the agent has just been granted are set aside for this step, and other pending
    /// task events go to the step that committed last.
    fn start(&mut self, start: &Start) {
        let agent = start.agent.index();
        let (claims, others): (Vec<_>, Vec<_>) = self
            .unassigned_events
            .drain(..)
            .partition(|event| event.agent == start.agent && event.kind == TaskEventKind::Claimed);
        if !claims.is_empty() {
            self.granted_claims[agent].push(claims);
        }
        self.counts[agent].begun += 1;
        self.attach_to_last(others);
    }

    /// Closes a step, and gives it the entries and task events that belong to it.
    fn end(&mut self, step: &Step) {
        let id = self.next_id(step);
        let mut entries = self.take_entries(step.agent);
        let events = self.take_task_events(step);

        let after = self.dependencies(step, &events);
        for event in events.iter().filter(|event| matches!(event.kind, TaskEventKind::Completed { .. })) {
            if let Some(completion) = self.completed_by.get_mut(event.task.index()) {
                *completion = Some((id.clone(), step.end));
            }
        }

        let agent_count = self.members.len() - 1;
        let messages = std::mem::take(&mut entries.happened.messages).into_iter();
        let (sent, other_messages) = messages.partition(|message| is_sent_at_end_of(step, message, agent_count));
        entries.happened.messages = other_messages;
        let step = Step { round: self.round_of(step), ..*step };
        self.steps.push(RunStep { id, after, step, events, sent, own: entries });
    }

    /// Returns the round in which a step ran. The log has the round of its commit, which a review or a merge can delay.
    fn round_of(&self, step: &Step) -> u32 {
        let index = self.ended_rounds.partition_point(|round| round.end <= step.start);
        self.ended_rounds.get(index).filter(|round| step.end <= round.end).map_or(step.round, |round| round.number)
    }

    /// Takes the entries of an agent since its last step, together with the messages and incidents of the harness.
    fn take_entries(&mut self, agent: AgentId) -> MemberEntries {
        let mut entries = std::mem::take(&mut self.members[agent.index()]);
        let harness = self.members.len() - 1;

        // Events of the harness come first, because agents react to them at the same instant.
        let mut happened = std::mem::take(&mut self.members[harness].happened);
        happened.append(entries.happened);
        entries.happened = happened;
        entries
    }

    /// Takes the claims and the outcomes of a step that has ended. An event of another open step stays unassigned, and
    /// any other event goes to the step that committed last.
    fn take_task_events(&mut self, step: &Step) -> Vec<TaskEvent> {
        let mut events = self.take_claims(step);
        let mut earlier_events = Vec::new();
        for event in std::mem::take(&mut self.unassigned_events) {
            if self.belongs_to_open_step(step, &event) {
                self.unassigned_events.push(event);
            } else if is_outcome(step, &event) {
                events.push(event);
            } else {
                earlier_events.push(event);
            }
        }
        self.attach_to_last(earlier_events);
        events
    }

    /// Takes the claims that were granted at the start of a step that has ended.
    fn take_claims(&mut self, step: &Step) -> Vec<TaskEvent> {
        let open = &mut self.granted_claims[step.agent.index()];
        let count = self.counts[step.agent.index()];
        if count.begun <= count.ended {
            return std::mem::take(open).concat();
        }

        // The agent has other open steps, so only the claims for this step's task and start are taken.
        let position = open
            .iter()
            .position(|claims| claims.iter().any(|claim| Some(claim.task) == step.task && claim.at == step.start));
        position.map_or_default(|index| open.remove(index))
    }

    /// Returns the id of a step that has ended: `s3.AGENT` for the agent's third step in a run without rounds, and
    /// `r2.AGENT` for its step in round 2. If the agent went on before a result was committed, two of its steps can
    /// end in one round. The later step then also gets its number, as in `r2+3.AGENT`.
    fn next_id(&mut self, step: &Step) -> String {
        let agent = self.facts.agent(step.agent);
        let count = &mut self.counts[step.agent.index()];
        count.ended += 1;
        let ordinal = count.ended;
        let previous_round = std::mem::replace(&mut count.last_round, step.round);
        match step.round {
            0 => format!("s{ordinal}.{agent}"),
            round if round == previous_round => format!("r{round}+{ordinal}.{agent}"),
            round => format!("r{round}.{agent}"),
        }
    }

    /// Returns true for an event at the end of `ended` that belongs to another agent's open step, which ends just
    /// after.
    fn belongs_to_open_step(&self, ended: &Step, event: &TaskEvent) -> bool {
        use TaskEventKind::{BlockedClaim, Claimed, Completed, Conflicted, LostClaim, Orphaned, Rejected};
        let is_claim_or_outcome = matches!(
            event.kind,
            Claimed | LostClaim | BlockedClaim | Completed { .. } | Rejected | Conflicted | Orphaned
        );
        let is_busy = self.counts.get(event.agent.index()).is_some_and(|count| count.begun > count.ended);
        event.agent != ended.agent && event.at == ended.end && is_claim_or_outcome && is_busy
    }

    /// Assigns events without a step to the step that committed last.
    fn attach_to_last(&mut self, events: Vec<TaskEvent>) {
        if let Some(last) = self.steps.last_mut() {
            last.events.extend(events);
        }
    }

    /// Returns the sorted ids of the steps that a step depends on. These steps completed a dependency of one of the
    /// step's tasks before the step started.
    fn dependencies(&self, step: &Step, events: &[TaskEvent]) -> Vec<String> {
        let mut task_ids: BTreeSet<_> = events.iter().map(|event| event.task).collect();
        if let Some(task) = step.task {
            task_ids.insert(task);
        }

        let mut step_ids = BTreeSet::new();
        for task in task_ids.iter().filter_map(|task| self.facts.tasks.get(task.index())) {
            for dependency in &task.depends_on {
                if let Some(Some((id, completed_at))) = self.completed_by.get(dependency.index())
                    && *completed_at <= step.start
                {
                    step_ids.insert(id.clone());
                }
            }
        }
        step_ids.into_iter().collect()
    }
}

/// Returns true if an event came with the commit of a step. If the agent went on before its result was committed, the
/// event comes after the end of the step.
fn is_outcome(step: &Step, event: &TaskEvent) -> bool {
    event.at == step.end || (event.agent == step.agent && event.at > step.end)
}

/// Returns true for a message that left with the end of a step and reached all its addressees. The trace needs to store
/// only the recipient of such a message.
fn is_sent_at_end_of(step: &Step, message: &Message, agents: usize) -> bool {
    let is_addressed = match message.to {
        Some(to) => message.deliveries == 1 && to.index() < agents,
        None => message.deliveries as usize == agents.saturating_sub(1),
    };
    is_addressed && message.from == step.agent && message.at == step.end
}

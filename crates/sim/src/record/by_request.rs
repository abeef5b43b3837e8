//! Rearranges the log of a workflow, so that its agents are roles or requests.
//!
//! The agents that simulate a workflow are anonymous slots, which take whichever step is ready. A reader wants to
//! follow a request instead. A single request therefore gets a lane for each role, and a load gets a lane for each
//! request. Steps that overlap or wait together get further lanes. The idle time of the slots is dropped, and so
//! are the steps that a failed request, a lost race or an unused fallback skips. The time for which a ready step found
//! no free slot is added as a wait.

use std::collections::BTreeSet;

use crate::engine::Time;
use crate::record::entry::{Entry, Start, TaskEvent, TaskEventKind, Wait, WaitCause, Write};
use crate::record::facts::{AgentFacts, Facts};
use crate::record::incident::{Incident, IncidentKind};
use crate::record::log::Log;
use crate::record::stats::Stats;
use crate::record::workflow_lanes::{LaneSubject, RequestEnding, TaskMeaning, WorkflowLanes};
use crate::team::AgentId;
use crate::workload::{Script, StepAction, TaskGraph, TaskId};

/// The name of the lane for the time that a request spends outside all roles.
const PROGRAM: &str = "program";

/// Returns the names and the log of a workflow's run with a lane for each role or request.
///
/// Returns `None` if the graph is not a workflow, or if its slots act as agents: they send messages, crash, work in
/// rounds or leave a step to a reviewer. Such events belong to no request.
pub fn by_request(graph: &TaskGraph, facts: &Facts, log: &Log) -> Option<(Facts, Log)> {
    let script = graph.script()?;
    if has_team_events(log) {
        return None;
    }

    let mut layout = Layout::new(graph, script, facts, log.agents());
    for entry in &log.entries {
        layout.read(entry)?;
    }
    if layout.attempts.is_empty() {
        return None;
    }

    let agents = layout.lane_names();
    let entries = in_order_of_time(Mover::new(&layout, log.agents()).moved_entries(log));
    let mut stats = Stats::default();
    log.replay(&mut stats);
    let log = log.on_lanes(agents.len(), entries, layout.meanings(stats.metrics().quality));
    let mut facts = Facts { agents, ..facts.clone() };
    if script.has_scopes() {
        layout.bridge_skipped_tasks(&mut facts);
    }
    Some((facts, log))
}

/// Moves each wait to the time at which it ends. The simulator logs a wait within a step only when the step ends.
fn in_order_of_time(entries: Vec<Entry>) -> Vec<Entry> {
    let mut now = Time::ZERO;
    let mut timed = Vec::with_capacity(entries.len());
    for entry in entries {
        now = now.max(entry.time().unwrap_or(now));
        timed.push((if let Entry::Wait(wait) = entry { wait.end } else { now }, entry));
    }
    timed.sort_by_key(|&(at, _)| at);
    timed.into_iter().map(|(_, entry)| entry).collect()
}

fn has_team_events(log: &Log) -> bool {
    log.is_untimed()
        || !log.transmissions().is_empty()
        || !log.injected_faults().is_empty()
        || !log.outages().is_empty()
        || log.entries.iter().any(|entry| matches!(entry, Entry::Message(_) | Entry::Round(_)))
}

/// A role or a request.
struct Group {
    name: String,
    /// For each of the group's lanes, the time since which it has been free; `None` while a step runs on it.
    free_since: Vec<Option<Time>>,
}

/// One attempt on a step, and its place.
#[derive(Clone, Copy)]
struct Attempt {
    task: TaskId,
    group: usize,
    /// The index among the lanes of the group.
    lane: usize,
    /// The time from which the attempt waited for a slot. This is its start if it did not wait.
    ready: Time,
    start: Time,
    /// True if the simulator only passes over the step, because its request has failed.
    is_skipped: bool,
    /// True if the attempt was cancelled or has run out of retries.
    is_abandoned: bool,
}

/// Reads a log in order, and gives each attempt the first free lane of its group.
struct Layout<'a> {
    graph: &'a TaskGraph,
    script: &'a Script,
    facts: &'a Facts,
    subject: LaneSubject,
    groups: Vec<Group>,
    /// In the order of their starts.
    attempts: Vec<Attempt>,
    /// For each slot, the index of its running attempt.
    running: Vec<Option<usize>>,
    /// For each task, the group and the end of its latest attempt.
    ended: Vec<Option<(usize, Time)>>,
    /// For each request, the time at which it failed.
    failures: Vec<Option<Time>>,
    /// For each request, true if a loop in one of its fallbacks reached its cap.
    capped: Vec<bool>,
    /// For each task, true if it began with a wait for a tool or a server.
    is_queued: Vec<bool>,
}

impl<'a> Layout<'a> {
    fn new(graph: &'a TaskGraph, script: &'a Script, facts: &'a Facts, slots: usize) -> Layout<'a> {
        let requests = script.requests.len();
        let subject = if requests > 1 { LaneSubject::Request } else { LaneSubject::Role };
        let mut groups = Vec::new();
        if subject == LaneSubject::Request {
            for number in 1..=requests {
                groups.push(Group { name: format!("request {number}"), free_since: vec![Some(Time::ZERO)] });
            }
        }

        Layout {
            graph,
            script,
            facts,
            subject,
            groups,
            attempts: Vec::new(),
            running: vec![None; slots],
            ended: vec![None; graph.len()],
            failures: vec![None; requests],
            capped: vec![false; requests],
            is_queued: vec![false; graph.len()],
        }
    }

    /// Returns `None` for a step without a task, and if a slot has several attempts at once.
    fn read(&mut self, entry: &Entry) -> Option<()> {
        match entry {
            Entry::Start(start) => self.begin(start)?,
            Entry::Step(step) => {
                let attempt = self.attempts[self.running.get_mut(step.agent.index())?.take()?];
                self.groups[attempt.group].free_since[attempt.lane] = Some(step.end);
                self.ended[attempt.task.index()] = Some((attempt.group, step.end));
            }
            Entry::Wait(wait) if matches!(wait.cause, WaitCause::TOOL_SLOT | WaitCause::MODEL_SERVER) => {
                if let Some(&Some(index)) = self.running.get(wait.agent.index()) {
                    let attempt = self.attempts[index];
                    self.is_queued[attempt.task.index()] |= wait.start == attempt.start;
                }
            }
            Entry::Incident(incident) => self.read_incident(incident),
            Entry::Task(event) if matches!(event.kind, TaskEventKind::Completed { .. }) => {
                // A task that ends without an attempt passes its time on to the tasks that wait for it.
                let group = self.attempts.last()?.group;
                self.ended[event.task.index()].get_or_insert((group, event.at)).1 = event.at;
            }
            _ => {}
        }
        Some(())
    }

    fn read_incident(&mut self, incident: &Incident) {
        let Some(task) = incident.task else { return };
        let request = self.request_of(task);
        let is_out_of_retries = incident.kind == IncidentKind::RetriesExhausted;

        if (is_out_of_retries || incident.kind == IncidentKind::StepCancelled)
            && let Some(&Some(index)) = self.running.get(incident.agent.index())
        {
            self.attempts[index].is_abandoned = true;
        }
        if incident.kind == IncidentKind::RequestFailed || (is_out_of_retries && !self.script.has_scopes()) {
            self.failures[request].get_or_insert(incident.at);
        }
        if incident.kind == IncidentKind::LoopCapped {
            self.capped[request] |= self.script.controls[task.index()].action == StepAction::CutOff;
        }
    }

    fn begin(&mut self, start: &Start) -> Option<()> {
        let task = start.task?;
        let earlier_attempt = self.running.get_mut(start.agent.index())?.replace(self.attempts.len());
        if earlier_attempt.is_some() {
            return None;
        }
        let has_failed = self.failures[self.request_of(task)].is_some();
        let is_skipped = has_failed && !self.is_end(task);

        let group = self.group_of(task);
        let ready = if has_failed { start.at } else { self.ready_at(task).min(start.at) };
        // The lane must have room for the whole wait.
        let lanes = &mut self.groups[group].free_since;
        let lane = lanes.iter().position(|free| free.is_some_and(|since| since <= ready)).unwrap_or(lanes.len());
        if lane == lanes.len() {
            lanes.push(None);
        }
        lanes[lane] = None;

        self.attempts.push(Attempt { task, group, lane, ready, start: start.at, is_skipped, is_abandoned: false });
        Some(())
    }

    fn request_of(&self, task: TaskId) -> usize {
        self.script.steps[task.index()].request as usize
    }

    /// Returns true for the last task of a request.
    fn is_end(&self, task: TaskId) -> bool {
        task.get() + 1 == self.script.requests[self.request_of(task)].tasks.end
    }

    /// Returns the group and the end of the attempt that a task waited for last: on a dependency, or on itself.
    fn predecessor(&self, task: TaskId) -> Option<(usize, Time)> {
        let awaited = self.graph[task].depends_on.iter().chain([&task]);
        awaited.filter_map(|other| self.ended[other.index()]).max_by_key(|&(_, end)| end)
    }

    fn ready_at(&self, task: TaskId) -> Time {
        let ready = self.predecessor(task).map_or(self.graph[task].release, |(_, end)| end);
        // The copy of a hedged step is not due before its delay is over.
        let delay = self.script.controls.get(task.index()).and_then(|control| control.hedge_delay);
        ready + delay.unwrap_or_default()
    }

    fn group_of(&mut self, task: TaskId) -> usize {
        if self.subject == LaneSubject::Request {
            return self.request_of(task);
        }

        // A join or an end that takes no time needs no lane of its own.
        let mut role = self.role_of(task);
        let takes_time = self.graph[task].recorded.is_some_and(|cost| cost.time > Time::ZERO);
        if role.is_none()
            && !takes_time
            && let Some((group, _)) = self.predecessor(task)
        {
            return group;
        }
        // Nor does the start of a request with scopes.
        if task.index() == 0 && self.script.has_scopes() {
            role = TaskId::all(self.graph.len()).find_map(|later| self.role_of(later));
        }

        let name = role.unwrap_or(PROGRAM);
        if let Some(group) = self.groups.iter().position(|group| group.name == name) {
            return group;
        }
        self.groups.push(Group { name: name.to_owned(), free_since: Vec::new() });
        self.groups.len() - 1
    }

    fn role_of(&self, task: TaskId) -> Option<&'a str> {
        self.script.steps[task.index()].role_in(self.facts.task(task))
    }

    /// Names the lanes: `search`, `search (2)` and so on. Traces refer to an agent by name, so no name is used twice.
    fn lane_names(&self) -> Vec<AgentFacts> {
        let mut taken: BTreeSet<String> = self.groups.iter().map(|group| group.name.clone()).collect();
        let mut lanes = Vec::new();
        for Group { name, free_since } in &self.groups {
            lanes.push(AgentFacts::new(name, false));
            let numbered = (2_u32..).map(|number| format!("{name} ({number})"));
            let unused = numbered.filter(|candidate| taken.insert(candidate.clone()));
            lanes.extend(unused.take(free_since.len() - 1).map(|name| AgentFacts::new(&name, false)));
        }
        lanes
    }

    /// Replaces each dependency that had no attempt by the step that it waited for last, so that the critical path
    /// leads through races and fallbacks. Of steps that ended together, the one that was answered counts.
    fn bridge_skipped_tasks(&self, facts: &mut Facts) {
        // For each task, the step that stands for it: whether that step was answered, and which it is.
        let mut stand_ins: Vec<Option<(bool, TaskId)>> = vec![None; self.graph.len()];
        for attempt in &self.attempts {
            stand_ins[attempt.task.index()] = Some((!attempt.is_abandoned, attempt.task));
        }

        let end_of = |step: TaskId| self.ended[step.index()].map(|(_, end)| end);
        for (index, task) in facts.tasks.iter_mut().enumerate() {
            let mut awaited: Vec<_> = task.depends_on.iter().filter_map(|other| stand_ins[other.index()]).collect();
            awaited.sort_by_key(|&(is_answered, step)| (end_of(step), is_answered, step));
            awaited.dedup();
            let latest = awaited.last().copied();
            stand_ins[index] = stand_ins[index].or(latest);

            // The losers of a race hold nothing up.
            awaited.retain(|&(is_answered, step)| is_answered || latest == Some((is_answered, step)));
            task.depends_on = awaited.into_iter().map(|(_, step)| step).collect();
        }
    }

    fn meanings(&self, quality: f64) -> WorkflowLanes {
        WorkflowLanes {
            subject: self.subject,
            subjects: self.groups.len(),
            has_failed_request: self.failures.iter().any(Option::is_some),
            quality_bits: quality.to_bits(),
            tasks: TaskId::all(self.graph.len()).map(|task| self.meaning(task)).collect(),
        }
    }

    fn meaning(&self, task: TaskId) -> TaskMeaning {
        if self.is_queued[task.index()] {
            return TaskMeaning::QueuedStep;
        }
        if !self.is_end(task) {
            return if self.role_of(task).is_some() { TaskMeaning::Step } else { TaskMeaning::Bookkeeping };
        }

        let index = self.request_of(task);
        let request = &self.script.requests[index];
        let is_capped = self.script.steps[task.index()].is_cut_off || self.capped[index];
        match (self.failures[index], self.ended[task.index()]) {
            (Some(at), _) => TaskMeaning::End(RequestEnding::Failed, at - request.arrival),
            (None, Some((_, at))) if is_capped => TaskMeaning::End(RequestEnding::Capped, at - request.arrival),
            (None, Some((_, at))) => TaskMeaning::End(RequestEnding::Answered, at - request.arrival),
            (None, None) => TaskMeaning::Bookkeeping,
        }
    }
}

/// Moves the entries of a log from the slots to the lanes of a [`Layout`].
struct Mover<'a> {
    layout: &'a Layout<'a>,
    /// The first lane of each group, followed by the number of lanes.
    first_lanes: Vec<usize>,
    /// The number of attempts that have started.
    started: usize,
    /// For each slot, its latest attempt.
    latest: Vec<Option<Attempt>>,
    /// For each slot, true until its latest attempt has ended.
    is_running: Vec<bool>,
    /// For each task, the lane of its latest attempt.
    task_lanes: Vec<Option<AgentId>>,
}

impl<'a> Mover<'a> {
    fn new(layout: &'a Layout<'a>, slots: usize) -> Mover<'a> {
        let mut first_lanes = vec![0];
        let mut lanes = 0;
        for group in &layout.groups {
            lanes += group.free_since.len();
            first_lanes.push(lanes);
        }
        Mover {
            layout,
            first_lanes,
            started: 0,
            latest: vec![None; slots],
            is_running: vec![false; slots],
            task_lanes: vec![None; layout.graph.len()],
        }
    }

    fn moved_entries(mut self, log: &Log) -> Vec<Entry> {
        let mut entries = Vec::with_capacity(log.entries.len());
        // A slot claims a task before it starts the attempt, and only the attempt has a lane.
        let mut claims = Vec::new();

        for &entry in &log.entries {
            match entry {
                Entry::Task(event) if event.kind == TaskEventKind::Claimed => claims.push(event),
                Entry::Start(start) => {
                    let own_claims = claims.extract_if(.., |claim| claim.agent == start.agent).collect();
                    self.begin(start, own_claims, &mut entries);
                }
                Entry::Task(event) if self.is_closed_without_attempt(&event) => {}
                Entry::Task(TaskEvent { agent, kind: TaskEventKind::Completed { .. }, .. })
                | Entry::Write(Write { agent, .. })
                | Entry::Input(agent, _)
                    if self.is_skipping(agent) => {}
                Entry::Step(step) if self.is_skipping(step.agent) => self.is_running[step.agent.index()] = false,
                Entry::Step(mut step) => {
                    self.is_running[step.agent.index()] = false;
                    // The simulator logs a tool without its task.
                    step.task = self.latest[step.agent.index()].map(|attempt| attempt.task);
                    step.tasks = step.tasks.max(1);
                    entries.push(self.moved(Entry::Step(step)));
                }
                Entry::Wait(wait) if !self.holds_up_step(&wait) => {}
                other => entries.push(self.moved(other)),
            }
        }
        entries
    }

    /// Opens the next attempt, and appends its wait, its claims and its start to `entries`.
    fn begin(&mut self, start: Start, claims: Vec<TaskEvent>, entries: &mut Vec<Entry>) {
        let attempt = self.layout.attempts[self.started];
        let agent = self.lane_of(attempt);
        self.started += 1;
        self.latest[start.agent.index()] = Some(attempt);
        self.is_running[start.agent.index()] = true;
        if attempt.is_skipped {
            return;
        }

        self.task_lanes[attempt.task.index()] = Some(agent);
        if attempt.ready < start.at {
            entries.push(Entry::Wait(Wait { agent, cause: WaitCause::FREE_SLOT, start: attempt.ready, end: start.at }));
        }
        entries.extend(claims.into_iter().map(|claim| Entry::Task(TaskEvent { agent, ..claim })));
        entries.push(Entry::Start(Start { agent, ..start }));
    }

    /// Returns the attempt that a slot is running.
    fn running(&self, slot: AgentId) -> Option<Attempt> {
        if *self.is_running.get(slot.index())? { self.latest[slot.index()] } else { None }
    }

    /// Returns true for the completion of a task that a race or a fallback only passes over.
    fn is_closed_without_attempt(&self, event: &TaskEvent) -> bool {
        let is_completion = matches!(event.kind, TaskEventKind::Completed { .. });
        let is_attempted =
            self.running(event.agent).is_some_and(|attempt| attempt.task == event.task && !attempt.is_abandoned);
        self.layout.script.has_scopes() && is_completion && !is_attempted
    }

    fn is_skipping(&self, slot: AgentId) -> bool {
        self.running(slot).is_some_and(|attempt| attempt.is_skipped)
    }

    /// Returns true for a wait within a step, as opposed to the idle time of a slot.
    fn holds_up_step(&self, wait: &Wait) -> bool {
        self.running(wait.agent).is_some_and(|attempt| wait.start >= attempt.start)
    }

    fn lane_of(&self, attempt: Attempt) -> AgentId {
        AgentId::at(self.first_lanes[attempt.group] + attempt.lane)
    }

    /// Returns the lane of a slot's latest attempt. The harness keeps its place after the last agent.
    fn lane_of_slot(&self, slot: AgentId) -> AgentId {
        match self.latest.get(slot.index()) {
            Some(attempt) => attempt.map_or(AgentId::default(), |attempt| self.lane_of(attempt)),
            None => AgentId::at(self.first_lanes[self.layout.groups.len()]),
        }
    }

    /// Returns the lane of an event about a task. Some of these events come long after the slot has moved on.
    fn lane_of_task(&self, task: Option<TaskId>, slot: AgentId) -> AgentId {
        task.and_then(|task| self.task_lanes[task.index()]).unwrap_or_else(|| self.lane_of_slot(slot))
    }

    fn moved(&self, mut entry: Entry) -> Entry {
        match &mut entry {
            Entry::Task(event) => event.agent = self.lane_of_task(Some(event.task), event.agent),
            Entry::Incident(incident) => {
                incident.agent = self.lane_of_task(incident.task, incident.agent);
                incident.other = incident.other.map(|other| self.lane_of_slot(other));
            }
            Entry::Write(write) => write.agent = self.lane_of_slot(write.agent),
            Entry::Test(test) => test.agent = self.lane_of_slot(test.agent),
            Entry::Wait(wait) => wait.agent = self.lane_of_slot(wait.agent),
            Entry::Service(service) => service.agent = self.lane_of_slot(service.agent),
            Entry::Input(agent, _) => *agent = self.lane_of_slot(*agent),
            Entry::Step(step) => step.agent = self.lane_of_slot(step.agent),
            Entry::Start(_) | Entry::Message(_) | Entry::Round(_) | Entry::End(..) => {}
        }
        entry
    }
}

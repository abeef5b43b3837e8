//! Narrative of a run: one line per event, under the headings of its rounds.
//!
//! ```text
//!     0 s  agent 1  starts "parse"
//!  12.4 s  agent 1  commits "parse": done
//!  13.0 s  agent 2  loses the claim on "parse": agent 1 has done it
//! ```

use std::fmt::Write as _;

use unicode_width::UnicodeWidthStr;

use crate::engine::Time;
use crate::record::{
    Ending, Entry, Facts, Incident, IncidentKind, Log, Message, Round, Service, Start, Step, StepKind, TaskEvent,
    TaskEventKind, Wait, WaitCause, Write,
};
use crate::report::narrative::message_lines::{MessageLine, message_lines};
use crate::report::narrative::phrases::{activity, cause_of_wait, format_moment};
use crate::report::narrative::request_lines::{RequestLine, request_line};
use crate::report::narrative::split_view::SplitView;
use crate::report::render::number;
use crate::report::wording::incidents;
use crate::team::AgentId;
use crate::workload::{ArtifactId, TaskId};

/// Narrates a run. The same log gives the same text.
pub fn narrate(facts: &Facts, log: &Log) -> String {
    lines(facts, log).into_iter().map(|line| line.text).collect()
}

/// Narrates a run in parts, each with its time.
pub fn timed(facts: &Facts, log: &Log) -> Vec<(Time, String)> {
    lines(facts, log).into_iter().map(|line| (line.at, line.text)).collect()
}

/// The text for one entry or one stage of a message.
pub(in crate::report) struct Line {
    /// Index of its entry; `None` for a message.
    pub(in crate::report) entry: Option<usize>,
    /// The number of log entries up to and including this line.
    pub(in crate::report) entries: usize,
    /// The number of transmissions, which are stages of messages, up to and including this line.
    pub(in crate::report) transmissions: usize,
    pub(in crate::report) at: Time,
    pub(in crate::report) text: String,
    /// Who does what, if the line is about an agent and not about a message.
    pub(in crate::report) action: Option<(AgentId, String)>,
}

pub(in crate::report) fn lines(facts: &Facts, log: &Log) -> Vec<Line> {
    let is_excerpt = false;
    narrate_entries(facts, log, is_excerpt)
}

/// Narrates a selection of a run's entries, in order. Every selected write gets a line.
pub fn excerpt(facts: &Facts, entries: &[Entry]) -> String {
    let mut log = Log::default();
    log.entries.extend_from_slice(entries);
    let is_excerpt = true;
    narrate_entries(facts, &log, is_excerpt).into_iter().map(|line| line.text).collect()
}

fn narrate_entries(facts: &Facts, log: &Log, is_excerpt: bool) -> Vec<Line> {
    let mut narrator = Narrator {
        facts,
        log,
        text: String::new(),
        name_width: width_of_names(facts, log),
        owner: vec![None; facts.tasks.len()],
        is_done: vec![false; facts.tasks.len()],
        writers: vec![None; facts.artifacts.len()],
        overwritten_files: overwritten_files(facts, log),
        is_outcome_told: vec![false; facts.agents.len()],
        has_discarded: vec![false; facts.agents.len()],
        last_time: Time::ZERO,
        is_excerpt,
        split_view: SplitView::new(log),
        action: None,
        lines: Vec::new(),
    };

    narrator.write_round_heading(0);
    let mut messages = message_lines(facts, log).into_iter().peekable();
    for (index, entry) in log.entries.iter().enumerate() {
        while let Some(message) = messages.next_if(|message| message.entries <= index) {
            narrator.narrate_transmission_line(&message);
        }
        narrator.narrate_board_merge(index);
        narrator.narrate(index, entry);
        // Each transmission is stored with the number of entries that precede it.
        let transmissions = log.transmissions().partition_point(|(entries_before, _)| *entries_before <= index);
        narrator.finish_line(Some(index), index + 1, transmissions);
    }
    for message in messages {
        narrator.narrate_transmission_line(&message);
    }
    narrator.lines
}

/// Returns the width of the column of names. The harness counts too, if it appears in the log.
fn width_of_names(facts: &Facts, log: &Log) -> usize {
    // The harness is the program that runs the agents. Its id follows the id of the last agent.
    let harness = AgentId::at(facts.agents.len());
    let has_harness = log.entries.iter().any(|entry| match entry {
        Entry::Incident(incident) => incident.agent == harness,
        Entry::Message(message) => message.from == harness,
        _ => false,
    });

    let widest = facts.agents.iter().map(|agent| agent.name.width()).max().unwrap_or(0);
    if has_harness { widest.max(facts.agent(harness).width()) } else { widest }
}

/// Writes the narrative entry by entry, and remembers what later lines need to know about earlier entries.
struct Narrator<'a> {
    facts: &'a Facts,
    log: &'a Log,
    /// The text of the line that is being written.
    text: String,
    /// Width of the longest name.
    name_width: usize,
    /// For each task, the agent that holds or has completed it.
    owner: Vec<Option<AgentId>>,
    is_done: Vec<bool>,
    /// For each artifact, the last writer and the time of the write.
    writers: Vec<Option<(AgentId, Time)>>,
    overwritten_files: Vec<ArtifactId>,
    /// For each agent, true if the outcome of its current step has already been narrated.
    is_outcome_told: Vec<bool>,
    /// For each agent, true if it has discarded its change in an atomic commit. Its tasks are then rollbacks.
    has_discarded: Vec<bool>,
    /// Time of the last line.
    last_time: Time,
    /// True if the entries are a selection, in which every write gets a line.
    is_excerpt: bool,
    /// Tracks what the sides of a network partition know about the task board.
    split_view: SplitView<'a>,
    /// The agent and the action of the line that is being written.
    action: Option<(AgentId, String)>,
    lines: Vec<Line>,
}

impl Narrator<'_> {
    /// Moves the text that has been written so far into a new line, unless it is empty.
    fn finish_line(&mut self, entry: Option<usize>, entries: usize, transmissions: usize) {
        if !self.text.is_empty() {
            let entry_time = entry.and_then(|index| self.log.entries[index].time());
            let at = entry_time.unwrap_or(Time::ZERO).max(self.last_time);
            let text = std::mem::take(&mut self.text);
            let action = self.action.take();
            self.lines.push(Line { entry, entries, transmissions, at, text, action });
        }
    }

    /// Writes the line for a stage of a message or for an injected fault. Only a fault counts as an agent's action.
    fn narrate_transmission_line(&mut self, line: &MessageLine) {
        self.write_action(line.at, line.agent, &line.text);
        if !line.is_fault {
            self.action = None;
        }
        self.finish_line(None, line.entries, line.transmissions);
    }

    /// Narrates the duplicated work that comes to light if the sides of a split board meet before this entry.
    fn narrate_board_merge(&mut self, index: usize) {
        for (at, duplicate) in self.split_view.advance(index) {
            let task = self.quoted_task(duplicate.task);
            let winner = self.facts.agent(duplicate.winner);
            self.write_action(
                at,
                duplicate.agent,
                &format!("loses its work on {task} when the boards merge: {winner} did it too"),
            );
            // The line is placed directly after the previous entry, before any transmissions that follow that entry.
            let transmissions = self.log.transmissions().partition_point(|(entries_before, _)| *entries_before < index);
            self.finish_line(None, index, transmissions);
        }
    }

    /// Writes the text for the entry at `index`, if the entry gets any.
    fn narrate(&mut self, index: usize, entry: &Entry) {
        // The lines of the messages give the details of such an entry, so it gets no line of its own.
        if self.log.has_details_of(entry) {
            return;
        }

        let log = self.log;
        match log.workflow_lanes().and_then(|lanes| request_line(self.facts, lanes, entry)) {
            Some(RequestLine::Action(at, agent, phrase)) => return self.write_action(at, agent, &phrase),
            Some(RequestLine::Ending(at, phrase)) => return self.text.push_str(&timed_line(self.log, at, phrase)),
            Some(RequestLine::Silent) => return,
            None => {}
        }

        match entry {
            // The times in a counterexample are only sequence numbers, so most waits mean nothing there.
            Entry::Wait(wait) if self.log.is_untimed() && !matches!(wait.cause, WaitCause::Down | WaitCause::Lock) => {}
            Entry::Start(start) => self.narrate_start(index, start),
            Entry::Task(event) => self.narrate_task_event(index, event),
            Entry::Write(write) => self.narrate_write(write),
            Entry::Message(message) => self.narrate_message(message),
            Entry::Incident(incident) => self.narrate_incident(incident),
            Entry::Wait(wait) => self.narrate_wait(index, wait),
            Entry::Service(service) => self.narrate_service(index, service),
            // The outcome of a test is in the line of its task.
            Entry::Test(_) | Entry::Input(..) => {}
            Entry::Step(step) => self.narrate_step_end(index, step),
            Entry::Round(_) => self.write_round_heading(index + 1),
            Entry::End(ending, at) => {
                let end = match ending {
                    Ending::Completed if self.has_discarded.contains(&true) => "all changes are rolled back",
                    Ending::Completed => "all tasks are done",
                    Ending::Stalled => "nobody can act any more: stalled",
                    Ending::OutOfTime => "a limit is reached",
                };
                self.text.push_str(&timed_line(self.log, *at, self.log.protocol_violation().unwrap_or(end)));
            }
        }
    }

    /// Writes the heading of the round that begins at this index of the log, if one does.
    fn write_round_heading(&mut self, index: usize) {
        let following = self.log.entries.get(index..).unwrap_or_default();
        let round =
            following.iter().find_map(|entry| if let Entry::Round(round) = entry { Some(*round) } else { None });
        let Some(Round { number, start, end }) = round else { return };
        let steps = following.iter().filter_map(|entry| if let Entry::Step(step) = entry { Some(step) } else { None });
        let last_step = steps.take_while(|step| step.round == number).last();

        let gap = if self.lines.is_empty() { "" } else { "\n" };
        let start = format_moment(self.log, start);
        let end = format_moment(self.log, end);
        let _ = write!(self.text, "{gap}round {number}, {start} to {end}");
        if self.facts.agents.len() > 1
            && let Some(step) = last_step
        {
            let _ = write!(self.text, ": {} ends it", self.facts.agent(step.agent));
        }
        self.text.push('\n');
    }

    fn narrate_incident(&mut self, incident: &Incident) {
        if incident.kind == IncidentKind::ChangeDiscarded
            && let Some(has_discarded) = self.has_discarded.get_mut(incident.agent.index())
        {
            *has_discarded = true;
        }
        self.write_action(incident.at, incident.agent, &incidents::told(self.facts, incident));
    }

    /// Writes what an agent does, after the time and the agent's name. The time is never before the previous line's,
    /// because a wait within a step is logged when the step ends.
    fn write_action(&mut self, at: Time, agent: AgentId, phrase: &str) {
        let at = at.max(self.last_time);
        self.last_time = at;
        self.action = Some((agent, phrase.to_owned()));
        let name = self.facts.agent(agent);
        let padding = " ".repeat(self.name_width.saturating_sub(name.width()));
        self.text.push_str(&timed_line(self.log, at, &format!("{name}{padding}  {phrase}")));
    }

    fn narrate_start(&mut self, index: usize, start: &Start) {
        self.is_outcome_told[start.agent.index()] = false;
        let phrase = match (start.kind, start.task) {
            (StepKind::Work, Some(task)) if self.is_rolling_back(start.agent) => {
                format!("starts to roll back {}", self.quoted_task(task))
            }
            (StepKind::Work, Some(task)) => {
                let verb = if self.is_just_claimed(index, start, task) { "claims and starts" } else { "starts" };
                format!("{verb} {}{}", self.quoted_task(task), self.read_clause(task))
            }
            _ => activity(self.facts, start),
        };
        self.write_action(start.at, start.agent, &phrase);
    }

    /// Returns ` and reads api.rs` if the task edits a file in which work is overwritten.
    fn read_clause(&self, task: TaskId) -> String {
        let edited = self.facts.tasks.get(task.index()).map_or(&[][..], |task| &task.writes);
        let contested = edited.iter().filter(|&file| self.overwritten_files.contains(file));
        let names: Vec<&str> = contested.map(|&file| self.facts.artifact(file)).collect();
        if names.is_empty() { String::new() } else { format!(" and reads {}", names.join(", ")) }
    }

    fn is_rolling_back(&self, agent: AgentId) -> bool {
        self.has_discarded.get(agent.index()) == Some(&true)
    }

    /// Returns true if the agent claimed the task at the moment of this start. Such a claim is logged just before it.
    fn is_just_claimed(&self, index: usize, start: &Start, task: TaskId) -> bool {
        let mut simultaneous = self.log.entries[..index].iter().rev().map_while(|entry| match entry {
            Entry::Task(event) if event.agent == start.agent && event.at == start.at => Some(event),
            _ => None,
        });
        simultaneous.any(|event| is_claim(event) && event.task == task)
    }

    /// Narrates an event on the task board, and tracks who owns the task and whether it is done.
    fn narrate_task_event(&mut self, index: usize, event: &TaskEvent) {
        if let Some(phrase) = self.describe_conflict(event) {
            self.write_action(event.at, event.agent, &phrase);
            return;
        }
        if matches!(event.kind, TaskEventKind::Released { .. }) {
            return;
        }

        // These events happen to an agent, and are not the outcome of its step.
        let is_external =
            matches!(event.kind, TaskEventKind::Assigned | TaskEventKind::Reclaimed | TaskEventKind::Reopened { .. });
        if !is_external {
            self.is_outcome_told[event.agent.index()] = true;
        }
        self.narrate_task_progress(index, event);
    }

    /// Narrates an event that moves a task along, such as a claim or a commit, and updates `owner` and `is_done`.
    fn narrate_task_progress(&mut self, index: usize, event: &TaskEvent) {
        let task = self.quoted_task(event.task);
        let id = event.task.index();
        let verb = if self.is_rolling_back(event.agent) { "rolls back" } else { "commits" };
        let phrase = match event.kind {
            TaskEventKind::Claimed => {
                self.owner[id] = Some(event.agent);
                if !self.is_claimed_ahead(index, event) {
                    return;
                }
                format!("claims {task}")
            }
            TaskEventKind::Assigned => {
                self.owner[id] = Some(event.agent);
                format!("is given {task}")
            }
            TaskEventKind::LostClaim => self.describe_lost_claim(event),
            TaskEventKind::BlockedClaim => format!("is blocked on {task}{}", self.open_dependency_clause(event.task)),
            TaskEventKind::Completed { right } => {
                self.owner[id] = Some(event.agent);
                self.is_done[id] = true;
                let outcome = if right { "done" } else { "reported as done, but wrong" };
                format!("{verb} {task}: {outcome}")
            }
            TaskEventKind::Rejected => {
                format!("{verb} {task}: wrong, and {} finds it", self.rejecting_check(index, event.task))
            }
            TaskEventKind::Conflicted => {
                format!("has its work on {task} refused: it clashes with what others have changed meanwhile")
            }
            TaskEventKind::Orphaned => {
                self.owner[id] = Some(event.agent);
                format!("forgets its claim on {task}")
            }
            TaskEventKind::Reclaimed => {
                self.narrate_revoked_claim(index, event);
                return;
            }
            TaskEventKind::Reopened { .. } => {
                self.is_done[id] = false;
                let line = timed_line(self.log, event.at, &format!("{task} turns out not to be done after all"));
                self.text.push_str(&line);
                return;
            }
            // `narrate_task_event` has dealt with these events.
            TaskEventKind::Released { .. }
            | TaskEventKind::Overwritten { .. }
            | TaskEventKind::Restored { .. }
            | TaskEventKind::ConflictMissed => return,
        };
        self.write_action(event.at, event.agent, &phrase);
    }

    /// Narrates that an agent's claim was taken back, unless another line covers that.
    fn narrate_revoked_claim(&mut self, index: usize, event: &TaskEvent) {
        // An agent cannot know of a claim on the other side of a partition.
        if self.split_view.is_overtaken(index, event) {
            return;
        }
        // A reassignment is an incident, which already has a line.
        if self.is_taken_away(index, event) {
            return;
        }

        let task = self.quoted_task(event.task);
        if self.is_forgotten(index, event.task) {
            self.text.push_str(&timed_line(self.log, event.at, &format!("the forgotten claim on {task} runs out")));
        } else {
            self.write_action(event.at, event.agent, &format!("has to give up {task}"));
        }
    }

    /// Says to whom an agent loses a claim. If the task was done on the other side of a partition, the agent cannot
    /// know that yet, so the loss is noted and narrated when the boards merge.
    fn describe_lost_claim(&mut self, event: &TaskEvent) -> String {
        let task = self.quoted_task(event.task);
        let id = event.task.index();
        match self.owner[id] {
            Some(owner) if self.is_done[id] && self.split_view.divides(owner, event.agent) => {
                self.split_view.note_duplicate(event, owner);
                format!("commits {task}: done on its side of the partition")
            }
            Some(owner) if owner != event.agent && self.is_done[id] => {
                format!("loses the claim on {task}: {} has done it", self.facts.agent(owner))
            }
            Some(owner) if owner != event.agent => format!("loses the claim on {task} to {}", self.facts.agent(owner)),
            _ => format!("loses the claim on {task}: it has changed meanwhile"),
        }
    }

    /// Describes a conflict between the work of agents, or returns `None` for any other event. The outcome of the step
    /// gets a separate line.
    fn describe_conflict(&self, event: &TaskEvent) -> Option<String> {
        let task = self.quoted_task(event.task);
        Some(match event.kind {
            TaskEventKind::Overwritten { noticed: true, .. } => {
                format!("overwrites the work on {task}, and a check finds it")
            }
            TaskEventKind::Overwritten { noticed: false, .. } => {
                format!("overwrites the work on {task}, and nobody notices")
            }
            TaskEventKind::Restored { .. } => format!("brings the work on {task} back: its write contains it"),
            TaskEventKind::ConflictMissed => format!("does not notice that {task} clashes with the work of others"),
            _ => return None,
        })
    }

    /// Returns true if a claim needs a separate line, because the agent's next step starts with another task. Otherwise
    /// the claim is mentioned in the line for the start or the outcome of the step.
    fn is_claimed_ahead(&self, index: usize, event: &TaskEvent) -> bool {
        for entry in &self.log.entries[index + 1..] {
            match entry {
                Entry::Start(start) if start.agent == event.agent => return start.task != Some(event.task),
                Entry::Step(step) if step.agent == event.agent => return false,
                _ => {}
            }
        }
        false
    }

    /// Records a write. It gets a line if it overwrites a change that the writer has not seen, or if this is an
    /// excerpt.
    fn narrate_write(&mut self, write: &Write) {
        let previous_write = self.writers[write.artifact.index()].replace((write.agent, write.at));
        // A write on the other side of a partition is not overwritten.
        let same_side_write = previous_write.filter(|&(other, _)| !self.split_view.divides(other, write.agent));
        let unseen_write = same_side_write.filter(|&(other, at)| other != write.agent && at > write.start);
        if let Some((other, at)) = unseen_write {
            let artifact = self.facts.artifact(write.artifact);
            let other = self.facts.agent(other);
            let phrase = format!("also writes {artifact}, which {other} wrote at {}", format_moment(self.log, at));
            self.write_action(write.at, write.agent, &phrase);
        } else if self.is_excerpt {
            self.write_action(write.at, write.agent, &format!("writes {}", self.facts.artifact(write.artifact)));
        }
    }

    fn narrate_message(&mut self, message: &Message) {
        let phrase = match message.to {
            Some(to) => format!("tells {}", self.facts.agent(to)),
            None if message.deliveries == 1 => "tells everybody: 1 delivery".to_owned(),
            None => format!("tells everybody: {} deliveries", number::count(u64::from(message.deliveries))),
        };
        self.write_action(message.at, message.from, &phrase);
    }

    /// Narrates a step that lost time, unless another line has already given its outcome.
    fn narrate_step_end(&mut self, index: usize, step: &Step) {
        let needs_line = step.spent.lost > Time::ZERO && !self.is_outcome_told[step.agent.index()];
        if !needs_line {
            return;
        }
        // An injected fault already has a line.
        if self.log.injected_faults().iter().any(|&(_, at, agent, _)| (at, agent) == (step.end, step.agent)) {
            return;
        }
        // If a violation ended the run, a line just before it would read like its cause.
        let ends_with_run =
            self.log.entries[index..].iter().all(|entry| matches!(entry, Entry::Step(_) | Entry::End(..)));
        if ends_with_run && self.log.protocol_violation().is_some() {
            return;
        }
        // A counterexample stops at its last event, which is no fault of the calls that are still running.
        let is_at_last_event = matches!(self.log.entries.last(), Some(&Entry::End(_, end)) if end == step.end);
        if self.log.is_untimed() && is_at_last_event && (step.is_cut || ends_with_run) {
            return;
        }

        let phrase = if step.is_cut || ends_with_run {
            "has its call cut short"
        } else if self.has_crashed(index, step) {
            "crashes"
        } else {
            "comes back with nothing"
        };
        self.write_action(step.end, step.agent, phrase);
    }

    /// Returns true if the agent of a step is offline from its end on.
    fn has_crashed(&self, index: usize, step: &Step) -> bool {
        for entry in &self.log.entries[index + 1..] {
            match entry {
                Entry::Wait(wait) if wait.agent == step.agent => {
                    return wait.cause == WaitCause::Down && wait.start == step.end;
                }
                Entry::Start(start) if start.agent == step.agent => return false,
                _ => {}
            }
        }
        false
    }

    /// Writes the line of a wait. A wait at a barrier gets no line, because the heading of the round covers it.
    /// A wait in a queue is mentioned in the line of the service that follows it.
    fn narrate_wait(&mut self, index: usize, wait: &Wait) {
        // An agent that makes many calls in one step has its waits logged together. They share the last wait's line.
        if self.log.entries.get(index + 1).and_then(|next| length_of_similar_wait(next, wait)).is_some() {
            return;
        }

        let time: Time =
            self.log.entries[..=index].iter().rev().map_while(|entry| length_of_similar_wait(entry, wait)).sum();
        let phrase = match wait.cause {
            WaitCause::Barrier => return,
            WaitCause::Queue(resource) if self.ends_with_service(index, wait, resource) => return,
            WaitCause::Down if self.log.is_untimed() => {
                format!("has been offline since {}", format_moment(self.log, wait.start))
            }
            WaitCause::Lock if self.log.is_untimed() => {
                let start = format_moment(self.log, wait.start);
                format!("has waited for a lock from {start} to {}", format_moment(self.log, wait.end))
            }
            WaitCause::Down => format!("has been offline for {time} after a crash"),
            WaitCause::Nothing => format!("has had nothing to do for {time}"),
            // A wait within a step is logged when the step ends, so its line can come after the wait.
            WaitCause::Lock if wait.end < self.last_time => {
                format!("waited {time} {} until {}", cause_of_wait(self.facts, wait), wait.end)
            }
            _ => format!("has waited {time} {}", cause_of_wait(self.facts, wait)),
        };
        self.write_action(wait.end, wait.agent, &phrase);
    }

    /// Returns true if the wait ends with a service. The service's line then mentions the wait.
    fn ends_with_service(&self, index: usize, wait: &Wait, resource: u32) -> bool {
        let next_service = self.log.entries[index + 1..].iter().find_map(|entry| match entry {
            Entry::Service(service) if service.agent == wait.agent => Some(service),
            _ => None,
        });
        next_service.is_some_and(|service| service.resource == resource && service.start == wait.end)
    }

    /// Narrates the use of a shared resource, such as `tests: 30 s after 5 s in the queue`.
    fn narrate_service(&mut self, index: usize, service: &Service) {
        let before = self.log.entries[..index].iter().rev();
        let queue_wait = before
            .filter_map(|entry| match entry {
                Entry::Wait(wait) if wait.agent == service.agent => Some(wait),
                _ => None,
            })
            .find(|wait| wait.cause == WaitCause::Queue(service.resource) && wait.end == service.start);
        let queued = queue_wait.map_or(String::new(), |wait| format!(" after {} in the queue", wait.end - wait.start));
        let name = self.facts.resource(service.resource).unwrap_or("service");
        let unheld_note = if service.is_held { "" } else { ", while the agent goes on" };
        let phrase = format!("{name}: {}{queued}{unheld_note}", service.end - service.start);
        self.write_action(service.end, service.agent, &phrase);
    }

    /// Names what rejected a task: the review, if that was the last step on the task. The job may have no tests.
    fn rejecting_check(&self, index: usize, task: TaskId) -> &'static str {
        let mut starts = self.log.entries[..index].iter().rev().filter_map(|entry| match entry {
            Entry::Start(start) if start.task.or(start.about) == Some(task) => Some(start.kind),
            _ => None,
        });
        if starts.next() == Some(StepKind::Review) { "the review" } else { "a check" }
    }

    /// Returns true if the previous entry is an incident in which the harness takes the event's task from a suspected
    /// agent.
    fn is_taken_away(&self, index: usize, event: &TaskEvent) -> bool {
        let Some(Entry::Incident(incident)) = self.log.entries[..index].last() else { return false };
        incident.kind == IncidentKind::Reassignment
            && incident.other.is_some()
            && (incident.at, incident.task) == (event.at, Some(event.task))
    }

    /// Returns true if the latest claim on a task was forgotten.
    fn is_forgotten(&self, index: usize, task: TaskId) -> bool {
        let mut kinds = self.log.entries[..index].iter().rev().filter_map(|entry| match entry {
            Entry::Task(event) if event.task == task => Some(event.kind),
            _ => None,
        });
        kinds.find(|kind| !matches!(kind, TaskEventKind::LostClaim | TaskEventKind::BlockedClaim))
            == Some(TaskEventKind::Orphaned)
    }

    /// Returns the name of a task in quotes.
    fn quoted_task(&self, task: TaskId) -> String {
        format!("\"{}\"", self.facts.task(task))
    }

    /// Returns a clause that names the first unfinished dependency of a task.
    fn open_dependency_clause(&self, task: TaskId) -> String {
        let depends_on = self.facts.tasks.get(task.index()).map_or(&[][..], |task| &task.depends_on);
        let open = depends_on.iter().find(|&&dependency| self.is_done.get(dependency.index()) == Some(&false));
        open.map_or(String::new(), |&dependency| format!(": {} is not done", self.quoted_task(dependency)))
    }
}

/// Returns the length of `entry` if it is a wait with the same agent and cause as `wait`.
fn length_of_similar_wait(entry: &Entry, wait: &Wait) -> Option<Time> {
    match entry {
        Entry::Wait(other) if (other.agent, other.cause) == (wait.agent, wait.cause) => Some(other.end - other.start),
        _ => None,
    }
}

fn is_claim(event: &TaskEvent) -> bool {
    event.kind == TaskEventKind::Claimed
}

/// Returns the files in which a counterexample overwrites work. Its narrative says when they are read.
fn overwritten_files(facts: &Facts, log: &Log) -> Vec<ArtifactId> {
    let mut files = Vec::new();
    if !log.is_untimed() {
        return files;
    }

    for entry in &log.entries {
        if let Entry::Task(event) = entry
            && matches!(event.kind, TaskEventKind::Overwritten { .. })
            && let Some(task) = facts.tasks.get(event.task.index())
        {
            files.extend_from_slice(&task.writes);
        }
    }
    files
}

fn timed_line(log: &Log, at: Time, phrase: &str) -> String {
    let moment = format_moment(log, at);
    if log.is_untimed() { format!("  {moment:<8} {phrase}\n") } else { format!("{moment:>8}  {phrase}\n") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::fixture;

    #[test]
    fn narrates_events_under_round_headings() {
        let expected = "\
round 1, 0 s to 12.4 s: bo & <co> ends it
     0 s  ann        starts \"parse\"
     0 s  bo & <co>  starts \"parse\"
   9.0 s  ann        commits \"parse\": done
  12.4 s  bo & <co>  also writes parse.rs, which ann wrote at 9.0 s
  12.4 s  bo & <co>  loses the claim on \"parse\": ann has done it

round 2, 12.4 s to 16.0 s: ann ends it
  12.4 s  ann        starts \"lint\"
  12.4 s  bo & <co>  starts \"読む \"docs\"\"
  15.0 s  bo & <co>  forgets its claim on \"読む \"docs\"\"
  16.0 s  ann        has waited 600 ms in a queue
  16.0 s  ann        commits \"lint\": wrong, and a check finds it

round 3, 16.0 s to 20.0 s: ann ends it
  16.0 s  ann        starts \"lint\"
  16.0 s  bo & <co>  is called and has nothing to do
  20.0 s  ann        commits \"lint\": done
  20.0 s  nobody can act any more: stalled
";
        assert_eq!(narrate(&fixture::facts(), &fixture::log()), expected);
    }

    #[test]
    fn narrates_wait_causes_and_service_queues() {
        const ANN: AgentId = AgentId::new(0);
        let us = Time::from_us;
        let wait = |cause, start, end| Entry::Wait(Wait { agent: ANN, cause, start: us(start), end: us(end) });
        let service = |start, end, is_held| {
            Entry::Service(Service { agent: ANN, resource: 0, start: us(start), end: us(end), is_held })
        };
        let event = |kind| Entry::Task(TaskEvent { task: TaskId::new(0), agent: ANN, at: us(80), kind });
        let mut log = fixture::log();
        log.entries = vec![
            wait(WaitCause::Lead, 0, 4),
            wait(WaitCause::Queue(0), 10, 30),
            service(30, 61, true),
            wait(WaitCause::Queue(0), 61, 63),
            wait(WaitCause::Queue(1), 63, 66),
            wait(WaitCause::Lock, 66, 67),
            wait(WaitCause::Barrier, 67, 68),
            service(70, 75, false),
            event(TaskEventKind::Overwritten { right: true, noticed: true }),
            event(TaskEventKind::Restored { right: true }),
            event(TaskEventKind::ConflictMissed),
            wait(WaitCause::Nothing, 80, 99),
        ];
        let facts = Facts { resources: vec!["tests".to_owned()], ..fixture::facts() };

        let expected = "    4 µs  ann        has waited 4 µs for the lead
   61 µs  ann        tests: 31 µs after 20 µs in the queue
   63 µs  ann        has waited 2 µs in the queue tests
   66 µs  ann        has waited 3 µs in a queue
   67 µs  ann        has waited 1 µs for a lock
   75 µs  ann        tests: 5 µs, while the agent goes on
   80 µs  ann        overwrites the work on \"parse\", and a check finds it
   80 µs  ann        brings the work on \"parse\" back: its write contains it
   80 µs  ann        does not notice that \"parse\" clashes with the work of others
   99 µs  ann        has had nothing to do for 19 µs
";
        assert_eq!(narrate(&facts, &log), expected);
    }

    #[test]
    fn claiming_and_starting_a_task_at_once_is_narrated_on_one_line() {
        const ANN: AgentId = AgentId::new(0);
        let event = |task, kind| Entry::Task(TaskEvent { task: TaskId::new(task), agent: ANN, at: Time::ZERO, kind });
        let mut log = fixture::log();
        log.entries = vec![
            event(0, TaskEventKind::Claimed),
            event(2, TaskEventKind::Claimed),
            Entry::Start(Start {
                agent: ANN,
                kind: StepKind::Work,
                task: Some(TaskId::new(0)),
                about: None,
                at: Time::ZERO,
            }),
            Entry::Message(Message { from: AgentId::new(1), to: None, deliveries: 1, at: Time::from_us(5) }),
            event(1, TaskEventKind::BlockedClaim),
        ];

        let expected = "     0 s  ann        claims \"読む \"docs\"\"
     0 s  ann        claims and starts \"parse\"
    5 µs  bo & <co>  tells everybody: 1 delivery
    5 µs  ann        is blocked on \"lint\": \"parse\" is not done
";
        assert_eq!(narrate(&fixture::facts(), &log), expected);
    }
}

//! A run step by step.
//!
//! A step is a log entry that has a line in the narrative of the run. Each step is shown with the task board, the
//! agents and the running totals as they are after that step. Steps are numbered from 1. They differ from an agent's
//! own steps (`agent.step`), which are units of work such as a call to a model.

use std::fmt::Write as _;

use unicode_width::UnicodeWidthStr;

use crate::engine::Time;
use crate::problem::plural;
use crate::record::{Facts, Flight, Log, Snapshot, TaskStage};
use crate::report::narrative::agent_activity::{activity_at, explain_wait, is_done};
use crate::report::narrative::agent_status;
use crate::report::narrative::narrate::{self, Line};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, TERMINAL_WIDTH, Table};
use crate::report::wording::time_uses::part_label;
use crate::team::{AgentId, TeamPrices};
use crate::workload::TaskId;

/// Width of a list of tasks.
const NAMES_WIDTH: usize = 70;
/// The maximum number of agents in the table of a step.
const MAX_AGENTS: usize = 16;
/// The maximum number of messages listed in a step.
const MAX_FLIGHTS: usize = 8;

/// Groups of the board, in the order in which they are shown.
const GROUPS: [&str; 9] =
    ["at work", "claimed", "assigned", "ready", "to do again", "forgotten", "blocked", "done", "not yet known"];
/// A group of the board. Its discriminant is the index of its name in [`GROUPS`].
enum Group {
    AtWork,
    Claimed,
    Assigned,
    Ready,
    ToDoAgain,
    Forgotten,
    Blocked,
    Done,
    NotYetKnown,
}

/// Steps of a run.
pub(crate) struct Steps<'a> {
    facts: &'a Facts,
    log: &'a Log,
    prices: TeamPrices,
    /// True if a call locks every artifact that its task writes.
    has_locks: bool,
    /// The narrative line of each step. Its field `entries` counts the log entries up to the end of the step.
    lines: Vec<Line>,
    /// Every message of the run, with its departure and arrival.
    flights: Vec<Flight>,
}

impl<'a> Steps<'a> {
    /// Divides a run into steps.
    pub(crate) fn new(facts: &'a Facts, log: &'a Log, prices: TeamPrices, has_locks: bool) -> Steps<'a> {
        let mut lines = narrate::lines(facts, log);
        for index in 0..lines.len() {
            // Simultaneous entries without a line belong to the step before them.
            let next_step_start = match lines.get(index + 1) {
                Some(next) => next.entry.unwrap_or(next.entries),
                None => log.entries.len(),
            };
            let line = &mut lines[index];
            let entries_between = &log.entries[line.entries..next_step_start];
            // An entry without a time counts as simultaneous.
            let is_simultaneous = |time: Option<Time>| time.is_none_or(|time| time <= line.at);
            let simultaneous_count = entries_between.iter().take_while(|entry| is_simultaneous(entry.time())).count();
            line.entries += simultaneous_count;
        }
        Steps { facts, log, prices, has_locks, lines, flights: Flight::all(facts, log) }
    }

    /// Returns the number of steps.
    pub(crate) fn count(&self) -> usize {
        self.lines.len()
    }

    /// Returns the number of the last step that is not later than a time, at least 1.
    pub(crate) fn at(&self, time: Time) -> usize {
        self.lines.iter().position(|line| line.at > time).unwrap_or(self.count()).max(1)
    }

    /// Returns the narrative line of step `number`, if there is such a step.
    fn line(&self, number: usize) -> Option<&Line> {
        self.lines.get(number.checked_sub(1)?)
    }

    /// Returns the state of the run after step `number`, or the initial state if there is no such step.
    fn state(&self, number: usize) -> Snapshot {
        let (end, at) = self.line(number).map_or((0, Time::ZERO), |line| (line.entries, line.at));
        let mut state = Snapshot::after(self.log, end, self.prices.clone());
        state.at = state.at.max(at);
        state
    }

    /// Describes what each agent privately knows and holds after a step.
    fn private_states(&self, line: &Line) -> String {
        // A position in the log counts both entries and transmissions.
        let position = line.entries + line.transmissions;
        let mut statuses = self.log.statuses_before(position);
        if self.has_locks {
            // The locks that calls hold are listed on a separate line.
            for status in &mut statuses {
                status.holds.clear();
            }
        }
        agent_status::to_text(self.facts, &statuses, Some(line.at))
    }

    /// Lists the messages that are under way after a step.
    fn in_flight(&self, line: &Line) -> String {
        let flights: Vec<&Flight> =
            self.flights.iter().filter(|flight| is_under_way(flight, line.transmissions)).collect();
        let mut text = String::new();
        for flight in flights.iter().take(MAX_FLIGHTS) {
            let from = self.facts.agent(flight.from);
            let to = self.facts.agent(flight.to);
            let fate = flight.arrived.map_or("never arrives".to_owned(), |at| format!("arrives at {at}"));
            let _ = writeln!(text, "  in flight: \"{}\", {from} to {to}, {fate}", flight.label);
        }
        if flights.len() > MAX_FLIGHTS {
            let _ = writeln!(text, "  and {}", plural(flights.len() - MAX_FLIGHTS, "more message"));
        }
        text
    }

    /// Returns a step in full. The first one is number 1.
    pub(crate) fn show(&self, number: usize) -> String {
        let state = self.state(number);
        let lines = self.line(number).map_or("", |line| &line.text);
        let mut text = format!("step {number} of {}\n{}\n", self.count(), lines.trim_start_matches('\n'));

        text.push_str(&self.board(&state).to_text(false));
        text.push('\n');
        text.push_str(&self.agents(&state).wrapped(TERMINAL_WIDTH).to_text(false));
        let hidden_agents = self.facts.agents.len().saturating_sub(MAX_AGENTS);
        if hidden_agents > 0 {
            let _ = writeln!(text, "  and {}", plural(hidden_agents, "more agent"));
        }
        text.push('\n');

        if let Some(line) = self.line(number) {
            text.push_str(&self.private_states(line));
            text.push_str(&self.in_flight(line));
        }
        text.push_str(&self.locks(&state));
        text.push_str(&running_totals(&state));
        text
    }

    /// Explains why an agent waits after a step.
    pub(crate) fn why(&self, number: usize, agent: AgentId) -> String {
        explain_wait(self.facts, self.log, &self.state(number), agent)
    }

    /// Returns all steps, one per line.
    pub(crate) fn list(&self) -> String {
        let columns =
            [Column::number("step", "step"), Column::number("done", "done"), Column::number("work", "at work")];
        let mut table = Table::new(columns.into_iter().chain([Column::text("story", "event")]).collect());

        let mut state = self.state(0);
        let mut replayed = 0;
        for (index, Line { entries: end, text: lines, .. }) in self.lines.iter().enumerate() {
            for entry in &self.log.entries[replayed..*end] {
                entry.replay(&mut state);
            }
            replayed = *end;

            // The last line of a step is its event. Any lines before it are headings of rounds, and get no counts.
            let mut lines: Vec<&str> = lines.lines().filter(|line| !line.is_empty()).collect();
            let last = lines.pop().unwrap_or_default();
            for heading in lines {
                table.push(vec![Cell::default(), Cell::default(), Cell::default(), Cell::text(heading)]);
            }

            let done = state.tasks.iter().filter(|task| task.stage == TaskStage::Done).count();
            let busy = state.agents.iter().filter(|agent| agent.step.is_some()).count();
            let counts = [index + 1, done, busy].map(|count| Cell::count(count as u64));
            table.push(counts.into_iter().chain([Cell::text(last)]).collect());
        }
        table.to_text(false)
    }

    /// Builds the task board, which has a row for each group that contains a task.
    fn board(&self, state: &Snapshot) -> Table {
        let mut groups: [Vec<String>; GROUPS.len()] = Default::default();
        for id in TaskId::all(self.facts.tasks.len()) {
            let (group, agents) = self.group(state, id);
            let agents: Vec<&str> = agents.iter().map(|agent| self.facts.agent(*agent)).collect();
            let by = if agents.is_empty() { String::new() } else { format!(" ({})", agents.join(", ")) };
            groups[group as usize].push(format!("{}{by}", self.facts.task(id)));
        }

        let columns = [Column::text("state", "board"), Column::number("count", "tasks"), Column::text("names", "")];
        let mut table = Table::new(columns.into());
        for (name, tasks) in GROUPS.iter().zip(&groups).filter(|(_, tasks)| !tasks.is_empty()) {
            table.push(vec![Cell::text(*name), Cell::count(tasks.len() as u64), Cell::text(clip_names(tasks))]);
        }
        table
    }

    /// Returns the group of a task, and the agents that the task is shown with.
    fn group(&self, state: &Snapshot, id: TaskId) -> (Group, Vec<AgentId>) {
        let task = state.tasks.get(id.index()).copied().unwrap_or_default();
        let workers: Vec<AgentId> = state.workers(id).collect();
        let owner: Vec<AgentId> = task.owner.into_iter().collect();
        let is_ready = self.facts.tasks[id.index()].depends_on.iter().all(|&dependency| is_done(state, dependency));
        if task.stage != TaskStage::Done && !workers.is_empty() {
            return (Group::AtWork, workers);
        }
        match task.stage {
            TaskStage::Done => (Group::Done, Vec::new()),
            TaskStage::Claimed => (Group::Claimed, owner),
            TaskStage::Assigned => (Group::Assigned, owner),
            TaskStage::Open if is_ready => (Group::Ready, Vec::new()),
            TaskStage::Rejected => (Group::ToDoAgain, Vec::new()),
            TaskStage::Forgotten => (Group::Forgotten, owner),
            TaskStage::Open => (Group::Blocked, Vec::new()),
            TaskStage::Unknown => (Group::NotYetKnown, Vec::new()),
        }
    }

    /// Builds a table of what each agent is doing.
    fn agents(&self, state: &Snapshot) -> Table {
        let columns = [
            Column::text("agent", "agent"),
            Column::text("does", "status"),
            Column::number("since", "since"),
            Column::number("board", "board last seen at"),
            Column::number("unread", "unread messages"),
        ];
        let mut table = Table::new(columns.into());

        for (id, agent) in AgentId::all(state.agents.len()).zip(&state.agents).take(MAX_AGENTS) {
            let (activity, since) = activity_at(self.facts, self.log, state, id);
            let [since, seen] =
                [since, agent.seen].map(|time| Cell::optional(time, |time| Cell::text(time.to_string())));
            let unread = Cell::count(agent.unread.into());
            table.push(vec![Cell::text(self.facts.agent(id)), Cell::text(activity), since, seen, unread]);
        }
        if state.metrics().messages_sent == 0 {
            table.retain(|column, _| column.key != "unread");
        }
        table
    }

    /// Returns the locks that calls hold, if the policy has any.
    fn locks(&self, state: &Snapshot) -> String {
        if !self.has_locks {
            return String::new();
        }

        let mut locks = Vec::new();
        for task in TaskId::all(self.facts.tasks.len()) {
            for worker in state.workers(task) {
                // A worker that waits is not shown as a holder, because it may be waiting for these very locks.
                let is_waiting = self.log.wait_at(worker, state.at).is_some();
                if is_waiting {
                    continue;
                }
                for &artifact in &self.facts.tasks[task.index()].writes {
                    locks.push(format!("{} ({})", self.facts.artifact(artifact), self.facts.agent(worker)));
                }
            }
        }
        if locks.is_empty() { "  locks: none\n".to_owned() } else { format!("  locks: {}\n", clip_names(&locks)) }
    }
}

/// Returns true if a message is under way after this number of transmissions. An instant message never is.
fn is_under_way(flight: &Flight, transmissions: usize) -> bool {
    // These are positions in the log's list of transmissions.
    let (first_stage, last_stage) = flight.stages;
    let has_left = first_stage < transmissions;
    let has_ended = last_stage.is_some_and(|last_stage| last_stage < transmissions);
    let is_instant = flight.arrived == Some(flight.sent);
    has_left && !has_ended && !is_instant
}

/// Joins as many names as fit in `NAMES_WIDTH`, and counts the rest: `parse, test and 3 more`.
fn clip_names(names: &[String]) -> String {
    let mut text = String::new();
    for (index, name) in names.iter().enumerate() {
        let gap = if index == 0 { "" } else { ", " };
        if index > 0 && text.width() + gap.len() + name.width() > NAMES_WIDTH {
            let _ = write!(text, " and {} more", names.len() - index);
            break;
        }
        let _ = write!(text, "{gap}{name}");
    }
    text
}

/// Returns the time budget, the calls, the tokens and the cost so far.
fn running_totals(state: &Snapshot) -> String {
    let run = state.metrics();
    // The time of the agents' own steps that have not ended yet is booked as waiting with an unknown cause.
    let under_way = run.budget.waiting_by_cause.unknown;
    let mut parts = Vec::new();
    for (name, booked) in run.budget.parts() {
        let time = if name == "waiting" { booked - under_way } else { booked };
        if time > Time::ZERO {
            parts.push(format!("{} {time}", part_label(name)));
        }
    }
    if under_way > Time::ZERO {
        parts.push(format!("in progress {under_way}"));
    }

    let colon = if parts.is_empty() { "" } else { ": " };
    let cost = if run.cost > 0.0 { format!(", {}", number::money(run.cost)) } else { String::new() };
    format!(
        "  so far: agent-time {}{colon}{}\n  {}, {} tokens in, {} out{cost}\n",
        run.budget.total(),
        parts.join(", "),
        plural(run.llm_calls, "call"),
        number::tokens(run.input_tokens as f64),
        number::tokens(run.output_tokens as f64),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::fixture;

    #[test]
    fn each_step_shows_the_board_the_agents_and_the_totals_so_far() {
        let mut facts = fixture::facts();
        let log = fixture::log();
        facts.tasks[0].writes = vec![crate::workload::ArtifactId::new(0)];
        let steps = Steps::new(&facts, &log, TeamPrices::default(), true);
        let expected = "\
step 3 of 16
   9.0 s  ann        commits \"parse\": done

  board  tasks
  ready      2  lint, 読む \"docs\"
  done       1  parse

  agent      status                          since  board last seen at
  ann        waits for the end of the round  9.0 s                 0 s
  bo & <co>  works on \"parse\"                  0 s                 0 s

  locks: parse.rs (bo & <co>)
  so far: agent-time 18.0 s: work 9.0 s, in progress 9.0 s
  1 call, 2.0 k tokens in, 100 out
";
        assert_eq!(steps.show(3), expected);
        assert!(steps.why(3, AgentId::new(0)).starts_with("ann waits for the end of the round from 9.0 s"));
    }

    #[test]
    fn the_list_of_steps_contains_every_line_of_the_narrative() {
        let facts = fixture::facts();
        let log = fixture::log();
        let steps = Steps::new(&facts, &log, TeamPrices::default(), false);
        let list = steps.list();
        for line in narrate::narrate(&facts, &log).lines() {
            assert!(list.contains(line), "{line}");
        }
        assert!(list.trim_end().ends_with("nobody can act any more: stalled"), "{list}");
        assert_eq!(steps.at(Time::ZERO), 2, "both agents start at once");
        assert_eq!((steps.at(Time::from_secs(9.5)), steps.at(Time::MAX)), (3, steps.count()));
    }
}

//! Report of `brooks explore`: the answer, the shortest story that shows it, and what was not searched. The coverage of
//! the search follows under `-v` and in other formats.
//!
//! The search visits every order of events within a budget of injected faults, such as crashes. These terms recur:
//!
//! - A *property* is a kind of violation, such as a deadlock. The search looks for the properties in `bounds.excluded`,
//!   which a correct scenario never shows. The printed tables and the JSON list properties under the title "fault".
//! - A *counterexample* is a run that shows such a property.
//! - A *situation* is a circumstance in which a violation can occur. Reaching it shows that the search was a real test.
//! - A *protocol* is an architecture whose agents react to messages and timers through handlers.

use serde_json::{Value, json};

use crate::architecture::TeachingProtocol;
use crate::experiment::LoggedRun;
use crate::problem::plural;
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::faults::premises::{Premise, assumed_line, describe_fault_durations, is_protocol, premises};
use crate::report::faults::stall::leftovers;
use crate::report::narrative::agent_status;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table, Tint};
use crate::report::render::wrap::fill;
use crate::report::runs::witness::Witness;
use crate::report::{footer, listed, with_header};
use crate::simulation::Scenario;
use crate::simulation::explorer::{
    Bound, Choice, Disturbance, Exploration, ExplorationBounds, FaultBudget, MessageFaults, Property, ReplyContent,
    Situation, Violation, has_letters, loses_messages,
};
use crate::team::{AgentId, Consistency, Delivery, ProtocolMessage, RandomDraw};

/// The result of an exploration, ready to be reported.
#[derive(Clone, Copy)]
pub struct ExplorationReport<'a> {
    /// The scenario.
    pub scenario: &'a Scenario,
    /// Bounds of the search.
    pub bounds: &'a ExplorationBounds,
    /// Its result.
    pub exploration: &'a Exploration,
    /// Narrative of the violation; empty if there is none.
    pub story: &'a str,
    /// Command that repeats the search.
    pub command: &'a str,
}

impl<'a> ExplorationReport<'a> {
    /// Returns one line that describes the violation. If there is no violation, the line gives the number of states,
    /// and for a complete search also the budget of faults.
    pub fn answer(&self) -> String {
        self.with_default_message_faults().answer()
    }

    /// Like [`answer`](Self::answer), with details that only the replayed counterexample shows, such as a cycle of
    /// waits.
    pub fn answer_with(&self, counterexample: Option<&'a LoggedRun>) -> String {
        FullExplorationReport { counterexample, ..self.with_default_message_faults() }.answer()
    }

    /// Returns the line that says what the search has left out, if it found no violation.
    pub fn assumed_line(&self) -> Option<String> {
        self.with_default_message_faults().assumed_line()
    }

    /// Returns text for a terminal, with the coverage of the search.
    pub fn to_text(&self) -> String {
        let detail = Detail::terminal(usize::MAX).verbose(true);
        self.with_default_message_faults().document(detail).to_text(false, usize::MAX)
    }

    /// Returns Markdown.
    pub fn to_markdown(&self) -> String {
        self.with_default_message_faults().document(Detail::MARKDOWN).to_markdown()
    }

    /// Returns the table of properties as CSV.
    pub fn to_csv(&self) -> String {
        self.with_default_message_faults().to_csv()
    }

    /// Returns the keys of the JSON document after the common ones.
    pub fn to_json(&self) -> Value {
        self.with_default_message_faults().to_json()
    }

    /// Completes the report with the scenario's own budget of duplicated and falsified messages.
    fn with_default_message_faults(self) -> FullExplorationReport<'a> {
        self.with_messages(MessageFaults::of(self.scenario))
    }

    /// Returns the report of a search with these bounds on duplicated and falsified messages.
    pub(crate) fn with_messages(self, messages: MessageFaults) -> FullExplorationReport<'a> {
        let ExplorationReport { scenario, bounds, exploration, story, command } = self;
        FullExplorationReport {
            scenario,
            bounds,
            message_budget: messages,
            exploration,
            story,
            command,
            counterexample: None,
        }
    }
}

/// The number of faults of one kind that a search may inject.
struct FaultAllowance {
    count: u32,
    singular: &'static str,
    plural: &'static str,
}

impl FaultAllowance {
    fn new(count: u32, singular: &'static str, plural: &'static str) -> FaultAllowance {
        FaultAllowance { count, singular, plural }
    }

    /// Returns a phrase such as `2 crashes`, or `None` if no such fault is allowed.
    fn phrase(&self) -> Option<String> {
        let noun = if self.count == 1 { self.singular } else { self.plural };
        (self.count > 0).then(|| format!("{} {noun}", self.count))
    }
}

/// An [`ExplorationReport`] together with the budget of message faults and the replayed counterexample.
pub(crate) struct FullExplorationReport<'a> {
    scenario: &'a Scenario,
    bounds: &'a ExplorationBounds,
    message_budget: MessageFaults,
    exploration: &'a Exploration,
    story: &'a str,
    pub(crate) command: &'a str,
    /// The replay of the violation.
    pub(crate) counterexample: Option<&'a LoggedRun>,
}

impl FullExplorationReport<'_> {
    /// Returns one line that describes the violation, or else says how far the search went without finding any.
    pub(crate) fn answer(&self) -> String {
        let Exploration { states, violation, bound: exhausted_limit, cut: unfinished_states, .. } = self.exploration;
        if let Some(violation) = violation {
            return self.describe_violation(violation);
        }

        let states = number::count(*states as u64);
        let sought_properties = &self.bounds.excluded;
        let sought = match &sought_properties[..] {
            [only] => only.name(),
            _ => "violation",
        };
        if exhausted_limit.is_some() {
            return format!("no {sought} in the first {states} states; the search is incomplete");
        }

        // Termination is proved only if the search looked for every way not to end, and followed every run to its end.
        let checks_termination = [Property::Deadlock, Property::Livelock, Property::Endless]
            .iter()
            .all(|property| sought_properties.contains(property));
        let always_ends = checks_termination && *unfinished_states == 0;
        let event_kinds = if self.has_message_events() { "replies and messages" } else { "replies" };
        let end = if always_ends {
            format!(": every order of {event_kinds} ends with all tasks done")
        } else {
            String::new()
        };
        format!("no {sought} in all {states} states{end} ({})", self.fault_bounds())
    }

    /// Returns true if messages are events of their own, because a protocol handles them or they cross a network.
    fn has_message_events(&self) -> bool {
        has_letters(self.scenario)
    }

    /// Returns true if an agent of the scenario can falsify messages.
    fn has_liar(&self) -> bool {
        MessageFaults::of(self.scenario).lies > 0
    }

    /// Describes the faults that the search has covered, such as `at most 1 crash; crashed agents recover`.
    fn fault_bounds(&self) -> String {
        let allowed: Vec<String> = self.fault_allowances().iter().filter_map(FaultAllowance::phrase).collect();
        if allowed.is_empty() {
            return "no faults injected".to_owned();
        }

        let mut clauses = vec![format!("at most {}", listed(&allowed))];
        clauses.extend(describe_fault_durations(self.scenario, self.bounds.faults));
        clauses.join("; ")
    }

    /// Returns how many faults of each kind a run can have, whether the search injects them or the scenario scripts
    /// them. Faults of messages count as 0 if they cannot occur in this scenario.
    fn fault_allowances(&self) -> Vec<FaultAllowance> {
        let FaultBudget { wrong_replies, crashes, forgotten_claims, lost_messages, early_time_outs } =
            self.bounds.faults;
        let rules = &self.scenario.mechanisms;
        let network = &rules.network;

        let losses = if loses_messages(self.scenario) { lost_messages } else { 0 };
        let duplicates = if self.can_messages_arrive_twice() { self.message_budget.duplicates } else { 0 };
        let lies = if self.has_liar() { self.message_budget.lies } else { 0 };

        vec![
            FaultAllowance::new(wrong_replies, "wrong reply", "wrong replies"),
            FaultAllowance::new(crashes, "crash", "crashes"),
            FaultAllowance::new(forgotten_claims, "forgotten claim", "forgotten claims"),
            FaultAllowance::new(losses, "lost message", "lost messages"),
            FaultAllowance::new(duplicates, "duplicated message", "duplicated messages"),
            FaultAllowance::new(lies, "lie", "lies"),
            FaultAllowance::new(early_time_outs, "early time-out", "early time-outs"),
            FaultAllowance::new(rules.crashes.len() as u32, "scripted crash", "scripted crashes"),
            FaultAllowance::new(network.partitions.len() as u32, "partition", "partitions"),
            FaultAllowance::new(network.cuts.len() as u32, "cut link", "cut links"),
        ]
    }

    fn premises(&self) -> Vec<Premise> {
        premises(self.scenario, self.bounds.faults)
    }

    /// A counterexample stands whatever the search has left out, so it needs no such line.
    fn assumed_line(&self) -> Option<String> {
        if self.exploration.violation.is_some() { None } else { assumed_line(&self.premises()) }
    }

    /// Says what went wrong and when, with the protocol's own description if the replay has one.
    fn describe_violation(&self, violation: &Violation) -> String {
        let Violation { property, task, .. } = violation;
        let task = task.map_or(String::new(), |task| format!(" of \"{}\"", self.scenario.graph[task].id));
        let moment = describe_moment(violation);

        if let Some(description) = self.counterexample.and_then(|run| run.log.protocol_violation()) {
            return format!("{description} ({moment})");
        }
        if *property == Property::Deadlock {
            return self.describe_standstill(&moment);
        }
        format!("{}{task} {moment}: {}", property.name(), property.about())
    }

    /// Describes a state without a next event. It is a deadlock only if agents wait for each other in a cycle.
    fn describe_standstill(&self, moment: &str) -> String {
        let stall = format!("stall {moment}: {}", Property::Deadlock.about());
        let Some(LoggedRun { facts, log, .. }) = self.counterexample else { return stall };

        if !Witness::from_log(facts, log).deadlock.is_empty() {
            return format!("deadlock {moment}: agents wait for each other's locks in a cycle");
        }
        let gone: Vec<&str> = log.gone().iter().map(|&agent| facts.agent(agent)).collect();
        if gone.is_empty() { stall } else { format!("{stall}; {} crashed for good", listed(&gone)) }
    }

    /// Describes the unfinished work if the violation is the stall of a protocol.
    fn describe_unfinished_work(&self) -> Option<String> {
        let violation = self.exploration.violation.as_ref()?;
        let is_stall = violation.property == Property::Deadlock;
        if !is_stall || !is_protocol(self.scenario) {
            return None;
        }
        self.counterexample.map(|run| leftovers(self.scenario, &run.log))
    }

    /// Returns a table of each agent's state at the end of the counterexample. It is empty without a counterexample.
    fn final_states(&self) -> String {
        let Some(LoggedRun { facts, log, .. }) = self.counterexample else { return String::new() };
        // No event has this index, so these are the statuses after the last event.
        let statuses = log.statuses_before(usize::MAX);
        agent_status::to_text(facts, &statuses, None)
    }

    /// Returns the properties (the kinds of violation) that can occur in this scenario.
    fn properties(&self) -> impl Iterator<Item = Property> {
        let has_message_events = self.has_message_events();
        Property::ALL.into_iter().filter(move |property| has_message_events || !property.needs_messages())
    }

    /// Returns the situations that are possible in this scenario.
    fn possible_situations(&self) -> impl Iterator<Item = Situation> {
        Situation::ALL.into_iter().filter(|situation| situation.is_possible(self.scenario))
    }

    /// Lists the properties that were looked for and the situations that were reached, for a terminal. Other formats
    /// use tables.
    fn coverage(&self) -> String {
        let (sought, allowed): (Vec<_>, Vec<_>) =
            self.properties().partition(|property| self.bounds.excluded.contains(property));
        let (reached, unreached): (Vec<_>, Vec<_>) =
            self.possible_situations().partition(|situation| self.exploration.reached.contains(situation));

        let rows: [(&str, Vec<&str>); 4] = [
            ("looked for", sought.into_iter().map(Property::name).collect()),
            ("allowed", allowed.into_iter().map(Property::name).collect()),
            ("reached", reached.into_iter().map(Situation::name).collect()),
            ("not reached", unreached.into_iter().map(Situation::name).collect()),
        ];
        rows.iter().filter(|(_, names)| !names.is_empty()).map(|(title, names)| wrap_list(title, names)).collect()
    }

    /// Names the properties that the search did not look for, if there are any.
    fn describe_unsought_properties(&self) -> Option<String> {
        let unsought = self.properties().filter(|property| !self.bounds.excluded.contains(property));
        let names: Vec<&str> = unsought.map(Property::name).collect();
        if names.is_empty() {
            return None;
        }

        let is_narrowed = self.bounds.excluded != ExplorationBounds::of(self.scenario).excluded;
        let title = if is_narrowed { "not looked for" } else { "allowed in this scenario, and so not looked for" };
        Some(format!("{title}: {} (-v shows the rest)", names.join(", ")))
    }

    /// Returns the table of properties as CSV.
    pub(crate) fn to_csv(&self) -> String {
        self.property_table().to_csv()
    }

    /// Returns the keys of the JSON document after the common ones.
    pub(crate) fn to_json(&self) -> Value {
        let Exploration { states, events, completed, cut, depth, most_events, most_accepted, bound, memory, .. } =
            self.exploration;
        let violation = self.exploration.violation.as_ref().map(|violation| self.violation_json(violation));
        let exhausted_limit = bound.map(|bound| if bound == Bound::States { "states" } else { "memory" });

        json!({
            "scenario": self.scenario.name,
            "architecture": self.scenario.architecture_name,
            "verdict": self.answer(),
            "violation": violation,
            "faults": self.property_table().to_json(),
            "situations": self.situations_json(),
            "states": states,
            "events": events,
            "completed": completed,
            "cut": cut,
            "depth": depth,
            "most_events": most_events,
            "most_accepted": most_accepted,
            "bound": exhausted_limit,
            "memory_bytes": memory,
            "budget": self.fault_budget_json(),
            "message_budget": { "duplicates": self.message_budget.duplicates, "lies": self.message_budget.lies },
            "assumed": self.premises().iter().map(Premise::to_json).collect::<Vec<_>>(),
        })
    }

    /// Returns a violation as JSON, with the events that lead to it.
    fn violation_json(&self, violation: &Violation) -> Value {
        let task = violation.task.map(|task| self.scenario.graph[task].id.as_str());
        let events: Vec<Value> = violation.choices.iter().map(|&choice| self.event_json(choice)).collect();
        json!({
            "fault": violation.property.name(), "task": task, "events": events, "cycle_from": violation.cycle_from,
            "story": self.story.lines().collect::<Vec<_>>(),
        })
    }

    /// Says for each possible situation whether the search reached it.
    fn situations_json(&self) -> Vec<Value> {
        let mut entries = Vec::new();
        for situation in self.possible_situations() {
            let is_reached = self.exploration.reached.contains(&situation);
            entries.push(json!({ "situation": situation.name(), "reached": is_reached }));
        }
        entries
    }

    fn fault_budget_json(&self) -> Value {
        let FaultBudget { wrong_replies, crashes, forgotten_claims, lost_messages, early_time_outs } =
            self.bounds.faults;
        json!({
            "wrong_replies": wrong_replies, "crashes": crashes, "forgotten_claims": forgotten_claims,
            "lost_messages": lost_messages, "early_time_outs": early_time_outs,
        })
    }

    /// Returns the name of an agent. The harness is the member after the last agent.
    fn agent_name(&self, agent: AgentId) -> &str {
        self.scenario.team.get(agent.index()).map_or("harness", |agent| agent.name.as_str())
    }

    fn event_json(&self, choice: Choice) -> Value {
        let name = |agent| self.agent_name(agent);
        let task_id = |task| self.scenario.graph[task].id.as_str();
        match choice {
            Choice::Commit { agent, reply } => {
                json!({ "event": "commit", "agent": name(agent), "reply": reply_name(reply) })
            }
            Choice::Merge { agent, task, reply } => {
                json!({ "event": "merge", "agent": name(agent), "task": task_id(task), "reply": reply_name(reply) })
            }
            Choice::Suspect { agent, .. } => json!({ "event": "suspect", "agent": name(agent) }),
            Choice::Trust { agent } => json!({ "event": "trust", "agent": name(agent) }),
            Choice::Unlock { agent, .. } => json!({ "event": "unlock", "agent": name(agent) }),
            Choice::Crash { agent, stay: kept_effects } => {
                json!({ "event": "crash", "agent": name(agent), "effects": kept_effects })
            }
            Choice::Recover { agent } => json!({ "event": "recover", "agent": name(agent) }),
            Choice::Expire { task } => json!({ "event": "expire", "task": task_id(task) }),
            Choice::Release { task } => json!({ "event": "release", "task": task_id(task) }),
            Choice::Deliver { to, message } | Choice::Lose { to, message } => {
                let event = if matches!(choice, Choice::Deliver { .. }) { "deliver" } else { "lose" };
                let ProtocolMessage { from, topic, task, .. } = message;
                let topic = format!("{topic:?}").to_lowercase();
                json!({ "event": event, "agent": name(to), "from": name(from), "topic": topic, "task": task.map(task_id) })
            }
            Choice::Disturb { disturbance, .. } => self.disturbance_json(disturbance),
            // The outcome of a random draw reaches an agent like a reminder.
            Choice::TimeOut { message, .. } => {
                if let Some(draw) = RandomDraw::of(&message) {
                    json!({ "event": "draw", "agent": name(message.from), "outcome": draw.outcome })
                } else {
                    json!({ "event": "time_out", "agent": name(message.from) })
                }
            }
        }
    }

    fn disturbance_json(&self, disturbance: Disturbance) -> Value {
        match disturbance {
            Disturbance::NetworkChange => json!({ "event": "network_change" }),
            Disturbance::ScriptedFault => json!({ "event": "scripted_fault" }),
            Disturbance::Duplicate { to } => json!({ "event": "duplicate", "agent": self.agent_name(to) }),
            Disturbance::Lie { to } => json!({ "event": "lie", "agent": self.agent_name(to) }),
            _ => json!({ "event": "disturbance" }),
        }
    }

    /// Builds the table that shows for each property whether it was looked for and whether it was found.
    fn property_table(&self) -> Table {
        let columns = [("fault", "fault"), ("looked_for", "looked for"), ("found", "found"), ("about", "")];
        let mut table = Table::new(columns.map(|(key, title)| Column::text(key, title)).to_vec());
        let forbidden_by_policy = ExplorationBounds::of(self.scenario).excluded;

        for property in self.properties() {
            let is_sought = self.bounds.excluded.contains(&property);
            let sought = if is_sought {
                "yes"
            } else if forbidden_by_policy.contains(&property) {
                // The scenario forbids the property, but this search was told to look only for others.
                "no"
            } else {
                // The scenario allows the property, so it is no violation.
                "no: allowed"
            };
            let found = if is_sought { self.found_cell(property) } else { Cell::none() };
            table.push(vec![Cell::text(property.name()), Cell::text(sought), found, Cell::text(property.about())]);
        }
        table
    }

    /// Says whether the search found a property. Only a complete search without any violation can answer "no".
    fn found_cell(&self, property: Property) -> Cell {
        let Exploration { violation, bound, .. } = self.exploration;
        match violation {
            Some(violation) if violation.property == property => Cell::text("yes").tinted(Tint::Bad),
            None if bound.is_none() => Cell::text("no"),
            _ => Cell::text("not so far"),
        }
    }

    /// Builds the table that shows for each possible situation whether the search reached it.
    fn situation_table(&self) -> Table {
        let mut table = Table::new(vec![Column::text("situation", "situation"), Column::text("reached", "reached")]);
        for situation in self.possible_situations() {
            let is_reached = self.exploration.reached.contains(&situation);
            let reached = if is_reached { Cell::text("yes") } else { Cell::text("no").tinted(Tint::Faint) };
            table.push(vec![Cell::text(situation.name()), reached]);
        }
        table
    }

    /// Returns notes on how the search treats messages and time-outs.
    fn notes_on_messages(&self) -> Vec<String> {
        let FaultBudget { lost_messages, early_time_outs, .. } = self.bounds.faults;
        if !self.has_message_events() {
            // Only `--lost` can raise the budget above the scenario's default.
            if lost_messages > FaultBudget::of(self.scenario).lost_messages {
                return vec!["--lost has no effect: this scenario sends no messages".to_owned()];
            }
            return Vec::new();
        }

        let mut notes = Vec::new();
        if lost_messages > 0 && !loses_messages(self.scenario) {
            let note =
                "lost messages are resent and only arrive late; to drop them: --set network.delivery=at_most_once";
            notes.push(note.to_owned());
        }

        let unfinished_states = self.exploration.cut;
        if unfinished_states > 0 {
            let states = plural(unfinished_states, "state");
            notes.push(format!(
                "the search stopped in {states} with only repeating timers left; raise --time-outs to go further"
            ));
        } else if early_time_outs == 0 {
            notes.push(
                "time-outs fire only when nothing else can happen; --time-outs N lets up to N fire early".to_owned(),
            );
        }
        notes
    }

    fn can_messages_arrive_twice(&self) -> bool {
        let may_repeat = self.scenario.mechanisms.network.delivery != Delivery::ExactlyOnce;
        // The explorer does not duplicate the messages of a protocol that reads a whole round at once.
        let reads_whole_rounds = self.scenario.architecture.spec().reads_together;
        self.has_message_events() && may_repeat && !reads_whole_rounds
    }

    fn is_teaching_protocol(&self) -> bool {
        TeachingProtocol::named(&self.scenario.architecture_name).is_some()
    }

    /// Returns the size of the search, and the property under which a teaching protocol's invariant is listed.
    fn notes_on_coverage(&self) -> Vec<String> {
        let Exploration { states, events, depth, most_events, memory, .. } = self.exploration;
        let longest = most_events.map_or(String::new(), |most| format!("; the longest run has {most}"));
        let mut notes = vec![format!(
            "searched {} states and {} transitions ({} kB) to a depth of {}{longest}",
            number::count(*states as u64),
            number::count(*events as u64),
            number::count(memory.div_ceil(1_000) as u64),
            plural(depth, "event"),
        )];

        if self.is_teaching_protocol() {
            let name = Property::InvalidDecision.name();
            notes.push(format!("a broken invariant of the protocol counts as \"{name}\""));
        }
        notes
    }

    /// Returns the closing lines: what the search left out, and the options that had no effect.
    fn notes_on_limits(&self) -> Vec<String> {
        let times = "only the order of events matters here; latencies, limits and prices are ignored";
        let mut notes = vec![times.to_owned()];

        notes.extend(self.notes_on_messages());
        if self.message_budget.lies > 0 && !self.has_liar() {
            notes.push("--lies has no effect: no agent's profile sets equivocation".to_owned());
        }
        if self.message_budget.duplicates > 0 && !self.can_messages_arrive_twice() {
            notes.push("--duplicates has no effect: no message of this scenario can arrive twice".to_owned());
        }

        notes.extend(self.notes_on_untested_policy());
        notes
    }

    /// Returns a note for each situation that would have tested the consistency policy, but never occurred.
    fn notes_on_untested_policy(&self) -> Vec<String> {
        // A teaching protocol is a test of its invariant, not of the consistency policy.
        if self.is_teaching_protocol() {
            return Vec::new();
        }

        // A search that stopped early may still have been about to reach any situation.
        let Exploration { missed: unreached_situations, violation, bound: exhausted_limit, .. } = self.exploration;
        if violation.is_some() || exhausted_limit.is_some() {
            return Vec::new();
        }
        let policy = policy_name(self.scenario.consistency);
        let describe = |situation: &Situation| {
            format!("\"{}\" was never reached, so this scenario does not test {policy}", situation.name())
        };
        unreached_situations.iter().map(describe).collect()
    }
}

/// Says when a violation occurs: `after 5 events`, or `after 2 events, with a cycle of 3 events`.
fn describe_moment(violation: &Violation) -> String {
    let events = violation.choices.len();
    let Some(cycle_start) = violation.cycle_from else {
        return if events == 0 { "at the start".to_owned() } else { format!("after {}", plural(events, "event")) };
    };

    let from =
        if cycle_start == 0 { "from the start".to_owned() } else { format!("after {}", plural(cycle_start, "event")) };
    format!("{from}, with a cycle of {}", plural(events - cycle_start, "event"))
}

/// Returns the name of a reply's content in the JSON document.
fn reply_name(reply: ReplyContent) -> &'static str {
    match reply {
        ReplyContent::Right => "right",
        ReplyContent::Wrong => "wrong",
        ReplyContent::Forgotten => "forgotten",
    }
}

/// Formats a titled list on as many lines as it needs.
fn wrap_list(title: &str, names: &[&str]) -> String {
    const WIDTH: usize = 100;
    const TITLE_WIDTH: usize = 11;
    /// The title has two spaces on each side.
    const INDENT: usize = TITLE_WIDTH + 4;

    let lines = fill(names.iter().map(|name| format!("{name},")), WIDTH - INDENT, WIDTH - INDENT);
    let list = lines.join(&format!("\n{:INDENT$}", ""));
    format!("  {title:<TITLE_WIDTH$}  {}\n", list.trim_end_matches(','))
}

/// Returns the name of a consistency policy in scenario files.
fn policy_name(consistency: Consistency) -> &'static str {
    match consistency {
        Consistency::LastWriterWins => "last_writer_wins",
        Consistency::Lock(_) => "lock",
        Consistency::Optimistic => "optimistic",
        Consistency::Advisory { .. } => "advisory",
        Consistency::Crdt => "crdt",
        Consistency::Lease { .. } => "lease",
        Consistency::Worktree { .. } => "worktree",
        Consistency::Eventual { .. } => "eventual",
    }
}

impl Report for FullExplorationReport<'_> {
    fn document(&self, detail: Detail) -> Document {
        let mut document = Document::default();
        document.headline([self.answer()]);
        document.paragraphs(self.assumed_line());
        document.paragraphs(self.describe_unfinished_work());
        document.gap();

        if !self.story.is_empty() {
            document.verbatim(format!("{}\n\n{}", self.story.trim_end(), self.final_states()).trim_end()).gap();
        }

        if detail.is_screen() {
            document.paragraphs(self.describe_unsought_properties());
        } else {
            if detail.is_terminal() {
                document.lines(self.coverage().lines());
            } else {
                document.table(self.property_table(), TableFit::Whole).table(self.situation_table(), TableFit::Whole);
            }
            document.gap().lines(self.notes_on_coverage());
        }
        document.lines(self.notes_on_limits()).gap().footer(&footer(self.scenario.seed, self.command));
        document
    }

    fn json(&self) -> Value {
        with_header(Some(self.scenario.seed), self.command, self.to_json())
    }

    fn csv(&self) -> String {
        self.to_csv()
    }
}

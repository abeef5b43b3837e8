//! Decides which rows of an application's log are steps.
//!
//! Such a log mixes model calls, tools and unrelated events, and may write the start and the end of a step as separate
//! rows. A row is classified by its event name, such as `llm_start`, and by which of its cells are filled.
//!
//! Some logs name an event after the *role* of a model call in the program, such as `planner` or `summary`. A name is
//! *generic* if it has only words for calls, tools, starts and ends, such as `on_llm_end`, and so names no role.
//!
//! The row that records the start of a step is its *opening* row. A start is *open* until the row of its end is found.
//! Some logs mark the two rows of a call in a column such as `direction` instead of the event name. The module
//! `sendings` pairs those rows: the *sending* records the request, and the *reply* records the answer.
use std::collections::{BTreeMap, BTreeSet};

use super::cells::{MappedTable, is_filled};
use super::event_name::{EventName, RowKind};
use super::map::StepField;
use super::sendings::{sendings, tokens};
use crate::table::CellValue;
use crate::trace::ledger::Removal;

/// Number of the latest open starts that are searched for one with the same agent and tool as an end.
const MAX_SEARCHED_STARTS: usize = 64;

/// A row that becomes a step.
#[derive(Clone, Copy)]
pub(super) struct Event {
    pub(super) row: usize,
    /// The row that records the start of the step, if the start has a separate row.
    pub(super) opening: Option<usize>,
    pub(super) kind: RowKind,
    /// True if the event name says that the row was written at the end of the step.
    pub(super) is_end: bool,
    /// True if the row lacks the model or the event name that other calls have, so that it may be a total of those
    /// calls.
    pub(super) may_be_sum: bool,
}

impl Event {
    /// Returns the event of a row in a table that has only calls and tools.
    pub(super) fn from_row(source: &MappedTable<'_>, row: usize) -> Event {
        let kind = if source.cell(row, StepField::Tool).is_nothing() { RowKind::Call } else { RowKind::Tool };
        Event { row, opening: None, kind, is_end: false, may_be_sum: false }
    }
}

/// A log of events, with the facts about the whole log that decide what a row means.
struct EventLog<'a> {
    source: &'a MappedTable<'a>,
    /// The event name of each row.
    names: Vec<EventName>,
    /// True if event names mark the model calls.
    has_named_calls: bool,
    /// True if any row names a model.
    has_models: bool,
    /// The event names of the rows that have a model and tokens.
    names_of_calls: BTreeSet<String>,
    /// True if several rows have the same id, as the start and the end of a step do.
    are_ids_shared: bool,
}

/// The values that the start row and the end row of a step have in common.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct PairKey {
    run: Option<String>,
    is_tool: bool,
    id: Option<String>,
}

/// How a row of an event log is used.
enum RowUse {
    /// The event becomes a step.
    Step(Event),
    /// The row is the start of a step, and waits for the row of its end.
    OpenStart,
    /// The row is left out, and is reported as a call that lacks a duration.
    CallWithoutDuration,
    Ignored,
}

impl<'a> EventLog<'a> {
    fn new(source: &'a MappedTable<'a>) -> EventLog<'a> {
        let mut log = EventLog {
            source,
            names: event_names(source),
            has_named_calls: false,
            has_models: false,
            names_of_calls: BTreeSet::new(),
            are_ids_shared: false,
        };
        let rows = 0..source.table.rows();
        log.has_named_calls = rows.clone().any(|row| log.is_named_call(row));
        log.has_models = rows.clone().any(|row| log.has_value(row, StepField::Model));
        let calls = rows.clone().filter(|&row| log.has_tokens(row) && !log.lacks_model(row));
        log.names_of_calls = calls.filter_map(|row| source.text(row, StepField::Kind)).collect();

        let distinct_ids: BTreeSet<String> = rows.clone().filter_map(|row| source.text(row, StepField::Id)).collect();
        let rows_with_id = rows.filter(|&row| log.has_value(row, StepField::Id)).count();
        log.are_ids_shared = distinct_ids.len() < rows_with_id;
        log
    }

    /// Returns true if a row has a value other than zero in a field.
    fn has_value(&self, row: usize, field: StepField) -> bool {
        is_filled(self.source.cell(row, field))
    }

    fn has_tokens(&self, row: usize) -> bool {
        [StepField::InputTokens, StepField::OutputTokens, StepField::TotalTokens]
            .iter()
            .any(|field| self.has_value(row, *field))
    }

    /// Returns true if the log has a column of event names.
    fn has_event_names(&self) -> bool {
        self.source.has(StepField::Kind)
    }

    /// Returns true if a row names no model although other rows do.
    fn lacks_model(&self, row: usize) -> bool {
        self.has_models && !self.has_value(row, StepField::Model)
    }

    fn has_failed(&self, row: usize) -> bool {
        self.source.error(row).is_some()
    }

    /// Returns true for a call that failed without tokens or a duration, as opposed to another event with an error.
    fn is_rejected_call(&self, row: usize) -> bool {
        let name = self.names[row];
        if !self.source.is_bare_failure(row) || name.marks_start || self.has_nonzero_duration(row) {
            return false;
        }
        if self.source.api_failures.error(row).is_some() {
            return true;
        }
        let stamps = [StepField::Start, StepField::End];
        if stamps.iter().any(|field| self.source.has(*field)) && !self.states_any(row, &stamps) {
            return false;
        }

        match self.source.text(row, StepField::Kind) {
            Some(text) => (name.is_generic && name.kind == Some(RowKind::Call)) || self.names_of_calls.contains(&text),
            None => self.states_any(row, &[StepField::Model, StepField::Agent, StepField::InputTokens]),
        }
    }

    /// Returns true if a row has a value in any of some fields, even zero.
    fn states_any(&self, row: usize, fields: &[StepField]) -> bool {
        fields.iter().any(|field| !self.source.cell(row, *field).is_nothing())
    }

    /// Returns true if a row has an end or a duration, even one of zero.
    fn states_duration(&self, row: usize) -> bool {
        self.states_any(row, self.duration_fields())
    }

    /// Returns true if a row has an end or a duration other than zero.
    fn has_nonzero_duration(&self, row: usize) -> bool {
        self.duration_fields().iter().any(|field| self.has_value(row, *field))
    }

    /// Returns the fields that give a row a duration. Without a start, the end is only the stamp that every row has.
    fn duration_fields(&self) -> &'static [StepField] {
        let is_stamped_at_end = !self.source.has(StepField::Start);
        if is_stamped_at_end { &[StepField::Duration] } else { &[StepField::End, StepField::Duration] }
    }

    /// Returns true if the event name of a row states a model call, and the row has tokens or times, or marks an end.
    fn is_named_call(&self, row: usize) -> bool {
        let name = self.names[row];
        name.kind == Some(RowKind::Call) && (self.has_tokens(row) || self.states_duration(row) || name.marks_end)
    }

    /// Returns true if an event name such as `tool_selection` or `summary` is the role of a model call. The row must
    /// have input and output tokens. It must also name a model, unless no row of the log does.
    fn is_role(&self, row: usize) -> bool {
        let name = self.names[row];
        let has_both_counts =
            self.has_value(row, StepField::InputTokens) && self.has_value(row, StepField::OutputTokens);
        name.may_be_role && !name.is_generic && !self.lacks_model(row) && has_both_counts
    }

    /// Returns true if the event name or the model indicates an embedding. The model is disregarded if the user has
    /// mapped the event names, and the name states a model call.
    fn is_embedding(&self, row: usize) -> bool {
        let kind = self.names[row].kind;
        let has_embedding_model =
            matches!(self.source.cell(row, StepField::Model), CellValue::Text(model) if model.contains("embed"));
        let is_kind_mapped = self.source.map.get(&StepField::Kind).is_some_and(|column| column.is_explicit);
        let is_declared_call = is_kind_mapped && kind == Some(RowKind::Call);
        kind == Some(RowKind::Embedding) || (has_embedding_model && !is_declared_call)
    }

    /// Returns true if the event name states a tool, or if it states no kind and the row names a tool. A row is still a
    /// model call if it has a model and tokens, or if its event name is a role such as `tool_selection`.
    fn is_tool(&self, row: usize) -> bool {
        let names_tool = self.has_value(row, StepField::Tool);
        let looks_like_tool = match self.names[row].kind {
            Some(kind) => kind == RowKind::Tool,
            None => names_tool,
        };
        let is_billed_call = self.has_tokens(row) && self.has_value(row, StepField::Model);
        let is_call_of_role = self.is_role(row) && !names_tool;
        looks_like_tool && !is_billed_call && !is_call_of_role
    }

    /// Returns true for the row of a run, an agent or the like, in a log whose calls have separate rows.
    fn is_container(&self, row: usize) -> bool {
        if !self.has_named_calls || !self.names[row].is_container {
            return false;
        }
        // If one column holds both the event and the agent, a name such as `planner_agent` is the agent of a call.
        let is_event_the_agent = self.source.column(StepField::Kind) == self.source.column(StepField::Agent);
        let is_call_of_role = self.is_role(row) && (self.has_nonzero_duration(row) || is_event_the_agent);
        !is_call_of_role
    }

    /// Returns the kind of a row, or `None` if the row is not part of a step.
    fn kind(&self, row: usize) -> Option<RowKind> {
        if self.is_embedding(row) {
            Some(RowKind::Embedding)
        } else if self.is_tool(row) {
            Some(RowKind::Tool)
        } else if self.is_container(row) {
            None
        } else if self.has_sign_of_call(row) {
            Some(RowKind::Call)
        } else if self.has_nonzero_duration(row) {
            Some(self.kind_of_bare_duration(row))
        } else {
            None
        }
    }

    /// Returns true if the event name, the tokens or the model of a row show a model call. The caller has ruled out
    /// embeddings and tools.
    fn has_sign_of_call(&self, row: usize) -> bool {
        if self.names[row].states_step_kind() || self.has_tokens(row) || self.is_rejected_call(row) {
            return true;
        }
        // An event such as `config_loaded` may name a model too. So in a log with event names, a model is not enough
        // without a duration. Nor does a model that the user has stated for all rows tell calls from other rows.
        let is_stated_for_all =
            self.source.mapping.constant_model().is_some() && self.source.has(StepField::InputTokens);
        let may_be_other_event = (self.has_event_names() || is_stated_for_all) && !self.has_nonzero_duration(row);
        self.has_value(row, StepField::Model) && !may_be_other_event
    }

    /// Returns the kind of a row that has a duration, but no sign of a call or a tool.
    fn kind_of_bare_duration(&self, row: usize) -> RowKind {
        if self.has_event_names() {
            return RowKind::Timed;
        }
        // A call may lack its model because the log has no models at all, or because the call failed.
        let may_be_call = !self.has_models || self.has_failed(row);
        if may_be_call { RowKind::Call } else { RowKind::Timed }
    }

    /// Returns true for a call that lacks the event name or the model of other calls, so that it may be their sum.
    fn may_be_sum(&self, row: usize, kind: RowKind) -> bool {
        let is_unnamed_call = kind == RowKind::Call && !self.names[row].states_step_kind();
        is_unnamed_call && (self.has_named_calls || self.lacks_model(row))
    }

    /// Returns true if an event has all the times that the log can give for a step.
    fn is_complete(&self, event: &Event) -> bool {
        let row = event.row;
        if self.has_nonzero_duration(row) || event.opening.is_some() {
            return true;
        }

        // Without ends, durations and event names, a time stamp is all that a step can have.
        if !self.source.has_ends() && !self.has_event_names() {
            return true;
        }

        // A duration of zero is accepted if the row has tokens and is not marked as a start.
        self.states_duration(row) && self.has_tokens(row) && !self.names[row].marks_start
    }

    /// Returns true for the start of a call or a tool, whose end may follow in a later row. A name such as `llm_call`
    /// marks neither a start nor an end. Such a row counts as a start if it has no tokens yet.
    fn opens_step(&self, row: usize) -> bool {
        let name = self.names[row];
        if !name.states_step_kind() || name.marks_end {
            return false;
        }
        name.marks_start || !self.has_tokens(row)
    }

    /// Decides how the row of an event is used.
    fn choose_use(&self, event: Event) -> RowUse {
        if self.is_complete(&event) || (event.kind == RowKind::Call && self.is_rejected_call(event.row)) {
            RowUse::Step(event)
        } else if self.opens_step(event.row) {
            RowUse::OpenStart
        } else {
            self.choose_use_without_duration(event)
        }
    }

    /// Decides how a row is used that has no duration above zero, and that no later row will complete.
    fn choose_use_without_duration(&self, event: Event) -> RowUse {
        let Event { row, kind, .. } = event;
        let has_tokens = self.has_tokens(row);
        if self.has_event_names() || self.has_failed(row) {
            return match (has_tokens, self.source.is_application) {
                (true, true) => RowUse::Step(event),
                (true, false) => RowUse::CallWithoutDuration,
                (false, _) => RowUse::Ignored,
            };
        }

        let only_names_model = self.has_value(row, StepField::Model) && !has_tokens && !self.states_duration(row);
        if only_names_model {
            return RowUse::CallWithoutDuration;
        }

        let is_billed_embedding = has_tokens && kind == RowKind::Embedding;
        if kind == RowKind::Call || is_billed_embedding || self.states_duration(row) {
            // The log has no event names, so nothing marks the row as an end.
            RowUse::Step(Event { is_end: false, ..event })
        } else {
            RowUse::Ignored
        }
    }

    /// Returns an event without an opening row for each row that is part of a step. Sendings get no event, because
    /// their replies stand for them.
    fn unpaired_events(&self, sending_by_reply: &BTreeMap<usize, usize>) -> Vec<Event> {
        let sending_rows: BTreeSet<usize> = sending_by_reply.values().copied().collect();
        let mut events = Vec::new();
        for row in (0..self.source.table.rows()).filter(|row| !sending_rows.contains(row)) {
            let Some(kind) = self.kind(row) else { continue };
            let is_end = self.names[row].marks_end;
            events.push(Event { row, opening: None, kind, is_end, may_be_sum: self.may_be_sum(row, kind) });
        }
        events
    }

    fn pair_key(&self, row: usize, kind: RowKind) -> PairKey {
        let id = if self.are_ids_shared { self.source.text(row, StepField::Id) } else { None };
        PairKey { run: self.source.text(row, StepField::Run), is_tool: kind == RowKind::Tool, id }
    }

    /// Maps the row of each reply to the row that recorded the sending of its request, if there is one.
    fn sendings_by_reply(&self) -> BTreeMap<usize, usize> {
        // Both rows must have the same kind. For example, the `request_end` of a request with a single `llm_call`
        // repeats the tokens of that call, but is not its reply.
        let pairs = sendings(self.source).into_iter();
        pairs.filter(|&(reply, sending)| self.names[reply].kind == self.names[sending].kind).collect()
    }
}

/// The rows of a log that become steps.
#[derive(Default)]
struct FoundSteps {
    events: Vec<Event>,
    /// The rows of calls that are left out, because they have neither a duration nor a reply.
    unfinished: Vec<usize>,
    /// The rows that start a call, and that were not matched with an end.
    open_starts: Vec<usize>,
}

/// Finds the steps among the rows of an application's log, and records the other rows as removed.
pub(super) fn find_steps(source: &MappedTable<'_>) -> Vec<Event> {
    let FoundSteps { events, unfinished, open_starts } = choose_steps(source);

    let mut reasons = vec![Some(Removal::NotACall); source.table.rows()];
    for row in unfinished {
        reasons[row] = Some(Removal::Unfinished);
    }

    // A start with tokens belongs to the call with the same input, even if no name marks that call as its end.
    let prompt = |row: usize| (source.text(row, StepField::Run), tokens(source, row)[0]);
    let mut starts_with_tokens = open_starts.into_iter().filter(|&row| tokens(source, row)[0] > 0).peekable();
    if starts_with_tokens.peek().is_some() {
        let prompts: BTreeSet<_> = events.iter().map(|event| prompt(event.row)).collect();
        for row in starts_with_tokens {
            reasons[row] = Some(if prompts.contains(&prompt(row)) { Removal::Pair } else { Removal::Unfinished });
        }
    }

    for event in &events {
        reasons[event.row] = None;
        if let Some(opening) = event.opening {
            reasons[opening] = Some(Removal::Pair);
        }
    }
    for (row, reason) in reasons.into_iter().enumerate() {
        if let Some(reason) = reason {
            source.remove_row(row, reason);
        }
    }
    events
}

fn choose_steps(source: &MappedTable<'_>) -> FoundSteps {
    let log = EventLog::new(source);
    let rows = 0..source.table.rows();
    let shows_calls = log.has_named_calls || log.has_models || rows.clone().any(|row| log.has_tokens(row));
    if !shows_calls {
        return FoundSteps { events: rows.map(|row| Event::from_row(source, row)).collect(), ..FoundSteps::default() };
    }

    let sending_by_reply = log.sendings_by_reply();
    let events = log.unpaired_events(&sending_by_reply);
    let found = pair_starts_with_ends(&log, &events, &sending_by_reply);
    let has_timed_call = found.events.iter().any(|step| step.kind == RowKind::Call && log.is_complete(step));
    if has_timed_call || source.has_ends() {
        return found;
    }

    // The log gives no call a duration, so the rows with tokens are taken for the calls.
    let calls = calls_by_tokens(&log, events);
    if calls.is_empty() { found } else { FoundSteps { events: calls, ..FoundSteps::default() } }
}

/// Keeps the events that have tokens or were rejected, and are not tools. If some of them are ends, the starts are
/// dropped, because a start would repeat the tokens of its end.
fn calls_by_tokens(log: &EventLog<'_>, mut events: Vec<Event>) -> Vec<Event> {
    events
        .retain(|event| (log.has_tokens(event.row) || log.is_rejected_call(event.row)) && event.kind != RowKind::Tool);
    if events.iter().any(|event| event.is_end) {
        events.retain(|event| !log.names[event.row].marks_start);
    }
    events
}

/// Joins each end among `events` with its start, and returns the resulting steps.
fn pair_starts_with_ends(
    log: &EventLog<'_>,
    events: &[Event],
    sending_by_reply: &BTreeMap<usize, usize>,
) -> FoundSteps {
    let mut found = FoundSteps::default();
    let mut open_starts = BTreeMap::<PairKey, Vec<usize>>::new();

    for &event in events {
        let Event { row, kind, is_end, .. } = event;
        let opening = if let Some(&sending) = sending_by_reply.get(&row) {
            Some(sending)
        } else if is_end && let Some(starts) = open_starts.get_mut(&log.pair_key(row, kind)) {
            take_matching_start(log.source, starts, row)
        } else {
            None
        };

        match log.choose_use(Event { opening, ..event }) {
            RowUse::Step(step) => found.events.push(step),
            RowUse::OpenStart => open_starts.entry(log.pair_key(row, kind)).or_default().push(row),
            RowUse::CallWithoutDuration => found.unfinished.push(row),
            RowUse::Ignored => {}
        }
    }
    found.open_starts = open_starts.into_values().flatten().collect();

    // If most calls of a log have a start and an end, a start alone is a call whose end is missing.
    let calls = found.events.iter().filter(|step| step.kind == RowKind::Call);
    if 2 * calls.clone().filter(|call| call.opening.is_some()).count() >= calls.count() {
        let open_rows: BTreeSet<usize> = found.open_starts.iter().copied().collect();
        let open_calls = events.iter().filter(|event| event.kind == RowKind::Call && open_rows.contains(&event.row));
        found.unfinished.extend(open_calls.map(|event| event.row).filter(|&row| log.names[row].marks_start));
    }
    found
}

/// Removes the rows that only name a model, from a log that has no durations and states the tokens of other calls. Such
/// a row usually announces a call. Returns the number of rows removed.
pub(super) fn remove_announcements(source: &MappedTable<'_>, steps: &mut Vec<Event>) -> usize {
    if source.has_ends() || !steps.iter().any(|step| has_amount(source, step.row)) {
        return 0;
    }
    let announcements: Vec<Event> = steps.extract_if(.., |step| is_announcement(source, step)).collect();
    for announcement in &announcements {
        source.remove_row(announcement.row, Removal::Unfinished);
    }
    announcements.len()
}

/// Returns true if a row states tokens or a cost, even zero.
fn has_amount(source: &MappedTable<'_>, row: usize) -> bool {
    let amounts = [StepField::InputTokens, StepField::OutputTokens, StepField::TotalTokens, StepField::Cost];
    amounts.iter().any(|field| !source.cell(row, *field).is_nothing())
}

/// Returns true for a call that has no start row, no tokens, no cost and no error.
fn is_announcement(source: &MappedTable<'_>, step: &Event) -> bool {
    step.kind == RowKind::Call
        && step.opening.is_none()
        && !has_amount(source, step.row)
        && source.error(step.row).is_none()
}

/// Returns the event name of each row.
fn event_names(source: &MappedTable<'_>) -> Vec<EventName> {
    let mut known: BTreeMap<String, EventName> = BTreeMap::new();
    let mut names = Vec::new();
    for row in 0..source.table.rows() {
        names.push(match source.text(row, StepField::Kind) {
            Some(text) => *known.entry(text).or_insert_with_key(|text| EventName::of(text)),
            None => EventName::default(),
        });
    }
    mark_generic_pairs_as_calls(source, &mut names);
    names
}

/// Takes generic names such as `request` and `response` for model calls. This requires that no name states a model
/// call, and that some generic end has output tokens.
fn mark_generic_pairs_as_calls(source: &MappedTable<'_>, names: &mut [EventName]) {
    let has_named_call = names.iter().any(|name| name.kind == Some(RowKind::Call));
    let mut generic_ends = (0..names.len()).filter(|&row| names[row].is_generic && names[row].marks_end);
    let has_reply = generic_ends.any(|row| is_filled(source.cell(row, StepField::OutputTokens)));
    if !has_named_call && has_reply && EventName::has_generic_pair(names) {
        for name in names.iter_mut().filter(|name| name.is_generic && name.kind.is_none()) {
            name.kind = Some(RowKind::Call);
            name.is_container = false;
        }
    }
}

/// Removes and returns the start that belongs to the row `end`. It is the latest open start with the same agent and
/// tool, since an earlier one may never have ended, or else the latest of all.
fn take_matching_start(source: &MappedTable<'_>, open_starts: &mut Vec<usize>, end: usize) -> Option<usize> {
    let latest = open_starts.len().checked_sub(1)?;
    let mut searched = (0..=latest).rev().take(MAX_SEARCHED_STARTS);
    let position = searched.find(|&position| have_same_actor(source, open_starts[position], end)).unwrap_or(latest);
    Some(open_starts.remove(position))
}

/// Returns true if two rows have the same agent and the same tool.
fn have_same_actor(source: &MappedTable<'_>, one: usize, other: usize) -> bool {
    [StepField::Agent, StepField::Tool].iter().all(|field| source.cell(one, *field) == source.cell(other, *field))
}

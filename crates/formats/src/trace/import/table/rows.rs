//! Conversion of the rows of a table into steps, with a trace for each run.
//!
//! The rows are first given a start and an end, and grouped by the id of their run. The log of an application needs
//! more cleaning than other tables: it also has rows that are not calls, and its time stamps may mark starts or ends.

use std::collections::BTreeMap;
use std::ops::Range;

use compact_str::CompactString;

use super::cells::{Clock, MappedTable, is_filled, whole_count};
use super::event_name::RowKind;
use super::events::{self, Event};
use super::guesses::{is_reusable, is_session};
use super::lone_stamps::{self, StampMeaning};
use super::map::{MappedColumn, StepField};
use super::pools::RunRows;
use super::requests::{self, CutGroup, TimedRow};
use super::{clock_changes, contradictions, outcomes, pools, repeated, statuses, suspects, untimed, wrappers};
use crate::engine::Time;
use crate::engine::cycles::parent_cycles;
use crate::problem::{Note, plural};
use crate::table::ImportContext;
use crate::team::AgentId;
use crate::trace::Builder;
use crate::trace::import::spans::cached::SLOWEST_CACHE;
use crate::trace::import::times::{self, WrittenRequest};
use crate::trace::import::{naming, repeats, session};
use crate::trace::ledger::{Removal, Stamps};
use crate::trace::model::{Operation, Outcome, Quality, Trace, TraceStep, Usage};
use crate::trace::pool::names_refusal;
use crate::trace::rejection::Rejection;
use crate::trace::run_start::store_table_starts;
use crate::trace::stated::THINKING_NOTE;

/// The advice in the error about a repeated id.
const UNIQUE_IDS: &str = "unique ids, or --columns unique=KEY to drop repeated rows";

/// A run under construction.
struct TableRun {
    builder: Builder,
    /// The row of each step, by its id.
    ids: BTreeMap<CompactString, usize>,
    /// True if a row has no round.
    lacks_rounds: bool,
}

/// The steps of a table, grouped by their run id.
struct StepsByRun {
    /// The run id of each group, or `None` for the group of rows without an id.
    ids: Vec<Option<String>>,
    groups: Vec<Vec<TimedRow>>,
    stamps: StampMeaning,
}

/// The steps that become one trace.
#[derive(Clone)]
struct TableRequest {
    name: String,
    rows: Vec<TimedRow>,
    stamps: Option<Stamps>,
    /// True if nothing ties the steps together, and the time between them is mostly pauses.
    is_ungrouped: bool,
}

/// How the times of a table were read.
pub(super) struct SettledTimes {
    pub(super) clock: Clock,
    /// True if the column of starts is read as the end of each step that has a duration.
    pub(super) are_ends: bool,
    /// True if, besides, no step has a separate row for its start.
    pub(super) has_only_ends: bool,
    /// Where each run is in the table.
    pub(super) runs: Vec<RunRows>,
    /// The rows of the model calls.
    pub(super) call_rows: Vec<usize>,
}

/// Returns the traces of a table, one per run, in order of their first rows.
pub(super) fn read(source: &MappedTable<'_>, context: &mut ImportContext) -> (Vec<Trace>, SettledTimes) {
    let clock = source.clock(context);
    let file = source.file;
    let earlier_problems = context.problems.list().len();
    source.check_durations(&clock, context);

    let mut steps = if source.is_application {
        source.application_steps(&clock, context)
    } else {
        let events = (0..source.table.rows()).map(|row| Event::from_row(source, row)).collect();
        let mut steps = source.group_by_run(events, &clock, context);
        contradictions::check(source, &mut steps.groups);
        steps.stamps = lone_stamps::settle(source, &mut steps.groups, context);
        untimed::estimate(source, &mut steps.groups, context);
        steps
    };
    let calls = steps.groups.iter().flatten().filter(|row| row.event.kind == RowKind::Call);
    let call_rows = calls.map(|call| call.event.row).collect();
    let StampMeaning { are_ends, has_only_ends, doubt, question } = std::mem::take(&mut steps.stamps);
    let mut requests = source.split_runs(steps, context);
    if let Some(question) = question
        && !source.is_steady_pool(&requests, has_only_ends, &clock)
    {
        source.ask(question);
    }
    if source.is_application && source.has_timed_stamps(&requests) {
        source.repair_times(&mut requests, has_only_ends, &clock, context);
    }
    if doubt > Time::ZERO {
        for request in &mut requests {
            request.stamps.get_or_insert_default().side_doubt = doubt;
        }
    }
    let (mut traces, runs) = source.build_traces(requests, has_only_ends, &clock, context);
    if source.is_application && !clock.since_1970 {
        let starts: Vec<Time> = runs.iter().map(|run| run.start).collect();
        store_table_starts(&mut traces, &starts);
    }

    if traces.is_empty() && context.problems.is_empty() {
        context.bad(file, 0, "", "no row is a model call with a duration", "one row per call");
    }
    if source.is_application {
        repeats::warn_of_pairs(file, &traces, context);
    }

    // The times of all rows were checked before the other cells, so the problems are out of order.
    context.problems.order_by_line(earlier_problems);
    (traces, SettledTimes { clock, are_ends, has_only_ends, runs, call_rows })
}

impl MappedTable<'_> {
    /// Finds the steps in the log of an application, settles their times, and reports the rows that are left out.
    fn application_steps(&self, clock: &Clock, context: &mut ImportContext) -> StepsByRun {
        let mut events = events::find_steps(self);
        let unfinished_calls = self.removed.borrow().count(Removal::Unfinished);
        self.drop_announcements(&mut events, context);
        let mut steps = self.group_by_run(events, clock, context);
        let has_warned_of_repeats = repeated::merge(self, &mut steps.groups, context);
        self.drop_cached(&mut steps.groups, context);

        self.check_totals(&steps.groups, context);
        clock_changes::undo(self, &mut steps.groups, context);
        contradictions::check(self, &mut steps.groups);
        steps.stamps = self.settle_times(&mut steps.groups, context);

        let calls = suspects::answered_calls(self, &steps.groups);
        suspects::warn_of_fast_replies(self, &calls, context);
        suspects::warn_of_slow_replies(self, &calls, context);
        if !has_warned_of_repeats {
            suspects::warn_of_look_alikes(self, &calls, context);
        }
        self.note_embeddings(&steps.groups, context);
        self.report_omissions(&steps.groups, unfinished_calls, context);
        steps
    }

    /// Cuts each run into its requests. If a run id covers several, they are named `ID`, `ID 2` and so on.
    fn split_runs(&self, steps: StepsByRun, context: &mut ImportContext) -> Vec<TableRequest> {
        let mut requests = Vec::new();
        for (id, rows) in steps.ids.into_iter().zip(steps.groups) {
            let parts = self.split_run(id.is_some(), &rows, context);
            let is_ungrouped = id.is_none() && self.is_ungrouped(&rows);
            let name = id.unwrap_or_else(|| naming::stem(self.file));
            if parts.len() <= 1 {
                requests.push(TableRequest { name, rows, stamps: None, is_ungrouped });
                continue;
            }
            for (number, part) in (1..).zip(parts) {
                let name = if number == 1 { name.clone() } else { format!("{name} {number}") };
                requests.push(TableRequest { name, rows: rows[part].to_vec(), stamps: None, is_ungrouped });
            }
        }
        requests
    }

    /// Returns true if steps without a run id have no parents either, and are mostly pauses.
    fn is_ungrouped(&self, rows: &[TimedRow]) -> bool {
        let has_parents = rows.iter().any(|row| !self.cell(row.event.row, StepField::Parent).is_nothing());
        let has_durations = rows.iter().any(|row| row.start < row.end);
        self.is_application && !has_parents && has_durations && requests::cut_at_pauses(rows).is_mostly_idle
    }

    /// Returns true if the steps have time stamps, and some have a duration.
    fn has_timed_stamps(&self, requests: &[TableRequest]) -> bool {
        !self.lacks_stamps() && requests.iter().flat_map(|request| &request.rows).any(|row| row.end > row.start)
    }

    fn is_steady_pool(&self, requests: &[TableRequest], has_only_ends: bool, clock: &Clock) -> bool {
        // The rows that this trial removes are removed again when the traces are built.
        let removed = self.removed.take();
        let (traces, runs) = self.build_traces(requests.to_vec(), has_only_ends, clock, &mut ImportContext::default());
        self.removed.replace(removed);
        pools::is_steady_pool(self, &runs, has_only_ends, &traces)
    }

    fn repair_times(
        &self,
        requests: &mut [TableRequest],
        has_only_ends: bool,
        clock: &Clock,
        context: &mut ImportContext,
    ) {
        let mut written = Vec::with_capacity(requests.len());
        for request in requests.iter() {
            let steps = request.rows.iter().map(|row| self.written_step(row)).collect();
            written.push(WrittenRequest { steps, is_nested: false });
        }
        let has_opening_rows = requests.iter().flat_map(|request| &request.rows).any(|row| row.event.opening.is_some());
        let has_both_columns = self.has(StepField::Start) && self.has(StepField::End);
        let has_both_stamps = has_both_columns || (has_opening_rows && !self.has_ends());
        let results = times::repair(&mut written, has_both_stamps);
        if let Some(warning) = times::delay_warning(self.file, &results) {
            // Workers that pause between their tasks look like fewer workers with late stamps.
            if self.is_steady_pool(requests, has_only_ends, clock) {
                return;
            }
            context.tell(warning);
        }

        for ((request, written), stamps) in requests.iter_mut().zip(written).zip(results) {
            request.stamps = stamps;
            for (row, step) in request.rows.iter_mut().zip(written.steps) {
                row.start = step.start;
                row.end = step.end;
            }
        }
    }

    /// Builds a trace for each request. `is_stamped_at_end` is true if no step has a recorded start.
    fn build_traces(
        &self,
        requests: Vec<TableRequest>,
        is_stamped_at_end: bool,
        clock: &Clock,
        context: &mut ImportContext,
    ) -> (Vec<Trace>, Vec<RunRows>) {
        let mut built = (Vec::new(), Vec::new());
        let has_conflicts = (0..self.table.rows()).any(|row| self.is_conflict(row));
        for request in requests {
            let mut run = self.begin_run(&request.name);
            if is_stamped_at_end {
                run.builder.quality("start_us", Quality::Inferred);
            }
            if request.is_ungrouped {
                run.builder.header().set_ungrouped();
            }
            if let Some(stamps) = request.stamps {
                run.builder.header().set_stamps(stamps);
                if stamps.moved_calls > 0 && !is_stamped_at_end {
                    run.builder.quality("start_us", Quality::Estimated);
                }
            }
            for row in request.rows {
                let next_step = run.builder.steps().len();
                self.add_step(row, clock, &mut run, context);
                if has_conflicts && let Some(step) = run.builder.steps().get_mut(next_step) {
                    self.mark_outcome(row.event.row, step);
                }
            }
            built.extend(self.finish(run, clock, context));
        }
        built
    }

    pub(super) fn is_success(&self, row: usize) -> bool {
        self.error(row).is_none() && !self.is_conflict(row)
    }

    fn is_conflict(&self, row: usize) -> bool {
        let cells = [StepField::Status, StepField::Error].map(|field| self.cell(row, field));
        let is_flagged = outcomes::flags_conflict(self.column(StepField::Status), cells[0]);
        is_flagged || cells.into_iter().any(statuses::is_conflict)
    }

    /// Marks a step of a table with conflicts. Its row decides which of two attempts that end together came first.
    fn mark_outcome(&self, row: usize, step: &mut TraceStep) {
        step.more_mut().extra.set("x.order", row + 1);
        if self.is_conflict(row) {
            step.set_rejection(Rejection::Conflict);
        } else if step.more().error.is_some() {
            step.set_rejection(Rejection::Failure);
        }
    }

    /// Gives each event its times, and groups the events by run.
    fn group_by_run(&self, events: Vec<Event>, clock: &Clock, context: &mut ImportContext) -> StepsByRun {
        let mut ids = Vec::<Option<String>>::new();
        let mut groups = Vec::<Vec<TimedRow>>::new();
        let mut index_of: BTreeMap<Option<String>, usize> = BTreeMap::new();

        for event in events {
            let Some(row) = self.timed_row(event, clock, context) else {
                self.remove_row(event.row, Removal::Damaged);
                continue;
            };
            let id = self.event_text(row.event, StepField::Run).map(|id| naming::name(&id));
            let index = *index_of.entry(id).or_insert_with_key(|id| {
                ids.push(id.clone());
                groups.push(Vec::new());
                groups.len() - 1
            });
            groups[index].push(row);
        }
        StepsByRun { ids, groups, stamps: StampMeaning::default() }
    }

    /// Reports the rows of an application's log that did not become steps, and missing durations.
    fn report_omissions(&self, groups: &[Vec<TimedRow>], unfinished_calls: usize, context: &mut ImportContext) {
        let file = self.file;
        let other_events = self.removed.borrow().count(Removal::NotACall);
        if other_events > 0 && context.problems.is_empty() {
            let rows = plural(other_events, "row");
            context.remark("other-events", format!("{file}: left out {rows} of other events than calls and tools"));
        }

        if groups.iter().flatten().all(|row| row.start == row.end) {
            context.remark(
                "no-durations",
                format!(
                    "{file}: no call has a duration, so tokens and costs are known, but latency and concurrency are not"
                ),
            );
        }
        if unfinished_calls > 0 {
            let rows = plural(unfinished_calls, "row");
            context.warn(
                "calls-without-duration",
                format!(
                    "{file}: left out {rows} of calls without a duration or a reply, so calls and costs may be too low"
                ),
            );
        }
    }

    /// Splits the steps that share a run id into requests, if the id does not identify a single request. An empty list
    /// stands for one request.
    fn split_run(&self, has_id: bool, rows: &[TimedRow], context: &mut ImportContext) -> Vec<Range<usize>> {
        if !self.is_application {
            return Vec::new();
        }
        // Without an id, or with only a guessed session id, the requests are found by the pauses between them.
        let Some(id_column) = self.map.get(&StepField::Run) else { return self.cut_into_requests(rows, context) };
        if !has_id || (!id_column.is_explicit && is_session(id_column)) {
            return self.cut_into_requests(rows, context);
        }

        let parts = requests::cut_at_pauses(rows).parts;
        if parts.len() <= 1 {
            return parts;
        }
        if !id_column.is_explicit && is_reusable(id_column) {
            let file = self.file;
            let name = &id_column.name;
            let text = format!(
                "{file}: a {name} that returns after ten minutes is read as a new request; to keep it as one, use --columns run={name}"
            );
            context.tell(Note::new("request-split", text).with_key("--columns"));
            return parts;
        }
        // Without durations, the pauses have no effect on any figure.
        let has_durations = rows.iter().any(|row| row.end > row.start);
        if self.is_application && has_durations {
            self.split_reused_id(id_column, rows, parts, context)
        } else {
            Vec::new()
        }
    }

    /// Starts a new request where the first role of a run returns after a long pause, and warns of any long pause.
    /// `parts` are the steps between such pauses.
    fn split_reused_id(
        &self,
        id_column: &MappedColumn,
        rows: &[TimedRow],
        parts: Vec<Range<usize>>,
        context: &mut ImportContext,
    ) -> Vec<Range<usize>> {
        let file = self.file;
        let name = &id_column.name;
        let part_count = parts.len();
        // The user has mapped a column that would have been cut at its pauses, in order to keep its runs whole.
        let stays_whole = is_session(id_column) || is_reusable(id_column);
        let role = |row: &TimedRow| self.event_text(row.event, StepField::Agent);
        let requests = if stays_whole { Vec::new() } else { requests::join_continuations(rows, parts, role) };

        if requests.len() > 1 {
            let text =
                format!("{file}: a {name} starts again after ten idle minutes; each time counts as a new request");
            context.warn("reused-run-id", text);
        }
        if requests.len() < part_count {
            let text = format!(
                "{file}: a request pauses for over ten minutes, which counts as its own time; if it does not wait that \
                 long, give each part a {name} of its own, or if the clock was changed, log times in UTC"
            );
            context.warn("long-pause", text);
        }
        requests
    }

    /// Returns a step with its times, or `None` after a reported error.
    fn timed_row(&self, event: Event, clock: &Clock, context: &mut ImportContext) -> Option<TimedRow> {
        let (start, end) = match event.opening {
            Some(opening) => self.times_of_two_rows(opening, event.row, clock, context)?,
            None => self.times(event.row, clock, context)?,
        };

        let has = |field| !self.cell(event.row, field).is_nothing();
        let is_single_row = event.opening.is_none();
        let has_duration = start < end || (has(StepField::Duration) && !self.has_unknown_duration(event.row));
        let lacks_duration = !has_duration && (!has(StepField::Start) || !has(StepField::End));
        let is_call_in_timed_log = event.kind == RowKind::Call && self.has_ends() && self.estimates_durations();
        // A call that failed without tokens has nothing from which to estimate a time, and takes none.
        let needs_estimate = lacks_duration && !self.is_bare_failure(event.row);
        Some(TimedRow {
            event,
            start,
            end,
            is_stamped_at_end: is_single_row && has(StepField::End) && !has(StepField::Start),
            is_untimed: is_single_row && needs_estimate && is_call_in_timed_log,
            first_frame: None,
        })
    }

    /// Returns the start and the end of a step that has an opening and a closing row, or `None` after a reported error.
    fn times_of_two_rows(
        &self,
        opening: usize,
        closing: usize,
        clock: &Clock,
        context: &mut ImportContext,
    ) -> Option<(Time, Time)> {
        // In a log of events, the only column of stamps times the opening rows too, even if it is mapped to the end.
        let is_stamped_at_end = !self.has(StepField::Start);
        let stamp = if is_stamped_at_end { StepField::End } else { StepField::Start };
        let timing: &[StepField] =
            if is_stamped_at_end { &[StepField::Duration] } else { &[StepField::End, StepField::Duration] };
        let opened_at = self.read_time(opening, stamp, clock, context).ok().flatten();
        let closed_at = self.read_time(closing, stamp, clock, context).ok().flatten();

        if self.has_any_filled(opening, timing) && !self.has_any_filled(closing, timing) {
            let (start, end) = self.times(opening, clock, context)?;
            let opened_at = opened_at.unwrap_or(start);
            return Some((opened_at, opened_at + (end - start)));
        }
        let (Some(opened_at), Some(closed_at)) = (opened_at, closed_at) else {
            // Without both stamps, the closing row must give the times by itself.
            return self.times(closing, clock, context);
        };

        let has_only_stamps = timing.iter().all(|field| self.cell(closing, *field).is_nothing());
        if has_only_stamps && opened_at <= closed_at {
            // The step lasts from one stamp to the other.
            return Some((opened_at, closed_at));
        }

        let (start, end) = self.times(closing, clock, context)?;
        let is_closed_later = opened_at < closed_at;
        // A logger may write both rows after the call.
        let is_written_at_once = opened_at == closed_at && end - start <= closed_at;
        if (is_closed_later || is_written_at_once) && !self.has(StepField::End) {
            // The closing row has a duration, and its stamp is the end of the step.
            return Some((closed_at - (end - start), closed_at));
        }
        Some((start, end))
    }

    /// Returns true if a row has a value other than zero in any of some fields.
    fn has_any_filled(&self, row: usize, fields: &[StepField]) -> bool {
        fields.iter().any(|field| is_filled(self.cell(row, *field)))
    }

    /// Returns the count in a cell, or zero if it has none.
    fn tokens_or_zero(&self, row: usize, field: StepField) -> u32 {
        whole_count(self.cell(row, field)).unwrap_or(0)
    }

    /// Returns the total tokens of a row, or the sum of input and output if that is larger.
    fn total_tokens(&self, row: usize) -> u64 {
        let [input, output, total] = [StepField::InputTokens, StepField::OutputTokens, StepField::TotalTokens]
            .map(|field| u64::from(self.tokens_or_zero(row, field)));
        total.max(input + output)
    }

    /// Removes the rows that only name a model.
    fn drop_announcements(&self, events: &mut Vec<Event>, context: &mut ImportContext) {
        let removed = events::remove_announcements(self, events);
        if removed > 0 {
            let rows = plural(removed, "row");
            let message = format!(
                "{}: left out {rows} with a model but no tokens; if such a row starts a call, --columns \
                 first:KEY=VALUE gives the call its duration",
                self.file
            );
            context.tell(Note::warning("rows-without-tokens", message).with_key("--columns"));
        }
    }

    /// Removes the calls that a cache of the client answered.
    fn drop_cached(&self, groups: &mut [Vec<TimedRow>], context: &mut ImportContext) {
        if !self.has(StepField::CacheHit) || !self.has_ends() {
            return;
        }

        // A marked call that is not far quicker than the others only hit a cache of the server.
        let calls = groups.iter().flatten().filter(|row| row.event.kind == RowKind::Call);
        let mut others: Vec<Time> =
            calls.filter(|row| !self.has_cache_mark(row)).map(|row| row.end - row.start).collect();
        others.sort_unstable();
        let quarter = others.get(others.len() / 2).map(|typical| Time::from_us(typical.as_us() / 4));
        let limit = quarter.map_or(SLOWEST_CACHE, |quarter| quarter.min(SLOWEST_CACHE));
        let is_cached = |row: &TimedRow| self.has_cache_mark(row) && row.end - row.start <= limit;

        let cached: usize = groups.iter_mut().map(|rows| self.remove_rows(rows, Removal::CacheHit, is_cached)).sum();
        if cached > 0 {
            let calls = plural(cached, "call");
            let name = self.column(StepField::CacheHit);
            context.remark(
                "cached-replies",
                format!("{}: left out {calls} that the client's cache answered, according to {name}", self.file),
            );
        }
    }

    fn has_cache_mark(&self, row: &TimedRow) -> bool {
        let mark = self.text(row.event.row, StepField::CacheHit);
        let is_marked = mark.is_some_and(|mark| mark == "1" || mark.eq_ignore_ascii_case("true"));
        is_marked && row.event.kind == RowKind::Call
    }

    /// Warns of calls whose tokens are only in the column of totals.
    fn check_totals(&self, groups: &[Vec<TimedRow>], context: &mut ImportContext) {
        let fields = [StepField::TotalTokens, StepField::InputTokens, StepField::OutputTokens];
        if !fields.iter().all(|field| self.has(*field)) {
            return;
        }

        let model_calls = groups.iter().flatten().filter(|row| row.event.kind == RowKind::Call);
        let counts = model_calls.map(|row| fields.map(|field| self.tokens_or_zero(row.event.row, field)));
        let calls = counts.filter(|&[total, input, output]| total > 0 && input == 0 && output == 0).count();
        if calls > 0 {
            let [total, input, output] = fields.map(|field| self.column(field));
            context.warn(
                "tokens-only-in-total",
                format!(
                    "{}: {total} counts tokens for {} with none in {input} and {output}, so tokens and costs are \
                 too low",
                    self.file,
                    plural(calls, "call")
                ),
            );
        }
    }

    /// Notes that embeddings are not among the calls.
    fn note_embeddings(&self, groups: &[Vec<TimedRow>], context: &mut ImportContext) {
        let embeddings = groups.iter().flatten().filter(|row| row.event.kind == RowKind::Embedding).count();
        if embeddings > 0 {
            let rows = plural(embeddings, "row");
            context.remark(
                "embeddings",
                format!("{}: embeddings ({rows}) count as tools and not as model calls", self.file),
            );
        }
    }

    /// Gives the steps their final times and order, and removes the rows that only enclose other steps.
    fn settle_times(&self, groups: &mut [Vec<TimedRow>], context: &mut ImportContext) -> StampMeaning {
        if self.lacks_stamps() {
            untimed::estimate(self, groups, context);
            if groups.iter().any(|rows| rows.len() > 1) {
                self.assume_sequential_steps(groups, context);
            }
        }

        let are_rounded = self.are_stamps_rounded(groups);
        let meaning = lone_stamps::settle(self, groups, context);

        if !self.lacks_stamps() {
            untimed::estimate(self, groups, context);
        }
        for rows in groups {
            requests::drop_wrappers(self, rows, are_rounded, |row| self.total_tokens(row.event.row));
            wrappers::remove(self, rows);
        }
        meaning
    }

    /// Puts the steps of each run one after another, and warns of that assumption.
    fn assume_sequential_steps(&self, groups: &mut [Vec<TimedRow>], context: &mut ImportContext) {
        for rows in groups {
            requests::chain(rows);
        }
        let text = format!(
            "{}: no column has the time of each call, so the steps of a request are assumed to run one after \
             another; if one has, use --columns start=NAME",
            self.file
        );
        context.tell(Note::warning("order-assumed", text).with_key("--columns"));
    }

    /// Returns true if each step has a single time stamp, which was rounded to whole seconds.
    fn are_stamps_rounded(&self, groups: &[Vec<TimedRow>]) -> bool {
        if lone_stamps::column(self).is_some() {
            return requests::have_rounded_starts(groups);
        }
        let is_mapped_end =
            !self.has(StepField::Start) && self.map.get(&StepField::End).is_some_and(|column| column.is_explicit);
        is_mapped_end && requests::have_rounded_ends(groups)
    }

    /// Cuts the steps of a session, or of a log without ids, into requests.
    fn cut_into_requests(&self, rows: &[TimedRow], context: &mut ImportContext) -> Vec<Range<usize>> {
        let CutGroup { parts, is_mostly_idle } = requests::cut_at_pauses(rows);
        let lacks_id = rows.first().is_some_and(|row| self.event_text(row.event, StepField::Run).is_none());
        let cause = if self.has(StepField::Run) && lacks_id {
            format!("{} is empty in {}", self.column(StepField::Run), plural(rows.len(), "row"))
        } else {
            "no column has the id of a request".to_owned()
        };

        let rule = format!("{}: {cause}, so a request lasts until a pause of ten minutes", self.file);
        let stamp = self.stamp_column();
        let advice = format!("use --columns run=NAME, or run={stamp} if each call is a request");

        if is_mostly_idle && rows.iter().any(|row| row.start < row.end) {
            context.tell(
                Note::warning("one-request-assumed", format!("{rule}, and is mostly pauses; {advice}"))
                    .with_key("--columns"),
            );
        } else if parts.len() > 1 {
            context.tell(Note::new("one-request-assumed", format!("{rule}; {advice}")).with_key("--columns"));
        }
        parts
    }

    fn begin_run(&self, name: &str) -> TableRun {
        let producer = self.preset.map_or("unknown", |preset| preset.producer);
        let mut builder = Builder::new(name, self.preset.map_or("table", |preset| preset.name), producer);

        let has = |field| self.map.contains_key(&field);
        let start = if has(StepField::Start) { Quality::Recorded } else { Quality::Inferred };
        builder.quality("start_us", start);
        builder.quality("end_us", Quality::recorded_if(has(StepField::End) || has(StepField::Duration)));
        builder.quality("gen_ai.usage.input_tokens", Quality::recorded_if(has(StepField::InputTokens)));
        builder.quality("gen_ai.usage.output_tokens", Quality::recorded_if(has(StepField::OutputTokens)));
        builder.quality("gen_ai.agent.name", Quality::recorded_if(has(StepField::Agent)));
        for field in ["task.events", "files.write", "tests", "after"] {
            builder.quality(field, Quality::Absent);
        }

        // Rounds are recorded as a barrier, at which all agents wait for the end of the round.
        builder.header().barrier = has(StepField::Round);
        TableRun { builder, ids: BTreeMap::new(), lacks_rounds: false }
    }

    /// Adds the step of a row to a run.
    fn add_step(
        &self,
        TimedRow { event, start, end, is_untimed, first_frame, .. }: TimedRow,
        clock: &Clock,
        run: &mut TableRun,
        context: &mut ImportContext,
    ) {
        let row = event.row;
        let Some(round) = self.read_round(row, run, context) else { return self.remove_row(row, Removal::Damaged) };
        let Some(id) = self.claim_step_id(row, run, context) else { return self.remove_row(row, Removal::Damaged) };

        let builder = &mut run.builder;
        let agent = self.register_agent(event, builder);

        let mut usage = self.usage(row, context);
        if let Some(frame) = first_frame {
            usage = largest_counts(usage, self.usage(frame, context));
        }
        // Streaming clients write zeros if the provider sends no usage. A reply from a cache is quicker.
        let took_time = !is_untimed && end - start >= SLOWEST_CACHE;
        let has_zeros = usage.input == Some(0) && usage.output == Some(0) && self.total_tokens(row) == 0;
        if has_zeros && took_time && event.kind == RowKind::Call && self.is_application && self.error(row).is_none() {
            usage = Usage::default();
        }
        let mut step = TraceStep { id, agent, start, end, usage, ..TraceStep::default() };
        if is_untimed {
            step.set_untimed();
            builder.quality("end_us", Quality::Estimated);
        }
        let model = self.event_text(event, StepField::Model).or_else(|| self.text(first_frame?, StepField::Model));
        let model = model.map(|model| naming::model(&model));
        step.model = model.as_deref().map(|model| builder.name(model));
        step.task = self.text(row, StepField::Task).map(|task| builder.task(&naming::id(&task)));
        step.round = round;

        let model = model.as_deref().unwrap_or_default();
        match event.kind {
            RowKind::Call => self.describe_call(event, model, &mut step, context),
            RowKind::Embedding => self.describe_embedding(row, model, &mut step, builder),
            RowKind::Tool | RowKind::Timed => {
                let name_fields = [StepField::Tool, StepField::Agent, StepField::Kind];
                let name = name_fields.into_iter().find_map(|field| self.event_text(event, field));
                make_tool_step(&mut step, name.as_deref().unwrap_or("tool"), builder);
            }
        }

        self.add_parent_and_error(row, &mut step, builder);
        if let Some(first_chunk) = self.first_chunk(row, clock, start, context)
            && first_chunk <= end - start
        {
            step.more_mut().first_chunk = Some(first_chunk);
        }

        // A call that failed without output becomes a failed attempt, which need not have tokens.
        let is_failed_attempt = session::lose_unanswered(builder, &mut step);
        let should_have_tokens = !is_failed_attempt && (step.is_call() || !self.is_application);
        if should_have_tokens {
            mark_absent_tokens(usage, builder);
        }
        builder.push(step);
    }

    /// Returns the round of a row, or zero if it has none. Returns `None` after reporting an invalid round.
    fn read_round(&self, row: usize, run: &mut TableRun, context: &mut ImportContext) -> Option<u32> {
        let cell = self.cell(row, StepField::Round);
        if cell.is_nothing() {
            run.lacks_rounds = true;
            return Some(0);
        }
        let round = whole_count(cell);
        if round.is_none() {
            self.report_cell(row, StepField::Round, "not a round", "a whole number", context);
        }
        round
    }

    /// Returns the agent of a step, and adds it to the trace if it is new.
    fn register_agent(&self, event: Event, builder: &mut Builder) -> AgentId {
        let name = self.event_text(event, StepField::Agent).map(|name| naming::name(&name));
        let should_have_agent = event.kind == RowKind::Call || !self.is_application;
        if name.is_none() && should_have_agent {
            builder.quality("gen_ai.agent.name", Quality::Absent);
        }
        builder.agent(name.as_deref().unwrap_or(self.default_agent_name()))
    }

    fn add_parent_and_error(&self, row: usize, step: &mut TraceStep, builder: &mut Builder) {
        if let Some(parent) = self.text(row, StepField::Parent) {
            step.more_mut().parent = Some(naming::id(&parent).into());
        }
        if let Some(error) = self.error(row) {
            // The text of a message is not kept, but whether it reports a refusal is.
            let mut texts = [StepField::Error, StepField::Status].into_iter().filter_map(|field| self.text(row, field));
            let hides_refusal = !names_refusal(&error) && texts.any(|text| names_refusal(&text));
            step.more_mut().error = Some(builder.name(if hides_refusal { "rate_limit" } else { &error }));
        }
    }

    /// Returns the id of a row's step and registers it in the run. Returns `None` after reporting a repeated id.
    fn claim_step_id(&self, row: usize, run: &mut TableRun, context: &mut ImportContext) -> Option<CompactString> {
        let line = self.table.positions.get(row).copied().unwrap_or_default();
        let stated_id = self.text(row, StepField::Id).map(|id| naming::id(&id));
        // The events of one span share an id, and in an application the rows of one call are merged by now.
        let replaces_repeated_ids = self.has(StepField::Kind) || self.is_application;
        let usable_id = stated_id.filter(|id| !replaces_repeated_ids || !run.ids.contains_key(id.as_str()));
        let id: CompactString = usable_id.unwrap_or_else(|| format!("row-{line}")).into();

        if *run.ids.entry(id.clone()).or_insert(row) != row {
            self.report_cell(row, StepField::Id, "the id occurs twice", UNIQUE_IDS, context);
            context.problems.advise("--columns");
            return None;
        }
        Some(id)
    }

    /// Returns the name of the agent for rows that name none. The rows of a known public table are independent
    /// requests.
    fn default_agent_name(&self) -> &'static str {
        if self.preset.is_some() {
            "requests"
        } else if self.is_application {
            "llm"
        } else {
            "unknown"
        }
    }

    /// Adds the stated cost, further counts of tokens, the service tier and the provider to the step of a model call.
    fn describe_call(&self, event: Event, model: &str, step: &mut TraceStep, context: &mut ImportContext) {
        let stated = self.stated_usage(event.row);
        if stated.add_thinking(&mut step.usage, model) {
            context.remark("thinking-tokens", format!("{}: {THINKING_NOTE}", self.file));
        }
        stated.store_in_call(step);

        step.set_audio_tokens(
            self.tokens_or_zero(event.row, StepField::AudioInputTokens),
            self.tokens_or_zero(event.row, StepField::AudioOutputTokens),
        );
        let tier = self.event_text(event, StepField::Tier);
        self.usage_columns.read(self.table, event.row).store_in(step, tier.as_deref(), model);
        if let Some(provider) = self.event_text(event, StepField::Provider) {
            step.set_provider(&provider);
        }
    }

    /// Turns a step into a tool that embeds text. Its tokens and model are stored apart from those of model calls.
    fn describe_embedding(&self, row: usize, model: &str, step: &mut TraceStep, builder: &mut Builder) {
        make_tool_step(step, "embedding", builder);
        let tokens = step.usage.input.or(whole_count(self.cell(row, StepField::TotalTokens)));
        if let Some(tokens) = tokens
            && tokens > 0
        {
            step.add_embedding(model, tokens);
        }
        step.usage = Usage::default();
        step.model = None;
    }

    /// Completes the trace of a run. Returns `None` if the run has no steps.
    fn finish(&self, mut run: TableRun, clock: &Clock, context: &mut ImportContext) -> Option<(Trace, RunRows)> {
        let start = run.builder.steps().iter().map(|step| step.start).min()?;

        let has_class = run.builder.steps().iter().any(|step| step.class.is_some());
        run.builder.quality("class", if has_class { Quality::Inferred } else { Quality::Absent });
        self.remove_bad_parents(&mut run, context);
        self.normalize_rounds(&mut run, context);

        if self.is_application {
            run.builder.header().set_application();
            let ties_calls = [StepField::Run, StepField::Agent, StepField::Parent].iter().any(|field| self.has(*field));
            if !ties_calls && run.builder.steps().iter().filter(|step| step.is_call()).count() > 1 {
                run.builder.header().set_untied();
            }
            let last = run.builder.steps().iter().max_by_key(|step| step.end);
            if last.is_some_and(|step| step.operation != Operation::ExecuteTool && step.more().error.is_some()) {
                let reason = Some("the last call failed".to_owned());
                run.builder.header().outcome = Some(Outcome { success: Some(false), reason, ..Outcome::default() });
            }
        }

        let trace = run.builder.finish(clock.since_1970);
        let is_nameless = !self.map.contains_key(&StepField::Agent);
        if is_nameless && !crate::trace::check::overlapping_calls(&trace).is_empty() {
            let note = "calls overlap and no column has their agent; set it with --columns agent=NAME";
            context.tell(Note::new("unknown-agents", format!("{}: {note}", self.file)).with_key("--columns"));
        }
        let rows = trace.steps.iter().filter_map(|step| run.ids.get(&step.id).copied()).collect();
        Some((trace, RunRows { start, rows }))
    }

    /// Ensures that every step of a trace with rounds has one, counted from 1.
    fn normalize_rounds(&self, run: &mut TableRun, context: &mut ImportContext) {
        if !run.builder.header().barrier {
            return;
        }

        if run.lacks_rounds {
            run.builder.header().barrier = false;
            for step in run.builder.steps().iter_mut() {
                step.round = 0;
            }
            context.remark(
                "missing-rounds",
                format!("{}: some rows have no round, so the run is read without rounds", self.file),
            );
        } else if run.builder.steps().iter().any(|step| step.round == 0) {
            for step in run.builder.steps().iter_mut() {
                step.round = step.round.saturating_add(1);
            }
            context.remark("rounds-renumbered", format!("{}: rounds counted from 0 are renumbered from 1", self.file));
        }
    }

    /// Removes parents that are missing or form a cycle.
    fn remove_bad_parents(&self, run: &mut TableRun, context: &mut ImportContext) {
        if !self.map.contains_key(&StepField::Parent) {
            return;
        }

        let mut removed = 0;
        for step in run.builder.steps().iter_mut() {
            let is_parent_missing = step.more().parent.as_ref().is_some_and(|parent| !run.ids.contains_key(parent));
            if is_parent_missing {
                step.more_mut().parent = None;
                removed += 1;
            }
        }

        for index in steps_in_cycles(run.builder.steps()) {
            if let Some(step) = run.builder.steps().get_mut(index) {
                step.more_mut().parent = None;
                removed += 1;
            }
        }

        // In an application, a parent is often the request, which is not a step.
        if self.is_application && (self.has(StepField::Model) || self.has(StepField::Kind)) {
            return;
        }
        // Each removed parent counts as one problem.
        for _ in 0..removed {
            let path = self.column(StepField::Parent);
            context.bad(self.file, 0, path, "a parent is no row or leads back to itself", "ids of other rows");
        }
    }
}

fn largest_counts(one: Usage, other: Usage) -> Usage {
    Usage {
        input: one.input.max(other.input),
        output: one.output.max(other.output),
        cache_read: one.cache_read.max(other.cache_read),
        cache_write: one.cache_write.max(other.cache_write),
    }
}

/// Records in the trace which counts of tokens a step lacks.
fn mark_absent_tokens(usage: Usage, builder: &mut Builder) {
    if usage.input.is_none() {
        builder.quality("gen_ai.usage.input_tokens", Quality::Absent);
    }
    if usage.output.is_none() {
        builder.quality("gen_ai.usage.output_tokens", Quality::Absent);
    }
}

fn make_tool_step(step: &mut TraceStep, tool: &str, builder: &mut Builder) {
    step.operation = Operation::ExecuteTool;
    step.more_mut().tool = Some(builder.name(&naming::name(tool)));
}

/// Returns one step of each cycle of parents.
fn steps_in_cycles(steps: &[TraceStep]) -> Vec<usize> {
    let index_of: BTreeMap<&str, usize> = steps.iter().enumerate().map(|(index, step)| (&*step.id, index)).collect();
    let parent = |index: usize| steps.get(index)?.more().parent.as_deref().and_then(|id| index_of.get(id).copied());
    parent_cycles(steps.len(), parent).iter().map(|cycle| cycle[0]).collect()
}

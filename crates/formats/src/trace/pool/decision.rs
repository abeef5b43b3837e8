//! Decides whether a table of calls is a pool: values give the items, and times give the slots. Times cannot show that
//! the items are independent, so any sign against that leaves the pool as the second answer.

use super::barriers::{self, TaskKind, largest_stage};
use super::forms::{self, FormFit};
use super::labels::{LabelColumn, LabelUse};
use super::prompts;
use super::slots::{SLOT_SLACK, Slots, TaskSpan, median_duration};
use super::stored::{PoolDoubt, PoolForm, PoolShape, StampSide};
use super::tasks::{FEWEST_TASKS, LabelledCalls, PoolCall, PoolTask, spans_of};
use crate::engine::Time;
use crate::trace::model::Usage;

const SECOND: Time = Time::from_us(1_000_000);
/// The slack is at most a typical call divided by this number, or very short calls would never seem to overlap.
const SLACK_DIVISOR: u64 = 4;

/// The calls of a table on one clock. `PoolCall::step` is the index in each list.
pub(in crate::trace) struct CallTable {
    pub(in crate::trace) calls: Vec<PoolCall>,
    pub(in crate::trace) tokens: Vec<Usage>,
    pub(in crate::trace) columns: Vec<LabelColumn>,
    /// How the only time stamp of a call was read, if neither its name nor a mapping says what it marks.
    pub(in crate::trace) guessed_side: Option<StampSide>,
    /// True under `as=pool`.
    pub(in crate::trace) is_forced: bool,
}

pub(in crate::trace) struct Decision<'a> {
    /// `None` if each call is an item.
    pub(in crate::trace) items: Option<&'a LabelColumn>,
    pub(in crate::trace) workers: Option<&'a LabelColumn>,
    /// A column such as `round` whose groups ran one after another, but would run at once in this pool.
    pub(in crate::trace) possible_batches: Option<&'a LabelColumn>,
    pub(in crate::trace) corrected_side: Option<StampSide>,
    pub(in crate::trace) shape: PoolShape,
    pub(in crate::trace) doubt: Option<PoolDoubt>,
    fit: FormFit,
}

impl Decision<'_> {
    pub(in crate::trace) fn is_steady_pool(&self) -> bool {
        self.doubt.is_none() && self.fit.is_steady
    }

    /// Returns true if an item has several of the `calls`, but none has several that succeed.
    pub(in crate::trace) fn repeats_only_failures(&self, calls: &[PoolCall]) -> bool {
        let Some(items) = self.items else { return false };
        let mut done: Vec<usize> =
            calls.iter().filter(|call| !call.has_failed).map(|call| items.numbers[call.step]).collect();
        done.sort_unstable();
        items.value_count() + items.blanks < calls.len() && done.windows(2).all(|pair| pair[0] != pair[1])
    }
}

/// What the columns of a table stand for.
struct ColumnRoles<'a> {
    items: Option<&'a LabelColumn>,
    workers: Option<&'a LabelColumn>,
    roles: Option<&'a LabelColumn>,
    /// All columns whose values never overlap themselves.
    serial: Vec<&'a LabelColumn>,
}

impl CallTable {
    /// Returns `None` if the table fits no form of pool.
    pub(in crate::trace) fn decide(&self) -> Option<Decision<'_>> {
        let mut decisions = Vec::new();
        for corrected_side in [None].into_iter().chain(self.guessed_side.map(|side| Some(side.opposite()))) {
            let calls = self.calls_in_order(corrected_side);
            for slack in self.possible_slacks() {
                decisions.extend(self.read(&calls, slack).map(|decision| Decision { corrected_side, ..decision }));
            }
        }
        // If the stamps are misread, the calls of one slot overlap, and so need more slots.
        decisions.into_iter().min_by_key(|Decision { fit, .. }| (!fit.is_full, fit.slots, !fit.is_steady))
    }

    fn calls_in_order(&self, corrected_side: Option<StampSide>) -> Vec<PoolCall> {
        let mut calls = self.calls.clone();
        if let Some(side) = corrected_side {
            // The margin keeps a corrected start from falling before zero.
            let margin = calls.iter().map(|call| call.end - call.start).max().unwrap_or_default();
            for call in &mut calls {
                (call.start, call.end) = side.correct(margin + call.start, margin + call.end);
            }
        }
        calls.sort_by_key(|call| (call.start, call.end));
        calls
    }

    /// Returns the usual slack, and also a second if exact durations come with stamps in whole seconds.
    fn possible_slacks(&self) -> Vec<Time> {
        let spans: Vec<TaskSpan> = self.calls.iter().map(PoolCall::span).collect();
        let mut slacks = vec![usual_slack(&self.calls)];

        let has_whole_starts = spans.iter().all(|span| span.start.as_us().is_multiple_of(SECOND.as_us()));
        let has_whole_ends = spans.iter().all(|span| span.end.as_us().is_multiple_of(SECOND.as_us()));
        if has_whole_starts != has_whole_ends && typical_call(&self.calls) > SECOND + SECOND {
            slacks.push(SECOND);
        }
        slacks
    }

    fn column(&self, used_as: LabelUse) -> Option<&LabelColumn> {
        self.columns.iter().find(|column| column.used_as == used_as)
    }

    fn stated_items(&self) -> Option<&LabelColumn> {
        self.column(LabelUse::Task).filter(|column| column.is_stated)
    }

    fn read(&self, calls: &[PoolCall], slack: Time) -> Option<Decision<'_>> {
        let columns = self.assign_columns(calls, slack)?;
        let kinds: Vec<TaskKind<'_>> = (0..calls.len()).map(|call| columns.kind_of(call)).collect();
        let own_items: Vec<usize> = (0..calls.len()).collect();
        let items = columns.items.map_or(&own_items, |column| &column.numbers);
        let unnamed = LabelledCalls { calls, items, workers: None, slack };

        let mut workers = columns.workers;
        let mut best =
            forms::best_fit(LabelledCalls { workers: workers.map(|column| &column.numbers[..]), ..unnamed }, &kinds);
        // Many threads may share a few slots.
        let is_full = best.as_ref().is_some_and(|(fit, _)| fit.is_full);
        if !is_full
            && workers.is_some_and(|column| column.used_as == LabelUse::Other)
            && let Some(shared) = forms::best_fit(unnamed, &kinds).filter(|(fit, _)| fit.is_full)
        {
            workers = None;
            best = Some(shared);
        }
        if best.is_none() && self.is_forced {
            let named = LabelledCalls { workers: workers.map(|column| &column.numbers[..]), ..unnamed };
            let tasks = named.tasks(PoolForm::ItemQueue)?;
            best = Some((FormFit::queue(Vec::new(), &Slots::new(&spans_of(&tasks), slack), 0), tasks));
        }

        let (mut fit, tasks) = best?;
        if self.is_forced && has_chance_barriers(&fit, tasks.len()) {
            let kinds: Vec<TaskKind<'_>> = tasks.iter().map(|task| kinds[task.calls[0].step]).collect();
            fit.barriers = barriers::of_loop(&kinds);
        }
        let doubt = if self.is_forced { None } else { self.find_doubt(&columns, &fit, &tasks) };
        let mut possible_batches = None;
        for column in self.columns.iter().filter(|column| column.names_batches()) {
            let barriers = barriers_between(column, &tasks, slack);
            let are_known = fit.form.depends_on_size() || barriers.iter().all(|task| fit.barriers.contains(task));
            if column.used_as == LabelUse::Batch && !are_known {
                fit.add_barriers(barriers);
            } else if !are_known && doubt.is_none() && !self.is_forced && barriers.len() + 1 == column.value_count() {
                possible_batches = possible_batches.or((!is_same(columns.items, column)).then_some(column));
            }
        }
        let is_assumed = !self.is_forced && (fit.slots == 1 || fit.form == PoolForm::Batches || !fit.is_steady);
        let barriers = fit.barriers.clone();
        let shape = PoolShape { form: fit.form, slack_us: slack.as_us(), barriers, is_assumed, recorded: None };
        Some(Decision { items: columns.items, workers, possible_batches, corrected_side: None, shape, doubt, fit })
    }

    /// Returns `None` if the table has runs or stated tasks that cannot be items.
    fn assign_columns(&self, calls: &[PoolCall], slack: Time) -> Option<ColumnRoles<'_>> {
        let serial: Vec<&LabelColumn> = self
            .columns
            .iter()
            .filter(|column| column.used_as != LabelUse::Batch && column.is_serial(calls, slack))
            .collect();
        let spans: Vec<TaskSpan> = calls.iter().map(PoolCall::span).collect();
        let is_parallel = Slots::fewest(&spans, slack).count() > 1;
        let workers = serial.iter().copied().find(|column| is_parallel && self.may_name_workers(column));

        let mut candidates = serial.clone();
        candidates.retain(|column| {
            let is_known_id = matches!(column.used_as, LabelUse::Task | LabelUse::Run);
            !is_same(workers, column) && (column.value_count() >= FEWEST_TASKS || (self.is_forced && is_known_id))
        });
        // Of a document and its row in the log, the coarser id keeps the calls of an item together.
        let mut items = candidates.iter().copied().min_by_key(|column| {
            let groups = column.value_count() + column.blanks;
            (
                column.names_workers(),
                groups,
                column.names_calls(),
                column.names_requests(),
                column.names_counter(),
                column.used_as,
            )
        });

        // A provider's id of each call must not displace a column that names the items.
        let has_named_items = items.is_some_and(LabelColumn::names_items);
        let runs = self.column(LabelUse::Run).filter(|column| {
            let is_call_id = !column.is_stated && column.value_count() + column.blanks == calls.len();
            column.value_count() > 1 && !(is_call_id && has_named_items)
        });
        for required in runs.into_iter().chain(self.stated_items()) {
            if candidates.iter().any(|column| column.name == required.name) {
                items = Some(required);
            } else if !self.is_forced {
                return None;
            }
        }

        let roles = self.column(LabelUse::Agent).filter(|column| !is_same(items, column) && !is_same(workers, column));
        Some(ColumnRoles { items, workers, roles, serial })
    }

    fn may_name_workers(&self, column: &LabelColumn) -> bool {
        match column.used_as {
            _ if column.blanks > 0 => false,
            LabelUse::Task | LabelUse::Run | LabelUse::Batch => false,
            LabelUse::Agent => column.names_workers() || (column.is_stated && self.column(LabelUse::Task).is_some()),
            // A name such as `cache_key` or `shard` can also label single items.
            LabelUse::Other => column.names_workers() && 2 * column.value_count() < self.calls.len(),
        }
    }

    fn find_doubt(&self, columns: &ColumnRoles<'_>, fit: &FormFit, tasks: &[PoolTask]) -> Option<PoolDoubt> {
        if !fit.is_full {
            return Some(PoolDoubt::Arrivals);
        }

        let handovers = fit.handovers.iter().map(|&(before, after)| (&tasks[before], &tasks[after]));
        let tokens = handovers
            .filter(|(before, after)| before.station == after.station)
            .map(|(before, after)| (self.tokens[before.last_call().step], self.tokens[after.calls[0].step]));
        if prompts::follow_replies(tokens) {
            return Some(PoolDoubt::Prompts);
        }

        // The stations of a pipeline with one slot each do not overlap themselves either.
        let mut others =
            columns.serial.iter().filter(|column| fit.form != PoolForm::Pipeline || !is_same(columns.roles, column));
        let has_chains = others.any(|column| (fit.slots..FEWEST_TASKS).contains(&column.value_count()));
        if has_chains && fit.slots > 1 && columns.workers.is_none() {
            return Some(PoolDoubt::Chains);
        }

        let Some(items) = columns.items else { return Some(PoolDoubt::NoItems) };
        let are_runs = items.used_as == LabelUse::Run;
        if self.stated_items().is_some() {
            None
        } else if items.names_calls() || (fit.slots == 1 && items.names_counter()) {
            Some(PoolDoubt::NoItems)
        } else if items.names_requests() || (are_runs && (items.is_stated || columns.has_several_roles_in_any(tasks))) {
            Some(PoolDoubt::Requests)
        } else {
            None
        }
    }
}

/// Returns true if the barriers of a queue may only be idle times, or come from a few overlaps in a loop. They then must
/// not override the user's statement that the tasks are independent.
fn has_chance_barriers(fit: &FormFit, task_count: usize) -> bool {
    let is_fragmented = !fit.is_full && 2 * largest_stage(&fit.barriers, task_count).len() < task_count;
    fit.form == PoolForm::ItemQueue && !fit.barriers.is_empty() && (fit.slots == 1 || is_fragmented)
}

/// Returns the tasks that have another label than the task before, and start after all earlier tasks have ended.
fn barriers_between(column: &LabelColumn, tasks: &[PoolTask], slack: Time) -> Vec<usize> {
    let mut barriers = Vec::new();
    let mut busy_until = Time::ZERO;
    for (index, pair) in tasks.windows(2).enumerate() {
        busy_until = busy_until.max(pair[0].span().end);
        let [label, next_label] = [&pair[0], &pair[1]].map(|task| column.label(task.calls[0].step));
        if label != next_label && busy_until <= pair[1].span().start + slack {
            barriers.push(index + 1);
        }
    }
    barriers
}

fn typical_call(calls: &[PoolCall]) -> Time {
    let answers: Vec<TaskSpan> = calls.iter().filter(|call| !call.has_failed).map(PoolCall::span).collect();
    median_duration(&answers)
}

/// Returns the longest overlap within a slot that is put down to the way in which times are logged.
pub(super) fn usual_slack(calls: &[PoolCall]) -> Time {
    SLOT_SLACK.min(Time::from_us(typical_call(calls).as_us() / SLACK_DIVISOR))
}

fn is_same(one: Option<&LabelColumn>, other: &LabelColumn) -> bool {
    one.is_some_and(|one| one.name == other.name)
}

impl ColumnRoles<'_> {
    fn role_of(&self, call: usize) -> &str {
        self.roles.and_then(|column| column.label(call)).unwrap_or_default()
    }

    fn kind_of(&self, call: usize) -> TaskKind<'_> {
        let id = self.items.and_then(|column| column.label(call)).unwrap_or_default();
        TaskKind {
            role: self.role_of(call).trim_end_matches(char::is_numeric),
            has_numbered_id: id.contains(char::is_numeric),
        }
    }

    fn has_several_roles_in_any(&self, tasks: &[PoolTask]) -> bool {
        let mut pairs = tasks.iter().flat_map(|task| task.calls.windows(2));
        pairs.any(|pair| self.role_of(pair[0].step) != self.role_of(pair[1].step))
    }
}

//! Changes the number of items of a fan-out.
//!
//! A *fan-out* is a set of parallel branches, and each branch is an *item*. Items are dropped or copied, and the input
//! of later calls that read their replies shrinks or grows to match.

use std::collections::BTreeMap;

use super::step::{GraphPart, WorkflowStep, role_stem};
use crate::engine::{Keys, Purpose, Time, math};
use crate::scaling::stats::squared_deviations;

/// The properties by which two fan-outs are taken to work on the same items.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct FanOutKind {
    pub(super) item_count: usize,
    /// True if all items begin in the same role.
    has_one_role: bool,
}

impl FanOutKind {
    fn new(items: &[GraphPart], steps: &[WorkflowStep], roles: &[String]) -> FanOutKind {
        FanOutKind { item_count: items.len(), has_one_role: begin_in_one_role(items, steps, roles) }
    }
}

/// Returns the kind of the main fan-out. Fan-outs whose items all begin in one role are preferred. Among them, the
/// fan-out with the most calls wins.
pub(super) fn main_fan_out(part: &GraphPart, steps: &[WorkflowStep], roles: &[String]) -> Option<FanOutKind> {
    let mut best = None;
    part.visit(&mut |part| {
        let GraphPart::FanOut(items) = part else { return };
        let kind = FanOutKind::new(items, steps, roles);
        let call_count = part.steps(steps).iter().filter(|step| step.is_call).count();
        let rank = (kind.has_one_role, call_count);
        if best.is_none_or(|(best_rank, _)| rank > best_rank) {
            best = Some((rank, kind));
        }
    });
    best.map(|(_, kind)| kind)
}

/// Returns true if the first calls of all items have the same role, apart from its number.
fn begin_in_one_role(items: &[GraphPart], steps: &[WorkflowStep], roles: &[String]) -> bool {
    let first_calls = items.iter().filter_map(|item| item.steps(steps).into_iter().find(|step| step.is_call));
    let mut stems = first_calls.map(|step| role_stem(&roles[step.role]));
    stems.next().is_some_and(|first| stems.all(|stem| stem == first))
}

/// How the input of later calls changes, if they read the replies of a resized fan-out.
#[derive(Clone, Copy, Default)]
struct InputChange {
    /// A call is assumed to have read the replies if its recorded input has at least this many tokens.
    least_input: u64,
    /// Tokens to add to the input of such a call; negative if items were dropped.
    added: i64,
}

/// Changes the number of items of the main fan-out. Other fan-outs of the same kind change too, because the stages of a
/// job usually work on the same items.
pub(super) struct Resizer<'a> {
    pub(super) steps: &'a mut Vec<WorkflowStep>,
    pub(super) roles: &'a [String],
    /// The kind of the fan-outs that are resized.
    pub(super) main: FanOutKind,
    /// The number of items that is wanted.
    pub(super) count: usize,
    /// The source of the random times of added items.
    pub(super) keys: Keys,
}

impl Resizer<'_> {
    pub(super) fn resize(&mut self, part: &mut GraphPart) {
        self.walk(part, &mut None, true);
    }

    /// Resizes the matching fan-outs in a part, and adjusts the input of the calls after them. `change` is carried from
    /// each part to the next. `may_resize` is false inside a fan-out that is itself resized.
    fn walk(&mut self, part: &mut GraphPart, change: &mut Option<InputChange>, may_resize: bool) {
        match part {
            GraphPart::Step(index) => adjust_input(&mut self.steps[*index], change),
            GraphPart::Sequence(parts) => {
                for part in parts {
                    self.walk(part, change, may_resize);
                }
            }
            GraphPart::FanOut(items) => self.walk_fan_out(items, change, may_resize),
        }
    }

    fn walk_fan_out(&mut self, items: &mut Vec<GraphPart>, change: &mut Option<InputChange>, may_resize: bool) {
        let is_resized = may_resize && FanOutKind::new(items, self.steps, self.roles) == self.main;

        // The items are independent, so each starts with the change that applied before the fan-out.
        let change_before = *change;
        for item in items.iter_mut() {
            *change = change_before;
            self.walk(item, change, may_resize && !is_resized);
        }
        if !is_resized {
            return;
        }

        let old_tokens = self.reply_tokens(items);
        self.set_count(items);
        let new_tokens = self.reply_tokens(items);

        let earlier = change.unwrap_or_default();
        *change = Some(InputChange {
            least_input: earlier.least_input + old_tokens,
            added: earlier.added + new_tokens as i64 - old_tokens as i64,
        });
    }

    /// Returns the sum of the output tokens of the last call of each item.
    fn reply_tokens(&self, items: &[GraphPart]) -> u64 {
        let last_calls = items.iter().filter_map(|item| item.steps(self.steps).into_iter().rfind(|step| step.is_call));
        last_calls.filter_map(|call| call.usage.output).map(u64::from).sum()
    }

    /// Drops the last items, or adds copies of the recorded items. The times of a copy are drawn from log-normal
    /// distributions, which are fitted to the calls and to the other steps of each role separately.
    fn set_count(&mut self, items: &mut Vec<GraphPart>) {
        let recorded: Vec<WorkflowStep> = items.iter().flat_map(|item| item.steps(self.steps)).collect();
        let roles = self.roles;
        let fit_key = |step: &WorkflowStep| (role_stem(&roles[step.role]), step.is_call);

        let mut log_times: BTreeMap<_, Vec<f64>> = BTreeMap::new();
        for step in recorded.iter().filter(|step| step.time > Time::ZERO) {
            log_times.entry(fit_key(step)).or_default().push(math::ln(step.time.as_secs()));
        }
        let fits: BTreeMap<_, _> = log_times.iter().map(|(key, values)| (*key, mean_and_sd(values))).collect();

        let last_start = recorded.iter().map(|step| step.start).max().unwrap_or_default();
        let recorded_count = items.len();
        items.truncate(self.count);
        for index in recorded_count..self.count {
            let mut draws = self.keys.stream_nth(Purpose::Workload, last_start.as_us(), index as u64);
            let mut redraw_time = |mut step: WorkflowStep| {
                if step.time > Time::ZERO
                    && let Some((mean, sd)) = fits.get(&fit_key(&step))
                {
                    step.time = Time::from_secs(math::exp(mean + sd * draws.normal()));
                }
                WorkflowStep { start: last_start, ..step }
            };
            let new_item = copy(&items[index % recorded_count], self.steps, &mut redraw_time);
            items.push(new_item);
        }
    }
}

/// Applies a change to the input of a call. A call whose input is too small to contain the replies starts a new
/// conversation, so the change ends there.
fn adjust_input(step: &mut WorkflowStep, pending: &mut Option<InputChange>) {
    if !step.is_call {
        return;
    }
    let Some(input) = step.usage.input else { return };
    let Some(change) = pending else { return };

    if u64::from(input) >= change.least_input {
        step.set_input((i64::from(input) + change.added) as f64);
        change.least_input = input.into();
    } else {
        *pending = None;
    }
}

/// Copies a part, and appends its steps to `steps` after passing them through `change`.
fn copy(
    part: &GraphPart,
    steps: &mut Vec<WorkflowStep>,
    change: &mut impl FnMut(WorkflowStep) -> WorkflowStep,
) -> GraphPart {
    match part {
        GraphPart::Step(index) => {
            steps.push(change(steps[*index]));
            GraphPart::Step(steps.len() - 1)
        }
        GraphPart::Sequence(parts) => GraphPart::Sequence(parts.iter().map(|part| copy(part, steps, change)).collect()),
        GraphPart::FanOut(parts) => GraphPart::FanOut(parts.iter().map(|part| copy(part, steps, change)).collect()),
    }
}

fn mean_and_sd(values: &[f64]) -> (f64, f64) {
    let mean = values.iter().sum::<f64>() / values.len() as f64;
    (mean, (squared_deviations(values) / (values.len() - 1).max(1) as f64).sqrt())
}

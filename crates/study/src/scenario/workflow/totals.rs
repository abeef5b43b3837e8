//! Where the time and the money of a recorded request go, with the changes of the scenario.

use std::collections::{BTreeMap, BTreeSet};

use crate::scenario::workflow::changes::role_key;
use crate::scenario::workflow::names::{NamedStep, StepNames};
use crate::scenario::workflow::source::WorkflowSource;
use crate::trace::workflow::{StepClass, Workflow, WorkflowStep, role_stem};

/// A prompt jumps if it grows by at least `JUMP_FACTOR` and by at least `JUMP_TOKENS`. The jump is reported if the
/// added tokens cause more than `JUMP_SHARE` of the cost.
const JUMP_FACTOR: u64 = 3;
const JUMP_TOKENS: u64 = 5_000;
const JUMP_SHARE: f64 = 0.3;

/// The means of one named step over the requests.
#[derive(Clone, Copy, Debug, Default)]
pub struct StepTotal {
    /// Calls, uses of a tool, or failed attempts.
    pub uses: f64,
    pub seconds: f64,
    pub tokens: f64,
    pub cost: f64,
}

impl StepTotal {
    pub fn plus(self, other: StepTotal) -> StepTotal {
        StepTotal {
            uses: self.uses + other.uses,
            seconds: self.seconds + other.seconds,
            tokens: self.tokens + other.tokens,
            cost: self.cost + other.cost,
        }
    }
}

/// A call whose input is far larger than that of the call before it.
#[derive(Clone, Debug)]
pub struct PromptJump {
    /// The steps that the jump is blamed on: the tools between the two calls, or else the role of the earlier call.
    pub after: Vec<String>,
    /// The input tokens before and after the jump. Of several such jumps, the one to the longest prompt counts.
    pub tokens: (u64, u64),
    /// The share of the total cost that the added input causes, in this call and in later calls. If prices are unknown,
    /// it is the share of all tokens.
    pub share: f64,
}

/// The steps of a recording.
#[derive(Clone, Debug)]
pub struct StepTotals {
    /// The steps with the most time first.
    pub steps: Vec<(NamedStep, StepTotal)>,
    /// False if a call has tokens but no price, or if no call has tokens.
    pub has_prices: bool,
    pub jump: Option<PromptJump>,
}

fn input(call: &WorkflowStep) -> u64 {
    call.usage.input.unwrap_or(0).into()
}

fn tokens(call: &WorkflowStep) -> f64 {
    (input(call) + u64::from(call.usage.output.unwrap_or(0))) as f64
}

fn cost(source: &WorkflowSource, run: &Workflow, call: &WorkflowStep) -> Option<f64> {
    Some(source.prices_of(run, call)?.cost(call.tokens().billed()))
}

impl StepTotals {
    /// Computes the mean time and cost of each step over the runs of a recording.
    pub(super) fn of(source: &WorkflowSource) -> StepTotals {
        let runs: Vec<_> = source.all_runs().collect();
        let runs: Vec<&Workflow> = runs.iter().map(|run| &**run).collect();

        let mut sums = RecordedSums::new();
        for (kind, name, time, uses) in runs.iter().flat_map(|run| run.times()) {
            let sum = sums.entry((kind, name)).or_default();
            *sum = sum.plus(StepTotal { uses: uses as f64, seconds: time.as_secs(), ..StepTotal::default() });
        }

        let mut has_tokens = false;
        let mut lacks_a_price = false;
        for &run in &runs {
            for call in run.billed_steps().filter(|call| tokens(call) > 0.0) {
                let cost = cost(source, run, call);
                let sum = sums.entry((StepClass::Role, &run.roles[call.role])).or_default();
                *sum = sum.plus(StepTotal { tokens: tokens(call), cost: cost.unwrap_or(0.0), ..StepTotal::default() });
                has_tokens = true;
                lacks_a_price |= cost.is_none();
            }
        }
        let has_prices = has_tokens && !lacks_a_price;

        let mut steps: Vec<_> = means_by_setting_name(sums, &runs).into_iter().collect();
        steps.sort_by(|(_, a), (_, b)| b.seconds.total_cmp(&a.seconds));

        let weight = |run: &Workflow, call: &WorkflowStep| {
            if has_prices { cost(source, run, call).unwrap_or(0.0) } else { tokens(call) }
        };
        StepTotals { steps, has_prices, jump: PromptJump::largest(&runs, &weight) }
    }
}

/// Sums over all runs, by the kind and the recorded name of a step.
type RecordedSums<'a> = BTreeMap<(StepClass, &'a str), StepTotal>;

/// Turns the sums into means per run, under the names that settings use. For example, the recorded roles `worker1` and
/// `worker2` are merged into `worker`.
fn means_by_setting_name(sums: RecordedSums<'_>, runs: &[&Workflow]) -> BTreeMap<NamedStep, StepTotal> {
    let names = StepNames(runs);
    let role_keys: BTreeSet<String> = names.role_keys().into_iter().collect();
    let tool_kinds: BTreeMap<String, StepClass> =
        names.tools().into_iter().map(|(tool, _)| (tool.name, tool.kind)).collect();

    let mut means: BTreeMap<NamedStep, StepTotal> = BTreeMap::new();
    for ((kind, name), StepTotal { uses, seconds, tokens, cost }) in sums {
        let key = role_key(name);
        let step = match kind {
            StepClass::Role if role_keys.contains(&key) => NamedStep { kind, name: key },
            // A role without a key of its own is one of several numbered roles.
            StepClass::Role => NamedStep { kind, name: role_key(role_stem(name)) },
            // A span that is named like a tool is merged with that tool.
            _ => NamedStep { kind: tool_kinds.get(&key).copied().unwrap_or(kind), name: key },
        };
        let [uses, seconds, tokens, cost] = [uses, seconds, tokens, cost].map(|sum| sum / runs.len() as f64);
        let mean = means.entry(step).or_default();
        *mean = mean.plus(StepTotal { uses, seconds, tokens, cost });
    }
    means
}

/// A function that gives the weight of a call: its cost, or its tokens if prices are unknown.
type Weight<'a> = &'a dyn Fn(&Workflow, &WorkflowStep) -> f64;

/// The names of the steps that are blamed for a jump.
type Cause<'a> = BTreeSet<&'a str>;

/// All jumps that have one cause.
#[derive(Default)]
struct Jumps {
    /// The input tokens before and after the jump that led to the longest prompt.
    input_before: u64,
    input_after: u64,
    /// The weight of the input that the jumps have added.
    added_weight: f64,
}

impl PromptJump {
    /// Finds the cause whose jumps add the most weight. Returns `None` unless they add more than `JUMP_SHARE` of the
    /// weight of all calls.
    fn largest(runs: &[&Workflow], weight: Weight<'_>) -> Option<PromptJump> {
        let mut jumps_by_cause = BTreeMap::new();
        let mut total_weight = 0.0;
        for &run in runs {
            total_weight += run.billed_steps().map(|call| weight(run, call)).sum::<f64>();
            record_jumps(run, weight, &mut jumps_by_cause);
        }

        let (cause, jumps) =
            jumps_by_cause.into_iter().max_by(|(_, a), (_, b)| a.added_weight.total_cmp(&b.added_weight))?;
        let is_notable = jumps.added_weight > JUMP_SHARE * total_weight;
        is_notable.then(|| PromptJump {
            after: cause.into_iter().map(str::to_owned).collect(),
            tokens: (jumps.input_before, jumps.input_after),
            share: jumps.added_weight / total_weight,
        })
    }
}

/// Finds the jumps between consecutive prompts of a run, and adds each to the jumps of its cause.
fn record_jumps<'a>(run: &'a Workflow, weight: Weight<'_>, jumps_by_cause: &mut BTreeMap<Cause<'a>, Jumps>) {
    let steps: Vec<_> = run.tasks.iter().flat_map(|task| &task.steps).collect();
    let is_chain = run.widest() == 1;
    let call_indices: Vec<usize> =
        (0..steps.len()).filter(|&index| steps[index].is_call && input(steps[index]) > 0).collect();

    for position in 1..call_indices.len() {
        let previous = call_indices[position - 1];
        let current = call_indices[position];
        let input_before = input(steps[previous]);
        let input_after = input(steps[current]);
        let is_jump = input_after >= JUMP_FACTOR * input_before && input_after >= input_before + JUMP_TOKENS;
        if !is_jump {
            continue;
        }

        // The tools between the two calls are to blame, or else the role of the earlier call.
        let mut cause: Cause<'a> = steps[previous..current].iter().flat_map(|step| run.tool_names(step)).collect();
        if cause.is_empty() {
            if !is_chain {
                // The two calls may belong to different branches.
                continue;
            }
            cause.insert(&run.roles[steps[previous].role]);
        }

        // The added input is billed again in every later call, until a prompt is shorter than the one after the jump.
        let later_calls = call_indices[position..].iter().map(|&index| steps[index]);
        let added_weights = later_calls.take_while(|call| input(call) >= input_after).map(|call| {
            let mut without_jump = *call;
            without_jump.set_input((input(call) - (input_after - input_before)) as f64);
            weight(run, call) - weight(run, &without_jump)
        });

        let jumps = jumps_by_cause.entry(cause).or_default();
        jumps.added_weight += added_weights.sum::<f64>();
        if input_after > jumps.input_after {
            jumps.input_before = input_before;
            jumps.input_after = input_after;
        }
    }
}

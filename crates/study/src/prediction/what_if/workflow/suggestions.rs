//! Suggests single changes to a workflow: a faster step, fewer rounds of a loop, another model, or more concurrency.
//!
//! Each change is simulated by itself, and those that help are ranked by their effect.

use std::collections::{BTreeMap, BTreeSet};

use crate::experiment::PointResult;
use crate::experiment::causes::PairedEffect;
use crate::experiment::replication::runner;
use crate::experiment::requests::{FIRST_LONG_RUNS, RequestPoint, RunLength};
use crate::prediction::what_if::workflow::question::{AxisValues, Question, RequestStats, requests_in};
use crate::prediction::what_if::workflow::row::{WorkflowRow, main_time};
use crate::scaling::Interval;
use crate::scenario::{NamedStep, Node, NodeKind, RecordedRuns, ResolvedWorkflow, TEAM_SIZE, role_key};
use crate::team::model_name;
use crate::trace::workflow::{RoundUnit, StepClass, StepOrdering, Workflow, role_stem};

/// The least gain in time, cost or failures that is listed.
const MEASURABLE_GAIN: f64 = 0.02;
/// A change is dropped if it raises the share of failed requests by more than this.
const TOLERATED_EXTRA_FAILURES: f64 = MEASURABLE_GAIN / 2.0;
/// Two limits are listed for a loop: the strictest, and the mildest that gains at least this share. Two times that
/// differ by less than this share also count as the same prediction.
const NOTABLE_GAIN: f64 = 0.05;
/// The most steps that are simulated for one change.
const MAX_STEPS_PER_CHANGE: usize = 12_000;
/// The most steps that are simulated for all changes together.
const MAX_STEPS: usize = 1_500_000;
/// The most steps of the long runs for all changes together.
const MAX_LONG_STEPS: f64 = 5e5;
/// The most limits that are tried for one loop, and the most models for one role.
const MAX_VARIANTS: usize = 6;

/// One change to a workflow.
#[derive(Clone, Debug)]
pub enum WorkflowChange {
    /// The step takes half its current time. `factor` is relative to the recorded time.
    Faster {
        step: NamedStep,
        factor: f64,
    },
    /// The role's loop is limited to `most` rounds, where it had up to `before`.
    Rounds {
        role: String,
        most: usize,
        before: usize,
    },
    Model {
        role: String,
        model: String,
    },
    Concurrency(u32),
}

impl WorkflowChange {
    /// Returns the path and the value that make the change.
    pub fn setting(&self) -> (String, Node) {
        match self {
            WorkflowChange::Faster { step, factor } => (step.time_factor(), Node::new(NodeKind::Float(*factor))),
            WorkflowChange::Rounds { role, most, .. } => (format!("roles.{role}.max_rounds"), Node::from(*most as u32)),
            WorkflowChange::Model { role, model } => (format!("roles.{role}.model"), Node::from(model.as_str())),
            WorkflowChange::Concurrency(slots) => (TEAM_SIZE.to_owned(), Node::from(*slots)),
        }
    }

    pub fn affects_quality(&self) -> bool {
        matches!(self, WorkflowChange::Rounds { .. } | WorkflowChange::Model { .. })
    }
}

/// A change, and the figures of the requests with it.
pub struct Suggestion {
    pub change: WorkflowChange,
    pub stats: RequestStats,
    /// True if only the cost is predicted, because the recording lacks the speed of the new model.
    pub has_unknown_speed: bool,
    /// The effect of the change, in the terms of a diagnosis.
    effect: PairedEffect,
}

/// The changes that help, best first.
pub struct Suggestions {
    /// The index of the row that the changes apply to.
    pub row: usize,
    pub list: Vec<Suggestion>,
    /// True if a smaller sample was simulated, and its relative effects were applied to the row.
    pub is_sampled: bool,
    /// The effect of halving each step, also of those that are not listed.
    pub(super) halved_steps: Vec<(NamedStep, PairedEffect)>,
}

impl Suggestions {
    /// Tries the changes on the row with this number, which interprets `result`. `higher` is a concurrency to try.
    /// Returns `None` if the scenario switches the diagnosis off, or is too large.
    pub(super) fn new(
        question: Question<'_>,
        (number, row): (usize, &WorkflowRow),
        result: &PointResult,
        higher: Option<u32>,
    ) -> Option<Suggestions> {
        let workflow = question.file.workflow()?;
        let point = question.sweep.point(number);
        let is_diagnosis_off =
            question.value(&point, "diagnosis.runs").and_then(Node::whole).is_some_and(|runs| runs <= 0);
        if is_diagnosis_off {
            return None;
        }
        let mut changes = candidates(question, &point, workflow);
        if let Some(slots) = higher
            && is_gain_certain(question, &point, slots, main_time(row.has_percentiles))
        {
            changes.push(WorkflowChange::Concurrency(slots));
        }

        let scenario = question.scenario(&point, &[])?;
        let steps_per_request = scenario.graph.len().div_ceil(requests_in(&scenario));
        let at_point = RequestPoint { file: question.file, settings: &point, scenario: &scenario };
        let long_size = SampleSize::of_long_runs(at_point, result, changes.len());
        let is_long = long_size.is_some();
        let SampleSize { requests, runs } =
            long_size.or_else(|| SampleSize::within_budget(question, row, steps_per_request, changes.len()))?;

        let simulate = |change: Option<&WorkflowChange>| {
            let setting = change.map(WorkflowChange::setting);
            let mut settings = Vec::new();
            if let Some((path, value)) = &setting {
                settings.push((path.as_str(), value.clone()));
            }
            if requests < row.requests {
                settings.push(("workload.requests.count", Node::from(requests as u32)));
            }
            let scenario = if is_long {
                question.long_scenario(&point, &settings, requests)?
            } else {
                question.scenario(&point, &settings)?
            };
            let result = question.row(&scenario, runs);
            let stats = RequestStats::of(&result, requests_in(&scenario));
            Some(Sample { result, stats })
        };
        let sample = simulate(None)?;
        let suggestions = runner::map(&changes, |change| {
            let simulated = simulate(Some(change))?;
            // Under overload, the row's figures are a poor base for a change that ends the overload.
            let stats =
                if row.is_overloaded() { simulated.stats } else { simulated.stats.scaled(&sample.stats, &row.stats) };
            let (path, value) = change.setting();
            let has_unknown_speed = workflow.leaves_speed_unknown(&path, &value);
            let effect = simulated.effect_against(&sample, row.rate.is_some());
            Some(Suggestion { change: change.clone(), stats, has_unknown_speed, effect })
        });
        let suggestions: Vec<Suggestion> = suggestions.into_iter().flatten().collect();
        let halved_steps = suggestions.iter().filter_map(effect_of_halving).collect();

        let before = if row.is_overloaded() { &sample.stats } else { &row.stats };
        let list = rank_suggestions(suggestions, row, before);
        let is_sampled = is_long || requests < row.requests || runs < question.sweep.replications();
        Some(Suggestions { row: number, list, is_sampled, halved_steps })
    }
}

fn effect_of_halving(suggestion: &Suggestion) -> Option<(NamedStep, PairedEffect)> {
    match &suggestion.change {
        WorkflowChange::Faster { step, .. } => Some((step.clone(), suggestion.effect)),
        _ => None,
    }
}

/// The runs of a point with one change, or with none.
struct Sample {
    result: PointResult,
    stats: RequestStats,
}

impl Sample {
    /// Returns the gains over the sample `before` the change, without intervals. Under load, the time is the 95th
    /// percentile.
    fn effect_against(&self, before: &Sample, has_load: bool) -> PairedEffect {
        let gain = |estimate: Option<f64>| Interval {
            estimate: estimate.filter(|estimate| estimate.is_finite()).unwrap_or(0.0),
            half_width: 0.0,
        };
        let saved =
            |read: fn(&Sample) -> Option<f64>| gain(read(self).zip(read(before)).map(|(new, old)| 1.0 - new / old));
        let raised = |read: fn(&Sample) -> Option<f64>| gain(read(self).zip(read(before)).map(|(new, old)| new - old));

        let makespan = saved(|sample| sample.stats.mean());
        PairedEffect {
            time: if has_load { saved(|sample| sample.stats.p95()) } else { makespan },
            makespan,
            cost: saved(|sample| sample.stats.cost.or_else(|| sample.mean("request_tokens"))),
            quality: raised(|sample| sample.mean("quality")),
            completion: raised(|sample| Some(sample.result.completed as f64 / sample.result.runs as f64)),
        }
    }

    fn mean(&self, metric: &str) -> Option<f64> {
        Some(self.result.metric(metric)?.mean)
    }
}

/// How much is simulated for each change.
struct SampleSize {
    /// The number of requests in each run.
    requests: usize,
    runs: u64,
}

impl SampleSize {
    /// Returns the size of the paired runs for a row in the steady state. They are as long as the budget allows.
    /// Returns `None` for any other row, and if there is no room for even the shortest of them.
    fn of_long_runs(point: RequestPoint<'_>, row: &PointResult, change_count: usize) -> Option<SampleSize> {
        row.steadiness?;
        let length = RunLength::of(point, row)?;
        // The unchanged workflow is simulated too.
        let steps = MAX_LONG_STEPS / (change_count + 1) as f64;
        let requests = length.within(steps);
        let affordable_runs = (steps / (length.steps_per_request * requests as f64)) as u64;
        (affordable_runs > 1).then(|| SampleSize { requests, runs: affordable_runs.min(FIRST_LONG_RUNS) })
    }

    /// Shrinks the row's own sample to fit the budget of steps: first to fewer runs, then to fewer requests per run.
    /// Returns `None` if even one request for each change is too much.
    fn within_budget(
        question: Question<'_>,
        row: &WorkflowRow,
        steps_per_request: usize,
        change_count: usize,
    ) -> Option<SampleSize> {
        if steps_per_request * change_count > MAX_STEPS {
            return None;
        }

        let steps_per_change = MAX_STEPS_PER_CHANGE.min(MAX_STEPS / change_count.max(1));
        let affordable_requests = (steps_per_change / steps_per_request).max(1);
        let requests = row.requests.min(affordable_requests);
        let runs = question.sweep.replications().min((affordable_requests / requests) as u64);
        Some(SampleSize { requests, runs })
    }
}

/// Returns the changes to roles and tools that are worth a simulation.
fn candidates<'a>(question: Question<'a>, point: &AxisValues<'a>, workflow: &ResolvedWorkflow) -> Vec<WorkflowChange> {
    let mut changes = Vec::new();
    for step in workflow.named_steps() {
        let current_factor = question.value(point, &step.time_factor()).and_then(Node::number).unwrap_or(1.0);
        changes.push(WorkflowChange::Faster { step, factor: current_factor / 2.0 });
    }
    changes.extend(model_changes(question, point, workflow));
    changes.extend(round_limits(question, point, workflow));
    changes
}

/// Returns the changes that move one role to another model that the workflow already uses.
fn model_changes<'a>(
    question: Question<'a>,
    point: &AxisValues<'a>,
    workflow: &ResolvedWorkflow,
) -> Vec<WorkflowChange> {
    // A request often names a model without the date that its reply has.
    let mut models: Vec<String> = Vec::new();
    let embedders = embedding_models(workflow);
    for model in workflow.models().into_iter().filter(|model| !embedders.contains(model)) {
        if !models.iter().any(|known| model_name::is_same(known, &model)) {
            models.push(model);
        }
    }
    if models.len() <= 1 {
        return Vec::new();
    }

    let mut changes = Vec::new();
    for role in workflow.roles() {
        let current = match question.value(point, &format!("roles.{role}.model")).and_then(Node::text) {
            Some(model) => vec![model.to_owned()],
            None => workflow.models_of(&role).into_iter().filter(|model| !embedders.contains(model)).collect(),
        };
        let others = models.iter().filter(|model| current.iter().any(|used| !model_name::is_same(used, model)));
        for model in others.take(MAX_VARIANTS) {
            changes.push(WorkflowChange::Model { role: role.clone(), model: model.clone() });
        }
    }
    changes
}

/// Returns the models that made embeddings in the recording, or are named for them. They cannot answer a chat.
fn embedding_models(workflow: &ResolvedWorkflow) -> BTreeSet<String> {
    let mut models: BTreeSet<String> = workflow.models().into_iter().filter(|model| model.contains("embed")).collect();
    for trace in workflow.recording().into_iter().flat_map(|runs| runs.traces.iter()) {
        let embeddings = trace.steps.iter().filter(|step| step.is_embedding_call());
        models.extend(embeddings.filter_map(|step| trace.model_of(step)).map(str::to_owned));
    }
    models
}

/// Returns the changes that limit a recorded loop to fewer rounds. The limits of each loop are in falling order.
fn round_limits<'a>(
    question: Question<'a>,
    point: &AxisValues<'a>,
    workflow: &ResolvedWorkflow,
) -> Vec<WorkflowChange> {
    let Some(runs) = workflow.recording() else { return Vec::new() };
    // The supposed rounds may be the items of a pool.
    if runs.may_have_pools() && question.value(point, "workload.reading").is_none() {
        return Vec::new();
    }

    let mut changes = Vec::new();
    for RecordedLoop { role, fewest_rounds, most_rounds } in find_loops(workflow, runs) {
        let stated_limit = question.value(point, &format!("roles.{role}.max_rounds")).and_then(Node::whole);
        let before = stated_limit.map_or(most_rounds, |limit| most_rounds.min(limit as usize));
        let stride = before.saturating_sub(fewest_rounds).div_ceil(MAX_VARIANTS).max(1);
        for most in (fewest_rounds..before).rev().step_by(stride) {
            changes.push(WorkflowChange::Rounds { role: role.clone(), most, before });
        }
    }
    changes
}

/// One or more roles that repeat together in the recorded requests.
struct RecordedLoop {
    /// The name of the loop's last role.
    role: String,
    /// The lowest limit that makes sense.
    fewest_rounds: usize,
    /// The most rounds that were recorded.
    most_rounds: usize,
}

/// Finds the loops of a recording. Roles that have equally many rounds in every request are taken to be one loop.
fn find_loops(workflow: &ResolvedWorkflow, runs: &RecordedRuns) -> Vec<RecordedLoop> {
    let mut by_rounds = BTreeMap::new();
    for (key, most_rounds) in workflow.loops() {
        let is_member = |role: &str| role_key(role) == key || role_key(role_stem(role)) == key;
        // A round is one execution of the role's node or agent if that repeats, and otherwise one model call.
        let repeats_whole_node = runs.likely().any(|run| run.rounds(&is_member, RoundUnit::Run) > 1);
        let unit = if repeats_whole_node { RoundUnit::Run } else { RoundUnit::Call };
        let rounds: Vec<usize> = runs.likely().map(|run| run.rounds(&is_member, unit)).collect();

        // Several calls of one role are not always a loop.
        if unit == RoundUnit::Call {
            let count_varies = rounds.iter().any(|&count| count > 0 && count != most_rounds);
            let shows_loop =
                runs.likely().zip(&rounds).any(|(run, &count)| count > 1 && run.shows_loop(&is_member, count_varies));
            if !shows_loop {
                continue;
            }
        }

        let fewest_recorded = rounds.iter().copied().filter(|&count| count > 0).min().unwrap_or(most_rounds);
        let fewest_rounds = lowest_limit(runs, &is_member, unit, fewest_recorded);
        // A later role with the same rounds replaces the earlier one, so each loop is named after its last role.
        by_rounds.insert((rounds, fewest_rounds), RecordedLoop { role: key.clone(), fewest_rounds, most_rounds });
    }
    by_rounds.into_values().collect()
}

/// Returns the lowest limit worth trying on the loop of the roles for which `is_member` holds.
fn lowest_limit(
    runs: &RecordedRuns,
    is_member: &dyn Fn(&str) -> bool,
    unit: RoundUnit,
    fewest_recorded: usize,
) -> usize {
    // A role that reads a tool's result needs one round to call the tool and one to read the result.
    let lower_bound = if runs.likely().any(|run| run.reads_tool(is_member, unit)) { 2 } else { 1 };
    let start = fewest_recorded.max(lower_bound);

    // A limit below all recorded counts must not remove a step altogether, such as one of a supervisor's workers.
    let keeps_steps = |limit: usize| {
        runs.likely().all(|run| {
            run.with_rounds(is_member, unit, limit)
                .is_none_or(|cut| count_roles_and_tools(&cut) == count_roles_and_tools(run))
        })
    };
    let lower_limits = (lower_bound..start).rev().take(MAX_VARIANTS);
    lower_limits.take_while(|&limit| keeps_steps(limit)).last().unwrap_or(start)
}

/// Returns the number of different roles and tools that a run uses.
fn count_roles_and_tools(run: &Workflow) -> usize {
    let used = run.times().into_iter().filter(|(kind, ..)| matches!(kind, StepClass::Role | StepClass::Tool));
    used.map(|(kind, name, ..)| (kind, name)).collect::<BTreeSet<_>>().len()
}

/// Returns true unless the gain of this concurrency rests on a guess about which steps may overlap.
fn is_gain_certain(question: Question<'_>, point: &AxisValues<'_>, slots: u32, main_time_index: usize) -> bool {
    let recording = question.file.workflow().and_then(ResolvedWorkflow::recording);
    let is_stated = question.file.root().get("workload.reading").is_some();
    if is_stated || recording.is_none_or(|runs| !runs.differs(StepOrdering::AsRecorded)) {
        return true;
    }
    let time = |ordering: &str| {
        let settings = [(TEAM_SIZE, Node::from(slots)), ("workload.reading", Node::from(ordering))];
        question.simulate(point, &settings)?.times[main_time_index]
    };
    let (Some(likely), Some(as_recorded)) = (time("likely"), time("as_recorded")) else { return false };
    as_recorded <= likely * (1.0 + NOTABLE_GAIN)
}

/// Drops the changes that gain nothing or fail more requests, and sorts the others. Under overload, only fewer failures
/// are a gain.
fn rank_suggestions(mut list: Vec<Suggestion>, row: &WorkflowRow, before: &RequestStats) -> Vec<Suggestion> {
    let reaches =
        |suggestion: &Suggestion, least: f64| gains(suggestion, row, before).iter().any(|gain| *gain >= least);
    list.retain(|suggestion| {
        reaches(suggestion, MEASURABLE_GAIN)
            && suggestion.stats.failed_share <= before.failed_share + TOLERATED_EXTRA_FAILURES
    });

    // The limits of a loop are listed from the mildest to the strictest. Keep the first notable limit, and the last.
    let mut roles_with_notable_limit = BTreeSet::new();
    let mut kept = Vec::new();
    let mut suggestions = list.into_iter().peekable();
    while let Some(suggestion) = suggestions.next() {
        let Some(role) = limited_role(&suggestion) else {
            kept.push(suggestion);
            continue;
        };

        let is_strictest = suggestions.peek().and_then(limited_role) != Some(role);
        if is_strictest {
            kept.push(suggestion);
        } else if reaches(&suggestion, NOTABLE_GAIN) && !roles_with_notable_limit.contains(role) {
            roles_with_notable_limit.insert(role.to_owned());
            kept.push(suggestion);
        }
    }

    // Largest gain first. Gains are rounded to 0.1 %, so that the next kind of gain breaks a near tie.
    kept.sort_by_key(|suggestion| gains(suggestion, row, before).map(|gain| -(1000.0 * gain).round() as i64));
    kept
}

/// Returns the relative gains in the judged time, the typical time and the cost. Under overload, the only gain is the
/// drop in the share of failed requests.
fn gains(suggestion: &Suggestion, row: &WorkflowRow, before: &RequestStats) -> [f64; 3] {
    let after = &suggestion.stats;
    if row.is_overloaded() {
        return [before.failed_share - after.failed_share, 0.0, 0.0];
    }

    let gain = |new: Option<f64>, old: Option<f64>| match (new, old) {
        (Some(new), Some(old)) => 1.0 - new / old,
        _ => 0.0,
    };
    let judged = main_time(row.has_percentiles);
    // Under load, the mean is the time of the whole run, so the median is the typical time of a request.
    let typical_time = if row.rate.is_some() { RequestStats::p50 } else { RequestStats::mean };
    [
        gain(after.times[judged], before.times[judged]),
        gain(typical_time(after), typical_time(before)),
        gain(after.cost, before.cost),
    ]
}

/// Returns the role whose rounds a suggestion limits, if it is such a suggestion.
fn limited_role(suggestion: &Suggestion) -> Option<&str> {
    match &suggestion.change {
        WorkflowChange::Rounds { role, .. } => Some(role),
        _ => None,
    }
}

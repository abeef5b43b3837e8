//! Builds the task graph of each replication of a workflow.
//!
//! A replication serves one request, or several if the scenario has a [`Load`]. Each request follows a recorded run or
//! a path through a handwritten workflow.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::engine::{Keys, Purpose, Sampler, Time, key_of};
use crate::scenario::workflow::changes::{StepChanges, role_key};
use crate::scenario::workflow::design::{Counts, Course, Design};
use crate::scenario::workflow::known_graph::KnownGraph;
use crate::scenario::workflow::prices::{RolePrices, StepPricing};
use crate::scenario::workflow::runs::RecordedRuns;
use crate::simulation::GraphSource;
use crate::team::Prices;
use crate::trace::TokenUsage;
use crate::trace::workflow::{StepOrdering, Workflow, WorkflowStep};
use crate::workload::{
    Embeddings, ExpectedRequest, ExpectedStep, RecordedCost, ScriptBuilder, ScriptOrigin, ScriptPolicy, ScriptSlots,
    ScriptStep, TaskGraph, TaskId,
};

/// Prices are quoted for this many tokens.
const PRICED_TOKENS: f64 = 1e6;
/// The size of a graph is estimated from this many requests, with a margin of a tenth.
const SIZING_REQUESTS: usize = 500;

/// Where the runs come from.
#[derive(Clone)]
pub(super) enum Runs {
    Recorded(Arc<RecordedRuns>, StepOrdering),
    Listed(Design),
}

/// The number of requests, and the seconds between two of them.
#[derive(Clone)]
pub(super) struct Load {
    pub(super) count: usize,
    /// True if requests keep coming, so that `count` is only the length of the short runs.
    pub(super) is_open_ended: bool,
    pub(super) interarrival: Sampler,
    /// The mean of `interarrival`, in seconds.
    pub(super) mean: f64,
}

/// A workflow with the changes that a scenario makes to it.
#[derive(Clone)]
pub(super) struct WorkflowSource {
    pub(super) runs: Runs,
    pub(super) items: Option<usize>,
    pub(super) speakers: Option<usize>,
    /// The number of workers, if the dependencies of a recorded pool change with it.
    pub(super) workers: Option<usize>,
    pub(super) load: Option<Load>,
    pub(super) slots: ScriptSlots,
    pub(super) changes: StepChanges,
    pub(super) pricing: StepPricing,
    /// The settings that shape the workflow, as text. They identify its graphs.
    pub(super) identity: String,
    /// The workflow whose steps lend their keys to the matching steps of this one. The simulator draws errors, delays
    /// and other faults from these keys.
    pub(super) key_lender: Option<Arc<WorkflowSource>>,
}

impl WorkflowSource {
    pub(super) fn recording(&self) -> Option<&Arc<RecordedRuns>> {
        if let Runs::Recorded(runs, _) = &self.runs { Some(runs) } else { None }
    }

    pub(super) fn design(&self) -> Option<&Design> {
        if let Runs::Listed(design) = &self.runs { Some(design) } else { None }
    }

    /// Returns the number of runs that a request can follow. Requests that failed use up rate limits too, so a load
    /// includes them.
    pub(super) fn run_count(&self) -> usize {
        let Some(runs) = self.recording() else { return 1 };
        if self.load.is_some() { runs.all().count() } else { runs.likely().len() }
    }

    /// Returns every run that a request can follow, with the changes of the scenario. Added items get the times of a
    /// fixed seed.
    pub(super) fn all_runs(&self) -> impl Iterator<Item = Cow<'_, Workflow>> {
        (0..self.run_count()).map(|index| self.run(index, 0))
    }

    /// Returns the recorded run at `index` with the changes of the scenario. `seed` draws the times of added items. The
    /// numbers of items and speakers change only in a run that has a fan-out or a chat.
    ///
    /// For a handwritten workflow, the result has every step once; `request` draws a path through the steps.
    pub(super) fn run(&self, index: usize, seed: u64) -> Cow<'_, Workflow> {
        let (runs, ordering) = match &self.runs {
            Runs::Recorded(runs, ordering) => (runs, *ordering),
            Runs::Listed(design) => return self.changes.retime(Cow::Owned(design.catalogue())),
        };
        let mut run = self.changes.shorten(Cow::Borrowed(runs.without_contention(index, ordering)));
        // If a run cannot be resized, for example because it has no fan-out or chat, it stays as it is.
        if let Some(Ok(changed)) = self.items.map(|count| run.with_items(count, seed)) {
            run = Cow::Owned(changed);
        }
        if let Some(Ok(changed)) = self.speakers.map(|count| run.with_speakers(count)) {
            run = Cow::Owned(changed);
        }

        let mut run = self.changes.retime(run);
        if let Some((pool, workers)) = runs.pool.as_ref().zip(self.workers) {
            run.to_mut().fit_to_workers(pool, workers);
        }
        run
    }

    /// Returns the steps of one request, and its course.
    fn request(&self, index: usize, seed: u64) -> (Cow<'_, Workflow>, Course) {
        let Some(design) = self.design() else { return (self.run(index, seed), Course::default()) };
        let unrolled = design.unrolled(Counts::new(self.items, self.speakers), seed);
        (self.changes.retime(Cow::Owned(unrolled.run)), unrolled.course)
    }

    /// Returns the index in `slots.tools` of the tool that a step uses. If the step ran several such tools side by
    /// side, the first one counts.
    fn limited_tool(&self, run: &Workflow, step: &WorkflowStep) -> Option<u32> {
        if self.slots.tools.is_empty() {
            return None;
        }
        let index_of = |tool: String| self.slots.tools.iter().position(|(name, _)| *name == tool);
        run.tool_names(step).into_iter().map(role_key).find_map(index_of).map(|index| index as u32)
    }

    /// Returns the prices of a call, if anything gives it prices.
    pub(super) fn prices_of(&self, run: &Workflow, step: &WorkflowStep) -> Option<Prices> {
        self.pricing.of_step(run, step, self.pricing.of_role(&run.roles[step.role]))
    }

    /// Returns true if a recorded call or embedding has input tokens but no price.
    pub(super) fn lacks_prices(&self) -> bool {
        if self.recording().is_none() || self.pricing.scenario.is_some() {
            return false;
        }

        self.all_runs().any(|run| {
            let mut billed = run.billed_steps().filter(|step| step.usage.input.is_some_and(|tokens| tokens > 0));
            let mut embedded = run.embeddings.iter().filter(|(_, tokens)| *tokens > 0);
            billed.any(|step| self.prices_of(&run, step).is_none())
                || embedded.any(|(model, _)| !self.pricing.models.contains_key(model))
        })
    }

    /// Returns the cost of a call as it was recorded, whatever the scenario does to its role.
    pub(super) fn recorded_cost(&self, run: &Workflow, call: &WorkflowStep) -> Option<f64> {
        Some(self.pricing.of_step(run, call, None)?.cost(call.tokens().billed()))
    }

    /// Returns the embeddings of a run that are not among its steps.
    fn embeddings_of(&self, run: &Workflow) -> UnbilledEmbeddings {
        let mut unbilled = UnbilledEmbeddings::default();
        unbilled.counts.calls = run.side_calls.calls as u32;
        unbilled.counts.failed_calls = run.side_calls.failed_calls as u32;
        for (model, tokens) in &run.embeddings {
            unbilled.counts.tokens += u64::from(*tokens);
            // The prices of the scenario replace those of all models, and do not cover embeddings.
            if self.pricing.scenario.is_none()
                && let Some(prices) = self.pricing.models.get(model)
            {
                unbilled.cost += TokenUsage::of_embedding(*tokens).cost(prices).unwrap_or(0.0);
            }
        }
        unbilled
    }

    /// Returns the prices of the first call that has any.
    pub(super) fn first_prices(&self) -> Option<Prices> {
        self.all_runs().find_map(|run| run.calls().find_map(|step| self.prices_of(&run, step)))
    }

    /// Appends a run to the graph as one request. Each step of the run becomes a task of the graph, and a final task
    /// takes the time that the run spent after its last step.
    fn add_request<'s>(
        &'s self,
        run: &Workflow,
        course: &Course,
        arrival: Time,
        buffers: &mut RequestBuffers<'s>,
        graph: &mut ScriptBuilder,
    ) {
        let RequestBuffers { role_prices, ends, dependencies } = buffers;
        graph.begin_request(arrival);
        graph.add_controls(&course.controls, &course.scopes, &course.prefixes);
        role_prices.clear();
        role_prices.extend(run.roles.iter().map(|role| self.pricing.of_role(role)));
        let mut unbilled = self.embeddings_of(run);
        ends.clear();

        for task in &run.tasks {
            dependencies.clear();
            for &earlier in &task.after {
                ends[earlier].is_awaited = true;
                dependencies.push(ends[earlier].last_step);
            }

            let mut previous_step = None;
            for step in &task.steps {
                // The first step of a task waits for other tasks, and every later step for the step before it.
                let waits_for = if previous_step.is_some() { previous_step.as_slice() } else { &dependencies[..] };
                let is_mark = !course.controls.is_empty() && !step.is_call && step.tools == 0;
                if is_mark {
                    previous_step = Some(add_join(waits_for, graph));
                    continue;
                }

                let cost = RecordedCost {
                    time: step.gap + step.time,
                    input_tokens: step.usage.input.unwrap_or(0),
                    output_tokens: step.usage.output.unwrap_or(0),
                };

                let mut scripted = self.script_step(run, step, role_prices[step.role], graph);
                if step.is_call && cost.input_tokens > 0 {
                    std::mem::take(&mut unbilled).bill_with(&mut scripted, cost.input_tokens);
                }
                previous_step =
                    Some(graph.push([&run.roles[step.role], scripted.name_suffix()], waits_for, cost, scripted));
            }

            let last_step = match previous_step {
                Some(step) => step,
                // A task without steps still joins the tasks that it waits for.
                None => add_join(dependencies, graph),
            };
            ends.push(TaskEnd { last_step, is_awaited: false });
        }

        dependencies.clear();
        dependencies.extend(ends.iter().filter(|end| !end.is_awaited).map(|end| end.last_step));
        let tail = RecordedCost { time: run.tail, ..RecordedCost::default() };
        graph.push(
            ["end", ""],
            dependencies,
            tail,
            ScriptStep { is_cut_off: course.is_cut_off, ..ScriptStep::of_program() },
        );
        graph.end_request();
    }

    /// Describes a step for the simulator.
    fn script_step(
        &self,
        run: &Workflow,
        step: &WorkflowStep,
        role_prices: Option<&RolePrices>,
        graph: &ScriptBuilder,
    ) -> ScriptStep {
        let prices = self.pricing.of_step(run, step, role_prices).unwrap_or_default();
        ScriptStep {
            request: 0,
            is_call: step.is_call,
            is_program: !step.is_call && step.tools == 0,
            is_failed_call: step.is_attempt(),
            ends_in_error: step.is_attempt() || (step.is_call && step.failed),
            is_billed_attempt: step.is_billed_attempt,
            model: step.model.filter(|_| step.is_call).and_then(|model| graph.model(&run.models[model])),
            gap: step.gap,
            max_tokens: step.max_tokens.unwrap_or(0),
            cache_read: step.usage.cache_read.unwrap_or(0),
            cache_write: step.usage.cache_write.unwrap_or(0),
            cache_min_tokens: self.pricing.cache_min_tokens(run, step, role_prices),
            prices: [prices.input, prices.cache_write, prices.cached_input, prices.output],
            embeddings: Embeddings::default(),
            limited_tool: self.limited_tool(run, step),
            is_cut_off: false,
        }
    }

    /// Describes where the requests come from. `graph` numbers the models.
    fn origin(&self, graph: &ScriptBuilder) -> ScriptOrigin {
        match &self.runs {
            Runs::Listed(design) => ScriptOrigin::Handwritten(Arc::new(self.expected_request(design, graph))),
            Runs::Recorded(runs, _) => {
                ScriptOrigin::Recorded { runs: self.run_count(), answered: runs.answered_share() }
            }
        }
    }

    /// Computes the mean request of a handwritten workflow, with the scenario's changes to times and prices.
    fn expected_request(&self, design: &Design, graph: &ScriptBuilder) -> ExpectedRequest {
        let counts = Counts::new(self.items, self.speakers);
        let expectation = design.expect(counts);
        let run = self.changes.retime(Cow::Owned(design.mean_catalogue()));
        let most_history = design.most_history(counts);

        let mut steps = Vec::new();
        let mut has_flat_prices = true;
        for (listed, visits) in run.tasks.iter().flat_map(|task| &task.steps).zip(&expectation.steps) {
            let role = &run.roles[listed.role];
            let role_prices = self.pricing.of_role(role);
            has_flat_prices &= self.pricing.is_flat(listed, role_prices, most_history);
            let step = self.script_step(&run, listed, role_prices, graph);
            let [input_price, _, _, output_price] = step.prices;
            let input = visits.uses * (f64::from(listed.usage.input.unwrap_or(0)) + visits.context);
            let output = visits.uses * f64::from(listed.usage.output.unwrap_or(0));
            steps.push(ExpectedStep {
                role: role.clone(),
                step,
                chance: visits.chance,
                uses: visits.uses,
                seconds: visits.uses * listed.time.as_secs(),
                input,
                output,
                cost: (input * input_price + output * output_price) / PRICED_TOKENS,
            });
        }

        ExpectedRequest {
            steps,
            success: expectation.success.min(1.0),
            widest: design.size(counts).widest as usize,
            is_random: design.has_drawn_times() || design.has_drawn_paths(),
            has_flat_prices,
        }
    }

    /// Returns the models that any run calls, sorted.
    fn called_models(&self) -> Arc<[String]> {
        let mut models = BTreeSet::new();
        for run in self.all_runs() {
            models.extend(run.calls().filter_map(|step| Some(run.models[step.model?].clone())));
        }
        models.into_iter().collect()
    }

    /// Builds the work of a replication. Without load, the replications take the recorded runs in turn.
    fn build(&self, seed: u64, replication: u64, mut graph: ScriptBuilder) -> TaskGraph {
        self.add_requests(seed, replication, &mut graph);
        if let Some(lender) = &self.key_lender {
            self.borrow_keys(lender, seed, replication, &mut graph);
        }
        graph.finish()
    }

    /// Gives each step of `graph` the key of the matching step in the same replication of `lender`.
    fn borrow_keys(&self, lender: &WorkflowSource, seed: u64, replication: u64, graph: &mut ScriptBuilder) {
        let mut lent = ScriptBuilder::new(Arc::default(), None);
        lender.add_requests(seed, replication, &mut lent);
        let lent_keys = lent.keys_of_calls_and_tools().map(|key| *key);
        let keys: BTreeMap<u64, u64> = lender.step_marks(seed, replication).into_iter().zip(lent_keys).collect();

        for (mark, key) in self.step_marks(seed, replication).into_iter().zip(graph.keys_of_calls_and_tools()) {
            // The key that follows from a new step's position may have been lent to another step.
            *key = keys.get(&mark).copied().unwrap_or(mark);
        }
    }

    /// Returns the marks of the calls and tools in a replication of a handwritten workflow, in the order of its graph.
    fn step_marks(&self, seed: u64, replication: u64) -> Vec<u64> {
        let Some(design) = self.design() else { return Vec::new() };
        let keys = Keys::new(seed, replication);
        let counts = Counts::new(self.items, self.speakers);
        let seeds = (0..self.request_count()).map(|request| self.draw_request(keys, request, 1).time_seed);
        seeds.flat_map(|seed| design.step_marks(counts, seed)).collect()
    }

    fn request_count(&self) -> usize {
        self.load.as_ref().map_or(1, |load| load.count)
    }

    fn draw_request(&self, keys: Keys, request: usize, run_count: usize) -> DrawnRequest {
        let mut draws = keys.stream_nth(Purpose::Workload, const { key_of("request") }, request as u64);
        let run = draws.below(run_count as u32) as usize;
        let time_seed = draws.bits();
        let gap = Time::from_secs(self.load.as_ref().map_or(0.0, |load| load.interarrival.draw(&mut draws)));
        DrawnRequest { run, time_seed, gap }
    }

    fn add_requests(&self, seed: u64, replication: u64, graph: &mut ScriptBuilder) {
        let keys = Keys::new(seed, replication);
        let run_count = self.run_count();
        let mut arrival = Time::ZERO;
        // Requests that follow the same recorded run are equal and are built once, unless they have drawn times.
        let can_reuse_requests = self.recording().is_some() && self.items.is_none();
        let mut requests_by_run = BTreeMap::new();
        let repeated_design = self.design().filter(|_| self.request_count() > 1);
        let mut fixed_path =
            repeated_design.and_then(|design| design.fixed_path(Counts::new(self.items, self.speakers)));
        let plain_course = Course::default();
        let mut buffers = RequestBuffers::default();
        graph.set_slots(self.slots.clone());

        for request in 0..self.request_count() {
            // Large lists that grow by doubling leave holes in the heap, so the first requests predict their size.
            if request == SIZING_REQUESTS {
                graph.reserve_times((self.request_count() + self.request_count() / 10).div_ceil(SIZING_REQUESTS));
            }
            let DrawnRequest { run: drawn_index, time_seed, gap } = self.draw_request(keys, request, run_count);
            let index = if self.load.is_some() { drawn_index } else { (replication % run_count as u64) as usize };
            if let Some(path) = &mut fixed_path {
                let run = self.changes.retime(Cow::Borrowed(path.redraw(time_seed)));
                self.add_request(&run, &plain_course, arrival, &mut buffers, graph);
            } else if can_reuse_requests {
                let (run, course) = requests_by_run.entry(index).or_insert_with(|| self.request(index, time_seed));
                self.add_request(run, course, arrival, &mut buffers, graph);
            } else {
                let (run, course) = self.request(index, time_seed);
                self.add_request(&run, &course, arrival, &mut buffers, graph);
            }
            arrival += gap;
        }
    }
}

/// The random draws of one request.
struct DrawnRequest {
    /// The index of the recorded run that the request follows under load.
    run: usize,
    /// Draws the path and the times.
    time_seed: u64,
    /// The time until the next request arrives.
    gap: Time,
}

/// The lists that adding a request needs. They are kept from one request to the next.
#[derive(Default)]
struct RequestBuffers<'a> {
    /// By role of the request's run.
    role_prices: Vec<Option<&'a RolePrices>>,
    /// By task of the request's run.
    ends: Vec<TaskEnd>,
    dependencies: Vec<TaskId>,
}

/// The end of a task of a run, in the graph that is being built.
struct TaskEnd {
    last_step: TaskId,
    /// True if another task waits for this one.
    is_awaited: bool,
}

/// Adds a step that takes no time, and only waits for others.
fn add_join(dependencies: &[TaskId], graph: &mut ScriptBuilder) -> TaskId {
    graph.push(["join", ""], dependencies, RecordedCost::default(), ScriptStep::of_program())
}

/// The embeddings of a request, until one of its calls takes them on. Only calls have tokens in a simulation.
#[derive(Default)]
struct UnbilledEmbeddings {
    counts: Embeddings,
    cost: f64,
}

impl UnbilledEmbeddings {
    /// Adds the embeddings to a call, and their cost to the three prices of its `input_tokens`.
    fn bill_with(self, call: &mut ScriptStep, input_tokens: u32) {
        call.embeddings = self.counts;
        for price in &mut call.prices[..3] {
            *price += PRICED_TOKENS * self.cost / f64::from(input_tokens);
        }
    }
}

/// The graphs of a workflow. The graph of the first replication is built once, because every scenario holds it anyway.
pub(super) struct WorkflowGraphs {
    source: Arc<WorkflowSource>,
    models: Arc<[String]>,
    origin: ScriptOrigin,
    policy: Option<Arc<ScriptPolicy>>,
    seed: u64,
    first: Arc<TaskGraph>,
}

impl WorkflowGraphs {
    /// Builds the first graph, which shares as much memory as it can with a `known` graph.
    pub(super) fn new(source: Arc<WorkflowSource>, seed: u64, known: Option<KnownGraph<'_>>) -> WorkflowGraphs {
        let models = source.called_models();
        let mut graph = ScriptBuilder::new(Arc::clone(&models), None);
        let origin = source.origin(&graph);
        graph.set_origin(origin.clone());
        let policy = source.design().and_then(|design| design.policy(&source.changes)).map(Arc::new);
        graph.set_policy(policy.clone());

        let first = match known {
            None => source.build(seed, 0, graph),
            Some(KnownGraph::OtherPool(known)) => known.with_slots(source.slots.clone()),
            Some(KnownGraph::Similar(known)) => {
                let mut first = source.build(seed, 0, graph);
                first.share_memory_with(known);
                first
            }
        };
        WorkflowGraphs { source, models, origin, policy, seed, first: Arc::new(first) }
    }

    fn get(&self, seed: u64, replication: u64, spare: Option<TaskGraph>) -> Arc<TaskGraph> {
        if (seed, replication) == (self.seed, 0) {
            return Arc::clone(&self.first);
        }
        let mut graph = ScriptBuilder::new(Arc::clone(&self.models), spare);
        graph.set_origin(self.origin.clone());
        graph.set_policy(self.policy.clone());
        Arc::new(self.source.build(seed, replication, graph))
    }
}

impl GraphSource for WorkflowGraphs {
    fn graph(&self, seed: u64, replication: u64) -> Arc<TaskGraph> {
        self.get(seed, replication, None)
    }

    fn redraw(&self, seed: u64, replication: u64, graph: &mut Arc<TaskGraph>) {
        // The old graph is reused as spare memory, unless something else still holds it.
        let spare = Arc::into_inner(std::mem::replace(graph, Arc::clone(&self.first)));
        *graph = self.get(seed, replication, spare);
    }

    fn identity(&self) -> Option<String> {
        let runs = self.source.recording().map(|runs| runs.digest());
        Some(format!("{} {runs:?}", self.source.identity))
    }
}

//! Builds the span tree of a run, reduced to calls, tools and the spans that contain several of them.
//!
//! The trace stores its spans as a flat list in which each span has the index of its parent. `FlatSpans` orders that
//! list and computes the time of each span. `TreeBuilder` then makes a leaf for each step, and nests the leaves from
//! the inside out. The *stem* of a role is its name without a trailing number: `worker` for `worker3`.
//!
//! A *run* is the whole recording. An *execution* is one activation of a graph node or an agent within the run. The
//! fields `WorkflowStep::run` and `SpanNode::is_run` refer to executions.
//!
//! Time outside calls and tools is reported under the name of the span in which most of it passed. That span is said
//! to *explain* the time. The *shape* of a span identifies the set of role stems that make the calls inside it.
//!
//! A node has two intervals. `opened` and `closed` include the spans that wrap the node, whereas `start` and `end`
//! cover only its steps.

use std::collections::{BTreeMap, BTreeSet};

use super::conversation::Turn;
use super::delegation::{SpanFacts, delegated};
use super::node::{CallShape, NO_CALLS, SpanNode};
use super::siblings::{add_tails, move_tools_after_call, separate_streamed_calls, trim_late_closings};
use super::step::{StepClass, WorkflowStep, role_stem};
use super::tasks::most_at_once;
use crate::engine::Time;
use crate::trace::model::{Operation, Quality, Trace, TraceStep};
use crate::trace::pool::PoolDoubt;
use crate::trace::span_tree::StoredSpan;

/// Spans that are nested deeper than this become siblings, which bounds all recursion over the tree.
const MAX_DEPTH: usize = 100;
/// The most quoted calls that are kept for a span.
const MAX_QUOTES: usize = 16;
/// A name with this many digits is taken to contain an id.
const ID_DIGITS: usize = 8;

/// A recorded run. Times count from the start of its outermost span.
pub(super) struct SpanRun {
    pub(super) root: SpanNode,
    pub(super) steps: Vec<WorkflowStep>,
    pub(super) roles: Vec<String>,
    pub(super) models: Vec<String>,
    pub(super) tools: Vec<String>,
    /// The class and the name of each span that explains time outside calls and tools.
    pub(super) spans: Vec<(StepClass, String)>,
    pub(super) end: Time,
    /// True for a bare list of calls, in which no call is known to do the same work as another.
    pub(super) lacks_roles: bool,
}

impl SpanRun {
    /// Returns the run of a trace, or `None` without a step.
    pub(super) fn of(trace: &Trace) -> Option<SpanRun> {
        let mut flat = FlatSpans::new(trace);
        let (earliest_us, latest_us) = flat.whole_interval()?;
        // A wrapper can open before the first step, which is time zero of the trace.
        let clock_offset = Time::from_us((-earliest_us).max(0) as u64);
        flat.move_agents_into_tools(trace);

        let mut builder = TreeBuilder {
            trace,
            clock_offset,
            lacks_roles: lacks_roles(trace, &flat.spans),
            steps: Vec::new(),
            longest_explained_gaps: Vec::new(),
            names: RunNames::default(),
        };
        let leaves = builder.leaves(&flat.spans, &flat.step_indices);
        number_executions(&flat, &leaves, &mut builder.steps);
        let root = builder.nest(&flat, leaves)?;

        Some(SpanRun {
            root,
            end: builder.time_since_start(latest_us),
            lacks_roles: builder.lacks_roles,
            steps: builder.steps,
            roles: builder.names.roles.list,
            models: builder.names.models.list,
            tools: builder.names.tools.list,
            spans: builder.names.spans.list,
        })
    }
}

/// The steps of a trace without any nesting, in the order of the trace.
pub(super) struct FlatSteps {
    pub(super) steps: Vec<WorkflowStep>,
    pub(super) roles: Vec<String>,
    pub(super) models: Vec<String>,
}

impl FlatSteps {
    /// `role_of` gives the role of a step.
    pub(super) fn new<'a>(trace: &'a Trace, role_of: impl Fn(&TraceStep) -> &'a str) -> FlatSteps {
        let mut builder = TreeBuilder {
            trace,
            clock_offset: Time::ZERO,
            lacks_roles: false,
            steps: Vec::new(),
            longest_explained_gaps: Vec::new(),
            names: RunNames::default(),
        };
        let steps =
            trace.steps.iter().enumerate().map(|(index, step)| builder.workflow_step(index, role_of(step))).collect();
        FlatSteps { steps, roles: builder.names.roles.list, models: builder.names.models.list }
    }
}

/// Returns the time that the outermost spans of a run last before its time zero, and after its last step.
pub(super) fn time_around_steps(trace: &Trace) -> Option<(Time, Time)> {
    let (start_us, end_us) = FlatSpans::new(trace).whole_interval()?;
    let last_step_end = trace.steps.iter().map(|step| step.end).max()?;
    Some((Time::from_us(start_us.min(0).unsigned_abs()), Time::from_us(end_us as u64) - last_step_end))
}

/// Finds the tools that ran agents which were recorded beside them. Returns the start and the end of those agents' work
/// by the index of the tool's step.
pub fn delegating_tools(trace: &Trace) -> BTreeMap<usize, (Time, Time)> {
    let flat = FlatSpans::new(trace);
    let mut tools = BTreeMap::new();
    for (agent, tool) in flat.agents_in_tools(trace) {
        let (Some(step), Some((start_us, end_us))) = (flat.step_indices[tool], flat.times[agent]) else { continue };
        let work = (Time::from_us(start_us.max(0) as u64), Time::from_us(end_us.max(0) as u64));
        tools.entry(step).and_modify(|known| *known = cover(*known, work)).or_insert(work);
    }
    tools
}

/// A start and an end in microseconds on the clock of the trace. Times before the first step are negative.
type IntervalUs = (i64, i64);

/// The index of a span, and the index of its parent in the tree.
#[derive(Clone, Copy)]
struct Placement {
    index: usize,
    parent: Option<usize>,
}

/// The spans of a trace before they are nested. All lists except `order` are indexed by span.
struct FlatSpans<'a> {
    spans: Vec<StoredSpan>,
    /// The index of each span's step in the trace; `None` for a span that only wraps other spans.
    step_indices: Vec<Option<usize>>,
    /// The steps that `step_indices` refers to.
    steps: Vec<Option<&'a TraceStep>>,
    /// The time of each span; `None` for a span without any step inside.
    times: Vec<Option<IntervalUs>>,
    /// All spans, with each parent before its children.
    order: Vec<Placement>,
}

impl<'a> FlatSpans<'a> {
    fn new(trace: &'a Trace) -> FlatSpans<'a> {
        let (spans, step_indices) = all_spans(trace);
        let steps: Vec<_> = step_indices.iter().map(|index| index.map(|index| &trace.steps[index])).collect();
        let order = parents_first(&spans);
        let times = intervals(&order, &spans, &steps);
        FlatSpans { spans, step_indices, steps, times, order }
    }

    /// Returns the earliest start and the latest end of all spans.
    fn whole_interval(&self) -> Option<IntervalUs> {
        self.times.iter().flatten().copied().reduce(cover)
    }

    /// Returns true if a span is one execution of a graph node or of an agent.
    fn is_execution(&self, index: usize) -> bool {
        self.spans[index].graph_step.is_some() || has_operation(self.steps[index], Operation::InvokeAgent)
    }

    /// Returns the span of each agent that was recorded beside the tool that ran it, and the span of that tool.
    fn agents_in_tools(&self, trace: &Trace) -> Vec<(usize, usize)> {
        let are_calls_sequential = most_calls_at_once(trace) == 1;
        delegated(&span_facts(trace, self), are_calls_sequential)
    }

    /// Makes each agent that a tool ran a child of that tool, if the agent was recorded beside the tool.
    fn move_agents_into_tools(&mut self, trace: &Trace) {
        let moves = self.agents_in_tools(trace);
        if moves.is_empty() {
            return;
        }
        for (agent, tool) in moves {
            self.spans[agent].parent = Some(tool);
        }
        self.order = parents_first(&self.spans);
    }
}

fn most_calls_at_once(trace: &Trace) -> usize {
    most_at_once(trace.steps.iter().filter(|step| step.is_call()).map(|call| (call.start, call.end)))
}

/// Returns true for a bare list of calls, in which no call is known to do the same work as another.
fn lacks_roles(trace: &Trace, spans: &[StoredSpan]) -> bool {
    let is_flat = spans.iter().all(|span| span.parent.is_none() && span.role.is_none());
    // If the calls may be chains or a pool, one name for all of them does not tell which.
    let is_open = trace.header.table_pool().is_some_and(|table| table.doubt == Some(PoolDoubt::NoItems));
    let has_one_name = is_open && trace.header.agents.len() == 1;
    let has_agent_names = trace.quality("gen_ai.agent.name") == Some(Quality::Recorded) && !has_one_name;
    if !is_flat || has_agent_names {
        return false;
    }
    // A flat list of sequential calls can be the loop of one agent, unless the calls come from a table of calls.
    trace.header.is_application() || most_calls_at_once(trace) > 1
}

/// The class and the name under which the time that a span explains is reported.
type SpanName<'a> = (StepClass, &'a str);
/// The name for time that no named span explains.
pub(super) const PROGRAM: &str = "program";
const UNNAMED: SpanName<'static> = (StepClass::Untraced, PROGRAM);

fn span_name<'a>(trace: &'a Trace, span: &'a StoredSpan, step: Option<&TraceStep>) -> SpanName<'a> {
    if let Some(step) = step
        && step.operation == Operation::ExecuteTool
        && let Some(tool) = step.more().tool
    {
        return (StepClass::Tool, trace.name(tool));
    }

    let stored_name = span.name.as_deref().filter(|name| !is_generated(name));
    let agent_name = step.map(|step| agent(trace, step)).filter(|name| !is_generated(name));
    (StepClass::Untraced, stored_name.or(agent_name).unwrap_or(PROGRAM))
}

/// Returns true for a name with an id in it, which differs from run to run.
fn is_generated(name: &str) -> bool {
    name.chars().filter(char::is_ascii_digit).count() >= ID_DIGITS
}

fn has_operation(step: Option<&TraceStep>, operation: Operation) -> bool {
    step.is_some_and(|step| step.operation == operation)
}

/// Returns the smallest range that includes two ranges.
fn cover<T: Ord>((start, end): (T, T), (other_start, other_end): (T, T)) -> (T, T) {
    (start.min(other_start), end.max(other_end))
}

/// Returns what is needed to find the agents that tools ran.
fn span_facts<'a>(trace: &'a Trace, flat: &'a FlatSpans<'_>) -> Vec<SpanFacts<'a>> {
    let mut facts = vec![SpanFacts::default(); flat.spans.len()];
    // Children come first, so that each span can pass the role of its calls up to its parent.
    for &Placement { index, parent } in flat.order.iter().rev() {
        let span = &flat.spans[index];
        let step = flat.steps[index];
        let role = step.map(|step| span.role.as_deref().unwrap_or_else(|| agent(trace, step)));
        let is_call = step.is_some_and(|step| step.is_call() && !step.is_side_call());
        let caller = if is_call { role } else { facts[index].call_role };
        facts[index] = SpanFacts {
            parent,
            times: flat.times[index].unwrap_or_default(),
            call_role: caller,
            tool_user_role: if has_operation(step, Operation::ExecuteTool) { role } else { None },
            tool_name: step.and_then(|step| step.more().tool).map(|tool| trace.name(tool)),
            is_agent: has_operation(step, Operation::InvokeAgent) || has_operation(step, Operation::InvokeWorkflow),
            is_graph_node: span.graph_step.is_some(),
        };
        if let Some(parent) = parent {
            facts[parent].call_role = caller.or(facts[parent].call_role);
        }
    }
    facts
}

/// Returns the name of the agent of a step. That is also the step's role, unless its span states a different role.
pub(super) fn agent<'a>(trace: &'a Trace, step: &TraceStep) -> &'a str {
    trace.header.agents.get(step.agent.index()).map_or("agent", |agent| &agent.name)
}

/// Returns the stored spans, followed by a new span for each step that has none. The second list has the index of each
/// span's step.
fn all_spans(trace: &Trace) -> (Vec<StoredSpan>, Vec<Option<usize>>) {
    let mut spans = trace.header.spans();
    let id_of = |step: usize| &*trace.steps[step].id;

    // Match the stored spans with their steps by id.
    let mut unmatched_steps: BTreeMap<&str, usize> = (0..trace.steps.len()).map(|step| (id_of(step), step)).collect();
    let mut step_indices: Vec<Option<usize>> = Vec::new();
    for span in &spans {
        step_indices.push(span.step.as_deref().and_then(|id| unmatched_steps.remove(id)));
    }
    let steps_without_span: Vec<usize> =
        (0..trace.steps.len()).filter(|&step| unmatched_steps.contains_key(id_of(step))).collect();
    step_indices.extend(steps_without_span.iter().copied().map(Some));

    // A new span becomes a child of the span of its step's parent.
    let mut span_by_step_id: BTreeMap<&str, usize> = BTreeMap::new();
    for (span_index, step) in step_indices.iter().enumerate() {
        if let Some(step) = *step {
            span_by_step_id.insert(id_of(step), span_index);
        }
    }
    for step in steps_without_span {
        let parent = trace.steps[step].more().parent.as_deref().and_then(|id| span_by_step_id.get(id)).copied();
        spans.push(StoredSpan { parent, ..StoredSpan::default() });
    }
    (spans, step_indices)
}

/// Sets the `run` of each step to a number that identifies the step's execution, or to zero outside any execution.
///
/// If executions are nested, a step belongs to the outermost execution whose calls all have the same role. If there is
/// no such execution, the step belongs to the innermost execution.
fn number_executions(flat: &FlatSpans<'_>, leaves: &[Option<SpanNode>], steps: &mut [WorkflowStep]) {
    let has_several_roles = spans_with_several_roles(&flat.order, leaves, steps);

    // For each span, the index of the span of its execution.
    let mut execution_spans: Vec<Option<usize>> = vec![None; leaves.len()];
    for &Placement { index, parent } in &flat.order {
        let outer_execution = parent.and_then(|parent| execution_spans[parent]);
        let starts_execution = flat.is_execution(index) && outer_execution.is_none_or(|outer| has_several_roles[outer]);
        execution_spans[index] = if starts_execution { Some(index) } else { outer_execution };

        if let Some(step) = leaves[index].as_ref().and_then(|leaf| leaf.step) {
            steps[step].run = execution_spans[index].map_or(0, |span| span + 1);
        }
    }
}

/// The roles that make the calls inside a span.
#[derive(Clone, Copy, PartialEq, Eq)]
enum CallingRoles {
    Nobody,
    /// All calls are made by the role with this index.
    One(usize),
    Several,
}

impl CallingRoles {
    fn union(self, other: CallingRoles) -> CallingRoles {
        if self == CallingRoles::Nobody {
            other
        } else if other == CallingRoles::Nobody || other == self {
            self
        } else {
            CallingRoles::Several
        }
    }
}

/// Returns for each span whether the calls inside it are made by more than one role.
fn spans_with_several_roles(order: &[Placement], leaves: &[Option<SpanNode>], steps: &[WorkflowStep]) -> Vec<bool> {
    let mut roles_by_span = vec![CallingRoles::Nobody; leaves.len()];
    for &Placement { index, parent } in order.iter().rev() {
        if let Some(step) = leaves[index].as_ref().and_then(|leaf| leaf.step)
            && steps[step].is_call
        {
            roles_by_span[index] = roles_by_span[index].union(CallingRoles::One(steps[step].role));
        }
        if let Some(parent) = parent {
            roles_by_span[parent] = roles_by_span[parent].union(roles_by_span[index]);
        }
    }
    roles_by_span.into_iter().map(|roles| roles == CallingRoles::Several).collect()
}

/// Returns each span with its parent, parents first. Cycles are cut, and the depth is limited.
fn parents_first(spans: &[StoredSpan]) -> Vec<Placement> {
    let mut children = vec![Vec::new(); spans.len()];
    for (index, span) in spans.iter().enumerate() {
        if let Some(parent) = span.parent {
            children[parent].push(index);
        }
    }

    let mut order = Vec::with_capacity(spans.len());
    let mut is_placed = vec![false; spans.len()];
    let roots = (0..spans.len()).filter(|&index| spans[index].parent.is_none());
    // Spans that no root reaches are in a cycle, and are tried as roots afterwards.
    for root in roots.chain(0..spans.len()) {
        // The spans that are still to be placed, each with its depth.
        let mut unvisited = vec![(Placement { index: root, parent: None }, 0)];
        while let Some((Placement { index, parent }, depth)) = unvisited.pop() {
            if is_placed[index] {
                continue;
            }
            is_placed[index] = true;
            order.push(Placement { index, parent });

            let parent_of_children = if depth < MAX_DEPTH { Some(index) } else { parent };
            for &child in &children[index] {
                unvisited.push((Placement { index: child, parent: parent_of_children }, depth + 1));
            }
        }
    }
    order
}

/// Returns the start and end of each span with everything inside it, in microseconds on the clock of the trace.
fn intervals(order: &[Placement], spans: &[StoredSpan], steps: &[Option<&TraceStep>]) -> Vec<Option<IntervalUs>> {
    let mut times: Vec<Option<IntervalUs>> = vec![None; spans.len()];
    // Children come first, so the time of a span already covers its children when the span is reached.
    for &Placement { index, parent } in order.iter().rev() {
        let before = signed_us(spans[index].before_us.unwrap_or(0));
        let after = signed_us(spans[index].after_us.unwrap_or(0));
        let own_step = steps[index].map(|step| (signed_us(step.start.as_us()), signed_us(step.end.as_us())));
        let content = cover_known(times[index], own_step);
        times[index] = content.map(|(start, end)| (start - before, end + after));

        if let Some(parent) = parent {
            times[parent] = cover_known(times[parent], times[index]);
        }
    }
    times
}

/// Returns the smallest interval that includes both intervals. An unknown interval is ignored.
fn cover_known(one: Option<IntervalUs>, other: Option<IntervalUs>) -> Option<IntervalUs> {
    match (one, other) {
        (Some(one), Some(other)) => Some(cover(one, other)),
        _ => one.or(other),
    }
}

/// Converts microseconds to a signed number, capped at the longest time.
fn signed_us(us: u64) -> i64 {
    us.min(Time::LONGEST.as_us()) as i64
}

/// Values, numbered in the order in which they were added.
#[derive(Default)]
struct Numbered<T> {
    list: Vec<T>,
    numbers: BTreeMap<T, usize>,
}

impl<T: Ord + Clone> Numbered<T> {
    fn number(&mut self, value: T) -> usize {
        *self.numbers.entry(value).or_insert_with_key(|value| {
            self.list.push(value.clone());
            self.list.len() - 1
        })
    }
}

/// The names that steps and nodes refer to by index.
#[derive(Default)]
struct RunNames {
    roles: Numbered<String>,
    stems: Numbered<String>,
    models: Numbered<String>,
    tools: Numbered<String>,
    spans: Numbered<(StepClass, String)>,
    /// Sets of indices into `stems`. A `CallShape` is the number of a set plus one, so that zero can mean no calls.
    shapes: Numbered<BTreeSet<usize>>,
}

impl RunNames {
    /// Returns the shape of a span whose calls are made by these role stems.
    fn shape_of(&mut self, stems: BTreeSet<usize>) -> CallShape {
        if stems.is_empty() { NO_CALLS } else { 1 + self.shapes.number(stems) }
    }

    /// Returns the shape of a span that consists of these children.
    fn combined_shape(&mut self, children: &[SpanNode]) -> CallShape {
        let mut shapes: BTreeSet<CallShape> = children.iter().map(|child| child.shape).collect();
        shapes.remove(&NO_CALLS);
        let stems = shapes.iter().filter_map(|shape| self.shapes.list.get(shape - 1)).flatten().copied().collect();
        self.shape_of(stems)
    }
}

/// A span that has a step of its own.
struct SpanWithStep {
    span: usize,
    /// Index of the step in the trace.
    source: usize,
}

/// Returns the spans whose step is a call, a tool or a wait rather than a container, by the start of that step.
fn leaf_spans_by_start(trace: &Trace, step_indices: &[Option<usize>]) -> Vec<SpanWithStep> {
    let mut leaf_spans = Vec::new();
    for (span, &source) in step_indices.iter().enumerate() {
        if let Some(source) = source {
            leaf_spans.push(SpanWithStep { span, source });
        }
    }
    leaf_spans.sort_by_key(|leaf| trace.steps[leaf.source].start);
    leaf_spans.retain(|leaf| !trace.steps[leaf.source].operation.is_container());
    leaf_spans
}

/// Turns spans into nodes, and collects the workflow steps and the names that the nodes refer to.
struct TreeBuilder<'a> {
    trace: &'a Trace,
    /// Time from the start of the run to time zero of the trace.
    clock_offset: Time,
    /// True for a bare list of calls, in which no call is known to do the same work as another.
    lacks_roles: bool,
    steps: Vec<WorkflowStep>,
    /// For each recorded step, the longest part of the time before it that one span explains.
    longest_explained_gaps: Vec<Time>,
    names: RunNames,
}

impl TreeBuilder<'_> {
    /// Converts a time on the clock of the trace to a time since the start of the run.
    fn time_since_start(&self, trace_us: i64) -> Time {
        Time::from_us((trace_us + self.clock_offset.as_us() as i64) as u64)
    }

    /// Builds the nodes around the leaves from the inside out, and returns the root.
    fn nest(&mut self, flat: &FlatSpans<'_>, mut leaves: Vec<Option<SpanNode>>) -> Option<SpanNode> {
        let mut children: Vec<Vec<SpanNode>> = flat.spans.iter().map(|_| Vec::new()).collect();
        let mut roots = Vec::new();

        for &Placement { index, parent } in flat.order.iter().rev() {
            let step = flat.steps[index];
            let name = span_name(self.trace, &flat.spans[index], step);
            let own_children = std::mem::take(&mut children[index]);
            let Some(mut node) = self.span_node(leaves[index].take(), own_children, name) else { continue };

            if let Some((start_us, end_us)) = flat.times[index] {
                self.widen(&mut node, self.time_since_start(start_us), self.time_since_start(end_us), name);
            }
            node.graph_step = flat.spans[index].graph_step;
            node.is_tool |= has_operation(step, Operation::ExecuteTool);
            // A call can carry the graph step of its node, but is not itself an execution of that node.
            let is_call = step.is_some_and(TraceStep::is_call);
            node.is_run |= flat.is_execution(index) && !is_call;

            match parent {
                Some(parent) => children[parent].push(node),
                None => roots.push(node),
            }
        }
        self.span_node(None, roots, UNNAMED)
    }

    /// Adds the workflow steps in order of start. Returns for each span its leaf, if the span is a call, a tool or a
    /// wait.
    fn leaves(&mut self, spans: &[StoredSpan], step_indices: &[Option<usize>]) -> Vec<Option<SpanNode>> {
        let trace = self.trace;
        let mut leaves: Vec<Option<SpanNode>> = spans.iter().map(|_| None).collect();
        // Maps the id of each call so far to the index of its workflow step.
        let mut call_by_id: BTreeMap<&str, usize> = BTreeMap::new();

        for SpanWithStep { span, source } in leaf_spans_by_start(trace, step_indices) {
            let mut leaf = self.add_leaf(source, spans[span].role.as_deref());
            let quoted_ids = spans[span].quotes.iter().flatten();
            leaf.quotes = quoted_ids.filter_map(|id| call_by_id.get(&**id)).copied().collect();
            if leaf.has_call {
                call_by_id.insert(&trace.steps[source].id, leaf.first);
            }
            leaves[span] = Some(leaf);
        }
        leaves
    }

    /// Adds the workflow step for the trace step with index `source`, and returns its node.
    fn add_leaf(&mut self, source: usize, stored_role: Option<&str>) -> SpanNode {
        let trace = self.trace;
        let recorded = &trace.steps[source];
        let role = stored_role.unwrap_or_else(|| agent(trace, recorded));
        let step = self.workflow_step(source, role);

        let has_call = step.is_call || recorded.is_failed_attempt();
        let index = self.steps.len();
        let mut node = SpanNode {
            opened: step.start,
            closed: step.end(),
            start: step.start,
            end: step.end(),
            step: Some(index),
            // The index of the node's first step.
            first: index,
            last_call: step.is_call.then_some(index),
            has_call,
            is_failed_call: has_call && !step.is_call,
            ends_in_tool: step.tools > 0,
            is_bare_row: self.lacks_roles && trace.header.is_application(),
            ..SpanNode::default()
        };
        // A side call is only billed usage within another call, so it says nothing about the order of the work.
        if has_call && !recorded.is_side_call() {
            node.shape = self.shape_of_call(source, role);
            node.turn = Turn::of(&step);
            if step.failed {
                node.failed_input = step.usage.input.filter(|&tokens| tokens > 0).map(u64::from);
            }
        }

        self.steps.push(step);
        self.longest_explained_gaps.push(Time::ZERO);
        node
    }

    /// Converts the trace step with index `source`, and numbers the names of its role, tool and model.
    fn workflow_step(&mut self, source: usize, role: &str) -> WorkflowStep {
        let trace = self.trace;
        let names = &mut self.names;
        let recorded = &trace.steps[source];
        let is_call = recorded.is_call();
        let is_tool = recorded.operation == Operation::ExecuteTool;
        let tool = is_tool.then(|| recorded.more().tool.map_or("tool", |tool| trace.name(tool)));
        let has_tokens = recorded.usage.input.is_some_and(|tokens| tokens > 0);
        let is_billed_attempt = recorded.is_failed_attempt() && has_tokens;
        let model = if is_call || is_billed_attempt { trace.model_of(recorded) } else { None };

        WorkflowStep {
            role: names.roles.number(role.to_owned()),
            is_call,
            tools: usize::from(is_tool),
            tool: tool.map(|tool| names.tools.number(tool.to_owned())),
            source,
            model: model.map(|model| names.models.number(model.to_owned())),
            time: recorded.end - recorded.start,
            usage: recorded.usage,
            billing: recorded.billing_details(),
            max_tokens: recorded.max_tokens(),
            failed: recorded.more().error.is_some(),
            is_billed_attempt,
            start: recorded.start + self.clock_offset,
            ..WorkflowStep::default()
        }
    }

    /// Returns the shape of a single call, which is the trace step with index `source`.
    fn shape_of_call(&mut self, source: usize, role: &str) -> CallShape {
        // Without roles, each call gets a stem of its own, so that no two calls look like the same work.
        let stem = if self.lacks_roles { source.to_string() } else { role_stem(role).to_owned() };
        let stem_index = self.names.stems.number(stem);
        self.names.shape_of([stem_index].into())
    }

    /// Names the gap before a step after the span that explains the most of it.
    fn attribute_gap(&mut self, step: usize, time: Time, (class, name): SpanName<'_>) {
        if time > self.longest_explained_gaps[step] {
            self.longest_explained_gaps[step] = time;
            self.steps[step].span = Some(self.names.spans.number((class, name.to_owned())));
        }
    }

    /// Gives a node the times of a span around it.
    fn widen(&mut self, node: &mut SpanNode, opened: Time, closed: Time, name: SpanName<'_>) {
        self.attribute_gap(node.first, node.opened - opened, name);

        let tail = closed - node.closed;
        if tail > node.longest_tail {
            let (class, label) = name;
            node.longest_tail = tail;
            node.tail_span = Some(self.names.spans.number((class, label.to_owned())));
        }
        node.opened = opened.min(node.opened);
        node.closed = closed.max(node.closed);
    }

    /// Returns the node of a span, from the leaf of its step, if it has one, and its children.
    fn span_node(
        &mut self,
        leaf: Option<SpanNode>,
        mut children: Vec<SpanNode>,
        name: SpanName<'_>,
    ) -> Option<SpanNode> {
        match leaf {
            Some(mut call) if call.has_call => {
                move_tools_after_call(&mut call, &mut children, &mut self.steps);
                children.push(call);
            }
            // A tool that runs an agent or several tools is only a wrapper. Any other tool stays a leaf, and a single
            // child inside the tool is dropped.
            Some(tool) if children.len() < 2 && !children.iter().any(|child| child.has_call) => return Some(tool),
            _ => {}
        }

        if children.len() < 2 {
            return children.pop();
        }

        children.sort_by_key(|child| (child.opened, child.start, child.end, child.step));
        // Remove the overlaps that only come from the way in which spans are recorded.
        separate_streamed_calls(&mut children, &mut self.steps);
        trim_late_closings(&mut children, &mut self.steps);
        add_tails(&mut children, &mut self.steps);
        self.node_around(children, name)
    }

    /// Returns the node around some children, which are sorted by the time at which they opened and must not be empty.
    fn node_around(&mut self, children: Vec<SpanNode>, name: SpanName<'_>) -> Option<SpanNode> {
        // The pauses between the children are attributed to this span.
        let mut closed = children[0].opened;
        for child in &children {
            self.attribute_gap(child.first, child.opened - closed, name);
            closed = closed.max(child.closed);
        }

        let first = children.iter().map(|child| child.first).min()?;
        // Only quotes of calls before this node show a dependency on another node. The latest of them are kept.
        let all_quotes: BTreeSet<usize> = children.iter().flat_map(|child| &child.quotes).copied().collect();
        let quotes = all_quotes.range(..first).rev().take(MAX_QUOTES).copied().collect();
        Some(SpanNode {
            opened: children[0].opened,
            closed,
            first,
            last_call: children.iter().filter_map(|child| child.last_call).max(),
            quotes,
            ends_in_tool: children.last()?.ends_in_tool,
            start: children.iter().map(|child| child.start).min()?,
            end: children.iter().map(|child| child.end).max()?,
            shape: self.names.combined_shape(&children),
            turn: Turn::spanning(children.iter().filter_map(|child| child.turn)),
            has_call: children.iter().any(|child| child.has_call),
            children,
            ..SpanNode::default()
        })
    }
}

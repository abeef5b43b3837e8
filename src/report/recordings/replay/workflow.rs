//! The roles and the graph of recorded workflows.
//!
//! A *role* is an agent or node of the framework, and a *fan-out* is a group of tasks that can run side by side.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::cost::PartCost;
use super::streams::tool_pauses;
use crate::engine::Time;
use crate::problem::{one_line, plural};
use crate::report::document::Document;
use crate::report::json_seconds;
use crate::report::recordings::application::{Application, RecordedRequest};
use crate::report::render::chart::svg::cut;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::scenario::PriceFile;
use crate::trace::workflow::{self, StepOrdering, Workflow, WorkflowStep, role_stem};
use crate::trace::{Operation, TokenUsage, Trace};

/// The maximum length of the graph in text. The page and JSON have all of it.
const MAX_OUTLINE_LENGTH: usize = 400;

/// One run of a workflow.
#[derive(Clone, Debug)]
pub(super) struct WorkflowRun {
    id: String,
    /// `None` if no call was answered.
    graph: Option<Workflow>,
    /// True if a fan-out was inferred only from a role that repeats.
    is_inferred: bool,
    /// Type of the error in which the run ended.
    error: Option<String>,
    /// Empty until [`WorkflowRun::count_roles`] is called.
    roles: Vec<RoleTotals>,
    /// The cost of each step of the trace. Empty until [`WorkflowRun::count_roles`] is called.
    costs: Vec<Option<f64>>,
}

/// The totals of the agents or nodes with one name. Numbered names, such as `worker1` and `worker2`, are one role.
#[derive(Clone, Debug, Default)]
struct RoleTotals {
    name: String,
    calls: usize,
    call_time: Time,
    tools: usize,
    tool_time: Time,
    tokens: TokenUsage,
    cost: PartCost,
}

impl WorkflowRun {
    /// Returns `None` if the trace is not a recording of a workflow.
    pub(super) fn of(trace: &Trace) -> Option<WorkflowRun> {
        if !workflow::is_workflow(trace) {
            return None;
        }

        let graph = Workflow::of(trace, StepOrdering::Likely);
        let is_inferred = graph.as_ref().is_some_and(|graph| !graph.guesses().is_empty());
        let failure = trace.header.outcome.as_ref().filter(|outcome| outcome.success == Some(false));
        let error = failure.map(|outcome| outcome.reason.clone().unwrap_or_else(|| "error".to_owned()));
        Some(WorkflowRun {
            id: trace.header.trace.clone(),
            graph,
            is_inferred,
            error,
            roles: Vec::new(),
            costs: Vec::new(),
        })
    }

    /// Adds up the calls, tools and cost of each role.
    pub(super) fn count_roles(&mut self, trace: &Trace, prices: &PriceFile) {
        let costs: Vec<PartCost> = trace.steps.iter().map(|step| PartCost::new(trace, &[step], prices)).collect();
        self.costs = costs.iter().map(PartCost::total).collect();

        let pauses = tool_pauses(trace);
        let names = workflow::step_roles(trace);
        let mut parts = Vec::new();
        for (index, ((step, name), cost)) in trace.steps.iter().zip(names).zip(costs).enumerate() {
            let is_tool = step.operation == Operation::ExecuteTool;
            if !step.is_call() && !is_tool && cost.bill.calls == 0 {
                continue;
            }

            let mut part = RoleTotals { name: role_stem(&name).to_owned(), cost, ..RoleTotals::default() };
            let time = step.end - step.start;
            if is_tool {
                part.tools = 1;
                part.tool_time = time;
            } else {
                // A failed attempt does not count as a call, but its tokens are billed.
                part.tokens = step.tokens().unwrap_or_default();
                if step.is_call() {
                    part.calls = 1;
                    let paused = pauses.get(&index).map_or(Time::ZERO, |&(_, length)| length);
                    part.call_time = time - paused;
                }
            }
            parts.push(part);
        }
        self.roles = sum_by_name(parts.into_iter());
    }

    pub(super) fn to_json(&self) -> Value {
        let roles = self.roles.iter().map(|role| {
            json!({
                "role": role.name, "calls": role.calls, "call_s": json_seconds(role.call_time),
                "tools": role.tools, "tool_s": json_seconds(role.tool_time),
                "input_tokens": role.tokens.input(), "output_tokens": role.tokens.output, "cost": role.cost.total(),
            })
        });
        let graph = self.graph.as_ref().map(|graph| graph_json(graph, self.is_inferred));

        json!({ "error": self.error, "roles": roles.collect::<Value>(), "graph": graph })
    }
}

fn graph_json(graph: &Workflow, is_inferred: bool) -> Value {
    let tasks = graph.tasks.iter().map(|task| {
        let steps: Value = task.steps.iter().map(|step| step_json(graph, step)).collect();
        json!({ "after": task.after, "steps": steps })
    });
    json!({
        "outline": graph.outline().to_string(), "order_inferred": is_inferred,
        "recorded_s": json_seconds(graph.recorded), "tail_s": json_seconds(graph.tail),
        "concurrency": graph.width, "max_concurrency": graph.widest(),
        "items": graph.items(), "speakers": graph.speakers(), "tasks": tasks.collect::<Value>(),
    })
}

fn step_json(graph: &Workflow, step: &WorkflowStep) -> Value {
    json!({
        "role": graph.roles[step.role], "is_call": step.is_call, "tools": step.tools, "failed": step.failed,
        "tool": graph.tool_name(step), "gap_s": json_seconds(step.gap), "time_s": json_seconds(step.time),
        "input_tokens": step.usage.input, "output_tokens": step.usage.output,
    })
}

/// Adds up roles with the same name, in order of first use.
fn sum_by_name(parts: impl Iterator<Item = RoleTotals>) -> Vec<RoleTotals> {
    let mut roles = Vec::<RoleTotals>::new();
    let mut index_of = BTreeMap::new();
    for part in parts {
        let index = *index_of.entry(part.name.clone()).or_insert(roles.len());
        let Some(role) = roles.get_mut(index) else {
            roles.push(part);
            continue;
        };
        role.calls += part.calls;
        role.call_time += part.call_time;
        role.tools += part.tools;
        role.tool_time += part.tool_time;
        role.tokens += part.tokens;
        role.cost.add(&part.cost);
    }
    roles
}

/// Merges the runs into one [`Application`] and passes it to `show`. Returns `None` if no run has an answered call.
pub(super) fn as_application<T>(runs: &[&WorkflowRun], show: impl FnOnce(&Application<'_>) -> T) -> Option<T> {
    let (requests, costs): (Vec<_>, Vec<_>) = runs
        .iter()
        .filter_map(|run| Some((RecordedRequest { id: Some(&run.id), run: run.graph.as_ref()? }, &run.costs)))
        .unzip();
    let step_cost = |request: usize, step: &WorkflowStep| costs[request].get(step.source).copied().flatten();
    let application = Application::new(&requests, &step_cost)?;
    Some(show(&application))
}

/// Describes the graph of runs.
#[expect(clippy::redundant_closure_for_method_calls, reason = "the method alone has too narrow a lifetime")]
pub(super) fn add_graph(document: &mut Document, runs: &[&WorkflowRun]) {
    let graphs: Vec<&Workflow> = runs.iter().filter_map(|run| run.graph.as_ref()).collect();
    let Some(first_graph) = graphs.first() else { return };

    // One run is shown by its own outline, and several by their merged graph.
    if runs.len() == 1 {
        let outline = cut(&one_line(&first_graph.outline().to_string()), MAX_OUTLINE_LENGTH);
        document.paragraphs([format!("Workflow: {outline}")]);
    } else {
        let lines = as_application(runs, |application| application.lines()).unwrap_or_default();
        document.lines(lines);
    }

    let mut sentences = Vec::new();
    if graphs.iter().any(|graph| graph.widest() > 1) {
        sentences.push("Parts in [ ] can run side by side.".to_owned());
    }
    sentences.push(match graphs.iter().map(|graph| graph.width).max() {
        Some(width @ 2..) => format!("In the recording, up to {width} steps of a request ran at once."),
        _ if has_parallel_tools(&graphs) => "In the recording, only tools ran side by side.".to_owned(),
        _ => "In the recording, the steps of a request ran one at a time.".to_owned(),
    });
    sentences.extend(assumption(runs).map(str::to_owned));
    document.paragraphs([sentences.join(" ")]);
}

fn has_parallel_tools(graphs: &[&Workflow]) -> bool {
    let mut steps = graphs.iter().flat_map(|graph| graph.tasks.iter()).flat_map(|task| task.steps.iter());
    steps.any(|step| step.tools > 1)
}

/// Returns a line that states the assumption, if a fan-out was inferred only from a role that repeats.
pub(super) fn assumption(runs: &[&WorkflowRun]) -> Option<&'static str> {
    let line = "A role that repeats in sequence is assumed to work on independent items.";
    runs.iter().any(|run| run.is_inferred).then_some(line)
}

/// Returns a line on the runs that ended in an error, if there are any.
pub(super) fn errors(runs: &[&WorkflowRun]) -> Option<String> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for error in runs.iter().filter_map(|run| run.error.as_deref()) {
        *counts.entry(error).or_default() += 1;
    }
    // In a tie, the first error in alphabetical order is named.
    let (commonest, _) = counts.iter().min_by_key(|(_, count)| Reverse(**count))?;

    let failed =
        if runs.len() > 1 { plural(counts.values().sum::<usize>(), "request") } else { "The request".to_owned() };
    let qualifier = if counts.len() > 1 { "most often " } else { "" };
    // "error" stands for a failure whose type was not recorded.
    let kind = if *commonest == "error" { String::new() } else { format!(" ({qualifier}{})", one_line(commonest)) };
    Some(format!("{failed} ended in an error{kind}."))
}

pub(super) fn has_several_roles(runs: &[&WorkflowRun]) -> bool {
    let mut names = runs.iter().flat_map(|run| &run.roles).map(|role| &role.name);
    names.next().is_some_and(|first| names.any(|name| name != first))
}

/// Returns a row for each role, with the totals of all runs. Roles beyond `max_rows` share the last row.
pub(super) fn role_table(runs: &[&WorkflowRun], max_rows: usize) -> Table {
    let mut roles = sum_by_name(runs.iter().flat_map(|run| &run.roles).cloned());
    if roles.len() > max_rows {
        roles.sort_by_key(|role| Reverse(role.call_time));
        // The roles with the most call time keep their rows. The others get one name, so that they add up to one row.
        let name = format!("{} more", roles.len() + 1 - max_rows);
        let rest = roles.split_off(max_rows - 1).into_iter().map(|role| RoleTotals { name: name.clone(), ..role });
        roles.extend(sum_by_name(rest));
    }

    let mut columns = vec![Column::text("role", "role")];
    let titles = ["calls", "per call", "tools", "per tool", "tokens in", "tokens out", "cost"];
    columns.extend(titles.map(|title| Column::number(title, title)));
    let mut table = Table::new(columns);
    for role in &roles {
        table.push(vec![
            Cell::text(role.name.clone()),
            Cell::count(role.calls as u64),
            mean_time_cell(role.call_time, role.calls),
            Cell::count(role.tools as u64),
            mean_time_cell(role.tool_time, role.tools),
            tokens_cell(role.tokens.input()),
            tokens_cell(role.tokens.output),
            Cell::shown(role.cost.total(), number::money),
        ]);
    }

    let has_tools = roles.iter().any(|role| role.tools > 0);
    let has_call_times = roles.iter().any(|role| role.call_time > Time::ZERO);
    table.retain(|column, _| match column.key.as_str() {
        "tools" | "per tool" => has_tools,
        "per call" => has_call_times,
        _ => true,
    });
    table
}

fn mean_time_cell(time: Time, count: usize) -> Cell {
    Cell::shown((count > 0).then(|| time.as_secs() / count as f64), number::seconds)
}

fn tokens_cell(count: u64) -> Cell {
    Cell::shown((count > 0).then_some(count as f64), number::tokens)
}

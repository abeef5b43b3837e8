//! What a task graph allows: its measures, bounds on the speedup, and tasks that may conflict.
//!
//! The *work* is the total size of all tasks, and the *span* is the length of the critical path. An artifact, such as a
//! file, is *contested* if tasks that may run at the same time both write it.

use std::fmt::Write;

use serde_json::{Value, json};

use crate::engine::{ROUNDING_ERROR, Time};
use crate::experiment::Laws;
use crate::experiment::work_bounds::{PLANNED, SerialShare, TaskWeight, WorkBounds, planned};
use crate::plan::Plan;
use crate::prediction::forecast::TaskSchedule;
use crate::problem::plural;
use crate::report::diagrams::task_graph;
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::wording::terms::Terms;
use crate::simulation::Scenario;
use crate::spec::Spec;
use crate::workload::contention::{ContestedArtifact, contested, in_progress};
use crate::workload::measure::{Count, work_and_span};
use crate::workload::{Measure, TaskGraph};

/// The span is divided into this many parts, and the report shows the tasks in progress in each.
const PARTS: usize = 8;
/// The maximum number of contested artifacts that the text lists.
const MAX_CONTESTED: usize = 10;
/// The maximum number of tasks of the critical path that are named.
const MAX_NAMED: usize = 8;
/// A number this close to a whole number rounds to it at one decimal.
const HALF_A_TENTH: f64 = 0.05;

/// The analysis of a scenario's work for some team sizes.
pub(crate) struct PlanReport<'a> {
    scenario: &'a Scenario,
    plan: Option<&'a Plan>,
    /// The theoretical speedups of each team size.
    laws: Vec<(u32, Laws)>,
    /// True if the work grows with the team size.
    is_scaled: bool,
    work: WorkSummary,
    /// Warnings about tasks that may conflict.
    conflict_lines: Vec<String>,
}

impl<'a> PlanReport<'a> {
    pub(crate) fn new(scenario: &'a Scenario, plan: Option<&'a Plan>, sizes: &[u32]) -> PlanReport<'a> {
        let work = WorkSummary::new(scenario);
        let is_scaled = false;
        let laws = sizes
            .iter()
            .map(|&agents| (agents, Laws::new(&work.bounds, agents).with_share(work.serial, agents, is_scaled)))
            .collect();
        PlanReport {
            scenario,
            plan,
            laws,
            is_scaled,
            conflict_lines: conflict_warnings(&scenario.graph, &work.measure),
            work,
        }
    }

    /// Recomputes the speedups for work that grows with the team, as a sweep does. Each size has a scenario in `teams`.
    pub(crate) fn with_scaled_work(self, teams: impl Iterator<Item = (u32, Scenario)>) -> PlanReport<'a> {
        let is_scaled = true;
        let laws = teams.map(|(agents, team)| {
            let laws = Laws::new(&WorkBounds::expected(&team), agents);
            (agents, laws.with_share(SerialShare::over(&team, PLANNED), agents, is_scaled))
        });
        PlanReport { laws: laws.collect(), is_scaled, ..self }
    }

    /// Lists the tasks that may conflict, if there are any.
    pub(crate) fn conflicts(&self) -> Option<String> {
        let pairs = plural(self.work.measure.write_overlaps.value(), "pair");
        (!self.conflict_lines.is_empty())
            .then(|| format!("{pairs} of tasks may conflict:\n{}", self.conflict_lines.join("\n")))
    }

    /// Adds the tasks that may conflict, and the artifacts that they contest.
    fn add_conflicts(&self, document: &mut Document, detail: Detail) {
        if detail.is_page() {
            document.heading("Files that parallel tasks write");
        }
        document.gap().line("Tasks that may conflict (order them, or give the file to one task):");
        document.details(self.conflict_lines.iter().map(|line| format!("  {line}"))).gap();
        document.table(contested_table(self.scenario, &self.work.contested, MAX_CONTESTED), TableFit::Whole);
        if !Spec::of(self.scenario).has_tool_loops() {
            document.line("tokens at risk: the most work that is lost if the last write wins");
        }
    }

    /// Explains what the bounds ignore, and how the plan was read.
    fn method_lines(&self, terms: Terms) -> Vec<String> {
        let caveat = if terms.is_workflow {
            "The bounds ignore rate limits and retries; brooks sweep simulates them."
        } else {
            "The bounds ignore the cost of coordination; brooks forecast simulates it."
        };
        let mut lines = vec![caveat.to_owned()];
        if let Some(plan) = self.plan {
            lines.push(plan.summary());
            if let Some(selection) = plan.selection() {
                lines.push(format!("Read as tasks: {selection}"));
            }
            lines.extend(plan.warnings().iter().map(ToString::to_string));
        }
        lines
    }
}

impl Report for PlanReport<'_> {
    fn document(&self, detail: Detail) -> Document {
        let PlanReport { scenario, plan, work, .. } = self;
        let terms = scenario_terms(scenario);
        let baseline = baseline_name(scenario);

        let mut document = Document::titled(format!("Plan: {}", scenario.name));
        document.headline(verdict(scenario, work).lines()).gap().details(measures(scenario, work).lines()).gap();
        if detail.is_page() {
            let graph = task_graph::to_html(&TaskSchedule::new(scenario, *plan));
            document.figure(&format!("Task graph{}", replication_note(scenario)), &graph);
            document.heading(&format!("Bounds on the speedup over {baseline}"));
        }

        let from_start =
            if work.last_slow_arrival(scenario).is_some() { ", if all tasks were there from the start" } else { "" };
        let mut table = bounds_table(&self.laws);
        table.set_title("agents", terms.sizes());
        document.table(table, TableFit::Whole).gap();

        document.line(format!("The table gives speedups over {baseline}{from_start}."));
        if self.is_scaled {
            let agents = plural(scenario.team.len() as u64, "agent");
            document.line(format!("The work grows with the team in the table; the lines above it are for {agents}."));
        }
        let (condition, who) = if terms.is_workflow {
            ("Without rate limits", "the workflow")
        } else {
            ("If coordination is free", "a team")
        };
        document.line(format!("{condition}, {who} reaches at least \"greedy\" and at most \"critical path\"."));

        if !self.conflict_lines.is_empty() {
            self.add_conflicts(&mut document, detail);
        }
        if detail.is_page() {
            document.heading("Method").details(self.method_lines(terms));
        }
        document
    }

    fn json(&self) -> Value {
        let PlanReport { scenario, work, .. } = self;
        let measure = &work.measure;
        let bounds = &work.bounds;

        let mut document = json!({ "scenario": scenario.name });
        document["work"] = json!({
            "tasks": work.expected_tasks().map_or(json!(measure.tasks), Into::into),
            "dependencies": measure.edges,
            "work_tokens": work.work_tokens,
            "span_tokens": work.span_tokens,
            "work_s": work.is_time.then_some(bounds.work),
            "span_s": work.is_time.then_some(bounds.span),
            "parallelism": bounds.work / bounds.span,
            "width": measure.width.value(),
            "width_is_exact": matches!(measure.width, Count::Exact(_)),
            "longest_chain": measure.longest_chain,
            "parallel_fraction_by_count": measure.parallel_fraction_by_count(),
            "parallel_fraction_by_size": (work.work_tokens - work.span_tokens) / work.work_tokens,
            "parallel_fraction": bounds.parallel_fraction,
            "write_overlaps": measure.write_overlaps.value(),
        });

        document["work"]["in_progress"] = work.in_progress.clone().into();
        document["work"]["serial_share"] = work.serial.value().into();
        document["bounds"] = bounds_table(&self.laws).to_json();
        document["contested"] = contested_table(scenario, &work.contested, usize::MAX).to_json();
        document["lint"] = self.conflict_lines.clone().into();
        if let Some(plan) = self.plan {
            document["warnings"] = plan.warnings().iter().map(ToString::to_string).collect();
            document["read_as_tasks"] = plan.selection().into();
        }
        document
    }

    fn csv(&self) -> String {
        bounds_table(&self.laws).to_csv()
    }
}

/// The size and shape of a scenario's work. For random work, the size is the mean of the first [`PLANNED`]
/// replications, and the shape comes from replication 0.
struct WorkSummary {
    /// Shape and critical path, by expected time.
    measure: Measure,
    /// The total work, T1.
    work_tokens: f64,
    /// The length of the critical path, Tinf.
    span_tokens: f64,
    /// Number of tasks: the expected one if they are discovered during a run.
    tasks: f64,
    bounds: WorkBounds,
    serial: SerialShare,
    /// True if the bounds are in seconds; else they are in tokens.
    is_time: bool,
    /// Tasks in progress over the span, with enough agents.
    in_progress: Vec<f64>,
    contested: Vec<ContestedArtifact>,
}

impl WorkSummary {
    fn new(scenario: &Scenario) -> WorkSummary {
        let weight = TaskWeight::new(scenario);
        let mut work_tokens = 0.0;
        let mut span_tokens = 0.0;
        let mut tasks = 0.0;
        let mut replications = 0.0;
        for replication in planned(scenario) {
            let (work, span) = work_and_span(&replication.graph, |task| task.size);
            work_tokens += work;
            span_tokens += span;
            tasks += replication.graph.len() as f64;
            replications += 1.0;
        }

        WorkSummary {
            measure: Measure::new(&scenario.graph, |task| weight.of(task)),
            work_tokens: work_tokens / replications,
            span_tokens: span_tokens / replications,
            tasks: tasks / replications,
            bounds: WorkBounds::expected(scenario),
            serial: SerialShare::over(scenario, PLANNED),
            is_time: weight.is_time(),
            in_progress: in_progress(&scenario.graph, |task| weight.of(task), PARTS),
            contested: contested(&scenario.graph),
        }
    }

    /// Returns the time at which the last task arrives, if tasks arrive too slowly to fill the width of the graph.
    fn last_slow_arrival(&self, scenario: &Scenario) -> Option<Time> {
        let last_arrival = scenario.graph.tasks().iter().map(|task| task.release).max()?;
        // The seconds of work that one agent per parallel task could do until the last arrival.
        let capacity_until_last = last_arrival.as_secs() * self.measure.width.value() as f64;
        (self.is_time && self.bounds.work < capacity_until_last).then_some(last_arrival)
    }

    /// Returns the expected number of tasks, if it differs from the number in replication 0.
    fn expected_tasks(&self) -> Option<f64> {
        let differs = (self.tasks - self.measure.tasks as f64).abs() > ROUNDING_ERROR;
        differs.then_some(self.tasks)
    }
}

fn scenario_terms(scenario: &Scenario) -> Terms {
    Terms { is_workflow: scenario.graph.script().is_some(), ..Terms::default() }
}

/// Names the reference of the speedups.
fn baseline_name(scenario: &Scenario) -> &'static str {
    if scenario_terms(scenario).is_workflow { "a concurrency of 1" } else { "one agent" }
}

/// Returns a note that a figure describes only the first replication, if the task graph is random.
fn replication_note(scenario: &Scenario) -> &'static str {
    if scenario.graphs.is_some() { " (in replication 0)" } else { "" }
}

fn verdict(scenario: &Scenario, work: &WorkSummary) -> String {
    match work.last_slow_arrival(scenario) {
        Some(last) => arrivals_verdict(&work.bounds, last),
        None => graph_verdict(scenario, work, replication_note(scenario)),
    }
}

/// Returns indented lines with the size and shape of the work.
fn measures(scenario: &Scenario, work: &WorkSummary) -> String {
    [shape_lines(scenario, work), size_lines(scenario, work), closing_lines(scenario, work)].concat()
}

/// Returns the lines that count tasks and dependencies.
fn shape_lines(scenario: &Scenario, work: &WorkSummary) -> String {
    let measure = &work.measure;
    let mut text = String::new();
    let width = match measure.width {
        Count::Exact(width) => format!("{width}"),
        Count::AtLeast(width) => format!("at least {width}"),
    };
    let replication = replication_note(scenario);
    let _ = writeln!(
        text,
        "  tasks {}    dependencies {}    longest chain {}    width {width}{}",
        measure.tasks,
        measure.edges,
        measure.longest_chain,
        if work.expected_tasks().is_some() { replication } else { "" }
    );

    if scenario.graph.script().is_some() {
        text.push_str("  these include a final step \"end\"; a step that is not a call counts as one token\n");
    }
    if let Some(tasks) = work.expected_tasks() {
        let _ = writeln!(text, "  expected tasks {}, with those that are discovered", number::significant(tasks));
    }
    text
}

/// Returns the lines on the work and the critical path, in tokens and in time.
fn size_lines(scenario: &Scenario, work: &WorkSummary) -> String {
    let expected = &work.bounds;
    let mut text = String::new();
    // Agents with tool loops make many calls per task. For them, sizes in tokens are only weights.
    if !Spec::of(scenario).has_tool_loops() {
        let span = number::tokens(work.span_tokens);
        let total = number::tokens(work.work_tokens);
        let _ = write!(text, "  work (T1) {total} tokens    critical path (Tinf) {span} tokens  ");
    }

    let _ = writeln!(
        text,
        "  parallelism {}    serial share {}",
        number::significant(expected.work / expected.span),
        number::percent(work.serial.value())
    );
    if work.is_time {
        let _ = writeln!(
            text,
            "  expected time: {} for {}, {} along the critical path",
            Time::from_secs(expected.work),
            baseline_name(scenario),
            Time::from_secs(expected.span)
        );
    }
    text
}

/// Returns the line on the tasks that run at the same time, and the note on random work, as far as they apply.
fn closing_lines(scenario: &Scenario, work: &WorkSummary) -> String {
    let replication = replication_note(scenario);
    let mut text = String::new();
    if work.measure.width.value() > 1 {
        let size = scenario_terms(scenario).sizes();
        let _ = writeln!(
            text,
            "  tasks running in each eighth of the job, with unlimited {size}{replication}: {}",
            tasks_in_progress(work)
        );
    }
    if scenario.graphs.is_some() {
        let _ = writeln!(text, "  the work is random: work and critical path are means over {PLANNED} runs");
    }
    text
}

/// Advises on the size of a team that has all tasks from the start, and names the bottleneck.
fn graph_verdict(scenario: &Scenario, work: &WorkSummary, replication: &str) -> String {
    let is_workflow = scenario_terms(scenario).is_workflow;
    let advice = width_advice(scenario, work);
    let max_speedup = number::precise_speedup(work.bounds.work / work.bounds.span);
    let path = describe_critical_path(scenario, work);

    // The limit is left out for a chain of tasks, if it would be printed as a speedup of 1.00x.
    let is_chain = matches!(work.measure.width, Count::Exact(1)) && max_speedup == number::precise_speedup(1.0);
    let noun = if is_workflow { "concurrency" } else { "team" };
    let baseline = baseline_name(scenario);
    let limit = if is_chain {
        String::new()
    } else {
        format!(", and no {noun} is more than {max_speedup} as fast as {baseline}")
    };
    format!("{advice}{limit}.\nBottleneck: the critical path, {path}{replication}")
}

/// Says how many agents, tasks or steps can be active at once.
fn width_advice(scenario: &Scenario, work: &WorkSummary) -> String {
    if scenario_terms(scenario).is_workflow {
        return match work.measure.width {
            Count::Exact(1) => "Concurrency does not help: no two steps can run at the same time".to_owned(),
            Count::Exact(width) => format!("At most {width} steps can run at the same time"),
            Count::AtLeast(width) => format!("At least {width} steps can run at the same time"),
        };
    }
    match work.measure.width {
        Count::Exact(1) => "Use 1 agent: no two tasks can run at the same time".to_owned(),
        Count::Exact(width) if Spec::of(scenario).has_tool_loops() => {
            format!("At most {width} tasks can run at the same time")
        }
        Count::Exact(width) => format!("Use up to {width} agents: any more would be idle"),
        Count::AtLeast(width) => format!("At least {width} agents can be busy at the same time"),
    }
}

/// Names the tasks of the critical path, as in `design -> build -> test`. A long path is shortened in the middle.
fn describe_critical_path(scenario: &Scenario, work: &WorkSummary) -> String {
    let names: Vec<&str> = work.measure.critical_path.iter().map(|&id| scenario.graph[id].id.as_str()).collect();
    if names.len() <= MAX_NAMED {
        return names.join(" -> ");
    }
    // The ellipsis and the last task take two of the places.
    format!("{} -> ... -> {}", names[..MAX_NAMED - 2].join(" -> "), names[names.len() - 1])
}

/// Advises on the size of a team whose tasks arrive during the run, until the time `last`. To keep up, the team needs
/// as many agents as the offered load of queueing theory. For example, 60 min of work that arrive within 20 min need
/// three agents.
fn arrivals_verdict(expected: &WorkBounds, last: Time) -> String {
    let load = expected.work / last.as_secs();
    let agents = plural(load.ceil().max(1.0) as u64, "agent");
    let work = Time::from_secs(expected.work);
    format!(
        "Use at least {agents} to keep up: {work} of work arrives within {last}.\n\
         Bottleneck: the arrival of tasks. On average {} agents are busy.",
        number::significant(load)
    )
}

/// Lists the tasks in progress in each part of the span.
fn tasks_in_progress(work: &WorkSummary) -> String {
    work.in_progress.iter().copied().map(task_count).collect::<Vec<_>>().join(" ")
}

/// Formats a mean number of tasks with one decimal, unless that decimal is zero.
fn task_count(tasks: f64) -> String {
    let is_whole = (tasks - tasks.round()).abs() < HALF_A_TENTH;
    if is_whole { format!("{tasks:.0}") } else { format!("{tasks:.1}") }
}

fn bounds_table(teams: &[(u32, Laws)]) -> Table {
    let mut table = Table::new(vec![
        Column::number("agents", "agents"),
        Column::number("work_span_bound", "critical path"),
        Column::number("greedy", "greedy"),
        Column::number("amdahl", "Amdahl"),
        Column::number("gustafson", "Gustafson"),
    ]);
    for &(agents, laws) in teams {
        let mut row = vec![Cell::count(u64::from(agents))];
        for value in [laws.work_span, laws.greedy, laws.amdahl, laws.gustafson] {
            row.push(Cell::speedup(Some(value)));
        }
        table.push(row);
    }
    table
}

/// Builds a table of the first `max_rows` contested artifacts.
fn contested_table(scenario: &Scenario, contested: &[ContestedArtifact], max_rows: usize) -> Table {
    let mut table = Table::new(vec![
        Column::text("artifact", "artifact"),
        Column::number("writers", "parallel writers"),
        Column::number("pairs", "pairs"),
        Column::number("tokens", "tokens at risk"),
    ]);
    for entry in contested.iter().take(max_rows) {
        table.push(vec![
            Cell::text(scenario.graph.artifacts()[entry.artifact.index()].clone()),
            Cell::count(entry.writers as u64),
            Cell::count(entry.pairs as u64),
            Cell::number(entry.tokens, number::tokens(entry.tokens)),
        ]);
    }
    // For agents with tool loops, sizes in tokens are only weights, so the tokens at risk are not shown.
    table.retain(|column, _| column.key != "tokens" || !Spec::of(scenario).has_tool_loops());
    table
}

/// Returns warnings about pairs of tasks that may write the same artifact at the same time.
fn conflict_warnings(graph: &TaskGraph, measure: &Measure) -> Vec<String> {
    let mut conflict_lines: Vec<String> = measure
        .witnesses
        .iter()
        .map(|overlap| {
            let artifact = &graph.artifacts()[overlap.artifact.index()];
            let first = &graph[overlap.first].id;
            let second = &graph[overlap.second].id;
            format!("\"{first}\" and \"{second}\" may run at the same time and both write {artifact}")
        })
        .collect();

    let unlisted_pairs = (measure.write_overlaps.value() as usize).saturating_sub(conflict_lines.len());
    if unlisted_pairs > 0 {
        conflict_lines.push(format!("and {unlisted_pairs} more such pairs"));
    }
    conflict_lines
}

//! Trajectories in ATIF, the Agent Trajectory Interchange Format of Harbor: one JSON document for each run of an agent.
//! Since version 1.7 the document contains the trajectories of subagents. In older versions they are separate files, as
//! continuations always are.
//!
//! A step has one timestamp. For a step of an agent it is the end of the call. A call is taken to begin at the previous
//! timestamp, so the time of tools is part of the call that follows them.

use compact_str::CompactString;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use serde_json::Value;

use crate::engine::Time;
use crate::table::json::{at, list, number, text, tokens};
use crate::table::timestamp;
use crate::table::{Head, ImportContext, SourceFile};
use crate::team::AgentId;
use crate::trace::Builder;
use crate::trace::import::importer::{ImportUnit, families, units_by_key};
use crate::trace::import::spans::KeyShape;
use crate::trace::import::{naming, order, prune};
use crate::trace::model::{Operation, Quality, Trace, TraceStep, Usage};

pub(super) fn sniff(head: &Head<'_>) -> Option<&'static str> {
    let shape = KeyShape::new(head.start);
    if shape.has("schema_version") && memchr::memmem::find(head.start, b"\"ATIF-v").is_some() {
        return Some("the schema version of ATIF");
    }
    (shape.has_all(&["schema_version", "agent", "steps"]) && shape.has_inner("step_id")).then_some("the steps of ATIF")
}

/// Keys to read; message texts are left out.
static KEYS: LazyLock<BTreeSet<&str>> = LazyLock::new(|| {
    "agent cached_tokens completion_tokens continued_trajectory_ref final_metrics function_name is_copied_context llm_call_count \
     metrics model_name name observation prompt_tokens results schema_version session_id source \
     source_call_id steps subagent_trajectories subagent_trajectory_ref timestamp tool_call_id tool_calls \
     total_completion_tokens total_prompt_tokens trajectory_id trajectory_path version"
        .split(' ')
        .collect()
});

fn should_keep_key(parent: &str, key: &str) -> bool {
    KEYS.contains(key) || matches!((parent, key), ("metrics", "extra") | ("extra", "cache_creation_input_tokens"))
}

fn file_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

/// Returns `trajectory.json` for `trajectory.SUFFIX.json`, in the same folder.
fn main_path(path: &str) -> String {
    let name = file_name(path);
    let start = name.split('.').next().unwrap_or(name);
    format!("{}{start}.json", path.strip_suffix(name).unwrap_or_default())
}

/// Groups the files `trajectory.SUFFIX.json` with `trajectory.json`, which refers to them.
pub(super) fn units(paths: &[String]) -> Vec<ImportUnit> {
    let all_paths: BTreeSet<&str> = paths.iter().map(String::as_str).collect();
    units_by_key(paths, |path| {
        let main = main_path(path);
        if all_paths.contains(main.as_str()) { main } else { path.to_owned() }
    })
}

/// A file with its document, and the file that refers to it.
struct TrajectoryFile<'a> {
    path: &'a str,
    document: Value,
    /// Index of the file that refers to this one.
    parent: Option<usize>,
    /// True if the parent's agent continues in this file; false for a subagent.
    is_continuation: bool,
}

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    let mut trajectory_files: Vec<TrajectoryFile<'_>> =
        files.iter().filter_map(|file| read_file(file, context)).collect();
    link_files(&mut trajectory_files, context);

    let parents: Vec<Option<usize>> = trajectory_files.iter().map(|file| file.parent).collect();
    let mut traces = Vec::new();
    for indices in families(&parents) {
        let family: Vec<_> = indices.into_iter().filter_map(|index| trajectory_files.get(index)).collect();
        if let Some(trace) = build_trace(&family, context) {
            traces.push(trace);
        }
    }
    traces
}

/// Sets the parent of each file to which another file refers, and notes references to missing files.
fn link_files(files: &mut [TrajectoryFile<'_>], context: &mut ImportContext) {
    let index_of: BTreeMap<&str, usize> =
        files.iter().enumerate().map(|(index, file)| (file_name(file.path), index)).collect();
    for parent in 0..files.len() {
        for reference in references(&files[parent].document) {
            let name = file_name(&reference.path);
            match index_of.get(name) {
                Some(&child) if child != parent => {
                    files[child].parent = Some(parent);
                    files[child].is_continuation = reference.is_continuation;
                }
                _ => {
                    let missing = naming::name(name);
                    let note =
                        format!("{}: {missing}, to which it refers, is missing and not counted", files[parent].path);
                    context.remark("missing-file", note);
                }
            }
        }
    }
}

/// A reference from a trajectory to another file.
struct FileReference {
    path: String,
    /// True if the same agent continues in that file; false for a subagent.
    is_continuation: bool,
}

/// Returns the references of a trajectory to its continuation and to the files of its subagents.
fn references(document: &Value) -> Vec<FileReference> {
    let mut references = Vec::new();
    if let Some(path) = text(document, "continued_trajectory_ref") {
        references.push(FileReference { path: path.to_owned(), is_continuation: true });
    }

    let results = list(document, "steps").iter().flat_map(|step| list(step, "observation.results"));
    for subagent in results.flat_map(|result| list(result, "subagent_trajectory_ref")) {
        if let Some(path) = text(subagent, "trajectory_path") {
            references.push(FileReference { path: path.to_owned(), is_continuation: false });
        }
    }
    references
}

/// Reads a file; reports a problem if it is not a trajectory of a known version.
fn read_file<'a>(file: &'a SourceFile, context: &mut ImportContext) -> Option<TrajectoryFile<'a>> {
    let document = prune::document(&file.bytes, should_keep_key)
        .map_err(|error| context.bad(&file.path, error.line(), "", format!("not JSON: {error}"), "one JSON document"))
        .ok()?;

    let version = text(&document, "schema_version").unwrap_or_default();
    let version_number = version.trim_start_matches("ATIF-").trim_start_matches('v');
    if version_number != "1" && !version_number.starts_with("1.") {
        context.bad(
            &file.path,
            0,
            "schema_version",
            "brooks does not read this version",
            "ATIF-v1.0 or later, before 2",
        );
        return None;
    }
    Some(TrajectoryFile { path: &file.path, document, parent: None, is_continuation: false })
}

/// The JSON prefix of a trajectory that is a whole document, and not nested in another trajectory.
const TOP_LEVEL: &str = "";
/// Returns the trace of a `family`: the main trajectory, which comes first, and the files of its continuations and
/// subagents.
fn build_trace(family: &[&TrajectoryFile<'_>], context: &mut ImportContext) -> Option<Trace> {
    let (main, others) = family.split_first()?;
    let document = &main.document;
    let name = text(document, "session_id").or_else(|| text(document, "trajectory_id")).map(naming::name);
    let producer = ["agent.name", "agent.version"].map(|path| text(document, path).map(naming::name));
    let producer: Vec<String> = producer.into_iter().flatten().collect();
    let builder = Builder::new(&name.unwrap_or_else(|| naming::stem(main.path)), "atif", &producer.join(" "));

    let mut run = TrajectoryRun {
        builder,
        file: main.path,
        context,
        step_count: 0,
        spawning_steps: BTreeMap::new(),
        is_subagent: false,
        continuation_start: None,
    };
    run.add_trajectory(document, TOP_LEVEL, None);

    let (continuations, subagents): (Vec<&TrajectoryFile<'_>>, Vec<_>) =
        others.iter().partition(|file| file.is_continuation);
    run.add_continuations(continuations);
    run.add_subagent_files(&subagents);

    let TrajectoryRun { mut builder, context, .. } = run;
    if builder.steps().is_empty() {
        // If a problem has been reported, it probably explains why there are no steps.
        if context.problems.is_empty() {
            context.bad(main.path, 0, "steps", "no agent calls a model", "steps with the source agent");
        }
        return None;
    }

    order::link(builder.steps());
    builder.qualities(&[
        ("start_us", Quality::Inferred),
        ("end_us", Quality::Recorded),
        ("gen_ai.usage.input_tokens", Quality::Recorded),
        ("gen_ai.usage.output_tokens", Quality::Recorded),
        ("gen_ai.agent.name", Quality::Recorded),
        ("after", Quality::Inferred),
        ("task.events", Quality::Absent),
        ("files.write", Quality::Absent),
        ("tests", Quality::Absent),
        ("class", Quality::Absent),
    ]);
    let has_wall_clock = true;
    Some(builder.finish(has_wall_clock))
}

/// Returns true for a step that repeats the context from another file.
fn is_copied(step: &Value) -> bool {
    at(step, "is_copied_context") == Some(&Value::Bool(true))
}

fn step_time(step: &Value) -> Option<Time> {
    Some(timestamp::parse(text(step, "timestamp")?)?.at)
}

/// Returns the time of the first step that no other file has.
fn first_step_time(document: &Value) -> Option<Time> {
    list(document, "steps").iter().filter(|step| !is_copied(step)).find_map(step_time)
}

/// A step of a trajectory that has a valid timestamp.
struct TimedStep {
    /// Index in the list `steps` of the trajectory.
    index: usize,
    time: Time,
}

/// Returns the `index` of each step in a longest subsequence whose times never decrease. For the times 1, 2, 9, 3, 4,
/// it leaves out the step at 9.
fn longest_in_order(steps: &[TimedStep]) -> BTreeSet<usize> {
    // Both lists hold positions in `steps`. `tails[n]` is the step with the earliest time that ends a subsequence of
    // `n + 1` steps. `predecessors[p]` is the step before step `p` in the longest subsequence that ends with `p`.
    let mut tails: Vec<usize> = Vec::new();
    let mut predecessors: Vec<Option<usize>> = Vec::new();

    for (position, step) in steps.iter().enumerate() {
        // The length of the longest subsequence that this step can extend.
        let length = tails.partition_point(|&tail| steps[tail].time <= step.time);
        predecessors.push(tails[..length].last().copied());
        match tails.get_mut(length) {
            Some(tail) => *tail = position,
            None => tails.push(position),
        }
    }

    // Walk back from the end of the longest subsequence.
    let positions = std::iter::successors(tails.last().copied(), |&position| predecessors[position]);
    positions.map(|position| steps[position].index).collect()
}

/// Returns the id by which other trajectories refer to a trajectory.
fn trajectory_id(trajectory: &Value) -> Option<&str> {
    text(trajectory, "trajectory_id").or_else(|| text(trajectory, "session_id"))
}

/// The agent whose trajectory is being read.
struct TrajectoryAgent<'a> {
    id: AgentId,
    /// The model of calls that name no model of their own.
    default_model: Option<String>,
    /// Id of the step that started the agent.
    parent_step: Option<&'a str>,
}

/// A trace under construction.
struct TrajectoryRun<'a> {
    builder: Builder,
    /// Path of the file that is being read.
    file: &'a str,
    context: &'a mut ImportContext,
    /// Number of step ids handed out so far.
    step_count: usize,
    /// The step that started each trajectory, by trajectory id.
    spawning_steps: BTreeMap<String, CompactString>,
    /// True if the file belongs to a subagent.
    is_subagent: bool,
    /// Time of the last step in the previous file, where a continuation starts.
    continuation_start: Option<Time>,
}

impl<'a> TrajectoryRun<'a> {
    fn next_id(&mut self) -> CompactString {
        self.step_count += 1;
        format!("step-{}", self.step_count).into()
    }

    /// Adds the files in which the main agent continues, in order of time.
    fn add_continuations(&mut self, mut files: Vec<&TrajectoryFile<'a>>) {
        files.sort_by_key(|file| first_step_time(&file.document));
        for file in files {
            self.file = file.path;
            self.add_trajectory(&file.document, TOP_LEVEL, None);
        }
    }

    /// Adds the subagents that have files of their own. The files of the main agent must have been added before.
    fn add_subagent_files(&mut self, files: &[&TrajectoryFile<'a>]) {
        for file in files {
            self.file = file.path;
            self.is_subagent = true;
            self.continuation_start = None;
            let parent = self.spawning_step(&file.document);
            self.add_trajectory(&file.document, TOP_LEVEL, parent.as_deref());
        }
    }

    /// Adds the steps of a trajectory, and then the steps of its subagents. `json_prefix` locates the trajectory in its
    /// document, as in `subagent_trajectories[0].`. `parent` is the step that started the trajectory.
    fn add_trajectory(&mut self, trajectory: &Value, json_prefix: &str, parent: Option<&str>) {
        let is_main = json_prefix.is_empty() && !self.is_subagent;
        let agent = self.add_agent(trajectory, json_prefix, is_main, parent);
        let first_step = self.builder.steps().len();
        let last_end = self.add_steps(list(trajectory, "steps"), json_prefix, &agent);

        for (index, inner) in list(trajectory, "subagent_trajectories").iter().enumerate() {
            let parent = self.spawning_step(inner);
            self.add_trajectory(inner, &format!("{json_prefix}subagent_trajectories[{index}]."), parent.as_deref());
        }
        self.check_totals(trajectory, json_prefix, agent.id, first_step);
        self.continuation_start = if is_main { last_end } else { None };
    }

    /// Adds the agent of a trajectory to the header.
    fn add_agent<'p>(
        &mut self,
        trajectory: &Value,
        json_prefix: &str,
        is_main: bool,
        parent_step: Option<&'p str>,
    ) -> TrajectoryAgent<'p> {
        let mut name = text(trajectory, "agent.name").map_or_else(|| "agent".to_owned(), naming::name);
        if !is_main {
            // A suffix tells subagents of the same name apart.
            let suffix = trajectory_id(trajectory).map_or_else(|| json_prefix.to_owned(), naming::name);
            name = format!("{name} {suffix}");
        }

        let id = self.builder.agent(&name);
        let default_model = text(trajectory, "agent.model_name").map(naming::name);
        if let Some(header) = self.builder.header().agents.get_mut(id.index()) {
            header.model.clone_from(&default_model);
            header.spawned_by = parent_step.map(str::to_owned);
        }
        TrajectoryAgent { id, default_model, parent_step }
    }

    /// Adds the calls and tools of an agent's steps, and returns the end of the last step.
    fn add_steps(&mut self, steps: &[Value], json_prefix: &str, agent: &TrajectoryAgent<'_>) -> Option<Time> {
        let (misplaced, first_time) = self.find_misplaced_steps(steps, json_prefix);
        // A continuation starts where the previous file ended, unless the two overlap in time.
        let mut previous_end = match (self.continuation_start.take(), first_time) {
            (Some(start), Some(first_time)) if start <= first_time => Some(start),
            _ => None,
        };

        for (index, step) in steps.iter().enumerate() {
            if is_copied(step) {
                continue;
            }
            let Some(time) = self.require_time(step, &format!("{json_prefix}steps[{index}]")) else { continue };

            // A step that is out of order has no usable time. It follows the previous step and gets no duration.
            let (start, end) = if misplaced.contains(&index) {
                let at = previous_end.or(first_time).unwrap_or(time);
                (at, at)
            } else {
                (previous_end.unwrap_or(time), time)
            };
            previous_end = Some(end);

            if text(step, "source") == Some("agent") {
                let calls_model = number(step, "llm_call_count") != Some(0.0);
                if calls_model {
                    self.add_call(step, agent, start, end);
                }
                self.add_tools(step, agent, end);
            }
        }
        previous_end
    }

    /// Returns the time of a step, and reports a timestamp that is missing or has no zone.
    fn require_time(&mut self, step: &Value, path: &str) -> Option<Time> {
        let Some(instant) = text(step, "timestamp").and_then(timestamp::parse) else {
            let message = "the step has no timestamp, and a replay needs one";
            self.context.bad(self.file, 0, path, message, "a timestamp as in 2026-02-25T10:00:00Z");
            return None;
        };
        if !instant.has_zone {
            self.context.remark("time-zone-assumed", format!("{}: times without a zone are taken as UTC", self.file));
        }
        Some(instant.at)
    }

    /// Returns the step that started a trajectory.
    fn spawning_step(&self, trajectory: &Value) -> Option<CompactString> {
        self.spawning_steps.get(trajectory_id(trajectory)?).cloned()
    }

    /// Finds the fewest steps that must be removed to put the others in order of time, and reports each in a note.
    /// Returns their indices, and the time of the first step that remains.
    fn find_misplaced_steps(&mut self, steps: &[Value], json_prefix: &str) -> (BTreeSet<usize>, Option<Time>) {
        let original = steps.iter().enumerate().filter(|(_, step)| !is_copied(step));
        let timed: Vec<TimedStep> =
            original.filter_map(|(index, step)| Some(TimedStep { index, time: step_time(step)? })).collect();
        let ordered = longest_in_order(&timed);
        let misplaced: BTreeSet<usize> =
            timed.iter().map(|step| step.index).filter(|index| !ordered.contains(index)).collect();

        for index in &misplaced {
            let path = format!("{json_prefix}steps[{index}]");
            let note = "the timestamp is out of order, and the time of the step is unknown";
            self.context.remark("time-out-of-order", format!("{}: {path}: {note}", self.file));
        }
        let first_time = timed.iter().find(|step| ordered.contains(&step.index)).map(|step| step.time);
        (misplaced, first_time)
    }

    /// Adds the model call of a step.
    fn add_call(&mut self, step: &Value, agent: &TrajectoryAgent<'_>, start: Time, end: Time) {
        let usage = Usage {
            input: tokens(step, "metrics.prompt_tokens"),
            output: tokens(step, "metrics.completion_tokens"),
            cache_read: tokens(step, "metrics.cached_tokens"),
            cache_write: tokens(step, "metrics.extra.cache_creation_input_tokens"),
        };
        if usage.input.is_none() {
            self.builder.quality("gen_ai.usage.input_tokens", Quality::Absent);
        }
        if usage.output.is_none() {
            self.builder.quality("gen_ai.usage.output_tokens", Quality::Absent);
        }

        let model_name = text(step, "model_name").map(naming::name).or_else(|| agent.default_model.clone());
        let model = model_name.map(|name| self.builder.name(&name));
        let mut call =
            TraceStep { id: self.next_id(), agent: agent.id, start, end, model, usage, ..TraceStep::default() };
        self.builder.mark_estimated(&mut call, "start_us");
        call.more_mut().parent = agent.parent_step.map(CompactString::from);
        self.builder.push(call);
    }

    /// Adds the tools that a step requested, without duration, and remembers which of them started a subagent.
    fn add_tools(&mut self, step: &Value, agent: &TrajectoryAgent<'_>, time: Time) {
        let mut step_of_tool_call: BTreeMap<&str, CompactString> = BTreeMap::new();
        for tool_call in list(step, "tool_calls") {
            let mut tool = TraceStep {
                id: self.next_id(),
                operation: Operation::ExecuteTool,
                agent: agent.id,
                start: time,
                end: time,
                ..TraceStep::default()
            };
            let name = naming::name(text(tool_call, "function_name").unwrap_or("unknown"));
            tool.more_mut().tool = Some(self.builder.name(&name));
            self.builder.mark_estimated(&mut tool, "end_us");
            tool.more_mut().parent = agent.parent_step.map(CompactString::from);
            step_of_tool_call.insert(text(tool_call, "tool_call_id").unwrap_or_default(), tool.id.clone());
            self.builder.push(tool);
        }

        for result in list(step, "observation.results") {
            let Some(tool_step) = text(result, "source_call_id").and_then(|id| step_of_tool_call.get(id)) else {
                continue;
            };
            for reference in list(result, "subagent_trajectory_ref") {
                let ids = [text(reference, "trajectory_id"), text(reference, "session_id")];
                for id in ids.into_iter().flatten() {
                    self.spawning_steps.insert(id.to_owned(), tool_step.clone());
                }
            }
        }
    }

    /// Adds a note if the tokens of an agent's calls, from the step `first_step` on, differ from the totals of its
    /// trajectory.
    fn check_totals(&mut self, trajectory: &Value, json_prefix: &str, agent: AgentId, first_step: usize) {
        let calls = self.builder.steps().iter().skip(first_step).filter(|step| step.agent == agent);
        let mut input = 0.0;
        let mut output = 0.0;
        for call in calls {
            input += f64::from(call.usage.input.unwrap_or(0));
            output += f64::from(call.usage.output.unwrap_or(0));
        }

        for (sum, key) in [(input, "total_prompt_tokens"), (output, "total_completion_tokens")] {
            let Some(total) = number(trajectory, &format!("final_metrics.{key}")) else { continue };
            // Token counts are whole numbers stored as floats, so any real difference exceeds one half.
            if (total - sum).abs() > 0.5 {
                let note = format!("{json_prefix}final_metrics.{key} is {total}, but the calls sum to {sum}");
                self.context.remark("totals-differ", format!("{}: {note}", self.file));
            }
        }
    }
}

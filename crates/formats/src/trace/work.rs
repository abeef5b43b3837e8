//! The work of a recorded run as tasks for another team, for `workload: trace` and what-if replay.
//!
//! If the recording names its tasks, they are used as they are. Otherwise its steps are split into *segments* by the
//! files they write, and each segment becomes a task. The work of a subagent stays one segment. A segment depends on
//! the segments that last wrote the files it reads or writes. All assumptions are reported.
//!
//! For example, steps that write `a.rs`, then `a.rs` again, and then `b.rs` after reading `a.rs`, form two segments.
//! The second segment depends on the first.

use std::collections::{BTreeMap, BTreeSet};

use crate::engine::Time;
use crate::team::AgentId;
use crate::trace::model::{Name, Operation, Quality, TaskNoteKind, Trace, TraceStep, TraceTask};
use crate::trace::replay::{self_times, spent};
use crate::workload::{RecordedCost, TaskId, TaskSpec};

/// Tasks of a recorded run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RecordedWork {
    /// Tasks with their recorded cost; `size` is their output tokens.
    pub tasks: Vec<TaskSpec>,
    /// Steps of each task: index in the trace, and seconds spent on the task.
    pub steps: Vec<Vec<(usize, f64)>>,
    /// Assumptions, for messages.
    pub assumptions: Vec<String>,
}

/// Assumptions that are reported when the work is split into segments by files.
const INFERRED_ORDER: &str = "a task depends only on the tasks whose files or results it uses";
const ONLY_WRITES: &str = "files read are not recorded, so only writes order the tasks";

impl RecordedWork {
    /// Returns true if the recording names no tasks, so that they and their order are inferred.
    pub fn has_inferred_order(&self) -> bool {
        self.assumptions.iter().any(|assumption| assumption == INFERRED_ORDER)
    }

    /// Makes the inferred tasks of each agent follow each other in their recorded order. If two subagents ran at the
    /// same time in the recording, a dependency between their tasks is removed.
    pub fn keep_recorded_order(&mut self, trace: &Trace) {
        let mut latest_task_by_agent = BTreeMap::new();
        let mut last_step_by_task = BTreeMap::<String, &TraceStep>::new();

        for (task, steps) in self.tasks.iter_mut().zip(&self.steps) {
            let (Some(&(first_index, _)), Some(&(last_index, _))) = (steps.first(), steps.last()) else { continue };
            let Some(first_step) = trace.steps.get(first_index) else { continue };
            let Some(last_step) = trace.steps.get(last_index) else { continue };

            task.depends_on.retain(|dependency| match last_step_by_task.get(dependency) {
                Some(dependency_last_step) => !subagents_overlap(trace, first_step, dependency_last_step),
                None => true,
            });

            if let Some(previous_task) = latest_task_by_agent.get(&first_step.agent)
                && !task.depends_on.contains(previous_task)
            {
                task.depends_on.push(String::clone(previous_task));
            }
            latest_task_by_agent.insert(first_step.agent, task.id.clone());
            last_step_by_task.insert(task.id.clone(), last_step);
        }

        self.assumptions.retain(|assumption| assumption != INFERRED_ORDER && assumption != ONLY_WRITES);
        // The lead is the agent that starts the subagents.
        self.assumptions.insert(0, "the lead's own tasks keep their recorded order, so no team shares them".to_owned());
    }
}

fn is_subagent(trace: &Trace, agent: AgentId) -> bool {
    trace.header.agents.get(agent.index()).is_some_and(|agent| agent.spawned_by.is_some())
}

/// Returns true if a task and its dependency both belong to subagents, and the task began before the last step of the
/// dependency did.
fn subagents_overlap(trace: &Trace, task_first_step: &TraceStep, dependency_last_step: &TraceStep) -> bool {
    let are_subagents = is_subagent(trace, task_first_step.agent) && is_subagent(trace, dependency_last_step.agent);
    are_subagents && dependency_last_step.start > task_first_step.start
}

/// Output tokens per second that define sizes if no tokens are recorded.
const TOKENS_PER_SECOND: f64 = 100.0;

/// The fewest named tasks that are used as they are. A single task says nothing about how the work divides.
const FEWEST_NAMED_TASKS: usize = 2;

/// Extracts the work of a run.
pub fn work_of(trace: &Trace) -> RecordedWork {
    let mut builder = WorkBuilder::new(trace);
    let named_tasks: BTreeSet<TaskId> = trace.steps.iter().flat_map(|step| tasks_of(trace, step)).collect();
    if named_tasks.len() >= FEWEST_NAMED_TASKS && !tasks_only_name_agents(trace) {
        builder.add_named_tasks();
    } else {
        builder.add_segments_by_file();
    }
    builder.finish()
}

/// Returns true if the tasks merely label the agents, as with subagents: each task has one agent, and each of these
/// agents has one task. The tasks of a simulation, and tasks with dependencies, always count as real tasks.
fn tasks_only_name_agents(trace: &Trace) -> bool {
    let has_dependencies = trace.header.tasks.iter().any(|task| !task.depends_on.is_empty());
    let is_simulated = trace.header.source.format == "simulation";
    if has_dependencies || is_simulated {
        return false;
    }

    let assignments: BTreeSet<(AgentId, TaskId)> =
        trace.steps.iter().filter_map(|step| step.task.map(|task| (step.agent, task))).collect();
    let agents: BTreeSet<AgentId> = assignments.iter().map(|(agent, _)| *agent).collect();
    let tasks: BTreeSet<TaskId> = assignments.iter().map(|(_, task)| *task).collect();
    let has_one_task_per_agent = agents.len() == assignments.len();
    let has_one_agent_per_task = tasks.len() == assignments.len();
    has_one_task_per_agent && has_one_agent_per_task
}

/// The time of a run that counts towards none of its named tasks, by cause.
#[derive(Default)]
struct ExcludedTime {
    /// Coordination, and steps without effect.
    overhead: Time,
    /// Rework in a team of several agents.
    rework: Time,
    /// Work in steps that belong to no task.
    without_task: Time,
}

/// The recorded cost of a task or segment.
#[derive(Clone, Debug, Default)]
struct WorkSegment {
    name: String,
    /// When the task arrived.
    release: Time,
    time_us: f64,
    input_tokens: f64,
    output_tokens: f64,
    /// Indices of other segments.
    depends_on: BTreeSet<usize>,
    reads: BTreeSet<Name>,
    writes: BTreeSet<Name>,
    /// The index of each step in the trace, and the seconds that the step contributes.
    steps: Vec<(usize, f64)>,
}

/// The index of a segment, and the agent that worked on the segment.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct AgentSegment {
    segment: usize,
    agent: AgentId,
}

/// The state of the pass that splits the steps into segments. Segments are given by their index.
struct SplitState<'t> {
    /// For each agent, the segment that it is working on.
    open: Vec<Option<usize>>,
    /// For each agent, the segment that a delegation ended. The agent's next segment depends on that segment.
    interrupted: Vec<Option<usize>>,
    /// For each file, the segment that wrote it last.
    last_writer: BTreeMap<Name, usize>,
    /// By step id, the segments that hold the results of the step, or of the steps directly inside it.
    results_by_step: BTreeMap<&'t str, BTreeSet<AgentSegment>>,
    /// The number of turns so far. Each prompt from a person starts a new *turn*.
    turns: usize,
    /// The first segment of the current turn.
    turn_start: usize,
    /// The segments of earlier turns that nothing depends on yet.
    loose_ends: BTreeSet<usize>,
}

impl<'t> SplitState<'t> {
    fn new(agent_count: usize) -> SplitState<'t> {
        SplitState {
            open: vec![None; agent_count],
            interrupted: vec![None; agent_count],
            last_writer: BTreeMap::new(),
            results_by_step: BTreeMap::new(),
            turns: 1,
            turn_start: 0,
            loose_ends: BTreeSet::new(),
        }
    }

    fn open_segment(&self, agent: AgentId) -> Option<usize> {
        self.open.get(agent.index()).copied().flatten()
    }

    /// Ends the open segment of an agent because of a delegation.
    fn interrupt(&mut self, ended: AgentSegment) {
        self.open[ended.agent.index()] = None;
        self.interrupted[ended.agent.index()] = Some(ended.segment);
    }

    /// Ends all open segments, because the next request of a person follows from everything before it. A new turn
    /// starts only if the current turn has a segment.
    fn end_turn(&mut self, segments: &[WorkSegment]) {
        self.open.fill(None);
        self.interrupted.fill(None);
        if segments.len() <= self.turn_start {
            return;
        }

        self.loose_ends.extend(self.turn_start..segments.len());
        for needed in segments[self.turn_start..].iter().flat_map(|segment| &segment.depends_on) {
            self.loose_ends.remove(needed);
        }
        self.turn_start = segments.len();
        self.turns += 1;
    }

    /// Returns the segments of other agents whose results a step uses, through its predecessors or its parent.
    fn results_of_other_agents(&self, step: &TraceStep) -> Vec<AgentSegment> {
        let used_step_ids = step.after.iter().map(|id| &**id).chain(step.more().parent.as_deref());
        let results = used_step_ids.filter_map(|id| self.results_by_step.get(id)).flatten();
        results.copied().filter(|result| result.agent != step.agent).collect()
    }

    /// Records that a segment holds the files and the result of a step. The result also counts for the step's parent.
    fn record_results(&mut self, step: &'t TraceStep, segment: usize) {
        for path in written_files(step) {
            self.last_writer.insert(path, segment);
        }

        let result = AgentSegment { segment, agent: step.agent };
        self.results_by_step.entry(&*step.id).or_default().insert(result);
        if let Some(parent) = step.more().parent.as_deref() {
            self.results_by_step.entry(parent).or_default().insert(result);
        }
    }
}

/// Collects the segments of a run, and the assumptions that are made on the way.
struct WorkBuilder<'t> {
    trace: &'t Trace,
    /// For each step, the time that counts for this step and for no other step of its agent.
    self_times: Vec<Time>,
    segments: Vec<WorkSegment>,
    assumptions: Vec<String>,
}

impl WorkBuilder<'_> {
    fn new(trace: &Trace) -> WorkBuilder<'_> {
        WorkBuilder { trace, self_times: self_times(trace), segments: Vec::new(), assumptions: Vec::new() }
    }

    /// Adds a segment for each task that the recording names, and divides the time of the steps among them.
    fn add_named_tasks(&mut self) {
        self.add_segment_per_task();
        let excluded = self.assign_steps_to_tasks();

        let task_count = self.segments.len();
        self.drop_empty();
        let empty_count = task_count - self.segments.len();
        self.report_task_assumptions(empty_count, &excluded);
    }

    /// Adds a segment without steps for each task in the header, in the same order.
    fn add_segment_per_task(&mut self) {
        let tasks = &self.trace.header.tasks;
        let index_by_id: BTreeMap<&str, usize> =
            tasks.iter().enumerate().map(|(index, task)| (task.id.as_str(), index)).collect();
        for task in tasks {
            let depends_on =
                task.depends_on.iter().filter_map(|dependency| index_by_id.get(dependency.as_str()).copied()).collect();
            let name = task.id.clone();
            self.segments.push(WorkSegment { name, release: task.release(), depends_on, ..WorkSegment::default() });
        }
    }

    /// Adds the working time of each step to the step's tasks, and returns the time that counts for no task.
    fn assign_steps_to_tasks(&mut self) -> ExcludedTime {
        let trace = self.trace;
        let is_team = trace.header.agents.len() > 1;
        let mut excluded = ExcludedTime::default();
        for (index, step) in trace.steps.iter().enumerate() {
            let split = spent(step, self.self_times[index]);
            excluded.overhead += split.coordination + split.lost;
            // A team may cause its own rework, so that time is not part of the work. The rework of a single agent is.
            if is_team {
                excluded.rework += split.rework;
            }
            let work_time = if is_team { split.work } else { split.work + split.rework };
            if work_time == Time::ZERO {
                continue;
            }

            let tasks = tasks_of(trace, step);
            if tasks.is_empty() {
                excluded.without_task += work_time;
            } else {
                self.share_step_among(&tasks, index, work_time);
            }
        }
        excluded
    }

    /// Divides the working time and the tokens of a step equally among one or more tasks.
    fn share_step_among(&mut self, tasks: &[TaskId], step_index: usize, work_time: Time) {
        let step = &self.trace.steps[step_index];
        let share = 1.0 / tasks.len() as f64;
        for &task in tasks {
            let Some(segment) = self.segments.get_mut(task.index()) else { continue };
            if tasks.len() == 1 {
                segment.add_step(step_index, step, work_time, share);
                continue;
            }

            // A step with several tasks does not show which task a file belongs to, so its own files are left out.
            let earlier_writes = std::mem::take(&mut segment.writes);
            segment.add_step(step_index, step, work_time, share);
            segment.writes = earlier_writes;
        }
    }

    /// Reports what the named tasks leave out. `empty_count` is the number of tasks that had no time.
    fn report_task_assumptions(&mut self, empty_count: usize, excluded: &ExcludedTime) {
        let ExcludedTime { overhead, rework, without_task } = *excluded;
        self.assume(empty_count > 0, format!("{empty_count} tasks without recorded time are left out"));
        self.assume(without_task > Time::ZERO, format!("{without_task} of steps without a task are left out"));
        self.assume(
            overhead > Time::ZERO,
            format!("{overhead} of coordination and of steps without effect are not counted as work"),
        );
        self.assume(rework > Time::ZERO, format!("{rework} of rework are not counted as work"));
        if self.trace.quality("task") == Some(Quality::Inferred) {
            self.assumptions.push(
                "the task of a step is inferred from the files it wrote; several tasks share it equally".to_owned(),
            );
        }
    }

    /// Splits the steps into segments by the files that they write.
    fn add_segments_by_file(&mut self) {
        let trace = self.trace;
        let mut state = SplitState::new(trace.header.agents.len());
        let mut lost = Time::ZERO;

        for (index, step) in trace.steps.iter().enumerate() {
            if step.operation == Operation::HumanWait {
                state.end_turn(&self.segments);
                continue;
            }
            if step.operation.is_wait() || step.operation.is_container() {
                continue;
            }

            let used_results = state.results_of_other_agents(step);
            for ended in self.ended_by_delegation(step.agent, &used_results, &state) {
                state.interrupt(ended);
            }
            let segment = self.open_segment_for(step, &mut state);
            self.add_dependencies(segment, step, &used_results, &state);
            state.record_results(step, segment);

            let without_effect = spent(step, self.self_times[index]).lost;
            lost += without_effect;
            self.segments[segment].add_step(index, step, self.self_times[index] - without_effect, 1.0);
        }

        self.report_segment_assumptions(state.turns);
        self.assume(lost > Time::ZERO, format!("{lost} of steps without effect are not counted as work"));
    }

    /// Returns the open segments that a step of `agent` ends. A segment ends when its agent starts a subagent, and
    /// before its agent reads the result of a subagent. `used_results` holds the segments of other agents that the step
    /// uses.
    fn ended_by_delegation(
        &self,
        agent: AgentId,
        used_results: &[AgentSegment],
        state: &SplitState<'_>,
    ) -> Vec<AgentSegment> {
        if let Some(segment) = state.open_segment(agent) {
            let dependencies = &self.segments[segment].depends_on;
            let reads_new_result = used_results
                .iter()
                .any(|used| is_subagent(self.trace, used.agent) && !dependencies.contains(&used.segment));
            return if reads_new_result { vec![AgentSegment { segment, agent }] } else { Vec::new() };
        }
        if !is_subagent(self.trace, agent) {
            return Vec::new();
        }

        // A subagent without an open segment is starting, which ends the segments that started the subagent.
        used_results.iter().copied().filter(|used| state.open_segment(used.agent) == Some(used.segment)).collect()
    }

    /// Returns the segment that a step belongs to, and makes that segment the open segment of the step's agent.
    fn open_segment_for(&mut self, step: &TraceStep, state: &mut SplitState<'_>) -> usize {
        let segment = match state.open_segment(step.agent) {
            // The work of a subagent stays one segment, whichever files the subagent writes.
            Some(current) if is_subagent(self.trace, step.agent) => current,
            current => self.continue_or_start_segment(current, &written_files(step)),
        };

        let agent = step.agent.index();
        if agent < state.open.len() {
            state.open[agent] = Some(segment);
            if let Some(interrupted) = state.interrupted[agent].take() {
                self.segments[segment].depends_on.insert(interrupted);
            }
        }
        segment
    }

    /// Makes a segment depend on the earlier segments whose files or results one of its steps uses. A segment without
    /// any dependency waits for the previous turns.
    fn add_dependencies(
        &mut self,
        segment: usize,
        step: &TraceStep,
        used_results: &[AgentSegment],
        state: &SplitState<'_>,
    ) {
        let depends_on = &mut self.segments[segment].depends_on;
        for file in step.more().reads.iter().chain(&step.writes) {
            if let Some(&writer) = state.last_writer.get(&file.path)
                && writer < segment
            {
                depends_on.insert(writer);
            }
        }
        for used in used_results {
            if used.segment < segment {
                depends_on.insert(used.segment);
            }
        }
        if depends_on.is_empty() {
            depends_on.clone_from(&state.loose_ends);
        }
    }

    /// Returns the `current` segment of an agent if a step with these writes continues that segment. Otherwise adds a
    /// new segment, and returns its index.
    fn continue_or_start_segment(&mut self, current: Option<usize>, writes: &BTreeSet<Name>) -> usize {
        if let Some(current) = current {
            // Only a step that turns from the segment's files to entirely different files starts a new segment.
            let earlier_writes = &self.segments[current].writes;
            let turns_to_other_files =
                !writes.is_empty() && !earlier_writes.is_empty() && earlier_writes.is_disjoint(writes);
            if !turns_to_other_files {
                return current;
            }
        }

        let name = format!("piece-{}", self.segments.len() + 1);
        self.segments.push(WorkSegment { name, ..WorkSegment::default() });
        self.segments.len() - 1
    }

    /// Reports the assumptions that the split by files makes. `turns` is the number of prompts from a person.
    fn report_segment_assumptions(&mut self, turns: usize) {
        let segments = match self.segments.len() {
            1 => "form one task".to_owned(),
            segments => format!("are split into {segments} tasks by the files they write"),
        };
        self.assumptions.push(format!("the recording names no tasks; its steps {segments}"));

        let has_subagents = self.trace.header.agents.iter().any(|agent| agent.spawned_by.is_some());
        self.assume(has_subagents, "the work of each subagent stays one task".to_owned());
        let has_several_tasks = self.segments.len() > 1;
        self.assume(has_several_tasks, INFERRED_ORDER.to_owned());
        let no_reads = self.trace.steps.iter().all(|step| step.more().reads.is_empty());
        self.assume(has_several_tasks && no_reads, ONLY_WRITES.to_owned());
        self.assume(
            turns > 1,
            format!("the user's {turns} prompts are handled in order, without the waits between them"),
        );
    }

    /// Reports an assumption if `holds` is true.
    fn assume(&mut self, holds: bool, text: String) {
        if holds {
            self.assumptions.push(text);
        }
    }

    /// Removes tasks without time; their dependents inherit their dependencies.
    fn drop_empty(&mut self) {
        let old_segments = std::mem::take(&mut self.segments);

        // The new index of each segment; `None` for a segment that is removed.
        let mut new_indices = vec![None; old_segments.len()];
        let kept_indices = (0..old_segments.len()).filter(|&index| old_segments[index].time_us > 0.0);
        for (new_index, old_index) in kept_indices.enumerate() {
            new_indices[old_index] = Some(new_index);
        }

        for (index, segment) in old_segments.iter().enumerate() {
            if new_indices[index].is_some() {
                let depends_on = kept_dependencies(index, &old_segments, &new_indices);
                self.segments.push(WorkSegment { depends_on, ..segment.clone() });
            }
        }
    }

    fn finish(mut self) -> RecordedWork {
        self.drop_empty();
        let has_output = self.segments.iter().any(|segment| segment.output_tokens > 0.0);
        self.assume(
            !has_output,
            "the output tokens of single calls are not recorded, so their cost is not predicted".to_owned(),
        );

        let fields = [
            ("start_us", "start times"),
            ("gen_ai.usage.output_tokens", "output tokens"),
            ("gen_ai.agent.name", "agent names"),
            ("files.write", "written files"),
        ];
        for (field, name) in fields {
            match self.trace.quality(field) {
                Some(Quality::Inferred) => self.assumptions.push(format!("{name} are inferred by the importer")),
                Some(Quality::Estimated) => self.assumptions.push(format!("{name} are estimated by the importer")),
                _ => {}
            }
        }

        RecordedWork {
            tasks: self.segments.iter().map(|segment| self.task(segment, has_output)).collect(),
            steps: self.segments.iter().map(|segment| segment.steps.clone()).collect(),
            assumptions: self.assumptions,
        }
    }

    /// Converts a segment to a task. Its size is derived from its time if the run records no output tokens.
    fn task(&self, segment: &WorkSegment, has_output: bool) -> TaskSpec {
        let size = if has_output { segment.output_tokens } else { segment.time_us / 1e6 * TOKENS_PER_SECOND };
        TaskSpec {
            depends_on: segment.depends_on.iter().map(|&dependency| self.segments[dependency].name.clone()).collect(),
            reads: self.paths(&segment.reads),
            writes: self.paths(&segment.writes),
            release: segment.release,
            recorded: Some(RecordedCost {
                time: Time::from_us_f64(segment.time_us),
                input_tokens: segment.input_tokens.round() as u32,
                output_tokens: segment.output_tokens.round() as u32,
            }),
            ..TaskSpec::new(segment.name.clone(), size.max(1.0))
        }
    }

    fn paths(&self, files: &BTreeSet<Name>) -> Vec<String> {
        files.iter().map(|&file| self.trace.name(file).to_owned()).collect()
    }
}

/// Returns the new indices of the dependencies of the segment `index`. A dependency that is removed is replaced by its
/// own dependencies.
fn kept_dependencies(index: usize, segments: &[WorkSegment], new_indices: &[Option<usize>]) -> BTreeSet<usize> {
    let mut depends_on = BTreeSet::new();
    let mut seen = BTreeSet::from_iter([index]);
    let mut unvisited: Vec<usize> = segments[index].depends_on.iter().copied().collect();
    while let Some(dependency) = unvisited.pop() {
        if !seen.insert(dependency) {
            continue;
        }
        if let Some(new_index) = new_indices[dependency] {
            depends_on.insert(new_index);
        } else {
            unvisited.extend(&segments[dependency].depends_on);
        }
    }
    depends_on
}

impl WorkSegment {
    /// Adds a share of a step, of which `time` counts as work.
    fn add_step(&mut self, index: usize, step: &TraceStep, time: Time, share: f64) {
        if time > Time::ZERO {
            self.steps.push((index, time.as_secs() * share));
        }
        self.time_us += time.as_us() as f64 * share;
        self.input_tokens += f64::from(step.usage.input.unwrap_or(0)) * share;
        self.output_tokens += f64::from(step.usage.output.unwrap_or(0)) * share;
        self.reads.extend(step.more().reads.iter().map(|file| file.path));
        self.writes.extend(written_files(step));
    }
}

/// Returns the files that a step wrote successfully.
fn written_files(step: &TraceStep) -> BTreeSet<Name> {
    step.writes.iter().filter(|file| file.ok != Some(false)).map(|file| file.path).collect()
}

fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Returns true if a task declares that it writes a file. Only file names are compared, as teams choose folders freely.
fn declares_write(task: &TraceTask, path: &str) -> bool {
    let Some(files) = task.extra.get("x.writes").and_then(serde_json::Value::as_array) else { return false };
    files.iter().any(|file| file.as_str().map(file_name) == Some(file_name(path)))
}

/// Returns the tasks of a step. These are the tasks that the step completed. If there are none, each file that the step
/// wrote gives the first task that declares the file. The last resort is the task that the step names.
fn tasks_of(trace: &Trace, step: &TraceStep) -> Vec<TaskId> {
    let completed = step.events.iter().filter(|note| note.event == TaskNoteKind::Complete).filter_map(|note| note.task);
    let mut tasks: Vec<TaskId> = completed.collect();
    if tasks.is_empty() {
        for file in &step.writes {
            let writer = trace.header.tasks.iter().position(|task| declares_write(task, trace.name(file.path)));
            tasks.extend(writer.map(TaskId::at));
        }
    }
    if tasks.is_empty() {
        tasks.extend(step.task);
    }

    tasks.sort_unstable();
    tasks.dedup();
    tasks
}

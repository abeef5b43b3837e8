//! Workflows: recordings of frameworks such as `LangGraph`, as graphs of model calls and tools with roles. The rules
//! are in docs/annex/workflows.md.
//!
//! - A *role* is a node of the graph or an agent.
//! - A *fan-out* is a set of independent branches, and each branch is an *item*. A fan-out is *guessed* if its only
//!   evidence is a repeated role.
//! - A *chat* is a series of calls in which several roles, the *speakers*, read each other's replies.
//! - A *slot* is one unit of concurrency, and a *task* is a series of steps that holds one slot.
//! - A *gap* is time before a step that no call or tool fills. A gap is reported under the name of the span in which
//!   most of it passed.
//! - A *group* is a set of parallel tools that are combined into one step.
//! - The *arrangement* is the nesting of steps in sequences and fan-outs.
//! - An *ordering* is one way to interpret spans that ran one after another; see `StepOrdering`.
//!
//! | topic | file |
//! |---|---|
//! | workflow or coding agent? | `evidence` |
//! | the span tree, with roles | `tree`, corrected by `delegation` and `siblings` |
//! | sequences and fan-outs | `order`, from `overlap`, `repetition` and `conversation` |
//! | tasks that hold a slot, and gaps | `tasks` |
//! | guesses, retries and signs of a wrong ordering | `checks` |
//! | a summary for reports, of one run and of many | `outline`, `merged` |
//! | other numbers of items, speakers and rounds | `items`, `speakers`, `rounds` |
//! | chains or a pool? | `pools` |
//! | the log of a worker pool | `worker_pool` |
//! | loop or pipeline? | `stages` |
//! | the speed of a model | `speed` |

mod checks;
mod conversation;
mod delegation;
mod evidence;
mod items;
mod linked_tasks;
mod merged;
mod node;
mod order;
mod outline;
mod overlap;
mod pools;
mod repetition;
mod request;
mod rounds;
mod schedule;
mod siblings;
mod speakers;
mod speed;
mod stages;
mod step;
mod tasks;
mod tree;
mod worker_pool;

pub use checks::GuessedFanOut;
pub use evidence::is_workflow;
pub(crate) use evidence::{is_editor, is_of_application};
pub use merged::{CountRange, MergedBranch, MergedGraph, MergedStep};
pub use order::StepOrdering;
pub(crate) use outline::GraphOutline;
pub use pools::Handovers;
pub use request::{RequestRecord, RequestStep};
pub use rounds::RoundUnit;
pub use schedule::Schedule;
pub use speed::SpeedFit;
pub use step::{StepClass, WorkflowStep, role_stem};
pub use tasks::WorkflowTask;
pub use tree::delegating_tools;

use std::collections::{BTreeMap, BTreeSet};

use self::pools::PooledStages;
use self::rounds::{MovedAnswer, RoleLoop};
use self::step::GraphPart;
use self::tasks::SlotUse;
use crate::engine::{Keys, Time};
use crate::table::timestamp;
use crate::trace::call_totals::CallTotals;
use crate::trace::model::{Trace, TraceStep};
use crate::trace::pool::{Links, PoolForm, PoolStage, SlotsPerWorker, WorkerPool};

/// Most steps of a workflow with added items or speakers.
const MAX_STEPS: usize = 1_000_000;
/// A gap this long or longer is taken for a wait for something that was not traced, and not for work of the program.
const LONGEST_PROGRAM_GAP: Time = Time::from_us(1_000_000);

/// Returns the role of each step of a trace.
pub fn step_roles(trace: &Trace) -> Vec<String> {
    let mut stored: BTreeMap<String, String> =
        trace.header.spans().into_iter().filter_map(|span| span.step.zip(span.role)).collect();
    let mut roles = Vec::with_capacity(trace.steps.len());
    for step in &trace.steps {
        let stored_role = stored.remove(&*step.id);
        roles.push(stored_role.unwrap_or_else(|| tree::agent(trace, step).to_owned()));
    }
    roles
}

/// Returns the ordering to apply to a run: the `requested` one, unless the recording rules out guessing.
fn applicable_ordering(trace: &Trace, steps: &[WorkflowStep], requested: StepOrdering) -> StepOrdering {
    // A program that overlapped some calls had a free slot, so the calls that it made in sequence were not just
    // waiting for a slot.
    let calls = steps.iter().filter(|step| step.is_call).map(|call| (call.start, call.end()));
    let has_overlaps = tasks::most_at_once(calls) > 1;
    // Only the prompts can show whether the calls of one role depend on each other. The log of an application is a
    // table of calls, which has no prompts.
    let lacks_evidence = requested == StepOrdering::Likely && trace.header.is_application();
    if has_overlaps || lacks_evidence { StepOrdering::AsRecorded } else { requested }
}

/// Returns the start of a run as the time since 1970, or `None` if the trace has no valid time stamp.
///
/// `call` is any call of the run. Its start is known both on the clock of the trace and on the clock of the run, which
/// gives the offset between the two clocks.
fn absolute_start(trace: &Trace, call: &WorkflowStep) -> Option<Time> {
    let origin = timestamp::parse(&trace.header.origin)?;
    let call_since_1970 = origin.at + trace.steps[call.source].start;
    Some(call_since_1970 - call.start)
}

/// Returns the model and the tokens of each embedding in a trace.
fn embeddings_of(trace: &Trace) -> Vec<(String, u32)> {
    let embeddings = trace.steps.iter().flat_map(TraceStep::embeddings);
    embeddings.map(|(model, tokens)| (model.to_owned(), tokens)).collect()
}

/// If any attempt at a call failed, adds a span for retries to `spans`, and assigns the lost time to that span.
fn add_retries_span(arrangement: &GraphPart, steps: &mut [WorkflowStep], spans: &mut Vec<(StepClass, String)>) {
    if steps.iter().any(WorkflowStep::is_attempt) {
        checks::name_retries(arrangement, steps, spans.len());
        spans.push((StepClass::Retries, "retries".to_owned()));
    }
}

/// Sets the gap before each step, and makes branches that queued for a slot depend on the branches that freed the slot.
/// Returns `None` if the recording contradicts a guessed fan-out.
fn settle_gaps(arrangement: &GraphPart, steps: &mut [WorkflowStep], slot_use: SlotUse) -> Option<tasks::SlotReplay> {
    let slot_replay = tasks::set_gaps(arrangement, steps, slot_use);

    // A guess assumes that branches ran in sequence only because there was a single slot. Tasks that overlap disprove
    // that, even if they only run tools.
    let has_guessed_fan_out = steps.iter().any(|step| step.opens_guess);
    if has_guessed_fan_out && slot_replay.slots > 1 {
        return None;
    }

    let has_new_dependencies = tasks::link_queued_branches(arrangement, steps, slot_replay.slots);
    if has_new_dependencies {
        // The new dependencies account for a part of the gaps, so the gaps are computed again.
        return Some(tasks::set_gaps(arrangement, steps, slot_use));
    }
    Some(slot_replay)
}

/// Returns the time of a request before its first step, and after its last. Both are zero for any other run.
pub fn time_around_steps(trace: &Trace) -> (Time, Time) {
    let has_spans = is_workflow(trace) && !trace.header.is_application();
    if has_spans { tree::time_around_steps(trace).unwrap_or_default() } else { (Time::ZERO, Time::ZERO) }
}

/// One run of a workflow.
#[derive(Clone, Debug, Default)]
pub struct Workflow {
    /// Tasks in order of their recorded start. If several are ready, the earliest in this list starts first.
    pub tasks: Vec<WorkflowTask>,
    /// Names of roles in order of first use: nodes of a graph, or agents.
    pub roles: Vec<String>,
    pub models: Vec<String>,
    /// The model and the tokens of each embedding.
    pub embeddings: Vec<(String, u32)>,
    /// The recorded calls that are not among the steps, because they are embeddings beside a pool.
    pub side_calls: CallTotals,
    /// Names of tools and retrievers.
    pub tools: Vec<String>,
    /// The class and the name of each span under which gaps or the tail are reported.
    pub spans: Vec<(StepClass, String)>,
    /// The greatest number of tasks that ran at once in the recording. The graph may allow more; see `widest`.
    pub width: usize,
    /// Time from the end of the last step to the end of the run.
    pub tail: Time,
    /// Index in `spans` of the span under which the tail is reported.
    pub tail_span: Option<usize>,
    /// Duration of the recorded run, from the start of its outermost span.
    pub recorded: Time,
    /// The start of the outermost span as the time since 1970, if it is known.
    pub began: Option<Time>,
    /// True if the run ended in an error.
    pub failed: bool,
    /// The calls that either continued a chain or had queued for a slot.
    pub handovers: Handovers,
    arrangement: GraphPart,
    /// For each group, the arrangement of its tools.
    groups: Vec<GraphPart>,
    slot_use: SlotUse,
    /// Steps that the arrangement refers to.
    steps: Vec<WorkflowStep>,
    /// The dependencies of a recorded pool, which apply besides the arrangement.
    links: Links,
}

impl Workflow {
    /// Returns the workflow of a trace, or `None` without a model call.
    pub fn of(trace: &Trace, ordering: StepOrdering) -> Option<Workflow> {
        if trace.header.is_pool()
            && let Some(pool) = WorkerPool::find(trace)
        {
            return Some(Workflow::of_pool(trace, &pool, &pool.stages));
        }

        let tree::SpanRun { root, mut steps, roles, models, tools, mut spans, end, lacks_roles } =
            tree::SpanRun::of(trace)?;
        let first_call = steps.iter().find(|step| step.is_call)?;
        let began = absolute_start(trace, first_call);

        let wants_independence = ordering == StepOrdering::Independent;
        let ordering = applicable_ordering(trace, &steps, ordering);
        let PooledStages { stages, handovers } =
            if lacks_roles { PooledStages::new(&root.children, &steps) } else { PooledStages::default() };
        let is_pooled = wants_independence && ordering == StepOrdering::AsRecorded && !handovers.is_empty();

        let mut arranger = order::Arranger { ordering, steps: &mut steps, groups: Vec::new() };
        let arrangement = if is_pooled { arranger.in_stages(&root, stages) } else { arranger.sequence(&[&root]) };
        let groups = arranger.groups;
        add_retries_span(&arrangement, &mut steps, &mut spans);

        let slot_use = SlotUse::of(&arrangement, &steps);
        let Some(slot_replay) = settle_gaps(&arrangement, &mut steps, slot_use) else {
            // Start again without guessing any fan-out.
            return Workflow::of(trace, StepOrdering::AsRecorded);
        };

        Some(Workflow {
            tasks: tasks::tasks(&arrangement, &steps, slot_use),
            roles,
            models,
            embeddings: embeddings_of(trace),
            side_calls: CallTotals::default(),
            tools,
            spans,
            tail_span: root.tail_span,
            width: slot_replay.slots,
            tail: end - slot_replay.last_end,
            recorded: end,
            began,
            failed: trace.header.outcome.as_ref().is_some_and(|outcome| outcome.success == Some(false)),
            handovers,
            arrangement,
            groups,
            slot_use,
            steps,
            links: Links::new(),
        })
    }

    /// Returns the workflow of a pool's trace. `stages` are those of `pool`, with or without its refusals.
    pub fn of_pool(trace: &Trace, pool: &WorkerPool, stages: &[PoolStage]) -> Workflow {
        let tree::FlatSteps { mut steps, roles, models } = worker_pool::steps(trace, stages);
        let arrangement = worker_pool::arrange(pool.form, stages, &mut steps);
        let mut spans = vec![(StepClass::Untraced, tree::PROGRAM.to_owned())];
        add_retries_span(&arrangement, &mut steps, &mut spans);

        let slot_use = if pool.form.is_per_call() { SlotUse::Answer } else { SlotUse::Branch };
        let mut workflow = Workflow {
            slot_use,
            roles,
            models,
            spans,
            width: pool.workers,
            recorded: pool.duration,
            arrangement,
            steps,
            // The station of a task follows from its one predecessor.
            links: if pool.form == PoolForm::Pipeline { Links::new() } else { pool.links.clone() },
            ..Workflow::default()
        };
        workflow.embeddings = embeddings_of(trace);
        if pool.side_embeddings > 0 {
            let side_calls = trace.steps.iter().filter(|step| step.is_embedding_call());
            workflow.side_calls = CallTotals::of_steps(trace, side_calls.clone());
            workflow.embeddings = side_calls.filter_map(|call| worker_pool::model_and_input(trace, call)).collect();
            let last_end = pool.stages.iter().flat_map(PoolStage::calls).map(|call| call.end).max();
            workflow.tail = pool.duration - last_end.unwrap_or_default();
        }
        workflow.cut_into_tasks();
        workflow
    }

    /// Derives the tasks from the arrangement.
    fn cut_into_tasks(&mut self) {
        let tasks = tasks::tasks(&self.arrangement, &self.steps, self.slot_use);
        self.tasks = linked_tasks::with_links(tasks, &self.links);
    }

    /// Adds the dependencies that the batches, stations or limited slots of `pool` have with this number of workers, and
    /// removes the pauses after the last call.
    pub fn fit_to_workers(&mut self, pool: &WorkerPool, workers: usize) {
        let useful_workers = match pool.slots_per_worker {
            SlotsPerWorker::One => workers,
            SlotsPerWorker::Capped => workers.min(pool.slots()),
            SlotsPerWorker::Proportional => {
                worker_pool::share_slots(&self.arrangement, pool, &mut self.steps);
                self.cut_into_tasks();
                // With this many workers, every task has a slot.
                workers.min((self.widest() * pool.workers).div_ceil(pool.slots()))
            }
        };

        if pool.pauses_after_items() {
            worker_pool::end_at_last_calls(&mut self.tasks, useful_workers);
        }

        match pool.form {
            PoolForm::Batches => {
                self.arrangement = worker_pool::in_batches(&self.arrangement, useful_workers.max(1), &mut self.steps);
                self.cut_into_tasks();
            }
            PoolForm::Pipeline => {
                let ends = worker_pool::queue_at_stations(&mut self.tasks, &pool.stations, useful_workers);
                // The gap of a last stage with one task is the time before it, and not a pause.
                if pool.stages.last().is_some_and(|stage| stage.tasks.len() > 1) {
                    worker_pool::end_at_last_call(&mut self.tasks, &ends);
                }
            }
            PoolForm::ItemQueue | PoolForm::CallQueue if useful_workers < workers => {
                worker_pool::queue_at_stations(&mut self.tasks, &[useful_workers], useful_workers);
            }
            PoolForm::ItemQueue | PoolForm::CallQueue => {}
        }
    }

    /// Returns the model calls.
    pub fn calls(&self) -> impl Iterator<Item = &WorkflowStep> {
        self.tasks.iter().flat_map(|task| &task.steps).filter(|step| step.is_call)
    }

    /// Returns the model calls, and the failed attempts whose tokens are billed.
    pub fn billed_steps(&self) -> impl Iterator<Item = &WorkflowStep> {
        self.tasks.iter().flat_map(|task| &task.steps).filter(|step| step.is_billed())
    }

    /// Returns the name of a step's tool, or of the longest tool if the step combines several.
    pub fn tool_name(&self, step: &WorkflowStep) -> Option<&str> {
        Some(&self.tools[step.tool?])
    }

    /// Returns the names of all tools of a step.
    pub fn tool_names(&self, step: &WorkflowStep) -> Vec<&str> {
        let Some(group) = step.group else { return Vec::from_iter(self.tool_name(step)) };
        self.groups[group].steps(&self.steps).iter().flat_map(|step| self.tool_names(step)).collect()
    }

    /// Returns the roles that make calls inside a fan-out. Trailing numbers are removed, so `worker3` gives `worker`.
    pub fn branch_roles(&self) -> BTreeSet<&str> {
        let mut roles = BTreeSet::new();
        self.arrangement.visit(&mut |part| {
            if let GraphPart::FanOut(_) = part {
                let calls = part.steps(&self.steps).into_iter().filter(|step| step.is_call);
                roles.extend(calls.map(|call| role_stem(&self.roles[call.role])));
            }
        });
        roles
    }

    /// Returns all steps, with each step that combines parallel tools expanded into those tools.
    fn single_steps(&self) -> Vec<WorkflowStep> {
        let mut steps: Vec<WorkflowStep> = self.tasks.iter().flat_map(|task| &task.steps).copied().collect();
        // The list grows while it is walked, because a group can contain further groups.
        let mut next = 0;
        while let Some(step) = steps.get_mut(next) {
            if let Some(group) = step.group {
                // Only the gap of the combined step stays. The tools of the group account for its time.
                *step = WorkflowStep { gap: step.gap, span: step.span, ..WorkflowStep::default() };
                steps.extend(self.groups[group].steps(&self.steps));
            }
            next += 1;
        }
        steps
    }

    /// Lists where the time of the run went, with one entry for each call, tool and gap.
    ///
    /// An entry is `(class, name, time, uses)`. `uses` is 1 for a call, a tool or a failed attempt, and 0 for a gap, so
    /// that the sum over a name tells how often the name was used.
    pub fn times(&self) -> Vec<(StepClass, &str, Time, usize)> {
        let mut times = Vec::new();
        if let Some(span) = self.tail_span {
            let (class, name) = &self.spans[span];
            times.push((*class, name.as_str(), self.tail, 0));
        }

        for step in self.single_steps() {
            if step.is_call {
                times.push((StepClass::Role, &*self.roles[step.role], step.time, 1));
            }
            if let Some(name) = self.tool_name(&step) {
                times.push((StepClass::Tool, name, step.time, 1));
            }
            if let Some(span) = step.span {
                let (class, name) = &self.spans[span];
                let uses = usize::from(step.is_attempt());
                times.push((*class, name.as_str(), step.untraced(), uses));
            }
        }
        times
    }

    /// Returns the fan-outs that are only guessed, because their sole evidence is a repeated role.
    pub fn guesses(&self) -> Vec<GuessedFanOut> {
        checks::guesses(&self.arrangement, &self.steps, &self.roles)
    }

    /// Returns the total time by which branches started late although a slot was free, and the role with the longest
    /// such delay. A delay of this kind suggests that the graph lacks a dependency.
    pub fn late_starts(&self) -> Option<(Time, &str)> {
        // If the tasks ran one at a time, the recording does not show that a slot was ever free.
        if self.width <= 1 {
            return None;
        }
        let (time, role) = checks::late_starts(&self.steps)?;
        Some((time, role_stem(&self.roles[role])))
    }

    /// Applies `change` to every step. Parallel tools are changed one by one, and their combined step is scaled to
    /// match.
    pub fn change_steps(&mut self, change: &dyn Fn(&mut WorkflowStep)) {
        let old_lengths: Vec<Time> = self.groups.iter().map(|group| group.length(&self.steps)).collect();

        // In `self.steps`, the tools of a group come before the step that combines them. So the tools are already
        // changed when the new length of their group is computed.
        for index in 0..self.steps.len() {
            self.steps[index] = changed_step(self.steps[index], change, &self.groups, &self.steps, &old_lengths);
        }
        for step in self.tasks.iter_mut().flat_map(|task| &mut task.steps) {
            *step = changed_step(*step, change, &self.groups, &self.steps, &old_lengths);
        }
    }

    fn role_loop(&self, is_member: &dyn Fn(&str) -> bool, unit: RoundUnit) -> RoleLoop<'_> {
        RoleLoop { steps: &self.steps, is_member: self.roles.iter().map(|role| is_member(role)).collect(), unit }
    }

    /// Returns the greatest number of consecutive rounds of the roles for which `is_member` is true.
    pub fn rounds(&self, is_member: &dyn Fn(&str) -> bool, unit: RoundUnit) -> usize {
        self.role_loop(is_member, unit).most_rounds(&self.arrangement)
    }

    /// Returns true if the calls of the roles for which `is_member` is true look like rounds of a loop, and not like
    /// different stages under one name. `count_varies` is true if other requests have a different number of such calls.
    pub fn shows_loop(&self, is_member: &dyn Fn(&str) -> bool, count_varies: bool) -> bool {
        let (members, others): (Vec<_>, Vec<_>) = self.calls().partition(|call| is_member(&self.roles[call.role]));
        if others.is_empty() {
            // These roles make all calls, as in a program that names no roles. So only the steps can show a loop.
            return self.is_sequential() && stages::looks_like_loop(&self.arrangement.steps(&self.steps), count_varies);
        }
        // A fixed number of calls to different models suggests stages.
        count_varies || !stages::has_several_models(&members)
    }

    /// Returns true if, in the loop of the roles for which `is_member` is true, the first round calls a tool and the
    /// second round reads the result.
    pub fn reads_tool(&self, is_member: &dyn Fn(&str) -> bool, unit: RoundUnit) -> bool {
        self.role_loop(is_member, unit).reads_tool(&self.arrangement)
    }

    /// Returns the workflow with at most `max_rounds` rounds of the roles for which `is_member` is true. Returns `None`
    /// if the limit is zero, or if there is nothing to drop.
    pub fn with_rounds(
        &self,
        is_member: &dyn Fn(&str) -> bool,
        unit: RoundUnit,
        max_rounds: usize,
    ) -> Option<Workflow> {
        let role_loop = self.role_loop(is_member, unit);
        let recorded_rounds = role_loop.most_rounds(&self.arrangement);
        if max_rounds == 0 || max_rounds >= recorded_rounds {
            return None;
        }

        let mut changed = self.clone();
        let mut moved_answers = Vec::new();
        role_loop.limit(&mut changed.arrangement, max_rounds, &mut moved_answers);

        for MovedAnswer { answer_step, replaced_step } in moved_answers {
            let replaced = &self.steps[replaced_step];
            let answer = &mut changed.steps[answer_step];
            // The answer no longer reads the dropped rounds, so its input is at most that of the step that it replaces.
            if let Some(answer_tokens) = self.steps[answer_step].usage.input
                && let Some(replaced_tokens) = replaced.usage.input
            {
                answer.set_input(answer_tokens.min(replaced_tokens).into());
            }
            answer.gap = replaced.gap;
            answer.span = replaced.span;
        }

        changed.cut_into_tasks();
        Some(changed)
    }

    /// Returns the seconds that the program works outside its calls and tools. Long gaps are waits, and do not count.
    pub fn program_seconds(&self) -> f64 {
        let gaps = self.steps.iter().map(|step| step.gap).chain([self.tail]);
        gaps.filter(|gap| *gap < LONGEST_PROGRAM_GAP).sum::<Time>().as_secs()
    }

    /// Returns true if no two calls overlapped. The recording then does not show whether different steps had to wait
    /// for each other.
    pub fn is_sequential(&self) -> bool {
        tasks::most_at_once(self.calls().map(|call| (call.start, call.end()))) == 1
    }

    /// Returns true if two workflows have equal tasks. This shows whether two orderings of one run agree.
    pub fn same_graph(&self, other: &Workflow) -> bool {
        self.tasks == other.tasks
    }

    /// Returns the most tasks that can be under way at once. More slots cannot help.
    pub fn widest(&self) -> usize {
        self.arrangement.widest()
    }

    /// Returns the time that the steps take if none waits for a slot.
    pub fn shortest_time(&self) -> Time {
        self.arrangement.length(&self.steps)
    }

    /// Returns a short summary of the graph.
    pub fn outline(&self) -> GraphOutline {
        GraphOutline::of(&self.arrangement, &self.steps, &self.roles).unwrap_or(GraphOutline::Sequence(Vec::new()))
    }

    /// Returns the number of items of the main fan-out.
    pub fn items(&self) -> Option<usize> {
        items::main_fan_out(&self.arrangement, &self.steps, &self.roles).map(|main| main.item_count)
    }

    /// Returns the number of speakers of the chat.
    pub fn speakers(&self) -> Option<usize> {
        speakers::count(&self.arrangement, &self.steps)
    }

    /// Returns the workflow with another number of items. The times of added items are random, and depend on `seed`.
    pub fn with_items(&self, count: usize, seed: u64) -> Result<Workflow, String> {
        let main = items::main_fan_out(&self.arrangement, &self.steps, &self.roles);
        let main = main.ok_or("the recording has no fan-out, so it has no items")?;
        self.resized(main.item_count, count, |part, steps| {
            items::Resizer { steps, roles: &self.roles, main, count, keys: Keys::new(seed, 0) }.resize(part);
        })
    }

    /// Returns the workflow with another number of speakers, who speak as often as the recorded ones.
    pub fn with_speakers(&self, count: usize) -> Result<Workflow, String> {
        let recorded = self.speakers().ok_or("the recording has no chat in which several roles take turns")?;
        self.resized(recorded, count, |part, steps| speakers::resize(part, steps, recorded, count))
    }

    /// Returns a copy in which `change` has turned `recorded_count` items or speakers into `count`. It is an error if
    /// `count` is zero, or if the added items or speakers would take the workflow beyond about `MAX_STEPS` steps.
    fn resized(
        &self,
        recorded_count: usize,
        count: usize,
        change: impl FnOnce(&mut GraphPart, &mut Vec<WorkflowStep>),
    ) -> Result<Workflow, String> {
        let steps_per_item = self.steps.len().div_ceil(recorded_count);
        let max_count = (MAX_STEPS / steps_per_item).max(recorded_count);
        if !(1..=max_count).contains(&count) {
            return Err(format!("{count} is not between 1 and {max_count}"));
        }
        let mut changed = self.clone();
        change(&mut changed.arrangement, &mut changed.steps);
        changed.cut_into_tasks();
        Ok(changed)
    }
}

/// Returns a step after `change`. If the step combines several tools, its time is instead scaled by the factor by which
/// the length of its group has changed.
///
/// `steps` must already hold the changed tools. `old_lengths` has the length of each of the `groups` before the change.
fn changed_step(
    mut step: WorkflowStep,
    change: &dyn Fn(&mut WorkflowStep),
    groups: &[GraphPart],
    steps: &[WorkflowStep],
    old_lengths: &[Time],
) -> WorkflowStep {
    let old_time_us = step.time.as_us() as f64;
    change(&mut step);
    if let Some(group) = step.group {
        let new_length_us = groups[group].length(steps).as_us() as f64;
        let old_length_us = old_lengths[group].as_us().max(1) as f64;
        step.time = Time::from_us_f64(old_time_us * (new_length_us / old_length_us));
    }
    step
}

//! Unrolls a handwritten workflow into the tasks of one request, in the same form as a recorded run.
//!
//! Loops, choices and fan-outs (branches that run side by side) are expanded with random draws. Consecutive steps of
//! a branch form one task. Each branch also tracks the tokens that its later calls read as context.
//!
//! Every racer and every fallback is added, whether or not it will run, and marked with its scope.

use std::collections::BTreeMap;

use crate::engine::rng::unit;
use crate::engine::{Keys, Purpose, Time, key_of};
use crate::scenario::workflow::design::context::{BranchContext, Histories};
use crate::scenario::workflow::design::size::Counts;
use crate::scenario::workflow::design::tree::{Body, Chance, Design, Dice, Entry, History, Per, Step};
use crate::trace::Usage;
use crate::trace::workflow::{Workflow, WorkflowStep, WorkflowTask};
use crate::workload::{PromptPrefix, Scope, StepAction, StepControl};

/// An odd number with well-mixed bits (2^64 over the golden ratio), which keeps the copies of nested levels apart.
const LEVEL_FACTOR: u64 = 0x9e37_79b9_7f4a_7c15;
/// Turns the key of a hedged step into the key of its copy.
const COPY_KEY: u64 = key_of("hedge");

/// Identifies one execution of an entry within nested items, turns and rounds, so that each execution gets its own
/// random numbers. For the indices `i`, `j`, `k`, outermost first, the number is `i + j * F + k * F^2`, where `F` is
/// `LEVEL_FACTOR`.
#[derive(Clone, Copy)]
struct Instance {
    number: u64,
    /// The weight of the index at the next level of nesting.
    stride: u64,
}

impl Instance {
    const OUTERMOST: Instance = Instance { number: 0, stride: 1 };

    /// Returns the instance of item, turn or round `index`, one level further in.
    fn nth(self, index: usize) -> Instance {
        Instance {
            number: self.number.wrapping_add(self.stride.wrapping_mul(index as u64)),
            stride: self.stride.wrapping_mul(LEVEL_FACTOR),
        }
    }
}

/// The end of a sequence of steps, to which the next step is added.
#[derive(Default)]
struct Branch {
    /// The tasks that the next step waits for.
    after: Vec<usize>,
    /// True if `after` is one task of this branch, which the next step may extend.
    is_open: bool,
    context: BranchContext,
}

/// Fills the branch with this number, in a fan-out or a race.
type Fill<'f, 'a> = &'f mut dyn FnMut(&mut Unroller<'a>, usize, &mut Branch);

/// The tasks of one request.
pub(in crate::scenario::workflow) struct Unrolled {
    pub(in crate::scenario::workflow) run: Workflow,
    pub(in crate::scenario::workflow) course: Course,
}

/// What the simulator needs to know about a request besides its steps.
#[derive(Default)]
pub(in crate::scenario::workflow) struct Course {
    /// True if the last round of a loop of random length asked for another, outside all races and fallbacks.
    pub(in crate::scenario::workflow) is_cut_off: bool,
    /// One for each step, and one for the end of the request. Empty if the design has no policy.
    pub(in crate::scenario::workflow) controls: Vec<StepControl>,
    pub(in crate::scenario::workflow) scopes: Vec<Scope>,
    pub(in crate::scenario::workflow) prefixes: Vec<PromptPrefix>,
}

struct Unroller<'a> {
    design: &'a Design,
    keys: Keys,
    run: Workflow,
    /// The index in `run.roles` of each step that has run. A request may use few of a design's steps.
    roles: BTreeMap<usize, usize>,
    /// True among the speakers of a chat, who read all earlier turns.
    is_chat: bool,
    course: Course,
    histories: Histories<'a>,
    has_policy: bool,
    /// The index of the scope to which steps are being added.
    scope: u32,
    /// What happens at the cap of a loop. `None` outside races and fallbacks, where it is known before the run.
    at_cap: Option<StepAction>,
    /// If asked for, where the time of each step is drawn from, in the order in which the steps were added.
    draws: Option<Vec<TimeDraw>>,
}

/// One execution of a step in a request, and the random numbers of its time.
struct TimeDraw {
    task: usize,
    /// The index among the steps of that task.
    position: usize,
    /// The index among the steps of the design.
    step: usize,
    dice: Dice,
    instance: Instance,
}

/// A request of a design whose requests differ only in the times of their steps. It is unrolled once for all of them.
pub(in crate::scenario::workflow) struct FixedPath<'a> {
    design: &'a Design,
    run: Workflow,
    draws: Vec<TimeDraw>,
}

impl FixedPath<'_> {
    /// Returns the steps that [`Design::unrolled`] gives for this `seed`.
    pub(in crate::scenario::workflow) fn redraw(&mut self, seed: u64) -> &Workflow {
        let keys = Keys::new(seed, 0);
        for draw in &self.draws {
            let seconds = self.design.steps[draw.step].seconds.at(roll(&keys, draw.dice, draw.instance));
            self.run.tasks[draw.task].steps[draw.position].time = Time::from_secs(seconds);
        }
        &self.run
    }
}

/// Returns the random bits of a decision or a step time. They depend only on the seed, the dice and the instance.
fn roll(keys: &Keys, dice: Dice, instance: Instance) -> u64 {
    let key = const { key_of("step") } ^ dice.key;
    keys.stream_nth(Purpose::Workload, key, instance.number).nth(dice.place)
}

impl Design {
    /// Returns one request, with its path and its times drawn from `seed`.
    pub(in crate::scenario::workflow) fn unrolled(&self, counts: Counts, seed: u64) -> Unrolled {
        let mut unroller = Unroller::new(self, seed);
        unroller.request(counts);
        unroller.finish()
    }

    /// Returns a mark for each step of the request that [`Design::unrolled`] gives, task by task. Matching executions
    /// of a step in two aligned designs have the same mark.
    pub(in crate::scenario::workflow) fn step_marks(&self, counts: Counts, seed: u64) -> Vec<u64> {
        let mut unroller = Unroller { draws: Some(Vec::new()), ..Unroller::new(self, seed) };
        unroller.request(counts);
        let mut draws = unroller.draws.unwrap_or_default();
        draws.sort_by_key(|draw| draw.task);
        draws.iter().map(|draw| roll(&unroller.keys, draw.dice, draw.instance)).collect()
    }

    /// Returns the path that all requests take, or `None` if requests can differ in more than their times.
    pub(in crate::scenario::workflow) fn fixed_path(&self, counts: Counts) -> Option<FixedPath<'_>> {
        if self.has_drawn_paths() || self.has_policy() {
            return None;
        }
        let mut unroller = Unroller { draws: Some(Vec::new()), ..Unroller::new(self, 0) };
        unroller.request(counts);
        let draws = unroller.draws.take()?;
        Some(FixedPath { design: self, run: unroller.finish().run, draws })
    }

    /// Returns a run with every step once. Names and prices come from here, because a drawn request can miss a branch.
    pub(in crate::scenario::workflow) fn catalogue(&self) -> Workflow {
        let mut unroller = Unroller::new(self, 0);
        let mut branch = Branch::default();
        for step in 0..self.steps.len() {
            unroller.step(step, None, Instance::OUTERMOST, &mut branch);
        }
        unroller.finish().run
    }
}

impl<'a> Unroller<'a> {
    fn new(design: &'a Design, seed: u64) -> Unroller<'a> {
        Unroller {
            design,
            keys: Keys::new(seed, 0),
            run: Workflow::default(),
            roles: BTreeMap::new(),
            is_chat: false,
            course: Course::default(),
            histories: Histories::default(),
            has_policy: design.has_policy(),
            scope: 0,
            at_cap: None,
            draws: None,
        }
    }

    fn request(&mut self, counts: Counts) {
        let design = self.design;
        let mut branch = Branch { context: self.histories.fresh(), ..Branch::default() };
        if self.has_policy {
            self.course.scopes.push(Scope::default());
        }
        // The simulator hands out the steps of scopes as their predecessors end, so the first ones need a predecessor.
        if design.has_scopes() {
            self.mark(StepAction::Run, &mut branch);
        }

        // A stage is a run of consecutive entries with the same `per`.
        for stage in design.entries.chunk_by(|one, next| one.per == next.per) {
            match stage[0].per {
                Per::Request => self.sequence(stage, Instance::OUTERMOST, &mut branch),
                Per::Item => self.items(stage, counts.items, &mut branch),
                Per::Speaker => self.chat(stage, counts.speakers, &mut branch),
            }
        }

        if self.has_policy {
            // The end of the request follows the steps.
            self.course.controls.push(StepControl::default());
            self.course.scopes[0].tasks.end = self.next_index();
        }
    }

    fn finish(mut self) -> Unrolled {
        // A tool step is named by its role, so both kinds of index refer to the same names.
        self.run.tools = self.run.roles.clone();
        Unrolled { run: self.run, course: Course { prefixes: self.histories.prefixes, ..self.course } }
    }

    fn happens(&self, chance: Chance, instance: Instance) -> bool {
        unit(roll(&self.keys, chance.dice, instance)) < chance.probability
    }

    /// Adds a stage of `per: item`.
    fn items(&mut self, stage: &[Entry], count: usize, branch: &mut Branch) {
        let context_before = branch.context.tokens();
        self.fan_out(count, branch, &mut |unroller, item, child| {
            unroller.sequence(stage, Instance::OUTERMOST.nth(item), child);
        });

        if self.design.passes_on_input(stage) {
            branch.context.set_added(context_before.saturating_mul(count as u32));
        }
    }

    /// Adds a stage of `per: speaker`, in which all speakers take a turn at each entry.
    fn chat(&mut self, stage: &[Entry], speakers: usize, branch: &mut Branch) {
        self.is_chat = true;
        for entry in stage {
            for turn in 0..speakers {
                self.entry(entry, Instance::OUTERMOST.nth(turn), branch);
            }
        }
        self.is_chat = false;
    }

    fn sequence(&mut self, entries: &[Entry], instance: Instance, branch: &mut Branch) {
        for entry in entries {
            self.entry(entry, instance, branch);
        }
    }

    fn entry(&mut self, entry: &Entry, instance: Instance, branch: &mut Branch) {
        if entry.chance.is_some_and(|chance| !self.happens(chance, instance)) {
            return;
        }
        match entry.items {
            Some(count) => {
                self.fan_out(count, branch, &mut |unroller, item, child| {
                    unroller.item(entry, instance.nth(item), child);
                });
            }
            None => self.item(entry, instance, branch),
        }
    }

    /// Adds one copy of an entry, and its fallback. The fallback reads what the entry was given, and later steps read
    /// what the entry leaves.
    fn item(&mut self, entry: &Entry, instance: Instance, branch: &mut Branch) {
        if entry.fallback.is_empty() {
            return self.in_context(entry, instance, branch);
        }
        let given = self.histories.fork(branch.context);

        let outer_cap = self.at_cap.replace(StepAction::FailAtCap);
        let entry_scope = self.open_scope(None);
        self.in_context(entry, instance, branch);
        self.close_scope(branch);

        let left = std::mem::replace(&mut branch.context, given);
        self.at_cap = outer_cap.or(Some(StepAction::CutOff));
        self.open_scope(Some(entry_scope));
        self.sequence(&entry.fallback, instance, branch);
        self.close_scope(branch);

        self.at_cap = outer_cap;
        branch.context = left;
    }

    /// Adds the rounds of an entry, which have a context of their own if the entry is a group with `returns`.
    fn in_context(&mut self, entry: &Entry, instance: Instance, branch: &mut Branch) {
        let Some(returned_tokens) = entry.returns else { return self.rounds(entry, instance, branch) };
        let tasks_before = self.run.tasks.len();
        let mut outer = std::mem::replace(&mut branch.context, self.histories.fresh());
        self.rounds(entry, instance, branch);
        // The result counts even if all steps were skipped, and a fan-out ignores a branch without a task.
        if !branch.is_open && self.run.tasks.len() == tasks_before {
            self.join(branch);
        }

        outer.add(returned_tokens);
        branch.context = outer;
    }

    /// Adds the rounds of an entry's loop, or its body once if it has no loop.
    fn rounds(&mut self, entry: &Entry, instance: Instance, branch: &mut Branch) {
        let Some(repeats) = entry.repeats else { return self.body(&entry.body, instance, branch) };
        for round in 0..repeats.most {
            self.body(&entry.body, instance.nth(round), branch);
            if !self.happens(repeats.again, instance.nth(round)) {
                return;
            }
        }
        if repeats.has_random_length() {
            match self.at_cap {
                Some(action) => self.mark(action, branch),
                None => self.course.is_cut_off = true,
            }
        }
    }

    fn body(&mut self, body: &Body, instance: Instance, branch: &mut Branch) {
        match body {
            Body::Step(step) => self.hedged_step(*step, instance, branch),
            Body::Sequence(entries) => self.sequence(entries, instance, branch),
            Body::Parallel(entries) => {
                self.fan_out(entries.len(), branch, &mut |unroller, index, child| {
                    unroller.entry(&entries[index], instance, child);
                });
            }
            Body::FirstOf(racers) => {
                self.race(racers.len(), branch, &mut |unroller, index, child| {
                    unroller.entry(&racers[index], instance, child);
                });
            }
            Body::OneOf { routes, bounds, dice } => {
                let drawn = unit(roll(&self.keys, *dice, instance));
                // The last bound is 1, which no draw reaches.
                let route = bounds.partition_point(|&bound| bound <= drawn);
                self.entry(&routes[route], instance, branch);
            }
        }
    }

    /// Adds `count` branches side by side, each filled by `fill`. What follows waits for all of them.
    fn fan_out(&mut self, count: usize, parent: &mut Branch, fill: Fill<'_, 'a>) {
        // Two fan-outs in a row are joined by an empty task; otherwise every branch would depend on every earlier one.
        if count > 1 && parent.after.len() > 1 {
            self.join(parent);
        }

        let mut ends = Vec::new();
        let mut contexts = Vec::new();
        for index in 0..count {
            let tasks_before = self.run.tasks.len();
            // The joined history begins with that of the first branch that runs.
            let inherited = parent.context.inherited();
            let context = if contexts.is_empty() { inherited } else { self.histories.fork(inherited) };
            let mut branch = Branch { after: parent.after.clone(), is_open: false, context };
            fill(self, index, &mut branch);
            // A branch whose steps were all skipped has no end to wait for.
            if self.run.tasks.len() > tasks_before {
                ends.extend(branch.after);
                contexts.push(branch.context);
            }
        }
        if ends.is_empty() {
            return;
        }

        parent.context.join(&contexts);
        parent.after = ends;
        parent.is_open = false;
    }

    /// Adds `count` racers, each filled by `fill`. What follows reads what the first of them leaves.
    fn race(&mut self, count: usize, parent: &mut Branch, fill: Fill<'_, 'a>) {
        self.mark(StepAction::StartRace, parent);
        let start = std::mem::take(&mut parent.after);
        let given = parent.context;
        let outer_cap = self.at_cap.replace(StepAction::FailAtCap);

        let mut previous = None;
        for index in 0..count {
            let context = if index == 0 { given } else { self.histories.fork(given) };
            let mut branch = Branch { after: start.clone(), is_open: false, context };
            let scope = self.open_scope(previous);
            if index > 0 {
                self.course.scopes[scope as usize].lanes = scope;
            }
            fill(self, index, &mut branch);
            self.close_scope(&mut branch);

            parent.after.extend(branch.after);
            if index == 0 {
                parent.context = branch.context;
            }
            previous = Some(scope);
        }
        parent.is_open = false;
        self.at_cap = outer_cap;
    }

    /// Returns the index that the next step has among the steps of the request, if the design has a policy.
    fn next_index(&self) -> u32 {
        self.course.controls.len() as u32
    }

    /// Starts a scope inside the current one, as the alternative to the scope `previous`. Returns its index.
    fn open_scope(&mut self, previous: Option<u32>) -> u32 {
        let start = self.next_index();
        let scopes = &mut self.course.scopes;
        let index = scopes.len() as u32;
        let mut first = index;
        if let Some(previous) = previous {
            scopes[previous as usize].next = Some(index);
            first = scopes[previous as usize].first;
        }

        let lanes = scopes[self.scope as usize].lanes;
        scopes.push(Scope { tasks: start..start, parent: Some(self.scope), first, next: None, lanes });
        self.scope = index;
        index
    }

    /// Ends the current scope, whose steps `branch` holds.
    fn close_scope(&mut self, branch: &mut Branch) {
        self.mark(StepAction::Finish, branch);
        let end = self.next_index();
        let scope = &mut self.course.scopes[self.scope as usize];
        scope.tasks.end = end;
        self.scope = scope.parent.unwrap_or_default();
    }

    /// Starts a new, empty task that waits for the end of the branch, and makes it the new end.
    fn open_task(&mut self, branch: &mut Branch) {
        let after = std::mem::replace(&mut branch.after, vec![self.run.tasks.len()]);
        self.run.tasks.push(WorkflowTask { steps: Vec::new(), after });
        branch.is_open = true;
    }

    /// Ends a branch in a single task. With a policy the task has a step, so that it has a control too.
    fn join(&mut self, branch: &mut Branch) {
        if self.has_policy {
            self.mark(StepAction::Join, branch);
        } else {
            self.open_task(branch);
        }
    }

    /// Appends a step that takes no time, and only tells the simulator what to do at that point.
    fn mark(&mut self, action: StepAction, branch: &mut Branch) {
        self.append(WorkflowStep::default(), StepControl { action, ..StepControl::default() }, branch);
    }

    /// Appends a step to a branch, and returns its task.
    fn append(&mut self, step: WorkflowStep, control: StepControl, branch: &mut Branch) -> usize {
        if !branch.is_open {
            self.open_task(branch);
        }
        // An open branch ends in exactly one task, which is the latest.
        let task = branch.after[0];
        self.run.tasks[task].steps.push(step);
        if self.has_policy {
            self.course.controls.push(StepControl { scope: self.scope, ..control });
        }
        task
    }

    /// Returns the tokens that a step reads and writes, and its prompt's prefixes. Adds its output to the context.
    fn update_context(&mut self, step: &'a Step, context: &mut BranchContext) -> (Usage, (u32, u32)) {
        let mut usage = Usage::default();
        let mut prefixes = (0, 0);
        if step.is_call() {
            let history = if self.design.history == History::Nothing { BranchContext::default() } else { *context };
            usage.input = Some(step.input.saturating_add(history.tokens()));
            usage.output = Some(step.output);
            if self.design.cache_lifetime.is_some() {
                prefixes = self.histories.add_prompt(&step.role, step.input, history);
            }
            if self.design.replaces_context(step, self.is_chat) {
                *context = self.histories.fresh();
            }
        }
        context.add(step.output.saturating_add(step.returns.unwrap_or(0)));
        (usage, prefixes)
    }

    /// Adds the step at `index` of the design, in a race with its copy if it is hedged.
    fn hedged_step(&mut self, index: usize, instance: Instance, branch: &mut Branch) {
        let Some(delay) = self.design.steps[index].hedge else { return self.step(index, None, instance, branch) };
        self.race(2, branch, &mut |unroller, racer, child| {
            unroller.step(index, (racer > 0).then_some(delay), instance, child);
        });
    }

    /// Appends the step at `index` of the design to a branch, and updates the context of that branch. Only the copy of
    /// a hedged step has a `hedge_delay`.
    fn step(&mut self, index: usize, hedge_delay: Option<Time>, instance: Instance, branch: &mut Branch) {
        let design = self.design;
        let step = &design.steps[index];
        let is_call = step.is_call();
        let (usage, prefixes) = self.update_context(step, &mut branch.context);

        let next_role = self.run.roles.len();
        let role = *self.roles.entry(index).or_insert(next_role);
        if role == next_role {
            self.run.roles.push(step.role.clone());
        }

        let key = if hedge_delay.is_some() { step.key ^ COPY_KEY } else { step.key };
        let dice = Dice { key, place: 0 };
        let draw = roll(&self.keys, dice, instance);
        let control = StepControl {
            hedge_delay,
            timeout: step.timeout.map(|timeout| timeout.index),
            retry_key: draw,
            prefixes,
            ..StepControl::default()
        };
        let unrolled = WorkflowStep {
            role,
            is_call,
            tools: usize::from(!is_call),
            tool: (!is_call).then_some(role),
            time: Time::from_secs(step.seconds.at(draw)),
            usage,
            ..WorkflowStep::default()
        };

        let task = self.append(unrolled, control, branch);
        if let Some(draws) = &mut self.draws {
            let position = self.run.tasks[task].steps.len() - 1;
            draws.push(TimeDraw { task, position, step: index, dice, instance });
        }
    }
}

//! Unrolls a handwritten workflow into the tasks of one request, in the same form as a recorded run.
//!
//! Loops, choices and fan-outs (branches that run side by side) are expanded with random draws. Consecutive steps of
//! a branch form one task. Each branch also tracks the tokens that its later calls read as context.

use crate::engine::rng::unit;
use crate::engine::{Keys, OrderBy, Purpose, SortedMap, Time, key_of};
use crate::scenario::workflow::design::size::Counts;
use crate::scenario::workflow::design::tree::{Body, Chance, Design, Dice, Entry, History, Per, Step};
use crate::trace::Usage;
use crate::trace::workflow::{Workflow, WorkflowStep, WorkflowTask};

/// An odd number with well-mixed bits (2^64 over the golden ratio), which keeps the copies of nested levels apart.
const LEVEL_FACTOR: u64 = 0x9e37_79b9_7f4a_7c15;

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
    /// The tokens from before the fan-out that this branch is part of, unless a call has replaced them.
    inherited_tokens: u32,
    /// The tokens that this branch has added for later calls to read.
    added_tokens: u32,
}

impl Branch {
    fn context(&self) -> u32 {
        self.inherited_tokens.saturating_add(self.added_tokens)
    }
}

/// The tasks of one request.
pub(in crate::scenario::workflow) struct Unrolled {
    pub(in crate::scenario::workflow) run: Workflow,
    /// True if the last round of a loop of random length asked for another.
    pub(in crate::scenario::workflow) is_cut_off: bool,
}

struct Unroller<'a> {
    design: &'a Design,
    keys: Keys,
    run: Workflow,
    /// The index in `run.roles` of each step that has run. A request may use few of a design's steps.
    roles: SortedMap<usize, usize>,
    /// True among the speakers of a chat, who read all earlier turns.
    is_chat: bool,
    is_cut_off: bool,
    /// If asked for, each step's task and the random bits of its time, in the order in which the steps were added.
    marks: Option<Vec<(usize, u64)>>,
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
        let mut unroller = Unroller { marks: Some(Vec::new()), ..Unroller::new(self, seed) };
        unroller.request(counts);
        let mut marks = unroller.marks.unwrap_or_default();
        marks.order_by_key(|&(task, _)| task);
        marks.into_iter().map(|(_, mark)| mark).collect()
    }

    /// Returns a run with every step once. Names and prices come from here, because a drawn request can miss a branch.
    pub(in crate::scenario::workflow) fn catalogue(&self) -> Workflow {
        let mut unroller = Unroller::new(self, 0);
        let mut branch = Branch::default();
        for step in 0..self.steps.len() {
            unroller.step(step, Instance::OUTERMOST, &mut branch);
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
            roles: SortedMap::new(),
            is_chat: false,
            is_cut_off: false,
            marks: None,
        }
    }

    fn request(&mut self, counts: Counts) {
        let design = self.design;
        let mut branch = Branch::default();
        // A stage is a run of consecutive entries with the same `per`.
        for stage in design.entries.chunk_by(|one, next| one.per == next.per) {
            match stage[0].per {
                Per::Request => self.sequence(stage, Instance::OUTERMOST, &mut branch),
                Per::Item => self.items(stage, counts.items, &mut branch),
                Per::Speaker => self.chat(stage, counts.speakers, &mut branch),
            }
        }
    }

    fn finish(mut self) -> Unrolled {
        // A tool step is named by its role, so both kinds of index refer to the same names.
        self.run.tools = self.run.roles.clone();
        Unrolled { run: self.run, is_cut_off: self.is_cut_off }
    }

    /// Returns the random bits of a decision or a step time. They depend only on the seed, the dice and the instance.
    fn roll(&self, dice: Dice, instance: Instance) -> u64 {
        let key = const { key_of("step") } ^ dice.key;
        self.keys.stream_nth(Purpose::Workload, key, instance.number).nth(dice.place)
    }

    fn happens(&self, chance: Chance, instance: Instance) -> bool {
        unit(self.roll(chance.dice, instance)) < chance.probability
    }

    /// Adds a stage of `per: item`.
    fn items(&mut self, stage: &[Entry], count: usize, branch: &mut Branch) {
        let context_before = branch.context();
        self.fan_out(count, branch, &mut |unroller, item, child| {
            unroller.sequence(stage, Instance::OUTERMOST.nth(item), child);
        });

        if self.design.passes_on_input(stage) {
            branch.added_tokens = context_before.saturating_mul(count as u32);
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
                    unroller.rounds(entry, instance.nth(item), child);
                });
            }
            None => self.rounds(entry, instance, branch),
        }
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
        self.is_cut_off |= repeats.has_random_length();
    }

    fn body(&mut self, body: &Body, instance: Instance, branch: &mut Branch) {
        match body {
            Body::Step(step) => self.step(*step, instance, branch),
            Body::Sequence(entries) => self.sequence(entries, instance, branch),
            Body::Parallel(entries) => {
                self.fan_out(entries.len(), branch, &mut |unroller, index, child| {
                    unroller.entry(&entries[index], instance, child);
                });
            }
            Body::OneOf { routes, bounds, dice } => {
                let drawn = unit(self.roll(*dice, instance));
                // The last bound is 1, which no draw reaches.
                let route = bounds.partition_point(|&bound| bound <= drawn);
                self.entry(&routes[route], instance, branch);
            }
        }
    }

    /// Adds `count` branches side by side, each filled by `fill`. What follows waits for all of them.
    fn fan_out(&mut self, count: usize, parent: &mut Branch, fill: &mut dyn FnMut(&mut Self, usize, &mut Branch)) {
        // Two fan-outs in a row are joined by an empty task; otherwise every branch would depend on every earlier one.
        if count > 1 && parent.after.len() > 1 {
            self.open_task(parent);
        }

        let mut ends = Vec::new();
        let mut added_tokens = 0_u32;
        let mut keeps_context = false;
        for index in 0..count {
            let tasks_before = self.run.tasks.len();
            let mut branch =
                Branch { after: parent.after.clone(), inherited_tokens: parent.context(), ..Branch::default() };
            fill(self, index, &mut branch);
            // A branch whose steps were all skipped has no end to wait for.
            if self.run.tasks.len() > tasks_before {
                ends.extend(branch.after);
                added_tokens = added_tokens.saturating_add(branch.added_tokens);
                keeps_context |= branch.inherited_tokens > 0;
            }
        }
        if ends.is_empty() {
            return;
        }

        // The parent's context counts once, however many branches pass it on, and is dropped if none does.
        if !keeps_context {
            parent.inherited_tokens = 0;
            parent.added_tokens = 0;
        }
        parent.added_tokens = parent.added_tokens.saturating_add(added_tokens);
        parent.after = ends;
        parent.is_open = false;
    }

    /// Starts a new, empty task that waits for the end of the branch, and makes it the new end.
    fn open_task(&mut self, branch: &mut Branch) {
        let after = std::mem::replace(&mut branch.after, vec![self.run.tasks.len()]);
        self.run.tasks.push(WorkflowTask { steps: Vec::new(), after });
        branch.is_open = true;
    }

    /// Returns the tokens that a step reads and writes, and adds its output to the context of the branch.
    fn update_context(&self, step: &Step, branch: &mut Branch) -> Usage {
        let history = self.design.history;
        let mut usage = Usage::default();
        if step.is_call() {
            let context = if history == History::Nothing { 0 } else { branch.context() };
            usage.input = Some(step.input.saturating_add(context));
            usage.output = Some(step.output);
            if self.design.replaces_context(step, self.is_chat) {
                branch.inherited_tokens = 0;
                branch.added_tokens = 0;
            }
        }
        branch.added_tokens = branch.added_tokens.saturating_add(step.output).saturating_add(step.returns.unwrap_or(0));
        usage
    }

    /// Appends the step at `index` of the design to a branch, and updates the context of that branch.
    fn step(&mut self, index: usize, instance: Instance, branch: &mut Branch) {
        let design = self.design;
        let step = &design.steps[index];
        let is_call = step.is_call();

        let usage = self.update_context(step, branch);

        let next_role = self.run.roles.len();
        let role = *self.roles.entry(index).or_insert(next_role);
        if role == next_role {
            self.run.roles.push(step.role.clone());
        }

        if !branch.is_open {
            self.open_task(branch);
        }
        let draw = self.roll(Dice { key: step.key, place: 0 }, instance);
        let time = Time::from_secs(step.seconds.at(draw));
        // An open branch ends in exactly one task.
        let open_task = branch.after[0];
        if let Some(marks) = &mut self.marks {
            marks.push((open_task, draw));
        }
        self.run.tasks[open_task].steps.push(WorkflowStep {
            role,
            is_call,
            tools: usize::from(!is_call),
            tool: (!is_call).then_some(role),
            time,
            usage,
            ..WorkflowStep::default()
        });
    }
}

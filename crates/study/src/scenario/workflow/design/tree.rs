//! The tree of a handwritten workflow, which is called a design.
//!
//! A design is a list of entries. Each entry is a step (a model call or a tool) or a group of entries, and may be
//! optional, copied for several items, or repeated in a loop.

use crate::engine::{Sampler, SortedMap};
use crate::scenario::workflow::changes::{names_role, role_key};

/// How often an entry of the outer list runs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::scenario::workflow) enum Per {
    Request,
    Item,
    Speaker,
}

/// What a call reads besides its own prompt.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum History {
    /// The output of the previous call, and what tools have returned since.
    Previous,
    /// The outputs of all earlier steps. A step that compacts replaces them with its summary.
    All,
    Nothing,
}

/// A model call or a tool.
#[derive(Clone)]
pub(super) struct Step {
    pub(super) role: String,
    /// Selects the step's random stream. It is the index of the step, until the design is aligned with another.
    pub(super) key: u64,
    pub(super) seconds: Sampler,
    /// The value of `time`, by which the step is recognised in another design.
    pub(super) written_time: String,
    pub(super) mean_seconds: f64,
    /// True unless `seconds` is constant.
    pub(super) is_random: bool,
    /// The tokens of the step's own prompt, without the history.
    pub(super) input: u32,
    pub(super) output: u32,
    /// The tokens that a tool returns for later calls to read.
    pub(super) returns: Option<u32>,
    /// True if the output is a summary that replaces the history.
    pub(super) compacts: bool,
}

impl Step {
    pub(super) fn is_call(&self) -> bool {
        self.input > 0 || self.output > 0
    }
}

/// Says where the random numbers of a decision come from. Each step has a stream of random numbers, and a decision on
/// an entry uses the stream of the entry's last step.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Dice {
    /// The key of a step.
    pub(super) key: u64,
    /// The place in that step's stream. Place 0 is the step's time.
    pub(super) place: u64,
}

/// The kinds of random decisions. Each kind has its own places in a step's stream.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Decision {
    /// Whether an optional entry runs.
    Run,
    /// Whether a loop has another round.
    Repeat,
    /// Which alternative of a `one_of` is taken.
    Route,
}

/// A random yes-or-no decision.
#[derive(Clone, Copy)]
pub(super) struct Chance {
    pub(super) probability: f64,
    pub(super) dice: Dice,
}

/// A loop of at most `most` rounds.
#[derive(Clone, Copy)]
pub(super) struct Repeats {
    /// The chance of another round.
    pub(super) again: Chance,
    pub(super) most: usize,
}

impl Repeats {
    /// Returns true if the number of rounds is not fixed, so that the cap can cut the loop off.
    pub(super) fn has_random_length(self) -> bool {
        self.again.probability < 1.0
    }
}

/// The content of an entry.
#[derive(Clone)]
pub(super) enum Body {
    /// An index into [`Design::steps`].
    Step(usize),
    Sequence(Vec<Entry>),
    Parallel(Vec<Entry>),
    OneOf {
        routes: Vec<Entry>,
        /// For each route, the sum of its probability and of those before it.
        bounds: Vec<f64>,
        dice: Dice,
    },
}

/// A step or a group. Its fields apply from the outside in: `chance` decides once for all `items`, and each item has
/// its own `repeats`.
#[derive(Clone)]
pub(super) struct Entry {
    pub(super) per: Per,
    pub(super) chance: Option<Chance>,
    pub(super) items: Option<usize>,
    pub(super) repeats: Option<Repeats>,
    pub(super) body: Body,
}

impl Entry {
    pub(super) fn children(&self) -> &[Entry] {
        match &self.body {
            Body::Step(_) => &[],
            Body::Sequence(entries) | Body::Parallel(entries) | Body::OneOf { routes: entries, .. } => entries,
        }
    }

    /// Returns true if this entry, or one inside it, passes the test.
    fn any(&self, test: fn(&Entry) -> bool) -> bool {
        test(self) || self.children().iter().any(|child| child.any(test))
    }

    fn has_open_loop(&self) -> bool {
        self.repeats.is_some_and(Repeats::has_random_length)
    }

    /// Returns true if chance decides whether this entry runs, how often it repeats, or which route it takes.
    fn is_drawn(&self) -> bool {
        let is_optional = self.chance.is_some_and(|chance| chance.probability < 1.0);
        is_optional || self.has_open_loop() || matches!(self.body, Body::OneOf { .. })
    }

    /// Lowers the rounds of the innermost loop around each selected step to `cap`, and sets `has_found_loop` if there
    /// is such a loop. Returns true if a selected step is in no loop of this entry, so that the search must go on in
    /// the enclosing entry.
    fn cap_loops(&mut self, is_selected: &dyn Fn(usize) -> bool, cap: usize, has_found_loop: &mut bool) -> bool {
        let mut needs_loop = false;
        match &mut self.body {
            Body::Step(step) => needs_loop = is_selected(*step),
            Body::Sequence(entries) | Body::Parallel(entries) | Body::OneOf { routes: entries, .. } => {
                for entry in entries {
                    needs_loop |= entry.cap_loops(is_selected, cap, has_found_loop);
                }
            }
        }

        if needs_loop && let Some(repeats) = &mut self.repeats {
            *has_found_loop = true;
            repeats.most = repeats.most.min(cap);
            return false;
        }
        needs_loop
    }
}

/// A handwritten workflow.
#[derive(Clone)]
pub(in crate::scenario::workflow) struct Design {
    /// In the order of the file.
    pub(super) steps: Vec<Step>,
    /// The outer list.
    pub(super) entries: Vec<Entry>,
    pub(super) history: History,
    /// For each role in a loop, the round limit of the innermost loop around it, before `roles.NAME.max_rounds` is
    /// applied. If several steps have the role, the largest limit counts.
    pub(super) uncapped_rounds: SortedMap<String, usize>,
}

impl Design {
    /// Returns true if requests differ in the steps that they take.
    pub(in crate::scenario::workflow) fn has_drawn_paths(&self) -> bool {
        self.entries.iter().any(|entry| entry.any(Entry::is_drawn))
    }

    pub(in crate::scenario::workflow) fn has_drawn_times(&self) -> bool {
        self.steps.iter().any(|step| step.is_random)
    }

    /// Returns true if the output of a step replaces the context. `is_chat` is true among the speakers of a chat.
    pub(super) fn replaces_context(&self, step: &Step, is_chat: bool) -> bool {
        step.is_call() && (step.compacts || (self.history == History::Previous && !is_chat))
    }

    /// Returns true for a stage of `per: item` that has only tools without `returns`. Such tools are assumed to pass on
    /// their input, once for each item.
    pub(super) fn passes_on_input(&self, stage: &[Entry]) -> bool {
        let is_bare_tool = |entry: &Entry| match entry.body {
            Body::Step(step) => !self.steps[step].is_call() && self.steps[step].returns.is_none(),
            _ => false,
        };
        self.history == History::Previous && stage.iter().all(is_bare_tool)
    }

    /// Returns true if an entry of the outer list has this value of `per`.
    pub(in crate::scenario::workflow) fn has_entry_per(&self, per: Per) -> bool {
        self.entries.iter().any(|entry| entry.per == per)
    }

    /// Lowers the rounds of the innermost loops around a role to `cap`. Returns false if the role is in no loop.
    pub(super) fn cap_loops(&mut self, key: &str, cap: usize) -> bool {
        let steps = &self.steps;
        let mut has_found_loop = false;
        for entry in &mut self.entries {
            entry.cap_loops(&|step| names_role(key, &steps[step].role), cap, &mut has_found_loop);
        }

        has_found_loop
    }

    /// Fills [`Design::uncapped_rounds`].
    pub(super) fn record_uncapped_rounds(&mut self) {
        // The entries that are still to be visited, each with the rounds of the innermost loop around it.
        let mut pending: Vec<(&Entry, Option<usize>)> = self.entries.iter().map(|entry| (entry, None)).collect();
        while let Some((entry, outer_rounds)) = pending.pop() {
            let rounds = entry.repeats.map(|repeats| repeats.most).or(outer_rounds);
            if let (Body::Step(step), Some(rounds)) = (&entry.body, rounds) {
                let most = self.uncapped_rounds.entry(role_key(&self.steps[*step].role)).or_default();
                *most = rounds.max(*most);
            }
            pending.extend(entry.children().iter().map(|child| (child, rounds)));
        }
    }
}

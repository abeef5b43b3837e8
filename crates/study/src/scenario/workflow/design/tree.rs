//! The tree of a handwritten workflow, which is called a design.
//!
//! A design is a list of entries. Each entry is a step (a model call or a tool) or a group of entries, and may be
//! optional, copied for several items, repeated in a loop, or backed by a fallback.

use std::collections::BTreeMap;

use crate::engine::{Dist, Sampler, Time};
use crate::scenario::workflow::changes::{StepChanges, names_role, role_key};
use crate::workload::{ScriptPolicy, StepTimeout};

/// The number of halvings with which the rank of a time is found. They give it to about one in a million.
const RANK_HALVINGS: u32 = 20;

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
    /// The distribution that `seconds` samples.
    pub(super) time: Dist,
    /// The tokens of the step's own prompt, without the history.
    pub(super) input: u32,
    pub(super) output: u32,
    /// The tokens that a tool returns for later calls to read.
    pub(super) returns: Option<u32>,
    /// True if the output is a summary that replaces the history.
    pub(super) compacts: bool,
    pub(super) timeout: Option<Timeout>,
    /// True if the step has the key `timeout_from`, but no timeout.
    pub(super) has_idle_timeout_from: bool,
    /// The delay after which a copy of the step races it.
    pub(super) hedge: Option<Time>,
}

#[derive(Clone, Copy)]
pub(super) struct Timeout {
    pub(super) limit: Time,
    /// True for `timeout_from: sent`, false for `slot`, and `None` if the key is absent.
    pub(super) counts_wait: Option<bool>,
    /// The number of earlier steps with a timeout.
    pub(super) index: u32,
}

/// The provider's settings that decide how often a step fails.
#[derive(Clone, Copy)]
pub(super) struct Tries {
    pub(super) attempts: usize,
    /// The probability that the provider answers an attempt at a call.
    pub(super) answered: f64,
}

impl Step {
    pub(super) fn is_call(&self) -> bool {
        self.input > 0 || self.output > 0
    }

    /// Returns the share of the step's times that exceed `limit`.
    pub(super) fn share_longer_than(&self, limit: Time) -> f64 {
        if self.time.is_constant() {
            return f64::from(Time::from_secs(self.time.mean()) > limit);
        }
        let mut low = 0.0;
        let mut high = 1.0;
        for _ in 0..RANK_HALVINGS {
            let middle = f64::midpoint(low, high);
            if self.time.quantile(middle) > limit.as_secs() {
                high = middle;
            } else {
                low = middle;
            }
        }
        1.0 - high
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
    /// A race. Later steps read what the first entry of the list leaves, whichever wins.
    FirstOf(Vec<Entry>),
    OneOf {
        routes: Vec<Entry>,
        /// For each route, the sum of its probability and of those before it.
        bounds: Vec<f64>,
        dice: Dice,
    },
}

/// Returns each route of a `one_of` with its probability.
pub(super) fn routes_with_probabilities<'a>(
    routes: &'a [Entry],
    bounds: &'a [f64],
) -> impl Iterator<Item = (&'a Entry, f64)> {
    let lower_bounds = std::iter::once(&0.0).chain(bounds);
    routes.iter().zip(bounds.iter().zip(lower_bounds).map(|(upper, lower)| upper - lower))
}

/// A step or a group. Its fields apply from the outside in: `chance` decides once for all `items`, and each item has
/// its own fallback, context and `repeats`.
#[derive(Clone)]
pub(super) struct Entry {
    pub(super) per: Per,
    pub(super) chance: Option<Chance>,
    pub(super) items: Option<usize>,
    /// The entries that run if this one fails or is capped.
    pub(super) fallback: Vec<Entry>,
    /// For a group with a context of its own, the tokens that it adds to the outer context.
    pub(super) returns: Option<u32>,
    pub(super) repeats: Option<Repeats>,
    pub(super) body: Body,
}

impl Entry {
    /// Returns the entries of a group, without its fallback.
    pub(super) fn children(&self) -> &[Entry] {
        match &self.body {
            Body::Step(_) => &[],
            Body::Sequence(entries)
            | Body::Parallel(entries)
            | Body::FirstOf(entries)
            | Body::OneOf { routes: entries, .. } => entries,
        }
    }

    pub(super) fn children_mut(&mut self) -> &mut [Entry] {
        match &mut self.body {
            Body::Step(_) => &mut [],
            Body::Sequence(entries)
            | Body::Parallel(entries)
            | Body::FirstOf(entries)
            | Body::OneOf { routes: entries, .. } => entries,
        }
    }

    /// Returns true if this entry, or one inside it, passes the test.
    fn any(&self, test: fn(&Entry) -> bool) -> bool {
        test(self) || self.children().iter().chain(&self.fallback).any(|child| child.any(test))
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
        let mut needs_loop = matches!(self.body, Body::Step(step) if is_selected(step));
        for entry in self.children_mut() {
            needs_loop |= entry.cap_loops(is_selected, cap, has_found_loop);
        }

        if needs_loop && let Some(repeats) = &mut self.repeats {
            *has_found_loop = true;
            repeats.most = repeats.most.min(cap);
            needs_loop = false;
        }

        // The fallback is outside the entry's own loop.
        for entry in &mut self.fallback {
            needs_loop |= entry.cap_loops(is_selected, cap, has_found_loop);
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
    /// How long a role's prompt stays in the cache, if there is one.
    pub(in crate::scenario::workflow) cache_lifetime: Option<Time>,
    pub(super) tries: Tries,
    /// For each role in a loop, the round limit of the innermost loop around it, before `roles.NAME.max_rounds` is
    /// applied. If several steps have the role, the largest limit counts.
    pub(super) uncapped_rounds: BTreeMap<String, usize>,
}

impl Design {
    /// Returns true if requests can differ in the steps that they take.
    pub(in crate::scenario::workflow) fn has_drawn_paths(&self) -> bool {
        self.has_timeouts() || self.has_scopes() || self.entries.iter().any(|entry| entry.any(Entry::is_drawn))
    }

    pub(in crate::scenario::workflow) fn has_timeouts(&self) -> bool {
        self.steps.iter().any(|step| step.timeout.is_some())
    }

    /// Returns true if the workflow has a `first_of` or a hedge.
    pub(in crate::scenario::workflow) fn has_races(&self) -> bool {
        self.steps.iter().any(|step| step.hedge.is_some())
            || self.entries.iter().any(|entry| entry.any(|entry| matches!(entry.body, Body::FirstOf(_))))
    }

    pub(super) fn has_fallbacks(&self) -> bool {
        self.entries.iter().any(|entry| entry.any(|entry| !entry.fallback.is_empty()))
    }

    /// Returns true if a cap can cut a loop off.
    pub(super) fn has_open_loops(&self) -> bool {
        self.entries.iter().any(|entry| entry.any(Entry::has_open_loop))
    }

    pub(super) fn has_own_contexts(&self) -> bool {
        self.entries.iter().any(|entry| entry.any(|entry| entry.returns.is_some()))
    }

    /// Returns true if the workflow has a race or a fallback.
    pub(in crate::scenario::workflow) fn has_scopes(&self) -> bool {
        self.has_races() || self.has_fallbacks()
    }

    /// Returns the pairs of steps, by index, of which the second is in a fallback or in a later racer of the first.
    pub(super) fn alternatives(&self) -> Vec<(usize, usize)> {
        let mut pairs = Vec::new();
        collect_alternatives(&self.entries, &mut pairs);
        pairs
    }

    /// Returns true if the simulator decides anything about the steps while they run.
    pub(super) fn has_policy(&self) -> bool {
        self.cache_lifetime.is_some() || self.has_timeouts() || self.has_scopes()
    }

    /// Returns the settings that the simulator needs, with the scenario's `changes` to the times of steps.
    pub(in crate::scenario::workflow) fn policy(&self, changes: &StepChanges) -> Option<ScriptPolicy> {
        if !self.has_policy() {
            return None;
        }
        let timeouts = self.steps.iter().filter_map(|step| {
            Some(StepTimeout {
                limit: step.timeout?.limit,
                counts_wait: step.timeout?.counts_wait.unwrap_or(false),
                seconds: step.seconds.clone(),
                written_time: step.written_time.clone(),
                time_factor: changes.time_factor(&step.role, step.is_call()),
            })
        });
        Some(ScriptPolicy {
            timeouts: timeouts.collect(),
            has_scopes: self.has_scopes(),
            cache_lifetime: self.cache_lifetime,
        })
    }

    pub(in crate::scenario::workflow) fn has_drawn_times(&self) -> bool {
        self.steps.iter().any(|step| !step.time.is_constant())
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
            pending.extend(entry.fallback.iter().map(|child| (child, outer_rounds)));
        }
    }
}

/// Adds the [alternatives](Design::alternatives) within `entries` to `pairs`, and returns the steps of those entries.
fn collect_alternatives(entries: &[Entry], pairs: &mut Vec<(usize, usize)>) -> Vec<usize> {
    let mut all_steps = Vec::new();
    for entry in entries {
        let mut steps = Vec::new();
        let mut racers: &[Entry] = &[];
        match &entry.body {
            Body::Step(index) => steps.push(*index),
            Body::Sequence(inner) | Body::Parallel(inner) | Body::OneOf { routes: inner, .. } => {
                steps = collect_alternatives(inner, pairs);
            }
            Body::FirstOf(inner) => racers = inner,
        }

        for alternative in racers.iter().map(std::slice::from_ref).chain([&entry.fallback[..]]) {
            let others = collect_alternatives(alternative, pairs);
            pairs.extend(steps.iter().flat_map(|&step| others.iter().map(move |&other| (step, other))));
            steps.extend(others);
        }
        all_steps.extend(steps);
    }
    all_steps
}

//! The mean request of a handwritten workflow, computed exactly from its tree.
//!
//! The context is the tokens that a call reads besides its own prompt. On average, every entry turns a context of `x`
//! tokens into one of `keeps * x + adds`, and its decisions do not depend on `x`. Each entry therefore needs only one
//! visit, with the mean context of all its executions. The rules for the context are those of `unroll`.
//!
//! With timeouts, races or fallbacks the result is only an estimate: no step is cut off, retried or copied, every racer
//! runs to its end, and a fallback runs as often as `failure` expects.

use crate::engine::Time;
use crate::scenario::workflow::design::size::Counts;
use crate::scenario::workflow::design::tree::{Body, Design, Entry, History, Per, routes_with_probabilities};
use crate::trace::workflow::Workflow;

/// The mean effect of an entry on the request.
#[derive(Clone, Copy)]
struct Effect {
    /// The probability that no step runs.
    skips: f64,
    /// The probability that the context is passed on.
    keeps: f64,
    /// The tokens that are added to the context.
    adds: f64,
    /// The probability that no loop is stopped by its cap.
    success: f64,
}

impl Effect {
    const NONE: Effect = Effect { skips: 1.0, keeps: 1.0, adds: 0.0, success: 1.0 };
    const ZERO: Effect = Effect { skips: 0.0, keeps: 0.0, adds: 0.0, success: 0.0 };

    fn applied_to(self, context: f64) -> f64 {
        self.keeps * context + self.adds
    }

    fn then(self, next: Effect) -> Effect {
        Effect {
            skips: self.skips * next.skips,
            keeps: self.keeps * next.keeps,
            adds: next.applied_to(self.adds),
            success: self.success * next.success,
        }
    }

    /// Joins two branches. The context survives if a branch that ran has kept it, or if neither ran.
    fn beside(self, other: Effect) -> Effect {
        let skips = self.skips * other.skips;
        let neither_runs_and_keeps = (1.0 - self.keeps + self.skips) * (1.0 - other.keeps + other.skips);
        Effect {
            skips,
            keeps: 1.0 - neither_runs_and_keeps + skips,
            adds: self.adds + other.adds,
            success: self.success * other.success,
        }
    }

    fn side_by_side(self, copies: usize) -> Effect {
        std::iter::repeat_n(self, copies).reduce(Effect::beside).unwrap_or(Effect::NONE)
    }

    /// Adds one case of a random decision to the sum of the earlier cases.
    fn plus(self, probability: f64, case: Effect) -> Effect {
        Effect {
            skips: self.skips + probability * case.skips,
            keeps: self.keeps + probability * case.keeps,
            adds: self.adds + probability * case.adds,
            success: self.success + probability * case.success,
        }
    }

    fn with_probability(self, probability: f64) -> Effect {
        Effect::ZERO.plus(probability, self).plus(1.0 - probability, Effect::NONE)
    }
}

/// How often an entry or a step is reached, and with which context.
#[derive(Clone, Copy, Default)]
pub(in crate::scenario::workflow) struct Visits {
    /// The mean number of executions in a request.
    pub(in crate::scenario::workflow) uses: f64,
    /// The probability of at least one execution, or an upper bound on it.
    pub(in crate::scenario::workflow) chance: f64,
    /// The mean tokens of the context at an execution.
    pub(in crate::scenario::workflow) context: f64,
}

impl Visits {
    fn with_probability(self, probability: f64) -> Visits {
        let uses = self.uses * probability;
        Visits { uses, chance: self.chance.min(uses), ..self }
    }

    fn side_by_side(self, copies: usize) -> Visits {
        Visits { uses: self.uses * copies as f64, ..self }
    }

    /// Returns the visits to the body of a loop of at most `most` rounds, each of which has the effect `round`.
    fn in_rounds(self, round: Effect, again: f64, most: usize) -> Visits {
        let mut reached = 1.0;
        let mut context = self.context;
        let mut rounds = 0.0;
        let mut context_sum = 0.0;
        for _ in 0..most {
            rounds += reached;
            context_sum += reached * context;
            reached *= again;
            context = round.applied_to(context);
        }
        Visits { uses: self.uses * rounds, context: context_sum / rounds, ..self }
    }
}

/// The result of the walk.
pub(in crate::scenario::workflow) struct Expectation {
    /// By step, in the order of the file. `context` counts only the tokens that the step reads.
    pub(in crate::scenario::workflow) steps: Vec<Visits>,
    /// The probability that no loop is stopped by its cap.
    pub(in crate::scenario::workflow) success: f64,
}

struct Walk<'a> {
    design: &'a Design,
    /// True among the speakers of a chat, who read all earlier turns.
    is_chat: bool,
    steps: Vec<Visits>,
}

impl Design {
    /// Computes how often each step runs in a request, and what it reads.
    pub(in crate::scenario::workflow) fn expect(&self, counts: Counts) -> Expectation {
        let mut walk = Walk { design: self, is_chat: false, steps: vec![Visits::default(); self.steps.len()] };
        let mut so_far = Effect::NONE;
        for stage in self.entries.chunk_by(|one, next| one.per == next.per) {
            // A request starts without a context.
            let visits = Visits { uses: 1.0, chance: 1.0, context: so_far.adds };
            let effect = match stage[0].per {
                Per::Request => walk.visit_sequence(stage, visits),
                Per::Item => walk.visit_items(stage, counts.items, visits),
                Per::Speaker => walk.visit_chat(stage, counts.speakers, visits),
            };
            so_far = so_far.then(effect);
        }
        Expectation { steps: walk.steps, success: so_far.success }
    }

    /// Returns the [catalogue](Design::catalogue) with the mean time of each step. Its calls read only their prompts.
    pub(in crate::scenario::workflow) fn mean_catalogue(&self) -> Workflow {
        let mut run = self.catalogue();
        for (listed, step) in run.tasks.iter_mut().flat_map(|task| &mut task.steps).zip(&self.steps) {
            listed.time = Time::from_secs(step.time.mean());
            listed.usage.input = listed.usage.input.map(|_| step.input);
        }
        run
    }
}

impl Walk<'_> {
    /// Visits a stage of `per: item`, and returns its effect.
    fn visit_items(&mut self, stage: &[Entry], count: usize, visits: Visits) -> Effect {
        let effect = self.visit_sequence(stage, visits.side_by_side(count)).side_by_side(count);
        if self.design.passes_on_input(stage) { Effect { keeps: count as f64, adds: 0.0, ..effect } } else { effect }
    }

    /// Visits a stage of `per: speaker`, and returns its effect.
    fn visit_chat(&mut self, stage: &[Entry], speakers: usize, visits: Visits) -> Effect {
        self.is_chat = true;
        let mut so_far = Effect::NONE;
        for entry in stage {
            let turn = self.effect(entry);
            let first_turn = Visits { context: so_far.applied_to(visits.context), ..visits };
            self.visit(entry, first_turn.in_rounds(turn, 1.0, speakers));
            so_far = std::iter::repeat_n(turn, speakers).fold(so_far, Effect::then);
        }
        self.is_chat = false;
        so_far
    }

    /// Visits entries that run one after the other, and returns their effect.
    fn visit_sequence(&mut self, entries: &[Entry], visits: Visits) -> Effect {
        let mut so_far = Effect::NONE;
        for entry in entries {
            self.visit(entry, Visits { context: so_far.applied_to(visits.context), ..visits });
            so_far = so_far.then(self.effect(entry));
        }
        so_far
    }

    fn visit(&mut self, entry: &Entry, mut visits: Visits) {
        if let Some(chance) = entry.chance {
            visits = visits.with_probability(chance.probability);
        }
        visits = visits.side_by_side(entry.items.unwrap_or(1));
        if !entry.fallback.is_empty() {
            self.visit_sequence(&entry.fallback, visits.with_probability(self.design.failure_chance(entry)));
        }
        if entry.returns.is_some() {
            visits.context = 0.0;
        }
        if let Some(repeats) = entry.repeats {
            visits = visits.in_rounds(self.effect_of_body(&entry.body), repeats.again.probability, repeats.most);
        }

        match &entry.body {
            Body::Step(step) => {
                let reads_context = self.design.steps[*step].is_call() && self.design.history != History::Nothing;
                self.steps[*step] = if reads_context { visits } else { Visits { context: 0.0, ..visits } };
            }
            Body::Sequence(entries) => {
                self.visit_sequence(entries, visits);
            }
            Body::Parallel(entries) | Body::FirstOf(entries) => {
                for branch in entries {
                    self.visit(branch, visits);
                }
            }
            Body::OneOf { routes, bounds, .. } => {
                for (route, probability) in routes_with_probabilities(routes, bounds) {
                    self.visit(route, visits.with_probability(probability));
                }
            }
        }
    }

    fn effect(&self, entry: &Entry) -> Effect {
        let body = self.effect_of_body(&entry.body);
        let mut effect = body;
        if let Some(repeats) = entry.repeats {
            // Work backwards from the cap. A loop of random length that asks for a further round there is no success.
            effect = Effect { success: f64::from(!repeats.has_random_length()), ..Effect::NONE };
            for _ in 0..repeats.most {
                effect = body.then(effect.with_probability(repeats.again.probability));
            }
        }
        if let Some(tokens) = entry.returns {
            effect = Effect { skips: 0.0, keeps: 1.0, adds: f64::from(tokens), success: effect.success };
        }

        effect = effect.side_by_side(entry.items.unwrap_or(1));
        entry.chance.map_or(effect, |chance| effect.with_probability(chance.probability))
    }

    fn effect_of_body(&self, body: &Body) -> Effect {
        match body {
            Body::Step(index) => {
                let step = &self.design.steps[*index];
                let keeps_context = !self.design.replaces_context(step, self.is_chat);
                let adds = f64::from(step.output) + f64::from(step.returns.unwrap_or(0));
                Effect { skips: 0.0, keeps: f64::from(keeps_context), adds, success: 1.0 }
            }
            Body::Sequence(entries) => entries.iter().map(|entry| self.effect(entry)).fold(Effect::NONE, Effect::then),
            Body::Parallel(entries) => {
                entries.iter().map(|entry| self.effect(entry)).reduce(Effect::beside).unwrap_or(Effect::NONE)
            }
            Body::FirstOf(racers) => racers.first().map_or(Effect::NONE, |first| self.effect(first)),
            Body::OneOf { routes, bounds, .. } => routes_with_probabilities(routes, bounds)
                .fold(Effect::ZERO, |sum, (route, probability)| sum.plus(probability, self.effect(route))),
        }
    }
}

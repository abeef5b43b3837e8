//! The size of a handwritten workflow, computed from its tree without unrolling it.

use crate::scenario::workflow::design::tree::{
    Body, Design, Entry, History, Per, Repeats, Step, routes_with_probabilities,
};

/// The values of `workload.items` and `workload.speakers`.
#[derive(Clone, Copy)]
pub(in crate::scenario::workflow) struct Counts {
    pub(in crate::scenario::workflow) items: usize,
    pub(in crate::scenario::workflow) speakers: usize,
}

impl Counts {
    pub(in crate::scenario::workflow) fn new(items: Option<usize>, speakers: Option<usize>) -> Counts {
        Counts { items: items.unwrap_or(1), speakers: speakers.unwrap_or(1) }
    }
}

/// The steps of one request. Nested counts multiply, so they can exceed any integer type.
#[derive(Clone, Copy, Default)]
pub(in crate::scenario::workflow) struct Size {
    /// The number of steps if every loop reaches its cap, and every decision takes the longest way.
    pub(in crate::scenario::workflow) most: f64,
    /// The expected number of steps. An entry that is skipped counts as one step, because deciding that takes time too.
    pub(in crate::scenario::workflow) mean: f64,
    /// The largest concurrency that makes a difference. Racers do not add up, because each has its own.
    pub(in crate::scenario::workflow) widest: f64,
    /// The largest number of steps that can run at once, in all racers together.
    pub(in crate::scenario::workflow) running: f64,
}

impl Size {
    const STEP: Size = Size { most: 1.0, mean: 1.0, widest: 1.0, running: 1.0 };
    /// A step that only marks the start of a race, or the end of a racer, a fallback or an entry with a fallback.
    const MARK: Size = Size { most: 1.0, mean: 1.0, widest: 0.0, running: 0.0 };

    /// Returns the size of two parts that run one after the other.
    fn then(self, next: Size) -> Size {
        Size {
            most: self.most + next.most,
            mean: self.mean + next.mean,
            widest: self.widest.max(next.widest),
            running: self.running.max(next.running),
        }
    }

    /// Returns the size of two parts that run at the same time.
    fn beside(self, other: Size) -> Size {
        Size { widest: self.widest + other.widest, running: self.running + other.running, ..self.then(other) }
    }

    /// Returns the size of a race with one more racer.
    fn with_racer(self, racer: Size) -> Size {
        Size { running: self.running + racer.running, ..self.then(racer).then(Size::MARK) }
    }

    /// Returns the size of several copies of this part that run at the same time.
    fn side_by_side(self, copies: usize) -> Size {
        Size { widest: self.widest * copies as f64, running: self.running * copies as f64, ..self.in_turn(copies) }
    }

    /// Returns the size of several copies of this part that run one after the other.
    fn in_turn(self, turns: usize) -> Size {
        Size { most: self.most * turns as f64, mean: self.mean * turns as f64, ..self }
    }
}

/// Returns the expected number of rounds of a loop: the sum of the probabilities that each round is reached.
fn mean_rounds(repeats: Repeats) -> f64 {
    let mut rounds = 0.0;
    let mut reached = 1.0;
    for _ in 0..repeats.most {
        rounds += reached;
        reached *= repeats.again.probability;
    }
    rounds
}

/// Returns the size of a `one_of` group. `bounds` holds the running sums of the probabilities of its alternatives.
fn size_of_routes(routes: &[Entry], bounds: &[f64], steps: &[Step]) -> Size {
    let mut all = Size::default();
    for (route, probability) in routes_with_probabilities(routes, bounds) {
        let size = size_of(route, steps);
        all.most = all.most.max(size.most);
        all.mean += probability * size.mean;
        all.widest = all.widest.max(size.widest);
        all.running = all.running.max(size.running);
    }
    all
}

fn size_of(entry: &Entry, steps: &[Step]) -> Size {
    let sizes = entry.children().iter().map(|child| size_of(child, steps));
    let mut size = match &entry.body {
        Body::Step(step) if steps[*step].hedge.is_some() => Size::MARK.with_racer(Size::STEP).with_racer(Size::STEP),
        Body::Step(_) => Size::STEP,
        Body::Sequence(_) => sizes.fold(Size::default(), Size::then),
        Body::Parallel(_) => sizes.fold(Size::default(), Size::beside),
        Body::FirstOf(_) => sizes.fold(Size::MARK, Size::with_racer),
        Body::OneOf { routes, bounds, .. } => size_of_routes(routes, bounds, steps),
    };

    if let Some(repeats) = entry.repeats {
        size.most *= repeats.most as f64;
        size.mean *= mean_rounds(repeats);
    }
    // A request holds its fallbacks whether or not they run.
    if !entry.fallback.is_empty() {
        let fallback = entry.fallback.iter().map(|child| size_of(child, steps));
        size = fallback.fold(size.then(Size::MARK), Size::then).then(Size::MARK);
    }
    size = size.side_by_side(entry.items.unwrap_or(1));
    if let Some(chance) = entry.chance {
        size.mean = chance.probability * size.mean + (1.0 - chance.probability);
    }
    size
}

/// Returns the size of an entry of the outer list, which may run once per item or speaker.
fn size_of_outer(entry: &Entry, steps: &[Step], counts: Counts) -> Size {
    let size = size_of(entry, steps);
    match entry.per {
        Per::Request => size,
        Per::Item => size.side_by_side(counts.items),
        Per::Speaker => size.in_turn(counts.speakers),
    }
}

impl Design {
    /// Returns an upper bound on the tokens that a call reads besides its own input.
    pub(in crate::scenario::workflow) fn most_history(&self, counts: Counts) -> u64 {
        if self.history == History::Nothing {
            return 0;
        }
        let added = self.steps.iter().map(|step| step.output.max(step.returns.unwrap_or(0)));
        let most_added = added.chain(self.entries.iter().map(most_returned)).max().unwrap_or(0);
        (self.size(counts).most * f64::from(most_added)) as u64
    }

    pub(in crate::scenario::workflow) fn size(&self, counts: Counts) -> Size {
        self.entries.iter().map(|entry| size_of_outer(entry, &self.steps, counts)).fold(Size::default(), Size::then)
    }
}

/// Returns the most tokens that an entry, or any group in it, returns from a context of its own.
fn most_returned(entry: &Entry) -> u32 {
    entry.children().iter().chain(&entry.fallback).map(most_returned).fold(entry.returns.unwrap_or(0), u32::max)
}

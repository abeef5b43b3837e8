//! Estimates how often an entry fails, and thus how often its fallback runs.
//!
//! The estimate only chooses the number of runs. It covers timeouts, provider errors and caps, but not queues, rate
//! limits, outages or factors on time.

use crate::scenario::workflow::design::tree::{Body, Design, Entry, Step, routes_with_probabilities};

/// Returns the probability that `count` independent events all happen.
fn all_of(probability: f64, count: usize) -> f64 {
    std::iter::repeat_n(probability, count).product()
}

impl Design {
    /// Returns the probability that one copy of an entry fails or reaches a cap, if it had no fallback.
    pub(super) fn failure_chance(&self, entry: &Entry) -> f64 {
        let round = self.success_of_body(&entry.body);
        let Some(repeats) = entry.repeats else { return 1.0 - round };

        // Work backwards from the cap.
        let again = repeats.again.probability;
        let mut success = f64::from(!repeats.has_random_length());
        for _ in 0..repeats.most {
            success = round * (again * success + 1.0 - again);
        }
        1.0 - success
    }

    fn success_of(&self, entry: &Entry) -> f64 {
        let fallback_failure = if entry.fallback.is_empty() { 1.0 } else { 1.0 - self.success_of_all(&entry.fallback) };
        let copies = all_of(1.0 - self.failure_chance(entry) * fallback_failure, entry.items.unwrap_or(1));
        entry.chance.map_or(copies, |chance| 1.0 - chance.probability * (1.0 - copies))
    }

    fn success_of_all(&self, entries: &[Entry]) -> f64 {
        entries.iter().map(|entry| self.success_of(entry)).product()
    }

    fn success_of_body(&self, body: &Body) -> f64 {
        match body {
            Body::Step(index) => 1.0 - self.failure_of_step(&self.steps[*index]),
            Body::Sequence(entries) | Body::Parallel(entries) => self.success_of_all(entries),
            Body::FirstOf(racers) => 1.0 - racers.iter().map(|racer| 1.0 - self.success_of(racer)).product::<f64>(),
            Body::OneOf { routes, bounds, .. } => routes_with_probabilities(routes, bounds)
                .map(|(route, probability)| probability * self.success_of(route))
                .sum(),
        }
    }

    fn failure_of_step(&self, step: &Step) -> f64 {
        let answered = if step.is_call() { self.tries.answered } else { 1.0 };
        let in_time = step.timeout.map_or(1.0, |timeout| 1.0 - step.share_longer_than(timeout.limit));
        let copies = if step.hedge.is_some() { 2 } else { 1 };
        all_of(1.0 - answered * in_time, self.tries.attempts * copies)
    }
}

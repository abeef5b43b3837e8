//! Explains the gap between the speedup that a scaling law predicts for a team and the speedup that the team reaches.
//!
//! If the team already has a speedup stack, which divides the gap among its causes, the causes are read from it.
//! Otherwise they are found by further simulations.

use std::sync::OnceLock;

use crate::experiment::causes::{Cause, StackSize, SweepSource};
use crate::experiment::summary::points::PointStore;

/// A gap of at most this share of the prediction is negligible, and is not explained.
const NEGLIGIBLE_GAP: f64 = 0.02;

/// The gap between a law and the speedup at one point of a sweep.
///
/// The default value is a placeholder for a team size that is not studied. It has no point and a prediction of 0.
#[derive(Default)]
pub struct LawGap {
    /// The index of the point; `None` in a placeholder.
    pub(super) point: Option<usize>,
    source: SweepSource,
    /// The paths of the sweep's axes.
    axes: Vec<String>,
    /// The point's value on each axis.
    labels: Vec<String>,
    /// The simulated speedup.
    simulated: f64,
    /// The speedup that the law predicts.
    predicted: f64,
    /// The result of `study`.
    causes: OnceLock<Option<Vec<(Cause, f64)>>>,
}

impl LawGap {
    /// Creates the gap that represents several `points` of one team size. It takes the point closest to the middle of
    /// the sweep, and returns `None` if that point lacks a speedup or a prediction.
    pub(super) fn new(store: &PointStore, points: &[usize]) -> Option<LawGap> {
        let point =
            points.iter().copied().min_by_key(|&point| store.distance_from_middle(point, 0..store.axes.len()))?;
        let stored = &store.points[point];
        let (Some(speedup), Some(predicted)) = (stored.speedup, stored.predicted) else { return None };

        let label = |axis: usize| store.axes[axis].settable_values[store.level(point, axis)].clone();
        Some(LawGap {
            point: Some(point),
            source: store.source.clone(),
            axes: store.paths.clone(),
            labels: (0..store.axes.len()).map(label).collect(),
            simulated: speedup.estimate,
            predicted,
            causes: OnceLock::new(),
        })
    }

    /// Finds the causes, on the first call only. They come from the point's speedup `stack` if it has one, and
    /// otherwise from further simulations.
    pub(super) fn study(&self, stack: Option<&StackSize>) {
        self.causes.get_or_init(|| self.find_causes(stack));
    }

    /// Returns the causes, each with the speedup that is lost to it. The list is empty if the gap is negligible.
    /// Returns `None` if the causes are unknown.
    fn find_causes(&self, stack: Option<&StackSize>) -> Option<Vec<(Cause, f64)>> {
        let negligible_gap = NEGLIGIBLE_GAP * self.predicted;
        if self.predicted - self.simulated <= negligible_gap {
            // A placeholder has no prediction, so nothing is known about it.
            let has_prediction = self.predicted > 0.0;
            return has_prediction.then(Vec::new);
        }

        let mut causes = match stack {
            Some(stack) => losses_of(stack),
            None => self.simulate_losses()?,
        };
        // A single cause is listed only if it costs more than half of a negligible gap.
        let negligible_loss = negligible_gap / 2.0;
        causes.retain(|(_, lost)| *lost > negligible_loss);
        Some(causes)
    }

    /// Finds the speedup that is lost to each cause by further simulations.
    fn simulate_losses(&self) -> Option<Vec<(Cause, f64)>> {
        // `study` scales its effort with the runs of the sweep. Passing 0 gives every sweep the same effort.
        let sweep_runs = 0;
        self.source
            .study((&self.axes, &self.labels), sweep_runs, |team| team.gap_to_law(self.simulated, self.predicted))
    }

    /// Returns the speedup that removing each cause would gain, the largest first. Returns `None` before `study` has
    /// been called, or if the causes are unknown.
    pub fn causes(&self) -> Option<&[(Cause, f64)]> {
        self.causes.get()?.as_deref()
    }

    pub fn largest_cause(&self) -> Option<&Cause> {
        self.causes()?.first().map(|(cause, _)| cause)
    }
}

/// Returns the causes in a stack, each with the speedup that is lost to it.
///
/// A stack sums up small causes and noise under "other causes". That entry is kept only if it is one of the main
/// losses, and is then renamed to `Cause::unexplained`.
fn losses_of(stack: &StackSize) -> Vec<(Cause, f64)> {
    let is_other_a_main_loss = stack.main_losses().iter().any(|(cause, _)| cause.is_other());

    let mut losses = Vec::new();
    for (cause, lost) in &stack.lost {
        if !cause.is_other() {
            losses.push((cause.clone(), *lost));
        } else if is_other_a_main_loss {
            losses.push((Cause::unexplained(), *lost));
        }
    }
    losses
}

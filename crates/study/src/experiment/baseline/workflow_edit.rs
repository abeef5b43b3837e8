//! Finds the points of a handwritten workflow that have been edited since its baseline, and how each can be judged.

use std::collections::BTreeMap;

use crate::experiment::baseline::alignment::Alignment;
use crate::experiment::baseline::details::{changed_paths, values_of};
use crate::experiment::baseline::earlier::{have_same_settings, restore};
use crate::experiment::baseline::grid::Grid;
use crate::experiment::baseline::recorded::{RecordedBaseline, RecordedPoint};
use crate::experiment::replication::runner;
use crate::scenario::{Node, ScenarioFile, SharedSteps};
use crate::simulation::Scenario;

/// A handwritten workflow whose settings differ from those of its baseline.
pub struct WorkflowEdit<'a> {
    stored: &'a RecordedBaseline,
    file: &'a ScenarioFile,
    grid: &'a Grid,
    /// The recorded version and its points, if it could be restored.
    earlier: Option<(ScenarioFile, Grid)>,
}

impl<'a> WorkflowEdit<'a> {
    /// Returns `None` unless `file`, whose points are `grid`, is a handwritten workflow that has been edited.
    pub fn find(stored: &'a RecordedBaseline, file: &'a ScenarioFile, grid: &'a Grid) -> Option<WorkflowEdit<'a>> {
        // A baseline without values does not show whether its scenario or brooks has changed.
        let values = &stored.details.values;
        if !file.is_handwritten_workflow() || values.is_empty() || grid.identity() == stored.identity {
            return None;
        }

        let earlier = restore(stored, file).filter(|(earlier, _)| earlier.is_handwritten_workflow());
        let is_unchanged = match &earlier {
            Some((earlier, _)) => have_same_settings(earlier, file),
            None => stored.details.has_same_order(file) && changed_paths(values, &values_of(file)).is_empty(),
        };
        (!is_unchanged).then_some(WorkflowEdit { stored, file, grid, earlier })
    }

    /// Returns both versions of the recorded points at these `indices`, with aligned random numbers and this `seed`.
    /// A point is left out if its earlier version does not reproduce the recorded runs.
    pub(super) fn versions(
        &self,
        indices: &[usize],
        seed: u64,
        done: &(dyn Fn(u64) + Sync),
    ) -> BTreeMap<usize, [Scenario; 2]> {
        let Some((earlier, earlier_grid)) = &self.earlier else { return BTreeMap::new() };
        let recorded = self.stored;
        let sides = [(earlier, earlier_grid), (self.file, self.grid)]
            .map(|(file, grid)| (file, Alignment::new(file, grid, self.stored)));

        let mut candidates = Vec::new();
        for &index in indices {
            let point = &recorded.points[index];
            let occurrence = recorded.points[..index].iter().filter(|other| other.axes == point.axes).count();
            let mut shared = SharedSteps::default();
            let [before, now] =
                sides.each_ref().map(|(file, alignment)| aligned(file, alignment, point, occurrence, &mut shared));
            if let (Some(before), Some(now)) = (before, now) {
                candidates.push((index, [before, now]));
            }
        }

        let earlier_scenarios: Vec<&Scenario> = candidates.iter().map(|(_, [before, _])| before).collect();
        let samples = runner::run(&earlier_scenarios, recorded.replications, done);
        let mut versions = BTreeMap::new();
        for ((index, scenarios), sample) in candidates.into_iter().zip(samples) {
            if sample.digest == recorded.points[index].digest {
                versions.insert(index, scenarios.map(|scenario| Scenario { seed, ..scenario }));
            }
        }
        versions
    }
}

/// Returns the counterpart of a recorded point in one version of the scenario.
fn aligned(
    file: &ScenarioFile,
    alignment: &Alignment<'_>,
    point: &RecordedPoint,
    occurrence: usize,
    shared: &mut SharedSteps,
) -> Option<Scenario> {
    let settings = alignment.settings(point, occurrence)?;
    let values: Vec<(&str, &Node)> = settings.iter().map(|(path, value)| (*path, value)).collect();
    file.aligned_at(&values, shared).ok()
}

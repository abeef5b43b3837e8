//! The first runs of the points that a sweep has simulated, so that the studies after it need not repeat them.

use std::sync::Arc;

use super::ScenarioFile;
use crate::record::Metrics;
use crate::scenario::syntax::node::Node;
use crate::scenario::syntax::path::canonical;

/// The figures of a run take about as much memory as this many tasks.
const WEIGHT_OF_RUN: usize = 4;

impl ScenarioFile {
    /// Remembers the first `runs` of the scenario that [`ScenarioFile::at`] returns for a point.
    pub(crate) fn keep_runs(&self, point: &[(&str, &Node)], runs: &[Metrics]) {
        self.known_runs.keep(key_of(point), runs.into(), WEIGHT_OF_RUN * runs.len());
    }

    /// Returns the first runs at a point, unless they were never kept or have been dropped to save memory.
    pub(crate) fn known_runs(&self, point: &[(&str, &Node)]) -> Option<Arc<[Metrics]>> {
        self.known_runs.get(&key_of(point))
    }
}

fn key_of(point: &[(&str, &Node)]) -> Vec<(String, String)> {
    point.iter().map(|(path, value)| (canonical(path), value.to_string())).collect()
}

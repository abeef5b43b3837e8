//! The runs of a rehearsal that have a result, as they go to its file.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Result as IoResult, Write};

use super::combination::Combination;
use crate::calls::Axes;
use crate::recorder::{OutsideCalls, RecordedProgram};

/// The rows state times to this precision, and tell their runs apart by when they started.
const TICK_SECONDS: f64 = 1e-4;

/// The size of a run, and the other arguments of its command.
type Arguments = (u32, Axes);

#[derive(Default)]
pub struct FinishedRuns {
    runs: Vec<RecordedProgram>,
    /// The positions of the exact runs of each command.
    exact_runs: BTreeMap<Arguments, Vec<usize>>,
    start_ticks: BTreeSet<u64>,
    calls: usize,
}

impl FinishedRuns {
    /// CPU time varies from run to run, and only upwards. So the exact runs of one command all get the shortest start-up
    /// and the shortest exit among them.
    pub fn add(&mut self, combination: &Combination, mut run: RecordedProgram) {
        self.give_own_start(&mut run);
        let is_exact = run.label.is_some_and(|label| label.is_exact);
        self.calls += run.len();
        self.runs.push(run);
        if !is_exact {
            return;
        }

        let alike = self.exact_runs.entry((combination.size(), combination.arguments.clone())).or_default();
        alike.push(self.runs.len() - 1);
        let measured = alike.iter().filter_map(|&position| self.runs[position].label).map(|label| label.outside);
        let least = measured.reduce(OutsideCalls::least).unwrap_or_default();
        for &position in alike.iter() {
            if let Some(label) = &mut self.runs[position].label {
                label.outside = least;
            }
        }
    }

    /// Two runs that go side by side may start at the same moment.
    fn give_own_start(&mut self, run: &mut RecordedProgram) {
        let Some(label) = &mut run.label else { return };
        let first_tick = (label.start / TICK_SECONDS).round() as u64;
        let mut tick = first_tick;
        while !self.start_ticks.insert(tick) {
            tick += 1;
        }
        if tick != first_tick {
            label.start = tick as f64 * TICK_SECONDS;
            run.move_to_start_of_label(first_tick as f64 * TICK_SECONDS);
        }
    }

    pub fn len(&self) -> usize {
        self.runs.len()
    }

    pub fn is_empty(&self) -> bool {
        self.runs.is_empty()
    }

    /// Returns the number of rows.
    pub fn calls(&self) -> usize {
        self.calls
    }

    /// Returns the sum of the runs' times, on the program's clock.
    pub fn seconds(&self) -> f64 {
        self.runs.iter().filter_map(|run| run.label).map(|label| label.total_seconds()).sum()
    }

    pub fn write(&self, out: &mut dyn Write) -> IoResult<()> {
        self.runs.iter().try_for_each(|run| run.write(out))
    }
}

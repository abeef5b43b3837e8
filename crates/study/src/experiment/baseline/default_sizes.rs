//! Decides which team sizes a baseline has if its scenario states none.
//!
//! They are the sizes of the grid, which ends at 64 agents. If the search of a sweep chooses a larger team, the baseline
//! has that size too, because a limit can slow that team and leave all smaller ones as they were.

use crate::experiment::baseline::chosen::StoredChoice;
use crate::experiment::baseline::grid::Grid;
use crate::experiment::baseline::recorded::RecordedBaseline;
use crate::experiment::sweep::Sweep;
use crate::scenario::{AUTO, ScenarioFile};

impl RecordedBaseline {
    /// Returns true if brooks chose the sizes of the baseline.
    pub fn has_auto_sizes(&self) -> bool {
        self.details.value("sweep.agents") == Some(AUTO)
    }

    /// Returns `file` with the sizes beyond the grid that this baseline has.
    pub fn with_recorded_sizes(&self, file: &ScenarioFile) -> ScenarioFile {
        if !self.has_auto_sizes() {
            return file.clone();
        }
        let sizes: Vec<u32> = self.points.iter().map(|point| point.agents).collect();
        file.with_sizes_beyond_grid(&sizes)
    }
}

/// Returns the scenario for a new baseline: `file` with the largest of the teams that its sweep has `chosen`, unless it
/// has a larger size already. Where more agents keep helping, the largest team that was tried counts as the chosen one.
pub fn with_chosen_size(file: &ScenarioFile, chosen: &[StoredChoice]) -> ScenarioFile {
    let Some(largest) = chosen.iter().map(|team| team.cut_off_at.unwrap_or(team.agents)).max() else {
        return file.clone();
    };
    let mut sizes = file.size_grid();
    if sizes.last() >= Some(&largest) {
        return file.clone();
    }

    sizes.push(largest);
    let extended = file.with_sizes_beyond_grid(&sizes);
    // Another architecture of the sweep may not allow that size.
    if Grid::new(&extended).is_ok() { extended } else { file.clone() }
}

/// Returns true if a scenario without sizes must get those that its sweep shows, either for a new baseline or for a
/// comparison with `stored`.
pub fn needs_default_sizes(file: &ScenarioFile, stored: Option<&RecordedBaseline>) -> bool {
    match stored {
        // The sizes stay even if an edit has turned the tasks into a single chain.
        Some(stored) => stored.has_auto_sizes() && file.omits_team(),
        None => file.omits_sizes() && Sweep::new(file, 1).focus().has_open_sizes,
    }
}

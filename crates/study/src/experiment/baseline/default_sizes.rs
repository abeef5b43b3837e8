//! Decides which team sizes a baseline has if its scenario states none.

use crate::experiment::baseline::file::StoredBaseline;
use crate::experiment::sweep::Sweep;
use crate::scenario::{AUTO, ScenarioFile};

impl StoredBaseline {
    /// Returns true if brooks chose the sizes of the baseline.
    pub fn has_auto_sizes(&self) -> bool {
        self.details.value("sweep.agents") == Some(AUTO)
    }
}

/// Returns true if a scenario without sizes must get those that its sweep shows, either for a new baseline or for a
/// comparison with `stored`.
#[doc(hidden)]
pub fn needs_default_sizes(file: &ScenarioFile, stored: Option<&StoredBaseline>) -> bool {
    match stored {
        // The sizes stay even if an edit has turned the tasks into a single chain.
        Some(stored) => stored.has_auto_sizes() && file.omits_team(),
        None => file.omits_sizes() && Sweep::new(file, 1).focus().has_open_sizes,
    }
}

//! The deadline and the budget that a user sets for a sweep.

use serde::{Deserialize, Serialize};

/// The limits that the chosen team must meet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TeamLimits {
    /// The time of a run, in seconds.
    pub deadline: Option<f64>,
    /// The mean cost of a run, in dollars, or in tokens if the scenario has no prices.
    pub budget: Option<f64>,
}

impl TeamLimits {
    pub fn is_empty(&self) -> bool {
        self.deadline.is_none() && self.budget.is_none()
    }
}

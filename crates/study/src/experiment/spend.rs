//! Consumption of runs.

use serde::{Deserialize, Serialize};

/// Tokens and money that runs consumed, summed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Spend {
    /// Tokens, input and output.
    pub tokens: f64,
    /// Cost, in the currency of the prices.
    pub cost: f64,
}

impl std::ops::AddAssign for Spend {
    fn add_assign(&mut self, other: Spend) {
        self.tokens += other.tokens;
        self.cost += other.cost;
    }
}

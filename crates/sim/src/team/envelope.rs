//! The limits of a profile that was learned from recordings: the teams and the work that were recorded, and the
//! profile's measured errors. Reports use these facts to qualify results. The facts never change a run.

use crate::scaling::recalibration::TeamGroup;

/// The range of conditions that a profile was learned from. A scenario is either inside or outside of this range.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Envelope {
    /// The smallest and the largest team size.
    pub agents: (u32, u32),
    /// The smallest and the largest number of tasks.
    pub tasks: (u32, u32),
    /// The smallest and the largest parallel fraction, by number of tasks.
    pub parallel_fraction: (f64, f64),
    /// The smallest and the largest mean input tokens per call in a run. `None` if tokens are not recorded.
    pub context: Option<(f64, f64)>,
}

/// Returns the smallest range of counts that contains both ranges.
fn span_of_counts((low, high): (u32, u32), (other_low, other_high): (u32, u32)) -> (u32, u32) {
    (low.min(other_low), high.max(other_high))
}

/// Returns the smallest range of real numbers that contains both ranges.
fn span_of_reals((low, high): (f64, f64), (other_low, other_high): (f64, f64)) -> (f64, f64) {
    (low.min(other_low), high.max(other_high))
}

impl Envelope {
    /// Returns the smallest envelope that contains both.
    #[must_use]
    pub fn with(self, other: Envelope) -> Envelope {
        Envelope {
            agents: span_of_counts(self.agents, other.agents),
            tasks: span_of_counts(self.tasks, other.tasks),
            parallel_fraction: span_of_reals(self.parallel_fraction, other.parallel_fraction),
            context: match (self.context, other.context) {
                (Some(a), Some(b)) => Some(span_of_reals(a, b)),
                (a, b) => a.or(b),
            },
        }
    }
}

/// Errors of a profile under one architecture, measured against recordings, in percent.
#[derive(Clone, Debug, PartialEq)]
pub struct Accuracy {
    /// The recordings that the errors were measured against.
    pub against: String,
    /// The architecture.
    pub architecture: String,
    /// The smallest and the largest team that was scored.
    pub agents: (u32, u32),
    /// Number of cells that were scored. A cell holds the recordings that were made under the same conditions.
    pub cells: u32,
    /// The measures of error, in the order of `brooks validate`. Each has a name, the profile's error and, if known,
    /// the error that even a perfect model would show.
    pub figures: Vec<(String, f64, Option<f64>)>,
}

impl Accuracy {
    /// Returns the profile's error by the measure with this name.
    pub fn figure(&self, name: &str) -> Option<f64> {
        let (_, error, _) = self.figures.iter().find(|(metric_name, ..)| metric_name == name)?;
        Some(*error)
    }
}

/// What is known about a profile that was learned from recordings: where it applies, and how accurate it is.
#[derive(Clone, Debug, PartialEq)]
pub struct Learned {
    /// Conditions that the profile was learned from.
    pub envelope: Envelope,
    /// Measured errors.
    pub accuracy: Vec<Accuracy>,
    /// Measurements of recorded teams. Reports use them to correct the simulated speedups.
    pub teams: Vec<TeamGroup>,
}

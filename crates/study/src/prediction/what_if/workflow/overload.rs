//! Whether a workflow can keep up with its load.

use crate::experiment::requests::Load;
use crate::simulation::Scenario;

/// A load that is more than a bottleneck can serve. A bottleneck is a pool of workers, a limited tool, a model server
/// or a rate limit.
#[derive(Clone, Copy, Debug)]
#[doc(hidden)]
pub struct Overload {
    /// The requests that arrive per minute.
    pub rate: f64,
    /// The requests per minute that the tightest bottleneck can serve.
    pub sustained: f64,
}

impl Overload {
    /// Returns `None` if the scenario keeps up, or if its requests do not arrive over time.
    pub(crate) fn of(scenario: &Scenario) -> Option<Overload> {
        let load = Load::of(scenario).filter(|load| load.is_overloaded)?;
        Some(Overload { rate: load.rate()?, sustained: load.sustained })
    }
}

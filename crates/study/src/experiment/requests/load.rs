//! The use of the tightest resource at one point of a sweep, and whether the times of its requests have settled.

use crate::experiment::requests::demand::{Demand, PoolTime};
use crate::simulation::Scenario;

/// The columns of a [`Load`], in the order of its fields.
pub const LOAD_COLUMNS: [&str; 3] = ["utilisation", "sustained_requests_per_minute", "overloaded"];
/// The column of [`Steadiness::is_steady`].
pub const STEADY_COLUMN: &str = "steady";
/// If a larger share of the requests fails, the 95th percentile would be a failed request.
pub const MAX_FAILED_SHARE: f64 = 0.05;
/// The smallest excess of arrivals over the capacity that is clearly an overload.
pub(crate) const CLEAR_EXCESS: f64 = 0.03;

/// The load on the resource that sustains the fewest requests.
#[derive(Clone, Copy, Debug, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct Load {
    /// The arrival rate divided by `sustained`. `None` unless requests arrive over time.
    pub utilisation: Option<f64>,
    /// The most requests per minute.
    pub sustained: f64,
    /// True if the times depend on the length of the run, because the queue keeps growing.
    pub is_overloaded: bool,
}

impl Load {
    /// Returns the demand of a workflow on its tightest resource, or `None` if its requests share nothing that is
    /// limited. `RequestPoint::load` also covers streams, and requests that fail.
    pub fn of(scenario: &Scenario) -> Option<Load> {
        Load::on_tightest(&Demand::all(scenario, PoolTime::UnderLoad))
    }

    pub fn on_tightest(demands: &[Demand]) -> Option<Load> {
        let &Demand { utilisation, sustained, is_overloaded, .. } = Demand::tightest(demands)?;
        Some(Load { utilisation, sustained, is_overloaded })
    }

    /// Returns the requests that arrive per minute.
    pub fn rate(self) -> Option<f64> {
        Some(self.utilisation? * self.sustained)
    }

    /// Returns true if the arrivals exceed the capacity by more than a measurement could be off.
    pub fn is_clearly_too_high(self) -> bool {
        self.utilisation.is_some_and(|utilisation| utilisation >= 1.0 + CLEAR_EXCESS)
    }
}

/// What the long runs of a point have found. Only work that arrives without a stated count has them.
#[derive(Clone, Copy, Debug, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct Steadiness {
    /// True if the runs were long enough, and their mean and p95 are precise.
    pub is_steady: bool,
    /// The share of the requests that failed in the long runs. `None` if there were none, or if it was not stored.
    pub failed_share: Option<f64>,
}

impl Steadiness {
    /// The steadiness of a point that got no long runs, for example because it is overloaded.
    pub(crate) const UNMEASURED: Steadiness = Steadiness { is_steady: false, failed_share: None };
}

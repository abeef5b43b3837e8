//! Whether a workflow can keep up with its load.

use crate::prediction::what_if::workflow::limits::LimitUse;
use crate::prediction::what_if::workflow::{servers, slots};
use crate::simulation::Scenario;
use crate::spec::Spec;

/// A load that uses up some slots, a server or a rate limit.
#[derive(Clone, Copy, Debug)]
#[doc(hidden)]
pub struct Overload {
    /// The requests that arrive per minute.
    pub rate: f64,
    /// The requests per minute that the tightest of them can serve.
    pub sustained: f64,
}

impl Overload {
    /// Returns `None` if the scenario keeps up, or if its requests do not arrive over time.
    pub(crate) fn of(scenario: &Scenario) -> Option<Overload> {
        let rate = 60.0 / Spec::of(scenario).rules.requests.as_ref()?.interarrival;
        if !rate.is_finite() {
            return None;
        }

        let of_slots = slots::loads(scenario, rate).into_iter().filter(|load| load.is_overloaded);
        let of_servers = servers::demands(scenario).into_iter().map(|demand| demand.sustained);
        let limits = LimitUse::all(scenario, 1);
        let exceeded = of_servers.chain(limits.iter().map(LimitUse::sustained)).filter(|most| rate > *most);
        let sustained = of_slots.map(|load| load.sustained).chain(exceeded).reduce(f64::min)?;
        Some(Overload { rate, sustained })
    }
}

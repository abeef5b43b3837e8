//! Whether a workflow or a team can keep up with its load.

use crate::experiment::requests::Load;

/// A load that is more than a bottleneck can serve. A bottleneck is a pool of workers, a limited tool, a model server,
/// a rate limit, or the team of a stream.
#[derive(Clone, Copy, Debug)]
pub struct Overload {
    /// The requests that arrive per minute.
    pub rate: f64,
    /// The requests per minute that the tightest bottleneck can serve.
    pub sustained: f64,
}

impl Overload {
    /// Returns `None` if the load is not too high, or if its requests do not arrive over time.
    pub(crate) fn of(load: Option<Load>) -> Option<Overload> {
        let load = load.filter(|load| load.is_overloaded)?;
        Some(Overload { rate: load.rate()?, sustained: load.sustained })
    }
}

//! The random numbers behind `ctx.random`.

use brooks::internal::architecture::AgentRandom;
use pyo3::prelude::*;

/// An agent's random numbers while one of its handlers runs.
#[pyclass(module = "brooks._brooks")]
pub(crate) struct Draws(pub(crate) AgentRandom);

#[pymethods]
impl Draws {
    fn below(&mut self, bound: u32) -> u32 {
        self.0.below(bound.max(1))
    }

    fn fraction(&mut self) -> f64 {
        self.0.fraction()
    }

    fn copy(&self) -> Draws {
        Draws(self.0.clone())
    }
}

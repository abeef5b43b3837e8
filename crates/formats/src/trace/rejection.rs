//! Marks the rows of a table with conflicts whose work was not accepted.

use crate::trace::model::{Trace, TraceStep};

const KEY: &str = "x.rejected";

/// Why the work of an attempt was not accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rejection {
    Conflict,
    Failure,
}

impl Rejection {
    fn name(self) -> &'static str {
        match self {
            Rejection::Conflict => "conflict",
            Rejection::Failure => "failure",
        }
    }
}

impl TraceStep {
    /// Returns why this step was rejected. Only the steps of a table with conflicts have such a mark.
    #[doc(hidden)]
    pub fn rejection(&self) -> Option<Rejection> {
        let name = self.more().extra.get(KEY)?.as_str()?;
        [Rejection::Conflict, Rejection::Failure].into_iter().find(|rejection| rejection.name() == name)
    }

    pub(in crate::trace) fn set_rejection(&mut self, rejection: Rejection) {
        self.more_mut().extra.set(KEY, rejection.name());
    }
}

/// Returns true if a table marks one of the steps as a conflict.
pub fn has_conflicts(runs: &[Trace]) -> bool {
    runs.iter().flat_map(|run| &run.steps).any(|step| step.rejection() == Some(Rejection::Conflict))
}

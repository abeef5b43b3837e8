//! Fork and join: a lead that is blocked until all its workers have returned, as a lead of subagents is.

use std::sync::Arc;

use crate::architecture::{Architecture, ProtocolSpec};
use crate::engine::Stream;
use crate::team::{Action, View, WaitFor};

/// A protocol without message handlers whose lead acts only while no worker has a task.
#[doc(hidden)]
pub struct Waves(pub Arc<dyn Architecture>);

impl Architecture for Waves {
    fn decide(&self, view: &View<'_>, rng: &mut Stream) -> Action {
        if view.am_lead() && !view.workers().all(|worker| view.is_free(worker) || view.is_suspected(worker)) {
            return Action::Wait(WaitFor::Change);
        }
        self.0.decide(view, rng)
    }

    fn spec(&self) -> ProtocolSpec {
        self.0.spec()
    }
}

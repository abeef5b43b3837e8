//! Fork and join: the lead assigns a batch of tasks (a wave), and is blocked until all workers have finished theirs.
//! A lead that spawns subagents works this way.

use std::sync::Arc;

use crate::architecture::{Architecture, ProtocolSpec};
use crate::engine::Stream;
use crate::team::{Action, View, WaitFor};

/// Wraps a protocol so that its lead acts only while no worker is busy.
///
/// Events are not forwarded, so the wrapped protocol must have no message handlers.
pub struct Waves(pub Arc<dyn Architecture>);

/// Returns true if some worker still has a task. A worker that is suspected to have crashed may never finish, so it
/// does not count.
#[inline]
fn is_wave_running(view: &View<'_>) -> bool {
    view.workers().any(|worker| !view.is_free(worker) && !view.is_suspected(worker))
}

impl Architecture for Waves {
    fn decide(&self, view: &View<'_>, rng: &mut Stream) -> Action {
        if view.am_lead() && is_wave_running(view) {
            return Action::Wait(WaitFor::Change);
        }
        self.0.decide(view, rng)
    }

    fn spec(&self) -> ProtocolSpec {
        self.0.spec()
    }
}

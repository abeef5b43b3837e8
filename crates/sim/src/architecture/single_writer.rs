//! Single writer: agent 0 alone does the tasks that write artifacts of several tasks; all others do the rest in parallel.
//! Nothing shared is ever overwritten, and the writer is the bottleneck. What it lacks the skill for, others do. If it is
//! suspected to have crashed, the next agent is the writer.

use crate::architecture::{Architecture, ProtocolSpec};
use crate::engine::Stream;
use crate::team::{Action, Claims, View, WaitFor};

/// One writer, many readers.
#[derive(Clone, Copy, Debug)]
pub struct SingleWriter;

impl Architecture for SingleWriter {
    fn decide(&self, view: &View<'_>, _rng: &mut Stream) -> Action {
        let writer = view.workers().next().unwrap_or_default();
        let task = if view.me() == writer {
            view.first_ready_reserved(writer, true).or_else(|| view.ready().first())
        } else {
            view.first_ready_reserved(writer, false)
        };
        task.map_or(Action::Wait(WaitFor::Ready), Action::Work)
    }

    fn spec(&self) -> ProtocolSpec {
        ProtocolSpec { claims: Claims::AtDecision, keeps_owners: true, ..ProtocolSpec::default() }
    }
}

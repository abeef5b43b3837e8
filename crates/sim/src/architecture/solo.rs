//! Solo: one agent, every task. The baseline that every team has to beat.

use crate::architecture::{Architecture, ProtocolSpec};
use crate::engine::Stream;
use crate::team::{Action, View, WaitFor};

/// One agent does everything; any others stay idle.
#[derive(Clone, Copy, Debug)]
pub struct Solo;

impl Architecture for Solo {
    fn decide(&self, view: &View<'_>, _rng: &mut Stream) -> Action {
        view.ready().first().map_or(Action::Wait(WaitFor::Ready), Action::Work)
    }

    fn is_indifferent_to_order(&self) -> bool {
        true
    }

    fn spec(&self) -> ProtocolSpec {
        ProtocolSpec { alone: true, informs: true, ..ProtocolSpec::default() }
    }
}

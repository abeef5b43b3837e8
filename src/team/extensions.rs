//! Scenario settings that the released structs cannot hold.
//!
//! `Scenario`, `Profile` and `Mechanisms` have only public fields, so a new field would break programs that construct
//! them. A new setting gets a type of its own and a field here.

use std::sync::Arc;

use crate::engine::Time;
use crate::team::failure::ScriptedCrash;
use crate::team::network::{BoardPlacement, LinkCut};
use crate::team::provider::TokenCounting;
use crate::team::tool_loop::LoopSettings;

/// Additional settings of a scenario. The default changes nothing.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Extensions {
    pub(crate) tool_loops: Option<Arc<LoopSettings>>,
    pub(crate) token_counting: TokenCounting,
    pub(crate) crashes: Vec<ScriptedCrash>,
    pub(crate) checkpoint_cost: Time,
    pub(crate) cuts: Vec<LinkCut>,
    pub(crate) board: BoardPlacement,
}

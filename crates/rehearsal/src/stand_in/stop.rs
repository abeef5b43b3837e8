//! Why a stand-in gives up on a run.

use crate::replies::Mismatch;

/// A reason to stop the program, which might otherwise retry or wait for ever.
#[derive(Clone)]
pub enum Stop {
    NoReply(Mismatch),
    NoToolReply { tool: String, method: String, path: String },
    UnreadableRequest,
    TooManyCalls { limit: usize },
    FileChanged,
}

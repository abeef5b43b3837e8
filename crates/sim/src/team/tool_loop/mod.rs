//! Coding agents: a task is a loop of model calls and tool uses. See docs/annex/coding-agents.md.
//!
//! Everything here is a pure function of its arguments. The simulator keeps the state.

mod agent;
mod effort;
mod settings;
mod teamwork;

pub use agent::{LoopContext, LoopUsage, ToolLoop};
pub(crate) use effort::TaskDraw;
pub use effort::{Effort, Efforts, lognormal_factor};
pub use settings::LoopSettings;
pub use teamwork::{Contact, Setup, Teamwork};

//! Coding agents: a task is a loop of model calls and tool uses. See docs/coding-agents.md.
//!
//! Everything here is a pure function of its arguments. The simulator keeps the state.

mod agent;
mod effort;
mod settings;
mod teamwork;

pub(crate) use agent::{LoopContext, LoopUsage, ToolLoop};
pub(crate) use effort::{Effort, Efforts, TaskDraw, lognormal_factor};
pub(crate) use settings::LoopSettings;
pub(crate) use teamwork::{Contact, Setup, Teamwork};

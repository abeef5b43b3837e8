//! Tasks that fail again and again, and who takes them over.
//!
//! Escalation moves such a task up through levels: from the team's agents to a stronger profile, and then to a person.

use std::sync::Arc;

use crate::engine::Dist;
use crate::team::Profile;
use crate::team::tool_loop::ToolLoop;

/// The keys `error_correlation` and `escalation`. By default, attempts fail independently and no task is escalated.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct HardTaskSpec {
    /// The correlation between the errors of two attempts on one task.
    pub correlation: f64,
    /// The number of failed attempts after which a task is escalated to the next level; 0 without escalation.
    pub after: u32,
    /// The stronger profile, which is the first level of escalation.
    pub stronger: Option<Arc<Profile>>,
    /// The tool loop of the stronger profile, if the agents work in tool loops.
    pub stronger_loop: Option<Arc<ToolLoop>>,
    /// The seconds that a person needs for a task. With `None`, no task is escalated to a person.
    pub person: Option<Dist>,
    /// The number of people who take escalated tasks.
    pub people: u32,
    /// The fractional part of the key `agreement.options`, the number of possible wrong answers to a task. With
    /// `options: 1.4` this is 0.4: 40 % of the tasks have two possible wrong answers, and the rest have one.
    pub extra_option: f64,
}

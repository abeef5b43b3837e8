//! What the tasks of a workflow do, beyond their recorded time and tokens.
//!
//! A workflow is a program that calls models and tools to answer requests. A script holds the workflow's steps for one
//! replication.

use std::ops::Range;
use std::sync::Arc;

use crate::engine::Time;

/// The steps and requests of a workflow. Each task of its graph is one step.
#[derive(Clone, Debug, Default, PartialEq)]
#[doc(hidden)]
pub struct Script {
    /// The step of each task, by the task's index.
    pub steps: Vec<ScriptStep>,
    pub requests: Vec<ScriptRequest>,
    /// The models of all calls that any replication can make, sorted.
    pub models: Arc<[String]>,
    pub slots: ScriptSlots,
}

/// The capacity that all requests of a workflow share.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[doc(hidden)]
pub struct ScriptSlots {
    /// The most requests that are under way at once.
    pub requests: Option<u32>,
    /// The name of each tool with a limit, and the most runs of it at once.
    pub tools: Arc<[(String, u32)]>,
}

/// A model call, a tool, or program code.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
#[doc(hidden)]
#[expect(clippy::struct_excessive_bools, reason = "the simulator tests each flag on its own")]
pub struct ScriptStep {
    /// An index into `Script::requests`.
    pub request: u32,
    /// True for a call to a model. Only these steps go to the model provider.
    pub is_call: bool,
    /// True for program code between calls, a join, or the end of a request. Such a step has no faults and uses no
    /// resource.
    pub is_program: bool,
    /// True for a recorded call that failed without a reply. The simulation spends the call's time again, and counts
    /// that time as lost.
    pub is_failed_call: bool,
    /// An index into [`Script::models`], for a call whose model is known.
    pub model: Option<u32>,
    /// The part of the task's time that the program spends before the call or tool.
    pub gap: Time,
    /// The most output tokens that the call asks for; 0 if it sets no bound.
    pub max_tokens: u32,
    /// The input tokens that are read from the prompt cache.
    pub cache_read: u32,
    /// The input tokens that are written to the prompt cache.
    pub cache_write: u32,
    /// The prices per million tokens of input, cache writes, cache reads and output, in this order.
    pub prices: [f64; 4],
    /// An index into [`ScriptSlots::tools`], for a tool with a limit.
    pub limited_tool: Option<u32>,
    /// True for the last step of a request in which a loop needed more rounds than its limit allows.
    pub is_cut_off: bool,
}

impl ScriptStep {
    /// Returns a step of the program itself, such as a join.
    pub fn of_program() -> ScriptStep {
        ScriptStep { is_program: true, ..ScriptStep::default() }
    }

    /// Returns the text that follows the role in the name of the step's task, as in `writer tool #12`.
    pub fn name_suffix(&self) -> &'static str {
        if self.is_call {
            ""
        } else if self.is_program {
            " code"
        } else {
            " tool"
        }
    }

    /// Returns the role in the name of the step's task. A join and the end of a request have none.
    pub(crate) fn role_in<'a>(&self, task_name: &'a str) -> Option<&'a str> {
        let (name, _number) = task_name.rsplit_once(" #")?;
        name.strip_suffix(self.name_suffix())
    }
}

/// One run of the workflow.
#[derive(Clone, Debug, PartialEq)]
#[doc(hidden)]
pub struct ScriptRequest {
    pub arrival: Time,
    /// The indices of its tasks. The last one depends on all others.
    pub(crate) tasks: Range<u32>,
}

impl Script {
    /// Returns the text that identifies the script in saved results (baselines), so its form must not change. The text
    /// has the prices of each call, but not the call's model or `max_tokens`.
    pub fn identity(&self) -> String {
        let steps: Vec<String> = self.steps.iter().map(step_identity).collect();
        let identity = format!("Script {{ steps: [{}], requests: {:?} }}", steps.join(", "), self.requests);
        if self.slots == ScriptSlots::default() {
            return identity;
        }
        format!("{identity} with {:?} and {:?}", self.slots.requests, self.slots.tools)
    }
}

fn step_identity(step: &ScriptStep) -> String {
    let ScriptStep { request, is_call, gap, cache_read, cache_write, prices, .. } = step;
    format!(
        "ScriptStep {{ request: {request}, is_call: {is_call}, gap: {gap:?}, cache_read: {cache_read}, \
         cache_write: {cache_write}, prices: {prices:?} }}"
    )
}

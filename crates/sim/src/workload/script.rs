//! What the tasks of a workflow do, beyond their recorded time and tokens.
//!
//! A workflow is a program that calls models and tools to answer requests. A script holds the workflow's steps for one
//! replication.

use std::ops::Range;
use std::sync::Arc;

use crate::engine::Time;
use crate::workload::control::{PromptPrefix, Scope, ScriptPolicy, StepControl, StepTimeout};
use crate::workload::task::TaskId;

/// The steps and requests of a workflow. Each task of its graph is one step.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Script {
    /// The step of each task, by the task's index. Graphs that differ only in slots share the list.
    pub steps: Arc<Vec<ScriptStep>>,
    pub requests: Vec<ScriptRequest>,
    /// The models of all calls that any replication can make, sorted.
    pub models: Arc<[String]>,
    pub slots: ScriptSlots,
    pub origin: ScriptOrigin,
    /// `None` unless the workflow has a timeout, a race, a fallback or a cache.
    pub policy: Option<Arc<ScriptPolicy>>,
    /// The control of each task, by the task's index. Empty without a policy.
    pub controls: Vec<StepControl>,
    /// Empty without a policy.
    pub scopes: Vec<Scope>,
    /// Empty without a cache.
    pub prefixes: Vec<PromptPrefix>,
}

/// Where the requests of a workflow come from. It is the same in all replications.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum ScriptOrigin {
    #[default]
    Unknown,
    Handwritten(Arc<ExpectedRequest>),
    Recorded {
        /// The number of recorded runs that a request can follow.
        runs: usize,
        /// The share of the recorded runs that did not end in an error.
        answered: f64,
    },
}

/// The mean request of a handwritten workflow, computed from its probabilities. It assumes that no step fails, so it
/// is only an estimate for a workflow with a [`ScriptPolicy`].
#[derive(Clone, Debug, PartialEq)]
pub struct ExpectedRequest {
    /// In the order of the file.
    pub steps: Vec<ExpectedStep>,
    /// The probability that no loop is stopped by its cap.
    pub success: f64,
    /// The most steps that can run at once.
    pub widest: usize,
    /// True if requests differ in their paths or their times.
    pub is_random: bool,
    /// False if a price may depend on the length of the prompt, so that the costs of the steps are approximate.
    pub has_flat_prices: bool,
}

/// One step of a handwritten workflow. Its figures are means per request, over all its executions together.
#[derive(Clone, Debug, PartialEq)]
pub struct ExpectedStep {
    pub role: String,
    pub step: ScriptStep,
    /// The probability that a request has this step. For a rare step inside a loop or a fan-out it is slightly high.
    pub chance: f64,
    /// The number of executions.
    pub uses: f64,
    pub seconds: f64,
    pub input: f64,
    pub output: f64,
    pub cost: f64,
}

impl ExpectedRequest {
    /// Returns the seconds of all steps together.
    pub fn work(&self) -> f64 {
        self.total(|step| step.seconds)
    }

    pub fn cost(&self) -> f64 {
        self.total(|step| step.cost)
    }

    pub fn calls(&self) -> f64 {
        self.total(|step| if step.step.is_call { step.uses } else { 0.0 })
    }

    pub fn tokens(&self) -> f64 {
        self.total(|step| step.input + step.output)
    }

    /// Adds up a figure of the steps.
    pub fn total(&self, figure: impl Fn(&ExpectedStep) -> f64) -> f64 {
        self.steps.iter().map(figure).sum()
    }
}

/// The capacity that all requests of a workflow share.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScriptSlots {
    /// The most requests that are under way at once.
    pub requests: Option<u32>,
    /// The name of each tool with a limit, and the most runs of it at once.
    pub tools: Arc<[(String, u32)]>,
}

/// Recorded embeddings that are counted and billed, but hold no worker and are exempt from rate limits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Embeddings {
    /// Those that the recording counts as calls. The others are tools.
    pub calls: u32,
    pub failed_calls: u32,
    pub tokens: u64,
}

/// A model call, a tool, or program code.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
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
    /// True for a recorded call that failed, with or without a reply.
    pub ends_in_error: bool,
    /// True for a step whose tokens are billed although it is not a call: a failed call that has tokens.
    pub is_billed_attempt: bool,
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
    /// The shortest prompt that the call's model caches; 0 unless the cache is simulated.
    pub cache_min_tokens: u32,
    /// The prices per million tokens of input, cache writes, cache reads and output, in this order.
    pub prices: [f64; 4],
    /// The embeddings of the request that are billed with this call. Their cost is part of its input prices.
    pub embeddings: Embeddings,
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
pub struct ScriptRequest {
    pub arrival: Time,
    /// The indices of its tasks. The last one depends on all others.
    pub(crate) tasks: Range<u32>,
}

impl Script {
    /// Returns the mean request, if the workflow is handwritten.
    pub fn expected(&self) -> Option<&ExpectedRequest> {
        if let ScriptOrigin::Handwritten(expected) = &self.origin { Some(expected) } else { None }
    }

    /// See [`ScriptPolicy::handles_failures`].
    pub fn handles_failures(&self) -> bool {
        self.policy.as_deref().is_some_and(ScriptPolicy::handles_failures)
    }

    /// Returns true if the calls and tokens of a run include embeddings that no rate limit has counted.
    pub fn has_embeddings(&self) -> bool {
        self.steps.iter().any(|step| step.embeddings != Embeddings::default())
    }

    /// Returns true if the workflow has a race, a hedge or a fallback.
    pub fn has_scopes(&self) -> bool {
        self.policy.as_deref().is_some_and(|policy| policy.has_scopes)
    }

    pub fn has_timeouts(&self) -> bool {
        self.policy.as_deref().is_some_and(|policy| !policy.timeouts.is_empty())
    }

    pub fn cache_lifetime(&self) -> Option<Time> {
        self.policy.as_deref()?.cache_lifetime
    }

    pub(crate) fn prefixes_of(&self, task: TaskId) -> &[PromptPrefix] {
        let (start, end) = self.controls.get(task.index()).map_or((0, 0), |control| control.prefixes);
        &self.prefixes[start as usize..end as usize]
    }

    pub(crate) fn timeout_of(&self, task: TaskId) -> Option<&StepTimeout> {
        let index = self.controls.get(task.index())?.timeout?;
        self.policy.as_deref()?.timeouts.get(index as usize)
    }

    /// Returns the text that identifies the script in saved results (baselines), so its form must not change. The text
    /// has the prices of each call, but not the call's model or `max_tokens`.
    pub fn identity(&self) -> String {
        let steps: Vec<String> = self.steps.iter().map(step_identity).collect();
        let mut identity = format!("Script {{ steps: [{}], requests: {:?} }}", steps.join(", "), self.requests);
        if let Some(policy) = &self.policy {
            let Script { controls, scopes, prefixes, .. } = self;
            identity = format!("{identity} under {}, {controls:?}, {scopes:?}, {prefixes:?}", policy.identity());
        }
        if self.slots == ScriptSlots::default() {
            return identity;
        }
        format!("{identity} with {:?} and {:?}", self.slots.requests, self.slots.tools)
    }
}

fn step_identity(step: &ScriptStep) -> String {
    let ScriptStep { request, is_call, gap, cache_read, cache_write, cache_min_tokens, prices, .. } = step;
    let minimum = if *cache_min_tokens > 0 { format!(", cache_min_tokens: {cache_min_tokens}") } else { String::new() };
    format!(
        "ScriptStep {{ request: {request}, is_call: {is_call}, gap: {gap:?}, cache_read: {cache_read}, \
         cache_write: {cache_write}, prices: {prices:?}{minimum} }}"
    )
}

//! One request of an application, reduced to what a comparison of recordings needs. Baselines store it.

use serde::{Deserialize, Serialize};

use super::node::SpanNode;
use super::tree::SpanRun;
use crate::engine::Time;
use crate::trace::model::{Trace, Usage};
use crate::trace::usage::{BillingDetails, TokenUsage};

/// The finish reasons by which providers say that a reply has reached its token limit.
const CUT_OFF: [&str; 5] =
    ["length", "max_output_tokens", "max_tokens", "model_context_window_exceeded", "model_length"];

/// A request. It holds no text but the names of roles, tools and models.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RequestRecord {
    /// Hash of the root span's input, in hexadecimal digits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub input: Option<String>,
    pub failed: bool,
    pub(crate) time_us: u64,
    pub(super) spans: Vec<RequestSpan>,
}

/// A step, or a span around several.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
pub(super) enum RequestSpan {
    Step(RequestStep),
    Group(Vec<RequestSpan>),
}

/// A model call or a tool.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RequestStep {
    /// The role of a call, or the name of a tool.
    pub name: String,
    /// The times of the step as `[start, end]`, in microseconds since the start of the request.
    us: [u64; 2],
    /// True for a tool; false for a model call or a failed attempt at a call.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub tool: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub failed: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub model: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none", rename = "in")]
    pub input: Option<u32>,
    #[serde(default, skip_serializing_if = "Option::is_none", rename = "out")]
    pub output: Option<u32>,
    /// The input tokens that used the prompt cache, as `[read, written]`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cache: Option<[u32; 2]>,
    #[serde(default, skip_serializing_if = "crate::trace::usage::is_default")]
    pub billing: BillingDetails,
    /// The models and tokens of the embeddings in a tool.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub embeddings: Vec<(String, u32)>,
    /// True if the reply ended at its token limit.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub cut_off: bool,
}

impl RequestStep {
    /// Returns the start. It is capped at the longest time, because a stored baseline can contain any number.
    pub fn start(&self) -> Time {
        let [start_us, _] = self.us;
        Time::from_us(start_us.min(Time::LONGEST.as_us()))
    }

    /// Returns the end, which is capped like the start and is never before the start.
    pub fn end(&self) -> Time {
        let [_, end_us] = self.us;
        Time::from_us(end_us.min(Time::LONGEST.as_us())).max(self.start())
    }

    pub fn seconds(&self) -> f64 {
        (self.end() - self.start()).as_secs()
    }

    /// Returns the tokens of a model call.
    pub fn tokens(&self) -> TokenUsage {
        let [cache_read, cache_write] = self.cache.unwrap_or_default().map(Some);
        TokenUsage::of(Usage { input: self.input, output: self.output, cache_read, cache_write }, self.billing)
    }

    /// Returns true for a model call that was answered.
    pub fn is_reply(&self) -> bool {
        !self.tool && !self.failed
    }
}

impl RequestRecord {
    /// Returns the request of a trace, which may have failed before its first step.
    pub fn of(trace: &Trace) -> RequestRecord {
        let run = SpanRun::of(trace);
        RequestRecord {
            input: trace.header.input_hash().map(|hash| format!("{hash:016x}")),
            failed: trace.header.outcome.as_ref().is_some_and(|outcome| outcome.success == Some(false)),
            time_us: run.as_ref().map_or(0, |run| run.end.as_us()),
            spans: run.map_or_default(|run| top_level_spans(trace, &run)),
        }
    }

    pub fn seconds(&self) -> f64 {
        self.time_us as f64 * 1e-6
    }

    /// Returns the model calls that were answered, in no particular order.
    pub fn replies_mut(&mut self) -> Vec<&mut RequestStep> {
        let mut steps = self.steps_mut();
        steps.retain(|step| step.is_reply());
        steps
    }

    /// Returns all calls and tools, in no particular order.
    pub fn steps_mut(&mut self) -> Vec<&mut RequestStep> {
        let mut steps = Vec::new();
        let mut unvisited = self.spans.iter_mut().collect::<Vec<_>>();
        while let Some(span) = unvisited.pop() {
            match span {
                RequestSpan::Group(spans) => unvisited.extend(spans),
                RequestSpan::Step(step) => steps.push(step),
            }
        }
        steps
    }

    /// Returns the models of all calls and embeddings in the request.
    pub fn models(&self) -> Vec<&str> {
        let mut models = Vec::new();
        let mut unvisited = self.spans.iter().collect::<Vec<_>>();
        while let Some(span) = unvisited.pop() {
            match span {
                RequestSpan::Group(spans) => unvisited.extend(spans),
                RequestSpan::Step(step) => {
                    if let Some(model) = &step.model {
                        models.push(model.as_str());
                    }
                    models.extend(step.embeddings.iter().map(|(model, _)| model.as_str()));
                }
            }
        }
        models
    }
}

/// Returns the spans directly inside the root of a run.
fn top_level_spans(trace: &Trace, run: &SpanRun) -> Vec<RequestSpan> {
    match convert_node(trace, run, &run.root) {
        Some(RequestSpan::Group(spans)) => spans,
        Some(single_step) => vec![single_step],
        None => Vec::new(),
    }
}

/// Returns the calls and tools in a node. A group with a single member is replaced by that member.
fn convert_node(trace: &Trace, run: &SpanRun, node: &SpanNode) -> Option<RequestSpan> {
    if let Some(index) = node.step {
        return convert_step(trace, run, index, node.has_call).map(RequestSpan::Step);
    }
    let mut spans: Vec<RequestSpan> =
        node.children.iter().filter_map(|child| convert_node(trace, run, child)).collect();
    if spans.len() > 1 { Some(RequestSpan::Group(spans)) } else { spans.pop() }
}

/// Converts a call, an attempt at a call, or a tool. Returns `None` for anything else, such as a wait, which then
/// counts as time between steps.
fn convert_step(trace: &Trace, run: &SpanRun, index: usize, is_call_or_attempt: bool) -> Option<RequestStep> {
    let step = &run.steps[index];
    let is_tool = !is_call_or_attempt;
    if is_tool && step.tools == 0 {
        return None;
    }

    let source = &trace.steps[step.source];
    let name = match source.more().tool {
        Some(tool) if is_tool => trace.name(tool),
        _ => run.roles[step.role].as_str(),
    };
    let is_reply = !is_tool && !step.failed;
    let cache = [step.usage.cache_read, step.usage.cache_write].map(Option::unwrap_or_default);

    Some(RequestStep {
        name: name.to_owned(),
        us: [step.start.as_us(), step.end().as_us()],
        tool: is_tool,
        failed: step.failed,
        model: step.model.map(|model| run.models[model].clone()),
        input: step.usage.input,
        output: step.usage.output,
        cache: (cache != [0, 0]).then_some(cache),
        billing: step.billing,
        cut_off: is_reply && source.more().finish_reasons.iter().any(|&reason| is_cut_off(trace.name(reason))),
        embeddings: source.embeddings().into_iter().map(|(model, tokens)| (model.to_owned(), tokens)).collect(),
    })
}

/// Returns true for a finish reason that means the token limit. Some libraries write the name of an enum before the
/// reason, as in `FinishReason.MAX_TOKENS`.
fn is_cut_off(reason: &str) -> bool {
    let reason = reason.rsplit('.').next().unwrap_or(reason);
    CUT_OFF.iter().any(|known| known.eq_ignore_ascii_case(reason))
}

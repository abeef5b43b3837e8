//! A span, independent of the dialect in which it was recorded, and the rules that infer its kind.
//!
//! [`SpanCounts`] tallies how many spans became steps, and why the others were left out.

use serde_json::Value;

use super::dialects::SpanField;
use super::discovery::{ASSUMED_RANK, DISCOVERED_RANK};
use super::facts::{SpanAttributes, as_name};
use super::kind::SpanKind;
use super::moment::Moment;
use super::reply;
use super::texts::TextPrints;
use crate::engine::Time;
use crate::trace::import::naming;
use crate::trace::ledger::{Removal, RemovedRows};
use crate::trace::pool::names_refusal;

/// Beginnings of the names of tool spans.
const TOOL_PREFIXES: [&str; 4] = ["execute_tool ", "running tool: ", "tool.", "tool:"];

/// A span of any dialect.
#[derive(Clone, Debug, Default)]
pub(in crate::trace) struct Span {
    /// Id of its trace.
    pub(in crate::trace) trace: String,
    /// Id of the span, unique in its trace.
    pub(in crate::trace) id: String,
    /// Id of the span that contains it; empty for a root.
    pub(in crate::trace) parent: String,
    /// The recorded name.
    pub(in crate::trace) name: String,
    /// Start.
    pub(in crate::trace) start: Moment,
    /// End, or `None` if the recording stopped before it.
    pub(in crate::trace) end: Option<Moment>,
    /// Attributes that importers read.
    pub(in crate::trace) facts: SpanAttributes,
    /// Ids of linked spans that came before.
    pub(in crate::trace) links: Vec<String>,
    /// Index of its file among those that are read together.
    pub(in crate::trace) file: usize,
    /// Line of the file; 0 for a file that is one document.
    pub(in crate::trace) line: usize,
    /// Kind, inferred by this module.
    pub(in crate::trace) kind: SpanKind,
    /// True if the recorded end is only an upper limit, as for a start event whose finish event is missing.
    pub(in crate::trace) is_open: bool,
    /// True if `end` was not recorded, but estimated from the tokens.
    pub(in crate::trace) has_estimated_end: bool,
    /// Fingerprints of the input and the output.
    pub(in crate::trace) texts: TextPrints,
    /// The input tokens of a call to an embedding model. Zero for other spans, and if an enclosing span counts them.
    pub(in crate::trace) embedded: u32,
    /// Why a span that looked like a step is none.
    pub(in crate::trace) removal: Option<Removal>,
}

impl Span {
    /// Keeps the span from becoming a step.
    pub(super) fn remove(&mut self, reason: Removal) {
        self.kind = SpanKind::Other;
        self.removal = Some(reason);
    }

    /// Returns true if the span is taken for a call only because no span of its file is marked as one.
    pub(super) fn is_assumed_call(&self) -> bool {
        self.facts.rank(SpanField::Kind) == Some(ASSUMED_RANK)
    }

    /// Replaces the input and the output with fingerprints, after reading the usage in a reply. If the span is a row
    /// with columns for the two texts, the caller passes them as `input` and `output`; they override the attributes.
    pub(in crate::trace) fn without_texts(mut self, input: Option<&Value>, output: Option<&Value>) -> Span {
        let prompt = self.facts.take(SpanField::Prompt);
        let prompt_parts = self.facts.take(SpanField::PromptParts);
        let reply = self.facts.take(SpanField::Reply);
        let reply_parts = self.facts.take(SpanField::ReplyParts);
        let input = input.or(prompt.as_ref());
        let output = output.or(reply.as_ref());

        let kind = self.infer_kind();
        let has_usage = output.is_some_and(|output| output["usage"].is_object());
        let is_possible_call = kind.is_call() || self.may_be_call() || (has_usage && self.has_no_kind());
        if is_possible_call {
            if let Some(output) = output {
                reply::read(output, &mut self.facts);
            }
            self.texts.add_call(prompt_parts.as_ref().or(input), reply_parts.as_ref().or(output));
        } else if kind != SpanKind::Tool && self.facts.get(SpanField::Node).is_none() {
            self.texts.add_input(input.or(prompt_parts.as_ref()));
        }
        self
    }

    /// Reads the status `failure`, as `LiteLLM` writes it. Such a call has no tokens, so only its model shows its kind.
    pub(super) fn read_stated_failure(&mut self) {
        let status = self.facts.text(SpanField::Status).unwrap_or_default();
        if !["failure", "failed"].iter().any(|word| status.eq_ignore_ascii_case(word)) {
            return;
        }

        self.facts.put(SpanField::Failed, ASSUMED_RANK, &Value::Bool(true));
        if let Some(text) = self.facts.text(SpanField::ErrorText) {
            let error = if names_refusal(text) { "rate_limit".to_owned() } else { naming::error_type(text) };
            self.facts.put(SpanField::ErrorType, ASSUMED_RANK, &error.into());
        }
        if self.facts.model().is_some() && self.has_no_kind() {
            self.facts.put(SpanField::Kind, ASSUMED_RANK, &"chat".into());
        }
    }

    /// Reads the model of a call that states none from a name such as `chat gpt-5` or `LLM: gpt-5`.
    pub(super) fn take_model_from_name(&mut self) {
        let Some((kind, model)) = self.name.split_once([' ', ':']) else { return };
        let model = model.trim();
        let names_call = SpanKind::from_word(kind).is_some_and(SpanKind::is_call);
        let lacks_model = self.facts.model().is_none() && !self.is_own();
        if names_call && lacks_model && looks_like_model(model) && self.infer_kind().is_call() {
            self.facts.put(SpanField::Model, ASSUMED_RANK, &model.into());
        }
    }

    /// Copies the missing facts and texts from another span of the same call.
    pub(super) fn fill_missing_from(&mut self, facts: &SpanAttributes, texts: TextPrints) {
        self.facts.fill_missing_from(facts);
        self.texts.complete(texts);
    }

    /// Returns true for the span of an HTTP request.
    pub(super) fn is_request(&self) -> bool {
        matches!(self.name.split(' ').next(), Some("GET" | "POST" | "PUT" | "PATCH" | "DELETE" | "HTTP"))
    }

    /// Returns the end, or the start if there is none.
    pub(super) fn until(&self) -> Time {
        self.end.unwrap_or(self.start).at
    }

    /// Returns the recorded duration.
    pub(super) fn duration(&self) -> Time {
        self.until() - self.start.at
    }

    /// Moves the span so that what happened at `from` happens at `to`.
    pub(super) fn shift(&mut self, from: Time, to: Time) {
        for moment in std::iter::once(&mut self.start).chain(&mut self.end) {
            moment.at = moment.at + to - from;
            moment.is_inexact = true;
        }
    }

    /// Returns true if the span ended in an exception with which `LangGraph` pauses a graph.
    pub(super) fn is_interrupt(&self) -> bool {
        let exception = self.facts.text(SpanField::ExceptionType).or_else(|| self.facts.text(SpanField::ErrorType));
        exception.is_some_and(|name| name.ends_with("GraphInterrupt") || name.ends_with("NodeInterrupt"))
    }

    /// Infers the kind from the attributes, else from the name, else from the tokens.
    pub(super) fn infer_kind(&self) -> SpanKind {
        let kind = self
            .facts
            .stated_kind()
            .or_else(|| self.kind_from_name())
            .or_else(|| self.kind_from_tokens())
            .or_else(|| self.facts.get(SpanField::Tool).map(|_| SpanKind::Lookup))
            .unwrap_or(SpanKind::Other);
        if kind.is_call() && self.has_embedding_model() { SpanKind::Embedding } else { kind }
    }

    fn has_embedding_model(&self) -> bool {
        !self.is_own() && self.facts.model().is_some_and(|model| model.contains("embed"))
    }

    /// Returns true for a span inside the node `tools` of a graph, other than the node itself or an HTTP request.
    fn is_in_tools_node(&self) -> bool {
        self.facts.text(SpanField::Node) == Some("tools") && self.name != "tools" && !self.is_request()
    }

    /// Returns true for a span named `AGENT run`, where an attribute names the same agent.
    fn is_agent_run(&self) -> bool {
        self.name.strip_suffix(" run").is_some_and(|name| self.facts.text(SpanField::Agent) == Some(name))
    }

    fn has_input_tokens(&self) -> bool {
        self.facts.tokens(SpanField::Input).is_some_and(|tokens| tokens > 0)
    }

    /// Returns true if a field was set by the key of a known dialect, and not by a guess.
    fn has_known_key(&self, field: SpanField) -> bool {
        self.facts.rank(field).is_some_and(|rank| rank < DISCOVERED_RANK)
    }

    fn kind_from_name(&self) -> Option<SpanKind> {
        let name = self.name.as_str();
        if name == "call_llm" {
            Some(SpanKind::Call)
        } else if name.starts_with("execute_tool ") || self.is_in_tools_node() {
            Some(SpanKind::Tool)
        } else if name.starts_with("invoke_agent ") || name.starts_with("agent_run [") || self.is_agent_run() {
            Some(SpanKind::Agent)
        } else if TOOL_PREFIXES.iter().any(|prefix| name.starts_with(prefix)) {
            Some(SpanKind::Lookup)
        } else {
            None
        }
    }

    fn kind_from_tokens(&self) -> Option<SpanKind> {
        let has_model_key = self.has_known_key(SpanField::Model) || self.has_known_key(SpanField::ResponseModel);
        let has_model = has_model_key && self.facts.model().is_some();
        let has_tokens = self.has_input_tokens() && self.has_known_key(SpanField::Input);
        (has_model && has_tokens).then_some(SpanKind::Call)
    }

    /// Returns true for a span without a kind that has a model or tokens. The tokens of a root do not suffice, because
    /// they are the total of its trace.
    pub(super) fn may_be_call(&self) -> bool {
        let has_tokens = self.has_input_tokens() && !self.parent.is_empty();
        (self.facts.model().is_some() || has_tokens) && self.has_no_kind()
    }

    /// Returns true if neither a key, the name nor the tokens give the span a kind.
    pub(super) fn has_no_kind(&self) -> bool {
        self.facts.stated_kind().is_none()
            && self.facts.get(SpanField::BrooksMade).is_none()
            && !self.is_own()
            && self.infer_kind() == SpanKind::Other
    }

    /// Returns true if the span has an error or the status of one.
    pub(super) fn has_failed(&self) -> bool {
        // In OTLP, the status code 2 means an error.
        let has_error_status = match self.facts.get(SpanField::Status) {
            Some(Value::Number(code)) => code.as_u64() == Some(2),
            Some(Value::String(code)) => {
                matches!(code.to_ascii_uppercase().as_str(), "2" | "ERROR" | "STATUS_CODE_ERROR" | "STATUSCODE.ERROR")
            }
            _ => false,
        };
        let is_marked_failed = match self.facts.get(SpanField::Failed) {
            Some(Value::Bool(failed)) => *failed,
            Some(Value::String(failed)) => failed != "false",
            _ => false,
        };
        has_error_status || is_marked_failed || self.facts.get(SpanField::ErrorType).is_some()
    }

    /// Returns true for a span that brooks itself exported from a step.
    pub(super) fn is_own(&self) -> bool {
        self.facts.is_own()
    }

    /// Returns the id of the step that the span becomes.
    pub(super) fn step_id(&self) -> &str {
        self.facts.text(SpanField::BrooksId).unwrap_or(&self.id)
    }

    /// Returns the name of the agent that runs in this span, from the span's entity or its name.
    pub(super) fn agent(&self) -> Option<&str> {
        if let Some(entity) = self.facts.name(SpanField::Entity) {
            return Some(entity);
        }

        let name = self.name.as_str();
        let bracketed = name.strip_prefix("agent_run [").and_then(|inner| inner.strip_suffix(']'));
        match name.strip_prefix("invoke_agent ").or(bracketed).unwrap_or(name) {
            "invoke_agent" | "agent_run" => None,
            agent => as_name(agent),
        }
    }

    /// Returns true if an attribute names the agent.
    pub(super) fn names_agent(&self) -> bool {
        self.facts.name(SpanField::Agent).is_some() || self.facts.name(SpanField::Entity).is_some()
    }

    /// Returns the tool of a tool call.
    pub(super) fn tool(&self) -> Option<&str> {
        if self.kind != SpanKind::Tool {
            return None;
        }

        let name = TOOL_PREFIXES.iter().find_map(|prefix| self.name.strip_prefix(prefix)).unwrap_or(&self.name);
        let attribute = self.facts.name(SpanField::Tool).or_else(|| self.facts.name(SpanField::Entity));
        attribute.or_else(|| as_name(name))
    }
}

/// Returns true for one word that starts with a letter and has a digit, such as `gpt-5`.
fn looks_like_model(name: &str) -> bool {
    !name.contains(' ')
        && name.starts_with(char::is_alphabetic)
        && name.contains(|letter: char| letter.is_ascii_digit())
}

/// Numbers of spans of a file, by what became of them.
#[derive(Debug, Default)]
pub(super) struct SpanCounts {
    /// All spans.
    pub(super) spans: usize,
    /// Spans that became steps.
    pub(super) steps: usize,
    /// Steps that are agents or workflows.
    pub(super) containers: usize,
    pub(super) removed: RemovedRows,
    /// Spans without an end.
    pub(super) unended: usize,
}

impl SpanCounts {
    /// Returns a note for the user, or `None` if every span is a step with a recorded end. For example:
    ///
    /// ```text
    /// run.json: 9 of 12 spans are steps (2 for agents); left out: 3 invalid
    /// ```
    pub(super) fn note(&self, file: &str) -> Option<String> {
        let mut parts = Vec::new();
        for group in self.removed.groups() {
            let reason = match group.reason {
                Removal::Wrapper => "wrapping another call or tool span",
                Removal::Duplicate => "repeating another span",
                Removal::StreamFrame => "for frames of a stream",
                Removal::Pair => "recording the same call or tool as another span",
                Removal::CacheHit => "for replies from the client's cache, which cost nothing",
                Removal::Damaged => "invalid",
                _ => "of other kinds, such as requests and wrappers",
            };
            parts.push(format!("{} {reason}", group.rows));
        }
        if parts.is_empty() && self.unended == 0 {
            return None;
        }

        let left_out = if parts.is_empty() { String::new() } else { format!("; left out: {}", parts.join(", ")) };
        let ends = match self.unended {
            0 => String::new(),
            number => format!("; {number} without a recorded end, which is estimated"),
        };
        let containers = match self.containers {
            0 => String::new(),
            number => format!(" ({number} for agents)"),
        };
        Some(format!("{file}: {} of {} spans are steps{containers}{left_out}{ends}", self.steps, self.spans))
    }
}

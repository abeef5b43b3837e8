//! Converts the samples of an Inspect log into steps, event by event.
//!
//! A *sample* is one problem of an evaluation. It becomes one task and one agent, and its model and tool events become
//! steps. Agent spans inside a sample become subagents.

use std::collections::{BTreeMap, BTreeSet};

use compact_str::CompactString;

use serde_json::Value;

use crate::engine::Time;
use crate::table::ImportContext;
use crate::table::json::{at, number, text, tokens};
use crate::table::timestamp;
use crate::team::AgentId;
use crate::trace::Builder;
use crate::trace::import::reported_usage::ReportedUsage;
use crate::trace::import::usage_details::UsageDetails;
use crate::trace::import::{naming, session};
use crate::trace::model::{Class, Operation, Quality, TaskNote, TaskNoteKind, TraceStep, Usage};
use crate::workload::TaskId;

/// Longest valid working time of an event, in seconds.
const MAX_WORKING_SECONDS: f64 = 1e10;
/// Maximum nesting of spans.
const MAX_DEPTH: usize = 100;

/// A trace under construction, with the samples read so far.
pub(super) struct EvalSamples {
    pub(super) builder: Builder,
    file: String,
    /// Step ids that are taken.
    ids: BTreeSet<CompactString>,
    /// Counter from which ids are made for events that have none.
    id_counter: usize,
    /// The ids of the calls whose events state a service tier.
    calls_with_tier: BTreeSet<CompactString>,
}

/// A span of a sample, such as an agent or a scorer.
struct SampleSpan<'a> {
    parent: Option<&'a str>,
    kind: &'a str,
    name: &'a str,
}

/// The times of a model or tool event.
struct EventTimes {
    start: Time,
    end: Time,
    /// True if the log lacks the end, which is then derived from the working time.
    is_end_estimated: bool,
    /// The duration without waits for a connection or a retry.
    working_time: Option<Time>,
}

/// What the enclosing spans say about an event.
#[derive(Clone, Copy, Default)]
struct SpanContext<'a> {
    /// The innermost agent span around the event, or `None` if the event belongs to the sample's own agent.
    agent: Option<&'a str>,
    is_scorer: bool,
}

/// A sample under construction.
struct SampleState<'a> {
    name: String,
    agent: AgentId,
    task: TaskId,
    spans: BTreeMap<&'a str, SampleSpan<'a>>,
    /// Span of the only outermost agent, which is the sample itself.
    main_span: Option<&'a str>,
    /// The step that started the agent of each span.
    spawning_steps: BTreeMap<&'a str, CompactString>,
    /// Agents of inner spans that have steps.
    agents: BTreeMap<&'a str, AgentId>,
}

impl EvalSamples {
    pub(super) fn new(name: &str, file: &str) -> EvalSamples {
        let builder = Builder::new(name, "inspect", "inspect_ai");
        EvalSamples {
            builder,
            file: file.to_owned(),
            ids: BTreeSet::new(),
            id_counter: 0,
            calls_with_tier: BTreeSet::new(),
        }
    }

    /// Gives the tier in the header to the other calls of the evaluated model. Inspect logs only some raw requests.
    pub(super) fn apply_default_tier(&mut self, header: &Value) {
        let Some((model, tier)) = text(header, "eval.model").zip(text(header, "eval.model_args.service_tier")) else {
            return;
        };
        let name = self.builder.name(&naming::name(model));
        for step in self.builder.steps().iter_mut() {
            if step.model == Some(name) && !self.calls_with_tier.contains(&step.id) {
                step.set_service_tier(tier, model);
            }
        }
    }

    /// Adds the sample `value`. `entry` locates the sample in the log, for error messages.
    pub(super) fn add(&mut self, entry: &str, value: &Value, context: &mut ImportContext) {
        let Some(events) = at(value, "events").and_then(Value::as_array) else {
            context.bad(
                &self.file,
                0,
                entry,
                "the sample has no events",
                "an Inspect log that was written with its events",
            );
            return;
        };
        let id = sample_id(value);
        let name = format!("sample {id}");
        let first_step = self.builder.steps().len();
        let mut sample = SampleState {
            agent: self.builder.agent(&name),
            name,
            task: self.builder.task(&id),
            spans: spans(events),
            main_span: None,
            spawning_steps: BTreeMap::new(),
            agents: BTreeMap::new(),
        };
        sample.main_span = sample.main_agent();

        self.add_events(events, entry, &mut sample, None, context);
        let has_failed = at(value, "error").is_some();
        self.assign_task(first_step, sample.task, has_failed);
    }

    /// Claims the task in the first step of the sample and completes it in the last one.
    fn assign_task(&mut self, first_step: usize, task: TaskId, has_failed: bool) {
        let steps = self.builder.steps().get_mut(first_step..).unwrap_or_default();
        for step in &mut *steps {
            step.task = Some(task);
        }

        if let Some(step) = steps.iter_mut().min_by_key(|step| step.start) {
            step.events.push(TaskNote::new(TaskNoteKind::Claim, Some(task)));
        }
        let outcome = if has_failed { TaskNoteKind::Fail } else { TaskNoteKind::Complete };
        if let Some(step) = steps.iter_mut().max_by_key(|step| step.end) {
            step.events.push(TaskNote::new(outcome, Some(task)));
        }
    }

    /// Adds the steps of a list of events. `path` locates the list in the log, and `parent` is the id of the step that
    /// contains the events.
    fn add_events<'a>(
        &mut self,
        events: &'a [Value],
        path: &str,
        sample: &mut SampleState<'a>,
        parent: Option<&str>,
        context: &mut ImportContext,
    ) {
        for (index, event) in events.iter().enumerate() {
            let path = format!("{path}.events[{index}]");
            let operation = match text(event, "event") {
                Some("model") => Operation::Chat,
                Some("tool") => Operation::ExecuteTool,
                _ => {
                    // Old versions nest the events of a span inside it.
                    if let Some(inner) = at(event, "events").and_then(Value::as_array) {
                        self.add_events(inner, &path, sample, parent, context);
                    }
                    continue;
                }
            };

            if at(event, "pending") == Some(&Value::Bool(true)) {
                context.remark("unfinished-calls", format!("{}: calls without an end are left out", self.file));
                continue;
            }
            if text(event, "cache") == Some("read") {
                context.remark("cached-replies", format!("{}: answers from a cache are left out", self.file));
                continue;
            }

            let id = self.add_step(event, &path, operation, sample, parent, context);
            if let (Some(id), Some(inner)) = (id, at(event, "events").and_then(Value::as_array)) {
                self.add_events(inner, &path, sample, Some(&id), context);
            }
        }
    }

    /// Adds the step of an event and returns its id.
    fn add_step<'a>(
        &mut self,
        event: &'a Value,
        path: &str,
        operation: Operation,
        sample: &mut SampleState<'a>,
        parent: Option<&str>,
        context: &mut ImportContext,
    ) -> Option<CompactString> {
        let EventTimes { start, end, is_end_estimated, working_time } = self.read_times(event, path, context)?;
        let span_context = sample.span_context(text(event, "span_id"));
        let agent = self.agent(sample, span_context.agent);
        let id = self.step_id(event);
        let mut step = TraceStep { id: id.clone(), operation, agent, start, end, ..TraceStep::default() };

        if is_end_estimated {
            self.builder.mark_estimated(&mut step, "end_us");
            self.builder.quality("end_us", Quality::Estimated);
        }
        if let Some(working_time) = working_time {
            step.more_mut().extra.set("x.working_us", working_time.as_us());
        }

        // A step that is not nested in another one belongs to the step that started its agent.
        let spawning_step = span_context.agent.and_then(|span| sample.spawning_steps.get(span));
        if let Some(parent) = parent.or(spawning_step.map(CompactString::as_str)) {
            step.more_mut().parent = Some(parent.into());
        }

        if operation == Operation::Chat {
            if let Some(working_time) = working_time {
                record_wait(&mut step, working_time);
            }
            self.fill_in_call(event, &mut step);
            if span_context.is_scorer && step.class.is_none() {
                step.class = Some(Class::Verify);
            }
        } else {
            self.fill_in_tool(event, &mut step);
            if let Some(span) = text(event, "agent_span_id") {
                sample.spawning_steps.insert(span, id.clone());
            }
        }

        self.builder.push(step);
        Some(id)
    }

    /// Returns the times of an event, or reports why they are unusable.
    fn read_times(&self, event: &Value, path: &str, context: &mut ImportContext) -> Option<EventTimes> {
        let Some(start) = self.instant(event, "timestamp", context) else {
            context.bad(&self.file, 0, path, "the event has no timestamp", "a timestamp as in 2026-02-25T10:00:00Z");
            return None;
        };

        let working_seconds = number(event, "working_time").or_else(|| number(event, "output.time"));
        let working_time =
            working_seconds.filter(|seconds| (0.0..=MAX_WORKING_SECONDS).contains(seconds)).map(Time::from_secs);
        let recorded_end = self.instant(event, "completed", context);
        let end = recorded_end.unwrap_or(start + working_time.unwrap_or(Time::ZERO));
        if end < start {
            context.bad(&self.file, 0, path, "the end is before the start", "an end at or after the start");
            return None;
        }
        if end > timestamp::LATEST {
            context.bad(&self.file, 0, path, "the end is out of range", "an end before the year 2255");
            return None;
        }
        Some(EventTimes { start, end, is_end_estimated: recorded_end.is_none(), working_time })
    }

    fn fill_in_call(&mut self, event: &Value, step: &mut TraceStep) {
        let model = text(event, "model").or_else(|| text(event, "output.model")).map(naming::name);
        let mut details = UsageDetails::default();
        details.read("response", &event["call"]["response"]);
        let requested_tier = text(event, "call.request.service_tier").or(text(event, "config.extra_body.service_tier"));
        let tier = details.tier().or(requested_tier);
        details.store_in(step, tier, model.as_deref().unwrap_or_default());
        step.set_reasoning_tokens(tokens(event, "output.usage.reasoning_tokens").unwrap_or(0));
        if tier.is_some() {
            self.calls_with_tier.insert(step.id.clone());
        }

        step.model = model.map(|model| self.builder.name(&model));
        step.usage = at(event, "output.usage").and_then(usage).unwrap_or_default();

        let choice = at(event, "output.choices").and_then(|choices| choices.get(0));
        if let Some(reason) = choice.and_then(|choice| text(choice, "stop_reason")) {
            let reason = self.builder.name(&naming::error_type(reason));
            step.more_mut().finish_reasons.push(reason);
        }
        if at(event, "error").is_some() || at(event, "output.error").is_some() {
            step.more_mut().error = Some(self.builder.name("error"));
        }

        let usage = step.usage;
        let is_failed_attempt = session::lose_unanswered(&mut self.builder, step);
        // Only a call that was answered is expected to have token counts.
        let is_answered = !is_failed_attempt;
        if is_answered && usage.input.is_none() {
            self.builder.quality("gen_ai.usage.input_tokens", Quality::Absent);
        }
        if is_answered && usage.output.is_none() {
            self.builder.quality("gen_ai.usage.output_tokens", Quality::Absent);
        }

        if let Some(retries) = number(event, "retries").filter(|retries| *retries > 0.0) {
            step.more_mut().extra.set("x.retries", retries);
        }
    }

    fn fill_in_tool(&mut self, event: &Value, step: &mut TraceStep) {
        let tool = naming::name(text(event, "function").unwrap_or("unknown"));
        step.more_mut().tool = Some(self.builder.name(&tool));
        if let Some(error) = at(event, "error") {
            let kind = naming::error_type(text(error, "type").unwrap_or("error"));
            step.more_mut().error = Some(self.builder.name(&kind));
        } else if at(event, "failed") == Some(&Value::Bool(true)) {
            step.more_mut().error = Some(self.builder.name("failed"));
        }
    }

    fn instant(&self, event: &Value, key: &str, context: &mut ImportContext) -> Option<Time> {
        let instant = timestamp::parse(text(event, key)?)?;
        if !instant.has_zone {
            context.remark("time-zone-assumed", format!("{}: times without a zone are taken as UTC", self.file));
        }
        Some(instant.at)
    }

    /// Returns the id of an event, or a new one if it has none or a duplicate.
    fn step_id(&mut self, event: &Value) -> CompactString {
        self.id_counter += 1;
        let uuid = text(event, "uuid").map(naming::id).filter(|id| !id.is_empty());
        let mut id: CompactString = uuid.unwrap_or_else(|| format!("step-{}", self.id_counter)).into();
        while !self.ids.insert(id.clone()) {
            self.id_counter += 1;
            id = format!("step-{}", self.id_counter).into();
        }
        id
    }

    /// Returns the agent of a span, which is added on first use. Without a known span, returns the sample's agent.
    fn agent<'a>(&mut self, sample: &mut SampleState<'a>, span: Option<&'a str>) -> AgentId {
        let Some(id) = span else { return sample.agent };
        let Some(span) = sample.spans.get(id) else { return sample.agent };
        if let Some(agent) = sample.agents.get(id) {
            return *agent;
        }

        let name = format!("{}/{}", sample.name, naming::name(span.name));
        let agent = self.builder.agent(&name);
        if let Some(header) = self.builder.header().agents.get_mut(agent.index()) {
            header.role = Some("subagent".to_owned());
            header.spawned_by = sample.spawning_steps.get(id).map(ToString::to_string);
        }
        sample.agents.insert(id, agent);
        agent
    }
}

impl<'a> SampleState<'a> {
    /// Returns the outermost agent span, which represents the sample itself, or `None` if there is not exactly one.
    fn main_agent(&self) -> Option<&'a str> {
        let agents = self.spans.iter().filter(|(_, span)| span.kind == "agent");
        let mut outer = agents.filter(|(_, span)| self.enclosing_agent(span.parent).is_none()).map(|(id, _)| id);
        let first = outer.next().copied();
        if outer.next().is_none() { first } else { None }
    }

    /// Returns the innermost agent span that encloses `from`, which may be `from` itself.
    fn enclosing_agent(&self, from: Option<&'a str>) -> Option<&'a str> {
        self.span_and_ancestors(from).find(|(_, span)| span.kind == "agent").map(|(id, _)| id)
    }

    /// Returns a span and then its ancestors, each with its id.
    fn span_and_ancestors(&self, from: Option<&'a str>) -> impl Iterator<Item = (&'a str, &SampleSpan<'a>)> {
        let with_id = |id: &'a str| self.spans.get(id).map(|span| (id, span));
        std::iter::successors(from.and_then(with_id), move |(_, span)| span.parent.and_then(with_id)).take(MAX_DEPTH)
    }

    /// Returns the agent that an event in `span` belongs to, and whether a scorer encloses the event.
    fn span_context(&self, span: Option<&'a str>) -> SpanContext<'a> {
        SpanContext {
            agent: self.enclosing_agent(span).filter(|id| Some(*id) != self.main_span),
            is_scorer: self.span_and_ancestors(span).any(|(_, span)| matches!(span.kind, "scorer" | "scorers")),
        }
    }
}

/// Records the time of a model call beyond its working time as waiting. This does not apply to a tool, in which another
/// agent may be working.
fn record_wait(call: &mut TraceStep, working_time: Time) {
    let waited = call.end - call.start - working_time;
    if waited > Time::ZERO {
        call.more_mut().extra.set("x.wait_us", waited.as_us());
    }
}

/// Returns the id of a sample, followed by the epoch if that is not the first.
fn sample_id(sample: &Value) -> String {
    let id = match at(sample, "id") {
        Some(Value::String(id)) => naming::id(id),
        Some(id) => naming::id(&id.to_string()),
        None => "unknown".to_owned(),
    };
    match number(sample, "epoch") {
        Some(epoch) if epoch > 1.0 => format!("{id} epoch {epoch}"),
        _ => id,
    }
}

/// Returns the spans of a sample by id.
fn spans(events: &[Value]) -> BTreeMap<&str, SampleSpan<'_>> {
    let begins = events.iter().filter(|event| text(event, "event") == Some("span_begin"));
    begins.filter_map(begun_span).collect()
}

/// Returns the id and the span that a `span_begin` event starts.
fn begun_span(event: &Value) -> Option<(&str, SampleSpan<'_>)> {
    let span = SampleSpan {
        parent: text(event, "parent_id"),
        kind: text(event, "type").unwrap_or(""),
        name: text(event, "name").unwrap_or("agent"),
    };
    Some((text(event, "id")?, span))
}

/// Returns the tokens of a call, with cached tokens included in the input. Some providers count them separately, which
/// the total reveals.
pub(super) fn usage(usage: &Value) -> Option<Usage> {
    let input = tokens(usage, "input_tokens")?;
    let output = tokens(usage, "output_tokens");
    let cache_read = tokens(usage, "input_tokens_cache_read");
    let cache_write = tokens(usage, "input_tokens_cache_write");
    let reasoning = tokens(usage, "reasoning_tokens");
    let total = tokens(usage, "total_tokens");
    let usage = Usage { input: Some(input), output, cache_read, cache_write };
    Some(ReportedUsage { usage, reasoning, total, ..ReportedUsage::default() }.normalize())
}

//! A trace as OTLP JSON lines: an `invoke_agent` span for each agent, with `chat` and `execute_tool` spans in it,
//! tokens under their `GenAI` names, and the incidents of a simulated run as events of the agents' spans. Jaeger and
//! Phoenix open it; [`import`](crate::trace::import) restores the same steps.
//!
//! OTLP nests spans, so the writer adds synthetic spans for the agents and the root where the trace has no such step.
//! Spans have no place for tasks, arrivals, waits or files, so a step's span also holds its line of the native format.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use crate::engine::{Digest, Time};
use crate::record::Incident;
use crate::table::timestamp;
use crate::team::AgentId;
use crate::trace::model::{Name, Operation, Trace, TraceStep};
use crate::trace::native;
use crate::trace::run_classes::CLASSES_US;
use crate::trace::stated::stated_cost;

/// Key of the span kind in `OpenInference`.
const OPENINFERENCE_KIND: &str = "openinference.span.kind";
/// Key of the attribute that marks a span as synthetic.
const SYNTHETIC_FLAG: &str = "brooks.made";
// Values of `SpanKind` and `StatusCode` in OTLP.
const KIND_INTERNAL: u32 = 1;
const KIND_CLIENT: u32 = 3;
const STATUS_ERROR: u32 = 2;

/// Formats a trace as one `ExportTraceServiceRequest` per line: agents first, then steps. Equal traces give equal
/// bytes; ids are hashes of the names of trace and steps.
pub fn write(trace: &Trace) -> String {
    let writer = OtlpWriter::new(trace);
    let mut text = String::with_capacity(512 + trace.steps.len() * 768);

    // The first step also carries the header.
    let mut lines = native::lines(trace);
    let mut header = lines.next().map(|header| header + "\n");
    let steps = trace.steps.iter().zip(lines).enumerate();
    let step_spans =
        steps.map(|(index, (step, line))| writer.step_span(step, index, &(header.take().unwrap_or_default() + &line)));

    for span in writer.synthetic_spans().into_iter().chain(step_spans) {
        text.push_str(&writer.request(&span).to_string());
        text.push('\n');
    }
    text
}

/// Writer of the spans of a trace.
struct OtlpWriter<'a> {
    trace: &'a Trace,
    trace_id: String,
    /// Span id of every step.
    steps: BTreeMap<&'a str, String>,
    /// Span of every agent: an `invoke_agent` step, or a synthetic one.
    agents: Vec<AgentSpan>,
    /// Id of the synthetic root span; `None` if every agent has an `invoke_agent` step.
    root: Option<String>,
    /// Time zero, in microseconds since 1970.
    origin_us: u64,
    /// Incidents of a simulated run, in order of time.
    incidents: Vec<Incident>,
}

/// Span of an agent.
struct AgentSpan {
    id: String,
    is_synthetic: bool,
}

impl<'a> OtlpWriter<'a> {
    fn new(trace: &'a Trace) -> OtlpWriter<'a> {
        let name = &trace.header.trace;
        let mut used_ids = BTreeSet::new();
        // An id is never 0, and a collision takes the next free number.
        let mut new_id = |kind: &str, name_in_trace: &str| {
            let mut id = Digest::of_texts(&[kind, name, name_in_trace]).value().max(1);
            while !used_ids.insert(id) {
                id = id.wrapping_add(1).max(1);
            }
            format!("{id:016x}")
        };
        let steps: BTreeMap<&str, String> =
            trace.steps.iter().map(|step| (&*step.id, new_id("step", &step.id))).collect();

        let mut invocations: BTreeMap<AgentId, &str> = BTreeMap::new();
        for step in trace.steps.iter().filter(|step| step.operation == Operation::InvokeAgent) {
            invocations.entry(step.agent).or_insert(&step.id);
        }
        let mut agents = Vec::new();
        for (agent_id, agent) in AgentId::all(trace.header.agents.len()).zip(&trace.header.agents) {
            let recorded_span = invocations.get(&agent_id).and_then(|step_id| steps.get(step_id));
            agents.push(match recorded_span {
                Some(id) => AgentSpan { id: id.clone(), is_synthetic: false },
                None => AgentSpan { id: new_id("agent", &agent.name), is_synthetic: true },
            });
        }
        let has_root = agents.iter().any(|agent| agent.is_synthetic);
        let root = has_root.then(|| new_id("trace", ""));

        // A trace id has 128 bits, so it is made of two different hashes.
        let trace_id = format!(
            "{:016x}{:016x}",
            Digest::of_texts(&["trace", name]).value().max(1),
            Digest::of_texts(&["trace again", name]).value()
        );
        let origin_us = timestamp::parse(&trace.header.origin).map_or(0, |instant| instant.at.as_us());
        OtlpWriter { trace, trace_id, steps, agents, root, origin_us, incidents: trace.incidents() }
    }

    /// Returns the synthetic spans: the root, and agents without an `invoke_agent` step.
    fn synthetic_spans(&self) -> Vec<Value> {
        let mut spans = Vec::new();
        if let Some(root) = &self.root {
            spans.push(self.root_span(root));
        }
        for (index, period) in self.agent_periods().into_iter().enumerate() {
            if let Some(period) = period
                && self.agents[index].is_synthetic
            {
                spans.push(self.agent_span(index, period));
            }
        }
        spans
    }

    /// Returns the synthetic span that covers the whole trace.
    fn root_span(&self, id: &str) -> Value {
        let name = &self.trace.header.trace;
        let mut attributes = Attributes::default();
        attributes.text("gen_ai.operation.name", "invoke_workflow");
        attributes.text(OPENINFERENCE_KIND, "CHAIN");
        attributes.text("gen_ai.workflow.name", name);
        attributes.flag(SYNTHETIC_FLAG);

        let end = self.trace.steps.iter().map(|step| step.end + step.commit_delay()).max().unwrap_or_default();
        let span_name = format!("invoke_workflow {name}");
        let mut span = self.span(id, None, &span_name, KIND_INTERNAL, (Time::ZERO, end), &attributes);
        // An id beyond the last agent stands for the harness that runs the team, which has no span of its own.
        self.add_incidents(&mut span, |agent| agent.index() >= self.agents.len());
        span
    }

    /// Returns the first start and the last end of each agent's steps, or `None` for an agent without steps.
    fn agent_periods(&self) -> Vec<Option<(Time, Time)>> {
        let mut periods: Vec<Option<(Time, Time)>> = vec![None; self.agents.len()];
        for step in &self.trace.steps {
            if let Some(period) = periods.get_mut(step.agent.index()) {
                let (start, end) = period.unwrap_or((step.start, step.end));
                *period = Some((start.min(step.start), end.max(step.end)));
            }
        }
        periods
    }

    /// Returns the synthetic span of the agent with this index.
    fn agent_span(&self, index: usize, period: (Time, Time)) -> Value {
        let header = &self.trace.header.agents[index];
        let mut attributes = Attributes::default();
        attributes.text("gen_ai.operation.name", "invoke_agent");
        attributes.text(OPENINFERENCE_KIND, "AGENT");
        attributes.text("gen_ai.agent.name", &header.name);
        attributes.flag(SYNTHETIC_FLAG);

        let spawning_span = header.spawned_by.as_deref().and_then(|id| self.steps.get(id));
        let parent = spawning_span.or(self.root.as_ref());
        let span_name = format!("invoke_agent {}", header.name);
        let mut span = self.span(&self.agents[index].id, parent, &span_name, KIND_INTERNAL, period, &attributes);
        self.add_incidents(&mut span, |agent| agent.index() == index);
        span
    }

    /// Adds the incidents of some members of the team to a span, as its events.
    fn add_incidents(&self, span: &mut Value, includes: impl Fn(AgentId) -> bool) {
        let incidents = self.incidents.iter().filter(|incident| includes(incident.agent));
        let events: Vec<Value> = incidents.map(|incident| self.event(incident)).collect();
        if !events.is_empty() {
            span["events"] = events.into();
        }
    }

    fn event(&self, incident: &Incident) -> Value {
        let mut attributes = Attributes::default();
        let task = incident.task.and_then(|task| self.trace.header.tasks.get(task.index()));
        attributes.optional_text("brooks.task", task.map(|task| task.id.as_str()));
        if let Some(other) = incident.other {
            let agent = self.trace.header.agents.get(other.index());
            attributes.text("brooks.other", agent.map_or("harness", |agent| &agent.name));
        }
        attributes.optional_number("brooks.number", Some(incident.number).filter(|number| *number > 0));

        json!({
            "timeUnixNano": self.nanos(incident.at), "name": incident.kind.row().name, "attributes": attributes.0,
        })
    }

    /// Returns a time since 1970 in nanoseconds, as text: the JSON form of 64-bit numbers in protobuf.
    fn nanos(&self, time: Time) -> String {
        ((u128::from(time.as_us()) + u128::from(self.origin_us)) * 1000).to_string()
    }

    /// Returns the span of the step with this index. `record` is the step in the native format.
    fn step_span(&self, step: &TraceStep, index: usize, record: &str) -> Value {
        let mut attributes = self.standard_attributes(step);
        self.add_brooks_attributes(step, &mut attributes);
        attributes.optional_number("brooks.index", u32::try_from(index).ok());
        attributes.text("brooks.record", record);

        let id = self.steps.get(&*step.id).map_or("", String::as_str);
        let name = self.span_name(step);
        let kind = if step.is_call() { KIND_CLIENT } else { KIND_INTERNAL };
        let mut span = self.span(id, self.parent_span(step), &name, kind, (step.start, step.end), &attributes);

        // The steps that this step depends on become links.
        let predecessors = step.after.iter().filter_map(|id| self.steps.get(&**id));
        let links: Vec<Value> = predecessors.map(|id| json!({"traceId": self.trace_id, "spanId": id})).collect();
        if !links.is_empty() {
            span["links"] = links.into();
        }
        if step.more().error.is_some() {
            span["status"] = json!({"code": STATUS_ERROR});
        }
        span
    }

    fn agent_name(&self, step: &TraceStep) -> &str {
        self.trace.header.agents.get(step.agent.index()).map_or("", |agent| &agent.name)
    }

    /// Returns the operation of a step, followed by its model, tool or agent if known, as in `execute_tool grep`.
    fn span_name(&self, step: &TraceStep) -> String {
        let operation = step.operation.name(&self.trace.names);
        let subject = match step.operation {
            Operation::Chat | Operation::Plan => step.model.map(|model| self.trace.name(model)),
            Operation::ExecuteTool => step.more().tool.map(|tool| self.trace.name(tool)),
            Operation::InvokeAgent => Some(self.agent_name(step)),
            _ => None,
        };
        match subject {
            Some(subject) => format!("{operation} {subject}"),
            None => operation.to_owned(),
        }
    }

    /// Returns the id of the span that contains a step: the span of its parent step, or else a synthetic span.
    fn parent_span(&self, step: &TraceStep) -> Option<&String> {
        if let Some(id) = step.more().parent.as_deref().and_then(|parent| self.steps.get(parent)) {
            return Some(id);
        }
        match self.agents.get(step.agent.index()) {
            Some(agent) if agent.is_synthetic => Some(&agent.id),
            _ => self.root.as_ref(),
        }
    }

    /// Returns the attributes of a step that other programs understand.
    fn standard_attributes(&self, step: &TraceStep) -> Attributes {
        let more = step.more();
        let text = |name: Name| self.trace.name(name);

        let mut attributes = Attributes::default();
        attributes.text("gen_ai.operation.name", step.operation.name(&self.trace.names));
        attributes.text(OPENINFERENCE_KIND, kind_for_phoenix(step.operation));
        attributes.text("gen_ai.agent.name", self.agent_name(step));
        attributes.optional_text("gen_ai.tool.name", more.tool.map(text));
        attributes.optional_text("gen_ai.request.model", step.model.map(text));
        attributes.optional_number("gen_ai.usage.input_tokens", step.usage.input);
        attributes.optional_number("gen_ai.usage.output_tokens", step.usage.output);
        attributes.optional_number("gen_ai.usage.cache_read.input_tokens", step.usage.cache_read);
        attributes.optional_number("gen_ai.usage.cache_creation.input_tokens", step.usage.cache_write);
        if let Some(cost) = stated_cost(&more.extra) {
            attributes.put("gen_ai.usage.cost", &json!({"doubleValue": cost}));
        }
        if let Some(wait) = more.first_chunk {
            attributes.put("gen_ai.response.time_to_first_chunk", &json!({"doubleValue": wait.as_secs()}));
        }
        attributes.texts("gen_ai.response.finish_reasons", more.finish_reasons.iter().map(|&name| text(name)));
        attributes.optional_text("error.type", more.error.map(text));
        attributes
    }

    /// Adds the attributes from which brooks restores the step on import.
    fn add_brooks_attributes(&self, step: &TraceStep, attributes: &mut Attributes) {
        let trace = self.trace;
        let more = step.more();

        attributes.text("brooks.id", &step.id);
        if matches!(step.operation, Operation::Other(_)) {
            attributes.text("brooks.operation", step.operation.name(&trace.names));
        }
        // The span of a step without a parent may still get a synthetic parent, for the sake of other programs.
        if more.parent.is_none() {
            attributes.flag("brooks.root");
        }
        if step.round > 0 {
            attributes.optional_number("brooks.round", Some(step.round));
        }
        let commit_delay = step.commit_delay();
        if commit_delay > Time::ZERO {
            attributes.put("brooks.commit_delay_us", &json!({"intValue": commit_delay.as_us().to_string()}));
        }

        let task = step.task.and_then(|task| trace.header.tasks.get(task.index()));
        attributes.optional_text("brooks.task", task.map(|task| task.id.as_str()));
        attributes.optional_text("brooks.class", step.class.map(crate::trace::Class::name));
        if let Some(Value::Object(class_times)) = more.extra.get(CLASSES_US) {
            for (class, micros) in class_times {
                if let Some(micros) = micros.as_u64() {
                    attributes.put(&format!("brooks.classes_us.{class}"), &json!({"intValue": micros.to_string()}));
                }
            }
        }
        attributes.texts("brooks.est", more.est.iter().map(|&name| trace.name(name)));
    }

    fn span(
        &self,
        id: &str,
        parent: Option<&String>,
        name: &str,
        kind: u32,
        (start, end): (Time, Time),
        attributes: &Attributes,
    ) -> Value {
        json!({
            "traceId": self.trace_id, "spanId": id, "parentSpanId": parent.map_or("", String::as_str), "name": name,
            "kind": kind, "startTimeUnixNano": self.nanos(start), "endTimeUnixNano": self.nanos(end),
            "attributes": attributes.0, "status": {},
        })
    }

    /// Wraps a span in an `ExportTraceServiceRequest`, which is one line of the file.
    fn request(&self, span: &Value) -> Value {
        let header = &self.trace.header;
        let mut resource = Attributes::default();
        resource.text("service.name", "brooks");
        resource.text("brooks.trace", &header.trace);
        resource.text("brooks.origin", &header.origin);
        let scope = json!({"name": "brooks", "version": env!("CARGO_PKG_VERSION")});
        json!({"resourceSpans": [{
            "resource": {"attributes": resource.0},
            "scopeSpans": [{"scope": scope, "spans": [span]}],
        }]})
    }
}

/// Returns the span kind of `OpenInference`, which all versions of Phoenix read.
fn kind_for_phoenix(operation: Operation) -> &'static str {
    match operation {
        Operation::Chat | Operation::Plan => "LLM",
        Operation::ExecuteTool => "TOOL",
        Operation::InvokeAgent => "AGENT",
        _ => "CHAIN",
    }
}

/// Attributes in OTLP: keys with typed values.
#[derive(Default)]
struct Attributes(Vec<Value>);

impl Attributes {
    fn put(&mut self, key: &str, value: &Value) {
        self.0.push(json!({"key": key, "value": value}));
    }

    fn text(&mut self, key: &str, text: &str) {
        self.put(key, &json!({"stringValue": text}));
    }

    fn optional_text(&mut self, key: &str, text: Option<&str>) {
        if let Some(text) = text {
            self.text(key, text);
        }
    }

    fn texts<'t>(&mut self, key: &str, texts: impl Iterator<Item = &'t str>) {
        let values: Vec<Value> = texts.map(|text| json!({"stringValue": text})).collect();
        if !values.is_empty() {
            self.put(key, &json!({"arrayValue": {"values": values}}));
        }
    }

    /// Adds a whole number as text, the JSON form of 64-bit numbers in protobuf.
    fn optional_number(&mut self, key: &str, number: Option<u32>) {
        if let Some(number) = number {
            self.put(key, &json!({"intValue": number.to_string()}));
        }
    }

    fn flag(&mut self, key: &str) {
        self.put(key, &json!({"boolValue": true}));
    }
}

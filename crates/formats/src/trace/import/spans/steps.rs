//! Converts the classified spans of a run into a [`Trace`], after related traces have been joined.
//!
//! An *export* is a recording that brooks itself wrote (`Span::is_own`), and is taken as it is. In a *foreign*
//! recording, much is inferred.

use std::collections::{BTreeMap, BTreeSet};

use compact_str::CompactString;

use super::attribution::{Attribution, attribute};
use super::classify::SpanSource;
use super::containers::{assign_agents_to_workflows, classify_containers, close_open_ends, is_unended, span_ends};
use super::dialects::SpanField;
use super::facts::as_name;
use super::group::SpanGroup;
use super::kind::SpanKind;
use super::moment::{self, Moment, NumberUnit};
use super::span::{Span, SpanCounts};
use super::tree::Tree;
use super::{agents, dependencies, doubts, exported, nesting, tools, usage};
use crate::engine::Time;
use crate::problem::plural;
use crate::table::{ImportContext, timestamp};
use crate::trace::Builder;
use crate::trace::import::session;
use crate::trace::ledger::Removal;
use crate::trace::model::{Class, Operation, Outcome, Quality, Trace, TraceStep, Usage};
use crate::trace::stated::THINKING_NOTE;

/// Returns the trace of a run, or `None` if no span is a step.
pub(super) fn build_trace(
    source: &SpanSource<'_>,
    mut group: SpanGroup,
    counts: &mut SpanCounts,
    context: &mut ImportContext,
) -> Option<Trace> {
    doubts::check(&mut group);
    let SpanGroup { mut spans, tree, remarks } = group;
    tools::from_empty_nodes(&mut spans, &tree);
    agents::nodes_as_agents(&mut spans, &tree);
    classify_containers(&mut spans, &tree);

    let mut ends = span_ends(&spans, &tree);
    let times: Vec<Time> = ends.iter().map(|end| end.at).collect();
    let mut attribution = attribute(&spans, &tree, &times);
    assign_agents_to_workflows(&spans, &tree, &mut attribution);
    close_open_ends(&spans, &tree, &attribution, &mut ends);

    counts.unended += spans.iter().filter(|span| span.kind != SpanKind::Other && is_unended(span)).count();
    let converter = Converter { source, spans: &spans, tree: &tree, ends: &ends, attribution: &attribution };
    let mut trace = converter.trace(context);
    // If all spans are calls or tools without a name and a parent, the file is really an application's table of calls.
    let is_table_of_calls =
        spans.iter().all(|span| span.name.is_empty() && span.parent.is_empty() && span.kind.is_work());
    if is_table_of_calls {
        trace.header.set_application();
    }

    count_spans(source, &spans, &trace, counts);
    counts.containers += trace.steps.iter().filter(|step| step.operation.is_container()).count();
    for warning in &remarks.warnings {
        trace.header.add_warning(warning);
    }
    let file = spans.first().map_or("", |span| source.file(span));
    for (code, note) in remarks.notes {
        context.remark(code, format!("{file}: {note}"));
    }
    (!trace.steps.is_empty()).then(|| exported::restore(&spans, trace))
}

/// Counts the spans of a run as steps or as removed rows.
fn count_spans(source: &SpanSource<'_>, spans: &[Span], trace: &Trace, counts: &mut SpanCounts) {
    let mut step_spans = 0;
    for span in spans {
        if span.kind == SpanKind::Other {
            counts.removed.add(span.removal.unwrap_or(Removal::NotACall), 1, source.file(span), span.line);
        } else {
            step_spans += 1;
        }
    }

    // A side call has no span of its own. A span gets no step if its id is taken.
    let steps = trace.steps.iter().filter(|step| !step.is_side_call()).count();
    counts.steps += steps;
    if let Some(first) = spans.first() {
        counts.removed.add(Removal::Damaged, step_spans - steps, source.file(first), first.line);
    }
}

/// Spans of one trace with all inferred facts.
struct Converter<'a> {
    source: &'a SpanSource<'a>,
    spans: &'a [Span],
    tree: &'a Tree,
    ends: &'a [Moment],
    attribution: &'a Attribution,
}

impl Converter<'_> {
    /// Returns the sorted steps with their header.
    fn trace(&self, context: &mut ImportContext) -> Trace {
        // The span with the header, if brooks itself exported the trace.
        let export = self.spans.iter().find(|span| span.facts.get(SpanField::BrooksTrace).is_some());
        let is_export = export.is_some();
        let exported_name = export.and_then(|span| span.facts.text(SpanField::BrooksTrace));
        let trace_id = self.spans.first().map_or("", |span| span.trace.as_str());
        let name = exported_name.or_else(|| as_name(trace_id)).unwrap_or("trace");
        let mut builder = Builder::new(name, self.source.format, self.producer());

        let links = self.add_steps(&mut builder, context);
        let after_quality = fill_dependencies(builder.steps(), &links, is_export);

        if !is_export {
            self.complete_foreign(&mut builder, context);
        }
        set_quality(&mut builder, self.spans, self.ends, self.attribution, is_export);
        builder.quality("after", after_quality);

        // An export states when the trace began: either an instant, or the word `start` for relative times.
        let origin = export.and_then(|span| span.facts.text(SpanField::BrooksOrigin));
        if let Some(origin) = origin {
            builder.began(timestamp::parse(origin).map_or(Time::ZERO, |instant| instant.at));
        }
        let has_absolute_times = origin != Some("start");
        builder.finish(has_absolute_times)
    }

    fn producer(&self) -> &str {
        if self.source.prefers_service_name
            && let Some(service) = self.spans.iter().find_map(|span| span.facts.name(SpanField::Service))
        {
            return service;
        }
        self.source.producer
    }

    /// Infers the remaining facts of a trace that brooks did not write.
    fn complete_foreign(&self, builder: &mut Builder, context: &mut ImportContext) {
        // Calls that failed without a reply become waits. Dependencies are inferred earlier, while they are still
        // calls. The steps are moved out for the loop, because `lose_unanswered` borrows the builder too.
        let mut steps = std::mem::take(builder.steps());
        for step in &mut steps {
            session::lose_unanswered(builder, step);
        }
        *builder.steps() = steps;

        let spans = self.spans;
        self.add_agent_tokens(builder, context);
        builder.header().set_spans(&nesting::spans_to_store(spans, self.tree, self.ends, self.attribution));
        builder.header().outcome = self.failure();
        if let Some(stated) = usage::stated_for_run(spans, self.tree) {
            stated.store(&mut builder.header().extra);
        }

        if let Some(hash) = self.earliest_input_hash() {
            builder.header().set_input_hash(hash);
        }
    }

    /// Returns the hash of the earliest recorded input, which identifies the request.
    fn earliest_input_hash(&self) -> Option<u64> {
        let spans = self.tree.order.iter().map(|&index| &self.spans[index]);
        let earliest = spans.filter(|span| span.texts.input_hash.is_some()).min_by_key(|span| span.start.at)?;
        earliest.texts.input_hash
    }

    /// Returns the outcome of a run that ended in an error. The error is looked for in three places, in this order:
    ///
    /// 1. the root span that ended last,
    /// 2. the last call that ended no later than that root, since other branches may outlast the root,
    /// 3. an agent that ended after the last call or tool had started.
    fn failure(&self) -> Option<Outcome> {
        let roots = (0..self.spans.len()).filter(|&index| self.tree.parent[index].is_none());
        let root = roots.max_by_key(|&index| self.ends[index].at)?;

        let reason = error(&self.spans[root])
            .or_else(|| self.error_of_last_call(self.ends[root].at))
            .or_else(|| self.error_of_last_agent())?;
        Some(Outcome { success: Some(false), reason: Some(reason.to_owned()), ..Outcome::default() })
    }

    /// Finds the last call or tool that ended by `deadline`. Returns its error if it is a model call that failed.
    fn error_of_last_call(&self, deadline: Time) -> Option<&str> {
        let ended = self.spans.iter().zip(self.ends).filter(|(span, end)| span.kind.is_work() && end.at <= deadline);
        let (last, _) = ended.max_by_key(|(_, end)| end.at)?;
        if last.kind.is_call() { error(last) } else { None }
    }

    /// Returns the error of an agent that ended after the last call or tool had started.
    fn error_of_last_agent(&self) -> Option<&str> {
        let last_start = self.spans.iter().filter(|span| span.kind.is_work()).map(|span| span.start.at).max();
        let ends_after_last_start = |span: &Span| last_start.is_none_or(|start| span.until() > start);
        self.spans.iter().filter(|span| span.kind == SpanKind::Agent && ends_after_last_start(span)).find_map(error)
    }

    /// Accounts for the tokens that agent spans state. If no call has tokens, the agents' tokens become the totals of
    /// the trace.
    fn add_agent_tokens(&self, builder: &mut Builder, context: &mut ImportContext) {
        if builder.steps().iter().any(|step| has_tokens(&step.usage)) {
            return self.add_remainders(builder, context);
        }

        let mut tokens_by_span: BTreeMap<usize, TokenTotals> = BTreeMap::new();
        for (index, span) in self.spans.iter().enumerate().filter(|(_, span)| span.kind == SpanKind::Agent) {
            let usage = usage::tokens(&span.facts);
            if has_tokens(&usage) {
                let input = u64::from(usage.input.unwrap_or(0));
                let output = u64::from(usage.output.unwrap_or(0));
                tokens_by_span.insert(index, TokenTotals { input, output });
            }
        }
        if tokens_by_span.is_empty() {
            return;
        }

        let TokenTotals { input, output } = self.sum_agent_tokens(&tokens_by_span);
        for (field, tokens) in [("gen_ai.usage.input_tokens", input), ("gen_ai.usage.output_tokens", output)] {
            builder.header().totals.insert(field.to_owned(), tokens.into());
        }

        if !builder.steps().iter().any(TraceStep::is_call) {
            let warning = "an agent used tokens but its model calls have no spans";
            builder.header().add_warning(warning);
        }

        let agents = plural(tokens_by_span.len(), "agent");
        let file = self.spans.first().map_or("", |span| self.source.file(span));
        context.remark(
            "tokens-by-agent",
            format!("{file}: tokens are recorded for {agents} as a whole, not for single calls"),
        );
    }

    /// Sums the tokens of agent spans, which are given by span index. An agent whose tokens are just the sum of the
    /// agents inside it is not counted again.
    fn sum_agent_tokens(&self, tokens_by_span: &BTreeMap<usize, TokenTotals>) -> TokenTotals {
        let enclosing = self.tree.nearest(|index| tokens_by_span.contains_key(&index));
        let mut inner_sums: BTreeMap<usize, TokenTotals> = BTreeMap::new();
        for (&index, &tokens) in tokens_by_span {
            if let Some(outer) = enclosing[index] {
                inner_sums.entry(outer).or_default().add(tokens);
            }
        }

        let mut total = TokenTotals::default();
        for (index, tokens) in tokens_by_span {
            let repeats_inner_agents = inner_sums.get(index) == Some(tokens);
            if !repeats_inner_agents {
                total.add(*tokens);
            }
        }
        total
    }

    /// Adds one call for each agent span that states more tokens than the spans inside it. The call has no duration,
    /// unless the span has no children, as that of a remote agent. `usage::remainders` selects these agent spans.
    fn add_remainders(&self, builder: &mut Builder, context: &mut ImportContext) {
        let parents: BTreeSet<usize> = self.tree.parent.iter().flatten().copied().collect();
        for (index, usage) in usage::remainders(self.spans, self.tree, &self.attribution.agents) {
            let span = &self.spans[index];
            let end = self.ends[index].at;
            let id = format!("{}.remainder", span.id).into();
            let agent = builder.agent(&self.attribution.agents[index]);
            let model = match span.facts.model() {
                Some(name) => Some(builder.name(name)),
                None => builder.steps().iter().filter(|step| step.agent == agent).find_map(|step| step.model),
            };
            let is_remote = !parents.contains(&index);
            let start = if is_remote { span.start.at.min(end) } else { end };
            let mut step = TraceStep { id, agent, start, end, model, usage, ..TraceStep::default() };
            step.more_mut().parent = Some(span.step_id().into());
            step.set_side_call();
            builder.push(step);

            let file = self.source.file(span);
            context.remark(
                "unexplained-tokens",
                format!("{file}: an agent span has more tokens than its calls; the rest counts as one more call"),
            );
        }
    }

    /// Adds the steps and their agents. Returns a map from the id of a step to the ids of the steps that it links to.
    fn add_steps(&self, builder: &mut Builder, context: &mut ImportContext) -> BTreeMap<&str, Vec<&str>> {
        let spans = self.spans;
        let enclosing = self.tree.nearest(|index| spans[index].kind != SpanKind::Other);
        let span_by_id: BTreeMap<&str, &Span> = spans.iter().map(|span| (span.id.as_str(), span)).collect();
        let mut embeddings = tools::embeddings(spans, &enclosing);
        let mut step_ids: BTreeSet<&str> = BTreeSet::new();
        let mut links: BTreeMap<&str, Vec<&str>> = BTreeMap::new();

        for index in self.step_indices_in_order() {
            let span = &spans[index];
            if !step_ids.insert(span.step_id()) {
                let message = format!("the id {:?} occurs twice", span.step_id());
                context.bad(self.source.file(span), span.line, "brooks.id", message, "unique ids");
                continue;
            }

            let mut step = self.build_step(index, builder, context);
            for embedding in embeddings.remove(&index).unwrap_or_default() {
                step.add_embedding(embedding.facts.model().unwrap_or_default(), embedding.embedded);
            }
            if let Some(parent) = enclosing[index] {
                self.set_parent(&mut step, index, parent, builder);
            }
            builder.push(step);

            let linked = linked_steps(span, &span_by_id);
            if !linked.is_empty() {
                links.insert(span.step_id(), linked);
            }
        }

        self.restore_spawners(builder, &enclosing);
        links
    }

    /// Returns the indices of the spans that become steps, in the order of the steps.
    fn step_indices_in_order(&self) -> Vec<usize> {
        let Converter { spans, ends, .. } = *self;
        let mut indices: Vec<usize> = (0..spans.len()).filter(|&index| spans[index].kind != SpanKind::Other).collect();
        indices.sort_by(|&a, &b| step_order(&spans[a], ends[a]).cmp(&step_order(&spans[b], ends[b])));
        indices
    }

    /// Converts the span at `index` into a step with its agent and its usage.
    fn build_step(&self, index: usize, builder: &mut Builder, context: &mut ImportContext) -> TraceStep {
        let span = &self.spans[index];
        let agent = builder.agent(&self.attribution.agents[index]);
        let mut step = to_step(span, self.ends[index], builder);
        step.agent = agent;
        if step.is_call() {
            self.add_stated_usage(span, &mut step, context);
        }
        step
    }

    /// Puts `step`, which comes from the span at `index`, inside the step of the span at `parent`.
    fn set_parent(&self, step: &mut TraceStep, index: usize, parent: usize, builder: &mut Builder) {
        let was_exported_as_root = self.spans[index].facts.get(SpanField::BrooksRoot).is_some();
        if was_exported_as_root {
            return;
        }

        step.more_mut().parent = Some(self.spans[parent].step_id().into());
        if self.starts_subagent(parent, index) {
            mark_as_subagent(builder, step.agent.index(), &self.spans[parent]);
        }
    }

    /// Stores the cost and the total that the span of a call states, and adds the thinking tokens that they reveal.
    fn add_stated_usage(&self, span: &Span, step: &mut TraceStep, context: &mut ImportContext) {
        let stated = usage::stated(&span.facts);
        if stated.add_thinking(&mut step.usage, span.facts.model().unwrap_or_default()) {
            context.remark("thinking-tokens", format!("{}: {THINKING_NOTE}", self.source.file(span)));
        }
        stated.store_in_call(step);
    }

    /// Returns true if the step `child` belongs to another agent, which the step `parent` has started.
    fn starts_subagent(&self, parent: usize, child: usize) -> bool {
        let outer = &self.spans[parent];
        let inner = &self.spans[child];
        let is_delegation = inner.kind == SpanKind::Agent || (outer.kind == SpanKind::Tool && !inner.is_own());
        let is_other_agent = self.attribution.agents[parent] != self.attribution.agents[child];
        is_delegation && is_other_agent && outer.kind != SpanKind::Workflow
    }

    /// Restores the step that started each agent of an export. When brooks exports a trace, it adds agent spans for the
    /// sake of other programs, and puts each inside the starting step. `enclosing` holds the nearest enclosing step of
    /// each span.
    fn restore_spawners(&self, builder: &mut Builder, enclosing: &[Option<usize>]) {
        let spans = self.spans;
        for (index, span) in spans.iter().enumerate() {
            let was_added_on_export = span.facts.get(SpanField::BrooksMade).is_some();
            if was_added_on_export
                && let Some(name) = span.facts.name(SpanField::Agent)
                && let Some(parent) = enclosing[index]
            {
                let agent = builder.agent(name).index();
                if let Some(agent) = builder.header().agents.get_mut(agent) {
                    agent.spawned_by = Some(spans[parent].step_id().to_owned());
                }
            }
        }
    }
}

/// Records that the span `spawner` started an agent, unless an earlier span has already started that agent.
fn mark_as_subagent(builder: &mut Builder, agent_index: usize, spawner: &Span) {
    if let Some(agent) = builder.header().agents.get_mut(agent_index)
        && agent.spawned_by.is_none()
    {
        agent.spawned_by = Some(spawner.step_id().to_owned());
        agent.role = Some("subagent".to_owned());
    }
}

/// The tokens of one or more agents.
#[derive(Clone, Copy, Default, PartialEq)]
struct TokenTotals {
    input: u64,
    output: u64,
}

impl TokenTotals {
    fn add(&mut self, more: TokenTotals) {
        self.input += more.input;
        self.output += more.output;
    }
}

fn has_tokens(usage: &Usage) -> bool {
    usage.input.is_some() || usage.output.is_some()
}

/// Returns the ids of the steps that a span is linked to, each once.
fn linked_steps<'a>(span: &Span, by_id: &BTreeMap<&str, &'a Span>) -> Vec<&'a str> {
    let linked = span.links.iter().filter_map(|id| by_id.get(id.as_str()).copied());
    let ids = linked.filter(|other| other.kind != SpanKind::Other).map(Span::step_id);
    let mut seen: BTreeSet<&str> = BTreeSet::new();
    ids.filter(|id| seen.insert(id)).collect()
}

/// Returns the key by which the steps of a trace are sorted.
fn step_order(span: &Span, end: Moment) -> (Time, Time, &str) {
    (span.start.at, end.at, span.step_id())
}

/// Fills in `after`, the steps that each step depends on, and returns the quality of that field. Recorded links are
/// used if there are any. Otherwise the dependencies of a foreign recording are inferred from the order of its steps.
fn fill_dependencies(steps: &mut [TraceStep], links: &BTreeMap<&str, Vec<&str>>, is_export: bool) -> Quality {
    if !links.is_empty() {
        follow_links(steps, links);
        // Only in an export is a link known to mean a dependency.
        return if is_export { Quality::Recorded } else { Quality::Inferred };
    }
    if is_export {
        return Quality::Absent;
    }

    let has_inferred_any = dependencies::infer(steps);
    if has_inferred_any { Quality::Inferred } else { Quality::Absent }
}

/// Fills in `after` from links to earlier steps.
fn follow_links(steps: &mut [TraceStep], links: &BTreeMap<&str, Vec<&str>>) {
    let mut earlier_ids: BTreeSet<CompactString> = BTreeSet::new();
    for step in steps {
        let linked = links.get(&*step.id).into_iter().flatten();
        for id in linked.filter(|id| earlier_ids.contains(**id)) {
            step.after.push((*id).into());
        }
        earlier_ids.insert(step.id.clone());
    }
}

/// Converts a span into a step without agent and parent.
fn to_step(span: &Span, end: Moment, builder: &mut Builder) -> TraceStep {
    let facts = &span.facts;
    let mut step = TraceStep { id: span.step_id().into(), start: span.start.at, end: end.at, ..TraceStep::default() };
    step.operation = match span.kind {
        SpanKind::Tool | SpanKind::Lookup | SpanKind::Embedding => Operation::ExecuteTool,
        SpanKind::Agent => Operation::InvokeAgent,
        SpanKind::Workflow => Operation::InvokeWorkflow,
        SpanKind::Plan => Operation::Plan,
        SpanKind::Call | SpanKind::Wait | SpanKind::Other => Operation::Chat,
    };

    // The kind of an exported step or of a wait does not determine its operation, so the recorded name is used.
    let operation = facts.name(SpanField::OwnOperation).or_else(|| facts.name(SpanField::Operation));
    if (span.is_own() || span.kind == SpanKind::Wait)
        && let Some(name) = operation
    {
        step.operation = builder.operation(name);
    }
    // An exported step keeps its model and tokens, whatever its operation is.
    if step.is_call() || span.is_own() {
        describe_call(span, &mut step, builder);
    }

    if let Some(tool) = span.tool() {
        step.more_mut().tool = Some(builder.name(tool));
    }
    if let Some(error) = error(span) {
        step.more_mut().error = Some(builder.name(error));
    }

    mark_estimated_fields(span, end, &mut step, builder);
    if span.kind.is_call() && is_unended(span) {
        step.set_untimed();
    }
    // Despite its name, the method `tokens` reads any field that holds a whole number.
    step.round = facts.tokens(SpanField::Round).unwrap_or(0);
    if let Some(delay_us) = facts.number(SpanField::CommitDelay) {
        step.more_mut().extra.set(crate::trace::model::COMMIT_DELAY_US, Time::from_us_f64(delay_us).as_us());
    }
    step.task = facts.name(SpanField::Task).map(|task| builder.task(task));
    step.class = facts.text(SpanField::Class).and_then(Class::of);
    step
}

/// Lists the fields of a step that are estimates: the fields that the span names, and any time that is uncertain.
fn mark_estimated_fields(span: &Span, end: Moment, step: &mut TraceStep, builder: &mut Builder) {
    let mut estimated_keys = span.facts.words(SpanField::Est);
    for (key, moment) in [("start_us", span.start), ("end_us", end)] {
        let is_uncertain = moment.lacks_zone || moment.is_inexact;
        if is_uncertain && !estimated_keys.iter().any(|known| known == key) {
            estimated_keys.push(key.to_owned());
        }
    }
    if !estimated_keys.is_empty() {
        step.more_mut().est = estimated_keys.iter().map(|key| builder.name(key)).collect();
    }
}

/// Sets the tokens, the model and the other details of a model call.
fn describe_call(span: &Span, step: &mut TraceStep, builder: &mut Builder) {
    let facts = &span.facts;
    step.usage = usage::tokens(facts);
    step.set_cache_write_1h(facts.tokens(SpanField::CacheWriteHour).unwrap_or(0));
    step.model = facts.model().map(|model| builder.name(model));

    let tier = facts.text(SpanField::Tier).or(facts.details.tier()).or_else(|| facts.text(SpanField::RequestedTier));
    facts.details.store_in(step, tier, facts.model().unwrap_or_default());
    let audio_input = facts.tokens(SpanField::AudioInput).unwrap_or(0);
    let audio_output = facts.tokens(SpanField::AudioOutput).unwrap_or(0);
    step.set_audio_tokens(audio_input, audio_output);
    step.set_provider(facts.text(SpanField::Provider).unwrap_or_default());
    if let Some(limit) = facts.tokens(SpanField::MaxTokens).filter(|&limit| limit > 0) {
        step.set_max_tokens(limit);
    }

    // A first chunk after the end of the call is implausible, but an export is taken as it is.
    if let Some(wait) = first_chunk(span)
        && (span.is_own() || wait <= step.end - step.start)
    {
        step.more_mut().first_chunk = Some(wait);
    }
    let reasons: Vec<_> = facts.words(SpanField::Finish).iter().map(|word| builder.name(word)).collect();
    if !reasons.is_empty() {
        step.more_mut().finish_reasons = reasons;
    }
}

/// Returns the time to the first chunk of a reply, which may be recorded in seconds, in milliseconds or as an instant.
fn first_chunk(span: &Span) -> Option<Time> {
    let facts = &span.facts;
    if let Some(seconds) = facts.number(SpanField::FirstChunk) {
        return Some(Time::from_secs(seconds));
    }
    if let Some(millis) = facts.number(SpanField::FirstChunkMillis) {
        return Some(Time::from_secs(millis / 1e3));
    }

    let arrival = moment::read(facts.get(SpanField::FirstChunkAt)?, NumberUnit::BySize)?.at;
    (arrival >= span.start.at).then(|| arrival - span.start.at)
}

/// Returns the error type of a span that failed, never its message.
fn error(span: &Span) -> Option<&str> {
    if !span.has_failed() || span.is_interrupt() {
        return None;
    }
    let has_type = span.facts.get(SpanField::ErrorType).is_some();
    let field = if has_type { SpanField::ErrorType } else { SpanField::ExceptionType };
    Some(span.facts.word(field).unwrap_or("error"))
}

fn time_quality(moment: Moment) -> Quality {
    if moment.is_inexact {
        Quality::Estimated
    } else if moment.lacks_zone {
        Quality::Inferred
    } else {
        Quality::Recorded
    }
}

/// States for each field of the trace whether it was recorded, inferred, estimated or is absent.
fn set_quality(builder: &mut Builder, spans: &[Span], ends: &[Moment], attribution: &Attribution, is_export: bool) {
    for (span, end) in spans.iter().zip(ends).filter(|(span, _)| span.kind != SpanKind::Other) {
        builder.quality("start_us", time_quality(span.start));
        builder.quality("end_us", time_quality(*end));
    }

    let has_input_total = builder.header().totals.contains_key("gen_ai.usage.input_tokens");
    let has_output_total = builder.header().totals.contains_key("gen_ai.usage.output_tokens");
    let steps = builder.steps();
    let has_input = has_input_total || steps.iter().any(|step| step.usage.input.is_some());
    let has_output = has_output_total || steps.iter().any(|step| step.usage.output.is_some());
    let has_class = steps.iter().any(|step| step.class.is_some());

    builder.quality("gen_ai.usage.input_tokens", Quality::recorded_if(has_input));
    builder.quality("gen_ai.usage.output_tokens", Quality::recorded_if(has_output));
    builder.quality("gen_ai.agent.name", if is_export { Quality::Recorded } else { attribution.quality });
    // In a foreign recording, any class was assigned by this import.
    let is_class_inferred = has_class && !is_export;
    builder.quality("class", if is_class_inferred { Quality::Inferred } else { Quality::recorded_if(has_class) });
    for field in ["task.events", "files.write", "tests"] {
        builder.quality(field, Quality::Absent);
    }
}

//! Conversion of spans into steps, shared by all importers of tracing data. Each importer parses the spans of its own
//! format; this module decides which of them are model calls, tools and agents, and which belong to one run.
//!
//! | Topic | Modules |
//! |---|---|
//! | A span, its kind and its field values | `span`, `kind`, [`facts`] |
//! | Known keys of attributes and columns | [`dialects`] |
//! | Guessing the meaning of unknown keys | `discovery`, [`key_words`] |
//! | Reading files and times | `sniff`, [`position`], [`moment`] |
//! | The nesting of spans | `tree`, `enclosing`, `nesting` |
//! | Which spans are model calls | `calls`, `nested_calls`, `twins`, `frames`, `cached`, `event_spans` |
//! | Which spans are tools | `tools` |
//! | Which traces form one run | `joining`, `remote`, `split`, `workers`, `reused_ids` |
//! | Correcting times | `clocks`, `instant_replies`, `stamps`, `untimed` |
//! | Prompts, replies and tokens | `texts`, `reply`, `usage` |
//! | Agents and roles | `attribution`, `agents`, `roles` |
//! | Building the steps and their dependencies | `steps`, `dependencies`, `exported` |
//! | Warnings about the result | `doubts`, `requests` |

mod agents;
mod attribution;
pub(super) mod cached;
mod calls;
mod classify;
mod claude_code;
mod clocks;
mod containers;
mod dependencies;
pub(super) mod dialects;
mod discovery;
mod doubts;
mod enclosing;
mod event_spans;
mod exported;
pub(super) mod facts;
mod frames;
mod group;
mod instant_replies;
mod joining;
pub(super) mod key_words;
pub(super) mod kind;
pub(super) mod moment;
mod nested_calls;
mod nesting;
pub(super) mod position;
mod remote;
mod reply;
mod requests;
mod reused_ids;
mod roles;
mod sniff;
mod span;
mod split;
mod stamps;
mod steps;
mod texts;
mod tools;
mod tree;
mod twins;
mod untimed;
pub(super) mod usage;
mod workers;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use base64::Engine as _;
use base64::alphabet::STANDARD;
use base64::engine::general_purpose::{GeneralPurpose, NO_PAD};

use self::dialects::SpanField;
pub(super) use self::sniff::KeyShape;
pub(super) use self::span::Span;
use self::span::SpanCounts;
use crate::problem::plural;
use crate::table::{Head, ImportContext, SourceFile};
use crate::trace::hints;
use crate::trace::import::importer::{mark, values};
use crate::trace::import::mapping::parts::Mapping;
use crate::trace::import::repeats;
use crate::trace::import::session::folder;
use crate::trace::import::times;
use crate::trace::ledger::RemovedRows;
use crate::trace::model::{Trace, TraceStep};

/// Returns hashes of the trace ids near the start and the end of a file. Files that share such a *mark* are read
/// together, because the spans of a trace can be in several files: one for each service, page of an export, or hour.
pub(super) fn marks(head: &Head<'_>) -> Vec<u64> {
    // brooks derives the ids in its exports from the names of steps, so different runs can have equal ids.
    if head.start.windows(BROOKS_KEY.len()).any(|window| window == BROOKS_KEY) {
        return Vec::new();
    }

    let keys = ["traceId", "trace_id", "traceID", "TraceId"];
    let ids = keys.iter().flat_map(|key| values(head.start, key).chain(values(head.end, key)));
    let ids = ids.map(id).filter(|id| !id.is_empty());
    // A short id, such as a number, is at best unique within its folder.
    let scope = |id: &str| if id.len() < SHORTEST_UNIQUE_ID { folder(head.path) } else { "trace" };
    let marks: BTreeSet<u64> = ids.map(|id| mark(scope(&id), &id)).collect();
    marks.into_iter().collect()
}

/// Ids of at least this length are taken to be random, and therefore globally unique.
const SHORTEST_UNIQUE_ID: usize = 16;
/// Key of an attribute in every export of brooks.
const BROOKS_KEY: &[u8] = b"\"brooks.trace\"";

/// Returns the traces of a list of spans, in order of their first span. Each problem in `context` stands for a span
/// that could not be read.
pub(super) fn traces(
    format: &str,
    producer: &str,
    files: &[SourceFile],
    spans: Vec<Span>,
    context: &mut ImportContext,
) -> Vec<Trace> {
    let mut removed = RemovedRows::default();
    removed.add_problems(context, 0);

    let source = classify::SpanSource { format, producer, prefers_service_name: format == "otlp", files };
    let mut traces = if reused_ids::are_separate_recordings(&spans) {
        traces_of_each_file(&source, spans, &mut removed, context)
    } else {
        traces_of_recording(&source, spans, &mut removed, context)
    };
    removed.move_to(&mut traces);
    traces
}

/// Returns the traces of spans in which each trace id has one meaning, and adds the other spans to `removed`.
fn traces_of_recording(
    source: &classify::SpanSource<'_>,
    mut spans: Vec<Span>,
    removed: &mut RemovedRows,
    context: &mut ImportContext,
) -> Vec<Trace> {
    let files = source.files;
    let file = files.first().map_or("", |file| file.path.as_str());
    assume_calls(file, &mut spans, context);
    assume_calls_in_leaves(file, &mut spans, context);
    for span in &mut spans {
        span.read_stated_failure();
        agents::unnamed_as_call(span);
        if span.infer_kind().is_call() {
            span.facts.prefer_named_model();
        }
        span.take_model_from_name();
    }

    // A recording is foreign if brooks did not write it.
    let is_foreign = !spans.iter().any(Span::is_own);
    let lacks_calls = is_foreign && !spans.iter().any(|span| span.infer_kind().is_call());
    let has_only_roots = spans.iter().all(|span| span.parent.is_empty());

    let mut counts = SpanCounts { spans: spans.len(), ..SpanCounts::default() };
    let mut runs = group_into_runs(source, spans, &mut counts, context);
    let repairs = stamps::repair(&mut runs);
    if let Some(warning) = times::delay_warning(file, &repairs) {
        context.tell(warning);
    }

    untimed::estimate(file, &mut runs, context);

    let run_count = runs.len();
    let mut traces = Vec::new();
    for (run, stamps) in runs.into_iter().zip(repairs) {
        let Some(mut trace) = steps::build_trace(source, run, &mut counts, context) else { continue };
        if let Some(stamps) = stamps {
            trace.header.set_stamps(stamps);
        }
        traces.push(trace);
    }
    debug_assert_eq!(counts.steps + counts.removed.total(), counts.spans, "a span was removed without a reason");
    removed.add_all(&counts.removed);
    number_duplicates(&mut traces);
    note_counts(files, &counts, run_count, traces.len(), context);

    if traces.is_empty() && context.problems.is_empty() {
        report_no_steps(file, counts.spans, has_only_roots, context);
    }
    if is_foreign {
        repeats::warn_of_pairs(file, &traces, context);
    }
    if lacks_calls && !traces.iter().flat_map(|trace| &trace.steps).any(TraceStep::is_call) {
        warn_of_missing_calls(&mut traces, has_only_roots);
    }
    traces
}

/// Classifies the spans of each trace, and joins the traces that belong to one request.
fn group_into_runs(
    source: &classify::SpanSource<'_>,
    spans: Vec<Span>,
    counts: &mut SpanCounts,
    context: &mut ImportContext,
) -> Vec<group::SpanGroup> {
    let by_trace = reused_ids::split_at_restarts(group_by_trace(spans), source.files, context);

    let mut groups = Vec::new();
    for trace_spans in by_trace {
        groups.push(classify::classify(source, trace_spans, counts, context));
    }
    twins::merge(&mut groups);
    twins::merge_by_response_id(&mut groups);
    frames::merge(&mut groups);

    // Under `as=pool`, each trace is a task, and not a lost part of a request.
    let is_pool = Mapping::parse(&context.columns).is_ok_and(|mapping| mapping.is_pool());
    let has_only_calls = || groups.iter().flat_map(|group| &group.spans).all(|span| span.infer_kind().is_call());
    let mut runs = if is_pool && has_only_calls() { groups } else { joining::join_into_runs(groups) };
    requests::warn(&mut runs);
    runs
}

/// Reports that none of the spans of a file became a step.
fn report_no_steps(file: &str, span_count: usize, has_only_roots: bool, context: &mut ImportContext) {
    let expected =
        format!("gen_ai.*, OpenInference, OpenLLMetry, Monocle or MLflow attributes, in {}", hints::MODEL_CALLS);
    let spans = plural(span_count, if has_only_roots { "root span" } else { "span" });
    context.bad(file, 0, "", format!("the file has no model or tool call among its {spans}"), &expected);
}

/// Adds to each trace the warning that the recording has no model calls, with advice on what to record.
fn warn_of_missing_calls(traces: &mut [Trace], has_only_roots: bool) {
    let spans_to_record = hints::MODEL_CALLS;
    let warning = if has_only_roots {
        format!("there are only root spans and no model calls; export whole traces, with the {spans_to_record}")
    } else {
        format!("no model calls are recorded, so times and costs are incomplete; record the {spans_to_record}")
    };
    for trace in traces {
        trace.header.add_warning(&warning);
    }
}

/// Groups spans by their trace, in the order of each trace's first span.
fn group_by_trace(spans: Vec<Span>) -> Vec<Vec<Span>> {
    let mut numbers: BTreeMap<String, usize> = BTreeMap::new();
    let mut groups: Vec<Vec<Span>> = Vec::new();
    for span in spans {
        let number = *numbers.entry(span.trace.clone()).or_insert(groups.len());
        if number == groups.len() {
            groups.push(Vec::new());
        }
        groups[number].push(span);
    }
    groups
}

/// Reports what became of the spans, and how many runs were left out: `found` runs were read, and `kept` have steps.
fn note_counts(files: &[SourceFile], counts: &SpanCounts, found: usize, kept: usize, context: &mut ImportContext) {
    let file = files.first().map_or("", |file| file.path.as_str());
    let mut name = file.rsplit(['/', '\\']).next().unwrap_or(file).to_owned();
    if files.len() > 1 {
        name = format!("{name} and {}", plural(files.len() - 1, "more file"));
    }

    if found > 0
        && let Some(note) = counts.note(&name)
    {
        context.remark("span-counts", note);
    }
    if counts.unended > 0 {
        context.remark(
            "unended-spans",
            format!("{name}: the end of {} is missing, and estimated", plural(counts.unended, "span")),
        );
    }
    if kept < found {
        let without = found - kept;
        context.remark(
            "empty-traces",
            format!("{name}: {without} of {found} traces have no call, tool or agent and are left out"),
        );
    }
}

/// Reads each file separately, for recordings that reuse the same ids. Each trace names its file, without a checksum.
fn traces_of_each_file(
    source: &classify::SpanSource<'_>,
    spans: Vec<Span>,
    removed: &mut RemovedRows,
    context: &mut ImportContext,
) -> Vec<Trace> {
    let files = source.files;
    let mut by_file: BTreeMap<usize, Vec<Span>> = BTreeMap::new();
    for span in spans {
        by_file.entry(span.file).or_default().push(Span { file: 0, ..span });
    }

    let mut all_traces = Vec::new();
    for (index, spans) in by_file {
        let one_file = classify::SpanSource { files: &files[index..=index], ..*source };
        for mut trace in traces_of_recording(&one_file, spans, removed, context) {
            trace.header.source.files = vec![(files[index].path.clone(), String::new())];
            all_traces.push(trace);
        }
    }
    number_duplicates(&mut all_traces);
    all_traces
}

fn has_input_tokens(span: &Span) -> bool {
    span.facts.get(SpanField::Input).is_some()
}

fn is_named_like_call(span: &Span) -> bool {
    key_words::has_any(&key_words::words(&span.name), "llm") && !span.is_request()
}

/// Guesses the calls in a file in which no span is marked as one. They are the spans with a model or tokens, or else
/// those with the name of a call.
fn assume_calls(file: &str, spans: &mut [Span], context: &mut ImportContext) {
    if spans.iter().any(|span| span.infer_kind().is_call()) {
        return;
    }

    // Rank 0 means that the user chose the column of the model. That column may be filled in every span, for example if
    // it holds the span's name. A model alone then does not indicate a call.
    let needs_tokens = spans.iter().any(|span| has_input_tokens(span) && span.facts.rank(SpanField::Model) == Some(0));

    let mut model_key = None;
    let mut has_tokens = false;
    for span in spans.iter_mut().filter(|span| span.may_be_call()) {
        if needs_tokens && !has_input_tokens(span) {
            continue;
        }
        model_key = model_key.or(span.facts.model_key());
        has_tokens |= has_input_tokens(span);
        span.facts.put(SpanField::Kind, discovery::ASSUMED_RANK, &"chat".into());
    }

    if has_tokens {
        context.remark(
            "calls-inferred",
            format!("{file}: no span has the kind of a model call, so those with a model or tokens are calls"),
        );
    } else if let Some(key) = model_key {
        let text = format!(
            "{file}: no span has tokens or the kind of a model call; those with a model in {key} are taken for calls"
        );
        context.warn("calls-guessed-by-model", text);
    } else {
        assume_calls_by_name(file, spans, context);
    }
}

/// Takes the spans without a kind for calls if they have `llm` in their name.
fn assume_calls_by_name(file: &str, spans: &mut [Span], context: &mut ImportContext) {
    let warning = "no span has a model, tokens or the kind of a model call; \
                   those with llm in their name are taken for calls";
    for span in spans.iter_mut().filter(|span| span.has_no_kind() && is_named_like_call(span)) {
        span.facts.put(SpanField::Kind, discovery::ASSUMED_RANK, &"chat".into());
        context.warn("calls-guessed-by-name", format!("{file}: {warning}"));
    }
}

/// Returns true for an agent or a chain that has a model and output tokens.
fn has_model_and_output(span: &Span) -> bool {
    matches!(span.infer_kind(), kind::SpanKind::Agent | kind::SpanKind::Other)
        && span.facts.model().is_some()
        && span.facts.tokens(SpanField::Output).is_some_and(|tokens| tokens > 0)
}

/// Treats agents and chains with a model and tokens as calls, if the file has no calls and none of them has children.
fn assume_calls_in_leaves(file: &str, spans: &mut [Span], context: &mut ImportContext) {
    if spans.iter().any(|span| span.is_own() || span.infer_kind().is_call()) {
        return;
    }

    let parents: BTreeSet<_> = spans.iter().map(|span| (&span.trace, &span.parent)).collect();
    if spans.iter().any(|span| has_model_and_output(span) && parents.contains(&(&span.trace, &span.id))) {
        return;
    }

    for span in spans.iter_mut().filter(|span| has_model_and_output(span)) {
        // The span keeps the name of its agent. Rank 0 overrides the operation that the span states.
        span.facts.put(SpanField::Agent, discovery::ASSUMED_RANK, &span.agent().into());
        span.facts.put(SpanField::Operation, 0, &"chat".into());
        context.warn(
            "calls-without-spans",
            format!(
                "{file}: model calls have no spans, so each agent or chain with a model and tokens counts as one call"
            ),
        );
    }
}

/// Appends a number to repeated names of traces.
fn number_duplicates(traces: &mut [Trace]) {
    let mut seen: BTreeMap<String, usize> = BTreeMap::new();
    for trace in traces {
        let occurrences = seen.entry(trace.header.trace.clone()).or_insert(0);
        *occurrences += 1;
        if *occurrences > 1 {
            trace.header.trace = format!("{} {occurrences}", trace.header.trace);
        }
    }
}

/// Normalizes an id of 8 or 16 bytes, in hex or base64, to lower-case hex. An id of all zeros means "none", and becomes
/// the empty string. Other ids are only trimmed and stripped of `0x`.
pub(super) fn id(text: &str) -> String {
    let text = text.trim();
    let text = text.strip_prefix("0x").unwrap_or(text);
    // In base64, 8 bytes take 12 characters and 16 bytes take 24.
    let is_padded = (text.len() == 12 && text.ends_with('=')) || (text.len() == 24 && text.ends_with("=="));
    if is_padded && let Some(hex) = base64_to_hex(text) {
        return id(&hex);
    }

    let is_hex = matches!(text.len(), 16 | 32) && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    if !is_hex {
        return text.to_owned();
    }
    if text.bytes().all(|byte| byte == b'0') { String::new() } else { text.to_ascii_lowercase() }
}

/// Accepts the standard alphabet and the one for URLs.
fn base64_to_hex(text: &str) -> Option<String> {
    const DECODER: GeneralPurpose = GeneralPurpose::new(&STANDARD, NO_PAD.with_decode_allow_trailing_bits(true));

    let standard = text.trim_end_matches('=').replace('-', "+").replace('_', "/");
    let mut hex = String::new();
    for byte in DECODER.decode(standard).ok()? {
        write!(hex, "{byte:02x}").ok()?;
    }
    Some(hex)
}

#[cfg(test)]
mod tests {
    use super::id;

    #[test]
    fn hex_and_base64_spellings_give_the_same_span_id() {
        assert_eq!(id("cqL+9hmOrII="), "72a2fef6198eac82");
        assert_eq!(id("cqL-9hmOrII="), "72a2fef6198eac82");
        assert_eq!(id("72A2FEF6198EAC82"), "72a2fef6198eac82");
        assert_eq!(id("0x72a2fef6198eac82"), "72a2fef6198eac82");
        assert_eq!(id("YaDoNiV3HZyaMwOstiVaew=="), "61a0e83625771d9c9a3303acb6255a7b");
        assert_eq!((id("0000000000000000"), id(" run-7 ")), (String::new(), "run-7".to_owned()));
    }
}

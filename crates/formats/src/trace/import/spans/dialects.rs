//! Fields of a span, and their keys: one table for the attributes of all dialects, one for the columns of tables of
//! spans. The keys of token counts come from [`column_vocabulary`]. Other keys are left to `discovery`.
//!
//! A *dialect* is one product's way of naming attributes. Every key has a *rank*: if a span has several keys for the
//! same field, the key with the lowest rank supplies the value.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use compact_str::{CompactString, format_compact};

use crate::problem::TimeUnit;
use crate::table::column_vocabulary::{self, ColumnRole, NameScope};

/// A field of a span.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::trace) enum SpanField {
    Id,
    Trace,
    /// Id of a run or a request, in a file without ids of traces.
    Request,
    Parent,
    Name,
    Start,
    End,
    /// A time that serves as the start if the record has no `Start`, but has an end or a duration.
    Timestamp,
    /// Duration in a unit that its key does not state.
    Duration,
    DurationIn(TimeUnit),
    /// Conversation or thread.
    Session,
    Operation,
    /// The kind of the span in the `OpenInference` standard. It has priority over `Kind`.
    StandardKind,
    /// The kind of the span in the words of a particular product, such as `llm` or `tool`.
    Kind,
    Agent,
    /// Name of the agent, tool or task that runs in the span, from a key that is used for all of these.
    Entity,
    /// Node of a graph to which the span belongs.
    Node,
    /// Number of the step of the graph in which the node ran.
    GraphStep,
    /// Id of one execution of the node. In a subgraph it has several levels, which `|` separates.
    GraphNamespace,
    Tool,
    /// Model that was requested, or the only one that the dialect names.
    Model,
    /// Model that answered.
    ResponseModel,
    /// The best name of a model that is not a placeholder such as `unknown`.
    NamedModel,
    MaxTokens,
    /// True if the reply came from a cache of the client.
    CacheHit,
    /// The content of the input, as text or JSON. This field and the next three are removed once the span is read.
    Prompt,
    /// List of the texts of input messages.
    PromptParts,
    Reply,
    ReplyParts,
    ResponseId,
    /// The id that the provider gave the response, as found in the recorded reply.
    IdInReply,
    /// Number of input tokens. The fields from here to `AudioOutput` are all counts of tokens.
    Input,
    Output,
    Total,
    CacheRead,
    CacheWrite,
    /// Tokens that were written to a cache that lasts one hour.
    CacheWriteHour,
    Reasoning,
    /// Input tokens that Langfuse lists apart from the plain input and the cached input.
    OtherInput,
    /// The part of the input tokens that is audio.
    AudioInput,
    /// The part of the output tokens that is audio.
    AudioOutput,
    /// The cost that the log states.
    Cost,
    /// The parts of the cost, which are used if the log states no total.
    InputCost,
    OutputCost,
    /// A column that may distinguish the sending of a call from its reply.
    Phase,
    /// The name of a key that counts tokens but could not be read as input or output. Warnings show this name.
    UnreadTokens,
    /// Service tier that answered.
    Tier,
    RequestedTier,
    Provider,
    /// A flag that `Input` excludes the cached tokens.
    Disjoint,
    /// A flag that `Output` excludes the reasoning tokens.
    DisjointReasoning,
    /// Seconds until the first chunk of the reply arrived.
    FirstChunk,
    /// Milliseconds until the first chunk of the reply arrived.
    FirstChunkMillis,
    /// The instant at which the first chunk of the reply arrived.
    FirstChunkAt,
    /// The reasons why the model stopped writing.
    Finish,
    ErrorType,
    ExceptionType,
    Status,
    /// Any value means that the span failed.
    Failed,
    /// The message or the class of an error in a log of `LiteLLM`.
    ErrorText,
    Service,
    /// The service name that a trace store keeps under `resourceAttributes`.
    Process,
    /// The id of the step that brooks exported as this span. Only brooks writes this field and the following ones.
    BrooksId,
    /// The name of the exported trace.
    BrooksTrace,
    /// The instant at which the exported trace began, or the word `start` if its times are relative.
    BrooksOrigin,
    /// Present if the export added this span for the sake of other programs. Such a span is not a step.
    BrooksMade,
    /// Present if the exported step has no parent step.
    BrooksRoot,
    /// The exported step as a line of the native format. The first step's line follows that of the header.
    BrooksRecord,
    /// The position of the exported step in its trace.
    BrooksIndex,
    Round,
    /// The microseconds from the end of the step to the commit of its result.
    CommitDelay,
    Task,
    /// How the step contributes to the work; see `trace::Class`.
    Class,
    /// The keys of the step whose values are inferred or estimated. The name is that of the native key `est`.
    Est,
    /// Operation in the vocabulary of brooks.
    OwnOperation,
}

/// The column names of durations that a unit can follow, such as `duration` in `duration_ms`, separated by spaces.
const DURATION_STEMS: &str =
    "duration duration. durationin latency elapsed executiontime executionduration span.duration.";
/// For each field that holds an instant, the column names that a unit can follow, separated by spaces.
const INSTANT_STEMS: [(SpanField, &str); 3] = [
    (SpanField::Start, "start starttime startedat starttimeunix startunix starttimestamp"),
    (SpanField::End, "end endtime endedat endtimeunix endunix endtimestamp"),
    (SpanField::Timestamp, "timestamp timestamp."),
];

impl SpanField {
    /// Returns true for an end or a duration.
    pub(in crate::trace) fn ends_span(self) -> bool {
        matches!(self, SpanField::End | SpanField::Duration | SpanField::DurationIn(_))
    }
}

/// Keys with their fields. The first key of a field has priority.
type KeyList = &'static [(&'static str, SpanField)];

/// Attributes of spans: OpenTelemetry `GenAI` new and old, `OpenInference`, `OpenLLMetry`, ADK, Vercel AI, `MLflow`,
/// Langfuse, Monocle, Pydantic AI, and our own. `event.NAME.KEY` is an attribute of an event.
const ATTRIBUTES: KeyList = &[
    ("brooks.id", SpanField::BrooksId),
    ("brooks.trace", SpanField::BrooksTrace),
    ("brooks.origin", SpanField::BrooksOrigin),
    ("brooks.made", SpanField::BrooksMade),
    ("brooks.root", SpanField::BrooksRoot),
    ("brooks.record", SpanField::BrooksRecord),
    ("brooks.index", SpanField::BrooksIndex),
    ("brooks.round", SpanField::Round),
    ("brooks.commit_delay_us", SpanField::CommitDelay),
    ("brooks.task", SpanField::Task),
    ("brooks.class", SpanField::Class),
    ("brooks.est", SpanField::Est),
    ("brooks.operation", SpanField::OwnOperation),
    ("gen_ai.operation.name", SpanField::Operation),
    ("openinference.span.kind", SpanField::StandardKind),
    ("mlflow.spanType", SpanField::Kind),
    ("langfuse.observation.type", SpanField::Kind),
    ("traceloop.span.kind", SpanField::Kind),
    ("llm.request.type", SpanField::Kind),
    ("ai.operationId", SpanField::Kind),
    ("span.type", SpanField::Kind),
    ("span_type", SpanField::Kind),
    ("span.kind", SpanField::Kind),
    ("span_kind", SpanField::Kind),
    ("gen_ai.agent.name", SpanField::Agent),
    ("agent.name", SpanField::Agent),
    ("agent_name", SpanField::Agent),
    ("lc_agent_name", SpanField::Agent),
    ("agent_id", SpanField::Agent),
    ("agent.id", SpanField::Agent),
    ("gen_ai.agent.id", SpanField::Agent),
    ("traceloop.entity.name", SpanField::Entity),
    ("graph.node.id", SpanField::Entity),
    ("entity.1.name", SpanField::Entity),
    ("langgraph_node", SpanField::Node),
    ("metadata.langgraph_node", SpanField::Node),
    ("langgraph_step", SpanField::GraphStep),
    ("metadata.langgraph_step", SpanField::GraphStep),
    ("langgraph_checkpoint_ns", SpanField::GraphNamespace),
    ("metadata.langgraph_checkpoint_ns", SpanField::GraphNamespace),
    ("gen_ai.tool.name", SpanField::Tool),
    ("tool.name", SpanField::Tool),
    ("ai.toolCall.name", SpanField::Tool),
    ("mcp.tool.name", SpanField::Tool),
    ("gen_ai.request.model", SpanField::Model),
    ("llm.model_name", SpanField::Model),
    ("ai.model.id", SpanField::Model),
    ("mlflow.llm.model", SpanField::Model),
    ("langfuse.observation.model.name", SpanField::Model),
    ("ls_model_name", SpanField::Model),
    ("embedding.model_name", SpanField::Model),
    ("llm.model", SpanField::Model),
    ("llm.request.model", SpanField::Model),
    ("entity.2.name", SpanField::Model),
    ("model", SpanField::Model),
    ("model_name", SpanField::Model),
    ("metadata.ls_model_name", SpanField::NamedModel),
    ("gen_ai.response.model", SpanField::ResponseModel),
    ("ai.response.model", SpanField::ResponseModel),
    ("llm.response.model", SpanField::ResponseModel),
    ("gen_ai.request.max_tokens", SpanField::MaxTokens),
    ("llm.invocation_parameters.max_tokens", SpanField::MaxTokens),
    ("llm.invocation_parameters.max_completion_tokens", SpanField::MaxTokens),
    ("llm.invocation_parameters.max_output_tokens", SpanField::MaxTokens),
    ("ai.settings.maxOutputTokens", SpanField::MaxTokens),
    ("ai.settings.maxTokens", SpanField::MaxTokens),
    ("ls_max_tokens", SpanField::MaxTokens),
    ("metadata.ls_max_tokens", SpanField::MaxTokens),
    ("cache_hit", SpanField::CacheHit),
    ("llm.cache_hit", SpanField::CacheHit),
    ("gen_ai.response.cached", SpanField::CacheHit),
    ("thread_id", SpanField::Session),
    ("metadata.thread_id", SpanField::Session),
    ("session.id", SpanField::Session),
    ("gen_ai.conversation.id", SpanField::Session),
    ("session_id", SpanField::Session),
    ("gen_ai.input.messages", SpanField::Prompt),
    ("llm.input_messages", SpanField::Prompt),
    ("input.value", SpanField::Prompt),
    ("ai.prompt.messages", SpanField::Prompt),
    ("ai.prompt", SpanField::Prompt),
    ("gen_ai.prompt", SpanField::Prompt),
    ("gcp.vertex.agent.llm_request", SpanField::Prompt),
    ("traceloop.entity.input", SpanField::Prompt),
    ("mlflow.spanInputs", SpanField::Prompt),
    ("langfuse.observation.input", SpanField::Prompt),
    ("output.value", SpanField::Reply),
    ("gen_ai.output.messages", SpanField::Reply),
    ("llm.output_messages", SpanField::Reply),
    ("ai.response.text", SpanField::Reply),
    ("gen_ai.completion", SpanField::Reply),
    ("gen_ai.output", SpanField::Reply),
    ("gcp.vertex.agent.llm_response", SpanField::Reply),
    ("mlflow.spanOutputs", SpanField::Reply),
    ("langfuse.observation.output", SpanField::Reply),
    ("gen_ai.response.id", SpanField::ResponseId),
    ("ai.response.id", SpanField::ResponseId),
    ("openai.response.service_tier", SpanField::Tier),
    ("gen_ai.openai.response.service_tier", SpanField::Tier),
    ("gen_ai.response.service_tier", SpanField::Tier),
    ("service_tier", SpanField::Tier),
    ("openai.request.service_tier", SpanField::RequestedTier),
    ("gen_ai.openai.request.service_tier", SpanField::RequestedTier),
    ("gen_ai.request.service_tier", SpanField::RequestedTier),
    ("llm.invocation_parameters.service_tier", SpanField::RequestedTier),
    ("gen_ai.provider.name", SpanField::Provider),
    ("llm.provider", SpanField::Provider),
    ("ls_provider", SpanField::Provider),
    ("metadata.ls_provider", SpanField::Provider),
    ("ai.model.provider", SpanField::Provider),
    ("gen_ai.system", SpanField::Provider),
    ("llm.system", SpanField::Provider),
    ("gen_ai.response.time_to_first_chunk", SpanField::FirstChunk),
    ("gen_ai.server.time_to_first_token", SpanField::FirstChunk),
    ("ai.response.msToFirstChunk", SpanField::FirstChunkMillis),
    ("ai.stream.msToFirstChunk", SpanField::FirstChunkMillis),
    ("langfuse.observation.completion_start_time", SpanField::FirstChunkAt),
    ("gen_ai.response.finish_reasons", SpanField::Finish),
    ("gen_ai.completion.0.finish_reason", SpanField::Finish),
    ("llm.finish_reason", SpanField::Finish),
    ("llm.response.finish_reason", SpanField::Finish),
    ("ai.response.finishReason", SpanField::Finish),
    ("event.metadata.finish_reason", SpanField::Finish),
    ("error.type", SpanField::ErrorType),
    ("exception.type", SpanField::ExceptionType),
    ("event.exception.exception.type", SpanField::ExceptionType),
    ("otel.status_code", SpanField::Status),
    ("langfuse.observation.level", SpanField::Status),
    ("error", SpanField::Failed),
    ("service.name", SpanField::Service),
    ("resourceAttributes.service.name", SpanField::Process),
    // Claude Code.
    ("tool_name", SpanField::Tool),
    ("ttft_ms", SpanField::FirstChunkMillis),
    ("error_class", SpanField::ErrorType),
    ("gen_ai.usage.input_cost", SpanField::InputCost),
    ("gen_ai.usage.output_cost", SpanField::OutputCost),
    ("llm.cost.prompt", SpanField::InputCost),
    ("llm.cost.completion", SpanField::OutputCost),
];

/// Columns of tables of spans: Langfuse, Phoenix, `LangSmith`, Weave, `MLflow`, `ClickHouse`, Zipkin, the `OpenAI`
/// Agents SDK and others. Case and underscores do not matter: `span_id` also matches `spanId` and `SpanId`.
const COLUMNS: KeyList = &[
    ("context.span_id", SpanField::Id),
    ("span_id", SpanField::Id),
    ("id", SpanField::Id),
    ("run_id", SpanField::Id),
    ("uuid", SpanField::Id),
    ("span_context.span_id", SpanField::Id),
    ("span.id", SpanField::Id),
    ("trace.span_id", SpanField::Id),
    ("observation_id", SpanField::Id),
    ("context.trace_id", SpanField::Trace),
    ("trace_id", SpanField::Trace),
    ("span_context.trace_id", SpanField::Trace),
    ("root_span_id", SpanField::Trace),
    ("trace.id", SpanField::Trace),
    ("trace.trace_id", SpanField::Trace),
    ("operation_id", SpanField::Trace),
    ("parent_id", SpanField::Parent),
    ("parent_span_id", SpanField::Parent),
    ("parent_span_context.span_id", SpanField::Parent),
    ("parent_run_id", SpanField::Parent),
    ("parent_observation_id", SpanField::Parent),
    ("parent.span_id", SpanField::Parent),
    ("parent_uuid", SpanField::Parent),
    ("parent", SpanField::Parent),
    ("parent.id", SpanField::Parent),
    ("trace.parent_id", SpanField::Parent),
    ("operation_parent_id", SpanField::Parent),
    ("name", SpanField::Name),
    ("display_name", SpanField::Name),
    ("op_name", SpanField::Name),
    ("span_name", SpanField::Name),
    ("operation_name", SpanField::Name),
    ("span_data.name", SpanField::Name),
    ("span_attributes.name", SpanField::Name),
    ("span.name", SpanField::Name),
    ("start_time", SpanField::Start),
    ("started_at", SpanField::Start),
    ("start_timestamp", SpanField::Start),
    ("start", SpanField::Start),
    ("metrics.start", SpanField::Start),
    ("timestamps.started_at", SpanField::Start),
    ("timestamp", SpanField::Timestamp),
    ("timestamp_utc", SpanField::Timestamp),
    ("time_generated", SpanField::Timestamp),
    ("time_generated_utc", SpanField::Timestamp),
    ("end_time", SpanField::End),
    ("ended_at", SpanField::End),
    ("finished_at", SpanField::End),
    ("finish_time", SpanField::End),
    ("completed_at", SpanField::End),
    ("timestamps.finished_at", SpanField::End),
    ("end_timestamp", SpanField::End),
    ("end", SpanField::End),
    ("metrics.end", SpanField::End),
    ("duration", SpanField::Duration),
    ("operation", SpanField::Operation),
    ("span_kind", SpanField::Kind),
    ("run_type", SpanField::Kind),
    ("span_type", SpanField::Kind),
    ("observation_type", SpanField::Kind),
    ("type", SpanField::Kind),
    ("attributes.kind", SpanField::Kind),
    ("kind", SpanField::Kind),
    ("span_data.type", SpanField::Kind),
    ("span_attributes.type", SpanField::Kind),
    ("meta.span.kind", SpanField::Kind),
    ("thread_id", SpanField::Session),
    ("agent_name", SpanField::Agent),
    ("agent", SpanField::Agent),
    ("tool_name", SpanField::Tool),
    ("model", SpanField::Model),
    ("provided_model_name", SpanField::Model),
    ("model_name", SpanField::Model),
    ("extra.invocation_params.model", SpanField::Model),
    ("extra.invocation_params.model_name", SpanField::Model),
    ("span_data.model", SpanField::Model),
    ("meta.model_name", SpanField::Model),
    ("model_parameters.max_tokens", SpanField::MaxTokens),
    ("model_parameters.max_completion_tokens", SpanField::MaxTokens),
    ("extra.invocation_params.max_tokens", SpanField::MaxTokens),
    ("cache_hit", SpanField::CacheHit),
    ("service_tier", SpanField::Tier),
    ("model_parameters.service_tier", SpanField::RequestedTier),
    ("extra.invocation_params.service_tier", SpanField::RequestedTier),
    ("provider", SpanField::Provider),
    ("completion_start_time", SpanField::FirstChunkAt),
    ("first_token_time", SpanField::FirstChunkAt),
    ("time_to_first_token", SpanField::FirstChunk),
    ("error_type", SpanField::ErrorType),
    ("status_code", SpanField::Status),
    ("status.code", SpanField::Status),
    ("status.status_code", SpanField::Status),
    ("summary.weave.status", SpanField::Status),
    ("status", SpanField::Status),
    ("level", SpanField::Status),
    ("error", SpanField::Failed),
    ("exception", SpanField::Failed),
    ("error_information.error_class", SpanField::ErrorText),
    ("error_str", SpanField::ErrorText),
    ("trace_name", SpanField::Service),
    ("service_name", SpanField::Service),
    ("local_endpoint.service_name", SpanField::Service),
    ("resource.attributes.service.name", SpanField::Service),
];

/// The counts of tokens and the cost, whose keys are in [`column_vocabulary`].
const TOKEN_FIELDS: [(ColumnRole, SpanField); 10] = [
    (ColumnRole::InputTokens, SpanField::Input),
    (ColumnRole::OutputTokens, SpanField::Output),
    (ColumnRole::TotalTokens, SpanField::Total),
    (ColumnRole::CacheReadTokens, SpanField::CacheRead),
    (ColumnRole::CacheWriteTokens, SpanField::CacheWrite),
    (ColumnRole::CacheWriteHourTokens, SpanField::CacheWriteHour),
    (ColumnRole::ReasoningTokens, SpanField::Reasoning),
    (ColumnRole::AudioInputTokens, SpanField::AudioInput),
    (ColumnRole::AudioOutputTokens, SpanField::AudioOutput),
    (ColumnRole::Cost, SpanField::Cost),
];

/// Returns the keys of a list, followed by the keys of the token counts and the cost in a scope.
fn with_tokens(list: KeyList, scope: NameScope) -> Vec<(&'static str, SpanField)> {
    let mut keys = list.to_vec();
    for (role, field) in TOKEN_FIELDS {
        for &name in column_vocabulary::names(role, scope) {
            keys.push((name, field));
        }
    }
    keys
}

/// Beginnings of the keys of single messages.
const MESSAGES: KeyList = &[
    ("llm.input_messages.", SpanField::PromptParts),
    ("gen_ai.prompt.", SpanField::PromptParts),
    ("event.gen_ai.user.", SpanField::PromptParts),
    ("event.gen_ai.system.", SpanField::PromptParts),
    ("event.gen_ai.assistant.", SpanField::PromptParts),
    ("event.gen_ai.tool.", SpanField::PromptParts),
    ("event.gen_ai.content.prompt.", SpanField::PromptParts),
    ("event.data.input.", SpanField::PromptParts),
    ("llm.output_messages.", SpanField::ReplyParts),
    ("gen_ai.completion.", SpanField::ReplyParts),
    ("event.gen_ai.choice.", SpanField::ReplyParts),
    ("event.gen_ai.content.completion.", SpanField::ReplyParts),
    ("event.data.output.", SpanField::ReplyParts),
];
/// Last parts of the keys that hold the text of a message.
const MESSAGE_TEXTS: [&str; 8] =
    ["content", "text", "arguments", "message", "input", "response", "prompt", "completion"];

/// What a table knows about a key.
#[derive(Clone, Copy, Default)]
pub(super) struct KeyMeaning {
    /// The field that the key sets, and the rank of the key. The lowest rank has priority.
    pub(super) field: Option<(SpanField, u32)>,
    /// True if other keys begin with this one and a dot.
    pub(super) has_nested_keys: bool,
}

/// Rank of a column with a unit in its name. It loses to the keys in `COLUMNS`.
const UNIT_COLUMN_RANK: u32 = 400;
/// Rank of the first column.
const FIRST_COLUMN_RANK: u32 = 1;
/// Rank of the first attribute.
const FIRST_ATTRIBUTE_RANK: u32 = 1000;
/// Rank of a key that only matches a pattern.
const PATTERN_RANK: u32 = 2000;
/// Rank of the first key for the token counts that are found inside the reply of a model.
const FIRST_REPLY_RANK: u32 = 3000;

/// Lookup table of keys.
pub(in crate::trace) struct KeyTable {
    keys: BTreeMap<CompactString, KeyMeaning>,
    /// True if keys are matched exactly or by a pattern. Otherwise they are columns, which match in `folded` form.
    holds_attributes: bool,
}

/// The table of [`ATTRIBUTES`], which rank behind columns.
pub(in crate::trace) static ATTRIBUTE_TABLE: LazyLock<KeyTable> =
    LazyLock::new(|| KeyTable::new(ATTRIBUTES, FIRST_ATTRIBUTE_RANK, NameScope::SpanAttribute));
/// The table of [`COLUMNS`], and of the columns of times with a unit.
pub(in crate::trace) static COLUMN_TABLE: LazyLock<KeyTable> =
    LazyLock::new(|| KeyTable::new(COLUMNS, FIRST_COLUMN_RANK, NameScope::SpanColumn).with_units());
/// Keys of the token counts in a reply, which are matched like columns and rank last.
pub(super) static REPLY_USAGE_TABLE: LazyLock<KeyTable> =
    LazyLock::new(|| KeyTable::new(&[], FIRST_REPLY_RANK, NameScope::Reply));

impl KeyTable {
    fn new(list: KeyList, first_rank: u32, scope: NameScope) -> KeyTable {
        let holds_attributes = scope == NameScope::SpanAttribute;
        let mut table = KeyTable { keys: BTreeMap::new(), holds_attributes };
        for (rank, (key, field)) in (first_rank..).zip(with_tokens(list, scope)) {
            table.add(if holds_attributes { key.into() } else { folded(key) }, field, rank);
        }
        table
    }

    /// Adds a key, and marks each of its prefixes, such as `a` and `a.b` for `a.b.c`, as having keys below it.
    fn add(&mut self, key: CompactString, field: SpanField, rank: u32) {
        for (dot, _) in key.match_indices('.') {
            self.keys.entry(key[..dot].into()).or_default().has_nested_keys = true;
        }
        self.keys.entry(key).or_default().field = Some((field, rank));
    }

    /// Adds the columns of times that end in a unit, such as `duration_ms` and `start_ns`. The unit in the name of an
    /// instant is ignored, since it follows from the size of the number.
    fn with_units(mut self) -> KeyTable {
        for stem in DURATION_STEMS.split(' ') {
            for unit in TimeUnit::ALL {
                self.add_with_unit(stem, unit, SpanField::DurationIn(unit));
            }
        }
        for (instant_field, stems) in INSTANT_STEMS {
            for stem in stems.split(' ') {
                for unit in TimeUnit::UP_TO_SECOND {
                    self.add_with_unit(stem, unit, instant_field);
                }
            }
        }
        self
    }

    /// Adds `stem` followed by each spelling of a unit.
    fn add_with_unit(&mut self, stem: &str, unit: TimeUnit, field: SpanField) {
        for spelling in unit.spellings() {
            self.add(format_compact!("{stem}{spelling}"), field, UNIT_COLUMN_RANK);
        }
    }

    pub(super) fn meaning(&self, key: &str) -> Option<KeyMeaning> {
        if !self.holds_attributes {
            return self.keys.get(&folded(key)).copied();
        }
        self.keys.get(key).copied().or_else(|| self.by_pattern(key))
    }

    /// Matches keys that vendors put under their own prefix, such as `acme.span.kind`, and the keys of single messages,
    /// such as `gen_ai.prompt.0.content`.
    fn by_pattern(&self, key: &str) -> Option<KeyMeaning> {
        let (stem, last) = key.rsplit_once('.')?;
        // Some products put the program's metadata under a prefix, as in `traceloop.association.properties.thread_id`.
        // The last part is then the real key.
        let is_graph_metadata = stem.ends_with(".metadata") && last.starts_with("langgraph_");
        if stem.ends_with(".association.properties") || is_graph_metadata {
            return self.keys.get(last).copied();
        }

        let is_below_span = stem.rsplit_once('.').is_some_and(|(_, part)| part == "span");
        let field = if is_below_span && matches!(last, "kind" | "type") {
            SpanField::Kind
        } else if MESSAGE_TEXTS.contains(&last) {
            let &(_, field) = MESSAGES.iter().find(|(prefix, _)| key.starts_with(prefix))?;
            field
        } else {
            return None;
        };
        Some(KeyMeaning { field: Some((field, PATTERN_RANK)), has_nested_keys: false })
    }

    /// Returns the field of a key.
    pub(in crate::trace) fn field(&self, key: &str) -> Option<SpanField> {
        let (field, _rank) = self.meaning(key)?.field?;
        Some(field)
    }

    /// Returns true if the table has this key or keys below it.
    pub(in crate::trace) fn wants(&self, key: &str) -> bool {
        self.meaning(key).is_some()
    }
}

/// Returns the key that has this rank, if it is in [`COLUMNS`] or [`ATTRIBUTES`].
pub(super) fn key_of(rank: u32) -> Option<&'static str> {
    let (list, first_rank) =
        if rank < FIRST_ATTRIBUTE_RANK { (COLUMNS, FIRST_COLUMN_RANK) } else { (ATTRIBUTES, FIRST_ATTRIBUTE_RANK) };
    let (key, _field) = list.get(rank.checked_sub(first_rank)? as usize)?;
    Some(key)
}

/// Returns the field and rank of a standard attribute, even if `key` adds a prefix to it or punctuates it differently.
/// For example, `labels.gen_ai_tool_name` matches `gen_ai.tool.name`.
pub(super) fn match_standard_key(key: &str) -> Option<(SpanField, u32)> {
    const STANDARDS: [&str; 3] = ["genai", "llm", "openinference"];
    fn letters(key: &str) -> String {
        key.chars().filter(char::is_ascii_alphanumeric).collect()
    }
    static KEYS: LazyLock<BTreeMap<String, (SpanField, u32)>> = LazyLock::new(|| {
        let keys = with_tokens(ATTRIBUTES, NameScope::SpanAttribute);
        (FIRST_ATTRIBUTE_RANK..).zip(keys).map(|(rank, (key, field))| (letters(key), (field, rank))).collect()
    });

    // Keys are compared by their letters and digits only, from the name of the standard onwards.
    let key = letters(key);
    STANDARDS.iter().find_map(|standard| {
        let start = key.rfind(standard)?;
        KEYS.get(&key[start..]).copied()
    })
}

/// Returns the name of a column in lower case, without underscores, spaces, brackets and the like.
pub(in crate::trace) fn folded(key: &str) -> CompactString {
    column_vocabulary::fold_keeping(key, |c| !matches!(c, '_' | ' ' | '-' | '@' | '[' | ']' | '(' | ')')).collect()
}

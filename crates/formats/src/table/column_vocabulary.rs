//! The names under which tables, spans and logs record model calls.
//!
//! Names are often compared in *folded* form, which keeps only the letters and digits, in lower case.
//!
//! A name is valid only in its scope. For example, `tokens` is the output in a table of graded answers, but may be the
//! total in a table of calls. Keys that only one program writes are listed in the importer of that program.

/// What a column or key holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ColumnRole {
    Agent,
    AudioInputTokens,
    AudioOutputTokens,
    CacheReadTokens,
    /// Tokens written to a cache that lasts an hour.
    CacheWriteHourTokens,
    CacheWriteTokens,
    Cost,
    Date,
    Duration,
    End,
    Error,
    /// Time to the first token.
    FirstChunk,
    Id,
    /// The reader decides whether these include cached tokens, which depends on the other names present.
    InputTokens,
    Model,
    OutputTokens,
    Parent,
    ReasoningTokens,
    Round,
    Run,
    Start,
    Status,
    Task,
    Tool,
    TotalTokens,
    /// An object that records the work of a model, or of the nodes of n8n.
    Usage,
}

impl ColumnRole {
    /// Roles that show that a record is a model call.
    pub(crate) const USAGE: &'static [ColumnRole] =
        &[ColumnRole::InputTokens, ColumnRole::OutputTokens, ColumnRole::TotalTokens, ColumnRole::Usage];
}

/// Where a name occurs, and how it is matched.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum NameScope {
    /// A column of graded answers. Case and separators are ignored.
    AnswerTable,
    /// A column of a table of calls, listed in folded form.
    CallTable,
    /// A key at any depth that distinguishes a log from a plan, listed in folded form.
    LogKey,
    /// The end of a column name that distinguishes a log from a plan, listed in folded form.
    LogSuffix,
    /// Text to search for in a file that is not parsed yet.
    RawText,
    /// A key in the usage object of a reply, matched like a column of spans.
    Reply,
    /// An attribute of a span.
    SpanAttribute,
    /// A column of spans. Dots separate nested keys; case and other separators are ignored.
    SpanColumn,
    /// An exact key in Weave's usage by model.
    Weave,
}

/// Returns the names of a role in a scope, the best first.
pub(crate) fn names(role: ColumnRole, scope: NameScope) -> &'static [&'static str] {
    let Ok(index) = NAMES.binary_search_by_key(&(role, scope), |&(role, scope, _)| (role, scope)) else { return &[] };
    let (_, _, names) = NAMES[index];
    names
}

/// Returns the letters and digits of a name in lower case: `Input tokens` and `inputTokens` become `inputtokens`.
pub(crate) fn fold(name: &str) -> String {
    fold_keeping(name, |_| false).collect()
}

/// Like [`fold`], but also keeps the characters that `is_kept` accepts, such as the dots of a path.
pub(crate) fn fold_keeping(name: &str, is_kept: impl Fn(char) -> bool) -> impl Iterator<Item = char> {
    name.chars().filter(move |&c| is_kept(c) || c.is_alphanumeric()).map(lowercase)
}

fn lowercase(c: char) -> char {
    if c.is_ascii() { c.to_ascii_lowercase() } else { c.to_lowercase().next().unwrap_or(c) }
}

/// Sorted by role, then by scope. Each row has the best name first.
#[rustfmt::skip]
static NAMES: &[(ColumnRole, NameScope, &[&str])] = &[
    (ColumnRole::Agent, NameScope::CallTable, &[
        "agent", "agentname", "agentid", "genaiagentname", "genaiagentid", "worker", "workerid", "actor",
    ]),
    (ColumnRole::AudioInputTokens, NameScope::Reply, &[
        "prompt_tokens_details.audio_tokens", "input_token_details.audio",
    ]),
    (ColumnRole::AudioInputTokens, NameScope::SpanAttribute, &[
        "gen_ai.usage.audio.input_tokens", "gen_ai.usage.details.input_audio_tokens",
        "llm.token_count.prompt_details.audio",
    ]),
    (ColumnRole::AudioOutputTokens, NameScope::Reply, &[
        "completion_tokens_details.audio_tokens", "output_token_details.audio",
    ]),
    (ColumnRole::AudioOutputTokens, NameScope::SpanAttribute, &[
        "gen_ai.usage.audio.output_tokens", "gen_ai.usage.details.output_audio_tokens",
        "llm.token_count.completion_details.audio",
    ]),
    (ColumnRole::CacheReadTokens, NameScope::CallTable, &[
        "cachedtokens", "cachereadtokens", "cachereadinputtokens", "cachedinputtokens",
        "genaiusagecachereadinputtokens", "usagecachereadinputtokens", "inputcachedtokens", "cacheread", "cachereads",
    ]),
    (ColumnRole::CacheReadTokens, NameScope::Reply, &[
        "cache_read_input_tokens", "input_token_details.cache_read", "prompt_tokens_details.cached_tokens",
        "input_tokens_details.cached_tokens", "cached_content_token_count",
    ]),
    (ColumnRole::CacheReadTokens, NameScope::SpanAttribute, &[
        "gen_ai.usage.cache_read.input_tokens", "gen_ai.usage.cache_read_input_tokens",
        "gen_ai.usage.details.cache_read_tokens", "gen_ai.usage.input_tokens.cached",
        "llm.token_count.prompt_details.cache_read", "ai.usage.cachedInputTokens",
        "mlflow.chat.tokenUsage.cache_read_input_tokens", "langfuse.observation.usage_details.cache_read_input_tokens",
        "langfuse.observation.usage_details.input_cache_read", "cache_read_tokens",
        "ai.usage.inputTokenDetails.cacheReadTokens",
    ]),
    (ColumnRole::CacheReadTokens, NameScope::SpanColumn, &[
        "usage_details.cache_read_input_tokens", "usage_details.input_cache_read", "usage_details.input_cached_tokens",
        "usage_details.prompt_details.cache_read", "usage.cache_read_input_tokens", "prompt_token_details.cache_read",
        "cache_read_tokens",
    ]),
    (ColumnRole::CacheReadTokens, NameScope::Weave, &["cache_read_input_tokens", "cacheReadInputTokens"]),
    (ColumnRole::CacheWriteHourTokens, NameScope::Reply, &["cache_creation.ephemeral_1h_input_tokens"]),
    (ColumnRole::CacheWriteHourTokens, NameScope::SpanAttribute, &[
        "gen_ai.usage.cache_creation.ephemeral_1h_input_tokens",
    ]),
    (ColumnRole::CacheWriteHourTokens, NameScope::SpanColumn, &["usage.cache_creation.ephemeral_1h_input_tokens"]),
    (ColumnRole::CacheWriteTokens, NameScope::CallTable, &[
        "cachewrite", "cachewrites", "cachewritten", "cachecreate", "cachecreated", "cachecreation",
    ]),
    (ColumnRole::CacheWriteTokens, NameScope::Reply, &[
        "cache_creation_input_tokens", "input_token_details.cache_creation",
    ]),
    (ColumnRole::CacheWriteTokens, NameScope::SpanAttribute, &[
        "gen_ai.usage.cache_write.input_tokens", "gen_ai.usage.cache_creation.input_tokens",
        "gen_ai.usage.cache_creation_input_tokens", "gen_ai.usage.cache_write_input_tokens",
        "gen_ai.usage.details.cache_write_tokens", "gen_ai.usage.input_tokens.cache_write",
        "llm.token_count.prompt_details.cache_write", "mlflow.chat.tokenUsage.cache_creation_input_tokens",
        "langfuse.observation.usage_details.cache_creation_input_tokens",
        "langfuse.observation.usage_details.input_cache_creation", "cache_creation_tokens",
        "ai.usage.inputTokenDetails.cacheWriteTokens",
    ]),
    (ColumnRole::CacheWriteTokens, NameScope::SpanColumn, &[
        "usage_details.cache_creation_input_tokens", "usage_details.input_cache_creation",
        "usage.cache_creation_input_tokens", "prompt_token_details.cache_creation", "cache_write_tokens",
    ]),
    (ColumnRole::Cost, NameScope::AnswerTable, &["cost", "cost usd", "usd", "total cost"]),
    (ColumnRole::Cost, NameScope::SpanAttribute, &[
        "gen_ai.usage.cost", "gen_ai.cost.total_cost", "llm.cost.total", "operation.cost",
        "langfuse.observation.cost_details.total", "mlflow.llm.cost.total_cost",
    ]),
    (ColumnRole::Cost, NameScope::SpanColumn, &[
        "response_cost", "cost_details.total", "calculated_total_cost", "cost_usd", "cost", "total_cost", "spend",
    ]),
    (ColumnRole::Date, NameScope::CallTable, &["date", "startdate"]),
    (ColumnRole::Duration, NameScope::AnswerTable, &[
        "working time", "total time", "duration", "latency", "elapsed",
    ]),
    (ColumnRole::Duration, NameScope::CallTable, &[
        "duration", "latency", "elapsed", "elapsedtime", "totaltime", "apitime", "e2elatency", "e2el", "requestlatency",
        "totallatency", "durationtime", "took",
    ]),
    (ColumnRole::End, NameScope::CallTable, &[
        "end", "endtime", "endedat", "endtimestamp", "finish", "finishtime", "finishedat", "completed", "completedat",
        "completiontime", "stoptime", "te", "responsetime",
    ]),
    (ColumnRole::Error, NameScope::CallTable, &["error", "errortype", "errorcode", "errorname", "exceptiontype"]),
    (ColumnRole::FirstChunk, NameScope::CallTable, &[
        "ttft", "ttfc", "timetofirsttoken", "timetofirstchunk", "firsttokenlatency", "firstchunk",
        "genairesponsetimetofirstchunk", "prefilltime",
    ]),
    (ColumnRole::Id, NameScope::CallTable, &[
        "id", "spanid", "callid", "requestid", "stepid", "eventid", "uuid", "observationid",
    ]),
    (ColumnRole::InputTokens, NameScope::AnswerTable, &[
        "input tokens", "prompt tokens", "tokens in", "usage input tokens", "usage prompt tokens",
    ]),
    (ColumnRole::InputTokens, NameScope::CallTable, &[
        "inputtokens", "prompttokens", "tokensin", "intokens", "requesttokens", "contexttokens", "inputlength",
        "promptlength", "promptlen", "inputlen", "genaiusageinputtokens", "usageinputtokens", "usageprompttokens",
        "numprompttokens", "numinputtokens", "numprefilltokens",
    ]),
    (ColumnRole::InputTokens, NameScope::LogKey, &["prompttokens", "inputtokens"]),
    (ColumnRole::InputTokens, NameScope::LogSuffix, &[
        "inputtokens", "prompttokens", "tokensin", "tokensprompt", "tokencountprompt",
    ]),
    (ColumnRole::InputTokens, NameScope::RawText, &["prompt_tokens", "input_tokens", "promptTokens", "inputToken"]),
    (ColumnRole::InputTokens, NameScope::Reply, &["input_tokens", "prompt_tokens", "prompt_token_count"]),
    (ColumnRole::InputTokens, NameScope::SpanAttribute, &[
        "gen_ai.usage.input_tokens", "gen_ai.usage.prompt_tokens", "llm.token_count.prompt", "llm.usage.prompt_tokens",
        "ai.usage.inputTokens", "ai.usage.promptTokens", "mlflow.chat.tokenUsage.input_tokens",
        "langfuse.observation.usage_details.input", "langfuse.observation.usage_details.input_tokens",
        "event.metadata.prompt_tokens", "event.metadata.input_tokens", "llm.usage.input_tokens", "usage.input_tokens",
        "usage.prompt_tokens", "prompt_tokens", "input_tokens",
    ]),
    (ColumnRole::InputTokens, NameScope::SpanColumn, &[
        "usage_details.input", "usage_details.input_tokens", "usage.input", "usage.prompt_tokens", "usage.input_tokens",
        "prompt_tokens", "input_tokens", "input_token_count", "metrics.prompt_tokens", "metrics.input_tokens",
        "span_data.usage.input_tokens",
    ]),
    (ColumnRole::InputTokens, NameScope::Weave, &["input_tokens", "prompt_tokens", "inputTokens"]),
    (ColumnRole::Model, NameScope::CallTable, &[
        "model", "modelname", "modelid", "genairequestmodel", "genairesponsemodel", "requestmodel",
    ]),
    (ColumnRole::Model, NameScope::LogSuffix, &["model", "modelname", "modelid"]),
    (ColumnRole::OutputTokens, NameScope::AnswerTable, &[
        "output tokens", "completion tokens", "tokens out", "usage output tokens", "usage completion tokens", "tokens",
    ]),
    (ColumnRole::OutputTokens, NameScope::CallTable, &[
        "outputtokens", "completiontokens", "tokensout", "outtokens", "responsetokens", "generatedtokens",
        "outputlength", "outputlen", "genaiusageoutputtokens", "usageoutputtokens", "usagecompletiontokens",
        "numoutputtokens", "numdecodetokens", "numcompletiontokens",
    ]),
    (ColumnRole::OutputTokens, NameScope::LogKey, &["completiontokens"]),
    (ColumnRole::OutputTokens, NameScope::LogSuffix, &[
        "outputtokens", "completiontokens", "tokensout", "tokenscompletion",
    ]),
    (ColumnRole::OutputTokens, NameScope::Reply, &["output_tokens", "completion_tokens", "candidates_token_count"]),
    (ColumnRole::OutputTokens, NameScope::SpanAttribute, &[
        "gen_ai.usage.output_tokens", "gen_ai.usage.completion_tokens", "llm.token_count.completion",
        "llm.usage.completion_tokens", "ai.usage.outputTokens", "ai.usage.completionTokens",
        "mlflow.chat.tokenUsage.output_tokens", "langfuse.observation.usage_details.output",
        "langfuse.observation.usage_details.output_tokens", "event.metadata.completion_tokens",
        "event.metadata.output_tokens", "llm.usage.output_tokens", "usage.output_tokens", "usage.completion_tokens",
        "completion_tokens", "output_tokens",
    ]),
    (ColumnRole::OutputTokens, NameScope::SpanColumn, &[
        "usage_details.output", "usage_details.output_tokens", "usage.output", "usage.completion_tokens",
        "usage.output_tokens", "completion_tokens", "output_tokens", "output_token_count", "metrics.completion_tokens",
        "metrics.output_tokens", "span_data.usage.output_tokens",
    ]),
    (ColumnRole::OutputTokens, NameScope::Weave, &["output_tokens", "completion_tokens", "outputTokens"]),
    (ColumnRole::Parent, NameScope::CallTable, &[
        "parent", "parentid", "parentspanid", "parentstepid", "parentobservationid",
    ]),
    (ColumnRole::ReasoningTokens, NameScope::Reply, &["thoughts_token_count"]),
    (ColumnRole::ReasoningTokens, NameScope::SpanAttribute, &[
        "gen_ai.usage.reasoning.output_tokens", "gen_ai.usage.reasoning_tokens",
        "llm.token_count.completion_details.reasoning", "ai.usage.reasoningTokens",
    ]),
    (ColumnRole::Round, NameScope::CallTable, &["round", "roundid", "roundnumber"]),
    (ColumnRole::Run, NameScope::CallTable, &[
        "run", "runid", "runname", "traceid", "trace", "experiment", "experimentid", "sessionid", "session",
    ]),
    (ColumnRole::Start, NameScope::CallTable, &[
        "start", "starttime", "startedat", "starttimestamp", "begin", "beginat", "timestamp", "ts", "time", "arrival",
        "arrivaltime", "arrivedat", "createdat", "requesttime", "requestedat", "datetime", "t",
    ]),
    (ColumnRole::Status, NameScope::CallTable, &[
        "status", "statuscode", "httpstatus", "httpstatuscode", "httpcode", "httpresponsestatuscode", "responsestatus",
        "responsecode",
    ]),
    (ColumnRole::Task, NameScope::CallTable, &["task", "taskid", "taskname", "sampleid", "issueid", "instanceid"]),
    (ColumnRole::Tool, NameScope::CallTable, &["tool", "toolname", "genaitoolname", "functionname"]),
    (ColumnRole::TotalTokens, NameScope::LogSuffix, &["totaltokens", "tokencount"]),
    (ColumnRole::TotalTokens, NameScope::Reply, &["total_tokens", "total_token_count"]),
    (ColumnRole::TotalTokens, NameScope::SpanAttribute, &[
        "gen_ai.usage.total_tokens", "llm.usage.total_tokens", "llm.token_count.total", "ai.usage.totalTokens",
        "mlflow.chat.tokenUsage.total_tokens", "langfuse.observation.usage_details.total",
        "event.metadata.total_tokens",
    ]),
    (ColumnRole::TotalTokens, NameScope::SpanColumn, &[
        "usage_details.total", "usage.total", "usage.total_tokens", "total_tokens",
    ]),
    (ColumnRole::Usage, NameScope::LogKey, &["tokenusage", "rundata"]),
    (ColumnRole::Usage, NameScope::LogSuffix, &["tokenusage", "usagedetails"]),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_of_column_names_is_sorted_and_has_no_duplicates() {
        for pair in NAMES.windows(2) {
            assert!((pair[0].0, pair[0].1) < (pair[1].0, pair[1].1), "{pair:?}");
        }
    }

    #[test]
    fn a_column_name_has_only_one_role_in_each_scope() {
        for &(role, scope, list) in NAMES {
            for other in NAMES.iter().filter(|row| row.0 != role && row.1 == scope) {
                assert!(!list.iter().any(|name| other.2.contains(name)), "{role:?} and {other:?}");
            }
        }
    }

    #[test]
    fn folding_drops_case_and_punctuation() {
        assert_eq!(fold("usage.Input_Tokens"), "usageinputtokens");
        assert_eq!(fold("Übergabe (s)"), "übergabes");
        assert_eq!(fold_keeping("Issue #", |c| c == '#').collect::<String>(), "issue#");
    }
}

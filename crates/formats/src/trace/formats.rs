//! The table of recording formats. A format's row holds its facts, and names the functions of its importer.
//!
//! The importers depend on code that asks what a format records. So the rows are kept in a macro: this file takes the
//! facts from it, and `import` the functions.

use crate::trace::model::Header;

/// Passes the rows to the macro `$use_rows`. They are ordered by number of users, and detection takes the first match.
///
/// A row has the name of its constant, the function that reads the format, the other functions of its `Importer`, and
/// the fields of its [`Format`]. Functions and fields that it omits have their defaults.
macro_rules! with_formats {
    ($use_rows:ident) => {
        $use_rows! {
            RECORDER, recorder::read, { sniff: recorder::sniff }, {
                name: "recorder",
                about: "files of `brooks record`",
                obtain: "Run a Python or Node program as in `brooks record -o run.jsonl -- python job.py`.",
                exact: "The start, duration, status, model, tokens, task and thread of every attempt, and the \
                        provider's rate limits.",
                inferred: "Workers, batches, stages and shared servers follow from the times. Threads that take turns \
                           and never overlap are taken to wait for each other.",
                keys: &["recorder", "start", "duration_s", "task"],
            }
            CLAUDE_CODE, claude_code::read, {
                sniff: claude_code::sniff,
                companions: claude_code::companions,
                units: claude_code::units,
                marks: claude_code::marks,
            }, {
                name: "claude-code",
                about: "sessions of Claude Code, with their subagents",
                obtain: "Claude Code writes ~/.claude/projects/PROJECT/SESSION.jsonl, with subagents in the same \
                         folder or in SESSION/subagents/. Pass a file or a whole project folder.",
                exact: "Agent, model and tool of every call; input tokens with their cached parts by lifetime; advisor \
                        calls; the end of every call and tool; the tool that started each subagent; files read and \
                        written; errors.",
                inferred: "A call starts with the input it answers. Output tokens are estimated from the length of the \
                           answer if only a count from the middle of the stream is recorded. Time from the end of a \
                           turn to the next typed prompt counts as waiting for a person. Waiting for a permission is \
                           part of the time of the tool. Test runs are recognized by their shell command. The last call \
                           of a subagent may be missing if the subagent appears only in progress records. A tool \
                           without a result ends when its agent goes on. Time in failed calls is lost. Sessions that \
                           repeat lines of each other, and those of an agent team, are one run.",
                keys: &["sessionId", "isSidechain", "parentUuid"],
                program: RecordedProgram::CodingAgent,
                input_tokens: InputTokens::Always,
                // Claude Code stops commands after ten minutes by default.
                tool_timeout_s: Some(600.0),
            }
            OTLP, otlp::read, { sniff: otlp::sniff, marks: spans::marks }, {
                name: "otlp",
                about: "OpenTelemetry spans: OTLP JSON or JSON lines, Grafana Tempo exports, Jaeger UI JSON, MLflow \
                        trace JSON",
                obtain: "OpenTelemetry: the collector's file exporter (format: json), or an OTLP file exporter in the \
                         program. Tempo: GET /api/traces/ID, or Export in Grafana's trace view. Jaeger: JSON, at the \
                         top right of a trace, or GET /api/traces/ID. MLflow: trace.to_json(), or traces.json among the \
                         artifacts of a trace.",
                exact: "Times in microseconds, nesting of spans, model names, token counts, tools, error types, and \
                        agents that spans name (gen_ai.agent.name and similar attributes).",
                inferred: "Of nested model spans with one response, only the innermost counts as a call. Without an \
                           agent name, the agent is the service or the root span. Concurrent agents with the same name \
                           get a number each. Without links, a call follows the previous tools and call of its agent. A \
                           call or tool without an end lasts until the next step of its agent. Time in failed calls \
                           without output tokens is lost. Files with spans of one trace are one run.",
                keys: &["resourceSpans", "scopeSpans", "spanId", "traceId"],
                program: RecordedProgram::Framework,
            }
            OBSERVATIONS, observations::read, { sniff: observations::sniff, marks: spans::marks }, {
                name: "observations",
                about: "spans in any JSON container: Langfuse, Phoenix, LangSmith, Weave, MLflow, Monocle, ClickHouse \
                        rows, or others with --columns",
                obtain: "Langfuse: GET /api/public/traces/ID, or the JSON of a trace, or an export of observations. \
                         Phoenix: GET /v1/projects/P/spans, or \
                         client.spans.get_spans_dataframe().to_json(orient='records', lines=True). LangSmith: \
                         client.list_runs(), one run per line. Weave: client.get_calls(), one call per line, or Export \
                         to JSON lines. MLflow: mlflow.search_traces().to_json(orient='records', lines=True).",
                exact: "Times in the resolution of the file (Phoenix data frames: milliseconds), nesting of spans, \
                        model names, token counts of the innermost calls, tools.",
                inferred: "As for otlp. A span without a kind, but with model and tokens, is a call. Times without a \
                           zone are UTC. A duration without a unit has that of a numeric start, or nanoseconds in \
                           ClickHouse; any other gets a warning. Patches of LangSmith and events of BeeAI are merged.",
                keys: &["start_time", "parent_id", "traceId", "parentObservationId"],
                program: RecordedProgram::Framework,
            }
            CODEX, codex::read, { sniff: codex::sniff, marks: codex::marks }, {
                name: "codex",
                about: "rollouts of the Codex command line, with their subagents",
                obtain: "Codex writes ~/.codex/sessions/YEAR/MONTH/DAY/rollout-TIME-ID.jsonl. Pass a file, or a \
                         folder, which connects subagents with the threads that started them.",
                exact: "Tokens of every call with their cached parts, the end of every call, tools with their exit \
                        codes, files in patches, the thread that started each thread.",
                inferred: "A call starts with the input it answers. Older versions write a tool call when it has \
                           ended: its start is the end minus the recorded duration, within the call that requested it. \
                           Time from the end of a turn to the next prompt counts as waiting for a person. Waiting for \
                           an approval is part of the time of the tool. Test runs are recognized by their shell \
                           command. Time in failed calls is lost. Records that a thread repeats from the one it \
                           continues are left out.",
                keys: &["timestamp", "type", "payload", "session_meta"],
                program: RecordedProgram::CodingAgent,
                input_tokens: InputTokens::Always,
                allows_suffix: true,
                reports_usage_windows: true,
            }
            GEMINI_CLI, gemini_cli::read, { sniff: gemini_cli::sniff, marks: gemini_cli::marks }, {
                name: "gemini-cli",
                about: "sessions of Gemini CLI, .json or .jsonl",
                obtain: "Gemini CLI writes ~/.gemini/tmp/PROJECT/chats/session-TIME-ID.json or .jsonl, and subagents \
                         to chats/SESSION/ID.jsonl.",
                exact: "Tokens of every call with their cached parts, models, tools with their ends and errors, files \
                        read and written.",
                inferred: "A call starts with the input that it answers and ends with the request of its first tool, \
                           as the id of the tool has it, else with its message. Time from an answer to the next prompt \
                           counts as waiting for a person. Tool results are not prompts. Files with the same session id \
                           are one run.",
                keys: &["sessionId", "projectHash", "messages"],
                program: RecordedProgram::CodingAgent,
                input_tokens: InputTokens::Always,
            }
            OPENCODE, opencode::read, { sniff: opencode::sniff, marks: opencode::marks }, {
                name: "opencode",
                about: "exported sessions of opencode",
                obtain: "opencode export SESSION > session.json; in opencode 2: opencode session export SESSION > \
                         session.json",
                exact: "Start, tokens and model of every call, tools with start, end and errors, files read and \
                        written.",
                inferred: "A call ends with the start of its last tool, else with its message. All modes, such as plan \
                           and build, are one agent. Time from an answer to the next prompt counts as waiting for a \
                           person. A subagent is a session of its own: export it to the same folder.",
                keys: &["info", "messages", "parts"],
                program: RecordedProgram::CodingAgent,
                input_tokens: InputTokens::Always,
            }
            CLINE, cline::read, { sniff: cline::sniff, marks: cline::marks }, {
                name: "cline",
                about: "tasks of Cline and Roo Code: ui_messages.json",
                obtain: "Cline writes tasks/ID/ui_messages.json into its folder of the editor's global storage.",
                exact: "Tokens of every call with their cached parts, models, tools with their files.",
                inferred: "A call starts with the input that it answers and ends with its first tool or question, else \
                           with the last part of its answer. A tool lasts until the next message. Time from a question \
                           or a result to the reply counts as waiting for a person.",
                keys: &["ts", "type", "say", "ask"],
                program: RecordedProgram::CodingAgent,
                input_tokens: InputTokens::Always,
            }
            COPILOT_CLI, copilot_cli::read, { sniff: copilot_cli::sniff, marks: copilot_cli::marks }, {
                name: "copilot-cli",
                about: "events of Copilot CLI",
                obtain: "Copilot CLI writes ~/.copilot/session-state/ID/events.jsonl.",
                exact: "Start and end of every turn and tool, output tokens, models, errors, files read and written.",
                inferred: "A call starts with its turn, else with the input that it answers. Input tokens of calls are \
                           not recorded. Time from an answer to the next prompt counts as waiting for a person. Calls \
                           inside a tool are those of the subagent that it started.",
                keys: &["type", "data", "parentId"],
                program: RecordedProgram::CodingAgent,
            }
            PI, pi::read, { sniff: pi::sniff, marks: pi::marks }, {
                name: "pi",
                about: "sessions of pi and OpenClaw",
                obtain: "pi writes ~/.pi/agent/sessions/PROJECT/TIME_ID.jsonl, OpenClaw \
                         ~/.openclaw/agents/AGENT/sessions/ID.jsonl.",
                exact: "Tokens of every call with their cached parts, models, ends of calls and tools, the time to the \
                        first token.",
                inferred: "A call starts with its message, and a tool with the end of the call that requested it. Time \
                           from an answer to the next prompt counts as waiting for a person.",
                keys: &["type", "parentId", "message"],
                program: RecordedProgram::CodingAgent,
                input_tokens: InputTokens::Always,
            }
            SWE_AGENT, swe_agent::read, { sniff: swe_agent::sniff }, {
                name: "swe-agent",
                about: "trajectories of SWE-agent (.traj) and mini-swe-agent (.traj.json)",
                obtain: "SWE-agent writes trajectories/USER/RUN/INSTANCE/INSTANCE.traj, mini-swe-agent \
                         INSTANCE.traj.json.",
                exact: "Calls and tools in their order; in SWE-agent the time of every tool and, where it counts them, \
                        the tokens of the whole run.",
                inferred: "Calls take no time, since none is recorded. Steps follow one another without a pause.",
                keys: &["trajectory", "history", "info", "messages"],
                program: RecordedProgram::CodingAgent,
            }
            ADK, adk::read, { sniff: adk::sniff }, {
                name: "adk",
                about: "sessions of Google's Agent Development Kit",
                obtain: "adk run --save_session AGENT, or GET /apps/APP/users/USER/sessions/ID of adk api_server.",
                exact: "Agents by their names, ends of calls and tools; tokens and models where the events have them.",
                inferred: "A call starts with the event before it. Time from an answer to the next prompt counts as \
                           waiting for a person.",
                keys: &["events", "author", "invocation_id", "invocationId"],
                program: RecordedProgram::Framework,
                input_tokens: InputTokens::Optional,
            }
            LLM_TEAMS, llm_teams::read, {
                sniff: llm_teams::sniff,
                companions: llm_teams::companions,
                units: llm_teams::units,
            }, {
                name: "llm-teams",
                about: "runs of the harness of arXiv 2603.12229: runs.parquet with events.parquet, or run folders with \
                        events.jsonl",
                obtain: "The data folder of github.com/emieczkowski/distributed-llm-teams, or the output folder of its \
                         scripts/run_amdahl_experiment.py. The folder tasks/ beside it provides the names of tasks.",
                exact: "Times of calls, rounds and tests; edits with their paths; claims, blocked claims and \
                        completions; tokens of the whole run.",
                inferred: "The agent of an edit, a completion or a blocked claim is that of the latest reply, since \
                           the recorder has one thread. The task of a step is inferred from the files it writes, if \
                           tasks/ is present. The latency of a reply that arrives during a test includes the remaining \
                           time of that test. The tables have no tokens of single calls.",
                keys: &["run_dir", "round", "agent_reply"],
                names_unlisted_tasks: true,
            }
            TABLE, table::read, { sniff: sniff_table }, {
                name: "table",
                about: "any table of calls in CSV, .xlsx, JSON lines or Parquet; kv-cache-tester, Azure LLM inference, \
                        Mooncake and BurstGPT are recognized by their columns, and so is the stream-json output of \
                        Claude Code",
                obtain: "Write one row per call with its request id, agent, model, tokens, start, and end or duration. \
                         Describe any other log with --columns, as docs/how-to/calls.md explains. The public traces are \
                         at github.com/callanjfox/kv-cache-tester, Azure/AzurePublicDataset, kvcache-ai/Mooncake and \
                         HPMLL/BurstGPT.",
                exact: "The values of columns: times, agents, models, tokens, tools, tasks, rounds, runs and parents. \
                        In kv-cache-tester also subagents and the time to the first token.",
                inferred: "Columns are matched by name, and units of times by size, unless --columns or a known format \
                           defines them; every match is reported. In kv-cache-tester, dependencies follow from the \
                           order of time, and the start of a subagent from its duration. A log without durations can be \
                           priced, but not simulated. A lone time stamp is the start or the end of its call, whichever \
                           fits the order of the calls. Without request ids, a pause of ten minutes ends a request. \
                           Time in failed calls without output tokens is lost. Copies of a row and frames of a stream \
                           are one call, missing durations are estimated, and starts are repaired if stamps are coarse \
                           or late.",
                keys: &["start", "end", "duration", "agent"],
                is_any_table: true,
            }
            #[cfg(feature = "recordings")]
            INSPECT, inspect::read, { sniff: inspect::sniff }, {
                name: "inspect",
                about: "logs of Inspect AI, .eval or .json; every sample is an agent",
                obtain: "Inspect writes one file per evaluation to ./logs (INSPECT_LOG_DIR): pass that file. `inspect \
                         log convert --to eval` converts older logs.",
                exact: "Samples; model and tool calls with start, end, tokens and working time (x.working_us, without \
                        waiting for a connection or a retry, which is x.wait_us of a call); error types; status and \
                        score.",
                inferred: "Dependencies between steps, from the order of time. Every sample is an agent, and so is \
                           every agent inside a sample. Ends of calls in old logs, from the duration of the answer. \
                           Calls of scorers have the class verify. Time in failed calls without output tokens is lost.",
                keys: &["eval", "samples", "inspect_ai", "task_id"],
                allows_suffix: true,
                has_independent_samples: true,
            }
            ATIF, atif::read, { sniff: atif::sniff, units: atif::units }, {
                name: "atif",
                about: "trajectories in ATIF, the Agent Trajectory Interchange Format of Harbor",
                obtain: "Harbor writes agent/trajectory.json into the folder of each trial. Other tools export the \
                         same format.",
                exact: "End of every call, tokens, models and tool names. Agents, and subagents whose trajectories are \
                        included.",
                inferred: "A call starts at the time of the previous step. The time of tools is therefore part of the \
                           call after them, and tools have no duration of their own. Files to which a trajectory refers \
                           belong to its run.",
                keys: &["schema_version", "agent", "steps"],
                program: RecordedProgram::CodingAgent,
                input_tokens: InputTokens::Optional,
            }
        }
    };
}
pub(super) use with_formats;

/// The kind of program that a format records.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RecordedProgram {
    CodingAgent,
    /// Its runs are the requests of a workflow.
    Framework,
    Other,
}

/// Whether a format records the input tokens of its calls.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum InputTokens {
    /// A file without them is tried as a table, and gets a warning if that fails too.
    Always,
    /// A file without them is tried as a table.
    Optional,
    Unchecked,
}

/// The facts about a recording format. The fields from `name` to `keys` are described in `Importer`.
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct Format {
    pub(super) name: &'static str,
    pub(super) about: &'static str,
    pub(super) obtain: &'static str,
    pub(super) exact: &'static str,
    pub(super) inferred: &'static str,
    pub(super) keys: &'static [&'static str],
    pub(super) program: RecordedProgram,
    pub(super) input_tokens: InputTokens,
    /// A native trace may name the format with a suffix, such as `codex-rollout`.
    allows_suffix: bool,
    /// The program stops a tool after this many seconds, so a longer tool call includes a wait.
    pub tool_timeout_s: Option<f64>,
    /// The calls state how much of a subscription's usage windows is used.
    pub reports_usage_windows: bool,
    /// Without its list of tasks, a run still names the tasks, but not their files or dependencies.
    pub names_unlisted_tasks: bool,
    /// The agents of a run are the samples of an evaluation, and do not work together.
    pub has_independent_samples: bool,
    /// The columns are matched by name or by a mapping, and not by a known layout.
    pub is_any_table: bool,
}

const DEFAULTS: Format = Format {
    name: "",
    about: "",
    obtain: "",
    exact: "",
    inferred: "",
    keys: &[],
    program: RecordedProgram::Other,
    input_tokens: InputTokens::Unchecked,
    allows_suffix: false,
    tool_timeout_s: None,
    reports_usage_windows: false,
    names_unlisted_tasks: false,
    has_independent_samples: false,
    is_any_table: false,
};

/// A build without an importer still knows its facts, because it can read a native copy of such a recording.
macro_rules! facts {
    ($($(#[$condition:meta])? $id:ident, $read:path, { $($functions:tt)* }, { $($facts:tt)* })*) => {
        $(pub(super) const $id: Format = Format { $($facts)* ..DEFAULTS };)*
        static FORMATS: &[Format] = &[$($id),*];
    };
}
with_formats!(facts);

/// Returns the format with a name, or the defaults for a simulation or an unknown source.
pub(super) fn named(name: &str) -> &'static Format {
    let mut formats = FORMATS.iter();
    let found = formats.find(|format| format.name == name || (format.allows_suffix && name.starts_with(format.name)));
    found.unwrap_or(&DEFAULTS)
}

/// Returns true for the format of a coding agent. The name may have a suffix, such as a version.
pub fn records_coding_agent(name: &str) -> bool {
    FORMATS.iter().any(|format| format.program == RecordedProgram::CodingAgent && name.starts_with(format.name))
}

impl Header {
    /// Returns the facts about the format in which the run was recorded.
    #[doc(hidden)]
    pub fn source_format(&self) -> &'static Format {
        named(&self.source.format)
    }
}

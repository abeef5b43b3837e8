//! Each provider's reply gives the same counts in a file of `brooks record` and in every importer that can hold it.

use brooks::internal::recorder::RecordedProgram;
use brooks::internal::scenario::PriceFile;
use brooks::internal::trace::TraceStep;
use brooks::internal::trace::import::response_usage;
use brooks::internal::trace::read::{Memory, runs_of_scenario};
use serde_json::{Value, json};

use crate::support::files::file;
use crate::support::json::lines;

const START: f64 = 1.8e9;
const MINI_SWE_AGENT: &str = "mini-swe-agent";

/// The usage in a provider's reply, and its right counts.
struct Case {
    name: &'static str,
    model: &'static str,
    /// The key of the usage in the reply.
    key: &'static str,
    usage: Value,
    /// The whole input, the cache reads, the cache writes and the output.
    counts: [u64; 4],
}

fn claude_thinking() -> Case {
    Case {
        name: "Claude's thinking is part of its output",
        model: "claude-sonnet-5",
        key: "usage",
        usage: json!({
            "input_tokens": 1000, "cache_read_input_tokens": 300, "cache_creation_input_tokens": 0,
            "output_tokens": 2000, "output_tokens_details": { "thinking_tokens": 1800 },
        }),
        counts: [1300, 300, 0, 2000],
    }
}

fn gemini_tool_use() -> Case {
    Case {
        name: "the results of Gemini's tools are input",
        model: "gemini-2.5-pro",
        key: "usageMetadata",
        usage: json!({
            "promptTokenCount": 200, "toolUsePromptTokenCount": 800, "candidatesTokenCount": 50,
            "thoughtsTokenCount": 20, "cachedContentTokenCount": 100, "totalTokenCount": 1070,
        }),
        counts: [1000, 100, 0, 70],
    }
}

fn claude_compaction() -> Case {
    let iteration = |kind: &str, input: u32, output: u32| {
        json!({
            "type": kind, "input_tokens": input, "output_tokens": output, "cache_read_input_tokens": 100,
            "cache_creation_input_tokens": 0,
            "cache_creation": { "ephemeral_5m_input_tokens": 0, "ephemeral_1h_input_tokens": 0 },
        })
    };
    Case {
        name: "a compaction is billed beside the message",
        model: "claude-sonnet-5",
        key: "usage",
        usage: json!({
            "input_tokens": 2000, "output_tokens": 100, "cache_read_input_tokens": 200, "cache_creation_input_tokens": 0,
            "iterations": [iteration("compaction", 9000, 500), iteration("message", 900, 40), iteration("message", 1100, 60)],
        }),
        counts: [11_300, 300, 0, 600],
    }
}

fn cases() -> Vec<Case> {
    vec![
        claude_thinking(),
        claude_compaction(),
        gemini_tool_use(),
        Case {
            name: "Gemini's Python SDK has other names, and the total may be missing",
            model: "gemini-2.5-pro",
            key: "usage_metadata",
            usage: json!({
                "prompt_token_count": 200, "tool_use_prompt_token_count": 800, "candidates_token_count": 50,
                "thoughts_token_count": 20, "cached_content_token_count": null,
            }),
            counts: [1000, 0, 0, 70],
        },
        Case {
            name: "Gemini's Interactions API",
            model: "gemini-2.5-flash",
            key: "usage",
            usage: json!({
                "total_input_tokens": 1000, "total_output_tokens": 150, "total_thought_tokens": 50,
                "total_cached_tokens": 400, "total_tool_use_tokens": 30, "total_tokens": 1230,
            }),
            counts: [1030, 400, 0, 200],
        },
        Case {
            name: "Gemini's thinking is only in the total of its API for OpenAI's clients",
            model: "gemini-2.5-pro",
            key: "usage",
            usage: json!({ "prompt_tokens": 1000, "completion_tokens": 100, "total_tokens": 1900 }),
            counts: [1000, 0, 0, 900],
        },
        Case {
            name: "Grok's reasoning is beside its output",
            model: "grok-4",
            key: "usage",
            usage: json!({
                "prompt_tokens": 1000, "completion_tokens": 100, "total_tokens": 1180,
                "completion_tokens_details": { "reasoning_tokens": 80 },
            }),
            counts: [1000, 0, 0, 180],
        },
        Case {
            name: "LiteLLM has added Claude's compaction",
            model: "claude-sonnet-5",
            key: "usage",
            usage: json!({
                "prompt_tokens": 11_000, "completion_tokens": 600, "total_tokens": 11_600,
                "iterations": [{ "type": "compaction", "input_tokens": 9000, "output_tokens": 500 }],
            }),
            counts: [11_000, 0, 0, 600],
        },
        Case {
            name: "OpenAI's reasoning is part of its output",
            model: "gpt-6-sol",
            key: "usage",
            usage: json!({
                "prompt_tokens": 1000, "completion_tokens": 100, "total_tokens": 1100,
                "prompt_tokens_details": { "cached_tokens": 600 }, "completion_tokens_details": { "reasoning_tokens": 80 },
            }),
            counts: [1000, 600, 0, 100],
        },
    ]
}

fn recorded(case: &Case) -> String {
    let hashes = json!({ "text": "", "ids": "" });
    let event = json!({ "call": {
        "process": 1, "thread": 1, "start": START, "duration_s": 3, "status": 200, "model": case.model,
        "is_embedding": false, "usage": case.usage, "tier": case.usage["serviceTier"], "server": "other",
        "limits": {}, "body": 1,
        "request": hashes, "reply": hashes,
    }});
    let program = RecordedProgram::from_events(response_usage, &mut |sink| {
        sink(event.to_string().as_bytes());
        Ok(())
    });

    let mut rows = Vec::new();
    program.expect("an event").write(&mut rows).expect("written");
    String::from_utf8(rows).expect("text")
}

/// Returns a file in each format that holds the reply, with the name of the format.
fn recordings(case: &Case) -> Vec<(&'static str, String)> {
    let reply = json!({ "model": case.model, case.key: case.usage });
    let span = json!({
        "name": "chat", "context": { "trace_id": "t", "span_id": "a" }, "parent_id": null,
        "start_time": START, "end_time": START + 3.0,
        "attributes": { "openinference.span.kind": "LLM", "output.value": reply.to_string() },
    });
    let run = json!({ "id": "a", "run_type": "llm", "start_time": START, "end_time": START + 3.0, "outputs": reply });
    let span_with_usage = json!({
        "span_id": "a", "trace_id": "t", "span_kind": "llm", "start_time": START, "end_time": START + 3.0,
        "model": case.model, case.key: case.usage,
    });
    let row = json!({ "start": START, "duration_s": 3, "response": reply });
    let answer = json!({ "role": "assistant", "extra": { "response": { "model": case.model, "usage": case.usage } } });
    let trajectory = json!({ "trajectory_format": "mini-swe-agent-1", "messages": [answer] });

    vec![
        ("the recorder", recorded(case)),
        ("a span", lines(&[span])),
        ("an export", lines(&[run])),
        ("a row of spans", lines(&[span_with_usage])),
        ("a table", lines(&[row])),
        (MINI_SWE_AGENT, trajectory.to_string()),
    ]
}

fn only_call(text: &str) -> Option<TraceStep> {
    let files = [file("log.json", text)];
    let runs = runs_of_scenario(&Memory::new(&files), "log.json", None).ok()?;
    runs.traces.iter().flat_map(|trace| &trace.steps).find(|step| step.tokens().is_some()).cloned()
}

fn counts(text: &str) -> Option<[u64; 4]> {
    let tokens = only_call(text)?.tokens()?;
    Some([tokens.input(), tokens.cache_read, tokens.cache_write + tokens.cache_write_1h, tokens.output])
}

#[test]
fn every_reader_counts_each_reply_right() {
    let mut wrong = Vec::new();
    for case in cases() {
        for (format, text) in recordings(&case) {
            let found = counts(&text);
            if found != Some(case.counts) {
                wrong.push(format!("{}, in {format}: {found:?} instead of {:?}", case.name, case.counts));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn every_reader_bills_audio_tiers_and_long_caches() {
    let gemini = Case {
        name: "Gemini's audio in the flex tier",
        model: "gemini-house",
        key: "usageMetadata",
        usage: json!({
            "promptTokenCount": 5000, "candidatesTokenCount": 50, "cachedContentTokenCount": 1000, "serviceTier": "flex",
            "promptTokensDetails": [{ "modality": "TEXT", "tokenCount": 2000 }, { "modality": "AUDIO", "tokenCount": 3000 }],
            "cacheTokensDetails": [{ "modality": "AUDIO", "tokenCount": 1000 }],
        }),
        counts: [5000, 1000, 0, 50],
    };
    let writes = json!({ "ttl_30m_tokens": 3000, "ttl_12h_tokens": 4000 });
    let openai = Case {
        name: "OpenAI's 12-hour cache",
        model: "gpt-house",
        key: "usage",
        usage: json!({
            "input_tokens": 8000, "output_tokens": 50, "total_tokens": 8050,
            "input_tokens_details": { "cached_tokens": 0, "cache_write_tokens": 7000, "cache_write_tokens_details": writes },
        }),
        counts: [8000, 0, 7000, 50],
    };
    let table = "models:
  gemini-house: { input: 1, audio_input: 3, cached_input: 0.1, output: 10, flex: 0.5 }
  gpt-house: { input: 2, cache_write: 2.5, output: 10 }
";
    let table = PriceFile::parse("prices.yaml", table.as_bytes()).expect("a table");

    // In millionths of a dollar.
    let gemini_cost = 0.5 * (2000.0 + 2000.0 * 3.0 + 1000.0 * 0.1 + 50.0 * 10.0);
    let openai_cost = 1000.0 * 2.0 + 3000.0 * 2.5 + 4000.0 * 5.0 + 50.0 * 10.0;
    for (case, expected) in [(gemini, gemini_cost), (openai, openai_cost)] {
        let prices = table.find(case.model).expect("a price").prices;
        // mini-swe-agent stores the usage in LiteLLM's notation, which has none of these.
        for (format, text) in recordings(&case).into_iter().filter(|(format, _)| *format != MINI_SWE_AGENT) {
            assert_eq!(counts(&text), Some(case.counts), "{}, in {format}", case.name);
            let tokens = only_call(&text).and_then(|call| call.tokens()).expect("a call");
            let cost = tokens.cost(prices).expect("a cost") * 1e6;
            assert!((cost - expected).abs() < 1e-6, "{}, in {format}: {cost} instead of {expected}", case.name);
        }
    }
}

#[test]
fn a_refusal_belongs_to_the_model_behind_its_deployment() {
    let row = |start: f64, model: &str, answered: Option<&str>, status: u32| {
        json!({
            "recorder": 1, "start": START + start, "duration_s": 1, "task": "item-1", "status": status, "model": model,
            "response_model": answered,
        })
    };
    let rows = [
        row(0.0, "prod", None, 429),
        row(2.0, "prod", Some("gpt-6-sol"), 200),
        // Only one request for this model has fallen back to another.
        row(4.0, "gpt-6-luna", None, 429),
        row(6.0, "gpt-6-luna", Some("gpt-6-sol"), 200),
        row(8.0, "gpt-6-luna", None, 200),
    ];

    let files = [file("run.jsonl", lines(&rows))];
    let runs = runs_of_scenario(&Memory::new(&files), "run.jsonl", None).expect("a recording");
    let trace = &runs.traces[0];
    let models: Vec<&str> = trace.steps.iter().filter_map(|step| trace.model_of(step)).collect();
    assert_eq!(models, ["gpt-6-sol", "gpt-6-sol", "gpt-6-luna", "gpt-6-sol", "gpt-6-luna"]);
}

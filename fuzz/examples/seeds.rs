//! Writes the synthetic files of the project's tests to `corpus/`, a folder a target: what fuzzing starts from.

use std::fs;
use std::path::Path;

use brooks::internal::commands::open_inspect_pilot;
use brooks::internal::scenario::PriceFile;
use brooks::internal::trace::import::IMPORTERS;
use brooks_fuzz::MARK;

#[allow(dead_code)]
#[path = "../../tests/it/trace/import_sessions/fixtures.rs"]
mod sessions;
#[allow(dead_code)]
#[path = "../../tests/it/trace/import_tables/fixtures.rs"]
mod tables;
#[allow(dead_code)]
#[path = "../../tests/it/trace/import_teams/fixtures.rs"]
mod teams;

/// A prompt, a call and a tool in each format that has no fixture file.
const CHATS: [(&str, &str); 8] = [
    (
        "gemini-cli",
        r#"{"sessionId":"s","projectHash":"h","messages":[{"id":"u","type":"user","timestamp":"2026-05-28T20:00:00Z"},
{"id":"a","type":"gemini","timestamp":"2026-05-28T20:00:09Z","model":"m","tokens":{"input":9,"output":1,"cached":5,"thoughts":2},
"toolCalls":[{"id":"t","name":"write_file","args":{"file_path":"a"},"status":"success","timestamp":"2026-05-28T20:00:12Z"}]}]}"#,
    ),
    (
        "opencode",
        r#"{"info":{"id":"s","projectID":"p"},"messages":[{"info":{"id":"u","role":"user","time":{"created":1780000000000}}},
{"info":{"id":"a","role":"assistant","time":{"created":1780000001000,"completed":1780000009000},"modelID":"m",
"tokens":{"input":9,"output":1,"cache":{"read":8,"write":1}}},"parts":[{"type":"tool","callID":"t","tool":"write",
"state":{"status":"completed","input":{"filePath":"a"},"time":{"start":1780000007000,"end":1780000009000}}}]}]}"#,
    ),
    (
        "cline",
        r#"[{"ts":1780000000000,"type":"say","say":"task"},
{"ts":1780000001000,"type":"say","say":"api_req_started","text":"{\"tokensIn\":9,\"tokensOut\":1,\"cacheReads\":8}"},
{"ts":1780000009000,"type":"say","say":"tool","text":"{\"tool\":\"newFileCreated\",\"path\":\"a\"}"}]"#,
    ),
    (
        "copilot-cli",
        r#"{"type":"session.start","data":{"sessionId":"s","copilotVersion":"1"},"timestamp":"2026-05-28T20:00:00Z"}
{"type":"user.message","data":{"content":"a"},"timestamp":"2026-05-28T20:00:01Z"}
{"type":"assistant.message","data":{"outputTokens":9},"timestamp":"2026-05-28T20:00:09Z"}
{"type":"tool.execution_start","data":{"toolCallId":"t","toolName":"create","arguments":{"path":"a"}},"timestamp":"2026-05-28T20:00:09Z"}
{"type":"tool.execution_complete","data":{"toolCallId":"t","success":true},"timestamp":"2026-05-28T20:00:12Z"}"#,
    ),
    (
        "pi",
        r#"{"type":"session","version":3,"id":"s","timestamp":"2026-05-28T20:00:00Z","cwd":"/"}
{"type":"message","id":"u","timestamp":"2026-05-28T20:00:01Z","message":{"role":"user","content":"a"}}
{"type":"message","id":"a","timestamp":"2026-05-28T20:00:09Z","message":{"role":"assistant","model":"m","usage":{"input":9,"output":1},"content":[{"type":"toolCall","id":"t","name":"write","arguments":{"path":"a"}}]}}
{"type":"message","id":"r","timestamp":"2026-05-28T20:00:12Z","message":{"role":"toolResult","toolCallId":"t"}}"#,
    ),
    (
        "recorder",
        r#"{"recorder":1,"start":1780000000,"duration_s":1,"task":"item-1","status":429,"model":"m","thread":1,"limit_requests":9}
{"recorder":1,"start":1780000002,"duration_s":1,"task":"item-1","status":200,"model":"m","input_tokens":9,"output_tokens":1,"thread":1}
{"recorder":1,"start":1780000003,"duration_s":2,"task":"item-2","status":200,"model":"m","thread":2,"after":["item-1"]}"#,
    ),
    (
        "swe-agent",
        r#"{"trajectory":[{"action":"find_file a","observation":"a","execution_time":2}],
"info":{"model_stats":{"tokens_sent":70,"api_calls":1}}}"#,
    ),
    (
        "adk",
        r#"{"id":"s","appName":"a","events":[{"id":"u","invocationId":"i","author":"user","timestamp":1780000000},
{"id":"a","author":"lead","timestamp":1780000009,"content":{"parts":[{"functionCall":{"id":"f","name":"n"}}]},
"usageMetadata":{"promptTokenCount":9,"candidatesTokenCount":1}},
{"id":"r","author":"lead","timestamp":1780000012,"content":{"parts":[{"functionResponse":{"id":"f","name":"n"}}]}}]}"#,
    ),
];

/// A price file in brooks's own format, and in those of `LiteLLM` and models.dev.
const PRICES: [&str; 3] = [
    "date: 2026-01-01\nmodels:\n  m: { input: 3, output: 15, cached_input: 0.3 }\n",
    r#"{"m":{"litellm_provider":"p","input_cost_per_token":3e-6,"output_cost_per_token":1.5e-5,
"input_cost_per_token_above_200k_tokens":6e-6,"tiered_pricing":[{"range":[0,9]},{"range":[9,99],"input_cost_per_token":1e-6}]}}"#,
    r#"{"p":{"models":{"m":{"cost":{"input":3,"output":15,"cache_read":0.3,"tiers":[{"tier":{"size":9},"input":6}]}}}}}"#,
];

/// Two epochs of two samples.
const INSPECT_PILOT: &str = r#"{"eval":{"task":"t","model":"m"},"results":{"scores":[{"scorer":"s"}]},"samples":[
{"id":1,"epoch":1,"scores":{"s":{"value":"C","answer":"a"}},"model_usage":{"m":{"input_tokens":3,"output_tokens":7}}},
{"id":1,"epoch":2,"scores":{"s":{"value":"I","answer":"b"}},"working_time":2},
{"id":2,"epoch":1,"scores":{"s":{"value":1,"answer":"a"}}},{"id":2,"epoch":2,"scores":{"s":{"value":0.5}}}]}"#;

/// Stands in for the fuzzer: the library is instrumented, and this program counts nothing.
#[unsafe(no_mangle)]
extern "C" fn __sanitizer_cov_8bit_counters_init(_start: *const u8, _end: *const u8) {}

/// The same for the table of places.
#[unsafe(no_mangle)]
extern "C" fn __sanitizer_cov_pcs_init(_start: *const usize, _end: *const usize) {}

/// The same for calls through pointers.
#[unsafe(no_mangle)]
extern "C" fn __sanitizer_cov_trace_pc_indir(_callee: usize) {}

fn main() -> std::io::Result<()> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let put = |target: &str, name: &str, bytes: &[u8]| {
        let folder = root.join("corpus").join(target);
        fs::create_dir_all(&folder)?;
        fs::write(folder.join(name), bytes)
    };
    let mut unseeded: Vec<&str> = IMPORTERS.iter().map(|importer| importer.name).collect();
    let mut import = |format: &str, name: &str, bytes: &[u8]| {
        unseeded.retain(|other| *other != format);
        put("importers", &format!("{format}-{name}"), &[format.as_bytes(), bytes].join(&b'\n'))
    };
    for (format, text) in CHATS {
        import(format, "chat", text.as_bytes())?;
    }
    for (target, files) in [("claude-code", sessions::claude_session()), ("codex", sessions::codex_threads())] {
        for (place, file) in files.iter().enumerate() {
            import(target, &format!("alone-{place}"), &file.bytes)?;
        }
        let all: Vec<&[u8]> = files.iter().map(|file| &file.bytes[..]).collect();
        import(target, "together", &all.join(MARK.as_bytes()))?;
    }
    for (place, (target, bytes)) in tables::files().into_iter().enumerate() {
        import(target, &format!("by-hand-{place}"), &bytes)?;
    }
    // Not packed, so that no checksum stands in the way of a change.
    let entries = tables::log_entries();
    let header = entries[0].1.trim_end_matches('}');
    let log = format!("{header}}},\"samples\":[{},{}]}}", entries[1].1, entries[2].1);
    import("inspect", "unpacked", log.as_bytes())?;
    let columns = "start:ms=a,end:ms=b,agent=c,model=d,input_tokens=e";
    import("table", "mapped", format!("a,b,c,d,e\n1,2,ann,m,3\n2,9,bo,m,\n{MARK}{columns}").as_bytes())?;
    import("llm-teams", "folder", [teams::LOG, teams::TASKS, teams::RESULTS].join(MARK).as_bytes())?;
    import("llm-teams", "tables", [teams::RUNS, teams::EVENTS, teams::TASKS].join(MARK).as_bytes())?;
    for (target, folder, ending) in [
        ("scenario", "../scenarios", ".yaml"),
        ("profile", "../scenarios/profiles", ".yaml"),
        ("baseline", "../baselines", ".json"),
    ] {
        for entry in fs::read_dir(root.join(folder))? {
            let path = entry?.path();
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            if name.ends_with(ending) {
                put(target, &name, &fs::read(&path)?)?;
            }
        }
    }
    let answers = "1,a,x,1,90\n1,a,y,0,80\n1,b,x,1,9\n1,b,x,1,8\n2,a,x,0,70\n2,a,x,0,60\n2,b,y,1,7\n2,b,z,0,9\n";
    put("scenario", "pilot.csv", format!("task,model,answer,right,output_tokens\n{answers}").as_bytes())?;
    let pilot = open_inspect_pilot("f", INSPECT_PILOT.into(), &brooks::no_files());
    assert!(matches!(pilot, Ok(Some(_))), "the seed is no pilot");
    put("scenario", "inspect.json", INSPECT_PILOT.as_bytes())?;
    for (index, text) in PRICES.iter().enumerate() {
        assert!(PriceFile::parse("p", text.as_bytes()).is_ok_and(|file| file.of("m").is_some()), "no price in {text}");
        put("prices", &format!("format-{index}"), text.as_bytes())?;
    }
    put("measurements", "times.csv", b"agents,makespan_s\n1,100\n2,55\n4,31\n8,24\n")?;
    put("measurements", "times.json", br#"[{"agents":1,"time":9},{"agents":2,"time":5},{"agents":4,"time":3}]"#)?;
    put("plan", "web-shop.md", &fs::read(root.join("../scenarios/plans/web-shop.md"))?)?;
    for (index, text) in brooks_fuzz::plans::SEEDS.iter().enumerate() {
        put("plan", &format!("format-{index}"), text.as_bytes())?;
    }
    for (index, text) in ["1h 30m", "2.5k tokens", "15%", "$3.50", "90usd/h", "1..8"].iter().enumerate() {
        put("values", &format!("value-{index}"), text.as_bytes())?;
    }
    put("part", "empty", &[0, 0, 0, 0])?;
    for (target, folder) in [("spans", "../tests/fixtures/spans"), ("native", "../traces")] {
        for entry in fs::read_dir(root.join(folder))? {
            let path = entry?.path();
            if path.is_dir() {
                continue;
            }
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            let bytes = fs::read(&path)?;
            if name.ends_with(".steps.jsonl") {
                put("native", &name, &bytes)?;
            } else if target == "spans" {
                import("otlp", &name, &bytes)?;
                import("observations", &name, &bytes)?;
            }
        }
    }
    assert!(unseeded.is_empty(), "importers without a seed: {unseeded:?}");
    Ok(())
}

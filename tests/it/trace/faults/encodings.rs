//! Recordings that a program on Windows has saved: with the mark of UTF-8, in UTF-16, or in Windows-1252.

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::trace::import_sessions::{claude_session, codex_threads};

/// The text in UTF-8 with its mark, and in UTF-16 of both byte orders.
fn saved(text: &[u8]) -> [Vec<u8>; 3] {
    let text = format!("\u{feff}{}", String::from_utf8_lossy(text));
    let units = |bytes: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(bytes).collect();
    [text.clone().into_bytes(), units(u16::to_le_bytes), units(u16::to_be_bytes)]
}

/// Output of a command on a file in JSON, without the commands in it.
fn output(line: &str, name: &str, bytes: &[u8]) -> Value {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join(name), bytes).expect("written");
    let ran = brooks(&format!("{line} {name} --format json")).within(&folder).run();
    assert_eq!(ran.code, 0, "{name}: {}", ran.stderr);
    ran.json()
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn recordings_are_read_in_every_encoding() {
    let call = json!({
        "event": "model", "timestamp": "2026-05-01T10:00:00Z", "completed": "2026-05-01T10:00:09Z", "model": "é",
        "output": {"usage": {"input_tokens": 10, "output_tokens": 1}},
    });
    let header = json!({"task": "t", "task_id": "i", "packages": {"inspect_ai": "1"}});
    let log = json!({"eval": header, "samples": [{"id": "a", "events": [call]}]}).to_string();
    let step = json!({"source": "agent", "timestamp": "2026-05-01T10:00:09Z", "step_id": 1});
    let trajectory = json!({"schema_version": "ATIF-v1.5", "agent": {"name": "a"}, "steps": [step]}).to_string();
    let fixture = |name: &str| std::fs::read(format!("tests/fixtures/spans/{name}")).expect("a fixture");
    for (name, text) in [
        ("claude.jsonl", claude_session().swap_remove(0).bytes),
        ("rollout-codex.jsonl", codex_threads().swap_remove(0).bytes),
        ("inspect.json", log.into_bytes()),
        ("atif.json", trajectory.into_bytes()),
        ("langfuse.json", fixture("langfuse.json")),
        ("jaeger.json", fixture("jaeger.json")),
        ("native.jsonl", fixture("team.steps.jsonl")),
    ] {
        let plain = output("import auto", name, &text)["traces"].clone();
        assert!(plain.as_array().is_some_and(|traces| !traces.is_empty()), "{name}");
        for bytes in saved(&text) {
            assert_eq!(output("import auto", name, &bytes)["traces"], plain, "{name}: {:x?}", &bytes[..4]);
        }
    }
}

#[test]
fn measurements_in_json_are_read_in_every_encoding() {
    let rows = br#"[{"n":1,"time":100},{"n":2,"time":55},{"n":4,"time":33},{"n":8,"time":21}]"#;
    let plain = output("fit", "t.json", rows)["points"].clone();
    assert_eq!(plain.as_array().map(Vec::len), Some(4));
    for bytes in saved(rows) {
        assert_eq!(output("fit", "t.json", &bytes)["points"], plain, "{:x?}", &bytes[..4]);
    }
}

#[test]
fn text_in_another_encoding_is_refused_with_advice() {
    // The byte 0x92 is an apostrophe in Windows-1252.
    let cases: [(&str, &str, &[u8], &str); 7] = [
        ("fit", "t.csv", b"system,n,seconds\nBob\x92s,1,9\nBob\x92s,2,5\n", "t.csv:2: "),
        ("fit", "t.json", b"[\n{\"system\": \"Bob\x92s\", \"n\": 1, \"seconds\": 9}]", "t.json:2: "),
        ("fit", "t.csv", b"n\0,\0t\0\n\0", "t.csv:1: "),
        ("replay", "t.csv", b"agent,start,end\na,0,5\nBob\x92s,1,7\n", "t.csv:3: "),
        ("replay", "t.csv", b"e\0n\0d\0,\0t\0\n\0", "t.csv"),
        ("plan", "t.csv", b"id,title\n1,Bob\x92s task\n", "t.csv:2: "),
        ("plan", "t.md", b"- [ ] a task\n- [ ] Bob\x92s task\n", "t.md:2: "),
    ];
    for (command, name, bytes, place) in cases {
        let folder = TempDir::new().expect("a folder");
        std::fs::write(folder.path().join(name), bytes).expect("written");
        let ran = brooks(&format!("{command} {name}")).within(&folder).run().fails(2, place);
        assert_eq!(ran.stderr.matches("UTF-8").count(), 2, "the cause and the advice, once each: {}", ran.stderr);
    }
}

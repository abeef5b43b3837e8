//! Running totals of Claude Code's stream-json, placeholders for models, and the dates and columns of plain logs.

use brooks::internal::trace::Trace;
use brooks::internal::trace::read::{Memory, runs_of_scenario};
use serde_json::{Value, json};

use crate::support::binary::brooks;
use crate::support::files::{file, project, root};
use crate::support::json::lines;

fn read(name: &str, text: &str) -> Vec<Trace> {
    let files = [file(name, text)];
    runs_of_scenario(&Memory::new(&files), name, None).expect("a recording").traces
}

fn sample(name: &str) -> String {
    std::fs::read_to_string(root().join("tests/acceptance/replay/inputs/screens").join(name)).expect("a sample")
}

/// Returns the result of a turn with `own` output tokens, after which the running total is `total`.
fn result(session: &str, own: u32, total: u32) -> Value {
    json!({
        "type": "result", "subtype": "success", "session_id": session, "duration_ms": 5000, "duration_api_ms": total,
        "total_cost_usd": f64::from(total) * 1e-4, "usage": { "input_tokens": 10 * own, "output_tokens": own },
        "modelUsage": { "claude-x[1m]": { "inputTokens": 10 * total, "outputTokens": total } },
    })
}

fn output_by_turn(records: &[Value]) -> Vec<u32> {
    let turns = read("stream.jsonl", &lines(records));
    turns.iter().map(|turn| turn.steps.iter().filter_map(|step| step.usage.output).sum()).collect()
}

#[test]
fn stream_turn_has_the_growth_of_its_sessions_totals() {
    let interleaved = [result("a", 100, 100), result("b", 70, 70), result("a", 50, 150), result("b", 10, 80)];
    assert_eq!(output_by_turn(&interleaved), [100, 70, 50, 10]);

    let with_subagent = [result("a", 100, 100), result("a", 50, 400)];
    assert_eq!(output_by_turn(&with_subagent), [100, 300]);

    let with_fork = [result("a", 100, 100), result("fork", 50, 150)];
    assert_eq!(output_by_turn(&with_fork), [100, 50]);
}

#[test]
fn stream_totals_may_start_again_lower_or_higher() {
    let records = [result("a", 100, 100), result("a", 50, 150), result("a", 20, 20), result("a", 900, 900)];
    assert_eq!(output_by_turn(&records), [100, 50, 20, 900]);
}

#[test]
fn zeros_of_a_crash_do_not_restart_stream_totals() {
    let crash = json!({ "type": "result", "session_id": "a", "is_error": true, "total_cost_usd": 0, "modelUsage": {} });
    assert_eq!(output_by_turn(&[result("a", 100, 100), crash, result("a", 50, 150)]), [100, 50]);
}

#[test]
fn stream_replies_get_the_output_that_only_the_totals_count() {
    let reply = |id: &str| {
        let message = json!({ "id": id, "model": "claude-x", "usage": { "input_tokens": 500, "output_tokens": 1 } });
        json!({ "type": "assistant", "session_id": "a", "parent_tool_use_id": null, "message": message })
    };
    let records = [reply("one"), reply("one"), reply("two"), result("a", 100, 100)];
    let turns = read("stream.jsonl", &lines(&records));

    let tokens: Vec<_> = turns[0].steps.iter().map(|step| (step.usage.input, step.usage.output)).collect();
    assert_eq!(tokens, [(Some(500), Some(50)); 2]);
    assert_eq!(turns[0].total("duration_us"), Some(5e6));
}

#[test]
fn a_stream_has_a_run_for_each_turn() {
    assert_eq!(read("stream.jsonl", &sample("stream.jsonl")).len(), 3);
}

#[test]
fn a_named_model_is_preferred_to_one_called_unknown() {
    let trace = read("spans.json", &sample("unknown.json")).remove(0);
    let call = trace.steps.iter().find(|step| step.is_call()).expect("a call");
    assert_eq!(trace.model_of(call), Some("gpt-4o"));
}

#[test]
fn dates_of_logs_give_the_same_instant() {
    for date in [
        "Wed Mar  4 09:00:00 2026",
        "Wed Mar  4 10:00:00 CET 2026",
        "Wed Mar  4 04:00:00 AM EST 2026",
        "Wed Mar 4 11:00:00 2026 +0200",
        "Wed Mar 04 09:00:00 +0000 2026",
        "Wed, 04 Mar 2026 01:00:00 PST",
        "04/Mar/2026:10:00:00 +0100",
        "[04/Mar/2026:09:00:00 +0000]",
    ] {
        let traces = read("log.csv", &format!("start,duration_s\n\"{date}\",5\n"));
        assert_eq!(traces[0].header.origin, "2026-03-04T09:00:00Z", "{date}");
    }
}

#[test]
fn unknown_zone_is_named_with_the_date_as_written() {
    let folder = project(&[("log.csv", "start,duration_s\n\"Wed, 04 Mar 2026 09:00:00 XYT\",5\n")]);
    brooks("replay log.csv").within(&folder).run().fails(2, r#"zone "XYT" in "Wed, 04 Mar 2026 09:00:00 XYT""#);
}

#[test]
fn pairs_of_columns_are_read_as_start_and_end() {
    for header in ["t0,t1", "started,ended", "Started,Finished"] {
        let traces = read("log.csv", &format!("agent,{header}\na,0,5\nb,1,7\na,5,9\n"));
        assert_eq!(traces[0].total("duration_us"), Some(9e6), "{header}");
    }
}

//! Each kind of part in a mapping.

use serde_json::{Value, json};

use super::{CALL_COST, Totals, assert_cost, at, call, lines, replay, run, totals};
use crate::support::notes::Notes;

fn span(id: u32) -> Value {
    let attributes = json!({ "gen_ai.operation.name": "chat", "acme": { "a": 1000, "b": 500, "c": 400 } });
    json!({ "trace_id": "t", "span_id": id, "parent_id": null, "name": "ask", "start_time": at(10 * id),
        "end_time": at(10 * id + 3), "attributes": attributes })
}

#[test]
fn mapping_path_descends_into_objects_lists_and_embedded_text() {
    let row = |start| {
        json!({ "t": at(start), "a": { "b": { "c": { "d": { "e": [{ "n": 1 }, { "n": 1000 }] } } } },
            "raw": json!({ "out": 500 }).to_string(), "log": "done took=3000" })
    };
    let log = lines(&[row(0), row(10)]);

    for list in ["e.1.n", "e[1].n", "e.-1.n"] {
        let columns = format!("start=t,duration:ms=log.took,input_tokens=a.b.c.d.{list},output_tokens=raw.out");
        assert_eq!(totals("log.jsonl", &log, &columns), Totals::standard(2), "{list}");
    }
}

#[test]
fn mapping_that_sums_input_columns_counts_cached_tokens_once() {
    let row = json!({ "start": at(0), "end": at(3), "input_tokens": 600, "cache_read_input_tokens": 400, "o": 500 });
    let columns = "input_tokens=input_tokens+cache_read_input_tokens,output_tokens=o,model:=gpt-4.1";
    assert_eq!(totals("log.jsonl", &lines(&[row]), columns), Totals::standard(1));
}

#[test]
fn model_name_given_in_a_mapping_determines_the_cost_of_calls() {
    let table = "start;seconds;in;out\n0;3,0;1000;500\n10;3,0;1000;500\n";
    let columns = "model:=gpt-4.1,duration:s=seconds,input_tokens=in,output_tokens=out";
    assert_cost(&replay("calls.csv", table, columns), 2.0 * CALL_COST);
    assert_eq!(totals("calls.csv", table, columns), Totals::standard(2));

    let columns = "model:=gpt-4.1,input_tokens=attributes.acme.a,output_tokens=attributes.acme.b";
    assert_cost(&replay("spans.jsonl", &lines(&[span(1), span(2)]), columns), 2.0 * CALL_COST);
}

#[test]
fn mapping_accepts_both_names_for_cached_tokens_in_tables_and_spans() {
    let mut row = call(0);
    row["c"] = json!(400);
    let expected = CALL_COST - 400.0 * 1.5e-6;

    for name in ["cached_tokens", "cache_read"] {
        assert_cost(&replay("calls.jsonl", &lines(&[row.clone()]), &format!("{name}=c")), expected);
        let tokens = "input_tokens=attributes.acme.a,output_tokens=attributes.acme.b";
        let columns = format!("model:=gpt-4.1,{tokens},{name}=attributes.acme.c");
        assert_cost(&replay("spans.jsonl", &lines(&[span(1)]), &columns), expected);
    }
}

#[test]
fn nested_rows_can_use_keys_of_enclosing_objects() {
    let step = |start| json!({ "t": at(start), "s": 3, "i": 1000, "o": 500 });
    let session = |start| json!({ "engine": "gpt-4.1", "steps": [step(start), step(start + 10)] });
    let document = json!({ "sessions": { "a": session(0), "b": session(30) } }).to_string();
    let fields = "start=t,duration:s=s,input_tokens=i,output_tokens=o,model=outer.engine";

    for columns in [format!("rows=sessions.*.steps,{fields}"), fields.to_owned()] {
        let read = replay("log.json", &document, &columns);
        assert_eq!(Totals::from_json(&read), Totals::standard(4));
        assert_eq!(read["summary"]["runs"], 2);
        assert_cost(&read, 4.0 * CALL_COST);
    }
}

#[test]
fn keep_and_drop_filters_select_log_rows() {
    let mut rows = vec![call(0), call(10), call(20)];
    for (row, source) in rows.iter_mut().zip(["live-eu", "live-us", "test"]) {
        row["source"] = json!(source);
    }

    for columns in ["keep:source=live*", "keep:source=live-eu|LIVE-US", "drop:source=test"] {
        assert_eq!(totals("log.jsonl", &lines(&rows), columns), Totals::standard(2), "{columns}");
    }
}

#[test]
fn overlapping_calls_are_paired_by_id_in_either_order() {
    let sent = |id: &str, time| json!({ "t": at(time), "what": "out", "ref_id": id, "model": "gpt-4.1" });
    let received = |id: &str, time| json!({ "t": at(time), "what": "in", "ref_id": id, "i": 1000, "o": 500 });
    let mut rows = vec![sent("a", 0), sent("b", 1), received("b", 2), received("a", 6)];

    for _ in 0..2 {
        let read = replay("log.jsonl", &lines(&rows), "pair=ref_id,input_tokens=i,output_tokens=o");
        assert_eq!(Totals::from_json(&read), Totals::standard(2));
        assert_eq!(read["runs"][0]["workflow"]["roles"][0]["call_s"], 7.0);
        assert_cost(&read, 2.0 * CALL_COST);
        rows.reverse();
    }
}

#[test]
fn mapping_uses_a_start_marker_to_group_rows_without_ids_into_calls() {
    let asked = |time| json!({ "t": at(time), "note": "asking", "model": "gpt-4.1" });
    let answered = |time| json!({ "t": at(time), "note": "answered", "i": 1000, "o": 500 });
    let log = lines(&[asked(0), asked(5), answered(8), asked(10), answered(13)]);
    let columns = "first:note=ask*,input_tokens=i,output_tokens=o";

    assert_eq!(totals("log.jsonl", &log, columns), Totals::standard(2));
    let notes = Notes::from_json(&replay("log.jsonl", &log, columns));
    notes.assert_warns("unfinished-calls", &["log.jsonl: ", "1 call "]);
}

#[test]
fn cumulative_counts_become_per_call_differences() {
    let row = |start, calls: u32, agent: &str| {
        json!({ "start": at(start), "end": at(start + 3), "agent": agent, "model": "gpt-4.1",
            "input_tokens": 1000 * calls, "output_tokens": 500 * calls })
    };
    let columns = "input_tokens:cumulative=input_tokens";

    // The third row repeats the totals, and the fifth starts again.
    let restarted = [row(0, 1, "a"), row(10, 2, "a"), row(20, 2, "a"), row(30, 3, "a"), row(40, 1, "a")];
    assert_eq!(totals("log.jsonl", &lines(&restarted), columns), Totals::standard(4));

    let interleaved = [row(0, 1, "a"), row(10, 2, "a"), row(20, 1, "b"), row(30, 3, "a"), row(40, 2, "b")];
    assert_eq!(totals("log.jsonl", &lines(&interleaved), &format!("{columns},counter=agent")), Totals::standard(5));
}

#[test]
fn text_log_import_reads_labelled_values_as_fields() {
    let record = |minute| {
        format!(
            "[2026-03-02 09:0{minute}:00] ANSWER took=3.0s\nModel: gpt-4.1\nInput tokens: 1,000\nOutput tokens: 500\n"
        )
    };
    let log = format!("[2026-03-02 08:59:00] listening\n{}{}", record(1), record(2));
    assert_eq!(totals("app.log", &log, "keep:line=*answer*"), Totals::standard(2));
}

#[test]
fn reads_tilde_prefixed_estimate_as_number() {
    let log = format!("{} FEATURE: Quiz | INPUT_TOKENS: ~1000 | OUTPUT_TOKENS: ~500 | took=3s\n", at(0));
    for columns in ["model:=gpt-4.1", "input_tokens=numbers.0,output_tokens=numbers.1"] {
        assert_eq!(totals("app.log", &log, columns), Totals::standard(1), "{columns}");
    }
}

#[test]
fn unique_key_in_a_mapping_drops_repeated_rows() {
    let record = |minute: u32| format!("2026-03-02 09:0{minute}:00 model=gpt-4.1 took=3s in=1000 out=500\n");
    let log = [0, 1, 1, 2, 2, 3, 4, 4].map(record).concat();
    let columns = "input_tokens=in,output_tokens=out";
    let notes = |columns: &str| Notes::from_json(&replay("app.log", &log, columns));

    notes(columns).assert_warns("repeated-rows", &["3 rows", "unique=logged_at"]);

    for key in ["logged_at", "line", "logged_at+in"] {
        let columns = format!("{columns},unique={key}");
        assert_eq!(totals("app.log", log.trim_end(), &columns), Totals::standard(5), "{key}");
        assert!(!notes(&columns).mention("repeats"), "{key}");
    }
    run("replay", "app.log", &log, &["--columns", "unique=nothing"]).fails(2, "no row has the key nothing");
}

#[test]
fn import_counts_rows_with_only_total_tokens_as_untimed_calls() {
    let log = format!("{} Tokens used: 81\n{} Tokens used: 64\n", at(0), at(1200));
    let stdout = run("replay", "app.log", &log, &["--columns", "total_tokens=tokens_used"]).done();
    assert!(stdout.contains("2 calls in 2 requests.\nThe time is unknown"), "{stdout}");
}

#[test]
fn import_does_not_truncate_a_long_file_path_used_as_model_name() {
    let model = format!("/models/{}", "Qwen3-27B-".repeat(9));
    let mut row = call(0);
    row["model"] = json!(model);
    assert_eq!(replay("log.jsonl", &lines(&[row]), "model=model")["runs"][0]["unpriced_models"], json!([model]));
}

#[test]
fn text_log_import_does_not_treat_a_rare_label_as_a_field() {
    let record = |number: u32| format!("{} model=gpt-4.1 took=3s in=1000 out=500\n", at(10 * number));
    let log = (0..12).map(record).collect::<String>() + "The end: never\nerror: typo\nend=soon\n";
    assert_eq!(totals("app.log", &log, "input_tokens=in,output_tokens=out"), Totals::standard(12));
}

#[test]
fn mapping_overrides_a_detected_format() {
    let line = |kind: &str, time| json!({ "uuid": time, "parentUuid": null, "sessionId": "s", "timestamp": at(time), "type": kind, "u": { "i": 1000 } });
    let mut reply = line("assistant", 3);
    reply["u"]["o"] = json!(500);
    let log = lines(&[line("user", 0), reply]);
    assert_eq!(totals("log.jsonl", &log, "first:type=user,input_tokens=u.i,output_tokens=u.o"), Totals::standard(1));
}

#[test]
fn rejects_mapping_entry_that_matches_no_row() {
    let mut row = call(0);
    row["usage"] = json!({ "n": 1 });
    let log = lines(&[row, call(10)]);

    for (columns, expected) in [
        ("input_tokens=input_token", "no row has the key input_token; did you mean \"input_tokens\"?"),
        ("input_tokens=input_tokens+more", "no row has the key more"),
        ("input_tokens=usage", "no row has a value there"),
        ("keep:model=gpt-4.1|o3", "no row has the value \"o3\" in model"),
        ("drop:kind=test", "no row has the key kind"),
        ("rows=calls", "no objects are at this path"),
        ("pair=start", "no two rows belong to one call"),
        ("counter=model", "a running total beside it"),
        ("model:cumulative=model", "cumulative only for tokens and the cost"),
    ] {
        run("replay", "log.jsonl", &log, &["--columns", columns]).fails(2, expected);
    }
}

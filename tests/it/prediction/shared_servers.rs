//! Recordings of workflows whose calls share a model server.

use serde_json::{Value, json};

use crate::support::binary::{Ran, brooks};
use crate::support::json::{assert_shows, doubt, text_of};
use crate::support::text::flat;

/// The output tokens of the calls of a fan-out. Alone, a call takes 10 ms a token.
const REPLIES: [u32; 8] = [120, 40, 200, 80, 160, 60, 100, 240];
const WORK: f64 = 10.0;

/// Returns the start and end of each call, if `clients` of them at a time go to a server.
fn served(clients: usize, slots: usize, contention: f64) -> Vec<(f64, f64)> {
    let mut left = REPLIES.map(|tokens| f64::from(tokens) / 100.0);
    let mut times = vec![(0.0, 0.0); REPLIES.len()];
    let mut now = 0.0;
    let mut open = Vec::new();
    let mut next = 0;
    while next < REPLIES.len() || !open.is_empty() {
        while next < REPLIES.len() && open.len() < clients {
            times[next].0 = now;
            open.push(next);
            next += 1;
        }
        let active = open[..open.len().min(slots)].to_vec();
        let step = active.iter().map(|&call| left[call]).fold(f64::INFINITY, f64::min);
        now += step * (1.0 + contention * (active.len() - 1) as f64);
        for call in active {
            (left[call], times[call].1) = (left[call] - step, now);
        }
        open.retain(|&call| left[call] > 1e-9);
    }
    times
}

/// Returns one request with these calls as a line of OTLP.
fn request(number: usize, model: &str, calls: &[((f64, f64), u32)]) -> String {
    let span = |id: usize, parent: &str, (start, end): (f64, f64), attributes: &[(&str, Value)]| {
        let nanos = |seconds: f64| (1_790_000_000_000_000_000 + (seconds * 1e9).round() as u64).to_string();
        let attribute = |(key, value): &(&str, Value)| json!({ "key": key, "value": { (if value.is_string() { "stringValue" } else { "intValue" }): value } });
        json!({
            "traceId": format!("{:032x}", number + 1), "spanId": format!("{:016x}", 100 * number + id), "name": "step",
            "parentSpanId": parent, "startTimeUnixNano": nanos(start), "endTimeUnixNano": nanos(end),
            "attributes": attributes.iter().map(attribute).collect::<Value>(),
        })
    };
    let root = format!("{:016x}", 100 * number + 1);
    let mut spans = vec![span(1, "", (calls[0].0.0, calls.iter().map(|it| it.0.1).fold(0.0, f64::max)), &[])];
    for (index, &(times, output)) in calls.iter().enumerate() {
        let agent = 2 + 2 * index;
        let operation = "gen_ai.operation.name";
        spans.push(span(
            agent,
            &root,
            times,
            &[(operation, json!("invoke_agent")), ("gen_ai.agent.name", json!("worker"))],
        ));
        let attributes = [
            (operation, json!("chat")),
            ("gen_ai.request.model", json!(model)),
            ("gen_ai.usage.input_tokens", json!(50)),
            ("gen_ai.usage.output_tokens", json!(output)),
        ];
        spans.push(span(agent + 1, &format!("{:016x}", 100 * number + agent), times, &attributes));
    }
    format!("{}\n", json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": spans }] }] }))
}

fn recording(model: &str, clients: usize, slots: usize, contention: f64) -> String {
    request(0, model, &served(clients, slots, contention).into_iter().zip(REPLIES).collect::<Vec<_>>())
}

fn sweep(recording: &str, arguments: &[&str]) -> Ran {
    let folder = tempfile::tempdir().expect("a folder");
    std::fs::write(folder.path().join("run.otlp.jsonl"), recording).expect("written");
    brooks(&[&["sweep", "run.otlp.jsonl"], arguments].concat()[..]).within(folder.path()).run()
}

fn answer(recording: &str, arguments: &[&str]) -> Value {
    sweep(recording, &[arguments, &["--format", "json"]].concat()).json()
}

fn words(recording: &str, arguments: &[&str]) -> String {
    flat(&sweep(recording, arguments).done())
}

#[track_caller]
fn assert_rows(answer: &Value, key: &str, expected: &[f64]) {
    let found: Vec<f64> =
        answer["rows"].as_array().expect("rows").iter().map(|row| row[key].as_f64().unwrap_or(0.0)).collect();
    let is_near = found.len() == expected.len() && found.iter().zip(expected).all(|(a, b)| (a - b).abs() <= 0.01 * b);
    assert!(is_near, "{key}: {found:?} instead of {expected:?}");
}

fn makespan(clients: usize, slots: usize, contention: f64) -> f64 {
    served(clients, slots, contention).iter().map(|call| call.1).fold(0.0, f64::max)
}

#[test]
fn sweep_detects_single_slot_server_in_recording() {
    let queued = recording("llama3.2", 4, 1, 0.0);
    let found = answer(&queued, &["-n", "1,4,8"]);
    assert_rows(&found, "makespan_s.mean", &[WORK; 3]);
    assert_rows(&found, "makespan_s.range_high", &[0.0; 3]);
    assert_eq!(found["servers"], json!([{ "model": "llama3.2", "slots": 1, "contention": 0.0, "basis": "fitted" }]));
    let text = words(&queued, &[]);
    let expected = "Calls slowed each other down, as on a server with one slot. More concurrency will not help.";
    assert!(text.contains(expected) && text.contains("Use a concurrency of 1"), "{text}");
}

#[test]
fn fit_recovers_server_contention() {
    let found = answer(&recording("qwen3-8b", 4, 99, 0.5), &["-n", "1,4,8"]);
    assert_rows(&found, "makespan_s.mean", &[1, 4, 8].map(|clients| makespan(clients, 99, 0.5)));
}

#[test]
fn configured_server_replaces_fitted_server_without_double_counting() {
    let queued = recording("gpt-4o", 4, 1, 0.0);
    let same = answer(&queued, &["-n", "1,8", "--set", "servers=[{slots: 1}]"]);
    assert_rows(&same, "makespan_s.mean", &[WORK; 2]);
    let axis = answer(&queued, &["-n", "8", "--set", "servers=[{slots: 1}]", "--axis", "servers[0].slots=1,2"]);
    assert_rows(&axis, "makespan_s.mean", &[WORK, makespan(8, 2, 0.0)]);
    let unshared = recording("gpt-4o", 8, 99, 0.0);
    let arguments = ["-n", "8", "--set", "servers=[{slots: 1}]"];
    assert_rows(&answer(&unshared, &arguments), "makespan_s.mean", &[WORK]);
    assert!(words(&unshared, &arguments).contains("counts as a change"));
    assert!(!words(&unshared, &arguments).contains("assumed to be faster"));
    let contended = words(&recording("gpt-4o", 8, 99, 0.5), &arguments);
    assert!(contended.contains("contention: 0.5") && contended.contains("assumed to be faster alone"), "{contended}");
}

#[test]
fn hosted_models_and_unshared_calls_keep_their_recorded_times() {
    for (model, slots) in [("us.anthropic.claude-sonnet-4-5", 1), ("openai/gpt-4o-mini", 1), ("llama3.2", 99)] {
        let found = answer(&recording(model, 8, slots, 0.0), &["-n", "1"]);
        assert_rows(&found, "makespan_s.mean", &[served(8, slots, 0.0).iter().map(|call| call.1).sum()]);
        let is_open = |server: &Value| server["basis"] == "unknown";
        assert!(found["servers"].as_array().expect("a list").iter().all(is_open), "{model}");
    }
    for model in ["gpt-4o", "llama3.2"] {
        assert_eq!(answer(&recording(model, 8, 99, 0.0), &["-n", "1"])["servers"], json!([]), "{model}");
    }
}

#[test]
fn sweep_warns_of_a_shared_server_when_calls_to_a_hosted_model_queue() {
    let queued = recording("gpt-3.5-turbo", 4, 1, 0.0);
    let found = answer(&queued, &["-n", "1,8"]);
    assert!(text_of(doubt(&found, "shared_server")).contains("hosted model"), "{}", found["doubts"]);
    assert!(!words(&queued, &["-n", "1,8", "--set", "servers=[]"]).contains("hosted model"));
}

#[test]
fn sweep_gives_a_time_range_instead_of_advice_when_recorded_calls_never_overlap() {
    let sequential = recording("gpt-oss-20b", 1, 1, 0.0);
    let found = answer(&sequential, &["-n", "1,8"]);
    assert_rows(&found, "makespan_s.range_low", &[0.0, 2.4]);
    assert_rows(&found, "makespan_s.range_high", &[0.0, WORK]);
    let text = words(&sequential, &[]);
    assert_shows(&text, doubt(&answer(&sequential, &[]), "shared_server"));
    assert!(text.contains("slow each other") && !text.contains("Use a"), "{text}");
    assert_eq!(text.matches("anything from").count(), 1, "{text}");
    assert!(!words(&sequential, &["--set", "servers=[]"]).contains("slow each other"));
}

#[test]
fn calls_moved_to_another_model_leave_the_fitted_server() {
    let found = answer(&recording("llama3.2", 4, 1, 0.0), &["-n", "8", "--set", "roles.worker.model=gpt-4o-mini"]);
    assert_rows(&found, "makespan_s.mean", &[2.4]);
}

#[test]
fn requests_that_overlap_share_the_server() {
    let calls = served(4, 1, 0.0).into_iter().zip(REPLIES).enumerate();
    let requests: String = calls.map(|(number, call)| request(number, "llama3.2", &[call])).collect();
    assert_rows(&answer(&requests, &["-n", "1"]), "makespan_s.mean", &[WORK / 8.0]);
    assert!(words(&requests, &[]).starts_with("The recorded requests waited for each other"));
    let text = words(&requests, &["--set", "workload.requests={count: 40, interarrival: 0.5s}"]);
    assert!(text.contains("The queue keeps growing"), "{text}");
}

/// Returns 60 requests of one call from four callers, each of whom sends the next at once. Nothing slows a call down.
fn steady_callers() -> String {
    let mut clocks = [0.0; 4];
    let next = |number: usize| {
        let clock = &mut clocks[number % 4];
        let tokens = REPLIES[(number + number / 4) % REPLIES.len()];
        let start = std::mem::replace(clock, *clock + f64::from(tokens) / 100.0);
        request(number, "llama3.2", &[((start, *clock), tokens)])
    };
    (0..60).map(next).collect()
}

#[test]
fn sweep_warns_of_a_shared_server_only_above_the_recorded_load() {
    let doubts = |gap: &str| {
        let load = format!("workload.requests={{count: 100, interarrival: {gap}}}");
        answer(&steady_callers(), &["-r", "2", "--set", &load, "--set", "diagnosis.runs=0"])["doubts"].clone()
    };
    assert_eq!(doubts("0.1s")[0]["kind"], "shared_server");
    assert_eq!(doubts("1s"), json!([]));
}

#[test]
fn slow_the_capacity_is_a_range_if_a_server_may_be_shared() {
    let folder = tempfile::tempdir().expect("a folder");
    let call = |number: u32| [((f64::from(3 * number), f64::from(3 * number + 2)), 200)];
    let requests: String = (0..6).map(|number| request(number as usize, "llama3.2", &call(number))).collect();
    std::fs::write(folder.path().join("run.jsonl"), requests).expect("written");
    let ask = |more: &str| {
        let line = "optimal run.jsonl --objective load --format json --set workload.requests.count=200";
        let words =
            line.split(' ').chain(["--set", "rate_limits=[{requests_per_minute: 600}]"]).chain(more.split_whitespace());
        brooks(&words.collect::<Vec<_>>()[..]).within(&folder).run().json()
    };
    // One slot answers 30 calls of 2 s a minute.
    let is_one_slot = |rate: &Value| rate.as_f64().is_some_and(|rate| (29.0..=30.0).contains(&rate));
    let open = ask("");
    let hosted = ask("--set servers=[]");
    let stated = ask(r#"--set servers=[{"slots":1}]"#);
    assert!(is_one_slot(&open["capacity"]["if_server_shared"]), "{open}");
    assert!(open["verdict"][0].to_string().contains("could be anything from"), "{open}");
    assert_eq!(hosted["capacity"]["if_server_shared"], Value::Null);
    assert!(is_one_slot(&stated["capacity"]["requests_per_minute"]), "{stated}");
    assert_eq!(stated["capacity"]["limit"], "model server");
}

#[test]
fn sweep_warns_that_local_model_may_saturate_under_load() {
    let has_doubt = |model: &str, gap: &str| {
        let load = format!("workload.requests={{count: 30, interarrival: {gap}}}");
        let found =
            answer(&recording(model, 8, 99, 0.0), &["-n", "8", "-r", "2", "--set", &load, "--set", "diagnosis.runs=0"]);
        found["doubts"].to_string().contains("shared_server")
    };
    assert!(has_doubt("llama3.2", "0.2s") && !has_doubt("llama3.2", "5s") && !has_doubt("gpt-4o", "0.2s"));
}

#[test]
fn sweep_warns_of_a_shared_server_even_if_the_recording_names_no_model() {
    let unnamed = recording("x", 4, 1, 0.0).replace("gen_ai.request.model", "label");
    assert!(answer(&unnamed, &["-n", "1,8"])["doubts"].to_string().contains("shared_server"));
}

#[test]
fn server_fit_infers_five_slots_from_short_queue() {
    // The last of each six calls waits until the first has ended.
    let calls = [(1.0, 100), (1.1, 110), (1.3, 130), (1.6, 160), (2.0, 200), (2.2, 120)];
    let next = |(number, (end, tokens)): (u32, (f64, u32))| {
        let start = f64::from(10 * (number / 6)) + 0.001 * f64::from(number % 6);
        request(number as usize, "llama3.2", &[((start, start + end), tokens)])
    };
    let requests: String = (0..60).zip(calls.into_iter().cycle()).map(next).collect();
    assert_eq!(answer(&requests, &["-n", "1"])["servers"][0]["slots"], 5);
}

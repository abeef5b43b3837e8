//! Recordings of one application at several concurrencies, as a scaling experiment.

use std::fs;

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::brooks;

/// Returns a request: a planner's call of 2 s, and then `items` calls of 2 s on `workers` slots.
fn request(number: u64, items: u64, workers: u64) -> Vec<Value> {
    let span = |id: u64, parent: u64, name: &str, from: u64, to: u64| {
        let nanos = |seconds: u64| (1_780_000_000 + 1000 * number + seconds) * 1_000_000_000;
        let (operation, agent) = name.split_once(' ').unwrap_or((name, ""));
        let pairs = [("gen_ai.operation.name", operation), ("gen_ai.agent.name", agent)];
        let pairs = pairs.iter().filter(|(_, value)| parent > 0 && !value.is_empty());
        let attributes: Vec<Value> =
            pairs.map(|(key, it)| json!({ "key": key, "value": { "stringValue": it } })).collect();
        json!({
            "traceId": format!("{number:032x}"), "spanId": format!("{id:016x}"), "name": name, "attributes": attributes,
            "parentSpanId": if parent > 0 { format!("{parent:016x}") } else { String::new() },
            "startTimeUnixNano": nanos(from), "endTimeUnixNano": nanos(to),
        })
    };

    let end = 2 + 2 * items.div_ceil(workers);
    let mut spans =
        vec![span(1, 0, "request", 0, end), span(2, 1, "invoke_agent planner", 0, 2), span(3, 2, "chat", 0, 2)];
    for item in 0..items {
        let start = 2 + 2 * (item / workers);
        spans.push(span(10 + 2 * item, 1, "invoke_agent worker", start, start + 2));
        spans.push(span(11 + 2 * item, 10 + 2 * item, "chat", start, start + 2));
    }
    spans
}

/// Writes a file for each list of (items, workers) into the folder `runs`.
fn recordings(files: &[&[(u64, u64)]]) -> TempDir {
    let folder = TempDir::new().unwrap();
    fs::create_dir(folder.path().join("runs")).unwrap();
    let mut numbers = 1..;
    for (index, requests) in files.iter().enumerate() {
        let spans = requests.iter().flat_map(|&(items, workers)| request(numbers.next().unwrap(), items, workers));
        let text = json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": spans.collect::<Vec<_>>() }] }] }).to_string();
        fs::write(folder.path().join(format!("runs/{index}.json")), text).unwrap();
    }
    folder
}

/// Returns the concurrency and the speedup of each group.
fn analysed(files: &[&[(u64, u64)]]) -> Value {
    let document = brooks("analyze runs --format json").within(recordings(files).path()).run().json();
    document["groups"].as_array().unwrap().iter().map(|it| json!([it["agents"], it["speedup"].as_f64()])).collect()
}

#[test]
fn analyze_command_groups_requests_by_recorded_concurrency() {
    let expected = json!([["1", 1.0], ["4", 3.0]]);
    assert_eq!(analysed(&[&[(8, 1)], &[(8, 4)]]), expected);
    assert_eq!(analysed(&[&[(8, 1), (8, 1), (8, 4), (8, 4)]]), expected);

    // A request with two items leaves two of four slots idle.
    assert_eq!(analysed(&[&[(8, 1), (2, 1)], &[(8, 4), (2, 4)]]), json!([["1", 1.0], ["4", 2.4]]));
}

#[test]
fn analyze_command_measures_speedup_against_the_smallest_concurrency() {
    assert_eq!(analysed(&[&[(8, 2)], &[(8, 8)]]), json!([["2", 1.0], ["8", 2.5]]));
}

#[test]
fn recordings_of_different_work_are_not_compared_for_speedup() {
    let files: [&[(u64, u64)]; 2] = [&[(2, 2)], &[(8, 8)]];
    assert!(analysed(&files)[1][1].is_null());
    brooks("fit runs").within(recordings(&files).path()).run().fails(2, "different work");
}

#[test]
fn fit_command_and_measured_flag_accept_a_folder_of_recordings() {
    let folder = recordings(&[&[(8, 1)], &[(8, 2)], &[(8, 4)], &[(8, 8)]]);
    let fit = brooks("fit runs --resamples 0 --format json").within(&folder).run().json();
    let p = fit["laws"]["amdahl"]["parameters"]["p"]["estimate"].as_f64().unwrap();
    assert!(fit["x"] == "concurrency" && (p - 8.0 / 9.0).abs() < 1e-6, "{p}");

    let sweep = brooks("sweep runs/2.json -n 1,2,4,8 --measured runs --format json").within(&folder).run().json();
    assert_eq!(sweep["measured"]["points"], 4);
    assert!(sweep["measured"]["figures"]["makespan_s"]["error"].as_f64().unwrap() < 1e-6);
}

#[test]
fn measured_scenario_key_accepts_folder_of_recordings() {
    let folder = recordings(&[&[(8, 1)], &[(8, 2)], &[(8, 4)]]);
    fs::write(folder.path().join("job.yaml"), "workload: { tasks: 8 }\nmeasured: runs\n").unwrap();

    let [by_key, by_flag] = ["", "--measured runs"].map(|options| {
        let command = format!("sweep job.yaml -n 1,2,4 -r 2 {options} --format json");
        brooks(&command).within(&folder).run().json()["measured"].take()
    });
    assert_eq!(by_key["points"], 3);
    assert_eq!(by_key["values"], by_flag["values"]);
}

#[test]
fn fit_of_recordings_says_concurrency_instead_of_agents() {
    let text = brooks("fit runs").within(recordings(&[&[(8, 1)], &[(8, 4)]]).path()).run().done();
    assert!(text.contains("concurrency = 4 is 3.00x") && !text.contains("agents"), "{text}");
}

#[test]
fn sweep_advice_prefers_measured_times_over_the_recording() {
    let folder = recordings(&[&[(8, 1)], &[(8, 4)]]);
    fs::write(folder.path().join("slow.csv"), "agents,seconds\n1,18\n2,10\n4,40\n").unwrap();
    let sweep = |options: &str| brooks(&format!("sweep {options} -n 1,2,4")).within(&folder).run();

    let screen = sweep("runs/0.json --measured runs").done();
    assert!(!screen.replace('\n', " ").contains("Record it again"), "{screen}");

    let screen = sweep("runs/1.json --measured slow.csv").done();
    assert!(screen.contains("Use a concurrency of 2") && !screen.contains("Use a concurrency of 4"), "{screen}");
    assert_eq!(sweep("runs/1.json --measured slow.csv --format json").json()["advice"][0]["agents"], 2);
}

//! Imperfect recordings of an application whose calls and schedule are known.

mod baselines;
mod pools;
mod readings;
mod rows;
mod times;
mod ways_out;

use std::fmt::Write as _;

use serde_json::{Value, json};

use crate::support::binary::{Ran, brooks};
use crate::support::files::project;

const REQUESTS: u32 = 12;
const WORKERS: u32 = 7;
/// The slots of the recorded application.
const SLOTS: usize = 3;
const CALLS: u64 = (REQUESTS * (WORKERS + 2)) as u64;
const HEADER: &str = "request_id,id,agent,model,start,duration_s,input_tokens,output_tokens,error\n";

#[derive(Clone)]
struct Call {
    request: u32,
    id: String,
    role: &'static str,
    /// Seconds since 1970.
    start: f64,
    seconds: Option<f64>,
    input: u32,
    output: u32,
    error: &'static str,
}

impl Call {
    /// Returns the cost at the list prices of gpt-4.1.
    fn cost(&self) -> f64 {
        (2.0 * f64::from(self.input) + 8.0 * f64::from(self.output)) / 1e6
    }
}

/// Returns the duration of a call: between 2 and 6 seconds, in milliseconds.
fn duration(request: u32, number: u32) -> f64 {
    2.0 + f64::from((request * 31 + number * 17 + 5).pow(2) * 37 % 4001) / 1000.0
}

/// Returns the start and the duration of each call of a request: a planner, the workers in a pool, and a writer.
fn schedule(request: u32, slots: usize) -> Vec<(f64, f64)> {
    let planned = duration(request, 0);
    let mut calls = vec![(0.0, planned)];
    let mut free_times = vec![planned; slots];
    for worker in 1..=WORKERS {
        free_times.sort_by(f64::total_cmp);
        calls.push((free_times[0], duration(request, worker)));
        free_times[0] += duration(request, worker);
    }
    calls.push((free_times.into_iter().fold(0.0, f64::max), duration(request, WORKERS + 1)));
    calls
}

/// Returns the true mean time of a request.
fn mean_time(slots: usize) -> f64 {
    let ends = (0..REQUESTS).filter_map(|request| schedule(request, slots).pop()).map(|(start, time)| start + time);
    ends.sum::<f64>() / f64::from(REQUESTS)
}

/// Returns all calls with their exact times.
fn calls() -> Vec<Call> {
    let mut calls = Vec::new();
    for request in 0..REQUESTS {
        let arrival = 1_772_000_000.0 + 100.137 * f64::from(request);
        for (number, (start, seconds)) in (0..).zip(schedule(request, SLOTS)) {
            let role = match number {
                0 => "planner",
                1..=WORKERS => "worker",
                _ => "writer",
            };
            calls.push(Call {
                request,
                id: format!("call-{request}-{number}"),
                role,
                start: arrival + start,
                seconds: Some(seconds),
                input: 1000 + 13 * number + request,
                output: (seconds * 50.0) as u32,
                error: "",
            });
        }
    }
    calls
}

fn csv(calls: &[Call]) -> String {
    let mut text = HEADER.to_owned();
    for Call { request, id, role, start, seconds, input, output, error } in calls {
        let seconds = seconds.map_or_default(|seconds| format!("{seconds:.3}"));
        writeln!(text, "r{request},{id},{role},gpt-4.1,{start:.3},{seconds},{input},{output},{error}").expect("text");
    }
    text
}

/// Returns the calls as Langfuse exports generations that have no parents. An untimed call has no end.
fn generations(calls: &[Call]) -> String {
    let generation = |call: &Call| {
        json!({
            "id": call.id, "traceId": format!("r{}", call.request), "type": "GENERATION", "name": call.role,
            "startTime": call.start, "endTime": call.seconds.map(|seconds| call.start + seconds), "model": "gpt-4.1",
            "parentObservationId": null, "usageDetails": { "input": call.input, "output": call.output },
        })
    };
    json!({ "data": calls.iter().map(generation).collect::<Vec<_>>() }).to_string()
}

/// Runs a command, such as `sweep -n 1,2`, on a log with this text.
fn run(command: &str, log: &str) -> Ran {
    let file = if log.starts_with('{') { "calls.json" } else { "calls.csv" };
    let folder = project(&[(file, log)]);
    brooks(&format!("{command} {file}")).within(&folder).run()
}

#[track_caller]
fn answer(command: &str, log: &str) -> Value {
    run(&format!("{command} --format json"), log).json()
}

/// Returns the codes of the warnings of an answer, and the kinds of its doubts.
fn alarms(answer: &Value) -> Vec<&str> {
    let list = |key: &str| answer[key].as_array().into_iter().flatten();
    let warnings = list("notes").filter(|note| note["level"] == "warning").map(|note| &note["code"]);
    warnings.chain(list("doubts").map(|doubt| &doubt["kind"])).filter_map(Value::as_str).collect()
}

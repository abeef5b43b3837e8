//! Scenario of a recorded run: its team, architecture and pacing.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::architecture;
use crate::experiment::Replications;
use crate::problem::Problems;
use crate::scaling::stats;
use crate::scenario::ScenarioFile;
use crate::trace::model::TaskNoteKind;
use crate::trace::{Trace, native};

/// File name of the recording in the scenario.
pub(super) const FILE: &str = "recorded.steps.jsonl";
/// File name of the learned profile in the scenario.
pub(super) const PROFILE: &str = "session.yaml";

/// A file that the workload or the profile of a scenario refers to. The default stands for no file.
#[derive(Default)]
pub(super) struct AttachedFile {
    pub(super) name: &'static str,
    pub(super) contents: Vec<u8>,
}

/// Returns the scenario of the recorded tasks with their times, tokens and files. The architecture is the recorded one
/// if brooks has it, else a board that grants claims at once. Pacing is in rounds if the recording has rounds.
///
/// # Errors
///
/// If the recording contains no work.
pub fn scenario(trace: &Trace, seed: Option<u64>) -> Result<ScenarioFile, Problems> {
    of_segments(trace, 0.0, seed)
}

/// Like `scenario`, but the time of each attempt varies by a lognormal factor with this log standard deviation.
pub(super) fn of_segments(trace: &Trace, call_sigma: f64, seed: Option<u64>) -> Result<ScenarioFile, Problems> {
    let profile = json!({ "name": "recorded", "latency": "recorded", "variation": { "call": call_sigma } });
    let recording = AttachedFile { name: FILE, contents: native::write(trace).into_bytes() };
    build_scenario(trace, &json!({ "trace": FILE }), &profile, None, seed, recording)
}

/// Builds a scenario with the recorded team, architecture and pacing, and a given workload and profile.
pub(super) fn build_scenario(
    trace: &Trace,
    workload: &Value,
    profile: &Value,
    limits: Option<&Value>,
    seed: Option<u64>,
    attached: AttachedFile,
) -> Result<ScenarioFile, Problems> {
    // Only a learned policy comes with a profile file.
    let has_learned_policy = attached.name == PROFILE;
    let architecture = recorded_architecture(trace, has_learned_policy);

    let scenario = json!({
        "name": scenario_name(trace),
        "workload": workload,
        "team": { "agents": trace.header.agents.len().max(1), "profile": profile },
        "architecture": architecture,
        "pacing": if trace.header.barrier { "rounds" } else { "async" },
        "limits": limits.unwrap_or(&json!({})),
        "replications": 1,
        "seed": seed.unwrap_or(1),
    });

    let read_file = move |wanted: &str| {
        if wanted == attached.name { Ok(attached.contents.clone()) } else { Err("there is no other file".to_owned()) }
    };
    // Every JSON document is a YAML document.
    ScenarioFile::parse(&trace.header.trace, scenario.to_string().as_bytes(), &(Arc::new(read_file) as _))
}

pub(super) fn scenario_name(trace: &Trace) -> String {
    format!("what if {}", trace.header.trace.rsplit('/').next().unwrap_or("recorded"))
}

/// Returns the `architecture` of a scenario that repeats the recording.
fn recorded_architecture(trace: &Trace, has_learned_policy: bool) -> Value {
    let known = trace.header.architecture.as_deref().filter(|name| architecture::find(name).is_some());
    let claims = match known {
        None => "at_decision",
        Some("self_claim") if !has_learned_policy && claims_before_work(trace) => "at_decision",
        // Other recorded teams claim a task when their step ends, as in the experiments of arXiv 2603.12229.
        Some("self_claim") => "at_commit",
        Some(other) => return json!(other),
    };
    json!({ "self_claim": { "claims": claims } })
}

/// Returns the mean of a metric over the completed runs.
pub(super) fn mean(runs: &Replications, metric: &str) -> Option<f64> {
    stats::mean(runs.completed(metric))
}

/// Returns true if the recording has a claim that was granted before its step ended.
fn claims_before_work(trace: &Trace) -> bool {
    trace.steps.iter().any(|step| {
        let claims = step.events.iter().filter(|note| note.event == TaskNoteKind::Claim);
        claims.filter_map(|note| note.extra.get("x.at_us")?.as_u64()).any(|at| at < step.end.as_us())
    })
}

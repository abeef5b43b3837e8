//! Turns results into text and pictures. In the layers of the architecture, this module is L10.
//!
//! A report takes values and returns text or bytes. It does not touch files, simulate or fit, and the same values
//! always give the same bytes.

pub(crate) mod answer;
pub(crate) mod answer_page;
pub(crate) mod checks;
pub mod diagrams;
pub(crate) mod document;
pub mod faults;
pub mod forecast;
pub mod laws;
pub(crate) mod load_test;
pub(crate) mod measured;
pub mod narrative;
pub(crate) mod pilot;
pub(crate) mod plans;
pub mod recordings;
pub mod reference;
pub mod render;
pub mod runs;
pub(crate) mod selection;
pub mod sweeps;
pub mod wording;

pub use diagrams::space_time::SpaceTime;
pub use faults::guided::GuidedReport;
pub use narrative::lesson::{Lesson, LessonVersion};
pub use runs::diagnosed_run::DiagnosedRun;
pub use sweeps::point_table::PointTable;
pub use sweeps::request_table::overload_note;

use serde_json::json;

pub use crate::engine::VERSION;

use crate::engine::Time;
pub(crate) use crate::problem::listed;
use crate::scaling::{Interval, Variances};

/// Version of all JSON documents; incremented by breaking changes.
pub const SCHEMA_VERSION: u32 = 1;

/// Returns the last line of a report: seed, version and the command that repeats it.
pub fn footer(seed: u64, command: &str) -> String {
    format!("seed {seed} · brooks {VERSION} · repeat: {command}\n")
}

/// Returns the last line of a report without random numbers.
pub fn footer_without_seed(command: &str) -> String {
    format!("brooks {VERSION} · repeat: {command}\n")
}

/// Returns a JSON document with the common first keys.
pub fn document(seed: Option<u64>, command: &str) -> serde_json::Value {
    // The preamble always has a seed, so a placeholder is inserted and removed if the report has none.
    let mut document = preamble(seed.unwrap_or_default(), command);
    if seed.is_none() {
        document.remove("seed");
    }
    document.into()
}

/// Returns a JSON document with the common first keys, and then the keys of `contents`.
pub(crate) fn with_header(seed: Option<u64>, command: &str, contents: serde_json::Value) -> serde_json::Value {
    let mut document = document(seed, command);
    if let (Some(document), serde_json::Value::Object(contents)) = (document.as_object_mut(), contents) {
        document.extend(contents);
    }
    document
}

/// Returns the common first keys of JSON documents.
fn preamble(seed: u64, command: &str) -> serde_json::Map<String, serde_json::Value> {
    let mut document = serde_json::Map::new();
    document.insert("schema_version".to_owned(), SCHEMA_VERSION.into());
    document.insert("brooks".to_owned(), VERSION.into());
    document.insert("seed".to_owned(), seed.into());
    document.insert("command".to_owned(), command.into());
    document.insert("model_version".to_owned(), crate::engine::MODEL_VERSION.into());
    document
}

/// Converts a number to JSON: whole numbers without a point, null if it is not finite.
fn json_number(value: f64) -> serde_json::Value {
    // Whole numbers below 2^53 are exact.
    if value.fract() == 0.0 && value.abs() < 9_007_199_254_740_992.0 {
        return (value as i64).into();
    }
    value.into()
}

/// Converts a time to JSON, in seconds.
fn json_seconds(time: Time) -> serde_json::Value {
    json_number(time.as_secs())
}

/// Converts a mean with its interval to JSON.
fn json_interval(interval: Interval) -> serde_json::Value {
    json!({ "mean": interval.estimate, "ci95": [interval.low(), interval.high()] })
}

/// Converts the variance reduction by common random numbers to JSON. `worth` is how many times more replications
/// independent runs would need for the same interval.
fn json_noise(noise: &Variances) -> serde_json::Value {
    json!({ "variance_reduction": noise.reduction(), "worth": noise.worth() })
}

#[cfg(test)]
pub(crate) mod tests {
    use crate::engine::Digest;
    use crate::experiment::{Laws, PointResult, Spend, SweepResult, TimeShares, WorkBounds};
    use crate::record::{INCIDENTS, METRICS};
    use crate::scaling::{Interval, Summary};

    /// Work 60 %, service 2 %, coordination 8 %, waiting 25 % (barrier 20 %, no task 4 %, tests 1 %), rework 5 %.
    fn shares() -> TimeShares {
        TimeShares {
            parts: [0.6, 0.02, 0.08, 0.25, 0.0, 0.05],
            causes: [0.0, 0.0, 0.0, 0.01, 0.2, 0.0, 0.0, 0.0, 0.04, 0.0],
            queues: vec![("tests".to_owned(), 0.01)],
        }
    }

    /// Sweep of two architectures at three team sizes; the last point has no completed run.
    pub(crate) fn sweep() -> SweepResult {
        let work = WorkBounds { work: 100.0, span: 10.0, parallel_fraction: 0.9, amount: 100.0 };
        let row = |architecture: &str, agents: u32, speedup: Option<f64>| {
            let summary = |name: &str, speedup: f64| {
                let mean = match name {
                    "makespan_s" => 120.0 / speedup,
                    "cost" => 0.5 * f64::from(agents),
                    "lost_claims" if architecture == "self_claim" => f64::from(agents),
                    "quality" => 1.0,
                    "llm_calls" | "input_tokens" => 1_000.0,
                    _ => 0.0,
                };
                let sd = mean * 0.1;
                let half_width = mean * 0.02;
                Summary { n: 50, mean, sd, half_width, min: mean, p10: mean, p50: mean, p90: mean, max: mean }
            };
            let mut digest = Digest::default();
            digest.add(u64::from(agents));
            digest.add(architecture.len() as u64);
            PointResult {
                counts_abandoned_calls: false,
                axes: vec![architecture.to_owned(), agents.to_string(), "a <b> & \"c\"".to_owned()],
                agents,
                architecture: architecture.to_owned(),
                runs: 50,
                completed: if speedup.is_some() { 50 } else { 0 },
                stalled: if speedup.is_some() { 0 } else { 50 },
                timed_out: 0,
                unfinished: Spend::default(),
                metrics: METRICS.iter().map(|metric| Some(summary(metric.name, speedup?))).collect(),
                incidents: INCIDENTS.iter().map(|_| 0.0).collect(),
                shares: shares(),
                speedup: speedup.map(|estimate| Interval { estimate, half_width: estimate * 0.02 }),
                token_multiplier: None,
                over_one_agent: true,
                laws: Laws::new(&work, agents),
                digest,
                is_extrapolated: None,
                batch_means: None,
                load: None,
                steadiness: None,
            }
        };
        SweepResult {
            scenario: "try <it>".to_owned(),
            question: None,
            seed: 7,
            axes: ["architecture", "team.agents", "workload.kind"].map(str::to_owned).to_vec(),
            baseline: "one agent, same architecture".to_owned(),
            scaled: false,
            width: None,
            rows: vec![
                row("preassigned", 1, Some(1.0)),
                row("preassigned", 2, Some(1.8)),
                row("preassigned", 4, Some(1.81)),
                row("self_claim", 1, Some(1.0)),
                row("self_claim", 2, Some(1.5)),
                row("self_claim", 4, None),
            ],
        }
    }

    /// Asserts that all tags are nested, attributes quoted and special characters escaped.
    pub(super) fn assert_well_formed(xml: &str) {
        let mut open_tags = Vec::new();
        let mut rest = xml;
        while let Some(start) = rest.find('<') {
            let text = &rest[..start];
            assert!(!text.contains('>'), "{text}");
            for entity in text.split('&').skip(1) {
                assert!(["amp;", "lt;", "gt;", "quot;", "apos;", "#"].iter().any(|e| entity.starts_with(e)), "{text}");
            }

            let end = start + rest[start..].find('>').expect("every tag ends");
            let tag = &rest[start + 1..end];
            rest = &rest[end + 1..];
            if tag.starts_with('!') {
                continue;
            }

            assert!(!tag.contains('<') && tag.matches('"').count().is_multiple_of(2), "{tag}");
            if tag.starts_with("script ") {
                // The content of a script is not markup.
                rest = &rest[rest.find("</script>").expect("every script ends")..];
            }
            let name = tag.trim_start_matches('/').split([' ', '/']).next().unwrap_or_default();
            if tag.starts_with('/') {
                assert_eq!(open_tags.pop(), Some(name), "{tag}");
            } else if !tag.ends_with('/') {
                open_tags.push(name);
            }
        }
        assert!(open_tags.is_empty(), "{open_tags:?}");
    }
}

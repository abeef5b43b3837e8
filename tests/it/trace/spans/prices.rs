//! The prices of a recorded workflow.

use serde_json::{Value, json};

use super::{call, lines, span, with};
use crate::support::binary::brooks;

/// Returns the cost of one role's two calls, of which `model` answered the second.
fn cost(model: &str, flags: &str) -> Value {
    let folder = tempfile::tempdir().expect("a folder");
    let second = with(call("t/r/b", (1.0, 2.0)), "gen_ai.response.model", model);
    let spans = [span("t/r", "job", (0.0, 2.0), json!({})), call("t/r/a", (0.0, 1.0)), second];
    let table = "models:\n  gpt-4.1: { input: 1, output: 10 }\n  \
                 house: { input: 2, output: 20, tiers: [{ above: 500, input: 4, output: 40 }] }\n  \
                 spare: { input: 0.5, output: 5 }\n";
    std::fs::write(folder.path().join("t.jsonl"), lines(&spans)).expect("written");
    std::fs::write(folder.path().join("p.yaml"), table).expect("written");
    let answer = brooks(&format!("sweep t.jsonl -n 1 --format json{flags}")).within(&folder).run().json();
    answer["rows"][0]["cost.mean"].as_f64().map(|dollars| (dollars * 1e6).round() as u64).into()
}

#[test]
fn call_is_priced_by_responding_model() {
    assert_eq!(cost("gpt-4.1-nano-2025-04-14", ""), 2800 + 140);
}

#[test]
fn cost_is_null_if_any_price_is_missing() {
    assert_eq!(cost("house", ""), Value::Null);
    assert_eq!(cost("gpt-4.1-nano", " --prices p.yaml --set roles.job.model=house"), 16_000);
    assert_eq!(cost("unlisted", " --prices p.yaml"), Value::Null);
}

#[test]
fn price_file_applies_per_model_with_tiers() {
    assert_eq!(cost("house", " --prices p.yaml"), 2000 + 8000);
    assert_eq!(cost("house", " --prices p.yaml --set roles.job.model=spare"), 2000);
}

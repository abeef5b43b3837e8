//! A tool loop as the text of a profile, and back.

use std::fmt::Write as _;
use std::sync::Arc;

use crate::prediction::calibration::tool_loop::fit::task_spread;
use crate::scenario::ScenarioFile;
use crate::scenario::library::Files;
use crate::simulation::Scenario;
use crate::team::tool_loop::ToolLoop;

/// Returns the learned keys other than `calls`, each with its value and unit.
pub(super) fn parameters(agent: &ToolLoop) -> Vec<(&'static str, f64, &'static str)> {
    let all = [
        ("job_spread", agent.job_spread, ""),
        ("pace_spread", agent.pace_spread, ""),
        ("call_time", agent.call_time, "s"),
        ("tokens_per_second", agent.tokens_per_second, ""),
        ("output", agent.output, ""),
        ("tool_time", agent.tool_time, "s"),
        ("context", agent.context, ""),
        ("growth", agent.growth, ""),
        ("first_cached", agent.first_cached, ""),
        ("cache_miss", agent.cache_miss, ""),
        ("uncached", agent.uncached, ""),
        ("cache_lifetime", agent.cache_lifetime, "s"),
        ("compact_at", agent.compact_at, ""),
        ("compact_to", agent.compact_to, ""),
        ("compact_time", agent.compact_time, "s"),
        ("compact_output", agent.compact_output, ""),
    ];
    all.map(|(key, value, unit)| (key, rounded(value), unit)).into()
}

/// Rounds to four significant digits, and numerical noise to zero.
pub(super) fn rounded(value: f64) -> f64 {
    if value < 1e-5 { 0.0 } else { format!("{value:.3e}").parse().unwrap_or(value) }
}

/// Writes the key `tool_loop` of a profile.
pub(super) fn to_yaml(agent: &ToolLoop) -> String {
    let median = rounded(agent.calls.quantile(0.5));
    let sigma = rounded(task_spread(agent));
    let calls = if sigma > 0.0 { format!("\"lognormal(median={median}, sigma={sigma})\"") } else { median.to_string() };
    let mut text = format!("tool_loop:\n  calls: {calls}\n");
    for (key, value, unit) in parameters(agent) {
        let _ = writeln!(text, "  {key}: {value}{unit}");
    }
    text
}

/// Returns the scenario in which one agent with this profile does one task.
pub(super) fn one_task(profile: String) -> Result<Scenario, String> {
    let files: Files = Arc::new(move |_| Ok(profile.clone().into_bytes()));
    let text = "workload: { chain: { tasks: 1 } }\narchitecture: solo\nteam: { agents: 1, profile: learned.yaml }";
    let scenario = ScenarioFile::parse("self-check", text.as_bytes(), &files).and_then(|file| file.scenario());
    scenario.map_err(|problems| format!("the logs give no valid profile: {problems}"))
}

/// Returns the agent of the built-in profile.
pub(super) fn built_in() -> Result<ToolLoop, String> {
    let scenario = one_task("base: coding-agent".to_owned())?;
    let rules = &scenario.mechanisms;
    let settings = rules.agent_model.tool_loops().ok_or("the profile coding-agent has no tool loop")?;
    Ok(settings.agent(0).clone())
}

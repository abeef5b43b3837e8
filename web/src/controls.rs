//! Controls of the page: the value of each in a scenario, and the change that it makes.

use std::collections::BTreeMap;

use brooks::internal::scenario::{AUTO, Axis, ScenarioFile};
use brooks::internal::simulation::Scenario;
use brooks::internal::team::Fallibility;
use serde_json::{Map, Value};

use crate::changes::Changes;
use crate::latency;
use crate::rate_limit;

/// Control of one value.
struct Control {
    /// Name in questions, answers and links.
    name: &'static str,
    /// Path of its value in the scenario.
    path: &'static str,
    /// Returns the control's value, or `None` if the scenario has no such value.
    value: fn(&ScenarioFile, &Scenario) -> Option<String>,
}

/// Name of the control for the largest team size. It sets an axis instead of a single value.
const LARGEST: &str = "largest";

const fn control(
    name: &'static str,
    path: &'static str,
    value: fn(&ScenarioFile, &Scenario) -> Option<String>,
) -> Control {
    Control { name, path, value }
}

/// Controls that set one value each.
const CONTROLS: [Control; 9] = [
    control("tasks", "workload.amdahl.tasks", |file, _| written(file, "workload.amdahl.tasks")),
    control("parallel", "workload.amdahl.parallel_fraction", |file, _| {
        written(file, "workload.amdahl.parallel_fraction")
    }),
    control("errors", "team.profile.error_rate", |_, scenario| fault(scenario, |faults| faults.error_rate)),
    control("conflicts", "team.profile.conflict_probability", |_, scenario| {
        fault(scenario, |faults| faults.conflict_probability)
    }),
    control("crashes", "team.profile.crash_rate", |_, scenario| fault(scenario, |faults| faults.crash_rate)),
    control("message", "team.profile.tokens.per_message", |_, scenario| {
        let profile = &scenario.team.last()?.profile;
        profile.learned_policy.is_none().then(|| profile.tokens.per_message.to_string())
    }),
    control("delay", "network.delay", |_, scenario| Some(format!("{}s", scenario.mechanisms.network.delay.mean()))),
    control("topology", "network.topology", |file, _| {
        Some(written(file, "network.topology").unwrap_or_else(|| "mesh".to_owned()))
    }),
    control("consistency", "consistency", |file, _| {
        Some(written(file, "consistency").unwrap_or_else(|| "last_writer_wins".to_owned()))
    }),
];

/// Returns the value at a path as it is written in the file.
fn written(file: &ScenarioFile, path: &str) -> Option<String> {
    file.root().get(path).map(ToString::to_string)
}

/// Returns a fault rate of the last agent, which is a lead only if all agents are. Returns `None` for learned
/// behaviour.
fn fault(scenario: &Scenario, rate: fn(&Fallibility) -> f64) -> Option<String> {
    let profile = &scenario.team.last()?.profile;
    profile.learned_policy.is_none().then(|| rate(&profile.fallibility).to_string())
}

/// Returns the values of all controls, null where the scenario has no such value.
pub(crate) fn values(file: &ScenarioFile, scenario: &Scenario) -> Value {
    let simple = CONTROLS.iter().map(|control| (control.name, (control.value)(file, scenario)));
    let (mean, spread) = latency::values(scenario).unzip();
    let others = [
        (LARGEST, Some(largest(file, scenario).to_string())),
        ("latency", mean),
        ("spread", spread),
        ("limit", rate_limit::value(file)),
    ];
    simple.chain(others).map(|(name, value)| (name.to_owned(), value.into())).collect::<Map<String, Value>>().into()
}

/// Returns the changes that the moved controls make to a scenario. Unknown names are ignored, because a link may come
/// from another version.
pub(crate) fn changes(file: &ScenarioFile, moved: &BTreeMap<String, String>) -> Changes {
    let set = |control: &Control| Some((control.path.to_owned(), moved.get(control.name)?.clone()));
    let mut settings: Vec<(String, String)> = CONTROLS.iter().filter_map(set).collect();
    settings.extend(latency::setting(file, moved.get("latency"), moved.get("spread")));
    settings.extend(moved.get("limit").and_then(|limit| rate_limit::setting(file, limit)));

    let team_sizes = match moved.get(LARGEST).map(String::as_str) {
        // Links of 0.12.0 have this value for a job of equal tasks. No control sets it.
        Some(AUTO) => file.root().get("workload.amdahl").map(|_| AUTO.to_owned()),
        largest => largest.map(sizes),
    };
    Changes { settings, axes: team_sizes.map(|values| ("agents".to_owned(), values)).into_iter().collect() }
}

/// Returns the axis of team sizes, if the scenario has one.
fn team_sizes(file: &ScenarioFile) -> Option<&Axis> {
    file.axes().iter().find(|axis| axis.path == "team.agents")
}

/// Returns the largest team of a scenario.
pub(crate) fn largest(file: &ScenarioFile, scenario: &Scenario) -> u32 {
    let sizes = team_sizes(file).map_or(&[][..], |axis| &axis.values);
    let largest = sizes.iter().filter_map(|size| size.to_string().parse().ok()).max();
    largest.unwrap_or(scenario.team.len() as u32)
}

/// Returns the team sizes of a curve up to the largest: all up to 8, or in growing steps for a larger team.
fn sizes(largest: &str) -> String {
    let Ok(most) = largest.parse::<u32>() else { return largest.to_owned() };
    if most <= 8 {
        return format!("1..{most}");
    }
    let below = [1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48, 64, 96, 128].into_iter().filter(|size| *size < most);
    below.chain([most]).map(|size| size.to_string()).collect::<Vec<_>>().join(",")
}

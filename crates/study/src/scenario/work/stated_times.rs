//! Task times for agents that make one call per task. A stated `time` replaces the mean of their latency.

use std::borrow::Cow;
use std::sync::Arc;

use crate::problem::Problems;
use crate::scenario::checks::unused_keys::is_given;
use crate::scenario::default_profile::{TEAM_PROFILE, team_profile};
use crate::scenario::resolver::{Resolver, ScenarioDocument};
use crate::scenario::syntax::distribution;
use crate::scenario::syntax::node::{Node, quoted};
use crate::simulation::Scenario;
use crate::team::tool_loop::{Effort, Efforts};
use crate::team::{Latency, Profile};

/// Returns true if the workload states times, but neither of the things that only a tool loop has: numbers of calls,
/// and a spread of the stated sizes that differs from the default.
pub(in crate::scenario) fn has_only_times(efforts: &Efforts) -> bool {
    let all_efforts = || efforts.listed.values().chain([&efforts.common]);
    let states_a_time = all_efforts().any(|effort| effort.seconds.is_some());
    let states_calls = all_efforts().any(|effort| effort.calls.is_some());

    let with_default_spreads = Efforts { listed: efforts.listed.clone(), common: efforts.common, ..Efforts::default() };
    let has_default_spreads = with_default_spreads == *efforts;
    has_default_spreads && states_a_time && !states_calls
}

/// Returns the time, such as `10s`, for the listed tasks that state none while others do. It is the mean latency of the
/// team. Returns `None` if no task needs it, or if there is no single such latency.
pub(in crate::scenario) fn default_time(source: ScenarioDocument<'_>) -> Option<String> {
    let root = source.root;
    let tasks = root.get("workload.tasks")?.items();
    let untimed: Vec<&Node> = tasks.iter().filter(|task| task.key("time").is_none()).collect();
    let only_some_are_timed = !untimed.is_empty() && untimed.len() < tasks.len();
    if !only_some_are_timed || is_given(root, "workload.time") {
        return None;
    }

    // Sizes, members or a sweep would make the time differ between tasks, agents or points.
    let has_sizes =
        untimed.into_iter().any(states_amount_of_work) || root.key("workload").is_some_and(states_amount_of_work);
    let axes = root.key("sweep").map_or(&[][..], Node::entries);
    let sweeps_latency = axes.iter().any(|(axis, _)| changes_mean_latency(&axis.name));
    if has_sizes || is_given(root, "team.members") || sweeps_latency {
        return None;
    }

    let team = Resolver::new(source).profile(&team_profile(root), TEAM_PROFILE);
    if team.tool_loop.is_some() {
        return None;
    }
    let Latency::PerTask { task, .. } = &team.profile.latency else { return None };
    // The time is shown in a note, so it is rounded to milliseconds.
    let seconds = (task.mean() * 1e3).round() / 1e3;
    (seconds > 0.0).then(|| format!("{seconds}s"))
}

fn states_amount_of_work(node: &Node) -> bool {
    ["time", "size", "calls"].iter().any(|key| node.key(key).is_some())
}

fn changes_mean_latency(axis: &str) -> bool {
    let changes_only_spread = axis.rsplit('.').next() == Some("cv");
    axis.ends_with("profile") || (axis.contains("latency") && !changes_only_spread)
}

/// Returns the document with its [`default_time`] as `workload.time`.
pub(in crate::scenario) fn with_default_time(source: ScenarioDocument<'_>) -> Cow<'_, Node> {
    let Some(time) = default_time(source) else { return Cow::Borrowed(source.root) };
    let mut root = source.root.clone();
    let set = root.set("workload.time", Node::from(time.as_str()));
    debug_assert!(set.is_ok(), "the workload is a map");
    Cow::Owned(root)
}

/// Returns the mean latency at which each task takes its stated time, or an error if a task has no time.
fn latency_for_stated_times(
    scenario: &Scenario,
    efforts: &Efforts,
    source: ScenarioDocument<'_>,
) -> Result<f64, Problems> {
    let graph = &scenario.graph;
    let mut mean_latency = 0.0;
    for task in graph.tasks() {
        let Effort { seconds: Some(seconds), scale, .. } = efforts.of(task, graph) else {
            let message = format!("task {} has no time, but others do", quoted(&task.id));
            let expected = "a time for every task, or workload.time as the default";
            return Err(Problems::one(source.problem("combination", "workload", message.as_str(), expected)));
        };
        // Sizes are proportional to the stated times, so every task gives the same result.
        mean_latency = seconds * scale * graph.reference_size() / task.size;
    }
    Ok(mean_latency)
}

/// Scales the latency of every agent, so that each task takes its stated time on average.
///
/// # Errors
///
/// A task has no time, or an agent has no latency per task.
pub(in crate::scenario) fn apply(
    scenario: &mut Scenario,
    efforts: &Efforts,
    source: ScenarioDocument<'_>,
) -> Result<(), Problems> {
    let mean_latency = latency_for_stated_times(scenario, efforts, source)?;

    // The latest profile and its replacement, so that consecutive agents that shared a profile keep sharing one.
    let mut previous: Option<(Arc<Profile>, Arc<Profile>)> = None;
    for agent in &mut scenario.team {
        let (Latency::PerTask { task, idle }, None) = (&agent.profile.latency, &agent.profile.learned_policy) else {
            let message = "the tasks state a time, but this profile derives it from tokens or recordings";
            let expected = "a size for each task, or a latency per task";
            return Err(Problems::one(source.problem("combination", "team", message, expected)));
        };
        if let Some((original, replacement)) = &previous
            && Arc::ptr_eq(original, &agent.profile)
        {
            agent.profile = Arc::clone(replacement);
            continue;
        }

        let latency = Latency::PerTask { task: distribution::with_mean(task, mean_latency), idle: idle.clone() };
        let replacement = Arc::new(Profile { latency, ..Profile::clone(&agent.profile) });
        previous = Some((Arc::clone(&agent.profile), Arc::clone(&replacement)));
        agent.profile = replacement;
    }
    Ok(())
}

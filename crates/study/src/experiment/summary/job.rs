//! Describes what a sweep has simulated: how the number of tasks and the serial share range over the points, and what
//! the agents of all points have in common.

use crate::experiment::causes::{AgentOutline, Cause, JobOutline, LimitOutline, common_limits};
use crate::experiment::result::evenly;
use crate::experiment::summary::points::{AxisRole, PointStore};
use crate::scenario::{Node, ScenarioFile};

/// The maximum number of different jobs that are examined, besides the job of the last point.
const MOST_JOBS: usize = 12;

/// The facts about the work of a sweep that a report states. If a sweep has both fixed and scaled work, they describe
/// the fixed work.
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the job")]
pub struct JobFacts {
    /// The least and the greatest mean number of tasks.
    pub tasks: (f64, f64),
    /// True if the number of tasks is drawn at random, so that it differs between the runs of a point.
    pub is_drawn: bool,
    /// True if tasks keep arriving, so that their number is only the length of a run.
    pub is_open_ended: bool,
    pub is_scaled: bool,
    /// The least and the greatest share of the work that is serial.
    pub serial: (f64, f64),
    /// True if the other tasks of `workload.amdahl` run beside the serial ones at every point, instead of waiting.
    pub is_chain_beside: bool,
    /// The capacities that the agents compete for at every point.
    pub shared: Vec<Cause>,
    /// The provider's limits that apply at every point.
    pub limits: Vec<LimitOutline>,
    /// True if the job is `workload.amdahl`, whose key `free` decides whether tasks run beside the serial ones.
    pub is_amdahl_workload: bool,
}

impl JobFacts {
    /// Returns `None` if the scenario is not available.
    pub(super) fn new(store: &PointStore, is_scaled: bool) -> Option<JobFacts> {
        let points: Vec<usize> =
            (0..store.points.len()).filter(|&point| store.points[point].is_scaled == is_scaled).collect();
        let changes_job = |axis: usize| {
            let is_size_of_scaled_work = is_scaled && store.axes[axis].role == AxisRole::Size;
            store.paths[axis].starts_with("workload") || is_size_of_scaled_work
        };
        let job_axes: Vec<usize> = (0..store.axes.len()).filter(|&axis| changes_job(axis)).collect();
        let points_by_job = store.groups(&points, &job_axes);

        let mut picked: Vec<usize> =
            evenly(points_by_job.len(), MOST_JOBS).into_iter().map(|job| points_by_job[job][0]).collect();
        // Other axes may add or remove a shared capacity, so the last point of the sweep is examined too.
        if let Some(&last) = points.last()
            && !picked.contains(&last)
        {
            picked.push(last);
        }
        let jobs: Vec<JobOutline> =
            picked.iter().filter_map(|&point| store.inspect(point, |team| team.outline())).collect();

        let mut shared = jobs.first()?.shared.clone();
        shared.retain(|cause| jobs.iter().all(|job| job.shared.contains(cause)));
        let limits: Vec<&[LimitOutline]> = jobs.iter().map(|job| job.limits.as_slice()).collect();
        Some(JobFacts {
            tasks: range(&jobs, |job| job.tasks),
            is_drawn: jobs.iter().any(|job| job.is_drawn),
            is_open_ended: jobs.iter().all(|job| job.is_open_ended),
            is_scaled,
            serial: range(&jobs, |job| job.serial),
            is_chain_beside: picked
                .iter()
                .all(|&point| store.inspect(point, |team| is_chain_beside(team.file, team.point)) == Some(true)),
            shared,
            limits: common_limits(&limits),
            is_amdahl_workload: store.source.scenario()?.root().get("workload.amdahl").is_some(),
        })
    }
}

/// Returns `None` unless the job at this point is `workload.amdahl`.
fn is_chain_beside(file: &ScenarioFile, point: &[(&str, &Node)]) -> Option<bool> {
    let amdahl = file.amdahl_at(point)?;
    Some(amdahl.key("free").and_then(Node::text) != Some("after"))
}

/// Returns the least and the greatest value of a figure.
fn range(jobs: &[JobOutline], figure: fn(&JobOutline) -> f64) -> (f64, f64) {
    (jobs.iter().map(figure).fold(f64::INFINITY, f64::min), jobs.iter().map(figure).fold(0.0, f64::max))
}

/// Returns what the agents of all points have in common. It examines the largest team at several values of each axis
/// that can change the agents.
pub(super) fn common_agents(store: &PointStore) -> Option<AgentOutline> {
    let all: Vec<usize> = (0..store.points.len()).collect();
    let largest = |points: &[usize]| points.iter().copied().max_by_key(|&point| store.points[point].agents);

    let mut picked = Vec::from_iter(largest(&all));
    for axis in store.curve_axes() {
        let by_value = store.groups(&all, &[axis]);
        picked.extend(evenly(by_value.len(), MOST_JOBS).into_iter().filter_map(|value| largest(&by_value[value])));
    }
    picked.sort_unstable();
    picked.dedup();

    let outlines = picked.into_iter().filter_map(|point| store.inspect(point, |team| team.agent_outline()));
    outlines.reduce(|common, outline| common.shared_with(&outline))
}

/// Returns true if a scenario, or one of the `settings` that change it, states tokens.
pub fn variant_states_tokens(file: &ScenarioFile, settings: &[(String, Node)]) -> bool {
    states_tokens(file, file.root())
        || settings.iter().any(|(path, value)| is_about_tokens(file, path, value) || states_tokens(file, value))
}

/// Returns true if a part of a scenario states tokens, sizes or prices, or names a source that has its own tokens: a
/// file, a recording, or a profile that has them.
pub(crate) fn states_tokens(file: &ScenarioFile, node: &Node) -> bool {
    // If a recording of attempts has no tokens of its own, the sizes of its tasks stand only for their times.
    let lacks_recorded_tokens = file.rates().is_some_and(|rates| !rates.agents.tokens.are_stated());
    if lacks_recorded_tokens && std::ptr::eq(node, file.root()) {
        let mut typed = file.typed_settings().iter();
        return node.key("prices").is_some()
            || node.key("sweep").is_some_and(|axes| states_tokens(file, axes))
            || typed.any(|set| is_about_tokens(file, &set.path, &set.value) || states_tokens(file, &set.value));
    }

    node.items().iter().any(|item| states_tokens(file, item))
        || node
            .entries()
            .iter()
            .any(|(key, value)| is_about_tokens(file, &key.name, value) || states_tokens(file, value))
}

/// Returns true if a value names a profile with tokens: a built-in one other than the default, or a file that states
/// them or is based on such a profile.
fn names_profile_with_tokens(file: &ScenarioFile, value: &Node) -> bool {
    let layers = file.profile_files(value);
    let own_keys = layers.iter().flat_map(Node::entries).filter(|(key, _)| key.name != "base");
    let mut own_keys = own_keys.map(|(key, value)| (key.name.as_str(), value));
    if own_keys.any(|(key, value)| {
        ["behaviour", "habits"].contains(&key) || is_about_tokens(file, key, value) || states_tokens(file, value)
    }) {
        return true;
    }

    // The chain of files ends in a built-in profile, or in none.
    let built_in = layers.last().map_or(Some(value), |last| last.key("base"));
    built_in.and_then(Node::text).is_some_and(|name| name != AgentOutline::DEFAULT_PROFILE)
}

/// `path` is a key, or the path of an axis, whose `value` is then a list.
fn is_about_tokens(file: &ScenarioFile, path: &str, value: &Node) -> bool {
    path.split('.').any(|key| match key {
        "size" | "join_size" | "prices" | "file" | "trace" | "workflow" | "tool_loop" => true,
        "profile" | "base" if path.ends_with(key) => {
            std::iter::once(value).chain(value.items()).any(|value| names_profile_with_tokens(file, value))
        }
        "metric" => value.text() == Some("tokens"),
        _ => key.contains("tokens"),
    })
}

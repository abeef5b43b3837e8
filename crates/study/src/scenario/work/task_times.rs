//! Reads `workload.pace`, and writes notes on task sizes and times that act differently than a user might expect.
//!
//! The pace of a coding agent is its mean time per call. `workload.pace` names the profile for which the task times
//! of a workload were stated.

use crate::problem::Note;
use crate::problem::yaml::quoted;
use crate::scenario::checks::unused_keys::is_given;
use crate::scenario::resolver::{Resolver, ScenarioDocument};
use crate::scenario::syntax::node::Node;
use crate::scenario::syntax::read::read;
use crate::scenario::work::stated_times::default_time;
use crate::spec::Spec;
use crate::team::tool_loop::{Effort, LoopSettings};

/// The keys of a tool loop that make up its time per call.
const PACE_KEYS: [&str; 4] = ["call_time", "tokens_per_second", "output", "tool_time"];

impl Resolver<'_> {
    /// Returns the seconds per call of the profile that `workload.pace` names.
    pub(in crate::scenario) fn pace(&mut self, workload: &Node) -> Option<f64> {
        let node = workload.key("pace")?;
        let earlier_problems = self.problems.list().len();
        let agent = self.profile(node, "workload.pace").tool_loop;
        if agent.is_none() && self.problems.list().len() == earlier_problems {
            let message = "this profile has no tool loop";
            let expected = "coding-agent, or another profile with tool_loop";
            self.report("combination", node.line, "workload.pace", message.to_owned(), expected);
        }
        agent.map(|agent| agent.seconds_per_call())
    }
}

/// Returns a value for `workload.pace` that has the same pace as the profile in this YAML text, such as
/// `{ base: "coding-agent", tool_loop: { call_time: "2s" } }`. Returns `None` if it has no base and no tool loop.
pub(in crate::scenario) fn pace_of(profile: &str) -> Option<String> {
    let root = read("profile", profile.as_bytes()).ok()?;
    let mut entries = Vec::new();
    if let Some(base) = flow_entry(&root, "base") {
        entries.push(base);
    }
    if let Some(tool_loop) = root.key("tool_loop") {
        let pace_entries: Vec<String> = PACE_KEYS.iter().filter_map(|key| flow_entry(tool_loop, key)).collect();
        entries.push(format!("tool_loop: {{ {} }}", pace_entries.join(", ")));
    }

    if entries.is_empty() { None } else { Some(format!("{{ {} }}", entries.join(", "))) }
}

/// Writes a key of a map with its value as YAML on one line.
fn flow_entry(node: &Node, key: &str) -> Option<String> {
    Some(format!("{key}: {}", flow_yaml(node.key(key)?)))
}

/// Writes a scalar, or a map of such values, as YAML on one line.
fn flow_yaml(node: &Node) -> String {
    if let Some(number) = node.number() {
        return number.to_string();
    }
    if let Some(text) = node.text() {
        return quoted(text);
    }

    let entries = node.entries().iter().map(|(key, value)| format!("{}: {}", quoted(&key.name), flow_yaml(value)));
    format!("{{ {} }}", entries.collect::<Vec<_>>().join(", "))
}

/// Points out a common size beside tasks that have their own times, for agents that make one call per task.
fn size_beside_times_note(root: &Node, tasks: &[Node], points: &[Spec<'_>]) -> Option<Note> {
    const KEY: &str = "workload.size";

    let timed_tasks = tasks.iter().filter(|task| task.key("time").is_some()).count();
    if timed_tasks == 0 || !is_given(root, KEY) || points.iter().all(Spec::has_tool_loops) {
        return None;
    }

    let tokens_per_second = Effort { seconds: Some(1.0), ..Effort::default() }.nominal_size();
    let rate = format!("{tokens_per_second:.0} tokens a second; team.profile.tokens.verbosity scales that rate");
    if timed_tasks == tasks.len() {
        let remark = format!("no effect, because a task with its own time writes {rate}");
        return Some(Note::about("no-effect", KEY, remark));
    }
    let remark =
        format!("applies only to tasks without a time, and sets their time too, because all tasks write {rate}");
    Some(Note::about("meaning", KEY, remark))
}

/// Returns notes on sizes, times and latencies in the document that act differently than a user might expect. `points`
/// are the variants of the scenario that its sweep produces.
pub(in crate::scenario) fn notes(source: ScenarioDocument<'_>, points: &[Spec<'_>]) -> Vec<Note> {
    let root = source.root;
    let tasks = root.get("workload.tasks").map_or(&[][..], Node::items);

    let mut notes = common_size_notes(root, points);
    notes.extend(size_beside_times_note(root, tasks, points));
    notes.extend(latency_note(source, tasks, points));
    notes.extend(missing_pace_note(source, points));
    notes
}

/// Points out a size for all tasks that coding agents or learned agents ignore.
fn common_size_notes(root: &Node, points: &[Spec<'_>]) -> Vec<Note> {
    let workload_keys = root.key("workload").map_or(&[][..], Node::entries);
    let generator_sizes = workload_keys.iter().map(|(key, _)| format!("workload.{}.size", key.name));
    let mut size_paths = generator_sizes.chain(["workload.size".to_owned()]);
    let Some(path) = size_paths.find(|path| is_given(root, path)) else { return Vec::new() };

    let mut notes = Vec::new();
    if points.iter().any(has_relative_sizes) {
        let remark = "for coding agents, sizes only weigh tasks against each other, so a common size has no effect; \
                      set workload.time or workload.calls";
        notes.push(Note::about("no-effect", &path, remark));
    }
    if points.iter().any(Spec::is_all_learned) {
        let remark = "learned agents take the time of their recordings, so a common size has no effect";
        notes.push(Note::about("no-effect", &path, remark));
    }
    notes
}

/// Returns true if a point has coding agents for which only the ratios of task sizes matter. If some but not all tasks
/// state a time or calls, the sizes of the other tasks count in tokens instead.
fn has_relative_sizes(point: &Spec<'_>) -> bool {
    let Some(settings) = point.rules.agent_model.tool_loops() else { return false };
    let stated_tasks = settings.efforts.listed.len();
    stated_tasks == 0 || stated_tasks >= point.graph.len()
}

/// Explains how stated task times and the latency of the team interact, if the document relies on both.
fn latency_note(source: ScenarioDocument<'_>, tasks: &[Node], points: &[Spec<'_>]) -> Option<Note> {
    if let Some(time) = default_time(source) {
        let text =
            format!("tasks without a time take {time}, the mean latency of the team; workload.time sets another");
        return Some(Note::new("meaning", text).with_key("workload.time"));
    }

    let root = source.root;
    let has_times = is_given(root, "workload.time") || tasks.iter().any(|task| task.key("time").is_some());
    let has_single_call_agents = points.iter().any(|point| !point.has_tool_loops());
    if !(has_times && sets_agent_speed(root) && has_single_call_agents) {
        return None;
    }
    let text = "stated task times hold for every agent, so a latency gives only their spread and the time of idle \
                calls; to let the latency decide, give the tasks a size instead";
    Some(Note::new("meaning", text).with_key("team.profile.latency"))
}

/// Returns true if the document sets or varies the mean latency of its agents.
fn sets_agent_speed(root: &Node) -> bool {
    let sets_whole_latency = root.get("team.profile.latency").is_some_and(|latency| latency.text().is_some());
    let sets_task_time = ["task", "mean"].iter().any(|key| is_given(root, &format!("team.profile.latency.{key}")));
    let sweeps_latency = axis_paths(root).any(|axis| axis.ends_with("profile") || axis.ends_with("profile.latency"));
    let members = root.get("team.members").map_or(&[][..], Node::items);
    let has_member_profiles = members.iter().any(|member| member.key("profile").is_some());
    sets_whole_latency || sets_task_time || sweeps_latency || has_member_profiles
}

/// Suggests `workload.pace` if stated task times apply to coding agents of different paces.
fn missing_pace_note(source: ScenarioDocument<'_>, points: &[Spec<'_>]) -> Option<Note> {
    let loops = points.iter().filter_map(|point| point.rules.agent_model.tool_loops());
    let timed_agents = loops.filter(|settings| states_times(settings)).flat_map(|settings| &settings.agents);
    // Paces are kept as bits, because they are compared exactly and without a tolerance.
    let mut paces = timed_agents.map(|agent| agent.seconds_per_call().to_bits());
    // Without a coding agent that works to stated times, there is nothing to suggest.
    let first_pace = paces.next()?;
    if is_given(source.root, "workload.pace") {
        return None;
    }

    let paces_differ = paces.any(|pace| pace != first_pace)
        || axis_paths(source.root).any(is_pace_axis)
        || differs_from_plan(source, first_pace);
    if !paces_differ {
        return None;
    }
    let text = "stated task times hold for every agent, so a slower model makes fewer calls instead of taking longer; \
                set workload.pace to the profile that the times are for, such as coding-agent";
    Some(Note::new("meaning", text).with_key("workload.pace"))
}

/// Returns the paths that the sweep of a document varies.
fn axis_paths(root: &Node) -> impl Iterator<Item = &str> {
    root.key("sweep").map_or(&[][..], Node::entries).iter().map(|(axis, _)| axis.name.as_str())
}

fn states_times(settings: &LoopSettings) -> bool {
    settings.efforts.listed.values().chain([&settings.efforts.common]).any(|effort| effort.seconds.is_some())
}

fn is_pace_axis(axis: &str) -> bool {
    PACE_KEYS.iter().any(|key| axis.ends_with(&format!("tool_loop.{key}")))
}

/// Returns true if the workload is a plan, whose times are stated for the built-in agent, and that agent has another
/// pace. `pace_bits` are the bits of the seconds per call.
fn differs_from_plan(source: ScenarioDocument<'_>, pace_bits: u64) -> bool {
    if source.root.get("workload.file").is_none() {
        return false;
    }
    let built_in = Resolver::new(source).built_in_profile("coding-agent").tool_loop;
    built_in.is_some_and(|agent| agent.seconds_per_call().to_bits() != pace_bits)
}

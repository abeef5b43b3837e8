//! Notes on defaults that determine the reported tokens and costs.

use crate::scenario::checks::idle_mechanisms::{has_recording, is_stated, profiles};
use crate::scenario::syntax::node::Node;
use crate::spec::Spec;

/// The default of `workload.size`, in tokens.
const DEFAULT_SIZE: f64 = 100.0;

pub(in crate::scenario) fn notes(root: &Node, points: &[Spec<'_>]) -> Vec<String> {
    if has_recording(points) {
        return Vec::new();
    }
    default_profile(root, points).into_iter().chain(default_size(root, points)).collect()
}

fn default_profile(root: &Node, points: &[Spec<'_>]) -> Option<String> {
    let members = root.get("team.members").map_or(&[][..], Node::items);
    let own = members.iter().filter(|member| member.key("profile").is_some());
    let described: f64 = own.map(|member| member.key("count").and_then(Node::number).unwrap_or(1.0)).sum();
    let has_default =
        |spec: &Spec<'_>| spec.team.len() as f64 > described && profiles(spec).any(|it| it.name == "plain");
    if is_stated(root, "team.profile") || is_stated(root, "team.profile.base") || !points.iter().any(has_default) {
        return None;
    }
    let who = if described > 0.0 { "agents without their own profile" } else { "agents" };
    Some(format!(
        "team.profile: not set, so {who} use the example profile plain, with its prompts and random task times; set it \
         to your own values, or to coding-agent"
    ))
}

fn default_size(root: &Node, points: &[Spec<'_>]) -> Option<String> {
    let axes = root.key("sweep").map_or(&[][..], Node::entries);
    let is_swept = axes.iter().any(|(axis, _)| axis.name.contains("size"));
    if points.is_empty() || is_swept || states_size(root.key("workload")?) {
        return None;
    }
    let pays_for_default = |spec: &Spec<'_>| {
        let is_priced = profiles(spec).any(|it| it.prices.unwrap_or(spec.prices).output > 0.0);
        let has_default = spec.graph.tasks().iter().all(|task| task.size.total_cmp(&DEFAULT_SIZE).is_eq());
        is_priced && has_default && !spec.has_tool_loops()
    };
    let note = format!("workload.size: not set, so the cost assumes {DEFAULT_SIZE} output tokens per task");
    points.iter().all(pays_for_default).then_some(note)
}

fn states_size(node: &Node) -> bool {
    node.entries().iter().any(|(key, value)| key.name == "size" || states_size(value))
        || node.items().iter().any(states_size)
}

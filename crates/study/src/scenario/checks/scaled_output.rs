//! Notes a profile file whose verbosity meets tasks of another size than the default.
//!
//! A stored profile of `brooks calibrate` may state the output of a task as a verbosity for the default size.

use crate::engine::number;
use crate::problem::Note;
use crate::scenario::default_profile::TEAM_PROFILE;
use crate::scenario::profile_chain::ProfileChain;
use crate::scenario::resolver::ScenarioDocument;
use crate::scenario::syntax::node::Node;
use crate::scenario::work::workload::DEFAULT_TASK_SIZE;
use crate::spec::Spec;

/// Returns a note if a file gives the team a `tokens.verbosity`, which multiplies a task size that the scenario has set.
pub(in crate::scenario) fn note(source: ScenarioDocument<'_>, points: &[Spec<'_>]) -> Option<Note> {
    let stated = source.root.get(TEAM_PROFILE)?;
    if states_output(stated) {
        return None;
    }
    let layers = ProfileChain::new(stated, source.files).into_own_layers();
    let deciding_layer = layers.iter().find(|layer| states_output(layer))?;
    let verbosity = deciding_layer.get("tokens.verbosity")?.number()?;

    let spec = points.iter().find(|spec| (spec.graph.reference_size() - DEFAULT_TASK_SIZE).abs() >= 1.0)?;
    let profile = &spec.team.last()?.profile;
    let is_in_use = (profile.tokens.verbosity - verbosity).abs() < f64::EPSILON
        && profile.learned_policy.is_none()
        && spec.graph.script().is_none()
        && !spec.has_tool_loops();
    if !is_in_use || (verbosity - 1.0).abs() < f64::EPSILON {
        return None;
    }

    let remark = format!(
        "its tokens.verbosity multiplies the size of this scenario's tasks, so a task writes about {} tokens; with the \
         default size of {DEFAULT_TASK_SIZE} tokens (workload.size), it would write {}. tokens.output gives a task the \
         same output at any size",
        number::tokens(verbosity * spec.graph.reference_size()),
        number::tokens(verbosity * DEFAULT_TASK_SIZE)
    );
    Some(Note::about("meaning", TEAM_PROFILE, remark))
}

fn states_output(profile: &Node) -> bool {
    profile.get("tokens.verbosity").is_some() || profile.get("tokens.output").is_some()
}

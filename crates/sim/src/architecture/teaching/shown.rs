//! The state of a teaching protocol in words.

use crate::team::AgentId;

/// The name of the field in which a blocked agent says what it needs. The report on a stalled run quotes this field.
pub const WAITS_FOR: &str = "waits for";

pub(super) fn waits_for(obstacle: String) -> (String, String) {
    (WAITS_FOR.to_owned(), obstacle)
}

pub(super) fn agent_name(agent: AgentId) -> String {
    format!("agent {}", agent.get() + 1)
}

/// Builds one field of an agent's state: `name`, and the `values` joined by commas. Without values, the text is
/// "nothing".
pub(super) fn field(name: &str, values: impl IntoIterator<Item = String>) -> (String, String) {
    let values: Vec<String> = values.into_iter().collect();
    (name.to_owned(), if values.is_empty() { "nothing".to_owned() } else { values.join(", ") })
}

/// Builds a field that lists agents. Without any, the text is "nobody".
pub(super) fn agents_field(name: &str, agents: impl Iterator<Item = AgentId>) -> (String, String) {
    let names: Vec<String> = agents.map(agent_name).collect();
    if names.is_empty() { field(name, ["nobody".to_owned()]) } else { field(name, names) }
}

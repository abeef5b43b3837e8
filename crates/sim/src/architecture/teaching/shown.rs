//! The state of a teaching protocol in words.

use crate::team::AgentId;

pub(super) fn agent_name(agent: AgentId) -> String {
    format!("agent {}", agent.get() + 1)
}

/// Returns a name with its values, or with "nothing".
pub(super) fn field(name: &str, values: impl IntoIterator<Item = String>) -> (String, String) {
    let values: Vec<String> = values.into_iter().collect();
    (name.to_owned(), if values.is_empty() { "nothing".to_owned() } else { values.join(", ") })
}

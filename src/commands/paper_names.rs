//! The note for a user who names an architecture as arXiv 2603.12229 does.

use crate::problem::Note;

/// Returns a note if one of the typed `values` asks for a decentralized team, which differs from the paper's by default.
/// `scenario` is the name of the input.
pub(crate) fn decentralized_note(scenario: &str, values: &[&str]) -> Option<Note> {
    let words: Vec<&str> = values.iter().flat_map(|value| value.split([',', '=', '+', '{', '}', ':', ' '])).collect();
    let is_typed = words.contains(&"decentralized") || words.contains(&"decentralised");
    if !is_typed || scenario == "paper" || words.contains(&"at_commit") {
        return None;
    }

    let text = "decentralized runs self_claim, in which by default no two agents take the same task. The agents in the \
                paper (arXiv 2603.12229) could take the same task; to simulate them, run brooks sweep paper";
    Some(Note::new("meaning", text).with_key("architecture"))
}

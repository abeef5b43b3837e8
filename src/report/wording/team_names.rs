//! Names and describes teams in plain words. The *label* of an architecture is its name with any parameters.

use crate::architecture::ArchitectureLabel;
use crate::problem::{one_line, plural};

/// How reports show an architecture: its name, and the words that follow "4 agents". The first rows also get a colour
/// of their own in every chart, so new rows go last.
///
/// A row is optional. Without one, or without words, a team is called "4 agents with NAME".
const APPEARANCES: &[(&str, &str)] = &[
    ("self_claim", "that claim tasks from a shared board"),
    ("preassigned", "with tasks assigned up front"),
    ("lead_dynamic", "with a lead that hands out tasks"),
    ("lead_assigned", "with a lead that assigns all tasks at the start"),
    ("work_stealing", "that take over each other's tasks"),
    ("dispatcher", "that are given tasks on arrival"),
    ("debate", "that debate before they work"),
    ("contract_net", "that bid for tasks"),
    ("hierarchical", "in a tree of leads"),
    ("hybrid", "with a lead and work stealing"),
    ("solo", ""),
    ("pipeline", "with one stage each"),
    ("single_writer", "of which one writes the shared files"),
    ("preassigned_lead", "with tasks assigned up front and a supervising lead"),
    ("consensus", "that agree on a plan first"),
    ("subagents", "as a lead with subagents"),
    ("merge_queue", "that merge through a queue"),
    ("worktrees", "in separate worktrees"),
    ("peers", "that coordinate as equals"),
    ("teammates", "as a lead with teammates"),
    ("planner_worker_judge", "with a planner and a judge"),
    ("adaptive_graph", "that adapt the task graph"),
    ("independent", "that work independently"),
    ("peer_review", "that review each other's work"),
];

/// Returns the index of an architecture's row in [`APPEARANCES`].
pub(in crate::report) fn position(name: &str) -> Option<usize> {
    APPEARANCES.iter().position(|(known, _)| *known == name)
}

/// Returns the words that follow "4 agents" for the architecture of this name.
fn phrase(name: &str) -> Option<&'static str> {
    let (_, phrase) = APPEARANCES[position(name)?];
    (!phrase.is_empty()).then_some(phrase)
}

/// Returns an architecture's name without its parameters.
pub(in crate::report) fn base_name(label: &str) -> &str {
    ArchitectureLabel::parse(label).name
}

/// Drops the parameters of `label`, unless another label in `all` has the same name. A dispatcher keeps its parameters,
/// because they give the rule that defines it. A label whose name contains `=` is also kept whole.
pub(in crate::report) fn short_name<'a>(label: &'a str, all: &[&str]) -> &'a str {
    let name = base_name(label);
    let is_ambiguous = all.iter().any(|other| *other != label && base_name(other) == name);
    if is_ambiguous || name == "dispatcher" || name.contains('=') { label } else { name }
}

/// Describes a team: `4 agents that bid for tasks (contract_net)`. An empty architecture is left out.
pub(in crate::report) fn in_words(agents: u32, architecture: &str) -> String {
    let size = plural(agents, "agent");
    let architecture = one_line(architecture);
    if architecture.is_empty() {
        return size;
    }

    let ArchitectureLabel { name, parameters } = ArchitectureLabel::parse(&architecture);
    if agents > 1
        && let Some(phrase) = phrase(name)
    {
        return match parameters {
            Some(parameters) => format!("{size} {phrase} ({name}, {parameters})"),
            None => format!("{size} {phrase} ({name})"),
        };
    }
    format!("{size} with {architecture}")
}

/// Describes a kind of team as the subject of a sentence: `A team with tasks assigned up front (preassigned)`.
pub(in crate::report) fn kind_in_words(kind: &str) -> String {
    match phrase(kind) {
        // A relative clause needs a plural before it.
        Some(clause) if clause.starts_with("that") => format!("A team of agents {clause} ({kind})"),
        Some(phrase) => format!("A team {phrase} ({kind})"),
        None => format!("The choice of {}", one_line(kind)),
    }
}

/// Names a team in a table or a chart: `4 agents, contract_net`.
pub(in crate::report) fn in_short(agents: u32, architecture: &str) -> String {
    let size = plural(agents, "agent");
    if architecture.is_empty() { size } else { format!("{size}, {}", one_line(architecture)) }
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_appearance_belongs_to_an_architecture() {
        let names = crate::architecture::names();
        for (name, _) in super::APPEARANCES {
            assert!(names.contains(name), "{name}");
        }
    }
}

//! Names and describes teams in plain words. The *label* of an architecture is its name with any parameters.

use crate::architecture::{ArchitectureLabel, appearance};
use crate::problem::{one_line, plural};

/// Returns the words that follow "4 agents" for the architecture of this name.
fn phrase(name: &str) -> Option<&'static str> {
    appearance(name).phrase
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

/// Describes an architecture as the words after "they": `bid for tasks (contract_net)`; `None` for an empty label.
pub(in crate::report) fn how_they_work(label: &str) -> Option<String> {
    if label.is_empty() {
        return None;
    }

    let ArchitectureLabel { name, parameters } = ArchitectureLabel::parse(short_name(label, &[]));
    let Some(phrase) = phrase(name) else { return Some(format!("use the architecture {}", short_name(label, &[]))) };
    let clause = match phrase.split_once(' ') {
        Some(("that", rest)) => rest.to_owned(),
        Some(("of", _)) => format!("form a team {phrase}"),
        _ => format!("work {phrase}"),
    };
    let parameters = parameters.map_or_default(|parameters| format!(", {parameters}"));
    Some(format!("{clause} ({name}{parameters})"))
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

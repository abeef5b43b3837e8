//! Lists which protocols, kinds of knowledge and consistency models work together.
//!
//! A small scenario is resolved for each combination, so the answers come from the same checks as for any scenario.

use crate::architecture::{ARCHITECTURES, protocol};
use crate::problem::Problems;
use crate::scenario::checks::mechanism_checks::{reports_finished_tasks, unreported_tasks};
use crate::scenario::file::ScenarioFile;
use crate::scenario::keys::{self, Expects, Section};
use crate::scenario::library::no_files;

/// Team and work that suit every protocol.
const SCENARIO: &str = "\
workload: { tasks: [{ id: first }, { id: second, depends_on: [first] }, { id: third }] }
team: { agents: 4, profile: { latency: 10s } }
";

/// Combination of a protocol with mechanisms, and the reason if it is refused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Combination {
    /// Architecture, with the default of each parameter.
    pub architecture: &'static str,
    /// Value of `knowledge`.
    pub knowledge: &'static str,
    /// Value of `consistency`.
    pub consistency: &'static str,
    /// Message of the check that refuses it, with the expected value; `None` if it is accepted.
    pub refused: Option<String>,
}

impl Combination {
    /// Returns the reason for the refusal without the name of the protocol, so that several protocols can share it.
    pub fn shared_reason(&self) -> Option<String> {
        let refused = self.refused.as_ref()?;
        let is_silent = protocol(self.architecture).is_some_and(|entry| !reports_finished_tasks(&entry.default_spec()));
        if self.knowledge != "messages_only" || !is_silent {
            return Some(refused.clone());
        }

        let (message, expected) = unreported_tasks("this protocol");
        Some(format!("{message}; expected {expected}"))
    }
}

/// Returns all combinations, by architecture, knowledge and consistency.
///
/// # Errors
///
/// Never, as long as the scenario of this module is valid.
pub fn combinations() -> Result<Vec<Combination>, Problems> {
    let file = ScenarioFile::parse("combination", SCENARIO.as_bytes(), &no_files())?;
    let mut all = Vec::new();
    for architecture in ARCHITECTURES {
        for (knowledge, knowledge_yaml) in values("knowledge") {
            for (consistency, consistency_yaml) in values("consistency") {
                let settings = [
                    ("architecture", architecture.name),
                    ("knowledge", &knowledge_yaml),
                    ("consistency", &consistency_yaml),
                ];
                let refused = refusal(&file, &settings);
                all.push(Combination { architecture: architecture.name, knowledge, consistency, refused });
            }
        }
    }
    Ok(all)
}

/// Returns the reason for which a scenario is refused; `None` if it is accepted, with rounds or without.
fn refusal(file: &ScenarioFile, settings: &[(&str, &str)]) -> Option<String> {
    // Some kinds of knowledge need rounds, and some protocols do not work in rounds.
    let is_refused_without_rounds = refusal_under(file, settings, "async").is_some();
    if is_refused_without_rounds { refusal_under(file, settings, "rounds") } else { None }
}

fn refusal_under(file: &ScenarioFile, settings: &[(&str, &str)], pacing: &str) -> Option<String> {
    let settings = settings.iter().copied().chain([("pacing", pacing)]);
    let settings: Vec<(String, String)> = settings.map(|(path, value)| (path.to_owned(), value.to_owned())).collect();
    let problems = file.with(&settings).err()?;
    let problem = problems.list().first()?;
    Some(format!("{}; expected {}", problem.message, problem.expected))
}

/// Returns the alternatives that a scenario key accepts: the name of each, and an example of it in YAML.
fn values(key: &str) -> Vec<(&'static str, String)> {
    let mut values: Vec<(&'static str, String)> = Vec::new();
    for (name, value) in keys::expected_at(key).map_or_default(alternatives) {
        if values.iter().all(|(known, _)| *known != name) {
            values.push((name, value));
        }
    }
    values
}

fn alternatives(expects: &'static Expects) -> Vec<(&'static str, String)> {
    match expects {
        Expects::OneOf(words) => words.iter().map(|(word, _)| (*word, (*word).to_owned())).collect(),
        Expects::Either(kinds) => kinds.iter().flat_map(alternatives).collect(),
        Expects::Section(section) => section
            .keys
            .iter()
            .map(|key| (key.name, format!("{{ {}: {} }}", key.name, example(&key.expects))))
            .collect(),
        _ => Vec::new(),
    }
}

/// Returns a valid value, with the required keys of a section only.
fn example(expects: &'static Expects) -> String {
    match expects {
        Expects::Duration => "10s".to_owned(),
        Expects::Section(section) => {
            let needed = section.keys.iter().filter(|key| is_needed(section, key));
            let pairs: Vec<String> = needed.map(|key| format!("{}: {}", key.name, example(&key.expects))).collect();
            format!("{{ {} }}", pairs.join(", "))
        }
        Expects::OneOf(words) => words.first().map_or(String::new(), |(word, _)| (*word).to_owned()),
        _ => "1".to_owned(),
    }
}

/// Returns true if an example must give this key: the key has no default, or is the first of the section's
/// alternatives.
fn is_needed(section: &Section, key: &keys::Key) -> bool {
    key.default.is_none() || section.exactly_one.first() == Some(&key.name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_mechanism_value_is_accepted_by_some_architecture() {
        let combinations = combinations().expect("a valid scenario");
        for row in ARCHITECTURES {
            assert!(combinations.iter().any(|combination| combination.architecture == row.name), "{}", row.name);
        }

        // Refused by a check of combinations, never as a value of the wrong type.
        for path in ["knowledge", "consistency"] {
            let names: Vec<&str> = values(path).iter().map(|(name, _)| *name).collect();
            for name in names {
                let accepts = |combination: &Combination| {
                    (if path == "knowledge" { combination.knowledge } else { combination.consistency }) == name
                        && combination.refused.is_none()
                };
                assert!(combinations.iter().any(accepts), "{path}: {name} is refused under every architecture");
            }
        }
    }
}

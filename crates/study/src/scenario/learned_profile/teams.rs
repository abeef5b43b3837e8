//! Recorded teams in the file of a learned profile: `behaviour.teams`.

use std::fmt::Write;

use crate::problem::{Problem, Problems, yaml};
use crate::scaling::recalibration::TeamGroup;
use crate::scenario::Node;

/// Writes one line per group, and nothing if there are no groups.
pub(super) fn write(text: &mut String, teams: &[TeamGroup]) -> std::fmt::Result {
    if teams.is_empty() {
        return Ok(());
    }

    writeln!(
        text,
        "  # [recorded, simulated] speedup over one agent, a pair a condition; they correct simulated speedups."
    )?;
    writeln!(text, "  teams:")?;
    for TeamGroup { architecture, name, speedups } in teams {
        let pairs: Vec<String> =
            speedups.iter().map(|(recorded, simulated)| format!("[{recorded}, {simulated}]")).collect();
        let [architecture, name] = [architecture, name].map(|text| yaml::quoted(text));
        writeln!(text, "  - {{ architecture: {architecture}, group: {name}, speedups: [{}] }}", pairs.join(", "))?;
    }
    Ok(())
}

/// Reads the groups of a validated `behaviour`. Reports rows that are not pairs.
pub(super) fn read(file: &str, behaviour: &Node, problems: &mut Problems) -> Vec<TeamGroup> {
    let mut teams = Vec::new();
    for (group, node) in behaviour.key("teams").map_or(&[][..], Node::items).iter().enumerate() {
        let mut speedups = Vec::new();
        for (index, row) in node.key("speedups").map_or(&[][..], Node::items).iter().enumerate() {
            let numbers: Vec<f64> = row.items().iter().filter_map(Node::number).collect();
            if let [recorded, simulated] = numbers[..] {
                speedups.push((recorded, simulated));
            } else {
                let path = format!("behaviour.teams[{group}].speedups[{index}]");
                let message = format!("{} numbers", numbers.len());
                let expected = "2 numbers: the recorded and the simulated speedup";
                problems.push(Problem::new("calibration", file, row.line, &path, message, expected));
            }
        }

        let architecture = text_or_empty(node, "architecture");
        teams.push(TeamGroup { architecture, name: text_or_empty(node, "group"), speedups });
    }
    teams
}

pub(super) fn text_or_empty(node: &Node, key: &str) -> String {
    node.key(key).and_then(Node::text).unwrap_or_default().to_owned()
}

//! Teams that a search leaves out because the scenario refuses them.

use serde_json::{Value, json};

use crate::experiment::refused::RefusedTeam;
use crate::problem::plural;
use crate::report::listed;

/// Returns one line per group of teams that share an architecture and are refused for the same reasons.
pub(crate) fn lines(refused: &[RefusedTeam]) -> Vec<String> {
    let mut groups: Vec<(&RefusedTeam, Vec<String>)> = Vec::new();
    for team in refused {
        let reasons = messages(team);
        let is_same = |other: &RefusedTeam| other.architecture == team.architecture && reasons == messages(other);
        let agents = team.agents.to_string();
        match groups.iter_mut().find(|(first, _)| is_same(first)) {
            Some((_, sizes)) => sizes.push(agents),
            None => groups.push((team, vec![agents])),
        }
    }
    groups.iter().map(|(team, sizes)| line(team, sizes)).collect()
}

fn messages(team: &RefusedTeam) -> Vec<&str> {
    team.reasons.list().iter().map(|reason| reason.message.as_str()).collect()
}

fn line(team: &RefusedTeam, sizes: &[String]) -> String {
    let noun = if sizes == ["1"] { "agent" } else { "agents" };
    let reasons = team.reasons.list();
    let first = reasons.first().map_or("", |reason| reason.message.as_str());
    let others = (reasons.len() + team.reasons.more()).saturating_sub(1);
    let more = if others > 0 { format!(" (and {})", plural(others, "more reason")) } else { String::new() };
    format!("left out: {} with {} {noun}, because {first}{more}", team.architecture, listed(sizes))
}

/// Returns JSON for programs.
pub(in crate::report) fn to_json(refused: &[RefusedTeam]) -> Value {
    refused
        .iter()
        .map(|team| json!({ "agents": team.agents, "architecture": team.architecture, "reasons": messages(team) }))
        .collect()
}

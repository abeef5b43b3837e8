//! Organisations: a protocol together with the mechanisms that it needs.
//!
//! A scenario names an organisation as its `architecture`. The organisation's settings fill in what the scenario leaves
//! out.

mod adaptive_graph;
mod coding_teams;
mod independent;
mod merge_queue;
mod organisation;
mod peer_review;
mod planner_worker_judge;

use crate::architecture::presentation::{Appearance, Columns, rows};
use crate::architecture::registry::{self, ArchitectureEntry};

pub use organisation::Organisation;

/// All organisations.
pub static ORGANISATIONS: &[Organisation] = TABLE.entries;

const TABLE: Columns<Organisation> = rows![
    independent::INDEPENDENT => Appearance::new("that work independently"),
    peer_review::PEER_REVIEW => Appearance::new("that review each other's work"),
    planner_worker_judge::PLANNER_WORKER_JUDGE => Appearance::new("with a planner and a judge"),
    merge_queue::MERGE_QUEUE => Appearance::new("that merge through a queue").with_colour(16),
    adaptive_graph::ADAPTIVE_GRAPH => Appearance::new("that adapt the task graph"),
    coding_teams::WORKTREES => Appearance::new("in separate worktrees").with_colour(17),
    coding_teams::PEERS => Appearance::new("that coordinate as equals").with_colour(18),
    coding_teams::SUBAGENTS => Appearance::new("as a lead with subagents").with_colour(15),
    coding_teams::TEAMMATES => Appearance::new("as a lead with teammates").with_colour(19),
];

/// Returns the organisation with this name.
pub fn organisation(name: &str) -> Option<&'static Organisation> {
    ORGANISATIONS.iter().find(|organisation| organisation.name == name)
}

/// Returns the protocol with this name, or the protocol that the organisation with this name uses.
pub fn protocol(name: &str) -> Option<&'static ArchitectureEntry> {
    registry::find(organisation(name).map_or(name, |organisation| organisation.protocol))
}

/// Returns the names of all entries in `ARCHITECTURES` and `ORGANISATIONS`.
pub fn names() -> Vec<&'static str> {
    let organisations = ORGANISATIONS.iter().map(|organisation| organisation.name);
    registry::ARCHITECTURES.iter().map(|row| row.name).chain(organisations).collect()
}

/// Returns how the protocol or organisation with this name is presented. Any other name gets a plain appearance.
pub fn appearance(name: &str) -> Appearance {
    let appearances = registry::TABLE.appearances.iter().chain(TABLE.appearances);
    let row = names().into_iter().zip(appearances).find(|(known, _)| *known == name);
    row.map_or(Appearance::PLAIN, |(_, appearance)| *appearance)
}

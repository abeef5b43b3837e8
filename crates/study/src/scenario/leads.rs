//! The members of a team who do no tasks. Gunther's law counts only the others, the workers.

use crate::architecture::{ArchitectureLabel, Hierarchical, protocol};
use crate::simulation::Scenario;

/// A search for the best size, and a suggestion of larger teams, end here.
pub(crate) const LARGEST_SEARCHED: u32 = 1024;
/// The peak of a fit may lie at any size. Beyond this many workers, the number of leads is taken to stay the same.
const MOST_WORKERS: f64 = 1e9;

/// True if the architecture with this label, such as `lead_dynamic (per_call: all)`, has a lead that does no tasks.
pub(crate) fn is_led(architecture: &str) -> bool {
    let name = ArchitectureLabel::parse(architecture).name;
    protocol(name).is_some_and(|entry| entry.default_spec().has_lead)
}

/// Who leads the teams of a curve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Leads {
    None,
    One,
    /// One lead, and a lead for each group.
    Hierarchy,
}

impl Leads {
    pub(crate) fn of_architecture(label: &str) -> Leads {
        if ArchitectureLabel::parse(label).name == "hierarchical" {
            Leads::Hierarchy
        } else if is_led(label) {
            Leads::One
        } else {
            Leads::None
        }
    }

    /// Like `of_architecture`, but also knows the architectures that bring settings or that a program registers.
    pub(crate) fn of_team(team: &Scenario) -> Leads {
        match Leads::of_architecture(&team.architecture_name) {
            Leads::None if team.architecture.spec().has_lead => Leads::One,
            leads => leads,
        }
    }

    /// Returns the workers in a team. A lead that is alone has none.
    pub(crate) fn workers(self, agents: u32) -> u32 {
        let leads = match self {
            Leads::None => 0,
            Leads::One => 1,
            Leads::Hierarchy => 1 + Hierarchical::group_leads(agents as usize) as u32,
        };
        agents.saturating_sub(leads)
    }

    /// Like `workers`, but interpolates between whole team sizes, as a figure needs.
    pub(crate) fn workers_at(self, agents: f64) -> f64 {
        let below = f64::from(self.workers(agents.floor() as u32));
        let above = f64::from(self.workers(agents.ceil() as u32));
        below + agents.fract() * (above - below)
    }

    /// Returns the smallest team that has this many workers.
    pub(crate) fn smallest_team(self, workers: u32) -> u32 {
        let mut agents = workers;
        // A further agent adds at most one worker, so no step passes the smallest team.
        while self.workers(agents) < workers {
            agents += workers - self.workers(agents);
        }
        agents
    }

    /// Returns twice the size of a team, but no more than a job of this `width` can use, or a search may try.
    pub(crate) fn doubled(self, agents: u32, width: u64) -> u32 {
        let useful = self.smallest_team(width.min(LARGEST_SEARCHED.into()) as u32);
        (2 * agents).min(useful).min(LARGEST_SEARCHED)
    }

    /// Like `smallest_team`, for a number of workers that is not whole.
    pub(crate) fn team_at(self, workers: f64) -> f64 {
        let whole_workers = workers.min(MOST_WORKERS).ceil() as u32;
        workers + f64::from(self.smallest_team(whole_workers) - whole_workers)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn smallest_hierarchy_has_exactly_the_wanted_workers() {
        let teams: Vec<u32> = (1..=7).map(|workers| Leads::Hierarchy.smallest_team(workers)).collect();
        assert_eq!(teams, [2, 3, 6, 7, 8, 9, 11]);
        assert!(teams.iter().map(|&agents| Leads::Hierarchy.workers(agents)).eq(1..=7));
    }
}

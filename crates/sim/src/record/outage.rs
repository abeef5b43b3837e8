//! Partitions and cut links, for the pictures of a run.

use crate::engine::Time;
use crate::record::facts::Facts;
use crate::team::AgentId;

/// A time in which groups of agents cannot reach each other.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct NetworkOutage {
    /// When it begins.
    pub from: Time,
    /// When it ends; `None` if it lasts.
    pub to: Option<Time>,
    /// The sides, by the indices of their agents.
    pub groups: Vec<Vec<u32>>,
    /// True if only the link between two agents is cut, and others can reach both.
    pub is_cut: bool,
}

impl NetworkOutage {
    #[doc(hidden)]
    pub fn new(from: Time, to: Option<Time>, groups: Vec<Vec<u32>>, is_cut: bool) -> NetworkOutage {
        NetworkOutage { from, to, groups, is_cut }
    }

    /// Returns a name such as `partition (agent 1, agent 2 | agent 3)`.
    #[doc(hidden)]
    pub fn name(&self, facts: &Facts) -> String {
        let names = |group: &Vec<u32>| {
            group.iter().map(|&agent| facts.agent(AgentId::new(agent))).collect::<Vec<_>>().join(", ")
        };
        let sides: Vec<String> = self.groups.iter().map(names).collect();
        if self.is_cut {
            format!("cut link ({})", sides.join(", "))
        } else {
            format!("partition ({})", sides.join(" | "))
        }
    }

    /// Returns the agents that a picture with one lane per agent separates from the lane before.
    #[doc(hidden)]
    pub fn gaps(&self, agents: usize) -> Vec<u32> {
        if self.is_cut {
            return self
                .groups
                .iter()
                .flatten()
                .copied()
                .max()
                .into_iter()
                .filter(|&it| (it as usize) < agents)
                .collect();
        }
        let side = |agent: u32| self.groups.iter().position(|group| group.contains(&agent));
        (1..agents as u32).filter(|&agent| side(agent - 1) != side(agent)).collect()
    }
}

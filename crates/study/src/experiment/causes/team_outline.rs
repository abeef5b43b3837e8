//! The facts about a team that the advice on its size rests on. No runs are needed for them.

use crate::experiment::causes::capacity::has_plain_tasks;
use crate::experiment::causes::subject::Subject;
use crate::scenario::{Node, NodeKind, least_width, overlap};
use crate::spec::Spec;
use crate::team::WhenLimited;

/// How much room a job has for a team.
pub(crate) struct JobRoom {
    /// The number of tasks that can run at once.
    pub(crate) width: u64,
    pub(crate) has_serial_tasks: bool,
    /// True if agents beyond one for each task have nothing to do, not even a vote, a hedge or a review.
    pub(crate) needs_one_agent_per_task: bool,
}

/// How a team calls its provider.
pub(crate) struct ProviderUse {
    pub(crate) has_growing_histories: bool,
    pub(crate) shares_server: bool,
}

impl Subject<'_> {
    /// Returns `None` if the width is unknown, if tasks arrive over time, or if one agent works whatever the size.
    pub(crate) fn job_room(&self) -> Option<JobRoom> {
        let team = self.with(&[])?;
        if team.has_arrivals || team.is_workflow() || team.scenario.architecture.spec().alone {
            return None;
        }

        let width = least_width(&team.scenario)?;
        Some(JobRoom {
            width,
            has_serial_tasks: width < team.scenario.graph.len() as u64,
            needs_one_agent_per_task: team.has_exclusive_tasks()
                && team.scenario.mechanisms.quality.verification.is_none(),
        })
    }

    /// Returns `None` if the team already has a rate limit, or if a task is not one call.
    pub(crate) fn provider_use(&self) -> Option<ProviderUse> {
        let team = self.with(&[])?;
        if !has_plain_tasks(&team) || !team.scenario.mechanisms.provider.limits.is_empty() {
            return None;
        }
        Some(ProviderUse {
            has_growing_histories: team.scenario.team.iter().any(|agent| agent.profile.tokens.history_limit > 0),
            shares_server: !team.scenario.mechanisms.servers.is_empty(),
        })
    }

    /// Returns the arguments of a command that make calls wait at every rate limit. Returns `None` if no limit refuses
    /// calls, or if an axis decides that.
    pub fn waiting_client(&self) -> Option<Vec<String>> {
        let team = self.with(&[])?;
        let limits = team.scenario.mechanisms.provider.limits.iter().enumerate();
        let refusing = limits.filter(|(_, limit)| limit.when_limited == WhenLimited::Error);
        let paths: Vec<String> = refusing.map(|(index, _)| format!("rate_limits[{index}].when_limited")).collect();

        let is_swept = paths.iter().any(|path| self.file.axes().iter().any(|axis| overlap(&axis.path, path)));
        if paths.is_empty() || is_swept {
            return None;
        }
        self.file.arguments_to_set(&paths, &Node::new(NodeKind::Text("wait".to_owned())))
    }

    /// Returns what the team's defaults assume, as far as they decide how it ranks among other architectures.
    pub(crate) fn ranking_assumptions(&self) -> Option<Vec<String>> {
        let team = self.with(&[])?;
        let has_rival_architectures = true;
        let defaults = self.file.unset_defaults(self.point, &Spec::of(&team.scenario), has_rival_architectures);
        Some(defaults.into_iter().filter(|default| default.decides_order).map(|default| default.assumes).collect())
    }

    /// Returns true if the tokens that a task writes are left to their default.
    pub(crate) fn assumes_task_size(&self) -> Option<bool> {
        let team = self.with(&[])?;
        Some(self.file.assumes_task_size(self.point, &Spec::of(&team.scenario)))
    }
}

//! The same job with its stated task times taken as exact.

use super::ScenarioFile;
use crate::scenario::default_profile::{is_implied, team_profile};

impl ScenarioFile {
    /// Returns the scenario without any spread, if its tasks state their times and only the default profile makes
    /// those times vary.
    pub(crate) fn with_exact_stated_times(&self) -> Option<ScenarioFile> {
        let root = self.root();
        let tasks = root.get("workload.tasks").map_or(&[][..], |tasks| tasks.items());
        let states_times = root.get("workload.time").is_some() || tasks.iter().any(|task| task.key("time").is_some());
        let states_agents = !is_implied(&team_profile(root))
            || ["team.profile.latency", "team.members"].iter().any(|key| root.get(key).is_some())
            || self.axes().iter().any(|axis| axis.path.contains("latency") || axis.path.ends_with("profile"));
        if !states_times || states_agents {
            return None;
        }
        self.with(&[("team.profile.latency.cv".to_owned(), "0".to_owned())]).ok()
    }
}

//! What a user can say about a job besides its plan.

use std::str::FromStr;

use crate::plan::{FinishedTasks, RepoHistory};
use crate::scenario::from_plan::minute_limits::MinuteLimits;
use crate::scenario::from_plan::quota::Quota;
use crate::scenario::price_file::PriceFile;
use crate::team::Prices;

/// The resource that represents the people who review tasks.
pub(crate) const REVIEW: &str = "review";
/// The resource that represents the tests at each merge.
pub(crate) const CI: &str = "ci";

/// The agent, the prices and the limits under which a plan runs. Every field has a default.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct PlanSettings {
    /// One agent's mean time in seconds on a task that states no size. The default depends on the plan's format.
    pub task_seconds: Option<f64>,
    /// The model whose prices apply.
    pub model: Option<String>,
    /// A price table in place of the built-in one.
    pub prices: Option<PriceFile>,
    /// The YAML of a calibrated profile in place of `coding-agent`. It also sets the default task size.
    pub profile: Option<String>,
    /// The history from which to estimate conflicts between tasks that name no files.
    pub history: Option<RepoHistory>,
    /// The provider's rate limits, which all agents share.
    pub rate_limit: Option<MinuteLimits>,
    /// The largest team to try, a lead included. The default is 16.
    pub max_agents: Option<u32>,
    /// Runs per team. The default is 200, down to 64 for long plans.
    pub replications: Option<u64>,
    /// The random seed.
    pub seed: Option<u64>,
    /// Earlier tasks whose times size the tasks that state no size. They replace the finished tasks of the plan.
    pub finished: Option<FinishedTasks>,
    /// How tasks that share a file interfere. By default, interference grows with the share of common files.
    pub shared_files: Option<SharedFiles>,
    /// The seconds that a person needs to review one task.
    pub review_seconds: Option<f64>,
    /// The number of people who review. The default is 1.
    pub reviewers: Option<u32>,
    /// The seconds that the tests take at each merge. Merges are tested one at a time.
    pub ci_seconds: Option<f64>,
    /// The probability that an attempt at a task is wrong and has to be redone.
    pub error_rate: Option<f64>,
    /// The windows of a subscription, which all agents share.
    pub quotas: Vec<Quota>,
    /// Scenario keys and their values as in `--set`. They are applied last.
    pub overrides: Vec<(String, String)>,
    /// The mean prices in the logs that `profile` was calibrated from. They replace the list prices of `model`.
    pub(crate) recorded_prices: Option<Prices>,
}

impl PlanSettings {
    /// Returns the settings that can apply to any scenario, as pairs of a scenario key and its value.
    pub(crate) fn scenario_keys(&self) -> Vec<(String, String)> {
        let mut keys = Vec::new();
        if let Some(seconds) = self.review_seconds {
            keys.push(background_resource(REVIEW, seconds, self.reviewers.unwrap_or(1)));
        }
        if let Some(seconds) = self.ci_seconds {
            keys.push(background_resource(CI, seconds, 1));
        }
        if let Some(calls) = self.rate_limit.as_ref().and_then(|limit| limit.concurrent) {
            keys.push((MinuteLimits::CONCURRENT.to_owned(), calls.to_string()));
        }
        if let Some(rate) = self.error_rate {
            keys.push(("team.profile.error_rate".to_owned(), rate.to_string()));
        }
        if !self.quotas.is_empty() {
            let windows: Vec<String> = self.quotas.iter().map(|quota| quota.to_yaml()).collect();
            keys.push(("quotas".to_owned(), format!("[{}]", windows.join(", "))));
        }

        keys.extend_from_slice(&self.overrides);
        keys
    }
}

/// Returns the scenario key and value of a resource that agents do not wait for.
fn background_resource(name: &str, seconds: f64, capacity: u32) -> (String, String) {
    (format!("resources.{name}"), format!("{{ service: {seconds}s, capacity: {capacity}, blocks: nobody }}"))
}

/// How tasks edit a file that they share. A plan's list of files does not show this.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum SharedFiles {
    /// They edit the same lines, so each has to take in the work of the others.
    SameLines,
    /// They edit separate parts, and only sometimes conflict.
    Separate,
}

impl SharedFiles {
    /// Returns the value of `--shared-files`.
    pub fn name(self) -> &'static str {
        match self {
            SharedFiles::SameLines => "same-lines",
            SharedFiles::Separate => "separate",
        }
    }
}

impl FromStr for SharedFiles {
    type Err = String;

    fn from_str(name: &str) -> Result<SharedFiles, String> {
        let known = [SharedFiles::SameLines, SharedFiles::Separate].into_iter().find(|known| known.name() == name);
        known.ok_or_else(|| "expected same-lines or separate".to_owned())
    }
}

//! The few facts about a team's agents that a report states beside its results.

use crate::engine::Dist;
use crate::experiment::causes::subject::Subject;
use crate::experiment::causes::trial::Trial;
use crate::scaling::stats::mean;
use crate::spec::Spec;
use crate::team::{Latency, Prices, Variation};

/// The name that the scenario reader gives a profile without a name.
const UNNAMED_PROFILE: &str = "inline";

/// What the agents that do tasks have in common. A figure is `None` if it differs between them.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub struct AgentOutline {
    pub profile: Option<String>,
    /// The mean time of one attempt at a task; `None` also for coding agents and learned policies.
    pub task_seconds: Option<f64>,
    /// The distribution of the time of a task, scaled to a mean of 1; `None` also if it is constant or not stated.
    pub task_spread: Option<Dist>,
    /// True if nothing random affects the time of an attempt at a task.
    pub has_fixed_times: bool,
    /// True if the time of a task is drawn from a distribution, for some worker at some point.
    pub has_drawn_times: bool,
    /// The output tokens a second, if the time of a call follows from its tokens.
    pub tokens_per_second: Option<f64>,
    pub error_rate: Option<f64>,
    pub conflict_probability: Option<f64>,
    pub stall_rate: Option<f64>,
    pub crash_rate: Option<f64>,
    /// The chance that the provider fails a call, at once or by never answering.
    pub failure_rate: Option<f64>,
    /// True if two agents never work on the same task.
    pub has_exclusive_tasks: bool,
    /// True if the agent of the baseline, which is the team's first, has another profile than some worker.
    pub differs_from_baseline: bool,
    pub has_lead: bool,
    /// The prices, if they are the same for all agents, including a lead.
    pub prices: Option<Prices>,
}

impl AgentOutline {
    /// The profile of a scenario that names none.
    pub const DEFAULT_PROFILE: &str = "plain";

    /// Returns what both outlines have in common.
    pub(crate) fn shared_with(self, other: &AgentOutline) -> AgentOutline {
        AgentOutline {
            profile: if self.profile == other.profile { self.profile } else { None },
            task_seconds: if_equal(self.task_seconds, other.task_seconds),
            task_spread: if self.task_spread == other.task_spread { self.task_spread } else { None },
            has_fixed_times: self.has_fixed_times && other.has_fixed_times,
            has_drawn_times: self.has_drawn_times || other.has_drawn_times,
            tokens_per_second: if_equal(self.tokens_per_second, other.tokens_per_second),
            error_rate: if_equal(self.error_rate, other.error_rate),
            conflict_probability: if_equal(self.conflict_probability, other.conflict_probability),
            stall_rate: if_equal(self.stall_rate, other.stall_rate),
            crash_rate: if_equal(self.crash_rate, other.crash_rate),
            failure_rate: if_equal(self.failure_rate, other.failure_rate),
            has_exclusive_tasks: self.has_exclusive_tasks && other.has_exclusive_tasks,
            differs_from_baseline: self.differs_from_baseline && other.differs_from_baseline,
            has_lead: self.has_lead && other.has_lead,
            prices: if self.prices == other.prices { self.prices } else { None },
        }
    }
}

/// Returns the figure if the other one is the same, apart from rounding.
fn if_equal(figure: Option<f64>, other: Option<f64>) -> Option<f64> {
    let (figure, other) = figure.zip(other)?;
    ((figure - other).abs() <= 1e-9 * figure.abs()).then_some(figure)
}

impl Subject<'_> {
    /// Describes the team's agents. Returns `None` if the scenario is invalid at this point.
    pub(crate) fn agent_outline(&self) -> Option<AgentOutline> {
        let team = self.with(&[])?;
        let agents = &team.scenario.team;
        let mut workers: Vec<usize> = team.workers().collect();
        workers.dedup_by(|a, b| agents[*a].profile == agents[*b].profile);
        let differs_from_baseline = workers.iter().any(|&worker| agents[worker].profile != agents[0].profile);
        let prices = common_prices(&team);
        let api_errors = &team.scenario.mechanisms.provider.errors;

        let outlines = workers.iter().map(|&worker| {
            let profile = &agents[worker].profile;
            AgentOutline {
                profile: (profile.name != UNNAMED_PROFILE).then(|| profile.name.clone()),
                task_seconds: mean_task_seconds(&team, worker),
                task_spread: task_spread(&team, worker),
                has_fixed_times: has_fixed_times(&team, worker),
                has_drawn_times: task_spread(&team, worker).is_some(),
                tokens_per_second: output_speed(&team, worker),
                error_rate: Some(profile.fallibility.error_rate),
                conflict_probability: Some(profile.fallibility.conflict_probability),
                stall_rate: Some(profile.fallibility.stall_rate),
                crash_rate: Some(profile.fallibility.crash_rate),
                failure_rate: Some(api_errors.rate + api_errors.timeout_rate),
                has_exclusive_tasks: team.has_exclusive_tasks(),
                differs_from_baseline,
                has_lead: team.has_lead(),
                prices,
            }
        });
        outlines.reduce(|common, outline| common.shared_with(&outline))
    }
}

fn common_prices(team: &Trial) -> Option<Prices> {
    let default = Spec::of(&team.scenario).prices;
    let mut prices = team.scenario.team.iter().map(|agent| agent.profile.prices.unwrap_or(default));
    let first = prices.next()?;
    prices.all(|other| other == first).then_some(first)
}

/// Returns the latency of a worker's calls, unless a tool loop or a learned policy decides the time of a task instead.
fn deciding_latency(team: &Trial, worker: usize) -> Option<&Latency> {
    let profile = &team.scenario.team[worker].profile;
    let is_plain = profile.learned_policy.is_none() && team.scenario.mechanisms.agent_model.tool_loops().is_none();
    is_plain.then_some(&profile.latency)
}

fn output_speed(team: &Trial, worker: usize) -> Option<f64> {
    match deciding_latency(team, worker)? {
        Latency::Tokens { tokens_per_second, .. } => Some(*tokens_per_second),
        _ => None,
    }
}

fn task_spread(team: &Trial, worker: usize) -> Option<Dist> {
    match deciding_latency(team, worker)? {
        Latency::PerTask { task, .. } if task.is_constant() => None,
        // Scaling would leave rounding errors, which would make equal shapes differ.
        Latency::PerTask { task: Dist::Lognormal { sigma, .. }, .. } => {
            Some(Dist::Lognormal { mu: -sigma * sigma / 2.0, sigma: *sigma })
        }
        Latency::PerTask { task, .. } => Some(task.scaled(task.mean().recip())),
        _ => None,
    }
}

fn has_fixed_times(team: &Trial, worker: usize) -> bool {
    let profile = &team.scenario.team[worker].profile;
    let has_fixed_calls = match deciding_latency(team, worker) {
        Some(Latency::PerTask { task, .. }) => task.is_constant(),
        Some(Latency::Tokens { .. }) => true,
        Some(Latency::Recorded) | None => false,
    };
    let has_fixed_tools = profile.tool.as_ref().is_none_or(Dist::is_constant);
    let has_fixed_job = team.scenario.graphs.is_none();
    has_fixed_calls && has_fixed_tools && has_fixed_job && profile.variation == Variation::default()
}

fn mean_task_seconds(team: &Trial, worker: usize) -> Option<f64> {
    let latency = deciding_latency(team, worker)?;
    if team.scenario.graphs.is_none() {
        return mean(team.task_seconds(worker));
    }

    // Each run draws other tasks, so only a stated time of a task holds for all runs.
    match latency {
        Latency::PerTask { task, .. } if team.scenario.team[worker].profile.tool.is_none() => Some(task.mean()),
        _ => None,
    }
}

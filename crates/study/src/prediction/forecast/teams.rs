//! Simulates the candidate teams of a forecast. A candidate is a team size with a setup, which is a value of the
//! scenario's `architecture`, with any parameters.

use serde::Serialize;

use crate::experiment::Replications;
use crate::experiment::advice::{COMPLETING, Candidate, TimeMetric};
use crate::experiment::causes::Subject;
use crate::experiment::replication::runner;
use crate::problem::{Problems, plural};
use crate::record::{Ending, MAKESPAN_KEY};
use crate::scaling::stats::quantile;
use crate::scenario::{Node, SETUPS, ScenarioFile, TEAM_SIZE, team_sizes};
use crate::simulation::Scenario;
use crate::spec::Spec;
use crate::workload::Measure;

/// The least and greatest ratio of recorded to simulated cost, for teams that were given a finished plan. See
/// docs/annex/accuracy.md.
pub const COST_RATIOS: (f64, f64) = (0.6, 1.6);
/// The architecture that is shown for comparison, but advised only if a scenario asks for it. Recorded teams of peers
/// were slower than one agent, so a simulated gain has no evidence behind it.
const PEERS: &str = "peers";

/// The distribution of a figure over single jobs: 8 in 10 fall between `p10` and `p90`.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Outlook {
    /// The mean.
    pub mean: f64,
    /// The 10th percentile.
    pub p10: f64,
    /// The median.
    pub p50: f64,
    /// The 80th percentile.
    pub p80: f64,
    /// The 90th percentile.
    pub p90: f64,
}

impl Outlook {
    fn new(mut values: Vec<f64>) -> Outlook {
        let mean = values.iter().sum::<f64>() / values.len() as f64;
        values.sort_by(f64::total_cmp);
        let [p10, p50, p80, p90] = [0.1, 0.5, 0.8, 0.9].map(|share| quantile(&values, share));
        Outlook { mean, p10, p50, p80, p90 }
    }
}

/// The time, cost and tokens that one team needs for the job.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct TeamForecast {
    /// The team size, a lead included.
    pub agents: u32,
    /// The architecture, such as `solo` or `worktrees`.
    pub architecture: String,
    /// The wall-clock time in seconds.
    pub time_s: Outlook,
    /// The mean time from the arrival of a task to its completion. Only streams of tasks have it, and are judged by it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[doc(hidden)]
    pub response_s: Option<Outlook>,
    /// The cost in dollars; `None` if the price is unknown.
    pub cost: Option<Outlook>,
    /// The model calls of all agents.
    pub calls: Outlook,
    /// The input tokens, cached ones included.
    pub input_tokens: Outlook,
    /// The output tokens.
    pub output_tokens: Outlook,
    /// The agents that take tasks.
    #[serde(skip)]
    #[doc(hidden)]
    pub workers: usize,
    /// The mean number of tasks that go to a stronger profile or to a person.
    pub escalated_tasks: f64,
    /// True if the team cannot keep up with a stream, so that its response time depends on the length of the run.
    #[serde(rename = "overloaded", skip_serializing_if = "std::ops::Not::not")]
    #[doc(hidden)]
    pub is_overloaded: bool,
    /// The value of `architecture` in the scenario.
    #[serde(skip)]
    pub(super) setup: Node,
    #[serde(skip)]
    pub(super) candidate: Candidate,
}

impl TeamForecast {
    #[doc(hidden)]
    pub fn is_eligible(&self) -> bool {
        self.candidate.is_eligible
    }

    /// Returns the time by which the team is judged: the response time for a stream, and the wall-clock time otherwise.
    #[doc(hidden)]
    pub fn judged(&self) -> Outlook {
        self.response_s.unwrap_or(self.time_s)
    }

    /// Returns the architectures of those `teams` that have several agents, with peers last.
    #[doc(hidden)]
    pub fn architectures(teams: &[TeamForecast]) -> Vec<&str> {
        let mut names = Vec::new();
        for team in teams.iter().filter(|team| team.agents > 1) {
            if !names.contains(&team.architecture.as_str()) {
                names.push(team.architecture.as_str());
            }
        }
        names.sort_by_key(|&name| name == PEERS);
        names
    }

    /// Returns `None` if too few runs finish, because the figures would then omit the longest runs.
    fn new(
        architecture: String,
        setup: &Node,
        scenario: &Scenario,
        runs: &Replications,
        time: TimeMetric,
    ) -> Option<TeamForecast> {
        let required_completions = COMPLETING * runs.endings.len().max(1) as f64;
        if (runs.count(Ending::Completed) as f64) < required_completions {
            return None;
        }

        let outlook = |metric: &str| Outlook::new(runs.completed(metric));
        let time_s = outlook(MAKESPAN_KEY);
        let cost = outlook("cost");
        let calls = outlook("llm_calls");
        let input_tokens = outlook("input_tokens");
        let output_tokens = outlook("output_tokens");
        let quality = outlook("quality");
        let escalated = outlook("escalated_tasks");
        let cost = scenario.has_prices().then_some(cost);
        // Without prices, tokens stand in for the cost.
        let spend = cost.map_or(input_tokens.mean + output_tokens.mean, |cost| cost.mean);
        let response_s = (time == TimeMetric::Response).then(|| outlook(time.name()));
        let judged_time = response_s.unwrap_or(time_s);
        let leads = usize::from(scenario.architecture.spec().has_lead);

        Some(TeamForecast {
            agents: runs.agents,
            architecture,
            time_s,
            response_s,
            cost,
            calls,
            input_tokens,
            output_tokens,
            workers: (scenario.team.len() - leads).max(1),
            escalated_tasks: escalated.mean,
            is_overloaded: false,
            setup: setup.clone(),
            candidate: Candidate {
                quality: quality.mean,
                ..Candidate::new(runs.agents, judged_time.mean, judged_time.p90, spend)
            },
        })
    }
}

/// Returns the teams to simulate, each as a size and an architecture. One agent comes first. The sizes and
/// architectures come from the axes of the scenario, or are defaults if it has no such axes.
pub(super) fn candidates(file: &ScenarioFile, scenario: &Scenario) -> Vec<(u32, Node)> {
    let sizes = match axis_values(file, TEAM_SIZE) {
        Some(values) => values.iter().filter_map(|value| u32::try_from(value.whole()?).ok()).collect(),
        None => team_sizes(Measure::by_size(&scenario.graph).width.value(), None),
    };

    let mut architectures = axis_values(file, "architecture").unwrap_or_else(|| default_architectures(file, scenario));
    // Peers are added for comparison whenever the architectures are exactly the default ones.
    let has_default_architectures = architectures.iter().map(Node::text).eq(SETUPS.map(Some));
    if has_default_architectures {
        architectures.insert(0, PEERS.into());
    }

    let mut teams = vec![(1, Node::from("solo"))];
    let team_architectures = architectures.iter().filter(|name| name.text() != Some("solo"));
    for agents in sizes.into_iter().filter(|&agents| agents > 1) {
        teams.extend(team_architectures.clone().map(|name| (agents, name.clone())));
    }
    teams
}

/// Returns the values over which the scenario varies the key at `path`, if it has such an axis.
fn axis_values(file: &ScenarioFile, path: &str) -> Option<Vec<Node>> {
    let axis = file.axes().iter().find(|axis| axis.path == path)?;
    Some(axis.values.clone())
}

/// Returns the standard setups if the agents work in tool loops, and otherwise the scenario's own architecture.
fn default_architectures(file: &ScenarioFile, scenario: &Scenario) -> Vec<Node> {
    if Spec::of(scenario).has_tool_loops() {
        return SETUPS.map(Node::from).to_vec();
    }
    let written = file.root().key("architecture").cloned();
    vec![written.unwrap_or(scenario.architecture_name.as_str().into())]
}

/// Returns false for peers, unless the scenario names them.
pub(super) fn may_be_advised(file: &ScenarioFile, setup: &Node) -> bool {
    let mut named = file.axes().iter().flat_map(|axis| &axis.values).chain(file.root().key("architecture"));
    setup.text() != Some(PEERS) || named.any(|value| value.text() == Some(PEERS))
}

/// Marks the teams that cannot keep up with a stream, which are never advised.
///
/// # Errors
///
/// If no team keeps up, returns a description of what is needed instead.
pub(super) fn rule_out_overloads(file: &ScenarioFile, teams: &mut [TeamForecast]) -> Result<(), String> {
    let loads = runner::map(teams, |team| {
        Subject::of(file, &[(TEAM_SIZE, &Node::from(team.agents)), ("architecture", &team.setup)]).overload()
    });
    for (team, load) in teams.iter_mut().zip(&loads) {
        team.is_overloaded = load.is_some();
        team.candidate.is_eligible &= load.is_none();
    }

    if teams.iter().any(TeamForecast::is_eligible) {
        return Ok(());
    }

    let overloaded = teams.iter().zip(loads).filter_map(|(team, load)| Some((team, load?)));
    let least_overloaded = overloaded.min_by(|(_, a), (_, b)| a.total_cmp(b));
    match least_overloaded {
        Some((team, load)) => Err(describe_remedy(file, team, load)),
        // No team is overloaded, so the load is not the reason why none is eligible.
        None => Ok(()),
    }
}

/// Describes what an overloaded team needs, such as "a larger team: 6 agents would keep up".
fn describe_remedy(file: &ScenarioFile, team: &TeamForecast, load: f64) -> String {
    let size = Node::from(team.agents);
    let mut settings = vec![(TEAM_SIZE, &size)];
    // The architecture `solo` cannot grow, so one agent is scaled up under the scenario's architecture.
    if team.agents != 1 {
        settings.push(("architecture", &team.setup));
    }

    match Subject::of(file, &settings).enough_agents(load) {
        Some(Ok(size)) => format!("a larger team: {} would keep up", plural(size, "agent")),
        _ => "fewer arrivals or shorter tasks; no larger team that was tried keeps up either".to_owned(),
    }
}

/// Simulates these teams, and leaves out those that do not finish reliably. Also returns the runs of each team.
pub(super) fn simulate(
    file: &ScenarioFile,
    teams: &[(u32, Node)],
    replications: u64,
    time: TimeMetric,
) -> Result<(Vec<TeamForecast>, Vec<Replications>), Problems> {
    let mut scenarios = Vec::new();
    for (agents, architecture) in teams {
        scenarios.push(file.at(&[(TEAM_SIZE, &Node::from(*agents)), ("architecture", architecture)])?);
    }
    let runs = runner::run(&scenarios.iter().collect::<Vec<_>>(), replications, &|_| ());

    let mut forecasts = Vec::new();
    let mut kept_runs = Vec::new();
    for (((_, setup), scenario), runs) in teams.iter().zip(&scenarios).zip(runs) {
        if let Some(forecast) = TeamForecast::new(display_name(setup, teams), setup, scenario, &runs, time) {
            forecasts.push(forecast);
            kept_runs.push(runs);
        }
    }
    Ok((forecasts, kept_runs))
}

/// Returns the name of a setup. It includes the parameters only if they distinguish two of the `teams`.
fn display_name(setup: &Node, teams: &[(u32, Node)]) -> String {
    let short = short_name(setup);
    let full = setup.to_string();
    let mut namesakes =
        teams.iter().filter(|(_, other)| short_name(other) == short).map(|(_, other)| other.to_string());
    if namesakes.all(|other| other == full) { short } else { full }
}

/// Returns the name of a setup without its parameters.
fn short_name(setup: &Node) -> String {
    setup.entries().first().map_or_else(|| setup.to_string(), |(key, _)| key.name.clone())
}

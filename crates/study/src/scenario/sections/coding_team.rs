//! Adapts the scenario of one point of a sweep to coding agents, and rejects settings that would have no effect.
//!
//! A coding agent has a tool loop: it works on a task in many model calls, with tool runs between them. Other agents
//! do a task in a single call.

use std::sync::Arc;

use crate::architecture::{Solo, Waves, protocol};
use crate::engine::Dist;
use crate::problem::Problems;
use crate::scenario::resolver::ScenarioDocument;
use crate::scenario::sections::tool_loop::{self, EFFORT_KEYS};
use crate::scenario::syntax::node::{Node, quoted};
use crate::scenario::work::stated_times;
use crate::scenario::work::workload::Workload;
use crate::simulation::Scenario;
use crate::team::tool_loop::{Effort, Efforts, LoopSettings, Setup, Teamwork, ToolLoop};
use crate::team::{AgentModel, Consistency, HardTaskSpec, Profile};

/// Path of the key that sets the time of a merge.
const MERGE_TIME: &str = "resources.merging.service";
/// The default limit on calls grows by this multiple of the expected calls, times the square root of the team size.
const CALL_LIMIT_FACTOR: f64 = 100.0;

/// The settings that all points of a sweep share.
#[derive(Clone)]
pub(in crate::scenario) struct CodingTeam {
    setup: Option<Setup>,
    teamwork: Teamwork,
    has_call_limit: bool,
    has_consistency: bool,
    /// The time of a merge comes from the architecture, not from the user.
    is_merge_time_assumed: bool,
}

impl CodingTeam {
    /// Reads the settings from `root`, the document after the architecture has added its own settings. `given` is the
    /// document as the user wrote it.
    pub(in crate::scenario) fn new(root: &Node, given: &Node) -> CodingTeam {
        let has_call_limit = root.get("limits.calls").is_some();
        CodingTeam {
            setup: tool_loop::setup(root),
            teamwork: tool_loop::teamwork(root),
            has_call_limit,
            has_consistency: root.key("consistency").is_some(),
            is_merge_time_assumed: root.get(MERGE_TIME).is_some() && given.get(MERGE_TIME).is_none(),
        }
    }

    /// Adapts the scenario to its agents' tool loops. The last of `loops` also applies to all further agents.
    /// Returns [`AgentModel::Call`] if no agent loops.
    pub(in crate::scenario) fn apply(
        &self,
        scenario: &mut Scenario,
        loops: Vec<Option<Arc<ToolLoop>>>,
        escalation: &HardTaskSpec,
        workload: &Workload,
        source: ScenarioDocument<'_>,
    ) -> Result<AgentModel, Problems> {
        self.check_protocol(scenario, source)?;
        if self.setup == Some(Setup::Subagents) {
            scenario.architecture = Arc::new(Waves(Arc::clone(&scenario.architecture)));
        }

        if loops.iter().all(Option::is_none) {
            self.adapt_to_single_calls(scenario, escalation, workload, source)?;
            return Ok(AgentModel::Call);
        }

        let Some(agents) = loops.into_iter().collect::<Option<Vec<_>>>() else {
            let message = "only some agents have a tool loop".to_owned();
            return Err(problem(source, "team.members", message, "tool_loop in all profiles of a team, or in none"));
        };

        let pace = effective_pace(workload, &agents, escalation);
        let efforts = Arc::clone(&workload.efforts);
        let settings = LoopSettings { agents, efforts, setup: self.setup, teamwork: self.teamwork, pace };
        self.adapt_to_tool_loops(scenario, &settings, source)?;
        Ok(AgentModel::ToolLoop(Arc::new(settings)))
    }

    /// Handles a team without tool loops: applies the times that the workload states for its tasks, and rejects the
    /// settings that need a tool loop.
    fn adapt_to_single_calls(
        &self,
        scenario: &mut Scenario,
        escalation: &HardTaskSpec,
        workload: &Workload,
        source: ScenarioDocument<'_>,
    ) -> Result<(), Problems> {
        let supports_stated_times = workload.workflow.is_none() && escalation.stronger.is_none();
        let uses_stated_times = supports_stated_times && stated_times::has_only_times(&workload.efforts);
        self.check_unused(workload, uses_stated_times, source)?;
        if uses_stated_times {
            stated_times::apply(scenario, &workload.efforts, source)?;
        }
        Ok(())
    }

    /// Adjusts the default call limit, the default consistency and the expected times to agents with tool loops.
    fn adapt_to_tool_loops(
        &self,
        scenario: &mut Scenario,
        settings: &LoopSettings,
        source: ScenarioDocument<'_>,
    ) -> Result<(), Problems> {
        let calls = expected_calls(scenario, settings, source)?;
        if !self.has_call_limit {
            scenario.limits.calls += (CALL_LIMIT_FACTOR * calls) as u64 * scenario.team.len().isqrt() as u64;
        }

        if !self.has_consistency {
            // Branches are merged, so no write is lost. The cost of conflicts is modelled by `teamwork`.
            scenario.consistency = Consistency::Crdt;
        }
        if scenario.team.len() == 1 {
            self.remove_teamwork(scenario);
        }

        set_expected_times(scenario, settings);
        Ok(())
    }

    /// Removes the parts of a scenario that have no meaning for a team of one.
    fn remove_teamwork(&self, scenario: &mut Scenario) {
        if self.setup.is_some() {
            // The setups differ in how agents work together, so one agent is the same under all of them.
            scenario.architecture = Arc::new(Solo);
        }
        if self.is_merge_time_assumed {
            // One agent has no branches to merge, but it runs the same tests as a team.
            scenario.resources.retain(|resource| resource.name != "merging");
        }
    }

    /// Checks that the architecture suits `teamwork.setup`.
    fn check_protocol(&self, scenario: &Scenario, source: ScenarioDocument<'_>) -> Result<(), Problems> {
        let name = &scenario.architecture_name;
        let spec = scenario.architecture.spec();
        if spec.alone {
            return Ok(());
        }

        let expected = match self.setup {
            Some(Setup::Subagents) if protocol(name).is_none_or(|row| row.name != "lead_dynamic") => "lead_dynamic",
            Some(Setup::Teammates) if !spec.has_lead => "an architecture with a lead",
            Some(Setup::Peers) if spec.has_lead => "an architecture without a lead",
            _ => return Ok(()),
        };
        Err(problem(source, "teamwork.setup", format!("this setup does not work with {name}"), expected))
    }

    /// Rejects the settings for tool loops in a team that has none.
    fn check_unused(
        &self,
        workload: &Workload,
        uses_stated_times: bool,
        source: ScenarioDocument<'_>,
    ) -> Result<(), Problems> {
        let path = if !uses_stated_times && *workload.efforts != Efforts::default() {
            effort_key_to_report(source.root)
        } else if workload.pace.is_some() {
            "workload.pace".to_owned()
        } else if self.teamwork != Teamwork::default() {
            "teamwork".to_owned()
        } else {
            return Ok(());
        };

        if workload.workflow.is_some() {
            let message = "this does not apply to a workflow, whose steps have their own times".to_owned();
            return Err(problem(source, &path, message, "the time of each step, or roles.NAME.time_factor"));
        }
        let message = "this needs agents with a tool loop".to_owned();
        Err(problem(source, &path, message, "team: { profile: coding-agent }, or another profile with tool_loop"))
    }
}

/// Returns the workload's pace, in seconds per call. A pace that every tool loop already has exactly is dropped, so
/// that it does not change the identity of the scenario.
fn effective_pace(workload: &Workload, agents: &[Arc<ToolLoop>], escalation: &HardTaskSpec) -> Option<f64> {
    let pace = workload.pace?;
    let mut tool_loops = agents.iter().chain(&escalation.stronger_loop);
    let is_redundant = tool_loops.all(|tool_loop| tool_loop.seconds_per_call().to_bits() == pace.to_bits());
    if is_redundant { None } else { Some(pace) }
}

/// Returns the path of the key to blame when a document states the effort of tasks but no agent has a tool loop.
fn effort_key_to_report(root: &Node) -> String {
    let task_count = root.get("workload.tasks").map_or(0, |tasks| tasks.items().len());
    let mut paths = Vec::new();
    for index in 0..task_count {
        paths.extend(EFFORT_KEYS.map(|key| format!("workload.tasks[{index}].{key}")));
    }
    paths.extend(EFFORT_KEYS.map(|key| format!("workload.{key}")));
    paths.push("workload.uncertainty".to_owned());
    paths.retain(|path| root.get(path).is_some());

    // `time` alone is accepted, so any other key is the more likely cause and is reported first.
    let other_than_time = paths.iter().find(|path| path.rsplit('.').next() != Some("time"));
    other_than_time.or(paths.first()).cloned().unwrap_or_else(|| "workload.uncertainty".to_owned())
}

/// Returns the expected number of calls for all tasks together, or an error if a task exceeds `Effort::MAX_CALLS`.
/// Each task is counted for the agent that needs the most calls.
fn expected_calls(scenario: &Scenario, settings: &LoopSettings, source: ScenarioDocument<'_>) -> Result<f64, Problems> {
    let mut total = 0.0;
    for task in scenario.graph.tasks() {
        let calls_by_agent =
            settings.agents.iter().map(|agent| settings.effort(task, &scenario.graph, agent).mean_calls(agent));
        let calls = calls_by_agent.fold(0.0, f64::max);
        if calls > Effort::MAX_CALLS {
            let message = format!("task {} would take about {calls:.0} calls", quoted(&task.id));
            let expected = format!("at most {} (about a day of an agent's time); split the task", Effort::MAX_CALLS);
            return Err(problem(source, "workload", message, &expected));
        }
        total += calls;
    }
    Ok(total)
}

/// A profile, and the copy with an adjusted latency that replaces it.
struct ReplacedProfile {
    original: Arc<Profile>,
    replacement: Arc<Profile>,
}

/// Sets the latency of each profile to match its tool loop, because schedulers and bounds take the expected time of a
/// task from the latency.
fn set_expected_times(scenario: &mut Scenario, settings: &LoopSettings) {
    let graph = &scenario.graph;
    let total_relative_size = graph.tasks().iter().map(|task| task.size).sum::<f64>() / graph.reference_size();

    // Consecutive agents with the same profile share one replacement.
    let mut previous: Option<ReplacedProfile> = None;
    for (index, agent) in scenario.team.iter_mut().enumerate() {
        if let Some(ReplacedProfile { original, replacement }) = &previous
            && Arc::ptr_eq(original, &agent.profile)
        {
            agent.profile = Arc::clone(replacement);
            continue;
        }

        let efforts = graph.tasks().iter().map(|task| settings.effort(task, graph, settings.agent(index)));
        let total_seconds: f64 = efforts.map(|effort| effort.mean_seconds(settings.agent(index))).sum();
        let original = Arc::clone(&agent.profile);
        let latency_only = Profile::with_latency(&original.name, Dist::Constant(total_seconds / total_relative_size));
        let replacement = Profile {
            prices: original.prices,
            surcharges: original.surcharges.clone(),
            fallibility: original.fallibility.clone(),
            conflict_cost: original.conflict_cost,
            cache_min_tokens: original.cache_min_tokens,
            ..latency_only
        };

        agent.profile = Arc::new(replacement);
        previous = Some(ReplacedProfile { original, replacement: Arc::clone(&agent.profile) });
    }
}

/// Returns an error about a setting that does not fit the rest of the scenario.
fn problem(source: ScenarioDocument<'_>, path: &str, message: String, expected: &str) -> Problems {
    Problems::one(source.problem("combination", path, message, expected))
}

//! A scenario compiled for simulation. Nothing in it changes during a run.
//!
//! An attempt is one call to a language model and its effects. A task that fails too often can be escalated: it is then
//! tried with a stronger profile, or by a person.

use std::sync::Arc;

use crate::architecture::ProtocolSpec;
use crate::engine::{IdVec, Samplers};
use crate::simulation::attempt::{Attempt, WorkedBy};
use crate::simulation::compiled_profile::{AttemptFaults, CompiledProfile};
use crate::simulation::packed_tasks::PackedTasks;
use crate::spec::{DependencyCheck, Limits, Pacing, Spec};
use crate::team::{Agent, AgentId, AssignmentRule, Claims, Fallibility, Mechanisms, Prices, Profile, Reports, RunBy};
use crate::workload::{TaskGraph, TaskId};

/// The part of a simulation that is constant during a run.
#[derive(Clone)]
#[expect(clippy::struct_excessive_bools, reason = "each is an independent fact about the scenario")]
pub(crate) struct Model<'s> {
    scenario: Spec<'s>,
    graph: Arc<TaskGraph>,
    tasks: PackedTasks,
    /// The rules of the protocol, adapted to the size of the team.
    protocol: ProtocolSpec,
    /// True if reading messages costs agents tokens.
    charges_for_mail: bool,
    has_budget: bool,
    limits_spending: bool,
    /// True if a long prompt can cost more than an agent's usual prices.
    has_surcharges: bool,
    /// The distinct profiles of the team, compiled.
    profiles: Vec<CompiledProfile>,
    /// The distinct profiles of the team before compilation, in the order of `profiles`.
    source_profiles: Vec<&'s Profile>,
    /// For each agent, the index of its profile in `profiles`.
    profile_of: IdVec<AgentId, usize>,
    /// The stronger profile, which works on escalated tasks.
    escalation_profile: Option<CompiledProfile>,
    /// Fault probabilities of zero. They apply to work that a person or a program does.
    no_faults: AttemptFaults,
}

/// Returns the index of `profile` in `distinct`, after appending it if it is new.
fn intern<'s>(distinct: &mut Vec<&'s Profile>, profile: &'s Profile) -> usize {
    if let Some(index) = distinct.iter().position(|&known| std::ptr::eq(known, profile) || *known == *profile) {
        return index;
    }
    distinct.push(profile);
    distinct.len() - 1
}

/// Adapts the rules of a protocol to a team of one, which has no lead. Larger teams keep the rules as they are.
fn adapt_to_team(mut protocol: ProtocolSpec, team_size: usize) -> ProtocolSpec {
    if protocol.owns_all_alone && team_size == 1 {
        // No lead can assign the tasks, so the only agent owns them from the start. Round robin gives it every task.
        protocol.assigned = Some(AssignmentRule::RoundRobin);
    }
    if team_size <= 1 {
        protocol.has_lead = false;
    }
    protocol
}

/// Returns true if agents read messages in their calls, and therefore pay tokens for the messages.
fn agents_read_messages(protocol: &ProtocolSpec) -> bool {
    let reports_to_team = protocol.reports == Reports::Team;
    let agents_run_handlers = protocol.handlers == Some(RunBy::Agents);
    protocol.has_lead || reports_to_team || agents_run_handlers
}

/// Returns true if the limit on tokens, cost or calls is tighter than the default for this number of tasks.
fn is_tighter_than_default(limits: Limits, task_count: usize) -> bool {
    let default = Limits::generous(task_count);
    limits.tokens < default.tokens || limits.cost < default.cost || limits.calls < default.calls
}

impl<'s> Model<'s> {
    pub(crate) fn new(scenario: Spec<'s>, samplers: &Samplers) -> Model<'s> {
        let protocol = scenario.architecture.spec();
        // Under a protocol with the flag `alone`, only agent 0 takes part.
        let team = if protocol.alone { &scenario.team[..1] } else { scenario.team };
        let protocol = adapt_to_team(protocol, team.len());

        let mut source_profiles: Vec<&Profile> = Vec::new();
        let profile_of = team.iter().map(|agent| intern(&mut source_profiles, &agent.profile)).collect();
        let hard_tasks = &scenario.rules.hard_tasks;
        let compile =
            |profile: &Profile| CompiledProfile::new(profile, hard_tasks.correlation, scenario.graph, samplers);
        let profiles = source_profiles.iter().copied().map(compile).collect();
        let escalation_profile = hard_tasks.stronger.as_deref().map(compile);
        let no_correlation = 0.0;
        let mut priced_profiles = source_profiles.iter().copied().chain(hard_tasks.stronger.as_deref());
        let has_surcharges = priced_profiles.any(|profile| !profile.surcharges.is_empty());

        Model {
            graph: Arc::clone(scenario.graph),
            tasks: PackedTasks::new(scenario.graph),
            charges_for_mail: agents_read_messages(&protocol),
            has_budget: is_tighter_than_default(scenario.limits, scenario.graph.len()),
            limits_spending: scenario.limits.tokens < u64::MAX || scenario.limits.cost < f64::INFINITY,
            has_surcharges,
            scenario,
            protocol,
            profiles,
            source_profiles,
            profile_of,
            escalation_profile,
            no_faults: AttemptFaults::new(&Fallibility::default(), no_correlation),
        }
    }

    /// Switches, between two runs, to a graph that differs only in sizes and recorded costs.
    pub(crate) fn resize(&mut self, graph: &Arc<TaskGraph>) {
        self.graph = graph.clone();
        for profile in self.profiles.iter_mut().chain(&mut self.escalation_profile) {
            profile.resize(graph);
        }
    }

    /// The description of the run.
    pub(crate) fn scenario(&self) -> &Spec<'s> {
        &self.scenario
    }

    /// The work of this replication. Its sizes may differ from those of the scenario's graph.
    pub(crate) fn graph(&self) -> &Arc<TaskGraph> {
        &self.graph
    }

    #[inline(always)]
    pub(crate) fn tasks(&self) -> &PackedTasks {
        &self.tasks
    }

    /// Lists the tasks that write each artifact, ascending.
    pub(crate) fn writers(&self) -> Vec<Vec<TaskId>> {
        let mut writers = vec![Vec::new(); self.graph.artifacts().len()];
        for task in TaskId::all(self.graph.len()) {
            for artifact in &self.graph[task].writes {
                writers[artifact.index()].push(task);
            }
        }
        writers
    }

    /// Returns the rules of the protocol, adapted to this team: a team of one has no lead.
    pub(crate) fn spec(&self) -> &ProtocolSpec {
        &self.protocol
    }

    /// The agents that take part.
    pub(crate) fn team(&self) -> &'s [Agent] {
        &self.scenario.team[..self.agents()]
    }

    /// Returns the number of agents that take part.
    pub(crate) fn agents(&self) -> usize {
        self.profile_of.len()
    }

    /// Returns how many agents are awake at the start. If requests share a pool of agents, the rest of the pool sleeps
    /// until it is needed.
    pub(crate) fn awake_at_start(&self) -> usize {
        match self.rules().pool() {
            Some(pool) if !self.has_rounds() => (pool.slots as usize).min(self.agents()),
            _ => self.agents(),
        }
    }

    /// Returns the id of the harness, the program that runs the agents. The id follows that of the last agent.
    pub(crate) fn harness(&self) -> AgentId {
        AgentId::at(self.agents())
    }

    pub(crate) fn profiles(&self) -> &[CompiledProfile] {
        &self.profiles
    }

    /// Returns the distinct profiles of the team before compilation, in the order of `profiles`.
    pub(crate) fn sources(&self) -> impl Iterator<Item = &'s Profile> {
        self.source_profiles.iter().copied()
    }

    pub(crate) fn profile_index(&self, agent: AgentId) -> usize {
        self.profile_of[agent]
    }

    /// Returns an agent's profile before compilation.
    pub(crate) fn source(&self, agent: AgentId) -> &'s Profile {
        &self.scenario.team[agent.index()].profile
    }

    /// Returns true if a kind of fault has a positive rate for any agent.
    pub(crate) fn has_fault(&self, rate: impl Fn(&Fallibility) -> f64) -> bool {
        self.sources().any(|profile| rate(&profile.fallibility) > 0.0)
    }

    /// The settings of the optional mechanisms.
    pub(crate) fn rules(&self) -> &Mechanisms {
        self.scenario.rules
    }

    #[inline(always)]
    pub(crate) fn profile(&self, agent: AgentId) -> &CompiledProfile {
        if let [only] = &self.profiles[..] {
            return only;
        }
        std::hint::cold_path();
        &self.profiles[self.profile_of[agent]]
    }

    /// Returns the profile that determines the time and tokens of an attempt's call.
    #[inline]
    pub(crate) fn profile_in(&self, attempt: &Attempt) -> &CompiledProfile {
        match &self.escalation_profile {
            Some(stronger) if attempt.worked_by == WorkedBy::Stronger => stronger,
            _ => self.profile(attempt.agent),
        }
    }

    /// Returns the probabilities of faults in the work of an attempt.
    #[inline]
    pub(crate) fn faults_in(&self, attempt: &Attempt) -> &AttemptFaults {
        match attempt.worked_by {
            WorkedBy::Agent => &self.profile(attempt.agent).attempt_faults,
            WorkedBy::Stronger => &self.profile_in(attempt).attempt_faults,
            WorkedBy::Person | WorkedBy::Program => &self.no_faults,
        }
    }

    /// Returns the prices of the calls of an attempt, at the tier of their prompts.
    pub(crate) fn prices_in(&self, attempt: &Attempt) -> Prices {
        let usual = self.usual_prices_in(attempt);
        if self.has_surcharges { usual.plus(1.0, self.surcharge_in(attempt)) } else { usual }
    }

    /// Returns true if a long prompt can cost more than an agent's usual prices.
    #[inline(always)]
    pub(crate) fn has_surcharges(&self) -> bool {
        self.has_surcharges
    }

    /// Returns what the tokens of an attempt cost on top of the usual prices, because its prompts are long.
    pub(crate) fn surcharge_in(&self, attempt: &Attempt) -> Prices {
        if self.scenario.has_tool_loops() {
            let rate = attempt.bill.loop_surcharge;
            return Prices { input: rate, cache_write: rate, cached_input: rate, output: 0.0 };
        }

        let profile = match &self.rules().hard_tasks.stronger {
            Some(stronger) if attempt.worked_by == WorkedBy::Stronger => stronger,
            // The prices of a workflow's step are already those of its prompt.
            _ if self.graph.script().is_some() => return Prices::default(),
            _ => self.source(attempt.agent),
        };
        profile.surcharges.at(attempt.bill.prompt_tokens.into())
    }

    /// Returns the prices of the calls of an attempt, without any surcharge.
    ///
    /// A profile's own prices take precedence over the scenario's. In a workflow, each step has its own prices, and
    /// only the prices of the stronger profile take precedence over the step's.
    fn usual_prices_in(&self, attempt: &Attempt) -> Prices {
        let is_escalated = attempt.worked_by == WorkedBy::Stronger;
        let stronger_profile = if is_escalated { self.rules().hard_tasks.stronger.as_deref() } else { None };

        if let Some(workflow) = self.graph.script() {
            let [input, cache_write, cached_input, output] = workflow.steps[attempt.task.index()].prices;
            let step_prices = Prices { input, cache_write, cached_input, output };
            let stronger_prices = stronger_profile.and_then(|profile| profile.prices);
            return stronger_prices.unwrap_or(step_prices);
        }

        let working_profile = stronger_profile.unwrap_or(self.source(attempt.agent));
        working_profile.prices.unwrap_or(self.scenario.prices)
    }

    /// Returns the shortest prompt that the model of an attempt caches. It belongs to the prices of `prices_in`.
    pub(crate) fn cache_min_tokens(&self, attempt: &Attempt) -> u32 {
        let hard_tasks = &self.rules().hard_tasks;
        let stronger = if attempt.worked_by == WorkedBy::Stronger { hard_tasks.stronger.as_deref() } else { None };

        match (self.graph.script(), stronger) {
            (Some(workflow), _) if stronger.is_none_or(|profile| profile.prices.is_none()) => {
                workflow.steps[attempt.task.index()].cache_min_tokens
            }
            (_, Some(stronger)) => stronger.cache_min_tokens,
            (_, None) => self.source(attempt.agent).cache_min_tokens,
        }
    }

    /// Returns true if reading messages costs agents tokens. Messages that only the harness handles are free.
    pub(crate) fn reads_mail(&self) -> bool {
        self.charges_for_mail
    }

    /// Returns true if the scenario limits calls, tokens or cost more tightly than the default does.
    pub(crate) fn has_budget(&self) -> bool {
        self.has_budget
    }

    /// Returns true if the scenario limits tokens or cost, so that each call must be priced during the run.
    pub(crate) fn limits_spending(&self) -> bool {
        self.limits_spending
    }

    /// Returns true if a lead or the harness assigns tasks.
    pub(crate) fn assigns_tasks(&self) -> bool {
        self.protocol.has_lead || self.protocol.assigned.is_some()
    }

    /// Returns true if an agent claims a task at the moment when it decides to work on it.
    pub(crate) fn claims_at_decision(&self) -> bool {
        self.protocol.claims == Claims::AtDecision
    }

    /// Returns true if a claim is refused while a dependency is open.
    pub(crate) fn checks_claims(&self) -> bool {
        self.scenario.dependency_check == DependencyCheck::Claim
    }

    pub(crate) fn has_rounds(&self) -> bool {
        self.scenario.pacing != Pacing::Async
    }
}

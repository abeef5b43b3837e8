//! Preparation: a simulator is compiled from its scenario once, and set back to the start before every run.

use std::sync::Arc;

use crate::architecture::ProtocolSpec;
use crate::architecture::assignment::Assigner;
use crate::engine::inline_vec::INLINE_LEN;
use crate::engine::rng::KeySource;
use crate::engine::{BitMatrix, EventQueue, IdSet, InlineVec, Keys, Purpose, Samplers, Time};
use crate::simulation::compiled_profile::{CompiledProfile, CompiledProfiles};
use crate::simulation::features::{Feature, Features};
use crate::simulation::learned::learned_state::LearnedState;
use crate::simulation::simulator::{RELEASE, Simulator, Spent};
use crate::simulation::state::agreement::VoteOutcomes;
use crate::simulation::state::contents::Contents;
use crate::simulation::state::discoveries::Discoveries;
use crate::simulation::state::failures::FailureState;
use crate::simulation::state::faults::FaultState;
use crate::simulation::state::knowledge::Reading;
use crate::simulation::state::known_boards::KnownBoards;
use crate::simulation::state::locks::Locks;
use crate::simulation::state::panels::Panels;
use crate::simulation::state::protocol::ProtocolState;
use crate::simulation::state::provider::ProviderState;
use crate::simulation::state::quality::QualityState;
use crate::simulation::state::queues::Queues;
use crate::simulation::state::replicas::Replicas;
use crate::simulation::state::servers::Server;
use crate::simulation::state::step::{AgentState, ReplySlots, TaskState, step_entity};
use crate::simulation::state::transit::Transit;
use crate::simulation::state::wait_sets::WaitSets;
use crate::simulation::state::waits::Waits;
use crate::simulation::{DependencyCheck, Pacing, Scenario};
use crate::team::{
    Agent, AgentId, Agreement, AssignmentRule, Board, Claims, Consistency, ExpectedTimes, FailureHandling, Knowledge,
    Mail, QualityControl, Reports, RunBy, SharedState, View, common_files,
};
use crate::workload::{Task, TaskGraph, TaskId};

impl<'s> Simulator<'s> {
    /// Makes a scenario ready to run.
    pub fn new(scenario: &'s Scenario) -> Simulator<'s> {
        Simulator::with_samplers(scenario, &Samplers::default())
    }

    /// Makes a scenario ready to run, with samplers that other scenarios may have made already.
    pub fn with_samplers(scenario: &'s Scenario, samplers: &Samplers) -> Simulator<'s> {
        let graph = &*scenario.graph;
        let mut spec = scenario.architecture.spec();
        let team = &scenario.team[..if spec.alone { 1 } else { scenario.team.len() }];
        if spec.owns_all_alone && team.len() == 1 {
            spec.assigned = Some(AssignmentRule::RoundRobin);
        }
        let lead = (spec.has_lead && team.len() > 1).then_some(AgentId::new(0));
        let has_assignment = lead.is_some() || spec.assigned.is_some();
        let (profiles, agents) = compile_profiles(team, graph, has_assignment, samplers);
        let features = features_of(scenario, spec, team, &profiles);
        let contents = contents_of(graph, features, &profiles);
        let (agents_len, shared) = (team.len(), shared_state(scenario, team, lead, spec));
        let known = features.when(Feature::Knowledge, || KnownBoards::new(agents_len, &shared.board));
        let mut simulator = Simulator {
            scenario,
            spec,
            features,
            artifacts: graph.artifacts().len() + common_files(team),
            releases: releases_of(graph),
            key_source: KeySource::new(scenario.seed),
            keys: Keys::default(),
            team: shared,
            tasks: graph.tasks().iter().map(|task| TaskState::new(task, graph)).collect(),
            round: 0,
            calls: 0,
            spent: Spent::default(),
            queue: EventQueue::new(),
            timers: EventQueue::new(),
            wait_sets: WaitSets::new(agents_len),
            is_draining: false,
            locks: Locks::new(scenario.consistency, graph.artifacts().len()),
            replicas: Replicas::new(scenario.consistency, team.len(), graph.len(), contents.all().len()),
            contents,
            faults: FaultState::new(graph),
            discoveries: features.when(Feature::Discovery, || Discoveries::new(graph.tasks())),
            reading: features.when(Feature::Reading, || Reading::new(agents_len, graph, profiles.read_artifacts())),
            provider: ProviderState::new(&scenario.mechanisms.provider, team, samplers),
            servers: scenario.resources.iter().map(|resource| Server::new(resource, samplers)).collect(),
            parked: Vec::new(),
            reply_slots: ReplySlots::default(),
            panels: panels_of(features, agents_len),
            quality: QualityState::new(&scenario.mechanisms.quality, graph),
            vote_outcomes: VoteOutcomes::new(graph.len()),
            waits: Waits::new(agents_len),
            round_effects: vec![1.0; profiles.len()],
            assigner: Assigner::default(),
            queues: Queues::new(spec.assigned, team.len(), graph.len()),
            in_batch: IdSet::empty(graph.len()),
            learned: features.when(Feature::Learned, || LearnedState::new(agents_len, graph, common_files(team))),
            transit: Transit::new(&scenario.mechanisms.network, agents_len, scenario.seed, samplers),
            known,
            loops: super::tool_loop::ToolLoops::new(scenario),
            loop_calls: vec![(1, true); scenario.team.len()],
            failure: features.when(Feature::Failure, || FailureState::new(agents_len)),
            protocol: features.when(Feature::Handlers, || ProtocolState::new(agents_len + 1)),
            agents,
            profiles,
        };
        simulator.assign_before_start();
        simulator
    }

    /// Assigns the tasks of an architecture that does so before the start.
    pub(super) fn assign_before_start(&mut self) {
        let Some(rule) = self.spec.assigned else { return };
        self.team.board.begin_deal();
        let view = View::of_all(AgentId::new(0), &self.team);
        let assignments = self.assigner.assign(rule, &view);
        self.team.board.assign_before_start(assignments);
        self.known.boards.fill(self.team.board.clone());
    }

    /// Sets all state back to the start, with the draws of `replication`.
    pub(super) fn begin(&mut self, replication: u64) {
        self.keys = self.key_source.keys(replication);
        if let Some(l) = &mut self.loops {
            l.reset(self.keys, &self.team.graph);
        }
        self.team.now = Time::ZERO;
        self.round = 0;
        self.calls = 0;
        self.spent = Spent::default();
        self.queue.clear();
        self.timers.clear();
        self.team.board.clear();
        self.wait_sets.begin();
        for task in self.tasks.iter_mut() {
            task.difficulty = self.keys.stream_nth(Purpose::Latency, task.key, 0);
            task.attempt = self.keys.stream_nth(Purpose::Fault, task.key, 1);
            task.attempts = 0;
        }
        for (id, state) in AgentId::all(self.agents.len()).zip(self.agents.iter_mut()) {
            state.steps = 0;
            state.choice = self.keys.stream(Purpose::Choice, step_entity(id, 0));
            state.is_busy = false;
            state.free_since = Time::ZERO;
            state.replied_in = 0;
        }
        self.waits.nothing_since = Time::MAX;
        if self.features.uses(Feature::RandomEffects) {
            self.draw_run_effects();
        }
        if self.needs_general_path() {
            self.begin_mechanisms();
        }
    }

    /// Sets back the state that only the general form of the loop changes.
    fn begin_mechanisms(&mut self) {
        for task in self.tasks.iter_mut() {
            task.is_premature = false;
            task.is_loss_noticed = false;
            task.missing = 0;
            task.losses = 0;
            (task.saved, task.kept) = (0.0, Time::ZERO);
            task.is_hedged = false;
        }
        for state in self.agents.iter_mut() {
            state.is_down = false;
            state.is_rejected = false;
            state.flight.tasks.clear();
            state.flight.locked.clear();
            state.flight.wanted.clear();
        }
        self.team.mail.clear();
        self.contents.clear();
        self.locks.clear();
        self.replicas.clear();
        self.faults.clear();
        self.discoveries.clear();
        self.reading.clear();
        self.is_draining = false;
        self.transit.clear();
        self.protocol.begin();
        if self.features.uses(Feature::Failure) {
            self.failure.clear();
            self.team.suspects.clear();
            self.team.lead = (self.spec.has_lead && self.agents.len() > 1).then_some(AgentId::new(0));
            self.begin_detection();
        }
        if self.features.uses(Feature::Knowledge) {
            self.known.begin(&self.team.board);
        }
        self.waits.clear();
        self.provider.clear();
        self.panels.clear();
        self.quality.clear();
        self.vote_outcomes.clear();
        self.servers.iter_mut().for_each(Server::clear);
        for parked in &mut self.parked {
            parked.agent = None;
            parked.flight.locked.clear();
        }
        self.reply_slots.clear();
        self.queues.clear();
        self.assign_arrivals(&mut ());
        if self.features.uses(Feature::Learned) {
            self.begin_learned_policies();
        }
        for &(task, at) in &self.releases {
            self.timers.push(at, RELEASE, task.get());
        }
    }
}

/// Contents of the artifacts; none if nobody asks for them.
fn contents_of(graph: &TaskGraph, features: Features, profiles: &CompiledProfiles) -> Contents {
    if features.uses_any(&[Feature::SharedFiles, Feature::Locks]) {
        Contents::new(graph, profiles.leave_partial_updates())
    } else {
        Contents::default()
    }
}

/// Board and inboxes at the start, and what all agents know of each other.
fn shared_state(scenario: &Scenario, team: &[Agent], lead: Option<AgentId>, spec: ProtocolSpec) -> SharedState {
    let graph = &*scenario.graph;
    // The harness is a member of a protocol with handlers.
    let members = team.len() + usize::from(spec.handlers.is_some());
    SharedState {
        now: Time::ZERO,
        agents: team.len() as u32,
        lead,
        suspects: IdSet::empty(team.len()),
        graph: scenario.graph.clone(),
        board: Board::new(graph, members, scenario.dependency_check != DependencyCheck::None),
        mail: Mail::new(team.len()),
        able: skills_of(team, members, graph),
        expected: Arc::new(ExpectedTimes::new(team, graph)),
    }
}

/// Features with stages between the start of a step and its commit.
const STAGES: [Feature; 8] = [
    Feature::Agreement,
    Feature::Learned,
    Feature::Locks,
    Feature::Optimistic,
    Feature::Provider,
    Feature::Quality,
    Feature::Resources,
    Feature::SemanticConflicts,
];

/// Features of a scenario. General is set by those that the plain form of the loop leaves out.
fn features_of(scenario: &Scenario, spec: ProtocolSpec, team: &[Agent], profiles: &CompiledProfiles) -> Features {
    let (graph, check) = (&*scenario.graph, scenario.dependency_check);
    let any = |has: fn(&CompiledProfile) -> bool| profiles.iter().any(has);
    let has_lead = spec.has_lead && team.len() > 1;
    let in_rounds = matches!(scenario.pacing, Pacing::Rounds { .. });
    let policy = scenario.consistency;
    let has_locks = matches!(policy, Consistency::Lock(_) | Consistency::Lease { .. });
    let (is_replicated, has_merges) =
        (matches!(policy, Consistency::Eventual { .. }), matches!(policy, Consistency::Worktree { .. }));
    let reads = graph.tasks().iter().any(|task| !task.reads.is_empty());
    // A half-crash harms other attempts on the same task, too.
    let is_shared = Contents::any_shared(graph) || profiles.leave_partial_updates();
    let general = [
        (Feature::Batches, any(CompiledProfile::takes_batches)),
        (Feature::SharedFiles, is_shared || policy.validates() && reads || is_replicated),
        (Feature::Locks, has_locks),
        (Feature::Optimistic, policy.validates()),
        (Feature::SemanticConflicts, has_merges || any(|profile| profile.attempt_faults.no_conflict_probability < 1.0)),
        (Feature::Reading, any(CompiledProfile::reads)),
        (Feature::Messages, has_lead || spec.reports == Reports::Team || spec.handlers == Some(RunBy::Agents)),
        (Feature::Assignment, has_lead || spec.assigned.is_some()),
        (Feature::Learned, any(|profile| profile.policy.is_some())),
        (Feature::Resources, !scenario.resources.is_empty()),
        (Feature::Provider, scenario.mechanisms.provider.can_fail()),
        (Feature::StepFaults, any(|profile| profile.step_faults.any)),
        (Feature::Timers, graph.tasks().iter().any(|task| task.release > Time::ZERO)),
        (Feature::Discovery, graph.tasks().iter().any(Task::unfolds)),
        (Feature::ChecksCompletions, check == DependencyCheck::Complete),
        (Feature::Quality, scenario.mechanisms.quality != QualityControl::default()),
        (Feature::Agreement, scenario.mechanisms.agreement != Agreement::default()),
        (Feature::Network, !scenario.mechanisms.network.is_perfect()),
        (Feature::Knowledge, scenario.mechanisms.knowledge != Knowledge::Shared),
        (Feature::Handlers, spec.handlers.is_some()),
        (Feature::Failure, scenario.mechanisms.failure != FailureHandling::default()),
        (Feature::MessageFaults, any(|profile| profile.message_faults.are_possible())),
    ];
    let at_decision = spec.claims == Claims::AtDecision;
    let is_general = general.iter().any(|&(_, is_used)| is_used)
        || profiles.len() > 1
        || check != DependencyCheck::Claim
        || at_decision && in_rounds
        || scenario.limits.cost < f64::INFINITY
        || !graph.skills().is_empty()
        || [team.len(), graph.len(), graph.artifacts().len()].iter().any(|&many| many > INLINE_LEN)
        || any(|profile| !profile.task_input.is_empty())
        || any(|profile| profile.attempt_faults.premature.is_possible() || profile.attempt_faults.orphan.is_possible())
        || graph.tasks().iter().any(|task| task.writes.len() > 1);
    let mut features = Features::default();
    for (feature, is_used) in general {
        features.set(feature, is_used);
    }
    features.set(Feature::General, is_general || scenario.extensions().tool_loops.is_some());
    features.set(Feature::Stages, features.uses_any(&STAGES));
    features.set(Feature::RandomEffects, any(|profile| profile.effects.any));
    features.set(Feature::ClaimsAtDecision, at_decision);
    features.set(Feature::ChecksClaims, check == DependencyCheck::Claim);
    features
}

/// Compiles each different profile once; returns them with the agents.
fn compile_profiles(
    team: &[Agent],
    graph: &TaskGraph,
    has_assignment: bool,
    samplers: &Samplers,
) -> (CompiledProfiles, InlineVec<AgentId, AgentState>) {
    let compile = |agent: &Agent| CompiledProfile::new(&agent.profile, graph, has_assignment, team.len(), samplers);
    let mut profiles = CompiledProfiles::new(compile(&team[0]));
    let mut states: Vec<AgentState> = Vec::with_capacity(team.len());
    for (index, agent) in team.iter().enumerate() {
        let same = team[..index].iter().position(|other| other.profile == agent.profile);
        let profile = match same {
            Some(other) => states[other].profile,
            None if index == 0 => 0,
            None => profiles.push(compile(agent)),
        };
        states.push(AgentState { profile, effect: 1.0, ..AgentState::default() });
    }
    (profiles, states.into_iter().collect())
}

/// Panels of reviewers and voters, if the scenario has any.
fn panels_of(features: Features, agents: usize) -> Panels {
    let has_panels = features.uses(Feature::Quality) || features.uses(Feature::Agreement);
    if has_panels { Panels::new(agents) } else { Panels::default() }
}

/// Release times of the tasks that are not available from the start.
fn releases_of(graph: &TaskGraph) -> Vec<(TaskId, Time)> {
    let is_late = |(id, task): (usize, &Task)| (task.release > Time::ZERO).then_some((TaskId::at(id), task.release));
    graph.tasks().iter().enumerate().filter_map(is_late).collect()
}

fn skills_of(team: &[Agent], members: usize, graph: &TaskGraph) -> BitMatrix<AgentId, TaskId> {
    let mut able = BitMatrix::empty(members, graph.len());
    for (agent, member) in AgentId::all(team.len()).zip(team) {
        for (id, task) in TaskId::all(graph.len()).zip(graph.tasks()) {
            if member.has_skill(task.skill.map(|skill| graph.skills()[skill as usize].as_str())) {
                able.insert(agent, id);
            }
        }
    }
    able
}

impl TaskState {
    fn new(task: &Task, graph: &TaskGraph) -> TaskState {
        let is_own = task.writes.len() == 1 && graph.artifacts()[task.writes[0].index()] == task.id;
        TaskState {
            key: task.key,
            first_write: task.writes[0],
            relative_size: task.size / graph.reference_size(),
            declares: !(is_own && task.reads.is_empty()),
            ..TaskState::default()
        }
    }
}

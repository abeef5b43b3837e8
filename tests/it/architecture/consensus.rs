//! Agreement in simulated teams: published bounds of votes against liars, counts of messages, and what an agreement costs if
//! the agents run it themselves.

use std::sync::Arc;

use brooks::internal::architecture::agreement::{Participant, election, oral_messages};
use brooks::internal::architecture::{Architecture, ProtocolSpec};
use brooks::internal::engine::{Dist, Stream, Time};
use brooks::internal::record::{
    Ending, Entry, Facts, Incident, IncidentKind, Log, Metrics, Start, Stats, Step, StepKind,
};
use brooks::internal::report::runs::witness::Witness;
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::{Scenario, Simulator};
use brooks::internal::team::{
    Action, AgentId, Delivery, Latency, LocalState, Mechanisms, MessageOrder, Network, Outbox, Profile, ProtocolEvent,
    RunBy, Tokens, View, WaitFor,
};
use brooks::internal::workload::TaskSpec;

use crate::support::worlds::{self, ASYNC, Variant};

const ALGORITHMS: [&str; 4] = ["paxos", "byzantine", "two_phase_commit", "majority_vote"];

fn tasks(number: usize) -> Vec<TaskSpec> {
    (0..number).map(|task| TaskSpec::new(format!("task-{task}"), 1.0)).collect()
}

/// A task takes 100 s, any other call 7 s.
fn profile() -> Profile {
    let latency = Latency::PerTask { task: Dist::Constant(100.0), idle: Dist::Constant(7.0) };
    let tokens = Tokens { system: 1_000, per_message: 50, overhead: 20, ..Tokens::default() };
    Profile { latency, tokens, ..Profile::with_latency("steady", Dist::Constant(1.0)) }
}

fn world(algorithm: &str, run_by: &str, agents: usize) -> Scenario {
    let variant = Variant::called(&format!("consensus {algorithm} {run_by}"));
    worlds::scenario(&tasks(agents), agents, &profile(), &variant, ASYNC)
}

/// The same with members that always equivocate.
fn with_liars(scenario: Scenario, is_liar: impl Fn(usize) -> bool) -> Scenario {
    let mut liar = profile();
    liar.fallibility.equivocation = 1.0;
    let liar = Arc::new(liar);
    let mut team = scenario.team.clone();
    team.iter_mut()
        .enumerate()
        .filter(|(index, _)| is_liar(*index))
        .for_each(|(_, agent)| agent.profile = liar.clone());
    Scenario { team, ..scenario }
}

fn run(scenario: &Scenario, replication: u64) -> (Log, Metrics) {
    let mut stats = Stats::new(scenario.team_prices());
    let mut log = Log::default();
    Simulator::new(scenario).run(&*scenario.architecture, replication, &mut (&mut stats, &mut log));
    (log, stats.metrics())
}

fn incidents(log: &Log, kind: IncidentKind) -> impl Iterator<Item = &Incident> {
    let all = log.entries.iter();
    all.filter_map(move |entry| if let Entry::Incident(of) = entry { (of.kind == kind).then_some(of) } else { None })
}

/// Value on which each agent has decided.
fn decisions(log: &Log, agents: usize) -> Vec<Option<u32>> {
    let mut all = vec![None; agents];
    for decided in incidents(log, IncidentKind::Decided) {
        assert_eq!(all[decided.agent.index()].replace(decided.number), None, "a member decides once");
    }
    all
}

/// The first number of liars with which some honest member does not decide on the value of the honest members.
fn first_failure(algorithm: &str, agents: usize, are_first: bool) -> Option<usize> {
    (0..agents).find(|&liars| {
        let is_liar = |index: usize| if are_first { index < liars } else { index >= agents - liars };
        let (log, _) = run(&with_liars(world(algorithm, "harness", agents), is_liar), 0);
        let decided = decisions(&log, agents);
        (0..agents).any(|index| !is_liar(index) && decided[index] != Some(1))
    })
}

/// Lamport, Shostak and Pease (1982): an agreement is possible with fewer than a third of liars.
#[test]
fn byzantine_agreement_tolerates_fewer_liars_than_a_majority_vote() {
    for agents in 3..=13 {
        for are_first in [true, false] {
            assert_eq!(first_failure("byzantine", agents, are_first), Some(agents.div_ceil(3)), "{agents} agents");
            assert_eq!(first_failure("majority_vote", agents, are_first), Some(agents.div_ceil(2)), "{agents} agents");
        }
    }
}

/// Protocol of a test: a handler only.
struct HandlerOnly(fn(Participant, &mut LocalState, &ProtocolEvent, &mut Outbox));

impl Architecture for HandlerOnly {
    fn decide(&self, _view: &View<'_>, _rng: &mut Stream) -> Action {
        Action::Wait(WaitFor::Message)
    }
    fn on(&self, view: &View<'_>, local: &mut LocalState, event: &ProtocolEvent, out: &mut Outbox) {
        if view.me().get() < view.agents() {
            let member = Participant { me: view.me(), members: view.agents(), time_out: Time::from_secs(2.0) };
            (self.0)(member, local, event, out);
        }
    }
    fn spec(&self) -> ProtocolSpec {
        ProtocolSpec { handlers: Some(RunBy::Harness), ..ProtocolSpec::default() }
    }
}

/// Safety alone: liars come first, the first half of the honest members hold 0 and the second half 1. Each half is told what
/// it wants to hear.
#[test]
fn a_vote_is_safe_only_if_the_overlap_of_two_quorums_outnumbers_the_liars() {
    /// The liars are members 0 to f - 1; they and the first half of the others hold 0.
    fn vote<const LIARS: u32>(member: Participant, local: &mut LocalState, event: &ProtocolEvent, out: &mut Outbox) {
        let honest = member.members - LIARS;
        let value = u32::from(member.me.get() >= LIARS + honest / 2);
        let quorum = oral_messages::byzantine_quorum(member.members);
        oral_messages::on(member, (quorum, value), local, event, out);
    }
    let votes = [vote::<0>, vote::<1>, vote::<2>, vote::<3>, vote::<4>, vote::<5>, vote::<6>, vote::<7>];
    for agents in 3..=13_usize {
        for (liars, vote) in votes.into_iter().enumerate().take(agents - 1) {
            let scenario = with_liars(world("byzantine", "harness", agents), |index| index < liars);
            let scenario = Scenario { architecture: Arc::new(HandlerOnly(vote)), ..scenario };
            let decided = decisions(&run(&scenario, 0).0, agents);
            let honest = || decided[liars..].iter().flatten();
            let is_safe = honest().all(|value| Some(value) == honest().next());
            let quorum = 2 * agents / 3 + 1;
            assert_eq!(is_safe, liars < 2 * quorum - agents, "{liars} liars of {agents}: {decided:?}");
        }
    }
}

#[test]
fn consensus_message_counts_match_theory() {
    for agents in 2..=9 {
        let n = agents as u32;
        for (algorithm, expected) in ALGORITHMS.iter().zip([5 * (n - 1), n * (n - 1), 3 * (n - 1), n * (n - 1)]) {
            let (log, metrics) = run(&world(algorithm, "harness", agents), 0);
            let sent = log.entries.iter();
            let sent = sent.map(|entry| if let Entry::Message(message) = entry { message.deliveries } else { 0 });
            assert_eq!(sent.sum::<u32>(), expected, "{algorithm}, {agents} agents");
            assert_eq!((metrics.ending, metrics.makespan), (Ending::Completed, Time::from_secs(100.0)), "{algorithm}");
        }
    }
}

/// One text of a protocol, run by code or by the agents: the same agreement, and the difference is what the calls cost.
#[test]
fn running_consensus_through_agents_adds_only_the_cost_of_their_calls() {
    for algorithm in ALGORITHMS {
        for agents in [2, 3, 5] {
            let [(code, of_code), (log, of_agents)] =
                ["harness", "agents"].map(|run_by| run(&world(algorithm, run_by, agents), 0));
            assert_eq!(decisions(&code, agents), decisions(&log, agents), "{algorithm}");
            assert!(decisions(&log, agents).iter().all(Option::is_some), "{algorithm}");
            let calls: Vec<&Step> = log.steps().filter(|step| step.kind == StepKind::Discuss).collect();
            assert!(calls.len() >= agents, "{algorithm}: every member takes part");
            assert_eq!(of_agents.llm_calls - of_code.llm_calls, calls.len() as u32);
            assert!(calls.iter().all(|call| call.latency == Time::from_secs(7.0)));
            assert_eq!(of_agents.budget.coordination, Time::from_secs(7.0 * calls.len() as f64));
            assert_eq!((of_code.budget.coordination, of_code.budget.work), (Time::ZERO, of_agents.budget.work));
            let tokens = |metrics: &Metrics| metrics.input_tokens + metrics.output_tokens;
            let cost: u64 = calls.iter().map(|call| u64::from(call.input_tokens) + u64::from(call.output_tokens)).sum();
            let work = |log: &Log| {
                let steps = log.steps().filter(|step| step.kind == StepKind::Work);
                steps.map(|step| u64::from(step.input_tokens) + u64::from(step.output_tokens)).sum::<u64>()
            };
            assert_eq!(tokens(&of_agents) - tokens(&of_code), cost + work(&log) - work(&code), "{algorithm}");
            let starts = log.entries.iter().filter_map(|entry| match entry {
                Entry::Start(Start { kind: StepKind::Work, at, .. }) => Some(*at),
                _ => None,
            });
            let last = starts.max().expect("work");
            assert_eq!(of_agents.makespan, of_code.makespan + last, "{algorithm}: each agent has one task");
        }
    }
}

/// A network that loses, delays, repeats and reorders messages, and never sends one again.
fn bad_network() -> Network {
    Network {
        delay: Dist::Exponential { mean: 0.5 },
        loss: 0.3,
        duplicate: 0.1,
        reorder: 0.1,
        delivery: Delivery::AtMostOnce,
        order: MessageOrder::None,
        ..Network::default()
    }
}

#[test]
fn paxos_completes_over_a_bad_network() {
    let mechanisms = Mechanisms { network: bad_network(), ..Mechanisms::default() };
    let scenario = Scenario { mechanisms, ..world("paxos", "harness", 5) };
    for replication in 0..200 {
        let (log, metrics) = run(&scenario, replication);
        let decided = decisions(&log, 5);
        let first = decided.iter().flatten().next().expect("a decision");
        assert!(decided.iter().flatten().all(|value| value == first), "{decided:?}");
        assert_eq!(metrics.ending, Ending::Completed);
    }
}

/// Elections over a bad network: one lead a term with a quorum, and sometimes two without.
#[test]
fn an_election_over_a_bad_network_needs_a_quorum_to_avoid_two_leads() {
    let with: HandlerOnly = HandlerOnly(|member, local, event, out| {
        election::on(member, election::Quorum::Majority, local, event, out);
    });
    let without = HandlerOnly(|member, local, event, out| {
        election::on(member, election::Quorum::None, local, event, out);
    });
    let doubled = |protocol: HandlerOnly| {
        let mechanisms = Mechanisms { network: bad_network(), ..Mechanisms::default() };
        let mut scenario = Scenario { mechanisms, architecture: Arc::new(protocol), ..world("paxos", "harness", 5) };
        scenario.limits.time = Time::from_secs(60.0);
        let is_doubled = |replication: &u64| {
            let (log, _) = run(&scenario, *replication);
            let mut terms: Vec<u32> = incidents(&log, IncidentKind::Elected).map(|elected| elected.number).collect();
            assert_ne!(terms, [] as [u32; 0]);
            terms.sort_unstable();
            terms.windows(2).any(|pair| pair[0] == pair[1])
        };
        (0..50).filter(is_doubled).count()
    };
    assert_eq!(doubled(with), 0);
    assert!(doubled(without) > 5);
}

#[test]
fn a_stall_after_failed_agreement_is_explained_by_missing_messages() {
    let scenario = with_liars(world("byzantine", "harness", 4), |index| index < 3);
    let mut scenario = Scenario { name: "no agreement".to_owned(), ..scenario };
    // A member that sends nothing counts as silent, and one vote is no quorum.
    for agent in &mut scenario.team {
        Arc::make_mut(&mut agent.profile).fallibility.omission = 1.0;
    }
    let (log, metrics) = run(&scenario, 0);
    assert_eq!((metrics.ending, metrics.llm_calls), (Ending::Stalled, 0));
    assert!(incidents(&log, IncidentKind::MessageOmitted).count() > 4);
    let facts = Facts::new(&scenario.team, &scenario.graph, &scenario.resources);
    let told = Witness::from_log(&facts, &log).describe(&facts, metrics.ending);
    assert!(told.ends_with("; all agents wait for messages that never come"), "{told}");
}

/// A sequencer passes one value on to all: nobody can equivocate.
#[test]
fn sequencer_prevents_equivocation() {
    let network = Network { order: MessageOrder::Total, ..Network::default() };
    let mechanisms = Mechanisms { network, ..Mechanisms::default() };
    let scenario = with_liars(world("byzantine", "harness", 4), |index| index < 2);
    assert!(decisions(&run(&scenario, 0).0, 4).contains(&None));
    let scenario = Scenario { mechanisms, ..scenario };
    assert_eq!(decisions(&run(&scenario, 0).0, 4), [Some(1); 4]);
}

fn problem(text: &str) -> String {
    let file = ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files());
    let scenario = file.and_then(|file| file.scenario());
    scenario.map_or_else(|problems| problems.to_string(), |_| String::new())
}

#[test]
fn rejects_inapplicable_consensus_settings() {
    let text = |agents: u32, profile: &str, architecture: &str| {
        format!(
            "workload: {{ chain: {{ tasks: 3 }} }}\nteam:\n  agents: {agents}\n  profile: {profile}\n\
             architecture: {architecture}\n"
        )
    };
    assert_eq!(problem(&text(3, "{ equivocation: 0.5, omission: 0.1 }", "consensus")), "");
    let told = problem(&text(3, "{ omission: 0.1 }", "self_claim"));
    assert!(told.contains("\"omission\" is 0.1, but under self_claim agents send no messages"), "{told}");
    let told = problem(&text(3, "{ equivocation: 1 }", "lead_dynamic"));
    assert!(told.contains("\"equivocation\" is 1, but under lead_dynamic messages carry no values"), "{told}");
    let told = problem(&text(65, "{}", "consensus"));
    assert!(told.contains("65 agents, and an agreement has at most 64 members"), "{told}");
}

#[test]
fn random_time_outs_differ_between_consensus_members() {
    let member = |me: u32| Participant { me: AgentId::new(me), members: 64, time_out: Time::from_secs(1.0) };
    let mut all: Vec<Time> = (0..64).map(|me| member(me).random_time_out(3)).collect();
    all.sort_unstable();
    all.dedup();
    assert!(all.len() == 64 && all[0] >= Time::from_secs(1.0) && all[63] < Time::from_secs(2.0));
    assert!(all[0] < Time::from_secs(1.1) && all[63] > Time::from_secs(1.9), "{all:?}");
}

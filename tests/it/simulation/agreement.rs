//! Votes on several answers to one task, against closed forms and runs that can be checked by hand.

use std::sync::Arc;

use brooks::internal::engine::{Dist, Time};
use brooks::internal::record::{Ending, IncidentKind, Metrics, StepKind};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::{Pacing, Scenario, Simulator};
use brooks::internal::team::{Agreement, CorrelatedBy, Difficulty, ErrorCorrelation, Profile, SpreadOf, VoteRule};
use brooks::internal::workload::Generator;

use crate::oracles::order_statistics::{expected_max, expected_quorum};
use crate::oracles::voting::{TwoDifficulties, majority, majority_beta, majority_common_cause, majority_copying};
use crate::simulation::quality::{assert_is, mean, refused};
use crate::support::invariants::check;
use crate::support::worlds::{
    ASYNC, PACINGS, Variant, free_tasks as free, is_slow, metrics, replicate, scenario, variants,
};

fn steady(seconds: f64) -> Profile {
    let mut profile = Profile::with_latency("steady", Dist::Constant(seconds));
    profile.fallibility.detection = 0.0;
    profile
}

fn vote(vote: VoteRule, of: u32) -> Agreement {
    Agreement { vote, of, ..Agreement::default() }
}

fn world(tasks: usize, agents: usize, profile: &Profile, agreement: Agreement) -> Scenario {
    let mut world = scenario(&free(tasks), agents, profile, &Variant::called("self_claim"), ASYNC);
    world.mechanisms.agreement = agreement;
    world
}

/// One task, and three agents that take unlike times for it: the second reply is the second of equal ones.
#[test]
fn reaching_quorum_stops_remaining_calls() {
    for (times, name) in
        [([10.0, 20.0, 30.0], "the slowest is stopped"), ([30.0, 20.0, 10.0], "the first agent has the task")]
    {
        for (pace, pacing) in PACINGS {
            for architecture in ["self_claim", "preassigned"] {
                let mut world = world(1, 3, &steady(10.0), vote(VoteRule::Quorum(2), 3));
                world.architecture = Variant::called(architecture).make();
                world.architecture_name = architecture.to_owned();
                world.pacing = pacing;
                world.name = format!("{name}, {architecture}, {pace}");
                for (agent, seconds) in world.team.iter_mut().zip(times) {
                    agent.profile = Arc::new(steady(seconds));
                }
                let (log, metrics) = check(&world, &mut Simulator::new(&world), 0);
                let found = (metrics.ending, metrics.makespan, metrics.llm_calls);
                assert_eq!(found, (Ending::Completed, Time::from_secs(20.0), 3), "{}", world.name);
                assert_eq!(log.steps().filter(|step| step.kind == StepKind::Answer).count(), 2, "{}", world.name);
                let stopped = metrics.incidents.of(IncidentKind::AnswerStopped);
                assert_eq!(stopped, u32::from(times[0] < times[2]), "{}", world.name);
                assert_eq!(metrics.budget.lost, Time::from_secs(20.0 * f64::from(stopped)), "{}", world.name);
            }
        }
    }
}

/// Fewer agents than answers answer in turn, and stop when the vote is decided.
#[test]
fn agents_vote_repeatedly_when_there_are_fewer_agents_than_votes() {
    for (rule, agents, calls, seconds) in [
        (VoteRule::Majority, 1, 3, 30.0),
        (VoteRule::Majority, 2, 4, 20.0),
        (VoteRule::Unanimity, 1, 5, 50.0),
        (VoteRule::Plurality, 1, 3, 30.0),
        (VoteRule::Judge, 1, 6, 60.0),
        (VoteRule::Judge, 5, 6, 20.0),
        (VoteRule::FirstRight, 1, 1, 10.0),
    ] {
        let mut world = world(1, agents, &steady(10.0), vote(rule, 5));
        world.name = format!("{rule:?}, {agents} agents");
        let (_, metrics) = check(&world, &mut Simulator::new(&world), 0);
        let found = (metrics.ending, metrics.makespan, metrics.llm_calls);
        assert_eq!(found, (Ending::Completed, Time::from_secs(seconds), calls), "{}", world.name);
        assert!(metrics.quality >= 1.0, "{}", world.name);
    }
}

#[test]
fn every_architecture_supports_voting() {
    let specs = Generator::ForkJoin {
        stages: 2,
        width: 3,
        join_size: Dist::Constant(100.0),
        size: Dist::Exponential { mean: 100.0 },
    };
    let specs = specs.generate(1);
    let mut profile = Profile::with_latency("noisy", Dist::Exponential { mean: 10.0 });
    profile.spread = SpreadOf::Attempt;
    profile.fallibility.error_rate = 0.3;
    let votes = |variant: &&Variant| !variant.name().contains("at_commit") && variant.make().spec().handlers.is_none();
    for variant in variants().iter().filter(votes) {
        for (pace, pacing) in PACINGS {
            for (agents, rule) in [
                (1, VoteRule::Majority),
                (4, VoteRule::Majority),
                (3, VoteRule::Quorum(3)),
                (5, VoteRule::Judge),
                (2, VoteRule::FirstRight),
            ] {
                let mut world = scenario(&specs, agents, &profile, variant, pacing);
                world.name = format!("{}, {pace}, {agents} agents, {rule:?}", variant.name());
                world.mechanisms.agreement = vote(rule, 5);
                let mut simulator = Simulator::new(&world);
                for replication in 0..3 {
                    let (_, metrics) = check(&world, &mut simulator, replication);
                    assert_eq!(metrics.ending, Ending::Completed, "{}", world.name);
                    assert!(metrics.quality >= 1.0, "{}: the tests of the agents find every wrong vote", world.name);
                }
            }
        }
    }
}

/// Chen et al., "Are More LLM Calls All You Need?", arXiv 2403.02419.
#[test]
fn vote_quality_rises_then_falls_with_more_calls() {
    let tasks = TwoDifficulties { easy: 0.6, p_easy: 0.85, p_hard: 0.4 };
    let difficulty = Some(Difficulty { easy: 0.6, p_easy: 0.85, p_hard: 0.4 });
    let (calls, runs) = if is_slow() { (&[1, 3, 5, 9, 15, 25, 51, 101][..], 1_000) } else { (&[1, 3, 5, 15][..], 60) };
    for &of in calls {
        let world = world(50, 3, &steady(10.0), Agreement { difficulty, ..vote(VoteRule::Majority, of) });
        assert_is(&format!("{of} calls"), mean(&world, runs, |metrics| metrics.quality), tasks.majority(of));
    }
}

/// Nine voters with the pairwise correlation .391 count for 2.18, and their accuracy depends on the origin of the correlation.
#[test]
fn correlated_errors_reduce_vote_accuracy() {
    let mut profile = steady(10.0);
    profile.fallibility.error_rate = 0.3;
    let rho = 0.391;
    let runs = if is_slow() { 1_000 } else { 60 };
    for (by, expected) in [
        (None, majority(0.7, 9)),
        (Some(CorrelatedBy::CommonCause), majority_common_cause(0.7, rho, 9)),
        (Some(CorrelatedBy::Beta), majority_beta(0.7, rho, 9)),
        (Some(CorrelatedBy::Copying), majority_copying(0.7, rho, 9)),
    ] {
        let correlation = by.map(|by| ErrorCorrelation { rho, by });
        let world = world(50, 9, &profile, Agreement { correlation, ..vote(VoteRule::Majority, 9) });
        assert_is(&format!("{by:?}"), mean(&world, runs, |metrics| metrics.quality), expected);
    }
}

fn spread(sigma: f64, of: SpreadOf) -> Profile {
    let mut profile = Profile::with_latency("spread", Dist::lognormal_median_sigma(10.0, sigma));
    profile.spread = of;
    profile
}

#[test]
fn quorum_wait_time_matches_order_statistic() {
    let dist = Dist::lognormal_median_sigma(10.0, 1.0);
    let runs = if is_slow() { 200_000 } else { 3_000 };
    for (n, quorum) in [(3, 2), (5, 3), (5, 5), (9, 5)] {
        let world = world(1, n as usize, &spread(1.0, SpreadOf::Attempt), vote(VoteRule::Quorum(quorum), n));
        let seconds = mean(&world, runs, |metrics| metrics.makespan.as_secs());
        assert_is(&format!("{quorum} of {n}"), seconds, expected_quorum(&dist, quorum, n));
    }
    assert!(expected_quorum(&dist, 3, 5) < expected_max(&dist, 5) / 3.0);
}

/// If the time belongs to the task, all agents take the same: a second one gains nothing.
#[test]
fn hedging_saves_no_time_without_per_attempt_latency_variation() {
    let times = |of: u32, spread_of| -> Vec<Time> {
        let world = world(1, 3, &spread(1.0, spread_of), vote(VoteRule::FirstRight, of));
        replicate(&world, 200).map(|metrics: Metrics| metrics.makespan).collect()
    };
    assert_eq!(times(1, SpreadOf::Task), times(3, SpreadOf::Task));
    let sum = |times: Vec<Time>| times.into_iter().sum::<Time>().as_secs();
    assert!(sum(times(3, SpreadOf::Attempt)) < 0.6 * sum(times(1, SpreadOf::Attempt)));
}

/// With many possible wrong answers they hardly ever agree.
#[test]
fn plurality_vote_improves_when_wrong_answers_are_scattered() {
    let mut profile = steady(10.0);
    profile.fallibility.error_rate = 0.6;
    let quality = |options| {
        let world = world(50, 5, &profile, Agreement { options, ..vote(VoteRule::Plurality, 9) });
        mean(&world, 20, |metrics| metrics.quality).0
    };
    assert!(quality(1) < 0.4 && quality(100) > 0.9, "{} {}", quality(1), quality(100));
}

#[test]
fn invalid_agreement_settings_are_rejected() {
    for (text, expected) in [
        ("agreement: { vote: majority }", "agreement.of"),
        ("agreement: { of: 3, vote: quorum, quorum: 5 }", "a quorum of 5 can't be reached with 3 answers"),
        ("agreement: { of: 3, vote: quorum }", "\"vote\" is quorum, but no \"quorum\" is given"),
        ("agreement: { of: 3, quorum: 2 }", "\"quorum\" is given, but \"vote\" is majority"),
        ("agreement: { of: 3 }\nverification: { by: peer }", "\"agreement\" and \"verification\" are both given"),
        (
            "agreement: { of: 3 }\nteam: { agents: 2 }\narchitecture: { self_claim: { claims: at_commit } }",
            "under self_claim with claims: at_commit, several agents can have the same task and its vote",
        ),
        (
            "agreement: { of: 3 }\nteam: { profile: { batching: { tasks: 2 } } }",
            "has a \"batching\", which does not go with \"agreement\"",
        ),
        (
            "agreement: { of: 3, difficulty: { easy: 0.5, p_easy: 0.9, p_hard: 0.2 } }\n\
             team: { profile: { error_rate: 0.1 } }",
            "has a \"error_rate\", which does not go with \"agreement\"",
        ),
    ] {
        let found = refused(text);
        assert!(found.contains(expected), "{text}: {found}");
    }
}

#[test]
fn vote_with_one_answer_gives_the_same_run_as_no_vote() {
    let text = "workload: { chain: { tasks: 3 } }\nteam: { agents: 2, profile: { error_rate: 0.2 } }\n";
    let read = |text: &str| {
        let file = ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files());
        file.and_then(|file| file.scenario()).unwrap_or_else(|error| panic!("{error}"))
    };
    let plain = read(text);
    let voted = read(&format!("{text}agreement: {{ of: 1 }}"));
    assert_eq!(metrics(&plain, 0), metrics(&voted, 0));
    assert_eq!(plain.pacing, Pacing::Async);
}

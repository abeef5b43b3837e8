//! Verification of outputs and spread of errors, against closed forms and runs that can be checked by hand.

use brooks::internal::engine::Dist;
use brooks::internal::record::{Ending, IncidentKind, Metrics, StepKind};
use brooks::internal::scaling::Welford;
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::{Scenario, Simulator};
use brooks::internal::team::{Profile, QualityControl, Verification, VerifiedAt, Verifier};
use brooks::internal::workload::{Generator, TaskSpec};

use crate::oracles::error_propagation::{last_is_right, left_by_verification, share_right};
use crate::support::invariants::check;
use crate::support::worlds::{ASYNC, PACINGS, Variant, free_tasks as free, is_slow, replicate, scenario};

const CHECKED: Verification = Verification {
    by: Verifier::Peer,
    at: VerifiedAt::Each,
    recall: 0.8,
    false_positives: 0.0,
    recall_decay: 0.0,
    cost: 0.5,
};

/// Agents that take 10 s for a task, and notice none of their errors.
fn careless(error_rate: f64) -> Profile {
    let mut profile = Profile::with_latency("careless", Dist::Constant(10.0));
    profile.fallibility.error_rate = error_rate;
    profile.fallibility.detection = 0.0;
    profile
}

fn chain(tasks: u64) -> Vec<TaskSpec> {
    Generator::Chain { tasks, size: Dist::Constant(100.0) }.generate(1)
}

fn world(specs: &[TaskSpec], agents: usize, error_rate: f64, quality: QualityControl) -> Scenario {
    let mut world = scenario(specs, agents, &careless(error_rate), &Variant::called("self_claim"), ASYNC);
    world.mechanisms.quality = quality;
    world
}

fn spreading(propagation: f64) -> QualityControl {
    QualityControl { propagation, verification: None }
}

fn verified(verification: Verification) -> QualityControl {
    QualityControl { propagation: 1.0, verification: Some(verification) }
}

/// Mean and standard error of a figure.
pub(crate) fn mean(scenario: &Scenario, replications: u64, of: impl Fn(&Metrics) -> f64) -> (f64, f64) {
    let mut sums = Welford::default();
    replicate(scenario, replications).for_each(|metrics| sums.push(of(&metrics)));
    (sums.mean(), sums.sd() / (sums.n() as f64).sqrt())
}

/// Asserts that a mean is the expected one, and that one that is off by 5 % would be noticed.
#[track_caller]
pub(crate) fn assert_is(what: &str, (mean, error): (f64, f64), expected: f64) {
    assert!((mean - expected).abs() <= 3.0 * error + 1e-9, "{what}: {mean} +- {error} is not {expected}");
    assert!(0.05 * expected > 3.0 * error, "{what}: too few runs to notice an error of 5 %: {mean} +- {error}");
}

#[test]
fn error_propagation_along_chain_matches_closed_form() {
    let runs = if is_slow() { 100_000 } else { 6_000 };
    for propagation in [0.0, 0.5, 1.0] {
        let world = world(&chain(20), 1, 0.3, spreading(propagation));
        let quality = mean(&world, runs, |metrics| metrics.quality);
        assert_is(&format!("propagation {propagation}"), quality, share_right(0.3, propagation, 20));
    }
    // .70 without and .12 with propagation: the mechanism makes the difference.
    assert!((share_right(0.3, 0.0, 20) - 0.70).abs() < 0.005 && (share_right(0.3, 1.0, 20) - 0.12).abs() < 0.005);
}

#[test]
fn pipeline_success_is_product_of_step_success_rates() {
    let world = world(&chain(10), 1, 0.05, spreading(1.0));
    let runs = if is_slow() { 100_000 } else { 6_000 };
    let all_right = mean(&world, runs, |metrics| f64::from(u8::from(metrics.quality >= 1.0)));
    assert_is(".95^10", all_right, 0.95_f64.powi(10));
    assert!((last_is_right(0.05, 1.0, 10) - 0.95_f64.powi(10)).abs() < 1e-12);
}

#[test]
fn amplification_metric_equals_wrong_outputs_per_original_error() {
    for propagation in [0.5, 1.0] {
        let world = world(&chain(20), 1, 0.3, spreading(propagation));
        let mut simulator = Simulator::new(&world);
        for replication in 0..20 {
            let (_, metrics) = check(&world, &mut simulator, replication);
            let count = |kind| metrics.incidents.of(kind);
            let wrong = count(IncidentKind::ErrorMade) + count(IncidentKind::ErrorInherited);
            let right = (metrics.quality * 20.0).round() as u32;
            assert_eq!(20 - wrong, right, "all wrong outputs have one origin");
            let row =
                brooks::internal::record::METRICS.iter().find(|metric| metric.name == "amplification").expect("a row");
            let amplification = (row.of)(&metrics);
            let expected = if wrong == 0 { 1.0 } else { f64::from(wrong) / f64::from(count(IncidentKind::ErrorMade)) };
            assert!((amplification - expected).abs() < 1e-12, "{amplification} {expected}");
        }
    }
}

/// Two tasks in a chain of 10 s each; a verification takes half of that.
#[test]
fn verifiers_take_time_and_calls() {
    for (by, agents, calls, seconds) in [
        (Verifier::Author, 2, 2, 30.0),
        (Verifier::Peer, 2, 4, 30.0),
        (Verifier::Peer, 1, 4, 30.0),
        (Verifier::Panel(3), 4, 8, 30.0),
        // Two others: one of them verifies twice.
        (Verifier::Panel(3), 3, 8, 40.0),
        (Verifier::Panel(3), 1, 8, 50.0),
    ] {
        for at in [VerifiedAt::Each, VerifiedAt::End] {
            for (pace, pacing) in PACINGS {
                let rules = Verification { by, at, ..CHECKED };
                let mut world = world(&chain(2), agents, 0.0, verified(rules));
                world.pacing = if pace == "rounds" {
                    brooks::internal::simulation::Pacing::Rounds { idle_calls: false }
                } else {
                    pacing
                };
                world.name = format!("{by:?} {at:?}, {agents} agents, {pace}");
                let (log, metrics) = check(&world, &mut Simulator::new(&world), 0);
                assert_eq!(metrics.ending, Ending::Completed, "{}", world.name);
                let reviews = log.steps().filter(|step| step.kind == StepKind::Review).count();
                let is_within = by == Verifier::Author && at == VerifiedAt::Each;
                assert_eq!(reviews, if is_within { 0 } else { 2 * rules.calls() as usize }, "{}", world.name);
                if at == VerifiedAt::Each {
                    assert_eq!((metrics.llm_calls, metrics.makespan.as_secs()), (calls, seconds), "{}", world.name);
                }
            }
        }
    }
}

#[test]
fn lead_verifier_performs_every_review() {
    for name in ["lead_dynamic", "lead_assigned", "preassigned_lead"] {
        for (pace, pacing) in PACINGS {
            for at in [VerifiedAt::Each, VerifiedAt::End] {
                let mut world = scenario(&free(6), 3, &careless(0.3), &Variant::called(name), pacing);
                world.name = format!("{name}, {pace}, {at:?}");
                world.mechanisms.quality = verified(Verification { by: Verifier::Lead, at, recall: 1.0, ..CHECKED });
                let (log, metrics) = check(&world, &mut Simulator::new(&world), 0);
                assert!(metrics.ending == Ending::Completed && metrics.quality >= 1.0, "{}: {metrics:?}", world.name);
                let mut reviews = log.steps().filter(|step| step.kind == StepKind::Review);
                assert!(reviews.all(|step| step.agent.index() == 0), "{}", world.name);
            }
        }
    }
}

/// Wrong outputs are found with the recall, and right ones are sent back with the rate of false positives.
#[test]
fn quality_after_verification_matches_closed_form() {
    for (recall, false_positives) in [(0.0, 0.0), (0.8, 0.0), (0.8, 0.2)] {
        for by in [Verifier::Author, Verifier::Peer] {
            let rules = Verification { by, recall, false_positives, ..CHECKED };
            let world = world(&free(50), 2, 0.3, verified(rules));
            let quality = mean(&world, if is_slow() { 20_000 } else { 200 }, |metrics| metrics.quality);
            let left = left_by_verification(0.3, recall, false_positives);
            assert_is(&format!("{by:?} {recall} {false_positives}"), quality, 1.0 - left);
        }
    }
    // A panel of three with two thirds of recall each finds 2 (2/3)^3 ... = 20/27 of the errors.
    let recall = 2.0 / 3.0;
    let world = world(&free(50), 5, 0.3, verified(Verification { by: Verifier::Panel(3), recall, ..CHECKED }));
    let quality = mean(&world, if is_slow() { 20_000 } else { 200 }, |metrics| metrics.quality);
    assert_is("a panel of three", quality, 1.0 - left_by_verification(0.3, 20.0 / 27.0, 0.0));
}

/// Checks at every hop beat one at the end when recall falls with the age of the error: from .72 to .51 over four stages.
/// With constant recall, and repair of all that was built on the error, they do not.
#[test]
fn verifying_each_task_beats_final_verification_only_if_recall_decays() {
    let runs = if is_slow() { 100_000 } else { 4_000 };
    let all_right = |at, recall_decay| {
        let rules = Verification { by: Verifier::Author, at, recall: 0.72, recall_decay, ..CHECKED };
        mean(&world(&chain(4), 1, 0.3, verified(rules)), runs, |metrics| f64::from(u8::from(metrics.quality >= 1.0)))
    };
    let expected = (1.0 - left_by_verification(0.3, 0.72, 0.0)).powi(4);
    assert_is("at every hop", all_right(VerifiedAt::Each, 0.0), expected);
    assert_is("at every hop, recall falls", all_right(VerifiedAt::Each, 0.07), expected);
    assert_is("at the end", all_right(VerifiedAt::End, 0.0), expected);
    let (late, error) = all_right(VerifiedAt::End, 0.07);
    assert!(late < expected - 3.0 * error, "at the end, recall falls: {late} +- {error}, {expected} at every hop");
}

/// A new error in a repaired output does not reach the tasks that the old one had not reached.
#[test]
fn final_verification_leaves_fewer_inherited_errors() {
    let share = |at| {
        let rules = Verification { by: Verifier::Author, at, ..CHECKED };
        let quality = QualityControl { propagation: 0.8, verification: Some(rules) };
        mean(&world(&chain(10), 1, 0.3, quality), 2_000, |metrics| metrics.quality)
    };
    let expected = share_right(left_by_verification(0.3, 0.8, 0.0), 0.8, 10);
    assert_is("at every hop", share(VerifiedAt::Each), expected);
    let (late, error) = share(VerifiedAt::End);
    assert!(late > expected + 3.0 * error, "at the end: {late} +- {error}, {expected} at every hop");
}

#[test]
fn rejected_outputs_count_as_failed_tests() {
    for at in [VerifiedAt::Each, VerifiedAt::End] {
        let world = world(&free(50), 2, 0.3, verified(Verification { at, ..CHECKED }));
        // Each attempt is sent back with probability .3 x .8.
        assert_is(&format!("{at:?}"), mean(&world, 400, |metrics| f64::from(metrics.failed_tests)), 50.0 * 0.24 / 0.76);
    }
}

/// Returns the errors of a scenario.
pub(crate) fn refused(text: &str) -> String {
    let text = format!("workload: {{ chain: {{ tasks: 3 }} }}\n{text}");
    match ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files()) {
        Ok(_) => panic!("{text} is valid"),
        Err(problems) => problems.to_string(),
    }
}

#[test]
fn rejects_invalid_verification_settings() {
    for (text, expected) in [
        ("verification: { recall: 0.5 }", "verification.by"),
        ("verification: { by: peer, recall: 1.5 }", "verification.recall"),
        ("verification: { by: peer, members: 3 }", "\"members\" is that of a panel, but \"by\" is peer"),
        ("verification: { by: lead }", "\"by\" is lead, but \"architecture\" is self_claim, which has no lead"),
        ("propagation: 2", "propagation"),
    ] {
        let found = refused(text);
        assert!(found.contains(expected), "{text}: {found}");
    }
    let learned = refused("team: { profile: gpt-5.2 }\npacing: rounds\nverification: { by: peer }");
    assert!(learned.contains("has a \"behaviour\""), "{learned}");
}

#[test]
fn verification_and_propagation_can_be_swept() {
    let text = "workload: { chain: { tasks: 3 } }\nteam: { agents: 2 }\nverification: { by: none }\n\
                sweep: { verification.by: [none, self, peer, panel], propagation: [0, 1] }";
    let file = ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files()).unwrap_or_else(|error| panic!("{error}"));
    assert_eq!(file.scenario().expect("valid").mechanisms.quality.verification, None);
    assert_eq!(brooks::internal::experiment::Sweep::new(&file, 1).points(), 8);
}

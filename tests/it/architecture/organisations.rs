//! Organisations: a name for an architecture together with settings.

use brooks::internal::architecture::ORGANISATIONS;
use brooks::internal::engine::Time;
use brooks::internal::record::{Ending, Metrics};
use brooks::internal::scenario::library::no_files;
use brooks::internal::scenario::{Node, ScenarioFile};
use brooks::internal::simulation::explorer::{ExplorationBounds, FaultBudget, Situation, explore};
use brooks::internal::simulation::{Scenario, simulate};

use crate::support::scenarios;

const WORK: &str = "\
workload: { tasks: [{ id: a, writes: [x] }, { id: b, writes: [x] }, { id: c, depends_on: [a] }, { id: d }] }
team: { agents: 4, profile: { latency: \"uniform(low=10s, high=30s)\", error_rate: 0.3, detection: 1 } }
";

fn parse(text: &str) -> ScenarioFile {
    scenarios::parse(&format!("{WORK}{text}"))
}

fn run(scenario: &Scenario) -> Vec<Metrics> {
    (0..20).map(|number| simulate(scenario, number)).collect()
}

#[test]
fn organisation_equals_architecture_plus_preset_settings() {
    for organisation in ORGANISATIONS {
        let settings = organisation.settings.iter().map(|(path, value)| ((*path).to_owned(), (*value).to_owned()));
        let protocol = ("architecture".to_owned(), organisation.protocol.to_owned());
        let by_hand = parse("").with(&settings.chain([protocol]).collect::<Vec<_>>());
        let by_hand = by_hand.unwrap_or_else(|problems| panic!("{problems}")).scenario().expect("valid");
        let named = parse(&format!("architecture: {}", organisation.name)).scenario().expect("valid");
        assert_eq!(run(&named), run(&by_hand), "{}", organisation.name);
        assert_eq!(named.architecture_name, organisation.name);
        // A point of a sweep is the same, and leaves nothing behind.
        let plain = parse("architecture: self_claim");
        let point = plain.at(&[("architecture", &Node::from(organisation.name))]).expect("valid");
        assert_eq!(run(&point), run(&named), "{}", organisation.name);
        let back = parse(&format!("architecture: {}", organisation.name));
        let back = back.at(&[("architecture", &Node::from("self_claim"))]).expect("valid");
        assert_eq!(run(&back), run(&plain.scenario().expect("valid")), "{}", organisation.name);
    }
}

#[test]
fn organisation_accepts_only_settings_that_do_not_contradict_it() {
    let own = parse("architecture: independent\nagreement: { of: 2, vote: judge }").scenario().expect("valid");
    assert_eq!(own.mechanisms.agreement.of, 2);
    // One key changes, and the others stay those of the organisation.
    let queue = |text: &str| parse(&format!("architecture: merge_queue\n{text}")).scenario().expect("valid").resources;
    assert_eq!(queue("consistency: { worktree: { conflict: 0.5 } }"), queue(""));
    assert_ne!(queue("consistency: { worktree: { merge: 1m } }"), queue(""));
    let problems = |text: &str| {
        let text = format!("{WORK}{text}");
        ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files()).err().map(|problems| problems.to_string())
    };
    assert_eq!(
        problems("architecture: merge_queue\nconsistency: lock").as_deref(),
        Some(
            "f.yaml:4: consistency: lock contradicts \"architecture\": merge_queue has { worktree: { merge: 10s } }; \
             expected architecture: self_claim, or no consistency"
        )
    );
    let text = problems("verification: { by: panel }\narchitecture: peer_review").expect("a contradiction");
    assert!(text.starts_with("f.yaml:3: verification.by: panel contradicts"), "{text}");
}

/// With one branch a minute to merge and a queue that takes longer, the agents wait for the queue and not for each other.
#[test]
fn waiting_for_a_review_is_counted_as_time_in_a_queue() {
    let chain = "\
workload: { tasks: [{ id: a }, { id: b, depends_on: [a] }] }
team: { agents: 2, profile: { latency: 10s } }
resources: { review: { service: 50s, blocks: nobody } }
";
    let scenario = ScenarioFile::parse("f.yaml", chain.as_bytes(), &no_files()).and_then(|file| file.scenario());
    let scenario = scenario.unwrap_or_else(|problems| panic!("{problems}"));
    let metrics = simulate(&scenario, 0);
    assert_eq!((metrics.ending, metrics.makespan), (Ending::Completed, Time::from_secs(120.0)));
    let waiting = metrics.budget.waiting_by_cause;
    // Both wait 50 s for each review; the idle one waits 10 s for the first task, and has nothing to do during the second.
    assert_eq!(waiting.queue, Time::from_secs(200.0));
    assert_eq!((waiting.dependencies, waiting.none), (Time::from_secs(10.0), Time::from_secs(10.0)));
}

/// Every order of replies and reviews, with a wrong reply, an error that a review finds, and a crash.
#[test]
fn review_organisations_violate_no_property_in_any_order_of_events() {
    for (name, agents, least) in [("peer_review", 2, 300), ("peer_review", 3, 1_000), ("planner_worker_judge", 3, 500)]
    {
        let text = format!("architecture: {name}\nverification: {{ false_positives: 0 }}");
        let scenario = parse(&text).at(&[("agents", &Node::from(agents))]).expect("valid");
        let faults = FaultBudget { wrong_replies: 1, crashes: 1, ..FaultBudget::default() };
        let bounds = ExplorationBounds { faults, ..ExplorationBounds::of(&scenario) };
        let exploration =
            explore(&scenario, &bounds, &mut |_| {}).unwrap_or_else(|problem| panic!("{name}: {problem}"));
        assert_eq!(exploration.violation, None, "{name}");
        assert!(exploration.states >= least, "{name}: {} states", exploration.states);
        assert!(exploration.reached.contains(&Situation::Rejection), "{name}");
    }
}

/// A lead that crashes or is suspected wrongly is replaced, and the work goes on in every order.
#[test]
#[ignore = "left to CI: an exhaustive search"]
fn lead_failover_violates_no_property_in_any_order_of_events() {
    for name in ["lead_dynamic", "lead_assigned", "preassigned_lead"] {
        let failure = "failure: { detector: { heartbeat: 10s, timeout: 30s }, reassign: true, failover: true }";
        let scenario = parse(&format!("architecture: {name}\n{failure}")).at(&[("agents", &Node::from(3))]);
        let scenario = scenario.expect("valid");
        let faults = FaultBudget { crashes: 1, early_time_outs: 1, ..FaultBudget::default() };
        let bounds = ExplorationBounds { faults, ..ExplorationBounds::of(&scenario) };
        let exploration = explore(&scenario, &bounds, &mut |_| {}).expect("a small world");
        assert_eq!(exploration.violation, None, "{name}");
        assert!(exploration.reached.contains(&Situation::Failover), "{name}");
    }
}

/// The same for votes, merges of branches, and a detector of failures.
#[test]
fn organisations_with_faults_violate_no_property_in_any_order_of_events() {
    let crash = FaultBudget { crashes: 1, ..FaultBudget::default() };
    let wrong = FaultBudget { wrong_replies: 1, ..FaultBudget::default() };
    for (name, settings, agents, faults, reached) in [
        ("independent", "", 3, FaultBudget { crashes: 1, ..wrong }, Situation::StoppedAnswer),
        (
            "merge_queue",
            "consistency: { worktree: { conflict: 1 } }",
            2,
            FaultBudget { crashes: 1, ..wrong },
            Situation::Repair,
        ),
        ("adaptive_graph", "verification: { false_positives: 0 }", 2, crash, Situation::Reassignment),
        ("adaptive_graph", "verification: { false_positives: 0 }", 3, wrong, Situation::Rejection),
    ] {
        let scenario = parse(&format!("architecture: {name}\n{settings}"));
        let scenario = scenario.at(&[("agents", &Node::from(agents))]).expect("valid");
        let bounds = ExplorationBounds { faults, ..ExplorationBounds::of(&scenario) };
        let exploration =
            explore(&scenario, &bounds, &mut |_| {}).unwrap_or_else(|problem| panic!("{name}: {problem}"));
        println!("{name}, {agents} agents: {} states, depth {}", exploration.states, exploration.depth);
        assert_eq!(exploration.violation, None, "{name}");
        assert!(exploration.reached.contains(&reached), "{name}: {:?}", exploration.reached);
    }
}

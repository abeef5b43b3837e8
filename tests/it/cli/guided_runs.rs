//! `explore --events`, each agent's own state in `--step`, and faults in narratives and pictures.

use brooks::internal::experiment::LoggedRun;
use brooks::internal::report::Lesson;
use brooks::internal::scenario::{ScenarioFile, library::no_files};
use brooks::internal::simulation::Scenario;
use brooks::internal::simulation::explorer::{ExplorationBounds, GuidedRun, explore};

use crate::support::binary::brooks;

const NO_VOTES: &str = "explore lessons/election --set architecture.consensus.algorithm=self_appointed";

fn scenario(name: &str, settings: &[(String, String)]) -> Scenario {
    let file = ScenarioFile::open(name, &no_files()).expect("a built-in scenario");
    file.with(settings).expect("valid settings").scenario().expect("a scenario")
}

fn picture(command: &str) -> String {
    let folder = tempfile::tempdir().expect("a folder");
    let ran = brooks(&format!("{command} picture.svg")).within(&folder).run();
    std::fs::read_to_string(folder.path().join("picture.svg")).unwrap_or_else(|_| panic!("{ran:?}"))
}

#[test]
fn explore_events_flag_finds_violation_only_in_broken_protocol() {
    brooks(&format!("{NO_VOTES} --events fire-2")).run().fails(1, "two leaders in term 1: agent 1 and agent 2");
    let text = brooks("explore lessons/election --events fire-2").run().done();
    assert!(text.starts_with("no violation so far (after 1 event)\n"), "{text}");
    assert!(text.contains("agent 2  role: candidate with 1 vote; term: 1; voted for: agent 2"), "{text}");
    assert!(text.contains("deliver-3.2") && text.contains("drop-1"), "{text}");
}

#[test]
fn explore_events_flag_rejects_impossible_events_and_search_options() {
    brooks(&format!("{NO_VOTES} --events fire-9"))
        .run()
        .fails(2, "event 1, \"fire-9\", is not possible: expected one of");
    brooks(&format!("{NO_VOTES} --events fire-2,fire-3")).run().fails(2, "the run has ended");
    brooks(&format!("{NO_VOTES} --events fire-2 --lost 1")).run().fails(2, "--lost");
}

#[test]
fn guided_run_reproduces_counterexample_of_every_lesson() {
    let versions = Lesson::all().iter().flat_map(|lesson| lesson.versions());
    let broken: Vec<_> = versions
        .filter(|it| matches!(it.kind, "broken" | "blocked") && it.command.starts_with("brooks explore"))
        .collect();
    assert!(broken.len() >= 10);
    for version in broken {
        let scenario = scenario(version.scenario(), &version.settings());
        let mut bounds = ExplorationBounds::of(&scenario);
        bounds.faults.early_time_outs = version.command.contains("--time-outs 1").into();
        let violation = explore(&scenario, &bounds, &mut |_| {}).expect("a search").violation.expect(version.command);
        let guided = GuidedRun::new(&scenario, &GuidedRun::names(&scenario, &violation), &bounds.excluded);
        assert_eq!(guided.expect("possible events").violation, Some(violation), "{}", version.command);
    }
}

#[test]
fn inspection_does_not_change_a_run() {
    for name in ["lessons/paxos", "lessons/store", "lessons/locks", "lessons/crash", "conflicts"] {
        let scenario = scenario(name, &[]);
        let plain = LoggedRun::simulate(&scenario, 3).log;
        let inspected = LoggedRun::inspect(&scenario, 3).log;
        assert_eq!(plain.entries, inspected.entries, "{name}");
        assert_eq!(plain.transmissions(), inspected.transmissions(), "{name}");
    }
}

#[test]
fn step_mode_shows_protocol_state_timers_and_locks() {
    let paxos = brooks("run lessons/paxos --set network.delay=100ms --step").stdin(b"g 300ms").run().done();
    assert!(paxos.contains("agent 2  promised: ballot 3; accepted: value 1, ballot 3; timer: propose"), "{paxos}");
    let store = brooks("run lessons/store --step").stdin(b"n").run().done();
    assert!(store.contains("latest lease: token 1; applied: nothing; timer: expiry, token 1 in 30.0 s"), "{store}");
    let locks = brooks("run lessons/locks --step").stdin(b"g 15s").run().done();
    assert!(locks.contains("agent 1  holds a.rs; waits for b.rs, held by agent 2"), "{locks}");
}

#[test]
fn crashed_agents_get_no_messages_and_no_timers() {
    for (recovery, is_back) in [("5s", true), ("never", false)] {
        let crash = format!("failure.crashes=[{{agent: 1, at: 0.1s, recovery: {recovery}}}]");
        let story = brooks(&["run", "lessons/election", "--set", &crash, "--narrate"]).run().done();
        let later = story.lines().skip_while(|line| !line.ends_with("agent 2  crashes"));
        let mut handled = later.filter(|line| line.contains("agent 2  gets") || line.contains("agent 2  timer"));
        assert_eq!(
            handled.next().map(|line| line.trim_start().starts_with("5.1 s")),
            is_back.then_some(true),
            "{story}"
        );
    }
}

#[test]
fn timeline_and_diagram_show_partitions_and_deadlock_cycles() {
    assert!(picture("run lessons/cap --timeline").contains("<title>partition (agent 1, agent 2 | agent 3)</title>"));
    assert_eq!(picture("run lessons/locks --timeline").matches("class=\"waits\"").count(), 1 + 3, "legend and cycle");
    assert_eq!(picture("run lessons/locks --diagram").matches("class=\"lost\"").count(), 3);
    let cut = "network.cuts=[{between: [0, 1], from: 5s, to: 9s}]";
    let folder = tempfile::tempdir().expect("a folder");
    let arguments = ["explore", "lessons/election", "--set", cut, "--events", "fire-2,switch,fire-3,switch"];
    brooks(&[&arguments[..], &["--diagram", "cut.svg"]].concat()[..]).within(&folder).run().done();
    let diagram = std::fs::read_to_string(folder.path().join("cut.svg")).expect("the diagram");
    assert!(diagram.contains("Shaded: cut link (agent 1, agent 2) from event 2 to event 4"), "{diagram}");
}

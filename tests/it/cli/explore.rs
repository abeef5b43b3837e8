//! `brooks explore` as somebody meets it: the answer first, a story for a fault, advice for a scenario that is too large.

use brooks::internal::simulation::explorer::Property;
use serde_json::Value;

use crate::support::binary::brooks;

/// Runs a command; returns its exit code, stdout and stderr.
fn ends(line: &str) -> (i32, String, String) {
    let output = brooks(line).run();
    (output.code, output.stdout, output.stderr)
}

/// Settings of an organisation need not fit the other points of the scenario's own sweep.
#[test]
fn explore_suggests_a_smaller_search_that_works_for_each_organisation() {
    for organisation in ["independent", "peer_review", "planner_worker_judge", "merge_queue", "adaptive_graph"] {
        let (_, _, text) = ends(&format!("explore hello -a {organisation}"));
        let command = text.lines().find_map(|line| line.strip_prefix("note: to explore a reduced version: brooks "));
        let command = command.unwrap_or_else(|| panic!("{organisation}: {text}"));
        let (code, _, text) = ends(command);
        assert_eq!(code, 0, "{command}: {text}");
    }
    // A mistake in a setting of the sweep is one, also for a single team.
    for mistake in ["sweep.agnets=1..4", "sweep.team.profile.error_rate=5"] {
        let (code, _, text) = ends(&format!("run hello --set {mistake}"));
        assert!(code == 2 && text.contains("--set: "), "{mistake}: {code} {text}");
    }
}

#[test]
fn explore_command_narrates_how_an_update_is_lost() {
    let (code, text, err) = ends("explore lost-update");
    assert_eq!(code, 1, "{err}");
    let expected =
        "lost update of \"login\" after 3 events: all tasks are done, but one task's update is missing from a file

  event 0  agent 1  starts \"login\" and reads api.rs
  event 0  agent 2  starts \"search\" and reads api.rs
  event 1  agent 1  commits \"login\": done
  event 1  agent 1  starts \"logout\" and reads api.rs
  event 2  agent 1  commits \"logout\": done
  event 3  agent 2  also writes api.rs, which agent 1 wrote at event 2
  event 3  agent 2  commits \"search\": done
";
    assert!(text.starts_with(expected), "{text}");
    assert!(text.contains("repeat: brooks explore lost-update"), "{text}");
    assert!(err.contains("found: lost update"), "{err}");
    for policy in ["lock", "optimistic"] {
        let (code, text, _) = ends(&format!("explore lost-update --set consistency={policy}"));
        assert!(code == 0 && text.starts_with("no violation in all "), "{policy}\n{text}");
    }
    // Overwritten work is no fault under this policy, unless somebody asks for it.
    let (code, text, _) = ends("explore lost-update --property overwrite --format markdown");
    assert!(code == 1 && text.starts_with("**overwrite of "), "{text}");
    let (code, text, _) = ends("explore lost-update --set team.profile.detection=1");
    assert!(code == 0 && text.contains("every order of replies ends with all tasks done"), "{text}");
}

#[test]
fn explore_shows_what_it_left_out_and_keeps_its_coverage_for_verbose() {
    let (_, screen, _) = ends("explore lost-update --set consistency=lock");
    let (_, verbose, _) = ends("explore lost-update --set consistency=lock -v");

    assert!(screen.contains("\nAssumed: ") && screen.contains(" not looked for: stale acceptance"), "{screen}");
    for coverage in ["\n  looked for ", "\n  reached ", "\nsearched "] {
        assert!(verbose.contains(coverage) && !screen.contains(coverage), "{coverage}\n{screen}\n{verbose}");
    }
}

#[test]
fn explore_json_lists_events_and_fault_budget() {
    let document = |line: &str, code: i32| -> Value {
        let output = brooks(line).run();
        assert_eq!(output.code, code, "{}", output.stderr);
        serde_json::from_str(&output.stdout).unwrap_or_else(|error| panic!("{line}: {error}"))
    };
    let found = document("explore lost-update --format json", 1);
    let event = |agent: &str| serde_json::json!({ "event": "commit", "agent": agent, "reply": "right" });
    assert_eq!(found["violation"]["events"], Value::from(["agent 1", "agent 1", "agent 2"].map(event).to_vec()));
    assert_eq!(found["violation"]["fault"], "lost update");
    let none = document("explore forgotten-claim --format json", 0);
    assert_eq!((&none["violation"], &none["bound"]), (&Value::Null, &Value::Null));
    assert_eq!(
        none["budget"],
        serde_json::json!({ "wrong_replies": 0, "crashes": 1, "forgotten_claims": 1, "lost_messages": 0, "early_time_outs": 0 })
    );
    assert!(none["states"].as_u64() > none["depth"].as_u64());
}

#[test]
fn explore_is_inconclusive_at_state_or_memory_limit() {
    let (code, text, err) = ends("explore forgotten-claim --states 50");
    assert_eq!(code, 4);
    assert!(text.starts_with("no violation in the first 50 states; the search is incomplete\n"), "{text}");
    assert!(err.contains("raise --states and --memory, or explore a smaller scenario"), "{err}");
    assert_eq!(ends("explore forgotten-claim --memory 1kB").0, 4);
}

/// All keys at once, and a command that works.
#[test]
fn unexplorable_scenario_error_lists_needed_changes() {
    let (code, out, err) = ends("explore hello --set network.order=total --set profile.no_progress=0.1");
    assert_eq!((code, &out[..]), (2, ""));
    for expected in [
        "hello:9: workload: 24 tasks can't be explored; expected at most 16 tasks",
        "network.order: total can't be explored; expected fifo or none",
        "team.profile.no_progress: 0.1 can't be explored; expected 0, because explore cannot enumerate its random outcomes",
        "brooks explore lost-update",
    ] {
        assert!(err.contains(expected), "{expected}\n{err}");
    }
    let advice = err.lines().find_map(|line| line.strip_prefix("note: to explore a reduced version: brooks "));
    let (code, text, err) = ends(advice.unwrap_or_else(|| panic!("{err}")));
    assert!(code == 0 && text.starts_with("no violation in all "), "{text}{err}");
    for (line, expected) in [
        ("explore hello --property nonsense", "expected one of deadlock, livelock, endless-order, done-twice"),
        ("explore hello --memory 5", "expected a size such as 500MB or 2GB"),
        ("explore hello --wrong 101", "101 is not in"),
        ("explore forgotten-claim --set architecture.self_claim.pick=random", "random decisions can't be explored"),
    ] {
        let (code, _, err) = ends(line);
        assert!(code == 2 && err.contains(expected), "{line}: {err}");
    }
}

/// Random decisions show only when a scenario is explored.
#[test]
fn explore_suggests_a_smaller_scenario_that_has_no_random_decisions() {
    let (code, _, err) = ends("explore bench");
    let advice = err.lines().find_map(|line| line.strip_prefix("note: to explore a reduced version: brooks "));
    let advice = advice.unwrap_or_else(|| panic!("{code}: {err}"));
    let (code, text, err) = ends(advice);
    assert!(code == 0 && text.starts_with("no violation in all "), "{advice}\n{text}{err}");
}

#[test]
fn explain_command_covers_every_property_that_the_explorer_checks() {
    for fault in Property::ALL {
        let (code, text, err) = ends(&format!("explain {}", fault.name().replace(' ', "-")));
        assert!(code == 0 && text.contains("(word)\n"), "{}: {text}{err}", fault.name());
    }
}

/// Answers to a task are no attempts on it: what their agents had read for other tasks plays no part.
#[test]
fn explorer_does_not_treat_independent_answers_as_stale_attempts() {
    let scenario = "workload: { tasks: [{ id: a, writes: [f] }, { id: b, writes: [f] }] }
team: { agents: 3, profile: { latency: 10s } }
architecture: independent
consistency: optimistic
";
    let ran = brooks("explore -").stdin(scenario.as_bytes()).run().exits(0);
    assert!(ran.stdout.starts_with("no violation in all "), "{}", ran.stdout);
}

/// A lost proposal stops a debate; a message that is sent again is only late.
#[test]
fn explore_treats_lost_messages_as_events() {
    let line = "explore lost-update --architecture debate --set consistency=lock --lost 1";
    let (code, text, _) = ends(&format!("{line} --set network.delivery=at_most_once"));
    assert!(code == 1 && text.starts_with("stall after 7 events"), "{text}");
    assert!(text.contains("it is lost\n") && text.contains("--time-outs N lets up to N fire early"), "{text}");
    let output = brooks(&format!("{line} --set network.delivery=at_most_once --format json")).run();
    let document: Value = serde_json::from_str(&output.stdout).expect("a document");
    let events = document["violation"]["events"].as_array().expect("events");
    assert!(events.iter().any(|event| event["event"] == "lose" && event["topic"] == "proposal"), "{events:?}");
    let (code, text, _) = ends(line);
    assert!(code == 0 && text.contains("every order of replies and messages"), "{text}");
    assert!(text.contains("lost messages are resent and only arrive late"), "{text}");
}

#[test]
fn explore_notes_that_the_flag_for_lost_messages_has_no_effect_without_a_network() {
    let says = |line: &str| brooks(line).run().stdout.contains("--lost has no effect");
    assert!(says("explore lost-update --lost 1") && !says("explore lost-update"));
}

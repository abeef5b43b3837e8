//! The protocols of the lessons on atomic commit, replicated logs and consistency, beyond what the lessons show.

use crate::lessons::command;

const PRIMARY_BACKUP: &str =
    "brooks explore lessons/log --time-outs 1 --set architecture.replicated_log.algorithm=primary_backup";

fn diagram(line: &str) -> String {
    let folder = tempfile::tempdir().expect("a folder");
    command(&format!("{line} --diagram picture.svg")).within(&folder).run().exits(1);
    std::fs::read_to_string(folder.path().join("picture.svg")).expect("the diagram")
}

#[test]
fn two_phase_commit_is_safe_with_a_vote_against() {
    command("brooks explore lessons/commit --time-outs 1 --set architecture.atomic_commit.failing=3").run().exits(0);
}

#[test]
fn two_phase_commit_without_its_coordinator_blocks_but_stays_safe() {
    let line = "brooks explore lessons/commit --time-outs 1 --set 'team.members[0].profile.recovery=never'";

    let blocked = command(line).run().exits(1).stdout;
    assert_eq!(blocked.matches("voted yes, in doubt").count(), 2, "{blocked}");

    command(&format!("{line} --property invalid-decision")).run().exits(0);
}

#[test]
fn counterexample_shows_every_log() {
    let text = command(PRIMARY_BACKUP).run().exits(1).stdout;

    for shown in [text, diagram(PRIMARY_BACKUP)] {
        assert_eq!(shown.matches("log: [1: claim of agent 3]").count(), 2, "{shown}");
        assert_eq!(shown.matches("log: [2: new lead]").count(), 1, "{shown}");
    }
}

#[test]
fn counterexample_without_a_partition_cuts_nobody_off() {
    let text = command(PRIMARY_BACKUP).run().exits(1).stdout;
    assert!(!text.contains("cut off"), "{text}");
}

#[test]
fn replicated_log_of_five_survives_a_bad_network() {
    let line = "brooks sweep lessons/log -n 5 -r 200 --format json \
        --set 'workload={amdahl: {tasks: 4, parallel_fraction: 1}}' \
        --set 'network={delay: \"exponential(mean=4s)\", order: none, delivery: at_most_once, loss: 0.1, duplicate: 0.1}'";

    assert_eq!(command(line).run().json()["rows"][0]["completed"], 200);
}

#[test]
fn diagram_marks_only_the_read_that_breaks_the_model() {
    let svg = diagram("brooks explore lessons/board --set architecture.cached_board.reads=copy");
    let reads: Vec<&str> = svg.split("<text ").filter(|text| text.contains(">read: open<")).collect();

    let is_marked: Vec<bool> = reads.iter().map(|text| text.starts_with("class=\"alert")).collect();
    assert_eq!(is_marked, [false, true], "{svg}");
}

#[test]
fn board_stays_linearizable_if_messages_are_duplicated() {
    let line = "brooks sweep lessons/board -n 3 -r 100 --format json --set network.duplicate=0.5";
    assert_eq!(command(line).run().json()["rows"][0]["completed"], 100);

    command("brooks explore lessons/board -n 2 --duplicates 2").run().exits(0);
}

#[test]
fn reading_a_copy_needs_the_agent_that_has_it() {
    let text =
        command("brooks explore lessons/board -n 2 --set architecture.cached_board.reads=copy").run().exits(1).stdout;
    assert!(text.contains("the team has only 2 agents"), "{text}");
}

#[test]
fn protocols_finish_with_any_team_size() {
    for architecture in ["atomic_commit", "replicated_log", "cached_board"] {
        let line = format!("brooks sweep lessons/network -a {architecture} -n 1,2,3,4,9 -r 5 --format json");
        let sweep = command(&line).run().json();

        let completed: Vec<_> = sweep["rows"].as_array().expect("rows").iter().map(|row| &row["completed"]).collect();
        assert_eq!(completed, [5; 5], "{architecture}");
    }
}

#[test]
fn unknown_values_of_parameters_are_errors() {
    for (setting, expected) in [
        ("{atomic_commit: {on_silence: guess}}", "expected one of `ask`, `merge`, `discard`"),
        ("{atomic_commit: {failing: 1}}", "2 or more"),
        ("{replicated_log: {algorithm: paxos}}", "primary_backup"),
        ("{cached_board: {check: causal}}", "own_writes"),
    ] {
        command(&format!("brooks explore lessons/network -a '{setting}'")).run().fails(2, expected);
    }
}

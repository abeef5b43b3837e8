//! The protocols of the lessons on atomic commit, replicated logs and consistency, beyond what the lessons show.

use brooks::internal::architecture::Registry;

use crate::docs::lessons::command;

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
fn two_phase_commit_with_a_live_coordinator_survives_lost_messages() {
    command("brooks explore lessons/commit --crashes 0 --lost 3").run().exits(0);

    let line = "brooks sweep lessons/commit -n 4 -r 50 --format json --set network.loss=0.5";
    assert_eq!(command(line).run().json()["rows"][0]["completed"], 50);
}

#[test]
fn worker_that_has_not_voted_aborts_without_a_coordinator() {
    let line = "brooks run lessons/commit --narrate --set network.loss=1";
    let text = command(line).run().exits(0).stdout;

    assert_eq!(text.matches("discards its change").count(), 2, "{text}");
    assert!(text.contains("all changes are rolled back"), "{text}");
}

#[test]
fn worker_in_doubt_asks_until_the_coordinator_is_back() {
    // The workers vote at 1 s and ask every 20 s. The coordinator returns at 71.5 s.
    let line = "brooks run lessons/commit --narrate --set network.delay=1s \
        --set 'failure.crashes=[{agent: 0, at: 1.5s, recovery: 70s}]'";
    let text = command(line).run().exits(0).stdout;

    assert_eq!(text.matches("agent 2  sends \"what was decided?\"").count(), 3, "{text}");
    assert!(text.contains("\nIn this run, "), "{text}");
}

#[test]
fn worker_in_doubt_stalls_if_it_is_cut_off_for_good() {
    let line = "brooks run lessons/commit --narrate --set network.delay=1s \
        --set 'network.partitions=[{from: 2.5s, groups: [[2]]}]' \
        --set 'failure.crashes=[{agent: 0, at: 1.5s, recovery: 5s}]'";
    let text = command(line).run().exits(0).stdout;

    assert_eq!(text.matches("agent 3  sends \"what was decided?\" to agent 1").count(), 1, "{text}");
    assert!(text.contains("agent 3 waits for the coordinator"), "{text}");
}

#[test]
fn aborted_changes_are_narrated_as_rollbacks() {
    let aborted = command("brooks run lessons/commit --narrate --set architecture.atomic_commit.failing=3").run();
    assert!(aborted.stdout.contains("rolls back \"server\"") && !aborted.stdout.contains("commits"), "{aborted:?}");
    assert!(aborted.stderr.contains("the commit was aborted"), "{aborted:?}");

    let merged = command("brooks run lessons/commit --narrate").run();
    assert!(merged.stdout.contains("commits \"server\"") && !merged.stdout.contains("roll"), "{merged:?}");
    assert!(!merged.stderr.contains("aborted"), "{merged:?}");
}

#[test]
fn sweep_says_that_an_aborted_commit_counts_as_finished() {
    let notes = |settings: &str| command(&format!("brooks sweep lessons/commit -n 3 -r 2 {settings}")).run().stderr;

    assert!(notes("--set architecture.atomic_commit.failing=3").contains("merges nothing"));
    assert!(!notes("").contains("merges nothing"));
}

#[test]
fn partition_of_a_protocol_is_named_and_not_blamed_on_its_messages() {
    let line = "brooks run lessons/log -n 5 --narrate --set 'failure={}' --set 'diagnosis={}' \
        --set 'network.partitions=[{from: 1.5s, to: 300s, groups: [[0, 1], [2, 3, 4]]}]'";
    let ran = command(line).run().exits(0);

    assert!(ran.stderr.contains("from 1.5 s to 5m 00s") && ran.stderr.contains("nothing to do"), "{ran:?}");
    assert!(
        ran.stdout.contains("less time without the network partition") && !ran.stdout.contains("if messages"),
        "{ran:?}"
    );
}

#[test]
fn log_grid_marks_an_entry_once_a_majority_has_stored_it() {
    let cells = |events: &str| {
        let folder = tempfile::tempdir().expect("a folder");
        let line = format!("brooks explore lessons/log --events {events} --diagram picture.svg");
        command(&line).within(&folder).run().exits(0);
        let svg = std::fs::read_to_string(folder.path().join("picture.svg")).expect("the diagram");
        [">term 1<", ">term 1 ✓<"].map(|label| svg.matches(label).count())
    };

    // The lead gets the claim, agent 2 stores it, and the lead gets the acknowledgement.
    assert_eq!(cells("deliver-1,deliver-2"), [2, 0]);
    assert_eq!(cells("deliver-1,deliver-2,deliver-1"), [0, 2]);
}

#[test]
fn counterexample_shows_the_log_of_every_replica() {
    let text = command(PRIMARY_BACKUP).run().exits(1).stdout;

    for shown in [text, diagram(PRIMARY_BACKUP)] {
        assert_eq!(shown.matches("log: [1: claim of agent 3]").count(), 2, "{shown}");
        assert_eq!(shown.matches("log: [2: new lead]").count(), 1, "{shown}");
    }
}

#[test]
fn a_counterexample_without_a_partition_calls_no_agent_cut_off() {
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
fn diagram_highlights_only_the_stale_read() {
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
fn parameter_for_a_missing_agent_is_an_input_error() {
    for verb in ["explore", "run"] {
        for (arguments, expected) in [
            ("lessons/board -n 2 --set architecture.cached_board.reads=copy", "the team has only 2 agents"),
            ("lessons/commit --set architecture.atomic_commit.failing=4", "the team has only 3 agents"),
        ] {
            command(&format!("brooks {verb} {arguments}")).run().fails(2, expected);
        }
    }
}

#[test]
fn a_vote_against_a_commit_is_narrated_as_sending_no() {
    let line = "brooks explore lessons/commit --set architecture.atomic_commit.failing=3 --events deliver-3,deliver-1";
    let text = command(line).run().exits(0).stdout;

    assert!(text.contains("sends \"no\" to agent 1"), "{text}");
    assert!(text.contains("decided to discard"), "{text}");
}

#[test]
fn explorer_tells_a_dead_worker_from_a_commit_that_waits_for_its_coordinator() {
    let line =
        "brooks explore lessons/commit --crashes 0 --set 'failure.crashes=[{agent: 2, at: 0s, recovery: never}]'";
    let aborted = command(line).run().exits(1).stdout;
    let expected = "Not done: \"client\". \"client\" can only be done by agent 3, which is gone.";
    assert_eq!(aborted.lines().nth(1), Some(expected), "{aborted}");

    let line = "brooks explore lessons/commit --set 'team.members[0].profile.recovery=never'";
    let blocked = command(line).run().exits(1).stdout;
    assert!(blocked.contains("Waiting for the coordinator: agent 2 and agent 3"), "{blocked}");
}

#[test]
fn backup_takes_over_whichever_messages_are_lost() {
    let line = "brooks explore lessons/log --time-outs 0 --set architecture.replicated_log.algorithm=primary_backup";

    for lost in 1..=2 {
        command(&format!("{line} --lost {lost} --property stall")).run().exits(0);
    }

    let clean = command(&format!("{line} --lost 1")).run().exits(0);
    assert!(clean.stderr.contains("--time-outs 1 finds a violation"), "{}", clean.stderr);
}

#[test]
fn raft_without_a_majority_stalls() {
    let text = command("brooks explore lessons/log -n 2 --states 1000").run().exits(1).stdout;
    assert!(text.starts_with("stall after") && text.contains("Waiting for a majority, 2 of 2"), "{text}");

    let crashes = [0, 1, 3].map(|agent| format!("{{agent: {agent}, at: 0.1s, recovery: never}}")).join(", ");
    let text =
        command(&format!("brooks run lessons/log -n 5 --set 'failure.crashes=[{crashes}]'")).run().exits(0).stdout;
    assert!(text.contains("agents stalled after"), "{text}");
}

/// Returns why a run of five replicas does not finish if the `dead` agents, counted from 0, crash at the start.
fn cause_with_dead_replicas(dead: &[u32]) -> Option<String> {
    let crashes: Vec<String> =
        dead.iter().map(|agent| format!("{{agent: {agent}, at: 0s, recovery: never}}")).collect();
    let line = format!("brooks run lessons/log -n 5 --format json --set 'failure.crashes=[{}]'", crashes.join(", "));

    command(&line).run().json()["witness"].as_str().map(str::to_owned)
}

#[test]
fn a_stalled_run_says_whether_a_worker_died_or_the_majority_was_lost() {
    assert_eq!(cause_with_dead_replicas(&[1, 2]), None);

    let dead_worker = cause_with_dead_replicas(&[3, 4]).expect("a stall");
    assert!(dead_worker.contains("can only be done by agent 5"), "{dead_worker}");
    assert!(!dead_worker.contains("majority") && !dead_worker.contains("nobody took"), "{dead_worker}");

    let minority = cause_with_dead_replicas(&[1, 2, 3]).expect("a stall");
    assert!(minority.contains("agent 5 waits for a majority, 3 of 5"), "{minority}");
    assert!(!minority.contains("can only be done"), "{minority}");
}

#[test]
fn run_names_the_coordinator_that_blocks_a_commit() {
    let line = "brooks run lessons/commit --format json --set network.delay=1s \
        --set 'failure.crashes=[{agent: 0, at: 1.5s, recovery: never}]'";
    let run = command(line).run().json();

    let cause = run["witness"].as_str().expect("a stall");
    assert!(cause.contains("agent 2 and agent 3 wait for the coordinator"), "{cause}");
}

#[test]
fn teaching_protocols_omit_notes_on_unused_mechanisms() {
    let line = "brooks run lessons/log --set 'network.partitions=[{from: 0s, groups: [[0]]}]'";
    let notes = command(line).run().exits(0).stderr;
    assert!(!notes.contains("reaches the task board"), "{notes}");

    let search = command("brooks explore lessons/commit").run().exits(0).stdout;
    assert!(!search.contains("last_writer_wins"), "{search}");
}

#[test]
fn raft_with_a_majority_survives_spurious_time_out() {
    command("brooks explore lessons/log -n 2 --time-outs 1 --set 'failure={}' --states 5000").run().exits(0);
}

#[test]
fn raft_with_a_majority_outlasts_heavy_loss() {
    let sweep = command("brooks sweep lessons/log -n 5 -r 200 --format json --set network.loss=0.3").run().json();
    let completed = sweep["rows"][0]["completed"].as_u64().expect("a count");

    assert!(completed >= 198, "{completed}");
}

#[test]
fn dead_worker_does_not_cause_elections_forever() {
    let line = "brooks explore lessons/log --lost 1 --states 5000 \
        --set 'failure.crashes=[{agent: 2, at: 0s, recovery: never}]' --set architecture.replicated_log.attempts=3";
    command(&format!("{line} --property invalid-decision")).run().exits(0);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn every_built_in_architecture_is_listed_and_explained() {
    let list = command("brooks list architectures --format json").run().json();
    let rows = list["architectures"].as_array().expect("rows");

    for name in Registry::default().names() {
        assert!(rows.iter().any(|row| row["name"] == name), "{name}");
        command(&format!("brooks explain architecture.{name}")).run().exits(0);
    }
}

#[test]
fn documented_parameters_match_accepted_parameters() {
    for protocol in brooks::internal::architecture::TEACHING_PROTOCOLS {
        let name = protocol.name;
        let keys: Vec<&str> = protocol.parameters.iter().map(|parameter| parameter.name).collect();
        let line = format!("brooks explore lessons/network -a '{{{name}: {{unknown: 1}}}}'");
        command(&line).run().fails(2, &format!("the protocol has {}", keys.join(", ")));

        for key in keys {
            command(&format!("brooks explain architecture.{name}.{key}")).run().exits(0);
        }
    }
}

#[test]
fn teaching_protocols_finish_with_any_team_size() {
    for architecture in ["atomic_commit", "replicated_log", "cached_board"] {
        let line = format!(
            "brooks sweep lessons/network -a {architecture} -n 1,2,3,4,9 -r 5 --set diagnosis.runs=0 --format json"
        );
        let sweep = command(&line).run().json();

        let completed: Vec<_> = sweep["rows"].as_array().expect("rows").iter().map(|row| &row["completed"]).collect();
        assert_eq!(completed, [5; 5], "{architecture}");
    }
}

#[test]
fn teaching_protocols_reject_invalid_parameter_values() {
    for (setting, expected) in [
        ("{atomic_commit: {on_silence: guess}}", "expected one of `ask`, `merge`, `discard`"),
        ("{atomic_commit: {failing: 1}}", "2 or more"),
        ("{replicated_log: {algorithm: paxos}}", "primary_backup"),
        ("{cached_board: {check: causal}}", "own_writes"),
    ] {
        command(&format!("brooks explore lessons/network -a '{setting}'")).run().fails(2, expected);
    }
}

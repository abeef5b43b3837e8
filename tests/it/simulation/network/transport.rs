//! All coordination crosses the network: assignments, reports, reviews, heartbeats, replicas and a placed board.

use brooks::internal::record::{Ending, Entry, IncidentKind, Log, Metrics};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::{Simulator, simulate};

use crate::support::binary::brooks;

/// Returns a scenario of independent tasks of 30 s. Any other call takes 5 s.
fn team(tasks: u32, agents: u32, rest: &str) -> String {
    format!(
        "workload: {{ amdahl: {{ tasks: {tasks}, parallel_fraction: 1, size: 100 }} }}
team: {{ agents: {agents}, profile: {{ latency: {{ task: 30s, idle: 5s }} }} }}
{rest}\n"
    )
}

fn run(text: &str) -> (Log, Metrics) {
    let file = ScenarioFile::parse("test.yaml", text.as_bytes(), &no_files()).unwrap_or_else(|error| panic!("{error}"));
    let scenario = file.scenario().unwrap_or_else(|error| panic!("{error}"));
    let mut log = Log::default();
    Simulator::new(&scenario).run(&*scenario.architecture, 0, &mut log);
    (log, simulate(&scenario, 0))
}

fn completed(text: &str) -> Metrics {
    let metrics = run(text).1;
    assert_eq!(metrics.ending, Ending::Completed, "{text}");
    metrics
}

fn seconds(text: &str) -> u64 {
    completed(text).makespan.as_us() / 1_000_000
}

/// Returns when each incident of a kind happened, in seconds, and the other agent that it names.
fn incidents(text: &str, kind: IncidentKind) -> Vec<(u64, u32)> {
    let of_kind = |entry: &Entry| match entry {
        Entry::Incident(it) if it.kind == kind => Some((it.at.as_us() / 1_000_000, it.other?.get())),
        _ => None,
    };
    run(text).0.entries.iter().filter_map(of_kind).collect()
}

const ATOMIC: &str = "architecture: { self_claim: { claims: at_decision } }";

#[test]
fn lead_assignments_and_worker_reports_each_take_one_network_delay() {
    let led = |network: &str| team(4, 2, &format!("architecture: lead_dynamic\nnetwork: {{ {network} }}"));
    assert_eq!(seconds(&led("delay: 0s")), 4 * 35);
    // Nobody waits for the last report.
    assert_eq!(seconds(&led("delay: 100s")), 4 * 35 + 7 * 100);
    for delivery in ["at_most_once", "at_least_once"] {
        let metrics = run(&led(&format!("loss: 1, delivery: {delivery}"))).1;
        assert_eq!((metrics.ending, metrics.attempts), (Ending::Stalled, 0));
    }
    assert!(brooks("run -").stdin(led("loss: 1").as_bytes()).run().stdout.contains("; 1 message never arrived"));
}

#[test]
fn cut_link_delays_only_messages_on_that_link() {
    let cut =
        |cut: &str| team(2, 3, &format!("architecture: lead_dynamic\nnetwork: {{ resend: 1s, cuts: [{{ {cut} }}] }}"));
    assert_eq!(seconds(&cut("between: [1, 2], from: 0s")), 35);
    assert_eq!(seconds(&cut("between: [2, 0], from: 6s")), 35);
    assert_eq!(seconds(&cut("between: [2, 0], from: 1s, to: 100s")), 130);
    assert_eq!(run(&cut("between: [0, 2], from: 1s")).1.ending, Ending::Stalled);
    for (wrong, expected) in [
        ("between: [0, 3], from: 0s", "there is no agent 3"),
        ("between: [1, 1], from: 0s", "is not a link"),
        ("between: [0, 1], from: 9s, to: 2s", "a later time"),
    ] {
        brooks("run -").stdin(cut(wrong).as_bytes()).run().fails(2, expected);
    }
}

#[test]
fn partition_after_the_run_changes_nothing() {
    for architecture in ["lead_dynamic", "contract_net", "hierarchical", "debate", "peer_review", "consensus"] {
        let perfect = team(9, 5, &format!("architecture: {architecture}"));
        let late = format!("{perfect}network: {{ partitions: [{{ from: 900h, groups: [[0]] }}] }}");
        assert_eq!(completed(&late), completed(&perfect), "{architecture}");
    }
}

#[test]
fn review_or_vote_adds_one_network_round_trip() {
    for panel in ["verification: { by: peer, false_positives: 0 }", "agreement: { of: 3 }"] {
        let time = |delay| seconds(&team(1, 3, &format!("{ATOMIC}\n{panel}\nnetwork: {{ delay: {delay}s }}")));
        assert_eq!(time(100), time(0) + 200, "{panel}");
    }
}

#[test]
fn replicas_converge_only_after_partition_heals() {
    let rest = format!("{ATOMIC}\nconsistency: {{ eventual: {{ every: 10s }} }}\n");
    assert_eq!(seconds(&team(2, 2, &rest)), 40);
    let split =
        |to: &str| team(2, 2, &format!("{rest}network: {{ partitions: [{{ from: 0s, {to} groups: [[0]] }}] }}"));
    assert_eq!(seconds(&split("to: 2h,")), 7_200);
    assert_eq!(run(&split("")).1.ending, Ending::Stalled);
}

#[test]
fn detector_suspects_unreachable_agents() {
    let watched = |network: &str| {
        team(
            30,
            3,
            &format!("{ATOMIC}\nfailure: {{ detector: {{ heartbeat: 10s, timeout: 30s }} }}\nnetwork: {{ {network} }}"),
        )
    };
    let partition = "partitions: [{ from: 25s, to: 100s, groups: [[0]] }]";
    // The last heartbeat that arrives is sent at 20 s.
    assert_eq!(incidents(&watched(partition), IncidentKind::FalseSuspicion), [(50, 0)]);
    assert_eq!(incidents(&watched(partition), IncidentKind::Rehabilitation), [(100, 0)]);
    let with_board = watched(&format!("{partition}, board: {{ with: 0 }}"));
    assert_eq!(incidents(&with_board, IncidentKind::FalseSuspicion), [(50, 1), (50, 2)]);
    assert_eq!(incidents(&watched("delay: 5s"), IncidentKind::FalseSuspicion), []);
    assert_eq!(incidents(&watched("delay: 50s"), IncidentKind::FalseSuspicion).len(), 3);
}

fn partitioned(architecture: &str, board: &str, partition: &str) -> String {
    team(30, 5, &format!("{architecture}\nnetwork: {{ board: {board}, partitions: [{{ {partition} }}] }}"))
}

#[test]
fn consistent_board_blocks_agents_that_cannot_reach_it() {
    for (board, workers) in [("everywhere", 5), ("quorum", 3), ("{ with: 0 }", 2)] {
        let metrics = completed(&partitioned(ATOMIC, board, "from: 0s, groups: [[0, 1]]"));
        assert_eq!((metrics.makespan.as_us(), metrics.llm_calls), (30 / workers * 30_000_000, 30), "{board}");
    }
    // Without any majority, the five replies under way wait for the end of the partition.
    assert_eq!(
        seconds(&partitioned(ATOMIC, "quorum", "from: 10s, to: 1000s, groups: [[0, 1], [2, 3]]")),
        1_000 + 5 * 30
    );
    assert_eq!(seconds(&team(10, 5, &format!("{ATOMIC}\nnetwork: {{ board: quorum, delay: 2s }}"))), 2 * 34);
    // After a long wait, a message in flight is no sign of a stall.
    let late = partitioned(ATOMIC, "quorum, delay: 1ms", "from: 10s, to: 1000s, groups: [[0, 1], [2, 3]]");
    assert_eq!(seconds(&late), 1_000 + 5 * 30);
}

#[test]
fn agents_duplicate_work_when_both_sides_of_a_partition_can_use_the_board() {
    let partition = "from: 0s, to: 115s, groups: [[0, 1]]";
    // The minority repeats tasks of the majority in each of the four calls that it starts during the partition.
    assert_eq!(completed(&partitioned(ATOMIC, "available", partition)).lost_claims, 2 * 4);
    let led = |board| completed(&partitioned("architecture: lead_dynamic", board, partition));
    let available = led("available");
    let quorum = led("quorum");
    assert_eq!((available.incidents.of(IncidentKind::Failover), available.lost_claims), (1, 4));
    assert_eq!((quorum.incidents.of(IncidentKind::Failover), quorum.lost_claims), (0, 0));
    assert!(available.makespan < quorum.makespan);
}

/// Returns what agents 1 and 2 do in the first `seconds`, while the others take `latency` for a task.
fn minority_story(architecture: &str, partitions: &str, latency: u32, seconds: u32) -> Vec<String> {
    let text = format!(
        "workload: {{ amdahl: {{ tasks: 60, parallel_fraction: 1, size: 100 }} }}\narchitecture: {architecture}
team: {{ members: [{{ count: 2, profile: {{ latency: 30s }} }}, {{ count: 3, profile: {{ latency: {latency}s }} }}] }}
network: {{ board: available, partitions: [{partitions}] }}\nlimits: {{ time: {seconds}s }}"
    );
    let story = brooks("run - --narrate").stdin(text.as_bytes()).run().stdout;
    let lines = story.lines().filter(|line| line.contains("  agent 1  ") || line.contains("  agent 2  "));
    // The narrator knows which side got to a task first, but the agents do not.
    let lines = lines.filter(|line| !line.contains("is given"));
    lines.map(|line| line.replace("claims and ", "").replace(" on its side of the partition", "")).collect()
}

#[test]
fn partitioned_minority_is_unaffected_by_the_majority() {
    let once = "{ from: 0s, groups: [[0, 1]] }";
    let twice = "{ from: 0s, groups: [[0, 1]] }, { from: 70s, groups: [[4]] }";
    for (architecture, partitions) in [("self_claim", once), ("self_claim", twice), ("lead_dynamic", once)] {
        let [fast, slow] = [19, 47].map(|latency| minority_story(architecture, partitions, latency, 200));
        assert!(fast.len() > 10, "{fast:?}");
        assert_eq!(fast, slow, "{architecture}, {partitions}");
    }
}

#[test]
fn narration_reports_duplicate_work_when_partition_heals() {
    let story = brooks("run lessons/cap --set network.board=available --narrate").run().done();
    let news: Vec<_> = story.lines().filter(|line| line.contains("agent 1") && line.contains("agent 3")).collect();
    assert_eq!(news, ["  1m 10s  agent 1  loses its work on \"setup\" when the boards merge: agent 3 did it too"]);
    assert!(!story.contains("give up"), "{story}");
}

#[test]
fn run_command_notes_board_that_stays_reachable_during_partition() {
    for (board, is_noted) in [("everywhere", true), ("quorum", false)] {
        let ran =
            brooks("run -").stdin(partitioned(ATOMIC, board, "from: 0s, groups: [[0]]").as_bytes()).run().exits(0);
        assert_eq!(ran.stderr.contains("every agent reaches the task board"), is_noted, "{}", ran.stderr);
    }
}

#[test]
fn each_token_limit_counts_the_configured_token_kind() {
    // A call has 9,000 cached and 1,000 other input tokens, and 500 output tokens. Each limit allows two per minute.
    for limit in [
        "tokens_per_minute: 3000",
        "tokens_per_minute: 21000, counts_cached: true",
        "input_tokens_per_minute: 2000",
        "requests_per_minute: 99, input_tokens_per_minute: 20k, counts_cached: true",
        "input_tokens_per_minute: 1M, output_tokens_per_minute: 1k, counts_cached: true",
        "tokens: 21000, every: 1m, counts_cached: true",
    ] {
        let text = format!(
            "workload: {{ amdahl: {{ tasks: 12, parallel_fraction: 1, size: 500 }} }}
team: {{ agents: 12, profile: {{ latency: 10s, tokens: {{ system: 10000, cached_share: 0.9 }} }} }}
architecture: preassigned
rate_limits: [{{ {limit}, when_limited: wait }}]"
        );
        assert_eq!(seconds(&text), 5 * 60 + 10, "{limit}");
    }
    let pointless = team(1, 1, "rate_limits: [{ output_tokens_per_minute: 1k, counts_cached: true }]");
    brooks("run -").stdin(pointless.as_bytes()).run().fails(2, "applies to input tokens");
}

/// Explores a scenario and returns its verdict.
fn explore(text: &str, options: &str, code: i32) -> String {
    let ran = brooks(&format!("explore - {options}")).stdin(text.as_bytes()).run().exits(code);
    ran.stdout.lines().next().unwrap_or_default().to_owned()
}

fn consensus(algorithm: &str, agents: u32) -> String {
    team(1, agents, &format!("architecture: {{ consensus: {{ algorithm: {algorithm}, run_by: harness }} }}"))
}

#[test]
fn explore_command_finds_two_leads_under_self_appointment_but_not_under_election() {
    assert!(explore(&consensus("self_appointed", 2), "", 1).starts_with("two leads"));
    assert!(explore(&consensus("election", 2), "", 0).ends_with("(at most 1 early time-out)"));
}

#[test]
fn explore_command_finds_that_two_phase_commit_can_block() {
    let text = consensus("two_phase_commit", 3) + "failure: { detector: { timeout: 30s }, reassign: true }";
    assert!(explore(&text, "", 0).ends_with("(no faults injected)"));
    let line = "explore - --set team.profile.crash_rate=0.1 --set team.profile.recovery=never --format json";
    let ran = brooks(line).stdin(text.as_bytes()).run().exits(1);
    let document: serde_json::Value = serde_json::from_str(&ran.stdout).expect("JSON");
    let fault = &document["violation"]["fault"];
    let first = &document["violation"]["events"][0];
    assert!(fault == "deadlock" && first["event"] == "crash" && first["agent"] == "agent 1", "{document}");
}

#[test]
fn explore_command_injects_lies_and_duplicate_messages() {
    let text = consensus("two_phase_commit", 2);
    assert!(explore(&text, "--set team.profile.equivocation=0.1", 1).starts_with("disagreement"));
    explore(&text, "--set team.profile.equivocation=0.1 --lies 0", 0);
    assert!(explore(&text, "--duplicates 2", 0).ends_with("(at most 2 duplicated messages)"));
}

#[test]
fn explore_command_notes_that_duplicate_messages_do_not_affect_a_debate() {
    let text = team(1, 2, "architecture: debate");
    let ran = brooks("explore - --duplicates 1").stdin(text.as_bytes()).run().exits(0);
    assert!(ran.stdout.contains("--duplicates has no effect"), "{}", ran.stdout);
}

#[test]
fn explore_command_supports_round_pacing_and_partitions() {
    assert!(brooks("explore lost-update --set pacing=rounds").run().exits(1).stdout.starts_with("lost update"));
    brooks("explore lost-update --set pacing=rounds --set consistency=lock").run().exits(0);
    let led = |to: &str| {
        team(
            2,
            3,
            &format!("architecture: lead_dynamic\nnetwork: {{ partitions: [{{ from: 1h, {to} groups: [[2]] }}] }}"),
        )
    };
    assert!(explore(&led("to: 2h,"), "", 0).ends_with("all tasks done (at most 1 partition; the network heals)"));
    explore(&led("to: 2h,"), "--set network.board=quorum", 0);
    assert!(explore(&led(""), "", 1).starts_with("stall"));
    assert!(explore(&led("to: 2h,"), "--set network.delivery=at_most_once", 1).starts_with("stall"));
}

#[test]
fn explore_command_finds_a_timeout_that_is_shorter_than_a_call() {
    let watched = |timeout| {
        team(
            1,
            2,
            &format!("{ATOMIC}\nfailure: {{ detector: {{ timeout: {timeout}s, run_by: agents }}, reassign: true }}"),
        )
    };
    assert!(explore(&watched(20), "", 1).starts_with("endless order"));
    explore(&watched(60), "", 0);
}

#[test]
fn rate_limits_apply_to_each_call_of_a_tool_loop() {
    let free = "workload: { tasks: [{ id: a, writes: [f] }, { id: b, writes: [f] }, { id: c, writes: [f] }] }
team: { agents: 3, profile: coding-agent }
architecture: preassigned
consistency: crdt
";
    let limited = |limit: &str| completed(&format!("{free}rate_limits: [{{ {limit}, when_limited: wait }}]"));
    assert_eq!(limited("requests_per_minute: 1000000"), completed(free));
    let slow = limited("requests_per_minute: 1");
    assert!(slow.llm_calls > 30 && slow.makespan.as_secs() > 60.0 * f64::from(slow.llm_calls - 1), "{slow:?}");
    let slow = limited("input_tokens_per_minute: 20k, counts_cached: true");
    let per_minute = slow.input_tokens as f64 / slow.makespan.as_secs() * 60.0;
    assert!((18_000.0..21_000.0).contains(&per_minute), "{per_minute}");
}

#[test]
fn team_informed_only_by_messages_completes_despite_late_dependencies_or_failover() {
    let text = team(6, 4, "architecture: lead_dynamic\nknowledge: messages_only");
    for settings in [
        "--set workload.discovery.probability=0.4 --set workload.discovery.late_edges=0.5",
        "--set team.profile.crash_rate=0.1 --set team.profile.recovery=120s --set failure.detector.timeout=30s \
         --set failure.reassign=true --set failure.failover=true",
    ] {
        let sweep = brooks(&format!("sweep - -r 40 --format json {settings}")).stdin(text.as_bytes()).run().json();
        assert_eq!(sweep["rows"][0]["completed"], 40, "{settings}");
    }
}

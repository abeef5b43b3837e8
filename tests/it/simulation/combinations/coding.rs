//! Coding agents when something fails: branches and owed work belong to attempts.

use brooks::internal::record::{Ending, Metrics};

use crate::simulation::failures::run;

/// A call takes 10 s and writes 100 tokens. Two tasks on one file always conflict, which takes 20 calls to resolve.
const EXACT: &str = "\
workload:
  uncertainty: { job: 0, task: 0 }
  tasks: [{ id: a, calls: 10, writes: [x] }, { id: b, calls: 30, writes: [x] }]
teamwork: { join: 0, talk: 0, integrate: 0, resolve: 20, plan: 0, report: 0, spread: 0, chatter: 0, dispatch: 0s,
            spawn: 0s, spawn_next: 0s, synthesis: 0s, coupled_conflict: 1 }
";
const LOOP: &str = "tool_loop: { call_time: 4s, tokens_per_second: 100, output: 100, tool_time: 5s, pace_spread: 0, \
                    context: 10k, growth: 1k, first_cached: 0, keep_context: 0, orientation: 0 }";

fn text(agents: u32, architecture: &str, more: &str) -> String {
    format!("{EXACT}team: {{ agents: {agents}, profile: {{ {LOOP} }} }}\narchitecture: {architecture}\n{more}")
}

fn completed(text: &str) -> Metrics {
    let metrics = run(text, 0);
    assert_eq!(metrics.ending, Ending::Completed, "{text}");
    metrics
}

fn seconds_and_conflicts(text: &str) -> (f64, u32) {
    let metrics = completed(text);
    (metrics.makespan.as_secs().round(), metrics.conflicts)
}

/// Two agents whose profiles have these further keys.
fn pair(first: &str, second: &str, more: &str) -> String {
    format!(
        "{EXACT}team: {{ members: [{{ profile: {{ {LOOP}, {first} }} }}, {{ profile: {{ {LOOP}, {second} }} }}] }}\n{more}"
    )
}

#[test]
fn lead_resolves_conflict_regardless_of_crash_time() {
    // b ends at 300 s. A crash during the resolution loses the 100 s spent on it.
    for (at, expected) in [("5s", 500.0), ("299.5s", 501.0), ("400s", 601.0)] {
        let crash = format!("failure: {{ crashes: [{{ agent: 0, at: {at}, recovery: 1s }}] }}");
        assert_eq!(seconds_and_conflicts(&text(3, "teammates", &crash)), (expected, 1), "{at}");
    }
}

#[test]
fn new_lead_inherits_pending_conflict_resolution() {
    let failure = "failure: { detector: { heartbeat: 10s, timeout: 30s }, failover: true, reassign: true, \
                   crashes: [{ agent: 0, at: 405s, recovery: never }] }";
    // It is suspected at 430 s.
    assert_eq!(seconds_and_conflicts(&text(3, "teammates", failure)), (630.0, 1));
}

#[test]
fn surviving_peer_takes_over_pending_calls_of_crashed_peer() {
    let talking = |more| text(2, "peers", more).replace("talk: 0", "talk: 10");
    let crashed = completed(&talking("failure: { crashes: [{ agent: 0, at: 200s, recovery: never }] }"));
    assert_eq!(crashed.llm_calls, 10 + 30 + 20 + 10);
    assert_eq!(crashed.llm_calls, completed(&talking("")).llm_calls);
}

#[test]
fn rate_limit_refusals_do_not_skip_merge_or_planning_work() {
    let planning = |more| text(3, "teammates", more).replace("plan: 0", "plan: 15");
    let free = completed(&planning(""));
    let limited = completed(&planning("rate_limits: [{ requests_per_minute: 2, burst: 1 }]"));
    assert_eq!((free.llm_calls, free.conflicts), (15 + 1 + 40 + 20, 1));
    assert_eq!(limited.conflicts, 1);
    assert!(limited.output_tokens >= free.output_tokens, "{} {}", limited.output_tokens, free.output_tokens);
}

#[test]
fn hedging_a_task_does_not_remove_its_conflict() {
    let text = pair("name: steady", "stall_rate: 1, stall: 200s", "failure: { hedge: 1.5 }");
    assert_eq!(seconds_and_conflicts(&text), (300.0 + 200.0 + 200.0, 1));
}

#[test]
fn rejected_work_causes_no_conflicts() {
    let metrics = completed(&pair("error_rate: 1", "name: careful", "").replace("calls: 30", "calls: 35"));
    // Only the doomed attempt that is under way when b is accepted conflicts.
    assert_eq!((metrics.makespan.as_secs().round(), metrics.conflicts), (700.0, 1));
}

#[test]
fn work_in_a_merge_queue_causes_a_conflict_after_it_is_accepted() {
    let text =
        |blocks| text(2, "worktrees", &format!("resources: {{ merging: {{ service: 250s, blocks: {blocks} }} }}"));
    // a is accepted at 350 s, after the calls of b. The queue has served b at 600 s.
    for blocks in ["user", "nobody"] {
        assert_eq!(seconds_and_conflicts(&text(blocks)), (800.0, 1), "{blocks}");
    }
}

#[test]
fn agent_does_not_conflict_with_its_own_queued_work() {
    let text = text(1, "solo", "resources: { ci: { service: 50s, blocks: nobody } }");
    assert_eq!(seconds_and_conflicts(&text), (450.0, 0));
}

const RESUMED: &str = "failure: { checkpoint: 10s, crashes: [{ agent: 1, at: 205s, recovery: 1s }] }";

#[test]
fn work_resumed_from_a_checkpoint_still_conflicts_with_concurrent_work() {
    assert_eq!(seconds_and_conflicts(&text(2, "self_claim", RESUMED)), (206.0 + 100.0 + 200.0, 1));
}

#[test]
fn call_resumed_from_a_checkpoint_still_conflicts_with_writes_since_its_start() {
    let work = "workload: { tasks: [{ id: a, size: 100, writes: [x] }, { id: b, size: 300, writes: [x] }] }\n\
                team: { agents: 2, profile: { latency: { tokens_per_second: 1 } } }";
    let redo = "{ worktree: { merge: 0s, conflict: 1, resolve: redo } }";
    for (policy, expected) in [("optimistic", 606.0), (redo, 606.0), ("last_writer_wins", 406.0)] {
        assert_eq!(
            seconds_and_conflicts(&format!("{work}\n{RESUMED}\nconsistency: {policy}")),
            (expected, 1),
            "{policy}"
        );
    }
}

#[test]
fn cache_expires_while_a_slow_tool_runs() {
    let with_tool = |time| {
        completed(&text(1, "solo", "").replace("tool_time: 5s", &format!("tool_time: {time}, cache_lifetime: 5m")))
    };
    assert!(with_tool("4m").cached_tokens > 0);
    assert_eq!(with_tool("6m").cached_tokens, 0);
}

#[test]
fn voting_calls_respect_keep_context_setting() {
    let text =
        text(3, "self_claim", "agreement: { of: 3 }").replace("calls: 30, writes: [x]", "calls: 10, writes: [y]");
    assert_eq!(completed(&text).input_tokens, 6 * 145_000);
}

#[test]
fn last_surviving_agent_completes_all_tasks() {
    for architecture in ["lead_dynamic", "lead_assigned", "preassigned_lead", "hybrid", "hierarchical", "contract_net"]
    {
        for victim in [0, 1] {
            completed(&format!(
                "workload: {{ amdahl: {{ tasks: 3, parallel_fraction: 1 }} }}\narchitecture: {architecture}\n\
                 team: {{ agents: 2, profile: {{ latency: 100s }} }}\nfailure: {{ detector: {{}}, reassign: true, \
                 failover: true, crashes: [{{ agent: {victim}, at: 150s, recovery: never }}] }}"
            ));
        }
    }
}

#[test]
fn dispatch_overhead_is_paid_once_per_agent() {
    let chain = |agents| {
        text(agents, "worktrees", "")
            .replace("dispatch: 0s", "dispatch: 111s")
            .replace("id: b,", "id: b, depends_on: [a],")
    };
    assert_eq!(seconds_and_conflicts(&chain(1)), (400.0, 0));
    assert_eq!(seconds_and_conflicts(&chain(2)), (111.0 + 400.0 + 2.0 * 10.0, 0));
}

#[test]
fn single_agent_pays_test_time_for_each_merge() {
    for architecture in ["solo", "worktrees", "peers", "subagents", "teammates"] {
        let text = text(1, architecture, "resources: { merging: { service: 10s } }");
        assert_eq!(seconds_and_conflicts(&text), (420.0, 0), "{architecture}");
    }
}

#[test]
fn lead_needs_more_planning_calls_when_tasks_share_more_files() {
    let calls = |files: &str| {
        let text = text(3, "teammates", "").replace("plan: 0", "plan: 20").replace("resolve: 20", "resolve: 0");
        completed(&text.replace("30, writes: [x]", &format!("30, writes: [{files}]"))).llm_calls
    };
    assert_eq!(["y", "x, y", "x"].map(calls), [41, 41 + 5, 41 + 20]);
}

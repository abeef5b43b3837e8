//! Mechanisms together, in small worlds whose figures follow by hand.

mod causes;
mod coding;
mod limits;
mod progress;
mod random;
mod suspicion;
mod timing;

use brooks::internal::record::{Ending, IncidentKind, Metrics};

use crate::simulation::failures::{refused, run};

fn seconds(text: &str) -> f64 {
    let metrics = run(text, 0);
    assert_eq!(metrics.ending, Ending::Completed, "{text}");
    metrics.makespan.as_secs()
}

/// Nobody begins a task anew whose output is in a queue or in review, whatever the agents know.
#[test]
fn agents_with_stale_knowledge_do_not_restart_tasks_awaiting_merge_or_review() {
    let merged = "workload: { tasks: [{id: a}, {id: b}, {id: c}, {id: d}] }\nteam: { agents: 2, profile: { latency: 10s } \
                  }\narchitecture: preassigned\nconsistency: { worktree: { merge: 15s } }\nknowledge: ";
    let reviewed = "workload: { tasks: [{id: a}] }\nteam: { agents: 2, profile: { latency: 10s } }\nresources: { review: { \
                    service: 35s, blocks: nobody } }\nknowledge: ";
    for (text, expected) in [(merged, 70.0), (reviewed, 45.0)] {
        for knowledge in ["shared", "{ stale: { refresh: 1s } }", "{ gossip: { every: 3s } }"] {
            assert_eq!(seconds(&format!("{text}{knowledge}")), expected, "{knowledge}");
        }
    }
}

/// Tasks that arrive while a reply is merged are news for everybody.
#[test]
fn lead_learns_of_tasks_arriving_during_merge() {
    let text = "workload: { stream: { tasks: 10, interarrival: 8s } }\nteam: { agents: 3, profile: { latency: 10s } \
                }\narchitecture: lead_dynamic\npacing: rounds\nknowledge: messages_only\nconsistency: { worktree: { merge: 2s } }";
    for replication in 0..10 {
        assert_eq!(run(text, replication).ending, Ending::Completed, "replication {replication}");
    }
}

/// Agents exchange their boards beside their calls: fresher knowledge never takes calls, and disturbs no protocol.
#[test]
fn gossip_adds_no_calls_or_input_tokens() {
    let team = |architecture: &str, every: &str| {
        run(
            &format!(
                "workload: {{ amdahl: {{ tasks: 6, parallel_fraction: 1 }} }}\nteam: {{ agents: 3, profile: {{ latency: 10s, \
                 tokens: {{ per_message: 100 }} }} }}\narchitecture: {architecture}\nknowledge: {{ gossip: {{ every: {every} }} }}"
            ),
            0,
        )
    };
    for architecture in ["hierarchical", "consensus", "debate", "{ self_claim: { announce: everybody } }"] {
        let seldom = team(architecture, "1h");
        let often = team(architecture, "1s");
        assert!(often.messages_sent > seldom.messages_sent, "{architecture}");
        assert!(often.makespan <= seldom.makespan && often.llm_calls <= seldom.llm_calls, "{architecture}");
        assert_eq!(often.input_tokens, seldom.input_tokens, "{architecture}");
    }
}

/// The cache holds what the last call sent. What the call wrote is new.
#[test]
fn prompt_cache_excludes_output_of_last_call() {
    let text = "workload: { chain: { tasks: 3, size: 2000 tokens } }\nteam: { agents: 1, profile: { latency: 10s, tokens: { \
                system: 1000, history_limit: 200000, cache_lifetime: 1h } } }\narchitecture: solo\nprices: { input: 1000, \
                cache_write: 1250, cached_input: 100, output: 0 }";
    // Inputs of 1,000, 3,000 and 5,000 tokens, of which 0, 1,000 and 3,000 were sent before.
    let metrics = run(text, 0);
    assert_eq!((metrics.input_tokens, metrics.cached_tokens), (9_000, 4_000));
    assert!((metrics.cost - (5_000.0 * 1250.0 + 4_000.0 * 100.0) / 1e6).abs() < 1e-9, "{}", metrics.cost);
}

/// A partition cuts links, and with them every way that leads over them. No order of messages is a way around it.
#[test]
fn message_arrives_only_if_a_route_exists_when_sent_and_when_delivered() {
    let team = |network: &str| {
        seconds(&format!(
            "workload: {{ tasks: [{{id: a}}, {{id: b, depends_on: [a]}}] }}\nteam: {{ members: [{{ skills: [none] }}, {{ skills: \
             [x] }}, {{ skills: [y] }}], profile: {{ latency: 10s }} }}\narchitecture: {{ self_claim: {{ announce: everybody }} \
             }}\nknowledge: messages_only\nnetwork: {{ resend: 1s, {network} }}"
        )
        .replace("id: a", "id: a, skill: x")
        .replace("id: b", "id: b, skill: y"))
    };
    assert_eq!(team("delay: 1s"), 21.0);
    assert_eq!(team("delay: 1s, topology: star"), 22.0);
    // The hub is cut off for 100 s, and the two others have no other way.
    assert_eq!(team("delay: 1s, topology: star, partitions: [{ from: 0s, to: 100s, groups: [[0]] }]"), 112.0);
    assert_eq!(team("delay: 1s, partitions: [{ from: 0s, to: 100s, groups: [[0]] }]"), 21.0);
    for order in ["fifo", "total"] {
        let cut = format!("order: {order}, delay: 1s, partitions: [{{ from: 0s, to: 100s, groups: [[0], [1], [2]] }}]");
        assert!(team(&cut) > 110.0, "{order}");
    }
    // Sent at 10 s, when there is no link, and not only on its way.
    assert_eq!(team("delay: 8s, partitions: [{ from: 0s, to: 15s, groups: [[0], [1], [2]] }]"), 33.0);
}

/// What changes nothing about a message changes nothing about a run.
#[test]
fn delivery_guarantees_change_nothing_on_perfect_network() {
    for architecture in ["contract_net", "hierarchical", "debate", "consensus"] {
        let team = |network: &str| {
            let text = format!(
                "workload: {{ lattice: {{ tasks: 9, width: 3 }} }}\nteam: {{ agents: 3, profile: {{ latency: 10s }} }}\n\
                 architecture: {architecture}\nnetwork: {{ {network} }}"
            );
            let Metrics { makespan, llm_calls, messages_sent, .. } = run(&text, 0);
            (makespan, llm_calls, messages_sent)
        };
        let usual = team("");
        for network in ["resend: 3s", "delivery: exactly_once", "order: causal"] {
            assert_eq!(team(network), usual, "{architecture}, {network}");
        }
    }
}

/// A vote stops the other answers, also those of the agent whose reply it decides, and never the reply.
#[test]
fn voting_does_not_cancel_a_reply_that_waits_for_a_resource() {
    let team = |agents: u32, rest: &str| {
        format!(
            "workload: {{ tasks: [{{id: a, writes: [f]}}, {{id: b, writes: [f]}}] }}\nteam: {{ agents: {agents}, profile: {{ latency: \
             {{ task: 'exponential(mean=10s)', per: attempt }} }} }}\nagreement: {{ of: 3 }}\n{rest}"
        )
    };
    let worlds = [
        team(1, "resources: { ci: { service: 5s, blocks: nobody } }"),
        team(2, "consistency: { worktree: { merge: 5s } }"),
        team(4, "consistency: { lock: { acquire: ordered } }"),
    ];
    for (world, replication) in worlds.iter().flat_map(|world| (0..100).map(move |replication| (world, replication))) {
        assert_eq!(run(world, replication).ending, Ending::Completed, "{replication}: {world}");
    }
}

const DETECTED: &str = "failure: { detector: { heartbeat: 5s, timeout: 20s }, reassign: true, failover: true }\n";

/// Others stand in for a reviewer, a judge or a lead that has crashed for good.
#[test]
fn crashed_reviewers_judges_and_leads_are_replaced() {
    let team = |dead: &str, rest: &str| {
        format!(
            "{DETECTED}workload: {{ amdahl: {{ tasks: 6, parallel_fraction: 1 }} }}\nteam: {{ members: [{{ {dead}profile: {{ latency: \
             10s, crash_rate: 0.5, recovery: never }} }}, {{ count: 2 }}], profile: {{ latency: 10s }} }}\n{rest}"
        )
    };
    let worlds = [
        team("", "verification: { by: peer }"),
        team("", "verification: { by: self, at: end }"),
        team("role: lead, ", "architecture: lead_assigned\nverification: { by: lead }"),
        team("", "agreement: { of: 3, vote: judge }"),
    ];
    for (world, replication) in worlds.iter().flat_map(|world| (0..50).map(move |replication| (world, replication))) {
        assert_eq!(run(world, replication).ending, Ending::Completed, "{replication}: {world}");
    }
}

#[test]
fn election_without_majority_stalls() {
    let text = "workload: { tasks: [{id: a}] }\nteam: { members: [{}, { profile: { latency: 10s, crash_rate: 1, recovery: never } }], \
                profile: { latency: 10s } }\narchitecture: { consensus: { algorithm: election, run_by: agents } }\n";
    for failure in ["", DETECTED] {
        let metrics = run(&format!("{text}{failure}"), 0);
        assert_eq!(metrics.ending, Ending::Stalled);
        assert!(metrics.makespan.as_secs() < 365.0 * 86_400.0, "{}", metrics.makespan);
    }
}

/// A second attempt is reviewed like the first, and ends no attempt of others but on its task.
#[test]
fn hedging_leaves_reviews_and_other_attempts_unchanged() {
    let text = "workload: { tasks: [{id: a}] }\nteam: { members: [{ profile: { latency: 10s, stall_rate: 1, stall: 500s } }, { count: \
                2 }], profile: { latency: 10s } }\nfailure: { hedge: 2 }\nverification: { by: peer, cost: 1, false_positives: 0 }";
    assert_eq!(seconds(text), 40.0);
    let racing = |failure: &str| {
        let text = format!(
            "workload: {{ amdahl: {{ tasks: 12, parallel_fraction: 1 }} }}\nteam: {{ agents: 4, profile: {{ latency: {{ task: \
             'lognormal(mean=10s, cv=1)', per: attempt }} }} }}\narchitecture: {{ self_claim: {{ claims: at_commit }} \
             }}\n{failure}"
        );
        run(&text, 0).makespan
    };
    assert_eq!(racing("failure: { hedge: 1000000 }"), racing(""));
}

/// Crashes open a circuit breaker. The harness that counts them gives the task to others.
#[test]
fn circuit_breaker_opens_after_crashes_or_no_progress() {
    for fault in ["crash_rate: 1, recovery: 1s", "no_progress: 1"] {
        let text = format!(
            "workload: {{ tasks: [{{id: a}}, {{id: b}}] }}\nteam: {{ members: [{{ profile: {{ latency: 10s, {fault} }} }}, {{}}], profile: \
             {{ latency: 60s }} }}\nfailure: {{ breaker: {{ failures: 2, pause: 100s }} }}"
        );
        assert_eq!(seconds(&text), 120.0, "{fault}");
    }
}

/// A lead awards a task with the bids of those who are free: a delay of the network costs its time, and no more.
#[test]
fn lead_awards_tasks_without_waiting_for_bids_from_busy_workers() {
    let team = |delay: &str| {
        seconds(&format!(
            "workload: {{ amdahl: {{ tasks: 12, parallel_fraction: 1 }} }}\nteam: {{ agents: 5, profile: {{ latency: {{ task: 60s, \
             idle: 5s }} }} }}\narchitecture: contract_net\nnetwork: {{ delay: {delay} }}"
        ))
    };
    let [none, short, long] = ["0s", "1ms", "1s"].map(team);
    assert!(short < 1.1 * none && long < 1.1 * none && none < 300.0, "{none} {short} {long}");
}

#[test]
fn run_waits_for_replicas_to_converge() {
    let text = "workload: { tasks: [{id: a, writes: [x]}, {id: r, reads: [x]}] }\nteam: { agents: 2, profile: { latency: 10s } \
                }\nconsistency: { eventual: { every: 10m } }";
    let metrics = run(text, 0);
    assert_eq!(metrics.incidents.of(IncidentKind::ReplicasAgree), 1);
    assert_eq!(metrics.budget.waiting_by_cause.messages.as_secs(), 2.0 * 590.0);
}

#[test]
fn invalid_networks_are_rejected() {
    let text = "workload: { tasks: [{id: a}] }\nteam: { agents: 2 }\nnetwork: ";
    for (network, problem) in [
        (
            "{ topology: { links: [[0, 1, 0]] } }",
            "f.yaml:3: network.topology.links[0]: 3 agents; expected the two agents of a link, such as [0, 1]",
        ),
        (
            "{ topology: { links: [[1, 1]] } }",
            "f.yaml:3: network.topology.links[0]: agent 1 is linked to itself; expected two agents, such as [0, 1]",
        ),
        (
            "{ partitions: [{ from: 0s, to: 1s, groups: [[0], [0, 1]] }] }",
            "f.yaml:3: network.partitions[0].groups: agent 0 is named twice; expected each agent in one group at most",
        ),
        (
            "{ partitions: [{ from: 0s, to: 1s, groups: [[0, 1]] }] }",
            "f.yaml:3: network.partitions[0].groups: all agents are in one group, and nobody is cut off; expected groups such \
             as [[0], [1, 2]]",
        ),
    ] {
        assert_eq!(refused(&format!("{text}{network}")), problem);
    }
    // The baseline of one agent needs no network.
    run(
        &format!("{text}{{ partitions: [{{ from: 0s, to: 1s, groups: [[0], [1]] }}] }}")
            .replace("agents: 2", "agents: 1"),
        0,
    );
}

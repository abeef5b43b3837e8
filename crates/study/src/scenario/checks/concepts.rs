//! Words for things that brooks models under another name, or outside the scenario.

/// Each row has the words that users guess, how brooks models the thing, and a starter scenario that shows it.
const CONCEPTS: [(&str, &str, &str); 10] = [
    (
        "review reviews reviewer reviewers reviewed_by verify verifier critic",
        "verification: { by: lead } or { by: peer }, at the top level",
        "review",
    ),
    (
        "arrivals arrival arrival_rate poisson queue",
        "workload.stream: { interarrival: exponential(mean=20s) }",
        "stream",
    ),
    (
        "deadline deadlines sla slo due",
        "brooks optimal --deadline TIME for the whole job, or --response-time TIME for each request or task that arrives",
        "stream",
    ),
    (
        "map_reduce mapreduce map reduce fan_out fanout",
        "workload.fork_join: { stages: 1, width: 10 }, or the steps of workload.workflow",
        "token-limit",
    ),
    ("router routes routing branches switch choice", "one_of: [..] in workload.workflow", "router"),
    (
        "loop loops while until max_iterations max_turns",
        "repeats: { probability: 0.4, most: 3 } in workload.workflow",
        "critic",
    ),
    ("supervisor orchestrator", "repeats and one_of in workload.workflow", "supervisor"),
    ("swarm handoff handoffs", "repeats and one_of in workload.workflow, with workload.history: all", "swarm"),
    ("debate debate_rounds", "architecture: { debate: { rounds: 3 } }", "debate"),
    ("tasks_per_agent weak_scaling grows", "scaling: scaled, at the top level", "growing"),
];

/// Returns `; did you mean ..?` if `word` names one of these things.
pub fn concept_hint(word: &str) -> Option<String> {
    let word = word.to_lowercase().replace(['-', ' '], "_");
    let (_, meaning, starter) = CONCEPTS.iter().find(|(words, ..)| words.split(' ').any(|known| known == word))?;
    Some(format!("; did you mean {meaning}? Example: brooks new - --from {starter}"))
}

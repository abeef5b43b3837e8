//! Patterns of agent frameworks, for the glossary. Each says how a scenario describes it.

/// Terms in reading order.
pub(in crate::report) static PATTERNS: &[(&str, &str, &[&str])] = &[
    (
        "router",
        "A step that sends each request down one of several routes. In `workload.workflow`, write the routes under `one_of`, \
         each with its `probability`. Example: brooks new - --from router",
        &["branch", "supervisor"],
    ),
    (
        "supervisor",
        "An agent that picks a specialist, reads its result and decides again. In `workload.workflow`, put its call and a \
         `one_of` of the specialists in a group with `repeats`. Example: brooks new - --from supervisor",
        &["swarm", "router", "loop"],
    ),
    (
        "swarm",
        "Agents that pass a conversation to each other until one answers, without a supervisor. In `workload.workflow`, give \
         a `one_of` of the agents `repeats`, and set `workload.history: all`. Example: brooks new - --from swarm",
        &["handoff", "supervisor"],
    ),
    (
        "handoff",
        "One agent passes a conversation to another, which reads all of it. In a workflow, set `workload.history: all`, and \
         give each tool the tokens that it `returns`. Example: brooks new - --from swarm",
        &["swarm", "compaction"],
    ),
    (
        "batch",
        "Calls that a provider answers later, at a lower price. In a workflow, give their role its own `roles.NAME.prices`, \
         and add a step without tokens for the wait. For agents that take several tasks in one call, see \
         `team.profile.batching`.",
        &["fan-out"],
    ),
    (
        "compaction",
        "Replacing a long history by a summary. In a workflow, a call with `compacts: true` reads the history, and later \
         calls read its output instead. Coding agents compact at `team.profile.tool_loop.compact_at`.",
        &["handoff"],
    ),
    (
        "hedging",
        "Sending a copy of a slow call, and taking the first answer. In a workflow, `hedge: 10s` on a step starts the copy \
         after that delay, and `first_of` races different entries. A team of agents has `failure.hedge`.",
        &["straggler", "fallback"],
    ),
    (
        "fallback",
        "What runs instead of a step that fails, such as another model. In a workflow, list its steps under `fallback`. They \
         run once the entry has no retry left after timeouts, errors or refusals, or when its loop reaches the cap.",
        &["hedging", "retry"],
    ),
    (
        "guardrail",
        "A check of a request or an answer. In a workflow, it is a step before the call, or beside it under `parallel`. If it \
         blocks some requests, give the group after it the `probability` of passing; if it asks for a new answer, put both \
         in a group with `repeats`. A check that runs beside a call cannot cancel that call.",
        &["loop", "fallback"],
    ),
    (
        "caching",
        "Billing the repeated beginning of a prompt at a lower price. A handwritten workflow has `workload.cache_lifetime`, \
         tasks have `team.profile.tokens.cache_lifetime`, and coding agents always cache. For a cache of whole answers, \
         give the call the `probability` of a miss.",
        &["cache", "compaction"],
    ),
    (
        "subagent",
        "An agent that starts with an empty context and returns only a summary. In a workflow, it is a group with `returns`. \
         For coding agents, see the architecture `subagents`.",
        &["compaction", "handoff"],
    ),
    (
        "human approval",
        "A step that waits for a person. In a workflow, it is a step without tokens, and `tools.NAME.slots` is the number \
         of people, whom all requests share.",
        &["slot", "worker pool"],
    ),
    (
        "worker pool",
        "Workers that each hold one request from its first step to its last. `workload.requests.slots` is their number. \
         Example: brooks new - --from pool",
        &["slot", "load"],
    ),
];

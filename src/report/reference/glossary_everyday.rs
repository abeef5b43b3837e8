//! Words that people bring from their own systems, for the glossary. Each says how a scenario describes the thing.

/// Terms in reading order.
pub(in crate::report) static EVERYDAY: &[(&str, &str, &[&str])] = &[
    (
        "429",
        "The HTTP status with which a provider refuses a call over its rate limit. To simulate such refusals, give \
         `rate_limits` a limit, as in --rate-limit 50. A refused call is sent again after the pause in the \
         header Retry-After, or as `retry` says. For \
         errors that do not depend on the load, use `api_errors.rate`.",
        &["rate limit", "TPM", "retry storm"],
    ),
    (
        "TPM",
        "Tokens per minute, a kind of rate limit: --rate-limit tokens=40k sets tokens_per_minute. Providers that count them apart have \
         `input_tokens_per_minute` and `output_tokens_per_minute`. Example: brooks new - --from token-limit",
        &["rate limit", "RPM", "429"],
    ),
    (
        "RPM",
        "Requests per minute, a kind of rate limit: --rate-limit 50 sets requests_per_minute.",
        &["rate limit", "TPM", "429"],
    ),
    (
        "semaphore",
        "A limit on the calls that are under way at once. If each call is a task, that limit is the number of agents \
         (-n). A limit that all agents share is `servers[].slots`, as in --set slots=8. For a tool, use \
         `tools.NAME.slots` in a workflow, and `resources.NAME.capacity` for tasks.",
        &["slot", "concurrency", "resource"],
    ),
    (
        "merge conflict",
        "A task that cannot be accepted as it is, because another one changed the same thing while it ran. The simplest \
         model is --conflict-probability. If tasks name the files that they write, `consistency: worktree` gives each a \
         branch, and merges the branches one at a time.",
        &["conflict probability", "worktree"],
    ),
    (
        "cascade",
        "Trying a cheap model first, and a stronger one only if that fails. For tasks, write \
         `escalation: { after: 1, profile: strong }`. In a workflow, put the stronger model under `fallback`. For \
         failures that cause more failures, see retry storm.",
        &["fallback", "router", "retry storm"],
    ),
    (
        "group chat",
        "Agents that take turns in one conversation, and read all earlier turns. In a workflow, a step with \
         `per: speaker` runs once for each of the `workload.speakers`. Example: brooks sweep group-chat",
        &["swarm", "supervisor"],
    ),
    (
        "series",
        "A recording of one program at several sizes, which `brooks record -n 2,4` makes. Its sweep shows the measured \
         time and cost of each size, and whether the work is fixed or grows with the team. Example: brooks sweep \
         traces/debate.jsonl",
        &["rehearsal"],
    ),
    (
        "rehearsal",
        "A run of your unchanged program in which the model's replies come from a file, so that it needs no key and \
         costs no tokens. `brooks record --replies` keeps the replies, and `brooks rehearse` runs any sizes with them.",
        &["series", "step", "borrowed"],
    ),
    (
        "borrowed",
        "A reply in a rehearsal that was used before, or was recorded for another step. The real model might have \
         answered at another length.",
        &["rehearsal", "step"],
    ),
    (
        "pool",
        "Workers that take independent tasks from one queue. Its work stays the same with more workers, so one \
         recording predicts the other sizes.",
        &["recording", "series"],
    ),
];

//! What each key does in each kind of job, for `brooks explain`.
//!
//! A job consists of tasks that take one call each, of the steps of a workflow, or of tasks for coding agents, which
//! make many calls for each task. A workflow is "under load" if `workload.requests` runs it many times.

use std::sync::LazyLock;

use crate::scenario::syntax::node::is_within;

const AS_DESCRIBED: &str = "as described";
const REFUSED: &str = "refused";
const NEVER_ANSWERED: &str = "ends only calls that are never answered, not slow ones";
const UNCERTAIN: &str = "a mean, around which jobs and tasks vary by workload.uncertainty";

/// The kinds of job, in the order of the columns of [`MEANINGS`].
const KINDS: [&str; 3] = ["tasks", "a workflow", "coding agents"];

/// Each row holds paths of keys, separated by spaces, and their meaning for `[tasks, a workflow, coding agents]`.
///
/// A row also covers the keys below its paths, and the longest matching path wins. A key that no row covers means the
/// same in all kinds of job.
#[rustfmt::skip]
const MEANINGS: &[(&str, [&str; 3])] = &[
    ("workload.amdahl workload.chain workload.fork_join workload.layered workload.tree workload.random workload.lattice \
      workload.stream workload.tasks workload.file workload.trace workload.discovery workload.draw order scaling \
      verification agreement team.profile.prices", [AS_DESCRIBED, REFUSED, AS_DESCRIBED]),
    ("workload.workflow workload.items workload.speakers workload.requests.slots roles tools",
        [REFUSED, AS_DESCRIBED, REFUSED]),
    ("workload.reading workload.prices workload.columns", [REFUSED, "for a recording only", REFUSED]),
    ("workload.history workload.cache_lifetime", [REFUSED, "for handwritten steps only", REFUSED]),
    ("workload.calls workload.scale workload.uncertainty workload.pace workload.tasks[].calls workload.tasks[].scale \
      teamwork", [REFUSED, REFUSED, AS_DESCRIBED]),
    ("team.profile.batching team.profile.behaviour team.profile.habits", [AS_DESCRIBED, REFUSED, REFUSED]),
    ("team.profile.variation team.profile.tool servers", [AS_DESCRIBED, AS_DESCRIBED, REFUSED]),

    ("workload.requests", [REFUSED, "team.agents applies to each request; workload.requests.slots makes a shared pool",
        REFUSED]),
    ("workload.size workload.tasks[].size", ["output tokens, which also weigh a task's time", REFUSED,
        "only weighs tasks against each other"]),
    ("workload.time", ["the mean of the latency, which keeps its own spread", REFUSED, UNCERTAIN]),
    ("workload.tasks[].time", ["the mean of the latency; it also sets the output, at 55 tokens a second", REFUSED,
        UNCERTAIN]),
    ("roles.*.model", [REFUSED, "sets the price only if the scenario has no prices of its own", REFUSED]),
    ("roles.*.max_rounds", [REFUSED, "lowers the cap of the loop around the role", REFUSED]),
    ("team.agents", ["agents, including any lead", "steps at a time; under load, for each request",
        "agents, including any lead"]),
    ("team.members", [AS_DESCRIBED, "refused, unless all have latency: recorded", "all or none must have a tool loop"]),
    ("architecture", ["calls of a lead or a debate take latency.idle",
        "calls of a lead or a debate take no time and have no prompt", "teamwork sets the overheads"]),
    ("pacing", ["a round lasts as long as its slowest call", "a round lasts as long as its slowest step",
        "a round lasts as long as its slowest task"]),
    ("consistency", ["matters if tasks write the same files", "no effect, because steps share no files",
        "by default, branches are merged and teamwork charges for conflicts"]),
    ("teamwork.setup", ["only subagents has an effect: the lead works in waves", "as for tasks", AS_DESCRIBED]),
    ("team.profile.base", [AS_DESCRIBED, "must have latency: recorded, so the built-in profiles are refused",
        AS_DESCRIBED]),
    ("team.profile.tool_loop", ["turns the agents into coding agents", REFUSED, AS_DESCRIBED]),
    ("team.profile.latency", [AS_DESCRIBED, "must be recorded, because each step has its own time", REFUSED]),
    ("team.profile.input_tokens_per_second team.profile.cached_tokens_per_second",
        [AS_DESCRIBED, "no effect, because the time of a step includes reading its input", REFUSED]),
    ("team.profile.tokens", ["with any of these keys, a call also reads the outputs that its task depends on",
        "added to the tokens of each call", REFUSED]),
    ("team.profile.tokens.cached_share", [AS_DESCRIBED, "applies to the whole input of each call", REFUSED]),
    ("team.profile.server", [AS_DESCRIBED, "no effect; the steps use the key servers", REFUSED]),
    ("team.profile.rate_limit", [AS_DESCRIBED, "no effect; the steps use the key rate_limits", AS_DESCRIBED]),
    ("team.profile.tokens.verbosity team.profile.tokens.output team.profile.tokens.overhead",
        [AS_DESCRIBED, "no effect on the steps, which have their own output tokens", REFUSED]),
    ("team.profile.tokens.cache_lifetime", [AS_DESCRIBED,
        "another name for workload.cache_lifetime; for a recording, it keeps only tokens.system", REFUSED]),
    ("team.profile.error_rate team.profile.stall_rate team.profile.no_progress",
        ["per call", "per call and per tool step", "per task, not per call"]),
    ("team.profile.crash_rate", ["per call", "per call", "per task, not per call"]),
    ("resources", ["used once by each attempt at a task", "used by each call and each tool step",
        "used once by each attempt at a task"]),
    ("escalation.profile", [AS_DESCRIBED, "the step keeps its input, and takes this profile's time and prices",
        "needs a tool loop too"]),
    ("retry api_errors rate_limits", ["after the last attempt of a call, its task starts again",
        "after the last attempt of a call, its request fails, unless it has a fallback",
        "after the last attempt of a call, the agent goes on"]),
    ("rate_limits[].counts_max_tokens", [REFUSED, "for a recording only", REFUSED]),
    ("api_errors.timeout", [NEVER_ANSWERED, "ends only calls that are never answered; a step's timeout cuts off slow ones",
        NEVER_ANSWERED]),
    ("failure.hedge", ["needs variation.call, latency.per: attempt, stall_rate or crash_rate in the profile",
        "refused, unless the profile has variation.call, stall_rate or crash_rate; a slow step takes its own hedge",
        "needs stall_rate or crash_rate in the profile"]),
    ("limits", ["applies to the job", "applies to the request; under load, to all requests together",
        "applies to the job"]),
    ("limits.rounds", ["needs pacing: rounds", "needs pacing: rounds", "needs pacing: rounds"]),
    ("prices.cached_input", ["needs tokens.cached_share or tokens.cache_lifetime in the profile",
        "needs workload.cache_lifetime, recorded cache reads, or tokens.cached_share", "applies to most of the input"]),
    ("prices.cache_write", ["needs tokens.cache_lifetime in the profile",
        "needs workload.cache_lifetime, or recorded cache writes", AS_DESCRIBED]),
    ("prices.cache_lifetime", ["sets only the price of cache writes", "sets only the price of cache writes",
        "sets that price and the expiry of the cache"]),
];

/// Returns each kind of job with the meaning of a key in it, or `None` if the key means the same in all. `path` is as
/// in [`all`](crate::scenario::keys::all).
pub fn meanings_by_job(path: &str) -> Option<[(&'static str, &'static str); 3]> {
    static BY_PATH: LazyLock<Vec<(&str, [&str; 3])>> = LazyLock::new(|| {
        MEANINGS
            .iter()
            .flat_map(|&(paths, meanings)| paths.split_whitespace().map(move |path| (path, meanings)))
            .collect()
    });
    let covering = BY_PATH.iter().filter(|(listed, _)| is_within(path, listed));
    let (_, meanings) = covering.max_by_key(|(listed, _)| listed.len())?;
    Some(std::array::from_fn(|kind| (KINDS[kind], meanings[kind])))
}

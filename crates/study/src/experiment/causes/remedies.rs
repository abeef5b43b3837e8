//! Proposes remedies: changes to a scenario that a user could make against each cause of a loss. They are only
//! candidates, which the diagnosis then simulates.
//!
//! A candidate is written as settings joined by `+`, such as `retry.backoff=1s+retry.attempts=100`.

use std::sync::Arc;

use crate::architecture::TEACHING_PROTOCOLS;
use crate::experiment::causes::limit_outline::per_second;
use crate::experiment::causes::switches::Cause;
use crate::experiment::causes::trial::{RemedyGoal, Trial};
use crate::scenario::{Node, TEAM_SIZE, WINDOW_KEYS, is_within, keeping_retry_after};
use crate::team::{Allowed, Consistency, CountedUse, Latency, MERGE_QUEUE, Renewal};
use crate::workload::Task;

/// When two causes are remedied together, at most this many candidates against each are combined.
const MAX_JOINED: usize = 4;
/// The seconds that a slow model call of a coding agent is assumed to take.
const SLOW_LOOP_CALL: f64 = 180.0;
/// This quantile of a task's time stands for its slowest calls.
const SLOW_QUANTILE: f64 = 0.999;
/// The slowest calls are assumed to take at least this multiple of the mean time.
const MIN_SLOW_FACTOR: f64 = 1.25;
/// The multiple that is assumed if the time of a task has no distribution of its own.
const DEFAULT_SLOW_FACTOR: f64 = 2.0;

/// The proposed checkpoint interval fits this many times into a mean task.
const CHECKPOINTS_PER_TASK: f64 = 5.0;
/// The proposed heartbeat interval fits this many times into a mean task.
const HEARTBEATS_PER_TASK: f64 = 15.0;
/// The proposed time-out fits this many times into a mean task.
const TIMEOUTS_PER_TASK: f64 = 4.0;
/// The proposed lease lasts this many mean tasks.
const TASKS_PER_LEASE: f64 = 2.0;
/// The time-out that is proposed against false suspicions lasts this many mean tasks.
const TASKS_PER_LONG_TIMEOUT: f64 = 4.0;

/// Returns the key that sets when the team's prompt cache expires.
fn cache_lifetime_key(team: &Trial) -> &'static str {
    if team.scenario.mechanisms.agent_model.tool_loops().is_some() {
        "team.profile.tool_loop.cache_lifetime"
    } else if team.is_workflow() && team.scenario.team[0].profile.tokens.cache_lifetime.is_none() {
        "workload.cache_lifetime"
    } else {
        "team.profile.tokens.cache_lifetime"
    }
}

/// Returns the candidates against a cause, the smallest change first. Each is a list of settings, joined by `+`.
pub(super) fn against(cause: &Cause, team: &Trial, goal: RemedyGoal) -> Vec<String> {
    // The reruns do not measure safety, so no candidate may give up a guarantee.
    if cause.kind.key == "conflicts" && prevents_write_skew(team) {
        return Vec::new();
    }

    // A consistency policy acts only on shared files, not on the conflicts that `conflict_probability` draws.
    if cause.kind.key == "conflicts" && never_shares_a_file(team) {
        return Vec::new();
    }

    let mut candidates = usual_candidates(cause, team, goal);
    if TEACHING_PROTOCOLS.iter().any(|protocol| protocol.name == team.scenario.architecture_name) {
        candidates.retain(|candidate| !matches!(candidate.split_once('='), Some(("architecture", _))));
    }
    candidates.into_iter().map(|candidate| with_same_client(candidate, team)).collect()
}

/// Completes a candidate that changes the back-off, so that it does not also make the client ignore `Retry-After`.
fn with_same_client(candidate: String, team: &Trial) -> String {
    let mut keys = candidate.split('+').filter_map(|setting| Some(setting.split_once('=')?.0));
    match keys.find_map(|key| keeping_retry_after(key, &team.scenario.mechanisms.provider)) {
        Some((key, value)) => format!("{candidate}+{key}={value}"),
        None => candidate,
    }
}

/// Returns true if no two agents ever use the same file, and the present policy costs nothing. When in doubt, it
/// returns false.
fn never_shares_a_file(team: &Trial) -> bool {
    let scenario = &team.scenario;
    let tasks = scenario.graph.tasks();
    let are_files_known = scenario.graphs.is_none()
        && team.scenario.mechanisms.agent_model.tool_loops().is_none()
        && scenario.team.iter().all(|agent| agent.profile.learned.is_none())
        && !tasks.iter().any(Task::unfolds);
    if !are_files_known || !team.has_exclusive_tasks() || scenario.consistency != Consistency::LastWriterWins {
        return false;
    }

    let mut users = vec![0_usize; scenario.graph.artifacts().len()];
    for file in tasks.iter().flat_map(|task| task.reads.iter().chain(&task.writes)) {
        users[file.index()] += 1;
    }
    users.iter().all(|&count| count <= 1)
}

/// Returns true if optimistic control checks a file that a task only reads and another writes. Locks would not.
fn prevents_write_skew(team: &Trial) -> bool {
    if team.scenario.consistency != Consistency::Optimistic {
        return false;
    }

    let graph = &team.scenario.graph;
    let mut is_written = vec![false; graph.artifacts().len()];
    for file in graph.tasks().iter().flat_map(|task| &task.writes) {
        is_written[file.index()] = true;
    }
    let mut writers = graph.tasks().iter().filter(|task| !task.writes.is_empty());
    writers.any(|task| task.reads.iter().any(|file| is_written[file.index()] && !task.writes.contains(file)))
}

fn usual_candidates(cause: &Cause, team: &Trial, goal: RemedyGoal) -> Vec<String> {
    if cause.resource.is_some() {
        return for_resource(cause, team);
    }

    let seconds = team.task_seconds(team.workers().start);
    let mean_task = seconds.iter().sum::<f64>() / seconds.len() as f64;
    let has_loops = team.scenario.mechanisms.agent_model.tool_loops().is_some();
    let leaderless = if has_loops { "architecture=worktrees" } else { "architecture=self_claim" };

    // Intervals and time-outs are scaled to the mean duration of a task.
    let checkpoint = format!("failure.checkpoint={}", round_time(mean_task / CHECKPOINTS_PER_TASK));
    let heartbeat = round_time(mean_task / HEARTBEATS_PER_TASK);
    let timeout = round_time(mean_task / TIMEOUTS_PER_TASK);
    let enable_reassign = if team.scenario.mechanisms.failure.reassign { "" } else { "+failure.reassign=true" };
    let reassign =
        format!("failure.detector.heartbeat={heartbeat}+failure.detector.timeout={timeout}{enable_reassign}");
    let lease = format!("team.profile.lease={}", round_time(TASKS_PER_LEASE * mean_task));
    let long_timeout = round_time(TASKS_PER_LONG_TIMEOUT * mean_task);
    let cache = cache_lifetime_key(team);

    match (cause.kind.key, goal) {
        ("errors", RemedyGoal::Quality) => {
            to_strings(&["verification.by=self", "verification.by=peer", "agreement.of=3"])
        }
        ("conflicts", _) => to_strings(&["consistency=lock", "consistency=optimistic", "consistency=advisory"]),
        ("locks", RemedyGoal::Completion) => to_strings(&["consistency.lock.acquire=ordered", "consistency=lock"]),
        ("locks", _) => to_strings(&["consistency.lock.held=write", "consistency=advisory", "consistency=optimistic"]),
        ("crashes", _) => {
            let both = format!("{checkpoint}+{reassign}");
            let failover = format!("{reassign}+failure.failover=true");
            to_strings(&[&checkpoint, &reassign, &both, &failover])
        }
        ("stalls" | "variance" | "slow_member", _) => {
            to_strings(&["failure.hedge=1.5", "failure.hedge=1.2", leaderless])
        }
        ("forgotten_claims", _) => to_strings(&[&lease]),
        ("provider_errors", _) => {
            let retries = to_strings(&["retry.jitter=full", "retry.backoff=1s+retry.attempts=100", &checkpoint]);
            shorter_timeout(team).into_iter().chain(retries).collect()
        }
        ("rate_limit", _) => [to_strings(&["retry.jitter=full"]), for_rate_limits(team)].concat(),
        ("quota", _) => [doubled_quotas(team), doubled_windows(team)].concat(),
        ("model_server", _) => doubled_server_slots(team),
        ("tool_slots", _) => doubled_tool_slots(team),
        ("request_slots", _) => doubled_request_slots(team).into_iter().collect(),
        ("cache_expiry", _) => to_strings(&[&format!("{cache}=5m"), &format!("{cache}=1h")]),
        ("context_growth", _) if has_loops => to_strings(&["team.profile.tool_loop.keep_context=0"]),
        ("verification", _) => to_strings(&["verification.by=self", "verification.at=end"]),
        // Without a vote, the default would be that agents notice every error.
        ("voting", _) if overlooks_errors(team) => to_strings(&["agreement.of=1+team.profile.detection=0"]),
        ("voting", _) => to_strings(&["agreement.of=1"]),
        ("escalation", _) => {
            let rules = &team.scenario.mechanisms.hard_tasks;
            vec![format!("escalation.after={}", rules.after + 1), format!("escalation.people={}", rules.people + 1)]
        }
        ("partition", _) => to_strings(&[&reassign, "network.board=available"]),
        ("message_loss", _) => to_strings(&["network.delivery=exactly_once"]),
        ("lead", _) => to_strings(&["architecture=lead_dynamic", leaderless]),
        ("messages", RemedyGoal::Completion) => to_strings(&["network.order=causal"]),
        ("messages", RemedyGoal::Time | RemedyGoal::Cost) if team.scenario.architecture_name == "self_claim" => {
            to_strings(&["architecture.self_claim.announce=nobody"])
        }
        ("messages" | "consensus", RemedyGoal::Time | RemedyGoal::Cost) => to_strings(&[leaderless]),
        ("assignment", _) => to_strings(&["architecture=work_stealing", leaderless]),
        ("late_claims", _) => to_strings(&["architecture.self_claim.claims=at_decision"]),
        ("stale_board", _) => to_strings(&["knowledge=shared"]),
        ("rounds", _) => to_strings(&["pacing=async", leaderless]),
        ("dispatch", _) => to_strings(&["architecture=subagents"]),
        ("circuit_breaker", _) => to_strings(&[&format!("failure.breaker.pause={timeout}")]),
        ("false_suspicions", _) => vec![format!("failure.detector.timeout={long_timeout}")],
        ("dependencies" | "uneven_tasks", _) => to_strings(&["order=critical_path_first"]),
        _ => Vec::new(),
    }
}

/// Returns true if no worker notices its own errors.
fn overlooks_errors(team: &Trial) -> bool {
    let mut faults = team.workers().map(|worker| &team.scenario.team[worker].profile.fallibility);
    faults.all(|faults| faults.detection <= 0.0)
}

fn doubled_quotas(team: &Trial) -> Vec<String> {
    let quotas = team.scenario.mechanisms.provider.quotas.iter().enumerate();
    quotas.map(|(index, quota)| format!("quotas[{index}].cost={}", 2.0 * quota.cost)).collect()
}

/// Doubles each limit per hour or day in the first item of `rate_limits`, where `--rate-limit` puts it. A window that
/// another item states gives a candidate that is invalid or does not help.
fn doubled_windows(team: &Trial) -> Vec<String> {
    let mut candidates = Vec::new();
    for allowed in team.scenario.mechanisms.provider.limits.iter().flat_map(|limit| &limit.allows) {
        for (key, counts, every) in WINDOW_KEYS {
            if allowed.counts == counts && allowed.renewal == (Renewal::Window { every }) {
                candidates.push(format!("rate_limits[0].{key}={}", allowed.amount.saturating_mul(2)));
            }
        }
    }
    candidates
}

fn doubled_server_slots(team: &Trial) -> Vec<String> {
    let mut candidates = Vec::new();
    for (index, shared) in team.scenario.mechanisms.servers.iter().enumerate() {
        if let Some(slots) = shared.server.slots {
            candidates.push(format!("servers[{index}].slots={}", 2 * slots));
        }
    }
    candidates
}

/// Adapts a candidate to a document without `servers`, whose server therefore comes from a profile. Stating a server
/// would also drop its contention. Returns `None` if the server may be that of a member.
pub(super) fn for_document(candidate: &str, root: &Node) -> Option<String> {
    if root.key("servers").is_some() {
        return Some(candidate.to_owned());
    }

    let mut settings = Vec::new();
    for setting in candidate.split('+') {
        match setting.split_once('=') {
            Some(("servers[0].slots", slots)) if root.get("team.members").is_none() => {
                settings.push(format!("team.profile.server.slots={slots}"));
            }
            Some((path, _)) if is_within(path, "servers") => return None,
            _ => settings.push(setting.to_owned()),
        }
    }
    Some(settings.join("+"))
}

fn doubled_tool_slots(team: &Trial) -> Vec<String> {
    let Some(script) = team.scenario.graph.script() else { return Vec::new() };
    script.slots.tools.iter().map(|(name, slots)| format!("tools.{name}.slots={}", 2 * slots)).collect()
}

fn doubled_request_slots(team: &Trial) -> Option<String> {
    let slots = team.scenario.graph.script()?.slots.requests?;
    Some(format!("workload.requests.slots={}", 2 * slots))
}

fn to_strings(candidates: &[&str]) -> Vec<String> {
    candidates.iter().map(|&settings| settings.to_owned()).collect()
}

/// Returns the candidates against two causes that hide each other. Each candidate joins one remedy for the first cause
/// with one for the second.
pub(super) fn against_both(causes: &[Cause; 2], team: &Trial, goal: RemedyGoal) -> Vec<String> {
    // The last candidates are the largest changes.
    let [first, second] = causes.each_ref().map(|cause| {
        let mut candidates = against(cause, team, goal);
        candidates.split_off(candidates.len().saturating_sub(MAX_JOINED))
    });

    let mut joined = Vec::new();
    for a in &first {
        for b in second.iter().filter(|b| *b != a) {
            joined.push(format!("{a}+{b}"));
        }
    }
    joined
}

/// Returns a shorter time-out for model calls. The simulation does not check that slow calls still finish in time, so
/// the time-out is kept above an estimate of the slowest call.
fn shorter_timeout(team: &Trial) -> Option<String> {
    let agents = &team.scenario.team;
    // An agent that shares its profile with the previous agent has the same times, and is skipped.
    let distinct = (0..agents.len())
        .filter(|&agent| agent == 0 || !Arc::ptr_eq(&agents[agent].profile, &agents[agent - 1].profile));
    let slowest = distinct.map(|agent| slow_call_seconds(team, agent)).fold(1.0, f64::max);
    // Round up to a multiple of five seconds.
    let seconds = (slowest / 5.0).ceil() * 5.0;

    let errors = &team.scenario.mechanisms.provider.errors;
    (errors.timeout_rate > 0.0 && seconds < errors.timeout.as_secs()).then(|| format!("api_errors.timeout={seconds}s"))
}

/// Estimates the duration of an agent's slowest model calls.
fn slow_call_seconds(team: &Trial, agent: usize) -> f64 {
    if team.scenario.mechanisms.agent_model.tool_loops().is_some() {
        return SLOW_LOOP_CALL;
    }

    let longest = team.task_seconds(agent).into_iter().fold(0.0, f64::max);
    match &team.scenario.team[agent].profile.latency {
        Latency::PerTask { task, .. } => longest * (task.quantile(SLOW_QUANTILE) / task.mean()).max(MIN_SLOW_FACTOR),
        _ => DEFAULT_SLOW_FACTOR * longest,
    }
}

/// Returns other team sizes, which are tried if nothing else helps.
pub(super) fn team_sizes(team: &Trial, root: &Node) -> Vec<String> {
    let agents =
        team.scenario.mechanisms.requests.as_ref().map_or(team.scenario.team.len(), |pool| pool.slots as usize);
    let mut sizes = vec![agents.div_ceil(2)];
    if !lacks_profile_for_more_agents(root) {
        sizes.push(agents + agents.div_ceil(2));
    }
    // The command line refuses a team that is smaller than its list of members.
    let members = root.get("team.members").map_or(&[][..], Node::items);
    let listed: i128 = members.iter().map(|member| member.key("count").and_then(Node::whole).unwrap_or(1)).sum();
    sizes.retain(|&size| size as i128 >= listed);
    sizes.iter().map(|agents| format!("{TEAM_SIZE}={agents}")).collect()
}

/// Returns true if further agents would get a default profile that no member has.
fn lacks_profile_for_more_agents(root: &Node) -> bool {
    let members = root.get("team.members").map_or(&[][..], Node::items);
    root.get("team.profile").is_none()
        && !members.is_empty()
        && members.iter().all(|member| member.key("profile").is_some())
}

/// Returns the candidates against queueing for a resource: more capacity, or a service for which nobody waits.
fn for_resource(cause: &Cause, team: &Trial) -> Vec<String> {
    let named_resource =
        team.scenario.resources.iter().find(|resource| Some(&resource.name) == cause.resource.as_ref());
    let Some(resource) = named_resource else { return Vec::new() };
    // Branches are merged one at a time, so these resources cannot grow.
    if resource.name == MERGE_QUEUE || resource.name == "merging" {
        return Vec::new();
    }

    let name = &resource.name;
    let capacity = u64::from(resource.capacity);
    let mut candidates =
        Vec::from([capacity + 1, 2 * capacity].map(|capacity| format!("resources.{name}.capacity={capacity}")));
    if resource.service.is_some() {
        candidates.push(format!("resources.{name}.blocks=nobody"));
    }
    // For a capacity of 1, adding one and doubling give the same candidate.
    candidates.dedup();
    candidates
}

/// Returns the candidates against rate limits: first waiting instead of retrying, then doubling each limit.
fn for_rate_limits(team: &Trial) -> Vec<String> {
    let limits = &team.scenario.mechanisms.provider.limits;
    let mut candidates: Vec<String> =
        (0..limits.len()).map(|index| format!("rate_limits[{index}].when_limited=wait")).collect();

    for (index, limit) in limits.iter().enumerate() {
        for (place, allowed) in limit.allows.iter().enumerate() {
            let Allowed { counts, amount, renewal: Renewal::Bucket { .. } } = allowed else { continue };
            let counted = team.scenario.mechanisms.provider.counting.get(index, place);
            let key = match counts {
                CountedUse::Requests => "requests",
                CountedUse::Tokens if counted.input && counted.output => "tokens",
                CountedUse::Tokens if counted.input => "input_tokens",
                CountedUse::Tokens => "output_tokens",
            };
            let doubled = format!("rate_limits[{index}].{key}_per_minute={}", amount.saturating_mul(2));
            candidates.push(match per_second(*allowed) {
                Some(burst) => format!("{doubled}+rate_limits[{index}].burst={}", 2 * burst),
                None => doubled,
            });
        }
    }
    candidates
}

/// Returns the longest round duration that is at most `seconds`, such as `30s` for 47 seconds. The shortest result is
/// `100ms`.
fn round_time(seconds: f64) -> String {
    let steps = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1200, 1800, 3600];
    match steps.into_iter().rfind(|&step| f64::from(step) <= seconds) {
        None => {
            let tenths = (seconds * 10.0).floor().max(1.0);
            format!("{}ms", tenths * 100.0)
        }
        Some(step @ ..60) => format!("{step}s"),
        Some(step) => format!("{}m", step / 60),
    }
}

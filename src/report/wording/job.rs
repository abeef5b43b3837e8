//! Describes what a sweep has simulated: one line on the job, one on the agents, and one on the axes of a large sweep.

use crate::engine::ROUNDING_ERROR;
use crate::experiment::causes::{AgentOutline, Cause};
use crate::experiment::result::is_agents;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::demand::RequestPace;
use crate::experiment::summary::job::JobFacts;
use crate::problem::{one_line, plural};
use crate::report::listed;
use crate::report::render::number;
use crate::report::wording::outcome::between;
use crate::report::wording::{causes, conditions, limits, logged_load, team_names};
use crate::team::LimitScope;

/// A smaller serial share is not mentioned.
const NOTABLE_SERIAL: f64 = 0.005;
/// The line names at most this many shared capacities, unless all of them are limits of the provider.
const MOST_SHARED: usize = 2;
/// A longer task is given in minutes.
const MOST_PLAIN_SECONDS: f64 = 120.0;
/// How an agent of `self_claim` works if its claims are granted at once. Real agents often claim later.
const EXCLUSIVE_CLAIMS: &str = "takes a free task, and no two take the same (self_claim)";

/// Returns `Job: 40 tasks, 10 % of the work serial.`; `None` if the scenario is not available.
pub(crate) fn job_line(summary: &SweepSummary) -> Option<String> {
    let has_one_team_size = summary.largest_team.is_none();
    describe_job(summary, has_one_team_size)
}

/// Like [`job_line`], below an answer that names the team.
pub(crate) fn job_line_without_team(summary: &SweepSummary) -> Option<String> {
    describe_job(summary, false)
}

fn describe_job(summary: &SweepSummary, names_team: bool) -> Option<String> {
    let job = summary.job()?;
    // The figures are ranges, because the job can differ between the points of the sweep.
    let (fewest_tasks, most_tasks) = job.tasks;
    let (least_serial, most_serial) = job.serial;
    let count = between(fewest_tasks, most_tasks, |tasks| number::count(tasks.round() as u64));
    let about = if job.is_drawn { "about " } else { "" };

    let tasks = if job.is_open_ended {
        "tasks that keep arriving".to_owned()
    } else {
        format!("{about}{}", plural(count, "task"))
    };
    let mut parts = vec![tasks];
    if job.is_scaled {
        parts.push("growing with the team".to_owned());
    } else if most_serial >= NOTABLE_SERIAL && most_tasks > 1.0 && summary.follows_laws() {
        let share = between(least_serial, most_serial, serial_percent);
        let position = if job.is_chain_beside && least_serial < 1.0 { " (beside the rest)" } else { "" };
        parts.push(format!("{share} % of the work serial{position}"));
    }
    if names_team {
        parts.push(plural(summary.agents(0), "agent"));
    }

    let mut clauses = vec![parts.join(", ")];
    let shared = shared_capacities(job);
    if !shared.is_empty() {
        clauses.push(format!("agents share {}", listed(&shared)));
    }
    let own = limits_of_each_agent(job);
    if !own.is_empty() {
        clauses.push(format!("each agent has {}", listed(&own)));
    }
    Some(one_line(&format!("Job: {}.", clauses.join("; "))).into_owned())
}

/// Names the provider's limits on the whole team, followed by other shared capacities as far as there is room.
fn shared_capacities(job: &JobFacts) -> Vec<String> {
    let mut names = Vec::new();
    for limit in job.limits.iter().filter(|limit| limit.scope == LimitScope::Team) {
        names.push(
            limits::with_amounts(limit, "request").unwrap_or_else(|| format!("one {}", limits::bare_name(limit))),
        );
    }

    let room = MOST_SHARED.saturating_sub(names.len());
    names.extend(job.shared.iter().filter_map(other_capacity).take(room));
    names
}

fn limits_of_each_agent(job: &JobFacts) -> Vec<String> {
    let mut names = Vec::new();
    for limit in job.limits.iter().filter(|limit| limit.scope == LimitScope::Agent) {
        let name = limits::with_amounts(limit, "request");
        names.push(name.unwrap_or_else(|| format!("its own {}", limits::bare_name(limit))));
    }
    names
}

/// Names a shared capacity, unless it is one of the provider's limits.
fn other_capacity(cause: &Cause) -> Option<String> {
    match cause.kind.key {
        "rate_limit" | "quota" | "concurrency_cap" => None,
        "model_server" => Some("a model server".to_owned()),
        "tests" => Some("the test runner".to_owned()),
        "review" => Some("the reviewers".to_owned()),
        _ => Some(causes::name(cause)),
    }
}

/// States the limits under which a recording is simulated, as far as all points have the same ones.
pub(crate) fn rate_limit_line(summary: &SweepSummary) -> Option<String> {
    let mut names = Vec::new();
    for limit in &summary.job()?.limits {
        // In a recording, a request is a whole job of many calls.
        let Some(name) = limits::with_amounts(limit, "call") else { continue };
        names.push(if limit.scope == LimitScope::Agent { format!("{name} for each agent") } else { name });
    }
    (!names.is_empty()).then(|| format!("The prediction is for {}.", listed(&names)))
}

/// Returns `Agents: 30s a task, 10 % errors. They bid for tasks (contract_net).` It has only what is the
/// same at all points, so it may be `None`.
pub(crate) fn agents_line(summary: &SweepSummary) -> Option<String> {
    let (main, claims) = agents_sentences(summary)?;
    let sentences: Vec<String> = [main].into_iter().chain(claims).chain(logged_load::about_profile(summary)).collect();
    Some(one_line(&sentences.join(" ")).into_owned())
}

/// Returns the start of [`agents_line`], and its sentence on exclusive claims if that is a separate one.
pub(crate) fn agents_sentences(summary: &SweepSummary) -> Option<(String, Option<String>)> {
    let figures = summary.agent_outline().map_or_default(agent_figures).join(", ");
    let has_teams = summary.largest_team.is_some() || (summary.points > 0 && summary.agents(0) > 1);
    let has_one_architecture = has_teams && summary.architectures.len() <= 1;
    let work = if has_one_architecture { team_names::how_they_work(summary.architecture(0)) } else { None };

    let has_exclusive_claims = has_one_architecture
        && team_names::base_name(summary.architecture(0)) == "self_claim"
        && summary.agent_outline().is_some_and(|agents| agents.has_exclusive_tasks);

    let line = match work {
        _ if has_exclusive_claims && figures.is_empty() => format!("Agents: each {EXCLUSIVE_CLAIMS}."),
        _ if has_exclusive_claims => format!("Agents: {figures}."),
        Some(work) if figures.is_empty() => format!("Agents {work}."),
        Some(work) => format!("Agents: {figures}. They {work}."),
        None if figures.is_empty() => return None,
        None => format!("Agents: {figures}."),
    };
    let claims = (has_exclusive_claims && !figures.is_empty()).then(|| format!("Each {EXCLUSIVE_CLAIMS}."));
    Some((one_line(&line).into_owned(), claims))
}

fn agent_figures(agents: &AgentOutline) -> Vec<String> {
    let mut figures = Vec::new();
    if let Some(name) = &agents.profile {
        let example = if name == AgentOutline::DEFAULT_PROFILE { "example " } else { "" };
        figures.push(format!("the {example}profile {name}"));
    }
    if let Some(seconds) = agents.task_seconds.filter(|seconds| *seconds > 0.0) {
        let average = if agents.has_drawn_times { " on average" } else { "" };
        figures.push(format!("{} a task{average}", task_time(seconds)));
    } else if let Some(speed) = agents.tokens_per_second {
        figures.push(format!("{} tokens a second", number::plain(speed)));
    }
    let faults = [
        (agents.error_rate, "errors"),
        (agents.conflict_probability, "conflicts"),
        (agents.stall_rate, "stalls"),
        (agents.crash_rate, "crashes"),
        (agents.failure_rate, "failed calls"),
    ];
    for (rate, events) in faults {
        if let Some(rate) = rate.filter(|rate| *rate > 0.0) {
            figures.push(format!("{} {events}", number::percent_of(rate)));
        }
    }
    figures
}

/// Formats a share in whole percent, but keeps an exact half, as in 12.5.
fn serial_percent(share: f64) -> String {
    let percent = 100.0 * share;
    if is_whole(percent + 0.5) { format!("{percent:.1}") } else { format!("{percent:.0}") }
}

fn is_whole(value: f64) -> bool {
    (value - value.round()).abs() < ROUNDING_ERROR
}

/// Formats a whole number of seconds up to two minutes as a scenario writes it: `30s`.
fn task_time(seconds: f64) -> String {
    if is_whole(seconds) && seconds.round() <= MOST_PLAIN_SECONDS {
        format!("{seconds:.0}s")
    } else {
        number::seconds(seconds)
    }
}

/// Formats a time for a sentence, without trailing zeros up to two minutes: `6 s` or `0.12 s`.
pub(crate) fn plain_time(seconds: f64) -> String {
    if seconds <= MOST_PLAIN_SECONDS { format!("{} s", number::plain(seconds)) } else { number::seconds(seconds) }
}

/// Gives the pace of a limit on requests, and the burst that makes the job faster than that pace alone would.
pub(crate) fn pace_line(pace: RequestPace) -> String {
    let line = format!("Your limit allows a call every {}.", plain_time(pace.seconds_per_call));
    match pace.burst {
        Some(calls) => format!("{line} The time assumes that the first {} need not wait.", number::count(calls)),
        None => line,
    }
}

/// Names the baseline of a team whose agents have different profiles.
pub(crate) fn first_agent(has_lead: bool) -> &'static str {
    if has_lead { "the lead alone" } else { "the first agent alone" }
}

/// Names the one agent that speedups are over, if the other agents have another profile.
pub(crate) fn unusual_baseline(summary: &SweepSummary) -> Option<&'static str> {
    let agents = summary.agent_outline()?;
    agents.differs_from_baseline.then(|| first_agent(agents.has_lead))
}

/// Returns `Swept: 2,016 combinations of size, architecture and task time.`
pub(crate) fn swept_line(summary: &SweepSummary) -> String {
    let name = |axis: &str| match axis {
        "scaling" => "growth of the job".to_owned(),
        _ if is_agents(axis) => "size".to_owned(),
        _ => conditions::name(axis),
    };
    let axes: Vec<String> = summary.varied_axes().into_iter().map(name).collect();
    let sampled = if summary.is_sampled { "sampled " } else { "" };
    format!("Swept: {} {sampled}combinations of {}.", number::count(summary.points as u64), listed(&axes))
}

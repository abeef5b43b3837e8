//! Words what a profile knows about its log: the server, and how far a team goes beyond the logged load.

use crate::experiment::summary::SweepSummary;
use crate::problem::plural;
use crate::report::render::number;
use crate::scaling::shared_server::SharedServer;
use crate::scenario::LoggedTeam;
use crate::trace::pool::FittedLimit;

/// The mark of a team that is larger than the logged load.
pub(crate) const BEYOND_THE_LOG: &str = "beyond the log";
const REMOVES_LIMIT: &str = "--set 'rate_limits=[]' removes it";

/// Describes a server, as in "a server that runs one call at a time".
pub(crate) fn describe_server(server: SharedServer) -> String {
    let slowdown = format!("each further call slows the others by {}", number::percent_of(server.contention));
    match server.slots {
        Some(1) => "a server that runs one call at a time".to_owned(),
        Some(slots) if server.contention > 0.0 => {
            format!("a server that runs {slots} calls at a time, where {slowdown}")
        }
        Some(slots) => format!("a server that runs {slots} calls at a time"),
        None => format!("a server on which {slowdown}"),
    }
}

/// Says what a task is, or which server the agents share, if their profile has learned that from a log.
pub(crate) fn about_profile(summary: &SweepSummary) -> Option<String> {
    // The profile must be the same at all points.
    summary.agent_outline()?.profile.as_ref()?;
    let team = summary.logged_team(summary.largest_row()?)?;
    if summary.logged_team(0)?.log != team.log {
        return None;
    }

    if let Some(calls) = team.log.calls_per_task {
        let calls = plural(number::plain((calls * 10.0).round() / 10.0), "call");
        return Some(format!("A task is one run of the application, with {calls} and their tools."));
    }

    let mut sentences = Vec::new();
    if let Some(server) = team.log.server
        && !team.has_stated_servers
    {
        sentences.push(format!("The profile has {}.", describe_server(server)));
    }
    if let Some(limit) = team.log.rate_limit
        && !team.has_stated_limits
    {
        sentences.push(format!("The profile has {}; {REMOVES_LIMIT}.", describe_limit(limit)));
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

pub(crate) fn describe_limit(limit: FittedLimit) -> String {
    format!("a limit of {} a minute", plural(number::count(limit.per_minute), "call"))
}

/// Says which limit the refusals in a pool's log suggest, and how to do without it.
pub(crate) fn suggested_limit(refusals: usize, limit: FittedLimit) -> String {
    format!("{} refusals suggest {}; {REMOVES_LIMIT}.", number::count(refusals as u64), describe_limit(limit))
}

/// Says what the limits in a provider's responses come to, and how to do without them.
pub(crate) fn stated_limit(limit: FittedLimit) -> String {
    format!("For calls like these, your provider's responses state {}; {REMOVES_LIMIT}.", describe_limit(limit))
}

/// Says what the time of a team beyond the log assumes.
pub(crate) fn assumption(team: &LoggedTeam) -> Option<String> {
    let noun = team.log.noun();
    let logged = match team.log.concurrency? {
        1 => format!("The log's {noun}s ran one at a time"),
        concurrency => format!("The log rarely had over {concurrency} {noun}s at once"),
    };
    let agents = team.agents;
    Some(if team.log.server.is_some() {
        format!("{logged}, so this assumes that the fitted slowdown continues up to {agents}.")
    } else {
        format!("{logged}, so this assumes that {agents} do not slow each other down.")
    })
}

/// Names the teams that are beyond the log, for a table or a picture that cannot mark each of them.
pub(crate) fn teams_beyond(summary: &SweepSummary) -> Option<String> {
    let log = summary.team_beyond_log(summary.largest_row()?)?.log;
    let noun = log.noun();
    Some(match log.concurrency? {
        1 => format!("Teams of two or more are {BEYOND_THE_LOG}, whose {noun}s ran one at a time."),
        most => format!("Teams of over {most} are {BEYOND_THE_LOG}, which rarely had more {noun}s at once."),
    })
}

/// Explains the pale points of a picture, if it has any.
pub(crate) fn pale_points(summary: &SweepSummary) -> Option<String> {
    teams_beyond(summary).map(|sentence| format!("{sentence} Their points are pale."))
}

/// Warns that teams below the logged load may be faster than shown, if the sweep has such teams.
pub(crate) fn smaller_teams(summary: &SweepSummary) -> Option<String> {
    let team = summary.logged_team(summary.largest_row()?)?;
    let concurrency = team.log.concurrency?;
    let applies = team.log.may_include_waits() && !team.has_stated_servers && summary.smallest_team()? < concurrency;
    let (group, member) = if summary.is_pool { ("pool", "worker") } else { ("team", "agent") };
    let teams = if concurrency == 2 {
        format!("one {member} is")
    } else {
        format!("{group}s of fewer than {concurrency} {member}s are")
    };
    applies.then(|| format!("If the logged times include queueing, {teams} faster than shown."))
}

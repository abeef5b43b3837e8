//! Words for two experiments that explain a sweep's advice.
//!
//! The first experiment halves and doubles each assumption of the scenario, to find what the advice "rests on". One
//! such *study* covers one advised team, which comes first in the study's list of teams. A change that calls for
//! another team is a *weak point*. The second experiment looks for the causes of a *decline*, where larger teams are
//! slower.

use std::cmp::Ordering;

use serde_json::{Value, json};

use crate::experiment::causes::{CLEAR_LOSS, Cause, ComparedTime, DeclineCauses, Robustness, WeakPoint};
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::overload::WorstOverload;
use crate::experiment::summary::rests_on::{RestsOn, RivalTeam};
use crate::problem::{one_line, plural};
use crate::report::listed;
use crate::report::render::number;
use crate::report::wording::{causes, conditions};
use crate::scenario::Node;

/// Names of assumptions by the end of their paths. An assumption that is not listed is named by its path.
const ASSUMPTIONS: [(&str, &str); 26] = [
    ("edge_probability", "the edge probability"),
    ("conflict_probability", "the conflict probability"),
    ("error_rate", "the error rate"),
    ("crash_rate", "the crash rate"),
    ("latency", "the task time"),
    ("latency.task", "the task time"),
    ("latency.idle", "the time of an idle call"),
    ("input_tokens_per_second", "the reading speed in tokens a second"),
    ("latency.tokens_per_second", "the output speed in tokens a second"),
    ("per_message", "the number of tokens in a message"),
    ("tokens.system", "the system prompt"),
    ("briefing", "the number of tokens in a briefing"),
    ("slots", "the number of server slots"),
    ("contention", "the server's contention"),
    ("requests_per_minute", "the rate limit in requests a minute"),
    ("tokens_per_minute", "the rate limit in tokens a minute"),
    ("requests_per_hour", "the quota in requests an hour"),
    ("tokens_per_hour", "the quota in tokens an hour"),
    ("requests_per_day", "the quota in requests a day"),
    ("tokens_per_day", "the quota in tokens a day"),
    ("concurrent_calls.capacity", "the limit on concurrent calls"),
    ("escalation.after", "the number of failures before escalation"),
    ("escalation.person", "the time that a person needs for a task"),
    ("escalation.people", "the number of people on call"),
    ("interarrival", "the time between arrivals"),
    ("size", "the task size"),
];

/// Causes that stand for wasted work, which grows with the team, and the words for that work.
const WASTE: [(&str, &str); 4] = [
    ("conflicts", "attempts lost to conflicts"),
    ("late_claims", "duplicate attempts at one task"),
    ("stale_board", "attempts based on a stale board"),
    ("messages", "messages"),
];

/// A second assumption is named if its change costs at least this share of the time that the weakest point costs.
const SECOND_WEAK_POINT_SHARE: f64 = 0.9;
/// The reason for a decline names at most this many causes.
const MOST_CAUSES: usize = 3;

/// Names the assumption whose change would cost an advised team the most time.
pub(crate) fn rests_on_line(summary: &SweepSummary) -> Option<String> {
    let text = describe_study(weakest_study(summary)?, summary.has_open_sizes)?;
    Some(one_line(&text).into_owned())
}

/// Returns the sentence on the worst overload, if some team cannot keep up with its arriving tasks.
pub(crate) fn overload_line(summary: &SweepSummary) -> Option<String> {
    let text = describe_overload(summary.overload.as_ref()?)?;
    Some(one_line(&text).into_owned())
}

/// Names an assumption, as the words after "twice". A rate limit is named without its unit.
pub(in crate::report) fn assumption_name(path: &str) -> &str {
    match path.strip_prefix("rate_limits").and_then(|key| key.rsplit_once("_per_")) {
        Some((_, "minute")) => "the rate limit",
        Some(_) => "the quota",
        None => name(path),
    }
}

/// Returns the study whose advice loses the most time. Among equal losses, an unsettled study is preferred, and then
/// the earliest one.
fn weakest_study(summary: &SweepSummary) -> Option<&RestsOn> {
    summary.rests_on.iter().min_by(|a, b| {
        let larger_loss_first = b.worst_loss().total_cmp(&a.worst_loss());
        larger_loss_first.then(is_unsettled(b).cmp(&is_unsettled(a)))
    })
}

fn is_unsettled(study: &RestsOn) -> bool {
    matches!(study.result(), Some(Robustness::Studied { is_settled: false, .. }))
}

/// States how many agents would keep up under the worst overload, or that even the largest size checked would not.
fn describe_overload(worst: &WorstOverload) -> Option<String> {
    let place = conditions::settings(&worst.settings);
    // `Ok` holds a size that keeps up. `Err` holds the largest size tried, if none keeps up.
    Some(match worst.enough()? {
        Ok(size) => format!("With {place}, {} would keep up.", plural(size, "agent")),
        Err(size) => format!("With {place}, even {} would not keep up.", plural(size, "agent")),
    })
}

/// Describes the weakest point of the advice ("The advice rests most on the error rate: if that is ..."), or reports
/// that the study found no weak point.
fn describe_study(study: &RestsOn, has_open_sizes: bool) -> Option<String> {
    let result = study.result()?;
    if let Robustness::AllSwept = result {
        return Some("The axes already vary every rate, time and limit that the scenario states.".into());
    }
    let Robustness::Studied { assumptions, weak_points, is_settled, has_task_times } = result else {
        // The only remaining variant is `Robustness::TooLarge`.
        return Some(
            "What the advice rests on is not studied for a job this large; add --set diagnosis.runs=2.".into(),
        );
    };

    let has_conditions = !study.conditions.is_empty();
    let opening =
        if has_conditions { format!("With {}, the", conditions::phrase(&study.conditions)) } else { "The".to_owned() };

    let sentence = if let Some(weakest) = weak_points.first() {
        let advised_size = plural(study.teams[0].agents, "agent");
        let advice = if has_conditions { format!("advice ({advised_size})") } else { "advice".to_owned() };
        let note = second_weak_point_note(weakest, weak_points);
        format!("{opening} {advice} rests most on {}.{note}", describe_weak_point(study, weakest, has_open_sizes))
    } else {
        let limit = number::percent(CLEAR_LOSS);
        let claim = format!(
            "advised team stays within {limit} of the fastest if {} is halved or doubled",
            any_assumption(assumptions)
        );
        if *is_settled {
            format!("{opening} {claim}.")
        } else {
            format!("{opening} runs cannot tell whether the {claim}.")
        }
    };

    let untested = if *has_task_times { " The times of the listed tasks were not varied." } else { "" };
    Some(sentence + untested)
}

/// Names the tested assumptions as alternatives: `the error rate or the task time`, or `any one of 5 assumptions`.
fn any_assumption(assumptions: &[(String, Node)]) -> String {
    match assumptions {
        [(only, _)] => name(only).to_owned(),
        [(one, _), (other, _)] if name(one) != name(other) => format!("{} or {}", name(one), name(other)),
        all => format!("any one of {} assumptions", all.len()),
    }
}

/// Names another assumption that matters about as much as the `weakest` point. The text starts with a space, or is
/// empty if there is no such assumption.
fn second_weak_point_note(weakest: &WeakPoint, all: &[WeakPoint]) -> String {
    let mut other_assumptions = all.iter().filter(|point| name(&point.path) != name(&weakest.path));
    match other_assumptions.find(|point| point.time_lost >= SECOND_WEAK_POINT_SHARE * weakest.time_lost) {
        Some(second) => format!(" It rests about as much on {}.", name(&second.path)),
        None => String::new(),
    }
}

fn tested_assumptions(summary: &SweepSummary) -> Option<&[(String, Node)]> {
    let Robustness::Studied { assumptions, .. } = weakest_study(summary)?.result()? else { return None };
    Some(assumptions)
}

/// Lists the assumptions that were halved and doubled, with their values.
pub(crate) fn tested(summary: &SweepSummary) -> Option<String> {
    let all: Vec<String> = tested_assumptions(summary)?.iter().map(|(path, value)| format!("{path}={value}")).collect();
    Some(one_line(&format!("Halved and doubled, with the task graph unchanged: {}.", all.join(", "))).into_owned())
}

/// Returns the value of `answer.tested_assumptions`: their paths, or null if they were not studied.
pub(crate) fn tested_json(summary: &SweepSummary) -> Value {
    tested_assumptions(summary).map_or(Value::Null, |all| all.iter().map(|(path, _)| path.as_str()).collect())
}

/// Names the assumption at `path` in words, or returns the path if it has no name.
fn name(path: &str) -> &str {
    // Only the path tells the members of a team apart.
    if path.starts_with("team.members") || path.starts_with("escalation.profile") {
        return path;
    }
    ASSUMPTIONS.iter().find(|(end, _)| ends_with_words(path, end)).map_or(path, |(_, name)| name)
}

/// Returns true if `path` ends with `end` at a word boundary.
fn ends_with_words(path: &str, end: &str) -> bool {
    path.strip_suffix(end).is_some_and(|rest| rest.is_empty() || rest.ends_with(['.', '_']))
}

/// Names an assumption, the changed value, and the team that would then be better: "the error rate: if that is 10 %
/// instead of 5 %, use 4 agents (20 % less time)".
fn describe_weak_point(study: &RestsOn, point: &WeakPoint, has_open_sizes: bool) -> String {
    let name = name(&point.path);
    let change = describe_change(point);
    let Some(better) = point.team else {
        let requirement =
            if study.time == ComparedTime::Response { "keeps up with the arrivals" } else { "finishes reliably" };
        return format!("{name}: if that is {change}, none of these teams {requirement}");
    };

    // A search would not be confined to the sizes that were compared.
    if has_open_sizes {
        let team = other_team(study.teams[better].agents, study.teams[0].agents);
        return format!("{name}: if that is {change}, {team} is better");
    }
    let gain = describe_gain(point, study.time);
    format!("{name}: if that is {change}, use {} ({gain})", rival_name(&study.teams[better], &study.teams[0]))
}

/// Describes a team of `agents` by how it differs from the `advised` size, without naming its own.
pub(super) fn other_team(agents: u32, advised: u32) -> &'static str {
    match agents.cmp(&advised) {
        Ordering::Greater => "a larger team",
        Ordering::Less => "a smaller team",
        Ordering::Equal => "another kind of team",
    }
}

/// Returns `10 % instead of 5 %`. A value with parentheses, such as a distribution, is only `doubled` or `halved`.
fn describe_change(point: &WeakPoint) -> String {
    if point.stated.text().is_some_and(|text| text.contains('(')) {
        return if point.is_doubled { "doubled" } else { "halved" }.to_owned();
    }

    let key = point.path.rsplit('.').next().unwrap_or(&point.path);
    let show = |value: &Node| conditions::value(key, &value.to_string());
    format!("{} instead of {}", show(&point.changed), show(&point.stated))
}

/// Says what the better team would gain over the advised team after the change.
fn describe_gain(point: &WeakPoint, time: ComparedTime) -> String {
    if point.overloads_advised {
        return "the advised team would be overloaded".to_owned();
    }
    if point.time_lost.is_infinite() {
        return "the advised team would often not finish".to_owned();
    }

    let saved = number::whole_percent(point.time_saved);
    match time {
        ComparedTime::Job => format!("{saved} less time"),
        ComparedTime::Response => format!("{saved} shorter response time"),
        ComparedTime::PerTask => format!("{saved} less time per task"),
    }
}

/// Names a team by its size, and by the architecture and settings in which it differs from the advised team.
fn rival_name(rival: &RivalTeam, advised: &RivalTeam) -> String {
    let mut differences = Vec::new();
    if rival.agents > 1 && rival.architecture != advised.architecture {
        differences.push(rival.architecture.clone());
    }
    differences.extend(
        rival
            .settings
            .iter()
            .filter(|setting| !advised.settings.contains(setting))
            .map(|setting| conditions::choice(setting)),
    );

    let size = plural(rival.agents, "agent");
    if differences.is_empty() { size } else { format!("{size} with {}", listed(&differences)) }
}

/// Returns the value of `answer.rests_on`: the changes that call for another team, or null if that was not studied.
pub(crate) fn rests_on_json(summary: &SweepSummary) -> Value {
    if tested_assumptions(summary).is_none() {
        return Value::Null;
    }

    let mut all: Vec<(&RestsOn, &WeakPoint)> =
        summary.rests_on.iter().flat_map(|study| study.weak_points().iter().map(move |point| (study, point))).collect();
    all.sort_by(|(_, a), (_, b)| b.time_lost.total_cmp(&a.time_lost));
    all.into_iter().map(|(study, point)| weak_point_json(study, point)).collect()
}

fn weak_point_json(study: &RestsOn, point: &WeakPoint) -> Value {
    let team = point.team.map(|team| &study.teams[team]);
    json!({
        "set": format!("{}={}", point.path, point.changed),
        "agents": team.map(|team| team.agents),
        "architecture": team.map(|team| &team.architecture),
        "time_lost": (point.time_lost * 1e4).round() / 1e4,
        "row": team.map(|team| team.point),
        "advised_row": study.teams[0].point,
    })
}

/// Returns the reason for a decline, as the words after "because"; `None` if no cause was found.
pub(in crate::report) fn reason(decline_causes: &DeclineCauses) -> Option<String> {
    let waste = WASTE.iter().find(|(key, _)| has_cause(decline_causes, key)).map(|(_, words)| *words);
    let limits: Vec<String> =
        decline_causes.causes.iter().filter(|cause| cause.is_shared_limit()).map(causes::name).collect();
    if let Some(waste) = waste
        && limits.len() >= 2
    {
        return Some(format!("{waste} compete for {}", listed(&limits)));
    }
    if let Some(reason) = decline_causes.causes.iter().find_map(|cause| overuse(decline_causes, cause, waste)) {
        return Some(reason);
    }

    let names: Vec<String> =
        decline_causes.causes.iter().take(MOST_CAUSES).map(|cause| cause_name(decline_causes, cause)).collect();
    (!names.is_empty()).then(|| format!("of {}", listed(&names)))
}

fn has_cause(decline_causes: &DeclineCauses, key: &str) -> bool {
    decline_causes.causes.iter().any(|cause| cause.kind.key == key)
}

/// Explains how wasted work uses up the capacity that `cause` names, as in "messages overload the shared model server".
/// Returns `None` if the cause is not such a capacity, or if the explanation needs a `waste` and none was found.
fn overuse(decline_causes: &DeclineCauses, cause: &Cause, waste: Option<&str>) -> Option<String> {
    match cause.kind.key {
        "rate_limit" | "quota" => waste.map(|waste| format!("{waste} use up {}", cause.kind.name)),
        "model_server" => waste.map(|waste| format!("{waste} overload the shared model server")),
        "escalation" if has_cause(decline_causes, "conflicts") && decline_causes.has_person => {
            Some("conflicts send more tasks to a person".to_owned())
        }
        _ if cause.resource.is_some() => waste.map(|waste| format!("{waste} queue for {}", causes::name(cause))),
        _ => None,
    }
}

fn cause_name(decline_causes: &DeclineCauses, cause: &Cause) -> String {
    let is_person = cause.kind.key == "escalation" && decline_causes.has_person;
    if is_person { "tasks that wait for a person".into() } else { causes::name(cause) }
}

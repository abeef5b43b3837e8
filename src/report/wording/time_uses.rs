//! Names the uses of a team's time, such as work, coordination, and waiting for each of several causes.
//!
//! The uses show where the time went; `experiment::causes` explains why. A use is identified by its index in `USES`.
//! Every use other than work limits the team's speed, and is reported as a `Limit`. A *lost step* is a step whose
//! result was not used, for example because another agent had claimed the same task first.

use crate::engine::{ROUNDING_ERROR, Time};
use crate::experiment::TimeShares;
use crate::record::{Ending, IncidentKind, Metrics, WaitCause};
use crate::report::render::number;

/// A smaller share of the team's time is not named.
pub(in crate::report) const WORTH_NAMING: f64 = 0.05;
/// A list of uses names at most this many.
const MOST_NAMED: usize = 3;

// Each of these names replaces the general one if it describes the main cause of a run's lost steps.
const DUPLICATED_WORK_NAME: &str = "duplicated work";
const BLOCKED_CLAIMS_NAME: &str = "blocked claims";
const REASSIGNED_WORK_NAME: &str = "work taken from agents that were only silent";
const CUT_OFF_CALLS_NAME: &str = "calls cut off at the limit";

/// One way in which a team spends its time.
pub(in crate::report) struct TimeUse {
    /// The key under which `TimeShares` holds the share of this use.
    key: &'static str,
    /// The label in pictures and tables.
    pub(in crate::report) short: &'static str,
    /// The name in a sentence.
    pub(in crate::report) name: &'static str,
}

/// The number of entries in `USES`.
pub(in crate::report) const COUNT: usize = 15;
/// Index of the time that is spent on work.
pub(in crate::report) const WORK: usize = 0;
/// Index of the service at shared resources.
pub(in crate::report) const SERVICE: usize = 1;
/// Index of coordination.
pub(in crate::report) const COORDINATION: usize = 2;
// The indices of the causes of waiting.
const DEPENDENCIES: usize = 3;
const LEAD: usize = 4;
const LOCK: usize = 5;
const QUEUE: usize = 6;
const BARRIER: usize = 7;
const MESSAGES: usize = 8;
const BACKOFF: usize = 9;
const OFFLINE: usize = 10;
const NO_TASK: usize = 11;
/// Index of the waiting for an unknown cause, the last cause of waiting.
pub(in crate::report) const UNKNOWN: usize = 12;
/// Index of lost steps.
const LOST: usize = 13;

/// All uses of time, in the order in which they are stacked in pictures. The index of a use also selects its colour.
#[rustfmt::skip]
pub(in crate::report) static USES: [TimeUse; COUNT] = [
    TimeUse { key: "work", short: "work", name: "work" },
    TimeUse { key: "service", short: "service", name: "service at shared resources" },
    TimeUse { key: "coordination", short: "coordination", name: "coordination" },
    TimeUse { key: "dependencies", short: "dependencies", name: "waiting for dependencies" },
    TimeUse { key: "lead", short: "lead", name: "waiting for the lead" },
    TimeUse { key: "lock", short: "lock", name: "waiting for a lock" },
    TimeUse { key: "queue", short: "queue", name: "waiting in a queue" },
    TimeUse { key: "barrier", short: "barrier", name: "waiting at the barrier" },
    TimeUse { key: "messages", short: "messages", name: "waiting for messages" },
    TimeUse { key: "backoff", short: "back-off", name: "waiting for a rate limit or a retry" },
    TimeUse { key: "down", short: "offline", name: "offline after a crash" },
    TimeUse { key: "none", short: "no task", name: "agents without a task" },
    TimeUse { key: "unknown", short: "cause not recorded", name: "waiting for a cause that is not recorded" },
    TimeUse { key: "lost", short: "duplicated or interrupted", name: "duplicated or interrupted work" },
    TimeUse { key: "rework", short: "errors or conflicts", name: "work wasted on errors or conflicts" },
];

/// Returns the label in a table and the name in a sentence, for each use of time and for two specific kinds of lost steps.
pub(crate) fn words() -> impl Iterator<Item = (&'static str, &'static str)> {
    USES.iter()
        .map(|time_use| (time_use.short, time_use.name))
        .chain([DUPLICATED_WORK_NAME, BLOCKED_CLAIMS_NAME].map(|name| (name, name)))
}

/// Lists the first few notable shares of time, each with its name. The `shares` must be in descending order.
fn largest_shares(shares: impl Iterator<Item = (String, f64)>) -> String {
    let named = shares.filter(|(_, share)| *share >= WORTH_NAMING).take(MOST_NAMED);
    let named: Vec<String> = named.map(|(name, share)| format!("{name} {}", number::percent(share))).collect();
    if named.is_empty() { "nearly all of it is work".to_owned() } else { named.join(", ") }
}

/// Returns one line on the largest uses of time besides work.
pub(in crate::report) fn where_time_went(shares: impl Iterator<Item = (String, f64)>) -> String {
    format!("where the time went: {}", largest_shares(shares))
}

/// Returns the word for a use of time in pictures, where waiting stands beside other uses.
pub(in crate::report) fn use_label(index: usize) -> String {
    let short = USES.get(index).map_or("", |time_use| time_use.short);
    if is_waiting(index) { format!("waiting: {short}") } else { short.to_owned() }
}

/// Returns the label of a part of a `TimeBudget`, given its key.
pub(in crate::report) fn part_label(key: &'static str) -> &'static str {
    USES.iter().find(|time_use| time_use.key == key).map_or(key, |time_use| time_use.short)
}

/// Names what a step of a workflow waits for, as in `waits for a free slot`, if that is one of its limits.
pub(in crate::report) fn awaited_slot(cause: WaitCause) -> Option<&'static str> {
    match cause {
        WaitCause::MODEL_SERVER => Some("for the model server"),
        WaitCause::TOOL_SLOT => Some("for a slot of the tool"),
        WaitCause::FREE_SLOT => Some("for a free slot"),
        _ => None,
    }
}

/// Returns the index in [`USES`] of a cause of waiting.
pub(in crate::report) fn of_cause(cause: WaitCause) -> usize {
    match cause {
        WaitCause::Dependencies => DEPENDENCIES,
        WaitCause::Lead => LEAD,
        WaitCause::Lock => LOCK,
        WaitCause::Queue(_) => QUEUE,
        WaitCause::Barrier => BARRIER,
        WaitCause::Messages => MESSAGES,
        WaitCause::Backoff | WaitCause::Quota => BACKOFF,
        WaitCause::Down => OFFLINE,
        WaitCause::Nothing => NO_TASK,
    }
}

/// Returns the share of the team's time for every use, in the order of [`USES`].
pub(in crate::report) fn all(shares: &TimeShares) -> [f64; COUNT] {
    std::array::from_fn(|index| {
        let key = USES[index].key;
        if is_waiting(index) { shares.cause(key) } else { shares.part(key) }
    })
}

fn is_waiting(index: usize) -> bool {
    (DEPENDENCIES..=UNKNOWN).contains(&index)
}

/// A use of time other than work, with its share of the team's time.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::report) struct Limit {
    /// The label in a table.
    pub(in crate::report) short: String,
    /// The name in a sentence.
    pub(in crate::report) name: String,
    /// The index of the use in `USES`.
    index: usize,
    /// Share of the team's time.
    pub(in crate::report) share: f64,
    /// True for waiting.
    pub(in crate::report) is_waiting: bool,
}

/// Returns all uses of time other than work, the largest first. Every named queue is a separate entry.
pub(in crate::report) fn limits(shares: &TimeShares) -> Vec<Limit> {
    let mut limits = Vec::new();
    for (index, (time_use, share)) in USES.iter().zip(all(shares)).enumerate().filter(|(index, _)| *index != WORK) {
        let limit = Limit {
            short: time_use.short.to_owned(),
            name: time_use.name.to_owned(),
            index,
            share,
            is_waiting: is_waiting(index),
        };
        if index == QUEUE && !shares.queues.is_empty() {
            limits.extend(split_by_queue(limit, shares));
        } else if index == SERVICE
            && let [(resource, _)] = shares.queues.as_slice()
        {
            // The time of service is not split by resource, so a resource can be named only if it is the only one.
            limits.push(Limit { name: format!("service at {resource}"), ..limit });
        } else {
            limits.push(limit);
        }
    }

    // The sort is stable: equal shares keep this order.
    limits.sort_by(|a, b| b.share.total_cmp(&a.share));
    limits
}

/// Splits the time in `all_queues` into an entry for each named queue, and a last entry for the queues of all further
/// resources.
fn split_by_queue(all_queues: Limit, shares: &TimeShares) -> Vec<Limit> {
    let mut limits = Vec::new();
    for (resource, share) in &shares.queues {
        let short = queue_name(resource);
        limits.push(Limit { name: format!("waiting in the {short}"), short, share: *share, ..all_queues });
    }

    let named_share: f64 = shares.queues.iter().map(|(_, share)| share).sum();
    let rest = all_queues.share - named_share;
    limits.push(Limit { share: if rest > ROUNDING_ERROR { rest } else { 0.0 }, ..all_queues });
    limits
}

/// Renames the back-off entry to mention the quota, if `has_waited_for_quota`.
pub(in crate::report) fn name_quota_waits(limits: &mut [Limit], has_waited_for_quota: bool) {
    if !has_waited_for_quota {
        return;
    }
    for limit in limits.iter_mut().filter(|limit| limit.index == BACKOFF) {
        "quota or retry".clone_into(&mut limit.short);
        "waiting for the quota or a retry".clone_into(&mut limit.name);
    }
}

/// Returns `queue tests` for the resource `tests`. A name that already ends in "queue" is unchanged.
pub(in crate::report) fn queue_name(resource: &str) -> String {
    if resource.ends_with("queue") { resource.to_owned() } else { format!("queue {resource}") }
}

/// Returns the `limits` of a run. The entry for lost steps is renamed after its main cause, such as duplicated work.
pub(in crate::report) fn limits_of_run(run: &Metrics, queues: &[String]) -> Vec<Limit> {
    let mut limits = limits(&TimeShares::new(&run.budget, queues));
    name_quota_waits(&mut limits, run.quota_wait_s > 0);

    if let Some(name) = lost_steps_name(run) {
        for limit in limits.iter_mut().filter(|limit| limit.short == USES[LOST].short) {
            name.clone_into(&mut limit.name);
        }
    }
    limits
}

/// Names the lost steps of a run after their main cause. Returns `None` if no specific cause stands out.
fn lost_steps_name(run: &Metrics) -> Option<&'static str> {
    // In a completed run every task is done, so a step that the end cut off was repeating the work of another step.
    let cut_duplicates = if run.ending == Ending::Completed { run.cut_steps } else { 0 };
    let duplicates = run.lost_claims + cut_duplicates;
    // `temporal_violations` is the metric that counts blocked claims.
    let blocked_claims = run.temporal_violations;
    if duplicates > 0 && duplicates >= blocked_claims {
        // A false suspicion is a live agent that was taken to have crashed.
        let has_false_suspicions = run.incidents.of(IncidentKind::FalseSuspicion) > 0;
        // Reassignments are the main cause if they account for more than half of the duplicates.
        let is_mostly_reassigned =
            has_false_suspicions && 2 * run.incidents.of(IncidentKind::Reassignment) > duplicates;
        return Some(if is_mostly_reassigned { REASSIGNED_WORK_NAME } else { DUPLICATED_WORK_NAME });
    }
    if blocked_claims > 0 {
        return Some(BLOCKED_CLAIMS_NAME);
    }

    // The time limit gets the blame only if there is no sign of another cause.
    let was_cut_off = run.ending == Ending::OutOfTime && run.cut_steps > 0;
    let has_calls_besides_attempts = run.llm_calls > run.attempts;
    let has_offline_time = run.budget.waiting_by_cause.down > Time::ZERO;
    let has_other_cause = has_calls_besides_attempts || has_offline_time;
    (was_cut_off && !has_other_cause).then_some(CUT_OFF_CALLS_NAME)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::TimeBudget;

    fn budget(waits: &[(WaitCause, u32)]) -> TimeBudget {
        let mut budget = TimeBudget { work: Time::from_us(40), ..TimeBudget::default() };
        for &(cause, us) in waits {
            budget.waiting_by_cause.add(cause, Time::from_us(u64::from(us)));
        }
        budget.set_waiting(budget.waiting_by_cause.total());
        budget
    }

    #[test]
    fn uses_of_time_cover_the_whole_budget() {
        let causes = [
            (WaitCause::Dependencies, 1),
            (WaitCause::Lead, 2),
            (WaitCause::Lock, 3),
            (WaitCause::Queue(0), 4),
            (WaitCause::Barrier, 5),
            (WaitCause::Messages, 6),
            (WaitCause::Backoff, 7),
            (WaitCause::Down, 8),
            (WaitCause::Nothing, 9),
        ];
        let budget = TimeBudget { lost: Time::from_us(10), rework: Time::from_us(5), ..budget(&causes) };
        let all = all(&TimeShares::new(&budget, &[]));
        let percent = |share: f64| (share * 100.0).round() as u32;
        assert_eq!(all.map(percent), [40, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 0, 10, 5]);
        for (cause, us) in causes {
            assert_eq!(percent(all[of_cause(cause)]), us, "{cause:?}");
        }
    }

    #[test]
    fn bottlenecks_are_sorted_by_share_of_time_and_queues_are_named() {
        let waits = [(WaitCause::Queue(0), 10), (WaitCause::Queue(1), 30), (WaitCause::Lead, 20)];
        let queues = ["tests", "review"].map(str::to_owned);
        let limits = limits(&TimeShares::new(&budget(&waits), &queues));
        let named: Vec<(&str, f64)> = limits.iter().take(4).map(|limit| (limit.name.as_str(), limit.share)).collect();
        let expected = [
            ("waiting in the queue review", 0.3),
            ("waiting for the lead", 0.2),
            ("waiting in the queue tests", 0.1),
            ("service at shared resources", 0.0),
        ];
        assert_eq!(named, expected);
        assert_eq!(limits[0].short, "queue review");
        // Without names all queues are one.
        let limits = super::limits(&TimeShares::new(&budget(&waits), &[]));
        assert_eq!((limits[0].name.as_str(), limits[0].share), ("waiting in a queue", 0.4));
    }

    #[test]
    fn lost_time_is_labelled_with_its_cause() {
        let mut run = Metrics { budget: budget(&[]), ..Metrics::default() };
        run.budget.lost = Time::from_us(10);
        let first = |run: &Metrics| limits_of_run(run, &[])[0].name.clone();
        assert_eq!(first(&run), "duplicated or interrupted work");
        run.temporal_violations = 2;
        assert_eq!(first(&run), "blocked claims");
        run.lost_claims = 2;
        assert_eq!(first(&run), "duplicated work");

        // A step that the end of the run cuts off counts as a duplicate only if all tasks are done.
        run.temporal_violations = 0;
        run.lost_claims = 0;
        run.cut_steps = 1;
        assert_eq!(first(&run), "duplicated work");
        run.ending = Ending::OutOfTime;
        assert_eq!(first(&run), "calls cut off at the limit");
        run.llm_calls = 1;
        assert_eq!(first(&run), "duplicated or interrupted work");
    }
}

//! Uses of a team's time in words: the parts of its time budget with the waiting by cause, and the change that would help
//! against each.

use crate::architecture::{ArchitectureEntry, ProtocolSpec, protocol};
use crate::engine::Time;
use crate::experiment::TimeShares;
use crate::record::{AddedFigure, Ending, IncidentKind, Metrics, WaitCause};
use crate::team::MERGE_QUEUE;

/// Name and advice of time that lost claims cost.
const DUPLICATED: (&str, &str) =
    ("duplicated work", "grant claims at the decision (claims: at_decision), or assign the tasks");
/// Name and advice of time that claims of blocked tasks cost.
const BLOCKED: (&str, &str) = ("blocked claims", "claim only what is ready");
/// Name and advice of time lost because working agents were suspected.
const REASSIGNED: (&str, &str) = ("work taken from agents that were only silent", "raise failure.detector.timeout");
/// Name and advice of calls that were under way when the run reached a limit.
const CUT_OFF: (&str, &str) = ("calls cut off at the limit", "raise the limit");

/// Name and advice of the back-off in runs that use up a quota.
const QUOTA: (&str, &str) = ("waiting for the quota or a retry", "use fewer tokens, a cheaper model or a larger quota");
/// Advice against idle agents in runs in which a person does tasks.
const PEOPLE: &str = "escalate fewer tasks to a person, raise escalation.people, or shorten the critical path";

/// Advice against waiting in the merge queue, which serves one branch at a time.
const MERGES: &str = "shorten the merges (consistency.worktree.merge), merge larger tasks less often, or keep tasks that write the same file apart";

/// Use of a team's time.
pub(in crate::report) struct TimeUse {
    /// Name of the part of the budget, or of the cause of waiting.
    key: &'static str,
    /// Word in pictures and tables.
    pub(in crate::report) short: &'static str,
    /// Name in a verdict.
    name: &'static str,
    /// Change that would help every team, but those of [`SPECIAL`]; empty if none is known.
    advice: &'static str,
}

/// Number of uses of time.
pub(in crate::report) const COUNT: usize = 15;
/// Index of the time that is spent on work.
pub(in crate::report) const WORK: usize = 0;
/// Index of the service at shared resources.
pub(in crate::report) const SERVICE: usize = 1;
/// Index of coordination.
pub(in crate::report) const COORDINATION: usize = 2;
/// Index of the waiting for dependencies, the first cause of waiting.
const FIRST_CAUSE: usize = 3;
const QUEUE: usize = 6;
const MESSAGES: usize = 8;
const NO_TASK: usize = 11;
/// Index of the waiting for an unknown cause, the last cause of waiting.
pub(in crate::report) const UNKNOWN: usize = 12;
/// Index of lost steps.
pub(in crate::report) const LOST: usize = 13;
/// Index of rework.
pub(in crate::report) const REWORK: usize = 14;

/// All uses of time, in the order in which they are stacked in pictures. The index is the number of the colour.
#[rustfmt::skip]
pub(in crate::report) static USES: [TimeUse; COUNT] = [
    TimeUse { key: "work", short: "work", name: "work", advice: "" },
    TimeUse { key: "service", short: "service", name: "service at shared resources",
        advice: "make the service shorter, or let the agents go on meanwhile (blocks: nobody)" },
    TimeUse { key: "coordination", short: "coordination", name: "coordination",
        advice: "spend fewer or shorter calls on coordination, or use fewer agents" },
    TimeUse { key: "dependencies", short: "dependencies", name: "waiting for dependencies",
        advice: "shorten the critical path" },
    TimeUse { key: "lead", short: "lead", name: "waiting for the lead",
        advice: "let the lead assign more per call, give it fewer workers, or use self_claim" },
    TimeUse { key: "lock", short: "lock", name: "waiting for a lock",
        advice: "hold the lock for less of the call, or split the file" },
    TimeUse { key: "queue", short: "queue", name: "waiting in a queue", advice: "raise the capacity of the resource, or shorten its service" },
    TimeUse { key: "barrier", short: "barrier", name: "waiting at the barrier",
        advice: "remove the rounds, or balance the tasks" },
    TimeUse { key: "messages", short: "messages", name: "waiting for messages",
        advice: "make messages faster, or wait for fewer of them" },
    TimeUse { key: "backoff", short: "back-off", name: "waiting for a rate limit or a retry",
        advice: "raise the rate limit, use fewer tokens, or make failures rarer" },
    TimeUse { key: "down", short: "offline", name: "offline after a crash",
        advice: "make crashes rarer, or recover faster" },
    TimeUse { key: "none", short: "no task", name: "agents without a task",
        advice: "smaller tasks, spread more evenly over the agents and over time" },
    TimeUse { key: "unknown", short: "cause not recorded", name: "waiting for a cause that is not recorded", advice: "" },
    TimeUse { key: "lost", short: "lost steps", name: "wasted calls",
        advice: "make crashes and calls without effect rarer" },
    TimeUse { key: "rework", short: "rework", name: "rework",
        advice: "lower the error rate, or keep tasks that write the same file apart" },
];

/// Condition on a protocol.
type OfProtocol = fn(&ProtocolSpec) -> bool;

/// Changes that help teams under certain protocols instead of the usual one. The first that applies is taken.
static SPECIAL: [(usize, OfProtocol, &str); 4] = [
    (
        COORDINATION,
        |protocol| protocol.handlers.is_some(),
        "exchange fewer messages, or let the harness do it (run_by: harness)",
    ),
    (
        COORDINATION,
        |protocol| protocol.has_lead,
        "let the lead assign more tasks per call, or give the lead a faster model",
    ),
    (
        MESSAGES,
        |protocol| protocol.has_lead,
        "make messages faster, or wait for fewer of them; a lead that waits for reports does no tasks",
    ),
    (
        NO_TASK,
        |protocol| protocol.keeps_owners,
        "a protocol in which free agents take work (self_claim, work_stealing), as the assignment is uneven; then smaller tasks",
    ),
];

/// Returns the change that would help a team against a use of time; empty if none is known.
pub(in crate::report) fn advice(index: usize, architecture: &str, agents: u32) -> &'static str {
    let protocol = protocol(architecture).filter(|_| agents > 1);
    let protocol = protocol.map(ArchitectureEntry::default_spec).unwrap_or_default();
    let special = SPECIAL.iter().find(|(of, applies, _)| *of == index && applies(&protocol));
    special.map_or_else(|| USES.get(index).map_or("", |of| of.advice), |(.., advice)| advice)
}

/// Returns the uses of time: the word in a table, the name in a verdict, and the change that would help, if one is known.
pub fn words() -> impl Iterator<Item = (&'static str, &'static str, &'static str)> {
    let lost_claims = [("duplicated work", DUPLICATED.0, DUPLICATED.1), ("blocked claims", BLOCKED.0, BLOCKED.1)];
    USES.iter().map(|of| (of.short, of.name, of.advice)).chain(lost_claims)
}

/// Returns the word for a use of time in pictures, where waiting stands beside other uses.
pub(in crate::report) fn use_label(index: usize) -> String {
    let short = USES.get(index).map_or("", |of| of.short);
    if is_waiting(index) { format!("waiting: {short}") } else { short.to_owned() }
}

/// Index of the use of time that a cause of waiting is.
pub(in crate::report) fn of_cause(cause: WaitCause) -> usize {
    match cause {
        WaitCause::Dependencies => FIRST_CAUSE,
        WaitCause::Lead => 4,
        WaitCause::Lock => 5,
        WaitCause::Queue(_) => QUEUE,
        WaitCause::Barrier => 7,
        WaitCause::Messages => 8,
        WaitCause::Backoff => 9,
        WaitCause::Down => 10,
        WaitCause::Nothing => 11,
    }
}

/// Shares of all uses, in the order of [`USES`].
pub(in crate::report) fn all(shares: &TimeShares) -> [f64; COUNT] {
    std::array::from_fn(|index| {
        let key = USES[index].key;
        if is_waiting(index) { shares.cause(key) } else { shares.part(key) }
    })
}

fn is_waiting(index: usize) -> bool {
    (FIRST_CAUSE..=UNKNOWN).contains(&index)
}

/// Cause of time that is not work.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::report) struct Limit {
    /// Word in a table.
    pub(in crate::report) short: String,
    /// Name in a verdict.
    pub(in crate::report) name: String,
    /// Index of the use of time.
    index: usize,
    /// Change that would help against this cause whatever the protocol, if there is one.
    own_advice: Option<&'static str>,
    /// Share of the team's time.
    pub(in crate::report) share: f64,
    /// True for waiting.
    pub(in crate::report) is_waiting: bool,
}

impl Limit {
    /// Returns the change that would help a team; empty if none is known.
    pub(in crate::report) fn advice(&self, architecture: &str, agents: u32) -> &'static str {
        self.own_advice.unwrap_or_else(|| advice(self.index, architecture, agents))
    }
}

/// Returns all causes of time that is not work, the largest first; every named queue is a cause of its own.
pub(in crate::report) fn limits(shares: &TimeShares) -> Vec<Limit> {
    let mut limits = Vec::new();
    for (index, (of, share)) in USES.iter().zip(all(shares)).enumerate().filter(|(index, _)| *index != WORK) {
        let limit = Limit {
            short: of.short.to_owned(),
            name: of.name.to_owned(),
            index,
            own_advice: None,
            share,
            is_waiting: is_waiting(index),
        };
        match (index, shares.queues.as_slice()) {
            (QUEUE, queues) if !queues.is_empty() => {
                let named = |(queue, share): &(String, f64)| Limit {
                    short: queue_name(queue),
                    name: format!("waiting in the {}", queue_name(queue)),
                    own_advice: (queue == MERGE_QUEUE).then_some(MERGES),
                    share: *share,
                    ..limit.clone()
                };
                limits.extend(queues.iter().map(named));
                let known: f64 = queues.iter().map(|(_, share)| share).sum();
                // Queues of further resources; what rounding leaves is none.
                limits.push(Limit { share: if share - known > 1e-9 { share - known } else { 0.0 }, ..limit });
            }
            (SERVICE, [(resource, _)]) => limits.push(Limit { name: format!("service at {resource}"), ..limit }),
            _ => limits.push(limit),
        }
    }
    // The sort is stable: equal shares keep this order.
    limits.sort_by(|a, b| b.share.total_cmp(&a.share));
    limits
}

/// Adapts the causes to runs that have used up a quota, or have given tasks to a person.
pub(in crate::report) fn blame_outside_waits(limits: &mut [Limit], has_stalled: bool, has_person: bool) {
    for limit in limits {
        if has_stalled && limit.index == of_cause(WaitCause::Backoff) {
            (limit.name, limit.own_advice) = (QUOTA.0.to_owned(), Some(QUOTA.1));
        } else if has_person && [FIRST_CAUSE, NO_TASK].contains(&limit.index) {
            limit.own_advice = Some(PEOPLE);
        }
    }
}

/// Returns the name of a queue: that of its resource, after the word "queue" unless it ends so itself.
pub(in crate::report) fn queue_name(resource: &str) -> String {
    if resource.ends_with("queue") { resource.to_owned() } else { format!("queue {resource}") }
}

/// Returns the causes of a run. Its lost time is named by the claims that caused it.
pub(in crate::report) fn limits_of_run(run: &Metrics, queues: &[String]) -> Vec<Limit> {
    let mut limits = limits(&TimeShares::new(&run.budget, queues));
    let has = |figure| run.incidents.added(figure) > 0;
    blame_outside_waits(&mut limits, has(AddedFigure::QuotaWaitSeconds), has(AddedFigure::PersonTasks));
    // In a completed run every task is done: a step that the end has cut off repeats the work of another one.
    let duplicates = run.lost_claims + if run.ending == Ending::Completed { run.cut_steps } else { 0 };
    let [suspected, reassigned] =
        [IncidentKind::FalseSuspicion, IncidentKind::Reassignment].map(|it| run.incidents.of(it));
    let has_other_losses = run.llm_calls > run.attempts || run.budget.waiting_by_cause.down > Time::ZERO;
    let (name, advice) = if duplicates > 0 && duplicates >= run.temporal_violations {
        if suspected > 0 && 2 * reassigned > duplicates { REASSIGNED } else { DUPLICATED }
    } else if run.temporal_violations > 0 {
        BLOCKED
    } else if run.ending == Ending::OutOfTime && run.cut_steps > 0 && !has_other_losses {
        CUT_OFF
    } else {
        return limits;
    };
    for limit in limits.iter_mut().filter(|limit| limit.short == USES[LOST].short) {
        (limit.name, limit.own_advice) = (name.to_owned(), Some(advice));
    }
    limits
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::architecture::ARCHITECTURES;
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
    fn every_use_is_a_part_of_the_budget_and_together_they_are_the_whole() {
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
    fn the_largest_cause_comes_first_and_a_queue_has_its_name() {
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
        assert_eq!(
            (limits[0].short.as_str(), limits[0].advice("self_claim", 4)),
            ("queue review", "raise the capacity of the resource, or shorten its service")
        );
        // Without names all queues are one.
        let limits = super::limits(&TimeShares::new(&budget(&waits), &[]));
        assert_eq!((limits[0].name.as_str(), limits[0].share), ("waiting in a queue", 0.4));
    }

    #[test]
    fn advice_is_about_what_the_team_has() {
        let all = |architecture| [COORDINATION, MESSAGES, NO_TASK].map(|index| advice(index, architecture, 4));
        for leaderless in ["debate", "consensus", "self_claim", "peer_review", "independent"] {
            assert!(all(leaderless).iter().all(|advice| !advice.contains("lead")), "{leaderless}");
        }
        assert!(all("lead_dynamic")[..2].iter().all(|advice| advice.contains("lead")));
        for row in ARCHITECTURES {
            let keeps_owners = row.default_spec().keeps_owners;
            assert_eq!(all(row.name)[2].contains("self_claim"), keeps_owners, "{}", row.name);
        }
        // One agent has neither a lead nor others that are free.
        assert_eq!(advice(NO_TASK, "preassigned", 1), USES[NO_TASK].advice);
    }

    #[test]
    fn the_merge_queue_has_no_capacity_to_raise() {
        let queues = ["tests", MERGE_QUEUE].map(str::to_owned);
        let advice = |queue| {
            let limits = limits(&TimeShares::new(&budget(&[(WaitCause::Queue(queue), 10)]), &queues));
            limits[0].advice("merge_queue", 4)
        };
        assert!(advice(0).contains("capacity") && !advice(1).contains("capacity"));
        assert!(advice(1).contains("consistency.worktree.merge"));
    }

    #[test]
    fn lost_time_has_the_name_of_its_cause() {
        let mut run = Metrics { budget: budget(&[]), ..Metrics::default() };
        run.budget.lost = Time::from_us(10);
        let first = |run: &Metrics| limits_of_run(run, &[])[0].name.clone();
        assert_eq!(first(&run), "wasted calls");
        run.temporal_violations = 2;
        assert_eq!(first(&run), "blocked claims");
        run.lost_claims = 2;
        assert_eq!(first(&run), "duplicated work");
        // A step that the end has cut off is one only if all tasks are done.
        (run.temporal_violations, run.lost_claims, run.cut_steps) = (0, 0, 1);
        assert_eq!(first(&run), "duplicated work");
        run.ending = Ending::OutOfTime;
        assert_eq!(first(&run), "calls cut off at the limit");
        run.llm_calls = 1;
        assert_eq!(first(&run), "wasted calls");
    }
}

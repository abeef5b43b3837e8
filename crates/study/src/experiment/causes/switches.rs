//! The causes that can hold a team back, and the switch (an edit of the scenario) that turns each of them off.
//!
//! A switch removes the cost of a cause but keeps the policy: a review still finds errors, but takes no time. Deleting
//! the review would measure something else. If a policy cannot be made free of cost, the switch runs another policy,
//! and the report names that policy.
//!
//! A cause is active if its switch changes anything. A stream is a job whose tasks mostly arrive during the run.

use crate::engine::{Dist, Time};
use crate::experiment::causes::edits::{
    LimitKind, finish_remembered_claims, grant_claims_early, make_escalation_free, make_lead_instant,
    make_messages_instant, make_verification_instant, remove_batching, remove_cache_expiry, remove_conflicts,
    remove_consensus, remove_context_growth, remove_crashes, remove_errors, remove_false_suspicions,
    remove_fixed_assignment, remove_forgotten_claims, remove_limits, remove_locks, remove_message_loss, remove_quotas,
    remove_reading, remove_rounds, remove_specialisation, remove_variance, remove_voting, remove_wasted_calls,
    slow_down_fast_members, speed_up_slow_members, start_agents_at_once,
};
use crate::experiment::causes::trial::Trial;
use crate::experiment::causes::tuned::is_tuned;
use crate::experiment::causes::work;
use crate::team::{ApiErrors, Knowledge, MERGE_QUEUE, Resource};

/// A kind of cause.
#[derive(Debug)]
pub struct CauseKind {
    /// Its name in JSON.
    pub key: &'static str,
    /// Its name in a sentence.
    pub name: &'static str,
    /// Its name without an article.
    pub label: &'static str,
    /// The words that describe the team once this cause is switched off, such as "without rounds". They complete the
    /// sentence "the job takes less time ...".
    pub off: &'static str,
    switch: fn(&mut Trial),
}

/// Defines a kind of cause whose name takes no article.
const fn kind(key: &'static str, name: &'static str, off: &'static str, switch: fn(&mut Trial)) -> CauseKind {
    CauseKind { key, name, label: name, off, switch }
}

/// Like [`kind`], for a cause whose name takes "the" in a sentence.
macro_rules! kind_with_article {
    ($key:literal, $label:literal, $off:literal, $switch:expr) => {
        CauseKind { label: $label, ..kind($key, concat!("the ", $label), $off, $switch) }
    };
}

/// The causes that are tried in a team, apart from the shared resources. Each entry has the key, the name, the words
/// for the switch, and the switch. If two causes have an equal effect, the earlier entry is named first.
static KINDS: &[CauseKind] = &[
    kind("locks", "locks", "without waiting for them", remove_locks),
    kind("conflicts", "conflicts", "without them", remove_conflicts),
    kind("escalation", "escalated tasks", "if escalating took no extra time", make_escalation_free),
    kind("errors", "errors", "without them", remove_errors),
    kind("crashes", "crashes", "without them", remove_crashes),
    kind("stalls", "stalls", "without them", |trial| {
        trial.edit_profiles(|profile| profile.fallibility.stall_rate = 0.0);
    }),
    kind("forgotten_claims", "forgotten claims", "without them", remove_forgotten_claims),
    kind("unfinished_claims", "claims that wait for the next reply", "without them", finish_remembered_claims),
    kind("fixes", "fixes after failed tests", "without them", |trial| {
        trial.edit_habits(|habits| habits.reply.fixes = 0.0);
    }),
    // In some runs, claiming, writing and completing a task each take a call of their own.
    kind("small_steps", "three calls per task", "without such small steps", |trial| {
        trial.edit_habits(|habits| habits.reply.micro = 0.0);
    }),
    kind_with_article!("reply_limit", "limit on a reply", "without it", |trial| {
        trial.edit_habits(|habits| habits.call.longest_s = 0.0);
    }),
    kind("helper_files", "helper files", "without them", |trial| {
        trial.edit_habits(|habits| habits.reply.helpers = 0.0);
    }),
    kind("wasted_calls", "calls without effect", "without them", remove_wasted_calls),
    kind("provider_errors", "provider errors", "without them", |trial| {
        trial.scenario.mechanisms.provider.errors = ApiErrors::default();
    }),
    kind_with_article!("rate_limit", "rate limit", "without it", |trial| remove_limits(trial, LimitKind::Rate)),
    kind_with_article!("quota", "quota", "without it", remove_quotas),
    kind_with_article!("model_server", "shared model server", "if every call had the server to itself", |trial| {
        trial.scenario.mechanisms.servers.clear();
    }),
    kind("tool_slots", "waiting for a slot of a tool", "with enough slots", work::lift_tool_slots),
    kind("request_slots", "waiting for a free worker", "with enough workers", work::lift_request_slots),
    kind_with_article!("cache_expiry", "expiring prompt cache", "if the cache never expired", remove_cache_expiry),
    kind("context_growth", "growing contexts", "if they did not grow", remove_context_growth),
    kind("reading", "reading briefings and files", "without it", remove_reading),
    kind("verification", "verification", "if verification took no time", make_verification_instant),
    kind("voting", "voting", "with one answer per task", remove_voting),
    kind("consensus", "reaching consensus", "if agents claimed tasks without it", remove_consensus),
    kind_with_article!("partition", "network partition", "without it", |trial| {
        trial.scenario.mechanisms.network.partitions.clear();
        trial.scenario.mechanisms.network.cuts.clear();
    }),
    kind("message_loss", "lost and repeated messages", "without them", remove_message_loss),
    kind("liars", "lying agents", "without them", |trial| {
        trial.edit_profiles(|profile| profile.fallibility.equivocation = 0.0);
    }),
    kind_with_article!("lead", "lead", "if the lead's calls took no time", make_lead_instant),
    kind("messages", "messages", "if they cost nothing", make_messages_instant),
    kind("stale_board", "stale copies of the board", "with a current board", |trial| {
        trial.scenario.mechanisms.knowledge = Knowledge::Shared;
    }),
    kind("late_claims", "agents that pick the same task", "if claims were granted at once", grant_claims_early),
    kind_with_article!(
        "assignment",
        "fixed assignment of tasks",
        "if free agents claimed tasks",
        remove_fixed_assignment
    ),
    kind("rounds", "waiting for the slowest agent of a round", "without rounds", remove_rounds),
    kind("batching", "several tasks per call", "with one task per call", remove_batching),
    kind("dispatch", "starting agents", "if they started at once", start_agents_at_once),
    kind("checkpoints", "checkpoints", "if they took no time", |trial| {
        trial.scenario.mechanisms.failure.checkpoint_cost = Time::ZERO;
    }),
    kind_with_article!("circuit_breaker", "circuit breaker", "without its pauses", |trial| {
        trial.scenario.mechanisms.failure.breaker = None;
    }),
    kind("hedging", "second attempts", "without hedging", |trial| trial.scenario.mechanisms.failure.hedge = None),
    kind("false_suspicions", "false suspicions", "if working agents were never suspected", remove_false_suspicions),
    kind("slow_member", "slow team members", "at the speed of the faster ones", speed_up_slow_members),
    kind("fast_member", "faster team members", "at the speed of the baseline", slow_down_fast_members),
    kind("skills", "specialised agents", "if every agent had every skill", remove_specialisation),
    kind("variance", "variable task times", "if every task took its mean time", remove_variance),
    kind("uneven_tasks", "uneven task sizes", "with tasks of equal size", work::even_out),
    kind("dependencies", "dependencies between tasks", "without them", work::remove_dependencies),
    kind("arrivals", "tasks that arrive late", "if all were there at the start", work::remove_arrivals),
    kind("too_few_tasks", "too few tasks", "with its work split among all agents", work::divide_among_agents),
];

/// The kinds of shared resources. Their switches are empty, because `Cause::switch_off` handles each resource by its
/// name.
static RESOURCES: [CauseKind; 5] = [
    kind_with_article!("concurrency_cap", "limit on concurrent calls", "without it", |_| ()),
    kind_with_article!("merge_queue", "merge queue", "if merges took no time", |_| ()),
    kind("review", "review", "if reviews took no time", |_| ()),
    kind("tests", "tests", "if they took no time", |_| ()),
    kind_with_article!("resource", "resource", "if using it took no time", |_| ()),
];

/// Something that may hold a team back.
#[derive(Clone, Debug)]
pub struct Cause {
    pub kind: &'static CauseKind,
    /// The name of the shared resource, if it is one.
    pub resource: Option<String>,
    /// True if it rests on a value of a built-in profile that was tuned rather than measured.
    pub is_tuned: bool,
}

impl PartialEq for Cause {
    fn eq(&self, other: &Cause) -> bool {
        (self.kind.key, &self.resource) == (other.kind.key, &other.resource)
    }
}

impl Cause {
    fn new(kind: &'static CauseKind) -> Cause {
        Cause { kind, resource: None, is_tuned: false }
    }

    /// Returns the cause with this key, unless it is a shared resource or has no switch.
    pub(super) fn named(key: &str) -> Option<Cause> {
        KINDS.iter().find(|kind| kind.key == key).map(Cause::new)
    }

    /// The tasks do not divide evenly among the agents, so some agents idle even without overheads and dependencies.
    /// An example is five equal tasks for four agents. This cause has no switch.
    pub(super) fn whole_tasks() -> Cause {
        static KIND: CauseKind = kind("whole_tasks", "uneven division of tasks", "", |_| ());
        Cause::new(&KIND)
    }

    /// The middle level of a hierarchy does no tasks, but the scaling laws count it as workers. This has no switch.
    pub(super) fn group_leads() -> Cause {
        static KIND: CauseKind = kind("group_leads", "group leads that do no tasks", "", |_| ());
        Cause::new(&KIND)
    }

    /// The part of the gap to a scaling law that neither a switch nor the task graph accounts for.
    pub(crate) fn unexplained() -> Cause {
        static KIND: CauseKind = kind("unexplained", "unidentified causes", "", |_| ());
        Cause::new(&KIND)
    }

    /// Other tasks run beside the serial part, although Amdahl's law assumes that none can. This cause has no switch.
    pub(crate) fn beside_serial() -> Cause {
        static KIND: CauseKind = kind("beside_serial", "tasks beside the serial ones", "", |_| ());
        Cause::new(&KIND)
    }

    /// Small causes and noise: what remains when the lost speedup is divided among the named causes.
    pub fn other() -> Cause {
        static KIND: CauseKind = kind("other", "other causes", "", |_| ());
        Cause::new(&KIND)
    }

    pub fn is_other(&self) -> bool {
        self.kind.key == "other"
    }

    /// The tasks of a stream wait for a free agent. Every overhead lengthens this wait, so it is reported only if no
    /// overhead is a main cause.
    pub(super) fn queueing() -> Cause {
        static KIND: CauseKind =
            kind("queueing", "waiting for a free agent", "if none had to wait", work::separate_arrivals);
        Cause::new(&KIND)
    }

    /// Returns the causes that are active in a team.
    pub(super) fn active(team: &Trial) -> Vec<Cause> {
        Cause::active_among(team, |_| true)
    }

    /// Returns the active causes for which `is_wanted` is true. Skipping the other causes saves time, because a switch
    /// that edits tasks copies the whole task graph.
    pub(super) fn active_among(team: &Trial, is_wanted: impl Fn(&Cause) -> bool) -> Vec<Cause> {
        let resources = team.scenario.resources.iter().map(Cause::of_resource);
        let kinds =
            KINDS.iter().map(|kind| Cause { is_tuned: is_tuned(kind.key, &team.scenario.team), ..Cause::new(kind) });

        let mut active = Vec::new();
        let mut trial = team.clone();
        for cause in resources.chain(kinds).filter(is_wanted) {
            // A workflow's code fixes its steps, so causes that would change the steps are skipped.
            let is_fixed_in_workflow = cause.is_about_tasks() || cause.kind.key == "variance";
            if team.is_workflow() && is_fixed_in_workflow {
                continue;
            }
            cause.switch_off(&mut trial);
            if trial.differs_from(team) {
                // The next switch needs an unedited copy. After a switch that changed nothing, the copy is reused.
                trial = team.clone();
                active.push(cause);
            }
        }
        active
    }

    /// Returns true if the cause is the way in which the job is divided into tasks.
    pub fn is_about_tasks(&self) -> bool {
        ["dependencies", "too_few_tasks", "uneven_tasks", "arrivals"].contains(&self.kind.key)
    }

    /// Returns true for a capacity that the agents compete for.
    pub fn is_shared_limit(&self) -> bool {
        self.resource.is_some() || ["rate_limit", "quota", "model_server", "tool_slots"].contains(&self.kind.key)
    }

    /// Returns true for a cost that every agent has even when working alone, and that is usually most of its bill.
    pub fn is_inherent(&self) -> bool {
        ["context_growth", "reading"].contains(&self.kind.key)
    }

    /// Returns the cause for a shared resource. Its kind is guessed from the resource's name.
    pub(super) fn of_resource(resource: &Resource) -> Cause {
        let [cap, merges, review, tests, other] = &RESOURCES;
        let name = resource.name.to_lowercase();
        let has_word = |words: &[&str]| name.split(|c: char| !c.is_alphabetic()).any(|word| words.contains(&word));
        let kind = if resource.service.is_none() {
            cap
        } else if name == MERGE_QUEUE || name == "merging" {
            merges
        } else if has_word(&["review", "reviews", "reviewer", "reviewers"]) {
            review
        } else if has_word(&["test", "tests", "testing", "pytest", "ci"]) {
            tests
        } else {
            other
        };
        Cause { resource: Some(resource.name.clone()), ..Cause::new(kind) }
    }

    /// Edits a trial so that this cause costs nothing. A shared resource serves in no time, or else loses its limit.
    pub(super) fn switch_off(&self, trial: &mut Trial) {
        (self.kind.switch)(trial);
        let resources = trial.scenario.resources.iter_mut();
        for resource in resources.filter(|resource| Some(&resource.name) == self.resource.as_ref()) {
            match &mut resource.service {
                Some(service) => *service = Dist::Constant(0.0),
                None => resource.capacity = u32::MAX,
            }
        }
    }
}

/// Returns a copy of a team without some causes.
pub(super) fn without<'a>(team: &Trial, causes: impl IntoIterator<Item = &'a Cause>) -> Trial {
    let mut trial = team.clone();
    for cause in causes {
        cause.switch_off(&mut trial);
    }
    trial
}

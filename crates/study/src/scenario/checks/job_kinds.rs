//! Notes on keys whose meaning depends on the kind of job: tasks, a workflow, or the tool loops of coding agents.
//!
//! A point is the scenario with one combination of the values of its sweep.

use crate::problem::Note;
use crate::problem::quantity::duration;
use crate::scenario::checks::unused_keys::{first_given, is_given};
use crate::scenario::syntax::node::Node;
use crate::spec::{Pacing, Spec};
use crate::team::Profile;
use crate::workload::Script;

const CODE: &str = "meaning";

/// A meaning that a user who knows another kind of job would not expect.
struct Difference {
    /// The note is about whichever of these keys the scenario gives. `profile.` stands for any profile of the team.
    keys: &'static [&'static str],
    /// The note is given if this holds for at least one point.
    when: fn(&Spec<'_>) -> bool,
    /// A scenario that gives one of these keys shows that the meaning is known.
    unless: &'static [&'static str],
    meaning: &'static str,
}

const DIFFERENCES: &[Difference] = &[
    Difference {
        keys: &["workload.requests"],
        when: |spec| has_concurrent_load(spec) && !is_sequential(spec) && !has_tool_slots(spec),
        unless: &["servers", "workload.requests.slots"],
        meaning: "the concurrency (team.agents) applies to each request and is not a shared pool, so requests never wait \
                  for each other's slots; workload.requests.slots is a pool of workers, and servers[].slots limits all \
                  calls together",
    },
    Difference {
        keys: &["workload.requests"],
        when: |spec| has_concurrent_load(spec) && is_sequential(spec),
        unless: &[],
        meaning: "the concurrency (-n, team.agents) is the number of steps that one request runs at once, and these \
                  requests have no parallel steps; the number of workers is workload.requests.slots, as in \
                  --axis requests.slots=4,8",
    },
    Difference {
        keys: &["limits.time", "limits.cost", "limits.tokens", "limits.calls"],
        when: |spec| spec.rules.requests.is_some(),
        unless: &[],
        meaning: "under load, a limit applies to all requests together, not to each one",
    },
    Difference {
        keys: &["architecture"],
        when: |spec| is_workflow(spec) && spec.is_team() && spec.architecture.spec().has_lead,
        unless: &[],
        meaning: "in a workflow, a lead occupies one slot, but its calls take no time and have no prompt; to count \
                  them, list them as steps",
    },
    Difference {
        keys: &["architecture"],
        when: |spec| is_workflow(spec) && spec.is_team() && has_negotiation(spec),
        unless: &[],
        meaning: "in a workflow, the calls in which agents talk to each other take no time and have no prompt; to count \
                  them, list them as steps",
    },
    Difference {
        keys: &["pacing"],
        when: |spec| is_workflow(spec) && spec.pacing != Pacing::Async,
        unless: &[],
        meaning: "in a workflow, each step waits for the next round, and slots without a step cost nothing",
    },
    Difference {
        keys: &["resources"],
        when: |spec| has_tools(spec) && spec.resources.iter().any(|resource| resource.service.is_some()),
        unless: &[],
        meaning: "in a workflow, every tool step uses a resource too, not only the model calls",
    },
    Difference {
        keys: &["profile.error_rate", "profile.stall_rate"],
        when: |spec| has_tools(spec) && spec.team.iter().any(|agent| can_err_or_stall(&agent.profile)),
        unless: &[],
        meaning: "in a workflow, the rate applies to every tool step too, not only to the model calls",
    },
    Difference {
        keys: &["profile.tokens.cache_lifetime"],
        when: |spec| spec.graph.script().is_some_and(|script| script.cache_lifetime().is_none()),
        unless: &[],
        meaning: "this cache keeps tokens.system, but not the input of a workflow's step; tokens.cached_share caches a \
                  share of that",
    },
    Difference {
        keys: &["profile.crash_rate", "profile.no_progress"],
        when: |spec| spec.has_tool_loops() && spec.team.iter().any(|agent| can_lose_a_task(&agent.profile)),
        unless: &[],
        meaning: "for a coding agent, the probability applies per task, not per call of its tool loop",
    },
    Difference {
        keys: &["profile.conflict_probability"],
        when: |spec| spec.has_tool_loops() && spec.is_team(),
        unless: &["teamwork.unknown_conflict", "teamwork.file_conflict"],
        meaning: "coding agents have merge conflicts besides these, even at 0; teamwork.unknown_conflict and \
                  teamwork.file_conflict set how often",
    },
    Difference {
        keys: &["workload.time"],
        when: |spec| spec.has_tool_loops(),
        unless: &["workload.uncertainty", "workload.file"],
        meaning: "for a coding agent this is a mean, around which jobs and tasks vary; workload.uncertainty sets how much",
    },
];

/// Returns the notes on the document `root`, given some of its points.
pub(in crate::scenario) fn notes(root: &Node, points: &[Spec<'_>]) -> Vec<Note> {
    let mut notes: Vec<Note> = DIFFERENCES.iter().filter_map(|difference| difference.note(root, points)).collect();
    if let Some(note) = note_on_cache_lifetime(root, points) {
        notes.push(note);
    }
    notes
}

impl Difference {
    fn note(&self, root: &Node, points: &[Spec<'_>]) -> Option<Note> {
        if !points.iter().any(self.when) || self.unless.iter().any(|key| is_given(root, key)) {
            return None;
        }

        let given: Vec<String> = self.keys.iter().filter_map(|key| first_given(root, key)).collect();
        let key = given.first()?;
        Some(Note::new(CODE, format!("{}: {}", given.join(", "), self.meaning)).with_key(key))
    }
}

/// Returns true for a load in which each request may run several steps at once.
fn has_concurrent_load(spec: &Spec<'_>) -> bool {
    spec.rules.requests.as_ref().is_some_and(|load| load.slots > 1)
}

/// Returns true if a request has no two steps that could run at once.
fn is_sequential(spec: &Spec<'_>) -> bool {
    match spec.graph.script().and_then(Script::expected) {
        Some(expected) => expected.widest <= 1,
        None => spec.graph.tasks().iter().all(|task| task.depends_on.len() <= 1 && task.dependents.len() <= 1),
    }
}

fn has_tool_slots(spec: &Spec<'_>) -> bool {
    spec.graph.script().is_some_and(|script| !script.slots.tools.is_empty())
}

/// Points out cache writes that are billed for one lifetime, while the user's tool loop keeps them for another.
fn note_on_cache_lifetime(root: &Node, points: &[Spec<'_>]) -> Option<Note> {
    const KEY: &str = "prices.cache_lifetime";

    let billed = root.get(KEY)?.text()?;
    let seconds = duration(billed).ok()?;
    let is_swept = root.key("sweep").is_some_and(|axes| axes.key(KEY).is_some());
    let mut loops =
        points.iter().filter_map(|spec| spec.rules.agent_model.tool_loops()).flat_map(|settings| &settings.agents);
    if is_swept || loops.all(|agent| agent.cache_lifetime.total_cmp(&seconds).is_eq()) {
        return None;
    }

    let remark =
        format!("{billed} sets only the price, because the profile's tool_loop.cache_lifetime sets the expiry");
    Some(Note::about(CODE, KEY, remark))
}

pub(super) fn is_workflow(spec: &Spec<'_>) -> bool {
    spec.graph.script().is_some()
}

fn has_tools(spec: &Spec<'_>) -> bool {
    spec.graph.script().is_some_and(|script| script.steps.iter().any(|step| !step.is_call && !step.is_program))
}

fn has_negotiation(spec: &Spec<'_>) -> bool {
    let protocol = spec.architecture.spec();
    protocol.handlers.is_some() && !protocol.has_lead
}

fn can_err_or_stall(profile: &Profile) -> bool {
    profile.fallibility.error_rate + profile.fallibility.stall_rate > 0.0
}

fn can_lose_a_task(profile: &Profile) -> bool {
    profile.fallibility.crash_rate + profile.fallibility.no_progress > 0.0
}

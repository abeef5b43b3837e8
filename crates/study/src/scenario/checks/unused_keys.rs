//! Notes on keys that a scenario gives, but that its agent model or its pacing has no use for.
//!
//! A point is the scenario with one combination of the values of its sweep.

use crate::problem::Note;
use crate::scenario::syntax::node::{Node, is_within};
use crate::spec::{Pacing, Spec};
use crate::team::{Consistency, Resource};

/// Keys that some scenarios have no use for.
struct Unused {
    /// `profile.` stands for the profile of the team or of any member.
    paths: &'static [&'static str],
    /// The keys get a note if this holds for every point.
    when: fn(&Spec<'_>) -> bool,
    /// The end of the note, after "no effect, because".
    because: &'static str,
}

const UNUSED: &[Unused] = &[
    Unused {
        paths: &["profile.habits.test_s"],
        when: |spec| spec.resources.iter().any(Resource::is_test_runner),
        because: "resources.tests gives the time of a test run",
    },
    Unused {
        paths: &["verification.correlation"],
        when: |spec| spec.rules.quality.verification.is_none_or(|review| review.calls() < 2),
        because: "there is no panel of several reviewers",
    },
    Unused {
        paths: &["profile.model"],
        when: |spec| spec.team.iter().all(|agent| agent.profile.learned_policy.is_none()),
        because: "it selects a model of a learned profile, and no agent has one; prices.model sets the prices",
    },
    Unused {
        paths: &["profile.conflict_cost"],
        when: |spec| spec.team.iter().all(|agent| agent.profile.fallibility.conflict_probability <= 0.0),
        because: "it applies to the conflicts of conflict_probability, which is 0; merges take \
                  consistency.worktree.rebase, or teamwork.resolve for coding agents",
    },
    Unused {
        paths: &["profile.variation.round"],
        when: |spec| spec.pacing == Pacing::Async,
        because: "there are no rounds",
    },
    Unused {
        paths: &["profile.equivocation"],
        when: |spec| spec.team.iter().all(|agent| agent.profile.fallibility.equivocation > 0.0),
        because: "agents lie only to honest ones, and there are none",
    },
    Unused {
        paths: &["pacing.rounds.idle_calls"],
        when: |spec| spec.is_all_learned(),
        because: "learned agents make idle calls as they did in their recordings",
    },
    Unused {
        paths: &["failure.hedge"],
        when: |spec| spec.is_all_learned(),
        because: "learned agents follow their recordings, and make no second attempts",
    },
    Unused {
        paths: &["teamwork.setup"],
        when: |spec| !spec.has_tool_loops() && spec.architecture_name != "lead_dynamic",
        because: "its overheads apply only to agents with a tool loop",
    },
    Unused {
        paths: &[
            "prices.cache_write",
            "prices.cache_lifetime",
            "prices.cache_min_tokens",
            "profile.prices.cache_write",
            "profile.prices.cache_lifetime",
            "profile.prices.cache_min_tokens",
        ],
        when: |spec| !writes_cache(spec),
        because: "no agent writes to a prompt cache",
    },
    Unused {
        paths: &["prices.cached_input", "profile.prices.cached_input", "rate_limits[].counts_cached"],
        when: |spec| spec.is_all_learned() && !reads_cache(spec),
        because: "learned agents read from a cache only if their profile has tokens.cached_share",
    },
    Unused {
        paths: &["prices.cached_input", "profile.prices.cached_input", "rate_limits[].counts_cached"],
        when: |spec| is_handwritten(spec) && !reads_cache(spec),
        because: "no input is read from a cache; set workload.cache_lifetime",
    },
    Unused {
        paths: &["prices.cached_input", "profile.prices.cached_input", "rate_limits[].counts_cached"],
        when: |spec| !spec.is_all_learned() && !is_handwritten(spec) && !reads_cache(spec),
        because: "no input is read from a cache; set tokens.cached_share in the profile",
    },
    Unused {
        paths: &["retry.backoff", "retry.jitter", "retry.retry_after", "retry.budget"],
        when: |spec| spec.rules.provider.retry.attempts == 1,
        because: "retry.attempts is 1, so nothing is tried again",
    },
    Unused {
        paths: &["retry.retry_after"],
        when: |spec| spec.rules.provider.retry.attempts > 1 && !spec.rules.provider.refuses_calls(),
        because: "no rate limit refuses calls",
    },
    Unused {
        paths: &["limits.rounds"],
        when: |spec| spec.pacing == Pacing::Async,
        because: "there are no rounds; set pacing: rounds",
    },
    Unused {
        paths: &["consistency"],
        when: |spec| spec.graph.script().is_some() && !matches!(spec.consistency, Consistency::Worktree { .. }),
        because: "the steps of a workflow share no files",
    },
    Unused {
        paths: &["profile.input_tokens_per_second", "profile.cached_tokens_per_second"],
        when: |spec| spec.graph.script().is_some() && spec.team[0].profile.tokens.briefing == 0,
        because: "the time of a workflow's step already includes reading its input",
    },
    Unused {
        paths: &["profile.server"],
        when: |spec| spec.graph.script().is_some(),
        because: "the steps of a workflow use the key servers",
    },
    Unused {
        paths: &["profile.rate_limit"],
        when: |spec| spec.graph.script().is_some(),
        because: "the steps of a workflow use the key rate_limits",
    },
    Unused {
        paths: &["profile.tokens.verbosity", "profile.tokens.output", "profile.tokens.overhead"],
        when: |spec| spec.graph.script().is_some() && !spec.architecture.spec().sends_messages(),
        because: "each step of a workflow has its own output tokens",
    },
];

fn is_handwritten(spec: &Spec<'_>) -> bool {
    spec.graph.script().is_some_and(|script| script.expected().is_some())
}

pub(in crate::scenario) fn writes_cache(spec: &Spec<'_>) -> bool {
    let mut steps = spec.graph.script().into_iter().flat_map(|script| script.steps.as_slice());
    spec.has_tool_loops()
        || spec.graph.script().is_some_and(|script| script.cache_lifetime().is_some())
        || spec.team.iter().any(|agent| agent.profile.tokens.cache_lifetime.is_some())
        || steps.any(|step| step.cache_write > 0)
}

pub(in crate::scenario) fn reads_cache(spec: &Spec<'_>) -> bool {
    let mut steps = spec.graph.script().into_iter().flat_map(|script| script.steps.as_slice());
    let mut profiles = spec.team.iter().map(|agent| &agent.profile).chain(&spec.rules.hard_tasks.stronger);
    writes_cache(spec)
        || profiles.any(|profile| profile.tokens.cached_share > 0.0)
        || steps.any(|step| step.cache_read > 0)
}

/// Returns a note for each key of the document `root` that none of these points has a use for.
pub(in crate::scenario) fn notes(root: &Node, points: &[Spec<'_>]) -> Vec<Note> {
    UNUSED.iter().filter_map(|row| row.note(root, points)).collect()
}

impl Unused {
    fn note(&self, root: &Node, points: &[Spec<'_>]) -> Option<Note> {
        let places = self.paths.iter().flat_map(|path| places(root, path));
        let given: Vec<String> = places.filter(|path| is_given(root, path)).collect();
        let key = given.first()?;
        if points.is_empty() || !points.iter().all(self.when) {
            return None;
        }
        Some(Note::new("no-effect", format!("{}: no effect, because {}", given.join(", "), self.because)).with_key(key))
    }
}

/// Returns the first of the [`places`] of a path that the document sets or sweeps.
pub(super) fn first_given(root: &Node, path: &str) -> Option<String> {
    places(root, path).into_iter().find(|place| is_given(root, place))
}

/// Expands a path of the table: `profile.x` to `x` in every profile, and `list[].x` to `x` in every entry.
pub(super) fn places(root: &Node, path: &str) -> Vec<String> {
    let indices = |list: &str| 0..root.get(list).map_or(0, |node| node.items().len());
    if path.starts_with("profile.") {
        let members = indices("team.members").map(|index| format!("team.members[{index}].{path}"));
        std::iter::once(format!("team.{path}")).chain(members).collect()
    } else if let Some((list, rest)) = path.split_once("[]") {
        indices(list).map(|index| format!("{list}[{index}]{rest}")).collect()
    } else {
        vec![path.to_owned()]
    }
}

/// Returns true if the document sets a path, or sweeps over it or over a key within it.
pub(crate) fn is_given(root: &Node, path: &str) -> bool {
    let axes = root.key("sweep").map_or(&[][..], Node::entries);
    root.get(path).is_some() || axes.iter().any(|(axis, _)| is_within(&axis.name, path))
}

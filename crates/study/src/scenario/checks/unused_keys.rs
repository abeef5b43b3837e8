//! Notes on keys that a scenario gives, but that its agent model or its pacing has no use for.

use crate::scenario::syntax::node::Node;
use crate::spec::{Pacing, Spec};
use crate::team::Resource;

/// Keys that some scenarios have no use for.
struct Unused {
    /// `profile.` stands for the profile of the team or of any member.
    paths: &'static [&'static str],
    when: fn(&Spec<'_>) -> bool,
    because: &'static str,
}

const UNUSED: [Unused; 10] = [
    Unused {
        paths: &["profile.habits.test_s"],
        when: |spec| spec.resources.iter().any(Resource::is_test_runner),
        because: "resources.tests gives the time of a test run",
    },
    Unused {
        paths: &["verification.correlation"],
        when: |spec| spec.rules.quality.verification.is_none_or(|it| it.calls() < 2),
        because: "there is no panel of several reviewers",
    },
    Unused {
        paths: &["profile.model"],
        when: |spec| spec.team.iter().all(|agent| agent.profile.learned_policy.is_none()),
        because: "it selects a model of a learned profile, and no agent has one; prices.model sets the prices",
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
            "profile.prices.cache_write",
            "profile.prices.cache_lifetime",
        ],
        when: |spec| !writes_cache(spec),
        because: "no agent writes to a prompt cache",
    },
    Unused {
        paths: &["prices.cached_input", "profile.prices.cached_input", "rate_limits[].counts_cached"],
        when: |spec| spec.is_all_learned() && !reads_cache(spec),
        because: "learned agents read from a cache only if their profile has tokens.cached_share",
    },
];

fn writes_cache(spec: &Spec<'_>) -> bool {
    spec.has_tool_loops() || spec.team.iter().any(|agent| agent.profile.tokens.cache_lifetime.is_some())
}

fn reads_cache(spec: &Spec<'_>) -> bool {
    writes_cache(spec) || spec.team.iter().any(|agent| agent.profile.tokens.cached_share > 0.0)
}

/// Returns a note for each key of the document `root` that none of these points has a use for.
pub(in crate::scenario) fn notes(root: &Node, points: &[Spec<'_>]) -> Vec<String> {
    let note = |row: &Unused| {
        let places = row.paths.iter().flat_map(|path| places(root, path));
        let given: Vec<String> = places.filter(|path| is_given(root, path)).collect();
        let is_unused = !given.is_empty() && !points.is_empty() && points.iter().all(row.when);
        is_unused.then(|| format!("{}: no effect, because {}", given.join(", "), row.because))
    };
    UNUSED.iter().filter_map(note).collect()
}

/// Returns the paths that a path of the table stands for.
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

/// Returns true if the document sets a path, or sweeps over it.
pub(in crate::scenario) fn is_given(root: &Node, path: &str) -> bool {
    let axes = root.key("sweep").map_or(&[][..], Node::entries);
    root.get(path).is_some() || axes.iter().any(|(axis, _)| axis.name == path)
}

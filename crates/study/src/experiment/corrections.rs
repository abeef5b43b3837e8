//! The results that each model version has corrected, and the scenarios that they concern.
//!
//! `check` names a correction that may have moved an older baseline, and `report` does not add runs to stored rows
//! whose runs it may have changed. Built-in profiles and prices are not listed, because stored results include a copy
//! of them.

use crate::engine::{MODEL_VERSION, Time};
use crate::scenario::{ArrivalKind, Axis, Mentions, ScenarioFile, is_within, precedes_its_section};
use crate::simulation::Scenario;

/// The table lists every change since this model. Earlier ones changed nearly all results.
const FIRST_LISTED_MODEL: u32 = 5;

/// The keys that let a step fail, or make it wait for a resource or a review.
const FAULTS_AND_REVIEWS: [&str; 15] = [
    "agreement",
    "conflict_probability",
    "crash_rate",
    "equivocation",
    "error_correlation",
    "error_rate",
    "escalation",
    "no_progress",
    "omission",
    "orphan_rate",
    "premature_completion",
    "propagation",
    "resources",
    "stall_rate",
    "verification",
];
/// The keys with which an agent reads more than the input of its step.
const READING: [&str; 4] = ["profile.tokens", "base.tokens", "input_tokens_per_second", "cached_tokens_per_second"];

/// The keys that can keep a call from being committed.
const LOST_CALLS: [&str; 7] =
    ["api_errors", "rate_limits", "no_progress", "crash_rate", "failure", "network", "release_after"];
/// The keys and architectures with which an agent moves on before its reply is accepted.
const BACKGROUND_WORK: [&str; 9] = [
    "worktree",
    "merge_queue",
    "blocks.nobody",
    "verification",
    "peer_review",
    "planner_worker_judge",
    "agreement",
    "independent",
    "escalation.person",
];
/// The keys that take prices from a table.
const NAMED_PRICES: [&str; 2] = ["prices.model", "prices.file"];

/// The first model that measures a load without a stated count in the steady state.
const STEADY_STATE_MODEL: u32 = 11;
/// The number of requests in a run of such a load under earlier models.
const FORMER_REQUEST_COUNT: &str = "100";

/// The first model in which a typed setting reaches every team that has a place for it.
const TYPED_SETTINGS_MODEL: u32 = 12;

/// What a correction changes.
#[derive(PartialEq, Eq)]
enum Reach {
    /// What the agents do.
    Runs,
    /// Which tokens are cached, and their prices. Times change only if they depend on those, as under a quota.
    Bills,
    /// The times in the steady state and their intervals. A run of a given length stays the same.
    SteadyTimes,
}

/// A change to the results of unchanged scenarios.
#[doc(hidden)]
pub struct Correction {
    /// The first model version that has it.
    pub model: u32,
    /// Describes the corrected behaviour.
    pub text: &'static str,
    reach: Reach,
    /// May be true for a scenario whose results stay the same, but is never false for one whose results change.
    concerns: fn(&ScenarioFile, &Mentions) -> bool,
}

impl Correction {
    /// Returns true if it changes only how the steady state is measured.
    pub fn is_of_steady_times(&self) -> bool {
        self.reach == Reach::SteadyTimes
    }
}

static CORRECTIONS: &[Correction] = &[
    Correction {
        model: 7,
        text: "a person does not conflict with their own work",
        reach: Reach::Runs,
        concerns: |_, mentions| mentions.has_any(&["escalation.person"]),
    },
    Correction {
        model: 7,
        text: "waiting for a lock causes no conflict, and only one agent waits for each task",
        reach: Reach::Runs,
        concerns: |_, mentions| mentions.has_any(&["when_locked", "acquire"]),
    },
    Correction {
        model: 7,
        text: "a recorded subagent's work is one task",
        reach: Reach::Runs,
        concerns: |_, mentions| mentions.has_any(&["trace"]),
    },
    Correction {
        model: 7,
        text: "a workflow's tools and capped loops keep their recorded times",
        reach: Reach::Runs,
        concerns: |file, _| file.workflow().is_some(),
    },
    Correction {
        model: 9,
        text: "a workflow's hidden steps are not reviewed and make no errors",
        reach: Reach::Runs,
        concerns: |file, mentions| file.workflow().is_some() && mentions.has_any(&FAULTS_AND_REVIEWS),
    },
    Correction {
        model: 9,
        text: "a workflow with the key tokens bills earlier outputs once",
        reach: Reach::Runs,
        concerns: |file, mentions| file.workflow().is_some() && mentions.has_any(&READING),
    },
    Correction {
        model: 9,
        text: "an escalated step of a workflow keeps its input and has the stronger profile's prices",
        reach: Reach::Runs,
        concerns: |file, mentions| file.workflow().is_some() && mentions.has_any(&["escalation.profile"]),
    },
    Correction {
        model: 9,
        text: "a coding agent's cache expires after prices.cache_lifetime",
        reach: Reach::Runs,
        concerns: |_, mentions| mentions.has_any(&["prices.cache_lifetime"]) && mentions.has_any(&["tool_loop"]),
    },
    Correction {
        model: 10,
        text: "a handwritten workflow caches by role, and steps without a prompt neither read nor write the cache",
        reach: Reach::Runs,
        concerns: |file, mentions| file.workflow().is_some() && mentions.has_any(&["tokens.cache_lifetime"]),
    },
    Correction {
        model: 10,
        text: "a recording's failed calls are billed, its repeated rows merged, and its coarse times repaired",
        reach: Reach::Runs,
        concerns: |file, _| file.recording().is_some(),
    },
    Correction {
        model: 10,
        text: "a recorded step that completes several tasks leaves them the files that they wrote",
        reach: Reach::Runs,
        concerns: |_, mentions| mentions.has_any(&["trace"]),
    },
    Correction {
        model: 10,
        text: "the tasks of a recorded stream keep their arrivals",
        reach: Reach::Runs,
        concerns: |file, mentions| {
            let has_arrivals = |scenario: Scenario| scenario.graph.tasks().iter().any(|task| task.release > Time::ZERO);
            mentions.has_any(&["trace"]) && file.scenario().is_ok_and(has_arrivals)
        },
    },
    Correction {
        model: 10,
        text: "in atomic_commit, a worker that has not voted may abort, and one in doubt keeps asking",
        reach: Reach::Runs,
        concerns: |_, mentions| mentions.has_any(&["atomic_commit"]),
    },
    Correction {
        model: 11,
        text: "a learned agent returns the claims of a call that fails, and does not remember an unanswered one",
        reach: Reach::Runs,
        concerns: |_, mentions| mentions.has_any(&["habits", "behaviour"]) && mentions.has_any(&LOST_CALLS),
    },
    Correction {
        model: 11,
        text: "an agent does not conflict with its own work while that waits for a merge, tests or a review",
        reach: Reach::Runs,
        concerns: |_, mentions| mentions.has_any(&BACKGROUND_WORK),
    },
    Correction {
        model: 11,
        text: "the prompt cache counts from the sending of a call, shares the system prompt, and skips short prompts",
        reach: Reach::Bills,
        concerns: |_, mentions| mentions.has_any(&["tokens.cache_lifetime", "workload.cache_lifetime"]),
    },
    Correction {
        model: 11,
        text: "a coding agent's cache also ages during a call, and skips short prompts",
        reach: Reach::Bills,
        concerns: |_, mentions| mentions.has_any(&["tool_loop"]),
    },
    Correction {
        model: 11,
        text: "cache writes have the one-hour price of their model if their agent keeps them over five minutes",
        reach: Reach::Bills,
        concerns: |_, mentions| mentions.has_any(&["cache_lifetime"]) && mentions.has_any(&NAMED_PRICES),
    },
    Correction {
        model: 11,
        text: "a workflow's steps have the tier of their whole prompt, also under prices.model",
        reach: Reach::Bills,
        concerns: |file, mentions| {
            file.workflow().is_some() && (mentions.has_any(&NAMED_PRICES) || mentions.has_any(&["tokens.system"]))
        },
    },
    Correction {
        model: 11,
        text: "an axis over a section keeps the axes and settings inside that section",
        reach: Reach::Runs,
        concerns: |file, _| {
            let is_inside =
                |inner: &Axis, outer: &Axis| inner.path != outer.path && is_within(&inner.path, &outer.path);
            file.axes().iter().any(|inner| file.axes().iter().any(|outer| is_inside(inner, outer)))
        },
    },
    Correction {
        model: STEADY_STATE_MODEL,
        text: "requests that arrive without a stated count are measured in the steady state",
        reach: Reach::Runs,
        concerns: has_load_without_count,
    },
    Correction {
        model: 12,
        text: "a cached prompt can be read as soon as the answer to its call begins",
        reach: Reach::Bills,
        concerns: |_, mentions| mentions.has_any(&["tokens.cache_lifetime", "workload.cache_lifetime"]),
    },
    Correction {
        model: TYPED_SETTINGS_MODEL,
        text: "a --set reaches every swept architecture or variant that has its key",
        reach: Reach::Runs,
        concerns: |file, _| has_setting_inside_axis(file),
    },
    Correction {
        model: TYPED_SETTINGS_MODEL,
        text: "a --set of a section keeps the keys that were set inside it earlier on the command line",
        reach: Reach::Runs,
        concerns: |file, _| has_setting_before_section(file),
    },
    Correction {
        model: 12,
        text: "the steady state of a rarely used resource gets longer runs, and steady times have wider intervals",
        reach: Reach::SteadyTimes,
        concerns: |file, mentions| has_load_without_count(file, mentions) || has_stream_without_count(file, mentions),
    },
    Correction {
        model: 12,
        text: "a recording gets a shared server only with clear evidence, and may get one with a small contention",
        reach: Reach::Runs,
        concerns: |file, mentions| {
            let Some(runs) = file.recording() else { return false };
            runs.sharing.models.iter().any(|model| model.overlap > 1) || mentions.has_any(&["servers"])
        },
    },
    Correction {
        model: 15,
        text: "a limit on concurrent calls counts among the bottlenecks of a load",
        reach: Reach::SteadyTimes,
        concerns: |file, mentions| has_load_without_count(file, mentions) && mentions.has_any(&["resources"]),
    },
];

fn has_load_without_count(file: &ScenarioFile, mentions: &Mentions) -> bool {
    file.workflow().is_some() && mentions.has_any(&["interarrival"]) && !has_count(file, ArrivalKind::Load)
}

fn has_stream_without_count(file: &ScenarioFile, mentions: &Mentions) -> bool {
    mentions.has_any(&["stream"]) && !has_count(file, ArrivalKind::Stream)
}

fn has_count(file: &ScenarioFile, kind: ArrivalKind) -> bool {
    let key = kind.count_key();
    file.root().get(key).is_some() || file.axes().iter().any(|axis| axis.path == key)
}

fn has_setting_inside_axis(file: &ScenarioFile) -> bool {
    file.typed_settings().iter().any(|setting| file.axis_around(setting).is_some())
}

fn has_setting_before_section(file: &ScenarioFile) -> bool {
    let typed = file.typed_settings();
    typed.iter().enumerate().any(|(index, setting)| precedes_its_section(setting, &typed[index + 1..]))
}

/// Returns true if an older `model` may have ignored one of the settings that were typed for `file`.
#[doc(hidden)]
pub fn may_have_ignored_setting(model: u32, file: &ScenarioFile) -> bool {
    model < TYPED_SETTINGS_MODEL && (has_setting_inside_axis(file) || has_setting_before_section(file))
}

/// Returns the corrections since an older model that concern a scenario.
#[doc(hidden)]
pub fn since(model: u32, file: &ScenarioFile) -> Vec<&'static Correction> {
    let mentions = Mentions::new(file);
    CORRECTIONS.iter().filter(|correction| correction.model > model && (correction.concerns)(file, &mentions)).collect()
}

/// Returns the scenario whose runs can explain the rows that `model` made from `file`, or `None` if there is none.
///
/// A correction of bills or of steady times does not prevent that, because a cause or a remedy is measured between two
/// sets of new runs. [`since`] still lists it for the returned scenario, so that the caller can name it.
#[doc(hidden)]
pub fn for_further_runs(model: u32, mut file: ScenarioFile) -> Option<ScenarioFile> {
    if model == MODEL_VERSION {
        return Some(file);
    }
    if !(FIRST_LISTED_MODEL..MODEL_VERSION).contains(&model) {
        return None;
    }

    let key = ArrivalKind::Load.count_key();
    // The values of an axis over the whole section may have counts of their own.
    let is_section_swept = file.axes().iter().any(|axis| is_within(key, &axis.path));
    if model < STEADY_STATE_MODEL && !is_section_swept && has_load_without_count(&file, &Mentions::new(&file)) {
        file = file.with(&[(key.to_owned(), FORMER_REQUEST_COUNT.to_owned())]).ok()?;
    }
    since(model, &file).iter().all(|correction| correction.reach != Reach::Runs).then_some(file)
}

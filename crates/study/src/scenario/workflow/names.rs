//! Lists the roles, tools, models and loops of a workflow, under the names that settings use.
//!
//! A span is a named section of the recorded program. The time in a span that no call or tool explains is listed among
//! the tools, because the key `tools` can change it too.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use crate::engine::Time;
use crate::scenario::workflow::changes::{names_role, role_key};
use crate::trace::workflow::{RoundUnit, StepClass, Workflow, role_stem};

/// A span is notable if it takes at least this share of the time of all steps.
const NOTABLE_SHARE: f64 = 0.05;

/// The length of a version suffix such as `-4-5`. A date, such as `-0613` or `@20240620`, is longer.
const VERSION_SUFFIX_LEN: usize = 4;

/// A role, a tool or a span, under the name that settings use for it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct NamedStep {
    pub kind: StepClass,
    pub name: String,
}

impl NamedStep {
    /// Returns the word that stands for the kind of this step in JSON output.
    pub fn key(&self) -> &'static str {
        match self.kind {
            StepClass::Role => "role",
            StepClass::Tool => "tool",
            StepClass::Untraced => "untraced",
            StepClass::Retries => "retries",
        }
    }

    /// Returns the path of the setting that scales the time of this step, such as `roles.writer.time_factor`.
    pub fn time_factor(&self) -> String {
        format!("{}.{}.time_factor", if self.kind == StepClass::Role { "roles" } else { "tools" }, self.name)
    }
}

/// Formats a step for use in a sentence, such as "writer" or "the tool search".
impl fmt::Display for NamedStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.kind {
            StepClass::Role => f.write_str(&self.name),
            StepClass::Tool => write!(f, "the tool {}", self.name),
            StepClass::Untraced if self.name == "program" => f.write_str("the program's own code"),
            StepClass::Untraced => write!(f, "other code in {}", self.name),
            StepClass::Retries => f.write_str("retries"),
        }
    }
}

/// The runs of a workflow, with methods that list the names in them.
#[derive(Clone, Copy)]
pub(super) struct StepNames<'a>(pub(super) &'a [&'a Workflow]);

/// Returns each value once, in the order of first use.
fn distinct<T: Ord + Clone>(values: impl Iterator<Item = T>) -> Vec<T> {
    let mut seen = BTreeSet::new();
    values.filter(|value| seen.insert(value.clone())).collect()
}

/// Returns true if `model` is `name`, apart from a provider before it and a date after it.
fn is_variant_of(model: &str, name: &str) -> bool {
    let Some(rest) = model.rsplit('/').next().and_then(|bare| bare.strip_prefix(name)) else { return false };
    let is_date = rest.len() > VERSION_SUFFIX_LEN && rest.chars().all(|c| c.is_ascii_digit() || "-@".contains(c));
    rest.is_empty() || is_date
}

/// A tool or a span, and its time in all runs together.
struct ToolTime {
    step: NamedStep,
    time: Time,
}

/// Adds up the times of the tools and spans that have the same name in settings. Roles are left out. A merged step has
/// the kind that comes first in `StepClass`, so a tool takes precedence over a span.
fn merge_tools_by_name(times: BTreeMap<(StepClass, &str), Time>) -> Vec<ToolTime> {
    let mut tools: BTreeMap<String, ToolTime> = BTreeMap::new();
    for ((kind, recorded_name), time) in times {
        if kind == StepClass::Role {
            continue;
        }
        let name = role_key(recorded_name);
        let tool = tools.entry(name.clone()).or_insert(ToolTime { step: NamedStep { kind, name }, time: Time::ZERO });
        tool.time += time;
    }
    tools.into_values().collect()
}

impl<'a> StepNames<'a> {
    fn runs(self) -> &'a [&'a Workflow] {
        self.0
    }

    /// Returns the roles that make calls, as recorded.
    pub(super) fn roles(self) -> Vec<&'a str> {
        distinct(self.runs().iter().flat_map(|run| run.calls().map(|step| run.roles[step.role].as_str())))
    }

    /// Returns the keys of the roles. Numbered roles such as `worker1` and `worker2` count as one.
    pub(super) fn role_keys(self) -> Vec<String> {
        let roles = self.roles();
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for role in &roles {
            *counts.entry(role_stem(role)).or_default() += 1;
        }
        let keys = roles.iter().map(|&role| {
            let stem = role_stem(role);
            role_key(if counts[stem] > 1 { stem } else { role })
        });
        distinct(keys)
    }

    /// Returns the keys of the roles. Unlike in [`StepNames::role_keys`], numbered roles stay apart.
    pub(super) fn separate_role_keys(self) -> Vec<String> {
        distinct(self.roles().into_iter().map(role_key))
    }

    /// Returns the tools and spans, each with its share of the time of all steps. The largest share comes first.
    pub(super) fn tools(self) -> Vec<(NamedStep, f64)> {
        let mut times = BTreeMap::<_, Time>::new();
        let mut total = Time::ZERO;
        for (kind, name, time, _uses) in self.runs().iter().flat_map(|run| run.times()) {
            *times.entry((kind, name)).or_default() += time;
            total += time;
        }

        let mut tools = merge_tools_by_name(times);
        tools.sort_by_key(|tool| std::cmp::Reverse(tool.time));
        let share = |time: Time| time.as_us() as f64 / total.as_us().max(1) as f64;
        tools.into_iter().map(|tool| (tool.step, share(tool.time))).collect()
    }

    /// Returns all tools, and those spans outside calls and tools that take at least `NOTABLE_SHARE` of the time.
    pub(super) fn notable_tools(self) -> impl Iterator<Item = NamedStep> {
        let tools = self.tools().into_iter();
        tools.filter(|(tool, share)| tool.kind == StepClass::Tool || *share >= NOTABLE_SHARE).map(|(tool, _)| tool)
    }

    /// Returns the models that answered the calls of the role `key`, or of all roles if `key` is `None`.
    pub(super) fn models(self, key: Option<&str>) -> Vec<&'a str> {
        // Each pair of a role and a model is checked only once, because matching the name of a role is slow.
        let mut checked_pairs = BTreeSet::new();
        let mut models = Vec::new();
        for &run in self.runs() {
            for call in run.calls() {
                let Some(model_index) = call.model else { continue };
                let role = run.roles[call.role].as_str();
                let model = run.models[model_index].as_str();
                let is_new_pair = checked_pairs.insert((role, model));
                if is_new_pair && key.is_none_or(|key| names_role(key, role)) {
                    models.push(model);
                }
            }
        }
        distinct(models.into_iter())
    }

    /// Returns the recorded model with this name, which may lack a provider before it or a date after it.
    pub(super) fn model(self, name: &str) -> Option<&'a str> {
        let models = self.models(None);
        let exact = models.iter().copied().find(|model| *model == name);
        exact.or_else(|| models.into_iter().find(|model| is_variant_of(model, name)))
    }

    /// Returns what counts as a round of a role, and the most rounds in any request. A round is one execution of the
    /// role's node or agent (`RoundUnit::Run`). If no request has two such executions, a round is one call.
    pub(super) fn rounds(self, key: &str) -> (RoundUnit, usize) {
        let most =
            |unit| self.runs().iter().map(|run| run.rounds(&|role| names_role(key, role), unit)).max().unwrap_or(0);
        match most(RoundUnit::Run) {
            0 | 1 => (RoundUnit::Call, most(RoundUnit::Call)),
            executions => (RoundUnit::Run, executions),
        }
    }
}

//! Reads the keys `error_correlation` and `escalation`, which describe hard tasks.
//!
//! With `error_correlation`, some tasks fail more often than others, whoever attempts them. With `escalation`, a task
//! that keeps failing moves to a stronger profile or to a person.
//! The reader also takes the fractional part of `agreement.options`, which varies the wrong answers between tasks.

use std::collections::BTreeSet;

use crate::problem::quantity::Unit;
use crate::problem::{Note, Problems};
use crate::scenario::keys::profile::ESCALATION;
use crate::scenario::resolver::{Resolver, ScenarioDocument, value_or_default};
use crate::scenario::sections::profile::ScenarioPrices;
use crate::scenario::syntax::node::Node;
use crate::spec::Spec;
use crate::team::{Agent, Batching, CorrelatedBy, HardTaskSpec, Latency, Mechanisms, Profile};

impl Resolver<'_> {
    /// Resolves `error_correlation` and `escalation`.
    pub(in crate::scenario) fn hard_tasks(&mut self, prices: &ScenarioPrices, task_size: f64) -> HardTaskSpec {
        let correlation = self.root.key("error_correlation").and_then(Node::number).unwrap_or_default();
        // `agreement.options` is the mean number of wrong answers of a task. Its fractional part is the share of
        // tasks with one more: with 1.4, 60 % of the tasks have one wrong answer and 40 % have two.
        let extra_option = self.root.get("agreement.options").and_then(Node::number).unwrap_or_default().fract();
        let Some(node) = self.root.key("escalation") else {
            return HardTaskSpec { correlation, extra_option, ..HardTaskSpec::default() };
        };

        let stronger = node
            .key("profile")
            .map(|profile| self.profile(profile, "escalation.profile").in_scenario(prices, task_size));
        self.stronger_log = stronger.as_ref().map_or_default(|resolved| resolved.log);
        let person = node.key("person").map(|time| self.dist(time, Unit::Seconds, "escalation.person"));
        if stronger.is_none() && person.is_none() {
            let message = "nobody takes the task over";
            let expected = "profile, person, or both";
            self.report("missing-key", node.line, "escalation", message.to_owned(), expected);
        } else if person.is_none()
            && let Some(people) = node.key("people")
        {
            let message = "no task goes to a person";
            let expected = "the time of a person, such as person: 30m";
            self.report("combination", people.line, "escalation.people", message.to_owned(), expected);
        }

        let count = |key: &str| value_or_default(&ESCALATION, node, key)?.whole().map(|count| count as u32);
        HardTaskSpec {
            correlation,
            after: count("after").unwrap_or_default(),
            stronger_loop: stronger.as_ref().and_then(|resolved| resolved.tool_loop.clone()),
            stronger: stronger.map(|resolved| resolved.profile),
            person,
            people: count("people").unwrap_or_default(),
            extra_option,
        }
    }
}

/// Rejects the settings that cannot be combined with `error_correlation` or `escalation`.
pub(in crate::scenario) fn check(
    rules: &Mechanisms,
    team: &[Agent],
    source: ScenarioDocument<'_>,
) -> Result<(), Problems> {
    let hard = &rules.hard_tasks;
    let mut problems = Problems::default();
    let mut reject = |path: &str, message: &str, expected: &str| {
        problems.push(source.problem("combination", path, message, expected));
    };

    if hard.correlation > 0.0 {
        for key in agreement_keys_that_vary_error_rates(rules) {
            let message = format!("agreement.{key} also gives each task its own error rate");
            reject("error_correlation", &message, "one of the two");
        }
    }

    // Escalation counts failed attempts, so an attempt must be the work of one agent on one task.
    let escalates = hard.after > 0;
    let has_votes = rules.agreement.of > 1;
    if escalates && has_votes {
        reject("escalation", "a vote decides each task", "agreement or escalation, not both");
    }
    if escalates && all_profiles(team, hard).any(takes_several_tasks) {
        reject("escalation", "a call may take several tasks", "profiles without batching or a learned policy");
    }

    if let Some(stronger) = &hard.stronger {
        let path = "escalation.profile";
        let team_has_tool_loop = rules.agent_model.tool_loops().is_some();
        if hard.stronger_loop.is_some() != team_has_tool_loop {
            reject(path, "only some profiles have a tool loop", "tool_loop here and in the team, or in neither");
        }
        if stronger.latency == Latency::Recorded {
            reject(path, "recorded times belong to the agent that was recorded", "a latency of its own");
        }
    }
    problems.or(())
}

/// Returns the settings in the section `agreement` that give each task its own error rate.
fn agreement_keys_that_vary_error_rates(rules: &Mechanisms) -> Vec<&'static str> {
    let mut keys = Vec::new();
    if rules.agreement.difficulty.is_some() {
        keys.push("difficulty");
    }
    if rules.agreement.correlation.is_some_and(|errors| errors.by == CorrelatedBy::Beta && errors.rho > 0.0) {
        keys.push("correlation.by: beta");
    }
    keys
}

/// Returns the profiles of the agents, followed by the stronger profile if there is one.
fn all_profiles<'a>(team: &'a [Agent], hard: &'a HardTaskSpec) -> impl Iterator<Item = &'a Profile> {
    team.iter().map(|agent| &*agent.profile).chain(hard.stronger.as_deref())
}

fn takes_several_tasks(profile: &Profile) -> bool {
    profile.learned_policy.is_some() || profile.batching != Batching::default()
}

/// Returns the properties that an agent keeps when a stronger profile takes over its task.
fn kept_properties(profile: &Profile) -> impl PartialEq {
    let faults = &profile.fallibility;
    let tokens = profile.tokens;
    let rates = [faults.crash_rate, faults.stall_rate, faults.no_progress, faults.duplicate_spawn];
    let context = (tokens.briefing, tokens.history_limit, tokens.per_artifact, tokens.cache_lifetime);
    (rates, context, profile.variation, profile.reading)
}

/// Returns notes on settings that do not act on these points as a reader might expect.
pub(in crate::scenario) fn notes(points: &[Spec<'_>]) -> Vec<Note> {
    points.iter().flat_map(notes_on).collect::<BTreeSet<_>>().into_iter().collect()
}

/// Returns true if the last profile that attempts a task would need infinitely many attempts on average.
fn retries_without_end(last_profile: &Profile, correlation: f64) -> bool {
    let faults = &last_profile.fallibility;
    let can_fail = faults.error_rate > 0.0;
    let retries_every_failure = faults.detection >= 1.0;
    // The success rate of a task is Beta(a, b), and the mean number of its attempts is infinite unless a > 1.
    let has_infinite_mean = (1.0 - faults.error_rate) * (1.0 - correlation) <= correlation;
    can_fail && retries_every_failure && has_infinite_mean
}

/// Returns the notes for one point of a sweep.
fn notes_on(point: &Spec<'_>) -> Vec<Note> {
    let hard = &point.rules.hard_tasks;
    let Some(worker) = point.team.last().map(|agent| &agent.profile) else { return Vec::new() };
    let has_correlation = hard.correlation > 0.0;
    let mut notes = Vec::new();

    if has_correlation && all_profiles(point.team, hard).all(|profile| profile.fallibility.error_rate == 0.0) {
        notes.push(Note::about("no-effect", "error_correlation", "no effect, because no profile has an error_rate"));
    }

    let last_profile = hard.stronger.as_ref().unwrap_or(worker);
    if has_correlation && hard.person.is_none() && retries_without_end(last_profile, hard.correlation) {
        let advice =
            if point.rules.agreement.of > 1 { "detection: 0 accepts every vote" } else { "see escalation.person" };
        let remark = format!("some tasks almost never succeed, so runs may stall; {advice}");
        notes.push(Note::about("meaning", "error_correlation", remark));
    }

    if hard.stronger.as_ref().is_some_and(|stronger| kept_properties(stronger) != kept_properties(worker)) {
        let remark = "crashes, stalls, variation and reading remain those of the agent";
        notes.push(Note::about("meaning", "escalation.profile", remark));
    }
    notes
}

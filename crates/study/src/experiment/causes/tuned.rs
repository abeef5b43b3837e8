//! Causes that depend on a value which was tuned to reproduce the paper's findings, rather than measured in its runs.

use std::sync::OnceLock;

use crate::scenario::ScenarioFile;
use crate::scenario::library::no_files;
use crate::team::{Agent, Habits, Profile};

/// The profiles that `scripts/tune_profiles.py` writes.
const TUNED_PROFILES: [&str; 3] = ["claude-sonnet-4.6", "gemini-3-flash", "gpt-5.2"];

/// Returns true if a member of the team has a tuned value of a habit behind this kind of cause.
pub(super) fn is_tuned(kind: &str, team: &[Agent]) -> bool {
    team.iter().any(|agent| has_tuned_value(kind, &agent.profile))
}

fn has_tuned_value(kind: &str, profile: &Profile) -> bool {
    let Some(index) = TUNED_PROFILES.iter().position(|name| *name == profile.name) else { return false };
    let Some((actual, built_in)) = habits(profile).zip(built_in_habits()[index]) else { return false };

    let mut pairs = values_behind(kind, &actual).into_iter().zip(values_behind(kind, &built_in));
    pairs.any(|(value, tuned)| value > 0.0 && value.total_cmp(&tuned).is_eq())
}

/// Returns the values of the habits that the switch of a cause turns off.
fn values_behind(kind: &str, habits: &Habits) -> Vec<f64> {
    match kind {
        "batching" => vec![habits.reply.batch_assigned, habits.reply.batch_claiming, habits.reply.widens],
        "fixes" => vec![habits.reply.fixes],
        "forgotten_claims" => vec![habits.reply.orphan, habits.reply.confusion],
        "helper_files" => vec![habits.reply.helpers],
        "reply_limit" => vec![habits.call.longest_s],
        "small_steps" => vec![habits.reply.micro],
        "unfinished_claims" => vec![habits.reply.unfinished],
        "wasted_calls" => vec![habits.reply.ahead],
        _ => Vec::new(),
    }
}

fn habits(profile: &Profile) -> Option<Habits> {
    profile.learned_policy.as_ref()?.habits().next()
}

/// Returns the habits of [`TUNED_PROFILES`], before a scenario has changed any.
fn built_in_habits() -> &'static [Option<Habits>; 3] {
    static HABITS: OnceLock<[Option<Habits>; 3]> = OnceLock::new();
    HABITS.get_or_init(|| TUNED_PROFILES.map(read_habits))
}

fn read_habits(profile: &str) -> Option<Habits> {
    let text = format!("workload: {{ tasks: 1 }}\nteam: {{ profile: {profile} }}");
    let scenario = ScenarioFile::parse(profile, text.as_bytes(), &no_files()).ok()?.scenario().ok()?;
    habits(&scenario.team.first()?.profile)
}

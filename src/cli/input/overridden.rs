//! Notes on options that lose to another one over the same key.
//!
//! An axis beats a single value, and otherwise the later option wins. Only the scenario knows which key a short path
//! names, so these notes are made after it has been opened.

use crate::cli::args::TypedChange;
use crate::commands::agent_flag::AgentFlag;
use crate::experiment::scenario_notes::NO_EFFECT;
use crate::problem::{Note, one_line, quantity};
use crate::scenario::{OVERRIDDEN, ScenarioFile};

/// Completes a short path.
type FullPath<'a> = &'a dyn Fn(&str) -> String;

/// Returns the note on an option that has been replaced.
pub(super) fn note(winner: &TypedChange, loser: &TypedChange) -> Note {
    let key = if loser.is_from_flag() { &loser.option } else { &loser.path };
    Note::new(NO_EFFECT, sentence(winner, loser)).with_key(key)
}

fn sentence(winner: &TypedChange, loser: &TypedChange) -> String {
    one_line(&format!("{winner} overrides {loser}")).into_owned()
}

/// Returns a note for each of the `settings` that has a [`winner`].
pub(in crate::cli) fn by_settings(file: &ScenarioFile, settings: &[TypedChange]) -> Vec<Note> {
    let mut notes = Vec::new();
    for (index, loser) in settings.iter().enumerate() {
        if let Some(winner) = winner(settings, index, &|path| file.full_path(path)) {
            notes.push(Note::new(OVERRIDDEN, sentence(winner, loser)).with_key(file.full_path(loser.key())));
        }
    }
    notes
}

/// Returns the setting that removes or changes the value of `settings[index]`, if one of the two comes from a flag. A
/// `--set` that loses to another `--set` gets the note on settings that change no run.
pub(super) fn winner<'a>(
    settings: &'a [TypedChange],
    index: usize,
    full_path: FullPath<'_>,
) -> Option<&'a TypedChange> {
    let loser = &settings[index];
    if let Some(model) = settings.iter().find(|setting| setting.is_from(AgentFlag::Model))
        && !loser.is_from_flag()
        && states_price(&full_path(&loser.path), &loser.value)
    {
        return Some(model);
    }

    if loser.is_from_flag()
        && let Some(removal) = later_sections(settings, index, full_path).find(|section| section.value == "none")
        && !loser.is_from(AgentFlag::Model)
    {
        return Some(removal);
    }

    let last = settings[index + 1..].iter().rfind(|later| is_same_key(full_path, later.key(), loser.key()))?;
    let involves_flag = loser.is_from_flag() || last.is_from_flag();
    (involves_flag && !is_same_value(&loser.value, &last.value)).then_some(last)
}

/// Returns the settings after `settings[index]` that replace a section around its key.
pub(super) fn later_sections<'a>(
    settings: &'a [TypedChange],
    index: usize,
    full_path: FullPath<'_>,
) -> impl Iterator<Item = &'a TypedChange> {
    let key = full_path(settings[index].key());
    settings[index + 1..]
        .iter()
        .filter(move |later| key.strip_prefix(&full_path(&later.path)).is_some_and(|rest| rest.starts_with(['.', '['])))
}

/// Returns a note for each of the `settings` and `axes` that an axis replaces. Again, one of the two must be a flag if
/// the loser is a setting.
pub(in crate::cli) fn by_axes(file: &ScenarioFile, settings: &[TypedChange], axes: &[TypedChange]) -> Vec<Note> {
    let mut notes = Vec::new();
    for loser in settings.iter().chain(axes) {
        let Some(winner) = last_axis(file, axes, loser.key()) else { continue };
        let is_noted = loser.is_axis || loser.is_from_flag() || winner.is_from_flag();
        let note = Note::new(NO_EFFECT, sentence(winner, loser)).with_key(file.full_path(loser.key()));
        if is_noted && winner.to_string() != loser.to_string() && !notes.contains(&note) {
            notes.push(note);
        }
    }
    notes
}

/// Returns the axis that is in force for the key at `path`, if there is one.
pub(in crate::cli) fn last_axis<'a>(
    file: &ScenarioFile,
    axes: &'a [TypedChange],
    path: &str,
) -> Option<&'a TypedChange> {
    axes.iter().rfind(|axis| is_same_key(&|path| file.full_path(path), axis.key(), path))
}

/// Returns true for two spellings of one key, such as `error_rate` and `team.profile.error_rate`.
fn is_same_key(full_path: FullPath<'_>, one: &str, other: &str) -> bool {
    full_path(one).trim_start_matches("team.") == full_path(other).trim_start_matches("team.")
}

/// Returns true also for `10%` and `0.1`.
fn is_same_value(one: &str, other: &str) -> bool {
    one == other || (quantity::ratio(one).is_ok() && quantity::ratio(one) == quantity::ratio(other))
}

/// Returns true if a setting states a price that `--model` replaces.
fn states_price(key: &str, value: &str) -> bool {
    let Ok((_, value)) = ScenarioFile::setting(key, value) else { return false };
    match key.split('.').collect::<Vec<_>>()[..] {
        [.., "prices"] => value.entries().iter().any(|(inner, _)| is_price(&inner.name)),
        [.., "prices", name] => is_price(name),
        _ => false,
    }
}

fn is_price(key: &str) -> bool {
    matches!(key, "model" | "input" | "cache_write" | "cached_input" | "output" | "cache_min_tokens")
}

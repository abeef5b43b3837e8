//! Reads all options that change a scenario into one list, in the order in which they were typed. For the same key, the
//! later option therefore wins, whether it is a flag such as `--latency`, or `--set`.

use std::path::{Path, PathBuf};

use clap::parser::ValueSource;
use clap::{ArgMatches, Command};
use serde_json::Value;

use crate::cli::args::{Origin, TypedChange};
use crate::cli::input::flag_tips::has_option;
use crate::cli::input::team_flags::{self, PlacedChange};
use crate::cli::input::{agent_flags, overridden, profile_flag, typed_values};
use crate::commands::agent_flag::AgentFlag;
use crate::commands::equal_tasks::PROFILE_KEY;
use crate::problem::{Note, one_line};
use crate::scenario::MinuteLimits;

/// What a command line changes in a scenario.
pub(in crate::cli) struct OrderedChanges {
    pub(in crate::cli) changes: Vec<TypedChange>,
    /// The value of `--agents`, or of the later setting that replaces it.
    pub(in crate::cli) agents: Option<String>,
    /// The same for `--architecture`.
    pub(in crate::cli) architecture: Option<String>,
    pub(in crate::cli) notes: Vec<Note>,
}

impl OrderedChanges {
    /// Reads the options that are `given` to a command, or returns the reason why one does not apply.
    pub(in crate::cli) fn read(command: &Command, given: &ArgMatches) -> Result<OrderedChanges, String> {
        let mut placed = Vec::from_iter(profile(command, given)?);
        for id in ["set", "axis"] {
            placed.extend(values::<TypedChange>(given, id).into_iter().map(|(index, change)| (index, change.clone())));
        }
        placed.extend(agent_changes(command, given)?);
        placed.sort_by_key(|(index, _)| *index);

        let mut notes = typed_values::notes(given);
        let agents = team_flags::settle(given, "agents", &mut placed, &mut notes);
        let architecture = team_flags::settle(given, "architecture", &mut placed, &mut notes);

        let mut changes = Vec::from_iter(price_file(given));
        for (_, later) in placed {
            for earlier in changes.extract_if(.., |earlier| replaces(&later, earlier)) {
                if earlier.key() == later.key() && earlier.value != later.value {
                    notes.push(overridden::note(&later, &earlier));
                }
            }
            changes.push(later);
        }
        notes.extend(note_on_replications(given, &changes));

        move_profile_forward(&mut changes);
        sort_adjacent_flags(&mut changes);
        Ok(OrderedChanges { changes, agents, architecture, notes })
    }
}

/// Returns the values of an option with their positions, or none if the command has no such option.
fn values<'a, T: Clone + Send + Sync + 'static>(given: &'a ArgMatches, id: &str) -> Vec<(usize, &'a T)> {
    let Ok(Some(values)) = given.try_get_many::<T>(id) else { return Vec::new() };
    given.indices_of(id).into_iter().flatten().zip(values).collect()
}

/// Returns the changes that flags such as `--latency` stand for.
fn agent_changes(command: &Command, given: &ArgMatches) -> Result<Vec<PlacedChange>, String> {
    let mut placed = Vec::new();
    for flag in AgentFlag::ALL {
        for (index, value) in values::<String>(given, flag.path()) {
            agent_flags::check_applies(flag, command)?;
            let settings = flag.settings(value).map_err(|why| format!("--{}: {}", flag.name(), one_line(&why)))?;
            for change in settings.into_iter().map(TypedChange::from) {
                if change.is_axis {
                    check_takes_list(command, given, flag.name(), value)?;
                }
                placed.push((index, change));
            }
        }
    }
    Ok(placed)
}

/// Returns the change that `--profile` stands for, in a command that takes the flags of a job.
fn profile(command: &Command, given: &ArgMatches) -> Result<Option<PlacedChange>, String> {
    if !has_option(command, "serial") {
        return Ok(None);
    }
    let Some((index, typed)) = values::<String>(given, "profile").pop() else { return Ok(None) };
    let is_axis = profile_flag::is_list(typed);
    if is_axis {
        check_takes_list(command, given, "profile", typed)?;
    }

    // The path of `brooks new` is an output.
    let mut inputs = Vec::new();
    for input in command.get_positionals().filter(|input| input.get_id() != "path") {
        inputs.extend(given.get_raw(input.get_id().as_str()).into_iter().flatten().map(Path::new));
    }
    let value = profile_flag::value(typed, &inputs)?;
    let flag = TypedChange::from_flag("--profile", typed, PROFILE_KEY);
    Ok(Some((index, TypedChange { origin: Origin::Profile, value, is_axis, ..flag })))
}

/// Refuses a list or a range unless the command can sweep it.
fn check_takes_list(command: &Command, given: &ArgMatches, flag: &str, value: &str) -> Result<(), String> {
    if !has_option(command, "axis") {
        return Err(agent_flags::takes_one_value(flag, value));
    }
    if matches!(given.try_get_raw("find"), Ok(Some(_))) {
        return Err(format!("--{flag} takes one value with --find; --between compares two"));
    }
    Ok(())
}

/// Returns the setting by which `--model` is looked up in the table of `--prices`, like the models that it replaces.
fn price_file(given: &ArgMatches) -> Option<TypedChange> {
    given.try_get_one::<String>(AgentFlag::Model.path()).ok()??;
    let name = given.try_get_one::<PathBuf>("prices").ok()??.to_string_lossy();
    let flag = TypedChange::from_flag("--prices", &name, agent_flags::PRICE_FILE);
    Some(TypedChange { value: Value::from(&*name).to_string(), ..flag })
}

/// Returns true if the change of an `earlier` flag must be left out, because it would outlast the `later` change. A
/// list would beat a single value, a burst would stay with another limit, and `--model` applies after all settings.
fn replaces(later: &TypedChange, earlier: &TypedChange) -> bool {
    if earlier.is_from(AgentFlag::Model) {
        return !later.is_axis && later.key() == earlier.key();
    }
    let is_same_flag = matches!(earlier.origin, Origin::Agent(_)) && later.origin == earlier.origin;
    is_same_flag && MinuteLimits::replaces(&later.path, &earlier.path)
}

/// `--reps` is an option of the command, so it beats the key `replications` in either order.
fn note_on_replications(given: &ArgMatches, changes: &[TypedChange]) -> Option<Note> {
    let typed = given.try_get_raw("reps").ok()??.next()?.to_string_lossy();
    let setting = changes.iter().rfind(|change| !change.is_axis && change.path == "replications")?;
    let is_overridden = given.value_source("reps") == Some(ValueSource::CommandLine) && setting.value != typed;
    is_overridden.then(|| overridden::note(&TypedChange::from_flag("--reps", &typed, "replications"), setting))
}

/// Moves a single `--profile` before the other settings, whose short paths may name its keys. It stays behind a setting
/// of the whole profile, which it overrides.
fn move_profile_forward(changes: &mut [TypedChange]) {
    let Some(position) = changes.iter().position(|change| change.origin == Origin::Profile && !change.is_axis) else {
        return;
    };
    let overridden = changes[..position].iter().rposition(|change| [PROFILE_KEY, "profile"].contains(&change.key()));
    changes[overridden.map_or(0, |index| index + 1)..=position].rotate_right(1);
}

/// Different flags set different keys, so their order must not show in a scenario or in the fingerprint of a sweep.
fn sort_adjacent_flags(changes: &mut [TypedChange]) {
    for flags in changes.chunk_by_mut(|one, other| is_from_agent_flag(one) && is_from_agent_flag(other)) {
        flags.sort_by_key(|change| change.origin);
    }
}

fn is_from_agent_flag(change: &TypedChange) -> bool {
    matches!(change.origin, Origin::Agent(_))
}

//! Applies the command line's changes to a scenario: settings, axes to sweep, and variants to compare.

use crate::architecture;
use crate::cli::args::TypedChange;
use crate::cli::input::{agent_flags, overridden};
use crate::cli::terminal::console::Failure;
use crate::commands::agent_flag::AgentFlag;
use crate::commands::{Changes, LIMIT_FLAG, default_variants, typed_counts};
use crate::experiment::compare;
use crate::experiment::named_architecture;
use crate::experiment::result::is_agents;
use crate::experiment::variant::{self, Variant};
use crate::scenario::keys::{Expects, expected_at};
use crate::scenario::{ScenarioFile, given_by};

/// A value from a dedicated flag: the flag, the scenario key that it sets, and the value. For example, `("--agents",
/// "team.agents", "4")`.
pub(in crate::cli) type FlagValue<'a> = (&'a str, &'a str, &'a str);

/// What a command compares.
#[derive(Clone, Copy)]
pub(in crate::cli) enum Compared<'a> {
    /// The command runs only the scenario's own team.
    Nothing,
    /// The names from `--architectures`, and the value of `--between`.
    Variants(&'a [String], Option<&'a str>),
}

/// Returns the scenario with the values of `--set`, of dedicated flags such as `--agents`, and of `--seed`. A setting is
/// accepted if the scenario's own team or one of the `compared` variants has a place for it.
pub(in crate::cli) fn with_settings(
    file: ScenarioFile,
    set: &[TypedChange],
    flag_values: &[FlagValue<'_>],
    compared: Compared<'_>,
    seed: Option<u64>,
) -> Result<ScenarioFile, Failure> {
    agent_flags::check_not_overridden(set, &file, &[])?;
    let mut changes = settings(set);
    for (argument, path, value) in flag_values {
        changes = changes.set_by(argument, path, value);
    }
    let changes = with_seed(changes, seed);

    let Compared::Variants(names, between) = compared else {
        return Ok(changes.apply_settings_among(file, &[], false)?);
    };
    // The command reports invalid variants itself, once the settings are applied.
    let variants = variants(&file, names, between).unwrap_or_default();
    let sweeps_architectures = file.axes().iter().any(|axis| axis.path == "architecture");
    let are_chosen = !names.is_empty() || between.is_some() || sweeps_architectures;
    Ok(changes.apply_settings_among(file, &variants, are_chosen)?)
}

/// Adds the value of `--seed`.
pub(in crate::cli) fn with_seed(changes: Changes, seed: Option<u64>) -> Changes {
    match seed {
        Some(seed) => changes.set("seed", &seed.to_string()),
        None => changes,
    }
}

/// Adds the axes of `--axis` and of the lists in flags.
pub(in crate::cli) fn with_axis_options(changes: Changes, axes: &[TypedChange]) -> Changes {
    axes.iter().fold(changes, |changes, axis| changes.axis_by("--axis", &axis.path, &axis.value))
}

/// Returns the `axes` that no later one replaces. They are sorted by their options, so that a table has the same layout
/// for any order of the flags.
pub(in crate::cli) fn axes_in_force(file: &ScenarioFile, axes: &[TypedChange]) -> Result<Vec<TypedChange>, Failure> {
    let mut in_force = Vec::new();
    for (index, axis) in axes.iter().enumerate() {
        // `0,1` is an ordinary list of counts or factors, but hardly one of shares or times.
        let expected = expected_at(&file.full_path(&axis.path));
        if matches!(expected, Some(Expects::Probability | Expects::Proportion | Expects::Duration)) {
            typed_counts::refuse_decimal_comma(&axis.value)
                .map_err(|why| Failure::Usage(format!("{} {}: {why}", axis.option, axis.path)))?;
        }
        if overridden::last_axis(file, &axes[index + 1..], axis.key()).is_none() {
            in_force.push(axis.clone());
        }
    }
    in_force.sort_by_key(|axis| axis.origin);
    Ok(in_force)
}

fn settings(set: &[TypedChange]) -> Changes {
    let mut changes = Changes::default();
    for setting in set {
        // A limit that was given with the flag is also raised with it in an answer.
        changes = if setting.is_from(AgentFlag::RateLimit) {
            changes.set_by(LIMIT_FLAG, &setting.path, &setting.value)
        } else {
            changes.set(&setting.path, &setting.value)
        };
    }
    changes
}

/// Parses the values of `--set` that a baseline has stored.
pub(in crate::cli) fn stored_settings(set: &[String]) -> Result<Vec<TypedChange>, Failure> {
    set.iter().map(|setting| TypedChange::setting(setting).map_err(Failure::Usage)).collect()
}

/// Returns the variants of a scenario that a command compares: the items of `--between` if it is given, else the
/// architectures in `names`, else the scenario's default variants.
pub(in crate::cli) fn variants(
    file: &ScenarioFile,
    names: &[String],
    between: Option<&str>,
) -> Result<Vec<Variant>, Failure> {
    let Some(list) = between else {
        let names = architectures(file, "--architectures", names)?;
        return Ok(if names.is_empty() { default_variants(file) } else { compare::choose(file, &names) });
    };

    let mut variants = Vec::new();
    for item in variant::split(list) {
        // As with `-a`, an architecture may be written with its parameters.
        let has_parameters = item.trim_start().starts_with('{');
        if has_parameters || item.contains('=') {
            let settings = if has_parameters { format!("architecture={item}") } else { item.to_owned() };
            // `given_by` reports the problems as errors of this flag.
            let mut variant = Variant::parse(&settings).map_err(|problems| given_by("--between", None, problems))?;
            for (path, _) in &mut variant.settings {
                *path = file.full_path(path);
            }
            variants.push(variant.with_typed_settings(file));
        } else {
            variants.extend(compare::choose(file, &architectures(file, "--between", &[item.to_owned()])?));
        }
    }
    Ok(variants)
}

/// Resolves the names of architectures. `argument` is the flag to blame for an unknown name.
fn architectures<'a>(file: &ScenarioFile, argument: &str, names: &'a [String]) -> Result<Vec<&'a str>, Failure> {
    let known = architecture::names();
    let names: Vec<&str> = names.iter().map(|name| file.architecture_meant(name.trim())).collect();
    let names = named_architecture::expand_all(file, &names);
    match names.iter().find(|name| !known.contains(name)) {
        Some(unknown) => {
            let known = known.join(", ");
            Err(Failure::Usage(format!("{argument} {unknown}: unknown architecture; expected one of {known}")))
        }
        None => Ok(names),
    }
}

/// Returns the scenario with an axis that sweeps `path` over `values`. `argument` is the flag that the values came
/// from.
pub(in crate::cli) fn with_axis(
    file: &ScenarioFile,
    argument: &str,
    path: &str,
    values: &str,
) -> Result<ScenarioFile, Failure> {
    Ok(Changes::default().axis_by(argument, path, values).apply(file.clone())?)
}

/// Returns a note on the axes that are not swept, but fixed at the scenario's value. These are all axes except `along`,
/// the architecture, and the settings in which the `variants` differ.
pub(in crate::cli) fn fixed_axes(file: &ScenarioFile, variants: &[Variant], along: &str) -> Option<String> {
    let mut fixed = Vec::new();
    for axis in file.axes() {
        // The team size has more than one path.
        let is_swept = axis.path == along || (is_agents(along) && is_agents(&axis.path));
        if is_swept || axis.path == "architecture" || is_compared(variants, &axis.path) {
            continue;
        }
        fixed.push(match file.value_at(&axis.path) {
            Some(value) => format!("{} = {value}", axis.label),
            None => format!("{} at its default", axis.label),
        });
    }
    if fixed.is_empty() {
        return None;
    }

    fixed.sort();
    Some(format!("other axes are fixed: {} (change with --set)", fixed.join(", ")))
}

/// Returns true if a variant sets this path or one of its parents.
fn is_compared(variants: &[Variant], path: &str) -> bool {
    let mut settings = variants.iter().flat_map(|variant| &variant.settings);
    settings.any(|(setting_path, _)| is_at_or_below(path, setting_path))
}

/// Returns true if `path` equals `parent` or lies below it, as `team.agents` lies below `team`.
fn is_at_or_below(path: &str, parent: &str) -> bool {
    path.strip_prefix(parent).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// Returns the changes that the command line asks for: the settings of `--set`, and an axis each for `--architecture`
/// and `--agents`. If the scenario sweeps a key that `--set` names, the setting replaces that axis.
pub(in crate::cli) fn axes(set: &[TypedChange], agents: Option<&str>, architecture: Option<&str>) -> Changes {
    let mut changes = settings(set);
    if let Some(values) = architecture {
        changes = changes.axis("architecture", values);
    }
    if let Some(values) = agents {
        changes = changes.axis("agents", values);
    }
    changes
}

/// Returns the scenario with these [`axes`] added or replaced.
pub(in crate::cli) fn with_axes(
    file: ScenarioFile,
    set: &[TypedChange],
    agents: Option<&str>,
    architecture: Option<&str>,
) -> Result<ScenarioFile, Failure> {
    Ok(axes(set, agents, architecture).apply_axes(file)?)
}

//! `--profile`, which sets `team.profile` before all other settings, so that those apply on top of it.

use std::path::Path;

use crate::problem::{one_line, yaml};
use crate::scenario::library::{self, PROFILES};

/// Returns true if `value` names several profiles, which make an axis.
pub(super) fn is_list(value: &str) -> bool {
    value.contains(',') && !Path::new(value).is_file()
}

/// Returns the value or the list that `--profile` gives `team.profile`, in a command with these `inputs`.
pub(super) fn value(value: &str, inputs: &[&Path]) -> Result<String, String> {
    let names: Vec<&str> = if is_list(value) { value.split(',').collect() } else { vec![value] };
    let is_elsewhere = inputs.iter().filter_map(|input| input.parent()).any(|folder| !folder.as_os_str().is_empty());
    let values: Result<Vec<String>, String> = names.iter().map(|name| resolve(name, is_elsewhere)).collect();
    Ok(values?.join(","))
}

/// Returns the YAML value by which a scenario names this profile. The user types a path from the working folder,
/// whereas a scenario reads it from its own. `is_elsewhere` is true if the two may differ.
fn resolve(name: &str, is_elsewhere: bool) -> Result<String, String> {
    if library::find(PROFILES, name).is_some() {
        return Ok(name.to_owned());
    }
    if !Path::new(name).is_file() {
        let built_in: Vec<&str> = PROFILES.iter().map(|profile| profile.name).collect();
        return Err(format!(
            "--profile {}: there is no such file or built-in profile; expected a file, or one of {}",
            one_line(name),
            built_in.join(", ")
        ));
    }

    let mut path = name.to_owned();
    if is_elsewhere && let Ok(absolute) = std::path::absolute(name) {
        path = absolute.to_string_lossy().into_owned();
    }
    // A scenario takes a name without a dot or a slash for a built-in profile.
    let prefix = if path.contains(['.', '/']) { "" } else { "./" };
    Ok(yaml::quoted(&format!("{prefix}{path}")))
}

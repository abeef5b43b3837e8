//! The file names of baselines and of their pending replacements.

use std::path::{Path, PathBuf};

/// Suffix of the baseline that a failed check writes.
pub(in crate::cli) const PENDING_SUFFIX: &str = ".new";

/// Returns a safe file name for a scenario name.
pub(in crate::cli) fn file_name(scenario: &str) -> String {
    let name: String =
        scenario.chars().map(|c| if c.is_alphanumeric() || "-_.".contains(c) { c } else { '-' }).collect();
    format!("{}.json", name.trim_start_matches('.'))
}

/// Returns the path at which the baseline of a scenario is recorded by default.
pub(super) fn default_path(scenario: &str) -> PathBuf {
    Path::new("baselines").join(file_name(scenario))
}

/// Returns `hello.json.new` for `hello.json`.
pub(in crate::cli) fn pending_path(path: &Path) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(PENDING_SUFFIX);
    PathBuf::from(name)
}

/// Returns the baseline that an argument names. The argument is the file (`hello.json`), its pending replacement
/// (`hello.json.new`), or the name of a scenario (`hello`), whose baseline is in `folder`.
pub(super) fn baseline_path(target: &Path, folder: &Path) -> PathBuf {
    let name = target.to_string_lossy();
    let path = name.strip_suffix(PENDING_SUFFIX).map_or_else(|| target.to_owned(), PathBuf::from);
    let is_file = path.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("json"));
    if is_file { path } else { folder.join(file_name(&name)) }
}

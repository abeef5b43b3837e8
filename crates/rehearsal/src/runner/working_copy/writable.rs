//! Decides what a rehearsed program may change outside its copy.

use std::path::{Path, PathBuf};

use super::plan::{CopyPlan, is_environment};

/// Devices, shared memory, and the settings of a process.
const SYSTEM_FOLDERS: [&str; 2] = ["/dev", "/proc"];
/// Windows has no private home folder, and keeps caches in these.
const WINDOWS_CACHE_VARIABLES: [&str; 2] = ["APPDATA", "LOCALAPPDATA"];

/// Returns the real paths that stay writable while `program` runs.
pub(super) fn real_paths(plan: &CopyPlan, program: &Path) -> Vec<PathBuf> {
    let mut commands: Vec<PathBuf> = std::env::var_os("PATH").iter().flat_map(std::env::split_paths).collect();
    commands.extend(program.parent().map(Path::to_owned));
    let active = commands.iter().filter_map(|folder| folder.parent()).filter(|folder| is_environment(folder));

    let mut paths: Vec<PathBuf> = plan.environments().cloned().chain(active.map(Path::to_owned)).collect();
    // uv keeps the environments of scripts and tools in its cache.
    let cache = variable("XDG_CACHE_HOME").or_else(|| Some(plan.home.as_ref()?.join(".cache")));
    paths.extend(variable("UV_CACHE_DIR").or_else(|| Some(cache?.join("uv"))));
    paths.extend(SYSTEM_FOLDERS.map(PathBuf::from));

    let mut paths: Vec<PathBuf> = paths.iter().filter_map(|path| dunce::canonicalize(path).ok()).collect();
    // `python -m venv .` makes the project itself an environment.
    paths.retain(|path| !plan.project.starts_with(path));
    if cfg!(windows) {
        paths.extend(WINDOWS_CACHE_VARIABLES.into_iter().filter_map(variable));
    }
    paths.extend(plan.allowed.iter().cloned());
    paths
}

/// Returns `/tmp`, unless it holds the user's project or home folder. The kernel cannot tell its new files from old ones.
pub(super) fn shared_temporary(plan: &CopyPlan) -> Option<PathBuf> {
    let folder = dunce::canonicalize("/tmp").ok()?;
    let has_user_files = plan.home.iter().chain([&plan.project]).any(|path| path.starts_with(&folder));
    (!has_user_files).then_some(folder)
}

fn variable(name: &str) -> Option<PathBuf> {
    std::env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from)
}

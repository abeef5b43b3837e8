//! Decides whether a question about a worker pool's log needs that log as it was imported: as a team, or as requests.

use crate::commands::changes::Changes;
use crate::experiment::Variant;
use crate::experiment::result::is_agents;
use crate::prediction::what_if::{PoolOrigin, Recording};
use crate::scenario::ScenarioFile;

const LOAD: &str = "workload.requests";

/// Returns the recording as it was imported, if the `changes` add a load, or if they and the `variants` are valid only
/// for that recording. `pool` is the unchanged scenario of the pool.
pub(crate) fn for_changes(
    origin: &PoolOrigin,
    pool: &ScenarioFile,
    changes: &Changes,
    variants: &[Variant],
) -> Option<Recording> {
    let compared = variants.iter().flat_map(|variant| &variant.settings).map(|(path, _)| path.as_str());
    let mut paths: Vec<&str> =
        changes.paths().chain(compared).filter(|path| !is_agents(path) && *path != "seed").collect();
    if paths.iter().any(|path| pool.full_path(path).starts_with(LOAD)) {
        return as_imported(origin, pool, "a load");
    }
    if paths.is_empty() || accepts(pool, changes, variants) {
        return None;
    }

    paths.dedup();
    let cause = format!("this setting of {}", paths.join(" with "));
    as_imported(origin, pool, &cause).filter(|imported| accepts(&imported.file, changes, variants))
}

/// Returns the recording as it was imported, with a note that `cause` does not apply to a pool.
pub(crate) fn as_imported(origin: &PoolOrigin, pool: &ScenarioFile, cause: &str) -> Option<Recording> {
    let mut imported = origin.as_imported(cause).ok()?;
    imported.file = imported.file.with_more_files(pool.files().clone());
    Some(imported)
}

/// Returns true if the settings are valid, and so is each variant and each value of an axis on its own.
fn accepts(file: &ScenarioFile, changes: &Changes, variants: &[Variant]) -> bool {
    let Ok(file) = changes.apply(file.clone()) else { return false };
    let mut points = Vec::new();
    for axis in file.axes().iter().filter(|axis| !is_agents(&axis.path)) {
        points.extend(axis.values.iter().map(|value| vec![(axis.path.as_str(), value)]));
    }
    for variant in variants {
        points.push(variant.settings.iter().map(|(path, value)| (path.as_str(), value)).collect());
    }
    points.iter().all(|point| file.at(point).is_ok())
}

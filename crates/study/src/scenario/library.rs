//! Built-in scenarios and profiles, and the reader of the user's files.

use std::sync::Arc;

use brooks_scenarios::UNLISTED;
pub use brooks_scenarios::{BuiltIn, LESSON_SCENARIOS, PROFILES, PUBLISHED, SCENARIOS};

/// The name of the paper's scenario, and of its measurements.
pub const PAPER: &str = "paper";

/// Reads a file by the path that a scenario gives, or returns the reason for the failure. Layers below the command line
/// do no I/O, so the caller provides this function.
pub type Files = Arc<dyn Fn(&str) -> Result<Vec<u8>, String> + Send + Sync>;

/// Returns the file of this name.
pub fn find(table: &'static [BuiltIn], name: &str) -> Option<&'static BuiltIn> {
    table.iter().find(|built_in| built_in.name == name)
}

/// Returns the built-in scenario of this name. This includes published figures, lessons and unlisted scenarios.
pub fn find_scenario(name: &str) -> Option<&'static BuiltIn> {
    [SCENARIOS, PUBLISHED, LESSON_SCENARIOS, UNLISTED].into_iter().find_map(|table| find(table, name))
}

/// Returns the built-in scenario that has this path in messages.
pub(super) fn scenario_at(path: &str) -> Option<&'static BuiltIn> {
    [SCENARIOS, PUBLISHED, LESSON_SCENARIOS, UNLISTED].into_iter().flatten().find(|built_in| built_in.path == path)
}

/// Returns a reader that refuses all files.
pub fn no_files() -> Files {
    Arc::new(|_| Err("no files can be read here".to_owned()))
}

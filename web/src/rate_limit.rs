//! The control of the rate limit, in output tokens a minute. It can also add a limit, and switch one off.

use brooks::internal::experiment::result::axis_number;
use brooks::internal::scenario::{Node, ScenarioFile};

/// The value of the control if there is no limit.
const OFF: &str = "none";
const KEY: &str = "output_tokens_per_minute";

fn limits(file: &ScenarioFile) -> &[Node] {
    file.root().key("rate_limits").map_or(&[], Node::items)
}

/// Returns the value of the control, or `None` if the scenario does not suit it: its limits are of another kind, or it
/// has none and is not a plain job of equal tasks.
pub(crate) fn value(file: &ScenarioFile) -> Option<String> {
    match limits(file) {
        [] => file.root().get("workload.amdahl").map(|_| OFF.to_owned()),
        [only] => axis_number(&only.key(KEY)?.to_string()).map(|tokens| tokens.to_string()),
        _ => None,
    }
}

/// Returns the setting that gives a scenario this limit, unless there is nothing to change.
pub(crate) fn setting(file: &ScenarioFile, limit: &str) -> Option<(String, String)> {
    let has_limit = !limits(file).is_empty();
    match (has_limit, limit) {
        (false, OFF) => None,
        (false, _) => Some(("rate_limits".to_owned(), format!("[{{{KEY}: {limit}, when_limited: wait}}]"))),
        (true, OFF) => Some(("rate_limits".to_owned(), OFF.to_owned())),
        (true, _) => Some((format!("rate_limits[0].{KEY}"), limit.to_owned())),
    }
}

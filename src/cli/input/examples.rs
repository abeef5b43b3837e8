//! Copies of a few files of the repository, so that the commands in the help also run outside a clone.

use std::path::Path;

const EXAMPLES: [(&str, &[u8]); 10] = [
    ("traces/centralized.steps.jsonl", include_bytes!("../../../traces/centralized.steps.jsonl")),
    ("traces/debate.jsonl", include_bytes!("../../../traces/debate.jsonl")),
    ("traces/decentralized.steps.jsonl", include_bytes!("../../../traces/decentralized.steps.jsonl")),
    ("traces/loop.csv", include_bytes!("../../../traces/loop.csv")),
    ("traces/merges.csv", include_bytes!("../../../traces/merges.csv")),
    ("traces/pool.csv", include_bytes!("../../../traces/pool.csv")),
    ("traces/research.steps.jsonl", include_bytes!("../../../traces/research.steps.jsonl")),
    ("traces/run.jsonl", include_bytes!("../../../traces/run.jsonl")),
    ("scenarios/plans/web-shop.md", brooks_scenarios::WEB_SHOP_PLAN.as_bytes()),
    ("traces/support.steps.jsonl.zst", include_bytes!("../../../traces/support.steps.jsonl.zst")),
];

/// Returns the built-in copy for this path, unless a real file exists there.
pub(in crate::cli) fn find(path: &Path) -> Option<&'static [u8]> {
    EXAMPLES.iter().find(|(name, _)| Path::new(name) == path && !path.exists()).map(|(_, contents)| *contents)
}

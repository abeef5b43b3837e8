//! The one place that decides what an argument is, from its name and the ends of its file.

use std::path::{Path, PathBuf};

use crate::cli::traces::{self, Evidence};
use crate::cli::{examples, regular_file};
use crate::plan;
use crate::scenario::library::find_scenario;

/// Files of a folder that are examined to see whether it holds recordings.
const MAX_EXAMINED: usize = 20;

/// What an argument names.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::cli) enum InputKind {
    /// A scenario file, a built-in scenario, or stdin.
    Scenario,
    /// A plan in Markdown or YAML.
    Plan,
    Recording,
    /// A folder or a table with times.
    PlanOrRecording,
    /// Only reading it tells: most plan formats, nested folders of logs, and names of nothing.
    Unknown,
}

impl InputKind {
    pub(in crate::cli) fn of(argument: &str) -> InputKind {
        let (path, _) = traces::split(Path::new(argument));
        let is_built_in = find_scenario(argument).is_some();
        if argument == "-" || is_built_in && !path.exists() {
            return InputKind::Scenario;
        }
        match path.extension().and_then(|extension| extension.to_str()) {
            Some("yaml" | "yml") if is_scenario_file(argument) => InputKind::Scenario,
            Some("yaml" | "yml" | "md") => InputKind::Plan,
            _ if examples::find(&path).is_some() => InputKind::Recording,
            _ if is_built_in => InputKind::Unknown,
            _ => match evidence(&path) {
                Evidence::Certain => InputKind::Recording,
                Evidence::Ambiguous => InputKind::PlanOrRecording,
                Evidence::None => InputKind::Unknown,
            },
        }
    }
}

fn is_scenario_file(name: &str) -> bool {
    let bytes = regular_file::peek(Path::new(name)).and_then(regular_file::read_all);
    bytes.is_ok_and(|bytes| !plan::is_plan(name, &bytes))
}

fn evidence(path: &Path) -> Evidence {
    if path.is_dir() {
        let entries = std::fs::read_dir(path).into_iter().flatten().flatten();
        let mut files: Vec<PathBuf> = entries.map(|entry| entry.path()).filter(|path| path.is_file()).collect();
        files.sort();
        let has_run = files.iter().take(MAX_EXAMINED).any(|file| traces::evidence_in(file) == Evidence::Certain);
        return if has_run { Evidence::Ambiguous } else { Evidence::None };
    }
    if path.is_file() { traces::evidence_in(path) } else { Evidence::None }
}

//! The one place that decides what an argument is, from its name and the ends of its file.

use std::path::{Path, PathBuf};

use crate::cli::traces::{self, Evidence};
use crate::cli::{examples, regular_file};
use crate::plan;
use crate::scenario::library::find_scenario;

/// Files of a folder that are examined to see whether it holds recordings.
const MAX_EXAMINED: usize = 20;
/// Levels of folders that are searched for those files. Codex keeps its logs by year, month and day.
const MAX_DEPTH: usize = 4;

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
    /// Only reading it tells: most plan formats, folders with logs below other files, and names of nothing.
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
        let has_run = first_files(path).iter().any(|file| traces::evidence_in(file) == Evidence::Certain);
        return if has_run { Evidence::Ambiguous } else { Evidence::None };
    }
    if path.is_file() { traces::evidence_in(path) } else { Evidence::None }
}

/// Returns the first files of a folder or, if it holds only folders, of the nearest level that has files.
fn first_files(folder: &Path) -> Vec<PathBuf> {
    let mut folders = vec![folder.to_owned()];
    for _ in 0..MAX_DEPTH {
        let entries = folders.iter().take(MAX_EXAMINED).filter_map(|folder| std::fs::read_dir(folder).ok());
        let entries = entries.flatten().flatten().filter(|entry| !entry.file_name().to_string_lossy().starts_with('.'));
        let mut paths: Vec<PathBuf> = entries.map(|entry| entry.path()).collect();
        paths.sort();
        let files: Vec<PathBuf> = paths.iter().filter(|path| path.is_file()).take(MAX_EXAMINED).cloned().collect();
        if !files.is_empty() {
            return files;
        }
        folders = paths;
    }
    Vec::new()
}

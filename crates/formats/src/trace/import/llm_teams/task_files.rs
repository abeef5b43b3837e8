//! Task files of the harness, which hold the task graphs of its runs.

use std::collections::BTreeMap;

use crate::plan::paper_file;
use crate::table::{ImportContext, SourceFile};
use crate::workload::TaskSpec;

/// The size that the parser gives to the tasks. The importer only uses their ids, dependencies and files.
const TASK_SIZE: f64 = 1.0;
/// Task graphs, by the end of the path of their file: `amdahl_svgutils/p05`.
pub(super) type TaskGraphs = BTreeMap<String, Vec<TaskSpec>>;

/// Returns true for a path that ends in `.json`.
pub(super) fn is_json(path: &str) -> bool {
    path.rsplit_once('.').is_some_and(|(_, extension)| extension == "json")
}

/// Returns the last folder and the stem of a task file: `amdahl_svgutils/p05` for `tasks/amdahl_svgutils/p05.json`.
fn graph_key(path: &str) -> String {
    let mut parts = path.trim_end_matches(".json").rsplit('/');
    let stem = parts.next().unwrap_or_default();
    match parts.next() {
        Some(folder) => format!("{folder}/{stem}"),
        None => stem.to_owned(),
    }
}

/// Reads the task files among the files. Files with errors are reported and left out.
pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> TaskGraphs {
    let mut graphs = TaskGraphs::new();
    for file in files.iter().filter(|file| is_json(&file.path) && !file.path.ends_with("results.json")) {
        let Ok(text) = std::str::from_utf8(&file.bytes) else {
            context.bad(&file.path, 0, "", "it is not UTF-8", "a task file");
            continue;
        };
        match paper_file::parse(text, TASK_SIZE) {
            Ok(parsed) => {
                graphs.insert(graph_key(&file.path), parsed.tasks);
            }
            Err(errors) => {
                for error in errors {
                    context.bad(&file.path, 0, "", error.to_string(), "a task file of the harness");
                }
            }
        }
    }
    graphs
}

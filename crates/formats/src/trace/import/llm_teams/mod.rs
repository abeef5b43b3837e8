//! Runs of the harness of "Language Model Teams as Distributed Systems" (arXiv 2603.12229): its two Parquet tables, or
//! the folders of single runs.

mod assemble;
mod run_folder;
mod tables;
mod task_files;

use std::collections::BTreeMap;

use crate::table::{Head, ImportContext, SourceFile};
use crate::trace::import::importer::ImportUnit;
use crate::trace::import::llm_teams::assemble::file_name;
use crate::trace::model::Trace;

/// The table with a row for each run.
const RUNS: &str = "runs.parquet";
/// The table with the events of all runs.
const EVENTS: &str = "events.parquet";
/// The events of a single run, in the folder of that run.
const LOG: &str = "events.jsonl";

fn contains_text(bytes: &[u8], text: &str) -> bool {
    memchr::memmem::find(bytes, text.as_bytes()).is_some()
}

/// Returns the evidence that a file belongs to the harness, or `None` if there is none.
pub(super) fn sniff(head: &Head<'_>) -> Option<&'static str> {
    if head.start.starts_with(b"PAR1") && contains_text(head.end, "run_dir") {
        return Some("a Parquet table with a column run_dir");
    }

    let start = head.start;
    if start.trim_ascii_start().starts_with(b"{")
        && contains_text(start, "\"project\"")
        && contains_text(start, "\"success_criteria\"")
    {
        return Some("a task file of the harness");
    }
    if contains_text(start, "\"theoretical_min_rounds\"") {
        return Some("results of an experiment of the harness");
    }

    let first_line = head.start.split(|&byte| byte == b'\n').next().unwrap_or_default();
    (contains_text(first_line, "\"type\": \"run_start\"") || contains_text(first_line, "\"type\":\"run_start\""))
        .then_some("its first event is run_start")
}

/// Returns the paths of the other files that may belong to the same runs as the file at `path`.
pub(super) fn companions(path: &str) -> Vec<String> {
    let folder = folder_or_dot(path);
    let beside = [RUNS, EVENTS, LOG, "tasks", "final_tasks.json", "tasks.json", "../../results.json"];
    beside.iter().map(|name| format!("{folder}/{name}")).collect()
}

fn folder_of(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(folder, _)| folder)
}

/// Returns the folder of a path, or `.` for a bare file name.
fn folder_or_dot(path: &str) -> &str {
    path.rsplit_once('/').map_or(".", |(folder, _)| folder)
}

/// Returns true if the runs in `folder` need the file at `path` for their tasks or their results.
fn describes_runs(path: &str, folder: &str) -> bool {
    let is_task_file = task_files::is_json(path) && path.split('/').any(|part| part == "tasks");
    let is_task_list = folder_of(path) == folder && ["final_tasks.json", "tasks.json"].contains(&file_name(path));
    let is_results = file_name(path) == "results.json" && folder.starts_with(folder_of(path));
    is_task_file || is_task_list || is_results
}

/// Makes one unit of each folder that has tables or a log. Every unit also gets the files with its tasks and results.
pub(super) fn units(all_paths: &[String]) -> Vec<ImportUnit> {
    let mut by_folder: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for path in all_paths.iter().filter(|path| [RUNS, EVENTS, LOG].contains(&file_name(path))) {
        by_folder.entry(folder_of(path).to_owned()).or_default().push(path.clone());
    }

    let mut grouped: Vec<ImportUnit> = Vec::new();
    for (folder, mut paths) in by_folder {
        // Descending order puts runs.parquet before events.parquet.
        paths.sort();
        paths.reverse();
        paths.extend(all_paths.iter().filter(|path| describes_runs(path, &folder)).cloned());
        grouped.push(ImportUnit { paths });
    }
    grouped
}

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    let find = |name: &str| files.iter().find(|file| file_name(&file.path) == name);
    let graphs = task_files::read(files, context);
    if graphs.is_empty() {
        let path = files.first().map_or("", |file| &file.path);
        let folder = folder_or_dot(path);
        context.remark("missing-task-files", format!(
            "{folder}: the folder tasks/ with the task files is missing, so steps have no tasks and no dependencies; put it \
             beside the recording, or name it too"
        ));
    }

    if let Some(log) = find(LOG) {
        return run_folder::read(log, files, &graphs, context).into_iter().collect();
    }

    let (Some(runs), Some(events)) = (find(RUNS), find(EVENTS)) else {
        let path = files.first().map_or("", |file| &file.path);
        let (present, missing) = if find(RUNS).is_some() { (RUNS, EVENTS) } else { (EVENTS, RUNS) };
        context.bad(path, 0, "", format!("{missing} is missing beside {present}"), "both tables in one folder");
        return Vec::new();
    };
    tables::read(runs, events, &graphs, context)
}

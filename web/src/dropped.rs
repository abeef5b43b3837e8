//! Dropped files that are not a plan: a scenario file, a pilot or a recording. They get the answer of `brooks sweep`.

use std::sync::{Arc, Mutex};

use brooks::internal::commands::SortedFiles;
use brooks::internal::problem::Problems;
use brooks::internal::table::SourceFile;
use brooks::{Changes, Files, Job, ScenarioFile, no_files};
use serde_json::{Value, json};

use crate::command::path_argument;
use crate::failure::Failure;
use crate::logs::Logs;
use crate::progress;
use crate::question::ForecastQuestion;
use crate::screen::{option_words, screen, with_options};

/// A job, and the dropped files and folders that it comes from.
pub(crate) struct DroppedJob {
    job: Job,
    /// The inputs of the command.
    roots: Vec<String>,
    /// The files that the job does not need.
    unused: Vec<String>,
}

impl DroppedJob {
    /// Opens the file that was added last if it is a scenario, a file that a scenario names, or a pilot.
    pub(crate) fn open(files: &[SourceFile]) -> Result<Option<DroppedJob>, Problems> {
        let Some(last) = files.last() else { return Ok(None) };

        let mut problems_of_last = None;
        for scenario in files.iter().rev().filter(|file| !file.path.contains('/') && SortedFiles::is_scenario(file)) {
            match DroppedJob::parse(scenario, files) {
                Ok(dropped) if !dropped.unused.contains(&last.path) => return Ok(Some(dropped)),
                Err(problems) if scenario.path == last.path => problems_of_last = Some(problems),
                _ => {}
            }
        }
        if let Some(problems) = problems_of_last {
            return Err(problems);
        }

        // A table of tasks is a plan, and a table of calls does not parse. That leaves a pilot.
        let is_table = [".csv", ".tsv", ".jsonl"].iter().any(|ending| last.path.ends_with(ending));
        if !is_table || last.path.contains('/') {
            return Ok(None);
        }
        Ok(DroppedJob::parse(last, files).ok().filter(|dropped| dropped.job.scenario().plan().is_none()))
    }

    /// Reads `main`, which may name any of the `files`.
    fn parse(main: &SourceFile, files: &[SourceFile]) -> Result<DroppedJob, Problems> {
        let others: Vec<SourceFile> = files.iter().filter(|file| file.path != main.path).cloned().collect();
        let unused = Arc::new(Mutex::new(others.iter().map(|file| file.path.clone()).collect::<Vec<_>>()));

        let unread = Arc::clone(&unused);
        let reader: Files = Arc::new(move |name| {
            let file = find(&others, name).ok_or("drop this file on the page too")?;
            if let Ok(mut paths) = unread.lock() {
                paths.retain(|path| *path != file.path);
            }
            Ok(file.bytes.clone())
        });
        let job = Job::from(ScenarioFile::parse(&main.path, &main.bytes, &reader)?);
        job.check_measurements()?;

        let unused = unused.lock().map(|paths| paths.clone()).unwrap_or_default();
        Ok(DroppedJob { job, roots: vec![main.path.clone()], unused })
    }

    /// Opens the recorded runs among the files.
    pub(crate) fn from_logs(logs: Logs) -> Result<DroppedJob, Failure> {
        if logs.traces.is_empty() {
            let text =
                "found no plan file and no recorded work; for a plan that is a folder, run: brooks forecast FOLDER";
            return Err(text.to_owned().into());
        }

        let job = Job::from_traces(&logs.roots.join(" "), logs.traces, logs.notes, no_files())?;
        let unused = logs.other_files.into_iter().map(|file| file.path).collect();
        Ok(DroppedJob { job, roots: logs.roots, unused })
    }

    pub(crate) fn answer(self, question: &ForecastQuestion) -> Result<Value, Failure> {
        let has_changes = !question.settings.is_empty() || !question.axes.is_empty();
        let changes = with_options(Changes::default(), &question.settings, &question.axes);
        let job = if has_changes { self.job.with(&changes)? } else { self.job };
        let answer = progress::sweep(&job, None)?;

        let mut words: Vec<String> = self.roots.iter().map(|root| path_argument(root)).collect();
        // A sweep takes only one input.
        if self.roots.len() > 1 {
            let sizes: Vec<String> = answer.rows().iter().map(|row| row.agents.to_string()).collect();
            words.insert(0, "brooks replay".to_owned());
            words.push(format!("--agents {}", sizes.join(",")));
        } else {
            words.insert(0, "brooks sweep".to_owned());
        }
        words.extend(option_words(&question.settings, &question.axes));

        let mut screen = screen(&answer, Vec::new(), question.is_narrow);
        screen["command"] = words.join(" ").into();
        screen["similar_job"] = json!(job.flags_of_similar_job());
        let graph = job.recorded_task_graph().unwrap_or_default();
        Ok(json!({ "plan": null, "inputs": self.roots, "unused": self.unused, "graph": graph, "screen": screen }))
    }
}

/// Finds a file by its path or else by its name, since a dropped file has lost its folder.
fn find<'a>(files: &'a [SourceFile], path: &str) -> Option<&'a SourceFile> {
    let name = path.rsplit('/').next()?;
    files.iter().find(|file| file.path == path).or_else(|| files.iter().find(|file| file.path == name))
}

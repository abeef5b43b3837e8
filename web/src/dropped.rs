//! Dropped files that are not a plan: a scenario file, a pilot or a recording. They get the answer of `brooks sweep`.

use std::sync::{Arc, Mutex};

use brooks::internal::commands::SortedFiles;
use brooks::internal::problem::{Note, Problems, listed};
use brooks::internal::report::render::shell::shell_word;
use brooks::internal::table::SourceFile;
use brooks::{Changes, Files, Job, ScenarioFile, no_files};
use serde_json::{Value, json};

use crate::command::path_argument;
use crate::failure::Failure;
use crate::logs::Logs;
use crate::progress;
use crate::question::ForecastQuestion;
use crate::screen::{option_words, screen, with_options};

const DEADLINE: &str = "deadline";
const BUDGET: &str = "budget";
/// The options of the Forecast view that `brooks sweep` has too.
const LIMITS: [&str; 2] = [DEADLINE, BUDGET];

/// A job, and the dropped file or folder that it comes from.
pub(crate) struct DroppedJob {
    job: Job,
    /// The input of the command.
    root: String,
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

        let unused = unused.lock().map_or_default(|paths| paths.clone());
        Ok(DroppedJob { job, root: main.path.clone(), unused })
    }

    /// Opens the recording that was added last. The `logs` are those of all `files`, and a sweep takes only one input.
    pub(crate) fn from_logs(mut logs: Logs, mut files: Vec<SourceFile>) -> Result<DroppedJob, Failure> {
        let Some(root) = logs.roots.pop().filter(|_| !logs.traces.is_empty()) else {
            let text =
                "found no plan file and no recorded work; for a plan that is a folder, run: brooks forecast FOLDER";
            return Err(text.to_owned().into());
        };

        let Logs { mut traces, mut notes, roots: earlier_roots, other_files } = logs;
        if !earlier_roots.is_empty() {
            files.retain(|file| file.path.split('/').next() == Some(&root));
            Logs { traces, notes, .. } = Logs::read(files)?;
            let text = format!(
                "Only {root} is swept, without {}. To sweep several logs together, drop their folder.",
                listed(&earlier_roots)
            );
            notes.push(Note::warning("one-input", text));
        }

        // A pool gives the columns other meanings than the importer has, and its answer states them.
        if traces.first().is_some_and(|run| run.header.begins_decided_pool()) {
            notes.retain(|note| note.code() != "columns-matched");
        }

        let job = Job::from_traces(&root, traces, notes, no_files())?;
        Ok(DroppedJob { job, root, unused: other_files.into_iter().map(|file| file.path).collect() })
    }

    pub(crate) fn answer(self, question: &ForecastQuestion) -> Result<Value, Failure> {
        let has_changes = !question.settings.is_empty() || !question.axes.is_empty();
        let changes = with_options(Changes::default(), &question.settings, &question.axes);
        let mut job = if has_changes { self.job.with(&changes)? } else { self.job };

        let mut words = vec!["brooks sweep".to_owned(), path_argument(&self.root)];
        words.extend(option_words(&question.settings, &question.axes));
        if let Some(time) = question.options.get(DEADLINE) {
            job = job.with_deadline(time).map_err(blame_limit)?;
            words.push(format!("--{DEADLINE} {}", shell_word(time)));
        }
        if let Some(cost) = question.options.get(BUDGET) {
            job = job.with_budget(cost).map_err(blame_limit)?;
            words.push(format!("--{BUDGET} {}", shell_word(cost)));
        }
        let answer = progress::sweep(&job, None).map_err(blame_limit)?;

        let mut screen = screen(&answer, Vec::new(), question.is_narrow);
        screen["command"] = words.join(" ").into();
        screen["similar_job"] = json!(job.flags_of_similar_job());
        let graph = job.recorded_task_graph().unwrap_or_default();
        Ok(json!({
            "plan": null, "input": self.root, "unused": self.unused,
            "options": LIMITS, "graph": graph, "screen": screen,
        }))
    }
}

/// Attributes a problem with the deadline or the budget to its field.
fn blame_limit(problems: Problems) -> Failure {
    if let Some(problem) = problems.list().first()
        && let Some(name) = problem.file.strip_prefix("--")
        && LIMITS.contains(&name)
    {
        return Failure::at(name, &problem.to_string());
    }
    problems.into()
}

/// Finds a file by its path or else by its name, since a dropped file has lost its folder.
fn find<'a>(files: &'a [SourceFile], path: &str) -> Option<&'a SourceFile> {
    let name = path.rsplit('/').next()?;
    files.iter().find(|file| file.path == path).or_else(|| files.iter().find(|file| file.path == name))
}

//! Decides whether a name refers to a scenario, a plan, a recording or a table of timings. The command line, `Job` and
//! the playground share this logic.

use std::io::Read;
use std::path::Path;

use crate::commands::timings_table;
use crate::plan;
use crate::problem::{Problem, Problems};
use crate::scenario::library::find_scenario;
use crate::table::{SourceFile, inner_extension};
use crate::trace::read::{Evidence, Source};

/// The kind of an input, judged from its name and a look at its file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum InputKind {
    /// A scenario file or a built-in scenario.
    Scenario,
    /// A plan in Markdown or YAML.
    Plan,
    /// A table of measured timings whose rows could pass for the tasks of a plan.
    Timings,
    Recording,
    /// A folder or a table with times.
    PlanOrRecording,
    /// The input must be parsed to find out: most plan formats, pilots, logs in no known format, and missing files.
    Unknown,
}

impl InputKind {
    pub(crate) fn in_source(source: &dyn Source, path: &Path) -> InputKind {
        let is_built_in = find_scenario(&path.to_string_lossy()).is_some();
        if is_built_in && source.entry(path).is_err() {
            return InputKind::Scenario;
        }

        let kind = match path.extension().and_then(|extension| extension.to_str()) {
            Some("yaml" | "yml") if is_scenario_file(source, path) => InputKind::Scenario,
            Some("yaml" | "yml" | "md") => InputKind::Plan,
            _ if is_built_in => InputKind::Unknown,
            _ => match Evidence::of(source, path) {
                Evidence::Certain => InputKind::Recording,
                Evidence::Ambiguous => InputKind::PlanOrRecording,
                Evidence::None => InputKind::Unknown,
            },
        };
        if kind != InputKind::Recording && is_timings_file(source, path) { InputKind::Timings } else { kind }
    }

    /// Returns true if an input of this kind is a recording, given that it failed as a scenario or a plan.
    fn is_recording_after(self, problems: &Problems) -> bool {
        match self {
            InputKind::PlanOrRecording => true,
            InputKind::Unknown => plan::is_log(problems) || is_text_log(problems),
            InputKind::Scenario | InputKind::Plan | InputKind::Timings | InputKind::Recording => false,
        }
    }

    /// Opens an input of this kind as a scenario, a plan or a pilot. Returns `None` for a recording.
    pub(crate) fn open<T>(
        self,
        name: &str,
        as_scenario: impl FnOnce() -> Result<T, Problems>,
    ) -> Result<Option<T>, Problems> {
        if self == InputKind::Recording {
            return Ok(None);
        }
        if self == InputKind::Timings {
            let message = "this is a table of measured timings, not a job to simulate";
            let expected = "a scenario, a plan or a recording. brooks fit FILE finds the scaling law of timings, and \
                            brooks baseline record FILE guards them. If the file is a plan, write its tasks as a checklist";
            return Err(Problems::one(Problem::new("combination", name, 0, "", message, expected)));
        }
        match as_scenario() {
            Err(problems) if self.is_recording_after(&problems) => Ok(None),
            opened => opened.map(Some),
        }
    }
}

/// Returns true if a file that failed as a scenario is named like the output of a logger. A `.txt` file may also be a
/// scenario with mistakes, so it counts only if it is not a map of keys.
fn is_text_log(problems: &Problems) -> bool {
    let Some(first) = problems.list().first() else { return false };
    match inner_extension(&first.file).as_str() {
        "log" | "out" => first.code != "missing-file",
        "txt" => first.code == "syntax" || (first.code == "wrong-type" && first.path.is_empty()),
        _ => false,
    }
}

fn is_timings_file(source: &dyn Source, path: &Path) -> bool {
    /// Timings have a row for each run. A larger file is a log, which would be slow to search.
    const MAX_BYTES: usize = 256 << 10;

    let name = path.to_string_lossy().into_owned();
    let may_be_table = matches!(inner_extension(&name).as_str(), "md" | "markdown" | "csv" | "tsv" | "json" | "jsonl");
    if !may_be_table {
        return false;
    }

    let mut bytes = Vec::new();
    let read = source.peek(path, 0).and_then(|file| file.take(MAX_BYTES as u64).read_to_end(&mut bytes));
    read.is_ok_and(|length| length < MAX_BYTES) && timings_table::is_timings(&SourceFile { path: name, bytes })
}

fn is_scenario_file(source: &dyn Source, path: &Path) -> bool {
    /// This limit is larger than any scenario or plan may be.
    const MAX_BYTES: u64 = 64 << 20;

    let mut bytes = Vec::new();
    let read = source.peek(path, 0).and_then(|file| file.take(MAX_BYTES).read_to_end(&mut bytes));
    read.is_ok() && !plan::is_plan(&path.to_string_lossy(), &bytes)
}

//! Decides whether a name refers to a scenario, a plan or a recording. The command line, `Job` and the playground share
//! this logic.

use std::io::Read;
use std::path::Path;

use crate::plan;
use crate::problem::Problems;
use crate::scenario::library::find_scenario;
use crate::table::inner_extension;
use crate::trace::read::{Evidence, Source};

/// The kind of an input, judged from its name and a look at its file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum InputKind {
    /// A scenario file or a built-in scenario.
    Scenario,
    /// A plan in Markdown or YAML.
    Plan,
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

        match path.extension().and_then(|extension| extension.to_str()) {
            Some("yaml" | "yml") if is_scenario_file(source, path) => InputKind::Scenario,
            Some("yaml" | "yml" | "md") => InputKind::Plan,
            _ if is_built_in => InputKind::Unknown,
            _ => match Evidence::of(source, path) {
                Evidence::Certain => InputKind::Recording,
                Evidence::Ambiguous => InputKind::PlanOrRecording,
                Evidence::None => InputKind::Unknown,
            },
        }
    }

    /// Returns true if an input of this kind is a recording, given that it failed as a scenario or a plan.
    fn is_recording_after(self, problems: &Problems) -> bool {
        match self {
            InputKind::PlanOrRecording => true,
            InputKind::Unknown => plan::is_log(problems) || is_text_log(problems),
            InputKind::Scenario | InputKind::Plan | InputKind::Recording => false,
        }
    }

    /// Opens an input of this kind as a scenario, a plan or a pilot. Returns `None` for a recording.
    pub(crate) fn open<T>(self, as_scenario: impl FnOnce() -> Result<T, Problems>) -> Result<Option<T>, Problems> {
        if self == InputKind::Recording {
            return Ok(None);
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

fn is_scenario_file(source: &dyn Source, path: &Path) -> bool {
    /// This limit is larger than any scenario or plan may be.
    const MAX_BYTES: u64 = 64 << 20;

    let mut bytes = Vec::new();
    let read = source.peek(path, 0).and_then(|file| file.take(MAX_BYTES).read_to_end(&mut bytes));
    read.is_ok() && !plan::is_plan(&path.to_string_lossy(), &bytes)
}

//! What a reader collects from a file, before references are resolved.

use crate::plan::format::{PlanFormat, ReadOptions, Reading};
use crate::problem::{Problem, Problems};

/// The most dependencies of a plan. Two stages of n tasks each imply n * n.
pub(super) const MAX_DEPENDENCIES: usize = 200_000;

/// A decoded input file.
pub(super) struct PlanSource {
    pub(super) path: String,
    pub(super) text: String,
}

impl PlanSource {
    pub(super) fn name(&self) -> &str {
        self.path.rsplit(['/', '\\']).next().unwrap_or_default()
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum EntryState {
    #[default]
    Open,
    Finished,
    /// Can be referred to but is never a task, such as a milestone.
    NoWork,
}

/// A reference to another entry.
#[derive(Clone, Debug)]
pub(super) struct Link {
    pub(super) id: String,
    pub(super) line: u32,
}

/// A task, or a container of tasks.
#[derive(Clone, Debug, Default)]
pub(super) struct PlanEntry {
    pub(super) id: String,
    pub(super) title: String,
    pub(super) file: String,
    pub(super) line: u32,
    pub(super) state: EntryState,
    pub(super) parent: Option<String>,
    pub(super) depends_on: Vec<Link>,
    pub(super) blocks: Vec<Link>,
    pub(super) files: Vec<String>,
    pub(super) seconds: Option<f64>,
    pub(super) calls: Option<f64>,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum PlannedSize {
    Seconds(f64),
    Calls(f64),
}

impl PlanEntry {
    /// Sets the time or the calls. Returns true if that replaces an earlier value.
    pub(super) fn set_size(&mut self, size: PlannedSize) -> bool {
        match size {
            PlannedSize::Seconds(seconds) => self.seconds.replace(seconds).is_some(),
            PlannedSize::Calls(calls) => self.calls.replace(calls).is_some(),
        }
    }
}

pub(super) struct Draft {
    pub(super) options: ReadOptions,
    pub(super) format: PlanFormat,
    pub(super) entries: Vec<PlanEntry>,
    /// Order that is assumed rather than stated, as (earlier, later) indices of entries. It has no cycle.
    pub(super) assumed: Vec<(usize, usize)>,
    /// The rule behind `assumed` under the default reading.
    pub(super) rule: Option<&'static str>,
    /// The other plausible reading.
    pub(super) alternative: Option<Reading>,
    pub(super) warnings: Vec<Problem>,
    pub(super) errors: Problems,
}

impl Draft {
    pub(super) fn new(options: ReadOptions) -> Draft {
        Draft {
            options,
            format: PlanFormat::Table,
            entries: Vec::new(),
            assumed: Vec::new(),
            rule: None,
            alternative: None,
            warnings: Vec::new(),
            errors: Problems::default(),
        }
    }

    pub(super) fn counts(&self, entry: &PlanEntry) -> bool {
        entry.state == EntryState::Open || entry.state == EntryState::Finished && self.options.all
    }

    pub(super) fn states_dependencies(&self) -> bool {
        self.entries.iter().any(|entry| !entry.depends_on.is_empty() || !entry.blocks.is_empty())
    }

    /// Makes each stage wait for the one before, and the first for `previous`. Returns the last stage. Finished tasks are
    /// skipped, so ticking one in the middle does not break the chain.
    pub(super) fn chain(&mut self, mut previous: Vec<usize>, stages: Vec<Vec<usize>>) -> Vec<usize> {
        for mut stage in stages {
            stage.retain(|&index| self.counts(&self.entries[index]));
            if !stage.is_empty() {
                let pairs = stage.iter().flat_map(|&later| previous.iter().map(move |&earlier| (earlier, later)));
                // One pair over the limit is enough for `resolve` to report it.
                self.assumed.extend(pairs.take(MAX_DEPENDENCIES + 1 - self.assumed.len()));
                previous = stage;
            }
        }
        previous
    }

    /// Makes `4` the parent of `4.1`, unless that has a parent already.
    pub(super) fn nest_dotted_ids(&mut self) {
        for entry in self.entries.iter_mut().filter(|entry| entry.parent.is_none()) {
            entry.parent = entry.id.rsplit_once('.').map(|(parent, _)| parent.to_owned());
        }
    }

    pub(super) fn warn(&mut self, file: &str, line: u32, message: String) {
        self.warnings.push(problem(file, line, message, ""));
    }

    /// Warns at the first occurrence only, for something that tends to repeat in every row.
    pub(super) fn warn_once(&mut self, file: &str, line: u32, message: String) {
        if !self.warnings.iter().any(|known| known.message == message) {
            self.warn(file, line, message);
        }
    }

    pub(super) fn error(&mut self, file: &str, line: u32, message: String, expected: &str) {
        self.errors.push(problem(file, line, message, expected));
    }
}

pub(super) fn problem(file: &str, line: u32, message: String, expected: &str) -> Problem {
    Problem {
        code: "plan-file",
        file: file.to_owned(),
        line,
        path: String::new(),
        message,
        expected: expected.to_owned(),
    }
}

//! The entries and warnings that a reader collects from a file, before references are resolved.
//!
//! The reader of each plan format fills a `Draft`. A dependency is *stated* if the plan names it, and *assumed* if it
//! only follows from a rule such as "tasks run in file order". A *stage* is a group of tasks that may overlap. A
//! *reading* is one way to interpret the order of the tasks, which the user selects with `--reading`.

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::finished::FinishedTasks;
use crate::plan::format::{PlanFormat, ReadOptions, Reading};
use crate::problem::{Problem, Problems};

/// The maximum number of dependencies in a plan. Two stages of n tasks each imply n * n dependencies.
pub(super) const MAX_DEPENDENCIES: usize = 200_000;

/// A time that is an estimate or has no label may be meant for a person. It counts as an agent's time up to this many
/// seconds.
const MAX_BARE_TIME: f64 = 3600.0;

/// A decoded input file.
pub(super) struct PlanSource {
    pub(super) path: String,
    pub(super) text: String,
}

impl PlanSource {
    pub(super) fn name(&self) -> &str {
        self.path.rsplit(['/', '\\']).next().unwrap_or_default()
    }

    /// Returns the names of the folders in the path, nearest first.
    pub(super) fn folders(&self) -> impl Iterator<Item = &str> {
        self.path.rsplit(['/', '\\']).skip(1)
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
    /// An estimate in seconds that is probably meant for a person. It counts only with `--estimates agent`.
    pub(super) estimate: Option<f64>,
    /// True for a milestone or gate. A gate is not work, but a task that waits for it also waits for its dependencies.
    pub(super) is_gate: bool,
    /// The line of the heading above the task; 0 if there is none.
    pub(super) section: u32,
    /// The words of the task's text and code. They are only collected for `Reading::Lanes`.
    pub(super) words: BTreeSet<String>,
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

    /// Sets a size that may be meant for a person or an agent. A long time is stored as an estimate only. Returns true
    /// if the size replaces an earlier value.
    pub(super) fn set_bare_size(&mut self, size: PlannedSize) -> bool {
        match size {
            PlannedSize::Seconds(seconds) if seconds > MAX_BARE_TIME => self.estimate.replace(seconds).is_some(),
            _ => self.set_size(size),
        }
    }
}

/// A way to choose the tasks of a Markdown plan.
pub(super) struct Candidate {
    /// The value of `--tasks-at` that selects it.
    pub(super) lines: Vec<u32>,
    /// The selected items, as in `34 list items (lines 7-120)`.
    pub(super) description: String,
}

/// Words of a plan that suggest parallel work.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParallelHint {
    pub line: u32,
    pub words: String,
}

/// Everything that has been read from a plan so far. Entries still refer to each other by id.
pub(super) struct Draft {
    pub(super) options: ReadOptions,
    pub(super) format: PlanFormat,
    /// The format that a table of brooks names as its origin. It replaces `format` once the table is read.
    pub(super) sized_as: Option<PlanFormat>,
    pub(super) entries: Vec<PlanEntry>,
    /// Order that is assumed rather than stated, as (earlier, later) indices of entries. It has no cycle.
    pub(super) assumed: Vec<(usize, usize)>,
    /// Describes the items that were taken as tasks and those that were left out, if the reader had to choose.
    pub(super) selection: Option<String>,
    /// The rule behind `assumed` under the default reading.
    pub(super) rule: Option<&'static str>,
    /// True if `assumed` only spells out waves that the plan states.
    pub(super) states_stages: bool,
    /// Other plausible ways to order the tasks. The first that changes the order is offered.
    pub(super) alternatives: Vec<Reading>,
    /// Set if the tasks run in file order although the plan speaks of parallel work.
    pub(super) parallel_hint: Option<ParallelHint>,
    /// True if `Reading::Sections` applies.
    pub(super) has_sections: bool,
    /// True if `Reading::Tracks` applies.
    pub(super) has_tracks: bool,
    /// Other lists that may be the tasks, the most plausible first.
    pub(super) candidates: Vec<Candidate>,
    pub(super) warnings: Vec<Problem>,
    pub(super) errors: Problems,
    /// The statuses that the tool or project defines, by their normalised names.
    pub(super) statuses: BTreeMap<String, EntryState>,
    /// The messages of `warn_once` so far.
    warned: BTreeSet<String>,
    /// How long the finished tasks took, if the plan records that.
    pub(super) pace: Option<FinishedTasks>,
}

impl Draft {
    pub(super) fn new(options: ReadOptions) -> Draft {
        Draft {
            options,
            format: PlanFormat::Table,
            sized_as: None,
            entries: Vec::new(),
            assumed: Vec::new(),
            selection: None,
            rule: None,
            states_stages: false,
            alternatives: Vec::new(),
            parallel_hint: None,
            has_sections: false,
            has_tracks: false,
            candidates: Vec::new(),
            warnings: Vec::new(),
            errors: Problems::default(),
            statuses: BTreeMap::new(),
            warned: BTreeSet::new(),
            pace: None,
        }
    }

    /// Returns true if the entry is work to be forecast: it is open, or finished while `--all` is given.
    pub(super) fn counts(&self, entry: &PlanEntry) -> bool {
        entry.state == EntryState::Open || (entry.state == EntryState::Finished && self.options.all)
    }

    pub(super) fn states_dependencies(&self) -> bool {
        self.entries.iter().any(|entry| !entry.depends_on.is_empty() || !entry.blocks.is_empty())
    }

    /// Makes each stage wait for the one before, and the first for `previous`. Returns the last stage. Finished tasks
    /// are skipped, so ticking one in the middle does not break the chain.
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

    /// Makes `4` the parent of `4.1`, unless `4.1` has a parent already. An id such as `api.test` is not nested.
    pub(super) fn nest_dotted_ids(&mut self) {
        for entry in self.entries.iter_mut().filter(|entry| entry.parent.is_none()) {
            let parts = entry.id.rsplit_once('.').filter(|(_, last)| last.starts_with(|c: char| c.is_ascii_digit()));
            entry.parent = parts.map(|(parent, _)| parent.to_owned());
        }
    }

    pub(super) fn warn(&mut self, file: &str, line: u32, message: String) {
        self.warnings.push(problem(file, line, message, ""));
    }

    /// Warns at the first occurrence only, for something that tends to repeat in every row.
    pub(super) fn warn_once(&mut self, file: &str, line: u32, message: String) {
        if self.warned.insert(message.clone()) {
            self.warn(file, line, message);
        }
    }

    pub(super) fn error(&mut self, file: &str, line: u32, message: String, expected: &str) {
        self.errors.push(problem(file, line, message, expected));
    }
}

pub(super) fn problem(file: &str, line: u32, message: String, expected: &str) -> Problem {
    Problem::new("plan-file", file, line, "", message, expected)
}

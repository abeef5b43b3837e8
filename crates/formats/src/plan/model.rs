//! The neutral plan that every reader produces.

use crate::plan::draft::ParallelHint;
use crate::plan::finished::FinishedTasks;
use crate::plan::format::{PlanFormat, ReadOptions, Reading};
use crate::problem::{Problem, plural};

/// A task that counts.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct PlanTask {
    /// The id, unique in the plan.
    pub id: String,
    /// The title; may be empty.
    pub title: String,
    /// The line on which the task starts in its file; 0 if unknown.
    pub line: u32,
    /// True for a finished task, which counts only with `--all`.
    pub is_finished: bool,
    /// The indices of the tasks that must finish first, ascending.
    pub depends_on: Vec<usize>,
    /// The files that the plan names for this task.
    pub files: Vec<String>,
    /// The time that one agent needs, if the plan gives it.
    pub seconds: Option<f64>,
    /// The number of model calls, if the plan gives it.
    pub calls: Option<f64>,
    /// The file that holds the task, which differs from the plan's path if that is a folder.
    #[doc(hidden)]
    pub source: String,
}

/// A plan with at least one task and no dependency cycle.
#[derive(Clone, Debug, PartialEq)]
pub struct Plan {
    pub(super) path: String,
    pub(super) format: PlanFormat,
    pub(super) selection: Option<String>,
    pub(super) options: ReadOptions,
    pub(super) tasks: Vec<PlanTask>,
    pub(super) finished: usize,
    /// The number of tasks whose estimate was not used, because it seems meant for a person.
    pub(super) unused_estimates: usize,
    pub(super) rule: &'static str,
    /// True if most dependencies follow from a rule such as file order, and not from what the plan says.
    #[doc(hidden)]
    pub is_order_assumed: bool,
    /// The words of the plan that suggest its alternative reading.
    #[doc(hidden)]
    pub parallel_hint: Option<ParallelHint>,
    pub(super) warnings: Vec<Problem>,
    pub(super) alternative: Option<Box<Plan>>,
    /// The times that the plan records for the finished tasks that were left out.
    #[doc(hidden)]
    pub pace: Option<FinishedTasks>,
}

impl Plan {
    /// Returns the path that the plan was read from.
    pub fn path(&self) -> &str {
        &self.path
    }

    /// Returns a short name: the file's stem, or the nearest folder if the tool dictates the file name.
    pub fn name(&self) -> &str {
        let parts = self.path.rsplit(['/', '\\']);
        let mut stems = parts.map(|part| part.rsplit_once('.').map_or(part, |(stem, _)| stem));
        stems.find(|stem| !["", ".", "tasks", "issues", "phases"].contains(stem)).unwrap_or("plan")
    }

    /// Returns the detected format.
    pub fn format(&self) -> PlanFormat {
        self.format
    }

    /// Describes which items of a Markdown plan were taken as tasks, and which were left out.
    #[doc(hidden)]
    pub fn selection(&self) -> Option<&str> {
        self.selection.as_deref()
    }

    /// Returns the reading that ordered the tasks.
    pub fn reading(&self) -> Reading {
        self.options.reading
    }

    /// Returns the tasks that count, in the order of the file.
    pub fn tasks(&self) -> &[PlanTask] {
        &self.tasks
    }

    /// Returns the number of finished tasks that were left out.
    pub fn finished(&self) -> usize {
        self.finished
    }

    /// Returns the default size in seconds of a task that has none.
    pub fn task_seconds(&self) -> f64 {
        let format = if self.reading() == Reading::Subtasks { PlanFormat::Checklist } else { self.format };
        format.task_seconds()
    }

    /// Returns warnings about input that the reader could not use, such as unknown dependencies, each with file and
    /// line.
    pub fn warnings(&self) -> &[Problem] {
        &self.warnings
    }

    /// Returns the same plan under its other plausible reading, if its order had to be assumed.
    pub fn alternative(&self) -> Option<&Plan> {
        self.alternative.as_deref()
    }

    /// Describes which tasks count and which rule orders them.
    pub fn summary(&self) -> String {
        let other = self.alternative().map(|other| format!(" (or --reading {})", other.reading().name()));
        format!("{}; {}{}{}", self.headcount(), self.rule, other.unwrap_or_default(), self.estimates_note())
    }

    fn estimates_note(&self) -> String {
        match self.unused_estimates {
            0 => String::new(),
            count => {
                format!("; {} taken for a person's time and not used (or --estimates agent)", plural(count, "estimate"))
            }
        }
    }

    pub(super) fn headcount(&self) -> String {
        let tasks = plural(self.tasks.len(), if self.options.all { "task" } else { "open task" });
        let finished = if self.finished > 0 { format!(", {} finished", self.finished) } else { String::new() };
        format!("{tasks} ({}{finished})", self.format.name())
    }
}

//! Plan formats, their default task sizes, and the ways to read their order.

use std::str::FromStr;

/// The tool or convention that a plan follows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum PlanFormat {
    /// `specs/NAME/tasks.md`.
    SpecKit,
    /// `.kiro/specs/NAME/tasks.md`, also written by cc-sdd.
    Kiro,
    /// `openspec/changes/NAME/tasks.md`.
    OpenSpec,
    /// Any other Markdown checklist.
    Checklist,
    /// `.beads/issues.jsonl`.
    Beads,
    /// `.taskmaster/tasks/tasks.json`.
    TaskMaster,
    /// `.planning/phases/NAME/*-PLAN.md`.
    Gsd,
    /// `backlog/tasks/*.md`.
    Backlog,
    /// `prd.json`.
    Ralph,
    /// `~/.claude/tasks/SESSION/*.json`.
    ClaudeCode,
    /// A table or JSON list with one task per row.
    Table,
    /// `.cursor/plans/*.plan.md` with `todos` in its front matter.
    Cursor,
    /// `sprint-status.yaml`.
    Bmad,
    /// `.claude/epics/NAME/*.md`.
    Ccpm,
    /// `agent-os/specs/NAME/tasks.md`.
    AgentOs,
    /// A CSV or JSON export of Jira.
    Jira,
    /// A CSV export of Linear.
    Linear,
    /// The output of `gh issue list --json`.
    GitHub,
}

impl PlanFormat {
    /// Returns the name of the format.
    pub fn name(self) -> &'static str {
        match self {
            PlanFormat::SpecKit => "Spec Kit",
            PlanFormat::Kiro => "Kiro",
            PlanFormat::OpenSpec => "OpenSpec",
            PlanFormat::Checklist => "Markdown",
            PlanFormat::Beads => "Beads",
            PlanFormat::TaskMaster => "Task Master",
            PlanFormat::Gsd => "GSD",
            PlanFormat::Backlog => "Backlog.md",
            PlanFormat::Ralph => "Ralph",
            PlanFormat::ClaudeCode => "Claude Code",
            PlanFormat::Table => "table",
            PlanFormat::Cursor => "Cursor",
            PlanFormat::Bmad => "BMAD",
            PlanFormat::Ccpm => "CCPM",
            PlanFormat::AgentOs => "agent-os",
            PlanFormat::Jira => "Jira",
            PlanFormat::Linear => "Linear",
            PlanFormat::GitHub => "GitHub",
        }
    }

    /// Returns the seconds per task that one agent needs in the median job. tests/accuracy/details.md has the evidence.
    pub fn task_seconds(self) -> f64 {
        match self {
            PlanFormat::SpecKit => 75.0,
            PlanFormat::OpenSpec => 120.0,
            PlanFormat::Checklist | PlanFormat::ClaudeCode => 240.0,
            PlanFormat::Ralph => 260.0,
            PlanFormat::Beads | PlanFormat::Table => 390.0,
            PlanFormat::Gsd => 400.0,
            PlanFormat::TaskMaster => 480.0,
            PlanFormat::Backlog => 600.0,
            PlanFormat::Kiro => 630.0,
            other => other.sized_like().task_seconds(),
        }
    }

    /// Returns the format whose default task size this one borrows, or itself if it has its own.
    #[doc(hidden)]
    pub fn sized_like(self) -> PlanFormat {
        match self {
            PlanFormat::Cursor | PlanFormat::AgentOs => PlanFormat::Checklist,
            PlanFormat::Bmad | PlanFormat::Ccpm => PlanFormat::Backlog,
            PlanFormat::Jira | PlanFormat::Linear | PlanFormat::GitHub => PlanFormat::Table,
            other => other,
        }
    }

    /// Returns true if the default task size rests on the history of public repositories that use this format.
    #[doc(hidden)]
    pub fn has_measured_size(self) -> bool {
        self.sized_like() == self && !matches!(self, PlanFormat::ClaudeCode | PlanFormat::Table)
    }
}

/// How to order tasks where the plan leaves room for interpretation. Stated dependencies always apply.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Reading {
    /// The order in which the plan's own tool runs it.
    #[default]
    Default,
    /// Spec Kit: user stories may overlap once the foundation is done.
    Stories,
    /// Markdown: the tasks of a section may overlap, and sections run in order.
    Sections,
    /// Task Master: subtasks are the tasks.
    Subtasks,
    /// One task at a time.
    Sequential,
    /// Only stated dependencies order the tasks.
    Independent,
    /// Neighbouring tasks of a section may overlap if they name different files.
    Lanes,
    /// Markdown: neighbouring sections such as "Track A" or "Agent 1" may overlap, and so may the work of different
    /// owners. The tasks of each run in order.
    Tracks,
}

impl Reading {
    /// All readings.
    pub const ALL: &[Reading] = &[
        Reading::Default,
        Reading::Stories,
        Reading::Sections,
        Reading::Subtasks,
        Reading::Sequential,
        Reading::Independent,
        Reading::Lanes,
        Reading::Tracks,
    ];

    /// Returns the value of `--reading`.
    pub fn name(self) -> &'static str {
        match self {
            Reading::Default => "default",
            Reading::Stories => "stories",
            Reading::Sections => "sections",
            Reading::Subtasks => "subtasks",
            Reading::Sequential => "sequential",
            Reading::Independent => "independent",
            Reading::Lanes => "lanes",
            Reading::Tracks => "tracks",
        }
    }

    /// Returns the rule as a clause.
    pub fn rule(self) -> &'static str {
        match self {
            Reading::Default => "dependencies as stated",
            Reading::Stories => "user stories may overlap",
            Reading::Sections => "the tasks of a section may overlap",
            Reading::Subtasks => "subtasks are the tasks",
            Reading::Sequential => "tasks must run one at a time",
            Reading::Independent => "tasks may overlap unless a dependency is stated",
            Reading::Lanes => "tasks in different files may overlap",
            Reading::Tracks => "tracks may overlap",
        }
    }
}

impl FromStr for Reading {
    type Err = String;

    fn from_str(name: &str) -> Result<Reading, String> {
        Reading::ALL.iter().copied().find(|reading| reading.name() == name).ok_or_else(|| {
            let names: Vec<&str> = Reading::ALL.iter().map(|reading| reading.name()).collect();
            format!("expected one of {}", names.join(", "))
        })
    }
}

/// Whether estimates are meant for a person or an agent. This applies to a tracker's estimates, and to times above an
/// hour that are not labelled `time`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum PlanEstimates {
    /// The estimates are meant for a person, so they are not used.
    #[default]
    Person,
    /// The estimates are the time of one agent.
    Agent,
}

impl FromStr for PlanEstimates {
    type Err = String;

    fn from_str(name: &str) -> Result<PlanEstimates, String> {
        match name {
            "person" => Ok(PlanEstimates::Person),
            "agent" => Ok(PlanEstimates::Agent),
            _ => Err("expected person or agent".to_owned()),
        }
    }
}

const MAX_TAG_BYTES: usize = 80;

/// The name of a Task Master tag. It is stored inline because [`ReadOptions`] is `Copy`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlanTag {
    bytes: [u8; MAX_TAG_BYTES],
    length: u8,
}

impl PlanTag {
    /// Returns the name.
    pub fn as_str(&self) -> &str {
        std::str::from_utf8(&self.bytes[..usize::from(self.length)]).unwrap_or_default()
    }
}

impl FromStr for PlanTag {
    type Err = String;

    fn from_str(name: &str) -> Result<PlanTag, String> {
        let mut bytes = [0; MAX_TAG_BYTES];
        let start = bytes.get_mut(..name.len()).ok_or_else(|| format!("expected at most {MAX_TAG_BYTES} bytes"))?;
        start.copy_from_slice(name.as_bytes());
        Ok(PlanTag { bytes, length: name.len() as u8 })
    }
}

/// The maximum number of lines in `--tasks-at`.
pub(super) const MAX_TASK_LISTS: usize = 16;

/// Which tasks of a plan count, and how they are ordered.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ReadOptions {
    /// Count finished tasks too.
    pub all: bool,
    /// Markdown: the line of one task, to take its list as the tasks.
    pub tasks_at: Option<u32>,
    /// The lines of further lists. Unused places hold 0.
    more_tasks_at: [u32; MAX_TASK_LISTS - 1],
    /// The rule for the order of tasks.
    pub reading: Reading,
    /// Whether the plan's estimates are meant for a person or an agent.
    pub estimates: PlanEstimates,
    /// The Task Master tag to read instead of the current one.
    pub tag: Option<PlanTag>,
}

/// The error message for plan options on an input that is not a plan.
pub const ONLY_FOR_PLANS: &str = "--all, --tasks-at, --reading, --estimates and --tag apply only to plans";

impl ReadOptions {
    /// Returns the options of `--all` and `--reading`.
    pub fn new(all: bool, reading: Reading) -> ReadOptions {
        ReadOptions { all, reading, ..ReadOptions::default() }
    }

    /// Takes the lists of a Markdown plan at all these lines as its tasks.
    ///
    /// # Errors
    ///
    /// More than 16 lines.
    pub fn with_task_lines(mut self, lines: &[u32]) -> Result<ReadOptions, String> {
        if lines.len() > MAX_TASK_LISTS {
            return Err(format!("expected at most {MAX_TASK_LISTS} lines"));
        }
        self.tasks_at = lines.first().copied();
        self.more_tasks_at = std::array::from_fn(|index| lines.get(index + 1).copied().unwrap_or(0));
        Ok(self)
    }

    /// Like [`ReadOptions::with_task_lines`], for the text of `--tasks-at`, such as `5,40`.
    #[doc(hidden)]
    pub fn with_typed_task_lines(self, text: &str) -> Result<ReadOptions, String> {
        let lines: Result<Vec<u32>, _> = text.split(',').map(|line| line.trim().parse()).collect();
        self.with_task_lines(&lines.map_err(|_| "expected line numbers, such as 5 or 5,40")?)
    }

    pub(super) fn with_reading(self, reading: Reading) -> ReadOptions {
        ReadOptions { reading, ..self }
    }

    pub(super) fn task_lines(&self) -> Vec<u32> {
        self.tasks_at.into_iter().chain(self.more_tasks_at.into_iter().filter(|line| *line > 0)).collect()
    }
}

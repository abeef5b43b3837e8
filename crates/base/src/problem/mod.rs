//! Errors in input files. All errors of a file are reported at once, each with file, line, path, message and
//! expected value.
//!
//! "L0" marks the lowest layer of the project's modules.

mod attachments;
mod decimal;
mod duration;
mod note;
mod one_line;
pub mod quantity;
pub mod suggest;
mod time_unit;
mod word_list;
pub mod yaml;

use std::fmt;

use attachments::Attachments;
pub use decimal::shifted;
pub use note::{Note, NoteLevel};
pub use one_line::{is_obeyed, one_line};
pub use time_unit::TimeUnit;
pub use word_list::{alternatives, first_few, listed};

/// At most this many problems of a file are kept; further ones are only counted.
const MAX_KEPT_PROBLEMS: usize = 100;

/// Kind of error, for `brooks explain`.
#[derive(Clone, Copy, Debug)]
pub struct ErrorCode {
    /// Stable identifier.
    pub code: &'static str,
    /// Meaning and remedy.
    pub about: &'static str,
}

const fn error(code: &'static str, about: &'static str) -> ErrorCode {
    ErrorCode { code, about }
}

/// Kinds of errors in files that brooks reads.
pub static ERRORS: &[ErrorCode] = &[
    error("too-large", "The file exceeds a limit on size, nesting or number of values; the message names the limit."),
    error("not-utf8", "The file is not UTF-8 text. Save it as UTF-8; the message names the first invalid byte."),
    error(
        "syntax",
        "The file is not valid YAML, or uses a part of YAML that brooks does not support. Frequent causes: \
         indentation, an unclosed bracket or quote, a tab, a second document.",
    ),
    error("empty", "The file is empty."),
    error(
        "unknown-key",
        "The key does not exist here. `brooks schema` and docs/reference/scenario-keys.md list the keys.",
    ),
    error("duplicate-key", "A key is given twice. Remove one of the two."),
    error("missing-key", "A required key is missing; it has no default."),
    error("one-of", "Exactly one of these keys is required; none or several are given."),
    error("combination", "Two keys do not go together; the message contains both, and the reason."),
    error("wrong-type", "The value has another type than expected, such as text instead of a number."),
    error("out-of-range", "The value is negative, too large, not finite, or a probability above 1."),
    error("not-a-choice", "The value is not one of the allowed words."),
    error("quantity", "A duration, a size or a distribution is invalid."),
    error("unknown-name", "No built-in profile has this name. The path of a profile file is also allowed."),
    error("missing-file", "A file that the scenario refers to can't be read."),
    error("task-graph", "The tasks are not a valid task graph: a cycle, an unknown dependency, or a duplicate id."),
    error("task-file", "A task file is not in the format of the paper's task files."),
    error(
        "plan-file",
        "A plan has an invalid value, no open task, or an unknown format. docs/annex/plan-formats.md lists the formats.",
    ),
    error("workload-limit", "The workload exceeds a size limit."),
    error("scaling", "This workload can't grow with the team: its parallel part can't be scaled separately."),
    error("team", "The members are inconsistent with the team: too many members, two leads, or a duplicate name."),
    error(
        "skill",
        "A task requires a skill that no agent has, or only a lead that does no tasks: it can't be completed.",
    ),
    error("profile", "A profile is invalid: its base, its model, or its latency can't be used."),
    error(
        "exploration",
        "An exploration of all orders of events does not cover this value; the message names the values that it covers.",
    ),
    error("path", "A path of --set or of a sweep does not exist."),
    error(
        "trace",
        "A recorded run is invalid: a line that is not JSON, a missing or invalid value, decreasing times, a \
         duplicate id, a cycle, or damage. --skip-bad skips invalid records and reports their number.",
    ),
    error("sweep", "The values of a sweep are invalid or too many."),
    error(
        "baseline",
        "The file is damaged, is not a baseline, or lacks a metric that is checked. Restore it from version control, \
         or record it again.",
    ),
    error(
        "baseline-version",
        "A baseline has another format version, or metrics with another definition, than this version of brooks. \
         Record it again.",
    ),
    error(
        "baseline-scenario",
        "The scenario differs from the recorded one. Record the baseline again if the change is intended; \
         --despite-changes shows its effect.",
    ),
    error("assert", "An assertion refers to a point that is not in the sweep."),
    error("table", "A table of measurements can't be fitted: a missing column, or a cell without a valid measurement."),
    error(
        "calibration",
        "The recordings can't be used for calibration, or the team can't be predicted; the message gives the reason. \
         Recordings must contain the tasks and their states.",
    ),
];

/// Error in a file or argument.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// Kind, from [`ERRORS`].
    pub code: &'static str,
    /// File or argument that contains the error, such as `--set`.
    pub file: String,
    /// Line, from 1; 0 if there is none.
    pub line: u32,
    /// Path of the value, such as `team.members[2].count`; empty for the whole file.
    pub path: String,
    /// Description of the error.
    pub message: String,
    /// Expected value; empty if the message contains it.
    pub expected: String,
}

impl Problem {
    /// Takes the parts in the order in which they are printed.
    #[doc(hidden)]
    pub fn new(
        code: &'static str,
        file: &str,
        line: u32,
        path: &str,
        message: impl Into<String>,
        expected: &str,
    ) -> Problem {
        let file = file.to_owned();
        let path = path.to_owned();
        let expected = expected.to_owned();
        Problem { code, file, line, path, message: message.into(), expected }
    }

    fn to_json(&self) -> serde_json::Value {
        serde_json::json!({
            "code": self.code, "file": self.file, "line": (self.line > 0).then_some(self.line),
            "path": self.path, "message": self.message, "expected": self.expected,
        })
    }

    /// Returns the text without file, line, quoted values and digits. Similar problems have the same pattern.
    fn pattern(&self) -> String {
        // A path may start with a location and a colon. Only the part after the last colon is compared.
        let key = self.path.rsplit(": ").next().unwrap_or_default();
        let text = [key, &self.message, &self.expected].concat();
        // Splitting at the quotes gives pieces that are alternately outside and inside of quotes.
        let outside_quotes = text.split('"').step_by(2);
        outside_quotes.flat_map(str::chars).filter(|c| !c.is_ascii_digit()).collect()
    }

    /// Appends a remark in parentheses to the part of the problem that is printed last.
    fn append_remark(&mut self, remark: &str) {
        let last_part = if self.expected.is_empty() { &mut self.message } else { &mut self.expected };
        *last_part = format!("{last_part} ({remark})");
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&one_line(&self.file))?;
        if self.line > 0 {
            write!(f, ":{}", self.line)?;
        }
        if !self.path.is_empty() {
            write!(f, ": {}", one_line(&self.path))?;
        }
        write!(f, ": {}", one_line(&self.message))?;
        if self.expected.is_empty() { Ok(()) } else { write!(f, "; expected {}", one_line(&self.expected)) }
    }
}

/// The errors of a file, in the order in which they were added unless sorted later. At most the first 100 are kept.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Problems {
    list: Vec<Problem>,
    /// The number of problems that were dropped from `list`, or did not fit into it.
    more: usize,
    /// Lines that help to solve the problems, and that are printed after them.
    details: String,
    /// Recommended command-line options and notes. Boxed to keep the many error types that hold a `Problems` small.
    attachments: Box<Attachments<Problem>>,
}

impl Problems {
    /// Sorts the problems from index `first` on by line. Problems without a line come last.
    #[doc(hidden)]
    pub fn order_by_line(&mut self, first: usize) {
        self.list[first..].sort_by_key(|problem| (problem.line == 0, problem.line));
    }

    /// Returns a list with one problem.
    pub fn one(problem: Problem) -> Problems {
        Problems { list: vec![problem], ..Problems::default() }
    }

    /// Sets the lines that are printed after the problems, such as a suggested column mapping for an unreadable file.
    #[doc(hidden)]
    pub fn with_details(self, details: String) -> Problems {
        Problems { details, ..self }
    }

    /// Returns the lines that are printed after the problems; empty without any.
    #[doc(hidden)]
    pub fn details(&self) -> &str {
        &self.details
    }

    /// Returns the problems that are kept.
    pub fn list(&self) -> &[Problem] {
        &self.list
    }

    /// Returns the number of problems beyond those in the list.
    pub fn more(&self) -> usize {
        self.more
    }

    /// Returns true if there are no problems.
    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// Adds a problem, or only counts it if the list is full.
    #[doc(hidden)]
    pub fn push(&mut self, problem: Problem) {
        if self.is_full() {
            self.more += 1;
        } else {
            self.list.push(problem);
        }
    }

    /// Returns true if further problems would only be counted.
    #[doc(hidden)]
    pub fn is_full(&self) -> bool {
        self.list.len() >= MAX_KEPT_PROBLEMS
    }

    /// Returns the JSON form: `errors`, each with code, file, line, path, message and expected value, and `more`.
    pub fn to_json(&self) -> serde_json::Value {
        let errors: Vec<_> = self.list.iter().map(Problem::to_json).collect();
        let mut document = serde_json::json!({ "errors": errors, "more": self.more });
        if !self.details.is_empty() {
            document["details"] = self.details.as_str().into();
        }
        document
    }

    /// Adds the problems that the list does not contain yet.
    #[doc(hidden)]
    pub fn append(&mut self, mut other: Problems) {
        self.take_attachments(&mut other);
        self.more += other.more;
        if self.details.is_empty() {
            self.details = other.details;
        }
        for problem in other.list {
            if !self.list.contains(&problem) {
                self.push(problem);
            }
        }
    }

    /// Replaces the location of every problem by `path`, without a line.
    #[doc(hidden)]
    pub fn relocate(&mut self, path: &str) {
        for problem in &mut self.list {
            path.clone_into(&mut problem.path);
            problem.line = 0;
        }
    }

    /// Attributes problems to the command-line argument `argument` instead of `--set`. Only problems whose path
    /// `is_from_argument` accepts are changed.
    #[doc(hidden)]
    pub fn set_argument(&mut self, argument: &str, is_from_argument: impl Fn(&str) -> bool) {
        for problem in &mut self.list {
            if problem.file != "--set" || !is_from_argument(&problem.path) {
                continue;
            }
            argument.clone_into(&mut problem.file);
            // The user gave the value on the command line, not in a `sweep` section of the file.
            problem.path = problem.path.strip_prefix("sweep.").unwrap_or(&problem.path).to_owned();
        }
    }

    /// Sets the code of every problem.
    #[doc(hidden)]
    pub fn set_code(&mut self, code: &'static str) {
        for problem in &mut self.list {
            problem.code = code;
        }
    }

    /// Returns `Ok(value)` if there are no problems, and otherwise the problems as the error.
    #[doc(hidden)]
    pub fn or<T>(self, value: T) -> Result<T, Problems> {
        if self.is_empty() { Ok(value) } else { Err(self) }
    }

    /// Collapses each large group of similar problems into its first problem, with a remark that counts the others.
    /// Problems are similar if they differ only in file, line, quoted values and digits.
    #[doc(hidden)]
    pub fn grouped(&self) -> Problems {
        /// Up to this many similar problems are all shown.
        const MAX_UNGROUPED: usize = 3;

        let patterns: Vec<String> = self.list.iter().map(Problem::pattern).collect();
        let mut list = Vec::new();
        let mut attachments = self.attachments.clone();
        for (index, (problem, pattern)) in self.list.iter().zip(&patterns).enumerate() {
            let similar_count = patterns.iter().filter(|other| *other == pattern).count();
            if similar_count <= MAX_UNGROUPED {
                list.push(problem.clone());
                continue;
            }
            let is_repetition = patterns[..index].contains(pattern);
            if is_repetition {
                continue;
            }

            let mut summary = problem.clone();
            summary.append_remark(&format!("and {} similar; -v lists them", similar_count - 1));
            // Advice is looked up by the whole problem, so the changed text needs its own entry.
            if let Some(option) = self.attachments.option_of(problem) {
                attachments.advice.push((summary.clone(), option));
            }
            list.push(summary);
        }

        Problems { list, more: self.more, details: self.details.clone(), attachments }
    }

    /// Records that the most recently added problem recommends a command-line option, such as `--columns`.
    #[doc(hidden)]
    pub fn advise(&mut self, option: &'static str) {
        // A problem that was only counted is never shown.
        if self.more > 0 {
            return;
        }
        if let Some(problem) = self.list.last() {
            self.attachments.advice.push((problem.clone(), option));
        }
    }

    /// Appends the text `hint(option)` to each problem for which `advise` recorded a command-line option. The recorded
    /// options are then cleared, so a second call adds nothing.
    #[doc(hidden)]
    pub fn with_hints(mut self, hint: &dyn Fn(&str) -> String) -> Problems {
        for problem in &mut self.list {
            let Some(option) = self.attachments.option_of(problem) else { continue };
            problem.append_remark(&hint(option));
        }

        self.attachments.advice.clear();
        self
    }

    /// Stores a note that arose while the input was read. It is not shown with the problems.
    #[doc(hidden)]
    pub fn attach_note(&mut self, note: Note) {
        self.attachments.notes.push(note);
    }

    /// Returns the notes that `attach_note` stored.
    #[doc(hidden)]
    pub fn attached_notes(&self) -> &[Note] {
        &self.attachments.notes
    }

    /// Moves the notes and the recommended options of another list here.
    #[doc(hidden)]
    pub fn take_attachments(&mut self, other: &mut Problems) {
        self.attachments.append(&mut other.attachments);
    }

    /// Truncates the list so that the problems and the "and N more" line take at most `lines` lines. `lines` must be at
    /// least 1.
    #[doc(hidden)]
    pub fn within_lines(mut self, lines: usize) -> Problems {
        let needed_lines = if self.more > 0 { self.list.len() + 1 } else { self.list.len() };
        if needed_lines > lines {
            let dropped = self.list.split_off(lines - 1);
            self.more += dropped.len();
        }
        self
    }

    /// Sorts the problems by line, stably. Unlike in `order_by_line`, problems without a line come first.
    #[doc(hidden)]
    pub fn sorted(mut self) -> Problems {
        self.list.sort_by_key(|problem| problem.line);
        self
    }
}

/// Prints one line per problem.
impl fmt::Display for Problems {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, problem) in self.list.iter().enumerate() {
            let separator = if index > 0 { "\n" } else { "" };
            write!(f, "{separator}{problem}")?;
        }
        if self.more > 0 {
            write!(f, "\nand {} more", self.more)?;
        }
        if self.details.is_empty() { Ok(()) } else { write!(f, "\n{}", self.details) }
    }
}

impl std::error::Error for Problems {}

/// Counts a noun with a regular plural: `1 agent`, `3 agents`.
pub fn plural(count: impl fmt::Display, noun: &str) -> String {
    let count = count.to_string();
    if count == "1" { format!("1 {noun}") } else { format!("{count} {noun}s") }
}

//! The lessons of the book, for the terminal and the playground.
//!
//! Each lesson is a Markdown page in docs/lessons, which is compiled into the program. Its title, its commands and
//! its settings are all read from that page.

use unicode_width::UnicodeWidthStr;

use crate::report::render::shell::quoted_words;
use crate::report::render::wrap::fill;

/// The width of a lesson in a terminal.
const COLUMNS: usize = 80;
/// A table whose rows hold the names of lessons and the answer to their exercises.
const ANSWERS: &str = include_str!("../../../docs/lessons/exercise-answers.md");

/// A lesson: a question, a guess, and the runs that answer it.
#[derive(Clone, Copy, Debug)]
pub struct Lesson {
    name: &'static str,
    /// Other topics that the lesson covers. [`Lesson::find`] accepts them too.
    aliases: &'static [&'static str],
    markdown: &'static str,
}

macro_rules! lessons {
    ($($name:literal $(| $alias:literal)*),* $(,)?) => {
        &[$(Lesson {
            name: $name,
            aliases: &[$($alias),*],
            markdown: include_str!(concat!("../../../docs/lessons/", $name, ".md")),
        }),*]
    };
}

/// The lessons in reading order, each written as `"name" | "alias" | ..`.
static LESSONS: &[Lesson] = lessons![
    "first-run",
    "work-and-span" | "discovery",
    "amdahl" | "gustafson",
    "one-gpu" | "servers",
    "peak" | "gunther",
    "talk" | "topology",
    "stragglers",
    "scheduling" | "load-balancing" | "specialists",
    "one-or-many" | "money",
    "claims" | "knowledge",
    "paper",
    "lost-updates" | "consistency",
    "deadlock",
    "message-order",
    "logical-clocks",
    "crashes",
    "retries",
    "fencing",
    "election",
    "atomic-commit" | "two-phase-commit",
    "consensus",
    "replicated-log" | "raft",
    "consistency-models" | "linearizability",
    "cap",
    "liars",
    "votes",
    "verification" | "errors",
];

impl Lesson {
    /// Returns all lessons in reading order.
    pub fn all() -> &'static [Lesson] {
        LESSONS
    }

    /// Finds a lesson by its name or an alias.
    pub fn find(name: &str) -> Option<Lesson> {
        LESSONS.iter().find(|lesson| lesson.name == name || lesson.aliases.contains(&name)).copied()
    }

    /// Returns the lesson's name on the command line and in links.
    pub fn name(self) -> &'static str {
        self.name
    }

    /// Returns the lesson's heading.
    pub fn title(self) -> &'static str {
        self.markdown.lines().next().unwrap_or_default().trim_start_matches("# ")
    }

    /// Returns the lesson's page of the book.
    pub fn markdown(self) -> &'static str {
        self.markdown
    }

    /// Splits the lesson's Markdown into three parts: the question with its options, the replies to those options, and
    /// the explanation.
    pub fn parts(self) -> [&'static str; 3] {
        let (question, rest) = self.markdown.split_once("<details><summary>Answer</summary>").unwrap_or_default();
        let (replies, explanation) = rest.split_once("</details>").unwrap_or_default();
        [question, replies, explanation]
    }

    /// Returns the answer to the lesson's exercise, as one paragraph of Markdown.
    pub fn exercise_answer(self) -> &'static str {
        let name = format!("`{}`", self.name);
        let mut rows = ANSWERS.lines().filter_map(|line| line.strip_suffix(" |")?.split_once(" | "));
        rows.find(|(lessons, _)| lessons.contains(&name)).map_or("", |(_, answer)| answer)
    }

    /// Returns the runs that the playground switches between, or else the run of the first picture.
    ///
    /// A comment such as `<!-- broken: No votes -->` labels the next command, which may also be written in the comment
    /// itself.
    pub fn versions(self) -> Vec<LessonVersion> {
        let comments =
            self.markdown.match_indices("<!-- ").map(|(start, opener)| &self.markdown[start + opener.len()..]);
        let versions: Vec<LessonVersion> = comments.filter_map(LessonVersion::parse).collect();
        if versions.is_empty() { vec![self.picture()] } else { versions }
    }

    /// Returns the run that the lesson's first picture shows.
    fn picture(self) -> LessonVersion {
        LessonVersion { kind: "version", label: "", command: self.picture_command() }
    }

    /// Returns the name of the built-in scenario behind the lesson's first picture.
    pub fn scenario(self) -> &'static str {
        self.picture().scenario()
    }

    /// Returns the first picture's changes to that scenario, as paths and values. The axes of a sweep are left out.
    pub fn settings(self) -> Vec<(String, String)> {
        self.picture().settings()
    }

    /// Returns the axes that the first picture sets, as paths and lists of values.
    pub fn axes(self) -> Vec<(String, String)> {
        self.picture().axes()
    }

    /// Returns true if the lesson's picture is a curve over many runs, and false if it shows one run.
    pub fn is_sweep(self) -> bool {
        self.picture().is_sweep()
    }

    /// Returns the command that draws the first picture, which is the picture's title in the Markdown.
    pub fn picture_command(self) -> &'static str {
        // A picture is written as `![text](file.svg "command")`.
        let from_title = self.markdown.split(".svg \"").nth(1).unwrap_or_default();
        from_title.split('"').next().unwrap_or_default()
    }
}

/// A labelled command of a lesson. The playground has a switch that chooses among a lesson's versions.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct LessonVersion {
    /// `broken`, `correct`, `blocked` if it is safe but cannot finish, or `version` for any other alternative.
    pub kind: &'static str,
    /// The name on the switch.
    pub label: &'static str,
    /// A command `brooks run`, `brooks sweep` or `brooks explore`.
    pub command: &'static str,
}

impl LessonVersion {
    /// Reads a version from the Markdown that follows the opening `<!-- ` of a comment, such as `broken: No votes -->`.
    /// The command is the next text that starts with `brooks `.
    fn parse(markdown: &'static str) -> Option<LessonVersion> {
        let (kind, rest) = markdown.split_once(": ")?;
        // The label ends with the comment, or at a second colon if the comment also holds the command.
        let rest_of_comment = rest.split(" -->").next()?;
        let label = rest_of_comment.split(": ").next()?;

        // The command ends at the closing quote of a picture's title, at a pipe, or with its line.
        let command_start = rest.find("brooks ")?;
        let line = rest[command_start..].split(['"', '|', '\n']).next()?;
        Some(LessonVersion { kind, label, command: line.trim_end().trim_end_matches(" -->") })
    }

    /// Returns the name of the built-in scenario.
    pub fn scenario(self) -> &'static str {
        // The scenario is the third word: `brooks run SCENARIO`.
        self.command.split(' ').nth(2).unwrap_or_default()
    }

    /// Returns the changes to that scenario, as paths and values. The axes of a sweep are left out.
    pub fn settings(self) -> Vec<(String, String)> {
        self.options(|flag, value| match flag {
            "--set" => value.split_once('='),
            "-a" => Some(("architecture", value)),
            "-n" if !self.is_sweep() => Some(("team.agents", value)),
            "--seed" => Some(("seed", value)),
            _ => None,
        })
    }

    /// Returns the axes of a sweep, as paths and lists of values.
    pub fn axes(self) -> Vec<(String, String)> {
        self.options(|flag, value| match flag {
            "--axis" => value.split_once('='),
            "-n" if self.is_sweep() => Some(("agents", value)),
            _ => None,
        })
    }

    /// Passes each pair of adjacent words of the command to `read` as flag and value, and collects the settings that it
    /// returns.
    fn options(
        self,
        read: impl Fn(&str, &'static str) -> Option<(&'static str, &'static str)>,
    ) -> Vec<(String, String)> {
        let words: Vec<&str> = quoted_words(self.command).into_iter().map(|word| word.trim_matches('\'')).collect();
        let options = words.windows(2).filter_map(|pair| read(pair[0], pair[1]));
        options.map(|(path, value)| (path.to_owned(), value.to_owned())).collect()
    }

    fn is_sweep(self) -> bool {
        self.command.starts_with("brooks sweep ")
    }
}

/// Wraps a line to the width of a lesson. Each line but the first starts with `indent`.
pub(crate) fn wrap_line(line: &str, indent: &str) -> String {
    // A percent sign stays on the line of its number.
    let joined = line.replace(" %", "\u{a0}%");
    let lines = fill(joined.split(' '), COLUMNS, COLUMNS - indent.width());
    lines.join(&format!("\n{indent}")).replace("\u{a0}%", " %") + "\n"
}

/// Breaks a command outside its quotes, so that it can still be pasted into a shell.
pub(crate) fn wrap_command(line: &str) -> String {
    // Leave two columns for the space and the backslash at the end of a line.
    let width = COLUMNS - 2;
    let indent = "    ";

    // An option stays with its value if they fit on one line.
    let mut groups = Vec::new();
    let mut words = quoted_words(line).into_iter().peekable();
    while let Some(word) = words.next() {
        let room = width.saturating_sub(indent.len() + word.width() + 1);
        match words.next_if(|next| word.starts_with('-') && !next.starts_with('-') && next.width() <= room) {
            Some(value) => groups.push(format!("{word} {value}")),
            None => groups.push(word.to_owned()),
        }
    }
    fill(groups, width, width - indent.len()).join(&format!(" \\\n{indent}")) + "\n"
}

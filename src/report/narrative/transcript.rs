//! The transcripts of a lesson: a command, and the part of its output that the lesson shows.
//!
//! | code block | shows |
//! |---|---|
//! | `console`, with `\| head -N` after the command | the first lines |
//! | `console table` | the first table |
//! | `console law` | the first table, and the lines on the laws and the bottleneck |
//! | `console search` | the result of a search; for a violation, also its events and the agents' last states |
//! | `console measured` | the key `measured` of a sweep's JSON, as a table |
//! | `console WORD` | the lines with that word, as `grep` would |

use serde_json::Value;

use crate::report::narrative::lesson::wrap_line;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};

/// A code block of a lesson that starts with a command.
#[derive(Clone, Copy)]
pub(crate) struct Transcript<'a> {
    pub(crate) command: &'a str,
    excerpt: Excerpt<'a>,
}

#[derive(Clone, Copy)]
enum Excerpt<'a> {
    Head(usize),
    Table,
    Laws,
    Search,
    Measured,
    LinesWith(&'a str),
}

impl<'a> Transcript<'a> {
    /// Returns the transcripts of a page.
    pub(crate) fn all(markdown: &'a str) -> impl Iterator<Item = Transcript<'a>> {
        markdown.split("```").filter_map(Transcript::parse)
    }

    /// Parses the text between two fences. Returns `None` unless it is a `console` block that starts with `$ COMMAND`.
    pub(crate) fn parse(block: &'a str) -> Option<Transcript<'a>> {
        let (kind, rest) = block.strip_prefix("console")?.split_once("\n$ ")?;
        let line = rest.lines().next()?;

        if let Some((command, count)) = line.split_once(" | head -") {
            return Some(Transcript { command, excerpt: Excerpt::Head(count.parse().ok()?) });
        }
        let excerpt = match kind.trim() {
            "table" => Excerpt::Table,
            "law" => Excerpt::Laws,
            "search" => Excerpt::Search,
            "measured" => Excerpt::Measured,
            word => Excerpt::LinesWith(word),
        };
        Some(Transcript { command: line, excerpt })
    }

    pub(crate) fn takes_seed(self) -> bool {
        takes_seed(self.command)
    }

    /// Returns true if this transcript shows the top of the screen of `command`.
    pub(crate) fn shows_screen_of(self, command: &str) -> bool {
        self.command == command && matches!(self.excerpt, Excerpt::Head(_))
    }

    /// Returns the text between the fences, given the command as it ran and its output.
    pub(crate) fn render(self, command: &str, output: &str) -> String {
        match self.excerpt {
            Excerpt::Head(count) => {
                let head: String = output.split_inclusive('\n').take(count).collect();
                format!("console\n$ {command} | head -{count}\n{head}")
            }
            Excerpt::Table => format!("console table\n$ {command}\n  ...\n{}", first_table(output)),
            Excerpt::Laws => {
                format!("console law\n$ {command}\n  ...\n{}\n{}", first_table(output), law_lines(output))
            }
            Excerpt::Search => format!("console search\n$ {command}\n{}", search_result(output)),
            Excerpt::Measured => {
                format!(
                    "console measured\n$ {command}\n  ... the recorded and simulated figures from that JSON:\n{}",
                    measured(output)
                )
            }
            Excerpt::LinesWith(word) => {
                format!("console {word}\n$ {command}\n  ...\n{}", lines_containing(output, word))
            }
        }
    }
}

/// Adds `--seed` to a command that draws random numbers and has no seed of its own.
pub(crate) fn with_seed(command: &str, seed: Option<u64>) -> String {
    match seed {
        Some(seed) if takes_seed(command) => format!("{command} --seed {seed}"),
        _ => command.to_owned(),
    }
}

/// Returns true if a command simulates and has no seed yet. A search needs none, because it tries every order of
/// events.
fn takes_seed(command: &str) -> bool {
    matches!(command.split(' ').nth(1), Some("run" | "sweep" | "diff")) && !command.contains(" --seed ")
}

fn is_indented(line: &str) -> bool {
    line.starts_with("  ")
}

/// Returns the first run of indented lines. Tables are indented, and prose is not.
fn first_table(output: &str) -> String {
    let from_table = output.split_inclusive('\n').skip_while(|line| !is_indented(line));
    from_table.take_while(|line| is_indented(line)).collect()
}

/// Returns the lanes on the screen of `brooks run`, and their legend.
pub(crate) fn lanes(output: &str) -> String {
    let from_lanes = output.split("\n\n").skip_while(|paragraph| !is_indented(paragraph));
    let paragraphs: Vec<&str> = from_lanes.take_while(|paragraph| is_indented(paragraph)).collect();
    paragraphs.join("\n\n")
}

/// Returns the paragraph that starts with the label of a law. Its texts are wrapped anew, and stay in their column.
fn law_lines(output: &str) -> String {
    let has_label = |paragraph: &&str| paragraph.lines().next().is_some_and(|line| line.contains("'s law  "));
    let lines = output.split("\n\n").find(has_label).unwrap_or_default();

    let column = lines.split_once("  ").map_or(0, |(_, rest)| lines.len() - rest.trim_start().len());
    let indent = " ".repeat(column);
    lines.replace(&format!("\n{indent}"), " ").lines().map(|line| wrap_line(line, &indent)).collect()
}

/// Returns the first paragraph of `explore` and the indented paragraphs that follow it, all wrapped anew.
fn search_result(output: &str) -> String {
    let mut paragraphs = output.split("\n\n");
    let opening = paragraphs.next().unwrap_or_default();
    let (headline, remark) = opening.split_once('\n').unwrap_or((opening, ""));

    let mut text = wrap_line(headline, "");
    if !remark.is_empty() {
        text += &wrap_line(&remark.replace('\n', " "), "");
    }

    // A long state continues below its first word, which follows the agent's name.
    let indent = " ".repeat("  agent 1  ".len());
    for paragraph in paragraphs.take_while(|paragraph| is_indented(paragraph)) {
        text.push('\n');
        let rows = paragraph.replace(&format!("\n{indent}"), " ");
        text.extend(rows.lines().map(|row| wrap_line(row, &indent)));
    }
    text
}

fn lines_containing(output: &str, word: &str) -> String {
    output.split_inclusive('\n').filter(|line| line.contains(word)).collect()
}

/// Puts the recorded time and share of finished runs beside the simulated ones, for each row of a sweep.
fn measured(json: &str) -> String {
    let sweep: Value = serde_json::from_str(json).unwrap_or_default();
    let values = sweep["measured"]["values"].as_array().map_or(&[][..], Vec::as_slice);
    let mut table = Table::new(vec![
        Column::text("model", "model"),
        Column::text("team", "team"),
        Column::number("recorded_time", "recorded time"),
        Column::number("simulated_time", "simulated"),
        Column::number("recorded_share", "finished"),
        Column::number("simulated_share", "simulated"),
    ]);

    for (index, row) in sweep["rows"].as_array().into_iter().flatten().enumerate() {
        let value = |figure: &str, side: &str| {
            let entry = values.iter().find(|entry| entry["row"] == index && entry["figure"] == figure)?;
            entry[side].as_f64()
        };
        // The parameters of an architecture follow its name.
        let name =
            |key: &str| Cell::text(row[key].as_str().and_then(|text| text.split(' ').next()).unwrap_or_default());

        table.push(vec![
            name("team.model"),
            name("architecture"),
            Cell::shown(value("makespan_s", "measured"), number::seconds),
            Cell::shown(value("makespan_s", "simulated"), number::seconds),
            Cell::shown(value("completion", "measured"), number::whole_percent),
            Cell::shown(value("completion", "simulated"), number::whole_percent),
        ]);
    }
    table.to_text(false)
}

//! Writes the Markdown summary of a check for a pull request: the edits to each scenario, the verdicts, and as much
//! detail as fits into a GitHub comment.

use std::fmt::Write as _;

use crate::experiment::baseline::Overall;
use crate::problem::{first_few, plural};
use crate::report::checks::result::CheckResult;
use crate::report::checks::{check_curves, run_tables, series_tables, steps, tables};
use crate::report::render::table::{Table, markdown};

/// The start of every summary.
pub(crate) const SUMMARY_START: &str = "### brooks check";
/// GitHub refuses a comment of more than 65,536 characters. This limit leaves room for text that the posting bot adds.
pub(crate) const COMMENT_BYTES: usize = 60_000;
/// Limits on the rows of a table. They are tried in turn until the summary fits.
const ROW_LIMITS: [usize; 4] = [200, 50, 20, 5];
/// The maximum number of edits that are listed per scenario.
const MOST_EDITS: usize = 10;
/// The table of unchecked items is collapsed if it has more rows than this.
const MOST_OPEN_SKIPPED_ROWS: usize = 10;
/// A longer line is cut, so that one long name cannot crowd out the verdicts.
const LONGEST_LINE: usize = 2_000;
const CUT_NOTICE: &str = "\nThe rest does not fit. `--format json` has all results.\n";

/// Returns a summary of at most `max_bytes` bytes. `problems` has the file, line and text of each problem that left a
/// scenario without a result.
pub(crate) fn summary(
    entries: &[CheckResult],
    problems: &[(String, u32, String)],
    strict: bool,
    max_bytes: usize,
) -> String {
    let mut gravest_first: Vec<&CheckResult> = entries.iter().collect();
    gravest_first.sort_by_key(|entry| std::cmp::Reverse(entry.overall(strict)));
    let opening = opening(&gravest_first, problems, strict, max_bytes);
    let notes = notes(&gravest_first);

    let mut sections = Vec::new();
    for max_rows in ROW_LIMITS {
        sections = details(entries, &gravest_first, max_rows);
        let text = [opening.as_str(), &sections.concat(), &notes].concat();
        if text.len() <= max_bytes {
            return text;
        }
    }

    // Even the shortest tables do not fit. Leave out whole sections, so that no chart or collapsible block is cut in
    // half.
    let Some(text_bytes) = max_bytes.checked_sub(CUT_NOTICE.len()) else { return String::new() };
    let mut text = whole_lines(&opening, text_bytes).to_owned();
    let notes = whole_lines(&notes, text_bytes - text.len());
    for section in sections {
        if text.len() + section.len() + notes.len() <= text_bytes {
            text += &section;
        }
    }
    text + notes + CUT_NOTICE
}

/// Returns the title, the edits, the problems and the verdicts.
fn opening(entries: &[&CheckResult], problems: &[(String, u32, String)], strict: bool, max_bytes: usize) -> String {
    let overall = entries.first().map_or(Overall::Pass, |entry| entry.overall(strict));
    let title = if problems.is_empty() { overall.name() } else { "error" };
    let mut text = format!("{SUMMARY_START}: {title}\n\n");

    // The edits and the problems get a quarter of the room each, so that the verdicts are never crowded out.
    let edits: String = entries.iter().filter_map(|entry| edits(entry)).collect();
    text += whole_lines(&edits, max_bytes / 4);

    let mut unchecked = String::new();
    for problem in problems.iter().flat_map(|(_, _, problem)| problem.lines()) {
        let _ = writeln!(unchecked, "- {}", escape_line(problem));
    }
    if !unchecked.is_empty() {
        let lead = if entries.is_empty() { "The check did not finish." } else { "Could not be checked:" };
        let _ = write!(text, "{lead}\n\n{}", whole_lines(&unchecked, max_bytes / 4));
        if !entries.is_empty() {
            text += "\nThe other scenarios:\n\n";
        }
    }

    for entry in entries {
        let _ = writeln!(text, "- **{}**", escape_line(&entry.verdict_line(strict)));
        for explanation in entry.explanation() {
            let _ = writeln!(text, "  - {}", escape_line(&explanation));
        }
    }
    text
}

/// Returns a paragraph with the edits of a scenario, if it has any.
fn edits(entry: &CheckResult) -> Option<String> {
    if entry.edits.is_empty() {
        return None;
    }

    let list = first_few(&entry.edits, MOST_EDITS);
    Some(format!("**Edited in {}:** {}\n\n", escape_line(&entry.scenario), escape_line(&list.join("; "))))
}

fn notes(entries: &[&CheckResult]) -> String {
    let mut text = String::new();
    for note in entries.iter().flat_map(|entry| entry.remarks()) {
        let _ = write!(text, "\n{}\n", escape_line(note));
    }
    text
}

/// Returns the sections on the steps and curves of each scenario, followed by the tables that cover all scenarios.
fn details(entries: &[CheckResult], gravest_first: &[&CheckResult], max_rows: usize) -> Vec<String> {
    let mut sections = Vec::new();
    let mut has_curves = false;
    for entry in gravest_first {
        if let Some(words) = entry.run_words() {
            let table = run_tables::table(words).to_markdown();
            sections.push(format!("\n#### {}: the two runs\n\n{table}", escape_line(&entry.scenario)));
        }
        sections
            .extend(entry.series_words().and_then(|words| series_tables::section(&entry.scenario, words, max_rows)));
        if let Some(section) = steps_section(entry, max_rows) {
            sections.push(section);
        }
        let curves = curve_sections(entry, max_rows);
        has_curves |= !curves.is_empty();
        sections.extend(curves);
    }

    // The differences and the fits repeat the curves, so they are collapsed if there are curves.
    let repeated_tables = if has_curves { Visibility::Collapsed } else { Visibility::Open };
    sections.extend(table_section("Claims", tables::claims(entries), max_rows, Visibility::Open));
    sections.extend(table_section("Differences", tables::differences(entries, max_rows), max_rows, repeated_tables));
    sections.extend(table_section("Fits", tables::rules(entries), max_rows, repeated_tables));

    let skipped = tables::skipped(entries);
    let visibility =
        if skipped.rows().len() > MOST_OPEN_SKIPPED_ROWS { Visibility::Collapsed } else { Visibility::Open };
    sections.extend(table_section("Not checked", skipped, max_rows, visibility));
    sections
}

/// Returns the table of roles and tools, if they explain or decide the scenario's verdict.
fn steps_section(entry: &CheckResult, max_rows: usize) -> Option<String> {
    let comparison = entry.steps.as_ref()?;
    let steps_decide = !entry.has_judged_points();
    let is_relevant = entry.shows_steps() || steps_decide;
    if !is_relevant {
        return None;
    }

    let name = escape_line(&entry.scenario);
    let table = steps::table(comparison, max_rows.min(tables::MOST_ROWS)).to_markdown();
    Some(format!("\n#### {name}: steps of a request\n\n{table}"))
}

/// Returns the sections on the changed curves of a scenario. The first curve is shown, and the others are collapsed.
fn curve_sections(entry: &CheckResult, max_rows: usize) -> Vec<String> {
    if !entry.shows_curves() {
        return Vec::new();
    }
    let (curves, changed_curves) = check_curves::to_markdown(entry, max_rows);
    let noun = if entry.timings.is_some() { "more measured curve" } else { "more changed curve" };
    let Some((first, others)) = curves.split_first() else { return Vec::new() };

    let mut sections = vec![first.clone()];
    if !entry.has_judged_points() {
        let caveat = "These times include the provider's speed and the luck of each recording. The verdict rests on \
            the table of steps.";
        sections.push(format!("\n{caveat}\n"));
    }
    if !others.is_empty() {
        let content = others.concat() + &omission_note(changed_curves - curves.len(), "more curve");
        sections.push(collapsed_section(&plural(changed_curves - 1, noun), &content));
    }
    sections
}

/// Whether a section is visible at once, or opens on a click.
#[derive(Clone, Copy)]
enum Visibility {
    Open,
    Collapsed,
}

/// Returns a section with the first `max_rows` rows of a table, or `None` if the table is empty.
fn table_section(title: &str, mut table: Table, max_rows: usize, visibility: Visibility) -> Option<String> {
    let rows = table.rows().len();
    if rows == 0 {
        return None;
    }

    table.truncate(max_rows);
    let content = format!("\n{}{}", table.to_markdown(), omission_note(rows.saturating_sub(max_rows), "more row"));
    match visibility {
        Visibility::Collapsed => Some(collapsed_section(&format!("{title} ({})", plural(rows, "row")), &content)),
        Visibility::Open => Some(format!("\n#### {title}\n{content}")),
    }
}

/// Wraps `content`, which starts with a line break, in a section that opens on a click. `title` is HTML, so it must not
/// contain the user's text.
fn collapsed_section(title: &str, content: &str) -> String {
    format!("\n<details><summary>{title}</summary>\n{content}\n</details>\n")
}

fn omission_note(count: usize, noun: &str) -> String {
    if count == 0 {
        return String::new();
    }
    format!("\nNot shown: {}. `--format json` has all results.\n", plural(count, noun))
}

/// Escapes a text as one line of limited length.
fn escape_line(text: &str) -> String {
    match text.char_indices().nth(LONGEST_LINE) {
        Some((end, _)) => markdown(&text[..end]) + "...",
        None => markdown(text),
    }
}

/// Returns the first lines of a text that fit into `max_bytes` bytes.
fn whole_lines(text: &str, max_bytes: usize) -> &str {
    if text.len() <= max_bytes {
        return text;
    }
    let end = text.as_bytes()[..max_bytes].iter().rposition(|byte| *byte == b'\n');
    &text[..end.map_or(0, |end| end + 1)]
}

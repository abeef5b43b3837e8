//! Tells a table of measured timings from a plan. The rows of any table can pass for tasks, so the table comes first.

use crate::scenario::ScenarioFile;
use crate::scenario::library::no_files;
use crate::table::measurements::runs::is_benchmark_export;
use crate::table::measurements::{Columns, MeasuredTable, has_sizes_and_numbers, has_team_sizes};
use crate::table::{SourceFile, inner_extension};

/// Words in the titles of columns that only a list of tasks has.
const PLAN_COLUMNS: [&str; 11] = [
    "depends",
    "dependencies",
    "deps",
    "blocked",
    "estimate",
    "estimated",
    "effort",
    "assignee",
    "owner",
    "priority",
    "title",
];
/// The names of a plan's items. Timings can have such a column too, but repeat its values at each size.
const ITEMS: [&str; 8] = ["task", "step", "phase", "wave", "milestone", "story", "summary", "subject"];
/// Words with which a heading over a list of tasks starts or ends.
const PLAN_HEADINGS: [&str; 5] = ["plan", "tasks", "todo", "roadmap", "implementation"];

pub(crate) fn is_markdown(path: &str) -> bool {
    matches!(inner_extension(path).as_str(), "md" | "markdown")
}

/// Returns true for a file of timings that would otherwise be taken for a plan.
pub(super) fn is_timings(file: &SourceFile) -> bool {
    let text = String::from_utf8_lossy(&file.bytes);
    if is_markdown(&file.path) {
        return text.contains('|') && (is_benchmark_export(file) || (!lists_tasks(&text) && has_timings(file)));
    }

    let has_tasks = if text.trim_start().starts_with(['[', '{']) {
        PLAN_COLUMNS.iter().any(|key| text.contains(&format!("\"{key}")))
    } else {
        is_task_table(&text.lines().collect::<Vec<_>>(), &[',', ';', '\t'])
    };
    !has_tasks
        && has_timings(file)
        && ScenarioFile::parse(&file.path, &file.bytes, &no_files()).is_ok_and(|scenario| scenario.plan().is_some())
}

/// Returns true if a file has measurements by team size, whatever else it holds. Their reader may still need options.
pub(crate) fn has_timings(file: &SourceFile) -> bool {
    if !is_markdown(&file.path) {
        return has_team_sizes(file) && has_sizes_and_numbers(file);
    }

    let text = String::from_utf8_lossy(&file.bytes);
    let tables = tables_in(&text);
    if tables.iter().any(|rows| has_size_column(rows)) {
        return has_sizes_and_numbers(file) || is_readable(file);
    }
    // Numbers under unknown titles count only if nothing else on the page could be a task.
    let has_list = text.lines().any(|line| list_item(line.trim()).is_some());
    !tables.is_empty()
        && tables.iter().all(|rows| has_only_numbers(rows))
        && (is_readable(file) || (!has_list && has_sizes_and_numbers(file)))
}

fn is_readable(file: &SourceFile) -> bool {
    MeasuredTable::read(file, &Columns::default()).is_ok()
}

/// Returns true for Markdown with a checklist, a table of tasks, a heading for each task, or a list that is headed as a plan.
fn lists_tasks(markdown: &str) -> bool {
    let mut is_in_plan = false;
    for line in markdown.lines().map(str::trim) {
        if line.starts_with('#') {
            let words = words_of(line);
            let has_number = line.contains(|c: char| c.is_ascii_digit());
            if has_number && words.first().is_some_and(|word| ITEMS.contains(&word.as_str())) {
                return true;
            }
            // "Timings of 200 tasks" does not head a plan.
            let mut ends = words.first().into_iter().chain(if has_number { None } else { words.last() });
            is_in_plan |= ends.any(|word| PLAN_HEADINGS.contains(&word.as_str()));
        } else if let Some(item) = list_item(line)
            && (is_in_plan || matches!(item.as_bytes(), [b'[', _, b']', b' ', ..]))
        {
            return true;
        }
    }
    tables_in(markdown).iter().any(|rows| is_task_table(rows, &['|']))
}

/// Returns the text after a bullet or a number.
fn list_item(line: &str) -> Option<&str> {
    let (marker, text) = line.split_once(' ')?;
    let is_number = marker.strip_suffix(['.', ')']).is_some_and(|number| number.parse::<u32>().is_ok());
    (is_number || matches!(marker, "-" | "*" | "+")).then_some(text)
}

/// Returns the rows of each table in Markdown, starting with its titles and leaving out its rule.
fn tables_in(markdown: &str) -> Vec<Vec<&str>> {
    let lines: Vec<&str> = markdown.lines().collect();
    let mut tables = Vec::new();
    for block in lines.split(|line| !line.contains('|')).filter(|block| block.len() > 2) {
        let rows = block.iter().filter(|row| row.contains(char::is_alphanumeric));
        tables.push(rows.map(|row| row.trim().trim_matches('|')).collect());
    }
    tables
}

fn is_task_table(rows: &[&str], separators: &[char]) -> bool {
    let [titles, first, others @ ..] = rows else { return false };
    titles.split(separators).enumerate().any(|(column, title)| {
        let words = words_of(title);
        let first_cell = first.split(separators).nth(column);
        let names_items = matches!(&words[..], [word] if ITEMS.contains(&word.as_str()))
            && others.iter().all(|row| row.split(separators).nth(column) != first_cell);
        names_items || words.iter().any(|word| PLAN_COLUMNS.contains(&word.as_str()))
    })
}

fn has_size_column(rows: &[&str]) -> bool {
    let text = rows.join("\n").replace(['*', '`', ','], "").replace('|', ",");
    has_team_sizes(&SourceFile { path: "table.csv".to_owned(), bytes: text.into_bytes() })
}

/// Returns true if no cell below the titles could be the name of a task.
fn has_only_numbers(rows: &[&str]) -> bool {
    let mut cells = rows.iter().skip(1).flat_map(|row| row.split('|'));
    cells.all(|cell| cell.chars().find(|c| c.is_alphanumeric()).is_none_or(char::is_numeric))
}

fn words_of(text: &str) -> Vec<String> {
    text.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const TABLE: &str = "| workers | wall time |\n|---|---|\n| 1 | 400s |\n| 2 | 220s |\n| 4 | 130s |\n";

    fn judge(path: &str, text: &str) -> bool {
        is_timings(&SourceFile { path: path.to_owned(), bytes: text.into() })
    }

    #[test]
    fn prose_and_labels_do_not_turn_timings_into_a_plan() {
        for prose in ["Measured today.", "# Timings of 200 tasks\n\n- 8 cores\n- warm cache", "1. Build\n2. Run"] {
            assert!(judge("a.md", &format!("{prose}\n\n{TABLE}")), "{prose}");
        }
        assert!(judge(
            "a.md",
            "Hi.\n\nworkers | seconds | note\n-|-|-\n1 | 40 | cold\n2 | 22 | fine\n4 | 13 | noisy\n"
        ));
        assert!(judge("a.md", &format!("Flat.\n\n{}", TABLE.replace("220", "400").replace("130", "400"))));
        assert!(judge("a.csv", "id,workers,seconds\na,1,40\nb,2,22\nc,4,13\n"));
    }

    #[test]
    fn a_plan_may_contain_sizes_and_times() {
        for tasks in ["- [ ] Add a cache", "# Plan\n\n1. Add a cache", "## Task 1: Add a cache"] {
            assert!(!judge("a.md", &format!("{tasks}\n\n{TABLE}")), "{tasks}");
        }
        assert!(!judge(
            "a.md",
            "| task | agents | time |\n|-|-|-|\n| api | 1 | 9m |\n| ui | 2 | 5m |\n| db | 4 | 3m |\n"
        ));
        assert!(!judge("a.csv", "id,agents,minutes,depends_on\na,1,40,\nb,2,22,a\nc,4,13,a\n"));
    }
}

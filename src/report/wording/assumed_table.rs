//! Lays out the table of assumptions. A long cell runs into the next column, and its row continues on the line below.

use unicode_width::UnicodeWidthStr;

use crate::report::render::table::broken;
use crate::report::wording::assumed_row::AssumedRow;

/// A narrower terminal has no room for three columns.
const TABLE_COLUMNS: usize = 100;
/// In a table that would be too wide, longer texts and settings do not widen their columns.
const MAX_TEXT_WIDTH: usize = 48;
const MAX_SETTING_WIDTH: usize = 30;
const SETTING_TITLE: &str = "try instead";
/// The spaces before a row, and between its columns.
const GAP: &str = "  ";

/// Returns the table, followed by the `notes`. Returns `None` if it needs more than `width` columns, or if a row has no
/// setting.
pub(super) fn lines(label: &str, rows: &[AssumedRow<'_>], notes: &[String], width: usize) -> Option<Vec<String>> {
    let main_row = rows.iter().min_by_key(|row| row.team.team)?;
    let effect_title = format!("rough effect on {}", main_row.team_size());
    let texts: Vec<&str> = rows.iter().map(|row| row.assumption.text()).collect();
    let settings: Vec<&str> = rows.iter().map(|row| row.setting.as_deref()).collect::<Option<_>>()?;

    let mut setting_start = GAP.len() + column_width(label, &texts, usize::MAX);
    let mut effect_start = setting_start + column_width(SETTING_TITLE, &settings, usize::MAX);
    if effect_start + effect_title.width() > width {
        setting_start = GAP.len() + column_width(label, &texts, MAX_TEXT_WIDTH);
        let spare = width.checked_sub(setting_start + GAP.len() + effect_title.width())?;
        effect_start = setting_start + column_width(SETTING_TITLE, &settings, spare.min(MAX_SETTING_WIDTH));
    }
    let room = width.checked_sub(effect_start)?;

    let mut lines = vec![label.to_owned()];
    place(&mut lines, setting_start, SETTING_TITLE);
    place(&mut lines, effect_start, &effect_title);
    for (row, setting) in rows.iter().zip(settings) {
        lines.push(format!("{GAP}{}", row.assumption.text()));
        place(&mut lines, setting_start, setting);
        for part in effect_lines(row, main_row, room) {
            place(&mut lines, effect_start, &part);
        }
    }
    if width < TABLE_COLUMNS || lines.iter().any(|line| line.width() > width) {
        return None;
    }

    let exception = if rows.iter().all(|row| row.has_team_of(main_row)) { "" } else { ", unless a row names its team" };
    let scope = main_row.team_details().map(|details| format!("Tested {details}{exception}."));
    for note in scope.iter().chain(notes) {
        lines.extend(broken(note, width - GAP.len()).iter().map(|line| format!("{GAP}{line}")));
    }
    Some(lines)
}

/// Returns the width of a column and the gap after it, ignoring the cells that are wider than `limit`.
fn column_width(title: &str, cells: &[&str], limit: usize) -> usize {
    let widest = cells.iter().map(|cell| cell.width()).filter(|&width| width <= limit).max();
    widest.unwrap_or(limit).max(title.width()) + GAP.len()
}

/// Wraps the effect of a row between its phrases, and adds its team if the title names another one.
fn effect_lines(row: &AssumedRow<'_>, main_row: &AssumedRow<'_>, room: usize) -> Vec<String> {
    let team = if row.has_team_of(main_row) { None } else { Some(format!("({})", row.team_name())) };
    let phrases = row.effect.split_inclusive(", ").map(str::trim_end).chain(team.as_deref());

    let mut lines: Vec<String> = Vec::new();
    for phrase in phrases {
        match lines.last_mut() {
            Some(line) if line.width() + phrase.width() < room => line.extend([" ", phrase]),
            _ => lines.extend(broken(phrase, room)),
        }
    }
    lines
}

/// Writes `text` at a column of the last line, or of a new line if the last one is too long.
fn place(lines: &mut Vec<String>, column: usize, text: &str) {
    match lines.last_mut() {
        Some(line) if line.width() + GAP.len() <= column => {
            let padding = " ".repeat(column - line.width());
            line.extend([padding.as_str(), text]);
        }
        _ => lines.push(" ".repeat(column) + text),
    }
}

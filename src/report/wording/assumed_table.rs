//! Lays out the assumptions for a terminal: as a table if every row fits on one line, and otherwise as sentences.

use unicode_width::UnicodeWidthStr;

use crate::report::render::table::broken;
use crate::report::wording::assumed_row::AssumedRow;

/// The spaces before a row, and between its columns.
pub(super) const GAP: &str = "  ";

/// Returns the lines of the `rows`, followed by the `hint` on the assumptions that have no row.
pub(super) fn lines(label: &str, rows: &[AssumedRow<'_>], hint: Option<&str>, width: usize) -> Vec<String> {
    let mut lines = table(label, rows, width).unwrap_or_else(|| sentences(label, rows, width));
    lines.extend(hint.into_iter().flat_map(|hint| indented(hint, width)));
    lines
}

/// Returns `None` if the table needs more than `width` columns, or if a row has no setting.
fn table(label: &str, rows: &[AssumedRow<'_>], width: usize) -> Option<Vec<String>> {
    let main_row = rows.iter().min_by_key(|row| row.team.team)?;
    let mut cells = vec![(label.to_owned(), "try instead", format!("rough effect on {}", main_row.team_size()))];
    for row in rows {
        let team = if row.has_team_of(main_row) { String::new() } else { format!(" (but on {})", row.team_name()) };
        cells.push((
            format!("{GAP}{}", row.assumption.text()),
            row.setting.as_deref()?,
            format!("{}{team}", row.effect),
        ));
    }

    let text_width = cells.iter().map(|(text, _, _)| text.width()).max()?;
    let setting_width = cells.iter().map(|(_, setting, _)| setting.width()).max()?;
    let mut lines = Vec::new();
    for (text, setting, effect) in cells {
        lines.push([padded(&text, text_width), padded(setting, setting_width), effect].join(GAP));
    }
    if lines.iter().any(|line| line.width() > width) {
        return None;
    }

    let exception = if rows.iter().all(|row| row.has_team_of(main_row)) { "" } else { ", unless a row names its team" };
    let scope = main_row.team_details().map(|details| format!("Tested {details}{exception}."));
    for note in scope.into_iter().chain(AssumedRow::explain_settings(rows)) {
        lines.extend(indented(&note, width));
    }
    Some(lines)
}

/// Gives each assumption with its effect, and its setting on the next line.
fn sentences(label: &str, rows: &[AssumedRow<'_>], width: usize) -> Vec<String> {
    let mut lines = vec![label.to_owned()];
    for row in rows {
        lines.extend(indented(&row.sentence(), width));
        lines.extend(row.setting.iter().map(|setting| format!("{GAP}{GAP}{setting}")));
    }
    lines
}

fn padded(text: &str, width: usize) -> String {
    format!("{text}{}", " ".repeat(width - text.width()))
}

fn indented(text: &str, width: usize) -> Vec<String> {
    broken(text, width.saturating_sub(GAP.len())).iter().map(|line| format!("{GAP}{line}")).collect()
}

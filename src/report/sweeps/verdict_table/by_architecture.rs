//! The verdicts on many curves of several architectures: a row for each architecture.

use crate::problem::one_line;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::verdict_table::content::NotedTable;
use crate::report::wording::causes;
use crate::report::wording::findings::FindingWords;

/// Returns `None` unless the architecture varies. `size` names the compared teams, as in `at 16 agents`.
pub(super) fn table(words: &FindingWords<'_>, size: &str) -> Option<NotedTable> {
    let summary = words.summary;
    let rows = summary.laws_by_architecture();
    if rows.is_empty() {
        return None;
    }

    let has_medians = summary.curve_axes().len() > 1;
    let mut table = Table::new(vec![
        Column::text("architecture", &if has_medians { format!("median {size}") } else { size.to_owned() }),
        Column::number("amdahl", "of Amdahl's law"),
        Column::number("gustafson", "of Gustafson's law"),
        Column::number("gunther_error", "Gunther's error"),
        Column::text("main_loss", "main loss"),
    ]);
    for row in rows {
        table.push(vec![
            Cell::text(one_line(row.name)),
            Cell::shown(row.share_of_amdahl, number::percent),
            Cell::shown(row.share_of_gustafson, number::percent),
            Cell::shown(row.gunther_error, number::whole_percent),
            Cell::optional(row.main_loss, |cause| Cell::text(one_line(&causes::name(&cause)))),
        ]);
    }
    table.retain(|_, cells| cells.iter().any(|cell| !cell.raw.is_empty()));

    let mut notes = Vec::new();
    let fixed = summary.verdicts.judged().filter(|curve| !curve.is_scaled);
    if let Some(up_to) = fixed.filter_map(|curve| Some(curve.prediction?.up_to)).max() {
        notes.push(format!("Gunther's law is fitted up to {}.", words.terms.in_words(up_to, "")));
    }
    if summary.verdicts.judged().any(|curve| curve.has_lead) {
        notes.push("The laws do not count a lead.".to_owned());
    }
    Some(NotedTable { parts: vec![table], whole: None, notes })
}

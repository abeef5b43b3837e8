//! Describes the default values that have a notable effect on an answer.
//!
//! An *assumption* is a key that the scenario leaves at its default. Its *effects* say how the figures of a team change
//! when the key is set to another value.

use serde_json::{Value, json};
use unicode_width::UnicodeWidthStr;

use crate::experiment::assumptions::Assumption;
use crate::problem::{Note, one_line, plural};
use crate::report::document::{Detail, Document, Report};
use crate::report::wording::assumed_row::AssumedRow;
use crate::report::wording::assumed_table;
use crate::report::wording::conditions::capitalised;

/// A screen describes at most this many assumptions.
const MOST_NAMED: usize = 4;
/// A screen of several curves has less room, and describes at most this many.
const MOST_NAMED_FOR_CURVES: usize = 3;
/// At most this many further assumptions are mentioned without their effects.
const MOST_BARE_KEYS: usize = 3;
pub(crate) const LABEL: &str = "Assumed:";
/// The heading of a page's section on assumptions.
pub(crate) const HEADING: &str = "What was assumed";

/// Adds the assumptions to a report that is not an `Answer`.
pub(crate) struct WithAssumptions<'a> {
    pub(crate) report: &'a dyn Report,
    /// `None` if the defaults were not studied.
    pub(crate) assumptions: Option<&'a [Assumption]>,
}

impl Report for WithAssumptions<'_> {
    fn document(&self, detail: Detail) -> Document {
        let mut document = self.report.document(detail);
        add(&mut document, self.assumptions.unwrap_or_default(), detail);
        document
    }

    fn json(&self) -> Value {
        let mut document = self.report.json();
        document["assumed"] = to_json(self.assumptions);
        document
    }

    fn csv(&self) -> String {
        self.report.csv()
    }
}

/// Returns the value of the key `assumed`, which is null if the defaults were not studied.
pub(crate) fn to_json(assumptions: Option<&[Assumption]>) -> Value {
    assumptions.map_or(Value::Null, |all| all.iter().map(Assumption::to_json).collect())
}

/// Describes the largest assumptions in one paragraph.
pub(crate) fn assumed_line(assumptions: &[Assumption]) -> Option<String> {
    let (rows, others) = select(assumptions, MOST_NAMED);
    let mut parts = sentences(&rows);
    for part in parts.iter_mut().skip(1) {
        *part = capitalised(part);
    }
    parts.extend(hint(&others));
    (!rows.is_empty()).then(|| format!("{LABEL} {}", parts.join(" ")))
}

/// Names all assumptions with their effects, one line each, for a format that has no place for them.
pub(crate) fn assumed_notes(assumptions: &[Assumption]) -> Vec<Note> {
    let (rows, _) = select(assumptions, usize::MAX);
    let lines = sentences(&rows).into_iter();
    lines.map(|line| Note::new("assumed", format!("{LABEL} {line}"))).collect()
}

/// Ends a document with the largest assumptions, or appends them to the list of assumptions that the document already
/// has. With more room than a screen, all assumptions are listed.
pub(crate) fn add(document: &mut Document, assumptions: &[Assumption], detail: Detail) {
    if assumptions.is_empty() {
        return;
    }
    // A team has settings only if they tell it from other curves.
    let has_several_curves = assumptions.iter().flat_map(Assumption::effects).any(|effect| !effect.settings.is_empty());
    let most_on_screen = if has_several_curves { MOST_NAMED_FOR_CURVES } else { MOST_NAMED };
    let (rows, others) = select(assumptions, if detail.is_screen() { most_on_screen } else { usize::MAX });

    if let Some(list) = document.list_mut(LABEL) {
        list.extend(sentences(&rows));
        list.extend((!others.is_empty()).then(|| format!("and {}", plural(others.len(), "more default"))));
    } else if detail.is_terminal() {
        let hint = one_line_hint(&others, detail.width.saturating_sub(assumed_table::GAP.len()));
        let width = detail.width.min(detail.columns);
        document.end_section().lines(assumed_table::lines(LABEL, &rows, hint.as_deref(), width));
    } else {
        let items = [sentences(&rows), AssumedRow::explain_settings(&rows)].concat();
        document.end_section().list(LABEL, &items);
    }
}

/// Returns a row for each assumption, with the arguments that try its other value. Those of a screen come first.
pub(crate) fn to_front_end(assumptions: &[Assumption]) -> Value {
    let (mut rows, others) = select(assumptions, MOST_NAMED);
    let is_brief = true;
    rows.extend(others.into_iter().map(|other| AssumedRow::new(other, is_brief)));

    let row_json = |row: &AssumedRow<'_>| {
        json!({
            "text": row.assumption.text(), "arguments": row.assumption.arguments(),
            "effect": row.effect, "team": row.team_name(),
        })
    };
    rows.iter().map(row_json).collect()
}

/// Adds the assumptions to the list that a page already has, or else as a section.
pub(crate) fn add_to_page(page: &mut Document, assumptions: &[Assumption]) {
    if let Some(list) = page.list_mut(LABEL) {
        list.extend(with_effects(assumptions));
    } else if !assumptions.is_empty() {
        page.heading(HEADING).list("", &with_effects(assumptions));
    }
}

/// Describes each assumption, with its other value and the effects of that value.
pub(crate) fn with_effects(assumptions: &[Assumption]) -> Vec<String> {
    let (rows, _) = select(assumptions, usize::MAX);
    sentences(&rows)
}

/// Returns at `most` this many rows, the largest effects first, and the assumptions that are left out. A default that
/// decides how architectures rank always gets a row.
fn select(assumptions: &[Assumption], most: usize) -> (Vec<AssumedRow<'_>>, Vec<&Assumption>) {
    let is_brief = most < usize::MAX;
    let mut rows: Vec<AssumedRow<'_>> = assumptions.iter().map(|each| AssumedRow::new(each, is_brief)).collect();
    rows.sort_by(|one, other| {
        let by_kind = other.assumption.decides_order().cmp(&one.assumption.decides_order());
        by_kind.then(other.weight.total_cmp(&one.weight))
    });

    // Effects on tokens come last. If nobody stated tokens, a screen that has other rows only mentions them.
    let telling = rows.iter().filter(|row| !is_brief || !row.assumption.moves_only_unstated_tokens()).count();
    let shown = telling.max(1).min(most).min(rows.len());

    // The first tested team is usually the advised one, and its rivals must not take all the rows.
    let of_first_team = (0..telling).min_by_key(|&index| rows[index].team.team);
    if let Some(index) = of_first_team.filter(|&index| index >= shown) {
        rows[shown - 1..=index].rotate_right(1);
    }

    let others = rows.split_off(shown);
    rows.sort_by(|one, other| other.weight.total_cmp(&one.weight));
    (rows, others.iter().map(|row| row.assumption).collect())
}

/// Counts the assumptions that have no row, and names those that have a large effect or concern unstated tokens.
fn hint(others: &[&Assumption]) -> Option<String> {
    let large = others.iter().filter(|other| other.has_large_effect() || other.moves_only_unstated_tokens());
    let named: Vec<String> = large.take(MOST_BARE_KEYS).map(|other| text_with_key(other)).collect();

    let count = others.len();
    if others.is_empty() {
        None
    } else if named.is_empty() {
        Some(format!("-v lists {count} more."))
    } else if named.len() == count {
        Some(format!("-v lists {count} more: {}.", named.join("; ")))
    } else {
        Some(format!("-v lists {count} more, including: {}.", named.join("; ")))
    }
}

/// Names the assumptions that have no row in `width` columns: in words if those fit, and otherwise by as many of their
/// keys as fit.
fn one_line_hint(others: &[&Assumption], width: usize) -> Option<String> {
    if others.is_empty() {
        return None;
    }

    let opening = format!("-v lists {} more", others.len());
    let in_words: Vec<String> = others.iter().map(|other| text_with_key(other)).collect();
    let keys: Vec<String> = others.iter().map(|other| short_key(other)).collect();
    let mut candidates =
        vec![format!("{opening}: {}.", in_words.join("; ")), format!("{opening}: {}.", keys.join(", "))];
    candidates.extend((1..keys.len()).rev().map(|count| format!("{opening}, such as {}.", keys[..count].join(", "))));
    candidates.into_iter().find(|line| line.width() <= width).or(Some(opening + "."))
}

fn text_with_key(assumption: &Assumption) -> String {
    format!("{} ({})", assumption.text(), one_line(assumption.key()))
}

/// Returns the key of an assumption as its setting spells it.
fn short_key(assumption: &Assumption) -> String {
    let setting = assumption.arguments().iter().find_map(|word| word.split_once('='));
    one_line(setting.map_or(assumption.key(), |(key, _)| key)).into_owned()
}

fn sentences(rows: &[AssumedRow<'_>]) -> Vec<String> {
    let mut sentences = Vec::new();
    for row in rows {
        let change = match &row.setting {
            Some(setting) => format!("With {setting}"),
            None => "Otherwise".to_owned(),
        };
        sentences.push(format!("{}. {change}: roughly {} ({}).", row.assumption.text(), row.effect, row.team_name()));
    }
    sentences
}

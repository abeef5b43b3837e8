//! Report of `brooks list mechanisms`: which combinations of architecture, knowledge and consistency are accepted.
//!
//! The table has a row per architecture and a column per knowledge setting. Each cell sums up the consistency policies.

use crate::report::document::{Document, TableFit};
use crate::report::render::table::{Cell, Column, Table, Tint};
use crate::scenario::compatibility::Combination;

/// Returns the distinct values of one field, in order of first occurrence.
fn distinct(combinations: &[Combination], field: fn(&Combination) -> &'static str) -> Vec<&'static str> {
    let mut names = Vec::new();
    for name in combinations.iter().map(field) {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    names
}

pub(crate) fn document(combinations: &[Combination]) -> Document {
    let architectures = distinct(combinations, |combination| combination.architecture);
    let knowledge = distinct(combinations, |combination| combination.knowledge);
    let columns = knowledge.iter().map(|name| Column::text(name, name));
    let mut table = Table::new([Column::text("architecture", "architecture")].into_iter().chain(columns).collect());

    let mut reasons: Vec<String> = Vec::new();
    for architecture in architectures {
        let mut cells = vec![Cell::text(architecture)];
        for name in &knowledge {
            let policies: Vec<_> = combinations
                .iter()
                .filter(|combination| combination.architecture == architecture && combination.knowledge == *name)
                .collect();
            cells.push(cell(&policies, &mut reasons));
        }
        table.push(cells);
    }

    let policies = distinct(combinations, |combination| combination.consistency).join(", ");
    let reasons = (1..).zip(&reasons).map(|(number, reason)| format!("{number}: {reason}"));
    let key: Vec<String> = [format!("yes: with every consistency ({policies})")].into_iter().chain(reasons).collect();

    let mut document = Document::default();
    document.headline(["Which architectures (with default parameters) support each knowledge setting:"]).gap();
    document.table(table, TableFit::Whole).gap().list("", &key);
    document
}

/// Returns the number of a reason in the key below the table, counted from 1. A new reason is appended to `reasons`.
fn register_reason(reason: String, reasons: &mut Vec<String>) -> usize {
    if let Some(index) = reasons.iter().position(|known| *known == reason) {
        return index + 1;
    }
    reasons.push(reason);
    reasons.len()
}

/// Returns the cell of an architecture under one knowledge setting: `yes`, `no`, `not POLICY` if one policy is refused,
/// or else how many are accepted, such as `2 of 5`. The cell refers to the reasons by number, and new reasons are
/// appended to `reasons`.
fn cell(policies: &[&Combination], reasons: &mut Vec<String>) -> Cell {
    let refused: Vec<&&Combination> = policies.iter().filter(|combination| combination.refused.is_some()).collect();
    let mut numbers: Vec<String> = Vec::new();
    for combination in &refused {
        let reason = combination.shared_reason().unwrap_or_default();
        let number = register_reason(reason, reasons).to_string();
        if !numbers.contains(&number) {
            numbers.push(number);
        }
    }

    let summary = match refused.as_slice() {
        [] => return Cell::text("yes").tinted(Tint::Good),
        all if all.len() == policies.len() => "no".to_owned(),
        [one] => format!("not {}", one.consistency),
        some => format!("{} of {}", policies.len() - some.len(), policies.len()),
    };
    Cell::text(format!("{summary} ({})", numbers.join(", "))).tinted(Tint::Bad)
}

/// Returns a table with a row for each combination.
pub(crate) fn table(combinations: &[Combination]) -> Table {
    let names = ["architecture", "knowledge", "consistency", "accepted", "reason"];
    let mut table = Table::new(names.map(|name| Column::text(name, name)).to_vec());
    for combination in combinations {
        let accepted = if combination.refused.is_none() { "yes" } else { "no" };
        let reason = combination.refused.as_deref().unwrap_or_default();
        table.push(
            [combination.architecture, combination.knowledge, combination.consistency, accepted, reason]
                .map(Cell::text)
                .to_vec(),
        );
    }
    table
}

//! Detection of rows of different curves: another column explains the differences between rows of the same team size.

use std::collections::{BTreeMap, BTreeSet};

use crate::table::format;
use crate::table::source::{ImportContext, SourceFile};

/// Names of columns that number repetitions of the same measurement.
#[rustfmt::skip]
const REPETITIONS: &[&str] = &[
    "run", "runs", "rep", "reps", "repetition", "repeat", "replication", "replicate", "trial", "seed", "iteration", "iter",
    "sample", "attempt", "id", "index", "",
];
/// Most columns that are compared.
const MAX_COLUMNS: usize = 32;
/// Team sizes at which a value has to occur: fewer have no curve.
const MIN_SIZES: usize = 3;
/// Smallest standard deviation of the logarithms of rows of the same size that needs an explanation.
const MIN_SPREAD: f64 = 0.05;
/// Smallest proportion of their variance that the column explains.
pub(super) const MIN_EXPLAINED: f64 = 0.8;
/// The same for tokens and messages, which vary much more between repeated runs.
pub(super) const MIN_EXPLAINED_OF_AMOUNTS: f64 = 0.2;

/// A measurement: its place in the file, its curve and team size, and the logarithm of its value.
#[derive(Clone, Copy, Debug)]
pub(super) struct MeasuredLog {
    pub(super) line: usize,
    pub(super) size: (usize, u64),
    pub(super) log: f64,
}

/// Returns true for the name of a column that numbers repetitions.
pub(super) fn is_repetition(plain_name: &str) -> bool {
    REPETITIONS.contains(&plain_name)
}

/// Returns the column that explains most of the differences between rows of the same size; none if they are small or
/// remain.
pub(super) fn column(file: &SourceFile, names: &[String], rows: &[MeasuredLog], least: f64) -> Option<String> {
    if spread(&centred(rows.iter().map(|row| (row.size, row.log)))) < MIN_SPREAD {
        return None;
    }
    let names = names.get(..names.len().min(MAX_COLUMNS))?;
    let table = format::read(file, names, &mut ImportContext::default());
    let explained = |column: usize| {
        let value = |row: &MeasuredLog| {
            let at = table.positions.binary_search(&u32::try_from(row.line).ok()?).ok()?;
            table.cell(at, column).text()
        };
        explained(rows, &rows.iter().map(value).collect::<Vec<_>>())
    };
    let shares = (0..names.len()).map(|column| (column, explained(column)));
    // The first of equal columns.
    let best = shares.reduce(|best, next| if next.1 > best.1 { next } else { best });
    names.get(best.filter(|(_, share)| *share >= least)?.0).cloned()
}

/// Returns the proportion of the variance within team sizes that the values of a column explain; 0 if too few values
/// occur at several sizes.
fn explained(rows: &[MeasuredLog], values: &[Option<String>]) -> f64 {
    let mut sizes: BTreeMap<&str, BTreeSet<(usize, u64)>> = BTreeMap::new();
    for (row, value) in rows.iter().zip(values) {
        sizes.entry(value.as_deref().unwrap_or_default()).or_default().insert(row.size);
    }
    sizes.retain(|_, sizes| sizes.len() >= MIN_SIZES);
    let mut values_at: BTreeMap<(usize, u64), usize> = BTreeMap::new();
    sizes.values().flatten().for_each(|size| *values_at.entry(*size).or_default() += 1);
    let kept: Vec<(&str, &MeasuredLog)> = rows
        .iter()
        .zip(values)
        .map(|(row, value)| (value.as_deref().unwrap_or_default(), row))
        .filter(|(value, row)| sizes.contains_key(value) && values_at.get(&row.size).is_some_and(|count| *count > 1))
        .collect();
    if kept.len() * 2 < rows.len() {
        return 0.0;
    }
    let within = centred(kept.iter().map(|(_, row)| (row.size, row.log)));
    let rest = centred(kept.iter().zip(&within).map(|((value, _), log)| (*value, *log)));
    let remaining = spread(&rest) / spread(&within);
    if spread(&within) < MIN_SPREAD { 0.0 } else { 1.0 - remaining * remaining }
}

/// Subtracts from each number the mean of its group.
fn centred<K: Ord + Copy>(numbers: impl Iterator<Item = (K, f64)> + Clone) -> Vec<f64> {
    let mut sums: BTreeMap<K, (f64, f64)> = BTreeMap::new();
    for (group, number) in numbers.clone() {
        let (sum, count) = sums.entry(group).or_default();
        (*sum, *count) = (*sum + number, *count + 1.0);
    }
    numbers.map(|(group, number)| number - sums.get(&group).map_or(0.0, |(sum, count)| sum / count)).collect()
}

/// Returns the root mean square.
fn spread(numbers: &[f64]) -> f64 {
    let squares: f64 = numbers.iter().map(|number| number * number).sum();
    (squares / numbers.len().max(1) as f64).sqrt()
}

//! Finds each recorded curve in the present table.

use std::collections::BTreeMap;

use super::conversion::{Incomparable, converted};
use super::table::{TimedCurve, TimingTable};
use crate::table::column_identity::{is_same_measure, setting_key};
use crate::table::measurements::runs::{CurveRuns, RunTable};

/// The labels that say what was measured.
const SUBJECTS: [&str; 5] = ["architecture", "benchmark", "command", "name", "test"];

/// The present table in the terms of the recorded one.
#[derive(Default)]
pub struct MatchedTable {
    /// The present version of each recorded curve, if there is exactly one.
    pub(super) curves: Vec<Option<MatchedCurve>>,
    /// The curves that the baseline lacks.
    pub(super) new_curves: Vec<TimedCurve>,
    /// The columns that now divide a recorded curve, if the baseline does not say which part it has recorded.
    pub unrecorded_columns: Vec<String>,
    /// The recorded and the present command or name, if the only curve has been renamed.
    pub edited_labels: Vec<[String; 2]>,
}

pub(super) struct MatchedCurve {
    pub(super) runs: TimedCurve,
    /// The size of each failed run that is a row of mostly failed requests.
    pub(super) failed_requests_at: Vec<f64>,
}

impl TimingTable {
    /// Returns true if `now` was read with the size and the measure of this table.
    pub fn has_columns_of(&self, now: &RunTable) -> bool {
        let size_key = setting_key(&self.columns.x);
        // The recorded sizes may have come from labels such as `job --workers 4`.
        let has_sizes_in_labels =
            now.curves.iter().all(|curve| curve.labels.get(&size_key).is_some_and(|label| label.contains("{n}")));
        let has_size = size_key == setting_key(&now.x) || has_sizes_in_labels;
        let has_measure =
            is_same_measure(&self.columns.y, &now.y) || now.curves.iter().all(|curve| curve.finished.is_empty());
        has_size && has_measure
    }
}

impl MatchedTable {
    /// Matches the curves by their labels, and converts their runs.
    ///
    /// # Errors
    ///
    /// If a curve has another unit or kind than the recorded one, and cannot be converted.
    pub fn new(before: &TimingTable, now: &RunTable) -> Result<MatchedTable, Incomparable> {
        let mut by_name: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        for (index, curve) in now.curves.iter().enumerate() {
            if let Some(name) = curve.name_by(&before.columns.by) {
                by_name.entry(name).or_default().push(index);
            }
        }
        let recorded_keys: Vec<String> = before.columns.by.iter().map(|title| setting_key(title)).collect();
        let mut added_columns = now.by.clone();
        added_columns.retain(|title| !recorded_keys.contains(&setting_key(title)));
        let is_only_command = before.curves.len() == 1 && now.curves.len() == 1 && recorded_keys == ["command"];

        let mut matched = MatchedTable::without_runs(before);
        let mut is_new = vec![true; now.curves.len()];
        for (recorded, place) in before.curves.iter().zip(&mut matched.curves) {
            let mut candidates =
                if is_only_command { vec![0] } else { by_name.remove(&recorded.name).unwrap_or_default() };
            candidates.retain(|&index| has_recorded_labels(&now.curves[index], recorded, &added_columns));
            match candidates[..] {
                [] => {}
                [index] => {
                    let curve = &now.curves[index];
                    let failed_requests_at = curve.mostly_failed.iter().map(|row| row.n).collect();
                    *place = Some(MatchedCurve {
                        runs: converted(curve, now, recorded, &before.columns)?,
                        failed_requests_at,
                    });
                    is_new[index] = false;
                    if before.curves.len() == 1 {
                        matched.edited_labels = edited_labels(recorded, curve);
                    }
                }
                _ => matched.unrecorded_columns.clone_from(&added_columns),
            }
        }

        let others = now.curves.iter().zip(is_new).filter(|(_, is_new)| *is_new);
        matched.new_curves = others.map(|(curve, _)| named_curve(curve, &before.columns.by)).collect();
        Ok(matched)
    }

    /// Returns a table that has none of the recorded curves.
    pub fn without_runs(before: &TimingTable) -> MatchedTable {
        let curves = before.curves.iter().map(|_| None).collect();
        MatchedTable { curves, ..MatchedTable::default() }
    }

    /// Returns the recorded table itself.
    pub fn unchanged(before: &TimingTable) -> MatchedTable {
        let curves = before
            .curves
            .iter()
            .map(|curve| Some(MatchedCurve { runs: curve.clone(), failed_requests_at: Vec::new() }));
        MatchedTable { curves: curves.collect(), ..MatchedTable::default() }
    }

    /// Lists the columns that a table with one column per curve has gained. `whole` was read with all its columns.
    pub fn add_new_columns(&mut self, before: &TimingTable, whole: &RunTable) {
        let (recorded, added): (Vec<&CurveRuns>, Vec<&CurveRuns>) =
            whole.curves.iter().partition(|curve| before.curves.iter().any(|old| old.name == curve.name));
        if self.new_curves.is_empty() && recorded.len() == before.curves.len() {
            self.new_curves = added.into_iter().map(TimedCurve::new).collect();
        }
    }

    /// Returns true if every recorded curve was found.
    pub fn is_complete(&self) -> bool {
        self.curves.iter().all(Option::is_some)
    }

    /// Returns true if the table has exactly the recorded runs.
    pub(super) fn is_identical(&self, before: &TimingTable) -> bool {
        let has_same_runs = before.curves.iter().zip(&self.curves).all(|(recorded, now)| {
            now.as_ref().is_some_and(|now| now.runs.sizes == recorded.sizes && now.runs.failed_at == recorded.failed_at)
        });
        // A curve without a finished run is never recorded.
        has_same_runs && self.new_curves.iter().all(|curve| curve.sizes.is_empty())
    }
}

/// Returns false if a curve contradicts the recorded label of one of the `columns`.
fn has_recorded_labels(curve: &CurveRuns, recorded: &TimedCurve, columns: &[String]) -> bool {
    let Some(labels) = &recorded.labels else { return true };
    columns.iter().all(|title| {
        let key = setting_key(title);
        labels.get(&key).is_none_or(|label| curve.labels.get(&key) == Some(label))
    })
}

fn edited_labels(recorded: &TimedCurve, now: &CurveRuns) -> Vec<[String; 2]> {
    let Some(labels) = &recorded.labels else { return Vec::new() };
    let pairs = SUBJECTS.iter().filter_map(|key| Some([labels.get(*key)?.clone(), now.labels.get(*key)?.clone()]));
    pairs.filter(|[before, present]| before != present).collect()
}

/// The only curve of a table has no name, so it is named by the recorded columns `by`.
fn named_curve(runs: &CurveRuns, by: &[String]) -> TimedCurve {
    let mut curve = TimedCurve::new(runs);
    if curve.name.is_empty() {
        curve.name = runs.name_by(by).unwrap_or_else(|| "the curve without a label".to_owned());
    }
    curve
}

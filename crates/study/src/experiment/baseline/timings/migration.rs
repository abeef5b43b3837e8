//! Interprets the tables that brooks 0.11.0 stored. They have no labels, few units and no sizes of failed runs. That
//! release also read the JSON of hyperfine 2 and of pytest-benchmark like any other JSON.

use std::collections::BTreeMap;

use super::table::{TimedCurve, TimingTable, by_size};
use crate::problem::Note;
use crate::table::column_identity::is_used_memory;
use crate::table::measurements::MeasuredRow;
use crate::table::measurements::runs::RunTable;

/// The means of hyperfine 2 and of pytest-benchmark, which are in seconds.
const MEANS_OF_RUNS: [&str; 2] = ["summary.time_wall_clock.mean", "stats.mean"];

impl TimingTable {
    pub fn lacks_labels(&self) -> bool {
        self.curves.iter().all(|curve| curve.labels.is_none())
    }

    /// Returns true if the number in a name such as `test_perf[8]` was stored as the measurement.
    pub fn holds_names(&self) -> bool {
        self.lacks_labels()
            && self.columns.y.split(',').all(|title| matches!(title.trim(), "name" | "fullname" | "command"))
    }

    /// Returns true if each stored value is the mean of several runs that the file listed.
    pub(super) fn holds_means_of_runs(&self) -> bool {
        MEANS_OF_RUNS.contains(&self.columns.y.as_str())
    }

    /// Counts the rows of `now` as this table has counted its own. brooks 0.11.0 took a row of mostly failed requests
    /// for a finished run, so its baselines cannot show whether such a row is new.
    pub fn count_rows_alike(&self, mut now: RunTable) -> RunTable {
        if !self.lacks_labels() || now.curves.iter().all(|curve| curve.mostly_failed.is_empty()) {
            return now;
        }

        for curve in &mut now.curves {
            for row in std::mem::take(&mut curve.mostly_failed) {
                if row.value > 0.0 {
                    curve.finished.push(row);
                } else {
                    curve.failed.push(row.n);
                }
            }
        }
        let text = "failed requests are not checked, because a baseline of brooks 0.11.0 lacks them; record it again";
        now.notes.push(Note::warning("timings", text));
        now
    }

    /// Returns true if brooks 0.11.0 would have stored this table for `now`.
    pub fn was_recorded_from(&self, now: &RunTable) -> bool {
        let failed_runs: usize = now.curves.iter().map(|curve| curve.failed.len()).sum();
        let curves: BTreeMap<_, _> = now.curves.iter().map(|curve| (&curve.name, by_size(&curve.finished))).collect();
        let has_same_curves = curves.len() == self.curves.len()
            && self.curves.iter().all(|curve| curves.get(&curve.name) == Some(&curve.sizes));
        has_same_curves && failed_runs == self.failed_runs && now.y == self.columns.y
    }

    /// Returns the table as a check needs it. A table of brooks 0.11.0 gains the units that are known, and its curves
    /// are joined if only their use of memory has separated them, unless `keeps_grouping`.
    pub fn upgraded(mut self, keeps_grouping: bool) -> TimingTable {
        if !self.lacks_labels() {
            return self;
        }

        if self.holds_means_of_runs() {
            self.columns.seconds_per_unit = Some(1.0);
        } else if self.columns.y.to_lowercase().ends_with("min") {
            // A minimum was taken for minutes.
            self.columns.seconds_per_unit = None;
        }
        for curve in self.curves.iter_mut().filter(|curve| curve.is_time()) {
            curve.seconds_per_unit = self.columns.seconds_per_unit;
        }

        while !keeps_grouping && let Some(title) = self.columns.by.pop_if(|title| is_used_memory(title)) {
            self.curves = joined_without(&title, &self.curves);
        }
        self
    }
}

/// Joins the curves whose names differ only in their last part, which starts with `title`.
fn joined_without(title: &str, curves: &[TimedCurve]) -> Vec<TimedCurve> {
    let mut groups: BTreeMap<&str, Vec<&TimedCurve>> = BTreeMap::new();
    for curve in curves {
        let name = curve.name.rsplit_once(title).map_or(curve.name.as_str(), |(start, _)| start);
        groups.entry(name.trim_end_matches([',', ' '])).or_default().push(curve);
    }

    let mut joined = Vec::new();
    for (name, parts) in groups {
        let mut rows = Vec::new();
        for timed in parts.iter().flat_map(|curve| &curve.sizes) {
            rows.extend(timed.runs.iter().map(|&value| MeasuredRow { line: 0, n: timed.size, value }));
        }
        joined.push(TimedCurve { name: name.to_owned(), sizes: by_size(&rows), ..parts[0].clone() });
    }
    joined
}

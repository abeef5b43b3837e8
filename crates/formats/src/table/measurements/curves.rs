//! Groups the parsed rows of a table into curves.

use crate::problem::{Note, plural};
use crate::scaling::sample::SizeGroup;
use crate::scaling::{MeasurementKind, Sample};
use crate::table::measurement_columns::LEAST_SIZES;
use crate::table::measurements::model::{CurveContext, MeasuredRow, MeasuredTable, Measurements};
use crate::table::measurements::reader::{CurveReader, SpreadColumns, WEIGHT_CELLS};
use crate::table::measurements::rows::ValidRow;
use crate::table::run_endings::failed_runs;
use crate::table::source::ImportContext;
use crate::table::survey::Classes;

/// A larger number of runs behind a mean is reduced to this.
const MAX_RUNS: f64 = 1e9;

impl CurveReader<'_> {
    /// Reads all curves. `user_named_both` is true if the user has given both `--x` and `--y`.
    pub(super) fn read_table(
        &self,
        valid_rows: &mut [Option<ValidRow>],
        user_named_both: bool,
        is_sweep: bool,
        sources: Vec<String>,
        import: &mut ImportContext,
    ) -> MeasuredTable {
        let plan = self.plan;
        let title = |column: &usize| plan.curves.survey.columns[*column].title.clone();
        let by: Vec<String> = plan.by.iter().map(|(column, _)| title(column)).collect();

        if plan.is_split {
            self.note_split(&by, import);
        }
        let pooled: Vec<String> = plan.pooled.iter().map(title).collect();
        let pooling_doubt = self.pooling_doubt(&by, &pooled);

        let mut curves = Vec::new();
        let mut single_rows = Vec::new();
        let mut contexts = Vec::new();
        let has_failed = if is_sweep { None } else { failed_runs(plan.curves.survey) };
        let mut failed_run_count = 0;
        for all_rows in &plan.curves.rows {
            if all_rows.iter().all(|&row| valid_rows[row].is_none()) {
                continue;
            }
            let fitted_rows = without_failures(all_rows, has_failed.as_deref(), valid_rows);
            failed_run_count += all_rows.len() - fitted_rows.len();

            let first_row = fitted_rows[0];
            let values: Vec<&str> = plan.by.iter().map(|(_, labels)| labels[first_row].as_str()).collect();
            let mut context = CurveContext {
                name: values.join(", "),
                source: source_of_row(first_row, valid_rows.len(), sources.len()),
                doubts: pooling_doubt.iter().cloned().collect(),
                rows: all_rows.clone(),
                ..CurveContext::default()
            };

            // The columns of a sweep are known, so its curves need no checks.
            let mut kind = plan.kind;
            if !is_sweep {
                // The share of failures must include the failed runs that are not fitted.
                context.failures = plan.curves.failures(all_rows, plan.y);
                context.equal_work =
                    self.convert_to_equal_work(&fitted_rows, &context.name, user_named_both, valid_rows, import);
                kind = self.examine_curve(&fitted_rows, valid_rows, user_named_both, &mut context, import);
            }
            let (sample, measured_rows) = self.sample(kind, &fitted_rows, valid_rows);
            curves.push((curve_label(&by, &values), sample));
            single_rows.push(measured_rows);
            contexts.push(context);
        }

        self.report_curve_totals(curves.len(), failed_run_count, import);

        let kind = curves.first().map_or(plan.kind, |(_, sample)| sample.kind);
        let note_values = import.note_values("general");
        let notes = note_values.iter().map(|note| note.text().to_owned()).collect();
        let measurements =
            Measurements { x: self.x.to_owned(), y: self.y.to_owned(), kind, curves, rows: single_rows, notes };
        MeasuredTable {
            measurements,
            by,
            is_split: plan.is_split,
            contexts,
            amounts: plan.amounts.iter().map(title).collect(),
            sources,
            stacked_columns: Vec::new(),
            notes: note_values.into_iter().map(with_released_code).collect(),
        }
    }

    /// Notes how many failed runs were left out, and reports a table that gave no curve.
    fn report_curve_totals(&self, curve_count: usize, failed_run_count: usize, import: &mut ImportContext) {
        if failed_run_count > 0 {
            import.leave_out(format!("left out {}", plural(failed_run_count, "failed run")));
        }
        if curve_count == 0 && import.problems.is_empty() {
            import.bad(&self.file.path, 0, "", "the table has no measurements", "a row for each team size");
        }
    }

    /// Tells the user that the rows were split into curves by the columns `by`.
    pub(super) fn note_split(&self, by: &[String], import: &mut ImportContext) {
        let x = self.x;
        let by = by.join(",");
        import.note(format!("rows with the same {x} differ by {by}, so each gets its own curve; --by chooses other columns, and --by none pools them"));
    }

    /// Warns that rows of different setups are pooled, if there are `pooled` columns.
    pub(super) fn pooling_doubt(&self, by: &[String], pooled: &[String]) -> Option<String> {
        if pooled.is_empty() {
            return None;
        }

        let columns = [by, pooled].concat().join(",");
        let argument = if columns.contains(char::is_whitespace) { format!("{columns:?}") } else { columns };
        Some(format!(
            "rows with the same {} differ by {} and are pooled; --by {argument} fits a curve for each",
            self.x,
            pooled.join(", ")
        ))
    }

    /// Returns the sample of some rows, and their single measurements.
    fn sample(
        &self,
        kind: MeasurementKind,
        rows: &[usize],
        valid_rows: &[Option<ValidRow>],
    ) -> (Sample, Vec<MeasuredRow>) {
        if let Some(spread) = self.spread {
            let groups = self.size_groups(spread, rows, valid_rows);
            return (Sample::from_groups_with_power(kind, groups, self.wanted.power), Vec::new());
        }

        let valid = rows.iter().filter_map(|&row| valid_rows[row].as_ref());
        let has_weights = self.cells.len() > WEIGHT_CELLS;
        if has_weights {
            let weighted: Vec<_> = valid.map(|ValidRow { row, weight, .. }| (row.n, row.value, *weight)).collect();
            return (Sample::weighted(kind, &weighted), Vec::new());
        }

        let single_rows: Vec<MeasuredRow> = valid.map(|valid| valid.row).collect();
        let pairs: Vec<_> = single_rows.iter().map(|row| (row.n, row.value)).collect();
        (Sample::from_rows_with_power(kind, &pairs, self.wanted.power), single_rows)
    }

    /// Turns rows of means into one group of runs for each team size.
    fn size_groups(&self, spread: SpreadColumns, rows: &[usize], valid_rows: &[Option<ValidRow>]) -> Vec<SizeGroup> {
        let columns = &self.plan.curves.survey.columns;
        let mut groups: Vec<SizeGroup> = Vec::new();
        for &row in rows {
            let Some(valid) = &valid_rows[row] else { continue };
            let MeasuredRow { n, value: mean, .. } = valid.row;
            let runs = columns[spread.run_count].numbers[row].unwrap_or(1.0).clamp(1.0, MAX_RUNS) as usize;
            let sd = spread.standard_deviation(self.plan.curves.survey, row, mean, runs);
            let group = SizeGroup { n, mean, sd, runs, values: Vec::new() };
            match groups.iter_mut().find(|earlier| earlier.n.total_cmp(&n).is_eq()) {
                Some(earlier) => *earlier = merge_groups(earlier, &group),
                None => groups.push(group),
            }
        }
        groups
    }
}

/// Returns the index of the original column that a row of a stacked table comes from. A stacked table holds the rows of
/// its original columns one after another, the same number for each.
fn source_of_row(row: usize, row_count: usize, source_count: usize) -> usize {
    row * source_count / row_count
}

/// Joins the names and values of the columns that identify a curve. An architecture is shown by its value alone.
pub(super) fn curve_label(names: &[String], values: &[&str]) -> String {
    let parts = names
        .iter()
        .zip(values)
        .map(|(name, &value)| if name == "architecture" { value.to_owned() } else { format!("{name} {value}") });
    parts.collect::<Vec<_>>().join(", ")
}

/// Returns the rows of a curve whose runs finished. If that leaves too few sizes to fit, it returns all.
fn without_failures(rows: &[usize], failed: Option<&[bool]>, valid_rows: &[Option<ValidRow>]) -> Vec<usize> {
    let Some(failed) = failed else { return rows.to_vec() };
    let count_sizes = |rows: &[usize]| {
        let valid = rows.iter().filter_map(|&row| valid_rows[row].as_ref());
        Classes::new(valid.map(|valid| valid.row.n.to_bits())).count
    };

    let finished: Vec<usize> = rows.iter().copied().filter(|row| !failed[*row]).collect();
    if count_sizes(&finished) >= count_sizes(rows).min(LEAST_SIZES) { finished } else { rows.to_vec() }
}

/// Merges two groups of runs that have the same team size.
fn merge_groups(a: &SizeGroup, b: &SizeGroup) -> SizeGroup {
    let runs = a.runs + b.runs;
    let mean = (a.runs as f64 * a.mean + b.runs as f64 * b.mean) / runs as f64;
    let sd = ((squared_deviations(a, mean) + squared_deviations(b, mean)) / (runs - 1) as f64).sqrt();
    SizeGroup { n: a.n, mean, sd, runs, values: Vec::new() }
}

/// Returns the sum of the squared deviations of a group's runs from `mean`.
fn squared_deviations(group: &SizeGroup, mean: f64) -> f64 {
    (group.runs - 1) as f64 * group.sd * group.sd + group.runs as f64 * (group.mean - mean) * (group.mean - mean)
}

/// In the output of `brooks fit`, only warnings have codes of their own.
fn with_released_code(note: Note) -> Note {
    if note.is_warning() { note } else { Note::new("general", note.text()) }
}

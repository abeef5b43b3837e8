//! Makes the times of runs comparable if the runs did different amounts of work.
//!
//! Each time is divided by the run's count of tasks or requests, and multiplied by the count of the smallest
//! size. The result keeps the unit of its column, and is fitted like the time of a fixed job.

use crate::problem::plural;
use crate::scaling::MeasurementKind;
use crate::table::column_name::Measure;
use crate::table::curve_checks::{CurveTitles, Work};
use crate::table::measurement_columns::{Columns, measure_of};
use crate::table::measurement_plan::Suggestion;
use crate::table::measurements::arrangement::ArrangedTable;
use crate::table::measurements::model::EqualWork;
use crate::table::measurements::reader::CurveReader;
use crate::table::measurements::rows::ValidRow;
use crate::table::source::ImportContext;

/// Returns the title of the runs' times, if the work per time is a better measure than the one that would be chosen.
/// A load test without a rate would otherwise be judged by its latency, or by its count alone.
pub(super) fn preferred_time(table: &ArrangedTable<'_>, wanted: &Columns) -> Option<String> {
    let columns = &table.survey.columns;
    if wanted.y.is_some() || columns.iter().all(|column| column.name.work_count_rank().is_none()) {
        return None;
    }

    let plan = table.plan(wanted, &mut ImportContext::default(), &mut Suggestion::new())?;
    let is_rate = measure_of(&table.survey, plan.y) == Some(Measure::Rate) || plan.kind == MeasurementKind::Speedup;
    if is_rate || columns[plan.y].name.is_time_of_run() {
        return None;
    }

    let curves = &plan.curves;
    let titles = CurveTitles { caption: table.preamble.scaling(), label: "" };
    let time = (0..columns.len()).find(|&time| {
        let has_uneven_work = curves.rows.iter().all(|rows| {
            curves.work_divisor(rows, time, titles).is_some_and(|count| !curves.is_multiple_of_size(rows, count))
        });
        has_uneven_work && columns[time].is_numeric && curves.span(time) > 1.0
    })?;
    Some(columns[time].title.clone())
}

impl CurveReader<'_> {
    /// Converts the times of a curve to one amount of work, if their work differs. Rows without a count are left out.
    pub(super) fn convert_to_equal_work(
        &self,
        rows: &[usize],
        label: &str,
        user_named_both: bool,
        valid_rows: &mut [Option<ValidRow>],
        import: &mut ImportContext,
    ) -> Option<EqualWork> {
        if !self.divides_by_work || self.spread.is_some() {
            return None;
        }
        let curves = &self.plan.curves;
        let titles = CurveTitles { caption: self.caption, label };
        let count = curves.work_divisor(rows, self.plan.y, titles)?;
        // Such times are fitted as scaled work, which gives the same speedups without changing the values.
        let is_scaled = curves.is_multiple_of_size(rows, count)
            && matches!(curves.work(rows, self.plan.y, titles), Work::Proportional(_));
        if is_scaled && !user_named_both {
            return None;
        }

        let column = &curves.survey.columns[count];
        let &(_, first_work) = curves.means(rows, count).first()?;
        let amount = first_work.round().max(1.0);
        let mut uncounted: usize = 0;
        for &row in rows {
            let Some(valid) = &mut valid_rows[row] else { continue };
            if let Some(work) = column.numbers[row].filter(|work| *work > 0.0) {
                valid.row.value *= amount / work;
            } else {
                valid_rows[row] = None;
                uncounted += 1;
            }
        }

        let title = &column.title;
        if uncounted > 0 {
            import.leave_out(format!("left out {} where {title} is missing or 0", plural(uncounted, "row")));
        }
        import.note(format!(
            "{title} differs between sizes, so {} is divided by it; use --kind time if every run did the same job",
            self.y
        ));
        Some(EqualWork { column: title.clone(), amount })
    }
}

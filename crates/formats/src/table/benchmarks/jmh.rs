//! Results of the Java Microbenchmark Harness, written with `-rf csv` or `-rf json`.

use crate::problem::plural;
use crate::scaling::MeasurementKind;
use crate::table::benchmarks::{kept_columns, rebuilt};
use crate::table::measurement_columns::Columns;
use crate::table::source::ImportContext;
use crate::table::survey::Survey;

const THROUGHPUT_MODE: &str = "thrpt";
const MODES: [&str; 4] = [THROUGHPUT_MODE, "avgt", "sample", "ss"];

/// The indices of JMH's columns.
#[derive(Clone, Copy)]
pub(in crate::table) struct JmhColumns {
    benchmark: usize,
    mode: usize,
    score: usize,
    threads: Option<usize>,
}

impl JmhColumns {
    pub(in crate::table) fn find(survey: &Survey) -> Option<JmhColumns> {
        Some(JmhColumns {
            benchmark: survey.find("benchmark")?,
            mode: survey.find("mode").filter(|mode| MODES.contains(&survey.text(0, *mode).as_str()))?,
            score: survey.find("score").or_else(|| survey.find("primaryMetric.score"))?,
            threads: survey.find("threads"),
        })
    }

    /// Returns the number of threads in a row, unless they are the size `x`.
    pub(in crate::table) fn fixed_threads(self, survey: &Survey, row: usize, x: usize) -> Option<f64> {
        survey.columns[self.threads.filter(|threads| *threads != x)?].numbers[row]
    }

    /// Returns what the column `y` measures in a row, if it is the score.
    ///
    /// JMH times the operations of each of its threads separately. If the size `x` is a parameter instead, one
    /// operation is the whole job.
    pub(in crate::table) fn kind(self, survey: &Survey, row: usize, x: usize, y: usize) -> Option<MeasurementKind> {
        if y != self.score {
            None
        } else if survey.text(row, self.mode) == THROUGHPUT_MODE {
            Some(MeasurementKind::Throughput)
        } else if self.threads == Some(x) {
            Some(MeasurementKind::Response)
        } else {
            Some(MeasurementKind::Time)
        }
    }
}

/// Keeps the primary results, and chooses their score as the measure. Returns `None` for other tables.
pub(in crate::table) fn results(survey: &Survey, wanted: &mut Columns, context: &mut ImportContext) -> Option<Survey> {
    let columns = JmhColumns::find(survey)?;
    let row_count = survey.table.rows();
    // A secondary result has a colon in its name, as in `sort:gc.count`.
    let rows: Vec<usize> = (0..row_count).filter(|row| !survey.text(*row, columns.benchmark).contains(':')).collect();
    let kept = rebuilt(survey, &rows, &kept_columns(survey, &rows, wanted, is_setup_or_score), wanted)?;

    if rows.len() < row_count {
        let count = plural(row_count - rows.len(), "row");
        context.note(format!("left out {count} of JMH's secondary results, such as percentiles and profiler counters"));
    }
    wanted.y.get_or_insert_with(|| survey.columns[columns.score].title.clone());
    Some(kept)
}

fn is_setup_or_score(title: &str) -> bool {
    const STATISTICS: [&str; 4] = ["Samples", "Score Error", "primaryMetric.", "secondaryMetrics"];
    matches!(title, "primaryMetric.score" | "primaryMetric.scoreUnit")
        || !STATISTICS.iter().any(|start| title.starts_with(start))
}

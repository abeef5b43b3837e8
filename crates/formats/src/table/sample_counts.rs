//! Recognises the count in a summary of samples, such as `n` in `{"n": 12, "mean": 0.21}`. It is neither a team size
//! nor a measurement.

use crate::table::column_name::ColumnName;
use crate::table::curve_columns::{templates, without_run_number};
use crate::table::survey::{Classes, Survey, SurveyedColumn};

/// The names that summaries give to their number of samples.
const COUNT_NAMES: [&str; 3] = ["n", "count", "size"];
/// Curves usually start at a size of up to this, and summaries usually have more samples.
const MAX_FIRST_SIZE: f64 = 2.0;
/// A column with fewer different values cannot hold the sizes of a curve.
const MIN_SIZES: usize = 3;

/// Splits `latency.mean` into the object `latency` and the key `mean`. A plain title has no object.
fn object_and_key(title: &str) -> (&str, &str) {
    title.rsplit_once('.').unwrap_or(("", title))
}

/// Returns true if `title` names a count, and one of the `titles` names a statistic in the same object.
fn is_count_beside_statistic<'a>(title: &str, titles: impl Iterator<Item = &'a str>) -> bool {
    let (object, key) = object_and_key(title);
    if !COUNT_NAMES.iter().any(|name| key.trim().eq_ignore_ascii_case(name)) {
        return false;
    }
    titles.map(object_and_key).any(|(other_object, key)| other_object == object && ColumnName::new(key).is_statistic())
}

/// Returns true if a column may count samples, judging by the `titles` of its table and the `least` of its values.
pub(super) fn may_count_samples<'a>(title: &str, titles: impl Iterator<Item = &'a str>, least: f64) -> bool {
    least > MAX_FIRST_SIZE && is_count_beside_statistic(title, titles)
}

/// Returns true if a column counts the samples behind a statistic.
///
/// A nested count such as `latency.n` always does. A plain `n` beside `mean` may as well be the team size, so it counts
/// samples only if its values are unlike sizes, or if another column tells its rows apart.
pub(super) fn counts_samples(survey: &Survey, index: usize) -> bool {
    let column = &survey.columns[index];
    if !is_count_beside_statistic(&column.title, survey.columns.iter().map(|other| other.title.as_str())) {
        return false;
    }
    let (object, _) = object_and_key(&column.title);
    if !object.is_empty() {
        return true;
    }
    if column.least() <= MAX_FIRST_SIZE {
        return false;
    }

    !has_regular_steps(column)
        || survey.columns.iter().any(starts_like_sizes)
        || (0..survey.columns.len()).any(|other| has_one_count_per_setup(survey, other, column))
}

/// Returns true for values that somebody may have chosen as sizes: they share a small factor, or first occur in
/// ascending order.
fn has_regular_steps(column: &SurveyedColumn) -> bool {
    let numbers: Vec<f64> = column.numbers.iter().flatten().copied().collect();
    let has_common_factor = [2.0, 3.0, 5.0].iter().any(|factor| numbers.iter().all(|number| number % factor == 0.0));

    let rows_by_number = Classes::new(numbers.iter().map(|number| number.to_bits())).rows();
    has_common_factor || rows_by_number.iter().map(|rows| numbers[rows[0]]).is_sorted()
}

/// Returns true for a setting in whole numbers that starts at 1 or 2, as team sizes do.
fn starts_like_sizes(column: &SurveyedColumn) -> bool {
    let is_setting = !column.name.is_figure() && !column.name.is_repetition();
    is_setting && column.sizes() >= Some(MIN_SIZES) && (1.0..=MAX_FIRST_SIZE).contains(&column.least())
}

/// Returns true if the column at `index` names several setups, and each of them has only one of the `counts`. Names that
/// only repeat the count or number the runs, such as `job -n 4` and `run 2`, are one setup.
fn has_one_count_per_setup(survey: &Survey, index: usize, counts: &SurveyedColumn) -> bool {
    let column = &survey.columns[index];
    if column.is_numeric || column.name.is_repetition() || survey.table.cell(0, index).instant().is_some() {
        return false;
    }

    let labels: Vec<String> = (0..survey.table.rows()).map(|row| survey.text(row, index)).collect();
    let setups = Classes::new(templates(&labels, &counts.numbers).iter().map(|label| without_run_number(label)));
    setups.count > 1 && setups.determines(&counts.values)
}

//! The chosen columns of a table, with their numbers in one notation.

use crate::scaling::MeasurementKind;
use crate::scaling::stats::t95;
use crate::table::cells::CellValue;
use crate::table::commas::{Commas, SETTLED_BY, has_same_ratios_in_both_readings};
use crate::table::measurement_columns::Columns;
use crate::table::measurement_plan::ColumnPlan;
use crate::table::source::{ImportContext, SourceFile};
use crate::table::survey::Survey;

// The positions of the size, the measure and the weight in lists of columns, such as `CurveReader::cells`.
pub(super) const SIZE_CELLS: usize = 0;
pub(super) const MEASURE_CELLS: usize = 1;
pub(super) const WEIGHT_CELLS: usize = 2;

/// The columns that accompany a column of means.
#[derive(Clone, Copy)]
pub(super) struct SpreadColumns {
    scatter: ScatterColumn,
    pub(super) run_count: usize,
}

/// The column that says how much the runs behind a mean vary.
#[derive(Clone, Copy)]
enum ScatterColumn {
    StandardDeviation(usize),
    /// The upper end of the mean's 95 % interval.
    UpperEnd(usize),
}

impl SpreadColumns {
    /// Returns the standard deviation in a row that has this `mean` of this many `runs`, or 0 if it is not known.
    pub(super) fn standard_deviation(self, survey: &Survey, row: usize, mean: f64, runs: usize) -> f64 {
        let deviation = match self.scatter {
            ScatterColumn::StandardDeviation(column) => survey.columns[column].numbers[row],
            ScatterColumn::UpperEnd(_) if runs < 2 => None,
            ScatterColumn::UpperEnd(column) => {
                survey.columns[column].numbers[row].map(|high| (high - mean) * (runs as f64).sqrt() / t95(runs))
            }
        };
        deviation.unwrap_or(0.0).max(0.0)
    }
}

/// Turns the rows of the chosen columns into curves.
pub(super) struct CurveReader<'a> {
    pub(super) file: &'a SourceFile,
    pub(super) plan: &'a ColumnPlan<'a>,
    pub(super) wanted: &'a Columns,
    /// The title of the size column.
    pub(super) x: &'a str,
    /// The title of the measured column.
    pub(super) y: &'a str,
    /// The cells of the size, the measure and the weight if there is one, all with decimal points.
    pub(super) cells: Vec<Vec<CellValue>>,
    /// Present if the measurements are means.
    pub(super) spread: Option<SpreadColumns>,
    /// The text that may say whether the table is one of weak scaling.
    pub(super) caption: &'a str,
    /// True if the measure falls clearly in most curves. This decides for fixed work where nothing else does.
    pub(super) most_curves_fall: bool,
    /// True to convert the times of unequal work. Only a fit does so, because it needs nothing but their ratios.
    pub(super) divides_by_work: bool,
}

impl<'a> CurveReader<'a> {
    /// Returns `None` after reporting commas or points whose meaning only the user can decide.
    pub(super) fn new(
        file: &'a SourceFile,
        plan: &'a ColumnPlan<'a>,
        wanted: &'a Columns,
        caption: &'a str,
        import: &mut ImportContext,
    ) -> Option<CurveReader<'a>> {
        let survey = plan.curves.survey;
        let title = |column: usize| survey.columns[column].title.as_str();
        let x = title(plan.curves.x);
        let y = title(plan.y);
        let spread = spread_columns(survey, y);

        let mut columns = vec![plan.curves.x, plan.y];
        // Means come with their numbers of runs, so a column of weights is ignored for them.
        if spread.is_none()
            && let Some(weight) = plan.weight
        {
            columns.push(weight);
            if wanted.weight.is_none() {
                import.note(format!("rows are weighted by the column {}", title(weight)));
            }
        }
        let cells = normalized_cells(survey, &columns, wanted, &file.path, import)?;

        let falling_count = plan.curves.rows.iter().filter(|rows| plan.curves.falls(rows, plan.y)).count();
        let most_curves_fall = 2 * falling_count > plan.curves.rows.len();
        Some(CurveReader { file, plan, wanted, x, y, cells, spread, caption, most_curves_fall, divides_by_work: false })
    }

    pub(super) fn is_time(&self) -> bool {
        matches!(self.plan.kind, MeasurementKind::Time | MeasurementKind::Response)
    }
}

/// Infers what commas and points mean in the `cells` of the size, the measure and the weight.
fn infer_notations(survey: &Survey, y: usize, cells: &[Vec<CellValue>], wanted: &Columns) -> Vec<Commas> {
    let separator = survey.table.separator;
    let columns: Vec<&[CellValue]> = cells.iter().map(Vec::as_slice).collect();
    let mut notations = Commas::infer_all(&columns, separator, wanted.decimal);
    if wanted.decimal.is_some() {
        return notations;
    }

    notations[SIZE_CELLS] = notations[SIZE_CELLS].of_whole_numbers(&cells[SIZE_CELLS], separator);
    for notation in &mut notations {
        *notation = survey.settle(*notation, y);
    }
    notations
}

/// Returns the cells of `columns`, which are the size, the measure and perhaps the weight, with decimal points and
/// without thousands separators. Returns `None` after reporting separators whose meaning only the user can decide.
fn normalized_cells(
    survey: &Survey,
    columns: &[usize],
    wanted: &Columns,
    path: &str,
    import: &mut ImportContext,
) -> Option<Vec<Vec<CellValue>>> {
    let bare_cells: Vec<Vec<CellValue>> = columns.iter().map(|&column| survey.bare_cells(column)).collect();
    let mut notations = infer_notations(survey, columns[MEASURE_CELLS], &bare_cells, wanted);

    for (position, notation) in notations.iter_mut().enumerate() {
        let title = &survey.columns[columns[position]].title;
        // Only the ratios of measurements and of weights matter, but sizes must be exact.
        let only_ratios_matter = position != SIZE_CELLS;
        if only_ratios_matter && *notation == Commas::Unclear && has_same_ratios_in_both_readings(&bare_cells[position])
        {
            *notation = Commas::Thousands;
            import.note(format!(
                "commas in {title} are read as thousands separators; --decimal comma gives the same speedups"
            ));
        } else if let Some(description) = notation.in_words(title) {
            if notation.is_unclear() {
                import.bad(path, 0, title, description, SETTLED_BY);
            } else {
                import.note(description);
            }
        }
    }
    if notations.iter().any(|notation| notation.is_unclear()) {
        return None;
    }

    let mut normalized = Vec::new();
    for (cells, notation) in bare_cells.iter().zip(notations) {
        normalized.push(cells.iter().map(|cell| notation.plain(cell)).collect());
    }
    Some(normalized)
}

/// Finds the columns with the scatter and the numbers of runs, if `y` is a column of means. The titles are those of a
/// sweep: `cost.mean` comes with `cost.sd`, `time_s` with `time_high_s`, and `completed` counts the runs.
fn spread_columns(survey: &Survey, y: &str) -> Option<SpreadColumns> {
    let find = |title: &str| survey.columns.iter().position(|column| column.title == title);
    let scatter = match y {
        "time_s" => ScatterColumn::UpperEnd(find("time_high_s")?),
        "speedup" => ScatterColumn::UpperEnd(find("speedup_high")?),
        _ => ScatterColumn::StandardDeviation(find(&format!("{}.sd", y.strip_suffix(".mean")?))?),
    };
    Some(SpreadColumns { scatter, run_count: find("completed")? })
}

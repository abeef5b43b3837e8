//! Tables of measurements: curves of a time, throughput or speedup over the team size.
//!
//! Reading has four steps: extract the table from its file and rearrange it to one measurement per row
//! (`arrangement`), choose the columns (`measurement_plan`), and parse the rows into curves (`reader`, `rows`,
//! `curves`). `kinds` decides what each curve measures. `runs` takes the same steps for a check.
//!
//! A *curve* is the rows of one setup over all team sizes. A *wide* table has one column of measurements per setup, and
//! is *stacked* to get one measurement per row. A *sweep* is the output of `brooks sweep`. A *doubt* is a warning about
//! the fit of a curve. The parameter `import` collects the problems and the notes for the user.

pub(super) mod arrangement;
mod curves;
mod equal_work;
mod kinds;
mod model;
mod reader;
mod rows;
pub mod runs;
mod stated_unit;

use crate::problem::Problems;
use crate::scaling::{MeasurementKind, amdahl};
pub use crate::table::measurement_columns::Columns;
use crate::table::measurement_columns::{LEAST_SIZES, guessed_size, size_candidates};
use crate::table::measurement_plan::ColumnPlan;
pub(crate) use crate::table::measurement_plan::Suggestion;
use crate::table::source::{ImportContext, SourceFile};
use crate::table::survey::Survey;
use crate::table::{format, team_runs};
pub use arrangement::MIN_FINISHED_SHARE;
use arrangement::{ArrangedTable, ColumnScope};
pub use model::{CurveContext, EqualWork, MeasuredTable, MeasuredWork, Unread};
pub use model::{MeasuredRow, Measurements};
use reader::CurveReader;
pub(super) use rows::ValidRow;

impl Measurements {
    /// Reads a table.
    ///
    /// # Errors
    ///
    /// All problems of the table, each with its line and a remedy.
    pub fn read(file: &SourceFile, wanted: &Columns) -> Result<Measurements, Problems> {
        MeasuredTable::read(file, wanted).map(|table| table.measurements).map_err(|unread| unread.problems)
    }
}

/// Returns true if a file has a column that counts a team's members. A recording of one team has no such column.
pub fn has_team_sizes(file: &SourceFile) -> bool {
    if team_runs::evidence(file).is_some() {
        return true;
    }

    let mut scratch_context = ImportContext::default();
    let titles = format::names(file, &mut scratch_context).unwrap_or_default();
    let survey = Survey::read(file, &titles, None, &mut scratch_context);
    size_candidates(&survey, &[]).columns.iter().any(|&index| {
        let column = &survey.columns[index];
        column.name.is_plain_team_size() && column.sizes() >= Some(LEAST_SIZES)
    })
}

/// Returns true for a table with a column that could hold team sizes, whatever its name, and another column of numbers.
pub fn has_sizes_and_numbers(file: &SourceFile) -> bool {
    /// A column of whole numbers that starts elsewhere more likely holds the times or the tokens of a log.
    const FIRST_SIZES: std::ops::RangeInclusive<f64> = 1.0..=64.0;

    let mut scratch_context = ImportContext::default();
    let Some(table) = ArrangedTable::read(file, &mut Columns::default(), ColumnScope::Fitted, &mut scratch_context)
    else {
        return false;
    };

    let survey = &table.survey;
    let numeric_columns = survey.columns.iter().filter(|column| column.is_numeric).count();
    let named_size = size_candidates(survey, &[]).columns.first().copied();
    let size = named_size.or_else(|| guessed_size(survey, &[]));
    numeric_columns > 1 && size.is_some_and(|size| FIRST_SIZES.contains(&survey.columns[size].least()))
}

impl MeasuredTable {
    /// Reads a table, with the details of how it was read.
    ///
    /// # Errors
    ///
    /// All problems of the table, and the options that would solve them.
    pub fn read(file: &SourceFile, wanted: &Columns) -> Result<MeasuredTable, Unread> {
        let mut import = ImportContext::default();
        let mut suggestion = Suggestion::new();
        let table = MeasuredTable::read_and_report(file, wanted.clone(), &mut import, &mut suggestion);
        Unread::unless_clean(table, import.problems, suggestion)
    }

    /// Runs the four steps of reading. Problems go to `import`, and the options that would solve them to `suggestion`.
    fn read_and_report(
        original: &SourceFile,
        mut wanted: Columns,
        import: &mut ImportContext,
        suggestion: &mut Suggestion,
    ) -> Option<MeasuredTable> {
        let user_named_both = wanted.x.is_some() && wanted.y.is_some();

        let mut table = ArrangedTable::read(original, &mut wanted, ColumnScope::Fitted, import)?;
        table.stack_if_wide(&mut wanted, import);

        let divides_by_work = wanted.kind.is_none() && !table.has_known_format();
        if divides_by_work && let Some(time) = equal_work::preferred_time(&table, &wanted) {
            wanted.y = Some(time);
        }

        let plan = table.plan(&wanted, import, suggestion)?;
        if import.problems.list().len() != table.invalid_rows {
            return None;
        }

        let reader = CurveReader::new(&table.file, &plan, &wanted, table.preamble.scaling(), import)?;
        let (curves, _) = parse_curves(&table, &CurveReader { divides_by_work, ..reader }, user_named_both, import);
        Some(curves)
    }
}

/// Parses the chosen columns into curves, for `--measured`. It also returns each row of the
/// table as it was parsed. Returns `None` after reporting separators whose meaning only the user can decide.
pub(super) fn read_curves(
    table: &ArrangedTable<'_>,
    plan: &ColumnPlan<'_>,
    wanted: &Columns,
    user_named_both: bool,
    import: &mut ImportContext,
) -> Option<(MeasuredTable, Vec<Option<ValidRow>>)> {
    let reader = CurveReader::new(&table.file, plan, wanted, table.preamble.scaling(), import)?;
    Some(parse_curves(table, &reader, user_named_both, import))
}

fn parse_curves(
    table: &ArrangedTable<'_>,
    reader: &CurveReader<'_>,
    user_named_both: bool,
    import: &mut ImportContext,
) -> (MeasuredTable, Vec<Option<ValidRow>>) {
    let mut rows = reader.parse_rows(None, import);
    let mut curves = reader.read_table(&mut rows, user_named_both, table.is_sweep, table.sources.clone(), import);
    curves.is_split |= table.counts_as_split;
    curves.stacked_columns.clone_from(&table.stacked_columns);
    if reader.plan.kind == MeasurementKind::Time {
        let bounds = table.amdahl_bounds();
        for context in &mut curves.contexts {
            context.serial_share = serial_share(&context.rows, &rows, &bounds);
        }
    }
    (curves, rows)
}

/// Returns the serial share behind the Amdahl `bounds` of a curve's rows, unless the rows disagree on it.
fn serial_share(curve: &[usize], rows: &[Option<ValidRow>], bounds: &[Option<f64>]) -> Option<f64> {
    /// The bounds of a job that is drawn for each run differ a little with the number of runs.
    const SAME_SHARE: f64 = 0.001;

    let mut shares = curve.iter().filter_map(|&row| {
        let agents = rows[row].as_ref()?.row.n;
        let bound = (*bounds.get(row)?)?;
        (agents > 1.0).then(|| 1.0 - amdahl::parallel_fraction(bound, agents))
    });
    let first = shares.next()?;
    shares.all(|share| (share - first).abs() <= SAME_SHARE).then_some(first.max(0.0))
}

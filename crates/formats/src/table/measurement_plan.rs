//! Decides which columns of a table of measurements are read. Where that is unclear, it asks the user for an option.
//!
//! `x` is the column of team sizes, `y` is the measured column, and the `by` columns divide the rows into curves, one
//! per setup. Rows are *pooled* if they are fitted as one curve although a column tells them apart. An *amount* is a
//! count such as tokens, messages or cost, as opposed to a time or a rate.

use crate::scaling::MeasurementKind;
use crate::table::benchmarks::hyperfine::COMMAND;
use crate::table::benchmarks::pytest::TEST;
use crate::table::cells::CellValue;
use crate::table::column_name::{ColumnName, Measure, RANK_LAST_LOOSE};
use crate::table::measurement_columns::{
    Columns, Curves, LEAST_SIZES, grouping, guessed_size, labels, listed, measure_of, one_curve, setups,
    size_candidates,
};
use crate::table::sample_counts::counts_samples;
use crate::table::source::ImportContext;
use crate::table::survey::{Classes, Survey, plain};

/// The value of `--by` that pools all rows.
const NO_GROUPS: &str = "none";
/// From this rank on, a name only hints at a team size, so a note reports the choice.
const VAGUE_SIZE_RANK: u8 = RANK_LAST_LOOSE;
/// The label that replaces the problem sizes of a weak-scaling curve.
const VARYING_WORK: &str = "varying";

/// Command-line options, each with a value, that would let the table be read.
pub(crate) type Suggestion = Vec<(&'static str, String)>;

/// A function from a survey, a column and the size column to the label of each row.
type Labeller = fn(&Survey, usize, usize) -> Vec<String>;

/// The columns that tell the rows of one size apart.
struct CurveColumns {
    /// The columns that divide the rows into curves.
    by: Vec<usize>,
    /// The columns that tell rows apart, but do not divide the curves.
    pooled: Vec<usize>,
    /// True if `by` was inferred from the contents of the table.
    is_split: bool,
}

/// The column to fit.
struct ChosenMeasure {
    y: usize,
    kind: MeasurementKind,
    /// Columns of amounts, if the table has nothing else to fit.
    amounts: Vec<usize>,
}

/// The chosen columns, as indices into the survey.
pub(super) struct ColumnPlan<'a> {
    pub(super) curves: Curves<'a>,
    pub(super) y: usize,
    pub(super) kind: MeasurementKind,
    pub(super) weight: Option<usize>,
    /// The columns that identify curves, each with the label of every row.
    pub(super) by: Vec<(usize, Vec<String>)>,
    /// True if the rows were split into curves without `--by`.
    pub(super) is_split: bool,
    /// Columns that differ between rows which are pooled.
    pub(super) pooled: Vec<usize>,
    /// Columns of amounts, if the table has nothing else to fit.
    pub(super) amounts: Vec<usize>,
}

/// Chooses columns, and reports what is missing.
pub(super) struct Planner<'a, 'b> {
    pub(super) survey: &'a Survey,
    pub(super) path: &'b str,
    /// The number of the line with the names of the columns.
    pub(super) header: usize,
    /// The column that names the original column of each row, if a wide table was stacked.
    pub(super) series: Option<usize>,
    /// The names of all columns of the file.
    pub(super) titles: &'b [String],
    pub(super) wanted: &'b Columns,
    /// The columns that identify curves, if the format of the file prescribes them.
    pub(super) fixed_by: Option<Vec<String>>,
    /// Collects the problems and the notes for the user.
    pub(super) context: &'b mut ImportContext,
    pub(super) suggestion: &'b mut Suggestion,
}

impl<'a> Planner<'a, '_> {
    fn title(&self, column: usize) -> &'a str {
        &self.survey.columns[column].title
    }

    /// Reports that `option` is needed, and suggests the column `example` as its value.
    fn ask(&mut self, option: &'static str, message: String, example: Option<usize>) {
        let expected = format!("{option} NAME with one of its columns: {}", listed(self.titles));
        self.context.bad(self.path, self.header, "", message, &expected);
        if let Some(column) = example {
            self.suggestion.push((option, self.title(column).to_owned()));
        }
    }

    /// Finds the column that an option names, and reports a problem if there is none.
    fn find_named(&mut self, option: &'static str, name: &str) -> Option<usize> {
        let column = self.survey.find(name);
        if column.is_none() {
            self.ask(option, format!("{option} {name}: no such column"), None);
        }
        column
    }

    /// Chooses all columns. Returns `None` after reporting a problem if there is no size or no measure.
    pub(super) fn plan(mut self) -> Option<ColumnPlan<'a>> {
        let survey = self.survey;
        let wanted = self.wanted;

        // Start with the columns that the user has named.
        let weight = match &wanted.weight {
            Some(name) => self.find_named("--weight", name),
            None => survey.find("weight").or_else(|| survey.find("weights")),
        };
        let mut by = self.named_curve_columns();
        // In a stacked table, each original column is a curve of its own, unless the user pools all rows.
        let stacked_series = self.series.filter(|series| !self.pools_all_rows() && !by.contains(series));
        if let Some(series) = stacked_series {
            by.push(series);
        }
        let named_y = wanted.y.as_deref().and_then(|name| survey.find(name));
        let mut used = by.clone();
        used.extend([weight, named_y].into_iter().flatten());

        let Some(x) = self.choose_size(&used) else {
            self.report_quality_column(&|column| survey.columns[column].name.is_accuracy());
            return None;
        };

        // Divide the rows into curves. If nothing prescribes the curves, labels lose their run numbers, so that
        // `redis_run1` and `redis_run2` are one curve.
        let curves_are_prescribed = !wanted.by.is_empty() || self.fixed_by.is_some() || stacked_series.is_some();
        let labeller: Labeller = if curves_are_prescribed { labels } else { setups };
        let CurveColumns { by, pooled, is_split } = if let Some(names) = &self.fixed_by {
            let fixed = names.iter().filter_map(|name| survey.find(name)).collect();
            self.add_fixed_columns(by, fixed, x, labeller)
        } else {
            self.add_inferred_columns(by, &used, x, labeller)
        };
        used.extend(&by);

        let mut by: Vec<(usize, Vec<String>)> =
            by.into_iter().map(|column| (column, labeller(survey, column, x))).collect();
        if is_split {
            keep_growing_work_together(survey, x, &mut by);
        }
        let curves = Curves { survey, x, rows: rows_by(survey, by.iter()) };

        let ChosenMeasure { y, kind, amounts } = self.choose_measure(&curves, named_y, &used)?;
        for column in [Some(x), Some(y), weight].into_iter().flatten() {
            self.report_duplicate_title(column);
        }
        Some(ColumnPlan { curves, y, kind, weight, by, is_split, pooled, amounts })
    }

    /// Returns true for `--by none`, unless a column has that name.
    fn pools_all_rows(&self) -> bool {
        self.wanted.by == [NO_GROUPS] && self.survey.find(NO_GROUPS).is_none()
    }

    /// Returns the columns that `--by` names, and reports the names that match no column.
    fn named_curve_columns(&mut self) -> Vec<usize> {
        if self.pools_all_rows() {
            return Vec::new();
        }
        let wanted = self.wanted;
        wanted.by.iter().filter_map(|name| self.find_named("--by", name)).collect()
    }

    /// Completes the columns `by` with the `fixed` columns, which identify the curves in the format of the file.
    fn add_fixed_columns(
        &mut self,
        mut by: Vec<usize>,
        fixed: Vec<usize>,
        x: usize,
        labeller: Labeller,
    ) -> CurveColumns {
        if self.wanted.by.is_empty() && fixed.first().is_some_and(|&column| self.title(column) == TEST) {
            return CurveColumns { by: dividing_settings(self.survey, &fixed, x), pooled: Vec::new(), is_split: false };
        }

        let has_commands = fixed.iter().any(|&column| self.title(column) == COMMAND);
        // Without `--by`, all fixed columns divide the curves, unless one of them holds hyperfine's commands.
        if self.wanted.by.is_empty() && !has_commands {
            by.extend(fixed.into_iter().filter(|&column| column != x));
            return CurveColumns { by, pooled: Vec::new(), is_split: false };
        }

        // Only the columns that differ within one size of one curve matter. Each command gets a curve even if `--by`
        // omits it, and the other columns are pooled.
        let survey = self.survey;
        let points = classes_by(survey, &by, x, labeller).and(&survey.columns[x].by_number());
        let dividing =
            fixed.into_iter().filter(|&column| !points.determines(&classes_by(survey, &[column], x, labeller)));
        let (commands, pooled): (Vec<usize>, Vec<usize>) = dividing.partition(|&column| self.title(column) == COMMAND);
        if !commands.is_empty() {
            self.context.note("the file has several commands; each gets its own curve, as with --by command");
        }
        by.extend(commands);
        CurveColumns { by, pooled, is_split: false }
    }

    /// Infers which further columns tell curves apart. They join the columns `by`, unless the user has given `--by`.
    fn add_inferred_columns(&self, mut by: Vec<usize>, used: &[usize], x: usize, labeller: Labeller) -> CurveColumns {
        let inferred = grouping(self.survey, x, used, classes_by(self.survey, &by, x, labeller));
        let is_split = self.wanted.by.is_empty() && !inferred.by.is_empty();

        let mut pooled = Vec::new();
        if is_split {
            by.extend(inferred.by);
        } else {
            pooled = inferred.by;
        }
        if let Some(column) = inferred.mixed {
            pooled.push(column);
        }
        CurveColumns { by, pooled, is_split }
    }

    fn report_duplicate_title(&mut self, column: usize) {
        let title = self.title(column);
        if self.titles.iter().filter(|other| *other == title).count() > 1 {
            self.context.bad(self.path, self.header, "", format!("two columns are named {title}"), "unique names");
        }
    }

    /// Returns the column of sizes. If the user has to choose, it returns a guess, so that later problems are reported
    /// too.
    fn choose_size(&mut self, used: &[usize]) -> Option<usize> {
        if let Some(name) = &self.wanted.x {
            return self.find_named("--x", name);
        }

        let candidates = size_candidates(self.survey, used);
        match candidates.columns[..] {
            [] => {
                let guess = guessed_size(self.survey, used);
                self.ask("--x", self.why_size_is_missing(), guess);
                return guess;
            }
            [first, other, ..] if candidates.is_tied => {
                self.ask(
                    "--x",
                    format!("both {} and {} can be the team size", self.title(first), self.title(other)),
                    Some(first),
                );
            }
            [first, other, ..] => {
                let first = self.title(first);
                let other = self.title(other);
                self.context
                    .note(format!("{first} is taken as the team size, not {other}; --x NAME selects another column"));
            }
            [only] if self.survey.columns[only].name.size_rank() >= Some(VAGUE_SIZE_RANK) => {
                self.context
                    .note(format!("{} is taken as the team size; --x NAME selects another column", self.title(only)));
            }
            [_] => {}
        }
        candidates.columns.first().copied()
    }

    fn why_size_is_missing(&self) -> String {
        let mut columns = 0..self.survey.columns.len();
        match columns.find(|&column| self.name(column).size_rank().is_some() && counts_samples(self.survey, column)) {
            Some(count) => format!(
                "{} seems to count samples, and no other column has a known name of team sizes (agents, threads, users, ..)",
                self.title(count)
            ),
            None => "no column has a known name of team sizes (n, agents, threads, users, ..)".to_owned(),
        }
    }

    /// Reports a column of quality if `--y` names it or is not given. Returns true if it reported one.
    fn report_quality_column(&mut self, is_quality: &dyn Fn(usize) -> bool) -> bool {
        let is_meant = |title: &str| self.wanted.y.as_ref().is_none_or(|y| plain(y) == plain(title));
        let mut columns = 0..self.survey.columns.len();
        let Some(column) = columns.find(|&column| is_quality(column) && is_meant(self.title(column))) else {
            return false;
        };

        let message = format!("{} is a measure of quality, which follows no scaling law", self.title(column));
        let expected = "--y with a column of times, throughputs, tokens or messages, or --kind throughput if it is work per \
                        time. For quality, give brooks sweep a table of single answers with the columns task, model and right";
        self.context.bad(self.path, self.header, "", message, expected);
        true
    }

    /// Chooses the column to fit. `named` is the column whose title `--y` gives, if there is one.
    fn choose_measure(&mut self, curves: &Curves<'_>, named: Option<usize>, used: &[usize]) -> Option<ChosenMeasure> {
        let survey = self.survey;
        let wanted = self.wanted;
        let unused_columns: Vec<usize> =
            (0..survey.columns.len()).filter(|column| *column != curves.x && !used.contains(column)).collect();
        let named = named.or_else(|| self.amount_named_by_stem(&unused_columns));

        // Unless a column is named, take the best measure of the wanted kind.
        if named.is_none() {
            let measures = self.wanted_measures(curves, used);
            if !measures.is_empty() {
                return self.take_best_measure(&measures);
            }
            if let Some(list) = &wanted.y {
                self.report_missing_y(list);
                return None;
            }
        }

        // Otherwise take the named column, or the only possible one, if its kind is known.
        let mut varying = unused_columns.clone();
        varying.retain(|&column| !survey.columns[column].is_label() && curves.span(column) > 1.0);
        let mut certain_column = named.or_else(|| only_measure(survey, &unused_columns, &varying));
        if certain_column.is_none() && varying.is_empty() {
            // Cells such as `14:30` are no numbers yet. Reading them says what is wrong with them.
            certain_column = unused_columns.iter().copied().find(|&column| self.has_clock_durations(column));
        }
        if let Some(y) = certain_column
            && let Some(kind) = wanted.kind.or_else(|| inferred_kind(curves, y))
        {
            return Some(ChosenMeasure { y, kind, amounts: Vec::new() });
        }

        // The last resort is amounts, such as tokens, unless the table measures quality.
        if self.report_quality_column(&|column| curves.is_quality(column)) {
            return None;
        }
        if wanted.kind.is_none() {
            let mut amounts = named.map_or_else(|| varying.clone(), |y| vec![y]);
            amounts.retain(|&column| self.name(column).is_amount());
            if let Some(&y) = amounts.first() {
                // Amounts are fitted as a power of the size, not by a law, but the plan must name some kind.
                return Some(ChosenMeasure { y, kind: MeasurementKind::Throughput, amounts });
            }
        }

        self.ask_for_measure(curves, certain_column, &varying);
        None
    }

    fn name(&self, column: usize) -> &'a ColumnName {
        &self.survey.columns[column].name
    }

    /// Returns true for a column of times whose first cell is written like `14:30`.
    fn has_clock_durations(&self, column: usize) -> bool {
        let is_time = matches!(self.name(column).measure(), Some(Measure::Time | Measure::Latency));
        let first = self.survey.table.column(column).first().and_then(CellValue::text).unwrap_or_default();
        is_time && first.split_once(':').is_some_and(|(a, b)| a.parse::<u32>().is_ok() && b.parse::<f64>().is_ok())
    }

    /// Finds the amount that `--y` names without its statistic, as `--y tokens` names `tokens.mean`.
    fn amount_named_by_stem(&self, columns: &[usize]) -> Option<usize> {
        let asked_name = ColumnName::new(self.wanted.y.as_deref()?);
        let stem = asked_name.stem();
        columns.iter().copied().find(|&column| self.name(column).is_amount() && self.name(column).stem() == stem)
    }

    /// Returns the measures that agree with `--y` and `--kind`, the best first.
    fn wanted_measures(&self, curves: &Curves<'_>, used: &[usize]) -> Vec<(usize, Measure)> {
        let mut measures = curves.measures(used);
        if let Some(y) = &self.wanted.y {
            // `--y` matches no title, but it may be a single word for a kind of measure, such as `throughput`.
            let asked_name = ColumnName::new(y);
            let is_single_word = asked_name.stem().len() <= 1;
            measures.retain(|&(_, measure)| is_single_word && Some(measure) == asked_name.measure());
        } else if let Some(kind) = self.wanted.kind {
            measures.retain(|(_, measure)| measure.suits(kind));
            // The measures of exactly this kind go first.
            measures.sort_by_key(|(_, measure)| measure.kind() != Some(kind));
        }
        measures
    }

    /// Takes the first of the `measures`. Adds a note if another column measures a different quantity.
    fn take_best_measure(&mut self, measures: &[(usize, Measure)]) -> Option<ChosenMeasure> {
        let &(best, measure) = measures.first()?;
        let kind = self.wanted.kind.or(measure.kind())?;
        if let Some(&(rival, _)) =
            measures.iter().find(|&&(column, _)| self.name(column).stem() != self.name(best).stem())
        {
            let y = self.title(best);
            let other = self.title(rival);
            self.context.note(format!("{y} is fitted ({}), not {other}; --y NAME selects another column", kind.name()));
        }
        Some(ChosenMeasure { y: best, kind, amounts: Vec::new() })
    }

    /// Reports the first title in the comma-separated `list` of `--y` that matches no column.
    fn report_missing_y(&mut self, list: &str) {
        let missing = list.split(',').map(str::trim).find(|title| self.survey.find(title).is_none());
        self.find_named("--y", missing.unwrap_or(list));
    }

    /// Asks for `--y` and `--kind`, as far as they are missing. `only` is the measure, if the column is certain and
    /// only its kind is unknown. `varying` lists the unused columns whose numbers vary.
    fn ask_for_measure(&mut self, curves: &Curves<'_>, only: Option<usize>, varying: &[usize]) {
        let typical =
            varying.iter().copied().find(|&column| self.name(column).has("mean avg average median actual measured"));
        let rightmost = varying.iter().copied().rfind(|&column| !self.name(column).is_repetition());
        let guess = only.or(typical).or(rightmost);

        if only.is_none() {
            let message = "no column that varies has a known name of measurements (time, throughput, speedup, ..)";
            self.ask("--y", message.to_owned(), guess);
        }
        if self.wanted.kind.is_none()
            && let Some(y) = guess
        {
            self.ask_for_kind(curves, y, only.is_some());
        }
    }

    /// Explains why the kind of column `y` is unknown, and suggests one. `is_certain` is false if `y` is only a guess.
    fn ask_for_kind(&mut self, curves: &Curves<'_>, y: usize, is_certain: bool) {
        let measure = measure_of(self.survey, y);
        let is_member_rate = measure == Some(Measure::MemberRate);
        let is_efficiency = self.survey.columns[y].name.has("efficiency eff");

        if is_certain || measure.is_some() {
            let message = if is_member_rate {
                format!("{} is the rate of one member, and the laws need the rate of all", self.title(y))
            } else if is_efficiency {
                format!("{} is an efficiency; multiply it by the size to get a speedup", self.title(y))
            } else {
                format!("the kind of measurement can't be inferred from the name {}", self.title(y))
            };
            let mut expected = "--kind time, throughput, speedup or response".to_owned();
            if self.series.is_some() {
                expected = format!(
                    "{expected} for a curve each, or --y NAME with one of its columns: {}",
                    listed(self.titles)
                );
            }
            self.context.bad(self.path, self.header, "", message, &expected);
        }

        if is_member_rate || is_efficiency {
            // No option helps: the user has to multiply the column by the size.
            self.suggestion.clear();
        } else {
            let falls = curves.rows.first().is_some_and(|rows| curves.falls(rows, y));
            self.suggestion.push(("--kind", if falls { "time" } else { "throughput" }.to_owned()));
        }
    }
}

/// Returns the only one of the `unused_columns` that can be the measure. `varying` lists the unused columns whose
/// numbers vary.
fn only_measure(survey: &Survey, unused_columns: &[usize], varying: &[usize]) -> Option<usize> {
    match varying {
        // Of two columns, the one that is not the size is the measure.
        [only] if unused_columns.len() == 1 => Some(*only),
        // A rate whose cells are not numbers is still chosen, so that each cell is reported.
        [] => unused_columns.iter().copied().find(|&index| {
            let column = &survey.columns[index];
            !column.is_numeric && column.name.measure() == Some(Measure::Rate)
        }),
        _ => None,
    }
}

/// Infers the kind of column `y` from its name and values.
fn inferred_kind(curves: &Curves<'_>, y: usize) -> Option<MeasurementKind> {
    match measure_of(curves.survey, y)? {
        Measure::MemberRate if curves.grows_with_team(y) => Some(MeasurementKind::Throughput),
        Measure::Score if curves.is_quality(y) => None,
        measure => measure.kind(),
    }
}

/// Returns the `settings` that tell curves apart. The first holds the names of tests, and counts if it varies at all.
/// Each of the others must separate rows that have the same size and agree in the settings before it.
fn dividing_settings(survey: &Survey, settings: &[usize], x: usize) -> Vec<usize> {
    let mut by = Vec::new();
    let mut points = survey.columns[x].by_number();
    for &column in settings {
        let values = classes_by(survey, &[column], x, labels);
        let divides = if column == settings[0] {
            values.count > 1
        } else {
            !points.determines(&values) && !survey.columns[column].name.has("seed run rep repeat repetition trial")
        };
        if divides {
            points = points.and(&values);
            by.push(column);
        }
    }
    by
}

/// Partitions the rows by their labels in all of the `columns`.
fn classes_by(survey: &Survey, columns: &[usize], x: usize, labeller: Labeller) -> Classes {
    let mut classes = one_curve(survey);
    for &column in columns {
        classes = classes.and(&Classes::new(labeller(survey, column, x).iter()));
    }
    classes
}

/// Returns the rows of each combination of labels.
fn rows_by<'a>(survey: &Survey, by: impl Iterator<Item = &'a (usize, Vec<String>)>) -> Vec<Vec<usize>> {
    by.fold(one_curve(survey), |curves, (_, labels)| curves.and(&Classes::new(labels.iter()))).rows()
}

/// Gives the rows of a weak-scaling curve the same label. A problem size may distinguish curves of strong scaling, but
/// where it changes with every team size it would cut the curve into single points.
fn keep_growing_work_together(survey: &Survey, x: usize, by: &mut [(usize, Vec<String>)]) {
    for position in 0..by.len() {
        let (column, _) = by[position];
        if !survey.columns[column].name.is_work() {
            continue;
        }

        // Look at the curves that the other columns alone would give.
        for rows in rows_by(survey, by.iter().filter(|(other, _)| *other != column)) {
            let classes =
                |column: usize| Classes::new(rows.iter().map(|row| survey.columns[column].values.of_row[*row]));
            let sizes = classes(x);
            let work = classes(column);
            // Classes are numbered by their first rows, so equal numbers mean that the work changes exactly when the
            // size does.
            let has_enough_sizes = sizes.count >= LEAST_SIZES;
            if has_enough_sizes && sizes.of_row == work.of_row {
                let (_, labels) = &mut by[position];
                for row in rows {
                    VARYING_WORK.clone_into(&mut labels[row]);
                }
            }
        }
    }
}

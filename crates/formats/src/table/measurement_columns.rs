//! Chooses the columns with the team size, the curves and the measure, unless the user has named them.
//!
//! A curve is the rows of one setup, such as one model or one machine, over all team sizes. The measure is the column
//! that a scaling law is fitted to. The names of the columns give the candidates, and their values decide among them.
//!
//! `x` is the index of the column of team sizes. `Classes` is a partition of the rows: `a.and(b)` divides them by both
//! partitions, and `a.determines(b)` is true if rows that agree in `a` also agree in `b`.
//!
//! A *setting* is a column that the experimenter chose, as opposed to a result. `column.sizes()` counts the different
//! values from 1 up in a column of whole numbers. For any other column it is `None`, which is less than every count.

use std::fmt::Write as _;

use crate::engine::math::{exp, ln};
use crate::scaling::MeasurementKind;
use crate::scaling::stats;
use crate::table::cells::CellValue;
use crate::table::column_identity::is_used_memory;
use crate::table::column_name::{ColumnName, Measure};
use crate::table::commas::DecimalMark;
use crate::table::curve_columns::{self, Condition, Grouping};
use crate::table::run_endings::failures_in;
use crate::table::sample_counts::counts_samples;
use crate::table::survey::{Classes, Survey, SurveyedColumn, plain};

/// The user's options for reading a table. Whatever is not given is inferred from the table.
#[derive(Clone, Debug, Default)]
pub struct Columns {
    /// Column of team sizes.
    pub x: Option<String>,
    /// Columns of measurements, separated by commas, or their kind: makespan, throughput, speedup.
    pub y: Option<String>,
    /// Kind of the measurements.
    pub kind: Option<MeasurementKind>,
    /// Columns whose values identify the curves; `none` pools all rows.
    pub by: Vec<String>,
    /// Column of weights; if not given, a column named `weight` or `weights`.
    pub weight: Option<String>,
    /// Exponent of the variance function, if known: errors grow with this power of the throughput. 0 is a constant
    /// error, 1 a constant relative error.
    pub power: Option<f64>,
    /// Decimal separator; `None` if it is inferred.
    pub decimal: Option<DecimalMark>,
}

/// The fewest team sizes that make a curve.
pub(super) const LEAST_SIZES: usize = 3;
/// At most this many columns are compared as candidates for the team size.
const MAX_SIZE_CANDIDATES: usize = 6;
/// Values that differ by less than this factor count as constant, like the times of a test of fixed length.
const STEADY_FACTOR: f64 = 1.08;
/// Added to the rank of a size column with fractions. It exceeds the worst `ColumnName::size_rank`, which is 10, so the
/// column comes after all columns of whole numbers.
const FRACTION_PENALTY: u8 = 11;
/// Added to the rank of a size column whose curves would mix different setups. It outweighs all other differences.
const MIXED_SETUP_PENALTY: u8 = 30;
/// A column whose values are all at least this large may hold an amount of work.
const MIN_WORK: f64 = 100.0;
/// A column of iteration counts with more different values than this numbers the runs.
const MAX_WORK_AMOUNTS: usize = 4;
/// A column with an unusual name is taken for a team size only if its smallest value is at most this.
const MAX_FIRST_SIZE: f64 = 2.0;
/// A rate that changes by more than this factor within a curve clearly varies.
const VARYING_RATE_FACTOR: f64 = 2.0;
/// A rate lags behind if its growth is lower than the expected growth by more than this factor.
const LAGGING_RATE_FACTOR: f64 = 2.0;
/// A column grows with the team only if it grows by more than this factor from the smallest to the largest size.
const MIN_TEAM_GROWTH: f64 = 2.0;
/// The factors by which the time of a test of fixed length may change from the smallest to the largest size.
const OVERRUN_GROWTH: std::ops::Range<f64> = 0.9..1.5;
/// In a test of fixed length, the latency outgrows the time by more than this factor.
const OVERRUN_LATENCY_FACTOR: f64 = 1.25;
/// Work whose growth is within this relative distance of the size's growth counts as proportional to the size.
const PROPORTIONAL_TOLERANCE: f64 = 0.01;
/// A rate that changes by less than this factor within every curve is flat.
const FLAT_RATE_FACTOR: f64 = 1.01;
/// The maximum number of names that a message lists.
const MAX_LISTED_NAMES: usize = 30;

/// Returns the label of each row in a column, without the team size: `make -j 4` gives `make -j {n}`.
pub(super) fn labels(survey: &Survey, column: usize, x: usize) -> Vec<String> {
    let labels: Vec<String> = (0..survey.table.rows()).map(|row| survey.text(row, column)).collect();
    let labelled = &survey.columns[column];
    let sizes = &survey.columns[x];
    // If the labels contain the size, rows with the same label must have the same size.
    let may_contain_size = labelled.is_label() && labelled.values.determines(&sizes.values);
    if may_contain_size { curve_columns::templates(&labels, &sizes.numbers) } else { labels }
}

/// Like [`labels`], but also removes the numbers of repetitions, so that `redis_run1` and `redis_run2` are one setup.
pub(super) fn setups(survey: &Survey, column: usize, x: usize) -> Vec<String> {
    labels(survey, column, x).iter().map(|label| curve_columns::without_run_number(label)).collect()
}

/// Finds the columns that divide `curves` further. The size column `x` and the `used` columns are not considered.
pub(super) fn grouping(survey: &Survey, x: usize, used: &[usize], curves: Classes) -> Grouping {
    let sizes = survey.columns[x].by_number();
    let steps = step_classes(survey);
    let numbered_runs = numbered_runs(survey, &sizes);

    let mut conditions: Vec<Condition> = Vec::new();
    for (index, column) in survey.columns.iter().enumerate() {
        if index == x || used.contains(&index) || !may_be_setting(survey, index, &sizes, steps.as_ref()) {
            continue;
        }

        let condition = if column.is_label() {
            label_condition(survey, index, x)
        } else {
            number_condition(column, index, numbered_runs.as_ref())
        };
        if let Some(condition) = condition {
            conditions.push(condition);
        }
    }

    // A table with few sizes can still be divided, as long as a curve has two of them.
    let min_sizes = sizes.count.clamp(2, LEAST_SIZES);
    curve_columns::group(&sizes, curves, &conditions, min_sizes)
}

/// Returns a column of labels as a candidate for dividing the curves, if it can be one.
fn label_condition(survey: &Survey, index: usize, x: usize) -> Option<Condition> {
    let column = &survey.columns[index];
    let labels = setups(survey, index, x);
    let name = if names_setups(column, &labels) { &neutral_name() } else { &column.name };
    Condition::new(index, name, column.is_label(), Classes::new(labels.iter()))
}

/// Returns a column of numbers as a candidate for dividing the curves, if it can be one.
fn number_condition(column: &SurveyedColumn, index: usize, numbered_runs: Option<&Classes>) -> Option<Condition> {
    let values = column.by_number();
    // A number that differs between rows with the same run number is a result.
    if numbered_runs.is_some_and(|runs| !runs.determines(&values)) {
        return None;
    }
    let name = if is_amount_of_work(column) { &neutral_name() } else { &column.name };
    Condition::new(index, name, column.is_label(), values)
}

/// Returns a name without a special meaning. `Condition::new` rejects names such as `run` and `iteration`, so this name
/// replaces them if the values of the column show that it is a setting.
fn neutral_name() -> ColumnName {
    ColumnName::new("setup")
}

/// Groups the rows by their run numbers. Returns `None` unless those numbers repeat, and identify each row together
/// with its size.
fn numbered_runs(survey: &Survey, sizes: &Classes) -> Option<Classes> {
    let row_count = survey.table.rows();
    let counters = survey.columns.iter().filter(|column| is_run_counter(column));
    let runs = counters.fold(one_curve(survey), |runs, counter| runs.and(&counter.values));
    let run_numbers_repeat = 2 * runs.count <= row_count;
    if !run_numbers_repeat {
        return None;
    }
    let identifies_each_row = runs.and(sizes).count == row_count;
    identifies_each_row.then_some(runs)
}

/// Returns true for a few large iteration counts, such as 1,000 and 10,000. They set the work instead of numbering
/// runs.
fn is_amount_of_work(column: &SurveyedColumn) -> bool {
    column.name.has("iter iteration sample") && column.least() >= MIN_WORK && column.values.count <= MAX_WORK_AMOUNTS
}

fn is_run_counter(column: &SurveyedColumn) -> bool {
    column.name.is_repetition() && !column.is_label() && !is_amount_of_work(column)
}

/// Returns true if a column named like `run`, `id` or `Unnamed: 0` has labels such as "baseline" and "patched". Labels
/// that differ only in numbers or hashes are repetitions.
fn names_setups(column: &SurveyedColumn, labels: &[String]) -> bool {
    // The letters a to f are removed along with the digits, so that hashes look alike.
    let words = labels.iter().map(|label| label.replace(|c: char| !c.is_alphabetic() || c.is_ascii_hexdigit(), ""));
    column.name.has("run id unnamed") && Classes::new(words).count > 1
}

/// Returns true if a column could be a setting of the experiment, and so could divide the rows into curves.
fn may_be_setting(survey: &Survey, index: usize, sizes: &Classes, steps: Option<&Classes>) -> bool {
    let column = &survey.columns[index];
    failures_in(survey, index).is_none()
        && !is_unit(column)
        && !is_comparison(survey, index)
        && (column.is_label() || !is_used_memory(&column.title))
        && !is_clock(column, steps)
        && !is_steady_amount(column)
        && !is_irregular_outcome(survey, index, sizes)
        && !starts_with_timestamp(survey, index)
}

/// Returns true for a column that compares each result with another, as `-32.5%` under "Change" or `1.5x faster` does.
fn is_comparison(survey: &Survey, column: usize) -> bool {
    if !survey.columns[column].name.has("change factor relative delta diff difference comparison vs") {
        return false;
    }
    survey.table.column(column).iter().filter_map(CellValue::text).any(|text| {
        let is_signed_percentage = text.starts_with(['+', '-', '−']) && text.ends_with('%');
        is_signed_percentage || text.contains("faster") || text.contains("slower")
    })
}

fn starts_with_timestamp(survey: &Survey, column: usize) -> bool {
    survey.table.cell(0, column).instant().is_some()
}

fn has_whole_numbers(column: &SurveyedColumn) -> bool {
    column.sizes().is_some()
}

/// Returns true for a fractional number that advances with the steps of a run.
fn is_clock(column: &SurveyedColumn, steps: Option<&Classes>) -> bool {
    let has_fractions = column.is_numeric && !has_whole_numbers(column);
    has_fractions && steps.is_some_and(|steps| steps.determines(&column.values))
}

/// Returns true for an amount that hardly varies: prompts of 55 and 56 tokens are the same setup.
fn is_steady_amount(column: &SurveyedColumn) -> bool {
    if column.is_label() || !column.name.is_amount() {
        return false;
    }
    let limit = STEADY_FACTOR * column.least();
    column.numbers.iter().all(|number| number.is_some_and(|number| number < limit))
}

/// Returns true for a column of outcomes, unless every outcome occurs at every size and so can have a curve.
fn is_irregular_outcome(survey: &Survey, index: usize, sizes: &Classes) -> bool {
    let column = &survey.columns[index];
    if !column.is_outcome() || survey.outcome(0, index).is_none() {
        return false;
    }
    let possible_pairs = column.values.count * sizes.count;
    let occurring_pairs = column.values.and(sizes).count;
    occurring_pairs < possible_pairs
}

/// Groups the rows that are the same step of the same setup. Returns `None` unless the table has steps that repeat.
fn step_classes(survey: &Survey) -> Option<Classes> {
    // A step is taken at every size, so a class needs on average as many rows as a curve needs sizes.
    let repeats = |classes: &Classes| classes.count * LEAST_SIZES <= survey.table.rows();
    let step = survey.columns.iter().find(|column| is_step(column) && column.values.count > 1)?;
    let labels = survey.columns.iter().filter(|column| column.is_label() && repeats(&column.values));
    let steps = labels.fold(step.values.clone(), |steps, label| steps.and(&label.values));
    repeats(&steps).then_some(steps)
}

fn is_step(column: &SurveyedColumn) -> bool {
    column.name.is_repetition() && column.name.has("step epoch iter iteration")
}

/// Returns the first column that could hold sizes, whatever its name.
pub(super) fn guessed_size(survey: &Survey, used: &[usize]) -> Option<usize> {
    (0..survey.columns.len()).find(|index| {
        let column = &survey.columns[*index];
        let has_other_role = used.contains(index) || column.name.is_repetition() || column.name.is_figure();
        // A total is a result, which grows with the throughput and so would always seem to scale linearly.
        let is_total = column.name.has("total sum cumulative");
        !has_other_role && !is_total && column.sizes() >= Some(LEAST_SIZES) && !counts_samples(survey, *index)
    })
}

fn is_unit(column: &SurveyedColumn) -> bool {
    column.name.has("unit")
}

/// Returns the partition that puts all rows in one class.
pub(super) fn one_curve(survey: &Survey) -> Classes {
    Classes::new((0..survey.table.rows()).map(|_| ()))
}

/// The columns that may hold the team size, the best first.
pub(super) struct SizeCandidates {
    pub(super) columns: Vec<usize>,
    /// True if the first two are equally plausible.
    pub(super) is_tied: bool,
}

/// A column that may hold the team size.
struct SizeCandidate {
    index: usize,
    /// How likely the column is the size; 0 is the most likely.
    rank: u8,
    /// Number of different sizes.
    sizes: usize,
}

impl SizeCandidate {
    /// Returns `None` if the name or the values of the column rule out a team size.
    fn new(survey: &Survey, index: usize) -> Option<SizeCandidate> {
        let column = &survey.columns[index];
        let rank = column.name.size_rank()?;

        // Labels, or numbers from 0, under "agent" identify members instead of counting them.
        let has_member_ids = column.name.is_one_member() && (column.is_label() || column.numbers.contains(&Some(0.0)));
        // A fraction under "user" is CPU time.
        let is_cpu_time = column.name.is_one_member() && column.name.has("user cpu") && !has_whole_numbers(column);
        let may_be_numeric = column.is_numeric || survey.table.rows() == 0;
        if has_member_ids || is_cpu_time || !may_be_numeric || counts_samples(survey, index) {
            return None;
        }

        Some(match column.sizes() {
            Some(sizes) => SizeCandidate { index, rank, sizes },
            // A mean number of users is a size too, if there is nothing better.
            None => SizeCandidate { index, rank: rank + FRACTION_PENALTY, sizes: column.values.count },
        })
    }

    /// Returns true if this candidate is a better team size than `other`, which has the same rank.
    fn beats(&self, other: &SizeCandidate, survey: &Survey) -> bool {
        let column = &survey.columns[self.index];
        let other_column = &survey.columns[other.index];
        let has_more_sizes = self.sizes > other.sizes;

        // If two columns divide the rows in the same way, the one further to the left wins.
        let is_finer = column.values.determines(&other_column.values) && (has_more_sizes || self.index < other.index);
        let has_50_percent_more = 2 * self.sizes >= 3 * other.sizes;
        let other_has_few_sizes = other.sizes <= LEAST_SIZES;
        let has_clearly_more_sizes = has_50_percent_more || (other_has_few_sizes && has_more_sizes);
        let is_the_total = column.name.has("total") && !other_column.name.has("total") && has_more_sizes;
        is_finer || has_clearly_more_sizes || is_the_total
    }
}

/// Returns the most plausible columns of team sizes, apart from the `used` columns, sorted by rank.
fn ranked_sizes(survey: &Survey, used: &[usize]) -> Vec<SizeCandidate> {
    let unused = (0..survey.columns.len()).filter(|index| !used.contains(index));
    let mut candidates: Vec<SizeCandidate> = unused.filter_map(|index| SizeCandidate::new(survey, index)).collect();
    // If no candidate has enough sizes for a curve, the candidates with the most sizes are kept.
    let most_sizes = candidates.iter().map(|candidate| candidate.sizes).max().unwrap_or(0);
    let enough_sizes = most_sizes.min(LEAST_SIZES);
    candidates.retain(|candidate| candidate.sizes >= enough_sizes);
    candidates.sort_by_key(|candidate| candidate.rank);
    candidates.truncate(MAX_SIZE_CANDIDATES);

    if candidates.len() > 1 {
        // If a size changes together with the model or the machine, there is no curve for any single model.
        for candidate in &mut candidates {
            if grouping(survey, candidate.index, used, one_curve(survey)).mixed.is_some() {
                candidate.rank += MIXED_SETUP_PENALTY;
            }
        }
        candidates.sort_by_key(|candidate| candidate.rank);
    }
    candidates
}

/// Ranks the columns that may hold the team size, apart from the `used` columns.
pub(super) fn size_candidates(survey: &Survey, used: &[usize]) -> SizeCandidates {
    let candidates = ranked_sizes(survey, used);

    // The list starts with the candidates of the best rank that no other candidate of that rank beats.
    let best: Vec<&SizeCandidate> =
        candidates.iter().filter(|candidate| candidate.rank == candidates[0].rank).collect();
    let unbeaten = best.iter().filter(|candidate| !best.iter().any(|rival| rival.beats(candidate, survey)));
    let mut columns: Vec<usize> = unbeaten.map(|candidate| candidate.index).collect();
    // If the winner may be a problem size, another column goes before it. That makes a tie, so the user is asked.
    if let [only] = columns[..]
        && let Some(size) = size_beside_work(survey, only, used)
    {
        columns.insert(0, size);
    }
    let is_tied = columns.len() > 1;

    // The other candidates follow by rank.
    for candidate in &candidates {
        if !columns.contains(&candidate.index) {
            columns.push(candidate.index);
        }
    }
    SizeCandidates { columns, is_tied }
}

/// Looks for a team size with an unusual name, if `candidate` has sizes such as 512 or 9,000 that may be problem sizes.
fn size_beside_work(survey: &Survey, candidate: usize, used: &[usize]) -> Option<usize> {
    let work = &survey.columns[candidate];
    let may_be_work = work.name.is_work() && work.least() >= MIN_WORK;
    if !may_be_work {
        return None;
    }

    let index = guessed_size(survey, &[used, &[candidate]].concat())?;
    let size = &survey.columns[index];
    let starts_small = size.least() <= MAX_FIRST_SIZE;
    let varies_at_fixed_work = !work.values.determines(&size.values);
    (starts_small && varies_at_fixed_work).then_some(index)
}

/// Takes (size, value) pairs, and returns one pair for each size with the mean of its values, by ascending size.
pub(super) fn mean_by_size(mut pairs: Vec<(f64, f64)>) -> Vec<(f64, f64)> {
    pairs.sort_by(|(a, _), (b, _)| a.total_cmp(b));
    let mut means = Vec::new();
    for group in pairs.chunk_by(|(a, _), (b, _)| a.total_cmp(b).is_eq()) {
        let (size, _) = group[0];
        let sum: f64 = group.iter().map(|(_, value)| *value).sum();
        means.push((size, sum / group.len() as f64));
    }
    means
}

/// The team sizes of a table, and the rows of each of its curves.
pub(super) struct Curves<'a> {
    pub(super) survey: &'a Survey,
    pub(super) x: usize,
    pub(super) rows: Vec<Vec<usize>>,
}

impl Curves<'_> {
    /// Returns pairs of a size and the mean of the column's positive values at that size, by ascending size.
    pub(super) fn means(&self, rows: &[usize], column: usize) -> Vec<(f64, f64)> {
        let sizes = &self.survey.columns[self.x].numbers;
        let values = &self.survey.columns[column].numbers;
        let pairs = rows.iter().filter_map(|row| sizes[*row].zip(values[*row]));
        mean_by_size(pairs.filter(|(n, value)| *n >= 1.0 && *value > 0.0).collect())
    }

    /// Returns the ratio of a column's values at the largest and the smallest size, as a geometric mean over the
    /// curves.
    pub(super) fn growth(&self, column: usize) -> f64 {
        let mut logs = Vec::new();
        for rows in &self.rows {
            if let [(_, first), .., (_, last)] = self.means(rows, column)[..] {
                logs.push(ln(last / first));
            }
        }
        exp(stats::mean(logs).unwrap_or(0.0))
    }

    /// Returns true if a column grows with the team, which the rate of one member does not. The column must more than
    /// double, and outgrow the square root of the team's growth.
    pub(super) fn grows_with_team(&self, column: usize) -> bool {
        self.growth(column) > self.growth(self.x).sqrt().max(MIN_TEAM_GROWTH)
    }

    /// Returns true if a column measures the quality of the results. A score counts as quality if the team consists of
    /// agents, or if the score looks like a share or a percentage.
    pub(super) fn is_quality(&self, index: usize) -> bool {
        let column = &self.survey.columns[index];
        if measure_of(self.survey, index).is_some_and(|measure| measure != Measure::Score) {
            return false;
        }

        let highest = column.numbers.iter().flatten().copied().fold(0.0, f64::max);
        let looks_like_share = highest <= 1.0 || (highest <= 100.0 && !self.grows_with_team(index));
        let score_is_quality = looks_like_share || self.has_agents();
        column.name.is_accuracy() || (column.name.has("score") && score_is_quality)
    }

    /// Returns the largest factor by which a column changes within a curve; infinite if no curve has two values.
    pub(super) fn span(&self, column: usize) -> f64 {
        self.rows.iter().filter_map(|rows| self.span_of_curve(rows, column)).reduce(f64::max).unwrap_or(f64::INFINITY)
    }

    fn span_of_curve(&self, rows: &[usize], column: usize) -> Option<f64> {
        let means = self.means(rows, column);
        let highest = means.iter().map(|(_, mean)| *mean).fold(0.0, f64::max);
        let lowest = means.iter().map(|(_, mean)| *mean).fold(f64::INFINITY, f64::min);
        (means.len() > 1).then(|| highest / lowest)
    }

    /// Returns the columns that a law can be fitted to, the best first. None of them is constant.
    pub(super) fn measures(&self, used: &[usize]) -> Vec<(usize, Measure)> {
        let columns = &self.survey.columns;
        // A table without rows has no values to judge by, so all of its columns are considered.
        let has_values = |index: &usize| columns[*index].numbers.iter().any(Option::is_some) || self.rows.is_empty();
        let filled_columns: Vec<usize> = (0..columns.len()).filter(has_values).collect();
        let varies = |index: usize| self.span(index) > 1.0;
        let is_available = |index: usize| !self.holds_sizes(index) && !used.contains(&index) && varies(index);

        let mut measures = Vec::new();
        for &index in &filled_columns {
            if let Some(measure) = measure_of(self.survey, index)
                && is_available(index)
                && !counts_samples(self.survey, index)
            {
                measures.push((index, measure));
            }
        }
        self.promote_member_rates(&mut measures);
        measures.retain(|&(index, measure)| self.measures_speed_of_team(index, measure));

        // Agents may use tokens faster without finishing sooner, so the time of their job counts instead.
        if self.has_agents() && measures.iter().any(|&(_, measure)| measure == Measure::Time) {
            measures.retain(|&(index, measure)| measure != Measure::Rate || !columns[index].name.has("token tok"));
        }

        // In a test of fixed length, the work that was done is as good as a rate. It is listed as a `Score`, which is
        // fitted as a throughput but ranks below a real rate.
        if filled_columns.iter().any(|&index| self.is_steady_time(index)) {
            let work_done = filled_columns.iter().filter(|&&index| self.is_work_done(index) && is_available(index));
            measures.extend(work_done.map(|&index| (index, Measure::Score)));
        }

        let is_set_length = |&index: &usize| columns[index].name.is_time_of_run() && !varies(index);
        if measures.is_empty() && filled_columns.iter().any(is_set_length) {
            let count = self.rows.iter().find_map(|rows| self.varying_work_count(rows));
            measures.extend(count.filter(|&index| is_available(index)).map(|index| (index, Measure::Score)));
        }

        self.best_first(&measures)
    }

    /// Returns the column that counts the tasks or requests of a curve, if that count differs between sizes.
    /// If the tasks are the same, further requests are overhead and not work. Successful work is preferred to all work.
    pub(super) fn varying_work_count(&self, rows: &[usize]) -> Option<usize> {
        let columns = &self.survey.columns;
        let mut counts: Vec<usize> = (0..columns.len()).collect();
        counts.retain(|&index| !columns[index].is_label() && columns[index].numbers != columns[self.x].numbers);
        counts.retain(|&index| !self.counts_calls_of_agents(index));
        let best_rank = counts.iter().filter_map(|&index| columns[index].name.work_count_rank()).min()?;
        counts.retain(|&index| columns[index].name.work_count_rank() == Some(best_rank));

        let all_vary = counts.iter().all(|&index| self.span_of_curve(rows, index).is_some_and(|span| span > 1.0));
        if all_vary { counts.into_iter().min_by_key(|&index| !columns[index].name.is_successes()) } else { None }
    }

    /// Returns true for a count of the requests that a team sends to a model. They are not work that it was given.
    pub(super) fn counts_calls_of_agents(&self, index: usize) -> bool {
        let name = &self.survey.columns[index].name;
        name.has("request req prompt") && (self.has_agents() || name.has("llm api model"))
    }

    /// Returns true for the column of sizes, and for names that repeat the size, as `test_perf[8]` does.
    fn holds_sizes(&self, index: usize) -> bool {
        let columns = &self.survey.columns;
        index == self.x || (columns[index].is_label() && columns[index].numbers == columns[self.x].numbers)
    }

    fn has_agents(&self) -> bool {
        self.survey.columns[self.x].name.counts_agents()
    }

    /// If there is no other rate, takes a "rate per member" that grows with the team as the rate of the whole team.
    fn promote_member_rates(&self, measures: &mut [(usize, Measure)]) {
        if measures.iter().any(|&(_, measure)| measure == Measure::Rate) {
            return;
        }
        for (index, measure) in measures {
            if *measure == Measure::MemberRate && self.grows_with_team(*index) {
                *measure = Measure::Rate;
            }
        }
    }

    /// Returns false for the rate of one member, and for a score that is a share or measures quality.
    fn measures_speed_of_team(&self, column: usize, measure: Measure) -> bool {
        match measure {
            Measure::MemberRate => false,
            Measure::Score => !self.is_share(column) && !self.is_quality(column),
            _ => true,
        }
    }

    fn is_share(&self, column: usize) -> bool {
        self.survey.columns[column].numbers.iter().flatten().all(|number| *number <= 1.0)
    }

    /// Returns true for a time that hardly changes, as in a test of fixed length.
    fn is_steady_time(&self, column: usize) -> bool {
        measure_of(self.survey, column) == Some(Measure::Time) && self.span(column) < STEADY_FACTOR
    }

    /// Returns true for a count of requests that varies. Counts of tasks and samples are excluded, and so is a count in
    /// proportion to the size, which was set and not measured.
    fn is_work_done(&self, column: usize) -> bool {
        let name = &self.survey.columns[column].name;
        name.is_requests()
            && !name.has("task sample")
            && self.span(column) > STEADY_FACTOR
            && (self.growth(column) / self.growth(self.x) - 1.0).abs() > PROPORTIONAL_TOLERANCE
    }

    /// Returns true if fewer than half of the rows have a positive value.
    fn is_sparse(&self, column: usize) -> bool {
        let positive = self.survey.columns[column].numbers.iter().flatten().filter(|number| **number > 0.0);
        2 * positive.count() < self.survey.table.rows()
    }

    /// Sorts measures by how well they describe the work of the whole team.
    fn best_first(&self, measures: &[(usize, Measure)]) -> Vec<(usize, Measure)> {
        let trends = self.trends(measures);
        let other_clock = self.other_clock(measures);
        let mut ranked = Vec::new();
        for &(index, measure) in measures {
            let preference = Preference {
                is_sparse: self.is_sparse(index),
                is_partial_time: measure == Measure::PartialTime,
                is_doubtful: self.is_doubtful(index, measure, &trends),
                measure,
                name_rank: self.survey.columns[index].name.measure_rank(),
                is_other_clock: other_clock == Some(index),
            };
            ranked.push((preference, index));
        }
        ranked.sort_by_key(|&(preference, _)| preference);
        ranked.into_iter().map(|(preference, index)| (index, preference.measure)).collect()
    }

    /// Of a column `time` and one such as `elapsed`, returns the one that is less likely the time of the job. That is
    /// `time`, unless it alone falls with the team size.
    fn other_clock(&self, measures: &[(usize, Measure)]) -> Option<usize> {
        let columns = &self.survey.columns;
        let mut times = measures.iter().filter(|(_, measure)| *measure == Measure::Time).map(|(index, _)| *index);
        let bare = times.clone().find(|&index| columns[index].name.is_bare_time())?;
        let elapsed = times.find(|&index| columns[index].name.has("elapsed wall walltime wallclock"))?;
        Some(if self.growth(bare) < 1.0 && self.growth(elapsed) >= 1.0 { elapsed } else { bare })
    }

    /// Summarises how the rates and latencies among `measures` change with the team size.
    fn trends(&self, measures: &[(usize, Measure)]) -> Trends {
        let columns_of =
            |kind: Measure| measures.iter().filter(move |(_, measure)| *measure == kind).map(|(index, _)| *index);
        let has_varying_rate = columns_of(Measure::Rate).any(|index| self.span(index) > VARYING_RATE_FACTOR);
        let mut rate_growth = columns_of(Measure::Rate).map(|index| self.growth(index)).fold(0.0, f64::max);
        let latency_growth = if self.survey.columns[self.x].name.is_load() {
            columns_of(Measure::Latency).map(|index| self.growth(index)).reduce(f64::max)
        } else {
            None
        };

        // If all rates fall, they may be the rates of one request. By Little's law, the total rate is the number of
        // clients divided by the latency.
        if rate_growth < 1.0
            && let Some(latency_growth) = latency_growth
        {
            rate_growth = rate_growth.max(self.growth(self.x) / latency_growth);
        }
        Trends { has_varying_rate, rate_growth, latency_growth }
    }

    /// Returns true if the values of a column suggest that it does not measure the work of the whole team.
    fn is_doubtful(&self, column: usize, measure: Measure, trends: &Trends) -> bool {
        match measure {
            Measure::Rate => {
                let lags_behind = self.growth(column) < trends.rate_growth / LAGGING_RATE_FACTOR;
                let is_flat = self.span(column) < FLAT_RATE_FACTOR;
                lags_behind || (is_flat && trends.has_varying_rate)
            }
            // Agents work until their job is done, and not for a set time.
            Measure::Time if !self.has_agents() => {
                self.is_steady_time(column) || is_overrun(self.growth(column), trends.latency_growth)
            }
            _ => false,
        }
    }
}

/// The sort key of a measure; the lowest is the best. The fields are compared in order, and `false` sorts first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::struct_excessive_bools, reason = "each is a key of the order")]
struct Preference {
    is_sparse: bool,
    is_partial_time: bool,
    is_doubtful: bool,
    measure: Measure,
    name_rank: [u8; 3],
    is_other_clock: bool,
}

/// How the measures of a table change from the smallest to the largest team.
struct Trends {
    /// True if some rate changes by more than `VARYING_RATE_FACTOR` within a curve.
    has_varying_rate: bool,
    /// The factor by which the rate of the whole team is expected to grow.
    rate_growth: f64,
    /// The largest factor by which a latency grows, if the table has latencies and the team size is a load.
    latency_growth: Option<f64>,
}

/// Returns true if a time grows little, and clearly less than the latency. A test of fixed length overruns in this way
/// while its last requests finish.
fn is_overrun(time_growth: f64, latency_growth: Option<f64>) -> bool {
    let grows_little = OVERRUN_GROWTH.contains(&time_growth);
    let latency_grows_more = latency_growth.is_some_and(|latency| latency > OVERRUN_LATENCY_FACTOR * time_growth);
    grows_little && latency_grows_more
}

fn is_time(column: &SurveyedColumn) -> bool {
    matches!(column.name.measure(), Some(Measure::Time | Measure::PartialTime))
}

/// Returns true for a title such as `value` or `primaryMetric.score`, which does not say what is measured.
fn has_vague_name(column: &SurveyedColumn) -> bool {
    const VAGUE_WORDS: [&str; 7] = ["score", "value", "result", "mean", "avg", "average", "median"];
    let last_name_part = plain(column.title.rsplit('.').next().unwrap_or_default());
    let names_no_quantity = column.name.measure().is_none_or(|measure| measure == Measure::Score);
    VAGUE_WORDS.contains(&last_name_part.as_str()) && names_no_quantity
}

/// Returns what a column measures. A name such as `score` gets its meaning from a column of units.
pub(super) fn measure_of(survey: &Survey, index: usize) -> Option<Measure> {
    let column = &survey.columns[index];
    // Beside columns of times, a column `total` that does not hold whole numbers is the total time.
    if plain(&column.title) == "total" && !has_whole_numbers(column) && survey.columns.iter().any(is_time) {
        return Some(Measure::Time);
    }

    if has_vague_name(column)
        && let Some(unit) = survey.columns.iter().position(is_unit)
        && let Some(measure) = ColumnName::new(&survey.text(0, unit)).measure()
    {
        return Some(measure);
    }
    column.name.measure()
}

impl Measure {
    /// Returns true if the measure can be read as this kind.
    pub(super) fn suits(self, kind: MeasurementKind) -> bool {
        let Some(suggested) = self.kind() else { return false };
        let is_duration = |kind| matches!(kind, MeasurementKind::Time | MeasurementKind::Response);
        suggested == kind || (is_duration(suggested) && is_duration(kind))
    }

    /// Returns the kind that the name alone suggests.
    pub(super) fn kind(self) -> Option<MeasurementKind> {
        match self {
            Measure::Rate | Measure::Score => Some(MeasurementKind::Throughput),
            Measure::Time | Measure::PartialTime => Some(MeasurementKind::Time),
            Measure::Speedup => Some(MeasurementKind::Speedup),
            Measure::Latency => Some(MeasurementKind::Response),
            Measure::MemberRate => None,
        }
    }
}

/// Joins names for a message, and shortens a long list.
pub(super) fn listed(names: &[String]) -> String {
    let mut text = names.iter().take(MAX_LISTED_NAMES).cloned().collect::<Vec<_>>().join(", ");
    if names.len() > MAX_LISTED_NAMES {
        let _ = write!(text, ", .. and {} more", names.len() - MAX_LISTED_NAMES);
    }
    text
}

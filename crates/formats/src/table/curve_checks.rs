//! Checks a curve against the other columns of its table, for failed requests, growing work and rows that disagree.
//!
//! A *curve* is a set of `rows` that measure one setup at several team sizes. `self.x` is the index of the column of
//! sizes, and `y` is the index of the measured column. A *member* is one of the things that the size counts, such as a
//! thread or a client. In *weak scaling*, the work grows with the team.

use crate::scaling::stats::upper_median;
use crate::table::column_name::{ColumnName, Measure, RANK_PLAIN_WORKERS};
use crate::table::measurement_columns::{Curves, mean_by_size};
use crate::table::run_endings::failed_runs;
use crate::table::survey::SurveyedColumn;

/// The smallest share of failed requests that is pointed out.
const MIN_FAILED_SHARE: f64 = 0.05;
/// Words for a column that holds a share of the requests instead of a count.
const SHARE_WORDS: &str = "percent pct percentage rate ratio fraction share";
/// A value has clearly fallen if it is below this multiple of its value at the smallest size.
const FALLEN_RATIO: f64 = 0.7;
/// The smallest factor that counts as growth, or as a difference between rows of the same size.
const CLEAR_FACTOR: f64 = 1.5;
/// A time that changes by less than this factor under load may be the configured length of the test.
const TIMED_TEST_FACTOR: f64 = 1.02;
/// A column counts as an exact multiple of the size if its value per member changes by less than this share.
const MULTIPLE_TOLERANCE: f64 = 0.001;
/// Work counts as proportional to the size if the work per member changes by less than this share.
const WORK_TOLERANCE: f64 = 0.15;
/// Without other evidence, a time that falls below this multiple of its first value belongs to a fixed job.
const SLIGHTLY_FALLEN_RATIO: f64 = 0.95;
/// Speedups count as ratios of times if they differ from those ratios by less than this share.
const RATIO_TOLERANCE: f64 = 0.1;
/// Products of rounded rates and times count as equal if they differ by at most this share.
const ROUNDING_TOLERANCE: f64 = 0.05;
/// A rate can be the rate of a single request only if it stays below this multiple of its first value.
const MAX_MEMBER_RATE_RISE: f64 = 1.1;
/// If the smallest size is at least this and the time rises, the size may be that of a problem.
const MIN_PROBLEM_SIZE: f64 = 100.0;
/// A load test is assumed to last at least this many seconds.
const MIN_TEST_SECONDS: f64 = 10.0;
/// Rows of the same size are compared only if at least this many sizes have several rows.
const MIN_REPEATED_SIZES: usize = 2;
/// Words for the resources of each member, rather than for the work that it does.
const RESOURCES: &str = "ram heap cache buffer queue pool cpu vcpu gb gib mb mib budget quota limit price usd";

/// Returns true if a column that is an exact multiple of the size is named as a result or a resource, not as work.
pub(super) fn is_result_or_resource(name: &ColumnName) -> bool {
    // A measured time is never an exact multiple of the size. A name that looks like a time, such as `NS`, must
    // therefore mean something else, and may be the work.
    let is_result = name.is_figure() && name.measure() != Some(Measure::Time);
    is_result || name.has(RESOURCES)
}

/// Returns true if the value per member is the same at three or more sizes.
fn is_constant_multiple(per_member: &[f64]) -> bool {
    let [first, _, _, ..] = *per_member else { return false };
    // A value of 1 for each member only repeats the size.
    first > 1.0 && per_member.iter().all(|value| (value / first - 1.0).abs() < MULTIPLE_TOLERANCE)
}

/// Whether the times of a curve measure one fixed job, or work that grows with the team.
pub(super) enum Work {
    /// The job is the same at all sizes.
    Fixed,
    /// The work grows in proportion to the size. The text tells the user why this is assumed.
    Proportional(String),
    /// The work grows, but not in proportion to the size. The text tells the user why this is assumed.
    Disproportionate(String),
    /// The time is the same under any load, like the length of a timed test.
    FixedDuration,
    /// The time never falls, and nothing says why.
    Unknown,
}

/// The texts outside the rows of a curve that may say whether the curve shows weak scaling.
#[derive(Clone, Copy)]
pub(super) struct CurveTitles<'a> {
    /// The caption of the table.
    pub(super) caption: &'a str,
    /// The label of the curve.
    pub(super) label: &'a str,
}

/// What is known about a curve of times before the other columns are searched for the amount of work.
#[derive(Clone, Copy)]
struct TimeClues {
    /// True if the time at some size is clearly below the time at the smallest size.
    time_falls: bool,
    /// True if a title or a label says that the curve shows weak scaling.
    is_weak: bool,
}

/// What the other columns of a table say about the amount of work.
#[derive(Default)]
struct WorkEvidence {
    /// Why the work grows in proportion to the size, if a column shows that.
    proportional_growth: Option<String>,
    /// Why the work grows by some other factor, if a column shows that.
    uneven_growth: Option<String>,
    /// True if the smallest and the largest size have the same number of requests.
    has_constant_requests: bool,
}

/// A function from a row to its share of failed requests.
type FailedShare<'a> = Box<dyn Fn(usize) -> Option<f64> + 'a>;

fn says_weak_scaling(text: &str) -> bool {
    let name = ColumnName::new(text);
    name.has("weak weakscaling") && !name.has("strong")
}

/// Returns true if the work, raised to the power `dimensions`, is proportional to the size. The side of a square or a
/// cube grows more slowly than its number of cells. `work` has (size, value) pairs.
fn is_proportional(work: &[(f64, f64)], dimensions: u32) -> bool {
    let (first_size, first_side) = work[0];
    work.iter().all(|(size, side)| {
        let cells: f64 = (0..dimensions).map(|_| side / first_side).product();
        (cells * first_size / size - 1.0).abs() < WORK_TOLERANCE
    })
}

/// Returns true if the growing column `name` shows work in proportion to the size. `work` has (size, value) pairs.
fn shows_proportional_work(name: &ColumnName, work: &[(f64, f64)], clues: TimeClues) -> bool {
    // If the time falls, a count that grows with the size may only count the parts of one fixed job, unless the count
    // is known to be the input.
    let is_input = clues.is_weak || name.has("input problem data dataset");
    if clues.time_falls && !is_input {
        return false;
    }
    // A column such as `grid` may be the side of a square or a cube, so powers up to 3 are tried.
    let max_dimensions = if name.has("n nx size grid matrix mesh") { 3 } else { 1 };
    (1..=max_dimensions).any(|dimensions| is_proportional(work, dimensions))
}

/// Returns true if the column `name` may grow although the job is fixed. That requires a falling time, and a name that
/// may be another team size, such as `tasks`, or is as vague as `work`.
fn may_describe_fixed_job(name: &ColumnName, clues: TimeClues) -> bool {
    clues.time_falls && (name.size_rank().is_some() || name.has("work workload"))
}

/// Returns the ratio of the upper to the lower quartile of the values in (size, value) pairs that are sorted by value.
fn quartile_ratio(pairs: &[(f64, f64)]) -> f64 {
    let (_, lower) = pairs[pairs.len() / 4];
    let (_, upper) = pairs[pairs.len() - 1 - pairs.len() / 4];
    upper / lower
}

fn exceeds_one(column: &SurveyedColumn) -> bool {
    column.numbers.iter().flatten().any(|value| *value > 1.0)
}

/// Returns true if a column of shares is in percent, judging by its name or its values.
fn is_percentage(column: &SurveyedColumn) -> bool {
    column.name.has("percent pct percentage") || exceeds_one(column)
}

/// Returns true for a rate that does not count tokens, and so probably counts requests.
fn is_request_rate(name: &ColumnName) -> bool {
    name.measure() == Some(Measure::Rate) && !name.has("token tok")
}

impl Curves<'_> {
    /// Returns true if the rows are said to show weak scaling. A label in the first row or the title of `y` decides at
    /// once. Otherwise the `titles` decide, and a curve that is labelled "strong" overrules the caption.
    fn is_weak_scaling(&self, rows: &[usize], y: usize, titles: CurveTitles<'_>) -> bool {
        let columns = &self.survey.columns;
        let mut labels =
            (0..columns.len()).filter(|&index| columns[index].is_label()).map(|index| self.survey.text(rows[0], index));
        if labels.any(|label| says_weak_scaling(&label)) || says_weak_scaling(&columns[y].title) {
            return true;
        }

        let CurveTitles { caption, label } = titles;
        !ColumnName::new(label).has("strong") && (says_weak_scaling(caption) || says_weak_scaling(label))
    }

    /// Returns true if a label in the first row or the caption says "strong scaling", and does not mention weak scaling.
    fn is_strong_scaling(&self, rows: &[usize], titles: CurveTitles<'_>) -> bool {
        let columns = &self.survey.columns;
        let labels =
            (0..columns.len()).filter(|&index| columns[index].is_label()).map(|index| self.survey.text(rows[0], index));
        let mut names = labels.chain([titles.caption.to_owned()]).map(|text| ColumnName::new(&text));
        names.any(|name| name.has("strongscaling") && !name.has("weak"))
    }

    /// Decides whether the times `y` in some rows are for a fixed job or for growing work.
    pub(super) fn work(&self, rows: &[usize], y: usize, titles: CurveTitles<'_>) -> Work {
        let times = self.means(rows, y);
        let [(_, first_time), .., (_, last_time)] = times[..] else { return Work::Fixed };
        let falls_below = |ratio: f64| times.iter().any(|&(_, time)| time < ratio * first_time);
        let time_falls = falls_below(FALLEN_RATIO);
        let is_weak = self.is_weak_scaling(rows, y, titles) || self.states_scaling(rows, "scaled");
        // In a table of strong scaling, a count that grows with the size only counts the parts of the job.
        if !is_weak && self.is_said_to_be_fixed(rows, titles) {
            return Work::Fixed;
        }

        let evidence = self.work_evidence(rows, y, TimeClues { time_falls, is_weak });
        if let Some(reason) = evidence.proportional_growth {
            return Work::Proportional(reason);
        }

        // No column shows proportional work. Unless the time falls, the names may still say that the work grows.
        let size_column = &self.survey.columns[self.x];
        let time_name = &self.survey.columns[y].name;
        let rises_with_load = size_column.name.is_load() && last_time > first_time;
        let proportional_to_load = || Work::Proportional(format!("it rises with {}", size_column.title));
        let is_per_request = time_name.has("avg average mean median") && !time_name.has("total wall");
        if !time_falls && rises_with_load && is_per_request {
            return proportional_to_load();
        }
        if !time_falls && is_weak {
            return Work::Proportional("the table is one of weak scaling".to_owned());
        }

        // A column of growing work outweighs the signs of a fixed job.
        if let Some(reason) = evidence.uneven_growth {
            return Work::Disproportionate(reason);
        }
        let is_time_of_fixed_requests = evidence.has_constant_requests && time_name.has("total wall duration elapsed");
        if time_falls || is_time_of_fixed_requests {
            return Work::Fixed;
        }

        // Only weak signs are left, mostly from the shape of the curve.
        if size_column.name.is_load() && self.span(y) < TIMED_TEST_FACTOR {
            Work::FixedDuration
        } else if rises_with_load {
            proportional_to_load()
        } else if evidence.has_constant_requests || falls_below(SLIGHTLY_FALLEN_RATIO) {
            Work::Fixed
        } else {
            Work::Unknown
        }
    }

    /// Returns the count of work by which the times `y` of a curve must be divided before its sizes can be compared.
    pub(super) fn work_divisor(&self, rows: &[usize], y: usize, titles: CurveTitles<'_>) -> Option<usize> {
        if !self.survey.columns[y].name.is_time_of_run() || self.is_said_to_be_fixed(rows, titles) {
            return None;
        }
        let count = self.varying_work_count(rows)?;

        // A count may also be that of the parts of one job, such as chunks or MPI tasks. Dividing by it would make each
        // member of a large team seem much faster than one alone, or the count falls as the size rises.
        let size_growth = self.last_to_first_ratio(rows, self.x);
        let work_growth = self.last_to_first_ratio(rows, count);
        let rate_growth = work_growth / self.last_to_first_ratio(rows, y);
        let splits_one_job = self.falls(rows, y) && rate_growth > CLEAR_FACTOR * size_growth;
        let products: Vec<f64> = self.means(rows, count).iter().map(|(size, work)| size * work).collect();
        (!splits_one_job && !is_constant_multiple(&products)).then_some(count)
    }

    fn is_said_to_be_fixed(&self, rows: &[usize], titles: CurveTitles<'_>) -> bool {
        self.is_strong_scaling(rows, titles)
            || self.states_scaling(rows, "fixed")
            || self.states_scaling(rows, "strong")
    }

    /// Looks for columns that give the amount of work. The search ends at the first that shows proportional growth.
    fn work_evidence(&self, rows: &[usize], y: usize, clues: TimeClues) -> WorkEvidence {
        let columns = &self.survey.columns;
        let mut evidence = WorkEvidence::default();
        for (index, column) in columns.iter().enumerate() {
            let name = &column.name;
            if !clues.time_falls && self.is_constant_work_per_member(index) {
                evidence.proportional_growth = Some(format!("{} is the same at all sizes", column.title));
                break;
            }

            let is_work = index != self.x && index != y && name.is_work() && !column.is_label();
            if !is_work || self.counts_finished_runs(column) || self.counts_calls_of_agents(index) {
                continue;
            }
            let work = self.means(rows, index);
            let [(_, first_work), .., (_, last_work)] = work[..] else { continue };
            let growth_reason = || format!("{} grows with {}", column.title, columns[self.x].title);

            if last_work > first_work && shows_proportional_work(name, &work, clues) {
                evidence.proportional_growth = Some(growth_reason());
                break;
            }
            if last_work > CLEAR_FACTOR * first_work && !may_describe_fixed_job(name, clues) {
                evidence.uneven_growth.get_or_insert_with(growth_reason);
            }
            // Samples may be repeated measurements, not requests.
            let counts_requests = name.is_requests() && !name.has("sample");
            if counts_requests && last_work.total_cmp(&first_work).is_eq() {
                evidence.has_constant_requests = true;
            }
        }
        evidence
    }

    /// Returns true for a column such as `completed` that holds the share or the number of the runs that finished.
    fn counts_finished_runs(&self, column: &SurveyedColumn) -> bool {
        let has_run_counts = self.survey.columns.iter().any(|other| other.name.counts_runs());
        column.name.is_successes() && !column.name.has("task request") && (has_run_counts || !exceeds_one(column))
    }

    /// Returns true if a column `scaling` has this value in the first of the `rows`.
    fn states_scaling(&self, rows: &[usize], value: &str) -> bool {
        self.survey.find("scaling").is_some_and(|column| self.survey.text(rows[0], column).eq_ignore_ascii_case(value))
    }

    /// Returns true for a column such as `ops_per_thread` that does not change within any curve.
    fn is_constant_work_per_member(&self, column: usize) -> bool {
        self.survey.columns[column].name.is_work_of_each() && self.span(column) <= 1.0
    }

    /// Returns a column that grows in proportion to the size. Whatever its name, it may be the amount of work.
    pub(super) fn proportional_column(&self, rows: &[usize], y: usize) -> Option<&SurveyedColumn> {
        let (_, column) = self
            .other_columns(y)
            .filter(|(index, _)| !self.counts_calls_of_agents(*index))
            .find(|(index, column)| column.name.size_rank().is_none() && self.is_multiple_of_size(rows, *index))?;
        Some(column)
    }

    /// Returns two growing columns whose product is proportional to the size, as the sides of a grid may be. A product
    /// that equals the size only arranges the members.
    pub(super) fn proportional_pair(&self, rows: &[usize], y: usize) -> Option<[&SurveyedColumn; 2]> {
        let mut factors = Vec::new();
        for (index, column) in self.other_columns(y) {
            let may_be_work = column.name.size_rank().is_none() && !is_result_or_resource(&column.name);
            let means = self.means(rows, index);
            let grows = matches!(means[..], [(_, first), .., (_, last)] if first > 1.0 && last > first);
            if may_be_work && grows && column.sizes().is_some() {
                factors.push((column, means));
            }
        }

        for (position, (first, first_means)) in factors.iter().enumerate() {
            for (second, second_means) in &factors[position + 1..] {
                let products = first_means.iter().zip(second_means).map(|((n, a), (_, b))| a * b / n);
                if first_means.len() == second_means.len() && is_constant_multiple(&products.collect::<Vec<_>>()) {
                    return Some([*first, *second]);
                }
            }
        }
        None
    }

    /// Returns the columns other than the size and `y`, with their indices.
    fn other_columns(&self, y: usize) -> impl Iterator<Item = (usize, &SurveyedColumn)> {
        self.survey.columns.iter().enumerate().filter(move |(index, _)| ![self.x, y].contains(index))
    }

    /// Returns true if a column is the same multiple of the size at three or more sizes.
    pub(super) fn is_multiple_of_size(&self, rows: &[usize], column: usize) -> bool {
        let per_member: Vec<f64> = self.means(rows, column).iter().map(|(n, value)| value / n).collect();
        is_constant_multiple(&per_member)
    }

    /// Returns the ratio of a column's values at the largest and the smallest size, or 0 with fewer than two sizes.
    fn last_to_first_ratio(&self, rows: &[usize], column: usize) -> f64 {
        match self.means(rows, column)[..] {
            [(_, first), .., (_, last)] => last / first,
            _ => 0.0,
        }
    }

    /// Checks whether the speedups `y` are ratios of times whose work grows with the team. If so, returns the title of
    /// the column of times, and the reason to think that the work grows.
    pub(super) fn growing_work_behind_speedups(
        &self,
        rows: &[usize],
        y: usize,
        titles: CurveTitles<'_>,
    ) -> Option<(&str, String)> {
        let columns = &self.survey.columns;
        let times = (0..columns.len()).find(|&index| self.is_source_of_speedups(rows, index, y))?;
        match self.work(rows, times, titles) {
            Work::Proportional(reason) | Work::Disproportionate(reason) => {
                Some((columns[times].title.as_str(), reason))
            }
            Work::Fixed | Work::FixedDuration | Work::Unknown => None,
        }
    }

    /// Returns true if `column` holds times that fall by the factor by which the `speedups` rise.
    fn is_source_of_speedups(&self, rows: &[usize], column: usize, speedups: usize) -> bool {
        if self.survey.columns[column].name.measure() != Some(Measure::Time) {
            return false;
        }
        // For example, a quarter of the time and a speedup of 4 give a product of 1.
        let product = self.last_to_first_ratio(rows, column) * self.last_to_first_ratio(rows, speedups);
        (product - 1.0).abs() < RATIO_TOLERANCE
    }

    /// Returns true if the product of a rate and a time, which is the work, is the same in all rows of each curve.
    pub(super) fn has_constant_product(&self, rates: usize, times: usize) -> bool {
        let columns = &self.survey.columns;
        let has_failed = failed_runs(self.survey);
        let mut has_two_rows = false;
        for rows in &self.rows {
            let finished = rows.iter().filter(|&&row| has_failed.as_ref().is_none_or(|failed| !failed[row]));
            let products =
                finished.filter_map(|&row| Some(columns[rates].numbers[row]? * columns[times].numbers[row]?));
            let work: Vec<f64> = products.filter(|work| *work > 0.0).collect();
            if work.iter().any(|amount| (amount / work[0] - 1.0).abs() > ROUNDING_TOLERANCE) {
                return false;
            }
            has_two_rows |= work.len() > 1;
        }
        has_two_rows
    }

    /// Returns true if the rate `y` may be that of a single request or member, and not the total. Such a rate falls
    /// from the start.
    pub(super) fn may_be_member_rate(&self, rows: &[usize], y: usize) -> bool {
        let rate_name = &self.survey.columns[y].name;
        let size_name = &self.survey.columns[self.x].name;
        if rate_name.has("total aggregate agg overall") || !self.falls(rows, y) {
            return false;
        }

        let rates = self.means(rows, y);
        let (first_size, first_rate) = rates[0];
        let never_rises = rates.iter().all(|&(_, rate)| rate < MAX_MEMBER_RATE_RISE * first_rate);

        // A total rate can fall too, so the names of the columns must also point to the rate of one member.
        let size_counts_workers = size_name.size_rank() == Some(RANK_PLAIN_WORKERS);
        let may_be_tokens_of_one_request = rate_name.has("token tok") && !size_counts_workers;
        let starts_with_one_client = size_name.is_load() && first_size <= 1.0;
        let has_unknown_name = rate_name.measure().is_none();
        let names_suggest_member_rate =
            rate_name.hints_at_member() || has_unknown_name || may_be_tokens_of_one_request || starts_with_one_client;
        never_rises && names_suggest_member_rate
    }

    /// Returns a reason to doubt that the curve shows the effect of the team size.
    pub(super) fn confounder(&self, rows: &[usize], y: usize) -> Option<String> {
        let columns = &self.survey.columns;
        let size_column = &columns[self.x];
        let [(first_size, first_value), .., (_, last_value)] = self.means(rows, y)[..] else { return None };
        let gets_slower = columns[y].name.measure() == Some(Measure::Time) && last_value > CLEAR_FACTOR * first_value;
        let looks_like_problem_size =
            first_size >= MIN_PROBLEM_SIZE && size_column.name.is_work() && !size_column.name.is_load();
        if gets_slower && looks_like_problem_size {
            return Some(format!("{} may be the size of the problem, not of a team; see --x", size_column.title));
        }

        let (_, other) = self.other_columns(y).find(|&(index, _)| self.changes_setup(rows, index))?;
        Some(format!(
            "{} changes along with {}, so the curve mixes their effects; see --by",
            other.title, size_column.title
        ))
    }

    /// Returns true if a column shows that the model, dataset or hardware changes, or that a count of workers falls.
    fn changes_setup(&self, rows: &[usize], index: usize) -> bool {
        let column = &self.survey.columns[index];
        if column.is_label() {
            let names_setup =
                matches!(column.name.stem()[..], ["model" | "dataset" | "hardware"] | ["model", "name" | "id"]);
            let value_of_row = &column.values.of_row;
            names_setup && rows.iter().any(|&row| value_of_row[row] != value_of_row[rows[0]])
        } else {
            // For example, `ranks` falls while `threads` rises, so that one kind of worker replaces another.
            column.name.size_rank() == Some(RANK_PLAIN_WORKERS) && self.falls(rows, index)
        }
    }

    /// Returns true if a column is clearly lower at the largest size than at the smallest.
    pub(super) fn falls(&self, rows: &[usize], column: usize) -> bool {
        means_fall(&self.means(rows, column))
    }

    /// Returns the sizes at which many requests failed, with the share that did.
    pub(super) fn failures(&self, rows: &[usize], y: usize) -> Vec<(f64, f64)> {
        self.failed_share(y).map_or_else(Vec::new, |failed_share| self.failing_sizes(rows, &failed_share))
    }

    /// Returns the share of failed requests in each row, if the table shows it. The success rate of agents is the
    /// quality of finished runs, so it does not count.
    pub(super) fn failed_request_shares(&self, y: usize) -> Vec<Option<f64>> {
        let has_agents = self.survey.columns[self.x].name.counts_agents();
        let is_quality = has_agents && self.share_column().is_some_and(|column| column.name.is_accuracy());
        let share = if is_quality { None } else { self.failed_share_of_requests(y) };
        (0..self.survey.table.rows())
            .map(|row| share.as_ref()?(row).filter(|share| (0.0..=1.0).contains(share)))
            .collect()
    }

    /// Like [`Self::failures`], with a given share for each row.
    pub(super) fn failing_sizes(&self, rows: &[usize], failed_share: &dyn Fn(usize) -> Option<f64>) -> Vec<(f64, f64)> {
        let sizes = &self.survey.columns[self.x].numbers;
        let mut shares: Vec<(f64, f64)> = rows.iter().filter_map(|&row| sizes[row].zip(failed_share(row))).collect();
        shares.retain(|(n, share)| *n >= 1.0 && (0.0..=1.0).contains(share));

        let mut means = mean_by_size(shares);
        means.retain(|&(_, share)| share >= MIN_FAILED_SHARE);
        means
    }

    /// Points out many errors in a table that does not say how many requests were sent.
    pub(super) fn uncounted_errors(&self, rows: &[usize], y: usize) -> Option<String> {
        if self.failed_share(y).is_some() {
            return None;
        }

        let columns = &self.survey.columns;
        // A lower bound on the number of requests, from the rate at the largest size.
        let min_requests_sent = match self.means(rows, y).last() {
            Some(&(_, rate)) if is_request_rate(&columns[y].name) => MIN_TEST_SECONDS * rate,
            _ => 0.0,
        };

        for column in self.count_columns(ColumnName::may_be_failures) {
            // A column named "error" may hold error bars.
            if columns[column].name.stem() == ["error"] {
                continue;
            }
            for (n, count) in self.means(rows, column) {
                if count > MIN_FAILED_SHARE * min_requests_sent {
                    let title = &columns[column].title;
                    let x = &columns[self.x].title;
                    return Some(format!(
                        "requests failed at {x} = {n} ({title} = {}), out of an unknown total",
                        count.ceil()
                    ));
                }
            }
        }
        None
    }

    /// Returns the columns with a wanted name that hold counts of requests, and not shares or rates.
    fn count_columns(&self, is_wanted: fn(&ColumnName) -> bool) -> impl Iterator<Item = usize> {
        (0..self.survey.columns.len()).filter(move |&index| {
            let column = &self.survey.columns[index];
            if index == self.x || !column.is_numeric || !is_wanted(&column.name) {
                return false;
            }
            let is_share_or_rate = column.name.has(SHARE_WORDS) || column.name.has("per");
            let has_whole_numbers = column.sizes().is_some();
            let has_fractional_failures = column.name.may_be_failures() && !has_whole_numbers;
            !is_share_or_rate && !has_fractional_failures
        })
    }

    /// Returns the first numeric column whose name is wanted.
    fn numeric_column(&self, is_wanted: fn(&ColumnName) -> bool) -> Option<&SurveyedColumn> {
        self.survey.columns.iter().find(|column| column.is_numeric && is_wanted(&column.name))
    }

    /// Returns a function from a row to its share of failed requests, or `None` if the table does not show that share.
    /// Tables report failures in many ways, and the most reliable source is tried first.
    fn failed_share(&self, y: usize) -> Option<FailedShare<'_>> {
        if let Some(has_failed) = failed_runs(self.survey) {
            return Some(Box::new(move |row| Some(if has_failed[row] { 1.0 } else { 0.0 })));
        }
        self.failed_share_of_requests(y).or_else(|| self.failed_share_from_outcomes())
    }

    fn failed_share_of_requests(&self, y: usize) -> Option<FailedShare<'_>> {
        self.failed_share_from_failure_counts()
            .or_else(|| self.failed_share_from_share_column())
            .or_else(|| self.failed_share_from_failure_rate(y))
            .or_else(|| self.failed_share_from_success_counts())
    }

    /// Returns the first column of counts whose name is wanted.
    fn first_count_column(&self, is_wanted: fn(&ColumnName) -> bool) -> Option<&SurveyedColumn> {
        self.count_columns(is_wanted).next().map(|index| &self.survey.columns[index])
    }

    /// Returns the first column that holds a share of failed or of successful requests.
    fn share_column(&self) -> Option<&SurveyedColumn> {
        self.numeric_column(|name| (name.is_failures() || name.is_successes()) && name.has(SHARE_WORDS))
    }

    /// Compares the count of failed requests with the count of successful requests, or else of sent requests.
    fn failed_share_from_failure_counts(&self) -> Option<FailedShare<'_>> {
        let columns = &self.survey.columns;
        let failure_columns: Vec<usize> = self.count_columns(ColumnName::is_failures).collect();
        if failure_columns.is_empty() {
            return None;
        }
        // One kind of failure may include another, so they are not added.
        let failed =
            move |row: usize| failure_columns.iter().filter_map(|&index| columns[index].numbers[row]).reduce(f64::max);

        if let Some(succeeded) = self.first_count_column(ColumnName::is_successes) {
            return Some(Box::new(move |row| {
                let failed_count = failed(row)?;
                let succeeded_count = succeeded.numbers[row]?;
                Some(failed_count / (failed_count + succeeded_count))
            }));
        }

        // A percentage is preferred to the count of sent requests. Any other share is not, because an error rate of 0.6
        // may be 0.6 %.
        if self.share_column().is_some_and(is_percentage) {
            return None;
        }
        let sent = self.first_count_column(ColumnName::is_requests)?;
        // The share is clamped, because `sent` may count only the requests that succeeded.
        Some(Box::new(move |row| Some((failed(row)? / sent.numbers[row]?).clamp(0.0, 1.0))))
    }

    /// Reads a share or a percentage of failed or of successful requests.
    fn failed_share_from_share_column(&self) -> Option<FailedShare<'_>> {
        let column = self.share_column()?;
        let whole = if is_percentage(column) { 100.0 } else { 1.0 };
        let is_share_of_failures = column.name.is_failures();
        Some(Box::new(move |row| {
            let share = column.numbers[row]? / whole;
            Some(if is_share_of_failures { share } else { 1.0 - share })
        }))
    }

    /// Compares failures per second with the requests per second in column `y`.
    fn failed_share_from_failure_rate(&self, y: usize) -> Option<FailedShare<'_>> {
        let rate = &self.survey.columns[y];
        if !is_request_rate(&rate.name) {
            return None;
        }
        let failure_rate = self.numeric_column(|name| name.is_failures() && name.has("per"))?;
        Some(Box::new(move |row| Some((failure_rate.numbers[row]? / rate.numbers[row]?).clamp(0.0, 1.0))))
    }

    /// Compares the count of successful requests with the count of sent requests.
    fn failed_share_from_success_counts(&self) -> Option<FailedShare<'_>> {
        let succeeded = self.first_count_column(ColumnName::is_successes)?;
        let sent = self.first_count_column(ColumnName::is_requests)?;
        // A column that never exceeds 1 may hold flags or shares instead of counts.
        if !exceeds_one(succeeded) {
            return None;
        }
        Some(Box::new(move |row| Some(1.0 - succeeded.numbers[row]? / sent.numbers[row]?)))
    }

    /// Reads a column that gives the outcome of each row in words. An unknown outcome counts as a success.
    fn failed_share_from_outcomes(&self) -> Option<FailedShare<'_>> {
        let columns = &self.survey.columns;
        let outcome_column =
            (0..columns.len()).find(|&index| columns[index].is_outcome() && self.survey.outcome(0, index).is_some())?;
        Some(Box::new(move |row| Some(self.survey.outcome(row, outcome_column).unwrap_or(0.0))))
    }

    /// Returns the typical factor between rows of the same size, if it is too large for repetitions.
    pub(super) fn disagreement(&self, rows: &[usize], y: usize) -> Option<f64> {
        let sizes = &self.survey.columns[self.x].numbers;
        let values = &self.survey.columns[y].numbers;
        let mut pairs: Vec<(f64, f64)> = rows.iter().filter_map(|row| sizes[*row].zip(values[*row])).collect();
        pairs.retain(|&(_, value)| value > 0.0);
        pairs.sort_by(|(size_a, value_a), (size_b, value_b)| size_a.total_cmp(size_b).then(value_a.total_cmp(value_b)));

        // At each size with several rows, take the ratio of the upper to the lower quartile.
        let repeated = pairs.chunk_by(|(a, _), (b, _)| a.total_cmp(b).is_eq()).filter(|group| group.len() > 1);
        let mut factors: Vec<f64> = repeated.map(quartile_ratio).collect();
        if factors.len() < MIN_REPEATED_SIZES {
            return None;
        }

        upper_median(&mut factors).filter(|median| *median >= CLEAR_FACTOR)
    }
}

/// Returns true if the mean at the largest size is clearly lower than that at the smallest.
pub(super) fn means_fall(means: &[(f64, f64)]) -> bool {
    matches!(means, [(_, first), .., (_, last)] if *last < FALLEN_RATIO * first)
}

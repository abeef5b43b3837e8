//! Decides what to do with the columns of a table of measurements that match nothing in the sweep, such as
//! `temperature`. The runs that share a value in such a column are called a setup.
//!
//! Runs that `brooks fit` puts on different curves are not averaged: the main setup is kept, and the others are set
//! apart and compared separately. The same happens wherever else a mean would describe none of its runs. There are two
//! exceptions, which get a note: runs are averaged over pieces of work and over batches, and never divided by a column
//! of results. The order of the rows is ignored.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use crate::corpus::LabelKey;
use crate::engine::math::{exp, ln};
use crate::experiment::measured::columns::ColumnRoles;
use crate::experiment::measured::endings::{truth, wrong_results};
use crate::experiment::measured::means::{RowsByPoint, mean};
use crate::experiment::measured::metrics::{RATE, TIME};
use crate::problem::{one_line, plural};
use crate::scaling::stats;
use crate::table::result_table::{ColumnHint, ResultColumn};

/// The maximum number of values that a note lists.
const MAX_LISTED: usize = 5;
/// A column with more values may describe single runs or tasks, so only `brooks fit` can make it divide the runs. It is
/// also the most setups that are compared separately.
pub(super) const MAX_SETUPS: usize = 8;
/// Setups whose times differ by more than this factor are not averaged.
const FAR_APART: f64 = 2.0;
/// In a planned experiment, no value of a setting has more than this multiple of the runs of another value.
const MAX_IMBALANCE: f64 = 1.5;

/// Words for the piece of work that a run did.
const WORK_WORDS: &str =
    "benchmark case dataset instance issue job pool problem project repo repository suite task workload";
/// Words that may accompany a word for work, as in `task_id`.
const WORK_QUALIFIERS: &str = "id kind label name set test type";
/// Words for something that is chosen before a run.
const SETTING_WORDS: &str = "budget effort limit max temp temperature top version";
/// Words for something that a run produces.
const RESULT_WORDS: &str = "accepted accuracy answer attempts calls commits conflict conflicts correct edits error errors fail \
    failed failure failures grade lines merge merged messages outcome pass passed patches quality reason resolved result \
    retries reward rounds score solved status steps tests turns verdict winner";

/// Runs that differ from the main ones in a column that the sweep has no axis for.
pub(super) struct ApartSetup {
    /// The column and its value: `temperature 1`.
    pub(super) label: String,
    pub(super) points: RowsByPoint,
    /// True if it seems to be another way to do the same job, so that its teams might have been advised.
    pub(super) is_rival: bool,
}

/// The rows of a table, divided by its unmatched columns.
pub(super) struct Setups<'a> {
    pub(super) main: RowsByPoint,
    pub(super) apart: Vec<ApartSetup>,
    /// The columns that name the work of a run, such as a task suite.
    pub(super) work: Vec<&'a ResultColumn>,
    pub(super) notes: Vec<String>,
    /// The values that the main runs have in each column by which runs were set apart, such as `temperature 0`.
    pub(super) kept: Vec<String>,
    /// False for rates, whose units may differ between pieces of work.
    averages_work: bool,
}

impl<'a> Setups<'a> {
    /// Goes through the columns that match nothing in the sweep, and for each either ignores it, averages the runs over
    /// it, or sets some runs apart. `main` starts with all matched rows.
    pub(super) fn new(roles: &ColumnRoles<'a>, main: RowsByPoint) -> Setups<'a> {
        let averages_work = roles.column_of(RATE).is_none();
        let mut setups =
            Setups { main, apart: Vec::new(), work: Vec::new(), notes: Vec::new(), kept: Vec::new(), averages_work };
        let mut averaged_titles = Vec::new();
        let mut unused_titles = Vec::new();

        // The columns that name the work go first, because `follows_from_work` checks the other columns against them.
        let (work, others): (Vec<_>, Vec<_>) =
            roles.unknown.iter().copied().partition(|column| identifies_work(column));
        for column in work.into_iter().chain(others) {
            let is_work = setups.is_averaged_work(column);
            if identifies_work(column) && setups.differs_only_between_points(column) {
                let title = one_line(&column.title);
                let note = format!("{title} differs from point to point, so the points may have done different work");
                setups.notes.push(note);
            } else if let Some(note) = wrong_results(column, &setups.rows()) {
                setups.notes.push(note);
            } else if !is_work && setups.names_batches(column) {
                averaged_titles.push(column.title.as_str());
            } else if setups.divides_runs(column) {
                setups.set_apart(column, roles);
                // The main runs are averaged over the values that have not been set apart.
                if setups.differs_within_points(column) {
                    averaged_titles.push(column.title.as_str());
                    if is_work {
                        setups.work.push(column);
                    }
                }
            } else if column.curve_labels.is_some()
                && setups.differs_within_points(column)
                && !setups.follows_from_work(column, &setups.rows())
            {
                let title = one_line(&column.title);
                setups.notes.push(format!(
                    "{title} looks like a result of the runs, so they are averaged although brooks fit separates them; \
                     if it is a setting, keep the rows of one value"
                ));
            } else {
                unused_titles.push(column.title.as_str());
            }
        }

        setups.add_notes_on_columns(averaged_titles, unused_titles);
        setups
    }

    /// Adds a note on the columns that runs are averaged over, and a note on the columns that are left out.
    fn add_notes_on_columns(&mut self, averaged: Vec<&str>, unused: Vec<&str>) {
        if !averaged.is_empty() {
            self.notes.push(format!("runs are averaged over {}, for which the sweep has no axis", listed(averaged)));
        }
        if !unused.is_empty() {
            let count = plural(unused.len(), "column");
            self.notes.push(format!("left out {count} without a matching axis or figure: {}", listed(unused)));
        }
    }

    fn is_averaged_work(&self, column: &ResultColumn) -> bool {
        self.averages_work && identifies_work(column)
    }

    /// Returns true if `brooks fit` separates curves by a column, and the column is not a result of the runs. A number
    /// or a flag counts as a result if its values have very different numbers of runs at some point.
    fn separates_curves(&self, column: &ResultColumn) -> bool {
        if column.curve_labels.is_none() || (has_word(column, RESULT_WORDS) && !has_word(column, SETTING_WORDS)) {
            return false;
        }
        let is_even = |rows: &Vec<usize>| has_even_counts(column, rows, values_in(column, rows).len());
        !is_number_or_flag(column, &self.rows()) || self.main.values().all(is_even)
    }

    /// Returns true if `brooks fit` separates curves by a column whose many values are parts of one experiment, as
    /// folders of runs are. No value covers more than half of the points, so none could stand for the table.
    fn names_batches(&self, column: &ResultColumn) -> bool {
        if !self.separates_curves(column) || !self.differs_within_points(column) {
            return false;
        }
        let groups = self.by_value(column);
        groups.len() > MAX_SETUPS && groups.values().all(|points| 2 * points.len() <= self.main.len())
    }

    /// Returns the rows of the main runs at all points.
    fn rows(&self) -> Vec<usize> {
        self.main.values().flatten().copied().collect()
    }

    fn differs_within_points(&self, column: &ResultColumn) -> bool {
        self.main.values().any(|rows| values_in(column, rows).len() > 1)
    }

    fn differs_only_between_points(&self, column: &ResultColumn) -> bool {
        !self.differs_within_points(column) && values_in(column, &self.rows()).len() > 1
    }

    /// Returns true if a column divides the runs into a few groups that were chosen beforehand, as `machine` does.
    /// Returns false for an identifier such as `commit`, and for a result such as `patches`.
    fn divides_runs(&self, column: &ResultColumn) -> bool {
        let rows = self.rows();
        if self.separates_curves(column) && !self.follows_from_work(column, &rows) {
            return self.differs_within_points(column);
        }

        let values = values_in(column, &rows);
        let has_gaps = rows.iter().any(|&row| column.texts[row].is_none());
        let is_mostly_unique = 2 * values.len() > rows.len();
        if has_gaps || is_mostly_unique || !self.differs_within_points(column) {
            return false;
        }
        if identifies_work(column) {
            return true;
        }
        if self.follows_from_work(column, &rows) || values.len() > MAX_SETUPS {
            return false;
        }
        if has_word(column, SETTING_WORDS) {
            return true;
        }

        let is_figure = matches!(column.hint, ColumnHint::Time(_) | ColumnHint::OtherFigure);
        if has_word(column, RESULT_WORDS) || (column.is_numeric && is_figure) {
            return false;
        }
        // A number or a flag of unknown meaning may be a result, unless the runs were clearly planned around it.
        !is_number_or_flag(column, &rows) || self.is_balanced(column, values.len())
    }

    /// Returns true for a property of the work, such as the number of features in a task.
    fn follows_from_work(&self, column: &ResultColumn, rows: &[usize]) -> bool {
        self.work.iter().any(|work| {
            let pairs: BTreeSet<_> = rows.iter().map(|&row| (&work.texts[row], &column.texts[row])).collect();
            // Each piece of work has a single value in `column` if there are as many distinct pairs as pieces.
            pairs.len() == values_in(work, rows).len()
        })
    }

    /// Returns true if there are several points, and at each point all `value_count` values are about equally frequent.
    fn is_balanced(&self, column: &ResultColumn, value_count: usize) -> bool {
        self.main.len() > 1 && self.main.values().all(|rows| has_even_counts(column, rows, value_count))
    }

    /// Moves the rows whose value in `column` must not be averaged with the main value from `main` to `apart`. The main
    /// value is the one that covers the most points.
    fn set_apart(&mut self, column: &ResultColumn, roles: &ColumnRoles<'_>) {
        let groups = self.by_value(column);
        let is_work = self.is_averaged_work(column);
        let has_own_curves = !is_work && self.separates_curves(column);
        if groups.len() > MAX_SETUPS && !has_own_curves {
            return;
        }
        let Some((main_value, main)) = widest_group(&groups) else { return };
        // Runs at different values of a number or a flag are never averaged: their mean would describe neither value.
        let is_setting = !is_work && is_number_or_flag(column, &self.rows());
        let is_rival = !column.is_numeric && !identifies_work(column);

        let mut moved = BTreeSet::new();
        for (&value, setup) in groups.iter().filter(|(value, _)| **value != main_value) {
            let must_stay_apart = has_own_curves
                || is_setting
                || is_stray(setup, main)
                || (!is_work && are_far_apart(setup, main, roles));
            if must_stay_apart {
                moved.insert(value);
                let label = one_line(&format!("{} {value}", column.title)).into_owned();
                self.apart.push(ApartSetup { label, points: setup.clone(), is_rival });
            }
        }
        if moved.is_empty() {
            return;
        }

        for rows in self.main.values_mut() {
            rows.retain(|&row| !moved.contains(&cell_text(column, row)));
        }
        self.main.retain(|_, rows| !rows.is_empty());
        let title = one_line(&column.title);
        let kept = listed(groups.keys().copied().filter(|value| !moved.contains(value)).collect());
        self.kept.push(format!("{title} {kept}"));
    }

    /// Groups the main rows by their value in `column`, and then by point.
    fn by_value<'c>(&self, column: &'c ResultColumn) -> BTreeMap<&'c str, RowsByPoint> {
        let mut groups = BTreeMap::<_, RowsByPoint>::default();
        for (labels, rows) in &self.main {
            for &row in rows {
                groups.entry(cell_text(column, row)).or_default().entry(labels.clone()).or_default().push(row);
            }
        }
        groups
    }
}

fn is_number_or_flag(column: &ResultColumn, rows: &[usize]) -> bool {
    column.is_numeric || values_in(column, rows).iter().all(|value| truth(value).is_some())
}

/// Returns true if these rows contain all `value_count` values of a column, each about equally often.
fn has_even_counts(column: &ResultColumn, rows: &[usize], value_count: usize) -> bool {
    let mut counts = BTreeMap::<_, f64>::default();
    for &row in rows {
        *counts.entry(cell_text(column, row)).or_default() += 1.0;
    }
    let fewest = counts.values().copied().fold(f64::INFINITY, f64::min);
    counts.len() == value_count && counts.values().all(|count| *count <= MAX_IMBALANCE * fewest)
}

/// Returns the value that covers the most points, then the most rows. The smallest value wins a tie.
fn widest_group<'g, 'c>(groups: &'g BTreeMap<&'c str, RowsByPoint>) -> Option<(&'c str, &'g RowsByPoint)> {
    let candidates = groups.iter().map(|(value, points)| (*value, points));
    candidates.max_by_key(|(value, points)| (points.len(), count_rows(points), Reverse(LabelKey::new(value))))
}

/// Returns true for a few runs at one point of a wider experiment, such as a warm-up. They would only distort that
/// point.
fn is_stray(setup: &RowsByPoint, main: &RowsByPoint) -> bool {
    setup.len() == 1
        && main.len() > 1
        && count_rows(setup) < count_rows(main)
        && setup.keys().all(|labels| main.contains_key(labels))
}

/// Returns true if the times of two setups differ by more than `FAR_APART`. The factor is the geometric mean of their
/// ratios at the points that both have. A table without times is judged by its first figure.
fn are_far_apart(setup: &RowsByPoint, main: &RowsByPoint, roles: &ColumnRoles<'_>) -> bool {
    let first_metric = roles.metrics.first().map(|(_, column)| *column);
    let Some(column) = roles.column_of(TIME).or(first_metric) else { return false };
    let ratios = setup.iter().filter_map(|(labels, rows)| {
        let setup_mean = mean(column, rows, &roles.endings)?;
        let main_mean = mean(column, main.get(labels)?, &roles.endings)?;
        Some(setup_mean / main_mean)
    });
    let log_ratios = ratios.map(ln).filter(|log| log.is_finite());
    stats::mean(log_ratios).is_some_and(|mean| exp(mean.abs()) > FAR_APART)
}

fn count_rows(points: &RowsByPoint) -> usize {
    points.values().map(Vec::len).sum()
}

/// Returns true if a word of the column's name is in `list`, whose words are separated by spaces.
fn has_word(column: &ResultColumn, list: &str) -> bool {
    column.name.split('_').any(|word| is_in(word, list))
}

fn is_in(word: &str, list: &str) -> bool {
    list.split_whitespace().any(|known| known == word)
}

/// Returns true if a column identifies the piece of work that a run did, as `suite` or `task_id` do.
fn identifies_work(column: &ResultColumn) -> bool {
    has_word(column, WORK_WORDS)
        && column.name.split('_').all(|word| is_in(word, WORK_WORDS) || is_in(word, WORK_QUALIFIERS))
}

fn cell_text(column: &ResultColumn, row: usize) -> &str {
    match (&column.curve_labels, &column.texts[row]) {
        (_, None) => "(empty)",
        (Some(labels), _) => &labels[row],
        (None, Some(text)) => text,
    }
}

/// Returns the different values of some rows, in their order.
pub(super) fn values_in<'a>(column: &'a ResultColumn, rows: &[usize]) -> Vec<&'a str> {
    let mut seen = BTreeSet::default();
    rows.iter().map(|&row| cell_text(column, row)).filter(|text| seen.insert(*text)).collect()
}

/// Joins the first few values with commas, and ends with `..` if there are more.
pub(super) fn listed(mut values: Vec<&str>) -> String {
    if values.len() > MAX_LISTED {
        values.truncate(MAX_LISTED);
        values.push("..");
    }
    one_line(&values.join(", ")).into_owned()
}

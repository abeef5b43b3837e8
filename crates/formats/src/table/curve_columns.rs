//! The columns that tell curves apart, found by the structure of a table and not by its measurements.
//!
//! A *curve* is a set of rows that measure one setup at several team sizes, and a *point* is the rows of a curve that
//! have one size. A column tells curves apart if it separates the rows of a point, and most rows still belong to a
//! curve with enough sizes afterwards. For example, `model` does if every model was measured at 1, 2 and 4 agents.

use std::collections::BTreeMap;

use crate::table::column_name::ColumnName;
use crate::table::survey::Classes;

/// The kind of values in a column that may name the setup of a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ValueKind {
    Label,
    Number,
    /// Numbers whose name sounds like a result. Such a column, for example `delay_ms`, can still be a setting.
    Figure,
}

/// One attempt to divide the curves by the columns of one kind.
struct Pass {
    kind: ValueKind,
    /// Of the rows in curves with enough sizes, this share must still be in such curves after a split.
    min_kept_share: f64,
    /// True if a column of numbers may be a setting although it adds no curve, as when it is varied at one size only.
    accepts_local_settings: bool,
}

/// The passes in their order. Labels and numbers get a second pass, in which more rows may be lost.
const PASSES: [Pass; 5] = [
    Pass { kind: ValueKind::Label, min_kept_share: 0.7, accepts_local_settings: false },
    Pass { kind: ValueKind::Number, min_kept_share: 0.7, accepts_local_settings: true },
    Pass { kind: ValueKind::Figure, min_kept_share: 0.75, accepts_local_settings: false },
    Pass { kind: ValueKind::Label, min_kept_share: 0.25, accepts_local_settings: false },
    Pass { kind: ValueKind::Number, min_kept_share: 0.5, accepts_local_settings: false },
];
/// A column of figures is a setting only if it divides at least this share of the points that have several rows.
const MIN_DIVIDED_BY_FIGURE: f64 = 0.9;
/// An unused column of labels is reported if it divides at least this share of the points that have several rows.
const MIN_DIVIDED_BY_LABEL: f64 = 0.5;

/// A candidate for telling curves apart: a column that may be a setting of the experiment, such as `model`.
pub(super) struct Condition {
    pub(super) column: usize,
    /// The rows, grouped by their value in the column.
    pub(super) values: Classes,
    kind: ValueKind,
    /// True for a second team size, such as `ranks` beside `threads`, which is never a result.
    is_team_size: bool,
}

impl Condition {
    /// Returns `None` for a column that numbers repetitions, counts failures or never changes.
    pub(super) fn new(column: usize, name: &ColumnName, is_label: bool, values: Classes) -> Option<Condition> {
        let counts_failures = !is_label && name.is_failures();
        if values.count < 2 || name.is_repetition() || counts_failures {
            return None;
        }

        let kind = if is_label {
            ValueKind::Label
        } else if name.is_figure() {
            ValueKind::Figure
        } else {
            ValueKind::Number
        };
        let is_team_size = name.is_plain_team_size() && !name.has("active used max");
        Some(Condition { column, values, kind, is_team_size })
    }
}

/// The curves of a table.
pub(super) struct Grouping {
    /// The indices of the columns that tell the curves apart, ascending.
    pub(super) by: Vec<usize>,
    pub(super) curves: Classes,
    /// A column of labels that also separates rows of the same size, but is not used because it would leave too few
    /// rows in curves. The curves therefore mix its values.
    pub(super) mixed: Option<usize>,
}

/// Divides `curves` further by the `conditions` that are settings. A curve needs `min_sizes` different sizes.
pub(super) fn group(sizes: &Classes, curves: Classes, conditions: &[Condition], min_sizes: usize) -> Grouping {
    let row_count = sizes.of_row.len();
    // A column with a different value in every row cannot name a setup.
    let candidates = |kind: ValueKind| {
        conditions.iter().filter(move |condition| condition.kind == kind && condition.values.count < row_count)
    };

    let mut current = Partition { points: curves.and(sizes), curves };
    let mut by = Vec::new();
    for pass in &PASSES {
        for condition in candidates(pass.kind) {
            let has_repeated_points = current.points.count < row_count;
            let divides_points = has_repeated_points && !current.points.determines(&condition.values);
            if !divides_points {
                continue;
            }

            let finer = Partition {
                curves: current.curves.and(&condition.values),
                points: current.points.and(&condition.values),
            };
            if pass.accepts(condition, &current, &finer, min_sizes) {
                by.push(condition.column);
                current = finer;
            }
        }
    }
    by.sort_unstable();

    let Partition { curves, points } = current;
    let mixed_label = candidates(ValueKind::Label)
        .find(|label| divided_share(&points, &points.and(&label.values)) >= MIN_DIVIDED_BY_LABEL);
    Grouping { by, curves, mixed: mixed_label.map(|label| label.column) }
}

/// The rows of a table, grouped into curves and into the points of those curves.
struct Partition {
    curves: Classes,
    points: Classes,
}

impl Pass {
    /// Returns true if the curves should be split by `condition`, which turns the partition `before` into `after`.
    fn accepts(&self, condition: &Condition, before: &Partition, after: &Partition, min_sizes: usize) -> bool {
        let coverage_before = Coverage::new(&before.curves, &before.points, min_sizes);
        let coverage_after = Coverage::new(&after.curves, &after.points, min_sizes);
        let keeps_enough_rows = coverage_after.rows as f64 >= self.min_kept_share * coverage_before.rows as f64;
        if coverage_after.curves == 0 || !keeps_enough_rows {
            return false;
        }

        let adds_curves = coverage_after.curves > coverage_before.curves;
        match self.kind {
            ValueKind::Label => true,
            ValueKind::Number => {
                // A surplus row is any row of a point but its first.
                let separated_rows = after.points.count - before.points.count;
                let surplus_rows_left = after.points.of_row.len() - after.points.count;
                let separates_all = surplus_rows_left == 0;
                let separates_two_thirds = 2 * surplus_rows_left <= separated_rows;
                // A setting that is varied at one size adds no curve, but separates most surplus rows.
                let is_local_setting = self.accepts_local_settings && separates_two_thirds;
                condition.is_team_size || adds_curves || separates_all || is_local_setting
            }
            ValueKind::Figure => adds_curves && divided_share(&before.points, &after.points) >= MIN_DIVIDED_BY_FIGURE,
        }
    }
}

/// The number of curves that have enough sizes, and the number of rows in those curves.
struct Coverage {
    curves: usize,
    rows: usize,
}

impl Coverage {
    fn new(curves: &Classes, points: &Classes, min_sizes: usize) -> Coverage {
        let sizes = count_subclasses(curves, points);
        let rows = curves.of_row.iter().filter(|curve| sizes[**curve] >= min_sizes).count();
        Coverage { curves: sizes.iter().filter(|count| **count >= min_sizes).count(), rows }
    }
}

/// Counts the classes of a finer partition within each class of a coarser one.
fn count_subclasses(coarse: &Classes, fine: &Classes) -> Vec<usize> {
    let mut counts = vec![0; coarse.count];
    // Classes are numbered in the order of their first rows, so `next` is the first class not seen yet.
    let mut next = 0;
    for (class, part) in coarse.of_row.iter().zip(&fine.of_row) {
        if *part == next {
            counts[*class] += 1;
            next += 1;
        }
    }
    counts
}

/// Returns the share of the points with several rows that a finer partition divides.
fn divided_share(points: &Classes, finer_points: &Classes) -> f64 {
    let repeated = points.rows().iter().filter(|rows| rows.len() > 1).count();
    let divided = count_subclasses(points, finer_points).iter().filter(|count| **count > 1).count();
    divided as f64 / repeated.max(1) as f64
}

/// Replaces the team size in the label of each row, so that `make -j 4` and `make -j 8` are both `make -j {n}`.
///
/// Labels that differ only in their numbers have the same shape. A number is replaced only if it equals the size in all
/// labels of that shape, so the 3 of `python3` stays.
pub(super) fn templates(labels: &[String], sizes: &[Option<f64>]) -> Vec<String> {
    // For each shape of label, whether each of its pieces is the size.
    let mut size_flags: BTreeMap<Vec<u8>, Vec<bool>> = BTreeMap::new();
    for (label, size) in labels.iter().zip(sizes) {
        let size = size.unwrap_or_default().to_string();
        // At first every number may be the size. Each label then rules out the numbers that differ from its size.
        let flags = size_flags.entry(label_shape(label)).or_insert_with(|| pieces(label).map(is_digits).collect());
        for (is_size, piece) in flags.iter_mut().zip(pieces(label)) {
            let without_leading_zeros = piece.iter().skip_while(|digit| **digit == b'0');
            *is_size &= without_leading_zeros.eq(size.as_bytes());
        }
    }

    let mut templates = Vec::new();
    for label in labels {
        let mut template = Vec::new();
        for (piece, &is_size) in pieces(label).zip(&size_flags[&label_shape(label)]) {
            template.extend_from_slice(if is_size { b"{n}" } else { piece });
        }
        templates.push(String::from_utf8_lossy(&template).into_owned());
    }
    templates
}

/// Replaces each number in a label by `0`.
fn label_shape(label: &str) -> Vec<u8> {
    pieces(label).map(|piece| if is_digits(piece) { b"0" } else { piece }).collect::<Vec<_>>().concat()
}

/// Replaces the number of a repetition in a label, so that `redis_run1` and `redis_run2` are both `redis_run{i}`.
pub(super) fn without_run_number(label: &str) -> String {
    let mut text = String::new();
    let mut follows_run = false;
    for piece in pieces(label).map(String::from_utf8_lossy) {
        // Text and digits alternate, so the piece after a word such as `run` is its number.
        text.push_str(if follows_run { "{i}" } else { &piece });
        let word = piece.rsplit(|c: char| !c.is_alphabetic()).find(|word| !word.is_empty()).unwrap_or_default();
        follows_run =
            ["run", "rep", "repeat", "trial", "seed", "round"].iter().any(|known| word.eq_ignore_ascii_case(known));
    }
    text
}

/// Splits a label into runs of digits and the text between them.
pub(super) fn pieces(label: &str) -> impl Iterator<Item = &[u8]> {
    label.as_bytes().chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit())
}

fn is_digits(piece: &[u8]) -> bool {
    piece.iter().all(u8::is_ascii_digit)
}

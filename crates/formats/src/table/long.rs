//! Completes *long* tables, which have one measurement per row, so that each row can be read by itself.
//!
//! Three shorthands are expanded: a team size that appears only inside a name such as `redis_8_threads`, a label that
//! is written only in the first row of its curve, and a pair of columns `metric` and `value` that holds many metrics.

use crate::table::cells::{CellValue, DataTable};
use crate::table::column_name::{ColumnName, RANK_PLAIN_WORKERS};
use crate::table::curve_columns::pieces;
use crate::table::measurement_columns::{Columns, LEAST_SIZES, size_candidates};
use crate::table::source::ImportContext;
use crate::table::survey::{Classes, Survey};

/// Returns the table with a size, a full set of labels and one measure in every row.
pub(super) fn expand_shorthands(mut survey: Survey, wanted: &Columns, context: &mut ImportContext) -> Survey {
    for step in [with_size_column, with_repeated_labels, with_one_metric] {
        survey = step(&survey, wanted, context).unwrap_or(survey);
    }
    survey
}

/// Returns the first number in a label that is next to a word for a size, such as `threads`, together with that word.
fn size_in(label: &str) -> Option<(String, i64)> {
    // `pieces` splits only at ASCII digits, so every piece is valid UTF-8.
    let pieces: Vec<&str> = pieces(label).filter_map(|piece| std::str::from_utf8(piece).ok()).collect();
    let tokens = pieces.iter().flat_map(|piece| piece.split(|c: char| !c.is_alphanumeric()));
    let words: Vec<&str> = tokens.filter(|word| !word.is_empty()).collect();

    // `threads_8` is preferred to `8_threads`.
    let size_after_word = words.windows(2).find_map(|pair| parse_size(pair[0], pair[1]));
    if let Some((word, size)) = size_after_word {
        // The dash is a sign in `--workers -1` and `workers=-1`, but not in `workers-1`.
        let is_negative = [' ', '='].iter().any(|separator| label.contains(&format!("{word}{separator}-{size}")));
        return Some((word, if is_negative { -size } else { size }));
    }
    words.windows(2).find_map(|pair| parse_size(pair[1], pair[0]))
}

/// Parses `number` if `word` clearly names a team size.
fn parse_size(word: &str, number: &str) -> Option<(String, i64)> {
    let is_clear_name = ColumnName::new(word).size_rank().is_some_and(|rank| rank <= RANK_PLAIN_WORKERS);
    if !is_clear_name {
        return None;
    }
    Some((word.to_owned(), number.parse().ok()?))
}

/// The team sizes that the labels of a column contain.
struct SizesInLabels {
    /// The word beside the numbers, such as `threads`.
    word: String,
    /// The size in each row.
    sizes: Vec<i64>,
}

/// Returns the sizes in a column, if all its labels hold a size beside the same word, and enough sizes differ.
fn sizes_in_labels(survey: &Survey, column: usize) -> Option<SizesInLabels> {
    let mut words = Vec::new();
    let mut sizes = Vec::new();
    for row in 0..survey.table.rows() {
        let (word, size) = size_in(&survey.text(row, column))?;
        words.push(word);
        sizes.push(size);
    }

    let is_one_word = Classes::new(words.iter().map(|word| word.trim_end_matches('s'))).count == 1;
    let has_enough_sizes = Classes::new(sizes.iter().copied()).count >= LEAST_SIZES;
    if !is_one_word || !has_enough_sizes {
        return None;
    }
    // Of `thread` and `threads`, the plural sorts last.
    Some(SizesInLabels { word: words.into_iter().max()?, sizes })
}

/// Adds a column of sizes if they appear only in names such as `redis_8_threads`.
pub(super) fn with_size_column(survey: &Survey, wanted: &Columns, context: &mut ImportContext) -> Option<Survey> {
    let mut titles = survey.titles();
    let (source, SizesInLabels { word, sizes }) =
        (0..titles.len()).find_map(|column| sizes_in_labels(survey, column).map(|sizes| (column, sizes)))?;
    if survey.find(&word).is_some() {
        return None;
    }

    let is_needed = match &wanted.x {
        Some(x) => *x == word,
        None => size_candidates(survey, &[]).columns.is_empty(),
    };
    // The number in a label such as `agent_3` may be an id.
    if !is_needed || ColumnName::new(&word).is_one_member() {
        return None;
    }

    let mut table = DataTable::new(titles.len() + 1);
    table.separator = survey.table.separator;
    for (row, size) in sizes.iter().enumerate() {
        let cells = (0..titles.len()).map(|column| survey.table.cell(row, column).clone());
        table.push_row(survey.table.positions[row] as usize, cells.chain([CellValue::Int(*size)])).ok()?;
    }

    context.note(format!("{word} is read from the names in {}; --x NAME selects a column", titles[source]));
    titles.push(word);
    Some(Survey::of_table(&titles, table, wanted.decimal))
}

/// Fills in labels that are written only in the first row of each curve, to the left of the size.
fn with_repeated_labels(survey: &Survey, wanted: &Columns, context: &mut ImportContext) -> Option<Survey> {
    let size_column = survey
        .columns
        .iter()
        .position(|column| column.name.size_rank().is_some() && column.sizes() >= Some(LEAST_SIZES))?;
    let sizes = &survey.columns[size_column].numbers;
    let titles = survey.titles();

    // The table is copied only if a column needs filling.
    let mut filled_table = None;
    for (column, title) in titles.iter().enumerate().take(size_column) {
        let cells = survey.table.column(column);
        if !labels_first_rows_only(cells, sizes) {
            continue;
        }

        let table = filled_table.get_or_insert_with(|| survey.table.clone());
        for row in (1..cells.len()).filter(|row| cells[*row].is_nothing()) {
            table.set(row, column, table.cell(row - 1, column).clone());
        }
        context.note(format!("empty cells of {title} take the value above them"));
    }

    Some(Survey::of_table(&titles, filled_table?, wanted.decimal))
}

/// Returns true if a column is mostly empty, and has its labels in the first row and where the `sizes` start again.
fn labels_first_rows_only(cells: &[CellValue], sizes: &[Option<f64>]) -> bool {
    let labelled_rows: Vec<usize> = (0..cells.len()).filter(|row| !cells[*row].is_nothing()).collect();
    let [0, later_rows @ ..] = &labelled_rows[..] else { return false };
    let is_sparse = !later_rows.is_empty() && 2 * labelled_rows.len() <= cells.len();
    is_sparse && later_rows.iter().all(|&row| sizes[row] < sizes[row - 1])
}

/// Returns the metric that the user has named, or else the best measure of speed among the metrics in `column`.
fn choose_metric(survey: &Survey, column: usize, wanted: &Columns) -> Option<String> {
    let metrics = survey.columns[column].values.rows().into_iter().map(|rows| survey.text(rows[0], column));
    let candidates = metrics.filter(|metric| match &wanted.y {
        Some(y) => y == metric,
        None => wanted.kind.is_none() && ColumnName::new(metric).measure().is_some(),
    });
    candidates.min_by_key(|metric| {
        let name = ColumnName::new(metric);
        (name.measure(), name.measure_rank())
    })
}

/// Keeps the rows of the best metric in a table with the columns `metric` and `value`.
fn with_one_metric(survey: &Survey, wanted: &Columns, context: &mut ImportContext) -> Option<Survey> {
    let metric = survey.find("metric")?;
    let value = survey.find("value")?;
    let best_metric = choose_metric(survey, metric, wanted)?;
    if survey.find(&best_metric).is_some() {
        return None;
    }

    let mut titles = survey.titles();
    let mut table = survey.table.clone();
    let other_rows = (0..table.rows()).filter(|row| survey.text(*row, metric) != best_metric);
    table.remove_lines(&other_rows.map(|row| survey.table.positions[row]).collect::<Vec<_>>());

    if wanted.y.is_some() {
        // `--y` names the metric, so the column needs that title to be found later.
        titles[value].clone_from(&best_metric);
    } else if table.rows() < survey.table.rows() {
        context.note(format!("only the rows of the metric {best_metric} are fitted; --y NAME selects another metric"));
    }

    let mut filtered = Survey::of_table(&titles, table, wanted.decimal);
    filtered.columns[value].name = ColumnName::new(&best_metric);
    Some(filtered)
}

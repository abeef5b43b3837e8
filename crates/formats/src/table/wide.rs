//! Wide tables, with a column for each size or for each system, rearranged to one measurement per row.
//!
//! `transposed` handles a header of team sizes, such as `threads,1,2,4`. `stacked` handles a header of systems or
//! repetitions, such as `threads,MySQL,Postgres`. Both work on a `Survey`, which is a table together with what is known
//! about each column.
//!
//! A *size* is the number of workers in a team. A *curve* is the measurements of one system at several sizes. A
//! *caption* is a line of text above the table. The options `--x` and `--y` name the columns of sizes and measurements.

use crate::problem::quantity::duration;
use crate::table::cells::{CellValue, DataTable};
use crate::table::column_name::{ColumnName, Measure};
use crate::table::measurement_columns::{
    Columns, Curves, LEAST_SIZES, grouping, guessed_size, measure_of, one_curve, size_candidates,
};
use crate::table::sized_title::SizedTitle;
use crate::table::source::{ImportContext, SourceFile};
use crate::table::survey::{MAX_COLUMNS, Survey, SurveyedColumn};

/// Title of the added column that records which column a measurement came from.
const SERIES: &str = "column";
/// At most this many lines above a table are read as captions.
const MAX_CAPTIONS: usize = 40;
/// Longest caption that serves as the name of the measure, in bytes.
const MAX_TITLE: usize = 40;
/// A note quotes at most this many characters of a caption.
const MAX_QUOTED_CAPTION: usize = 2 * MAX_TITLE;
/// A column name with this `size_rank` or a higher one only hints at a team size.
const VAGUE_SIZE_RANK: u8 = 9;
/// Index of the column of measurements in a stacked table.
const MEASUREMENT_INDEX: usize = 0;
/// Index of the `SERIES` column in a stacked table that has one.
const SERIES_INDEX: usize = 1;

/// The text above a table.
pub(super) struct Preamble<'a> {
    /// The line number of the header, counted from 1. The header is the line with the names of the columns.
    pub(super) header: usize,
    /// The lines above the header, the nearest first, and then the name of the file.
    captions: Vec<&'a str>,
}

impl<'a> Preamble<'a> {
    /// Reads the lines before `first_row`, which is the number of the first line with data.
    pub(super) fn new(file: &'a SourceFile, first_row: usize) -> Preamble<'a> {
        let text = std::str::from_utf8(&file.bytes).unwrap_or_default();
        // JSON has no captions.
        let is_json = text.trim_start().starts_with(['{', '[']);
        let text = if is_json { "" } else { text };

        let numbered_lines = text.lines().zip(1..first_row);
        let mut lines: Vec<(&str, usize)> =
            numbered_lines.filter(|(line, _)| line.contains(char::is_alphanumeric)).collect();
        let header = lines.pop().map_or(1, |(_, number)| number);

        let mut captions = Vec::new();
        for &(line, _) in lines.iter().rev().take(MAX_CAPTIONS) {
            // A line with `|` is taken as part of an earlier table, where the captions end.
            if line.contains('|') {
                break;
            }
            captions.push(line.trim_matches(|c: char| " \t#*_:,;\"".contains(c)));
        }
        let file_name = file.path.rsplit(['/', '\\']).next().unwrap_or_default();
        captions.push(file_name);
        Preamble { header, captions }
    }

    /// Returns the nearest caption that names a measure. A stray `s` or `h` in prose is not a unit.
    fn measure(&self) -> Option<&'a str> {
        self.captions.iter().copied().find(|line| {
            let name = ColumnName::new(line);
            match name.measure() {
                Some(Measure::Time) => name.has("time runtime duration elapsed seconds ms milliseconds"),
                measure => {
                    matches!(measure, Some(Measure::Rate | Measure::MemberRate | Measure::Speedup | Measure::Latency))
                }
            }
        })
    }

    /// Returns the nearest caption that mentions weak or strong scaling, or else the name of the file.
    pub(super) fn scaling(&self) -> &'a str {
        let caption = self.captions.iter().find(|line| ColumnName::new(line).has("weakscaling strongscaling"));
        caption.or(self.captions.last()).copied().unwrap_or_default()
    }

    /// Returns a column's title with its explanation, if a caption is a legend such as `res01 = MySQL`. Otherwise,
    /// returns the title alone.
    fn label(&self, title: &str) -> String {
        let meaning = self.captions.iter().find_map(|line| line.strip_prefix(title)?.trim_start().strip_prefix('='));
        match meaning.map(str::trim) {
            Some(meaning) => format!("{title} = {meaning}"),
            None => title.to_owned(),
        }
    }
}

/// Returns the columns whose titles have a size and the same word, such as `1 thread` and `2 threads`, if there are
/// enough for a curve. `titles` has an entry for every column.
fn find_sized_columns(titles: &[Option<SizedTitle>]) -> Option<Vec<usize>> {
    let singular =
        |title: &SizedTitle| format!("{} {}", title.word.trim_end_matches('s'), title.measure).to_lowercase();
    let stems: Vec<Option<String>> = titles.iter().map(|title| title.as_ref().map(singular)).collect();
    for first in (0..stems.len()).filter(|&index| stems[index].is_some()) {
        let alike: Vec<usize> = (first..stems.len()).filter(|&index| stems[index] == stems[first]).collect();
        if alike.len() >= LEAST_SIZES {
            return Some(alike);
        }
    }
    None
}

/// Returns true if one of the columns before `end` clearly holds team sizes.
fn has_size_column_before(survey: &Survey, end: usize) -> bool {
    size_candidates(survey, &[]).columns.iter().any(|&index| {
        let column = &survey.columns[index];
        let has_enough_sizes = column.sizes().is_some_and(|count| count >= LEAST_SIZES);
        let has_vague_name = column.name.size_rank().is_some_and(|rank| rank >= VAGUE_SIZE_RANK);
        index < end && !column.is_label() && has_enough_sizes && !has_vague_name
    })
}

/// The name of the quantity that the numbers in a header count, such as `threads`.
struct HeaderQuantity<'a> {
    name: &'a str,
    /// True if the top left cell names both the rows and the columns, as `size/threads` does.
    is_from_split_corner: bool,
}

/// Finds out what the numbers in the header count. `word` is the text that the titles have beside their numbers.
fn header_quantity<'a>(survey: &'a Survey, word: &'a str) -> HeaderQuantity<'a> {
    if !word.is_empty() {
        return HeaderQuantity { name: word, is_from_split_corner: false };
    }

    // Bare numbers get their name from the top left cell.
    let corner = survey.columns[0].title.as_str();
    match corner.rsplit_once(['/', '\\']) {
        Some((_, columns_name)) => HeaderQuantity { name: columns_name.trim(), is_from_split_corner: true },
        None => HeaderQuantity { name: corner, is_from_split_corner: false },
    }
}

/// Returns true if the numbers in the header are the team sizes of the table.
fn header_holds_team_sizes(
    survey: &Survey,
    wanted: &Columns,
    quantity: &HeaderQuantity<'_>,
    first_size_column: usize,
) -> bool {
    let names_team_size = match &wanted.x {
        Some(x) => x == quantity.name,
        None => ColumnName::new(quantity.name).size_rank().is_some(),
    };
    if !names_team_size {
        return false;
    }
    // A column of team sizes takes precedence over the header, unless the top left cell names both directions.
    quantity.is_from_split_corner || !has_size_column_before(survey, first_size_column)
}

/// Swaps rows and columns if the sizes are in the header, as in `threads,1,2,4` or
/// `system,1 thread,2 threads,4 threads`.
pub(super) fn transposed(survey: &Survey, wanted: &Columns, context: &mut ImportContext) -> Option<Survey> {
    let sized_titles: Vec<Option<SizedTitle>> =
        survey.columns.iter().map(|column| SizedTitle::parse(&column.title)).collect();
    let size_columns = find_sized_columns(&sized_titles)?;
    let first_size_column = size_columns[0];
    let last_size_column = *size_columns.last()?;

    // The word is taken from the last title, because the first title may be in the singular: `1 thread`.
    let last_title = sized_titles[last_size_column].as_ref()?;
    let quantity = header_quantity(survey, &last_title.word);
    // Every row becomes a column, and the sizes need one more column.
    let has_too_many_rows = survey.table.rows() >= MAX_COLUMNS;
    // The numbers in `worker 1 time` and `worker 2 time` identify members.
    let has_member_ids = !last_title.measure.is_empty() && ColumnName::new(&last_title.word).is_one_member();
    if has_too_many_rows || has_member_ids || !header_holds_team_sizes(survey, wanted, &quantity, first_size_column) {
        return None;
    }

    let size_title = quantity.name;
    let titles = transposed_titles(survey, size_title, first_size_column);
    let line = *survey.table.positions.first()? as usize;
    let mut table = DataTable::new(titles.len());
    table.separator = survey.table.separator;
    for column in size_columns {
        let size = CellValue::Int(sized_titles[column].as_ref()?.size.into());
        let cells = [size].into_iter().chain(survey.table.column(column).iter().cloned());
        table.push_row(line, cells).ok()?;
    }

    context.note(format!("the numbers in the header are taken as {size_title}, and each row is read as a column"));
    let mut transposed = Survey::of_table(&titles, table, wanted.decimal);
    if !last_title.measure.is_empty() {
        // Every row is a system, whatever its label says, and they all have the measure of the header.
        for column in &mut transposed.columns[1..] {
            column.name = ColumnName::new(&format!("variant {}", last_title.measure));
        }
    }
    Some(transposed)
}

/// Returns the titles of the transposed table: `size_title`, and then a title for each original row, which is made of
/// the row's cells to the left of the sizes.
fn transposed_titles(survey: &Survey, size_title: &str, first_size_column: usize) -> Vec<String> {
    let mut titles = vec![size_title.to_owned()];
    for row in 0..survey.table.rows() {
        let cells: Vec<String> =
            (0..first_size_column).filter_map(|column| survey.table.cell(row, column).text()).collect();
        let label = cells.join(" ");
        if label.is_empty() || titles.contains(&label) {
            let line = survey.table.positions[row];
            titles.push(format!("{label} (line {line})").trim().to_owned());
        } else {
            titles.push(label);
        }
    }
    titles
}

/// A table whose first column holds the measurements of several columns.
pub(super) struct Stacked {
    pub(super) survey: Survey,
    /// The titles of the columns that were stacked.
    pub(super) sources: Vec<String>,
    /// The index of the column that names the source of each row. It is `None` if there is only one source, or if the
    /// sources are repetitions of the same measurement.
    pub(super) series: Option<usize>,
}

/// Returns the columns that the value of `--y` lists, or `None` if one of them does not exist.
fn listed_columns(survey: &Survey, list: &str) -> Option<Vec<usize>> {
    // The title of a single column may itself contain a comma.
    if let Some(column) = survey.find(list) {
        return Some(vec![column]);
    }

    // So may a title in a list, which then takes up several of its parts.
    let mut columns = Vec::new();
    let mut title_parts = Vec::new();
    for part in list.split(',') {
        title_parts.push(part);
        if let Some(column) = survey.find(title_parts.join(",").trim()) {
            columns.push(column);
            title_parts.clear();
        }
    }
    title_parts.is_empty().then_some(columns)
}

/// Chooses the columns of measurements when `--y` is not given. Several columns are chosen if they hold the same
/// measure of different systems.
fn infer_measurement_columns(survey: &Survey, wanted: &Columns, has_measure_caption: bool) -> Option<Vec<usize>> {
    // The columns that group or weight the rows cannot hold measurements.
    let mut reserved = grouping_and_weight_columns(survey, wanted);
    let size_column = find_size_column(survey, wanted, &reserved)?;
    let inferred_grouping = grouping(survey, size_column, &reserved, one_curve(survey));
    reserved.extend(inferred_grouping.by);
    let curves = Curves { survey, x: size_column, rows: inferred_grouping.curves.rows() };

    let system_columns = find_system_columns(&curves, &reserved);
    let is_measure_known = has_measure_caption || has_durations(survey, &system_columns);

    let mut measures = curves.measures(&reserved);
    if let Some(kind) = wanted.kind {
        measures.retain(|(_, measure)| measure.suits(kind));
    }
    let Some(&(best_column, best_measure)) = measures.first() else {
        let has_result_column = survey.columns.iter().any(names_a_result);
        return if has_result_column { None } else { Some(system_columns) };
    };

    // Beside the results of several systems, a speedup only compares those systems, so the results are preferred.
    if best_measure == Measure::Speedup && is_measure_known && system_columns.len() > 1 {
        return Some(system_columns);
    }

    // Take the best column together with the columns that have the same measure and a similar name.
    let best_name = &survey.columns[best_column].name;
    measures.retain(|&(column, measure)| measure == best_measure && survey.columns[column].name.is_peer(best_name));
    Some(measures.iter().map(|&(column, _)| column).collect())
}

/// Returns the columns that the user has chosen to group or weight the rows, and a column called `weight`.
fn grouping_and_weight_columns(survey: &Survey, wanted: &Columns) -> Vec<usize> {
    let names = wanted.by.iter().chain(&wanted.weight);
    let mut columns: Vec<usize> = names.filter_map(|name| survey.find(name)).collect();
    if let Some(weights) = survey.find("weight").or_else(|| survey.find("weights")) {
        columns.push(weights);
    }
    columns
}

/// Returns the column that `--x` names, or else the likeliest column of team sizes that is not `reserved`.
fn find_size_column(survey: &Survey, wanted: &Columns, reserved: &[usize]) -> Option<usize> {
    if let Some(name) = &wanted.x {
        return survey.find(name);
    }
    let best_candidate = size_candidates(survey, reserved).columns.first().copied();
    best_candidate.or_else(|| guessed_size(survey, reserved))
}

/// Returns the columns that vary with the team size and whose titles may name a system, such as `MySQL`.
fn find_system_columns(curves: &Curves<'_>, reserved: &[usize]) -> Vec<usize> {
    let mut system_columns = Vec::new();
    for (index, column) in curves.survey.columns.iter().enumerate() {
        // The span is the ratio of the highest to the lowest value. It is infinite if no curve has two values.
        let span = curves.span(index);
        let varies = span > 1.0 && span.is_finite();
        let has_other_role = index == curves.x || reserved.contains(&index);
        if varies && !has_other_role && may_be_system(column) {
            system_columns.push(index);
        }
    }
    system_columns
}

/// Returns true if a column's title could be the name of a system, because the column has no other evident role.
fn may_be_system(column: &SurveyedColumn) -> bool {
    let name = &column.name;
    let is_title_a_number = column.title.parse::<f64>().is_ok();
    let names_a_figure = name.is_figure() && !is_title_a_number;
    let is_count = column.sizes().is_some() && (name.size_rank().is_some() || name.is_work());

    // A column `run` numbers the runs, whereas `run 1` holds the results of one run. pandas calls its row numbers
    // `Unnamed: 0`.
    let is_one_of_numbered_columns = column.title.contains(char::is_numeric) && !name.has("unnamed");
    let is_run_number = name.is_repetition() && !is_one_of_numbered_columns;
    !(column.is_label() || names_a_figure || is_count || is_run_number)
}

fn names_a_result(column: &SurveyedColumn) -> bool {
    column.name.is_amount() || column.name.is_accuracy() || column.name.measure().is_some()
}

/// Returns true if each of the columns has at least one cell with a unit of time.
fn has_durations(survey: &Survey, columns: &[usize]) -> bool {
    columns.iter().all(|column| survey.table.column(*column).iter().any(is_duration))
}

fn is_duration(cell: &CellValue) -> bool {
    cell.number().is_none() && cell.text().is_some_and(|text| duration(&text).is_ok())
}

/// Returns true if the titles number repetitions with the same word, as `run 1` and `run 2` do.
fn are_repetitions(titles: &[String]) -> bool {
    let word_of = |title: &str| SizedTitle::parse(title).map(|sized| sized.word);
    let first_word = titles.first().and_then(|title| word_of(title));
    titles.iter().all(|title| {
        let Some(word) = word_of(title) else { return false };
        let names_repetition = ColumnName::new(&word).has("run rep repetition trial attempt try");
        names_repetition && first_word.as_ref() == Some(&word)
    })
}

/// A clue to the kind of measurement, for columns whose kind follows neither from `--kind` nor from their titles.
#[derive(Clone, Copy, PartialEq, Eq)]
enum KindClue<'a> {
    /// The cells have units of time.
    TimeUnits,
    /// This caption names a measure.
    Caption(&'a str),
    /// No clue is needed, or none was found.
    Absent,
}

/// Looks for a clue to the kind of measurement in `chosen_columns`, which must not be empty.
fn find_kind_clue<'a>(
    survey: &Survey,
    wanted: &Columns,
    chosen_columns: &[usize],
    preamble: &Preamble<'a>,
) -> KindClue<'a> {
    let first_column = chosen_columns[0];
    let name = &survey.columns[first_column].name;
    let is_kind_known = wanted.kind.is_some() || measure_of(survey, first_column).is_some() || name.is_figure();
    if is_kind_known {
        return KindClue::Absent;
    }
    if has_durations(survey, chosen_columns) {
        return KindClue::TimeUnits;
    }
    if name.is_accuracy() {
        return KindClue::Absent;
    }
    preamble.measure().map_or(KindClue::Absent, KindClue::Caption)
}

/// Stacks the columns that `--y` lists, or else the columns that hold the same measure. Returns `None` if the table
/// needs no change.
pub(super) fn stacked(
    survey: &Survey,
    wanted: &Columns,
    preamble: &Preamble<'_>,
    path: &str,
    context: &mut ImportContext,
) -> Option<Stacked> {
    let chosen_columns = match &wanted.y {
        Some(list) => listed_columns(survey, list)?,
        None => infer_measurement_columns(survey, wanted, preamble.measure().is_some())?,
    };
    let first_column = &survey.columns[*chosen_columns.first()?];
    let clue = find_kind_clue(survey, wanted, &chosen_columns, preamble);
    if chosen_columns.len() == 1 && clue == KindClue::Absent {
        return None;
    }

    let sources: Vec<String> = chosen_columns.iter().map(|&column| survey.columns[column].title.clone()).collect();
    if wanted.kind.is_none() && has_mixed_kinds(survey, &chosen_columns) {
        let message = format!("{} are different kinds of measurement", summarise_titles(&sources));
        context.bad(path, preamble.header, "", message, "--y with columns of one kind, or --kind");
    }
    let has_series = sources.len() > 1 && !are_repetitions(&sources);
    note_inferences(wanted, &sources, has_series, clue, context);

    let title = measurement_title(wanted, &sources, has_series, clue, path);
    let (titles, table) = stack_columns(survey, &chosen_columns, title, has_series, preamble)?;
    let mut stacked_survey = Survey::of_table(&titles, table, wanted.decimal);
    stacked_survey.columns[MEASUREMENT_INDEX].name = measurement_name(clue, preamble, first_column);
    if has_series {
        // The names of the sources are labels, even if they look like numbers.
        stacked_survey.columns[SERIES_INDEX].is_numeric = false;
    }
    Some(Stacked { survey: stacked_survey, sources, series: has_series.then_some(SERIES_INDEX) })
}

/// Tells the user which columns were stacked without `--y`, and which caption gave the kind of measurement.
fn note_inferences(
    wanted: &Columns,
    sources: &[String],
    has_series: bool,
    clue: KindClue<'_>,
    context: &mut ImportContext,
) {
    if wanted.y.is_none() && sources.len() > 1 {
        let summary = summarise_titles(sources);
        let role = if has_series { "one curve each" } else { "repetitions" };
        context.note(format!("{summary} are read as {role}; --y NAME,.. selects columns"));
    }
    if let KindClue::Caption(caption) = clue {
        let shown: String = caption.chars().take(MAX_QUOTED_CAPTION).collect();
        context.note(format!("the kind of measurement is taken from {shown:?}; --kind changes it"));
    }
}

/// Returns the title of the stacked measurements: the value of `--y`, or else a short caption that covers several
/// systems, or else the list of sources.
fn measurement_title(wanted: &Columns, sources: &[String], has_series: bool, clue: KindClue<'_>, path: &str) -> String {
    if let Some(list) = &wanted.y {
        return list.clone();
    }
    if let KindClue::Caption(caption) = clue {
        let is_file_name = path.ends_with(caption);
        if has_series && caption.len() <= MAX_TITLE && !is_file_name {
            return caption.to_owned();
        }
    }
    summarise_titles(sources)
}

/// Returns the name that decides which kind of measurement the stacked column is read as.
fn measurement_name(clue: KindClue<'_>, preamble: &Preamble<'_>, first_column: &SurveyedColumn) -> ColumnName {
    match clue {
        KindClue::TimeUnits => ColumnName::new("time"),
        KindClue::Caption(caption) => ColumnName::new(caption),
        KindClue::Absent => match member_rate_caption(preamble, first_column) {
            Some(caption) => ColumnName::new(caption),
            None => first_column.name.clone(),
        },
    }
}

/// Lists up to three titles, and shortens a longer list to `a, b and 2 more`.
fn summarise_titles(titles: &[String]) -> String {
    match titles {
        [one, other, rest @ ..] if rest.len() > 1 => format!("{one}, {other} and {} more", rest.len()),
        _ => titles.join(", "),
    }
}

/// Returns true if the columns hold different kinds of measurement, such as a time and a rate.
fn has_mixed_kinds(survey: &Survey, columns: &[usize]) -> bool {
    let kind = |column: usize| measure_of(survey, column).and_then(Measure::kind);
    columns.iter().any(|&column| kind(column) != kind(columns[0]))
}

/// Returns the caption if it declares the column to be a rate per team member. Such a caption applies even with
/// `--kind`, which cannot express that kind of rate.
fn member_rate_caption<'a>(preamble: &Preamble<'a>, column: &SurveyedColumn) -> Option<&'a str> {
    let caption = preamble.measure()?;
    let applies = !column.name.is_figure() && ColumnName::new(caption).measure() == Some(Measure::MemberRate);
    applies.then_some(caption)
}

/// Returns the titles and the rows of a table in which the chosen columns lie one below another. A row has the
/// measurement, then the name of its source column if `has_series`, and then the cells of all other columns.
fn stack_columns(
    survey: &Survey,
    chosen_columns: &[usize],
    measurement_title: String,
    has_series: bool,
    preamble: &Preamble<'_>,
) -> Option<(Vec<String>, DataTable)> {
    let other_columns: Vec<usize> =
        (0..survey.columns.len()).filter(|column| !chosen_columns.contains(column)).collect();
    let mut titles = vec![measurement_title];
    if has_series {
        titles.push(SERIES.to_owned());
    }
    titles.extend(other_columns.iter().map(|&column| survey.columns[column].title.clone()));

    let mut table = DataTable::new(titles.len());
    table.separator = survey.table.separator;
    for &column in chosen_columns {
        let series_label = CellValue::from_text(&preamble.label(&survey.columns[column].title));
        for (row, measurement) in survey.bare_cells(column).into_iter().enumerate() {
            let mut cells = vec![measurement];
            if has_series {
                cells.push(series_label.clone());
            }
            cells.extend(other_columns.iter().map(|&other| survey.table.cell(row, other).clone()));
            table.push_row(survey.table.positions[row] as usize, cells).ok()?;
        }
    }
    Some((titles, table))
}

//! Reads the rows of a table of graded answers.

use std::collections::BTreeSet;

use crate::problem::quantity::duration;
use crate::problem::{TimeUnit, plural};
use crate::table::answers::attempts;
use crate::table::answers::graded::{AnswerUsage, GradedAnswer, grade, outcome};
use crate::table::answers::layout::{AnswerLayout, text_of};
use crate::table::answers::names::{
    self, ATTEMPT_COUNTS, ATTEMPTS, MODELS, OTHER_MODELS, OTHER_TASKS, REPEATS, TASKS, named,
};
use crate::table::cells::{CellValue, DataTable};
use crate::table::commas::Commas;
use crate::table::measurement_columns::listed;
use crate::table::name_words::words;
use crate::table::source::{ImportContext, SourceFile};
use crate::table::team_runs;
use crate::table::{format, totals, units};

/// Among this many leading columns, all are read. Later columns are read only if they have known names.
const MAX_UNKNOWN_COLUMNS: usize = 30;
/// The largest number of tokens, seconds or dollars in one cell.
const MAX_AMOUNT: f64 = 1e9;

/// The indices of the columns with the amounts that an answer used.
#[derive(Clone, Copy)]
struct AmountColumns {
    input_tokens: Option<usize>,
    output_tokens: Option<usize>,
    seconds: Option<usize>,
    cost: Option<usize>,
    /// The unit in the name of the column `seconds`.
    time_unit: Option<TimeUnit>,
}

impl AmountColumns {
    /// Takes the column with the best name for each amount.
    fn find(names: &[String]) -> AmountColumns {
        let [input_tokens, output_tokens, seconds, cost] =
            names::amounts(names).map(|columns| columns.first().copied());
        let time_unit = seconds.and_then(|column| units::stated_in(&words(&names[column])));
        AmountColumns { input_tokens, output_tokens, seconds, cost, time_unit }
    }

    fn all(self) -> [Option<usize>; 4] {
        [self.input_tokens, self.output_tokens, self.seconds, self.cost]
    }
}

/// The columns that give the `task`, the `answer`, the `grade` and the `model`, as far as there are any.
pub type ColumnRoles = Vec<(&'static str, Vec<String>)>;

/// Reads the answers of a table, and reports every column and cell that cannot be used.
pub fn read(file: &SourceFile, context: &mut ImportContext) -> (Vec<GradedAnswer>, ColumnRoles) {
    let Some(all_names) = format::names(file, context) else { return Default::default() };
    if let Some(evidence) = team_runs::evidence(file) {
        context.bad(&file.path, 1, "", format!("{evidence}, not like one answer; {}", team_runs::COMMANDS), "");
        return Default::default();
    }

    let known = names::all_known(&all_names);
    check_columns(file, &all_names, &known, context);
    if !context.problems.is_empty() {
        return Default::default();
    }

    let names = names_to_read(&all_names, known);
    let mut table = read_without_totals(file, &names, context);

    let amounts = AmountColumns::find(&names);
    let is_attempt_log = !named(&names, &[ATTEMPTS, ATTEMPT_COUNTS]).is_empty();
    if is_attempt_log {
        table.replace(names::grades(&names)[0], outcome_as_grade);
    }

    let layout = AnswerLayout::infer(&table, &names, context);
    normalize_numbers(&mut table, &names, amounts, context);
    let attempt = find_attempt_column(&table, &names, &layout);

    let rows = AnswerRows { path: &file.path, table: &table, names: &names, layout: &layout, amounts, attempt };
    let mut answers: Vec<GradedAnswer> = layout.rows.iter().filter_map(|&row| rows.read_answer(row, context)).collect();
    let count_column = if context.problems.is_empty() { rows.arrange_attempts(&mut answers, context) } else { None };

    let mut used_columns: Vec<usize> = layout.used().collect();
    used_columns.extend(amounts.all().into_iter().chain([attempt, count_column]).flatten());
    rows.note_unused_columns(&all_names, &used_columns, context);
    rows.note_ungraded_rows(context);
    (answers, rows.roles())
}

/// Returns the names of the `known` columns and of the leading columns, in the order of the file.
fn names_to_read(all_names: &[String], known: Vec<usize>) -> Vec<String> {
    let leading = 0..all_names.len().min(MAX_UNKNOWN_COLUMNS);
    let columns: BTreeSet<usize> = known.into_iter().chain(leading).collect();
    columns.into_iter().map(|column| all_names[column].clone()).collect()
}

/// Returns the column that numbers the attempts. It must have a whole number in the row of every answer.
fn find_attempt_column(table: &DataTable, names: &[String], layout: &AnswerLayout) -> Option<usize> {
    let numbers_all_rows =
        |&column: &usize| layout.rows.iter().all(|&row| whole_number(table.cell(row, column)).is_some());
    named(names, &[ATTEMPTS]).into_iter().find(numbers_all_rows)
}

/// Reads the columns called `names`, and leaves out a row of totals with a note.
fn read_without_totals(file: &SourceFile, names: &[String], context: &mut ImportContext) -> DataTable {
    let mut table = format::read_comparable(file, names, context);
    let total_lines = totals::single(&table.totals);
    if !total_lines.is_empty() {
        context.note(totals::left_out(&total_lines));
        table.remove_lines(&total_lines);
    }
    table
}

/// Replaces an outcome such as `timeout` by 0 or 1, and keeps any other cell.
fn outcome_as_grade(cell: &CellValue) -> CellValue {
    match cell.text().and_then(|text| outcome(&text)) {
        Some(is_right) => CellValue::Int(is_right.into()),
        None => cell.clone(),
    }
}

fn whole_number(cell: &CellValue) -> Option<u32> {
    text_of(cell)?.trim().trim_end_matches(".0").parse().ok()
}

/// Reports missing and duplicate columns. `known` has the indices of the columns with known names.
fn check_columns(file: &SourceFile, names: &[String], known: &[usize], context: &mut ImportContext) {
    let unknown: Vec<String> =
        (0..names.len()).filter(|column| !known.contains(column)).map(|column| names[column].clone()).collect();
    let others = if unknown.is_empty() { String::new() } else { format!("; not recognised: {}", listed(&unknown)) };

    let tasks = named(names, &[TASKS, OTHER_TASKS]);
    if tasks.is_empty() {
        let expected = "a column called task, question or problem (rename it; --columns is for recordings)";
        context.bad(&file.path, 1, "task", format!("no column names the task{others}"), expected);
    }
    if names::grades(names).is_empty() {
        let expected = "a column called right or correct, with 1 or 0, and a row for each answer; if the rows \
                        are model calls, name their times with --columns start=NAME,end=NAME";
        context.bad(&file.path, 1, "right", format!("no column says whether an answer is right{others}"), expected);
    }

    for &column in known {
        let name = &names[column];
        if names.iter().filter(|other| *other == name).count() > 1 {
            context.bad(&file.path, 1, "", format!("two columns are named {name}"), "unique names");
        }
    }
    if named(names, &[MODELS, OTHER_MODELS]).is_empty() {
        context.note("no column is called model, so all answers count as those of one model");
    }
}

/// Converts decimal commas and thousands separators.
fn normalize_numbers(table: &mut DataTable, names: &[String], amounts: AmountColumns, context: &mut ImportContext) {
    let columns = amounts.all().map(|column| column.map_or(&[][..], |column| table.column(column)));
    let inferred = Commas::infer_all(&columns, table.separator, None);

    // The amounts are input tokens, output tokens, seconds and cost. Only the tokens are whole numbers.
    let holds_counts = [true, true, false, false];
    for ((column, inferred), is_count) in amounts.all().into_iter().zip(inferred).zip(holds_counts) {
        let Some(column) = column else { continue };
        let notation =
            if is_count { inferred.of_counts(table.column(column)).or_thousands() } else { inferred.or_decimals() };
        context.notes.extend(notation.in_words(&names[column]));
        table.replace(column, |cell| notation.plain(cell));
    }
}

/// A table whose layout is known, from which the answers are read.
struct AnswerRows<'a> {
    path: &'a str,
    table: &'a DataTable,
    names: &'a [String],
    layout: &'a AnswerLayout,
    amounts: AmountColumns,
    /// The column that numbers the attempts at a task.
    attempt: Option<usize>,
}

impl AnswerRows<'_> {
    /// Rewrites a log of retries so that each answer is one attempt, and each series of attempts is one task. Returns
    /// the column that counts the attempts of each row, if there is one.
    fn arrange_attempts(&self, answers: &mut Vec<GradedAnswer>, context: &mut ImportContext) -> Option<usize> {
        let rows = &self.layout.rows;
        attempts::join_series(answers, &self.run_labels(), context);

        // The column of counts must have a value, except in JSON. There a list of attempts reads as an empty cell, so
        // an empty column is accepted too.
        let is_json = self.table.separator.is_none();
        let is_usable = |&column: &usize| is_json || rows.iter().any(|&row| self.text(row, column).is_some());
        let column = named(self.names, &[ATTEMPT_COUNTS]).into_iter().find(is_usable)?;

        // If tasks have several rows and a column numbers them, then the rows are single attempts already.
        let mut seen = BTreeSet::new();
        let has_one_row_each =
            answers.iter().all(|answer| seen.insert((&answer.task, &answer.model, &answer.settings)));
        if !has_one_row_each && !named(self.names, &[ATTEMPTS]).is_empty() {
            return None;
        }

        let counts: Vec<_> = rows.iter().map(|&row| whole_number(self.table.cell(row, column))).collect();
        attempts::expand_counts(answers, &self.names[column], &counts, context);
        // The expansion may have created numbered attempts, which the first call could not see.
        attempts::join_series(answers, &[], context);
        Some(column)
    }

    /// Returns a label for each row that tells repeated runs of a task apart, from columns such as `seed` and `epoch`.
    fn run_labels(&self) -> Vec<String> {
        let mut columns = named(self.names, &[REPEATS]);
        columns.retain(|&column| Some(column) != self.attempt);

        let mut labels = Vec::new();
        for &row in &self.layout.rows {
            let values: Vec<String> = columns.iter().filter_map(|&column| self.text(row, column)).collect();
            labels.push(values.join("\n"));
        }
        labels
    }

    /// Lists the columns of the file, which has `all_names`, that are not among the `used_columns` of the table.
    fn note_unused_columns(&self, all_names: &[String], used_columns: &[usize], context: &mut ImportContext) {
        let used_names: Vec<&String> = used_columns.iter().map(|&column| &self.names[column]).collect();
        let unused: Vec<String> = all_names.iter().filter(|name| !used_names.contains(name)).cloned().collect();
        if !unused.is_empty() {
            context.note(format!("columns not used: {}", listed(&unused)));
        }
    }

    fn note_ungraded_rows(&self, context: &mut ImportContext) {
        let ungraded = self.table.column(self.layout.grade).iter().filter(|cell| text_of(cell).is_none()).count();
        if ungraded > 0 {
            context.note(format!("left out: {} without a grade; write 0 if they are wrong", plural(ungraded, "row")));
        }
    }

    /// Returns the names of the columns in each role.
    fn roles(&self) -> ColumnRoles {
        let AnswerLayout { task, answer, grade, model, settings, .. } = self.layout;
        let roles = [
            ("task", task.clone()),
            ("answer", Vec::from_iter(*answer)),
            ("grade", vec![*grade]),
            ("model", model.iter().chain(settings).copied().collect()),
        ];
        roles
            .into_iter()
            .filter(|(_, columns)| !columns.is_empty())
            .map(|(role, columns)| (role, columns.into_iter().map(|column| self.names[column].clone()).collect()))
            .collect()
    }

    fn text(&self, row: usize, column: usize) -> Option<String> {
        text_of(self.table.cell(row, column))
    }

    /// Reports a cell that cannot be used.
    fn report_cell(&self, row: usize, column: usize, expected: &str, context: &mut ImportContext) {
        let shown = if self.table.cell(row, column).is_stand_in() {
            "a list or a long text".to_owned()
        } else if let Some(text) = self.text(row, column) {
            format!("\"{text}\"")
        } else {
            "no value".to_owned()
        };
        context.bad(self.path, self.table.positions[row] as usize, &self.names[column], shown, expected);
    }

    fn read_amount(&self, row: usize, column: usize, context: &mut ImportContext) -> Option<f64> {
        let text = self.text(row, column)?;
        let mut amount = CellValue::from_text(text.trim_start_matches('$')).number();
        // Only a time may have a unit.
        if self.amounts.seconds == Some(column) {
            let seconds_per_unit = self.amounts.time_unit.map_or(1.0, TimeUnit::seconds);
            amount = amount.map(|number| number * seconds_per_unit).or_else(|| duration(&text).ok());
        }

        let amount = amount.filter(|amount| (0.0..=MAX_AMOUNT).contains(amount));
        if amount.is_none() {
            self.report_cell(row, column, "a number from 0 to 1e9, or an empty cell", context);
        }
        amount
    }

    /// Reads one row and reports its invalid cells. Returns `None` if the grade is missing or invalid.
    fn read_answer(&self, row: usize, context: &mut ImportContext) -> Option<GradedAnswer> {
        let layout = self.layout;
        let task: Vec<String> = layout.task.iter().map(|&column| self.text(row, column).unwrap_or_default()).collect();
        let has_task = task.last().is_some_and(|part| !part.is_empty());
        let model = layout.model.and_then(|column| self.text(row, column));
        let grade_text = self.text(row, layout.grade)?;
        let is_right = grade(&grade_text);

        if !has_task && let Some(&column) = layout.task.last() {
            self.report_cell(row, column, "the name of a task", context);
        }
        if let Some(column) = layout.model
            && (model.is_none() || self.table.cell(row, column).is_stand_in())
        {
            self.report_cell(row, column, "the name of a model", context);
        }
        if is_right.is_none() {
            self.report_cell(row, layout.grade, "right or wrong: 1 or 0, true or false, C or I", context);
        }

        let [input_tokens, output_tokens, seconds, cost] =
            self.amounts.all().map(|column| column.and_then(|column| self.read_amount(row, column, context)));
        let settings = layout
            .settings
            .iter()
            .filter_map(|&column| Some(format!("{}={}", self.names[column], self.text(row, column)?)));
        Some(GradedAnswer {
            task: task.join("\n"),
            model,
            settings: settings.collect::<Vec<_>>().join(" "),
            attempt: self.attempt.and_then(|column| whole_number(self.table.cell(row, column))),
            is_right: is_right?,
            text: layout.answer.and_then(|column| self.text(row, column)),
            usage: AnswerUsage { input_tokens, output_tokens, seconds, cost, ..AnswerUsage::default() },
        })
    }
}

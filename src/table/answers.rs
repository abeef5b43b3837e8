//! Tables of graded answers: one row for each answer of a model to a task.

use std::collections::BTreeSet;

use crate::problem::plural;
use crate::problem::quantity::duration;
use crate::table::cells::{CellValue, DataTable};
use crate::table::commas::Commas;
use crate::table::measurement_columns::{listed, plain};
use crate::table::source::{Head, ImportContext, SourceFile, extension};
use crate::table::{format, totals};

/// One graded answer.
#[derive(Clone, Debug)]
pub(crate) struct GradedAnswer {
    pub(crate) task: String,
    /// `None` if the source names no models.
    pub(crate) model: Option<String>,
    pub(crate) is_right: bool,
    /// The text that a vote compares.
    pub(crate) text: Option<String>,
    pub(crate) usage: AnswerUsage,
}

/// What an answer took, as far as it was recorded.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct AnswerUsage {
    pub(crate) input_tokens: Option<f64>,
    pub(crate) output_tokens: Option<f64>,
    pub(crate) seconds: Option<f64>,
    pub(crate) cost: Option<f64>,
}

impl AnswerUsage {
    pub(crate) fn tokens(&self) -> Option<f64> {
        self.input_tokens.into_iter().chain(self.output_tokens).reduce(|sum, tokens| sum + tokens)
    }

    /// Returns the cost at these prices per million tokens, if any tokens are known.
    pub(crate) fn cost_at(&self, input: f64, output: f64) -> Option<f64> {
        self.tokens()?;
        Some((self.input_tokens.unwrap_or(0.0) * input + self.output_tokens.unwrap_or(0.0) * output) * 1e-6)
    }

    /// Applies `combine` to the values of each field.
    pub(crate) fn combined(all: &[AnswerUsage], combine: impl Fn(Vec<Option<f64>>) -> Option<f64>) -> AnswerUsage {
        let field = |read: fn(&AnswerUsage) -> Option<f64>| combine(all.iter().map(read).collect());
        AnswerUsage {
            input_tokens: field(|it| it.input_tokens),
            output_tokens: field(|it| it.output_tokens),
            seconds: field(|it| it.seconds),
            cost: field(|it| it.cost),
        }
    }
}

/// The columns, in the order of [`NAMES`].
#[derive(Clone, Copy, PartialEq, Eq)]
enum AnswerColumn {
    Task,
    Right,
    Model,
    Text,
    Input,
    Output,
    Seconds,
    Cost,
}

/// The usual names of each column, best first.
#[rustfmt::skip]
const NAMES: [&[&str]; 8] = [
    &["task id", "question id", "problem id", "instance id", "task", "question", "problem", "item id", "item", "qid",
        "doc id", "example id", "case id", "sample id", "instance", "example", "case", "prompt id", "prompt", "id"],
    &["right", "correct", "is correct", "is right", "correctness", "passed", "pass", "resolved", "solved", "success",
        "exact match", "score", "grade", "accuracy", "acc", "reward"],
    &["model", "model name", "model id", "llm", "profile", "engine"],
    &["answer", "final answer", "extracted answer", "model answer", "predicted answer", "prediction", "pred", "choice"],
    &["input tokens", "prompt tokens", "tokens in", "usage input tokens", "usage prompt tokens"],
    &["output tokens", "completion tokens", "tokens out", "usage output tokens", "usage completion tokens", "tokens"],
    &["seconds", "time s", "latency s", "duration s", "elapsed s", "total time", "duration", "latency", "elapsed"],
    &["cost", "cost usd", "usd", "total cost"],
];
/// The first names of [`AnswerColumn::Right`] occur in no other kind of table.
const DISTINCT_NAMES: usize = 5;
/// Columns of recorded runs and of plans.
#[rustfmt::skip]
const OF_OTHER_TABLES: &[&str] = &[
    "start", "started", "start time", "started at", "start us", "timestamp", "ts", "end", "end time", "agent", "span id",
    "depends on", "dependencies",
];
const TABLE_EXTENSIONS: &[&str] = &["csv", "tsv", "txt", "xlsx", "json", "jsonl", "ndjson", "parquet"];

const RIGHT: &[&str] = &["true", "t", "yes", "y", "c", "correct", "right", "pass", "passed", "ok", "wahr", "vrai"];
const WRONG: &[&str] = &["false", "f", "no", "n", "i", "incorrect", "wrong", "fail", "failed", "falsch", "faux"];

/// Returns whether a grade such as `1`, `false` or `C` means right, or `None` if it is neither right nor wrong.
pub(crate) fn grade(text: &str) -> Option<bool> {
    let word = text.trim().to_lowercase();
    match word.replace(',', ".").parse::<f64>() {
        Ok(number) => [(0.0, false), (1.0, true)].iter().find(|it| (number - it.0).abs() < 1e-9).map(|it| it.1),
        Err(_) if RIGHT.contains(&word.as_str()) => Some(true),
        Err(_) => WRONG.contains(&word.as_str()).then_some(false),
    }
}

/// Returns a name without its case and separators: `is_correct` and `isCorrect` are the same.
fn bare(name: &str) -> String {
    plain(name).replace([' ', '(', ')', '?'], "")
}

fn named<'a>(names: &'a [String], known: &[&str]) -> Option<&'a String> {
    let forms: Vec<String> = names.iter().map(|name| bare(name)).collect();
    known.iter().find_map(|known| forms.iter().position(|form| *form == bare(known))).map(|place| &names[place])
}

fn find(names: &[String], column: AnswerColumn) -> Option<&String> {
    named(names, NAMES[column as usize])
}

/// Returns true if a file is meant as a table of answers, although it may lack a column.
pub(crate) fn is_answer_table(head: &Head<'_>) -> bool {
    let extension = extension(head.path);
    if !extension.is_empty() && !TABLE_EXTENSIONS.contains(&extension.as_str()) {
        return false;
    }
    let names = format::names_of(head);
    let [task, right, model, text] = [AnswerColumn::Task, AnswerColumn::Right, AnswerColumn::Model, AnswerColumn::Text]
        .map(|column| find(&names, column));
    let found = [task, right, model, text].iter().flatten().count();
    let is_distinct = named(&names, &NAMES[AnswerColumn::Right as usize][..DISTINCT_NAMES]).is_some();
    // A pilot may have one such column, such as a timestamp.
    let foreign = OF_OTHER_TABLES.iter().filter(|name| named(&names, &[name]).is_some()).count();
    if foreign > usize::from(is_distinct || text.is_some()) && !(is_distinct && text.is_some()) {
        return false;
    }
    if is_distinct && (found > 1 || !extension.is_empty()) {
        return true;
    }
    // A plan lists each task once.
    let repeats_tasks = |task: &String| {
        let file = SourceFile { path: head.path.to_owned(), bytes: head.start.to_vec() };
        let table = format::read(&file, std::slice::from_ref(task), &mut ImportContext::default());
        let tasks: Vec<String> = table.column(0).iter().filter_map(CellValue::text).collect();
        3 * tasks.iter().collect::<BTreeSet<_>>().len() <= 2 * tasks.len() && !tasks.is_empty()
    };
    found > 2 || found == 2 && task.is_none_or(repeats_tasks)
}

/// Reads the answers of a table, and reports every column and cell that cannot be used.
pub(crate) fn read(file: &SourceFile, reading: &mut ImportContext) -> Vec<GradedAnswer> {
    let Some(names) = format::names(file, reading) else { return Vec::new() };
    let chosen = NAMES.map(|known| named(&names, known));
    check_columns(file, &names, &chosen, reading);
    if !reading.problems.is_empty() {
        return Vec::new();
    }
    let wanted: Vec<String> = chosen.iter().flatten().map(|name| (*name).clone()).collect();
    let mut rows = AnswerRows { path: &file.path, table: format::read(file, &wanted, reading), chosen };
    rows.settle_numbers(reading);
    let is_named = |row: usize| rows.text(row, AnswerColumn::Model).is_some();
    let has_models = (0..rows.table.rows()).any(is_named);
    if let Some(name) = chosen[AnswerColumn::Model as usize].filter(|_| !has_models) {
        reading.note(format!("the column {name} is empty, so all answers count as those of one model"));
    }
    let totals = totals::single(&rows.table.totals);
    if !totals.is_empty() {
        reading.note(totals::left_out(&totals));
    }
    let (mut answers, mut ungraded) = (Vec::new(), 0);
    for row in (0..rows.table.rows()).filter(|&row| !totals.contains(&rows.table.positions[row])) {
        match rows.text(row, AnswerColumn::Right) {
            Some(verdict) => answers.extend(rows.answer(row, &verdict, has_models, reading)),
            None => ungraded += 1,
        }
    }
    if ungraded > 0 {
        reading.note(format!("left out: {} without a grade; write 0 if they are wrong", plural(ungraded, "row")));
    }
    answers
}

fn check_columns(file: &SourceFile, names: &[String], chosen: &[Option<&String>; 8], reading: &mut ImportContext) {
    let unused: Vec<String> = names.iter().filter(|name| !chosen.contains(&Some(name))).cloned().collect();
    let others = if unused.is_empty() { String::new() } else { format!("; not recognised: {}", listed(&unused)) };
    for (column, name, what, expected) in [
        (AnswerColumn::Task, "task", "names the task", "a column called task, question or problem"),
        (
            AnswerColumn::Right,
            "right",
            "says whether an answer is right",
            "a column called right or correct, with 1 or 0",
        ),
    ] {
        if chosen[column as usize].is_none() {
            reading.bad(&file.path, 1, name, format!("no column {what}{others}"), expected);
        }
    }
    for name in chosen.iter().flatten().filter(|name| names.iter().filter(|other| other == *name).count() > 1) {
        reading.bad(&file.path, 1, "", format!("two columns are named {name}"), "unique names");
    }
    if chosen[AnswerColumn::Model as usize].is_none() {
        reading.note("no column is called model, so all answers count as those of one model");
    }
    if !unused.is_empty() {
        reading.note(format!("columns not used: {}", listed(&unused)));
    }
}

struct AnswerRows<'a> {
    path: &'a str,
    /// The columns of `chosen` that exist, in that order.
    table: DataTable,
    chosen: [Option<&'a String>; 8],
}

impl AnswerRows<'_> {
    fn place(&self, column: AnswerColumn) -> Option<usize> {
        self.chosen[column as usize].map(|_| self.chosen[..column as usize].iter().flatten().count())
    }

    fn name(&self, column: AnswerColumn) -> &str {
        self.chosen[column as usize].map_or("", String::as_str)
    }

    fn text(&self, row: usize, column: AnswerColumn) -> Option<String> {
        let cell = self.table.cell(row, self.place(column)?);
        cell.text().filter(|_| !cell.is_word_for_nothing())
    }

    /// Converts decimal commas and thousands separators.
    fn settle_numbers(&mut self, reading: &mut ImportContext) {
        for column in [AnswerColumn::Input, AnswerColumn::Output, AnswerColumn::Seconds, AnswerColumn::Cost] {
            let Some(place) = self.place(column) else { continue };
            let (cells, separator) = (self.table.column(place), self.table.separator);
            let is_count = matches!(column, AnswerColumn::Input | AnswerColumn::Output);
            let notation = match Commas::infer(cells, separator, None) {
                Commas::Unclear if is_count => Commas::Thousands,
                Commas::Unclear => Commas::Decimal,
                Commas::UnclearPoints if is_count => Commas::Decimal,
                Commas::UnclearPoints => Commas::Absent,
                notation => notation,
            };
            reading.notes.extend(notation.in_words(self.name(column)));
            self.table.replace(place, |cell| notation.plain(cell));
        }
    }

    fn bad(&self, row: usize, column: AnswerColumn, expected: &str, reading: &mut ImportContext) {
        let shown = self.text(row, column).map_or("no value".to_owned(), |text| format!("\"{text}\""));
        reading.bad(self.path, self.table.positions[row] as usize, self.name(column), shown, expected);
    }

    fn amount(&self, row: usize, column: AnswerColumn, reading: &mut ImportContext) -> Option<f64> {
        let text = self.text(row, column)?;
        let with_unit = || duration(&text).ok().filter(|_| column == AnswerColumn::Seconds);
        let amount = CellValue::from_text(text.trim_start_matches('$')).number().or_else(with_unit);
        let amount = amount.filter(|amount| (0.0..=1e9).contains(amount));
        if amount.is_none() {
            self.bad(row, column, "a number from 0 to 1e9, or an empty cell", reading);
        }
        amount
    }

    fn answer(&self, row: usize, verdict: &str, has_models: bool, reading: &mut ImportContext) -> Option<GradedAnswer> {
        let (task, model) = (self.text(row, AnswerColumn::Task), self.text(row, AnswerColumn::Model));
        let is_right = grade(verdict);
        for (is_missing, column, expected) in [
            (task.is_none(), AnswerColumn::Task, "the name of a task, of at most 512 bytes"),
            (model.is_none() && has_models, AnswerColumn::Model, "the name of a model"),
            (is_right.is_none(), AnswerColumn::Right, "right or wrong: 1 or 0, true or false, C or I"),
        ] {
            if is_missing {
                self.bad(row, column, expected, reading);
            }
        }
        let [input_tokens, output_tokens, seconds, cost] =
            [AnswerColumn::Input, AnswerColumn::Output, AnswerColumn::Seconds, AnswerColumn::Cost]
                .map(|column| self.amount(row, column, reading));
        let usage = AnswerUsage { input_tokens, output_tokens, seconds, cost };
        Some(GradedAnswer { task: task?, model, is_right: is_right?, text: self.text(row, AnswerColumn::Text), usage })
    }
}

//! The usual names of the columns in a table of graded answers, and the test of whether a file is such a table.
//!
//! A graded answer is one reply of a model to a task, with a *grade* that says whether the reply is right. Each list
//! has the best name first.

use std::collections::BTreeSet;

use crate::problem::TimeUnit;
use crate::table::answers::graded::{grade, outcome};
use crate::table::cells::CellValue;
use crate::table::column_vocabulary::{self, ColumnRole, NameScope};
use crate::table::source::{Head, ImportContext, SourceFile, inner_extension};
use crate::table::survey::plain;
use crate::table::{format, units};

/// Names that are separated by `|`.
pub(super) type KnownNames = &'static str;

pub(super) const TASKS: KnownNames = "task id|question id|problem id|instance id|task|question|problem|item id|item|qid|\
    doc id|example id|case id|sample id|instance|example|case|prompt id|prompt|id";
/// Further names of the task, which do not suggest that a file is a table of answers.
pub(super) const OTHER_TASKS: KnownNames = "doc hash|unique id|test id|test idx|query id|ticket id|ticket|pr id|pr number|\
    pull request|issue id|issue|bug id|test name|test case|query|input|uid|idx|index";
/// Names of the task that may also number the rows, the answers to a task, or the wordings of a prompt.
pub(super) const VAGUE_TASKS: KnownNames =
    "sample id|instance|item|example|case|prompt id|prompt|id|unique id|query|input|uid|idx|index";
/// Names of a set of tasks. Task ids may repeat between sets.
pub(super) const TASK_SETS: KnownNames =
    "dataset|dataset name|benchmark|task name|eval name|suite|subject|subset|split|data source|exam|contest|year";
/// Names that may mean a set of tasks, but may also describe the answer, as the category of an error does.
pub(super) const VAGUE_SETS: KnownNames = "category|source|topic|domain";
pub(super) const GRADES: KnownNames = "right|correct|is correct|is right|correctness|passed|pass|resolved|solved|success|\
    exact match|score|grade|accuracy|acc|reward";
/// The names in [`GRADES`] that occur in no other kind of table.
const UNAMBIGUOUS_GRADES: KnownNames = "right|correct|is correct|is right|correctness";
pub(super) const MODELS: KnownNames = "model|model name|model id|llm|profile|engine";
/// Names for the members of a panel, which do not suggest that a file is a table of answers.
pub(super) const OTHER_MODELS: KnownNames = "reviewer|reviewer model|voter";
/// Names of the grade in a log of numbered attempts.
const OUTCOMES: KnownNames = "status|result|outcome|test result|ok";
/// Names of a grade that comes from running tests. Unlike `OUTCOMES`, they do not occur in logs of model calls.
const TEST_GRADES: KnownNames = "passed|pass|solved|resolved|tests passed|test passed|all passed|is solved";
/// Names of the answer that may also repeat the grade.
pub(super) const VERDICTS: KnownNames = "verdict|vote|decision";
/// Settings under which a model counts as a different model.
pub(super) const SETTINGS: KnownNames = "temperature|top p|reasoning effort|effort|thinking|thinking budget|max tokens|\
    system prompt|prompt version|prompt variant|num fewshot|shots|provider|quantization|solver|method|strategy|config";
pub(super) const ANSWERS: KnownNames =
    "final answer|extracted answer|model answer|predicted answer|prediction|pred|filtered resps|answer|choice";
/// Further names of the answer, which do not suggest that a file is a table of answers.
pub(super) const OTHER_ANSWERS: KnownNames =
    "parsed answer|extracted|predicted|guess|response|model output|model response|output|completion|generation";
pub(super) const REFERENCES: KnownNames =
    "target|reference|gold|gold answer|ground truth|expected|expected answer|correct answer|reference answer|gt";
/// Ways to grade one reply.
pub(super) const FILTERS: KnownNames = "filter|scorer|metric|grader|judge|judge model|extractor|evaluator";
/// Numbers of the answers to a task.
pub(super) const REPEATS: KnownNames =
    "repeat|epoch|rep|repetition|trial|attempt|sample|sample idx|sample index|run|run id|seed|rollout";
/// Columns that put the answers to a task in order.
pub(super) const ATTEMPTS: KnownNames = "attempt|attempt number|attempt no|attempt num|attempt index|attempt idx|try|try no|\
    try number|retry|retry count|retry number|round|round number|repair round|iteration|iter|revision|trial";
/// The number of attempts, in a table with one row for each task.
pub(super) const ATTEMPT_COUNTS: KnownNames = "attempts|num attempts|n attempts|attempt count|attempts used|total attempts|\
    tries|num tries|retries|num retries|n retries|retry count|attempt|attempt number";
/// Input tokens, output tokens, seconds and cost.
const AMOUNTS: [ColumnRole; 4] =
    [ColumnRole::InputTokens, ColumnRole::OutputTokens, ColumnRole::Duration, ColumnRole::Cost];
/// Names that are typical of other kinds of table: recorded runs and plans.
const OF_OTHER_TABLES: KnownNames =
    "start|started|start time|started at|start us|timestamp|ts|end|end time|agent|span id|depends on|dependencies";
const TABLE_EXTENSIONS: &[&str] = &["csv", "tsv", "txt", "xlsx", "json", "jsonl", "ndjson", "parquet"];

/// Returns a name without its case and separators: `is_correct` and `isCorrect` are the same.
fn normalize_name(name: &str) -> String {
    // Other signs matter: `% correct` is not a grade.
    column_vocabulary::fold_keeping(name, |c| !c.is_whitespace() && !"_-.[]()?".contains(c)).collect()
}

/// Returns the indices of the columns that have one of the `known` names, the best first.
pub(super) fn named(names: &[String], known: &[KnownNames]) -> Vec<usize> {
    let forms: Vec<String> = names.iter().map(|name| normalize_name(name)).collect();
    let known = known.iter().flat_map(|list| list.split('|')).map(normalize_name);
    known.filter_map(|known| forms.iter().position(|form| *form == known)).collect()
}

/// Returns the indices of the columns that may hold the grade.
pub(super) fn grades(names: &[String]) -> Vec<usize> {
    let by_name = named_grades(names);
    if by_name.is_empty() && !named(names, &[ATTEMPTS, ATTEMPT_COUNTS]).is_empty() {
        named(names, &[TEST_GRADES, OUTCOMES])
    } else {
        by_name
    }
}

/// Returns the columns whose names say that they hold a grade. Inspect's data frames have `score_NAME` beside `epoch`.
fn named_grades(names: &[String]) -> Vec<usize> {
    let has_epochs = !named(names, &["epoch"]).is_empty();
    let scores = (0..names.len()).filter(|&index| has_epochs && plain(&names[index]).starts_with("score "));
    named(names, &[GRADES]).into_iter().chain(scores).collect()
}

/// Returns the indices of the columns with input tokens, output tokens, seconds and cost, each with the best first.
pub(super) fn amounts(names: &[String]) -> [Vec<usize>; 4] {
    AMOUNTS.map(|role| {
        let known = column_vocabulary::names(role, NameScope::AnswerTable);
        let with_unit = if role == ColumnRole::Duration { durations_with_unit(names, known) } else { Vec::new() };
        [with_unit, named(names, known)].concat()
    })
}

/// Returns the indices of the columns whose name is a unit of time, or one of the `stems` followed by a unit.
fn durations_with_unit(names: &[String], stems: &[&str]) -> Vec<usize> {
    let forms: Vec<String> = names.iter().map(|name| normalize_name(name)).collect();
    let is_unit = |form: &String| TimeUnit::from_word(form).is_some_and(|unit| unit.name() == form);
    let mut columns = Vec::from_iter(forms.iter().position(is_unit));

    // A bare `time` may be a time stamp, so it is not among the stems.
    for stem in ["time"].iter().chain(stems).map(|stem| normalize_name(stem)) {
        let has_stem_and_unit = |&column: &usize| {
            units::after_stem(&forms[column], &stem).is_some() && !units::is_minimum(&names[column], names)
        };
        columns.extend((0..names.len()).find(has_stem_and_unit));
    }
    columns
}

/// Returns the indices of all columns with a known name.
pub(super) fn all_known(names: &[String]) -> Vec<usize> {
    let task_columns = named(names, &[TASKS, OTHER_TASKS, TASK_SETS]);
    let model_columns = named(names, &[MODELS, SETTINGS]);
    let answer_columns = named(names, &[ANSWERS, OTHER_ANSWERS, REFERENCES]);
    let other_columns = named(names, &[FILTERS, REPEATS, OTHER_MODELS, VERDICTS, ATTEMPTS, ATTEMPT_COUNTS]);
    [task_columns, model_columns, answer_columns, other_columns, amounts(names).concat(), grades(names)].concat()
}

/// Returns true for a name such as `correct`, which says that its value is a grade.
pub(crate) fn is_grade_name(name: &str) -> bool {
    !named(&[name.to_owned()], &[GRADES]).is_empty()
}

/// Returns true if a file is meant as a table of answers, although it may lack a column.
pub fn is_answer_table(head: &Head<'_>) -> bool {
    let extension = inner_extension(head.path);
    if !extension.is_empty() && !TABLE_EXTENSIONS.contains(&extension.as_str()) {
        return false;
    }

    let header = TableHead { head, names: format::names_of(head) };
    let [task, model, answer] = [TASKS, MODELS, ANSWERS].map(|known| header.find_column(&[known]));
    let grade = named_grades(&header.names).first().copied();
    let known_count = [task, grade, model, answer].iter().flatten().count();
    let has_unambiguous_grade = header.has(&[UNAMBIGUOUS_GRADES]);

    // A foreign column is typical of other kinds of table. Test results may have one, such as a timestamp.
    let foreign_count = named(&header.names, &[OF_OTHER_TABLES]).len();
    if foreign_count <= 1 && header.has_test_results() {
        return true;
    }
    if foreign_count > max_foreign_columns(has_unambiguous_grade, answer.is_some()) {
        return false;
    }

    let has_table_extension = !extension.is_empty();
    if has_unambiguous_grade && (known_count > 1 || has_table_extension) {
        return true;
    }
    if header.is_attempt_log(task) {
        return true;
    }

    // A log of calls may keep their replies. With reference answers, the user has more likely forgotten the grades.
    if grade.is_none() && !header.has(&[REFERENCES]) && header.has_timed_calls() {
        return false;
    }

    // Otherwise the result depends on how many of the task, the grade, the model and the answer have a column.
    match known_count {
        0 | 1 => false,
        2 if grade.is_none() && answer.is_none() && header.has_timed_calls() => false,
        2 => !header.may_be_plan(),
        _ => true,
    }
}

/// Returns how many columns that are typical of other kinds of table a table of answers may have.
fn max_foreign_columns(has_unambiguous_grade: bool, has_answer: bool) -> usize {
    if has_unambiguous_grade && has_answer {
        return usize::MAX;
    }
    if has_unambiguous_grade || has_answer {
        return 1;
    }
    0
}

/// The start of a file that may be a table of answers, with the names of its columns.
struct TableHead<'h, 'a> {
    head: &'h Head<'a>,
    names: Vec<String>,
}

impl TableHead<'_, '_> {
    fn find_column(&self, known: &[KnownNames]) -> Option<usize> {
        named(&self.names, known).first().copied()
    }

    fn has(&self, known: &[KnownNames]) -> bool {
        self.find_column(known).is_some()
    }

    /// Returns the non-empty cells of a column. The last may be cut off, because the head can end inside a cell.
    fn texts(&self, column: usize) -> Vec<String> {
        let file = SourceFile { path: self.head.path.to_owned(), bytes: self.head.start.to_vec() };
        let table = format::read(&file, &self.names[column..=column], &mut ImportContext::default());
        table.column(0).iter().filter_map(CellValue::text).collect()
    }

    /// Returns true if the table has a column of tasks and, like a plan, lists most tasks only once.
    fn may_be_plan(&self) -> bool {
        let task_columns = named(&self.names, &[TASKS]);
        !task_columns.is_empty() && !task_columns.iter().any(|&column| self.repeats_tasks(column))
    }

    /// Returns true if the rows have a time stamp beside their duration, as in a log of calls.
    fn has_timed_calls(&self) -> bool {
        let [_, _, durations, _] = amounts(&self.names);
        let stamp = self.find_column(&[
            "time|datetime|logged at|created at|ended at|finished at",
            "start|started|start time|started at|timestamp|ts|end|end time",
        ]);
        stamp.is_some_and(|stamp| durations.iter().any(|&duration| duration != stamp))
    }

    /// Returns true for tasks with a column of grades such as `passed` or `attempt 1`.
    fn has_test_results(&self) -> bool {
        if !self.has(&[TASKS, OTHER_TASKS]) || self.has(&["title|depends on|dependencies|span id"]) {
            return false;
        }

        // Without a column that numbers or counts the attempts, each attempt must have a column of its own.
        let test_grades = if self.has(&[ATTEMPTS, ATTEMPT_COUNTS]) { TEST_GRADES } else { "attempt 1|try 1|round 1" };
        let Some(column) = self.find_column(&[test_grades]) else { return false };
        let mut texts = self.texts(column);
        // The last cell may be cut off.
        texts.pop();
        !texts.is_empty() && texts.iter().all(|text| grade(text).is_some())
    }

    /// Returns true for a log of numbered attempts with their outcomes. `task` is the best column of `TASKS`.
    fn is_attempt_log(&self, task: Option<usize>) -> bool {
        let Some(attempt) = self.find_column(&[ATTEMPTS]) else { return false };
        let Some(&grade) = grades(&self.names).first() else { return false };
        if !self.has(&[TASKS, OTHER_TASKS]) {
            return false;
        }
        // Numbered trials with a column such as `score` are enough evidence, whatever the cells hold.
        let is_named_as_grade = !named(&self.names[grade..=grade], &[GRADES]).is_empty();
        if is_named_as_grade && self.has(&["trial"]) {
            return true;
        }

        // The status of a model call is "ok" or a number, but never "passed".
        let outcomes = self.texts(grade);
        if outcomes.iter().any(|text| text.to_lowercase().starts_with("pass")) {
            return true;
        }

        // The last cell is skipped, because it may be cut off.
        let all_are_outcomes = outcomes.iter().rev().skip(1).all(|text| outcome(text).is_some());
        all_are_outcomes && task.is_some_and(|task| self.repeats_tasks(task) && self.has_unique_attempts(task, attempt))
    }

    /// Returns true if the tasks have at least 1.5 rows on average.
    fn repeats_tasks(&self, task: usize) -> bool {
        let tasks = self.texts(task);
        let distinct_count = tasks.iter().collect::<BTreeSet<_>>().len();
        !tasks.is_empty() && 2 * tasks.len() >= 3 * distinct_count
    }

    /// Returns true if no two rows have the same task and the same attempt number.
    fn has_unique_attempts(&self, task: usize, attempt: usize) -> bool {
        let mut seen = BTreeSet::new();
        self.texts(task).into_iter().zip(self.texts(attempt)).all(|pair| seen.insert(pair))
    }
}

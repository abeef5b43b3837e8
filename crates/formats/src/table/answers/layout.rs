//! Decides which columns of a table name the task, the answer, the grade and the model.
//!
//! Names only give the candidates: `task` may be a benchmark, `answer` the reference, and `id` the number of a row. The
//! contents decide, mostly by grouping the rows by a candidate column and comparing the groups.
//!
//! The *reference* is the correct answer to a task. A *grade* says whether an answer is right. Some tools grade each
//! reply in several *ways*, such as "strict" and "flexible", and write one row for each way. The column that names the
//! way is called a *filter*. A *sample* is the answers of one model to one task. A *doubt* is a warning that the role
//! of a column was guessed.

use std::collections::BTreeSet;

use crate::engine::number;
use crate::problem::{one_line, plural};
use crate::table::answers::graded::grade;
use crate::table::answers::names::{
    self, ANSWERS, ATTEMPTS, FILTERS, KnownNames, MODELS, OTHER_ANSWERS, OTHER_MODELS, OTHER_TASKS, REFERENCES,
    REPEATS, SETTINGS, TASK_SETS, TASKS, VAGUE_SETS, VAGUE_TASKS, VERDICTS,
};
use crate::table::cells::{CellValue, DataTable};
use crate::table::source::ImportContext;
use crate::table::survey::Classes;

/// The maximum number of ways of grading that a warning lists.
const MAX_LISTED_WAYS: usize = 4;

/// Returns true if `part` is at least `percent` % of `whole`.
fn is_at_least_percent(part: usize, percent: u64, whole: usize) -> bool {
    100 * part as u64 >= percent * whole as u64
}

/// Returns true if `part` is at most `percent` % of `whole`.
fn is_at_most_percent(part: usize, percent: u64, whole: usize) -> bool {
    100 * part as u64 <= percent * whole as u64
}

/// Returns the text of a cell, unless it is empty or a word such as `NaN`.
pub(super) fn text_of(cell: &CellValue) -> Option<String> {
    if cell.is_word_for_nothing() { None } else { cell.text() }
}

/// The indices of the columns by their role, and the rows that are answers.
pub(super) struct AnswerLayout {
    /// The columns that together identify a task. The last column must have a value in every row.
    pub(super) task: Vec<usize>,
    pub(super) answer: Option<usize>,
    pub(super) grade: usize,
    pub(super) model: Option<usize>,
    /// Settings, such as the temperature, under which the model counts as a different model.
    pub(super) settings: Vec<usize>,
    /// The columns that name the way of grading, if replies are graded in several ways.
    filters: Vec<usize>,
    pub(super) rows: Vec<usize>,
}

impl AnswerLayout {
    /// Infers the layout, and warns about guesses. The table must have candidates for the task and the grade.
    pub(super) fn infer(table: &DataTable, names: &[String], context: &mut ImportContext) -> AnswerLayout {
        // Each step relies on the columns and rows that the earlier steps chose. `choose_grade` sets `grade`.
        let mut sheet = AnswerSheet { table, names, rows: (0..table.rows()).collect(), grade: 0, doubts: Vec::new() };
        sheet.choose_grade();
        let model = sheet.choose_model(context);
        let mut task = sheet.named_task(model);
        let filters = sheet.keep_one_way_of_grading(&task, model);
        let settings = sheet.choose_settings(&task, model);

        let model_columns: Vec<usize> = model.iter().chain(&settings).copied().collect();
        sheet.refine_task(&mut task, &model_columns);
        let answer = sheet.choose_answer(&sheet.group_by_all(&task));

        for doubt in &sheet.doubts {
            context.warn("columns-guessed", one_line(doubt));
        }
        AnswerLayout { task, answer, grade: sheet.grade, model, settings, filters, rows: sheet.rows }
    }

    /// Returns the indices of all columns that have a role.
    pub(super) fn used(&self) -> impl Iterator<Item = usize> {
        let single = self.answer.into_iter().chain(self.model).chain([self.grade]);
        self.task.iter().chain(&self.settings).chain(&self.filters).copied().chain(single)
    }
}

// In this file, the classes of rows are called groups.
impl Classes {
    /// Returns true if there are several models, and each group has rows of only one model, as when rows are grouped by
    /// the id of a run.
    fn separates(&self, models: &Classes) -> bool {
        models.count > 1 && self.and(models).count == self.count
    }

    /// Returns true if the groups have at least 1.5 rows on average, as the answers of a model to a task usually do.
    fn has_repeats(&self) -> bool {
        is_at_least_percent(self.of_row.len(), 150, self.count)
    }

    /// Returns true if at least four in five groups have the same number of rows.
    fn is_balanced(&self) -> bool {
        let mut sizes = vec![0; self.count];
        for &group in &self.of_row {
            sizes[group] += 1;
        }
        sizes.sort_unstable();
        sizes.chunk_by(|a, b| a == b).any(|same| is_at_least_percent(same.len(), 80, self.count))
    }

    /// Compares the `values` of the rows within each group. Only the rows for which `is_selected` is true take part.
    fn compare_within(&self, values: &Classes, is_selected: impl Fn(usize) -> bool) -> Comparison {
        let mut first_values = vec![None; self.count];
        let mut compared = BTreeSet::new();
        let mut differing = BTreeSet::new();
        for (row, &group) in self.of_row.iter().enumerate().filter(|(row, _)| is_selected(*row)) {
            let value = values.of_row[row];
            let Some(first_value) = first_values[group] else {
                first_values[group] = Some(value);
                continue;
            };
            compared.insert(group);
            if value != first_value {
                differing.insert(group);
            }
        }
        Comparison { compared: compared.len(), differing: differing.len() }
    }
}

/// The result of comparing the values of a column within each group of rows.
struct Comparison {
    /// The number of groups that have at least two rows to compare.
    compared: usize,
    /// The number of groups whose rows do not all have the same value.
    differing: usize,
}

impl Comparison {
    /// Returns true if over nine in ten of the compared groups have a single value.
    fn mostly_agrees(&self) -> bool {
        !is_at_least_percent(self.differing, 10, self.compared)
    }
}

/// The state of the search for further columns that tell tasks apart.
struct TaskSearch {
    /// The rows grouped by the task columns that are chosen so far.
    tasks: Classes,
    /// Whether the rows of each group in `tasks` have the same correct answer, or `None` without evidence.
    tasks_agree: Option<bool>,
    /// The rows grouped by model and settings.
    models: Classes,
    /// The rows grouped by the columns that number repeated answers, such as `epoch`.
    repeat_numbers: Classes,
}

impl TaskSearch {
    /// Returns true if the repeat numbers identify each row within its group.
    fn numbers_each_row(&self, groups: &Classes) -> bool {
        self.repeat_numbers.count > 1 && groups.and(&self.repeat_numbers).count == groups.of_row.len()
    }

    /// Returns true if many rows have the same task, model and repeat number as another row.
    fn has_duplicate_rows(&self) -> bool {
        self.repeat_numbers.count > 1 && self.tasks.and(&self.models).and(&self.repeat_numbers).has_repeats()
    }
}

/// A column that may tell tasks apart.
struct TaskCandidate {
    column: usize,
    /// True if the name of the column, such as `id` or `category`, may be that of a task or a set of tasks.
    has_task_like_name: bool,
    /// The number of distinct values in the column.
    value_count: usize,
    /// The tasks that result if the column becomes part of the task.
    finer_tasks: Classes,
}

impl TaskCandidate {
    /// Returns true if the column identifies a task without the help of other columns.
    fn is_sufficient(&self) -> bool {
        self.value_count == self.finer_tasks.count
    }
}

/// The evidence about a candidate column in the numbers and sizes of the groups that the column makes.
struct SplitShape {
    /// The rows grouped by the current task columns and the model.
    samples: Classes,
    /// The samples if the candidate becomes part of the task.
    finer_samples: Classes,
    /// True if the column makes at least 1.5 times as many tasks, whose samples have several rows and mostly one size.
    splits_evenly: bool,
    /// True if there are suspiciously few tasks: an average sample has more rows than there are tasks.
    has_few_tasks: bool,
}

impl SplitShape {
    fn new(candidate: &TaskCandidate, search: &TaskSearch) -> SplitShape {
        let samples = search.tasks.and(&search.models);
        let finer_samples = candidate.finer_tasks.and(&search.models);
        let adds_many_tasks = is_at_least_percent(candidate.finer_tasks.count, 150, search.tasks.count);
        let splits_evenly = finer_samples.has_repeats() && adds_many_tasks && finer_samples.is_balanced();

        let row_count = samples.of_row.len();
        // This is `row_count / samples.count > search.tasks.count`, without a division.
        let has_few_tasks = row_count > samples.count * search.tasks.count;
        SplitShape { samples, finer_samples, splits_evenly, has_few_tasks }
    }
}

/// Returns true if the current "tasks" look like benchmarks, and the values of `candidate` like their questions.
fn looks_like_questions_of_benchmarks(candidate: &TaskCandidate, benchmarks: &Classes) -> bool {
    let questions = &candidate.finer_tasks;
    // An average benchmark has more questions than there are benchmarks.
    let has_many_questions = questions.count > benchmarks.count * benchmarks.count;
    candidate.is_sufficient() && questions.has_repeats() && questions.is_balanced() && has_many_questions
}

/// Whether a column tells tasks apart, judged by its contents.
enum DividesTasks {
    Yes,
    Maybe,
    No,
}

/// A table while its layout is inferred.
struct AnswerSheet<'a> {
    table: &'a DataTable,
    names: &'a [String],
    /// The rows of the table that are used. A row in a `Classes` is a position in this list.
    rows: Vec<usize>,
    /// The column of grades.
    grade: usize,
    doubts: Vec<String>,
}

impl AnswerSheet<'_> {
    /// Returns the columns that have one of the `known` names.
    fn columns_named(&self, known: &[KnownNames]) -> Vec<usize> {
        names::named(self.names, known)
    }

    fn joined_names(&self, columns: &[usize]) -> String {
        columns.iter().map(|&column| self.names[column].as_str()).collect::<Vec<_>>().join(" + ")
    }

    fn texts(&self, column: usize) -> impl Iterator<Item = Option<String>> {
        self.rows.iter().map(move |&row| text_of(self.table.cell(row, column)))
    }

    fn grades(&self, column: usize) -> Vec<Option<bool>> {
        self.texts(column).map(|text| grade(&text?)).collect()
    }

    /// Groups the rows by their value in a column.
    fn group_by(&self, column: usize) -> Classes {
        Classes::new(self.texts(column))
    }

    /// Divides groups further by a column.
    fn split(&self, groups: &Classes, column: usize) -> Classes {
        groups.and(&self.group_by(column))
    }

    fn single_group(&self) -> Classes {
        Classes::new(self.rows.iter().map(|_| ()))
    }

    /// Groups the rows by their values in several columns.
    fn group_by_all<'c>(&self, columns: impl IntoIterator<Item = &'c usize>) -> Classes {
        columns.into_iter().fold(self.single_group(), |groups, &column| self.split(&groups, column))
    }

    /// Returns true if at least nine in ten values of a column are grades. A column `correct` may instead hold the
    /// correct option.
    fn holds_grades(&self, column: usize) -> bool {
        let graded = self.grades(column).iter().flatten().count();
        graded > 0 && is_at_least_percent(graded, 90, self.texts(column).flatten().count())
    }

    /// Chooses the first candidate column that holds grades, and drops the rows in which that column is empty.
    fn choose_grade(&mut self) {
        let candidates = names::grades(self.names);
        let usable: Vec<usize> = candidates.iter().copied().filter(|&column| self.holds_grades(column)).collect();
        self.grade = usable.first().copied().unwrap_or(candidates[0]);

        let grades = self.grades(self.grade);
        for &rival in usable.iter().skip(1) {
            let pairs = grades.iter().zip(self.grades(rival));
            let conflicts = pairs.filter(|(a, b)| a.is_some() && b.is_some() && *a != b).count();
            if conflicts > 0 {
                let chosen = &self.names[self.grade];
                let other = &self.names[rival];
                let rows = plural(conflicts, "row");
                self.doubts.push(format!(
                    "{chosen} is read as the grade, but {other} differs in {rows}; remove {chosen} to use that"
                ));
            }
        }

        self.rows.retain(|&row| text_of(self.table.cell(row, self.grade)).is_some());
    }

    /// Returns the column that names the model, unless that column is empty.
    fn choose_model(&self, context: &mut ImportContext) -> Option<usize> {
        let column = *self.columns_named(&[MODELS, OTHER_MODELS]).first()?;
        if self.table.column(column).iter().all(|cell| text_of(cell).is_none()) {
            let name = &self.names[column];
            context.note(format!("the column {name} is empty, so all answers count as those of one model"));
            return None;
        }
        Some(column)
    }

    /// Returns the columns of settings that vary among the answers of one model to one task.
    fn choose_settings(&self, task: &[usize], model: Option<usize>) -> Vec<usize> {
        let mut settings = self.columns_named(&[SETTINGS]);
        let samples = self.group_by_all(task.iter().chain(&model));
        settings.retain(|&column| self.split(&samples, column).count > samples.count);
        settings
    }

    /// Chooses the task columns among the columns with telling names, such as `dataset` and `question_id`.
    fn named_task(&self, model: Option<usize>) -> Vec<usize> {
        let candidates = self.columns_named(&[TASKS, OTHER_TASKS]);
        let vague = self.columns_named(&[VAGUE_TASKS]);
        let models = self.group_by_all(&model);

        // A task column has several values, repeats some, and shares them between models.
        let looks_like_task = |&column: &usize| {
            let values = self.group_by(column);
            let has_several_values = values.count > 1;
            let repeats_values = values.count < self.rows.len();
            has_several_values && repeats_values && !values.separates(&models)
        };
        let best_column = candidates.iter().copied().find(looks_like_task).unwrap_or(candidates[0]);

        let mut task_columns = vec![best_column];
        let mut tasks = self.group_by(best_column);
        let clearly_named = candidates.into_iter().filter(|column| !vague.contains(column));
        for column in clearly_named.chain(self.columns_named(&[TASK_SETS])) {
            let values = self.group_by(column);
            let finer_tasks = tasks.and(&values);
            // A column that gives each row a task of its own, although the tasks already agree, only numbers the rows.
            let is_row_number =
                finer_tasks.count == self.rows.len() && self.correct_answers_agree(&tasks) == Some(true);
            if finer_tasks.count > tasks.count && !values.separates(&models) && !is_row_number {
                let is_sufficient = values.count == finer_tasks.count;
                add_to_task(&mut task_columns, column, is_sufficient);
                tasks = finer_tasks;
            }
        }
        task_columns
    }

    /// Returns whether over nine in ten groups have a single correct answer, in which case each group is probably one
    /// task. Returns `None` without evidence.
    ///
    /// The reference decides if the table has one. Otherwise the answers that are graded right are compared. Right
    /// answers in prose differ anyway, so they are evidence only if they agree.
    fn correct_answers_agree(&self, groups: &Classes) -> Option<bool> {
        if let Some(&reference) = self.columns_named(&[REFERENCES]).first() {
            let comparison = groups.compare_within(&self.group_by(reference), |_| true);
            return (comparison.compared > 0).then_some(comparison.mostly_agrees());
        }

        let answer_columns = self.columns_named(&[ANSWERS]);
        answer_columns.into_iter().any(|column| self.right_answers_agree(groups, column)).then_some(true)
    }

    /// Returns true if the right answers in `column` mostly agree within the groups, but not across the whole table.
    fn right_answers_agree(&self, groups: &Classes, column: usize) -> bool {
        let grades = self.grades(self.grade);
        let is_right = |row: usize| grades[row] == Some(true);
        let values = self.group_by(column);

        // An answer such as "a" may be right in every task, and then agreement proves nothing.
        let varies_overall = self.single_group().compare_within(&values, is_right).differing > 0;
        varies_overall && groups.compare_within(&values, is_right).mostly_agrees()
    }

    /// Where rows grade the same replies in several ways, keeps the first way. Returns the columns that name the ways.
    fn keep_one_way_of_grading(&mut self, task: &[usize], model: Option<usize>) -> Vec<usize> {
        let mut filters = Vec::new();
        for column in self.columns_named(&[FILTERS]) {
            let samples = self.group_by_all(task.iter().chain(&model));
            let ways = self.group_by(column);
            if samples.and(&ways).count > samples.count {
                self.keep_first_way(column, &samples, &ways);
                filters.push(column);
            }
        }
        filters
    }

    /// Keeps only the rows of the first way of grading in each sample, and warns about that. `column` names the ways.
    fn keep_first_way(&mut self, column: usize, samples: &Classes, ways: &Classes) {
        let mut first_way_of_sample = vec![usize::MAX; samples.count];
        for (&sample, &way) in samples.of_row.iter().zip(&ways.of_row) {
            first_way_of_sample[sample] = first_way_of_sample[sample].min(way);
        }

        let (kept_ways, other_ways): (Vec<usize>, Vec<usize>) =
            (0..ways.count).partition(|way| first_way_of_sample.contains(way));
        let kept = self.describe_ways(column, ways, &kept_ways);
        let others = self.describe_ways(column, ways, &other_ways);
        let name = &self.names[column];
        self.doubts.push(format!(
            "rows that differ in {name} grade the same reply, so only {kept} is used, and not {others}; to use \
             another, keep only its rows"
        ));

        let is_kept = |&row: &usize| ways.of_row[row] == first_way_of_sample[samples.of_row[row]];
        self.rows = (0..self.rows.len()).filter(is_kept).map(|row| self.rows[row]).collect();
    }

    /// Lists the `selected` ways of grading, as in `"strict" (40 % right), "flexible" (55 % right)`.
    fn describe_ways(&self, column: usize, ways: &Classes, selected: &[usize]) -> String {
        let grades = self.grades(self.grade);
        let mut descriptions = Vec::new();
        for &way in selected.iter().take(MAX_LISTED_WAYS) {
            let rows: Vec<usize> = (0..grades.len()).filter(|&row| ways.of_row[row] == way).collect();
            let right_share = rows.iter().filter(|&&row| grades[row] == Some(true)).count() as f64 / rows.len() as f64;
            let name = self.table.cell(self.rows[rows[0]], column).text().unwrap_or_default();
            descriptions.push(format!("\"{name}\" ({} right)", number::percent(right_share)));
        }
        descriptions.join(", ")
    }

    /// Adds the columns with vague or unknown names whose contents show that they tell tasks apart.
    fn refine_task(&mut self, task_columns: &mut Vec<usize>, model_columns: &[usize]) {
        let vague_columns = self.columns_named(&[VAGUE_TASKS, VAGUE_SETS]);
        let known_columns = names::all_known(self.names);
        let unknown_columns = (0..self.names.len()).filter(|column| !known_columns.contains(column));
        let repeat_columns = Vec::from_iter(BTreeSet::from_iter(self.columns_named(&[REPEATS, ATTEMPTS])));

        let tasks = self.group_by_all(&*task_columns);
        let mut search = TaskSearch {
            tasks_agree: self.correct_answers_agree(&tasks),
            tasks,
            models: self.group_by_all(model_columns),
            repeat_numbers: self.group_by_all(&repeat_columns),
        };
        // The first column that may divide the current tasks, but is not proven to.
        let mut unproven = None;

        for column in vague_columns.iter().copied().chain(unknown_columns) {
            let values = self.group_by(column);
            let finer_tasks = search.tasks.and(&values);
            if finer_tasks.count == search.tasks.count || values.separates(&search.models) {
                continue;
            }

            let has_task_like_name = vague_columns.contains(&column);
            let candidate = TaskCandidate { column, has_task_like_name, value_count: values.count, finer_tasks };
            match self.judge_candidate(&candidate, &search) {
                DividesTasks::Yes => {
                    add_to_task(task_columns, column, candidate.is_sufficient());
                    search.tasks_agree = self.correct_answers_agree(&candidate.finer_tasks);
                    search.tasks = candidate.finer_tasks;
                    unproven = None;
                }
                DividesTasks::Maybe => unproven = unproven.or(Some(candidate)),
                DividesTasks::No => {}
            }
        }

        if let Some(objection) = self.objection_to_task(&search, unproven.as_ref(), &repeat_columns) {
            let chosen = self.joined_names(task_columns);
            let task_count = plural(search.tasks.count, "task");
            self.doubts.push(format!("{chosen} is read as the task, which makes {task_count}, but {objection}"));
        }
    }

    /// Judges whether a column divides the tasks that `search` has found so far.
    fn judge_candidate(&self, candidate: &TaskCandidate, search: &TaskSearch) -> DividesTasks {
        let shape = SplitShape::new(candidate, search);
        let is_proven = match search.tasks_agree {
            // Each task already has one correct answer, so nothing needs dividing.
            Some(true) => false,
            // The correct answer varies within tasks, and the column must repair that.
            Some(false) => self.correct_answers_agree(&candidate.finer_tasks).unwrap_or(candidate.has_task_like_name),
            None => self.is_proven_by_shape(candidate, search, &shape),
        };
        if is_proven {
            return DividesTasks::Yes;
        }

        // If the repeat numbers already tell the rows of each sample apart, no column is missing.
        if search.numbers_each_row(&shape.samples) {
            return DividesTasks::No;
        }
        let may_be_missing_id = candidate.has_task_like_name && shape.has_few_tasks && search.tasks_agree.is_none();
        if shape.splits_evenly || may_be_missing_id { DividesTasks::Maybe } else { DividesTasks::No }
    }

    /// Returns true if the shape of the groups shows that a column divides the tasks. This test is for tasks whose
    /// correct answers give no evidence.
    fn is_proven_by_shape(&self, candidate: &TaskCandidate, search: &TaskSearch, shape: &SplitShape) -> bool {
        if shape.has_few_tasks && looks_like_questions_of_benchmarks(candidate, &search.tasks) {
            return true;
        }
        if shape.splits_evenly {
            return candidate.has_task_like_name || self.correct_answers_agree(&candidate.finer_tasks) == Some(true);
        }

        // The repeat numbers become unique within each sample only with this column.
        let repairs_numbering =
            !search.numbers_each_row(&shape.samples) && search.numbers_each_row(&shape.finer_samples);
        candidate.has_task_like_name && shape.finer_samples.has_repeats() && repairs_numbering
    }

    /// Returns a reason to doubt the chosen task columns, with advice. `unproven` is a column that may belong to them.
    fn objection_to_task(
        &self,
        search: &TaskSearch,
        unproven: Option<&TaskCandidate>,
        repeat_columns: &[usize],
    ) -> Option<String> {
        if let Some(candidate) = unproven {
            let count = candidate.finer_tasks.count;
            Some(format!(
                "with {} there would be {count}; rename it to dataset if it tells tasks apart, or to config if it is a \
                 setting of the model",
                self.names[candidate.column]
            ))
        } else if search.tasks_agree == Some(false) {
            let reference = self.columns_named(&[REFERENCES])[0];
            Some(format!("{} differs within a task; add a column dataset if ids repeat", self.names[reference]))
        } else if search.has_duplicate_rows() {
            Some(format!(
                "a task has several rows with the same {}; remove copies, or add a column dataset if ids repeat",
                self.joined_names(repeat_columns)
            ))
        } else {
            None
        }
    }

    /// Returns true if a column seems to hold the reference instead of the model's answer. Such a column is constant in
    /// at least 95 % of the tasks, and in most tasks with mixed grades, right and wrong rows have the same value.
    fn is_reference(&self, column: usize, tasks: &Classes, by_grade: &Classes) -> bool {
        let values = self.group_by(column);
        let within_tasks = tasks.compare_within(&values, |_| true);
        let is_constant_per_task = is_at_most_percent(within_tasks.differing, 5, within_tasks.compared);

        let mixed_tasks = tasks.compare_within(by_grade, |_| true).differing;
        let mixed_despite_same_value = tasks.and(&values).compare_within(by_grade, |_| true).differing;
        let explains_grades = is_at_most_percent(mixed_despite_same_value, 50, mixed_tasks);
        is_constant_per_task && !explains_grades
    }

    /// Returns true if the right answers in a column agree in at least half of the tasks, so that a vote can compare
    /// them.
    fn is_comparable(&self, column: usize, tasks: &Classes, grades: &[Option<bool>]) -> bool {
        let comparison = tasks.compare_within(&self.group_by(column), |row| grades[row] == Some(true));
        is_at_most_percent(comparison.differing, 50, comparison.compared)
    }

    /// Returns the non-empty columns whose names suggest an answer, the best name first.
    fn answer_like_columns(&self, by_grade: &Classes) -> Vec<usize> {
        let mut columns = self.columns_named(&[ANSWERS, OTHER_ANSWERS]);
        for column in self.columns_named(&[VERDICTS]) {
            // A column such as `verdict` is a candidate only if it does more than repeat the grade.
            if self.split(by_grade, column).count > by_grade.count {
                columns.push(column);
            }
        }
        columns.retain(|&column| self.texts(column).any(|text| text.is_some()));
        columns
    }

    /// Takes the first candidate that is not the reference, and prefers one in which the right answers to a task agree.
    fn choose_answer(&mut self, tasks: &Classes) -> Option<usize> {
        let grades = self.grades(self.grade);
        let by_grade = Classes::new(grades.iter());
        let columns = self.answer_like_columns(&by_grade);
        let (references, candidates): (Vec<usize>, Vec<usize>) =
            columns.into_iter().partition(|&column| self.is_reference(column, tasks, &by_grade));
        let comparable: Vec<usize> =
            candidates.iter().copied().filter(|&column| self.is_comparable(column, tasks, &grades)).collect();
        let answer = comparable.first().or(candidates.first()).copied();

        if let Some(answer) = answer {
            self.warn_of_rival_answer(answer, &comparable, tasks);
        } else if let Some(&reference) = references.first() {
            let name = &self.names[reference];
            self.doubts.push(format!(
                "{name} is the same in right and wrong rows, so it is taken for the reference and not used; put \
                 the model's answers in a column prediction"
            ));
        }
        answer
    }

    /// Warns if one of the `candidates` has a usual name for the answer, and gives a different number of distinct
    /// answers than the chosen column `answer`.
    fn warn_of_rival_answer(&mut self, answer: usize, candidates: &[usize], tasks: &Classes) {
        let well_named = self.columns_named(&[ANSWERS]);
        let distinct_answers = self.split(tasks, answer).count;
        let is_rival =
            |&column: &usize| well_named.contains(&column) && self.split(tasks, column).count != distinct_answers;
        let Some(rival) = candidates.iter().copied().find(is_rival) else { return };

        let chosen = &self.names[answer];
        let other = &self.names[rival];
        self.doubts
            .push(format!("{chosen} is read as the answer, but {other} could be too; remove {chosen} to use that"));
    }
}

/// Adds a column to the task's columns. A column that is sufficient to identify the task replaces the others.
fn add_to_task(task: &mut Vec<usize>, column: usize, is_sufficient: bool) {
    if is_sufficient {
        task.clear();
    }
    // The last column must have a value in every row, so a further column goes to the front.
    task.insert(0, column);
}

//! The answers of a pilot, by task and by model.
//!
//! A pilot is a small experiment in which models answered some tasks and each answer was graded. A model may have
//! answered a task several times. The pattern of the grades shows how these answers came about:
//!
//! - Independent samples: all answers were planned, that is, requested whatever the earlier grades were.
//! - Retries: the model answered again until it was right. Only the first answer was planned.
//! - Follow-ups: every task got some planned answers, and only tasks with a mistake among them got more.
//!
//! Only planned answers count towards a model's error rate, because the others over-represent hard tasks.

use std::collections::BTreeMap;

use crate::engine::Digest;
use crate::problem::{Note, Problems, one_line, plural};
use crate::scaling::stats;
use crate::scenario::price_file::PriceFile;
use crate::table::answers::{self, AnswerUsage, ColumnRoles, GradedAnswer};
use crate::table::{Head, ImportContext, SourceFile};
use crate::team::Prices;
use crate::trace::import::naming;

/// The most models in a pilot. More suggest that the model column holds something else.
const MAX_MODELS: usize = 200;
/// The fewest tasks in a pilot.
const MIN_TASKS: usize = 2;
/// The fewest tasks with repeated answers that count as strong evidence of follow-ups or of retries.
const MIN_REPEATED: usize = 8;
/// The fewest solved tasks that count as evidence of retries, if the attempts are not numbered or if all tasks have
/// equally many. Without numbers, this many tasks must also have been retried.
const MIN_SOLVED: usize = 4;
/// The squared z-score of a sign test above which later answers are clearly better than the first: three standard
/// deviations.
const CLEAR_TREND: usize = 9;
/// In a log of retries, one in this many solved tasks may break the pattern, for example by going on after a success.
const SOLVED_PER_EXCEPTION: usize = 20;
/// The fewest pairs of right answers that justify a warning that they differ.
const MIN_PAIRS: u64 = 20;
/// The number of bytes at each end of a file that are inspected to decide whether it is a pilot.
const HEAD_BYTES: usize = 64 << 10;

/// A fraction that a count can be compared with exactly, without floating-point rounding.
#[derive(Clone, Copy)]
struct Fraction {
    numerator: u64,
    denominator: u64,
}

const ONE_FIFTH: Fraction = Fraction { numerator: 1, denominator: 5 };
const HALF: Fraction = Fraction { numerator: 1, denominator: 2 };
const FOUR_FIFTHS: Fraction = Fraction { numerator: 4, denominator: 5 };

/// Returns true if `part` is at least this fraction of `whole`.
fn is_at_least(part: u64, fraction: Fraction, whole: u64) -> bool {
    fraction.denominator * part >= fraction.numerator * whole
}

/// The graded answers of one or more models to a set of tasks.
#[derive(Debug)]
pub struct Pilot {
    pub(crate) path: String,
    /// The most accurate model comes first; ties go to the model with fewer tokens.
    pub models: Vec<PilotModel>,
    /// The answers to each task.
    pub(super) tasks: Vec<Vec<CodedAnswer>>,
    /// The columns that were used; empty if the input is not a table.
    pub columns: ColumnRoles,
    /// How the input was read.
    pub notes: Vec<Note>,
}

/// The statistics of one model in a pilot.
#[derive(Debug)]
pub struct PilotModel {
    pub name: String,
    /// The name under which its prices are looked up.
    pub(in crate::scenario) listed_as: String,
    pub(crate) answers: usize,
    /// The mean error rate over the tasks that the model answered.
    pub(crate) error_rate: f64,
    /// The mean usage of an answer. The cost is the recorded one, or else at list prices if the model has them.
    pub(crate) usage: AnswerUsage,
    pub has_list_price: bool,
    /// The number of planned answers to each task, if further answers were requested only after mistakes. It is `None`
    /// if all answers were planned.
    first_answers: Option<usize>,
    /// Set if the model retried each task until the answer was right.
    pub retry_usage: Option<RetryUsage>,
}

/// The usage of retries: recorded means, extrapolated linearly. Prompts grow if they include the earlier attempts.
#[derive(Debug)]
pub struct RetryUsage {
    /// The mean usage of the first retry, the second, and so on.
    recorded: Vec<AnswerUsage>,
    /// The mean position of a retry, counted from 1. The fitted line passes through `mean` at this position.
    centre: f64,
    /// The mean usage over all retries.
    mean: AnswerUsage,
    /// What each further retry adds.
    pub growth: AnswerUsage,
}

impl RetryUsage {
    /// Fits the usage of retries. `positions` holds the position of each retry within its task, counted from 1.
    fn new(positions: &[f64], usages: &[AnswerUsage]) -> RetryUsage {
        let centre = positions.iter().sum::<f64>() / positions.len() as f64;

        let mut by_position: BTreeMap<u32, Vec<AnswerUsage>> = BTreeMap::new();
        for (&position, &usage) in positions.iter().zip(usages) {
            by_position.entry(position as u32).or_default().push(usage);
        }

        let recorded = by_position.values().map(|usages| AnswerUsage::combined(usages, mean_of_known)).collect();
        RetryUsage {
            recorded,
            centre,
            mean: AnswerUsage::combined(usages, mean_of_known),
            growth: AnswerUsage::combined(usages, |values| slope(positions, values)),
        }
    }

    /// Returns the expected usage of a task whose `first` attempt is followed by retries with these probabilities.
    pub(crate) fn total(&self, first: AnswerUsage, retries: &[f64]) -> AnswerUsage {
        let mut total = first;
        for (index, probability) in retries.iter().enumerate() {
            let retry = self.usage_of_retry(index, first);
            total = add_weighted(total, retry, *probability);
        }
        total
    }

    /// Returns the usage of the retry at `index`, counted from 0. Each quantity is the recorded mean if there is one,
    /// and is read off the fitted line otherwise.
    fn usage_of_retry(&self, index: usize, first: AnswerUsage) -> AnswerUsage {
        let recorded = self.recorded.get(index).copied().unwrap_or_default();
        let distance_from_centre = (index + 1) as f64 - self.centre;
        // The closure runs once for each quantity of a usage. It gets that quantity from each of the four usages.
        AnswerUsage::combined(&[recorded, self.mean, self.growth, first], |values| {
            let &[recorded, mean, growth, first] = &values[..] else { return None };
            // If no retry records this quantity, the first attempt stands in for the mean.
            let at_centre = mean.or(first)?;
            let extrapolated = at_centre + distance_from_centre * growth.unwrap_or(0.0);
            Some(recorded.unwrap_or(extrapolated).max(0.0))
        })
    }
}

/// Returns `total + weight * addend` for each quantity of a usage, such as the cost or the output tokens. A quantity is
/// unknown if it is unknown in either usage.
fn add_weighted(total: AnswerUsage, addend: AnswerUsage, weight: f64) -> AnswerUsage {
    AnswerUsage::combined(&[total, addend], |quantities| {
        let &[Some(total_quantity), Some(added_quantity)] = &quantities[..] else { return None };
        Some(total_quantity + weight * added_quantity)
    })
}

/// Returns the least-squares slope of the known values over `positions`, or 0 if they do not rise. Returns `None` if no
/// value is known.
fn slope(positions: &[f64], values: Vec<Option<f64>>) -> Option<f64> {
    let known: Vec<(f64, f64)> = positions.iter().zip(values).filter_map(|(x, y)| Some((*x, y?))).collect();
    let centre = stats::mean(known.iter().map(|(x, _)| *x))?;
    let spread: f64 = known.iter().map(|(x, _)| (x - centre) * (x - centre)).sum();

    // Any constant may be subtracted from the values. With the first value, equal values give a slope of exactly 0.
    let (_, first_y) = known[0];
    let rise: f64 = known.iter().map(|(x, y)| (x - centre) * (y - first_y)).sum();
    Some(if spread > 0.0 { (rise / spread).max(0.0) } else { 0.0 })
}

/// Returns the mean of the known values, or `None` if there are none.
fn mean_of_known(values: Vec<Option<f64>>) -> Option<f64> {
    stats::mean(values.into_iter().flatten())
}

/// A graded answer, with its model and its text replaced by numbers.
#[derive(Debug)]
pub(super) struct CodedAnswer {
    pub(super) model: usize,
    pub(super) is_right: bool,
    /// False for an answer that was asked for because of earlier mistakes.
    pub(super) is_planned: bool,
    /// Equal texts have equal numbers.
    pub(super) text: Option<usize>,
}

impl Pilot {
    /// Returns true if a file is a table of graded answers.
    pub(crate) fn is_table(path: &str, bytes: &[u8]) -> bool {
        // A zip archive starts with `PK`, and is passed whole.
        let is_archive = bytes.starts_with(b"PK");
        let start = if is_archive { bytes } else { &bytes[..bytes.len().min(HEAD_BYTES)] };
        answers::is_answer_table(&Head { path, start, end: &bytes[bytes.len().saturating_sub(HEAD_BYTES)..] })
    }

    /// Reads a table of graded answers.
    pub(crate) fn from_table(file: &SourceFile, prices: &PriceFile) -> Result<Pilot, Problems> {
        let mut context = ImportContext::default();
        let (answers, columns) = answers::read(file, &mut context);
        Ok(Pilot { columns, ..Pilot::with_prices(&file.path, &answers, context, prices)? })
    }

    /// Collects the answers that a reader has found, unless it has reported problems.
    pub fn new(path: &str, answers: &[GradedAnswer], context: ImportContext) -> Result<Pilot, Problems> {
        Pilot::with_prices(path, answers, context, PriceFile::built_in())
    }

    fn with_prices(
        path: &str,
        answers: &[GradedAnswer],
        mut context: ImportContext,
        prices: &PriceFile,
    ) -> Result<Pilot, Problems> {
        let by_model = group_by_model(answers, &naming::stem(path));
        let mut models: Vec<PilotModel> =
            by_model.iter().map(|(name, answers)| PilotModel::new(name, answers, prices)).collect();
        let tokens = |model: &PilotModel| model.usage.tokens().unwrap_or(f64::INFINITY);
        models.sort_by(|a, b| a.error_rate.total_cmp(&b.error_rate).then(tokens(a).total_cmp(&tokens(b))));

        let tasks = encode_by_task(&models, &by_model);
        note_follow_ups(&models, &mut context);
        check_size(path, tasks.len(), models.len(), &mut context);

        let notes = context.note_values("pilot");
        context.problems.set_code("table");
        context.problems.or(())?;
        let columns = ColumnRoles::new();
        let mut pilot = Pilot { path: path.to_owned(), models, tasks, columns, notes };
        pilot.check_texts();
        pilot.note_missing_tasks();
        pilot.warn_of_similar_names();
        Ok(pilot)
    }

    pub fn tasks(&self) -> usize {
        self.tasks.len()
    }

    /// Returns the index of the team's model, if all members have the same model and it retried until success.
    pub fn retrying_model(&self, team: &[usize]) -> Option<usize> {
        let model = *team.first()?;
        let is_one_model = team.iter().all(|&other| other == model);
        (is_one_model && self.models[model].retry_usage.is_some()).then_some(model)
    }

    pub fn has_retries(&self) -> bool {
        self.models.iter().any(|model| model.retry_usage.is_some())
    }

    pub fn has_texts(&self) -> bool {
        self.tasks.iter().flatten().any(|answer| answer.text.is_some())
    }

    /// Returns true if the whole pilot has two texts, and each is the right answer to some task.
    pub(super) fn is_binary(&self) -> bool {
        let answers = || self.tasks.iter().flatten();
        // Texts are numbered from 0 in the order of their first appearance.
        let has_third_text = answers().any(|answer| answer.text.is_some_and(|text| text >= 2));
        let is_right_somewhere = |text: usize| answers().any(|answer| answer.is_right && answer.text == Some(text));
        !has_third_text && is_right_somewhere(0) && is_right_somewhere(1)
    }

    /// Returns true if any answer of the team's models has a text.
    pub(super) fn has_texts_of(&self, team: &[usize]) -> bool {
        self.tasks.iter().flatten().any(|answer| answer.text.is_some() && team.contains(&answer.model))
    }

    /// Returns the cost of some usage, if any of its tokens are known.
    pub(crate) fn cost_of(usage: &AnswerUsage, prices: &Prices) -> Option<f64> {
        // Without any token count, the cost is unknown rather than zero.
        usage.tokens()?;

        let input = usage.input_tokens.unwrap_or(0.0);
        let read = usage.cache_read.unwrap_or(0.0);
        let written = usage.cache_write.unwrap_or(0.0);
        let output = usage.output_tokens.unwrap_or(0.0);
        let uncached_tokens = (input - read - written).max(0.0);
        let cache_cost = read * prices.cached_input + written * prices.cache_write;
        // Prices are per million tokens.
        Some((uncached_tokens * prices.input + cache_cost + output * prices.output) * 1e-6)
    }

    /// Describes the role of each column, as in "task = dataset + id (40 tasks), grade = correct".
    pub fn columns_in_words(&self) -> Option<String> {
        let part = |(role, names): &(&str, Vec<String>)| {
            let count = if *role == "task" { format!(" ({})", plural(self.tasks(), "task")) } else { String::new() };
            format!("{role} = {}{count}", one_line(&names.join(" + ")))
        };
        (!self.columns.is_empty()).then(|| self.columns.iter().map(part).collect::<Vec<_>>().join(", "))
    }

    /// Describes the size of the pilot, as in "270 answers of 3 models to 30 tasks".
    pub fn summary(&self) -> String {
        let answers = plural(self.models.iter().map(|model| model.answers).sum::<usize>(), "answer");
        format!("{answers} of {} to {}", plural(self.models.len(), "model"), plural(self.tasks(), "task"))
    }

    /// Returns a digest of everything that results depend on.
    pub(super) fn digest(&self) -> Digest {
        let mut digest = Digest::default();
        digest.add_text(&format!("{:?}", self.models));
        for (task, answers) in self.tasks.iter().enumerate() {
            for answer in answers {
                let text = answer.text.map_or(0, |text| text as u64 + 1);
                digest.add_all([task as u64, answer.model as u64, u64::from(answer.is_right), text]);
            }
        }
        digest
    }

    /// Compares the texts of the right answers to each task, pair by pair. Warns if at least a fifth, but under four
    /// fifths, of the pairs are equal. Drops all texts if under half are equal, because the texts then say nothing
    /// about agreement.
    fn check_texts(&mut self) {
        let mut pairs = 0;
        let mut equal = 0;
        for answers in &self.tasks {
            let texts: Vec<usize> =
                answers.iter().filter(|answer| answer.is_right).filter_map(|answer| answer.text).collect();
            pairs += pairs_among(texts.len());
            equal += equal_pairs(texts);
        }

        let often_differ = is_at_least(equal, ONE_FIFTH, pairs) && !is_at_least(equal, FOUR_FIFTHS, pairs);
        let mostly_differ = !is_at_least(equal, HALF, pairs);
        if pairs >= MIN_PAIRS && often_differ {
            let text = "the right answers to a task often differ: either ids repeat across data sets (add a column \
                 dataset), or equal answers are written differently, which would split their votes";
            self.notes.push(Note::warning("right-answers-differ", text));
        }
        if mostly_differ {
            self.tasks.iter_mut().flatten().for_each(|answer| answer.text = None);
            let note = "most right answers to a task differ in their text, so the texts are not used; a vote needs \
                        answers that can be compared, such as a number or a choice";
            self.notes.push(Note::new("free-text-answers", note));
        }
    }

    /// Warns of model names that differ only in case or in trailing dots.
    fn warn_of_similar_names(&mut self) {
        let mut spellings = BTreeMap::new();
        for PilotModel { name, .. } in &self.models {
            let normalised_name = name.to_lowercase().trim_end_matches('.').to_owned();
            let earlier_spelling = spellings.insert(normalised_name, name);
            if let Some(other) = earlier_spelling {
                let text = format!("{other} and {name} count as two models; if they are one, spell them alike");
                self.notes.push(Note::warning("similar-model-names", text));
            }
        }
    }

    /// Adds a note on the model that answered the fewest tasks, unless every model answered all tasks.
    fn note_missing_tasks(&mut self) {
        let mut tasks_by_model = vec![0; self.models.len()];
        for task in &self.tasks {
            // The answers to a task are sorted by model.
            for answers_of_model in task.chunk_by(|a, b| a.model == b.model) {
                tasks_by_model[answers_of_model[0].model] += 1;
            }
        }

        let fewest = tasks_by_model.into_iter().zip(&self.models).min_by_key(|&(count, _)| count);
        let Some((count, model)) = fewest else { return };
        if count < self.tasks.len() {
            let text = format!(
                "the models did not all answer the same tasks, which may distort their comparison: {} has {count} of {}",
                model.name,
                self.tasks.len()
            );
            self.notes.push(Note::new("uneven-tasks", text));
        }
    }
}

/// Adds a note for each model that gave follow-ups, because these answers do not count towards its error rate.
fn note_follow_ups(models: &[PilotModel], context: &mut ImportContext) {
    for model in models {
        if let Some(planned_answers) = model.first_answers
            && model.retry_usage.is_none()
        {
            let name = &model.name;
            let answers = plural(planned_answers, "answer");
            context.note(format!(
                "{name} seems to have answered again only after mistakes, so its accuracy is that of the first \
                 {answers} to each task"
            ));
        }
    }
}

/// Reports a pilot with too few tasks or too many models.
fn check_size(path: &str, tasks: usize, models: usize, context: &mut ImportContext) {
    if context.problems.is_empty() && tasks < MIN_TASKS {
        let message = format!("graded answers to {}", plural(tasks, "task"));
        context.bad(path, 0, "", message, "answers to at least 2 tasks, and better to 30 or more");
    }
    if models > MAX_MODELS {
        context.bad(path, 0, "model", plural(models, "model"), &format!("at most {MAX_MODELS}"));
    }
}

/// Groups the answers by model and settings, each group in the order of its attempts. An answer that names no model
/// belongs to `default_model`.
fn group_by_model<'a>(answers: &'a [GradedAnswer], default_model: &str) -> BTreeMap<String, Vec<&'a GradedAnswer>> {
    let mut by_model: BTreeMap<String, Vec<&GradedAnswer>> = BTreeMap::new();
    for answer in answers {
        let name = format!("{} {}", answer.model.as_deref().unwrap_or(default_model), answer.settings);
        by_model.entry(one_line(&name).trim().to_owned()).or_default().push(answer);
    }

    for answers in by_model.values_mut() {
        answers.sort_by_key(|answer| answer.attempt);
        // Attempts until success that are not numbered are put in order: the right answer comes last.
        if answers[0].attempt.is_none() && look_like_unordered_retries(answers) {
            answers.sort_by_key(|answer| answer.is_right);
        }
    }
    by_model
}

/// Returns the answers to each task, in the order of `models`, with models and texts replaced by numbers.
fn encode_by_task(models: &[PilotModel], by_model: &BTreeMap<String, Vec<&GradedAnswer>>) -> Vec<Vec<CodedAnswer>> {
    let mut tasks: BTreeMap<&str, Vec<CodedAnswer>> = BTreeMap::new();
    let mut text_numbers: BTreeMap<&str, usize> = BTreeMap::new();
    for (model, pilot_model) in models.iter().enumerate() {
        for answer in &by_model[pilot_model.name.as_str()] {
            let next_number = text_numbers.len();
            let text = answer.text.as_deref().map(|text| *text_numbers.entry(text).or_insert(next_number));

            let task = tasks.entry(&answer.task).or_default();
            // The answers to a task are sorted by model, so this counts the earlier answers of this model.
            let earlier = task.len() - task.partition_point(|answer| answer.model < model);
            let is_planned = pilot_model.first_answers.is_none_or(|first| earlier < first);
            task.push(CodedAnswer { model, is_right: answer.is_right, is_planned, text });
        }
    }
    tasks.into_values().collect()
}

impl PilotModel {
    /// Summarises the answers of one model, which are in the order of their attempts.
    fn new(name: &str, answers: &[&GradedAnswer], table: &PriceFile) -> PilotModel {
        let by_task = group_by_task(answers);
        let grades: Vec<Grades> = by_task.values().map(|task| grades_of(task)).collect();
        let is_numbered = answers[0].attempt.is_some();
        let is_retried = is_until_success(&grades, is_numbered);
        let first_answers = if is_retried { Some(1) } else { count_planned_answers(&grades) };

        let mut error_rates = Vec::new();
        let mut usages = Vec::new();
        for task in by_task.values() {
            let planned_answers = &task[..first_answers.unwrap_or(task.len())];
            let (error_rate, usage) = error_rate_and_usage(planned_answers);
            error_rates.push(error_rate);
            usages.push(usage);
        }
        let recorded_usage = AnswerUsage::combined(&usages, mean_of_known);

        let listed_as = answers[0].model.as_deref().unwrap_or(name).to_owned();
        let needs_price = recorded_usage.cost.is_none() && recorded_usage.output_tokens.is_some();
        let prices = if needs_price { list_prices(table, &listed_as) } else { None };
        PilotModel {
            name: name.to_owned(),
            listed_as,
            answers: answers.len(),
            error_rate: rounded_mean(&error_rates),
            usage: with_cost(recorded_usage, prices.as_ref()),
            has_list_price: prices.is_some(),
            first_answers,
            retry_usage: is_retried.then(|| fit_retry_usage(&by_task, prices.as_ref())),
        }
    }
}

/// The grades of one model's answers to one task, in the order of the attempts. `true` is a right answer.
type Grades = Vec<bool>;

fn grades_of(answers: &[&GradedAnswer]) -> Grades {
    answers.iter().map(|answer| answer.is_right).collect()
}

/// Groups answers by the id of their task, and keeps their order within each task.
fn group_by_task<'a>(answers: &[&'a GradedAnswer]) -> BTreeMap<&'a str, Vec<&'a GradedAnswer>> {
    let mut by_task: BTreeMap<&str, Vec<&GradedAnswer>> = BTreeMap::new();
    for &answer in answers {
        by_task.entry(&answer.task).or_default().push(answer);
    }
    by_task
}

/// Returns a model's prices for short prompts and the standard cache lifetime. An entry that matches only a prefix of
/// the name is not used, because it may describe another model.
fn list_prices(table: &PriceFile, model: &str) -> Option<Prices> {
    let entry = table.find(model).filter(|entry| !entry.by_prefix)?;
    let context_tokens = 0;
    let hour_cache_share = 0.0;
    Some(entry.prices.at(context_tokens, hour_cache_share))
}

/// Returns the mean, rounded to 12 decimals. The rounding keeps the order of the tasks from breaking a tie between
/// models.
fn rounded_mean(error_rates: &[f64]) -> f64 {
    (error_rates.iter().sum::<f64>() / error_rates.len() as f64 * 1e12).round() / 1e12
}

/// Fits the usage of the retries of one model. A retry is an answer to a task whose earlier answers were all wrong.
fn fit_retry_usage(by_task: &BTreeMap<&str, Vec<&GradedAnswer>>, prices: Option<&Prices>) -> RetryUsage {
    let mut positions = Vec::new();
    let mut usages = Vec::new();
    for attempts in by_task.values() {
        // Each leading mistake causes one retry. Wrong, wrong, right, right has two: the second and the third answer.
        let leading_mistakes = attempts.iter().take_while(|answer| !answer.is_right).count();
        let retries = attempts.iter().skip(1).take(leading_mistakes);
        for (position, retry) in (1..).zip(retries) {
            positions.push(f64::from(position));
            usages.push(with_cost(retry.usage, prices));
        }
    }
    RetryUsage::new(&positions, &usages)
}

/// Returns the share of wrong answers and the mean usage of an answer.
fn error_rate_and_usage(answers: &[&GradedAnswer]) -> (f64, AnswerUsage) {
    let error_rate = answers.iter().filter(|answer| !answer.is_right).count() as f64 / answers.len() as f64;
    let usages: Vec<AnswerUsage> = answers.iter().map(|answer| answer.usage).collect();
    (error_rate, AnswerUsage::combined(&usages, mean_of_known))
}

/// Fills in the cost at `prices`, unless a cost was recorded.
fn with_cost(usage: AnswerUsage, prices: Option<&Prices>) -> AnswerUsage {
    AnswerUsage { cost: usage.cost.or_else(|| Pilot::cost_of(&usage, prices?)), ..usage }
}

/// The numbers of answers that one model gave to one task.
#[derive(Default)]
struct Tally {
    attempts: usize,
    right: usize,
}

/// Returns true if the answers are attempts until success, whatever their order: no task has two right answers, and
/// at least four fifths of the tasks that stopped early have one.
fn look_like_unordered_retries(answers: &[&GradedAnswer]) -> bool {
    let mut tasks: BTreeMap<&str, Tally> = BTreeMap::new();
    for answer in answers {
        let task = tasks.entry(&answer.task).or_default();
        task.attempts += 1;
        task.right += usize::from(answer.is_right);
    }

    let most_attempts = tasks.values().map(|task| task.attempts).max().unwrap_or(0);
    let stopped_early = tasks.values().filter(|task| task.attempts < most_attempts).count();
    let solved_early = tasks.values().filter(|task| task.attempts < most_attempts && task.right > 0).count();
    let retried = tasks.values().filter(|task| task.attempts > 1).count();

    let has_one_success_at_most = tasks.values().all(|task| task.right <= 1);
    let has_evidence = solved_early >= MIN_SOLVED && retried >= MIN_SOLVED;
    let success_explains_stops = is_at_least(solved_early as u64, FOUR_FIFTHS, stopped_early as u64);
    has_one_success_at_most && has_evidence && success_explains_stops
}

/// Returns the number of planned answers, if the grades show that a task got follow-ups only after a mistake. The
/// planned answers are as many as the task with the fewest answers has.
///
/// For example, if most tasks with two answers have both right, and every task with five answers has a mistake among
/// its first two, then two answers were planned.
fn count_planned_answers(tasks: &[Grades]) -> Option<usize> {
    let planned_count = tasks.iter().map(Vec::len).min()?;
    let (stopped_tasks, continued_tasks): (Vec<_>, Vec<_>) =
        tasks.iter().map(Vec::as_slice).partition(|grades| grades.len() == planned_count);
    let has_planned_mistake = |grades: &[bool]| grades[..planned_count].contains(&false);

    // Rows that are merely sorted by grade also start with mistakes, so they are no evidence. Retries until success
    // have the same order, but never end with two right answers.
    let is_sorted_by_grade = continued_tasks.iter().all(|grades| has_mistakes_first(grades))
        && continued_tasks.iter().any(|grades| grades.ends_with(&[true, true]));
    let continued_and_solved = continued_tasks.iter().filter(|grades| grades.contains(&true)).count();
    let has_evidence = continued_and_solved >= MIN_REPEATED && !is_sorted_by_grade;

    let only_mistakes_continued = continued_tasks.iter().all(|grades| has_planned_mistake(grades));
    let stopped_without_mistake = stopped_tasks.iter().filter(|grades| !has_planned_mistake(grades)).count();
    let most_stopped_are_right = 2 * stopped_without_mistake > stopped_tasks.len();
    (has_evidence && only_mistakes_continued && most_stopped_are_right).then_some(planned_count)
}

/// Returns true if no wrong answer follows a right answer.
fn has_mistakes_first(grades: &[bool]) -> bool {
    // `false` sorts before `true`.
    grades.is_sorted()
}

/// Returns true if the grades of each task, in their order, are attempts until one is right. `is_numbered` is true if
/// the input states the order, so that it cannot come from sorting the rows by grade.
fn is_until_success(tasks: &[Grades], is_numbered: bool) -> bool {
    let counts = GradeCounts::new(tasks);
    counts.show_improvement(is_numbered) || counts.show_stop_at_success(is_numbered)
}

/// The numbers of tasks whose grades follow certain patterns.
struct GradeCounts {
    /// Tasks with a right answer.
    solved: usize,
    /// Tasks with a further answer after a right answer.
    continued_after_success: usize,
    /// Tasks with a wrong answer after a right answer.
    relapsed: usize,
    /// Tasks whose first answer is wrong.
    failed: usize,
    /// Tasks whose first answer is wrong and is not the last.
    retried: usize,
    /// Tasks whose first answer is wrong and whose last answer is right.
    turned_right: usize,
    /// Tasks whose first answer is right and whose last answer is wrong.
    turned_wrong: usize,
    /// True if the tasks differ in their number of answers.
    is_uneven: bool,
}

impl GradeCounts {
    fn new(tasks: &[Grades]) -> GradeCounts {
        let count = |test: fn(&[bool]) -> bool| tasks.iter().filter(|grades| test(grades)).count();
        GradeCounts {
            solved: count(|grades| grades.contains(&true)),
            continued_after_success: count(|grades| grades[..grades.len() - 1].contains(&true)),
            relapsed: count(|grades| !has_mistakes_first(grades)),
            failed: count(|grades| matches!(grades, [false, ..])),
            retried: count(|grades| matches!(grades, [false, _, ..])),
            turned_right: count(|grades| matches!(grades, [false, .., true])),
            turned_wrong: count(|grades| matches!(grades, [true, .., false])),
            is_uneven: tasks.iter().any(|grades| grades.len() != tasks[0].len()),
        }
    }

    /// Returns true if mistakes are commonly retried, and tasks rarely go on after a right answer.
    fn show_stop_at_success(&self, is_numbered: bool) -> bool {
        // Retries usually give tasks different numbers of answers. If all tasks have equally many, the pattern may come
        // from sorted rows, so the order must be stated and more tasks must show it.
        let has_evidence = if self.is_uneven { self.solved > 0 } else { is_numbered && self.solved >= MIN_SOLVED };
        let rarely_continues = SOLVED_PER_EXCEPTION * self.continued_after_success <= self.solved;

        let retries_several_tasks = self.retried > 1;
        let retries_half_of_mistakes = is_at_least(self.retried as u64, HALF, self.failed as u64);
        let has_many_numbered_retries = is_numbered && self.retried >= MIN_REPEATED;
        let is_retry_common = retries_several_tasks && (retries_half_of_mistakes || has_many_numbered_retries);
        has_evidence && rarely_continues && is_retry_common
    }

    /// Returns true if later answers are clearly better than first answers. This recognises retries in a log that goes
    /// on after a success, because independent answers would turn wrong as often as they turn right.
    fn show_improvement(&self, is_numbered: bool) -> bool {
        let stays_right = SOLVED_PER_EXCEPTION * self.relapsed <= self.solved;
        let net_gain = self.turned_right.saturating_sub(self.turned_wrong);
        let has_clear_trend = net_gain.pow(2) > CLEAR_TREND * (self.turned_right + self.turned_wrong);
        // If every task has equally many answers, the trend cannot come from which tasks were answered again.
        let is_trend_credible = stays_right || !self.is_uneven;
        is_numbered && is_trend_credible && has_clear_trend
    }
}

/// Returns the number of pairs that `count` items form.
pub(super) fn pairs_among(count: usize) -> u64 {
    count as u64 * count.saturating_sub(1) as u64 / 2
}

/// Returns the number of pairs of equal texts.
pub(super) fn equal_pairs(mut texts: Vec<usize>) -> u64 {
    texts.sort_unstable();
    texts.chunk_by(|a, b| a == b).map(|equal| pairs_among(equal.len())).sum()
}

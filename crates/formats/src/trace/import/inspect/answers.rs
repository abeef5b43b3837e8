//! The graded answers in Inspect logs: one for each sample and epoch.
//!
//! In Inspect, a *sample* is one problem of a data set, an *epoch* is one attempt at every sample, and a *scorer*
//! grades the answers.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::{log, sample};
use crate::problem::plural;
use crate::table::answers::{AnswerUsage, GradedAnswer, grade, is_grade_name};
use crate::table::json::{at, list, number, text};
use crate::table::{ImportContext, SourceFile};

/// Settings that are ignored, because they do not change what a model answers or may be secret.
const IGNORED_SETTINGS: &str = "max_retries timeout attempt_timeout stream_idle_timeout max_connections \
    adaptive_connections seed cache cache_prompt batch logprobs top_logprobs extra_headers api_key";
/// Longest value of a setting that a label shows in full. Longer values are numbered instead.
const MAX_SETTING_LENGTH: usize = 20;
/// Largest cost or number of seconds that is accepted as valid.
const MAX_AMOUNT: f64 = 1e9;

/// The settings in which logs of the same model differ, each with the values that those logs give it.
type DifferingSettings<'a> = BTreeMap<ModelSetting<'a>, BTreeSet<&'a String>>;

/// A setting, such as `temperature`, in the logs of one model.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ModelSetting<'a> {
    model: Option<&'a str>,
    key: &'a str,
}

/// The identity of an answer. Answers with equal identities are copies of each other.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct AnswerIdentity<'a> {
    id: &'a str,
    model: Option<&'a str>,
    task: &'a str,
    settings: String,
}

/// The graded answers of the samples of a log.
struct GradedSamples {
    answers: Vec<SampleAnswer>,
    /// Number of answers that count as wrong only because their score is not a known grade.
    unknown_grades: usize,
}

/// Selects the JSON keys that are needed to read the answers.
fn should_keep_key(parent: &str, key: &str) -> bool {
    let keys = match parent {
        "" | "samples" => {
            "eval plan results samples id epoch uuid input scores model_usage events working_time total_time"
        }
        "eval" => "model task task_id task_args model_args model_generate_config",
        "results" => "scores headline",
        "input" => "content",
        "events" => "event type action id parent_id span_id model output working_time",
        "output" => "usage",
        // Other objects, such as settings and scores, have arbitrary keys. Only free-form details are dropped there.
        _ => return !["explanation", "metadata", "history"].contains(&key),
    };
    keys.split(' ').any(|known| known == key)
}

/// The answers of one log.
pub struct LogAnswers {
    path: String,
    answers: Vec<SampleAnswer>,
    /// The values of the settings of the evaluation, by key.
    settings: BTreeMap<String, String>,
    /// True if the samples were attempted more than once.
    pub has_epochs: bool,
}

/// The answer to one sample in one epoch.
struct SampleAnswer {
    /// An id that is the same in a copy of the log, or in a retry of the evaluation.
    id: String,
    answer: GradedAnswer,
}

/// The score that decides whether an answer is right.
struct DecidingScore<'a> {
    scorer: &'a str,
    /// The key of the deciding part, if the scorer's values are objects.
    part: Option<&'a str>,
}

impl DecidingScore<'_> {
    /// Returns the deciding value of a score as text, or `None` if it is not a single value.
    fn value_in(&self, score: &Value) -> Option<String> {
        let whole = score.get("value")?;
        let part = self.part.and_then(|key| whole.get(key));
        scalar_text(part.unwrap_or(whole))
    }
}

impl LogAnswers {
    pub fn read(file: &SourceFile, context: &mut ImportContext) -> LogAnswers {
        let mut samples = Vec::new();
        let header = log::read(file, should_keep_key, context, |_, sample, _| samples.push(sample.clone())).header;
        let deciding = deciding_score(&file.path, &header, &samples, context);
        let GradedSamples { answers, unknown_grades } = grade_samples(&header, &samples, &deciding);

        let path = &file.path;
        let scorer = deciding.scorer;
        if unknown_grades > 0 {
            let scores = plural(unknown_grades, "score");
            context.warn(
                "unknown-scores",
                format!("{path}: counted as wrong: {scores} of {scorer} other than 0, 1, C or I"),
            );
        }

        let has_epochs = samples.iter().any(|sample| number(sample, "epoch").is_some_and(|epoch| epoch > 1.0));
        // A log with several epochs is an error if it has a scorer but no usable score. Otherwise a note is enough.
        let has_only_unusable_scores = answers.is_empty() && !scorer.is_empty();
        if has_epochs && has_only_unusable_scores {
            let message = format!("no score of {scorer} is a single value, or has a named part that is one");
            context.bad(path, 0, "scores", message, "scores that are 0 or 1, C or I");
        } else if answers.len() < samples.len() {
            let unscored = plural(samples.len() - answers.len(), "sample");
            context.remark("unscored-samples", format!("{path}: left out: {unscored} without a score"));
        }

        LogAnswers { path: path.clone(), answers, settings: settings(&header), has_epochs }
    }

    fn model(&self) -> Option<&str> {
        self.answers.first()?.answer.model.as_deref()
    }

    /// Merges the answers of several logs, counting each sample once. A model that answered the same task under
    /// different settings counts as one model per combination of settings.
    pub fn join(logs: &[LogAnswers], context: &mut ImportContext) -> Vec<GradedAnswer> {
        let differing = differing_settings(logs);

        let mut answers = Vec::new();
        let mut seen = BTreeSet::new();
        for log in logs {
            let settings = log.settings_label(&differing);

            let mut copies = 0_usize;
            for SampleAnswer { id, answer } in &log.answers {
                let model = answer.model.as_deref();
                let is_new = seen.insert(AnswerIdentity { id, model, task: &answer.task, settings: settings.clone() });
                if is_new {
                    answers.push(GradedAnswer { settings: settings.clone(), ..answer.clone() });
                } else {
                    copies += 1;
                }
            }
            if copies > 0 {
                context.remark(
                    "copied-samples",
                    format!("{}: left out: {} that another log has too", log.path, plural(copies, "sample")),
                );
            }
        }

        if !differing.is_empty() {
            let keys: BTreeSet<&str> = differing.keys().map(|setting| setting.key).collect();
            let keys: Vec<&str> = keys.into_iter().collect();
            context.remark(
                "models-told-apart",
                format!("logs that differ in {} count as different models", keys.join(", ")),
            );
        }
        answers
    }

    /// Returns the settings that distinguish this log from others of the same model, such as `temperature=0.5`.
    fn settings_label(&self, differing: &DifferingSettings<'_>) -> String {
        let mut parts = Vec::new();
        for (&ModelSetting { model, key }, values) in differing {
            if model != self.model() {
                continue;
            }
            let Some(value) = self.settings.get(key) else { continue };

            let is_simple = value.len() <= MAX_SETTING_LENGTH && !value.contains([',', ' ', '{', '[']);
            if is_simple {
                parts.push(format!("{key}={value}"));
            } else {
                // A long or compound value is replaced by its rank among the values of this setting, counted from 1.
                let number = 1 + values.iter().filter(|&&other| other < value).count();
                parts.push(format!("{key}={number}"));
            }
        }
        parts.join(" ")
    }
}

/// Grades the samples that have an id and a deciding score.
fn grade_samples(header: &Value, samples: &[Value], deciding: &DecidingScore<'_>) -> GradedSamples {
    let model = text(header, "eval.model");
    let task = text(header, "eval.task").unwrap_or_default();

    let mut answers = Vec::new();
    let mut unknown_grades = 0;
    for sample in samples {
        let Some(score) = sample.get("scores").and_then(|scores| scores.get(deciding.scorer)) else { continue };
        let Some(id) = sample.get("id").and_then(scalar_text) else { continue };
        let Some(value) = deciding.value_in(score) else { continue };
        let is_right = grade(&value);
        if is_right.is_none() {
            unknown_grades += 1;
        }

        let answer = GradedAnswer {
            // The input is part of the name, because the arguments of a task can select another data set with the same
            // ids.
            task: format!("{task}/{id}/{}", sample["input"]),
            model: model.map(str::to_owned),
            settings: String::new(),
            attempt: None,
            is_right: is_right.unwrap_or(false),
            text: score.get("answer").and_then(scalar_text).filter(|text| !text.is_empty()),
            usage: usage(sample, model),
        };
        let answer_id = format!("{} {} {}", header["eval"]["task_id"], sample["epoch"], sample["uuid"]);
        answers.push(SampleAnswer { id: answer_id, answer });
    }
    GradedSamples { answers, unknown_grades }
}

/// Finds the settings in which logs of the same model differ. The first log in which a model answered a task is the
/// baseline for that model and task. Each log is compared with the baselines of its answers.
fn differing_settings(logs: &[LogAnswers]) -> DifferingSettings<'_> {
    let mut differing: DifferingSettings<'_> = BTreeMap::new();
    let mut baseline_by_model_and_task = BTreeMap::new();

    for log in logs {
        // Many answers share a baseline, which needs to be compared only once.
        let mut baselines_by_path = BTreeMap::new();
        for SampleAnswer { answer, .. } in &log.answers {
            let baseline = *baseline_by_model_and_task.entry((&answer.model, &answer.task)).or_insert(log);
            baselines_by_path.insert(&baseline.path, baseline);
        }
        for baseline in baselines_by_path.into_values() {
            add_differences(log, baseline, &mut differing);
        }
    }
    differing
}

/// Adds each setting in which two logs of one model differ, with its values. One of the logs may lack the setting.
fn add_differences<'a>(log: &'a LogAnswers, baseline: &'a LogAnswers, differing: &mut DifferingSettings<'a>) {
    for key in log.settings.keys().chain(baseline.settings.keys()) {
        let value = log.settings.get(key);
        let baseline_value = baseline.settings.get(key);
        if value != baseline_value {
            let known_values = differing.entry(ModelSetting { model: log.model(), key }).or_default();
            known_values.extend([baseline_value, value].into_iter().flatten());
        }
    }
}

/// Returns the keys of a JSON object. Other values have no keys.
fn keys_of(value: Option<&Value>) -> impl Iterator<Item = &String> {
    value.and_then(Value::as_object).into_iter().flat_map(|object| object.keys())
}

/// Chooses the score that decides whether an answer is right, and notes the choice if there are several candidates.
fn deciding_score<'a>(
    path: &str,
    header: &'a Value,
    samples: &'a [Value],
    context: &mut ImportContext,
) -> DecidingScore<'a> {
    // The headline is the result that the log presents as its main one.
    let headline = at(header, "results.headline").or(list(header, "results.scores").first());
    let headline_scorer = headline.and_then(|score| text(score, "scorer").or(text(score, "name")));
    let headline_part = headline.and_then(|score| text(score, "score").or(text(score, "name")));

    let scorers: BTreeSet<&str> =
        samples.iter().flat_map(|sample| keys_of(sample.get("scores"))).map(String::as_str).collect();
    let scorer = match headline_scorer {
        Some(name) if scorers.contains(name) => name,
        _ => scorers.first().copied().unwrap_or_default(),
    };
    if scorers.len() > 1 {
        let note = format!("{path}: of {} scorers, {scorer} decides what is right", scorers.len());
        context.remark("scorer-chosen", note);
    }

    DecidingScore { scorer, part: deciding_part(path, scorer, headline_part, samples, context) }
}

/// Chooses among the parts of a scorer's values, if these are objects. A part whose name suggests a grade is preferred,
/// then the part in the log's headline, and then the first part.
fn deciding_part<'a>(
    path: &str,
    scorer: &str,
    headline_part: Option<&'a str>,
    samples: &'a [Value],
    context: &mut ImportContext,
) -> Option<&'a str> {
    let keys = samples.iter().flat_map(|sample| keys_of(sample["scores"][scorer].get("value")));
    let distinct_keys: BTreeSet<&str> = keys.map(String::as_str).collect();
    let parts: Vec<&str> = distinct_keys.into_iter().collect();

    let headline_part = headline_part.filter(|part| parts.contains(part));
    let grade_part = match headline_part {
        Some(part) if is_grade_name(part) => Some(part),
        _ => parts.iter().copied().find(|part| is_grade_name(part)),
    };
    let part = grade_part.or(headline_part).or(parts.first().copied())?;

    if parts.len() > 1 {
        let part_names = parts.join(", ");
        let note = format!("{path}: the scores of {scorer} have the parts {part_names}; {part} decides what is right");
        if grade_part.is_some() {
            context.remark("score-part-chosen", note);
        } else {
            context.warn("score-part-chosen", note);
        }
    }
    Some(part)
}

/// Returns the settings of the model, the task and the solvers. A *solver* is a step of Inspect's plan for producing an
/// answer. If a key occurs in several sections of the header, the last section wins.
fn settings(header: &Value) -> BTreeMap<String, String> {
    let steps = list(header, "plan.steps");
    let mut sections: Vec<&Value> = steps.iter().filter_map(|step| step.get("params")).collect();
    let section_paths = ["eval.task_args", "eval.model_args", "eval.model_generate_config", "plan.config"];
    sections.extend(section_paths.iter().filter_map(|path| at(header, path)));

    let mut settings = BTreeMap::new();
    for (key, value) in sections.into_iter().filter_map(Value::as_object).flatten() {
        let is_ignored = IGNORED_SETTINGS.split(' ').any(|ignored| ignored == key);
        if !is_ignored && !value.is_null() {
            settings.insert(key.clone(), scalar_text(value).unwrap_or_else(|| value.to_string()));
        }
    }

    let solvers: Vec<&str> = steps.iter().filter_map(|step| text(step, "solver")).collect();
    settings.insert("solver".to_owned(), solvers.join("+"));
    settings
}

/// Returns a string, a number or a boolean as text.
fn scalar_text(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.trim().to_owned()),
        Value::Bool(_) | Value::Number(_) => Some(value.to_string()),
        Value::Null | Value::Array(_) | Value::Object(_) => None,
    }
}

/// Returns the model calls of a sample's scorers. Old logs mark a scorer with steps instead of spans.
fn scorer_calls(sample: &Value) -> Vec<&Value> {
    let mut scorer_spans = BTreeSet::new();
    let mut is_in_scorer_step = false;
    let mut calls = Vec::new();

    for event in list(sample, "events") {
        let is_scorer = matches!(text(event, "type"), Some("scorer" | "scorers"));
        let is_within = |key: &str| text(event, key).is_some_and(|id| scorer_spans.contains(id));
        match text(event, "event") {
            Some("span_begin") if is_scorer || is_within("parent_id") => scorer_spans.extend(text(event, "id")),
            Some("step") if is_scorer => is_in_scorer_step = text(event, "action") == Some("begin"),
            Some("model") if is_in_scorer_step || is_within("span_id") => calls.push(event),
            _ => {}
        }
    }
    calls
}

/// Converts a usage object of the log, which has tokens and a cost but no time.
fn tokens_and_cost(usage: &Value) -> AnswerUsage {
    let tokens = sample::usage(usage).unwrap_or_default();
    AnswerUsage {
        input_tokens: tokens.input.map(f64::from),
        cache_read: tokens.input.map(|_| f64::from(tokens.cache_read.unwrap_or(0))),
        cache_write: tokens.input.map(|_| f64::from(tokens.cache_write.unwrap_or(0))),
        output_tokens: tokens.output.map(f64::from),
        seconds: None,
        cost: number(usage, "total_cost").filter(|cost| (0.0..=MAX_AMOUNT).contains(cost)),
    }
}

/// Returns the time, tokens and cost of the evaluated model's answer. Grading is excluded, even by the same model.
fn usage(sample: &Value, model: Option<&str>) -> AnswerUsage {
    let seconds = number(sample, "working_time").or(number(sample, "total_time"));
    let seconds = seconds.filter(|seconds| (0.0..=MAX_AMOUNT).contains(seconds));
    let sample_usage = AnswerUsage { seconds, ..tokens_and_cost(&sample["model_usage"][model.unwrap_or_default()]) };

    // The grading calls are subtracted from the sample's totals: always their time, and their tokens and cost only if
    // they used the evaluated model.
    let mut total_then_grading = vec![sample_usage];
    for call in scorer_calls(sample) {
        let is_same_model = text(call, "model") == model;
        let grading = if is_same_model { tokens_and_cost(&call["output"]["usage"]) } else { AnswerUsage::default() };
        let seconds = number(call, "working_time").filter(|seconds| *seconds >= 0.0);
        total_then_grading.push(AnswerUsage { seconds, ..grading });
    }
    // `combined` applies the function to each field in turn, such as the seconds of all the usages.
    AnswerUsage::combined(&total_then_grading, subtract_from_total)
}

/// Takes a total followed by amounts, and subtracts the known amounts from the total. The result is at least 0, or
/// `None` if the total is unknown.
fn subtract_from_total(values: Vec<Option<f64>>) -> Option<f64> {
    let mut values = values.into_iter();
    let total = values.next().flatten()?;
    let amounts: f64 = values.flatten().sum();
    Some((total - amounts).max(0.0))
}

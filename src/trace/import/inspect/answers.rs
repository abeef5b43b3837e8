//! The graded answers in an Inspect log: one for each sample and epoch.

use std::collections::BTreeSet;

use serde_json::Value;

use super::{log, sample};
use crate::problem::plural;
use crate::table::answers::{AnswerUsage, GradedAnswer, grade};
use crate::table::json::{at, list, number, text};
use crate::table::{ImportContext, SourceFile};

fn keep(parent: &str, key: &str) -> bool {
    match parent {
        "" | "samples" => {
            ["eval", "results", "samples", "id", "epoch", "scores", "model_usage", "working_time", "total_time"]
                .contains(&key)
        }
        "eval" => ["model", "task"].contains(&key),
        "results" => key == "scores",
        "scores" | "model_usage" => true,
        _ => ["value", "answer"].contains(&key) || key.contains("tokens"),
    }
}

/// Returns the answers of a log, and whether it has several epochs. The first scorer grades them.
pub(crate) fn graded_answers(file: &SourceFile, reading: &mut ImportContext) -> (Vec<GradedAnswer>, bool) {
    let mut samples = Vec::new();
    let header = log::read(file, keep, reading, |_, sample, _| samples.push(sample.clone())).header;
    let scorers: BTreeSet<&str> = samples
        .iter()
        .filter_map(|it| it.get("scores")?.as_object())
        .flat_map(|it| it.keys())
        .map(String::as_str)
        .collect();
    let first = list(&header, "results.scores").first().and_then(|it| text(it, "scorer").or(text(it, "name")));
    let scorer = first.filter(|it| scorers.contains(it)).or(scorers.first().copied()).unwrap_or_default();
    if scorers.len() > 1 {
        reading.note(format!("{}: of {} scorers, {scorer} decides what is right", file.path, scorers.len()));
    }
    let (model, task) = (text(&header, "eval.model"), text(&header, "eval.task").unwrap_or_default());
    let (mut answers, mut partial) = (Vec::new(), 0);
    for sample in &samples {
        let Some(score) = sample.get("scores").and_then(|scores| scores.get(scorer)) else { continue };
        let (Some(id), Some(value)) = (scalar(sample.get("id")), scalar(score.get("value"))) else { continue };
        let is_right = grade(&value);
        partial += usize::from(is_right.is_none());
        answers.push(GradedAnswer {
            task: format!("{task}/{id}"),
            model: model.map(str::to_owned),
            is_right: is_right.unwrap_or(false),
            text: scalar(score.get("answer")).filter(|text| !text.is_empty()),
            usage: usage(sample, model),
        });
    }
    if partial > 0 {
        reading.note(format!("{}: counted as wrong: {} other than 0, 1, C or I", file.path, plural(partial, "score")));
    }
    if answers.len() < samples.len() {
        let unscored = plural(samples.len() - answers.len(), "sample");
        reading.note(format!("{}: left out: {unscored} without a single score", file.path));
    }
    (answers, samples.iter().any(|sample| number(sample, "epoch").is_some_and(|epoch| epoch > 1.0)))
}

fn scalar(value: Option<&Value>) -> Option<String> {
    match value? {
        Value::String(text) => Some(text.trim().to_owned()),
        value @ (Value::Bool(_) | Value::Number(_)) => Some(value.to_string()),
        Value::Null | Value::Array(_) | Value::Object(_) => None,
    }
}

/// Returns what the evaluated model used. Other models, such as a grader, do not count.
fn usage(sample: &Value, model: Option<&str>) -> AnswerUsage {
    let tokens = model.and_then(|model| sample::usage(at(sample, "model_usage")?.get(model)?));
    AnswerUsage {
        input_tokens: tokens.as_ref().and_then(|it| it.input).map(f64::from),
        output_tokens: tokens.as_ref().and_then(|it| it.output).map(f64::from),
        seconds: number(sample, "working_time").or(number(sample, "total_time")).filter(|it| (0.0..=1e9).contains(it)),
        cost: None,
    }
}

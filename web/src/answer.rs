//! Answers: JSON text, or bytes between workers.

use brooks::problem::Problems;
use serde_json::{Value, json};

use crate::question::Question;
use crate::{catalogue, curve, forecast, job, points, race, run, stated};

/// Answers a question, which is one line of JSON. The line may be followed by the files of a forecast or a race, or by
/// the parts of a curve that other workers have run.
///
/// The answer is an object with the result, or with `errors` as the command line reports them.
pub(crate) fn answer(message: &[u8]) -> Vec<u8> {
    let end = message.iter().position(|&byte| byte == b'\n').unwrap_or(message.len());
    let attached = message.get(end + 1..).unwrap_or_default();

    let answer = match serde_json::from_slice(&message[..end]) {
        Err(error) => Err(format!("the link or the page is damaged: {error}").into()),
        Ok(Question::Catalogue) => Ok(catalogue::answer()),
        Ok(Question::Job(question)) => job::answer(&question),
        Ok(Question::Forecast(question)) => forecast::answer(&question, attached),
        Ok(Question::Curve(question)) => match question.part {
            Some(part) => return points::answer(&question, part),
            None => curve::answer(&question, attached),
        },
        Ok(Question::Run(question)) => run::answer(&question),
        Ok(Question::Race(question)) => race::answer(&question, attached),
        Ok(Question::Gap { race }) => race::gap(&race, attached),
        Ok(Question::Remedies { race, side }) => race::remedies(&race, side, attached),
        Ok(Question::Stated { setup, paths }) => stated::answer(&setup, &paths),
    };
    answer.unwrap_or_else(|Failure(errors)| json!({ "errors": errors })).to_string().into_bytes()
}

/// The errors that keep a question from being answered.
pub(crate) struct Failure(Vec<Value>);

impl Failure {
    /// An error in the input field with this name.
    pub(crate) fn at(field: &str, text: &str) -> Failure {
        Failure(vec![json!({ "line": null, "field": field, "text": text })])
    }

    /// Joins the errors of several failures.
    pub(crate) fn all(failures: Vec<Failure>) -> Failure {
        Failure(failures.into_iter().flat_map(|Failure(errors)| errors).collect())
    }
}

impl From<String> for Failure {
    fn from(text: String) -> Failure {
        Failure(vec![json!({ "line": null, "text": text })])
    }
}

impl From<Problems> for Failure {
    fn from(problems: Problems) -> Failure {
        let list = problems.list().iter();
        let mut errors: Vec<Value> = list
            .map(|problem| json!({ "line": (problem.line > 0).then_some(problem.line), "text": problem.to_string() }))
            .collect();
        if problems.more() > 0 {
            errors.push(json!({ "line": null, "text": format!("and {} more", problems.more()) }));
        }
        Failure(errors)
    }
}

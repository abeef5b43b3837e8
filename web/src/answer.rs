//! Answers: JSON text, or bytes between workers.

use crate::failure::Failure;
use crate::question::Question;
use crate::{catalogue, curve, forecast, job, race, run, saved, stated};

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
            Some(part) => return curve::answer_part(&question, part),
            None => curve::answer(&question, attached),
        },
        Ok(Question::Run(question)) => run::answer(&question),
        Ok(Question::Race(question)) => race::answer(&question, attached),
        Ok(Question::Gap { race }) => race::gap(&race, attached),
        Ok(Question::Remedies { race, side }) => race::remedies(&race, side, attached),
        Ok(Question::Stated { setup, paths }) => stated::answer(&setup, &paths),
        Ok(Question::Saved { run, runs }) => saved::answer(&run, runs),
    };
    answer.unwrap_or_else(Failure::into_json).to_string().into_bytes()
}

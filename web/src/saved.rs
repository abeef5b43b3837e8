//! The file of "Save scenario.yaml": the scenario with the page's sliders, settings and faults.

use brooks::internal::scenario::to_yaml;
use serde_json::{Value, json};

use crate::failure::Failure;
use crate::question::RunQuestion;
use crate::run;
use crate::setup::Changed;

/// Returns the text of the file. It is null if the page has changed nothing, so that the file can keep its comments.
pub(crate) fn answer(question: &RunQuestion, runs: Option<u64>) -> Result<Value, Failure> {
    let Changed { original, file, .. } = question.setup.scenario()?;
    let mut settings = run::settings(question, &file);
    settings.extend(runs.map(|runs| ("replications".to_owned(), runs.to_string())));
    let file = if settings.is_empty() { file } else { file.with(&settings)? };

    let text = to_yaml(file.root());
    let is_changed = text != to_yaml(original.root());
    Ok(json!({ "text": is_changed.then_some(text) }))
}

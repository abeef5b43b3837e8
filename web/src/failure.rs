//! Errors in the form that the page shows.

use brooks::internal::problem::Problems;
use serde_json::{Value, json};

/// The errors that keep a question from being answered.
pub(crate) struct Failure(Vec<Value>);

impl Failure {
    /// An error in the input field with this name.
    pub(crate) fn at(field: &str, text: &str) -> Failure {
        Failure(vec![json!({ "line": null, "field": field, "text": text })])
    }

    /// An error in the file with this path.
    pub(crate) fn in_file(path: &str, text: &str) -> Failure {
        Failure(vec![json!({ "line": null, "file": path, "text": format!("{path}: {text}") })])
    }

    /// Joins the errors of several failures.
    pub(crate) fn all(failures: Vec<Failure>) -> Failure {
        Failure(failures.into_iter().flat_map(|Failure(errors)| errors).collect())
    }

    /// Returns the answer that reports these errors to the page.
    pub(crate) fn into_json(self) -> Value {
        json!({ "errors": self.0 })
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
            .map(|problem| {
                let line = (problem.line > 0).then_some(problem.line);
                json!({ "line": line, "file": problem.file, "code": problem.code, "text": problem.to_string() })
            })
            .collect();
        if problems.more() > 0 {
            errors.push(json!({ "line": null, "text": format!("and {} more", problems.more()) }));
        }
        Failure(errors)
    }
}

//! Asks the user which reading is right, if a log has several that give different answers.

use crate::problem::one_line;
use crate::table::ImportContext;

/// A doubt about one column. A mapping that states one of the readings settles it.
pub(super) struct Question {
    column: String,
    cause: String,
    /// The likeliest comes first.
    readings: Vec<Reading>,
}

struct Reading {
    /// Completes a sentence that starts with "if".
    condition: &'static str,
    /// The parts of a mapping that select the reading.
    parts: String,
}

impl Question {
    pub(super) fn new(column: &str, cause: impl Into<String>) -> Question {
        Question { column: column.to_owned(), cause: cause.into(), readings: Vec::new() }
    }

    pub(super) fn with_reading(mut self, condition: &'static str, parts: String) -> Question {
        self.readings.push(Reading { condition, parts });
        self
    }
}

/// Reports each question as a problem, and lists the options that answer it.
///
/// Every option is complete: it repeats the user's own parts, and gives the other questions their first reading.
pub(super) fn report(file: &str, questions: &[Question], context: &mut ImportContext) {
    let given: Vec<String> = context.columns.iter().map(|(left, right)| format!("{left}={right}")).collect();
    let mut lines = Vec::new();
    for (index, question) in questions.iter().enumerate() {
        context.bad(file, 0, &question.column, &question.cause, "one of the options below");
        context.problems.advise("--columns");

        lines.push(format!("For {}:", one_line(&question.column)));
        for reading in &question.readings {
            let mut answers: Vec<&str> = questions.iter().map(|other| other.readings[0].parts.as_str()).collect();
            // Of two parts for one field, the later one counts.
            answers.remove(index);
            answers.push(&reading.parts);
            let parts: Vec<&str> = given.iter().map(String::as_str).chain(answers).collect();
            let quoted = parts.join(",").replace('\'', r"'\''");
            lines.push(format!("  if {}: --columns '{}'", reading.condition, one_line(&quoted)));
        }
    }
    context.problems = std::mem::take(&mut context.problems).with_details(lines.join("\n"));
}

//! Reads what the APIs of OpenAI and Anthropic return: the bodies of responses, and the results of batches. The row of a
//! failed request has no model, tokens or time stamp, so only the format shows that it is a call.

use std::collections::BTreeMap;

use super::statuses;
use crate::table::DataTable;
use crate::trace::import::naming;

/// Both providers label each request of a batch with this key.
pub(super) const CUSTOM_ID: &str = "custom_id";
const OPENAI_STATUS: &str = "response.status_code";
/// The error of a request that got no response, such as `batch_expired`.
const OPENAI_ERROR: &str = "error.code";
const ANTHROPIC_RESULT: &str = "result.type";
const ANTHROPIC_FAILURES: [&str; 3] = ["errored", "expired", "canceled"];
/// The kind of error in the body of a failed response, for both providers.
const BODY_ERROR: &str = "error.type";
/// The body of an answer has one of these keys: the first is OpenAI's, and the second Anthropic's.
const BODY_MARKS: [&str; 2] = ["object", "stop_reason"];

/// Returns true if `names` are the columns of a batch's results.
pub(super) fn is_batch(names: &[String]) -> bool {
    let has = |wanted: &str| names.iter().any(|name| name == wanted);
    has(CUSTOM_ID) && (has(OPENAI_STATUS) || has(ANTHROPIC_RESULT))
}

/// Returns those of the columns `names` that state the outcome of a request.
pub(super) fn outcome_columns(names: &[String]) -> Vec<&str> {
    let all = names.iter().map(String::as_str);
    if is_batch(names) {
        all.filter(|name| [OPENAI_STATUS, OPENAI_ERROR, ANTHROPIC_RESULT].contains(name)).collect()
    } else {
        all.filter(|name| is_error_of_body(name, names)).collect()
    }
}

/// Returns true for the error of a response whose body stands where other rows have the body of an answer.
fn is_error_of_body(column: &str, names: &[String]) -> bool {
    let Some(body) = column.strip_suffix(BODY_ERROR) else { return false };
    let mut keys = names.iter().filter_map(|name| name.strip_prefix(body));
    keys.clone().any(|key| key.starts_with("usage.")) && keys.any(|key| BODY_MARKS.contains(&key))
}

/// The rows of failed requests. A table in another format has none.
pub(super) struct ApiFailures {
    error_by_row: BTreeMap<usize, String>,
    answered_rows: Vec<usize>,
}

impl ApiFailures {
    /// Reads the columns `outcomes` of a table whose columns are called `names`.
    pub(super) fn find(table: &DataTable, names: &[String], outcomes: &[&str]) -> ApiFailures {
        let mut error_by_row = BTreeMap::new();
        for (index, name) in names.iter().enumerate().filter(|(_, name)| outcomes.contains(&name.as_str())) {
            for (row, cell) in table.column(index).iter().enumerate().filter(|(_, cell)| !cell.is_word_for_nothing()) {
                let error = match name.as_str() {
                    OPENAI_STATUS => statuses::error_in(cell),
                    ANTHROPIC_RESULT => cell.text().filter(|result| ANTHROPIC_FAILURES.contains(&result.as_str())),
                    _ => cell.text().map(|code| naming::error_type(&code)),
                };
                if let Some(error) = error {
                    error_by_row.insert(row, error);
                }
            }
        }

        let mut answered_rows = Vec::new();
        if !error_by_row.is_empty() {
            answered_rows.extend((0..table.rows()).filter(|row| !error_by_row.contains_key(row)));
        }
        ApiFailures { error_by_row, answered_rows }
    }

    pub(super) fn error(&self, row: usize) -> Option<&str> {
        self.error_by_row.get(&row).map(String::as_str)
    }

    /// Returns the row whose time stamp stands in for that of a failed row: the previous answer, or else the first.
    pub(super) fn row_with_stamp(&self, row: usize) -> Option<usize> {
        self.error(row)?;
        let earlier_answers = self.answered_rows.partition_point(|&answered| answered < row);
        self.answered_rows.get(earlier_answers.saturating_sub(1)).copied()
    }
}

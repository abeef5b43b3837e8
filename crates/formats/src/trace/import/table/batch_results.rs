//! Finds the failed requests in the results of OpenAI's and Anthropic's batches. Their rows have no model, tokens or
//! time stamp, so only the format shows that they are calls.

use super::statuses;
use crate::engine::SortedMap;
use crate::table::DataTable;
use crate::trace::import::naming;
use crate::trace::rules::ImportRules;

/// Both providers label each result with this key.
const CUSTOM_ID: &str = "custom_id";
const OPENAI_STATUS: &str = "response.status_code";
/// The error of a request that got no response, such as `batch_expired`.
const OPENAI_ERROR: &str = "error.code";
const ANTHROPIC_RESULT: &str = "result.type";
const ANTHROPIC_FAILURES: [&str; 3] = ["errored", "expired", "canceled"];

/// Returns the columns that state the outcome of a request, if `names` are the columns of a batch's results.
pub(super) fn outcome_columns(names: &[String], rules: ImportRules) -> Vec<&'static str> {
    let has = |wanted: &str| names.iter().any(|name| name == wanted);
    let is_batch = rules.is_current() && has(CUSTOM_ID) && (has(OPENAI_STATUS) || has(ANTHROPIC_RESULT));
    [OPENAI_STATUS, OPENAI_ERROR, ANTHROPIC_RESULT].into_iter().filter(|name| is_batch && has(name)).collect()
}

/// The failed rows of a batch. Any other table has none.
pub(super) struct BatchFailures {
    error_by_row: SortedMap<usize, String>,
    first_answered_row: Option<usize>,
}

impl BatchFailures {
    /// Reads the columns `outcomes` of a table whose columns are called `names`.
    pub(super) fn find(table: &DataTable, names: &[String], outcomes: &[&str]) -> BatchFailures {
        let mut error_by_row = SortedMap::new();
        for (index, name) in names.iter().enumerate().filter(|(_, name)| outcomes.contains(&name.as_str())) {
            for (row, cell) in table.column(index).iter().enumerate().filter(|(_, cell)| !cell.is_word_for_nothing()) {
                let error = match name.as_str() {
                    OPENAI_STATUS => statuses::error_in(cell, ImportRules::Current),
                    OPENAI_ERROR => cell.text().map(|code| naming::error_type(&code)),
                    _ => cell.text().filter(|result| ANTHROPIC_FAILURES.contains(&result.as_str())),
                };
                if let Some(error) = error {
                    error_by_row.insert(row, error);
                }
            }
        }
        let first_answered_row = (0..table.rows()).find(|row| !error_by_row.contains_key(row));
        BatchFailures { error_by_row, first_answered_row }
    }

    pub(super) fn error(&self, row: usize) -> Option<&str> {
        self.error_by_row.get(&row).map(String::as_str)
    }

    /// Returns the row whose time stamp stands in for that of a failed row. A batch is submitted as a whole.
    pub(super) fn row_with_stamp(&self, row: usize) -> Option<usize> {
        self.error(row).and(self.first_answered_row)
    }
}

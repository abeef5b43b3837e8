//! The rows of an answer as columns: all of them for `sweep.csv`, and a few for `--brief` and Python's `Table.brief`.

#[cfg(feature = "cli")]
use serde_json::{Value, json};

use crate::commands::answer::Answer;
use crate::commands::reruns::Studies;
#[cfg(feature = "cli")]
use crate::report::sweeps::rows;
use crate::report::sweeps::rows::Series;
use crate::report::sweeps::{answer_rows, brief};
use crate::report::{sweeps::sweep_summary, with_header};

impl Answer<'_> {
    /// Returns the columns of `sweep.csv`. There are none if the answer does not rest on a sweep.
    #[doc(hidden)]
    pub fn columns(&self) -> Vec<Series> {
        self.study(Studies::NONE).sweep().map_or_default(|answer| answer_rows::columns(&answer))
    }

    /// Returns the columns of `points.csv` with rounded figures.
    #[doc(hidden)]
    pub fn brief_columns(&self) -> Vec<Series> {
        let rendering = self.study(Studies::NONE);
        brief::rounded(match rendering.sweep() {
            Some(answer) => brief::columns(&answer),
            None => rendering.advice.brief_columns(),
        })
    }
}

#[cfg(feature = "cli")]
impl Answer<'_> {
    pub(crate) fn brief_csv(&self) -> String {
        rows::table_csv(&self.brief_columns())
    }

    /// Returns the brief JSON document. The `row` of a chosen team is its index in `points`.
    pub(crate) fn brief_json(&self) -> Value {
        let rendering = self.study(Studies::VERDICTS);
        let verdicts = rendering.sweep().map(|answer| sweep_summary::verdict_series(answer.summary()));
        let contents = json!({
            "headline": rendering.headline(),
            "chosen": rendering.advice.chosen_json(),
            "points": rows::table_json(&self.brief_columns()),
            "verdicts": rows::table_json(&verdicts.unwrap_or_else(|| rendering.advice.brief_verdicts())),
        });
        with_header(rendering.advice.seed(), &self.command, contents)
    }
}

//! Sweeps: the answer, the summary, the page, and the rows for files.
//!
//! `screen` orders the parts of the screen, and `sweep_answer` and `verdict_table` word them. A page adds `sweep_page`.
//! `charts` has the panels of the chart, and `appended_columns` the columns that stored sweeps may lack.

pub(crate) mod answer_rows;
pub(crate) mod appended_columns;
mod both_jobs;
pub(crate) mod brief;
pub(crate) mod charts;
pub(crate) mod corrected_speedups;
pub(crate) mod crossover;
pub(crate) mod fits;
pub(crate) mod measured_series;
#[cfg(feature = "parquet")]
pub mod parquet;
pub(crate) mod point_grid;
pub(crate) mod point_table;
pub(crate) mod request_sentences;
pub(crate) mod request_table;
#[cfg(test)]
mod round_trip_tests;
pub mod rows;
pub(crate) mod screen;
pub(crate) mod sensitivity;
mod series;
pub(crate) mod sweep;
pub mod sweep_answer;
pub mod sweep_page;
pub(crate) mod sweep_summary;
pub(super) mod sweep_table;
pub(crate) mod verdict_table;

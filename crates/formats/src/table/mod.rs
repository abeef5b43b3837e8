//! Tables of any origin (CSV, Excel, JSON, Parquet), their source files, and measurements of scaling in them.
//!
//! Only the requested columns are kept, at most [`MAX_CELLS`] cells.

pub mod answers;
#[cfg(feature = "parquet")]
mod arrow_schema;
mod benchmarks;
mod cells;
pub mod column_identity;
mod column_name;
pub(crate) mod column_vocabulary;
pub mod commas;
mod containers;
pub mod csv_cell;
mod curve_checks;
mod curve_columns;
pub(crate) mod empty_file;
pub mod encoding;
mod format;
pub mod json;
mod json_tables;
pub(crate) mod json_tokens;
pub mod load_test;
pub(crate) mod local_time;
mod long;
mod measurement_columns;
mod measurement_plan;
pub mod measurements;
pub(crate) mod name_words;
#[cfg(feature = "parquet")]
mod parquet_cells;
#[cfg(feature = "parquet")]
mod parquet_guard;
#[cfg(feature = "parquet")]
mod parquet_table;
pub mod result_table;
mod row_subject;
pub mod run_endings;
mod sample_counts;
mod sized_title;
mod source;
pub mod summary_figures;
mod survey;
pub mod team_runs;
mod text;
pub mod timestamp;
pub mod totals;
mod unit_column;
pub(crate) mod units;
mod wanted_titles;
mod wide;
#[cfg(feature = "recordings")]
mod workbook;

pub use cells::{CellValue, DataTable, MAX_CELL_TEXT, MAX_CELLS, MAX_COLUMNS, MAX_TEXT};
pub use format::{TableFormat, names, names_of, read};
pub(crate) use format::{check_encoding, is_large_workbook, read_comparable, text_rows};
pub(crate) use row_subject::RowSubject;
pub(crate) use source::extension;
pub use source::inner_extension;
pub use source::{ColumnMap, Head, ImportContext, SourceFile};

#[cfg(test)]
mod tests;

//! Renders the summary of a sweep: a document, JSON, and pictures.

mod advice;
mod conclusion;
mod curve_panels;
mod curve_table;
mod json;
mod law_figure;
mod pictures;
mod pooled_panels;
mod screen;
mod sentences;
pub(in crate::report) mod stacks;
mod tables;
mod trade_offs;
mod verdict_columns;

pub(crate) use advice::headline;
pub(in crate::report) use conclusion::{conclusion, law_lines};
pub(crate) use curve_table::{curve_json, curve_table};
pub(crate) use json::{json_with_words, to_json};
pub(crate) use law_figure::law_figure;
pub(in crate::report) use law_figure::stack_figure;
pub(crate) use pictures::{main_picture, sections};
pub(crate) use screen::{add_laws, largest_team, laws_and_findings, screen};
pub(in crate::report) use sentences::{law_rows_in_words, serial_law};
pub(crate) use stacks::{stacks_csv, stacks_json};
pub(in crate::report) use tables::{CaptionedTable, grid_table};
pub(in crate::report) use trade_offs::charts as cost_charts;

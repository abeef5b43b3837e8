//! Renders the summary of a sweep: a document, JSON, and pictures.

mod advice;
mod conclusion;
mod condition_panels;
mod curve_table;
mod json;
mod pictures;
mod screen;
mod sentences;
pub(in crate::report) mod stacks;
mod tables;
mod verdict_columns;
mod verdicts_file;

pub(crate) use advice::headline;
pub(in crate::report) use conclusion::{conclusion, why_laws_are_untested};
pub(crate) use curve_table::{curve_json, curve_table};
pub(crate) use json::{json_with_words, to_json};
pub(crate) use pictures::main_picture;
pub(crate) use screen::{document, largest_team, screen, whole_screen};
pub(in crate::report) use sentences::serial_law;
pub(crate) use stacks::{stacks_csv, stacks_json};
pub(in crate::report) use tables::{CaptionedTable, grid_table};
pub(crate) use verdicts_file::verdict_series;

//! Tests of `src/commands`.

mod agreement;
mod compare_and_sweep;
mod crossings;
mod doubts;
mod figures;
mod incidental_features;
mod inputs_and_formats;
pub(crate) mod matrix;
mod notes;
mod one_table;

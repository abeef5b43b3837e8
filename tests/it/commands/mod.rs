//! Tests of `src/commands`.

mod agreement;
mod crossings;
mod doubts;
mod inputs_and_formats;
mod matrix;
mod notes;

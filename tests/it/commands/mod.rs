//! Tests of `src/commands`.

mod agreement;
mod doubts;
mod notes;

//! Tests of `crates/formats/src/table`.

mod answers;
mod load_test;
mod measurements;

//! Tests of `crates/formats/src/table`.

mod answers;
mod benchmarks;
mod load_test;
mod measurements;
mod spreadsheets;
mod units;

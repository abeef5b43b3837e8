//! Tests of `crates/formats/src/table`.

mod answers;
mod benchmarks;
mod load_test;
mod measurements;
mod parquet_files;
mod spreadsheets;
mod units;

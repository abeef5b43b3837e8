//! Tests of `crates/formats/src/plan`.

mod formats;
mod markdown;
mod parallel_work;
mod partial_exports;
pub(crate) mod readers;
mod trackers;

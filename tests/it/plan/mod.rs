//! Tests of `crates/formats/src/plan`.

mod partial_exports;
mod trackers;

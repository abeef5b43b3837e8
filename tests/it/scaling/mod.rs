//! Tests of `crates/laws/src/scaling`.
mod same_law;
mod shapes;

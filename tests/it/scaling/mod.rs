//! Tests of `crates/laws/src/scaling`.
mod closeness;
mod same_law;
mod shapes;

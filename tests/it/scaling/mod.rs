//! Tests of `crates/laws/src/scaling`.

mod closeness;
mod fit_coverage;
mod order_statistics;
mod same_law;
mod shapes;

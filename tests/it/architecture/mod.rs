//! Tests of `crates/sim/src/architecture`.

mod teaching;

//! Tests of `crates/study/src/scenario`.

mod compressed;
mod every_key;
mod files;
mod keys;
mod studies;
mod workload;

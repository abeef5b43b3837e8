//! Tests of `crates/study/src/scenario`.

mod compressed;
mod defaults;
mod every_key;
mod files;
mod hints;
mod idle_mechanisms;
mod keys;
mod patterns;
mod studies;
mod workload;

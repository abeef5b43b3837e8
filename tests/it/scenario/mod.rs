//! Tests of `src/scenario`.

mod every_key;
mod files;
mod keys;
mod workload;

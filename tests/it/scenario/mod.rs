//! Tests of `crates/study/src/scenario`.

mod built_in;
mod compressed;
mod defaults;
mod errors;
mod every_key;
mod files;
mod hints;
mod idle_mechanisms;
mod keys;
mod patterns;
mod price_tables;
mod published;
mod published_consistency;
mod published_quality;
mod published_reading;
mod published_teams;
mod quoting;
mod serial_share;
mod spellings;
mod studies;
mod workload;

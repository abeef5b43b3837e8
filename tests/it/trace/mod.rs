//! Tests of `crates/formats/src/trace`.

mod anomalies;
mod bills;
mod errors;
mod faults;
mod home_made;
mod import_chats;
mod import_sessions;
mod import_tables;
mod import_teams;
mod importers;
mod inspect_answers;
mod ledger;
mod mappings;
mod overlaps;
mod provider_usage;
mod questions;
mod read;
mod readers;
mod replay;
mod round_trip;
mod screens;
mod secrets;
mod spans;
mod workflow;

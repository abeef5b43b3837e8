//! Tests of `src/cli`.

mod check_contract;
mod check_edited_sweeps;
mod check_on_servers;
mod check_recordings;
mod check_repository;
mod check_summary;
mod check_undecided;
mod check_upgrades;
mod conventions;
mod designs;
mod fit;
mod manual;
mod recorded;
mod releases;
mod report;
mod starters;

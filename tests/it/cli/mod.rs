//! Tests of `src/cli`.

mod check_recordings;
mod check_repository;
mod check_undecided;
mod conventions;
mod fit;
mod manual;
mod recorded;
mod releases;
mod report;
mod starters;

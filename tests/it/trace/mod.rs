//! Tests of `crates/formats/src/trace`.

mod faults;
mod home_made;
mod inspect_answers;
mod mappings;
mod read;
mod spans;
mod workflow;

//! Tests of the manual in `docs`.

mod book_runs;
mod command_reference;
mod example_traces;
pub(crate) mod lessons;
mod links;
mod pages;
mod worked_examples;

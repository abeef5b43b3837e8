//! One test binary: what the library and the binary do as a whole.

#![expect(clippy::disallowed_methods, reason = "tests read files and hold results against the standard library")]

mod architecture;
mod cli;
mod commands;
mod corpus;
mod docs;
mod engine;
mod experiment;
mod oracles;
mod plan;
mod prediction;
mod record;
mod report;
mod scaling;
mod scenario;
mod simulation;
mod support;
mod table;
mod team;
mod tidy;
mod trace;

/// Text of an architecture as the harness of the paper has it: claims are granted when replies land.
fn as_in_the_paper(architecture: &str) -> String {
    if architecture == "self_claim" { "{ self_claim: { claims: at_commit } }" } else { architecture }.to_owned()
}

/// A folder of the recorded runs that `BROOKS_DATA` points to. Tests that use it are marked `#[ignore]`.
fn data(folder: &str) -> std::path::PathBuf {
    let root = std::env::var_os("BROOKS_DATA").expect("BROOKS_DATA is not set; see \"Data sets\" in CONTRIBUTING.md");
    std::path::Path::new(&root).join(folder)
}

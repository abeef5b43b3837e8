//! One test binary: what the library and the binary do as a whole.

#![expect(clippy::disallowed_methods, reason = "tests read files and hold results against the standard library")]

mod agreement;
mod anomalies;
mod answer_pages;
mod architecture;
mod bare_loop;
mod baselines;
mod binary;
mod book_runs;
mod broken_scenarios;
mod broken_traces;
mod calibrate;
mod calibrate_sessions;
mod check_cli;
mod check_power;
mod cli;
mod coding_agents;
mod combinations;
mod command_reference;
mod commands;
mod consensus;
mod consensus_orders;
mod consistency;
mod core_faults;
mod corrections;
mod determinism;
mod diff;
mod discovery;
mod exhaustive;
mod experiment;
mod explore_cli;
mod explorer;
mod explorer_messages;
mod failures;
mod fit_coverage;
mod forecast;
mod forecast_limits;
mod found;
mod golden;
mod golden_curves;
mod growth;
mod guided_runs;
mod history;
mod hostile;
mod import_chats;
mod import_sessions;
mod import_tables;
mod import_teams;
mod importers;
mod incidents;
mod invariants;
mod learned_worlds;
mod lessons;
mod load_balancing;
mod markdown_plans;
mod metamorphic;
mod money;
mod network;
mod one_path;
mod optimal_coverage;
mod oracles;
mod organisations;
mod output_files;
mod own_protocol;
mod pages;
mod paper_runs;
mod plan;
mod plan_formats;
mod plans;
mod plausibility;
mod prediction;
mod price_tables;
mod promises;
mod properties;
mod protocols;
mod provider;
mod published;
mod published_consistency;
mod published_quality;
mod published_reading;
mod published_teams;
mod quality;
mod questions;
mod quotas;
mod random_protocol;
mod random_worlds;
mod reach;
mod recorded_workloads;
mod replay;
mod report;
mod scaling;
mod scenario;
mod scenarios;
mod schedules;
mod scheduling;
mod shipped;
mod simulation;
mod spreadsheets;
mod step_cli;
mod streams;
mod swarm;
mod table;
mod team;
mod three_tasks;
mod tidy;
mod trace;
mod traces;
mod traces_again;
mod typed_values;
mod validate;
mod waits;
mod what_if;
mod worked_examples;
mod worlds;

/// Text of an architecture as the harness of the paper has it: claims are granted when replies land.
fn as_in_the_paper(architecture: &str) -> String {
    if architecture == "self_claim" { "{ self_claim: { claims: at_commit } }" } else { architecture }.to_owned()
}

/// A folder of the recorded runs that `BROOKS_DATA` points to. Tests that use it are marked `#[ignore]`.
fn data(folder: &str) -> std::path::PathBuf {
    std::path::Path::new(&std::env::var_os("BROOKS_DATA").expect("BROOKS_DATA is set")).join(folder)
}

//! `brooks diff`: why one team takes longer than another.

use std::path::Path;

use crate::cli::args::{DiffArgs, ScenarioArgs, TraceArgs};
use crate::cli::console::{CommandResult, Console, Failure};
use crate::cli::threads::on_threads;
use crate::cli::{input, traces};
use crate::experiment::attribution::{SideRuns, attribute};
use crate::experiment::replication::runner;
use crate::experiment::variant::Variant;
use crate::report;
use crate::report::document::TableReport;
use crate::scenario::ScenarioFile;
use crate::trace::replay::replay;

pub(super) fn diff(console: &Console, args: &DiffArgs) -> CommandResult {
    let (sides, seed) = match (args.sides.as_slice(), &args.between) {
        ([one], Some(between)) if input::is_scenario(one) => {
            let file = open(console, args, one)?;
            let variants = input::variants(&file, &[], Some(between))?;
            let Ok(variants) = <[Variant; 2]>::try_from(variants) else {
                let expected =
                    "expected two settings or architectures, such as consistency=lock,consistency=optimistic";
                return Err(Failure::Usage(format!("--between {between}: {expected}")));
            };
            let [first, second] = &variants;
            ([simulated(args, &file, first)?, simulated(args, &file, second)?], Some(file.seed()))
        }
        ([first, second], None) => {
            let seed = if input::is_scenario(first) { Some(open(console, args, first)?.seed()) } else { None };
            ([side(console, args, first)?, side(console, args, second)?], seed)
        }
        _ => {
            let expected = "expected two runs or scenarios, or one scenario with --between A,B";
            return Err(Failure::Usage(format!("{}: {expected}", names(args))));
        }
    };
    let is_paired = args.sides.iter().all(|side| input::is_scenario(side));
    let [first, second] = &sides;
    let Some(answer) = attribute([first, second], is_paired) else {
        let message = format!("{} and {}: no completed runs to compare", first.label, second.label);
        return Err(Failure::Inconclusive(message));
    };
    let output = TableReport {
        title: format!("{} against {}", first.label, second.label),
        subject: names(args),
        picture: Some(("Where the difference comes from", report::attribution::picture(&answer))),
        verdict: report::attribution::verdict(&answer),
        method: report::attribution::method(&answer),
        table: Some(report::attribution::table(&answer, true)),
        full: report::attribution::table(&answer, false),
        json: report::attribution::to_json(&answer),
    };
    console.emit_with_footer(&output, seed, args.page.html.as_deref())
}

fn names(args: &DiffArgs) -> String {
    args.sides.iter().map(|side| side.display().to_string()).collect::<Vec<_>>().join(", ")
}

fn open(console: &Console, args: &DiffArgs, scenario: &Path) -> Result<ScenarioFile, Failure> {
    let (scenario, agents, set) = (scenario.display().to_string(), args.agents.clone(), args.set.clone());
    input::point(console, &ScenarioArgs { scenario, agents, set }, None)
}

/// Returns the runs of a scenario, or recorded ones.
fn side(console: &Console, args: &DiffArgs, path: &Path) -> Result<SideRuns, Failure> {
    let label = path.display().to_string();
    if input::is_scenario(path) {
        let file = open(console, args, path)?;
        return simulated(args, &file, &Variant { label, settings: Vec::new(), mix: None });
    }
    let (mut runs, mut architecture) = (Vec::new(), String::new());
    let traces = TraceArgs { traces: vec![path.to_owned()], ..TraceArgs::default() };
    traces::each(console, &traces, |trace| {
        runs.push(replay(&trace, &mut ()).metrics);
        architecture = trace.header.architecture.clone().unwrap_or_default();
        Ok(())
    })?;
    Ok(SideRuns { label, architecture, runs })
}

fn simulated(args: &DiffArgs, file: &ScenarioFile, variant: &Variant) -> Result<SideRuns, Failure> {
    let scenario = file.at(&variant.point())?;
    let replications = args.reps.unwrap_or_else(|| file.replications());
    let runs = on_threads(None, || runner::metrics(&scenario, replications))?;
    Ok(SideRuns { label: variant.label.clone(), architecture: scenario.architecture_name, runs })
}

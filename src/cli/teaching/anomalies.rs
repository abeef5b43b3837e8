//! `brooks anomalies`: finds anomalies in recorded runs, or in simulated runs of a scenario.

use std::path::Path;

use crate::cli::args::{AnomaliesArgs, ScenarioArgs, TraceArgs};
use crate::cli::input::traces;
use crate::cli::input::{Input, InputKind};
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::cli::terminal::progress::Progress;
use crate::corpus::anomalies::judge;
use crate::plan::ReadOptions;
use crate::record::Log;
use crate::report::faults::anomalies::AnomalyReport;
use crate::simulation::Simulator;
use crate::trace::{RunFacts, Trace};

pub(in crate::cli) fn anomalies(console: &Console, args: &AnomaliesArgs) -> CommandResult {
    let mut report = AnomalyReport::new(args.all);
    let seed = if let Some((run, input)) = open_scenario_argument(args)? {
        Some(simulate(console, args, run, &input, &mut report)?)
    } else {
        read_recordings(console, args, &mut report)?;
        None
    };
    console.emit_with_footer(&report, seed, None)?;

    if report.has_found() {
        return Err(Failure::Finding(format!("anomalies found: {}", report.found_names())));
    }
    if report.has_checked_nothing() {
        return Err(Failure::Inconclusive("inconclusive: nothing could be checked".to_owned()));
    }
    match report.cut_runs() {
        0 => Ok(()),
        1 => Err(Failure::Inconclusive("inconclusive: the run hit a limit before it finished".to_owned())),
        cut => Err(Failure::Inconclusive(format!("inconclusive: {cut} runs hit a limit before they finished"))),
    }
}

/// Opens the argument that is a scenario or a plan, which must be the only argument. Returns `None` if all arguments
/// are recordings.
fn open_scenario_argument(args: &AnomaliesArgs) -> Result<Option<(&Path, Input)>, Failure> {
    let is_imported = args.from.is_some() || args.columns.is_some() || args.skip_bad;
    for run in &args.runs {
        // With the options of an importer, a table is a recording even if it would also do as a plan.
        if is_imported && !matches!(InputKind::of(&run.to_string_lossy()), InputKind::Scenario | InputKind::Plan) {
            continue;
        }
        let Some(input) = Input::open_unless_recorded(run, ReadOptions::default())? else { continue };
        if args.runs.len() > 1 {
            let problem = "a scenario cannot be combined with other inputs; expected one scenario, or recorded runs";
            return Err(Failure::Usage(format!("{}: {problem}", run.display())));
        }
        if is_imported {
            let problem = "is a scenario; --from, --columns and --skip-bad apply to recorded runs";
            return Err(Failure::Usage(format!("{} {problem}", run.display())));
        }
        return Ok(Some((run, input)));
    }
    Ok(None)
}

/// Simulates a scenario and judges its runs; returns the seed.
fn simulate(
    console: &Console,
    args: &AnomaliesArgs,
    run: &Path,
    input: &Input,
    report: &mut AnomalyReport,
) -> Result<u64, Failure> {
    let given =
        ScenarioArgs { scenario: run.display().to_string(), agents: args.agents.clone(), set: args.set.clone() };
    let scenario = input.point(console, &given, args.architecture.as_deref())?.scenario()?;

    let progress = (args.reps > 1).then(|| Progress::new(console, args.reps));
    for replication in 0..args.reps {
        let drawn = scenario.of_replication(replication);
        let mut log = Log::default();
        Simulator::new(&drawn).run(&*drawn.architecture, replication, &mut log);
        let trace = Trace::of_run(&RunFacts::of(&drawn, replication, &log), &log);
        report.add(&trace, &judge(&trace));
        if let Some(progress) = &progress {
            progress.add(1);
        }
    }
    if let Some(progress) = progress {
        progress.finish();
    }
    Ok(scenario.seed)
}

/// Reads the recorded runs and adds their anomalies to the report.
fn read_recordings(console: &Console, args: &AnomaliesArgs, report: &mut AnomalyReport) -> CommandResult {
    let has_scenario_options =
        args.agents.is_some() || args.architecture.is_some() || !args.set.is_empty() || args.reps != 1;
    if has_scenario_options {
        let message = "--agents, --architecture, --set and --reps apply to a scenario, not to recorded runs";
        return Err(Failure::Usage(message.to_owned()));
    }
    let traces = TraceArgs {
        traces: args.runs.clone(),
        from: args.from.clone(),
        skip_bad: args.skip_bad,
        columns: args.columns.clone(),
        ..TraceArgs::default()
    };
    traces::each(console, &traces, |trace| {
        report.add(&trace, &judge(&trace));
        Ok(())
    })?;
    Ok(())
}

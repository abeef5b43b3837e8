//! `brooks plan`: analysis of the task graph without a run.

use clap::Args;

use crate::cli::args::{PageArgs, ScenarioArgs};
use crate::cli::input::{self, Input, InputFlags};
use crate::cli::terminal::console::{CommandResult, Console, Failure, repeat};
use crate::report::plans::{PlanReport, PlanTaskList};
use crate::scenario::{Node, ScenarioFile};

/// Default team sizes of the table.
const SIZES: [u32; 8] = [1, 2, 3, 4, 5, 8, 16, 32];

#[derive(Debug, Args)]
pub(in crate::cli) struct PlanArgs {
    #[command(flatten)]
    pub(in crate::cli) scenario: ScenarioArgs,
    /// Exit with code 1 if tasks may overwrite each other's artifacts
    #[arg(long)]
    lint: bool,
    #[command(flatten)]
    flags: InputFlags,
    #[command(flatten)]
    page: PageArgs,
    /// List the tasks of a plan as they were read; with --format csv, the list is a plan that you can correct
    #[arg(long, conflicts_with_all = ["lint", "html", "agents"])]
    tasks: bool,
}

pub(in crate::cli) fn plan(console: &Console, args: &PlanArgs) -> CommandResult {
    let input = Input::open(&args.scenario.scenario, args.flags.options().asking(&args.scenario.set, None, None))?;
    let file = input.scenario(console, &args.scenario)?;
    input.job(file.clone()).refuse_pilot("plan")?;
    if args.tasks {
        let plan =
            file.plan().ok_or_else(|| Failure::Usage("--tasks applies only to plans; leave it out".to_owned()))?;
        return console.emit(&PlanTaskList { plan, command: repeat(file.seed()) }, None);
    }

    let file = with_one_request(console, file)?;
    let team_sizes = parse_team_sizes(&file, args.scenario.agents.as_deref())?;
    let scenario = file.scenario()?;
    let mut report = PlanReport::new(&scenario, file.plan(), &team_sizes);
    // If the workload grows with the team, each team size has a scenario of its own.
    if file.is_scaled() {
        let teams = team_sizes.iter().filter_map(|&agents| {
            // A team with listed members cannot be built at larger sizes, so those sizes are skipped.
            let scenario_at_size = file.at(&[("agents", &Node::from(agents))]).ok()?;
            Some((agents, scenario_at_size))
        });
        report = report.with_scaled_work(teams);
    }

    console.emit_with_footer(&report, Some(scenario.seed), args.page.html.as_deref())?;
    match report.conflicts() {
        Some(conflicts) if args.lint => Err(Failure::Finding(conflicts)),
        _ => Ok(()),
    }
}

/// Takes the load off a workflow. Its concurrency limits each request, so bounds on all requests together would mislead.
fn with_one_request(console: &Console, file: ScenarioFile) -> Result<ScenarioFile, Failure> {
    const LOAD: &str = "workload.requests";

    if file.root().get(LOAD).is_none_or(|load| load.text() == Some("none")) {
        return Ok(file);
    }
    console.note("this describes one request, without the load of workload.requests; brooks sweep simulates the load");
    Ok(file.with(&[(LOAD.to_owned(), "none".to_owned())])?)
}

/// Returns the team sizes of `--agents`, or the default sizes.
fn parse_team_sizes(file: &ScenarioFile, agents: Option<&str>) -> Result<Vec<u32>, Failure> {
    let Some(agents) = agents else { return Ok(SIZES.to_vec()) };
    let file = input::with_axis(file, "--agents", "agents", agents)?;
    let values = file.axes().iter().filter(|axis| axis.label == "agents").flat_map(|axis| &axis.values);
    Ok(values.filter_map(|value| u32::try_from(value.whole()?).ok()).collect())
}

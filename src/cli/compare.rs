//! `brooks compare`: architectures, or any settings, with common random numbers.

use crate::cli::args::{CompareArgs, Format, ScenarioArgs};
use crate::cli::console::{CommandResult, Console, Failure, repeat};
use crate::cli::idle_settings::{self, Question};
use crate::cli::input::{self, Input, PlanFlags};
use crate::cli::progress::Progress;
use crate::cli::{threads, what_if};
use crate::experiment::compare::{self, Comparison};
use crate::experiment::result::is_agents;
use crate::report::selection::compare_report::CompareReport;
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE};

#[derive(Debug, clap::Args)]
pub(super) struct CompareCommand {
    #[command(flatten)]
    args: CompareArgs,
    #[command(flatten)]
    plan: PlanFlags,
}

pub(super) fn compare(console: &Console, CompareCommand { args, plan }: &CompareCommand) -> CommandResult {
    let input = Input::open(&args.scenario.scenario, plan.options())?;
    let file = input.scenario(console, &args.scenario)?;
    let variants = input::variants(&file, &args.architectures, args.between.as_deref())?;
    let sizes = sizes_of(&file, args)?;
    if let Some(fixed) = input::fixed_axes(&file, &variants, TEAM_SIZE) {
        console.note(&fixed);
    }
    let replications = match args.precision {
        Some(relative) => threads::precise(console, args.threads, relative, args.max_reps, |precision, done| {
            compare::replications(&file, &variants, &sizes, precision, done)
        })?,
        None => args.reps.unwrap_or_else(|| file.replications()),
    };
    let points = (variants.len() * sizes.len()) as u64;
    let progress = Progress::new(console, 2 * points * replications);
    let comparisons = threads::on_threads(args.threads, || {
        compare::compare(&file, &variants, &sizes, replications, &|runs| progress.add(runs))
    })??;
    let took = progress.finish();
    console.verbose(&format!("{} runs in {:.2} s", 2 * points * replications, took.as_secs_f64()));
    let report = CompareReport {
        file: &file,
        comparisons: &comparisons,
        replications,
        has_prices: file.scenario()?.has_prices(),
        are_sizes_given: args.scenario.agents.is_some(),
        other_sizes: other_sizes(&file, args, &comparisons),
        command: repeat(file.seed()),
    };
    if console.format == Format::Csv {
        for line in report.left_out() {
            console.note(&line);
        }
    }
    let is_plain = args.architectures.is_empty() && args.between.is_none();
    let workflow = what_if::workflow_at(console, &file, &sizes, replications, &|_| is_plain)?;
    what_if::emit(console, workflow.as_ref(), &report, args.page.html.as_deref())?;
    let ask = |given: &ScenarioArgs| {
        let file = input.scenario(console, given)?;
        let variants = input::variants(&file, &args.architectures, args.between.as_deref())?;
        Ok(Question::of_teams(&file, &variants, &sizes_of(&file, args)?))
    };
    for note in idle_settings::notes(&args.scenario, &ask) {
        console.note(&note);
    }
    Ok(())
}

/// Returns the team sizes to compare: those of `--agents`, else the scenario's team, else those of its sweep.
fn sizes_of(file: &ScenarioFile, args: &CompareArgs) -> Result<Vec<Node>, Failure> {
    if let Some(agents) = &args.scenario.agents {
        return Ok(swept_sizes(&input::with_axis(file, "--agents", "agents", agents)?).to_vec());
    }
    let own = file.scenario()?.team.len() as u32;
    // With one agent all architectures are the same, so that size is compared only on request.
    let is_set = args.scenario.set.iter().any(|set| set.split('=').next().is_some_and(|path| is_agents(path.trim())));
    let swept = swept_sizes(file);
    let is_team = own > 1 && (file.workflow().is_none() || args.between.is_some());
    Ok(if is_team || is_set || swept.is_empty() { vec![Node::from(own)] } else { swept.to_vec() })
}

fn swept_sizes(file: &ScenarioFile) -> &[Node] {
    file.axes().iter().find(|axis| axis.path == TEAM_SIZE).map_or(&[], |axis| &axis.values)
}

/// Names the swept sizes if only the scenario's own team was compared.
fn other_sizes(file: &ScenarioFile, args: &CompareArgs, comparisons: &[Comparison]) -> Option<String> {
    let ([only], swept, None) = (comparisons, swept_sizes(file), &args.scenario.agents) else { return None };
    only.entries.iter().find(|entry| entry.row.agents == only.agents)?;
    let sizes: Vec<i128> = swept.iter().filter_map(Node::whole).collect();
    let list = match sizes[..] {
        [] | [_] => return None,
        [first, .., last] if sizes.windows(2).all(|pair| pair[1] == pair[0] + 1) => format!("{first}..{last}"),
        _ => sizes.iter().map(ToString::to_string).collect::<Vec<_>>().join(","),
    };
    Some(format!("Only teams of {} were compared; -n {list} compares the sizes that the scenario sweeps.", only.agents))
}

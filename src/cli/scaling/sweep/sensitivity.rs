//! `brooks sweep --sensitivity`: effect of each axis on a metric.

use std::path::Path;

use serde_json::json;

use crate::cli::args::Format;
use crate::cli::scaling::sweep::args::SweepArgs;
use crate::cli::terminal::console::{CommandResult, Console, Failure, repeat};
use crate::cli::terminal::interrupt;
use crate::cli::terminal::progress::Progress;
use crate::experiment::assumptions::{Assumption, StudiedTeams};
use crate::experiment::sensitivity::{
    Evaluations, SPEEDUP, Sensitivity, SensitivityMethod, SensitivityQuestion, sensitivity as analyse,
};
use crate::experiment::sweep::design::widened;
use crate::experiment::sweep::{Control, Sweep};
use crate::record::{METRICS, Metric};
use crate::report;
use crate::report::document::TableReport;
use crate::scenario::ScenarioFile;

/// Runs the analysis and prints its result. With `--dry-run`, it only prints how many runs the analysis takes.
pub(super) fn sensitivity(
    console: &Console,
    args: &SweepArgs,
    file: &ScenarioFile,
    sweep: Sweep<'_>,
    method: &str,
) -> CommandResult {
    let question = build_question(args, file, method)?;
    // An axis with integer bounds, such as a rate from 0 to 1, is sampled with real numbers if its key takes them.
    let axes = widened(file, file.axes());
    let samples = Evaluations::new(&question, &axes, file.seed()).map_err(usage_error)?;
    let max_runs = count_runs(&sweep, &samples, &question)?;
    if args.dry_run {
        dry_run(console, file, &samples, sweep.replications(), max_runs);
        return Ok(());
    }

    let sampled_sweep = sweep_of_samples(&sweep, &samples);
    let answer = run_analysis(console, args, sweep, &samples, &question, max_runs)?;
    let assumptions = StudiedTeams::of_sample(file, &sampled_sweep, answer.runs).assumptions();
    print(console, file, &answer, assumptions.as_deref(), args.page.html.as_deref())?;
    check_every_point_completed(&answer)
}

/// Returns the sweep over the sampled points.
fn sweep_of_samples<'a>(sweep: &Sweep<'a>, samples: &Evaluations) -> Sweep<'a> {
    sweep.clone().of_points(samples.points().to_vec())
}

/// Returns the largest number of runs that the analysis can take.
fn count_runs(sweep: &Sweep<'_>, samples: &Evaluations, question: &SensitivityQuestion) -> Result<u64, Failure> {
    if question.is_of_speedup() {
        // A speedup also needs runs of the baseline, which the sweep includes in its count.
        Ok(sweep_of_samples(sweep, samples).runs()?)
    } else {
        Ok(samples.points().len() as u64 * sweep.replications())
    }
}

/// Simulates the samples with a progress bar, and analyses the results. Fails if the user interrupts it.
fn run_analysis(
    console: &Console,
    args: &SweepArgs,
    sweep: Sweep<'_>,
    samples: &Evaluations,
    question: &SensitivityQuestion,
    max_runs: u64,
) -> Result<Sensitivity, Failure> {
    interrupt::listen();
    let progress =
        if args.precision.is_some() { Progress::open_ended(console) } else { Progress::new(console, max_runs) };
    let on_progress = |runs: u64| progress.add(runs);
    let control = Control { done: &on_progress, stop: &interrupt::is_requested, ..Control::default() };
    let result = analyse(sweep, samples, question, &control)?;
    let elapsed_s = progress.finish().as_secs_f64();
    let Some(answer) = result else {
        return Err(Failure::Interrupted("interrupted; a sensitivity analysis keeps no partial result".to_owned()));
    };

    console.verbose(&format!("{} runs in {elapsed_s:.2} s", answer.runs));
    Ok(answer)
}

/// Fails if some point has no completed run, because the effects cannot be computed then.
fn check_every_point_completed(answer: &Sensitivity) -> CommandResult {
    let has_point_without_result = answer.barren.is_some();
    if !has_point_without_result {
        return Ok(());
    }
    let first_verdict_line = report::sweeps::sensitivity::verdict(answer).into_iter().next().unwrap_or_default();
    Err(Failure::Finding(first_verdict_line))
}

/// Validates the command line's options and builds the question for the analysis.
fn build_question(args: &SweepArgs, file: &ScenarioFile, method: &str) -> Result<SensitivityQuestion, Failure> {
    if args.output.is_some() {
        let instead = "save its table with --format csv > FILE, or its page with --html FILE";
        return Err(usage_error(format!("cannot be used with -o, as it keeps no rows; {instead}")));
    }

    let options = &args.questions;
    let method = SensitivityMethod::parse(method).map_err(usage_error)?;
    if options.pairs && matches!(method, SensitivityMethod::Morris(_)) {
        return Err(Failure::Usage(
            "--pairs: morris has no indices of pairs; expected --sensitivity sobol:N".to_owned(),
        ));
    }

    let analysed_metric = if options.of == SPEEDUP.name { &SPEEDUP } else { metric(&options.of, file)? };
    Ok(SensitivityQuestion { method, of: analysed_metric, with_pairs: options.pairs, resamples: options.resamples })
}

fn usage_error(why: impl std::fmt::Display) -> Failure {
    Failure::Usage(format!("--sensitivity {why}"))
}

/// Prints the number of evaluations, points and runs.
fn dry_run(console: &Console, file: &ScenarioFile, samples: &Evaluations, replications: u64, runs: u64) {
    let evaluations = samples.evaluations();
    let points = samples.points().len();
    if console.format == Format::Json {
        let seed = file.seed();
        let contents =
            json!({ "evaluations": evaluations, "points": points, "replications": replications, "runs": runs });
        console.print_document(Some(seed), &repeat(seed), contents);
        return;
    }

    let [evaluations, points, runs] = [evaluations as u64, points as u64, runs].map(report::render::number::count);
    console.print(&format!(
        "{evaluations} evaluations of {points} different points, {replications} runs each: {runs} in total\n"
    ));
}

/// Looks up the metric that `--of` names. The cost is available only if the scenario sets or varies prices.
pub(super) fn metric(name: &str, file: &ScenarioFile) -> Result<&'static Metric, Failure> {
    if name == "cost" && !file.scenario()?.has_prices() && !varies(file, "prices") {
        let message =
            "--of cost: the scenario has no prices; expected prices (--set prices.output=15) or --of output_tokens";
        return Err(Failure::Usage(message.to_owned()));
    }

    METRICS.iter().find(|metric| metric.name == name).ok_or_else(|| {
        let near_match = crate::problem::suggest::suggestion(name, METRICS.iter().map(|metric| metric.name));
        let hint = if near_match.is_empty() { "; see brooks list metrics" } else { "" };
        Failure::Usage(format!("--of {name}: unknown metric{near_match}{hint}"))
    })
}

/// Returns true if the sweep varies a key whose path starts with `prefix`.
fn varies(file: &ScenarioFile, prefix: &str) -> bool {
    file.axes().iter().any(|axis| axis.path.starts_with(prefix))
}

fn print(
    console: &Console,
    file: &ScenarioFile,
    answer: &Sensitivity,
    assumptions: Option<&[Assumption]>,
    page: Option<&Path>,
) -> CommandResult {
    let verdict = report::sweeps::sensitivity::verdict(answer);
    let method = report::sweeps::sensitivity::method(answer);
    let has_effects = answer.found.is_some();
    let table = has_effects.then(|| report::sweeps::sensitivity::table(answer));
    let full_table = report::sweeps::sensitivity::full(answer);
    let json = report::sweeps::sensitivity::to_json(answer);

    let title = format!("{}: what matters", file.name());
    let subject = file.name().to_owned();
    let report = TableReport { title, subject, verdict, picture: None, table, full: full_table, method, json };
    console.emit_assuming(&report, assumptions, Some(file.seed()), page)
}

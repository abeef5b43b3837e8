//! `brooks compare`: architectures, or any settings, with common random numbers.

use std::fmt::Write;

use crate::cli::args::{CompareArgs, Format, ScenarioArgs};
use crate::cli::console::{CommandResult, Console, Failure, repeat};
use crate::cli::idle_settings::{self, Question};
use crate::cli::progress::Progress;
use crate::cli::{input, threads};
use crate::experiment::compare::{self, Comparison};
use crate::experiment::refused::RefusedTeam;
use crate::experiment::sweep::describe;
use crate::experiment::{Sweep, SweepResult};
use crate::problem::plural;
use crate::report;
use crate::report::answer_page::AnswerPage;
use crate::report::sweep_answer::SweepAnswer;
use crate::report::sweep_page;
use crate::scenario::{Node, ScenarioFile};

pub(super) fn compare(console: &Console, args: &CompareArgs) -> CommandResult {
    let file = input::scenario(console, &args.scenario, &[])?;
    let variants = input::variants(&file, &args.architectures, args.between.as_deref())?;
    let sizes = sizes_of(&file, args)?;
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
    show(console, args, &file, &comparisons, replications)?;
    let ask = |given: &ScenarioArgs| {
        let file = input::scenario(console, given, &[])?;
        let variants = input::variants(&file, &args.architectures, args.between.as_deref())?;
        Ok(Question::of_teams(&file, &variants, &sizes_of(&file, args)?))
    };
    for note in idle_settings::notes(&args.scenario, &ask) {
        console.note(&note);
    }
    Ok(())
}

/// Returns the team sizes to compare: those of `--agents`, or that of the scenario.
fn sizes_of(file: &ScenarioFile, args: &CompareArgs) -> Result<Vec<Node>, Failure> {
    let Some(agents) = &args.scenario.agents else { return Ok(vec![Node::from(file.scenario()?.team.len() as u32)]) };
    let file = input::with_axis(file, "--agents", "agents", agents)?;
    let axis = file.axes().iter().find(|axis| axis.label == "agents");
    Ok(axis.map(|axis| axis.values.clone()).unwrap_or_default())
}

fn has_prices(file: &ScenarioFile) -> Result<bool, Failure> {
    Ok(file.scenario()?.has_prices())
}

/// Returns the method.
fn method(file: &ScenarioFile, comparisons: &[Comparison], replications: u64) -> Vec<String> {
    let baseline = describe(&file.baseline());
    let mut lines = vec![format!(
        "{}, the same noise for all; differences are paired; speedup over {baseline}",
        plural(replications, "replication")
    )];
    lines.extend(report::compare::noise(comparisons));
    lines
}

fn left_out(comparisons: &[Comparison]) -> Vec<String> {
    let refused: Vec<RefusedTeam> = comparisons.iter().flat_map(|comparison| comparison.refused.clone()).collect();
    report::refused::lines(&refused)
}

/// Prints the answer, and writes its page if one is asked for.
fn show(
    console: &Console,
    args: &CompareArgs,
    file: &ScenarioFile,
    comparisons: &[Comparison],
    replications: u64,
) -> CommandResult {
    let (command, baseline) = (repeat(file.seed()), describe(&file.baseline()));
    let footer = report::footer(file.seed(), &command);
    let sweep = report::compare::as_sweep(file.name(), file.seed(), &baseline, comparisons);
    let sweep = SweepResult { scaled: file.is_scaled(), ..sweep };
    let answer = SweepAnswer::new(&sweep, &Sweep::new(file, replications).focus());
    let mut table = report::compare::table_over(&baseline, comparisons, has_prices(file)?);
    let by_size = if console.verbose { report::compare::verdict } else { report::compare::fastest };
    let verdict = [answer.headline(), comparisons.iter().map(by_size).collect()].concat();
    let mut notes = vec!["Brackets are 95 % confidence intervals of the mean, for comparing teams.".to_owned()];
    notes.extend(left_out(comparisons));
    let method = [notes.clone(), method(file, comparisons, replications)].concat();
    if let Some(path) = &args.page.html {
        let differences = comparisons.iter().filter_map(|size| report::compare::differences(size, answer.advised()));
        let pictures = [
            ("Teams".to_owned(), answer.figure().unwrap_or_default()),
            ("Differences".to_owned(), differences.collect()),
            ("Details".to_owned(), sweep_page::pictures(&sweep)),
        ];
        let page = AnswerPage {
            title: format!("{}: a comparison", file.name()),
            verdict: verdict.clone(),
            pictures: pictures.into_iter().filter(|(_, picture)| !picture.is_empty()).collect(),
            tables: vec![("Figures".to_owned(), table.clone())],
            method: method.clone(),
            footer: footer.clone(),
        };
        console.write(path, page.to_html().as_bytes())?;
    }
    if matches!(console.format, Format::Markdown | Format::Csv) {
        for line in left_out(comparisons) {
            console.note(&line);
        }
    }
    match console.format {
        Format::Table => {
            let mut text = verdict.join("\n") + "\n\n";
            let shown = table.fit(console.width, &report::compare::important(comparisons));
            text.push_str(&table.to_text(console.color));
            let shown = shown.map_or(String::new(), |note| format!("  {note}\n"));
            let _ = write!(text, "{shown}\n{}\n\n{footer}", if console.verbose { method } else { notes }.join("\n"));
            console.print(&text);
        }
        Format::Markdown => console.print(&table.to_markdown()),
        Format::Csv => console.print(&table.to_csv()),
        Format::Json => {
            let mut document = report::document(Some(file.seed()), &command);
            document["scenario"] = file.name().into();
            document["comparisons"] = report::compare::to_json(comparisons);
            document["answer"] = answer.to_json();
            console.print_json(&document);
        }
    }
    Ok(())
}

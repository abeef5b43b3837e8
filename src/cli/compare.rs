//! `brooks compare`: architectures, or any settings, with common random numbers.

use std::fmt::Write;

use crate::cli::args::{CompareArgs, Format, ScenarioArgs};
use crate::cli::console::{CommandResult, Console, Failure, repeat};
use crate::cli::idle_settings::{self, Question};
use crate::cli::progress::Progress;
use crate::cli::{input, threads};
use crate::experiment::compare::{self, Comparison};
use crate::experiment::refused::RefusedTeam;
use crate::experiment::result::is_agents;
use crate::experiment::sweep::describe;
use crate::experiment::{PointResult, Sweep, SweepResult};
use crate::problem::plural;
use crate::report;
use crate::report::answer_page::AnswerPage;
use crate::report::sweep_answer::SweepAnswer;
use crate::report::sweep_page;
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE};

pub(super) fn compare(console: &Console, args: &CompareArgs) -> CommandResult {
    let file = input::scenario(console, &args.scenario, &[])?;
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

/// Returns the team sizes to compare: those of `--agents`, else the scenario's team, else those of its sweep.
fn sizes_of(file: &ScenarioFile, args: &CompareArgs) -> Result<Vec<Node>, Failure> {
    if let Some(agents) = &args.scenario.agents {
        return Ok(swept_sizes(&input::with_axis(file, "--agents", "agents", agents)?).to_vec());
    }
    let own = file.scenario()?.team.len() as u32;
    // With one agent all architectures are the same, so that size is compared only on request.
    let is_set = args.scenario.set.iter().any(|set| set.split('=').next().is_some_and(|path| is_agents(path.trim())));
    let swept = swept_sizes(file);
    Ok(if own > 1 || is_set || swept.is_empty() { vec![Node::from(own)] } else { swept.to_vec() })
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

fn has_prices(file: &ScenarioFile) -> Result<bool, Failure> {
    Ok(file.scenario()?.has_prices())
}

/// Returns the method.
fn method(file: &ScenarioFile, comparisons: &[Comparison], replications: u64) -> Vec<String> {
    let baseline = describe(&file.baseline());
    let mut lines = vec![format!(
        "{}, the same random numbers for all; differences are paired; speedup over {baseline}",
        plural(replications, "replication")
    )];
    lines.extend(report::compare::noise(comparisons));
    lines
}

fn left_out(comparisons: &[Comparison]) -> Vec<String> {
    let refused: Vec<RefusedTeam> = comparisons.iter().flat_map(|comparison| comparison.refused.clone()).collect();
    report::refused::lines(&refused)
}

/// Returns the one size to print if the scenario sweeps more than fit a screen: the advised one, or the smallest team.
fn focus<'a>(
    console: &Console,
    args: &CompareArgs,
    comparisons: &'a [Comparison],
    advised: Option<&PointResult>,
) -> Option<&'a Comparison> {
    const MOST_SIZES: usize = 3;
    let is_long = !console.verbose && args.scenario.agents.is_none() && comparisons.len() > MOST_SIZES;
    let agents = advised.map_or(2, |team| team.agents.max(2));
    comparisons.iter().filter(|size| is_long && size.agents >= agents).min_by_key(|size| size.agents)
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
    notes.extend(other_sizes(file, args, comparisons));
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
            if let Some(size) = focus(console, args, comparisons, answer.advised()) {
                text = format!("{}\n{}\n\n", answer.headline().join("\n"), by_size(size));
                table = report::compare::table_over(&baseline, std::slice::from_ref(size), has_prices(file)?);
                notes.push(format!("Showing 1 of {} team sizes; -v shows all.", comparisons.len()));
            }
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

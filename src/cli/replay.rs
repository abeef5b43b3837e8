//! `brooks replay`: a recorded run, exactly or for another team.

use std::path::{Path, PathBuf};

use clap::Args;

use crate::cli::args::{Format, ReplayArgs, ScenarioArgs};
use crate::cli::console::{CommandResult, Console, Failure, command, repeat, shell_word};
use crate::cli::recording::Recording;
use crate::cli::threads::on_threads;
use crate::cli::trace_format::TraceFormat;
use crate::cli::{input, prices, traces};
use crate::prediction::what_if::{SavedScenario, WhatIf};
use crate::problem::one_line;
use crate::record::Log;
use crate::report;
use crate::report::render::table::markdown;
use crate::report::replay::{ReplayReport, log_timeline};
use crate::report::timeline;
use crate::report::what_if::WhatIfReport;
use crate::scenario::ScenarioFile;
use crate::trace::replay::{self, replay as replay_trace};
use crate::trace::{Trace, work_of};

#[derive(Debug, Args)]
pub(super) struct ReplayOptions {
    /// Predict the recorded work with a scenario key changed, repeatable: --set team.profile.error_rate=0.2
    #[arg(long = "set", value_name = "PATH=VALUE")]
    set: Vec<String>,
    /// Predict the recorded work for several values of a key, repeatable: --axis team.profile.error_rate=0,0.1,0.2
    #[arg(long, value_name = "PATH=VALUES")]
    axis: Vec<String>,
    /// Write the recorded work as a scenario for sweep, run, compare or check, instead of replaying it
    #[arg(long, value_name = "FILE.yaml", conflicts_with_all = ["timeline", "trace_out", "html"])]
    save: Option<PathBuf>,
}

pub(super) fn replay(console: &Console, args: &ReplayArgs, options: &ReplayOptions) -> CommandResult {
    if let Some(path) = &options.save {
        return save(console, args, options, path);
    }
    if args.agents.is_some() || args.architecture.is_some() || !options.set.is_empty() || !options.axis.is_empty() {
        return what_if(console, args, options);
    }
    let format = args.trace_out.as_deref().map(TraceFormat::from_path).transpose()?;
    let mut billing = prices::Billing::new(&args.prices)?;
    let needs_log = args.timeline.is_some() || format.is_some();
    let mut report = ReplayReport::default();
    let mut drawn: Option<(Trace, Log)> = None;
    traces::read_all(console, &args.traces, format.is_some(), &mut |trace| {
        // The page shows the timeline of a single run.
        let is_single = drawn.is_none() && report.is_empty();
        if !(needs_log || args.page.html.is_some() && is_single) {
            drawn = None;
            report.add(&trace, replay_trace(&trace, &mut ()), billing.bill(&trace));
            report.itemize(&trace, &billing.table);
            return Ok(());
        }
        if needs_log && !is_single {
            return Err(Failure::Usage(
                "--timeline and --trace-out take one run; the files contain several".to_owned(),
            ));
        }
        let mut log = Log::default();
        report.add(&trace, replay_trace(&trace, &mut log), billing.bill(&trace));
        report.itemize(&trace, &billing.table);
        drawn = Some((trace, log));
        Ok(())
    })?;
    billing.print_notes(console);
    let picture = drawn.as_ref().map(|(trace, log)| {
        let title = title(&trace.header.trace, trace.header.architecture.as_deref());
        log_timeline(&title, trace).unwrap_or_else(|| timeline::to_svg(&title, &replay::facts(trace), log))
    });
    if let (Some(path), Some(picture)) = (&args.timeline, &picture) {
        console.write(path, picture.as_bytes())?;
    }
    if let Some(path) = &args.page.html {
        console.write(path, report.page(picture, &command()).to_html().as_bytes())?;
    }
    if let (Some((trace, log)), Some(path), Some(format)) = (&drawn, &args.trace_out, &format) {
        console.write(path, format.write_recorded(trace, log).as_bytes())?;
    }
    match console.format {
        Format::Table => console.print(&report.to_text(console.color, &command())),
        Format::Markdown => console.print(&report.full_table().to_markdown()),
        Format::Csv => console.print(&report.full_table().to_csv()),
        Format::Json => {
            let mut document = report::document(None, &command());
            (document["runs"], document["summary"]) = report.to_json();
            console.print_json(&document);
        }
    }
    Ok(())
}

/// Applies `--set`, `--seed`, `--agents`, `--architecture` and `--axis`.
fn changed(
    console: &Console,
    file: ScenarioFile,
    args: &ReplayArgs,
    options: &ReplayOptions,
) -> Result<ScenarioFile, Failure> {
    let given = ScenarioArgs { scenario: String::new(), agents: None, set: options.set.clone() };
    let file = input::with_settings(file, &given, &[], console.seed)?;
    let mut file = input::with_axes(file, &options.set, args.agents.as_deref(), args.architecture.as_deref())?;
    for axis in &options.axis {
        let Some((path, values)) = axis.split_once('=') else {
            let message = format!("--axis {axis}: expected PATH=VALUES, such as team.profile.error_rate=0,0.1,0.2");
            return Err(Failure::Usage(message));
        };
        file = input::with_axis(&file, "--axis", path.trim(), values)?;
    }
    Ok(file)
}

/// Writes the scenario that `brooks sweep` makes of the recording.
fn save(console: &Console, args: &ReplayArgs, options: &ReplayOptions, path: &Path) -> CommandResult {
    if !path.extension().is_some_and(|own| own == "yaml" || own == "yml") {
        return Err(Failure::Usage(format!("--save {}: expected a file name ending in .yaml", path.display())));
    }
    // The saved scenario looks for the files that it names in its own folder.
    let files = input::files(path.parent().unwrap_or(Path::new("")).to_owned(), "");
    let recording = Recording::read(&args.traces, &args.prices, files)?;
    let stem = path.file_stem().unwrap_or_default().to_string_lossy();
    let named = recording.file.with(&[("name".to_owned(), serde_json::Value::from(&*stem).to_string())])?;
    let saved = SavedScenario::new(&changed(console, named, args, options)?, &stem)?;
    recording.print_notes(console);
    if let Some((name, contents)) = &saved.companion {
        console.write(&path.with_file_name(name), contents)?;
    }
    console.write(path, saved.yaml.as_bytes())?;
    let name = path.display().to_string();
    if console.format == Format::Json {
        console.print_document(console.seed, &command(), serde_json::json!({ "saved": name }));
    } else {
        console.status(&format!("next: brooks sweep {}", shell_word(&name)));
    }
    Ok(())
}

/// Predicts the recorded work for other teams, with a sweep of the scenario inferred from it.
fn what_if(console: &Console, args: &ReplayArgs, options: &ReplayOptions) -> CommandResult {
    if args.timeline.is_some() || args.trace_out.is_some() {
        let message = "--timeline and --trace-out show the recorded team; expected neither --agents nor --architecture, \
                       --set or --axis";
        return Err(Failure::Usage(message.to_owned()));
    }
    let mut billing = prices::Billing::new(&args.prices)?;
    let mut traces = Vec::new();
    traces::each(console, &args.traces, |trace| {
        traces.push(trace);
        Ok(())
    })?;
    if args.page.html.is_some() && traces.len() > 1 {
        let message = "--html shows the prediction for one run; the files contain several";
        return Err(Failure::Usage(message.to_owned()));
    }
    let mut documents = Vec::new();
    let mut left_out = 0;
    for (number, trace) in (1..).zip(&traces) {
        let mut what_if = match recorded_work(trace, console.seed) {
            Ok(what_if) => what_if,
            // Others may have work; the last one ends with the error if none has.
            Err(error) if left_out + 1 == traces.len() => return Err(error),
            Err(_) => {
                left_out += 1;
                console.note(&format!("{}: no recorded work; the run is left out", trace.header.trace));
                continue;
            }
        };
        if let Some(bill) = billing.bill(trace) {
            what_if.set_prices(trace, &bill)?;
        }
        let file = what_if.file.with_more_files(input::files(PathBuf::new(), ""));
        what_if.file = changed(console, file, args, options)?;
        let command = repeat(what_if.file.seed());
        let answer = on_threads(None, || what_if.run(&|_| ()))??;
        let report = WhatIfReport { trace, what_if: &what_if, answer: &answer };
        if let Some(path) = &args.page.html {
            console.write(path, report.page(&command).to_html().as_bytes())?;
        }
        if traces.len() > 1 && matches!(console.format, Format::Table | Format::Markdown) {
            let (gap, name) = (if number > left_out + 1 { "\n" } else { "" }, one_line(&trace.header.trace));
            let name = if console.format == Format::Markdown { markdown(&name) } else { name.to_string() };
            console.print(&format!("{gap}Run {number} of {}: {name}\n\n", traces.len()));
        }
        match console.format {
            Format::Table => console.print(&report.to_text(&command, console.color)),
            Format::Markdown => console.print(&report.to_markdown(&command)),
            Format::Csv => console.print(&report.to_csv()),
            Format::Json => documents.push(report.to_json(&command)),
        }
    }
    billing.print_notes(console);
    match documents.len() {
        0 => {}
        1 => console.print_json(&documents[0]),
        _ => console.print_json(&documents.into()),
    }
    Ok(())
}

/// Returns a run with its work.
fn recorded_work(trace: &Trace, seed: Option<u64>) -> Result<WhatIf, Failure> {
    if work_of(trace).tasks.is_empty() {
        let message = format!("{}: no task with recorded work; a what-if needs one", trace.header.trace);
        return Err(Failure::Usage(message));
    }
    Ok(WhatIf::from_trace(trace, seed)?)
}

fn title(trace: &str, architecture: Option<&str>) -> String {
    let name = trace.rsplit('/').next().unwrap_or(trace);
    architecture.map_or_else(|| name.to_owned(), |architecture| format!("{name}: {architecture}"))
}

//! `brooks fit`: fits scaling laws to a table of measurements or to recordings, or a model of a server to a load test.

use std::path::{Path, PathBuf};

use crate::architecture::{self, ArchitectureLabel};
use crate::cli::args::{FitArgs, FitErrorChoice, FitKind, Format, PriceArgs};
use crate::cli::input::{recorded_sizes, table_file};
use crate::cli::stored::gather::{Gathered, gather};
use crate::cli::stored::plan::PlanFile;
use crate::cli::stored::stored_scenario;
use crate::cli::terminal::console::{CommandResult, Console, Failure, command, repeat, shell_word};
use crate::commands::{Answer, Studies};
use crate::corpus::RecordedRun;
use crate::experiment::growth::{self, Growth};
use crate::experiment::measured_curves::{self, FittedTable, MeasuredCurves};
use crate::experiment::{load_test, swept_curves};
use crate::problem::{Note, plural};
use crate::report;
use crate::report::document::Report;
use crate::report::laws::fit::{FitReport, PrintedFit};
use crate::report::laws::fit_of_sweep::FitOfSweep;
use crate::report::laws::growth::GrowthReport;
use crate::report::laws::infer_p::{TwoSizes, TwoTimes};
use crate::report::load_test::LoadTestReport;
use crate::scaling::study::StudyOptions;
use crate::scaling::{Law, MeasurementKind};
use crate::table::load_test::is_load_test;
use crate::table::measurements::runs::{RunTable, Titles};
use crate::table::measurements::{Columns, MeasuredTable, has_team_sizes};
use crate::table::{SourceFile, inner_extension};

/// The file with the rows of a sweep, in its folder.
const SWEEP_TABLE: &str = "sweep.csv";

/// A curve needs this many team sizes for a law to be fitted.
const MIN_SIZES: usize = 3;

pub(in crate::cli) fn fit(console: &Console, args: &FitArgs) -> CommandResult {
    let laws = find_laws(&args.law)?;
    if args.table.join(SWEEP_TABLE).is_file() {
        return fit_sweep(console, args, laws);
    }
    if args.table.is_dir() {
        let load_tests = load_tests_in(console, &args.table)?;
        if !load_tests.is_empty() {
            return fit_load_test(console, args, &load_tests);
        }
        if !recorded_sizes::is_folder_of_recordings(&args.table) {
            return Err(Failure::Usage(format!(
                "{} is a folder without a load test or a recording; expected a table (CSV, JSON or Parquet), recordings at \
                 several sizes, or saved results of vllm bench serve or SGLang",
                args.table.display()
            )));
        }
        return fit_recordings(console, args, laws);
    }

    let is_recording = args.x.is_none() && recorded_sizes::has_format_of_recording(&args.table);
    // A file in the format of a recording is still read as a table if it has a column of team sizes.
    if is_recording && !table_file::read(&args.table).is_ok_and(|file| has_team_sizes(&file)) {
        return fit_recordings(console, args, laws);
    }
    let file = table_file::read(&args.table)?;
    if args.x.is_none() && args.y.is_none() && is_load_test(&file) {
        return fit_load_test(console, args, &[file]);
    }
    fit_table(console, args, laws, &file, &chosen_columns(args))
}

/// Prints the verdict of the sweep in a folder, and fits the laws to its curves. With named laws, only the fits are
/// printed. With options that choose columns or weights, or if the sweep has no such curves, its rows are read like any
/// other table.
fn fit_sweep(console: &Console, args: &FitArgs, laws: Vec<&'static Law>) -> CommandResult {
    let names_columns = args.x.is_some() || args.y.is_some() || args.kind.is_some() || !args.by.is_empty();
    let changes_weights = args.weight.is_some() || args.error.is_some() || args.robust;
    if !names_columns && !changes_weights && PlanFile::read(&args.table)?.is_some_and(|plan| plan.complete) {
        let gathered = gather(&args.table)?;
        if swept_curves::has_curves(&gathered.result) {
            return fit_swept_curves(console, args, laws, gathered);
        }
    }
    fit_table(console, args, laws, &table_file::read(&args.table.join(SWEEP_TABLE))?, &chosen_columns(args))
}

fn fit_swept_curves(console: &Console, args: &FitArgs, laws: Vec<&'static Law>, gathered: Gathered) -> CommandResult {
    let Gathered { plan, result, searched, .. } = gathered;
    let job = stored_scenario::open(&args.table, &plan, &command())?;
    let planned = result.clone();
    let answer = stored_scenario::answer(job.as_ref(), &plan, result, searched, &command())?;
    let table = answer.curves().map_or(&planned, |curves| curves.sweep());

    let options = study_options(console, args, laws, table.curves().len());
    let fitted = swept_curves::fit(&args.table.display().to_string(), table, &options)?;
    let judged = if options.judge_all { None } else { Some(&answer) };
    print_fit(console, args, fitted, options.seed, judged, false)
}

/// Fits the scaling laws to the duration of recorded runs as a function of their team size or concurrency.
fn fit_recordings(console: &Console, args: &FitArgs, laws: Vec<&'static Law>) -> CommandResult {
    let path = args.table.display().to_string();
    let mut recordings = recorded_sizes::read_path(console, &args.table, &PriceArgs::default())?.sized;
    let recorded_runs = recordings.runs.len();
    recordings.runs.retain(RecordedRun::is_completed);

    if recordings.sizes().len() < 2 {
        return Err(unfit_recording_error(&path, "has no finished runs at two or more sizes"));
    }
    let has_unequal_work = recordings.did_other_work();
    if has_unequal_work {
        return Err(unfit_recording_error(&path, "has runs that did different work at different sizes"));
    }
    if recordings.runs.len() < recorded_runs {
        let runs = plural(recorded_runs - recordings.runs.len(), "run");
        console.tell(Note::warning("rows-left-out", format!("left out {runs} that failed or did not finish")));
    }

    // Turn the runs into a table, and supply the columns that the user has not named.
    let size_column = if recordings.are_requests { "concurrency" } else { "agents" };
    let mut columns = chosen_columns(args);
    if columns.by.is_empty() {
        columns.by = recordings.conditions();
    }
    // The table gets a column for each grouping label that at least one run has.
    let mut labels = columns.by.clone();
    labels.retain(|name| recordings.runs.iter().any(|run| !run.label(name).is_empty()));
    if columns.by.is_empty() {
        // `--by none` puts all rows on one curve.
        columns.by.push("none".to_owned());
    }

    columns.x.get_or_insert_with(|| size_column.to_owned());
    if columns.y.is_none() {
        columns.y = Some("seconds".to_owned());
        columns.kind.get_or_insert(MeasurementKind::Time);
    }
    fit_table(console, args, laws, &SourceFile { path, bytes: recordings.to_table(&labels, size_column) }, &columns)
}

/// Returns the error for a recording to which no law can be fitted. `why` continues "PATH is a recording that".
fn unfit_recording_error(path: &str, why: &str) -> Failure {
    Failure::Usage(format!(
        "{path} is a recording that {why}; to predict other sizes and fit the scaling laws to them, run brooks sweep {} -v",
        shell_word(path)
    ))
}

/// Fits the laws to the curves of a table, prints the answer, and writes the requested picture and page. A table of
/// tokens, messages or cost is fitted to a power instead.
fn fit_table(
    console: &Console,
    args: &FitArgs,
    laws: Vec<&'static Law>,
    file: &SourceFile,
    columns: &Columns,
) -> CommandResult {
    let measured_table =
        MeasuredTable::read(file, columns).map_err(|error| table_file::ambiguity_error(file, error))?;
    if let Some(growth) = growth::fit(file, columns, &measured_table.amounts)? {
        return print_growth(console, args, &growth);
    }

    if let Some(times) = TwoTimes::from_table(&measured_table) {
        return print_two_times(console, args, &measured_table, times);
    }

    if has_curve_with_lead(&measured_table) {
        let text = "these sizes include a lead; brooks sweep does not count it, so its laws have other parameters. \
                    Here, a speedup may seem superlinear";
        console.tell(Note::new("lead-counted", text));
    }

    let samples = measured_table.measurements.curves.iter();
    let fittable_curves = samples.filter(|(_, sample)| sample.points.len() >= MIN_SIZES).count();
    let options = study_options(console, args, laws, fittable_curves);
    let fitted = measured_curves::fit_read(&file.path, measured_table, columns.power, &options, args.robust)?;
    let has_metric = args.svg.is_some() || args.page.html.is_some();
    let is_in_seconds = has_metric && is_read_in_seconds(file, columns);
    print_fit(console, args, fitted, options.seed, None, is_in_seconds)
}

/// Returns true if the times of a table are read as seconds. A cell such as `400ms` is, even in a column `time_ms`.
fn is_read_in_seconds(file: &SourceFile, columns: &Columns) -> bool {
    RunTable::read(file, columns, Titles::Given).is_ok_and(|table| {
        let mut measured = table.curves.iter().filter(|curve| !curve.finished.is_empty()).peekable();
        measured.peek().is_some() && measured.all(|curve| curve.seconds_per_unit == Some(1.0))
    })
}

/// Prints the fitted curves after the verdict of their `sweep`, if any, and writes the requested picture and page.
fn print_fit(
    console: &Console,
    args: &FitArgs,
    fitted: FittedTable,
    seed: u64,
    sweep: Option<&Answer<'_>>,
    is_in_seconds: bool,
) -> CommandResult {
    let FittedTable { measured, layout } = fitted;
    let MeasuredCurves { x, y, curves, .. } = measured;
    for note in &layout.notes {
        console.tell(note.clone());
    }

    let report = FitReport { x, y, curves, predict: args.predict.clone() };
    let answer = PrintedFit { fit: &report, layout: &layout };
    if !console.is_prose() {
        for warning in answer.warnings() {
            console.tell(warning);
        }
    }

    let Some(sweep) = sweep else {
        console.emit_with_footer(&answer, Some(seed), None)?;
        return write_picture_and_page(console, args, &answer, &answer, seed, is_in_seconds);
    };

    // JSON repeats only the sweep's laws, which its stored tables have too.
    let studies = if console.format == Format::Json { Studies::FOLDER } else { console.studies() };
    let printed = sweep.study(studies.without_defaults());
    console.emit_with_footer(&FitOfSweep { sweep: &printed, fits: &answer }, Some(seed), None)?;

    let on_page = sweep.study(if args.page.html.is_some() { Studies::CHART } else { Studies::NONE });
    write_picture_and_page(console, args, &answer, &FitOfSweep { sweep: &on_page, fits: &answer }, seed, is_in_seconds)
}

/// Returns true if a curve is named after an architecture with a lead.
fn has_curve_with_lead(table: &MeasuredTable) -> bool {
    let mut entries =
        table.contexts.iter().filter_map(|curve| architecture::find(ArchitectureLabel::parse(&curve.name).name));
    entries.any(|entry| entry.default_spec().has_lead)
}

/// Returns the options for fitting this many curves.
fn study_options(console: &Console, args: &FitArgs, laws: Vec<&'static Law>, curves: usize) -> StudyOptions {
    // If the user has named the laws, each of them is a candidate for the verdict. With `--law all`, the curve is
    // judged as in a sweep, where some laws are candidates only under conditions.
    let are_laws_named = !args.law.iter().any(|name| name.trim() == "all");

    // Bootstrapping the interval of a peak takes most of the time, and an overview of several curves does not show it.
    let is_for_screen = console.is_prose() && console.detail().is_screen();
    let is_overview = is_for_screen && curves > 1 && args.page.html.is_none();
    let resamples = if is_overview { 0 } else { args.resamples };
    StudyOptions { laws, judge_all: are_laws_named, seed: console.seed.unwrap_or(measured_curves::SEED), resamples }
}

/// Prints the serial fraction that follows from two times, which are too few to fit a law.
fn print_two_times(console: &Console, args: &FitArgs, table: &MeasuredTable, times: TwoTimes) -> CommandResult {
    let size_column = &table.measurements.x;
    for note in &table.notes {
        console.tell(note.clone());
    }
    for context in &table.contexts {
        for warning in report::laws::fit::warnings_of(context, size_column) {
            console.tell(Note::warning("fit", warning));
        }
    }
    if args.law != ["all"] || args.robust {
        console.note("--law and --robust have no effect, because two team sizes determine no law");
    }
    if !console.is_prose() {
        console.note("two team sizes determine no law; the serial fraction is by Karp and Flatt, as in brooks infer-p");
    }

    console.emit_with_footer(&TwoSizes { times, column: size_column, predict: &args.predict }, None, None)?;
    if args.svg.is_some() || args.page.html.is_some() {
        console.status("no picture written: two team sizes have no curve");
    }
    Ok(())
}

/// Writes the files of `--html` and `--svg`, if they were asked for.
fn write_picture_and_page(
    console: &Console,
    args: &FitArgs,
    answer: &PrintedFit<'_>,
    printed: &dyn Report,
    seed: u64,
    is_in_seconds: bool,
) -> CommandResult {
    let name = match args.table.file_stem() {
        Some(stem) if stem != "-" => stem.to_string_lossy().into_owned(),
        _ => "stdin".to_owned(),
    };
    let title = format!("{name}: {} over {}", answer.fit.y, answer.fit.x);
    let figure = report::laws::fit_picture::of_answer(answer, seed, is_in_seconds);
    let picture = figure.as_ref().and_then(|figure| figure.to_svg(true));

    if let Some(path) = &args.page.html {
        let mut page = report::laws::fit::page(printed, &title, figure.map(|figure| figure.to_html()));
        page.footer(&report::footer(seed, &repeat(seed)));
        console.write_html(path, page)?;
    }
    if let (Some(path), Some(picture)) = (&args.svg, &picture) {
        console.write(path, picture.as_bytes())?;
    }
    Ok(())
}

/// Prints how an amount such as tokens grows as a power of the team size, and writes the requested files.
fn print_growth(console: &Console, args: &FitArgs, growth: &Growth) -> CommandResult {
    for note in &growth.notes {
        console.tell(note.clone());
    }
    let unused = [(args.law != ["all"], "--law"), (args.robust, "--robust"), (args.error.is_some(), "--error")];
    for (_, flag) in unused.iter().filter(|(is_given, _)| *is_given) {
        console.note(&format!("{flag} has no effect on the fit of a power; --kind fits the scaling laws instead"));
    }
    let report = GrowthReport { growth, predict: &args.predict, command: &command() };
    console.emit(&report, args.page.html.as_deref())?;
    args.svg.as_ref().map_or(Ok(()), |path| console.write(path, report.to_svg().as_bytes()))
}

/// Fits a model of a server to the results of load tests, prints it, and writes the requested files.
fn fit_load_test(console: &Console, args: &FitArgs, files: &[SourceFile]) -> CommandResult {
    let table_flags = [
        (args.x.is_some(), "--x"),
        (args.y.is_some(), "--y"),
        (args.kind.is_some(), "--kind"),
        (args.law != ["all"], "--law"),
        (!args.by.is_empty(), "--by"),
        (args.weight.is_some(), "--weight"),
        (args.error.is_some(), "--error"),
        (args.robust, "--robust"),
    ];
    if let Some((_, flag)) = table_flags.iter().find(|(is_given, _)| *is_given) {
        let instead = "to fit scaling laws to it, pass one file with --x max_concurrency --y output_throughput";
        return Err(Failure::Usage(format!("{flag} does not apply to a load test; {instead}")));
    }

    let (curves, notes) = load_test::fit(&args.table.display().to_string(), files)?;
    for note in notes {
        console.note(&note);
    }
    let report = LoadTestReport { curves: &curves, predict: &args.predict, command: &command() };
    console.emit(&report, args.page.html.as_deref())?;
    args.svg.as_ref().map_or(Ok(()), |path| console.write(path, report.to_svg().as_bytes()))
}

/// Reads the results of load tests in a folder and in its subfolders. There may be none.
fn load_tests_in(console: &Console, folder: &Path) -> Result<Vec<SourceFile>, Failure> {
    let paths = json_files_in(folder)?;
    let mut files = Vec::new();
    for path in &paths {
        let file = table_file::read(path)?;
        if is_load_test(&file) {
            files.push(file);
        }
    }
    if !files.is_empty() && files.len() < paths.len() {
        console.note(&format!("skipped {} with no result of a load test", plural(paths.len() - files.len(), "file")));
    }
    Ok(files)
}

/// Returns the JSON and JSON Lines files in a folder and its subfolders, sorted. Hidden files and folders are skipped.
fn json_files_in(folder: &Path) -> Result<Vec<PathBuf>, Failure> {
    let mut folders = vec![folder.to_owned()];
    let mut paths = Vec::new();
    while let Some(folder) = folders.pop() {
        let entries = std::fs::read_dir(&folder).map_err(|error| Failure::Io { path: folder.clone(), error })?;
        for entry in entries.flatten() {
            let name = entry.file_name().to_string_lossy().to_lowercase();
            // vLLM repeats each result in the format of PyTorch's dashboard.
            if name.starts_with('.') || name.ends_with(".pytorch.json") {
                continue;
            }

            let extension = inner_extension(&name);
            let is_json = extension == "json" || extension == "jsonl";
            if entry.file_type().is_ok_and(|file_type| file_type.is_dir()) {
                folders.push(entry.path());
            } else if is_json && entry.path().is_file() {
                paths.push(entry.path());
            }
        }
    }
    paths.sort();
    Ok(paths)
}

/// Returns the columns that the arguments name.
fn chosen_columns(args: &FitArgs) -> Columns {
    Columns {
        x: args.x.clone(),
        y: args.y.clone(),
        kind: args.kind.map(FitKind::measurement_kind),
        by: args.by.iter().map(|name| name.trim().to_owned()).filter(|name| !name.is_empty()).collect(),
        weight: args.weight.clone(),
        // The error of a measurement grows with this power of its value: 0 is the same error everywhere, and 1 a fixed
        // share.
        power: args.error.map(|error| match error {
            FitErrorChoice::Same => 0.0,
            FitErrorChoice::Share => 1.0,
        }),
        decimal: args.decimal.map(Into::into),
    }
}

/// Returns the laws of these names.
fn find_laws(names: &[String]) -> Result<Vec<&'static Law>, Failure> {
    measured_curves::laws(names).map_err(|why| Failure::Usage(format!("--law {why}")))
}

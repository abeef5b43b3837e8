//! `brooks sweep` on a *series*: a recording of one program at several sizes.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::cli::args::PriceArgs;
use crate::cli::input::recording::Recording;
use crate::cli::input::{self, Input, InputOptions, agent_flags};
use crate::cli::scaling::sweep::args::SweepArgs;
use crate::cli::scaling::sweep::show::{BRIEF_TABLE, write_figure};
use crate::cli::stored::earlier_sweep;
use crate::cli::stored::own_files::PAGE;
use crate::cli::terminal::console::{CommandResult, Console, Failure, command, shell_os_word};
use crate::commands::{Answer, SeriesOptions, SeriesQuestion, Studies};
use crate::prediction::series::{SeriesAnswer, SizeChoice};
use crate::report::sweeps::measured_series::{MissingRun, data, headline};
use crate::report::sweeps::parquet;
use crate::report::sweeps::rows;
use crate::report::sweeps::sweep_page::Provenance;
use crate::scenario::ScenarioFile;

/// The files to write beside the printed answer, and the runs without a result that they all list.
#[derive(Clone, Copy, Default)]
pub(in crate::cli) struct SeriesFiles<'a> {
    pub(in crate::cli) page: Option<&'a Path>,
    pub(in crate::cli) figure: Option<&'a Path>,
    pub(in crate::cli) folder: Option<&'a Path>,
    pub(in crate::cli) missing: &'a [MissingRun],
    /// True for a rehearsal without `-n`.
    pub(in crate::cli) lacks_sizes: bool,
}

/// Prints what `brooks sweep FILE` prints for a series.
pub(in crate::cli) fn print(
    console: &Console,
    file: &Path,
    prices: &PriceArgs,
    series_options: SeriesOptions,
    files: SeriesFiles<'_>,
) -> CommandResult {
    let name = file.to_string_lossy();
    let mut options = InputOptions::default();
    options.asked.takes_series = true;
    let input = Input::open_priced(&name, &options, prices)?;

    let Some(recording @ Recording { series: Some(series), .. }) = &input.recording else {
        return Err(Failure::Usage(format!("{name} is not a series")));
    };
    let question = SeriesQuestion { series: Arc::clone(series), has_sizes: false, options: series_options };
    emit(console, recording, &question, &input.file, &[file], files)
}

/// Prints the answer if the input is a series, and returns false if a simulation has to answer. `simulating_option`
/// is one of the given options whose effect only a simulation can show.
pub(super) fn answer(
    console: &Console,
    args: &SweepArgs,
    more_files: &[PathBuf],
    input: &Input,
    simulating_option: Option<&str>,
    figure: Option<&Path>,
) -> Result<bool, Failure> {
    let Some(recording @ Recording { series: Some(series), .. }) = &input.recording else {
        return Ok(false);
    };
    if let Some(option) = simulating_option {
        console.tell(series.check_pool(option)?);
        return Ok(false);
    }

    let sizes = args.scenario.agents.as_deref();
    let pool = input::with_seed(input::axes(&[], sizes, None), console.seed).apply(input.file.clone())?;
    if args.dry_run {
        return Err(Failure::Usage(
            "--dry-run does not apply to a series, whose sizes are measured already".to_owned(),
        ));
    }
    if args.reps.is_some() {
        console.note("--reps has no effect on a series; to repeat a size, record it again, as in -n 2,2,4,4, or use rehearse -r N");
    }

    let files = SeriesFiles {
        page: args.page.html.as_deref(),
        figure,
        folder: args.output.as_deref(),
        ..SeriesFiles::default()
    };
    let mut recordings = vec![Path::new(&args.scenario.scenario)];
    recordings.extend(more_files.iter().map(PathBuf::as_path));
    let model = agent_flags::model(&args.scenario.set).map(str::to_owned);
    let options = SeriesOptions { deadline: args.deadline.clone(), budget: args.budget.clone(), model };
    let question = SeriesQuestion { series: Arc::clone(series), has_sizes: sizes.is_some(), options };
    emit(console, recording, &question, &pool, &recordings, files)?;
    Ok(true)
}

fn emit(
    console: &Console,
    recording: &Recording,
    question: &SeriesQuestion,
    pool: &ScenarioFile,
    recordings: &[&Path],
    files: SeriesFiles<'_>,
) -> CommandResult {
    recording.print_import_of_series(console, question.options.model.is_some());

    let mut advice = question.advice(pool, recording.prices(), &command())?;
    advice.files = recordings.iter().map(|path| shell_os_word(path.as_os_str())).collect::<Vec<_>>().join(" ");
    advice.missing = files.missing.to_vec();
    advice.answer.lacks_sizes = files.lacks_sizes;
    let _room = files.folder.map(earlier_sweep::make_room_without_plan).transpose()?;
    if let Some(folder) = files.folder {
        write_tables(console, &advice.answer, folder)?;
    }
    let limits_met = check_limits_met(&advice.answer);
    let answer = Answer::for_series(advice);
    if let Some(folder) = files.folder {
        console.write(&folder.join(BRIEF_TABLE), answer.brief_csv().as_bytes())?;
        write_figure(console, &answer, Some(&folder.join("curve.svg")))?;
        let page = answer.study(Studies::PAGE).page(&Provenance::default(), console.verbose);
        console.write_html(&folder.join(PAGE), page)?;
    }
    console.emit_answer(&answer, files.page)?;
    write_figure(console, &answer, files.figure)?;
    limits_met
}

/// Fails unless every curve has a size within the deadline and the budget.
fn check_limits_met(answer: &SeriesAnswer) -> CommandResult {
    let without_size = answer.curves.iter().filter(|curve| !answer.limits.is_empty() && curve.advised_size().is_none());
    match without_size.min_by_key(|curve| curve.choice == SizeChoice::InDoubt) {
        None => Ok(()),
        Some(curve) if curve.choice == SizeChoice::InDoubt => {
            Err(Failure::Inconclusive(headline::first_line(answer, curve)))
        }
        Some(curve) => Err(Failure::Finding(headline::first_line(answer, curve))),
    }
}

fn write_tables(console: &Console, answer: &SeriesAnswer, folder: &Path) -> CommandResult {
    let columns = data::columns(answer);
    console.write(&folder.join("sweep.csv"), rows::table_csv(&columns).as_bytes())?;
    console.write(&folder.join("points.csv"), rows::table_csv(&data::points(answer)).as_bytes())?;
    console.write(&folder.join("verdicts.csv"), rows::table_csv(&data::verdicts(answer)).as_bytes())?;

    let path = folder.join("sweep.parquet");
    let written = parquet::Writer::new(Vec::new(), &columns, &[]).and_then(|mut writer| {
        writer.write(&columns)?;
        writer.finish()
    });
    let bytes = written.map_err(|error| Failure::Io { path: path.clone(), error: std::io::Error::other(error) })?;
    console.write(&path, &bytes)
}

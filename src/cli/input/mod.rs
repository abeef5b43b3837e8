//! The input of a command: a scenario, a plan or a recording, opened once.
//!
//! A *plan* is a list of tasks, a *recording* is a log of real runs, and a *pilot* is a table of sampled answers, from
//! which the effect of voting is predicted. [`Input`] turns each of them into a scenario.
//! The *argument* is the name of the input on the command line, such as a path or the name of a built-in scenario.
//!
//!
//! A *session* is a recording of a coding session or a task board, as opposed to a recording of a workflow.

pub(super) mod agent_flags;
mod changes;
pub(super) mod examples;
mod files;
pub(super) mod flag_tips;
mod flags;
pub(super) mod idle_settings;
pub(super) mod job_flags;
mod kind;
pub(super) mod overridden;
mod plan_flags;
pub(super) mod prices;
mod profile_flag;
pub(super) mod recorded_sizes;
pub(super) mod recording;
pub(super) mod regular_file;
pub(super) mod table_file;
mod team_flags;
pub(super) mod traces;
pub(super) mod typed_order;
mod typed_values;

use std::path::{Path, PathBuf};
use std::sync::Once;

use crate::architecture::Registry;
use crate::cli::args::{PriceArgs, Questions, ScenarioArgs, TraceArgs, TypedChange};
use crate::cli::input::recording::Recording;
use crate::cli::terminal::console::{Console, Failure, repeat_without};
pub(super) use crate::commands::InputKind;
use crate::commands::{DefaultTeams, EqualTasks, Job};
use crate::plan::{ONLY_FOR_PLANS, ReadOptions, has_no_plan_format};
use crate::prediction::what_if::SavedScenario;
use crate::problem::{Problem, Problems};
use crate::scenario::ScenarioFile;
use crate::trace::read::draft_for_measured_rows;

use changes::{Compared, with_settings};
pub(super) use changes::{
    axes, axes_in_force, fixed_axes, stored_settings, variants, with_axes, with_axis, with_axis_options, with_seed,
};
use files::FileHashes;
pub(super) use files::{files, stdin};
pub(super) use flags::{InputFlags, InputOptions, RecordingFlags};
pub(super) use plan_flags::{PlanFlags, describe_plan, print_warnings};

const ONLY_FOR_RECORDINGS: &str = "--from, --columns, --decimal and --skip-bad apply only to recordings";

/// An argument that has been read. Whatever its kind, it is a scenario from here on.
pub(super) struct Input {
    /// The scenario, without the changes of the command line.
    pub(super) file: ScenarioFile,
    pub(super) recording: Option<Recording>,
    hashes: FileHashes,
    /// Ensures that the notes on the input are printed only once.
    print_notes_once: Once,
}

impl Input {
    fn new(file: ScenarioFile, recording: Option<Recording>, hashes: FileHashes) -> Input {
        Input { file, recording, hashes, print_notes_once: Once::new() }
    }

    /// Opens an argument. A recording is billed at the built-in prices.
    pub(super) fn open(name: &str, options: impl Into<InputOptions>) -> Result<Input, Failure> {
        Input::open_priced(name, &options.into(), &PriceArgs::default())
    }

    /// Opens an argument. To support a new kind of input, add a variant to [`InputKind`] and handle it in
    /// `InputKind::open`.
    pub(super) fn open_priced(name: &str, options: &InputOptions, prices: &PriceArgs) -> Result<Input, Failure> {
        let hashes = FileHashes::default();
        let (file, recording) = match read_unless_recording(name, options, &hashes)? {
            Some(file) => (file, None),
            None => read_recording(name, options, prices, &hashes)?,
        };
        Input::new(file, recording, hashes).refuse_unused_prices(prices)
    }

    /// Opens the tasks that flags describe. The files that settings name are read from the working folder.
    fn generated(
        tasks: &EqualTasks,
        teams: DefaultTeams,
        options: &InputOptions,
        prices: &PriceArgs,
    ) -> Result<Input, Failure> {
        if options.is_for_recording() {
            return Err(Failure::Usage(ONLY_FOR_RECORDINGS.to_owned()));
        }
        let hashes = FileHashes::default();
        let files = hashes.reader(PathBuf::new(), "");
        let file = tasks.bare_scenario(teams, &files, Registry::default(), options.plan)?;
        Input::new(file, None, hashes).refuse_unused_prices(prices)
    }

    fn refuse_unused_prices(self, prices: &PriceArgs) -> Result<Input, Failure> {
        if prices.prices.is_none() || self.recording.is_some() {
            return Ok(self);
        }
        let message = "--prices applies to a recording; any other input takes its prices from the key prices, such as \
                       --set 'prices={file: FILE, model: NAME}'";
        Err(Failure::Usage(message.to_owned()))
    }

    /// Opens the argument of a question about votes. In that case, Inspect logs with several epochs are read as a pilot
    /// rather than as a recording.
    pub(super) fn open_as_pilot(name: &str, options: &InputOptions, prices: &PriceArgs) -> Result<Input, Failure> {
        let hashes = FileHashes::default();
        match traces::pilot::of_inspect_logs(name, &hashes.reader(PathBuf::new(), ""))? {
            Some(file) => Input::new(file, None, hashes).refuse_unused_prices(prices),
            None => Input::open_priced(name, options, prices),
        }
    }

    /// Opens an argument of a command that reads recordings by itself. Returns `None` for a recording, and also for an
    /// input of unknown kind that cannot be read, so that the importers report the error.
    pub(super) fn open_unless_recorded(
        path: &Path,
        options: impl Into<InputOptions>,
    ) -> Result<Option<Input>, Failure> {
        let name = path.to_string_lossy();
        let options = options.into();
        let hashes = FileHashes::default();

        let file = match read_unless_recording(&name, &options, &hashes) {
            Ok(file) => file,
            Err(Failure::Problems(_)) if !is_meant_as_scenario(&name, path) => None,
            Err(failure) => return Err(failure),
        };
        // A project may hold both a plan and logs. The logs then take precedence.
        let has_logs_beside_plan = file.is_some() && path.is_dir() && contains_recorded_runs(path);

        if file.is_none() || has_logs_beside_plan {
            refuse_plan_options(&name, options.plan)?;
            return Ok(None);
        }
        Ok(file.map(|file| Input::new(file, None, hashes)))
    }

    /// Returns the scenario with `--set` and `--seed`. The first call prints the notes on the input.
    pub(super) fn scenario(&self, console: &Console, args: &ScenarioArgs) -> Result<ScenarioFile, Failure> {
        self.with_overrides(console, &args.set, &[], Compared::Nothing)
    }

    /// Like `scenario`, for a sweep with the options `sweep`. A setting is accepted if it is valid for a swept team,
    /// even if the scenario's own team would reject it.
    pub(super) fn scenario_under(
        &self,
        console: &Console,
        args: &ScenarioArgs,
        sweep: SweepOptions<'_>,
    ) -> Result<ScenarioFile, Failure> {
        for changes in [&args.set, &sweep.questions.axis] {
            agent_flags::check_not_overridden(changes, &self.file, self.file.axes())?;
        }
        let changes = with_seed(axes(&args.set, args.agents.as_deref(), sweep.architecture), console.seed);
        let with_all_axes = with_axis_options(changes.clone(), &sweep.questions.axis);
        let base = self.file.clone();
        let file = if let Some(between) = &sweep.questions.between {
            with_settings(base, &args.set, &[], Compared::Variants(&[], Some(between)), console.seed)?
        } else {
            with_all_axes.apply_settings(base)?
        };

        self.print_notes_once.call_once(|| {
            // A session gets a note on how well the simulation reproduces it. That note depends on the swept
            // architectures.
            let is_session = self.recording.as_ref().is_some_and(|recording| recording.scenario.session.is_some());
            let with_swept_axes = if is_session { changes.apply_axes(file.clone()).ok() } else { None };
            self.describe(console, with_swept_axes.as_ref().unwrap_or(&file), &args.set, Some(sweep));
        });
        Ok(file)
    }

    /// Like [`scenario`](Self::scenario), for a command that compares `architectures`, or the variants of `--between`.
    /// A setting is accepted if it is valid for one of them, even if the scenario's own team would reject it.
    pub(super) fn scenario_among(
        &self,
        console: &Console,
        args: &ScenarioArgs,
        architectures: &[String],
        between: Option<&str>,
    ) -> Result<ScenarioFile, Failure> {
        self.with_overrides(console, &args.set, &[], Compared::Variants(architectures, between))
    }

    /// Like `scenario`, for a single team (one point of a sweep). Also applies `--agents` and `--architecture`.
    pub(super) fn point(
        &self,
        console: &Console,
        args: &ScenarioArgs,
        architecture: Option<&str>,
    ) -> Result<ScenarioFile, Failure> {
        self.with_overrides(console, &args.set, &team_flags(args, architecture), Compared::Nothing)
    }

    /// Like [`point`](Self::point), for a command that may compare the two sides of `--between`.
    pub(super) fn point_between(
        &self,
        console: &Console,
        args: &ScenarioArgs,
        between: Option<&str>,
    ) -> Result<ScenarioFile, Failure> {
        let compared = if between.is_some() { Compared::Variants(&[], between) } else { Compared::Nothing };
        self.with_overrides(console, &args.set, &team_flags(args, None), compared)
    }

    /// Returns the job for `file`, which must be the scenario of this input, possibly with changes.
    pub(super) fn job(&self, file: ScenarioFile) -> Job {
        let command = repeat_without(file.seed(), &["--resume"]);
        let session = self.recording.as_ref().and_then(|recording| recording.scenario.session.clone());
        Job::new(file, session).repeated_by(&command)
    }

    /// Returns the scenario with `--set`, `--seed` and the values of dedicated flags such as `--agents`. The first call
    /// prints the notes on the input.
    fn with_overrides(
        &self,
        console: &Console,
        set: &[TypedChange],
        flag_values: &[changes::FlagValue<'_>],
        compared: Compared<'_>,
    ) -> Result<ScenarioFile, Failure> {
        let file = with_settings(self.file.clone(), set, flag_values, compared, console.seed)?;
        self.print_notes_once.call_once(|| self.describe(console, &file, set, None));
        Ok(file)
    }

    /// Prints the notes on the plan, the settings, the recording and the prices.
    fn describe(&self, console: &Console, file: &ScenarioFile, set: &[TypedChange], sweep: Option<SweepOptions<'_>>) {
        describe_plan(console, file);
        let mut settings = Vec::new();
        for (index, setting) in set.iter().enumerate() {
            if overridden::winner(set, index, &|path| file.full_path(path)).is_none() {
                settings.push((&*setting.path, &*setting.value));
            }
        }
        for note in self.file.setting_notes(&settings) {
            console.tell(note);
        }
        console.tell_later(overridden::by_settings(file, set));
        match &self.recording {
            Some(recording) => {
                if sweep.is_some_and(|sweep| sweep.prints_answer) {
                    recording.print_import_before_answer(console);
                } else {
                    recording.print_import(console, None);
                }
                recording.print_scenario_notes(console, file, sweep.is_some());
            }
            None => traces::print_import_of_scenario(console, file, None),
        }
        if let Some(note) = file.assumed_prices() {
            console.tell(note);
        }
    }

    /// Returns the job for the unchanged input, with its notes.
    pub(super) fn into_job(self) -> Job {
        let Some(recording) = self.recording else { return self.file.into() };
        let notes = recording.notes();
        Job::of_recording(self.file, recording.scenario).with_series(recording.series).with_notes(notes)
    }

    /// Returns the names and SHA-256 sums of the files that the scenario has named so far.
    pub(super) fn files_read(&self) -> Vec<(String, String)> {
        self.hashes.list()
    }
}

/// The options of a sweep that affect its scenario, or the notes on its input.
#[derive(Clone, Copy)]
pub(super) struct SweepOptions<'a> {
    pub(super) architecture: Option<&'a str>,
    pub(super) questions: &'a Questions,
    /// True if the sweep ends in the regular answer.
    pub(super) prints_answer: bool,
}

/// Returns the values of `--agents` and `--architecture` for a single team.
fn team_flags<'a>(args: &'a ScenarioArgs, architecture: Option<&'a str>) -> Vec<changes::FlagValue<'a>> {
    let agents = args.agents.as_deref().map(|agents| ("--agents", "team.agents", agents));
    let architecture = architecture.map(|name| ("--architecture", "architecture", name));
    agents.into_iter().chain(architecture).collect()
}

/// Returns true if the user probably means a scenario or a plan, even though the argument could not be read.
fn is_meant_as_scenario(name: &str, path: &Path) -> bool {
    // A bare word that names no file is probably meant as a built-in scenario.
    let is_bare_word = !name.contains(['/', '\\', '.', '#']) && !path.exists();
    is_bare_word || matches!(InputKind::of(name), InputKind::Scenario | InputKind::Plan)
}

/// Returns true if [`Input::open`] reads this argument as a recording.
pub(super) fn is_recording(name: &str) -> bool {
    let kind = InputKind::of(name);
    if matches!(kind, InputKind::Scenario | InputKind::Plan) {
        return false;
    }
    // `InputKind::open` yields no scenario for a recording.
    let opened = kind.open(name, || read_scenario(name, ReadOptions::default(), &FileHashes::default()));
    matches!(opened, Ok(None))
}

/// Opens a scenario, a plan or a pilot. Returns `None` for a recording.
fn read_unless_recording(
    name: &str,
    options: &InputOptions,
    hashes: &FileHashes,
) -> Result<Option<ScenarioFile>, Failure> {
    let trace_args = options.trace_args(name);
    let has_import_options = trace_args.from.is_some() || trace_args.columns.is_some();
    let kind = InputKind::of(name);
    let file = if name == "-" {
        let files = hashes.reader(PathBuf::new(), "");
        Some(ScenarioFile::parse_as("stdin", &stdin()?, &files, Registry::default(), options.plan)?)
    } else if has_import_options && !matches!(kind, InputKind::Scenario | InputKind::Plan) {
        // The options settle that an ambiguous input is a recording.
        None
    } else {
        kind.open(name, || read_scenario(name, options.plan, hashes))
            .map_err(|problems| with_suggested_columns(name, kind, problems))?
    };

    if let (Some(_), Some(second)) = (&file, options.more_files.first()) {
        return Err(Failure::Usage(format!(
            "unexpected argument {}: {name} is not a recording, and only files of brooks record can be listed together",
            second.display()
        )));
    }
    if file.is_some() && options.is_for_recording() {
        return Err(Failure::Usage(format!("{name} is no recording; {ONLY_FOR_RECORDINGS}")));
    }
    Ok(file)
}

/// Adds a suggested `--columns` mapping to the error for a file that is not a plan, but may be a log of model calls.
fn with_suggested_columns(name: &str, kind: InputKind, problems: Problems) -> Problems {
    if kind != InputKind::Unknown || !has_no_plan_format(&problems) {
        return problems;
    }
    let Some(draft) = draft_for_measured_rows(&traces::Disk::default(), name) else { return problems };
    let message = "this is neither a plan nor a log in a known format".to_owned();
    let problem = Problem { line: 0, message, ..problems.list()[0].clone() };
    Problems::one(problem).with_details(format!("if the rows are model calls, describe them with --columns\n{draft}"))
}

/// Returns true for a file that is neither a plan nor a recording in a known format, but may be a table of model calls.
pub(super) fn may_be_calls(name: &str) -> bool {
    let kind = InputKind::of(name);
    if kind != InputKind::Unknown {
        return false;
    }
    let Err(problems) = read_scenario(name, ReadOptions::default(), &FileHashes::default()) else { return false };
    // If the rows may be model calls, a suggestion for `--columns` is attached as the details of the error.
    !with_suggested_columns(name, kind, problems).details().is_empty()
}

fn read_scenario(name: &str, options: ReadOptions, hashes: &FileHashes) -> Result<ScenarioFile, Problems> {
    // File names are relative to the scenario's folder. The reader of a plan folder passes whole paths instead.
    let path = Path::new(name);
    let folder = match path.parent() {
        Some(parent) if !path.is_dir() => parent.to_owned(),
        _ => PathBuf::new(),
    };
    ScenarioFile::open_as(name, &hashes.reader(folder, name), Registry::default(), options)
}

fn read_recording(
    name: &str,
    options: &InputOptions,
    prices: &PriceArgs,
    hashes: &FileHashes,
) -> Result<(ScenarioFile, Option<Recording>), Failure> {
    refuse_plan_options(name, options.plan)?;
    let read = Recording::read(&options.trace_args(name), prices, hashes.reader(PathBuf::new(), ""), &options.asked);
    let accepts_import_options = options.recording.is_some();
    let recording = if accepts_import_options {
        read?
    } else {
        // A command without the options of an importer needs other hints in its errors and notes.
        read.map_err(Failure::with_import_hint)?.with_import_hints()
    };
    let file = recording.scenario.with_sizes()?;
    // The scenario may keep the recorded work in a second file. The checksum of that file prevents a sweep from being
    // resumed after the recording has changed.
    if let Some((_key, extension, contents)) = SavedScenario::companion_of(&file) {
        hashes.add(&format!("recording.{extension}"), &contents);
    }
    Ok((file, Some(recording)))
}

fn refuse_plan_options(name: &str, options: ReadOptions) -> Result<(), Failure> {
    if options == ReadOptions::default() {
        return Ok(());
    }
    Err(Failure::Usage(format!("{name} is a recorded run; {ONLY_FOR_PLANS}")))
}

fn contains_recorded_runs(path: &Path) -> bool {
    let args = TraceArgs { traces: vec![path.to_owned()], ..TraceArgs::default() };
    traces::each(&Console::silent(), &args, |_| Ok(())).is_ok()
}

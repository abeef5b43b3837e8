//! Reads the input of `baseline record` and `check`: a scenario, a plan, or a recording of real runs.
//!
//! To be comparable, the input must be read with the settings that its baseline was recorded with. The baseline therefore
//! supplies the import options, and the built-in profiles and prices.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use crate::cli::args::{PriceArgs, TraceArgs, TypedChange};
use crate::cli::input::recording::Recording;
use crate::cli::input::{self, Input, InputKind, InputOptions, RecordingFlags};
use crate::cli::input::{agent_flags, prices, regular_file, traces};
use crate::cli::regressions::logged_run;
use crate::cli::secrets;
use crate::cli::terminal::console::{Console, Failure, shell_word};
use crate::commands::Changes;
use crate::commands::accepted::Kind;
use crate::commands::opener::{Asked, reopen};
use crate::experiment::baseline::judging::{CheckedInput, InputOrigin, price_lookup};
use crate::experiment::baseline::run::RunRecord;
use crate::experiment::baseline::{InputDetails, RecordedBaseline, RunTimes, ScenarioSource, needs_default_sizes};
use crate::experiment::sweep::fingerprint::sha256;
use crate::prediction::what_if::{LearnedRates, RunPicker};
use crate::problem::{Note, yaml};
use crate::scenario::{BuiltIns, PriceFile, ScenarioFile, UsedBuiltIns, library};
use crate::trace::Trace;
use crate::trace::ledger::Ledger;
use crate::trace::read::ApplicationRuns;
use crate::trace::workflow::RequestRecord;

/// A request takes about 150 bytes of a baseline for each call, so a larger run is stored only by its tasks.
const MOST_TASKS_AS_REQUESTS: usize = 20_000;

/// The input of `baseline record` or `check`, before the command line's overrides are applied.
pub(in crate::cli) struct BaselineInput {
    /// The scenario, without the changes of the command line.
    file: ScenarioFile,
    /// `None` unless the argument itself is a recording.
    recording: Option<Recording>,
    /// All requests of the recording, also the failed ones.
    requests: Vec<RequestRecord>,
    /// The tasks of the recording, if it is one run of a pool or a team.
    run: Option<RunRecord>,
    times: RunTimes,
    recording_hash: Option<String>,
    /// True if the input is compared with a baseline that has no run, and may therefore list the names of its tasks.
    keeps_task_names: bool,
    /// The file of `--prices`, if there are recorded calls to apply it to.
    prices: Option<(PathBuf, PriceFile)>,
    /// The options of the importers that were used.
    import: BTreeMap<String, String>,
}

/// What was read besides the scenario, if the input is a recording.
pub(in crate::cli) struct Reading {
    pub(in crate::cli) is_pool_log: bool,
    recording: Option<Recording>,
}

/// Collects the requests and the times of a recording from its traces.
#[derive(Default)]
struct RequestCollector {
    runs: ApplicationRuns,
    times: RunTimes,
}

impl RequestCollector {
    fn add(&mut self, trace: &Trace) {
        self.runs.add(trace);
        self.times.add(trace);
    }

    fn into_requests(self) -> Vec<RequestRecord> {
        let (_, mut requests) = self.runs.finish().unwrap_or_default();
        secrets::mask_requests(&mut requests);
        requests
    }
}

impl BaselineInput {
    /// Reads an argument for comparison with `stored`, or for a new baseline. `flags` override the stored ones.
    pub(in crate::cli) fn read(
        name: &str,
        prices: Option<&Path>,
        flags: &RecordingFlags,
        stored: Option<&RecordedBaseline>,
    ) -> Result<BaselineInput, Failure> {
        let name = stored.map_or(name, |stored| stored.input_name(name));
        let input = BaselineInput::read_with(name, prices, flags, stored, None)?;
        let Some(mapping) = stored.and_then(|stored| input.mapping_for(stored)) else { return Ok(input) };
        // If a column has been renamed, the recorded mapping fails, and the log is compared as it was read.
        let Ok(mut again) = BaselineInput::read_with(name, prices, flags, stored, Some(mapping)) else {
            return Ok(input);
        };

        // The requests of the baseline were stored as they were imported, so the mapping applies only to the run.
        if stored.is_some_and(|stored| stored.details.requests.len() > 1) {
            return Ok(BaselineInput { run: again.run, ..input });
        }
        // The name finds the baseline, so it must not depend on the mapping.
        if again.name() != input.name() {
            again.file = again.file.with(&[("name".to_owned(), yaml::quoted(input.name()))])?;
        }
        Ok(again)
    }

    /// Returns the mapping with which a log must be read again to be comparable with the run in `stored`.
    fn mapping_for(&self, stored: &RecordedBaseline) -> Option<String> {
        // The user's own options win.
        if self.import != stored.details.import {
            return None;
        }
        let before = stored.details.run.as_ref()?.reading.as_ref()?;
        before.mapping_for(&logged_run::table_settings(self.recording.as_ref()?)?)
    }

    /// Returns true if an input that was read without `stored` has the run or the requests that it is compared by.
    pub(in crate::cli) fn suits(&self, stored: &RecordedBaseline) -> bool {
        self.run.is_some() == stored.details.run.is_some()
            && self.requests.is_empty() == stored.details.requests.is_empty()
            && self.mapping_for(stored).is_none()
    }

    /// Like [`BaselineInput::read`]. A `mapping` replaces `--columns`, but is not stored as an option.
    fn read_with(
        name: &str,
        prices: Option<&Path>,
        flags: &RecordingFlags,
        stored: Option<&RecordedBaseline>,
        mapping: Option<String>,
    ) -> Result<BaselineInput, Failure> {
        let mut import = stored.map_or_default(|stored| stored.details.import.clone());
        import.extend(flags.to_stored());
        let options = InputOptions { recording: Some(RecordingFlags::from_stored(&import)), ..InputOptions::default() };
        let has_import_options = !import.is_empty();
        let built_ins = built_ins_of(stored)?;
        let recording_args = args_if_recording(name, &options, has_import_options);

        let hash_of_argument = recording_args.as_ref().and_then(traces::hash_of_files);
        let mut collector = RequestCollector::default();
        let (file, recording) = if let Some(mut args) = recording_args {
            if mapping.is_some() {
                args.columns = mapping;
            } else if !has_import_options {
                keep_reading_as_team(&mut args, stored);
            }
            let picker = RunPicker::for_baseline(built_ins.clone()).learning(stored.map_or_default(rates_of));
            let recording = read_recording(&args, prices, picker, &mut collector)?;
            (recording.scenario.with_sizes()?, Some(recording))
        } else {
            let file = Input::open(name, options)?.file;
            for trace in recorded_traces(&file) {
                collector.add(trace);
            }
            (file, None)
        };

        let file = file.with_built_ins(&built_ins)?;
        let times = std::mem::take(&mut collector.times);
        // Only the recording of an application, whose steps are in the scenario, is compared request by request.
        let requests = if file.has_recorded_steps() { collector.into_requests() } else { Vec::new() };
        let has_recorded_calls = recording.is_some() || file.has_recorded_steps();
        let prices = match prices {
            Some(path) if has_recorded_calls => {
                Some((path.to_owned(), prices::table(Some(path))?.into_owned().added_to(built_ins.prices())))
            }
            _ => None,
        };
        let keeps_task_names = stored.is_some_and(|stored| stored.details.run.is_none());
        let recording_hash = if recording.is_some() { hash_of_argument } else { hash_of_named_recording(&file) };
        let mut input = BaselineInput {
            file,
            recording,
            requests,
            run: None,
            times,
            recording_hash,
            keeps_task_names,
            prices,
            import,
        };
        input.add_run(stored);
        Ok(input)
    }

    /// Sums up the run of a pool or a team, and drops the requests that it replaces.
    fn add_run(&mut self, stored: Option<&RecordedBaseline>) {
        let named_trace = if self.recording.is_none() { logged_run::named_trace(&self.file) } else { None };
        if self.recording.is_none() && named_trace.is_none() && !self.file.has_recorded_steps() {
            return;
        }

        // The scenario of a recorded team has prices that brooks has averaged over its models.
        let written = self.recording.is_none().then_some(&self.file);
        let given_table = self.prices.as_ref().map(|(_, table)| table);
        let prices_of = price_lookup(written, given_table, self.file.built_ins().prices());
        let is_expected = stored.is_some_and(|stored| stored.details.run.is_some());
        self.run = if let Some(recording) = &self.recording {
            logged_run::in_recording(recording, is_expected, &prices_of)
        } else if let Some(trace) = &named_trace {
            self.times.add(trace);
            logged_run::of_team(trace, &prices_of)
        } else {
            logged_run::in_scenario(&self.file, is_expected, &prices_of)
        };

        let Some(run) = &self.run else { return };
        let is_one_request = self.requests.len() == 1 && run.has_ids();
        let has_needless_requests = is_one_request || run.task_count() > MOST_TASKS_AS_REQUESTS;
        if has_needless_requests && stored.is_none_or(|stored| stored.details.requests.is_empty()) {
            self.requests = Vec::new();
        }
    }

    /// Returns the name of the scenario.
    pub(in crate::cli) fn name(&self) -> &str {
        self.file.name()
    }

    /// Returns true if the scenario asserts anything. `within_amdahl: false` does not count as an assertion.
    pub(in crate::cli) fn has_claims(&self) -> bool {
        self.file.asserts().any(|(kind, value)| {
            let is_switched_off = kind == "within_amdahl" && value.to_string() != "true";
            !is_switched_off
        })
    }

    /// Refuses the flags among the `settings` that the scenario would override.
    pub(in crate::cli) fn check_flags(&self, settings: &[TypedChange]) -> Result<(), Failure> {
        agent_flags::check_not_overridden(settings, &self.file, self.file.axes())
    }

    /// Applies the overrides in `source` (`-a`, `-n` and `--set`). If `seed` is given, it replaces the scenario's seed.
    /// `stored` is the baseline that the scenario will be compared with.
    pub(in crate::cli) fn prepare(
        mut self,
        source: &ScenarioSource,
        seed: Option<u64>,
        stored: Option<&RecordedBaseline>,
    ) -> Result<(CheckedInput, Reading), Failure> {
        let ScenarioSource { agents, architecture, set, .. } = source;
        let default_seed = self.file.seed();
        // The seed needs setting only if it differs from the scenario's, or if a `--set` may change the scenario's.
        let seed = seed.filter(|seed| *seed != default_seed || !set.is_empty());
        let written = if source.has_overrides() && self.recording.is_none() {
            Some(input::with_seed(Changes::default(), seed).apply_settings(self.file.clone())?)
        } else {
            None
        };

        let changes = input::axes(&input::stored_settings(set)?, agents.as_deref(), architecture.as_deref());
        // The changes may come from the stored baseline, which is found by the name of the opened input.
        let is_pool_log = self.recording.as_ref().is_some_and(|recording| recording.scenario.origin.is_some());
        let mut base = self.file;
        if let Some(recording) = &mut self.recording
            && let Some(imported) = reopen(&recording.scenario, &changes.clone().into())
        {
            base = imported.with_sizes()?.with_built_ins(base.built_ins())?;
            recording.scenario = imported;
        }
        // A program's start-up is too noisy for the simulated points. The comparison of the runs judges it.
        let base = base.without_time_outside_calls()?;
        let mut file = changes.apply_axes(input::with_seed(changes.clone(), seed).apply_settings(base)?)?;
        if self.recording.is_none() && needs_default_sizes(&file, stored) {
            file = file.with_auto_sizes()?;
        }

        let (prices_path, price_table) = self.prices.unzip();
        let mut details = InputDetails::new(&file, self.requests);
        let back_to_back = self.times.back_to_back();
        (details.recorded_s, details.several_runs) = self.times.finish();
        if let Some(run) = self.run {
            // The importer may have split a pool into requests, or read its stamps on the wrong side.
            if file.has_recorded_steps() || details.several_runs.is_some_and(|runs| runs.span_s.is_some()) {
                details.recorded_s = Some(run.seconds());
                details.several_runs = None;
            }
            details.set_run(&file, run);
            if !self.keeps_task_names {
                details.forget_task_names();
            }
        }
        details.add_terms(&file, written.as_ref());
        if let Some(terms) = &mut details.contract {
            if self.recording.is_some() {
                terms.files.set_mapping(&traces::Disk::default(), self.import.get("--columns").map(String::as_str));
            }
            if let Some(path) = &prices_path {
                let bytes = regular_file::open(path).and_then(regular_file::read_all);
                let bytes = bytes.map_err(|error| Failure::Io { path: path.clone(), error })?;
                terms.files.add("the file of --prices", &bytes);
            }
        }
        details.import = self.import;
        details.recording_hash = self.recording_hash;
        details.prices = prices_path.map(|path| path.display().to_string());

        // A recording was already read with `--prices`. A scenario gets the prices of the models that it uses.
        if let Some(table) = &price_table
            && self.recording.is_none()
        {
            file = with_prices_of_called_models(&file, table)?;
        }

        details.built_in = UsedBuiltIns::new(&file);
        let session = self.recording.as_ref().and_then(trace_of_session);
        let list_priced = if let Some(table) = &price_table {
            let mut models = called_models(recorded_traces(&file).iter().chain(session));
            models.retain(|model| table.falls_back(model));
            models
        } else {
            if let Some(written) = &written {
                details.built_in.add(written);
            }
            called_models(session.into_iter())
        };
        for model in list_priced {
            details.built_in.add_model(file.built_ins(), model);
        }
        let input = CheckedInput {
            origin: if self.recording.is_some() { InputOrigin::Recording } else { origin_of(&source.scenario, &file) },
            file: match stored {
                Some(stored) => stored.with_recorded_sizes(&file),
                None => file,
            },
            written,
            details,
            default_seed,
            back_to_back,
            price_table,
        };
        Ok((input, Reading { is_pool_log, recording: self.recording }))
    }
}

/// Returns the origin of a scenario that was not derived from a recording. `name` is the user's argument.
fn origin_of(name: &str, file: &ScenarioFile) -> InputOrigin {
    if library::find_scenario(name).is_some() && !Path::new(name).is_file() {
        InputOrigin::BuiltIn
    } else if file.plan().is_some() && InputKind::of(name) != InputKind::Scenario {
        InputOrigin::Plan
    } else {
        InputOrigin::Written
    }
}

impl Reading {
    /// Returns the ledger of the recorded session or requests, if there are any.
    pub(in crate::cli) fn ledger(&self, file: &ScenarioFile) -> Option<Ledger> {
        let session = self.recording.as_ref().and_then(|recording| recording.scenario.session.as_ref());
        session.map(|session| session.ledger.clone()).or_else(|| file.ledger())
    }

    /// Says how to divide a log into requests, if it has no column for them.
    pub(in crate::cli) fn advice_on_request_ids(&self) -> Option<String> {
        let stamp = self.recording.as_ref()?.stamp_without_request_ids()?;
        let mapping = shell_word(&format!("run={stamp}"));
        Some(format!(
            "no column has the id of a request. Record the baseline with --columns run=NAME, or with --columns \
             {mapping} if each call is a request"
        ))
    }

    /// Prints the notes on the plan or the recording. How well the simulation reproduces a recording matters only if
    /// the command `uses_simulation`.
    pub(in crate::cli) fn describe(&self, console: &Console, file: &ScenarioFile, uses_simulation: bool) {
        input::describe_plan(console, file);
        if Kind::if_pilot(file).is_some() {
            let text =
                "a baseline simulates a pilot table as a team: -n is the number of agents, and agreement.of the votes";
            console.tell(Note::warning("pilot", text));
        }
        match &self.recording {
            Some(recording) => {
                recording.print_import(console, Some(file.name()));
                if uses_simulation {
                    recording.print_scenario_notes(console, &recording.scenario.file, false);
                } else {
                    for note in &recording.scenario.notes {
                        console.tell(note.clone());
                    }
                }
            }
            None => traces::print_import_of_scenario(console, file, Some(file.name())),
        }
    }
}

/// Returns the importer's arguments if the input is a recording. If there are importer options, any input other than a
/// scenario or a plan counts as a recording.
fn args_if_recording(name: &str, options: &InputOptions, has_import_options: bool) -> Option<TraceArgs> {
    let is_declared_recording =
        has_import_options && !matches!(InputKind::of(name), InputKind::Scenario | InputKind::Plan);
    if is_declared_recording || input::is_recording(name) { Some(options.trace_args(name)) } else { None }
}

/// Returns the scenario with the prices that `table` lists for the models that its recording calls.
fn with_prices_of_called_models(file: &ScenarioFile, table: &PriceFile) -> Result<ScenarioFile, Failure> {
    let requests: Vec<RequestRecord> = recorded_traces(file).iter().map(RequestRecord::of).collect();
    let models: BTreeSet<&str> = requests.iter().flat_map(RequestRecord::models).collect();
    Ok(file.with(&[("workload.prices".to_owned(), table.excerpt(models.into_iter()))])?)
}

/// Makes the importer read a table of requests as the log of a team, if the baseline was recorded that way.
fn keep_reading_as_team(args: &mut TraceArgs, stored: Option<&RecordedBaseline>) {
    if stored.is_some_and(RecordedBaseline::has_only_simulated_team) && is_read_as_application(args) {
        args.columns = Some("as=team".to_owned());
    }
}

/// Returns when rates must be learned from a log, so that it is simulated as the log of the baseline was.
fn rates_of(stored: &RecordedBaseline) -> LearnedRates {
    let reading = stored.details.run.as_ref().and_then(|run| run.reading.as_ref());
    if stored.repeats_attempts() {
        LearnedRates::Never
    } else if reading.is_some_and(|reading| reading.has_rates) {
        LearnedRates::Always
    } else {
        LearnedRates::IfConflicts
    }
}

/// Reads an argument that is itself a recording, and passes its traces to `collector`.
fn read_recording(
    args: &TraceArgs,
    prices: Option<&Path>,
    picker: RunPicker,
    collector: &mut RequestCollector,
) -> Result<Recording, Failure> {
    let prices = PriceArgs { prices: prices.map(Path::to_owned) };
    // There is no scenario file, so file names are relative to the working directory.
    let files = input::files(PathBuf::new(), "");
    Recording::read_with(args, &prices, files, &Asked::default(), picker, &mut |trace| {
        collector.add(trace);
    })
}

/// Returns the trace of a recording that is a session of a coding agent or a task board, rather than an application's
/// requests.
fn trace_of_session(recording: &Recording) -> Option<&Trace> {
    match (&recording.scenario.session, recording.scenario.kind.attempts()) {
        (Some(session), _) => Some(&session.trace),
        (None, log) => Some(log?.trace()),
    }
}

fn called_models<'a>(traces: impl Iterator<Item = &'a Trace>) -> Vec<&'a str> {
    let models: BTreeSet<&str> =
        traces.flat_map(|trace| trace.steps.iter().filter_map(|step| trace.model_of(step))).collect();
    models.into_iter().collect()
}

/// Returns the built-in profiles and prices that `stored` was recorded with. Without a baseline, returns today's.
pub(in crate::cli) fn built_ins_of(stored: Option<&RecordedBaseline>) -> Result<BuiltIns, Failure> {
    match stored {
        Some(stored) => Ok(stored.details.built_in.restored()?),
        None => Ok(BuiltIns::default()),
    }
}

/// Returns true if the importer reads any run of a recording as the log of an application.
fn is_read_as_application(args: &TraceArgs) -> bool {
    let mut is_application = false;
    // Errors are reported when the recording is read.
    let _ = traces::each(&Console::silent(), args, |trace| {
        is_application |= trace.header.is_application();
        Ok(())
    });
    is_application
}

/// Returns the hash of the file that a scenario names as its recording, if it names one.
fn hash_of_named_recording(file: &ScenarioFile) -> Option<String> {
    let name = ["workload.trace", "workload.workflow"].into_iter().find_map(|key| file.root().get(key)?.text())?;
    Some(sha256(&file.files()(name).ok()?))
}

/// Returns the runs of the recording that a scenario names as its workflow.
fn recorded_traces(file: &ScenarioFile) -> &[Trace] {
    file.recording().map_or(&[], |runs| &runs.traces[..])
}

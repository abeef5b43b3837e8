//! A [`Job`] is an input (a scenario, a plan, a recording or a pilot) together with the user's changes to it.
//!
//! It plans the sweep to run, and turns the resulting rows into an [`Answer`]. A *pilot* is a table of sampled answers,
//! from which the effect of voting can usually be computed without a simulation.
//!
//! Two more terms recur. The *subject* is the kind of input. The *focus* is everything that an answer needs besides the
//! rows of the sweep, such as the subject and the metric that the advice is about.
//!
//! A job has *notes*, which are remarks for the user. `Job::notes_on` collects them, up to a `NoteScope`. The public
//! methods `Job::notes` and `Job::note_values` are shorthands for the first two scopes.

use std::path::Path;
use std::sync::Arc;

use crate::commands::accepted::{Kind, kinds_of};
use crate::commands::answer::Answer;
use crate::commands::changes::Changes;
use crate::commands::input_kind::InputKind;
use crate::commands::limits::{self, TypedLimits};
use crate::commands::opener::{OpenedTraces, open_traces_or_series, reopen};
use crate::commands::reruns::CauseVisibility;
use crate::commands::series::{SeriesOptions, SeriesQuestion};
use crate::experiment::advice::{Focus, RealRun, Subject, TeamLimits};
use crate::experiment::causes::SweepSource;
use crate::experiment::doubts;
use crate::experiment::measured::MeasuredPoints;
use crate::experiment::pilot::PilotSweep;
use crate::experiment::requests::open_ended_kind;
use crate::experiment::scenario_notes::AskedPoints;
use crate::experiment::size_search::{SearchOutcome, SearchedSweep};
use crate::experiment::sweep::{ReplicationCount, settings_of};
use crate::experiment::{PointResult, Sweep, SweepResult, Variant};
use crate::prediction::answer::Findings;
use crate::prediction::forecast::TaskSchedule;
use crate::prediction::series::SeriesCurves;
use crate::prediction::what_if::{RecordedSession, Recording, Reproduction, WorkflowSweep};
use crate::problem::{Note, Problem, Problems};
use crate::report::answer::{SessionAdvice, TeamsAdvice, VotesAdvice, WorkflowAdvice};
use crate::report::diagrams::task_graph;
use crate::report::recordings::reproduction::{REPRODUCTION, reproduction_note};
use crate::report::recordings::similar_job;
use crate::report::recordings::workflow::{WorkflowReport, speed_doubt};
use crate::report::wording::terms::Terms;
use crate::scenario::library::Files;
use crate::scenario::{Node, PriceFile, ScenarioFile};
use crate::table::SourceFile;
use crate::trace::Trace;
use crate::trace::read::{self, CallerFiles, Memory, Runs};

/// The limit on replications per point in an adaptive sweep. It equals the default of `--max-reps`.
const MAX_REPLICATIONS: u64 = 100_000;

/// A scenario, a plan, a recording or a pilot, opened and ready to be swept.
///
/// The kind of input determines the rule behind the advice and the words that the [`Answer`] uses: agents for a
/// scenario, a plan or a session, concurrency for a workflow, and votes for a pilot.
///
/// ```
/// use std::sync::Arc;
///
/// use brooks::{Changes, Files, Job};
///
/// let files: Files = Arc::new(|name| std::fs::read(name).map_err(|error| error.to_string()));
/// let job = Job::open("traces/research.steps.jsonl", &files)?.with(&Changes::default().axis("agents", "1,2,4"))?;
/// let answer = job.sweep()?;
/// assert!(answer.headline()[0].starts_with("Use a concurrency of 4"));
/// assert_eq!(answer.advised_size(), Some(4));
/// # Ok::<(), brooks::Problems>(())
/// ```
#[derive(Clone)]
pub struct Job {
    pub(super) file: ScenarioFile,
    /// The kind of input, which decides how the advice is chosen and worded.
    pub(super) subject: Subject,
    /// The recorded session that the scenario was made from, if any.
    session: Option<Arc<RecordedSession>>,
    /// How closely the scenario's architectures reproduce the recorded team in simulation.
    reproduction: Option<Reproduction>,
    /// For a pilot, a second copy of the scenario, which is used to answer without a simulation. It differs from `file`
    /// once the job is changed: in this copy, `--agents` varies the number of votes instead of the team size.
    voting_scenario: Option<ScenarioFile>,
    /// The notes on the recording, if the input is a recording or names one.
    recording_notes: Vec<Note>,
    /// The same notes as lines of text, for [`Job::notes`].
    note_lines: Vec<String>,
    /// The notes on the settings that [`Job::with`] has applied.
    setting_notes: Vec<Note>,
    /// The command line that an answer quotes; may be empty.
    pub(super) command: String,
    /// Set if the input is a recording that a change may give another reading.
    opened: Option<OpenedRecording>,
    /// Set if the input is a series, whose measured sizes are the answer. The scenario is then its largest run.
    series: Option<SeriesQuestion>,
    typed_limits: TypedLimits,
    /// The values of the `typed_limits`.
    limits: TeamLimits,
}

/// A recording as it was opened, and all changes since then.
#[derive(Clone)]
struct OpenedRecording {
    recording: Arc<Recording>,
    changes: Changes,
}

/// What the notes of a job cover. Each scope includes the one before it.
#[derive(Clone, Copy)]
pub enum NoteScope<'a, 'file> {
    /// The recording, if the input is one or names one.
    Recording,
    /// Also the plan, the prices, the user's changes and the axes.
    Input,
    /// Also the measurements, and what follows from the scenario's settings alone.
    Settings,
    /// Also the settings that have no effect on this sweep. Finding those may take a few runs, but not the sweep.
    Sweep(&'a Sweep<'file>),
}

/// The outcome of trying to answer a job without a simulation.
#[derive(Default)]
pub(crate) struct ClosedFormAttempt<'a> {
    /// `None` if the job has to be simulated.
    pub(crate) answer: Option<Answer<'a>>,
    pub(crate) notes: Vec<Note>,
}

impl ClosedFormAttempt<'_> {
    /// Returns the outcome for a pilot that has to be simulated. `reason` names the flag, setting or axis at fault.
    fn needs_simulation(reason: &str) -> Self {
        let note = format!(
            "{reason} needs a simulation, so this is an ordinary sweep: -n is the number of agents, not of votes, \
             its intervals leave out the uncertainty \
             of the pilot, and a vote stops as soon as it is decided"
        );
        ClosedFormAttempt { answer: None, notes: vec![Note::new("pilot", note)] }
    }
}

impl From<ScenarioFile> for Job {
    fn from(file: ScenarioFile) -> Job {
        let notes = file.recording_notes();
        Job::new(file, None).with_notes(notes)
    }
}

impl Job {
    /// Creates a job. If there is a `session`, `file` must be that session's scenario, possibly with changes.
    pub(crate) fn new(file: ScenarioFile, session: Option<Arc<RecordedSession>>) -> Job {
        let reproduction = session.as_ref().and_then(|session| session.reproduction_in(&file));
        let subject = match &session {
            Some(session) => session.subject_in(&file, reproduction),
            None => Subject::of(&file),
        };
        let voting_scenario = (subject == Subject::Votes).then(|| file.clone());
        Job {
            file,
            subject,
            session,
            reproduction,
            voting_scenario,
            recording_notes: Vec::new(),
            note_lines: Vec::new(),
            setting_notes: Vec::new(),
            command: String::new(),
            opened: None,
            series: None,
            typed_limits: TypedLimits::default(),
            limits: TeamLimits::default(),
        }
    }

    /// Opens a built-in scenario, or a file or folder with a scenario, a plan, a pilot or a recording. `files` reads
    /// it, and the files that it names. Unless `files` lists folders too, a log is read without the files of its
    /// subagents.
    ///
    /// # Errors
    ///
    /// All problems of the input.
    pub fn open(name: &str, files: &Files) -> Result<Job, Problems> {
        let source = CallerFiles::new(&**files);
        match InputKind::in_source(&source, Path::new(name)).open(name, || ScenarioFile::open(name, files))? {
            Some(file) => Ok(file.into()),
            None => Job::from_runs(name, read::runs(&source, name)?, files.clone()),
        }
    }

    /// Reads a recording in any format that `brooks import` reads. `files` reads the files that later settings name.
    ///
    /// # Errors
    ///
    /// If the recording is invalid, or contains no work.
    pub fn from_recording(name: &str, bytes: Vec<u8>, files: Files) -> Result<Job, Problems> {
        let runs = read::runs(&Memory::new(&[SourceFile { path: name.to_owned(), bytes }]), name)?;
        Job::from_runs(name, runs, files)
    }

    fn from_runs(name: &str, Runs { traces, notes, .. }: Runs, files: Files) -> Result<Job, Problems> {
        Job::from_traces(name, traces, notes, files)
    }

    /// Like [`Job::from_recording`], for runs that have been imported with these `notes`.
    ///
    /// # Errors
    ///
    /// If the runs contain no work.
    #[doc(hidden)]
    pub fn from_traces(name: &str, traces: Vec<Trace>, mut notes: Vec<Note>, files: Files) -> Result<Job, Problems> {
        let OpenedTraces { recording, price_notes, series } = open_traces_or_series(name, traces, Some(files))?;
        let file = recording.with_sizes()?;

        recording.kind.revise_notes(&mut notes);
        notes.extend(price_notes);
        notes.extend_from_slice(&recording.notes);
        if let Some(session) = &recording.session
            && let Some(reproduction) = &session.reproduction
        {
            notes.push(reproduction_note(session, reproduction));
        }
        Ok(Job::of_recording(file, recording).with_series(series).with_notes(notes))
    }

    pub(crate) fn with_series(self, series: Option<Arc<SeriesCurves>>) -> Job {
        Job { series: series.map(SeriesQuestion::new), ..self }
    }

    /// Returns the job for a question that needs a simulation. Of a series, it keeps only the largest run.
    fn simulated_for(&self, cause: &str) -> Result<Job, Problems> {
        let mut job = self.clone();
        if let Some(question) = job.series.take() {
            job.setting_notes.push(question.series.check_pool(cause)?);
            let SeriesOptions { deadline, budget, .. } = question.options;
            return job.with_limits(TypedLimits { deadline, budget });
        }
        Ok(job)
    }

    /// Creates the job of an unchanged recording. `file` is its scenario with the default sizes.
    pub(crate) fn of_recording(file: ScenarioFile, recording: Recording) -> Job {
        let mut job = Job::new(file, recording.session.clone());
        if recording.origin.is_some() {
            job.opened = Some(OpenedRecording { recording: Arc::new(recording), changes: Changes::default() });
        }
        job
    }

    /// Replaces the notes on the recording.
    #[doc(hidden)]
    #[must_use]
    pub fn with_notes(self, notes: Vec<Note>) -> Job {
        let note_lines = notes.iter().map(Note::line).collect();
        Job { recording_notes: notes, note_lines, ..self }
    }

    /// Returns the job with other settings and axes.
    ///
    /// # Errors
    ///
    /// Unknown keys and invalid values.
    pub fn with(&self, changes: &Changes) -> Result<Job, Problems> {
        if self.series.is_some()
            && let Some(key) = SeriesQuestion::simulated_key(changes)
        {
            return self.simulated_for(key)?.with(changes);
        }

        let opened = self
            .opened
            .clone()
            .map(|opened| OpenedRecording { changes: opened.changes.followed_by(changes), ..opened });
        if let Some(opened) = &opened
            && let Some(imported) = reopen(&opened.recording, &opened.changes.clone().into())
        {
            let notes = [&self.recording_notes[..], &imported.notes].concat();
            let job = Job::new(imported.with_sizes()?, imported.session).with_notes(notes);
            return job.repeated_by(&self.command).with(&opened.changes)?.with_limits(self.typed_limits.clone());
        }

        let mut job = Job { opened, ..self.apply_changes(changes, Changes::apply)? };
        job.setting_notes.extend(changes.notes(&self.file));
        Ok(job)
    }

    /// Like [`Job::with`], but applies only the axes. The caller has already applied the settings.
    pub(crate) fn with_axes(&self, changes: &Changes) -> Result<Job, Problems> {
        self.apply_changes(changes, Changes::apply_axes)
    }

    fn apply_changes(
        &self,
        changes: &Changes,
        apply: fn(&Changes, ScenarioFile) -> Result<ScenarioFile, Problems>,
    ) -> Result<Job, Problems> {
        let job = Job::new(apply(changes, self.file.clone())?, self.session.clone());
        let voting_scenario = self.voting_scenario.clone().map(|file| apply(&changes.for_votes(), file)).transpose()?;

        // The changes may select other architectures, which reproduce the recording differently.
        let mut notes = self.recording_notes.clone();
        if let Some(session) = &job.session
            && let Some(reproduction) = &job.reproduction
            && let Some(outdated) = notes.iter_mut().find(|note| note.code() == REPRODUCTION)
        {
            *outdated = reproduction_note(session, reproduction);
        }
        let setting_notes = self.setting_notes.clone();
        let series = self.series.as_ref().map(|question| question.with(changes));
        let job = Job { voting_scenario, setting_notes, series, command: self.command.clone(), ..job };
        job.with_notes(notes).with_limits(self.typed_limits.clone())
    }

    /// Returns the job with a deadline such as `10m`, as `--deadline` does. Its sweep chooses the
    /// cheapest team that finishes in time in 95 % of the runs. If there is none, [`Answer::chosen`] is empty.
    ///
    /// # Errors
    ///
    /// If `time` is not a time above 0.
    pub fn with_deadline(&self, time: &str) -> Result<Job, Problems> {
        if let Some(question) = &self.series {
            return self
                .with_series_options(SeriesOptions { deadline: Some(time.to_owned()), ..question.options.clone() });
        }
        self.clone().with_limits(TypedLimits { deadline: Some(time.to_owned()), ..self.typed_limits.clone() })
    }

    /// Returns the job with a limit on the mean cost of a run, as `--budget` does: `2usd`, or `200k tokens` if the job has
    /// no prices. Its sweep chooses among the teams within the budget.
    ///
    /// # Errors
    ///
    /// If `cost` is not an amount above 0 in the job's unit.
    pub fn with_budget(&self, cost: &str) -> Result<Job, Problems> {
        if let Some(question) = &self.series {
            return self
                .with_series_options(SeriesOptions { budget: Some(cost.to_owned()), ..question.options.clone() });
        }
        self.clone().with_limits(TypedLimits { budget: Some(cost.to_owned()), ..self.typed_limits.clone() })
    }

    fn with_series_options(&self, options: SeriesOptions) -> Result<Job, Problems> {
        options.limits()?;
        let series = self.series.clone().map(|question| SeriesQuestion { options, ..question });
        Ok(Job { series, ..self.clone() })
    }

    pub(super) fn with_limits(self, typed_limits: TypedLimits) -> Result<Job, Problems> {
        Ok(Job { limits: typed_limits.parse(&self.file)?, typed_limits, ..self })
    }

    #[doc(hidden)]
    pub fn limits(&self) -> TeamLimits {
        self.limits
    }

    /// Checks before a sweep runs that it can choose a team within the job's deadline and budget.
    ///
    /// # Errors
    ///
    /// If the job has either, and the sweep cannot.
    #[doc(hidden)]
    pub fn check_limits(&self, sweep: &Sweep<'_>) -> Result<(), Problems> {
        if self.limits.is_empty() { Ok(()) } else { limits::check(&self.file, sweep, &self.focus(sweep)) }
    }

    /// Returns the job with measurements to compare its sweep with, as `--measured` does. `table` is the content of a
    /// file in any format that `brooks fit` reads, and `name` is its name in messages.
    ///
    /// # Errors
    ///
    /// If the name is empty. [`Job::sweep`] reports the problems of the table.
    pub fn with_measurements(&self, name: &str, table: Vec<u8>) -> Result<Job, Problems> {
        let voting_scenario =
            self.voting_scenario.as_ref().map(|file| file.with_measurements(name, table.clone())).transpose()?;
        Ok(Job {
            file: self.file.with_measurements(name, table)?,
            voting_scenario,
            ..self.simulated_for("a comparison with measurements")?
        })
    }

    /// Checks the table of measurements, if there is one, and returns the notes on it.
    ///
    /// # Errors
    ///
    /// All problems of the table.
    #[doc(hidden)]
    pub fn check_measurements(&self) -> Result<Vec<String>, Problems> {
        Ok(MeasuredPoints::read(&self.file)?.map_or_default(|measured| measured.notes))
    }

    /// Sets the command that an answer quotes so that the reader can repeat it.
    pub fn repeated_by(self, command: &str) -> Job {
        Job { command: command.to_owned(), ..self }
    }

    /// Returns true if the scenario was made from a recorded session or from recorded runs of a workflow.
    pub(crate) fn is_recording(&self) -> bool {
        self.session.is_some() || self.file.rates().is_some() || self.file.has_recorded_steps()
    }

    pub(super) fn session(&self) -> Option<&RecordedSession> {
        self.session.as_deref()
    }

    /// Draws the tasks of a recorded session as SVG. Returns `None` for any other input.
    #[doc(hidden)]
    pub fn recorded_task_graph(&self) -> Option<String> {
        self.session.as_ref()?;
        let scenario = self.file.scenario().ok()?;
        Some(task_graph::to_svg(&TaskSchedule::new(&scenario, None)))
    }

    /// Returns the flags, without their dashes, of a job of equal tasks that is like this recording, if there is one.
    #[doc(hidden)]
    pub fn flags_of_similar_job(&self) -> Option<Vec<(&'static str, String)>> {
        similar_job::flags(&self.file)
    }

    /// Returns the scenario that is simulated.
    pub fn scenario(&self) -> &ScenarioFile {
        &self.file
    }

    /// Returns what the user should know about a recording, also one that a scenario names: the notes of its importer,
    /// missing prices, and the runs that were left out. A warning starts with `warning: `.
    pub fn notes(&self) -> &[String] {
        &self.note_lines
    }

    /// Returns the notes on the input: all of [`Job::notes`], plus the notes on a plan, on prices and on the axes.
    /// [`Answer::notes`] adds the notes that depend on the simulated teams.
    pub fn note_values(&self) -> Vec<Note> {
        let mut notes = self.file.plan_notes();
        notes.extend_from_slice(&self.recording_notes);
        notes.extend(self.file.assumed_prices());
        notes.extend_from_slice(&self.setting_notes);
        notes.extend(self.file.axis_notes());
        notes.extend(self.series.as_ref().map(SeriesQuestion::simulation_warning));
        notes
    }

    /// Returns all notes within `scope`.
    #[doc(hidden)]
    pub fn notes_on(&self, scope: NoteScope<'_, '_>) -> Vec<Note> {
        match scope {
            NoteScope::Recording => self.recording_notes.clone(),
            NoteScope::Input => self.note_values(),
            NoteScope::Settings => {
                [self.notes_without_answer(), AskedPoints::of_file(&self.file).reasoned_notes()].concat()
            }
            NoteScope::Sweep(sweep) => {
                [self.notes_without_answer(), AskedPoints::of_sweep(&self.file, sweep).notes()].concat()
            }
        }
    }

    /// Returns the notes on the input for a caller that gets bare rows, and so never sees the doubts of an answer.
    fn notes_without_answer(&self) -> Vec<Note> {
        let mut notes = self.input_and_measurement_notes();
        if self.unpredicted_run().is_some() {
            let text = "one run cannot show whether another size is faster, so a sweep repeats the recorded time and \
                        tokens for every size";
            notes.push(Note::warning("unpredicted", text));
        }
        notes
    }

    /// Returns the notes on the input, including the notes on a table of measurements.
    fn input_and_measurement_notes(&self) -> Vec<Note> {
        let measured = MeasuredPoints::read(&self.file).ok().flatten();
        [self.note_values(), measured.map_or_default(|table| table.note_values())].concat()
    }

    /// Returns the note for a user who sets the number of runs, if that does not affect the times of the requests.
    pub(crate) fn short_runs_note(&self, flag: &str) -> Option<Note> {
        let kind = open_ended_kind(&self.file)?;
        let text = format!(
            "{flag} sets only the short runs behind costs and totals; the times of {}s get as many long runs as they \
             need, unless you state {}",
            kind.noun(),
            kind.count_key()
        );
        Some(Note::new("meaning", text).with_key("replications"))
    }

    /// Answers as `brooks sweep` does.
    ///
    /// # Errors
    ///
    /// All problems of all points.
    pub fn sweep(&self) -> Result<Answer<'_>, Problems> {
        self.sweep_with_progress(None, &|_, _| ())
    }

    /// Like [`Job::sweep`], with this number of `runs` for each team. `on_progress` receives the number of events that
    /// have just been simulated, and the number that is now expected in all.
    ///
    /// # Errors
    ///
    /// All problems of all points.
    #[doc(hidden)]
    pub fn sweep_with_progress(
        &self,
        runs: Option<u64>,
        on_progress: &(dyn Fn(u64, u64) + Sync),
    ) -> Result<Answer<'_>, Problems> {
        if let Some(answer) = self.answer_without_runs()? {
            return Ok(answer);
        }

        self.check_measurements()?;
        let sweep = self.plan(runs.map(ReplicationCount::Fixed), MAX_REPLICATIONS);
        self.check_limits(&sweep)?;
        self.answer(&sweep, sweep.run_watched(on_progress)?)
    }

    /// Returns the answer if it needs no simulation, as for a series and most pilots. If it returns `None`, run the sweep and call
    /// [`Job::answer`].
    ///
    /// # Errors
    ///
    /// If the input is a pilot, and its settings for the vote are invalid.
    #[doc(hidden)]
    pub fn answer_without_runs(&self) -> Result<Option<Answer<'_>>, Problems> {
        // The playground refuses a series when it is opened, and should not load its report.
        if !cfg!(target_family = "wasm")
            && let Some(question) = &self.series
        {
            let answer = Answer::for_series(question.advice(&self.file, PriceFile::built_in(), &self.command)?);
            return Ok(Some(answer.with_input_notes(self.recording_notes.clone())));
        }
        let flag_needing_simulation = None;
        Ok(self.computed(flag_needing_simulation)?.answer)
    }

    /// Plans the sweep of the job, for a caller that runs it in parts and hands the rows to [`Job::answer`].
    ///
    /// Without `replications`, the scenario determines how many runs each point gets, and whether they are adaptive. An
    /// adaptive sweep stops at `max_replications` runs per point. If the scenario states no number, a point of a large
    /// batch stops as soon as its time and cost are known within 1 %. The rows of a real run in rounds are scaled to the
    /// recording.
    pub fn plan(&self, replications: Option<ReplicationCount>, max_replications: u64) -> Sweep<'_> {
        let sweep = self.plan_runs(replications, max_replications);
        let anchor = self.session.as_ref().and_then(|session| session.anchor(&self.file, sweep.replications()));
        sweep.with_anchor(anchor)
    }

    fn plan_runs(&self, replications: Option<ReplicationCount>, max_replications: u64) -> Sweep<'_> {
        // Reports need extra data to tell a tie from a win. A sweep keeps that data if it is adaptive or `with_ties`.
        if let Some(count) = replications {
            let placeholder_count = 1;
            return Sweep::new(&self.file, placeholder_count).with_ties().with_replications(count);
        }
        if self.file.is_adaptive() {
            Sweep::new(&self.file, self.file.first_replications()).adaptive(max_replications)
        } else {
            Sweep::new(&self.file, self.file.replications()).with_ties().stopping_early()
        }
    }

    /// Answers from the rows of all points of a sweep of this job. Unless the sizes were stated, this searches for the best
    /// size, and adds the teams that it finds to the rows.
    ///
    /// # Errors
    ///
    /// If a point is invalid.
    pub fn answer(&self, sweep: &Sweep<'_>, result: SweepResult) -> Result<Answer<'_>, Problems> {
        self.answer_searched(sweep, result, None)
    }

    /// Like [`Job::answer`], but takes the teams that an earlier search has added, instead of searching again.
    ///
    /// # Errors
    ///
    /// If a point is invalid.
    #[doc(hidden)]
    pub fn answer_searched(
        &self,
        sweep: &Sweep<'_>,
        planned: SweepResult,
        searched: Option<Vec<PointResult>>,
    ) -> Result<Answer<'_>, Problems> {
        self.check_limits(sweep)?;
        let answer = self.answer_with_focus(sweep, planned, searched, &self.focus(sweep))?;
        Ok(answer.with_input_notes(self.input_and_measurement_notes()))
    }

    /// Builds the answer in the terms of the input: a workflow, a recorded session, or plain teams of agents.
    fn answer_with_focus(
        &self,
        sweep: &Sweep<'_>,
        result: SweepResult,
        searched: Option<Vec<PointResult>>,
        focus: &Focus,
    ) -> Result<Answer<'_>, Problems> {
        if self.session.is_none() && !self.subject.is_workflow() {
            // For plain teams, the rows and the focus are enough, just as if they had been read from a sweep's folder.
            return Ok(Answer::from_stored(result, searched, focus, &self.command));
        }

        let SearchedSweep { table, outcome, .. } = if focus.may_add_rows() {
            SearchedSweep::new(result, focus, searched)
        } else {
            SearchedSweep { table: result, focus: focus.clone(), outcome: SearchOutcome::default() }
        };
        let search = SearchOutcome::with_added(outcome.added);
        let has_measured_sizes = search.added.is_some() && !focus.has_open_sizes;
        let extended = if has_measured_sizes { self.sweep_of_rows(&table, sweep.replications()) } else { None };
        let sweep = extended.as_ref().unwrap_or(sweep);
        match &self.session {
            Some(session) if !self.subject.is_workflow() => {
                self.answer_for_session(session, sweep, table, search, focus)
            }
            _ => self.answer_for_workflow(sweep, table, search, focus),
        }
    }

    /// Builds the answer that advises a concurrency for a workflow.
    fn answer_for_workflow(
        &self,
        sweep: &Sweep<'_>,
        table: SweepResult,
        mut search: SearchOutcome,
        focus: &Focus,
    ) -> Result<Answer<'_>, Problems> {
        let mut focus = focus.clone();
        let workflow = if focus.has_open_sizes {
            focus.source = SweepSource::new(&self.scenario_over_rows(&table.rows, None)?);
            self.workflow_from_rows(table.rows, None, sweep.replications())?
        } else {
            WorkflowSweep::new(&self.file, sweep, &table)?
        };
        let mut workflow = workflow.expect("a sweep of a workflow has rows");
        if let Some(deadline) = focus.limits.deadline.filter(|_| workflow.has_default_pool_sizes())
            && let Some(searched) = self.pool_with_sizes_around(deadline, &workflow, sweep.replications())?
        {
            workflow = searched;
            let rows = &workflow.result.rows;
            let added = (0..rows.len()).filter(|&row| workflow.searched_sizes.contains(&rows[row].agents));
            search.added = Some(added.collect());
            focus.source = SweepSource::new(&self.scenario_over_rows(rows, None)?);
        }

        let end = limits::choose_concurrency(&self.file, &mut workflow, focus.limits, &mut search)?;
        let advice = self.workflow_advice(workflow, &focus, search);
        let findings = advice.findings.clone();
        let mut answer = Answer::new(advice, &self.command).with_findings(findings, CauseVisibility::JsonOnly);
        answer.end_of_workflow = end;
        Ok(answer.with_caveats_from_rows())
    }

    /// Builds the answer that predicts how other teams would do the work of a recorded session.
    fn answer_for_session<'a>(
        &'a self,
        session: &'a Arc<RecordedSession>,
        sweep: &Sweep<'_>,
        result: SweepResult,
        search: SearchOutcome,
        focus: &Focus,
    ) -> Result<Answer<'a>, Problems> {
        let command = &self.command;
        let prediction_ranges = session.what_if.answer(&self.file, sweep, result.clone())?;
        let findings = Findings::after_search(&result, focus, search);
        let teams = TeamsAdvice { result, findings: findings.clone(), command: command.clone() };
        let anchor = sweep.anchor().cloned();
        let advice =
            SessionAdvice { session, reproduction: self.reproduction, anchor, ranges: prediction_ranges, teams };
        Ok(Answer::new(advice, command).with_findings(findings, CauseVisibility::JsonOnly).with_caveats_from_rows())
    }

    /// Answers from stored rows, which may be sampled or incomplete. `focus` was stored with them.
    pub(crate) fn answer_stored(
        &self,
        result: SweepResult,
        searched: Option<Vec<PointResult>>,
        focus: &Focus,
        replications: u64,
    ) -> Result<Answer<'_>, Problems> {
        // If any row does not match the scenario, answer from the rows alone.
        let Some(sweep) = self.sweep_of_rows(&result, replications) else {
            return Ok(Answer::from_stored(result, searched, focus, &self.command));
        };

        // The focus is derived from the scenario again, but the rows are compared with the measurements stored with
        // them.
        let mut current_focus = self.focus(&sweep);
        current_focus.measured.clone_from(&focus.measured);
        current_focus.limits = focus.limits;
        current_focus.has_open_sizes = focus.has_open_sizes;
        self.answer_with_focus(&sweep, result, searched, &current_focus)
    }

    /// Returns the sweep whose points are these rows, or `None` if a row cannot be matched to the scenario.
    fn sweep_of_rows(&self, result: &SweepResult, replications: u64) -> Option<Sweep<'_>> {
        let mut points: Vec<Vec<Node>> = Vec::new();
        for row in &result.rows {
            let settings = settings_of(&self.file, &result.axes, &row.axes)?;
            points.push(settings.into_iter().map(|(_, value)| value).collect());
        }
        Some(Sweep::new(&self.file, replications).of_points(points))
    }

    /// Builds the answer for a workflow from another command's runs. The `rows` share one `variant` and differ in
    /// concurrency.
    pub(super) fn workflow_from_rows(
        &self,
        mut rows: Vec<PointResult>,
        variant: Option<&Variant>,
        replications: u64,
    ) -> Result<Option<WorkflowSweep>, Problems> {
        if !self.subject.is_workflow() || rows.is_empty() {
            return Ok(None);
        }

        // Make the rows look as if they came from a sweep over the concurrency alone.
        rows.sort_by_key(|row| row.agents);
        rows.dedup_by_key(|row| row.agents);
        for row in &mut rows {
            row.axes = vec![row.agents.to_string()];
        }

        let file = self.scenario_over_rows(&rows, variant)?;
        let sweep = Sweep::new(&file, replications);
        let result = SweepResult { rows, ..sweep.head() };
        let Some(mut answer) = WorkflowSweep::new(&file, &sweep, &result)? else { return Ok(None) };

        // The speed of a model is unknown if a setting or an axis uses a model whose speed was not recorded. The
        // rebuilt scenario has lost the job's other axes, so such models are looked up on the original axes.
        answer.unknown_speeds = answer.workflow.unknown_speeds(file.root(), self.file.axes());
        Ok(Some(answer))
    }

    /// Returns the scenario under `variant`, with the team sizes of `rows` as its only axis.
    fn scenario_over_rows(&self, rows: &[PointResult], variant: Option<&Variant>) -> Result<ScenarioFile, Problems> {
        let sizes: Vec<u32> = rows.iter().map(|row| row.agents).collect();
        self.scenario_over_sizes(&sizes, variant)
    }

    pub(super) fn scenario_over_sizes(
        &self,
        sizes: &[u32],
        variant: Option<&Variant>,
    ) -> Result<ScenarioFile, Problems> {
        let mut settings = Vec::new();
        if let Some(variant) = variant {
            settings.extend(variant.settings.iter().map(|(path, value)| (path.clone(), value.to_string())));
        }

        settings.push(("sweep".to_owned(), format!("{{ agents: {sizes:?} }}")));
        self.file.with(&settings)
    }

    /// Builds the advice and the report for the answer about a workflow.
    pub(super) fn workflow_advice(
        &self,
        answer: WorkflowSweep,
        focus: &Focus,
        search: SearchOutcome,
    ) -> WorkflowAdvice {
        let findings = Findings::of_workflow(&answer, focus, search);
        WorkflowAdvice { report: WorkflowReport::new(answer, &findings, self.command.clone()), findings }
    }

    /// Returns the `Focus`: what an answer needs besides the rows of a sweep. It is stored beside the rows, so that
    /// they can be answered later.
    pub(crate) fn focus(&self, sweep: &Sweep<'_>) -> Focus {
        let mut focus = sweep.focus();
        focus.subject = self.subject_of(sweep);
        focus.has_open_sizes &= focus.subject == Subject::Teams || focus.subject.is_workflow();
        focus.limits = self.limits;
        focus
    }

    /// Returns the subject of a sweep, whose rows may be scaled to a real run.
    fn subject_of(&self, sweep: &Sweep<'_>) -> Subject {
        sweep.anchor().map_or(self.subject, |anchor| self.subject.scaled_to(anchor.run))
    }

    /// Returns the real run in rounds that this job is about, if a sweep of the job predicts no other team size.
    pub(crate) fn unpredicted_run(&self) -> Option<RealRun> {
        self.session.as_ref()?.real_run_in(&self.file).filter(|run| run.is_repeated)
    }

    /// Returns the subject for a comparison of `variants`. The subject of a recorded session includes how well the
    /// simulation reproduces the recording, and that depends on the architectures of the variants.
    pub(super) fn subject_for_variants(&self, variants: &[Variant]) -> Subject {
        let Some(session) = &self.session else { return self.subject };

        let settings = variants.iter().flat_map(|variant| &variant.settings);
        let architectures: Vec<&Node> =
            settings.filter(|(path, _)| path == "architecture").map(|(_, value)| value).collect();
        if architectures.is_empty() {
            return self.subject;
        }
        session.subject_among(&architectures)
    }

    /// Returns the reasons to distrust the figures that are known before a sweep runs. They are for output that is not
    /// built from an [`Answer`].
    pub(crate) fn doubts_before_running(&self, sweep: &Sweep<'_>) -> Vec<Note> {
        let settings_at = |point_index: usize| {
            let point = sweep.point(point_index);
            let settings = point.iter().map(|&(path, value)| (path.to_owned(), value.clone())).collect();
            Some(settings)
        };
        let point_count = sweep.points();
        let advised_point = None;
        let is_about_quality = false;
        let mut known_doubts =
            doubts::of_teams(&self.file, (point_count, &settings_at), advised_point, is_about_quality);

        if let Some(workflow) = self.file.workflow() {
            known_doubts.extend(speed_doubt(&workflow.unknown_speeds(self.file.root(), sweep.axes())));
        }
        let subject = self.subject_of(sweep);
        known_doubts.extend(doubts::of_reproduction(subject));
        known_doubts.extend(doubts::of_real_run(subject));
        known_doubts
    }

    /// Returns the focus to store in a sweep's folder. Doubts are normally derived again from the scenario that the
    /// focus refers to, so they are included only if that scenario cannot be restored.
    pub(crate) fn stored_focus(&self, sweep: &Sweep<'_>) -> Focus {
        let mut focus = self.focus(sweep);
        if !can_restore_scenario(&focus) {
            focus.doubts = doubts::by_kind(self.doubts_before_running(sweep));
        }
        focus
    }

    /// Returns the name of an axis as reports show it. For a workflow, the team size is called concurrency.
    pub(crate) fn axis_name<'a>(&self, label: &'a str) -> &'a str {
        if !self.subject.is_workflow() || !crate::experiment::result::is_agents(label) {
            label
        } else {
            Terms::of_subject(self.subject).words().sizes
        }
    }

    /// Returns true if a sweep's folder needs its own copy of the scenario. That is so for a workflow, whose answer
    /// cannot be built from the rows and the focus alone.
    pub(crate) fn needs_scenario(&self) -> bool {
        self.subject.is_workflow()
    }

    /// Returns true if the answer's CSV is just the rows of the sweep, so that they can be printed as they finish.
    pub(crate) fn has_plain_rows(&self) -> bool {
        matches!(self.subject, Subject::Teams | Subject::Votes) && self.file.rates().is_none()
    }

    /// Fails if the input is a pilot, and `command` does not take one.
    pub(crate) fn refuse_pilot(&self, command: &str) -> Result<(), Problems> {
        let is_refused = self.subject == Subject::Votes && !kinds_of(command).contains(&Kind::Pilot);
        if is_refused { self.refuse_unless_teams(command) } else { Ok(()) }
    }

    /// Fails unless the job is about plain teams of agents. `command` is the name of the command that needs them.
    pub(crate) fn refuse_unless_teams(&self, command: &str) -> Result<(), Problems> {
        let (input, topic) = match self.subject {
            Subject::Teams => return Ok(()),
            Subject::Workflow { .. } => ("a workflow", "its concurrency"),
            Subject::Session { .. } => ("a recorded session", "teams for its work"),
            Subject::Votes => ("a pilot", "the number of votes"),
        };

        let message = format!("this is {input}, which brooks {command} does not take");
        let expected = format!("brooks sweep, which advises on {topic}");
        let (no_line, no_key) = (0, "");
        Err(Problems::one(Problem::new("combination", self.file.name(), no_line, no_key, message, &expected)))
    }

    /// Tries to compute the answer in closed form, without a simulation. This succeeds only for a pilot, and only if no
    /// setting, axis or flag needs a simulation. `flag` names a command-line flag that needs one, if the user gave any.
    pub(crate) fn computed(&self, flag: Option<&str>) -> Result<ClosedFormAttempt<'_>, Problems> {
        let Some(file) = &self.voting_scenario else { return Ok(ClosedFormAttempt::default()) };
        let Some(pilot) = file.pilot() else { return Ok(ClosedFormAttempt::default()) };
        self.check_limits(&self.plan(None, MAX_REPLICATIONS))?;
        if let Some(flag) = flag {
            return Ok(ClosedFormAttempt::needs_simulation(flag));
        }
        // The outer error means that the settings are invalid. The inner error names a setting that needs a simulation.
        let question = match file.question_to(pilot)? {
            Ok(question) => question,
            Err(setting) => return Ok(ClosedFormAttempt::needs_simulation(&setting)),
        };

        let advice = VotesAdvice { sweep: PilotSweep::of(file, pilot, question)?, file, command: &self.command };
        let answer = Answer::new(advice, &self.command).with_input_notes(pilot.notes.clone());
        Ok(ClosedFormAttempt { answer: Some(answer), notes: pilot.notes.clone() })
    }
}

/// Returns true if the scenario in `focus` can still be simulated after the focus is written and read back.
fn can_restore_scenario(focus: &Focus) -> bool {
    let Some(reloaded) = Focus::from_text(&focus.to_text()) else { return false };
    // `study` calls the closure only if it can open the scenario, so an empty study tests just that.
    let no_axes: &[String] = &[];
    let no_axis_values: &[String] = &[];
    let runs = 0;
    reloaded.source.study((no_axes, no_axis_values), runs, |_| Some(())).is_some()
}

//! `brooks calibrate`: a profile learned from the logs of coding agents, from recordings of small teams, or else from
//! any log of calls.

mod attempts;
mod calls;
pub(in crate::cli) mod sessions;

use std::path::Path;

use clap::ArgMatches;
use clap::parser::ValueSource;

use crate::cli::args::{CalibrateArgs, CalibrateMethod, TraceArgs};
use crate::cli::claim::{Output, claim};
use crate::cli::input::traces;
use crate::cli::recordings::{calibrate_summary, lone_durations};
use crate::cli::terminal::console::{CommandResult, Console, Failure, command};
use crate::engine::Time;
use crate::prediction::calibration::tool_loop::LoggedSession;
use crate::prediction::calibration::{CallLog, Options, calibrate_demonstrations};
use crate::prediction::validation::Case;
use crate::prediction::what_if::{Purpose, RecordingKind};
use crate::prediction::{cross_validation, self_check};
use crate::problem::{Note, plural, quantity};
use crate::report;
use crate::report::recordings::calibrate::CalibrateReport;
use crate::scenario::learned_profile::SamplingMethod;
use crate::scenario::{MAX_BYTES, PriceFile};
use crate::table::timestamp;
use crate::trace::read::{ImportOutcome, RunKind};
use crate::trace::{BilledCalls, Trace, has_conflicts};

/// The team sizes that are learned from without `--agents`.
const DEFAULT_SIZES: std::ops::RangeInclusive<u32> = 1..=1;

/// Returns true if the user gave this option, which has a default.
fn is_typed(matches: &ArgMatches, option: &str) -> bool {
    matches.subcommand().and_then(|(_, arguments)| arguments.value_source(option)) == Some(ValueSource::CommandLine)
}

pub(in crate::cli) fn calibrate(console: &Console, args: &CalibrateArgs, matches: &ArgMatches) -> CommandResult {
    claim(&args.output, Output::Profile)?;
    if args.summary {
        return calibrate_summary::calibrate(console, args);
    }

    let options = calibration_options(args)?;
    let name = args.output.file_stem().map_or("calibrated".into(), |name| name.to_string_lossy());
    let origin = describe_origin(args);
    let method = is_typed(matches, "method").then_some(args.method);
    let has_method = method.is_some_and(|method| method != CalibrateMethod::ToolLoop);
    let mut recordings = read_with_lone_durations(console, args, has_method)?;
    let has_team_options = options.agents != Some(DEFAULT_SIZES) || args.no_correction;

    let kinds = recordings.read_jobs();
    if method.is_none() && recordings.are_attempts(&kinds, args.model.as_deref()) {
        let sizes = if is_typed(matches, "agents") { options.agents.as_ref() } else { None };
        let logs = attempts::select(console, &kinds, recordings.outcome, sizes)?;
        return attempts::write(console, args, &logs, &name, &origin);
    }

    if method == Some(CalibrateMethod::ToolLoop) {
        if recordings.logs.count() == 0 {
            return Err(Failure::Usage("--method tool-loop: no recording uses tools; leave the option out".to_owned()));
        }
    } else if recordings.suit_only_a_call_profile() || (!has_team_options && recordings.are_concurrent_samples()) {
        // `--method` does apply: it makes each call a task.
        if has_team_options {
            console.note("--agents and --no-correction do not apply to a log of calls");
        }
        recordings.find_pool(&kinds, args.model.as_deref());
        let mut profile = calls::learn(console, args, &recordings.calls, recordings.outcome, has_method)?;
        profile.notes.extend(PriceFile::built_in().stated_cost_notes(&recordings.billed, "the profile"));
        return calls::write(console, args, &profile, &name, &origin);
    }

    let Recordings { mut logs, cases, outcome, method_hides_tools, .. } = recordings;
    traces::print_outcome(console, &outcome, None);
    if method_hides_tools {
        console.note("--method ignores tool time and the prompt cache; leave it out for the logs of coding agents");
    }

    // A profile describes one kind of agent, so the more frequent kind of recording decides.
    let usable_cases = cases.iter().filter(|case| case.demonstration.is_ok()).count();
    if logs.count() > 0 && (logs.count() >= usable_cases || method == Some(CalibrateMethod::ToolLoop)) {
        if has_team_options {
            console.note("--agents and --no-correction do not apply to the logs of coding agents");
        }
        logs.leave_out("not of a coding agent", cases.len());
        return sessions::write(console, args, &logs, &name, &origin);
    }
    if logs.count() > 0 {
        console
            .note(&format!("left out: {} of coding agents; calibrate on them separately", plural(logs.count(), "log")));
    }

    write_team_profile(console, args, cases, &options, &name, &origin)
}

/// Learns a profile from recordings of teams, cross-validates it, writes it and reports on it.
fn write_team_profile(
    console: &Console,
    args: &CalibrateArgs,
    cases: Vec<Case>,
    options: &Options,
    name: &str,
    origin: &str,
) -> CommandResult {
    let demonstrations = cases.iter().map(|case| case.demonstration.as_ref().map_err(|&unusable| unusable));
    let mut calibration = calibrate_demonstrations(demonstrations, options)?;
    calibration.date = calibration.date.or_else(date_of_build);
    // Check the size first, so that no time is spent on cross-validating a profile that is too large.
    fits(&args.output, &calibration.to_yaml(name, origin))?;
    if let Some(warning) = self_check::warning(&cases, options, &calibration) {
        console.tell(warning);
    }
    cross_validation::assess(cases, options, &mut calibration);

    let text = calibration.to_yaml(name, origin);
    fits(&args.output, &text)?;
    console.write(&args.output, text.as_bytes())?;
    let file = args.output.display().to_string();
    console.emit_with_footer(&CalibrateReport { calibration: &calibration, file: &file }, None, None)
}

fn calibration_options(args: &CalibrateArgs) -> Result<Options, Failure> {
    Ok(Options {
        method: match args.method {
            CalibrateMethod::Parametric => SamplingMethod::Parametric,
            // A tool loop samples no calls.
            CalibrateMethod::Resampled | CalibrateMethod::ToolLoop => SamplingMethod::Resampled,
        },
        agents: Some(parse_size_range(&args.agents)?),
        model: args.model.clone(),
        is_corrected: !args.no_correction,
    })
}

/// Returns the `origin` of the profile: the source of the recordings, the version of brooks, and the command.
fn describe_origin(args: &CalibrateArgs) -> String {
    let command = command();
    let sources: Vec<String> = args.traces.traces.iter().map(|path| path.display().to_string()).collect();
    let source = args.source.clone().unwrap_or_else(|| format!("recorded runs in {}", sources.join(", ")));
    format!("{source}; by brooks {}: {command}", report::VERSION)
}

/// The recordings to learn from, divided by kind.
#[derive(Default)]
struct Recordings {
    /// The logs of coding agents.
    logs: sessions::Logs,
    /// All other recordings, one case per run. The `demonstration` of a case is the data that calibration learns from,
    /// or the reason why the run cannot be used.
    cases: Vec<Case>,
    /// The calls of all recordings. They are not needed, and not all collected, if there are sessions.
    calls: CallLog,
    billed: BilledCalls,
    /// The runs that may be a worker pool or attempts, and the requests that follow them.
    runs_with_tasks: Vec<Trace>,
    /// The number of evaluations of Inspect that ran several samples at once.
    evaluations: usize,
    /// True if some of the `logs` are sessions, rather than an application's requests that use tools.
    has_sessions: bool,
    /// True if `--method` has put recordings with tools among the `cases`.
    method_hides_tools: bool,
    outcome: ImportOutcome,
}

impl Recordings {
    /// Returns true if there are calls, but neither runs of a team nor sessions of a coding agent.
    fn suit_only_a_call_profile(&self) -> bool {
        let has_team_runs = self.cases.iter().any(|case| case.demonstration.is_ok());
        self.calls.calls() > 0 && !has_team_runs && !self.has_sessions
    }

    /// Returns true if all recordings are evaluations. Their samples run side by side, but do not work as a team.
    fn are_concurrent_samples(&self) -> bool {
        self.calls.calls() > 0 && self.logs.count() == 0 && self.evaluations == self.cases.len()
    }

    /// Returns the reading of each recorded job that has tasks.
    fn read_jobs(&mut self) -> Vec<RecordingKind> {
        let runs = std::mem::take(&mut self.runs_with_tasks);
        // If one table marks its conflicts, the others show how often there are none.
        let marks_conflicts = has_conflicts(&runs);

        let mut kinds = Vec::new();
        for job in runs.chunk_by(|_, next| !may_begin_job(next)) {
            let kind = RecordingKind::of(job, Purpose::Description);
            self.outcome.notes.extend(kind.warning_on_conflicts(job));
            kinds.push(if marks_conflicts { kind.into_attempts(job) } else { kind });
        }
        kinds
    }

    /// Returns true if all calls are attempts of the wanted model, and adds a warning if only some of them are.
    fn are_attempts(&mut self, kinds: &[RecordingKind], model: Option<&str>) -> bool {
        let steps: usize = kinds.iter().filter_map(RecordingKind::attempts).map(|log| log.trace().steps.len()).sum();
        if steps == 0 {
            return false;
        }

        let has_other_calls = self.logs.count() > 0 || steps < self.calls.calls();
        if has_other_calls || model.is_some_and(|model| !self.calls.is_all_of(model)) {
            let cause = if has_other_calls { "only some runs consist of attempts" } else { "--model leaves out calls" };
            let text = format!("{cause}, so no conflict probability is learned");
            self.outcome.notes.push(Note::warning("conflicts-not-learned", text));
            return false;
        }
        true
    }

    /// Reads the calls as a worker pool if they all belong to one, and adds a note if only some of them do.
    fn find_pool(&mut self, kinds: &[RecordingKind], model: Option<&str>) {
        let Some(log) = kinds.iter().find_map(RecordingKind::pool) else { return };
        if log.trace().steps.len() < self.calls.calls() || model.is_some_and(|model| !self.calls.is_all_of(model)) {
            let text = "tasks, pauses and rate limits are learned only from the whole log of one worker pool, so each \
                        call counts on its own here";
            self.outcome.notes.push(Note::new("not-as-pool", text));
            return;
        }

        log.revise_summary(&mut self.outcome.summary);
        log.revise_notes(&mut self.outcome.notes);
        self.calls = CallLog::from_pool(log);
    }
}

/// Returns true if a run may be the first or the only one of a pool, or of a recording of attempts.
fn may_begin_job(trace: &Trace) -> bool {
    let header = &trace.header;
    let is_table_of_team = header.source_format().is_any_table && !header.is_application() && !header.tasks.is_empty();
    header.may_begin_pool() || is_table_of_team || RecordingKind::may_list_attempts(trace)
}

/// Reads the recordings, including a column of durations that the importers pass over for want of time stamps. They
/// cannot tell when such calls were made, but a profile can do without that.
fn read_with_lone_durations(console: &Console, args: &CalibrateArgs, has_method: bool) -> Result<Recordings, Failure> {
    let first_reading = read_recordings(console, args, &args.traces, has_method);
    let files = match &first_reading {
        Ok(recordings) if recordings.suit_only_a_call_profile() => {
            lone_durations::with_lone_duration(&args.traces, &recordings.outcome)
        }
        Ok(_) => None,
        Err(_) => lone_durations::as_bare_log(&args.traces),
    };
    let second_reading = files.and_then(|files| read_recordings(console, args, &files, has_method).ok());
    second_reading.map_or(first_reading, Ok)
}

/// Reads the recordings. With a method of sampling, the logs of coding agents are treated like any other recording.
fn read_recordings(
    console: &Console,
    args: &CalibrateArgs,
    files: &TraceArgs,
    has_method: bool,
) -> Result<Recordings, Failure> {
    let mut recordings = Recordings::default();
    let mut has_chains = false;
    let mut outcome = traces::each_without_notes(console, files, &mut |trace| {
        has_chains |= trace.header.suggests_chains();
        let is_tool_loop = LoggedSession::is_tool_loop(&trace);
        if is_tool_loop && !has_method {
            recordings.logs.add(&trace, args.model.as_deref());
            recordings.has_sessions |= RunKind::of(&trace) == RunKind::Session;
        } else {
            recordings.method_hides_tools |= is_tool_loop;
            recordings.cases.push(Case::from_trace(&trace));
        }

        if !recordings.has_sessions {
            recordings.calls.add(&trace);
            let has_user_prices = false;
            recordings.billed.add(&trace, has_user_prices);
        }

        let is_evaluation = trace.header.source_format().has_independent_samples && trace.header.agents.len() > 1;
        recordings.evaluations += usize::from(is_evaluation);
        if may_begin_job(&trace)
            || has_conflicts(std::slice::from_ref(&trace))
            || (trace.header.is_application() && !recordings.runs_with_tasks.is_empty())
        {
            recordings.runs_with_tasks.push(trace);
        }
        Ok(())
    })?;
    if has_chains {
        let text = "these calls seem to depend on each other, but a sweep with --tasks takes them to be independent; \
                    brooks sweep LOG keeps their order";
        outcome.notes.push(Note::warning("dependent-calls", text));
    }
    Ok(Recordings { outcome, ..recordings })
}

/// Returns the day of `SOURCE_DATE_EPOCH` (reproducible builds), or `None` if it is not set. The clock is not read, so
/// the same recordings give the same file.
fn date_of_build() -> Option<String> {
    let seconds: u64 = std::env::var("SOURCE_DATE_EPOCH").ok()?.trim().parse().ok()?;
    let build_time = Time::from_us(seconds.checked_mul(1_000_000)?);
    timestamp::rfc3339(build_time).split_once('T').map(|(day, _)| day.to_owned())
}

/// Returns an error unless the profile `text` fits within the size that scenarios can read.
pub(in crate::cli) fn fits(path: &Path, text: &str) -> CommandResult {
    if text.len() <= MAX_BYTES {
        return Ok(());
    }
    let kept_percent = MAX_BYTES * 100 / text.len();
    Err(Failure::Usage(format!(
        "{}: a profile of {} bytes; expected at most {MAX_BYTES}: leave out {} % of the calls (a part of the recordings, other \
         models with --model, larger teams with --agents), or use --method parametric, which stores none",
        path.display(),
        text.len(),
        100 - kept_percent
    )))
}

/// Parses team sizes: 1 or 1..4.
fn parse_size_range(text: &str) -> Result<std::ops::RangeInclusive<u32>, Failure> {
    let range = match quantity::range_ends(text) {
        Some((first, last)) => parse_size(first).zip(parse_size(last)),
        None => parse_size(text).map(|size| (size, size)),
    };
    match range {
        Some((first, last)) if first <= last => Ok(first..=last),
        _ => Err(Failure::Usage(format!("--agents {text}: expected a team size such as 1, or a range such as 1..3"))),
    }
}

fn parse_size(text: &str) -> Option<u32> {
    text.trim().parse().ok().filter(|size| *size > 0)
}

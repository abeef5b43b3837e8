//! One run of the program, with its `--prepare`, in its own copy of the working folder and behind its own servers.

use std::ffi::OsString;
use std::io::Error;
use std::path::PathBuf;
use std::process::Command;
use std::sync::Arc;

use super::clock::{Span, Timekeeper, without_v8_timer};
use super::combination::Combination;
use super::distrust::{self, Distrust};
use super::environment;
use super::process::{self, Process};
use super::process_tree::ProcessTree;
use super::proxy::{NetworkPolicy, Proxy};
use super::working_copy::{CopyError, CopyPlan, WorkingCopy};
use crate::cli::recordings::record::hook_folder::HookFolder;
use crate::cli::recordings::record::launch::{self, RunClock};
use crate::cli::recordings::record::summary;
use crate::cli::terminal::console::{Console, Failure};
use crate::cli::terminal::interrupt;
use crate::cli::terminal::progress::Progress;
use crate::clock::{self, Findings, Judge, Jumps, Setup};
use crate::problem::Note;
use crate::stand_in::{Replies, StandIn};
use crate::trace::recorder::{RecordedProgram, RunLabel};
use crate::trace::series::ClockKind;

pub(super) enum Outcome {
    Finished(Box<RecordedProgram>),
    Distrusted(Distrust),
    Interrupted,
    /// The virtual clock has proved wrong for this program, so all runs must be made again. They then take real time.
    ClocksDisagree,
}

impl Outcome {
    fn may_have_reached_provider(&self) -> bool {
        matches!(self, Outcome::Distrusted(reason) if reason.may_have_reached_provider())
    }
}

/// What all runs of a rehearsal share.
pub(super) struct Rehearsal<'a> {
    pub(super) console: &'a Console,
    pub(super) progress: Progress,
    pub(super) timekeeper: Timekeeper<'a>,
    pub(super) words: &'a [OsString],
    /// A digest of the command as it was typed.
    pub(super) program: u64,
    pub(super) prepare: Option<&'a str>,
    pub(super) replies: Arc<Replies>,
    pub(super) network: Arc<NetworkPolicy>,
    /// `None` under `--in-place`.
    pub(super) copy_plan: Option<CopyPlan>,
}

/// What the program shares with its `--prepare`. The processes come first, so that they are dropped first.
struct Sandbox<'a> {
    processes: ProcessTree,
    /// The children of brooks that are not a part of the run.
    bystanders: Vec<u32>,
    proxy: Proxy,
    copy: Option<WorkingCopy<'a>>,
}

/// A command that has ended, or must be stopped. Each has its own stand-in, so `--prepare` uses up no reply or limit.
struct Execution {
    hooks: HookFolder,
    stand_in: StandIn,
    last_lines: Vec<String>,
    /// `None` if it did not end by itself.
    code: Option<i32>,
    label: RunLabel,
    findings: Findings,
}

/// One try at a run. Its notes are shown only if it counts.
struct Attempt {
    outcome: Outcome,
    notes: Vec<Note>,
    /// True if the clock has jumped, and the program has then reached one that cannot be shifted.
    is_spoiled: bool,
    /// If the clock has jumped in a run that repeats a recorded one, the span of the recorded calls.
    recorded_span: Option<f64>,
}

impl Rehearsal<'_> {
    pub(super) fn run(&self, combination: &Combination) -> Result<Outcome, Failure> {
        let mut attempt = self.attempt(combination, self.timekeeper.jumps())?;
        if attempt.is_spoiled && !attempt.outcome.may_have_reached_provider() {
            attempt = self.attempt(combination, Jumps::Never)?;
        }

        if let (Some(recorded_span), Outcome::Finished(calls)) = (attempt.recorded_span, &attempt.outcome)
            && let span = Span::new(calls)
            && self.timekeeper.needs_real_run(span, recorded_span)
        {
            attempt = self.attempt(combination, Jumps::Never)?;
            if let Outcome::Finished(calls) = &attempt.outcome
                && !self.timekeeper.compare_clocks(span, Span::new(calls))
            {
                return Ok(Outcome::ClocksDisagree);
            }
        }

        for note in attempt.notes {
            self.console.tell(note);
        }
        if let Outcome::Finished(calls) = &attempt.outcome {
            self.timekeeper.count_run(calls.label.map_or(0.0, |label| label.seconds));
        }
        Ok(attempt.outcome)
    }

    fn attempt(&self, combination: &Combination, jumps: Jumps) -> Result<Attempt, Failure> {
        let mut attempt =
            Attempt { outcome: Outcome::Interrupted, notes: Vec::new(), is_spoiled: false, recorded_span: None };
        let mut sandbox = self.sandbox()?;
        if interrupt::is_requested() {
            return Ok(attempt);
        }

        let preparation = self.prepare.map(|line| preparation(line, combination, sandbox.copy.as_ref())).transpose()?;
        // The times that `--prepare` stores must not lie in the program's future.
        let preparation = preparation.map(|command| self.execute(command, combination, Jumps::Never, &mut sandbox));
        let preparation = preparation.transpose()?;
        let mut program = None;
        if preparation.as_ref().is_none_or(|preparation| preparation.code == Some(0)) {
            let command = self.command(combination, jumps, sandbox.copy.as_ref());
            program = Some(self.execute(command, combination, jumps, &mut sandbox)?);
        }
        drop(sandbox.processes);

        let mut refusals = sandbox.proxy.refusals();
        for (execution, is_program) in [(preparation, false), (program, true)] {
            let Some(execution) = execution else { continue };
            let calls = execution.hooks.read()?;
            for (host, &connections) in &calls.hooks.refused {
                refusals.add(host, connections);
            }
            attempt.is_spoiled = execution.findings.contact.is_some() && execution.stand_in.clock().has_jumped();
            attempt.recorded_span = recorded_span(&execution.stand_in, &calls, combination);
            attempt.outcome = if is_program {
                self.judge(execution, calls, combination, &mut attempt.notes)
            } else {
                judge_preparation(execution)
            };
        }

        refusals.separate_models(&self.network.providers);
        if matches!(attempt.outcome, Outcome::Finished(_))
            && let Some(distrust) = Distrust::of_refusals(&mut refusals, &self.replies.index)
        {
            attempt.outcome = Outcome::Distrusted(distrust);
        }
        let has_escaped = attempt.outcome.may_have_reached_provider();
        attempt.notes.extend(distrust::note_on_refusals(combination, &refusals, has_escaped));
        if !refusals.models.is_empty() && !has_escaped && !interrupt::is_requested() {
            attempt.outcome = Outcome::Distrusted(Distrust::RefusedModel(refusals.models));
        }
        Ok(attempt)
    }

    fn sandbox(&self) -> Result<Sandbox<'_>, Failure> {
        let copy = self.copy_plan.as_ref().map(|plan| WorkingCopy::create(plan, &interrupt::is_requested));
        Ok(Sandbox {
            copy: copy.transpose().map_err(cannot_copy)?,
            proxy: Proxy::start(&self.network).map_err(cannot_listen)?,
            processes: ProcessTree::new().map_err(|error| Failure::Io { path: "sh".into(), error })?,
            bystanders: clock::own_children(),
        })
    }

    fn command(&self, combination: &Combination, jumps: Jumps, copy: Option<&WorkingCopy<'_>>) -> Command {
        let words = self.words.iter().map(|word| combination.fill_word(word)).collect();
        let words = without_v8_timer(words, jumps).into_iter();
        let Some(copy) = copy else { return launch::command(words) };
        launch::command(words.map(|word| copy.argument(&word)))
    }

    /// Runs a command until it ends, or until the run is known to have no result.
    fn execute(
        &self,
        mut command: Command,
        combination: &Combination,
        jumps: Jumps,
        sandbox: &mut Sandbox<'_>,
    ) -> Result<Execution, Failure> {
        let hooks = HookFolder::create()?;
        hooks.add_hooks_to(&mut command)?;
        let providers = Arc::clone(&self.network.providers);
        let stand_in = StandIn::start(&self.replies, &combination.conditions, move |address| providers.add(address));
        let stand_in = stand_in.map_err(cannot_listen)?;
        command.env("BROOKS_STAND_IN", stand_in.server.variable());
        environment::replace_keys(&mut command, &self.replies.index);
        environment::guard_network(&mut command, &self.network, &sandbox.proxy);
        if let Some(copy) = &sandbox.copy {
            copy.enter(&mut command);
        }

        let setup = Setup {
            clock: stand_in.clock().clone(),
            jumps,
            hooks: hooks.path().to_owned(),
            stand_in_port: stand_in.server.port(),
            refusing_port: sandbox.proxy.refusing_port(),
            bystanders: sandbox.bystanders.clone(),
        };
        let mut judge = Judge::new(setup).map_err(|error| Failure::Io { path: hooks.path().to_owned(), error })?;

        let program = PathBuf::from(command.get_program());
        let stopwatch = RunClock::start();
        let mut process = Process::start(self.console, command, &mut sandbox.processes)
            .map_err(|error| launch::cannot_start(&program, &error))?;
        judge.watch(process.id).map_err(|error| Failure::Io { path: program.clone(), error })?;
        let code = process.wait(&mut sandbox.processes, &|| {
            self.progress.count_calls(combination, stand_in.answered());
            let contact = judge.contact().inspect(|contact| self.timekeeper.explain_contact(contact));
            let is_spoiled = contact.is_some() && stand_in.clock().has_jumped();
            is_spoiled || stand_in.fault().is_some() || sandbox.proxy.has_refused_model() || interrupt::is_requested()
        });
        let code = code.map_err(|error| Failure::Io { path: program, error })?;

        let mut label = stopwatch.stop(Some(combination.size()));
        let findings = judge.finish();
        label.seconds += stand_in.clock().skipped_seconds();
        let is_real = jumps == Jumps::Never || findings.contact.is_some();
        label.clock = Some(if is_real { ClockKind::Real } else { ClockKind::Virtual });
        label.queued_seconds = findings.queued.map(|queued| queued.during_calls);
        label.queued_outside_seconds = findings.queued.map(|queued| queued.outside_calls);
        self.timekeeper.explain_findings(&findings, label.seconds);
        Ok(Execution { hooks, stand_in, last_lines: process.into_last_lines(), code, label, findings })
    }

    fn judge(
        &self,
        program: Execution,
        mut calls: RecordedProgram,
        combination: &Combination,
        notes: &mut Vec<Note>,
    ) -> Outcome {
        let size = combination.size();
        let Execution { stand_in, last_lines, code, mut label, .. } = program;
        label.recorded_peak = self.replies.index.peak_of_other_sizes(size);
        label.program = Some(self.program);
        calls.label = Some(label);
        calls.axes = combination.axes.clone();
        calls.name_rehearsed_steps(&stand_in.steps());

        let seconds = [stand_in.planned_seconds(), calls.rehearsed_seconds()];
        let late_replies = distrust::note_on_late_replies(combination, stand_in.answered(), seconds);
        notes.extend(summary::notes_on_hooks(&calls.hooks).into_iter().chain(late_replies));

        if code.is_none() && interrupt::is_requested() {
            return Outcome::Interrupted;
        }
        if let Some(escape) = Distrust::of_escape(&calls, code, &last_lines) {
            return Outcome::Distrusted(escape);
        }
        let distrust = match (code, stand_in.fault()) {
            (_, Some(fault)) => Some(Distrust::Stopped(fault)),
            // The proxy has stopped it, and the caller names the host.
            (None, None) => Some(Distrust::NoCalls),
            (Some(0), None) => Distrust::of_calls(&calls, stand_in.answered(), &self.replies.index, size),
            (Some(code), None) => {
                Some(Distrust::ProgramFailed { code, last_lines, rate_limited: calls.rate_limited() })
            }
        };
        distrust.map_or_else(|| Outcome::Finished(Box::new(calls)), Outcome::Distrusted)
    }
}

/// Returns the span of the recorded run that a run with jumps has repeated: the same calls under the same conditions.
fn recorded_span(stand_in: &StandIn, calls: &RecordedProgram, combination: &Combination) -> Option<f64> {
    if !stand_in.clock().has_jumped() || combination.conditions.changes_provider() {
        return None;
    }
    // A pool makes the same calls at every size.
    let run = stand_in.repeated_run()?;
    let is_same_size = run.size.map_or(calls.totals().peak == run.peak as usize, |size| size == combination.size());
    if is_same_size { run.span_s } else { None }
}

fn preparation(line: &str, combination: &Combination, copy: Option<&WorkingCopy<'_>>) -> Result<Command, Failure> {
    let line = combination.fill(line);
    let Some(copy) = copy else { return Ok(process::in_shell(&line)) };
    let Some(line) = copy.shell_line(&line) else {
        let text = "--prepare has a full path into the project, and would change your real files; use a relative path";
        return Err(Failure::Usage(text.to_owned()));
    };
    Ok(process::in_shell(&line))
}

/// Returns the outcome for the case that the program did not start after its `--prepare`.
fn judge_preparation(preparation: Execution) -> Outcome {
    match (preparation.stand_in.fault(), preparation.code) {
        (Some(fault), _) => Outcome::Distrusted(Distrust::Stopped(fault)),
        (None, None | Some(0)) => Outcome::Interrupted,
        (None, Some(code)) => {
            Outcome::Distrusted(Distrust::PreparationFailed { code, last_lines: preparation.last_lines })
        }
    }
}

fn cannot_listen(error: Error) -> Failure {
    Failure::Io { path: "127.0.0.1".into(), error }
}

pub(super) fn cannot_copy(CopyError { path, error }: CopyError) -> Failure {
    let text = format!("cannot make a copy for the rehearsal: {error}; --in-place rehearses without one");
    Failure::Io { path, error: Error::other(text) }
}

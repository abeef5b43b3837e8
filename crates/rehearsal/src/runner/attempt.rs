//! One try at a run, with its `--prepare`, in its own copy of the working folder and behind its own servers.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use tempfile::TempDir;

use super::combination::Combination;
use super::distrust::Distrust;
use super::environment;
use super::events::{News, Outcome, Remark, late_replies};
use super::observation::Observer;
use super::process::{self, Process};
use super::process_tree::ProcessTree;
use super::proxy::Proxy;
use super::settings::Shared;
use super::timekeeper::ClockRemark;
use super::working_copy::WorkingCopy;
use crate::calls::ClockKind;
use crate::clock::{Clock, Contact, Findings, Judge, Jumps, Setup};
use crate::launch::command::{self, RunClock};
use crate::launch::{HookFolder, LaunchError, private_folder};
use crate::recorder::{RecordedProgram, RunLabel};
use crate::replies::Conduct;
use crate::stand_in::StandIn;

/// Which runs come before a run, or beside it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Company {
    /// It is the first run of the rehearsal, and goes alone.
    First,
    Alone,
    SideBySide,
}

/// A run that a thread has been asked to make.
pub(super) struct Job<'a> {
    pub(super) shared: &'a Shared,
    pub(super) combination: &'a Combination,
    pub(super) company: Company,
    /// Set once the result is no longer wanted.
    pub(super) is_cancelled: &'a AtomicBool,
    pub(super) report: &'a dyn Fn(News),
}

/// Its remarks are shown only if it counts.
pub(super) struct Attempt {
    pub(super) jumps: Jumps,
    pub(super) outcome: Outcome,
    pub(super) remarks: Vec<Remark>,
    pub(super) findings: Findings,
    pub(super) failed_calls: usize,
    pub(super) conduct: Conduct,
    /// If the run repeats a recorded one, the span of the recorded calls.
    pub(super) recorded_span: Option<f64>,
}

impl Attempt {
    /// Returns true if other runs could not have changed its result, nor it theirs.
    pub(super) fn can_share(&self) -> bool {
        self.findings.is_exact && !self.findings.is_exclusive
    }

    /// The writes are the likely cause if the program has failed, or has ended without its calls.
    fn refuse_writes(&mut self, paths: BTreeSet<PathBuf>) {
        use Distrust::{FewCalls, NoCalls, PreparationFailed, ProgramFailed};
        self.outcome = match std::mem::replace(&mut self.outcome, Outcome::Interrupted) {
            Outcome::Distrusted(
                end @ (PreparationFailed { .. } | ProgramFailed { .. } | NoCalls | FewCalls { .. }),
            ) => Outcome::Distrusted(Distrust::RefusedWrites { paths, ending: Box::new(end) }),
            other => {
                self.remarks.push(Remark::RefusedWrites(paths));
                other
            }
        };
    }
}

/// What the program shares with its `--prepare`. The processes come first, so that they are dropped first.
struct Sandbox<'a> {
    processes: ProcessTree,
    proxy: Proxy,
    copy: WorkingCopy<'a>,
    /// Runs with one seed draw the same "random" names, so each has its own folder for temporary files.
    temporary: TempDir,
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
    observer: Option<Observer>,
}

impl Job<'_> {
    pub(super) fn remark(&self, remark: ClockRemark) {
        (self.report)(News::Clock(remark));
    }

    fn is_interrupted(&self) -> bool {
        self.is_cancelled.load(Ordering::SeqCst) || (self.shared.settings.is_interrupted)()
    }

    pub(super) fn attempt(&self, jumps: Jumps) -> Result<Attempt, LaunchError> {
        let settings = &self.shared.settings;
        let mut attempt = Attempt {
            jumps,
            outcome: Outcome::Interrupted,
            remarks: Vec::new(),
            findings: Findings::default(),
            failed_calls: 0,
            conduct: Conduct::default(),
            recorded_span: None,
        };
        let mut unseen = settings.replies.index.unseen_clients().clone();
        if !unseen.is_empty() {
            attempt.outcome = Outcome::Distrusted(Distrust::UnseenClients(unseen));
            return Ok(attempt);
        }
        let mut sandbox = self.sandbox()?;
        if self.is_interrupted() {
            return Ok(attempt);
        }

        let preparation = settings.prepare.as_ref().map(|line| self.preparation(line, &sandbox.copy));
        // The times that `--prepare` stores must not lie in the program's future.
        let preparation = preparation.map(|command| self.execute(command?, Jumps::Never, &mut sandbox)).transpose()?;
        let mut program = None;
        if preparation.as_ref().is_none_or(|preparation| preparation.code == Some(0)) {
            let mut command = self.command(&sandbox.copy);
            environment::seed_chance(&mut command, self.combination.conditions.seed);
            program = Some(self.execute(command, jumps, &mut sandbox)?);
        }
        drop(sandbox.processes);

        let mut refusals = sandbox.proxy.refusals();
        let mut refused_writes = BTreeSet::new();
        for (execution, is_program) in [(preparation, false), (program, true)] {
            let Some(execution) = execution else { continue };
            let calls = execution.hooks.read(settings.catalogue)?;
            for (host, &connections) in &calls.hooks.refused {
                refusals.add(host, connections);
            }
            refusals.unreachable.extend(calls.hooks.unreachable.iter().cloned());
            unseen.extend(calls.hooks.unseen.iter().cloned());
            refused_writes.extend(calls.hooks.refused_writes.iter().cloned());
            attempt.outcome =
                if is_program { self.judge(execution, calls, &mut attempt) } else { judge_preparation(execution) };
        }

        // Another run may have taken the same name in the shared temporary folder.
        attempt.findings.is_exclusive |= !refused_writes.is_empty() || !sandbox.copy.shared_files().is_empty();
        if !refused_writes.is_empty() {
            attempt.refuse_writes(refused_writes);
        }

        refusals.separate_models(&self.shared.network.providers);
        if matches!(attempt.outcome, Outcome::Finished(_))
            && let Some(distrust) = Distrust::of_refusals(&mut refusals, &settings.replies.index)
        {
            attempt.outcome = Outcome::Distrusted(distrust);
        }
        let has_escaped = attempt.outcome.may_have_reached_provider();
        if !refusals.models.is_empty() && !has_escaped && !self.is_interrupted() {
            attempt.outcome = Outcome::Distrusted(Distrust::RefusedModel(refusals.models.clone()));
        }
        if !unseen.is_empty() && !has_escaped && !self.is_interrupted() {
            attempt.outcome = Outcome::Distrusted(Distrust::UnseenClients(unseen));
            // The run is not worth a second try on another clock.
            attempt.findings.contact = None;
        }
        attempt.remarks.push(Remark::Refused { refusals, has_escaped });
        Ok(attempt)
    }

    fn sandbox(&self) -> Result<Sandbox<'_>, LaunchError> {
        Ok(Sandbox {
            copy: WorkingCopy::create(&self.shared.settings.copy_plan, &|| self.is_interrupted())?,
            proxy: Proxy::start(&self.shared.network).map_err(LaunchError::cannot_listen)?,
            processes: ProcessTree::new().map_err(|error| LaunchError::Io { path: "sh".into(), error })?,
            temporary: private_folder("brooks-")?,
        })
    }

    fn preparation(&self, line: &str, copy: &WorkingCopy<'_>) -> Result<Command, LaunchError> {
        let line = self.combination.fill(line);
        let line = copy.shell_line(&line).ok_or(LaunchError::PathInPreparation)?;
        Ok(process::in_shell(&line))
    }

    fn command(&self, copy: &WorkingCopy<'_>) -> Command {
        let words = self.shared.settings.words.iter().map(|word| self.combination.fill_word(word));
        command::command(words.map(|word| copy.argument(&word)))
    }

    /// Starts the stand-in of a command, and points the command at it and at the sandbox.
    fn connect(&self, command: &mut Command, jumps: Jumps, sandbox: &Sandbox<'_>) -> Result<StandIn, LaunchError> {
        let replies = &self.shared.settings.replies;
        let providers = Arc::clone(&self.shared.network.providers);
        let clock = if jumps == Jumps::Never { Clock::real() } else { Clock::standing() };
        let stand_in =
            StandIn::start(replies, &self.combination.conditions, clock, move |address| providers.add(address));
        let stand_in = stand_in.map_err(LaunchError::cannot_listen)?;

        command.env("BROOKS_STAND_IN", stand_in.server.variable());
        command.env("BROOKS_TOOL_HOSTS", Vec::from_iter(replies.index.tools().hosts.iter().cloned()).join(","));
        environment::replace_keys(command, &replies.index);
        environment::guard_network(command, &self.shared.network, &sandbox.proxy);
        sandbox.copy.enter(command);
        command.env("TMPDIR", sandbox.temporary.path());
        Ok(stand_in)
    }

    /// Runs a command until it ends, or until the run is known to have no result.
    fn execute(&self, mut command: Command, jumps: Jumps, sandbox: &mut Sandbox<'_>) -> Result<Execution, LaunchError> {
        let hooks = HookFolder::create()?;
        hooks.add_hooks_to(&mut command)?;
        let stopwatch = RunClock::start();
        let stand_in = self.connect(&mut command, jumps, sandbox)?;
        let writable = sandbox.copy.limit_writes(&mut command, [hooks.path(), sandbox.temporary.path()]);
        cfg_select! {
            unix => sandbox.processes.writable = writable,
            _ => drop(writable),
        }
        let trial = self.combination.conditions.trial.as_ref();
        let observer = trial.map(|trial| Observer::new(trial, &command, hooks.path()));
        let setup = Setup {
            clock: stand_in.clock().clone(),
            jumps,
            hooks: hooks.path().to_owned(),
            stand_in_port: stand_in.server.port(),
            refusing_port: sandbox.proxy.refusing_port(),
            call_seconds: self.shared.settings.replies.index.call_seconds(self.combination.conditions.call_time),
            quiet_limit: observer.as_ref().map_or_default(Observer::quiet_limit),
            orphans: sandbox.processes.orphans(),
        };
        let mut judge = Judge::new(setup).map_err(|error| LaunchError::Io { path: hooks.path().to_owned(), error })?;

        let program = PathBuf::from(command.get_program());
        let show_line = |line: &str| (self.report)(News::Output(line.to_owned()));
        let transcript = observer.as_ref().map(|observer| &observer.transcript);
        let mut process = Process::start(&show_line, command, &mut sandbox.processes, transcript)
            .map_err(|error| LaunchError::CannotStart { program: program.clone(), error })?;
        judge.watch(process.id).map_err(|error| LaunchError::Io { path: program.clone(), error })?;

        let reported_calls = Cell::new(0);
        let code = process.wait(&mut sandbox.processes, &|| {
            let calls = stand_in.answered();
            if reported_calls.replace(calls) != calls {
                (self.report)(News::Answered(calls));
            }
            let is_overdue = observer.as_ref().is_some_and(|observer| observer.exceeded_limit().is_some());
            let is_worthless =
                is_overdue || judge.must_stop() || (self.company == Company::SideBySide && judge.is_inexact());
            is_worthless || stand_in.stop().is_some() || sandbox.proxy.has_refused_model() || self.is_interrupted()
        });
        let code = code.map_err(|error| LaunchError::Io { path: program, error })?;

        let findings = judge.finish();
        let label = label(stopwatch.stop(Some(self.combination.size())), jumps, &findings);
        Ok(Execution { hooks, stand_in, last_lines: process.into_last_lines(), code, label, findings, observer })
    }

    fn judge(&self, program: Execution, mut calls: RecordedProgram, attempt: &mut Attempt) -> Outcome {
        let file = &self.shared.settings.replies.index;
        let size = self.combination.size();
        let Execution { stand_in, last_lines, code, mut label, findings, observer, .. } = program;
        label.recorded_peak = file.peak_of_other_sizes(size);
        label.program = Some(self.shared.settings.program);
        calls.label = Some(label);
        calls.axes = self.combination.axes.clone();
        calls.name_rehearsed_steps(&stand_in.steps());
        if attempt.jumps != Jumps::Never {
            calls.move_to_start_of_label(stand_in.clock().start_date());
        }

        attempt.findings = findings;
        attempt.conduct = stand_in.conduct();
        attempt.failed_calls = calls.totals().failed;
        attempt.recorded_span = recorded_span(&stand_in, &calls, self.combination);
        attempt.remarks.push(Remark::Hooks(calls.hooks.clone()));
        attempt.remarks.extend(late_replies(
            stand_in.answered(),
            stand_in.planned_seconds(),
            calls.rehearsed_seconds(),
        ));

        if code.is_none() && self.is_interrupted() {
            return Outcome::Interrupted;
        }
        // A program under `timeout` is stopped at once, and may not have loaded its hook yet.
        let is_cut_short =
            code.is_none() && matches!(attempt.findings.contact, Some(Contact::Command(_))) && calls.is_empty();
        if !is_cut_short && let Some(escape) = Distrust::of_escape(&calls, code, &last_lines) {
            return Outcome::Distrusted(escape);
        }
        let distrust = match (code, stand_in.stop(), attempt.findings.stall.take()) {
            (_, Some(stop), _) => Some(Distrust::Stopped(stop)),
            (_, None, Some(stall)) => Some(Distrust::stalled(&stall)),
            // The proxy or the clock has stopped it, and the caller deals with that.
            (None, None, None) => Some(Distrust::NoCalls),
            (Some(0), None, None) => Distrust::of_calls(&calls, stand_in.answered(), file, size),
            (Some(code), None, None) => {
                Some(Distrust::ProgramFailed { code, last_lines, rate_limited: calls.rate_limited() })
            }
        };
        if let Some((observer, log)) = observer.zip(stand_in.call_log())
            && let Some(ending) = observer.ending(code, distrust.as_ref(), &log)
        {
            let observation = observer.finish(ending, attempt.findings.seconds, log);
            attempt.remarks.push(Remark::Observed(Box::new(observation)));
            return Outcome::Finished(Box::new(calls));
        }
        distrust.map_or_else(|| Outcome::Finished(Box::new(calls)), Outcome::Distrusted)
    }
}

/// Completes the label of a command with what its clock has measured.
fn label(measured: RunLabel, jumps: Jumps, findings: &Findings) -> RunLabel {
    RunLabel {
        seconds: findings.seconds,
        outside: findings.outside,
        // The other figure includes the runs that have ended beside this one.
        cpu_seconds: findings.cpu_seconds.or(measured.cpu_seconds),
        clock: Some(if jumps == Jumps::Never { ClockKind::Real } else { ClockKind::Virtual }),
        is_exact: findings.is_exact,
        queued_seconds: findings.queued.map(|queued| queued.during_calls),
        queued_outside_seconds: findings.queued.map(|queued| queued.outside_calls),
        ..measured
    }
}

/// Returns the span of the recorded run that a run has repeated: the same calls under the same conditions.
fn recorded_span(stand_in: &StandIn, calls: &RecordedProgram, combination: &Combination) -> Option<f64> {
    if combination.conditions.changes_provider() {
        return None;
    }
    // A pool makes the same calls at every size.
    let run = stand_in.repeated_run()?;
    let is_same_size = run.size.map_or(calls.totals().peak == run.peak as usize, |size| size == combination.size());
    if is_same_size { run.span_s } else { None }
}

/// Returns the outcome for the case that the program did not start after its `--prepare`.
fn judge_preparation(preparation: Execution) -> Outcome {
    match (preparation.stand_in.stop(), preparation.code) {
        (Some(stop), _) => Outcome::Distrusted(Distrust::Stopped(stop)),
        (None, None | Some(0)) => Outcome::Interrupted,
        (None, Some(code)) => {
            Outcome::Distrusted(Distrust::PreparationFailed { code, last_lines: preparation.last_lines })
        }
    }
}

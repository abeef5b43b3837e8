//! One run of the program, with its `--prepare`, in its own copy of the working folder and behind its own servers.

use std::ffi::OsString;
use std::io::Error;
use std::path::PathBuf;
use std::process::Command;
use std::sync::Arc;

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
use crate::stand_in::{Replies, StandIn};
use crate::trace::recorder::{RecordedProgram, RunLabel};

pub(super) enum Outcome {
    Finished(Box<RecordedProgram>),
    Distrusted(Distrust),
    Interrupted,
}

/// What all runs of a rehearsal share.
pub(super) struct Rehearsal<'a> {
    pub(super) console: &'a Console,
    pub(super) progress: Progress,
    pub(super) words: &'a [OsString],
    pub(super) prepare: Option<&'a str>,
    pub(super) replies: Arc<Replies>,
    pub(super) network: Arc<NetworkPolicy>,
    /// `None` under `--in-place`.
    pub(super) copy_plan: Option<CopyPlan>,
}

/// What the program shares with its `--prepare`. The processes come first, so that they are dropped first.
struct Sandbox<'a> {
    processes: ProcessTree,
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
}

impl Rehearsal<'_> {
    pub(super) fn run(&self, combination: &Combination) -> Result<Outcome, Failure> {
        let mut sandbox = self.sandbox()?;
        if interrupt::is_requested() {
            return Ok(Outcome::Interrupted);
        }

        let preparation = self.prepare.map(|line| preparation(line, combination, sandbox.copy.as_ref())).transpose()?;
        let preparation = preparation.map(|command| self.execute(command, combination, &mut sandbox)).transpose()?;
        let mut program = None;
        if preparation.as_ref().is_none_or(|preparation| preparation.code == Some(0)) {
            program =
                Some(self.execute(self.command(combination, sandbox.copy.as_ref()), combination, &mut sandbox)?);
        }
        drop(sandbox.processes);

        let mut refusals = sandbox.proxy.refusals();
        let mut outcome = Outcome::Interrupted;
        for (execution, is_program) in [(preparation, false), (program, true)] {
            let Some(execution) = execution else { continue };
            let calls = execution.hooks.read()?;
            for (host, &connections) in &calls.hooks.refused {
                refusals.add(host, connections);
            }
            outcome = if is_program { self.judge(execution, calls, combination) } else { judge_preparation(execution) };
        }

        refusals.separate_models(&self.network.providers);
        if matches!(outcome, Outcome::Finished(_))
            && let Some(distrust) = Distrust::of_refusals(&mut refusals, &self.replies.index)
        {
            outcome = Outcome::Distrusted(distrust);
        }
        let has_escaped = matches!(&outcome, Outcome::Distrusted(reason) if reason.may_have_reached_provider());
        if let Some(note) = distrust::note_on_refusals(combination, &refusals, has_escaped) {
            self.console.tell(note);
        }
        if refusals.models.is_empty() || has_escaped || interrupt::is_requested() {
            return Ok(outcome);
        }
        Ok(Outcome::Distrusted(Distrust::RefusedModel(refusals.models)))
    }

    fn sandbox(&self) -> Result<Sandbox<'_>, Failure> {
        let copy = self.copy_plan.as_ref().map(|plan| WorkingCopy::create(plan, &interrupt::is_requested));
        Ok(Sandbox {
            copy: copy.transpose().map_err(cannot_copy)?,
            proxy: Proxy::start(&self.network).map_err(cannot_listen)?,
            processes: ProcessTree::new().map_err(|error| Failure::Io { path: "sh".into(), error })?,
        })
    }

    fn command(&self, combination: &Combination, copy: Option<&WorkingCopy<'_>>) -> Command {
        let words = self.words.iter().map(|word| combination.fill_word(word));
        let Some(copy) = copy else { return launch::command(words) };
        launch::command(words.map(|word| copy.argument(&word)))
    }

    /// Runs a command until it ends, or until the run is known to have no result.
    fn execute(
        &self,
        mut command: Command,
        combination: &Combination,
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

        let program = PathBuf::from(command.get_program());
        let clock = RunClock::start();
        let mut process = Process::start(self.console, command, &mut sandbox.processes)
            .map_err(|error| launch::cannot_start(&program, &error))?;
        let code = process.wait(&mut sandbox.processes, &|| {
            self.progress.count_calls(combination, stand_in.answered());
            stand_in.fault().is_some() || sandbox.proxy.has_refused_model() || interrupt::is_requested()
        });
        let code = code.map_err(|error| Failure::Io { path: program, error })?;
        let label = clock.stop(Some(combination.size()));
        Ok(Execution { hooks, stand_in, last_lines: process.into_last_lines(), code, label })
    }

    fn judge(&self, program: Execution, mut calls: RecordedProgram, combination: &Combination) -> Outcome {
        let size = combination.size();
        let Execution { stand_in, last_lines, code, mut label, .. } = program;
        label.recorded_peak = self.replies.index.peak_of_other_sizes(size);
        calls.label = Some(label);
        calls.name_rehearsed_steps(&stand_in.steps());

        let seconds = [stand_in.planned_seconds(), calls.rehearsed_seconds()];
        let late_replies = distrust::note_on_late_replies(combination, stand_in.answered(), seconds);
        for note in summary::notes_on_hooks(&calls.hooks).into_iter().chain(late_replies) {
            self.console.tell(note);
        }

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

//! Keeps the last line of a terminal moving while a command works.
//!
//! The line shows the command's progress bar if it has one. Before and after that bar, such as during the reruns that
//! explain a sweep, a spinner takes its place.

use std::sync::mpsc::{RecvTimeoutError, channel};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, WeakProgressBar};

use crate::experiment::replication::RunCounter;
use crate::report::render::number;

const REDRAW_INTERVAL: Duration = Duration::from_millis(200);
/// The spinner appears after this much silence, so that quick commands do not flicker.
const MAX_SILENCE: Duration = Duration::from_millis(700);

pub(in crate::cli) struct StatusLine {
    counter: RunCounter,
    started: Instant,
    state: Mutex<LineState>,
}

struct LineState {
    /// The command's latest progress bar.
    bar: Option<WeakProgressBar>,
    spinner: Option<ProgressBar>,
    last_output: Instant,
}

impl LineState {
    fn running_bar(&self) -> Option<ProgressBar> {
        self.bar.as_ref()?.upgrade().filter(|bar| !bar.is_finished())
    }

    fn remove_spinner(&mut self) {
        if let Some(spinner) = self.spinner.take() {
            spinner.finish_and_clear();
        }
    }
}

impl StatusLine {
    pub(super) fn new() -> StatusLine {
        let now = Instant::now();
        let state = LineState { bar: None, spinner: None, last_output: now };
        StatusLine { counter: RunCounter::default(), started: now, state: Mutex::new(state) }
    }

    /// Redraws the line until `work` returns. It must be called inside the command's pool, whose runs it counts.
    ///
    /// If the command `reads_stdin`, the terminal may still belong to the user or to another command, so no spinner
    /// appears before the first run.
    pub(in crate::cli) fn show_during<R>(&self, reads_stdin: bool, work: impl FnOnce() -> R) -> R {
        rayon::broadcast(|_| self.counter.attach_to_thread());
        std::thread::scope(|scope| {
            // Nothing is sent. Dropping the sender ends the thread, also after a panic.
            let (_sender, receiver) = channel::<()>();
            scope.spawn(move || {
                while receiver.recv_timeout(REDRAW_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                    self.redraw(reads_stdin);
                }
                self.lock().remove_spinner();
            });
            work()
        })
    }

    /// Gives the line to a progress bar, until that is finished or dropped.
    pub(super) fn hand_over(&self, bar: &ProgressBar) {
        let mut state = self.lock();
        state.remove_spinner();
        state.bar = Some(bar.downgrade());
    }

    /// Clears the line, and keeps it clear while `write` prints.
    pub(in crate::cli) fn suspend<R>(&self, write: impl FnOnce() -> R) -> R {
        let mut state = self.lock();
        state.remove_spinner();
        let result = match state.running_bar() {
            Some(bar) => bar.suspend(write),
            None => write(),
        };
        state.last_output = Instant::now();
        result
    }

    fn redraw(&self, reads_stdin: bool) {
        let mut state = self.lock();
        if let Some(bar) = state.running_bar() {
            bar.tick();
            return;
        }

        let runs = self.counter.runs();
        if state.last_output.elapsed() < MAX_SILENCE || (reads_stdin && runs == 0) {
            return;
        }

        let activity = if state.bar.is_some() && runs > 0 { "Analysing the results" } else { "Working" };
        let seconds = self.started.elapsed().as_secs();
        let count = if runs > 1 { format!("{} runs in ", number::count(runs)) } else { String::new() };
        let spinner = state.spinner.get_or_insert_with(ProgressBar::new_spinner);
        spinner.set_message(format!("{activity}: {count}{seconds}s so far"));
        spinner.tick();
    }

    fn lock(&self) -> MutexGuard<'_, LineState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

//! Keeps the last line of a terminal moving while a command works.
//!
//! The line shows the command's progress bar if it has one. Before and after that bar, such as during the search for
//! a size and the reruns that explain a sweep, a spinner takes its place. Without a terminal, the spinner becomes a line
//! every ten seconds.

use std::io::{IsTerminal, Write};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, WeakProgressBar};

use crate::cli::terminal::long_wait::{Shortcuts, WaitEstimate};
use crate::experiment::replication::RunCounter;
use crate::report::render::number;

/// Interval between lines without a terminal.
pub(super) const LINE_INTERVAL: Duration = Duration::from_secs(10);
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
    shortcuts: Shortcuts,
    wait: WaitEstimate,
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
        let state = LineState {
            bar: None,
            spinner: None,
            last_output: now,
            shortcuts: Shortcuts::default(),
            wait: WaitEstimate::default(),
        };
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
            // If the system refuses another thread, the command runs without the line.
            let _ = std::thread::Builder::new().spawn_scoped(scope, move || {
                while receiver.recv_timeout(REDRAW_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                    self.redraw(reads_stdin);
                }
                self.lock().remove_spinner();
            });
            work()
        })
    }

    /// Ends the line with one of the `shortcuts` if the command turns out to take long.
    pub(in crate::cli) fn offer(&self, shortcuts: Shortcuts) {
        self.lock().shortcuts = shortcuts;
    }

    /// Gives the line to a progress bar, until that is finished or dropped.
    pub(super) fn hand_over(&self, bar: &ProgressBar) {
        let mut state = self.lock();
        state.remove_spinner();
        state.bar = Some(bar.downgrade());
        state.wait.restart();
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
        let on_terminal = std::io::stderr().is_terminal();
        let offer = self.update_offer(&mut state).map_or_default(|offer| format!("; {offer}"));
        if let Some(bar) = state.running_bar() {
            // The prefix is the bar's second field for free text, and the template puts it last.
            bar.set_prefix(offer);
            bar.tick();
            if !on_terminal {
                state.last_output = Instant::now();
            }
            return;
        }

        let runs = self.counter.runs();
        let max_silence = if on_terminal { MAX_SILENCE } else { LINE_INTERVAL };
        if state.last_output.elapsed() < max_silence || (reads_stdin && runs == 0) {
            return;
        }

        let follows_runs = state.bar.is_some() && runs > 0;
        let activity = if follows_runs { "Analysing the results" } else { "Working" };
        let seconds = self.started.elapsed().as_secs();
        let count = if runs > 1 { format!("{} runs in ", number::count(runs)) } else { String::new() };
        let message = format!("{activity}: {count}{seconds}s so far{offer}");
        if on_terminal {
            let spinner = state.spinner.get_or_insert_with(ProgressBar::new_spinner);
            spinner.set_message(message);
            spinner.tick();
        } else if follows_runs {
            let _ = writeln!(std::io::stderr(), "{message}");
            state.last_output = Instant::now();
        }
    }

    /// Updates the estimate of the wait, and returns a way to save time if the wait is long.
    fn update_offer(&self, state: &mut LineState) -> Option<String> {
        let bar = state.running_bar();
        let done = bar.as_ref().map_or(0, ProgressBar::position);
        let total = bar.and_then(|bar| bar.length()).unwrap_or(0);
        state.wait.update(self.started.elapsed().as_secs_f64(), done, total.saturating_sub(done));
        if state.wait.is_long { state.shortcuts.offer(&self.counter) } else { None }
    }

    fn lock(&self) -> MutexGuard<'_, LineState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

//! Progress with rate and remaining time: a bar on a terminal, otherwise a line every ten seconds. The first line comes
//! earlier if it can offer a way to shorten a long wait.

use std::fmt::Display;
use std::io::{IsTerminal, Write};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use crate::cli::terminal::console::Console;
use crate::cli::terminal::status_line::LINE_INTERVAL;
use crate::engine::Time;
use crate::problem::plural;

pub(in crate::cli) struct Progress {
    bar: ProgressBar,
    unit: &'static str,
    /// Set if the bar measures simulated events, and the units are only counted. It holds that count.
    units_beside_events: Option<AtomicU64>,
    /// Text for the end of each progress line, such as ", 3 of 8 points done".
    suffix: Mutex<String>,
    started: Instant,
    /// When the last progress line was printed. `None` if there is a bar instead, or progress is hidden.
    last_line: Option<Mutex<Instant>>,
}

impl Progress {
    /// Progress towards `runs`.
    pub(in crate::cli) fn new(console: &Console, runs: u64) -> Progress {
        Progress::with_unit(console, Some(runs), "runs")
    }

    /// Counts runs whose total is not known in advance.
    pub(in crate::cli) fn open_ended(console: &Console) -> Progress {
        Progress::with_unit(console, None, "runs")
    }

    /// Counts runs, but estimates the time left from their events, which [`Progress::add_with_events`] reports.
    pub(in crate::cli) fn by_events(console: &Console) -> Progress {
        let progress = Progress::with_template(console, None, "runs", "{spinner} {bar:20} {msg}{prefix}");
        Progress { units_beside_events: Some(AtomicU64::new(0)), ..progress }
    }

    /// Progress of a search towards its limit of states. Most searches end well before the limit.
    pub(in crate::cli) fn by_states(console: &Console, states: u64) -> Progress {
        Progress::with_unit(console, Some(states), "states")
    }

    /// Progress towards reading `files`.
    pub(in crate::cli) fn by_files(console: &Console, files: u64) -> Progress {
        Progress::with_unit(console, Some(files), "files")
    }

    /// Progress of a rehearsal. Its runs take very different times, so no time left is given.
    pub(in crate::cli) fn by_program_runs(console: &Console, runs: usize) -> Progress {
        let template = "{spinner} {bar:20} {pos} of {len} runs done{wide_msg}";
        Progress::with_template(console, Some(runs as u64), "runs", template)
    }

    /// Reports that a run of the program starts, after `done` others.
    pub(in crate::cli) fn start_run(&self, done: usize, run: &dyn Display) {
        self.bar.set_position(done as u64);
        self.count_calls(run, 0);
        if self.last_line.is_some() {
            let total = self.bar.length().unwrap_or_default();
            let _ = writeln!(std::io::stderr(), "Rehearsing {run} (run {} of {total})", done + 1);
        }
    }

    /// Reports a run that gets no row.
    pub(in crate::cli) fn start_extra_run(&self, size: u32) {
        self.set_suffix(format!(", and an extra run at size {size}"));
        if self.last_line.is_some() {
            let _ =
                writeln!(std::io::stderr(), "An extra run at size {size} tests whether the replies steer the program");
        }
    }

    /// Like [`Progress::start_run`], for runs that are too many to get a line each.
    pub(in crate::cli) fn start_short_run(&self, done: usize, run: &dyn Display) {
        self.set_suffix(format!(", at {run}"));
        self.reach(done as u64);
    }

    /// Reports the calls that a run of the program has made so far.
    pub(in crate::cli) fn count_calls(&self, run: &dyn Display, calls: usize) {
        self.set_suffix(format!(", {} at {run}", plural(calls, "call")));
    }

    /// Advances the progress to an absolute count.
    pub(in crate::cli) fn reach(&self, done: u64) {
        self.add(done.saturating_sub(self.bar.position()));
    }

    fn with_unit(console: &Console, total: Option<u64>, unit: &'static str) -> Progress {
        let template = if total.is_some() {
            format!(
                "{{spinner}} {{bar:20}} {{human_pos}} of {{human_len}} {unit}, {{per_sec:0}}, {{eta}} left{{msg}}{{prefix}}"
            )
        } else {
            format!("{{spinner}} {{human_pos}} {unit}, {{per_sec:0}}{{msg}}{{prefix}}")
        };
        Progress::with_template(console, total, unit, &template)
    }

    fn with_template(console: &Console, total: Option<u64>, unit: &'static str, template: &str) -> Progress {
        let on_terminal = std::io::stderr().is_terminal();
        // Setting the length draws the bar, so it stays hidden until it has its style.
        let bar = ProgressBar::hidden();
        if let Some(total) = total {
            bar.set_length(total);
        }
        if let Ok(style) = ProgressStyle::with_template(template) {
            bar.set_style(style);
        }
        if console.progress && on_terminal {
            bar.set_draw_target(ProgressDrawTarget::stderr());
        }
        console.status_line.hand_over(&bar);

        let now = Instant::now();
        Progress {
            bar,
            unit,
            units_beside_events: None,
            suffix: Mutex::default(),
            started: now,
            last_line: (console.progress && !on_terminal).then(|| Mutex::new(now)),
        }
    }

    /// Adds a stage of `runs` to the total. More stages may follow, so the time left is given for this one only.
    pub(in crate::cli) fn expect(&self, runs: u64) {
        self.bar.inc_length(runs);
        self.set_suffix(" in this stage".to_owned());
    }

    /// Adds finished units of work: runs, states or files.
    pub(in crate::cli) fn add(&self, finished: u64) {
        self.bar.inc(finished);
        self.print_line_if_due();
    }

    /// Adds finished runs. `spent` is the number of events so far, and `expected` their total if that is known.
    pub(in crate::cli) fn add_with_events(&self, runs: u64, spent: u64, expected: Option<u64>) {
        if let Some(count) = &self.units_beside_events {
            count.fetch_add(runs, Ordering::Relaxed);
        }
        if let Some(expected) = expected {
            self.bar.set_length(expected);
        }
        self.bar.set_position(spent);

        if !self.bar.is_hidden() {
            self.bar.set_message(self.line());
        }
        self.print_line_if_due();
    }

    fn print_line_if_due(&self) {
        let Some(last_line) = &self.last_line else { return };
        // If the lock is taken, another thread is already writing a line.
        let Ok(mut last_line) = last_line.try_lock() else { return };
        let is_first_offer = *last_line == self.started && !self.bar.prefix().is_empty();
        if is_first_offer || last_line.elapsed() >= LINE_INTERVAL {
            *last_line = Instant::now();
            let _ = writeln!(std::io::stderr(), "{}{}", self.line(), self.bar.prefix());
        }
    }

    /// Returns a text such as "300 of 800 runs, 30 per second", followed by the time left if that is known.
    fn line(&self) -> String {
        let seconds = self.started.elapsed().as_secs_f64();
        let position = self.bar.position();
        // Undecided results get more runs than were planned, so that the total is no longer known.
        let length = self.bar.length().filter(|&length| length >= position);
        let time_left = match length {
            Some(length) if position > 0 => {
                let seconds_left = seconds * (length - position) as f64 / position as f64;
                format!(", about {} left", Time::from_secs(seconds_left.ceil()))
            }
            _ => String::new(),
        };

        let (done, total) = match &self.units_beside_events {
            Some(count) => (count.load(Ordering::Relaxed), None),
            None => (position, length),
        };
        let rate = done as f64 / seconds;
        let of_total = total.map_or(String::new(), |total| format!(" of {total}"));
        let suffix = self.suffix.lock().map_or(String::new(), |suffix| suffix.clone());
        let speed = if rate >= 1.0 { format!(", {rate:.0} per second") } else { String::new() };
        format!("{done}{of_total} {}{speed}{time_left}{suffix}", self.unit)
    }

    /// Reports `done` out of `total` points as finished.
    pub(in crate::cli) fn points(&self, done: usize, total: usize) {
        self.set_suffix(format!(", {done} of {total} points done"));
    }

    fn set_suffix(&self, text: String) {
        // A bar of events has the whole line as its message.
        if self.units_beside_events.is_none() {
            self.bar.set_message(text.clone());
        }
        if let Ok(mut suffix) = self.suffix.lock() {
            *suffix = text;
        }
    }

    /// Returns the time since the start.
    pub(in crate::cli) fn elapsed(&self) -> Duration {
        self.started.elapsed()
    }

    /// Removes the bar and returns the time since the start.
    pub(in crate::cli) fn finish(&self) -> Duration {
        self.bar.finish_and_clear();
        self.started.elapsed()
    }
}

//! Progress with rate and remaining time: a bar on a terminal, otherwise a line every ten seconds. The first line comes
//! earlier if it can offer a way to shorten a long wait.

use std::io::{IsTerminal, Write};
use std::sync::Mutex;
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use crate::cli::terminal::console::Console;
use crate::cli::terminal::status_line::LINE_INTERVAL;
use crate::engine::Time;

pub(in crate::cli) struct Progress {
    bar: ProgressBar,
    unit: &'static str,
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

    /// Progress of a search towards its limit of states. Most searches end well before the limit.
    pub(in crate::cli) fn by_states(console: &Console, states: u64) -> Progress {
        Progress::with_unit(console, Some(states), "states")
    }

    /// Progress towards reading `files`.
    pub(in crate::cli) fn by_files(console: &Console, files: u64) -> Progress {
        Progress::with_unit(console, Some(files), "files")
    }

    /// Advances the progress to an absolute count.
    pub(in crate::cli) fn reach(&self, done: u64) {
        self.add(done.saturating_sub(self.bar.position()));
    }

    fn with_unit(console: &Console, total: Option<u64>, unit: &'static str) -> Progress {
        let on_terminal = std::io::stderr().is_terminal();
        // Setting the length draws the bar, so it stays hidden until it has its style.
        let bar = ProgressBar::hidden();
        let template = if let Some(total) = total {
            bar.set_length(total);
            format!(
                "{{spinner}} {{bar:20}} {{human_pos}} of {{human_len}} {unit}, {{per_sec:0}}, {{eta}} left{{msg}}{{prefix}}"
            )
        } else {
            format!("{{spinner}} {{human_pos}} {unit}, {{per_sec:0}}{{msg}}{{prefix}}")
        };
        if let Ok(style) = ProgressStyle::with_template(&template) {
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
        let Some(last_line) = &self.last_line else { return };
        // If the lock is taken, another thread is already writing a line.
        let Ok(mut last_line) = last_line.try_lock() else { return };
        let is_first_offer = *last_line == self.started && !self.bar.prefix().is_empty();
        if is_first_offer || last_line.elapsed() >= LINE_INTERVAL {
            *last_line = Instant::now();
            self.print_line();
        }
    }

    /// Prints a line such as "300 of 800 runs, 30 per second" to stderr, followed by the time left if that is known.
    fn print_line(&self) {
        let done = self.bar.position();
        // Undecided results get more runs than were planned, so that the total is no longer known.
        let total = self.bar.length().filter(|&total| total >= done);
        let rate = done as f64 / self.started.elapsed().as_secs_f64();
        let time_left = match total {
            Some(total) if done > 0 => {
                let left = Time::from_secs(total.saturating_sub(done) as f64 / rate);
                format!(", {left} left")
            }
            _ => String::new(),
        };

        let unit = self.unit;
        let of_total = total.map_or(String::new(), |total| format!(" of {total}"));
        let suffix = self.suffix.lock().map_or(String::new(), |suffix| suffix.clone());
        let hint = self.bar.prefix();
        let _ = writeln!(std::io::stderr(), "{done}{of_total} {unit}, {rate:.0} per second{time_left}{suffix}{hint}");
    }

    /// Reports `done` out of `total` points as finished.
    pub(in crate::cli) fn points(&self, done: usize, total: usize) {
        self.set_suffix(format!(", {done} of {total} points done"));
    }

    fn set_suffix(&self, text: String) {
        self.bar.set_message(text.clone());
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

//! Decides what several runs of a recorded program are: a series, repeats of one run, or unrelated jobs.

use std::sync::Arc;

use crate::engine::number;
use crate::prediction::series::curves::SeriesCurves;
use crate::prediction::series::measured::have_similar_calls;
use crate::prediction::series::programs::{curves_by_program, describe_other_program};
use crate::prediction::what_if::{Purpose, RecordingKind, RunPicker};
use crate::problem::{Note, Problem, Problems};
use crate::scenario::PriceFile;
use crate::trace::series::{RunTotals, Series, check_all_calls_seen, check_same_source, stretch};
use crate::trace::{BilledCalls, Trace};

/// Takes the runs of a recording one by one, and holds back those of a program until all have arrived.
#[derive(Default)]
pub struct RunSorter {
    program_runs: Vec<Trace>,
    picker: RunPicker,
    /// True once a run of any other kind has arrived. The picker then gets all runs.
    has_other_runs: bool,
}

/// The runs of a recording, ready for a prediction.
pub struct SortedRuns {
    /// Of a series, this has a typical run of the largest size on the first curve.
    pub picker: RunPicker,
    pub series: Option<Arc<SeriesCurves>>,
    pub notes: Vec<Note>,
    /// The error for a caller that takes the runs as one program's, if they are neither a series nor repeats.
    pub mismatch: Option<Problems>,
}

impl RunSorter {
    pub fn add(&mut self, trace: Trace) {
        if trace.header.is_run_of_program() && !self.has_other_runs {
            return self.program_runs.push(trace);
        }
        self.has_other_runs = true;
        for run in self.program_runs.drain(..).chain([trace]) {
            self.picker.add(run);
        }
    }

    /// `name` is the recording's name in errors, and `prices` bill a series.
    ///
    /// # Errors
    ///
    /// If the runs are an invalid series, or a mix of rehearsed and real runs.
    pub fn finish(self, name: &str, prices: &PriceFile) -> Result<SortedRuns, Problems> {
        let runs = self.program_runs;
        let mut sorted = SortedRuns { picker: self.picker, series: None, notes: Vec::new(), mismatch: None };
        check_same_source(name, &runs)?;
        check_all_calls_seen(name, &runs)?;

        if self.has_other_runs {
            let expected = "only files of `brooks record`, which form a series or repeat one run";
            sorted.mismatch = Some(error(name, "not all of these runs are from brooks record".to_owned(), expected));
        } else if Series::is_series(&runs) {
            sorted.add_series(name, runs, prices)?;
        } else if let Some(difference) = describe_difference(&runs) {
            let expected = "repeats of one run, or runs that state their sizes, as in `brooks record -n 2,4 -- \
                            python job.py {n}`";
            sorted.mismatch = Some(error(name, difference, expected));
            for run in runs {
                sorted.picker.add(run);
            }
        } else {
            sorted.add_repeats(runs);
        }
        Ok(sorted)
    }
}

impl SortedRuns {
    fn add_series(&mut self, name: &str, runs: Vec<Trace>, prices: &PriceFile) -> Result<(), Problems> {
        // The playground has no room for the code that reports a series.
        if cfg!(target_family = "wasm") {
            let message = "this is a series of runs at several sizes, which the playground does not show".to_owned();
            return Err(error(name, message, "a single run; `brooks sweep FILE` shows a series"));
        }

        let curves = curves_by_program(name, runs)?;
        let typical = curves[0].typical_run();
        let others = curves.iter().flat_map(Series::runs).filter(|run| !std::ptr::eq(*run, typical));
        let others: Vec<&Trace> = others.collect();

        // The caller reports on the prices of the picked run. The other runs may have used other models.
        if prices.bill(typical).unpriced == 0 && others.iter().any(|run| prices.bill(run).unpriced > 0) {
            let mut calls = BilledCalls::default();
            let has_user_prices = false;
            for run in &others {
                calls.add(run, has_user_prices);
            }
            self.notes.extend(prices.caveats(&calls, "--prices FILE"));
        }
        self.pick(typical.clone(), others);
        self.series = Some(Arc::new(SeriesCurves::new(name, curves, prices)?));
        Ok(())
    }

    /// Picks the most typical of several repeats, and stretches it to their mean time.
    fn add_repeats(&mut self, mut runs: Vec<Trace>) {
        let Some(position) = RunTotals::most_typical(&runs) else { return };
        let times: Vec<f64> = runs.iter().map(|run| RunTotals::new(run).span_seconds).collect();
        let mut typical = runs.remove(position);
        if !runs.is_empty() {
            let mean = times.iter().sum::<f64>() / times.len() as f64;
            stretch(&mut typical, mean);
            let mean = RunTotals::new(&typical).seconds();
            let text = format!(
                "{} runs repeat one job, so run {} is used, scaled to their mean time of {}; pass FILE#N for one run",
                times.len(),
                position + 1,
                number::seconds(mean)
            );
            self.notes.push(Note::new("repeats", text));
        }
        self.pick(typical, &runs);
    }

    fn pick<'a>(&mut self, run: Trace, others: impl IntoIterator<Item = &'a Trace>) {
        self.picker.add(run);
        for other in others {
            self.picker.leave_out(other);
        }
    }
}

/// Says why runs that are not a series are not repeats either. Returns `None` for repeats.
fn describe_difference(runs: &[Trace]) -> Option<String> {
    let [first, others @ ..] = runs else { return None };
    if others.is_empty() {
        return None;
    }
    let mut endings = runs.iter().filter_map(|run| run.header.launch().ending);
    if endings.next().is_some_and(|ending| endings.any(|other| other != ending)) {
        return Some("the program did not end in the same way in all runs".to_owned());
    }
    if let Some(difference) = others.iter().find_map(|other| describe_other_program(first, other)) {
        return Some(difference.to_owned());
    }
    let workers = workers_of(first);
    if let Some(other) = others.iter().map(workers_of).find(|other| *other != workers) {
        return Some(format!(
            "the runs had different numbers of workers ({workers} and {other}), and do not all state a size"
        ));
    }

    // The calls of a run with a stated size may vary by chance.
    if runs.iter().all(|run| run.header.launch().size.is_some() && RunTotals::new(run).calls > 0) {
        return None;
    }
    let calls = RunTotals::new(first).calls;
    let mut other_calls = others.iter().map(|run| RunTotals::new(run).calls);
    let other = other_calls.find(|other| !have_similar_calls(calls as f64, *other as f64))?;
    Some(format!("the runs did different work, with {calls} and {other} successful calls"))
}

fn workers_of(run: &Trace) -> u32 {
    if let Some(size) = run.header.launch().size {
        return size;
    }
    match RecordingKind::of(std::slice::from_ref(run), Purpose::Description).pool() {
        Some(log) => log.pool.workers as u32,
        None => RunTotals::new(run).peak_concurrency,
    }
}

fn error(name: &str, message: String, expected: &str) -> Problems {
    Problems::one(Problem::new("series", name, 0, "", message, expected))
}

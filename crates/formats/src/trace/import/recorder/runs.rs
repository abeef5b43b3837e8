//! Splits the attempts of a file into the runs of the recorded command.

use std::collections::BTreeMap;

use super::row::{Attempt, ReplyChoice};
use crate::engine::Time;
use crate::trace::series::{Axes, Launch, ReplyCounts};

/// The attempts of one run, in the order of their starts. There is at least one.
pub(super) struct Run {
    pub(super) name: String,
    pub(super) attempts: Vec<Attempt>,
}

/// Returns the runs in the order of their first rows. A single run is named `stem`, and others as in `debate-n4`.
pub(super) fn split(stem: &str, attempts: Vec<Attempt>) -> Vec<Run> {
    let mut positions: BTreeMap<(Option<Time>, Option<u32>, Axes), usize> = BTreeMap::new();
    let mut runs: Vec<Run> = Vec::new();
    for attempt in attempts {
        let position = positions.entry((attempt.run_start, attempt.size, attempt.axes.clone())).or_insert(runs.len());
        if runs.get(*position).is_some_and(|run| run.starts_again_with(&attempt)) {
            *position = runs.len();
        }
        if *position == runs.len() {
            runs.push(Run { name: stem.to_owned(), attempts: Vec::new() });
        }
        runs[*position].attempts.push(attempt);
    }

    let has_several = runs.len() > 1;
    let mut runs_by_size: BTreeMap<Option<u32>, usize> = BTreeMap::new();
    for run in &mut runs {
        run.attempts.sort_by_key(|attempt| (attempt.start, attempt.end));
        let size = run.attempts[0].size;
        let repeat = runs_by_size.entry(size).or_default();
        *repeat += 1;
        match size {
            _ if !has_several => {}
            Some(size) if *repeat == 1 => run.name = format!("{stem}-n{size}"),
            Some(size) => run.name = format!("{stem}-n{size}-{repeat}"),
            None => run.name = format!("{stem}-{repeat}"),
        }
    }
    runs
}

impl Run {
    /// Returns true if a row repeats the first one, as it does where a file was appended twice. The copy must not double
    /// the calls of the run.
    fn starts_again_with(&self, attempt: &Attempt) -> bool {
        let [first, _, ..] = &self.attempts[..] else { return false };
        let is_copy = first.start == attempt.start && first.end == attempt.end && first.task == attempt.task;
        is_copy && first.thread == attempt.thread && attempt.run_start.is_some()
    }

    /// Returns the number of rows that were written for this run, if the file has fewer.
    pub(super) fn rows_before_loss(&self) -> Option<usize> {
        let written = self.attempts.iter().find_map(|attempt| attempt.run_rows)? as usize;
        (self.attempts.len() < written).then_some(written)
    }

    pub(super) fn launch(&self) -> Launch {
        let mut rehearsed: Option<ReplyCounts> = None;
        for choice in self.attempts.iter().filter_map(|attempt| attempt.rehearsed) {
            let counts = rehearsed.get_or_insert_default();
            match choice {
                ReplyChoice::Exact => counts.exact += 1,
                ReplyChoice::Similar => counts.similar += 1,
                ReplyChoice::Borrowed => counts.borrowed += 1,
            }
        }

        let first = &self.attempts[0];
        Launch {
            size: first.size,
            before_calls_us: first.run_start.map(|start| first.start.as_us().saturating_sub(start.as_us())),
            duration_us: self.attempts.iter().find_map(|attempt| attempt.run_duration).map(Time::as_us),
            cpu_us: first.run_cpu.map(Time::as_us),
            ending: first.ending,
            rehearsed,
            recorded_peak: first.recorded_peak,
            recorded_size: first.recorded_size,
            has_unseen_calls: first.has_unseen_calls,
            starts_with_new_request: matches!(first.rehearsed, Some(ReplyChoice::Similar | ReplyChoice::Borrowed)),
            program: first.program,
            clock: first.clock,
            is_exact: first.is_exact,
            queued_us: first.queued.map(Time::as_us),
            queued_outside_us: first.queued_outside.map(Time::as_us),
        }
    }
}

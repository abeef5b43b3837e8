//! Shows the progress of a rehearsal, saves its runs, and collects the reasons of those that have no result.

use std::path::Path;

use super::output::Output;
use super::{clock, distrust, remarks};
use crate::cli::recordings::record::output::what_is_kept;
use crate::cli::secrets;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::cli::terminal::progress::Progress;
use crate::problem::plural;
use crate::replies::ReplyFile;
use crate::report::sweeps::measured_series::MissingRun;
use crate::runner::{ClockRemark, Combination, Event, News, Outcome, Remark, Run};

/// The reasons of this many runs without a result are printed.
const MAX_SHOWN_FAILURES: usize = 10;

pub(super) struct Listener<'a, 'path> {
    console: &'a Console,
    replies: &'a ReplyFile,
    output: &'a mut Output<'path>,
    progress: Progress,
    /// Each is given once.
    clock_remarks: Vec<ClockRemark>,
    failures: Vec<String>,
    unshown_failures: usize,
    interrupted_at: Option<Combination>,
}

impl<'a, 'path> Listener<'a, 'path> {
    pub(super) fn new(
        console: &'a Console,
        replies: &'a ReplyFile,
        output: &'a mut Output<'path>,
        runs: usize,
    ) -> Self {
        Listener {
            console,
            replies,
            output,
            progress: Progress::by_program_runs(console, runs),
            clock_remarks: Vec::new(),
            failures: Vec::new(),
            unshown_failures: 0,
            interrupted_at: None,
        }
    }

    pub(super) fn handle(&mut self, event: Event<'_>) -> CommandResult {
        match event {
            Event::Running(position, combination, news) => self.show(position, combination, news),
            Event::Finished(combination, run) => self.add_run(combination, run)?,
            Event::Restarted => {
                self.failures.clear();
                self.unshown_failures = 0;
                self.output.discard_runs()?;
            }
        }
        Ok(())
    }

    fn show(&mut self, position: usize, combination: &Combination, news: News) {
        match news {
            News::Started => self.progress.start_run(position, combination),
            News::Answered(calls) => self.progress.count_calls(combination, calls),
            News::Probing(size) => self.progress.start_extra_run(size),
            News::Output(line) => self.console.verbose(&line),
            News::Clock(remark) if self.clock_remarks.contains(&remark) => {}
            News::Clock(remark) => {
                self.console.tell(clock::note(&remark));
                self.clock_remarks.push(remark);
            }
        }
    }

    fn add_run(&mut self, combination: &Combination, run: Run) -> CommandResult {
        let is_exact = matches!(&run.outcome, Outcome::Finished(calls) if calls.label.is_some_and(|run| run.is_exact));
        for remark in &run.remarks {
            for note in remarks::notes(combination, remark) {
                self.console.tell(note);
            }
            if let Remark::NotRepeated(difference) = remark {
                self.add_failure(remarks::describe_repeat(combination, difference.as_ref(), is_exact));
            }
        }

        if let Outcome::Distrusted(reason) = &run.outcome {
            // The reason may quote the program's output, and goes into reports.
            let reason = distrust::reason(reason, combination, self.replies);
            let reason = secrets::of_program().blanked(&reason).unwrap_or(reason);
            self.output.missing.push(MissingRun { size: combination.size(), axes: combination.axes.clone(), reason });
        }
        match run.outcome {
            Outcome::Finished(calls) => self.output.add(combination, *calls)?,
            Outcome::Interrupted => self.interrupted_at = Some(combination.clone()),
            Outcome::Distrusted(reason) if reason.may_have_reached_provider() => {
                self.failures.push(distrust::describe(&reason, combination, self.replies));
            }
            Outcome::Distrusted(reason) => self.add_failure(distrust::describe(&reason, combination, self.replies)),
        }
        Ok(())
    }

    fn add_failure(&mut self, text: String) {
        if self.failures.len() < MAX_SHOWN_FAILURES {
            self.failures.push(text);
        } else {
            self.unshown_failures += 1;
        }
    }

    /// Saves the runs at `path`, whatever the `result` of the rehearsal is. Returns what has gone wrong in them.
    pub(super) fn finish(mut self, path: &Path, result: CommandResult) -> Result<Vec<String>, Failure> {
        self.progress.finish();
        self.output.save().and(result)?;

        if self.unshown_failures > 0 {
            self.failures.push(format!("No result in {}.", plural(self.unshown_failures, "more run")));
        }
        let Some(at) = self.interrupted_at else { return Ok(self.failures) };
        self.failures.push(format!("Interrupted at {at}. {}", what_is_kept(path, self.output.runs.len())));
        Err(Failure::Interrupted(self.failures.join("\n")))
    }
}

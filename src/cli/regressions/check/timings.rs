//! Checks a table of measured timings against its baseline.

use std::path::{Path, PathBuf};

use super::job::CheckCommand;
use super::reconcile::baseline_error;
use super::repository::path_from_root;
use crate::cli::regressions::baseline::command_lines::repeat_record_command;
use crate::cli::regressions::timings_input::{DECIMAL, TimingsInput, read_like};
use crate::cli::terminal::console::{Console, Failure};
use crate::experiment::baseline::judging::Verdict;
use crate::experiment::baseline::timings::{
    CurveTimings, MatchedTable, TimingComparison, TimingFinding, TimingTable, TimingTolerances,
};
use crate::experiment::baseline::{Overall, RecordedBaseline, Settings};
use crate::problem::{Note, one_line, plural};
use crate::report::checks::result::CheckResult;
use crate::report::checks::timings as words;
use crate::report::listed;

/// A table to check, with the table of its baseline.
pub(super) struct TimingsJob {
    name: String,
    source: String,
    baseline: PathBuf,
    recorded: TimingTable,
    now: TimingsInput<MatchedTable>,
    /// The command that records the baseline again.
    record: String,
}

impl TimingsJob {
    /// Reads the table at `source` as the baseline at `path` was read. `recorded` is the table in `stored`.
    pub(super) fn open(
        command: &CheckCommand,
        source: &str,
        path: &Path,
        stored: &RecordedBaseline,
        recorded: &TimingTable,
    ) -> Result<TimingsJob, Failure> {
        if !Path::new(source).exists() {
            let record = repeat_record_command(stored, path, "NEW_PATH");
            let expected = format!("the benchmark to write it before the check. If it has moved: {record}");
            return Err(baseline_error(
                "baseline-scenario",
                path,
                format!("its table {source} does not exist"),
                expected,
            ));
        }

        let mut options = stored.details.import.clone();
        options.extend(command.flags.to_stored().remove_entry(DECIMAL));
        let recorded = recorded.clone().upgraded(options.contains_key("--by"));
        let record = repeat_record_command(stored, path, source);
        Ok(TimingsJob {
            name: stored.scenario.clone(),
            source: source.to_owned(),
            baseline: path.to_owned(),
            now: read_like(source, &options, &recorded, &record)?,
            recorded,
            record,
        })
    }

    pub(super) fn run(&self, console: &Console, command: &CheckCommand, settings: &Settings) -> CheckResult {
        // `record` has already said how the table is read.
        for warning in self.now.notes.iter().filter(|note| note.is_warning()) {
            console.tell(warning.clone());
        }

        let comparison = self.compare(TimingTolerances::new(&settings.tolerances));
        let verdict = Verdict::from_timings(comparison.clone(), command.allowed());
        let runs = self.recorded.fewest_runs();
        let mut result = CheckResult::new(verdict, &self.name, &self.source, Some(&self.baseline), runs);
        result.repository_path = path_from_root(&self.source);
        result.add_input_warnings(&self.now.notes);

        // The reports count these runs themselves, but scripts look for the warning by its code.
        let failed_runs = comparison.failures.total.failed[1] + comparison.failures.in_new_curves;
        if failed_runs > 0 {
            console.tell(Note::warning("rows-left-out", format!("left out {}", plural(failed_runs, "failed run"))));
        }

        let unchecked = words::not_checked(&comparison);
        for (name, reason) in &unchecked {
            result.skip(name, reason);
        }
        result.mentions.extend(words::describe_unchecked(&unchecked));

        for [before, now] in &self.now.table.edited_labels {
            result.notes.push(format!(
                "{}: \"{}\" is compared with the recorded \"{}\"",
                self.name,
                one_line(now),
                one_line(before)
            ));
        }
        self.annotate_failures(&comparison, &mut result);
        if command.allow_better {
            for warning in words::lost_speedups(&comparison) {
                result.annotate(format!("{}: {warning}", self.name));
            }
        }

        let strict = false;
        match comparison.overall(command.allow_better, strict) {
            Overall::Pass => self.add_cautions(&comparison, &mut result),
            Overall::Inconclusive => result.warn(format!("{}: {}", self.name, self.advice_on_doubt(&comparison))),
            // A table without finished runs cannot be recorded.
            Overall::Fail if comparison.curves.iter().all(|curve| curve.sizes.is_empty()) => {}
            Overall::Fail => {
                result
                    .advice
                    .push(format!("if the change is intended, run this and commit the result: {}", self.record));
            }
        }
        result
    }

    fn compare(&self, tolerances: TimingTolerances) -> TimingComparison {
        TimingComparison::new(&self.recorded, &self.now.table, tolerances)
    }

    /// Points out the failed runs that the verdict does not explain.
    fn annotate_failures(&self, comparison: &TimingComparison, result: &mut CheckResult) {
        let name = &self.name;
        let failures = &comparison.failures;
        if !failures.is_worse && failures.total.has_risen() {
            result.annotate(format!("{name}: more runs failed than in the baseline, but too few to rule out chance"));
        }
        if failures.in_new_curves > 0 {
            result.annotate(format!(
                "{name}: {} failed in curves that are not checked",
                plural(failures.in_new_curves, "run")
            ));
        }
    }

    /// Adds what a reviewer should know about a check that has passed.
    fn add_cautions(&self, comparison: &TimingComparison, result: &mut CheckResult) {
        let name = &self.name;
        if comparison.is_identical {
            result.annotate(format!("{name}: real timings always vary, so the benchmark may not have run again"));
            return;
        }

        let tolerances = comparison.tolerances;
        // Another machine does not explain a change in scaling.
        if tolerances.time.is_none()
            && let Some((curve, level)) = comparison.shifted_curve()
            && curve.findings.is_empty()
        {
            let way = if level.estimate > 0.0 { "slower" } else { "faster" };
            result.annotate(format!(
                "{name}: a {way} machine or provider would explain the {way} runs; to check the time too, add --tolerance 10%"
            ));
        }

        let by_default = self.compare(TimingTolerances { speedup: None, ..tolerances });
        let strict = false;
        if by_default.overall(result.allowed.better, strict) != Overall::Pass {
            result.mentions.push("this needed a wider tolerance than the default".to_owned());
        }
    }

    /// Says how the next check can decide.
    fn advice_on_doubt(&self, comparison: &TimingComparison) -> String {
        let record = &self.record;
        if comparison.lacks_recorded_times {
            return format!("record the baseline again: {record}");
        }
        if !self.now.table.unrecorded_columns.is_empty() {
            let columns = listed(&self.now.table.unrecorded_columns);
            return format!(
                "the rows now differ by {columns}, which the baseline has not stored; record it again: {record}"
            );
        }
        if comparison.curves.iter().any(|curve| curve.findings.contains(&TimingFinding::MissingRuns)) {
            return format!("measure everything that was recorded, or record the baseline again: {record}");
        }

        if comparison.curves.iter().any(|curve| curve.findings.contains(&TimingFinding::MuchSlower)) {
            return format!(
                "the program or the machine is slower. To decide, measure the old and the new program on one machine; \
                 to accept the times: {record}"
            );
        }

        let runs = comparison.runs_needed();
        if self.recorded.fewest_runs() >= runs || comparison.curves.iter().any(CurveTimings::needs_repeats) {
            return format!("to decide, run each size {runs} times");
        }
        format!("to decide, run each size {runs} times, before and after the change, and record the baseline again")
    }
}

/// Returns the options of a check that have no effect on measured timings.
pub(super) fn unused_options(command: &CheckCommand, settings: &Settings) -> Vec<String> {
    let mut unused: Vec<String> = command.flags.to_stored().into_keys().filter(|option| option != DECIMAL).collect();
    for (metric, _) in &settings.tolerances {
        if ![TimingTolerances::SPEEDUP, TimingTolerances::TIME].contains(&metric.as_str()) {
            unused.push(format!("the tolerance of {metric}"));
        }
    }
    if settings.max_replications.is_some() {
        unused.push("--max-reps".to_owned());
    }
    unused
}

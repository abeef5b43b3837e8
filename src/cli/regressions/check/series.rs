//! Checks a series against its baseline, size by size.

use std::path::{Path, PathBuf};

use super::job::CheckCommand;
use super::reconcile::baseline_error;
use super::repository::path_from_root;
use super::rerun::note_gaps;
use crate::cli::regressions::baseline::command_lines::repeat_record_command;
use crate::cli::regressions::series_input::SeriesInput;
use crate::cli::terminal::console::{Console, Failure};
use crate::experiment::baseline::judging::Verdict;
use crate::experiment::baseline::requests::Tolerances;
use crate::experiment::baseline::run::{RunDoubt, RunMetricKind, SeriesComparison, SeriesRecord};
use crate::experiment::baseline::{FAILED_REQUESTS, Overall, RecordedBaseline, Settings};
use crate::report::checks::recorded_time;
use crate::report::checks::result::CheckResult;
use crate::report::checks::series::{SeriesWords, team, teams, time_of};
use crate::report::checks::terms::{older_model, outdated_built_ins};

const NOT_STRICT: bool = false;

/// A series to check, with the series of its baseline.
pub(super) struct SeriesJob {
    name: String,
    source: String,
    baseline: PathBuf,
    recorded: SeriesRecord,
    now: SeriesInput,
    /// Names the built-in prices that have changed since the baseline.
    outdated_prices: Option<String>,
    /// The model that recorded the baseline, unless it is the present one.
    older_model: Option<u32>,
    /// The command that records the baseline again.
    record: String,
}

impl SeriesJob {
    /// Reads `source` for comparison with the baseline at `path`. Returns `None` if neither is a series.
    pub(super) fn open(
        command: &CheckCommand,
        source: &str,
        path: &Path,
        stored: &RecordedBaseline,
    ) -> Result<Option<SeriesJob>, Failure> {
        let record = repeat_record_command(stored, path, source);
        let recorded = stored.details.series.as_ref();
        let writer =
            if recorded.is_some_and(|series| series.rehearsed) { "brooks rehearse" } else { "brooks record -n" };
        if recorded.is_some() && !Path::new(source).exists() {
            let message = format!("its recording {source} does not exist");
            let record = repeat_record_command(stored, path, "NEW_PATH");
            let expected = format!("{writer} to write it before the check. If it has moved: {record}");
            return Err(baseline_error("baseline-scenario", path, message, expected));
        }

        match (recorded, SeriesInput::read(source, command.prices(Some(stored)), &command.flags, Some(stored))?) {
            (None, None) => Ok(None),
            (Some(recorded), Some(now)) if recorded.rehearsed == now.record.rehearsed => Ok(Some(SeriesJob {
                name: stored.scenario.clone(),
                source: source.to_owned(),
                baseline: path.to_owned(),
                recorded: if stored.is_reread(&now.details()) { now.record.clone() } else { recorded.clone() },
                now,
                outdated_prices: outdated_built_ins(&stored.details.built_in),
                older_model: stored.older_model(),
                record,
            })),
            (recorded, now) => {
                let [before, now] = [recorded, now.as_ref().map(|now| &now.record)].map(describe_kind);
                let message = format!("is the baseline of {before}, which cannot be compared with {source}, {now}");
                let expected = format!("a recording of the same kind, or a new baseline: {record}");
                Err(baseline_error("baseline-scenario", path, message, expected))
            }
        }
    }

    pub(super) fn run(&self, console: &Console, command: &CheckCommand, settings: &Settings) -> CheckResult {
        for warning in self.now.notes.iter().filter(|note| note.is_warning()) {
            console.tell(warning.clone());
        }

        let series = self.compare(settings.tolerances.clone());
        let verdict = Verdict::from_series(series.clone(), command.allowed());
        let runs = self.recorded.fewest_runs();
        let mut result = CheckResult::new(verdict, &self.name, &self.source, Some(&self.baseline), runs);
        result.repository_path = path_from_root(&self.source);
        result.add_input_warnings(&self.now.notes);
        if let Some(model) = self.older_model {
            result.notes.push(format!("{}: {}", self.name, older_model(model, &self.record)));
        }

        let words = SeriesWords { series: &series, allows_better: command.allow_better };
        self.note_omissions(words, settings, &mut result);
        match series.overall(command.allow_better, NOT_STRICT) {
            Overall::Pass => self.add_cautions(words, &mut result),
            Overall::Inconclusive => result.warn(format!("{}: to decide, {}", self.name, self.advice_on_doubt(words))),
            Overall::Fail => {
                result
                    .advice
                    .push(format!("if the change is intended, run this and commit the result: {}", self.record));
            }
        }
        result
    }

    fn compare(&self, tolerances: Vec<(String, f64)>) -> SeriesComparison {
        SeriesComparison::new([&self.recorded, &self.now.record], &Tolerances(tolerances))
    }

    /// Notes the sizes, the costs and the options that the comparison leaves out.
    fn note_omissions(&self, words: SeriesWords<'_>, settings: &Settings, result: &mut CheckResult) {
        let name = &self.name;
        let new_sizes = &words.series.new_sizes;
        for size in new_sizes {
            result.skip(&team(size), "not in the baseline");
        }
        if !new_sizes.is_empty() {
            result.mentions.push(format!("not checked: {}", teams(new_sizes)));
        }

        if let Some(worst) = words.worst() {
            note_gaps(&worst.run, result);
        }
        if let Some(outdated) = &self.outdated_prices {
            result.notes.push(format!(
                "{name}: checked with {outdated}, as recorded; brooks has newer values. To use them: {}",
                self.record
            ));
        }

        for (metric, _) in &settings.tolerances {
            if !RunMetricKind::ALL.iter().any(|kind| kind.key() == metric) && metric != FAILED_REQUESTS {
                result.notes.push(format!("{name}: the tolerance of {metric} has no effect on a series"));
            }
        }
        if settings.max_replications.is_some() {
            result.notes.push(format!("{name}: --max-reps has no effect on a series"));
        }
    }

    /// Adds what a reviewer should know about a check that has passed.
    fn add_cautions(&self, words: SeriesWords<'_>, result: &mut CheckResult) {
        let name = &self.name;
        let series = words.series;
        if series.is_copy() {
            result.annotate(format!("{name}: measured times always vary, so the program may not have run again"));
            return;
        }

        for size in &series.sizes {
            let time = time_of(size);
            let is_judged = size.run.metric(RunMetricKind::Time).is_some_and(|metric| metric.tolerance.is_some());
            if time.is_much_longer() && !is_judged {
                result.warn(format!(
                    "warning: {name}: at {}, {}; the time is not judged, unless you add --tolerance 10%",
                    team(&size.point),
                    recorded_time::describe(time)
                ));
            }
        }

        if self.compare(Vec::new()).overall(words.allows_better, NOT_STRICT) != Overall::Pass {
            result.mentions.push("this needed a wider tolerance than the default".to_owned());
        }
    }

    /// Says how the next check can decide.
    fn advice_on_doubt(&self, words: SeriesWords<'_>) -> String {
        // A team cannot be given more tasks, which is the advice for a logged run.
        let doubt = words.leading_size().and_then(|size| size.run.decisive(words.allows_better)?.doubt);
        if matches!(doubt, Some(RunDoubt::FewTasks | RunDoubt::OtherSize | RunDoubt::Suspected | RunDoubt::Noisy)) {
            return "record the program with --replies, and make the baseline from the output of brooks rehearse, \
                    whose replies do not vary"
                .to_owned();
        }
        let advice = words.leading_size().and_then(|size| words.at(size).advice());
        advice.unwrap_or_else(|| format!("run every size of the baseline, or record it again: {}", self.record))
    }
}

fn describe_kind(series: Option<&SeriesRecord>) -> &'static str {
    match series {
        Some(series) if series.rehearsed => "a rehearsal",
        Some(_) => "a series of real runs",
        None => "a single real run or a scenario",
    }
}

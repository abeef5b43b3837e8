//! Makes the baseline of a series, and describes it.

use std::collections::BTreeSet;
use std::path::Path;

use serde_json::json;

use super::new_baseline::compared_amounts;
use super::record_timings::without_points;
use crate::cli::args::Format;
use crate::cli::regressions::baseline::args::RecordArgs;
use crate::cli::regressions::series_input::SeriesInput;
use crate::cli::regressions::timings_detection::name_of;
use crate::cli::terminal::console::{Console, Failure, command};
use crate::experiment::baseline::file;
use crate::experiment::baseline::run::{RunComparison, RunMetricKind, RunRecord, SizeRecord};
use crate::problem::{Note, one_line};
use crate::report::checks::series::teams;
use crate::report::document::Document;
use crate::report::render::number;

/// The baseline of a series, before it is written.
pub(super) struct SeriesBaseline {
    pub(super) name: String,
    pub(super) contents: String,
    input: SeriesInput,
}

impl SeriesBaseline {
    pub(super) fn new(args: &RecordArgs, input: SeriesInput) -> Result<SeriesBaseline, Failure> {
        let path = &args.scenario.scenario;
        let options = [
            ("-n", args.scenario.agents.is_some()),
            ("-a", args.architecture.is_some()),
            ("--set", !args.scenario.set.is_empty()),
            ("--reps", args.reps.is_some()),
        ];
        if let Some((option, _)) = options.into_iter().find(|(_, is_given)| *is_given) {
            return Err(Failure::Usage(format!(
                "{option} does not apply to {path}: the baseline of a series holds its measured runs, and simulates \
                 nothing"
            )));
        }

        let name = name_of(path);
        let contents = file::write(&without_points(&name, path, input.details()));
        Ok(SeriesBaseline { name, contents, input })
    }

    /// Reports the baseline, which has been written to `path`. `check` is the command that checks it.
    pub(super) fn print(&self, console: &Console, path: &Path, check: &str) {
        for note in &self.input.notes {
            console.tell(note.clone());
        }
        if self.input.may_repeat_recorded_team {
            let text = "the model's replies may set the size, and then every size of this baseline repeats the \
                        recorded team. To rule that out, record each size: brooks record -n SIZES --replies FILE";
            console.tell(Note::warning("rehearsal", text));
        }
        if console.format == Format::Json {
            console.print_document(None, &command(), self.to_json(path));
            return;
        }

        let footer = crate::report::footer_without_seed(&command());
        console.show(Document::default().lines(self.describe(check)).gap().footer(&footer));
    }

    fn sizes(&self) -> Vec<u32> {
        let sizes: BTreeSet<u32> = self.input.record.sizes.iter().map(|size| size.size).collect();
        sizes.into_iter().collect()
    }

    fn to_json(&self, path: &Path) -> serde_json::Value {
        let series = &self.input.record;
        let time = if series.rehearsed { RunMetricKind::Time } else { RunMetricKind::Concurrency };
        let held = [time, RunMetricKind::Calls, RunMetricKind::Cost, RunMetricKind::Completed].map(RunMetricKind::key);
        json!({
            "baseline": path.display().to_string(), "scenario": self.name, "points": series.sizes.len(),
            "replications": series.fewest_runs(), "bytes": self.contents.len(), "held": held,
            "requests": 0, "reach_percent": null, "too_few_sizes": false, "not_recorded": [],
            "sizes": self.sizes(), "rehearsed": series.rehearsed,
        })
    }

    fn describe(&self, check: &str) -> Vec<String> {
        let series = &self.input.record;
        let name = one_line(&self.name);
        let sizes = teams(&series.sizes.iter().map(SizeRecord::point).collect::<Vec<_>>());
        let kilobytes = self.contents.len().div_ceil(1000);
        let compared = compared_amounts(series.sizes.iter().flat_map(|size| &size.runs));
        if series.rehearsed {
            let tolerance = number::percent(RunComparison::REHEARSAL_TOLERANCE);
            let slack = RunComparison::REHEARSAL_SLACK_S;
            return vec![
                format!("recorded {name}: a rehearsal with {sizes}, {kilobytes} kB"),
                format!("A check compares the time, {compared} at each size."),
                format!("The time may change by {tolerance}, or by {slack} s if that is more."),
                format!("Commit the file and the replies. In CI, rehearse again and run {check}."),
            ];
        }

        let mut lines = vec![
            format!("recorded {name}: real runs with {sizes}, {kilobytes} kB"),
            format!("A check compares the concurrency, {compared} at each size."),
            "Slower calls pass, because a provider's speed varies; check --tolerance 10% gates the time too."
                .to_owned(),
        ];
        let fewest = RunRecord::FEWEST_TASKS;
        if series.sizes.iter().any(|size| size.task_count() < fewest) {
            lines.push(format!(
                "With a real model, a size of under {fewest} tasks can fail a check, but cannot pass it."
            ));
            lines.push(
                "For CI, record with --replies, and make the baseline from the output of brooks rehearse.".to_owned(),
            );
        } else {
            lines.push(format!("Commit the file. In CI, record the same sizes again and run {check}."));
        }
        lines
    }
}

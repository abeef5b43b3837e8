//! Describes the baseline of a simulation after it has been recorded.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;

use serde_json::json;

use super::command_lines::check_command;
use crate::cli::args::Format;
use crate::cli::regressions::unrecorded::Unrecorded;
use crate::cli::terminal::console::{Console, repeat};
use crate::experiment::baseline::curve::FEWEST_SIZES;
use crate::experiment::baseline::run::RunRecord;
use crate::experiment::baseline::{BaselineKind, Held, InputDetails, RecordedBaseline};
use crate::problem::{one_line, plural};
use crate::report::checks::metrics::metric_names;
use crate::report::document::Document;
use crate::report::render::number;
use crate::report::wording::ending;
use crate::trace::series::ProgramEnding;

/// A check of fewer requests than this rarely passes, so `record` advises recording well above this number.
const FEW_REQUESTS: usize = 30;

/// Lists what a check of these runs can compare, besides their concurrency or time.
pub(super) fn compared_amounts<'a>(mut runs: impl Iterator<Item = &'a RunRecord> + Clone) -> &'static str {
    if runs.clone().any(RunRecord::has_cost) {
        "calls, cost and failures"
    } else if runs.any(RunRecord::has_tokens) {
        "calls, tokens and failures"
    } else {
        "calls and failures (not the cost)"
    }
}

/// A baseline that has just been written, with the figures that `record` reports about it.
pub(super) struct NewBaseline<'a> {
    pub(super) path: &'a Path,
    pub(super) results: &'a RecordedBaseline,
    pub(super) details: &'a InputDetails,
    /// The number of runs per point.
    pub(super) replications: u64,
    /// The size of the file.
    pub(super) bytes: usize,
    /// The metrics that a check will compare, with their tolerances.
    pub(super) held: Vec<Held>,
    /// The smallest relative change in time that a check with another seed detects at every point.
    pub(super) detectable_change: Option<f64>,
    pub(super) unrecorded: Unrecorded,
    pub(super) is_workflow: bool,
    /// Set if no column of a log has the id of a request.
    pub(super) request_ids_advice: Option<String>,
}

impl NewBaseline<'_> {
    pub(super) fn print(&self, console: &Console) {
        if console.format == Format::Json {
            console.print_json(&self.to_json());
            return;
        }

        let mut text = if let Some(run) = &self.details.run {
            self.describe_run(run)
        } else if self.details.kind() == BaselineKind::Requests {
            self.describe_requests()
        } else {
            self.describe_sweep(console.verbose)
        };
        if let Some(sizes) = self.too_few_sizes() {
            let subject = if sizes == 1 { "One size is".to_owned() } else { format!("{sizes} sizes are") };
            let _ = writeln!(
                text,
                "{subject} too few for a curve, so a check will not compare its shape; record {FEWEST_SIZES} or more."
            );
        }
        if !self.unrecorded.is_empty() {
            let _ = writeln!(text, "Not recorded, and so not checked: {}.", self.unrecorded.describe());
        }
        let _ = writeln!(text, "Commit the file, and run {} in CI.", check_command(self.path));
        let seed = self.results.seed;
        console.show(Document::default().lines(text.lines()).gap().footer(&crate::report::footer(seed, &repeat(seed))));
    }

    /// Returns the number of recorded sizes, if they are too few for a curve that the user would expect.
    fn too_few_sizes(&self) -> Option<usize> {
        let sizes: BTreeSet<u32> = self.results.points.iter().map(|point| point.agents).collect();
        // A workflow often has just the concurrency at which it runs, and a recording is compared step by step.
        let is_single_workflow = self.is_workflow && sizes.len() == 1 && self.results.source.agents.is_none();
        let expects_curve =
            !is_single_workflow && self.details.kind() != BaselineKind::Requests && self.details.run.is_none();
        (expects_curve && sizes.len() < FEWEST_SIZES).then_some(sizes.len())
    }

    fn metrics(&self) -> Vec<&'static str> {
        self.held.iter().map(|held| held.metric).collect()
    }

    fn to_json(&self) -> serde_json::Value {
        let seed = self.results.seed;
        let mut document = crate::report::document(Some(seed), &repeat(seed));
        document["baseline"] = self.path.display().to_string().into();
        document["scenario"] = self.results.scenario.as_str().into();
        document["points"] = self.results.points.len().into();
        document["replications"] = self.replications.into();
        document["bytes"] = self.bytes.into();
        document["held"] = json!(self.metrics());
        document["requests"] = self.details.requests.len().into();
        if let Some(run) = &self.details.run {
            document["tasks"] = run.task_count().into();
        }
        document["reach_percent"] = json!(self.detectable_change.map(|fraction| 100.0 * fraction));
        document["too_few_sizes"] = self.too_few_sizes().is_some().into();
        document["not_recorded"] = json!(self.unrecorded.names());
        document
    }

    /// Describes a baseline of simulated runs, and how small a change it can detect.
    fn describe_sweep(&self, is_verbose: bool) -> String {
        let points = plural(self.results.points.len(), "point");
        let runs = number::count(self.replications);
        let kilobytes = self.bytes.div_ceil(1000);
        let mut text =
            format!("recorded {}: {points}, {runs} runs each, {kilobytes} kB\n", one_line(&self.results.scenario));
        if self.details.kind() == BaselineKind::Workflow {
            return text
                + "After an edit, a check simulates both versions, and compares the mean time, p95, cost and success \
                   of a request.\n";
        }

        let _ = writeln!(text, "A check compares {}.", metric_names(&self.metrics()));
        let tolerances = self.held.iter().map(|held| held.tolerance);
        let widest = tolerances.clone().fold(0.0, f64::max);
        if tolerances.fold(widest, f64::min) < widest {
            text += "A change within the scenario's tolerances passes.\n";
        } else if widest > 0.0 {
            let _ = writeln!(text, "A change of up to {} % passes.", number::plain(100.0 * widest));
        }

        if is_verbose && let Some(fraction) = self.detectable_change.filter(|fraction| *fraction > 0.0) {
            let _ = writeln!(
                text,
                "With another --seed, a check detects only changes in time of over {} % (raise --reps).",
                number::significant(100.0 * fraction)
            );
        }
        text
    }

    /// Describes a baseline of one logged run, and warns if its tasks may not suffice for a check.
    fn describe_run(&self, run: &RunRecord) -> String {
        let unit = if run.has_ids() { "task" } else { "call" };
        let workers = run.workers.map_or_default(|workers| format!(" on {}", plural(workers, "worker")));
        let compared = compared_amounts([run].into_iter());
        let mut text = format!(
            "recorded {}: {} ({} failed){workers}, {}, {} kB\n\
             A check compares the next run's concurrency, {compared}.\n\
             Slower calls pass, because a provider's speed varies; check --tolerance 10% gates the time too.\n",
            one_line(&self.results.scenario),
            plural(run.task_count(), unit),
            run.failed_tasks(),
            plural(self.results.points.len(), "point"),
            self.bytes.div_ceil(1000)
        );

        if let Some(unfinished) = run.ending.filter(|ending| *ending != ProgramEnding::SUCCESS) {
            let _ = writeln!(text, "The program {}, and a check expects the same.", ending::describe(unfinished));
        }
        if self.details.requests.len() > 1 {
            text += "It also compares the tasks step by step, as requests.\n";
        }
        if run.task_count() < RunRecord::FEWEST_TASKS {
            let fewest = RunRecord::FEWEST_TASKS;
            let subject = if run.task_count() > 1 { "Unless a mock repeats the replies, another" } else { "Another" };
            let _ = writeln!(text, "{subject} run needs {fewest} {unit}s to pass.");
            text += "The output of brooks rehearse can be checked however small it is.\n";
        }
        if let Some(advice) = &self.request_ids_advice
            && !run.has_ids()
        {
            let _ = writeln!(text, "The log counts as one job, because {advice}.");
        }
        text
    }

    /// Describes a baseline of an application's recorded requests, and warns if they may not suffice for a check.
    fn describe_requests(&self) -> String {
        let requests = &self.details.requests;
        let points = plural(self.results.points.len(), "point");
        let failed = requests.iter().filter(|request| request.failed).count();
        let mut text = format!(
            "recorded {}: {} ({failed} failed), {points}, {} kB\n\
             A check compares failures, calls, tokens, models, time and overlap, step by step.\n",
            one_line(&self.results.scenario),
            plural(requests.len(), "request"),
            self.bytes.div_ceil(1000)
        );
        if let Some(advice) = &self.request_ids_advice {
            let _ = writeln!(text, "A check can hardly decide, because {advice}.");
        } else if requests.len() < FEW_REQUESTS {
            text +=
                "Unless a mock repeats the replies, so few requests usually leave it undecided; record 50 or more.\n";
        }
        if requests.len() > 1 && requests.iter().all(|request| request.input.is_none()) {
            text +=
                "No root span has an input, so requests cannot be paired, and a check needs several times as many.\n";
        }
        text
    }
}

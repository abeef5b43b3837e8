//! Trace formats of `--trace-out`, inferred from the file extension.

use std::path::Path;

use crate::cli::terminal::console::Failure;
use crate::record::{Entry, Log};
use crate::simulation::Scenario;
use crate::spec::Spec;
use crate::trace::export::{chrome, otlp};
use crate::trace::{RunFacts, Trace, native, replay};

/// Format of a written run.
pub(in crate::cli) enum TraceFormat {
    Native,
    Chrome,
    Otlp,
}

impl TraceFormat {
    /// Infers the format from the file extension.
    pub(in crate::cli) fn from_path(path: &Path) -> Result<TraceFormat, Failure> {
        let name = path.to_string_lossy();
        if name.ends_with(".steps.jsonl") {
            Ok(TraceFormat::Native)
        } else if name.ends_with(".trace.json") {
            Ok(TraceFormat::Chrome)
        } else if name.ends_with(".otlp.jsonl") {
            Ok(TraceFormat::Otlp)
        } else {
            let expected =
                "expected .steps.jsonl (brooks), .trace.json (Chrome, Perfetto) or .otlp.jsonl (OpenTelemetry)";
            Err(Failure::Usage(format!(
                "--trace-out {name}: the format is inferred from the file extension: {expected}"
            )))
        }
    }

    /// Formats a simulated run. `scenario` has the graph of that run.
    pub(in crate::cli) fn write_simulated(&self, scenario: &Scenario, run: &RunFacts, log: &Log) -> String {
        let trace = || {
            let mut trace = Trace::of_run(run, log);
            trace.restore_failed_calls(scenario);
            let spec = Spec::of(scenario);
            if spec.has_tool_loops() {
                trace.warn_of_tool_loops();
            }
            // The log does not show which calls were billed at the prices of a stronger model.
            if spec.rules.hard_tasks.stronger.is_none() {
                trace.state_costs(scenario);
            }
            trace
        };
        match self {
            TraceFormat::Native => native::write(&trace()),
            TraceFormat::Chrome => chrome::write(run, log),
            TraceFormat::Otlp => otlp::write(&trace()),
        }
    }

    /// Returns a note if viewers of this format cannot show the waits of a simulated workflow.
    pub(in crate::cli) fn note_on_waits(&self, log: &Log) -> Option<&'static str> {
        let has_waits =
            log.workflow_lanes().is_some() && log.entries.iter().any(|entry| matches!(entry, Entry::Wait(_)));
        (has_waits && matches!(self, TraceFormat::Otlp)).then_some(
            "other programs show no waits: the wait for a worker is left out, and the wait for a tool or a server is \
             part of its span",
        )
    }

    /// Formats a recorded run and its replay.
    pub(in crate::cli) fn write_recorded(&self, trace: &Trace, log: &Log) -> String {
        match self {
            TraceFormat::Native => native::write(trace),
            TraceFormat::Chrome => chrome::write(&replay::run_facts(trace), log),
            TraceFormat::Otlp => otlp::write(trace),
        }
    }
}

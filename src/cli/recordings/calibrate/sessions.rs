//! Calibration on the logs of coding agents, for `brooks calibrate` and `brooks forecast --sessions`.

use std::collections::BTreeMap;
use std::path::PathBuf;

use serde_json::{Value, json};

use crate::cli::args::{CalibrateArgs, TraceArgs};
use crate::cli::input::traces;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::prediction::calibration::tool_loop::{self, LoggedSession, LoopCalibration};
use crate::problem::plural;
use crate::report::document::TableReport;
use crate::report::recordings::calibrate::tool_loop::LoopReport;
use crate::scenario::PriceFile;
use crate::trace::Trace;

/// The logs to learn from, and the number of logs left out for each reason.
#[derive(Default)]
pub(super) struct Logs {
    sessions: Vec<LoggedSession>,
    unused: BTreeMap<&'static str, usize>,
}

impl Logs {
    /// Adds a log, or counts it as left out if it has no timed call or is from a model other than `model`.
    pub(super) fn add(&mut self, trace: &Trace, model: Option<&str>) {
        match LoggedSession::of(trace) {
            Some(session) if model.is_none_or(|model| is_from_model(&session, trace, model)) => {
                self.sessions.push(session);
            }
            Some(_) => self.leave_out("of another model", 1),
            None => self.leave_out("without a timed model call", 1),
        }
    }

    pub(super) fn leave_out(&mut self, reason: &'static str, logs: usize) {
        if logs > 0 {
            *self.unused.entry(reason).or_default() += logs;
        }
    }

    /// Returns the number of logs, used or not.
    pub(super) fn count(&self) -> usize {
        self.sessions.len() + self.unused.values().sum::<usize>()
    }

    fn calibrate(&self, console: &Console, prices: &PriceFile) -> Result<LoopCalibration, Failure> {
        let unused = self.unused.iter().map(|(reason, logs)| format!("{} {reason}", plural(*logs, "log")));
        let unused = unused.collect::<Vec<_>>().join(", ");
        if !unused.is_empty() {
            if self.sessions.is_empty() {
                return Err(Failure::Usage(format!("no log can be learned from: {unused}")));
            }
            console.note(&format!("left out: {unused}"));
        }
        tool_loop::calibrate(&self.sessions, prices).map_err(Failure::Usage)
    }
}

fn is_from_model(session: &LoggedSession, trace: &Trace, model: &str) -> bool {
    session.model() == Some(model) || trace.label("model").as_deref() == Some(model)
}

/// Learns a profile from the logs in these files and folders. Invalid logs are reported and skipped.
pub(in crate::cli) fn learn(
    console: &Console,
    paths: &[PathBuf],
    columns: Option<String>,
    prices: &PriceFile,
) -> Result<LoopCalibration, Failure> {
    let mut logs = Logs::default();
    traces::each(
        console,
        &TraceArgs { traces: paths.to_vec(), skip_bad: true, columns, ..TraceArgs::default() },
        |trace| {
            logs.add(&trace, None);
            Ok(())
        },
    )?;
    logs.calibrate(console, prices)
}

/// Learns a profile, reports on it, and writes it if it passes the self-check.
pub(super) fn write(console: &Console, args: &CalibrateArgs, logs: &Logs, name: &str, origin: &str) -> CommandResult {
    let calibration = logs.calibrate(console, PriceFile::built_in())?;
    if calibration.passes() {
        let text =
            format!("name: {}\norigin: {}\n{}", Value::from(name), Value::from(origin), calibration.profile_yaml());
        console.write(&args.output, text.as_bytes())?;
    }

    let report = LoopReport { calibration: &calibration, file: &args.output.display().to_string() };
    let mut json = report.to_json();
    json["unused"] = logs.unused.iter().map(|(reason, runs)| json!({ "reason": reason, "runs": runs })).collect();
    let verdict = report.verdict();
    let method = report.details();
    let full = report.table();
    let subject = name.to_owned();
    let table = Some(full.clone());
    let report = TableReport { subject, verdict, table, full, method, json, ..TableReport::default() };
    console.emit_with_footer(&report, None, None)?;

    if calibration.passes() {
        Ok(())
    } else {
        Err(Failure::Finding(format!("the self-check failed: {}", calibration.failures())))
    }
}

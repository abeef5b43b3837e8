//! Classifies a run as a request of an application or as a session, and decides whether a whole recording counts as
//! an application.
//!
//! An *application* is a program that calls models to serve its users. Each of its runs serves one *request*.

use crate::problem::{Problem, Problems};
use crate::trace::hints;
use crate::trace::model::{Trace, TraceStep};
use crate::trace::workflow::{RequestRecord, is_of_application, is_workflow};

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum RunKind {
    /// A request of an application, with a model call or an attempt at one.
    Request,
    /// A session of a coding agent, a run of a team, or a simulation.
    Session,
    WithoutCalls,
}

impl RunKind {
    pub fn of(trace: &Trace) -> RunKind {
        if is_workflow(trace) {
            RunKind::Request
        } else if trace.steps.iter().any(TraceStep::is_call) {
            RunKind::Session
        } else {
            RunKind::WithoutCalls
        }
    }
}

/// Returns true for a request from a log that has at most a time stamp for each call.
pub fn lacks_durations(trace: &Trace) -> bool {
    trace.header.is_application() && trace.steps.iter().all(|step| step.start == step.end)
}

/// Refuses to simulate a log without durations, because the pauses between its time stamps would be mistaken for
/// work of the program.
pub fn require_durations(name: &str, traces: &[Trace]) -> Result<(), Problems> {
    if traces.is_empty() || !traces.iter().all(lacks_durations) {
        return Ok(());
    }
    Err(missing_durations(name))
}

/// Returns the refusal to simulate a log without durations.
pub fn missing_durations(name: &str) -> Problems {
    let message = "no call has a duration, so latency, concurrency and capacity cannot be predicted; `brooks replay` \
                   gives the tokens and costs of this log";
    let expected =
        "the times of calls; if columns have them, --columns start=NAME,end=NAME or start=NAME,duration=NAME";

    let mut problems = Problems::one(Problem::new("trace", name, 0, "", message, expected));
    problems.advise("--columns");
    problems
}

/// The runs of a recording, by kind.
#[derive(Clone, Copy, Default)]
pub struct RunCounts {
    pub all: usize,
    requests: usize,
    sessions: usize,
    /// Runs of an application that have no model call.
    application_runs_without_calls: usize,
}

impl RunCounts {
    pub fn add(&mut self, trace: &Trace) -> RunKind {
        let kind = RunKind::of(trace);
        self.all += 1;
        self.requests += usize::from(kind == RunKind::Request);
        self.sessions += usize::from(kind == RunKind::Session);
        self.application_runs_without_calls += usize::from(kind == RunKind::WithoutCalls && is_of_application(trace));
        kind
    }

    /// Refuses to advise on an application without model calls, because its tools would be mistaken for all its work.
    pub fn require_calls(self, name: &str) -> Result<(), Problems> {
        if self.application_runs_without_calls == 0 || self.has_calls() {
            return Ok(());
        }
        let message = "no model calls are recorded, so there is no work to simulate";
        let expected = format!("an export of whole traces, with the {}", hints::MODEL_CALLS);
        Err(Problems::one(Problem::new("trace", name, 0, "", message, &expected)))
    }

    /// Returns true if the runs as a whole count as an application: there are requests, and at least as many as
    /// sessions.
    pub fn is_application(self) -> bool {
        self.requests >= self.sessions.max(1)
    }

    /// Returns true if there are requests, and no sessions.
    pub fn are_all_requests(self) -> bool {
        self.requests > 0 && self.sessions == 0
    }

    pub fn has_calls(self) -> bool {
        self.requests + self.sessions > 0
    }
}

/// Takes the runs of a recording one by one, and keeps a record of each request, so that recordings can be compared.
#[derive(Default)]
pub struct ApplicationRuns {
    counts: RunCounts,
    /// The requests, each with the index of its run.
    requests: Vec<(usize, RequestRecord)>,
}

impl ApplicationRuns {
    pub fn add(&mut self, trace: &Trace) {
        let index = self.counts.all;
        let kind = self.counts.add(trace);
        if kind == RunKind::Session {
            return;
        }
        let request = RequestRecord::of(trace);
        // A run without calls counts as a request only if it failed or has an input. Other such runs, for example
        // health checks, would dilute the figures.
        let shows_request = request.failed || request.input.is_some();
        if kind == RunKind::Request || shows_request {
            self.requests.push((index, request));
        }
    }

    /// Returns the indices of the runs that are requests, and those requests; `None` if the runs do not come from an
    /// application.
    pub fn finish(self) -> Option<(Vec<usize>, Vec<RequestRecord>)> {
        self.counts.is_application().then(|| self.requests.into_iter().unzip())
    }
}

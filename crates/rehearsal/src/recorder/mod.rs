//! Turns the events of the hooks of `brooks record` into its file, which docs/reference/FORMATS.md describes.
//!
//! | step | file |
//! |---|---|
//! | parse an event | `event` |
//! | decide which stated limits are per minute | `limits` |
//! | leave out redirects, and the calls that a gateway passes on | `hops` |
//! | find the replies that a request quotes | `quotes` |
//! | find retries, and group the calls into tasks | `tasks` |
//! | group the calls into steps, and name them | `steps`, `step_traits` |
//! | place the calls for a file of replies | `places` |
//! | compare two runs | `difference` |
//! | write the rows, and sum them up | `rows`, `totals` |

mod call;
mod difference;
mod event;
mod hops;
mod limits;
mod places;
mod quotes;
mod rows;
mod step_traits;
mod steps;
mod tasks;
#[cfg(test)]
mod tests;
mod totals;

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Result as IoResult, Write};
use std::path::PathBuf;

use self::call::Call;
use self::event::{Event, Status};
use self::quotes::{QuoteSearch, ReplySample};
use self::tasks::Placement;
use crate::calls::{Axes, UsageReader};

pub use self::call::StepLabel;
pub use self::difference::{CallFacts, Difference};
pub use self::event::{Frame, ReplyMatch, UnrecordedApi};
pub use self::limits::{LimitKind, OtherLimit};
pub use self::places::CallPlace;
pub use self::rows::{OutsideCalls, RunLabel, starts_recording};
pub use self::steps::{MAX_OPENINGS, RehearsedSteps, StepNames, is_same_opening};
pub use self::totals::RecordedTotals;

/// Receives the events of the hooks, each a line of JSON.
pub type EventSink<'a> = &'a mut dyn FnMut(&[u8]);

/// What the hooks report besides calls.
#[derive(Clone, Debug, Default)]
pub struct HookReport {
    /// True if any process loaded a hook.
    pub is_loaded: bool,
    /// The libraries that were imported, but could not be hooked.
    pub unhooked: BTreeSet<String>,
    /// The number of failures inside the hooks, by the type and place of the error.
    pub failures: BTreeMap<String, usize>,
    /// The number of requests whose model is unknown.
    pub skipped: usize,
    /// The number of events that could not be read, as when a process was killed while writing.
    pub damaged: usize,
    /// The number of connections that a rehearsal refused, by host.
    pub refused: BTreeMap<String, usize>,
    /// The paths outside its copy to which a rehearsed program tried to write.
    pub refused_writes: BTreeSet<PathBuf>,
    /// The hosts that the program could not reach. A server on the same machine is written as `localhost:8000`.
    pub unreachable: BTreeSet<String>,
    /// The clients whose model calls the hooks cannot see.
    pub unseen: BTreeSet<String>,
    /// The hosts of the requests that were not for a model, with their ports unless those are the usual ones.
    pub called: BTreeSet<String>,
    pub unrecorded: BTreeSet<UnrecordedApi>,
    /// Why a hook could not write some of its events.
    pub loss: Option<LossCause>,
}

/// Why events are missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LossCause {
    FullFolder,
    NoDescriptor,
    Unknown,
}

/// The calls of one run of a program, grouped into tasks.
pub struct RecordedProgram {
    /// In order of start.
    calls: Vec<Call>,
    placements: Vec<Placement>,
    /// The stated limits that were left out, because they are not known to be per minute.
    ignored_limits: BTreeSet<LimitKind>,
    /// When the requests started that were left out as hops of other calls.
    hop_starts: Vec<f64>,
    pub hooks: HookReport,
    /// Only the caller knows when the command ran.
    pub label: Option<RunLabel>,
    /// The run's values on the other axes of a rehearsal.
    pub axes: Axes,
}

impl RecordedProgram {
    /// Reads the events of all hooks. The hashes of the requests are too large to keep, so `read_events` is called
    /// twice. It must pass the same lines in the same order.
    ///
    /// # Errors
    ///
    /// Those of `read_events`.
    pub fn from_events(
        read_usage: UsageReader,
        read_events: &mut dyn FnMut(EventSink<'_>) -> IoResult<()>,
    ) -> IoResult<RecordedProgram> {
        let mut hooks = HookReport::default();
        let mut found: Vec<(usize, Call, ReplySample)> = Vec::new();
        let mut served = BTreeSet::new();
        let mut is_port_open: BTreeMap<u32, bool> = BTreeMap::new();
        let mut line_count = 0;
        let mut sites = BTreeSet::new();
        read_events(&mut |line| {
            match Event::parse(line) {
                Some(Event::Call(event)) => {
                    found.push((line_count, Call::new(&event, &mut sites, read_usage), ReplySample::new(&event)));
                }
                Some(Event::Loaded(_)) => hooks.is_loaded = true,
                Some(Event::Unhooked(library)) => drop(hooks.unhooked.insert(library)),
                Some(Event::Failed(error)) => *hooks.failures.entry(error).or_default() += 1,
                Some(Event::Skipped(_)) => hooks.skipped += 1,
                Some(Event::Refused(host)) => *hooks.refused.entry(host).or_default() += 1,
                Some(Event::Unreachable(host)) => drop(hooks.unreachable.insert(host)),
                Some(Event::RefusedWrite(path)) => drop(hooks.refused_writes.insert(path)),
                Some(Event::Unseen(client)) => drop(hooks.unseen.insert(client)),
                Some(Event::Called(host)) => drop(hooks.called.insert(host)),
                Some(Event::OpenPort(port)) => drop(is_port_open.insert(port, true)),
                Some(Event::ClosedPort(port)) => drop(is_port_open.entry(port).or_default()),
                Some(Event::Serving(port)) => drop(served.insert(port)),
                Some(Event::Unrecorded(api)) => drop(hooks.unrecorded.insert(api)),
                None => hooks.damaged += 1,
            }
            line_count += 1;
        })?;

        // A program may try its own server before that has started.
        is_port_open.retain(|&port, &mut is_open| !is_open && served.iter().all(|own| own.port != port));
        hooks.unreachable.extend(is_port_open.into_keys().map(local_server));
        let own_ports: BTreeSet<u32> = served.iter().map(|own| own.port).collect();
        hooks.called.retain(|host| own_ports.iter().all(|port| !host.ends_with(&format!(":{port}"))));

        found.sort_by(|(_, one, _), (_, other, _)| one.order(other));
        let (mut requests, origins): (Vec<Call>, Vec<_>) =
            found.into_iter().map(|(line, call, reply)| (call, (line, reply))).unzip();
        let is_hop = hops::find(&mut requests, &served);

        let mut call_of_line = vec![None; line_count];
        let mut calls = Vec::with_capacity(requests.len());
        let mut replies = Vec::with_capacity(requests.len());
        let mut hop_starts = Vec::new();
        for ((call, (line, reply)), is_hop) in requests.into_iter().zip(origins).zip(is_hop) {
            if is_hop {
                hop_starts.push(call.start);
                continue;
            }
            call_of_line[line] = Some(calls.len());
            calls.push(call);
            replies.push(reply);
        }

        let mut search = QuoteSearch::new(&calls, replies);
        let mut call_of_line = call_of_line.into_iter();
        read_events(&mut |line| {
            if let Some(index) = call_of_line.next().flatten()
                && let Some(Event::Call(event)) = Event::parse(line)
            {
                search.add_request(index, &event.request);
            }
        })?;

        let placements = tasks::place(&calls, &search.finish());
        let stated = calls.iter_mut().map(|call| (call.model.as_str(), &mut call.limits)).collect();
        let ignored_limits = limits::keep_those_per_minute(stated);
        Ok(RecordedProgram { calls, placements, ignored_limits, hop_starts, hooks, label: None, axes: Axes::default() })
    }

    /// Returns true if no call was recorded.
    pub fn is_empty(&self) -> bool {
        self.calls.is_empty()
    }

    /// Counts the successful calls that no stand-in has answered.
    pub fn unrehearsed_answers(&self) -> usize {
        self.calls.iter().filter(|call| call.status.is_success() && call.rehearsed.is_none()).count()
    }

    /// Returns the summed durations of the calls that got a reply from a stand-in.
    pub fn rehearsed_seconds(&self) -> f64 {
        self.calls.iter().filter(|call| call.rehearsed.is_some()).map(|call| call.duration_s).sum()
    }

    /// Counts the calls that met a rate limit.
    pub fn rate_limited(&self) -> usize {
        self.calls.iter().filter(|call| call.status == Status::Http(429)).count()
    }

    /// Keeps the model that answered a call only if `has_own_price(answered, requested)`. The file is priced by it.
    pub fn keep_response_models(&mut self, has_own_price: &dyn Fn(&str, &str) -> bool) {
        for call in &mut self.calls {
            call.response_model.take_if(|answered| !has_own_price(answered, &call.model));
        }
    }

    /// Moves the calls from a program's own calendar, in which the run began at `start_date`, to that of the label.
    ///
    /// The times are rounded first, so that they do not depend on either date, and a call still ends when the next starts.
    pub fn move_to_start_of_label(&mut self, start_date: f64) {
        let start = self.label.map_or(start_date, |label| rows::rounded(label.start));
        for call in &mut self.calls {
            let [from, to] = [0.0, call.duration_s].map(|seconds| on_grid(call.start - start_date + seconds));
            call.start = start + from;
            call.duration_s = to - from;
        }
    }

    /// Returns the first call in which another run differs from this one.
    pub fn first_difference(&self, other: &RecordedProgram) -> Option<Difference> {
        difference::first(&self.calls, &other.calls)
    }

    /// Returns the number of calls, including those that failed.
    pub fn len(&self) -> usize {
        self.calls.len()
    }

    /// Gives each call its step. `names` has the steps of the earlier runs.
    pub fn name_steps(&mut self, names: &mut StepNames) {
        names.label(&mut self.calls, &RehearsedSteps::default());
    }

    /// Gives each call of a rehearsal the recorded step that it has taken, or else a new one.
    pub fn name_rehearsed_steps(&mut self, steps: &RehearsedSteps) {
        StepNames::default().label(&mut self.calls, steps);
    }

    /// Returns the place of each call, in order of start. Name the steps first.
    pub fn places(&self) -> Vec<CallPlace> {
        places::places(&self.calls, &self.placements)
    }

    /// Writes the file.
    ///
    /// # Errors
    ///
    /// Those of `out`.
    pub fn write(&self, out: &mut dyn Write) -> IoResult<()> {
        rows::write(&self.calls, &self.placements, self.label, &self.axes, &self.hooks.unseen, out)
    }

    /// Returns the figures of the summary.
    pub fn totals(&self) -> RecordedTotals {
        let totals = RecordedTotals::new(&self.calls, &self.placements, self.ignored_limits.clone());
        RecordedTotals {
            hop_starts: self.hop_starts.clone(),
            unreachable: self.hooks.unreachable.clone(),
            unseen: self.hooks.unseen.clone(),
            called: self.hooks.called.clone(),
            ..totals
        }
    }
}

/// Names a port of this machine, whichever of its addresses was used.
pub(crate) fn local_server(port: u32) -> String {
    format!("localhost:{port}")
}

/// Rounds as the rows do. A date is accurate to a quarter of a microsecond, so that error is removed first.
fn on_grid(seconds: f64) -> f64 {
    rows::rounded((seconds * 1e6).round() / 1e6)
}

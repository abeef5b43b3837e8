//! Counts the calls and tokens of a trace as the metrics of a simulated run count them.

use std::ops::AddAssign;

use crate::record::IncidentKind;
use crate::trace::model::{Operation, Trace, TraceStep};

/// Name of the operation of a failed attempt to call a model.
pub const API_ERROR: &str = "x.api_error";

/// The calls and tokens of some steps.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CallTotals {
    /// The calls that did not fail.
    pub calls: usize,
    /// The calls that were refused or ended in an error, with or without a reply.
    pub failed_calls: usize,
    /// All billed input, including that of failed calls and of embeddings.
    pub input_tokens: u64,
    pub output_tokens: u64,
}

impl CallTotals {
    pub fn new(trace: &Trace) -> CallTotals {
        CallTotals::of_steps(trace, &trace.steps)
    }

    /// Counts some of the steps of `trace`.
    pub fn of_steps<'a>(trace: &Trace, steps: impl IntoIterator<Item = &'a TraceStep>) -> CallTotals {
        let mut totals = CallTotals::default();
        for step in steps {
            // A simulated step holds all tries of its call, and has an incident for each one that failed.
            let failed_tries = step.incident_kinds().filter(|kind| kind.is_failed_call()).count();
            let has_failed = step.is_api_error(trace) || (step.is_call() && step.more().error.is_some());
            totals += CallTotals {
                calls: step.is_answered_call().into(),
                failed_calls: failed_tries.max(has_failed.into()),
                input_tokens: step.billed_input(),
                output_tokens: step.usage.output.unwrap_or(0).into(),
            };
        }
        totals
    }
}

impl AddAssign for CallTotals {
    fn add_assign(&mut self, other: CallTotals) {
        self.calls += other.calls;
        self.failed_calls += other.failed_calls;
        self.input_tokens += other.input_tokens;
        self.output_tokens += other.output_tokens;
    }
}

impl TraceStep {
    /// Returns true for a model call that did not fail.
    #[doc(hidden)]
    pub fn is_answered_call(&self) -> bool {
        self.is_call() && self.more().error.is_none() && !self.incident_kinds().any(IncidentKind::fails_step)
    }

    /// Returns true for a model call, and for an attempt at one that got no reply.
    pub(super) fn is_call_or_attempt(&self, trace: &Trace) -> bool {
        self.is_call() || self.is_api_error(trace)
    }

    fn is_api_error(&self, trace: &Trace) -> bool {
        matches!(self.operation, Operation::Other(name) if trace.name(name) == API_ERROR)
    }

    fn billed_input(&self) -> u64 {
        let embedded: u64 = self.embeddings().into_iter().map(|(_, tokens)| u64::from(tokens)).sum();
        u64::from(self.usage.input.unwrap_or(0)) + embedded
    }
}

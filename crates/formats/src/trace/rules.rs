//! The rules by which a recording is read. A baseline is comparable only with a recording that is read as its own was.

use serde_json::Value;

use crate::engine::Digest;
use crate::trace::model::{Header, Trace};
use crate::trace::pool::PoolLog;
use crate::trace::workflow::is_workflow;

/// Header key that asks for the former rules when a trace is turned into a workflow or into tasks.
const FORMER_RULES: &str = "x.former_rules";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[doc(hidden)]
pub enum ImportRules {
    #[default]
    Current,
    /// As in brooks 0.14.0. Claude's thinking is added to its output if the usage has Anthropic's counts of the cache.
    /// Gemini's tool use, audio and tier, Anthropic's compactions and the 12-hour cache are not read from the usage.
    ///
    /// In a recorder's file, the job decides a call's task, embeddings and any number of threads can be workers, a pause
    /// hides a barrier, and a stated size is ignored. Such a file is a table once another program has saved it.
    /// A failed call in `LiteLLM`'s log is merged with a success that has nearly the same times.
    Model15,
    /// As in brooks 0.13.0. The details of a usage object are not billed, a span with the status `failure` succeeds, and
    /// spans are never a pool.
    Model14,
    /// As in brooks 0.12.0. A pool needs task ids and several busy slots, and its refusals can only show a rate.
    /// Claude Code's stream-json is a plain table, and a model called `unknown` keeps that name.
    Model13,
    /// As in brooks 0.11.0. No table is a worker pool, a remote agent's call takes no time, and the file of a Claude
    /// Code subagent is known only by its name.
    Model12,
    /// As in brooks 0.10.0. A status is a failure only if it starts with one of four words, a mapped duration ignores the
    /// unit in its column's name, and a time between tokens may be guessed to be the duration.
    Model11,
    /// As in brooks 0.9.0. A column that a mapping names as the run id may also be guessed to identify a call.
    Model10,
    /// As in brooks 0.8.0. Times are not repaired, repeated rows stay, calls without a duration are left out, any model
    /// span around another is a wrapper, a run id is one request, and a workflow does not bill failed attempts.
    Model9,
    /// As `Model9`, but a mapping does not apply to a file of a known format.
    Model8,
}

impl ImportRules {
    /// Returns the rules of the releases with a model version.
    pub fn for_model(model: u32) -> ImportRules {
        match model {
            0..=8 => ImportRules::Model8,
            9 => ImportRules::Model9,
            10 => ImportRules::Model10,
            11 => ImportRules::Model11,
            12 => ImportRules::Model12,
            13 => ImportRules::Model13,
            14 => ImportRules::Model14,
            15 => ImportRules::Model15,
            _ => ImportRules::Current,
        }
    }

    pub fn is_current(self) -> bool {
        self == ImportRules::Current
    }

    /// Returns true if times are repaired, repeated rows are merged and failed attempts are billed.
    pub fn repairs_recordings(self) -> bool {
        self.is_since_model_11() || self == ImportRules::Model10
    }

    /// Returns true for the rules of brooks 0.10.0 and later.
    pub(super) fn is_since_model_11(self) -> bool {
        self.is_since_model_12() || self == ImportRules::Model11
    }

    /// Returns true for the rules of brooks 0.11.0 and later.
    pub(super) fn is_since_model_12(self) -> bool {
        self.is_since_model_13() || self == ImportRules::Model12
    }

    /// Returns true for the rules of brooks 0.12.0 and later.
    pub fn is_since_model_13(self) -> bool {
        self.is_since_model_14() || self == ImportRules::Model13
    }

    /// Returns true for the rules of brooks 0.13.0 and later.
    pub fn is_since_model_14(self) -> bool {
        self.is_since_model_15() || self == ImportRules::Model14
    }

    /// Returns true for the rules of brooks 0.14.0 and later.
    pub fn is_since_model_15(self) -> bool {
        matches!(self, ImportRules::Current | ImportRules::Model15)
    }
}

/// The name of [`ImportRules`] in brooks 0.13.0.
#[doc(hidden)]
pub type ReadingRules = ImportRules;

/// A summary of some runs. Two imports of a recording with equal digests give the same results.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[doc(hidden)]
pub struct ImportDigest(Digest);

impl ImportDigest {
    pub fn add(&mut self, trace: &Trace) {
        let bills_failures = is_workflow(trace) && !trace.header.has_former_rules();
        // A baseline of requests keeps them, so only the log of a team can turn into a pool.
        if (!trace.header.is_application() || trace.header.is_from_recorder())
            && let Some(PoolLog { pool, .. }) = PoolLog::find(std::slice::from_ref(trace))
        {
            let rate = pool.limit.map_or(0, |limit| limit.per_minute);
            self.0.add_all([pool.form as u64, pool.workers as u64, pool.cap.unwrap_or(0) as u64, rate]);
            if pool.recorded.is_some() {
                self.0.add_all([pool.task_count, pool.stages.len(), pool.side_embeddings].map(|count| count as u64));
                self.0.add(trace.header.has_named_pool_workers().into());
            }
        }
        self.0.add(trace.steps.len() as u64);
        for step in &trace.steps {
            let [input, output] = [step.usage.input, step.usage.output].map(|tokens| u64::from(tokens.unwrap_or(0)));
            let has_failed = step.more().error.is_some();
            let is_billed_failure = bills_failures && input > 0 && has_failed;
            self.0.add_text(trace.model_of(step).unwrap_or_default());
            self.0.add(has_failed.into());
            let tokens = step.tokens().unwrap_or_default();
            self.0.add_all([tokens.cache_read, tokens.cache_write, tokens.cache_write_1h, tokens.tier as u64]);
            self.0.add_all([tokens.audio[0], tokens.audio[1], tokens.cache_write_12h].map(u64::from));
            self.0.add(step.rejection().is_some().into());
            self.0.add_all([step.start.as_us(), step.end.as_us(), input, output, is_billed_failure.into()]);
        }
    }
}

impl Header {
    #[doc(hidden)]
    pub fn has_former_rules(&self) -> bool {
        self.extra.get(FORMER_RULES) == Some(&Value::Bool(true))
    }

    pub(super) fn set_former_rules(&mut self) {
        self.extra.set(FORMER_RULES, true);
    }
}

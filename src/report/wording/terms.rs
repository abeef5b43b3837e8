//! The terms for size and time, which differ between teams of agents and workflows.

use crate::experiment::advice::{Focus, Subject, TimeMetric};
use crate::experiment::summary::SweepSummary;
use crate::prediction::what_if::WorkflowSweep;
use crate::problem::{one_line, plural};
use crate::report::wording::size_words::{self, SizeWords};
use crate::report::wording::team_names;

/// Selects the words for sizes and times. The default suits teams of agents that are judged by the time of a whole job.
#[derive(Clone, Copy, Default)]
pub(crate) struct Terms {
    pub(crate) is_workflow: bool,
    /// True if that workflow is the log of a worker pool.
    pub(crate) is_pool: bool,
    pub(crate) time: TimeMetric,
}

impl Terms {
    pub(crate) fn of_workflow(answer: &WorkflowSweep) -> Terms {
        Terms { is_workflow: true, is_pool: answer.pool().is_some(), time: TimeMetric::Makespan }
    }

    pub(crate) fn of_subject(subject: Subject) -> Terms {
        Terms { is_workflow: subject.is_workflow(), is_pool: subject.is_pool(), ..Terms::default() }
    }

    pub(in crate::report) fn of_summary(summary: &SweepSummary) -> Terms {
        Terms { is_workflow: summary.is_workflow, is_pool: summary.is_pool, ..Terms::default() }
    }

    pub(crate) fn of(focus: &Focus) -> Terms {
        Terms { time: focus.time(), ..Terms::of_subject(focus.subject) }
    }

    pub(crate) fn words(self) -> &'static SizeWords {
        if self.is_pool {
            &size_words::POOL
        } else if self.is_workflow {
            &size_words::WORKFLOW
        } else {
            &size_words::TEAM
        }
    }

    /// Returns the title of a column or an axis of sizes.
    pub(in crate::report) fn sizes(self) -> &'static str {
        self.words().sizes
    }

    /// Returns the noun for one of the candidates that are compared.
    pub(in crate::report) fn candidate(self) -> &'static str {
        self.words().candidate
    }

    /// Returns true if a run is one request of an application, rather than a whole job.
    pub(in crate::report) fn serves_requests(self) -> bool {
        self.is_workflow && !self.is_pool
    }

    /// Names a range of sizes: `1 to 24 agents`.
    pub(in crate::report) fn range(self, range: &str) -> String {
        if self.serves_requests() { format!("concurrencies of {range}") } else { format!("{range} {}", self.sizes()) }
    }

    /// Names a size, and the architecture or the settings unless they are empty, for a table or a chart.
    pub(in crate::report) fn in_short(self, size: u32, variant: &str) -> String {
        let size = if self.is_pool {
            plural(size, "worker")
        } else if self.is_workflow {
            format!("concurrency {size}")
        } else {
            plural(size, "agent")
        };
        if variant.is_empty() { size } else { format!("{size}, {}", one_line(variant)) }
    }

    /// Like [`Self::in_short`], for a sentence.
    pub(in crate::report) fn in_words(self, size: u32, variant: &str) -> String {
        if !self.is_workflow {
            return team_names::in_words(size, variant);
        }
        // Both phrases are singular, so the verbs of a sentence suit either.
        let size = if self.is_pool {
            format!("a pool of {}", plural(size, "worker"))
        } else {
            format!("a concurrency of {size}")
        };
        if variant.is_empty() { size } else { format!("{size} with {}", one_line(variant)) }
    }
}

/// Returns the name of a time.
pub(in crate::report) fn time_name(time: TimeMetric) -> &'static str {
    match time {
        TimeMetric::Makespan => "time",
        TimeMetric::Response => "response time",
        TimeMetric::RequestP95 => "p95",
    }
}

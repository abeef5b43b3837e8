//! The terms for size and time, which differ between teams of agents and workflows.

use crate::experiment::advice::{Focus, TimeMetric};
use crate::problem::{one_line, plural};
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
    pub(crate) fn of_workflow(is_pool: bool) -> Terms {
        Terms { is_workflow: true, is_pool, time: TimeMetric::Makespan }
    }

    pub(crate) fn of(focus: &Focus) -> Terms {
        Terms { is_workflow: focus.subject.is_workflow(), is_pool: focus.subject.is_pool(), time: focus.time() }
    }

    /// Returns the title of a column or an axis of sizes.
    pub(in crate::report) fn sizes(self) -> &'static str {
        if self.is_pool {
            "workers"
        } else if self.is_workflow {
            "concurrency"
        } else {
            "agents"
        }
    }

    /// Returns the noun for one of the candidates that are compared.
    pub(in crate::report) fn candidate(self) -> &'static str {
        if self.is_pool {
            "number of workers"
        } else if self.is_workflow {
            "concurrency"
        } else {
            "team"
        }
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

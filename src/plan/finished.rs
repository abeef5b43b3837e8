//! The times of finished tasks.

/// Only this many of the latest tasks count, because the pace of a project changes.
const RECENT_TASKS: usize = 20;

/// The times of the most recently finished tasks. A forecast sizes open tasks from them.
#[derive(Clone, Debug, PartialEq)]
pub struct FinishedTasks {
    /// Oldest first; never empty.
    seconds: Vec<f64>,
    /// The ids of all rows, if the tasks come from a table.
    pub(super) ids: Vec<String>,
    source: &'static str,
}

impl FinishedTasks {
    pub(super) fn new(mut seconds: Vec<f64>, source: &'static str) -> Option<FinishedTasks> {
        seconds.drain(..seconds.len().saturating_sub(RECENT_TASKS));
        (!seconds.is_empty()).then_some(FinishedTasks { seconds, ids: Vec::new(), source })
    }

    pub(crate) fn count(&self) -> usize {
        self.seconds.len()
    }

    pub(crate) fn mean_seconds(&self) -> f64 {
        self.seconds.iter().sum::<f64>() / self.seconds.len() as f64
    }

    pub(crate) fn lists(&self, id: &str) -> bool {
        self.ids.iter().any(|known| known == id)
    }

    pub(crate) fn source(&self) -> &'static str {
        self.source
    }
}

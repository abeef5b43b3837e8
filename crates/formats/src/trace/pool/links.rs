//! The dependencies that the recorder has seen: a request *quotes* the replies of other tasks.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::tasks::PoolCall;
use crate::engine::Time;
use crate::trace::model::{Trace, TraceStep};

/// Step key for the ids of the other tasks whose replies a request quotes.
const QUOTED_TASKS: &str = "x.quoted_tasks";

/// For the index of a step, the indices of the answered calls that it needs.
pub(in crate::trace) type Links = BTreeMap<usize, Vec<usize>>;

impl TraceStep {
    pub(in crate::trace) fn set_quoted_tasks(&mut self, tasks: &[String]) {
        if !tasks.is_empty() {
            self.more_mut().extra.set(QUOTED_TASKS, json!(tasks));
        }
    }

    /// Returns the ids of the other tasks whose replies a recorded request quotes.
    #[doc(hidden)]
    pub fn quoted_tasks(&self) -> impl Iterator<Item = &str> {
        self.more().extra.get(QUOTED_TASKS).and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str)
    }
}

/// Links each of the calls to the latest answer before it, in its own task and in each task that it quotes.
pub(super) fn find(trace: &Trace, calls: &[PoolCall], slack: Time) -> Links {
    let mut answers_by_task: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    let mut links = Links::new();
    for &PoolCall { step: index, .. } in calls {
        let step = &trace.steps[index];
        let Some(task) = step.task.and_then(|task| trace.header.tasks.get(task.index())) else { continue };

        for id in step.quoted_tasks().chain([task.id.as_str()]) {
            let mut answers = answers_by_task.get(id).into_iter().flatten().rev();
            if let Some(&answer) = answers.find(|&&answer| trace.steps[answer].end <= step.start + slack) {
                links.entry(index).or_default().push(answer);
            }
        }
        if step.is_call() {
            answers_by_task.entry(&task.id).or_default().push(index);
        }
    }
    links
}

/// Returns the most calls that follow from each other, and each quote the replies of several other tasks. A report on
/// all items makes one such round, and a debate makes one for each exchange.
pub(super) fn count_exchanges(trace: &Trace, links: &Links) -> usize {
    let mut rounds: BTreeMap<usize, usize> = BTreeMap::new();
    for (&step, needed) in links {
        let earlier = needed.iter().filter_map(|other| rounds.get(other)).max().copied().unwrap_or(0);
        let quoted = needed.iter().filter(|&&other| trace.steps[other].task != trace.steps[step].task).count();
        rounds.insert(step, earlier + usize::from(quoted > 1));
    }
    rounds.into_values().max().unwrap_or(0)
}

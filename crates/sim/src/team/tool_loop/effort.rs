//! The effort of a task for a coding agent: a time or a number of calls, and the random variation around it.
//!
//! An effort is stated if it has a time or a number of calls. Otherwise the calls are drawn from the agent's profile.

use std::collections::BTreeMap;

use crate::engine::{Normals, Stream, math};
use crate::team::tool_loop::agent::{LoopContext, ToolLoop};
use crate::workload::{Task, TaskGraph};

/// The time or the number of calls that a task takes one agent that works alone.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Effort {
    /// The stated time, if any.
    pub seconds: Option<f64>,
    /// The stated number of calls, if any.
    pub calls: Option<f64>,
    /// A factor on `seconds` and `calls`, or on the profile's calls if neither is stated.
    pub scale: f64,
}

impl Default for Effort {
    fn default() -> Effort {
        Effort { seconds: None, calls: None, scale: 1.0 }
    }
}

impl Effort {
    /// The limit on the expected calls of a task, because the input tokens of a step must fit 32 bits.
    pub const MAX_CALLS: f64 = 12_000.0;

    /// Returns the stated calls, or else the stated time converted to calls. `scale` is not applied.
    fn stated_calls(&self, agent: &ToolLoop) -> Option<f64> {
        self.calls.or(self.seconds.map(|seconds| seconds / agent.seconds_per_call()))
    }

    /// Returns the expected number of calls that the agent needs.
    pub fn mean_calls(&self, agent: &ToolLoop) -> f64 {
        self.scale * self.stated_calls(agent).unwrap_or_else(|| agent.calls.mean())
    }

    /// Returns the expected seconds that the agent needs, including compactions of its context.
    pub fn mean_seconds(&self, agent: &ToolLoop) -> f64 {
        if let Some(seconds) = self.seconds {
            return seconds * self.scale;
        }
        let calls = self.mean_calls(agent).max(1.0);
        let whole_calls = agent.run(calls as u32, &mut LoopContext::default());
        whole_calls.seconds + calls.fract() * agent.seconds_per_call()
    }

    /// Returns the size in output tokens by which schedulers compare this task with others.
    pub fn nominal_size(&self) -> f64 {
        let agent = ToolLoop::default();
        let mut effort = *self;
        if effort.seconds.is_some() {
            // `mean_calls` prefers stated calls, but here a stated time takes precedence.
            effort.calls = None;
        }
        effort.mean_calls(&agent) * agent.output
    }
}

/// The efforts of the tasks of a workload.
#[derive(Clone, Debug, PartialEq)]
pub struct Efforts {
    /// The efforts of single tasks, by the key of the task. Empty unless some listed task states an effort.
    pub listed: BTreeMap<u64, Effort>,
    /// The effort of a task of mean size.
    pub common: Effort,
    /// Variation of stated efforts between runs, as the sigma of a lognormal factor that all tasks of a run share.
    pub job_spread: f64,
    /// Variation of each stated effort, as the sigma of a lognormal factor that is drawn for each task.
    pub task_spread: f64,
}

impl Default for Efforts {
    fn default() -> Efforts {
        Efforts { listed: BTreeMap::new(), common: Effort::default(), job_spread: 0.3, task_spread: 0.3 }
    }
}

/// The limit on the drawn calls of a task. It leaves room for draws above the largest expected number.
const MAX_DRAWN_CALLS: f64 = 3.0 * Effort::MAX_CALLS;

/// A task as it turns out in one run.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct TaskDraw {
    pub(crate) calls: u32,
    /// Seconds per call.
    pub(crate) pace: f64,
    /// True if the time was stated. The time then includes compactions.
    pub(crate) is_timed: bool,
    /// True if the time or the calls were stated. They then include a lone agent's `orientation` calls.
    pub(crate) is_stated: bool,
}

impl Efforts {
    /// Returns the effort of a task. That is its listed effort, or else its recorded time if no common effort is
    /// stated, or else the common effort scaled by the task's size.
    pub fn of(&self, task: &Task, graph: &TaskGraph) -> Effort {
        if let Some(effort) = self.listed.get(&task.key) {
            return *effort;
        }

        let is_common_stated = self.common.seconds.is_some() || self.common.calls.is_some();
        if !is_common_stated && let Some(recorded) = task.recorded {
            return Effort { seconds: Some(recorded.time.as_secs()), ..self.common };
        }

        // The common effort applies to a task of this size. Once some tasks list efforts, sizes are compared with the
        // common effort's own size in tokens instead of the graph's mean size.
        let reference_size = if self.listed.is_empty() { graph.reference_size() } else { self.common.nominal_size() };
        Effort { scale: self.common.scale * task.size / reference_size, ..self.common }
    }

    /// Draws the calls and the pace of a task. `job_normal` is a standard normal draw that all tasks of the run share.
    pub(crate) fn draw(
        &self,
        effort: Effort,
        agent: &ToolLoop,
        job_normal: f64,
        mut draws: Stream,
        normals: &Normals,
    ) -> TaskDraw {
        let stated_calls = effort.stated_calls(agent);
        let (base_calls, random_factor) = if let Some(calls) = stated_calls {
            let job_factor = lognormal_factor(self.job_spread, job_normal);
            let task_factor = lognormal_factor(self.task_spread, normals.at(draws.bits()));
            (calls, job_factor * task_factor)
        } else {
            let drawn_calls = normals.sample(&agent.calls, draws.bits());
            (drawn_calls, lognormal_factor(agent.job_spread, job_normal))
        };
        let factor = effort.scale * random_factor;

        // Adding a uniform draw before truncating rounds at random, which keeps the mean.
        let calls = (base_calls * factor + draws.uniform()).clamp(1.0, MAX_DRAWN_CALLS) as u32;
        let pace = match effort.seconds {
            Some(seconds) => seconds * factor / f64::from(calls),
            None => agent.seconds_per_call() * lognormal_factor(agent.pace_spread, normals.at(draws.bits())),
        };
        TaskDraw { calls, pace, is_timed: effort.seconds.is_some(), is_stated: stated_calls.is_some() }
    }
}

/// Turns a standard normal draw into a lognormal factor with mean 1.
pub fn lognormal_factor(sigma: f64, normal: f64) -> f64 {
    math::exp(sigma * (normal - sigma / 2.0))
}

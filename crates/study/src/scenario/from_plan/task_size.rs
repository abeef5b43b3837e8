//! Estimates the size of the tasks of a plan that state none, and the uncertainty of that size.
//!
//! The constants are fitted by `tests/accuracy/task_sizes`.

use crate::engine::math;
use crate::plan::{FinishedTasks, Plan, PlanFormat};
use crate::team::tool_loop::Efforts;

/// In a blend with the times of finished tasks, the default time weighs as much as this many tasks.
const PRIOR_TASKS: f64 = 3.0;
/// A size that the user guesses is as uncertain as one from this many finished tasks.
const GUESS_TASKS: usize = 20;

/// The lognormal sigmas of the task times in one plan format.
struct Sigmas {
    /// The sigma of the factor that all tasks of a job share, if no task has been finished.
    job: f64,
    /// The value that `job` approaches as more tasks are finished.
    job_with_history: f64,
    /// The sigma of the factor of each single task.
    task: f64,
}

impl Sigmas {
    fn of(format: PlanFormat) -> Sigmas {
        match format.sized_like() {
            PlanFormat::Gsd => Sigmas { job: 0.61, job_with_history: 0.47, task: 0.63 },
            PlanFormat::Ralph => Sigmas { job: 0.65, job_with_history: 0.65, task: 0.73 },
            PlanFormat::Beads => Sigmas { job: 0.85, job_with_history: 0.85, task: 1.02 },
            PlanFormat::Checklist => Sigmas { job: 0.96, job_with_history: 0.42, task: 0.89 },
            PlanFormat::Kiro => Sigmas { job: 0.96, job_with_history: 0.60, task: 0.79 },
            _ => Sigmas { job: 0.76, job_with_history: 0.60, task: 0.79 },
        }
    }
}

/// A lognormal model of task times: one factor for the whole job, and one for each task.
#[derive(Clone, Copy, Debug)]
pub(super) struct TaskSize {
    /// The median of the job's total time, divided by the number of tasks.
    pub(super) seconds: f64,
    pub(super) job_sigma: f64,
    pub(super) task_sigma: f64,
}

impl TaskSize {
    /// Returns the default size of the plan's format, moved towards the mean time of the finished tasks. Three finished
    /// tasks move it halfway on a log scale.
    pub(super) fn new(plan: &Plan, finished: Option<&FinishedTasks>) -> TaskSize {
        let Some(finished) = finished else { return TaskSize::blend(plan, plan.task_seconds(), 0) };
        TaskSize::blend(plan, finished.mean_seconds(), finished.count())
    }

    /// Returns a size that the user gives. It is as uncertain as an estimate from `GUESS_TASKS` finished tasks.
    pub(super) fn guessed(plan: &Plan, seconds: f64) -> TaskSize {
        TaskSize { seconds, ..TaskSize::blend(plan, seconds, GUESS_TASKS) }
    }

    /// Blends the default time of the plan's format with the `mean_seconds` of a number of finished `tasks`.
    fn blend(plan: &Plan, mean_seconds: f64, tasks: usize) -> TaskSize {
        let sigmas = Sigmas::of(plan.format());
        let seconds = plan.task_seconds();
        let weight = tasks as f64 / (tasks as f64 + PRIOR_TASKS);
        let job_variance =
            (1.0 - weight) * sigmas.job * sigmas.job + weight * sigmas.job_with_history * sigmas.job_with_history;
        TaskSize {
            seconds: seconds * math::pow(mean_seconds / seconds, weight),
            job_sigma: job_variance.sqrt(),
            task_sigma: sigmas.task,
        }
    }

    /// Narrows the uncertainty for a plan in which only this share of the tasks lacks a size.
    pub(super) fn for_share(self, share: f64) -> TaskSize {
        let stated = Efforts::default();
        let mix = |guessed_sigma: f64, stated_sigma: f64| share * guessed_sigma + (1.0 - share) * stated_sigma;
        TaskSize {
            seconds: self.seconds,
            job_sigma: mix(self.job_sigma, stated.job_spread),
            task_sigma: mix(self.task_sigma, stated.task_spread),
        }
    }
}

/// Returns the median of the total time of `tasks` equal tasks, as a share of its mean. The sum is approximated by a
/// lognormal with the same variance (Fenton and Wilkinson).
pub(crate) fn median_share(job_sigma: f64, task_sigma: f64, tasks: usize) -> f64 {
    let log_variance_of_sum = math::ln(1.0 + (math::exp(task_sigma * task_sigma) - 1.0) / tasks as f64);
    math::exp(-(job_sigma * job_sigma + log_variance_of_sum) / 2.0)
}

//! Describes the job of a sweep: how its number of tasks and its serial share range over the points.

use crate::experiment::causes::{Cause, JobOutline};
use crate::experiment::result::evenly;
use crate::experiment::summary::points::{AxisRole, PointStore};

/// The maximum number of different jobs that are examined, besides the job of the last point.
const MOST_JOBS: usize = 12;

/// The facts about the work of a sweep that a report states. If a sweep has both fixed and scaled work, they describe
/// the fixed work.
#[doc(hidden)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the job")]
pub struct SweepJob {
    /// The least and the greatest mean number of tasks.
    pub tasks: (f64, f64),
    /// True if the number of tasks is drawn at random, so that it differs between the runs of a point.
    pub is_drawn: bool,
    pub is_scaled: bool,
    /// The least and the greatest share of the work that is serial.
    pub serial: (f64, f64),
    /// The capacities that the agents compete for at every point.
    pub shared: Vec<Cause>,
    /// False if the scenario switches the diagnosis off.
    pub is_diagnosed: bool,
    /// True if other tasks may run beside the part that the scenario declares serial. Amdahl's law is then not an upper
    /// bound.
    pub overlaps_serial_part: bool,
}

impl SweepJob {
    /// Returns `None` if the scenario is not available.
    pub(super) fn new(store: &PointStore, is_scaled: bool) -> Option<SweepJob> {
        let points: Vec<usize> =
            (0..store.points.len()).filter(|&point| store.points[point].is_scaled == is_scaled).collect();
        let changes_job = |axis: usize| {
            let is_size_of_scaled_work = is_scaled && store.axes[axis].role == AxisRole::Size;
            store.paths[axis].starts_with("workload") || is_size_of_scaled_work
        };
        let job_axes: Vec<usize> = (0..store.axes.len()).filter(|&axis| changes_job(axis)).collect();
        let points_by_job = store.groups(&points, &job_axes);

        let mut picked: Vec<usize> =
            evenly(points_by_job.len(), MOST_JOBS).into_iter().map(|job| points_by_job[job][0]).collect();
        // Other axes may add or remove a shared capacity, so the last point of the sweep is examined too.
        if let Some(&last) = points.last()
            && !picked.contains(&last)
        {
            picked.push(last);
        }
        let jobs: Vec<JobOutline> =
            picked.iter().filter_map(|&point| store.inspect(point, |team| team.outline())).collect();

        let mut shared = jobs.first()?.shared.clone();
        shared.retain(|cause| jobs.iter().all(|job| job.shared.contains(cause)));
        Some(SweepJob {
            tasks: range(&jobs, |job| job.tasks),
            is_drawn: jobs.iter().any(|job| job.is_drawn),
            is_scaled,
            serial: range(&jobs, |job| job.serial),
            shared,
            is_diagnosed: jobs[0].is_diagnosed,
            overlaps_serial_part: jobs.iter().any(|job| job.overlaps_serial_part),
        })
    }
}

/// Returns the least and the greatest value of a figure.
fn range(jobs: &[JobOutline], figure: fn(&JobOutline) -> f64) -> (f64, f64) {
    (jobs.iter().map(figure).fold(f64::INFINITY, f64::min), jobs.iter().map(figure).fold(0.0, f64::max))
}

//! Decides how many runs each point of a block gets next.

use crate::experiment::sweep::definition::ReplicationCount;
use crate::experiment::sweep::job::PointJob;
use crate::scaling::Precision;
use crate::scaling::stats::t95;

impl ReplicationCount {
    /// Requests more runs for each job that has its runs so far, but is not finished. Returns true if there is such a
    /// job. With `starts_with_one_run`, a fixed number is preceded by one run, which shows what the others will cost.
    pub(super) fn request_runs(self, jobs: &mut [PointJob], starts_with_one_run: bool) -> bool {
        let mut has_requests = false;
        for job in jobs.iter_mut().filter(|job| job.has_wanted_runs()) {
            let wanted = match (self, &job.early_stop) {
                (ReplicationCount::Fixed(runs), Some(early_stop)) => early_stop.runs_wanted(runs),
                (ReplicationCount::Fixed(runs), None) if starts_with_one_run && job.want == 0 => runs.min(1),
                (ReplicationCount::Fixed(runs), None) => runs,
                (ReplicationCount::Precise(precision), _) => runs_for_precision(job, precision).unwrap_or(job.want),
            };
            has_requests |= wanted > job.want;
            job.want = wanted;
        }
        has_requests
    }

    /// Predicts the number of runs with which a job will end.
    pub(super) fn runs_expected(self, job: &PointJob) -> u64 {
        match (self, &job.early_stop) {
            (ReplicationCount::Fixed(runs), Some(early_stop)) => early_stop.runs_expected(runs).max(job.want),
            (ReplicationCount::Fixed(runs), None) => runs,
            (ReplicationCount::Precise(_), _) => job.want,
        }
    }
}

/// Returns the total number of runs to reach next, or `None` if the job's mean makespan is precise enough.
fn runs_for_precision(job: &PointJob, precision: Precision) -> Option<u64> {
    let makespan = job.sums.reference.makespan();
    // A team that never completes has no mean makespan.
    if job.want > 0 && makespan.n() == 0 {
        return None;
    }
    let half_width = makespan.half_width(t95(makespan.n()));
    precision.next(job.want, makespan.n() as u64, makespan.mean(), half_width)
}

//! Decides whether more runs fail, in the whole table or at one point. A *point* is one size of one curve.

use super::matching::MatchedTable;
use super::table::TimingTable;
use crate::experiment::baseline::requests::p_of_more_failures;

/// The significance level for the whole table, and for all points together.
const LEVEL: f64 = 0.01;

/// Each array holds the recorded number and the present one.
#[derive(Clone, Copy, Debug, Default)]
pub struct FailureCounts {
    pub failed: [usize; 2],
    /// All runs, including those that failed.
    pub runs: [usize; 2],
}

impl FailureCounts {
    /// Returns true if a larger share of the runs has failed, whether by chance or not.
    pub fn has_risen(self) -> bool {
        self.failed[1] * self.runs[0] > self.failed[0] * self.runs[1]
    }

    fn p_of_rise(self, before: &TimingTable) -> f64 {
        let [runs_before, runs_now] = self.runs;
        // The benchmark is the same, so recorded means stand for as many runs as there are now.
        let runs_before = if before.holds_means_of_runs() { runs_before.max(runs_now) } else { runs_before };
        p_of_more_failures(self.failed, [runs_before, runs_now])
    }
}

/// A point at which clearly more runs fail.
#[derive(Clone, Debug)]
pub struct FailedPoint {
    pub curve: String,
    pub size: f64,
    pub counts: FailureCounts,
}

/// The failed runs of two tables.
#[derive(Clone, Debug, Default)]
pub struct TimingFailures {
    /// The runs of the recorded curves.
    pub total: FailureCounts,
    pub points: Vec<FailedPoint>,
    /// True if clearly more runs fail.
    pub is_worse: bool,
    /// True if some of the present failures are rows in which most requests failed.
    pub has_failed_requests: bool,
    /// The number of failed runs in the curves that are not checked.
    pub in_new_curves: usize,
}

impl TimingFailures {
    pub(super) fn new(before: &TimingTable, now: &MatchedTable) -> TimingFailures {
        // Failures whose sizes were not recorded may all belong to the point that is tested.
        let unplaced = if before.lacks_labels() { before.failed_runs } else { 0 };
        let point_level = LEVEL / before.sizes().count() as f64;
        let mut failed = [unplaced, 0];
        let mut finished_now = 0;
        let mut points = Vec::new();

        for (recorded, present) in before.curves.iter().zip(&now.curves) {
            failed[0] += recorded.failed_at.len();
            let Some(present) = present else { continue };
            failed[1] += present.runs.failed_at.len();
            finished_now += present.runs.finished_runs();

            for timed in &recorded.sizes {
                let size = timed.size;
                let failed_before = count(&recorded.failed_at, size) + unplaced;
                let failed_now = count(&present.runs.failed_at, size);
                let runs_now = failed_now + present.runs.at(size).map_or(0, |timed| timed.runs.len());
                let counts = FailureCounts {
                    failed: [failed_before, failed_now],
                    runs: [failed_before + timed.runs.len(), runs_now],
                };
                // A row of a load test sums up many requests, so it needs no repeats.
                let has_broken_down = failed_before == 0 && count(&present.failed_requests_at, size) == runs_now;
                if failed_now > 0 && (has_broken_down || counts.p_of_rise(before) <= point_level) {
                    points.push(FailedPoint { curve: recorded.name.clone(), size, counts });
                }
            }
        }

        if now.is_identical(before) {
            failed[1] = failed[0];
        }
        let total = FailureCounts { failed, runs: [failed[0] + before.finished_runs(), failed[1] + finished_now] };
        let have_all_failed = failed[1] > 0 && finished_now == 0;
        TimingFailures {
            total,
            is_worse: have_all_failed || !points.is_empty() || total.p_of_rise(before) <= LEVEL,
            points,
            has_failed_requests: now.curves.iter().flatten().any(|curve| !curve.failed_requests_at.is_empty()),
            in_new_curves: now.new_curves.iter().map(|curve| curve.failed_at.len()).sum(),
        }
    }
}

fn count(sizes: &[f64], size: f64) -> usize {
    sizes.iter().filter(|other| other.total_cmp(&size).is_eq()).count()
}

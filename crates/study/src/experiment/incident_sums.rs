//! Numbers of incidents over many runs, by kind.

use crate::experiment::requests::RequestSample;
use crate::record::{INCIDENTS, IncidentCounts};

/// Numbers of incidents summed over runs, in the order of [`INCIDENTS`]. Empty as long as there are none, so that teams
/// without incidents allocate nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct IncidentSums {
    counts: Vec<u64>,
    /// The requests of the same runs.
    pub(crate) requests: RequestSample,
    /// The events that all runs took from the queue, including the runs that did not complete.
    pub(crate) events: u64,
}

impl IncidentSums {
    /// Adds the incidents of a run.
    pub fn add(&mut self, run: &IncidentCounts) {
        if run.has_any() {
            self.counts.resize(INCIDENTS.len(), 0);
            for (sum, count) in self.counts.iter_mut().zip(run.all()) {
                *sum += u64::from(*count);
            }
        }
    }

    /// Adds the sums over other runs.
    pub fn append(&mut self, other: &IncidentSums) {
        self.counts.resize(self.counts.len().max(other.counts.len()), 0);
        for (sum, more) in self.counts.iter_mut().zip(&other.counts) {
            *sum += more;
        }
        self.requests.append(&other.requests);
        self.events += other.events;
    }

    /// Returns the mean number of incidents per run, for each kind.
    pub fn means(&self, runs: usize) -> Vec<f64> {
        (0..INCIDENTS.len())
            .map(|kind| self.counts.get(kind).map_or(0.0, |&sum| sum as f64 / runs.max(1) as f64))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::IncidentKind;

    #[test]
    fn appending_partial_sums_gives_the_total() {
        let mut run = IncidentCounts::default();
        let mut whole = IncidentSums::default();
        let mut part = IncidentSums::default();
        for _ in 0..3 {
            run.add(IncidentKind::Failover);
            whole.add(&run);
            part.add(&run);
        }

        let mut joined = IncidentSums::default();
        joined.append(&part);
        joined.append(&IncidentSums::default());
        assert_eq!(joined, whole);
        let means = whole.means(4);
        assert_eq!((means.len(), means[IncidentKind::Failover as usize]), (INCIDENTS.len(), 1.5));
        assert_eq!(means.iter().filter(|mean| **mean > 0.0).count(), 1);
    }
}

//! The types that a part stores, and their conversions from and to the results of a sweep.
//!
//! Postcard stores fields by position, so these types must not change, and they contain no type from elsewhere. To
//! store something new that is not a metric or an incident, raise the format number and add a migration.

use serde::{Deserialize, Serialize};

use crate::engine::{Digest, MODEL_VERSION, Time};
use crate::experiment::batches::BatchMeans;
use crate::experiment::requests::{Load, Steadiness};
use crate::experiment::sweep::Finished;
use crate::experiment::{Laws, PointResult, Spend, TimeShares};
use crate::record::{ALL_INCIDENTS, Ending, INCIDENTS, METRICS, Metrics, TimeBudget, WaitingByCause};
use crate::scaling::{Interval, Summary};

/// The version of the simulation model that produced the points of a part, and the names of their figures.
#[derive(Serialize, Deserialize)]
pub(super) struct Layout {
    pub(super) model: u32,
    /// The names of [`StoredRow::metrics`].
    pub(super) metrics: Vec<String>,
    /// The names of [`StoredRun::incidents`]. A row has the means of the first of them.
    pub(super) incidents: Vec<String>,
    /// The names of [`StoredRun::numbers`].
    pub(super) run_numbers: Vec<String>,
}

#[derive(Serialize, Deserialize)]
pub(super) struct StoredPoint {
    pub(super) number: usize,
    pub(super) row: StoredRow,
    pub(super) findings: StoredFindings,
    pub(super) runs: Vec<StoredRun>,
}

#[derive(Serialize, Deserialize)]
pub(super) struct StoredRow {
    pub(super) axes: Vec<String>,
    pub(super) agents: u32,
    pub(super) architecture: String,
    /// All runs, and those that completed, stalled and reached a limit.
    pub(super) run_counts: [usize; 4],
    /// The tokens and the cost of the runs that did not complete.
    pub(super) unfinished: [f64; 2],
    pub(super) metrics: Vec<Option<StoredSummary>>,
    pub(super) incidents: Vec<f64>,
    /// The shares of the time, in the order of [`StoredBudget::parts`].
    pub(super) part_shares: [f64; 6],
    /// The shares of the time, in the order of [`StoredBudget::causes`].
    pub(super) cause_shares: [f64; 10],
    pub(super) queue_shares: Vec<(String, f64)>,
    /// The estimate and the half width of its interval.
    pub(super) speedup: Option<[f64; 2]>,
    pub(super) token_multiplier: Option<f64>,
    pub(super) over_one_agent: bool,
    /// The speedups by Amdahl, by Gustafson, by work and span, and of a greedy schedule.
    pub(super) laws: [f64; 4],
    pub(super) digest: u64,
}

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) struct StoredSummary {
    count: usize,
    /// Mean, standard deviation, half width, minimum, 10th, 50th and 90th percentile, maximum.
    figures: [f64; 8],
}

#[derive(Default, Serialize, Deserialize)]
pub(super) struct StoredFindings {
    pub(super) batch_means: Option<StoredBatchMeans>,
    pub(super) load: Option<StoredLoad>,
    pub(super) steadiness: Option<StoredSteadiness>,
    pub(super) is_extrapolated: Option<bool>,
}

#[derive(Serialize, Deserialize)]
pub(super) struct StoredBatchMeans {
    pub(super) batches: u8,
    pub(super) is_dropped: bool,
    pub(super) deviations: [[i16; 10]; 3],
}

#[derive(Serialize, Deserialize)]
pub(super) struct StoredLoad {
    pub(super) utilisation: Option<f64>,
    pub(super) sustained: f64,
    pub(super) is_overloaded: bool,
}

#[derive(Serialize, Deserialize)]
pub(super) struct StoredSteadiness {
    pub(super) is_steady: bool,
    pub(super) failed_share: Option<f64>,
}

#[derive(Serialize, Deserialize)]
pub(super) struct StoredRun {
    pub(super) ending: StoredEnding,
    /// The bits of each number.
    pub(super) numbers: Vec<u64>,
    pub(super) budget: StoredBudget,
    pub(super) incidents: Vec<u32>,
}

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) enum StoredEnding {
    Completed,
    Stalled,
    OutOfTime,
}

/// The time budget of a run, in microseconds.
#[derive(Serialize, Deserialize)]
pub(super) struct StoredBudget {
    /// Work, service, coordination, waiting, lost, rework.
    pub(super) parts: [u64; 6],
    /// The waiting by cause: dependencies, lead, lock, queue, barrier, messages, backoff, down, none, unknown.
    pub(super) causes: [u64; 10],
    pub(super) queues: [u64; 8],
}

/// The position of each current figure among the stored figures, or `None` if it was not stored.
struct Positions {
    metrics: Vec<Option<usize>>,
    incidents: Vec<Option<usize>>,
    run_numbers: Vec<Option<usize>>,
}

impl Layout {
    pub(super) fn current() -> Layout {
        Layout {
            model: MODEL_VERSION,
            metrics: METRICS.iter().map(|metric| metric.name.to_owned()).collect(),
            incidents: ALL_INCIDENTS.iter().map(|row| row.name.to_owned()).collect(),
            run_numbers: Metrics::default().numbers_mut().map(|(name, _)| name.to_owned()).collect(),
        }
    }

    /// Converts stored points. A figure that was not stored is unknown in a row, and zero in a run.
    pub(super) fn restore(&self, points: Vec<StoredPoint>) -> Vec<Finished> {
        let current = Layout::current();
        let positions = Positions {
            metrics: positions_among(&self.metrics, &current.metrics),
            incidents: positions_among(&self.incidents, &current.incidents),
            run_numbers: positions_among(&self.run_numbers, &current.run_numbers),
        };

        let mut restored = Vec::with_capacity(points.len());
        for StoredPoint { number, row, findings, runs } in points {
            let row = row.restore(findings, &positions);
            let runs = runs.iter().map(|run| run.restore(&positions)).collect();
            restored.push(Finished { number, row, runs });
        }
        restored
    }
}

fn positions_among(stored: &[String], wanted: &[String]) -> Vec<Option<usize>> {
    wanted.iter().map(|name| stored.iter().position(|other| other == name)).collect()
}

fn value_at<T: Copy>(values: &[T], position: Option<usize>) -> Option<T> {
    values.get(position?).copied()
}

impl StoredPoint {
    pub(super) fn new(point: Finished) -> StoredPoint {
        let PointResult {
            counts_abandoned_calls: _,
            axes,
            agents,
            architecture,
            runs,
            completed,
            stalled,
            timed_out,
            unfinished,
            metrics,
            incidents,
            shares,
            speedup,
            token_multiplier,
            over_one_agent,
            laws,
            digest,
            is_extrapolated,
            batch_means,
            load,
            steadiness,
        } = point.row;

        let row = StoredRow {
            axes,
            agents,
            architecture,
            run_counts: [runs, completed, stalled, timed_out],
            unfinished: [unfinished.tokens, unfinished.cost],
            metrics: metrics.into_iter().map(|summary| summary.map(StoredSummary::new)).collect(),
            incidents,
            part_shares: shares.parts,
            cause_shares: shares.causes,
            queue_shares: shares.queues,
            speedup: speedup.map(|speedup| [speedup.estimate, speedup.half_width]),
            token_multiplier,
            over_one_agent,
            laws: [laws.amdahl, laws.gustafson, laws.work_span, laws.greedy],
            digest: digest.value(),
        };
        let findings = StoredFindings {
            batch_means: batch_means.map(|BatchMeans { deviations, batches, is_dropped }| StoredBatchMeans {
                batches,
                is_dropped,
                deviations,
            }),
            load: load.map(|Load { utilisation, sustained, is_overloaded }| StoredLoad {
                utilisation,
                sustained,
                is_overloaded,
            }),
            steadiness: steadiness
                .map(|Steadiness { is_steady, failed_share }| StoredSteadiness { is_steady, failed_share }),
            is_extrapolated,
        };
        StoredPoint { number: point.number, row, findings, runs: point.runs.into_iter().map(StoredRun::new).collect() }
    }
}

impl StoredRow {
    fn restore(self, findings: StoredFindings, positions: &Positions) -> PointResult {
        let [runs, completed, stalled, timed_out] = self.run_counts;
        let [tokens, cost] = self.unfinished;
        let [amdahl, gustafson, work_span, greedy] = self.laws;
        let summaries = positions.metrics.iter().map(|&position| value_at(&self.metrics, position).flatten());
        // `INCIDENTS` only grows at its end, so all incidents after the first missing one are missing too.
        let incidents =
            positions.incidents[..INCIDENTS.len()].iter().map_while(|&position| value_at(&self.incidents, position));

        PointResult {
            counts_abandoned_calls: false,
            axes: self.axes,
            agents: self.agents,
            architecture: self.architecture,
            runs,
            completed,
            stalled,
            timed_out,
            unfinished: Spend { tokens, cost },
            metrics: summaries.map(|summary| summary.map(StoredSummary::restore)).collect(),
            incidents: incidents.collect(),
            shares: TimeShares { parts: self.part_shares, causes: self.cause_shares, queues: self.queue_shares },
            speedup: self.speedup.map(|[estimate, half_width]| Interval { estimate, half_width }),
            token_multiplier: self.token_multiplier,
            over_one_agent: self.over_one_agent,
            laws: Laws { amdahl, gustafson, work_span, greedy },
            digest: Digest::from_value(self.digest),
            is_extrapolated: findings.is_extrapolated,
            batch_means: findings.batch_means.map(StoredBatchMeans::restore),
            load: findings.load.map(|StoredLoad { utilisation, sustained, is_overloaded }| Load {
                utilisation,
                sustained,
                is_overloaded,
            }),
            steadiness: findings
                .steadiness
                .map(|StoredSteadiness { is_steady, failed_share }| Steadiness { is_steady, failed_share }),
        }
    }
}

impl StoredSummary {
    fn new(summary: Summary) -> StoredSummary {
        let Summary { n, mean, sd, half_width, min, p10, p50, p90, max } = summary;
        StoredSummary { count: n, figures: [mean, sd, half_width, min, p10, p50, p90, max] }
    }

    fn restore(self) -> Summary {
        let [mean, sd, half_width, min, p10, p50, p90, max] = self.figures;
        Summary { n: self.count, mean, sd, half_width, min, p10, p50, p90, max }
    }
}

impl StoredBatchMeans {
    fn restore(self) -> BatchMeans {
        // The number of batches is used as an index, so a damaged file must not make it too large.
        let batches = self.batches.min(self.deviations[0].len() as u8);
        BatchMeans { deviations: self.deviations, batches, is_dropped: self.is_dropped }
    }
}

impl StoredRun {
    fn new(mut run: Metrics) -> StoredRun {
        let ending = match run.ending {
            Ending::Completed => StoredEnding::Completed,
            Ending::Stalled => StoredEnding::Stalled,
            Ending::OutOfTime => StoredEnding::OutOfTime,
        };
        let numbers = run.numbers_mut().map(|(_, number)| number.bits()).collect();
        StoredRun { ending, numbers, budget: StoredBudget::new(&run.budget), incidents: run.incidents.into() }
    }

    fn restore(&self, positions: &Positions) -> Metrics {
        let ending = match self.ending {
            StoredEnding::Completed => Ending::Completed,
            StoredEnding::Stalled => Ending::Stalled,
            StoredEnding::OutOfTime => Ending::OutOfTime,
        };
        let counts: Vec<u32> =
            positions.incidents.iter().map(|&position| value_at(&self.incidents, position).unwrap_or(0)).collect();

        let mut run = Metrics { ending, budget: self.budget.restore(), incidents: counts.into(), ..Metrics::default() };
        for ((_, number), &position) in run.numbers_mut().zip(&positions.run_numbers) {
            number.set_bits(value_at(&self.numbers, position).unwrap_or(0));
        }
        run
    }
}

impl StoredBudget {
    fn new(budget: &TimeBudget) -> StoredBudget {
        let TimeBudget { work, service, coordination, waiting, lost, rework, waiting_by_cause } = *budget;
        let WaitingByCause { dependencies, lead, lock, queue, barrier, messages, backoff, down, none, unknown, queues } =
            waiting_by_cause;
        StoredBudget {
            parts: [work, service, coordination, waiting, lost, rework].map(Time::as_us),
            causes: [dependencies, lead, lock, queue, barrier, messages, backoff, down, none, unknown].map(Time::as_us),
            queues: queues.map(Time::as_us),
        }
    }

    fn restore(&self) -> TimeBudget {
        let [work, service, coordination, waiting, lost, rework] = self.parts.map(Time::from_us);
        let [dependencies, lead, lock, queue, barrier, messages, backoff, down, none, unknown] =
            self.causes.map(Time::from_us);
        let queues = self.queues.map(Time::from_us);
        let waiting_by_cause =
            WaitingByCause { dependencies, lead, lock, queue, barrier, messages, backoff, down, none, unknown, queues };
        TimeBudget { work, service, coordination, waiting, lost, rework, waiting_by_cause }
    }
}

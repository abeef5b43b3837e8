//! Adaptive runs in a sweep: only the teams that may still be advised get further replications.
//!
//! Rivals are the teams under the same conditions. In a race they get more and more runs, and a team that has clearly
//! lost is dropped. A block is a batch of points that run together. All rivals must race in one block, so a rival's
//! finished row waits here until the sweep reaches its point.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use crate::engine::Samplers;
use crate::experiment::advice::{AdviceGoal, Contender, TeamRace};
use crate::experiment::sweep::job::{Finished, JobControl, PointJob, advance};
use crate::experiment::sweep::rivals::RivalIndex;

/// The maximum number of rows that wait. For further points only the outcome of the race is kept, and the point is run
/// again later.
const MOST_WAITING: usize = 20_000;
/// A row can hold the records of its single runs. This many records count as one more row towards `MOST_WAITING`.
const RUNS_PER_ROW: usize = 10;

/// How a race ended for one point.
#[derive(Clone, Copy)]
pub(super) struct RaceOutcome {
    runs: u64,
    is_dropped: bool,
}

/// The points to run in a block.
#[derive(Default)]
pub(super) struct BlockPlan {
    /// The numbers of the points in the sweep.
    pub(super) numbers: Vec<usize>,
    /// The ranges of `numbers` that race.
    pub(super) races: Vec<Range<usize>>,
    /// Indices into `numbers` of points that have raced in an earlier block.
    pub(super) repeats: Vec<(usize, RaceOutcome)>,
}

/// How the time of a team enters its race.
#[derive(Clone, Copy)]
pub(super) enum RaceScale {
    /// For fixed work, the time is multiplied by this correction.
    Time(f64),
    /// For scaled work, this amount of work is divided by the time.
    Rate(f64),
}

impl BlockPlan {
    /// Adds replications until every race is over, with at most `max_runs` per point. Returns false if stopped.
    pub(super) fn race(
        &self,
        jobs: &mut [PointJob],
        scales: &[RaceScale],
        max_runs: u64,
        samplers: &Samplers,
        control: &JobControl<'_>,
    ) -> bool {
        for &(index, RaceOutcome { runs, is_dropped }) in &self.repeats {
            jobs[index].want = runs;
            jobs[index].is_dropped = is_dropped;
        }

        let mut races = Vec::new();
        for range in self.races.iter().filter(|range| range.len() > 1) {
            let race = TeamRace::new(range.len(), AdviceGoal::default(), jobs[range.start].want, max_runs);
            let is_scaled = matches!(scales[range.start], RaceScale::Rate(_));
            races.push((range.clone(), if is_scaled { race.lenient() } else { race }));
        }
        loop {
            races.retain_mut(|(range, race)| plan_round(race, &mut jobs[range.clone()], &scales[range.clone()]));
            if !advance(jobs, samplers, control) {
                return false;
            }
            if races.is_empty() {
                return true;
            }
        }
    }
}

/// Drops the rivals that have lost, and requests more runs for the others. Returns false if the race is over.
fn plan_round(race: &mut TeamRace, rivals: &mut [PointJob], scales: &[RaceScale]) -> bool {
    let Some(runs) = race.next(&contenders(rivals, scales)) else { return false };
    for (team, job) in rivals.iter_mut().enumerate() {
        job.is_dropped = race.is_dropped(team);
        if !job.is_dropped {
            job.want = job.want.max(runs);
        }
    }
    true
}

/// Returns the figures with which each team competes, from its runs so far.
fn contenders(jobs: &[PointJob], scales: &[RaceScale]) -> Vec<Contender> {
    let has_prices = jobs.iter().any(|job| job.batches.as_ref().is_some_and(|(metrics, _)| metrics.is_money()));

    let mut contenders = Vec::new();
    for (job, scale) in jobs.iter().zip(scales) {
        let Some((metrics, sums)) = &job.batches else { continue };
        let mut contender = Contender::from_sums(job.sums.reference.agents, sums);
        // This team's cost is not money, so it cannot be compared with the others' costs.
        if has_prices && !metrics.is_money() {
            contender.team.cost = 0.0;
        }
        match *scale {
            RaceScale::Time(correction) => contender.team.time *= correction,
            RaceScale::Rate(amount) => contender = contender.by_rate(amount / contender.team.time),
        }
        contenders.push(contender);
    }
    contenders
}

/// Returns how many rows a waiting point counts as.
fn weight(point: &Finished) -> usize {
    1 + point.runs.len() / RUNS_PER_ROW
}

/// Extends each requested point to its whole race, and returns the finished points in the order of the requests.
pub(super) struct AdaptiveRuns<'a> {
    rivals: RivalIndex<'a>,
    /// The points that the current block was asked for.
    asked: Vec<usize>,
    /// The finished points that have not been asked for yet, by number.
    waiting: BTreeMap<usize, Finished>,
    /// The race outcomes of the points whose rows did not fit into `waiting`, by number.
    outcomes: BTreeMap<usize, RaceOutcome>,
}

impl<'a> AdaptiveRuns<'a> {
    pub(super) fn new(rivals: RivalIndex<'a>) -> AdaptiveRuns<'a> {
        AdaptiveRuns { rivals, asked: Vec::new(), waiting: BTreeMap::new(), outcomes: BTreeMap::new() }
    }

    /// Plans a block: takes point numbers from `numbers` until they and their rivals make up at least `block_size`
    /// points to run, or none are left.
    pub(super) fn plan(&mut self, numbers: &mut dyn Iterator<Item = usize>, block_size: usize) -> BlockPlan {
        let mut plan = BlockPlan::default();
        let mut planned = BTreeSet::new();
        while plan.numbers.len() < block_size
            && let Some(number) = numbers.next()
        {
            self.asked.push(number);
            let start = plan.numbers.len();
            if let Some(outcome) = self.outcomes.remove(&number) {
                plan.repeats.push((start, outcome));
                plan.numbers.push(number);
            } else if !self.waiting.contains_key(&number) && !planned.contains(&number) {
                plan.numbers.extend(self.rivals.group(number));
                planned.extend(plan.numbers[start..].iter().copied());
                plan.races.push(start..plan.numbers.len());
            }
        }
        plan
    }

    /// Takes the results of the plan, and returns the points that were asked for.
    pub(super) fn exchange(&mut self, finished: Vec<Finished>) -> Vec<Finished> {
        self.waiting.extend(finished.into_iter().map(|point| (point.number, point)));
        let asked: Vec<Finished> = self.asked.drain(..).filter_map(|number| self.waiting.remove(&number)).collect();

        // Numbers ascend, so earlier points will not be asked for.
        let last_asked = asked.last().map_or(0, |point| point.number);
        self.waiting = self.waiting.split_off(&last_asked);
        self.evict_excess_rows();
        asked
    }

    /// Keeps only the race outcome of the last waiting points, until the remaining rows fit into `MOST_WAITING`.
    fn evict_excess_rows(&mut self) {
        let mut held: usize = self.waiting.values().map(weight).sum();
        while held > MOST_WAITING
            && let Some((number, point)) = self.waiting.pop_last()
        {
            held -= weight(&point);
            let is_dropped = point.row.batch_means.is_some_and(|batches| batches.is_dropped);
            self.outcomes.insert(number, RaceOutcome { runs: point.row.runs as u64, is_dropped });
        }
    }
}

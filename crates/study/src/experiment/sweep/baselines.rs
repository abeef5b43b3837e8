//! Runs the baselines of a sweep's points, and keeps them from one block to the next.
//!
//! A baseline is the scenario against which a point's speedup is measured, and many points can share one. It gets as many
//! runs as the longest of those points. A baseline that was evicted to save memory is run again.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use crate::engine::Samplers;
use crate::experiment::sweep::accumulator::{PointAccumulator, Reference};
use crate::experiment::sweep::definition::Sweep;
use crate::experiment::sweep::job::{JobControl, PointJob, advance};
use crate::experiment::sweep::points::{PointValues, baseline_settings, key_of, with};
use crate::experiment::work_bounds::WorkBounds;
use crate::scenario::{Baseline as BaselineChoice, Node, ScenarioFile};

/// Memory limit of kept baselines, bytes.
const BASELINE_BYTES: usize = 64 << 20;

/// The results of a baseline.
pub(super) struct BaselineRuns {
    pub(super) reference: Reference,
    pub(super) work: WorkBounds,
}

/// A baseline shared by points; `None` if its scenario is invalid.
pub(super) type SharedBaseline = Option<Arc<BaselineRuns>>;

/// What the points of a block need of one baseline.
struct BaselineNeed {
    /// The most replications of any point that uses the baseline.
    replications: u64,
    /// The index of the first point that uses the baseline.
    first_user: usize,
}

impl BaselineNeed {
    /// Returns true if a baseline needs no further runs: it has enough of them, or it is invalid.
    fn is_met_by(&self, baseline: &SharedBaseline) -> bool {
        baseline.as_deref().is_none_or(|runs| runs.reference.len() >= self.replications)
    }
}

/// A cache of baselines for later points.
#[derive(Default)]
struct BaselineCache {
    known: BTreeMap<String, SharedBaseline>,
    /// Keys, the oldest first.
    order: VecDeque<String>,
    bytes: usize,
}

/// Estimates the memory that a kept baseline takes.
fn size_in_bytes(shared: &SharedBaseline) -> usize {
    const PER_ENTRY: usize = 100;
    // A makespan, a number of tokens and a flag.
    const PER_RUN: usize = 17;
    // The `WorkBounds` of one replication.
    const PER_WORK: usize = 32;

    let Some(BaselineRuns { reference, .. }) = shared.as_deref() else { return PER_ENTRY };
    PER_ENTRY + PER_RUN * reference.completed.len() + PER_WORK * reference.works.len()
}

impl BaselineCache {
    /// Keeps a baseline, and drops the oldest ones if the memory limit is exceeded.
    fn keep(&mut self, key: &str, shared: SharedBaseline) {
        self.bytes += size_in_bytes(&shared);
        match self.known.insert(key.to_owned(), shared) {
            Some(before) => self.bytes -= size_in_bytes(&before),
            None => self.order.push_back(key.to_owned()),
        }

        while self.bytes > BASELINE_BYTES && self.order.len() > 1 {
            let Some(oldest) = self.order.pop_front() else { break };
            self.bytes -= self.known.remove(&oldest).map_or(0, |shared| size_in_bytes(&shared));
        }
    }
}

/// The baselines of a sweep that have been run so far.
pub(super) struct Baselines {
    /// The settings that turn a point into its baseline.
    settings: Vec<(&'static str, Node)>,
    cache: BaselineCache,
}

/// The points of a block, each with its job and its baseline.
struct BlockBaselines<'a> {
    jobs: &'a [PointJob],
    /// The values and the key of each point's baseline.
    points: Vec<PointValues<'a>>,
    keys: Vec<String>,
    /// The index of each point of the block, by its own key.
    index_in_block: BTreeMap<String, usize>,
}

impl<'a> BlockBaselines<'a> {
    fn new(
        sweep: &Sweep<'_>,
        settings: &'a [(&'static str, Node)],
        points: &[PointValues<'a>],
        jobs: &'a [PointJob],
    ) -> BlockBaselines<'a> {
        // A workflow that runs one step at a time is its own baseline, even if no axis says so.
        let may_be_own_baseline =
            sweep.file.workflow().is_some() && sweep.file.baseline() == BaselineChoice::Own && !sweep.is_independent;
        let mut baseline_points: Vec<PointValues<'_>> = Vec::new();
        for (point, job) in points.iter().zip(jobs) {
            let is_own_baseline = may_be_own_baseline && job.sums.reference.agents == 1;
            baseline_points.push(if is_own_baseline { point.clone() } else { with(point, settings) });
        }

        BlockBaselines {
            jobs,
            keys: baseline_points.iter().map(|base| key_of(base)).collect(),
            points: baseline_points,
            index_in_block: points.iter().map(|point| key_of(point)).zip(0..).collect(),
        }
    }

    /// Returns what is needed of each baseline, if each job has the number of runs that `runs_of` gives.
    fn needs(&self, runs_of: impl Fn(&PointJob) -> u64) -> BTreeMap<&str, BaselineNeed> {
        let mut needs: BTreeMap<&str, BaselineNeed> = BTreeMap::new();
        for (index, (key, job)) in self.keys.iter().zip(self.jobs).enumerate() {
            let need = needs.entry(key.as_str()).or_insert(BaselineNeed { replications: 0, first_user: index });
            need.replications = need.replications.max(runs_of(job));
        }
        needs
    }

    /// Looks for a baseline among the points of the block, and then in the cache. Returns `None` if the baseline has not
    /// been run, and `Some(None)` if it is known to be invalid.
    fn find_known(&self, key: &str, cache: &BaselineCache) -> Option<SharedBaseline> {
        let Some(&index) = self.index_in_block.get(key) else { return cache.known.get(key).cloned() };
        let job = &self.jobs[index];
        let runs = BaselineRuns { reference: job.sums.reference.clone(), work: WorkBounds::new(&job.scenario) };
        let baseline: SharedBaseline = Some(Arc::new(runs));
        Some(baseline)
    }

    /// Runs each baseline that is missing or too short for its need. Returns all of them by key, or `None` if stopped.
    fn meet_needs<'k>(
        &self,
        sweep: &Sweep<'_>,
        needs: impl IntoIterator<Item = (&'k str, BaselineNeed)>,
        cache: &mut BaselineCache,
        samplers: &Samplers,
        control: &JobControl<'_>,
    ) -> Option<BTreeMap<&'k str, SharedBaseline>> {
        let mut available: BTreeMap<&str, SharedBaseline> = BTreeMap::new();
        let mut missing_keys = Vec::new();
        let mut missing_jobs = Vec::new();
        for (key, need) in needs {
            let known = self.find_known(key, cache);
            if let Some(baseline) = &known
                && need.is_met_by(baseline)
            {
                available.insert(key, baseline.clone());
                continue;
            }

            let Ok(scenario) = sweep.make(&self.points[need.first_user]) else {
                // If the baseline is invalid (one agent where two are needed), the point is kept without one.
                available.insert(key, None);
                continue;
            };
            let earlier_runs = known.flatten().map_or_default(|runs| runs.reference.clone());
            missing_keys.push(key);
            missing_jobs.push(PointJob::new(scenario, PointAccumulator::for_baseline(earlier_runs), need.replications));
        }

        if !advance(&mut missing_jobs, samplers, control) {
            return None;
        }
        for (key, job) in missing_keys.into_iter().zip(missing_jobs) {
            let work = WorkBounds::new(&job.scenario);
            available.insert(key, Some(Arc::new(BaselineRuns { reference: job.sums.reference, work })));
        }
        for (key, baseline) in &available {
            cache.keep(key, baseline.clone());
        }
        Some(available)
    }
}

impl Baselines {
    pub(super) fn new(file: &ScenarioFile) -> Baselines {
        Baselines { settings: baseline_settings(&file.baseline()), cache: BaselineCache::default() }
    }

    /// Returns the baseline of every point, with at least the replications of the point. Returns `None` if stopped.
    pub(super) fn run(
        &mut self,
        sweep: &Sweep<'_>,
        points: &[PointValues<'_>],
        jobs: &[PointJob],
        samplers: &Samplers,
        control: &JobControl<'_>,
    ) -> Option<Vec<SharedBaseline>> {
        if !sweep.has_baselines {
            return Some(vec![None; jobs.len()]);
        }

        let block = BlockBaselines::new(sweep, &self.settings, points, jobs);
        let available = block.meet_needs(sweep, block.needs(|job| job.want), &mut self.cache, samplers, control)?;
        Some(block.keys.iter().map(|key| available.get(key.as_str()).cloned().flatten()).collect())
    }

    /// Gives the baselines their runs before the points get theirs, so that a point is complete as soon as its own runs
    /// are. This leaves out the baselines that are points of the block. Returns false if stopped.
    pub(super) fn run_ahead(
        &mut self,
        sweep: &Sweep<'_>,
        points: &[PointValues<'_>],
        jobs: &[PointJob],
        samplers: &Samplers,
        control: &JobControl<'_>,
    ) -> bool {
        if !sweep.has_baselines {
            return true;
        }

        let block = BlockBaselines::new(sweep, &self.settings, points, jobs);
        let needs = block.needs(|job| job.want).into_iter().filter(|(key, _)| !block.index_in_block.contains_key(*key));
        block.meet_needs(sweep, needs, &mut self.cache, samplers, control).is_some()
    }

    /// Returns the baseline of every point without running any. An item is `None` if its baseline has too few runs.
    pub(super) fn at_hand(
        &self,
        sweep: &Sweep<'_>,
        points: &[PointValues<'_>],
        jobs: &[PointJob],
    ) -> Vec<Option<SharedBaseline>> {
        if !sweep.has_baselines {
            return vec![Some(None); jobs.len()];
        }

        let block = BlockBaselines::new(sweep, &self.settings, points, jobs);
        let mut baselines = Vec::new();
        for (index, (key, job)) in block.keys.iter().zip(jobs).enumerate() {
            let need = BaselineNeed { replications: job.want, first_user: index };
            baselines.push(block.find_known(key, &self.cache).filter(|baseline| need.is_met_by(baseline)));
        }
        baselines
    }

    /// Estimates the events that the baselines still need, if each job ends with the number of runs that `runs_of` gives.
    /// A baseline is taken to cost as much as the first point that uses it.
    pub(super) fn effort_left(
        &self,
        sweep: &Sweep<'_>,
        points: &[PointValues<'_>],
        jobs: &[PointJob],
        runs_of: impl Fn(&PointJob) -> u64,
    ) -> u64 {
        if !sweep.has_baselines {
            return 0;
        }

        let block = BlockBaselines::new(sweep, &self.settings, points, jobs);
        let mut effort = 0;
        for (key, need) in block.needs(&runs_of) {
            let other_runs = match (block.index_in_block.get(key), self.cache.known.get(key)) {
                (Some(&index), _) => runs_of(&jobs[index]),
                (None, Some(Some(baseline))) => baseline.reference.len(),
                (None, Some(None)) => need.replications,
                (None, None) => 0,
            };
            effort += jobs[need.first_user].effort_of(need.replications.saturating_sub(other_runs)).unwrap_or(0);
        }
        effort
    }
}

//! Finds the fewest workers of a load, or the fewest agents of a stream, that answer enough requests in time.
//!
//! A size meets the goal if the whole 95 % interval of the percentile in question is within the limit.

use std::iter::successors;

use crate::experiment::Replications;
use crate::experiment::requests::demand::POOL_KEY;
use crate::experiment::requests::long_runs::{FIRST_LONG_RUNS, LongRunBudget};
use crate::experiment::requests::metric::Estimate;
use crate::experiment::requests::point::RequestPoint;
use crate::experiment::requests::run_length::RunLength;
use crate::experiment::requests::steady::RunState;
use crate::experiment::result::PointResult;
use crate::experiment::size_rules::smallest_size;
use crate::experiment::variant::Variant;
use crate::problem::{Note, Problems};
use crate::record::Ending;
use crate::scenario::{ArrivalKind, Node, ScenarioFile, TEAM_SIZE};
use crate::workload::MAX_TASKS;

/// Each size gets the budget of one point in a sweep of this many points.
const EXPECTED_SIZES: usize = 10;
/// A busy size first gets runs of this many requests. They understate its times, so they can rule it out.
const PROBE_REQUESTS: f64 = 500.0;
/// That is tried only if the steady state takes runs that are this many times as long.
const PROBE_SAVING: f64 = 4.0;
/// The search for a team gives up at this many times the agents that just keep up, plus [`SPARE_AGENTS`].
const MAX_TEAM_FACTOR: u32 = 4;
const SPARE_AGENTS: u32 = 8;

/// A requirement such as "95 % of the requests within a minute".
#[derive(Clone, Copy, Debug)]
pub struct ResponseGoal {
    pub seconds: f64,
    pub share: f64,
}

/// The sizes among which a search chooses.
pub enum SearchedSizes {
    Any,
    /// In ascending order.
    Listed(Vec<u32>),
}

/// How a size fared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SizeOutcome {
    Overloaded,
    /// More requests fail than may be late.
    Failing,
    Late,
    /// The runs show neither that the goal is met nor that it is missed.
    Undecided,
    InTime,
}

/// One number of workers or agents, and its figures.
pub struct TriedSize {
    /// `None` for a pool without a limit.
    pub size: Option<u32>,
    /// The index of the variant.
    pub variant: usize,
    pub row: PointResult,
    /// The time within which the goal's share of the requests is answered.
    pub time: Option<Estimate>,
    /// True if the runs were too short for the steady state, so that its times are longer.
    pub is_lower_bound: bool,
    pub outcome: SizeOutcome,
}

/// The answer to `optimal --response-time` for a load, or for a stream without a stated number of tasks.
pub struct ResponseSearch {
    pub kind: ArrivalKind,
    pub goal: ResponseGoal,
    pub variants: Vec<Variant>,
    /// By variant, and then by size. A pool without a limit comes last.
    pub tried: Vec<TriedSize>,
    /// True if the cost of a request is known.
    pub has_prices: bool,
    /// An index into `tried`.
    pub advised: Option<usize>,
    /// Set if the advice rests on a stated count that hides a slower steady state.
    pub warning: Option<Note>,
}

impl ResponseSearch {
    /// Returns the kind of a scenario's work, if this search is the one that serves it.
    pub fn kind_of(file: &ScenarioFile) -> Option<ArrivalKind> {
        let scenario = &file.scenario().ok()?;
        let arrivals = RequestPoint { file, settings: &[], scenario }.arrivals()?;
        let kind = arrivals.stated.kind;
        (kind == ArrivalKind::Load || arrivals.is_open_ended()).then_some(kind)
    }

    /// Searches the `sizes` under each variant. `done` receives the numbers of finished runs.
    ///
    /// # Errors
    ///
    /// If the scenario is invalid at every size.
    pub fn run(
        file: &ScenarioFile,
        kind: ArrivalKind,
        goal: ResponseGoal,
        variants: Vec<Variant>,
        sizes: &SearchedSizes,
        done: &(dyn Fn(u64) + Sync),
    ) -> Result<ResponseSearch, Problems> {
        let budget = LongRunBudget { done, ..LongRunBudget::for_one_of(EXPECTED_SIZES) };
        let mut searcher = Searcher {
            file,
            kind,
            goal,
            variants: &variants,
            budget,
            tried: Vec::new(),
            problems: Problems::default(),
        };
        for variant in 0..variants.len() {
            match sizes {
                SearchedSizes::Any => searcher.search_any(variant),
                SearchedSizes::Listed(sizes) => searcher.search_listed(variant, sizes),
            }
        }

        let mut tried = std::mem::take(&mut searcher.tried);
        if tried.is_empty() {
            return Err(searcher.problems);
        }
        tried.sort_by_key(|tried| (tried.variant, tried.size.unwrap_or(u32::MAX)));
        let advised = fewest_in_time(&tried);
        let warning = advised.and_then(|index| searcher.short_count_warning(&tried[index]));
        let has_partial_cost = file.workflow().is_some_and(|workflow| workflow.has_partial_cost);
        let has_prices = file.scenario()?.has_prices() && !has_partial_cost;
        Ok(ResponseSearch { kind, goal, variants, tried, has_prices, advised, warning })
    }
}

/// Returns the index of the smallest size that meets the goal. Among equal sizes, it is the fastest.
fn fewest_in_time(tried: &[TriedSize]) -> Option<usize> {
    let in_time = tried.iter().enumerate().filter(|(_, tried)| tried.outcome == SizeOutcome::InTime);
    let candidates = in_time.filter_map(|(index, tried)| Some((tried.size?, tried.time?.value, index)));
    let (.., index) = candidates.min_by(|a, b| a.0.cmp(&b.0).then(a.1.total_cmp(&b.1)))?;
    Some(index)
}

struct Searcher<'a> {
    file: &'a ScenarioFile,
    kind: ArrivalKind,
    goal: ResponseGoal,
    variants: &'a [Variant],
    budget: LongRunBudget<'a>,
    tried: Vec<TriedSize>,
    /// The reasons why sizes could not be simulated.
    problems: Problems,
}

impl Searcher<'_> {
    fn search_listed(&mut self, variant: usize, sizes: &[u32]) {
        for &size in sizes {
            if self.is_in_time(variant, Some(size)) {
                return;
            }
        }
    }

    /// Goes upwards from the fewest that keep up in growing steps, and then bisects the last step.
    fn search_any(&mut self, variant: usize) {
        if self.kind == ArrivalKind::Load && !self.is_in_time(variant, None) {
            return;
        }
        if self.is_in_time(variant, Some(1)) {
            return;
        }

        // The utilisation of a single worker is the number of workers that the load keeps busy.
        let alone = self.tried.last().filter(|tried| tried.size == Some(1) && tried.variant == variant);
        let busy = alone.and_then(|tried| tried.row.load?.utilisation).unwrap_or(1.0).min(MAX_TASKS as f64) as u32;
        let largest = match self.kind {
            ArrivalKind::Load => MAX_TASKS as u32,
            ArrivalKind::Stream => MAX_TEAM_FACTOR * busy + SPARE_AGENTS,
        };

        let larger = successors(Some(busy.max(2)), |&size| {
            let step = (size - busy).saturating_sub(1).max(1);
            (size < largest).then_some((size + step).min(largest))
        });
        // The advice is read from `tried`.
        smallest_size(1, larger, |size| Some(self.is_in_time(variant, Some(size))));
    }

    /// Simulates one size, notes the result, and returns true if it meets the goal.
    fn is_in_time(&mut self, variant: usize, size: Option<u32>) -> bool {
        let value = size.map_or_else(|| Node::from("none"), Node::from);
        let settings = &self.variants[variant].at(&[(self.size_key(), &value)]);
        let scenario = match self.file.at(settings) {
            Ok(scenario) => scenario,
            Err(problems) => {
                self.problems = problems;
                return false;
            }
        };

        let point = RequestPoint { file: self.file, settings, scenario: &scenario };
        let mut row = point.sampled_row();
        let (runs, is_lower_bound) = self.measure(point, &mut row);
        let time = runs.as_ref().and_then(|runs| self.goal_time(runs));
        let outcome = match time {
            _ if row.load.is_some_and(|load| load.is_overloaded) => SizeOutcome::Overloaded,
            None => SizeOutcome::Failing,
            Some(time) if time.low > self.goal.seconds => SizeOutcome::Late,
            Some(time) if time.high <= self.goal.seconds && !is_lower_bound => SizeOutcome::InTime,
            Some(_) => SizeOutcome::Undecided,
        };
        self.tried.push(TriedSize { size, variant, row, time, is_lower_bound, outcome });
        outcome == SizeOutcome::InTime
    }

    /// Makes runs until they decide, and puts their figures into `row`. Also returns true if they are too short for the
    /// steady state. An overloaded size gets no runs.
    fn measure(&self, point: RequestPoint<'_>, row: &mut PointResult) -> (Option<Replications>, bool) {
        if row.load.is_some_and(|load| load.is_overloaded) {
            return (None, false);
        }
        if !point.is_open_ended() {
            return (Some(self.measure_stated_count(point, row)), false);
        }
        let Some(length) = RunLength::of(point, row) else { return (None, false) };

        if length.needed > PROBE_SAVING * PROBE_REQUESTS {
            let steps = FIRST_LONG_RUNS as f64 * PROBE_REQUESTS * length.steps_per_request;
            let mut probed = row.clone();
            let runs =
                point.settle(&mut probed, LongRunBudget { steps: steps.min(self.budget.steps), ..self.budget }, None);
            if runs.as_ref().is_some_and(|runs| self.is_ruled_out(runs)) {
                *row = probed;
                return (runs, true);
            }
        }

        let is_enough =
            |runs: &Replications, state| self.is_ruled_out(runs) || (state == RunState::Precise && self.is_met(runs));
        match point.settle_until(row, self.budget, None, &is_enough) {
            Some(long_runs) => (Some(long_runs.runs), !long_runs.is_long_enough),
            None => (None, false),
        }
    }

    fn measure_stated_count(&self, point: RequestPoint<'_>, row: &mut PointResult) -> Replications {
        let scenario = point.scenario;
        let is_precise = |runs: &Replications| self.goal_time(runs).is_some_and(|time| !time.is_rough());
        let is_enough = |runs: &Replications| self.is_ruled_out(runs) || (self.is_met(runs) && is_precise(runs));
        let runs = self.budget.run_until(scenario, scenario.graph.len() as f64, &is_enough);

        let mut long_row = PointResult::from_sample(Vec::new(), "", &runs, None, &runs.work_of(scenario));
        long_row.copy_findings_from(row);
        *row = long_row;
        runs
    }

    /// Returns the time within which the goal's share of all requests is answered, or `None` if too many fail.
    fn goal_time(&self, runs: &Replications) -> Option<Estimate> {
        // A request that fails may end early. To be safe, all of them are taken to be among the fast ones.
        let completed_share = runs.count(Ending::Completed) as f64 / runs.endings.len() as f64;
        let share = self.goal.share / completed_share + runs.requests().failed_share();
        if share <= 1.0 { runs.requests().percentile(share) } else { None }
    }

    fn is_ruled_out(&self, runs: &Replications) -> bool {
        self.goal_time(runs).is_none_or(|time| time.low > self.goal.seconds)
    }

    fn is_met(&self, runs: &Replications) -> bool {
        self.goal_time(runs).is_some_and(|time| time.high <= self.goal.seconds)
    }

    fn size_key(&self) -> &'static str {
        match self.kind {
            ArrivalKind::Load => POOL_KEY,
            ArrivalKind::Stream => TEAM_SIZE,
        }
    }

    fn short_count_warning(&self, advised: &TriedSize) -> Option<Note> {
        let size = Node::from(advised.size?);
        let settings = &self.variants[advised.variant].at(&[(self.size_key(), &size)]);
        let scenario = &self.file.at(settings).ok()?;
        RequestPoint { file: self.file, settings, scenario }.short_count_warning()
    }
}

//! Selects the best team among the sizes that the search of a sweep would try.
//!
//! A selection adds runs to close calls. If those overturn the advice, the search goes on with the new figures, so that
//! the advice never jumps over untried sizes.

use crate::engine::SortedSet;
use crate::experiment::advice::{AdviceGoal, Focus, Subject, TimeMetric};
use crate::experiment::optimal::{
    DeadlineOf, LargerTeams, Objective, OptimalProgress, OptimalQuestion, OptimalResult, SweepRuns, TeamRunner,
    admit_teams, attach_corrections, indices_where, new_candidate, optimal_with_rows, set_standings,
};
use crate::experiment::refused::{AdmittedTeam, RefusedTeam};
use crate::experiment::size_search::{Growth, SizeContest, TriedSize};
use crate::experiment::summary::verdict::LawVerdict;
use crate::experiment::{PointResult, Replications, WorkBounds};
use crate::problem::Problems;
use crate::scenario::{LARGEST_SEARCHED, Leads, ScenarioFile, TEAM_SIZE, least_width};

/// The outcome of a search.
#[doc(hidden)]
pub struct SearchedSelection {
    pub result: OptimalResult,
    pub larger_teams: Option<LargerTeams>,
    /// Set if a sweep of the same teams advises another one.
    pub sweep: Option<SweepDifference>,
}

/// The index of the team that a sweep advises, by the reason for which a selection advises another.
#[derive(Clone, Copy)]
#[doc(hidden)]
pub enum SweepDifference {
    FewerRuns(usize),
    /// The largest team is still gaining, so a sweep tries no sizes in between.
    GridOnly(usize),
}

impl OptimalQuestion {
    /// Returns true if a search can answer this question as well as trying every size. Under a budget or a value of
    /// time, it can miss the best team by a tenth.
    #[doc(hidden)]
    pub fn suits_search(&self, file: &ScenarioFile) -> bool {
        let focus = Focus::new(file, None);
        let is_job = focus.subject == Subject::Teams && focus.time() == TimeMetric::Makespan;
        let has_free_sizes = self.variants.iter().all(|variant| variant.agents().is_none() && variant.mix.is_none());
        is_job && has_free_sizes && self.objective == Objective::Time && self.budget.is_none()
    }
}

/// Searches for the best team, starting from the sizes of the `question`.
///
/// # Errors
///
/// Reports all errors of the scenario, or all reasons if every team is refused.
#[doc(hidden)]
pub fn search(
    file: &ScenarioFile,
    question: OptimalQuestion,
    progress: OptimalProgress<'_>,
    sweep_runs: SweepRuns,
) -> Result<SearchedSelection, Problems> {
    let has_deadline = question.deadline.is_some();
    let is_like_sweep = !has_deadline && sweep_runs.count() == question.pilot;
    let grid = admit_teams(file, &question, TimeMetric::Makespan)?;
    let runner = TeamRunner::new(&grid.admitted, &question, progress);
    let teams = grid.admitted.iter().map(|team| new_candidate(team, &question, TimeMetric::Makespan, false)).collect();
    let mut search = Search {
        file,
        doubled: question.sizes.iter().copied().collect(),
        variants: grid.admitted.iter().map(|team| team.variant).collect(),
        result: runner.start_result(question, teams, grid.refused),
        runner,
        runs_in_stages: has_deadline && matches!(sweep_runs, SweepRuns::Default(_)),
    };

    search.run_new_teams(search.result.question.pilot);
    search.double_while_needed();
    let is_cut_off = !has_deadline && search.growth() != Growth::Ended;
    let on_grid = search.advised();
    search.refine();
    let by_sweep = if is_cut_off { on_grid } else { search.advised() };

    if matches!(sweep_runs, SweepRuns::Default(_)) {
        search.runner.shorten_first_round(&search.result.teams);
    }
    search.settle();

    let differs = is_like_sweep && search.advised() != by_sweep;
    let difference = if is_cut_off { SweepDifference::GridOnly } else { SweepDifference::FewerRuns };
    let sweep = if differs { by_sweep.and_then(|team| search.index_of(team)).map(difference) } else { None };
    let mut result = search.result;
    result.set_front();
    result.set_steps();
    Ok(SearchedSelection { larger_teams: result.larger_than_searched(file, is_cut_off), result, sweep })
}

impl OptimalResult {
    /// Compares all teams of the `question` and of this search, for an output that lists them. The advised team keeps
    /// the figures that the advice quotes.
    ///
    /// # Errors
    ///
    /// Reports all errors of the scenario.
    #[doc(hidden)]
    pub fn with_every_size(
        &self,
        file: &ScenarioFile,
        mut question: OptimalQuestion,
        progress: OptimalProgress<'_>,
        sweep_runs: SweepRuns,
    ) -> Result<OptimalResult, Problems> {
        question.sizes.extend(&self.question.sizes);
        question.sizes.sort_unstable();
        question.sizes.dedup();
        let (mut all, _) = optimal_with_rows(file, question, DeadlineOf::Run, progress, sweep_runs)?;

        if let Some((_, advised)) = self.advised()
            && let Some(index) = all.index_of(advised)
        {
            let team = &mut all.teams[index];
            if team.runs.len() < advised.runs.advice_run_count() {
                team.runs.clone_from(&advised.runs);
            }
            team.runs.row.clone_from(&advised.runs.row);
            team.on_time = advised.on_time;
        }
        Ok(all)
    }
}

struct Search<'a> {
    file: &'a ScenarioFile,
    runner: TeamRunner<'a>,
    result: OptimalResult,
    /// The index of each team's variant.
    variants: Vec<usize>,
    /// The grid and its further doublings.
    doubled: SortedSet<u32>,
    runs_in_stages: bool,
}

impl Search<'_> {
    /// Adds runs to close calls, and searches on until they lead to no further team.
    fn settle(&mut self) {
        loop {
            self.runner.select_best(&mut self.result);
            if self.runs_in_stages {
                let has_long_runs = false;
                self.runner.confirm_advice(&mut self.result, has_long_runs);
            } else {
                self.runner.race_close_teams(&mut self.result);
            }

            let team_count = self.result.teams.len();
            if self.result.best.is_none() {
                self.double_while_needed();
            }
            self.refine();
            if self.result.teams.len() == team_count {
                return;
            }
        }
    }

    fn double_while_needed(&mut self) {
        while self.needs_larger_teams()
            && let Some(size) = self.next_doubling()
            && self.run_all_variants(size)
        {
            self.doubled.insert(size);
        }
    }

    fn needs_larger_teams(&self) -> bool {
        if self.result.question.deadline.is_none() {
            return self.growth() == Growth::TowardsCapacity;
        }
        if self.advised().is_some() {
            return false;
        }
        match self.result.larger_teams(Some(self.file)) {
            Some(LargerTeams::MayBeOnTime { needed, .. }) => needed.is_none_or(|size| size <= LARGEST_SEARCHED.into()),
            _ => false,
        }
    }

    fn next_doubling(&self) -> Option<u32> {
        let largest = self.result.teams.last()?.agents;
        let scenarios = self.runner.scenarios.iter().filter(|team| team.team.len() == largest as usize);
        let sizes = scenarios.filter_map(|team| Some(Leads::of_team(team).doubled(largest, least_width(team)?)));
        sizes.max().filter(|&size| size > largest)
    }

    fn growth(&self) -> Growth {
        let contest = self.contest();
        contest.leading_largest().and_then(|leader| self.growth_of(leader.curve)).unwrap_or(Growth::Ended)
    }

    fn growth_of(&self, variant: usize) -> Option<Growth> {
        let curve: Vec<usize> = (0..self.variants.len()).filter(|&team| self.variants[team] == variant).collect();
        let TeamRunner { scenarios, advice_samples, .. } = &self.runner;
        let smallest = *curve.first()?;
        let largest = &scenarios[*curve.last()?];
        let work = WorkBounds::new(largest);

        let is_scaled = false;
        let mut rows = Vec::new();
        for &team in &curve {
            let baseline = Some((&advice_samples[smallest], work));
            let name = &scenarios[team].architecture_name;
            let row = PointResult::from_sample(Vec::new(), name, &advice_samples[team], baseline, &work);
            rows.push(row.with_serial_share(&scenarios[team], is_scaled));
        }
        Some(Growth::of_curve(&LawVerdict::of_rows(rows, is_scaled, largest), least_width(largest)?))
    }

    /// Halves gaps until none could change the advice.
    fn refine(&mut self) {
        loop {
            let contest = self.contest();
            if let Some(team) = contest.next_team() {
                self.run(&[team]);
                continue;
            }

            // A sweep tries every variant at the sizes of its table.
            let mut sizes = self.doubled.clone();
            contest.add_deciding_sizes(&mut sizes);
            if !sizes.iter().any(|&size| self.run_all_variants(size)) {
                return;
            }
        }
    }

    fn contest(&self) -> SizeContest {
        let result = &self.result;
        let mut teams = Vec::new();
        for (team, &curve) in result.teams.iter().zip(&self.variants) {
            let Some(outcome) = result.outcome(team) else {
                teams.push(TriedSize::failed(curve, team.agents));
                continue;
            };
            let candidate = result.contender(team).map_or(outcome.candidate(result.has_prices), |rival| rival.team);
            teams.push(TriedSize { curve, team: candidate, is_dropped: team.runs.is_dropped });
        }
        for curve in 0..result.question.variants.len() {
            teams.extend(self.refused_sizes(curve).map(|size| TriedSize::failed(curve, size)));
        }
        SizeContest::new(teams, AdviceGoal::among_punctual_teams(result.question.deadline.is_some()))
    }

    fn refused_sizes(&self, variant: usize) -> impl Iterator<Item = u32> {
        let label = &self.result.question.variants[variant].label;
        self.result.refused.iter().filter(move |team| team.architecture == *label).map(|team| team.agents)
    }

    /// Returns the variant and the size that the runs so far advise.
    fn advised(&self) -> Option<(usize, u32)> {
        self.contest().advised().map(|tried| (tried.curve, tried.team.agents))
    }

    fn index_of(&self, (variant, size): (usize, u32)) -> Option<usize> {
        self.result.teams.iter().zip(&self.variants).position(|(team, &own)| own == variant && team.agents == size)
    }

    /// Gives every variant a team of this size. Returns true if any lacked one.
    fn run_all_variants(&mut self, size: u32) -> bool {
        let mut missing: Vec<_> = (0..self.result.question.variants.len()).map(|variant| (variant, size)).collect();
        missing.retain(|&(variant, size)| {
            self.index_of((variant, size)).is_none() && self.refused_sizes(variant).all(|refused| refused != size)
        });
        self.run(&missing);
        !missing.is_empty()
    }

    /// Adds teams, each given by its variant and its size. They get the runs of the team that they must beat.
    fn run(&mut self, teams: &[(usize, u32)]) {
        let advised = self.advised().and_then(|team| self.index_of(team));
        let runs = advised.map_or(0, |index| self.result.teams[index].runs.advice_run_count() as u64);

        let team_count = self.result.teams.len();
        for &(variant, size) in teams {
            self.insert(variant, size);
        }
        if self.result.teams.len() > team_count {
            self.run_new_teams(runs.max(self.result.question.pilot));
        }
    }

    /// Adds a team without runs, and keeps all lists in the order of size and variant.
    fn insert(&mut self, variant: usize, agents: u32) {
        let question = &mut self.result.question;
        let size_index = question.sizes.partition_point(|&other| other < agents);
        if question.sizes.get(size_index) != Some(&agents) {
            question.sizes.insert(size_index, agents);
        }

        let settings = &question.variants[variant];
        let scenario = match self.file.at(&settings.at(&[(TEAM_SIZE, &agents.into())])) {
            Ok(scenario) => scenario,
            Err(reasons) => {
                self.result.refused.push(RefusedTeam { agents, architecture: settings.label.clone(), reasons });
                return;
            }
        };

        let team = AdmittedTeam { size: size_index, variant, scenario };
        let earlier = self.result.teams.iter().zip(&self.variants);
        let index = earlier.filter(|&(other, &own)| (other.agents, own) < (agents, variant)).count();
        self.result.teams.insert(index, new_candidate(&team, question, TimeMetric::Makespan, false));
        self.variants.insert(index, variant);
        self.runner.scenarios.insert(index, team.scenario);
        self.runner.advice_samples.insert(index, Replications::default());
    }

    /// Simulates the teams that have no runs yet, and judges all teams again.
    fn run_new_teams(&mut self, runs: u64) {
        let OptimalResult { question, teams, best, .. } = &mut self.result;
        *best = None;
        let new_teams = indices_where(teams, |team| team.runs.is_empty());
        self.runner.run_for_advice(&new_teams, 0..runs, teams);
        attach_corrections(self.file, question, teams);
        set_standings(question, teams);
        if self.runs_in_stages {
            self.runner.run_undecided_teams(question, teams, self.runs_in_stages);
        }
    }
}

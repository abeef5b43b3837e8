//! Selects the best team among the sizes that the search of a sweep would try.
//!
//! A selection adds runs to close calls. If those overturn the advice, the search goes on with the new figures, so that
//! the advice never jumps over untried sizes.

use crate::experiment::advice::{Focus, Subject, TimeMetric};
use crate::experiment::optimal::{
    DeadlineOf, LargerTeams, Objective, OptimalProgress, OptimalQuestion, OptimalResult, SweepRuns, TeamRunner,
    admit_teams, attach_corrections, indices_where, mark_own_architecture, new_candidate, optimal_with_rows,
    set_standings,
};
use crate::experiment::refused::{AdmittedTeam, RefusedTeam};
use crate::experiment::size_search::{CurveLimits, Growth, SizeSearch, TradeOff, Trials, TriedSize, TriedTeams};
use crate::experiment::{PointResult, Replications, WorkBounds};
use crate::problem::Problems;
use crate::scenario::{LARGEST_SEARCHED, Leads, ScenarioFile, TEAM_SIZE, least_width};

/// The outcome of a search.
pub struct SearchedSelection {
    /// For an open curve, it has only the teams up to the end of the grid, so that programs still find an advised one.
    pub result: OptimalResult,
    pub larger_teams: Option<LargerTeams>,
    /// The index of the team that the fewer runs of a sweep advise, if that is another one.
    pub team_of_sweep: Option<usize>,
    pub open: Option<OpenSelection>,
}

/// What people get instead of the advised team if the curve is open.
pub struct OpenSelection {
    pub trade_off: TradeOff,
    /// The teams of the grid and of the doubling beyond it.
    pub doubled: OptimalResult,
}

impl SearchedSelection {
    /// Returns the variant and the size of the advised team.
    pub(crate) fn advised_team(&self) -> Option<(usize, u32)> {
        let (_, team) = self.result.advised()?;
        let variant = self.result.question.variants.iter().position(|variant| variant.label == team.architecture)?;
        Some((variant, team.agents))
    }

    /// Returns the size that the answer rests on: the end of an open curve, the advised size, or else the closest one.
    pub(crate) fn quoted_size(&self) -> Option<u32> {
        if let Some(open) = &self.open {
            return Some(open.trade_off.doubled_size);
        }
        let result = &self.result;
        let main_team = result.advised().map(|(index, _)| index).or_else(|| result.closest_team())?;
        Some(result.teams[main_team].agents)
    }
}

impl OptimalQuestion {
    /// Returns true if a search can choose the sizes for this question.
    pub fn suits_search(&self, file: &ScenarioFile) -> bool {
        let focus = Focus::new(file, None);
        let is_job = focus.subject == Subject::Teams && focus.time() == TimeMetric::Makespan;
        let has_free_sizes = self.variants.iter().all(|variant| variant.agents().is_none() && variant.mix.is_none());
        let weighs_time = matches!(self.objective, Objective::Time | Objective::CostWithTime);
        is_job && has_free_sizes && weighs_time && !(focus.has_arrivals && self.needs_every_size())
    }

    /// Returns true if a search tries every size up to the end of the grid. Under a budget or a value of time, halving
    /// the gaps can miss the best of these teams by a tenth.
    pub fn needs_every_size(&self) -> bool {
        self.budget.is_some() || self.objective == Objective::CostWithTime
    }
}

/// Searches for the best team. The sizes of the `question` are the grid.
///
/// # Errors
///
/// Reports all errors of the scenario, or all reasons if every team is refused.
pub fn search(
    file: &ScenarioFile,
    mut question: OptimalQuestion,
    progress: OptimalProgress<'_>,
    sweep_runs: SweepRuns,
) -> Result<SearchedSelection, Problems> {
    let has_every_size = question.needs_every_size();
    if has_every_size {
        question.sizes = (1..=question.sizes.last().copied().unwrap_or(1)).collect();
    }
    let has_deadline = question.deadline.is_some();
    let is_like_sweep = !has_deadline && !has_every_size && sweep_runs.count() == question.pilot;
    let mut search = SizeSearch::new(question.sizes.iter().copied());

    let grid = admit_teams(file, &question, TimeMetric::Makespan)?;
    let runs_in_stages = has_deadline && matches!(sweep_runs, SweepRuns::Default(_));
    let mut runner = TeamRunner::new(file, &grid.admitted, &question, progress, sweep_runs.may_stop_early(file));
    runner.drops_late_teams = runs_in_stages;
    let teams = grid.admitted.iter().map(|team| new_candidate(team, &question, TimeMetric::Makespan, false)).collect();
    let mut trials = SelectionTrials {
        file,
        variants: grid.admitted.iter().map(|team| team.variant).collect(),
        result: runner.start_result(question, teams, grid.refused),
        runner,
        runs_in_stages,
    };
    trials.run_new_teams(trials.result.question.pilot);

    let growth = search.double(&mut trials);
    let is_cut_off = matches!(growth, Growth::CutOff);
    let mut open = None;
    if let Growth::Open(trade_off) = growth {
        let trade_off = TradeOff { is_within_budget: trials.result.question.budget.is_some(), ..*trade_off };
        open = Some(OpenSelection { trade_off, doubled: trials.result.clone() });
        trials.drop_teams_above(search.grid_end);
        search = SizeSearch::new(search.coarse_sizes.iter().copied().filter(|&size| size <= search.grid_end));
    }

    search.refine(&mut trials);
    let by_sweep = trials.advised();
    if matches!(sweep_runs, SweepRuns::Default(_)) && !has_every_size {
        trials.runner.shorten_first_round(&trials.result.teams);
    }
    trials.settle(&mut search);

    let differs = is_like_sweep && open.is_none() && trials.advised() != by_sweep;
    let team_of_sweep = if differs { by_sweep.and_then(|team| trials.index_of(team)) } else { None };
    let mut result = trials.result;
    result.set_front();
    result.set_steps();
    let larger_teams = if open.is_some() {
        None
    } else if result.advised().is_some() {
        result.larger_than_searched(file, is_cut_off)
    } else {
        result.tested_larger_teams(file)
    };
    Ok(SearchedSelection { result, larger_teams, team_of_sweep, open })
}

impl OptimalResult {
    /// Like `larger_teams`, for an answer. Before a rate limit is blamed for a missed deadline, this searches again
    /// without the limit.
    pub fn tested_larger_teams(&self, file: &ScenarioFile) -> Option<LargerTeams> {
        let larger = self.larger_teams(Some(file))?;
        let blames_limit = matches!(larger, LargerTeams::RateLimited)
            && self.advised().is_none()
            && self.question.deadline.is_some()
            && self.response_limit().is_none();
        let is_limit_blameless = blames_limit && self.is_late_without_rate_limits(file) == Some(true);
        Some(if is_limit_blameless { LargerTeams::LateWithoutRateLimit } else { larger })
    }

    /// Returns `None` if the scenario has no limits to remove.
    fn is_late_without_rate_limits(&self, file: &ScenarioFile) -> Option<bool> {
        // This also ends the recursion through `search`.
        if file.root().key("rate_limits").is_some_and(|limits| limits.items().is_empty()) {
            return None;
        }
        let unlimited = file.with(&[("rate_limits".to_owned(), "[]".to_owned())]).ok()?;
        let question = OptimalQuestion { budget: None, ..self.question.clone() };
        let runs = SweepRuns::Default(question.pilot);
        let progress = OptimalProgress { ahead: &|_| (), done: &|_| () };
        Some(search(&unlimited, question, progress, runs).ok()?.result.advised().is_none())
    }

    /// Compares all teams of the `question` and of this search, for an output that lists them. The advised team keeps
    /// the figures that the advice quotes.
    ///
    /// # Errors
    ///
    /// Reports all errors of the scenario.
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

/// Runs the teams of a search as the candidates of a selection. Each variant is a curve, and all compete.
struct SelectionTrials<'a> {
    file: &'a ScenarioFile,
    runner: TeamRunner<'a>,
    result: OptimalResult,
    /// The index of each team's variant.
    variants: Vec<usize>,
    runs_in_stages: bool,
}

impl Trials for SelectionTrials<'_> {
    fn tried_teams(&self) -> TriedTeams {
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
        TriedTeams::new(teams, result.goal())
    }

    fn limits(&self, variant: usize) -> Option<CurveLimits> {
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
        CurveLimits::new(rows, largest)
    }

    fn run(&mut self, variant: usize, size: u32) {
        self.add_teams(&[(variant, size)]);
    }

    fn run_all_curves(&mut self, size: u32) -> bool {
        let mut missing: Vec<_> = (0..self.result.question.variants.len()).map(|variant| (variant, size)).collect();
        missing.retain(|&(variant, size)| {
            self.index_of((variant, size)).is_none() && self.refused_sizes(variant).all(|refused| refused != size)
        });
        self.add_teams(&missing);
        !missing.is_empty()
    }

    fn size_for_deadline(&self) -> Option<u32> {
        let LargerTeams::MayBeOnTime { needed, .. } = self.result.larger_teams(Some(self.file))? else { return None };
        if needed.is_some_and(|size| size > LARGEST_SEARCHED.into()) {
            return None;
        }

        let largest = self.result.teams.last()?.agents;
        let scenarios = self.runner.scenarios.iter().filter(|team| team.team.len() == largest as usize);
        let sizes = scenarios.filter_map(|team| Some(Leads::of_team(team).doubled(largest, least_width(team)?)));
        sizes.max().filter(|&size| size > largest)
    }
}

impl SelectionTrials<'_> {
    /// Adds runs to close calls, and searches on until they lead to no further team.
    fn settle(&mut self, search: &mut SizeSearch) {
        loop {
            self.runner.select_best(&mut self.result);
            if self.runs_in_stages {
                let has_long_runs = false;
                self.runner.settle_deadline(&mut self.result, has_long_runs);
            } else {
                self.runner.race_close_teams(&mut self.result);
            }

            let team_count = self.result.teams.len();
            if self.result.best.is_none() {
                search.double(self);
            }
            search.refine(self);
            if self.result.teams.len() == team_count {
                return;
            }
        }
    }

    fn drop_teams_above(&mut self, size: u32) {
        let kept = self.result.teams.partition_point(|team| team.agents <= size);
        self.result.teams.truncate(kept);
        self.variants.truncate(kept);
        self.runner.scenarios.truncate(kept);
        self.runner.advice_samples.truncate(kept);
        self.result.question.sizes.retain(|&other| other <= size);
        self.result.refused.retain(|team| team.agents <= size);
    }

    fn refused_sizes(&self, variant: usize) -> impl Iterator<Item = u32> {
        let label = &self.result.question.variants[variant].label;
        self.result.refused.iter().filter(move |team| team.architecture == *label).map(|team| team.agents)
    }

    /// Returns the variant and the size that the runs so far advise.
    fn advised(&self) -> Option<(usize, u32)> {
        self.tried_teams().advised().map(|tried| (tried.curve, tried.team.agents))
    }

    fn index_of(&self, (variant, size): (usize, u32)) -> Option<usize> {
        self.result.teams.iter().zip(&self.variants).position(|(team, &own)| own == variant && team.agents == size)
    }

    /// Adds teams, each given by its variant and its size. They get the runs of the team that they must beat.
    fn add_teams(&mut self, teams: &[(usize, u32)]) {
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
        self.runner.run_pilot(question, &new_teams, runs, teams);
        attach_corrections(self.file, question, teams);
        mark_own_architecture(self.file, teams);
        set_standings(question, teams);
        if self.runs_in_stages {
            self.runner.run_undecided_teams(question, teams, self.runs_in_stages);
        }
    }
}

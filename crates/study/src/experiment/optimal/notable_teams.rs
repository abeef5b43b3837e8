//! Picks the few teams that explain the result of a search, and says which limits they miss.

use crate::experiment::optimal::{CandidateTeam, Objective, OptimalResult, TeamStanding};

/// Teams whose lateness differs by less than this share are equally close to the deadline.
const SAME_LATENESS: f64 = 0.002;

/// Why a team cannot be advised.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Shortfall {
    Incomplete,
    Late,
    OverBudget,
    /// The interval of its share of runs on time includes the required share.
    CloseToDeadline,
    /// The interval of its cost includes the budget.
    CloseToBudget,
}

impl OptimalResult {
    /// Returns the team whose runs a twin repeats, or else the team itself.
    pub fn original<'a>(&'a self, team: &'a CandidateTeam) -> &'a CandidateTeam {
        match team.standing {
            TeamStanding::Twin(index) => self.team(index).unwrap_or(team),
            _ => team,
        }
    }

    /// Returns `None` for a team within all limits. A limit that is clearly missed comes before one that is close.
    pub fn shortfall(&self, team: &CandidateTeam) -> Option<Shortfall> {
        let team = self.original(team);
        let is_late = team.on_time.is_some_and(|share| share.high < self.question.on_time);
        let is_over_budget = self
            .question
            .budget
            .is_some_and(|budget| team.runs.summary(Objective::Cost).is_none_or(|cost| cost.interval().low() > budget));

        match team.standing {
            TeamStanding::Incomplete => Some(Shortfall::Incomplete),
            TeamStanding::Late if is_late => Some(Shortfall::Late),
            TeamStanding::Late | TeamStanding::Dear if is_over_budget => Some(Shortfall::OverBudget),
            TeamStanding::Late => Some(Shortfall::CloseToDeadline),
            TeamStanding::Dear => Some(Shortfall::CloseToBudget),
            _ => None,
        }
    }

    /// Returns the index of the team that misses the limits by least: the cheapest of those that are on time, or else
    /// the one that comes closest to being on time. That is never a team that another beats in time, cost and the share
    /// of runs on time.
    pub fn closest_team(&self) -> Option<usize> {
        let with_standing =
            |standing| (0..self.teams.len()).filter(move |&index| self.teams[index].standing == standing);
        let late = with_standing(TeamStanding::Late);
        let unbeaten =
            late.clone().filter(|&index| !late.clone().any(|other| beats(&self.teams[other], &self.teams[index])));
        if let Some(cheapest) = self.lowest(with_standing(TeamStanding::Dear), |team| loss(team, Objective::Cost)) {
            return Some(cheapest);
        }

        // At a rate limit, all larger teams are equally late.
        let least = self.lateness(&self.teams[self.lowest(unbeaten.clone(), |team| self.lateness(team))?]);
        let equally_late = unbeaten.filter(|&index| self.lateness(&self.teams[index]) <= (1.0 + SAME_LATENESS) * least);
        self.lowest(equally_late, |team| team.agents.into())
    }

    /// Orders teams by how far they are from being on time. With a limit on the response time, this is the share of
    /// late tasks. Otherwise it is the time within which the required share of the runs finish.
    pub fn lateness(&self, team: &CandidateTeam) -> f64 {
        if self.response_limit().is_some() {
            1.0 - team.on_time.map_or(0.0, |share| share.estimate())
        } else {
            team.runs.quantile(Objective::Time, self.question.on_time)
        }
    }

    /// Returns the indices of the `advised` team, its neighbours in size, the fastest and the best team, and
    /// the best team of each other architecture. Without advice, the closest team takes its place. The teams of
    /// its architecture come first.
    pub fn notable_teams(&self, advised: Option<usize>) -> Vec<usize> {
        self.notable_teams_and_sizes(advised, &[])
    }

    /// Like `notable_teams`, with a team of the advised architecture for each of the `named_sizes`.
    pub fn notable_teams_and_sizes(&self, advised: Option<usize>, named_sizes: &[u32]) -> Vec<usize> {
        let last = self.teams.len().checked_sub(1);
        let Some(main) = advised.or(self.best).or_else(|| self.closest_team()).or(last) else { return Vec::new() };
        let CandidateTeam { agents, architecture, .. } = &self.teams[main];

        let sizes = self.indices_of(architecture).map(|index| self.teams[index].agents);
        let next_smaller = sizes.clone().filter(|size| size < agents).max();
        // Under a budget, the next larger team shows why the advice stops here.
        let next_larger = self.question.budget.and_then(|_| sizes.clone().filter(|size| size > agents).min());
        let half = sizes.clone().min_by_key(|size| size.abs_diff(agents / 2));
        let double = sizes.clone().filter(|size| size > agents).min_by_key(|size| size.abs_diff(2 * agents));
        let mut notable = vec![main];
        let neighbours = [sizes.min(), half, next_smaller, next_larger, double].into_iter().flatten();
        for size in neighbours.chain(named_sizes.iter().copied()).filter(|size| size != agents) {
            // A size has several teams in a search of mixes.
            notable.extend(
                self.best_among(self.indices_of(architecture).filter(|&index| self.teams[index].agents == size)),
            );
        }

        let completing =
            (0..self.teams.len()).filter(|&index| self.shortfall(&self.teams[index]) != Some(Shortfall::Incomplete));
        notable.extend(self.lowest(completing, |team| loss(team, Objective::Time)));
        match self.rule_choice() {
            Some(choice) => {
                notable.extend([Some(choice.fastest), choice.lower_quality, choice.losing_calls].into_iter().flatten());
            }
            None => notable.extend(self.best),
        }

        for variant in self.question.variants.iter().filter(|variant| variant.label != *architecture) {
            // One agent is the same under most architectures, so it would say nothing about this one.
            let all = self.indices_of(&variant.label);
            let distinct = all.clone().filter(|&index| !self.is_single_agent_of(&self.teams[index], architecture));
            notable.extend(self.best_among(distinct).or_else(|| self.best_among(all)));
        }
        notable.sort_unstable();
        notable.dedup();
        let (own, others): (Vec<usize>, Vec<usize>) =
            notable.into_iter().partition(|&index| self.teams[index].architecture == *architecture);
        [own, others].concat()
    }

    /// Returns true if no smaller team than the advised one meets the limits.
    pub fn advises_smallest(&self) -> bool {
        let Some((_, advised)) = self.advised() else { return false };
        self.teams.iter().all(|team| team.agents >= advised.agents || self.shortfall(team).is_some())
    }

    /// Returns the first and last of the skipped sizes between the advised team and a neighbour that misses a limit.
    /// That neighbour is the next smaller team under a deadline, and otherwise the next larger one.
    pub fn skipped_sizes(&self) -> Option<(u32, u32)> {
        let (_, advised) = self.advised()?;
        if advised.mix.is_some() || self.question.objective != Objective::Time {
            return None;
        }

        let teams = self.indices_of(&advised.architecture).map(|index| &self.teams[index]);
        let neighbour = if self.question.deadline.is_some() {
            teams.filter(|team| team.agents < advised.agents).max_by_key(|team| team.agents)?
        } else {
            teams.filter(|team| team.agents > advised.agents).min_by_key(|team| team.agents)?
        };
        self.shortfall(neighbour)?;

        let first = neighbour.agents.min(advised.agents) + 1;
        let last = neighbour.agents.max(advised.agents) - 1;
        (first <= last).then_some((first, last))
    }

    /// Returns true if a team is one agent, with the same runs as one agent under `architecture`.
    fn is_single_agent_of(&self, team: &CandidateTeam, architecture: &str) -> bool {
        let mut agents = self.teams.iter().filter(|other| other.agents == 1 && other.architecture == architecture);
        team.agents == 1 && agents.any(|agent| std::ptr::eq(self.original(agent), self.original(team)))
    }

    fn indices_of(&self, architecture: &str) -> impl Iterator<Item = usize> + Clone {
        (0..self.teams.len()).filter(move |&index| self.teams[index].architecture == architecture)
    }

    /// Returns the team that answers the question best. If none is within the limits, it returns the fastest one under a
    /// deadline, and otherwise the cheapest.
    fn best_among(&self, indices: impl Iterator<Item = usize> + Clone) -> Option<usize> {
        let has_deadline = self.question.deadline.is_some();
        let objective = match self.question.objective {
            Objective::Time if has_deadline => Objective::Cost,
            objective => objective,
        };
        let fallback = if has_deadline || self.question.budget.is_none() { Objective::Time } else { Objective::Cost };

        let eligible = indices.clone().filter(|&index| self.shortfall(&self.teams[index]).is_none());
        self.lowest(eligible, |team| loss(team, objective))
            .or_else(|| self.lowest(indices, |team| loss(team, fallback)))
    }

    /// Returns the first of the teams with the lowest figure.
    fn lowest(&self, indices: impl Iterator<Item = usize>, figure: impl Fn(&CandidateTeam) -> f64) -> Option<usize> {
        let figures = indices.map(|index| (index, figure(self.original(&self.teams[index]))));
        figures.min_by(|(_, a), (_, b)| a.total_cmp(b)).map(|(index, _)| index)
    }
}

/// Returns true if a team is on time more often than `other`, and is neither slower nor more expensive.
fn beats(team: &CandidateTeam, other: &CandidateTeam) -> bool {
    team.on_time.zip(other.on_time).is_some_and(|(own, theirs)| own.estimate() > theirs.estimate())
        && [Objective::Time, Objective::Cost].into_iter().all(|figure| loss(team, figure) <= loss(other, figure))
}

fn loss(team: &CandidateTeam, objective: Objective) -> f64 {
    team.runs.figure(objective).map_or(f64::INFINITY, |figure| objective.loss(figure.mean))
}

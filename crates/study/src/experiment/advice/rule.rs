//! The rule that chooses a team by weighing time, cost and quality. docs/model/advice.md describes it for users.
//!
//! The rule starts with all eligible teams, and narrows this shortlist by one figure after another.

use crate::engine::SECONDS_PER_HOUR;
use crate::experiment::PointResult;
use crate::record::MAKESPAN_KEY;

/// Relative difference in time or cost that counts as a tie.
pub const INDIFFERENCE: f64 = 0.02;

/// Fraction of its runs that a team must complete to count as reliable. Means cover only the completed runs.
pub const COMPLETING: f64 = 0.99;

/// How much slower than the fastest team the advised one may be, by default.
const TIME_TOLERANCE: f64 = 0.10;

/// Shares of right results, or of successes, that are this close count as the same. The advised team may be this far
/// below the best quality.
pub const QUALITY_TOLERANCE: f64 = 0.02;

/// True if nearly all runs of a point completed. Otherwise the point's figures leave out its longest runs.
pub fn is_reliable(row: &PointResult) -> bool {
    row.completed > 0 && row.completed as f64 >= COMPLETING * row.runs as f64
}

/// What the user wants. The default asks for the cheapest team within 10 % of the fastest.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub struct AdviceGoal {
    /// Time in seconds within which 9 in 10 runs must finish. The cheapest team that does is advised.
    pub deadline: Option<f64>,
    /// Limit on the mean cost, in the unit of [`Candidate::cost`].
    pub budget: Option<f64>,
    /// Value of one hour, in the unit of [`Candidate::cost`]. The team with the least sum of its cost and the value of
    /// its time is advised.
    pub value_of_hour: Option<f64>,
    /// Fraction by which the advised team may be slower than the fastest, without a deadline or a value of time.
    pub time_tolerance: f64,
    eligibility: Eligibility,
    priority: Priority,
}

/// The figure that narrows the choice first, after the limits.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Priority {
    /// Quality, then time, then cost.
    Time,
    /// Cost, then time. Figures that differ by at most this fraction are equal.
    Cost(f64),
    /// Only quality. Figures that differ by at most this fraction are equal.
    Quality(f64),
    /// The work grows with the team, so the largest team within the limits is advised.
    Size,
}

/// What [`Candidate::is_eligible`] has already taken into account.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Eligibility {
    /// The rule applies the goal's deadline, if there is one.
    IgnoresDeadline,
    /// There is a deadline, and only the teams that meet it are eligible.
    RequiresPunctuality,
}

impl Default for AdviceGoal {
    fn default() -> AdviceGoal {
        AdviceGoal {
            deadline: None,
            budget: None,
            value_of_hour: None,
            time_tolerance: TIME_TOLERANCE,
            eligibility: Eligibility::IgnoresDeadline,
            priority: Priority::Time,
        }
    }
}

impl AdviceGoal {
    /// Returns the goal for work that grows with the team: the largest team within the deadline and the budget.
    pub(crate) fn largest_team() -> AdviceGoal {
        AdviceGoal { priority: Priority::Size, ..AdviceGoal::default() }
    }

    /// Returns the goal for teams whose eligibility already says whether they meet the deadline, if there is one. The
    /// rule then excludes no further team as late, and advises the cheapest.
    pub(crate) fn among_punctual_teams(has_deadline: bool) -> AdviceGoal {
        let eligibility = if has_deadline { Eligibility::RequiresPunctuality } else { Eligibility::IgnoresDeadline };
        AdviceGoal { eligibility, ..AdviceGoal::default() }
    }

    pub(crate) fn with_priority(priority: Priority) -> AdviceGoal {
        AdviceGoal { priority, ..AdviceGoal::default() }
    }

    /// Returns true if there is a deadline, whether the rule or the caller applies it.
    pub(crate) fn has_deadline(&self) -> bool {
        self.deadline.is_some() || self.eligibility == Eligibility::RequiresPunctuality
    }
}

/// A team to choose from.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub struct Candidate {
    /// Team size.
    pub agents: u32,
    /// Mean time in seconds.
    pub time: f64,
    /// Time in seconds within which 9 in 10 runs finish.
    pub time_p90: f64,
    /// Mean cost: money, or tokens if there are no prices.
    pub cost: f64,
    /// Mean fraction of correct results.
    pub quality: f64,
    /// Half-width of the 95 % interval of the mean quality.
    pub quality_margin: f64,
    /// False rules the team out, for example because too few of its runs complete.
    pub is_eligible: bool,
    /// True if a rate limit makes the team's calls use up their retries. It is then advised only for lack of another.
    pub loses_calls: bool,
}

impl Candidate {
    /// Creates an eligible team whose results are all correct.
    pub fn new(agents: u32, time: f64, time_p90: f64, cost: f64) -> Candidate {
        Candidate {
            agents,
            time,
            time_p90,
            cost,
            quality: 1.0,
            quality_margin: 0.0,
            is_eligible: true,
            loses_calls: false,
        }
    }

    /// Converts the points of a sweep, in order. Costs are tokens if no point has a price.
    pub fn from_points<'a>(rows: impl IntoIterator<Item = &'a PointResult>) -> Vec<Candidate> {
        let rows: Vec<&PointResult> = rows.into_iter().collect();
        let has_prices = rows.iter().any(|row| row.cost_per_completed().is_some_and(|cost| cost > 0.0));
        rows.iter().map(|row| Candidate::from_point(row, has_prices)).collect()
    }

    fn from_point(row: &PointResult, has_prices: bool) -> Candidate {
        let mean = |name| row.metric(name).map_or(f64::INFINITY, |summary| summary.mean);
        let quality = row.quality();
        Candidate {
            agents: row.agents,
            time: mean(MAKESPAN_KEY),
            time_p90: row.makespan().map_or(f64::INFINITY, |time| time.p90),
            cost: if has_prices { mean("cost") } else { mean("input_tokens") + mean("output_tokens") },
            quality: quality.map_or(1.0, |quality| quality.mean),
            quality_margin: quality.map(|quality| quality.half_width).filter(|width| width.is_finite()).unwrap_or(0.0),
            is_eligible: is_reliable(row),
            loses_calls: row.loses_calls_to_limit(),
        }
    }
}

/// The outcome of [`choose`]. Indices refer to its candidates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TeamChoice {
    /// The advised team.
    pub team: usize,
    /// The fastest eligible team of acceptable quality, whatever it costs.
    pub fastest: usize,
    /// The team that would be advised if quality did not count, if its quality rules it out.
    pub lower_quality: Option<usize>,
    /// The team that would be advised if it did not [lose calls](Candidate::loses_calls). If there is one, all teams
    /// that lose calls count as ineligible.
    pub losing_calls: Option<usize>,
    /// True if no team within the budget meets the deadline. The advised one comes closest.
    pub misses_deadline: bool,
    /// True if no team meets the budget. The advised one is the cheapest.
    pub misses_budget: bool,
    /// True if another team that is fast enough costs slightly less, and the advised one wins that tie by its size.
    pub wins_by_size: bool,
    pub among: FastestAmong,
}

/// The teams among which [`TeamChoice::fastest`] is the fastest: all teams, the eligible teams, or only the eligible
/// teams of acceptable quality.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FastestAmong {
    All,
    Eligible,
    BestQuality,
}

impl TeamChoice {
    /// Translates a choice within a subset of the teams. `indices` maps positions in the subset to indices of all
    /// teams.
    pub(crate) fn reindexed(self, indices: &[usize]) -> TeamChoice {
        let lower_quality = self.lower_quality.map(|index| indices[index]);
        let losing_calls = self.losing_calls.map(|index| indices[index]);
        TeamChoice { team: indices[self.team], fastest: indices[self.fastest], lower_quality, losing_calls, ..self }
    }
}

/// Chooses a team; `None` if none is eligible.
///
/// The budget and the deadline narrow the choice first, then quality. Of the rest, the cheapest team that is fast
/// enough wins. Where costs tie, the smaller team wins, then the faster one, then the first.
///
/// If the winner loses calls to a rate limit, the choice is repeated among the teams that lose none and meet the limits.
pub fn choose(teams: &[Candidate], goal: &AdviceGoal) -> Option<TeamChoice> {
    let usual = choose_among_eligible(teams, goal)?;
    if !teams[usual.team].loses_calls {
        return Some(usual);
    }

    let mut safe_teams = teams.to_vec();
    for team in &mut safe_teams {
        team.is_eligible &= !team.loses_calls && is_quality_close(team, &teams[usual.team]);
    }
    match choose_among_eligible(&safe_teams, goal) {
        Some(safe) if !safe.misses_deadline && !safe.misses_budget => {
            Some(TeamChoice { losing_calls: Some(usual.team), ..safe })
        }
        _ => Some(usual),
    }
}

fn choose_among_eligible(teams: &[Candidate], goal: &AdviceGoal) -> Option<TeamChoice> {
    let mut shortlist = Shortlist::new(teams, is_usable);
    let fastest = shortlist.with_good_quality().lowest(|team| team.time)?.index;

    let mut misses_budget = false;
    if let Some(budget) = goal.budget {
        misses_budget = !shortlist.apply_limit(|team| team.cost, budget, 0.0);
    }
    let mut misses_deadline = false;
    if let Some(deadline) = goal.deadline {
        misses_deadline = !shortlist.apply_limit(|team| team.time_p90, deadline, INDIFFERENCE);
    }

    let good_quality = if matches!(goal.priority, Priority::Time | Priority::Size) {
        shortlist.with_good_quality()
    } else {
        shortlist.clone()
    };
    let team = good_quality.clone().winner(goal)?;

    let winner_ignoring_quality = shortlist.winner(goal);
    let lower_quality = winner_ignoring_quality.filter(|&winner| !good_quality.contains(winner));

    let mut fast_enough = good_quality;
    fast_enough.keep_near_lowest(|team| team.time, goal.time_tolerance);
    let wins_by_size = fast_enough.entries.iter().any(|other| other.team.cost < teams[team].cost);

    let among = fastest_among(teams, &teams[fastest]);
    Some(TeamChoice {
        team,
        fastest,
        lower_quality,
        losing_calls: None,
        misses_deadline,
        misses_budget,
        wins_by_size,
        among,
    })
}

/// Returns true if a team that adaptive runs have dropped still competes with the `remaining` teams. Those runs compare
/// only time, cost and quality, so they may have dropped the only team that loses no calls.
pub(crate) fn outlasts_drop<'a>(dropped: &Candidate, mut remaining: impl Iterator<Item = &'a Candidate>) -> bool {
    !dropped.loses_calls && remaining.any(|team| team.loses_calls)
}

fn is_usable(team: &Candidate) -> bool {
    team.is_eligible && team.time.is_finite() && team.cost.is_finite()
}

/// Returns the widest set of teams in which no team is faster than `fastest`.
fn fastest_among(teams: &[Candidate], fastest: &Candidate) -> FastestAmong {
    let mut faster = teams.iter().filter(|other| other.time < fastest.time).peekable();
    if faster.peek().is_none() {
        FastestAmong::All
    } else if faster.any(is_usable) {
        FastestAmong::BestQuality
    } else {
        FastestAmong::Eligible
    }
}

/// Returns the indices of the eligible teams whose quality does not rule them out.
pub(super) fn of_good_quality(teams: &[Candidate]) -> Vec<usize> {
    let good_quality = Shortlist::new(teams, |team| team.is_eligible).with_good_quality();
    good_quality.entries.iter().map(|entry| entry.index).collect()
}

/// A candidate with its index among all candidates.
#[derive(Clone, Copy)]
struct ShortlistEntry<'a> {
    index: usize,
    team: &'a Candidate,
}

/// The candidates that are still in the running.
#[derive(Clone)]
struct Shortlist<'a> {
    entries: Vec<ShortlistEntry<'a>>,
}

impl<'a> Shortlist<'a> {
    fn new(teams: &'a [Candidate], is_admitted: fn(&Candidate) -> bool) -> Shortlist<'a> {
        let entries = teams.iter().enumerate().map(|(index, team)| ShortlistEntry { index, team });
        Shortlist { entries: entries.filter(|entry| is_admitted(entry.team)).collect() }
    }

    fn contains(&self, index: usize) -> bool {
        self.entries.iter().any(|entry| entry.index == index)
    }

    /// Returns the team with the lowest `figure`. The smaller team wins a tie.
    fn lowest(&self, figure: impl Fn(&Candidate) -> f64) -> Option<ShortlistEntry<'a>> {
        self.entries.iter().copied().min_by(|a, b| {
            let by_figure = figure(a.team).total_cmp(&figure(b.team));
            by_figure.then(a.team.agents.cmp(&b.team.agents))
        })
    }

    /// Keeps the teams whose `figure` exceeds the lowest one by at most the fraction `tolerance`.
    fn keep_near_lowest(&mut self, figure: impl Fn(&Candidate) -> f64, tolerance: f64) {
        let Some(best) = self.lowest(&figure) else { return };
        // The 1e-9 absorbs rounding errors.
        let lowest = figure(best.team);
        let limit = lowest + lowest.abs() * (tolerance + 1e-9);
        self.entries.retain(|entry| figure(entry.team) <= limit);
    }

    /// Keeps the teams whose `figure` is at most `limit`, and returns true. If no team meets the limit, keeps the teams
    /// within `tolerance` of the team that comes closest, and returns false.
    fn apply_limit(&mut self, figure: fn(&Candidate) -> f64, limit: f64, tolerance: f64) -> bool {
        let is_met = self.entries.iter().any(|entry| figure(entry.team) <= limit);
        if is_met {
            self.entries.retain(|entry| figure(entry.team) <= limit);
        } else {
            self.keep_near_lowest(figure, tolerance);
        }
        is_met
    }

    /// Returns the teams whose quality is within the tolerance, or within the noise, of the best quality.
    fn with_good_quality(&self) -> Shortlist<'a> {
        let mut entries = self.entries.clone();
        if let Some(best) = self.lowest(|team| -team.quality) {
            entries.retain(|entry| is_quality_close(entry.team, best.team));
        }
        Shortlist { entries }
    }

    /// Returns the index of the team that best meets the goal. The caller has ruled out the teams of poor quality.
    fn winner(mut self, goal: &AdviceGoal) -> Option<usize> {
        match (goal.priority, goal.value_of_hour) {
            (Priority::Cost(tolerance), _) => {
                self.keep_near_lowest(|team| team.cost, tolerance);
                self.keep_near_lowest(|team| team.time, tolerance);
            }
            (Priority::Quality(tolerance), _) => {
                self.keep_near_lowest(|team| -team.quality, tolerance);
                self.keep_near_lowest(|team| f64::from(team.agents), 0.0);
                self.keep_near_lowest(|team| -team.quality, 0.0);
            }
            (Priority::Size, _) => self.keep_near_lowest(|team| 1.0 / f64::from(team.agents), 0.0),
            (Priority::Time, Some(value_of_hour)) => {
                self.keep_near_lowest(|team| team.cost + value_of_hour * team.time / SECONDS_PER_HOUR, 0.0);
            }
            (Priority::Time, None) => {
                if !goal.has_deadline() {
                    self.keep_near_lowest(|team| team.time, goal.time_tolerance);
                }
                self.keep_near_lowest(|team| team.cost, INDIFFERENCE);
            }
        }

        // Of the teams that are left, the smallest wins, and then the fastest.
        self.keep_near_lowest(|team| f64::from(team.agents), 0.0);
        self.lowest(|team| team.time).map(|entry| entry.index)
    }
}

/// Returns true if the quality of `team` is below that of `best` by no more than the tolerance or the noise.
fn is_quality_close(team: &Candidate, best: &Candidate) -> bool {
    let noise = (team.quality_margin * team.quality_margin + best.quality_margin * best.quality_margin).sqrt();
    best.quality - team.quality <= QUALITY_TOLERANCE.max(noise)
}

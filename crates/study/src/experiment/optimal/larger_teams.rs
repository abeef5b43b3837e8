//! Decides whether teams beyond the searched sizes are worth trying.

use crate::experiment::advice::{AdviceGoal, COMPLETING, TimeMetric};
use crate::experiment::causes::Trial;
use crate::experiment::optimal::{CandidateTeam, Objective, OptimalResult, TeamStanding, is_stream};
use crate::experiment::work_bounds::{TaskWeight, WorkBounds, planned};
use crate::record::IncidentKind;
use crate::scenario::{Leads, Node, ScenarioFile, TEAM_SIZE, least_width};
use crate::simulation::Scenario;
use crate::workload::serial::serial_tasks;

/// The offered size exceeds the size that the work alone needs by this factor, which leaves room for losses.
const WORK_MARGIN: f64 = 1.25;
/// The offered size exceeds the size that is extrapolated from the runs by this factor.
const EXTRAPOLATION_MARGIN: f64 = 1.1;
/// Under Amdahl's law, all further doublings together save as much time as the last one. Twice that allows for noise.
const REMAINING_GAIN_FACTOR: f64 = 2.0;
/// The bounds are on mean times. They are applied only if at least this share of the runs must be on time.
const MIN_SHARE_FOR_BOUNDS: f64 = 0.8;
/// Times and sizes that differ by less than this share are equal.
const SLACK: f64 = 1e-6;

/// What larger teams promise. `offer` is the size up to which they are worth trying.
#[derive(Clone, Copy)]
pub enum LargerTeams {
    /// A team is advised, but a larger one may be better.
    MayBeBetter { offer: u64, is_largest_advised: bool },
    /// No team is on time. The work alone takes `needed` agents, if that is more than were tried.
    MayBeOnTime { offer: u64, needed: Option<u64> },
    /// The serial work takes this many seconds, which leaves no time for the rest.
    TooSerial(f64),
    /// The critical path takes this many seconds, which is beyond the deadline.
    PathTooLong(f64),
    /// The job has to wait this many seconds for the renewals of a quota, which is beyond the deadline.
    QuotaTooSmall(f64),
    /// The last task arrives after this many seconds, which is beyond the deadline.
    ArrivesTooLate(f64),
    /// No team is on time, and the largest has an agent for every task that can run.
    NoMoreTasks,
    /// No team is on time, and the last doubling of the size gained too little.
    LevelledOff,
    /// The times have stopped falling at a rate limit.
    RateLimited,
    /// The same, but no team would be on time without that limit either.
    LateWithoutRateLimit,
}

/// The limits that a job sets for all teams.
struct JobLimits {
    /// The size beyond which agents find no task.
    useful_size: Option<u64>,
    /// The size that has at most half the workers of the largest team.
    half_size: u32,
    times: Option<JobTimes>,
    /// The mean time at which the last task arrives, if that can explain why no team is on time.
    last_arrival: Option<f64>,
    /// The seconds until the last window of a quota that the job needs, if that can explain why no team is on time.
    last_window: Option<f64>,
}

/// Returns the start of the last window of a quota that even the most frugal team needs.
fn last_window(result: &OptimalResult, scenario: &Scenario) -> Option<f64> {
    let capacities = Trial::new(scenario.clone()).capacities();
    let rows = result.completing_teams().filter_map(|team| team.runs.row());
    let starts = rows.map(|row| {
        let quotas = capacities.iter().filter_map(|capacity| capacity.windows_needed(row));
        quotas.map(|(window_s, windows)| ((windows - SLACK).ceil() - 1.0) * window_s).fold(0.0, f64::max)
    });
    starts.reduce(f64::min)
}

/// Returns the mean number of seconds until the last task of a run arrives.
fn mean_last_arrival(scenario: &Scenario) -> f64 {
    let mut sum = 0.0;
    let mut draws = 0;
    for drawn in planned(scenario) {
        sum += drawn.graph.tasks().iter().map(|task| task.release.as_secs()).fold(0.0, f64::max);
        draws += 1;
    }
    sum / f64::from(draws)
}

/// Returns half the size of a team, or less if that leaves it over half its workers, as in a small hierarchy.
fn half_of(leads: Leads, agents: u32) -> u32 {
    leads.smallest_team(leads.workers(agents) / 2).min(agents / 2)
}

/// The expected seconds of all tasks, of the critical path, and of the tasks that nothing can overlap.
#[derive(Clone, Copy, PartialEq)]
struct JobTimes {
    work: f64,
    span: f64,
    serial: f64,
}

impl JobTimes {
    /// Returns `None` if the time of a task is unknown, or depends on its agent.
    fn new(scenario: &Scenario) -> Option<JobTimes> {
        let weight = TaskWeight::new(scenario);
        let is_uniform = scenario.team.windows(2).all(|pair| pair[0].profile == pair[1].profile);
        if !weight.is_time() || !is_uniform {
            return None;
        }

        let WorkBounds { work, span, .. } = WorkBounds::expected(scenario);
        let graph = &scenario.graph;
        let serial_ids = if scenario.graphs.is_none() { serial_tasks(graph) } else { Vec::new() };
        Some(JobTimes { work, span, serial: serial_ids.into_iter().map(|id| weight.of(&graph[id])).sum() })
    }

    /// Returns false if a team is clearly faster than these times allow, as it can be with hedged calls.
    fn bound(self, team: &CandidateTeam) -> bool {
        let shortest = self.span.max(self.serial + (self.work - self.serial) / f64::from(team.agents));
        team.runs
            .figure(Objective::Time)
            .is_none_or(|time| time.mean + 2.0 * time.half_width >= shortest * (1.0 - SLACK))
    }
}

impl JobLimits {
    fn new(result: &OptimalResult, file: Option<&ScenarioFile>, largest: u32) -> JobLimits {
        let size = Node::from(largest);
        let variants = result.question.variants.iter();
        let scenarios: Vec<Scenario> =
            variants.filter_map(|variant| file?.at(&variant.at(&[(TEAM_SIZE, &size)])).ok()).collect();
        let Some((first, others)) = scenarios.split_first() else {
            return JobLimits {
                useful_size: result.width,
                half_size: largest / 2,
                times: None,
                last_arrival: None,
                last_window: None,
            };
        };

        let leads: Vec<Leads> = scenarios.iter().map(Leads::of_team).collect();
        let useful_size = least_width(first)
            .and_then(|width| leads.iter().map(|leads| u64::from(leads.smallest_team(width as u32))).min());
        let half_size = leads.iter().map(|leads| half_of(*leads, largest)).max().unwrap_or(largest / 2);

        let mut limits = JobLimits { useful_size, half_size, times: None, last_arrival: None, last_window: None };
        if result.best.is_some() || result.question.on_time < MIN_SHARE_FOR_BOUNDS {
            return limits;
        }

        if result.time() == TimeMetric::Makespan {
            limits.last_window = last_window(result, first);
            limits.times = JobTimes::new(first).filter(|&times| {
                others.iter().all(|other| JobTimes::new(other) == Some(times))
                    && result.teams.iter().all(|team| times.bound(team))
            });
        }
        if result.response_limit().is_none() && file.is_some_and(is_stream) {
            limits.last_arrival = scenarios.iter().map(mean_last_arrival).reduce(f64::min);
        }
        limits
    }

    /// Limits a wanted size to the useful ones. Returns `None` if the `largest` size tried has reached that limit.
    fn offer(&self, largest: u32, wanted: u64) -> Option<u64> {
        let offer = self.useful_size.map_or(wanted, |useful| wanted.min(useful));
        (offer > u64::from(largest)).then_some(offer)
    }
}

impl OptimalResult {
    /// Returns `None` if larger teams are beside the point. Without the `file`, only the runs are considered.
    pub fn larger_teams(&self, file: Option<&ScenarioFile>) -> Option<LargerTeams> {
        let largest = self.teams.iter().map(|team| team.agents).max()?;
        let limits = JobLimits::new(self, file, largest);
        match self.advised() {
            Some((_, advised)) => self.beyond_advice(advised, largest, &limits),
            None => self.beyond_late_teams(largest, &limits),
        }
    }

    /// Like `larger_teams`, for a search that advises a team, and knows whether the largest team `is_still_gaining`.
    pub(super) fn larger_than_searched(&self, file: &ScenarioFile, is_still_gaining: bool) -> Option<LargerTeams> {
        let (_, advised) = self.advised()?;
        if !is_still_gaining {
            return self.larger_teams(Some(file)).filter(|larger| matches!(larger, LargerTeams::RateLimited));
        }

        let largest = self.teams.last()?.agents;
        let offer = JobLimits::new(self, Some(file), largest).offer(largest, 2 * u64::from(largest))?;
        Some(LargerTeams::MayBeBetter { offer, is_largest_advised: advised.agents == largest })
    }

    fn beyond_advice(&self, advised: &CandidateTeam, largest: u32, limits: &JobLimits) -> Option<LargerTeams> {
        if self.response_limit().is_some() {
            return None;
        }
        let offer = limits.offer(largest, 2 * u64::from(largest))?;
        if advised.agents == largest {
            return Some(LargerTeams::MayBeBetter { offer, is_largest_advised: true });
        }

        // Sizes often tie, because tasks come in whole rounds, so the best team need not be the largest. But the
        // largest must not be slower than a much smaller one, as it is at a rate limit.
        let nearly_largest = largest - largest.div_ceil(4);
        let time_to_match = self.shortest_time_up_to(nearly_largest).unwrap_or(f64::INFINITY) * (1.0 + SLACK);
        let is_among_best = self.teams.iter().filter(|team| team.agents == largest).any(|team| {
            matches!(self.original(team).standing, TeamStanding::Best | TeamStanding::Alike)
                && team.runs.figure(Objective::Time).is_some_and(|time| time.mean <= time_to_match)
        });
        let wants_speed = match self.question.objective {
            Objective::Time => self.question.deadline.is_none(),
            objective => objective == Objective::CostWithTime,
        };
        let tolerated = (1.0 + AdviceGoal::default().time_tolerance) * self.shortest_time_up_to(largest)?;
        let has_levelled_off = self.shortest_time_up_to(limits.half_size).is_some_and(|time| time <= tolerated);
        if !wants_speed || has_levelled_off {
            return None;
        }

        // At a rate limit the sizes tie, and chance decides which of them is the fastest.
        let tied = (1.0 + self.question.indifference_zone) * self.shortest_time_up_to(largest)?;
        let is_largest_tied = self.completing_teams().any(|team| {
            team.agents == largest && team.runs.figure(Objective::Time).is_some_and(|time| time.mean <= tied)
        });
        if time_to_match <= tied && is_largest_tied && self.hits_rate_limit(largest) {
            return Some(LargerTeams::RateLimited);
        }
        is_among_best.then_some(LargerTeams::MayBeBetter { offer, is_largest_advised: false })
    }

    /// Returns true if every team of this size has, on average, at least one refused call per agent in a run.
    fn hits_rate_limit(&self, agents: u32) -> bool {
        self.teams.iter().filter(|team| team.agents == agents).all(|team| {
            let refused =
                self.original(team).runs.row().and_then(|row| row.incident(IncidentKind::CallRefused as usize));
            refused.is_some_and(|refused| refused >= f64::from(agents))
        })
    }

    fn beyond_late_teams(&self, largest: u32, limits: &JobLimits) -> Option<LargerTeams> {
        let deadline = self.question.deadline?;
        if self.teams.iter().any(|team| team.standing == TeamStanding::Dear) {
            return None;
        }
        if let Some(arrival) = limits.last_arrival
            && arrival >= deadline
        {
            return Some(LargerTeams::ArrivesTooLate(arrival));
        }
        if let Some(start) = limits.last_window
            && start >= deadline
        {
            return Some(LargerTeams::QuotaTooSmall(start));
        }
        if let Some(JobTimes { span, serial, .. }) = limits.times
            && span > deadline * (1.0 + SLACK)
        {
            return Some(if serial >= deadline {
                LargerTeams::TooSerial(serial)
            } else {
                LargerTeams::PathTooLong(span)
            });
        }

        let largest_teams =
            self.completing_teams().filter(|team| team.agents == largest && team.in_budget != Some(false));
        let times = largest_teams.map(|team| team.runs.quantile(Objective::Time, self.question.on_time));
        let reached = times.reduce(f64::min)?;

        let mut wanted = 2 * u64::from(largest);
        let mut needed = None;
        if let Some(JobTimes { work, serial, .. }) = limits.times
            && serial < deadline
        {
            let by_work = ((work - serial) / (deadline - serial) - SLACK).ceil();
            let by_runs = f64::from(largest) * (reached - serial) / (deadline - serial);
            if by_work > f64::from(largest) {
                needed = Some(by_work as u64);
                wanted = (WORK_MARGIN * by_work).max(EXTRAPOLATION_MARGIN * by_runs).ceil() as u64;
            }
        }
        let Some(offer) = limits.offer(largest, wanted) else {
            return Some(if self.hits_rate_limit(largest) {
                LargerTeams::RateLimited
            } else {
                LargerTeams::NoMoreTasks
            });
        };

        let shortest = self.shortest_time_up_to(largest)?;
        let last_gain = self.shortest_time_up_to(limits.half_size).map_or(f64::INFINITY, |time| time - shortest);
        let is_small_gain = last_gain <= AdviceGoal::default().time_tolerance * shortest;
        // A limit on the response time is about single tasks, which the times of the runs do not show.
        let stays_late = self.response_limit().is_some() || reached - REMAINING_GAIN_FACTOR * last_gain > deadline;
        Some(if !is_small_gain || !stays_late {
            LargerTeams::MayBeOnTime { offer, needed }
        } else if self.hits_rate_limit(largest) {
            LargerTeams::RateLimited
        } else {
            LargerTeams::LevelledOff
        })
    }

    fn completing_teams(&self) -> impl Iterator<Item = &CandidateTeam> {
        self.teams.iter().filter(|team| team.runs.completing() >= COMPLETING)
    }

    fn shortest_time_up_to(&self, agents: u32) -> Option<f64> {
        let teams = self.completing_teams().filter(|team| team.agents <= agents);
        teams.filter_map(|team| Some(team.runs.figure(Objective::Time)?.mean)).reduce(f64::min)
    }
}

//! Finds the defaults under whose other value another team of a sweep would be advised.
//!
//! The teams of the table run again with one default changed, and the rule of the advice chooses among them. These runs
//! are few, so another choice counts only if the advised team is clearly the wrong one.

use crate::engine::Samplers;
use crate::experiment::advice::{AdviceGoal, Candidate, QUALITY_TOLERANCE, choose};
use crate::experiment::assumptions::{Assumption, LARGE_CHANGE, OtherSize, OtherTeam};
use crate::experiment::causes::Trial;
use crate::experiment::doubts::PointSettings;
use crate::experiment::summary::SweepSummary;
use crate::experiment::sweep::settings_of;
use crate::experiment::{PointResult, SweepResult};
use crate::record::IncidentKind;
use crate::scenario::ScenarioFile;

/// The events that the study may simulate after a small sweep, which take about a tenth of a second.
const BASE_EVENTS: f64 = 600_000.0;
/// After a large sweep, it may add this share of the sweep's events.
const SHARE_OF_SWEEP: f64 = 1.0 / 16.0;
/// A call takes about this many events.
const EVENTS_PER_CALL: f64 = 3.0;
/// Under another default, a run is cut off after this many calls for each event that it had: about twelve times its
/// calls. Such a team is too wasteful to advise, and 900 agents that all take one task would exceed the budget by far.
const MOST_CALLS_PER_EVENT: f64 = 4.0;
/// Runs of up to this many calls are never cut off.
const ALWAYS_ALLOWED_CALLS: f64 = 10_000.0;
/// With fewer runs of each team, a default is not tested.
const FEWEST_RUNS: u64 = 3;
/// No default is tested unless the budget covers this many runs of each team.
const LEAST_RUNS_IN_BUDGET: u64 = 2;
const MOST_RUNS: u64 = 40;
/// Only the defaults with the largest effects are tested.
const MOST_DEFAULTS: usize = 4;
/// A team that is just as good is worth naming if it has at most this share of the advised team's agents.
const MUCH_SMALLER: f64 = 2.0 / 3.0;

/// The teams from which a sweep has chosen one.
pub struct ComparedTeams {
    file: ScenarioFile,
    teams: Vec<ComparedTeam>,
    /// The index of the advised team.
    advised: usize,
    /// Its share of correct tasks under the defaults.
    advised_quality: f64,
    /// True if a search could choose a larger team than any of these.
    has_larger_teams: bool,
    /// The events of one run of every team.
    events_per_run: f64,
    /// The events that the study may simulate.
    budget: f64,
}

struct ComparedTeam {
    point: PointSettings,
    /// What sets the team apart from others of its size, each as `name value`.
    settings: Vec<String>,
    most_calls: u64,
    /// The mean time that the table shows.
    seconds: f64,
}

impl ComparedTeams {
    /// Collects all rows of a sweep that has one condition. Returns `None` if there is nothing to choose.
    pub fn new(
        file: &ScenarioFile,
        result: &SweepResult,
        summary: &SweepSummary,
        advised: usize,
    ) -> Option<ComparedTeams> {
        // A team that never finishes has no figures from which to estimate the cost of its runs.
        if result.rows.len() < 2 || result.rows.iter().any(|row| row.completed == 0) {
            return None;
        }

        let mut teams = Vec::new();
        for (index, row) in result.rows.iter().enumerate() {
            let point = settings_of(file, &result.axes, &row.axes)?;
            let most_calls = ALWAYS_ALLOWED_CALLS.max(MOST_CALLS_PER_EVENT * events_of_run(row)) as u64;
            let seconds = row.makespan()?.mean;
            teams.push(ComparedTeam { point, settings: summary.curve_settings(index), most_calls, seconds });
        }

        let events_per_run = result.rows.iter().map(events_of_run).sum();
        let events_of_sweep: f64 = result.rows.iter().map(|row| row.runs as f64 * events_of_run(row)).sum();
        let budget = BASE_EVENTS.max(SHARE_OF_SWEEP * events_of_sweep);
        let has_larger_teams = summary.has_open_sizes
            && result.rows.iter().all(|row| result.width.is_none_or(|width| width > row.agents.into()));
        let advised_quality = result.rows[advised].quality().map_or(1.0, |quality| quality.mean);
        Some(ComparedTeams {
            file: file.clone(),
            teams,
            advised,
            advised_quality,
            has_larger_teams,
            events_per_run,
            budget,
        })
    }

    /// Sets the other team of each assumption that has one. The `assumptions` are ranked, and the last ones are left out
    /// if the budget is too small for all.
    pub fn study(&self, assumptions: &mut [Assumption]) {
        let affordable_runs = (self.budget / self.events_per_run.max(1.0)) as u64;
        // The default with the largest effect may exceed the budget, because the rows of a large batch have few runs.
        let affordable_runs =
            if affordable_runs >= LEAST_RUNS_IN_BUDGET { affordable_runs.max(FEWEST_RUNS) } else { 0 };
        let affordable_defaults = ((affordable_runs / FEWEST_RUNS) as usize).min(MOST_DEFAULTS);
        let testable =
            assumptions.iter_mut().filter(|each| !each.arguments.is_empty() && !each.moves_only_unstated_tokens());
        let tested: Vec<&mut Assumption> = testable.take(affordable_defaults).collect();

        let runs = (affordable_runs / tested.len().max(1) as u64).min(MOST_RUNS);
        for assumption in tested {
            assumption.other_team = self.choose_under(assumption, runs);
        }
    }

    fn choose_under(&self, assumption: &Assumption, runs: u64) -> Option<OtherTeam> {
        let settings: Vec<_> = assumption.settings.iter().map(|(path, value)| (path.as_str(), value)).collect();
        let samplers = Samplers::default();
        let mut candidates = Vec::new();
        for team in &self.teams {
            let point: Vec<_> = team.point.iter().map(|(path, value)| (path.as_str(), value)).collect();
            let trial = match Trial::at(&self.file, &point, &settings) {
                Some(mut changed) => {
                    changed.scenario.limits.calls = changed.scenario.limits.calls.min(team.most_calls);
                    changed
                }
                // A setting that a team refuses, such as one of another architecture, does not concern that team.
                None => Trial::at(&self.file, &point, &[])?,
            };
            candidates.push(trial.candidate(&trial.run(0..runs, &samplers)));
        }

        let choice = choose(&candidates, &AdviceGoal::default())?;
        let chosen = &candidates[choice.team];
        if choice.team == self.advised
            || !is_clearly_worse(&candidates[self.advised], chosen, &candidates[choice.fastest])
        {
            return None;
        }

        // With so few runs, the margin of the quality can let a worse kind of team pass as equal to the advised one.
        let is_other_kind = self.teams[choice.team].settings != self.teams[self.advised].settings;
        if is_other_kind && candidates[self.advised].quality - chosen.quality > QUALITY_TOLERANCE {
            return None;
        }

        let mut settings = self.teams[choice.team].settings.clone();
        settings.retain(|setting| !self.teams[self.advised].settings.contains(setting));
        let changes_quality = (self.advised_quality - chosen.quality).abs() > QUALITY_TOLERANCE;
        let wrong_share = Some(1.0 - chosen.quality).filter(|share| changes_quality && *share > QUALITY_TOLERANCE);
        let size = if candidates.iter().all(|team| team.agents == chosen.agents) {
            OtherSize::Stated
        } else if candidates.iter().all(|team| team.agents <= chosen.agents) && self.has_larger_teams {
            OtherSize::AtLeast
        } else {
            OtherSize::About
        };
        let seconds = self.time_to_quote(&self.teams[choice.team], chosen.time, runs)?;
        Some(OtherTeam { row: choice.team, agents: chosen.agents, size, settings, seconds, wrong_share })
    }

    /// Returns the time of a `team` whose first `runs` took `seconds` under another default. If that default makes no
    /// difference to the team, the time is the one in the table, which rests on more runs.
    fn time_to_quote(&self, team: &ComparedTeam, seconds: f64, runs: u64) -> Option<f64> {
        let point: Vec<_> = team.point.iter().map(|(path, value)| (path.as_str(), value)).collect();
        let trial = Trial::at(&self.file, &point, &[])?;
        let unchanged = trial.candidate(&trial.run(0..runs, &Samplers::default()));
        Some(if unchanged.time.total_cmp(&seconds).is_eq() { team.seconds } else { seconds })
    }
}

/// Returns true if the `advised` team loses to the `chosen` one by more than a few runs can get wrong.
fn is_clearly_worse(advised: &Candidate, chosen: &Candidate, fastest: &Candidate) -> bool {
    let is_slow = advised.time > (1.0 + LARGE_CHANGE) * fastest.time;
    let is_expensive = advised.cost > (1.0 + LARGE_CHANGE) * chosen.cost;
    let is_oversized = f64::from(chosen.agents) <= MUCH_SMALLER * f64::from(advised.agents);
    let is_often_wrong = chosen.quality - advised.quality > QUALITY_TOLERANCE + advised.quality_margin;
    !advised.is_eligible || is_slow || is_expensive || is_oversized || is_often_wrong
}

/// Estimates what one run of a row costs to simulate.
fn events_of_run(row: &PointResult) -> f64 {
    let calls = row.llm_calls().map_or(0.0, |calls| calls.mean);
    let deliveries = row.metric("deliveries").map_or(0.0, |deliveries| deliveries.mean);
    let refusals = row.incident(IncidentKind::CallRefused as usize).unwrap_or(0.0);
    f64::from(row.agents) + EVENTS_PER_CALL * calls + deliveries + refusals
}

//! A *race* runs several teams on the same random draws. This module picks one typical replication, and draws the
//! teams' runs of it side by side.

use crate::commands::race_tally::RaceTally;
use crate::experiment::LoggedRun;
use crate::experiment::requests::Load;
use crate::record::{Ending, Metrics, Observer, Stats, WorkflowTotals};
use crate::report::diagrams::race::{RacePicture, RacedTeam};
use crate::simulation::{Scenario, Simulator, simulate};

/// No further run starts once all teams together have made this many model calls, so a large job still answers quickly.
const CALL_BUDGET: u64 = 60_000;

/// A team with its name.
pub struct Entrant {
    label: String,
    scenario: Scenario,
}

impl Entrant {
    /// Enters the team of a scenario under a name.
    pub fn new(label: impl Into<String>, scenario: Scenario) -> Entrant {
        Entrant { label: label.into(), scenario }
    }

    /// Returns the scenario of the team.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    fn has_load(&self) -> bool {
        self.scenario.graph.script().is_some_and(|script| script.requests.len() > 1)
    }

    /// Simulates one run. The tasks of a workflow are only parts of its requests, so under load the response time is
    /// that of a whole request.
    pub fn measure(&self, replication: u64) -> Metrics {
        if !self.has_load() {
            return simulate(&self.scenario, replication);
        }

        let scenario = self.scenario.of_replication(replication);
        let mut observers = (&mut Stats::new(scenario.team_prices()), &mut MeanRequestTime::default());
        Simulator::new(&scenario).run(&*scenario.architecture, replication, &mut observers);
        let (stats, request) = observers;
        Metrics { response_s: request.seconds, ..stats.metrics() }
    }
}

#[derive(Default)]
struct MeanRequestTime {
    seconds: f64,
}

impl Observer for MeanRequestTime {
    fn workflow(&mut self, totals: &WorkflowTotals) {
        self.seconds = totals.mean.as_secs();
    }
}

/// The results of the first replications of each team in a race.
pub struct RaceRuns {
    entrants: Vec<Entrant>,
    /// By team, then by replication.
    runs: Vec<Vec<Metrics>>,
}

impl RaceRuns {
    /// The maximum number of runs per team. More would hardly move a median.
    pub const MOST_RUNS: u64 = 60;

    /// Simulates at least one run of each team, and at most `replications`.
    pub fn new(entrants: Vec<Entrant>, replications: u64) -> RaceRuns {
        let mut runs: Vec<Vec<Metrics>> = vec![Vec::new(); entrants.len()];
        let mut calls = 0;
        for replication in 0..replications.clamp(1, RaceRuns::MOST_RUNS) {
            for (entrant, runs) in entrants.iter().zip(&mut runs) {
                let run = entrant.measure(replication);
                calls += run.begun_calls();
                runs.push(run);
            }
            if calls >= CALL_BUDGET {
                break;
            }
        }

        RaceRuns { entrants, runs }
    }

    /// Returns each team with its runs.
    pub fn teams(&self) -> impl Iterator<Item = (&Entrant, &[Metrics])> {
        self.entrants.iter().zip(self.runs.iter().map(Vec::as_slice))
    }

    /// Returns the number of runs of each team.
    pub fn count(&self) -> u64 {
        self.runs.first().map_or(0, Vec::len) as u64
    }

    /// Returns true if, for some team, most tasks arrive after the start. The teams are then judged by their response
    /// time, since the last arrival decides when they finish.
    pub fn is_stream(&self) -> bool {
        self.entrants.iter().any(|entrant| {
            let tasks = entrant.scenario.graph.tasks();
            let late_tasks = tasks.iter().filter(|task| task.release.as_us() > 0).count();
            entrant.has_load() || 2 * late_tasks > tasks.len()
        })
    }

    /// Returns the replication that is closest to each team's median time and median waste, by rank. It is never
    /// an exception to the tally.
    pub fn typical(&self) -> u64 {
        let is_stream = self.is_stream();
        let mut figures = Vec::new();
        for runs in &self.runs {
            figures.push(runs.iter().map(|run| judged_time(run, is_stream)).collect());
            figures.push(runs.iter().map(wasted_share).collect());
        }

        let mut candidates: Vec<usize> = (0..self.count() as usize).collect();
        if let Some(tally) = self.tally() {
            candidates.retain(|&replication| {
                let times = [0, 1].map(|team| judged_time(&self.runs[team][replication], is_stream));
                !tally.is_exception(times)
            });
        }
        most_central(&figures, &candidates) as u64
    }

    /// Returns the seconds by which a run of this race is ranked.
    pub fn time_of(&self, run: &Metrics) -> f64 {
        judged_time(run, self.is_stream())
    }

    /// Compares the runs of the teams, if there are two.
    pub fn tally(&self) -> Option<RaceTally> {
        let [first, second] = &self.runs[..] else { return None };
        let is_stream = self.is_stream();
        let times =
            first.iter().zip(second).map(|runs| [judged_time(runs.0, is_stream), judged_time(runs.1, is_stream)]);
        Some(RaceTally::new(&times.collect::<Vec<_>>()))
    }

    /// Draws the typical run as SVG.
    pub(crate) fn to_svg(&self, scenario: &str) -> String {
        let replication = self.typical();
        let teams = self.teams().map(|(entrant, runs)| RacedTeam {
            label: entrant.label.clone(),
            run: LoggedRun::simulate(&entrant.scenario, replication).for_drawing(&entrant.scenario, replication),
            size: entrant.scenario.team.len() as u32,
            is_workflow: entrant.scenario.graph.script().is_some(),
            has_load: entrant.has_load(),
            is_overloaded: entrant.has_load() && Load::of(&entrant.scenario).is_some_and(|load| load.is_overloaded),
            metrics: runs[replication as usize],
        });

        let picture = RacePicture {
            scenario: scenario.to_owned(),
            teams: teams.collect(),
            replication,
            runs: self.count(),
            is_stream: self.is_stream(),
        };
        picture.to_svg()
    }
}

/// Returns the seconds by which a run is ranked. A run that does not finish is the slowest.
fn judged_time(run: &Metrics, is_stream: bool) -> f64 {
    match run.ending {
        Ending::Completed if is_stream => run.response_s,
        Ending::Completed => run.makespan.as_secs(),
        Ending::Stalled | Ending::OutOfTime => f64::INFINITY,
    }
}

/// Returns the share of a team's working time that was wasted.
fn wasted_share(run: &Metrics) -> f64 {
    let budget = &run.budget;
    let busy = budget.total() - budget.waiting;
    (budget.lost + budget.rework).as_us() as f64 / busy.as_us().max(1) as f64
}

/// Returns the candidate that is closest to the median in all `figures` at once: the one whose largest distance from
/// a median is smallest. Ties go to the first. Each of the `figures` has one value per replication.
fn most_central(figures: &[Vec<f64>], candidates: &[usize]) -> usize {
    let largest_distance =
        |replication: usize| figures.iter().map(|values| off_centre(values, values[replication])).max();
    candidates.iter().copied().min_by_key(|&replication| largest_distance(replication)).unwrap_or_default()
}

/// Returns how many more of the `values` are on one side of `value` than on the other. The median has 0.
fn off_centre(values: &[f64], value: f64) -> usize {
    let below = values.iter().filter(|&&other| other < value).count();
    let above = values.iter().filter(|&&other| other > value).count();
    below.abs_diff(above)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typical_run_is_near_the_median_of_every_team() {
        // Replication 2 is the first team's median, but the second team's worst.
        let times = [vec![1.0, 2.0, 3.0, 4.0, 5.0], vec![10.0, 30.0, 90.0, 50.0, 20.0]];
        assert_eq!(most_central(&times, &[0, 1, 2, 3, 4]), 1);
    }

    #[test]
    fn the_typical_run_is_an_unfinished_one_if_most_runs_are_unfinished() {
        let never = f64::INFINITY;
        assert_eq!(most_central(&[vec![1.0, never, never, never]], &[0, 1, 2, 3]), 1);
    }
}

//! Finds out what an answer hides if it rests on constant task times.
//!
//! The team of the answer runs again with the spread of real calls. If that makes it miss a deadline, larger teams are
//! tried until one is on time.

use std::iter::successors;

use crate::engine::Samplers;
use crate::experiment::assumptions::LARGE_CHANGE;
use crate::experiment::causes::{Subject, Trial, TrialRun};
use crate::experiment::doubts::PointSettings;
use crate::experiment::result::is_agents;
use crate::experiment::size_rules::{has_levelled_off, share_on_time, smallest_size};
use crate::experiment::size_search::TradeOff;
use crate::scaling::Proportion;
use crate::scaling::stats::Welford;
use crate::scenario::{LARGEST_SEARCHED, Leads, Node, ScenarioFile, TEAM_SIZE, UnsetDefault, least_width};
use crate::spec::Spec;

/// The end of the path of a profile's spread.
const SPREAD_KEY: &str = "profile.latency.cv";
/// Even the largest job gets this many runs, because fewer give no useful interval.
const FEWEST_SPREAD_RUNS: u64 = 3;
/// The mean time rests on at most this many runs, which is the default of a sweep.
const RUNS_FOR_MEAN: u64 = 100;
/// The events for a first estimate of the mean time. They take about a fiftieth of a second.
const FIRST_EVENTS: u64 = 100_000;
/// The events for one team if its first runs leave the question open.
const MOST_EVENTS: u64 = 600_000;
/// The mean time is precise enough to be quoted if its margin of error is at most this share of it.
const QUOTED_MARGIN: f64 = 0.03;
/// The numbers of runs after which a team is judged against a deadline. They end where those of `optimal` do.
const DEADLINE_STAGES: [u64; 4] = [10, 100, 300, 1000];
/// The standard deviation of ten runs is rarely too low by more than this factor.
const DEVIATION_SAFETY: f64 = 1.4;
/// A lead of this many standard deviations suggests that a team is on time, if its runs cannot show that.
const LIKELY_LEAD: f64 = 2.0;

/// A team whose answer may rest on constant task times.
pub struct SpreadQuestion {
    file: ScenarioFile,
    /// The settings that select the team, apart from its size.
    settings: PointSettings,
    agents: u32,
    /// The team's mean time in the answer.
    seconds: f64,
    deadline: Option<Deadline>,
    is_one_of_several: bool,
}

#[derive(Clone, Copy)]
struct Deadline {
    seconds: f64,
    /// The share of the runs that must be on time.
    on_time: f64,
}

/// What the spread of real calls does to the team of an answer.
#[derive(Clone, Debug)]
pub struct SpreadEffect {
    /// The key of the assumption that this effect belongs to.
    pub key: String,
    /// The words that add the spread to a command.
    pub arguments: Vec<String>,
    /// The constant time of a task; `None` if it differs between the agents.
    pub task_seconds: Option<f64>,
    pub agents: u32,
    /// True if the answer names several teams instead of advising this one.
    pub is_one_of_several: bool,
    /// The mean time of the team with the spread.
    pub seconds: f64,
    /// `None` without a deadline, or if the team is probably but not clearly still on time.
    pub deadline: Option<DeadlineWithSpread>,
}

/// What it takes to meet the deadline with the spread.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeadlineWithSpread {
    StillMet,
    /// The smallest larger team that is on time. `is_certain` is false if this size or the one below is a close call.
    Needs {
        agents: u32,
        is_certain: bool,
    },
    /// Larger teams are late too.
    Missed,
}

/// The verdict on one team under a deadline.
#[derive(Clone, Copy)]
struct Punctuality {
    is_on_time: bool,
    is_certain: bool,
    mean_seconds: f64,
}

impl SpreadQuestion {
    /// Asks about the team of this size at a `point` of the file, which takes `seconds` on average.
    pub fn new(file: &ScenarioFile, point: &[(&str, &Node)], agents: u32, seconds: f64) -> SpreadQuestion {
        let others = point.iter().filter(|(path, _)| !is_agents(path));
        let settings = others.map(|&(path, value)| (path.to_owned(), value.clone())).collect();
        SpreadQuestion { file: file.clone(), settings, agents, seconds, deadline: None, is_one_of_several: false }
    }

    /// Asks about the largest team of a trade-off, whose curve is that of a `point` of the file.
    pub fn of_trade_off(file: &ScenarioFile, point: &[(&str, &Node)], trade_off: &TradeOff) -> SpreadQuestion {
        let team = trade_off.largest();
        SpreadQuestion { is_one_of_several: true, ..SpreadQuestion::new(file, point, team.row.agents, team.seconds) }
    }

    /// Adds a deadline in seconds, if there is one, which the share `on_time` of the runs must meet.
    #[must_use]
    pub fn with_deadline(self, seconds: Option<f64>, on_time: f64) -> SpreadQuestion {
        SpreadQuestion { deadline: seconds.map(|seconds| Deadline { seconds, on_time }), ..self }
    }

    /// Returns the effect of the spread if the team takes much longer with it, or misses the deadline. Returns `None`
    /// otherwise, and also if the times vary already, the user has stated the spread, or the diagnosis is switched off.
    pub fn study(&self) -> Option<SpreadEffect> {
        // The order of its tasks does not change the mean time of one agent.
        let cannot_matter = self.agents == 1 && self.deadline.is_none();
        if cannot_matter || self.file.root().get("diagnosis.runs").and_then(Node::whole) == Some(0) {
            return None;
        }

        let spread = self.unset_spread()?;
        let mut runs = self.runs_of(self.agents, &spread)?;
        let longer_from = (1.0 + LARGE_CHANGE) * self.seconds;
        let seconds = runs.mean_seconds(longer_from)?;
        let deadline = self.deadline.and_then(|deadline| self.judge_deadline(&mut runs, deadline, &spread));

        let is_late = deadline.is_some_and(|verdict| verdict != DeadlineWithSpread::StillMet);
        if seconds < longer_from && !is_late {
            return None;
        }

        let size = Node::from(self.agents);
        let agents = Subject::of(&self.file, &self.point(&size)).agent_outline()?;
        Some(SpreadEffect {
            key: spread.key().to_owned(),
            arguments: self.file.arguments_for_spread(&spread)?,
            task_seconds: agents.task_seconds,
            agents: self.agents,
            is_one_of_several: self.is_one_of_several,
            seconds,
            deadline,
        })
    }

    fn point<'a>(&'a self, size: &'a Node) -> Vec<(&'a str, &'a Node)> {
        let settings = self.settings.iter().map(|(path, value)| (path.as_str(), value));
        settings.chain([(TEAM_SIZE, size)]).collect()
    }

    /// Returns the spread to try, if all tasks take equally long by default.
    fn unset_spread(&self) -> Option<UnsetDefault> {
        // The table of defaults tests the spread only on teams, but it can also make one agent late.
        let size = Node::from(self.agents.max(2));
        let point = self.point(&size);
        let team = Trial::at(&self.file, &point, &[])?;

        let has_rival_architectures = false;
        let defaults = self.file.unset_defaults(&point, &Spec::of(&team.scenario), has_rival_architectures);
        defaults.into_iter().find(|default| default.key().ends_with(SPREAD_KEY))
    }

    /// Returns `None` if the scenario refuses a team of this size.
    fn runs_of(&self, agents: u32, spread: &UnsetDefault) -> Option<TeamRuns> {
        let settings: Vec<_> = spread.paths.iter().map(|path| (path.as_str(), &spread.other)).collect();
        let size = Node::from(agents);
        Trial::at(&self.file, &self.point(&size), &settings).map(TeamRuns::new)
    }

    /// Judges the team of the answer by its `runs`, and searches for a larger team if it is late.
    fn judge_deadline(
        &self,
        runs: &mut TeamRuns,
        deadline: Deadline,
        spread: &UnsetDefault,
    ) -> Option<DeadlineWithSpread> {
        let own = runs.punctuality(deadline);
        if own.is_on_time {
            return own.is_certain.then_some(DeadlineWithSpread::StillMet);
        }

        let scenario = &runs.trial.scenario;
        let width = least_width(scenario).unwrap_or(scenario.graph.len() as u64);
        let largest = Leads::of_team(scenario).doubled(LARGEST_SEARCHED, width);
        let judge = |agents: u32| Some(self.runs_of(agents, spread)?.punctuality(deadline));
        Some(smallest_on_time(self.agents, own, largest, &judge).unwrap_or(DeadlineWithSpread::Missed))
    }
}

/// Searches the sizes above that of a `late` team, up to `largest`. It takes ever longer steps until a team is on time,
/// and then halves the gap below that team. Returns `None` if it finds none.
fn smallest_on_time(
    first_size: u32,
    mut late: Punctuality,
    largest: u32,
    judge: &dyn Fn(u32) -> Option<Punctuality>,
) -> Option<DeadlineWithSpread> {
    let steps = successors(Some(1), |&step| (first_size + step < largest).then_some(2 * step));
    let larger = steps.map(|step| (first_size + step).min(largest)).filter(|&size| size > first_size);

    let mut punctual = None;
    let agents = smallest_size(first_size, larger, |size| {
        let verdict = judge(size)?;
        let has_doubled = punctual.is_none() && size > 2 * first_size;
        if verdict.is_on_time {
            punctual = Some(verdict);
        } else if has_doubled && has_levelled_off(late.mean_seconds, verdict.mean_seconds) {
            return None;
        } else {
            late = verdict;
        }
        Some(verdict.is_on_time)
    })?;
    Some(DeadlineWithSpread::Needs { agents, is_certain: late.is_certain && punctual?.is_certain })
}

/// The first runs of a team with the spread. There is at least one.
struct TeamRuns {
    trial: Trial,
    outcomes: Vec<TrialRun>,
    samplers: Samplers,
}

impl TeamRuns {
    fn new(trial: Trial) -> TeamRuns {
        let samplers = Samplers::default();
        TeamRuns { outcomes: trial.run(0..1, &samplers), trial, samplers }
    }

    /// Brings the team up to the `wanted` number of runs, as far as they fit into this many `events`.
    fn extend(&mut self, wanted: u64, events: u64) {
        let affordable = (events / self.outcomes[0].effort().max(1)).max(FEWEST_SPREAD_RUNS);
        let made = self.outcomes.len() as u64;
        let runs = wanted.min(affordable);
        if made < runs {
            self.outcomes.extend(self.trial.run(made..runs, &self.samplers));
        }
    }

    /// Returns the times of the runs that finish.
    fn times(&self) -> Welford {
        self.outcomes.iter().filter(|run| run.is_complete).map(|run| run.time).collect()
    }

    /// Estimates the mean time. The estimate may be rough if it is clearly below `quoted_from`. Returns `None` if
    /// hardly any run finishes.
    fn mean_seconds(&mut self, quoted_from: f64) -> Option<f64> {
        self.extend(RUNS_FOR_MEAN, FIRST_EVENTS);
        let first = self.times().interval()?;
        let is_clearly_longer = first.low() >= quoted_from && first.half_width <= QUOTED_MARGIN * first.estimate;
        if first.high() >= quoted_from && !is_clearly_longer {
            self.extend(RUNS_FOR_MEAN, MOST_EVENTS);
        }
        Some(self.times().mean())
    }

    /// Adds runs until it is clear whether the team is on time, or until it has used up its events.
    fn punctuality(&mut self, deadline: Deadline) -> Punctuality {
        let mut verdict = Punctuality { is_on_time: false, is_certain: false, mean_seconds: f64::INFINITY };
        for runs in DEADLINE_STAGES {
            self.extend(runs, MOST_EVENTS);
            let times = self.times();
            let punctual = self.outcomes.iter().filter(|run| run.is_complete && run.time <= deadline.seconds);
            let share = Proportion::new(punctual.count() as u64, self.outcomes.len() as u64);
            // A lead counts only if all runs are on time.
            let lead = if share.hits == share.of { deadline.seconds - times.mean() } else { 0.0 };

            let lowest_share = share.low.max(share_on_time(lead, DEVIATION_SAFETY * times.sd()));
            let is_shown = lowest_share >= deadline.on_time;
            let has_all_runs = share.of >= runs;
            let is_likely =
                lead / times.sd() >= LIKELY_LEAD || (share.of >= RUNS_FOR_MEAN && share.estimate() > deadline.on_time);
            verdict = Punctuality {
                // Like `optimal`, this rejects a team that all the runs do not show to be on time.
                is_on_time: is_shown || (is_likely && !has_all_runs),
                is_certain: is_shown || share.high < deadline.on_time,
                mean_seconds: times.mean(),
            };
            if verdict.is_certain || !has_all_runs {
                break;
            }
        }
        verdict
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Searches from 10 agents up to 1,000, for a job that takes `seconds(agents)` and must end within 100 s.
    fn search(seconds: fn(f64) -> f64) -> Option<DeadlineWithSpread> {
        let judge = |agents: u32| {
            let mean_seconds = seconds(agents.into());
            Some(Punctuality { is_on_time: mean_seconds <= 100.0, is_certain: true, mean_seconds })
        };
        smallest_on_time(10, judge(10)?, 1000, &judge)
    }

    #[test]
    fn search_finds_the_smallest_team_that_is_on_time() {
        assert_eq!(search(|agents| 1050.0 / agents), Some(DeadlineWithSpread::Needs { agents: 11, is_certain: true }));
        assert_eq!(search(|agents| 7650.0 / agents), Some(DeadlineWithSpread::Needs { agents: 77, is_certain: true }));
    }

    #[test]
    fn search_ends_if_the_curve_levels_off_or_the_sizes_run_out() {
        assert_eq!(search(|_| 101.0), None);
        assert_eq!(search(|agents| 200_000.0 / agents), None);
    }
}

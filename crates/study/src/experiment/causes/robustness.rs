//! Tests what the advice depends on: each assumption (a number in the scenario) is halved and doubled, and the advised
//! team is compared with its rivals again.
//!
//! The study has two stages. Screening gives every team a few runs under every change. The changes that look worst are
//! then confirmed on new runs, so that a loss that appeared by chance is not reported.

use std::ops::Range;

use crate::engine::Samplers;
use crate::experiment::advice::{AdviceGoal, Candidate, TeamChoice, choose};
use crate::experiment::causes::subject::Subject;
use crate::experiment::causes::trial::{Trial, TrialRun, mean_time};
use crate::experiment::replication::runner;
use crate::scaling::Interval;
use crate::scaling::stats::{paired_difference, paired_ratio};
use crate::scenario::{Assumption, Node, assumptions};

/// The advised team clearly loses if it becomes this much slower than the fastest team.
pub const CLEAR_LOSS: f64 = 0.15;
/// The advice may pick a team that is up to 10 % slower than the fastest. So a loss counts only if the change has added
/// at least this much to it.
const ADDED_LOSS: f64 = 0.05;
/// A loss that the runs must rule out before the advice is said to hold.
const LARGE_LOSS: f64 = 0.25;
/// Every team gets at least this many runs under every change if the budget allows them, unless its runs are long.
const SCREENING_RUNS: u64 = 5;
/// Even long runs are made this many times if the budget allows it, because an interval needs two.
const FEWEST_SCREENING_RUNS: u64 = 2;
/// Screening aims at the affordable runs divided by this number.
const SCREENING_DIVISOR: u64 = 3;
/// A change that shows this loss in screening is a candidate for confirmation.
const SUSPICIOUS_LOSS: f64 = CLEAR_LOSS / 2.0;
/// The upper limit on screening runs, if the budget is ample.
const MOST_SCREENING_RUNS: u64 = 16;
/// Long runs vary little, so a team needs only as many as add up to this number of events.
const ENOUGH_EVENTS: u64 = 1_500;
/// The second stage gives a change this multiple of the screening runs. For example, 4 screening runs are followed by
/// 20 confirming runs.
const CONFIRMING_FACTOR: u64 = 5;
/// The number of changes that are confirmed, starting with the one that looks worst.
const CONFIRMED_CHANGES: usize = 6;
/// The number of rivals with which the advised team is compared during confirmation.
const CONFIRMED_RIVALS: usize = 4;
/// A team that finishes a smaller share of these few runs is unreliable.
const RELIABLE_SHARE: f64 = 0.8;

/// The time by which teams are compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ComparedTime {
    Job,
    Response,
    /// For work that grows with the team.
    PerTask,
}

/// How the advice stands up to changed assumptions.
pub enum Robustness {
    /// The job is too large to be studied.
    TooLarge,
    /// Every assumption is an axis of the sweep.
    AllSwept,
    Studied {
        /// The path and the stated value of each assumption that was changed.
        assumptions: Vec<(String, Node)>,
        /// The changes under which the advised team clearly loses, the largest loss first.
        weak_points: Vec<WeakPoint>,
        /// False if, for some change, the runs neither show that it causes a clear loss nor rule out a large loss.
        is_settled: bool,
        /// True if listed tasks state their own times, which belong to the task graph and are not changed.
        has_task_times: bool,
    },
}

/// A change to one assumption that calls for another team.
pub struct WeakPoint {
    pub path: String,
    pub stated: Node,
    pub changed: Node,
    pub is_doubled: bool,
    /// The index of the team to use instead; `None` if no team finishes reliably, or keeps up with its stream.
    pub team: Option<usize>,
    /// How much longer than the fastest team the advised one takes; infinite if it often does not finish, or is
    /// overloaded.
    pub time_lost: f64,
    /// The half-width of the 95 % interval of `time_lost`.
    pub time_lost_margin: f64,
    /// The share of the advised team's time that `team` saves; NaN if `overloads_advised`.
    pub time_saved: f64,
    /// True if the advised team cannot keep up with its stream, so that its time depends on the length of the run.
    pub overloads_advised: bool,
}

impl WeakPoint {
    fn with_overload(self) -> WeakPoint {
        WeakPoint {
            time_lost: f64::INFINITY,
            time_lost_margin: 0.0,
            time_saved: f64::NAN,
            overloads_advised: true,
            ..self
        }
    }
}

/// The runs of one team under one change.
struct TeamRuns {
    team: usize,
    trial: Trial,
    runs: Vec<TrialRun>,
}

impl TeamRuns {
    fn candidate(&self) -> Candidate {
        self.trial.candidate(&self.runs)
    }

    fn time(&self) -> f64 {
        mean_time(&self.runs).unwrap_or(f64::INFINITY)
    }
}

/// One changed assumption, and the runs of the teams under it.
struct Change<'a> {
    assumption: &'a Assumption,
    /// The factor by which the assumption is multiplied, which gives `value`.
    factor: f64,
    value: Node,
    /// The advised team, and then its rivals.
    entries: Vec<TeamRuns>,
    /// True if even the best team cannot keep up with its stream.
    is_overloaded: bool,
}

/// What the confirming runs show about a change.
enum Confirmation {
    /// The advised team clearly loses.
    Loses(Box<WeakPoint>),
    /// The runs rule out a large loss, or give nothing to compare.
    Holds,
    /// The runs neither show that the change causes a clear loss, nor rule out a large loss.
    Unsettled,
}

struct RobustnessStudy<'a> {
    teams: &'a [Subject<'a>],
    time: ComparedTime,
    /// One run of each team as it is.
    unchanged_runs: Vec<TrialRun>,
    samplers: Samplers,
}

/// Studies the advice for the first of `teams`. Returns `None` if the scenario switches the diagnosis off, or states no
/// number that can be changed.
pub(crate) fn robustness<'a>(teams: &'a [Subject<'a>], time: ComparedTime) -> Option<Robustness> {
    let advised = teams.first()?;
    let is_diagnosis_off = advised.stated_runs() == Some(0);
    if is_diagnosis_off {
        return None;
    }

    // The assumptions that the sweep already compares are left out.
    let mut to_change = assumptions(advised.file, advised.point, advised.compared);
    let are_all_swept = to_change.is_empty() && !assumptions(advised.file, advised.point, &[]).is_empty();
    if are_all_swept {
        return Some(Robustness::AllSwept);
    }
    let has_members = advised.file.root().get("team.members").is_some();
    let is_team_profile_unused = has_members && !teams.iter().any(uses_team_profile);
    if is_team_profile_unused {
        to_change.retain(|assumption| !assumption.path.starts_with("team.profile."));
    }
    if to_change.is_empty() {
        return None;
    }

    let variants = weighted_variant_count(to_change.len(), teams.len());
    let unchanged_team = advised.with(&[])?;
    if !advised.can_afford(&unchanged_team, variants) {
        return Some(Robustness::TooLarge);
    }

    let samplers = Samplers::default();
    let unchanged_runs: Vec<TrialRun> =
        teams.iter().map(|team| team.with(&[])?.run(0..1, &samplers).pop()).collect::<Option<_>>()?;

    let runs =
        advised.stated_runs().unwrap_or_else(|| default_screening_runs(*advised, &unchanged_runs, time, variants));
    if runs == 0 {
        return Some(Robustness::TooLarge);
    }
    RobustnessStudy { teams, time, unchanged_runs, samplers }.run(&to_change, runs)
}

/// Returns the size of the study in variants. A variant is one team under one change. A confirmed variant counts
/// several times, because it gets more runs.
fn weighted_variant_count(assumptions: usize, teams: usize) -> u64 {
    let changes = 2 * assumptions;
    let screened = (changes * teams) as u64;
    let confirmed = (changes.min(CONFIRMED_CHANGES) * teams.min(CONFIRMED_RIVALS + 1)) as u64;
    screened + CONFIRMING_FACTOR * confirmed
}

/// Returns the screening runs of each variant: a third of the affordable runs, within the limits for screening, and
/// never more than the budget allows. `unchanged_runs` has one run of each team.
fn default_screening_runs(advised: Subject<'_>, unchanged_runs: &[TrialRun], time: ComparedTime, variants: u64) -> u64 {
    // Each task of a stream also has to be drawn, and to arrive.
    let weight = if time == ComparedTime::Response { 2 } else { 1 };
    let total_events: u64 = unchanged_runs.iter().map(|run| weight * run.events + run.refusals).sum();
    let events_per_run = total_events / unchanged_runs.len() as u64;

    let fewest_runs = (ENOUGH_EVENTS / events_per_run.max(1)).clamp(FEWEST_SCREENING_RUNS, SCREENING_RUNS);
    let affordable = advised.spare_runs(events_per_run) / variants;
    (affordable / SCREENING_DIVISOR).clamp(fewest_runs, MOST_SCREENING_RUNS).min(affordable)
}

/// Returns false if every agent is a member with a profile of its own.
fn uses_team_profile(team: &Subject<'_>) -> bool {
    let members = team.file.root().get("team.members").map_or(&[][..], Node::items);
    // Count the agents that come before the first member without a profile. Any further agent uses the team's profile.
    let with_profile = members.iter().take_while(|member| member.key("profile").is_some());
    let agents: f64 = with_profile.map(|member| member.key("count").and_then(Node::number).unwrap_or(1.0)).sum();
    team.with(&[]).is_none_or(|trial| trial.scenario.team.len() as f64 > agents)
}

impl RobustnessStudy<'_> {
    /// Screens every change with `runs` runs, and confirms the changes that look worst.
    fn run(&self, assumptions: &[Assumption], runs: u64) -> Option<Robustness> {
        let mut suspects = Vec::new();
        let mut changed_assumptions = Vec::new();
        for assumption in assumptions {
            let screened: Vec<_> =
                [0.5, 2.0].iter().filter_map(|&factor| self.screen(assumption, factor, runs)).collect();
            if !screened.is_empty() {
                changed_assumptions.push((assumption.path.clone(), assumption.stated.clone()));
            }
            for (loss, change) in screened {
                if loss >= SUSPICIOUS_LOSS || change.may_lose(CLEAR_LOSS) {
                    suspects.push((loss, change));
                }
            }
        }
        if changed_assumptions.is_empty() {
            return None;
        }

        suspects.sort_by(|(a, _), (b, _)| b.total_cmp(a));
        let mut weak_points = Vec::new();
        let mut is_settled = true;
        for (_, change) in suspects.into_iter().take(CONFIRMED_CHANGES) {
            match self.confirm(change, runs) {
                Confirmation::Loses(weak_point) => weak_points.push(*weak_point),
                Confirmation::Holds => {}
                Confirmation::Unsettled => is_settled = false,
            }
        }
        weak_points.sort_by(|a, b| b.time_lost.total_cmp(&a.time_lost));

        let tasks = self.teams[0].file.root().get("workload.tasks").map_or(&[][..], Node::items);
        let has_task_times = tasks.iter().any(|task| task.key("time").is_some());
        Some(Robustness::Studied { assumptions: changed_assumptions, weak_points, is_settled, has_task_times })
    }

    /// Judges a change on new runs. The screening runs chose this change and its rivals, so they would exaggerate the
    /// loss.
    fn confirm(&self, mut change: Change<'_>, screening_runs: u64) -> Confirmation {
        let new_replications = screening_runs..(CONFIRMING_FACTOR + 1) * screening_runs;
        if !change.is_overloaded {
            // Far slower rivals matter only as replacements, so they run only if the advised team may need one.
            let (far_slower, close): (Vec<usize>, Vec<usize>) =
                (0..change.entries.len()).partition(|&index| change.is_far_slower(index));
            self.run_again(&mut change, &close, &new_replications);
            if change.holds_against(&close) {
                return Confirmation::Holds;
            }
            self.run_again(&mut change, &far_slower, &new_replications);
        }

        if change.defeats_all() {
            let infinite_loss = Interval { estimate: f64::INFINITY, half_width: 0.0 };
            return Confirmation::Loses(Box::new(change.weak_point(None, infinite_loss)));
        }

        let Some((choice, loss)) = Self::judge(&change.entries) else { return Confirmation::Holds };
        if loss.estimate < CLEAR_LOSS {
            return if loss.high() < LARGE_LOSS { Confirmation::Holds } else { Confirmation::Unsettled };
        }

        let former_loss = self.unchanged_loss(change.entries[choice.fastest].team, new_replications).unwrap_or(0.0);
        let is_due_to_change = loss.estimate >= former_loss + ADDED_LOSS;
        if loss.low() > 0.0 && is_due_to_change {
            let setting = (change.assumption.path.as_str(), &change.value);
            let overloads_advised =
                self.time == ComparedTime::Response && self.teams[0].overload_with(setting).is_some();
            let weak_point = change.weak_point(Some(&choice), loss);
            Confirmation::Loses(Box::new(if overloads_advised { weak_point.with_overload() } else { weak_point }))
        } else {
            Confirmation::Unsettled
        }
    }

    /// Replaces the runs of the entries at some `indices`.
    fn run_again(&self, change: &mut Change<'_>, indices: &[usize], replications: &Range<u64>) {
        let entries = &change.entries;
        let new_runs = runner::map_in_pool(indices, |&index| self.measure(&entries[index].trial, replications.clone()));
        for (&index, runs) in indices.iter().zip(new_runs) {
            change.entries[index].runs = runs;
        }
    }

    fn trial(&self, team: usize, settings: &[(&str, &Node)]) -> Option<Trial> {
        let mut trial = self.teams[team].with(settings)?;
        trial.has_arrivals = self.time == ComparedTime::Response;
        trial.limit_calls(&self.unchanged_runs);
        Some(trial)
    }

    fn measure(&self, trial: &Trial, replications: Range<u64>) -> Vec<TrialRun> {
        let mut runs = trial.run(replications, &self.samplers);
        if self.time == ComparedTime::PerTask {
            let work: f64 = trial.scenario.graph.tasks().iter().map(|task| task.size).sum();
            for run in &mut runs {
                run.time /= work;
                run.cost /= work;
            }
        }
        runs
    }

    /// Runs all teams under one change. Returns the loss of the advised one, and the change with its closest rivals.
    fn screen<'a>(&self, assumption: &'a Assumption, factor: f64, runs: u64) -> Option<(f64, Change<'a>)> {
        let value = assumption.times(factor)?;
        // A rate of 1 is not worth trying: the job obviously fails if every attempt does.
        if assumption.path.ends_with("_rate") && value.number() == Some(1.0) {
            return None;
        }

        let setting = (assumption.path.as_str(), &value);
        let teams: Vec<usize> = (0..self.teams.len()).collect();
        let mut screened = runner::map_in_pool(&teams, |&team| self.run_team(team, setting, runs)).into_iter();
        let mut entries = vec![screened.next()??];
        entries.extend(screened.flatten());

        let (choice, estimated_loss) = match Self::judge(&entries) {
            Some((choice, loss)) => (Some(choice), loss.estimate),
            None => (None, 0.0),
        };
        let is_overloaded = choice.is_some_and(|choice| self.is_overloaded(&entries[choice.team], setting));

        let change = Change { assumption, factor, value, entries: closest_rivals(entries, choice), is_overloaded };
        let loss = if change.defeats_all() { f64::INFINITY } else { estimated_loss };
        Some((loss, change))
    }

    /// Returns true if the `best` team under a setting cannot keep up with its stream. That test is costly, so it is
    /// made only if the team has become much slower.
    fn is_overloaded(&self, best: &TeamRuns, setting: (&str, &Node)) -> bool {
        if self.time != ComparedTime::Response {
            return false;
        }

        // The reference is the time without the change, of this team or of the advised team, whichever was faster.
        let advised_time = self.unchanged_runs[0].time;
        let former_time = self.unchanged_runs[best.team].time.min(advised_time);
        let is_much_slower = best.runs[0].time > (1.0 + CLEAR_LOSS) * former_time;
        is_much_slower && self.teams[best.team].overload_with(setting).is_some()
    }

    fn run_team(&self, team: usize, setting: (&str, &Node), runs: u64) -> Option<TeamRuns> {
        let trial = self.trial(team, &[setting])?;
        Some(TeamRuns { team, runs: self.measure(&trial, 0..runs), trial })
    }

    /// Applies the rule of the advice. Returns its choice, and the share by which the first entry, the advised team, is
    /// slower than the fastest one.
    fn judge(entries: &[TeamRuns]) -> Option<(TeamChoice, Interval)> {
        let teams: Vec<Candidate> = entries.iter().map(TeamRuns::candidate).collect();
        let choice = choose(&teams, &AdviceGoal::default())?;
        if !teams[0].is_eligible {
            return Some((choice, Interval { estimate: f64::INFINITY, half_width: 0.0 }));
        }
        Some((choice, loss(&entries[0].runs, &entries[choice.fastest].runs)?))
    }

    /// Returns the share by which the advised team is slower than `rival` if no assumption is changed.
    fn unchanged_loss(&self, rival: usize, replications: Range<u64>) -> Option<f64> {
        let advised_runs = self.measure(&self.trial(0, &[])?, replications.clone());
        let rival_runs = self.measure(&self.trial(rival, &[])?, replications);
        Some(loss(&advised_runs, &rival_runs)?.estimate)
    }
}

impl Change<'_> {
    /// Returns true if no team could be advised.
    fn defeats_all(&self) -> bool {
        self.is_overloaded || !self.entries.iter().any(|entry| entry.candidate().is_eligible)
    }

    /// Returns true if the entry at `index` takes at least `CLEAR_LOSS` longer than the advised team, beyond chance.
    fn is_far_slower(&self, index: usize) -> bool {
        loss(&self.entries[index].runs, &self.entries[0].runs).is_some_and(|loss| loss.low() >= CLEAR_LOSS)
    }

    /// Returns true if the advised team is reliable, and the runs rule out that it loses to the entries at `indices`.
    fn holds_against(&self, indices: &[usize]) -> bool {
        let advised = &self.entries[0];
        let mut losses = indices.iter().filter_map(|&index| loss(&advised.runs, &self.entries[index].runs));
        advised.candidate().is_eligible && losses.all(|loss| loss.estimate < CLEAR_LOSS && loss.high() < LARGE_LOSS)
    }

    /// Returns true if the runs allow the advised team to be this much slower than a rival.
    fn may_lose(&self, min_loss: f64) -> bool {
        let mut losses = self.entries[1..].iter().filter_map(|rival| loss(&self.entries[0].runs, &rival.runs));
        losses.any(|loss| loss.high() >= min_loss)
    }

    fn weak_point(self, choice: Option<&TeamChoice>, time_lost: Interval) -> WeakPoint {
        let advised = &self.entries[0];
        let better = choice.map(|choice| &self.entries[choice.team]);
        WeakPoint {
            path: self.assumption.path.clone(),
            stated: self.assumption.stated.clone(),
            is_doubled: self.factor > 1.0,
            team: better.map(|better| better.team),
            time_lost: time_lost.estimate,
            time_lost_margin: time_lost.half_width,
            time_saved: better.and_then(|better| loss(&better.runs, &advised.runs)).map_or(0.0, |loss| -loss.estimate),
            overloads_advised: false,
            changed: self.value,
        }
    }
}

/// Keeps the advised team, which is the first entry, and a few rivals: the teams in `choice`, and then the fastest
/// ones.
fn closest_rivals(entries: Vec<TeamRuns>, choice: Option<TeamChoice>) -> Vec<TeamRuns> {
    let is_chosen = |index: usize| choice.is_some_and(|choice| index == choice.team || index == choice.fastest);
    let mut ranked: Vec<(usize, TeamRuns)> = entries.into_iter().enumerate().collect();
    ranked[1..].sort_by(|(a_index, a), (b_index, b)| {
        let chosen_first = is_chosen(*b_index).cmp(&is_chosen(*a_index));
        chosen_first.then(a.time().total_cmp(&b.time()))
    });
    ranked.into_iter().take(CONFIRMED_RIVALS + 1).map(|(_, entry)| entry).collect()
}

/// Returns the share by which `runs` take longer than `others`, over the pairs that finish.
fn loss(runs: &[TrialRun], others: &[TrialRun]) -> Option<Interval> {
    let pairs = runs.iter().zip(others).filter(|(run, other)| run.is_complete && other.is_complete);
    let ratio = paired_ratio(pairs.map(|(run, other)| (run.time, other.time)))?;
    ratio.estimate.is_finite().then_some(Interval { estimate: ratio.estimate - 1.0, ..ratio })
}

/// Returns the mean of a figure over some runs, with its interval.
fn mean_of(runs: &[&TrialRun], read: fn(&TrialRun) -> f64) -> Option<Interval> {
    // The paired difference from zero is the mean itself.
    paired_difference(runs.iter().map(|run| (read(run), 0.0)))
}

impl Trial {
    /// Summarises some `runs` of this team for the rule of the advice.
    pub(crate) fn candidate(&self, runs: &[TrialRun]) -> Candidate {
        let complete: Vec<&TrialRun> = runs.iter().filter(|run| run.is_complete).collect();
        let time = mean_of(&complete, |run| run.time).map_or(f64::INFINITY, |mean| mean.estimate);
        let cost = mean_of(&complete, |run| run.cost).map_or(f64::INFINITY, |mean| mean.estimate);
        let quality = mean_of(&complete, |run| run.quality).unwrap_or(Interval { estimate: 0.0, half_width: 0.0 });
        // The mean stands in for the 90th percentile.
        let time_p90 = time;
        Candidate {
            quality: quality.estimate,
            quality_margin: quality.half_width,
            is_eligible: complete.len() as f64 >= RELIABLE_SHARE * runs.len() as f64,
            ..Candidate::new(self.scenario.team.len() as u32, time, time_p90, cost)
        }
    }
}

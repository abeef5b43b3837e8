//! Explains why one team is slower than another, or than a scaling law predicts.
//!
//! A cause is a feature of the scenario that can cost time, and a switch turns one cause off. Both teams of a
//! comparison are run again under the same switch, and the change in their difference is attributed to that cause.
//!
//! The factor of a cause is the speedup without that cause, divided by the speedup with it. An overhead is any cause
//! except the way in which the job is divided into tasks. A variant is a team with some causes switched off.

use crate::architecture::Hierarchical;
use crate::engine::{ROUNDING_ERROR, Samplers};
use crate::experiment::causes::ideal::{GraphGap, ideal_speedup};
use crate::experiment::causes::stack::MEMBER_SPEED_CAUSES;
use crate::experiment::causes::subject::Subject;
use crate::experiment::causes::switches::{Cause, without};
use crate::experiment::causes::trial::{Trial, TrialRun, mean_time};

/// Runs of each variant when explaining the gap to a law. A few are enough, because the causes only have to be named.
const GAP_RUNS: u64 = 6;
/// With only `GAP_RUNS` runs, a cause's factor below this value may be noise.
const NOISE_FACTOR: f64 = 1.1;
/// The number of variants that is assumed for the first check of the budget, before the causes are known.
pub(super) const ASSUMED_VARIANTS: u64 = 8;
/// The budget provides for two variants per cause, one for each team, and for this many further variants.
const EXTRA_VARIANTS: u64 = 4;

/// A cause, and the factor by which the speedup would rise without it.
struct CauseFactor {
    cause: Cause,
    factor: f64,
}

/// Two teams that are run under the same switches.
pub(super) struct TeamPair {
    pub(super) sides: [Trial; 2],
    pub(super) causes: Vec<Cause>,
    /// The events of one run of each side.
    pub(super) events: u64,
    runs: u64,
    pub(super) samplers: Samplers,
}

impl TeamPair {
    /// Returns `None` if the teams are too large, or if the scenario switches the diagnosis off. `choose_runs` is given
    /// the affordable number of runs, and returns the number to make.
    pub(super) fn new(
        subject: Subject<'_>,
        mut sides: [Trial; 2],
        choose_runs: impl Fn(u64) -> u64,
    ) -> Option<TeamPair> {
        // Before anything is run, the number of tasks stands in for the events of a run.
        let task_count = sides[0].scenario.graph.len() as u64;
        let estimated_runs = subject.affordable_runs(task_count, ASSUMED_VARIANTS)?;
        let is_switched_off = estimated_runs == 0;
        if is_switched_off {
            return None;
        }

        let samplers = Samplers::default();
        let mut causes = Vec::new();
        let mut probes = Vec::new();
        for side in &mut sides {
            let new_causes: Vec<Cause> =
                Cause::active(side).into_iter().filter(|cause| !causes.contains(cause)).collect();
            causes.extend(new_causes);
            let first_run = side.run(0..1, &samplers);
            side.limit_calls(&first_run);
            probes.extend(first_run);
        }

        let variants = 2 * causes.len() as u64 + EXTRA_VARIANTS;
        let runs = choose_runs(subject.affordable_runs_like(&probes, variants)?);
        let events = probes.iter().map(TrialRun::effort).sum();
        Some(TeamPair { sides, causes, events, runs, samplers })
    }

    /// Returns the mean times of both sides without some causes.
    fn times(&self, off: &[&Cause]) -> Option<[f64; 2]> {
        let [first, second] = &self.sides;
        Some([self.time(first, off)?, self.time(second, off)?])
    }

    fn time(&self, side: &Trial, off: &[&Cause]) -> Option<f64> {
        mean_time(&without(side, off.iter().copied()).run(0..self.runs, &self.samplers))
    }

    /// Returns the speedup of the first side over the second, without some causes.
    fn speedup(&self, off: &[&Cause]) -> Option<f64> {
        self.times(off).map(|[team, alone]| alone / team)
    }

    /// Returns how much longer the first side takes than the second, without some causes.
    fn delay(&self, off: &[&Cause]) -> Option<f64> {
        self.times(off).map(|[slower, faster]| slower - faster)
    }
}

/// The comparison of a team with its baseline that explains a gap to a law.
struct GapStudy<'a> {
    /// The team, and then its baseline.
    pair: &'a TeamPair,
    /// All causes except the division of the job into tasks, which the law's serial share already accounts for.
    overheads: Vec<&'a Cause>,
    /// The speedup in this study's runs with all causes on.
    unchanged_speedup: f64,
    /// The speedup that the sweep measured.
    measured: f64,
    /// The speedup that the law predicts.
    predicted: f64,
    /// True if the tasks arrive as a stream.
    is_stream: bool,
}

impl GapStudy<'_> {
    /// Returns the factor by which the speedup rises without some causes.
    fn factor_without(&self, off: &[&Cause]) -> f64 {
        self.pair.speedup(off).map_or(1.0, |speedup| speedup / self.unchanged_speedup)
    }

    /// Returns the factor of each overhead. `joint_factor` is the factor of all overheads together.
    fn overhead_factors(&self, joint_factor: f64) -> Vec<CauseFactor> {
        let mut factors = Vec::new();
        for &cause in &self.overheads {
            factors.push(CauseFactor { cause: cause.clone(), factor: self.factor_without(&[cause]) });
        }

        // Of two limits, removing only one gains little, because the other limit still holds the team back. This is
        // assumed if, on a logarithmic scale, the single factors add up to less than half of the joint factor.
        let product: f64 = factors.iter().map(|entry| entry.factor.max(1.0)).product();
        let hide_each_other = joint_factor > NOISE_FACTOR && product < joint_factor.sqrt();
        if hide_each_other {
            for entry in &mut factors {
                entry.factor = self.mean_of_first_and_last_removal(entry, joint_factor);
            }
        }
        factors
    }

    /// Returns the geometric mean of two factors of a cause. The factor in `removed_first` applies if the cause is the
    /// first overhead to be removed. If it is the last, its factor is `joint_factor` divided by that of the others.
    fn mean_of_first_and_last_removal(&self, removed_first: &CauseFactor, joint_factor: f64) -> f64 {
        let others: Vec<&Cause> =
            self.overheads.iter().copied().filter(|other| **other != removed_first.cause).collect();
        let factor_of_others = self.factor_without(&others);
        (removed_first.factor * joint_factor / factor_of_others).sqrt()
    }

    /// Divides the factor that the overheads leave unexplained among group leads, the task graph and an unexplained
    /// rest.
    fn remaining_factors(&self, joint_factor: f64) -> Vec<CauseFactor> {
        let [team, _] = &self.pair.sides;
        let without_overheads = without(team, self.overheads.iter().copied());
        let ideal_with_idle = |idle_workers| ideal_speedup(&without_overheads, self.pair.runs, idle_workers);
        let ideal = ideal_with_idle(0);
        // `remainder` is the factor by which the team still misses the law once all overheads are off.
        let speedup_without_overheads = self.measured * joint_factor;
        let mut remainder = self.predicted / speedup_without_overheads;

        let mut factors = Vec::new();
        if without_overheads.scenario.architecture_name == "hierarchical" {
            let leads = Hierarchical::group_leads(without_overheads.scenario.team.len());
            let ideal_loss_to_leads = ideal / ideal_with_idle(leads);
            let by_leads = ideal_loss_to_leads.min(remainder).max(1.0);
            factors.push(CauseFactor { cause: Cause::group_leads(), factor: by_leads });
            remainder /= by_leads;
        }

        // The task graph is blamed at most for the factor by which even an ideal schedule misses the law.
        let ideal_shortfall = (self.predicted / ideal).max(1.0);
        let by_graph = remainder.min(ideal_shortfall);
        if remainder / by_graph > NOISE_FACTOR {
            factors.push(CauseFactor { cause: Cause::unexplained(), factor: remainder / by_graph });
        }
        let graph = GraphGap { team: &without_overheads, draws: self.pair.runs, predicted: self.predicted, ideal };
        let cause = self.limiting_arrivals(remainder).unwrap_or_else(|| graph.largest_cause());
        factors.push(CauseFactor { cause, factor: by_graph });
        factors
    }

    /// Returns the cause `arrivals` if it is responsible for the task graph's part of the gap. `remainder` is the
    /// factor that overheads and group leads do not explain.
    fn limiting_arrivals(&self, remainder: f64) -> Option<Cause> {
        let arrivals = self.pair.causes.iter().find(|cause| cause.kind.key == "arrivals")?;
        if self.is_stream {
            return Some(arrivals.clone());
        }

        // Arrivals are responsible if removing them, in addition to the overheads, brings the team closer to the law.
        // For a job without them, the law predicts a speedup equal to the number of workers.
        let [team, _] = &self.pair.sides;
        let off = [&self.overheads[..], &[arrivals]].concat();
        let share_of_law_without = self.factor_without(&off) * self.measured / team.workers().len() as f64;
        (share_of_law_without > 1.0 / remainder).then(|| arrivals.clone())
    }
}

impl Subject<'_> {
    /// Explains why the `measured` speedup is below the one that a law `predicted`. Returns the speedup that the team
    /// loses to each cause, the largest first. The losses do not add up. A load of requests is not studied.
    pub(crate) fn gap_to_law(self, measured: f64, predicted: f64) -> Option<Vec<(Cause, f64)>> {
        let team = self.with(&[])?;
        if team.scenario.mechanisms.requests.is_some() {
            return None;
        }
        let is_stream = team.has_arrivals;
        let pair = self.pair_with_baseline(team)?;
        let unchanged_speedup = pair.speedup(&[])?;

        let mut overheads: Vec<&Cause> = pair.causes.iter().filter(|cause| !cause.is_about_tasks()).collect();
        // Switches are applied in order. Those that copy the baseline's speed to other members come first, because
        // other switches change that speed.
        overheads.sort_by_key(|cause| !MEMBER_SPEED_CAUSES.contains(&cause.kind.key));
        let study = GapStudy { pair: &pair, overheads, unchanged_speedup, measured, predicted, is_stream };

        let joint_factor = study.factor_without(&study.overheads);
        let mut factors = study.overhead_factors(joint_factor);
        factors.extend(study.remaining_factors(joint_factor));

        let speedup_lost_to = |CauseFactor { cause, factor }| (cause, measured * (factor - 1.0));
        let mut losses = largest_first(factors.into_iter().map(speedup_lost_to));

        // No cause is blamed for more than the whole gap.
        let gap = predicted - measured;
        for (_, loss) in &mut losses {
            *loss = loss.min(gap);
        }
        Some(losses)
    }

    /// Pairs `team` with the baseline that its speedup is measured against.
    fn pair_with_baseline(self, team: Trial) -> Option<TeamPair> {
        let baseline = self.baseline()?;
        let team = team.measured_against(&baseline);
        TeamPair::new(self, [team, baseline], |affordable| self.stated_runs().unwrap_or(affordable.min(GAP_RUNS)))
    }

    /// Explains why this team takes longer than a `faster` one. Returns the share of the delay that each cause
    /// explains, the largest first. A share above one means that this team is the faster one without the cause.
    pub fn delay_against(self, faster: Subject<'_>) -> Option<Vec<(Cause, f64)>> {
        let sides = [self.with(&[])?, faster.with(&[])?];
        // The affordable runs normally use only half of the budget, so they can be doubled.
        let pair = TeamPair::new(self, sides, |affordable| self.stated_runs().unwrap_or(2 * affordable))?;
        let whole_delay = pair.delay(&[]).filter(|&delay| delay > 0.0)?;

        let mut shares: Vec<(Cause, f64)> = Vec::new();
        for cause in &pair.causes {
            let Some(remaining) = pair.delay(&[cause]) else { continue };
            shares.push((cause.clone(), 1.0 - remaining / whole_delay));
        }
        shares.retain(|(_, share)| *share > ROUNDING_ERROR);
        // Reversing the delay explains no more than removing it.
        shares.sort_by(|(_, a), (_, b)| b.min(1.0).total_cmp(&a.min(1.0)));
        Some(shares)
    }
}

/// Sorts causes by their effects, and drops those without a positive effect.
fn largest_first(effects: impl Iterator<Item = (Cause, f64)>) -> Vec<(Cause, f64)> {
    let mut effects: Vec<(Cause, f64)> = effects.filter(|(_, effect)| *effect > ROUNDING_ERROR).collect();
    effects.sort_by(|(_, a), (_, b)| b.total_cmp(a));
    effects
}

//! The speedup stack: the gap between a law and a simulated speedup, divided among its causes so that the parts add up.
//!
//! The idea is that of Eyerman, Du Bois and Eeckhout (ISPASS 2012) for threads. Here it is measured by experiment.
//! Every subset of the largest causes is simulated, and the part of a cause is the speedup that is lost when it is
//! switched on, averaged over all orders (its Shapley value).
//!
//! A cause is "on" if it acts as the scenario states, and "off" if a switch has removed it. A variant is a team with
//! some causes on, and a bare team has all of them off.
//!
//! A fixed assignment, in which tasks are handed out in advance instead of being claimed by free agents, is a special
//! cause. It belongs to the architecture under study, so it stays on while the other causes are measured.
//!
//! The work has two phases. Screening ranks the causes with a few runs each. Then the subsets of the leading causes are
//! simulated. Effort is counted in pairs: a pair is one run of the largest team and one run of its baseline. The spare
//! runs are the runs that a diagnosis may add to those of the sweep (see `Subject::spare_runs`).

use std::collections::BTreeMap;

use crate::engine::{ROUNDING_ERROR, Samplers};
use crate::experiment::causes::ideal::graph_parts;
use crate::experiment::causes::subject::Subject;
use crate::experiment::causes::switches::{Cause, without};
use crate::experiment::causes::trial::{Trial, TrialRun, mean_time};
use crate::scaling::Interval;
use crate::scaling::stats::paired_difference;

/// The largest number of causes whose subsets are simulated.
const MOST_CAUSES: usize = 4;
/// The upper limit on the runs of each subset.
const MOST_RUNS: u64 = 32;
/// The upper limit on the runs of a variant that only ranks the causes.
const SCREENING_RUNS: u64 = 8;
/// If the budget gives each subset fewer runs than this, fewer team sizes are measured.
const FEW_RUNS: u64 = 4;
/// A team is studied only if the budget allows at least this many runs of it.
const MIN_AFFORDABLE_RUNS: u64 = 8;
/// A number of pairs that is never used up. This is the budget if the scenario states the number of runs.
const UNLIMITED_BUDGET: u64 = u32::MAX as u64;
/// For long runs, the spare runs are divided by up to this number.
const MAX_BUDGET_DIVISOR: u64 = 4;
/// The stack may always add one pair of runs for this many runs of the sweep.
const SWEEP_RUNS_PER_PAIR: u64 = 16;
/// The ranking of the causes gets the budget divided by this number.
const SCREENING_DIVISOR: u64 = 4;
/// The budget assumes that one pair costs as much as one run at each of this many team sizes.
const SIZES_PER_PAIR: u64 = 2;
/// Long runs vary little, so a subset needs only as many as add up to this number of events.
const ENOUGH_EVENTS: u64 = 12_000;
/// A team with this many times the work of its baseline is not paired with it.
const MUCH_MORE_WORK: f64 = 4.0;
/// A cause that changes the speedup by a smaller share is left out.
const NO_EFFECT: f64 = 0.002;
/// A part is named only if it is at least this share of all losses.
const NOTABLE_SHARE_OF_LOSSES: f64 = 0.07;
/// A named part must also be at least this share of the law's speedup.
const NOTABLE_SHARE_OF_LAW: f64 = 0.015;
/// The part `other` includes noise, so it must reach this larger share of all losses to be named.
const NOTABLE_SHARE_FOR_OTHER: f64 = 0.25;
/// The largest number of losses that are named.
const MAX_NAMED_LOSSES: usize = 3;
/// A gain is named only if it is at least this share of the law's speedup.
const NOTABLE_GAIN_OF_LAW: f64 = 2.0 * NOTABLE_SHARE_OF_LAW;
/// A named gain must also be at least this share of the largest gain.
const NOTABLE_SHARE_OF_LARGEST_GAIN: f64 = 0.5;
/// The most random jobs that are drawn to estimate a property of the task graph.
const MOST_JOB_DRAWS: u64 = SCREENING_RUNS;
/// A fixed assignment gets a part only if it costs more than this share of the speedup.
const NOTABLE_ASSIGNMENT_LOSS: f64 = NOTABLE_SHARE_OF_LOSSES;
/// A shared limit binds once its part exceeds this share of the team's speedup.
const BINDING_SHARE: f64 = 0.02;
/// A smaller part of the gap is a rounding error.
const NEGLIGIBLE_PART: f64 = 1e-6;
/// Causes that can by themselves lift a team above a law. These are preferred as the explanation of a high speedup.
const DIRECT_GAINS: [&str; 4] = ["hedging", "fast_member", "beside_serial", "context_growth"];
/// The causes whose switches give team members the speed of the baseline's agent.
pub(super) const MEMBER_SPEED_CAUSES: [&str; 2] = ["slow_member", "fast_member"];

/// One team of a curve, with the speedup that a law gives it and the one that it reached.
#[derive(Clone, Copy)]
pub struct StackPoint<'a> {
    pub team: Subject<'a>,
    /// The speedup that the law predicts.
    pub law: f64,
    pub speedup: f64,
}

impl StackPoint<'_> {
    /// Returns true if both the law and the simulation give a speedup of one, as they do for the baseline.
    fn has_speedups_of_one(&self) -> bool {
        (self.law - 1.0).abs().max((self.speedup - 1.0).abs()) < ROUNDING_ERROR
    }
}

/// The stacks of one curve: for several team sizes, how much speedup is lost to each cause.
pub struct SpeedupStack {
    /// The measured team sizes in ascending order. The largest team is always included.
    pub sizes: Vec<StackSize>,
    /// The runs of each subset of the causes.
    pub runs: u64,
}

/// The stack of one team size.
pub struct StackSize {
    pub agents: u32,
    /// The speedup that the law predicts.
    pub law: f64,
    pub speedup: f64,
    /// The parts of `law - speedup`, the largest first. A cause that helps has a negative part.
    pub lost: Vec<(Cause, f64)>,
    /// The effect of switching off each simulated cause alone. If another cause then caps the speedup, the effect can
    /// be far less than the cause's part in `lost`.
    pub effects: Vec<CauseEffect>,
}

/// What one cause does to the speedup of a team.
#[derive(Clone)]
pub struct CauseEffect {
    pub cause: Cause,
    /// The share by which the speedup rises if only this cause is switched off.
    pub gain: Interval,
}

impl StackSize {
    /// Adds the part `other` to `lost`, so that the parts add up to the gap.
    fn new(agents: u32, point: &StackPoint<'_>, mut lost: Vec<(Cause, f64)>) -> StackSize {
        let explained: f64 = lost.iter().map(|(_, part)| part).sum();
        lost.push((Cause::other(), point.law - point.speedup - explained));
        lost.retain(|(_, part)| part.abs() > NEGLIGIBLE_PART);
        lost.sort_by(|(_, a), (_, b)| b.total_cmp(a));
        StackSize { agents, law: point.law, speedup: point.speedup, lost, effects: Vec::new() }
    }

    /// Returns the largest losses that are worth naming.
    pub fn main_losses(&self) -> Vec<&(Cause, f64)> {
        let total = self.all_losses();
        let notable = self.lost.iter().filter(|(cause, part)| {
            let share = if cause.is_other() { NOTABLE_SHARE_FOR_OTHER } else { NOTABLE_SHARE_OF_LOSSES };
            *part >= (share * total).max(NOTABLE_SHARE_OF_LAW * self.law)
        });
        notable.take(MAX_NAMED_LOSSES).collect()
    }

    /// Returns true if a shared limit costs this team a noticeable share of its speedup.
    fn is_bound_by(&self, limit: &Cause) -> bool {
        self.lost.iter().any(|(cause, part)| cause == limit && *part > BINDING_SHARE * self.speedup)
    }

    /// Returns the sum of the positive parts.
    fn all_losses(&self) -> f64 {
        self.lost.iter().map(|(_, part)| part.max(0.0)).sum()
    }

    /// Returns the cause that best explains a high speedup, with its negative part. The cause must help notably, and at
    /// least half as much as the most helpful cause.
    pub fn main_gain(&self) -> Option<&(Cause, f64)> {
        let largest_gain = self.lost.last().map_or(0.0, |(_, part)| -part);
        let min_gain = (NOTABLE_SHARE_OF_LARGEST_GAIN * largest_gain).max(NOTABLE_GAIN_OF_LAW * self.law);
        let mut gains = self.lost.iter().rev().filter(|(cause, part)| -part >= min_gain && !cause.is_other());
        gains.clone().find(|(cause, _)| DIRECT_GAINS.contains(&cause.kind.key)).or_else(|| gains.next())
    }
}

/// Measures the stack of a curve, whose teams ascend in size. Returns `None` if the scenario switches the diagnosis
/// off, if the job is too large, or if a variant of the largest team never finishes.
pub fn speedup_stack(curve: &[StackPoint<'_>]) -> Option<SpeedupStack> {
    let (largest_point, smaller_points) = curve.split_last()?;
    let (mut study, mut largest_team) = StackStudy::new(largest_point.team)?;
    let mut budget = StackBudget::new(largest_point.team, &study)?;

    // Screening ranks the causes. The rest of the budget decides how many causes and team sizes are measured.
    let mut chosen = study.rank_causes(&mut largest_team, &budget)?;
    budget.spend(largest_team.runs.values().map(|runs| runs.len() as u64).sum());
    let wanted_cause_count = chosen.len().min(MOST_CAUSES);
    chosen.truncate(budget.affordable_cause_count(wanted_cause_count));
    let (size_count, runs) = budget.sizes_and_runs(chosen.len(), curve.len());

    let largest_size = study.measure(&mut largest_team, largest_point, &chosen, runs)?;
    let mut sizes = Vec::new();
    for (index, point) in smaller_points.iter().enumerate() {
        let size = if index == 0 && point.has_speedups_of_one() {
            // The baseline has no gap, so it is not simulated.
            point.team.with(&[]).map(|trial| StackSize::new(trial.scenario.team.len() as u32, point, Vec::new()))
        } else if is_picked(index, size_count, curve.len()) {
            study.measure_point(point, &chosen, runs)
        } else {
            None
        };
        sizes.push(size);
    }
    sizes.push(Some(largest_size));

    // A limit costs nothing until it binds, so its part cannot be interpolated across that size.
    let limits: Vec<Cause> =
        chosen.iter().map(|&index| study.causes[index].clone()).filter(Cause::is_shared_limit).collect();
    for limit in &limits {
        while let Some(index) = next_size_near_onset(&sizes, limit) {
            let Some(size) = study.measure_point(&curve[index], &chosen, runs) else { break };
            sizes[index] = Some(size);
        }
    }

    Some(SpeedupStack { sizes: sizes.into_iter().flatten().collect(), runs })
}

/// Returns the index of the next size to measure in a bisection for the first size at which `limit` binds. Returns
/// `None` once that size and the one before it are measured, or if the limit never binds.
fn next_size_near_onset(sizes: &[Option<StackSize>], limit: &Cause) -> Option<usize> {
    let first_bound = sizes.iter().position(|size| size.as_ref().is_some_and(|size| size.is_bound_by(limit)))?;
    let first_unknown = sizes[..first_bound].iter().rposition(Option::is_some).map_or(0, |last_free| last_free + 1);
    (first_unknown < first_bound).then_some(first_unknown.midpoint(first_bound))
}

/// Returns true if `index` is among `count` evenly spaced indices out of `total`. For 3 of 6, these are 1, 3 and 5.
fn is_picked(index: usize, count: usize, total: usize) -> bool {
    (index + 1) * count / total > index * count / total
}

/// The effort that a stack may take, in pairs of one run of the largest team and one of its baseline.
struct StackBudget {
    /// The pairs that are left.
    pairs: u64,
    /// The runs of each subset if the budget is ample.
    wanted_runs: u64,
    /// The number of variants that rank the causes: all off, all on, each cause alone, and each cause left out.
    screening_variants: u64,
}

impl StackBudget {
    /// Returns `None` if the spare runs cannot pay for one run of even half of the screening variants.
    fn new(team: Subject<'_>, study: &StackStudy) -> Option<StackBudget> {
        let screening_variants = 2 * (study.causes.len() as u64 + 1);
        if let Some(wanted_runs) = team.stated_runs() {
            return Some(StackBudget { pairs: UNLIMITED_BUDGET, wanted_runs, screening_variants });
        }

        let events = study.first_runs.iter().map(TrialRun::effort).sum::<u64>().max(1);
        let spare_pairs = team.spare_runs(events);
        if 2 * spare_pairs < screening_variants {
            return None;
        }

        // A sweep of long runs has few replications, so the stack takes a smaller part of the spare runs. The divisor
        // is 1 for short runs, and grows by one for each `ENOUGH_EVENTS` that `FEW_RUNS` pairs simulate.
        let events_of_few_pairs = FEW_RUNS * events;
        let divisor = (1 + events_of_few_pairs / ENOUGH_EVENTS).min(MAX_BUDGET_DIVISOR);
        let pairs = (spare_pairs / divisor).max(team.runs / SWEEP_RUNS_PER_PAIR);
        let wanted_runs = (ENOUGH_EVENTS / events).clamp(1, MOST_RUNS);
        Some(StackBudget { pairs, wanted_runs, screening_variants })
    }

    fn screening_runs(&self) -> u64 {
        let affordable = self.pairs / self.screening_variants / SCREENING_DIVISOR;
        affordable.clamp(1, self.wanted_runs.min(SCREENING_RUNS))
    }

    fn spend(&mut self, pairs: u64) {
        self.pairs = self.pairs.saturating_sub(pairs);
    }

    /// Returns how many of the `wanted` causes have subsets that fit in the budget. Two causes are always allowed. The
    /// ranking has already run the subsets with one cause or none.
    fn affordable_cause_count(&self, wanted: usize) -> usize {
        let fits = |causes: usize| {
            let subsets = 1_u64 << causes;
            let subsets_not_yet_run = subsets - causes as u64 - 1;
            subsets_not_yet_run <= self.pairs
        };
        (2..=wanted).rfind(|&causes| fits(causes)).unwrap_or(wanted.min(2))
    }

    /// Returns how many team sizes fit in the budget, and the runs of each subset.
    fn sizes_and_runs(&self, causes: usize, curve_sizes: usize) -> (usize, u64) {
        let subsets = 1_u64 << causes;
        let runs_for_all_sizes = SIZES_PER_PAIR * self.pairs / subsets;
        let sizes = (runs_for_all_sizes / self.wanted_runs.min(FEW_RUNS)).clamp(1, curve_sizes as u64);
        let sizes_with_baseline = sizes + 1;
        (sizes as usize, (runs_for_all_sizes / sizes_with_baseline).clamp(1, self.wanted_runs))
    }
}

/// A team with its runs so far, by the indices of the causes that are on.
struct TeamVariants {
    trial: Trial,
    runs: BTreeMap<Vec<usize>, Vec<TrialRun>>,
    /// The team's amount of work divided by the baseline's.
    work_ratio: f64,
}

impl TeamVariants {
    fn agents(&self) -> u32 {
        self.trial.scenario.team.len() as u32
    }

    /// Returns the first `count` runs with only the causes at the indices `on` switched on. Earlier runs are reused.
    fn runs_with(&mut self, on: &[usize], causes: &[Cause], count: u64, samplers: &Samplers) -> &[TrialRun] {
        let mut key = on.to_vec();
        key.sort_unstable();
        let runs = self.runs.entry(key).or_default();
        if (runs.len() as u64) < count {
            let off = causes.iter().enumerate().filter(|(index, _)| !on.contains(index)).map(|(_, cause)| cause);
            runs.extend(without(&self.trial, off).run(runs.len() as u64..count, samplers));
        }
        &runs[..count as usize]
    }
}

/// What all team sizes share.
struct StackStudy {
    causes: Vec<Cause>,
    /// The index of the fixed assignment in `causes`, if there is one.
    assignment_index: Option<usize>,
    baseline: TeamVariants,
    /// The causes that act on the baseline. Variants that differ only in others share its runs.
    baseline_causes: Vec<Cause>,
    /// One run of the largest team and one of the baseline, as they are.
    first_runs: Vec<TrialRun>,
    samplers: Samplers,
}

impl StackStudy {
    /// Sets up the study, and returns it with the variants of the largest team.
    fn new(largest: Subject<'_>) -> Option<(StackStudy, TeamVariants)> {
        let team = largest.with(&[])?;
        let serves_requests = team.scenario.mechanisms.requests.is_some();
        if serves_requests || !largest.can_afford(&team, MIN_AFFORDABLE_RUNS) {
            return None;
        }
        let mut baseline_trial = largest.baseline()?;

        let samplers = Samplers::default();
        let first_runs = [team.run(0..1, &samplers), baseline_trial.run(0..1, &samplers)].concat();
        baseline_trial.limit_calls(&first_runs);
        let baseline = TeamVariants { trial: baseline_trial, runs: BTreeMap::new(), work_ratio: 1.0 };
        let mut study = StackStudy {
            causes: Vec::new(),
            assignment_index: None,
            baseline_causes: Vec::new(),
            baseline,
            first_runs,
            samplers,
        };
        let team = study.variants_of(team);
        study.collect_causes(&team);
        Some((study, team))
    }

    /// Collects the causes that act on the largest team or on the baseline.
    fn collect_causes(&mut self, largest: &TeamVariants) {
        // The law's serial share already accounts for the division of the job into tasks.
        let [team_causes, baseline_causes] =
            [largest, &self.baseline].map(|side| Cause::active_among(&side.trial, |cause| !cause.is_about_tasks()));
        self.baseline_causes.clone_from(&baseline_causes);
        for cause in team_causes.into_iter().chain(baseline_causes) {
            if !self.causes.contains(&cause) {
                self.causes.push(cause);
            }
        }

        // Switches are applied in order. Those that copy the baseline's speed to other members come first, because
        // other switches change that speed.
        self.causes.sort_by_key(|cause| !MEMBER_SPEED_CAUSES.contains(&cause.kind.key));
        self.assignment_index = self.causes.iter().position(|cause| cause.kind.key == "assignment");
    }

    /// Prepares a team for comparison with the baseline.
    fn variants_of(&self, trial: Trial) -> TeamVariants {
        let alone = &self.baseline.trial;
        let mut trial = trial.measured_against(alone);
        trial.limit_calls(&self.first_runs);
        TeamVariants { work_ratio: trial.work_ratio(alone, MOST_JOB_DRAWS), trial, runs: BTreeMap::new() }
    }

    /// Returns the indices `on`, and the index of a fixed assignment if the team has one.
    fn with_assignment(&self, on: &[usize]) -> Vec<usize> {
        on.iter().copied().chain(self.assignment_index).collect()
    }

    /// Returns the runs of the baseline with only those causes of `on` that act on it.
    fn baseline_runs(&mut self, on: &[usize], count: u64) -> &[TrialRun] {
        let acting: Vec<usize> =
            on.iter().copied().filter(|&index| self.baseline_causes.contains(&self.causes[index])).collect();
        self.baseline.runs_with(&acting, &self.causes, count, &self.samplers)
    }

    /// Returns the speedup of a team when only some causes are `on`, or `None` if no pair of runs finishes.
    fn speedup(&mut self, team: &mut TeamVariants, on: &[usize], runs: u64) -> Option<f64> {
        let on = self.with_assignment(on);
        self.speedup_with_only(team, &on, runs)
    }

    /// Like `speedup`, but a fixed assignment is switched off too unless it is in `on`.
    fn speedup_with_only(&mut self, team: &mut TeamVariants, on: &[usize], runs: u64) -> Option<f64> {
        let work_ratio = team.work_ratio;
        let team_runs = team.runs_with(on, &self.causes, runs, &self.samplers);
        if work_ratio > MUCH_MORE_WORK {
            // The small job of the baseline has most of the noise, and pairing removes little of it. So the baseline
            // gets more runs instead.
            let runs_for_equal_work = runs * work_ratio as u64;
            let max_runs = (2 * MOST_RUNS).max(runs);
            let count = runs_for_equal_work.clamp(runs, max_runs);
            return Some(work_ratio * mean_time(self.baseline_runs(on, count))? / mean_time(team_runs)?);
        }

        let mut baseline_time = 0.0;
        let mut team_time = 0.0;
        for (baseline_run, team_run) in self.baseline_runs(on, runs).iter().zip(team_runs) {
            if baseline_run.is_complete && team_run.is_complete {
                baseline_time += baseline_run.time;
                team_time += team_run.time;
            }
        }
        let speedup = work_ratio * baseline_time / team_time;
        speedup.is_normal().then_some(speedup)
    }

    /// Returns what a fixed assignment loses by itself, if that is notable. `bare` is the speedup with no other cause.
    fn assignment_part(&mut self, team: &mut TeamVariants, bare: f64, runs: u64) -> Option<(Cause, f64)> {
        let cause = self.causes[self.assignment_index?].clone();
        let speedup_unassigned = self.speedup_with_only(team, &[], runs)?;
        let is_notable = bare < (1.0 - NOTABLE_ASSIGNMENT_LOSS) * speedup_unassigned;
        is_notable.then_some((cause, speedup_unassigned - bare))
    }

    /// Returns the indices of the causes that change the speedup, the largest effect first.
    ///
    /// Each cause is tried alone, because a tight limit hides the effect of a looser one. If the budget allows, each
    /// cause is also tried on top of all others, because some act only together: hedging helps only if calls stall.
    fn rank_causes(&mut self, team: &mut TeamVariants, budget: &StackBudget) -> Option<Vec<usize>> {
        let runs = budget.screening_runs();
        let switchable: Vec<usize> =
            (0..self.causes.len()).filter(|&index| Some(index) != self.assignment_index).collect();
        let all_off = self.speedup(team, &[], runs)?;
        let can_afford_both_ways = budget.pairs >= 2 * budget.screening_variants;
        let all_on = if can_afford_both_ways { self.speedup(team, &switchable, runs) } else { None };

        let mut effects = Vec::new();
        for &index in &switchable {
            let Some(with_only_this) = self.speedup(team, &[index], runs) else { continue };
            let mut effect = (all_off - with_only_this).abs();

            let others: Vec<usize> = switchable.iter().copied().filter(|&other| other != index).collect();
            if let Some(all_on) = all_on
                && let Some(with_all_others) = self.speedup(team, &others, runs)
            {
                effect += (with_all_others - all_on).abs();
            }
            effects.push((index, effect));
        }

        effects.retain(|(_, effect)| *effect > NO_EFFECT * all_off);
        effects.sort_by(|(_, a), (_, b)| b.total_cmp(a));
        Some(effects.into_iter().map(|(index, _)| index).collect())
    }

    /// Like `measure`, for a team that has no runs yet.
    fn measure_point(&mut self, point: &StackPoint<'_>, chosen: &[usize], runs: u64) -> Option<StackSize> {
        let mut team = self.variants_of(point.team.with(&[])?);
        self.measure(&mut team, point, chosen, runs)
    }

    /// Simulates every subset of the `chosen` causes for one team, and divides the team's gap to the law among them.
    fn measure(
        &mut self,
        team: &mut TeamVariants,
        point: &StackPoint<'_>,
        chosen: &[usize],
        runs: u64,
    ) -> Option<StackSize> {
        // Bit `i` of an index into `speedups` is set if `chosen[i]` is on, so index 0 is the bare team.
        let mut speedups = Vec::new();
        for subset in 0..1_usize << chosen.len() {
            let on: Vec<usize> =
                (0..chosen.len()).filter(|bit| (subset >> bit) & 1 == 1).map(|bit| chosen[bit]).collect();
            speedups.push(self.speedup(team, &on, runs)?);
        }

        let bare_speedup = speedups[0];
        // If the team reaches the law despite a fixed assignment, the assignment gets no part.
        let falls_short = bare_speedup < (1.0 - NO_EFFECT) * point.law;
        let assignment = if falls_short { self.assignment_part(team, bare_speedup, runs) } else { None };
        let speedup_unassigned = bare_speedup + assignment.as_ref().map_or(0.0, |(_, part)| *part);

        let bare_team = without(&team.trial, &self.causes);
        let mut lost = graph_parts(&bare_team, runs.min(MOST_JOB_DRAWS), point.law, speedup_unassigned);
        lost.extend(assignment);
        for (bit, &index) in chosen.iter().enumerate() {
            lost.push((self.causes[index].clone(), shapley_loss(&speedups, bit)));
        }

        let effects = (0..chosen.len()).map(|bit| self.effect(team, chosen, bit, &speedups, runs)).collect();
        Some(StackSize { effects, ..StackSize::new(team.agents(), point, lost) })
    }

    /// Reads the effect of one of the `chosen` causes from the `speedups` of their subsets, which have all been run.
    fn effect(
        &mut self,
        team: &mut TeamVariants,
        chosen: &[usize],
        bit: usize,
        speedups: &[f64],
        runs: u64,
    ) -> CauseEffect {
        // The last subset has all the chosen causes switched on.
        let all_on = speedups.len() - 1;
        let all_but_this = all_on & !(1 << bit);
        let ratio = speedups[all_but_this] / speedups[all_on];
        let others: Vec<usize> = chosen.iter().copied().filter(|&index| index != chosen[bit]).collect();

        // The runs with and without the cause are compared in pairs, to find the uncertainty of `ratio`.
        let with_cause = self.deviations(team, chosen, runs);
        let without_cause = self.deviations(team, &others, runs);
        let complete_pairs = without_cause.into_iter().zip(with_cause).filter_map(|(off, on)| off.zip(on));
        let relative_noise = paired_difference(complete_pairs).map_or(f64::INFINITY, |change| change.half_width);

        let cause = self.causes[chosen[bit]].clone();
        CauseEffect { cause, gain: Interval { estimate: ratio - 1.0, half_width: ratio * relative_noise } }
    }

    /// Returns how far each pair of runs moves the speedup from its mean, as a share; `None` where a run does not
    /// finish.
    fn deviations(&mut self, team: &mut TeamVariants, on: &[usize], runs: u64) -> Vec<Option<f64>> {
        let on = self.with_assignment(on);
        let team_runs = team.runs_with(&on, &self.causes, runs, &self.samplers);
        let baseline_runs = self.baseline_runs(&on, runs);

        let baseline_mean = mean_time(baseline_runs);
        let team_mean = mean_time(team_runs);
        let deviations = baseline_runs.iter().zip(team_runs).map(|(baseline_run, team_run)| {
            if !baseline_run.is_complete || !team_run.is_complete {
                return None;
            }
            Some(baseline_run.time / baseline_mean? - team_run.time / team_mean?)
        });
        deviations.collect()
    }
}

/// Returns the speedup lost to one cause, averaged over all orders. The bits of an index into `speedups` say which
/// causes are on.
fn shapley_loss(speedups: &[f64], bit: usize) -> f64 {
    let causes = speedups.len().ilog2();
    let mut sum = 0.0;
    for before in (0..speedups.len()).filter(|subset| (subset >> bit) & 1 == 0) {
        // The number of orders in which exactly the causes of `before` are switched on ahead of this one.
        let orders = factorial(before.count_ones()) * factorial(causes - 1 - before.count_ones());
        sum += orders * (speedups[before] - speedups[before | (1 << bit)]);
    }
    sum / factorial(causes)
}

fn factorial(n: u32) -> f64 {
    (1..=n).map(f64::from).product()
}

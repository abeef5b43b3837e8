//! Explains a decline: why a larger team is slower than a smaller one.
//!
//! Both teams are run again with one possible cause switched off. The cause is reported if most of the decline then
//! disappears.

use crate::engine::{Samplers, math};
use crate::experiment::causes::contrast::ASSUMED_VARIANTS;
use crate::experiment::causes::subject::Subject;
use crate::experiment::causes::switches::{Cause, without};
use crate::experiment::causes::trial::{Trial, TrialRun};
use crate::scaling::stats::paired_difference;

/// A variant gets at least this many runs if the budget allows them, unless its runs are long.
const USUAL_RUNS: u64 = 10;
/// Runs of each variant if the budget is ample.
const MOST_RUNS: u64 = 48;
/// With fewer runs than this, a curve is not studied.
const FEWEST_DECLINE_RUNS: u64 = 3;
/// Long runs vary little, so a variant needs only as many as add up to this number of events.
const ENOUGH_EVENTS: u64 = 5_000;
/// The share of a decline that the removal of a cause must take away.
const MIN_EXPLAINED_SHARE: f64 = 0.5;
/// A curve asks for its equal share of the budget divided by this number.
const SHARE_DIVISOR: u64 = 4;
/// If the scenario states a number of runs, each variant gets this multiple of that number.
const STATED_RUNS_FACTOR: u64 = 4;

/// What makes one curve fall.
#[derive(Clone, Debug)]
pub struct DeclineCauses {
    /// Each cause whose removal takes away most of the decline, the largest first. There are often two: wasted work,
    /// and the shared limit that it uses up.
    pub causes: Vec<Cause>,
    /// True if escalated tasks go to a person.
    pub has_person: bool,
}

/// The effort that the declines of a sweep may still take.
pub(crate) struct DeclineBudget {
    /// The share of the budget that is left.
    left: f64,
    /// The number of curves that share the budget.
    curves: u64,
}

impl DeclineBudget {
    pub(crate) fn new(curves: usize) -> DeclineBudget {
        DeclineBudget { left: 1.0, curves: curves.max(1) as u64 }
    }

    /// Returns the number of runs for each variant of the next curve, and deducts them from the budget. Returns `None`
    /// if the budget does not allow enough runs. `spare` is the number of runs that the whole budget would pay for, at
    /// this curve's `events` per run.
    fn take(&mut self, spare: u64, variants: u64, events: u64) -> Option<u64> {
        let fewest = (ENOUGH_EVENTS / events.max(1)).clamp(FEWEST_DECLINE_RUNS, USUAL_RUNS);
        let equal_share = spare / variants / self.curves;
        let wanted = (equal_share / SHARE_DIVISOR).clamp(fewest, MOST_RUNS);
        let affordable = (self.left * spare as f64) as u64 / variants;
        let runs = wanted.min(affordable);
        if runs < FEWEST_DECLINE_RUNS {
            return None;
        }
        self.left -= (runs * variants) as f64 / spare as f64;
        Some(runs)
    }
}

impl Subject<'_> {
    /// Explains why this larger team is slower than the `best` one, whose speedup is `ratio` times as high. Returns
    /// `None` if the teams are too large, or if the scenario switches the diagnosis off.
    pub(crate) fn decline_from(
        self,
        best: Subject<'_>,
        ratio: f64,
        budget: &mut DeclineBudget,
    ) -> Option<DeclineCauses> {
        let larger = self.with(&[])?;
        if !self.can_afford(&larger, ASSUMED_VARIANTS * FEWEST_DECLINE_RUNS) {
            return None;
        }

        let mut sides = [larger, best.with(&[])?];
        let samplers = Samplers::default();
        let mut causes = Vec::new();
        let mut events = 0;
        for side in &mut sides {
            // A speedup is about the time of the whole job, for a stream too.
            side.has_arrivals = false;
            // The division of the job into tasks can flatten a curve, but cannot make it fall. It is left out, because
            // switching it off would speed up the larger team and so seem to explain the decline.
            let mut new_causes = Cause::active(side);
            new_causes.retain(|cause| !cause.is_about_tasks() && !causes.contains(cause));
            causes.extend(new_causes);
            let probe = side.run(0..1, &samplers);
            side.limit_calls(&probe);
            // Each side adds half of its events and refused calls, which gives the mean cost of a run.
            events += u64::midpoint(probe[0].events, probe[0].refusals);
        }

        // Both teams run once unchanged, and once without each cause.
        let variants = 2 * (causes.len() as u64 + 1);
        let runs = match self.stated_runs() {
            Some(stated) => STATED_RUNS_FACTOR * stated,
            None => budget.take(self.spare_runs(events), variants, events)?,
        };
        let has_person = sides[0].scenario.mechanisms.hard_tasks.person.is_some();
        let mut study = DeclineStudy { sides, runs, samplers, log_decline: math::ln(ratio), unchanged: Vec::new() };
        study.unchanged = study.slowdowns_without(&[]);
        Some(DeclineCauses { causes: study.find_causes(causes), has_person })
    }
}

/// Paired runs of a larger and a smaller team, with causes switched off.
struct DeclineStudy {
    /// The larger team, and then the smaller one.
    sides: [Trial; 2],
    runs: u64,
    samplers: Samplers,
    /// The logarithm of the factor by which the speedup declines.
    log_decline: f64,
    /// The slowdown in each pair of runs with all causes on.
    unchanged: Vec<Option<f64>>,
}

impl DeclineStudy {
    /// Returns the `candidates` that explain the decline, the largest effect first.
    fn find_causes(&self, candidates: Vec<Cause>) -> Vec<Cause> {
        let mut found: Vec<(Cause, f64)> = Vec::new();
        for cause in &candidates {
            if let Some(effect) = self.decline_removed_by(std::slice::from_ref(cause)) {
                found.push((cause.clone(), effect));
            }
        }

        // If two limits are about as tight, each takes over when the other is removed. So they are removed together.
        let limits: Vec<Cause> = candidates.into_iter().filter(Cause::is_shared_limit).collect();
        let has_found_limit = found.iter().any(|(cause, _)| cause.is_shared_limit());
        if limits.len() > 1
            && !has_found_limit
            && let Some(effect) = self.decline_removed_by(&limits)
        {
            found.extend(self.necessary_limits(limits).into_iter().map(|limit| (limit, effect)));
        }

        found.sort_by(|(_, a), (_, b)| b.total_cmp(a));
        found.into_iter().map(|(cause, _)| cause).collect()
    }

    /// Reduces `limits` to those that must be switched off together to explain the decline. At least two remain.
    fn necessary_limits(&self, mut limits: Vec<Cause>) -> Vec<Cause> {
        for index in (0..limits.len()).rev() {
            let mut others = limits.clone();
            others.remove(index);
            if others.len() >= 2 && self.decline_removed_by(&others).is_some() {
                limits = others;
            }
        }
        limits
    }

    /// Returns how much of the decline goes away without some causes, if that is most of it and is not chance.
    fn decline_removed_by(&self, off: &[Cause]) -> Option<f64> {
        let changed = self.slowdowns_without(off);
        let finished_pairs = self.unchanged.iter().zip(changed).filter_map(|(before, after)| before.zip(after));
        let removed = paired_difference(finished_pairs)?;

        let is_most = removed.estimate >= MIN_EXPLAINED_SHARE * self.log_decline;
        let is_significant = removed.low() > 0.0;
        (is_most && is_significant).then_some(removed.estimate)
    }

    /// Runs both teams without some causes, and returns the larger team's slowdown in each pair of runs.
    fn slowdowns_without(&self, off: &[Cause]) -> Vec<Option<f64>> {
        let [larger, smaller] = self.sides.each_ref().map(|side| without(side, off).run(0..self.runs, &self.samplers));
        larger.iter().zip(&smaller).map(|(larger, smaller)| slowdown(larger, smaller)).collect()
    }
}

/// Returns the logarithm of the ratio of two times, if both runs finish.
fn slowdown(larger: &TrialRun, smaller: &TrialRun) -> Option<f64> {
    let are_known = [larger, smaller].iter().all(|run| run.is_complete && run.time > 0.0);
    are_known.then(|| math::ln(larger.time / smaller.time))
}

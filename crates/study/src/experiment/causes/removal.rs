//! The speedup of a team without one cause, measured as the sweep measures it: over the same baseline, on the same
//! random numbers, and with as many runs.
//!
//! This also finds the causes behind the parameters of Gunther's law.

use crate::engine::Samplers;
use crate::experiment::causes::subject::Subject;
use crate::experiment::causes::switches::{Cause, without};
use crate::experiment::causes::trial::{MOST_RUNS, Trial};
use crate::experiment::causes::{CauseFinding, TrialRun};
use crate::experiment::work_bounds::PLANNED as MAX_DRAWS;
use crate::scaling::stats::paired_ratio;
use crate::table::measurements::MIN_FINISHED_SHARE;

/// The most runs of each variant when the causes of Gunther's parameters are sought.
const SCREENING_RUNS: u64 = 12;

/// A team, and the number of runs that the sweep has for it.
#[derive(Clone, Copy)]
pub(crate) struct KnownTeam<'a> {
    pub(crate) team: Subject<'a>,
    pub(crate) runs: u64,
}

/// A team and its baseline, which are run under the same switches.
struct Pair {
    team: Trial,
    baseline: Trial,
    /// The team's amount of work divided by the baseline's.
    work_ratio: f64,
    /// The causes that act on the team, other than the task graph.
    causes: Vec<Cause>,
    /// The runs of each variant when all of these causes are tried.
    screening_runs: u64,
}

impl Pair {
    /// Returns `None` if the scenario switches the diagnosis off, or if the job is too large.
    fn new(known: KnownTeam<'_>) -> Option<Pair> {
        let subject = known.team;
        let mut baseline = subject.baseline()?;
        let mut team = subject.with(&[])?.measured_against(&baseline);
        if !subject.can_afford(&team, 1) {
            return None;
        }

        let samplers = Samplers::default();
        let first_runs = [team.run(0..1, &samplers), baseline.run(0..1, &samplers)].concat();
        team.limit_calls(&first_runs);
        baseline.limit_calls(&first_runs);

        let causes = Cause::active_among(&team, |cause| !cause.is_about_tasks());
        let events = first_runs.iter().map(TrialRun::effort).sum();
        let variants = causes.len().max(1) as u64;
        let affordable = subject.stated_runs().unwrap_or_else(|| subject.spare_runs(events) / variants);
        let screening_runs = affordable.min(SCREENING_RUNS).min(known.runs);
        let work_ratio = team.work_ratio(&baseline, known.runs.min(MAX_DRAWS));
        (screening_runs > 0).then_some(Pair { team, baseline, work_ratio, causes, screening_runs })
    }

    /// Returns the speedup without a cause, unless too few runs finish. `known` are the team's first runs without it.
    fn speedup(&self, removed: Option<&Cause>, runs: u64, known: &[TrialRun]) -> Option<f64> {
        let baseline = without(&self.baseline, removed).first_runs(runs, &[]);
        let team = without(&self.team, removed).first_runs(runs, known);

        let finished = baseline.iter().zip(&team).filter(|(baseline, team)| baseline.is_complete && team.is_complete);
        if (finished.clone().count() as f64) < MIN_FINISHED_SHARE * runs as f64 {
            return None;
        }
        let speedup = paired_ratio(finished.map(|(baseline, team)| (self.work_ratio * baseline.time, team.time)))?;
        speedup.estimate.is_finite().then_some(speedup.estimate)
    }
}

impl KnownTeam<'_> {
    /// Returns the speedup without a cause that the team's diagnosis has found. The runs of the diagnosis are reused.
    pub(crate) fn speedup_without(self, finding: &CauseFinding) -> Option<f64> {
        // In a speedup, a member counts as slow relative to the baseline, so the diagnosis has run another variant.
        let known = if finding.cause.kind.key == "slow_member" { &[] } else { finding.runs.as_slice() };
        Pair::new(self)?.speedup(Some(&finding.cause), self.runs.min(MOST_RUNS), known)
    }
}

/// Returns the causes of Gunther's sigma and kappa: for each, the cause whose removal lowers it most, and at least by
/// half. The parameters are solved from two teams of a curve, a `middle` one and the `largest`.
pub(crate) fn parameter_causes(middle: KnownTeam<'_>, largest: KnownTeam<'_>) -> Option<[Option<Cause>; 2]> {
    let pairs = [Pair::new(middle)?, Pair::new(largest)?];
    let mut lowest = solve_gunther(&pairs, None)?.map(|parameter| parameter / 2.0);

    let mut found = [None, None];
    for cause in &pairs[1].causes {
        let Some(parameters) = solve_gunther(&pairs, Some(cause)) else { continue };
        for (index, parameter) in parameters.into_iter().enumerate() {
            if lowest[index] > 0.0 && parameter.max(0.0) < lowest[index] {
                lowest[index] = parameter.max(0.0);
                found[index] = Some(cause.clone());
            }
        }
    }
    Some(found)
}

/// Returns the sigma and kappa that give both teams their speedups. For n workers with the speedup S, Gunther's law
/// says that (n/S - 1) / (n - 1) = sigma + kappa n.
fn solve_gunther(pairs: &[Pair; 2], removed: Option<&Cause>) -> Option<[f64; 2]> {
    let workers = pairs.each_ref().map(|pair| pair.team.workers().len() as f64);
    let mut overheads = [0.0; 2];
    for (index, pair) in pairs.iter().enumerate() {
        let speedup = pair.speedup(removed, pair.screening_runs, &[])?;
        overheads[index] = (workers[index] / speedup - 1.0) / (workers[index] - 1.0);
    }

    let kappa = (overheads[1] - overheads[0]) / (workers[1] - workers[0]);
    let sigma = overheads[0] - kappa * workers[0];
    sigma.is_finite().then_some([sigma, kappa])
}

//! The speedup of a team without one cause, measured as the sweep measures it: over the same baseline, on the same
//! random numbers, and with as many runs.
//!
//! This finds the cause that costs a team most speedup, and the causes behind the parameters of Gunther's law.

use std::sync::Arc;

use crate::engine::Samplers;
use crate::experiment::causes::subject::Subject;
use crate::experiment::causes::switches::{Cause, without};
use crate::experiment::causes::trial::{MOST_RUNS, Trial};
use crate::experiment::causes::{Diagnosis, NOTABLE, TrialRun};
use crate::experiment::work_bounds::PLANNED as MAX_DRAWS;
use crate::scaling::Interval;
use crate::scaling::stats::{paired_difference, paired_ratio};
use crate::table::measurements::MIN_FINISHED_SHARE;

/// The most runs of each variant when the causes are ranked.
const SCREENING_RUNS: u64 = 12;

/// A team with the figures that the sweep has for it.
#[derive(Clone, Copy)]
pub(crate) struct KnownTeam<'a> {
    pub(crate) team: Subject<'a>,
    pub(crate) speedup: Interval,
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
    /// The runs of each variant when the causes are ranked.
    screening_runs: u64,
}

/// For each replication, the baseline's time for the team's job and the team's time; `None` unless both finish.
struct PairedTimes(Vec<Option<(f64, f64)>>);

impl PairedTimes {
    fn speedup(&self) -> Option<Interval> {
        let finished = self.0.iter().flatten().copied();
        let is_reliable = finished.clone().count() as f64 >= MIN_FINISHED_SHARE * self.0.len() as f64;
        paired_ratio(finished).filter(|speedup| is_reliable && speedup.estimate.is_finite())
    }

    /// Returns true if these runs have higher speedups than the same runs in `other`, beyond chance.
    fn beats(&self, other: &PairedTimes) -> bool {
        let speedup = |times: &Option<(f64, f64)>| times.map(|(baseline, team)| baseline / team);
        let pairs = self.0.iter().zip(&other.0).filter_map(|(own, other)| speedup(own).zip(speedup(other)));
        paired_difference(pairs).is_some_and(|gain| gain.low() > 0.0)
    }
}

impl Pair {
    /// Returns `None` if the scenario switches the diagnosis off, if no cause acts, or if the job is too large.
    fn new(known: KnownTeam<'_>) -> Option<Pair> {
        let subject = known.team;
        let mut baseline = subject.baseline()?;
        let mut team = subject.with(&[])?.measured_against(&baseline);
        if !subject.can_afford(&team, 1) {
            return None;
        }
        let causes = Cause::active_among(&team, |cause| !cause.is_about_tasks());
        if causes.is_empty() {
            return None;
        }

        let samplers = Samplers::default();
        let first_runs = [team.run(0..1, &samplers), baseline.run(0..1, &samplers)].concat();
        team.limit_calls(&first_runs);
        baseline.limit_calls(&first_runs);

        let events = first_runs.iter().map(|run| run.events + run.refusals).sum();
        let affordable = subject.stated_runs().unwrap_or_else(|| subject.spare_runs(events) / causes.len() as u64);
        let screening_runs = affordable.min(SCREENING_RUNS).min(known.runs);
        let work_ratio = team.work_ratio(&baseline, known.runs.min(MAX_DRAWS));
        (screening_runs > 0).then_some(Pair { team, baseline, work_ratio, causes, screening_runs })
    }

    fn times(&self, removed: Option<&Cause>, runs: u64) -> PairedTimes {
        self.times_reusing(removed, runs, &[])
    }

    /// Like `times`, given the first runs of the team without the cause.
    fn times_reusing(&self, removed: Option<&Cause>, runs: u64, known: &[TrialRun]) -> PairedTimes {
        let baseline = without(&self.baseline, removed).first_runs(runs, &[]);
        let team = without(&self.team, removed).first_runs(runs, known);
        let times = baseline.iter().zip(&team).map(|(baseline, team)| {
            (baseline.is_complete && team.is_complete).then_some((self.work_ratio * baseline.time, team.time))
        });
        PairedTimes(times.collect())
    }

    fn screened_speedup(&self, removed: Option<&Cause>) -> Option<f64> {
        Some(self.times(removed, self.screening_runs).speedup()?.estimate)
    }

    /// Returns the cause without which the speedup is highest in a few runs.
    fn costliest_cause(&self) -> Option<&Cause> {
        if let [only] = &self.causes[..] {
            return Some(only);
        }
        let speedups = self.causes.iter().filter_map(|cause| Some((cause, self.screened_speedup(Some(cause))?)));
        // Of equal causes, the first is named.
        let (cause, _) = speedups.min_by(|(_, a), (_, b)| b.total_cmp(a))?;
        Some(cause)
    }

    /// Returns the speedup of the first of the `others` that is this team without the cause.
    fn known_speedup_without(&self, cause: &Cause, others: &[KnownTeam<'_>]) -> Option<Interval> {
        let variant = without(&self.team, [cause]);
        if !Arc::ptr_eq(&variant.scenario.architecture, &self.team.scenario.architecture) {
            return None;
        }
        let same = others.iter().find(|other| other.team.with(&[]).is_some_and(|row| row.has_settings_of(&variant)))?;
        Some(same.speedup)
    }
}

/// Returns the runs without a cause that a diagnosis has made, if they are also those of a speedup.
fn diagnosed_runs<'a>(diagnosis: &'a Diagnosis, cause: &Cause) -> &'a [TrialRun] {
    // A speedup is about the whole job, and a member counts as slow relative to the baseline.
    if diagnosis.has_arrivals || cause.kind.key == "slow_member" {
        return &[];
    }
    let finding = diagnosis.findings.iter().find(|finding| finding.cause == *cause);
    finding.map(|finding| finding.runs.as_slice()).unwrap_or_default()
}

impl KnownTeam<'_> {
    /// Returns the cause whose removal gains most speedup, and the speedup without it. Returns `None` unless the gain
    /// is notable and beyond chance. `others` are teams of the sweep with the same size and architecture. If one of
    /// them is this team without the cause, its speedup is returned. The team's `diagnosis` supplies the runs that it
    /// has already made.
    pub(crate) fn largest_loss(self, others: &[KnownTeam<'_>], diagnosis: Option<&Diagnosis>) -> Option<(Cause, f64)> {
        let pair = Pair::new(self)?;
        let cause = pair.costliest_cause()?;
        let freed = pair.known_speedup_without(cause, others).or_else(|| {
            let known = diagnosis.map(|diagnosis| diagnosed_runs(diagnosis, cause)).unwrap_or_default();
            pair.times_reusing(Some(cause), self.runs.min(MOST_RUNS), known).speedup()
        })?;

        let gain = freed.estimate - self.speedup.estimate;
        if gain < NOTABLE * self.speedup.estimate {
            return None;
        }
        // The verdict has a single run only if further runs would be the same.
        let noise = (freed.half_width * freed.half_width + self.speedup.half_width * self.speedup.half_width).sqrt();
        let is_clear = self.runs == 1
            || gain > noise
            || pair.times(Some(cause), SCREENING_RUNS).beats(&pair.times(None, SCREENING_RUNS));
        is_clear.then(|| (cause.clone(), freed.estimate))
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
        overheads[index] = (workers[index] / pair.screened_speedup(removed)? - 1.0) / (workers[index] - 1.0);
    }

    let kappa = (overheads[1] - overheads[0]) / (workers[1] - workers[0]);
    let sigma = overheads[0] - kappa * workers[0];
    sigma.is_finite().then_some([sigma, kappa])
}

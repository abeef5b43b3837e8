//! Fits the scaling laws to a curve, which is a team's speedup over its sizes, and judges whether the curve rises,
//! reaches a plateau or falls. USL is Gunther's universal scalability law.

use crate::experiment::batches::{AdviceMetric, BatchMeans};
use crate::experiment::result::{Curve, PointResult};
use crate::problem::plural;
use crate::scaling::sample::SizeGroup;
use crate::scaling::shapes::judgement::{CurveKind, CurveShape, Judgement, MISFIT, by_workers};
use crate::scaling::shapes::trend::{DECLINE, Trend};
use crate::scaling::stats::t95;
use crate::scaling::{Fit, Interval, MeasurementKind, Sample, Verdict, amdahl, fit, gustafson, law};
use crate::scenario::is_led;
use crate::table::measurements::MIN_FINISHED_SHARE;

/// The laws for work of fixed size.
const FIXED_WORK_LAWS: &[&str] = &["amdahl", "usl"];
/// The laws for work that grows with the team.
const SCALED_WORK_LAWS: &[&str] = &["gustafson"];

/// Relative uncertainty assumed for a speedup from a single run.
const SINGLE_RUN_UNCERTAINTY: f64 = 0.07;

/// The most that a larger team may gain over the start of a plateau, by its mean.
const MAX_MEAN_PLATEAU_GAIN: f64 = 0.05;
/// The most that a larger team may gain over the start of a plateau, by the upper end of the gain's interval.
const MAX_POSSIBLE_PLATEAU_GAIN: f64 = 0.10;
/// A plateau is long if the largest team has this many times the agents of the plateau's start.
const LONG_PLATEAU_FACTOR: f64 = 4.0;
/// For that test, a plateau that starts at a smaller team counts as starting at this size.
const LONG_PLATEAU_MIN_START: f64 = 4.0;

/// The metrics that measure the overhead of coordination.
const OVERHEAD_METRICS: [&str; 4] = ["deliveries", "lost_claims", "conflicts", "failed_calls"];

/// Fits of a curve and their verdict, as `brooks fit` makes them from the rows.
pub struct Fits {
    /// Fit of each law that could be fitted.
    pub fits: Vec<Fit>,
    /// Verdict. It names the USL only after a measured decline, and saturation only after a measured plateau.
    pub verdict: Verdict,
    /// Largest team size of the curve.
    pub largest: u32,
}

/// A team size, its speedup, and the scatter behind that speedup.
pub(crate) type SizeSpeedup = (u32, f64, TimeScatter);

/// The scatter of the times behind a speedup.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct TimeScatter {
    /// The standard deviation as a share of the mean.
    pub(crate) variation: f64,
    pub(crate) runs: usize,
}

impl TimeScatter {
    pub(crate) fn new(row: &PointResult) -> TimeScatter {
        let variation = row.makespan().map(|time| time.sd / time.mean).filter(|share| share.is_finite());
        TimeScatter { variation: variation.unwrap_or(0.0), runs: row.completed.max(1) }
    }

    /// Returns the half-width of the mean's 95 % interval as a share of the mean, or 0 for a single run.
    pub(crate) fn noise(self) -> f64 {
        if self.runs > 1 { t95(self.runs) * self.variation / (self.runs as f64).sqrt() } else { 0.0 }
    }
}

/// Returns the half-width of the 95 % interval of the ratio between two teams, as a share of that ratio. The runs are
/// paired if both teams have batch means. Otherwise the scatter of their times is used, whatever the metric.
pub(crate) fn ratio_noise(teams: [(TimeScatter, Option<BatchMeans>); 2], metric: AdviceMetric) -> f64 {
    if let [(_, Some(one)), (_, Some(other))] = &teams {
        let is_strict = false;
        return one.margin(other, metric, is_strict);
    }

    let [one, other] = teams.map(|(scatter, _)| scatter.noise());
    (one * one + other * other).sqrt()
}

/// Judges the curve of a sweep. A plateau may start only at a size that no larger team beats by much, even allowing for
/// noise.
///
/// The `sizes` are ascending. `noise` takes two indices into them, and returns the [`ratio_noise`] between those teams.
pub(crate) fn judge(
    sizes: &[SizeSpeedup],
    kind: CurveKind,
    noise: &dyn Fn(usize, usize) -> f64,
) -> (Sample, Judgement) {
    let sample = sample_of(sizes.iter().copied());
    let mut judgement = Judgement::new(&sample, kind);
    let Some(Trend::Plateau { from, level, slower }) = judgement.trend else { return (sample, judgement) };

    if let Some(agents) = confirmed_plateau_start(sizes, from, noise) {
        judgement.trend = Some(Trend::Plateau { from: agents.into(), level, slower });
    } else {
        let fastest = sizes.iter().max_by(|(_, a, _), (_, b, _)| a.total_cmp(b));
        judgement.trend = Some(Trend::Rising { to: fastest.map_or(from, |(agents, _, _)| f64::from(*agents)) });
        judgement.shape = CurveShape::Bends;
    }
    (sample, judgement)
}

/// Returns the smallest team of at least `min_agents` over which no larger team gains much. The largest team cannot
/// start a plateau.
fn confirmed_plateau_start(sizes: &[SizeSpeedup], min_agents: f64, noise: &dyn Fn(usize, usize) -> f64) -> Option<u32> {
    let (_largest, candidates) = sizes.split_last()?;
    for (start, &(agents, speedup, _)) in candidates.iter().enumerate() {
        let gains_little = |later: usize| {
            let (_, later_speedup, _) = sizes[later];
            let ratio = later_speedup / speedup;
            ratio - 1.0 <= MAX_MEAN_PLATEAU_GAIN
                && ratio * (1.0 + noise(later, start)) - 1.0 <= MAX_POSSIBLE_PLATEAU_GAIN
        };
        if f64::from(agents) >= min_agents && (start + 1..sizes.len()).all(gains_little) {
            return Some(agents);
        }
    }
    None
}

/// Returns the speedups of some team sizes as times relative to the baseline, which is how `fit` and `check` see them.
pub(crate) fn sample_of(speedups: impl Iterator<Item = SizeSpeedup>) -> Sample {
    let known = speedups.filter(|(_, speedup, _)| *speedup > 0.0);
    let groups = known.map(|(agents, speedup, scatter)| SizeGroup {
        n: f64::from(agents),
        mean: 1.0 / speedup,
        sd: scatter.variation / speedup,
        runs: scatter.runs,
        values: Vec::new(),
    });
    Sample::from_groups(MeasurementKind::Time, groups.collect())
}

/// Returns the speedup that the serial share of the task graph allows. A lead does no tasks, so it does not count.
pub fn predicted_speedup(row: &PointResult, is_scaled: bool) -> f64 {
    let n = f64::from(row.agents);
    let has_workers_under_lead = has_lead(row) && row.agents > 1;
    if !has_workers_under_lead {
        return if is_scaled { row.laws.gustafson } else { row.laws.amdahl };
    }

    let workers = n - 1.0;
    if is_scaled {
        // The workers share the work that was scaled for the whole team.
        let serial = gustafson::serial_fraction(row.laws.gustafson, n);
        row.laws.gustafson / (serial + (1.0 - serial) * n / workers)
    } else {
        amdahl::speedup(amdahl::parallel_fraction(row.laws.amdahl, n), workers)
    }
}

/// True if the architecture of a point has a lead that does no tasks.
pub fn has_lead(row: &PointResult) -> bool {
    is_led(&row.architecture)
}

/// The fits of a curve, its judgement, and warnings about larger teams.
pub struct CurveVerdict {
    pub fits: Fits,
    pub judgement: Judgement,
    /// True if one of the `OVERHEAD_METRICS` still grows at the largest team, so that a decline may lie ahead.
    pub overhead_grows: bool,
    /// True if the speedups are measured against one agent. Otherwise only the shape of the curve can be compared with
    /// the laws, and not its values.
    pub over_one_agent: bool,
    /// The speedup that the critical path allows, if the highest speedup of the curve is close to it.
    pub reached_bound: Option<f64>,
    /// A warning if some teams finish too rarely for their means to be trusted.
    pub unfinished: Option<String>,
    /// The times that were judged, relative to the baseline.
    pub(crate) sample: Sample,
}

impl CurveVerdict {
    pub fn new(curve: &Curve<'_>, scaled: bool) -> CurveVerdict {
        let rows: Vec<&PointResult> =
            curve.rows.iter().copied().filter(|row| measured_speedup(row).is_some()).collect();
        let has_lead = rows.last().is_some_and(|row| has_lead(row));
        let sizes: Vec<SizeSpeedup> =
            rows.iter().filter_map(|row| Some((row.agents, row.speedup?.estimate, TimeScatter::new(row)))).collect();
        let noise = |one: usize, other: usize| {
            let teams = [rows[one], rows[other]].map(|row| (TimeScatter::new(row), row.batch_means));
            ratio_noise(teams, AdviceMetric::Time)
        };
        let (sample, judgement) = judge(&sizes, CurveKind { may_grow: scaled, has_lead }, &noise);

        let fits = fit_laws(&sample, &judgement, scaled);
        let largest = rows.last().map_or(0, |row| row.agents);
        // An overhead that has grown over a long plateau without slowing the team is harmless.
        let is_overhead_harmless = ends_in_long_plateau(&judgement, largest);
        CurveVerdict {
            fits: Fits { fits, verdict: judgement.verdict, largest },
            judgement,
            overhead_grows: !is_overhead_harmless && overhead_grows(&rows, scaled),
            over_one_agent: rows.iter().all(|row| row.over_one_agent),
            reached_bound: rows.last().and_then(|row| reached_work_span_bound(row, &sample)),
            unfinished: unfinished_runs(curve),
            sample,
        }
    }
}

/// Warns of the teams of a curve that finish too rarely for their means to be trusted.
fn unfinished_runs(curve: &Curve<'_>) -> Option<String> {
    let failing = || curve.rows.iter().filter(|row| (row.completed as f64) < MIN_FINISHED_SHARE * row.runs as f64);
    let worst = failing().min_by_key(|row| row.completed)?;
    Some(format!(
        "at {}, fewer than 9 in 10 runs finished ({} of {} with {}); the fit covers only finished runs, so it may mislead",
        plural(failing().count(), "team size"),
        worst.completed,
        worst.runs,
        plural(worst.agents, "agent")
    ))
}

/// Fits the usual laws for this kind of work, and also the law that the judgement names.
fn fit_laws(sample: &Sample, judgement: &Judgement, scaled: bool) -> Vec<Fit> {
    let mut names = if scaled { SCALED_WORK_LAWS.to_vec() } else { FIXED_WORK_LAWS.to_vec() };
    // Gustafson's law cannot describe a peak.
    if scaled && matches!(judgement.trend, Some(Trend::Peak { .. })) {
        names.push("usl");
    }

    names.retain(|&name| judgement.law() != Some(name));

    // All fits must be to the same sizes as the judged one.
    let points = if judgement.counts_workers { by_workers(&sample.points) } else { sample.points.clone() };
    let others = names.into_iter().filter_map(|name| fit::fit_means(law(name)?, &points, sample.pure).ok());
    others.chain(judgement.fit.clone()).collect()
}

/// Returns true if the curve stays level, without a decline, from a size far below its largest team.
pub(crate) fn ends_in_long_plateau(judgement: &Judgement, largest_team: u32) -> bool {
    let Some(Trend::Plateau { from, slower, .. }) = judgement.trend else { return false };
    let is_long = f64::from(largest_team) >= LONG_PLATEAU_FACTOR * from.max(LONG_PLATEAU_MIN_START);
    is_long && slower <= DECLINE
}

/// Returns the work-span bound, which is the highest speedup that the critical path allows. Returns `None` unless the
/// curve comes close to the bound, and the largest team has more agents than the bound.
fn reached_work_span_bound(largest: &PointResult, sample: &Sample) -> Option<f64> {
    let bound = largest.laws.work_span;
    let limits_team = largest.over_one_agent && bound < f64::from(largest.agents);
    // In a `Point`, `x` is the throughput, which here is the speedup.
    let highest_speedup = sample.points.iter().map(|point| point.x).fold(0.0, f64::max);
    let is_reached = (highest_speedup / bound - 1.0).abs() <= MISFIT;
    (limits_team && is_reached).then_some(bound)
}

/// Returns the speedup of a point, with an assumed interval if it is of a single run.
pub(crate) fn measured_speedup(row: &PointResult) -> Option<Interval> {
    let Interval { estimate, half_width } = row.speedup.filter(|speedup| speedup.estimate.is_finite())?;
    Some(Interval {
        estimate,
        half_width: if half_width.is_finite() { half_width } else { SINGLE_RUN_UNCERTAINTY * estimate },
    })
}

/// Returns true if an overhead still grows between the two largest sizes.
fn overhead_grows(rows: &[&PointResult], scaled: bool) -> bool {
    let [.., before, last] = rows else { return false };
    Overheads::new(last).grow_from(Overheads::new(before), scaled)
}

/// The means of the `OVERHEAD_METRICS` of one team.
#[derive(Clone, Copy)]
pub(crate) struct Overheads {
    agents: u32,
    means: [f32; OVERHEAD_METRICS.len()],
}

impl Overheads {
    pub(crate) fn new(row: &PointResult) -> Overheads {
        let means = OVERHEAD_METRICS.map(|name| row.metric(name).map_or(f32::NAN, |metric| metric.mean as f32));
        Overheads { agents: row.agents, means }
    }

    /// Returns true if an overhead has grown at least half as fast as the team. For scaled work, the overhead per agent
    /// is compared.
    pub(crate) fn grow_from(self, smaller: Overheads, is_scaled: bool) -> bool {
        let size_ratio = f64::from(self.agents) / f64::from(smaller.agents);
        // If the team doubles, half as fast means a factor of 1.5.
        let half_as_fast = f64::midpoint(1.0, size_ratio);
        let threshold = if is_scaled { half_as_fast * size_ratio } else { half_as_fast };

        self.means.into_iter().zip(smaller.means).any(|(now, before)| f64::from(now) > threshold * f64::from(before))
    }
}

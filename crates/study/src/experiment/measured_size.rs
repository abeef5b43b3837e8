//! Chooses a size on a measured curve, by the rule of a sweep.

use crate::experiment::advice::{AdviceGoal, Candidate, choose};
use crate::experiment::causes::NOTABLE;
use crate::scaling::stats::t95;
use crate::scaling::{NoRegime, Point, Study, Verdict};
use crate::table::measurements::CurveContext;

/// The measured size that the rule advises.
#[derive(Clone, Copy)]
pub struct AdvisedSize {
    /// The index of the size among the points of the sample.
    pub index: usize,
    pub point: Point,
    /// True if another size was measured to be much faster, but that is probably noise.
    pub ignores_lucky_size: bool,
}

impl AdvisedSize {
    /// Returns the smallest size within the tolerance of the fastest. Sizes at which many requests failed do not count.
    /// Returns `None` if the sizes cannot be compared.
    pub(super) fn new(study: &Study, context: &CurveContext) -> Option<AdvisedSize> {
        if context.void.is_some() || context.mostly_fails_in(&study.sample) {
            return None;
        }

        let points = &study.sample.points;
        let highest = highest_credible_throughput(study);
        let mut candidates = Vec::new();
        for (rank, point) in (1..).zip(points) {
            // The points ascend in size, and their sizes need not be whole numbers. Their costs are unknown.
            let time = point.x.min(highest).recip();
            let mut candidate = Candidate::new(rank, time, time, 0.0);
            candidate.is_eligible = context.failures.iter().all(|(size, _)| size.total_cmp(&point.n).is_ne());
            candidates.push(candidate);
        }

        let goal = AdviceGoal::default();
        let index = choose(&candidates, &goal)?.team;
        let point = points[index];
        let fastest = study.fastest_point().x;
        let ignores_lucky_size = fastest > highest && fastest > (1.0 + goal.time_tolerance) * point.x;
        Some(AdvisedSize { index, point, ignores_lucky_size })
    }
}

/// Returns the throughput above which a measurement is taken as luck. The best of many noisy measurements on a plateau
/// lies well above that plateau, and would rule out the sizes that are just as fast.
fn highest_credible_throughput(study: &Study) -> f64 {
    let sample = &study.sample;
    let level = match (study.follows(), &study.verdict) {
        // A fit flattens a real peak.
        (Some(fitted), _) if fitted.fit.peak().is_none() => {
            sample.points.iter().map(|point| fitted.fit.throughput(point.n)).fold(0.0, f64::max)
        }
        (None, Verdict::NoRegime(NoRegime::Flat { .. })) => sample.points[0].x,
        _ => return f64::INFINITY,
    };
    if study.fastest_point().x <= (1.0 + NOTABLE) * level {
        return f64::INFINITY;
    }

    // Repeated runs can show that a size really is above that level.
    let repeated = sample.groups.iter().zip(&sample.points).filter(|(group, _)| group.runs > 1);
    let lower_ends = repeated.map(|(group, point)| {
        let noise = t95(group.runs) * group.sd / (group.mean * (group.runs as f64).sqrt());
        point.x * (1.0 - noise)
    });
    lower_ends.fold(level, f64::max)
}

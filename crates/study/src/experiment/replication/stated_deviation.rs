//! Derives from the stated times of a batch how much the time of a whole run varies.
//!
//! The first runs may not have drawn a rare long task, so their own variance can be far too low. The time of a run is
//! the serial work, plus the parallel work divided among the agents, plus an *overhang*: the time by which the last task
//! outlasts the others. The first two are sums of independent draws. The overhang is at most the longest task (R. L.
//! Graham, "Bounds on multiprocessing timing anomalies", SIAM J. Appl. Math. 17(2), 1969).

use crate::engine::{Dist, math};
use crate::spec::Spec;
use crate::team::{Latency, Profile, Variation};

/// Each slice of a distribution leaves this share of the remaining tail. Four slices halve it.
const TAIL_RATIO: f64 = 0.84;
/// This many slices reach the quantile 1 - 1e-15, near the largest that a draw can have.
const SLICES: usize = 198;

/// The standard deviation of the time of a run, in seconds.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct StatedDeviation {
    pub(crate) estimate: f64,
    /// An upper bound, which lets the longest task start last.
    pub(crate) bound: f64,
}

impl StatedDeviation {
    /// Returns `None` if the deviation is unknown or infinite. The job must be a batch of equal tasks.
    pub(crate) fn new(spec: &Spec<'_>) -> Option<StatedDeviation> {
        if !spec.architecture.spec().has_lead {
            return StatedDeviation::of_workers(spec, spec.team.len());
        }

        // At least half of the agents work. At worst, the whole team waits for one call of a lead before each attempt.
        let of_workers = StatedDeviation::of_workers(spec, spec.team.len().div_ceil(2))?;
        let times = TaskTimes::of_batch(spec)?;
        let calls = spec.graph.len() as f64 / (1.0 - spec.team[0].profile.fallibility.error_rate);
        let variance_of_call = (times.mean_of(square) - square(times.mean_of(|seconds| seconds))).max(0.0);
        let estimate = (square(of_workers.estimate) + calls * variance_of_call).sqrt();
        // Graham's bound does not hold for a schedule that a lead makes.
        Some(StatedDeviation { estimate, bound: f64::INFINITY })
    }

    fn of_workers(spec: &Spec<'_>, workers: usize) -> Option<StatedDeviation> {
        let profile = &spec.team.first()?.profile;
        let tasks = spec.graph.tasks();
        let times = TaskTimes::of_batch(spec)?;
        let error_rate = profile.fallibility.error_rate;
        let has_conflicts = profile.fallibility.conflict_probability > 0.0 && spec.team.len() > 1;
        if times.is_constant() && error_rate == 0.0 && !has_conflicts {
            return Some(StatedDeviation::default());
        }

        let serial = tasks.iter().take_while(|task| !task.dependents.is_empty()).count() as f64;
        let parallel = tasks.len() as f64 - serial;
        let caps = spec.resources.iter().map(|resource| f64::from(resource.capacity));
        let agents = caps.fold(workers as f64, f64::min).min(parallel);

        // The attempts at a task are geometric, and all take equally long.
        let mean_attempts = 1.0 / (1.0 - error_rate);
        let rms_attempts = (1.0 + error_rate).sqrt() * mean_attempts;
        let task_mean = mean_attempts * times.mean_of(|seconds| seconds);
        let task_variance = (square(rms_attempts) * times.mean_of(square) - square(task_mean)).max(0.0);
        let of_work = (task_variance * (serial + parallel / square(agents))).sqrt();

        // Tasks start evenly throughout the parallel phase, so a long one overhangs only if it starts late enough.
        let phase = parallel * task_mean / agents;
        let late_share = |excess: f64| (excess / phase).clamp(0.0, 1.0);
        let overhang = times.largest(|limit| parallel * times.mean_of(|seconds| late_share(seconds - limit)));
        let longest = times.largest(|limit| parallel * times.mean_of(|seconds| f64::from(seconds > limit)));

        let mut of_end = rms_attempts * overhang.deviation();
        let mut bound_of_end = rms_attempts * longest.mean_square.sqrt();
        if has_conflicts {
            // A long task conflicts until the others are done, and is then repeated once more.
            of_end = of_end.max(2.0 * rms_attempts * longest.deviation());
            bound_of_end *= 2.0;
        }
        if has_conflicts || error_rate > 0.0 {
            // A single repeated task can add a whole round.
            of_end = of_end.max(task_mean / 2.0);
        }

        let share_of_others = 1.0 - 1.0 / agents;
        let estimate = (square(of_work) + square(share_of_others * of_end)).sqrt();
        let bound = of_work + share_of_others * bound_of_end.max(of_end);
        (task_mean.is_finite() && bound.is_finite()).then_some(StatedDeviation { estimate, bound })
    }
}

fn square(value: f64) -> f64 {
    value * value
}

/// The distribution of the time of one attempt, cut into slices that get thinner towards the tail.
struct TaskTimes {
    /// In ascending order.
    slices: Vec<Slice>,
}

struct Slice {
    probability: f64,
    /// The longest time in the slice.
    seconds: f64,
}

/// The first two moments of a random time.
struct Moments {
    mean: f64,
    mean_square: f64,
}

impl Moments {
    fn deviation(&self) -> f64 {
        (self.mean_square - square(self.mean)).max(0.0).sqrt()
    }
}

impl TaskTimes {
    fn of_batch(spec: &Spec<'_>) -> Option<TaskTimes> {
        let profile = &spec.team.first()?.profile;
        let task = spec.graph.tasks().first()?;
        TaskTimes::new(profile, profile.expected_seconds(task, task.size))
    }

    /// Returns `None` if calls share a random factor, or if idle calls have a random time of their own.
    fn new(profile: &Profile, mean_seconds: f64) -> Option<TaskTimes> {
        let sigma = profile.variation.call;
        if profile.variation != (Variation { call: sigma, ..Variation::default() }) {
            return None;
        }
        let factor = Dist::Lognormal { mu: -square(sigma) / 2.0, sigma };
        let tool = profile.tool.as_ref().unwrap_or(&Dist::Constant(0.0));
        let call = match &profile.latency {
            Latency::PerTask { task, idle } if idle == task || idle.is_constant() => task,
            Latency::Tokens { .. } => &Dist::Constant(mean_seconds - tool.mean()),
            Latency::PerTask { .. } | Latency::Recorded => return None,
        };

        let mut slices = Vec::new();
        let mut tail = 1.0;
        for _ in 0..SLICES {
            let probability = (1.0 - TAIL_RATIO) * tail;
            tail *= TAIL_RATIO;
            // The three draws are independent. Taking the same quantile of each can only overstate the variance.
            let seconds = call.quantile(1.0 - tail) * factor.quantile(1.0 - tail) + tool.quantile(1.0 - tail);
            slices.push(Slice { probability, seconds });
        }
        Some(TaskTimes { slices })
    }

    fn is_constant(&self) -> bool {
        self.slices[0].seconds >= self.slices[SLICES - 1].seconds
    }

    /// Returns the expected value of a function of the time.
    fn mean_of(&self, function: impl Fn(f64) -> f64) -> f64 {
        self.slices.iter().map(|slice| slice.probability * function(slice.seconds)).sum()
    }

    /// Describes the largest of many independent times, of which `count_above(limit)` exceed a limit on average.
    fn largest(&self, count_above: impl Fn(f64) -> f64) -> Moments {
        let mut moments = Moments { mean: 0.0, mean_square: 0.0 };
        let mut low = 0.0_f64;
        for high in self.slices.iter().map(|slice| slice.seconds) {
            if high > low {
                let chance_above = 1.0 - math::exp(-count_above(low.midpoint(high)));
                moments.mean += chance_above * (high - low);
                moments.mean_square += chance_above * (square(high) - square(low));
                low = high;
            }
        }
        moments
    }
}

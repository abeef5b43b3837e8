//! How many runs a handwritten workflow needs. The rarest step that matters decides.

use crate::workload::{ExpectedRequest, ExpectedStep, Script};

/// With this many requests, 40 lie beyond the 99th percentile.
const FEWEST_REQUESTS: f64 = 4_000.0;
/// The requests of a run wait for each other, so an interval needs this many independent runs.
const FEWEST_LOAD_RUNS: u64 = 20;
/// With this many draws of a rare step, the 95 % interval of its frequency is ±14 %.
const WANTED_DRAWS: f64 = 200.0;
/// With fewer draws of a step, the intervals are not reliable.
const FEWEST_DRAWS: f64 = 30.0;
/// A step matters if it has this share of the work, the cost or the tokens of a request.
const NOTABLE_SHARE: f64 = 0.01;
/// The most steps that are simulated for one point by default.
const MAX_STEPS_PER_POINT: f64 = 2e6;
/// The most steps that are simulated for all points of a sweep by default.
const MAX_STEPS_PER_SWEEP: f64 = 4e6;

/// The number of runs that a point needs, and the number that it may have.
#[derive(Clone, Copy)]
pub(crate) struct SampleSize {
    wanted: u64,
    affordable: u64,
}

impl SampleSize {
    /// Returns the size for one of the `points` of a sweep, or `None` if the workflow is not handwritten.
    pub(crate) fn new(script: &Script, points: usize) -> Option<SampleSize> {
        let rarest_chance = rarest_step(script.expected()?).map_or(1.0, |step| step.chance);
        SampleSize::for_chance(script, rarest_chance, points)
    }

    /// Like [`SampleSize::new`], if the rarest step that matters has this chance.
    pub(crate) fn for_chance(script: &Script, rarest_chance: f64, points: usize) -> Option<SampleSize> {
        let expected = script.expected()?;
        let requests_per_run = script.requests.len() as f64;
        let requests = FEWEST_REQUESTS.max(WANTED_DRAWS / rarest_chance).round();

        // The end of a request is a step too.
        let steps_per_run = requests_per_run * (1.0 + expected.total(|step| step.uses));
        let steps = MAX_STEPS_PER_POINT.min(MAX_STEPS_PER_SWEEP / points as f64);
        Some(SampleSize {
            wanted: ((requests / requests_per_run).ceil() as u64).max(FEWEST_LOAD_RUNS),
            affordable: (steps / steps_per_run) as u64,
        })
    }

    /// Returns a size that suits both of two points.
    pub(crate) fn shared_with(self, other: SampleSize) -> SampleSize {
        SampleSize { wanted: self.wanted.max(other.wanted), affordable: self.affordable.min(other.affordable) }
    }

    pub(crate) fn runs(self) -> u64 {
        self.runs_up_to(1)
    }

    /// Returns `factor` times the wanted runs, as far as they are affordable.
    pub(crate) fn runs_up_to(self, factor: u64) -> u64 {
        self.wanted.saturating_mul(factor).min(self.affordable).max(1)
    }
}

/// A step that matters, but that the simulated requests take too rarely.
#[derive(Clone, Debug)]
pub struct RareStep {
    pub role: String,
    /// The expected number of simulated requests that take the step.
    pub draws: f64,
    /// The number of runs that would be enough.
    pub wanted_runs: u64,
}

impl RareStep {
    /// Returns the rarest step that matters, if `runs` runs draw it too rarely.
    pub fn among(script: &Script, runs: u64) -> Option<RareStep> {
        RareStep::of(script, rarest_step(script.expected()?)?, runs)
    }

    /// Returns a step of the script, if `runs` runs draw it too rarely.
    pub(crate) fn of(script: &Script, step: &ExpectedStep, runs: u64) -> Option<RareStep> {
        let draws = step.chance * script.requests.len() as f64 * runs as f64;
        let wanted_runs = SampleSize::for_chance(script, step.chance, 1)?.wanted;
        (step.chance < 1.0 && draws < FEWEST_DRAWS).then(|| RareStep { role: step.role.clone(), draws, wanted_runs })
    }
}

/// Returns the step that the fewest requests take, among those that matter.
fn rarest_step(expected: &ExpectedRequest) -> Option<&ExpectedStep> {
    let totals = [expected.work(), expected.cost(), expected.tokens()];
    let notable = expected.steps.iter().filter(|step| {
        let parts = [step.seconds, step.cost, step.input + step.output];
        parts.into_iter().zip(totals).any(|(part, total)| part > 0.0 && part >= NOTABLE_SHARE * total)
    });
    notable.min_by(|a, b| a.chance.total_cmp(&b.chance))
}

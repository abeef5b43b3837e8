//! How the time of a model's calls depends on the length of their replies.

/// Rounds of reweighting.
const ROUNDS: usize = 3;
/// The largest share of the mean time that is put down to the output, so that an empty reply takes time too.
const MOST_FOR_OUTPUT: f64 = 0.95;
/// Replies within this factor of the recorded lengths count as recorded.
const NEAR: f64 = 1.5;
/// The largest relative standard error of a time that is extrapolated further.
const MOST_ERROR: f64 = 0.15;

/// Seconds = a + b × output tokens.
#[derive(Clone, Copy, Debug, PartialEq)]
#[doc(hidden)]
pub struct SpeedFit {
    fixed: f64,
    per_token: f64,
}

impl SpeedFit {
    /// Fits pairs of output tokens and seconds by least squares on relative errors. Returns `None` if no call took time.
    #[doc(hidden)]
    pub fn of(calls: &[(f64, f64)]) -> Option<SpeedFit> {
        let fixed = calls.iter().map(|(_, seconds)| seconds).sum::<f64>() / calls.len() as f64;
        let start = (fixed > 0.0).then_some(SpeedFit { fixed, per_token: 0.0 })?;
        Some((0..ROUNDS).fold(start, |fit, _| fit.improved(calls)))
    }

    /// Returns true if these calls show how long a reply of so many tokens takes.
    #[doc(hidden)]
    pub fn covers(calls: &[(f64, f64)], tokens: f64) -> bool {
        let Some(fit) = SpeedFit::of(calls).filter(|_| tokens > 0.0) else { return false };
        if calls.iter().any(|it| it.0 <= NEAR * tokens) && calls.iter().any(|it| tokens <= NEAR * it.0) {
            return true;
        }
        let sum = |of: &dyn Fn(f64, f64) -> f64| fit.weighted_sum(calls, of);
        let weight = sum(&|_, _| 1.0);
        let mean = sum(&|x, _| x) / weight;
        let leverage = 1.0 / weight + (tokens - mean) * (tokens - mean) / sum(&|x, _| (x - mean) * (x - mean));
        let noise = sum(&|x, y| (y - fit.seconds(x)) * (y - fit.seconds(x))) / (calls.len() as f64 - 2.0);
        calls.len() > 4 && fit.per_token > 0.0 && (noise * leverage).sqrt() <= MOST_ERROR * fit.seconds(tokens)
    }

    fn weighted_sum(self, calls: &[(f64, f64)], of: &dyn Fn(f64, f64) -> f64) -> f64 {
        calls.iter().map(|&(x, y)| of(x, y) / (self.seconds(x) * self.seconds(x))).sum()
    }

    fn improved(self, calls: &[(f64, f64)]) -> SpeedFit {
        let sum = |of: &dyn Fn(f64, f64) -> f64| self.weighted_sum(calls, of);
        let weight = sum(&|_, _| 1.0);
        let (tokens, seconds) = (sum(&|x, _| x) / weight, sum(&|_, y| y) / weight);
        let spread = sum(&|x, _| (x - tokens) * (x - tokens)) / weight;
        let slope = sum(&|x, y| (x - tokens) * (y - seconds)) / weight / spread;
        let per_token = if spread > 1e-6 { slope.max(0.0).min(MOST_FOR_OUTPUT * seconds / tokens) } else { 0.0 };
        SpeedFit { fixed: seconds - per_token * tokens, per_token }
    }

    /// Returns the expected time of a call, which is positive.
    #[doc(hidden)]
    pub fn seconds(self, output_tokens: f64) -> f64 {
        self.fixed + self.per_token * output_tokens
    }
}

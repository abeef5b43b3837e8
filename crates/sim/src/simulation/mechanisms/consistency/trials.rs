//! Decides with a single random number whether any of several independent trials fails.

use crate::engine::rng::unit;

/// Returns true if any of the `trials` fails, if each succeeds with probability `p_success`. Stops counting trials as
/// soon as the answer is known.
pub(super) fn any_fails(trials: impl Iterator, p_success: f64, random_bits: u64) -> bool {
    if p_success >= 1.0 {
        return false;
    }

    let mut p_all_succeed = 1.0;
    for _ in trials {
        p_all_succeed *= p_success;
        if unit(random_bits) >= p_all_succeed {
            return true;
        }
    }
    false
}

/// Gives the answer of [`any_fails`] in constant time, for a known number of trials.
#[derive(Clone, Debug)]
pub(super) struct TrialTable {
    p_success: f64,
    /// The probability that 0, 1, 2 and more trials all succeed. These are running products, because a power would be
    /// rounded differently.
    p_all_succeed: Vec<f64>,
}

impl TrialTable {
    /// Tabulates up to `max_trials` trials. Larger numbers get the right answer too, but more slowly.
    pub(super) fn new(p_success: f64, max_trials: usize) -> TrialTable {
        let p_success = p_success.clamp(0.0, 1.0);
        let products = std::iter::successors(Some(1.0_f64), |&product| Some(product * p_success));
        TrialTable { p_success, p_all_succeed: products.take(max_trials + 1).collect() }
    }

    #[inline(always)]
    pub(super) fn any_fails(&self, trials: usize, random_bits: u64) -> bool {
        match self.p_all_succeed.get(trials) {
            Some(&p_all_succeed) => unit(random_bits) >= p_all_succeed,
            None => any_fails(0..trials, self.p_success, random_bits),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn table_agrees_with_counting_one_trial_at_a_time() {
        for p_success in [0.0, 0.5, 0.98, 0.9999, 1.0] {
            let table = TrialTable::new(p_success, 20);
            for trials in 0..40 {
                for random_bits in (0..=255).map(|step| step * (u64::MAX / 255)) {
                    assert_eq!(table.any_fails(trials, random_bits), any_fails(0..trials, p_success, random_bits));
                }
            }
        }
    }
}

//! Accuracy of votes: probability that more than half of n voters are right. Closed forms, against which the simulator
//! is tested.
//!
//! Sums run over the number of right voters, built up voter by voter: all terms are positive, so nothing cancels. The
//! parameter `rho` is the correlation between the errors of any two voters.

use brooks::internal::scaling::voting::urn;

/// Shares of the tasks by difficulty, and the accuracy of one answer to each kind.
///
/// L. Chen et al., "Are More LLM Calls All You Need?", arXiv 2403.02419.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct TwoDifficulties {
    /// Share of easy tasks.
    pub(crate) easy: f64,
    /// Probability that an answer to an easy task is right.
    pub(crate) p_easy: f64,
    /// Probability that an answer to a hard task is right.
    pub(crate) p_hard: f64,
}

impl TwoDifficulties {
    /// Accuracy of a majority of `n` votes that are independent given the task.
    pub(crate) fn majority(&self, n: u32) -> f64 {
        self.easy * majority(self.p_easy, n) + (1.0 - self.easy) * majority(self.p_hard, n)
    }
}

/// Returns the probabilities that exactly 0, 1, .. `n` voters are right. The next voter is right with the probability
/// `next_accuracy(right so far, votes so far)`.
fn right_voters(n: u32, next_accuracy: impl Fn(f64, f64) -> f64) -> Vec<f64> {
    let mut distribution = vec![1.0];
    for votes in 0..n {
        let mut next = vec![0.0; distribution.len() + 1];
        for (right, probability) in distribution.iter().enumerate() {
            let p = next_accuracy(right as f64, f64::from(votes));
            next[right + 1] += probability * p;
            next[right] += probability * (1.0 - p);
        }
        distribution = next;
    }
    distribution
}

/// Probability that at least `quorum` of `n` independent voters are right, each with probability `p`.
pub(crate) fn at_least(p: f64, quorum: u32, n: u32) -> f64 {
    right_voters(n, |_, _| p).iter().skip(quorum as usize).sum()
}

/// Accuracy of a majority of `n` independent voters. A tie is not a majority.
pub(crate) fn majority(p: f64, n: u32) -> f64 {
    at_least(p, n / 2 + 1, n)
}

/// Accuracy of a majority if, with probability `rho`, all voters give the same answer, and otherwise are independent.
pub(crate) fn majority_common_cause(p: f64, rho: f64, n: u32) -> f64 {
    rho * p + (1.0 - rho) * majority(p, n)
}

/// Accuracy of a majority if the accuracy of all voters is one draw from a beta distribution with mean `p`: the number
/// of right voters is beta-binomial, by Polya's urn. `rho` is above 0.
pub(crate) fn majority_beta(p: f64, rho: f64, n: u32) -> f64 {
    let distribution = right_voters(n, |right, votes| urn(p, rho, right, votes));
    distribution.iter().skip(n as usize / 2 + 1).sum()
}

/// Accuracy of a majority if each voter copies one common answer with probability s, and decides for itself otherwise.
/// The correlation of two voters is rho = s^2.
pub(crate) fn majority_copying(p: f64, rho: f64, n: u32) -> f64 {
    let copy_probability = rho.sqrt();
    let independently_right = (1.0 - copy_probability) * p;
    p * majority(copy_probability + independently_right, n) + (1.0 - p) * majority(independently_right, n)
}

mod tests {
    use super::*;

    #[test]
    fn majority_accuracy_rises_then_falls_with_more_votes_on_mixed_tasks() {
        let tasks = TwoDifficulties { easy: 0.6, p_easy: 0.85, p_hard: 0.4 };
        let expected = [
            (1, 0.6700),
            (3, 0.7043),
            (5, 0.7110),
            (9, 0.7032),
            (15, 0.6849),
            (25, 0.6615),
            (51, 0.6294),
            (101, 0.6084),
        ];
        for (calls, accuracy) in expected {
            assert!((tasks.majority(calls) - accuracy).abs() < 5e-5, "{calls}: {}", tasks.majority(calls));
        }
    }

    #[test]
    fn nine_correlated_voters_reach_the_known_accuracies() {
        assert!((majority(0.7, 9) - 0.901).abs() < 5e-4);
        assert!((majority_common_cause(0.7, 0.391, 9) - 0.8225).abs() < 5e-4);
        assert!((majority_beta(0.7, 0.391, 9) - 0.737).abs() < 5e-4);
        assert!((majority_copying(0.7, 0.391, 9) - 0.717).abs() < 5e-4);
    }

    #[test]
    fn all_voting_models_agree_when_voters_are_uncorrelated() {
        for n in [1, 2, 9, 40] {
            let alone = majority(0.7, n);
            assert!((majority_common_cause(0.7, 0.0, n) - alone).abs() < 1e-12);
            assert!((majority_copying(0.7, 0.0, n) - alone).abs() < 1e-12);
            assert!((majority_beta(0.7, 1e-12, n) - alone).abs() < 1e-9);
        }
        // Fully correlated voters are one voter.
        for model in [majority_common_cause, majority_copying, majority_beta] {
            assert!((model(0.7, 1.0, 9) - 0.7).abs() < 1e-12);
        }
    }
}

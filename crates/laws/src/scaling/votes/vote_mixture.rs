//! Predicts the accuracy of votes from a *pilot*: a set of tasks, each with a few recorded answers.
//!
//! The tasks are modelled as a mixture of *kinds*, so that on some tasks a wrong answer can be the most popular. A kind
//! is a combination of two properties:
//!
//! - The *level* is an index into a grid of accuracies. It sets the probability that an answer is right.
//! - The *spread* says how the wrong answers are distributed over different texts.
//!
//! Expectation maximisation finds the *share* of each kind, which is the fraction of the tasks that are of this kind.
//! It starts from a beta distribution of the accuracies, which also serves as a prior with the weight of one task.

use std::collections::BTreeMap;

use crate::engine::math::{exp, ln, pow};
use crate::scaling::tails::betainc;
use crate::scaling::votes::shared_difficulty::{TYPICAL_CORRELATION, plurality_wins};

/// The number of levels. Their accuracies lie closer together near 0 and 1.
const LEVELS: usize = 21;
/// The spreads that a kind of task may have. The last one must allow the greatest number of different wrong answers.
const SPREADS: [Spread; 6] = [
    Spread { top_share: 1.0, others: 1 },
    Spread { top_share: 0.8, others: 8 },
    Spread { top_share: 0.5, others: 20 },
    Spread { top_share: 1.0 / 3.0, others: 2 },
    Spread { top_share: 0.2, others: 4 },
    Spread { top_share: 0.02, others: 49 },
];
/// The number of steps of expectation maximisation. With momentum, this many suffice; without, it takes a thousand.
const STEPS: u32 = 50;
/// The momentum in a step is step / (step + this offset), as in Nesterov's method. It grows from 0 towards 1.
const MOMENTUM_OFFSET: u32 = 3;
/// A likelihood of at most this fraction of the largest likelihood counts as zero.
const NEGLIGIBLE: f64 = 1e-9;
/// The least prior share of a level, so that no level is ruled out from the start.
const LEAST_LEVEL_SHARE: f64 = 1e-9;
/// The mean accuracy that is assumed for a pilot without answers.
const DEFAULT_ACCURACY: f64 = 0.5;
/// Scales the error of predicting a vote with more answers than the pilot had per task. It was set on synthetic pilots.
const EXTRAPOLATION_ERROR_SCALE: f64 = 0.7;

// These bounds keep both parameters of the prior's beta distribution positive and finite.
const MIN_PRIOR_ACCURACY: f64 = 0.005;
const MAX_PRIOR_ACCURACY: f64 = 0.995;
const MIN_PRIOR_CORRELATION: f64 = 0.01;
const MAX_PRIOR_CORRELATION: f64 = 0.99;

/// How the wrong answers to a task are distributed.
#[derive(Clone, Copy)]
struct Spread {
    /// The share of the most popular wrong answer among all wrong answers.
    top_share: f64,
    /// The number of other wrong answers, which share the rest equally.
    others: u32,
}

/// A value for each kind of task, indexed by level and then by spread.
type ByKind = [[f64; SPREADS.len()]; LEVELS];

/// The answers to one task.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct AnswerTally {
    pub right: u32,
    pub wrong: u32,
    /// How often each different wrong answer was given, ascending: the wrong answers A, B, A give `[1, 2]`. Empty if
    /// only the correctness of the answers was recorded.
    pub repeats: Vec<u32>,
}

impl AnswerTally {
    /// Returns the number of answers.
    fn size(&self) -> f64 {
        f64::from(self.right + self.wrong)
    }

    fn accuracy(&self) -> f64 {
        f64::from(self.right) / self.size()
    }

    /// Draws two of the task's answers without replacement, and returns the probability that exactly one is right.
    fn disagreement(&self) -> f64 {
        2.0 * f64::from(self.right) * f64::from(self.wrong) / (self.size() * (self.size() - 1.0))
    }
}

/// Returns the accuracy at a level, by the smoothstep function. A fractional level gives the edge between two levels.
fn level_accuracy(level: f64) -> f64 {
    let step = (level / (LEVELS - 1) as f64).clamp(0.0, 1.0);
    step * step * (3.0 - 2.0 * step)
}

/// The probability of a tally under each kind of task, up to a constant factor. It is the product of a part for the
/// level and a part for the spread.
struct TallyLikelihood {
    /// (level, likelihood) for the levels whose likelihood is not negligible.
    by_level: Vec<(usize, f64)>,
    by_spread: [f64; SPREADS.len()],
}

impl TallyLikelihood {
    fn new(tally: &AnswerTally) -> TallyLikelihood {
        let log_by_level = std::array::from_fn(|level| {
            let accuracy = level_accuracy(level as f64);
            log_power(accuracy, tally.right) + log_power(1.0 - accuracy, tally.wrong)
        });
        let levels = relative_to_largest::<LEVELS>(log_by_level).into_iter().enumerate();
        let by_level = levels.filter(|&(_, likelihood)| likelihood > NEGLIGIBLE).collect();

        // A tally with more different answers than any spread allows is assigned to the widest spread.
        let [.., widest] = SPREADS;
        let exceeds_all_spreads = tally.repeats.len() as u32 > widest.others + 1;
        let by_spread = if exceeds_all_spreads {
            let mut only_widest = [0.0; SPREADS.len()];
            only_widest[SPREADS.len() - 1] = 1.0;
            only_widest
        } else {
            relative_to_largest(SPREADS.map(|spread| spread_log_likelihood(&tally.repeats, spread)))
        };
        TallyLikelihood { by_level, by_spread }
    }

    /// Returns the likelihood of the tally if the kinds have these shares.
    fn under_mixture(&self, shares: &ByKind) -> f64 {
        self.by_level.iter().map(|&(level, likelihood)| likelihood * dot(&shares[level], &self.by_spread)).sum()
    }
}

/// Returns the log likelihood of the counts of wrong answers under one of the [`SPREADS`].
fn spread_log_likelihood(repeats: &[u32], Spread { top_share, others }: Spread) -> f64 {
    let distinct = repeats.len() as u32;
    let wrong = repeats.iter().sum::<u32>();
    let other_share = (1.0 - top_share) / f64::from(others);

    // The popular answer is either one of the answers that were given, or none of them.
    let mut cases = Vec::with_capacity(repeats.len() + 1);
    for &count in repeats {
        let popular_votes = log_power(top_share, count);
        let other_votes = log_power(other_share, wrong - count);
        let choices_of_others = log_assignments(distinct - 1, others);
        cases.push(popular_votes + other_votes + choices_of_others);
    }
    cases.push(log_power(other_share, wrong) + log_assignments(distinct, others));
    log_sum_exp(&cases)
}

/// Returns ln(base^count), which is 0 for a count of 0 even if the base is 0.
fn log_power(base: f64, count: u32) -> f64 {
    if count == 0 { 0.0 } else { f64::from(count) * ln(base) }
}

/// Returns the logarithm of the number of ways to give each of `answers` answers its own option out of `options`.
fn log_assignments(answers: u32, options: u32) -> f64 {
    (0..answers).map(|nth| ln(f64::from(options.saturating_sub(nth)))).sum()
}

fn largest(values: &[f64]) -> f64 {
    values.iter().copied().fold(f64::MIN, f64::max)
}

/// Returns the logarithm of a sum from the logarithms of its terms, without underflow.
fn log_sum_exp(logs: &[f64]) -> f64 {
    let top = largest(logs);
    top + ln(logs.iter().map(|log| exp(log - top)).sum())
}

/// Turns logarithms into values relative to the largest.
fn relative_to_largest<const N: usize>(logs: [f64; N]) -> [f64; N] {
    let top = largest(&logs);
    logs.map(|log| exp(log - top)).map(|value| if value > NEGLIGIBLE { value } else { 0.0 })
}

/// The tasks of a pilot, prepared for many fits.
pub struct TalliedTasks {
    /// The different tallies. Tasks with equal tallies share one entry.
    distinct: Vec<(AnswerTally, TallyLikelihood)>,
    /// The index of each task in `distinct`; `None` if the task has no answers.
    tally_indices: Vec<Option<usize>>,
}

/// A tally with the total weight of the tasks that have it.
struct WeightedTally<'a> {
    tally: &'a AnswerTally,
    likelihood: &'a TallyLikelihood,
    weight: f64,
}

impl TalliedTasks {
    /// Computes the likelihoods of every distinct tally.
    pub fn new(tasks: &[AnswerTally]) -> TalliedTasks {
        let mut distinct = Vec::new();
        let mut index_by_tally = BTreeMap::new();
        let mut tally_indices = Vec::new();
        for task in tasks {
            if task.size() > 0.0 {
                let index = *index_by_tally.entry(task).or_insert(distinct.len());
                let is_new = index == distinct.len();
                if is_new {
                    distinct.push((task.clone(), TallyLikelihood::new(task)));
                }
                tally_indices.push(Some(index));
            } else {
                tally_indices.push(None);
            }
        }
        TalliedTasks { distinct, tally_indices }
    }

    /// Fits the mixture. Each task counts with its weight, however many answers it has.
    pub fn fit(&self, weights: &[f64]) -> TaskMixture {
        let tallies = self.weighted_tallies(weights);
        let BetaPrior { shares: prior, disagreement } = BetaPrior::new(&tallies);
        // The prior counts as one task.
        let total_weight = tallies.iter().map(|entry| entry.weight).sum::<f64>() + 1.0;

        let mut shares = prior;
        let mut previous = prior;
        for step in 0..STEPS {
            let pushed_shares = apply_momentum(&shares, &previous, step);
            previous = shares;
            shares = improve_shares(&pushed_shares, &tallies, &prior, total_weight);
        }

        let sizes = tallies
            .iter()
            .map(|entry| TallySize { answers: entry.tally.size(), task_share: entry.weight / total_weight })
            .collect();
        TaskMixture { shares, disagreement, sizes }
    }

    /// Sums the weights of the tasks by tally, and returns the tallies with a positive weight.
    fn weighted_tallies(&self, task_weights: &[f64]) -> Vec<WeightedTally<'_>> {
        let mut tallies: Vec<WeightedTally<'_>> =
            self.distinct.iter().map(|(tally, likelihood)| WeightedTally { tally, likelihood, weight: 0.0 }).collect();
        for (index, weight) in self.tally_indices.iter().zip(task_weights) {
            if let Some(index) = *index {
                tallies[index].weight += weight;
            }
        }
        tallies.retain(|entry| entry.weight > 0.0);
        tallies
    }
}

/// Applies momentum: multiplies each share by part of the ratio of its last change. The part grows with `step`.
fn apply_momentum(shares: &ByKind, previous: &ByKind, step: u32) -> ByKind {
    let momentum = f64::from(step) / f64::from(step + MOMENTUM_OFFSET);
    let mut pushed_shares = *shares;
    for (share, previous) in pushed_shares.as_flattened_mut().iter_mut().zip(previous.as_flattened()) {
        *share *= 1.0 + momentum * (*share / previous - 1.0);
    }
    pushed_shares
}

/// Takes one step of expectation maximisation. A kind's new share is its expected weight of tasks plus its prior,
/// divided by `total_weight`.
fn improve_shares(shares: &ByKind, tallies: &[WeightedTally<'_>], prior: &ByKind, total_weight: f64) -> ByKind {
    let support = support_of_kinds(tallies, shares);
    std::array::from_fn(|level| {
        std::array::from_fn(|spread| {
            let expected_weight = shares[level][spread] * support[level][spread];
            (expected_weight + prior[level][spread]) / total_weight
        })
    })
}

/// The expectation step. A kind's support times its share is the weight of the tasks that are expected to be of
/// this kind.
fn support_of_kinds(tallies: &[WeightedTally<'_>], shares: &ByKind) -> ByKind {
    let mut support: ByKind = [[0.0; SPREADS.len()]; LEVELS];
    for &WeightedTally { likelihood, weight, .. } in tallies {
        let mixture_likelihood = likelihood.under_mixture(shares);
        let spread_parts = likelihood.by_spread.map(|part| part * weight / mixture_likelihood);
        for &(level, level_part) in &likelihood.by_level {
            for (sum, spread_part) in support[level].iter_mut().zip(spread_parts) {
                *sum += level_part * spread_part;
            }
        }
    }
    support
}

#[inline]
fn dot(a: &[f64], b: &[f64]) -> f64 {
    a.iter().zip(b).map(|(a, b)| a * b).sum()
}

/// The beta distribution of accuracies that has the mean and the correlation of the pilot's answers.
struct BetaPrior {
    /// The probability of each kind of task.
    shares: ByKind,
    /// How often just one of two answers to a task is right.
    disagreement: f64,
}

impl BetaPrior {
    fn new(tallies: &[WeightedTally<'_>]) -> BetaPrior {
        let mean = mean_accuracy(tallies).unwrap_or(DEFAULT_ACCURACY).clamp(MIN_PRIOR_ACCURACY, MAX_PRIOR_ACCURACY);
        let independent_disagreement = 2.0 * mean * (1.0 - mean);
        let typical_disagreement = independent_disagreement * (1.0 - TYPICAL_CORRELATION);
        let disagreement = mean_disagreement(tallies).unwrap_or(typical_disagreement);
        let correlation =
            (1.0 - disagreement / independent_disagreement).clamp(MIN_PRIOR_CORRELATION, MAX_PRIOR_CORRELATION);

        let concentration = 1.0 / correlation - 1.0;
        let alpha = mean * concentration;
        let beta = (1.0 - mean) * concentration;

        // Each level gets the probability between its edges, divided equally among the spreads.
        let mut shares: ByKind = [[0.0; SPREADS.len()]; LEVELS];
        let mut below_lower_edge = 0.0;
        for (level, by_spread) in shares.iter_mut().enumerate() {
            let edge = level_accuracy(level as f64 + 0.5);
            let below_upper_edge = if edge < 1.0 { betainc(alpha, beta, edge, 1.0 - edge) } else { 1.0 };
            let level_share = (below_upper_edge - below_lower_edge).max(LEAST_LEVEL_SHARE);
            by_spread.fill(level_share / SPREADS.len() as f64);
            below_lower_edge = below_upper_edge;
        }
        BetaPrior { shares, disagreement }
    }
}

/// Returns the mean accuracy over the tasks with at least one answer.
fn mean_accuracy(tallies: &[WeightedTally<'_>]) -> Option<f64> {
    weighted_mean(tallies, 1.0, AnswerTally::accuracy)
}

/// Returns the mean disagreement over the tasks with at least two answers.
fn mean_disagreement(tallies: &[WeightedTally<'_>]) -> Option<f64> {
    weighted_mean(tallies, 2.0, AnswerTally::disagreement)
}

/// Returns the weighted mean of `value` over the tasks with at least `min_answers` answers, or `None` if there are
/// none.
fn weighted_mean(tallies: &[WeightedTally<'_>], min_answers: f64, value: fn(&AnswerTally) -> f64) -> Option<f64> {
    let eligible = tallies.iter().filter(|entry| entry.tally.size() >= min_answers);
    let total_weight: f64 = eligible.clone().map(|entry| entry.weight).sum();
    (total_weight > 0.0).then(|| eligible.map(|entry| entry.weight * value(entry.tally)).sum::<f64>() / total_weight)
}

/// The size of one tally of the pilot, and how common the tally is.
struct TallySize {
    /// The number of answers in the tally.
    answers: f64,
    /// The weight of the tasks with this tally, as a fraction of the total weight.
    task_share: f64,
}

/// How common each kind of task is.
pub struct TaskMixture {
    shares: ByKind,
    /// How often just one of two answers to a task is right.
    disagreement: f64,
    /// One entry for each tally of the pilot.
    sizes: Vec<TallySize>,
}

impl TaskMixture {
    /// Returns the share of the tasks at each level.
    fn level_shares(&self) -> [f64; LEVELS] {
        self.shares.map(|by_spread| by_spread.iter().sum())
    }

    /// Returns the accuracy of one answer.
    pub fn mean(&self) -> f64 {
        self.level_shares().iter().enumerate().map(|(level, share)| level_accuracy(level as f64) * share).sum()
    }

    /// Returns how far the accuracy of a vote may be off because it has more answers than the tasks of the pilot.
    ///
    /// Mixtures that predict different accuracies for such a vote fit the pilot equally well, so resampling the pilot's
    /// tasks does not show this error.
    pub fn extrapolation_error(&self, votes: u32) -> f64 {
        // This is a heuristic. A task adds more error the more the vote exceeds its answers, and the fewer answers it
        // has. It adds nothing if it had at least as many answers as the vote.
        let task_errors = self.sizes.iter().map(|&TallySize { answers, task_share }| {
            let log_excess = ln(f64::from(votes) / answers).max(0.0);
            task_share * log_excess / answers
        });
        EXTRAPOLATION_ERROR_SCALE * self.disagreement * task_errors.sum::<f64>()
    }
}

/// The outcomes of a vote of one size on each kind of task.
pub struct VoteByKind {
    /// For each level, the probabilities that 0, 1, 2, .. answers are right.
    right_answers: [Vec<f64>; LEVELS],
    /// For each kind, the probability that the right answer wins a plurality.
    wins: ByKind,
}

impl VoteByKind {
    pub fn new(votes: u32) -> VoteByKind {
        let right_answers: [Vec<f64>; LEVELS] =
            std::array::from_fn(|level| binomial_probabilities(votes, level_accuracy(level as f64)));
        let wins_by_spread = SPREADS.map(|spread| plurality_wins(votes as usize, spread.top_share, spread.others));
        let wins = std::array::from_fn(|level| {
            std::array::from_fn(|spread| dot(&right_answers[level], &wins_by_spread[spread]))
        });
        VoteByKind { right_answers, wins }
    }

    /// Returns the accuracy of a plurality vote: the probability that the right answer gets the most votes.
    pub fn plurality(&self, mixture: &TaskMixture) -> f64 {
        dot(self.wins.as_flattened(), mixture.shares.as_flattened())
    }

    /// Returns the probabilities that 0, 1, 2, .. of the answers are right.
    pub fn right_answers(&self, mixture: &TaskMixture) -> Vec<f64> {
        let level_shares = mixture.level_shares();
        let chance_of = |right: usize| -> f64 {
            self.right_answers.iter().zip(level_shares).map(|(chances, share)| chances[right] * share).sum()
        };
        let outcomes = self.right_answers[0].len();
        (0..outcomes).map(chance_of).collect()
    }
}

/// Returns the probabilities that 0, 1, 2, .. of the `votes` are right, if each is right with probability `accuracy`.
fn binomial_probabilities(votes: u32, accuracy: f64) -> Vec<f64> {
    let mut chances = Vec::new();
    let mut ways = 1.0;
    for right in 0..=votes {
        chances.push(ways * pow(accuracy, f64::from(right)) * pow(1.0 - accuracy, f64::from(votes - right)));
        ways *= f64::from(votes - right) / f64::from(right + 1);
    }
    chances
}

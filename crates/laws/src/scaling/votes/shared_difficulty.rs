//! The accuracy of votes when tasks differ in difficulty, computed without simulation.
//!
//! This is the model behind the scenario keys `error_correlation` and `agreement.options`. A model's error rate varies
//! between tasks as a beta distribution. All models agree on which tasks are the harder ones. For a given task, the
//! answers are independent.
//!
//! A wrong answer is one of several *options*. In a *plurality* vote, the most frequent answer wins.
//!
//! To integrate over the tasks, they are sorted from easy to hard and divided into *cells* with a constant error rate.

use std::collections::BTreeMap;

use crate::scaling::tails::betainc;

/// The most answers in a vote. The computation uses factorials of vote counts, which must not overflow.
pub const MAX_VOTES: u32 = 101;
/// The correlation between the errors of two answers of one model that is typical of recorded answers.
pub const TYPICAL_CORRELATION: f64 = 0.55;
/// The typical number of different wrong answers that a model may give to one task.
pub const TYPICAL_OPTIONS: f64 = 3.0;
/// The range of error rates is divided into this many cells, which are narrower near 0 and 1.
const CELLS: u32 = 40;
/// A correlation is kept this far from 0 and 1, so that the beta distribution has positive, finite parameters.
const CORRELATION_MARGIN: f64 = 1e-4;

/// A range of tasks of similar difficulty for one model.
struct Cell {
    /// The share of all tasks that are in this cell or are easier.
    end: f64,
    /// The mean error rate within the cell.
    error_rate: f64,
}

/// Divides the tasks into cells, from easy to hard, for a model with this mean error rate.
fn difficulty_cells(rate: f64, correlation: f64) -> Vec<Cell> {
    if rate <= 0.0 || rate >= 1.0 {
        return vec![Cell { end: 1.0, error_rate: rate }];
    }

    // The parameters of the beta distribution with this mean and correlation.
    let concentration = 1.0 / correlation.clamp(CORRELATION_MARGIN, 1.0 - CORRELATION_MARGIN) - 1.0;
    let a = concentration * rate;
    let b = concentration * (1.0 - rate);

    let mut low_rate = 0.0;
    let mut tasks_below = 0.0;
    let mut errors_below = 0.0;
    let mut cells = Vec::new();
    for cell in 1..=CELLS {
        // The smoothstep function makes the cells narrower near 0 and 1.
        let step = f64::from(cell) / f64::from(CELLS);
        let high_rate = step * step * (3.0 - 2.0 * step);

        // The share of tasks with an error rate up to `high_rate`, and their contribution to the mean error rate.
        let tasks = betainc(a, b, high_rate, 1.0 - high_rate);
        let errors = rate * betainc(a + 1.0, b, high_rate, 1.0 - high_rate);
        // A cell without tasks has no mean error rate, and is skipped.
        if tasks > tasks_below {
            let mean_rate = (errors - errors_below) / (tasks - tasks_below);
            cells.push(Cell { end: tasks, error_rate: mean_rate.clamp(low_rate, high_rate) });
            tasks_below = tasks;
            errors_below = errors;
        }
        low_rate = high_rate;
    }
    cells
}

/// Returns the error rate on the task that is harder than the share `position` of all tasks.
fn error_rate_at(cells: &[Cell], position: f64) -> f64 {
    let index = cells.partition_point(|cell| cell.end < position);
    cells[index.min(cells.len() - 1)].error_rate
}

/// Returns one distribution for each of the `vote_sizes`: the probabilities that 0, 1, 2, .. of the answers are right.
///
/// `rates` holds the mean error rate of each model. The models answer in turn.
pub fn right_answers(rates: &[f64], correlation: f64, vote_sizes: &[u32]) -> Vec<Vec<f64>> {
    let models: Vec<Vec<Cell>> = rates.iter().map(|&rate| difficulty_cells(rate, correlation)).collect();
    // Between two neighbouring ends, the error rate of every model is constant.
    let mut ends: Vec<f64> = models.iter().flatten().map(|cell| cell.end).collect();
    ends.sort_by(f64::total_cmp);
    ends.dedup();

    let mut distributions: Vec<Vec<f64>> = vote_sizes.iter().map(|&size| vec![0.0; size as usize + 1]).collect();
    let most_votes = vote_sizes.iter().max().map_or(0, |&size| size as usize);
    let mut start = 0.0;
    let mut chances = Vec::new();
    for end in ends {
        // `chances[k]` is the probability that a task is between `start` and `end`, and has k right answers so far.
        chances.clear();
        chances.push(end - start);
        for cells in models.iter().cycle().take(most_votes) {
            add_answer(&mut chances, error_rate_at(cells, end));
            add_to_matching_distributions(&mut distributions, &chances);
        }
        start = end;
    }
    distributions
}

/// Adds `chances` to each distribution that is for the same number of answers.
fn add_to_matching_distributions(distributions: &mut [Vec<f64>], chances: &[f64]) {
    for distribution in distributions.iter_mut().filter(|distribution| distribution.len() == chances.len()) {
        for (total, chance) in distribution.iter_mut().zip(chances) {
            *total += chance;
        }
    }
}

/// Updates the probabilities of 0, 1, 2, .. right answers for one more answer, which is wrong with probability `wrong`.
fn add_answer(chances: &mut Vec<f64>, wrong: f64) {
    let mut from_one_fewer = 0.0;
    for chance in chances.iter_mut() {
        let before = *chance;
        *chance = before * wrong + from_one_fewer;
        from_one_fewer = before * (1.0 - wrong);
    }
    chances.push(from_one_fewer);
}

/// Returns the number of wrong options, possibly fractional, at which two wrong answers agree with this probability.
pub fn options_for(agreement: f64) -> f64 {
    // With k equally likely options, two answers agree with probability 1/k. Interpolate between k and k + 1:
    // `fraction` is the distance of `agreement` from 1/k, divided by 1/k - 1/(k + 1) = 1 / (k (k + 1)).
    let k = (1.0 / agreement).floor();
    let fraction = (1.0 / k - agreement) * k * (k + 1.0);
    k + fraction.clamp(0.0, 1.0)
}

/// Computes the accuracy of votes in which the most frequent answer wins. Caches the chances of winning, keyed by the
/// number of votes and the number of wrong options.
#[derive(Default)]
pub struct Plurality(BTreeMap<(usize, u32), Vec<f64>>);

impl Plurality {
    /// Returns the probability that the right answer wins, given one result of [`right_answers`].
    ///
    /// With 1.4 `options`, 40 % of the tasks have two wrong options and the others have one.
    pub fn accuracy(&mut self, right_answers: &[f64], options: f64) -> f64 {
        let with_fewer = self.accuracy_with_whole_options(right_answers, options as u32);
        let with_more = self.accuracy_with_whole_options(right_answers, options as u32 + 1);
        (1.0 - options.fract()) * with_fewer + options.fract() * with_more
    }

    fn accuracy_with_whole_options(&mut self, right_answers: &[f64], options: u32) -> f64 {
        let votes = right_answers.len() - 1;
        let Plurality(cache) = self;
        let wins = cache.entry((votes, options)).or_insert_with(|| {
            // All wrong options are equally likely, so the top option is one like the others.
            let top_share = 1.0 / f64::from(options);
            plurality_wins(votes, top_share, options - 1)
        });
        wins.iter().zip(right_answers).map(|(wins, chance)| wins * chance).sum()
    }
}

/// Returns the probabilities that the right answer wins a plurality if 0, 1, 2, .. of the `votes` are right.
///
/// The *top option* gets the share `top_share` of the wrong answers. The `other_options` share the rest equally. Ties
/// are broken at random.
pub(crate) fn plurality_wins(votes: usize, top_share: f64, other_options: u32) -> Vec<f64> {
    (0..=votes).map(|right| win_probability(right, votes - right, top_share, other_options as usize)).collect()
}

/// Returns the probability that `right` votes for the right answer win against `wrong` votes for wrong options.
///
/// No option may get more votes than the right answer, so each of the other options either ties with it or loses. The
/// sum runs over the number of other options that tie.
fn win_probability(right: usize, wrong: usize, top_share: f64, other_options: usize) -> f64 {
    if right == 0 {
        return 0.0;
    }
    if right > wrong {
        return 1.0;
    }

    // The multinomial probability of a tally is the factorial of `wrong` times one of these weights for each option.
    let top_weights = multinomial_weights(top_share, right);
    let other_weights = multinomial_weights((1.0 - top_share) / other_options.max(1) as f64, right);

    // `losing[n]` is the weight of all ways in which the losing options share n votes. At first all other options tie,
    // and each pass turns one more option into a loser.
    let mut losing = vec![0.0; wrong + 1];
    losing[0] = 1.0;
    let mut total = 0.0;
    for tied in (0..=other_options).rev() {
        let tied_votes = tied * right;
        if tied_votes <= wrong {
            let rest_weight = weight_of_remaining_votes(wrong - tied_votes, right, tied, &top_weights, &losing);
            total += weight_of_ties(tied, other_options, other_weights[right]) * rest_weight;
        }
        add_losing_option(&mut losing, &other_weights[..right]);
    }
    times_factorial(total, wrong)
}

/// Returns the weight of all ways in which `tied` out of `options` options tie with the right answer. This is the
/// binomial coefficient times `option_weight` to the power of `tied`.
fn weight_of_ties(tied: usize, options: usize, option_weight: f64) -> f64 {
    let mut weight = 1.0;
    for chosen in 0..tied {
        let binomial_factor = (options - chosen) as f64 / (chosen + 1) as f64;
        weight *= binomial_factor * option_weight;
    }
    weight
}

/// Sums over all ways to divide `votes` between the top option and the losing options. Each way counts with its weight
/// times the chance that the right answer, which has `right` votes and ties with `tied` other options, is drawn.
fn weight_of_remaining_votes(votes: usize, right: usize, tied: usize, top_weights: &[f64], losing: &[f64]) -> f64 {
    // The leaders are the answers with the most votes. All of them are equally likely to win.
    let leaders_without_top = tied + 1;
    let weights = (0..=right.min(votes)).map(|top_votes| {
        let leaders = if top_votes == right { leaders_without_top + 1 } else { leaders_without_top };
        top_weights[top_votes] * losing[votes - top_votes] / leaders as f64
    });
    weights.sum()
}

/// Multiplies `value` by the factorial of `n`.
fn times_factorial(value: f64, n: usize) -> f64 {
    (1..=n).fold(value, |product, factor| product * factor as f64)
}

/// Convolves `losing` in place with one more option, which gets k votes with the weight `weights[k]`.
fn add_losing_option(losing: &mut [f64], weights: &[f64]) {
    // Going backwards leaves the entries for fewer votes unchanged until they have been read.
    for votes in (0..losing.len()).rev() {
        let possible_votes = 0..weights.len().min(votes + 1);
        losing[votes] = possible_votes.map(|option_votes| weights[option_votes] * losing[votes - option_votes]).sum();
    }
}

/// Returns share^k / k! for k from 0 to `most`.
fn multinomial_weights(share: f64, most: usize) -> Vec<f64> {
    let mut weights = vec![1.0];
    for count in 1..=most {
        weights.push(weights[count - 1] * share / count as f64);
    }
    weights
}

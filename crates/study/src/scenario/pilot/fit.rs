//! Estimates the error rates, the error correlation and the number of wrong options of a team.
//!
//! All three match moments of the pilot: the share of wrong answers, how often two answers to a task are both wrong,
//! and how often those two are equal. Every task weighs the same, however many answers it has. A seat is one place in a
//! team's vote, which one model fills.

use crate::scaling::votes::shared_difficulty::{TYPICAL_CORRELATION, TYPICAL_OPTIONS, options_for};
use crate::scenario::pilot::answers::{Pilot, equal_pairs, pairs_among};

/// The bounds of a fitted correlation.
const MIN_CORRELATION: f64 = 0.01;
const MAX_CORRELATION: f64 = 0.99;
/// The lowest fitted chance that two wrong answers are equal. It bounds the number of wrong options.
const MIN_EQUAL_SHARE: f64 = 0.01;
/// Below this sum of products of standard deviations, the errors vary too little to have a correlation.
const MIN_SCALE: f64 = 1e-9;
/// The parameters of a team.
#[derive(Clone, Debug)]
pub struct TeamFit {
    /// The error rate of each seat.
    pub error_rates: Vec<f64>,
    /// The correlation between the errors of two answers to a task. `None` if no task has two answers.
    pub learned_correlation: Option<f64>,
    /// The number of different wrong answers to a task. `None` without the texts of two wrong answers to a task.
    pub learned_options: Option<f64>,
}

impl TeamFit {
    /// Returns false if every model is always right or always wrong, so that the other parameters do not matter.
    pub fn can_differ(&self) -> bool {
        self.error_rates.iter().any(|&rate| rate > 0.0 && rate < 1.0)
    }

    pub(crate) fn correlation(&self) -> f64 {
        self.learned_correlation.unwrap_or(TYPICAL_CORRELATION)
    }

    pub(crate) fn options(&self) -> f64 {
        self.learned_options.unwrap_or(TYPICAL_OPTIONS)
    }
}

/// The answers of a team's models, counted by task.
pub(crate) struct TeamAnswers {
    /// For each seat, the index of its model among the distinct models.
    seats: Vec<usize>,
    /// The error rate of each distinct model in the whole pilot.
    rates: Vec<f64>,
    /// The tasks of the pilot, then one that every answer gets right, and one that every answer gets wrong.
    tasks: Vec<TaskCounts>,
    /// True if each task has only two possible answers, such as yes and no, so that all wrong answers agree.
    is_binary: bool,
}

/// The answers of one model to one task.
#[derive(Clone, Copy, Default)]
struct ModelCounts {
    answers: f64,
    wrong: f64,
}

/// The answers of a team's models to one task.
struct TaskCounts {
    /// The counts of each distinct model.
    by_model: Vec<ModelCounts>,
    /// The pairs of wrong answers.
    both_wrong: f64,
    /// The pairs of wrong answers whose texts can be compared.
    comparable: f64,
    /// The comparable pairs whose texts are equal.
    equal: f64,
}

impl TaskCounts {
    /// Returns the number of pairs of answers.
    fn pairs(&self) -> f64 {
        let answers: f64 = self.by_model.iter().map(|counts| counts.answers).sum();
        answers * (answers - 1.0).max(0.0) / 2.0
    }

    /// Sums `values[a] * values[b]` over all pairs of answers, where `a` and `b` are the models of the two answers.
    fn sum_of_pair_products(&self, values: &[f64]) -> f64 {
        let models = || self.by_model.iter().zip(values);
        let sum: f64 = models().map(|(counts, value)| counts.answers * value).sum();
        let sum_of_squares: f64 = models().map(|(counts, value)| counts.answers * value * value).sum();
        (sum * sum - sum_of_squares) / 2.0
    }
}

impl TeamAnswers {
    /// The number of artificial tasks that follow the pilot's tasks: one with only right answers, and one with only
    /// wrong answers. A resample may draw them, to allow for very easy or hard tasks that a small pilot missed.
    pub(crate) const EXTREMES: usize = 2;

    /// `team` has the model of each seat.
    pub(crate) fn new(pilot: &Pilot, team: &[usize]) -> TeamAnswers {
        let mut models = team.to_vec();
        models.sort_unstable();
        models.dedup();
        let index_of = |model: usize| models.binary_search(&model).ok();
        let has_texts = pilot.has_texts_of(team);

        let mut tasks = Vec::new();
        for answers in &pilot.tasks {
            let mut by_model = vec![ModelCounts::default(); models.len()];
            let mut wrong = Vec::new();
            for answer in answers.iter().filter(|answer| answer.is_planned) {
                let Some(model) = index_of(answer.model) else { continue };
                by_model[model].answers += 1.0;
                if !answer.is_right {
                    by_model[model].wrong += 1.0;
                    wrong.push(answer.text);
                }
            }

            let both_wrong = pairs_among(wrong.len()) as f64;
            let equal_texts = equal_pairs(wrong.into_iter().flatten().collect());
            let (comparable, equal) = if has_texts { (both_wrong, equal_texts as f64) } else { (0.0, 0.0) };
            tasks.push(TaskCounts { by_model, both_wrong, comparable, equal });
        }

        // The two extreme tasks get each model's mean number of answers.
        let mean_answers: Vec<usize> =
            models.iter().map(|&model| (pilot.models[model].answers / pilot.tasks()).max(1)).collect();
        for error_rate in [0.0, 1.0] {
            let counts = |&answers: &usize| ModelCounts { answers: answers as f64, wrong: answers as f64 * error_rate };
            let by_model = mean_answers.iter().map(counts).collect();
            let both_wrong = pairs_among(mean_answers.iter().sum()) as f64 * error_rate;
            tasks.push(TaskCounts { by_model, both_wrong, comparable: 0.0, equal: 0.0 });
        }

        let rates = models.iter().map(|&model| pilot.models[model].error_rate).collect();
        let is_binary = has_texts && pilot.is_binary();
        TeamAnswers { seats: team.iter().filter_map(|&model| index_of(model)).collect(), rates, tasks, is_binary }
    }

    /// Fits the pilot as it is.
    pub(crate) fn fit(&self) -> TeamFit {
        // The artificial tasks get no weight, which leaves them out.
        self.fit_weighted(&vec![1.0; self.tasks.len() - TeamAnswers::EXTREMES])
    }

    /// Fits a resample in which each task counts as often as its weight says.
    pub(crate) fn fit_weighted(&self, weights: &[f64]) -> TeamFit {
        let rates = self.error_rates(weights);

        // Sums a count of pairs over all tasks, each scaled as if the task had the mean number of pairs.
        let tasks_with_pairs = self.weighted_sum(weights, |task| if task.pairs() > 0.0 { 1.0 } else { 0.0 });
        let mean_pairs = self.weighted_sum(weights, TaskCounts::pairs) / tasks_with_pairs.max(1.0);
        let sum_over_pairs = |count: &dyn Fn(&TaskCounts) -> f64| {
            self.weighted_sum(weights, |task| count(task) * (mean_pairs / task.pairs().max(1.0)))
        };

        // The correlation is the excess of pairs that are both wrong over what independent errors would give, relative
        // to the product of the standard deviations.
        let both_wrong_if_independent = sum_over_pairs(&|task| task.sum_of_pair_products(&rates));
        let covariance = sum_over_pairs(&|task| task.both_wrong) - both_wrong_if_independent;
        let deviations: Vec<f64> = rates.iter().map(|rate| (rate * (1.0 - rate)).sqrt()).collect();
        let scale = sum_over_pairs(&|task| task.sum_of_pair_products(&deviations));

        let comparable = sum_over_pairs(&|task| task.comparable);
        let equal = sum_over_pairs(&|task| task.equal);
        let learned_options = if comparable > 0.0 {
            // The added 0.5 and 1 keep the share of equal pairs away from 0 and 1 when there are few pairs.
            Some(options_for(((equal + 0.5) / (comparable + 1.0)).max(MIN_EQUAL_SHARE)))
        } else {
            self.is_binary.then_some(1.0)
        };

        TeamFit {
            error_rates: self.seats.iter().map(|&model| rates[model]).collect(),
            learned_correlation: (scale > MIN_SCALE)
                .then(|| (covariance / scale).clamp(MIN_CORRELATION, MAX_CORRELATION)),
            learned_options,
        }
    }

    /// Returns the error rate of each distinct model in a resample. A model without answers in the resample keeps its
    /// rate in the whole pilot.
    fn error_rates(&self, weights: &[f64]) -> Vec<f64> {
        let mut rates = Vec::new();
        for (model, &overall_rate) in self.rates.iter().enumerate() {
            let answered_tasks =
                self.weighted_sum(weights, |task| if task.by_model[model].answers > 0.0 { 1.0 } else { 0.0 });
            let wrong_tasks = self.weighted_sum(weights, |task| {
                let ModelCounts { answers, wrong } = task.by_model[model];
                wrong / answers.max(1.0)
            });
            rates.push(if answered_tasks > 0.0 { wrong_tasks / answered_tasks } else { overall_rate });
        }
        rates
    }

    /// Sums `value` over the tasks, each times its weight. Tasks beyond the end of `weights` are left out.
    fn weighted_sum(&self, weights: &[f64], value: impl Fn(&TaskCounts) -> f64) -> f64 {
        let sampled = self.tasks.iter().zip(weights).filter(|(_, weight)| **weight > 0.0);
        sampled.map(|(task, weight)| weight * value(task)).sum()
    }
}

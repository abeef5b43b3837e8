//! Estimates the accuracy and cost of voting from a pilot: recorded answers of one or more models to a set of tasks.
//!
//! A team is a list of seats, each held by a model. The seats give one answer each in turn, until there are enough
//! votes. For example, five votes of the team `[0, 1]` come from the models 0, 1, 0, 1 and 0.
//!
//! Accuracies are computed in closed form, because the noise of a simulation would be as large as the differences that
//! the advice rests on. Intervals come from resampling the pilot's tasks, with the same resamples for every team.

use std::collections::BTreeMap;

use crate::engine::{Keys, Purpose, key_of};
use crate::scaling::Ranged;
use crate::scaling::stats::quantile;
use crate::scaling::votes::shared_difficulty::{Plurality, right_answers};
use crate::scaling::votes::vote_mixture::{TalliedTasks, TaskMixture, VoteByKind};
use crate::scenario::pilot::{Pilot, PilotQuestion, RetryLog, TeamAnswers, TeamFit};
use crate::table::answers::AnswerUsage;
use crate::team::{Prices, VoteRule};

/// The number of resamples of the pilot's tasks behind each interval.
pub const RESAMPLES: u64 = 200;
/// The accuracy with this many votes stands for the limit that ever more votes approach.
const MANY_VOTES: u32 = 25;
/// Resamples draw the correlation of errors from this range if the pilot does not determine the correlation.
const CORRELATION_RANGE: (f64, f64) = (0.3, 0.8);
/// Resamples draw the number of wrong options from this range if the pilot does not determine that number.
const WRONG_OPTIONS_RANGE: (f64, f64) = (1.0, 5.0);

/// The predicted accuracy and usage of one team under one rule, with one number of votes.
#[derive(Clone)]
pub struct VoteRow {
    /// The model of each seat.
    pub team: Vec<usize>,
    pub rule: VoteRule,
    pub votes: u32,
    /// The mean number of attempts at a task, if the pilot is a log of retries and the rule stops at a right answer.
    pub attempts: Option<f64>,
    /// The share of tasks that end up right, with its 90 % interval.
    pub accuracy: Ranged,
    /// The gain over one answer of the team's most accurate model.
    pub own_gain: Ranged,
    /// A check against the pilot's recorded answers, as a number of votes and their accuracy. The number is `votes`, or
    /// less if the pilot has too few answers to each task.
    pub recorded: Option<(u32, f64)>,
    /// The sum over all answers to one task.
    pub usage: AnswerUsage,
    /// The accuracy of the same team with `MANY_VOTES` votes.
    pub(super) accuracy_with_many_votes: f64,
    /// The accuracy in each resample.
    resampled: Vec<f64>,
}

impl VoteRow {
    /// Returns how much more accurate this row is than another, with a paired 90 % interval.
    pub fn gain_over(&self, other: &VoteRow) -> Ranged {
        with_interval(self.accuracy.estimate - other.accuracy.estimate, differences(&self.resampled, &other.resampled))
    }

    /// Returns the mean number of answers to a task.
    pub fn answers(&self) -> f64 {
        self.attempts.unwrap_or(f64::from(self.votes))
    }

    /// Returns the accuracy that the pilot's recorded answers reach with `votes` votes, if there are enough answers.
    pub fn recorded_accuracy(&self) -> Option<f64> {
        let (votes, accuracy) = self.recorded?;
        (votes == self.votes).then_some(accuracy)
    }
}

/// Rounds an accuracy to ten decimals, so that rounding errors do not make equal accuracies differ.
fn round_accuracy(accuracy: f64) -> f64 {
    (accuracy.clamp(0.0, 1.0) * 1e10).round() / 1e10
}

fn differences(first: &[f64], second: &[f64]) -> Vec<f64> {
    first.iter().zip(second).map(|(a, b)| a - b).collect()
}

/// Gives an estimate the 90 % interval of its resamples, widened if necessary to contain the estimate.
fn with_interval(estimate: f64, mut resampled: Vec<f64>) -> Ranged {
    resampled.sort_by(f64::total_cmp);
    Ranged { estimate, low: quantile(&resampled, 0.05).min(estimate), high: quantile(&resampled, 0.95).max(estimate) }
}

/// The fits of one team to the pilot, or to one resample of it.
struct TeamSample {
    fit: TeamFit,
    /// The fitted mix of easy and hard tasks, if a vote of this team is predicted from it.
    mixture: Option<TaskMixture>,
    /// True if the pilot shows how the wrong answers spread, and the question does not override that.
    knows_spread: bool,
    /// A prediction for more votes than the pilot has answers is uncertain. Its estimated error is multiplied by this
    /// factor, from -1 to 1, and added to the accuracy. The factor is 0 for the pilot itself, and random in a resample.
    extrapolation: f64,
    /// From a log of retries, the share of the tasks that are unsolved after 0, 1, 2, .. attempts; otherwise empty.
    unsolved: Vec<f64>,
}

/// One random reweighting of the pilot's tasks.
struct Resample {
    fit: TeamFit,
    /// How often each task was drawn.
    weights: Vec<f64>,
    /// The value for `TeamSample::extrapolation`.
    extrapolation: f64,
}

/// The accuracy of one number of votes, in the pilot and in each resample.
struct Accuracy {
    estimate: f64,
    resampled: Vec<f64>,
}

/// The fits of one team, from which all its rows are predicted.
struct FittedTeam<'a> {
    seats: &'a [usize],
    /// The attempts at each task, if the pilot is a log of retries.
    log: Option<RetryLog>,
    full_sample: TeamSample,
    resamples: Vec<TeamSample>,
}

impl FittedTeam<'_> {
    /// Returns the accuracy of one answer of the team's most accurate model.
    fn solo_accuracy(&self) -> Accuracy {
        // Models are numbered from the most accurate one.
        let best_seat = (0..self.seats.len()).min_by_key(|&seat| self.seats[seat]).unwrap_or(0);
        let accuracy_in = |sample: &TeamSample| round_accuracy(1.0 - sample.fit.error_rates[best_seat]);
        Accuracy {
            estimate: accuracy_in(&self.full_sample),
            resampled: self.resamples.iter().map(accuracy_in).collect(),
        }
    }

    /// Returns the log of retries if it applies to the rule. Only a rule that stops at a right answer makes retries.
    fn retry_log(&self, rule: VoteRule) -> Option<&RetryLog> {
        if rule == VoteRule::FirstRight { self.log.as_ref() } else { None }
    }

    /// Returns the probability that each of `count` attempts is made, or `None` if the votes are not retries.
    fn attempt_chances(&self, rule: VoteRule, count: u32) -> Option<&[f64]> {
        // An attempt is made if the task is still unsolved after the earlier attempts.
        self.retry_log(rule).map(|_| &self.full_sample.unsolved[..count as usize])
    }
}

/// Predicts the rows of teams from one pilot, and caches the tables that the teams share.
pub(super) struct Estimator<'a> {
    pilot: &'a Pilot,
    question: &'a PilotQuestion,
    prices: Option<Prices>,
    seed: u64,
    plurality: Plurality,
    /// For each number of votes, the outcomes of such a vote on tasks of each difficulty.
    votes_by_size: BTreeMap<u32, VoteByKind>,
}

impl<'a> Estimator<'a> {
    pub(super) fn new(pilot: &'a Pilot, question: &'a PilotQuestion, prices: Option<Prices>, seed: u64) -> Self {
        Estimator { pilot, question, prices, seed, plurality: Plurality::default(), votes_by_size: BTreeMap::new() }
    }

    /// Returns the fit of a team, and its rows by rule, then by votes.
    pub(super) fn rows(&mut self, team: &[usize], votes: &[u32]) -> (TeamFit, Vec<VoteRow>) {
        let log = RetryLog::of(self.pilot, team);
        let (full_sample, resamples) = self.fit_samples(team, votes, log.as_ref());
        let fitted = FittedTeam { seats: team, log, full_sample, resamples };

        let mut rows = Vec::new();
        for &rule in &self.question.rules {
            rows.extend(self.rows_under_rule(&fitted, rule, votes));
        }
        (fitted.full_sample.fit, rows)
    }

    /// Returns one row for each number of votes.
    fn rows_under_rule(&mut self, team: &FittedTeam<'_>, rule: VoteRule, votes: &[u32]) -> Vec<VoteRow> {
        let mut votes_and_many = votes.to_vec();
        votes_and_many.push(MANY_VOTES);
        let estimates = self.accuracies(&team.full_sample, team.seats, rule, &votes_and_many);
        let accuracy_with_many_votes = estimates[votes.len()];
        let accuracies_by_resample: Vec<Vec<f64>> =
            team.resamples.iter().map(|sample| self.accuracies(sample, team.seats, rule, votes)).collect();
        let solo = team.solo_accuracy();
        let checks = match team.retry_log(rule) {
            Some(log) => checks_against_retries(log, &team.full_sample.unsolved, votes),
            None => self.checks_against_answers(team.seats, rule, votes),
        };

        let mut rows = Vec::new();
        for (place, &count) in votes.iter().enumerate() {
            let estimate = estimates[place];
            let resampled: Vec<f64> = accuracies_by_resample.iter().map(|accuracies| accuracies[place]).collect();
            let attempt_chances = team.attempt_chances(rule, count);
            rows.push(VoteRow {
                team: team.seats.to_vec(),
                rule,
                votes: count,
                attempts: attempt_chances.map(|chances| chances.iter().sum()),
                accuracy: with_interval(estimate, resampled.clone()),
                own_gain: with_interval(estimate - solo.estimate, differences(&resampled, &solo.resampled)),
                recorded: checks[place],
                usage: self.usage(team.seats, count, attempt_chances),
                accuracy_with_many_votes,
                resampled,
            });
        }
        rows
    }

    /// Returns `VoteRow::recorded` for each number of votes, by holding the vote among the pilot's recorded answers.
    /// Once the votes outnumber these answers, the last possible check is repeated.
    fn checks_against_answers(&self, team: &[usize], rule: VoteRule, votes: &[u32]) -> Vec<Option<(u32, f64)>> {
        let available_votes = self.pilot.most_recorded_votes(team, votes.last().copied().unwrap_or(1));
        let mut checks = Vec::new();
        let mut latest_check: Option<(u32, f64)> = None;
        for &count in votes {
            let votes_to_check = count.min(available_votes);
            let votes_last_checked = latest_check.map_or(0, |(votes, _)| votes);
            if votes_to_check > votes_last_checked {
                let accuracy = self.pilot.recorded_vote(team, rule, votes_to_check);
                latest_check = accuracy.map(|accuracy| (votes_to_check, round_accuracy(accuracy)));
            }
            checks.push(latest_check);
        }
        checks
    }

    /// Fits the pilot, and each resample of its tasks.
    fn fit_samples(&self, team: &[usize], votes: &[u32], log: Option<&RetryLog>) -> (TeamSample, Vec<TeamSample>) {
        let answers = TeamAnswers::new(self.pilot, team);
        let tasks = self.pilot.tasks();
        let question = self.question;
        let fit = answers.fit();

        // The mixture is fitted only if the pilot determines how the answers are correlated, and some vote will use it.
        let knows_correlation = question.correlation.is_none() && fit.learned_correlation.is_some();
        let is_single_answer = votes == [1];
        let has_mixture =
            knows_correlation && !is_single_answer && question.rules.iter().any(|&rule| suits_mixture(team, rule));
        let tallies = has_mixture.then(|| TalliedTasks::new(&self.pilot.tallies(team)));
        let knows_spread = fit.learned_options.is_some() && question.options.is_none();
        let most_votes = votes.iter().copied().fold(MANY_VOTES, u32::max) as usize;

        let sample = |fit, weights: &[f64], extrapolation| TeamSample {
            fit,
            unsolved: log.map_or_default(|log| log.unsolved(weights, most_votes, question.correlation, extrapolation)),
            mixture: tallies.as_ref().map(|tallies| tallies.fit(weights)),
            knows_spread,
            extrapolation,
        };

        let full_sample = sample(fit, &vec![1.0; tasks], 0.0);
        let mut resamples = Vec::new();
        for number in 0..RESAMPLES {
            let Resample { fit, weights, extrapolation } = self.resample(&answers, number);
            resamples.push(sample(fit, &weights, extrapolation));
        }
        (full_sample, resamples)
    }

    /// Draws the resample with this number, and fits it.
    fn resample(&self, answers: &TeamAnswers, number: u64) -> Resample {
        let tasks = self.pilot.tasks();
        let mut draws = Keys::new(self.seed, number).stream(Purpose::Choice, key_of("pilot"));

        // Two made-up extreme tasks follow the recorded ones, so that a small pilot without a single hard task does not
        // claim that there are none. Together they count as one more task.
        let draw_count = tasks + 1;
        let mut weights = vec![0.0; tasks + TeamAnswers::EXTREMES];
        for _ in 0..draw_count {
            let task = draws.below(draw_count as u32) as usize;
            let is_recorded = task < tasks;
            let index = if is_recorded { task } else { tasks + draws.below(TeamAnswers::EXTREMES as u32) as usize };
            weights[index] += 1.0;
        }

        let mut fit = answers.fit_weighted(&weights);
        let mut draw_within = |(low, high): (f64, f64)| low + (high - low) * draws.uniform();
        let correlation = draw_within(CORRELATION_RANGE);
        let options = draw_within(WRONG_OPTIONS_RANGE);
        let extrapolation = draw_within((-1.0, 1.0));

        // The random values stand in only for what the resample does not determine.
        fit.learned_correlation.get_or_insert(correlation);
        fit.learned_options.get_or_insert(options);
        Resample { fit, weights, extrapolation }
    }

    /// Returns the accuracy of a team for each number of votes.
    fn accuracies(&mut self, sample: &TeamSample, team: &[usize], rule: VoteRule, votes: &[u32]) -> Vec<f64> {
        if rule == VoteRule::FirstRight && !sample.unsolved.is_empty() {
            return votes.iter().map(|&count| round_accuracy(1.0 - sample.unsolved[count as usize])).collect();
        }

        match &sample.mixture {
            Some(mixture) if suits_mixture(team, rule) => {
                votes.iter().map(|&count| self.accuracy_from_mixture(sample, mixture, rule, count)).collect()
            }
            _ => self.accuracies_from_correlation(&sample.fit, rule, votes),
        }
    }

    /// Predicts each vote from the error rates of the seats and the correlation of their errors.
    fn accuracies_from_correlation(&mut self, fit: &TeamFit, rule: VoteRule, votes: &[u32]) -> Vec<f64> {
        let correlation = self.question.correlation.unwrap_or(fit.correlation());
        let distributions = right_answers(&fit.error_rates, correlation, votes);
        distributions.iter().map(|right_counts| round_accuracy(self.accuracy_of(right_counts, fit, rule))).collect()
    }

    /// Predicts a vote of `count` answers from the fitted mix of easy and hard tasks.
    fn accuracy_from_mixture(&mut self, sample: &TeamSample, mixture: &TaskMixture, rule: VoteRule, count: u32) -> f64 {
        let vote = self.votes_by_size.entry(count).or_insert_with(|| VoteByKind::new(count));
        let fitted_accuracy = if rule == VoteRule::Plurality && sample.knows_spread {
            vote.plurality(mixture)
        } else {
            let right_counts = vote.right_answers(mixture);
            self.accuracy_of(&right_counts, &sample.fit, rule)
        };

        // The seats that take part in this vote may be more or less accurate than the mixture's mean answer.
        let error_sum: f64 = sample.fit.error_rates.iter().cycle().take(count as usize).sum();
        let recorded_mean = 1.0 - error_sum / f64::from(count);
        let scaled = rescale_accuracy(fitted_accuracy, mixture.mean(), recorded_mean);
        round_accuracy(scaled + sample.extrapolation * mixture.extrapolation_error(count))
    }

    /// Returns the accuracy of a vote. `right_counts[k]` is the probability that exactly `k` of its answers are right.
    fn accuracy_of(&mut self, right_counts: &[f64], fit: &TeamFit, rule: VoteRule) -> f64 {
        if rule == VoteRule::FirstRight {
            return 1.0 - right_counts[0];
        }
        let wrong_options = self.question.options.unwrap_or(fit.options());
        self.plurality.accuracy(right_counts, wrong_options)
    }

    /// Returns the usage of all answers to one task. If the votes are retries, `attempt_chances` has the probability of
    /// each attempt.
    fn usage(&self, team: &[usize], votes: u32, attempt_chances: Option<&[f64]>) -> AnswerUsage {
        let seats = team.iter().cycle().take(votes as usize).map(|&model| self.pilot.models[model].usage);
        let mut usage = AnswerUsage::combined(&seats.collect::<Vec<_>>(), |values| values.into_iter().sum());
        let model = &self.pilot.models[team[0]];
        if let (Some(attempt_chances), Some(retry)) = (attempt_chances, &model.retry_usage) {
            // The first attempt is always made. Only the later ones are retries.
            usage = retry.total(model.usage, &attempt_chances[1..]);
        }
        if let Some(prices) = &self.prices {
            usage.cost = Pilot::cost_of(&usage, prices);
        }
        usage
    }
}

/// Returns `VoteRow::recorded` for each number of attempts, from a log of retries. `unsolved[k]` is the share of the
/// tasks that are unsolved after `k` attempts.
fn checks_against_retries(log: &RetryLog, unsolved: &[f64], votes: &[u32]) -> Vec<Option<(u32, f64)>> {
    let mut checks = Vec::new();
    for &count in votes {
        let logged_attempts = log.recorded.min(count as usize);
        checks.push(Some((logged_attempts as u32, round_accuracy(1.0 - unsolved[logged_attempts]))));
    }
    checks
}

/// Adjusts the accuracy of a vote for seats whose single answers have the accuracy `recorded_mean`, where the fit has
/// `fitted_mean`. Better seats shrink the error rate and worse seats shrink the accuracy, so the result stays within 0
/// and 1.
fn rescale_accuracy(fitted_accuracy: f64, fitted_mean: f64, recorded_mean: f64) -> f64 {
    if recorded_mean > fitted_mean {
        1.0 - (1.0 - fitted_accuracy) * (1.0 - recorded_mean) / (1.0 - fitted_mean)
    } else {
        fitted_accuracy * recorded_mean / fitted_mean
    }
}

/// Returns true if the mixture of tasks should predict this vote: a plurality vote, or any vote of several models. The
/// best of several answers of one model is predicted better by `accuracies_from_correlation`.
fn suits_mixture(team: &[usize], rule: VoteRule) -> bool {
    rule == VoteRule::Plurality || team.iter().any(|&model| model != team[0])
}

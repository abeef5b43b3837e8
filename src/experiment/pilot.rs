//! How many votes of which model or mix to use, according to a pilot.
//!
//! Accuracies are computed in closed form, because the noise of a simulation would be as large as the differences that
//! the advice rests on. Intervals come from resampling the pilot's tasks, with the same resamples for every team.

use crate::engine::{Keys, Purpose, key_of};
use crate::problem::Problems;
use crate::scaling::Ranged;
use crate::scaling::shared_difficulty::{Plurality, right_answers};
use crate::scaling::stats::quantile;
use crate::scenario::ScenarioFile;
use crate::scenario::pilot::{Pilot, PilotQuestion, TeamAnswers, TeamFit};
use crate::table::answers::AnswerUsage;
use crate::team::{Prices, VoteRule};

pub(crate) const RESAMPLES: u64 = 200;
/// A smaller gain in accuracy is not worth any votes.
pub(crate) const POINT: f64 = 0.01;
/// The advice gives up at most this much accuracy, and at most a third of the gain, to save votes.
const TOLERANCE: f64 = 2.0 * POINT;
/// Where the pilot cannot tell, resamples draw the correlation and the wrong options from these ranges.
const CORRELATIONS: (f64, f64) = (0.3, 0.8);
const OPTIONS: (f64, f64) = (1.0, 5.0);

pub(crate) struct PilotSweep<'a> {
    pub(crate) pilot: &'a Pilot,
    pub(crate) question: PilotQuestion,
    /// The parameters of each team of the question.
    pub(crate) fits: Vec<TeamFit>,
    /// By team, then by rule, then by votes.
    pub(crate) rows: Vec<VoteRow>,
    /// One answer of the most accurate model in any of the teams.
    pub(crate) single: VoteRow,
    /// True if the scenario's prices replace the costs of the pilot.
    pub(crate) has_given_prices: bool,
}

pub(crate) struct VoteRow {
    /// The model of each seat.
    pub(crate) team: Vec<usize>,
    pub(crate) rule: VoteRule,
    pub(crate) votes: u32,
    /// The share of tasks that end up right, with its 90 % interval.
    pub(crate) accuracy: Ranged,
    /// The sum over all answers to one task.
    pub(crate) usage: AnswerUsage,
    /// The accuracy in each resample.
    resampled: Vec<f64>,
}

impl VoteRow {
    /// Returns how much more accurate it is than another row, with a paired 90 % interval.
    pub(crate) fn gain_over(&self, other: &VoteRow) -> Ranged {
        let gains = self.resampled.iter().zip(&other.resampled).map(|(own, other)| own - other).collect();
        ranged(self.accuracy.estimate - other.accuracy.estimate, gains)
    }
}

fn ranged(estimate: f64, mut resampled: Vec<f64>) -> Ranged {
    resampled.sort_by(f64::total_cmp);
    Ranged { estimate, low: quantile(&resampled, 0.05).min(estimate), high: quantile(&resampled, 0.95).max(estimate) }
}

impl<'a> PilotSweep<'a> {
    /// Answers a question with the seed of the pilot's scenario, and with its prices if it states any.
    pub(crate) fn of(
        file: &ScenarioFile,
        pilot: &'a Pilot,
        question: PilotQuestion,
    ) -> Result<PilotSweep<'a>, Problems> {
        let prices = file.root().key("prices").map(|_| file.scenario()).transpose()?.map(|it| it.prices);
        let seed = file.seed();
        let mut estimator = Estimator { pilot, question: &question, prices, seed, plurality: Plurality::default() };
        let (mut fits, mut rows) = (Vec::new(), Vec::new());
        for team in &question.teams {
            // With fewer votes, a default mix would repeat a smaller team.
            let fewest = if question.is_open { team.len() } else { 1 };
            let votes: Vec<u32> = question.votes.iter().copied().filter(|&votes| votes as usize >= fewest).collect();
            let (fit, own) = estimator.rows(team, &votes);
            fits.push(fit);
            rows.extend(own);
        }
        let best = question.teams.iter().flatten().copied().min().unwrap_or(0);
        let single = estimator.rows(&[best], &[1]).1.swap_remove(0);
        Ok(PilotSweep { pilot, question, fits, rows, single, has_given_prices: prices.is_some() })
    }

    /// Returns the rows of one team under one rule.
    pub(crate) fn curve(&self, team: &[usize], rule: VoteRule) -> Vec<&VoteRow> {
        self.rows.iter().filter(|row| row.team == team && row.rule == rule).collect()
    }

    /// Returns the advised team: the most accurate model, unless the paired resamples favour another team.
    ///
    /// Taking the highest prediction does worse, because it rewards the luckiest estimate of the correlation.
    pub(crate) fn advised_team(&self, rule: VoteRule) -> &[usize] {
        let teams = || self.question.teams.iter().map(Vec::as_slice);
        let error_rate =
            |team: &[usize]| team.iter().map(|&it| self.pilot.models[it].error_rate).sum::<f64>() / team.len() as f64;
        let first = teams().min_by(|a, b| error_rate(a).total_cmp(&error_rate(b))).unwrap_or_default();
        let curve = self.curve(first, rule);
        let to_beat = self.advised_votes(first, rule).unwrap_or(&self.single).accuracy.estimate;
        let is_better = |row: &&VoteRow| {
            let same_votes = curve.iter().find(|it| it.votes == row.votes);
            row.accuracy.estimate > to_beat && same_votes.is_some_and(|other| row.gain_over(other).low > 0.0)
        };
        let better = teams().filter_map(|team| self.advised_votes(team, rule)).filter(is_better);
        better.max_by(|a, b| a.accuracy.estimate.total_cmp(&b.accuracy.estimate)).map_or(first, |row| &row.team)
    }

    /// Returns the advised row, which may be the single answer.
    pub(crate) fn advised(&self, rule: VoteRule) -> &VoteRow {
        self.advised_votes(self.advised_team(rule), rule).unwrap_or(&self.single)
    }

    /// Returns the row of another team that is predicted to be much more accurate than any of the advised team.
    pub(crate) fn unproven_rival(&self, rule: VoteRule) -> Option<&VoteRow> {
        let own = self.curve(self.advised_team(rule), rule);
        let top = own.iter().map(|row| row.accuracy.estimate).fold(self.single.accuracy.estimate, f64::max);
        let rivals = self.rows.iter().filter(|row| row.rule == rule && row.accuracy.estimate > top + TOLERANCE);
        rivals.max_by(|a, b| a.accuracy.estimate.total_cmp(&b.accuracy.estimate))
    }

    /// Returns the fewest votes of a team that bring most of its gain, or `None` if it gains less than a point.
    fn advised_votes(&self, team: &[usize], rule: VoteRule) -> Option<&VoteRow> {
        let curve = self.curve(team, rule);
        let top = curve.iter().map(|row| row.accuracy.estimate).fold(0.0, f64::max);
        let gain = top - self.single.accuracy.estimate;
        curve.into_iter().find(|row| gain >= POINT && row.accuracy.estimate >= top - TOLERANCE.min(gain / 3.0))
    }
}

struct Estimator<'a> {
    pilot: &'a Pilot,
    question: &'a PilotQuestion,
    prices: Option<Prices>,
    seed: u64,
    plurality: Plurality,
}

impl Estimator<'_> {
    fn rows(&mut self, team: &[usize], votes: &[u32]) -> (TeamFit, Vec<VoteRow>) {
        let answers = TeamAnswers::new(self.pilot, team);
        let fit = answers.fit();
        let estimates = self.accuracies(&fit, votes);
        let resamples: Vec<Vec<f64>> =
            (0..RESAMPLES).map(|resample| self.accuracies(&self.resample(&answers, resample), votes)).collect();
        let points = self.question.rules.iter().flat_map(|&rule| votes.iter().map(move |&votes| (rule, votes)));
        let row = |(place, (rule, votes)): (usize, (VoteRule, u32))| {
            let resampled: Vec<f64> = resamples.iter().map(|accuracies| accuracies[place]).collect();
            let accuracy = ranged(estimates[place], resampled.clone());
            VoteRow { team: team.to_vec(), rule, votes, accuracy, usage: self.usage(team, votes), resampled }
        };
        (fit, points.enumerate().map(row).collect())
    }

    /// Fits one resample of the tasks. The two extreme tasks together are drawn as often as one recorded task.
    fn resample(&self, answers: &TeamAnswers, number: u64) -> TeamFit {
        let mut draws = Keys::new(self.seed, number).stream(Purpose::Choice, key_of("pilot"));
        let tasks = self.pilot.tasks();
        let mut weights = vec![0.0; tasks + TeamAnswers::EXTREMES];
        for _ in 0..=tasks {
            let task = draws.below(tasks as u32 + 1) as usize;
            weights[if task < tasks { task } else { task + draws.below(2) as usize }] += 1.0;
        }
        let mut fit = answers.fit_weighted(&weights);
        let [correlation, options] = [CORRELATIONS, OPTIONS].map(|(low, high)| low + (high - low) * draws.uniform());
        fit.learned_correlation.get_or_insert(correlation);
        fit.learned_options.get_or_insert(options);
        fit
    }

    /// Returns the accuracies by rule, then by votes.
    fn accuracies(&mut self, fit: &TeamFit, votes: &[u32]) -> Vec<f64> {
        let options = self.question.options.unwrap_or(fit.options());
        let counts = right_answers(&fit.error_rates, self.question.correlation.unwrap_or(fit.correlation()), votes);
        let mut accuracies = Vec::new();
        for &rule in &self.question.rules {
            for right in &counts {
                let is_tested = rule == VoteRule::FirstRight;
                let accuracy = if is_tested { 1.0 - right[0] } else { self.plurality.accuracy(right, options) };
                accuracies.push(accuracy.clamp(0.0, 1.0));
            }
        }
        accuracies
    }

    fn usage(&self, team: &[usize], votes: u32) -> AnswerUsage {
        let seats = team.iter().cycle().take(votes as usize).map(|&model| self.pilot.models[model].usage);
        let mut usage = AnswerUsage::combined(&seats.collect::<Vec<_>>(), |values| values.into_iter().sum());
        if let Some(prices) = self.prices {
            usage.cost = usage.cost_at(prices.input, prices.output);
        }
        usage
    }
}

//! Predicts the accuracy of voting for every team, rule and number of votes that the user asks about, and advises one
//! team for each rule. The predictions come from a pilot: recorded answers of models to a set of tasks.

use crate::experiment::pilot::estimate::{Estimator, VoteRow};
use crate::experiment::pilot::policy::VoteAdvice;
use crate::problem::Problems;
use crate::scenario::ScenarioFile;
use crate::scenario::pilot::{Pilot, PilotQuestion, TeamFit};
use crate::team::VoteRule;

/// The predictions and the advice for one question.
pub struct PilotSweep<'a> {
    pub pilot: &'a Pilot,
    pub question: PilotQuestion,
    /// The parameters of each team of the question.
    pub fits: Vec<TeamFit>,
    /// By team, then by rule, then by votes.
    pub rows: Vec<VoteRow>,
    /// One answer of the most accurate model in any of the teams.
    pub single: VoteRow,
    /// One for each rule of the question.
    pub advice: Vec<VoteAdvice>,
    /// True if the scenario's prices replace the costs of the pilot.
    pub has_given_prices: bool,
}

impl<'a> PilotSweep<'a> {
    /// Answers a question with the seed of the pilot's scenario, and with its prices if it states any.
    pub fn of(file: &ScenarioFile, pilot: &'a Pilot, question: PilotQuestion) -> Result<PilotSweep<'a>, Problems> {
        let prices = if file.root().key("prices").is_some() { Some(file.scenario()?.prices) } else { None };
        let mut estimator = Estimator::new(pilot, &question, prices, file.seed());

        let mut fits = Vec::new();
        let mut rows = Vec::new();
        for team in &question.teams {
            // If the user chose no team, the default teams are compared. With fewer votes than seats, such a team would
            // repeat a smaller one.
            let fewest = if question.is_open { team.len() } else { 1 };
            let votes: Vec<u32> = question.votes.iter().copied().filter(|&votes| votes as usize >= fewest).collect();
            let (fit, team_rows) = estimator.rows(team, &votes);
            fits.push(fit);
            rows.extend(team_rows);
        }

        // Models are numbered from the most accurate one.
        let best_model = question.teams.iter().flatten().copied().min().unwrap_or(0);
        let (_, mut single_answer_rows) = estimator.rows(&[best_model], &[1]);
        let single = single_answer_rows.swap_remove(0);
        let advice = question.rules.iter().map(|&rule| VoteAdvice::new(pilot, &rows, &single, rule)).collect();
        Ok(PilotSweep { pilot, question, fits, rows, single, advice, has_given_prices: prices.is_some() })
    }

    /// Returns the rows of one team under one rule.
    pub fn curve(&self, team: &[usize], rule: VoteRule) -> Vec<&VoteRow> {
        self.rows.iter().filter(|row| row.team == team && row.rule == rule).collect()
    }

    /// Returns the advice under one of the question's rules.
    pub fn advice_for(&self, rule: VoteRule) -> &VoteAdvice {
        self.advice.iter().find(|advice| advice.rule == rule).unwrap_or(&self.advice[0])
    }

    /// Returns the advised row, which may be a single answer.
    pub fn advised(&self, rule: VoteRule) -> &VoteRow {
        &self.advice_for(rule).row
    }
}

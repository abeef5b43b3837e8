//! Estimates the share of tasks that stay unsolved after each attempt, from a log of attempts until success.
//!
//! For the attempts that the log covers, the recorded shares are used, since feedback can make a retry better than a
//! first try. Later attempts are extrapolated from the retries alone.
//!
//! The extrapolation assumes that the success chance of a retry varies between tasks as a beta distribution. Easy tasks
//! drop out first, so retry number `k`, from 0, solves `h * w / (w + k)` of the remaining tasks. Here `h` is the share
//! that the first retry solves. The concentration `w` is the sum of the distribution's two parameters: the larger it
//! is, the more alike the tasks are.

use crate::engine::math;
use crate::scenario::pilot::answers::Pilot;

/// The centre of the prior of the concentration. It corresponds to a correlation of 1/3 between the retries of a task.
const USUAL_CONCENTRATION: f64 = 2.0;
/// The standard deviation of the logarithm of the concentration, before any retry is seen.
const CONCENTRATION_LOG_SD: f64 = 0.7;
/// Keeps a correlation away from 0 and 1, where the concentration would be infinite or zero.
const CORRELATION_MARGIN: f64 = 1e-6;

/// How one task went.
#[derive(Clone, Copy)]
struct TaskOutcome {
    /// The number of attempts, up to and including the first right one.
    attempts: usize,
    is_solved: bool,
}

/// The totals of all first attempts, or of all second attempts, and so on.
#[derive(Clone, Copy, Default)]
struct AttemptTotals {
    /// The number of tasks that got this attempt.
    tried: f64,
    /// The number of tasks that this attempt solved.
    solved: f64,
}

/// The attempts of one model.
pub(crate) struct RetryLog {
    /// The tasks of the pilot, followed by the two extreme tasks of [`TeamAnswers`](super::TeamAnswers).
    tasks: Vec<TaskOutcome>,
    /// The number of attempts that the log covers. The log covers an attempt if at least half of the tasks that were
    /// still unsolved got that attempt.
    pub(crate) recorded: usize,
}

impl RetryLog {
    /// Returns `None` unless the team is one model that retried until it was right.
    pub(crate) fn of(pilot: &Pilot, team: &[usize]) -> Option<RetryLog> {
        let model = pilot.retrying_model(team)?;
        let mut tasks = Vec::new();
        for answers in &pilot.tasks {
            let mut of_model = answers.iter().filter(|answer| answer.model == model);
            let answer_count = of_model.clone().count();
            tasks.push(match of_model.position(|answer| answer.is_right) {
                Some(index) => TaskOutcome { attempts: index + 1, is_solved: true },
                None => TaskOutcome { attempts: answer_count, is_solved: false },
            });
        }

        let longest = tasks.iter().map(|task| task.attempts).max()?;
        let recorded = (1..=longest).take_while(|&attempt| is_recorded(&tasks, attempt)).count();
        // The two extreme tasks: one is solved at once, and the other never.
        tasks.push(TaskOutcome { attempts: 1, is_solved: true });
        tasks.push(TaskOutcome { attempts: recorded, is_solved: false });
        Some(RetryLog { tasks, recorded })
    }

    /// Returns the share of the tasks that are unsolved after 0 to `most` attempts.
    ///
    /// Each task counts as often as `counts` says. `correlation` replaces the fitted correlation between retries.
    ///
    /// `shift`, from -1 to 1, moves the extrapolation from pessimistic to optimistic. It moves the prior of
    /// the concentration, and it is the least number of tasks that the retries are taken to have solved.
    pub(crate) fn unsolved(&self, counts: &[f64], most: usize, correlation: Option<f64>, shift: f64) -> Vec<f64> {
        let attempts = self.totals_by_attempt(counts);
        let retries = &attempts[1..];
        let concentration = match correlation {
            Some(correlation) => concentration_for(correlation),
            None => fit_concentration(retries, shift),
        };

        // A log in which no retry helped does not prove that none can, so a positive `shift` is a floor.
        let solved_by_retries = retries.iter().map(|retry| retry.solved).sum::<f64>().max(shift);
        let first_retry_share = solved_by_retries / exposure(retries, concentration).max(1.0);

        let mut unsolved = vec![1.0];
        for attempt in 0..most {
            // Attempt 0 is the first try, so attempt 1 is retry 0.
            let retry = attempt.saturating_sub(1);
            let solved_share = match attempts.get(attempt) {
                Some(totals) if attempt < self.recorded && totals.tried > 0.0 => totals.solved / totals.tried,
                _ => (first_retry_share * decay(concentration, retry)).min(1.0),
            };
            unsolved.push(unsolved[attempt] * (1.0 - solved_share));
        }
        unsolved
    }

    /// Returns the totals of the first attempts, the second attempts, and so on. Each task counts as `counts` says.
    fn totals_by_attempt(&self, counts: &[f64]) -> Vec<AttemptTotals> {
        let longest = self.tasks.iter().map(|task| task.attempts).max().unwrap_or(0);
        let mut totals = vec![AttemptTotals::default(); longest];
        for (task, count) in self.tasks.iter().zip(counts).filter(|(task, _)| task.attempts > 0) {
            for attempt in &mut totals[..task.attempts] {
                attempt.tried += count;
            }
            if task.is_solved {
                totals[task.attempts - 1].solved += count;
            }
        }
        totals
    }
}

/// Returns true if at least as many tasks got this attempt, counted from 1, as were given up before it.
fn is_recorded(tasks: &[TaskOutcome], attempt: usize) -> bool {
    let continued = tasks.iter().filter(|task| task.attempts >= attempt).count();
    let given_up = tasks.iter().filter(|task| (1..attempt).contains(&task.attempts) && !task.is_solved).count();
    continued > 0 && continued >= given_up
}

/// Returns the concentration `w` that gives this correlation between retries, which is `1 / (w + 1)`.
fn concentration_for(correlation: f64) -> f64 {
    1.0 / correlation.clamp(CORRELATION_MARGIN, 1.0 - CORRELATION_MARGIN) - 1.0
}

/// Returns the success chance of a retry, counted from 0, relative to the chance of the first retry.
fn decay(concentration: f64, retry: usize) -> f64 {
    concentration / (concentration + retry as f64)
}

/// Returns the number of first retries that would be expected to solve as many tasks as all these retries.
fn exposure(retries: &[AttemptTotals], concentration: f64) -> f64 {
    retries.iter().enumerate().map(|(retry, totals)| totals.tried * decay(concentration, retry)).sum()
}

/// A possible value of the concentration, and how well it explains the log.
struct TriedConcentration {
    concentration: f64,
    log_posterior: f64,
}

/// Returns the most probable concentration, given which retries solved tasks.
fn fit_concentration(retries: &[AttemptTotals], shift: f64) -> f64 {
    // Search from -4 to 4 standard deviations of the prior, in steps of a quarter.
    let candidates = (-16..=16).map(|step| candidate_at(retries, f64::from(step) / 4.0, shift));
    let best = candidates.max_by(|a, b| a.log_posterior.total_cmp(&b.log_posterior));
    best.map_or(USUAL_CONCENTRATION, |best| best.concentration)
}

/// Returns the candidate that lies `deviation` standard deviations from the centre of the prior.
/// A `shift` of 1 moves the centre by two standard deviations.
fn candidate_at(retries: &[AttemptTotals], deviation: f64, shift: f64) -> TriedConcentration {
    let concentration = USUAL_CONCENTRATION * math::exp(CONCENTRATION_LOG_SD * (deviation + 2.0 * shift));
    let total_exposure = exposure(retries, concentration);
    let successful = retries.iter().enumerate().filter(|(_, totals)| totals.solved > 0.0);
    let log_likelihood: f64 =
        successful.map(|(retry, totals)| totals.solved * math::ln(decay(concentration, retry) / total_exposure)).sum();
    TriedConcentration { concentration, log_posterior: log_likelihood - deviation * deviation / 2.0 }
}

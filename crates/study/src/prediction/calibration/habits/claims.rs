//! Learns how often an agent leaves a claimed task unfinished, forgets it, and later remembers it.
//!
//! A claim is unfinished if the call that makes it does not also complete a new task. Only runs in which agents claim
//! their tasks are counted.

use crate::prediction::calibration::Demonstration;
use crate::prediction::calibration::habits::tally::{HELD, OPEN, READY, Tally, among};
use crate::team::{Habits, RecordedCall};

/// A claim that is still open after so many further calls counts as forgotten.
const PATIENCE: usize = 3;

#[derive(Default)]
struct Counts {
    /// Of the calls that claim a task, those that leave it unfinished.
    unfinished: Tally,
    /// Of the unfinished claims of single agents, those that are forgotten.
    forgotten_alone: Tally,
    /// Of the unfinished claims in teams, those that are forgotten.
    forgotten_in_teams: Tally,
    /// The sum of 1 - 1/n over the unfinished claims in teams, where n is the team size.
    crowding: f64,
    /// Of the calls that could have remembered a forgotten claim, those that did.
    recalled: Tally,
}

/// Sets the four habits that describe unfinished claims.
pub(super) fn count(habits: &mut Habits, runs: &[&Demonstration]) {
    let mut counts = Counts::default();
    for run in runs.iter().filter(|run| !run.is_dealt) {
        for calls in &run.trajectories {
            counts.add_agent(calls, run.agents);
        }
    }

    habits.reply.unfinished = counts.unfinished.share();
    habits.reply.orphan = counts.forgotten_alone.share();
    // In a team of n agents, a claim is forgotten with the probability `orphan + confusion * (1 - 1/n)`.
    let forgotten_beyond_orphan =
        counts.forgotten_in_teams.part - habits.reply.orphan * counts.forgotten_in_teams.whole;
    habits.reply.confusion = Tally { part: forgotten_beyond_orphan, whole: counts.crowding }.share();
    habits.reply.recall = counts.recalled.share();
}

impl Counts {
    fn add_agent(&mut self, calls: &[RecordedCall], agents: u32) {
        for (index, call) in calls.iter().enumerate().filter(|(_, call)| among(&call.claims, READY) > 0) {
            let is_unfinished = among(&call.completes, OPEN) == 0;
            self.unfinished.note(is_unfinished);
            if is_unfinished {
                self.follow_claim(&calls[index + 1..], agents);
            }
        }
    }

    /// Follows an unfinished claim through the `later` calls of its agent.
    fn follow_claim(&mut self, later: &[RecordedCall], agents: u32) {
        let completed_in = later.iter().position(|call| among(&call.completes, HELD) > 0);
        let calls_while_open = completed_in.unwrap_or(later.len());
        let is_forgotten = calls_while_open >= PATIENCE;
        if completed_in.is_none() && !is_forgotten {
            // The run ended too early to tell.
            return;
        }

        if agents == 1 {
            self.forgotten_alone.note(is_forgotten);
        } else {
            self.forgotten_in_teams.note(is_forgotten);
            self.crowding += 1.0 - 1.0 / f64::from(agents);
        }
        if is_forgotten {
            let is_recalled = completed_in.is_some();
            // Each call after the claim was forgotten is a chance to remember it, including the call that does.
            let missed_chances = calls_while_open - PATIENCE;
            let chances = if is_recalled { missed_chances + 1 } else { missed_chances };
            self.recalled.add(is_recalled, chances as f64);
        }
    }
}

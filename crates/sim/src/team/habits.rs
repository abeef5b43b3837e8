//! Habits: the few dozen numbers from which the replies of an agent are drawn, and their names in files.

use crate::team::CallModel;

/// How the agents of one model work at a task board.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Habits {
    /// What a reply does.
    pub reply: ReplyHabits,
    /// Time and tokens of a call.
    pub call: CallModel,
}

/// What the replies of an agent do. By default, each reply completes one task.
///
/// The fields are named after the keys of the section `habits` (see `scenario/keys/habits.rs`).
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct ReplyHabits {
    /// The probability that a reply that writes files also runs the tests.
    pub tested: f64,
    /// The seconds of a test run, unless the scenario has a resource named `tests`.
    pub test_s: f64,
    /// The probability that a test run fails. A failure does not reject the work.
    pub test_fails: f64,
    /// The probability that the reply after a failed test is a fix, which rewrites files.
    pub fixes: f64,
    /// The share of the agent's files that a fix rewrites. A fix rewrites at least one file.
    pub fix_share: f64,
    /// The probability that a reply with a fix does nothing else.
    pub fix_only: f64,
    /// The probability that a reply leaves its newly claimed tasks for the next reply.
    pub unfinished: f64,
    /// The probability that an agent that works alone forgets its unfinished claims.
    pub orphan: f64,
    /// How much a team raises the probability `orphan`: see `Habits::forgets`.
    pub confusion: f64,
    /// The probability per call that an agent remembers its forgotten claims.
    pub recall: f64,
    /// The share of runs in which claiming, writing and completing a task take separate calls.
    pub micro: f64,
    /// The share of agents that take all their assigned tasks at once.
    pub batch_assigned: f64,
    /// The share of agents that claim all ready tasks at once.
    pub batch_claiming: f64,
    /// The probability per call that an agent changes from single tasks to batches.
    pub widens: f64,
    /// The probability that a batch also writes and claims tasks whose dependencies are still open.
    pub ahead: f64,
    /// The number of extra files for each task with open dependencies, in a team whose tasks are assigned.
    pub helpers: f64,
}

impl Habits {
    /// Returns the values with their keys in scenario files. Of the call model, only the times, their spreads and the
    /// output speed are included.
    pub fn values_mut(&mut self) -> [(&'static str, &mut f64); 24] {
        [
            ("tested", &mut self.reply.tested),
            ("test_s", &mut self.reply.test_s),
            ("test_fails", &mut self.reply.test_fails),
            ("fixes", &mut self.reply.fixes),
            ("fix_share", &mut self.reply.fix_share),
            ("fix_only", &mut self.reply.fix_only),
            ("unfinished", &mut self.reply.unfinished),
            ("orphan", &mut self.reply.orphan),
            ("confusion", &mut self.reply.confusion),
            ("recall", &mut self.reply.recall),
            ("micro", &mut self.reply.micro),
            ("batch_assigned", &mut self.reply.batch_assigned),
            ("batch_claiming", &mut self.reply.batch_claiming),
            ("widens", &mut self.reply.widens),
            ("ahead", &mut self.reply.ahead),
            ("helpers", &mut self.reply.helpers),
            ("cap_s", &mut self.call.longest_s),
            ("idle_s", &mut self.call.idle_s),
            ("base_s", &mut self.call.base_s),
            ("per_file_s", &mut self.call.per_file_s),
            ("sigma_small", &mut self.call.spread_small),
            ("sigma_large", &mut self.call.spread_large),
            ("sigma_size", &mut self.call.run_effect_sd),
            ("tokens_per_second", &mut self.call.tokens_per_second),
        ]
    }

    /// Returns the probability that an agent in a team of `workers` forgets the claims that it left unfinished.
    ///
    /// The effect of `confusion` grows with the team: none for one worker, half for two, and nearly all for many.
    pub fn forgets(&self, workers: usize) -> f64 {
        let share_of_others = 1.0 - 1.0 / workers as f64;
        self.reply.orphan + self.reply.confusion * share_of_others
    }

    /// Returns the call model, with the number of files that fit into a reply.
    pub(super) fn call_model(&self) -> CallModel {
        CallModel { files_a_reply: self.files_per_reply(), ..self.call }
    }

    /// Returns how many files of mean size fit into a reply.
    pub(crate) fn files_per_reply(&self) -> f64 {
        let CallModel { longest_s, base_s, per_file_s, .. } = self.call;
        let has_time_limit = longest_s > 0.0;
        if !has_time_limit {
            return f64::INFINITY;
        }
        let seconds_for_files = (longest_s - base_s).max(0.0);
        // The lower bound avoids a division by zero.
        seconds_for_files / per_file_s.max(f64::EPSILON)
    }
}

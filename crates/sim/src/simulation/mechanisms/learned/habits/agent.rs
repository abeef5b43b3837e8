//! The style of an agent with habits in one run, and the time and tokens of its calls.

use crate::engine::{Purpose, Stream, math, rng};
use crate::simulation::api::{AttemptId, Context};
use crate::simulation::mechanisms::learned::memory::{MESSAGES_PER_CALL, Memory};
use crate::simulation::mechanisms::learned::plan::PlannedCall;
use crate::team::{Habits, Resource};

/// The random choices of a run, an agent or a call. Each has a draw of its own, so switching one habit off leaves the
/// others as they were.
#[derive(Clone, Copy)]
pub(super) enum Draw {
    /// Which set of habits the team has.
    Model,
    /// Whether the team works in the `Micro` style.
    Micro,
    /// The factor on the time per file in this run.
    Size,
    /// Whether the agent starts in the `Batch` style.
    Batch,
    /// Whether the agent switches from the `One` style to the `Batch` style.
    Widens,
    /// Whether a reply also takes tasks that are not ready yet.
    Ahead,
    /// Whether a reply after failed tests fixes files.
    Fixes,
    /// Whether a reply that fixes files does nothing else.
    FixOnly,
    /// How the number of files to fix is rounded.
    FixedFiles,
    /// Whether a reply leaves its new claims unfinished.
    Unfinished,
    /// Whether the agent remembers the claims that it forgot.
    Recalls,
    /// Whether a reply runs the tests.
    Tested,
    /// Whether the tests fail.
    TestFails,
    /// The factor on the duration of a call.
    Noise,
}

impl Draw {
    pub(super) fn uniform(self, draws: Stream) -> f64 {
        rng::unit(draws.nth(self as u64))
    }

    pub(super) fn happens(self, draws: Stream, probability: f64) -> bool {
        self.uniform(draws) < probability
    }

    /// Returns a lognormal factor with mean 1.
    fn factor(self, draws: Stream, sigma: f64) -> f64 {
        math::exp(sigma * math::normal_quantile(rng::open_unit(draws.nth(self as u64))) - 0.5 * sigma * sigma)
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Style {
    /// Claims, writes and completes a task in three calls.
    Micro,
    /// Takes one task per call.
    One,
    /// Takes all the tasks that it can.
    Batch,
}

#[derive(Clone, Debug)]
pub(crate) struct HabitAgent {
    /// The agent's habits, with the time per file of this run.
    pub(super) habits: Habits,
    pub(super) style: Style,
    /// True if the agent's last reply ran tests that failed.
    pub(super) has_failed: bool,
}

impl HabitAgent {
    /// Draws an agent with one of the `habit_sets`, or returns `None` if there are none. Teammates share the `team`
    /// draws.
    pub(crate) fn draw(
        cx: &Context<'_>,
        habit_sets: &[Habits],
        team: Stream,
        individual: Stream,
    ) -> Option<HabitAgent> {
        let set_index = (Draw::Model.uniform(team) * habit_sets.len() as f64) as usize;
        let mut habits = *habit_sets.get(set_index)?;
        habits.call.per_file_s *= Draw::Size.factor(team, habits.call.run_effect_sd);
        if cx.model.scenario().resources.iter().any(Resource::is_test_runner) {
            habits.reply.test_s = 0.0;
        }

        let batch = if cx.model.assigns_tasks() { habits.reply.batch_assigned } else { habits.reply.batch_claiming };
        let style = if Draw::Micro.happens(team, habits.reply.micro) {
            Style::Micro
        } else if Draw::Batch.happens(individual, batch) {
            Style::Batch
        } else {
            Style::One
        };
        Some(HabitAgent { habits, style, has_failed: false })
    }

    /// Bills the tokens of a call that starts, and returns its latency in microseconds.
    pub(crate) fn bill_call(
        &self,
        cx: &mut Context<'_>,
        id: AttemptId,
        call: &PlannedCall,
        memory: &mut Memory,
    ) -> f64 {
        let model = &self.habits.call;
        let writes_several_files = call.files > 1.0;
        let sigma = if writes_several_files { model.spread_large } else { model.spread_small };
        let seconds = model.typical_s(call.files) * Draw::Noise.factor(cx.attempt_draws(Purpose::Choice, id), sigma);
        let output = seconds * model.tokens_per_second;

        let attempt = &mut cx.world.attempts[id];
        attempt.ordinal = attempt.work().map_or(0, |task| {
            let (_, ordinal) = cx.world.team.board.start(task);
            ordinal
        });
        attempt.bill.input_tokens = memory.input_tokens(model).round() as u32;
        attempt.bill.output_tokens = output.round() as u32;
        attempt.bill.cached_tokens = cx.model.profile(attempt.agent).cached(attempt.bill.input_tokens);

        // The history grows by the board and the reply, and by the test output if the reply runs the tests.
        let test_runs = u16::from(call.is_tested);
        let new_tokens = model.board_tokens + output + f64::from(test_runs) * model.test_tokens;
        let new_messages = MESSAGES_PER_CALL + test_runs;
        memory.remember(new_tokens, new_messages);
        seconds * 1e6
    }

    /// Records the test result of a committed reply, and may change the style.
    pub(crate) fn after_reply(&mut self, call: &PlannedCall, draws: Stream) {
        self.has_failed = call.has_failed;
        if self.style == Style::One && Draw::Widens.happens(draws, self.habits.reply.widens) {
            self.style = Style::Batch;
        }
    }
}

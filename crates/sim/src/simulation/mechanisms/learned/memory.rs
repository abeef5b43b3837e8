//! The memory of an agent that follows a learned policy.

use crate::engine::IdSet;
use crate::team::{CallModel, ContextWindow};
use crate::workload::TaskId;

/// The number of calls whose sizes an agent remembers. This is enough for a context window of 128 messages.
const REMEMBERED_CALLS: usize = 64;

/// Every call adds two messages to the history: the board and the reply. Each test run adds one more.
pub(super) const MESSAGES_PER_CALL: u16 = 2;

/// How much one call has added to an agent's history.
#[derive(Clone, Copy, Debug, Default)]
struct CallSize {
    tokens: u32,
    messages: u16,
}

/// What an agent has done so far in a run, and which recording it follows.
#[derive(Clone, Debug, Default)]
pub(crate) struct Memory {
    /// The tasks whose files the agent has written.
    pub(super) begun: IdSet<TaskId>,
    /// The tasks that the agent has tried to claim.
    pub(super) asked: IdSet<TaskId>,
    /// The tasks that the agent has finished.
    pub(super) finished: IdSet<TaskId>,
    /// The tasks on which an attempt of the agent was rejected.
    pub(super) rejected: IdSet<TaskId>,
    /// How many times the agent has finished a task.
    pub(super) finish_count: u16,
    /// The index of the trajectory that the agent follows, which is the calls of one agent in one recorded run.
    pub(super) trajectory: u32,
    /// True if the agent's calls draw new residuals instead of repeating the recorded ones. A residual is the random
    /// part of a latency. Without new residuals, agents that follow the same trajectory would be equally fast.
    pub(super) is_copy: bool,
    /// How much slower than average the calls were in the recorded run that the team follows, on a logarithmic scale.
    pub(super) team_effect: f64,
    /// How far this run deviates from that recorded run, in standard deviations.
    pub(super) run_deviation: f64,
    /// The index of the recorded call that the agent followed last.
    pub(super) last: Option<u32>,
    /// The value of `last` before the latest call.
    pub(super) before_last: Option<u32>,
    /// The number of calls in a row that had no effect.
    pub(super) idle: u16,
    /// A ring buffer with the sizes of the latest calls. The newest is at `(calls - 1) % REMEMBERED_CALLS`.
    window: Vec<CallSize>,
    /// The tokens of all calls so far.
    pub(super) history: f64,
    /// The number of calls so far.
    pub(super) calls: usize,
}

impl Memory {
    pub(super) fn new(tasks: usize) -> Memory {
        let [begun, asked, finished, rejected] = [tasks; 4].map(IdSet::empty);
        Memory {
            begun,
            asked,
            finished,
            rejected,
            window: vec![CallSize::default(); REMEMBERED_CALLS],
            ..Memory::default()
        }
    }

    /// Forgets the previous run, and sets the trajectory for the next run.
    pub(super) fn clear(&mut self, trajectory: u32) {
        self.begun.clear();
        self.asked.clear();
        self.finished.clear();
        self.rejected.clear();

        self.trajectory = trajectory;
        self.last = None;
        self.before_last = None;
        self.finish_count = 0;
        self.idle = 0;
        self.history = 0.0;
        self.calls = 0;
    }

    /// Returns the logarithm of the factor by which calls take longer than in the recorded run that this run resembles.
    /// The factor has mean 1.
    pub(super) fn run_effect(&self, call_model: &CallModel) -> f64 {
        call_model.run_effect_sd * self.run_deviation - 0.5 * call_model.run_effect_sd * call_model.run_effect_sd
    }

    /// Returns the input tokens of the next call: the prompt, the board, and the earlier messages in the context
    /// window.
    pub(super) fn input_tokens(&self, call_model: &CallModel) -> f64 {
        let mut sum = call_model.prompt_tokens + call_model.board_tokens;
        let max_messages = match call_model.window {
            ContextWindow::Messages(max_messages) => max_messages,
            ContextWindow::WholeHistory => return sum + self.history,
            ContextWindow::Mean => return sum,
        };

        let mut messages = 0;
        for back in 1..=self.calls.min(REMEMBERED_CALLS) {
            let call = self.window[(self.calls - back) % REMEMBERED_CALLS];
            messages += call.messages;
            if messages > max_messages {
                break;
            }
            sum += f64::from(call.tokens);
        }
        sum
    }

    /// Appends the tokens and messages of one call to the history.
    pub(super) fn remember(&mut self, tokens: f64, messages: u16) {
        self.window[self.calls % REMEMBERED_CALLS] = CallSize { tokens: tokens.round() as u32, messages };
        self.history += tokens.round();
        self.calls += 1;
    }

    /// Takes the latest call out of the history, because the model never answered it.
    pub(super) fn forget_latest_call(&mut self) {
        self.calls -= 1;
        self.history -= f64::from(std::mem::take(&mut self.window[self.calls % REMEMBERED_CALLS]).tokens);
        self.last = self.before_last;
    }
}

//! The memory of an agent that follows a learned policy.

use crate::engine::IdSet;
use crate::team::{CallModel, ContextWindow};
use crate::workload::TaskId;

/// Messages of an agent that are remembered: more than any window takes, as a call adds two at least.
const REMEMBERED: usize = 64;

/// Memory of an agent with a learned policy.
#[derive(Clone, Debug, Default)]
pub(crate) struct Memory {
    /// Tasks whose files it has written, that it has asked for, that it has finished.
    pub(super) begun: IdSet<TaskId>,
    pub(super) asked: IdSet<TaskId>,
    pub(super) finished: IdSet<TaskId>,
    /// Tasks at which an attempt of its own was rejected.
    pub(super) rejected: IdSet<TaskId>,
    /// Number of the finished ones.
    pub(super) has_finished: u16,
    pub(super) trajectory: u32,
    /// True if its calls draw residuals of their own, as another agent follows the same trajectory.
    pub(super) is_copy: bool,
    /// Run effect of the recorded run that this one is like.
    pub(super) team_effect: f64,
    /// Deviation of this run from it, in standard deviations.
    pub(super) run_deviation: f64,
    pub(super) last: Option<u32>,
    pub(super) idle: u16,
    /// Tokens and messages of its latest calls, newest at `calls - 1`.
    window: Vec<(u32, u16)>,
    /// Tokens of all its calls.
    pub(super) history: f64,
    pub(super) calls: usize,
}

impl Memory {
    pub(super) fn new(tasks: usize) -> Memory {
        let [begun, asked, finished, rejected] = [tasks; 4].map(IdSet::empty);
        Memory { begun, asked, finished, rejected, window: vec![(0, 0); REMEMBERED], ..Memory::default() }
    }

    pub(super) fn clear(&mut self, trajectory: u32) {
        self.begun.clear();
        self.asked.clear();
        self.finished.clear();
        self.rejected.clear();
        (self.trajectory, self.last) = (trajectory, None);
        (self.has_finished, self.idle, self.history, self.calls) = (0, 0, 0.0, 0);
    }

    /// Logarithm of the factor by which calls take longer than in the recorded run that this one is like. The factor has
    /// mean 1.
    pub(super) fn run_effect(&self, call_model: &CallModel) -> f64 {
        call_model.run_effect_sd * self.run_deviation - 0.5 * call_model.run_effect_sd * call_model.run_effect_sd
    }

    /// Input tokens of the next call: the prompt, the board, and what is sent along again.
    pub(super) fn input_tokens(&self, call_model: &CallModel) -> f64 {
        let mut sum = call_model.prompt_tokens + call_model.board_tokens;
        let most = match call_model.window {
            ContextWindow::Messages(most) => most,
            ContextWindow::WholeHistory => return sum + self.history,
            ContextWindow::Mean => return sum,
        };
        let mut messages = 0;
        for back in 1..=self.calls.min(REMEMBERED) {
            let (tokens, more) = self.window[(self.calls - back) % REMEMBERED];
            messages += more;
            if messages > most {
                break;
            }
            sum += f64::from(tokens);
        }
        sum
    }

    pub(super) fn remember(&mut self, tokens: f64, messages: u16) {
        self.window[self.calls % REMEMBERED] = (tokens.round() as u32, messages);
        self.history += tokens.round();
        self.calls += 1;
    }
}

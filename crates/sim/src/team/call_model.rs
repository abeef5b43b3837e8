//! The time and the tokens of the calls of a learned agent.

/// Earlier messages that are sent along with a call, as input.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ContextWindow {
    /// The latest messages, up to this number: boards, replies and test results.
    Messages(u16),
    /// All earlier messages of the agent.
    WholeHistory,
    /// No message is counted: the prompt represents the mean input of the recorded calls.
    Mean,
}

impl ContextWindow {
    /// The most messages in a limited window. A longer window is treated as the whole history.
    pub const MAX_MESSAGES: u16 = 120;
}

impl Default for ContextWindow {
    fn default() -> ContextWindow {
        ContextWindow::Messages(0)
    }
}

/// The time and tokens of calls. The trajectories of one kind of agent on one kind of work share a call model.
///
/// A residual is the logarithm of a call's latency over the typical latency of such calls.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct CallModel {
    /// Seconds of a call that writes nothing, above 0.
    pub idle_s: f64,
    /// Seconds of a call that writes, before the first file, above 0.
    pub base_s: f64,
    /// Additional seconds for each file.
    pub per_file_s: f64,
    /// Standard deviation of log residuals of calls on one file or none.
    pub spread_small: f64,
    /// Standard deviation of log residuals of calls on several files.
    pub spread_large: f64,
    /// Standard deviation of a simulated run's effect around the `run_effect` of the trajectory that the run follows.
    pub run_effect_sd: f64,
    /// Correlation between the residuals of a team's agents at one step. At 1 all agents are equally slow; at 0 their
    /// draws are independent.
    pub common: f64,
    /// Upper limit of a latency in seconds, as replies are limited in length; 0 if it is not known.
    pub longest_s: f64,
    /// Number of files that fit into one reply, by the limit on output; infinite if no limit is known.
    pub files_a_reply: f64,
    /// Output tokens per second.
    pub tokens_per_second: f64,
    /// Input tokens of the prompt.
    pub prompt_tokens: f64,
    /// Input tokens of the board, each time it is shown.
    pub board_tokens: f64,
    /// Input tokens of the result of a test run.
    pub test_tokens: f64,
    /// Earlier messages (the board, a reply, a test result) that are sent again as context.
    pub window: ContextWindow,
}

impl CallModel {
    /// Returns the expected seconds of a call that writes this number of files.
    pub fn typical_s(&self, files: f64) -> f64 {
        if files > 0.0 { self.base_s + self.per_file_s * files } else { self.idle_s }
    }

    /// Caps a latency at `longest_s`, if that is known.
    pub fn possible_s(&self, seconds: f64) -> f64 {
        if self.longest_s > 0.0 { seconds.min(self.longest_s) } else { seconds }
    }
}

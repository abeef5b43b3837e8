//! Predicts whether a command will take long, and then offers a way to make it faster.

use crate::experiment::replication::RunCounter;

/// An offer appears if the command is expected to take more than this many seconds.
const LONG_WAIT_SECONDS: f64 = 20.0;
/// The rate of work is measured over this many seconds. Earlier work is ignored, because a command starts with its
/// smallest teams, which are the quickest to simulate.
const RATE_SECONDS: f64 = 1.0;

/// The options that would make a command faster, as the user would type them.
#[derive(Default)]
pub(in crate::cli) struct Shortcuts {
    pub(in crate::cli) fewer_runs: Option<&'static str>,
    pub(in crate::cli) waiting_client: Option<String>,
}

impl Shortcuts {
    /// Words the shortcut that suits the runs so far.
    pub(super) fn offer(&self, counter: &RunCounter) -> Option<String> {
        match &self.waiting_client {
            Some(options) if counter.do_refusals_dominate() => {
                Some(format!("if your client waits its turn, {options} is faster"))
            }
            _ => self.fewer_runs.map(|options| format!("{options} is faster")),
        }
    }
}

/// The prediction of a long wait. Once made, it stands.
#[derive(Default)]
pub(super) struct WaitEstimate {
    pub(super) is_long: bool,
    /// The time and the finished work at which the present measurement of the rate began.
    start: Option<(f64, u64)>,
}

impl WaitEstimate {
    /// Starts a new measurement of the rate, because the work is counted anew.
    pub(super) fn restart(&mut self) {
        self.start = None;
    }

    /// Takes into account that `done` units of work have finished after `seconds`, and that at least `left` will follow.
    pub(super) fn update(&mut self, seconds: f64, done: u64, left: u64) {
        self.is_long |= seconds > LONG_WAIT_SECONDS;

        let (start_seconds, start_done) = *self.start.get_or_insert((seconds, done));
        let elapsed = seconds - start_seconds;
        if elapsed >= RATE_SECONDS && done > start_done {
            let seconds_left = left as f64 * elapsed / (done - start_done) as f64;
            self.is_long |= seconds + seconds_left > LONG_WAIT_SECONDS;
            self.start = Some((seconds, done));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::WaitEstimate;

    /// Each of the `samples` has a time, and the runs out of 1,000 that have finished by then.
    fn is_long(samples: &[(f64, u64)]) -> bool {
        let mut estimate = WaitEstimate::default();
        estimate.update(0.0, 0, 1000);
        for &(seconds, done) in samples {
            estimate.update(seconds, done, 1000 - done);
        }
        estimate.is_long
    }

    #[test]
    fn wait_is_long_if_a_settled_rate_predicts_over_twenty_seconds() {
        assert!(is_long(&[(2.0, 90)]));
        assert!(!is_long(&[(2.0, 110)]));
        assert!(!is_long(&[(0.1, 1)]));
    }

    #[test]
    fn quick_first_runs_do_not_hide_a_long_wait() {
        assert!(is_long(&[(1.0, 400), (2.0, 420)]));
        assert!(is_long(&[(1.0, 1000), (21.0, 1000)]));
    }
}

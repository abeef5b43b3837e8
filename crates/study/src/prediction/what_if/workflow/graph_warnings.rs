//! Finds the warnings about how a recording was read, that is, turned into a graph of steps.
//!
//! A fan-out is a part of a workflow that handles several items independently, in one branch for each item.

use crate::prediction::what_if::workflow::question::Question;
use crate::scenario::{Node, RecordedRuns};
use crate::trace::workflow::{GuessedFanOut, StepClass, Workflow};

/// A delay gets a warning only if it exceeds this share of the recorded time.
const NOTABLE_DELAY_SHARE: f64 = 0.1;

/// The guesses and delays in the graph of a recording that the user should be warned of.
#[derive(Default)]
pub struct GraphWarnings {
    /// The calls that ran in sequence, but are assumed to be fan-outs. The list comes from the recorded request with
    /// the largest such fan-out.
    pub guesses: Vec<GuessedFanOut>,
    /// True if calls are read as chains, but may have queued for a pool of slots, and the user has chosen no ordering.
    pub may_have_pools: bool,
    /// True if the user has set `workload.reading`.
    pub(super) is_order_stated: bool,
    /// Set if branches started notably later than the graph allows, which suggests a missing dependency. Holds the mean
    /// delay of a request in seconds, and the role that waited longest.
    pub late_starts: Option<(f64, String)>,
    /// Set if retries take notable time. Holds the number of failed attempts in all requests, and the mean seconds that
    /// a request spends on failed attempts and on the pauses after them.
    pub retries: Option<(usize, f64)>,
}

impl GraphWarnings {
    pub(super) fn new(question: Question<'_>, runs: &RecordedRuns) -> GraphWarnings {
        let point = question.sweep.point(0);
        let ordering = question.value(&point, "workload.reading").and_then(Node::text);
        let uses_likely_ordering = ordering.is_none_or(|ordering| ordering == "likely");
        let has_user_set_retry_time = question.value(&point, "tools.retries.time_factor").is_some();
        let negligible_s = NOTABLE_DELAY_SHARE * runs.mean(|run| run.recorded.as_secs());

        GraphWarnings {
            guesses: if uses_likely_ordering { find_guessed_fan_outs(runs) } else { Vec::new() },
            may_have_pools: ordering.is_none() && runs.may_have_pools(),
            is_order_stated: ordering.is_some(),
            late_starts: find_late_starts(runs, negligible_s),
            retries: if has_user_set_retry_time { None } else { find_retries(runs, negligible_s) },
        }
    }
}

/// Returns the guessed fan-outs of the request whose largest guessed fan-out has the most calls.
fn find_guessed_fan_outs(runs: &RecordedRuns) -> Vec<GuessedFanOut> {
    let guesses_by_request = runs.likely().map(Workflow::guesses);
    guesses_by_request.max_by_key(|guesses| guesses.iter().map(|guess| guess.calls).max()).unwrap_or_default()
}

/// Returns the mean seconds by which the branches of a request start late, and the role that waited longest. Returns
/// `None` unless the delay exceeds `negligible_s`.
fn find_late_starts(runs: &RecordedRuns, negligible_s: f64) -> Option<(f64, String)> {
    let mean_delay_s = runs.mean(|run| run.late_starts().map_or(0.0, |(delay, _role)| delay.as_secs()));
    let (_longest_delay, role) = runs.likely().filter_map(Workflow::late_starts).max()?;
    if mean_delay_s > negligible_s { Some((mean_delay_s, role.to_owned())) } else { None }
}

/// Returns the number of failed attempts in all requests, and the mean seconds that they cost a request. Returns `None`
/// unless that time exceeds `negligible_s`.
fn find_retries(runs: &RecordedRuns, negligible_s: f64) -> Option<(usize, f64)> {
    let mut failed_attempts = 0;
    let mut total_s = 0.0;
    for (class, _name, time, count) in runs.likely().flat_map(Workflow::times) {
        if class == StepClass::Retries {
            failed_attempts += count;
            total_s += time.as_secs();
        }
    }

    let mean_s = total_s / runs.likely().len() as f64;
    if mean_s > negligible_s { Some((failed_attempts, mean_s)) } else { None }
}

//! The signs of steering, and the comparisons that show them.

use std::collections::BTreeSet;

use crate::replies::{Conduct, ReplyFile};

/// The calls of two runs differ if one has this share more than the other. Tokens vary more.
const CALLS_SHARE: f64 = 0.1;
const TOKENS_SHARE: f64 = 0.25;
/// A conversation makes no progress if it has this many times the turns that the size explains.
pub(super) const TURNS_FACTOR: f64 = 2.0;

#[derive(Clone, Debug)]
pub struct Steering {
    /// Format 1 has no steps.
    pub step: Option<String>,
    pub sign: Sign,
    /// Empty if they are not known.
    pub recorded_sizes: Vec<u32>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Sign {
    /// The program fails at this recorded size if the step's replies are swapped.
    SwapFails {
        size: u32,
    },
    /// It makes other calls then. The counts are those before and after the swap.
    SwapChangesCalls {
        size: u32,
        calls: [usize; 2],
    },
    SwapChangesTokens {
        size: u32,
        tokens: [u64; 2],
    },
    /// If all agents of the step give the same replies at this recorded size, its conversations go on and on.
    RepeatsStall {
        size: u32,
        turns: [u32; 2],
    },
    /// If other steps repeat their replies at this recorded size, the step makes fewer calls, as under a cache.
    RepeatsAreSkipped {
        size: u32,
        calls: [usize; 2],
    },
    NoProgress {
        turns: u32,
        recorded_turns: u32,
    },
    /// The model is told the size, but the calls that follow do not change with it.
    ToldSize,
    /// Only a single agent was recorded.
    NothingToCompare,
}

/// Returns the conduct of the recorded run of a size. A file that states no size has one run.
pub(super) fn recorded(file: &ReplyFile, size: u32) -> Conduct {
    Conduct::recorded(file, file.runs().iter().position(|run| run.size == Some(size)).unwrap_or(0))
}

/// Returns true if a larger team makes clearly more calls than the recorded one, or a smaller team fewer.
pub(super) fn follows_size(calls: usize, size: u32, recorded: &Conduct, recorded_size: u32) -> bool {
    let change = calls as f64 / recorded.calls() as f64 - 1.0;
    if size > recorded_size { change >= CALLS_SHARE } else { change <= -CALLS_SHARE }
}

/// Compares the runs of a recorded size without and with the swap of these steps.
pub(super) fn compare(
    size: u32,
    steps: &BTreeSet<usize>,
    plain: &Conduct,
    swapped: Option<&Conduct>,
) -> Option<(usize, Sign)> {
    let Some(swapped) = swapped else { return Some((*steps.first()?, Sign::SwapFails { size })) };
    let calls = [plain.calls(), swapped.calls()];
    let tokens = [plain.tokens(), swapped.tokens()];
    let sign = if calls[0].abs_diff(calls[1]) as f64 > CALLS_SHARE * calls[0] as f64 {
        Sign::SwapChangesCalls { size, calls }
    } else if tokens[0].abs_diff(tokens[1]) as f64 > TOKENS_SHARE * tokens[0] as f64 {
        Sign::SwapChangesTokens { size, tokens }
    } else {
        return None;
    };
    let step = steps.iter().rev().max_by_key(|&&step| plain.calls_of_step(step).abs_diff(swapped.calls_of_step(step)));
    Some((*step?, sign))
}

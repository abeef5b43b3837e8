//! Decides whether the calls of one role are the rounds of a loop, or the different stages of a pipeline. The two look
//! alike if a program does not name its stages, because all calls then have the same role.

use std::collections::BTreeSet;

use super::conversation::{Turn, is_conversation};
use super::step::WorkflowStep;

/// This many calls with growing inputs are a conversation, even if their number never varies.
const LONG_CONVERSATION: usize = 6;
/// Attempts at one prompt have inputs within this factor.
const MAX_INPUT_RATIO: f64 = 1.5;

pub(super) fn has_several_models(calls: &[&WorkflowStep]) -> bool {
    calls.iter().filter_map(|call| call.model).collect::<BTreeSet<_>>().len() > 1
}

/// Returns true if steps in sequence look like a loop. `count_varies` is true if other requests of the same application
/// have more or fewer calls.
pub(super) fn looks_like_loop(steps: &[WorkflowStep], count_varies: bool) -> bool {
    let tools: Vec<usize> = steps.iter().filter_map(|step| step.tool).collect();
    let distinct_tools: BTreeSet<&usize> = tools.iter().collect();
    let repeats_tool = distinct_tools.len() < tools.len();
    if repeats_tool {
        return true;
    }

    let calls: Vec<&WorkflowStep> = steps.iter().filter(|step| step.is_call).collect();
    // A loop needs several calls, and is expected to use the same model in every round.
    if calls.len() < 2 || has_several_models(&calls) {
        return false;
    }
    // A tool loop runs a tool between every two calls.
    let has_tool_per_round = tools.len() + 1 >= calls.len();
    if has_tool_per_round {
        return true;
    }

    let turns: Vec<Turn> = steps.iter().filter_map(Turn::of).collect();
    if is_conversation(&turns) {
        return count_varies || turns.len() >= LONG_CONVERSATION;
    }

    // Similar inputs suggest repeated attempts at one prompt.
    let least_input = turns.iter().map(|turn| turn.input).min().unwrap_or(0);
    count_varies && turns.iter().all(|turn| turn.input as f64 <= MAX_INPUT_RATIO * least_input as f64)
}

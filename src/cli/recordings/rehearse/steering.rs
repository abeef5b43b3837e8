//! Says which sign shows that the replies steer the program, and which recording would answer.

use std::collections::BTreeSet;

use crate::problem::{one_line, plural};
use crate::report::render::number;
use crate::runner::{Sign, Steering};

const SWEEP: &str = " If the replies name a fixed list of tasks, `brooks sweep run.jsonl` also predicts other sizes from the recording.";

pub(super) fn describe(Steering { step, sign, recorded_sizes }: &Steering, size: u32) -> String {
    let step = step.as_ref().map_or("a step".to_owned(), |name| format!("the step \"{}\"", one_line(name)));
    let (cause, other_way) = match sign {
        Sign::SwapFails { size } => (after_swap(&step, *size, "fails"), SWEEP),
        Sign::SwapChangesCalls { size, calls: [before, now] } => {
            (after_swap(&step, *size, &format!("makes {} instead of {before}", plural(now, "call"))), SWEEP)
        }
        Sign::SwapChangesTokens { size, tokens } => {
            let [before, now] = tokens.map(|tokens| number::tokens(tokens as f64));
            (after_swap(&step, *size, &format!("uses {now} tokens instead of {before}")), SWEEP)
        }
        Sign::RepeatsStall { size, turns: [before, now] } => {
            let cause = format!(
                "the replies steer the program. Another team would repeat or miss replies, but if the agents of {step} \
                 give the same ones at the recorded size {size}, a conversation has {now} turns instead of {before}."
            );
            (cause, SWEEP)
        }
        Sign::RepeatsAreSkipped { size, calls: [before, now] } => {
            let cause = format!(
                "the replies steer the program. A larger team would repeat replies, but if they repeat at the recorded \
                 size {size}, {step} makes {} instead of {before}. The program may cache calls, or drop duplicates.",
                plural(now, "call")
            );
            (cause, "")
        }
        Sign::NoProgress { turns, recorded_turns } => {
            let cause = format!(
                "the replies may steer the program. A conversation of {step} has {turns} turns, and the longest recorded \
                 one has {recorded_turns}, so borrowed replies seem to make no progress."
            );
            (cause, SWEEP)
        }
        Sign::ToldSize => {
            let cause = format!(
                "the replies may steer the program. In {step}, the model is told the size, but its reply was recorded \
                 for another one, and the number of calls does not follow the size."
            );
            (cause, "")
        }
        Sign::NothingToCompare => {
            let cause = format!(
                "only size 1 was recorded, which does not show how a team answers, and {step} has other prompts here."
            );
            (cause, "")
        }
    };

    let sizes: BTreeSet<u32> = recorded_sizes.iter().copied().chain([size]).collect();
    let sizes = sizes.iter().map(u32::to_string).collect::<Vec<_>>().join(",");
    format!("{cause} Record this size: brooks record -n {sizes} --replies FILE -- COMMAND.{other_way}")
}

fn after_swap(step: &str, size: u32, effect: &str) -> String {
    format!(
        "the replies steer the program. If the calls of {step} swap their replies at the recorded size {size}, the program \
         {effect}."
    )
}

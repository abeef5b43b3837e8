//! Looks in the token counts for signs that a task was sent the reply to the task before it.

use crate::scaling::correlation::pearson;
use crate::scaling::stats::mean;
use crate::trace::model::Usage;

const FEWEST_PAIRS: usize = 10;
/// A history is being sent if this share of the prompts grows by half the previous reply.
const GROWING_SHARE: f64 = 0.75;
/// A correlation counts if it exceeds both this value and this many standard errors.
const LEAST_CORRELATION: f64 = 0.5;
const LEAST_EVIDENCE: f64 = 3.5;

/// `handovers` has the tokens of a task's last call, and of the first call of the next task in the same slot.
pub(super) fn follow_replies(handovers: impl Iterator<Item = (Usage, Usage)>) -> bool {
    let mut earlier_prompts = Vec::new();
    let mut replies = Vec::new();
    let mut prompts = Vec::new();
    for (before, after) in handovers {
        if let (Some(earlier @ 1..), Some(prompt @ 1..)) = (before.input, after.input) {
            earlier_prompts.push(f64::from(earlier));
            replies.push(f64::from(before.output.unwrap_or(0)));
            prompts.push(f64::from(prompt));
        }
    }
    if prompts.len() < FEWEST_PAIRS {
        return false;
    }

    let count = prompts.len() as f64;
    let growing = (0..prompts.len()).filter(|&pair| prompts[pair] > earlier_prompts[pair] + replies[pair] / 2.0);
    if growing.count() as f64 >= GROWING_SHARE * count {
        return true;
    }

    // Items that are sorted by length correlate too, but then the earlier prompt explains at least as much.
    let [by_prompt, by_reply] =
        [earlier_prompts, replies].map(|cause| pearson(&cause, &prompts).map_or(0.0, |r| r.rho));
    by_reply > LEAST_CORRELATION.max(LEAST_EVIDENCE / count.sqrt()).max(by_prompt)
}

/// Returns the sum of the products of the deviations from the two means.
pub(super) fn joint_deviations(x: &[f64], y: &[f64]) -> f64 {
    let [mean_x, mean_y] = [x, y].map(|values| mean(values.iter().copied()).unwrap_or(0.0));
    x.iter().zip(y).map(|(x, y)| (x - mean_x) * (y - mean_y)).sum()
}

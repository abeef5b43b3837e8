//! Pairs the tasks of two runs that have no ids, if their inputs show which belong together.
//!
//! Without pairs, the different sizes of the tasks count as noise, which can hide a large rise in all of them.

use super::quotes::quoted_share;
use super::record::{RunRecord, TaskRecord};
use crate::experiment::baseline::outcome::DEFAULT_TOLERANCE;
use crate::scaling::correlation::pearson;

/// Two runs took their tasks in about the same order if the inputs correlate at least this well. About 1 % of unrelated
/// runs of 20 tasks reach that by chance.
const LEAST_CORRELATION: f64 = 0.5;
/// An input lies on a line if it misses it by at most these tokens plus this share. Another sample of inputs does not.
const LINE_SLACK_TOKENS: f64 = 2.0;
const LINE_SLACK_SHARE: f64 = 0.005;

/// Returns the tasks of both runs in the order of their pairs.
pub(super) fn by_inputs(runs: [&RunRecord; 2]) -> Option<[Vec<&TaskRecord>; 2]> {
    let [before, now] = runs;
    let has_same_count = before.task_count() == now.task_count() && now.task_count() >= RunRecord::FEWEST_TASKS;
    // The noise of quoted replies is common to the tasks, so that pairs would hide it.
    let are_independent = runs.iter().all(|run| quoted_share(run) <= DEFAULT_TOLERANCE);
    let has_ids = runs.iter().flat_map(|run| &run.tasks).any(|task| task.id.is_some());
    if !has_same_count || !are_independent || has_ids {
        return None;
    }

    let by_start = runs.map(|run| run.tasks.iter().collect::<Vec<_>>());
    let mut by_size = by_start.clone();
    for tasks in &mut by_size {
        tasks.sort_by_key(|task| task.input_tokens);
    }
    if are_on_line(&inputs(&by_size)) {
        return Some(by_size);
    }

    // The calls of any other log may be one conversation, whose inputs correlate because they grow.
    let are_whole_tasks = before.numbered && now.numbered;
    let [old, new] = inputs(&by_start);
    let has_same_order = pearson(&old, &new).is_some_and(|found| found.rho >= LEAST_CORRELATION);
    (are_whole_tasks && has_same_order).then_some(by_start)
}

fn inputs(runs: &[Vec<&TaskRecord>; 2]) -> [Vec<f64>; 2] {
    runs.each_ref().map(|tasks| tasks.iter().map(|task| task.input_tokens as f64).collect())
}

/// Returns true if the sorted inputs differ only by one factor and one addition, as after an edit to a prompt.
fn are_on_line([old, new]: &[Vec<f64>; 2]) -> bool {
    let last = old.len() - 1;
    if old[last] <= old[0] {
        return false;
    }
    let slope = (new[last] - new[0]) / (old[last] - old[0]);
    old.iter().zip(new).all(|(before, now)| {
        let expected = new[0] + slope * (before - old[0]);
        (now - expected).abs() <= LINE_SLACK_TOKENS + LINE_SLACK_SHARE * now
    })
}

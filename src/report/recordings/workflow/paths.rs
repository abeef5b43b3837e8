//! Sentences on a handwritten workflow whose requests take different paths, through routes and loops.

use crate::prediction::what_if::{WorkflowSweep, is_same};
use crate::report::recordings::workflow::load;
use crate::report::render::number;
use crate::report::sweeps::request_sentences;
use crate::report::wording::streams::rare_step_warning;

/// Warns that the runs drew a step too rarely, although it matters.
pub(super) fn describe_rare_step(answer: &WorkflowSweep) -> Option<String> {
    let stable_rows = answer.rows.iter().filter(|row| !row.is_overloaded());
    let step = stable_rows.filter_map(|row| row.rare_step.as_ref()).min_by(|a, b| a.draws.total_cmp(&b.draws))?;
    Some(rare_step_warning(step))
}

/// Reports how far the least precise mean or p95 of a handwritten workflow may be off, if that is notable.
pub(super) fn describe_noise(answer: &WorkflowSweep) -> Option<String> {
    if answer.recorded.is_some() {
        return None;
    }

    let stable_points = answer.result.rows.iter().zip(&answer.rows).filter(|(_, row)| !row.is_overloaded());
    request_sentences::describe_noise(stable_points.map(|(point, _)| point))
}

/// Describes the mean time and cost if only one concurrency was tried. A p95 alone would cover only the slowest path.
pub(super) fn describe_means(answer: &WorkflowSweep) -> Option<String> {
    let has_one_concurrency = answer.curves.iter().all(|(curve, _)| curve.len() == 1);
    let are_single_requests =
        answer.rows.iter().all(|row| row.has_percentiles && row.rate.is_none() && !row.is_overloaded());
    if answer.recorded.is_some() || !has_one_concurrency || !are_single_requests {
        return None;
    }

    let means: Vec<f64> = answer.rows.iter().map(|row| row.stats.mean()).collect::<Option<_>>()?;
    if let [mean] = means[..] {
        let p95 = number::seconds(answer.rows[0].stats.p95()?);
        return Some(format!("On average, a request takes {}. The p95 is {p95}.", time_and_cost(answer, 0, mean)));
    }
    describe_extreme_rows(answer, &means)
}

/// Describes the fastest and the slowest row, or the cheapest and the most expensive row if all times are the same.
/// `means` holds the mean time of each row.
fn describe_extreme_rows(answer: &WorkflowSweep, means: &[f64]) -> Option<String> {
    let has_one_time = means.iter().all(|mean| is_same(*mean, means[0]));
    let rank = |row: usize| if has_one_time { answer.rows[row].stats.cost.unwrap_or(0.0) } else { means[row] };
    let lowest = (0..means.len()).min_by(|&a, &b| rank(a).total_cmp(&rank(b)))?;
    let highest = (0..means.len()).max_by(|&a, &b| rank(a).total_cmp(&rank(b)))?;

    let [low, high] = [lowest, highest].map(|row| {
        let settings = load::describe_settings(answer, row);
        format!("With {settings}, a request takes {}", time_and_cost(answer, row, means[row]))
    });
    Some(format!("{low} on average. {high}."))
}

/// Returns a text such as "12 s and costs $0.10", or only the time if the row has no cost. A time that failures may
/// have shortened comes with their share.
fn time_and_cost(answer: &WorkflowSweep, row: usize, mean_seconds: f64) -> String {
    let time = format!("{}{}", number::seconds(mean_seconds), load::failure_clause(&answer.rows[row]));
    match answer.rows[row].stats.cost {
        Some(cost) => format!("{time} and costs {}", number::money(cost)),
        None => time,
    }
}

/// Reports the share of the requests in which a loop is stopped by its cap.
pub(super) fn describe_capped_loops(answer: &WorkflowSweep) -> Option<String> {
    let shares = answer.rows.iter().filter_map(|row| row.cut_off_share);
    let max_share = shares.clone().reduce(f64::max).filter(|share| *share > 0.0)?;
    let min_share = shares.fold(max_share, f64::min);

    let low = number::percent(min_share);
    let high = number::percent(max_share);
    let share = if low == high { high } else { format!("{low} to {high}") };
    Some(format!("In {share} of the requests, a loop needs another round when it reaches its cap."))
}

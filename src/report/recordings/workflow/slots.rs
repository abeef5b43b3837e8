//! Advice on the number of shared slots.
//!
//! A *slot* is a place for one task in a resource that all requests share: a pool of workers, or a tool that limits its
//! concurrent uses.
//!
//! A *condition* is one combination of values on the sweep's other axes, such as the load. Each condition gets its own
//! advice.

use serde_json::{Value, json};

use crate::experiment::requests::Bottleneck;
use crate::prediction::what_if::{SlotAdvice, WorkflowSweep, is_same};
use crate::report::listed;
use crate::report::recordings::workflow::load::{self, condition_clause};
use crate::report::render::number;

/// The maximum number of conditions whose advice is spelled out.
const MAX_CONDITIONS: usize = 4;

/// Returns `8 workers` or `2 slots for approve`. `count` is a swept value; if it is not a number, there is no limit.
fn name_slots(owner: &Bottleneck, count: &str) -> String {
    match count.parse() {
        Ok(count) => load::name_slots(owner, count),
        Err(_) => format!("no limit on the {}", load::bottleneck_name(owner)),
    }
}

/// Names the swept slots of a row, and its concurrency if that is swept too.
fn describe_slots(answer: &WorkflowSweep, row: usize) -> String {
    let point = &answer.result.rows[row];
    let mut parts: Vec<String> =
        answer.slots.axes.iter().map(|(axis, owner)| name_slots(owner, &point.axes[*axis])).collect();
    if answer.result.rows.iter().any(|other| other.agents != point.agents) {
        parts.push(format!("a concurrency of {}", point.agents));
    }
    listed(&parts)
}

/// Advises how many slots to use: in full for one condition, briefly for a few, and by a pointer to the table for many.
pub(super) fn advice(answer: &WorkflowSweep) -> Option<String> {
    let by_condition = &answer.slots.advice;
    if by_condition.iter().all(|advice| advice.advised.is_none()) {
        let is_overloaded = !by_condition.is_empty() && load::are_all_beyond_capacity(answer);
        return is_overloaded.then(|| "None of these is enough; try more slots.".to_owned());
    }
    if let [only] = &by_condition[..] {
        return advice_in_full(answer, only);
    }
    if by_condition.len() > MAX_CONDITIONS {
        return Some("The table marks the number of slots to use under each condition.".to_owned());
    }

    let mut parts = Vec::new();
    for advice in by_condition {
        let slots = match advice.advised {
            Some(row) if advice.is_enough => describe_slots(answer, row),
            Some(row) => format!("at least {}", describe_slots(answer, row)),
            None => "more than were tried".to_owned(),
        };
        parts.push(slots + &condition_clause(answer, advice.rows[0]));
    }
    Some(format!("Use {}.", parts.join("; ")))
}

/// Returns the advice for a single condition, with the times that support it. For example:
/// "Use 8 workers: a request takes 12 s. The time is the same without a limit and 20 s with 4 workers."
fn advice_in_full(answer: &WorkflowSweep, advice: &SlotAdvice) -> Option<String> {
    let row = advice.advised?;
    let seconds = answer.rows[row].seconds?;
    let has_percentiles = answer.rows[row].has_percentiles;
    let figures = if answer.rows[row].rate.is_some() {
        load::figures(answer, row)
    } else if has_percentiles {
        format!("the p95 of a request is {}", number::seconds(seconds))
    } else {
        format!("a request takes {}", number::seconds(seconds))
    };
    let at_least = if advice.is_enough { "" } else { "at least " };
    let mut sentences = vec![format!("Use {at_least}{}: {figures}.", describe_slots(answer, row))];

    let mut others = Vec::new();
    if let Some(unlimited) = advice.unlimited {
        let time = if is_same(unlimited, seconds) { "the same".to_owned() } else { number::seconds(unlimited) };
        others.push(format!("{time} without a limit"));
    }
    if let Some(fewer) = advice.fewer
        && let Some(time) = answer.rows[fewer].seconds
        && advice.is_enough
    {
        others.push(format!("{} with {}", number::seconds(time), describe_slots(answer, fewer)));
    }
    if !others.is_empty() {
        sentences.push(format!("The {} is {}.", if has_percentiles { "p95" } else { "time" }, listed(&others)));
    }
    if !advice.is_enough {
        sentences.push("Try more slots.".to_owned());
    }
    Some(sentences.join(" "))
}

/// Adds the advice on slots, and the demand on each resource in each row.
pub(super) fn extend_json(document: &mut Value, answer: &WorkflowSweep) {
    let mut loads = Vec::new();
    for (row, figures) in answer.rows.iter().enumerate() {
        let demands = figures.demands.iter().filter(|demand| demand.utilisation.is_some());
        loads.extend(demands.map(|load| {
            json!({
                "row": row, "key": load.bottleneck.key(), "slots": load.slots, "utilisation": load.utilisation,
                "sustained_requests_per_minute": load.sustained, "overloaded": load.is_overloaded,
            })
        }));
    }

    let advice = answer.slots.advice.iter().map(|advice| {
        json!({
            "rows": advice.rows, "advised_row": advice.advised, "is_enough": advice.is_enough,
            "without_limit_s": advice.unlimited,
        })
    });
    let keys: Vec<String> = answer.slots.axes.iter().map(|(_, owner)| owner.key()).collect();
    document["slots"] = json!({ "swept": keys, "advice": advice.collect::<Value>(), "loads": loads });
}

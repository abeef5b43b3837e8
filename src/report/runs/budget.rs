//! The time budget of a run as JSON: how the total time of all agents divides into activities.

use serde_json::{Map, Value};

use crate::engine::Time;
use crate::record::{ClassTimes, NAMED_QUEUES, SpanClass, WaitingByCause};
use crate::report::json_seconds;

/// Returns the waiting by cause as JSON, with the queues named after their resources. The key `unknown_s` appears only
/// if it is not zero, which happens only in recordings.
pub(in crate::report) fn waiting_json(waiting: &WaitingByCause, queues: &[String]) -> Value {
    let mut document = Map::new();
    for (name, time) in waiting.parts() {
        let value = match name {
            "queue" => queues_json(waiting, queues),
            "unknown" if time == Time::ZERO => continue,
            _ => json_seconds(time),
        };
        document.insert(format!("{name}_s"), value);
    }
    document.into()
}

/// Returns the waiting time in each queue by name. The time in queues that are not listed by name is summed under
/// `(others)`.
fn queues_json(waiting: &WaitingByCause, queues: &[String]) -> Value {
    let named = queues.iter().zip(waiting.queues);
    let mut document: Map<String, Value> = named.map(|(name, time)| (name.clone(), json_seconds(time))).collect();
    let rest = waiting.queue - waiting.queues.into_iter().take(queues.len()).sum();
    // A run keeps separate times only for the first `NAMED_QUEUES` queues.
    let has_unlisted_queues = queues.len() > NAMED_QUEUES;
    if rest > Time::ZERO || has_unlisted_queues {
        document.insert("(others)".to_owned(), json_seconds(rest));
    }
    document.into()
}

/// Returns the seconds in each class.
pub(in crate::report) fn classes_json(classes: ClassTimes) -> Value {
    let mut document = Map::new();
    for class in SpanClass::ALL {
        document.insert(format!("{}_s", class.name()), json_seconds(classes.get(class)));
    }
    document.into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::{Metrics, TimeBudget, WaitCause};

    fn run() -> Metrics {
        let seconds = |s: u64| Time::from_us(s * 1_000_000);
        let mut budget = TimeBudget { work: seconds(60), service: seconds(10), ..TimeBudget::default() };
        for (cause, time) in [(WaitCause::Queue(0), 5), (WaitCause::Queue(1), 10), (WaitCause::Lock, 15)] {
            budget.waiting_by_cause.add(cause, seconds(time));
        }
        budget.set_waiting(seconds(30));
        Metrics { budget, ..Metrics::default() }
    }

    #[test]
    fn json_lists_waiting_time_by_queue_and_groups_unnamed_queues() {
        let mut run = run();
        let json = |run: &Metrics, queues: &[String]| waiting_json(&run.budget.waiting_by_cause, queues);
        assert_eq!(
            json(&run, &["tests".to_owned(), "review".to_owned()])["queue_s"].to_string(),
            r#"{"tests":5,"review":10}"#
        );
        // A recording gives no names.
        assert_eq!(json(&run, &[])["queue_s"].to_string(), r#"{"(others)":15}"#);
        assert!(json(&run, &[])["unknown_s"].is_null());

        let many: Vec<String> = (0..9).map(|index| format!("r{index}")).collect();
        run.budget.waiting_by_cause.add(WaitCause::Queue(8), Time::from_secs(2.0));
        assert_eq!(json(&run, &many)["queue_s"]["(others)"], 2);
        run.budget.set_waiting(Time::from_secs(40.0));
        assert_eq!(json(&run, &many)["unknown_s"], 8);
    }
}

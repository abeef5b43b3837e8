//! Checks of a stream or a load whose arrivals have been edited. The makespan follows from the arrivals, so it is not
//! compared, and the totals are scaled by the number of arrivals.

use crate::experiment::baseline::details::{InputDetails, Values};
use crate::experiment::baseline::outcome::{Held, WAITING_TIMES};
use crate::experiment::baseline::recorded::RecordedBaseline;
use crate::record::MAKESPAN_KEY;
use crate::scenario::SHORT_RUN;

const COUNTS: [&str; 2] = ["workload.requests.count", "workload.stream.tasks"];
const INTERVALS: [&str; 2] = ["workload.requests.interarrival", "workload.stream.interarrival"];

/// Returns the part of a baseline that can be compared under the arrivals of `now`, and a note that says so. Returns
/// `None` if the arrivals are as recorded.
pub fn for_other_arrivals(stored: &RecordedBaseline, now: &InputDetails) -> Option<(RecordedBaseline, String)> {
    let has_arrivals = WAITING_TIMES.iter().any(|time| stored.has(time));
    if !has_arrivals || arrivals(&stored.details) == arrivals(now) {
        return None;
    }

    let before = arrival_count(&stored.details)?;
    let now = arrival_count(now)?;
    let mut recorded = stored.clone();
    let factor = f64::from(now) / f64::from(before);
    recorded.curves.clear();
    for point in &mut recorded.points {
        point.columns.retain(|column| column.metric != MAKESPAN_KEY);
        for column in point.columns.iter_mut().filter(|column| Held::is_total(&column.metric)) {
            column.mean *= factor;
            column.sd *= factor;
            column.range = (factor * column.range.0, factor * column.range.1);
        }
    }

    let scaled = if before == now {
        String::new()
    } else {
        format!("; recorded totals are scaled from {before} arrivals to {now}")
    };
    let note = format!(
        "{}: the arrivals changed, so response times are compared and the time of the whole run is not{scaled}",
        stored.scenario
    );
    Some((recorded, note))
}

/// Returns the settings that determine the arrivals.
fn arrivals(details: &InputDetails) -> Values {
    let mut values = details.values.clone();
    values.retain(|path, _| COUNTS.iter().chain(&INTERVALS).any(|key| path.starts_with(key)));
    values
}

fn arrival_count(details: &InputDetails) -> Option<u32> {
    let Some(given) = COUNTS.iter().find_map(|path| details.values.get(*path)) else { return Some(SHORT_RUN as u32) };
    given.parse::<u32>().ok().filter(|count| *count > 0)
}

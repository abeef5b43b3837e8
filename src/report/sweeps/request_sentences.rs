//! The sentences around the table of requests: the figures of a point, the load, and an overload. Streams and workflows
//! under load share them. `noun` is what the user calls a request: "request" or "task".

use crate::experiment::PointResult;
use crate::experiment::requests::RequestMetric;
use crate::problem::{Note, plural};
use crate::report::render::number;
use crate::report::sweeps::request_table::{RequestRow, capacity_key, common, per_minute, rate_number};
use crate::report::wording::conditions::capitalised;

/// Returns the figures of a point for a headline: "a mean response time of 7.1 s (p95: 18.4 s), for $0.015 a request".
pub(crate) fn figures(row: &RequestRow, noun: &str) -> String {
    if row.is_overloaded {
        return "overloaded".to_owned();
    }

    let [mean, _, p95, _] = row.times.map(|time| time.map(number::seconds));
    let time = match (mean, p95) {
        (Some(mean), Some(p95)) => format!("a mean response time of {mean} (p95: {p95})"),
        (Some(mean), None) => format!("a mean response time of {mean}"),
        (None, Some(p95)) => format!("a p95 of {p95}"),
        (None, None) => return "no run completed".to_owned(),
    };

    let mut parts = vec![time];
    let tokens = row.tokens.filter(|&tokens| tokens > 0.0).map(|tokens| format!("{} tokens", number::tokens(tokens)));
    parts.extend(shown_cost(row).or(tokens).map(|spent| format!("for {spent} a {noun}")));
    parts.extend(shown_success(row).map(|share| format!("with {share} success")));
    parts.join(", ")
}

fn shown_cost(row: &RequestRow) -> Option<String> {
    let bound = if row.is_cost_lower_bound { "at least " } else { "" };
    Some(format!("{bound}{}", number::money(row.if_stable(row.cost)?)))
}

/// Formats the share of successful requests, unless it rounds to 100 %.
fn shown_success(row: &RequestRow) -> Option<String> {
    row.success.map(number::percent).filter(|share| *share != number::percent(1.0))
}

pub(crate) fn are_all_beyond_capacity(rows: &[RequestRow]) -> bool {
    rows.iter().all(RequestRow::exceeds_capacity)
}

/// States the arrival rate, the capacity and the utilisation, as far as they are the same in all rows and thus have no
/// column. For example: "8 workers can serve at most 32 requests a minute; a load of 24 uses 75 % of that." If all rows
/// are beyond their capacity, [`describe_overload`] says that instead.
pub(crate) fn describe_load(rows: &[RequestRow], noun: &str) -> Option<String> {
    if are_all_beyond_capacity(rows) {
        return None;
    }

    let first = rows.first()?;
    let rate = common(rows, |row| row.rate.map(rate_number));
    let Some(load) = first.load.filter(|_| common(rows, capacity_key).is_some()) else {
        let rate = rate.map(|rate| format!("The load is {} a minute.", plural(rate, noun)));
        let kind =
            common(rows, |row| row.resource_kind.clone()).map(|kind| format!("The tightest resource is the {kind}."));
        return [rate, kind].into_iter().flatten().reduce(|rate, kind| format!("{rate} {kind}"));
    };

    let capacity = format!("{} can serve at most {}", capitalised(&first.resource), per_minute(load.sustained, noun));
    Some(match (rate, load.utilisation) {
        (Some(rate), Some(used)) => {
            format!("{capacity}; a load of {rate} uses {} of that.", number::whole_percent(used))
        }
        _ => format!("{capacity}."),
    })
}

/// States the cost and the success of a request, as far as they are the same in all rows and thus have no column.
pub(crate) fn describe_common_figures(rows: &[RequestRow], noun: &str) -> Vec<String> {
    let mut sentences = Vec::new();
    let mut costs = rows.iter().filter(|row| !row.is_overloaded).map(shown_cost);
    if let Some(first) = costs.next().flatten()
        && costs.all(|cost| cost.as_ref() == Some(&first))
    {
        sentences.push(format!("A {noun} costs {first}."));
    }
    sentences.extend(common(rows, shown_success).map(|share| format!("{share} of the {noun}s succeed.")));
    sentences
}

/// Describes the mildest overload, which tells how much is still too little. `condition` names the settings of a row
/// other than the size of its resource, as in " with items = 8".
pub(crate) fn describe_overload(
    rows: &[RequestRow],
    noun: &str,
    condition: &dyn Fn(usize) -> String,
) -> Option<String> {
    let overloaded = rows.iter().enumerate().filter(|(_, row)| row.exceeds_capacity());
    let overloads: Vec<(usize, f64)> =
        overloaded.filter_map(|(index, row)| Some((index, row.load?.utilisation?))).collect();
    let &(index, utilisation) = overloads.iter().min_by(|(_, a), (_, b)| a.total_cmp(b))?;
    let row = &rows[index];

    let capacity = per_minute(row.load?.sustained, noun);
    let rate = rate_number(row.rate?);
    let (diagnosis, queue) = if row.load?.is_clearly_too_high() {
        let used = number::whole_percent(utilisation);
        (format!("at most {capacity}, but the load is {rate}, or {used} of that"), " The queue keeps growing.")
    } else {
        (format!("about {capacity}, which leaves no room at a load of {rate}"), " The queue may never settle.")
    };
    let effect = if row.sheds_load { "" } else { queue };
    let others = match overloads.len() - 1 {
        0 => String::new(),
        1 => " One more row is overloaded.".to_owned(),
        count => format!(" {count} more rows are overloaded."),
    };
    Some(format!("Overload{}: {} can serve {diagnosis}.{effect}{others}", condition(index), row.resource))
}

/// Warns of the points whose requests keep coming, and whose times the runs could not pin down. `name` names a row by
/// its index, as in " with 11 workers", and may return nothing if there is only one.
pub(crate) fn describe_unsettled(points: &[PointResult], name: &dyn Fn(usize) -> String) -> Option<Note> {
    let utilisation = |row: usize| points[row].load.and_then(|load| load.utilisation);
    let unsettled: Vec<usize> = (0..points.len()).filter(|&row| points[row].is_unsettled()).collect();
    // The least busy point is the one that a reader is most likely to trust.
    let row = unsettled
        .iter()
        .copied()
        .min_by(|&a, &b| utilisation(a).unwrap_or(0.0).total_cmp(&utilisation(b).unwrap_or(0.0)))?;

    let used = utilisation(row).map_or(String::new(), |used| format!(" (utilisation {})", number::whole_percent(used)));
    let others = match unsettled.len() - 1 {
        0 => String::new(),
        1 => " The same holds for one more row.".to_owned(),
        count => format!(" The same holds for {count} more rows."),
    };
    let text = format!("The times{} have not settled{used}, and may be much longer.{others}", name(row));
    Some(Note::warning("unsettled", text))
}

/// Gives the interval of the roughest mean or p95 among these points, if it is wide. Points with long runs are left
/// out, because they are precise or have a warning of their own.
pub(crate) fn describe_noise<'a>(points: impl Iterator<Item = &'a PointResult>) -> Option<String> {
    let mut estimates = Vec::new();
    for point in points.filter(|point| point.steadiness.is_none()) {
        for (metric, name) in [(RequestMetric::Mean, "a mean time"), (RequestMetric::P95, "a p95")] {
            if let Some(time) = point.request_metric(metric).filter(|time| time.high.is_finite()) {
                estimates.push((time, name, point.runs));
            }
        }
    }

    let (time, name, runs) =
        estimates.into_iter().max_by(|(a, ..), (b, ..)| a.relative_error().total_cmp(&b.relative_error()))?;
    let [value, low, high] = [time.value, time.low.max(0.0), time.high].map(number::seconds);
    let runs = number::count(runs as u64);
    time.is_rough().then(|| {
        format!("With {runs} runs, {name} of {value} may be {low} to {high} (95 % interval); --reps sets more.")
    })
}

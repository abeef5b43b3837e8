//! Repairs the requests during which the clock went back by an hour, as local time does when daylight saving ends.
//!
//! By its stamps, such a request runs its last steps first, and then pauses for nearly an hour. Only the order of the
//! rows in the file shows the true order.

use super::cells::MappedTable;
use super::requests::TimedRow;
use crate::engine::Time;
use crate::problem::plural;
use crate::table::ImportContext;
use crate::table::timestamp::LATEST;
use crate::trace::import::times::LONGEST_PAUSE;

const HOUR: Time = Time::from_us(3_600_000_000);
/// The stamps before and after the change must be an hour apart, give or take this much.
const TOLERANCE: Time = Time::from_us(300_000_000);
/// A file is in order of time if its stamps move in one direction this many times as often as in the other.
const ORDER_FACTOR: usize = 2;

/// Moves the steps after each such change an hour later, and warns of that.
pub(super) fn undo(source: &MappedTable<'_>, groups: &mut [Vec<TimedRow>], context: &mut ImportContext) {
    if source.lacks_stamps() || !groups.iter().any(|rows| spans_an_hour(rows)) {
        return;
    }
    let Some(is_oldest_first) = is_oldest_first(groups) else { return };

    let mut changed_rows = Vec::new();
    for rows in groups.iter_mut().filter(|rows| spans_an_hour(rows)) {
        let mut written: Vec<&mut TimedRow> = rows.iter_mut().collect();
        written.sort_by_key(|row| row.event.row);
        if !is_oldest_first {
            written.reverse();
        }

        let Some(change) = find_change(&written) else { continue };
        changed_rows.push(written[change].event.row);
        for row in &mut written[change..] {
            row.start = (row.start + HOUR).min(LATEST);
            row.end = (row.end + HOUR).min(LATEST);
        }
    }

    let Some(&first_row) = changed_rows.iter().min() else { return };
    let message = format!(
        "{}:{}: {} goes back by an hour within {}, as local time does when daylight saving ends; the later calls are \
         moved forward by that hour, which times in UTC would avoid",
        source.file,
        source.table.positions[first_row],
        source.stamp_column(),
        plural(changed_rows.len(), "request")
    );
    context.warn("clock-change", message);
}

fn spans_an_hour(rows: &[TimedRow]) -> bool {
    let starts = rows.iter().map(|row| row.start);
    starts.clone().max().unwrap_or_default() - starts.min().unwrap_or_default() >= HOUR - TOLERANCE
}

/// Returns true if the file has its oldest rows first, false if its newest, and `None` if it is not in order of time.
fn is_oldest_first(groups: &[Vec<TimedRow>]) -> Option<bool> {
    let mut starts: Vec<(usize, Time)> = groups.iter().flatten().map(|row| (row.event.row, row.start)).collect();
    starts.sort_unstable();
    let rises = starts.windows(2).filter(|pair| pair[1].1 > pair[0].1).count();
    let falls = starts.windows(2).filter(|pair| pair[1].1 < pair[0].1).count();
    (rises.max(falls) > ORDER_FACTOR * rises.min(falls)).then_some(rises > falls)
}

/// Returns the index of the first step after the change, if the stamps jump back once, and by about an hour. A step
/// that was merely written late because it took an hour is not a jump.
fn find_change(written: &[&mut TimedRow]) -> Option<usize> {
    let mut jumps = (1..written.len()).filter(|&index| written[index - 1].start - written[index].end > LONGEST_PAUSE);
    let change = jumps.next()?;
    let jump = written[change - 1].start - written[change].start;
    let is_an_hour = (HOUR - TOLERANCE..=HOUR + TOLERANCE).contains(&jump);
    // If the stamps return at once, the rows come from two clocks, or are out of order.
    let stays_back = written[change..].windows(2).all(|pair| pair[1].start - pair[0].start < HOUR - TOLERANCE);
    (is_an_hour && stays_back && jumps.next().is_none()).then_some(change)
}

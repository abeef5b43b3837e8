//! Infers the unit of a column of durations that states none.
//!
//! There are two signs that the unit is smaller than a second: in seconds, an agent's calls would overlap each other,
//! or they would be implausibly long.

use super::map::TimeNotation;
use crate::problem::TimeUnit;
use crate::scaling::stats::upper_median;

/// Limit on the calls whose times are compared.
pub(super) const MAX_COMPARED: usize = 10_000;
/// The units below a second, the longest first.
const UNITS: [TimeUnit; 3] = [TimeUnit::Millisecond, TimeUnit::Microsecond, TimeUnit::Nanosecond];
/// Shortest plausible median duration of model calls, in seconds.
pub(super) const SHORTEST_MEDIAN_CALL: f64 = 0.1;
/// Longest plausible median duration of model calls, in seconds.
const LONGEST_MEDIAN_CALL: f64 = 300.0;

/// For each call of an agent, the seconds until the agent's next call starts, and the number in the column of
/// durations.
pub(super) type CallGaps = Vec<(f64, f64)>;

/// Returns a unit below a second if most calls of an agent overlap in seconds, and at most a tenth in that unit.
pub(super) fn unit(mut gaps: CallGaps) -> Option<TimeNotation> {
    gaps.sort_by(|(_, duration), (_, other_duration)| duration.total_cmp(other_duration));
    let (_, median_duration) = *gaps.get(gaps.len() / 2)?;

    let mostly_overlap = count_overlaps(&gaps, 1.0) * 2 > gaps.len();
    if !mostly_overlap {
        return None;
    }

    for unit in UNITS {
        let hardly_overlap = count_overlaps(&gaps, unit.seconds()) * 10 <= gaps.len();
        if hardly_overlap && median_duration * unit.seconds() >= SHORTEST_MEDIAN_CALL {
            return Some(TimeNotation::Unit(unit));
        }
    }
    None
}

/// Counts the calls that overlap the next call if durations are in a unit of `unit_seconds`.
fn count_overlaps(gaps: &[(f64, f64)], unit_seconds: f64) -> usize {
    gaps.iter().filter(|(gap, duration)| duration * unit_seconds > *gap).count()
}

/// Returns a unit below a second if, read as seconds, a typical call would take longer than `LONGEST_MEDIAN_CALL`.
pub(super) fn unit_by_size(mut durations: Vec<f64>) -> Option<TimeNotation> {
    durations.retain(|duration| *duration > 0.0);
    let median = upper_median(&mut durations)?;
    if median <= LONGEST_MEDIAN_CALL {
        return None;
    }
    UNITS.into_iter().find(|unit| median * unit.seconds() <= LONGEST_MEDIAN_CALL).map(TimeNotation::Unit)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unit_is_chosen_so_that_calls_do_not_overlap() {
        assert_eq!(unit(vec![(5.0, 2300.0), (4.0, 1850.0)]), Some(TimeNotation::Unit(TimeUnit::Millisecond)));
        assert_eq!(unit(vec![(5.0, 2_300_000.0), (4.0, 1_850_000.0)]), Some(TimeNotation::Unit(TimeUnit::Microsecond)));
        // Seconds that do not overlap, parallel calls in any unit, and calls too short for milliseconds.
        assert_eq!(unit(vec![(5.0, 2.3), (4.0, 1.85)]), None);
        assert_eq!(unit(vec![(0.1, 2300.0), (0.2, 1850.0)]), None);
        assert_eq!(unit(vec![(1.0, 2.3), (1.0, 1.85)]), None);
        assert_eq!(unit(Vec::new()), None);
    }
}

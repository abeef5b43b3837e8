//! The rules that all searches for a size share: how to find the smallest size that is enough, when larger sizes have
//! stopped helping, and what a lead over a deadline proves.

/// A curve has levelled off once a doubling saves less than this share. Under Amdahl's law, all further doublings
/// together save as much again, which is little beside the 10 % that the advice tolerates.
const LEAST_SAVING: f64 = 0.01;

/// Tries the `larger` sizes in turn until one is enough, and then halves the gap below it. Returns `None` if none is
/// enough, or as soon as `is_enough` gives up by returning `None`.
pub(crate) fn smallest_size(
    mut too_small: u32,
    mut larger: impl Iterator<Item = u32>,
    mut is_enough: impl FnMut(u32) -> Option<bool>,
) -> Option<u32> {
    let mut enough = larger.next()?;
    while !is_enough(enough)? {
        too_small = enough;
        enough = larger.next()?;
    }

    while enough - too_small > 1 {
        let middle = too_small.midpoint(enough);
        if is_enough(middle)? { enough = middle } else { too_small = middle }
    }
    Some(enough)
}

/// Compares the time, or the cost, of a team with that of a team of about twice its size.
pub(crate) fn has_levelled_off(before: f64, after_doubling: f64) -> bool {
    1.0 - after_doubling / before < LEAST_SAVING
}

/// Returns a lower bound on the share of runs that are on time, if their mean is `lead` seconds before the deadline.
/// This is Cantelli's inequality, which holds for any distribution with at most this standard `deviation`.
pub(crate) fn share_on_time(lead: f64, deviation: f64) -> f64 {
    let deviations = lead.max(0.0) / deviation;
    1.0 - 1.0 / (1.0 + deviations * deviations)
}

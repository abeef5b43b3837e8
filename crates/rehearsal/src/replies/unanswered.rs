//! Stands in for the reply that a program has not waited for, as after a timeout.
//!
//! All that is known is that the reply would have come later. So it comes a little later in a rehearsal, where the same
//! timeout fires again. A program that now waits longer gets a copy of another reply of the step.

use super::file::Reply;
use super::pace::Pace;
use super::{body, ids};

/// The status of such a reply if its step has no other.
pub(super) const GATEWAY_TIMEOUT: u16 = 504;
/// A call that ends sooner without a reply has failed to connect.
pub(super) const MIN_WAIT_S: f64 = 0.5;
const MARGIN_SHARE: f64 = 0.05;
const MARGIN_S: f64 = 0.2;
/// No other call has a number from here on.
const FIRST_COPY: usize = 1 << 30;

/// Returns when the reply comes to a call that was given up after this time.
pub(super) fn due_after(waited_s: f64) -> f64 {
    waited_s * (1.0 + MARGIN_SHARE) + MARGIN_S
}

/// Gives a missing reply the content of another. `number` tells the copies apart.
pub(super) fn fill(missing: &mut Reply, other: &Reply, number: usize) {
    let duration_s = missing.duration_s.max(other.duration_s);
    *missing = Reply {
        exact: missing.exact,
        turn: missing.turn,
        failed: true,
        first_byte_s: duration_s,
        duration_s,
        pace: Some(Pace::default()),
        body: body::edit_events(&other.body, &mut |event| ids::renew(event, FIRST_COPY + number)),
        ..other.clone()
    };
}

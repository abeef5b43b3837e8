//! Estimates the sizes of a subscription's windows from the shares that Codex reports with every call.
//!
//! The size is the cost of the calls between two readings, divided by the rise of the used share. For example, calls that
//! cost $3 and take a window from 10 % to 16 % give $50. Use that the logs do not show makes the estimate too small.

use std::collections::BTreeMap;

use crate::prediction::calibration::tool_loop::session::LoggedSession;
use crate::scenario::PriceFile;
use crate::trace::{Bill, QuotaReading};

/// After a longer pause, in seconds, other use may have moved the share, or the window may have been reset.
const LONGEST_PAUSE: f64 = 900.0;
/// Shares are whole percent, so a smaller rise says too little.
const LEAST_RISE: f64 = 5.0;
/// The readings of parallel sessions may lag by so many points. A larger drop is a reset.
const LAG: f64 = 1.0;

/// What the logs say about one window.
#[derive(Clone, Copy, Debug)]
pub(super) struct QuotaSize {
    hours: u64,
    /// The points by which its share rose, and the cost of the calls meanwhile.
    rise: f64,
    cost: f64,
    last_percent: f64,
}

impl QuotaSize {
    /// Returns one estimate for each length of window, shortest first.
    pub(super) fn all(sessions: &[LoggedSession], table: &PriceFile) -> Vec<QuotaSize> {
        let mut windows: BTreeMap<u64, Vec<(QuotaReading, Option<f64>)>> = BTreeMap::new();
        for (reading, model, tokens) in sessions.iter().flat_map(|session| &session.quota_readings) {
            let mut bill = Bill::default();
            bill.charge(model, table.find(model).map(|found| found.prices), *tokens);
            // Some versions report 299 minutes for five hours.
            let hours = (reading.minutes / 60.0).round().max(1.0) as u64;
            windows.entry(hours).or_default().push((*reading, bill.total()));
        }
        windows.into_iter().map(|(hours, calls)| QuotaSize::new(hours, calls)).collect()
    }

    fn new(hours: u64, mut calls: Vec<(QuotaReading, Option<f64>)>) -> QuotaSize {
        calls.sort_by(|a, b| a.0.at.total_cmp(&b.0.at));
        let mut size = QuotaSize { hours, rise: 0.0, cost: 0.0, last_percent: 0.0 };
        let mut previous: Option<QuotaReading> = None;
        for (reading, cost) in calls {
            let follows = previous.replace(reading).is_some_and(|before| {
                let is_reset = before.resets_at.is_some_and(|reset| reset <= reading.at)
                    || reading.used_percent < size.last_percent - LAG;
                // Calls beyond a full window are paid from credits.
                reading.at - before.at <= LONGEST_PAUSE && !is_reset && size.last_percent < 100.0
            });
            if let Some(cost) = cost.filter(|_| follows) {
                let rise = (reading.used_percent - size.last_percent).max(0.0);
                (size.rise, size.cost) = (size.rise + rise, size.cost + cost);
                size.last_percent += rise;
            } else {
                size.last_percent = reading.used_percent;
            }
        }
        size
    }

    fn length(self) -> String {
        if self.hours.is_multiple_of(24) { format!("{}d", self.hours / 24) } else { format!("{}h", self.hours) }
    }

    /// Returns the option that describes the window, if the logs allow an estimate.
    pub(super) fn option(self) -> Option<String> {
        let dollars =
            Some(100.0 * self.cost / self.rise).filter(|&dollars| self.rise >= LEAST_RISE && dollars >= 0.1)?;
        let digits = usize::from(dollars < 10.0);
        Some(format!("--quota {}={dollars:.digits$}usd", self.length()))
    }

    pub(super) fn note(self) -> String {
        let (length, QuotaSize { rise, cost, last_percent, .. }) = (self.length(), self);
        let found = format!("calls that cost ${cost:.2} used {rise:.0} % of the subscription's {length} window");
        match self.option() {
            Some(option) => format!("{found}, which suggests {option}; it was last {last_percent:.0} % used"),
            None => format!("{found}: too little to estimate its size"),
        }
    }
}

//! Keeps the [`Appended`] values of a row inside its [`PointResult`].
//!
//! `PointResult` is part of the released API and cannot gain a field, so these values follow the counts in `incidents`.
//! The parts of a sweep store rows in this form, so it must not change. Only this file knows the encoding.
//!
//! | part, in this order | numbers |
//! |---|---|
//! | batch means | the number of batches, `is_dropped`, and the deviations of each figure |
//! | load | the utilisation or 0, `sustained`, and `is_overloaded` |
//! | steadiness | `is_steady`, and the failed share or -1 |
//! | `is_extrapolated` | one of `EXTRAPOLATION_CODES` |
//!
//! Any part may be missing. The last one is recognised by its value. Each of the others is longer than those after it
//! together, so the length reveals which are there.

use crate::experiment::batches::{BATCHES, BatchMeans, FIGURES};
use crate::experiment::requests::{Load, Steadiness};
use crate::experiment::result::{Appended, PointResult};
use crate::record::INCIDENTS;

/// The number of values that encode batch means.
const BATCH_NUMBERS: usize = 2 + FIGURES * BATCHES;
/// The last number of a row whose `is_extrapolated` is false, and true. No other part ends in a negative fraction.
const EXTRAPOLATION_CODES: [f64; 2] = [-0.25, -0.75];

impl PointResult {
    pub(crate) fn appended(&self) -> Appended {
        self.appended_after(INCIDENTS.len())
    }

    /// Returns the appended values of a row that was stored by a release with this many kinds of incidents.
    pub(crate) fn appended_after(&self, incident_kinds: usize) -> Appended {
        decode(self.incidents.get(incident_kinds..).unwrap_or_default())
    }

    pub(crate) fn set_appended(&mut self, appended: Appended) {
        self.incidents.truncate(INCIDENTS.len());

        let numbers = encode(appended);
        if !numbers.is_empty() {
            self.incidents.resize(INCIDENTS.len(), 0.0);
            self.incidents.extend(numbers);
        }
    }
}

fn encode(appended: Appended) -> Vec<f64> {
    let mut numbers = Vec::new();
    if let Some(means) = appended.batches {
        numbers.extend([f64::from(means.batches), f64::from(means.is_dropped)]);
        numbers.extend(means.deviations.into_iter().flatten().map(f64::from));
    }
    if let Some(load) = appended.load {
        numbers.extend([load.utilisation.unwrap_or(0.0), load.sustained, f64::from(load.is_overloaded)]);
    }
    if let Some(steadiness) = appended.steadiness {
        numbers.extend([f64::from(steadiness.is_steady), steadiness.failed_share.unwrap_or(-1.0)]);
    }
    if let Some(is_extrapolated) = appended.is_extrapolated {
        numbers.push(EXTRAPOLATION_CODES[usize::from(is_extrapolated)]);
    }
    numbers
}

/// Reverses `encode`.
fn decode(mut numbers: &[f64]) -> Appended {
    let mut appended = Appended::default();
    if let Some((last, rest)) = numbers.split_last()
        && let Some(index) = EXTRAPOLATION_CODES.iter().position(|code| code.to_bits() == last.to_bits())
    {
        appended.is_extrapolated = Some(index > 0);
        numbers = rest;
    }

    if let Some((means, rest)) = numbers.split_first_chunk() {
        appended.batches = Some(decode_batch_means(means));
        numbers = rest;
    }

    if let [utilisation, sustained, is_overloaded, ref rest @ ..] = *numbers {
        let utilisation = (utilisation > 0.0).then_some(utilisation);
        appended.load = Some(Load { utilisation, sustained, is_overloaded: is_overloaded > 0.0 });
        numbers = rest;
    }

    if let [is_steady, failed_share, ..] = *numbers {
        let failed_share = (failed_share >= 0.0).then_some(failed_share);
        appended.steadiness = Some(Steadiness { is_steady: is_steady > 0.0, failed_share });
    }
    appended
}

fn decode_batch_means(numbers: &[f64; BATCH_NUMBERS]) -> BatchMeans {
    let [batches, is_dropped, values @ ..] = numbers;
    BatchMeans {
        deviations: std::array::from_fn(|row| std::array::from_fn(|batch| values[row * BATCHES + batch] as i16)),
        batches: (*batches as u8).min(BATCHES as u8),
        is_dropped: *is_dropped > 0.0,
    }
}

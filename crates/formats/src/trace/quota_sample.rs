//! What a provider reported with a call about the usage windows of a subscription.

use serde_json::{Value, json};

use crate::trace::model::TraceStep;

/// Step key for a list of `[Unix time, window minutes, used percent, Unix time of the reset or null]`.
const KEY: &str = "x.quota";

/// The state of one window after a call. Times are Unix seconds, so that the samples of several logs can be merged.
#[derive(Clone, Copy, Debug)]
pub struct QuotaSample {
    pub at: f64,
    pub minutes: f64,
    pub used_percent: f64,
    pub resets_at: Option<f64>,
}

impl TraceStep {
    #[doc(hidden)]
    pub fn quota_samples(&self) -> impl Iterator<Item = QuotaSample> {
        let rows = self.more().extra.get(KEY).and_then(Value::as_array).into_iter().flatten();
        rows.filter_map(|row| {
            let [at, minutes, used_percent, resets_at] = [0, 1, 2, 3].map(|index| row[index].as_f64());
            Some(QuotaSample { at: at?, minutes: minutes?, used_percent: used_percent?, resets_at })
        })
    }

    pub(crate) fn set_quota_samples(&mut self, samples: &[QuotaSample]) {
        if !samples.is_empty() {
            let rows =
                samples.iter().map(|sample| json!([sample.at, sample.minutes, sample.used_percent, sample.resets_at]));
            self.more_mut().extra.set(KEY, rows.collect::<Value>());
        }
    }
}

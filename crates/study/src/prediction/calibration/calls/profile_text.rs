//! Writes the file of a profile that was learned from a log of calls.

use serde_json::Value;

use crate::prediction::calibration::calls::times::rounded;
use crate::prediction::calibration::calls::{CallPrices, CallProfile};
use crate::problem::plural;
use crate::scenario::DEFAULT_TASK_SIZE;

impl CallProfile {
    /// Returns the profile as commented YAML.
    pub fn to_yaml(&self, name: &str, origin: &str) -> String {
        let calls = plural(self.calls, "call");
        let mut lines = vec![
            format!("# Learned from {calls}. Each call is one attempt at a task, and the means include failed calls."),
            "# A log does not show wrong answers, conflicts, or how the provider behaves at a higher load.".to_owned(),
            format!("name: {}", Value::from(name)),
            format!("origin: {}", Value::from(origin)),
            format!(
                "latency:   # recorded: {}s on average, and 95 % within {}s",
                rounded(self.mean_seconds),
                rounded(self.p95_seconds)
            ),
            format!("  task: {}", Value::from(self.latency.as_str())),
            format!("error_rate: {}   # {} of {calls} failed", self.rounded_error_rate(), self.failed_calls),
        ];
        lines.extend(self.token_lines());
        lines.extend(self.prices.as_ref().map(|prices| self.price_line(prices)));
        lines.join("\n") + "\n"
    }

    /// Rounds the smaller of the two shares, since the attempts at a task are inversely proportional to the successes.
    fn rounded_error_rate(&self) -> f64 {
        let rate = self.error_rate();
        if rate <= 0.5 { rounded(rate) } else { ((1.0 - rounded(1.0 - rate)) * 1e12).round() / 1e12 }
    }

    fn token_lines(&self) -> Vec<String> {
        let mut lines = Vec::new();
        if let Some(input) = self.input_tokens {
            lines.push(format!("  system: {input:.0}   # the input tokens of a call"));
        }
        if self.cached_share > 0.0 {
            let share = rounded(self.cached_share);
            lines.push(format!("  cached_share: {share}   # the part of them that was read from a cache"));
        }
        if let Some(output) = self.output_tokens.map(f64::round) {
            let verbosity = output / DEFAULT_TASK_SIZE;
            lines.push(format!(
                "  verbosity: {verbosity}   # {output} output tokens, if workload.size keeps its default of \
                 {DEFAULT_TASK_SIZE}"
            ));
        }

        if !lines.is_empty() {
            lines.insert(0, "tokens:".to_owned());
        }
        lines
    }

    fn price_line(&self, prices: &CallPrices) -> String {
        if let Some(model) = &prices.listed_as {
            return format!("prices: {{ model: {} }}   # its list prices", Value::from(model.as_str()));
        }

        let mean = prices.per_million;
        let cached =
            if self.cached_share > 0.0 { format!(", cached_input: {}", mean.cached_input) } else { String::new() };
        format!(
            "prices: {{ input: {}{cached}, output: {} }}   # the mean list prices of these calls, per million tokens",
            mean.input, mean.output
        )
    }
}

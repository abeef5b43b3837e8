//! Writes the file of a profile that was learned from a log of calls.

use crate::prediction::calibration::calls::times::rounded;
use crate::prediction::calibration::calls::{CallPrices, CallProfile, PriceSource};
use crate::problem::{plural, yaml};

impl CallProfile {
    /// Returns the profile as commented YAML.
    pub fn to_yaml(&self, name: &str, origin: &str) -> String {
        let noun = self.log.noun();
        let attempts = plural(self.attempts, noun);
        let times = if self.log.server.is_some() { "without waiting for the server" } else { "recorded" };
        let (means, unseen) = if self.rates.is_some() {
            ("the times are those of first attempts".to_owned(), "unnoticed errors")
        } else {
            (format!("the means include failed {noun}s"), "wrong answers, conflicts")
        };
        let mut lines = vec![
            format!("# Learned from {attempts}. Each {noun} is one attempt at a task, and {means}."),
            format!("# A log does not show {unseen}, or how the provider behaves at a higher load."),
            format!("name: {}", yaml::quoted(name)),
            format!("origin: {}", yaml::quoted(origin)),
            format!(
                "latency:   # {times}: {}s on average, and 95 % within {}s",
                rounded(self.mean_seconds),
                rounded(self.p95_seconds)
            ),
            format!("  task: {}", yaml::quoted(&self.latency)),
        ];
        let lead_time = self.rates.as_ref().and_then(|rates| rates.lead_time.as_deref());
        lines.extend(lead_time.map(|time| format!("  idle: {}   # the calls of a lead", yaml::quoted(time))));
        lines.push(format!(
            "error_rate: {}   # {} of {attempts} failed",
            self.rounded_error_rate(),
            self.failed_attempts
        ));
        lines.extend(self.conflict_lines());
        lines.extend(self.token_lines());
        lines.extend(self.prices.as_ref().map(|prices| self.price_line(prices)));
        lines.extend(self.server_line());
        lines.extend(self.limit_line());
        lines.extend(self.log_lines());
        lines.join("\n") + "\n"
    }

    /// Rounds the smaller of the two shares, since the attempts at a task are inversely proportional to the successes.
    fn rounded_error_rate(&self) -> f64 {
        let rate = self.error_rate();
        if rate <= 0.5 { rounded(rate) } else { ((1.0 - rounded(1.0 - rate)) * 1e12).round() / 1e12 }
    }

    fn conflict_lines(&self) -> Vec<String> {
        let Some(rates) = &self.rates else { return Vec::new() };
        let Some(probability) = rates.conflict_probability else {
            return vec!["# conflict_probability is unknown, because no tasks overlapped.".to_owned()];
        };

        let mut lines = vec![format!(
            "conflict_probability: {}   # {} in {}; likely {} to {}",
            rounded(probability.value),
            plural(rates.conflicts, "conflict"),
            plural(rates.overlaps, "overlap"),
            rounded(probability.low),
            rounded(probability.high)
        )];
        lines.extend(rates.repair_seconds.map(|time| format!("conflict_cost: {}s   # a mean repair", rounded(time))));
        lines
    }

    fn token_lines(&self) -> Vec<String> {
        let noun = self.log.noun();
        let mut lines = Vec::new();
        if let Some(input) = self.input_tokens {
            lines.push(format!("  system: {input:.0}   # the input tokens of a {noun}"));
        }
        if self.cached_share > 0.0 {
            let share = rounded(self.cached_share);
            lines.push(format!("  cached_share: {share}   # the part of them that was read from a cache"));
        }
        if let Some(output) = self.output_tokens {
            lines.push(format!("  output: {output:.0}   # the output tokens of a {noun}"));
        }

        if !lines.is_empty() {
            lines.insert(0, "tokens:".to_owned());
        }
        lines
    }

    fn price_line(&self, prices: &CallPrices) -> String {
        let source = match &prices.source {
            PriceSource::Model(model) => {
                return format!("prices: {{ model: {} }}   # its list prices", yaml::quoted(model));
            }
            PriceSource::MeanListPrices => "the mean list prices of these calls",
            PriceSource::StatedCosts => "the log's own costs",
        };

        let mean = prices.per_million;
        let cached =
            if self.cached_share > 0.0 { format!(", cached_input: {}", mean.cached_input) } else { String::new() };
        format!("prices: {{ input: {}{cached}, output: {} }}   # {source}, per million tokens", mean.input, mean.output)
    }

    fn server_line(&self) -> Option<String> {
        let server = self.log.server?;
        let mut fields = Vec::from_iter(server.slots.map(|slots| format!("slots: {slots}")));
        if server.contention > 0.0 {
            fields.push(format!("contention: {}", server.contention));
        }
        Some(format!(
            "server: {{ {} }}   # fitted to the log, whose calls took {}s on average",
            fields.join(", "),
            rounded(self.recorded_mean_seconds)
        ))
    }

    fn limit_line(&self) -> Option<String> {
        let limit = self.log.rate_limit?;
        Some(format!(
            "rate_limit: {{ requests_per_minute: {}, burst: {} }}   # suggested by {}",
            limit.per_minute,
            limit.burst,
            plural(self.pool.map_or(0, |pool| pool.refusals), "refusal")
        ))
    }

    fn log_lines(&self) -> Vec<String> {
        let mut lines = Vec::new();
        if let Some(concurrency) = self.log.concurrency {
            lines.push(format!("  concurrency: {concurrency}   # rarely were more {}s under way", self.log.noun()));
        }
        if let Some(answers) = self.log.best_minute {
            lines.push(format!("  best_minute: {answers}   # the most answers in 60 s"));
        }
        if let Some(calls) = self.log.calls_per_task {
            lines.push(format!("  calls_per_task: {}   # the calls of a request", rounded(calls)));
        }

        if !lines.is_empty() {
            lines.insert(0, "log:".to_owned());
        }
        lines
    }
}

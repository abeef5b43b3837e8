//! Reports on a profile that was learned from a log of calls.

use serde_json::{Value, json};

use crate::prediction::calibration::{CallPrices, CallProfile, PriceSource};
use crate::problem::{one_line, plural};
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::render::number;
use crate::report::render::shell::shell_word;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::wording::ledger::counted;
use crate::report::wording::logged_load::{describe_server, stated_limit, suggested_limit};
use crate::team::Prices;

/// The suggested sweep has as many tasks as the log has answered calls, but few enough to finish in seconds.
const MOST_SUGGESTED_TASKS: usize = 1000;

/// A profile with its name, and the file that it was written to.
pub(crate) struct CallReport<'a> {
    pub(crate) profile: &'a CallProfile,
    pub(crate) name: &'a str,
    pub(crate) file: &'a str,
}

impl CallReport<'_> {
    fn headline(&self) -> Vec<String> {
        let mut lines = self.describe_attempts();
        if let Some(pool) = self.profile.pool {
            if let Some(limit) = self.profile.log.rate_limit {
                lines.push(if pool.has_stated_limit {
                    stated_limit(limit)
                } else {
                    suggested_limit(pool.refusals, limit)
                });
            }
            let check =
                pool.simulated_seconds.map(|seconds| format!("; the profile gives {}", number::seconds(seconds)));
            let time = number::seconds(pool.recorded_seconds);
            lines.push(format!(
                "The log took {time} with {}{}.",
                counted(pool.workers, "worker"),
                check.unwrap_or_default()
            ));
        }
        lines
    }

    fn describe_attempts(&self) -> Vec<String> {
        let profile = self.profile;
        let failures = match profile.failed_attempts {
            0 if profile.log.rate_limit.is_some() && profile.pool.is_none_or(|pool| pool.refusals > 0) => {
                "none fails once it is admitted".to_owned()
            }
            0 => "none is marked as failed".to_owned(),
            _ => format!("{} fail", number::percent_of(profile.error_rate())),
        };
        let mean = number::seconds(profile.mean_seconds);
        let model = profile.model.as_deref().map_or_default(|model| format!(" of {}", one_line(model)));
        let calls = plural(number::count(profile.calls as u64), "call");

        if profile.log.calls_per_task.is_some() && profile.pool.is_some() {
            let tasks = plural(number::count(profile.attempts as u64), "task");
            return vec![
                format!("Tasks take {mean} on average, and {failures}."),
                format!("This was learned from {tasks} with {calls}{model}."),
            ];
        }
        if profile.log.calls_per_task.is_some() {
            let requests = plural(number::count(profile.attempts as u64), "request");
            return vec![
                format!("Requests take {mean} on average, and {failures}."),
                format!("This was learned from {requests} with {calls}{model}. A task is one request, with its tools."),
            ];
        }
        let pauses = if profile.pool.is_some() { ", each with its worker's pause after it" } else { "" };
        let source = format!("This was learned from {calls}{model}{pauses}.");
        let Some(server) = profile.log.server else {
            return vec![format!("Calls take {mean} on average, and {failures}."), source];
        };
        vec![
            format!("A call alone takes {mean} on average, and {failures}."),
            format!(
                "The logged calls took {}, because they shared {}.",
                number::seconds(profile.recorded_mean_seconds),
                describe_server(server)
            ),
            source,
        ]
    }

    /// Says what the profile assumes.
    fn limits(&self) -> String {
        let at_higher_load = if self.profile.log.server.is_some() {
            "all agents share this server"
        } else {
            "more agents do not slow the calls down"
        };
        // A limit on requests would count a whole request as one call.
        let options = if self.profile.log.calls_per_task.is_some() {
            "--error-rate or --conflict-probability"
        } else {
            "--error-rate, --conflict-probability or --rate-limit"
        };
        format!(
            "A log cannot show wrong answers, conflicts between tasks, or how the provider behaves at a higher load. The \
             profile assumes that every answer is right, that tasks never conflict, and that {at_higher_load}. If you \
             know better, add {options} to the sweep."
        )
    }

    pub(super) fn table(&self) -> Table {
        let profile = self.profile;
        let noun =
            if profile.pool.is_some() && profile.log.calls_per_task.is_some() { "task" } else { profile.log.noun() };
        let calls_label = format!("calls of a {noun}");
        let mean = number::seconds(profile.mean_seconds);
        let p95 = number::seconds(profile.p95_seconds);
        let failed = number::count(profile.failed_attempts as u64);
        let time_label = format!("time of a {noun}");
        let failed_label = format!("failed {noun}s");
        let load_label = format!("{noun}s at once");

        let mut rows = vec![
            (time_label.as_str(), format!("{mean} on average, 95 % within {p95}"), "latency.task"),
            (&failed_label, format!("{failed} of {}", number::count(profile.attempts as u64)), "error_rate"),
            ("input tokens", describe_tokens(profile.input_tokens), "tokens.system"),
        ];
        if profile.cached_share > 0.0 {
            rows.push(("cached input", number::percent_of(profile.cached_share), "tokens.cached_share"));
        }
        rows.push(("output tokens", describe_tokens(profile.output_tokens), "tokens.output"));
        let (prices_label, prices) = profile.prices.as_ref().map_or(("list prices", "unknown".into()), describe_prices);
        rows.push((prices_label, prices, "prices"));

        let concurrency = profile.log.concurrency.map(|concurrency| format!("rarely over {concurrency}"));
        rows.push((&load_label, concurrency.unwrap_or_else(|| "not recorded".to_owned()), "log.concurrency"));
        if let Some(answers) = profile.log.best_minute {
            rows.push(("best minute", plural(number::count(answers.into()), "answer"), "log.best_minute"));
        }
        if let Some(calls) = profile.log.calls_per_task {
            rows.push((&calls_label, format!("{} on average", number::mean_count(calls)), "log.calls_per_task"));
        }
        if let Some(server) = profile.log.server {
            let slots = server.slots.map_or("no limit of slots".to_owned(), |slots| plural(slots, "slot"));
            let contention =
                if server.contention > 0.0 { format!(", contention {}", server.contention) } else { String::new() };
            rows.push(("server", format!("{slots}{contention}"), "server"));
        }

        if let Some(limit) = profile.log.rate_limit {
            let [rate, burst] = [limit.per_minute, limit.burst].map(number::count);
            rows.push(("rate limit", format!("{rate} a minute, {burst} at once"), "rate_limit"));
        }

        let columns = ["figure", "value", "key"].map(|name| Column::text(name, name));
        let mut table = Table::new(columns.to_vec());
        for (figure, value, key) in rows {
            table.push([figure, &value, key].map(Cell::text).to_vec());
        }
        table
    }

    fn sweep_command(&self) -> String {
        let tasks = (self.profile.attempts - self.profile.failed_attempts).min(MOST_SUGGESTED_TASKS);
        let serial_share = self.profile.pool.map(|pool| pool.serial_share).filter(|share| *share > 0.0);
        let serial = serial_share.map_or_default(|share| format!(" --serial {:.1}%", 100.0 * share));
        format!("brooks sweep --tasks {tasks}{serial} {}", self.profile_flag())
    }

    pub(super) fn profile_flag(&self) -> String {
        // Without a dot or a slash, the file could be mistaken for a built-in profile, and with a hyphen for a flag.
        let is_clear = self.file.contains(['.', '/']) && !self.file.starts_with('-');
        let folder = if is_clear { "" } else { "./" };
        format!("--profile {}", shell_word(&format!("{folder}{}", self.file)))
    }
}

fn describe_tokens(mean: Option<f64>) -> String {
    mean.map_or("not recorded".to_owned(), |mean| format!("{} on average", number::count(mean.round() as u64)))
}

/// Returns the label and the value of the row of prices.
fn describe_prices(prices: &CallPrices) -> (&'static str, String) {
    let input = number::money(prices.per_million.input);
    let output = number::money(prices.per_million.output);
    let in_and_out = format!("{input} in and {output} out per million tokens");
    match prices.source {
        PriceSource::Model(_) => ("list prices", in_and_out),
        PriceSource::MeanListPrices => ("list prices", format!("{in_and_out}, on average")),
        PriceSource::StatedCosts if input != output => ("logged costs", in_and_out),
        PriceSource::StatedCosts => ("logged costs", format!("{input} per million tokens, in or out")),
    }
}

impl Report for CallReport<'_> {
    fn document(&self, _: Detail) -> Document {
        let mut document = Document::default();
        document.headline(self.headline()).gap();
        document.table(self.table(), TableFit::Wrap).gap();
        document.paragraphs([self.limits()]).gap();
        document.line("To find the best number of agents, run this with your own number of tasks:");
        document.verbatim(format!("  {}\n", one_line(&self.sweep_command())));
        document
    }

    fn json(&self) -> Value {
        let profile = self.profile;
        let prices = profile.prices.as_ref().map(|prices| {
            let Prices { input, cache_write, cached_input, output } = prices.per_million;
            json!({ "input": input, "cache_write": cache_write, "cached_input": cached_input, "output": output })
        });
        let rate_limit = profile
            .log
            .rate_limit
            .map(|limit| json!({ "requests_per_minute": limit.per_minute, "burst": limit.burst }));
        let pool = profile.pool.map(|pool| {
            json!({
                "workers": pool.workers,
                "serial_share": pool.serial_share,
                "recorded_s": pool.recorded_seconds,
                "simulated_s": pool.simulated_seconds,
            })
        });
        // Every kind of calibration has these keys.
        let model = json!({
            "model": profile.model, "runs": null, "completed": null, "calls": profile.calls, "max_rounds": null,
            "envelope": null, "sigma": null, "sigma_left": null, "sigma_runs": null, "lag1": null,
        });
        json!({
            "profile": self.file, "way": "calls", "date": null, "corpus": null, "accuracy": [], "corrections": [],
            "models": [model], "unused": [], "limits": [self.limits()],
            "calls": profile.calls,
            "failed_calls": profile.failed_calls,
            "error_rate": profile.error_rate(),
            "latency": {
                "mean_s": profile.mean_seconds, "p95_s": profile.p95_seconds, "distribution": profile.latency,
                "recorded_mean_s": profile.recorded_mean_seconds,
            },
            "input_tokens": profile.input_tokens,
            "output_tokens": profile.output_tokens,
            "cached_share": profile.cached_share,
            "prices": prices,
            "next": self.sweep_command(),
            "requests": profile.log.calls_per_task.map(|_| profile.attempts),
            "server": profile.log.server.map(|server| json!({ "slots": server.slots, "contention": server.contention })),
            "log": {
                "concurrency": profile.log.concurrency,
                "best_minute": profile.log.best_minute,
                "calls_per_task": profile.log.calls_per_task,
            },
            // Scripts written for 0.10.0 expect the keys of a tool loop for an application with tools.
            "scenario": self.name, "verdict": self.headline(), "pooled": false, "tool_loop": null, "self_check": null,
            "rate_limit": rate_limit,
            "pool": pool,
        })
    }

    fn csv(&self) -> String {
        self.table().to_csv()
    }
}

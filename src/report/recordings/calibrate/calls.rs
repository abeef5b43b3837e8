//! Reports on a profile that was learned from a log of calls.

use serde_json::{Value, json};

use crate::prediction::calibration::{CallPrices, CallProfile};
use crate::problem::{one_line, plural};
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::render::number;
use crate::report::render::shell::shell_word;
use crate::report::render::table::{Cell, Column, Table};
use crate::team::Prices;

/// The suggested sweep has as many tasks as the log has answered calls, but few enough to finish in seconds.
const MOST_SUGGESTED_TASKS: usize = 1000;

const LIMITS: &str = "A log cannot show wrong answers, conflicts between tasks, or how the provider behaves at a higher \
    load. The profile assumes that every answer is right, that tasks never conflict, and that more agents do not slow \
    the calls down. If you know better, add --error-rate, --conflict-probability or a limit such as \
    --set requests_per_minute=50 to the sweep.";

/// A profile with the name of the file that it was written to.
pub(crate) struct CallReport<'a> {
    pub(crate) profile: &'a CallProfile,
    pub(crate) file: &'a str,
}

impl CallReport<'_> {
    fn headline(&self) -> [String; 2] {
        let CallProfile { calls, failed_calls, model, mean_seconds, .. } = self.profile;
        let failures = match failed_calls {
            0 => "none is marked as failed".to_owned(),
            _ => format!("{} fail", number::percent_of(self.profile.error_rate())),
        };
        let model = model.as_deref().map(|model| format!(" of {}", one_line(model))).unwrap_or_default();
        [
            format!("Calls take {} on average, and {failures}.", number::seconds(*mean_seconds)),
            format!("This was learned from {}{model}.", plural(number::count(*calls as u64), "call")),
        ]
    }

    fn table(&self) -> Table {
        let profile = self.profile;
        let mean = number::seconds(profile.mean_seconds);
        let p95 = number::seconds(profile.p95_seconds);
        let failed = number::count(profile.failed_calls as u64);
        let mut rows = vec![
            ("time of a call", format!("{mean} on average, 95 % within {p95}"), "latency.task"),
            ("failed calls", format!("{failed} of {}", number::count(profile.calls as u64)), "error_rate"),
            ("input tokens", describe_tokens(profile.input_tokens), "tokens.system"),
        ];
        if profile.cached_share > 0.0 {
            rows.push(("cached input", number::percent_of(profile.cached_share), "tokens.cached_share"));
        }
        rows.push(("output tokens", describe_tokens(profile.output_tokens), "tokens.verbosity"));
        rows.push(("list prices", profile.prices.as_ref().map_or("unknown".to_owned(), describe_prices), "prices"));

        let columns = ["figure", "value", "key"].map(|name| Column::text(name, name));
        let mut table = Table::new(columns.to_vec());
        for (figure, value, key) in rows {
            table.push([figure, &value, key].map(Cell::text).to_vec());
        }
        table
    }

    fn sweep_command(&self) -> String {
        let tasks = (self.profile.calls - self.profile.failed_calls).min(MOST_SUGGESTED_TASKS);
        // Without a dot or a slash, the file could be mistaken for a built-in profile, and with a hyphen for a flag.
        let is_clear = self.file.contains(['.', '/']) && !self.file.starts_with('-');
        let folder = if is_clear { "" } else { "./" };
        format!("brooks sweep --tasks {tasks} --profile {}", shell_word(&format!("{folder}{}", self.file)))
    }
}

fn describe_tokens(mean: Option<f64>) -> String {
    mean.map_or("not recorded".to_owned(), |mean| format!("{} on average", number::count(mean.round() as u64)))
}

fn describe_prices(prices: &CallPrices) -> String {
    let input = number::money(prices.per_million.input);
    let output = number::money(prices.per_million.output);
    let averaged = if prices.listed_as.is_some() { "" } else { ", on average" };
    format!("{input} in and {output} out per million tokens{averaged}")
}

impl Report for CallReport<'_> {
    fn document(&self, _: Detail) -> Document {
        let mut document = Document::default();
        document.headline(self.headline()).gap();
        document.table(self.table(), TableFit::Wrap).gap();
        document.paragraphs([LIMITS]).gap();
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
        // Every kind of calibration has these keys.
        let model = json!({
            "model": profile.model, "runs": null, "completed": null, "calls": profile.calls, "max_rounds": null,
            "envelope": null, "sigma": null, "sigma_left": null, "sigma_runs": null, "lag1": null,
        });
        json!({
            "profile": self.file, "way": "calls", "date": null, "corpus": null, "accuracy": [], "corrections": [],
            "models": [model], "unused": [], "limits": [LIMITS],
            "calls": profile.calls,
            "failed_calls": profile.failed_calls,
            "error_rate": profile.error_rate(),
            "latency": { "mean_s": profile.mean_seconds, "p95_s": profile.p95_seconds, "distribution": profile.latency },
            "input_tokens": profile.input_tokens,
            "output_tokens": profile.output_tokens,
            "cached_share": profile.cached_share,
            "prices": prices,
            "next": self.sweep_command(),
        })
    }

    fn csv(&self) -> String {
        self.table().to_csv()
    }
}

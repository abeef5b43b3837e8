//! Report of `brooks calibrate` on the logs of coding agents.
//!
//! A coding agent works in a tool loop: it alternates between model calls and tools. The "self-check" simulates the
//! learned profile and compares the result with the recorded means.

use serde_json::{Map, Value, json};

use crate::prediction::calibration::tool_loop::{LoopCalibration, TOLERANCE, TaskMetric};
use crate::problem::{one_line, plural};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table, Tint};
use crate::team::Prices;

/// A calibration, and the file that its profile is written to if it passes the self-check.
pub(crate) struct LoopReport<'a> {
    pub(crate) calibration: &'a LoopCalibration,
    pub(crate) file: &'a str,
}

impl LoopReport<'_> {
    pub(crate) fn verdict(&self) -> Vec<String> {
        let logs = plural(self.calibration.sessions(), "log");
        let limit = number::percent(TOLERANCE);
        let file = one_line(self.file);
        if !self.calibration.passes() {
            return vec![
                format!("No profile written: a simulation misses the means of {logs} by more than {limit}."),
                "Calibrate on logs of one model (--model) and one kind of work, or use the profile coding-agent."
                    .to_owned(),
            ];
        }

        let model = self.calibration.model().map_or_default(|model| format!(", mainly of {}", one_line(model)));
        let subject = if self.calibration.is_pooled() { "before pooling, the profile" } else { "the profile" };
        vec![
            format!("Wrote {file} from {logs}{model}. One log counts as one task."),
            format!("Self-check passed: {subject} reproduces the recorded means within {limit}."),
        ]
    }

    pub(crate) fn table(&self) -> Table {
        let mut table = Table::new(vec![
            Column::text("figure", "mean per task"),
            Column::number("recorded", "recorded"),
            Column::number("simulated", "simulated"),
            Column::number("error", "error"),
        ]);

        for check in &self.calibration.checks {
            let show: fn(f64) -> String = match check.metric {
                TaskMetric::Time => number::seconds,
                TaskMetric::Calls => number::mean_count,
                TaskMetric::InputTokens | TaskMetric::OutputTokens => number::tokens,
                TaskMetric::Cost => number::money,
            };
            // Adding zero turns -0.0 into 0.0.
            let error = Cell::number(check.error(), number::signed_percent(check.error(), 1));
            let (_, title) = check.metric.names();
            table.push(vec![
                Cell::text(title),
                Cell::number(check.recorded, show(check.recorded)),
                Cell::number(check.simulated, show(check.simulated)),
                if check.passes() { error } else { error.tinted(Tint::Bad) },
            ]);
        }
        table
    }

    /// Describes the profile, the assumptions, and how to use the file.
    pub(crate) fn details(&self) -> Vec<String> {
        let notes = self.calibration.notes().iter().map(|note| format!("Note: {note}."));
        if !self.calibration.passes() {
            return notes.collect();
        }

        let agent = &self.calibration.agent;
        let [model, tools] = [agent.model_seconds(), agent.tool_time].map(number::seconds);
        let [context, growth, limit] = [agent.context, agent.growth, agent.compact_at].map(number::tokens);
        let calls = number::mean_count(agent.calls.mean());
        let cached = number::percent(agent.first_cached);

        let mut lines = vec![
            format!("A task: {calls} calls on average, each with {model} of model time and {tools} of tool time."),
            format!(
                "Context: starts at {context} tokens ({cached} cached), grows by {growth} per call, is compacted at {limit}."
            ),
        ];

        lines.extend(notes);
        lines.push("To use it in a scenario:".to_owned());
        lines.push(format!("  team: {{ profile: {} }}", Value::from(self.file)));
        lines.extend(self.calibration.prices().map(|Prices { input, cache_write, cached_input, output }| {
            format!("  prices: {{ input: {input}, cache_write: {cache_write}, cached_input: {cached_input}, output: {output} }}")
        }));
        lines
    }

    /// Returns JSON for programs. It has the keys of the other methods too, null or empty where they do not apply.
    pub(crate) fn to_json(&self) -> Value {
        let calibration = self.calibration;
        let figures = calibration.checks.iter().map(|check| {
            let entry = json!({ "recorded": check.recorded, "simulated": check.simulated, "error": check.error() });
            let (key, _) = check.metric.names();
            (key.to_owned(), entry)
        });
        let parameters = calibration.parameters().into_iter().map(|(key, value)| (key.to_owned(), value.into()));
        let prices = calibration.prices().map(|Prices { input, cache_write, cached_input, output }| {
            json!({ "input": input, "cache_write": cache_write, "cached_input": cached_input, "output": output })
        });

        let model = json!({
            "model": calibration.model(), "runs": calibration.sessions(), "completed": null, "calls": calibration.calls,
            "max_rounds": null, "envelope": null, "sigma": null, "sigma_left": null, "sigma_runs": null, "lag1": null,
        });
        json!({
            "profile": calibration.passes().then_some(self.file), "way": "tool_loop", "date": null, "corpus": null,
            "accuracy": [], "corrections": [], "models": [model], "unused": [], "limits": calibration.notes(),
            "pooled": calibration.is_pooled(), "tool_loop": parameters.collect::<Map<_, _>>(), "prices": prices,
            "self_check": { "passed": calibration.passes(), "figures": figures.collect::<Map<_, _>>() },
        })
    }
}

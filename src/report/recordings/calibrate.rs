//! Report of `brooks calibrate`: the learned models, their fit to the recordings, and their limits.
//!
//! Calibration learns a profile, which describes how agents behave, from recorded runs. The profile has one `ModelPart`
//! per model. The *noise floor* is the error that even a perfect model would show against so few recorded runs.

pub(crate) mod calls;
pub(crate) mod rates;
pub(crate) mod tool_loop;

use serde_json::{Value, json};

use crate::engine::math;
use crate::problem::plural;
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::json_number;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::scaling::recalibration::Recalibration;
use crate::scenario::learned_profile::{FEW_RUNS, LearnedProfile, ModelPart, SamplingMethod};
use crate::team::{Accuracy, Envelope};

/// Advice for a user who has recorded only single agents.
const SINGLE_AGENT_ADVICE: &str = "runs of single agents say little about teams; add runs of two or three agents and \
    calibrate with --agents 1..3 (docs/annex/accuracy.md has the measured errors)";

/// A learned profile, and the file that it was written to.
#[derive(Clone, Debug)]
pub struct CalibrateReport<'c> {
    /// Learned profile.
    pub calibration: &'c LearnedProfile,
    /// Path of the written file.
    pub file: &'c str,
}

impl CalibrateReport<'_> {
    /// Returns text for a terminal.
    pub fn to_text(&self, color: bool) -> String {
        self.document(Detail::terminal(usize::MAX)).to_text(color, usize::MAX)
    }

    /// Reports how much of the variance of log latency is explained by the number of files that a call writes.
    fn explained_variance(&self) -> String {
        let shares: Vec<String> = self
            .calibration
            .models
            .iter()
            .filter(|part| part.fit.sigma > 0.0)
            .map(|part| {
                // This is a ratio of standard deviations, so its square is the unexplained share of the variance.
                let unexplained = part.fit.sigma_left / part.fit.sigma;
                number::percent((1.0 - unexplained * unexplained).max(0.0))
            })
            .collect();
        let share = match shares.len() {
            0 => return "There are too few calls to model latency.".to_owned(),
            1 => shares.concat(),
            _ => format!("{} (by model)", shares.join(", ")),
        };
        format!("The number of files that a call writes explains {share} of the variance of log latency.")
    }

    /// Reports the errors against recordings: makespans, and the speedups of teams.
    fn validation_errors(&self) -> String {
        let accuracy = &self.calibration.accuracy;
        let mut recording_sets: Vec<&str> = accuracy.iter().map(|entry| entry.against.as_str()).collect();
        recording_sets.dedup();

        let mut lines = Vec::new();
        for against in recording_sets {
            let makespans = self.errors(against, "makespan");
            let speedups = self.errors(against, "speedup");
            if !makespans.is_empty() {
                lines.push(format!("Error in time, on {against}: {makespans}"));
            }
            if !speedups.is_empty() {
                lines.push(format!("Error in speedup, on {against}: {speedups}"));
            }
        }

        if lines.is_empty() {
            return "There are too few similar runs to cross-validate the profile.".to_owned();
        }
        lines.join("\n")
    }

    /// Lists the errors of one figure on the set of recordings named `against`.
    fn errors(&self, against: &str, figure: &str) -> String {
        let entries = self.calibration.accuracy.iter().filter(|entry| entry.against == against);
        entries.filter_map(|entry| describe_error(entry, figure)).collect::<Vec<_>>().join(", ")
    }

    /// Describes how simulated speedups are corrected to match recorded teams. The text is empty without a correction.
    fn describe_corrections(&self) -> String {
        let recalibrations = self.corrections();
        // A group holds the recorded teams of one model on one workload.
        let groups = recalibrations.iter().map(|(_, correction)| correction.groups).max().unwrap_or(0);
        if groups == 0 {
            return String::new();
        }

        let corrections: Vec<String> = recalibrations
            .iter()
            .map(|(architecture, correction)| {
                format!("{architecture} {:.2} x simulated^{:.2}", math::exp(correction.intercept), correction.slope)
            })
            .collect();
        format!(
            "Speedups are corrected with the recorded teams of {groups} groups (by model and workload; each group is scored \
             without its own teams): {}",
            corrections.join(", ")
        )
    }

    /// Returns the correction of speedups for each architecture that has one, learned from all recorded teams.
    fn corrections(&self) -> Vec<(&str, Recalibration)> {
        let mut architectures: Vec<&str> =
            self.calibration.teams.iter().map(|group| group.architecture.as_str()).collect();
        architectures.sort_unstable();
        architectures.dedup();

        let left_out_groups = [];
        let mut corrections = Vec::new();
        for architecture in architectures {
            if let Some(correction) = self.calibration.recalibration(architecture, &left_out_groups) {
                corrections.push((architecture, correction));
            }
        }
        corrections
    }

    /// Builds a table with one row per model.
    pub fn table(&self) -> Table {
        let mut table = Table::new(vec![
            Column::text("model", "model"),
            Column::number("runs", "runs"),
            Column::number("completed", "completed"),
            Column::number("calls", "calls"),
            Column::number("base_s", "per call"),
            Column::number("per_file_s", "per file"),
            Column::number("sigma", "sigma(log)"),
            Column::number("sigma_left", "unexplained"),
            Column::number("sigma_runs", "between runs"),
            Column::number("lag1", "autocorrelation"),
            Column::number("tokens_per_second", "tokens/s"),
        ]);

        for part in &self.calibration.models {
            let fit = &part.fit;
            let call_model = part.learned_policy.call_models.first();
            let base = call_model.map_or(0.0, |model| model.base_s);
            let per_file = call_model.map_or(0.0, |model| model.per_file_s);
            let speed = call_model.map_or(0.0, |model| model.tokens_per_second);
            table.push(vec![
                Cell::text(model_name(part)),
                Cell::count(u64::from(part.runs)),
                Cell::count(u64::from(part.completed)),
                Cell::count(u64::from(fit.calls)),
                Cell::number(base, number::seconds(base)),
                Cell::number(per_file, number::seconds(per_file)),
                two_decimals(fit.sigma),
                two_decimals(fit.sigma_left),
                two_decimals(fit.sigma_runs),
                two_decimals(fit.lag1),
                Cell::number(speed, number::significant(speed)),
            ]);
        }
        table
    }

    /// Returns notes on what the calibration left out, cannot predict, or assumes about teams.
    fn limits(&self) -> Vec<String> {
        let calibration = self.calibration;
        let mut limits = Vec::new();
        for (reason, runs) in &calibration.unused {
            limits.push(format!("not used: {} {reason}", plural(*runs, "run")));
        }
        let rare_models: Vec<String> =
            calibration.models.iter().filter(|part| part.runs < FEW_RUNS).map(model_name).collect();
        if !rare_models.is_empty() {
            limits.push(format!(
                "there are fewer than {FEW_RUNS} runs of {}, so intervals will be too narrow",
                rare_models.join(" and ")
            ));
        }

        let lacks_tokens = calibration
            .models
            .iter()
            .any(|part| part.learned_policy.call_models.iter().all(|model| model.tokens_per_second <= 0.0));
        if lacks_tokens {
            limits.push("tokens are not recorded, so none are predicted".to_owned());
        }
        limits.extend(calibration.unknown_limits());

        let largest_team = *calibration.sizes.end();
        let assumed = if largest_team > 1 {
            "in teams larger than the recorded ones, each extra agent behaves like one of the recorded agents"
        } else {
            "no team was recorded, so teammates are assumed to share a work style and pace, and to forget claims no more \
             often than a single agent"
        };
        limits.push(assumed.to_owned());
        if largest_team == 1 {
            limits.push(SINGLE_AGENT_ADVICE.to_owned());
        }
        limits
    }

    /// Returns JSON for programs.
    pub fn to_json(&self) -> Value {
        let unused: Value =
            self.calibration.unused.iter().map(|(reason, runs)| json!({ "reason": reason, "runs": runs })).collect();
        let accuracy: Vec<_> = self.calibration.accuracy.iter().map(accuracy_json).collect();
        let corrections: Vec<_> = self.corrections().into_iter().map(correction_json).collect();
        let models: Vec<_> = self.calibration.models.iter().map(model_json).collect();

        json!({
            "profile": self.file,
            "way": self.calibration.method.name(),
            "date": self.calibration.date,
            "corpus": format!("{:016x}", self.calibration.corpus),
            "accuracy": accuracy,
            "corrections": corrections,
            "models": models,
            "unused": unused,
            "limits": self.limits(),
        })
    }
}

fn two_decimals(value: f64) -> Cell {
    Cell::number(value, format!("{value:.2}"))
}

fn model_json(part: &ModelPart) -> Value {
    let fit = &part.fit;
    json!({
        "model": part.model, "runs": part.runs, "completed": part.completed, "calls": fit.calls,
        "max_rounds": part.max_rounds, "envelope": part.envelope.as_ref().map(envelope_json),
        "sigma": json_number(fit.sigma), "sigma_left": json_number(fit.sigma_left),
        "sigma_runs": json_number(fit.sigma_runs), "lag1": json_number(fit.lag1),
    })
}

fn correction_json((architecture, correction): (&str, Recalibration)) -> Value {
    json!({
        "architecture": architecture, "intercept": json_number(correction.intercept), "slope": json_number(correction.slope),
        "log_sd": json_number(correction.sd), "groups": correction.groups, "cells": correction.cells,
    })
}

fn envelope_json(envelope: &Envelope) -> Value {
    let (min_agents, max_agents) = envelope.agents;
    let (min_tasks, max_tasks) = envelope.tasks;
    json!({
        "agents": [min_agents, max_agents], "tasks": [min_tasks, max_tasks],
        "parallel_fraction": range_json(envelope.parallel_fraction), "context": envelope.context.map(range_json),
    })
}

fn range_json((min, max): (f64, f64)) -> Value {
    json!([json_number(min), json_number(max)])
}

fn accuracy_json(entry: &Accuracy) -> Value {
    let figures = entry.figures.iter().map(|(name, value, floor)| {
        (name.clone(), json!({ "value": json_number(*value), "noise_floor": floor.map(json_number) }))
    });
    let (min_agents, max_agents) = entry.agents;
    json!({
        "against": entry.against, "architecture": entry.architecture, "agents": [min_agents, max_agents],
        "cells": entry.cells, "figures": figures.collect::<serde_json::Map<_, _>>(),
    })
}

/// Formats the error of one figure, followed by the errors to compare it with, as in `12 % (solo, noise floor 5 %)`.
fn describe_error(entry: &Accuracy, figure: &str) -> Option<String> {
    let (_, value, noise_floor) = entry.figures.iter().find(|(name, ..)| name == figure)?;
    let corrected = comparison_clause("corrected", entry.figure(&format!("{figure}_corrected")));
    let no_change = comparison_clause("\"no change\"", entry.figure(&format!("{figure}_no_change")));
    let floor = comparison_clause("noise floor", *noise_floor);
    Some(format!("{value} % ({}{corrected}{no_change}{floor})", entry.architecture))
}

fn comparison_clause(name: &str, error: Option<f64>) -> String {
    error.map_or_else(String::new, |error| format!(", {name} {error} %"))
}

fn model_name(part: &ModelPart) -> String {
    part.model.clone().unwrap_or_else(|| "unknown".to_owned())
}

impl Report for CalibrateReport<'_> {
    fn document(&self, _: Detail) -> Document {
        let models = &self.calibration.models;
        let runs: u32 = models.iter().map(|part| part.runs).sum();
        let calls: u32 = models.iter().map(|part| part.fit.calls).sum();
        let learned = format!(
            "Learned a profile from {} ({}, {}). {}",
            plural(runs, "run"),
            plural(number::count(u64::from(calls)), "call"),
            plural(models.len(), "model"),
            match self.calibration.method {
                SamplingMethod::Resampled => "It replays recorded calls from similar situations.",
                SamplingMethod::Parametric => "It stores counted habits, latency and tokens.",
            }
        );

        let mut document = Document::default();
        document
            .headline([learned])
            .line(self.explained_variance())
            .lines(self.validation_errors().lines())
            .line(self.describe_corrections())
            .gap();
        document.table(self.table(), TableFit::Whole).gap();
        document.lines(self.limits().iter().map(|limit| format!("Note: {limit}"))).gap();
        document.line(format!("To use it in a scenario: team: {{ profile: {} }}", self.file));
        document.line(format!("To test it on other runs: brooks validate {} TRACE..", self.file));
        document
    }

    fn json(&self) -> Value {
        self.to_json()
    }

    fn csv(&self) -> String {
        self.table().to_csv()
    }
}

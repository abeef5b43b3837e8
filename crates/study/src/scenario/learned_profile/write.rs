//! Writer of learned profiles.
//!
//! The file is an ordinary profile, which any scenario can use, with the learned policy under the key `behaviour`. In
//! the file, a [`CallModel`] is called a "manner" and a [`Trajectory`] a "script".

use std::fmt::Write;

use crate::problem::plural;
use crate::problem::yaml::quoted;
use crate::scenario::learned_profile::habits;
use crate::scenario::learned_profile::model::{
    DEFAULT_LEAD_LATENCY_S, LEAD_CALL_SIGMA, LearnedProfile, ModelPart, SamplingMethod, VERSION,
};
use crate::scenario::learned_profile::parametric::WorkStyle;
use crate::scenario::learned_profile::teams;
use crate::team::{Accuracy, CallModel, Envelope, RecordedCall, TASK_CLASSES, TaskClass, Trajectory};

/// The comment in the file that lists the columns of a call, in the order of `write_call`.
///
/// The "classes" are the variants of `TaskClass`. The last column is a set of files, with one bit for each file.
pub(super) const COLUMNS: &str = "\
#   numbers of a call: observed tasks (ready; ready, begun; waiting; waiting, begun; held; held, begun; total; completed,
#   begun), preceding calls without a change; tasks with writes (six classes; completed), files of no task, files; claims
#   (four classes); completions (six classes); flags 1 completes its claims + 2 truncated + 4 tests failed; latency in s,
#   test runs, seconds of tests, output tokens, files of no task that other agents also write (bits)";
/// Number of columns in the row of a call.
pub(super) const COLUMN_COUNT: usize = 34;

impl LearnedProfile {
    /// Returns the text of the file. `origin` names the source and the command. Limits of the harness that the
    /// recordings do not state are appended to it.
    pub fn to_yaml(&self, name: &str, origin: &str) -> String {
        let mut text = String::new();
        let mut origin_clauses = vec![origin.to_owned()];
        origin_clauses.extend(self.unknown_limits());
        // Writing to a string does not fail.
        let _ = self.write(&mut text, name, &origin_clauses.join("; "));
        text
    }

    /// Returns one line, such as "MODEL as it worked alone: learned from 5 recorded runs with 80 calls".
    fn description(&self) -> String {
        let names: Vec<&str> = self.models.iter().map(|part| part.model.as_deref().unwrap_or("an agent")).collect();
        let runs = plural(self.models.iter().map(|part| part.runs).sum::<u32>(), "recorded run");
        let calls = plural(self.models.iter().map(|part| part.fit.calls).sum::<u32>(), "call");
        let team = match (*self.sizes.start(), *self.sizes.end()) {
            (1, 1) => "alone".to_owned(),
            (least, most) if least == most => format!("in teams of {least}"),
            (least, most) => format!("in teams of {least} to {most}"),
        };
        let they = if names.len() == 1 { "it" } else { "they" };
        format!("{} as {they} worked {team}: learned from {runs} with {calls}", names.join(" and "))
    }

    fn write(&self, text: &mut String, name: &str, origin: &str) -> std::fmt::Result {
        writeln!(text, "name: {}", quoted(name))?;
        writeln!(text, "about: {}", quoted(&self.description()))?;
        writeln!(text, "origin: {}", quoted(origin))?;

        writeln!(text, "# Latency of a lead; all other agents follow behaviour.")?;
        let first_call_model = self.models.first().and_then(|part| part.learned_policy.call_models.first());
        let lead_latency_s = first_call_model.map_or(DEFAULT_LEAD_LATENCY_S, |call_model| call_model.base_s);
        writeln!(text, "latency: {lead_latency_s} s")?;
        writeln!(text, "variation: {{ call: {LEAD_CALL_SIGMA} }}")?;

        writeln!(text, "behaviour:")?;
        writeln!(text, "  version: {VERSION}")?;
        writeln!(text, "  way: {}", self.method.name())?;
        writeln!(text, "  sizes: [{}, {}]", self.sizes.start(), self.sizes.end())?;
        let seen: Vec<String> = self.seen.iter().map(|run| format!("\"{run:016x}\"")).collect();
        writeln!(text, "  seen: [{}]", seen.join(", "))?;
        writeln!(text, "  corpus: \"{:016x}\"", self.corpus)?;
        if let Some(date) = &self.date {
            writeln!(text, "  date: {}", quoted(date))?;
        }

        if !self.accuracy.is_empty() {
            writeln!(text, "  # [error in %, that of a perfect model]; coverage_80 is a coverage in %, nominally 80.")?;
            writeln!(text, "  accuracy:")?;
            self.accuracy.iter().try_for_each(|accuracy| write_accuracy(text, accuracy))?;
        }
        teams::write(text, &self.teams)?;

        if let Some(part) = self.models.first() {
            let has_habits = part.learned_policy.habits().next().is_some();
            if !has_habits {
                writeln!(text, "  shared: {}", part.learned_policy.shared)?;
            }
        }
        if !self.unused.is_empty() {
            writeln!(text, "  unused:")?;
            for (reason, runs) in &self.unused {
                writeln!(text, "    {}: {runs}", quoted(reason))?;
            }
        }

        if self.method == SamplingMethod::Resampled {
            writeln!(text, "{COLUMNS}")?;
        }
        writeln!(text, "  models:")?;
        self.models.iter().try_for_each(|part| part.write(text, self.method))
    }
}

impl ModelPart {
    fn write(&self, text: &mut String, method: SamplingMethod) -> std::fmt::Result {
        let model = self.model.as_deref().unwrap_or("unknown");
        writeln!(text, "  - model: {}", quoted(model))?;
        writeln!(text, "    runs: {}", self.runs)?;
        writeln!(text, "    completed: {}", self.completed)?;
        writeln!(text, "    in_rounds: {}", self.in_rounds)?;
        if let Some(rounds) = self.max_rounds {
            writeln!(text, "    max_rounds: {rounds}")?;
        }

        if let Some(envelope) = &self.envelope {
            write_envelope(text, envelope)?;
        }
        let fit = &self.fit;
        writeln!(
            text,
            "    fit: {{ calls: {}, sigma: {}, sigma_left: {}, sigma_runs: {}, lag1: {} }}",
            fit.calls, fit.sigma, fit.sigma_left, fit.sigma_runs, fit.lag1
        )?;

        if let Some(habits) = self.learned_policy.habits().next() {
            return habits::write(text, habits);
        }

        writeln!(text, "    manners:")?;
        for (index, call_model) in self.learned_policy.call_models.iter().enumerate() {
            let trajectory =
                self.learned_policy.trajectories.iter().find(|trajectory| trajectory.call_model as usize == index);
            let names = self.learned_policy.names.get(index).map_or(&[][..], Vec::as_slice);
            write_call_model(text, call_model, trajectory, names)?;
        }

        match method {
            SamplingMethod::Parametric => {
                writeln!(text, "    styles:")?;
                self.styles.iter().try_for_each(|style| write_style(text, style))
            }
            SamplingMethod::Resampled => {
                writeln!(text, "    scripts:")?;
                self.learned_policy
                    .trajectories
                    .iter()
                    .try_for_each(|trajectory| self.write_trajectory(text, trajectory))
            }
        }
    }

    /// Writes a trajectory and its calls as an entry of `scripts`.
    fn write_trajectory(&self, text: &mut String, trajectory: &Trajectory) -> std::fmt::Result {
        writeln!(text, "    - shape: \"{:016x}\"", trajectory.work.shape)?;
        writeln!(text, "      manner: {}", trajectory.call_model)?;
        if trajectory.agents > 1 {
            writeln!(text, "      run: {}\n      agents: {}", trajectory.run, trajectory.agents)?;
        }

        let start = trajectory.first as usize;
        let end = (trajectory.first + trajectory.calls) as usize;
        let calls = self.learned_policy.recorded_calls.get(start..end).unwrap_or_default();
        // In YAML, a key with nothing after it is null, not an empty list.
        writeln!(text, "      calls:{}", if calls.is_empty() { " []" } else { "" })?;
        calls.iter().try_for_each(|recorded_call| write_call(text, recorded_call))
    }
}

fn write_envelope(text: &mut String, envelope: &Envelope) -> std::fmt::Result {
    let Envelope { agents: (min_agents, max_agents), tasks: (min_tasks, max_tasks), .. } = envelope;
    let (min_fraction, max_fraction) = envelope.parallel_fraction;
    write!(text, "    envelope: {{ agents: [{min_agents}, {max_agents}], tasks: [{min_tasks}, {max_tasks}]")?;
    write!(text, ", parallel_fraction: [{min_fraction}, {max_fraction}]")?;
    if let Some((least, most)) = envelope.context {
        write!(text, ", context: [{least}, {most}]")?;
    }
    writeln!(text, " }}")
}

fn write_accuracy(text: &mut String, accuracy: &Accuracy) -> std::fmt::Result {
    let Accuracy { against, architecture, agents: (min_agents, max_agents), cells, figures } = accuracy;
    writeln!(text, "  - against: {}", quoted(against))?;
    writeln!(text, "    architecture: {}", quoted(architecture))?;
    writeln!(text, "    agents: [{min_agents}, {max_agents}]")?;
    writeln!(text, "    cells: {cells}")?;
    let figures = figures.iter().map(|(name, error, error_of_perfect_model)| match error_of_perfect_model {
        Some(error_of_perfect_model) => format!("{name}: [{error}, {error_of_perfect_model}]"),
        None => format!("{name}: [{error}]"),
    });
    writeln!(text, "    figures: {{ {} }}", figures.collect::<Vec<_>>().join(", "))
}

/// Writes an entry of `manners`. `trajectory` is any trajectory of the call model, and identifies its workload.
fn write_call_model(
    text: &mut String,
    call_model: &CallModel,
    trajectory: Option<&Trajectory>,
    names: &[u32],
) -> std::fmt::Result {
    let (files, is_dealt) = trajectory.map_or((0, false), |trajectory| (trajectory.work.files, trajectory.is_dealt));
    writeln!(text, "    - files: \"{files:016x}\"")?;
    if !names.is_empty() {
        writeln!(text, "      names: {names:?}")?;
    }

    writeln!(text, "      dealt: {is_dealt}")?;
    writeln!(text, "      idle_s: {}", call_model.idle_s)?;
    writeln!(text, "      base_s: {}", call_model.base_s)?;
    writeln!(text, "      per_file_s: {}", call_model.per_file_s)?;
    writeln!(text, "      longest_s: {}", call_model.longest_s)?;
    writeln!(
        text,
        "      spread: [{}, {}, {}]",
        call_model.spread_small, call_model.spread_large, call_model.run_effect_sd
    )?;
    writeln!(text, "      common: {}", call_model.common)?;
    if call_model.files_a_reply.is_finite() {
        writeln!(text, "      files_a_reply: {}", call_model.files_a_reply)?;
    }
    writeln!(text, "      tokens_per_second: {}", call_model.tokens_per_second)?;
    habits::write_input(text, call_model)
}

fn write_style(text: &mut String, style: &WorkStyle) -> std::fmt::Result {
    writeln!(
        text,
        "    - {{ manner: {}, kind: {}, runs: {}, tasks_a_call: {}, looks_ahead: {}, idle: {}, tested: {}, test_s: {}, \
         rework: {}, spread: {} }}",
        style.call_model,
        style.kind.name(),
        style.runs,
        style.tasks_a_call,
        style.looks_ahead,
        style.idle,
        style.tested,
        style.test_s,
        style.rework,
        style.spread
    )
}

/// Writes a call as one row of numbers, in the order that [`COLUMNS`] describes.
fn write_call(text: &mut String, recorded: &RecordedCall) -> std::fmt::Result {
    let observation = &recorded.observation;
    let mut numbers: Vec<u16> = observation.tasks.to_vec();
    numbers.extend([observation.total, observation.done_begun, observation.idle]);
    numbers.extend(recorded.writes);
    numbers.extend([recorded.rewrites, recorded.other_files, recorded.files]);
    // The classes from `Held` on are tasks that the agent has claimed already, so they have no column for claims.
    numbers.extend(&recorded.claims[..TaskClass::Held as usize]);
    numbers.extend(&recorded.completes[..TASK_CLASSES]);
    // One column packs three flags as bits.
    let flags = u16::from(recorded.finishes_claims)
        | (u16::from(recorded.is_truncated) << 1)
        | (u16::from(recorded.has_failed) << 2);
    numbers.push(flags);

    write!(text, "      - [")?;
    for number in numbers {
        write!(text, "{number},")?;
    }
    let RecordedCall { latency_s, tests, tests_s, output_tokens, common_files, .. } = recorded;
    writeln!(text, "{latency_s},{tests},{tests_s},{output_tokens},{common_files}]")
}

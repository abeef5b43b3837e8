//! Applies the keys `roles` and `tools` to the steps of a run: other times, other models and fewer rounds.
//!
//! When a role moves to another model, the times of its calls are scaled by the speeds of the two models. These speeds
//! are fitted to the recorded calls.

use std::borrow::Cow;
use std::collections::BTreeMap;

use crate::engine::Time;
pub(crate) use crate::scenario::syntax::step_paths::role_key;
use crate::trace::ServiceTier;
use crate::trace::workflow::{RoundUnit, SpeedFit, Workflow, WorkflowStep, role_stem};

/// The time to read a prompt is unknown if the prompt is longer than `LONG_PROMPT_FACTOR` times the longest recorded
/// prompt, plus `LONG_PROMPT_MARGIN` tokens.
const LONG_PROMPT_FACTOR: f64 = 2.0;
const LONG_PROMPT_MARGIN: f64 = 10_000.0;

/// Returns true if a key names a role, with or without its number: `worker1` and `worker` both name the role `worker1`.
pub(super) fn names_role(key: &str, role: &str) -> bool {
    role_key(role) == key || role_key(role_stem(role)) == key
}

/// Returns the setting of a role. A setting for the full name takes precedence over one for the name without its
/// number.
fn setting_for_role<'a, T>(settings: &'a BTreeMap<String, T>, role: &str) -> Option<&'a T> {
    settings.get(&role_key(role)).or_else(|| settings.get(&role_key(role_stem(role))))
}

/// Returns the speed of each model that answered a call.
pub(super) fn speeds<'a>(runs: impl Iterator<Item = &'a Workflow>) -> BTreeMap<String, SpeedFit> {
    // The output tokens and the seconds of each call, by model.
    let mut samples_by_model: BTreeMap<&str, Vec<(f64, f64)>> = BTreeMap::new();
    for run in runs {
        for call in run.calls().filter(|call| !call.failed) {
            let Some(model) = call.model else { continue };
            samples_by_model.entry(&run.models[model]).or_default().push((output_tokens(call), call.time.as_secs()));
        }
    }

    let mut speeds = BTreeMap::new();
    for (model, samples) in samples_by_model {
        if let Some(speed) = SpeedFit::of(&SpeedFit::without_stalls(&samples)) {
            speeds.insert(model.to_owned(), speed);
        }
    }
    speeds
}

/// Returns a phrase such as "at 900 output tokens" if the role `key` would move calls to `model` that are unlike the
/// model's recorded calls, so that its speed on them is unknown. Returns `None` if the speed is known, or no call
/// moves.
pub(super) fn unrecorded_length(runs: &[&Workflow], key: &str, model: &str) -> Option<String> {
    let mut model_samples = Vec::new();
    let mut longest_prompt = 0.0;
    let mut moved_prompts = Vec::new();
    let mut moved_replies = Vec::new();
    for run in runs {
        let is_moved_role: Vec<bool> = run.roles.iter().map(|role| names_role(key, role)).collect();
        for call in run.calls().filter(|call| !call.failed) {
            let uncached_input =
                f64::from(call.usage.input.unwrap_or(0).saturating_sub(call.usage.cache_read.unwrap_or(0)));
            if call.model.is_some_and(|index| run.models[index] == model) {
                model_samples.push((output_tokens(call), call.time.as_secs()));
                longest_prompt = uncached_input.max(longest_prompt);
            } else if is_moved_role[call.role] {
                moved_prompts.push(uncached_input);
                moved_replies.push(output_tokens(call));
            }
        }
    }
    if moved_prompts.is_empty() {
        return None;
    }

    let mean = |tokens: &[f64]| tokens.iter().sum::<f64>() / tokens.len() as f64;
    let prompt = mean(&moved_prompts);
    let reply = mean(&moved_replies);
    if !SpeedFit::covers(&SpeedFit::without_stalls(&model_samples), reply) {
        // Calls without output tokens have no length, so the phrase names the role instead: "as writer".
        return Some(if reply > 0.0 { format!("at {reply:.0} output tokens") } else { format!("as {key}") });
    }
    if prompt > LONG_PROMPT_FACTOR * longest_prompt + LONG_PROMPT_MARGIN {
        return Some(format!("at {prompt:.0} input tokens"));
    }
    None
}

fn output_tokens(call: &WorkflowStep) -> f64 {
    call.usage.output.unwrap_or(0).into()
}

fn scaled(time: Time, factor: f64) -> Time {
    Time::from_us_f64(time.as_us() as f64 * factor)
}

/// Returns the index of a model in a list, after appending the model if it is new.
fn index_or_push(models: &mut Vec<String>, model: &str) -> usize {
    models.iter().position(|known| known == model).unwrap_or_else(|| {
        models.push(model.to_owned());
        models.len() - 1
    })
}

/// The changes to roles and tools. Each map is keyed by [`role_key`], except `speeds`.
#[derive(Clone, Default)]
pub(super) struct StepChanges {
    /// The factor on the time of each role's calls.
    pub(super) role_factors: BTreeMap<String, f64>,
    /// The factor on the time of each tool or span.
    pub(super) tool_factors: BTreeMap<String, f64>,
    /// What counts as a round of each role, and the largest number of rounds that is allowed.
    pub(super) rounds: BTreeMap<String, (RoundUnit, usize)>,
    /// The new model, and whether its speed is known for that role.
    pub(super) models: BTreeMap<String, (String, bool)>,
    /// The speed of each recorded model; empty unless a role has another model.
    pub(super) speeds: BTreeMap<String, SpeedFit>,
}

impl StepChanges {
    /// Applies the limits on rounds.
    pub(super) fn shorten<'a>(&self, mut run: Cow<'a, Workflow>) -> Cow<'a, Workflow> {
        for (key, &(unit, most)) in &self.rounds {
            if let Some(shorter) = run.with_rounds(&|role| names_role(key, role), unit, most) {
                run = Cow::Owned(shorter);
            }
        }
        run
    }

    /// Applies the models and the factors on time.
    pub(super) fn retime<'a>(&self, run: Cow<'a, Workflow>) -> Cow<'a, Workflow> {
        if self.role_factors.is_empty() && self.tool_factors.is_empty() && self.models.is_empty() {
            return run;
        }

        // The changes are looked up once, in tables by the index of a role, model, tool or span.
        let mut run = run.into_owned();
        // This appends the new models to `run.models`, so it must precede the table of speeds.
        let model_changes: Vec<_> = run.roles.iter().map(|role| self.model_change(role, &mut run.models)).collect();
        let speeds: Vec<_> = run.models.iter().map(|model| self.speeds.get(model)).collect();
        let role_factors: Vec<f64> = run.roles.iter().map(|role| self.role_factor(role)).collect();
        let tool_factors: Vec<f64> = run.tools.iter().map(|tool| self.tool_factor(tool)).collect();
        let span_factors: Vec<f64> = run.spans.iter().map(|(_, span)| self.tool_factor(span)).collect();
        let span_factor = |span: Option<usize>| span.map_or(1.0, |span| span_factors[span]);

        // The tail (after the last step) and each gap (before a step) are time in the program's own code.
        run.tail = scaled(run.tail, span_factor(run.tail_span));
        run.change_steps(&|step| {
            step.gap = scaled(step.gap, span_factor(step.span));
            if step.is_billed_attempt
                && let Some(change) = model_changes[step.role]
            {
                // The attempt gets the prices of the new model, but fails after the recorded time.
                move_to_model(step, change, &speeds);
            }
            let time_factor = if step.is_call {
                let model_factor = match model_changes[step.role] {
                    Some(change) => move_to_model(step, change, &speeds),
                    None => 1.0,
                };
                model_factor * role_factors[step.role]
            } else if let Some(tool) = step.tool {
                tool_factors[tool]
            } else {
                span_factor(step.span)
            };
            step.time = scaled(step.time, time_factor);
        });
        Cow::Owned(run)
    }

    /// Returns the move of a role to another model, if there is one. A new model is appended to the run's `models`.
    fn model_change(&self, role: &str, models: &mut Vec<String>) -> Option<ModelChange> {
        let (model, is_speed_known) = setting_for_role(&self.models, role)?;
        Some(ModelChange { model: index_or_push(models, model), is_speed_known: *is_speed_known })
    }

    /// Returns the factor on the time of a handwritten step.
    pub(super) fn time_factor(&self, role: &str, is_call: bool) -> f64 {
        if is_call { self.role_factor(role) } else { self.tool_factor(role) }
    }

    fn role_factor(&self, role: &str) -> f64 {
        setting_for_role(&self.role_factors, role).copied().unwrap_or(1.0)
    }

    fn tool_factor(&self, tool: &str) -> f64 {
        self.tool_factors.get(&role_key(tool)).copied().unwrap_or(1.0)
    }
}

/// The model that the calls of a role move to.
#[derive(Clone, Copy)]
struct ModelChange {
    /// An index into the models of the run.
    model: usize,
    is_speed_known: bool,
}

/// Gives a call its new model, and returns the resulting factor on its time. The factor is 1 unless the speeds of both
/// models are known. `speeds` is indexed like the models of the run.
fn move_to_model(call: &mut WorkflowStep, change: ModelChange, speeds: &[Option<&SpeedFit>]) -> f64 {
    let old_model = call.model.replace(change.model);
    // A call that moves from a local model to another model is billed at the standard tier.
    if old_model != call.model && call.billing.tier == ServiceTier::Local {
        call.billing.tier = ServiceTier::Standard;
    }

    let old_speed = old_model.and_then(|model| speeds[model]);
    match (old_speed, speeds[change.model]) {
        (Some(old), Some(new)) if change.is_speed_known => {
            let tokens = output_tokens(call);
            new.seconds(tokens) / old.seconds(tokens)
        }
        _ => 1.0,
    }
}

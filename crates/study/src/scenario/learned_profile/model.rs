//! The contents of a learned profile, which `brooks calibrate` fits to recorded runs, and the agent profiles made from
//! it.
//!
//! A learned profile has one part per model. Each part holds a policy: call models, which give the latency and tokens
//! of a call, and trajectories, each of which is the sequence of calls of one agent in one run.

use std::ops::RangeInclusive;
use std::sync::Arc;

use crate::engine::{Digest, Dist};
use crate::scaling::recalibration::{Recalibration, TeamGroup};
use crate::scenario::learned_profile::parametric::WorkStyle;
use crate::team::{
    Accuracy, CallModel, ContextWindow, Envelope, Learned, LearnedPolicy, Profile, Trajectory, Variation,
};

/// With fewer runs of a model than this, the intervals of its predictions are too narrow.
pub const FEW_RUNS: u32 = 5;
/// Version of the file format of a learned profile.
pub const VERSION: u32 = 3;
/// The default of the key `shared`: the probability that an agent follows the same trajectory as the rest of its team.
/// Recordings of single agents cannot show this value, so agents are assumed to differ as much as separate runs do.
pub(crate) const SHARED: f64 = 0.0;

/// The default of the key `common`: the correlation between the latency residuals of the agents of one team. It is used
/// if there are too few calls to estimate the correlation.
pub(crate) const COMMON: f64 = 0.35;
/// Default limit on the files of one reply, used if the recordings do not show a limit.
pub(crate) const FILES_A_REPLY: f64 = 16.0;
/// The seconds that a lead's call takes if the profile has no call model.
pub(super) const DEFAULT_LEAD_LATENCY_S: f64 = 1.0;
/// The standard deviation of the logarithm of the latency of a lead's calls.
pub(super) const LEAD_CALL_SIGMA: f64 = 0.5;

/// Sampling method of calls.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum SamplingMethod {
    /// From fitted parameters: habits, latency with its variance, tokens.
    Parametric,
    /// From calls that were recorded in a similar situation. The profile contains them as an anonymous table.
    #[default]
    Resampled,
}

impl SamplingMethod {
    /// Returns the name on the command line and in files.
    pub fn name(self) -> &'static str {
        match self {
            SamplingMethod::Parametric => "parametric",
            SamplingMethod::Resampled => "resampled",
        }
    }
}

/// Learned profile: the content of its file.
#[derive(Clone, Debug, PartialEq)]
pub struct LearnedProfile {
    /// Sampling method of calls.
    pub method: SamplingMethod,
    /// Range of team sizes of the calibration runs.
    pub sizes: RangeInclusive<u32>,
    /// Digests of the names of the calibration runs, sorted.
    pub seen: Vec<u64>,
    /// Digest of the calibration data.
    pub corpus: u64,
    /// Date of the latest recording, such as 2026-03-09; `None` if unknown.
    pub date: Option<String>,
    /// Prediction errors on recordings.
    pub accuracy: Vec<Accuracy>,
    /// Recorded teams that correct simulated speedups; empty without a correction.
    pub teams: Vec<TeamGroup>,
    /// Parts by model, sorted by name.
    pub models: Vec<ModelPart>,
    /// Each reason for which runs were left out of the calibration, with the number of these runs.
    pub unused: Vec<(String, u32)>,
}

/// Learned part of one model.
#[derive(Clone, Debug, PartialEq)]
pub struct ModelPart {
    /// Model; `None` if the recordings do not name one.
    pub model: Option<String>,
    /// Number of calibration runs.
    pub runs: u32,
    /// Number of completed calibration runs.
    pub completed: u32,
    /// Most rounds of a run that was not completed, taken as the limit of rounds.
    pub max_rounds: Option<u32>,
    /// True if the recordings have rounds.
    pub in_rounds: bool,
    /// Range of teams and workloads; `None` if the file does not contain it.
    pub envelope: Option<Envelope>,
    /// Fit of the latency model.
    pub fit: LatencyFit,
    /// Work styles of a parametric profile; else empty.
    pub styles: Vec<WorkStyle>,
    /// Learned policy of the agents.
    pub learned_policy: LearnedPolicy,
}

/// Fit of the latency model.
#[derive(Clone, Copy, Debug, PartialEq, Default)]
pub struct LatencyFit {
    /// Number of calls.
    pub calls: u32,
    /// Standard deviation of the logarithm of latency.
    pub sigma: f64,
    /// The part of `sigma` that is left once the number of files that a call writes is accounted for.
    pub sigma_left: f64,
    /// Standard deviation of the residuals between runs.
    pub sigma_runs: f64,
    /// Correlation of the residuals of successive calls of an agent.
    pub lag1: f64,
}

impl LearnedProfile {
    /// Returns true if the run of this name was used for calibration.
    pub fn has_seen(&self, trace: &str) -> bool {
        self.seen.binary_search(&fingerprint(trace)).is_ok()
    }

    /// Returns the part of a model, if the profile contains it.
    pub fn part(&self, model: Option<&str>) -> Option<&ModelPart> {
        self.models.iter().find(|part| part.model.as_deref() == model)
    }

    /// Returns the learned policy of a model. For an unknown model, it combines the policies of all models.
    pub fn learned_policy(&self, model: Option<&str>) -> LearnedPolicy {
        if let Some(part) = self.part(model) {
            return part.learned_policy.clone();
        }

        let mut all = LearnedPolicy { shared: SHARED, ..LearnedPolicy::default() };
        for part in &self.models {
            // A trajectory refers to calls and call models by index, so its indices are shifted by what earlier parts
            // have added.
            let call_offset = all.recorded_calls.len() as u32;
            let call_model_offset = all.call_models.len() as u32;
            let run_offset = all.trajectories.len() as u32;

            for (index, habits) in &part.learned_policy.reply_habits {
                all.reply_habits.insert(all.call_models.len() + index, *habits);
            }
            all.recorded_calls.extend(&part.learned_policy.recorded_calls);
            all.call_models.extend(&part.learned_policy.call_models);
            all.names.extend(part.learned_policy.names.iter().cloned());
            all.models.extend(part.learned_policy.models.iter().cloned());
            all.trajectories.extend(part.learned_policy.trajectories.iter().map(|trajectory| Trajectory {
                first: trajectory.first + call_offset,
                call_model: trajectory.call_model + call_model_offset,
                run: trajectory.run + run_offset,
                ..*trajectory
            }));
        }
        all
    }

    /// Returns the limits of the recorder's harness that the recordings do not state, each with its consequence.
    pub fn unknown_limits(&self) -> Vec<String> {
        let notes = [
            self.note_on_call_models(
                "the output limit is not recorded, so no reply counts as truncated",
                |call_model| call_model.files_a_reply.is_infinite(),
            ),
            self.note_on_call_models(
                "the context window is not recorded, or above 120 messages, so the whole history counts as input",
                |call_model| call_model.window == ContextWindow::WholeHistory,
            ),
            self.note_on_call_models(
                "the context window is not recorded, so every call has the mean recorded input",
                |call_model| call_model.window == ContextWindow::Mean,
            ),
        ];
        notes.into_iter().flatten().collect()
    }

    /// Returns `text` if it applies to all call models, and prefixed with "in some runs" if it applies only to some.
    fn note_on_call_models(&self, text: &str, applies: fn(&CallModel) -> bool) -> Option<String> {
        let call_models = || self.models.iter().flat_map(|part| &part.learned_policy.call_models);
        if !call_models().any(applies) {
            return None;
        }

        let prefix = if call_models().all(applies) { "" } else { "in some runs " };
        Some(format!("{prefix}{text}"))
    }

    /// Returns the correction of speedups under an architecture. The groups in `left_out` are not used.
    pub fn recalibration(&self, architecture: &str, left_out: &[String]) -> Option<Recalibration> {
        Recalibration::learn(&self.teams, architecture, |group| left_out.iter().all(|name| name != group))
    }

    /// Adds prediction errors; earlier errors on the same recordings are replaced.
    pub fn set_accuracy(&mut self, accuracy: Vec<Accuracy>) {
        self.accuracy.retain(|old| accuracy.iter().all(|new| new.against != old.against));
        self.accuracy.extend(accuracy);
    }

    /// Returns the calibration range and the prediction errors of a model, or of all models together if the model is
    /// unknown. Returns `None` if the file has no range.
    pub fn learned(&self, model: Option<&str>) -> Option<Learned> {
        let is_known_model = self.part(model).is_some();
        let parts = self.models.iter().filter(|part| !is_known_model || part.model.as_deref() == model);
        let envelope = parts.filter_map(|part| part.envelope).reduce(Envelope::with)?;
        Some(Learned { envelope, accuracy: self.accuracy.clone(), teams: self.teams.clone() })
    }

    /// Returns the profile of agents of a model, for any scenario.
    pub fn profile(&self, model: Option<&str>) -> Profile {
        let learned_policy = self.learned_policy(model);
        // A lead does not follow the policy. Its calls take the fixed part of a call's latency, without time for files.
        let lead_latency_s = learned_policy
            .call_models
            .first()
            .map_or(DEFAULT_LEAD_LATENCY_S, |call_model: &CallModel| call_model.base_s);
        let name = model.unwrap_or("calibrated").to_owned();
        Profile {
            variation: Variation { call: LEAD_CALL_SIGMA, ..Variation::default() },
            learned_policy: Some(Arc::new(learned_policy)),
            learned: self.learned(model).map(Arc::new),
            ..Profile::with_latency(name, Dist::Constant(lead_latency_s))
        }
    }
}

/// Returns the digest of the name of a run, which profiles contain instead of the name.
pub(crate) fn fingerprint(trace: &str) -> u64 {
    let mut digest = Digest::default();
    digest.add_text(trace);
    digest.value()
}

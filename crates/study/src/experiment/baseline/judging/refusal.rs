//! The reasons why an input is not compared with its baseline.

use super::case::Case;
use crate::experiment::baseline::run::RunMetricKind;
use crate::experiment::baseline::{COMPLETED, Held, InputChange, Settings};
use crate::experiment::requests::RequestMetric;

pub enum Refusal {
    /// A single request has become a load of many, or the other way round.
    OtherWorkload { has_load: bool },
    /// The baseline lacks these metrics, for which the user has set a tolerance.
    MissingMetrics(Vec<&'static str>),
    /// The scenario has changed, and the user refuses changes.
    Changed,
    /// The check has become easier to pass, and the user refuses changes.
    LooserTerms,
}

impl Case {
    pub fn refusal(&self, settings: &Settings, refuses_changes: bool) -> Option<Refusal> {
        if let Some(has_load) = self.new_kind_of_workload() {
            return Some(Refusal::OtherWorkload { has_load });
        }

        let given = settings.tolerances.iter().map(|(metric, _)| metric.as_str());
        let explicit: Vec<&str> = given.chain(self.now.file.tolerances().map(|(metric, _)| metric)).collect();
        let mut required = self.missing_metrics(settings);
        required.retain(|metric| explicit.contains(metric));
        if !required.is_empty() {
            return Some(Refusal::MissingMetrics(required));
        }
        if !refuses_changes {
            return None;
        }

        // Fingerprints include defaults, which change with the model.
        let is_edited = self.inputs_since_older_model.is_none_or(|change| change == InputChange::Found);
        // The baseline of a recorded workflow exists to judge new recordings, so such a change is never refused.
        if self.has_changed() && is_edited && !self.now.file.has_recorded_steps() {
            return Some(Refusal::Changed);
        }
        (!self.overridden.is_empty() || self.looser_terms().next().is_some()).then_some(Refusal::LooserTerms)
    }

    /// Returns the metrics that would be compared if the baseline had them.
    pub fn missing_metrics(&self, settings: &Settings) -> Vec<&'static str> {
        let Some(stored) = &self.stored else { return Vec::new() };
        // A step-by-step comparison has every metric, so only the curve can lack one.
        if !self.does_curve_decide() {
            return Vec::new();
        }

        let file = &self.now.file;
        let has_tasks = stored.details.run.is_some() && self.now.is_recording();
        let mut missing = Vec::new();
        for Held { metric, .. } in Held::for_scenario(file, &settings.tolerances) {
            let is_in_tasks = has_tasks && RunMetricKind::ALL.iter().any(|kind| kind.key() == metric);
            // The p95 of a handwritten workflow is compared by simulating both versions.
            let is_simulated = metric == RequestMetric::P95.name() && file.is_handwritten_workflow();
            // The fraction of completed runs is available in every baseline.
            if metric != COMPLETED && !stored.has(metric) && !is_simulated && !is_in_tasks {
                missing.push(metric);
            }
        }
        missing
    }
}

//! Simulates recorded teams with a profile that holds rates, and no learned policy.

use serde_json::{Value, json};

use crate::prediction::validation::CellScenario;
use crate::problem::{Problems, listed, one_line};
use crate::scenario::ScenarioFile;
use crate::scenario::learned_profile::Condition;
use crate::scenario::library::Files;
use crate::simulation::Scenario;
use crate::team::Accuracy;

/// The start of a comment that holds measured errors.
const ERRORS_COMMENT: &str = "# Validated on ";

pub(super) struct SimpleProfile {
    name: String,
    files: Files,
}

impl SimpleProfile {
    /// Returns `None` if the profile is invalid, or has a learned policy.
    pub(super) fn open(name: &str, files: Files) -> Option<SimpleProfile> {
        let profile = SimpleProfile { name: name.to_owned(), files };
        let trial = profile.build(json!({ "workload": { "chain": { "tasks": 1 } } }), 1).ok()?;
        trial.team[0].profile.learned_policy.is_none().then_some(profile)
    }

    pub(super) fn scenario(&self, condition: &Condition, seed: u64) -> Result<CellScenario, Problems> {
        let specs = condition.tasks.to_specs();
        let tasks: Value = specs.iter().map(|task| json!({ "id": task.id, "depends_on": task.depends_on })).collect();
        let job = json!({ "workload": { "tasks": tasks }, "architecture": condition.architecture, "seed": seed });
        Ok(CellScenario { scenario: self.build(job, condition.agents)?, is_pooled: false, recalibration: None })
    }

    fn build(&self, mut job: Value, agents: u32) -> Result<Scenario, Problems> {
        job["team"] = json!({ "agents": agents, "profile": self.name });
        ScenarioFile::parse("validate", job.to_string().as_bytes(), &self.files)?.scenario()
    }
}

/// Returns the text of a profile with comments on its measured errors, which replace any earlier ones. Only a learned
/// policy has a key for them.
pub(super) fn with_errors(profile: &str, errors: &[Accuracy]) -> String {
    let kept = profile.lines().filter(|line| !line.starts_with(ERRORS_COMMENT));
    let mut lines: Vec<String> = kept.map(str::to_owned).collect();
    lines.extend(errors.iter().filter_map(describe_errors));
    lines.join("\n") + "\n"
}

fn describe_errors(accuracy: &Accuracy) -> Option<String> {
    let describe = |(figure, label)| Some(format!("{} % in {label}", accuracy.figure(figure)?));
    let figures = [("makespan", "time"), ("speedup", "speedup"), ("tokens", "tokens")];
    let errors: Vec<String> = figures.into_iter().filter_map(describe).collect();
    if errors.is_empty() {
        return None;
    }

    let runs = format!("{} ({})", accuracy.against, accuracy.architecture);
    Some(format!("{ERRORS_COMMENT}{}: the error is {}.", one_line(&runs), listed(&errors)))
}

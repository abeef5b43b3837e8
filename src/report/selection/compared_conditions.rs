//! A comparison of conditions, such as two error rates. Nobody can choose between those, so the screen answers as a
//! sweep over the same values does.

use std::sync::Arc;

use crate::experiment::advice::{Focus, Subject, is_choice};
use crate::experiment::result::is_agents;
use crate::experiment::sweep::label;
use crate::experiment::{SweepResult, Variant};
use crate::prediction::answer::Findings;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::scenario::ScenarioFile;

/// Sections that describe how a team works. Whoever compares two of their settings wants to pick one.
const DESIGN_SECTIONS: [&str; 3] = ["agreement", "consistency", "verification"];

/// The rows of a comparison in their order, with an axis for each compared key.
pub(crate) struct ComparedConditions {
    sweep: SweepResult,
    findings: Arc<Findings>,
}

impl ComparedConditions {
    /// Returns `None` unless the variants are teams that differ only in their conditions.
    pub(crate) fn new(
        file: &ScenarioFile,
        variants: &[Variant],
        compared: &SweepResult,
        focus: &Focus,
    ) -> Option<ComparedConditions> {
        let paths = set_paths(file, variants);
        let offers_choice = paths.iter().filter(|path| is_chosen(path)).any(|path| {
            variants.windows(2).any(|pair| value_at(file, &pair[0], path) != value_at(file, &pair[1], path))
        });
        if focus.subject != Subject::Teams || variants.len() < 2 || offers_choice {
            return None;
        }

        let mut sweep = compared.clone();
        sweep.axes = vec!["agents".to_owned()];
        sweep.axes.extend(paths.into_iter().filter(|path| !is_agents(path)));
        for variant in variants {
            let architecture = file.at(&variant.point()).ok()?.architecture_name;
            for row in sweep.rows.iter_mut().filter(|row| row.architecture == variant.label) {
                row.axes = vec![row.agents.to_string()];
                row.axes.extend(sweep.axes[1..].iter().map(|path| value_at(file, variant, path)));
                row.architecture.clone_from(&architecture);
            }
        }

        let findings = Findings::of_teams(&sweep, focus);
        Some(ComparedConditions { sweep, findings })
    }

    pub(super) fn answer(&self) -> SweepAnswer<'_> {
        SweepAnswer::of(&self.sweep, &self.findings).for_comparison()
    }
}

fn is_chosen(path: &str) -> bool {
    let section = path.split('.').next().unwrap_or(path);
    is_agents(path) || is_choice(path) || DESIGN_SECTIONS.contains(&section)
}

/// Returns the full path of every key that a variant sets.
fn set_paths(file: &ScenarioFile, variants: &[Variant]) -> Vec<String> {
    let mut paths = Vec::new();
    for (path, _) in variants.iter().flat_map(|variant| &variant.settings) {
        let path = file.full_path(path);
        if !paths.contains(&path) {
            paths.push(path);
        }
    }
    paths
}

/// Names the value that a key has in a variant.
fn value_at(file: &ScenarioFile, variant: &Variant, path: &str) -> String {
    let setting = variant.settings.iter().rfind(|(set, _)| file.full_path(set) == path);
    let value = setting.map(|(_, value)| value).or_else(|| file.root().get(path));
    value.map_or_else(|| "default".to_owned(), label)
}

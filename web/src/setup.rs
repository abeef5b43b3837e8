//! Scenario of a question: a built-in one or a text, with the changes that the controls of the page make.

use std::collections::BTreeMap;

use brooks::internal::problem::Problems;
use brooks::internal::scenario::{ScenarioFile, library};
use brooks_scenarios::{STARTERS, Starter};
use serde::Deserialize;

use crate::changes::Changes;
use crate::controls;

/// Name of an edited scenario in messages and commands.
pub(crate) const EDITED: &str = "scenario.yaml";

/// Scenario and changes. All values are texts: they come from a link.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Setup {
    /// Name of a built-in scenario or a starter.
    pub(crate) preset: String,
    /// Text of the scenario file, if it was edited.
    pub(crate) text: Option<String>,
    /// Values as in `--set`, such as those of a lesson. Controls override them.
    pub(crate) settings: Vec<(String, String)>,
    /// Axes as in `--axis`. Controls override them.
    pub(crate) axes: Vec<(String, String)>,
    /// Values of the controls that were moved, by the name of the control.
    pub(crate) controls: BTreeMap<String, String>,
    /// Architectures side by side; empty for those of the scenario.
    pub(crate) architectures: Vec<String>,
    /// Seed; a number in JSON would lose digits.
    pub(crate) seed: Option<String>,
}

/// Scenario before and after the changes.
pub(crate) struct Changed {
    /// Scenario as its file has it.
    pub(crate) original: ScenarioFile,
    /// Changes.
    pub(crate) changes: Changes,
    /// Scenario with the changes.
    pub(crate) file: ScenarioFile,
}

impl Setup {
    /// Returns the starter that is the scenario, unless its text was edited.
    pub(crate) fn starter(&self) -> Option<&'static Starter> {
        if self.text.is_some() {
            return None;
        }
        STARTERS.iter().find(|starter| starter.name == self.preset)
    }

    /// Name of the scenario on a command line. A starter is the file that `brooks new` writes.
    pub(crate) fn source(&self) -> String {
        match self.starter() {
            Some(starter) => format!("{}.yaml", starter.name),
            None if self.text.is_some() => EDITED.to_owned(),
            None => self.preset.clone(),
        }
    }

    /// Reads the scenario as its file has it.
    pub(crate) fn original(&self) -> Result<ScenarioFile, Problems> {
        let files = library::no_files();
        match self.text.as_deref().or(self.starter().map(|starter| starter.text)) {
            Some(text) => ScenarioFile::parse(&self.source(), text.as_bytes(), &files),
            None => ScenarioFile::open(&self.preset, &files),
        }
    }

    /// Reads the scenario and applies the changes.
    pub(crate) fn scenario(&self) -> Result<Changed, Problems> {
        let original = self.original()?;
        let mut changes = controls::changes(&original, &self.controls);
        if !self.architectures.is_empty() {
            changes.axes.push(("architecture".to_owned(), self.architectures.join(", ")));
        }

        // The given settings and axes come first, except those that a control overrides.
        for (from_controls, given) in [(&mut changes.settings, &self.settings), (&mut changes.axes, &self.axes)] {
            let kept: Vec<_> = given
                .iter()
                .filter(|(path, _)| from_controls.iter().all(|(other, _)| other != path))
                .cloned()
                .collect();
            from_controls.splice(..0, kept);
        }

        let mut all = brooks::internal::commands::Changes::default();
        for (path, value) in &changes.settings {
            all = all.set(path, value);
        }
        if let Some(seed) = &self.seed {
            all = all.set("seed", seed);
        }
        for (path, values) in &changes.axes {
            all = all.axis(path, values);
        }
        let file = all.apply(original.clone())?;
        Ok(Changed { original, changes, file })
    }
}

//! The changes that a user makes to a scenario.
//!
//! A *setting* gives a key one value (`--set team.agents=8`), and an *axis* gives it several values to sweep over
//! (`--agents 1..8`). A change remembers the option that it came from, so that an error can name that option.

use crate::experiment::named_architecture;
use crate::problem::{Note, Problems};
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE, given_by};

/// The key for the number of votes per task.
const VOTES: &str = "agreement.of";

/// Settings and axes, with values written as on the command line. All settings apply before the axes.
///
/// ```
/// use brooks::{ScenarioFile, commands::Changes, no_files};
///
/// let changes = Changes::default().set("team.profile.error_rate", "0.1").axis("agents", "1..4");
/// let file = changes.apply(ScenarioFile::open("hello", &no_files())?)?;
/// # Ok::<(), brooks::Problems>(())
/// ```
#[derive(Clone, Debug, Default)]
pub struct Changes {
    settings: Vec<KeyChange>,
    axes: Vec<KeyChange>,
}

#[derive(Clone, Debug)]
struct KeyChange {
    path: String,
    value: String,
    /// The command-line option to blame in errors; `None` for `--set`.
    option: Option<String>,
}

impl KeyChange {
    fn new(path: &str, value: &str, option: Option<&str>) -> KeyChange {
        KeyChange { path: path.trim().to_owned(), value: value.to_owned(), option: option.map(str::to_owned) }
    }
}

/// Returns the command-line option that is dedicated to a path, if there is one.
fn dedicated_option(path: &str) -> Option<&'static str> {
    match path {
        "team.agents" | "agents" => Some("--agents"),
        "architecture" => Some("--architecture"),
        _ => None,
    }
}

impl Changes {
    /// Sets a key, as `--set PATH=VALUE` does. The value also replaces an axis over that key.
    pub fn set(mut self, path: &str, value: &str) -> Changes {
        self.settings.push(KeyChange::new(path, value, None));
        self
    }

    /// Sets a key as `--agents` or `--architecture` would. For any other key, it is the same as `set`.
    ///
    /// The difference matters for architectures: choosing one by name keeps the parameters that the scenario gives it,
    /// whereas `set` replaces them with the defaults.
    pub fn choose(self, path: &str, value: &str) -> Changes {
        match dedicated_option(path) {
            Some(option) => self.set_by(option, path, value),
            None => self.set(path, value),
        }
    }

    /// Adds or replaces an axis, as `--agents`, `--architecture` and `--axis` do.
    pub fn axis(self, path: &str, values: &str) -> Changes {
        self.axis_by(dedicated_option(path).unwrap_or("--axis"), path, values)
    }

    /// Like `set`, for a value that came from the command-line `option`. Errors name that option.
    pub(crate) fn set_by(mut self, option: &str, path: &str, value: &str) -> Changes {
        self.settings.push(KeyChange::new(path, value, Some(option)));
        self
    }

    /// Like `axis`, for values that came from the command-line `option`. Errors name that option.
    pub(crate) fn axis_by(mut self, option: &str, path: &str, values: &str) -> Changes {
        self.axes.push(KeyChange::new(path, values, Some(option)));
        self
    }

    /// Returns the scenario with these changes.
    ///
    /// # Errors
    ///
    /// Unknown keys and invalid values.
    pub fn apply(&self, file: ScenarioFile) -> Result<ScenarioFile, Problems> {
        self.apply_axes(self.apply_settings(file)?)
    }

    /// Returns the notes on settings that replace more of `file` than they seem to.
    pub(super) fn notes(&self, file: &ScenarioFile) -> Vec<Note> {
        let settings: Vec<_> = self.settings.iter().map(|setting| (&*setting.path, &*setting.value)).collect();
        file.setting_notes(&settings)
    }

    /// Returns the same changes for a pilot. Every agent casts one vote, so the sizes are the numbers of votes, unless
    /// a key sets the votes explicitly.
    pub(super) fn for_votes(&self) -> Changes {
        let mut changes = self.clone();
        let sets_votes = self.settings.iter().chain(&self.axes).any(|change| change.path.starts_with(VOTES));
        if sets_votes {
            return changes;
        }

        for axis in &mut changes.axes {
            if axis.option.as_deref() == Some("--agents") {
                VOTES.clone_into(&mut axis.path);
            }
        }
        changes
    }

    /// Applies only the settings, for a command that chooses its own points. This is the first half of
    /// [`Changes::apply`].
    pub(crate) fn apply_settings(&self, file: ScenarioFile) -> Result<ScenarioFile, Problems> {
        if self.settings.is_empty() {
            return Ok(file);
        }

        let settings: Vec<_> =
            self.settings.iter().map(|setting| (setting.path.clone(), setting_value(&file, setting))).collect();
        let changed = file.with(&settings).or_else(|problems| self.retry_with_swept_team(&file, settings, problems));
        changed.map_err(|problems| self.blame_options(problems))
    }

    /// Applies `settings` again, together with one of the teams on the axes. Returns the `problems` of the first
    /// attempt if there is no such team.
    ///
    /// A setting may be invalid for the scenario's own team, but valid for the teams on the axes. For example, a review
    /// by the lead needs an architecture that has a lead.
    fn retry_with_swept_team(
        &self,
        file: &ScenarioFile,
        settings: Vec<(String, String)>,
        problems: Problems,
    ) -> Result<ScenarioFile, Problems> {
        match self.team_from_axes(file) {
            Some(team) => file.with(&[team, settings].concat()),
            None => Err(problems),
        }
    }

    /// Attributes each problem with a setting to the option that made the setting.
    fn blame_options(&self, mut problems: Problems) -> Problems {
        for setting in &self.settings {
            if let Some(option) = &setting.option {
                problems = given_by(option, Some(&setting.path), problems);
            }
        }
        problems
    }

    /// Returns the settings that select one team from the axes, or `None` if no axis names architectures.
    ///
    /// The team has the largest size. It keeps the scenario's architecture if the axis names it, and otherwise takes
    /// the first.
    fn team_from_axes(&self, file: &ScenarioFile) -> Option<Vec<(String, String)>> {
        if !self.axes.iter().any(|axis| axis.path == "architecture") {
            return None;
        }
        let axes = self.axes.iter().filter(|axis| dedicated_option(&axis.path).is_some()).cloned().collect();
        let swept = Changes { settings: Vec::new(), axes }.apply_axes(file.clone()).ok()?;

        let swept_architectures = axis_values(&swept, "architecture");
        let architecture = match file.root().key("architecture").map(Node::to_string) {
            Some(current) if swept_architectures.iter().any(|name| name.to_string() == current) => current,
            _ => swept_architectures.first()?.to_string(),
        };

        let mut settings = Vec::new();
        if let Some(largest) = axis_values(&swept, TEAM_SIZE).iter().filter_map(Node::whole).max() {
            settings.push((TEAM_SIZE.to_owned(), largest.to_string()));
        }
        settings.push(("architecture".to_owned(), architecture));
        Some(settings)
    }

    /// Applies only the axes. This is the second half of [`Changes::apply`].
    pub(crate) fn apply_axes(&self, mut file: ScenarioFile) -> Result<ScenarioFile, Problems> {
        // An axis of the scenario would override a setting of the same key, so reduce that axis to the value that was
        // set.
        for setting in &self.settings {
            let path = file.full_path(&setting.path);
            // The axis may spell the same key with the prefix `team.`.
            let prefixed_path = format!("team.{path}");
            let is_swept = file.axes().iter().any(|axis| axis.path == path || axis.path == prefixed_path);
            if is_swept {
                file = file.with_axis(&setting.path, &setting_value(&file, setting))?;
            }
        }

        for KeyChange { path, value, option } in &self.axes {
            let option = option.as_deref().unwrap_or("--axis");
            let values =
                if option == "--architecture" { named_architecture::axis(&file, value) } else { value.clone() };
            file = file.with_axis(path, &values).map_err(|problems| given_by(option, None, problems))?;
        }

        // An axis over a whole section would erase the settings inside it.
        for setting in self.settings.iter().rev() {
            file = file.with_setting_inside_axis(&setting.path, &setting.value).unwrap_or(file);
        }
        Ok(file)
    }
}

fn axis_values<'a>(file: &'a ScenarioFile, path: &str) -> &'a [Node] {
    file.axes().iter().find(|axis| axis.path == path).map_or(&[][..], |axis| &axis.values)
}

/// Returns the value to set. A name from `--architecture` expands to the scenario's definition of that architecture.
fn setting_value(file: &ScenarioFile, setting: &KeyChange) -> String {
    let is_from_architecture_option = setting.option.is_some() && setting.path == "architecture";
    if is_from_architecture_option { named_architecture::value(file, &setting.value) } else { setting.value.clone() }
}

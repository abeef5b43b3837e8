//! The changes that a user makes to a scenario.
//!
//! A *setting* gives a key one value (`--set team.agents=8`), and an *axis* gives it several values to sweep over
//! (`--agents 1..8`). A change remembers the option that it came from, so that an error can name that option.
//!
//! The rule of precedence between settings and axes is in `scenario/file/precedence.rs`.

use crate::architecture::organisation;
use crate::commands::paper_names::decentralized_note;
use crate::engine::math;
use crate::experiment::{Variant, named_architecture};
use crate::problem::{Note, Problems};
use crate::scenario::{Axis, MinuteLimits, Node, ScenarioFile, TEAM_SIZE, given_by};

/// The key for the number of votes per task.
const VOTES: &str = "agreement.of";
const ARCHITECTURE: &str = "architecture";
pub(crate) const PARALLEL_KEY: &str = "workload.amdahl.parallel_fraction";
/// A scenario stores this key as [`PARALLEL_KEY`].
pub(crate) const SERIAL_KEY: &str = "workload.amdahl.serial";
pub(crate) const LIMIT_FLAG: &str = "--rate-limit";
/// The path of the setting that `--model` stands for, and that a baseline stores. It is not a key of a scenario: it sets
/// `prices.model`, and replaces all prices that would conflict with that key or win over it.
pub(super) const MODEL_FOR_ALL: &str = "prices.model_for_all";

/// The path of the setting that `--spread` stands for.
pub(super) const SPREAD: &str = "team.profile.latency.cv";

/// Returns the key of a scenario that a setting of `path` is about.
pub(crate) fn scenario_key(path: &str) -> &str {
    if path == MODEL_FOR_ALL { "prices.model" } else { path }
}

/// Settings and axes, with values written as on the command line.
///
/// A section is set before the keys inside it, in whichever order they are given. A setting also holds in every swept
/// value that has a place for it: `architecture.self_claim.claims` changes `self_claim` on an axis of architectures.
///
/// ```
/// use brooks::{Changes, ScenarioFile, no_files};
///
/// let changes = Changes::default().set("team.profile.error_rate", "0.1").axis("agents", "1..4");
/// let file = changes.apply(ScenarioFile::open("hello", &no_files())?)?;
/// # Ok::<(), brooks::Problems>(())
/// ```
#[derive(Clone, Debug, Default)]
pub struct Changes {
    settings: Vec<KeyChange>,
    axes: Vec<KeyChange>,
    /// The warnings on typed values that may have been misread.
    warnings: Vec<Note>,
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

    pub(super) fn with_warning(mut self, warning: Option<Note>) -> Changes {
        self.warnings.extend(warning);
        self
    }

    /// Moves the axis of `--architecture` to the front, where the command line has it.
    pub(super) fn with_architectures_first(mut self) -> Changes {
        self.axes.sort_by_key(|axis| axis.option.as_deref() != Some("--architecture"));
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

    /// Returns the paths of the settings and of the axes, as they were typed.
    pub(super) fn paths(&self) -> impl Iterator<Item = &str> {
        self.settings.iter().chain(&self.axes).map(|change| change.path.as_str())
    }

    /// Returns the model of `--model`, whose prices replace all others.
    pub(super) fn model_for_all(&self) -> Option<&str> {
        self.settings.iter().rfind(|setting| setting.path == MODEL_FOR_ALL).map(|setting| setting.value.as_str())
    }

    /// Returns these changes, followed by `later` ones.
    pub(super) fn followed_by(&self, later: &Changes) -> Changes {
        Changes {
            settings: [&self.settings[..], &later.settings].concat(),
            axes: [&self.axes[..], &later.axes].concat(),
            warnings: [&self.warnings[..], &later.warnings].concat(),
        }
    }

    /// Returns the settings whose path passes a test, and all other changes.
    pub(super) fn partition_settings(mut self, is_taken: fn(&str) -> bool) -> (Changes, Changes) {
        let settings = self.settings.extract_if(.., |setting| is_taken(&setting.path)).collect();
        (Changes { settings, ..Changes::default() }, self)
    }

    /// Returns the notes on values that may not mean what the user expects, and on settings that replace more of `file`
    /// than they seem to.
    pub(super) fn notes(&self, file: &ScenarioFile) -> Vec<Note> {
        let settings: Vec<_> = self.settings.iter().map(|setting| (&*setting.path, &*setting.value)).collect();
        let values: Vec<&str> = self.settings.iter().chain(&self.axes).map(|change| &*change.value).collect();

        let mut notes = self.warnings.clone();
        notes.extend(decentralized_note(file.name(), &values));
        notes.extend(file.setting_notes(&settings));
        notes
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

    /// Applies only the settings, for a sweep. This is the first half of [`Changes::apply`].
    pub(crate) fn apply_settings(&self, file: ScenarioFile) -> Result<ScenarioFile, Problems> {
        self.apply_settings_for(file, |file| self.swept_teams(file))
    }

    /// Applies only the settings, for a command that compares `variants`. Without variants, the command runs the
    /// scenario's own team. `are_chosen` is true if the user or the scenario has named the variants.
    pub(crate) fn apply_settings_among(
        &self,
        file: ScenarioFile,
        variants: &[Variant],
        are_chosen: bool,
    ) -> Result<ScenarioFile, Problems> {
        self.apply_settings_for(file, |_| OtherTeams::compared(variants, are_chosen))
    }

    /// Applies the settings. Those that the scenario's own team rejects may still suit the `other_teams`.
    fn apply_settings_for(
        &self,
        file: ScenarioFile,
        other_teams: impl Fn(&ScenarioFile) -> OtherTeams,
    ) -> Result<ScenarioFile, Problems> {
        if self.settings.is_empty() {
            return Ok(file);
        }

        let mut settings: Vec<_> = self
            .settings
            .iter()
            .map(|setting| for_steps(&file, setting))
            .map(|setting| (setting.path.clone(), setting_value(&file, &setting)))
            .collect();
        if let Some((_, model)) = settings.extract_if(.., |(path, _)| path == MODEL_FOR_ALL).last() {
            settings.extend(file.model_settings(&model, &settings, &other_teams(&file).axes));
        }

        let changed = file.with_typed(&settings, &[]).or_else(|_| other_teams(&file).apply(&file, &settings));
        let changed = changed.map_err(|problems| self.blame_options(problems))?;

        let last_limit = self.settings.iter().rfind(|setting| MinuteLimits::is_amount(&setting.path));
        Ok(match last_limit {
            Some(limit) => changed.with_limit_flag(limit.option.as_deref() == Some(LIMIT_FLAG)),
            None => changed,
        })
    }

    /// Attributes each problem with a setting to the option that made the setting.
    fn blame_options(&self, mut problems: Problems) -> Problems {
        for setting in &self.settings {
            if let Some(option) = &setting.option {
                problems = given_by(option, Some(scenario_key(&setting.path)), problems);
            }
        }
        problems
    }

    /// Returns the teams on the axes of the scenario and of these changes.
    fn swept_teams(&self, file: &ScenarioFile) -> OtherTeams {
        // An invalid axis is reported when the axes are applied.
        let mut swept = file.clone();
        for axis in &self.axes {
            swept = with_axis(&swept, axis).unwrap_or(swept);
        }
        let axes = swept.axes().to_vec();

        // An organisation may complete a setting, as `peer_review` does for `verification.cost`.
        let architectures = values_at(&axes, ARCHITECTURE);
        let mut stand_ins: Vec<Node> = architectures.iter().filter(|value| is_organisation(value)).cloned().collect();
        let mut size = None;
        if self.axes.iter().any(|axis| axis.path == ARCHITECTURE) {
            let own = architectures.iter().find(|value| is_own_architecture(file, value));
            stand_ins.splice(..0, own.or(architectures.first()).cloned());
            size = values_at(&axes, TEAM_SIZE).iter().filter_map(Node::whole).max();
        }
        OtherTeams { axes, stand_ins, size }
    }

    /// Applies only the axes. This is the second half of [`Changes::apply`].
    pub(crate) fn apply_axes(&self, mut file: ScenarioFile) -> Result<ScenarioFile, Problems> {
        // An axis of the scenario would override a setting of the same key, so reduce that axis to the value that was
        // set.
        for setting in &self.settings {
            let key = scenario_key(&setting.path);
            let path = file.full_path(key);
            let path = if path == SERIAL_KEY { PARALLEL_KEY } else { &path };
            // The axis may spell the same key with the prefix `team.`.
            let prefixed_path = format!("team.{path}");
            let is_swept = file.axes().iter().any(|axis| axis.path == path || axis.path == prefixed_path);
            if is_swept {
                file = file.with_axis(key, &setting_value(&file, setting))?;
            }
        }

        for axis in &self.axes {
            file = with_axis(&file, &for_steps(&file, axis))?;
        }
        file.with_typed_inside_axes()
    }
}

/// The teams that a command runs instead of the scenario's own.
struct OtherTeams {
    /// The values that the command tries.
    axes: Vec<Axis>,
    /// The architectures that may take the place of the scenario's own, if that rejects the settings. For example, a
    /// review by the lead needs an architecture that has a lead.
    stand_ins: Vec<Node>,
    /// The size that such a team gets; `None` keeps the scenario's size.
    size: Option<i128>,
}

impl OtherTeams {
    fn compared(variants: &[Variant], are_chosen: bool) -> OtherTeams {
        let mut axes: Vec<Axis> = Vec::new();
        for (path, value) in variants.iter().flat_map(|variant| &variant.settings) {
            match axes.iter_mut().find(|axis| axis.path == *path) {
                Some(axis) => axis.values.push(value.clone()),
                None => axes.push(Axis { path: path.clone(), label: path.clone(), values: vec![value.clone()] }),
            }
        }
        let stand_ins = if are_chosen { values_at(&axes, ARCHITECTURE).to_vec() } else { Vec::new() };
        OtherTeams { axes, stand_ins, size: None }
    }

    /// Applies settings that are valid for these teams, although the scenario's own team rejects them.
    fn apply(&self, file: &ScenarioFile, settings: &[(String, String)]) -> Result<ScenarioFile, Problems> {
        let mut problems = match file.with_typed(settings, &self.axes) {
            Ok(changed) => return Ok(changed),
            Err(problems) => problems,
        };

        let architectures = values_at(&self.axes, ARCHITECTURE);
        let is_own_listed = architectures.iter().any(|value| is_own_architecture(file, value));
        for stand_in in &self.stand_ins {
            let mut team: Vec<_> = self.size.iter().map(|size| (TEAM_SIZE.to_owned(), size.to_string())).collect();
            team.push((ARCHITECTURE.to_owned(), stand_in.to_string()));

            // The name of the replaced architecture must keep its parameters, so they move to the axis.
            let base = if is_own_listed && !is_own_architecture(file, stand_in) {
                let listed: Vec<String> = architectures.iter().map(Node::to_string).collect();
                file.with_axis(ARCHITECTURE, &listed.join(", "))?
            } else {
                file.clone()
            };
            match base.with_typed(&[&team, settings].concat(), &self.axes) {
                Ok(changed) => return Ok(changed),
                // The errors of a team that does not run would only confuse.
                Err(errors) if !is_own_listed => problems = errors,
                Err(_) => {}
            }
        }
        Err(problems)
    }
}

/// Translates `--spread` for a handwritten workflow, whose steps have their own times. It becomes a lognormal factor on
/// each call, with the same ratio of standard deviation to mean. Any other change is returned as it is.
fn for_steps(file: &ScenarioFile, change: &KeyChange) -> KeyChange {
    let is_handwritten = file.workflow().is_some_and(|workflow| workflow.recording().is_none());
    if !is_handwritten || change.path != SPREAD {
        return change.clone();
    }

    let sigma = |text: &str| text.trim().parse::<f64>().ok().map(|cv| math::ln(1.0 + cv * cv).sqrt());
    let sigmas: Option<Vec<String>> =
        change.value.split(',').map(|text| Some(format!("{:.3}", sigma(text)?))).collect();
    match sigmas {
        Some(sigmas) => KeyChange::new("team.profile.variation.call", &sigmas.join(","), change.option.as_deref()),
        None => change.clone(),
    }
}

/// Adds or replaces an axis. The names from `--architecture` expand to the scenario's definitions.
fn with_axis(file: &ScenarioFile, KeyChange { path, value, option }: &KeyChange) -> Result<ScenarioFile, Problems> {
    let option = option.as_deref().unwrap_or("--axis");
    let values = if option == "--architecture" { named_architecture::axis(file, value) } else { value.clone() };
    file.with_axis(path, &values).map_err(|problems| given_by(option, None, problems))
}

fn values_at<'a>(axes: &'a [Axis], path: &str) -> &'a [Node] {
    axes.iter().find(|axis| axis.path == path).map_or(&[][..], |axis| &axis.values)
}

fn is_own_architecture(file: &ScenarioFile, architecture: &Node) -> bool {
    file.root().key(ARCHITECTURE).is_some_and(|own| own.to_string() == architecture.to_string())
}

fn is_organisation(architecture: &Node) -> bool {
    let name = architecture.text().or_else(|| architecture.entries().first().map(|(key, _)| key.name.as_str()));
    name.and_then(organisation).is_some()
}

/// Returns the value to set. A name from `--architecture` expands to the scenario's definition of that architecture.
fn setting_value(file: &ScenarioFile, setting: &KeyChange) -> String {
    let is_from_architecture_option = setting.option.is_some() && setting.path == "architecture";
    if is_from_architecture_option { named_architecture::value(file, &setting.value) } else { setting.value.clone() }
}

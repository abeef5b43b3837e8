//! The rule of precedence for typed settings.
//!
//! A typed setting applies after the file and its axes, and a section applies before the keys inside it. The setting
//! reaches every team that has a place for it. For example, `architecture.self_claim.claims` changes `self_claim`
//! wherever that is swept or compared, and leaves the other architectures alone.
//!
//! A scenario remembers its typed settings, because the axes and the sides of a comparison are only known later.

use std::collections::BTreeSet;

use super::ScenarioFile;
use crate::problem::{Problem, Problems};
use crate::scenario::axes::Axis;
use crate::scenario::model_axis;
use crate::scenario::syntax::node::{Node, is_within};
use crate::scenario::syntax::path::{ARCHITECTURE, base_of_point, is_none, put};
use crate::scenario::syntax::{short_paths, step_paths};
use crate::scenario::typed_setting::{TypedSetting, precedes_its_section, sections_first};

impl ScenarioFile {
    /// Like [`ScenarioFile::with`], for the settings that a user typed. `swept` are the values that the command goes on
    /// to try. A setting is accepted if one of them has a place for it, even if the scenario's own team has none.
    ///
    /// # Errors
    ///
    /// All errors of the paths, of the values, and of the resulting scenario.
    #[doc(hidden)]
    pub fn with_typed(&self, settings: &[(String, String)], swept: &[Axis]) -> Result<ScenarioFile, Problems> {
        let (mut file, accepted) = self.with_fitting(self.read_settings(settings)?, swept)?;
        for setting in accepted {
            file.typed.retain(|earlier| !earlier.is_erased_by(&setting));
            file.typed.push(setting);
        }
        Ok(file)
    }

    /// Returns the typed settings that are in force, in the order in which they were typed.
    pub(crate) fn typed_settings(&self) -> &[TypedSetting] {
        &self.typed
    }

    /// Parses settings and completes their paths.
    pub(super) fn read_settings(&self, settings: &[(String, String)]) -> Result<Vec<TypedSetting>, Problems> {
        // A short path may refer to a section that an earlier setting has added.
        let mut root = self.root.clone();
        let mut problems = Problems::default();
        let mut parsed = Vec::new();
        for (typed_path, text) in settings {
            let full = short_paths::completed(&root, typed_path, &self.file, 0);
            match full.and_then(|full| ScenarioFile::setting(&full, text)) {
                Ok((path, value)) => {
                    let typed_path = typed_path.clone();
                    let setting = TypedSetting { path, value, typed_path, text: text.clone(), is_only_for_axes: false };
                    put_setting(&mut root, &setting, &mut problems);
                    parsed.push(setting);
                }
                Err(errors) => problems.append(errors),
            }
        }

        // A key without a place may still get one, so it is reported here only together with other errors.
        if parsed.len() == settings.len() { Ok(parsed) } else { Err(problems) }
    }

    /// Applies the settings for which the scenario's own team has a place. Also returns the settings that are in force.
    pub(super) fn with_fitting(
        &self,
        mut settings: Vec<TypedSetting>,
        swept: &[Axis],
    ) -> Result<(ScenarioFile, Vec<TypedSetting>), Problems> {
        let problems = match self.with_all(&settings) {
            Ok(file) => return Ok((file, settings)),
            Err(problems) => problems,
        };

        // A key may lack a place only if its section gets another value, from an axis or from a later setting.
        let mut is_applied = Vec::new();
        for (index, setting) in settings.iter().enumerate() {
            let is_swept = swept.iter().any(|axis| setting.is_inside(&axis.path));
            is_applied.push(!is_swept && !precedes_its_section(setting, &settings[index + 1..]));
        }
        let doubtful: Vec<usize> = (0..settings.len()).filter(|&index| !is_applied[index]).collect();
        if doubtful.is_empty() {
            return Err(problems);
        }

        let mut file = self.with_all(selected(&settings, &is_applied))?;
        for index in doubtful {
            is_applied[index] = true;
            let problems = match self.with_all(selected(&settings, &is_applied)) {
                Ok(changed) => {
                    file = changed;
                    continue;
                }
                Err(problems) => problems,
            };

            // The setting is valid where it was typed, and a later section has no place for it.
            let is_overridden = precedes_its_section(&settings[index], &settings[index + 1..])
                && self.with_all(selected(&settings[..=index], &is_applied)).is_ok();
            if !is_overridden {
                file.check_place_on_axes(&settings[index], swept, problems)?;
                settings[index].is_only_for_axes = true;
            }
            is_applied[index] = false;
        }

        let in_force = settings.into_iter().zip(is_applied);
        let in_force = in_force.filter(|(setting, is_applied)| *is_applied || setting.is_only_for_axes);
        Ok((file, in_force.map(|(setting, _)| setting).collect()))
    }

    /// Applies all of these settings to the scenario's own team.
    fn with_all<'a>(&self, settings: impl IntoIterator<Item = &'a TypedSetting>) -> Result<ScenarioFile, Problems> {
        let settings = sections_first(settings);
        let mut root = self.root.clone();
        let mut problems = Problems::default();
        for setting in &settings {
            model_axis::remove_if_overriding(&self.file, &mut root, &setting.path);
            put_setting(&mut root, setting, &mut problems);
        }
        problems.or(())?;

        let mut file = self.with_root(root)?;
        file.typed.retain(|earlier| !settings.iter().any(|setting| is_within(&earlier.path, &setting.path)));
        Ok(file)
    }

    /// Checks that a `swept` value has a place for `setting`. If none has, returns the errors of a value that names the
    /// right variant, or else the `problems` of the scenario's own team.
    fn check_place_on_axes(
        &self,
        setting: &TypedSetting,
        swept: &[Axis],
        mut problems: Problems,
    ) -> Result<(), Problems> {
        for axis in swept.iter().filter(|axis| setting.is_inside(&axis.path)) {
            for value in axis.values.iter().filter(|value| !is_none(value)) {
                match self.with_all([&TypedSetting::new(&axis.path, value.clone()), setting]) {
                    Ok(_) => return Ok(()),
                    Err(errors) if setting.continues(&axis.path, value) => problems = errors,
                    Err(_) => {}
                }
            }
        }
        Err(problems)
    }

    /// Returns a copy in which the typed settings also hold on each axis that replaces a section around them.
    ///
    /// # Errors
    ///
    /// A setting is invalid for a value of the axis that has its key.
    #[doc(hidden)]
    pub fn with_typed_inside_axes(self) -> Result<ScenarioFile, Problems> {
        let settings = self.typed.clone();
        let mut file = self;
        for setting in settings.iter().rev() {
            file = file.with_own_axis(setting).unwrap_or(file);
        }

        for setting in sections_first(&settings) {
            let Some(axis) = file.axis_around(setting) else { continue };
            let mut values = axis.values.clone();
            for value in &mut values {
                file.write_into(&axis.path, value, setting);
            }
            if values.iter().map(Node::to_string).ne(axis.values.iter().map(Node::to_string)) {
                file = file.with_listed_axis(&axis.path, distinct(values))?;
            }
        }
        Ok(file)
    }

    /// Returns the innermost axis that would erase `setting`. There is none if the key has an axis of its own.
    pub(crate) fn axis_around(&self, setting: &TypedSetting) -> Option<&Axis> {
        if self.axes.iter().any(|axis| axis.path == setting.path) {
            return None;
        }
        self.axes.iter().filter(|axis| setting.is_inside(&axis.path)).max_by_key(|axis| axis.path.len())
    }

    /// Makes `setting` an axis with one value, if it suits every value of the axis around it. Those values then keep
    /// their names. An architecture is always named with its parameters, so it gets no such axis.
    fn with_own_axis(&self, setting: &TypedSetting) -> Option<ScenarioFile> {
        let outer = self.axis_around(setting).filter(|axis| axis.path != ARCHITECTURE)?;
        let changed = self.with_axis(&setting.path, &setting.text).ok()?;
        let [inner_value] = &changed.axes.last()?.values[..] else { return None };
        let suits = |outer_value| changed.at(&[(&outer.path, outer_value), (&setting.path, inner_value)]).is_ok();
        outer.values.iter().all(suits).then_some(changed)
    }

    /// Writes the typed settings into the sections that one side of a comparison replaces. A key that the side sets
    /// itself keeps the side's value.
    pub(crate) fn write_typed_into(&self, side: &mut [(String, Node)]) {
        for setting in sections_first(&self.typed) {
            if side.iter().any(|(path, _)| *path == setting.path) {
                continue;
            }
            let sections = side.iter_mut().filter(|(path, _)| setting.is_inside(path));
            if let Some((section, value)) = sections.max_by_key(|(path, _)| path.len()) {
                self.write_into(section, value, setting);
            }
        }
    }

    /// Returns a `value` of an `axis` with the typed settings for which it has a place.
    #[doc(hidden)]
    pub fn typed_into(&self, axis: &Axis, value: &Node) -> Node {
        let mut point = [(axis.path.clone(), value.clone())];
        self.write_typed_into(&mut point);
        let [(_, changed)] = point;
        changed
    }

    /// Writes `setting` into a `value` of the `section` around it, if that value has a place for it.
    fn write_into(&self, section: &str, value: &mut Node, setting: &TypedSetting) {
        let names_its_key = setting.continues(section, value);
        if is_none(value) || (section == ARCHITECTURE && !names_its_key) {
            return;
        }

        let with_workload = is_within(section, "workload");
        let mut document = base_of_point(&self.root, with_workload);
        let is_written = put(&mut document, section, value.clone()).is_ok()
            && put(&mut document, &setting.path, setting.value.clone()).is_ok();
        if is_written
            && let Some(changed) = step_paths::value_at(&document, section)
            && (names_its_key || self.at(&[(section, changed)]).is_ok())
        {
            value.clone_from(changed);
        }
    }
}

/// Writes a setting into a document, or adds the reason why it has no place there to `problems`.
fn put_setting(root: &mut Node, setting: &TypedSetting, problems: &mut Problems) {
    if let Err((at, why)) = put(root, &setting.path, setting.value.clone()) {
        let expected = "the path of a value, such as team.agents";
        problems.push(Problem::new("path", "--set", 0, &setting.typed_path, format!("\"{at}\" {why}"), expected));
    }
}

fn selected<'a>(settings: &'a [TypedSetting], is_selected: &'a [bool]) -> impl Iterator<Item = &'a TypedSetting> {
    settings.iter().zip(is_selected).filter(|(_, is_selected)| **is_selected).map(|(setting, _)| setting)
}

/// Drops repeated values. They arise if a setting overwrites the only key in which two values differ.
fn distinct(mut values: Vec<Node>) -> Vec<Node> {
    let mut seen = BTreeSet::new();
    values.retain(|value| seen.insert(value.to_string()));
    values
}

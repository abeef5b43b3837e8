//! Variants that a question compares: architectures, or any settings of a scenario.

use std::slice::from_ref;

use crate::experiment::sweep::{label, settings_of};
use crate::problem::{Problem, Problems};
use crate::scenario::{Node, ScenarioFile};

/// One side of a comparison.
#[derive(Clone, Debug, PartialEq)]
pub struct Variant {
    /// Name in tables: `self_claim`, `consistency=lock`.
    pub label: String,
    /// Paths and values that are set in the scenario.
    pub settings: Vec<(String, Node)>,
    /// Profiles of the team, if the variant is a mix of them: `2 strong + 4 quick`.
    pub mix: Option<String>,
}

impl Variant {
    /// An architecture, with its parameters if it has any.
    pub fn of_architecture(architecture: Node) -> Variant {
        let label = label(&architecture);
        Variant { label, settings: vec![("architecture".to_owned(), architecture)], mix: None }
    }

    /// Parses settings of the form `PATH=VALUE`, joined by `+` or a space, such as `consistency=lock+team.agents=4`.
    ///
    /// # Errors
    ///
    /// Reports parts that are not settings, and values that are not valid YAML.
    pub fn parse(text: &str) -> Result<Variant, Problems> {
        let mut settings = Vec::new();
        let mut problems = Problems::default();
        // A `+` can also be part of a value, as in `1e+3`, so it only separates if `PATH=` follows.
        for part in split_outside_brackets(text.trim(), &['+', ' '], starts_with_setting) {
            let part = part.trim_end_matches(['+', ' ']);
            let Some((path, value)) = part.split_once('=') else {
                let message = format!("{part:?} is no setting");
                let expected = "PATH=VALUE, such as consistency=lock";
                problems.push(Problem::new("path", "--between", 0, "", message, expected));
                continue;
            };
            match ScenarioFile::setting(path.trim(), value) {
                Ok(setting) => settings.push(setting),
                Err(errors) => problems.append(errors),
            }
        }

        // A variant that only sets the architecture gets the usual label of that architecture.
        let label = match settings.as_slice() {
            [(path, architecture)] if path == "architecture" => label(architecture),
            _ => text.trim().to_owned(),
        };
        problems.or(Variant { label, settings, mix: None })
    }

    /// Returns the variant with the settings that the user has typed for `file` inside the sections that it replaces.
    pub fn with_typed_settings(mut self, file: &ScenarioFile) -> Variant {
        file.write_typed_into(&mut self.settings);
        if let [(path, architecture)] = self.settings.as_slice()
            && path == "architecture"
        {
            self.label = label(architecture);
        }
        self
    }

    /// Returns the paths and values that the variant sets.
    pub fn point(&self) -> Vec<(&str, &Node)> {
        self.at(&[])
    }

    /// Returns the settings of `point`, followed by the settings of the variant.
    pub fn at<'v>(&'v self, point: &[(&'v str, &'v Node)]) -> Vec<(&'v str, &'v Node)> {
        point.iter().copied().chain(self.settings.iter().map(|(path, value)| (path.as_str(), value))).collect()
    }

    /// Team size that the variant sets itself, if it does.
    pub fn agents(&self) -> Option<u32> {
        let setting = self.settings.iter().rfind(|(path, _)| path == "team.agents");
        setting.and_then(|(_, value)| value.whole()).and_then(|agents| u32::try_from(agents).ok())
    }
}

/// Returns the settings of a row of a sweep or a comparison, given its label on each axis. A comparison has the labels
/// of its variants on the axis `architecture`, whatever they set.
pub(crate) fn settings_of_row(file: &ScenarioFile, axes: &[String], labels: &[String]) -> Option<Vec<(String, Node)>> {
    if let ([size_axis, variant_axis], [size, name]) = (axes, labels)
        && variant_axis == "architecture"
        && let Ok(variant) = Variant::parse(name)
    {
        let mut settings = settings_of(file, from_ref(size_axis), from_ref(size))?;
        settings.extend(variant.settings.into_iter().map(|(path, value)| (file.full_path(&path), value)));
        file.write_typed_into(&mut settings);
        return Some(settings);
    }
    settings_of(file, axes, labels)
}

/// Splits a list of variants at its commas. Commas inside brackets belong to a value.
pub fn split(list: &str) -> Vec<&str> {
    split_outside_brackets(list, &[','], |_| true)
}

/// Splits `text` at each of the `separators` that is outside brackets and is followed by text that `starts_part` accepts.
fn split_outside_brackets<'a>(text: &'a str, separators: &[char], starts_part: impl Fn(&str) -> bool) -> Vec<&'a str> {
    let mut parts = Vec::new();
    let mut part_start = 0;
    let mut depth = 0_i32;
    for (position, character) in text.char_indices() {
        if matches!(character, '(' | '[' | '{') {
            depth += 1;
        } else if matches!(character, ')' | ']' | '}') {
            depth -= 1;
        } else if separators.contains(&character) && depth == 0 && starts_part(&text[position + 1..]) {
            parts.push(&text[part_start..position]);
            part_start = position + 1;
        }
    }
    parts.push(&text[part_start..]);
    parts
}

/// Returns true if `text` starts with `PATH=`.
fn starts_with_setting(text: &str) -> bool {
    text.split_once('=').is_some_and(|(path, _)| is_path(path))
}

fn is_path(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || "_.[]".contains(c))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_are_split_outside_of_brackets() {
        assert_eq!(split("self_claim,preassigned"), ["self_claim", "preassigned"]);
        assert_eq!(split("a={ lease: 30s, renew: true },b=[1, 2]"), ["a={ lease: 30s, renew: true }", "b=[1, 2]"]);
    }

    #[test]
    fn spaces_separate_settings_as_plus_does() {
        let settings = |text: &str| Variant::parse(text).expect("settings").settings;
        for text in ["agents=8 limits.calls=50", " agents=8 + limits.calls=50 "] {
            assert_eq!(settings(text), settings("agents=8+limits.calls=50"), "{text}");
        }
    }

    #[test]
    fn parse_splits_at_plus_but_not_inside_numbers() {
        let variant = Variant::parse("agents=8+limits.tokens=1e+6").expect("settings");
        let paths: Vec<&str> = variant.settings.iter().map(|(path, _)| path.as_str()).collect();
        assert_eq!(paths, ["team.agents", "limits.tokens"]);
        assert_eq!((variant.agents(), variant.settings[1].1.number()), (Some(8), Some(1e6)));
        let problem = Variant::parse("lock").expect_err("no setting").to_string();
        assert!(problem.contains("PATH=VALUE"), "{problem}");
    }
}

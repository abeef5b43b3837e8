//! Resolves and checks the keys `roles` and `tools`, which change the time, model or rounds of a workflow's steps.

use std::collections::BTreeSet;

use crate::problem::suggest::suggestion;
use crate::problem::{Note, one_line};
use crate::scenario::axes::Axis;
use crate::scenario::resolver::Resolver;
use crate::scenario::syntax::node::{Node, NodeKey, quoted};
use crate::scenario::workflow::changes::{StepChanges, names_role, role_key, speeds, unrecorded_length};
use crate::scenario::workflow::names::StepNames;

/// The largest number of names that an error message lists.
const MOST_NAMES: usize = 12;

fn expected_one_of(mut names: Vec<String>) -> String {
    if names.len() > MOST_NAMES {
        names.truncate(MOST_NAMES);
        names.push("..".to_owned());
    }
    if names.is_empty() { String::new() } else { format!("one of {}", one_line(&names.join(", "))) }
}

impl Resolver<'_> {
    fn report_unknown_step(&mut self, section: &str, key: &NodeKey, what: &str, names: Vec<String>) {
        let spelling_hint = suggestion(&role_key(&key.name), names.iter().map(String::as_str));
        let path = format!("{section}.{}", key.name);
        let message = format!("{what} {}{spelling_hint}", quoted(&key.name));
        self.report("unknown-name", key.line, &path, message, &expected_one_of(names));
    }

    /// Reads the changes to times, models and rounds under `roles` and `tools`. `known` holds the valid names.
    pub(super) fn step_changes(&mut self, known: StepNames<'_>, is_recorded: bool) -> StepChanges {
        let mut changes = StepChanges::default();
        self.read_role_changes(&mut changes, known, is_recorded);
        self.read_tool_changes(&mut changes, known);
        if !changes.models.is_empty() {
            let StepNames(runs) = known;
            changes.speeds = speeds(runs.iter().copied());
        }
        changes
    }

    fn read_role_changes(&mut self, changes: &mut StepChanges, known: StepNames<'_>, is_recorded: bool) {
        let entries = self.root.key("roles").map_or(&[][..], Node::entries);
        if entries.is_empty() {
            return;
        }

        let StepNames(runs) = known;
        let roles = known.roles();
        for (key, node) in entries {
            let name = role_key(&key.name);
            let is_role = roles.iter().any(|role| names_role(&name, role));
            if !is_role && known.tools().iter().any(|(tool, _)| tool.name == name) {
                let message = format!("{} is a tool, because it has no tokens", quoted(&key.name));
                let expected = format!("tools.{name}, as in tools.{name}.time_factor");
                self.report("unknown-name", key.line, &format!("roles.{}", key.name), message, &expected);
            } else if !is_role {
                let valid_names = roles.iter().map(|role| role_key(role)).collect();
                self.report_unknown_step("roles", key, "no call has the role", valid_names);
            }

            if let Some(factor) = time_factor(node) {
                changes.role_factors.insert(name.clone(), factor);
            }
            if let Some(model) = self.role_model(key, node, known) {
                let is_speed_known = unrecorded_length(runs, &name, &model).is_none();
                changes.models.insert(name.clone(), (model, is_speed_known));
            }
            // A handwritten workflow has already applied `max_rounds` to its loops.
            if is_recorded && let Some(max_rounds) = node.key("max_rounds").and_then(Node::whole) {
                let (unit, _) = known.rounds(&name);
                changes.rounds.insert(name, (unit, max_rounds as usize));
            }
        }
    }

    fn read_tool_changes(&mut self, changes: &mut StepChanges, known: StepNames<'_>) {
        for (key, node) in self.root.key("tools").map_or(&[][..], Node::entries) {
            let name = role_key(&key.name);
            if !known.tools().iter().any(|(tool, _)| tool.name == name) {
                let valid_names = known.notable_tools().map(|tool| tool.name).collect();
                self.report_unknown_step("tools", key, "the workflow has no tool", valid_names);
            }
            if let Some(factor) = time_factor(node) {
                changes.tool_factors.insert(name, factor);
            }
        }
    }

    /// Returns the new model of a role, which must have been recorded or have prices.
    fn role_model(&mut self, key: &NodeKey, role: &Node, known: StepNames<'_>) -> Option<String> {
        let node = role.key("model")?;
        let table = self.price_table();
        let name = node.text()?;
        let model = known.model(name);
        if model.is_none() && table.find(name).is_none() && role.key("prices").is_none() {
            let expected = format!("a recorded model, one of the price table, or roles.{}.prices as well", key.name);
            let path = format!("roles.{}.model", key.name);
            self.report("unknown-name", node.line, &path, table.unknown_model(name), &expected);
        }
        Some(model.unwrap_or(name).to_owned())
    }
}

fn time_factor(settings: &Node) -> Option<f64> {
    settings.key("time_factor")?.number()
}

/// Returns the roles that have a setting, in the file or on an axis.
fn roles_with<'a>(key: &str, root: &'a Node, axes: &'a [Axis]) -> Vec<&'a str> {
    let named = root.key("roles").map_or(&[][..], Node::entries);
    let in_file = named.iter().filter(|(_, role)| role.key(key).is_some()).map(|(name, _)| name.name.as_str());
    let on_axes = axes.iter().filter_map(|axis| {
        let (name, rest) = axis.path.strip_prefix("roles.")?.split_once('.')?;
        rest.starts_with(key).then_some(name)
    });
    in_file.chain(on_axes).collect()
}

/// Returns a note if `path` limits the rounds of a role that never has more than one.
pub(super) fn ineffective_cap_note(known: StepNames<'_>, path: &str, _: &Node) -> Option<Note> {
    let role = path.strip_prefix("roles.")?.strip_suffix(".max_rounds")?;
    let text = format!("{path}: {role} never runs twice in a row, so nothing changes");
    let (_, most_rounds) = known.rounds(&role_key(role));
    if most_rounds > 1 {
        return None;
    }
    Some(Note::new("no-effect", one_line(&text)).with_key(path))
}

/// Warns if the scenario's `prices` override the prices of a role's new model, or if only some `roles` of a handwritten
/// workflow have a price.
pub(super) fn price_notes(root: &Node, axes: &[Axis], roles: &[String], is_recorded: bool) -> Vec<Note> {
    let with_models = roles_with("model", root, axes);
    let with_prices = roles_with("prices", root, axes);

    if root.key("prices").is_some() {
        let overridden: BTreeSet<&str> = with_models.into_iter().filter(|role| !with_prices.contains(role)).collect();
        return overridden.into_iter().map(overridden_model_note).collect();
    }

    if is_recorded {
        return Vec::new();
    }
    let priced: Vec<String> = with_models.iter().chain(&with_prices).map(|role| role_key(role)).collect();
    partly_priced_notes(roles, &priced)
}

/// Warns if some but not all `roles` are priced. `priced` holds the keys of the roles that have a model or prices.
fn partly_priced_notes(roles: &[String], priced: &[String]) -> Vec<Note> {
    let is_unpriced = |role: &&String| !priced.iter().any(|name| names_role(name, role));
    let unpriced: Vec<&str> = roles.iter().filter(is_unpriced).map(String::as_str).collect();
    if priced.is_empty() || unpriced.is_empty() {
        return Vec::new();
    }
    let text = format!("roles: the cost leaves out every role without a model or prices: {}", unpriced.join(", "));
    vec![Note::warning("prices", one_line(&text)).with_key("roles")]
}

fn overridden_model_note(role: &str) -> Note {
    let key = format!("roles.{role}.model");
    let text = format!(
        "{key}: its calls are still billed at the scenario's prices; roles.{role}.prices.model bills them at the model's"
    );
    Note::warning("prices", one_line(&text)).with_key(key)
}

/// Returns a phrase for the speed that is unknown if `path` moves a role to the model `value`, or `None` if the
/// recording shows both speeds. The phrase is one of:
///
/// ```text
/// haiku                        the new model was never recorded
/// the model of writer          the recording does not name the role's old model
/// haiku at 900 output tokens   the new model was recorded only on calls of other lengths
/// ```
pub(super) fn unknown_speed(known: StepNames<'_>, path: &str, value: &Node) -> Option<String> {
    let role = path.strip_prefix("roles.")?.strip_suffix(".model")?;
    let model = value.text()?;
    let Some(recorded) = known.model(model) else { return Some(model.to_owned()) };
    if known.models(Some(&role_key(role))).is_empty() {
        return Some(format!("the model of {role}"));
    }
    let StepNames(runs) = known;
    // If the recorded calls of the model are like the calls that move, the speed is known.
    let length = unrecorded_length(runs, &role_key(role), recorded)?;
    Some(format!("{model} {length}"))
}

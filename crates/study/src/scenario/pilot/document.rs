//! Turns a pilot, a set of graded answers, into a scenario.
//!
//! Each model of the pilot becomes a profile. Each team gets the parameters that fit the answers of its models.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::problem::suggest::suggestion;
use crate::problem::{Note, Problem, Problems};
use crate::scaling::votes::shared_difficulty::{MAX_VOTES, TYPICAL_CORRELATION, TYPICAL_OPTIONS};
use crate::scenario::pilot::answers::{Pilot, PilotModel};
use crate::scenario::pilot::fit::{TeamAnswers, TeamFit};
use crate::scenario::pilot::retries::RetryLog;
use crate::scenario::syntax::node::{Node, NodeKind, quoted};
use crate::scenario::syntax::path::put;
use crate::scenario::syntax::read::read_generated;
use crate::spec::Spec;
use crate::trace::import::naming;

/// The most tasks in a simulated run.
const MAX_TASKS: usize = 10_000;
/// The default replications simulate about this many tasks in all.
const SIMULATED_TASKS: usize = 10_000;
/// The bounds of the default number of replications.
const MIN_REPLICATIONS: usize = 10;
const MAX_REPLICATIONS: usize = 200;
/// The most model names in an error message.
const MAX_LISTED: usize = 20;

impl Pilot {
    /// Returns the scenario: the pilot's tasks, answered by its most accurate model.
    pub(in crate::scenario) fn document(&self) -> Result<Node, Problems> {
        let tasks = self.tasks().min(MAX_TASKS);
        // The models are sorted by accuracy, the best first.
        let best_model = 0;
        let mut document = json!({
            "name": naming::stem(&self.path),
            // The digest keeps a sweep from being resumed after the answers have changed.
            "about": format!("A pilot with {} (digest {}).", self.summary(), self.digest()),
            "metric": "quality",
            "workload": { "amdahl": { "tasks": tasks, "parallel_fraction": 1 } },
            "team": { "profile": self.models[best_model].name },
            "agreement": { "of": 5 },
            "sweep": { "agreement.of": [1, 3, 5, 9, 15, 25] },
            "replications": (SIMULATED_TASKS / tasks).clamp(MIN_REPLICATIONS, MAX_REPLICATIONS),
        });

        // A model that was retried until success must have had a test that recognises a right answer.
        if let Some(log) = RetryLog::of(self, &[best_model]) {
            // The sweep goes up to twice the recorded attempts, which must not exceed `MAX_VOTES`.
            let recorded = log.recorded.min(MAX_VOTES as usize / 2);
            document["agreement"]["vote"] = "first_right".into();
            document["sweep"]["agreement.of"] = json!(BTreeSet::from([1, 2, 3, 5, recorded, 2 * recorded]));
        }
        self.node(&document)
    }

    /// Converts JSON to a node on line 1. Values from the command line have no line, so the two can be told apart.
    fn node(&self, value: &Value) -> Result<Node, Problems> {
        let mut node = read_generated(&self.path, &value.to_string())?;
        node.set_position(1, 1);
        Ok(node)
    }

    /// Returns the document with model names replaced by profiles, and with fitted values for missing keys.
    pub(in crate::scenario) fn completed(&self, root: &Node) -> Result<Node, Problems> {
        let mut document = self.with_profiles(root)?;
        let fit = TeamAnswers::new(self, &self.team_models(root)).fit();

        // If the user describes correlated errors under `agreement`, the fitted correlation is not added on top.
        let has_correlation_setting =
            ["agreement.correlation", "agreement.difficulty"].iter().any(|key| root.get(key).is_some());
        let correlation = if has_correlation_setting { 0.0 } else { fit.correlation() };
        for (path, value) in [
            ("error_correlation", NodeKind::Float(correlation)),
            ("agreement.options", NodeKind::Float(fit.options())),
            ("agreement.vote", NodeKind::Text("plurality".to_owned())),
        ] {
            if root.get(path).is_none() {
                // The check of the document reports an `agreement` that is not a map.
                let _ = document.set(path, Node::new(value));
            }
        }
        Ok(document)
    }

    /// Returns the document with each name of a model replaced by the profile of that model.
    fn with_profiles(&self, root: &Node) -> Result<Node, Problems> {
        let mut document = root.clone();
        let members = root.get("team.members").map_or(&[][..], Node::items);
        let member_paths = (0..members.len()).map(|index| format!("team.members[{index}].profile"));
        for path in member_paths.chain(["team.profile".to_owned(), "escalation.profile".to_owned()]) {
            let Some(given) = root.get(&path) else { continue };
            let base = given.key("base");
            let Some(name) = name_in(base.unwrap_or(given)) else { continue };
            let name_path = if base.is_some() { format!("{path}.base") } else { path.clone() };
            let model = &self.models[self.model_named(&name, &name_path)?];

            // The pilot's own prices are used only if the scenario sets none.
            let with_prices = root.key("prices").is_none();
            // The path exists, so it can be set.
            let _ = document.set(&path, self.node(&profile(model, with_prices))?);
            for (key, value) in given.entries().iter().filter(|(key, _)| key.name != "base") {
                overlay(&mut document, &format!("{path}.{}", key.name), value);
            }
        }
        Ok(document)
    }

    /// Returns the index of each member's model, and then that of `team.profile` if the team may have further agents.
    fn team_models(&self, root: &Node) -> Vec<usize> {
        let team_profile = root.get("team.profile");
        let members = root.get("team.members").map_or(&[][..], Node::items);
        let mut profiles: Vec<Option<&Node>> =
            members.iter().map(|member| member.key("profile").or(team_profile)).collect();
        let has_unlisted_agents = members.is_empty() || root.get("team.agents").is_some();
        if has_unlisted_agents {
            profiles.push(team_profile);
        }

        let model_of = |profile: &Node| self.find(&name_in(profile.key("base").unwrap_or(profile))?);
        profiles.into_iter().flatten().filter_map(model_of).collect()
    }

    /// Returns the notes for a simulation of these points: how the pilot was read, and what had to be chosen for it.
    pub(in crate::scenario) fn simulation_notes(&self, root: &Node, points: &[Spec<'_>]) -> Vec<Note> {
        let mut texts = Vec::new();
        if let Some(columns) = self.columns_in_words() {
            texts.push(format!("columns: {columns}"));
        }
        if self.has_texts() {
            texts.push(
                "a simulation gives every task the same spread of wrong answers, so it overstates votes where a wrong \
                 answer is popular; a plain sweep of the pilot does not assume that"
                    .to_owned(),
            );
        }
        if self.has_retries() {
            let text = "a simulation learns only from the first attempt at each task; a plain sweep of the log uses \
                        its retries too";
            texts.push(text.to_owned());
        }

        let best = &self.models[0].name;
        // The pilot's own document is on line 1, and a profile from the command line has line 0.
        let is_default = root.get("team.profile").is_some_and(|profile| profile.line > 0)
            && points.iter().flat_map(|point| point.team).all(|agent| agent.profile.name == *best);
        if is_default && self.models.len() > 1 {
            texts.push(format!("the agents are {best}, the most accurate model; --set profile=NAME picks another"));
        }
        if let Some(text) = self.note_on_assumptions(root, points) {
            texts.push(text);
        }

        let mut notes = self.notes.clone();
        notes.extend(texts.into_iter().map(|text| Note::new("pilot", text)));
        notes
    }

    /// Returns a note that lists the values that were assumed because the pilot does not show them, if there are any.
    fn note_on_assumptions(&self, root: &Node, points: &[Spec<'_>]) -> Option<String> {
        let teams: BTreeSet<Vec<usize>> = points.iter().map(|point| self.models_of_agents(point)).collect();
        let fits: Vec<TeamFit> = teams.iter().map(|team| TeamAnswers::new(self, team).fit()).collect();
        let models: Vec<&PilotModel> = teams.iter().flatten().map(|&model| &self.models[model]).collect();

        // A parameter is assumed if the scenario does not set it, and a team that depends on it has no fitted value.
        let is_assumed = |key: &str, fitted: fn(&TeamFit) -> Option<f64>| {
            root.get(key).is_none() && fits.iter().any(|fit| fit.can_differ() && fitted(fit).is_none())
        };

        let mut assumed = Vec::new();
        if is_assumed("error_correlation", |fit| fit.learned_correlation) {
            assumed.push(format!("error_correlation {TYPICAL_CORRELATION}"));
        }
        if is_assumed("agreement.options", |fit| fit.learned_options) {
            assumed.push(format!("agreement.options {TYPICAL_OPTIONS}"));
        }
        // A profile without a latency takes `DEFAULT_LATENCY_S` of the profile reader.
        if models.iter().any(|model| model.usage.seconds.is_none()) {
            assumed.push("10 s per answer".to_owned());
        }
        if models.iter().any(|model| model.usage.tokens().is_none()) {
            assumed.push("0 tokens".to_owned());
        }
        (!assumed.is_empty()).then(|| format!("assumed, because the pilot does not say: {}", assumed.join(", ")))
    }

    /// Returns the index of each agent's model. Agents whose profile is not a model of the pilot are left out.
    fn models_of_agents(&self, point: &Spec<'_>) -> Vec<usize> {
        point.team.iter().filter_map(|agent| self.find(&agent.profile.name)).collect()
    }

    /// Returns the index of the model with this name.
    fn find(&self, name: &str) -> Option<usize> {
        self.models.iter().position(|model| model.name == name)
    }

    /// Returns the index of the model with this name, or an error at `path` that lists the pilot's models.
    pub(super) fn model_named(&self, name: &str, path: &str) -> Result<usize, Problems> {
        self.find(name).ok_or_else(|| {
            let names = || self.models.iter().map(|model| model.name.as_str());
            let more = if self.models.len() > MAX_LISTED { ", .." } else { "" };
            let message = format!("the pilot has no model {}{}", quoted(name), suggestion(name, names()));
            let expected = format!("one of {}{more}", names().take(MAX_LISTED).collect::<Vec<_>>().join(", "));
            Problems::one(Problem::new("unknown-name", &self.path, 0, path, message, &expected))
        })
    }
}

/// Returns the name that a value of `profile` gives. YAML reads a name such as `3.5` as a number.
pub(super) fn name_in(profile: &Node) -> Option<String> {
    match &profile.kind {
        NodeKind::Text(name) => Some(name.clone()),
        NodeKind::Int(_) | NodeKind::Float(_) | NodeKind::Bool(_) => Some(profile.to_string()),
        NodeKind::Null | NodeKind::List(_) | NodeKind::Map(_) => None,
    }
}

/// Returns the profile of a model. Its `detection` is 0, so that only the vote checks its answers.
fn profile(model: &PilotModel, with_prices: bool) -> Value {
    let usage = model.usage;
    let whole_tokens = |tokens: Option<f64>| tokens.unwrap_or(0.0).round() as u64;
    let mut profile = json!({
        "name": model.name,
        "error_rate": model.error_rate,
        "detection": 0,
        "tokens": {
            "system": whole_tokens(usage.input_tokens),
            "overhead": whole_tokens(usage.output_tokens),
            "verbosity": 0,
        },
    });
    if let Some(seconds) = usage.seconds {
        profile["latency"] = format!("{:.3}s", seconds.max(0.001)).into();
    }
    if with_prices
        && let Some((cost, tokens)) = usage.cost.zip(usage.tokens())
        && tokens > 0.0
    {
        let per_million = 1e6 * cost / tokens;
        profile["prices"] = json!({ "input": per_million, "output": per_million });
    }
    profile
}

/// Sets the value at `path`. A map is set key by key, so that the keys which it lacks keep their values.
fn overlay(document: &mut Node, path: &str, value: &Node) {
    if value.entries().is_empty() {
        // The check of the document reports a key in a place that has none.
        let _ = put(document, path, value.clone());
        return;
    }
    for (key, inner) in value.entries() {
        overlay(document, &format!("{path}.{}", key.name), inner);
    }
}

//! The keys, built-in profiles and models that a scenario names: in its document, on its axes and in its profiles.

use std::collections::BTreeSet;

use crate::scenario::default_profile::team_profile;
use crate::scenario::file::ScenarioFile;
use crate::scenario::profile_chain::ProfileChain;
use crate::scenario::syntax::node::{Node, NodeKind};
use crate::scenario::syntax::path::MODEL_AXIS;
use crate::scenario::syntax::read::read;

/// The keys whose value is a profile.
const PROFILE_KEYS: [&str; 3] = ["profile", "base", "pace"];

impl ScenarioFile {
    /// Returns the documents of the files that the name of a profile leads to. Earlier ones override later ones.
    pub(crate) fn profile_files(&self, name: &Node) -> Vec<Node> {
        if name.text().is_none() {
            return Vec::new();
        }
        ProfileChain::new(name, self.files()).into_own_layers()
    }

    /// Returns the name and the text of each profile file that the scenario uses and that can be read.
    pub(crate) fn profile_texts(&self) -> Vec<(String, String)> {
        let mut texts = Vec::new();
        for name in Mentions::new(self).files {
            if let Some(text) = self.files()(&name).ok().and_then(|bytes| String::from_utf8(bytes).ok()) {
                texts.push((name, text));
            }
        }
        texts
    }
}

/// What a scenario names.
#[derive(Default)]
pub(crate) struct Mentions {
    /// Each key in two forms: with its parent, such as `prices.cache_lifetime`, and alone.
    keys: BTreeSet<String>,
    /// Built-in profiles.
    pub(super) profiles: BTreeSet<String>,
    /// Models that take their prices from the built-in table.
    pub(super) models: BTreeSet<String>,
    /// The profile files that have been read, so that a cycle ends.
    files: BTreeSet<String>,
}

impl Mentions {
    pub(crate) fn new(file: &ScenarioFile) -> Mentions {
        let mut mentions = Mentions::default();
        mentions.add(file, "", file.root());
        mentions.add(file, "profile", &team_profile(file.root()));
        mentions
    }

    /// Returns true if one of the keys is stated at any depth, such as `escalation` or `prices.cache_lifetime`.
    pub(crate) fn has_any(&self, keys: &[&str]) -> bool {
        keys.iter().any(|key| self.keys.contains(*key))
    }

    /// Adds everything that `node` mentions. `key` is the innermost key that contains `node`.
    fn add(&mut self, file: &ScenarioFile, key: &str, node: &Node) {
        match &node.kind {
            NodeKind::Text(name) if PROFILE_KEYS.contains(&key) => self.add_profile(file, name),
            NodeKind::Text(name) if key == "model" => {
                self.models.insert(name.clone());
            }
            // `architecture: solo` means the same as `architecture: { solo: {} }`. Other choices count alike.
            NodeKind::Text(name) if ["architecture", "consistency", "blocks"].contains(&key) => {
                self.add_path(key, name);
            }
            NodeKind::List(items) => items.iter().for_each(|item| self.add(file, key, item)),
            NodeKind::Map(entries) => {
                for (inner, value) in entries {
                    let innermost = self.add_path(key, &inner.name);
                    // `model` does not refer to the built-in price table if it names an entry of a price file, or the
                    // model that a profile was learned from.
                    let is_listed_elsewhere = innermost == "model" && (node.key("file").is_some() || key == "profile");
                    if !is_listed_elsewhere && innermost != "behaviour" {
                        self.add(file, innermost, value);
                    }
                }
            }
            _ => {}
        }
    }

    /// Records each key of a dotted `path`, such as the name of an axis, and returns the last key. The model axis lists
    /// profiles, so it returns `profile`.
    fn add_path<'a>(&mut self, mut outer: &'a str, path: &'a str) -> &'a str {
        for key in path.split('.') {
            self.keys.insert(format!("{outer}.{key}"));
            self.keys.insert(key.to_owned());
            outer = key;
        }
        if path == MODEL_AXIS { "profile" } else { outer }
    }

    /// Adds everything that a profile mentions, unless the profile has been visited. `name` is the name of a built-in
    /// profile, or the path of a file.
    fn add_profile(&mut self, file: &ScenarioFile, name: &str) {
        let bytes = if let Some(text) = file.built_ins().profile(name) {
            let is_new = self.profiles.insert(name.to_owned());
            if !is_new {
                return;
            }
            text.as_bytes().to_vec()
        } else {
            let is_new_file = name.contains(['/', '.']) && self.files.insert(name.to_owned());
            if !is_new_file {
                return;
            }
            file.files()(name).unwrap_or_default()
        };

        if let Ok(profile) = read(name, &bytes) {
            self.add(file, "profile", &profile);
        }
    }
}

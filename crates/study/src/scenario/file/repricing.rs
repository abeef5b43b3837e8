//! Bills all calls of a scenario at the prices of one model, as `--model` does.
//!
//! Setting `prices.model` is not enough for that. It is refused beside stated prices, and it loses to the prices of a
//! profile or a role.

use serde_json::{Map, Value};

use super::ScenarioFile;
use crate::problem::yaml;
use crate::scenario::axes::Axis;
use crate::scenario::default_profile::TEAM_PROFILE;
use crate::scenario::profile_chain::ProfileChain;
use crate::scenario::syntax::node::Node;
use crate::scenario::syntax::path::{canonical, is_none, put};
use crate::scenario::typed_setting::sections_first;

/// The keys of `prices` that hold for any model.
const KEPT_KEYS: [&str; 2] = ["file", "cache_lifetime"];

impl ScenarioFile {
    /// Returns the settings that replace every `prices` section by the prices of `model`. They are meant to follow the
    /// `other_settings`. `swept` are the values that the command goes on to try.
    #[doc(hidden)]
    pub fn model_settings(
        &self,
        model: &str,
        other_settings: &[(String, String)],
        swept: &[Axis],
    ) -> Vec<(String, String)> {
        // Invalid settings are reported when they are applied.
        let mut root = self.root.clone();
        for setting in sections_first(&self.read_settings(other_settings).unwrap_or_default()) {
            let _ = put(&mut root, &setting.path, setting.value.clone());
        }
        let inner_sections = self.inner_prices(&root, swept);

        let mut common = Map::from_iter([("model".to_owned(), Value::from(model))]);
        // The model may be listed only in the price file of a profile or a role.
        if let Some(file) = inner_sections.iter().find_map(|(_, prices)| prices.key("file")?.text()) {
            common.insert("file".to_owned(), file.into());
        }
        if let Some(prices) = root.key("prices") {
            common = with_kept_keys(common, prices);
        }

        let mut settings = vec![
            ("prices".to_owned(), Value::from(common.clone()).to_string()),
            // Another setting of this key would otherwise apply after its section.
            ("prices.model".to_owned(), yaml::quoted(model)),
        ];
        for (path, prices) in inner_sections {
            settings.push((path, Value::from(with_kept_keys(common.clone(), &prices)).to_string()));
        }
        settings
    }

    /// Returns the `prices` sections of the profiles and roles in `root`, with their paths.
    fn inner_prices(&self, root: &Node, swept: &[Axis]) -> Vec<(String, Node)> {
        let member_count = root.get("team.members").map_or(0, |members| members.items().len());
        let mut profile_paths = vec![TEAM_PROFILE.to_owned(), "escalation.profile".to_owned()];
        profile_paths.extend((0..member_count).map(|index| format!("team.members[{index}].profile")));

        let mut sections = Vec::new();
        for path in profile_paths {
            let axes = swept.iter().filter(|axis| canonical(&axis.path).trim_end_matches(".base") == path);
            let mut profiles = root.get(&path).into_iter().chain(axes.flat_map(|axis| &axis.values));
            let prices = profiles.find_map(|profile| ProfileChain::new(profile, &self.files).get("prices").cloned());
            sections.extend(prices.map(|prices| (format!("{path}.prices"), prices)));
        }
        for (role, keys) in root.key("roles").map_or(&[][..], Node::entries) {
            sections.extend(keys.key("prices").map(|prices| (format!("roles.{}.prices", role.name), prices.clone())));
        }
        sections
    }
}

/// Makes room for an `axis` of models: if the scenario states its prices in numbers, the first model replaces them.
pub(super) fn replace_stated_prices(root: &mut Node, axis: &Node) {
    let Some(prices) = root.key("prices").filter(|prices| prices.key("model").is_none()) else { return };
    let has_numbers = prices.entries().iter().any(|(key, _)| !KEPT_KEYS.contains(&key.name.as_str()));
    if has_numbers && let Some(first) = axis.items().iter().find(|model| !is_none(model)) {
        root.remove("prices", &|key| !KEPT_KEYS.contains(&key));
        // The section is a map, so it takes the key.
        let _ = root.set("prices.model", first.clone());
    }
}

fn with_kept_keys(mut new_prices: Map<String, Value>, old_prices: &Node) -> Map<String, Value> {
    for key in KEPT_KEYS {
        if let Some(text) = old_prices.key(key).and_then(Node::text) {
            new_prices.insert(key.to_owned(), text.into());
        }
    }
    new_prices
}

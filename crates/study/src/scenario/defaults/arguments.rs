//! Spells a suggestion, such as the other value of a default, as arguments that a user can add to the command.

use crate::scenario::defaults::point::UnsetDefault;
use crate::scenario::defaults::table::SPREAD;
use crate::scenario::file::ScenarioFile;
use crate::scenario::from_plan::MinuteLimits;
use crate::scenario::syntax::node::{Node, NodeKind};
use crate::scenario::syntax::path::{canonical, is_none};
use crate::scenario::syntax::short_paths;

const REQUESTS: &str = "rate_limits[0].requests_per_minute";
const BURST: &str = "rate_limits[0].burst";
const SECONDS_PER_MINUTE: i128 = 60;

/// The keys that `--rate-limit` sets, each with its name and its period in that flag.
const LIMIT_FLAG_KEYS: [(&str, &str, &str); 10] = [
    (REQUESTS, "requests", ""),
    ("rate_limits[0].tokens_per_minute", "tokens", ""),
    ("rate_limits[0].input_tokens_per_minute", "input", ""),
    ("rate_limits[0].output_tokens_per_minute", "output", ""),
    ("rate_limits[0].requests_per_hour", "requests", "/h"),
    ("rate_limits[0].tokens_per_hour", "tokens", "/h"),
    ("rate_limits[0].requests_per_day", "requests", "/day"),
    ("rate_limits[0].tokens_per_day", "tokens", "/day"),
    (MinuteLimits::CONCURRENT, "concurrent", ""),
    ("rate_limits[0].counts_cached", "cached", ""),
];

impl ScenarioFile {
    /// Records whether `--rate-limit` has set the rate limit, so that a suggestion changes it with the same flag.
    #[doc(hidden)]
    #[must_use]
    pub fn with_limit_flag(mut self, has_limit_flag: bool) -> ScenarioFile {
        self.has_limit_flag = has_limit_flag;
        self
    }

    /// Returns the words that apply the `settings` of a remedy.
    pub(crate) fn remedy_arguments(&self, settings: &[(String, Node)]) -> Vec<String> {
        let mut words = Vec::new();
        let mut changes_flag = false;
        for (path, value) in settings {
            // A remedy changes the burst only of a limit per second, which the flag can state.
            let is_in_flag = path == BURST || LIMIT_FLAG_KEYS.iter().any(|(key, ..)| key == path);
            if self.has_limit_flag && is_in_flag {
                changes_flag = true;
            } else {
                words.extend(["--set".to_owned(), format!("{path}={value}")]);
            }
        }
        if changes_flag {
            words.extend(["--rate-limit".to_owned(), self.limit_flag_value(settings)]);
        }
        words
    }

    /// Returns the value of `--rate-limit` under these `settings`. It repeats the unchanged amounts, so that it can
    /// replace the flag that the user typed.
    fn limit_flag_value(&self, settings: &[(String, Node)]) -> String {
        let value_of = |key: &str| {
            let changed = settings.iter().find(|(path, _)| path == key).map(|(_, value)| value);
            changed.or(self.value_at(key)).filter(|value| !is_none(value))
        };

        let mut limits = Vec::new();
        for (key, name, period) in LIMIT_FLAG_KEYS {
            let Some(value) = value_of(key) else { continue };
            match value_of(BURST).and_then(Node::whole) {
                Some(burst) if key == REQUESTS && value.whole() == Some(burst * SECONDS_PER_MINUTE) => {
                    limits.push((name, format!("{burst}/s")));
                }
                _ => limits.push((name, format!("{value}{period}"))),
            }
        }

        if let [("requests", amount)] = &limits[..] {
            return amount.clone();
        }
        limits.iter().map(|(name, value)| format!("{name}={value}")).collect::<Vec<_>>().join(",")
    }

    /// Returns words such as `--set` and `detection=0`, or `None` if the command would refuse the value.
    pub(crate) fn arguments_for(&self, default: &UnsetDefault) -> Option<Vec<String>> {
        let mut words = self.arguments_to_set(&default.paths, &default.other)?;
        if let Some((path, value)) = &default.companion {
            words.extend(self.arguments_to_set(&[(*path).to_owned()], value)?);
        }
        Some(words)
    }

    /// Like `arguments_for`, for the default of the `spread`. It returns the flag `--spread` if that sets the same key.
    pub(crate) fn arguments_for_spread(&self, spread: &UnsetDefault) -> Option<Vec<String>> {
        if spread.paths == [SPREAD] && self.option_for(SPREAD, &spread.other) == Some("--set") {
            return Some(vec!["--spread".to_owned(), format!("{}%", 100.0 * spread.other.number()?)]);
        }
        self.arguments_for(spread)
    }

    /// Like `arguments_for`, for any `value` of the keys at `paths`.
    pub(crate) fn arguments_to_set(&self, paths: &[String], value: &Node) -> Option<Vec<String>> {
        let mut words = Vec::new();
        for path in paths {
            words.push(self.option_for(path, value)?.to_owned());
            words.push(format!("{}={value}", self.short_path(path)));
        }
        Some(words)
    }

    /// Returns the option that can set a key. `--set` applies before the axes, so it cannot complete a section that only
    /// an axis creates, such as the rate limit of `--axis requests_per_minute=15,50`.
    fn option_for(&self, path: &str, value: &Node) -> Option<&'static str> {
        if path.starts_with("resources.") && !self.suits_all_architectures(path, value) {
            return None;
        }

        let neighbours: Vec<_> = self.axes().iter().filter(|axis| section(&axis.path) == section(path)).collect();
        if neighbours.is_empty() || self.at(&[(path, value)]).is_ok() {
            return Some("--set");
        }

        let suits_all_points = neighbours
            .iter()
            .all(|axis| axis.values.iter().all(|swept| self.at(&[(axis.path.as_str(), swept), (path, value)]).is_ok()));
        suits_all_points.then_some("--axis")
    }

    /// Returns false if a swept architecture refuses the setting, because it lacks a resource that another one adds.
    fn suits_all_architectures(&self, path: &str, value: &Node) -> bool {
        let Some(axis) = self.axes().iter().find(|axis| axis.path == "architecture") else { return true };
        let is_stated = self.root().get(section(path)).is_some();
        is_stated || axis.values.iter().all(|swept| self.at(&[(axis.path.as_str(), swept), (path, value)]).is_ok())
    }

    /// Returns the shortest accepted path that still names the key's section: `latency.cv` rather than `cv`. The keys of
    /// the team's profile need no section.
    fn short_path(&self, path: &str) -> String {
        let without_position = path.replacen("[0]", "", 1);
        let parts: Vec<&str> = without_position.split('.').collect();
        let fewest_parts = if section(path) == "team.profile" { 1 } else { 2 };

        // The setting may be typed before the ones that build the scenario, so it must not depend on them.
        let empty = Node::new(NodeKind::Map(Vec::new()));
        for count in fewest_parts..=parts.len() {
            let short = parts[parts.len() - count..].join(".");
            if completes_to(self.root(), &short, path) && completes_to(&empty, &short, path) {
                return short;
            }
        }
        path.to_owned()
    }
}

fn section(path: &str) -> &str {
    path.rsplit_once('.').map_or(path, |(section, _)| section)
}

fn completes_to(root: &Node, short: &str, path: &str) -> bool {
    short_paths::completed(root, short, "", 0).is_ok_and(|completed| canonical(&completed) == path)
}

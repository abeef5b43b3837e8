//! Spells the other value of a default as arguments that a user can add to the command.

use crate::scenario::defaults::point::UnsetDefault;
use crate::scenario::file::ScenarioFile;
use crate::scenario::syntax::node::{Node, NodeKind};
use crate::scenario::syntax::path::canonical;
use crate::scenario::syntax::short_paths;

impl ScenarioFile {
    /// Returns words such as `--set` and `latency.cv=1`, or `None` if the command would refuse the value.
    pub(crate) fn arguments_for(&self, default: &UnsetDefault) -> Option<Vec<String>> {
        self.arguments_to_set(&default.paths, &default.other)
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
        let neighbours: Vec<_> = self.axes().iter().filter(|axis| section(&axis.path) == section(path)).collect();
        if neighbours.is_empty() || self.at(&[(path, value)]).is_ok() {
            return Some("--set");
        }

        let suits_all_points = neighbours
            .iter()
            .all(|axis| axis.values.iter().all(|swept| self.at(&[(axis.path.as_str(), swept), (path, value)]).is_ok()));
        suits_all_points.then_some("--axis")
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

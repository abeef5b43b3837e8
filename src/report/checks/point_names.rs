//! How screens name the points of a check. Files keep the label of a point, such as `preassigned, 4 agents`.

use std::collections::BTreeSet;

use crate::experiment::baseline::PointOutcome;
use crate::experiment::value_names;
use crate::problem::plural;
use crate::scenario::ScenarioFile;

/// The short names of the values that are written as maps, such as profiles. Each entry has a label and its name.
#[derive(Default)]
pub(crate) struct ValueNames(Vec<(String, String)>);

impl ValueNames {
    pub(super) fn new(points: &[PointOutcome]) -> ValueNames {
        let mut entries = Vec::new();
        for axis in 0..points.first().map_or(0, |point| point.axes.len()) {
            let labels: BTreeSet<&str> = points.iter().map(|point| point.axes[axis].as_str()).collect();
            let labels = Vec::from_iter(labels);
            let named = labels.iter().zip(value_names(&labels)).filter(|(label, name)| **label != name.as_str());
            entries.extend(named.map(|(label, name)| ((*label).to_owned(), name)));
        }
        // One map may contain another, so the longer one must be replaced first.
        entries.sort_by_key(|(label, _)| std::cmp::Reverse(label.len()));
        ValueNames(entries)
    }

    /// Replaces the maps in the label of a point or a curve by their names.
    pub(crate) fn shorten(&self, label: &str) -> String {
        self.0.iter().fold(label.to_owned(), |text, (value, name)| text.replace(value.as_str(), name))
    }
}

/// What the size in the label of a point means.
#[derive(Clone, Copy, Default)]
pub(crate) enum PointNames {
    #[default]
    Teams,
    /// The size is the concurrency of a workflow.
    Concurrencies,
    /// A workflow has the same concurrency at all points, so only the other settings are named.
    SettingsOnly,
}

impl PointNames {
    /// Chooses the names for a scenario whose points have these sizes.
    pub(crate) fn new(file: &ScenarioFile, mut sizes: impl Iterator<Item = u32>) -> PointNames {
        if file.workflow().is_none() {
            return PointNames::Teams;
        }
        let first = sizes.next();
        if sizes.all(|size| Some(size) == first) { PointNames::SettingsOnly } else { PointNames::Concurrencies }
    }

    /// Returns the title of a column or an axis of sizes.
    pub(super) fn sizes(self) -> &'static str {
        if matches!(self, PointNames::Teams) { "agents" } else { "concurrency" }
    }

    /// Names the size of a point, or returns an empty text.
    pub(super) fn size(self, agents: u32) -> String {
        match self {
            PointNames::Teams => plural(agents, "agent"),
            PointNames::Concurrencies => format!("concurrency {agents}"),
            PointNames::SettingsOnly => String::new(),
        }
    }

    /// Names the sizes from `first` to `last`.
    pub(super) fn range(self, first: u32, last: u32) -> String {
        match self {
            PointNames::Teams => format!("{first} to {last} agents"),
            PointNames::Concurrencies | PointNames::SettingsOnly => format!("concurrency {first} to {last}"),
        }
    }

    /// Turns a label into a name that starts with the size: `4 agents, preassigned`. The name is empty for the only
    /// point of a workflow. The label of a curve has no size, and stays as it is.
    pub(crate) fn shown(self, label: &str) -> String {
        let (settings, size) = label.rsplit_once(", ").unwrap_or(("", label));
        let count = size.split(' ').next().and_then(|count| count.parse::<u32>().ok());
        let Some(agents) = count.filter(|&agents| plural(agents, "agent") == size) else { return label.to_owned() };

        let size = self.size(agents);
        let separator = if size.is_empty() || settings.is_empty() { "" } else { ", " };
        format!("{size}{separator}{settings}")
    }
}

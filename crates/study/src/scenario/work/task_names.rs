//! Undoes the renaming of listed tasks, so that two versions of a scenario can be compared.
//!
//! The random numbers of a task depend on its name. Without this step, a mere renaming would change the results.

use std::collections::{BTreeMap, BTreeSet};

use crate::scenario::file::ScenarioFile;
use crate::scenario::syntax::node::{Node, NodeKind};

const TASKS: &str = "workload.tasks";
/// Keys of a task that name tasks, or the artifact that a task writes by default.
const REFERENCES: [&str; 7] = ["id", "depends_on", "discovered_by", "one_of", "found_late", "reads", "writes"];

impl ScenarioFile {
    /// Returns the names of the tasks that the scenario or its plan lists, in their order.
    #[doc(hidden)]
    pub fn task_names(&self) -> Vec<String> {
        self.listed_root().map_or_default(|root| names(&root))
    }

    /// Returns the scenario with the `recorded` names of its tasks, and each change as recorded and present name. Names
    /// that are gone are matched with new ones in order. Returns `None` if no task was renamed, or their number has
    /// changed.
    #[doc(hidden)]
    pub fn with_recorded_names(&self, recorded: &[String]) -> Option<(ScenarioFile, Vec<[String; 2]>)> {
        let mut root = self.listed_root()?;
        let present = names(&root);

        let recorded_set: BTreeSet<_> = recorded.iter().collect();
        let present_set: BTreeSet<_> = present.iter().collect();
        let removed = recorded.iter().filter(|name| !present_set.contains(name));
        let added = present.iter().filter(|name| !recorded_set.contains(name));
        let renamed: Vec<[String; 2]> = removed.zip(added).map(|(old, new)| [old.clone(), new.clone()]).collect();
        if renamed.is_empty() || recorded.len() != present.len() {
            return None;
        }

        // The names are swapped, not replaced, so that an artifact is never merged with one that has the recorded name.
        let swaps = renamed
            .iter()
            .flat_map(|[old, new]| [(old.as_str(), new.as_str()), (new.as_str(), old.as_str())])
            .collect();
        let mut tasks = root.get(TASKS)?.clone();
        swap(&mut tasks, &swaps);
        root.set(TASKS, tasks).ok()?;
        Some((self.with_root(root).ok()?, renamed))
    }
}

fn names(root: &Node) -> Vec<String> {
    let tasks = root.get(TASKS).map_or(&[][..], Node::items);
    tasks.iter().filter_map(|task| task.key("id")?.text()).map(str::to_owned).collect()
}

/// Replaces the names in a list of tasks as `swaps` says, under all keys that can name a task.
fn swap(node: &mut Node, swaps: &BTreeMap<&str, &str>) {
    match &mut node.kind {
        NodeKind::Text(name) => {
            if let Some(other) = swaps.get(name.as_str()) {
                (*other).clone_into(name);
            }
        }
        NodeKind::List(items) => {
            for item in items {
                swap(item, swaps);
            }
        }
        NodeKind::Map(entries) => {
            let references = entries.iter_mut().filter(|(key, _)| REFERENCES.contains(&key.name.as_str()));
            for (_, value) in references {
                swap(value, swaps);
            }
        }
        _ => {}
    }
}

//! Task Master: tagged lists of tasks with subtasks.

use crate::plan::draft::{Draft, EntryState};
use crate::plan::fields;
use crate::plan::format::{PlanFormat, Reading};
use crate::plan::tree::{Tree, TreeField};

fn tags(root: &Tree) -> impl Iterator<Item = &TreeField> {
    root.fields().iter().filter(|tag| !tag.value.list_of("tasks").is_empty())
}

pub(super) fn matches(root: &Tree) -> bool {
    // Old files have no tags.
    let is_own = |task: &Tree| task.get("teststrategy").is_some() || task.get("subtasks").is_some();
    root.get("tasks").is_none() && tags(root).next().is_some() || root.list_of("tasks").iter().any(is_own)
}

pub(super) fn read(draft: &mut Draft, file: &str, root: &Tree) {
    draft.format = PlanFormat::TaskMaster;
    let list = chosen_tag(draft, file, root).unwrap_or(root);
    for task in list.list_of("tasks") {
        let parent = fields::entry(draft, file, task);
        draft.entries.push(parent.clone());
        for subtask in task.list_of("subtasks") {
            let mut entry = fields::entry(draft, file, subtask);
            // Inside a subtask, a bare number names a sibling.
            for id in entry.depends_on.iter_mut().map(|link| &mut link.id).chain([&mut entry.id]) {
                if !id.contains('.') {
                    *id = format!("{}.{id}", parent.id);
                }
            }
            entry.parent = Some(parent.id.clone());
            if parent.state == EntryState::Finished {
                entry.state = EntryState::Finished;
            }
            if draft.options.reading == Reading::Subtasks {
                draft.entries.push(entry);
            }
        }
    }
}

/// Picks `master`, or the first tag with work if `master` has none, and names the other tags that have some.
fn chosen_tag<'a>(draft: &mut Draft, file: &str, root: &'a Tree) -> Option<&'a Tree> {
    let all = draft.options.all;
    let has_work = |tag: &TreeField| {
        all || tag.value.list_of("tasks").iter().any(|task| !fields::is_finished(task.text_of(&["status"])))
    };
    let chosen = tags(root).min_by_key(|tag| (!has_work(tag), tag.name != "master"))?;
    for other in tags(root).filter(|tag| tag.name != chosen.name && (has_work(tag) || tag.name == "master")) {
        draft.warn(file, other.line, format!("tag \"{}\" is left out; only \"{}\" is read", other.name, chosen.name));
    }
    Some(&chosen.value)
}

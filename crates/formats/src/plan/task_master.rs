//! Task Master: lists of tasks with subtasks. A file may hold several named lists, which the tool calls tags.

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::draft::{Draft, EntryState, Link, PlanEntry};
use crate::plan::fields;
use crate::plan::format::Reading;
use crate::plan::input::PlanInput;
use crate::plan::limits::MAX_TASKS;
use crate::plan::tree::{Tree, TreeField};
use crate::problem::plural;

fn tags(root: &Tree) -> impl Iterator<Item = &TreeField> {
    root.fields().iter().filter(|tag| !tag.value.list_of("tasks").is_empty())
}

/// Returns true for the root object of a Task Master file.
pub(super) fn is_root(root: &Tree) -> bool {
    let has_tags = root.get("tasks").is_none() && tags(root).next().is_some();
    // Old files have no tags, and are recognised by the keys of their tasks.
    has_tags
        || root.list_of("tasks").iter().any(|task| task.get("teststrategy").is_some() || task.get("subtasks").is_some())
}

pub(super) fn matches(input: &PlanInput<'_>) -> bool {
    input.root().is_some_and(is_root)
}

pub(super) fn read(draft: &mut Draft, input: &PlanInput<'_>) {
    let Some(root) = input.root() else { return };
    let tasks = choose_tag(draft, input, root).unwrap_or(root).list_of("tasks");
    let ids: BTreeSet<&str> = tasks.iter().map(|task| task.text_of(&["id"])).collect();

    let mut subtasks = Vec::new();
    // The open subtasks that count as finished because their task is finished.
    let mut overruled = Vec::new();
    for task in tasks {
        let parent = fields::entry(draft, input.path, task);
        let siblings: BTreeSet<&str> =
            task.list_of("subtasks").iter().map(|subtask| subtask.text_of(&["id"])).collect();
        draft.entries.push(parent.clone());
        for subtask in task.list_of("subtasks") {
            let mut entry = fields::entry(draft, input.path, subtask);
            qualify_id(&mut entry.id, &parent.id, &siblings, &ids);
            for link in &mut entry.depends_on {
                qualify_id(&mut link.id, &parent.id, &siblings, &ids);
            }

            entry.parent = Some(parent.id.clone());
            if parent.state == EntryState::Finished && entry.state == EntryState::Open {
                entry.state = EntryState::Finished;
                overruled.push(entry.clone());
            }

            if draft.options.reading == Reading::Subtasks {
                draft.entries.push(entry);
            } else {
                subtasks.push(entry);
            }
        }
    }

    warn_of_overruled_subtasks(draft, input.path, &overruled);

    // `resolve` refuses a plan with more tasks than the limit, so the search for cycles would be wasted on such a plan.
    if draft.entries.iter().filter(|entry| draft.counts(entry)).count() <= MAX_TASKS {
        lift_subtask_links(draft, &subtasks);
    }
}

/// Warns once about the open subtasks that are left out because their task is finished.
fn warn_of_overruled_subtasks(draft: &mut Draft, file: &str, overruled: &[PlanEntry]) {
    if !draft.options.all
        && let Some(PlanEntry { line, id, .. }) = overruled.first()
    {
        let count = plural(overruled.len(), "open subtask");
        draft.warn(file, *line, format!("left out because their task is finished: {count}, such as \"{id}\""));
    }
}

/// Turns an id `2` within a subtask of task `5` into `5.2`. A bare number stays as it is only if it names a task and
/// no sibling of the subtask.
fn qualify_id(id: &mut String, parent_id: &str, sibling_ids: &BTreeSet<&str>, task_ids: &BTreeSet<&str>) {
    let names_task = task_ids.contains(id.as_str()) && !sibling_ids.contains(id.as_str());
    if !id.contains('.') && !names_task {
        *id = format!("{parent_id}.{id}");
    }
}

/// Turns links to and from subtasks into links between their tasks. Two tasks may each wait for a subtask of the other;
/// the link that would close such a cycle is left out.
fn lift_subtask_links(draft: &mut Draft, subtasks: &[PlanEntry]) {
    let tasks: BTreeMap<String, usize> = draft.entries.iter().map(|entry| entry.id.clone()).zip(0..).collect();
    let subtasks_by_id: BTreeMap<&str, &PlanEntry> = subtasks.iter().map(|entry| (entry.id.as_str(), entry)).collect();
    let task_of = |subtask: &PlanEntry| tasks.get(subtask.parent.as_ref()?).copied();

    // Collect the links that involve a subtask, each with the task that waits.
    let mut links: Vec<(usize, Link)> = Vec::new();
    for (waiting, entry) in draft.entries.iter_mut().enumerate() {
        let to_subtasks = entry.depends_on.extract_if(.., |link| subtasks_by_id.contains_key(&*link.id));
        links.extend(to_subtasks.map(|link| (waiting, link)));
    }
    for subtask in subtasks.iter().filter(|subtask| draft.counts(subtask)) {
        if let Some(waiting) = task_of(subtask) {
            links.extend(subtask.depends_on.iter().map(|link| (waiting, link.clone())));
        }
    }

    let mut edges = edges_between_tasks(draft, &tasks);
    for (waiting, link) in links {
        let awaited_task = match subtasks_by_id.get(link.id.as_str()) {
            Some(subtask) if draft.counts(subtask) => task_of(subtask),
            Some(_) => None,
            None => tasks.get(&link.id).copied(),
        };
        let Some(awaited_task) = awaited_task else { continue };
        let is_redundant = awaited_task == waiting || edges[waiting].contains(&awaited_task);
        if is_redundant || !draft.counts(&draft.entries[awaited_task]) {
            continue;
        }

        add_link_unless_cyclic(draft, &mut edges, waiting, awaited_task, link);
    }
}

/// Returns for each entry the counted tasks that it waits for. `tasks` gives the index of the entry with each id.
fn edges_between_tasks(draft: &Draft, tasks: &BTreeMap<String, usize>) -> Vec<BTreeSet<usize>> {
    let mut edges = Vec::new();
    for entry in &draft.entries {
        let awaited = entry.depends_on.iter().filter_map(|link| tasks.get(&link.id).copied());
        edges.push(awaited.filter(|&task| draft.counts(&draft.entries[task])).collect());
    }
    edges
}

/// Makes the task `waiting` depend on `awaited`, or warns if that would close a cycle. `link` is the link as written.
fn add_link_unless_cyclic(
    draft: &mut Draft,
    edges: &mut [BTreeSet<usize>],
    waiting: usize,
    awaited: usize,
    link: Link,
) {
    let file = draft.entries[waiting].file.clone();
    let id = &draft.entries[waiting].id;
    let other_id = &draft.entries[awaited].id;
    if waits_for(edges, awaited, waiting) {
        let message = format!(
            "tasks {id} and {other_id} wait for parts of each other, so the dependency on \"{}\" is not used; \
            see --reading subtasks",
            link.id
        );
        draft.warn(&file, link.line, message);
    } else {
        let mut lifted_link = link;
        lifted_link.id.clone_from(other_id);
        edges[waiting].insert(awaited);
        draft.entries[waiting].depends_on.push(lifted_link);
    }
}

/// Returns true if `task` depends on `other`, directly or through further tasks.
fn waits_for(edges: &[BTreeSet<usize>], task: usize, other: usize) -> bool {
    let mut is_seen = vec![false; edges.len()];
    let mut pending = vec![task];
    while let Some(next) = pending.pop() {
        for &earlier in &edges[next] {
            if !is_seen[earlier] {
                is_seen[earlier] = true;
                pending.push(earlier);
            }
        }
    }
    is_seen[other]
}

/// Picks the tag that `--tag` names. Without that option, picks a tag that has work, preferring the current tag and
/// then `master`. It then warns about each tag that is left out although it has work or is the current tag.
fn choose_tag<'a>(draft: &mut Draft, input: &PlanInput<'_>, root: &'a Tree) -> Option<&'a Tree> {
    if let Some(wanted) = draft.options.tag {
        let tag = tags(root).find(|tag| tag.name == wanted.as_str());
        let names: Vec<&str> = tags(root).map(|tag| tag.name.as_str()).collect();
        // An old file without tags counts as the tag `master`.
        let means_whole_file = names.is_empty() && wanted.as_str() == "master";
        if tag.is_none() && !means_whole_file {
            let expected = if names.is_empty() { "master".to_owned() } else { format!("one of {}", names.join(", ")) };
            draft.error(input.path, 0, format!("no tag \"{}\" with tasks", wanted.as_str()), &expected);
        }
        return tag.map(|tag| &tag.value);
    }

    let tool_state = if input.is_at("tasks.json") { input.settings("../state.json") } else { None };
    let current = tool_state.as_ref().map_or("master", |tool_state| tool_state.text_of(&["currenttag"]));
    let counts_finished = draft.options.all;

    // `false` sorts first, so a tag with work wins, then the current tag, then `master`.
    let chosen =
        tags(root).min_by_key(|tag| (!has_work(tag, counts_finished), tag.name != current, tag.name != "master"))?;
    let may_be_expected = |tag: &TreeField| has_work(tag, counts_finished) || tag.name == current;
    for other in tags(root).filter(|tag| tag.name != chosen.name && may_be_expected(tag)) {
        let message = format!("tag \"{}\" is left out; only \"{}\" is read (see --tag)", other.name, chosen.name);
        draft.warn(input.path, other.line, message);
    }
    Some(&chosen.value)
}

/// Returns true if a tag has a task that counts. With `counts_finished`, finished tasks count too.
fn has_work(tag: &TreeField, counts_finished: bool) -> bool {
    counts_finished || tag.value.list_of("tasks").iter().any(|task| !fields::is_finished(task.text_of(&["status"])))
}

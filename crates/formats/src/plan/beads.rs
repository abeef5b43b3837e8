//! Reads the issues of the Beads tracker: one JSON object per line, with typed links to other issues.
//!
//! ```text
//! {"id": "bd-2", "issue_type": "task", "dependencies": [{"depends_on_id": "bd-1", "type": "blocks"}]}
//! ```

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::draft::{Draft, EntryState, Link, PlanEntry, problem};
use crate::plan::finished::FinishedTasks;
use crate::plan::input::{PlanContent, PlanInput};
use crate::plan::tree::{Tree, key_of};
use crate::plan::{fields, task_table};
use crate::problem::Problem;

/// Issue types that carry messages or state instead of work.
const NON_WORK_TYPES: &[&str] = &["message", "event", "agent", "role", "rig"];

/// Issue types that are not timed, because they span other issues or only wait.
const UNTIMED_TYPES: &[&str] = &["epic", "milestone", "molecule", "convoy", "gate", "merge-request"];

/// Link types that are known not to order work.
const NON_ORDERING_LINKS: &[&str] = &[
    "related",
    "relatesto",
    "discoveredfrom",
    "duplicates",
    "supersedes",
    "repliesto",
    "tracks",
    "causedby",
    "validates",
];

pub(super) fn matches(input: &PlanInput<'_>) -> bool {
    match input.content {
        PlanContent::Documents(_) => input.records().iter().any(is_issue),
        PlanContent::Folder(_) => input.is_at(".beads"),
        _ => false,
    }
}

fn is_issue(record: &Tree) -> bool {
    record.get("issuetype").is_some()
        || record.list_of("dependencies").iter().any(|link| link.get("dependsonid").is_some())
}

pub(super) fn read(draft: &mut Draft, input: &PlanInput<'_>) {
    let file = input.path;
    let records = input.records();
    if records.is_empty() {
        let message =
            "Beads keeps these issues in a database; write them to a file with `bd export -o .beads/issues.jsonl`";
        return draft.errors.push(Problem { code: "missing-file", ..problem(file, 0, message.to_owned(), "") });
    }

    task_table::warn_of_outer_keys(draft, input);
    let frozen_statuses = define_statuses(draft, input);
    // Maps the id of each issue to its index in `draft.entries`.
    let mut positions = BTreeMap::new();
    // Maps that index to the last record of the issue.
    let mut latest_records = BTreeMap::new();
    for record in records {
        let is_other_record =
            record.fields().iter().any(|field| field.name == "_type" && field.value.text() != "issue");
        if is_other_record {
            continue;
        }

        let mut entry = read_issue(draft, file, record);
        let status = record.text_of(&["status"]);
        if frozen_statuses.contains(&key_of(status)) {
            draft.warn_once(file, entry.line, format!("issues with the frozen status \"{status}\" are left out"));
        }
        add_links(draft, file, record, &mut entry);

        // A merge can leave several versions of an issue; the last one counts.
        let position = *positions.entry(entry.id.clone()).or_insert(draft.entries.len());
        latest_records.insert(position, record);
        store_entry(draft, file, position, entry);
    }

    draft.nest_dotted_ids();
    draft.pace = time_finished_tasks(draft, &latest_records);
}

/// Stores `entry` at `position`, which is either the end of the entries or the position of an earlier version.
fn store_entry(draft: &mut Draft, file: &str, position: usize, entry: PlanEntry) {
    let has_earlier_version = position < draft.entries.len();
    if has_earlier_version {
        draft.warn(file, entry.line, format!("\"{}\" appears again; this version replaces the earlier one", entry.id));
        draft.entries[position] = entry;
    } else {
        draft.entries.push(entry);
    }
}

/// Reads an issue without its links. Links have types, which `fields::entry` does not know, so `add_links` reads them.
fn read_issue(draft: &mut Draft, file: &str, record: &Tree) -> PlanEntry {
    let without_links = record.edited(|field| match field.key.as_str() {
        "dependencies" | "dependents" => None,
        _ => Some(field.clone()),
    });
    let mut entry = fields::entry(draft, file, &without_links);

    let is_pinned_or_template = ["pinned", "istemplate"].iter().any(|key| record.text_of(&[key]) == "true");
    if is_pinned_or_template || NON_WORK_TYPES.contains(&record.text_of(&["issuetype"])) {
        entry.state = EntryState::NoWork;
    }
    entry
}

/// Reads the typed links of an issue into the parent and the dependencies of `entry`.
fn add_links(draft: &mut Draft, file: &str, record: &Tree, entry: &mut PlanEntry) {
    // `dependencies` is usually a list, but may be one link.
    let is_single_link = |value: &&Tree| !value.is_empty() && !matches!(value, Tree::List(_));
    let single_link = record.get("dependencies").filter(is_single_link);
    for link in record.list_of("dependencies").iter().chain(single_link) {
        // A link is either a bare id or an object, so one of the two texts is empty.
        let id = [link.text(), link.text_of(&["dependsonid", "id"])].concat();
        let kind = link.text_of(&["type", "dependencytype"]);
        match key_of(kind).as_str() {
            "parentchild" => entry.parent = Some(id),
            "" | "blocks" | "waitsfor" | "conditionalblocks" => {
                entry.depends_on.push(Link { id, line: entry.line });
            }
            other if !NON_ORDERING_LINKS.contains(&other) => {
                draft.warn_once(file, entry.line, format!("links of type \"{kind}\" do not order work in Beads"));
            }
            _ => {}
        }
    }
}

/// Times the finished issues that were tasks. `records` maps the position of each entry to its record.
fn time_finished_tasks(draft: &Draft, records: &BTreeMap<usize, &Tree>) -> Option<FinishedTasks> {
    let parents: BTreeSet<&str> = draft.entries.iter().filter_map(|entry| entry.parent.as_deref()).collect();
    FinishedTasks::of_issues(records.iter().filter_map(|(&position, &record)| {
        let entry = &draft.entries[position];
        let is_task = !parents.contains(entry.id.as_str()) && !UNTIMED_TYPES.contains(&record.text_of(&["issuetype"]));
        (is_task && entry.state == EntryState::Finished).then_some(record)
    }))
}

/// Defines the statuses that are not work, and the project's custom statuses, such as
/// `status.custom: "review:wip,shipped:done"`. Returns the statuses in the category `frozen`, whose issues are parked.
fn define_statuses(draft: &mut Draft, input: &PlanInput<'_>) -> Vec<String> {
    draft.statuses.extend(["pinned", "tombstone"].map(|status| (status.to_owned(), EntryState::NoWork)));

    let mut frozen = Vec::new();
    // A `config.yaml` beside the file belongs to Beads only within Beads' own folder.
    let config = if input.path.contains(".beads") { input.settings("config.yaml") } else { None };
    let custom =
        config.as_ref().and_then(|config| config.get("statuscustom").or_else(|| config.get("status")?.get("custom")));
    let Some(custom) = custom else { return frozen };

    for status in custom.text().split(',').chain(custom.items().iter().map(Tree::text)) {
        let (name, category) = status.split_once(':').unwrap_or((status, ""));
        let state = match category.trim() {
            "" => continue,
            "done" => EntryState::Finished,
            "frozen" => {
                frozen.push(key_of(name));
                EntryState::NoWork
            }
            _ => EntryState::Open,
        };
        draft.statuses.insert(key_of(name), state);
    }
    frozen
}

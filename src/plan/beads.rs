//! Beads: one issue per line, with typed links.

use std::collections::BTreeMap;

use crate::plan::draft::{Draft, EntryState, Link};
use crate::plan::fields;
use crate::plan::format::PlanFormat;
use crate::plan::tree::{Tree, key_of};

/// Issue types that carry messages or state instead of work.
const NO_WORK: &[&str] = &["message", "gate", "milestone", "event", "agent", "role", "rig"];

/// Link types that are known not to order work.
const REMARKS: &[&str] = &[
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

pub(super) fn matches(records: &[Tree]) -> bool {
    records.iter().any(|record| {
        record.get("issuetype").is_some()
            || record.list_of("dependencies").iter().any(|link| link.get("dependsonid").is_some())
    })
}

pub(super) fn read(draft: &mut Draft, file: &str, records: &[Tree]) {
    draft.format = PlanFormat::Beads;
    let mut positions = BTreeMap::new();
    for record in records {
        if record.fields().iter().any(|field| field.name == "_type" && field.value.text() != "issue") {
            continue;
        }
        let is_common = |key: &str| !matches!(key, "dependencies" | "dependents" | "status");
        let common = Tree::Map(record.fields().iter().filter(|field| is_common(&field.key)).cloned().collect());
        let mut entry = fields::entry(draft, file, &common);
        entry.state = match record.text_of(&["status"]) {
            _ if NO_WORK.contains(&record.text_of(&["issuetype"])) => EntryState::NoWork,
            "tombstone" => EntryState::NoWork,
            status if fields::is_finished(status) => EntryState::Finished,
            _ => EntryState::Open,
        };
        let single = record.get("dependencies").filter(|links| links.items().is_empty() && !links.is_empty());
        for link in record.list_of("dependencies").iter().chain(single) {
            let id = [link.text(), link.text_of(&["dependsonid", "id"])].concat();
            let kind = link.text_of(&["type", "dependencytype"]);
            match key_of(kind).as_str() {
                "parentchild" => entry.parent = Some(id),
                "" | "blocks" | "waitsfor" | "conditionalblocks" => {
                    entry.depends_on.push(Link { id, line: entry.line });
                }
                other if !REMARKS.contains(&other) => {
                    draft.warn_once(file, entry.line, format!("links of type \"{kind}\" do not order work in Beads"));
                }
                _ => {}
            }
        }
        // A merge can leave several versions of an issue; the last one counts.
        let position = *positions.entry(entry.id.clone()).or_insert(draft.entries.len());
        if position < draft.entries.len() {
            draft.warn(
                file,
                entry.line,
                format!("\"{}\" appears again; this version replaces the earlier one", entry.id),
            );
            draft.entries[position] = entry;
        } else {
            draft.entries.push(entry);
        }
    }
    draft.nest_dotted_ids();
}

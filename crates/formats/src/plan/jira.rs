//! Reads Jira's CSV export, the CSV that Jira imports, and the JSON of its search API.
//!
//! Issues from the API are first turned into rows of the export. Each row is then rewritten with the usual field names,
//! and read as a row of any other task table.

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::draft::Draft;
use crate::plan::input::{PlanContent, PlanInput};
use crate::plan::tree::{Tree, TreeField, key_of};
use crate::plan::{fields, jira_text, task_table};
use crate::problem::plural;
use crate::table::commas::ungrouped;

/// Columns that identify an issue, the best first. A file for import may have only a summary.
const ID_COLUMNS: &[&str] = &["issuekey", "workitemkey", "key", "id", "issueid", "workitemid", "summary"];
/// Other names by which issues refer to an issue.
const ALIAS_COLUMNS: &[&str] = &["issueid", "workitemid", "epicname", "customfieldepicname"];
const PARENT_COLUMNS: &[&str] = &["parentkey", "parent", "parentid", "epiclink", "customfieldepiclink"];
/// Keys of a page of the search API.
const PAGING_KEYS: &[&str] = &["islast", "nextpagetoken", "startat", "maxresults"];
/// The advice that ends a message about missing fields.
const ALL_FIELDS: &str = "search with fields=*navigable";
/// Parts of the names of link types that do not order work.
const NON_ORDERING_LINKS: &[&str] = &["relat", "clone", "duplicat"];

pub(super) fn matches(input: &PlanInput<'_>) -> bool {
    let is_csv_export = input.has_keys(&["issuekey"]);
    let is_from_api =
        input.has_keys(&["key", "fields"]) || pages(input).first().is_some_and(|page| is_search_result(page));
    is_csv_export || is_from_api || is_csv_for_import(input)
}

/// Recognises a table that is meant to be imported into Jira, whose issues have no keys yet.
fn is_csv_for_import(input: &PlanInput<'_>) -> bool {
    input.root().is_none()
        && !input.has_keys(&["title"])
        && ["issuetype", "worktype"].iter().any(|key| input.has_keys(&["summary", key]))
}

fn is_search_result(page: &Tree) -> bool {
    let issues = page.list_of("issues");
    if issues.iter().any(|issue| issue.get("fields").is_some()) {
        return true;
    }
    // A search can also return issues without their fields.
    let has_paging = PAGING_KEYS.iter().any(|key| page.get(key).is_some());
    has_paging && issues.iter().all(|issue| issue.get("title").is_none())
}

/// Returns the results of the search API in a file: one, a sequence, or a list of them.
fn pages<'i>(input: &'i PlanInput<'_>) -> Vec<&'i Tree> {
    let PlanContent::Documents(documents) = &input.content else { return Vec::new() };
    let candidates = documents.iter().flat_map(|document| std::iter::once(document).chain(document.items()));
    candidates.filter(|page| page.get("issues").is_some()).collect()
}

fn has_next_page(page: &Tree) -> bool {
    page.text_of(&["islast"]) == "false" || !page.text_of(&["nextpagetoken"]).is_empty()
}

fn warn_of_missing_pages(draft: &mut Draft, file: &str, pages: &[&Tree], issues: usize) {
    let total = pages.iter().filter_map(|page| page.text_of(&["total"]).parse::<usize>().ok()).max();
    let detail = match total {
        Some(total) if total > issues => format!("{issues} of {total} issues"),
        None if !pages.is_empty() && pages.iter().copied().all(has_next_page) => {
            format!("only the first {}", plural(issues, "issue"))
        }
        _ => return,
    };
    draft.warn(file, 0, format!("the search result is incomplete: {detail}; append the other pages to this file"));
}

/// Warns about fields that a search did not ask for, and about open subtasks that it did not return.
fn warn_of_missing_parts(draft: &mut Draft, file: &str, issues: &[&Tree], keys: &BTreeSet<&str>) {
    if all_lack_field(issues, "status") {
        draft.warn(file, 0, format!("no issue has the field status, so all count as open; {ALL_FIELDS}"));
    }
    if all_lack_field(issues, "issuelinks") && !draft.states_dependencies() {
        draft.warn(file, 0, format!("no issue has the field issuelinks, so dependencies may be missing; {ALL_FIELDS}"));
    }

    for issue in issues {
        let subtasks = issue.get("fields").map_or(&[][..], |fields| fields.list_of("subtasks"));
        let missing_count =
            subtasks.iter().filter(|subtask| !is_done(subtask) && !keys.contains(subtask.text_of(&["key"]))).count();
        if missing_count > 0 {
            let key = issue.text_of(&["key"]);
            let missing = plural(missing_count, "open subtask");
            draft.warn(file, issue.line(), format!("\"{key}\" has {missing} that the file does not hold"));
        }
    }
}

/// Returns true if some issues have `fields`, but none has the field `key`.
fn all_lack_field(issues: &[&Tree], key: &str) -> bool {
    let mut all_fields = issues.iter().filter_map(|issue| issue.get("fields")).peekable();
    all_fields.peek().is_some() && all_fields.all(|fields| fields.get(key).is_none())
}

fn is_done(issue: &Tree) -> bool {
    as_row(issue).is_some_and(|row| fields::is_finished(row.text_of(&["statuscategory", "status"])))
}

pub(super) fn read(draft: &mut Draft, input: &PlanInput<'_>) {
    let pages = pages(input);
    let issues: Vec<&Tree> = if pages.is_empty() {
        input.records().iter().collect()
    } else {
        pages.iter().flat_map(|page| page.list_of("issues")).collect()
    };
    let keys: BTreeSet<&str> = issues.iter().map(|issue| issue.text_of(&["key", "id"])).collect();
    warn_of_missing_pages(draft, input.path, &pages, keys.len());

    let api_rows: Vec<Tree> = issues.iter().copied().filter_map(as_row).collect();
    if !pages.is_empty() && api_rows.len() < issues.len() {
        let message = format!("the search returned {} without fields", plural(issues.len() - api_rows.len(), "issue"));
        return draft.error(input.path, 0, format!("{message}; {ALL_FIELDS}"), "");
    }

    let rows = if api_rows.is_empty() { input.records() } else { &api_rows };
    let mut ids_by_alias = BTreeMap::new();
    for row in rows {
        let aliases = ALIAS_COLUMNS.iter().map(|key| row.text_of(&[key])).filter(|alias| !alias.is_empty());
        ids_by_alias.extend(aliases.map(|alias| (normalized_id(alias), row.text_of(ID_COLUMNS))));
    }

    let records: Vec<Tree> = rows.iter().map(|row| common_record(draft, input.path, row, &ids_by_alias)).collect();
    task_table::read(draft, input.path, &records);
    warn_of_missing_parts(draft, input.path, &issues, &keys);
}

/// Undoes the ways in which a spreadsheet rewrites the number of an issue: `10001.0`, `10,001`, `1.0001E+04`.
fn normalized_id(name: &str) -> String {
    match name.replace([',', ' '], "").parse::<f64>() {
        Ok(number) => number.to_string(),
        Err(_) => name.to_owned(),
    }
}

/// Rewrites a row with the field names that `fields::entry` knows. `ids` maps the aliases of issues to their ids.
fn common_record(draft: &mut Draft, file: &str, row: &Tree, ids: &BTreeMap<String, &str>) -> Tree {
    let id_of = |name: &str| ids.get(&normalized_id(name)).map_or(name, |id| id).to_owned();
    let new_field = |name: &str, text: String| TreeField::new(name, row.line(), Tree::Text(text));
    let mut common = vec![
        new_field("id", row.text_of(ID_COLUMNS).to_owned()),
        new_field("parent", id_of(row.text_of(PARENT_COLUMNS))),
    ];

    if let Some(status) = common_status(row) {
        common.push(new_field("status", status.to_owned()));
    }

    for field in row.fields().iter().filter(|field| !field.value.is_empty()) {
        let key = field.key.as_str();
        let text = field.value.text();

        // The columns of links have names such as "Inward issue link (Blocks)".
        if let Some(link_type) = key.strip_prefix("inward").or(key.strip_prefix("outward")) {
            if link_type.ends_with("linkblocks") {
                let name = if key.starts_with("inward") { "blocked by" } else { "blocks" };
                common.push(new_field(name, id_of(text)));
            } else if !NON_ORDERING_LINKS.iter().any(|name_part| link_type.contains(name_part)) {
                draft.warn_once(file, field.line, format!("\"{}\" is not used; only Blocks orders work", field.name));
            }
            continue;
        }

        match key {
            "description" => common.push(field.renamed(&field.name, &jira_text::from_wiki(text))),
            // Jira's estimates are whole seconds, so a spreadsheet has added the point in `3.600`.
            "originalestimate" => common.push(field.renamed("Original estimate (s)", &ungrouped(text, '.'))),
            // The status and the parent were added above.
            "status" => {}
            key if PARENT_COLUMNS.contains(&key) => {}
            _ => common.push(field.clone()),
        }
    }
    Tree::Map(common)
}

/// Returns the status to give to `fields::entry`, or `None` if the status category shows that the issue is open.
///
/// Each project names its own statuses, but the categories and the resolution mean the same everywhere.
fn common_status(row: &Tree) -> Option<&str> {
    let category = row.text_of(&["statuscategory"]);
    if fields::is_finished(category) {
        return Some("done");
    }
    if !category.is_empty() {
        return None;
    }

    let is_resolved = !matches!(key_of(row.text_of(&["resolution"])).as_str(), "" | "unresolved");
    Some(if is_resolved { "done" } else { row.text_of(&["status"]) })
}

/// Turns an issue of the API into a row of the CSV export.
fn as_row(issue: &Tree) -> Option<Tree> {
    let fields = issue.get("fields")?;
    let cell = |name: &str, text: &str| TreeField::new(name, issue.line(), Tree::Text(text.to_owned()));
    // The description is a string in version 2 of the API and a document in version 3, so one part below is empty.
    let description = fields.get("description").map(|text| text.text().to_owned() + &jira_text::from_document(text));
    let mut row = vec![
        cell("Issue key", issue.text_of(&["key"])),
        cell("Summary", text_at(fields, &["summary"])),
        cell("Description", &description.unwrap_or_default()),
        cell("Issue Type", text_at(fields, &["issuetype", "name"])),
        cell("Status", text_at(fields, &["status", "name"])),
        cell("Status Category", text_at(fields, &["status", "statuscategory", "key"])),
        cell("Parent key", text_at(fields, &["parent", "key"])),
        cell("Original estimate", text_at(fields, &["timeoriginalestimate"])),
    ];

    for link in fields.list_of("issuelinks") {
        let kind = link.get("type").map_or("", |kind| kind.text_of(&["name"]));
        for (side, key) in [("Inward", "inwardissue"), ("Outward", "outwardissue")] {
            if let Some(other) = link.get(key) {
                row.push(cell(&format!("{side} issue link ({kind})"), other.text_of(&["key"])));
            }
        }
    }
    Some(Tree::Map(row))
}

/// Returns the text at a path of keys, or an empty string if there is none.
fn text_at<'t>(root: &'t Tree, path: &[&str]) -> &'t str {
    path.iter().try_fold(root, |tree, key| tree.get(key)).map_or("", Tree::text)
}

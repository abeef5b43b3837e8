//! GitHub issues, as `gh issue list --json` and the REST API write them.

use crate::plan::draft::Draft;
use crate::plan::input::PlanInput;
use crate::plan::task_table;
use crate::plan::tree::{Tree, TreeField};
use crate::problem::plural;

pub(super) fn matches(input: &PlanInput<'_>) -> bool {
    ["body", "url", "htmlurl"].iter().any(|key| input.has_keys(&["number", "title", key]))
}

pub(super) fn read(draft: &mut Draft, input: &PlanInput<'_>) {
    let (pulls, issues): (Vec<&Tree>, Vec<&Tree>) =
        input.records().iter().partition(|record| record.get("pullrequest").is_some_and(|pull| !pull.is_empty()));
    if let Some(first) = pulls.first() {
        draft.warn(input.path, first.line(), format!("{} left out", plural(pulls.len(), "pull request")));
    }
    let records: Vec<Tree> = issues.iter().map(|issue| issue.edited(common_field)).collect();
    task_table::read(draft, input.path, &records);
}

/// Issues refer to each other by number, not by their internal `id`.
fn common_field(field: &TreeField) -> Option<TreeField> {
    let number = |issue: &Tree| Tree::Text([issue.text(), issue.text_of(&["number"])].concat());
    let value = match field.key.as_str() {
        "id" => return None,
        "issuedependenciessummary" if matches!(field.value.text_of(&["blockedby"]), "" | "0") => return None,
        "parentissueurl" => return Some(field.renamed("parent", field.value.text().rsplit('/').next()?)),
        "parent" => number(&field.value),
        "blockedby" | "blocking" if field.value.text().is_empty() => {
            Tree::List(field.value.get("nodes").unwrap_or(&field.value).items().iter().map(number).collect())
        }
        _ => return Some(field.clone()),
    };
    Some(TreeField::new(&field.name, field.line, value))
}

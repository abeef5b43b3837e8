//! GitHub issues, as `gh issue list --json` and the REST API write them.
//!
//! An issue is named `owner/repository#12`, or only `12` if all issues of the file are from its repository.

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::draft::{Draft, PlanEntry};
use crate::plan::input::{PlanContent, PlanInput};
use crate::plan::issue_text::IssueAddress;
use crate::plan::tree::{Tree, TreeField};
use crate::plan::{fields, issue_body};
use crate::problem::plural;
use crate::table::commas::is_digits;

/// The number of issues that `gh issue list` and the REST API return by default.
const DEFAULT_PAGE_SIZE: usize = 30;

pub(super) fn matches(input: &PlanInput<'_>) -> bool {
    records(input).into_iter().any(is_issue)
}

fn is_issue(record: &Tree) -> bool {
    record.get("number").is_some()
        && record.get("title").is_some()
        && ["body", "url", "htmlurl", "subissues"].into_iter().any(|key| record.get(key).is_some())
}

/// Returns the pages of a search or of a GraphQL query: one, a sequence, or a list of them.
fn pages<'i>(input: &'i PlanInput<'_>) -> Vec<&'i Tree> {
    let PlanContent::Documents(documents) = &input.content else { return Vec::new() };
    let candidates = documents.iter().flat_map(|document| std::iter::once(document).chain(document.items()));
    let unwrapped = candidates.map(|candidate| graphql_issues(candidate).unwrap_or(candidate));
    unwrapped.filter(|candidate| is_page(candidate)).collect()
}

/// Returns true for an object that has a list of issues and is not an issue itself.
fn is_page(object: &Tree) -> bool {
    let has_list = object.get("items").is_some() || object.get("nodes").is_some();
    has_list && object.get("number").is_none()
}

fn graphql_issues(response: &Tree) -> Option<&Tree> {
    response.get("data")?.get("repository")?.get("issues")
}

fn has_next_page(page: &Tree) -> bool {
    page.get("pageinfo").is_some_and(|info| info.text_of(&["hasnextpage"]) == "true")
}

fn records<'i>(input: &'i PlanInput<'_>) -> Vec<&'i Tree> {
    let paged: Vec<&Tree> =
        pages(input).into_iter().flat_map(|page| nodes(page.get("items").unwrap_or(page))).collect();
    if paged.is_empty() { input.records().iter().collect() } else { paged }
}

fn total_count(list: &Tree) -> Option<usize> {
    list.text_of(&["totalcount"]).parse().ok()
}

/// Returns a warning if there are signs that the file, which holds `issues` issues, is incomplete.
fn incompleteness_warning(pages: &[&Tree], issues: usize) -> Option<String> {
    let incomplete = |detail: &str| Some(format!("the result is incomplete: {detail}"));
    let stated_total = pages.iter().filter_map(|page| total_count(page)).max();
    if let Some(total) = stated_total
        && total > issues
    {
        return incomplete(&format!("{issues} of {total} issues; fetch all pages with --paginate"));
    }
    if pages.iter().any(|page| page.text_of(&["incompleteresults"]) == "true") {
        return incomplete("the search timed out (incomplete_results); repeat it");
    }
    // The file has as many issues as it states, so the weaker signs below do not matter.
    if stated_total.is_some() {
        return None;
    }

    let lacks_last_page = !pages.is_empty() && pages.iter().copied().all(has_next_page);
    if lacks_last_page {
        return incomplete(&format!("only the first {}; fetch all pages with --paginate", plural(issues, "issue")));
    }
    if issues == DEFAULT_PAGE_SIZE {
        let message =
            format!("exactly {DEFAULT_PAGE_SIZE} issues, which is all that gh fetches without --limit or --paginate");
        return Some(format!("the list may be incomplete: {message}"));
    }
    None
}

pub(super) fn read(draft: &mut Draft, input: &PlanInput<'_>) {
    let file = input.path;
    let records = records(input);
    let (pulls, issues): (Vec<&Tree>, Vec<&Tree>) =
        records.iter().copied().partition(|record| record.get("pullrequest").is_some_and(|pull| !pull.is_empty()));
    if let Some(message) = incompleteness_warning(&pages(input), records.len()) {
        draft.warn(file, 0, message);
    }
    if let Some(first) = pulls.first() {
        draft.warn(file, first.line(), format!("{} left out", plural(pulls.len(), "pull request")));
    }

    let repositories: BTreeSet<String> = issues.iter().filter_map(|issue| repository_of(issue)).collect();
    let home = if repositories.len() == 1 { repositories.first().cloned() } else { None };
    let names = IssueNames { home };
    for issue in &issues {
        let mut entry = fields::entry(draft, file, &issue.edited(|field| names.common_field(issue, field)));
        entry.id = names.own_id(issue);
        draft.entries.push(entry);
    }
    add_sub_issues(draft, &names, &issues);
    add_links_from_text(draft, file, &names, &issues, !repositories.is_empty());
}

/// Adds the dependencies that the bodies of the issues state. `knows_repository` is false if no issue has an address.
fn add_links_from_text(draft: &mut Draft, file: &str, names: &IssueNames, issues: &[&Tree], knows_repository: bool) {
    let ids: BTreeSet<String> = draft.entries.iter().map(|entry| entry.id.clone()).collect();
    let mut first_guess_line = None;
    // Turns a reference in the text of the issue at `index` into the id of an entry.
    let mut to_entry_id = |index: usize, reference: String| {
        if !knows_repository && let Some(IssueAddress::Numbered { number, .. }) = IssueAddress::parse(&reference) {
            // The link is assumed to point into the issue's own repository. A warning follows below.
            first_guess_line.get_or_insert(issues[index].line());
            return number.to_owned();
        }
        names.id_from_text(issues[index], &reference)
    };

    let bodies: Vec<&str> = issues.iter().map(|issue| issue.text_of(&["body"])).collect();
    issue_body::add_links(&mut draft.entries, &bodies, &ids, &mut to_entry_id);
    for (index, issue) in issues.iter().enumerate() {
        warn_of_blocker_in_comments(draft, file, index, issue, &ids, |reference| to_entry_id(index, reference));
    }

    if let Some(line) = first_guess_line {
        let message = "links to issues are taken to mean this repository; add url to --json to tell others apart";
        draft.warn(file, line, message.to_owned());
    }
}

/// Warns if a comment on the issue at `index` names a blocker that is not among the issue's dependencies.
fn warn_of_blocker_in_comments(
    draft: &mut Draft,
    file: &str,
    index: usize,
    issue: &Tree,
    ids: &BTreeSet<String>,
    to_entry_id: impl FnMut(String) -> String,
) {
    let comments: Vec<&str> = issue.list_of("comments").iter().map(|comment| comment.text_of(&["body"])).collect();
    let text = comments.join("\n\n");
    let PlanEntry { id, depends_on, .. } = &draft.entries[index];

    let mut blockers = issue_body::blockers(&text, id, ids).map(to_entry_id);
    if let Some(other) = blockers.find(|other| depends_on.iter().all(|link| link.id != *other))
        && draft.counts(&draft.entries[index])
    {
        let message = format!("a comment says that \"{id}\" waits for \"{other}\"; comments do not order work");
        draft.warn(file, issue.line(), message);
    }
}

/// Returns `owner/repository` in lower case, if the issue has an address.
fn repository_of(issue: &Tree) -> Option<String> {
    if let Some(IssueAddress::Numbered { repository, .. }) = IssueAddress::parse(issue.text_of(&["htmlurl", "url"])) {
        return Some(repository.to_lowercase());
    }
    let name = issue.get("repository")?.text_of(&["namewithowner"]).to_lowercase();
    (!name.is_empty()).then_some(name)
}

/// Returns the issues of a field such as `blockedBy`.
fn nodes(field: &Tree) -> &[Tree] {
    field.get("nodes").unwrap_or(field).items()
}

/// Gives issues their ids: `12` in the home repository, and `owner/repository#12` elsewhere.
struct IssueNames {
    /// The repository of all issues in the file, or `None` if they name several or none.
    home: Option<String>,
}

impl IssueNames {
    fn id(&self, repository: Option<&str>, number: &str) -> String {
        match repository.map(str::to_lowercase) {
            Some(repository) if self.home.as_ref() != Some(&repository) => format!("{repository}#{number}"),
            _ => number.to_owned(),
        }
    }

    /// Returns the id for a `reference` in the text of `issue`: a URL, a bare number or `owner/repository#12`.
    fn id_from_text(&self, issue: &Tree, reference: &str) -> String {
        if let Some(IssueAddress::Numbered { repository, number }) = IssueAddress::parse(reference) {
            self.id(Some(repository), number)
        } else if is_digits(reference) {
            self.id(repository_of(issue).as_deref(), reference)
        } else if let Some((repository, number)) = reference.split_once('#') {
            self.id(Some(repository), number)
        } else {
            reference.to_owned()
        }
    }

    fn own_id(&self, issue: &Tree) -> String {
        self.reference(issue, issue)
    }

    /// Returns the id of the issue `other`, which a field of `issue` refers to.
    fn reference(&self, issue: &Tree, other: &Tree) -> String {
        // If `issue` names no repository, its own id is a bare number, and so the reference must be one too.
        let repository = repository_of(issue).map(|own_repository| repository_of(other).unwrap_or(own_repository));
        // `other` is either a bare number or an object, so one of the two texts is empty.
        let number = [other.text(), other.text_of(&["number"])].concat();
        self.id(repository.as_deref(), &number)
    }

    /// Rewrites a field for `fields::entry`, or returns `None` to drop it. The internal `id` is dropped, because issues
    /// refer to each other by number.
    fn common_field(&self, issue: &Tree, field: &TreeField) -> Option<TreeField> {
        let with_value = |value: Tree| Some(TreeField::new(&field.name, field.line, value));
        match field.key.as_str() {
            "id" => None,
            // This field would cause a warning about an unused dependency, even if nothing blocks the issue.
            "issuedependenciessummary" if matches!(field.value.text_of(&["blockedby"]), "" | "0") => None,
            "parentissueurl" => self.parent_from_url(issue, field),
            "parent" if !field.value.is_empty() => with_value(Tree::Text(self.reference(issue, &field.value))),
            // A value without text is a list of issues, or an object that holds the list.
            "blockedby" | "blocking" if field.value.text().is_empty() => {
                let related_issues = nodes(&field.value).iter().filter(|other| !is_closed_elsewhere(issue, other));
                with_value(Tree::List(related_issues.map(|other| Tree::Text(self.reference(issue, other))).collect()))
            }
            _ => Some(field.clone()),
        }
    }

    /// Turns a field with the URL of the parent of `issue` into a field `parent` with the parent's id.
    fn parent_from_url(&self, issue: &Tree, field: &TreeField) -> Option<TreeField> {
        let Some(IssueAddress::Numbered { repository, number }) = IssueAddress::parse(field.value.text()) else {
            return None;
        };
        // As in `reference`, an issue that names no repository refers to others by bare numbers.
        let repository = if repository_of(issue).is_some() { Some(repository) } else { None };
        Some(field.renamed("parent", &self.id(repository, number)))
    }
}

fn is_closed(issue: &Tree) -> bool {
    fields::is_finished(issue.text_of(&["state"]))
}

/// Returns true if `other` is closed and in another repository than `issue`. It blocks nothing and needs no warning.
fn is_closed_elsewhere(issue: &Tree, other: &Tree) -> bool {
    match (repository_of(issue), repository_of(other)) {
        (Some(here), Some(there)) => here != there && is_closed(other),
        _ => false,
    }
}

/// Makes each issue the parent of its sub-issues, and warns about open sub-issues that are missing from the file.
fn add_sub_issues(draft: &mut Draft, names: &IssueNames, issues: &[&Tree]) {
    let positions: BTreeMap<String, usize> = draft.entries.iter().map(|entry| entry.id.clone()).zip(0..).collect();
    let mut missing_children = vec![0; issues.len()];
    for (index, issue) in issues.iter().enumerate() {
        for child in issue.get("subissues").map_or(&[][..], nodes) {
            match positions.get(&names.reference(issue, child)) {
                Some(&position) => draft.entries[position].parent = Some(draft.entries[index].id.clone()),
                None if is_closed(child) => {}
                None => missing_children[index] += 1,
            }
        }
    }
    warn_of_missing_issues(draft, issues, &missing_children);
}

/// Warns about issues whose open sub-issues or related issues are not all in the file. `missing_children` has, for
/// each issue, the number of open sub-issues that it lists and the file lacks.
fn warn_of_missing_issues(draft: &mut Draft, issues: &[&Tree], missing_children: &[usize]) {
    let mut open_children: BTreeMap<String, usize> = BTreeMap::new();
    for (entry, issue) in draft.entries.iter().zip(issues) {
        if let Some(parent) = &entry.parent
            && !is_closed(issue)
        {
            *open_children.entry(parent.clone()).or_default() += 1;
        }
    }

    for (index, issue) in issues.iter().enumerate() {
        warn_of_truncated_lists(draft, index, issue);

        let entry = &draft.entries[index];
        let open_in_file = open_children.get(&entry.id).copied().unwrap_or(0);
        // Both the list of sub-issues and the counts in the summary can show that some are missing.
        let missing = missing_children[index].max(open_sub_issues(issue).saturating_sub(open_in_file));
        if missing > 0 && draft.counts(entry) {
            let message = format!(
                "\"{}\" has {} that the file does not name or hold",
                entry.id,
                plural(missing, "open sub-issue")
            );
            draft.warn(&entry.file.clone(), entry.line, message);
        }
    }
}

/// Warns if the issue at `index` lists fewer related issues than its `totalCount` says.
fn warn_of_truncated_lists(draft: &mut Draft, index: usize, issue: &Tree) {
    let lists =
        issue.fields().iter().filter(|field| ["subissues", "blockedby", "blocking"].contains(&field.key.as_str()));
    for field in lists {
        let entry = &draft.entries[index];
        let listed = nodes(&field.value).len();
        if let Some(total) = total_count(&field.value)
            && total > listed
            && draft.counts(entry)
        {
            let message = format!("\"{}\" lists only {listed} of its {total} issues in {}", entry.id, field.name);
            draft.warn(&entry.file.clone(), entry.line, message);
        }
    }
}

/// Returns the number of open sub-issues according to the issue's summary, or 0 without a summary.
fn open_sub_issues(issue: &Tree) -> usize {
    let Some(summary) = issue.get("subissuessummary") else { return 0 };
    let total: usize = summary.text_of(&["total"]).parse().unwrap_or(0);
    let completed = summary.text_of(&["completed"]).parse().unwrap_or(0);
    total.saturating_sub(completed)
}

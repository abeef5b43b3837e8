//! Tables and folded sections in issues, exports that lack something, and the lists that a warning may offer.

use brooks::internal::plan::{Plan, ReadOptions};
use serde_json::{Value, json};

use super::trackers::read;

/// Returns a search result with the issues, of which the third has this field.
fn jira(key: &str, value: Value) -> String {
    let mut issues = [1, 2, 3].map(|number| {
        json!({ "key": format!("A-{number}"), "fields": { "summary": "s", "status": { "name": "To Do" }, "issuelinks": [] } })
    });
    issues[2]["fields"][key] = value;
    json!({ "issues": issues, "isLast": true }).to_string()
}

fn paragraph(text: &str) -> Value {
    json!({ "type": "paragraph", "content": [{ "type": "text", "text": text }] })
}

fn table(rows: &[&[&str]]) -> Value {
    let cell = |text: &&str| json!({ "type": "tableCell", "content": [paragraph(text)] });
    let row = |cells: &&[&str]| json!({ "type": "tableRow", "content": cells.iter().map(cell).collect::<Vec<_>>() });
    json!({ "type": "table", "content": rows.iter().map(row).collect::<Vec<_>>() })
}

fn issue(number: u32) -> Value {
    json!({ "number": number, "title": "t", "state": "open", "html_url": format!("https://github.com/o/r/issues/{number}") })
}

#[test]
fn jira_reader_takes_dependency_direction_from_table_labels() {
    let mut merged = table(&[&["Area", "Depends on", "Blocks"], &["API", "none", "A-2"], &["A-1", "none"]]);
    merged["content"][1]["content"][0]["attrs"] = json!({ "rowspan": 2 });
    for description in [
        table(&[&["Depends on", "Blocks"], &["A-1", "A-2"]]),
        table(&[&["Blocks", "A-2"], &["Depends on", "A-1"]]),
        table(&[&["Relation", "Issue"], &["Blocked by", "A-1"], &["Blocked by this", "A-2"]]),
        merged,
        json!("||Blocks||Depends on||\n|A-2|[the schema|https://x.atlassian.net/browse/A-1]|"),
        json!("| Blocks | Depends on |\n|---|---|\n| A-2 | A-1 |"),
    ] {
        let read = read("a.json", &jira("description", description.clone()));
        assert_eq!(read, ("A-1 A-2<A-3 A-3<A-1".to_owned(), String::new()), "{description}");
    }
    let of_others = table(&[&["Issue", "Depends on"], &["A-2", "A-1"]]);
    assert_eq!(read("a.json", &jira("description", of_others)).0, "A-1 A-2<A-1 A-3");
}

#[test]
fn collapsed_section_title_applies_only_to_section_content() {
    let folded = json!({ "type": "expand", "attrs": { "title": "Blocked by" }, "content": [paragraph("A-1")] });
    for description in [
        json!({ "type": "doc", "content": [folded, paragraph("A-2")] }),
        json!("{panel:title=Blocked by|bgColor=#fff}\n* A-1\n{panel}\n* A-2"),
        json!("<details><summary><b>Blocked by</b></summary>\n\n- A-1\n</details>\n\n- A-2"),
    ] {
        assert_eq!(read("a.json", &jira("description", description.clone())).0, "A-1 A-2 A-3<A-1", "{description}");
    }
}

#[test]
fn partial_jira_results_are_reported() {
    let ids = json!({ "issues": [{ "id": "1" }, { "id": "2" }], "isLast": true }).to_string();
    let refusal = Plan::parse("a.json", ids.as_bytes(), ReadOptions::default()).expect_err("only ids").to_string();
    assert!(refusal.contains("2 issues without fields"), "{refusal}");
    let subtasks =
        json!([{ "key": "A-1" }, { "key": "A-8" }, { "key": "A-9", "fields": { "status": { "name": "Done" } } }]);
    assert!(read("a.json", &jira("subtasks", subtasks)).1.contains("\"A-3\" has 1 open subtask"));
    let whole = jira("description", Value::Null);
    assert_eq!(read("a.json", &whole).1, "");
    for field in ["status", "issuelinks"] {
        assert!(read("a.json", &whole.replace(field, "other")).1.contains(&format!("no issue has the field {field}")));
    }
}

#[test]
fn partial_github_results_are_reported() {
    let page = |number: u32| json!({ "total_count": 2, "incomplete_results": false, "items": [issue(number)] });
    assert!(read("a.json", &page(1).to_string()).1.contains("1 of 2 issues"));
    assert_eq!(read("a.json", &format!("{}{}", page(1), page(2))), ("1 2".to_owned(), String::new()));
    let connection = json!({ "nodes": [issue(1)], "pageInfo": { "hasNextPage": true } });
    let query = json!({ "data": { "repository": { "issues": connection } } });
    assert!(read("a.json", &query.to_string()).1.contains("only the first 1 issue"));

    let mut issues = [1, 2, 3].map(issue);
    issues[0]["sub_issues_summary"] = json!({ "total": 5, "completed": 1 });
    issues[1]["parent_issue_url"] = "https://api.github.com/repos/o/r/issues/1".into();
    issues[2]["blockedBy"] = json!({ "nodes": [issue(2)], "totalCount": 60 });
    let warnings = read("a.json", &json!(issues).to_string()).1;
    assert!(warnings.contains("has 3 open sub-issues") && warnings.contains("only 1 of its 60"), "{warnings}");
}

#[test]
fn plan_reader_does_not_suggest_notes_or_questions_as_another_task_list() {
    let asks = |titles: [&str; 3]| {
        let stages = (1..).zip(titles).map(|(number, title)| format!("### Stage {number}: {title}\n\nText.\n\n"));
        let text = format!("# Plan\n\n- [ ] Add login\n- [ ] Add search\n\n## Later\n\n{}", stages.collect::<String>());
        Plan::parse("PLAN.md", text.as_bytes(), ReadOptions::default()).is_err()
    };
    assert!(asks(["Storage", "Server", "Client"]));
    assert!(!asks(["Storage notes", "Server notes", "Client notes"]));
    assert!(!asks(["Which database?", "Who hosts it?", "Why now?"]));
}

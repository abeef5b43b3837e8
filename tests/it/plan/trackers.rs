//! The exports of GitHub, Jira and Linear.

use brooks::internal::plan::{Plan, ReadOptions};
use serde_json::{Value, json};

use crate::plan::readers::shape;

/// Returns the shape of a plan and its warnings.
pub(crate) fn read(path: &str, text: &str) -> (String, String) {
    let plan = Plan::parse(path, text.as_bytes(), ReadOptions::default()).unwrap_or_else(|error| panic!("{error}"));
    (shape(&plan), plan.warnings().iter().map(ToString::to_string).collect::<Vec<_>>().join("\n"))
}

fn clean(shape: &str) -> (String, String) {
    (shape.to_owned(), String::new())
}

fn github_issue(repository: &str, number: u32) -> Value {
    let url = format!("https://github.com/{repository}/issues/{number}");
    json!({ "number": number, "title": "t", "state": "OPEN", "url": url })
}

/// Reads the issues 1 to 3 of `org/app`, of which the third has this field.
fn github(key: &str, value: Value) -> (String, String) {
    let mut issues = [1, 2, 3].map(|number| github_issue("org/app", number));
    issues[2][key] = value;
    read("issues.json", &json!(issues).to_string())
}

#[test]
fn github_reader_ignores_dependencies_in_comments_and_struck_out_text() {
    for body in [
        "<!-- For example:\nDepends on #1\n-->\nBlocked by #2",
        "Blocked by ~~#1~~ #2",
        "~Blocked by #1~ Takes ~2 days. Blocked by #2",
        "<del>Blocked by #1</del>\n\nBlocked by [the #1 cause](https://github.com/Org/App/issues/2#issuecomment-7)",
        "Blocked by org/app#2",
    ] {
        assert_eq!(github("body", body.into()), clean("1 2 3<2"), "{body}");
    }
    let (shape, warnings) = github("comments", json!([{ "body": "Blocked by #1" }]));
    assert!(shape == "1 2 3" && warnings.contains("a comment says that \"3\" waits for \"1\""), "{warnings}");
}

#[test]
fn github_blocker_in_another_repository_is_not_mistaken_for_a_local_issue() {
    let mut other = github_issue("vendor/lib", 1);
    for (key, value) in [
        ("body", json!("Blocked by [#1](https://github.com/vendor/lib/issues/1)")),
        ("blockedBy", json!({ "nodes": [other] })),
    ] {
        let (shape, warnings) = github(key, value);
        assert!(shape == "1 2 3" && warnings.contains("unknown dependency \"vendor/lib#1\""), "{warnings}");
    }
    other["state"] = "CLOSED".into();
    assert_eq!(github("blockedBy", json!({ "nodes": [other, github_issue("org/app", 2)] })), clean("1 2 3<2"));

    let mut issues = [github_issue("a/x", 1), github_issue("a/y", 1), github_issue("a/y", 2)];
    issues[2]["body"] = "Blocked by #1".into();
    assert_eq!(read("issues.json", &json!(issues).to_string()), clean("a/x#1 a/y#1 a/y#2<a/y#1"));
    let unplaced =
        r#"[{"number":1,"title":"t","body":""},{"number":2,"title":"t","body":"Blocked by https://h/a/b/issues/1"}]"#;
    assert!(read("issues.json", unplaced).1.contains("add url to --json"));
}

#[test]
fn github_issue_with_sub_issues_is_a_container() {
    let children = |numbers: [u32; 2]| json!({ "nodes": numbers.map(|number| github_issue("org/app", number)) });
    assert_eq!(github("subIssues", children([1, 2])), clean("1 2"));
    assert!(github("subIssues", children([1, 9])).1.contains("1 open sub-issue"));
    assert!(github("subIssuesSummary", json!({ "total": 3, "completed": 1 })).1.contains("2 open sub-issues"));
}

#[test]
fn warns_when_github_export_has_default_page_size() {
    let page = |first: u32| json!((first..first + 30).map(|number| github_issue("o/r", number)).collect::<Vec<_>>());
    assert!(read("issues.json", &page(1).to_string()).1.contains("--limit"));
    for text in [format!("{}{}", page(1), page(31)), json!([page(1), page(31)]).to_string()] {
        let (shape, warnings) = read("issues.json", &text);
        assert_eq!((shape.split(' ').count(), warnings.as_str()), (60, ""));
    }
}

fn jira_issue(number: u32, description: &Value) -> Value {
    let fields = json!({ "summary": "s", "description": description, "status": { "name": "Open" }, "issuelinks": [] });
    json!({ "key": format!("FE-{number}"), "fields": fields })
}

#[test]
fn jira_reader_finds_dependencies_in_both_description_formats() {
    let node = |kind: &str, content: Value| json!({ "type": kind, "content": content });
    let text = |text: &str| json!({ "type": "text", "text": text });
    let card = json!({ "type": "inlineCard", "attrs": { "url": "https://h/browse/FE-2" } });
    let struck = json!({ "type": "text", "text": "Depends on FE-1", "marks": [{ "type": "strike" }] });
    let list = node("bulletList", json!([node("listItem", json!([node("paragraph", json!([card]))]))]));
    for description in [
        node("doc", json!([node("paragraph", json!([struck])), node("heading", json!([text("Blocked by")])), list])),
        node("doc", json!([node("paragraph", json!([text("Depends "), text("on FE"), text("-2")]))])),
        json!("-Depends on FE-1-\nh2. Blocked by\n# [the API|https://h/browse/FE-2|smart-link]"),
        json!("{code:text}Blocked by FE-1{code} Blocked by https://h/jira/board?selectedIssue=FE-2&x=1"),
    ] {
        let issues = [jira_issue(1, &Value::Null), jira_issue(2, &Value::Null), jira_issue(3, &description)];
        assert_eq!(
            read("j.json", &json!({ "issues": issues }).to_string()),
            clean("FE-1 FE-2 FE-3<FE-2"),
            "{description}"
        );
    }
}

#[test]
fn jira_pages_are_joined_and_missing_ones_reported() {
    let page =
        |number: u32, key: &str, value: Value| json!({ key: value, "issues": [jira_issue(number, &Value::Null)] });
    for (first, second, part) in [
        (page(1, "total", 2.into()), page(2, "total", 2.into()), "1 of 2 issues"),
        (page(1, "nextPageToken", "t".into()), page(2, "isLast", true.into()), "only the first 1 issue"),
    ] {
        assert!(read("j.json", &first.to_string()).1.contains(part));
        assert_eq!(read("j.json", &format!("{first}\n{second}")), clean("FE-1 FE-2"));
        assert_eq!(read("j.json", &json!([first, second]).to_string()), clean("FE-1 FE-2"));
    }
}

#[test]
fn linear_reader_skips_archived_issues_and_resolves_links() {
    let text = "\"Report\",\"\",\"\",\"\",\"\",\"\",\"\"\nID,Title,Description,Status,Completed,Canceled,Archived\n\
        E-1,a,,Todo,,,\nE-2,b,,Backlog,,,2026-01-01\nE-3,c,,Done,2026-01-01,,2026-02-01\n\
        E-4,d,Blocked by [E-1](https://linear.app/o/issue/E-1/a-2),Todo,,,\n";
    let (shape, warnings) = read("linear.csv", text);
    assert_eq!(
        (shape.as_str(), warnings.as_str()),
        ("E-1 E-4<E-1", "linear.csv:4: left out as archived: 1 unfinished issue")
    );
}

#[test]
fn table_in_an_issue_body_gives_dependencies_to_the_issues_it_names() {
    for (body, shape) in [
        ("| Issue | Depends on |\n|---|---|\n| #2 | #1 |\n| #1 | none |", "1 2<1 3"),
        ("| Issue | Blocks |\n|---|---|\n| #2 | #1 |\n| #3 | #2 |", "1<2 2<3 3"),
        ("| #2 | blocked by #1 |", "1 2<1 3"),
        ("| Issue | Depends on |\n|---|---|\n| #9 | #1 |", "1 2 3"),
    ] {
        assert_eq!(github("body", body.into()), clean(shape), "{body}");
    }
}

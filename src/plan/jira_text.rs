//! Converts the description of a Jira issue to Markdown, as far as it may state dependencies.

use crate::plan::issue_text::without_struck;
use crate::plan::tree::Tree;

/// Converts wiki markup, which the CSV export and version 2 of the API have.
pub(super) fn from_wiki(text: &str) -> String {
    let line = |line: &str| {
        let line = without_struck(line.trim(), '-');
        match line.split_once(' ') {
            Some(("h1." | "h2." | "h3." | "h4." | "h5." | "h6.", title)) => format!("## {title}"),
            Some(("#" | "**", item)) => format!("- {item}"),
            _ => line,
        }
    };
    text.lines().map(line).collect::<Vec<_>>().join("\n")
}

/// Converts the Atlassian Document Format of version 3 of the API.
pub(super) fn from_document(node: &Tree) -> String {
    let content = || node.list_of("content").iter().map(from_document).collect::<String>();
    let address = |node: &Tree| node.get("attrs").map_or("", |attrs| attrs.text_of(&["url", "href"])).to_owned();
    let mark = |kind: &str| node.list_of("marks").iter().find(|mark| mark.text_of(&["type"]) == kind);
    match (node.text_of(&["type"]), node.get("text")) {
        ("text", Some(Tree::Text(text))) if mark("strike").is_none() => {
            mark("link").map_or_else(|| text.clone(), |link| format!("[{text}]({})", address(link)))
        }
        ("codeBlock", _) => String::new(),
        ("hardBreak", _) => "\n".to_owned(),
        ("inlineCard", _) => format!(" {} ", address(node)),
        ("blockCard" | "embedCard", _) => format!("{}\n", address(node)),
        ("heading", _) => format!("## {}\n", content()),
        ("listItem" | "taskItem", _) => format!("- {}\n", content()),
        ("paragraph", _) => content() + "\n",
        _ => content(),
    }
}

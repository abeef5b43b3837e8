//! The blocks of a document as HTML.

use std::fmt::Write as _;

use crate::report::document::blocks::{Block, Document, ListStyle, Markup, Tone, without_columns};
use crate::report::render::html;
use crate::report::render::xml::escaped;

impl Document {
    /// Returns the blocks and the footer as a part of a page.
    pub(crate) fn to_fragment(&self) -> String {
        fragment(&self.blocks, &self.title) + &self.footer_html()
    }

    pub(super) fn footer_html(&self) -> String {
        let Some(footer) = &self.footer else { return String::new() };
        format!("<p class=\"faint\"><code>{}</code></p>\n", escaped(footer))
    }
}

/// Returns the blocks as HTML, in their order.
pub(super) fn fragment<'a>(blocks: impl IntoIterator<Item = &'a Block>, title: &'a str) -> String {
    let mut body = String::new();
    // Screen readers name a table without a caption after its section.
    let mut section = title;

    for block in blocks {
        let _ = match block {
            Block::Heading(text) => {
                section = text.as_str();
                writeln!(body, "<h2>{}</h2>", escaped(text))
            }
            Block::Text { text, tone, .. } => {
                let (open, close) = match tone {
                    Tone::Plain => ("<p>", "</p>"),
                    Tone::Strong => ("<p class=\"v\"><b>", "</b></p>"),
                    Tone::Warning => ("<p class=\"note\">", "</p>"),
                };
                writeln!(body, "{open}{}{close}", escaped(text.trim()))
            }
            Block::List { items, style } => body.write_str(&list(items, style)),
            Block::Labelled(lines) => lines.iter().try_for_each(|(label, text)| {
                let label = if label.is_empty() { String::new() } else { format!("<b>{}:</b> ", escaped(label)) };
                writeln!(body, "<p>{label}{}</p>", escaped(text))
            }),
            Block::Table { table, caption, .. } if caption.is_empty() => {
                body.write_str(&html::region(table, section, false))
            }
            Block::Table { table, caption, .. } => body.write_str(&html::table(table, caption)),
            Block::Figure(Markup { heading, html, .. }) if heading.is_empty() => writeln!(body, "{html}"),
            Block::Figure(Markup { heading, html, .. }) => {
                writeln!(body, "<h2>{}</h2>\n<figure>{html}</figure>", escaped(heading))
            }
            Block::Lanes(chart) => body.write_str(&list(&chart.share_items(), &ListStyle::Labelled(chart.caption))),
            Block::Verbatim(text) => {
                let lines: Vec<String> = text.lines().map(escaped).collect();
                writeln!(body, "<pre class=\"wide\" tabindex=\"0\">{}</pre>", lines.join("\n"))
            }
            Block::Gap => Ok(()),
        };
    }
    body
}

/// Returns a list as HTML, below its label if it has one. A list without items is left out.
fn list(items: &[String], style: &ListStyle) -> String {
    let texts = items.iter().map(|item| without_columns(item)).filter(|text| !text.is_empty());
    let elements: String = texts.map(|text| ["<li>", &escaped(&text), "</li>\n"].concat()).collect();
    if elements.is_empty() {
        return String::new();
    }

    match style {
        ListStyle::Labelled(label) if !label.is_empty() => {
            format!("<p>{}</p>\n<ul>\n{elements}</ul>\n", escaped(label))
        }
        _ => format!("<ul>\n{elements}</ul>\n"),
    }
}

//! A document as Markdown.

use crate::report::document::blocks::{Block, Document, ListStyle, Tone, with_label, without_columns};
use crate::report::render::table::{TERMINAL_WIDTH, markdown};

impl Document {
    /// Returns Markdown in which all text stays text.
    pub(crate) fn to_markdown(&self) -> String {
        let mut parts = Vec::new();
        for block in &self.blocks {
            match block {
                Block::Heading(text) => parts.push(format!("## {}", markdown(text))),
                Block::Text { text, tone: Tone::Strong, .. } => parts.push(format!("**{}**", markdown(text.trim()))),
                Block::Text { text, .. } => parts.push(markdown(text.trim())),
                Block::List { items, style } => {
                    if let ListStyle::Labelled(label) = style
                        && !items.is_empty()
                    {
                        parts.push(markdown(label));
                    }
                    let items = items.iter().map(|item| without_columns(item)).filter(|item| !item.is_empty());
                    parts.push(items.map(|item| ["- ", &markdown(&item), "\n"].concat()).collect());
                }
                Block::Labelled(lines) => {
                    parts.extend(lines.iter().map(|(label, text)| markdown(&with_label(label, text))));
                }
                Block::Table { table, caption, .. } => parts.extend([markdown(caption), table.to_markdown()]),
                Block::Lanes(chart) => parts.push(fenced(&chart.to_text(false, TERMINAL_WIDTH))),
                Block::Verbatim(text) => parts.push(fenced(text)),
                Block::Figure(_) | Block::Gap => {}
            }
        }
        parts.extend(self.footer.as_deref().map(markdown));

        let parts: Vec<&str> = parts.iter().map(|part| part.trim_end()).filter(|part| !part.is_empty()).collect();
        parts.join("\n\n") + "\n"
    }
}

/// Returns a code block whose fence is longer than any run of backticks in the text.
fn fenced(text: &str) -> String {
    let longest = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest.max(2) + 1);
    format!("{fence}text\n{}\n{fence}", text.trim_end())
}

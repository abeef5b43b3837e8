//! A document as an [`AnswerPage`], for the playground.

use crate::report::answer_page::AnswerPage;
use crate::report::document::blocks::{Block, Document, Markup, with_label};

impl Document {
    /// Sorts the blocks by their kind. The text before the first block of another kind is the verdict, and any later
    /// text counts as method.
    pub(crate) fn into_outline(self) -> AnswerPage {
        let opening_length =
            self.blocks.iter().take_while(|block| matches!(block, Block::Text { .. } | Block::Gap)).count();
        let mut page =
            AnswerPage { title: self.title, footer: self.footer.unwrap_or_default(), ..AnswerPage::default() };

        let mut section = String::new();
        for (index, block) in self.blocks.into_iter().enumerate() {
            match block {
                Block::Heading(heading) => section = heading,
                Block::Text { text, .. } if index < opening_length => page.verdict.push(text),
                Block::Text { text, .. } | Block::Verbatim(text) => page.method.push(text.trim().to_owned()),
                Block::List { items, .. } => page.method.extend(items),
                Block::Labelled(lines) => page.method.extend(lines.iter().map(|(label, text)| with_label(label, text))),
                Block::Table { table, caption, .. } => {
                    page.tables.push((if caption.is_empty() { section.clone() } else { caption }, table));
                }
                Block::Figure(Markup { heading, html, .. }) => page.pictures.push((heading, html)),
                Block::Lanes(chart) => page.method.extend(chart.share_items()),
                Block::Gap => {}
            }
        }
        page
    }
}

//! A document as data, for a front end that lays it out itself. `web/page/answers.ts` has the types.

use serde_json::{Value, json};

use crate::report::document::blocks::{Block, Document, ListStyle, Placement, Tone, without_columns};
use crate::report::render::table::{Align, Table};

impl Document {
    /// Returns the `answer`, which is the opening text, and the `sections` after it. A section holds the blocks between
    /// two empty lines of a terminal. Pictures and the footer are left out.
    pub(crate) fn to_front_end(&self) -> Value {
        let (opening, rest) = self.blocks.split_at(self.opening_length());
        let answer: Value = opening.iter().filter_map(block_json).map(|mut block| block["text"].take()).collect();

        let mut sections = Vec::new();
        for section in rest.split(|block| matches!(block, Block::Gap)) {
            let blocks: Vec<Value> = section.iter().filter_map(block_json).collect();
            if !blocks.is_empty() {
                sections.push(blocks);
            }
        }
        json!({ "answer": answer, "sections": sections })
    }

    /// Returns the picture that a page shows directly below the answer, if the document names one.
    pub(crate) fn main_picture(&self) -> Option<&str> {
        let mut pictures = self.blocks.iter().filter_map(Block::as_picture);
        pictures.find(|picture| picture.placement == Placement::MainPicture).map(|picture| picture.html.as_str())
    }
}

/// Returns `None` for a block without text.
fn block_json(block: &Block) -> Option<Value> {
    Some(match block {
        Block::Heading(text) => json!({ "kind": "heading", "text": text }),
        Block::Text { text, tone: Tone::Warning, .. } => json!({ "kind": "warning", "text": text.trim() }),
        Block::Text { text, .. } => json!({ "kind": "text", "text": text.trim() }),
        Block::Verbatim(text) => json!({ "kind": "verbatim", "text": text }),
        Block::List { items, .. } if items.is_empty() => return None,
        Block::List { items, style } => {
            let label = if let ListStyle::Labelled(label) = style { *label } else { "" };
            let items: Value = items.iter().map(|item| without_columns(item)).collect();
            json!({ "kind": "list", "label": label, "items": items })
        }
        Block::Lanes(chart) => json!({ "kind": "list", "label": "", "items": chart.share_items() }),
        Block::Labelled(lines) if lines.is_empty() => return None,
        Block::Labelled(lines) => json!({ "kind": "labelled", "lines": lines }),
        Block::Table { table, caption, .. } => {
            json!({ "kind": "table", "caption": caption, "table": table.to_front_end() })
        }
        Block::Figure(_) | Block::Gap => return None,
    })
}

impl Table {
    /// Returns the columns, and the cells as a terminal shows them.
    #[doc(hidden)]
    pub fn to_front_end(&self) -> Value {
        let columns = self.columns().iter();
        let columns = columns.map(|column| json!({ "title": column.title, "numeric": column.align == Align::Right }));
        let rows = self.rows().iter().map(|row| row.iter().map(|cell| cell.shown.as_str()).collect::<Value>());
        json!({ "columns": columns.collect::<Value>(), "rows": rows.collect::<Value>() })
    }
}

//! The layout of every page: the answer, one chart, and then the tables. Further pictures are folded.

use std::fmt::Write as _;

use crate::report::document::blocks::{Block, Document, Markup, Placement};
use crate::report::document::html::fragment;
use crate::report::render::html;
use crate::report::render::xml::escaped;

impl Document {
    /// Returns an HTML page. All text is escaped, so none of it is read as markup.
    pub(crate) fn to_html(&self) -> String {
        let mut body = format!("<div class=\"subject\"><h1>{}</h1>", escaped(&self.title));
        if let Some(question) = &self.question {
            let _ = write!(body, " <p>{}</p>", escaped(question));
        }
        body.push_str("</div>\n");

        let mut pictures: Vec<&Markup> = self.blocks.iter().filter_map(Block::as_picture).collect();
        let main_index = pictures.iter().position(|picture| picture.placement == Placement::MainPicture);
        let rest = if let Some(top) = &self.interactive_top {
            body.push_str(&top.html);
            if let Some(index) = main_index {
                // The script folds this picture when it draws its own chart.
                body.push_str(&folded_card(pictures.remove(index), " id=\"figure\" open=\"\""));
            }
            self.blocks.as_slice()
        } else {
            let (answer, rest) = self.blocks.split_at(self.opening_length());
            let _ = writeln!(body, "<header><div class=\"answer\">\n{}</div></header>", fragment(answer, &self.title));
            if !pictures.is_empty() {
                body.push_str(&chart_card(pictures.remove(main_index.unwrap_or(0))));
            }
            rest
        };

        // The first card has the main tables, so the other pictures follow it.
        let mut cards = text_cards(rest, &self.title).into_iter();
        body.extend(cards.next());
        body.extend(pictures.into_iter().map(|picture| folded_card(picture, "")));
        body.extend(cards);

        body.push_str(&self.footer_html());
        html::page(&self.title, &body, self.interactive_top.as_ref().map(|top| &top.script))
    }
}

/// Returns a card for each section of the blocks, without their pictures.
fn text_cards(blocks: &[Block], title: &str) -> Vec<String> {
    let mut cards = Vec::new();
    for section in blocks.chunk_by(|previous, block| !previous.is_card() && !block.starts_section()) {
        let content = fragment(section.iter().filter(|block| block.as_picture().is_none()), title);
        if section[0].is_card() {
            cards.push(content);
        } else if !content.is_empty() {
            cards.push(format!("<section class=\"card\">\n{content}</section>\n"));
        }
    }
    cards
}

fn chart_card(picture: &Markup) -> String {
    let heading = escaped(&picture.heading);
    format!("<section class=\"card chart\"><h2>{heading}</h2>\n{}</section>\n", scrollable(picture))
}

fn folded_card(picture: &Markup, attributes: &str) -> String {
    let summary = format!("<summary><h2>{}</h2></summary>", escaped(&picture.heading));
    format!("<details class=\"card\"{attributes}>{summary}\n{}</details>\n", scrollable(picture))
}

fn scrollable(picture: &Markup) -> String {
    format!("<div class=\"picture\" tabindex=\"0\">{}</div>", picture.html)
}

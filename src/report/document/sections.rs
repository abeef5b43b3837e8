//! The sections that follow the answer on a page. They have headings, and can be folded.

use crate::report::document::blocks::{Block, Document, Markup, Placement};
use crate::report::render::xml::escaped;

pub(crate) struct Section {
    /// Plain text without markup, so it needs no escaping.
    pub(crate) heading: &'static str,
    pub(crate) body: Document,
    /// True if a page shows the body only after a click.
    pub(crate) is_folded: bool,
}

impl Section {
    pub(crate) fn open(heading: &'static str, body: Document) -> Section {
        Section { heading, body, is_folded: false }
    }

    fn anchor(&self) -> String {
        let words = self.heading.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
        words.collect::<Vec<_>>().join("-").to_lowercase()
    }

    fn is_empty(&self) -> bool {
        self.body.to_fragment().is_empty()
    }
}

impl Document {
    /// Adds the sections that are not empty. Only a page shows them.
    pub(crate) fn sections(&mut self, sections: Vec<Section>) -> &mut Document {
        for mut section in sections.into_iter().filter(|section| !section.is_empty()) {
            // Screen readers name a table without a caption after the title.
            section.heading.clone_into(&mut section.body.title);
            let body = section.body.to_fragment();
            let anchor = section.anchor();
            let heading = format!("<h2>{}</h2>", section.heading);
            let html = if section.is_folded {
                format!("<details id=\"{anchor}\" class=\"card\"><summary>{heading}</summary>\n{body}</details>")
            } else {
                format!("<section id=\"{anchor}\" class=\"card\">\n{heading}\n{body}</section>")
            };
            self.push(Block::Figure(Markup { heading: String::new(), html, placement: Placement::Card }));
        }
        self
    }

    /// Adds a heading within a section. Only a page shows it.
    pub(crate) fn subheading(&mut self, heading: &str) -> &mut Document {
        self.markup(format!("<h3>{}</h3>", escaped(heading)))
    }

    /// Adds a part that only a page shows, after a click on the part's title. An empty part is left out.
    pub(crate) fn folded(&mut self, part: &Document) -> &mut Document {
        let body = part.to_fragment();
        if body.is_empty() { self } else { self.markup(folded(&part.title, &body)) }
    }
}

fn folded(title: &str, html: &str) -> String {
    format!("<details><summary>{}</summary>\n{html}</details>\n", escaped(title))
}

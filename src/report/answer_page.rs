//! The parts of an answer, for a front end with its own layout: verdict, pictures, tables, assumptions and command.

use crate::report::document::{Document, TableFit};
use crate::report::render::table::Table;

/// Contents of a page. Texts may have several lines.
#[derive(Clone, Debug, Default)]
pub struct AnswerPage {
    /// Title.
    pub title: String,
    /// Answer; the first line is the advice.
    pub verdict: Vec<String>,
    /// Pictures as SVG or as parts of a page, with their headings.
    pub pictures: Vec<(String, String)>,
    /// Tables, with their headings.
    pub tables: Vec<(String, Table)>,
    /// Method and assumptions.
    pub method: Vec<String>,
    /// Seed, version and command.
    pub footer: String,
}

impl AnswerPage {
    /// Returns the page as a self-contained file.
    pub fn to_html(&self) -> String {
        let mut page = Document::titled(&self.title);
        page.headline(lines(&self.verdict));

        for (heading, picture) in &self.pictures {
            page.figure(heading, picture);
        }
        for (heading, table) in self.tables.iter().filter(|(_, table)| !table.rows().is_empty()) {
            page.heading(heading).table(table.clone(), TableFit::Whole);
        }

        if lines(&self.method).next().is_some() {
            page.heading("Method").details(self.method.iter().flat_map(|text| text.lines()));
        }
        page.footer(&self.footer).to_html()
    }
}

/// Returns the non-empty lines of all texts, trimmed.
fn lines(texts: &[String]) -> impl Iterator<Item = &str> {
    texts.iter().flat_map(|text| text.lines()).map(str::trim).filter(|line| !line.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::tests::assert_well_formed;

    #[test]
    fn page_has_all_parts_and_escapes_text() {
        let page = AnswerPage {
            title: "a <b>".to_owned(),
            verdict: vec!["use 4 agents\n  because".to_owned()],
            pictures: vec![("Curve".to_owned(), "<svg></svg>".to_owned())],
            tables: Vec::new(),
            method: vec!["100 runs & more".to_owned()],
            footer: "brooks run x".to_owned(),
        };

        let page = page.to_html();
        assert_well_formed(&page);
        for part in
            ["a &lt;b&gt;", "<b>use 4 agents</b>", "because", "<h2>Curve</h2>", "100 runs &amp; more", "brooks run x"]
        {
            assert!(page.contains(part), "{part}");
        }
    }
}

//! Reports that several commands share.

use serde_json::{Value, json};

use crate::report::document::blocks::{Document, TableFit};
use crate::report::document::report::{Detail, Report};
use crate::report::render::table::Table;
use crate::report::{footer, footer_without_seed, with_header};

/// Adds the footer and the JSON header to a report that does not know its command.
pub(crate) struct WithFooter<'a> {
    pub(crate) report: &'a dyn Report,
    /// `None` if nothing was random.
    pub(crate) seed: Option<u64>,
    pub(crate) command: String,
}

impl Report for WithFooter<'_> {
    fn document(&self, detail: Detail) -> Document {
        let footer_text =
            self.seed.map_or_else(|| footer_without_seed(&self.command), |seed| footer(seed, &self.command));
        let mut document = self.report.document(detail);
        document.end_section().footer(&footer_text);
        document
    }

    fn json(&self) -> Value {
        with_header(self.seed, &self.command, self.report.json())
    }

    fn csv(&self) -> String {
        self.report.csv()
    }
}

/// A report of the usual shape: a verdict, one table and the method.
#[derive(Default)]
pub(crate) struct TableReport {
    /// Title of the page.
    pub(crate) title: String,
    /// The value of `scenario` in JSON.
    pub(crate) subject: String,
    /// The opening lines, which state the result.
    pub(crate) verdict: Vec<String>,
    /// Heading and SVG, for the page.
    pub(crate) picture: Option<(&'static str, String)>,
    /// The table that people read. Without it, a page shows `full`, and the other media show no table.
    pub(crate) table: Option<Table>,
    /// The table with all columns, which is written as CSV.
    pub(crate) full: Table,
    /// The closing lines, which say how the result was obtained.
    pub(crate) method: Vec<String>,
    /// An object with the other keys of the JSON document.
    pub(crate) json: Value,
}

impl TableReport {
    /// Returns the document, whose prose a terminal wraps if it is part of a `ProseReport`.
    fn document_with(&self, detail: Detail, prose: Option<&ProseReport>) -> Document {
        let is_wrapped = prose.is_some();
        let mut document = Document::titled(&self.title);
        if is_wrapped {
            document.wrapped_headline(&self.verdict).gap();
        } else {
            document.headline(&self.verdict).gap();
        }
        if let Some(prose) = prose {
            document.paragraphs(&prose.description).end_section();
        }
        if let Some((heading, picture)) = &self.picture {
            document.figure(heading, picture);
        }

        if detail.is_page() {
            let table = self.table.as_ref().unwrap_or(&self.full);
            if !table.rows().is_empty() {
                document.heading("Figures").table(table.clone(), TableFit::Whole);
            }
        } else if let Some(table) = &self.table {
            document.table(table.clone(), TableFit::Wrap);
        }
        for note in prose.iter().flat_map(|prose| &prose.legend) {
            document.table_note(note);
        }
        if !detail.is_page() {
            document.end_section();
        }

        if detail.is_page() && !self.method.is_empty() {
            document.heading("Method");
        }
        if is_wrapped {
            document.paragraphs(&self.method);
        } else {
            document.details(&self.method);
        }
        document
    }
}

impl Report for TableReport {
    fn document(&self, detail: Detail) -> Document {
        self.document_with(detail, None)
    }

    fn json(&self) -> Value {
        with_keys_of(json!({ "scenario": self.subject, "verdict": self.verdict }), &self.json)
    }

    fn csv(&self) -> String {
        self.full.to_csv()
    }
}

/// A [`TableReport`] whose verdict and method are whole sentences, which are wrapped also in a pipe.
pub(crate) struct ProseReport {
    pub(crate) report: TableReport,
    /// What was simulated or read. As in a sweep, it stands between the answer and the table.
    pub(crate) description: Vec<String>,
    /// The sentences directly below the table.
    pub(crate) legend: Vec<String>,
}

impl ProseReport {
    pub(crate) fn new(report: TableReport) -> ProseReport {
        ProseReport { report, description: Vec::new(), legend: Vec::new() }
    }
}

impl Report for ProseReport {
    fn document(&self, detail: Detail) -> Document {
        self.report.document_with(detail, Some(self))
    }

    fn json(&self) -> Value {
        self.report.json()
    }

    fn csv(&self) -> String {
        self.report.csv()
    }
}

/// Copies all keys of `additions` into the JSON `object`. Nothing is copied if `additions` is not an object.
fn with_keys_of(mut object: Value, additions: &Value) -> Value {
    for (key, value) in additions.as_object().into_iter().flatten() {
        object[key] = value.clone();
    }
    object
}

/// A table by itself. In JSON, its rows are a list under `key`, followed by the keys of `more`.
pub(crate) struct Listing<'a> {
    pub(crate) key: &'a str,
    pub(crate) table: &'a Table,
    /// An object with further keys for the JSON document.
    pub(crate) more: Value,
    pub(crate) command: String,
}

impl Report for Listing<'_> {
    fn document(&self, _: Detail) -> Document {
        let mut document = Document::default();
        document.table(self.table.clone(), TableFit::Wrap);
        document
    }

    fn json(&self) -> Value {
        let listing = with_header(None, &self.command, json!({ self.key: self.table.to_json() }));
        with_keys_of(listing, &self.more)
    }

    fn csv(&self) -> String {
        self.table.to_csv()
    }
}

//! The one layout of a sweep, for scenarios, streams, workflows and recordings.

use crate::report::document::{Detail, Document, Headline, TableFit};
use crate::report::render::table::Table;
use crate::report::sweeps::point_grid::PointGrid;
use crate::report::sweeps::verdict_table::{self, VerdictTable};
use crate::report::wording::findings::ToldFinding;

const PICTURE_HEADING: &str = "Figure of the whole sweep";

/// The parts of a screen, in their order. The `Answer` adds the defaults that were assumed.
#[derive(Default)]
pub(crate) struct Screen {
    pub(crate) title: String,
    pub(crate) answer: Headline,
    /// The main picture, as a part of a page.
    pub(crate) picture: String,
    /// A description of the work, and the figures that are the same at all points.
    pub(crate) job: Vec<String>,
    /// What else was simulated: the agents, and the axes of a large sweep.
    pub(crate) simulated: Vec<String>,
    pub(crate) points: Option<PointGrid>,
    /// Tables that take the place of the points, each with the sentences below it.
    pub(crate) comparison: Vec<(Table, Vec<String>)>,
    /// A grid of advice with its caption, for points that are too many for a table.
    pub(crate) advice: Option<(String, Table)>,
    /// The sentences below either table.
    pub(crate) legend: Vec<String>,
    pub(crate) laws: Option<VerdictTable>,
    /// Further tables with their captions, such as the changes to try.
    pub(crate) tables: Vec<(String, Table, TableFit)>,
    pub(crate) warnings: Vec<String>,
    pub(crate) findings: Vec<ToldFinding>,
    /// The assumptions, and hints on how to see more.
    pub(crate) closing: Vec<String>,
}

impl Screen {
    /// Returns the document without a footer, so that details can follow.
    pub(crate) fn document(self, detail: Detail) -> Document {
        let mut document = Document::titled(self.title);
        document.answer(&self.answer).main_figure(PICTURE_HEADING, &self.picture).gap().paragraphs(&self.job);
        if !self.simulated.is_empty() {
            document.paragraphs(&self.simulated).gap();
        }

        let mut legend = self.legend;
        if let Some(points) = &self.points {
            points.add_to(&mut document, detail);
            legend.extend(points.bar_legend(detail));
            legend.extend(points.omission());
        }
        for (table, notes) in self.comparison {
            document.end_section().table(table, TableFit::Wrap).table_note(&notes.join(" "));
        }
        if let Some((caption, table)) = self.advice {
            // Prose is as narrow as the tables of a large sweep.
            if self.laws.is_some() && detail.is_screen() && detail.width < usize::MAX {
                document.limit_width(verdict_table::WIDTH);
            }
            document.captioned_table(&format!("{caption}:"), table, TableFit::Wrap);
        }
        document.table_note(&legend.join(" "));
        if let Some(laws) = self.laws {
            laws.add_to(&mut document, detail);
        }
        for (caption, table, fit) in self.tables {
            document.end_section().captioned_table(&caption, table, fit);
        }

        document.end_section().paragraphs(&self.warnings);
        for finding in &self.findings {
            if finding.text.is_empty() {
                document.lines(&finding.remedies);
                continue;
            }
            document.bullet(&finding.text);
            // A command is never broken, so that it can be copied.
            document.lines(finding.remedies.iter().map(|remedy| format!("  {remedy}")));
        }

        document.end_section().paragraphs(&self.closing);
        document
    }
}

//! The verdicts on the curves of a sweep as a small table. One curve gets a row for each statement, a few curves get a
//! column each, and many curves are represented by the speedups of a few.

mod by_curve;
mod by_size;
mod content;
mod one_curve;
mod words;

use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::findings::Finding;
use crate::experiment::summary::verdict::LawVerdict;
use crate::prediction::answer::VerdictBasis;
use crate::report::document::{Detail, Document, TableFit};
use crate::report::render::table::broken;
use crate::report::wording::findings::{FindingWords, Telling, ToldFinding};
use crate::report::wording::terms::Terms;
pub(crate) use content::{VerdictTable, WIDTH};

/// The spaces before a note below a table.
const NOTE_INDENT: usize = 2;

impl VerdictTable {
    /// Returns `None` if no curve has a verdict worth showing.
    pub(crate) fn new(summary: &SweepSummary, terms: Terms, basis: VerdictBasis) -> Option<VerdictTable> {
        let mut shown: Vec<&LawVerdict> = summary.shown_verdicts();
        shown.retain(|verdict| verdict.is_telling());

        let mut table = match shown[..] {
            [] => return None,
            _ if !summary.verdicts.are_few() => by_size::table(summary, terms),
            [only] if summary.verdicts.curves.len() == 1 => one_curve::table(summary, only, terms, basis),
            _ => by_curve::table(summary, &shown, terms),
        };
        if shown.iter().any(|verdict| verdict.teams.len() < verdict.points.len()) {
            table.notes.push("Only sizes whose runs finish are compared.".to_owned());
        }
        if shown.iter().any(|verdict| verdict.has_lead) {
            table.notes.push("The laws do not count a lead.".to_owned());
        }
        if shown.iter().any(|verdict| words::has_margin(verdict)) && summary.verdicts.are_few() {
            table.notes.push("± is a 95 % confidence interval.".to_owned());
        }
        table.caption = match basis {
            VerdictBasis::Simulated => "",
            VerdictBasis::Guessed => "If the guesses about the recording are right:",
            VerdictBasis::Contradicted => "In the simulation, which the measurements contradict:",
        };
        Some(table)
    }

    /// Returns the findings that a screen shows below this table.
    pub(crate) fn findings(&self, words: FindingWords<'_>, found: &[Finding], telling: Telling) -> Vec<ToldFinding> {
        let most = telling.most - usize::from(self.loss.is_some());
        self.loss.iter().cloned().chain(words.told(found, Telling { most, laws: self.layout, ..telling })).collect()
    }

    pub(crate) fn add_to(self, document: &mut Document, detail: Detail) {
        for (index, part) in self.parts.into_iter().enumerate() {
            document.end_section().captioned_table(if index == 0 { self.caption } else { "" }, part, TableFit::Wrap);
        }
        let notes = self.notes.join(" ");
        if detail.is_terminal() {
            for line in broken(&notes, WIDTH.min(detail.columns) - NOTE_INDENT) {
                document.table_note(&line);
            }
        } else {
            document.table_note(&notes);
        }
    }
}

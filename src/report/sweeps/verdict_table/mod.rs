//! The laws and the bottleneck on a screen. One curve gets a labelled line for each, a few curves get a column each, and
//! many curves get the medians of their architectures or bounds.

mod by_architecture;
mod by_curve;
mod by_group;
mod content;
mod one_curve;
mod shape;

use crate::experiment::causes::RemedyGoal;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::findings::{Claim, Finding};
use crate::experiment::summary::verdict::LawVerdict;
use crate::prediction::answer::VerdictBasis;
use crate::report::document::{Detail, Document, TableFit, with_label};
use crate::report::render::table::broken;
use crate::report::wording::conditions;
use crate::report::wording::findings::laws::bounding_law;
use crate::report::wording::findings::{FindingWords, Telling, ToldFinding};
use crate::report::wording::terms::Terms;
pub(crate) use by_curve::{prediction_error, share_of_law};
pub(crate) use content::{VerdictTable, WIDTH};

/// The spaces before a note below a table.
const NOTE_INDENT: usize = 2;
/// A plain screen has room for a table of curves in at most this many parts.
const MOST_PARTS: usize = 3;

/// Returns the words that precede verdicts which may not hold for real teams; otherwise an empty string.
pub(crate) fn proviso(basis: VerdictBasis) -> &'static str {
    match basis {
        VerdictBasis::Simulated => "",
        VerdictBasis::Corrected => "In the simulation, before its times are corrected:",
        VerdictBasis::Guessed => "If the guesses about the recording are right:",
        VerdictBasis::Contradicted => "In the simulation, which the measurements contradict:",
    }
}

/// Returns the labelled lines that a sweep of only this curve would have.
pub(crate) fn lines_on(words: &FindingWords<'_>, curve: &LawVerdict) -> Vec<(&'static str, String)> {
    one_curve::table(words, curve).lines
}

impl VerdictTable {
    /// Returns `None` if no curve has a verdict worth showing.
    pub(crate) fn new(summary: &SweepSummary, terms: Terms, basis: VerdictBasis) -> Option<VerdictTable> {
        let words = FindingWords { summary, terms, advised: None };
        let mut shown: Vec<&LawVerdict> = summary.shown_verdicts();
        shown.retain(|verdict| verdict.is_telling());

        let mut table = match shown[..] {
            [] => return None,
            _ if !summary.verdicts.are_few() => by_group::table(&words),
            [only] if summary.verdicts.curves.len() == 1 => one_curve::table(&words, only),
            _ => by_curve::table(&words, &shown).or_medians(&words),
        };
        proviso(basis).clone_into(&mut table.caption);
        Some(table)
    }

    /// Returns the lines on one architecture's `curve`, for a screen that has the speedups of all beside the law.
    pub(crate) fn beside_speedups(words: &FindingWords<'_>, curve: &LawVerdict, architecture: &str) -> VerdictTable {
        let mut table = if curve.is_telling() { one_curve::table(words, curve) } else { VerdictTable::default() };
        if curve.above_law.is_none() && curve.ceiling_below_law().is_none() {
            table.lines.retain(|(label, _)| *label != bounding_law(curve.is_scaled));
        }
        // The lines say nothing about the other architectures, so the findings on those still count.
        VerdictTable { caption: format!("With {architecture}:"), explains_excess: curve.above_law.is_some(), ..table }
    }

    /// Gives the medians on a plain screen if the table of the curves is too long for it.
    fn or_medians(mut self, words: &FindingWords<'_>) -> VerdictTable {
        if self.table.parts.len() > MOST_PARTS {
            let medians = by_group::table(words);
            self.detailed_table = Some(std::mem::replace(&mut self.table, medians.table));
            if self.lines.iter().all(|(label, _)| ![content::BOTTLENECK, content::OTHER_LOSSES].contains(label)) {
                self.loss = medians.loss;
            }
        }
        self
    }

    /// Returns the findings that add to these verdicts.
    pub(crate) fn findings(&self, words: FindingWords<'_>, found: &[Finding], telling: Telling) -> Vec<ToldFinding> {
        let further: Vec<Finding> = found.iter().filter(|finding| !self.replaces(words, finding)).cloned().collect();
        let most =
            if telling.most == usize::MAX { telling.most } else { telling.most - usize::from(self.loss.is_some()) };
        self.loss.iter().cloned().chain(words.told(&further, Telling { most, ..telling })).collect()
    }

    /// Returns true if these verdicts say what the finding says.
    fn replaces(&self, words: FindingWords<'_>, finding: &Finding) -> bool {
        match &finding.claim {
            Claim::LawHolds { .. } | Claim::Ceiling(_) | Claim::Gunther { .. } => true,
            Claim::LawBeaten { .. } => self.explains_excess,
            Claim::Slower { .. } => self.states_fall,
            // A screen has only one ranking of the causes of lost time.
            Claim::Loss(loss) if loss.goal == RemedyGoal::Time => {
                words.summary.verdicts.judged().any(|curve| curve.ranking().is_some())
            }
            _ => false,
        }
    }

    /// Returns the verdicts as sentences, for a front end with its own layout. A row of a table becomes one of them.
    pub(crate) fn sentences(&self) -> Vec<String> {
        let mut sentences = Vec::from_iter((!self.caption.is_empty()).then(|| self.caption.clone()));
        for table in &self.table.parts {
            let Some((corner, titles)) = table.columns().split_first() else { continue };
            for (subject, cells) in table.rows().iter().filter_map(|row| row.split_first()) {
                let filled = titles.iter().zip(cells).filter(|(_, cell)| !cell.raw.is_empty());
                let cells: Vec<String> =
                    filled.map(|(column, cell)| format!("{} ({})", cell.shown, column.title)).collect();
                let subject = conditions::capitalised(subject.shown.trim());
                sentences.push(format!("{subject}, {}: {}.", corner.title, cells.join(", ")));
            }
        }
        sentences.extend_from_slice(&self.table.notes);
        sentences.extend(self.lines.iter().map(|(label, text)| with_label(label, text)));
        sentences
    }

    /// Adds the short table of the terminal, in one piece. It heads a page whose explorer has the details.
    pub(crate) fn add_to_header(mut self, document: &mut Document) {
        if let Some(whole) = self.table.whole.take() {
            self.table.parts = vec![whole];
        }
        self.add_to(document, Detail::MARKDOWN);
    }

    pub(crate) fn add_to(self, document: &mut Document, detail: Detail) {
        let is_detailed = detail.is_verbose || detail.is_page();
        let table = self.detailed_table.filter(|_| is_detailed).unwrap_or(self.table);
        if table.parts.is_empty() && self.lines.is_empty() {
            return;
        }

        document.end_section().paragraphs([self.caption]);
        for (index, part) in table.parts.into_iter().enumerate() {
            if index > 0 {
                document.gap();
            }
            document.table(part, TableFit::Wrap);
        }

        let notes = table.notes.join(" ");
        if detail.is_terminal() {
            for line in broken(&notes, WIDTH.min(detail.columns) - NOTE_INDENT) {
                document.table_note(&line);
            }
        } else {
            document.table_note(&notes);
        }
        document.labelled_lines(self.lines);
    }
}

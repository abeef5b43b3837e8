//! The short answer to a sweep: headline, main chart and table. A small sweep shows its teams one by one, a large one
//! its summary.

mod bottleneck;
mod chart;
mod finding;
mod headline;
mod notes;
mod screen;
mod table;
mod view;

use std::sync::Arc;

use crate::experiment::advice::Focus;
use crate::experiment::doubts::sentences;
use crate::experiment::summary::SweepSummary;
use crate::experiment::{PointResult, SweepResult};
use crate::prediction::answer::Findings;
use crate::report::document::{Detail, Document};
use crate::report::render::chart::figure::Figure;
use crate::report::render::table::Table;
use crate::report::wording::{advice, causes, grounds, outcome, streams};
use crate::report::{footer, sweeps::idle_axes, sweeps::sweep_summary};
use finding::CurveAndLaw;
use view::SweepView;

/// Width to which the table of a large sweep is fitted.
const TABLE_WIDTH: usize = 110;

/// The answer to a sweep, for a terminal, a page or the playground.
pub struct SweepAnswer<'a> {
    view: SweepView<'a>,
    /// The headline of a subject that has its own words.
    own_headline: Option<Vec<String>>,
}

impl<'a> SweepAnswer<'a> {
    pub(crate) fn of(sweep: &'a SweepResult, findings: &Arc<Findings>) -> SweepAnswer<'a> {
        SweepAnswer { view: SweepView::new(sweep, findings), own_headline: None }
    }

    /// Answers from the rows alone.
    pub(crate) fn unstudied(sweep: &'a SweepResult) -> SweepAnswer<'a> {
        SweepAnswer::of(sweep, &Findings::of_teams(sweep, &Focus::default()))
    }

    pub(crate) fn with_headline(self, headline: Vec<String>) -> SweepAnswer<'a> {
        SweepAnswer { own_headline: Some(headline), ..self }
    }

    pub(crate) fn sweep(&self) -> &'a SweepResult {
        self.view.sweep
    }

    pub(crate) fn findings(&self) -> &Findings {
        &self.view.findings
    }

    pub(crate) fn summary(&self) -> &SweepSummary {
        &self.findings().summary
    }

    /// Returns the summary if it takes the place of the single teams.
    pub(crate) fn overview(&self) -> Option<&SweepSummary> {
        Some(self.summary()).filter(|summary| summary.needs_overview)
    }

    /// Returns the advised point; none if no team is reliable, or if the sweep covers several conditions.
    pub fn advised(&self) -> Option<&'a PointResult> {
        self.findings().decision.only.map(|row| &self.view.sweep.rows[row])
    }

    /// Returns the advice, then the range of single runs and the reason, one line each. For a large sweep, the advice is
    /// followed by the condition that matters most.
    pub fn headline(&self) -> Vec<String> {
        self.own_headline.clone().unwrap_or_else(|| [self.advice_lines(), sentences(&self.findings().doubts)].concat())
    }

    fn advice_lines(&self) -> Vec<String> {
        let ruled = || advice::of_policy(&self.findings().decision.policy, self.view.terms()).map(|line| vec![line]);
        if let Some(lines) = ruled() {
            return lines;
        }
        let Some(summary) = self.overview().filter(|summary| summary.completed > 0) else {
            return headline::lines(&self.view);
        };
        let correction = outcome::correction_note(self.view.advice.outcomes.iter().flatten());
        sweep_summary::headline(summary).into_iter().chain(correction).collect()
    }

    /// States what was measured, without advice: a speedup beside its law, or else the range of the metric in question.
    pub fn finding(&self) -> Option<String> {
        CurveAndLaw::new(&self.view, self.summary())
            .and_then(|curve| curve.sentence())
            .or_else(|| finding::extremes(&self.view))
    }

    /// Draws the speedup beside its law, if that is the [finding](Self::finding), for a page with the style sheet of sweeps.
    pub fn law_chart(&self, is_narrow: bool) -> Option<String> {
        CurveAndLaw::new(&self.view, self.summary())?;
        self.stack_chart(is_narrow)
    }

    /// Draws the speedup stack of the advised kind of team, for a page with the style sheet of sweeps.
    #[doc(hidden)]
    pub fn stack_chart(&self, is_narrow: bool) -> Option<String> {
        sweep_summary::stack_figure(self.summary())?.to_svg(if is_narrow { 1 } else { 2 }, false)
    }

    /// Returns the sentences of the screen on each law; none if no law was tested.
    #[doc(hidden)]
    pub fn law_sentences(&self) -> Vec<String> {
        let summary = Some(self.summary()).filter(|summary| sweep_summary::has_story(summary));
        summary.map_or_else(Vec::new, |summary| sweep_summary::law_paragraphs(summary, &[]))
    }

    /// Returns the sentences with which the screen opens.
    #[doc(hidden)]
    pub fn opening(&self) -> Vec<String> {
        let Some(summary) = self.overview() else {
            return self.headline().into_iter().chain(sweep_summary::job_line(self.summary())).collect();
        };
        [sweep_summary::opening(summary, &self.headline()), sentences(&self.findings().doubts)].concat()
    }

    /// Returns true if the question is how fast the teams are, which is what the laws are about.
    #[doc(hidden)]
    pub fn is_about_speed(&self) -> bool {
        matches!(self.view.advice.metric.as_str(), "makespan_s" | "speedup")
    }

    /// Builds the figure with a panel for each law and one for cost.
    pub(crate) fn law_figure(&self) -> Option<Figure> {
        sweep_summary::law_figure(self.summary(), &|row| self.findings().measured.as_ref()?.value(row, "speedup"))
    }

    /// Draws the metric in question over the swept axis as a self-contained SVG, or for a large sweep each architecture
    /// beside the scaling laws; none if there is nothing to compare.
    pub fn chart(&self) -> Option<String> {
        self.overview_picture(None, true).or_else(|| chart::MainChart::new(&self.view)?.to_svg(true))
    }

    /// Draws the main chart for a phone, as HTML for a page that has the style sheet of sweeps.
    pub fn narrow_chart(&self) -> Option<String> {
        self.overview_picture(Some(1), false).or_else(|| chart::MainChart::new(&self.view)?.to_narrow_html())
    }

    /// Draws the main chart for a page that has the style sheet.
    pub(crate) fn figure(&self) -> Option<String> {
        self.overview_picture(None, false).or_else(|| chart::MainChart::new(&self.view)?.to_svg(false))
    }

    fn overview_picture(&self, columns: Option<usize>, is_file: bool) -> Option<String> {
        sweep_summary::main_picture(self.overview()?, columns, is_file)
    }

    /// Builds a table of the advised teams and their main alternatives, or for a large sweep of the best team by
    /// conditions.
    pub fn table(&self) -> Table {
        self.table_within(usize::MAX)
    }

    /// Builds the [table](Self::table) with about `most` teams at most.
    pub(crate) fn table_within(&self, most: usize) -> Table {
        self.grid().map_or_else(|| table::table(&self.view, most.min(table::MOST_ROWS)), |grid| grid.table)
    }

    fn grid(&self) -> Option<sweep_summary::CaptionedTable> {
        sweep_summary::grid_table(self.overview()?, TABLE_WIDTH)
    }

    /// Returns the bottleneck, the verdicts on the curves, the predictions of the scaling laws, and warnings.
    pub(crate) fn all_notes(&self) -> Vec<String> {
        let laws = [sweep_summary::law_rows_in_words(self.summary()), sweep_summary::law_lines(self.summary(), true)];
        self.table_note().into_iter().chain(self.remarks()).chain(laws.concat()).collect()
    }

    /// Returns the notes of the screen, for a front end that shows the table and the sentences on the laws.
    #[doc(hidden)]
    pub fn notes_beside_laws(&self) -> Vec<String> {
        let mut notes = Vec::from_iter(self.table_note());
        notes.extend(grounds::rests_on_line(self.summary()));
        notes.extend(bottleneck::lines(&self.view));
        notes.extend(if self.overview().is_some() { self.overview_warnings() } else { self.warnings() });
        notes
    }

    fn table_note(&self) -> Option<String> {
        self.grid().map(|grid| format!("The table: {}.", grid.caption.trim_end_matches(':')))
    }

    /// Returns the notes that the summary does not cover.
    pub(crate) fn remarks(&self) -> Vec<String> {
        let tested = Vec::from_iter(self.tested_assumptions());
        if self.summary().needs_overview {
            [grounds::lines(self.summary()), self.overview_warnings(), tested].concat()
        } else {
            [self.causes(), notes::warnings(&self.view), notes::verdicts(&self.view), tested].concat()
        }
    }

    fn overview_warnings(&self) -> Vec<String> {
        let stream = self.findings().diagnosis().and_then(|(row, diagnosis)| {
            let place = self.view.label(row, &self.view.advice.conditions);
            Some(format!("With {place}: {}", streams::warning(diagnosis.stream?)))
        });
        stream.into_iter().chain(idle_axes::sentences(self.view.sweep)).collect()
    }

    /// Returns the bottleneck of the advised team and the remedies, a line each. They follow the grounds of the advice,
    /// unless the overview has those.
    pub(crate) fn causes(&self) -> Vec<String> {
        let grounds = if self.overview().is_some() { Vec::new() } else { grounds::lines(self.summary()) };
        [grounds, bottleneck::lines(&self.view)].concat()
    }

    /// Lists the assumptions against which the advice was tested.
    pub(crate) fn tested_assumptions(&self) -> Option<String> {
        grounds::tested(self.summary())
    }

    /// Returns the warnings on a small sweep.
    pub(crate) fn warnings(&self) -> Vec<String> {
        notes::warnings(&self.view)
    }

    pub(crate) fn cause_picture(&self) -> Option<String> {
        causes::picture(self.findings().diagnosis()?.1)
    }

    /// Returns one screen.
    pub(crate) fn document(&self, command: &str, detail: Detail) -> Document {
        self.screen("Details: -v. Charts: --html FILE.", &footer(self.view.sweep.seed, command), detail)
    }

    /// Returns one screen. It ends with `more`, which says where the rest is, and `footer`.
    pub(crate) fn screen(&self, more: &str, footer: &str, detail: Detail) -> Document {
        let headline = self.headline();
        let Some(summary) = self.overview() else {
            return screen::screen(&self.view, self.summary(), &headline, [more, footer], detail.width);
        };
        let correction = outcome::correction_note(self.view.advice.outcomes.iter().flatten());
        let mut scope = sweep_summary::closing_line(summary, more);
        if summary.completed < summary.runs || !sweep_summary::has_story(summary) {
            scope = format!("{} {scope}", sweep_summary::scope(summary));
        }
        // A screen shows only the start of the headline.
        let doubts =
            sentences(&self.findings().doubts).into_iter().filter(|_| detail.is_screen() && detail.width < usize::MAX);
        let notes: Vec<String> = doubts.chain(self.overview_warnings()).chain(correction).chain([scope]).collect();
        sweep_summary::screen(summary, &headline, &notes, footer, detail)
    }

    /// Returns the advice on rows that share their conditions, in one sentence.
    pub(crate) fn advice_on(&self, rows: &[usize]) -> Option<String> {
        let by_rule = || headline::for_group(&self.view, rows, self.view.advice.choose(rows)).into_iter().next();
        advice::of_policy(&self.findings().decision.policy, self.view.terms()).or_else(by_rule)
    }

    /// Returns true if the teams of two rows have the same name, as one agent has under every architecture.
    pub(crate) fn is_same_team(&self, one: usize, other: usize) -> bool {
        self.view.team(one) == self.view.team(other)
    }
}

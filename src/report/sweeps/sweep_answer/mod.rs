//! The short answer to a sweep: headline, main chart and table. A small sweep shows its teams one by one, a large one
//! its summary.

mod bottleneck;
mod chart;
mod finding;
mod headline;
mod notes;
mod table;
mod view;

use serde_json::{Value, json};

use crate::experiment::advice::{Focus, group_rows};
use crate::experiment::result::{curve_of, is_agents};
use crate::experiment::summary::SweepSummary;
use crate::experiment::{PointResult, SweepResult};
use crate::report::document::{Detail, Document, TableFit};
use crate::report::render::table::Table;
use crate::report::sweeps::sweep_table::incomplete_runs;
use crate::report::{footer, sweeps::idle_axes, sweeps::sweep_summary, wording::outcome};
use bottleneck::Bottleneck;
use finding::CurveAndLaw;
use view::SweepView;

/// Most groups of points with an entry in the JSON list `advice`.
const MOST_LISTED: usize = 12;

/// Width to which the table of a large sweep is fitted.
const TABLE_WIDTH: usize = 110;

/// The answer to a sweep, for a terminal, a page or the playground.
pub struct SweepAnswer<'a> {
    view: SweepView<'a>,
    summary: SweepSummary,
    bottleneck: Bottleneck,
}

impl<'a> SweepAnswer<'a> {
    /// Computes the advice. `focus` comes from [`Sweep::focus`](crate::experiment::Sweep::focus).
    pub fn new(sweep: &'a SweepResult, focus: &Focus) -> SweepAnswer<'a> {
        SweepAnswer {
            view: SweepView::new(sweep, focus),
            summary: SweepSummary::new(sweep, focus),
            bottleneck: Bottleneck::new(focus),
        }
    }

    pub(crate) fn summary(&self) -> &SweepSummary {
        &self.summary
    }

    /// Returns the summary if it takes the place of the single teams.
    pub(crate) fn overview(&self) -> Option<&SweepSummary> {
        Some(&self.summary).filter(|summary| summary.needs_overview)
    }

    /// Returns the advised point; none if no team is reliable, or if the sweep covers several conditions.
    pub fn advised(&self) -> Option<&'a PointResult> {
        self.view.choice().map(|choice| &self.view.sweep.rows[choice.team])
    }

    /// Returns the advice, then the range of single runs and the reason, one line each. For a large sweep, the advice is
    /// followed by the condition that matters most.
    pub fn headline(&self) -> Vec<String> {
        let Some(summary) = self.overview().filter(|summary| summary.completed > 0) else {
            return headline::lines(&self.view);
        };
        let correction = outcome::correction_note(self.view.advice.outcomes.iter().flatten());
        sweep_summary::headline(summary).into_iter().chain(correction).collect()
    }

    /// States what was measured, without advice: a speedup beside its law, or else the range of the metric in question.
    pub fn finding(&self) -> Option<String> {
        CurveAndLaw::new(&self.view, &self.summary)
            .and_then(|curve| curve.sentence())
            .or_else(|| finding::extremes(&self.view))
    }

    /// Draws the speedup beside its law, if that is the [finding](Self::finding), for a page with the style sheet of sweeps.
    pub fn law_chart(&self, is_narrow: bool) -> Option<String> {
        let chart = chart::MainChart::Curves(CurveAndLaw::new(&self.view, &self.summary)?.chart());
        if is_narrow { chart.to_narrow_html() } else { chart.to_svg(false) }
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
        self.grid().map_or_else(|| table::table(&self.view), |grid| grid.table)
    }

    fn grid(&self) -> Option<sweep_summary::CaptionedTable> {
        sweep_summary::grid_table(self.overview()?, TABLE_WIDTH)
    }

    /// Returns the bottleneck, the verdicts on the curves, the predictions of the scaling laws, and warnings.
    pub fn notes(&self) -> Vec<String> {
        let caption = self.grid().map(|grid| format!("The table: {}.", grid.caption.trim_end_matches(':')));
        let laws = [sweep_summary::law_rows_in_words(&self.summary), sweep_summary::law_lines(&self.summary)];
        caption.into_iter().chain(self.remarks()).chain(laws.concat()).collect()
    }

    /// Returns the notes that the summary does not cover.
    pub(crate) fn remarks(&self) -> Vec<String> {
        if self.summary.needs_overview {
            idle_axes::sentences(self.view.sweep)
        } else {
            [self.causes(), notes::lines(&self.view)].concat()
        }
    }

    /// Returns the bottleneck of the advised team and the remedies, a line each.
    pub(crate) fn causes(&self) -> Vec<String> {
        self.bottleneck.lines(&self.view)
    }

    pub(crate) fn cause_picture(&self) -> Option<String> {
        self.bottleneck.picture(&self.view)
    }

    /// Returns the causes for programs, largest first. They are null if the scenario is not at hand or too large.
    pub fn causes_json(&self) -> Value {
        self.bottleneck.to_json(&self.view)
    }

    /// Returns about one screen of text, with tables that are at most `width` wide.
    pub fn to_text(&self, command: &str, color: bool, width: usize) -> String {
        self.document(command, Detail::terminal(width)).to_text(color, width)
    }

    /// Returns about one screen.
    pub(crate) fn document(&self, command: &str, detail: Detail) -> Document {
        let (shown, all) = (self.table().rows().len(), self.view.sweep.rows.len());
        let more = if self.overview().is_some() {
            "-v lists every curve; --html FILE draws them.".to_owned()
        } else if shown < all {
            format!("The table has {shown} of {all} points; -v shows all, with confidence intervals and the method.")
        } else {
            "-v shows more columns, confidence intervals and the method.".to_owned()
        };
        let mut document = self.screen(&more, detail);
        document.footer(&footer(self.view.sweep.seed, command));
        document
    }

    /// Returns the screen without its footer. It ends with `more`, which says where the rest is.
    pub(crate) fn screen(&self, more: &str, detail: Detail) -> Document {
        let summary = &self.summary;
        if summary.needs_overview {
            let notes = [self.remarks(), vec![format!("{} {more}", sweep_summary::scope(summary))]].concat();
            return sweep_summary::document(summary, &self.headline(), &notes, detail);
        }
        let mut document = Document::default();
        document.headline(self.headline()).gap();
        if let Some(chart) = chart::MainChart::new(&self.view).and_then(|chart| chart.to_text()) {
            document.verbatim(chart).gap();
        }
        document.table(self.table(), TableFit::DropQuietly(table::IMPORTANT.to_vec())).gap();
        sweep_summary::add_laws(&mut document, summary, detail);
        document.lines(self.remarks()).paragraphs(sweep_summary::law_lines(summary));
        document.lines(incomplete_runs(self.view.sweep)).line(more);
        document
    }

    /// Returns the summary as JSON: the best team by conditions, and each architecture beside the scaling laws.
    pub fn summary_json(&self) -> Value {
        sweep_summary::to_json(&self.summary)
    }

    /// Returns the advice under each condition of the sweep, over all settings that a user can choose.
    pub(crate) fn to_json(&self) -> Value {
        let SweepView { sweep, advice, .. } = &self.view;
        let team = |(index, ties, is_settled): (usize, Vec<usize>, bool)| {
            let row = &sweep.rows[index];
            let axes: Value = sweep.axes.iter().cloned().zip(row.axes.iter().cloned()).collect();
            let time = advice.outcomes[index]
                .map(|team| json!({ "mean": team.time.mean, "p10": team.time.p10, "p90": team.time.p90 }));
            json!({ "row": index, "agents": row.agents, "architecture": sweep.architecture(row), "axes": axes, "time_s": time, "tied_rows": ties, "settled": is_settled })
        };
        let rows: Vec<_> = if let Some(summary) = self.overview() {
            summary.advised().into_iter().map(|own| (own.point, own.ties.clone(), own.is_settled)).collect()
        } else {
            let groups = advice.groups.iter().zip(&advice.decisions).filter(|((rows, _), _)| rows.len() > 1);
            let decided = groups.filter_map(|((rows, _), decision)| Some((rows, decision.as_ref()?)));
            decided.map(|(rows, own)| (own.choice.team, self.view.ties(rows), own.is_settled)).collect()
        };
        let advised: Value = rows.into_iter().map(team).collect();
        json!({ "headline": self.headline(), "metric": advice.metric, "advised": advised, "causes_of_row": self.bottleneck.row(&self.view) })
    }

    /// Returns the advice on size and architecture alone, for each combination of the other axes.
    pub(in crate::report) fn advice_by_settings(&self) -> Value {
        let SweepView { sweep, advice, .. } = &self.view;
        let is_setting = |axis: &usize| sweep.axes[*axis] != "architecture" && !is_agents(&sweep.axes[*axis]);
        let axes: Vec<usize> = (0..sweep.axes.len()).filter(is_setting).collect();
        let groups = group_rows(sweep, &axes);
        if sweep.scaled || groups.len() > MOST_LISTED {
            return json!([]);
        }
        let pick = |all: &[String]| axes.iter().filter_map(|&axis| all.get(axis).cloned()).collect::<Vec<_>>();
        let entry = |rows: &Vec<usize>| {
            let choice = advice.choose(rows);
            let row = choice.map(|choice| &sweep.rows[choice.team]);
            json!({
                "for": curve_of(&pick(&sweep.axes), &pick(&sweep.rows[rows[0]].axes)),
                "agents": row.map(|row| row.agents),
                "agents_least": row.map(|row| row.agents),
                "architecture": row.map(|row| sweep.architecture(row)),
                "text": headline::for_group(&self.view, rows, choice).first(),
            })
        };
        groups.iter().filter(|rows| !sweep.is_scaled(&sweep.rows[rows[0]])).map(entry).collect()
    }
}

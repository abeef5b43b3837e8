//! The answer to a sweep of teams: its headline, its table, its findings and its main chart.
//!
//! A small sweep is shown as a table of its points. When the points do not fit a screen, a *grid of advice* replaces
//! them: a table that names only the best team under each combination of conditions. Independently of that, a sweep
//! needs an *overview* if its points are too many or too different for one chart.
//!
//! A *finding* is a notable result, such as a bottleneck. It is *told* when it has been selected for display and put
//! into words. The *job* is a line that describes the work that the teams do. The *laws* are the scaling laws of
//! Amdahl, Gustafson and Gunther. A *speedup stack* is a chart of the speedup and of the causes that reduce it.
//!
//! The *screen* is the short form of the report, which fits a terminal. A *condition* is an axis of the sweep that the
//! user cannot decide, such as the latency of a model.

mod architectures;
mod beyond_log;
mod chart;
mod columns;
mod details;
mod effect;
pub(crate) mod explorer;
mod headline;
mod provider;
mod searched;
mod size_reasons;
mod spending;
mod stream;
mod team_table;
mod view;
mod warnings;

use std::sync::Arc;

use serde_json::Value;

use crate::experiment::advice::{Focus, Subject};
use crate::experiment::doubts::sentences;
use crate::experiment::optimal::OptimalResult;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::demand::Demand;
use crate::experiment::summary::findings::{Claim, Finding};
use crate::experiment::{PointResult, SweepResult};
use crate::prediction::answer::{AdvisedRow, Findings, VerdictBasis};
use crate::problem::Note;
use crate::report::document::{Detail, Document, Headline, Role};
use crate::report::measured::advice::overruling;
use crate::report::render::chart::panel_chart::PanelChart;
use crate::report::render::table::{TERMINAL_WIDTH, Table};
use crate::report::render::{html, number};
use crate::report::sweeps::point_grid::{GridData, PointGrid};
use crate::report::sweeps::screen::Screen;
use crate::report::sweeps::verdict_table::VerdictTable;
use crate::report::sweeps::{both_jobs, charts, sweep_summary};
use crate::report::wording::explanations::{rests_on_line, tested};
use crate::report::wording::findings::{FindingWords, ON_SCREEN, Telling, ToldFinding};
use crate::report::wording::job::{agents_line, job_line, unusual_baseline};
use crate::report::wording::{advice, causes, outcome};
use architectures::ArchitectureComparison;
pub(in crate::report) use chart::StyledCurve;
use team_table::TeamTable;
use view::SweepView;

/// The answer to a sweep, for a terminal, a page or the playground.
pub struct SweepAnswer<'a> {
    view: SweepView<'a>,
    /// A headline that replaces the default headline. The sweep of a workflow has its own, for example.
    custom_headline: Option<Headline>,
    /// For each condition of a workflow's sweep, the row with the advised number of shared slots.
    pub(crate) advised_slots: Vec<usize>,
}

impl<'a> SweepAnswer<'a> {
    pub(crate) fn of(sweep: &'a SweepResult, findings: &Arc<Findings>) -> SweepAnswer<'a> {
        SweepAnswer { view: SweepView::new(sweep, findings), custom_headline: None, advised_slots: Vec::new() }
    }

    /// Builds the answer from the rows alone, without the extra runs that diagnose a team.
    pub(crate) fn without_diagnosis(sweep: &'a SweepResult) -> SweepAnswer<'a> {
        SweepAnswer::of(sweep, &Findings::of_teams(sweep, &Focus::default()))
    }

    pub(crate) fn with_headline(self, headline: Headline) -> SweepAnswer<'a> {
        SweepAnswer { custom_headline: Some(headline), ..self }
    }

    /// Words the answer for `brooks compare`, which has no adaptive runs.
    pub(crate) fn for_comparison(mut self) -> SweepAnswer<'a> {
        self.view.is_comparison = true;
        self
    }

    /// Adds a proviso to the advice, such as "If the order of the steps is as recorded".
    pub(crate) fn provided(mut self, proviso: Option<String>) -> SweepAnswer<'a> {
        self.view.proviso = proviso;
        self
    }

    /// Returns the rows that the answer is about.
    #[doc(hidden)]
    pub fn sweep(&self) -> &'a SweepResult {
        self.view.sweep
    }

    /// Returns the whole analysis of the sweep: its summary, the decision on what to advise, and the doubts about that
    /// decision. The method `found` of the analysis lists the individual findings.
    pub(crate) fn findings(&self) -> &Findings {
        &self.view.findings
    }

    pub(crate) fn summary(&self) -> &SweepSummary {
        &self.findings().summary
    }

    /// Returns the summary if the sweep needs an overview, because its points do not fit one chart.
    pub(crate) fn overview(&self) -> Option<&SweepSummary> {
        let summary = self.summary();
        summary.needs_overview.then_some(summary)
    }

    /// Returns the advised point; `None` if no team is reliable, if more agents keep helping, or if the sweep covers
    /// several conditions.
    pub fn advised(&self) -> Option<&'a PointResult> {
        // `only` is the advised row if the sweep has a single set of competing teams.
        self.unless_open(self.findings().decision.only).map(|row| &self.view.sweep.rows[row])
    }

    /// Returns the winner of a contest, unless more agents keep helping. The studies then use the best team of the grid,
    /// but no output names it.
    pub(crate) fn unless_open(&self, winner: Option<usize>) -> Option<usize> {
        winner.filter(|&row| !self.summary().is_open(row))
    }

    /// Returns the advice, the rule by which the team was chosen, and the doubts about the advice, one line each. For a
    /// sweep that is too large for a table, the advice is followed by the condition that matters most.
    pub fn headline(&self) -> Vec<String> {
        self.lines().into_lines()
    }

    /// Returns the headline with the roles of its lines.
    pub(crate) fn lines(&self) -> Headline {
        if let Some(headline) = &self.custom_headline {
            return headline.clone();
        }

        let mut headline = self.advice().with(Role::Warning, sentences(&self.findings().doubts));
        if !self.view.is_comparison && self.findings().verdict_basis() == Some(VerdictBasis::Simulated) {
            headline.add(Role::Overview, both_jobs::comparison(&self.finding_words()));
        }
        headline
    }

    fn advice(&self) -> Headline {
        // Measurements of real teams can overrule the simulation.
        if let Some(lines) = overruling(self.sweep(), self.findings()) {
            return Headline::new(lines);
        }
        // The policy may be to use one agent, or to give no advice. One sentence then replaces the advice on teams.
        if let Some(line) = advice::of_policy(&self.findings().decision.policy, self.view.terms()) {
            return Headline::new(vec![line]);
        }
        // A sweep that needs an overview may still fit a table of points. Then it keeps the headline of a small sweep.
        if let Some(summary) = self.overview()
            && self.is_summarised()
        {
            let mut lines = headline::of_overview(&self.view, sweep_summary::headline(summary));
            lines.extend(provider::avoided_losses_line(&self.view));
            lines.extend(outcome::correction_note(self.view.advice.outcomes.iter().flatten()));
            return Headline::new(lines);
        }
        headline::build(&self.view)
    }

    /// Returns the figures of all points, before they are laid out.
    pub(crate) fn points(&self) -> GridData<'a> {
        columns::grid_data(&self.view, false)
    }

    /// Returns the table of the points; `None` if a grid of advice takes its place.
    fn point_table(&self, is_detailed: bool) -> Option<PointGrid> {
        let points = columns::grid_data(&self.view, is_detailed);
        if let Some(grid) = points.fitting() {
            return Some(grid);
        }
        if self.grid_of_advice().is_some() {
            return None;
        }
        // Without a grid of advice, the table shows a selection of the points.
        Some(points.thinned())
    }

    fn grid_of_advice(&self) -> Option<sweep_summary::CaptionedTable> {
        sweep_summary::grid_table(self.summary(), TERMINAL_WIDTH)
    }

    fn finding_words(&self) -> FindingWords<'_> {
        FindingWords { summary: self.summary(), terms: self.view.terms(), advised: self.findings().decision.only }
    }

    fn verdict_table(&self) -> Option<VerdictTable> {
        VerdictTable::new(self.summary(), self.view.terms(), self.findings().verdict_basis()?)
    }

    /// Returns the table of verdicts, and the findings that add to it. Verbose output has all findings.
    pub(crate) fn laws_and_findings(&self, is_verbose: bool) -> (Option<VerdictTable>, Vec<ToldFinding>) {
        let table = self.verdict_table();
        let findings = self.findings_beside(table.as_ref(), &self.findings().found(), is_verbose);
        (table, findings)
    }

    /// Words those of the `found` findings that add to a table of verdicts. The offer of larger teams comes last.
    fn findings_beside(&self, table: Option<&VerdictTable>, found: &[Finding], is_verbose: bool) -> Vec<ToldFinding> {
        let offer = self.larger_teams_line();
        // Without a table, the bottleneck is one more finding.
        let on_screen = ON_SCREEN + usize::from(table.is_none()) - usize::from(offer.is_some());
        let telling = Telling {
            most: if is_verbose { usize::MAX } else { on_screen },
            is_about_cost: effect::is_about_cost(&self.view),
            is_overview: table.is_some() && self.overview().is_some(),
        };

        let mut findings = match table {
            Some(table) => table.findings(self.finding_words(), found, telling),
            None => self.finding_words().told(found, telling),
        };
        findings.extend(offer.map(|line| ToldFinding { text: String::new(), remedies: vec![line] }));
        findings
    }

    /// Offers larger teams if the tried sizes may end too early. A summary of many curves has no room for that.
    fn larger_teams_line(&self) -> Option<String> {
        if provider::waits_for_quota(&self.view) || (self.overview().is_some() && self.is_summarised()) {
            None
        } else {
            size_reasons::larger_teams_line(&self.view)
        }
    }

    /// Returns the rate limit that the team of a row needs, if that is known.
    pub(crate) fn demand(&self, row: usize) -> Option<Demand> {
        provider::demand(&self.view, row)
    }

    /// Returns true if the answer says all that the reader needs to know about calls that use up their retries.
    pub(crate) fn covers_retries(&self) -> bool {
        provider::covers_retries(&self.view)
    }

    /// Prepares a table of some `rows`, of which the fastest comes first.
    pub(crate) fn team_table<'t>(&'t self, points: &'t GridData<'t>, rows: Vec<usize>) -> TeamTable<'t> {
        TeamTable { view: &self.view, points, rows }
    }

    /// States the load of a stream, and the figures that have no column because they are the same at all `points`.
    pub(crate) fn common_figures(&self, points: &GridData<'_>) -> Vec<String> {
        stream::describe_load(&self.view).into_iter().chain(columns::describe_constant_figures(points)).collect()
    }

    /// Returns the warnings below a table of the points.
    pub(crate) fn warnings(&self) -> Vec<String> {
        let mut lines = Vec::from_iter(stream::overload_warning(&self.view));
        lines.extend(warnings::warnings(&self.view));
        lines.extend(stream::unsettled_warning(&self.view).map(|warning| warning.text().to_owned()));
        lines.extend(stream::describe_noise(&self.view));
        lines
    }

    /// Returns the warning on a stream, for a format that has no room for it.
    pub(crate) fn stream_warning(&self) -> Option<Note> {
        stream::unsettled_warning(&self.view).or_else(|| warnings::of_stream(&self.view))
    }

    /// Returns a note if an advised team is faster than a rate limit let the log of its profile go.
    pub(crate) fn best_minute_note(&self) -> Option<Note> {
        let row = self.view.advised_rows().into_iter().max_by_key(|&row| self.view.sweep.rows[row].agents)?;
        self.summary().best_minute_note(row, self.view.sweep.rows[row].makespan()?.mean)
    }

    /// Returns the findings as JSON, for the key `answer.findings`.
    pub(crate) fn findings_json(&self) -> Value {
        self.finding_words().to_json(&self.findings().found())
    }

    /// Returns true if the sweep is one curve over team sizes.
    fn is_one_curve(&self) -> bool {
        self.view.is_along_agents() && self.view.curves.len() == 1
    }

    /// States the main result of the sweep in words, without advice. For a single curve, the text joins the findings
    /// that compare the speedup with the scaling law. Otherwise it compares the largest teams by the metric that the
    /// user asked about.
    pub fn finding(&self) -> Option<String> {
        if self.is_one_curve() {
            let findings = self.findings().found();
            let curve_findings = findings.iter().filter(|finding| is_about_curve(finding));
            let texts: Vec<String> = curve_findings.map(|finding| self.finding_words().text(finding)).collect();
            if !texts.is_empty() {
                return Some(texts.join(" "));
            }
        }
        effect::among_largest(&self.view)
    }

    /// Draws the first panel of the sweep's figure with its title and caption, but only if the sweep is a single curve
    /// that can be compared with a scaling law. The SVG is for a page with the style sheet of sweeps.
    pub fn law_chart(&self, is_narrow: bool) -> Option<String> {
        if !self.is_one_curve() || self.summary().law_rows().next().is_none() {
            return None;
        }
        let [first, _] = self.chart_in_parts(is_narrow);
        first
    }

    /// Draws the chart of the laws for a page with the style sheet of sweeps: its first panel with the title and the
    /// caption, and then its other panels.
    #[doc(hidden)]
    pub fn chart_in_parts(&self, is_narrow: bool) -> [Option<String>; 2] {
        let Some([first, others]) = charts::split_law_chart(self.summary(), self.measurements()) else {
            return [None, None];
        };
        let is_file = false;
        [self.with_proviso(first), Some(others)].map(|figure| figure?.draw(is_narrow, is_file))
    }

    /// Returns what the screen says about the laws, and its findings, each with its remedies.
    #[doc(hidden)]
    pub fn finding_texts(&self) -> Vec<String> {
        let (laws, findings) = self.laws_and_findings(false);
        laws.iter().flat_map(VerdictTable::sentences).chain(findings.iter().map(ToldFinding::joined)).collect()
    }

    /// Returns the sentences with which the screen opens: the answer with its `additions`, and what was simulated.
    pub(crate) fn opening(&self, additions: &Headline) -> Vec<String> {
        let screen = self.parts(Detail::terminal(TERMINAL_WIDTH));
        [screen.answer.merged(additions).into_lines(), screen.job, screen.simulated].concat()
    }

    /// Returns true if the question is how fast the teams are, which is what the laws are about.
    #[doc(hidden)]
    pub fn is_about_speed(&self) -> bool {
        matches!(self.view.advice.metric.as_str(), "makespan_s" | "speedup")
    }

    /// Builds a chart with a panel for each law and a panel for cost. The caller renders the chart.
    pub(crate) fn law_panel_chart(&self) -> Option<PanelChart> {
        self.with_proviso(charts::law_panel_chart(self.summary(), self.measurements())?)
    }

    fn measurements(&self) -> Option<charts::Measurements<'_>> {
        Some(charts::Measurements {
            sweep: self.view.sweep,
            comparison: self.findings().measured.as_ref()?,
            is_contradiction: self.findings().verdict_basis() == Some(VerdictBasis::Contradicted),
        })
    }

    /// Adds the warnings to a chart, and says in its title if it is only a guess.
    /// Returns `None` if the laws must not be shown.
    fn with_proviso(&self, mut chart: PanelChart) -> Option<PanelChart> {
        self.findings().verdict_basis()?;
        if let Some(title) = self.title_with_advice() {
            chart.title = title;
        }
        if matches!(self.findings().focus.subject, Subject::Session { .. }) {
            chart.title.push_str(" (a guess from one recorded run)");
        }
        warnings::add_to_caption(&self.view, &mut chart);
        Some(chart)
    }

    /// Returns true if each further agent only adds work, so that the headline gives costs and no advice.
    pub(in crate::report) fn adds_only_work(&self) -> bool {
        let [row] = self.view.starred_rows()[..] else { return false };
        headline::adds_only_work(&self.view, row)
    }

    /// Returns the title of the chart of a single curve, if the simulation alone advises one of its teams.
    fn title_with_advice(&self) -> Option<String> {
        let [row] = self.view.starred_rows()[..] else { return None };
        let leads_with_team =
            !headline::loses_to_untried_agent(&self.view, row) && !headline::adds_only_work(&self.view, row);
        if size_reasons::is_plain_advice(&self.view) && leads_with_team { self.title_advising(row) } else { None }
    }

    /// Returns a title that advises a row, if the sweep is a single curve that rests on the simulation alone.
    pub(in crate::report) fn title_advising(&self, row: usize) -> Option<String> {
        let findings = self.findings();
        let is_simulated = findings.measured.is_none() && findings.verdict_basis() == Some(VerdictBasis::Simulated);
        if is_simulated && self.is_one_curve() { charts::title::of_advice(self.summary(), row) } else { None }
    }

    /// Draws the metric that the user asked about over the swept axis, as a self-contained SVG. For a large sweep, it
    /// draws the main picture of the summary instead. Returns `None` if there is nothing to compare.
    pub fn chart(&self) -> Option<String> {
        self.main_chart(false, true)
    }

    /// Draws the main chart for a phone, as HTML for a page that has the style sheet of sweeps.
    pub fn narrow_chart(&self) -> Option<String> {
        self.main_chart(true, false)
    }

    /// Draws the same chart as `chart`, but the SVG is not self-contained: it needs the style sheet of a sweep's page.
    pub(crate) fn figure(&self) -> Option<String> {
        self.main_chart(false, false)
    }

    /// Draws the main chart for wide and for narrow screens. A page shows the version that fits.
    pub(crate) fn page_chart(&self) -> Option<String> {
        Some(format!("<figure>{}</figure>", html::by_width(&self.figure()?, &self.narrow_chart()?)))
    }

    /// Draws the speedups beside Amdahl's or Gustafson's law, as a self-contained SVG. If the single agent never
    /// finishes, there are no speedups, and the main chart takes their place.
    pub(crate) fn speedup_chart(&self) -> Option<String> {
        chart::speedups(&self.view)
            .and_then(|panel| chart::with_caption(&self.view, panel).to_svg(true))
            .or_else(|| self.chart())
    }

    /// Draws a chart for each of several metrics, and the use of time, as a part of a page.
    pub(crate) fn detail_pictures(&self) -> Document {
        details::pictures(&self.view, true)
    }

    /// Draws how the teams use their time, as a part of a page.
    pub(crate) fn time_use_pictures(&self) -> Document {
        details::pictures(&self.view, false)
    }

    /// Returns the curves that a chart over team sizes draws; `None` if the size does not vary.
    pub(in crate::report) fn curves_by_size(&self) -> Option<Vec<StyledCurve<'_>>> {
        self.view.is_along_agents().then(|| chart::styled_curves(&self.view))
    }

    /// Says how many curves such a chart leaves out, if any.
    pub(in crate::report) fn omitted_curves(&self) -> Option<String> {
        chart::omitted_curves(&self.view)
    }

    /// Draws the main chart. `is_narrow` lays it out for a phone, and `is_file` makes the SVG self-contained.
    fn main_chart(&self, is_narrow: bool, is_file: bool) -> Option<String> {
        let overview = self.overview().and_then(|summary| sweep_summary::main_picture(summary, is_narrow, is_file));
        overview.or_else(|| chart::to_svg(&self.view, is_narrow, is_file))
    }

    /// Builds the table of the points, which may be thinned out, or the grid of advice that replaces that table.
    pub fn table(&self) -> Table {
        match self.point_table(false) {
            Some(points) => points.to_table(),
            None => self.grid_of_advice().map_or_default(|grid| grid.table),
        }
    }

    /// Returns the warnings, the verdicts on the laws, all findings, and the remarks.
    pub(crate) fn all_notes(&self) -> Vec<String> {
        let (laws, findings) = self.laws_and_findings(true);
        let mut notes = self.notes_beside_findings();
        notes.extend(laws.iter().flat_map(VerdictTable::sentences));
        notes.extend(findings.iter().flat_map(ToldFinding::lines).map(str::to_owned));
        notes.extend(self.remarks());
        notes.extend(self.tested_assumptions());
        notes.extend(sweep_summary::why_laws_are_untested(self.summary()).map(str::to_owned));
        notes
    }

    /// Returns the notes of the screen other than its findings: a note on the table, the legend, and the warnings.
    #[doc(hidden)]
    pub fn notes_beside_findings(&self) -> Vec<String> {
        // Verbose detail adds the margin of error to the legend of a table of points. A page has room for that.
        let screen = self.parts(Detail { is_verbose: !self.is_summarised(), ..Detail::terminal(TERMINAL_WIDTH) });
        let table_note = if screen.advice.is_some() {
            self.grid_of_advice().map(|grid| format!("The table: {}.", grid.caption))
        } else {
            screen.points.as_ref().and_then(PointGrid::omission)
        };

        let mut notes = Vec::from_iter(table_note);
        let legend = screen.legend.join(" ");
        if !legend.is_empty() {
            notes.push(legend);
        }
        notes.extend(screen.warnings);
        notes
    }

    /// Returns background that is not a finding, such as the checks that found nothing and a hint to try more sizes.
    pub(crate) fn remarks(&self) -> Vec<String> {
        let mut lines = Vec::from_iter(rests_on_line(self.summary()));
        if let Some((row, diagnosis)) = self.findings().diagnosis() {
            let has_other_teams = self.summary().points > 1;
            let team =
                if has_other_teams { format!(" with {}", self.finding_words().point(row)) } else { String::new() };
            lines.extend(causes::without_bottleneck(diagnosis, &team));
        }
        if let Some(hint) = warnings::other_sizes(&self.view)
            && self.larger_teams_line().is_none()
        {
            lines.push(hint);
        }
        lines
    }

    /// Lists the assumptions against which the advice was tested.
    pub(crate) fn tested_assumptions(&self) -> Option<String> {
        tested(self.summary())
    }

    /// Draws the causes of lost time: the ranking of a curve, or else the diagnosed team's own diagnosis.
    pub(crate) fn lost_time_chart(&self) -> Document {
        let mut page = Document::default();
        let Some((row, diagnosis)) = self.findings().diagnosis() else { return page };
        let ranking = self.summary().verdicts.of_row(row).and_then(|curve| self.summary().main_ranking(curve));
        // Among many curves, only the typical one has a ranking, and the rest of the page quotes it.
        let ranking = ranking.or_else(|| self.summary().typical_verdict()?.ranking());
        let (row, diagnosis) = ranking.map_or((row, diagnosis), |ranking| (ranking.row, &ranking.diagnosis));

        if let Some(chart) = causes::picture(diagnosis) {
            page.line(format!("With {}:", self.finding_words().point(row))).markup(chart);
        }
        page
    }

    /// Builds the `Screen`, which holds the parts of the short report. Verbose output includes all findings.
    pub(crate) fn parts(&self, detail: Detail) -> Screen {
        let mut screen = match self.point_table(detail.is_verbose || detail.is_page()) {
            Some(grid) => self.screen_with_points(grid, detail),
            None => self.screen_with_advice_grid(detail),
        };
        match ArchitectureComparison::new(&self.view) {
            Some(comparison) if detail.is_screen() => self.compare_architectures(&mut screen, &comparison),
            _ => (screen.laws, screen.findings) = self.laws_and_findings(detail.is_verbose),
        }
        beyond_log::add_to_legend(&self.view, &mut screen);
        screen
    }

    /// Returns the table of the architectures at the advised size with its legend, if a screen would compare them.
    pub(crate) fn architectures_at_advised_size(&self) -> Option<(Table, Vec<String>)> {
        let (table, mut legend) = ArchitectureComparison::new(&self.view)?.at_one_size(&self.points());
        legend.extend(spending::fastest_of_other_size(&self.view));
        Some((table, legend))
    }

    /// Replaces the table of points by the two tables that compare architectures, and adds the laws and findings.
    fn compare_architectures(&self, screen: &mut Screen, comparison: &ArchitectureComparison<'_>) {
        let (speedups, omission) = comparison.speedups(&self.points());
        screen.points = None;
        screen.comparison = self.architectures_at_advised_size().into_iter().chain([(speedups, Vec::new())]).collect();
        screen.legend =
            self.note_on_search().into_iter().chain(self.notes_on_speedups(false)).chain(omission).collect();

        let curve = comparison.main_curve();
        let laws = VerdictTable::beside_speedups(&self.finding_words(), curve, &comparison.name(curve));
        // The tables already show how the architectures compare.
        let mut found = self.findings().found();
        found.retain(|finding| !matches!(finding.claim, Claim::Choice(_)));
        screen.findings = self.findings_beside(Some(&laws), &found, false);
        screen.laws = Some(laws);
    }

    fn note_on_search(&self) -> Option<String> {
        let findings = self.findings();
        let is_searched = findings.search.covers_gaps && !findings.decision.advised.is_empty();
        is_searched.then(|| advice::SIZES_WERE_SEARCHED.to_owned())
    }

    /// Says what the speedups are measured against, if that is not obvious, and how exact the figures are.
    fn notes_on_speedups(&self, is_detailed: bool) -> Vec<String> {
        let mut notes = Vec::new();
        if self.summary().has_different_baselines() {
            notes.push("Each curve's speedup is over its own baseline.".to_owned());
        } else if self.view.sweep.rows.iter().any(|row| row.over_one_agent) && self.summary().follows_laws() {
            notes.extend(
                unusual_baseline(self.summary()).map(|baseline| format!("Speedups are relative to {baseline}.")),
            );
        }
        notes.extend(columns::describe_precision(&self.view, is_detailed));
        notes
    }

    /// Builds the screen of a sweep that is shown as a table of all or some of its points.
    fn screen_with_points(&self, mut grid: PointGrid, detail: Detail) -> Screen {
        grid.bars = columns::bars(&self.view);
        let points = self.points();
        let mut job_sentences = Vec::from_iter(job_line(self.summary()));
        job_sentences.extend(self.common_figures(&points));
        let job = if job_sentences.is_empty() { Vec::new() } else { vec![job_sentences.join(" ")] };

        // The summary has one part for fixed work, and one part for work that grows with the team.
        let has_fixed_and_scaled_work = self.summary().parts.len() > 1;
        let mark_meaning = if has_fixed_and_scaled_work { "advised; if scaled, by speedup" } else { "advised" };
        let mut legend = points.legend(mark_meaning);
        legend.extend(self.note_on_search());
        let mut simulated = Vec::from_iter(agents_line(self.summary()));
        if detail.is_screen()
            && grid.is_split()
            && ArchitectureComparison::new(&self.view).is_none()
            && let Some(note) = columns::describe_omitted_times(&self.view)
            && let Some(speedups) = points.without_times()
        {
            grid = speedups.fitting().unwrap_or_else(|| speedups.thinned());
            simulated.push(note);
        }
        if grid.has_column("calls") {
            legend.extend(columns::describe_calls(self.sweep()));
        }
        legend.extend(self.notes_on_speedups(detail.is_verbose || detail.is_page()));

        Screen {
            title: self.view.sweep.scenario.clone(),
            answer: self.lines(),
            job,
            simulated,
            points: Some(grid),
            legend,
            warnings: self.warnings(),
            ..Screen::default()
        }
    }

    /// Builds the screen of a sweep with too many points for a table: the summary, with a grid of advice.
    fn screen_with_advice_grid(&self, detail: Detail) -> Screen {
        let mut screen = sweep_summary::screen(self.summary(), self.lines(), detail);
        // For an overview, the screen may shorten the headline, so the caveats of the headline are added as warnings.
        if self.overview().is_some() {
            screen.warnings.extend(provider::limit_line(&self.view));
            screen.warnings.extend(provider::retries_line(&self.view));
            screen.warnings.extend(provider::avoided_losses_line(&self.view));
            screen.warnings.extend(sentences(&self.findings().doubts));
            screen.warnings.extend(outcome::correction_note(self.view.advice.outcomes.iter().flatten()));
        }
        screen.warnings.extend(warnings::warnings(&self.view));
        let summary = self.summary();
        let has_fixed_curves_only =
            summary.verdicts.judged().next().is_some() && !summary.parts.iter().any(|part| part.is_scaled);
        if !detail.is_verbose && has_fixed_curves_only && summary.can_scale {
            screen.closing.push("--axis scaling=fixed,scaled also tests Gustafson's law.".to_owned());
        }
        if detail.is_screen() && !detail.has_page && !summary.verdicts.are_few() {
            let curves = number::count(summary.verdicts.curves.len() as u64);
            screen.closing.push(format!("To explore all {curves} curves, add --html curves.html."));
        }
        screen
    }

    /// Returns true if a grid of advice replaces the points.
    pub(crate) fn is_summarised(&self) -> bool {
        self.point_table(false).is_none()
    }

    /// Returns the advice on rows that share their conditions, in one sentence.
    pub(crate) fn advice_on(&self, rows: &[usize]) -> Option<String> {
        if let Some(line) = advice::of_policy(&self.findings().decision.policy, self.view.terms()) {
            return Some(line);
        }
        if self.summary().ranks_by_rate() {
            let advised = self.view.advised_rows().into_iter().find(|row| rows.contains(row))?;
            return Some(headline::advice_by_work_rate(&self.view, advised));
        }
        let choice = self.view.advice.choice(rows);
        headline::for_group(&self.view, rows, choice).into_lines().into_iter().next()
    }

    /// Returns the team that the headline names under each condition, with the other teams that tie with it. If shared
    /// slots are swept, their advice includes the concurrency.
    pub(crate) fn chosen_rows(&self) -> Vec<AdvisedRow> {
        if !self.advised_slots.is_empty() {
            return self.advised_slots.iter().copied().map(AdvisedRow::imposed).collect();
        }

        let findings = self.findings();
        let mut chosen = findings.decision.advised.clone();
        // The JSON of a pool lists a row without rivals as advised, and the same script has to read a table with conflicts.
        if chosen.is_empty() && findings.rates().is_some_and(|rates| rates.job.is_table()) {
            let unrivalled = findings.decision.by_settings.iter().filter(|(rows, _)| rows.len() == 1);
            chosen.extend(unrivalled.filter_map(|(_, row)| row.map(AdvisedRow::imposed)));
        }
        chosen.retain(|advised| !self.summary().is_open(advised.row));
        for AdvisedRow { row, ties, .. } in &mut chosen {
            // One agent is the same team under every architecture.
            ties.retain(|&tie| self.view.team(tie) != self.view.team(*row));
        }
        chosen
    }

    /// Returns the rows that the table marks as advised.
    pub(crate) fn marked_rows(&self) -> Vec<usize> {
        if self.advised_slots.is_empty() { self.view.starred_rows() } else { self.advised_slots.clone() }
    }

    /// Returns each selection under a deadline or a budget that has found no team, with the sentence that says so.
    pub(crate) fn missed_limits(&self) -> Vec<(&OptimalResult, String)> {
        let contests = searched::limited_contests(&self.view);
        let missed: Vec<_> = contests.iter().filter(|contest| contest.selection.result.advised().is_none()).collect();
        let rows: Vec<usize> = missed.iter().map(|contest| contest.rows[0]).collect();

        let mut sentences = Vec::new();
        for contest in &missed {
            let words = searched::selection_words(&self.view, contest);
            // If a team is advised under another condition, the sentence must say where there is none.
            let sentence = if missed.len() < contests.len() {
                words.none_shown(&searched::conditions_of(&self.view, &rows))
            } else {
                words.why_no_team()
            };
            sentences.push((&contest.selection.result, sentence));
        }
        sentences
    }
}

fn is_about_curve(finding: &Finding) -> bool {
    matches!(finding.claim, Claim::LawHolds { .. } | Claim::LawBeaten { .. } | Claim::Ceiling(_) | Claim::Slower { .. })
}

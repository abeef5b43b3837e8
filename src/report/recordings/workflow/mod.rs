//! The answer to a sweep of a workflow, in the terms of its framework: concurrency, requests, roles and items.
//!
//! The submodules each word one topic. [`WorkflowReport`] assembles their text, tables and charts for the terminal, for
//! a page, and as JSON or CSV.
//!
//! A "point" or "row" is one simulated setting of the sweep. A "step" is a model call, tool or other part of a request,
//! and a "change" is a suggested edit to the workflow that was simulated alone.

mod alternative;
mod application;
mod capacity;
mod chart;
mod data;
mod doubt;
mod graph_warnings;
mod headline;
mod load;
mod notes;
mod paths;
pub(super) mod pool;
pub(super) mod pool_caveats;
mod recovery;
mod remarks;
mod sameness;
mod servers;
mod slots;
mod steps;
mod suggestions;
mod table;

use serde_json::Value;

pub(crate) use self::capacity::CapacityReport;
pub(crate) use self::doubt::speed_doubt;
use self::headline::WorkflowWording;
pub(crate) use self::load::{bottleneck_name, name_slots};
use crate::experiment::doubts::sentences;
use crate::prediction::answer::Findings;
use crate::prediction::what_if::WorkflowSweep;
use crate::problem::Note;
use crate::report::document::{Detail, Document, Headline, TableFit};
use crate::report::footer;
use crate::report::measured::advice::overruling;
use crate::report::recordings::application::recorded_figures;
use crate::report::recordings::program_steps;
use crate::report::render::chart::panel_chart::PanelChart;
use crate::report::render::table::Table;
use crate::report::sweeps::rows::Series;
use crate::report::sweeps::screen::Screen;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::sweep_answer::explorer::Explorer;
use crate::report::wording::assumptions;
use crate::report::wording::causes;
use crate::report::wording::findings::ToldFinding;
use crate::report::wording::job::rate_limit_line;
use crate::report::wording::ledger;
use crate::trace::ledger::Ledger;

/// The maximum number of steps, and of changes to try, on a screen.
const MAX_ROWS: usize = 6;
const CHART_TITLE: &str = "Time of a request";
/// The code of the doubt that a resource cannot keep up.
const OVERLOADED_SLOTS: &str = "overloaded_slots";

pub(crate) struct WorkflowReport {
    pub(crate) answer: WorkflowSweep,
    pub(crate) command: String,
    /// The advice from measurements, if they contradict the simulation.
    measured_advice: Option<Vec<String>>,
}

impl WorkflowReport {
    pub(crate) fn new(mut answer: WorkflowSweep, findings: &Findings, command: String) -> WorkflowReport {
        answer.widest_measured = findings.measured.as_ref().and_then(|measured| {
            let rows = &answer.result.rows;
            measured.rows.keys().map(|&row| rows[row].agents).max()
        });

        WorkflowReport { measured_advice: overruling(&answer.result, findings), answer, command }
    }

    fn wording(&self) -> WorkflowWording<'_> {
        WorkflowWording { answer: &self.answer, measured_advice: self.measured_advice.as_deref() }
    }

    /// Returns the advice, or the reason why there is none, and what qualifies it.
    pub(crate) fn headline(&self) -> Headline {
        self.wording().headline()
    }

    /// Returns the advice for the rows of one curve.
    pub(crate) fn advice(&self, curve: &[usize], advised: Option<usize>) -> String {
        self.wording().advice(curve, advised)
    }

    /// Returns the "if" clause that opens the advice when the steps are only guessed to be independent.
    pub(crate) fn condition(&self) -> Option<String> {
        graph_warnings::independence_clause(&self.answer).or_else(|| alternative::condition(&self.answer))
    }

    /// Returns the warning that the times are not those of the steady state.
    pub(crate) fn steady_state_warning(&self) -> Option<Note> {
        load::steady_state_warning(&self.answer)
    }

    /// Returns the reasons to doubt the figures.
    pub(crate) fn doubts(&self) -> Vec<Note> {
        let answer = &self.answer;
        let guess = graph_warnings::independence_clause(answer)
            .map(|if_clause| format!("{if_clause}, these figures hold; that is a guess."));
        // Each function returns the sentence for its kind of doubt, or `None` if that doubt does not apply.
        let candidates = [
            ("unfinished_program", pool_caveats::unfinished_warning(answer)),
            ("unreproduced", doubt::unreproduced_sentence(answer)),
            ("growing_work", pool_caveats::growing_work_warning(answer)),
            ("shared_server", servers::unknown_sharing_sentence(answer)),
            (OVERLOADED_SLOTS, load::describe_overload(answer)),
            ("rare_step", paths::describe_rare_step(answer)),
            ("guessed_fan_out", guess),
            ("assumed_independence", if answer.pool().is_some() { alternative::sentence(answer) } else { None }),
            ("hidden_retries", pool::describe_hidden_limit(answer)),
            ("unknown_order", doubt::unknown_order_sentence(answer)),
            (doubt::stamps_kind(answer), doubt::stamps_sentence(answer)),
            ("unknown_speed", doubt::speed_sentence(answer)),
            ("guessed_order", graph_warnings::guessed_order_sentence(answer)),
        ];

        let mut doubts = Vec::new();
        for (kind, text) in candidates {
            if let Some(text) = text {
                doubts.push(Note::doubt(kind, "time", text));
            }
        }
        for text in graph_warnings::wait_warnings(answer) {
            doubts.push(Note::doubt("recorded_waits", "time", text));
        }
        doubts
    }

    /// Adds the figures of a workflow to the JSON of its sweep.
    pub(crate) fn extend_json(&self, document: &mut Value) {
        data::extend_json(document, &self.answer);
        steps::extend_json(document, &self.answer);
        slots::extend_json(document, &self.answer);
        graph_warnings::extend_json(document, &self.answer);
        if !self.answer.program_steps.0.is_empty() {
            document["program_steps"] = program_steps::to_json(&self.answer.program_steps);
        }
        document["assumptions"] = self.method().into();
    }

    /// Returns the lines on what was recorded, what is assumed, and which roles can be changed.
    fn method(&self) -> Vec<String> {
        let answer = &self.answer;
        let mut lines = Vec::new();
        lines.extend(notes::describe_recording(answer));
        lines.extend(pool::describe_limits(answer));
        lines.extend(answer.ledger.as_ref().and_then(|rows| ledger::line(rows, Detail::MARKDOWN)));
        lines.extend(notes::basis(answer).into_lines());
        lines.extend(notes::list_roles(answer));
        lines
    }

    /// Builds the chart of `curve.svg`, which the page shows too.
    pub(crate) fn panel_chart(&self, sweep: &SweepAnswer<'_>) -> Option<PanelChart> {
        // The figure describes an overload itself.
        let mut doubts = self.doubts();
        doubts.retain(|doubt| doubt.code() != OVERLOADED_SLOTS);
        chart::build(&self.answer, sweep, sentences(&doubts))
    }

    /// Returns the tables of the steps and of the changes to try, with their captions. Unless `shows_everything` is
    /// true, the tables are shortened, and the steps may be left out.
    fn document_tables(&self, shows_everything: bool) -> Vec<(String, Table, TableFit)> {
        let max_rows = if shows_everything { usize::MAX } else { MAX_ROWS };
        let shows_steps = shows_everything || steps::are_on_screen(&self.answer);

        let mut tables = Vec::new();
        if let Some(table) = program_steps::table(&self.answer.program_steps, max_rows) {
            tables.push(("Steps of the recorded run:".to_owned(), table, TableFit::Wrap));
        } else if shows_steps && let Some((caption, table)) = steps::table(&self.answer, max_rows) {
            let caption = match steps::legend(&self.answer) {
                Some(legend) => format!("{caption}. {legend}"),
                None => format!("{caption}:"),
            };
            tables.push((caption, table, TableFit::Wrap));
        }
        if !self.answer.is_unreproduced()
            && let Some((caption, table)) = suggestions::table(&self.answer, max_rows)
        {
            tables.push((format!("{caption}:"), table, TableFit::DropQuietly(vec!["setting", "time", "effect"])));
        }
        tables
    }

    /// Builds the report for a terminal, Markdown or a page. A screen shows only the tables that add to the headline.
    pub(crate) fn document(&self, sweep: &SweepAnswer<'_>, detail: Detail) -> Document {
        let answer = &self.answer;
        if let Some(rows) = answer.ledger.as_ref().filter(|rows| rows.lacks_requests()) {
            return self.document_without_requests(rows, detail);
        }

        let basis = notes::basis(answer);
        let mut document = self.screen(sweep, detail, basis.lines).document(detail);
        self.add_closing(&mut document, sweep, basis.assumed, detail);
        document
    }

    /// Builds the page of a sweep around its explorer; `None` if it gets none. `command` repeats the sweep.
    pub(crate) fn explorer_page(&self, sweep: &SweepAnswer<'_>, command: Option<&str>) -> Option<Document> {
        let answer = &self.answer;
        if answer.ledger.as_ref().is_some_and(Ledger::lacks_requests) {
            return None;
        }
        let points = table::points(answer, sweep.findings());
        let explorer = Explorer::for_workflow(sweep, points, &|curve, advised| self.advice(curve, advised), command)?;

        let basis = notes::basis(answer);
        let screen = self.screen(sweep, Detail::PAGE, basis.lines);
        let mut page = explorer.page(answer.result.question.as_deref(), screen, Document::default());
        self.add_closing(&mut page, sweep, basis.assumed, Detail::PAGE);
        Some(page)
    }

    /// Adds what follows the screen: what was `assumed`, a hint, the pictures of a page, and the footer.
    fn add_closing(&self, document: &mut Document, sweep: &SweepAnswer<'_>, assumed: Option<String>, detail: Detail) {
        // The `assumptions` module finds this list by its label, and adds the defaults that affect the answer.
        if let Some(assumed) = assumed {
            document.list(assumptions::LABEL, &[assumed]);
        }
        self.add_hint_on_changes(document, detail);
        if detail.is_page() {
            self.add_figures(document, sweep);
        }
        document.footer(&footer(self.answer.result.seed, &self.command));
    }

    /// Builds the report on a log whose calls are not tied to requests. Its simulation is not shown.
    fn document_without_requests(&self, rows: &Ledger, detail: Detail) -> Document {
        let [cause, ways_on @ ..] = ledger::WITHOUT_REQUESTS;
        let mut document = Document::titled(self.answer.result.scenario.clone());
        document
            .wrapped_headline([format!("No advice. {cause}")].into_iter().chain(alternative::sentence(&self.answer)))
            .gap();
        document.paragraphs(ledger::line(rows, detail)).lines(ways_on).end_section();
        document.footer(&footer(self.answer.result.seed, &self.command));
        document
    }

    /// Collects the main part of the document: the headline, the tables, the findings and the `closing` lines.
    fn screen(&self, sweep: &SweepAnswer<'_>, detail: Detail, closing: Vec<String>) -> Screen {
        let answer = &self.answer;
        let shows_everything = detail.is_verbose || detail.is_page();

        let headline = self.wording().parts();
        let mut job_lines = headline.current_state;
        job_lines.extend(notes::describe_recording(answer).or_else(|| notes::describe_job(answer)));
        job_lines.extend(pool::describe_limits(answer));
        if answer.states_limits && answer.recorded.is_some() {
            job_lines.extend(rate_limit_line(sweep.summary()));
        }
        let (laws, findings) = sweep.laws_and_findings(detail.is_verbose);
        job_lines.extend(answer.ledger.as_ref().and_then(|rows| ledger::line(rows, detail)));
        let mut screen = Screen {
            title: answer.result.scenario.clone(),
            answer: headline.opening,
            job: job_lines,
            tables: self.document_tables(shows_everything),
            warnings: headline.caveats,
            laws,
            findings,
            closing,
            ..Screen::default()
        };

        if shows_everything || self.needs_points_table() {
            let points = table::points(answer, sweep.findings());
            screen.legend = table::legend(answer, sweep.findings(), &points);
            screen.points = Some(if shows_everything {
                points.whole()
            } else if let Some(grid) = table::doublings_of_pool(answer, &points) {
                grid
            } else {
                points.fitting().unwrap_or_else(|| points.thinned())
            });
        }

        if screen.points.as_ref().is_some_and(|points| !points.marks_teams_beyond_log()) {
            screen.legend.extend(pool::sizes_beyond_log(answer));
        }

        // The tables of the steps and of the changes already rank the roles.
        if !steps::are_on_screen(answer) && !self.has_suggested_changes() && !answer.is_unreproduced() {
            screen.findings.extend(self.rank_roles());
        }
        screen
    }

    /// Returns true if the table of changes to try has at least one row.
    fn has_suggested_changes(&self) -> bool {
        suggestions::table(&self.answer, 1).is_some()
    }

    /// Tells the user how to end an overload, how to change a step, or which roles can be changed. A screen that
    /// already suggests changes does not list the roles.
    fn add_hint_on_changes(&self, document: &mut Document, detail: Detail) {
        if let Some(hint) = load::suggest_slots(&self.answer) {
            document.paragraphs([hint]);
            return;
        }
        if steps::are_on_screen(&self.answer) {
            document.paragraphs(steps::hint(&self.answer));
            return;
        }
        let is_screen_with_suggestions = detail.is_screen() && self.has_suggested_changes();
        if !is_screen_with_suggestions {
            document.paragraphs(notes::list_roles(&self.answer));
        }
    }

    /// Returns true if the table of the simulated points tells more than the rest of the screen.
    fn needs_points_table(&self) -> bool {
        let answer = &self.answer;
        let is_described_elsewhere =
            answer.rows.len() <= 1 && (application::summarised_row(answer).is_some() || steps::are_on_screen(answer));
        // The table hides the time and the cost of an overloaded row, so one curve of such rows would be blank.
        let has_figures = answer.curves.len() > 1 || answer.rows.iter().any(|row| !row.is_overloaded());
        !is_described_elsewhere && has_figures
    }

    /// Returns true if a row without load is judged by the p95 of its requests.
    fn is_judged_by_p95(&self) -> bool {
        self.answer.rows.iter().any(|row| row.has_percentiles && row.rate.is_none())
    }

    /// Ranks the roles by their effect on the mean time. Such a ranking does not explain a p95, and is then left out.
    fn rank_roles(&self) -> Option<ToldFinding> {
        if self.is_judged_by_p95() {
            return None;
        }
        let text = causes::roles_at(self.answer.diagnosis.as_ref()?, &load::diagnosed_point(&self.answer))?;
        Some(ToldFinding { text, remedies: Vec::new() })
    }

    /// Adds the pictures of a page: the recording, the chart of times, and the causes of the time.
    fn add_figures(&self, document: &mut Document, sweep: &SweepAnswer<'_>) {
        for (heading, chart) in recorded_figures(&self.answer.workflow) {
            document.figure(&heading, &chart);
        }
        if !steps::replaces_points_table(&self.answer) {
            let title = if sweep.law_panel_chart().is_some() {
                "Speedup and the laws"
            } else if self.answer.pool().is_some() {
                "Time of the job"
            } else {
                CHART_TITLE
            };
            document.main_figure(title, &self.panel_chart(sweep).map_or_default(|chart| chart.to_html()));
        }

        document.figure("What each change would save", &self.causes_picture().unwrap_or_default());
    }

    /// Draws the causes of the time. If rows are judged by their p95, the picture needs at least one main cause.
    fn causes_picture(&self) -> Option<String> {
        let diagnosis = self.answer.diagnosis.as_ref()?;
        if self.is_judged_by_p95() && diagnosis.main_causes().next().is_none() {
            return None;
        }
        // The bars show the figures of the table of changes to try, if that table is about the diagnosed row.
        let is_same_row = self.answer.row_of_savings() == self.answer.focus_row();
        let savings = if is_same_row { suggestions::savings_of_halving(&self.answer) } else { Vec::new() };
        causes::picture_at(diagnosis, &load::diagnosed_point(&self.answer), savings)
    }

    pub(crate) fn columns(&self, decided: &SweepAnswer<'_>) -> Vec<Series> {
        data::columns(&self.answer, decided)
    }
}

//! A sweep as a self-contained HTML page: the verdict, pictures, all points, the assumptions and the command.
//!
//! It opens with the same screen as a terminal. The sections that follow exist only on a page.

mod contents;
mod facets;
mod points;
mod provenance;
mod words;

use serde_json::{Value, json};

use crate::engine::Digest;
use crate::experiment::SweepResult;
use crate::experiment::scenario_notes::unmodelled_effect;
use crate::experiment::summary::SweepSummary;
use crate::report::VERSION;
use crate::report::answer::data;
use crate::report::document::{Detail, Document};
use crate::report::render::chart::shares;
use crate::report::render::html;
use crate::report::render::table::{TERMINAL_WIDTH, Table};
use crate::report::render::xml::escaped;
use crate::report::sweeps::screen::Screen;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::sweep_page::contents::Section;
use crate::report::sweeps::sweep_page::facets::Layout;
pub use crate::report::sweeps::sweep_page::provenance::Provenance;
pub(crate) use crate::report::sweeps::sweep_page::words::missing;
use crate::report::sweeps::sweep_summary;
use crate::report::wording::findings::ToldFinding;
use crate::report::wording::{causes, grounds};

#[doc(hidden)]
pub use crate::compat::paths::report_sweep_page::*;

/// The largest number of rows in a short table.
const MOST_SHOWN: usize = 40;

/// Returns the style sheet of [`SweepReport::pictures`] and [`SweepReport::points`].
pub fn style() -> String {
    html::style()
}

/// A sweep and its origin.
pub struct SweepReport<'a> {
    /// The rows. An unfinished sweep has only those that are available.
    pub sweep: &'a SweepResult,
    /// Origin of the sweep.
    pub origin: Provenance,
}

impl SweepReport<'_> {
    /// Returns a summary: the advice, the verdicts on the curves, the endings of runs, and missing points.
    pub fn verdict(&self) -> Vec<String> {
        self.verdict_of(&SweepAnswer::without_diagnosis(self.sweep))
    }

    /// Returns the `verdict`, given the answer to the sweep.
    pub(crate) fn verdict_of(&self, answer: &SweepAnswer<'_>) -> Vec<String> {
        let mut lines = [answer.headline(), answer.all_notes()].concat();
        lines.push(self.endings());
        let missing_points_note = words::missing(self.sweep, &self.origin);
        if !missing_points_note.is_empty() {
            lines.push(missing_points_note);
        }
        lines
    }

    /// Counts the points and how their runs ended.
    pub(crate) fn endings(&self) -> String {
        words::endings(self.sweep, &Layout::of(self.sweep))
    }

    /// Builds a table with the best team under each combination of the other settings.
    pub fn table(&self) -> Table {
        self.table_of(&SweepAnswer::without_diagnosis(self.sweep))
    }

    pub(crate) fn table_of(&self, answer: &SweepAnswer<'_>) -> Table {
        points::facets(self.sweep, answer.findings(), &Layout::of(self.sweep))
    }

    /// Builds [`Self::table`] for a terminal; `None` if it has one row, nothing to compare, or too many rows.
    pub fn short_table(&self) -> Option<Table> {
        let table = self.table();
        let is_short = (2..=MOST_SHOWN).contains(&table.rows().len());
        (is_short && !Layout::of(self.sweep).is_scattered()).then_some(table)
    }

    /// Returns the document for programs.
    pub fn to_json(&self) -> Value {
        let answer = SweepAnswer::without_diagnosis(self.sweep);
        self.json_of(&answer, &self.verdict_of(&answer))
    }

    pub(crate) fn json_of(&self, answer: &SweepAnswer<'_>, verdict: &[String]) -> Value {
        let counts = words::Counts::of(self.sweep.rows.iter());
        json!({
            "scenario": self.sweep.scenario,
            "verdict": verdict,
            "points": self.sweep.rows.len(),
            "of_points": self.origin.points,
            "missing_shards": self.origin.missing_shards.as_ref().map(|(shards, _)| shards),
            "runs": counts.runs,
            "completed": counts.completed,
            "stalled": counts.stalled,
            "timed_out": counts.timed_out,
            "plan": self.origin.plan,
            "digest": self.digest().to_string(),
            "best": self.table_of(answer).to_json(),
            "answer": data::advised(answer),
            "summary": data::summary(answer),
        })
    }

    /// Returns the pictures of all points with their legends, as a part of an HTML page.
    pub fn pictures(&self) -> String {
        pictures(self.sweep)
    }

    /// Returns the table of the points, as a part of an HTML page.
    pub fn points(&self) -> String {
        let (table, has_all_points) = points::points(self.sweep);
        html::table(&table, &points::caption(self.sweep, has_all_points))
    }

    /// Returns a digest of all runs of all points.
    pub fn digest(&self) -> Digest {
        let mut digest = Digest::default();
        for row in &self.sweep.rows {
            digest.add(row.digest.value());
        }
        digest
    }

    /// Returns the page.
    pub fn to_html(&self) -> String {
        self.html_of(&SweepAnswer::without_diagnosis(self.sweep))
    }

    /// Returns the page, given the answer to the sweep.
    pub(crate) fn html_of(&self, answer: &SweepAnswer<'_>) -> String {
        let mut page = Document::titled(&self.sweep.scenario);
        page.markup(shares::patterns()).paragraphs(&self.sweep.question).warning(&missing(self.sweep, &self.origin));
        add_answer(&mut page, answer);
        page.line(self.endings()).markup(contents::with_list(&self.sections(answer))).to_html()
    }

    /// Returns the sections that follow the answer. A large sweep gets no detailed pictures, and a narrower table.
    fn sections(&self, answer: &SweepAnswer<'_>) -> Vec<Section> {
        let sweep = self.sweep;
        let is_large = answer.overview().is_some();

        let mut sections = summary_sections(answer.summary());
        if is_large {
            let (table, has_all_points) = points::in_short(sweep);
            let title = if has_all_points { "All points".to_owned() } else { points::caption(sweep, false) };
            sections.push(Section::open("Points", html::folded(&title, &table)));
        } else {
            if let Some(bars) = answer.lost_time_chart() {
                sections.push(Section::open(causes::HEADING, bars + "\n"));
            }
            sections.push(Section::open("Details", answer.detail_pictures()));
            sections.push(Section { is_sheet: true, ..Section::open("Points", self.points()) });
        }

        let assumptions = Document::default().list("", &words::list_assumptions(sweep, &self.origin)).to_fragment();
        sections.push(Section { is_folded: is_large, ..Section::open("What was assumed", assumptions) });
        sections.push(Section::open("How to repeat it", self.how_to_repeat()));
        sections
    }

    /// Lists the command, the seed, the version and the digests that are needed to repeat the sweep.
    fn how_to_repeat(&self) -> String {
        let Provenance { plan, brooks, command, in_folder, .. } = &self.origin;
        let this_page = if *in_folder { "<dt>this page</dt><dd><code>brooks report DIR</code></dd>" } else { "" };
        let sweep_command = match command {
            Some(command) if *in_folder => format!("<code>{} -o DIR</code>", escaped(command)),
            Some(command) => format!("<code>{}</code>", escaped(command)),
            None => "not kept in this folder: it was written by an earlier version".to_owned(),
        };
        let version = if brooks == VERSION {
            format!("brooks {}", escaped(VERSION))
        } else {
            format!("brooks {}; this page by brooks {}", escaped(brooks), escaped(VERSION))
        };

        let seed = self.sweep.seed;
        let plan = escaped(plan);
        let digest = self.digest();
        format!(
            "<dl><dt>the sweep</dt><dd>{sweep_command}</dd>{this_page}\
             <dt>seed</dt><dd>{seed}</dd>\
             <dt>version</dt><dd>{version}</dd>\
             <dt>plan</dt><dd><code>{plan}</code> (scenario, axes, runs, seed, files)</dd>\
             <dt>digest</dt><dd><code>{digest}</code> (of all runs of all points; the same command gives the same)</dd>\
             </dl>\n"
        )
    }
}

/// Adds the screen of the sweep with its main pictures, and the findings for which a screen has no room.
fn add_answer(page: &mut Document, answer: &SweepAnswer<'_>) {
    let is_summarised = answer.is_summarised();
    let mut screen = answer.parts(if is_summarised { Detail::terminal(TERMINAL_WIDTH) } else { Detail::PAGE });
    if is_summarised {
        screen.legend = Vec::from_iter(sweep_summary::largest_team(answer.summary()));
    }
    let details = further_details(answer, &screen);

    let laws = answer.law_figure().map(|figure| figure.to_html()).unwrap_or_default();
    let chart = if answer.overview().is_some() { None } else { answer.figure() };
    let chart = chart.map(|chart| format!("<figure>{chart}</figure>")).unwrap_or_default();
    // The figure of the laws comes first, unless the user has asked about something other than speed.
    if answer.is_about_speed() || answer.overview().is_some() {
        add_screen(page, screen, laws + &chart);
    } else {
        add_screen(page, screen, chart);
        page.markup(laws);
    }

    let sweep = answer.sweep();
    page.paragraphs(sweep.rows.iter().find_map(|row| unmodelled_effect(sweep.architecture(row))));
    page.folded_list("More findings, and counts over all curves", &details);
}

/// Adds a screen, with the pictures below its answer. The grid of advice and the hints on seeing more are left out,
/// because the sections of the page show all that.
fn add_screen(page: &mut Document, screen: Screen, pictures: String) {
    page.wrapped_headline(&screen.answer).markup(pictures);
    page.append(Screen { answer: Vec::new(), advice: None, closing: Vec::new(), ..screen }.document(Detail::PAGE));
}

/// Returns the findings and headline sentences that are not on the `screen`, followed by background remarks.
fn further_details(answer: &SweepAnswer<'_>, screen: &Screen) -> Vec<String> {
    let mut shown: Vec<String> = screen.findings.iter().map(ToldFinding::joined).collect();
    shown.extend_from_slice(&screen.answer);

    let mut details: Vec<String> = answer.told(usize::MAX).iter().map(ToldFinding::joined).collect();
    details.extend(answer.headline());
    details.retain(|line| !shown.contains(line));

    details.extend(answer.remarks_and_curve_shapes());
    let with_meaning = true;
    details.extend(sweep_summary::law_lines(answer.summary(), with_meaning));
    details.extend(answer.tested_assumptions());
    details
}

/// Returns the page of a sweep whose rows were too many to keep. `footer` has its seed and command.
pub(crate) fn summary_page(scenario: &str, summary: &SweepSummary, footer: &str) -> String {
    let advice = sweep_summary::headline(summary);
    let mut screen = sweep_summary::screen(summary, &advice, Detail::terminal(TERMINAL_WIDTH));
    (screen.laws, screen.findings) = sweep_summary::laws_and_findings(summary);
    let laws = sweep_summary::law_figure(summary, &|_| None).map(|figure| figure.to_html());
    let details = [advice, grounds::lines(summary), sweep_summary::law_lines(summary, true)].concat();

    let mut page = Document::titled(scenario);
    page.markup(shares::patterns());
    add_screen(&mut page, screen, laws.unwrap_or_default());
    page.folded_list("Counts over all conditions and curves", &details);
    page.markup(contents::with_list(&summary_sections(summary))).footer(footer).to_html()
}

/// Returns the sections on the summary. For a large sweep, only the first one is unfolded.
fn summary_sections(summary: &SweepSummary) -> Vec<Section> {
    let sections = sweep_summary::sections(summary).into_iter().enumerate();
    sections
        .map(|(index, (heading, html))| Section {
            is_folded: summary.needs_overview && index > 0,
            ..Section::open(heading, html)
        })
        .collect()
}

/// Returns the pictures of all points with their legends, as a part of a page.
pub fn pictures(sweep: &SweepResult) -> String {
    let answer = SweepAnswer::without_diagnosis(sweep);
    let pictures = match answer.overview() {
        Some(summary) => contents::without_list(&summary_sections(summary)),
        None => answer.detail_pictures(),
    };
    shares::patterns() + &pictures
}

#[cfg(test)]
mod tests;

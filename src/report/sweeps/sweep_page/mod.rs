//! A sweep as a self-contained HTML page: the verdict, pictures, all points, the assumptions and the command.
//!
//! It opens with the same screen as a terminal. Its first sections are those of `-v`, with pictures.

mod facets;
mod points;
mod provenance;
mod words;

use serde_json::{Value, json};

use crate::engine::Digest;
use crate::experiment::SweepResult;
use crate::experiment::advice::Focus;
use crate::experiment::scenario_notes::unmodelled_effect;
use crate::report::VERSION;
use crate::report::answer::data;
use crate::report::document::{Detail, Document, Section};
use crate::report::render::chart::shares;
use crate::report::render::html;
use crate::report::render::table::{TERMINAL_WIDTH, Table};
use crate::report::sweeps::screen::Screen;
use crate::report::sweeps::sweep_answer::SweepAnswer;
pub(crate) use crate::report::sweeps::sweep_page::facets::Layout;
pub use crate::report::sweeps::sweep_page::provenance::Provenance;
pub(crate) use crate::report::sweeps::sweep_page::words::{endings, missing};
use crate::report::sweeps::sweep_summary;
use crate::report::wording::causes;
use crate::report::wording::findings::ToldFinding;

#[doc(hidden)]
pub use crate::compat::paths::report_sweep_page::*;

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
    pub(crate) fn verdict_of(&self, answer: &SweepAnswer<'_>) -> Vec<String> {
        let mut lines = [answer.headline(), answer.all_notes()].concat();
        lines.push(endings(self.sweep));
        let missing_points_note = words::missing(self.sweep, &self.origin);
        if !missing_points_note.is_empty() {
            lines.push(missing_points_note);
        }
        lines
    }

    /// Builds a table with the best team under each combination of the other settings.
    pub(crate) fn table_of(&self, answer: &SweepAnswer<'_>) -> Table {
        points::facets(self.sweep, answer, &Layout::of(self.sweep))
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
        points::points(self.sweep, &Focus::default()).to_fragment()
    }

    /// Like [`points`](Self::points), and marks the teams that `answer` knows to be overloaded.
    #[doc(hidden)]
    pub fn points_of(&self, answer: &SweepAnswer<'_>) -> String {
        points::points(self.sweep, &answer.findings().focus).to_fragment()
    }

    /// Returns a digest of all runs of all points.
    pub fn digest(&self) -> Digest {
        let mut digest = Digest::default();
        for row in &self.sweep.rows {
            digest.add(row.digest.value());
        }
        digest
    }

    /// Returns the page, given the answer to the sweep.
    pub(crate) fn page_of(&self, answer: &SweepAnswer<'_>) -> Document {
        let mut page = Document::titled(&self.sweep.scenario);
        page.markup(shares::patterns()).paragraphs(&self.sweep.question).warning(&missing(self.sweep, &self.origin));
        add_answer(&mut page, answer);

        let sections = self.sections(answer);
        page.line(endings(self.sweep)).contents(&sections).sections(sections, Detail::PAGE);
        page
    }

    /// Returns the sections that follow the answer. A large sweep gets no detailed pictures, and folds its long parts.
    fn sections(&self, answer: &SweepAnswer<'_>) -> Vec<Section> {
        let is_large = answer.overview().is_some();
        let mut sections = sweep_summary::sections(answer.summary(), Detail::PAGE);
        if !is_large {
            sections.push(Section::open(causes::HEADING, answer.lost_time_chart()));
            sections.push(Section::open("Details", answer.detail_pictures()));
        }

        let points_table = points::points(self.sweep, &answer.findings().focus);
        let mut assumptions = Document::default();
        assumptions.list("", &words::list_assumptions(self.sweep, &self.origin));
        sections.extend([
            Section { heading: "Points", body: points_table, is_folded: is_large },
            Section { heading: "What was assumed", body: assumptions, is_folded: is_large },
            Section::open("How to repeat it", self.how_to_repeat()),
        ]);
        sections
    }

    /// Lists the commands, the seed, the version and the digests that are needed to repeat the sweep.
    fn how_to_repeat(&self) -> Document {
        let Provenance { plan, brooks, command, in_folder, .. } = &self.origin;
        let mut document = Document::default();
        match command {
            Some(command) if *in_folder => document.verbatim(format!("{command} -o DIR\nbrooks report DIR")),
            Some(command) => document.verbatim(command),
            None => document.line("The command is not kept in this folder: it was written by an earlier version."),
        };

        let page_version = if brooks == VERSION { String::new() } else { format!("; this page by brooks {VERSION}") };
        document.details([
            format!("seed: {}", self.sweep.seed),
            format!("version: brooks {brooks}{page_version}"),
            format!("plan: {plan} (scenario, axes, runs, seed, files)"),
            format!("digest: {} (of all runs of all points; the same command gives the same)", self.digest()),
        ]);
        document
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
    let (picture, later_picture) = if answer.is_about_speed() || answer.overview().is_some() {
        (laws + &chart, String::new())
    } else {
        (chart, laws)
    };
    // The sections replace the grid of advice and the hints on seeing more.
    page.append(Screen { picture, advice: None, closing: Vec::new(), ..screen }.document(Detail::PAGE));
    page.markup(later_picture);

    let sweep = answer.sweep();
    page.paragraphs(sweep.rows.iter().find_map(|row| unmodelled_effect(sweep.architecture(row))));
    page.folded(Document::titled("More findings").details(&details));
}

/// Returns the findings and headline sentences that are not on the `screen`, followed by background remarks.
fn further_details(answer: &SweepAnswer<'_>, screen: &Screen) -> Vec<String> {
    let mut shown: Vec<String> = screen.findings.iter().map(ToldFinding::joined).collect();
    shown.extend_from_slice(&screen.answer);

    let (_, findings) = answer.laws_and_findings(true);
    let mut details: Vec<String> = findings.iter().map(ToldFinding::joined).collect();
    details.extend(answer.headline());
    details.retain(|line| !shown.contains(line));

    details.extend(answer.remarks());
    details.extend(answer.tested_assumptions());
    details
}

/// Returns the pictures of all points with their legends, as a part of a page.
pub fn pictures(sweep: &SweepResult) -> String {
    let answer = SweepAnswer::without_diagnosis(sweep);
    let mut page = Document::from_markup(shares::patterns());
    match answer.overview() {
        Some(summary) => page.sections(sweep_summary::sections(summary, Detail::PAGE), Detail::PAGE),
        None => page.append(answer.detail_pictures()),
    };
    page.to_fragment()
}

#[cfg(test)]
mod tests;

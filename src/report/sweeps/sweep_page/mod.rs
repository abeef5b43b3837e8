//! A sweep as a self-contained HTML page: the answer, the explorer, the main figure, the assumptions and the command.
//!
//! A sweep that gets no explorer, such as a stream, has the tables of the terminal and a table of its points instead.

mod facets;
mod points;
mod provenance;
mod words;

use serde_json::{Value, json};

use crate::engine::Digest;
use crate::experiment::SweepResult;
use crate::experiment::advice::Focus;
use crate::experiment::assumptions::Assumption;
use crate::experiment::scenario_notes::unmodelled_effect;
use crate::report::VERSION;
use crate::report::answer::data;
use crate::report::document::{Detail, Document, Section};
use crate::report::render::chart::shares;
use crate::report::render::html;
use crate::report::render::table::{TERMINAL_WIDTH, Table};
use crate::report::sweeps::screen::Screen;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::sweep_answer::explorer::Explorer;
pub(crate) use crate::report::sweeps::sweep_page::facets::Layout;
pub use crate::report::sweeps::sweep_page::provenance::Provenance;
pub(crate) use crate::report::sweeps::sweep_page::words::{endings, missing};
use crate::report::sweeps::sweep_summary;
use crate::report::wording::findings::ToldFinding;
use crate::report::wording::{assumptions, causes};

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
    /// Returns what follows the headline in a summary: the verdicts on the curves, the endings of runs, and missing points.
    pub(crate) fn remarks_on(&self, answer: &SweepAnswer<'_>) -> Vec<String> {
        let mut lines = answer.all_notes();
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

    pub(crate) fn json_of(&self, answer: &SweepAnswer<'_>, frame: &data::Frame, verdict: &[String]) -> Value {
        let counts = words::Counts::of(self.sweep.rows.iter());
        json!({
            "scenario": self.sweep.scenario,
            "verdict": verdict,
            "points": self.sweep.rows.len(),
            "of_points": self.origin.points.max(self.sweep.rows.len()),
            "missing_shards": self.origin.missing_shards.as_ref().map(|(shards, _)| shards),
            "runs": counts.runs,
            "completed": counts.completed,
            "stalled": counts.stalled,
            "timed_out": counts.timed_out,
            "plan": self.origin.plan,
            "digest": self.digest().to_string(),
            "best": self.table_of(answer).to_json(),
            "answer": data::advised(answer, frame),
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
    pub fn points_of(&self, answer: &SweepAnswer<'_>) -> String {
        points::points(self.sweep, &answer.findings().focus).to_fragment()
    }

    /// Returns a table with the range of each point's runs, as a part of a page.
    pub fn spreads(&self) -> String {
        points::spreads(self.sweep).to_fragment()
    }

    /// Returns a digest of all runs of all points.
    pub fn digest(&self) -> Digest {
        let mut digest = Digest::default();
        for row in &self.sweep.rows {
            digest.add(row.digest.value());
        }
        digest
    }

    /// Returns the page, given the answer to the sweep and the `defaults` that matter to it.
    pub(crate) fn page_of(&self, answer: &SweepAnswer<'_>, defaults: &[Assumption]) -> Document {
        let missing_points = missing(self.sweep, &self.origin);
        let explorer =
            if missing_points.is_empty() { Explorer::new(answer, self.origin.command.as_deref()) } else { None };
        let (screen, remarks) = self.screen_and_remarks(answer);

        let mut sections = Vec::new();
        let mut page = if let Some(explorer) = explorer {
            let comparison = Vec::from_iter(answer.architectures_at_advised_size());
            explorer.page(self.sweep.question.as_deref(), Screen { comparison, ..screen }, remarks)
        } else {
            let is_large = answer.overview().is_some();
            let body = points::points(self.sweep, &answer.findings().focus);
            sections.push(Section { heading: "Points", body, is_folded: is_large });

            let mut page = Document::titled(&self.sweep.scenario);
            page.question(self.sweep.question.as_deref()).warning(&missing_points);
            page.append(screen.document(Detail::PAGE)).append(remarks);
            if !is_large {
                page.figure("Use of time", &(shares::patterns() + &answer.time_use_pictures().to_fragment()));
            }
            page
        };

        let mut assumed = assumptions::with_effects(defaults);
        assumed.extend(answer.tested_assumptions());
        assumed.push(words::SIMULATED_AGENTS.to_owned());
        sections.push(Section::open(assumptions::HEADING, list_of(&assumed)));
        let method = list_of(&words::describe_method(self.sweep, &self.origin, !answer.summary().limits.is_empty()));
        sections.push(Section { heading: "Method", body: method, is_folded: true });
        sections.push(Section::open("How to repeat it", self.how_to_repeat()));
        page.sections(sections);
        page
    }

    /// Returns the screen of the sweep with its main picture, and the remarks and pictures for which a screen has no room.
    fn screen_and_remarks(&self, answer: &SweepAnswer<'_>) -> (Screen, Document) {
        let is_summarised = answer.is_summarised();
        let mut screen = answer.parts(if is_summarised { Detail::terminal(TERMINAL_WIDTH) } else { Detail::PAGE });
        if is_summarised {
            screen.legend = Vec::from_iter(sweep_summary::largest_team(answer.summary()));
        }
        screen.title.clone_from(&self.sweep.scenario);
        // The hints on seeing more are for a terminal.
        screen.closing.clear();

        // The figure of the laws shows how fast the teams are, so the chart only adds to it for another question.
        let laws = answer.law_panel_chart().map(|figure| figure.to_html());
        let needs_chart = laws.is_none() || !(answer.is_about_speed() || answer.overview().is_some());
        let chart = if needs_chart { answer.page_chart() } else { None };
        let mut pictures = chart.into_iter().chain(laws);
        screen.picture = pictures.next().unwrap_or_default();

        let mut remarks = Document::default();
        remarks.figure("Speedups and the laws", &pictures.next().unwrap_or_default());
        // The lines on the laws already list the causes.
        if screen.laws.is_none() {
            remarks.figure(causes::HEADING, &answer.lost_time_chart().to_fragment());
        }
        remarks.paragraphs(self.sweep.rows.iter().find_map(|row| unmodelled_effect(self.sweep.architecture(row))));
        remarks.folded(Document::titled("More findings").details(further_details(answer, &screen)));
        remarks.line(endings(self.sweep));
        (screen, remarks)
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

fn list_of(items: &[String]) -> Document {
    let mut document = Document::default();
    document.list("", items);
    document
}

/// Returns the findings and headline sentences that are not on the `screen`, followed by background remarks.
fn further_details(answer: &SweepAnswer<'_>, screen: &Screen) -> Vec<String> {
    let mut shown: Vec<String> = screen.findings.iter().map(ToldFinding::joined).collect();
    shown.extend(screen.answer.clone().into_lines());

    let (_, findings) = answer.laws_and_findings(true);
    let mut details: Vec<String> = findings.iter().map(ToldFinding::joined).collect();
    details.extend(answer.headline());
    details.retain(|line| !shown.contains(line));

    details.extend(answer.remarks());
    details.extend(sweep_summary::why_laws_are_untested(answer.summary()).map(str::to_owned));
    details
}

/// Returns the pictures of all points with their legends, as a part of a page. A large sweep gets its main figure.
pub fn pictures(sweep: &SweepResult) -> String {
    let answer = SweepAnswer::without_diagnosis(sweep);
    let mut page = Document::from_markup(shares::patterns());
    if answer.overview().is_some() {
        page.markup(answer.figure().map_or_default(|figure| format!("<figure>{figure}</figure>")));
    } else {
        page.append(answer.detail_pictures());
    }
    page.to_fragment()
}

#[cfg(test)]
mod tests;

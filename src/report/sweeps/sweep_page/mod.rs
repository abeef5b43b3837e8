//! A sweep as a self-contained HTML page: the verdict, pictures, all points, the assumptions and the command.
//!
//! A facet is the set of points that differ only in their architecture and on the horizontal axis of the charts.

mod contents;
mod facets;
mod pictures;
mod points;
mod provenance;
mod words;

use std::fmt::Write as _;

use serde_json::{Value, json};

use crate::engine::Digest;
use crate::experiment::SweepResult;
use crate::experiment::advice::Focus;
use crate::experiment::scenario_notes::unmodelled_effect;
use crate::experiment::summary::SweepSummary;
use crate::report::VERSION;
use crate::report::answer::data;
use crate::report::document::Detail;
use crate::report::render::chart::figure::Figure;
use crate::report::render::chart::shares;
use crate::report::render::html;
use crate::report::render::table::{TERMINAL_WIDTH, Table};
use crate::report::render::xml::escaped;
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

/// The largest number of rows in a short table, and of bars in a picture of time budgets.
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

    /// Builds a table with the best team of every facet.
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
        let sweep = self.sweep;
        let layout = Layout::of(sweep);

        let mut page = shares::patterns();
        let _ = writeln!(page, "<h1>{}</h1>", escaped(&sweep.scenario));
        if let Some(question) = &sweep.question {
            let _ = writeln!(page, "<p class=\"faint\">{}</p>", escaped(question));
        }
        let missing_points_note = missing(self.sweep, &self.origin);
        if !missing_points_note.is_empty() {
            let _ = writeln!(page, "<p class=\"note\" role=\"note\">{}</p>", escaped(&missing_points_note));
        }
        self.write_answer(&mut page, &layout, answer);

        page.push_str(&contents::with_list(&self.sections(&layout, answer)));
        html::page(&format!("{}: brooks report", sweep.scenario), &page)
    }

    /// Returns the sections that follow the answer. A large sweep gets no detailed pictures, and a narrower table.
    fn sections(&self, layout: &Layout<'_>, answer: &SweepAnswer<'_>) -> Vec<Section> {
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
            sections.push(Section::open("Details", detail_pictures(sweep, layout)));
            sections.push(Section { is_sheet: true, ..Section::open("Points", self.points()) });
        }

        let assumptions = Section::open("What was assumed", list(&words::list_assumptions(sweep, &self.origin)));
        sections.push(Section { is_folded: is_large, ..assumptions });
        sections.push(Section::open("How to repeat it", self.how_to_repeat()));
        sections
    }

    /// Appends the opening section: the advice, the main chart and table, and the findings.
    fn write_answer(&self, page: &mut String, layout: &Layout<'_>, answer: &SweepAnswer<'_>) {
        page.push_str("<section aria-label=\"Verdict\">\n");
        // The figure of the laws opens the section if the question is about speed, or if the sweep is large. Otherwise
        // it follows the chart of the metric that the user asked about.
        let has_laws_first = answer.is_about_speed() || answer.overview().is_some();
        let (opening_figure, closing_figure) =
            if has_laws_first { (answer.law_figure(), None) } else { (None, answer.law_figure()) };
        let is_verbose = false;
        let (laws, told) = answer.laws_and_findings(is_verbose);
        let findings: Vec<String> = told.iter().map(ToldFinding::joined).collect();
        let opening = answer.opening();
        page.push_str(&headline(&opening, opening_figure));

        write_main_results(page, answer);
        page.extend(laws.map(|laws| laws.to_html()));
        page.push_str(&list(&findings));
        page.extend(closing_figure.as_ref().and_then(wide_and_narrow_html));

        if let Some(caveat) = self.sweep.rows.iter().find_map(|row| unmodelled_effect(self.sweep.architecture(row))) {
            page.push_str(&paragraphs(&[caveat.to_owned()]));
        }

        let details = further_details(answer, &[findings, opening].concat());
        page.push_str(&folded_list("More findings, and counts over all curves", &details));

        let _ = writeln!(page, "<p>{}</p>", escaped(&words::endings(self.sweep, layout)));
        page.push_str("</section>\n");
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

/// Appends the main chart and the table of points, unless the sweep is too large for them, and then the notes.
fn write_main_results(page: &mut String, answer: &SweepAnswer<'_>) {
    if answer.overview().is_none()
        && let Some(chart) = answer.figure()
    {
        let _ = writeln!(page, "<figure>{chart}</figure>");
    }

    if answer.is_summarised() {
        // The grid of advice is left out, because maps of the best teams follow further down the page.
        page.push_str(&paragraphs(&answer.notes_without_table()));
    } else {
        page.push_str(&html::table(&answer.table(), "Main results"));
        page.push_str(&paragraphs(&answer.notes_beside_findings()));
    }
}

/// Returns the findings and headline sentences that are not among the `shown` lines, followed by background remarks.
fn further_details(answer: &SweepAnswer<'_>, shown: &[String]) -> Vec<String> {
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
    let screen = sweep_summary::screen(summary, &advice, Detail::terminal(TERMINAL_WIDTH));
    let (laws, told) = sweep_summary::laws_and_findings(summary);
    let findings: Vec<String> = told.iter().map(ToldFinding::joined).collect();
    let details = [advice, grounds::lines(summary), sweep_summary::law_lines(summary, true)].concat();

    let answer = [
        headline(&[screen.answer, screen.job].concat(), sweep_summary::law_figure(summary, &|_| None)),
        laws.map(|laws| laws.to_html()).unwrap_or_default(),
        list(&findings),
        folded_list("Counts over all conditions and curves", &details),
    ];

    let body = format!(
        "{}<h1>{}</h1>\n{}<p>{}</p>\n{}<p class=\"faint\"><code>{}</code></p>\n",
        shares::patterns(),
        escaped(scenario),
        answer.concat(),
        escaped(&sweep_summary::scope(summary)),
        contents::with_list(&summary_sections(summary)),
        escaped(footer.trim_end())
    );
    html::page(&format!("{scenario}: brooks report"), &body)
}

/// Returns the first line of the answer, the figure, and the other lines.
fn headline(opening: &[String], figure: Option<Figure>) -> String {
    let Some((first, others)) = opening.split_first() else { return String::new() };
    let first = format!("<p class=\"v\"><b>{}</b></p>\n", escaped(first));
    [first, figure.and_then(|figure| wide_and_narrow_html(&figure)).unwrap_or_default(), paragraphs(others)].concat()
}

/// Draws a figure twice, for wide and for narrow screens. The page shows the version that fits.
fn wide_and_narrow_html(figure: &Figure) -> Option<String> {
    let [wide, narrow] =
        [figure.to_slide(false)?, figure.to_svg(1, false)?].map(|svg| format!("<figure>{svg}</figure>\n"));
    Some(html::by_width(&wide, &narrow))
}

fn paragraphs(lines: &[String]) -> String {
    lines.iter().fold(String::new(), |html, line| html + "<p>" + &escaped(line) + "</p>\n")
}

fn folded_list(title: &str, lines: &[String]) -> String {
    if lines.is_empty() {
        String::new()
    } else {
        format!("<details><summary>{title}</summary>{}</details>\n", list(lines))
    }
}

/// Returns the sections on the summary. For a large sweep, only the first one is unfolded.
fn summary_sections(summary: &SweepSummary) -> Vec<Section> {
    let tables: String =
        sweep_summary::law_tables(summary).iter().map(|laws| html::table(&laws.table, &laws.caption)).collect();
    let sections = sweep_summary::sections(summary, &tables).into_iter().enumerate();
    sections
        .map(|(index, (heading, html))| Section {
            is_folded: summary.needs_overview && index > 0,
            ..Section::open(heading, html)
        })
        .collect()
}

/// Returns the pictures of all points with their legends, as a part of a page.
pub fn pictures(sweep: &SweepResult) -> String {
    let summary = SweepSummary::new(sweep, &Focus::default(), None);
    if summary.needs_overview {
        shares::patterns() + &contents::without_list(&summary_sections(&summary))
    } else {
        shares::patterns() + &detail_pictures(sweep, &Layout::of(sweep))
    }
}

/// Draws the pictures of the section "Details", normally one set for each facet.
///
/// If the horizontal axis has a single value, there are no curves, and a few such points get only bars of their time
/// use. Many such points, or too many facets, are drawn together as dots.
fn detail_pictures(sweep: &SweepResult, layout: &Layout<'_>) -> String {
    if sweep.rows.iter().all(|row| row.completed == 0) {
        return "<p>No run completed, so there is nothing to draw.</p>\n".to_owned();
    }
    if layout.width() == 1 && sweep.rows.len() <= MOST_SHOWN {
        return pictures::budget_rows(sweep);
    }
    if layout.facets.len() > pictures::MOST_FACETS || layout.width() == 1 {
        return pictures::cloud(sweep, layout);
    }

    let mut page = format!("<p>Where the time goes:</p>\n{}", pictures::budget_key(sweep));
    for facet in &layout.facets {
        let name = layout.name(sweep, facet);
        if !name.is_empty() {
            let _ = writeln!(page, "<h3>{}</h3>", escaped(&name));
        }
        page.push_str(&pictures::of_facet(sweep, layout, facet));
    }
    page
}

fn list(lines: &[String]) -> String {
    if lines.is_empty() {
        return String::new();
    }
    let items: Vec<String> = lines.iter().map(|line| format!("<li>{}</li>\n", escaped(line))).collect();
    format!("<ul>\n{}</ul>\n", items.concat())
}

#[cfg(test)]
mod tests;

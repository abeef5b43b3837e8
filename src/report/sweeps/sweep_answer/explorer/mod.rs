//! The explorer of a sweep's page: a tile for each condition, and the chart, the verdicts and the points of the chosen
//! one.
//!
//! Rust computes every figure, text and position, and embeds them as data. `explorer.js` only selects and draws. The
//! rest of the page is ordinary HTML, which has the answer and the main figure even without JavaScript.

mod builder;
mod condition;
mod data;
mod figures;
mod grid;
mod laws;
mod rerun;
mod thinning;
mod tiles;

use crate::report::document::{Detail, Document};
use crate::report::render::script::PageScript;
use crate::report::sweeps::point_grid::FigureColumn;
use crate::report::sweeps::screen::Screen;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use builder::Builder;
use thinning::MOST_POINTS;
pub(crate) use thinning::ThinnedSweep;

const MARKUP: &str = include_str!("explorer.html");
const STYLE: &str = include_str!("explorer.css");
const SCRIPT: &str = include_str!("explorer.js");

/// Words the advice on the rows of one curve of a workflow, given the advised row.
pub(crate) type CurveAdvice<'a> = &'a dyn Fn(&[usize], Option<usize>) -> String;

pub(crate) struct Explorer {
    /// The data for the script, as JSON.
    data: String,
    /// Says which conditions are left out; empty if none is.
    omission: String,
}

impl Explorer {
    /// Returns `None` for a stream, for sampled points, for a sweep without a numeric axis, and for one that is too
    /// large even without most of its conditions. `command` repeats the sweep.
    pub(crate) fn new(answer: &SweepAnswer<'_>, command: Option<&str>) -> Option<Explorer> {
        if answer.sweep().rows.len() > MOST_POINTS {
            ThinnedSweep::from_rows(answer.sweep(), &answer.findings().focus, command)?.explorer()
        } else {
            Explorer::with_omission(answer, command, "")
        }
    }

    /// Like `new`, for a workflow, which has its own `columns` and words its own `advice`. It is never thinned.
    pub(crate) fn for_workflow(
        answer: &SweepAnswer<'_>,
        columns: Vec<FigureColumn>,
        advice: CurveAdvice<'_>,
        command: Option<&str>,
    ) -> Option<Explorer> {
        if answer.sweep().rows.len() > MOST_POINTS {
            return None;
        }
        Explorer::build(&Builder::new(answer, columns, Some(advice))?, command, "")
    }

    fn with_omission(answer: &SweepAnswer<'_>, command: Option<&str>, omission: &str) -> Option<Explorer> {
        Explorer::build(&Builder::new(answer, answer.points().columns, None)?, command, omission)
    }

    fn build(builder: &Builder<'_>, command: Option<&str>, omission: &str) -> Option<Explorer> {
        let data = builder.data(command, !omission.is_empty());
        Some(Explorer { data: serde_json::to_string(&data).ok()?, omission: omission.to_owned() })
    }

    /// Lays out the parts of a screen around the explorer. `remarks` follow its findings.
    pub(crate) fn page(self, question: Option<&str>, screen: Screen, remarks: Document) -> Document {
        let Screen { title, answer, picture, job, simulated, points, advice, legend, laws, warnings, .. } = screen;
        let mut page = Document::titled(&title);
        page.paragraphs(question);

        let mut opening = Document::default();
        opening.headline(answer).paragraphs(job).paragraphs(simulated);
        let mut verdicts = Document::titled("The laws");
        if let Some(laws) = laws {
            // The explorer has the details, so this is the short table of the terminal.
            laws.add_to(&mut verdicts, Detail::MARKDOWN);
        }

        // The legend of a table of points explains its marks. That of a grid of advice is about the whole sweep.
        let mut table = Screen { title: title.clone(), points, advice, ..Screen::default() };
        if table.points.is_some() {
            table.legend = legend;
        } else {
            opening.paragraphs(legend);
        }
        let [opening, verdicts] = [opening, verdicts].map(|part| part.to_fragment());
        page.markup(format!("<header><div>\n{opening}</div><div class=\"laws\">{verdicts}</div></header>"));
        for warning in warnings.iter().chain([&self.omission]) {
            page.warning(warning);
        }

        page.markup(MARKUP.to_owned()).script(PageScript::new(SCRIPT, STYLE, &self.data));

        let mut table = table.document(Detail::PAGE);
        table.line("With JavaScript, this page also shows each curve beside its laws.");
        let Screen { tables, findings, closing, .. } = screen;
        let mut summary = Screen { title, tables, findings, closing, ..Screen::default() }.document(Detail::PAGE);
        summary.append(remarks);
        let [table, summary] = [table, summary].map(|part| part.to_fragment());
        page.markup(format!(
            "<section aria-label=\"Summary\">\n{picture}<noscript>{table}</noscript>\n{summary}</section>"
        ));
        page
    }
}

//! The answer for a series: the measured time and cost of a program at each of its sizes, with a curve for each
//! combination of values on its other axes.

mod chart;
pub(crate) mod data;
pub(crate) mod headline;
mod law_lines;
pub(crate) mod missing;
mod page;
mod steps;
mod table;
mod words;

use serde_json::Value;

pub(crate) use self::missing::MissingRun;
use crate::prediction::series::{SeriesAnswer, SeriesSweep};
use crate::problem::Note;
use crate::report::answer::{Advice, Audience, Frame};
use crate::report::document::{Detail, Document, Headline};
use crate::report::footer_without_seed;
use crate::report::laws::fit::lines_of_study;
use crate::report::sweeps::rows::{Series, table_csv};

/// The screen has the laws of this many curves at most.
const MAX_CURVES_WITH_LAWS: usize = 3;
/// A page and `--verbose` have the laws and the fits of this many curves at most. The data formats have all.
const MAX_CURVES_IN_DETAIL: usize = 24;

pub(crate) struct SeriesAdvice {
    pub(crate) answer: SeriesAnswer,
    pub(crate) command: String,
    /// The files of the recording, as they are typed in a shell.
    pub(crate) files: String,
    pub(crate) missing: Vec<MissingRun>,
}

impl SeriesAdvice {
    fn add_laws(&self, document: &mut Document, shows_details: bool) {
        let curves = &self.answer.curves;
        if curves.len() > MAX_CURVES_WITH_LAWS && !shows_details {
            return;
        }
        for curve in curves.iter().take(MAX_CURVES_IN_DETAIL) {
            let lines = law_lines::lines(curve);
            if lines.is_empty() {
                continue;
            }
            document.gap();
            if !curve.series.axes.is_empty() {
                document.paragraphs([format!("With {}:", curve.series.axes)]);
            }
            document.labelled_lines(lines);
        }
    }
}

fn add_fit(document: &mut Document, curve: &SeriesSweep) {
    let Some(study) = law_lines::fitted_times(curve) else { return };
    let (shape, lines) = lines_of_study(study, words::Noun::new(curve).plural());
    document.heading(&curve.series.axes.appended_to("Fit")).paragraphs([shape]).gap().labelled_lines(lines).gap();
}

impl Advice for SeriesAdvice {
    fn document(&self, detail: Detail) -> Document {
        let answer = &self.answer;
        let shows_details = detail.is_verbose || detail.is_page();
        let mut document = Document::titled(words::title(answer));
        if detail.is_page() {
            page::add_top(&mut document, answer, &self.missing);
            document.heading("Sizes");
            if answer.curves.len() > 1 {
                document.list("", &headline::first_lines(answer, MAX_CURVES_IN_DETAIL));
            }
        } else {
            document.answer(&self.headline()).gap();
        }
        if !detail.is_screen() && !detail.is_page() {
            missing::add_to(&mut document, &self.missing);
        }

        table::add_to(&mut document, answer, shows_details);
        steps::add_to(&mut document, answer, detail);
        self.add_laws(&mut document, shows_details);
        let remarks = words::remarks(answer, detail, &self.files);
        if !remarks.is_empty() {
            document.gap().paragraphs(remarks);
        }

        if shows_details {
            document.gap();
            for curve in answer.curves.iter().take(MAX_CURVES_IN_DETAIL) {
                add_fit(&mut document, curve);
            }
            document.heading("Method").paragraphs(words::method(answer));
        }
        if detail.is_page() {
            document.paragraphs([page::CHAIN_METHOD]);
            missing::add_section(&mut document, &self.missing);
        }
        if !detail.is_screen() && !self.command.is_empty() {
            document.gap().footer(&footer_without_seed(&self.command));
        }
        document
    }

    fn json(&self, frame: &Frame) -> Value {
        let mut json = data::json(&self.answer, &frame.headline, &self.command);
        json["program_steps"] = steps::to_json(&self.answer);
        if self.answer.is_rehearsed() {
            json["no_result"] = missing::to_json(&self.missing);
        }
        json
    }

    fn csv(&self) -> String {
        let mut columns = data::columns(&self.answer);
        columns.extend(steps::columns(&self.answer));
        table_csv(&columns)
    }

    fn headline(&self) -> Headline {
        headline::headline(&self.answer)
    }

    fn doubts(&self) -> Vec<Note> {
        headline::doubts(&self.answer)
    }

    fn chosen_json(&self) -> Value {
        data::chosen(&self.answer)
    }

    fn brief_columns(&self) -> Vec<Series> {
        data::points(&self.answer)
    }

    #[cfg(feature = "cli")]
    fn brief_verdicts(&self) -> Vec<Series> {
        data::verdicts(&self.answer)
    }

    fn advised_size(&self) -> Option<u32> {
        let [only] = &self.answer.curves[..] else { return None };
        only.advised_size()
    }

    fn notes(&self, audience: Audience) -> Vec<String> {
        if audience == Audience::People { Vec::new() } else { words::caveats(&self.answer) }
    }

    fn chart(&self) -> Option<String> {
        let is_file = true;
        chart::chart(&self.answer).to_svg(is_file)
    }
}

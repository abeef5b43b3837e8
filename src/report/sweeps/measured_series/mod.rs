//! The answer for a series: the measured time and cost of a program at each of its sizes.

mod chart;
pub(crate) mod data;
mod law_lines;
mod table;
mod words;

use serde_json::Value;

use crate::prediction::series::SeriesSweep;
use crate::problem::Note;
use crate::report::answer::{Advice, Audience};
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::footer_without_seed;
use crate::report::laws::fit::lines_of_study;
use crate::report::render::chart::panel_chart::PanelChart;
use crate::report::sweeps::brief::advised_column;
use crate::report::sweeps::rows::{Series, table_csv};

pub(crate) struct SeriesAdvice {
    pub(crate) sweep: SeriesSweep,
    pub(crate) command: String,
    /// The files of the recording, as they are typed in a shell.
    pub(crate) files: String,
}

impl Report for SeriesAdvice {
    fn document(&self, detail: Detail) -> Document {
        let sweep = &self.sweep;
        let shows_details = detail.is_verbose || detail.is_page();
        let mut document = Document::titled(words::title(sweep));
        document.wrapped_headline(self.headline()).gap();
        if detail.is_page() {
            // The page has the title of the figure as its headline.
            let figure = PanelChart { title: String::new(), ..chart::chart(sweep) };
            document.main_figure("Time and cost", &figure.to_html()).heading("Sizes");
        }

        let important = vec!["agents", "time", "cost", "source"];
        document.table(table::table(sweep, shows_details), TableFit::Drop(important));
        document.table_note(&table::legend(sweep));

        let lines = law_lines::lines(sweep);
        if !lines.is_empty() {
            document.gap().labelled_lines(lines);
        }
        let remarks = words::remarks(sweep, detail, &self.files);
        if !remarks.is_empty() {
            document.gap().paragraphs(remarks);
        }

        if shows_details {
            document.gap();
            if let Some(study) = law_lines::fitted_times(sweep) {
                let (shape, lines) = lines_of_study(study, words::Noun::new(sweep).plural());
                document.heading("Fit").paragraphs([shape]).gap().labelled_lines(lines).gap();
            }
            document.heading("Method").paragraphs(words::method(sweep));
        }
        if !detail.is_screen() && !self.command.is_empty() {
            document.gap().footer(&footer_without_seed(&self.command));
        }
        document
    }

    fn json(&self) -> Value {
        data::json(&self.sweep, &self.headline(), &self.command)
    }

    fn csv(&self) -> String {
        table_csv(&data::columns(&self.sweep))
    }
}

impl Advice for SeriesAdvice {
    fn headline(&self) -> Vec<String> {
        words::headline(&self.sweep)
    }

    fn doubts(&self) -> Vec<Note> {
        self.sweep.doubts.iter().map(|doubt| words::doubt(&self.sweep, doubt)).collect()
    }

    fn chosen_json(&self) -> Value {
        data::chosen(&self.sweep)
    }

    fn brief_columns(&self) -> Vec<Series> {
        let mut columns = data::points(&self.sweep);
        columns.push(advised_column((0..self.sweep.rows.len()).map(|row| self.sweep.advised == Some(row))));
        columns
    }

    #[cfg(feature = "cli")]
    fn brief_verdicts(&self) -> Vec<Series> {
        data::verdicts(&self.sweep)
    }

    fn advised_size(&self) -> Option<u32> {
        self.sweep.advised.map(|row| self.sweep.rows[row].size)
    }

    fn notes(&self, audience: Audience) -> Vec<String> {
        let is_for_people = audience == Audience::People;
        if is_for_people { Vec::new() } else { words::unestimated(&self.sweep).into_iter().collect() }
    }

    fn chart(&self) -> Option<String> {
        let is_file = true;
        chart::chart(&self.sweep).to_svg(is_file)
    }
}

//! Output of a command in every format: verdict, one table, method and footer.

use std::path::Path;

use serde_json::Value;

use crate::cli::args::Format;
use crate::cli::console::{CommandResult, Console, repeat};
use crate::report;
use crate::report::answer_page::AnswerPage;
use crate::report::render::table::{Table, markdown};
use crate::scenario::ScenarioFile;

/// Prints lines of plain text; for Markdown, as escaped paragraphs.
pub(super) fn print_prose(console: &Console, text: &str) {
    if console.format == Format::Markdown {
        let lines = text.lines().filter(|line| !line.is_empty());
        console.print(&lines.map(|line| markdown(line) + "\n\n").collect::<String>());
    } else {
        console.print(text);
    }
}

/// Output of a command about one scenario.
pub(super) struct CommandOutput {
    pub(super) verdict: Vec<String>,
    /// Method and assumptions.
    pub(super) method: Vec<String>,
    /// Short table for the terminal; none without rows.
    pub(super) table: Option<Table>,
    /// Full table for CSV, and the JSON object.
    pub(super) full: Table,
    pub(super) json: Value,
}

impl CommandOutput {
    /// Writes the output as a page with pictures, each with its heading, if one is asked for.
    pub(super) fn write_page(
        &self,
        console: &Console,
        path: Option<&Path>,
        title: &str,
        pictures: Vec<(String, String)>,
        footer: &str,
    ) -> CommandResult {
        let Some(path) = path else { return Ok(()) };
        let page = AnswerPage {
            title: title.to_owned(),
            verdict: self.verdict.clone(),
            pictures,
            tables: vec![("Figures".to_owned(), self.table.as_ref().unwrap_or(&self.full).clone())],
            method: self.method.clone(),
            footer: footer.to_owned(),
        };
        console.write(path, page.to_html().as_bytes())
    }

    pub(super) fn print(self, console: &Console, file: &ScenarioFile) {
        self.print_as(console, file.name(), Some(file.seed()), &repeat(file.seed()));
    }

    /// Prints the output for a scenario name, without its file; without a seed if nothing was drawn.
    pub(super) fn print_as(self, console: &Console, scenario: &str, seed: Option<u64>, command: &str) {
        let footer = seed.map_or_else(|| report::footer_without_seed(command), |seed| report::footer(seed, command));
        let CommandOutput { verdict, method, table, full, json } = self;
        match console.format {
            Format::Table => {
                let table =
                    table.map_or(String::new(), |table| table.wrapped(console.width).to_text(console.color) + "\n");
                console.print(&format!("{}\n\n{table}{}\n\n{footer}", verdict.join("\n"), method.join("\n")));
            }
            Format::Markdown => {
                let lines = |lines: &[String]| lines.iter().map(|line| markdown(line) + "\n\n").collect::<String>();
                let table = table.map_or(String::new(), |table| table.to_markdown() + "\n");
                let footer = markdown(footer.trim_end());
                console.print(&format!("{}{table}{}{footer}\n", lines(&verdict), lines(&method)));
            }
            Format::Csv => console.print(&full.to_csv()),
            Format::Json => {
                let mut document = report::document(seed, command);
                document["scenario"] = scenario.into();
                document["verdict"] = verdict.into();
                if let (Some(document), Value::Object(json)) = (document.as_object_mut(), json) {
                    document.extend(json);
                }
                console.print_json(&document);
            }
        }
    }
}

//! The page around the explorer.

use crate::report::document::{Detail, Document, TableFit};
use crate::report::render::script::PageScript;
use crate::report::render::table::Table;
use crate::report::sweeps::screen::Screen;
use crate::report::sweeps::sweep_answer::explorer::builder::Builder;
use crate::report::sweeps::verdict_table::VerdictTable;

const MARKUP: &str = include_str!("explorer.html");
const STYLE: &str = concat!(include_str!("../../../render/controls.css"), include_str!("explorer.css"));
const SCRIPT: &str = include_str!("explorer.js");

pub(crate) struct Explorer {
    /// The data for the script, as JSON.
    data: String,
    /// Says which conditions are left out; empty if none is.
    omission: String,
    /// True if the answer refers to the table of the screen, which is otherwise shown only without JavaScript.
    needs_table: bool,
}

impl Explorer {
    /// `command` repeats the sweep.
    pub(super) fn build(builder: &Builder<'_>, command: Option<&str>, omission: &str) -> Option<Explorer> {
        let data = builder.data(command, !omission.is_empty());
        let has_other_advice = builder.workflow_advice.is_some() || builder.answer.findings().decision.is_overruled();
        let needs_table = has_other_advice && builder.view().curves.len() > 1;
        Some(Explorer { data: serde_json::to_string(&data).ok()?, omission: omission.to_owned(), needs_table })
    }

    /// Lays out the parts of a screen around the explorer. `remarks` follow its findings.
    pub(crate) fn page(self, question: Option<&str>, screen: Screen, remarks: Document) -> Document {
        let Screen { title, answer, picture, job, simulated, points, advice, legend, laws, warnings, .. } = screen;
        let mut opening = Document::default();
        opening.headline(answer.into_lines());
        let mut setting = Document::default();
        setting.paragraphs(job).paragraphs(simulated);
        let (verdicts, later_laws) = beside_answer(screen.comparison, laws);

        // The legend of a table of points explains its marks. That of a grid of advice is about the whole sweep.
        let mut table = Screen { title: title.clone(), points, advice, ..Screen::default() };
        if table.points.is_some() {
            table.legend = legend;
        } else {
            setting.paragraphs(legend);
        }

        let mut notes = Document::default();
        for warning in warnings.iter().chain([&self.omission]) {
            notes.warning(warning);
        }

        let [opening, setting, verdicts, notes] = [opening, setting, verdicts, notes].map(|part| part.to_fragment());
        let top = format!(
            "<header><div><div class=\"answer\">\n{opening}</div><div class=\"setting\">{setting}</div></div>\
             <div class=\"laws\">{verdicts}</div></header>\n{notes}{MARKUP}"
        );
        let mut page = Document::titled(&title);
        page.question(question).interactive_top(top, PageScript::new(SCRIPT, STYLE, &self.data));

        let table = table.document(Detail::PAGE).to_fragment();
        let hint = "<p>With JavaScript, this page also shows each curve beside its laws.</p>";
        let table = if self.needs_table {
            format!("{table}<noscript>{hint}</noscript>")
        } else {
            format!("<noscript>{table}{hint}</noscript>")
        };

        let Screen { tables, findings, closing, .. } = screen;
        let summary = Screen { title, picture, tables, findings, closing, ..Screen::default() };
        page.markup(table).append(summary.document(Detail::PAGE));
        if let Some(laws) = later_laws {
            page.folded(&laws);
        }
        page.append(remarks);
        page
    }
}

/// Returns what stands beside the answer, and the laws if they have to follow later. The laws are judged at the largest
/// size, so they give way to a `comparison` at the advised size.
fn beside_answer(comparison: Vec<(Table, Vec<String>)>, laws: Option<VerdictTable>) -> (Document, Option<Document>) {
    let laws = laws.map(|laws| {
        let mut document = Document::titled("The laws");
        laws.add_to_header(&mut document);
        document
    });
    if comparison.is_empty() {
        return (laws.unwrap_or_default(), None);
    }

    let mut teams = Document::titled("The architectures");
    for (table, legend) in comparison {
        teams.table(table, TableFit::Wrap).table_note(&legend.join(" "));
    }
    (teams, laws)
}

//! A pilot's answer in every format.
//!
//! A pilot is a small sample of graded answers from real models. From it brooks advises how many answers to vote on,
//! and from which models.

use serde_json::{Value, json};

use crate::experiment::pilot::{PilotSweep, VoteAdvice};
use crate::problem::Note;
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::pilot::{chart, tables, words};
use crate::report::render::table::TERMINAL_WIDTH;
use crate::report::sweeps::rows::{Series, table_csv};
use crate::report::{footer, with_header};

/// The layouts for a screen, from the fullest to the shortest. The first one that fits is used.
const ON_SCREEN: [Limits; 7] = [
    Limits { votes: usize::MAX, others: 5, has_hint: true },
    Limits { votes: usize::MAX, others: 3, has_hint: true },
    Limits { votes: 4, others: 3, has_hint: true },
    Limits { votes: 4, others: 2, has_hint: false },
    Limits { votes: 4, others: 0, has_hint: false },
    Limits { votes: 3, others: 0, has_hint: false },
    Limits { votes: 0, others: 0, has_hint: false },
];

/// How much a layout shows for each voting rule.
#[derive(Clone, Copy)]
struct Limits {
    /// The maximum number of rows in the table of the advised team.
    votes: usize,
    /// The maximum number of rows in the table of other teams.
    others: usize,
    /// Whether to mention the rule `first_right`.
    has_hint: bool,
}

pub(crate) struct PilotReport<'a> {
    pub(crate) sweep: &'a PilotSweep<'a>,
    pub(crate) name: &'a str,
    pub(crate) seed: u64,
    pub(crate) command: &'a str,
}

impl PilotReport<'_> {
    pub(crate) fn headline(&self) -> Vec<String> {
        self.sweep.advice.iter().flat_map(|advice| words::advice(self.sweep, advice)).collect()
    }

    pub(crate) fn doubts(&self) -> Vec<Note> {
        let assumed =
            words::assumptions(self.sweep).into_iter().map(|text| Note::doubt("assumed_parameter", "quality", text));
        let extrapolated = words::extrapolation(self.sweep).map(|text| Note::doubt("extrapolated", "quality", text));
        assumed.chain(extrapolated).collect()
    }

    /// Returns the advised team under each voting rule.
    pub(crate) fn chosen_json(&self) -> Value {
        self.sweep.advice.iter().map(|advice| self.team_json(advice)).collect()
    }

    fn team_json(&self, advice: &VoteAdvice) -> Value {
        let row = &advice.row;
        json!({
            "agreement.vote": words::rule_key(advice.rule),
            "agreement.of": row.votes,
            "models": row.team.iter().map(|&model| &self.sweep.pilot.models[model].name).collect::<Vec<_>>(),
            "quality": { "mean": row.accuracy.estimate, "ci90": [row.accuracy.low, row.accuracy.high] },
        })
    }

    pub(crate) fn brief_columns(&self) -> Vec<Series> {
        tables::brief_columns(self.sweep)
    }

    /// Draws accuracy against cost, as a file.
    pub(crate) fn to_svg(&self) -> String {
        chart::accuracy_by_cost(self.sweep).to_svg(true).unwrap_or_default()
    }

    /// Adds a table of the teams that are not advised. If `limits` allow no such table, one sentence may replace it.
    fn add_other_teams(&self, document: &mut Document, advice: &VoteAdvice, limits: Limits) {
        let shown_count = advice.others.len().min(limits.others);
        let hidden_count = advice.others.len() - shown_count;
        if shown_count > 0 {
            let hidden_note = if hidden_count > 0 { format!(" (-v shows {hidden_count} more)") } else { String::new() };
            let caption = format!("Other teams, at no higher cost where possible{hidden_note}:");
            let table = tables::teams(self.sweep, &advice.others[..shown_count], &advice.row);
            document.gap().captioned_table(&caption, table, TableFit::Wrap);
        } else if limits.votes > 0
            && let Some(sentence) = words::best_other(self.sweep, advice)
        {
            document.gap().paragraphs([sentence]);
        }
    }

    /// Builds the document with as many rows as `limits` allow.
    fn layout(&self, detail: Detail, limits: Limits) -> Document {
        let sweep = self.sweep;
        let mut document = Document::titled(format!("{}: how many votes?", self.name));
        for advice in &sweep.advice {
            document.wrapped_headline(words::advice(sweep, advice));
        }
        for warning in words::assumptions(sweep) {
            document.paragraphs([warning]);
        }

        if detail.is_page() {
            document.paragraphs(words::warnings(sweep));
            document.figure("Accuracy against cost", &chart::accuracy_by_cost(sweep).to_html());
        }
        for advice in &sweep.advice {
            if limits.votes > 0 {
                let caption = words::curve_caption(sweep, &advice.team, advice.rule);
                document.gap().captioned_table(&caption, tables::curve(sweep, advice, limits.votes), TableFit::Whole);
            }
            self.add_other_teams(&mut document, advice, limits);
        }

        let is_complete = detail.is_verbose || detail.is_page();
        if is_complete {
            document.gap().captioned_table("Fitted to the pilot:", tables::fits(sweep), TableFit::Wrap);
        }
        document.gap().paragraphs(words::method(sweep, is_complete));
        if limits.has_hint {
            document.paragraphs(words::hint(sweep));
        }
        let is_shortened = limits.votes < usize::MAX;
        document.lines(is_shortened.then_some("Details: -v.")).footer(&footer(self.seed, self.command));
        document
    }
}

impl Report for PilotReport<'_> {
    fn document(&self, detail: Detail) -> Document {
        let limits = if detail.is_verbose || detail.is_page() {
            Limits { others: usize::MAX, ..ON_SCREEN[0] }
        } else if detail.is_screen() {
            Document::fullest(&ON_SCREEN, |limits| self.layout(Detail::terminal(TERMINAL_WIDTH), limits))
        } else {
            ON_SCREEN[0]
        };
        self.layout(detail, limits)
    }

    fn json(&self) -> Value {
        let sweep = self.sweep;
        let advice = sweep.advice.iter().map(|advice| {
            let mut entry = self.team_json(advice);
            entry["text"] = words::advice(sweep, advice).join(" ").into();
            entry
        });

        let columns = sweep.pilot.columns.iter().map(|(role, names)| ((*role).to_owned(), json!(names)));
        let contents = json!({
            "scenario": self.name,
            "tasks": sweep.pilot.tasks(),
            "headline": self.headline(),
            "chosen": self.chosen_json(),
            "advice": advice.collect::<Vec<_>>(),
            "assumptions": words::assumptions(sweep),
            "notes": sweep.pilot.notes.iter().map(Note::line).collect::<Value>(),
            "columns": Value::Object(columns.collect()),
            "fits": tables::fits(sweep).to_json(),
            "rows": tables::rows(sweep).to_json(),
        });
        with_header(Some(self.seed), self.command, contents)
    }

    fn csv(&self) -> String {
        table_csv(&self.brief_columns())
    }
}

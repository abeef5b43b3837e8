//! The words on a real run in rounds: how its simulation was scaled, and the answer if it predicts no other team size.

use crate::experiment::advice::{RealRun, RunEvidence};
use crate::experiment::anchor::Anchor;
use crate::prediction::what_if::range_of_real_run;
use crate::record::MAKESPAN_KEY;
use crate::report::document::{Detail, Document, Headline, Role, TableFit};
use crate::report::footer;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::sweep_answer::SweepAnswer;

const WHAT_WOULD_TELL: &str =
    "Recordings of the job at other team sizes can tell: pass their folder to brooks analyze or brooks fit.";
/// What the paper's runs say about the curve of a team with listed, assigned tasks. See docs/model/accuracy.md.
pub(super) const CURVE_EVIDENCE: &str = "On the paper's runs of up to five agents, such curves were about as far off as assuming no change, and always \
     taking five agents did as well as the guess.";

/// Says how much the time differs between two runs of the same team and job. See docs/model/accuracy.md.
pub(super) fn describe_repeats(evidence: RunEvidence) -> &'static str {
    if evidence == RunEvidence::Claimed {
        "In the paper's runs with claimed tasks, two repeats typically differ in time by a factor of 1.3, and one pair \
         in five by over 2."
    } else {
        "In the paper's runs with assigned tasks, two repeats typically differ in time by a factor of 1.3, and one \
         pair in five by over 2.6."
    }
}

/// States the factors by which the simulated figures were multiplied.
pub(super) fn describe_scaling(anchor: &Anchor) -> String {
    let tokens = anchor.token_factor().map_or_else(String::new, |factor| format!(" and tokens by {factor:.2}"));
    format!(
        "Simulated times are scaled by {:.2}{tokens} to match the recording, so the match is no evidence that the \
         model is right.",
        anchor.factors.time
    )
}

/// The answer for a run that says nothing about other team sizes. It shows only the recorded team.
pub(crate) struct UnpredictedReport<'a> {
    /// A sweep whose rows all repeat the recording.
    pub(crate) answer: SweepAnswer<'a>,
    pub(crate) run: RealRun,
    /// How the simulation is scaled; `None` for the rows of a sweep's folder.
    pub(crate) anchor: Option<&'a Anchor>,
    pub(crate) command: &'a str,
}

impl UnpredictedReport<'_> {
    /// Returns the advice, why the run cannot tell more, and what would.
    pub(crate) fn headline(&self) -> Headline {
        let mut headline = self.answer.lines().up_to_advice();
        headline.add(Role::Reason, reason(self.run.evidence).map(str::to_owned));
        headline.with(Role::Warning, [WHAT_WOULD_TELL.to_owned()])
    }

    /// Builds the report. A screen has a sentence in place of the range, and no word on the simulation's scaling.
    pub(crate) fn document(&self, detail: Detail) -> Document {
        let shows_range = !detail.is_screen();
        let mut headline = self.headline();
        let mut table = self.table();
        if !shows_range {
            table.retain(|column, _| column.key != "range");
            if self.is_finished() {
                headline.add(Role::Qualifier, [describe_repeats(self.run.evidence).to_owned()]);
            }
        }

        let mut document = Document::titled(self.answer.sweep().scenario.clone());
        document.answer(&headline).gap();
        document.captioned_table("The recorded team:", table, TableFit::Wrap);
        document.table_note(self.table_note(shows_range));
        document.end_section().paragraphs(self.simulation_hint(detail));
        document.footer(&footer(self.answer.sweep().seed, self.command));
        document
    }

    fn is_finished(&self) -> bool {
        self.run.evidence != RunEvidence::Unfinished
    }

    fn table_note(&self, shows_range: bool) -> &'static str {
        if !self.is_finished() {
            "The time and the tokens are recorded, up to the point at which the run stopped."
        } else if shows_range {
            "The time and the tokens are recorded. The range is for another run of the same job."
        } else {
            "The time and the tokens are recorded."
        }
    }

    fn simulation_hint(&self, detail: Detail) -> Option<String> {
        let hint = "With --set or --architecture, brooks simulates other teams.";
        let scaling = describe_scaling(self.anchor?);
        Some(if detail.is_screen() { hint.to_owned() } else { format!("{hint} {scaling}") })
    }

    fn table(&self) -> Table {
        let rows = &self.answer.sweep().rows;
        let mean = |metric: &str| Some(rows.first()?.metric(metric)?.mean);
        let seconds = mean(MAKESPAN_KEY);
        let tokens = mean("input_tokens").zip(mean("output_tokens")).map(|(input, output)| input + output);
        // Rows differ in their cost if the prices are swept.
        let has_one_cost = self.answer.sweep().curves().len() == 1;

        let finished_seconds = if self.is_finished() { seconds } else { None };

        let mut columns = vec![
            Column::number("agents", "agents"),
            Column::number("makespan_s", "time"),
            Column::number("range", "95 % range"),
            Column::number("tokens", "tokens"),
        ];
        let mut cells = vec![
            Cell::count(self.run.agents.into()),
            Cell::shown(seconds, number::seconds),
            Cell::optional(finished_seconds, |seconds| {
                let (low, high) = range_of_real_run(self.run.evidence, seconds);
                Cell::text(format!("{} to {}", number::seconds(low), number::seconds(high)))
            }),
            Cell::shown(tokens.filter(|tokens| *tokens > 0.0), number::tokens),
        ];
        if has_one_cost && let Some(cost) = mean("cost").filter(|cost| *cost > 0.0) {
            columns.push(Column::number("cost", "cost"));
            cells.push(Cell::number(cost, number::money(cost)));
        }

        let mut table = Table::new(columns);
        table.push(cells);
        table
    }
}

/// Explains why a run predicts no other team size.
fn reason(evidence: RunEvidence) -> Option<&'static str> {
    match evidence {
        RunEvidence::Assigned => None,
        RunEvidence::Claimed => Some(
            "In the paper's runs, five claiming agents took about as long as one, or longer, with 3.7 times the tokens.",
        ),
        RunEvidence::Unlisted => Some("Its task list is missing, so it is unknown which tasks could run at once."),
        RunEvidence::Unmatched => Some(
            "Too few of its listed tasks can be matched to its calls, as when agents name their files differently.",
        ),
        RunEvidence::Unassigned => {
            Some("The recording does not say that its tasks were assigned, and only such teams can be predicted.")
        }
        RunEvidence::Unfinished => Some("It does not show how long a successful run takes, which may be more or less."),
    }
}

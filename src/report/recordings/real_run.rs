//! The words on a real run in rounds: how its simulation was scaled, and the answer if it predicts no other team size.

use crate::experiment::advice::{RealRun, RunEvidence};
use crate::experiment::anchor::Anchor;
use crate::prediction::what_if::range_of_real_run;
use crate::report::document::{Document, TableFit};
use crate::report::footer;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::sweep_answer::SweepAnswer;

const WHAT_WOULD_TELL: &str =
    "Recordings of the job at other team sizes can tell: pass their folder to brooks analyze or brooks fit.";
/// What the paper's runs say about the curve of a team with listed, assigned tasks. See docs/accuracy.md.
pub(super) const CURVE_EVIDENCE: &str =
    "On the paper's runs of up to five agents, such curves were only a little better than assuming no change.";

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
    pub(crate) fn headline(&self) -> Vec<String> {
        let mut lines = self.answer.headline();
        lines.truncate(1);
        lines.extend(reason(self.run.evidence).map(str::to_owned));
        lines.push(WHAT_WOULD_TELL.to_owned());
        lines
    }

    pub(crate) fn document(&self) -> Document {
        let mut document = Document::titled(self.answer.sweep().scenario.clone());
        document.wrapped_headline(self.headline()).gap();
        document.captioned_table("The recorded team:", self.table(), TableFit::Wrap);
        document.table_note(self.table_note());
        document.end_section().paragraphs(self.simulation_hint());
        document.footer(&footer(self.answer.sweep().seed, self.command));
        document
    }

    fn is_finished(&self) -> bool {
        self.run.evidence != RunEvidence::Unfinished
    }

    fn table_note(&self) -> &'static str {
        if self.is_finished() {
            "The time and the tokens are recorded. The range is for another run of the same job."
        } else {
            "The time and the tokens are recorded, up to the point at which the run stopped."
        }
    }

    fn simulation_hint(&self) -> Option<String> {
        let scaling = describe_scaling(self.anchor?);
        Some(format!("With --set or --architecture, brooks simulates other teams. {scaling}"))
    }

    fn table(&self) -> Table {
        let rows = &self.answer.sweep().rows;
        let mean = |metric: &str| Some(rows.first()?.metric(metric)?.mean);
        let seconds = mean("makespan_s");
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

//! The whole answer of `brooks compare`.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::experiment::advice::TimeMetric;
use crate::experiment::compare::Comparison;
use crate::experiment::doubts::sentences;
use crate::experiment::refused::RefusedTeam;
use crate::experiment::sweep::law_fits::has_lead;
use crate::experiment::{PointResult, SweepResult};
use crate::prediction::answer::{Findings, VerdictBasis};
use crate::problem::{Note, plural};
use crate::report::answer::{Advice, Audience, Frame, WorkflowView, data};
use crate::report::document::{Detail, Document, Headline, Role, TableFit};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::runs::setting::RunSetting;
use crate::report::selection::compared_conditions::ComparedConditions;
use crate::report::selection::team_lines::TeamLines;
use crate::report::selection::{compare, refused};
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::{sweep_page, sweep_table};
use crate::report::wording::advice::baseline_in_words;
use crate::report::wording::job::{agents_line, job_line_without_team};
use crate::report::wording::terms::Terms;
use crate::report::{footer, with_header};

/// The largest number of team sizes that fit on one screen.
const MOST_SIZES: usize = 3;

/// Comparisons at one or more team sizes.
pub(crate) struct CompareReport {
    pub(crate) comparisons: Vec<Comparison>,
    /// The teams of `comparisons`, in the form of a sweep with one row per team.
    pub(crate) rows: SweepResult,
    /// The advice and the doubts that follow from `rows`.
    pub(crate) findings: Arc<Findings>,
    /// The same rows as a sweep over conditions, if the variants offer no choice.
    pub(crate) conditions: Option<ComparedConditions>,
    pub(crate) workflow: WorkflowView,
    pub(crate) replications: u64,
    pub(crate) has_prices: bool,
    /// The sizes that the scenario sweeps, if the user named none.
    pub(crate) swept_sizes: Option<Vec<i128>>,
    pub(crate) command: String,
}

impl CompareReport {
    /// Returns lines on the teams that the scenario refuses.
    fn refusal_notes(&self) -> Vec<String> {
        let teams: Vec<RefusedTeam> =
            self.comparisons.iter().flat_map(|comparison| comparison.refused.clone()).collect();
        refused::lines(&teams)
    }

    fn terms(&self) -> Terms {
        Terms::of(&self.findings.focus)
    }

    /// Returns the advice on the compared teams. The headline is the workflow report's if that report is shown, and
    /// otherwise the advice followed by the doubts that the advice does not mention.
    fn answer(&self) -> SweepAnswer<'_> {
        let answer = SweepAnswer::of(&self.rows, &self.findings).for_comparison();
        if let Some(workflow) = self.workflow.shown() {
            return answer.with_headline(workflow.headline());
        }

        // The advice on a workflow may hold only on a condition, such as that the steps run in the recorded order.
        let answer = answer.provided(self.workflow.condition());
        let mut headline = answer.lines();
        headline.add_missing(Role::Warning, sentences(&self.workflow.doubts()));
        answer.with_headline(headline)
    }

    /// Returns the advice that people read. Unlike the `answer` in JSON, it does not choose between conditions.
    fn shown_answer(&self) -> SweepAnswer<'_> {
        self.conditions.as_ref().map_or_else(|| self.answer(), ComparedConditions::answer)
    }

    fn is_overloaded(&self, row: &PointResult) -> bool {
        self.findings.focus.overload(row).is_some()
    }

    /// Removes the overloaded teams from a comparison. Returns `None` if it has no other teams.
    fn without_overloaded(&self, comparison: &Comparison) -> Option<Comparison> {
        let mut stable = comparison.clone();
        stable.entries.retain(|entry| !self.is_overloaded(&entry.row));
        (comparison.entries.is_empty() || !stable.entries.is_empty()).then_some(stable)
    }

    /// Builds the table of `comparisons`. If `extra_metric` is given, a final column shows that metric too.
    fn table(&self, comparisons: &[Comparison], terms: Terms, extra_metric: Option<TimeMetric>) -> Table {
        let is_overloaded = |row: &PointResult| self.is_overloaded(row);
        let mut table = compare::table_in_terms(comparisons, self.has_prices, terms, extra_metric, &is_overloaded);
        table.set_title("speedup.mean", sweep_table::speedup_title(&self.rows.baseline));
        table
    }

    /// Picks the one team size to print when the scenario sweeps more sizes than fit on a screen.
    ///
    /// This is the smallest size that has at least two agents and is not below the advised size.
    fn size_to_show(&self, advised: Option<&PointResult>) -> Option<&Comparison> {
        if self.swept_sizes.is_none() || self.comparisons.len() <= MOST_SIZES {
            return None;
        }
        let min_agents = advised.map_or(2, |team| team.agents.max(2));
        let large_enough = self.comparisons.iter().filter(|comparison| comparison.agents >= min_agents);
        large_enough.min_by_key(|comparison| comparison.agents)
    }

    /// Names the swept sizes if only the scenario's own team was compared.
    fn other_sizes_hint(&self) -> Option<String> {
        let sizes = self.swept_sizes.as_ref()?;
        let [only] = &self.comparisons[..] else { return None };
        if compare::common_size(only) != Some(only.agents) || sizes.len() < 2 {
            return None;
        }

        let list = sizes_argument(sizes);
        let (subject, was) = if self.terms().is_workflow { ("a concurrency", "was") } else { ("teams", "were") };
        Some(format!(
            "Only {subject} of {} {was} compared; -n {list} compares the sizes that the scenario sweeps.",
            only.agents
        ))
    }

    /// Adds the sweep's table for the teams of one size, with their paired differences from the fastest.
    fn add_teams(&self, document: &mut Document, answer: &SweepAnswer<'_>, comparison: &Comparison) {
        let size = compare::size_label(comparison, self.terms());
        if comparison.entries.is_empty() {
            document.paragraphs([format!("With {size}, every architecture is refused.")]).gap();
            return;
        }

        let rows = comparison.entries.iter().filter_map(|entry| {
            self.rows
                .rows
                .iter()
                .position(|row| row.agents == entry.row.agents && row.architecture == entry.row.architecture)
        });
        let mut points = answer.points();
        if let Some(conditions) = &self.conditions {
            points.marks = conditions.answer().points().marks;
        }
        let teams = answer.team_table(&points, rows.collect());
        let mut table = teams.figures(&format!("with {size}"));
        let mut legend = teams.legend(&table);

        let entries = comparison.entries.iter();
        let differences = entries.map(|entry| if self.is_overloaded(&entry.row) { None } else { entry.slower_by });
        if differences.clone().any(|difference| difference.is_some()) {
            let cells = differences.map(|difference| Cell::interval(difference, number::difference_seconds));
            table.push_column(Column::number("slower_by_s", "slower by [95 %]"), cells);
        }
        teams.add_extra_delays(&mut table);

        if comparison.entries.iter().any(|entry| (1..entry.row.runs).contains(&entry.row.completed)) {
            legend.push("The figures cover only finished runs.".to_owned());
        }
        legend.extend(compare::remarks(comparison, self.terms()));
        document.table(table, TableFit::Wrap).table_note(&legend.join(" ")).gap();
    }

    /// Adds the law and the losses of the diagnosed team.
    fn add_losses(&self, document: &mut Document, detail: Detail) {
        let Some((index, diagnosis)) = self.findings.diagnosis() else { return };
        let summary = &self.findings.summary;
        let row = &self.rows.rows[index];
        let is_simulated = self.findings.verdict_basis() == Some(VerdictBasis::Simulated);
        let has_law = is_simulated && summary.follows_laws() && !summary.is_workflow;

        let lines = TeamLines {
            setting: &RunSetting::new(summary, has_lead(row)),
            agents: row.agents,
            point: has_law.then_some(row),
            diagnosis: Some(diagnosis),
        };
        let caption = format!("With {}:", self.terms().in_short(row.agents, summary.architecture(index)));
        lines.add_to(document, &caption, detail);
    }

    /// Adds the table of all figures, the fastest of the `ranked` teams at each size, and the method.
    fn add_details(&self, document: &mut Document, shown: &[Comparison], ranked: &[Comparison]) {
        let terms = self.terms();
        let states_tokens = self.findings.summary.states_tokens();
        let mut table = self.table(shown, terms, None);
        table.retain(|column, _| states_tokens || column.key != "tokens.mean");
        document.table(table, TableFit::Drop(compare::important(&self.comparisons))).gap();
        for comparison in ranked {
            document.paragraphs(compare::verdict_in_terms(comparison, terms).lines());
        }
        document.end_section();

        let figure = if terms.time == TimeMetric::RequestP95 { "p95" } else { "mean" };
        let mut notes = vec![format!("Brackets are 95 % confidence intervals of the {figure}, for comparing teams.")];
        if compare::shows_requests(&self.comparisons, terms) {
            let noun = if terms.is_workflow { "request" } else { "task" };
            notes.push(format!("Calls, tokens and cost are those of one {noun}."));
        }
        let baseline = if terms.is_workflow { terms.words().smallest } else { baseline_in_words(&self.rows.baseline) };
        let runs = plural(self.replications, "run");
        notes.push(format!("Each team has {runs}, on the same random numbers. Speedups are relative to {baseline}."));
        notes.extend(compare::noise(&self.comparisons));
        document.paragraphs(notes);
    }
}

/// Writes team sizes as the value of `-n`: `1..4` if they are consecutive, and otherwise `1,2,4`.
fn sizes_argument(sizes: &[i128]) -> String {
    let is_consecutive = sizes.windows(2).all(|pair| pair[1] == pair[0] + 1);
    match sizes {
        [first, .., last] if is_consecutive => format!("{first}..{last}"),
        _ => sizes.iter().map(ToString::to_string).collect::<Vec<_>>().join(","),
    }
}

impl Advice for CompareReport {
    fn document(&self, detail: Detail) -> Document {
        if let Some(workflow) = self.workflow.shown() {
            return workflow.document(detail);
        }

        let answer = self.answer();
        let terms = self.terms();
        let single_size = if detail.is_screen() { self.size_to_show(answer.advised()) } else { None };
        let selected = single_size.map_or(&self.comparisons[..], std::slice::from_ref);
        let shown: Vec<Comparison> =
            selected.iter().map(|comparison| comparison.as_shown(&self.findings.focus)).collect();
        let ranked: Vec<Comparison> =
            shown.iter().filter_map(|comparison| self.without_overloaded(comparison)).collect();

        let mut document = Document::titled(format!("{}: a comparison", self.rows.scenario));
        let shown_answer = self.shown_answer();
        document.answer(&self.headline()).gap();

        if detail.is_page() {
            let differences: String = ranked
                .iter()
                .filter_map(|comparison| compare::differences_in_terms(comparison, shown_answer.advised(), terms))
                .collect();
            document
                .figure("Teams", &shown_answer.page_chart().unwrap_or_default())
                .figure("Differences", &differences);
            if !terms.is_workflow {
                document.figure("Details", &sweep_page::pictures(&self.rows));
            }
            document.heading("Figures");
        }

        let summary = &self.findings.summary;
        if !terms.is_workflow {
            document.paragraphs(job_line_without_team(summary)).paragraphs(agents_line(summary));
        }
        document.paragraphs([answer.common_figures(&answer.points()).join(" ")]).end_section();
        for comparison in &shown {
            self.add_teams(&mut document, &answer, comparison);
        }
        self.add_losses(&mut document, detail);

        document.paragraphs(answer.warnings()).paragraphs(self.refusal_notes()).paragraphs(self.other_sizes_hint());
        if single_size.is_some() {
            document.line(format!("Showing 1 of {} team sizes; -v shows all.", self.comparisons.len()));
        }
        document.end_section();

        if detail.is_page() {
            document.heading("Method");
        }
        let has_unlimited_width = detail.is_terminal() && detail.width == usize::MAX;
        if detail.is_verbose || detail.is_page() || has_unlimited_width {
            self.add_details(&mut document, &shown, &ranked);
        }
        document.end_section().footer(&footer(self.rows.seed, &self.command));
        document
    }

    fn json(&self, frame: &Frame) -> Value {
        let comparisons = compare::json_for_metric(&self.comparisons, self.terms().time);
        let answer = self.answer();
        let contents = json!({
            "scenario": self.rows.scenario, "headline": frame.headline, "chosen": data::chosen(&answer),
            "comparisons": comparisons, "answer": data::advised(&answer, frame),
        });
        with_header(Some(self.rows.seed), &self.command, contents)
    }

    fn csv(&self) -> String {
        // The main time column of the CSV is always the makespan, so any other metric needs a column of its own.
        let time = self.terms().time;
        let extra_time_metric = if time == TimeMetric::Makespan { None } else { Some(time) };
        let mut table = self.table(&self.comparisons, Terms::default(), extra_time_metric);
        let marked = self.shown_answer().marked_rows();
        let flags = (0..table.rows().len()).map(|row| Cell::text(marked.contains(&row).to_string()));
        table.push_column(Column::text("advised", "advised"), flags);
        table.to_csv()
    }

    fn doubts(&self) -> Vec<Note> {
        [self.workflow.doubts(), self.findings.doubts.clone()].concat()
    }

    fn headline(&self) -> Headline {
        self.shown_answer().lines()
    }

    fn sweep(&self) -> Option<SweepAnswer<'_>> {
        Some(self.answer())
    }

    fn notes(&self, audience: Audience) -> Vec<String> {
        let refusal_notes = if audience == Audience::Csv { self.refusal_notes() } else { Vec::new() };
        [refusal_notes, self.workflow.notes(audience)].concat()
    }
}

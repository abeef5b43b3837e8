//! Report of `brooks analyze`: groups of recorded runs, their speedups, and significant differences.
//!
//! Runs with the same values of the chosen labels form a group. Most figures describe a group's completed runs; the
//! "all" columns also include the runs that failed or were cut off. A run's "length" is its wall-clock time, and a
//! corpus is a collection of recorded runs.

use serde_json::{Map, Value, json};

use crate::corpus::{CorpusBaseline, Finding, GroupFigures, RunGroup, SIGNIFICANT};
use crate::record::METRICS;
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::render::chart::axis::ChartAxis;
use crate::report::render::chart::bars::{BarChart, ValueBar};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table, Tint};
use crate::report::sweeps::rows::SUMMARY;
use crate::report::wording::terms::Terms;
use crate::scaling::Summary;

/// Groups and findings of a corpus.
#[derive(Clone, Debug)]
pub(crate) struct AnalyzeReport {
    /// Number of runs.
    pub runs: usize,
    /// Number of completed runs.
    pub completed: usize,
    /// Labels by which runs are grouped.
    pub by: Vec<String>,
    /// Reference of the speedups.
    pub baseline: CorpusBaseline,
    /// The groups.
    pub groups: Vec<RunGroup>,
    /// Tests of differences over completed runs.
    pub findings: Vec<Finding>,
    /// The total time that the runs wait for a person, in seconds.
    pub for_person_s: f64,
}

/// Format of a number.
type Formatter = fn(f64) -> String;

/// Figures with a column in the printed table: key, title, format.
const METRIC_COLUMNS: &[(&str, &str, Formatter)] = &[
    ("cost", "cost", number::money),
    ("llm_calls", "calls", number::mean_count),
    ("rounds", "rounds", number::mean_count),
    ("failed_tests", "tests failed", number::mean_count),
    ("concurrent_writes", "concurrent writes", number::mean_count),
    ("rewrites_any", "rewrites", number::mean_count),
    ("temporal_violations", "blocked claims", number::mean_count),
    ("straggler_gap_s", "straggler gap", number::seconds),
    ("barrier_waste", "barrier waste", number::percent),
];

/// The columns that a narrow table keeps besides the labels, the most important first.
const COLUMN_PRIORITY: [&str; 7] =
    ["runs", "wall_clock_s.mean", "speedup", "cost.mean", "tokens.mean", "completed", "token_multiplier"];
/// The maximum number of groups in the picture.
const MAX_BARS: usize = 40;

impl AnalyzeReport {
    /// Returns the verdict, and the number of runs behind it.
    fn answer(&self, terms: Terms) -> Vec<String> {
        vec![self.verdict(terms), self.describe_run_counts()]
    }

    /// Says how many runs were recorded, and how many of them completed.
    fn describe_run_counts(&self) -> String {
        let counts = match (self.runs, self.completed) {
            (1, 1) => "one recorded run, completed".to_owned(),
            (1, _) => "one recorded run, not completed".to_owned(),
            (runs, completed) => {
                format!("{} recorded runs, {} completed", number::count(runs as u64), number::count(completed as u64))
            }
        };
        let unfinished = self.runs - self.completed;
        if unfinished == 0 {
            return counts;
        }
        format!(
            "{counts}, {} failed or cut off. The \"all\" columns include those, which understates the time.",
            number::count(unfinished as u64)
        )
    }

    /// Returns the page of the groups, worded in the terms of a team or of a workflow.
    pub(crate) fn page_in(&self, terms: Terms) -> Document {
        let mean_lengths = self.groups.iter().filter_map(|group| {
            let figures = group.of_completed.as_ref()?;
            Some(ValueBar::exact(self.group_name(group, terms), "p0".to_owned(), figures.wall_clock_s.mean))
        });
        let bars = mean_lengths.take(MAX_BARS).collect();
        let title = "Mean time of completed runs";
        let heading = if self.groups.len() > MAX_BARS {
            format!("{title}: the first {MAX_BARS} groups")
        } else {
            title.to_owned()
        };

        let picture = BarChart::new(title, ChartAxis::time(""), bars).into_html();
        let mut page = Document::titled("Recorded runs");
        page.append(self.document(Detail::PAGE, terms));
        page.illustrated(&[(heading, picture)])
    }

    /// Names a group by its labels, as in `agents 4, model small`.
    fn group_name(&self, group: &RunGroup, terms: Terms) -> String {
        let pairs = self.by.iter().zip(&group.labels).map(|(name, value)| format!("{} {value}", label(name, terms)));
        pairs.collect::<Vec<_>>().join(", ")
    }

    /// Names the group with the largest speedup, or says why there are no speedups.
    fn verdict(&self, terms: Terms) -> String {
        if self.groups.iter().any(|group| group.is_other_work) {
            let evidence = if terms.is_workflow { "calls or roles" } else { "prompts" };
            return format!("no speedups: the runs did different work, as their {evidence} differ");
        }

        let speedups = self.groups.iter().filter_map(|group| completed_speedup(group).map(|speedup| (group, speedup)));
        match speedups.max_by(|(_, a), (_, b)| a.total_cmp(b)) {
            Some((group, speedup)) => {
                format!(
                    "largest speedup: {speedup:.2} times as fast as the baseline ({})",
                    self.group_name(group, terms)
                )
            }
            None if terms.is_workflow => {
                "no speedups: no groups that differ in concurrency; brooks sweep predicts them".to_owned()
            }
            None => "no speedups: no group consists of one-agent runs to compare with (--by agents)".to_owned(),
        }
    }

    /// Builds the table of groups, with the column of team sizes titled in the given terms.
    fn table_with_terms(&self, terms: Terms) -> Table {
        let mut table = self.table();
        table.set_title("agents", terms.sizes());
        table
    }

    /// Builds a table with one row per group. A column that is empty or zero in every group is left out, except for the
    /// labels, the counts of runs and the mean length.
    pub(crate) fn table(&self) -> Table {
        let mut table = Table::new(self.group_columns());
        for group in &self.groups {
            table.push(group_row(group));
        }

        let required_keys = ["runs", "completed", "wall_clock_s.mean"];
        table.retain(|column, cells| {
            let is_required = self.by.contains(&column.key) || required_keys.contains(&column.key.as_str());
            is_required || !cells.iter().copied().all(is_empty_or_zero)
        });
        table
    }

    /// Returns all columns of the table of groups, in the order of the cells of `group_row`.
    fn group_columns(&self) -> Vec<Column> {
        let mut columns: Vec<Column> = self.by.iter().map(|name| Column::text(name, name)).collect();
        columns.extend([
            Column::number("runs", "runs"),
            Column::number("completed", "completed"),
            Column::number("wall_clock_s.mean", "time [95 %]"),
            Column::number("all.wall_clock_s.mean", "all"),
            Column::number("speedup", "speedup"),
            Column::number("all.speedup", "all"),
            Column::number("tokens.mean", "tokens"),
            Column::number("token_multiplier", "tokens x"),
        ]);
        columns.extend(METRIC_COLUMNS.iter().map(|(key, title, _)| Column::number(&format!("{key}.mean"), title)));
        columns
    }

    /// Builds a table with one row per statistical test.
    fn finding_table(&self, terms: Terms) -> Table {
        let mut table = Table::new(vec![
            Column::text("figure", "figure"),
            Column::text("label", "over"),
            Column::text("test", "test"),
            Column::text("statistic", "statistic"),
            Column::number("p", "p"),
            Column::text("says", "result"),
        ]);

        for finding in &self.findings {
            let is_significant = finding.adjusted_p < SIGNIFICANT;
            let result =
                if is_significant { direction(finding, terms) } else { "no significant difference".to_owned() };
            table.push(vec![
                Cell::text(finding.figure),
                Cell::text(label(&finding.label, terms)),
                Cell::text(finding.test),
                Cell::text(finding.statistic.clone()),
                Cell::number(finding.adjusted_p, number::p_value(finding.adjusted_p)),
                Cell::text(result).tinted(if is_significant { Tint::Plain } else { Tint::Faint }),
            ]);
        }
        table
    }

    /// Returns JSON for programs, as a pair: the groups with all their figures, and the findings.
    pub(crate) fn to_json(&self) -> (Value, Value) {
        let groups = self.groups.iter().map(|group| self.group_json(group)).collect();
        let findings = self.findings.iter().map(finding_json).collect();
        (groups, findings)
    }

    /// Returns a group's labels and the figures of its completed runs. The key `all` has the figures of all its runs.
    fn group_json(&self, group: &RunGroup) -> Value {
        let mut object: Map<String, Value> =
            self.by.iter().zip(&group.labels).map(|(name, value)| (name.clone(), value.as_str().into())).collect();
        object.insert("runs".to_owned(), group.runs.into());
        object.insert("completed".to_owned(), group.completed.into());
        if let Some(figures) = &group.of_completed {
            object.extend(figures_json(figures));
        }
        let all = group.of_all.as_ref().map(figures_json);
        object.insert("all".to_owned(), all.map_or(Value::Null, Value::from));
        Value::from(object)
    }

    /// Builds the document: the verdict, the table of groups with its notes, and the statistical tests.
    fn document(&self, detail: Detail, terms: Terms) -> Document {
        let mut document = Document::default();
        document.headline(self.answer(terms)).gap();
        self.add_groups(&mut document, detail, terms);

        let has_speedups = self.groups.iter().any(|group| speedup_of_all_runs(group).is_some());
        if has_speedups {
            document.gap().line(format!("speedup: {}", describe_baseline(&self.baseline, terms)));
        }
        if self.for_person_s > 0.0 {
            let waits = number::seconds(self.for_person_s);
            document.gap().line(format!("times exclude {waits} of waiting for a person"));
        }

        self.add_tests(&mut document, detail, terms);
        document
    }

    /// Adds the table of groups, narrowed to the available width, and any note on how it was narrowed.
    fn add_groups(&self, document: &mut Document, detail: Detail, terms: Terms) {
        let mut table = self.table_with_terms(terms);
        // In a narrow table, the label columns take priority over all figures.
        let priority: Vec<_> = self.by.iter().map(String::as_str).chain(COLUMN_PRIORITY).collect();
        let narrowing_note = table.fit(detail.width, &priority);
        document.table(table, TableFit::Whole).lines(narrowing_note.map(|note| format!("  {note}")));
    }

    /// Adds the table of statistical tests, or says why several groups have none.
    fn add_tests(&self, document: &mut Document, detail: Detail, terms: Terms) {
        if !self.findings.is_empty() {
            let mut findings = self.finding_table(terms);
            // The statistics are long, so they are shown only if the width is unlimited.
            findings.retain(|column, _| detail.width == usize::MAX || column.key != "statistic");
            let caption = "Tests for differences between completed runs (p adjusted by Benjamini-Hochberg):";
            document.gap().captioned_table(caption, findings, TableFit::Wrap);
        } else if self.groups.len() > 1 {
            document.gap().line("no tests: there are too few runs to detect a difference");
        }
    }
}

fn completed_speedup(group: &RunGroup) -> Option<f64> {
    group.of_completed.as_ref()?.speedup
}

fn speedup_of_all_runs(group: &RunGroup) -> Option<f64> {
    group.of_all.as_ref()?.speedup
}

/// Returns the cells of one group.
fn group_row(group: &RunGroup) -> Vec<Cell> {
    let completed = group.of_completed.as_ref();
    let tokens = completed.and_then(|figures| figures.tokens.as_ref());

    let mut row: Vec<Cell> = group.labels.iter().map(|label| Cell::text(label.clone())).collect();
    row.extend([
        Cell::count(group.runs as u64),
        Cell::count(group.completed as u64),
        Cell::optional(completed, mean_length_with_interval),
        Cell::optional(group.of_all.as_ref(), mean_length),
        Cell::speedup(completed_speedup(group)),
        Cell::speedup(speedup_of_all_runs(group)),
        Cell::shown(tokens.map(|summary| summary.mean), number::tokens),
        Cell::ratio(completed.and_then(|figures| figures.token_multiplier)),
    ]);
    for (key, _, show) in METRIC_COLUMNS {
        row.push(Cell::shown(completed.and_then(|figures| metric_mean(figures, key)), show));
    }
    row
}

fn mean_length(figures: &GroupFigures) -> Cell {
    let length = &figures.wall_clock_s;
    Cell::number(length.mean, number::seconds(length.mean))
}

fn mean_length_with_interval(figures: &GroupFigures) -> Cell {
    let length = &figures.wall_clock_s;
    Cell::number(length.mean, number::interval_seconds(length.mean, length.half_width))
}

fn is_empty_or_zero(cell: &Cell) -> bool {
    cell.raw.is_empty() || cell.raw == "0"
}

fn finding_json(finding: &Finding) -> Value {
    let values: Map<String, Value> =
        finding.values.iter().map(|(name, value)| (name.clone(), (*value).into())).collect();
    json!({
        "figure": finding.figure, "over": finding.label, "test": finding.test, "values": values,
        "p": finding.p, "p_adjusted": finding.adjusted_p, "says": finding.direction,
    })
}

fn summary_json(summary: &Summary) -> Value {
    let parts = SUMMARY.map(|(part, read)| (part.to_owned(), read(summary).into()));
    Value::from(Map::from_iter(parts))
}

fn metric_mean(figures: &GroupFigures, name: &str) -> Option<f64> {
    let index = METRICS.iter().position(|metric| metric.name == name)?;
    Some(figures.metrics.get(index)?.as_ref()?.mean)
}

fn figures_json(figures: &GroupFigures) -> Map<String, Value> {
    let mut object = Map::new();
    object.insert("wall_clock_s".to_owned(), summary_json(&figures.wall_clock_s));
    object.insert("tokens".to_owned(), figures.tokens.as_ref().map_or(Value::Null, summary_json));
    object.insert("speedup".to_owned(), figures.speedup.into());
    object.insert("token_multiplier".to_owned(), figures.token_multiplier.into());
    for (metric, value) in METRICS.iter().zip(&figures.metrics) {
        // An unknown figure keeps its keys, so that programs which read `cost.mean` find null there.
        let unknown = || Map::from_iter(SUMMARY.map(|(part, _)| (part.to_owned(), Value::Null))).into();
        object.insert(metric.name.to_owned(), value.as_ref().map_or_else(unknown, summary_json));
    }
    object
}

/// Describes the direction of a significant difference.
fn direction(finding: &Finding, terms: Terms) -> String {
    // Only the test of a trend over the team size has a rank correlation (`rho`). It is reworded for workflows.
    if terms.is_workflow
        && let Some((_, rho)) = finding.values.iter().find(|(name, _)| name == "rho")
    {
        let trend = if *rho < 0.0 { "falls with the concurrency" } else { "grows with the concurrency" };
        return trend.to_owned();
    }
    finding.direction.clone()
}

/// Returns the name to show for a label. In a workflow, the number of agents is called the concurrency.
fn label(name: &str, terms: Terms) -> &str {
    if name == "agents" { terms.sizes() } else { name }
}

/// Explains how speedups are computed from the baseline.
fn describe_baseline(baseline: &CorpusBaseline, terms: Terms) -> String {
    match baseline {
        CorpusBaseline::Own | CorpusBaseline::Solo if terms.is_workflow => {
            "mean time at a concurrency of 1, divided by the row's".to_owned()
        }
        CorpusBaseline::Own => {
            "one agent's mean time under the same conditions, divided by the row's (--baseline self)".to_owned()
        }
        CorpusBaseline::Solo => {
            "mean time of the fastest kind of single agent, divided by the row's (--baseline solo)".to_owned()
        }
        CorpusBaseline::Labels(labels) => {
            let labels: Vec<String> =
                labels.iter().map(|(name, value)| format!("{} {value}", label(name, terms))).collect();
            format!("mean time with {}, divided by the row's", labels.join(", "))
        }
    }
}

/// A report on groups, with the terms to describe it in: those of a team or of a workflow.
pub(crate) struct Analysis<'a> {
    pub(crate) report: &'a AnalyzeReport,
    pub(crate) terms: Terms,
}

impl Report for Analysis<'_> {
    fn document(&self, detail: Detail) -> Document {
        self.report.document(detail, self.terms)
    }

    fn json(&self) -> Value {
        let baseline = match &self.report.baseline {
            CorpusBaseline::Own => "self".to_owned(),
            CorpusBaseline::Solo => "solo".to_owned(),
            CorpusBaseline::Labels(labels) => {
                labels.iter().map(|(name, value)| format!("{name}={value}")).collect::<Vec<_>>().join(",")
            }
        };
        let (groups, tests) = self.report.to_json();
        json!({ "by": self.report.by, "baseline": baseline, "groups": groups, "tests": tests })
    }

    fn csv(&self) -> String {
        self.report.table().to_csv()
    }
}

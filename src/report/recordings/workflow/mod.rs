//! The answer to a sweep of a workflow, in the terms of its framework: concurrency, requests, roles and items.

mod data;
mod headline;

use std::fmt::Write as _;

use serde_json::Value;

use self::headline::{WorkflowWording, cost, mean};
use crate::experiment::advice::Focus;
use crate::experiment::causes::Diagnosis;
use crate::experiment::result::is_agents;
use crate::prediction::what_if::WorkflowAnswer;
use crate::problem::{one_line, plural};
use crate::report::answer_page::AnswerPage;
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::footer;
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::{Chart, ChartMark, ChartSeries, Frame};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::rows;
use crate::report::wording::causes;

/// The most rows of the table on a screen.
const MOST_ROWS: usize = 12;
const CHART: &str = "Time by concurrency";
/// The most curves in the chart.
const MOST_LINES: usize = 8;
/// The most roles that are named.
const MOST_ROLES: usize = 8;

pub(crate) struct WorkflowReport {
    pub(crate) answer: WorkflowAnswer,
    pub(crate) focus: Focus,
    pub(crate) command: String,
}

impl WorkflowReport {
    fn wording(&self) -> WorkflowWording<'_> {
        WorkflowWording { answer: &self.answer }
    }

    /// Returns what the recording cannot tell.
    pub(crate) fn doubts(&self) -> impl Iterator<Item = String> + use<> {
        self.wording().doubts()
    }

    /// Returns the advised row under the median conditions.
    fn studied(&self) -> Option<usize> {
        self.answer.advised().nth(self.answer.advised().count() / 2)
    }

    #[expect(clippy::redundant_closure_for_method_calls, reason = "the method alone has too narrow a lifetime")]
    fn diagnosis(&self) -> Option<Diagnosis> {
        let row = self.studied().filter(|_| !self.answer.is_unreliable())?;
        let result = &self.answer.result;
        let runs = result.rows.iter().map(|row| row.runs as u64).sum();
        self.focus.source.study((&result.axes, &result.rows[row].axes), runs, |team| team.diagnose())
    }

    /// Returns the rows of the table: all of them, or else the advised ones, thinned out to fit a screen.
    fn shown(&self, every_row: bool) -> Vec<usize> {
        let all: Vec<usize> = self.answer.curves.iter().flat_map(|(curve, _)| curve.iter().copied()).collect();
        if every_row || all.len() <= MOST_ROWS {
            return all;
        }
        let is_single = self.answer.curves.len() == 1;
        let best = self.answer.curves.iter().map(|(curve, advised)| advised.unwrap_or(curve[0]));
        let rows: Vec<usize> = if is_single { all } else { best.collect() };
        let stride = rows.len().div_ceil(MOST_ROWS);
        let is_kept = |&(place, row): &(usize, usize)| {
            place % stride == 0 || place + 1 == rows.len() || is_single && self.answer.advised().any(|it| it == row)
        };
        rows.iter().copied().enumerate().filter(is_kept).map(|(_, row)| row).collect()
    }

    fn table(&self, shown: &[usize]) -> Table {
        let WorkflowAnswer { result, rows, .. } = &self.answer;
        let axes = || result.axes.iter().enumerate().filter(|(_, path)| !is_agents(path));
        let mut columns: Vec<Column> =
            axes().map(|(_, path)| Column::text(path, path.trim_start_matches("workload."))).collect();
        let titles =
            ["concurrency", "time", "p50", "p95", "range", "speedup", "cost", "tokens", "failed", "most a minute"];
        columns.extend(titles.map(|title| Column::number(title, title)));
        columns.push(Column::text("advised", ""));
        let mut table = Table::new(columns);
        let has_failures = rows.iter().any(|row| row.failed_share > 0.0);
        for &index in shown {
            let (point, row) = (&result.rows[index], &rows[index]);
            let (single, load) = (row.rate.is_none(), row.rate.is_some());
            let requests = row.requests as f64;
            let tokens = mean(point, "input_tokens").zip(mean(point, "output_tokens")).map(|(a, b)| (a + b) / requests);
            let is_advised =
                self.answer.curves.iter().any(|(curve, advised)| curve.len() > 1 && *advised == Some(index));
            let has_curves = self.answer.curves.iter().any(|(curve, _)| curve.len() > 1);
            let mut cells: Vec<Cell> = axes().map(|(axis, _)| Cell::text(point.axes[axis].clone())).collect();
            cells.extend([
                Cell::count(point.agents.into()),
                Cell::shown(row.seconds.filter(|_| single), number::seconds),
                Cell::shown(mean(point, "request_p50_s").filter(|_| load), number::seconds),
                Cell::shown(row.seconds.filter(|_| load), number::seconds),
                Cell::optional(self.wording().range(index), Cell::text),
                Cell::ratio(point.speedup.filter(|_| single && has_curves).map(|speedup| speedup.estimate)),
                Cell::shown(cost(point), number::money),
                Cell::shown(tokens.filter(|tokens| *tokens > 0.0), number::tokens),
                Cell::shown(has_failures.then_some(row.failed_share), number::percent),
                Cell::shown(row.sustained.filter(|_| !self.wording().has_one_capacity()), number::significant),
                Cell::text(if is_advised && !self.answer.is_unreliable() { "advised" } else { "" }),
            ]);
            table.push(cells);
        }
        table.retain(|_, cells| cells.iter().any(|cell| **cell != Cell::none() && **cell != Cell::text("")));
        table
    }

    /// Returns what was recorded, what is assumed, and what else to try.
    fn notes(&self) -> Vec<String> {
        let answer = &self.answer;
        let mut lines = Vec::new();
        if let Some(check) = &answer.gustafson {
            let ([few, many], [short, long]) = (check.items, check.seconds);
            lines.push(format!(
                "Gustafson's check: {many} items at a concurrency of {many} take {}, and {few} at {few} take {}. The law \
                 assumes equal times; the throughput grows {:.1} times instead of {:.1}, if the program never waits \
                 for a processor.",
                number::seconds(long),
                number::seconds(short),
                f64::from(many) / f64::from(few) * short / long,
                f64::from(many) / f64::from(few),
            ));
        }
        lines.extend(self.recorded());
        let mut roles: Vec<_> = answer.roles.iter().take(MOST_ROLES).map(|role| one_line(role).into_owned()).collect();
        roles
            .extend((answer.roles.len() > MOST_ROLES).then(|| format!("and {} more", answer.roles.len() - MOST_ROLES)));
        if !roles.is_empty() {
            lines.push(format!("Roles: {}. Change one with --set roles.NAME.time_factor=0.5.", roles.join(", ")));
        }
        lines
    }

    fn recorded(&self) -> Option<String> {
        let recorded = self.answer.recorded.as_ref()?;
        let (own, calls) =
            (recorded.reproduction, plural(number::plain((recorded.calls * 10.0).round() / 10.0), "call"));
        let runs =
            if recorded.runs == 1 { "one run".to_owned() } else { format!("{} runs with a mean", recorded.runs) };
        let mut text = format!(
            "Recorded: {runs} of {calls} in {} at a concurrency of {} (simulated: {}).",
            number::seconds(own.seconds.0),
            own.agents,
            number::seconds(own.seconds.1)
        );
        let _ = match recorded.failed {
            0 => Ok(()),
            _ if recorded.has_only_failed => write!(text, " Every run ended in an error, so steps may be missing."),
            failed => write!(text, " Left out: {} that ended in an error.", plural(failed, "run")),
        };
        if recorded.without_calls > 0 {
            let _ = write!(text, " Left out: {} without an answered call.", plural(recorded.without_calls, "run"));
        }
        let is_repeated = recorded.runs == 1 && self.answer.rows.iter().any(|row| row.rate.is_some());
        let spread =
            if is_repeated { ", and every request is like this one; record more for a realistic p95" } else { "" };
        Some(format!("{text} Assumed: calls take as long at any concurrency{spread}."))
    }

    /// Draws the time over the concurrency, with a line for each of the first few conditions.
    fn chart(&self) -> Option<String> {
        let curves = self.answer.curves.iter().filter(|(curve, _)| curve.len() > 1).take(MOST_LINES);
        let series = curves.enumerate().map(|(style, (curve, advised))| {
            let mark = |&row: &usize| {
                let (x, y) = (f64::from(self.answer.result.rows[row].agents), self.answer.rows[row].seconds?);
                let is_advised = *advised == Some(row) && !self.answer.is_unreliable();
                let title = format!("{x}: {}", number::seconds(y));
                Some(ChartMark { x, y, title, is_advised, ..ChartMark::default() })
            };
            let (name, marks) = (self.wording().condition(curve[0]), curve.iter().filter_map(mark).collect());
            ChartSeries { name, style, is_joined: true, has_band: false, marks }
        });
        let time = if self.answer.rows.first()?.rate.is_some() { "p95 of a request" } else { "time of a request" };
        let (x, y) = (ChartAxis::chosen("concurrency", AxisUnit::Whole), ChartAxis::time(time));
        Chart { x, y, series: series.collect(), ..Chart::default() }.to_svg(Frame::MAIN)
    }

    pub(crate) fn page(&self) -> AnswerPage {
        let result = &self.answer.result;
        AnswerPage {
            title: result.scenario.clone(),
            verdict: self.wording().headline(),
            pictures: self.chart().map(|chart| (CHART.to_owned(), chart)).into_iter().collect(),
            tables: vec![("Results".to_owned(), self.table(&self.shown(true)))],
            method: self.notes(),
            footer: footer(result.seed, &self.command),
        }
    }
}

impl Report for WorkflowReport {
    fn document(&self, detail: Detail) -> Document {
        let result = &self.answer.result;
        let mut document = Document::titled(&result.scenario);
        document.wrapped_headline(self.wording().headline()).gap();
        if detail.is_page() {
            document.figure(CHART, &self.chart().unwrap_or_default());
        }
        let shown = self.shown(detail.is_verbose || detail.is_page());
        document.table(self.table(&shown), TableFit::Wrap).gap();
        if shown.len() < result.rows.len() {
            document.line(format!("The table has {} of {} points; -v shows all.", shown.len(), result.rows.len()));
        }
        if let Some(diagnosis) = self.diagnosis() {
            document.paragraphs(causes::lines(&diagnosis, ""));
            document.figure(causes::HEADING, &causes::picture(&diagnosis).unwrap_or_default());
        }
        document.paragraphs(self.notes()).footer(&footer(result.seed, &self.command));
        document
    }

    fn csv(&self) -> String {
        data::csv(&self.answer)
    }

    fn json(&self) -> Value {
        let mut document = rows::json_with(&self.answer.result, &self.focus, &self.command);
        data::extend_json(&mut document, &self.answer);
        document["assumptions"] = self.notes().into();
        document["causes"] = causes::to_json(self.diagnosis().as_ref());
        document["answer"]["causes_of_row"] = self.studied().into();
        document
    }
}

//! The answer to a sweep of a workflow, in the terms of its framework: concurrency, requests, roles and items.

use std::fmt::Write as _;

use serde_json::{Value, json};

use crate::experiment::PointResult;
use crate::experiment::advice::Focus;
use crate::experiment::causes::Diagnosis;
use crate::experiment::result::{curve_of, is_agents};
use crate::prediction::what_if::{RANGED, WorkflowAnswer, WorkflowRow};
use crate::problem::{one_line, plural};
use crate::report::answer_page::AnswerPage;
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::footer;
use crate::report::recordings::reproduction::{mark_unreliable, unreliable};
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::{Chart, ChartMark, ChartSeries, Frame};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::rows::{self, Series};
use crate::report::wording::causes;

/// The most rows of the table on a screen.
const MOST_ROWS: usize = 12;
const CHART: &str = "Time by concurrency";
/// The most curves in the chart.
const MOST_LINES: usize = 8;
/// The most roles that are named.
const MOST_ROLES: usize = 8;
/// Relative differences below this read as "the same".
const SAME: f64 = 0.005;

pub(crate) struct WorkflowReport<'a> {
    pub(crate) answer: &'a WorkflowAnswer,
    pub(crate) focus: &'a Focus,
    pub(crate) command: &'a str,
}

fn mean(row: &PointResult, metric: &str) -> Option<f64> {
    row.metric(metric).map(|summary| summary.mean)
}

fn cost(row: &PointResult) -> Option<f64> {
    mean(row, "request_cost").filter(|cost| *cost > 0.0)
}

fn per_minute(rate: f64) -> String {
    let rounded = if rate < 1.0 { number::significant(rate) } else { number::plain((rate * 10.0).round() / 10.0) };
    format!("{rounded} requests a minute")
}

impl WorkflowReport<'_> {
    fn point(&self, row: usize) -> &PointResult {
        &self.answer.result.rows[row]
    }

    fn advised(&self) -> impl Iterator<Item = usize> + Clone {
        self.answer.curves.iter().filter_map(|(_, advised)| *advised)
    }

    /// Studies the advised concurrency under the median conditions.
    #[expect(clippy::redundant_closure_for_method_calls, reason = "the method alone has too narrow a lifetime")]
    fn diagnosis(&self) -> Option<Diagnosis> {
        let row = self.advised().nth(self.advised().count() / 2).filter(|_| !self.answer.is_unreliable())?;
        let result = &self.answer.result;
        let runs = result.rows.iter().map(|row| row.runs as u64).sum();
        self.focus.source.study((&result.axes, &self.point(row).axes), runs, |team| team.diagnose())
    }

    /// Returns the values of a row on the axes other than the concurrency.
    fn condition(&self, row: usize) -> String {
        let values = self.answer.result.axes.iter().zip(&self.point(row).axes).filter(|(path, _)| !is_agents(path));
        let parts = values.map(|(path, value)| format!("{} = {value}", path.trim_start_matches("workload.")));
        parts.collect::<Vec<_>>().join(", ")
    }

    /// Returns the advice, or the reason why there is none, and then what qualifies it.
    fn headline(&self) -> Vec<String> {
        let answer = self.answer;
        let mut lines = match (&answer.recorded, &answer.curves[..]) {
            (Some(recorded), _) if answer.is_unreliable() => {
                vec![unreliable(&recorded.reproduction, "a concurrency of")]
            }
            (_, [(curve, advised)]) => vec![self.advice(curve, *advised)],
            _ => vec![self.overview()],
        };
        lines.extend(self.doubt().into_iter().chain(self.room()));
        lines.extend(
            self.advised()
                .max_by(|&a, &b| self.failed(a).total_cmp(&self.failed(b)))
                .and_then(|row| self.failures(row)),
        );
        if let Some(capacity) = self.capacity() {
            // No concurrency makes up for too low a limit.
            let is_overloaded = !answer.is_unreliable() && self.steady_rate() > answer.rows[0].sustained;
            lines.insert(if is_overloaded { 0 } else { lines.len() }, capacity);
        }
        lines
    }

    fn failed(&self, row: usize) -> f64 {
        self.answer.rows[row].failed_share
    }

    /// Returns the advice for the rows of one curve.
    fn advice(&self, curve: &[usize], advised: Option<usize>) -> String {
        let Some(row) = advised else {
            return "No run completed: a call ran out of retries, or the run reached a limit.".to_owned();
        };
        let concurrency = self.point(row).agents;
        let figures = self.figures(row, curve);
        match curve.len() {
            _ if self.answer.widest == 1 && self.answer.rows[row].rate.is_none() => {
                format!("Concurrency does not help, because each step waits for the one before: {figures}.")
            }
            1 => format!("With a concurrency of {concurrency}: {figures}."),
            _ => format!("Use a concurrency of {concurrency}: {figures}."),
        }
    }

    /// Returns the time and cost of a row, beside those at the recorded concurrency, or else at the lowest one, or else
    /// those of the recording.
    fn figures(&self, row: usize, curve: &[usize]) -> String {
        let (point, time) = (self.point(row), self.answer.rows[row].seconds.unwrap_or(0.0));
        if let Some(rate) = self.answer.rows[row].rate {
            let (p50, p95) = (number::seconds(mean(point, "request_p50_s").unwrap_or(0.0)), number::seconds(time));
            let each = cost(point).map_or(String::new(), |cost| format!(", and each costs {}", number::money(cost)));
            let load = if rate.is_finite() {
                format!("at {}", per_minute(rate))
            } else {
                "of requests that arrive together".to_owned()
            };
            return format!("{load}, half take up to {p50} and 95 % up to {p95}{each}");
        }
        let recorded = self.answer.recorded.as_ref().map(|it| it.reproduction);
        let recorded = recorded.map(|it| (it.seconds.0, it.cost.map(|cost| cost.0), " as recorded".to_owned()));
        let is_change = |other: &(f64, Option<f64>, String)| !is_same(other.0, time);
        let at = |&other: &usize| {
            let (point, seconds) = (self.point(other), self.answer.rows[other].seconds?);
            let own = (seconds, cost(point), format!(" at a concurrency of {}", point.agents));
            Some(recorded.clone().filter(|recorded| is_same(recorded.0, seconds)).unwrap_or(own)).filter(is_change)
        };
        let width = self.answer.recorded.as_ref().map(|it| it.reproduction.agents);
        let as_recorded = curve.iter().find(|&&other| Some(self.point(other).agents) == width).and_then(at);
        let other = as_recorded.or_else(|| curve.first().and_then(at)).or_else(|| recorded.clone());
        let mut text = number::seconds(time);
        let _ = match &other {
            Some(other) if is_change(other) => write!(text, " instead of {}{}", number::seconds(other.0), other.2),
            Some((.., which)) => write!(text, ",{which}"),
            None => Ok(()),
        };
        let _ = match (cost(point), other.and_then(|other| other.1)) {
            (Some(own), Some(other)) if is_same(own, other) => {
                write!(text, ", at the same cost of {}", number::money(own))
            }
            (Some(own), Some(other)) => {
                write!(text, ", for {} instead of {}", number::money(own), number::money(other))
            }
            (Some(own), None) => write!(text, ", for {}", number::money(own)),
            (None, _) => Ok(()),
        };
        text
    }

    /// Returns the advice over several curves, and how much their conditions matter.
    fn overview(&self) -> String {
        let time = |row: &usize| self.answer.rows[*row].seconds.unwrap_or(0.0);
        let by_time = |a: &usize, b: &usize| time(a).total_cmp(&time(b));
        let Some((low, high)) = self.advised().min_by(by_time).zip(self.advised().max_by(by_time)) else {
            return self.advice(&[], None);
        };
        let sizes = || self.advised().map(|row| self.point(row).agents);
        let advice = match (sizes().min().unwrap_or(1), sizes().max().unwrap_or(1)) {
            _ if self.answer.curves.iter().all(|(curve, _)| curve.len() == 1) => String::new(),
            (least, most) if least == most => format!("Use a concurrency of {most} in every case. "),
            (least, most) => format!("Use a concurrency of {least} to {most}, as marked in the table. "),
        };
        let end = |row: usize| {
            let cost = cost(self.point(row)).map_or(String::new(), |cost| format!(" and {}", number::money(cost)));
            format!("{}{cost} with {}", number::seconds(time(&row)), self.condition(row))
        };
        let subject =
            if self.answer.rows[high].rate.is_some() { "The slowest 5 % of requests take" } else { "A request takes" };
        if is_same(time(&low), time(&high)) {
            let by_cost = |a: &usize, b: &usize| {
                cost(self.point(*a)).unwrap_or(0.0).total_cmp(&cost(self.point(*b)).unwrap_or(0.0))
            };
            let (cheapest, dearest) =
                (self.advised().min_by(by_cost).unwrap_or(low), self.advised().max_by(by_cost).unwrap_or(high));
            return format!("{advice}{subject} {}, and {}.", end(cheapest), end(dearest));
        }
        format!("{advice}{subject} from {} to {}.", end(low), end(high))
    }

    /// Returns the range of a row whose recording leaves the order of its steps open.
    fn range(&self, row: usize) -> Option<String> {
        let own = &self.answer.rows[row];
        let (low, high) = own.ranges[if own.rate.is_some() { 2 } else { 0 }].filter(|_| own.is_order_unknown)?;
        Some(format!("{} to {}", number::seconds(low), number::seconds(high)))
    }

    fn doubt(&self) -> Option<String> {
        let mut rows = self.advised().chain((0..self.answer.rows.len()).rev());
        let (row, range) = rows.find_map(|row| Some((row, self.range(row)?)))?;
        let is_sequential = self.answer.recorded.as_ref()?.is_sequential;
        let which = if is_sequential { "No two calls overlapped" } else { "Some repeated calls ran in sequence" };
        Some(format!(
            "{which} in the recording, so it cannot show which of them may overlap: with a concurrency of {}, the time \
             could be anything from {range}. Record it again with {}.",
            self.point(row).agents,
            if is_sequential { "two slots" } else { "a higher concurrency" }
        ))
    }

    fn failures(&self, row: usize) -> Option<String> {
        let at = if self.answer.curves.len() > 1 { format!("With {}, ", self.condition(row)) } else { String::new() };
        let times = if self.answer.rows[row].rate.is_some() {
            "the percentiles include them"
        } else {
            "the time leaves them out"
        };
        (self.failed(row) > 0.0).then(|| {
            let share = number::percent(self.failed(row));
            format!(
                "{at}{share} of the requests fail, and {times}. Set retry.attempts to the tries that your client makes."
            )
        })
    }

    /// Says what the rate limit sustains, if that is the same in all rows.
    fn capacity(&self) -> Option<String> {
        let first = self.answer.rows.first()?;
        let most = first.sustained.filter(|_| self.has_one_capacity())?;
        let load = match self.steady_rate() {
            Some(rate) if rate > most => ", so it cannot carry this load".to_owned(),
            Some(rate) => format!("; this load uses {} of that", number::percent(rate / most)),
            None => String::new(),
        };
        Some(format!("The rate limit sustains at most {}{load}.", per_minute(most)))
    }

    /// Returns the requests per minute, if all rows have the same.
    fn steady_rate(&self) -> Option<f64> {
        let rows = &self.answer.rows;
        let is_common = |rate: &f64| rows.iter().all(|row| row.rate.is_some_and(|it| is_same(it, *rate)));
        rows.first()?.rate.filter(|rate| rate.is_finite()).filter(is_common)
    }

    /// Suggests a higher concurrency if the advised one is the highest that was tried.
    fn room(&self) -> Option<String> {
        let highest = self.answer.result.rows.iter().map(|row| row.agents).max()?;
        let is_at_top =
            self.answer.curves[0].0.len() > 1 && self.advised().any(|row| self.point(row).agents == highest);
        let widest = self.answer.widest;
        (is_at_top && widest > highest as usize).then(|| {
            format!("No higher concurrency was tried, but up to {widest} steps can run at once: -n {highest},{widest}.")
        })
    }

    fn has_one_capacity(&self) -> bool {
        let rows = &self.answer.rows;
        rows.iter().all(|row| row.sustained.zip(rows[0].sustained).is_some_and(|(own, first)| is_same(own, first)))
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
            place % stride == 0 || place + 1 == rows.len() || is_single && self.advised().any(|it| it == row)
        };
        rows.iter().copied().enumerate().filter(is_kept).map(|(_, row)| row).collect()
    }

    fn table(&self, shown: &[usize]) -> Table {
        let WorkflowAnswer { result, rows, .. } = self.answer;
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
            let (point, row) = (self.point(index), &rows[index]);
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
                Cell::optional(self.range(index), Cell::text),
                Cell::ratio(point.speedup.filter(|_| single && has_curves).map(|speedup| speedup.estimate)),
                Cell::shown(cost(point), number::money),
                Cell::shown(tokens.filter(|tokens| *tokens > 0.0), number::tokens),
                Cell::shown(has_failures.then_some(row.failed_share), number::percent),
                Cell::shown(row.sustained.filter(|_| !self.has_one_capacity()), number::significant),
                Cell::text(if is_advised && !self.answer.is_unreliable() { "advised" } else { "" }),
            ]);
            table.push(cells);
        }
        table.retain(|_, cells| cells.iter().any(|cell| **cell != Cell::none() && **cell != Cell::text("")));
        table
    }

    /// Returns what was recorded, what is assumed, and what else to try.
    fn notes(&self) -> Vec<String> {
        let answer = self.answer;
        let mut lines = Vec::new();
        if let Some(check) = &answer.gustafson {
            let ([few, many], [short, long]) = (check.items, check.seconds);
            lines.push(format!(
                "Gustafson's check: {many} items at a concurrency of {many} take {}, and {few} at {few} take {}. The law \
                 assumes equal times; the throughput grows {:.1} times instead of {:.1}.",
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
        Some(text + " Assumed: calls take as long at any concurrency.")
    }

    /// Returns the figures that the rows of other sweeps do not have.
    fn more_columns(&self) -> Vec<Series> {
        let column = |name: String, of: &dyn Fn(&WorkflowRow) -> Option<f64>| Series {
            name,
            values: rows::Values::Real(self.answer.rows.iter().map(of).collect()),
        };
        let mut all = vec![
            column("failed_share".to_owned(), &|row| Some(row.failed_share)),
            column("sustained_requests_per_minute".to_owned(), &|row| row.sustained),
        ];
        for (index, metric) in RANGED.iter().enumerate() {
            all.push(column(format!("{metric}.independent"), &|row| Some(row.ranges[index]?.0)));
            all.push(column(format!("{metric}.as_recorded"), &|row| Some(row.ranges[index]?.1)));
        }
        all
    }

    /// Draws the time over the concurrency, with a line for each of the first few conditions.
    fn chart(&self) -> Option<String> {
        let curves = self.answer.curves.iter().filter(|(curve, _)| curve.len() > 1).take(MOST_LINES);
        let series = curves.enumerate().map(|(style, (curve, advised))| {
            let mark = |&row: &usize| {
                let (x, y) = (f64::from(self.point(row).agents), self.answer.rows[row].seconds?);
                let is_advised = *advised == Some(row) && !self.answer.is_unreliable();
                Some(ChartMark {
                    x,
                    y,
                    title: format!("{x}: {}", number::seconds(y)),
                    is_advised,
                    ..ChartMark::default()
                })
            };
            let (name, marks) = (self.condition(curve[0]), curve.iter().filter_map(mark).collect());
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
            verdict: self.headline(),
            pictures: self.chart().map(|chart| (CHART.to_owned(), chart)).into_iter().collect(),
            tables: vec![("Results".to_owned(), self.table(&self.shown(true)))],
            method: self.notes(),
            footer: footer(result.seed, self.command),
        }
    }
}

impl Report for WorkflowReport<'_> {
    fn document(&self, detail: Detail) -> Document {
        let result = &self.answer.result;
        let mut document = Document::titled(&result.scenario);
        document.wrapped_headline(self.headline()).gap();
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
        document.paragraphs(self.notes()).footer(&footer(result.seed, self.command));
        document
    }

    /// Returns the columns of any sweep, and then those of a workflow.
    fn csv(&self) -> String {
        let mut series = rows::series(&self.answer.result);
        let flags = |name: &str, of: &dyn Fn(&WorkflowRow) -> bool| Series {
            name: name.to_owned(),
            values: rows::Values::Text(self.answer.rows.iter().map(|row| of(row).to_string()).collect()),
        };
        series.extend(self.more_columns());
        series.extend([
            flags("order_unknown", &|row| row.is_order_unknown),
            flags("unreliable", &|_| self.answer.is_unreliable()),
        ]);
        rows::csv_head(&series) + &rows::csv_rows(&series)
    }

    /// Returns the JSON of any sweep, with the advice and the figures of a workflow.
    fn json(&self) -> Value {
        let answer = self.answer;
        let mut document = rows::json_with(&answer.result, self.focus, self.command);
        for (values, row) in document["rows"].as_array_mut().into_iter().flatten().zip(&answer.rows) {
            values["order_unknown"] = row.is_order_unknown.into();
        }
        for Series { name, values } in self.more_columns() {
            let rows::Values::Real(values) = values else { continue };
            for (row, value) in document["rows"].as_array_mut().into_iter().flatten().zip(values) {
                row[&name] = value.into();
            }
        }
        let advice = |(curve, advised): &(Vec<usize>, Option<usize>)| {
            let (first, agents) = (self.point(curve[0]), advised.map(|row| self.point(row).agents));
            json!({
                "for": curve_of(&answer.result.axes, &first.axes), "agents": agents, "agents_least": agents,
                "architecture": first.architecture, "text": self.advice(curve, *advised),
            })
        };
        let advised = |row: usize| {
            let point = self.point(row);
            let axes: Value = answer.result.axes.iter().cloned().zip(point.axes.iter().cloned()).collect();
            let time = point.metric("makespan_s").map(|it| json!({ "mean": it.mean, "p10": it.p10, "p90": it.p90 }));
            json!({ "row": row, "agents": point.agents, "architecture": point.architecture, "axes": axes, "time_s": time })
        };
        document["advice"] = answer.curves.iter().map(advice).collect();
        document["answer"]["headline"] = self.headline().into();
        document["answer"]["advised"] = self.advised().map(advised).collect();
        document["recorded"] = answer.recorded.as_ref().map_or(Value::Null, |it| {
            let own = it.reproduction;
            json!({
                "agents": own.agents, "duration_s": own.seconds.0, "simulated_s": own.seconds.1, "calls": it.calls,
                "runs": it.runs, "failed_runs": it.failed, "runs_without_calls": it.without_calls,
                "trace": answer.result.scenario, "work_s": it.work.work, "tasks": it.tasks,
                "parallel_fraction": it.work.parallel_fraction,
            })
        });
        // The what-if of a session has these keys too. Nothing is learned here, and no uncertainty is added.
        document["learned"] = answer.recorded.as_ref().map_or(Value::Null, |it| {
            json!({
                "from": "calls", "why_not_habits": "a workflow repeats its recorded calls", "runs": it.runs,
                "agents": it.reproduction.agents, "calls": it.calls.round() as u64, "steps": null, "tasks": it.tasks,
                "portions": 0, "sessions_drawn_again": 0, "sigma_between_runs": 0.0, "sigma_off": [0.0, 0.0],
            })
        });
        document["assumptions"] = self.notes().into();
        document["causes"] = causes::to_json(self.diagnosis().as_ref());
        document["answer"]["causes_of_row"] = self.advised().nth(self.advised().count() / 2).into();
        document["roles"] = answer.roles.clone().into();
        document["gustafson"] =
            answer.gustafson.as_ref().map(|it| json!({ "items": it.items, "time_s": it.seconds })).into();
        mark_unreliable(&mut document, answer.is_unreliable());
        document
    }
}

fn is_same(one: f64, other: f64) -> bool {
    (one - other).abs() <= SAME * one.max(other)
}

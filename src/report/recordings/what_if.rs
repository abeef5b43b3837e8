//! Report of `brooks replay` on recorded work under another team: the learned model, the curve with prediction
//! intervals, and all assumptions.

use std::fmt::Write as _;

use serde_json::{Value, json};

use crate::architecture;
use crate::engine::Time;
use crate::experiment::advice::AdviceGoal;
use crate::experiment::sweep::Sweep;
use crate::experiment::sweep::law_fits::CurveVerdict;
use crate::experiment::{Curve, PointResult};
use crate::prediction::what_if::{
    BETWEEN_RUNS, Basis, PREDICTION_LOG_SD, PredictionInterval, RESAMPLES, Reproduction, TEAMWORK_LOG_SD, WhatIf,
    WhatIfAnswer,
};
use crate::problem::{one_line, plural};
use crate::record::METRICS;
use crate::report::answer_page::AnswerPage;
use crate::report::render::number;
use crate::report::render::table::{Cell, Table, markdown};
use crate::report::sweeps::fits;
use crate::report::sweeps::rows::{self, Values};
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::{footer, sweeps::sweep, sweeps::sweep_page};
use crate::scaling::stats::quantile;
use crate::trace::Trace;

/// Assumptions of work segments.
const PIECES: [&str; 2] = [
    "each task is one call that takes its recorded time, with random variation; assigning tasks takes no time",
    "agents make no errors beyond the recorded ones, unless you set team.profile.error_rate",
];
/// Assumptions of tool loops.
const LOOPS: [&str; 2] = [
    "each task takes its recorded time and calls; tasks on different files need no discussion, which favours teams",
    "teams pay for starting up, discussion, integration and conflicts, as in a forecast (docs/coding-agents.md)",
];
/// Assumptions of recorded calls.
const HABITS: [&str; 2] = [
    "teammates act as the recorded agents did in similar situations; the ranges allow for any correlation between them",
    "agents forget claims no more often than in the recording",
];
/// Assumption of teams that lose claims.
const HERD: &str = "all free agents claim the first ready task and only one gets it; for a board that prevents this, use \
    --architecture \"self_claim: { claims: at_decision }\"";

/// A recorded run, and its work under other teams.
pub struct WhatIfReport<'a> {
    /// The recording.
    pub trace: &'a Trace,
    /// Model of other teams, made from the recording.
    pub what_if: &'a WhatIf,
    /// Simulated teams with prediction intervals.
    pub answer: &'a WhatIfAnswer,
}

impl WhatIfReport<'_> {
    /// Returns text for a terminal.
    pub fn to_text(&self, command: &str, color: bool) -> String {
        self.document(command, |table| table.to_text(color), str::to_owned, "")
    }

    /// Returns Markdown for a page of documentation or a comment.
    pub fn to_markdown(&self, command: &str) -> String {
        self.document(command, Table::to_markdown, markdown, "**")
    }

    fn document(
        &self,
        command: &str,
        table: impl Fn(&Table) -> String,
        escape: fn(&str) -> String,
        bold: &str,
    ) -> String {
        let mut text = String::new();
        if let Some(advice) = self.advice() {
            let _ = writeln!(text, "{bold}{}{bold}\n", escape(&advice));
        }
        for line in [self.recorded(), self.learned(), self.teams()].iter().flat_map(|part| part.lines()) {
            let _ = writeln!(text, "{}", escape(line));
        }
        for curve in self.answer.result.curves() {
            let _ = writeln!(text, "{bold}{}{bold}", escape(&self.verdict(&curve)));
            let _ = writeln!(text, "{}", self.growth(&curve));
            if curve.rows.len() > 2 {
                let _ = writeln!(text, "{}", escape(&fits::verdict_text(&CurveVerdict::new(&curve, false), false)));
            }
            let _ = writeln!(text, "\n{}", table(&self.table(&curve)));
        }
        let result = &self.answer.result;
        let runs: usize = result.rows.iter().map(|row| row.runs).sum();
        let completed: usize = result.rows.iter().map(|row| row.completed).sum();
        let (of, runs) = (number::count(completed as u64), number::count(runs as u64));
        let counted = if of == runs { format!("{runs} runs") } else { format!("{of} of {runs} runs completed") };
        let _ =
            writeln!(text, "{counted}. Brackets are 95 % prediction ranges. Speedups are over {}.", result.baseline);
        let lines = self.assumptions().into_iter().map(|assumption| format!("  - {}\n", escape(&assumption)));
        let _ = write!(text, "Assumptions:\n{}\n{}", lines.collect::<String>(), footer(result.seed, command));
        text
    }

    /// Returns the page of the prediction.
    pub fn page(&self, command: &str) -> AnswerPage {
        let result = &self.answer.result;
        let curves = result.curves();
        let verdicts = curves.iter().flat_map(|curve| [self.verdict(curve), self.growth(curve)]);
        AnswerPage {
            title: format!("{}: other teams", one_line(&self.trace.header.trace)),
            verdict: self
                .advice()
                .into_iter()
                .chain(verdicts)
                .chain([self.recorded(), self.learned(), self.teams()])
                .collect(),
            pictures: vec![("Pictures".to_owned(), sweep_page::pictures(result))],
            tables: curves.iter().map(|curve| (curve.name().to_owned(), self.table(curve))).collect(),
            method: self.assumptions(),
            footer: footer(result.seed, command),
        }
    }

    /// Weighs time against cost, as a sweep does, if a team saves enough time. Smaller contexts alone do not justify one.
    fn advice(&self) -> Option<String> {
        if !self.what_if.has_tool_loops() {
            return None;
        }
        let tolerance = AdviceGoal::default().time_tolerance;
        let teams = self.answer.result.rows.iter().filter(|row| row.agents > 1);
        let best = teams.filter_map(|row| Some(row.speedup?.estimate)).reduce(f64::max);
        if best.is_some_and(|speedup| speedup * (1.0 - tolerance) <= 1.0) {
            let share = number::percent_of(tolerance);
            return Some(format!("Use 1 agent: no simulated team saves more than {share} of the time."));
        }
        SweepAnswer::new(&self.answer.result, &Sweep::new(&self.what_if.file, 1).focus()).headline().into_iter().next()
    }

    /// Describes the recording and its work.
    fn recorded(&self) -> String {
        let agents = self.trace.header.agents.len();
        let team = plural(agents, "agent");
        let took =
            self.trace.total("duration_us").map_or_else(String::new, |us| format!(" in {}", Time::from_us_f64(us)));
        let tasks = plural(self.what_if.work.tasks.len(), "task");
        let times = || self.what_if.work.tasks.iter().filter_map(|task| task.recorded).map(|recorded| recorded.time);
        let under = self
            .trace
            .header
            .architecture
            .as_deref()
            .map_or_else(String::new, |name| format!(" under {}", one_line(name)));
        format!(
            "Recorded: {team}{under}{took}, with {} of work in {tasks} (longest {}); {} of it can run in parallel.",
            times().sum::<Time>(),
            times().max().unwrap_or(Time::ZERO),
            number::percent(self.answer.plan.parallel_fraction),
        )
    }

    /// Describes the learned model and its data.
    fn learned(&self) -> String {
        let data = self.what_if.data;
        let count = |count: usize, noun: &str| plural(number::count(count as u64), noun);
        let (calls, steps) = (count(data.calls, "call"), count(data.steps, "step"));
        let from = format!("from this run alone ({calls}, {steps})");
        let variation = if data.portions == 0 {
            " It is too short to measure their variation, so sigma 0.5 is assumed."
        } else {
            ""
        };
        match &self.what_if.basis {
            Basis::LearnedPolicy(_) => format!("Learned: the agents' decisions and call times, {from}.{variation}"),
            Basis::WorkSegments(..) if self.what_if.has_tool_loops() => {
                format!("Learned: times, calls and tokens, {from}.")
            }
            Basis::WorkSegments(_, why) => {
                format!("Learned: task times, {from}.{variation}\nNot learned: the agents' decisions ({why}).")
            }
        }
    }

    /// Describes the coordination of the simulated teams.
    fn teams(&self) -> String {
        let mut names: Vec<&str> = self.answer.result.rows.iter().map(|row| row.architecture.as_str()).collect();
        names.dedup();
        let pace = if self.trace.header.barrier { " in rounds" } else { "" };
        let recorded = self.trace.header.architecture.as_deref();
        let known = recorded.is_some_and(|name| architecture::find(name).is_some());
        let why = match names.as_slice() {
            [name] if recorded == Some(*name) => ", as recorded",
            ["self_claim"] if self.what_if.has_tool_loops() => ", in separate worktrees (try -a peers,subagents)",
            ["self_claim"] if !known => ", with a shared task board",
            _ => "",
        };
        format!("Simulated: {}{pace}{why}.", names.join(", "))
    }

    /// Returns the index of a row.
    fn index_of(&self, row: &PointResult) -> usize {
        self.answer.result.rows.iter().position(|other| std::ptr::eq(other, row)).unwrap_or_default()
    }

    fn makespan(&self, row: &PointResult) -> Option<(f64, PredictionInterval)> {
        let range = self.answer.metrics.get(self.index_of(row))?.first().copied().flatten()?;
        Some((row.metric("makespan_s")?.mean, range))
    }

    fn fastest<'r>(&self, curve: &Curve<'r>) -> Option<&'r PointResult> {
        let rows = curve.rows.iter().filter_map(|row| Some((*row, self.makespan(row)?.0)));
        rows.reduce(|best, other| if other.1 < best.1 { other } else { best }).map(|(row, _)| row)
    }

    /// Returns one line: the fastest team, and the share of resampled sessions in which it beats one agent.
    fn verdict(&self, curve: &Curve<'_>) -> String {
        let label = if curve.label.is_empty() { String::new() } else { format!("{}: ", curve.label) };
        let Some((row, (mean, range))) = self.fastest(curve).and_then(|row| Some((row, self.makespan(row)?))) else {
            return format!("{label}no run completed");
        };
        let is_slower = row.agents > 1 && row.speedup.is_some_and(|speedup| speedup.estimate < 1.0);
        let rank = if is_slower { "slower than one agent" } else { "fastest" };
        let mut text = format!("{label}{rank} with {}: {}", plural(row.agents, "agent"), seconds(mean, range));
        if let Some(cost) = row.metric("cost").filter(|cost| cost.mean > 0.0) {
            let _ = write!(text, " for {}", number::money(cost.mean));
        }
        let index = self.index_of(row);
        if row.agents > 1
            && let (Some(speedup), Some(range)) = (row.speedup, self.answer.speedups[index])
        {
            let bound = row.laws.work_span;
            let _ = write!(text, ", speedup {} (upper bound {bound:.2})", real(speedup.estimate, range));
            if let Some(share) = self.answer.faster[index] {
                let _ = write!(text, "; {} chance of beating one agent", number::percent(share));
            }
        }
        text
    }

    /// Reports the smallest team that is statistically equal to the fastest, or the limit of growth.
    fn growth(&self, curve: &Curve<'_>) -> String {
        let Some(fastest) = self.fastest(curve) else { return String::new() };
        let enough = curve.rows.iter().find(|row| row.agents > 1 && self.is_close(row, fastest));
        let enough = enough.map_or(fastest.agents, |row| row.agents);
        // A smaller team that may be as fast; if one agent is fastest, the smallest team that may be.
        let alone = curve.rows.iter().find(|row| row.agents == 1 && fastest.agents > 1);
        let alone = match alone.map(|row| self.is_close(row, fastest)) {
            Some(true) => "; one agent is not measurably slower".to_owned(),
            None if fastest.agents == 1 && enough > 1 => {
                format!("; with {enough} agents the difference may be chance")
            }
            _ => String::new(),
        };
        saturation(curve, fastest, enough) + &alone
    }

    /// True if a team is as fast as the fastest in at least 2.5 % of the resampled sessions.
    fn is_close(&self, row: &PointResult, fastest: &PointResult) -> bool {
        if row.agents == fastest.agents {
            return true;
        }
        let (Some((own, _)), Some((best, _))) = (self.makespan(row), self.makespan(fastest)) else { return false };
        let changes = |row: &PointResult| self.answer.changes[self.index_of(row)].clone();
        let ratios = changes(row).into_iter().zip(changes(fastest));
        let mut ratios: Vec<f64> =
            ratios.filter_map(|(own_change, best_change)| Some(own * own_change? / (best * best_change?))).collect();
        ratios.sort_by(f64::total_cmp);
        !ratios.is_empty() && quantile(&ratios, 0.025) <= 1.0
    }

    /// Builds the table of the curve with prediction intervals.
    fn table(&self, curve: &Curve<'_>) -> Table {
        let plain = sweep::table(curve, false);
        let mut table = Table::new(plain.columns().to_vec());
        for (row, cells) in curve.rows.iter().zip(plain.rows()) {
            let mut cells = cells.clone();
            for (column, cell) in plain.columns().iter().zip(&mut cells) {
                match column.key.as_str() {
                    "makespan_s" => {
                        if let Some((mean, range)) = self.makespan(row) {
                            *cell = Cell::number(mean, seconds(mean, range)).tinted(cell.tint);
                        }
                    }
                    "speedup" => {
                        if let (Some(speedup), Some(range)) = (row.speedup, self.answer.speedups[self.index_of(row)]) {
                            *cell = Cell::number(speedup.estimate, real(speedup.estimate, range));
                        }
                    }
                    _ => {}
                }
            }
            table.push(cells);
        }
        table
    }

    /// Returns all assumptions: fields missing in the recording, and effects left out.
    fn assumptions(&self) -> Vec<String> {
        let mut all = Vec::new();
        if let Basis::WorkSegments(..) = self.what_if.basis {
            all.extend(self.what_if.work.assumptions.clone());
            all.extend(if self.what_if.has_tool_loops() { LOOPS } else { PIECES }.map(str::to_owned));
        } else {
            all.extend(HABITS.map(str::to_owned));
        }
        all.push(format!(
            "repeating the job would change its time by a lognormal factor with sigma {BETWEEN_RUNS}; speedups are unaffected"
        ));
        let sigma = if self.what_if.has_tool_loops() {
            TEAMWORK_LOG_SD.to_string()
        } else {
            format!("{} ({} if tasks are assigned)", PREDICTION_LOG_SD[0], PREDICTION_LOG_SD[1])
        };
        all.push(format!(
            "predictions for teams have a lognormal error with sigma {sigma} (docs/mechanisms/replay.md)"
        ));
        let lost = METRICS.iter().position(|metric| metric.name == "lost_claims");
        let loses =
            |row: &PointResult| lost.and_then(|index| row.metrics.get(index)?.as_ref()).is_some_and(|s| s.mean > 0.0);
        if self.answer.result.rows.iter().any(loses) {
            all.push(HERD.to_owned());
        }
        all
    }

    /// Returns the columns of the sweep as CSV, with prediction intervals.
    pub fn to_csv(&self) -> String {
        let mut series = rows::series(&self.answer.result);
        for column in &mut series {
            let name = column.name.clone();
            let Values::Real(values) = &mut column.values else { continue };
            for (row, value) in values.iter_mut().enumerate() {
                if let Some(end) = self.end(row, &name) {
                    *value = Some(end).filter(|end| end.is_finite());
                }
            }
        }
        rows::csv_head(&series) + &rows::csv_rows(&series)
    }

    /// Returns the value of a column of interval ends, NaN if unknown; none for any other column.
    fn end(&self, row: usize, column: &str) -> Option<f64> {
        let (name, part) = column.rsplit_once('.')?;
        let range = if name == "speedup" {
            self.answer.speedups.get(row).copied().flatten()
        } else {
            let index = METRICS.iter().position(|metric| metric.name == name)?;
            self.answer.metrics.get(row)?.get(index).copied().flatten()
        };
        match part {
            "ci95_low" => Some(range.map_or(f64::NAN, |(low, _)| low)),
            "ci95_high" => Some(range.map_or(f64::NAN, |(_, high)| high)),
            _ => None,
        }
    }

    /// Returns JSON for programs.
    pub fn to_json(&self, command: &str) -> Value {
        let mut document = rows::to_json(&self.answer.result, command);
        for (row, values) in document["rows"].as_array_mut().into_iter().flatten().enumerate() {
            for (name, value) in values.as_object_mut().into_iter().flatten() {
                if let Some(end) = self.end(row, name) {
                    *value = crate::report::json_number(end);
                }
            }
            values["faster_than_baseline"] = self.answer.faster.get(row).copied().flatten().into();
        }
        let (work, data) = (&self.what_if.work, self.what_if.data);
        document["recorded"] = json!({
            "trace": self.trace.header.trace,
            "agents": data.agents,
            "duration_s": self.trace.total("duration_us").map(|us| us / 1e6),
            "work_s": work.tasks.iter().filter_map(|task| task.recorded).map(|r| r.time).sum::<Time>().as_secs(),
            "tasks": work.tasks.len(),
            "parallel_fraction": self.answer.plan.parallel_fraction,
        });
        let (basis, why) = match &self.what_if.basis {
            Basis::LearnedPolicy(_) => ("habits", None),
            Basis::WorkSegments(_, why) => ("pieces", Some(why.as_str())),
        };
        document["learned"] = json!({
            "from": basis, "why_not_habits": why, "runs": 1, "agents": data.agents, "calls": data.calls,
            "steps": data.steps, "tasks": data.tasks, "portions": data.portions, "sessions_drawn_again": RESAMPLES,
            "sigma_between_runs": BETWEEN_RUNS,
            "sigma_off": if self.what_if.has_tool_loops() { [TEAMWORK_LOG_SD; 2] } else { PREDICTION_LOG_SD },
        });
        document["assumptions"] = self.assumptions().into();
        document
    }
}

/// Compares a recording with the simulation of its own team.
pub(crate) fn reproduction_line(it: &Reproduction) -> String {
    let figures = |seconds: f64, cost: Option<f64>| {
        number::seconds(seconds) + &cost.map_or(String::new(), |cost| format!(" and {}", number::money(cost)))
    };
    format!(
        "the recorded work took {}; simulated with {}, it takes {}{}",
        figures(it.seconds.0, it.cost.map(|cost| cost.0)),
        plural(it.agents, "agent"),
        figures(it.seconds.1, it.cost.map(|cost| cost.1)),
        if it.is_close() { "" } else { ". That is more than 10 % off, so treat the results as rough" }
    )
}

/// Describes larger teams than `enough`, the smallest team that is statistically equal to the fastest.
fn saturation(curve: &Curve<'_>, fastest: &PointResult, enough: u32) -> String {
    let larger = || curve.rows.iter().filter(|row| row.agents > fastest.agents);
    if enough < fastest.agents {
        format!("{} would not be measurably slower", plural(enough, "agent"))
    } else if larger().next().is_none() && fastest.agents > 1 {
        "no larger team was tried".to_owned()
    } else if larger().next().is_some() && larger().all(|row| row.completed == 0) {
        "no run of a larger team completed, so their speed is unknown".to_owned()
    } else if larger().next().is_some() && larger().all(|row| row.speedup.is_some_and(|speedup| speedup.estimate < 0.9))
    {
        "larger teams are slower than one agent".to_owned()
    } else {
        "larger teams are no faster".to_owned()
    }
}

/// Formats a time with its interval.
fn seconds(mean: f64, (low, high): PredictionInterval) -> String {
    format!("{} [{}, {}]", number::seconds(mean), number::seconds(low), number::seconds(high))
}

/// Formats a ratio with its interval, if it has one.
fn real(mean: f64, (low, high): PredictionInterval) -> String {
    let (mean, low, high) = (format!("{mean:.2}"), format!("{low:.2}"), format!("{high:.2}"));
    if low == high && low == mean { mean } else { format!("{mean} [{low}, {high}]") }
}

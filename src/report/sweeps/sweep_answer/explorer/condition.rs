//! What the explorer shows for one condition: its advice, its chart, its verdicts and its points.

use std::collections::BTreeMap;

use crate::experiment::summary::verdict::LawVerdict;
use crate::report::listed;
use crate::report::render::chart::axis::{AxisRange, scale_note};
use crate::report::render::number;
use crate::report::sweeps::sweep_answer::explorer::builder::Builder;
use crate::report::sweeps::sweep_answer::explorer::columns::{Measure, SPEEDUP, SPENDING, TIME};
use crate::report::sweeps::sweep_answer::explorer::data::{Condition, Curve, Position, Scale, Spark, position};
use crate::report::sweeps::sweep_answer::explorer::grid::ConditionRows;
use crate::report::sweeps::sweep_answer::explorer::laws::CurveLaws;
use crate::report::sweeps::sweep_answer::explorer::limits::missed_limit;
use crate::report::sweeps::sweep_answer::headline;
use crate::report::sweeps::sweep_summary::serial_law;
use crate::report::sweeps::verdict_table::{self, prediction_error, share_of_law};
use crate::report::wording::advice;
use crate::report::wording::conditions::capitalised;
use crate::report::wording::job::unusual_baseline;

impl Builder<'_> {
    /// Returns a condition without its tile, which depends on all other conditions.
    pub(super) fn condition(&self, condition: &ConditionRows, options: String) -> Condition {
        let is_scaled = self.is_scaled(condition);
        let laws: Vec<CurveLaws> = condition.curves.iter().map(|curve| self.laws(curve)).collect();
        let measures = &self.values.measures;
        let ranges: Vec<AxisRange> = measures.iter().map(|measure| self.range(measure, condition, &laws)).collect();
        let scales = measures.iter().zip(&ranges).map(|(measure, &range)| self.scale(measure, range, is_scaled));

        let mut advice = self.advice(condition).into_iter();
        let headline = advice.next().unwrap_or_default();
        let caveats: Vec<String> = advice.chain(self.coinciding_curves(condition)).collect();
        let advised = self.advised(condition);
        let flag = match advised[..] {
            [row] if self.view().is_along_agents() => format!("use {}", self.view().sweep.rows[row].agents),
            _ => String::new(),
        };

        let headings: Vec<String> =
            self.grid.axes.iter().map(|axis| self.heading(axis.axes[0], condition.rows[0])).collect();
        let curves = condition.curves.iter().zip(&laws).enumerate();
        Condition {
            at: condition.at.clone(),
            title: capitalised(&headings.join(" · ")),
            advice: headline,
            caveat: caveats.join(" "),
            team: self.first_team(condition),
            advised: advised.iter().map(|&row| self.grid.place(row)).collect(),
            flag,
            scales: scales.collect(),
            options,
            heads: self.heads(is_scaled),
            verdict_heads: self.verdict_heads(condition),
            curves: curves.map(|(team, (rows, laws))| self.curve(team, rows, laws, &ranges)).collect(),
            tile: Vec::new(),
            spark: Spark::default(),
        }
    }

    /// Returns the advice and the reasons for it. The answer of the page has them if there is only one condition.
    fn advice(&self, condition: &ConditionRows) -> Vec<String> {
        let view = self.view();
        if self.grid.axes.is_empty() || view.advice.choices.is_empty() {
            return Vec::new();
        }
        let advised = self.advised(condition);
        if let Some(word_advice) = self.workflow_advice {
            let is_one_curve = view.is_along_agents() && condition.curves.len() == 1;
            let rows: Vec<usize> = condition.curves[0].iter().flatten().copied().collect();
            return Vec::from_iter(is_one_curve.then(|| word_advice(&rows, self.decided_row(&rows))));
        }
        if let Some(line) = advice::of_policy(&view.findings.decision.policy, view.terms()) {
            return vec![line];
        }

        let is_one_contest = self.grid.steps.axes.iter().all(|axis| view.advice.choices.contains(axis));
        let mut lines = match advised[..] {
            _ if is_one_contest && !self.is_scaled(condition) => {
                headline::for_group(view, &condition.rows, view.advice.choice(&condition.rows)).into_lines()
            }
            [] => vec!["No team is advised.".to_owned()],
            [row] if is_one_contest => vec![headline::advice_by_work_rate(view, row)],
            _ => vec!["The rings mark the advised teams.".to_owned()],
        };
        if advised.iter().any(|&row| !self.is_settled(row)) {
            lines.push("More runs could change this choice.".to_owned());
        }
        lines
    }

    /// Names the curves that hide each other because they take the same times.
    fn coinciding_curves(&self, condition: &ConditionRows) -> Vec<String> {
        let Some(time) = self.values.measure(TIME) else { return Vec::new() };
        let mut names_by_times: BTreeMap<Vec<Option<u64>>, Vec<String>> = BTreeMap::new();
        for (team, curve) in condition.curves.iter().enumerate() {
            let times: Vec<Option<u64>> = curve.iter().map(|&row| Some(time.means[row?]?.to_bits())).collect();
            if times.iter().any(Option::is_some) {
                names_by_times.entry(times).or_default().push(self.team_name(team));
            }
        }

        let groups = names_by_times.values().filter(|names| names.len() > 1);
        groups.map(|names| format!("The times of {} coincide.", listed(names))).collect()
    }

    fn scale(&self, measure: &Measure, range: AxisRange, is_scaled: bool) -> Scale {
        let view = self.view();
        let serves_requests = view.terms().serves_requests();
        let baseline = if view.terms().is_workflow {
            view.terms().words().smallest
        } else if view.sweep.rows.iter().any(|row| row.over_one_agent) {
            unusual_baseline(self.answer.summary()).unwrap_or("one agent")
        } else {
            "the baseline"
        };
        let growth = if is_scaled { " (the job grows with the team)" } else { "" };
        let title = match measure.key {
            SPEEDUP if is_scaled => format!("Work per hour, relative to {baseline}"),
            SPEEDUP => format!("Speedup over {baseline}"),
            TIME if serves_requests => match self.values.columns[measure.column].title.as_str() {
                TIME => "Time of a request".to_owned(),
                figure => format!("Time of a request ({figure})"),
            },
            key if serves_requests && SPENDING.contains(&key) => format!("{} of a request", measure.label),
            key if key == TIME || SPENDING.contains(&key) => format!("{} of a run{growth}", measure.label),
            _ => measure.label.clone(),
        };

        let ticks = measure.axis.labelled_ticks(range).into_iter();
        let ticks = ticks.map(|(value, label)| (position(range.share(value)), label)).collect();
        Scale { title: title + scale_note(range), ticks, limit: self.limit_on(measure).map(|limit| limit.line(range)) }
    }

    fn range(&self, measure: &Measure, condition: &ConditionRows, laws: &[CurveLaws]) -> AxisRange {
        let laws = if measure.key == SPEEDUP { laws } else { &[] };
        let guides = laws.iter().flat_map(|curve| &curve.lines).collect::<Vec<_>>();
        measure.range(&condition.rows, &guides, self.limit_on(measure).map(|limit| limit.value), self.grid.range.is_log)
    }

    fn laws(&self, curve: &[Option<usize>]) -> CurveLaws {
        match self.verdict(curve).zip(self.basis) {
            Some((verdict, basis)) => CurveLaws::new(&self.answer.finding_words(), verdict, basis),
            None => CurveLaws::default(),
        }
    }

    /// Returns the titles of the cells of [`Builder::cells`].
    fn heads(&self, is_scaled: bool) -> Vec<String> {
        let mut heads: Vec<String> = self.values.columns.iter().map(|column| capitalised(&column.title)).collect();
        let further = ["95 % interval", serial_law(is_scaled), "Gunther's fit", "Prediction", "Runs"];
        heads.extend(further.map(str::to_owned));
        heads
    }

    fn cells(&self, row: usize, laws: &CurveLaws) -> Vec<String> {
        let point = &self.view().sweep.rows[row];
        let mut cells: Vec<String> = self.values.columns.iter().map(|column| column.cells[row].shown.clone()).collect();

        let interval = self.values.measure(SPEEDUP).and_then(|speedup| speedup.interval(row));
        cells.push(interval.map_or_default(|ends| ends.map(|end| number::fixed(end, 2)).join("–")));
        for kind in CurveLaws::KINDS {
            cells.push(laws.speedup(kind, point.agents).map_or_default(self.values.show_speedup));
        }
        cells.push(number::count(point.runs as u64));
        cells
    }

    /// `ranges` has the range of the chart of each measure.
    fn curve(&self, team: usize, rows: &[Option<usize>], laws: &CurveLaws, ranges: &[AxisRange]) -> Curve {
        let mut plots = Vec::new();
        let mut guides = Vec::new();
        for (measure, &range) in self.values.measures.iter().zip(ranges) {
            plots.push(rows.iter().map(|row| row.map_or_default(|row| plot(measure, row, range))).collect());
            if measure.key == SPEEDUP {
                // The interval of the speedup stands between the figures and the laws.
                let first_column = self.values.columns.len() + 1;
                guides = laws.guides(self.grid.range, range, first_column);
            }
        }

        let points = &self.view().sweep.rows;
        let has_failed_runs = |step: &usize| rows[*step].is_some_and(|row| points[row].completed < points[row].runs);
        let verdict = self.verdict(rows);
        // The answer of the page has the lines on the only curve.
        let is_only_curve = self.view().curves.len() == 1;
        let lines = match verdict {
            Some(verdict) if !is_only_curve => verdict_table::lines_on(&self.answer.finding_words(), verdict),
            _ => Vec::new(),
        };
        Curve {
            team,
            plots,
            rows: rows.iter().map(|row| row.map_or_default(|row| self.cells(row, laws))).collect(),
            unfinished: (0..rows.len()).filter(has_failed_runs).collect(),
            beyond: (0..rows.len())
                .filter(|&step| rows[step].is_some_and(|row| self.view().sweep.rows[row].is_extrapolated == Some(true)))
                .collect(),
            misses: (0..rows.len()).filter_map(|step| Some((step, missed_limit(self.marks[rows[step]?])?))).collect(),
            guides,
            verdicts: self.verdict_cells(verdict),
            lines,
        }
    }

    /// Returns the titles of a table that compares the curves. The answer of the page has that table if there is only
    /// one condition.
    fn verdict_heads(&self, condition: &ConditionRows) -> Vec<String> {
        let has_verdicts = condition.curves.iter().any(|curve| self.verdict(curve).is_some());
        if !has_verdicts || self.grid.axes.is_empty() || condition.curves.len() == 1 {
            return Vec::new();
        }

        let share = format!("Share of {}'s speedup", serial_law(self.is_scaled(condition)));
        vec!["Largest size".to_owned(), share, "Error of Gunther's prediction".to_owned()]
    }

    fn verdict_cells(&self, verdict: Option<&LawVerdict>) -> Vec<String> {
        let largest = verdict.and_then(LawVerdict::largest);
        let speedup = largest.map(|team| (self.values.show_speedup)(team.speedup.estimate));
        let reached = speedup.zip(largest).map(|(speedup, team)| format!("{speedup} at {}", team.agents));
        let cells = [reached, verdict.and_then(share_of_law), verdict.and_then(prediction_error)];
        cells.into_iter().map(Option::unwrap_or_default).collect()
    }
}

/// Returns the position of a row's mean, followed by the ends of its interval.
fn plot(measure: &Measure, row: usize, range: AxisRange) -> Vec<Position> {
    let values = measure.means[row].into_iter().chain(measure.interval(row).into_iter().flatten());
    values.map(|value| position(range.share(value))).collect()
}

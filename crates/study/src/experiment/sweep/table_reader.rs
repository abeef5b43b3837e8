//! Reads a sweep's CSV file, as `brooks::report::rows` writes it. Columns are found by name.
//!
//! Files of older versions lack some columns. "Model 1" is the first version of the simulation, which recorded fewer
//! figures and only two causes of waiting.
//!
//! The least and the greatest value of a summary are not in the file and are read as NaN. Everything else is read
//! exactly, except for the last digit of a half-width.

use std::io::Read;

use csv::StringRecord;

use crate::engine::Digest;
use crate::engine::VERSION;
use crate::experiment::batches::BatchMeans;
use crate::experiment::requests::{Estimate, LOAD_COLUMNS, Load, RequestMetric, STEADY_COLUMN, Steadiness};
use crate::experiment::result::is_agents;
use crate::experiment::sweep::model1;
use crate::experiment::time_shares::TimeShares;
use crate::experiment::{Laws, PointResult, Spend, SweepResult};
use crate::problem::{Problem, Problems};
use crate::record::{INCIDENTS, METRICS, TimeBudget};
use crate::scaling::{Interval, Summary};
use crate::table::csv_cell;

/// Index of a column that the file does not have. Its cells read as empty.
const ABSENT: usize = usize::MAX;
/// An error quotes at most this many characters of a cell.
const MAX_QUOTED_CHARS: usize = 40;

/// The columns for paired comparisons.
pub const PAIRING_COLUMNS: [&str; 2] = ["dropped", "batch_means"];
/// The column of [`PointResult::is_extrapolated`].
pub const EXTRAPOLATED_COLUMN: &str = "extrapolated";
/// The cell of a row without batch means.
pub const NO_BATCH_MEANS: &str = "none";

/// Counts of runs, in the order of the file.
const COUNTS: [&str; 4] = ["runs", "completed", "stalled", "timed_out"];

/// Reads the rows of a sweep's CSV file. `head` is the sweep's result without rows, and names the axes.
///
/// # Errors
///
/// Reports missing columns, cells of the wrong type, and more than `most` rows.
pub fn read(head: &SweepResult, file: &str, from: impl Read, most: usize) -> Result<Vec<PointResult>, Problems> {
    let mut reader = csv::Reader::from_reader(from);
    let header = reader.headers().map_err(|error| Problems::one(csv_problem(file, &error)))?.clone();
    let columns = ColumnIndex::new(head, file, &header)?;

    let mut rows = Vec::new();
    let mut problems = Problems::default();
    let mut record = StringRecord::new();
    loop {
        match reader.read_record(&mut record) {
            Ok(false) => break,
            Ok(true) if rows.len() >= most => {
                let message = format!("more than {most} rows");
                problems.push(Problem::new("too-large", file, 0, "", message, &format!("up to {most}")));
                break;
            }
            Ok(true) => {
                let line = record.position().map_or(0, |position| position.line() as u32);
                match columns.row(file, line, &record) {
                    Ok(row) => rows.push(row),
                    Err(problem) => problems.append(Problems::one(problem)),
                }
            }
            Err(error) => {
                problems.push(csv_problem(file, &error));
                break;
            }
        }
        if problems.is_full() {
            break;
        }
    }
    problems.or(rows)
}

fn csv_problem(file: &str, error: &csv::Error) -> Problem {
    let line = error.position().map_or(0, |position| position.line() as u32);
    let (code, message) = match error.kind() {
        csv::ErrorKind::Utf8 { .. } => ("not-utf8", "text that is not UTF-8".to_owned()),
        csv::ErrorKind::UnequalLengths { expected_len, len, .. } => {
            ("table", format!("{len} cells under {expected_len} columns"))
        }
        _ => ("table", error.to_string()),
    };
    Problem::new(code, file, line, "", message, "the rows of a sweep as brooks writes them")
}

/// The index of the column that holds each figure of a row.
struct ColumnIndex {
    /// The column of each axis. An axis of team sizes has `None`, because its values are in the column `agents`.
    axes: Vec<Option<usize>>,
    architecture: usize,
    agents: usize,
    /// The columns named in `COUNTS`.
    counts: [usize; 4],
    /// The tokens and the cost of the runs that did not complete.
    unfinished: [usize; 2],
    /// For each metric: the mean, the standard deviation, the two ends of the interval, and three percentiles.
    metrics: Vec<[usize; 7]>,
    /// One column for each kind of incident.
    incidents: Vec<usize>,
    /// The mean, and the two ends of the interval.
    speedup: [usize; 3],
    token_multiplier: usize,
    amdahl_share: usize,
    /// The speedups by Amdahl's law, Gustafson's law, the work-span bound and the greedy bound.
    laws: [usize; 4],
    /// The shares of the parts of the time budget.
    parts: [usize; 6],
    /// The shares of the causes of waiting.
    causes: [usize; 10],
    /// The name of each queue, and the column of its share of the time.
    queues: Vec<(String, usize)>,
    /// The shares of barrier time and queue time, in a file of model 1.
    model1_causes: Option<[usize; 2]>,
    digest: usize,
    /// The columns named in `PAIRING_COLUMNS`.
    pairing: [usize; 2],
    /// The columns named in `LOAD_COLUMNS`.
    load: [usize; 3],
    steady: usize,
    extrapolated: usize,
    /// The header of the file.
    names: StringRecord,
}

impl ColumnIndex {
    fn new(head: &SweepResult, file: &str, names: &StringRecord) -> Result<ColumnIndex, Problems> {
        let mut missing = Problems::default();
        let is_model1 = has_column(names, "share.at_barrier") && !has_column(names, "share.waiting_barrier");
        let mut index = |name: &str| {
            if let Some(position) = names.iter().position(|column| column == name) {
                return position;
            }
            let is_optional = model1::is_later_metric(name)
                || PAIRING_COLUMNS.contains(&name)
                || LOAD_COLUMNS.contains(&name)
                || name == STEADY_COLUMN
                || name == EXTRAPOLATED_COLUMN
                || (is_model1 && model1::lacks(name));
            if !is_optional {
                let expected = format!("the columns of a sweep as brooks {VERSION} writes them");
                missing.push(Problem::new("table", file, 1, name, "there is no such column", &expected));
            }
            ABSENT
        };

        let columns = ColumnIndex {
            axes: head.axes.iter().map(|path| (!is_agents(path)).then(|| index(path))).collect(),
            architecture: index("architecture"),
            agents: index("agents"),
            counts: COUNTS.map(&mut index),
            unfinished: ["unfinished_tokens", "unfinished_cost"].map(&mut index),
            metrics: METRICS
                .iter()
                .map(|metric| {
                    let parts = ["mean", "sd", "ci95_low", "ci95_high", "p10", "p50", "p90"];
                    parts.map(|part| index(&format!("{}.{part}", metric.name)))
                })
                .collect(),
            incidents: INCIDENTS.iter().map(|row| index(&format!("{}.mean", row.name))).collect(),
            speedup: ["speedup.mean", "speedup.ci95_low", "speedup.ci95_high"].map(&mut index),
            token_multiplier: index("token_multiplier"),
            amdahl_share: index("amdahl_share"),
            laws: ["amdahl_bound", "gustafson", "work_span_bound", "greedy_bound"].map(&mut index),
            parts: TimeBudget::default().parts().map(|(part, _)| index(&format!("share.{part}"))),
            causes: TimeBudget::default()
                .waiting_by_cause
                .parts()
                .map(|(cause, _)| index(&format!("share.waiting_{cause}"))),
            model1_causes: is_model1.then(|| model1::SHARE_COLUMNS.map(|(name, _)| index(name))),
            queues: queues(names),
            digest: index("digest"),
            pairing: PAIRING_COLUMNS.map(&mut index),
            load: LOAD_COLUMNS.map(&mut index),
            steady: index(STEADY_COLUMN),
            extrapolated: index(EXTRAPOLATED_COLUMN),
            names: names.clone(),
        };
        missing.or(columns)
    }

    fn row(&self, file: &str, line: u32, record: &StringRecord) -> Result<PointResult, Problem> {
        let cells = Cells { file, line, record, names: &self.names };
        let [runs, completed, stalled, timed_out] = self.read_counts(&cells)?;
        let agents = cells.whole(self.agents)? as u32;
        let mut metrics = Vec::with_capacity(self.metrics.len());
        for (metric, indices) in METRICS.iter().zip(&self.metrics) {
            let summary = cells.summary(*indices, completed)?;
            // A file leaves the cost empty where a simulation without prices has 0.
            let is_unpriced = summary.is_none() && metric.name == "cost" && completed > 0;
            metrics.push(if is_unpriced { Summary::from_sample(&mut [0.0, 0.0]) } else { summary });
        }
        let speedup = self.read_speedup(&cells)?;
        let laws = self.read_laws(&cells)?;
        let is_steady = cells.text(self.steady).parse().ok();

        let mut row = PointResult {
            counts_abandoned_calls: false,
            axes: self.read_axes(&cells, agents),
            agents,
            architecture: csv_cell::text(cells.text(self.architecture)).to_owned(),
            runs,
            completed,
            stalled,
            timed_out,
            unfinished: self.read_unfinished(&cells)?,
            metrics,
            incidents: self.read_incidents(&cells)?,
            shares: self.read_shares(&cells)?,
            speedup,
            token_multiplier: cells.real(self.token_multiplier)?,
            // Only a speedup over one agent has an `amdahl_share`. Without a speedup the flag has no effect.
            over_one_agent: speedup.is_none() || cells.real(self.amdahl_share)?.is_some(),
            laws,
            digest: cells.digest(self.digest)?,
            batch_means: self.read_batch_means(&cells)?,
            load: self.read_load(&cells)?,
            steadiness: is_steady.map(|is_steady| Steadiness { is_steady, failed_share: None }),
            is_extrapolated: cells.text(self.extrapolated).parse().ok(),
        };
        if row.has_requests() {
            self.read_skewed_intervals(&cells, &mut row)?;
        }
        Ok(row)
    }

    /// Reads both ends of the intervals that need not be symmetric.
    fn read_skewed_intervals(&self, cells: &Cells<'_>, row: &mut PointResult) -> Result<(), Problem> {
        for ((metric, summary), &[_, _, low, high, ..]) in METRICS.iter().zip(&mut row.metrics).zip(&self.metrics) {
            let kind = RequestMetric::named(metric.name).filter(|kind| kind.has_skewed_interval());
            if let (Some(kind), Some(summary)) = (kind, summary) {
                let low = cells.real(low)?.unwrap_or(f64::NEG_INFINITY);
                let high = cells.real(high)?.unwrap_or(f64::INFINITY);
                Estimate { value: summary.mean, low, high }.store(kind, summary);
            }
        }
        Ok(())
    }

    fn read_load(&self, cells: &Cells<'_>) -> Result<Option<Load>, Problem> {
        let [utilisation, sustained, overloaded] = self.load;
        let Some(sustained) = cells.real(sustained)? else { return Ok(None) };
        // The CSV of a workflow's answer has words instead of numbers.
        let is_overloaded = matches!(cells.text(overloaded), "1" | "true");
        Ok(Some(Load { utilisation: cells.real(utilisation)?, sustained, is_overloaded }))
    }

    /// Reads the columns of `COUNTS`, and checks that the endings add up to the runs.
    fn read_counts(&self, cells: &Cells<'_>) -> Result<[usize; 4], Problem> {
        let mut counts = [0; 4];
        for (count, index) in counts.iter_mut().zip(self.counts) {
            *count = cells.whole(index)?;
        }

        let [runs, completed, stalled, timed_out] = counts;
        if completed.saturating_add(stalled).saturating_add(timed_out) != runs {
            let message =
                format!("{runs}, of which {completed} completed, {stalled} stalled and {timed_out} timed out");
            let expected = "the sum of the three";
            return Err(Problem::new("out-of-range", cells.file, cells.line, "runs", message, expected));
        }
        Ok(counts)
    }

    fn read_axes(&self, cells: &Cells<'_>, agents: u32) -> Vec<String> {
        let values = self.axes.iter().map(|column| match *column {
            Some(column) => csv_cell::text(cells.text(column)).to_owned(),
            None => agents.to_string(),
        });
        values.collect()
    }

    /// Reads the incidents up to the first kind that the file does not have.
    fn read_incidents(&self, cells: &Cells<'_>) -> Result<Vec<f64>, Problem> {
        let present = self.incidents.iter().take_while(|&&index| index != ABSENT);
        present.map(|&index| cells.real_or_zero(index)).collect()
    }

    fn read_speedup(&self, cells: &Cells<'_>) -> Result<Option<Interval>, Problem> {
        let [mean, _low, high] = self.speedup;
        let Some(estimate) = cells.real(mean)? else { return Ok(None) };
        Ok(Some(Interval { estimate, half_width: cells.half_width(estimate, high)? }))
    }

    fn read_laws(&self, cells: &Cells<'_>) -> Result<Laws, Problem> {
        let [amdahl, gustafson, work_span, greedy] = self.laws;
        Ok(Laws {
            amdahl: cells.real_or_nan(amdahl)?,
            gustafson: cells.real_or_nan(gustafson)?,
            work_span: cells.real_or_nan(work_span)?,
            greedy: cells.real_or_nan(greedy)?,
        })
    }

    fn read_batch_means(&self, cells: &Cells<'_>) -> Result<Option<BatchMeans>, Problem> {
        let [dropped_column, means_column] = self.pairing;
        let text = cells.text(means_column);
        if text.is_empty() || text == NO_BATCH_MEANS {
            return Ok(None);
        }

        let means: BatchMeans =
            text.parse().map_err(|()| cells.problem(means_column, "batch means as brooks writes them"))?;
        let is_dropped = cells.real_or_zero(dropped_column)? > 0.0;
        Ok(Some(means.dropped(is_dropped)))
    }

    fn read_unfinished(&self, cells: &Cells<'_>) -> Result<Spend, Problem> {
        let [tokens, cost] = self.unfinished;
        Ok(Spend { tokens: cells.real_or_zero(tokens)?, cost: cells.real_or_zero(cost)? })
    }

    fn read_shares(&self, cells: &Cells<'_>) -> Result<TimeShares, Problem> {
        let mut shares = TimeShares::default();
        for (share, index) in shares.parts.iter_mut().zip(self.parts) {
            *share = cells.real_or_zero(index)?;
        }
        for (share, index) in shares.causes.iter_mut().zip(self.causes) {
            *share = cells.real_or_zero(index)?;
        }
        if let Some([barrier, queue]) = self.model1_causes {
            model1::set_causes(&mut shares, cells.real_or_zero(barrier)?, cells.real_or_zero(queue)?);
        }
        for (name, index) in &self.queues {
            shares.queues.push((name.clone(), cells.real_or_zero(*index)?));
        }
        Ok(shares)
    }
}

fn has_column(names: &StringRecord, name: &str) -> bool {
    names.iter().any(|column| column == name)
}

/// Names and columns of the queues.
fn queues(names: &StringRecord) -> Vec<(String, usize)> {
    let columns = names.iter().enumerate();
    columns.filter_map(|(index, name)| Some((name.strip_prefix("share.waiting_queue.")?.to_owned(), index))).collect()
}

/// A line of the file.
struct Cells<'a> {
    file: &'a str,
    line: u32,
    record: &'a StringRecord,
    names: &'a StringRecord,
}

impl Cells<'_> {
    fn text(&self, index: usize) -> &str {
        self.record.get(index).unwrap_or_default()
    }

    fn problem(&self, index: usize, expected: &str) -> Problem {
        let path = self.names.get(index).unwrap_or_default();
        let shown: String = self.text(index).chars().take(MAX_QUOTED_CHARS).collect();
        Problem::new("wrong-type", self.file, self.line, path, format!("{shown:?}"), expected)
    }

    fn whole(&self, index: usize) -> Result<usize, Problem> {
        let value = self.text(index).parse::<u32>().map(|value| value as usize);
        value.map_err(|_| self.problem(index, "a whole number"))
    }

    /// Reads a number, or `None` for an empty cell.
    fn real(&self, index: usize) -> Result<Option<f64>, Problem> {
        let text = self.text(index);
        if text.is_empty() {
            return Ok(None);
        }
        let value = text.parse::<f64>().ok().filter(|value| value.is_finite());
        value.map(Some).ok_or_else(|| self.problem(index, "a number or an empty cell"))
    }

    fn real_or_zero(&self, index: usize) -> Result<f64, Problem> {
        Ok(self.real(index)?.unwrap_or(0.0))
    }

    fn real_or_nan(&self, index: usize) -> Result<f64, Problem> {
        Ok(self.real(index)?.unwrap_or(f64::NAN))
    }

    /// Returns the distance from `mean` to the upper end of its interval, which is in the column `high`. An empty cell
    /// gives infinity.
    fn half_width(&self, mean: f64, high: usize) -> Result<f64, Problem> {
        Ok(self.real(high)?.map_or(f64::INFINITY, |high| (high - mean).max(0.0)))
    }

    fn summary(&self, indices: [usize; 7], n: usize) -> Result<Option<Summary>, Problem> {
        let [mean, sd, _, high, p10, p50, p90] = indices;
        let Some(mean) = self.real(mean)? else { return Ok(None) };
        Ok(Some(Summary {
            n,
            mean,
            sd: self.real_or_nan(sd)?,
            half_width: self.half_width(mean, high)?,
            min: f64::NAN,
            p10: self.real_or_nan(p10)?,
            p50: self.real_or_nan(p50)?,
            p90: self.real_or_nan(p90)?,
            max: f64::NAN,
        }))
    }

    fn digest(&self, index: usize) -> Result<Digest, Problem> {
        let text = self.text(index);
        match u64::from_str_radix(text, 16) {
            Ok(value) if text.len() == 16 => Ok(Digest::from_value(value)),
            _ => Err(self.problem(index, "sixteen hexadecimal digits")),
        }
    }
}

//! Builds a model profile (latency and error rate) from summary figures: how many tasks a team has done in how many
//! hours, without a recording of its calls.

use std::fmt::Write;

use crate::problem::quantity::{self, duration};
use crate::problem::yaml::quoted;
use crate::problem::{Problems, TimeUnit};
use crate::scaling::Proportion;
use crate::table::SourceFile;
use crate::table::cells::{CellValue, DataTable};
use crate::table::column_vocabulary::fold;
use crate::table::source::ImportContext;
use crate::table::{format, units};

/// The assumed coefficient of variation (standard deviation divided by mean) of an attempt's latency. A summary does
/// not contain this figure, so it is copied from the built-in model profile named `plain`.
pub const ASSUMED_SPREAD: f64 = 0.5;

/// The largest count that a cell may hold.
const MAX_COUNT: u64 = 1_000_000_000;
/// The longest time that a cell may hold, in seconds.
const MAX_SECONDS: f64 = 1e12;
/// The index of the time column in `SummaryColumns::titles`.
const TIME_COLUMN: usize = 1;

/// Sums over the rows of a summary table.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct SummaryFigures {
    /// Number of rows that were added up.
    pub rows: usize,
    /// Number of rows that were left out because they hold totals of other rows.
    pub totals: usize,
    /// Completed tasks.
    pub tasks: u64,
    /// Failed attempts; `None` without such a column.
    pub failures: Option<u64>,
    /// Seconds of all agents: the sum over the rows of time multiplied by team size.
    pub agent_seconds: f64,
}

impl SummaryFigures {
    /// Reads a table with a row for each agent, day or project, and the columns `tasks`, `hours` (or `minutes`,
    /// `seconds`, `time`), and if known `agents` and `failures`.
    ///
    /// # Errors
    ///
    /// Reports missing columns, and all cells that are invalid.
    pub fn read(file: &SourceFile) -> Result<SummaryFigures, Problems> {
        let mut context = ImportContext::default();
        let figures = read_figures(file, &mut context);
        context.problems.set_code("table");
        context.problems.or(figures)
    }

    /// Mean time of an attempt, in seconds. It includes the time that agents waited, so it is an upper bound on the
    /// latency.
    pub fn seconds_per_attempt(&self) -> f64 {
        self.agent_seconds / (self.tasks + self.failures.unwrap_or(0)) as f64
    }

    /// Proportion of failed attempts; `None` without a column of failures.
    pub fn error_rate(&self) -> Option<Proportion> {
        let failures = self.failures?;
        Some(Proportion::new(failures, self.tasks + failures))
    }

    /// Returns the profile as a file for scenarios. `source` names the table.
    pub fn to_yaml(&self, name: &str, source: &str) -> String {
        let seconds = self.seconds_per_attempt();
        let mut text = format!("name: {}\norigin: {}\n", quoted(name), quoted(source));
        text += "# Mean: hours of the agents over attempts, waiting included. Spread: assumed.\n";
        let _ = writeln!(text, "latency: \"lognormal(mean={seconds}s, cv={ASSUMED_SPREAD})\"");

        if let Some(rate) = self.error_rate() {
            let _ = writeln!(text, "# {} of {} attempts failed.", rate.hits, rate.of);
            let _ = writeln!(text, "error_rate: {}", rate.estimate());
        }
        text
    }
}

/// The columns of a summary table that are read.
struct SummaryColumns {
    /// The titles as the file spells them: the tasks, the time, and then the agents and the failures if present.
    titles: Vec<String>,
    /// The unit of plain numbers in the time column, or `None` if its title names no unit.
    seconds_per_unit: Option<f64>,
    has_failures: bool,
}

impl SummaryColumns {
    /// Finds the columns among all titles of a table. Returns `None` if the tasks or the time are missing.
    fn find(all_titles: &[String]) -> Option<SummaryColumns> {
        let find_title = |name: &str| all_titles.iter().find(|title| title.trim().eq_ignore_ascii_case(name)).cloned();
        let tasks = find_title("tasks")?;
        let (time, unit) = find_time_title(all_titles)?;
        let seconds_per_unit = unit.map(TimeUnit::seconds);
        let agents = find_title("agents");
        let failures = find_title("failures");

        let has_failures = failures.is_some();
        let titles = [Some(tasks), Some(time), agents, failures].into_iter().flatten().collect();
        Some(SummaryColumns { titles, seconds_per_unit, has_failures })
    }
}

/// Finds the title of the time column and its unit. The title is a unit such as `hours`, or `time` with or without a
/// unit. A cell with its own unit, such as `3h20m`, is accepted under any of these titles.
fn find_time_title(titles: &[String]) -> Option<(String, Option<TimeUnit>)> {
    for unit in [TimeUnit::Hour, TimeUnit::Minute, TimeUnit::Second] {
        if let Some(title) = titles.iter().find(|title| fold(title) == unit.name()) {
            return Some((title.clone(), Some(unit)));
        }
    }
    if let Some(title) = titles.iter().find(|title| fold(title) == "time") {
        return Some((title.clone(), None));
    }
    let mut candidates = titles.iter().filter(|title| !units::is_minimum(title, titles));
    candidates.find_map(|title| Some((title.clone(), Some(units::after_stem(&fold(title), "time")?))))
}

/// Reads the figures of a table and reports its problems to `context`.
fn read_figures(file: &SourceFile, context: &mut ImportContext) -> SummaryFigures {
    let Some(names) = format::names(file, context) else { return SummaryFigures::default() };
    let Some(columns) = SummaryColumns::find(&names) else {
        let expected = "the columns tasks and hours, and if known agents and failures";
        context.bad(&file.path, 1, "", format!("a table with the columns {}", names.join(", ")), expected);
        return SummaryFigures::default();
    };

    let figures = sum_rows(file, &columns, context);
    let shows_no_work = figures.tasks == 0 || figures.agent_seconds <= 0.0;
    if context.problems.is_empty() && shows_no_work {
        let message = "no task is done, or no time has passed";
        context.bad(&file.path, 0, "", message, "at least one completed task and its time");
    }
    figures
}

/// Adds up the rows of a table, except for rows of totals and rows without a valid time.
fn sum_rows(file: &SourceFile, columns: &SummaryColumns, context: &mut ImportContext) -> SummaryFigures {
    let table = format::read(file, &columns.titles, context);
    let mut figures = SummaryFigures { failures: columns.has_failures.then_some(0), ..SummaryFigures::default() };

    for index in 0..table.rows() {
        if table.is_total(index) {
            figures.totals += 1;
            continue;
        }

        let row = SummaryRow { path: &file.path, table: &table, titles: &columns.titles, index };
        // A row may have no tasks and no failures, but it has at least one agent.
        let tasks = row.read_count("tasks", 0, context);
        let failures = row.read_count("failures", 0, context);
        let agents = row.read_count("agents", 1, context);
        let Some(seconds) = row.read_seconds(columns.seconds_per_unit, context) else { continue };

        figures.rows += 1;
        figures.tasks += tasks;
        figures.failures = figures.failures.map(|sum| sum + failures);
        figures.agent_seconds += seconds * agents as f64;
    }
    figures
}

/// One row of a summary table.
struct SummaryRow<'a> {
    path: &'a str,
    table: &'a DataTable,
    /// The titles of the columns of `table`.
    titles: &'a [String],
    index: usize,
}

impl SummaryRow<'_> {
    /// Reads a whole number from `minimum` to `MAX_COUNT` in the column called `name`. Returns `minimum` if there is no
    /// such column. An invalid cell is reported and also gives `minimum`.
    fn read_count(&self, name: &str, minimum: u64, context: &mut ImportContext) -> u64 {
        let Some(column) = self.titles.iter().position(|title| title.eq_ignore_ascii_case(name)) else {
            return minimum;
        };
        let cell = self.table.cell(self.index, column);
        let count = cell.text().and_then(|text| quantity::count(&text).ok());
        if let Some(count) = count
            && (minimum..=MAX_COUNT).contains(&count)
        {
            return count;
        }

        let expected = format!("a whole number from {minimum} to 1,000,000,000");
        context.bad(self.path, self.line(), name, describe_cell(cell), &expected);
        minimum
    }

    /// Reads the time in seconds, and reports an invalid cell. A plain number is valid only if `seconds_per_unit` is
    /// known.
    fn read_seconds(&self, seconds_per_unit: Option<f64>, context: &mut ImportContext) -> Option<f64> {
        let cell = self.table.cell(self.index, TIME_COLUMN);
        let plain_number = cell.number().or_else(|| quantity::number(&cell.text()?).ok());
        let parsed = match plain_number {
            Some(number) => seconds_per_unit.map(|unit| number * unit),
            None => cell.text().and_then(|text| duration(&text).ok()),
        };

        let seconds = parsed.filter(|seconds| (0.0..=MAX_SECONDS).contains(seconds));
        if seconds.is_none() {
            let expected = if seconds_per_unit.is_none() {
                "a time with its unit, such as 3h20m"
            } else {
                "a number, or a time such as 3h20m"
            };
            context.bad(self.path, self.line(), &self.titles[TIME_COLUMN], describe_cell(cell), expected);
        }
        seconds
    }

    fn line(&self) -> usize {
        self.table.positions[self.index] as usize
    }
}

fn describe_cell(cell: &CellValue) -> String {
    cell.text().map_or("no value".to_owned(), |text| format!("{text:?}"))
}

#[cfg(test)]
mod tests {
    use super::SummaryFigures;
    use crate::table::SourceFile;

    fn read(text: &str) -> Result<SummaryFigures, String> {
        let file = SourceFile { path: "t.csv".to_owned(), bytes: text.as_bytes().to_vec() };
        SummaryFigures::read(&file).map_err(|problems| problems.to_string())
    }

    #[test]
    fn reading_a_summary_adds_up_its_tasks_failures_and_agent_time() {
        let two = read("agents,tasks,hours,failures\n2,10,1.5,2\n1,5,30m,1\n").expect("a summary");
        assert_eq!((two.rows, two.tasks, two.failures), (2, 15, Some(3)));
        assert!((two.agent_seconds - 12_600.0).abs() < 1e-9 && (two.seconds_per_attempt() - 700.0).abs() < 1e-9);
        let bare = read("Tasks,Minutes\n4,10\n").expect("a summary");
        assert!(bare.failures.is_none() && (bare.seconds_per_attempt() - 150.0).abs() < 1e-9);
    }

    #[test]
    fn rows_of_totals_are_left_out() {
        let plain = "team,agents,tasks,hours\nalpha,2,10,4\nbeta,4,20,4\n";
        let expected = read(plain).expect("a summary");
        for label in ["Total", "SUM", "Average:", "Mean"] {
            let figures = read(&format!("{plain}{label},6,30,8\n")).expect("a summary");
            assert_eq!(figures, SummaryFigures { totals: 1, ..expected }, "{label}");
        }
    }

    #[test]
    fn every_wrong_cell_is_reported() {
        for (text, wanted) in [
            ("n,time\n1,2\n", "tasks and hours"),
            ("tasks,hours\n0,1\n", "no task is done"),
            ("tasks,hours\n2.5,1\n", "2.5"),
            ("tasks,hours\n2,-1\n", "-1"),
            ("tasks,time\n2,90\n", "3h20m"),
            ("tasks,hours,agents\n2,1,0\n", "from 1"),
        ] {
            let problems = read(text).expect_err(text);
            assert!(problems.contains(wanted), "{text:?}: {problems}");
        }
    }
}

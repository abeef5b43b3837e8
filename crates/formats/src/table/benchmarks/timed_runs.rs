//! Turns the JSON of a tool that lists the times of single runs into a table with one row per run.

use std::collections::BTreeSet;

use serde_json::{Map, Value};

use crate::problem::plural;
use crate::table::benchmarks::EXIT_CODE;
use crate::table::column_identity::setting_key;
use crate::table::column_name::ColumnName;
use crate::table::json::as_number;
use crate::table::measurement_columns::Columns;
use crate::table::source::ImportContext;

/// The column of the times, which are in seconds.
const TIME: &str = "time";
/// Keys of the tools' JSON that the table of runs does not have.
const OTHER_KEYS: [&str; 4] = ["name", "fullname", "group", "param"];

/// A command or a test, with one value of each parameter.
pub(super) struct Benchmark {
    pub(super) label: String,
    pub(super) parameters: Map<String, Value>,
    /// The times of the runs that succeeded.
    pub(super) times: Vec<Value>,
    pub(super) failed_runs: usize,
}

/// The benchmarks in one file.
pub(in crate::table) struct TimedRuns {
    /// The title of the column of labels.
    pub(super) label_title: &'static str,
    pub(super) benchmarks: Vec<Benchmark>,
    /// True if the labels leave out the parameters, so that the parameters identify curves too.
    pub(super) has_bare_labels: bool,
}

impl TimedRuns {
    pub(in crate::table) fn failed_runs(&self) -> usize {
        self.benchmarks.iter().map(|benchmark| benchmark.failed_runs).sum()
    }

    /// Returns the columns that may identify curves.
    pub(in crate::table) fn curve_columns(&self) -> Vec<String> {
        let mut titles = vec![self.label_title.to_owned()];
        if self.has_bare_labels {
            titles.extend(self.parameters().into_iter().map(|name| self.title_of(name)));
        }
        titles
    }

    /// Returns false if the options name a value that only the original JSON has, such as `stats.median`.
    pub(in crate::table) fn has_columns(&self, wanted: &Columns) -> bool {
        wanted.x.iter().chain(&wanted.y).chain(&wanted.by).chain(&wanted.weight).all(|name| {
            let is_key_of_json = name.contains('.') || OTHER_KEYS.contains(&name.as_str());
            !is_key_of_json || self.find_parameter(name).is_some()
        })
    }

    /// Returns the runs as JSON lines, and fills in the columns that `wanted` leaves open.
    pub(in crate::table) fn to_table(
        &self,
        wanted: &mut Columns,
        keeps_failures: bool,
        import: &mut ImportContext,
    ) -> Vec<u8> {
        let size = match &wanted.x {
            Some(name) => self.find_parameter(name),
            None => self.size_parameter(),
        };
        for name in &mut wanted.by {
            if let Some(parameter) = self.find_parameter(name) {
                *name = self.title_of(parameter);
            }
        }
        wanted.y.get_or_insert_with(|| TIME.to_owned());

        let mut benchmarks: Vec<&Benchmark> = self.benchmarks.iter().collect();
        if let Some(size) = size {
            wanted.x = Some(self.title_of(size));
            benchmarks.retain(|benchmark| benchmark.parameters.contains_key(size));
            if benchmarks.len() < self.benchmarks.len() {
                let count = plural(self.benchmarks.len() - benchmarks.len(), self.label_title);
                import.note(format!("left out {count} without the parameter {size}"));
            }
        }

        let parameters = self.parameters();
        let mut lines = String::new();
        for benchmark in benchmarks {
            // Every row has every key, because the titles are taken from the first rows.
            let mut row = Value::Object(Map::new());
            for &name in &parameters {
                row[self.title_of(name)] = benchmark.parameters.get(name).cloned().unwrap_or_default();
            }
            row[self.label_title] = benchmark.label.as_str().into();
            row[TIME] = Value::Null;

            if keeps_failures {
                row[EXIT_CODE] = 1.into();
                lines.push_str(&format!("{row}\n").repeat(benchmark.failed_runs));
                row[EXIT_CODE] = 0.into();
            }
            for time in &benchmark.times {
                row[TIME] = time.clone();
                lines.push_str(&row.to_string());
                lines.push('\n');
            }
        }
        lines.into_bytes()
    }

    /// Returns the names of all parameters, in the order of the file.
    fn parameters(&self) -> Vec<&str> {
        let mut seen = BTreeSet::new();
        let names = self.benchmarks.iter().flat_map(|benchmark| benchmark.parameters.keys());
        names.map(String::as_str).filter(|name| seen.insert(*name)).collect()
    }

    fn find_parameter(&self, title: &str) -> Option<&str> {
        let names = self.parameters();
        let exact = names.iter().find(|name| **name == title);
        exact.or_else(|| names.iter().find(|name| setting_key(name) == setting_key(title))).copied()
    }

    fn title_of(&self, parameter: &str) -> String {
        let is_taken = [TIME, EXIT_CODE, self.label_title].contains(&parameter);
        if is_taken { format!("parameter_{parameter}") } else { parameter.to_owned() }
    }

    /// Returns the parameter that is evidently the team size, if there is one.
    fn size_parameter(&self) -> Option<&str> {
        let mut names = self.parameters();
        names.retain(|name| self.count_numbers(name) > 0);
        if names.len() > 1 {
            names.retain(|name| self.count_numbers(name) > 1);
        }
        if names.len() > 1 {
            names.retain(|name| ColumnName::new(name).is_plain_team_size());
        }
        if let [only] = names[..] { Some(only) } else { None }
    }

    /// Counts the different numbers that a parameter takes.
    fn count_numbers(&self, parameter: &str) -> usize {
        let numbers = self.benchmarks.iter().filter_map(|benchmark| as_number(benchmark.parameters.get(parameter)?));
        numbers.map(f64::to_bits).collect::<BTreeSet<_>>().len()
    }
}

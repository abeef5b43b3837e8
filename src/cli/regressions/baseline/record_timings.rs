//! Makes the baseline of a table of measured timings, and describes it.

use std::fmt::Write as _;
use std::path::Path;

use serde_json::json;

use crate::cli::args::Format;
use crate::cli::input::RecordingFlags;
use crate::cli::regressions::baseline::args::RecordArgs;
use crate::cli::regressions::timings_detection::{folder_error, may_be_table, name_of};
use crate::cli::regressions::timings_input::{DECIMAL, TableOptions, TimingsInput, read_new};
use crate::cli::terminal::console::{Console, Failure, command};
use crate::experiment::baseline::timings::{FEWEST_TIMED_RUNS, TimingTable, TimingTolerances};
use crate::experiment::baseline::{Identity, InputDetails, MODEL, RecordedBaseline, ScenarioSource, file};
use crate::problem::{Note, one_line, plural};
use crate::report::VERSION;
use crate::report::document::Document;
use crate::report::render::number;
use crate::scaling::MeasurementKind;

/// The baseline of a table, before it is written.
pub(super) struct TimingsBaseline {
    pub(super) name: String,
    pub(super) contents: String,
    table: TimingTable,
    notes: Vec<Note>,
}

impl TimingsBaseline {
    /// Reads the table that `args` names. `options` holds all options of tables and of recordings that were given.
    pub(super) fn new(args: &RecordArgs, options: TableOptions) -> Result<TimingsBaseline, Failure> {
        let path = &args.scenario.scenario;
        if Path::new(path).is_dir() {
            return Err(folder_error(path));
        }
        if Path::new(path).exists() && !may_be_table(path) {
            return Err(Failure::Usage(format!(
                "{path} is not a table; --x, --y, --kind and --by apply only to tables"
            )));
        }
        refuse_unused_options(args, &options)?;
        let TimingsInput { table, notes } = read_new(path, &options)?;

        let name = name_of(path);
        let details = InputDetails { import: options, timings: Some(table.clone()), ..InputDetails::default() };
        let contents = file::write(&without_points(&name, path, details));
        Ok(TimingsBaseline { name, contents, table, notes })
    }

    /// Reports the baseline, which has been written to `path`. `check` is the command that checks it.
    pub(super) fn print(&self, console: &Console, path: &Path, check: &str) {
        for note in &self.notes {
            console.tell(note.clone());
        }
        if console.format == Format::Json {
            console.print_document(None, &command(), self.to_json(path));
            return;
        }

        let mut text = self.describe_table();
        if let Some(advice) = self.advice_on_runs() {
            let _ = writeln!(text, "{advice}");
        }
        let _ = writeln!(text, "Commit the file. In CI, measure again and run {check}.");
        console.show(
            Document::default().lines(text.lines()).gap().footer(&crate::report::footer_without_seed(&command())),
        );
    }

    fn to_json(&self, path: &Path) -> serde_json::Value {
        let table = &self.table;
        json!({
            "baseline": path.display().to_string(), "scenario": self.name, "points": table.sizes().count(),
            "replications": table.fewest_runs(), "bytes": self.contents.len(), "held": [TimingTolerances::SPEEDUP],
            "requests": 0, "reach_percent": null, "too_few_sizes": false, "not_recorded": [],
            "runs_needed": table.runs_needed(),
        })
    }

    /// Counts the runs, and names the columns with the options that change them.
    fn describe_table(&self) -> String {
        let table = &self.table;
        let runs = plural(table.finished_runs(), "run");
        let failed =
            if table.failed_runs > 0 { format!(" ({} more failed)", table.failed_runs) } else { String::new() };
        let sizes = table.sizes().count();
        let places = match table.curves.len() {
            1 => plural(sizes, "size"),
            curves => format!("{} of {curves} curves", plural(sizes, "point")),
        };

        let kind = match table.curves[0].kind {
            kind if table.curves.iter().any(|curve| curve.kind != kind) => "not the same in all curves",
            MeasurementKind::Time => "the time of fixed work",
            MeasurementKind::Throughput => "a throughput",
            MeasurementKind::Speedup => "a speedup",
            MeasurementKind::Response => "a response time",
        };
        let columns = &table.columns;
        let by = if columns.by.is_empty() { "none".to_owned() } else { columns.by.join(", ") };
        let reading = format!(
            "size (--x): {}; measure (--y): {}; kind (--kind): {kind}; grouping (--by): {by}",
            columns.x, columns.y
        );
        format!("recorded {}: {runs} at {places}{failed}\n{}\n", one_line(&self.name), one_line(&reading))
    }

    /// Says how many runs checks need, if the table has fewer.
    fn advice_on_runs(&self) -> Option<String> {
        let needed = self.table.runs_needed();
        if self.table.fewest_runs() >= needed {
            return None;
        }
        let has_commands = self.table.curves[0].labels.as_ref().is_some_and(|labels| labels.contains_key("command"));
        let how = if has_commands { " (hyperfine: --export-json)" } else { "" };
        Some(match self.table.noise() {
            Some(noise) if needed > FEWEST_TIMED_RUNS => format!(
                "The runs vary by {}. Run each size {needed} times, or checks will often be inconclusive.",
                number::percent(noise)
            ),
            Some(_) => format!("Run each size {needed} times or more, so that a check knows the noise well."),
            None => format!(
                "Each size has one row, so the noise is unknown. Give {needed} or more runs of each size their own rows{how}."
            ),
        })
    }
}

/// Returns a baseline of measurements. Nothing is simulated, so its seed and fingerprints are not used.
pub(super) fn without_points(name: &str, path: &str, details: InputDetails) -> RecordedBaseline {
    RecordedBaseline {
        scenario: name.to_owned(),
        source: ScenarioSource { scenario: path.to_owned(), ..ScenarioSource::default() },
        brooks: VERSION.to_owned(),
        model: MODEL,
        identity: Identity::default(),
        seed: 0,
        replications: 1,
        axes: Vec::new(),
        points: Vec::new(),
        curves: Vec::new(),
        details,
    }
}

/// Refuses the options that only a simulation or a recording can use.
fn refuse_unused_options(args: &RecordArgs, options: &TableOptions) -> Result<(), Failure> {
    let mut unused = vec![
        ("-n", args.scenario.agents.is_some()),
        ("-a", args.architecture.is_some()),
        ("--set", !args.scenario.set.is_empty()),
        ("--reps", args.reps.is_some()),
    ];
    let of_recordings = RecordingFlags::from_stored(options).to_stored();
    unused.extend(of_recordings.keys().map(|option| (option.as_str(), option != DECIMAL)));

    match unused.into_iter().find(|(_, is_given)| *is_given) {
        Some((option, _)) => Err(Failure::Usage(format!(
            "{option} does not apply to {}, which is a table of measured timings",
            args.scenario.scenario
        ))),
        None => Ok(()),
    }
}

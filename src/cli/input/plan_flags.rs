//! The options for reading a plan, and the notes on how it was read.

use clap::Args;
use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};

use crate::cli::terminal::console::Console;
use crate::plan::{Plan, PlanEstimates, PlanTag, ReadOptions, Reading};
use crate::problem::Note;
use crate::scenario::ScenarioFile;

/// The most warnings about a plan without `--verbose`.
const MAX_WARNINGS: usize = 5;

#[derive(Clone, Debug, Args)]
pub(in crate::cli) struct PlanFlags {
    /// Include tasks that the plan marks as finished
    #[arg(long)]
    all: bool,
    /// In a Markdown plan, read the tasks from the lists at these line numbers, such as 5 or 5,40
    #[arg(long, value_name = "LINES", value_parser = |text: &str| ReadOptions::default().with_typed_task_lines(text))]
    tasks_at: Option<ReadOptions>,
    /// How to order a plan's tasks where it states no dependencies; with lanes, neighbouring tasks that name different
    /// files may overlap
    #[arg(long, value_name = "RULE", value_parser = readings())]
    reading: Option<Reading>,
    /// Whether the plan's time estimates are for a person (ignored) or an agent (used) [default: person]
    #[arg(long, value_name = "WHOSE", value_parser = estimates())]
    estimates: Option<PlanEstimates>,
    /// Task Master tag to read instead of the current one
    #[arg(long, value_name = "NAME")]
    tag: Option<PlanTag>,
}

fn estimates() -> impl TypedValueParser<Value = PlanEstimates> {
    PossibleValuesParser::new(["person", "agent"]).try_map(|name| name.parse::<PlanEstimates>())
}

fn readings() -> impl TypedValueParser<Value = Reading> {
    let names = Reading::ALL.iter().map(|reading| PossibleValue::new(reading.name()));
    PossibleValuesParser::new(names).try_map(|name| name.parse::<Reading>())
}

impl PlanFlags {
    pub(in crate::cli) fn options(&self) -> ReadOptions {
        let mut options = self.tasks_at.unwrap_or_default();
        options.all = self.all;
        options.reading = self.reading.unwrap_or_default();
        options.estimates = self.estimates.unwrap_or_default();
        options.tag = self.tag;
        options
    }
}

/// Prints what the reader of a plan could not use.
pub(in crate::cli) fn print_warnings(console: &Console, plan: &Plan) {
    let shown = if console.verbose { usize::MAX } else { MAX_WARNINGS };
    let warnings: Vec<Note> =
        plan.warnings().iter().map(|warning| Note::warning("plan", warning.to_string())).collect();
    for warning in warnings.iter().take(shown) {
        console.print_note(warning);
    }
    console.record(warnings);
    if plan.warnings().len() > shown {
        console.status(&format!("warning: and {} more; -v lists them", plan.warnings().len() - shown));
    }
}

/// Prints notes on how the plan behind a scenario was read, if there is one.
pub(in crate::cli) fn describe_plan(console: &Console, file: &ScenarioFile) {
    if let Some(plan) = file.plan() {
        for note in file.plan_notes().into_iter().filter(|note| !note.is_warning()) {
            console.tell(note);
        }
        print_warnings(console, plan);
    }
}

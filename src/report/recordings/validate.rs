//! Report of `brooks validate`: simulated against recorded teams, with the noise floor and the laws.
//!
//! A *cell* is a group of recorded runs with the same conditions. The *noise floor* is the error that a perfect model
//! would show against so few runs. The *laws* are simple predictors, such as Amdahl's law, to compare the model with.
//!
//! A cell is *scored* if it counts towards the errors. The cells of a printed table are always called `table::Cell`.

use std::fmt::Write as _;

use serde_json::{Map, Value, json};

use crate::prediction::validation::{
    FigureUnit, LAW_NAMES, MEASURES, Simulated, Validation, ValidationCell, ValidationRow,
};
use crate::problem::plural;
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::render::number;
use crate::report::render::table::{self, Column, Table, Tint};

/// The laws that need only the runs of one agent, and no recorded teams.
const SINGLE_AGENT_LAWS: [&str; 2] = ["amdahl", "no_change"];
/// The maximum number of reasons that are listed for cells that are not simulated.
const MAX_LISTED_REASONS: usize = 5;
/// The index of the makespan in [`MEASURES`].
const MAKESPAN: usize = 0;
/// The index of the column that describes the figure, in `ValidateReport::table`.
const DESCRIPTION_COLUMN: usize = 1;

/// A validation and the origin of its model.
pub(crate) struct ValidateReport<'a> {
    /// The validation.
    pub validation: &'a Validation,
    /// Description of the model.
    pub model: String,
    /// Number of recorded runs.
    pub runs: usize,
    /// Number of runs that the model has already seen during its calibration. These runs are left out.
    pub seen: usize,
}

impl ValidateReport<'_> {
    /// Builds the table that is shown to readers: `table` without its empty rows and its uninformative columns.
    pub(crate) fn shown(&self) -> Table {
        let mut table = self.table_of_rows_with_values();
        remove_uninformative_columns(&mut table);
        table
    }

    /// Returns the full table without the rows that have no value. A figure has one row per architecture, and only the
    /// first of these rows keeps the figure's description.
    fn table_of_rows_with_values(&self) -> Table {
        let full_table = self.table();
        let mut table = Table::new(full_table.columns().to_vec());
        let mut previous_description = String::new();
        for (row, entries) in self.validation.rows.iter().zip(full_table.rows()) {
            let has_value = row.model.value.is_some() || row.laws.iter().any(|law| law.value.is_some());
            if !has_value {
                continue;
            }

            let mut entries = entries.clone();
            if let Some(description) = entries.get_mut(DESCRIPTION_COLUMN) {
                if description.shown == previous_description {
                    description.shown.clear();
                } else {
                    previous_description.clone_from(&description.shown);
                }
            }
            table.push(entries);
        }
        table
    }

    /// Returns the errors of each architecture, followed by a line on the data.
    pub(crate) fn verdict(&self) -> String {
        let mut text = String::new();
        for row in self.validation.rows.iter().filter(|row| row.figure.name == "makespan") {
            let _ = writeln!(text, "{}: {}", row.architecture, self.verdict_of(row));
        }

        let cells = self.scored_cell_records().count();
        let runs: usize = self.scored_cell_records().map(|cell| cell.runs).sum();
        if text.is_empty() {
            text.push_str("nothing is scored: there is no recorded run of the team sizes asked for\n");
        }
        let _ = writeln!(
            text,
            "{}; {} simulated runs for each of {} (recorded conditions), with {} recorded runs",
            self.model,
            number::count(self.validation.plan.replications),
            cell_count(cells),
            number::count(runs as u64),
        );
        text
    }

    /// Returns the recorded cells that count towards the errors.
    fn scored_cell_records(&self) -> impl Iterator<Item = &ValidationCell> {
        self.validation.cells.iter().filter(|cell| cell.is_scored)
    }

    /// Describes the errors of one architecture, given its row for the makespan.
    fn verdict_of(&self, makespan: &ValidationRow) -> String {
        let Some(value) = makespan.model.value else {
            return "no time could be predicted".to_owned();
        };

        let mut text = format!("the median error is {} in time", with_floor(value, makespan));
        if let Some(speedup) = self.validation.row("speedup", &makespan.architecture)
            && let Some(value) = speedup.model.value
        {
            let _ = write!(text, "; the mean error is {} in speedup", with_floor(value, speedup));
        }
        if let Some(sentence) = best_predictors(makespan) {
            let _ = write!(text, "\n  {sentence}");
        }
        text
    }

    /// Builds a table with one row per figure and architecture.
    pub(crate) fn table(&self) -> Table {
        let mut columns = vec![
            Column::text("figure", "figure"),
            Column::text("about", "what"),
            Column::text("architecture", "architecture"),
            Column::number("value", "model"),
            Column::number("corrected", "corrected"),
            Column::number("noise_floor", "noise floor"),
            Column::number("log_error", "log error"),
            Column::number("log_bias", "log bias"),
        ];
        // The titles are in the order of `LAW_NAMES`.
        let titles = ["Amdahl", "fitted", "Gunther", "no change", "last value"];
        columns.extend(LAW_NAMES.iter().zip(titles).map(|(law, title)| Column::number(law, title)));
        columns.extend([Column::number("cells", "of"), Column::number("left_out", "left out")]);
        let mut table = Table::new(columns);

        for row in &self.validation.rows {
            let figure_cell =
                |value: Option<f64>| table::Cell::shown(value, |value| format_figure(row.figure.unit, value));
            let model_tint = if beats_single_agent_laws(row) { Tint::Good } else { Tint::Plain };
            let mut entries = vec![
                table::Cell::text(row.figure.name),
                table::Cell::text(row.figure.about),
                table::Cell::text(row.architecture.clone()),
                figure_cell(row.model.value).tinted(model_tint),
                figure_cell(row.corrected.value),
                figure_cell(row.noise_floor),
                table::Cell::shown(row.model.log_error, |value| format!("{value:.2}")),
                table::Cell::shown(row.model.log_bias, |value| format!("{value:+.2}")),
            ];
            entries.extend(row.laws.iter().map(|law| figure_cell(law.value)));
            // `units` is the number of cells, groups or runs that the value was computed from.
            entries.push(table::Cell::count(row.model.units as u64));
            entries.push(table::Cell::count(row.model.left_out as u64));
            table.push(entries);
        }
        table
    }

    /// Returns the assumptions behind the figures, then the runs and cells left out.
    pub(crate) fn notes(&self) -> Vec<String> {
        let mut notes = vec![
            "errors compare the means of completed runs; a log bias above 0 means that predictions are too high".to_owned(),
            "the noise floor is the error that a perfect model would show against so few recorded runs".to_owned(),
            "the simple predictors start from one agent's recorded time; \"fitted\" and Gunther's law are fitted to other teams"
                .to_owned(),
            "\"last value\" repeats the result of the next smaller recorded team".to_owned(),
        ];

        if self.validation.rows.iter().any(|row| row.corrected.value.is_some()) {
            notes.push(
                "\"corrected\" adjusts the simulated speedup by the errors on other models and kinds of work"
                    .to_owned(),
            );
        }
        if self.seen > 0 {
            notes.push(format!(
                "{} runs are left out: the profile was calibrated on them",
                number::count(self.seen as u64)
            ));
        }
        notes.extend(self.notes_on_cells());
        notes.extend(self.notes_on_skipped_cells());
        notes
    }

    /// Returns the cells that count towards the errors, each with its simulation.
    fn scored_cells(&self) -> impl Iterator<Item = (&ValidationCell, &Simulated)> {
        self.validation.cells.iter().zip(&self.validation.simulated).filter(|(cell, _)| cell.is_scored)
    }

    fn count_scored(&self, matches: impl Fn(&ValidationCell, &Simulated) -> bool) -> usize {
        self.scored_cells().filter(|(cell, simulated)| matches(cell, simulated)).count()
    }

    /// Returns a note for each limitation of the data, with the number of cells that it affects.
    fn notes_on_cells(&self) -> Vec<String> {
        let min_runs = self.validation.plan.fewest_runs;
        let few_runs_note = format!("fewer than {min_runs} completed runs, so counted for the completion rate only");
        let counts = [
            (few_runs_note.as_str(), self.count_scored(|cell, _| cell.completed() < min_runs)),
            (
                "no recorded run of one agent, so no speedup and no predictions of laws",
                self.count_scored(|cell, _| cell.baseline.is_none()),
            ),
            (
                "model unknown, so what all known models have in common is simulated",
                self.count_scored(|_, simulated| simulated.is_pooled),
            ),
            // Without recorded tasks, a task graph is made up. It has as many tasks as the runs completed. Some tasks
            // form a chain and the others are independent, in the proportion that the parallel fraction gives.
            (
                "tasks not recorded, so assumed, as many as were completed, a chain beside free ones by their parallel \
                 fraction",
                self.count_scored(|cell, simulated| cell.tasks_assumed && simulated.why_not.is_none()),
            ),
        ];

        let counts = counts.into_iter().filter(|(_, cells)| *cells > 0);
        let mut notes: Vec<String> = counts.map(|(note, cells)| format!("{note}: {}", cell_count(cells))).collect();

        // If every cell has a limit on rounds, the note says where such a limit comes from: it is the number of rounds
        // after which unfinished recorded runs stopped, in the same cell or else under the same architecture.
        let has_scored_cells = self.scored_cells().next().is_some();
        let all_have_round_limit = self.scored_cells().all(|(cell, _)| cell.max_rounds.is_some());
        if has_scored_cells && all_have_round_limit {
            notes.push(
                "when a run is given up is not recorded: after as many rounds as recorded runs took that did not \
                 complete, in the cell or else under its architecture"
                    .to_owned(),
            );
        }
        notes
    }

    /// Returns the reasons why cells are not simulated, in the order of the cells.
    fn notes_on_skipped_cells(&self) -> Vec<String> {
        let mut reasons: Vec<SkipReason<'_>> = Vec::new();
        for (cell, simulated) in self.scored_cells() {
            let Some(why) = simulated.why_not.as_deref() else { continue };
            match reasons.iter_mut().find(|reason| reason.why == why) {
                Some(reason) => reason.further_cells += 1,
                None => reasons.push(SkipReason { why, first_cell: cell.name(), further_cells: 0 }),
            }
        }

        let mut notes = Vec::new();
        for SkipReason { why, first_cell, further_cells } in reasons.iter().take(MAX_LISTED_REASONS) {
            let others =
                if *further_cells == 0 { String::new() } else { format!(" and {} more", cell_count(*further_cells)) };
            notes.push(format!("not simulated: {first_cell}{others}: {why}"));
        }
        if reasons.len() > MAX_LISTED_REASONS {
            notes.push(format!(
                "not simulated for {} further reasons (--format json)",
                reasons.len() - MAX_LISTED_REASONS
            ));
        }
        notes
    }

    /// Returns two JSON arrays: the figures and the cells.
    pub(crate) fn to_json(&self) -> (Value, Value) {
        let figures = self.validation.rows.iter().map(figure_json).collect();
        let cells = (0..self.validation.cells.len()).map(|index| self.cell_json(index)).collect();
        (figures, cells)
    }

    fn cell_json(&self, index: usize) -> Value {
        let validation = self.validation;
        let cell = &validation.cells[index];
        let recorded = &validation.recorded[index];
        let simulated = &validation.simulated[index];

        let interval = simulated.prediction.interval;
        let runs_within_interval = interval
            .map(|(low, high)| cell.values_of(MAKESPAN).iter().filter(|value| (low..=high).contains(*value)).count());
        let measures = self.measures_json(index);
        let laws = self.law_makespans_json(index);

        let details = json!({
            "agents": cell.agents, "architecture": cell.architecture, "scored": cell.is_scored,
            "runs": cell.runs, "completed": cell.completed(),
            "recorded_mean": recorded.mean(MAKESPAN), "simulated_mean": simulated.prediction.mean(MAKESPAN),
            "measures": measures,
            "speedup": {
                "recorded": recorded.speedup, "log_se": cell.speedup_se(&validation.cells),
                "simulated": simulated.prediction.speedup, "corrected": simulated.corrected.speedup,
            },
            "completion": { "recorded": recorded.completion, "simulated": simulated.prediction.completion },
            "interval_80_s": interval.map(|(low, high)| [low, high]),
            "runs_within": runs_within_interval,
            "laws_makespan_s": laws, "max_rounds": cell.max_rounds, "tasks_assumed": cell.tasks_assumed,
            "pooled": simulated.is_pooled, "why_not": simulated.why_not, "digest": simulated.digest.to_string(),
        });

        // The labels that define the cell come first, followed by the details.
        let mut object = Map::new();
        for (name, label) in validation.plan.by.iter().zip(&cell.labels) {
            object.insert(name.clone(), label.as_str().into());
        }
        if let Value::Object(details) = details {
            object.extend(details);
        }
        object.into()
    }

    /// Returns the recorded and the simulated mean of each measure in one cell.
    fn measures_json(&self, cell_index: usize) -> Map<String, Value> {
        let recorded = &self.validation.recorded[cell_index];
        let simulated = &self.validation.simulated[cell_index].prediction;
        let mut measures = Map::new();
        for (index, measure) in MEASURES.iter().enumerate() {
            let means = json!({ "recorded": recorded.mean(index), "simulated": simulated.mean(index) });
            measures.insert(measure.name.to_owned(), means);
        }
        measures
    }

    /// Returns the makespan that each law predicts for one cell.
    fn law_makespans_json(&self, cell_index: usize) -> Map<String, Value> {
        let mut makespans = Map::new();
        for (name, predictions) in LAW_NAMES.iter().zip(&self.validation.laws) {
            makespans.insert((*name).to_owned(), predictions[cell_index].mean(MAKESPAN).into());
        }
        makespans
    }
}

/// A reason why cells are not simulated.
struct SkipReason<'a> {
    why: &'a str,
    /// The name of the first cell with this reason.
    first_cell: String,
    /// The number of other cells with this reason.
    further_cells: usize,
}

/// Removes the columns that only programs need, and the optional columns in which every entry is empty or zero.
fn remove_uninformative_columns(table: &mut Table) {
    table.retain(|column, _| !["figure", "log_error"].contains(&column.key.as_str()));
    table.retain(|column, entries| {
        let key = column.key.as_str();
        let is_optional = LAW_NAMES.contains(&key) || ["corrected", "left_out"].contains(&key);
        let is_blank = entries.iter().all(|entry| entry.raw.is_empty() || entry.raw == "0");
        !(is_optional && is_blank)
    });
}

/// Formats a number of cells.
fn cell_count(cells: usize) -> String {
    plural(number::count(cells as u64), "cell")
}

fn figure_json(row: &ValidationRow) -> Value {
    let mut object = json!({
        "figure": row.figure.name, "architecture": row.architecture, "about": row.figure.about,
        "unit": match row.figure.unit {
            FigureUnit::Error | FigureUnit::Share | FigureUnit::Coverage => "percent",
            FigureUnit::Points => "percentage points",
            FigureUnit::Correlation => "correlation",
        },
        "value": row.model.value, "corrected": row.corrected.value, "noise_floor": row.noise_floor,
        "log_error": row.model.log_error, "log_bias": row.model.log_bias,
        "cells": row.model.units, "left_out": row.model.left_out,
    });
    for (name, law) in LAW_NAMES.iter().zip(&row.laws) {
        object[*name] = law.value.into();
    }
    object
}

/// Formats an error, followed by the noise floor of its row.
fn with_floor(value: f64, row: &ValidationRow) -> String {
    match row.noise_floor {
        Some(floor) => in_percent(value) + &format!(" (noise floor {})", in_percent(floor)),
        None => in_percent(value),
    }
}

/// Names the most accurate law that needs no recorded teams, and the most accurate of all laws if that is another.
fn best_predictors(row: &ValidationRow) -> Option<String> {
    let (best_name, best_error) = most_accurate_law(row, &LAW_NAMES)?;
    let best = law_and_error(best_name, best_error);
    if let Some((name, error)) = most_accurate_law(row, &SINGLE_AGENT_LAWS)
        && name != best_name
    {
        let without_teams = law_and_error(name, error);
        return Some(format!("best simple predictor of time: {without_teams}; with data on teams: {best}"));
    }
    Some(format!("best simple predictor of time: {best}"))
}

/// Returns the name and the error of the most accurate law among the `candidates`.
fn most_accurate_law(row: &ValidationRow, candidates: &[&str]) -> Option<(&'static str, f64)> {
    let laws = LAW_NAMES.iter().zip(&row.laws).filter(|(name, _)| candidates.contains(name));
    laws.filter_map(|(name, law)| Some((*name, law.value?))).min_by(|(_, a), (_, b)| a.total_cmp(b))
}

fn law_and_error(name: &str, error: f64) -> String {
    format!("{}, {}", name.replace('_', " "), in_percent(error))
}

/// Returns true if the row measures an error, and the model is at least as good as all [`SINGLE_AGENT_LAWS`].
fn beats_single_agent_laws(row: &ValidationRow) -> bool {
    let Some(model_error) = row.model.value else { return false };
    let is_error = matches!(row.figure.unit, FigureUnit::Error | FigureUnit::Points);
    let mut laws = LAW_NAMES.iter().zip(&row.laws).filter(|(name, _)| SINGLE_AGENT_LAWS.contains(name));
    is_error && laws.all(|(_, law)| law.value.is_none_or(|law_error| model_error <= law_error))
}

fn format_figure(unit: FigureUnit, value: f64) -> String {
    match unit {
        FigureUnit::Error | FigureUnit::Share | FigureUnit::Coverage => in_percent(value),
        FigureUnit::Points => format!("{value:.1} points"),
        FigureUnit::Correlation => format!("{value:.2}"),
    }
}

/// Formats a value that is already in percent, with one decimal if it is below 10.
fn in_percent(value: f64) -> String {
    number::fixed(value, usize::from(value < 10.0)) + " %"
}

impl Report for ValidateReport<'_> {
    fn document(&self, detail: Detail) -> Document {
        let mut document = Document::default();
        let table = self.shown();
        document.headline(self.verdict().lines()).gap();
        if !table.rows().is_empty() {
            document.table(table, TableFit::Whole).gap();
        }
        let bullet = if detail.is_terminal() { "  - " } else { "" };
        document.line("Notes:").details(self.notes().iter().map(|note| format!("{bullet}{note}")));
        document
    }

    fn json(&self) -> Value {
        let (figures, cells) = self.to_json();
        json!({
            "model": self.model, "runs": self.runs, "seen_runs": self.seen,
            "replications": self.validation.plan.replications, "figures": figures, "cells": cells, "notes": self.notes(),
        })
    }

    fn csv(&self) -> String {
        self.table().to_csv()
    }
}

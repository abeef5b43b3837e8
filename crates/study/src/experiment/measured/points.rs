//! Reads a table of measurements, matches its rows to the points of a sweep, and averages the rows at each point.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use serde::{Deserialize, Serialize};

use crate::engine::number;
use crate::experiment::measured::columns::{ColumnRoles, SCALING, Setting, own_value};
use crate::experiment::measured::matching::{LeftOutTeam, MatchedRows, scaling_shown};
use crate::experiment::measured::means::{PointRows, PointRuns, RowsByPoint, mark_partial};
use crate::experiment::measured::metrics::{self, RATE, TIME};
use crate::experiment::measured::recordings;
use crate::experiment::measured::setups::{ApartSetup, MAX_SETUPS, Setups, listed, values_in};
use crate::experiment::result::{axis_number, short};
use crate::problem::{Note, Problem, Problems, one_line, plural};
use crate::scenario::library::PAPER;
use crate::scenario::{ScenarioFile, TEAM_SIZE, keys};
use crate::table::commas::SETTLED_BY;
use crate::table::result_table::{ColumnHint, ResultColumn, ResultTable};

/// The largest value that a figure may have.
const LARGEST_FIGURE: f64 = 1e50;

/// The labels on the axes, and the mean of each figure.
pub(super) type PointMeans = (Vec<String>, BTreeMap<String, f64>);

/// Measurements in the terms of one sweep. They are stored beside its rows, so that reports do not need the table.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MeasuredPoints {
    /// The name of the table.
    pub source: String,
    /// Notes for the user on the rows and columns that were left out, and on the values that were assumed.
    pub notes: Vec<String>,
    /// Those `notes` that are warnings, because they report rows that were left out or figures that are doubtful.
    pub warnings: Vec<String>,
    /// The settings in which the sweep is known to differ from what was measured.
    pub changes: Vec<String>,
    /// The scenario's own profile, if the measurements are the paper's.
    pub(super) profile: Option<String>,
    pub(super) points: Vec<PointMeans>,
    /// The runs behind each of the `points`. A stored sweep may lack them.
    pub(super) runs: Vec<PointRuns>,
    /// The runs that are not averaged with the others.
    pub(super) apart: Vec<SetupMeans>,
    /// The team sizes that some `points` have although the sweep lacks them.
    pub(super) added_sizes: Vec<String>,
    /// The measured teams that are not among the `points`, but did the same job.
    pub(super) left_out: Vec<LeftOutTeam>,
    /// A team that was left out although it has the highest rate or speedup, in a table without times.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fastest_left_out: Option<String>,
    /// The title of the column that is taken as the team size, if another column is as likely to be it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub guessed_size: Option<String>,
    /// Why rows were left out for their kind of work, if any were.
    pub other_work: Option<String>,
    /// `fixed` or `scaled`, if the table shows whether its work grows with the team.
    pub scaling: Option<String>,
    /// The setup that the `points` belong to, such as `temperature 0`, if the table has others too.
    pub setup: Option<String>,
}

/// The means of a setup: runs that are kept apart because they differ in a column for which the sweep has no axis.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct SetupMeans {
    pub(super) label: String,
    pub(super) runs: f64,
    pub(super) points: Vec<PointMeans>,
}

/// Reads the table of this name. The built-in table of the paper is read only once.
fn read_table(file: &ScenarioFile, name: &str) -> Result<Arc<ResultTable>, Problems> {
    static PAPER_TABLE: OnceLock<Result<Arc<ResultTable>, Problems>> = OnceLock::new();
    let read = || -> Result<Arc<ResultTable>, Problems> {
        let source = recordings::table_named(file, name)?;
        ResultTable::read(&source, file.measured_decimal, metrics::is_named).map(Arc::new)
    };
    if name == PAPER && file.measured_decimal.is_none() { PAPER_TABLE.get_or_init(read).clone() } else { read() }
}

impl MeasuredPoints {
    /// Reads the measurements of a scenario, if it names any.
    pub fn read(file: &ScenarioFile) -> Result<Option<MeasuredPoints>, Problems> {
        let Some(name) = file.measured_name() else { return Ok(None) };
        let table = read_table(file, name)?;
        let mut roles = ColumnRoles::new(&table, file);
        check_table(name, &table, &roles)?;

        let mut measured = MeasuredPoints { source: one_line(name).into_owned(), ..MeasuredPoints::default() };
        for note in &table.notes {
            if note.is_warning() {
                measured.warn(note.text().to_owned());
            } else {
                measured.notes.push(note.text().to_owned());
            }
        }
        for column in roles.endings.unmarked_percentages() {
            let note = format!("{} has values above 1, so it is read as a percentage", one_line(&column.title));
            measured.notes.push(note);
        }
        measured.note_rates(&table, &roles, file);
        measured.warn_of_failed_requests(&table, &roles);
        if let Some([taken, rival]) = &table.tied_sizes
            && roles.column_of_setting(TEAM_SIZE).is_some_and(|column| column.title == *taken)
        {
            let text =
                format!("{taken} is taken as the team size, but it may be {rival}; call the right column agents");
            measured.warn(one_line(&text).into_owned());
            measured.guessed_size = Some(one_line(taken).into_owned());
        }
        if measured.is_of_paper() {
            measured.changes = file.changes_to_paper();
            measured.profile = own_value(file, "team.profile");
        }

        let scaling = if measured.is_of_paper() { None } else { scaling_shown(&table, &roles) };
        measured.scaling = scaling.map(str::to_owned);
        for setting in &mut roles.settings {
            if is_axis_without_column(setting) {
                let shown_value = if setting.path == SCALING { measured.scaling.clone() } else { None };
                let note = narrow_to_own_value(setting, shown_value, file);
                // The user gave no table to add a column to, and the answer says if it is outside the paper's runs.
                if measured.is_of_paper() {
                    continue;
                }
                if setting.labels.is_empty() {
                    measured.warn(note);
                } else {
                    measured.notes.push(note);
                }
            }
        }

        // A sweep over a part of the paper's experiment leaves out the rest on purpose.
        let matched = if measured.is_of_paper() {
            MatchedRows::within_sweep(&table, &roles, file)
        } else {
            MatchedRows::new(&table, &mut roles, file)
        };
        for warning in matched.warnings {
            measured.warn(warning);
        }
        measured.added_sizes = matched.added_sizes;
        measured.left_out = matched.left_out;
        measured.fastest_left_out = matched.fastest_left_out;
        measured.other_work = matched.other_work;
        if !measured.is_of_paper() && !matched.points.is_empty() {
            measured.note_assumed_work(&table, &roles, file);
        }
        measured.average(Setups::new(&roles, matched.points), &roles);
        Ok(Some(measured))
    }

    /// Like [`MeasuredPoints::read`], but the first problem becomes a note.
    pub(crate) fn read_or_note(file: &ScenarioFile) -> Option<MeasuredPoints> {
        MeasuredPoints::read(file).unwrap_or_else(|problems| {
            let notes = problems.list().iter().take(1).map(|problem| problem.message.clone()).collect();
            Some(MeasuredPoints { source: file.measured_name()?.to_owned(), notes, ..MeasuredPoints::default() })
        })
    }

    /// Returns true for the built-in runs of the paper.
    pub fn is_of_paper(&self) -> bool {
        self.source == PAPER
    }

    /// Returns the notes as values.
    pub fn note_values(&self) -> Vec<Note> {
        let to_note = |text: &String| {
            if self.warnings.contains(text) { Note::warning("measured", text) } else { Note::new("measured", text) }
        };
        self.notes.iter().map(to_note).collect()
    }

    pub(super) fn warn(&mut self, text: String) {
        self.warnings.push(text.clone());
        self.notes.push(text);
    }

    /// Says how a column of rates is compared, and passes on the doubts that `brooks fit` has about it.
    fn note_rates(&mut self, table: &ResultTable, roles: &ColumnRoles<'_>, file: &ScenarioFile) {
        let Some(rates) = roles.column_of(RATE) else { return };
        let title = one_line(&rates.title);
        self.notes.push(format!(
            "{title} is compared as a speedup, for which the smallest measured team is assumed to match the simulation"
        ));
        if let Some(times) = roles.unknown.iter().find(|column| matches!(column.hint, ColumnHint::Time(_))) {
            let times = one_line(&times.title);
            let text =
                format!("{times} is not compared, because it and {title} do not show the same work at all sizes");
            if file.is_scaled() {
                self.notes.push(text);
            } else {
                self.warn(format!("{text}; the speedups may not hold for the sweep's fixed job"));
            }
        }
        if let Some(doubt) = table.curves.iter().flat_map(|curve| &curve.doubts).next() {
            self.warn(format!("brooks fit doubts these rates: {}", one_line(doubt)));
        }
    }

    /// Says what is assumed about the work behind the times, where the table does not show it and it matters.
    fn note_assumed_work(&mut self, table: &ResultTable, roles: &ColumnRoles<'_>, file: &ScenarioFile) {
        let Some(times) = roles.column_of(TIME) else { return };
        if self.scaling.is_some() || roles.column_of_setting(SCALING).is_some() || file.workflow().is_some() {
            return;
        }

        if file.is_scaled() {
            self.notes.push(
                "the measured work is assumed to grow as the scenario's does; a column scaling with the value scaled \
                 says that it grew in proportion to the team"
                    .to_owned(),
            );
        } else if let Some(curve) = table.curves.iter().find(|curve| curve.is_fixed_by_default) {
            self.notes.push(format!(
                "{} does not fall and is taken as the time of a fixed job; if the work grew with the team, add a \
                 column scaling with the value scaled, and use --set scaling=scaled",
                one_line(&times.title)
            ));
            if let Some(doubt) = curve.doubts.last() {
                self.warn(format!("brooks fit doubts these times: {}", one_line(doubt)));
            }
        }
    }

    /// Warns of failures that are not those of whole runs, because a team that drops work may look fast.
    fn warn_of_failed_requests(&mut self, table: &ResultTable, roles: &ColumnRoles<'_>) {
        let failures = table.curves.iter().flat_map(|curve| &curve.failures);
        if roles.endings.is_empty()
            && let Some((size, share)) = failures.max_by(|(_, a), (_, b)| a.total_cmp(b))
        {
            let percent = number::percent(*share);
            self.warn(format!("{percent} of the requests failed at size {size}, which the advice ignores"));
        }
    }

    /// Stores the means of the main runs and of each separate setup, with notes on missing work.
    fn average(&mut self, setups: Setups<'_>, roles: &ColumnRoles<'_>) {
        let Setups { main, apart, work, notes, kept, .. } = setups;
        if main.is_empty() {
            return;
        }
        self.notes.extend(notes);
        self.notes.extend(note_on_uneven_work(&main, &work));

        for (labels, rows) in main {
            let rows = PointRows::new(&rows, &work);
            self.points.push((labels, rows.means(roles)));
            self.runs.push(rows.runs(roles));
        }
        if !self.is_of_paper() {
            mark_partial(&mut self.runs);
        }
        if let Some(text) = note_on_partial_points(&self.runs) {
            self.warn(text);
        }

        if !self.is_of_paper()
            && let Some(text) = note_on_failed_work(&self.runs, &work)
        {
            self.warn(text);
        }

        if !kept.is_empty() {
            let setup = kept.join(" and ");
            self.warn(format!(
                "the rows belong to several setups, for which the sweep has no axis; the measured values are those of \
                 {setup}, and the other rows do not count for the advice"
            ));
            self.setup = Some(setup);
        }
        for setup in apart {
            self.keep_apart(setup, &work, roles);
        }
    }

    /// Stores the means of a separate setup, and its teams if they compete with those of the main runs.
    fn keep_apart(&mut self, setup: ApartSetup, work: &[&ResultColumn], roles: &ColumnRoles<'_>) {
        let size_axis = roles.settings.iter().position(|setting| setting.path == TEAM_SIZE);
        let runs = setup.points.values().flatten().map(|&row| roles.endings.runs(row)).sum();

        let mut points = Vec::new();
        for (labels, rows) in setup.points {
            let means = PointRows::new(&rows, work).means(roles);
            if setup.is_rival
                && let Some(&seconds) = means.get(TIME)
            {
                let agents = size_axis.and_then(|axis| axis_number(labels.get(axis)?));
                self.left_out.push(LeftOutTeam { name: setup.label.clone(), seconds, agents, labels: labels.clone() });
            }
            points.push((labels, means));
        }
        if self.apart.len() < MAX_SETUPS {
            self.apart.push(SetupMeans { label: setup.label, runs, points });
        }
    }
}

/// Returns true if the sweep varies a setting that no column of the table gives.
fn is_axis_without_column(setting: &Setting<'_>) -> bool {
    setting.column.is_none() && setting.labels.len() > 1
}

/// Returns a note if the means at some points cover only part of the work.
fn note_on_partial_points(points: &[PointRuns]) -> Option<String> {
    let partial_count = points.iter().filter(|point| point.is_partial).count();
    if partial_count == 0 {
        return None;
    }

    let has_complete_point = points.iter().any(|point| !point.is_partial && !point.times.is_empty());
    let consequence =
        if has_complete_point { "and are left out of the errors" } else { "so the errors are unreliable" };
    Some(format!("the means at {} cover only part of the work, {consequence}", plural(partial_count, "point")))
}

/// Returns a note if, at some points, all runs on a piece of work failed.
fn note_on_failed_work(point_runs: &[PointRuns], work: &[&ResultColumn]) -> Option<String> {
    let affected_count = point_runs.iter().filter(|runs| runs.lacks_work).count();
    if affected_count == 0 {
        return None;
    }

    let points = plural(affected_count, "point");
    let title = one_line(&work.first()?.title);
    Some(format!("at {points}, all runs of some {title} failed, so the means there lack that {title}"))
}

/// Returns a note if some points lack a piece of work that others have.
fn note_on_uneven_work(points: &RowsByPoint, work: &[&ResultColumn]) -> Option<String> {
    let column = work.iter().find(|column| {
        let sets: BTreeSet<BTreeSet<&str>> =
            points.values().map(|rows| values_in(column, rows).into_iter().collect()).collect();
        sets.len() > 1
    })?;
    let title = one_line(&column.title);
    Some(format!("not every {title} was run at every point, so speedups compare only the runs of the same {title}"))
}

/// Reports missing columns and invalid cells.
fn check_table(name: &str, table: &ResultTable, roles: &ColumnRoles<'_>) -> Result<(), Problems> {
    let mut problems = Problems::default();
    let mut report = |line: u32, column: &str, message: String, expected: &str| {
        problems.push(Problem::new("table", name, line, column, message, expected));
    };

    let titles = listed(table.columns.iter().map(|column| column.title.as_str()).collect());
    if roles.metrics.is_empty() && roles.endings.is_empty() {
        let expected = "a row for each team or run, with a column such as seconds, speedup, tokens, cost, completed, or one of `brooks list metrics`";
        report(0, "", format!("no column is a figure of the sweep: {titles}"), expected);
    }
    if roles.settings.iter().any(|setting| setting.path == TEAM_SIZE && is_axis_without_column(setting)) {
        report(0, "", format!("no column has the team sizes: {titles}"), "a column such as agents");
    }

    // Every figure must be a plain number.
    for (_, column) in &roles.metrics {
        if column.has_unclear_commas {
            let message = "its commas or points may separate thousands or decimals".to_owned();
            report(0, &column.title, message, SETTLED_BY);
        }
        for (row, text) in column.texts.iter().enumerate() {
            let Some(text) = text else { continue };
            // The figures of a failed run are not used, and may be words such as `timeout`.
            if roles.endings.completion(row) == Some(0.0) {
                continue;
            }
            if !column.numbers[row].is_some_and(|value| (0.0..=LARGEST_FIGURE).contains(&value)) {
                let expected = "a number of at least 0, or an empty cell";
                report(table.lines[row], &column.title, format!("\"{text}\""), expected);
            }
        }
    }

    for (column, row) in roles.endings.invalid_cells() {
        let text = column.texts[row].as_deref().unwrap_or_default();
        let expected =
            "true or false, a word such as ok or timeout, a share from 0 to 1, or a count beside a column runs";
        report(table.lines[row], &column.title, format!("\"{text}\""), expected);
    }

    if let Some(column) = roles.runs {
        for (row, text) in column.texts.iter().enumerate() {
            let Some(text) = text else { continue };
            let is_valid = column.numbers[row].is_some_and(|runs| runs >= 0.0);
            if !is_valid {
                report(table.lines[row], &column.title, format!("\"{text}\""), "a number of runs");
            }
        }
    }
    problems.sorted().or(())
}

/// For an axis that the table lacks, assumes that the runs used the `shown_value`, or else the scenario's base value.
/// Returns a note about this.
fn narrow_to_own_value(setting: &mut Setting<'_>, shown_value: Option<String>, file: &ScenarioFile) -> String {
    let base_value = shown_value.or_else(|| own_value(file, &setting.path)).or_else(|| default_value(&setting.path));
    setting.labels.retain(|label| Some(label) == base_value.as_ref());
    let axis = short(setting.path.trim_end_matches(".base"));
    match setting.labels.first() {
        Some(value) => format!("no column gives the {axis}, so {value} is assumed"),
        None => format!("no column gives the {axis}, which the sweep varies"),
    }
}

/// Returns the default of a key. The keys of a profile have none here, because their defaults depend on its base.
fn default_value(path: &str) -> Option<String> {
    if path.starts_with("team.profile") {
        return None;
    }
    let (_, key) = keys::all().into_iter().find(|(known, _)| known == path)?;
    key.default.map(str::to_owned)
}

//! Report of `brooks fit`: verdict, confidence, parameters and points.
//!
//! A [`Study`] holds the measurements of one curve and every scaling law that was fitted to them. Each law is a
//! `Fitted`: a `Fit` with its confidence intervals. As in the literature, a point's `n` is the team size and its
//! `x` is the throughput, and `study.one` is the throughput at size 1. In contrast, [`FitReport::x`] names the column
//! of team sizes, after the option `--x`. USL stands for Gunther's Universal Scalability Law.
//!
//! A study singles out some of its fits:
//!
//! - `Study::follows` is the law that the verdict names. A curve may follow no law.
//! - `Study::best` is that law, or else the law that fits best. Tables and plots use it.
//! - `Study::peaked` is the law whose peak is reported, if any.
//!
//! The verdict is *withheld* if the sizes cannot be compared, for example because most requests failed at some of them.
//! `CurveView::law` is the name of the law that the curve follows, unless the verdict is withheld.

use serde_json::{Map, Value};

use crate::experiment::measured_curves::{FittedTable, MeasuredCurves, TableLayout};
use crate::problem::Note;
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::laws::fit_json::study_json;
pub(crate) use crate::report::laws::fit_overview::warnings_of;
use crate::report::laws::fit_overview::{self, CurveView};
use crate::report::laws::fit_parameters::{drop_empty_note_column, parameter_table};
use crate::report::laws::fit_predict::{self, number_cell};
use crate::report::laws::fit_verdict::VerdictWords;
use crate::report::laws::fit_words::{methods, plain};
use crate::report::render::table::{Cell, Column, Table, Tint};
use crate::report::render::{number, terminal_plot};
use crate::scaling::{MeasurementKind, Study, verdict};
use crate::table::measurements::CurveContext;

/// The number of lines on a screen that are available for the verdict and the table rows together.
const SCREEN_ROWS: usize = 15;
/// The lines that the table of predictions takes besides its rows, such as its header.
const PREDICTION_EXTRA_LINES: usize = 2;
/// The table of measurements is not thinned to fewer rows than this.
const FEWEST_ROWS: usize = 6;
/// The maximum number of curves on a screen.
const SCREEN_CURVES: usize = 8;
/// The maximum number of curves on a screen that also shows predictions.
const SCREEN_CURVES_WITH_PREDICTIONS: usize = 4;
/// A screen shows the parameters of every fitted law if there are at most this many laws.
const SCREEN_LAWS: usize = 2;

const NO_PREDICTION: &str = "no prediction for a curve that follows no law; measure more sizes, or name a law with --law to extrapolate it anyway";

/// The fitted curves of a table, and its column names.
pub struct FitReport {
    /// Column of team sizes.
    pub x: String,
    /// Column of measurements.
    pub y: String,
    /// Curves by label.
    pub curves: Vec<(String, Study)>,
    /// Team sizes to predict.
    pub predict: Vec<f64>,
}

impl FitReport {
    /// Returns text for a terminal, with character plots if `pictures`.
    pub fn to_text(&self, pictures: bool, color: bool) -> String {
        let plots = if pictures { Some(color) } else { None };
        let answer = PrintedFit { fit: self, layout: &TableLayout::default(), plots };
        answer.document(Detail::terminal(usize::MAX).verbose(true)).to_text(color, usize::MAX)
    }

    /// Returns Markdown.
    pub fn to_markdown(&self) -> String {
        PrintedFit { fit: self, layout: &TableLayout::default(), plots: None }.document(Detail::MARKDOWN).to_markdown()
    }

    /// Returns the points of all curves as CSV.
    pub fn to_csv(&self) -> String {
        PrintedFit { fit: self, layout: &TableLayout::default(), plots: None }.csv()
    }

    /// Returns JSON for programs: the figures of the only curve, or of each under `curves`.
    pub fn to_json(&self) -> Map<String, Value> {
        PrintedFit { fit: self, layout: &TableLayout::default(), plots: None }.to_json()
    }

    fn words(&self) -> VerdictWords<'_> {
        VerdictWords { x: &self.x }
    }

    /// Builds a table with one row per team size.
    fn points_table(&self, curve: &CurveView<'_>) -> Table {
        let study = curve.study;
        let best = study.best();
        let mut table = Table::new(vec![
            Column::number("agents", if curve.omits_lead() { "agents" } else { "n" }),
            Column::number("measurements", "runs"),
            Column::number("measured", &self.y),
            Column::number("fitted", "fitted"),
            Column::number("residual", "residual"),
            Column::number("speedup", "speedup"),
            Column::number("efficiency", "efficiency"),
            Column::number("karp_flatt", "Karp-Flatt e"),
            Column::text("note", "note"),
        ]);

        let superlinear = study.superlinear();
        for (group, point) in study.sample.groups.iter().zip(&study.sample.points) {
            let fitted_throughput = best.map(|best| best.fit.throughput(point.n));
            let fitted_value = fitted_throughput.map(|throughput| study.sample.kind.convert(point.n, throughput));
            let serial_fraction = karp_flatt_at(study, point.n);
            let residual = fitted_value.filter(|&value| value > 0.0).map(|value| group.mean / value - 1.0);
            let speedup = point.x / study.one;
            let agents = curve.agents(point.n);
            table.push(vec![
                Cell::number(agents, plain(agents)),
                Cell::count(group.runs as u64),
                number_cell(group.mean),
                Cell::optional(fitted_value, number_cell),
                Cell::optional(residual, |residual| Cell::number(residual, signed_percent(residual))),
                Cell::speedup(Some(speedup)),
                Cell::number(speedup / point.n, number::percent(speedup / point.n)),
                Cell::optional(serial_fraction, number_cell),
                if superlinear.contains(&point.n) {
                    Cell::text("superlinear").tinted(Tint::Bad)
                } else {
                    Cell::default()
                },
            ]);
        }

        self.drop_unused_columns(&mut table, study);
        table
    }

    /// Removes the columns for repetitions and for notes from a table of points, unless they are needed. This leaves
    /// the same columns for all curves of a report, so that their rows can share one CSV.
    fn drop_unused_columns(&self, table: &mut Table, study: &Study) {
        let is_repeated = |study: &Study| study.sample.groups.iter().any(|group| group.runs > 1);
        // `study` may be the fit of all rows together, which is not among the curves.
        let has_repetitions = is_repeated(study) || self.curves.iter().any(|(_, other)| is_repeated(other));
        // To keep the output compatible, the column of notes stays for any point above linear scaling, even if it
        // is within the noise and so has no note. Several curves always keep the column, as any of them may need it.
        let has_point_above_linear = verdict::superlinear(&study.sample.points).next().is_some();
        let keeps_notes = has_point_above_linear || self.curves.len() > 1;

        table.retain(|column, _| match column.key.as_str() {
            "measurements" => has_repetitions,
            "note" => keeps_notes,
            _ => true,
        });
    }

    fn plot(&self, study: &Study, color: bool) -> String {
        let Some(fitted) = study.best() else { return String::new() };
        let points: Vec<(f64, f64)> = study.sample.points.iter().map(|point| (point.n, point.x / study.one)).collect();
        let curve = |n: f64| fitted.fit.throughput(n) / study.one;
        terminal_plot::fitted(&points, curve, ["speedup", &self.x, fitted.fit.law.name], color)
    }
}

/// Returns the serial fraction that the Karp-Flatt metric gives at a measured size, if it is defined there.
fn karp_flatt_at(study: &Study, size: f64) -> Option<f64> {
    let (_, serial_fraction) = study.karp_flatt().into_iter().find(|(n, _)| n.total_cmp(&size).is_eq())?;
    Some(serial_fraction)
}

fn signed_percent(value: f64) -> String {
    number::signed_percent(value, 1)
}

/// Returns the title of a plot's vertical axis: the column name `y` for a throughput, and otherwise "speedup".
pub(in crate::report) fn axis(kind: MeasurementKind, y: &str) -> String {
    match kind {
        MeasurementKind::Throughput => y.to_owned(),
        _ => "speedup".to_owned(),
    }
}

/// A fit as the command prints it.
pub(crate) struct PrintedFit<'a> {
    pub(crate) fit: &'a FitReport,
    pub(crate) layout: &'a TableLayout,
    /// `None` leaves out the character plots. `Some(true)` draws them in colour, and `Some(false)` without colour.
    pub(crate) plots: Option<bool>,
}

/// Returns the JSON of `brooks fit` for a table, and the notes and warnings on it.
pub fn table_json(table: FittedTable, predict: Vec<f64>) -> (Map<String, Value>, Vec<String>) {
    let (json, notes) = table_json_and_notes(table, predict);
    (json, notes.iter().map(Note::line).collect())
}

/// Like [`table_json`], with the notes as values.
#[doc(hidden)]
pub fn table_json_and_notes(table: FittedTable, predict: Vec<f64>) -> (Map<String, Value>, Vec<Note>) {
    let MeasuredCurves { x, y, curves, .. } = table.measured;
    let answer = PrintedFit { fit: &FitReport { x, y, curves, predict }, layout: &table.layout, plots: None };
    (answer.to_json(), [table.layout.notes.clone(), answer.warnings()].concat())
}

impl PrintedFit<'_> {
    pub(super) fn curves(&self) -> Vec<CurveView<'_>> {
        let curves = self.fit.curves.iter().enumerate();
        curves
            .map(|(index, (label, study))| CurveView { label, study, context: self.layout.contexts.get(index) })
            .collect()
    }

    /// Returns the warnings of all curves, in a few lines.
    pub(crate) fn warnings(&self) -> Vec<Note> {
        let curves = self.curves();
        fit_overview::warnings(&curves, &self.fit.x).into_iter().chain(self.prediction_note(&curves)).collect()
    }

    /// Returns the sizes at which a curve is predicted.
    fn predicted_sizes(&self, curve: &CurveView<'_>) -> &[f64] {
        if curve.is_predictable(self.layout.has_named_laws) { &self.fit.predict } else { &[] }
    }

    /// Builds the table of predictions, if there are any.
    fn prediction_table(&self, curve: &CurveView<'_>) -> Option<Table> {
        let title = format!("{} (predicted)", self.fit.y);
        let sizes = self.predicted_sizes(curve);
        (!sizes.is_empty()).then(|| fit_predict::table(curve.study, sizes, &title))
    }

    /// Returns a note on why predictions are missing or doubtful.
    fn prediction_note(&self, curves: &[CurveView<'_>]) -> Option<Note> {
        if self.fit.predict.is_empty() {
            return None;
        }

        let curve_without_law = curves.iter().find(|curve| curve.law().is_none())?;
        if curve_without_law.is_predictable(self.layout.has_named_laws) {
            let text = "a prediction uses the named law although its curve is not shown to follow it";
            return Some(Note::warning("prediction", text));
        }
        Some(Note::new("prediction", NO_PREDICTION))
    }

    /// Names the size, the measure, its kind and the grouping, with the options that change them.
    fn describe_columns(&self) -> String {
        let kind = self.describe_measurement_kind();
        let by = if self.layout.by.is_empty() { "none".to_owned() } else { self.layout.by.join(", ") };
        format!(
            "size (--x): {}; measure (--y): {}; kind (--kind): {kind}; grouping (--by): {by}",
            self.fit.x, self.fit.y
        )
    }

    /// Says what the measurements were taken to be, such as `a throughput`.
    fn describe_measurement_kind(&self) -> String {
        let kinds: Vec<MeasurementKind> = self.fit.curves.iter().map(|(_, study)| study.sample.kind).collect();
        let is_mixed = kinds.iter().any(|kind| *kind != kinds[0]);
        if is_mixed && kinds.contains(&MeasurementKind::Throughput) {
            return "a throughput in some curves and a time in others".to_owned();
        }
        if is_mixed {
            return "the time of fixed work in some curves and of scaled work in others".to_owned();
        }

        match kinds.first() {
            Some(MeasurementKind::Time) => "the time of fixed work".to_owned(),
            Some(MeasurementKind::Response) => {
                let why_scaled = self.layout.contexts.first().and_then(|context| context.scaled.as_ref());
                why_scaled.map_or("a response time".to_owned(), |why| format!("the time of scaled work, as {why}"))
            }
            Some(MeasurementKind::Speedup) => "a speedup".to_owned(),
            _ => "a throughput".to_owned(),
        }
    }

    /// Returns the first lines: the answer, how the table was read, and any note on the predictions.
    fn headline(&self, curves: &[CurveView<'_>]) -> Vec<String> {
        let mut lines: Vec<String> = match curves {
            [only] => self.fit.words().verdict(only).lines().map(ToOwned::to_owned).collect(),
            _ => fit_overview::headline(curves, &self.fit.x),
        };
        // The description of the columns follows the first line of the answer, if there is one.
        let position = lines.len().min(1);
        lines.insert(position, self.describe_columns());
        lines.extend(self.prediction_note(curves).as_ref().map(Note::line));
        lines
    }

    /// Returns the JSON of one curve, with its points and predictions.
    fn curve_json(&self, curve: &CurveView<'_>) -> Map<String, Value> {
        let mut figures = study_json(curve, &self.fit.words());
        figures.insert("points".to_owned(), self.fit.points_table(curve).to_json());
        if !self.fit.predict.is_empty() {
            let predicted = fit_predict::to_json(curve.study, self.predicted_sizes(curve));
            let note = self.prediction_note(std::slice::from_ref(curve));
            figures.insert("predicted".to_owned(), predicted.into());
            figures.insert("prediction_note".to_owned(), note.as_ref().map(Note::line).into());
        }
        figures
    }

    fn to_json(&self) -> Map<String, Value> {
        let fit = self.fit;
        let curves = self.curves();
        let mut document = Map::new();
        document.insert("x".to_owned(), fit.x.as_str().into());
        document.insert("y".to_owned(), self.layout.sources.first().unwrap_or(&fit.y).as_str().into());
        if !self.layout.sources.is_empty() {
            document.insert("y_columns".to_owned(), self.layout.sources.clone().into());
        }

        document.insert("by".to_owned(), self.layout.by.clone().into());

        if let [only] = &curves[..] {
            document.extend(self.curve_json(only));
            return document;
        }

        // The top level of the JSON holds the fit of all rows as one curve, with a warning that points to `curves`. If
        // the table has several columns of measurements (`sources`), that fit covers only the first column, `y`.
        if let Some(study) = &self.layout.pooled {
            let scope = if self.layout.sources.is_empty() { "pool different curves" } else { "are of y alone" };
            let doubts = vec![format!("these figures {scope}; see curves")];
            let context = CurveContext { doubts, ..CurveContext::default() };
            document.extend(self.curve_json(&CurveView { label: "", study, context: Some(&context) }));
        }
        let labelled_curves = curves.iter().map(|curve| {
            let mut object = Map::new();
            object.insert("curve".to_owned(), curve.label.into());
            object.extend(self.curve_json(curve));
            Value::Object(object)
        });
        document.insert("curves".to_owned(), labelled_curves.collect());
        document
    }

    /// Adds the headline and a table with a row for each curve. A screen shows only some of many curves.
    fn add_overview(&self, document: &mut Document, curves: &[CurveView<'_>], detail: Detail) {
        let max_curves = if !detail.is_screen() {
            usize::MAX
        } else if self.fit.predict.is_empty() {
            SCREEN_CURVES
        } else {
            SCREEN_CURVES_WITH_PREDICTIONS
        };
        let table = fit_overview::table(curves, &self.fit.predict, self.layout.has_named_laws, max_curves);
        document.headline(self.headline(curves)).gap().table(table, TableFit::Whole).gap();

        if detail.is_screen() {
            let rows = if curves.len() > max_curves { "These curves gain most and least. " } else { "" };
            document.line(format!("{rows}-v, --format json and --format csv give every curve and its fitted law."));
        }
    }

    /// Adds the parameters, the measurements and the predictions of a curve, and a line on the methods.
    fn add_curve_tables(&self, document: &mut Document, curve: &CurveView<'_>, detail: Detail) {
        let study = curve.study;
        let shows_all_laws = !detail.is_screen() || study.laws.len() <= SCREEN_LAWS;
        let parameters = parameter_table(study, shows_all_laws);
        let predictions = self.prediction_table(curve);
        let mut points = self.fit.points_table(curve);
        drop_empty_note_column(&mut points);

        // The measurements get the rows of the screen that the verdict and the other tables leave free.
        let prediction_lines = predictions.as_ref().map_or(0, |table| table.rows().len() + PREDICTION_EXTRA_LINES);
        let verdict_lines = self.fit.words().verdict(curve).lines().count();
        let used_lines = verdict_lines + parameters.rows().len() + prediction_lines;
        let room = SCREEN_ROWS.saturating_sub(used_lines).max(FEWEST_ROWS);
        let is_thinned = detail.is_screen() && points.rows().len() > room;
        if is_thinned {
            thin_out(&mut points, curve, room);
        }

        let tables = [("Parameters", Some(parameters)), ("Measurements", Some(points)), ("Predictions", predictions)];
        for (caption, table) in tables {
            let Some(table) = table else { continue };
            // A page has no empty lines to set the tables apart.
            document.captioned_table(if detail.is_page() { caption } else { "" }, table, TableFit::Whole).gap();
        }
        let verbose_hint = if shows_all_laws && !is_thinned { "" } else { "; -v shows all laws and sizes" };
        document.line(methods(study) + verbose_hint).gap();
    }

    /// Builds one table with the points of all curves. Each row also names its curve and the law of that curve.
    fn combined_points_table(&self, curves: &[CurveView<'_>]) -> Table {
        let Some(first_curve) = curves.first() else { return Table::default() };
        // All curves have the same columns.
        let first_points = self.fit.points_table(first_curve);
        let mut columns =
            [&[Column::text("curve", "curve")], first_points.columns(), &[Column::text("law", "law")]].concat();
        // Without repetitions the number of runs comes last, so that the other columns keep their places.
        let appends_run_count = columns.iter().all(|column| column.key != "measurements");
        if appends_run_count {
            columns.push(Column::number("measurements", "runs"));
        }

        let mut table = Table::new(columns);
        for curve in curves {
            for row in self.fit.points_table(curve).rows() {
                let mut cells = vec![Cell::text(curve.label)];
                cells.extend_from_slice(row);
                cells.push(Cell::text(curve.law().unwrap_or_default()));
                if appends_run_count {
                    cells.push(Cell::count(1));
                }
                table.push(cells);
            }
        }
        table
    }
}

impl Report for PrintedFit<'_> {
    fn document(&self, detail: Detail) -> Document {
        let curves = self.curves();
        let mut document = Document::default();
        let is_single = curves.len() == 1;
        if !is_single {
            self.add_overview(&mut document, &curves, detail);
            if detail.is_screen() {
                return document;
            }
        }

        for curve in &curves {
            if detail.is_terminal()
                && let Some(color) = self.plots
            {
                document.verbatim(self.fit.plot(curve.study, color)).gap();
            }
            let headline = if is_single { self.headline(&curves) } else { vec![self.fit.words().verdict(curve)] };
            document.headline(headline).gap();
            self.add_curve_tables(&mut document, curve, detail);
        }
        document
    }

    fn json(&self) -> Value {
        self.to_json().into()
    }

    fn csv(&self) -> String {
        let curves = self.curves();
        let table = match &curves[..] {
            [only] => self.fit.points_table(only),
            _ => self.combined_points_table(&curves),
        };
        without_escapes(&table.to_csv())
    }
}

/// Returns the page of a fit with the picture of its curves, an SVG.
pub(crate) fn page(report: &dyn Report, title: &str, picture: Option<String>) -> Document {
    let pictures = Vec::from_iter(picture.map(|picture| ("Measurements and laws".to_owned(), picture)));
    let mut page = Document::titled(title);
    page.append(report.document(Detail::PAGE));
    page.illustrated(&pictures)
}

/// Thins out the table of a curve's points to `room` rows: evenly spaced sizes, and the fastest size.
fn thin_out(points: &mut Table, curve: &CurveView<'_>, room: usize) {
    // One row is reserved for the fastest size. The others run from the first size to the last.
    let last_row = points.rows().len() - 1;
    let spaced_rows = room - 1;
    let mut kept: Vec<usize> = (0..spaced_rows).map(|index| index * last_row / (spaced_rows - 1)).collect();
    let fastest = curve.study.fastest_point();
    if let Some(row) = curve.study.sample.points.iter().position(|point| point.n >= fastest.n)
        && !kept.contains(&row)
    {
        kept.push(row);
    }
    points.thin_out(room, &kept);
}

/// Removes the characters that a terminal would act on instead of showing them, except line breaks. Names come from the
/// user's table, so they may contain such characters.
fn without_escapes(csv: &str) -> String {
    let is_control_character = crate::problem::is_obeyed;
    csv.replace(|c| c != '\n' && is_control_character(c), "")
}

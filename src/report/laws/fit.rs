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
use crate::report::laws::fit_json::{chosen_json, study_json};
pub(crate) use crate::report::laws::fit_overview::warnings_of;
use crate::report::laws::fit_overview::{self, CurveView};
use crate::report::laws::fit_parameters::{drop_empty_note_column, parameter_table};
use crate::report::laws::fit_predict::{self, number_cell};
use crate::report::laws::fit_verdict::VerdictWords;
use crate::report::laws::fit_words::{confidence_for_text, methods, plain};
use crate::report::laws::{fit_law_lines, fit_reading};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table, Tint};
use crate::report::sweeps::point_grid::{speedup_format, with_bars};
use crate::report::wording::conditions::sentence;
use crate::scaling::{MeasurementKind, Study, verdict};
use crate::table::measurements::CurveContext;

/// The maximum number of sizes on a screen.
const SCREEN_SIZES: usize = 12;
/// A screen gives the reasons for doubt if it has at most this many curves.
const MOST_EXPLAINED_CURVES: usize = 4;
/// The maximum number of curves on a screen.
const SCREEN_CURVES: usize = 8;
/// The maximum number of curves on a screen that also shows predictions.
const SCREEN_CURVES_WITH_PREDICTIONS: usize = 4;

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
    /// Returns text for a terminal with all statistics, and with a bar for each speedup if `pictures`.
    pub fn to_text(&self, pictures: bool, color: bool) -> String {
        let detail = if pictures { Detail::terminal(usize::MAX) } else { Detail::MARKDOWN };
        let answer = PrintedFit { fit: self, layout: &TableLayout::default() };
        answer.document(detail.verbose(true)).to_text(color, usize::MAX)
    }

    /// Returns Markdown.
    pub fn to_markdown(&self) -> String {
        PrintedFit { fit: self, layout: &TableLayout::default() }.document(Detail::MARKDOWN.verbose(true)).to_markdown()
    }

    /// Returns the points of all curves as CSV.
    pub fn to_csv(&self) -> String {
        PrintedFit { fit: self, layout: &TableLayout::default() }.csv()
    }

    /// Returns JSON for programs: the figures of the only curve, or of each under `curves`.
    pub fn to_json(&self) -> Map<String, Value> {
        PrintedFit { fit: self, layout: &TableLayout::default() }.to_json()
    }

    fn words(&self) -> VerdictWords<'_> {
        VerdictWords { x: &self.x, y: &self.y }
    }

    /// Builds a table with one row per team size.
    fn points_table(&self, curve: &CurveView<'_>) -> Table {
        let mut table = self.full_points_table(curve);
        self.drop_unused_columns(&mut table, curve.study);
        table
    }

    /// Builds that table with all columns, which are the same for every curve.
    fn full_points_table(&self, curve: &CurveView<'_>) -> Table {
        let study = curve.study;
        let best = study.best();
        let mut table = Table::new(vec![
            Column::number("agents", if curve.omits_lead() { "agents" } else { &self.x }),
            Column::number("measurements", "runs"),
            Column::number("measured", &self.y),
            Column::number("fitted", "fitted"),
            Column::number("residual", "residual"),
            Column::number("speedup", "speedup"),
            Column::number("efficiency", "efficiency"),
            Column::number("karp_flatt", "Karp-Flatt e"),
            Column::text("note", "note"),
        ]);

        let show_speedup = speedup_format(study.sample.points.iter().map(|point| point.x / study.one));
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
                Cell::shown(Some(speedup), show_speedup),
                Cell::number(speedup / point.n, number::percent(speedup / point.n)),
                Cell::optional(serial_fraction, number_cell),
                if superlinear.contains(&point.n) {
                    Cell::text("superlinear").tinted(Tint::Bad)
                } else {
                    Cell::default()
                },
            ]);
        }
        table
    }

    /// Removes the columns for repetitions and for notes from a table of points, unless they are needed. This leaves
    /// the same columns for all curves of a report.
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
}

/// Returns the serial fraction that the Karp-Flatt metric gives at a measured size, if it is defined there.
fn karp_flatt_at(study: &Study, size: f64) -> Option<f64> {
    let (_, serial_fraction) = study.karp_flatt().into_iter().find(|(n, _)| n.total_cmp(&size).is_eq())?;
    Some(serial_fraction)
}

/// Adds the predictions at `sizes` to a table of points, as rows without a measurement.
fn add_predicted_rows(table: &mut Table, curve: &CurveView<'_>, sizes: &[f64]) {
    for prediction in fit_predict::predict(curve.study, sizes) {
        let cells = table.columns().iter().map(|column| match column.key.as_str() {
            "curve" => Cell::text(curve.label),
            "agents" => Cell::shown(Some(curve.agents(prediction.n)), plain),
            "measurements" => Cell::count(0),
            "fitted" => Cell::shown(Some(prediction.value), plain),
            "speedup" => Cell::shown(Some(prediction.speedup), plain),
            "law" => Cell::text(curve.law().unwrap_or_default()),
            "advised" => Cell::text("false"),
            _ => Cell::none(),
        });
        table.push(cells.collect());
    }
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
}

/// Returns the JSON of `brooks fit` for a table, and the notes and warnings on it.
pub fn table_json(table: FittedTable, predict: Vec<f64>) -> (Map<String, Value>, Vec<String>) {
    let (json, notes) = table_json_and_notes(table, predict);
    (json, notes.iter().map(Note::line).collect())
}

/// Like [`table_json`], with the notes as values.
pub fn table_json_and_notes(table: FittedTable, predict: Vec<f64>) -> (Map<String, Value>, Vec<Note>) {
    let MeasuredCurves { x, y, curves, .. } = table.measured;
    let answer = PrintedFit { fit: &FitReport { x, y, curves, predict }, layout: &table.layout };
    (answer.to_json(), [table.layout.notes.clone(), answer.warnings()].concat())
}

impl PrintedFit<'_> {
    pub(super) fn curves(&self) -> Vec<CurveView<'_>> {
        let curves = self.fit.curves.iter().enumerate();
        curves
            .map(|(index, (label, study))| CurveView {
                label,
                study,
                context: self.layout.contexts.get(index),
                advised: self.layout.advised.get(index).copied().flatten(),
            })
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
        (!sizes.is_empty()).then(|| fit_predict::table(curve.study, sizes, &self.fit.x, &title))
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

    fn reading(&self, curves: &[CurveView<'_>]) -> String {
        fit_reading::line(curves, self.layout, &self.fit.x, &self.fit.y)
    }

    /// Returns the JSON of one curve, with its points and predictions.
    fn curve_json(&self, curve: &CurveView<'_>) -> Map<String, Value> {
        let mut figures = study_json(curve, &self.fit.words());
        figures.insert("chosen".to_owned(), chosen_json(curve));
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
            document.extend(self.curve_json(&CurveView { label: "", study, context: Some(&context), advised: None }));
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
        let headline = self.fit.words().sizes_to_use(curves).into_iter().chain([fit_overview::count_by_law(curves)]);
        document.wrapped_headline(headline.collect::<Vec<_>>()).gap().paragraphs([self.reading(curves)]).gap();
        document.table(with_bars(table, "gain", detail), TableFit::Wrap).gap();
        if detail.is_screen() && curves.len() <= MOST_EXPLAINED_CURVES {
            document.paragraphs(curves.iter().filter_map(fit_law_lines::doubt_in_overview));
        }
        document.paragraphs(self.warnings().iter().map(Note::line)).end_section();

        if detail.is_screen() {
            let rows = if curves.len() > max_curves { "These curves gain most and least. " } else { "" };
            document.paragraphs([format!("{rows}-v shows every curve with its sizes and its law.")]);
        }
    }

    /// Adds everything below the answer on a curve: its measurements, predictions, laws and warnings.
    fn add_curve(&self, document: &mut Document, curve: &CurveView<'_>, detail: Detail) {
        self.add_measurements(document, curve, detail);
        if let Some(mut table) = self.prediction_table(curve) {
            table.retain(|column, _| match column.key.as_str() {
                "work" | "contention" | "coherency" => shows_statistics(detail),
                "speedup" => curve.study.sample.kind != MeasurementKind::Speedup,
                _ => true,
            });
            document.captioned_table(caption("Predictions", detail), table, TableFit::Whole).gap();
        }

        let separator = if detail.is_terminal() { "\n" } else { " " };
        let laws = fit_law_lines::lines(curve, &self.fit.words());
        if !laws.is_empty() {
            document.labelled_groups(laws, separator).gap();
        }

        document.paragraphs(curve.warnings(&self.fit.x).iter().map(|text| Note::warning("fit", text).line()));
        document.paragraphs(self.prediction_note(std::slice::from_ref(curve)).as_ref().map(Note::line)).end_section();
        if shows_statistics(detail) {
            add_statistics(document, curve, detail);
        }
    }

    fn add_measurements(&self, document: &mut Document, curve: &CurveView<'_>, detail: Detail) {
        let mut points = self.fit.points_table(curve);
        let sizes = points.rows().len();
        let mut notes = Vec::new();
        if detail.is_screen() && sizes > SCREEN_SIZES {
            thin_out(&mut points, curve, SCREEN_SIZES);
            notes.push(format!("{SCREEN_SIZES} of {} sizes; -v shows all.", number::count(sizes as u64)));
        }
        if curve.study.sample.one().is_none() && !curve.omits_lead() {
            notes.push("Size 1 was not measured, so the speedups rest on an estimate of it.".to_owned());
        }

        if let Some(work) = curve.context.and_then(|context| context.equal_work.as_ref()) {
            let title = format!("{} per {} {}", self.fit.y, number::count(work.amount as u64), work.column);
            points.set_title("measured", &title);
        }
        if curve.study.sample.kind == MeasurementKind::Speedup {
            points.set_title("measured", "measured");
        }
        drop_empty_note_column(&mut points);
        if !shows_statistics(detail) {
            points.retain(|column, _| match column.key.as_str() {
                "residual" | "efficiency" | "karp_flatt" => false,
                "fitted" => curve.law().is_some(),
                _ => true,
            });
        }
        document.captioned_table(
            caption("Measurements", detail),
            with_bars(points, "speedup", detail),
            TableFit::Whole,
        );
        document.table_note(&notes.join(" ")).gap();
    }

    /// Builds one table with the points of all curves. Each row also names its curve and the law of that curve.
    fn combined_points_table(&self, curves: &[CurveView<'_>]) -> Table {
        let Some(first_curve) = curves.first() else { return Table::default() };
        let first_points = self.fit.full_points_table(first_curve);
        let columns =
            [&[Column::text("curve", "curve")], first_points.columns(), &[Column::text("law", "law")]].concat();

        let mut table = Table::new(columns);
        for curve in curves {
            for row in self.fit.full_points_table(curve).rows() {
                let mut cells = vec![Cell::text(curve.label)];
                cells.extend_from_slice(row);
                cells.push(Cell::text(curve.law().unwrap_or_default()));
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
            document.wrapped_headline(self.fit.words().answer(curve, self.predicted_sizes(curve))).gap();
            if is_single {
                document.paragraphs([self.reading(&curves)]).gap();
            }
            self.add_curve(&mut document, curve, detail);
        }

        if !shows_statistics(detail) {
            let has_intervals = curves.iter().any(fit_law_lines::shows_interval);
            let brackets = if has_intervals { "Brackets are 95 % intervals. " } else { "" };
            document
                .paragraphs([format!("{brackets}-v adds the statistical tests, the residuals and the other laws.")]);
        }
        document
    }

    fn json(&self) -> Value {
        self.to_json().into()
    }

    fn csv(&self) -> String {
        let curves = self.curves();
        let mut table = match &curves[..] {
            [only] => self.fit.points_table(only),
            _ => self.combined_points_table(&curves),
        };
        let mut flags = Vec::new();
        for curve in &curves {
            let advised = curve.advised.map(|advised| advised.index);
            let indices = 0..curve.study.sample.points.len();
            flags.extend(indices.map(|index| Cell::text((advised == Some(index)).to_string())));
        }
        table.push_column(Column::text("advised", "advised"), flags);
        for curve in &curves {
            add_predicted_rows(&mut table, curve, self.predicted_sizes(curve));
        }
        without_escapes(&table.to_csv())
    }
}

/// Returns the sentence on the shape of a curve, and the lines on its laws. `x` names its sizes.
pub(in crate::report) fn lines_of_study(study: &Study, x: &str) -> (String, Vec<(&'static str, String)>) {
    let curve = CurveView { label: "", study, context: None, advised: None };
    let words = words_on_series(study, x);
    let lines = fit_law_lines::lines(&curve, &words).into_iter().map(|(label, text)| (label, text.join(" ")));
    (words.shape(&curve), lines.collect())
}

/// Returns the laws and the verdict of a curve, with the keys of `brooks fit`.
pub(in crate::report) fn json_of_study(study: &Study, x: &str) -> Value {
    study_json(&CurveView { label: "", study, context: None, advised: None }, &words_on_series(study, x)).into()
}

fn words_on_series<'a>(study: &Study, x: &'a str) -> VerdictWords<'a> {
    VerdictWords { x, y: if study.sample.kind == MeasurementKind::Time { "seconds" } else { "throughput" } }
}

fn shows_statistics(detail: Detail) -> bool {
    detail.is_verbose || detail.is_page()
}

/// Only a page needs captions, because it has no empty lines to set its tables apart.
fn caption(text: &str, detail: Detail) -> &str {
    if detail.is_page() { text } else { "" }
}

/// Adds the parameters of all laws, the tests between them, and the methods.
fn add_statistics(document: &mut Document, curve: &CurveView<'_>, detail: Detail) {
    document.captioned_table(caption("Parameters", detail), parameter_table(curve.study), TableFit::Whole).gap();
    document.paragraphs(curve.evidence().map(|evidence| sentence(&confidence_for_text(&evidence))));
    document.paragraphs([sentence(&methods(curve.study))]).gap();
}

/// Returns the page of a fit with the picture of its curves.
pub(crate) fn page(report: &dyn Report, title: &str, picture: Option<String>) -> Document {
    let pictures = Vec::from_iter(picture.map(|picture| ("Measurements and laws".to_owned(), picture)));
    let mut page = Document::titled(title);
    page.append(report.document(Detail::PAGE));
    page.illustrated(&pictures)
}

/// Thins out the table of a curve's points to `room` rows: evenly spaced sizes, and the advised size.
fn thin_out(points: &mut Table, curve: &CurveView<'_>, room: usize) {
    // One row is reserved for the advised size. The others run from the first size to the last.
    let last_row = points.rows().len() - 1;
    let spaced_rows = room - 1;
    let mut kept: Vec<usize> = (0..spaced_rows).map(|index| index * last_row / (spaced_rows - 1)).collect();
    if let Some(advised) = curve.advised
        && !kept.contains(&advised.index)
    {
        kept.push(advised.index);
    }
    points.thin_out(room, &kept);
}

/// Removes the characters that a terminal would act on instead of showing them, except line breaks. Names come from the
/// user's table, so they may contain such characters.
fn without_escapes(csv: &str) -> String {
    let is_control_character = crate::problem::is_obeyed;
    csv.replace(|c| c != '\n' && is_control_character(c), "")
}

//! Reports how tokens and messages grow with the team size.
//!
//! Each curve is fitted by a power of the size. If no power fits, the report gives the exponents between sizes instead.

use serde_json::{Value, json};

use crate::experiment::growth::{Growth, GrowthCurve};
use crate::problem::one_line;
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::render::chart::axis::{AxisRange, AxisUnit, ChartAxis};
use crate::report::render::chart::panel_chart::{ChartLine, ChartMark, ChartPanel, PanelChart, Stroke};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::{VERSION, footer_without_seed, listed, with_header};

/// The maximum number of curves that the headline describes in a sentence each.
const MAX_SENTENCES: usize = 4;
/// A step is a pair of consecutive team sizes. If a curve has more steps than this, a sentence lists only two of them.
const MAX_STEPS: usize = 4;
const MAX_DRAWN_CURVES: usize = 12;
/// The factors by which the axes extend beyond the data at both ends.
const X_MARGIN: f64 = 1.1;
const Y_MARGIN: f64 = 1.4;

pub(crate) struct GrowthReport<'a> {
    pub(crate) growth: &'a Growth,
    /// Team sizes to predict.
    pub(crate) predict: &'a [f64],
    pub(crate) command: &'a str,
}

/// Names a curve by its measured column and its label, such as `tokens of peers`.
fn name(curve: &GrowthCurve) -> String {
    let name = if curve.label.is_empty() { curve.y.clone() } else { format!("{} of {}", curve.y, curve.label) };
    one_line(&name).into_owned()
}

impl GrowthReport<'_> {
    /// Describes how a curve grows: its exponent if a power fits, and otherwise the exponents between sizes.
    fn sentence(&self, curve: &GrowthCurve) -> String {
        let x = one_line(&self.growth.x);
        let law = &curve.law;
        if law.fits() {
            let exponent = law.exponent;
            let doubled = number::significant(law.doubling());
            return format!(
                "{}: grows as {x}^{:.2} (95 % interval {:.2} to {:.2}), so twice the team takes {doubled} times as much.",
                name(curve),
                exponent.estimate,
                exponent.low,
                exponent.high
            );
        }

        let mut steps = law.steps();
        if steps.len() > MAX_STEPS {
            // Keep only the first and the last pair of sizes.
            steps.drain(1..steps.len() - 1);
        }
        let steps: Vec<String> = steps
            .iter()
            .map(|&(from, to, exponent)| format!("{exponent:.2} from {} to {}", number::plain(from), number::plain(to)))
            .collect();
        format!("{}: no power of {x} fits. The exponent is {}.", name(curve), listed(&steps))
    }

    /// Returns a sentence per curve. With many curves, it returns a summary, and sentences for a few curves that no
    /// power fits.
    fn headline(&self) -> Vec<String> {
        let curves = &self.growth.curves;
        if curves.len() <= MAX_SENTENCES {
            return curves.iter().map(|curve| self.sentence(curve)).collect();
        }

        let mut exponents: Vec<f64> =
            curves.iter().filter(|curve| curve.law.fits()).map(|curve| curve.law.exponent.estimate).collect();
        exponents.sort_by(f64::total_cmp);
        let range = match (exponents.first(), exponents.last()) {
            (Some(low), Some(high)) => format!(", with exponents from {low:.2} to {high:.2}"),
            _ => String::new(),
        };

        let summary = format!(
            "{} of {} curves grow as a power of {}{range}.",
            exponents.len(),
            curves.len(),
            one_line(&self.growth.x)
        );
        let without_power = curves.iter().filter(|curve| !curve.law.fits()).take(MAX_SENTENCES);
        [summary].into_iter().chain(without_power.map(|curve| self.sentence(curve))).collect()
    }

    fn table(&self) -> Table {
        let mut columns = vec![Column::text("curve", "curve"), Column::text("y", "figure")];
        let numbers = [("runs", "runs"), ("exponent", "exponent"), ("ci95_low", "95 % from"), ("ci95_high", "to")];
        columns.extend(numbers.map(|(key, title)| Column::number(key, title)));
        columns.extend([Column::number("lack_of_fit_p", "lack of fit, p"), Column::text("verdict", "verdict")]);
        columns.extend(self.predict.iter().map(|n| Column::number(&format!("at_{n}"), &format!("at {n} [95 %]"))));
        let mut table = Table::new(columns);

        for curve @ GrowthCurve { y, label, law } in &self.growth.curves {
            let mut row = vec![Cell::text(label), Cell::text(y), Cell::count(law.runs as u64)];
            let exponents = [law.exponent.estimate, law.exponent.low, law.exponent.high];
            row.extend(exponents.map(|exponent| Cell::number(exponent, format!("{exponent:.2}"))));
            row.push(Cell::shown(law.lack_of_fit, number::p_value));
            row.push(Cell::text(if law.fits() { "power" } else { "no power fits" }));
            row.extend(self.predict.iter().map(|&n| prediction_cell(curve, n)));
            table.push(row);
        }
        table
    }

    /// Draws the curves on logarithmic axes, where a power is a straight line.
    pub(crate) fn to_svg(&self) -> String {
        self.panel_chart().to_svg(true).unwrap_or_default()
    }

    /// States the exponent of a single curve, or the range of several.
    fn chart_title(&self, measures: &str) -> String {
        let topic = format!("Growth of {measures} with {}", self.growth.x);
        match &self.growth.curves[..] {
            [curve] if curve.law.fits() => {
                let exponent = curve.law.exponent;
                let interval = format!("95 % interval {:.2} to {:.2}", exponent.low, exponent.high);
                format!("{topic}: the exponent is {:.2} ({interval})", exponent.estimate)
            }
            [_] => format!("{topic}: no power fits"),
            curves if curves.iter().all(|curve| curve.law.fits()) => {
                let exponents = curves.iter().map(|curve| curve.law.exponent.estimate);
                let lowest = exponents.clone().fold(f64::INFINITY, f64::min);
                format!("{topic}: the exponents range from {lowest:.2} to {:.2}", exponents.fold(lowest, f64::max))
            }
            _ => format!("{topic}: not every curve follows a power"),
        }
    }

    fn panel_chart(&self) -> PanelChart {
        let curves = &self.growth.curves[..self.growth.curves.len().min(MAX_DRAWN_CURVES)];
        let means: Vec<(f64, f64)> = curves.iter().flat_map(|curve| &curve.law.means).copied().collect();
        let x_range = log_range(means.iter().map(|&(x, _)| x), X_MARGIN);
        let y_range = log_range(means.iter().map(|&(_, y)| y), Y_MARGIN);

        let mut measures: Vec<&str> = curves.iter().map(|curve| curve.y.as_str()).collect();
        measures.dedup();
        let runs = number::count(curves.iter().map(|curve| curve.law.runs as u64).sum());
        let mut chart = ChartPanel {
            title: self.chart_title(&listed(&measures)),
            subtitle: format!(
                "{runs} measurements. Symbols are geometric means. Dotted lines are fitted powers, with their 95 % \
                 intervals shaded. brooks\u{a0}{VERSION}."
            ),
            x: ChartAxis::chosen(&self.growth.x, AxisUnit::Whole).within(x_range),
            y: ChartAxis::new(listed(&measures), number::plain).within(y_range),
            ..ChartPanel::default()
        };

        for (style, curve) in curves.iter().enumerate() {
            // If the chart shows only one measure, the axis names it, and the label is enough.
            let label = if measures.len() > 1 || curve.label.is_empty() { name(curve) } else { curve.label.clone() };
            draw_curve(&mut chart, curve, &label, style);
        }
        chart.alone()
    }
}

/// Returns the predicted value at size `n` with its interval. There is no prediction unless a power fits the curve.
fn prediction_cell(curve: &GrowthCurve, n: f64) -> Cell {
    let prediction = curve.law.fits().then(|| curve.law.at(n));
    Cell::optional(prediction, |prediction| {
        let [value, low, high] = [prediction.estimate, prediction.low, prediction.high].map(number::significant);
        Cell::number(prediction.estimate, format!("{value} [{low}, {high}]"))
    })
}

/// Adds the means of a curve to a chart, with the fitted power as a line. If no power fits, the means are joined.
fn draw_curve(chart: &mut ChartPanel, curve: &GrowthCurve, label: &str, style: usize) {
    let law = &curve.law;
    let name = if law.fits() {
        format!("{label}: exponent {:.2}", law.exponent.estimate)
    } else {
        format!("{label}: no power")
    };
    let marks = law.means.iter().map(|&(x, y)| ChartMark {
        x,
        y,
        title: format!("{label}: {} at {x}", number::plain(y)),
        ..ChartMark::default()
    });
    let stroke = if law.fits() { Stroke::Dots } else { Stroke::Solid };
    chart.lines.push(ChartLine::series(name, style, stroke, marks.collect()));

    if law.fits() {
        let points = law.means.iter().map(|&(n, _)| (n, law.at(n).estimate)).collect();
        let ribbon = law.means.iter().map(|&(n, _)| (n, law.at(n).high, law.at(n).low)).collect();
        chart.lines.push(ChartLine { ribbon, ..ChartLine::new("", Stroke::Fitted, points).styled(style) });
    }
}

/// Returns a logarithmic range that extends beyond the `values` by the factor `margin` at both ends.
fn log_range(values: impl Iterator<Item = f64> + Clone, margin: f64) -> AxisRange {
    let low = values.clone().fold(f64::INFINITY, f64::min);
    let high = values.fold(0.0, f64::max);
    AxisRange { low: low / margin, high: high * margin, is_log: true }
}

impl Report for GrowthReport<'_> {
    fn document(&self, detail: Detail) -> Document {
        let mut document = Document::titled(format!("Growth with {}", self.growth.x));
        document.wrapped_headline(self.headline());
        if detail.is_page() {
            document.figure("Growth", &self.panel_chart().to_html());
        }

        let mut table = self.table();
        table.retain(|_, cells| cells.iter().any(|cell| !cell.shown.is_empty()));
        // The test for lack of fit is impossible for three sizes without repeated runs.
        let is_untested = self.growth.curves.iter().any(|curve| curve.law.lack_of_fit.is_none());
        document.gap().table(table, TableFit::Wrap).gap();
        document.paragraphs(["The exponent is the least-squares slope on logarithmic axes."]);
        if is_untested {
            document.paragraphs(["Three single runs cannot show whether a power fits; repeat them."]);
        }
        document.footer(&footer_without_seed(self.command));
        document
    }

    fn json(&self) -> Value {
        with_header(None, self.command, json!({ "x": self.growth.x, "powers": self.table().to_json() }))
    }

    fn csv(&self) -> String {
        self.table().to_csv()
    }
}

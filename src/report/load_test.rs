//! The server that fits a load test, as a setting to paste.

use serde_json::{Value, json};

use crate::experiment::load_test::ServerCurve;
use crate::problem::{one_line, plural};
use crate::report::document::{Detail, Document, Report, TableFit};
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::panel_chart::{ChartLine, ChartMark, ChartPanel, PanelChart, Stroke};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::point_grid::with_bars;
use crate::report::{footer_without_seed, with_header};
use crate::scenario::servers_text;
use crate::team::ServerSpec;

/// The maximum number of runs on a screen.
const MOST_ROWS: usize = 16;
/// The maximum number of curves in the chart.
const MOST_DRAWN: usize = 8;
/// The maximum number of setups on a screen.
const MOST_SETUPS: usize = 6;
/// The number of line segments of a fitted curve.
const SEGMENTS: u32 = 200;

pub(crate) struct LoadTestReport<'a> {
    pub(crate) curves: &'a [ServerCurve],
    /// Concurrencies to predict.
    pub(crate) predict: &'a [f64],
    pub(crate) command: &'a str,
}

fn name(curve: &ServerCurve) -> String {
    let run = &curve.runs[0];
    let model = curve.runs[0].model.as_deref().unwrap_or("the model");
    let setup = if run.setup.is_empty() { String::new() } else { format!(" ({})", one_line(&run.setup)) };
    format!("{}{setup}, {:.0} tokens in and {:.0} out", one_line(model), run.tokens[0], run.tokens[1])
}

fn setting(curve: &ServerCurve) -> String {
    format!("servers: {}", servers_text(&[ServerSpec { model: None, server: curve.server }]))
}

fn rounded(value: f64) -> String {
    number::plain((value * 10.0).round() / 10.0)
}

impl LoadTestReport<'_> {
    /// Returns the reasons not to trust the fit of a curve, or a prediction from it.
    fn warnings(&self, curve: &ServerCurve) -> Vec<String> {
        let mut warnings = Vec::new();

        if let Some((miss, at)) = curve.poor_fit() {
            let miss = number::percent(miss);
            let at = rounded(at);
            warnings.push(format!(
                "The fit is poor: it is {miss} off at a concurrency of {at}. Fit only the runs of one setup near your load."
            ));
        }

        if let Some(lowest) = curve.high_start() {
            warnings.push(format!(
                "No concurrency below {} was measured, so the contention is uncertain. Add a run at 1.",
                rounded(lowest)
            ));
        }

        let beyond = self.predict.iter().copied().filter(|&concurrency| concurrency > curve.reach());
        if let Some(first) = beyond.reduce(f64::min) {
            let highest = rounded(curve.highest());
            warnings.push(format!(
                "Predictions from {first} on go beyond twice the measured concurrency of {highest}, and are not reliable."
            ));
        }
        warnings
    }

    fn headline(&self) -> Vec<String> {
        let [curve] = self.curves else {
            return vec![format!(
                "The load tests cover {} setups. Use the setting of the one that is most like your calls.",
                self.curves.len()
            )];
        };

        let highest = curve.highest();
        let server = curve.server;
        let slots =
            server.slots.map_or(String::new(), |slots| format!(" Requests beyond about {slots} wait for a slot."));
        let gain = format!(
            "With {} requests at once, the server does {} times the work of one at a time, and each takes {} times as long.{slots}",
            rounded(highest),
            rounded(server.speedup(highest)),
            rounded(highest / server.speedup(highest)),
        );
        vec![gain]
    }

    fn settings(curves: &[ServerCurve]) -> Table {
        let columns = [Column::text("curve", "setup"), Column::text("setting", "setting")];
        let mut table = Table::new(columns.into_iter().chain([Column::number("up_to", "holds up to")]).collect());
        for curve in curves {
            let reach = Cell::count(curve.reach().round() as u64);
            table.push(vec![Cell::text(name(curve)), Cell::text(setting(curve)), reach]);
        }
        table
    }

    /// Returns the runs and the predictions of some curves.
    fn points(&self, curves: &[ServerCurve]) -> Table {
        let numbers = [
            ("concurrency", "concurrency"),
            ("measured_ms_per_token", "measured ms/token"),
            ("fitted_ms_per_token", "fitted"),
            ("fitted_tokens_per_s", "tokens/s"),
            ("speedup", "speedup"),
        ];
        let mut columns = vec![Column::text("curve", "setup")];
        columns.extend(numbers.map(|(key, title)| Column::number(key, title)));
        columns.extend([Column::text("basis", "basis"), Column::text("setting", "setting")]);
        let mut table = Table::new(columns);

        for curve in curves {
            let measured = curve.runs.iter().map(|run| (run.concurrency, Some(run.seconds_per_token)));
            for (concurrency, seconds) in measured.chain(self.predict.iter().map(|&concurrency| (concurrency, None))) {
                let fitted = curve.seconds_per_token(concurrency);
                let basis = match seconds {
                    Some(_) => "measured",
                    None if concurrency > curve.reach() => "extrapolated",
                    None => "predicted",
                };
                table.push(vec![
                    Cell::text(name(curve)),
                    Cell::number(concurrency, rounded(concurrency)),
                    Cell::shown(seconds.map(|seconds| 1e3 * seconds), number::significant),
                    Cell::shown(Some(1e3 * fitted), number::significant),
                    Cell::shown(Some(concurrency / fitted), number::significant),
                    Cell::speedup(Some(curve.server.speedup(concurrency))),
                    Cell::text(basis),
                    Cell::text(setting(curve)),
                ]);
            }
        }
        table
    }

    pub(crate) fn to_svg(&self) -> String {
        self.panel_chart().to_svg(true).unwrap_or_default()
    }

    fn panel_chart(&self) -> PanelChart {
        let mut chart = ChartPanel {
            title: "Throughput by concurrency".to_owned(),
            subtitle: "Marks are runs of the load test. Lines are the fitted servers.".to_owned(),
            x: ChartAxis::chosen("concurrency", AxisUnit::Whole),
            y: ChartAxis::new("output tokens per second".to_owned(), number::plain),
            ..ChartPanel::default()
        };

        for (style, curve) in self.curves.iter().take(MOST_DRAWN).enumerate() {
            let marks = curve.runs.iter().map(|run| {
                let x = run.concurrency;
                let y = run.concurrency / run.seconds_per_token;
                ChartMark { x, y, title: format!("{}: {}", rounded(x), number::significant(y)), ..ChartMark::default() }
            });
            chart.lines.push(ChartLine::series(name(curve), style, Stroke::Dots, marks.collect()));

            // The steps grow quadratically, so the line is finest at low concurrency.
            let lowest = curve.runs[0].concurrency;
            let steps = (0..=SEGMENTS).map(|step| {
                lowest + (curve.highest() - lowest) * f64::from(step * step) / f64::from(SEGMENTS * SEGMENTS)
            });
            let points = steps.map(|x| (x, x / curve.seconds_per_token(x))).collect();
            chart.lines.push(ChartLine::new("", Stroke::Fitted, points).styled(style));
        }
        chart.alone()
    }
}

impl Report for LoadTestReport<'_> {
    fn document(&self, detail: Detail) -> Document {
        let title = if let [curve] = self.curves { name(curve) } else { "Load test".to_owned() };
        let mut document = Document::titled(title);
        document.wrapped_headline(self.headline()).gap();
        if let [curve] = self.curves {
            document.paragraphs([format!("Read {} of {}.", plural(curve.runs.len(), "run"), name(curve))]).gap();
        }
        if detail.is_page() {
            document.figure("Throughput", &self.panel_chart().to_html());
        }

        let mut points = self.points(self.curves);
        let is_single = self.curves.len() == 1;
        points.retain(|column, _| match column.key.as_str() {
            "setting" => false,
            "curve" => !is_single,
            "basis" => !self.predict.is_empty(),
            _ => true,
        });
        let shown = if detail.is_screen() && self.predict.is_empty() {
            &self.curves[..self.curves.len().min(MOST_SETUPS)]
        } else {
            self.curves
        };

        if !is_single {
            document.table(Self::settings(shown), TableFit::Wrap).gap();
        }
        if shown.len() < self.curves.len() {
            document.line(format!("-v shows all {} setups and their runs.", self.curves.len()));
        } else if points.rows().len() <= MOST_ROWS || !self.predict.is_empty() || detail.is_verbose || detail.is_page()
        {
            document.table(with_bars(points, "speedup", detail), TableFit::Wrap).gap();
        } else {
            document.line(format!("-v shows the {} runs.", points.rows().len()));
        }

        for curve in shown {
            let prefix = if is_single { String::new() } else { format!("{}: ", name(curve)) };
            document.paragraphs(self.warnings(curve).iter().map(|warning| format!("{prefix}{warning}")));
        }
        let scope = match self.curves {
            [curve] => format!("such calls up to a concurrency of {:.0}", curve.reach()),
            _ => "calls of about that length".to_owned(),
        };
        document.paragraphs([format!(
            "Paste the setting into a scenario, or pass it with --set 'servers=[..]'. It holds for {scope}."
        )]);
        if let [curve] = self.curves {
            document.line(setting(curve));
        }
        document.end_section().footer(&footer_without_seed(self.command));
        document
    }

    fn json(&self) -> Value {
        let servers = self.curves.iter().map(|curve| {
            json!({
                "model": curve.runs[0].model, "setup": curve.runs[0].setup, "input_tokens": curve.runs[0].tokens[0],
                "output_tokens": curve.runs[0].tokens[1], "slots": curve.server.slots,
                "contention": curve.server.contention, "setting": setting(curve), "holds_up_to": curve.reach(),
                "largest_error": curve.worst_miss().0, "warnings": self.warnings(curve),
                "points": self.points(std::slice::from_ref(curve)).to_json(),
            })
        });
        with_header(None, self.command, json!({ "servers": servers.collect::<Vec<_>>() }))
    }

    fn csv(&self) -> String {
        self.points(self.curves).to_csv()
    }
}

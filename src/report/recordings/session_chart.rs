//! The chart of a recorded session: the recorded run as a filled symbol, and the guesses for other teams as hollow
//! ones.

use crate::experiment::PointResult;
use crate::experiment::summary::SweepSummary;
use crate::problem::plural;
use crate::record::MAKESPAN_KEY;
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::caption::{Caption, CaptionPriority};
use crate::report::render::chart::panel_chart::{ChartLine, ChartMark, ChartPanel, PanelChart, Stroke};
use crate::report::render::chart::style::for_architecture;
use crate::report::render::number;
use crate::report::sweeps::charts::caption;
use crate::report::sweeps::charts::outcome_panels::has_varying_cost;
use crate::report::sweeps::sweep_answer::{StyledCurve, SweepAnswer};
use crate::report::wording::outcome::between;

/// What the recording itself shows. A metric is `None` if it is unknown, or cannot be compared with the simulation.
#[derive(Default)]
pub(crate) struct RecordedTeam<'a> {
    pub(crate) agents: u32,
    pub(crate) architecture: Option<&'a str>,
    pub(crate) seconds: Option<f64>,
    pub(crate) tokens: Option<f64>,
    pub(crate) cost: Option<f64>,
}

/// Draws the time and the spending by team size; `None` unless the sweep has curves over team sizes. The caption starts
/// with the `subject`, and the `caveats` follow its key.
pub(crate) fn build(
    answer: &SweepAnswer<'_>,
    recorded: &RecordedTeam<'_>,
    subject: Vec<String>,
    caveats: Vec<String>,
) -> Option<PanelChart> {
    let curves = answer.curves_by_size()?;
    let rows = &answer.sweep().rows;
    let guesses = Guesses { rows, summary: answer.summary(), curves: &curves, recorded };

    let times =
        guesses.panel("Time", ChartAxis::time("time of a run"), recorded.seconds, |row| mean(row, MAKESPAN_KEY))?;
    let cost = guesses.panel("Cost", ChartAxis::money("cost per run"), recorded.cost, |row| mean(row, "cost"));
    let tokens = guesses.panel("Tokens", ChartAxis::tokens("tokens per run"), recorded.tokens, |row| {
        Some(mean(row, "input_tokens")? + mean(row, "output_tokens")?)
    });

    let mut caption = Caption::default();
    caption.add(CaptionPriority::Main, subject);
    caption.add(CaptionPriority::Required, ["Hollow symbols are guesses.".to_owned()]);
    caption.add(CaptionPriority::Required, caption::runs(answer.summary(), 0..rows.len()));
    caption.add(CaptionPriority::Required, answer.omitted_curves());
    caption.add(CaptionPriority::Required, caveats);
    caption.add(CaptionPriority::Required, [caption::source(answer.sweep().seed)]);

    let title = title(&times, recorded)?;
    let panels = match cost.or(tokens).filter(has_varying_cost) {
        Some(spending) => vec![times, spending],
        None => vec![ChartPanel { title: String::new(), ..times }],
    };
    Some(PanelChart { title, panels, caption })
}

fn mean(row: &PointResult, metric: &str) -> Option<f64> {
    Some(row.metric(metric)?.mean)
}

/// Returns "3 agents took 20.2 s; from this one run, the best guess for 8 agents is 12.0 s".
fn title(times: &ChartPanel, recorded: &RecordedTeam<'_>) -> Option<String> {
    let guesses = times.lines.iter().filter(|line| line.stroke == Stroke::Guess).flat_map(|line| &line.marks);
    let sizes = guesses.clone().map(|mark| mark.x as u32);
    let largest = sizes.filter(|&agents| agents != recorded.agents).max()?;
    let seconds = guesses.filter(|mark| mark.x as u32 == largest).map(|mark| mark.y);
    let guess = between(seconds.clone().reduce(f64::min)?, seconds.reduce(f64::max)?, number::seconds);

    let opening = match recorded.seconds {
        Some(seconds) => {
            format!("{} took {}; from this one run", plural(recorded.agents, "agent"), number::seconds(seconds))
        }
        None => "From one recorded run".to_owned(),
    };
    Some(format!("{opening}, the best guess for {} is {guess}", plural(largest, "agent")))
}

struct Guesses<'a> {
    rows: &'a [PointResult],
    summary: &'a SweepSummary,
    curves: &'a [StyledCurve<'a>],
    recorded: &'a RecordedTeam<'a>,
}

impl Guesses<'_> {
    /// Draws one metric of every team, and its `recorded` value. Returns `None` if the metric is zero everywhere.
    fn panel(
        &self,
        title: &str,
        y: ChartAxis,
        recorded: Option<f64>,
        value: fn(&PointResult) -> Option<f64>,
    ) -> Option<ChartPanel> {
        let mut lines = Vec::new();
        for curve in self.curves {
            let rows = curve.rows.iter().map(|&row| &self.rows[row]);
            let points: Vec<(f64, f64)> = rows.filter_map(|row| Some((row.agents.into(), value(row)?))).collect();
            let label = match points.last() {
                Some(&(_, last)) if self.curves.len() == 1 => format!("guess {}", y.label(last)),
                _ => curve.label.clone(),
            };
            let verdict = curve.rows.iter().find_map(|&row| self.summary.verdicts.of_row(row));
            let curves = Vec::from_iter(verdict.map(|verdict| verdict.id));
            lines.push(ChartLine { curves, ..ChartLine::new(label, Stroke::Guess, points).styled(curve.style) });
        }
        if lines.iter().flat_map(|line| &line.marks).all(|mark| mark.y <= 0.0) {
            return None;
        }

        if let Some(value) = recorded {
            let mark =
                ChartMark { label: "recorded".to_owned(), ..ChartMark::at((self.recorded.agents.into(), value)) };
            let is_simulated = |name: &&str| self.rows.iter().any(|row| row.architecture == *name);
            let style = self.recorded.architecture.filter(is_simulated).map_or(self.curves[0].style, for_architecture);
            lines.push(ChartLine::series("", style, Stroke::Dots, vec![mark]));
        }
        let x = ChartAxis::chosen("agents", AxisUnit::Whole);
        Some(ChartPanel { title: title.to_owned(), x, y, lines, ..ChartPanel::default() })
    }
}

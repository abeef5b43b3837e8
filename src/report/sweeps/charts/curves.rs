//! The curves of one kind of work in a chart: which are drawn, and the name, colour and symbol of each.

use crate::engine::ROUNDING_ERROR;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::highlights::LawCurves;
use crate::experiment::summary::shown_curve::{ShownCurve, ShownTeam};
use crate::experiment::summary::verdict::LawVerdict;
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::panel_chart::{ChartLine, ChartMark, ChartPanel, Stroke};
use crate::report::render::chart::style::{STYLES, crossed, for_architecture, for_curves, for_value};
use crate::report::sweeps::charts::guides;
use crate::report::sweeps::charts::measurements::{MeasuredTeam, Measurements};
use crate::report::wording::conditions;
use crate::report::wording::findings::FindingWords;
use crate::report::wording::job::unusual_baseline;
use crate::report::wording::terms::Terms;

/// More curves than this would only form a grey band.
const MOST_CURVES: usize = 60;
/// Among too many curves to name them all, this many are named.
const MOST_HIGHLIGHTED: usize = 6;
/// An axis with up to this many values can have a panel for each, if the other axis has at most `MOST_IN_PANEL`.
const MOST_PANELS: usize = 4;
const MOST_IN_PANEL: usize = 5;

pub(super) struct DrawnCurves<'a> {
    pub(super) summary: &'a SweepSummary,
    pub(super) law: &'a LawCurves,
    pub(super) measured: Option<Measurements<'a>>,
    /// Every curve; empty if there is only one, or if they are too many to draw.
    pub(super) all: Vec<ShownCurve>,
    /// The index, among the axes of the curves, of the axis whose values each get a panel.
    pub(super) panel_axis: Option<usize>,
}

pub(super) fn finding_words(summary: &SweepSummary) -> FindingWords<'_> {
    FindingWords { summary, terms: Terms::of_summary(summary), advised: None }
}

/// Returns the row that identifies a curve.
pub(super) fn row_of(curve: &ShownCurve) -> usize {
    curve.largest().point
}

impl<'a> DrawnCurves<'a> {
    pub(super) fn new(
        summary: &'a SweepSummary,
        law: &'a LawCurves,
        measured: Option<Measurements<'a>>,
    ) -> DrawnCurves<'a> {
        let total: usize = summary.highlights.laws.iter().map(|law| law.curves).sum();
        if law.curves == 1 || total > MOST_CURVES {
            return DrawnCurves { summary, law, measured, all: Vec::new(), panel_axis: None };
        }
        let all = summary.all_curves(law.typical.is_scaled);
        let mut curves = DrawnCurves { summary, law, measured, all, panel_axis: None };
        curves.panel_axis = curves.choose_panel_axis();
        curves
    }

    /// Chooses the axis whose values each get a panel, if the curves differ on two short axes. That is an axis that
    /// changes only the costs; or the serial share, because a panel then has one law; or the shorter axis.
    fn choose_panel_axis(&self) -> Option<usize> {
        let axes = self.summary.curve_axes();
        if axes.len() != 2 || self.summary.highlights.laws.len() > 1 {
            return None;
        }

        let length = |axis: usize| axes[axis].values.len();
        let fitting =
            [1, 0].into_iter().filter(|&axis| length(axis) <= MOST_PANELS && length(1 - axis) <= MOST_IN_PANEL);
        // In a tie, the architectures stay together in each panel: their axis is the first.
        fitting.min_by_key(|&axis| {
            (!self.changes_only_costs(axis), axes[axis].name != conditions::PARALLEL_FRACTION, length(axis))
        })
    }

    /// Returns false if all curves that differ only on this axis take the same times.
    pub(super) fn changes_times(&self, axis: usize) -> bool {
        self.changes(axis, |team| self.summary.baseline_seconds(team.point) / team.speedup.estimate)
    }

    pub(super) fn changes_speedups(&self, axis: usize) -> bool {
        self.changes(axis, |team| team.speedup.estimate)
    }

    /// Returns true for an axis such as a price, unless the only costs are tokens that nobody stated.
    fn changes_only_costs(&self, axis: usize) -> bool {
        let has_costs = self.summary.states_tokens() || self.summary.parts.iter().any(|part| part.best.has_prices);
        has_costs && !self.changes_times(axis) && self.changes(axis, |team| team.cost.unwrap_or(0.0))
    }

    /// Returns false if all curves that differ only on this axis have the same `value` at each size.
    fn changes(&self, axis: usize, value: impl Fn(&ShownTeam) -> f64) -> bool {
        let mut seen: Vec<(Vec<&str>, &ShownCurve)> = Vec::new();
        for curve in &self.all {
            let mut values = self.summary.curve_values(row_of(curve));
            values.remove(axis);
            let Some((_, other)) = seen.iter().find(|(known, _)| *known == values) else {
                seen.push((values, curve));
                continue;
            };

            let mut pairs = curve.teams.iter().zip(&other.teams);
            let differs = pairs.any(|(a, b)| (value(a) - value(b)).abs() > ROUNDING_ERROR * value(a));
            if differs || curve.teams.len() != other.teams.len() {
                return true;
            }
        }
        // In a sampled sweep, no two curves may differ on this axis alone.
        seen.len() == self.all.len()
    }

    /// Returns true if the axis of the panels changes only the costs, so that one panel can show all speedups or times.
    pub(super) fn has_equal_panels(&self) -> bool {
        self.measured.is_none() && self.panel_axis.is_some_and(|axis| self.changes_only_costs(axis))
    }

    /// Returns the rows of the curves that may be drawn.
    pub(super) fn rows(&self) -> impl Iterator<Item = usize> {
        let falling = self.law.falling.iter().map(|(curve, _)| &**curve);
        let curves = self.all.iter().chain([&*self.law.typical]).chain(falling);
        curves.flat_map(|curve| &curve.teams).map(|team| team.point)
    }

    /// Returns the curves that have a name in some panel.
    pub(super) fn drawn(&self) -> impl Iterator<Item = &ShownCurve> {
        let named = self.all.iter().filter(|curve| self.is_named(curve));
        named.chain([&*self.law.typical])
    }

    /// Returns false for a curve that is only a grey line among many.
    pub(super) fn is_named(&self, curve: &ShownCurve) -> bool {
        self.named_beside(curve).iter().any(|other| row_of(other) == row_of(curve))
    }

    /// Returns the value of a curve on the axis of the panels, if there is such an axis.
    pub(super) fn panel_value(&self, curve: &ShownCurve) -> Option<&'a str> {
        Some(self.summary.curve_values(row_of(curve))[self.panel_axis?])
    }

    /// Returns the curves that have a name and a colour in the panel that compares `curve` with others.
    pub(super) fn named_beside(&self, curve: &ShownCurve) -> Vec<&ShownCurve> {
        if self.all.is_empty() {
            return vec![&self.law.typical];
        }

        let mut curves: Vec<&ShownCurve> = self.all.iter().collect();
        curves.retain(|other| self.panel_value(other) == self.panel_value(curve));
        let most = if self.summary.curve_axes().len() == 1 { STYLES } else { MOST_HIGHLIGHTED };
        if curves.len() > most {
            // The slowest curve shows the range, which the title states.
            let slowest =
                curves.iter().min_by(|a, b| a.largest().speedup.estimate.total_cmp(&b.largest().speedup.estimate));
            let mut rows = Vec::from_iter(slowest.map(|curve| row_of(curve)));
            rows.extend(self.law.compared.iter().take(MOST_HIGHLIGHTED - 1).map(|curve| row_of(curve)));
            curves.retain(|other| rows.contains(&row_of(other)));
        }
        curves
    }

    /// Returns the style of a curve, which is the same in every panel.
    fn style(&self, curve: &ShownCurve) -> usize {
        let named = self.named_beside(curve);
        let Some(index) = named.iter().position(|other| row_of(other) == row_of(curve)) else {
            return for_architecture(&curve.architecture);
        };

        let mut described = Vec::new();
        for other in named {
            let mut values = self.summary.curve_values(row_of(other));
            if let Some(axis) = self.panel_axis {
                values.remove(axis);
            }
            described.push((other.architecture.as_str(), values));
        }
        for_curves(&described)[index]
    }

    pub(super) fn settings(&self, curve: &ShownCurve) -> Vec<String> {
        self.summary.curve_settings(row_of(curve))
    }

    /// Returns the settings that a curve shares with all named curves of its panel, and its other settings.
    pub(super) fn shared_and_own_settings(&self, curve: &ShownCurve) -> (Vec<String>, Vec<String>) {
        let others: Vec<Vec<String>> = self.named_beside(curve).iter().map(|other| self.settings(other)).collect();
        self.settings(curve).into_iter().partition(|setting| others.iter().all(|other| other.contains(setting)))
    }

    /// Names a curve among the others of its panel.
    pub(super) fn label(&self, curve: &ShownCurve) -> String {
        let (shared, own) = self.shared_and_own_settings(curve);
        conditions::chart_label(if own.is_empty() { &shared } else { &own })
    }

    pub(super) fn verdict(&self, curve: &ShownCurve) -> Option<&'a LawVerdict> {
        self.summary.verdicts.of_row(row_of(curve))
    }

    /// Returns the law of a curve, its limit, and Gunther's lines.
    pub(super) fn guides(&self, curve: &ShownCurve) -> Vec<ChartLine> {
        self.verdict(curve).map_or_default(|verdict| guides::of_curve(&finding_words(self.summary), verdict))
    }

    /// Returns the line of Gunther's law that the screen quotes for a curve.
    pub(super) fn quoted_gunther(&self, curve: &ShownCurve) -> Option<ChartLine> {
        guides::quoted_gunther(&finding_words(self.summary), self.verdict(curve)?)
    }

    pub(super) fn is_limited_far_below_law(&self, curve: &ShownCurve) -> bool {
        self.verdict(curve).is_some_and(LawVerdict::is_limited_far_below_law)
    }

    /// Builds a line without a label through `marks`, in the style of a curve.
    pub(super) fn line_through(&self, curve: &ShownCurve, marks: Vec<ChartMark>) -> ChartLine {
        ChartLine::series("", self.style(curve), Stroke::Solid, marks)
    }

    /// Returns the mark of a team at the height `y`, with a ring if the team is advised and the simulation stands.
    pub(super) fn mark(&self, team: &ShownTeam, y: f64) -> ChartMark {
        let is_pale = self.summary.team_beyond_log(team.point).is_some();
        let is_ringed = team.is_advised && !self.is_contradicted();
        ChartMark { is_pale, is_ringed, ..ChartMark::at((team.agents.into(), y)) }
    }

    /// Builds the line of a curve's simulated speedups, with their intervals.
    pub(super) fn speedups(&self, curve: &ShownCurve, label: String) -> ChartLine {
        let marks = curve.teams.iter().map(|team| ChartMark {
            interval: team.has_interval.then(|| (team.speedup.low(), team.speedup.high())),
            ..self.mark(team, team.speedup.estimate)
        });
        let curves = Vec::from_iter(self.verdict(curve).map(|verdict| verdict.id));
        ChartLine { label, curves, ..self.line_through(curve, marks.collect()) }
    }

    pub(super) fn is_contradicted(&self) -> bool {
        self.measured.is_some_and(|measured| measured.is_contradiction)
    }

    pub(super) fn measured_teams(&self, curve: &ShownCurve) -> Vec<MeasuredTeam> {
        self.measured.map_or_default(|measured| measured.on_curve_of(row_of(curve)))
    }

    /// Returns the measured speedups of a curve as crosses, if it has any. Among several curves, they have its colour.
    pub(super) fn measurements(&self, curve: &ShownCurve) -> Option<ChartLine> {
        let teams = self.measured_teams(curve);
        let last = teams.last()?;
        let size = if last.agents == curve.largest().agents { String::new() } else { format!(" at {}", last.agents) };
        let label = format!("measured {}{size}", finding_words(self.summary).speedup(last.measured));
        let style = if self.all.is_empty() { for_value(0, 1) } else { self.style(curve) };
        let marks = teams
            .iter()
            .map(|team| ChartMark { interval: team.interval, ..ChartMark::at((team.agents.into(), team.measured)) });
        Some(ChartLine::series(label, crossed(style), Stroke::Dots, marks.collect()))
    }

    /// Returns a panel of speedups by size, without lines.
    pub(super) fn empty_panel(&self, title: &str) -> ChartPanel {
        let y_title = if self.summary.is_workflow {
            "speedup".to_owned()
        } else if self.law.typical.is_scaled {
            "work per hour (one agent = 1)".to_owned()
        } else {
            format!("speedup over {}", unusual_baseline(self.summary).unwrap_or("one agent"))
        };
        ChartPanel {
            title: title.to_owned(),
            x: ChartAxis::chosen(finding_words(self.summary).terms.sizes(), AxisUnit::Whole),
            y: ChartAxis::speedup(y_title),
            ..ChartPanel::default()
        }
    }
}

//! The panels that compare the curves of one kind of work: one panel for all, or one for each value of a condition.

use crate::engine::ROUNDING_ERROR;
use crate::experiment::summary::shown_curve::ShownCurve;
use crate::report::render::chart::axis::ChartAxis;
use crate::report::render::chart::panel_chart::{ChartLine, ChartMark, ChartPanel, Stroke};
use crate::report::render::chart::scaling::spread_short_times;
use crate::report::render::number;
use crate::report::sweeps::charts::curves::{DrawnCurves, row_of};
use crate::report::sweeps::charts::guides::TighterLimit;
use crate::report::wording::conditions::{self, PARALLEL_FRACTION};
use crate::report::wording::findings::laws::{bound_label, bound_line_name, bounding_law};

/// Curves have the same law if their parallel fractions differ by at most this much.
const SAME_FRACTION: f64 = 0.002;
/// With more laws than this in a panel, only the caption names them.
const MOST_LABELLED_LAWS: usize = 3;
/// In a panel of times with a law, a limit above this share of the law would only be a stub on its line.
const NEAR_LAW_SHARE: f64 = 0.9;

pub(super) struct Comparison<'a> {
    work: &'a DrawnCurves<'a>,
    /// The curves of each panel.
    groups: Vec<Vec<&'a ShownCurve>>,
    /// Speedups over different baselines do not show which curve is faster, so such curves are drawn as times.
    pub(super) shows_times: bool,
}

impl<'a> Comparison<'a> {
    /// Returns `None` if there is only one curve, or if there are too many.
    pub(super) fn new(work: &'a DrawnCurves<'a>) -> Option<Comparison<'a>> {
        let mut groups: Vec<Vec<&ShownCurve>> = Vec::new();
        for curve in &work.all {
            match groups.iter_mut().find(|group| work.panel_value(group[0]) == work.panel_value(curve)) {
                Some(group) => group.push(curve),
                None => groups.push(vec![curve]),
            }
        }
        if groups.is_empty() {
            return None;
        }

        let mut comparison = Comparison { work, groups, shows_times: false };
        if comparison.is_by_serial_share() {
            comparison.groups.sort_by(|a, b| b[0].parallel_fraction.total_cmp(&a[0].parallel_fraction));
        }
        let is_measured = work.all.iter().any(|curve| work.measurements(curve).is_some());
        comparison.shows_times = !is_measured && comparison.has_different_baselines();
        Some(comparison)
    }

    fn is_by_serial_share(&self) -> bool {
        self.work.panel_axis.is_some_and(|axis| self.work.summary.curve_axes()[axis].name == PARALLEL_FRACTION)
    }

    fn has_different_baselines(&self) -> bool {
        !self.work.law.typical.is_scaled && self.work.summary.baselines_differ(self.work.all.iter().map(row_of))
    }

    /// Returns true if all curves have the same speedups, as they do if only their prices differ.
    pub(super) fn has_equal_speedups(&self) -> bool {
        self.work.all.windows(2).all(|pair| {
            let mut teams = pair[0].teams.iter().zip(&pair[1].teams);
            teams.all(|(one, other)| (one.speedup.estimate - other.speedup.estimate).abs() <= ROUNDING_ERROR)
        })
    }

    /// Returns the highest number of different laws in one panel.
    pub(super) fn most_laws(&self) -> usize {
        self.groups.iter().map(|group| one_for_each_law(&self.work.named_beside(group[0])).len()).max().unwrap_or(0)
    }

    pub(super) fn panels(&self) -> Vec<ChartPanel> {
        let mut panels: Vec<ChartPanel> = self.groups.iter().map(|group| self.panel(group)).collect();
        if self.work.has_equal_panels() {
            self.keep_one(&mut panels);
        }
        if self.shows_times {
            spread_short_times(&mut panels);
        }
        panels
    }

    /// Replaces equal panels with one that stands for all of them.
    fn keep_one(&self, panels: &mut Vec<ChartPanel>) {
        for other in panels.split_off(1) {
            for (line, twin) in panels[0].lines.iter_mut().zip(other.lines) {
                line.curves.extend(twin.curves);
                for (mark, twin) in line.marks.iter_mut().zip(&twin.marks) {
                    mark.is_ringed |= twin.is_ringed;
                }
            }
        }

        let axes = self.work.summary.curve_axes();
        let name = conditions::chart_names(self.work.panel_axis.map(|axis| axes[axis].name.as_str()).into_iter());
        panels[0].title = format!("The same for each {name}");
    }

    /// Returns a curve of each value on the axis of the panels.
    pub(super) fn first_curves(&self) -> impl Iterator<Item = &'a ShownCurve> {
        self.groups.iter().map(|group| group[0])
    }

    /// Returns the sentences that the caption needs for these panels.
    pub(super) fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        if self.work.all.iter().any(|curve| curve.has_lead) && !self.work.law.typical.has_lead {
            notes.push("Sizes include any lead.".to_owned());
        }
        if self.shows_times {
            return notes;
        }

        if self.work.summary.has_different_baselines() {
            notes.push("Each curve's speedup is over its own baseline.".to_owned());
        }
        if self.most_laws() > MOST_LABELLED_LAWS {
            let law = bounding_law(self.work.law.typical.is_scaled);
            notes.push(format!("Dashes are {law} for the curve of the same colour."));
        }
        notes
    }

    fn panel(&self, group: &[&ShownCurve]) -> ChartPanel {
        let work = self.work;
        let named = work.named_beside(group[0]);
        let mut panel = work.empty_panel(&self.title(group[0]));
        if self.shows_times {
            panel.y = ChartAxis::time("mean time");
            panel.lines = self.shortest_times(&named);
            if work.panel_axis.is_some() {
                panel.lines.extend(self.fastest_law(&named));
            }
        } else {
            panel.lines = self.bounds(&named);
        }

        for curve in group {
            let line = self.line(curve);
            if work.is_named(curve) {
                panel.lines.push(ChartLine { label: work.label(curve), ..line });
                panel.lines.extend(work.measurements(curve));
            } else {
                let points = line.marks.iter().map(|mark| (mark.x, mark.y)).collect();
                panel.lines.push(ChartLine { curves: line.curves, ..ChartLine::new("", Stroke::Thin, points) });
            }
        }

        if named.len() < group.len() {
            panel.subtitle = format!("Grey: the other {} of {} curves", group.len() - named.len(), group.len());
            let (shared, _) = work.shared_and_own_settings(named[0]);
            if !shared.is_empty() {
                panel.subtitle = format!("In colour: {}. {}", conditions::chart_label(&shared), panel.subtitle);
            }
        }
        panel
    }

    fn title(&self, curve: &ShownCurve) -> String {
        let work = self.work;
        let axes = work.summary.curve_axes();
        match work.panel_axis.zip(work.panel_value(curve)) {
            Some((_, value)) if self.is_by_serial_share() => {
                format!("{} of the work is serial", conditions::value(PARALLEL_FRACTION, value))
            }
            Some(_) => format!("With {}", conditions::chart_label(&work.shared_and_own_settings(curve).0)),
            None => {
                let subject = match (self.shows_times, work.summary.parts.len() > 1, curve.is_scaled) {
                    (true, ..) => "Total time by",
                    (_, true, true) => "The growing job, by",
                    (_, true, false) => "The fixed job, by",
                    _ => "By",
                };
                format!("{subject} {}", conditions::chart_names(axes.iter().map(|axis| axis.name.as_str())))
            }
        }
    }

    fn line(&self, curve: &ShownCurve) -> ChartLine {
        let mut line = self.work.speedups(curve, String::new());
        if self.shows_times {
            for (mark, team) in line.marks.iter_mut().zip(&curve.teams) {
                let seconds = self.work.summary.baseline_seconds(team.point) / mark.y;
                let margin = seconds * self.work.summary.time_noise(team.point);
                let interval = team.has_interval.then_some((seconds - margin, seconds + margin));
                *mark = ChartMark { y: seconds, interval, ..mark.clone() };
            }
        }
        line
    }

    /// Returns the law that allows the shortest time among some curves. Its label names the curve, unless all share it.
    fn fastest_law(&self, curves: &[&ShownCurve]) -> Option<ChartLine> {
        let work = self.work;
        let time = |curve: &ShownCurve| work.summary.baseline_seconds(row_of(curve)) / curve.largest().law;
        let curve = curves.iter().copied().min_by(|a, b| time(a).total_cmp(&time(b)))?;

        let name = bound_line_name(work.verdict(curve)?);
        let has_several_laws =
            work.summary.baselines_differ(curves.iter().copied().map(row_of)) || self.most_laws() > 1;
        let scope = if has_several_laws { format!(" with {}", work.label(curve)) } else { String::new() };

        let alone = work.summary.baseline_seconds(row_of(curve));
        let points = curve.teams.iter().map(|team| (f64::from(team.agents), alone / team.law));
        let colour = if has_several_laws { work.line_through(curve, Vec::new()).colour } else { None };
        Some(ChartLine { colour, ..ChartLine::new(format!("{name}{scope}"), Stroke::Dashed, points.collect()) })
    }

    /// Returns the limits of some curves as times, unless they are too many to label.
    fn shortest_times(&self, curves: &[&ShownCurve]) -> Vec<ChartLine> {
        let mut lines: Vec<ChartLine> = Vec::new();
        for curve in curves {
            let limit = self.work.verdict(curve).and_then(TighterLimit::new);
            let line = self.work.guides(curve).into_iter().find(|line| line.stroke == Stroke::Limit);
            let Some((limit, line)) = limit.zip(line) else { continue };
            if self.work.panel_axis.is_some() && limit.speedup > NEAR_LAW_SHARE * curve.largest().law {
                continue;
            }

            let alone = self.work.summary.baseline_seconds(row_of(curve));
            let label = format!("{}: at least {}", bound_label(limit.kind), number::seconds(alone / limit.speedup));
            if lines.iter().all(|known| known.label != label) {
                let points = line.marks.iter().map(|mark| (mark.x, alone / mark.y));
                lines.push(ChartLine::new(label, Stroke::Limit, points.collect()));
            }
        }
        if lines.len() > MOST_LABELLED_LAWS { Vec::new() } else { lines }
    }

    /// Returns the laws of some curves, and a limit if it holds for all of them. Several laws have the colours of their
    /// curves.
    fn bounds(&self, curves: &[&ShownCurve]) -> Vec<ChartLine> {
        let guide = |curve, stroke| self.work.guides(curve).into_iter().find(|line| line.stroke == stroke);

        let mut lines = Vec::new();
        let examples = one_for_each_law(curves);
        for &curve in &examples {
            let Some(mut law) = guide(curve, Stroke::Dashed) else { continue };
            law.is_distant = curves.iter().all(|&other| self.work.is_limited_far_below_law(other));
            if examples.len() > 1 {
                law.colour = self.work.line_through(curve, Vec::new()).colour;
            }
            if examples.len() > MOST_LABELLED_LAWS {
                law.label.clear();
            }
            lines.push(law);
        }

        let limits: Option<Vec<ChartLine>> = curves.iter().map(|&curve| guide(curve, Stroke::Limit)).collect();
        if let Some([first, others @ ..]) = limits.as_deref()
            && others.iter().all(|other| other.label == first.label)
        {
            lines.push(first.clone());
        }
        lines
    }
}

/// Picks a curve for each serial share. It is the one with the highest law, because a lead lowers the law of its team.
fn one_for_each_law<'a>(curves: &[&'a ShownCurve]) -> Vec<&'a ShownCurve> {
    let mut by_law = curves.to_vec();
    by_law.sort_by(|a, b| b.largest().law.total_cmp(&a.largest().law));

    let mut examples: Vec<&ShownCurve> = Vec::new();
    for curve in by_law {
        if examples.iter().all(|known| (known.parallel_fraction - curve.parallel_fraction).abs() > SAME_FRACTION) {
            examples.push(curve);
        }
    }
    examples
}

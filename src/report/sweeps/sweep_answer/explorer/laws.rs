//! The laws of one curve: their lines on the chart, and their columns in the table of points.

use crate::experiment::summary::verdict::LawVerdict;
use crate::prediction::answer::VerdictBasis;
use crate::report::render::chart::axis::AxisRange;
use crate::report::render::chart::panel_chart::{ChartLine, Stroke};
use crate::report::sweeps::charts::guides;
use crate::report::sweeps::sweep_answer::explorer::data::{Guide, GuideKind, position};
use crate::report::wording::conditions::capitalised;
use crate::report::wording::findings::FindingWords;
use crate::report::wording::findings::laws::{drawn_fit, fit_label};

/// The laws that a curve was tested against, and its limit.
#[derive(Default)]
pub(super) struct CurveLaws {
    pub(super) lines: Vec<ChartLine>,
}

impl CurveLaws {
    /// The kinds that have a column, in the order of their columns.
    pub(super) const KINDS: [GuideKind; 3] = [GuideKind::Law, GuideKind::Fit, GuideKind::Prediction];

    pub(super) fn new(words: &FindingWords<'_>, curve: &LawVerdict, basis: VerdictBasis) -> CurveLaws {
        let mut lines = guides::of_curve(words, curve);
        // Gunther's law is fitted to the simulated speedups, so it would not lie on corrected ones.
        if basis == VerdictBasis::Corrected {
            lines.retain(|line| line.stroke.is_bound());
        }
        // The legend has room to say how close the fit is.
        if let Some((line, fit)) = lines.iter_mut().find(|line| line.stroke == Stroke::Fitted).zip(drawn_fit(curve)) {
            line.label = fit_label(fit);
        }
        CurveLaws { lines }
    }

    /// Returns the speedup that a law gives for one of the curve's team sizes.
    pub(super) fn speedup(&self, kind: GuideKind, agents: u32) -> Option<f64> {
        let marks = &self.lines.iter().find(|line| kind_of(line) == kind)?.marks;
        let index = marks.binary_search_by(|mark| mark.x.total_cmp(&f64::from(agents))).ok()?;
        Some(marks[index].y)
    }

    /// Places the lines on a chart with these ranges. `first_column` is the column of the first kind.
    pub(super) fn guides(&self, x: AxisRange, y: AxisRange, first_column: usize) -> Vec<Guide> {
        let mut guides = Vec::new();
        for mut line in self.lines.iter().cloned() {
            let kind = kind_of(&line);
            if line.stroke.is_bound() {
                line.end_at(y.high);
            } else {
                line.marks.retain(|mark| mark.y <= y.high);
            }

            let points = line.marks.iter().map(|mark| (position(x.share(mark.x)), position(y.share(mark.y))));
            let column = CurveLaws::KINDS.iter().position(|&other| other == kind).map(|index| first_column + index);
            guides.push(Guide { kind, label: capitalised(&line.label), column, points: points.collect() });
        }
        guides.retain(|guide| !guide.points.is_empty());
        guides
    }
}

fn kind_of(line: &ChartLine) -> GuideKind {
    match line.stroke {
        Stroke::Limit => GuideKind::Limit,
        Stroke::Fitted => GuideKind::Fit,
        Stroke::Diamonds => GuideKind::Prediction,
        _ => GuideKind::Law,
    }
}

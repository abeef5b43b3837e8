//! The laws of one curve: their lines on the chart, and their columns in the table of points.

use crate::experiment::summary::verdict::LawVerdict;
use crate::prediction::answer::VerdictBasis;
use crate::report::render::chart::axis::AxisScale;
use crate::report::sweeps::sweep_answer::explorer::data::{EDGE, Guide, GuideKind, Position, position};
use crate::report::wording::conditions::capitalised;
use crate::report::wording::findings::FindingWords;
use crate::report::wording::findings::laws::{bound_line_name, drawn_fit, fit_label};

/// Gunther's fit is evaluated this many times between two team sizes, unless the sizes are close together.
const FIT_STEPS: u32 = 4;
const MANY_SIZES: usize = 16;

/// The laws that a curve was tested against, in the order of their columns.
#[derive(Default)]
pub(super) struct CurveLaws {
    laws: Vec<Law>,
}

struct Law {
    kind: GuideKind,
    label: String,
    /// The team sizes with their speedups, ascending.
    points: Vec<(f64, f64)>,
}

impl CurveLaws {
    /// The kinds in the order of their columns.
    pub(super) const KINDS: [GuideKind; 3] = [GuideKind::Law, GuideKind::Fit, GuideKind::Prediction];

    pub(super) fn new(words: &FindingWords<'_>, curve: &LawVerdict, basis: VerdictBasis) -> CurveLaws {
        let bounds = curve.teams.iter().filter_map(|team| Some((f64::from(team.agents), team.law?)));
        let label = capitalised(bound_line_name(curve));
        let mut laws = vec![Law { kind: GuideKind::Law, label, points: bounds.collect() }];

        // Gunther's law is fitted to the simulated speedups, so it would not lie on corrected ones.
        if basis != VerdictBasis::Corrected {
            if let Some(fit) = drawn_fit(curve) {
                let points = fit_sizes(curve).into_iter().filter_map(|size| Some((size, fit.law.speedup(size)?)));
                laws.push(Law { kind: GuideKind::Fit, label: fit_label(fit), points: points.collect() });
            }
            if let Some(prediction) = curve.quoted_prediction() {
                let sizes = curve.teams.iter().map(|team| team.agents);
                let points = sizes.filter_map(|size| Some((f64::from(size), prediction.speedup(size)?)));
                let label = format!("Gunther's prediction from {}", words.fitted_sizes(prediction));
                laws.push(Law { kind: GuideKind::Prediction, label, points: points.collect() });
            }
        }

        laws.retain(|law| !law.points.is_empty());
        CurveLaws { laws }
    }

    /// Returns the speedup that a law gives for one of the curve's team sizes.
    pub(super) fn speedup(&self, kind: GuideKind, agents: u32) -> Option<f64> {
        let points = &self.laws.iter().find(|law| law.kind == kind)?.points;
        let index = points.binary_search_by(|(size, _)| size.total_cmp(&f64::from(agents))).ok()?;
        Some(points[index].1)
    }

    /// Returns the highest speedup of each law.
    pub(super) fn peaks(&self) -> impl Iterator<Item = f64> {
        self.laws.iter().map(|law| law.points.iter().map(|&(_, speedup)| speedup).fold(0.0, f64::max))
    }

    /// Places the laws on a chart that ends at the speedup `top`. `first_column` is the column of the first kind.
    pub(super) fn guides(&self, x: &AxisScale, top: f64, first_column: usize, show: fn(f64) -> String) -> Vec<Guide> {
        let mut guides = Vec::new();
        for law in &self.laws {
            let shares: Vec<(f64, f64)> = law.points.iter().map(|&(size, y)| (x.at(size), y / top)).collect();
            let points = match law.kind {
                GuideKind::Law | GuideKind::Fit => up_to_top_edge(&shares),
                GuideKind::Prediction => shares.iter().filter(|(_, y)| *y <= 1.0).map(|&share| place(share)).collect(),
            };

            let (size, speedup) = law.points[law.points.len() - 1];
            let label = match law.kind {
                GuideKind::Law if speedup > top => format!("{} reaches {} at {size}", law.label, show(speedup)),
                GuideKind::Law => format!("{} {}", law.label, show(speedup)),
                GuideKind::Fit | GuideKind::Prediction => law.label.clone(),
            };
            if !points.is_empty() {
                guides.push(Guide { kind: law.kind, label, column: first_column + law.kind as usize, points });
            }
        }
        guides
    }
}

/// Returns the team sizes of a curve, and a few values between them.
fn fit_sizes(curve: &LawVerdict) -> Vec<f64> {
    let steps = if curve.teams.len() < MANY_SIZES { FIT_STEPS } else { 1 };
    let mut sizes = Vec::new();
    for pair in curve.teams.windows(2) {
        let from = f64::from(pair[0].agents);
        let width = f64::from(pair[1].agents - pair[0].agents);
        sizes.extend((0..steps).map(|step| from + width * f64::from(step) / f64::from(steps)));
    }
    sizes.extend(curve.largest().map(|team| f64::from(team.agents)));
    sizes
}

fn place((x, y): (f64, f64)) -> (Position, Position) {
    (position(x), position(y))
}

/// Places a line, given in shares of the plot. It ends where it would leave the plot.
fn up_to_top_edge(shares: &[(f64, f64)]) -> Vec<(Position, Position)> {
    let inside = shares.iter().take_while(|(_, y)| *y <= 1.0).count();
    let mut points: Vec<(Position, Position)> = shares[..inside].iter().map(|&share| place(share)).collect();
    if let (Some(&(x0, y0)), Some(&(x1, y1))) = (shares[..inside].last(), shares.get(inside)) {
        points.push((position(x0 + (x1 - x0) * (1.0 - y0) / (y1 - y0)), EDGE));
    }
    points
}

//! The lines that are drawn beside a simulated curve: its law, a tighter limit, and Gunther's fit and predictions. The
//! chart and the explorer both take them from here.

use crate::experiment::summary::verdict::{BoundKind, GuntherLaw, GuntherPrediction, JudgedTeam, LawVerdict};
use crate::report::render::chart::axis::Point;
use crate::report::render::chart::panel_chart::{ChartLine, Stroke};
use crate::report::wording::findings::FindingWords;
use crate::report::wording::findings::laws::{allows, bound_label, bound_line_name, drawn_fit, reaches_law};

/// Gunther's fit is evaluated this many times between two team sizes, unless the sizes are many.
const FIT_STEPS: u32 = 4;
const MANY_SIZES: usize = 16;

/// A capacity or the critical path, if it allows the largest team less than the law does.
pub(super) struct TighterLimit<'a> {
    pub(super) kind: &'a BoundKind,
    pub(super) speedup: f64,
    /// True if the speedup is a bound on teams of any size. Otherwise the bound may rise with the team.
    is_level: bool,
}

impl TighterLimit<'_> {
    pub(super) fn new(curve: &LawVerdict) -> Option<TighterLimit<'_>> {
        let ceiling = curve.ceiling_below_law()?;
        let law = curve.largest()?.law?;
        let for_any_size = curve.approached_limit().filter(|limit| limit.kind == ceiling.kind);
        let level = for_any_size.map(|limit| limit.speedup.estimate).filter(|&level| level < law);
        Some(TighterLimit { kind: &ceiling.kind, speedup: level.unwrap_or(ceiling.speedup), is_level: level.is_some() })
    }
}

/// Returns the lines that a curve has. Their strokes tell them apart.
pub(in crate::report) fn of_curve(words: &FindingWords<'_>, curve: &LawVerdict) -> Vec<ChartLine> {
    let mut lines = Vec::from_iter(law(words, curve));
    lines.extend(limit(words, curve));
    if curve.is_telling() && !curve.is_kept_flat() {
        lines.extend(drawn_fit(curve).and_then(|found| fit(curve, found.law)));
        lines.extend(curve.quoted_prediction().map(|found| prediction(curve, found)));
    }
    lines
}

/// Returns the one line that shows what the screen says about Gunther's law: the prediction if its error is quoted, and
/// otherwise the fit whose parameters are. The medians of many curves include every prediction.
pub(super) fn quoted_gunther(words: &FindingWords<'_>, curve: &LawVerdict) -> Option<ChartLine> {
    let found = curve.prediction.as_ref()?;
    let is_among_few = words.summary.verdicts.are_few();
    if !curve.is_telling()
        || curve.is_scaled
        || (is_among_few && (curve.is_kept_flat() || curve.explaining_capacity().is_some()))
    {
        None
    } else if curve.quoted_prediction().is_some() || !is_among_few {
        Some(prediction(curve, found))
    } else {
        fit(curve, curve.shown_fit()?.law)
    }
}

/// Returns Amdahl's or Gustafson's law, at every size at which some run finishes.
fn law(words: &FindingWords<'_>, curve: &LawVerdict) -> Option<ChartLine> {
    let summary = words.summary;
    let rows = curve.points.iter().filter(|&&row| summary.finished_share(row) > 0.0);
    let points: Vec<Point> =
        rows.filter_map(|&row| Some((summary.agents(row).into(), summary.law_at(row)?.0))).collect();
    let &(_, highest) = points.last()?;
    // Without serial work, the law is just the number of workers.
    let value = if curve.serial_share == Some(0.0) { format!("{highest:.0}x") } else { words.speedup(highest) };
    let line = ChartLine::new(format!("{} {value}", bound_line_name(curve)), Stroke::Dashed, points);
    Some(ChartLine { is_distant: curve.is_limited_far_below_law(), ..line })
}

/// Returns the bound that the screen names below the law. It starts at the last size at which the law is the lower one.
fn limit(words: &FindingWords<'_>, curve: &LawVerdict) -> Option<ChartLine> {
    let limit = TighterLimit::new(curve)?;
    let height = |team: &JudgedTeam| if limit.is_level { Some(limit.speedup) } else { team.ceiling };
    let first = curve.teams.iter().rposition(|team| team.law <= height(team)).unwrap_or(0);
    let points = curve.teams[first..].iter().filter_map(|team| Some((team.agents.into(), height(team)?)));

    let scope = words.scope_of_bound(limit.kind);
    let label = format!("{} {} {}{scope}", bound_label(limit.kind), allows(limit.kind), words.speedup(limit.speedup));
    Some(ChartLine::new(label, Stroke::Limit, points.collect()))
}

/// Returns Gunther's fit at the sizes of the curve, and at a few values between them.
fn fit(curve: &LawVerdict, law: GuntherLaw) -> Option<ChartLine> {
    // Amdahl's law is drawn in straight pieces, so a smooth fit that equals it would seem to lie above it.
    let steps = if curve.teams.len() < MANY_SIZES && !reaches_law(curve) { FIT_STEPS } else { 1 };

    let mut sizes = Vec::new();
    for pair in curve.teams.windows(2) {
        let from = f64::from(pair[0].agents);
        let width = f64::from(pair[1].agents - pair[0].agents);
        sizes.extend((0..steps).map(|step| from + width * f64::from(step) / f64::from(steps)));
    }
    sizes.push(curve.largest()?.agents.into());
    // Leads do no tasks, so the fitted law starts at the first size that has a worker.
    sizes.retain(|&size| size >= f64::from(law.smallest_team()));

    let points = sizes.into_iter().filter_map(|size| Some((size, law.speedup(size)?)));
    Some(ChartLine::new("Gunther's fit", Stroke::Fitted, points.collect()))
}

fn prediction(curve: &LawVerdict, prediction: &GuntherPrediction) -> ChartLine {
    let points = curve.teams.iter().filter_map(|team| Some((team.agents.into(), prediction.speedup(team.agents)?)));
    let label = format!("Gunther's prediction from sizes up to {}", prediction.up_to);
    ChartLine::new(label, Stroke::Diamonds, points.collect())
}

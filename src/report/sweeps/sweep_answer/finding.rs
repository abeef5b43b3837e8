//! What a sweep has found, without advice: the headline of a lesson.

use crate::experiment::result::is_agents;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::laws::SizeFigures;
use crate::problem::plural;
use crate::report::sweeps::sweep_answer::view::SweepView;

/// The only curve of a sweep over team sizes, beside its law.
pub(super) struct CurveAndLaw<'a> {
    sizes: &'a [SizeFigures],
    /// The names of the figure and of the law.
    figure: &'static str,
    law: &'static str,
    /// The speedup that the critical path allows the largest team, if that is less than its size.
    bound: Option<f64>,
}

impl<'a> CurveAndLaw<'a> {
    pub(super) fn new(view: &SweepView<'_>, summary: &'a SweepSummary) -> Option<CurveAndLaw<'a>> {
        let part = summary.parts.first().filter(|_| view.is_along_agents() && view.curves.len() == 1)?;
        let (figure, law) =
            if part.is_scaled { ("Scaled speedup", "Gustafson's law") } else { ("Speedup", "Amdahl's law") };
        let largest = &view.sweep.rows[*view.curves[0].last()?];
        let bound = Some(largest.laws.work_span).filter(|&bound| !part.is_scaled && bound < f64::from(largest.agents));
        Some(CurveAndLaw { sizes: &part.laws.first()?.sizes, figure, law, bound })
    }

    pub(super) fn sentence(&self) -> Option<String> {
        let CurveAndLaw { sizes, figure, law, bound } = *self;
        let speedup = |size: &SizeFigures| size.measured.median;
        let (largest, best) = (sizes.last()?, sizes.iter().max_by(|a, b| speedup(a).total_cmp(&speedup(b)))?);
        let bound = bound.map_or(String::new(), |bound| format!(", and the critical path allows {bound:.2}"));
        let has_peak = speedup(best) > 1.05 * speedup(largest);
        let peak =
            if has_peak { format!(", down from {:.2} with {}", speedup(best), best.agents) } else { String::new() };
        let (team, predicted) = (plural(largest.agents, "agent"), largest.predicted?.median);
        Some(format!("{figure} {:.2} with {team}{peak}. {law} gives {predicted:.2}{bound}.", speedup(largest)))
    }
}

/// Names the lowest and the highest value of the metric in question among the largest teams.
pub(super) fn extremes(view: &SweepView<'_>) -> Option<String> {
    let rows = &view.sweep.rows;
    let agents = rows.iter().map(|row| row.agents).max()?;
    let largest = (0..rows.len()).filter(|&row| rows[row].agents == agents);
    let values = largest.filter_map(|row| Some((view.value(row)?.estimate, row)));
    let (low, high) = (values.clone().min_by(|a, b| a.0.total_cmp(&b.0))?, values.max_by(|a, b| a.0.total_cmp(&b.0))?);
    let axes = view.along.iter().chain(&view.across).copied();
    let axes: Vec<usize> = axes.filter(|&axis| !is_agents(&view.sweep.axes[axis])).collect();
    let describe = |(value, row): (f64, usize)| format!("{} with {}", (view.show)(value), view.label(row, &axes));
    (low.1 != high.1).then(|| format!("The {} is {}, but {}.", view.title, describe(low), describe(high)))
}

//! How close each architecture of a large sweep comes to the laws.

use crate::experiment::causes::Cause;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::verdict::LawVerdict;
use crate::scaling::stats::quantile_of;

/// The medians of one architecture's curves, each taken at its largest team.
pub struct ArchitectureLaws<'a> {
    pub name: &'a str,
    /// The speedup on fixed jobs as a share of Amdahl's. It exceeds 1 where the law is no bound.
    pub share_of_amdahl: Option<f64>,
    /// The same for growing jobs and Gustafson's law.
    pub share_of_gustafson: Option<f64>,
    /// The absolute error of Gunther's prediction on fixed jobs.
    pub gunther_error: Option<f64>,
    /// The largest loss under the conditions of the typical curve.
    pub main_loss: Option<Cause>,
}

impl SweepSummary {
    /// Compares each architecture with the laws. The result is empty unless the architecture varies.
    pub fn laws_by_architecture(&self) -> Vec<ArchitectureLaws<'_>> {
        let mut rows = Vec::new();
        for typical in self.typical_curves_of_architectures() {
            let name = self.architecture(typical.last_point());
            let curves = self.verdicts.judged().filter(|curve| self.architecture(curve.last_point()) == name);
            let (growing, fixed): (Vec<&LawVerdict>, Vec<&LawVerdict>) = curves.partition(|curve| curve.is_scaled);
            let errors = fixed.iter().filter_map(|curve| Some(curve.prediction?.test.error().abs()));
            rows.push(ArchitectureLaws {
                name,
                share_of_amdahl: median_share(&fixed),
                share_of_gustafson: median_share(&growing),
                gunther_error: quantile_of(errors.collect(), 0.5),
                main_loss: self.largest_loss(typical),
            });
        }
        rows
    }

    /// Returns, for each of several architectures, the curve that differs from the typical one on the fewest axes.
    pub(super) fn typical_curves_of_architectures(&self) -> Vec<&LawVerdict> {
        let Some(typical) = self.typical_verdict().or_else(|| self.verdicts.judged().next()) else { return Vec::new() };
        if self.architectures.len() < 2 {
            return Vec::new();
        }

        let mut chosen: Vec<&LawVerdict> = Vec::new();
        for curve in self.verdicts.judged() {
            let name = self.architecture(curve.last_point());
            match chosen.iter_mut().find(|known| self.architecture(known.last_point()) == name) {
                Some(known) if self.differing_axes(curve, typical) < self.differing_axes(known, typical) => {
                    *known = curve;
                }
                Some(_) => {}
                None => chosen.push(curve),
            }
        }
        chosen
    }

    fn differing_axes(&self, one: &LawVerdict, other: &LawVerdict) -> usize {
        let store = &self.store;
        let axes = 0..store.axes.len();
        axes.filter(|&axis| store.level(one.last_point(), axis) != store.level(other.last_point(), axis)).count()
    }
}

fn median_share(curves: &[&LawVerdict]) -> Option<f64> {
    let teams = curves.iter().filter_map(|curve| curve.largest());
    quantile_of(teams.filter_map(|team| Some(team.speedup.estimate / team.law?)).collect(), 0.5)
}

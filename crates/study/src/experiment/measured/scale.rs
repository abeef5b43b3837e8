//! Scales simulated runs to a scenario's measurements, so that a selection judges teams by what was measured.

use crate::engine::math::{exp, ln};
use crate::experiment::Replications;
use crate::experiment::advice::{Subject, TimeMetric};
use crate::experiment::measured::added_sizes;
use crate::experiment::measured::advice::REFUTING_FACTOR;
use crate::experiment::measured::comparison::MeasuredComparison;
use crate::experiment::measured::metrics::TIME;
use crate::experiment::measured::points::MeasuredPoints;
use crate::experiment::result::{SweepResult, is_agents};
use crate::experiment::sweep::Sweep;
use crate::problem::{Note, one_line};
use crate::scenario::ScenarioFile;
use crate::simulation::Scenario;

/// The ratios measured / simulated of a scenario. Without measurements it is empty, and changes nothing.
#[derive(Clone, Debug, Default)]
pub struct MeasuredScale {
    curves: Vec<RatioCurve>,
}

/// The ratios of one metric under one architecture.
#[derive(Clone, Debug)]
struct RatioCurve {
    architecture: String,
    metric: &'static str,
    /// Pairs of the logarithms of a team size and of its ratio, by ascending size. There is at least one.
    points: Vec<(f64, f64)>,
}

impl MeasuredScale {
    /// Simulates the measured teams of a scenario, and compares them with their measurements.
    pub fn new(file: &ScenarioFile) -> MeasuredScale {
        let Some(table) = usable_table(file) else { return MeasuredScale::default() };
        let head = Sweep::new(file, file.replications()).head();
        let labels: Vec<&[String]> = table.points.iter().map(|(labels, _)| &labels[..]).collect();
        let mut rows = added_sizes::simulate(file, &head.axes, &labels, file.replications());
        rows.sort_by_key(|row| row.agents);
        let sweep = SweepResult { rows, ..head };
        let measured = MeasuredComparison::new(&sweep, &table);

        let mut scale = MeasuredScale::default();
        for (index, row) in sweep.rows.iter().enumerate().filter(|(index, _)| measured.did_all_work(*index)) {
            for metric in [TIME, "cost"] {
                if let Some(ratio) = measured.ratio_at(&sweep, index, metric) {
                    scale.add(name_of(&row.architecture), metric, row.agents, ratio);
                }
            }
        }
        scale
    }

    /// Returns the note that a selection is scaled, or `None` if the scenario has no measurements that apply.
    pub fn note(file: &ScenarioFile) -> Option<Note> {
        let table = usable_table(file)?;
        let text = format!(
            "Times are scaled to the measurements in {}. For teams that were not measured, they are estimates.",
            one_line(&table.source)
        );
        Some(Note::new("measured", text))
    }

    fn add(&mut self, architecture: &str, metric: &'static str, agents: u32, ratio: f64) {
        let point = (ln(agents.into()), ln(ratio));
        match self.curves.iter_mut().find(|curve| curve.metric == metric && curve.architecture == architecture) {
            Some(curve) => curve.points.push(point),
            None => self.curves.push(RatioCurve { architecture: architecture.to_owned(), metric, points: vec![point] }),
        }
    }

    /// Scales the time and the cost of the runs of a scenario. An architecture that was not measured gets the highest
    /// factor of those that were.
    pub(crate) fn apply(&self, scenario: &Scenario, runs: &mut Replications) {
        let architecture = name_of(&scenario.architecture_name);
        for metric in [TIME, "cost"] {
            let curves = self.curves.iter().filter(|curve| curve.metric == metric);
            let is_measured = curves.clone().any(|curve| curve.architecture == architecture);
            let relevant = curves.filter(|curve| !is_measured || curve.architecture == architecture);
            if let Some(factor) = relevant.map(|curve| curve.factor(scenario.team.len() as u32)).reduce(f64::max) {
                runs.scale(metric, factor);
            }
        }
    }
}

impl RatioCurve {
    /// Returns the factor for a team. It is interpolated between two measured sizes, and is the mean ratio elsewhere.
    ///
    /// If the ratios are far apart, the simulation has the wrong shape. A smaller team then gets the first ratio, and
    /// for a larger team the ratio keeps growing as it did last. A measured plateau thus stays a plateau.
    fn factor(&self, agents: u32) -> f64 {
        let size = ln(agents.into());
        let larger = self.points.partition_point(|&(measured_size, _)| measured_size < size);
        let ratios = || self.points.iter().map(|&(_, ratio)| ratio);
        let spread = ratios().fold(f64::MIN, f64::max) - ratios().fold(f64::MAX, f64::min);
        let is_refuted = spread > ln(REFUTING_FACTOR);

        exp(match (&self.points[..larger], self.points.get(larger)) {
            (&[.., below], Some(&above)) => below.1 + slope(below, above) * (size - below.0),
            ([], Some(&(first_size, ratio))) if is_refuted || first_size <= size => ratio,
            (&[.., before, last], None) if is_refuted => last.1 + slope(before, last).max(0.0) * (size - last.0),
            _ => ratios().sum::<f64>() / self.points.len() as f64,
        })
    }
}

fn slope(from: (f64, f64), to: (f64, f64)) -> f64 {
    (to.1 - from.1) / (to.0 - from.0)
}

/// Returns an architecture's name without its parameters.
fn name_of(architecture: &str) -> &str {
    architecture.split(' ').next().unwrap_or_default()
}

/// Returns the user's measurements, if they are times of this job by teams that differ only in size and architecture.
fn usable_table(file: &ScenarioFile) -> Option<MeasuredPoints> {
    if !file.has_own_measurements() {
        return None;
    }
    let focus = Sweep::new(file, file.replications()).focus();
    let is_job = focus.subject == Subject::Teams && focus.time() == TimeMetric::Makespan;
    let has_only_teams = file.axes().iter().all(|axis| is_agents(&axis.path) || axis.path == "architecture");

    let table = focus.measured?;
    let has_times = table.points.iter().any(|(_, means)| means.contains_key(TIME));
    (is_job && has_only_teams && has_times && table.changes.is_empty()).then_some(table)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn factors(ratios: &[(u32, f64)], sizes: &[u32]) -> Vec<f64> {
        let mut scale = MeasuredScale::default();
        for &(agents, ratio) in ratios {
            scale.add("self_claim", TIME, agents, ratio);
        }
        sizes.iter().map(|&agents| (1e6 * scale.curves[0].factor(agents)).round() / 1e6).collect()
    }

    #[test]
    fn similar_ratios_give_their_mean_to_sizes_outside_the_measured_range() {
        assert_eq!(factors(&[(2, 1.0), (8, 1.21)], &[1, 2, 4, 8, 64]), [1.1, 1.0, 1.1, 1.21, 1.1]);
    }

    #[test]
    fn a_measured_plateau_continues_beyond_the_largest_size() {
        // The simulated time halves from 8 to 16 agents, and the measured time does not.
        assert_eq!(factors(&[(2, 1.0), (8, 1.0), (16, 2.0)], &[1, 16, 64]), [1.0, 2.0, 8.0]);
    }
}

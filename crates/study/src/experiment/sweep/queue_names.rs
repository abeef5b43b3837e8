//! The resources of a sweep whose queues have a column of their own in its table.

use crate::experiment::replication::runner;
use crate::experiment::result::PointResult;
use crate::experiment::sweep::definition::{MAX_PREBUILT_POINTS, Sweep};
use crate::record::NAMED_QUEUES;
use crate::simulation::Scenario;

/// The names of the resources of several points, in the order of their first appearance.
#[derive(Clone, Debug, Default)]
pub struct QueueNames(Vec<String>);

impl QueueNames {
    /// Returns the names in finished rows.
    pub fn from_rows(rows: &[PointResult]) -> QueueNames {
        let mut queues = QueueNames::default();
        for row in rows {
            queues.add_row(row);
        }
        queues
    }

    /// Returns the names that the rows of a sweep will have, without running it.
    ///
    /// In a sweep of over 4,096 points, each axis is varied alone. A resource that needs a combination of values is then
    /// missed, and its time counts only towards the sum of all queues.
    pub fn from_sweep(sweep: &Sweep<'_>) -> QueueNames {
        let names_by_scenario: Vec<Vec<String>> = if sweep.points() <= MAX_PREBUILT_POINTS {
            let numbers: Vec<usize> = (0..sweep.points()).collect();
            runner::map(&numbers, |&number| {
                sweep.make(&sweep.point(number)).map_or_default(|scenario| resource_names(&scenario))
            })
        } else {
            sweep.sample_scenarios().map(|scenario| resource_names(&scenario)).collect()
        };

        let mut queues = QueueNames::default();
        for name in names_by_scenario.iter().flatten() {
            queues.add(name);
        }
        queues
    }

    /// Adds the names of a finished row.
    pub fn add_row(&mut self, row: &PointResult) {
        for (name, _) in &row.shares.queues {
            self.add(name);
        }
    }

    pub fn names(&self) -> &[String] {
        &self.0
    }

    fn add(&mut self, name: &str) {
        if !self.0.iter().any(|known| known == name) {
            self.0.push(name.to_owned());
        }
    }
}

fn resource_names(scenario: &Scenario) -> Vec<String> {
    scenario.resources.iter().take(NAMED_QUEUES).map(|resource| resource.name.clone()).collect()
}

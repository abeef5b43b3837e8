//! Adds rows to the sweep of a recorded pool, so that it has the fewest workers that meet a deadline.

use crate::commands::job::Job;
use crate::experiment::Sweep;
use crate::experiment::optimal::sizes_around_deadline;
use crate::prediction::what_if::WorkflowSweep;
use crate::problem::Problems;

impl Job {
    /// Adds the sizes at which a `pool` starts to meet a deadline. Returns `None` if it has them already.
    pub(super) fn pool_with_sizes_around(
        &self,
        deadline: f64,
        pool: &WorkflowSweep,
        replications: u64,
    ) -> Result<Option<WorkflowSweep>, Problems> {
        let mut rows = pool.result.rows.clone();
        let sizes: Vec<u32> = rows.iter().map(|row| row.agents).collect();
        let searched_sizes = sizes_around_deadline(&self.file, &sizes, deadline);
        if searched_sizes.is_empty() {
            return Ok(None);
        }

        let file = self.scenario_over_sizes(&searched_sizes, None)?;
        rows.extend(Sweep::new(&file, replications).with_ties().run(&|_| ())?.rows);
        Ok(self.workflow_from_rows(rows, None, replications)?.map(|pool| WorkflowSweep { searched_sizes, ..pool }))
    }
}

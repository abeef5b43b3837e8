//! The values that a plan does not state, and that its scenario gets by default.

use crate::problem::{Note, quantity};
use crate::scenario::file::ScenarioFile;
use crate::scenario::from_plan::{PlanScenario, PlanSettings};
use crate::scenario::price_file::PriceFile;
use crate::scenario::syntax::node::Node;
use crate::scenario::syntax::read::read_generated;

pub(super) const TASK_TIME: &str = "workload.time";

impl ScenarioFile {
    /// Returns the default for the mean seconds of a plan's task without an estimate.
    ///
    /// Returns `None` if there is no plan, or if the time is not a guess: the plan records the times of finished tasks,
    /// or the document `given` sets another size.
    pub(super) fn guessed_task_seconds(&self, given: &Node) -> Option<f64> {
        let finished_tasks = self.plan()?.pace.as_ref();
        let has_measured_times = finished_tasks.is_some_and(|tasks| tasks.count() > 0);
        let states_size = ["workload.calls", "workload.scale"].iter().any(|path| given.get(path).is_some());
        if has_measured_times || states_size {
            return None;
        }

        // The generated document contains the default time, so only a different time can come from the user.
        let default = self.plan_default(TASK_TIME)?;
        let states_other_time = given.get(TASK_TIME).is_some_and(|time| time.text() != default.text());
        if states_other_time {
            return None;
        }
        quantity::duration(default.text()?).ok()
    }

    /// Returns a note if the scenario of a plan still has the prices of the default model.
    pub(crate) fn guessed_prices(&self) -> Option<Note> {
        let default = self.plan_default("prices")?;
        if self.root().key("prices")?.to_string() != default.to_string() {
            return None;
        }

        let model = PriceFile::DEFAULT_MODEL;
        let text =
            format!("costs assume the list prices of {model}; for another model, run or record with --model NAME");
        Some(Note::new("prices", text).with_key("prices"))
    }

    /// Returns the value at `path` in the scenario that the plan gets under the default settings.
    fn plan_default(&self, path: &str) -> Option<Node> {
        let plan = self.plan()?;
        let document = read_generated(plan.path(), &PlanScenario::new(plan, &PlanSettings::default()).yaml).ok()?;
        document.get(path).cloned()
    }
}

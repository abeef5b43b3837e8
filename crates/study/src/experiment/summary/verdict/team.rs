//! One team of a judged curve.

use crate::experiment::causes::{NOTABLE, WholeTasks};
use crate::experiment::summary::law_test::HOLDS_WITHIN;
use crate::experiment::summary::points::PointStore;
use crate::scaling::Interval;

/// With fewer runs the scatter is poorly known. A team then beats its law only if its whole interval exceeds the
/// prediction by more than `HOLDS_WITHIN`.
const TRUSTED_RUNS: usize = 10;
/// With enough runs, a team beats its law if its whole interval exceeds the prediction by more than this share.
const MIN_TRUSTED_EXCESS: f64 = NOTABLE / 2.0;

/// A team whose runs finish.
#[derive(Clone, Copy)]
pub struct JudgedTeam {
    /// The index of its row.
    pub point: usize,
    pub agents: u32,
    /// The agents that lead neither the team nor a group.
    pub workers: u32,
    /// A single run is taken as it is, with an interval of no width.
    pub speedup: Interval,
    /// The speedup by Amdahl's or Gustafson's law; `None` unless the baseline is one agent.
    pub law: Option<f64>,
    /// What is left of that speedup if the tasks do not divide evenly among the workers.
    pub law_with_whole_tasks: Option<f64>,
    /// The lowest bound at this size.
    pub ceiling: Option<f64>,
}

impl JudgedTeam {
    pub(super) fn new(store: &PointStore, point: usize) -> Option<JudgedTeam> {
        let stored = &store.points[point];
        let speedup = stored.speedup.filter(|speedup| stored.finishes() && speedup.estimate > 0.0)?;
        let half_width = if stored.scatter.runs > 1 { speedup.half_width } else { 0.0 };
        let speedup = Interval { half_width, ..speedup };
        let workers = stored.leads.workers(stored.agents);
        let law = stored.predicted;
        Some(JudgedTeam {
            point,
            agents: stored.agents,
            workers,
            speedup,
            law,
            law_with_whole_tasks: law,
            ceiling: None,
        })
    }

    /// Lowers `law_with_whole_tasks` to what the `tasks` of a fixed job allow.
    pub(super) fn allow_for(&mut self, tasks: &WholeTasks, has_lead: bool) {
        let workers = self.agents - u32::from(has_lead);
        if let Some((law, whole)) = self.law.zip(tasks.speedup(workers as usize)) {
            self.law_with_whole_tasks = Some(law.min(whole));
        }
    }

    /// Returns the speedup against which the law is tested. Errors and varying times smooth the steps of whole tasks, so
    /// any speedup between `law_with_whole_tasks` and `law` agrees with the law.
    pub(super) fn expected_speedup(&self) -> Option<f64> {
        Some(self.speedup.estimate.max(self.law_with_whole_tasks?).min(self.law?))
    }

    /// Returns the lower end of the speedup's interval as a share of the law's speedup, if it is clearly above the law.
    pub(super) fn excess(&self, store: &PointStore) -> Option<f64> {
        let law = self.law?;
        let is_trusted = store.points[self.point].scatter.runs >= TRUSTED_RUNS || self.speedup.half_width == 0.0;
        let min_excess = if is_trusted { MIN_TRUSTED_EXCESS } else { HOLDS_WITHIN };
        let is_clear = self.speedup.estimate > (1.0 + NOTABLE) * law && self.speedup.low() > (1.0 + min_excess) * law;
        (self.agents > 1 && is_clear).then(|| self.speedup.low() / law)
    }
}

//! Decides the class of each step's busy time, such as useful, wrong, overwritten or duplicated.
//!
//! A step's time is logged when the step ends, but its class may be settled much later: another agent overwrites the
//! result, or an audit finds it wrong. So this needs the whole log.
//!
//! A verdict is a task event that says how an attempt ended: completed, rejected, claim lost, and so on.

use crate::engine::Time;
use crate::record::entry::{Entry, Step, StepKind, TaskEvent, TaskEventKind, Write};
use crate::record::log::Log;
use crate::record::spans::class::{ClassTimes, SpanClass};
use crate::workload::TaskId;

/// What a conflict has done to time of the class [`SpanClass::Overwritten`], which covers all conflicts over files.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ConflictEffect {
    /// The agent adapted its work to the changes of others.
    #[default]
    Adapted,
    /// The attempt was refused at its commit, so it never wrote anything.
    Refused,
    /// The work was accepted, and another agent overwrote it later.
    Overwritten,
}

impl ConflictEffect {
    pub const ALL: [ConflictEffect; 3] =
        [ConflictEffect::Overwritten, ConflictEffect::Refused, ConflictEffect::Adapted];

    /// Returns the name in reports and pictures.
    pub fn name(self) -> &'static str {
        match self {
            ConflictEffect::Adapted => "repairing a conflict",
            ConflictEffect::Refused => "refused for a conflict",
            ConflictEffect::Overwritten => SpanClass::Overwritten.name(),
        }
    }
}

/// What became of one step.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct StepOutcome {
    /// The step's time by class, without its waits.
    pub times: ClassTimes,
    /// True if a result of the step was overwritten and never restored or repeated. The team took the task for done,
    /// so the time still counts as useful.
    pub is_lost_unnoticed: bool,
    /// Only meaningful if the step has time of the class [`SpanClass::Overwritten`].
    pub conflict: ConflictEffect,
}

/// Returns the outcome of each of [`Log::steps`].
pub fn step_outcomes(log: &Log) -> Vec<StepOutcome> {
    let has_unnamed_tasks =
        log.entries.iter().any(|entry| matches!(entry, Entry::Task(event) if event.task == TaskId::MAX));

    let mut classifier = StepClassifier::default();
    for entry in &log.entries {
        match entry {
            Entry::Write(write) if has_unnamed_tasks => classifier.writes.push(*write),
            Entry::Task(event) => classifier.note_task_event(event),
            // Verdicts from before the start of a step are not about that step.
            Entry::Start(start) => classifier.verdicts.retain(|event| event.agent != start.agent),
            Entry::Step(step) => classifier.note_step(step),
            _ => {}
        }
    }

    classifier.finish()
}

/// Reads the entries of a log in order, and collects what is needed to classify the steps.
#[derive(Default)]
struct StepClassifier {
    /// The verdicts on attempts whose step has not ended yet. They precede the step in the log.
    verdicts: Vec<TaskEvent>,
    /// The history of each task, at the task's index + 1. Index 0 is for events without a task.
    tasks: Vec<TaskHistory>,
    /// The writes so far, if the log is a recording whose events name no tasks. Only files then show who did the same
    /// work.
    writes: Vec<Write>,
    steps: Vec<EndedStep>,
    reopenings: Vec<Reopening>,
}

/// The state of a task since it was last reopened.
#[derive(Clone, Default)]
struct TaskHistory {
    /// The indices of the steps whose useful time went into the task, oldest first.
    contributors: Vec<usize>,
    is_done: bool,
    is_overwritten: bool,
}

/// A step that has ended. Its `work` is classified only at the end of the log.
struct EndedStep {
    /// The time that counts as useful, unless its task is reopened.
    work: Time,
    outcome: StepOutcome,
}

/// The reopening of a task, which makes `time` of its contributors' work useless. That time moves to `class`.
struct Reopening {
    contributors: Vec<usize>,
    time: Time,
    class: SpanClass,
}

impl StepClassifier {
    /// Returns the history of `task`, and creates the history if the task is new.
    fn history(&mut self, task: TaskId) -> &mut TaskHistory {
        // In a recorded run, `TaskId::MAX` marks an event without a task.
        let index = if task == TaskId::MAX { 0 } else { task.index() + 1 };
        if index >= self.tasks.len() {
            self.tasks.resize(index + 1, TaskHistory::default());
        }
        &mut self.tasks[index]
    }

    fn note_task_event(&mut self, event: &TaskEvent) {
        match event.kind {
            TaskEventKind::Completed { .. } => {
                let history = self.history(event.task);
                history.is_done = true;
                history.is_overwritten = false;
                self.verdicts.push(*event);
            }
            TaskEventKind::LostClaim
            | TaskEventKind::BlockedClaim
            | TaskEventKind::Orphaned
            | TaskEventKind::Rejected
            | TaskEventKind::Conflicted => self.verdicts.push(*event),
            TaskEventKind::Overwritten { .. } => self.history(event.task).is_overwritten = true,
            TaskEventKind::Restored { .. } => self.history(event.task).is_overwritten = false,
            TaskEventKind::Reopened { spent, .. } => self.reopen(event.task, spent),
            TaskEventKind::Released { .. }
            | TaskEventKind::Assigned
            | TaskEventKind::Claimed
            | TaskEventKind::ConflictMissed
            | TaskEventKind::Reclaimed => {}
        }
    }

    /// Notes that `time` of work on `task` has become useless, and clears the task's history.
    fn reopen(&mut self, task: TaskId, time: Time) {
        let TaskHistory { mut contributors, is_overwritten, .. } = std::mem::take(self.history(task));

        // One reply may complete a task and reopen it before the reply's own step is logged. That step comes next.
        let is_completed_by_next_step =
            self.verdicts.iter().any(|event| event.task == task && is_completion(event.kind));
        if is_completed_by_next_step {
            contributors.push(self.steps.len());
        }

        let class = if is_overwritten { SpanClass::Overwritten } else { SpanClass::Wrong };
        self.reopenings.push(Reopening { contributors, time, class });
    }

    /// Classifies the time of a step that has ended, except for its work, which a later reopening may still make
    /// useless.
    fn note_step(&mut self, step: &Step) {
        // A claim that was refused at an earlier decision is not a verdict on this step.
        let on_this_step = self.verdicts.iter().filter(|event| event.agent == step.agent && event.at >= step.end);
        let verdicts: Vec<TaskEvent> = on_this_step.copied().collect();
        self.verdicts.retain(|event| event.agent != step.agent);

        let mut times = ClassTimes::default();
        times.add(SpanClass::Service, step.service);
        times.add(SpanClass::Coordination, step.spent.coordination);
        if step.kind != StepKind::Wait {
            times.add(self.class_of_lost(step, &verdicts), step.spent.lost);
        }

        // As in the time budget, only steps on tasks have work and rework.
        let mut work = Time::ZERO;
        if matches!(step.kind, StepKind::Work | StepKind::Tool) {
            work = step.spent.work;
            if step.spent.rework > Time::ZERO && self.repeats_concurrent_writes(step) {
                times.add(SpanClass::Duplicated, step.spent.rework);
            } else {
                add_rework(&mut times, step.spent.rework, &verdicts);
            }
        }

        if work > Time::ZERO {
            self.note_contribution(step, &verdicts);
        }

        let is_refused = verdicts.iter().any(|event| event.kind == TaskEventKind::Conflicted);
        let conflict = if is_refused { ConflictEffect::Refused } else { ConflictEffect::Adapted };
        self.steps.push(EndedStep { work, outcome: StepOutcome { times, is_lost_unnoticed: false, conflict } });
    }

    /// Returns true if a step wrote files, and other agents wrote all of them while the step ran.
    fn repeats_concurrent_writes(&self, step: &Step) -> bool {
        let concurrent = self.writes.iter().rev().take_while(|write| write.at > step.start);
        let (own, others): (Vec<&Write>, Vec<&Write>) = concurrent.partition(|write| write.agent == step.agent);
        !own.is_empty() && own.iter().all(|write| others.iter().any(|other| other.artifact == write.artifact))
    }

    /// Records the step as a contributor to the tasks that it completed, or else to the task that it worked on.
    fn note_contribution(&mut self, step: &Step, verdicts: &[TaskEvent]) {
        let completions = verdicts.iter().filter(|event| is_completion(event.kind));
        let mut tasks: Vec<TaskId> = completions.map(|event| event.task).collect();

        // A checkpoint keeps work without completing its task.
        if tasks.is_empty()
            && let Some(task) = step.task
        {
            tasks.push(task);
        }

        let index = self.steps.len();
        for task in tasks {
            self.history(task).contributors.push(index);
        }
    }

    /// Returns the class of a step's lost time: duplicated if another attempt got the task, otherwise interrupted.
    fn class_of_lost(&mut self, step: &Step, verdicts: &[TaskEvent]) -> SpanClass {
        let has_lost_claim = verdicts.iter().any(|event| event.kind == TaskEventKind::LostClaim);

        // A second attempt is cancelled, or cut off by the end of the run, once the first has finished the task.
        let was_overtaken = step.kind == StepKind::Work
            && verdicts.is_empty()
            && step.task.is_some_and(|task| self.history(task).is_done);

        if has_lost_claim || was_overtaken { SpanClass::Duplicated } else { SpanClass::Interrupted }
    }

    /// Moves the work on reopened tasks to the class of the reopening, counts the remaining work as useful, and returns
    /// the outcomes.
    fn finish(mut self) -> Vec<StepOutcome> {
        for reopening in self.reopenings {
            reclassify_work(&mut self.steps, reopening);
        }

        for task in self.tasks.iter().filter(|task| task.is_overwritten) {
            if let Some(&last) = task.contributors.last() {
                self.steps[last].outcome.is_lost_unnoticed = true;
            }
        }

        for step in &mut self.steps {
            step.outcome.times.add(SpanClass::Useful, step.work);
        }
        self.steps.into_iter().map(|step| step.outcome).collect()
    }
}

/// Moves the time of a reopening from the work of its contributors, latest first, to the class of the reopening.
fn reclassify_work(steps: &mut [EndedStep], reopening: Reopening) {
    let Reopening { contributors, time: mut time_to_move, class } = reopening;

    // A recording may not say which step did the task. Any time that the contributors cannot cover is taken from other
    // steps, latest first, so that the totals stay right.
    let all_steps = (0..steps.len()).rev();
    for index in contributors.into_iter().rev().chain(all_steps) {
        if time_to_move == Time::ZERO {
            break;
        }
        if let Some(step) = steps.get_mut(index) {
            let moved = time_to_move.min(step.work);
            step.work = step.work - moved;
            step.outcome.times.add(class, moved);
            if class == SpanClass::Overwritten && moved > Time::ZERO {
                step.outcome.conflict = ConflictEffect::Overwritten;
            }
            time_to_move = time_to_move - moved;
        }
    }
}

fn is_completion(kind: TaskEventKind) -> bool {
    matches!(kind, TaskEventKind::Completed { .. })
}

/// Divides the rework of a step between errors and conflicts, in proportion to its verdicts.
fn add_rework(times: &mut ClassTimes, rework: Time, verdicts: &[TaskEvent]) {
    let errors = verdicts.iter().filter(|event| event.kind == TaskEventKind::Rejected).count() as u64;
    let conflicts = verdicts.iter().filter(|event| event.kind == TaskEventKind::Conflicted).count() as u64;

    let wrong = if verdicts.is_empty() {
        // A recorded call that edits a file again without finishing a task is a fix.
        rework
    } else {
        // If no verdict is a rejection, no time is wrong: the agent has only adapted its work to the changes of others.
        Time::from_us(rework.as_us().saturating_mul(errors) / (errors + conflicts).max(1))
    };

    times.add(SpanClass::Wrong, wrong);
    times.add(SpanClass::Overwritten, rework - wrong);
}

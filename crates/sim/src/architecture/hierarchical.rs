//! Hierarchical: a tree of leads. The lead divides the tasks among the leads of groups, and each of these hands its
//! part to its workers. No lead talks to more than about the square root of the team. If a group lead crashes, the lead
//! gives its remaining tasks to the workers directly.
//!
//! ```text
//! lead            plan: sends task i to group lead 1 + (i mod g), where g is the number of groups
//! group lead      passes each task to the next worker of the group, and reports to the lead after the last task
//! worker          does its own tasks
//! ```
//!
//! The `round` of the top lead's local state is 1 once it has divided the tasks. The `round` of a group lead counts the
//! tasks that it has received.

use crate::architecture::{Architecture, ProtocolSpec};
use crate::engine::{Stream, Time};
use crate::team::{
    Action, AgentId, AssignmentRule, LocalState, Outbox, ProtocolEvent, ProtocolMessage, RunBy, Topic, View, WaitFor,
};
use crate::workload::TaskId;

/// A lead, leads of groups, and workers.
#[derive(Clone, Copy, Debug)]
pub struct Hierarchical {
    /// Who does the leads' planning: code, or the agents in separate calls.
    pub run_by: RunBy,
}

impl Hierarchical {
    /// Returns how many members of a team lead a group instead of doing tasks.
    pub fn group_leads(agents: usize) -> usize {
        group_count(agents as u32) as usize
    }
}

/// In a smaller team than this, the lead assigns tasks to the workers itself.
const MIN_AGENTS_FOR_GROUPS: u32 = 4;

/// Returns the number of groups in a team.
fn group_count(agents: u32) -> u32 {
    let workers = f64::from(agents.saturating_sub(1));
    if agents < MIN_AGENTS_FOR_GROUPS { 0 } else { workers.sqrt() as u32 }
}

/// Returns the workers in the group of `lead`. Agent 0 is the top lead, the group leads come next, and the remaining
/// agents join the groups in turn. In a team of 7, lead 1 has agents 3 and 5, and lead 2 has agents 4 and 6.
fn workers_of(lead: AgentId, agents: u32) -> impl Iterator<Item = AgentId> + Clone {
    let groups = group_count(agents);
    (groups + lead.get()..agents).step_by(groups as usize).map(AgentId::new)
}

/// Index into the lead's [`LocalState::numbers`]: the number of group leads that have not reported yet.
const MISSING_REPORTS: usize = 0;

/// Sends the unowned tasks to the group leads in turn. The top lead's `round` becomes 1, to record that it has done so.
fn divide_among_groups(view: &View<'_>, groups: u32, local: &mut LocalState, out: &mut Outbox) {
    let tasks = view.unowned();
    let task_count = tasks.clone().count() as u32;
    local.round = 1;
    local.numbers[MISSING_REPORTS] = groups.min(task_count);

    for (index, task) in (0..task_count).zip(tasks) {
        // The message says how many more tasks this group will get, so that its lead knows when to report.
        let tasks_to_come = (task_count - 1 - index) / groups;
        let group_lead = AgentId::new(1 + index % groups);
        out.send(group_lead, ProtocolMessage::new(Topic::Assignment).about(task).numbered(tasks_to_come));
    }
}

/// Assigns `task` to the next worker of this group lead that has the skill. A group lead's `round` counts its tasks.
fn pass_to_worker(view: &View<'_>, task: TaskId, local: &mut LocalState, out: &mut Outbox) {
    let mut able_workers = workers_of(view.me(), view.agents()).filter(|&worker| view.is_able(worker, task));
    let able_count = able_workers.clone().count();
    let tasks_received = local.round as usize;
    // Without an able worker, the task stays unowned.
    let turn = if able_count == 0 { 0 } else { tasks_received % able_count };
    if let Some(worker) = able_workers.nth(turn) {
        out.assign(task, worker);
    }
    local.round += 1;
}

/// Returns true if the top lead has divided the tasks and waits for no more reports. It does not wait for the report of
/// a group lead that is suspected to have crashed.
fn is_plan_complete(view: &View<'_>, groups: u32) -> bool {
    let suspected_leads = (1..=groups).filter(|&lead| view.is_suspected(AgentId::new(lead))).count();
    let has_divided_tasks = view.local().round > 0;
    let missing_reports = view.local().numbers[MISSING_REPORTS] as usize;
    has_divided_tasks && missing_reports <= suspected_leads
}

impl Architecture for Hierarchical {
    fn decide(&self, view: &View<'_>, _rng: &mut Stream) -> Action {
        if !view.am_lead() {
            return view.mine_ready().first().map_or(Action::Wait(WaitFor::Ready), Action::Work);
        }

        // The lead assigns directly in a small team, and for tasks that appear or come back after the plan.
        let groups = group_count(view.agents());
        let assigns_directly = groups == 0 || is_plan_complete(view, groups);
        if assigns_directly && view.can_assign() {
            Action::Assign(AssignmentRule::RoundRobin)
        } else {
            Action::Wait(WaitFor::Change)
        }
    }

    fn on(&self, view: &View<'_>, local: &mut LocalState, event: &ProtocolEvent, out: &mut Outbox) {
        let groups = group_count(view.agents());
        let ProtocolEvent::Received(message) = event else {
            if *event == ProtocolEvent::Begin && groups > 0 && view.am_lead() {
                out.remind(Time::ZERO, ProtocolMessage::new(Topic::Reminder));
            }
            return;
        };

        let is_group_lead = (1..=groups).contains(&view.me().get());
        match message.topic {
            Topic::Reminder => divide_among_groups(view, groups, local, out),
            Topic::Assignment if is_group_lead => {
                let Some(task) = message.task else { return };
                pass_to_worker(view, task, local, out);

                let tasks_to_come = message.number;
                if tasks_to_come == 0 {
                    out.send(message.from, ProtocolMessage::new(Topic::Report));
                }
            }
            Topic::Report if view.am_lead() => {
                local.numbers[MISSING_REPORTS] = local.numbers[MISSING_REPORTS].saturating_sub(1);
            }
            _ => {}
        }
    }

    fn waits_for_own_tasks(&self) -> bool {
        true
    }

    fn spec(&self) -> ProtocolSpec {
        ProtocolSpec {
            has_lead: true,
            owns_all_alone: true,
            keeps_owners: true,
            handlers: Some(self.run_by),
            ..ProtocolSpec::default()
        }
    }
}

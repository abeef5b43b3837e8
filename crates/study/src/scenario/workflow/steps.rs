//! A workflow that a scenario describes as a list of steps.

use crate::engine::{Keys, Purpose, Sampler, Time, key_of};
use crate::trace::Usage;
use crate::trace::workflow::{Workflow, WorkflowStep, WorkflowTask};

/// How often a step runs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Per {
    Request,
    Item,
    Speaker,
}

pub(super) struct ListedStep {
    pub(super) role: String,
    pub(super) seconds: Sampler,
    pub(super) input: u32,
    pub(super) output: u32,
    pub(super) per: Per,
}

/// Returns one run of the steps, with times drawn from `seed`.
pub(super) fn unrolled(listed: &[ListedStep], items: usize, speakers: usize, seed: u64) -> Workflow {
    let keys = Keys::new(seed, 0);
    // `unread` counts the tokens that the step reads besides its prompt. A tool passes them on.
    let step = |index: usize, copy: usize, unread: &mut u32| {
        let ListedStep { ref seconds, input, output, per, .. } = listed[index];
        let is_call = input > 0 || output > 0;
        let mut usage = Usage::default();
        if is_call {
            (usage.input, usage.output) = (Some(input.saturating_add(*unread)), Some(output));
            *unread = if per == Per::Speaker { unread.saturating_add(output) } else { output };
        }
        let draws = keys.stream_nth(Purpose::Workload, const { key_of("step") } ^ index as u64, copy as u64);
        let time = Time::from_secs(seconds.at(draws.nth(0)));
        let tool = (!is_call).then_some(index);
        WorkflowStep {
            role: index,
            is_call,
            tools: usize::from(!is_call),
            tool,
            time,
            usage,
            ..WorkflowStep::default()
        }
    };
    let (mut tasks, mut after, mut unread, mut first) = (Vec::new(), Vec::new(), 0, 0);
    for stage in listed.chunk_by(|one, next| one.per == next.per) {
        let indices = first..first + stage.len();
        let turns = if stage[0].per == Per::Speaker { speakers } else { 1 };
        let (before, shared) = (tasks.len(), std::mem::take(&mut unread));
        for branch in 0..if stage[0].per == Per::Item { items } else { 1 } {
            let mut own = shared;
            let all = indices.clone().flat_map(|index| (0..turns).map(move |turn| (index, branch + turn)));
            tasks.push(WorkflowTask {
                steps: all.map(|(index, copy)| step(index, copy, &mut own)).collect(),
                after: after.clone(),
            });
            unread = unread.saturating_add(own);
        }
        (after, first) = ((before..tasks.len()).collect(), indices.end);
    }
    let mut run = Workflow::default();
    (run.tasks, run.roles) = (tasks, listed.iter().map(|step| step.role.clone()).collect());
    run.tools = run.roles.clone();
    run
}

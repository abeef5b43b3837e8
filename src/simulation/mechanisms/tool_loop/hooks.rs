//! Connects tool loops to the life of an attempt.

use std::ops::ControlFlow::{Break, Continue};

use crate::engine::{IdVec, Samplers};
use crate::record::StepKind;
use crate::simulation::attempt::{AttemptBill, Gate, Hold, Outcome};
use crate::simulation::context::Context;
use crate::simulation::event::AttemptId;
use crate::simulation::mechanisms::tool_loop::{Cost, ToolLoops};
use crate::simulation::model::Model;
use crate::team::{AgentId, VerifiedAt, Verifier};
use crate::workload::TaskId;

#[derive(Clone)]
pub(crate) struct Loops {
    loops: ToolLoops,
    needs_merge: IdVec<AttemptId, bool>,
}

impl Loops {
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Loops> {
        Some(Loops { loops: ToolLoops::new(model.scenario())?, needs_merge: IdVec::default() })
    }

    pub(crate) fn reset(&mut self, cx: &mut Context<'_>) {
        self.loops.reset(cx.world.keys, cx.world.replication, cx.model.graph());
    }

    /// Bills the calls of an attempt that does the share `left` of its task, and returns their time in microseconds.
    pub(crate) fn size(&mut self, cx: &mut Context<'_>, id: AttemptId, left: f64) -> f64 {
        let it = &mut cx.world.attempts[id];
        cx.world.team.mail.read(it.agent);
        let verification = cx.model.scenario().mechanisms.quality.verification;
        let own_check = verification.filter(|rules| rules.by == Verifier::Author && rules.at == VerifiedAt::Each);
        let share = match it.kind {
            StepKind::Work => Some(left * (1.0 + own_check.map_or(0.0, |rules| rules.cost))),
            StepKind::Answer => Some(1.0),
            StepKind::Review => verification.map(|rules| rules.cost),
            _ => None,
        };
        let cost =
            self.loops.start(it.agent, it.kind, share.map(|share| (it.task, share)), it.assignments.len(), it.start);
        it.bill.overhead = cost.coordination;
        *self.needs_merge.entry(id) = it.kind == StepKind::Work;
        add(&mut it.bill, &cost);
        cost.time.as_us() as f64
    }

    /// Holds a reply while its agent resolves conflicts.
    pub(crate) fn merge(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Gate {
        let (attempt, now) = (&mut cx.world.attempts[id], cx.world.team.now);
        if std::mem::take(&mut self.needs_merge[id])
            && attempt.fate == Outcome::Replied
            && let Some(cost) = self.loops.extend(attempt.agent, now)
        {
            add(&mut attempt.bill, &cost);
            attempt.bill.latency += cost.time;
            attempt.bill.repaired += cost.time;
            return Break(Hold::Until(now + cost.time));
        }
        Continue(())
    }

    pub(crate) fn on_accept(&mut self, agent: AgentId, task: TaskId) {
        self.loops.completed(agent, task);
    }

    pub(crate) fn on_finish(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        self.loops.ended(cx.world.attempts[id].agent, cx.world.attempts[id].work(), cx.now());
        cx.agents().filter(|&agent| self.has_duty(agent)).for_each(|agent| cx.world.wait_sets.ask_again(agent));
    }

    pub(crate) fn on_crash(&mut self, agent: AgentId) {
        self.loops.crashed(agent);
    }

    pub(crate) fn has_duty(&self, agent: AgentId) -> bool {
        self.loops.has_duty(agent)
    }

    pub(crate) fn is_settled(&self) -> bool {
        self.loops.is_settled()
    }
}

fn add(bill: &mut AttemptBill, cost: &Cost) {
    bill.calls = bill.calls.saturating_add(cost.calls);
    bill.input_tokens = bill.input_tokens.saturating_add(cost.input);
    bill.cached_tokens = bill.cached_tokens.saturating_add(cost.cached);
    bill.output_tokens = bill.output_tokens.saturating_add(cost.output);
    bill.parts.cache_write = bill.parts.cache_write.saturating_add(cost.written);
}

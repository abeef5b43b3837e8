//! The time and the tokens that the steps of a workflow use.

use std::sync::Arc;

use crate::engine::Samplers;
use crate::record::{Observer, Start, Step};
use crate::simulation::Simulator;
use crate::spec::Spec;
use crate::team::provider::CountedTokens;
use crate::workload::{ExpectedStep, ScriptStep, TaskGraph, TaskId};

/// One execution of a step, or its mean executions in a request.
#[derive(Clone, Copy)]
pub(super) struct StepUse {
    pub(super) step: ScriptStep,
    pub(super) uses: f64,
    /// The time of the call or tool, without the program's gap before it.
    pub(super) seconds: f64,
    input: f64,
    output: f64,
}

impl StepUse {
    pub(super) fn expected(&ExpectedStep { step, uses, seconds, input, output, .. }: &ExpectedStep) -> StepUse {
        StepUse { step, uses, seconds, input, output }
    }

    /// Returns the tokens that an allowance counts.
    pub(super) fn tokens(&self, counted: CountedTokens) -> f64 {
        let cached = self.uses * f64::from(self.step.cache_read);
        let kinds =
            [(counted.input, (self.input - cached).max(0.0)), (counted.cached, cached), (counted.output, self.output)];
        let tokens: f64 = kinds.into_iter().map(|(is_counted, tokens)| if is_counted { tokens } else { 0.0 }).sum();
        tokens.max(self.uses * counted.reserved(self.step.max_tokens) as f64)
    }
}

/// Returns the steps of a graph, as if each ran once and to its end.
pub(super) fn written_uses(graph: &TaskGraph) -> impl Iterator<Item = StepUse> {
    let steps = graph.script().map_or(&[][..], |script| script.steps.as_slice());
    graph.tasks().iter().zip(steps).map(|(task, &step)| {
        let cost = task.recorded.unwrap_or_default();
        let seconds = (cost.time - step.gap).as_secs();
        StepUse { step, uses: 1.0, seconds, input: cost.input_tokens.into(), output: cost.output_tokens.into() }
    })
}

/// Simulates one replication, and returns each attempt at a step.
pub(super) fn simulated_uses(spec: &Spec<'_>, graph: &Arc<TaskGraph>, replication: u64) -> Vec<StepUse> {
    let mut observer = Attempts { graph, running: vec![None; spec.team.len()], uses: Vec::new() };
    let drawn = Spec { graph, ..spec.clone() };
    Simulator::compile(drawn, &Samplers::default()).run(spec.architecture, replication, &mut observer);
    observer.uses
}

/// Collects the attempts of a run.
struct Attempts<'a> {
    graph: &'a TaskGraph,
    /// The task of each agent. The record of a tool's step does not name it.
    running: Vec<Option<TaskId>>,
    uses: Vec<StepUse>,
}

impl Observer for Attempts<'_> {
    fn start(&mut self, start: &Start) {
        self.running[start.agent.index()] = start.task;
    }

    fn step(&mut self, step: &Step) {
        let task = step.task.or(self.running[step.agent.index()]);
        let (Some(task), Some(script)) = (task, self.graph.script()) else { return };
        let written = script.steps[task.index()];
        // A call that is cancelled in a queue is recorded as a tool, because it was never made.
        if written.is_program || written.is_call != step.kind.is_call() {
            return;
        }

        // A rate limit reserves the output of a call, even if the call is then cut off.
        let output_tokens = self.graph[task].recorded.map_or(0, |cost| cost.output_tokens);
        self.uses.push(StepUse {
            step: ScriptStep { cache_read: step.cached_tokens, ..written },
            uses: 1.0,
            seconds: step.spent.total().as_secs(),
            input: step.input_tokens.into(),
            output: output_tokens.into(),
        });
    }
}

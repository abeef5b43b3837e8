//! The loop over the replications of a scenario, which gives each of them a simulator with its own task graph.

use std::sync::Arc;

use crate::engine::Samplers;
use crate::simulation::Simulator;
use crate::spec::Spec;
use crate::workload::TaskGraph;

/// Reusing a simulator keeps two drawn graphs and up to two simulators in memory on each thread. That is not done for
/// a workflow with more steps than this, whose graph takes over 10 MB.
const MAX_STEPS_FOR_REUSE: usize = 20_000;

/// Calls `run` with a simulator for each replication. If the work is random, `on_draw` sees each graph before its run.
pub(crate) fn for_each_run(
    spec: &Spec<'_>,
    replications: &mut dyn Iterator<Item = u64>,
    samplers: &Samplers,
    on_draw: &mut dyn FnMut(&TaskGraph),
    run: &mut dyn FnMut(&mut Simulator<'_>, u64),
) {
    let Some(graphs) = spec.graphs else {
        let mut simulator = Simulator::compile(spec.clone(), samplers);
        for replication in replications {
            run(&mut simulator, replication);
        }
        return;
    };

    let is_large = spec.graph.script().is_some() && spec.graph.len() > MAX_STEPS_FOR_REUSE;
    let mut reused = (!is_large).then(|| Simulator::compile(spec.clone(), samplers));
    let mut graph = Arc::clone(spec.graph);
    for replication in replications {
        graphs.redraw(spec.seed, replication, &mut graph);
        on_draw(&graph);
        // A graph of another shape needs a simulator of its own.
        if let Some(simulator) = &mut reused
            && simulator.redraw(&mut graph)
        {
            run(simulator, replication);
        } else {
            run(&mut Simulator::compile(Spec { graph: &graph, ..spec.clone() }, samplers), replication);
        }
    }
}

//! The loop over the replications of a scenario, which gives each of them a simulator with its own task graph.

use std::sync::Arc;

use crate::engine::Samplers;
use crate::experiment::replication::identical_runs::RepeatedRuns;
use crate::experiment::replication::run_counter::RunTally;
use crate::record::{Metrics, Stats};
use crate::simulation::Simulator;
use crate::spec::Spec;
use crate::workload::TaskGraph;

/// Reusing a simulator keeps two drawn graphs and up to two simulators in memory on each thread. That is not done for
/// a workflow with more steps than this, whose graph takes over 10 MB.
const MAX_STEPS_FOR_REUSE: usize = 20_000;

/// Simulates each replication, and passes its number, its figures and the statistics behind them to `on_run`. If the
/// work is random, `on_draw` sees each graph before its run. Once `stop` returns true, a run is cut off.
///
/// If all runs are known to be the same, only the first is simulated.
pub(crate) fn measure_each_run(
    spec: &Spec<'_>,
    replications: &mut dyn Iterator<Item = u64>,
    samplers: &Samplers,
    stop: &dyn Fn() -> bool,
    on_draw: &mut dyn FnMut(&TaskGraph),
    on_run: &mut dyn FnMut(u64, &Metrics, &Stats),
) {
    let mut stats = Stats::new(spec.team_prices());
    let repeated_runs = RepeatedRuns::new(spec);
    let mut repeated: Option<Metrics> = None;
    let mut tally = RunTally::default();

    for_each_run(spec, replications, samplers, on_draw, &mut |simulator, replication| {
        if let Some(metrics) = &repeated {
            tally.add(metrics);
            return on_run(replication, metrics, &stats);
        }
        let metrics = simulator.measure(replication, &mut stats, stop);
        tally.add(&metrics);
        if tally.is_due() {
            tally.publish();
        }
        on_run(replication, &metrics, &stats);
        if repeated_runs.includes(&metrics) {
            repeated = Some(metrics);
        }
    });
    tally.publish();
}

/// Calls `run` with a simulator for each replication. If the work is random, `on_draw` sees each graph before its run.
fn for_each_run(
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

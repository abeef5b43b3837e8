//! W3 on the desque crate, and in a bare loop over a binary heap. As in brooks, a call and its tool are one event.
//!
//! Usage: `w3-minimal desque|loop async|rounds|edits AGENTS RUNS`.

mod job;

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use desque::SimState;
use desque::serial::{Event, Simulation};

use crate::job::{Attempt, Job, Workload};

impl SimState<u64> for Job {}

impl Event<Job, u64> for Attempt {
    fn execute(&mut self, simulation: &mut Simulation<Job, u64>) -> desque::Result {
        simulation.state_mut().finish(*self);
        dispatch(simulation)
    }
}

fn dispatch(simulation: &mut Simulation<Job, u64>) -> desque::Result {
    while let Some((attempt, delay)) = simulation.state_mut().start() {
        simulation.schedule_with_delay(attempt, delay)?;
    }
    Ok(())
}

/// Returns a function that makes one run and returns its microseconds and its count.
fn on_desque(job: Job) -> impl FnMut() -> (u64, u32) {
    let mut simulation = Simulation::new(job, 0);
    move || {
        let start = *simulation.current_time();
        simulation.state_mut().reset();
        dispatch(&mut simulation).and_then(|()| simulation.run()).expect("no event is in the past");
        (simulation.current_time() - start, simulation.state().count)
    }
}

/// The same without an engine.
fn on_heap(mut job: Job) -> impl FnMut() -> (u64, u32) {
    let mut events = BinaryHeap::new();
    move || {
        job.reset();
        let mut now = 0;
        loop {
            while let Some((attempt, delay)) = job.start() {
                events.push(Reverse((now + delay, attempt)));
            }
            let Some(Reverse((time, attempt))) = events.pop() else { return (now, job.count) };
            now = time;
            job.finish(attempt);
        }
    }
}

fn report(runs: usize, run: impl FnMut() -> (u64, u32)) {
    let mut sums = [[0.0; 2]; 2];
    for (microseconds, count) in std::iter::repeat_with(run).take(runs) {
        for ([sum, squares], value) in sums.iter_mut().zip([microseconds as f64 / 1e6, f64::from(count)]) {
            *sum += value;
            *squares += value * value;
        }
    }
    let [makespan, count] = sums.map(|[sum, squares]| {
        let mean = sum / runs as f64;
        [mean, (squares / runs as f64 - mean * mean).max(0.0).sqrt()]
    });
    println!(r#"{{"runs": {runs}, "makespan": {makespan:?}, "count": {count:?}}}"#);
}

fn main() {
    const USAGE: &str = "usage: w3-minimal desque|loop async|rounds|edits AGENTS RUNS";
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [engine, workload, agents, runs] = &arguments[..] else { panic!("{USAGE}") };
    let workload = match workload.as_str() {
        "async" => Workload::Async,
        "rounds" => Workload::Rounds,
        "edits" => Workload::Edits,
        _ => panic!("{USAGE}"),
    };
    let (job, runs) = (Job::new(workload, agents.parse().expect(USAGE)), runs.parse().expect(USAGE));
    match engine.as_str() {
        "desque" => report(runs, on_desque(job)),
        "loop" => report(runs, on_heap(job)),
        _ => panic!("{USAGE}"),
    }
}

//! The state and rules of one run, without a clock or an event queue.

use rand::{RngExt, SeedableRng};
use rand_distr::{Distribution, LogNormal};
use rand_xoshiro::Xoshiro256PlusPlus;

const TASKS: u32 = 20;
const ROOTS: u32 = 5;
const FILES: u32 = 4;
const SYSTEM_TOKENS: u32 = 2000;
const OUTPUT_TOKENS: u32 = 100;
const ERROR_RATE: f64 = 0.15;

/// The dependencies of a task, one bit for each.
fn needs(task: u32) -> u32 {
    if task < ROOTS { 0 } else { (1 | (task % 2) << 1) << (task - ROOTS) }
}

/// The workload, which also decides what a run counts.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Workload {
    /// Counts attempts.
    Async,
    /// Counts lost claims.
    Rounds,
    /// Counts input tokens.
    Edits,
}

/// An attempt, with the version that its task's file had at the start.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Attempt {
    agent: u32,
    task: u32,
    version: u32,
}

#[derive(Debug)]
pub struct Job {
    workload: Workload,
    rng: Xoshiro256PlusPlus,
    call: LogNormal<f64>,
    tool: LogNormal<f64>,
    ready: Vec<u32>,
    /// One bit for each idle agent, and for each finished task.
    idle: u32,
    done: u32,
    versions: [u32; FILES as usize],
    /// For each agent, the tokens of its history and a bit for each task whose output it knows.
    contexts: Vec<(u32, u32)>,
    /// Whether a round is being handed out.
    is_dealing: bool,
    pub count: u32,
}

impl Job {
    pub fn new(workload: Workload, agents: usize) -> Job {
        assert!((1..32).contains(&agents), "1 to 31 agents");
        Job {
            workload,
            rng: Xoshiro256PlusPlus::seed_from_u64(42),
            call: LogNormal::new(2.5, 0.6).expect("sigma is positive"),
            tool: LogNormal::new(0.5, 0.9).expect("sigma is positive"),
            ready: Vec::new(),
            idle: 0,
            done: 0,
            versions: [0; FILES as usize],
            contexts: vec![(0, 0); agents],
            is_dealing: false,
            count: 0,
        }
    }

    fn everyone(&self) -> u32 {
        (1 << self.contexts.len()) - 1
    }

    pub fn reset(&mut self) {
        self.ready.clear();
        self.ready.extend(0..ROOTS);
        self.contexts.fill((0, 0));
        (self.idle, self.done, self.count) = (self.everyone(), 0, 0);
    }

    /// Starts an attempt if an agent can take a task. Returns it with the microseconds of its call and its tool.
    pub fn start(&mut self) -> Option<(Attempt, u64)> {
        self.is_dealing = self.idle == self.everyone() || self.is_dealing && self.idle != 0;
        if self.idle == 0 || self.ready.is_empty() || self.workload == Workload::Rounds && !self.is_dealing {
            return None;
        }
        let index = self.rng.random_range(0..self.ready.len());
        let task = if self.workload == Workload::Rounds { self.ready[index] } else { self.ready.swap_remove(index) };
        let agent = self.idle.trailing_zeros();
        self.idle &= !(1 << agent);
        let attempt = Attempt { agent, task, version: self.versions[(task % FILES) as usize] };
        let seconds = self.call.sample(&mut self.rng) + self.tool.sample(&mut self.rng);
        Some((attempt, (1e6 * seconds) as u64))
    }

    pub fn finish(&mut self, Attempt { agent, task, version }: Attempt) {
        self.idle |= 1 << agent;
        let (history, known) = &mut self.contexts[agent as usize];
        let file = &mut self.versions[(task % FILES) as usize];
        let has_conflict = match self.workload {
            Workload::Async => {
                self.count += 1;
                false
            }
            Workload::Rounds => {
                let is_taken = self.done & 1 << task != 0;
                self.count += u32::from(is_taken);
                is_taken
            }
            Workload::Edits => {
                *history += OUTPUT_TOKENS * (needs(task) & !*known).count_ones();
                *known |= needs(task);
                self.count += SYSTEM_TOKENS + *history;
                *history += OUTPUT_TOKENS;
                version != *file
            }
        };
        if has_conflict || self.rng.random_bool(ERROR_RATE) {
            if self.workload != Workload::Rounds {
                self.ready.push(task);
            }
            return;
        }
        *known |= 1 << task;
        *file += 1;
        self.done |= 1 << task;
        if self.workload == Workload::Rounds {
            self.ready.retain(|&other| other != task);
        }
        let is_freed = |&next: &u32| next < TASKS && needs(next) & 1 << task != 0 && needs(next) & !self.done == 0;
        self.ready.extend([task + ROOTS - 1, task + ROOTS].into_iter().filter(is_freed));
    }
}

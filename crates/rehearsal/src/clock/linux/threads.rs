//! The threads of all processes of a run. What is known about a thread is kept until it runs again.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use procfs::ProcResult;

use super::proc::{self, Counters, ThreadFiles};

/// Each thread takes two descriptors, and the stand-in needs one for each call.
const DESCRIPTORS_PER_THREAD: u64 = 4;

pub(super) struct Thread {
    pub(super) files: ThreadFiles,
    /// As of the last refresh.
    pub(super) counters: Counters,
    /// The time in microseconds at which its wait ends, if the wait is known. It may be infinite.
    pub(super) deadline: Option<f64>,
    /// The last known deadline, and the number of the event after which the thread first waited for it.
    pub(super) waiting_since: (f64, u64),
    children: Option<Vec<u32>>,
}

#[derive(Default)]
pub(super) struct Process {
    pub(super) threads: BTreeMap<u32, Thread>,
    pub(super) children: Vec<u32>,
}

/// The waits for a core that have ended, in seconds.
#[derive(Clone, Copy, Default)]
pub(super) struct Delays {
    pub(super) sum: f64,
    pub(super) longest: f64,
    /// The time in which threads have run or waited for a core. It is never reset.
    active: f64,
}

pub(super) struct Threads<'a> {
    /// The process that brooks has started.
    pub(super) program: u32,
    pub(super) processes: BTreeMap<u32, Process>,
    find_orphans: &'a dyn Fn() -> Vec<u32>,
    /// As of the last refresh.
    orphans: Vec<u32>,
    pub(super) has_had_orphans: bool,
    delays: Delays,
    cpu_seconds: f64,
    limit: usize,
}

impl<'a> Threads<'a> {
    pub(super) fn new(program: u32, find_orphans: &'a dyn Fn() -> Vec<u32>) -> Threads<'a> {
        Threads {
            program,
            processes: BTreeMap::new(),
            find_orphans,
            orphans: Vec::new(),
            has_had_orphans: false,
            delays: Delays::default(),
            cpu_seconds: 0.0,
            limit: proc::open_files_limit().map_or(usize::MAX, |limit| (limit / DESCRIPTORS_PER_THREAD) as usize),
        }
    }

    /// Reads the counters of all threads, and finds new ones. Returns false if some may have been missed.
    pub(super) fn refresh(&mut self) -> bool {
        self.orphans = (self.find_orphans)();
        let mut unvisited = vec![self.program];
        unvisited.extend(&self.orphans);
        self.has_had_orphans |= self.orphans.iter().any(|&id| id != self.program);

        let mut is_complete = true;
        let mut visited = BTreeSet::new();
        let mut room = self.limit;
        while let Some(id) = unvisited.pop() {
            if visited.insert(id) {
                let process = self.processes.entry(id).or_default();
                is_complete &= process.refresh(id, room, &mut self.delays).is_ok();
                room = room.saturating_sub(process.threads.len());
                unvisited.extend(&process.children);
            }
        }
        self.processes.retain(|id, _| visited.contains(id));
        is_complete
    }

    /// Returns true if brooks has adopted or collected a process since the last refresh.
    pub(super) fn has_other_orphans(&self) -> bool {
        (self.find_orphans)() != self.orphans
    }

    pub(super) fn descendants(&self, process: u32) -> Vec<u32> {
        let mut found = vec![process];
        let mut next = 0;
        while let Some(&parent) = found.get(next) {
            let children = self.processes.get(&parent).map_or(&[][..], |process| &process.children);
            let new: Vec<u32> = children.iter().copied().filter(|child| !found.contains(child)).collect();
            found.extend(new);
            next += 1;
        }
        found.split_off(1)
    }

    pub(super) fn take_delays(&mut self) -> Delays {
        let rest = Delays { active: self.delays.active, ..Delays::default() };
        std::mem::replace(&mut self.delays, rest)
    }

    /// Returns how long threads had run or waited for a core at the last refresh.
    pub(super) fn active_seconds(&self) -> f64 {
        self.delays.active
    }

    pub(super) fn count(&self) -> usize {
        self.processes.values().map(|process| process.threads.len()).sum()
    }

    /// Returns the CPU time of the run. The sum lacks a child while its parent collects it, so the highest is kept.
    pub(super) fn cpu_seconds(&mut self) -> f64 {
        let sum = self.processes.keys().filter_map(|&id| proc::cpu_seconds(id).ok()).sum();
        self.cpu_seconds = self.cpu_seconds.max(sum);
        self.cpu_seconds
    }
}

impl Process {
    fn refresh(&mut self, id: u32, limit: usize, delays: &mut Delays) -> ProcResult<()> {
        self.threads.retain(|_, thread| thread.refresh(delays).is_ok());

        let count = self.threads.values().next().map(|thread| thread.files.state()).transpose()?;
        if count.is_none_or(|state| state.threads_in_process != self.threads.len()) {
            for thread_id in proc::threads(id)?.into_iter().take(limit) {
                if let Entry::Vacant(entry) = self.threads.entry(thread_id) {
                    entry.insert(Thread::new(id, thread_id, delays)?);
                }
            }
        }

        // The children are read after the counters, so a thread that starts one later is seen to have run.
        self.children.clear();
        for (&thread_id, thread) in &mut self.threads {
            // The first thread inherits the children of those that end.
            if thread.children.is_none() || thread_id == id {
                thread.children = Some(proc::children(id, thread_id)?);
            }
            self.children.extend(thread.children.iter().flatten());
            // A child can also be collected by another thread.
            thread.children.take_if(|children| !children.is_empty());
        }
        Ok(())
    }
}

impl Thread {
    fn new(process: u32, id: u32, delays: &mut Delays) -> ProcResult<Thread> {
        let files = ThreadFiles::open(process, id)?;
        let mut thread =
            Thread { files, counters: Counters::default(), deadline: None, waiting_since: (0.0, 0), children: None };
        thread.refresh(delays)?;
        Ok(thread)
    }

    fn refresh(&mut self, delays: &mut Delays) -> ProcResult<()> {
        let counters = self.files.counters()?;
        if counters == self.counters {
            return Ok(());
        }

        let seconds = counters.queued_ns.saturating_sub(self.counters.queued_ns) as f64 / 1e9;
        delays.active += seconds + counters.running_ns.saturating_sub(self.counters.running_ns) as f64 / 1e9;
        delays.sum += seconds;
        delays.longest = delays.longest.max(seconds);
        self.counters = counters;
        self.deadline = None;
        self.children = None;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader};
    use std::process::{Command, Stdio};

    use super::super::can_jump;
    use super::Threads;

    #[test]
    fn finds_the_descendants_of_the_program() {
        assert!(can_jump());
        let mut command = Command::new("sh");
        command.args(["-c", "sh -c 'echo $$; exec cat'; true"]).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut program = command.spawn().unwrap();
        let mut line = String::new();
        BufReader::new(program.stdout.as_mut().unwrap()).read_line(&mut line).unwrap();

        let mut threads = Threads::new(program.id(), &Vec::new);
        assert!(threads.refresh());
        assert_eq!(threads.descendants(program.id()), [line.trim().parse::<u32>().unwrap()]);

        program.wait().unwrap();
        assert!(!threads.refresh());
    }
}

//! Asks the Python processes of a stalled program where their threads wait. The hook has registered `faulthandler`.

use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::board::Board;
use super::threads::Threads;
use crate::clock::Place;

/// The processes answer one after another, because they share a file.
const MAX_PROCESSES: usize = 8;
const TIME_TO_ANSWER: Duration = Duration::from_secs(2);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

pub(super) fn collect(board: &Board, threads: &Threads<'_>, event_loops: &[u32]) -> Vec<Vec<Place>> {
    let in_python = threads.processes.keys().filter(|&&id| board.has_hooks(id) && !event_loops.contains(&id));
    for &process in in_python.take(MAX_PROCESSES) {
        let before = board.stacks().len();
        // A process without a handler ignores this signal.
        let _ = kill(Pid::from_raw(process as i32), Signal::SIGURG);

        let asked = Instant::now();
        let mut length = before;
        while asked.elapsed() < TIME_TO_ANSWER {
            std::thread::sleep(POLL_INTERVAL);
            let earlier = std::mem::replace(&mut length, board.stacks().len());
            if length > before && length == earlier {
                break;
            }
        }
    }
    parse(&board.stacks())
}

/// Each thread has a title, and then lines such as `  File "team.py", line 9 in member`.
fn parse(text: &str) -> Vec<Vec<Place>> {
    let mut stacks: Vec<Vec<Place>> = Vec::new();
    for line in text.lines() {
        if line.ends_with("(most recent call first):") {
            stacks.push(Vec::new());
        } else if let Some(stack) = stacks.last_mut() {
            stack.extend(place(line));
        }
    }
    stacks
}

fn place(line: &str) -> Option<Place> {
    let (file, rest) = line.strip_prefix("  File \"")?.rsplit_once("\", line ")?;
    Some(Place { file: file.into(), line: rest.split(' ').next()?.parse().ok()? })
}

//! Lets a quotation decide the task of a call, where the recorder went by the job that made the call.
//!
//! Some frameworks run an item's first turn in a child job, and its later turns in the caller's. The recorder then puts
//! the later turns of all items into one task, each `after` the task of its first turn.

use std::collections::BTreeMap;

use super::row::Attempt;

/// Moves a call to the task in its `after`, if that is one finished task which no other call names. The later calls of
/// its former task go with it. The attempts are in the order of their starts.
pub(super) fn follow_quotations(attempts: &mut [Attempt]) {
    let mut times_named: BTreeMap<String, usize> = BTreeMap::new();
    let mut last_calls: BTreeMap<String, usize> = BTreeMap::new();
    for (index, attempt) in attempts.iter().enumerate() {
        last_calls.insert(attempt.task.clone(), index);
        if !attempt.is_retry {
            for task in &attempt.after {
                *times_named.entry(task.clone()).or_default() += 1;
            }
        }
    }

    // For a task of the file, the task to which its latest call now belongs.
    let mut moved: BTreeMap<String, String> = BTreeMap::new();
    for index in 0..attempts.len() {
        if let [named] = &attempts[index].after[..]
            && times_named.get(named) == Some(&1)
            && let Some(&last) = last_calls.get(named)
            && last < index
        {
            moved.insert(attempts[index].task.clone(), attempts[last].task.clone());
        }

        let attempt = &mut attempts[index];
        for name in attempt.after.iter_mut().chain([&mut attempt.task]) {
            if let Some(task) = moved.get(name) {
                name.clone_from(task);
            }
        }
        attempt.after.retain(|name| *name != attempt.task);
    }
}

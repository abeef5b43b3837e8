//! The checkers of histories, on textbook examples and against a search of all permutations.

use brooks::internal::team::{AgentId, History};
use proptest::prelude::*;

/// Reads a history of a value that starts as 0. `Aw1` begins a write of 1 by agent A, and `A.` ends it. `Br` begins a
/// read, and `B=1` ends it.
fn history(text: &str) -> History {
    let mut history = History::new("0");
    for event in text.split_whitespace() {
        let agent = AgentId::new(u32::from(event.as_bytes()[0] - b'A'));
        match &event[1..2] {
            "w" => history.begin_write(agent, &event[2..]),
            "." => history.end_write(agent),
            "r" => history.begin_read(agent),
            "=" => history.end_read(agent, &event[2..]),
            other => panic!("unknown event {other}"),
        }
    }
    history
}

#[test]
fn classifies_textbook_histories_by_linearizability() {
    for (about, text, expected) in [
        ("no operations", "", true),
        ("a read during a write may return the old value", "Aw1 Br B=0 A.", true),
        ("or the new one", "Aw1 Br B=1 A.", true),
        ("a stale read is only sequentially consistent", "Aw1 A. Br B=0", false),
        ("new, then old is only regular", "Aw1 Br B=1 Cr C=0 A.", false),
        ("overlapping reads may see new and old", "Aw1 Br Cr B=1 C=0 A.", true),
        ("a write without an end may take effect", "Aw1 Br B=1", true),
        ("or not", "Aw1 Br B=0", true),
        ("but cannot be undone", "Aw1 Br B=1 Br B=0", false),
        ("either of two concurrent writes may win", "Aw1 Bw2 A. B. Cr C=1", true),
        ("but not both", "Aw1 Bw2 A. B. Cr C=1 Cr C=2", false),
        ("a value that nobody wrote", "Ar A=7", false),
        ("a value from the future", "Ar A=1 Bw1 B.", false),
        ("a value that is written again", "Aw0 A. Bw1 Ar A=1 Cw0 C. B. Ar A=0", true),
        ("a slow write that has been seen cannot return", "Aw0 A. Bw1 Ar A=1 Cw0 C. B. Br B=1", false),
    ] {
        assert_eq!(history(text).is_linearizable(), expected, "{about}");
    }
}

#[test]
fn classifies_textbook_histories_by_read_your_writes() {
    for (about, text, expected) in [
        ("another agent may read a stale value", "Aw1 A. Br B=0", true),
        ("the writer may not", "Aw1 A. Ar A=0", false),
        ("nor its own earlier write", "Aw1 A. Aw2 A. Ar A=1", false),
        ("nor another's earlier write", "Bw1 B. Aw2 A. Ar A=1", false),
        ("it may read a later write", "Aw1 A. Bw2 B. Ar A=2", true),
        ("or a concurrent one", "Aw1 Bw2 A. B. Ar A=2", true),
        ("two writes cannot each be the later one", "Aw1 Bw2 A. B. Ar A=2 Br B=1", false),
        ("reads need not be monotonic", "Aw1 A. Br B=1 Br B=0", true),
    ] {
        assert_eq!(history(text).reads_own_writes(), expected, "{about}");
    }
}

#[test]
#[should_panic(expected = "not unique")]
fn read_your_writes_check_rejects_a_history_that_writes_one_value_twice() {
    history("Aw1 A. Bw1 B.").reads_own_writes();
}

#[derive(Clone, Copy)]
struct Call {
    agent: usize,
    is_write: bool,
    value: usize,
    begin: usize,
    end: Option<usize>,
}

impl Call {
    fn precedes(self, other: Call) -> bool {
        self.end.is_some_and(|end| end < other.begin)
    }
}

/// Each step begins or ends an operation of one agent. Returns the operations, and their text for [`history`].
fn generated(steps: &[(usize, bool, usize)], has_unique_values: bool) -> (Vec<Call>, String) {
    let mut calls: Vec<Call> = Vec::new();
    let mut events = Vec::new();

    for (moment, &(agent, is_write, draw)) in steps.iter().enumerate() {
        let name = ["A", "B", "C"][agent];
        let writes = calls.iter().filter(|call| call.is_write).count();
        let known_value = draw % (writes + 1);

        match calls.iter_mut().find(|call| call.agent == agent && call.end.is_none()) {
            Some(call) if call.is_write => {
                call.end = Some(moment);
                events.push(format!("{name}."));
            }
            Some(call) => {
                call.end = Some(moment);
                call.value = known_value;
                events.push(format!("{name}={known_value}"));
            }
            None => {
                let value = if has_unique_values { writes + 1 } else { draw % 3 };
                calls.push(Call { agent, is_write, value, begin: moment, end: None });
                events.push(if is_write { format!("{name}w{value}") } else { format!("{name}r") });
            }
        }
    }

    calls.retain(|call| call.is_write || call.end.is_some());
    (calls, events.join(" "))
}

/// Tries every permutation of `calls[start..]` that respects real time.
fn any_order(calls: &mut [Call], start: usize, is_legal: &dyn Fn(&[Call]) -> bool) -> bool {
    if start == calls.len() {
        let respects_time = (0..start).all(|later| (0..later).all(|earlier| !calls[later].precedes(calls[earlier])));
        return respects_time && is_legal(calls);
    }

    (start..calls.len()).any(|next| {
        calls.swap(start, next);
        let is_found = any_order(calls, start + 1, is_legal);
        calls.swap(start, next);
        is_found
    })
}

/// A write without an end can always come last, which is the same as leaving it out.
fn is_sequential_register(order: &[Call]) -> bool {
    let mut current = 0;
    for call in order {
        if call.is_write {
            current = call.value;
        } else if call.value != current {
            return false;
        }
    }
    true
}

fn shows_own_writes(reads: &[Call], writes: &[Call]) -> bool {
    reads.iter().all(|read| {
        // `None` stands for the initial value, and sorts first.
        let seen = writes.iter().position(|write| write.value == read.value);
        let own = writes.iter().rposition(|write| write.agent == read.agent && write.precedes(*read));
        seen >= own
    })
}

fn steps() -> impl Strategy<Value = Vec<(usize, bool, usize)>> {
    prop::collection::vec((0..3_usize, any::<bool>(), 0..60_usize), 6..=11)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(1_000))]

    #[test]
    fn linearizability_agrees_with_brute_force(steps in steps(), has_unique_values: bool) {
        let (mut calls, text) = generated(&steps, has_unique_values);
        let expected = any_order(&mut calls, 0, &is_sequential_register);

        prop_assert_eq!(history(&text).is_linearizable(), expected, "{}", text);
    }

    #[test]
    fn read_your_writes_check_agrees_with_brute_force(steps in steps()) {
        let (calls, text) = generated(&steps, true);
        let (mut writes, reads): (Vec<Call>, Vec<Call>) = calls.into_iter().partition(|call| call.is_write);
        let expected = any_order(&mut writes, 0, &|order| shows_own_writes(&reads, order));

        prop_assert_eq!(history(&text).reads_own_writes(), expected, "{}", text);
        prop_assert!(expected || !history(&text).is_linearizable(), "linearizability is stronger: {}", text);
    }
}

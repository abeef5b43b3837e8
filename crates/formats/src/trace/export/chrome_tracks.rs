//! Moves overlapping bars to tracks of their own. Perfetto drops a bar that starts inside another bar of its thread and
//! ends after it.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::trace::export::chrome_events::TEAM;

struct Bar {
    start: u64,
    end: u64,
    /// The index among the events.
    event: usize,
}

/// A thread in the viewer.
struct Track {
    thread: u64,
    /// The ends of the bars that are still open, the innermost last.
    open_ends: Vec<u64>,
}

impl Track {
    /// Adds a bar unless it would outlast an open one, and returns whether it did. Bars must come in order of start.
    fn try_add(&mut self, bar: &Bar) -> bool {
        while self.open_ends.pop_if(|end| *end <= bar.start).is_some() {}
        let fits = self.open_ends.last().is_none_or(|&end| bar.end <= end);
        if fits {
            self.open_ends.push(bar.end);
        }
        fits
    }
}

/// Moves each bar that does not nest in its thread to a further thread, such as `worker (2)`, beside the first.
pub(super) fn separate_overlaps(events: &mut Vec<Value>) {
    let mut last_thread = events.iter().filter_map(|event| event["tid"].as_u64()).max().unwrap_or(0);
    for (thread, mut bars) in bars_by_thread(events) {
        bars.sort_by_key(|bar| (bar.start, Reverse(bar.end)));
        let mut tracks = vec![Track { thread, open_ends: Vec::new() }];
        for bar in bars {
            let fitting = tracks.iter_mut().find_map(|track| track.try_add(&bar).then_some(track.thread));
            if fitting.is_none() {
                last_thread += 1;
                tracks.push(Track { thread: last_thread, open_ends: vec![bar.end] });
            }
            events[bar.event]["tid"] = fitting.unwrap_or(last_thread).into();
        }
        if tracks.len() > 1 {
            name_tracks(events, thread, &tracks[1..]);
        }
    }
}

fn bars_by_thread(events: &[Value]) -> BTreeMap<u64, Vec<Bar>> {
    let mut bars: BTreeMap<u64, Vec<Bar>> = BTreeMap::new();
    for (event, fields) in events.iter().enumerate() {
        if let [Some(thread), Some(start), Some(duration)] = ["tid", "ts", "dur"].map(|key| fields[key].as_u64()) {
            bars.entry(thread).or_default().push(Bar { start, end: start + duration, event });
        }
    }
    bars
}

/// Names the tracks that were `added` to a thread, and sorts them beside it.
fn name_tracks(events: &mut Vec<Value>, thread: u64, added: &[Track]) {
    let naming =
        events.iter().find(|event| event["ph"] == "M" && event["name"] == "thread_name" && event["tid"] == thread);
    let owner = naming.and_then(|event| event["args"]["name"].as_str()).unwrap_or_default().to_owned();
    for (number, track) in (2..).zip(added) {
        let name = json!({ "name": format!("{owner} ({number})") });
        for (kind, args) in [("thread_name", name), ("thread_sort_index", json!({ "sort_index": thread }))] {
            events.push(json!({ "name": kind, "ph": "M", "pid": TEAM, "tid": track.thread, "args": args }));
        }
    }
}

//! When the events of a reply arrived, and the pieces in which the stand-in sends them.

use serde::{Deserialize, Serialize};

/// What arrived within this time is one piece.
const BURST_S: f64 = 0.005;
/// Each piece costs a wait, so events are held back for up to this share of the stream's time, within these bounds.
const DELAY_SHARE: f64 = 0.025;
const MIN_DELAY_S: f64 = 0.05;
const MAX_DELAY_S: f64 = 1.0;

/// The seconds after the start of a call, each with the number of events that had arrived by then. The first may be
/// the time of the headers alone. The remaining events arrive at the end of the call.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
pub(super) struct Pace(Vec<(f64, usize)>);

/// A part of a body, and the seconds after the start of the call at which it is due.
#[derive(Debug, PartialEq)]
pub struct Piece {
    pub at_s: f64,
    pub text: String,
}

impl Pace {
    /// `arrivals` are the times and sizes of the chunks. They may have been compressed, so only their shares count.
    pub(super) fn from_arrivals(arrivals: &[(f64, usize)], body: &str, duration_s: f64) -> Pace {
        let ends = event_ends(body);
        let starts = std::iter::once(0).chain(ends.iter().copied());
        let middles: Vec<f64> = starts.zip(&ends).map(|(start, end)| (start + end) as f64 / 2.0).collect();
        let total: usize = arrivals.iter().map(|(_, bytes)| bytes).sum();

        let mut received = 0;
        let mut marks = Vec::new();
        for &(seconds, bytes) in arrivals {
            received += bytes;
            let position = body.len() as f64 * received as f64 / total.max(1) as f64;
            marks.push((seconds, middles.partition_point(|&middle| middle < position)));
        }
        marks.dedup_by_key(|(_, events)| *events);
        marks.retain(|&(_, events)| events < ends.len());
        Pace::thinned(&marks, duration_s)
    }

    /// Spreads the events evenly, for a reply that has only the times of its first and its last byte.
    pub(super) fn even(body: &str, first_byte_s: f64, duration_s: f64) -> Pace {
        let gaps = event_ends(body).len().saturating_sub(1);
        let gap_s = (duration_s - first_byte_s) / gaps.max(1) as f64;
        let marks: Vec<_> = (0..gaps).map(|gap| (first_byte_s + gap as f64 * gap_s, gap + 1)).collect();
        Pace::thinned(&marks, duration_s)
    }

    /// Joins close marks to the last of them. The headers and the first event are never held back.
    fn thinned(marks: &[(f64, usize)], duration_s: f64) -> Pace {
        let Some(&(first_s, _)) = marks.first() else { return Pace::default() };
        let max_delay_s = ((duration_s - first_s) * DELAY_SHARE).clamp(MIN_DELAY_S, MAX_DELAY_S);

        let mut kept: Vec<(f64, usize)> = Vec::new();
        for (index, &(seconds, events)) in marks.iter().enumerate() {
            let next_s = marks.get(index + 1).map_or(duration_s, |(next_s, _)| *next_s);
            let (sent_s, sent_events) = kept.last().copied().unwrap_or((first_s, 0));
            let ends_first_burst = sent_events == 0 && next_s - seconds > BURST_S;
            if (ends_first_burst || next_s - sent_s > max_delay_s) && duration_s - seconds > BURST_S {
                kept.push(((seconds * 1e3).ceil() / 1e3, events));
            }
        }
        Pace(kept)
    }

    /// Cuts a body into at least one piece. The last event waits for the end, because a client may stop reading there.
    pub(super) fn pieces(&self, body: &str, duration_s: f64) -> Vec<Piece> {
        let ends = event_ends(body);
        let mut pieces = Vec::new();
        let mut start = 0;
        for &(seconds, events) in &self.0 {
            let last_event = events.min(ends.len().saturating_sub(1)).checked_sub(1);
            let end = last_event.map_or(0, |event| ends[event]).max(start);
            pieces.push(Piece { at_s: seconds.clamp(0.0, duration_s), text: body[start..end].to_owned() });
            start = end;
        }
        pieces.push(Piece { at_s: duration_s, text: body[start..].to_owned() });
        pieces
    }
}

/// Returns the position after each event. A server-sent event ends with an empty line. In any other body, each line
/// counts as an event.
pub(super) fn event_ends(body: &str) -> Vec<usize> {
    let is_server_sent = body.lines().any(|line| line.starts_with("data:")) && body.lines().any(str::is_empty);
    let mut ends = Vec::new();
    let mut position = 0;
    for line in body.split_inclusive('\n') {
        position += line.len();
        if !is_server_sent || line.trim().is_empty() || position == body.len() {
            ends.push(position);
        }
    }
    ends
}

/// Rounds to a tenth of a millisecond.
pub(super) fn rounded(seconds: f64) -> f64 {
    (seconds.max(0.0) * 1e4).round() / 1e4
}

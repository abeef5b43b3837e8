//! Finds out, in logarithmic time, whether none, one or several of some candidate spans contain a given span in time.
//!
//! A candidate contains the span if it starts no later and ends no earlier. So it is enough to know the two latest ends
//! among the candidates that have started by then.

use super::span::Span;
use crate::engine::Time;

/// Allowance for rounded times.
const SLACK: Time = Time::from_us(2000);

/// The candidates that contain a span.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Around {
    Nothing,
    One(usize),
    Several,
}

impl Around {
    /// Returns the number of the containing candidate, if there is exactly one.
    pub(super) fn only(self) -> Option<usize> {
        if let Around::One(number) = self { Some(number) } else { None }
    }
}

/// The end of a candidate. Ends are ordered by time, and then by the number of the candidate.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct CandidateEnd {
    at: Time,
    number: usize,
}

/// The start of a candidate, with the two latest ends among this candidate and the earlier ones.
struct Entry {
    start: Time,
    latest: Option<CandidateEnd>,
    second_latest: Option<CandidateEnd>,
}

/// An index of candidate spans.
pub(super) struct Enclosing {
    /// One entry for each candidate, sorted by start.
    entries: Vec<Entry>,
}

impl Enclosing {
    /// Indexes the candidates. Each comes with a number by which the caller recognizes it.
    pub(super) fn new<'a>(candidates: impl IntoIterator<Item = (usize, &'a Span)>) -> Enclosing {
        let mut periods: Vec<_> =
            candidates.into_iter().map(|(number, span)| (span.start.at, span.until(), number)).collect();
        periods.sort_by_key(|period| *period);

        let mut latest = None;
        let mut second_latest = None;
        let mut entries = Vec::with_capacity(periods.len());
        for (start, end, number) in periods {
            let candidate = Some(CandidateEnd { at: end, number });
            if candidate > latest {
                second_latest = latest;
                latest = candidate;
            } else if candidate > second_latest {
                second_latest = candidate;
            }
            entries.push(Entry { start, latest, second_latest });
        }
        Enclosing { entries }
    }

    /// Returns the candidates that contain `span`.
    pub(super) fn around(&self, span: &Span) -> Around {
        let started = self.entries.partition_point(|entry| entry.start <= span.start.at + SLACK);
        let Some(entry) = self.entries[..started].last() else { return Around::Nothing };

        let outlasts_span = |end: &CandidateEnd| end.at + SLACK >= span.until();
        let Some(latest) = entry.latest.filter(outlasts_span) else { return Around::Nothing };
        if entry.second_latest.as_ref().is_some_and(outlasts_span) {
            Around::Several
        } else {
            Around::One(latest.number)
        }
    }
}

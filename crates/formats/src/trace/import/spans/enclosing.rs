//! Finds the spans whose time contains that of another, in logarithmic time.

use super::span::Span;
use crate::engine::{OrderBy, Time};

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
    pub(super) fn only(self) -> Option<usize> {
        if let Around::One(number) = self { Some(number) } else { None }
    }
}

/// An end, and the number of its candidate.
type NumberedEnd = Option<(Time, usize)>;

/// Candidates by start, each with the two latest ends so far.
pub(super) struct Enclosing(Vec<(Time, [NumberedEnd; 2])>);

impl Enclosing {
    pub(super) fn new<'a>(candidates: impl IntoIterator<Item = (usize, &'a Span)>) -> Enclosing {
        let mut times: Vec<_> = candidates.into_iter().map(|(number, it)| (it.start.at, it.until(), number)).collect();
        times.order_by_key(|times| *times);
        let mut latest: [NumberedEnd; 2] = [None; 2];
        let add = |(start, end, number)| {
            let own = Some((end, number));
            latest = [latest[0].max(own), latest[1].max(latest[0].min(own))];
            (start, latest)
        };
        Enclosing(times.into_iter().map(add).collect())
    }

    pub(super) fn around(&self, span: &Span) -> Around {
        let started = self.0.partition_point(|(start, _)| *start <= span.start.at + SLACK);
        let Some((_, latest)) = self.0[..started].last() else { return Around::Nothing };
        match latest.map(|end| end.filter(|(end, _)| *end + SLACK >= span.until())) {
            [Some(_), Some(_)] => Around::Several,
            [Some((_, number)), None] => Around::One(number),
            [None, _] => Around::Nothing,
        }
    }
}

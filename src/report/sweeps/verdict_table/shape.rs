//! The shape of a curve whose sizes the user has stated, as a sentence or as a cell.

use crate::experiment::summary::verdict::LawVerdict;
use crate::report::wording::findings::FindingWords;
use crate::scaling::shapes::trend::Trend;

pub(super) const LABEL: &str = "Shape";

pub(super) fn sentence(words: &FindingWords<'_>, curve: &LawVerdict) -> Option<String> {
    let team = |size: f64| words.terms.in_words(size as u32, "");
    Some(match words.summary.trend_of_stated_sizes(curve)? {
        Trend::Rising { to } if to as u32 == curve.largest()?.agents => {
            format!("The speedup keeps rising up to {}.", team(to))
        }
        Trend::Rising { to } => format!("The speedup rises up to {}; no larger team was faster.", team(to)),
        Trend::Plateau { from, .. } => format!("The speedup levels off at {}.", team(from)),
        Trend::Peak { at, .. } => format!("The speedup peaks at {}, and then falls.", team(at)),
    })
}

pub(super) fn cell(words: &FindingWords<'_>, curve: &LawVerdict) -> Option<String> {
    Some(match words.summary.trend_of_stated_sizes(curve)? {
        Trend::Rising { to } => format!("rises to {to}"),
        Trend::Plateau { from, .. } => format!("level from {from}"),
        Trend::Peak { at, .. } => format!("peaks at {at}"),
    })
}

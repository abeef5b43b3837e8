//! Infers which replies of an old baseline were cut off at the token limit. Baselines up to brooks 0.6.0 do not record
//! this, so it is inferred from the replies that are cut off in the new recording.

use std::collections::BTreeMap;

use crate::trace::workflow::RequestRecord;

/// Marks an old reply as cut off if its length is in the range of the replies of its role that are cut off now. This
/// keeps a limit that already existed from looking new.
pub(in crate::experiment::baseline) fn infer_cut_offs(old: &mut [RequestRecord], new: &[RequestRecord]) {
    let mut unmarked = new.to_vec();
    let cut_off_lengths = find_cut_off_lengths(&mut unmarked);
    for reply in unmarked.iter_mut().flat_map(RequestRecord::replies_mut) {
        reply.cut_off = false;
    }

    // If the recordings differ only in the marks, the marks can be copied.
    if *old == *unmarked {
        old.clone_from_slice(new);
        return;
    }

    for reply in old.iter_mut().flat_map(RequestRecord::replies_mut) {
        reply.cut_off = cut_off_lengths.get(&reply.name).is_some_and(|range| range.contains(reply.output));
    }
}

/// The output tokens of the shortest and of the longest of some replies. An unknown length, `None`, is the shortest.
struct LengthRange {
    shortest: Option<u32>,
    longest: Option<u32>,
}

impl LengthRange {
    fn contains(&self, length: Option<u32>) -> bool {
        (self.shortest..=self.longest).contains(&length)
    }
}

/// Returns the range of the lengths of each role's cut-off replies. The requests are not changed, but `replies_mut`
/// needs mutable access.
fn find_cut_off_lengths(requests: &mut [RequestRecord]) -> BTreeMap<String, LengthRange> {
    let mut ranges: BTreeMap<String, LengthRange> = BTreeMap::new();
    for reply in requests.iter_mut().flat_map(RequestRecord::replies_mut).filter(|reply| reply.cut_off) {
        let length = reply.output;
        let range = ranges.entry(reply.name.clone()).or_insert(LengthRange { shortest: length, longest: length });
        range.shortest = range.shortest.min(length);
        range.longest = range.longest.max(length);
    }
    ranges
}

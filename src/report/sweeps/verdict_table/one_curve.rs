//! The verdict on a single curve: a line for each law, and one for the bottleneck.

use crate::experiment::summary::shown_losses::ShownLosses;
use crate::experiment::summary::verdict::LawVerdict;
use crate::report::sweeps::verdict_table::content::{BOTTLENECK, OTHER_LOSSES, VerdictTable};
use crate::report::wording::findings::FindingWords;
use crate::report::wording::findings::laws::{GUNTHER, bounding_law};
use crate::report::wording::{conditions, ranking};

pub(super) fn table(words: &FindingWords<'_>, curve: &LawVerdict) -> VerdictTable {
    let mut table = VerdictTable { explains_excess: true, ..VerdictTable::default() };

    table.lines.extend(words.against_bound(curve).map(|text| (bounding_law(curve.is_scaled), text)));
    table.lines.extend(hint_on_waiting(words, curve));

    if let Some(mut text) = words.gunther(curve) {
        if let Some(fall) = words.fall_after_peak(curve) {
            text = format!("{text} {fall}");
            table.states_fall = true;
        }
        table.lines.push((GUNTHER, text));
    }

    table.lines.extend(words.summary.main_losses(curve).and_then(|shown| losses(words, &shown)));
    table
}

/// Names the setting under which the law applies, if tasks beside the serial ones beat it.
pub(super) fn hint_on_waiting(words: &FindingWords<'_>, curve: &LawVerdict) -> Option<(&'static str, String)> {
    let is_beaten_by_free_tasks = curve.above_law.is_some() && curve.has_tasks_beside_serial;
    let has_setting = is_beaten_by_free_tasks && words.summary.job()?.is_amdahl_workload;
    has_setting.then(|| ("", "To make them wait, use --set workload.amdahl.free=after.".to_owned()))
}

/// Returns the labelled line on the causes of lost time; `None` if no cause is worth quoting.
pub(super) fn losses(words: &FindingWords<'_>, losses: &ShownLosses) -> Option<(&'static str, String)> {
    let label = if losses.omits_largest { OTHER_LOSSES } else { BOTTLENECK };
    Some((label, conditions::capitalised(&ranking::clause(&losses.ranking, words.terms)?) + "."))
}

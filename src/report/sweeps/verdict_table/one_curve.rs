//! The verdict on a single curve: a line for each law, and one for the bottleneck.

use crate::experiment::summary::gain_end::{CurveBottleneck, GainEnd, GainEndReason};
use crate::experiment::summary::shown_losses::ShownLosses;
use crate::experiment::summary::verdict::LawVerdict;
use crate::report::listed;
use crate::report::sweeps::verdict_table::content::{BOTTLENECK, LIMIT, OTHER_LOSSES, VerdictTable};
use crate::report::sweeps::verdict_table::shape;
use crate::report::wording::findings::FindingWords;
use crate::report::wording::findings::laws::{GUNTHER, bounding_law, misses_only_whole_tasks};
use crate::report::wording::{causes, conditions, explanations, ranking};

pub(super) fn table(words: &FindingWords<'_>, curve: &LawVerdict) -> VerdictTable {
    let mut table = VerdictTable { explains_excess: true, ..VerdictTable::default() };

    add_laws(&mut table, words, curve);
    if !table.states_fall {
        table.lines.splice(..0, shape::sentence(words, curve).map(|text| (shape::LABEL, text)));
    }

    table.lines.extend(match words.summary.bottleneck(curve, !table.states_fall) {
        Some(CurveBottleneck::GainEnd(end)) => gain_end(&end),
        Some(CurveBottleneck::Losses(shown)) => losses(words, &shown),
        None => None,
    });
    table
}

fn add_laws(table: &mut VerdictTable, words: &FindingWords<'_>, curve: &LawVerdict) {
    if let Some(text) = words.explaining_limit(curve) {
        table.lines.push((LIMIT, text));
        return;
    }

    table.lines.extend(words.against_bound(curve).map(|text| (bounding_law(curve.is_scaled), text)));
    table.lines.extend(hint_on_waiting(words, curve));

    // Whole tasks explain the curve, so that the miss of a smooth law says nothing about the team.
    if misses_only_whole_tasks(curve) {
        return;
    }
    if let Some(mut text) = words.gunther(curve) {
        if let Some(fall) = words.fall_after_peak(curve) {
            text = format!("{text} {fall}");
            table.states_fall = true;
        }
        table.lines.push((GUNTHER, text));
    }
}

/// Names the setting under which the law applies, if tasks beside the serial ones beat it.
pub(super) fn hint_on_waiting(words: &FindingWords<'_>, curve: &LawVerdict) -> Option<(&'static str, String)> {
    let is_beaten_by_free_tasks = curve.above_law.is_some() && curve.has_tasks_beside_serial;
    let has_setting = is_beaten_by_free_tasks && words.summary.job()?.is_amdahl_workload;
    has_setting.then(|| ("", "To make them wait, use --set workload.amdahl.free=after.".to_owned()))
}

/// Returns the labelled line "More than 14 agents do not help, because of the rate limit."
pub(super) fn gain_end(end: &GainEnd) -> Option<(&'static str, String)> {
    let reason = match &end.reason {
        GainEndReason::Decline(decline) => explanations::reason(decline)?,
        GainEndReason::Causes(all) => format!("of {}", listed(&all.iter().map(causes::name).collect::<Vec<_>>())),
    };

    let scope = if end.has_untried_sizes { "at these sizes, " } else { "" };
    let teams = if end.agents == 1 { "more agents".to_owned() } else { format!("more than {} agents", end.agents) };
    let gain = if end.has_small_gain { "gain little" } else { "do not help" };
    Some((BOTTLENECK, conditions::sentence(&format!("{scope}{teams} {gain}, because {reason}"))))
}

/// Returns the labelled line on the causes of lost time; `None` if no cause is worth quoting.
pub(super) fn losses(words: &FindingWords<'_>, losses: &ShownLosses) -> Option<(&'static str, String)> {
    let label = if losses.omits_largest { OTHER_LOSSES } else { BOTTLENECK };
    Some((label, conditions::capitalised(&ranking::clause(&losses.ranking, words.terms)?) + "."))
}

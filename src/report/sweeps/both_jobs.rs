//! The opening of a sweep that has both a fixed job and one that grows with the team.

use crate::experiment::summary::verdict::{FEW_CURVES, JudgedTeam, LawVerdict};
use crate::report::wording::findings::FindingWords;
use crate::report::wording::findings::laws::reaches_law;

/// The most curves of both jobs together whose speedups are given as ranges.
const MOST_IN_RANGES: usize = 2 * FEW_CURVES;

/// Compares both jobs with their laws, at the largest size that finishes on every curve. A few curves give ranges.
/// The extremes of many would be lucky means, so those give the typical curves of the figure.
pub(super) fn comparison(words: &FindingWords<'_>) -> Option<String> {
    let verdicts = &words.summary.verdicts;
    let (scope, curves): (&str, Vec<&LawVerdict>) = if verdicts.judged().count() <= MOST_IN_RANGES {
        ("", verdicts.judged().collect())
    } else {
        let typical = words.summary.highlights.laws.iter().map(|law| law.typical.largest().point);
        ("On a typical curve, ", typical.filter_map(|row| verdicts.of_row(row)).collect())
    };
    let (growing, fixed): (Vec<&LawVerdict>, Vec<&LawVerdict>) = curves.iter().partition(|curve| curve.is_scaled);
    let mut sizes = growing.first()?.teams.iter().map(|team| team.agents);
    let agents = sizes.rfind(|&size| size > 1 && curves.iter().all(|curve| curve.team(size).is_some()))?;

    let (fixed_speedup, amdahl) = simulated_and_law(words, &fixed, agents)?;
    let (growing_speedup, gustafson) = simulated_and_law(words, &growing, agents)?;
    // A team that falls short of the law does all the work too, but takes longer than one agent.
    let period = if growing.iter().all(|curve| reaches_law(curve)) { "" } else { " per hour" };
    Some(format!(
        "{scope}{} finish the fixed job {fixed_speedup} times as fast (Amdahl: {amdahl}). If the job grows with the \
         team, they do {growing_speedup} times the work{period} (Gustafson: {gustafson}).",
        words.terms.in_words(agents, "")
    ))
}

fn simulated_and_law(words: &FindingWords<'_>, curves: &[&LawVerdict], agents: u32) -> Option<(String, String)> {
    let teams: Vec<&JudgedTeam> = curves.iter().filter_map(|curve| curve.team(agents)).collect();
    let simulated = range(words, teams.iter().map(|team| team.speedup.estimate))?;
    Some((simulated, range(words, teams.iter().filter_map(|team| team.law))?))
}

/// Returns `7.7`, or `1.3 to 4.8`.
fn range(words: &FindingWords<'_>, speedups: impl Iterator<Item = f64> + Clone) -> Option<String> {
    let ends = [speedups.clone().reduce(f64::min)?, speedups.reduce(f64::max)?];
    let [low, high] = ends.map(|speedup| words.speedup(speedup).trim_end_matches('x').to_owned());
    Some(if low == high { low } else { format!("{low} to {high}") })
}

//! The conclusion on the three laws as predictions.

use crate::experiment::summary::laws::{HOLDS_WITHIN, LawRow, PredictionTest};
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::problem::one_line;
use crate::report::listed;
use crate::report::render::number;
use crate::report::sweeps::sweep_summary::sentences::{count, serial_law};

/// Fewest curves whose count is rounded to tenths if it varies with the seed.
const MANY_CURVES: usize = 20;

/// How often a law's prediction holds.
struct Tally {
    holds: usize,
    curves: usize,
    /// True if the noise of the runs could carry a curve across the limit.
    varies: bool,
}

impl Tally {
    fn new(tests: impl Iterator<Item = PredictionTest>, noise: f64) -> Option<Tally> {
        let mut tally = Tally { holds: 0, curves: 0, varies: false };
        for PredictionTest { error, curves, holds } in tests {
            (tally.holds, tally.curves) = (tally.holds + holds, tally.curves + curves);
            tally.varies |= noise > 0.0 && (error.low - noise..error.high + noise).contains(&HOLDS_WITHIN);
        }
        (tally.curves > 0).then_some(tally)
    }

    /// Returns ` on 3 of 4 curves`; empty for the only curve.
    fn scope(&self) -> String {
        let tenths = (10 * self.holds + self.curves / 2) / self.curves;
        match (self.holds, self.curves) {
            (1, 1) => String::new(),
            (2, 2) => " on both curves".to_owned(),
            (holds, curves) if holds == curves => format!(" on all {} curves", count(curves)),
            (_, MANY_CURVES..) if self.varies && (1..10).contains(&tenths) => {
                format!(" on about {tenths} in 10 curves")
            }
            (holds, curves) => format!(" on {} of {} curves", count(holds), count(curves)),
        }
    }
}

/// Returns one sentence on the tested laws, then how to test the others; none without curves.
pub(in crate::report) fn law_lines(summary: &SweepSummary) -> Vec<String> {
    if summary.law_rows().next().is_none() {
        return Vec::new();
    }
    if summary.is_sampled {
        let why = "Sampled points form no curves, so the laws of Amdahl, Gustafson and Gunther are not tested, and the \
                   tables pool all conditions; --design grid tests them.";
        return vec![why.to_owned()];
    }
    let tally = |part: &WorkSummary| Tally::new(part.laws.iter().filter_map(|row| row.serial_share), part.noise);
    let (mut bounds, mut untested) = (Vec::new(), Vec::new());
    for is_scaled in [false, true] {
        let part = summary.parts.iter().find(|part| part.is_scaled == is_scaled);
        let how = match part {
            Some(_) => "needs curves that start from one agent",
            None if is_scaled && !summary.can_scale => "needs work that can grow with the team",
            None => "add --axis scaling=fixed,scaled",
        };
        match part.and_then(|part| Some(bound(part, &tally(part)?))) {
            Some(clause) => bounds.push(clause),
            None => untested.push(format!("{}'s law ({how})", serial_law(is_scaled))),
        }
    }
    let noise = summary.parts.iter().map(|part| part.noise).fold(0.0, f64::max);
    let fitted = Tally::new(summary.law_rows().filter_map(|row| row.gunther), noise);
    if fitted.is_none() {
        untested.push("Gunther's law (needs more team sizes, such as -n 1..12)".to_owned());
    }
    let speedup = match &bounds[..] {
        [fixed, scaled] if fixed.replace("Amdahl", "Gustafson") == *scaled => {
            Some(fixed.replace("Amdahl's bound", "Amdahl's and Gustafson's bounds"))
        }
        [fixed, scaled] if fixed.starts_with("is ") => {
            Some(format!("{fixed} and {}", scaled.trim_start_matches("is ")))
        }
        _ => (!bounds.is_empty()).then(|| bounds.join(" and ")),
    };
    let speedup = speedup.map(|clauses| format!("The speedup {clauses}"));
    let tested: Vec<String> = speedup.into_iter().chain(fitted.as_ref().map(|own| gunther(summary, own))).collect();
    let varies = summary.parts.iter().filter_map(tally).chain(fitted).any(|own| own.varies);
    let seed = if varies { " (varies with the seed)" } else { "" };
    let tested = (!tested.is_empty()).then(|| format!("{}{seed}.", tested.join("; ")));
    let untested = (!untested.is_empty()).then(|| format!("Not tested: {}.", listed(&untested)));
    vec![one_line(&tested.into_iter().chain(untested).collect::<Vec<_>>().join(" ")).into_owned()]
}

/// Says how close the speedup is to Amdahl's or Gustafson's bound, after "The speedup".
fn bound(part: &WorkSummary, tally: &Tally) -> String {
    let (law, within) = (serial_law(part.is_scaled), number::percent(HOLDS_WITHIN));
    if tally.holds > 0 {
        let scope = only_where(&part.laws, tally).unwrap_or_else(|| tally.scope());
        return format!("is within {within} of {law}'s bound{scope}");
    }
    let share = |row: &LawRow| Some(row.largest().measured.high / row.largest().predicted?.median);
    match part.laws.iter().filter_map(share).reduce(f64::max) {
        Some(best) if best < 1.0 - HOLDS_WITHIN => {
            format!("is at best {} of {law}'s bound", number::whole_percent(best))
        }
        _ => format!("misses {law}'s bound by over {within}{}", if tally.curves > 1 { " on every curve" } else { "" }),
    }
}

/// Names the value of a condition that all curves share on which the prediction holds.
fn only_where(rows: &[LawRow], tally: &Tally) -> Option<String> {
    let conditions = &rows.first()?.by_condition;
    let holds_at = |condition: usize, value: usize| -> usize {
        rows.iter().filter_map(|row| row.by_condition.get(condition)).map(|own| own.values[value].holds).sum()
    };
    let places =
        conditions.iter().enumerate().flat_map(|(index, own)| (0..own.values.len()).map(move |value| (index, value)));
    let mut shared = places.filter(|&(condition, value)| holds_at(condition, value) == tally.holds);
    let (condition, value) = shared.next_back().filter(|_| tally.holds > 2 && tally.holds < tally.curves)?;
    let (name, value) = (&conditions[condition].name, &conditions[condition].values[value].value);
    Some(match (name.as_str(), value.as_str()) {
        ("conflict_probability", "0") => " only without conflicts".to_owned(),
        _ => format!(" only at {name} {value}"),
    })
}

fn gunther(summary: &SweepSummary, tally: &Tally) -> String {
    let up_to = summary.law_rows().map(|row| row.gunther_up_to).max().unwrap_or(0);
    let largest = summary.law_rows().map(|row| row.largest().agents).max().unwrap_or(0);
    let (law, within) = (format!("Gunther's law, fitted to teams of up to {up_to},"), number::percent(HOLDS_WITHIN));
    if tally.holds == 0 {
        return format!("{law} misses larger teams by over {within}");
    }
    format!("{law} predicts teams of {largest} within {within}{}", tally.scope())
}

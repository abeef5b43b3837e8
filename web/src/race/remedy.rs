//! The remedies that `brooks run` measures, for one team of a race.

use brooks::internal::experiment::causes::{CauseFinding, Remedy, Subject};
use brooks::internal::scaling::Interval;
use serde_json::{Value, json};

use crate::failure::Failure;
use crate::question::RaceQuestion;
use crate::race::sides::{Side, Sides};

/// Returns the changes that helped one side, those against its largest cause first.
pub(crate) fn answer(question: &RaceQuestion, side: usize, attached: &[u8]) -> Result<Value, Failure> {
    let diagnosis = match Sides::new(question, attached)?.all.get(side) {
        Some(Side::Simulated(file)) => Subject::of(file, &[]).diagnose(),
        _ => None,
    };

    let mut remedies = Vec::new();
    for finding in diagnosis.iter().flat_map(|diagnosis| &diagnosis.findings) {
        remedies.extend(finding.remedies.iter().map(|remedy| describe(finding, remedy)));
    }
    Ok(json!({ "remedies": remedies }))
}

fn describe(finding: &CauseFinding, remedy: &Remedy) -> Value {
    let settings: Vec<(&str, &str)> = remedy.set.iter().filter_map(|setting| setting.split_once('=')).collect();
    json!({
        "cause": finding.cause.kind.key,
        "against": finding.cause.kind.name,
        "settings": settings,
        "time": established(remedy.effect.time),
        "cost": established(remedy.effect.cost),
        "quality": established(remedy.effect.quality),
        "completion": established(remedy.effect.completion),
    })
}

/// Returns a gain, unless it may be chance.
fn established(gain: Interval) -> Option<f64> {
    (gain.estimate.abs() > gain.half_width).then_some(gain.estimate)
}

//! The kinds of input that each command takes. The help of the command line and the refusals follow from this table.

use self::Kind::{Baseline, Measurements, Pilot, Plan, Recording, Scenario, SweepFolder};

/// A kind of input, as the user thinks of it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Scenario,
    Plan,
    Recording,
    Pilot,
    Measurements,
    SweepFolder,
    Baseline,
}

#[cfg(feature = "cli")]
impl Kind {
    /// Returns [`Kind::Pilot`] if the scenario was made from a pilot table.
    pub(crate) fn if_pilot(file: &crate::scenario::ScenarioFile) -> Option<Kind> {
        file.pilot().map(|_| Pilot)
    }
}

const JOBS: &[Kind] = &[Scenario, Plan, Recording];
const JOBS_AND_PILOTS: &[Kind] = &[Scenario, Plan, Recording, Pilot];

/// Every command that reads an input. Where several take a kind, a refusal suggests the first.
pub(crate) const COMMANDS: [(&str, &[Kind]); 19] = [
    ("sweep", JOBS_AND_PILOTS),
    ("run", JOBS),
    ("compare", JOBS),
    ("diff", JOBS_AND_PILOTS),
    ("optimal", JOBS),
    ("plan", JOBS),
    ("explore", JOBS),
    ("anomalies", JOBS_AND_PILOTS),
    ("forecast", &[Plan, Scenario]),
    ("replay", &[Recording]),
    ("analyze", &[Recording]),
    ("calibrate", &[Recording]),
    ("validate", &[Recording]),
    ("import", &[Recording]),
    ("report", &[SweepFolder]),
    ("merge", &[SweepFolder]),
    ("fit", &[Measurements, Recording, SweepFolder]),
    ("check", &[Baseline, Scenario, Plan, Recording, Pilot]),
    ("baseline record", JOBS_AND_PILOTS),
];

/// Returns the kinds that a command takes; none for a command without an input.
pub(crate) fn kinds_of(command: &str) -> &'static [Kind] {
    COMMANDS.iter().find(|(name, _)| *name == command).map_or_default(|(_, kinds)| *kinds)
}

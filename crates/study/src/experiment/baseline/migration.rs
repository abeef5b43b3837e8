//! What the baselines of earlier releases lack. Their layout is that of today, so every one of them opens as it is.
//!
//! | stored since | part |
//! |---|---|
//! | 0.5.0 (model 6) | the requests of a recording |
//! | 0.6.0 (model 7) | the scenario's values |
//! | 0.7.0 (model 8) | which replies were cut off; `requests::migration` infers them |
//! | 0.8.0 (model 9) | the contract, the values of profile files, and the built-in profiles and prices |
//! | 0.9.0 (model 10) | the mapping, the fingerprints of other files, and the text of a handwritten workflow |
//! | 0.12.0 (model 13) | the labels and units of timings; `timings::migration` infers them |
//! | 0.13.0 (model 14) | the tasks of a logged run, and the time of a recording |
//! | 0.17.0 (model 17) | the hash of a recording |

use crate::experiment::baseline::details::BaselineKind;
use crate::experiment::baseline::recorded::RecordedBaseline;
use crate::experiment::baseline::requests::infer_cut_offs;
use crate::trace::workflow::RequestRecord;

const FIRST_MODEL_WITH_CUT_OFFS: u32 = 8;
const FIRST_MODEL_WITH_FILES: u32 = 10;
const FIRST_MODEL_WITH_RATES: u32 = 14;

/// The built-in scenarios that have been replaced by ones with other points: the name, the last model in which the name
/// had that meaning, and the scenario's name now. The oldest comes first.
const RENAMED_SCENARIOS: [(&str, u32, &str); 3] =
    [("teams", 5, "teams-0.4"), ("teams", 6, "teams-0.5"), ("paper", 7, "paper-0.6")];

impl RecordedBaseline {
    /// Returns the input that has the points of this baseline, if a check is asked for the input `name`.
    pub fn input_name<'a>(&self, name: &'a str) -> &'a str {
        let renamed = RENAMED_SCENARIOS.iter().find(|(old, last_model, _)| *old == name && self.model <= *last_model);
        match renamed {
            Some((_, _, present)) if self.source.scenario == name => present,
            _ => name,
        }
    }

    /// Returns true if the points repeat the calls of a log even if it has conflicts, instead of using learned rates.
    pub fn repeats_attempts(&self) -> bool {
        self.model < FIRST_MODEL_WITH_RATES
    }

    /// Fills in what the stored requests lack for a comparison with the `present` ones.
    pub fn complete_requests(&mut self, present: &[RequestRecord]) {
        if self.model < FIRST_MODEL_WITH_CUT_OFFS {
            infer_cut_offs(&mut self.details.requests, present);
        }
    }

    /// Returns true if the baseline holds its mapping, and the fingerprints of the other files that its input read.
    pub fn has_file_fingerprints(&self) -> bool {
        self.model >= FIRST_MODEL_WITH_FILES
    }

    /// Returns true if the baseline holds nothing of a recording but the simulation of a team. Up to brooks 0.5, every
    /// table was read as the log of a team.
    pub fn has_only_simulated_team(&self) -> bool {
        self.details.kind() != BaselineKind::Requests && self.details.run.is_none()
    }
}

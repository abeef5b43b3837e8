//! The steps of a recorded program, such as "debater" and "judge". The recorder has found and named them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::calls::StepChange;
use crate::trace::model::{Header, Trace, TraceStep};

/// Header key of the steps.
const STEPS: &str = "x.program_steps";

/// One step, with the calls that it made in one run.
pub struct ProgramStep<'a> {
    pub name: String,
    pub change: Option<StepChange>,
    pub calls: Vec<&'a TraceStep>,
}

#[derive(Serialize, Deserialize)]
pub(in crate::trace) struct StoredStep {
    pub(in crate::trace) name: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(in crate::trace) change: Option<StepChange>,
    /// The ids of its calls.
    pub(in crate::trace) calls: Vec<String>,
}

impl Header {
    pub(in crate::trace) fn set_program_steps(&mut self, steps: &[StoredStep]) {
        if !steps.is_empty() {
            self.extra.set(STEPS, serde_json::to_value(steps).unwrap_or_default());
        }
    }
}

impl Trace {
    /// Returns the steps for a trace whose calls are `copies` of this one's, in the same order but with other ids.
    pub(in crate::trace) fn program_steps_of_copies(&self, copies: &[TraceStep]) -> Vec<StoredStep> {
        let ids: BTreeMap<&str, &str> =
            self.steps.iter().zip(copies).map(|(call, copy)| (call.id.as_str(), copy.id.as_str())).collect();
        let mut stored = Vec::new();
        for ProgramStep { name, change, calls } in self.program_steps() {
            let calls = calls.iter().filter_map(|call| ids.get(call.id.as_str())).map(|&id| id.to_owned()).collect();
            stored.push(StoredStep { name, change, calls });
        }
        stored
    }

    /// Returns the steps in the order of their first calls. There are none if the recording does not name them.
    #[doc(hidden)]
    pub fn program_steps(&self) -> Vec<ProgramStep<'_>> {
        let Some(Ok(stored)) = self.header.extra.get(STEPS).map(Vec::<StoredStep>::deserialize) else {
            return Vec::new();
        };

        let calls: BTreeMap<&str, &TraceStep> = self.steps.iter().map(|call| (call.id.as_str(), call)).collect();
        let mut steps = Vec::new();
        for StoredStep { name, change, calls: ids } in stored {
            let calls = ids.iter().filter_map(|id| calls.get(id.as_str()).copied()).collect();
            steps.push(ProgramStep { name, change, calls });
        }
        steps
    }
}

//! A run in one line, for the library and error messages.

use crate::problem::{Note, plural};
use crate::record::Ending;
use crate::report::render::number;
use crate::report::runs::run::RunReport;
use crate::report::sweeps::request_sentences;
use crate::report::wording::advice::against;

/// The half-width of a figure from a single run. An infinite interval is not printed.
const NO_INTERVAL: f64 = f64::INFINITY;

impl RunReport {
    /// Returns one line: the ending of this run, and its speedup with the bound.
    pub fn verdict(&self) -> String {
        let run = &self.run;
        let ending_phrase = match (run.ending, &self.limit) {
            (Ending::Completed, _) => "done in".to_owned(),
            (Ending::Stalled, _) => "stalled after".to_owned(),
            (Ending::OutOfTime, Some(limit)) => format!("stopped at {} after", limit.name),
            (Ending::OutOfTime, None) => "out of time after".to_owned(),
        };
        // For example, "done in 1m 52s with 4 agents, self_claim".
        let opening = format!("{ending_phrase} {} with {}", run.makespan, self.team_description());

        if run.ending != Ending::Completed {
            return match &self.witness {
                Some(witness) => format!("{opening}: {witness}"),
                None => opening,
            };
        }
        if run.agents == 1 && self.work.span > 0.0 {
            let max_speedup = number::precise_speedup(self.work.work / self.work.span);
            return format!("{opening}; the critical path allows a team at most {max_speedup}");
        }

        let Some(baseline) = &self.alone else { return opening };
        let is_team = baseline.agents > 1;
        match self.speedup() {
            // The critical path bounds only the speedup over one agent.
            Some(speedup) if is_team => {
                format!("{opening}: in this run, speedup {} over the baseline", number::precise_speedup(speedup))
            }
            Some(speedup) => format!("{opening}: in this run, {}", against(speedup, NO_INTERVAL, &self.laws())),
            None if baseline.ending == Ending::Completed => opening,
            None if is_team => format!("{opening}; the baseline does not finish"),
            None => format!("{opening}; one agent alone does not finish"),
        }
    }

    /// Returns the size of the team, and its protocol if there are several agents: `4 agents, self_claim`.
    fn team_description(&self) -> String {
        let size = plural(self.run.agents, "agent");
        if self.run.agents > 1 { format!("{size}, {}", self.protocol) } else { size }
    }

    pub(in crate::report) fn unsettled_warning(&self) -> Option<Note> {
        request_sentences::describe_unsettled(self.point.as_slice(), &|_| String::new())
    }
}
